//! Time diagram: one lane per server with its elections, leadership, commits and crashes, and the messages between lanes.
//!
//! [`Diagram`] computes the positions. A change by joint consensus adds the lanes of its [`configurations`] at the top.

mod configurations;
mod idle;
mod time_layout;

use crate::raft::ids::{NodeId, Term, Tick};
use crate::raft::transport::MessageNumber;
use crate::session::RequestRecord;
use crate::session::feed::timeline::{Intervention, LaneState, MarkKind, RoleChange};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Outcome;
use crate::tui::state::Pane;
use crate::tui::toolkit::dots::{Dots, Point};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use std::collections::BTreeMap;
use std::ops::Range;
use time_layout::{CompressedStretch, Diagram, NAMES_WIDTH};

pub(crate) const PANE: PaneRow =
    PaneRow { pane: Pane::Time, name: "Time", title, draw, hit, ..PANE_DEFAULTS };

/// The width that the heading needs besides the legend.
const HEADING_RESERVED: usize = 9;
/// In a smaller area, no diagram is drawn.
const WIDTH_MIN: u16 = NAMES_WIDTH + 8;
const HEIGHT_MIN: u16 = 3;
/// The ticks from one label of the axis to the next.
const TICK_LABEL_INTERVAL: u64 = 5;
/// The usual sign for a break in an axis. It crosses each lane in a compressed stretch.
const BREAK_SIGN: char = '/';

fn title(view: &View<'_>, width: u16) -> Heading {
    let mut heading = Heading::counting(
        view.theme,
        if view.ui.display.diagram().chosen().is_some() { "v: States" } else { "v: Ring" },
    );
    let legend = legend(view.theme);
    if legend.width() + HEADING_RESERVED <= usize::from(width) {
        heading.says = legend;
    }
    heading
}

/// The lines that the pane needs besides its heading, the servers' lanes and the axis.
pub(crate) fn extra_height(view: &View<'_>) -> u16 {
    let is_shown = view.diagram() == Some(Pane::Time) && !configurations::stages(view).is_empty();
    if is_shown { configurations::HEIGHT } else { 0 }
}

fn legend(theme: &Theme) -> Line<'static> {
    let signs = theme.signs;
    let items = [
        (signs.candidate, "election"),
        (signs.leader, "leader"),
        (signs.commit, "commit"),
        (signs.restart, "restart"),
        (signs.timeout, "timeout"),
    ];
    let mut spans = vec![Span::raw(" ")];
    for (symbol, meaning) in items {
        spans.push(Span::styled(format!("{symbol} "), theme.loud()));
        spans.push(Span::styled(format!("{meaning} "), theme.label()));
    }
    Line::from(spans)
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let diagram = Diagram::of(view, area);
    let column = i32::from(position.x.checked_sub(diagram.lanes.x)?);
    diagram.tick_at(column).map(Target::Moment)
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    if area.width < WIDTH_MIN || area.height < HEIGHT_MIN {
        return;
    }
    let diagram = Diagram::of(view, area);
    let mut canvas = Canvas { view, diagram: &diagram, area, buffer };
    if diagram.shows_messages() {
        canvas.draw_messages();
    }
    for node in view.cluster.nodes() {
        if diagram.row(node.id()) < diagram.lanes.height {
            canvas.draw_name(node);
            canvas.draw_lane(node);
        }
    }
    canvas.draw_configurations();
    canvas.draw_clients();
    canvas.draw_axis();
}

struct Canvas<'a> {
    view: &'a View<'a>,
    /// Its columns count from the left edge of the lanes, and are negative for what has scrolled out.
    diagram: &'a Diagram,
    /// The whole pane: the lanes, with the names, the client row and the axis around them.
    area: Rect,
    buffer: &'a mut Buffer,
}

#[derive(Clone, Copy)]
enum MessageEnd {
    Arrives { column: i32 },
    Lost,
}

impl Canvas<'_> {
    /// Draws one character, unless it is outside the lanes.
    fn put(&mut self, column: i32, row: u16, symbol: char, style: Style) {
        let lanes = self.diagram.lanes;
        if let Ok(column) = u16::try_from(column)
            && column < lanes.width
            && row < lanes.height
            && let Some(cell) = self.buffer.cell_mut((lanes.x + column, lanes.y + row))
        {
            cell.reset();
            cell.set_char(symbol).set_style(style);
        }
    }

    /// Draws the visible part of a horizontal line.
    fn draw_horizontal(&mut self, columns: Range<i32>, row: u16, symbol: char, style: Style) {
        let width = i32::from(self.diagram.lanes.width);
        for column in columns.start.max(0)..columns.end.min(width) {
            self.put(column, row, symbol, style);
        }
    }

    /// Draws a vertical line from the first lane to the last.
    fn draw_vertical(&mut self, column: i32, symbol: char, ascii_symbol: char, style: Style) {
        let symbol = if self.view.theme.is_ascii() { ascii_symbol } else { symbol };
        for row in 0..self.diagram.lanes.height {
            self.put(column, row, symbol, style);
        }
    }

    /// Draws a server's name before its lane.
    fn draw_name(&mut self, node: NodeView<'_>) {
        let Self { view, diagram, area, .. } = *self;
        let theme = view.theme;
        let names = Rect { x: area.x, width: diagram.lanes.x - area.x, ..diagram.lanes };
        let style = if view.is_selected(node.id()) { theme.loud().bold() } else { theme.text() };
        let mut pen = Pen::on(self.buffer, names, diagram.row(node.id()), theme);
        pen.skip(1).text(&node.id().to_string(), style);
    }

    fn draw_lane(&mut self, node: NodeView<'_>) {
        let server = node.id();
        let all_changes = self.diagram.role_changes.iter().copied();
        let changes: Vec<_> = all_changes.filter(|(_, change)| change.server == server).collect();
        let first_term = match changes.first() {
            Some((_, change)) => change.term_before,
            None => node.hard_state().term,
        };
        self.draw_roles(server, &changes, first_term);
        if self.view.is_replay() {
            self.clear_silences(server);
        }
        for stretch in &self.diagram.compressed {
            let middle = stretch.middle();
            let row = self.diagram.row(server);
            self.draw_horizontal(middle - 1..middle + 1, row, BREAK_SIGN, self.view.theme.label());
        }
        self.draw_timer(node);
        self.draw_role_changes(server, &changes);
        self.draw_commits_and_restarts(server, &changes, first_term);
    }

    /// Draws the line of a lane up to now, one segment per role. `first_term` is the server's term before `changes`.
    fn draw_roles(&mut self, server: NodeId, changes: &[(i32, RoleChange)], first_term: Term) {
        let Self { view, diagram, .. } = *self;
        let row = diagram.row(server);
        // Before the first visible change, the state is that of the last change that has scrolled out.
        let changes_newest_first = view.simulation.feed().timeline().role_changes();
        let scrolled_out =
            changes_newest_first.filter(|change| change.server == server).nth(changes.len());
        let (mut state, mut term) = match scrolled_out {
            Some(change) => (change.lane, change.term),
            None => LaneState::initial(view.cluster.setup(), server, first_term),
        };
        let mut start = i32::MIN;
        for &(column, change) in changes {
            self.draw_segment(start..column, row, state, term);
            start = column;
            state = change.lane;
            term = change.term;
        }
        // The line does not reach back beyond tick 0.
        if let Some(&run_start) = diagram.tick_columns.get(&Tick::default()) {
            start = start.max(run_start);
        }
        self.draw_segment(start..diagram.now_x, row, state, term);
    }

    /// Leaves a gap in the lane of a server process while it was silent, because it may have had no role then.
    fn clear_silences(&mut self, server: NodeId) {
        let Self { view, diagram, .. } = *self;
        let timeline = view.simulation.feed().timeline();
        for column in 0..diagram.now_x {
            if diagram.tick_at(column).is_some_and(|tick| timeline.was_paused(server, tick)) {
                self.put(column, diagram.row(server), ' ', view.theme.text());
            }
        }
    }

    fn draw_segment(&mut self, columns: Range<i32>, row: u16, state: LaneState, term: Term) {
        let theme = self.view.theme;
        let [heavy, dashed, thin] = theme.signs.lanes;
        let symbol = match state {
            LaneState::Leads => heavy,
            LaneState::Candidate => dashed,
            LaneState::Follows => thin,
            LaneState::Down => return,
        };
        self.draw_horizontal(columns, row, symbol, theme.line(term));
    }

    /// Draws the future of a lane: the ticks until its election timer runs out.
    fn draw_timer(&mut self, node: NodeView<'_>) {
        let Self { view, diagram, .. } = *self;
        let theme = view.theme;
        let Some(ticks_left) = view.facts.runs_out_in(node) else { return };
        let row = diagram.row(node.id());
        let timeout_column = diagram.column_ahead(ticks_left);
        self.draw_horizontal(
            diagram.now_x + 1..timeout_column,
            row,
            theme.signs.ahead,
            theme.faint(),
        );
        self.put(timeout_column, row, theme.signs.timeout, theme.text());
    }

    fn draw_role_changes(&mut self, server: NodeId, changes: &[(i32, RoleChange)]) {
        let theme = self.view.theme;
        let row = self.diagram.row(server);
        for &(column, change) in changes {
            match change.lane {
                LaneState::Candidate => self.put(column, row, theme.signs.candidate, theme.loud()),
                LaneState::Leads => self.put(column, row, theme.signs.leader, theme.loud()),
                LaneState::Down => self.put(column, row, theme.signs.down, theme.lost().bold()),
                LaneState::Follows => {}
            }
        }
    }

    fn draw_commits_and_restarts(
        &mut self,
        server: NodeId,
        changes: &[(i32, RoleChange)],
        first_term: Term,
    ) {
        let Self { view, diagram, .. } = *self;
        let theme = view.theme;
        let row = diagram.row(server);
        for &(column, mark) in &diagram.marks {
            match mark.what {
                MarkKind::Commit { leader, .. } if leader == server => {
                    // Use the lane's colour at that point.
                    let last_change = changes.iter().rfind(|(start, _)| *start <= column);
                    let term = last_change.map_or(first_term, |(_, change)| change.term);
                    self.put(column, row, theme.signs.commit, theme.line(term).bold());
                }
                MarkKind::Restart(node) if node == server => {
                    self.put(column, row, theme.signs.restart, theme.loud());
                }
                _ => {}
            }
        }
    }

    /// Draws votes and appends from the column of sending to that of arrival. A lost one is a red cross next to its sender.
    fn draw_messages(&mut self) {
        let Self { view, diagram, .. } = *self;
        let theme = view.theme;
        let past_ends = past_message_ends(diagram);
        let mut dots = Dots::new(diagram.lanes);
        let mut crosses = Vec::new();
        for &(column, mark) in &diagram.marks {
            let MarkKind::Sent { number, from, to, term } = mark.what else { continue };
            let from_row = diagram.row(from);
            let to_row = diagram.row(to);
            match past_ends.get(&number).copied().or_else(|| self.expected_end(number)) {
                Some(MessageEnd::Arrives { column: end_column }) => {
                    dots.line(centre(column, from_row), centre(end_column, to_row), term);
                }
                Some(MessageEnd::Lost) if to_row > from_row => crosses.push((column, from_row + 1)),
                Some(MessageEnd::Lost) => crosses.push((column, from_row.saturating_sub(1))),
                None => {}
            }
        }
        dots.draw(|term| (theme.line(term), ':'), theme, self.buffer);
        for (column, row) in crosses {
            self.put(column, row, theme.signs.down, theme.lost());
        }
    }

    /// Where a message is due. `None` if it is not in flight.
    fn expected_end(&self, number: MessageNumber) -> Option<MessageEnd> {
        let flight = self.view.cluster.message_in_flight(number)?;
        let ticks_left = flight.due.0.saturating_sub(self.view.cluster.now().0);
        Some(MessageEnd::Arrives { column: self.diagram.column_ahead(ticks_left) })
    }

    /// Draws the client row: a line from each request to its answer, followed by the request if it fits.
    fn draw_clients(&mut self) {
        let Self { view, diagram, area, .. } = *self;
        let theme = view.theme;
        let Some(area) = diagram.client_row.map(|y| Rect { y, height: 1, ..area }) else { return };
        if view.simulation.requests().iter().len() == 0 {
            return;
        }
        Pen::on(self.buffer, area, 0, theme).skip(1).text("client", theme.label());
        let mut row = LabelRow::new(Rect { y: area.y, height: 1, ..diagram.lanes }, theme);
        let mut labels = Vec::new();
        for record in view.simulation.requests().iter() {
            let Some(line) = RequestLine::of(record, diagram, theme) else { continue };
            // Every line is at least one column long.
            let end = line.end.max(line.start + 1);
            if let Ok(indent) = u16::try_from(line.start)
                && let Ok(length) = u16::try_from(end - line.start)
            {
                let mut pen = Pen::on(self.buffer, row.area, 0, theme);
                pen.skip(indent).repeat(line.symbol, length, line.style);
                row.occupied.push(line.start..end);
                labels.push((end + 1, &record.what));
            }
        }
        // Where labels would touch, the newest wins.
        for (column, request) in labels.into_iter().rev() {
            row.write(column, &words::request(view, request), theme.label(), self.buffer);
        }
    }

    /// Draws the axis: a vertical line for each intervention (a crash, or a change to the links), another at the
    /// current tick, and the tick labels.
    fn draw_axis(&mut self) {
        let Self { view, diagram, area, .. } = *self;
        let theme = view.theme;
        let now = view.cluster.now();
        let mut axis =
            LabelRow::new(Rect { y: area.bottom() - 1, height: 1, ..diagram.lanes }, theme);
        axis.write_centred(diagram.now_x, &now.0.to_string(), theme.ask(), self.buffer);
        for &(column, mark) in diagram.marks.iter().rev() {
            let MarkKind::Done(intervention) = mark.what else { continue };
            let (name, style) = match intervention {
                Intervention::Partition => ("partition".to_owned(), theme.lost()),
                Intervention::Cut => ("cut".to_owned(), theme.lost()),
                Intervention::Isolate => ("isolate".to_owned(), theme.lost()),
                Intervention::Heal => ("heal".to_owned(), theme.text()),
                Intervention::Crash(server) if view.is_replay() => {
                    (format!("{server} down"), theme.lost())
                }
                Intervention::Crash(server) => (format!("crash {server}"), theme.lost()),
            };
            self.draw_vertical(column, '┊', ':', style);
            // Right-align the name under the vertical line.
            let start = column - i32::from(columns(&name)) + 1;
            axis.write(start, &name, style.bold(), self.buffer);
        }
        self.draw_vertical(diagram.now_x, theme.signs.upright, '|', theme.loud());

        for stretch @ CompressedStretch { ticks, columns: span } in diagram.compressed.iter().rev()
        {
            // The scale resumes at this tick, which may be far from a regular label.
            if ticks.end != now.0 {
                axis.write_centred(span.end, &ticks.end.to_string(), theme.label(), self.buffer);
            }
            let count = ticks.end - ticks.start;
            let sign = BREAK_SIGN.to_string().repeat(2);
            // Only the first wording that fits is drawn: `LabelRow` skips the later ones, which would overlap it.
            for text in [format!("{count} ticks, compressed"), format!("{count} ticks"), sign] {
                if usize::from(columns(&text)) < span.len() {
                    axis.write_centred(stretch.middle(), &text, theme.label(), self.buffer);
                }
            }
        }
        let past = diagram.tick_columns.iter().map(|(tick, column)| (*tick, *column));
        let future = (1..u64::from(diagram.lanes.width))
            .map(|ticks| (Tick(now.0 + ticks), diagram.column_ahead(ticks)));
        for (tick, column) in past.chain(future) {
            // The current tick may span many columns, and is labelled already.
            if tick.0.is_multiple_of(TICK_LABEL_INTERVAL) && column >= 0 && tick != now {
                let style = if column > diagram.now_x { theme.faint() } else { theme.label() };
                axis.write_centred(column, &tick.0.to_string(), style, self.buffer);
            }
        }
    }
}

/// The ends of the messages that have already arrived or been lost.
fn past_message_ends(diagram: &Diagram) -> BTreeMap<MessageNumber, MessageEnd> {
    let ends = diagram.marks.iter().filter_map(|&(column, mark)| match mark.what {
        MarkKind::Arrived(number) => Some((number, MessageEnd::Arrives { column })),
        MarkKind::Lost(number) => Some((number, MessageEnd::Lost)),
        _ => None,
    });
    ends.collect()
}

/// The centre of a cell, in dots. A cell is two dots wide and four high.
fn centre(column: i32, row: u16) -> Point {
    (f64::from(column) * 2.0 + 0.5, f64::from(row) * 4.0 + 1.5)
}

/// A request in the client row: a dashed line while it waits, a solid one once it is answered, or a cross if it was refused.
struct RequestLine {
    start: i32,
    end: i32,
    symbol: char,
    style: Style,
}

impl RequestLine {
    /// `None` if its answer has scrolled out.
    fn of(record: &RequestRecord, diagram: &Diagram, theme: &Theme) -> Option<Self> {
        let [solid, dashed, _] = theme.signs.lanes;
        let visible_column =
            |tick: Tick| diagram.tick_columns.get(&tick).copied().filter(|column| *column >= 0);
        let start = visible_column(record.asked).unwrap_or(0);
        let Some((outcome, answer_tick)) = &record.outcome else {
            return Some(Self { start, end: diagram.now_x, symbol: dashed, style: theme.label() });
        };
        let end = visible_column(*answer_tick)?;
        let style = if record.is_answer_lost { theme.lost() } else { theme.text() };
        Some(match outcome {
            Outcome::Refused(_) => Self { start: end, end, symbol: theme.signs.no, style },
            _ => Self { start, end, symbol: solid, style },
        })
    }
}

/// A row whose labels must not touch each other. The first to be written wins.
struct LabelRow<'a> {
    area: Rect,
    theme: &'a Theme,
    occupied: Vec<Range<i32>>,
}

impl<'a> LabelRow<'a> {
    fn new(area: Rect, theme: &'a Theme) -> Self {
        Self { area, theme, occupied: Vec::new() }
    }

    /// Writes a label from a column on, unless it would touch another one or leave the row.
    fn write(&mut self, start: i32, text: &str, style: Style, buffer: &mut Buffer) {
        let end = start + i32::from(columns(text));
        let is_free = self.occupied.iter().all(|other| end < other.start || start > other.end);
        if let Ok(indent) = u16::try_from(start)
            && is_free
            && end <= i32::from(self.area.width)
        {
            Pen::on(buffer, self.area, 0, self.theme).skip(indent).text(text, style);
            self.occupied.push(start..end);
        }
    }

    fn write_centred(&mut self, middle: i32, text: &str, style: Style, buffer: &mut Buffer) {
        self.write(middle - i32::from(columns(text)) / 2, text, style, buffer);
    }
}
