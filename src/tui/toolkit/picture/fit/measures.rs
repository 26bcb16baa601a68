//! The horizontal measures of the rows. They depend only on the width, the names and the digits of the highest term.

use super::plates::condition_word;
use crate::tui::toolkit::pen::{columns, digits};
use crate::tui::toolkit::picture::{Picture, Row, Source};
use ratatui::layout::Rect;
use std::ops::Range;

/// From each width on: the columns of a branch, and those of a timer with its number.
const SIZES: [(u16, u16, u16); 6] =
    [(160, 24, 17), (120, 16, 10), (100, 14, 9), (80, 9, 6), (60, 6, 6), (0, 2, 6)];
/// From this width on, the timer and the logs stand apart from their neighbours, and a trace's rows say what is applied.
const WIDE: u16 = 100;
/// `CANDIDATE`.
const ROLE_WIDTH: u16 = 9;
/// The most columns of a server's name.
pub(crate) const NAME_WIDTH_MAX: u16 = 10;
const VOTE_WIDTH_MIN: u16 = 4;
const APPLIED_WIDTH: u16 = 8;

pub(super) struct Measures {
    pub(super) trunk: u16,
    pub(super) branch: Range<u16>,
    /// The name, the role and the term, with an edge on each side.
    pub(super) plate: Range<u16>,
    pub(super) name: Range<u16>,
    pub(super) role: Range<u16>,
    pub(super) term: Range<u16>,
    /// In a trace, this has the vote.
    pub(super) timer: Range<u16>,
    /// Empty except in a trace.
    pub(super) applied: Range<u16>,
    pub(super) logs: Range<u16>,
}

impl Measures {
    pub(super) fn of(picture: &Picture<'_>, area: Rect) -> Self {
        let size = SIZES.into_iter().find(|(width_min, ..)| area.width >= *width_min);
        let (_, branch_width, timer_width) = size.unwrap_or_default();
        let gap = u16::from(area.width >= WIDE);
        let titles = picture.rows.iter().map(|row| columns(&title(row)));
        let name_width = titles.max().unwrap_or(0).min(NAME_WIDTH_MAX);
        let highest_term = picture.rows.iter().filter_map(|row| row.term).max();
        let (branch_width, timer_width, applied_width) = match picture.source {
            Source::Run => (branch_width, timer_width, 0),
            Source::GivenLogs { .. } => {
                let words = picture.rows.iter().filter_map(condition_word);
                (0, words.map(|(word, _)| columns(word)).max().unwrap_or(0), 0)
            }
            Source::Trace { .. } => {
                (branch_width, name_width.max(VOTE_WIDTH_MIN), gap * APPLIED_WIDTH)
            }
        };

        let after = |start: u16, width: u16| start..start + width;
        let branch = after(area.x + 1, branch_width);
        let name = after(branch.end + 1, name_width);
        let role = after(name.end + 1, ROLE_WIDTH);
        let term = after(role.end + 1, digits(highest_term.unwrap_or_default().0));
        let plate = branch.end..term.end + 1;
        let timer = after(plate.end + gap.max(picture.is_trace().into()), timer_width);
        let applied = after(timer.end + applied_width.min(1), applied_width);
        let logs_end = area.right() - gap;
        let logs = (applied.end + 1 + gap).min(logs_end)..logs_end;
        Self { trunk: area.x, branch, plate, name, role, term, timer, applied, logs }
    }
}

/// A server's name, followed by the user's label for it.
pub(super) fn title(row: &Row<'_>) -> String {
    let name = row.short_name.as_ref().unwrap_or(&row.name);
    match row.label.filter(|label| !name.contains(label)) {
        Some(label) => format!("{name} {label}"),
        None => name.clone(),
    }
}

pub(super) fn width(range: &Range<u16>) -> u16 {
    range.end - range.start
}
