//! Network: the servers on a ring, and the messages that have left and will arrive. A trace does not show cut links.

use super::TraceWindow;
use super::logs::{self, RoleAppearance};
use crate::raft::ids::{NodeId, Term};
use crate::sim::judge::replay::{RequestKind, SentContent, StepKind};
use crate::tui::screen::network::message_signs::{self, MessageSign, SignLook, YES};
use crate::tui::toolkit::dots::Dots;
use crate::tui::toolkit::pen::{Pen, wipe};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::flights::{FlightPath, Rank};
use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};

/// How many of the latest steps are searched for messages in flight.
const STEPS_SEARCHED_MAX: usize = 5000;
/// The most messages that are drawn.
const MESSAGES_MAX: usize = 60;
/// In a smaller area, nothing is drawn.
const COLUMNS_MIN: u16 = 12;
const ROWS_MIN: u16 = 3;
/// The columns of a server's badge besides its name: brackets, the sign of its role, and a space.
const BADGE_EXTRA_COLUMNS: u16 = 4;
/// The part of a link on which messages are drawn, as fractions of its length.
const PATH_START: f64 = 0.15;
const PATH_LENGTH: f64 = 0.7;
/// What stands for the dots of a message's trail in an ASCII theme.
const TRAIL_ASCII: char = ':';

pub(super) fn draw(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    if area.width < COLUMNS_MIN || area.height < ROWS_MIN {
        return;
    }
    let badge_size = Size::new(logs::name_columns(window) + BADGE_EXTRA_COLUMNS, 1);
    // A trace shows no timers, so its badges need no margins.
    let mut ring = Ring::new(replay.servers.len(), badge_size, [0; 4], area);
    if !ring.is_disjoint() {
        Pen::on(buffer, area, 0, theme).text(" needs a larger window", theme.label());
        return;
    }
    let (paths, mut signs) = messages_in_flight(window);
    message_signs::place(&mut ring, &mut signs, paths, theme);
    let mut dots = Dots::new(area);
    for trail in &ring.trails {
        if let Some(style) = signs[trail.path].trail_style(theme) {
            dots.line(trail.route.start, trail.route.end, style);
        }
    }
    dots.draw(|style| (style, TRAIL_ASCII), theme, buffer);
    for trail in &ring.trails {
        let sign = &signs[trail.path];
        sign.draw(trail, sign.style(theme), theme, buffer);
    }
    for (server, (_, badge)) in replay.servers.iter().zip(&ring.badges) {
        let RoleAppearance { sign, style, .. } =
            logs::role_appearance(&replay.known(*server, window.steps_done), theme);
        wipe(*badge, buffer);
        let mut pen = Pen::on(buffer, *badge, 0, theme);
        pen.text(&format!("[{sign} "), style)
            .left(replay.name(*server), badge.width.saturating_sub(BADGE_EXTRA_COLUMNS), style)
            .text("]", style);
    }
}

/// The paths and the signs of the messages in flight, in order of arrival.
fn messages_in_flight(window: &TraceWindow) -> (Vec<FlightPath>, Vec<MessageSign>) {
    let replay = &window.replay;
    let node_of =
        |name| replay.servers.iter().position(|server| *server == name).map(NodeId::at_slot);
    let mut messages = Vec::new();
    for (age, step) in
        replay.steps[..window.steps_done].iter().rev().take(STEPS_SEARCHED_MAX).enumerate()
    {
        let StepKind::Send { to, content, arrives } = step.act else { continue };
        let travel_steps = match arrives {
            Some(steps) if age < steps => steps,
            // A message that no step receives is shown only as it leaves, halfway along its link.
            None if age == 0 => 2,
            _ => continue,
        };
        let Some(from) = node_of(step.server) else { continue };
        let Some(to) = node_of(to) else { continue };
        #[expect(clippy::cast_precision_loss, reason = "it is a position on the screen")]
        let progress = PATH_START + PATH_LENGTH * (age + 1) as f64 / travel_steps as f64;
        let path = FlightPath { from, to, rank: Rank::Notable, progress, symbol_width: 1 };
        let sign = message_sign(window, &content, logs::colour_term(step.known.term));
        messages.push((arrives.map_or(usize::MAX, |steps| steps - age), path, sign));
        if messages.len() == MESSAGES_MAX {
            break;
        }
    }
    messages.sort_by_key(|(steps_left, ..)| *steps_left);
    messages.into_iter().map(|(_, path, sign)| (path, sign)).unzip()
}

/// A message's sign, as in the main window. `term` is that of its sender.
fn message_sign(window: &TraceWindow, content: &SentContent, term: Term) -> MessageSign {
    let signs = window.preferences.theme.signs;
    let text = match content {
        SentContent::Request(request) => match request.kind {
            RequestKind::PreVote | RequestKind::Vote => "?".to_owned(),
            RequestKind::Snapshot => signs.snapshot.to_string(),
            _ if !request.has_entries() => return MessageSign::dot(signs.heartbeat),
            _ => {
                let more = if request.last_index > request.first_index { "+" } else { "" };
                format!("#{}{more}", window.replay.written(request.first_index))
            }
        },
        SentContent::Reply(reply)
            if matches!(reply.kind, RequestKind::Vote | RequestKind::Append) =>
        {
            if !reply.success {
                return MessageSign::refusal();
            }
            YES.to_owned()
        }
        SentContent::Reply(_) | SentContent::Other => return MessageSign::dot(signs.heartbeat),
    };
    MessageSign::new(text, SignLook::Chip(term))
}
