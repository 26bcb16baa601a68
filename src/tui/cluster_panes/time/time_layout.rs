//! Layout of the time diagram: the row of each server, and the column of each tick, role change and mark.
//!
//! Each tick has a column. A message that arrives in the tick in which it was sent starts a new column, so that events
//! within a single tick can be followed too. The ticks of an [`idle`] stretch may share columns. [The pane](super) uses
//! the layout for drawing and for clicks.

use super::configurations::{self, Stage};
use super::idle;
use crate::raft::ids::{NodeId, Tick};
use crate::raft::transport::MessageNumber;
use crate::session::feed::timeline::{Mark, MarkKind, RoleChange};
use crate::tui::toolkit::pen::cells;
use crate::tui::view_model::View;
use ratatui::layout::Rect;
use std::collections::BTreeMap;
use std::ops::Range;

/// Width of the server names before the lanes.
pub(super) const NAMES_WIDTH: u16 = 6;
/// Their width if there is a row for clients.
const NAMES_WIDTH_WITH_CLIENTS: u16 = 8;
const NAMES_WIDTH_WITH_CONFIGURATIONS: u16 = 11;
/// The distances between lanes that leave room for the messages between them, best first.
const SPACINGS_WITH_MESSAGES: [u16; 2] = [3, 2];
/// From this width on, each tick has two columns even without messages.
const WIDTH_FOR_DOUBLE_TICKS: u16 = 60;
/// From this width on, a diagram with messages gives each tick three columns instead of two.
const WIDTH_FOR_WIDE_TICKS: u16 = 110;
/// Tick counts are clamped to this, so that converting them to columns cannot overflow.
const TICKS_AHEAD_MAX: i32 = i32::MAX / 4;

/// The layout of the diagram. Columns count from the left end of the lanes, and are negative before it.
pub(super) struct Diagram {
    pub(super) lanes: Rect,
    /// The `y` of the client's row, if there is room for that.
    pub(super) client_row: Option<u16>,
    /// Empty unless the configurations have lanes.
    pub(super) stages: Vec<Stage>,
    /// Rows from one lane to the next.
    lane_spacing: u16,
    /// Columns per tick.
    tick_width: i32,
    pub(super) now_x: i32,
    /// The first column of each tick up to now, except for the compressed ones.
    pub(super) tick_columns: BTreeMap<Tick, i32>,
    pub(super) compressed: Vec<CompressedStretch>,
    /// The role changes with their columns, oldest first.
    pub(super) role_changes: Vec<(i32, RoleChange)>,
    /// The marks with their columns, oldest first.
    pub(super) marks: Vec<(i32, Mark)>,
}

/// A run of idle ticks that is drawn narrower than the usual scale.
pub(super) struct CompressedStretch {
    pub(super) ticks: Range<u64>,
    pub(super) columns: Range<i32>,
}

impl CompressedStretch {
    /// The middle of its visible part, so that the `//` stays in view for as long as the stretch does.
    pub(super) fn middle(&self) -> i32 {
        self.columns.start.max(0).midpoint(self.columns.end)
    }
}

/// The tick and the column that have been reached while columns are assigned.
struct Cursor {
    tick: Tick,
    column: i32,
    /// The stretches that are still to be compressed, newest first.
    stretches: Vec<Range<u64>>,
    /// The width of each compressed stretch.
    stretch_width: i32,
}

impl Diagram {
    pub(super) fn of(view: &View<'_>, area: Rect) -> Self {
        let lane_gaps = cells(view.cluster.node_count()).saturating_sub(1);
        let lanes_height = |spacing: u16| lane_gaps.saturating_mul(spacing).saturating_add(1);
        // The last row is the axis.
        let height = area.height.saturating_sub(1);
        let has_room = height >= lanes_height(1).saturating_add(configurations::HEIGHT);
        let stages = if has_room { configurations::stages(view) } else { Vec::new() };
        let stages_height = if stages.is_empty() { 0 } else { configurations::HEIGHT };
        let (top, height) = (area.y + stages_height, height - stages_height);
        let spacing = SPACINGS_WITH_MESSAGES.into_iter().find(|it| lanes_height(*it) <= height);
        let shows_messages = spacing.is_some();
        let lane_spacing = spacing.unwrap_or(1);
        let tick_width: i32 = if shows_messages && area.width >= WIDTH_FOR_WIDE_TICKS {
            3
        } else if shows_messages || area.width >= WIDTH_FOR_DOUBLE_TICKS {
            2
        } else {
            1
        };
        let has_client_row = height > lanes_height(lane_spacing);
        let client_rows = u16::from(has_client_row);
        let names_width = if !stages.is_empty() {
            NAMES_WIDTH_WITH_CONFIGURATIONS
        } else if has_client_row {
            NAMES_WIDTH_WITH_CLIENTS
        } else {
            NAMES_WIDTH
        };
        let names_width = names_width.min(area.width);
        let mut diagram = Self {
            lanes: Rect {
                x: area.x + names_width,
                y: top + client_rows,
                width: area.width - names_width,
                height: height - client_rows,
            },
            client_row: has_client_row.then_some(top),
            stages,
            lane_spacing,
            tick_width,
            now_x: 0,
            tick_columns: BTreeMap::new(),
            compressed: Vec::new(),
            role_changes: Vec::new(),
            marks: Vec::new(),
        };
        let election = idle::last_election(view);
        let stretches = idle::stretches(view, election, diagram.visible_ticks());
        // The tightest layout shows how much room is left for the idle stretches.
        diagram.assign_columns(view, stretches.clone(), idle::LENGTH_MIN);
        let spare_ticks = diagram.spare_ticks(election);
        if spare_ticks > 0 && !stretches.is_empty() {
            let length_max = idle::length_max(&stretches, spare_ticks);
            diagram.assign_columns(view, stretches, length_max);
        }
        diagram.scroll_to_now();
        diagram
    }

    fn visible_ticks(&self) -> u64 {
        u64::from(self.lanes.width) / u64::from(self.tick_width.unsigned_abs()) + 1
    }

    /// Assigns a column to every tick, role change and mark that may be visible. No idle stretch gets more columns than
    /// `length_max` ordinary ticks.
    fn assign_columns(&mut self, view: &View<'_>, mut stretches: Vec<Range<u64>>, length_max: u64) {
        self.tick_columns.clear();
        self.compressed.clear();
        self.role_changes.clear();
        self.marks.clear();
        stretches.retain(|stretch| stretch.end - stretch.start > length_max);
        let elided_ticks: u64 = stretches.iter().map(|it| it.end - it.start - length_max).sum();
        let mut first_tick =
            Tick(view.cluster.now().0.saturating_sub(self.visible_ticks() + elided_ticks));
        if let Some(oldest) = stretches.last() {
            first_tick = first_tick.min(Tick(oldest.start - 1));
        }

        // The timeline lists the newest first.
        let timeline = view.simulation.feed().timeline();
        let marks: Vec<_> = timeline.marks().take_while(|mark| mark.tick >= first_tick).collect();
        let changes: Vec<_> =
            timeline.role_changes().take_while(|change| change.tick >= first_tick).collect();
        let mut changes = changes.into_iter().rev().peekable();

        let stretch_width = self.width_of(length_max);
        let mut cursor = Cursor { tick: first_tick, column: 0, stretches, stretch_width };
        let mut send_columns: BTreeMap<MessageNumber, i32> = BTreeMap::new();
        self.tick_columns.insert(first_tick, 0);
        for mark in marks.into_iter().rev() {
            while let Some(change) = changes.next_if(|change| change.is_before(mark)) {
                self.advance(&mut cursor, change.tick);
                self.role_changes.push((cursor.column, *change));
            }
            self.advance(&mut cursor, mark.tick);
            match mark.what {
                MarkKind::Sent { number, .. } => {
                    send_columns.insert(number, cursor.column);
                }
                MarkKind::Arrived(number) if send_columns.get(&number) == Some(&cursor.column) => {
                    cursor.column += self.tick_width;
                }
                _ => {}
            }
            self.marks.push((cursor.column, *mark));
        }
        for change in changes {
            self.advance(&mut cursor, change.tick);
            self.role_changes.push((cursor.column, *change));
        }
        self.advance(&mut cursor, view.cluster.now());
        self.now_x = cursor.column;
    }

    /// Moves the cursor to a tick, and records the column of each tick on the way.
    fn advance(&mut self, cursor: &mut Cursor, tick: Tick) {
        while cursor.tick < tick {
            cursor.tick = Tick(cursor.tick.0 + 1);
            cursor.column += self.tick_width;
            if let Some(ticks) = cursor.stretches.pop_if(|stretch| stretch.start == cursor.tick.0) {
                let columns = cursor.column..cursor.column + cursor.stretch_width;
                cursor.tick = Tick(ticks.end);
                cursor.column = columns.end;
                self.compressed.push(CompressedStretch { ticks, columns });
            }
            self.tick_columns.insert(cursor.tick, cursor.column);
        }
    }

    /// The width available for past ticks. Once they fill it, the diagram scrolls left.
    fn past_width(&self) -> i32 {
        i32::from(self.lanes.width) * 3 / 4
    }

    /// How many more ticks fit while `tick` and the one before it stay in view.
    fn spare_ticks(&self, tick: Tick) -> u64 {
        let Some(column) = self.tick_columns.get(&tick) else { return 0 };
        let spare_width = self.past_width() - (self.now_x - column) - self.tick_width;
        u64::try_from(spare_width / self.tick_width).unwrap_or(0)
    }

    fn scroll_to_now(&mut self) {
        let shift = (self.now_x - self.past_width()).max(0);
        self.now_x -= shift;
        for CompressedStretch { columns, .. } in &mut self.compressed {
            *columns = columns.start - shift..columns.end - shift;
        }
        for column in self.tick_columns.values_mut() {
            *column -= shift;
        }
        for (column, _) in &mut self.role_changes {
            *column -= shift;
        }
        for (column, _) in &mut self.marks {
            *column -= shift;
        }
    }

    /// Whether there are rows between the lanes.
    pub(super) fn shows_messages(&self) -> bool {
        self.lane_spacing > 1
    }

    pub(super) fn row(&self, server: NodeId) -> u16 {
        cells(server.slot()).saturating_mul(self.lane_spacing)
    }

    /// The column where the tick `ticks` from now begins.
    pub(super) fn column_ahead(&self, ticks: u64) -> i32 {
        self.now_x.saturating_add(self.width_of(ticks))
    }

    fn width_of(&self, ticks: u64) -> i32 {
        i32::try_from(ticks).unwrap_or(i32::MAX).min(TICKS_AHEAD_MAX) * self.tick_width
    }

    /// The tick at a column, or `None` in the future. The ticks of a compressed stretch are spread evenly over it.
    pub(super) fn tick_at(&self, column: i32) -> Option<Tick> {
        if let Some(CompressedStretch { ticks, columns }) =
            self.compressed.iter().find(|stretch| stretch.columns.contains(&column))
        {
            let offset = u64::from(column.abs_diff(columns.start));
            let width = u64::from(columns.end.abs_diff(columns.start));
            return Some(Tick(ticks.start + (ticks.end - ticks.start) * offset / width));
        }
        let (tick, _) = self.tick_columns.iter().rfind(|(_, start)| **start <= column)?;
        (column <= self.now_x).then_some(*tick)
    }
}
