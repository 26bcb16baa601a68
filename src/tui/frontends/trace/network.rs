//! The trace window's Network pane: the servers on a ring, and the messages in flight. A trace does not show cut links.

use super::TraceWindow;
use super::logs::{self, RoleAppearance};
use crate::judge::replay::{RequestKind, SentContent, StepKind};
use crate::raft::ids::{NodeId, Term};
use crate::tui::cluster_panes::network::message_signs::MessageSign;
use crate::tui::cluster_panes::network::traffic::Traffic;
use crate::tui::toolkit::dots::Dots;
use crate::tui::toolkit::pen::{Pen, wipe};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::flights::FlightPath;
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect, Size};

/// How many of the latest steps are searched for messages in flight.
const STEPS_SEARCHED_MAX: usize = 5000;
/// The most messages that are drawn.
const MESSAGES_MAX: usize = 60;
/// In a smaller area, nothing is drawn.
const COLUMNS_MIN: u16 = 12;
const ROWS_MIN: u16 = 3;
/// The columns of a server's card besides its name: brackets, the sign of its role, and a space.
const CARD_EXTRA_COLUMNS: u16 = 4;
/// The part of a link on which messages are drawn, as fractions of its length.
const PATH_START: f64 = 0.15;
const PATH_LENGTH: f64 = 0.7;

pub(super) fn draw(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    if area.width < COLUMNS_MIN || area.height < ROWS_MIN {
        return;
    }
    let card_size = Size::new(logs::name_columns(window) + CARD_EXTRA_COLUMNS, 1);
    let ring = Ring::new(replay.servers.len(), card_size, area);
    if card_size.width > area.width || !ring.has_gaps(Margin::new(0, 0)) {
        Pen::on(buffer, area, 0, theme).text(" needs a larger window", theme.label());
        return;
    }
    let traffic = Traffic::place(&ring, messages_in_flight(window), None, theme);
    let mut dots = Dots::new(area);
    traffic.add_trails(theme, &mut dots);
    dots.draw(|stroke| stroke, theme, buffer);
    traffic.draw_labels(theme, buffer);
    for (server, card) in replay.servers.iter().zip(&ring.cards) {
        let RoleAppearance { sign, style, .. } =
            logs::role_appearance(&replay.known(*server, window.steps_done), theme);
        wipe(*card, buffer);
        let mut pen = Pen::on(buffer, *card, 0, theme);
        pen.text(&format!("[{sign} "), style)
            .left(replay.name(*server), card.width.saturating_sub(CARD_EXTRA_COLUMNS), style)
            .text("]", style);
    }
}

/// The paths and the signs of the messages in flight, in order of arrival.
fn messages_in_flight(window: &TraceWindow) -> Vec<(FlightPath, MessageSign)> {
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
        let path = FlightPath::new(from, to, progress);
        let sign = message_sign(window, &content, logs::term_for_colour(step.known.term));
        messages.push((arrives.map_or(usize::MAX, |steps| steps - age), path, sign));
        if messages.len() == MESSAGES_MAX {
            break;
        }
    }
    messages.sort_by_key(|(steps_left, ..)| *steps_left);
    messages.into_iter().map(|(_, path, sign)| (path, sign)).collect()
}

/// A message's sign, as in the main window. `term` is that of its sender.
fn message_sign(window: &TraceWindow, content: &SentContent, term: Term) -> MessageSign {
    let signs = window.preferences.theme.signs;
    match content {
        SentContent::Request(request) => match request.kind {
            RequestKind::PreVote => MessageSign::request("pre-vote?", '?', term),
            RequestKind::Vote => MessageSign::request("vote?", '?', term),
            RequestKind::Snapshot => MessageSign::request("snapshot", signs.snapshot, term),
            _ if !request.has_entries() => MessageSign::dot(signs.heartbeat),
            _ => {
                let [first, last] =
                    [request.first_index, request.last_index].map(|it| window.replay.written(it));
                let word =
                    if first == last { format!("#{first}") } else { format!("#{first}-{last}") };
                MessageSign::request(&word, '#', term)
            }
        },
        SentContent::Reply(reply)
            if matches!(reply.kind, RequestKind::Vote | RequestKind::Append) =>
        {
            MessageSign::reply(reply.success, term)
        }
        SentContent::Reply(_) | SentContent::Other => MessageSign::dot(signs.heartbeat),
    }
}
