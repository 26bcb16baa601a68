//! The sign of a message in Network. Votes, entries and their replies are filled chips, with a word where there is room. A
//! routine heartbeat and its acceptance are dots, so that they cannot be taken for news. An arrow shows the direction,
//! and on a crowded ring the word shrinks to a letter.

use crate::raft::ids::Term;
use crate::raft::transport::{AppendEntries, AppendOutcome, InFlight, Message, MessageKind};
use crate::sim::cluster::event::MessageSummary;
use crate::sim::explain::topics::Topic;
use crate::tui::context::{View, words};
use crate::tui::toolkit::dots::Point;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::flights::{FlightPath, Rank, Trail};
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::style::Style;

/// More chips than this would merge into one patch of colour, so they lose their fill.
pub(super) const CHIPS_MAX: usize = 6;
/// Labels may cover one in this many of the cells between the servers.
const FREE_CELLS_PER_LABEL_CELL: u32 = 6;
/// More refusals than this would bury the votes, so they lose their words and trails.
const REFUSAL_LABELS_MAX: usize = 4;
/// The most columns of an index with its command.
const ENTRY_WIDTH_MAX: u16 = 10;
/// Replies are words at every size, because a check mark means "committed" and a cross "lost".
pub(crate) const YES: &str = "yes";
const YES_LETTER: char = 'y';
const NO: &str = "no";

pub(crate) struct MessageSign {
    /// Empty for a bare arrow.
    text: String,
    /// Replaces the text where that has no room.
    letter: char,
    pub(crate) look: SignLook,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SignLook {
    /// Filled with the colour of a term, at the head of a trail.
    Chip(Term),
    /// In the colour of a term, at the head of a trail.
    Symbol(Term),
    /// A refusal or a rejection: the word `no` in red, at the head of a red trail.
    Refusal,
    /// Without colour or trail.
    Dot,
    /// A dot without an arrow, because its motion shows the direction.
    MovingDot,
}

/// Whether a message is a heartbeat, or the acceptance of one, that does not matter.
pub(super) fn is_routine(view: &View<'_>, flight: &InFlight) -> bool {
    let topic = view.topics().get(flight.number);
    match &flight.envelope.message {
        Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. } => {
            let is_plain =
                reply.outcome == AppendOutcome::Accepted { match_index: reply.prev_index };
            is_plain && topic.is_none()
        }
        // At a question, a heartbeat that stands out would give away that it will be rejected.
        message => {
            message.kind() == MessageKind::Heartbeat && (topic.is_none() || view.hides_next_check())
        }
    }
}

fn is_refusal(flight: &InFlight) -> bool {
    MessageSummary::of(&flight.envelope).is_yes() == Some(false)
}

/// A message's sign, and its word.
fn sign_and_word(view: &View<'_>, flight: &InFlight) -> (String, String) {
    let signs = view.theme.signs;
    let envelope = &flight.envelope;
    let labelled = |sign: char, word: &str| (sign.to_string(), word.to_owned());
    let yes = || (YES.to_owned(), YES.to_owned());
    if is_refusal(flight) {
        return (NO.to_owned(), NO.to_owned());
    }
    match &envelope.message {
        Message::RequestVote(_) | Message::RequestVoteInTransfer(_) => labelled('?', "vote?"),
        Message::PreVote(_) => (format!("{}?", envelope.term.next()), "pre-vote?".to_owned()),
        Message::TimeoutNow => labelled(signs.candidate, "take over"),
        Message::AppendEntries(append) if !append.entries.is_empty() => name_entries(append),
        Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
            let index = append.prev.index;
            match view.topics().get(flight.number) {
                Some(Topic::Repair { .. }) if !view.hides_next_check() => {
                    (format!("#{index}?"), format!("after #{index}?"))
                }
                _ => ("beat".to_owned(), "heartbeat".to_owned()),
            }
        }
        Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. } => {
            match reply.outcome {
                AppendOutcome::Accepted { match_index } if match_index > reply.prev_index => {
                    (format!("ok{match_index}"), format!("has #{match_index}"))
                }
                // A `yes` would be taken for a vote.
                _ => ("ok".to_owned(), "ok".to_owned()),
            }
        }
        Message::InstallSnapshot(snapshot) => {
            (format!("{}{}", signs.snapshot, snapshot.last.index), "snapshot".to_owned())
        }
        Message::RequestVoteReply(_)
        | Message::PreVoteReply(_)
        | Message::InstallSnapshotReply { .. } => yes(),
    }
}

fn name_entries(append: &AppendEntries) -> (String, String) {
    let first = append.prev.index.next();
    let last = append.prev.index.plus(append.entries.len() as u64);
    match append.entries.first() {
        Some(entry) if first == last => {
            let sign = format!("#{first}");
            let word = format!("{sign} {}", words::payload_in_brief(entry.payload));
            (sign.clone(), words::first_that_fits([word, sign], ENTRY_WIDTH_MAX))
        }
        _ => (format!("#{first}+"), words::entries(first, last)),
    }
}

impl MessageSign {
    pub(super) fn of(view: &View<'_>, flight: &InFlight, has_room_for_word: bool) -> Self {
        let signs = view.theme.signs;
        let kind = flight.envelope.message.kind();
        // A pre-vote belongs to no term yet.
        let is_pre_vote = matches!(kind, MessageKind::PreVote | MessageKind::PreVoteReply);
        let term = if is_pre_vote { Term::ZERO } else { flight.envelope.term };
        let label = || {
            let (sign, word) = sign_and_word(view, flight);
            if has_room_for_word { word } else { sign }
        };
        // In a replay, every message is held until the records show that it arrived, so that is not marked.
        if !flight.is_deliverable() && !view.is_replay() {
            let text = format!("{}{}", signs.held, label());
            return Self::new(text, SignLook::Symbol(term));
        }
        // Role play shows only the message that its question is about, and a text may be about heartbeats.
        let is_taught = view.playing_as.is_some()
            || view.pointing_text().is_some_and(|text| text.to_lowercase().contains("heartbeat"));
        if is_routine(view, flight) && !is_taught {
            let symbol = if kind == MessageKind::Heartbeat { signs.heartbeat } else { signs.free };
            let look = if view.ui.is_running { SignLook::MovingDot } else { SignLook::Dot };
            return Self::new(symbol.to_string(), look);
        }
        let look = if is_refusal(flight) { SignLook::Refusal } else { SignLook::Chip(term) };
        let letter = match kind {
            _ if look == SignLook::Refusal => 'n',
            MessageKind::Vote | MessageKind::PreVote => '?',
            MessageKind::Append => '#',
            MessageKind::Heartbeat => signs.heartbeat,
            MessageKind::Snapshot => signs.snapshot,
            MessageKind::TimeoutNow => signs.candidate,
            _ => YES_LETTER,
        };
        Self { text: label(), letter, look }
    }

    /// A sign whose letter is the first of its text.
    pub(crate) fn new(text: String, look: SignLook) -> Self {
        Self { letter: text.chars().next().unwrap_or(' '), text, look }
    }

    pub(crate) fn refusal() -> Self {
        Self::new(NO.to_owned(), SignLook::Refusal)
    }

    pub(crate) fn dot(symbol: char) -> Self {
        Self::new(symbol.to_string(), SignLook::Dot)
    }

    fn is_brief_refusal(&self) -> bool {
        self.look == SignLook::Refusal && self.text != NO
    }

    pub(super) fn is_dot(&self) -> bool {
        matches!(self.look, SignLook::Dot | SignLook::MovingDot)
    }

    /// The text, with an arrow on the side to which the message travels.
    fn with_arrow(&self, text: &str, direction: Point, theme: &Theme) -> String {
        // An ASCII arrow would read as a letter of the word.
        let gap = if theme.is_ascii() && !self.is_dot() && !text.is_empty() { " " } else { "" };
        match arrow(direction, theme) {
            _ if self.look == SignLook::MovingDot => text.to_owned(),
            arrow @ ('↖' | '←' | '↙' | '<') => format!("{arrow}{gap}{text}"),
            arrow => format!("{text}{gap}{arrow}"),
        }
    }

    /// Draws the label where it has been placed, as far as that has room for it.
    pub(crate) fn draw(&self, trail: &Trail, style: Style, theme: &Theme, buffer: &mut Buffer) {
        let width = trail.symbol.width;
        let texts = [&*self.text, &self.letter.to_string(), ""]
            .map(|text| self.with_arrow(text, trail.direction, theme));
        Pen::on(buffer, trail.symbol, 0, theme)
            .clear_ahead(width)
            .text(&words::first_that_fits(texts, width), style);
    }

    pub(crate) fn style(&self, theme: &Theme) -> Style {
        match self.look {
            SignLook::Chip(term) => theme.solid(term).bold(),
            SignLook::Symbol(term) => theme.line(term).bold(),
            // Without colours, a yes is reversed and a no is not.
            SignLook::Refusal if !theme.has_fills() => theme.loud(),
            SignLook::Refusal if self.text.is_empty() => theme.lost().bold(),
            SignLook::Refusal => theme.alarm(),
            SignLook::Dot | SignLook::MovingDot => theme.text(),
        }
    }

    /// The style of its trail. `None` if it has none.
    pub(crate) fn trail_style(&self, theme: &Theme) -> Option<Style> {
        match self.look {
            _ if self.is_brief_refusal() => None,
            SignLook::Chip(term) | SignLook::Symbol(term) => Some(theme.line(term)),
            SignLook::Refusal => Some(theme.lost()),
            SignLook::Dot | SignLook::MovingDot => None,
        }
    }
}

/// Places messages on a ring. Each sign belongs to the path with the same index.
pub(crate) fn place(
    ring: &mut Ring,
    signs: &mut [MessageSign],
    mut paths: Vec<FlightPath>,
    theme: &Theme,
) {
    let selected = paths.iter().position(|path| path.rank == Rank::Selected);
    let free_cells = ring.area.area() * 100_u32.saturating_sub(ring.covered_percent()) / 100;
    thin_out(signs, selected, free_cells / FREE_CELLS_PER_LABEL_CELL, theme);
    let chip_count = signs.iter().filter(|sign| matches!(sign.look, SignLook::Chip(_))).count();
    for (path, sign) in paths.iter_mut().zip(signs) {
        // Without its fill, a yes would be overlooked.
        if let SignLook::Chip(term) = sign.look
            && chip_count > CHIPS_MAX
            && sign.letter != YES_LETTER
        {
            sign.look = SignLook::Symbol(term);
        }
        path.symbol_width = columns(&sign.with_arrow(&sign.text, (1.0, 0.0), theme));
        if sign.is_brief_refusal() {
            path.rank = path.rank.max(Rank::Arrow);
        }
    }
    ring.add_messages(paths);
}

/// Shortens labels to their letters if they need more than `cells_max` cells. The replies `yes` and `no` are shortened last.
///
/// This depends only on what is in flight, so that labels do not flicker while they move.
fn thin_out(signs: &mut [MessageSign], selected: Option<usize>, cells_max: u32, theme: &Theme) {
    let shorten = |signs: &mut [MessageSign], applies: fn(&MessageSign) -> bool| {
        for (index, sign) in signs.iter_mut().enumerate() {
            if applies(sign) && selected != Some(index) {
                // A red arrow needs no letter.
                let is_red = sign.look == SignLook::Refusal && theme.has_fills();
                sign.text = if is_red { String::new() } else { sign.letter.to_string() };
            }
        }
    };
    let is_crowded = |signs: &[MessageSign]| {
        let labels = signs.iter().filter(|sign| !sign.is_dot());
        // Each label has an arrow and a gap.
        labels.map(|sign| u32::from(columns(&sign.text)) + 2).sum::<u32>() > cells_max
    };
    if signs.iter().filter(|sign| sign.look == SignLook::Refusal).count() > REFUSAL_LABELS_MAX {
        shorten(signs, |sign| sign.look == SignLook::Refusal);
    }
    if is_crowded(signs) {
        shorten(signs, |sign| ![YES, NO].contains(&&*sign.text));
    }
    if is_crowded(signs) {
        shorten(signs, |_| true);
    }
}

/// The arrow that is nearest to a direction.
fn arrow((x, y): Point, theme: &Theme) -> char {
    // These are the tangents of 45 and 22.5 degrees, because ASCII has no diagonal arrows.
    let slope_min = if theme.is_ascii() { 1.0 } else { 0.414 };
    let side = |along: f64, across: f64| match along {
        _ if along.abs() < slope_min * across.abs() => 1,
        ..0.0 => 0,
        _ => 2,
    };
    let arrows = if theme.is_ascii() {
        [['<', '^', '>'], ['<', '>', '>'], ['<', 'v', '>']]
    } else {
        [['↖', '↑', '↗'], ['←', '→', '→'], ['↙', '↓', '↘']]
    };
    arrows[side(y, x)][side(x, y)]
}
