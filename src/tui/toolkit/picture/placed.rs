//! What [`super::fit`] makes of a picture: the cells of each of its parts, and what they say. It has no colours.
//!
//! Labels and entries never overlap. Labels may cover lines and badges.

use crate::raft::ids::{Index, NodeId, RequestId, Term};
use crate::raft::transport::MessageNumber;
use crate::tui::toolkit::dots::Point;
use crate::tui::toolkit::pen::columns;
use ratatui::layout::{Position, Rect};
use std::ops::RangeInclusive;

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Placed {
    /// Everything lies within it.
    pub area: Rect,
    pub lines: Vec<Line>,
    /// The links of the ring.
    pub strokes: Vec<Stroke>,
    pub badges: Vec<Badge>,
    pub labels: Vec<Label>,
    /// Where the logs begin.
    pub logs_x: u16,
    /// The columns of the logs, from left to right.
    pub columns: Vec<Column>,
    pub entries: Vec<PlacedEntry>,
    /// The cell before the selected server's name.
    pub marker: Option<Position>,
}

/// One symbol, repeated to fill an area.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Line {
    pub area: Rect,
    pub symbol: char,
    pub ink: Ink,
    pub part: Part,
}

/// A straight line of dots. Its ends are relative to [`Placed::area`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Stroke {
    pub from: Point,
    pub to: Point,
    pub ink: Ink,
}

/// A fill behind labels of the same ink. Its first and its last cell are edges.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Badge {
    pub area: Rect,
    pub ink: Ink,
}

/// A text on one line. It is cut if it is wider than its area.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Label {
    pub area: Rect,
    pub text: String,
    pub ink: Ink,
    pub part: Part,
    /// A play's text names it.
    pub is_pointed_at: bool,
}

/// What a label or a line stands for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    Heading,
    Trunk,
    Branch(NodeId),
    /// A fault of the links that this server's branch stands for.
    Fault(NodeId),
    Message(MessageNumber),
    Split,
    Name(NodeId),
    Role(NodeId),
    Term(NodeId),
    /// A server's timer, or what takes its place.
    Timer(NodeId),
    Remark(NodeId),
    /// Entries of this server for which there is no column.
    Gap(NodeId),
    Clock,
    Notice,
    Legend,
    /// A sentence about the rows.
    Caption,
    Request(RequestId),
}

/// What the look of a text means. [`super::paint()`] chooses the colours.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ink {
    Text,
    Name,
    /// What this step is about.
    Strong,
    /// Like `Strong`, with a fill.
    Subject,
    Label,
    Faint,
    Rule,
    /// Something that is gone.
    Struck,
    Warning,
    /// Something that is wrong now.
    Alert,
    /// Like `Alert`, with a fill.
    Alarm,
    /// A violation that has done no harm so far.
    Risk,
    Term(Term),
    Wire(Term),
    /// The fill of a term: a leader's badge, or a slot that counts.
    Solid(Term),
    /// A weaker fill of a term: a candidate's badge.
    Tint(Term),
    /// The fill of a leader that cannot commit, of an empty slot, or of a notice.
    Grey,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Column {
    pub x: u16,
    pub width: u16,
    /// Every log has the same term at all of these indexes, or none of them.
    pub indexes: RangeInclusive<Index>,
}

/// One entry of one server, a run of equal entries, or a snapshot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlacedEntry {
    /// The first and the last cell are its edges.
    pub area: Rect,
    pub server: NodeId,
    pub indexes: RangeInclusive<Index>,
    /// `None` if a trace does not name the entry.
    pub term: Option<Term>,
    /// What follows the term.
    pub text: String,
    pub form: Form,
    /// It takes the place of the right edge.
    pub mark: Option<Mark>,
    pub highlight: Option<Highlight>,
    pub is_pointed_at: bool,
    /// It also takes half of the lines above and below, and has a wider left edge.
    pub is_tall: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    /// The first piece of the bar of committed entries.
    BarStart,
    Bar,
    /// An entry after the bar.
    Card,
    /// An entry after the bar that has no command at all, as in the paper's figures. In a trace, a committed one.
    Tile,
    /// An entry of a server that is down.
    OnDisk,
    /// An entry that a traced server may have.
    Possible,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mark {
    /// The bar ends here.
    Committed,
    Conflict,
    Possible,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Highlight {
    /// A message compares the entry, or the user has chosen it.
    Subject,
    /// It has failed a consistency check.
    Rejected,
}

/// A text in several inks.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Phrase(Vec<(String, Ink)>);

impl Phrase {
    pub(super) fn of(text: impl Into<String>, ink: Ink) -> Self {
        Self::default().and(text, ink)
    }

    pub(super) fn and(mut self, text: impl Into<String>, ink: Ink) -> Self {
        self.0.push((text.into(), ink));
        self
    }

    pub(super) fn then(mut self, other: &Self) -> Self {
        self.0.extend(other.0.iter().cloned());
        self
    }

    pub(super) fn width(&self) -> u16 {
        self.0.iter().fold(0, |width, (text, _)| width.saturating_add(columns(text)))
    }

    pub(super) fn first_ink(&self) -> Ink {
        self.0.first().map_or(Ink::Text, |(_, ink)| *ink)
    }
}

impl Placed {
    pub(super) fn new(area: Rect) -> Self {
        Self { area, ..Self::default() }
    }

    /// Adds a label of at most `width` columns, as far as it is within the area. Returns the column after it.
    pub(super) fn put_within(
        &mut self,
        (x, y): (u16, u16),
        width: u16,
        text: impl Into<String>,
        ink: Ink,
        part: Part,
    ) -> u16 {
        let text = text.into();
        let wanted = Rect { x, y, width: columns(&text).min(width), height: 1 };
        let area = wanted.intersection(self.area);
        if !area.is_empty() {
            self.labels.push(Label { area, text, ink, part, is_pointed_at: false });
        }
        wanted.right()
    }

    pub(super) fn put(
        &mut self,
        position: (u16, u16),
        text: impl Into<String>,
        ink: Ink,
        part: Part,
    ) -> u16 {
        self.put_within(position, u16::MAX, text, ink, part)
    }

    pub(super) fn write(&mut self, (x, y): (u16, u16), phrase: Phrase, part: Part) -> u16 {
        phrase.0.into_iter().fold(x, |x, (text, ink)| self.put((x, y), text, ink, part))
    }

    pub(super) fn add_line(&mut self, area: Rect, symbol: char, ink: Ink, part: Part) {
        let area = area.intersection(self.area);
        if !area.is_empty() {
            self.lines.push(Line { area, symbol, ink, part });
        }
    }

    pub(super) fn add_badge(&mut self, (x, y): (u16, u16), width: u16, ink: Ink) {
        let area = Rect { x, y, width, height: 1 }.intersection(self.area);
        if !area.is_empty() {
            self.badges.push(Badge { area, ink });
        }
    }

    /// Whether `width` cells are within the area, and have no label or entry.
    pub(super) fn is_free(&self, (x, y): (u16, u16), width: u16) -> bool {
        let wanted = Rect { x, y, width, height: 1 };
        let labels = self.labels.iter().map(|label| label.area);
        let mut taken = labels.chain(self.entries.iter().map(|entry| entry.area));
        wanted.intersection(self.area) == wanted && !taken.any(|area| area.intersects(wanted))
    }

    /// Puts a sentence on the last line, if nothing else is there.
    pub(crate) fn add_caption(&mut self, text: String) {
        let (x, y) = (self.area.x, self.area.bottom().saturating_sub(1));
        if self.is_free((x, y), self.area.width) {
            self.put((x + 1, y), text, Ink::Name, Part::Caption);
        }
    }

    /// What the label at a cell stands for.
    pub(crate) fn part_at(&self, position: Position) -> Option<Part> {
        self.labels.iter().find(|label| label.area.contains(position)).map(|label| label.part)
    }

    /// The cells of each server's name, from top to bottom.
    pub fn names(&self) -> impl Iterator<Item = (NodeId, Rect)> {
        self.labels.iter().filter_map(|label| match label.part {
            Part::Name(server) => Some((server, label.area)),
            _ => None,
        })
    }

    /// The column of the logs that has this index.
    pub fn column_of(&self, index: Index) -> Option<&Column> {
        self.columns.iter().find(|column| column.indexes.contains(&index))
    }
}
