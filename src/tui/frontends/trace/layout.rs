//! The areas of the trace window's panes. They depend on the size and on the report, but not on the current step.

use super::{Diagram, TraceWindow, texts, time};
use crate::tui::state::layout::below_heading;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::picture::fit::rows_height;
use ratatui::layout::{Constraint, Layout, Position, Rect};
use std::ops::Range;

/// The smallest screen. It needs one more row per server.
pub(super) const COLUMNS_MIN: u16 = 50;
const ROWS_MIN: u16 = 13;
/// From this height on, the pane with the current trace line gets one more row.
const TALL_SCREEN_HEIGHT: u16 = 32;
/// The least height of the Steps pane with its heading, and the height that it keeps before anything optional is shown.
const STEP_ROWS_MIN: u16 = 4;
const STEP_ROWS_WANTED: u16 = 7;
/// From this width on, the ring is shown unasked.
const WIDTH_WITH_RING: u16 = 160;
/// The share of the width that a diagram takes beside the report, in percent.
const DIAGRAM_PERCENT: u16 = 40;

/// The area of each pane, with its heading; one that is not shown is empty.
pub(super) struct Panes {
    pub(super) servers: Rect,
    pub(super) ring: Rect,
    pub(super) time: Rect,
    pub(super) report: Rect,
    pub(super) steps: Rect,
    /// The current step's line of the trace.
    pub(super) line: Rect,
    /// There is room for Time below the servers, so it need not be asked for.
    always_shows_time: bool,
}

impl Panes {
    pub(super) fn of(window: &TraceWindow, area: Rect) -> Self {
        use Constraint::{Fill, Length, Percentage};
        let report_rows = |width: u16| cells(texts::short_report(window, width).len() + 1);
        let full_report_rows = report_rows(area.width);
        let server_count = window.replay.servers.len();
        let line_rows = if area.height >= TALL_SCREEN_HEIGHT { 4 } else { 3 };
        // Both panes have a heading, and Time has a row of labels.
        let mut server_rows = 1 + rows_height(server_count, 1);
        let mut time_rows = cells(server_count) + 2;
        let needed = [1, server_rows, full_report_rows, STEP_ROWS_WANTED, line_rows, 1];
        let mut spare = needed.into_iter().fold(area.height, u16::saturating_sub);
        if let Some(rest) = spare.checked_sub(cells(server_count)) {
            server_rows = 1 + rows_height(server_count, 2);
            spare = rest;
        }
        let always_shows_time = time_rows <= spare;
        time_rows *= u16::from(always_shows_time);

        let rows = [1, server_rows, time_rows].map(Length);
        let rows = rows.into_iter().chain([Fill(1), Length(line_rows), Length(1)]);
        let [_header, servers, mut time, mut middle, mut line, _footer] =
            Layout::vertical(rows).areas(area);
        let mut ring = Rect::ZERO;
        let beside = match window.diagram {
            None if area.width >= WIDTH_WITH_RING => Some(&mut ring),
            Some(Diagram::Ring) => Some(&mut ring),
            Some(Diagram::Time) if !always_shows_time => Some(&mut time),
            _ => None,
        };
        if let Some(diagram) = beside {
            let columns = [Percentage(DIAGRAM_PERCENT), Fill(1)];
            [*diagram, middle] = Layout::horizontal(columns).spacing(1).areas(middle);
        } else if full_report_rows + STEP_ROWS_MIN > middle.height {
            middle = middle.union(std::mem::take(&mut line));
        }
        let report_height =
            report_rows(middle.width).min(middle.height.saturating_sub(STEP_ROWS_MIN));
        let [report, steps] = Layout::vertical([Length(report_height), Fill(1)]).areas(middle);
        Self { servers, ring, time, report, steps, line, always_shows_time }
    }

    /// The diagram that the `v` key shows next.
    pub(super) fn next_diagram(&self) -> Diagram {
        let is_time_asked = !self.time.is_empty() && !self.always_shows_time;
        if self.ring.is_empty() && !is_time_asked {
            Diagram::Ring
        } else if self.time.is_empty() {
            Diagram::Time
        } else {
            Diagram::Neither
        }
    }

    /// Returns the moment that a click in the Steps or Time pane selects, as a number of steps done.
    pub(super) fn moment_at(&self, window: &TraceWindow, position: Position) -> Option<usize> {
        if below_heading(self.time).contains(position) {
            return time::moment_at(window, below_heading(self.time), position.x);
        }
        let list = below_heading(self.steps);
        if !list.contains(position) {
            return None;
        }
        let row = usize::from(position.y - list.y);
        listed_steps(window, list).nth(row).map(|index| index + 1)
    }
}

pub(super) fn rows_min(window: &TraceWindow) -> u16 {
    ROWS_MIN.saturating_add(cells(window.replay.servers.len()))
}

pub(super) fn is_too_small(window: &TraceWindow, area: Rect) -> bool {
    area.width < COLUMNS_MIN || area.height < rows_min(window)
}

/// The steps that the list shows: the latest ones, and a few of those to come.
pub(super) fn listed_steps(window: &TraceWindow, area: Rect) -> Range<usize> {
    let rows = usize::from(area.height);
    let rows_ahead = (rows / 4).max(1);
    let end = (window.steps_done + rows_ahead).max(rows).min(window.replay.steps.len());
    end.saturating_sub(rows)..end
}
