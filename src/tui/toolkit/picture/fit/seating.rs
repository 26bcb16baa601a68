//! The vertical measures of the rows: their order, their lines, and the lines that split them.
//!
//! The rows of each side of a split are gathered. A server that is cut off alone keeps its place.

use crate::raft::ids::{NodeId, NodeSet};
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::picture::{Picture, Row};
use ratatui::layout::Rect;

/// The most lines from one row to the next. At this pitch, entries are tall.
pub const PITCH_MAX: u16 = 4;

/// The lines that [`super::rows`] needs to put this many rows `pitch` lines apart. One more is for a split.
/// Without a split, it sets the headings apart or, at a pitch of 1, takes the remarks.
pub fn rows_height(server_count: usize, pitch: u16) -> u16 {
    cells(server_count).saturating_mul(pitch).saturating_add(1)
}

pub(super) struct Seating<'a> {
    /// From top to bottom. Rows for which the area has no line are left out.
    pub(super) seats: Vec<Seat<'a>>,
    pub(super) pitch: u16,
    /// The lines between two groups.
    pub(super) splits: Vec<u16>,
    /// Where rows are one line apart, the line that all of them share for their remarks.
    pub(super) shared_line: Option<u16>,
    /// Whether rows are left out above the first seat, and below the last.
    pub(super) has_more: [bool; 2],
}

#[derive(Clone, Copy)]
pub(super) struct Seat<'a> {
    pub(super) row: &'a Row<'a>,
    pub(super) y: u16,
    /// The rows of a group share a trunk.
    pub(super) group: usize,
    /// It reaches no other server, so it is not joined to its group's trunk.
    pub(super) is_alone: bool,
}

impl<'a> Seating<'a> {
    pub(super) fn of(picture: &'a Picture<'a>, rows_min: usize, area: Rect) -> Self {
        let mut seats = grouped(picture);
        let line_count = area.height.saturating_sub(1);
        // Too many rows scroll just far enough to show the selected one.
        let selected = picture.selection.map(|selection| selection.server);
        let position = seats.iter().position(|seat| Some(seat.row.server) == selected);
        let first = position.map_or(0, |it| (it + 1).saturating_sub(line_count.into()));
        seats.drain(..first);
        let has_more = [first > 0, seats.len() > line_count.into()];
        seats.truncate(line_count.into());
        let row_count = cells(seats.len().max(rows_min)).min(line_count).max(1);
        let pitch = (line_count / row_count).clamp(1, PITCH_MAX);
        let spare = line_count.saturating_sub(pitch * row_count);
        let split_count = cells(seats.last().map_or(0, |seat| seat.group));
        // At a pitch of 3, each row has a line that neither it nor a remark needs.
        let split_lines = u16::from(pitch != 3 && split_count <= spare);
        let has_spare_line = spare > split_lines * split_count;
        let heading_gap = u16::from(has_spare_line && pitch > 1);
        let is_tall = pitch == PITCH_MAX;

        let mut splits = Vec::new();
        let mut top = area.y + 1 + heading_gap;
        for position in 0..seats.len() {
            let begins_group = position > 0 && seats[position - 1].group != seats[position].group;
            if begins_group && pitch + split_lines > 1 {
                top += split_lines;
                splits.push(top - 1);
            }
            seats[position].y = top + u16::from(is_tall);
            top += pitch;
        }
        let shared_line = if has_spare_line { Some(top) } else { splits.first().copied() };
        Self { seats, pitch, splits, has_more, shared_line: shared_line.filter(|_| pitch == 1) }
    }

    pub(super) fn seat(&self, server: NodeId) -> Option<&Seat<'a>> {
        self.seats.iter().find(|seat| seat.row.server == server)
    }

    pub(super) fn is_tall(&self) -> bool {
        self.pitch == PITCH_MAX
    }

    /// The line on which a row's remarks hang, if there is one.
    pub(super) fn line_below(&self, seat: &Seat<'_>) -> Option<u16> {
        (self.pitch > 1).then(|| seat.y + 1 + u16::from(self.is_tall()))
    }
}

/// The seats in their order, without lines.
fn grouped<'a>(picture: &'a Picture<'a>) -> Vec<Seat<'a>> {
    let sides = &picture.network.sides;
    let gathered: Vec<NodeSet> = sides.iter().copied().filter(|side| side.len() > 1).collect();
    let mut group = 0;
    let seat = |row: &'a Row<'a>| {
        let own_group = gathered.iter().position(|side| side.contains(row.server));
        group = own_group.unwrap_or(group);
        let has_side = sides.iter().any(|side| side.contains(row.server));
        Seat { row, y: 0, group, is_alone: sides.len() > 1 && has_side && own_group.is_none() }
    };
    let mut seats: Vec<_> = picture.rows.iter().map(seat).collect();
    seats.sort_by_key(|seat| seat.group);
    seats
}
