//! Draws the frame's subject as a heavy line from its sender to its receiver, with a word and an arrowhead:
//! `━━vote?━━▶`. The line of a lost message ends in a cross.

use super::cards;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::event::MessageSummary;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::line::CardLine;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::subject::FrameSubject;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Position;
use ratatui::style::Style;

pub(super) struct SubjectLine {
    pub(super) route: CardLine,
    word: String,
    word_style: Style,
    end: End,
}

/// How a line ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    /// In a hollow arrowhead.
    InFlight,
    /// In a solid arrowhead.
    Arrived,
    /// In a cross.
    Lost,
}

impl SubjectLine {
    /// `None` if the subject is not a message, or the cards leave no room for its line.
    pub(super) fn of(view: &View<'_>, ring: &Ring) -> Option<Self> {
        let (from, to, summary, end) = match view.subject()? {
            FrameSubject::Message(message) => {
                let envelope = &message.flight.envelope;
                let end = if message.has_arrived { End::Arrived } else { End::InFlight };
                (envelope.from, envelope.to, MessageSummary::of(envelope), end)
            }
            FrameSubject::Lost(lost, _) => (lost.from, lost.to, lost.summary, End::Lost),
            FrameSubject::Step(_) | FrameSubject::Other => return None,
        };
        let cards = cards::covered_areas(view, ring);
        let ends = [*cards.get(from.slot())?, *cards.get(to.slot())?];
        let wordings = wordings(view, summary);
        let widths: Vec<_> = wordings.iter().map(|wording| columns(wording)).collect();
        let route = CardLine::between(ring, &cards, ends, &widths)?;
        let is_refusal = summary.is_yes() == Some(false);
        let word_style = if is_refusal && view.shows().may_show_verdict_of(summary) {
            view.theme.alarm()
        } else {
            view.theme.ask()
        };
        let word = words::first_that_fits(wordings, route.label.width);
        Some(Self { route, word, word_style, end })
    }

    pub(super) fn draw(&self, theme: &Theme, buffer: &mut Buffer) {
        let cells = &self.route.cells;
        for (index, window) in cells.windows(3).enumerate() {
            let [previous, cell, next] = *window else { continue };
            let style = theme.loud().bold();
            let is_last = index + 3 == cells.len();
            let (symbol, style) = if !is_last {
                (joint(previous, cell, next, theme), style)
            } else if self.end == End::Lost {
                (theme.signs.down, theme.lost().bold())
            } else {
                (arrowhead(Side::of(cell, next), self.end, theme), style)
            };
            buffer[cell].reset();
            buffer[cell].set_char(symbol).set_style(style);
        }
        let label = self.route.label;
        Pen::on(buffer, label, 0, theme).clear_ahead(label.width).text(&self.word, self.word_style);
    }
}

/// The words for a message, longest first. A reply names its request if there is room.
fn wordings(view: &View<'_>, summary: MessageSummary) -> Vec<String> {
    let reply = |request: &str, yes: &str| {
        let answer = match summary.is_yes() {
            _ if !view.shows().may_show_verdict_of(summary) => "reply",
            Some(false) => "no",
            _ => yes,
        };
        vec![format!("{request}: {answer}"), answer.to_owned()]
    };
    let fixed = |wordings: &[&str]| wordings.iter().map(|it| (*it).to_owned()).collect();
    if let MessageSummary::Append { prev, count: count @ 1.., .. } = summary {
        let entries = words::entries(prev.index.next(), prev.index.plus(count));
        return vec![format!("append {entries}"), "append".to_owned(), entries];
    }
    match summary.kind() {
        MessageKind::Vote => fixed(&["vote?"]),
        MessageKind::PreVote => fixed(&["pre-vote?", "pre?"]),
        MessageKind::Append | MessageKind::Heartbeat => fixed(&["heartbeat", "beat"]),
        MessageKind::Snapshot => fixed(&["snapshot", "snap"]),
        MessageKind::TimeoutNow => fixed(&["take over"]),
        MessageKind::VoteReply => reply("vote", "yes"),
        MessageKind::PreVoteReply => reply("pre-vote", "yes"),
        MessageKind::AppendReply => reply("append", "ok"),
        MessageKind::SnapshotReply => reply("snapshot", "ok"),
        MessageKind::ReadIndex => fixed(&["read index?", "read?"]),
        MessageKind::ReadIndexReply => reply("read index", "ok"),
    }
}

/// The side of a cell on which its neighbour lies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Left,
    Right,
    Top,
    Bottom,
}

impl Side {
    fn of(cell: Position, neighbour: Position) -> Self {
        match neighbour {
            Position { x, .. } if x < cell.x => Self::Left,
            Position { x, .. } if x > cell.x => Self::Right,
            Position { y, .. } if y < cell.y => Self::Top,
            _ => Self::Bottom,
        }
    }
}

fn arrowhead(card_side: Side, end: End, theme: &Theme) -> char {
    let heads = match end {
        _ if theme.is_ascii() => ['<', '>', '^', 'V'],
        End::InFlight => ['◁', '▷', '△', '▽'],
        End::Arrived | End::Lost => ['◀', '▶', '▲', '▼'],
    };
    heads[card_side as usize]
}

/// The symbol that joins a cell to its two neighbours on the line.
fn joint(previous: Position, cell: Position, next: Position, theme: &Theme) -> char {
    let mut sides = [previous, next].map(|neighbour| Side::of(cell, neighbour));
    sides.sort_unstable();
    let (unicode, ascii) = match sides {
        [Side::Left, Side::Right] => ('━', '='),
        [Side::Left, Side::Top] => ('┛', '+'),
        [Side::Left, _] => ('┓', '+'),
        [Side::Right, Side::Top] => ('┗', '+'),
        [Side::Right, _] => ('┏', '+'),
        _ => ('┃', '|'),
    };
    if theme.is_ascii() { ascii } else { unicode }
}
