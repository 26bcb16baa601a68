//! Server table: one row per server, with its role, its log ([`entries`]) and its store ([`store_columns`]).
//!
//! [`TableLayout`] computes the columns, and [`Rows`] the lines. [`log_heading`] is the line above the table, and
//! [`clients`] the one below.

pub(super) mod clients;
mod deleted;
mod entries;
pub(crate) mod entry_cell;
mod entry_text;
pub(super) mod log_heading;
mod log_notes;
pub(crate) mod ruler;
mod snapshot_box;
pub(super) mod store_columns;
pub(super) mod table_layout;
mod votes;

use super::role;
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::Event;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::context::{PLAIN, PaneRow, Target, View, newest_or, words};
use crate::tui::overlays::details;
use crate::tui::state::layout::{below_heading, split_left, split_top};
use crate::tui::state::{Pane, Subject, Ui};
use crate::tui::toolkit::logo;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use entries::{draw_entries, draw_indexes};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use store_columns::StoreColumns;
use table_layout::{RowFormat, TableLayout};

pub(crate) const PANE: PaneRow = PaneRow {
    name: "Servers and logs",
    title: log_heading::title,
    rows: |view, area| table_layout::extent(view, &RowFormat::of(view, area.width).entries),
    draw,
    hit,
    go,
    details: |view| if view.ui.on_entry { details::entry(view) } else { None },
    why: |view| match view.chosen_index() {
        Some(index) => {
            Subject::Question(WhyQuestion::NotCommitted(index, Some(view.selected().id())))
        }
        None => (PLAIN.why)(view),
    },
    stays_at_questions: true,
    event: |view| match view.chosen_index() {
        Some(index) => newest_or(view, &|event| {
            event.node == Some(view.selected().id()) && appends_entry(&event.fact, index)
        }),
        None => (PLAIN.event)(view),
    },
    ..PLAIN
};

/// Up and Down select a server. Right enters its log at the newest visible entry; Left and Right then move along it, and
/// Left at the first entry leaves it.
fn go(ui: &mut Ui, motion: Motion, node_count: usize, extent: Extent) -> bool {
    if !ui.on_entry {
        if !motion.is_sideways() {
            return move_selection(ui, motion, node_count);
        }
        ui.on_entry = motion == Motion::Right && extent.count > 0;
        return ui.on_entry;
    }
    match motion {
        Motion::Up | Motion::Down => move_selection(ui, motion, node_count),
        Motion::Left if ui.pane_scroll(Pane::Logs).cursor == 0 => {
            ui.on_entry = false;
            true
        }
        _ => ui.scroll(motion, extent),
    }
}

/// Selects a different server. Returns whether the selection moved.
fn move_selection(ui: &mut Ui, motion: Motion, node_count: usize) -> bool {
    let mut scroll = Scroll { cursor: ui.selected.slot(), top: 0 };
    let has_moved = scroll.go(motion, Extent { count: node_count, page: node_count });
    if !has_moved {
        return false;
    }
    ui.select(NodeId::at_slot(scroll.cursor), node_count)
}

/// Whether an event added the entry at this index to a log.
fn appends_entry(fact: &Fact, index: Index) -> bool {
    match *fact {
        Fact::Node(Event::Appended { first, last, .. } | Event::Taken { first, last, .. }) => {
            (first..=last).contains(&index)
        }
        _ => false,
    }
}

/// The columns of a server's role, term and timer.
const ROLE_COLUMN: u16 = 4;
const TERM_COLUMN: u16 = 20;
const TIMER_COLUMN: u16 = 24;
/// The column of the heading `role`, and of the text on a server's second line.
const ROLE_TEXT_COLUMN: u16 = ROLE_COLUMN + 2;
const TERM_WIDTH_MAX: u16 = 3;

/// With fewer columns in place of the logs, the start screen has the name in plain text.
const LOGO_WIDTH_MIN: u16 = 28;

/// The column of the first entry.
pub fn entries_from(has_timers: bool) -> u16 {
    if has_timers { 30 } else { 23 }
}

/// Without timers, role and term move one column left, so that Figure 7 and the store's mark fit into 60 columns.
fn left_shift(has_timers: bool) -> u16 {
    u16::from(!has_timers)
}

/// The lines per server, if this many lines are available for all of them.
fn lines_per_server(view: &View<'_>, height: u16) -> u16 {
    (height / cells(view.cluster.node_count()).max(1)).clamp(1, 2)
}

/// The servers that are visible, and their lines.
struct Rows {
    /// The area below the column headings.
    area: Rect,
    /// The lines per server.
    lines: u16,
    /// The slot of the first visible server.
    first_server: usize,
    server_count: usize,
}

impl Rows {
    fn of(view: &View<'_>, table: Rect) -> Self {
        let node_count = view.cluster.node_count();
        let area = below_heading(table);
        let lines = lines_per_server(view, area.height);
        let server_count = usize::from(area.height / lines).min(node_count);
        // Scroll just far enough to show the selected server.
        let first_server = (view.selected().id().slot() + 1).saturating_sub(server_count);
        Self { area, lines, first_server, server_count }
    }

    /// The visible servers, each with its lines.
    fn servers<'a>(&self, view: &View<'a>) -> impl Iterator<Item = (Rect, NodeView<'a>)> + use<'a> {
        let Self { area, lines, .. } = *self;
        let areas =
            (area.y..).step_by(lines.into()).map(move |y| Rect { y, height: lines, ..area });
        let nodes = view.cluster.nodes().skip(self.first_server).take(self.server_count);
        nodes.zip(areas).map(|(node, area)| (area, node))
    }
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let rows = Rows::of(view, area);
    let (_, node) = rows.servers(view).find(|(lines, _)| lines.contains(position))?;
    match TableLayout::of(view, area.width, rows.lines).entries.index_at(position.x - area.x) {
        Some(index) if index <= node.log().last_index() => Some(Target::Entry(node.id(), index)),
        _ => Some(Target::Server(node.id())),
    }
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let rows = Rows::of(view, area);
    let table = TableLayout::of(view, area.width, rows.lines);
    let store = StoreColumns::new(view, table.store_column, area.width);
    let mut pen = Pen::on(buffer, area, 0, view.theme);
    draw_headings(view, &table, &mut pen);
    if table.is_store_inset {
        let label = format!("{}:", log_heading::STORE_LABEL);
        let column = table.store_column + store_columns::MARK_WIDTH - columns(&label) - 1;
        pen.go_to(column).text(&label, view.theme.label().bold());
    }
    store.draw_headings(view, &mut pen);
    for (lines, node) in rows.servers(view) {
        let is_role_line_used = draw_row(view, node, &table, lines, buffer);
        if !view.sees(node.id()) {
            continue;
        }
        store.draw_row(view, node, &mut Pen::on(buffer, lines, 0, view.theme));
        let mut pen = Pen::on(buffer, lines, 1, view.theme);
        if !is_role_line_used {
            draw_second_line(view, node, &mut pen);
        }
        if view.deletion(node).is_none() {
            store.draw_applied(node, view.theme.faint(), &mut pen);
        }
    }
    if view.is_start() && view.last_index() == Index::ZERO {
        let (logs, _) = split_left(below_heading(area), table.store_column);
        let (_, logs) = split_left(logs, table.entries.first_column + 1);
        draw_logo(view, logs, buffer);
    }
}

/// Draws the program's name where the logs will be.
fn draw_logo(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let tagline = "See Raft think.";
    let top_margin = area.height.saturating_sub(logo::HEIGHT + 1) / 2;
    let (_, area) = split_top(area, top_margin);
    let (_, area) = split_left(area, area.width.saturating_sub(LOGO_WIDTH_MIN) / 2);
    if area.height <= logo::HEIGHT || area.width < LOGO_WIDTH_MIN || theme.is_ascii() {
        Pen::on(buffer, area, 1, theme).text("granary", theme.loud().bold());
        if columns(tagline) <= area.width {
            Pen::on(buffer, area, 2, theme).text(tagline, theme.label());
        }
        return;
    }
    logo::draw_name(theme.loud(), theme, area, buffer);
    Pen::on(buffer, area, logo::HEIGHT, theme).text(tagline, theme.label());
}

/// Draws the headings of the columns that [`draw_row`] fills.
pub(super) fn draw_headings(view: &View<'_>, table: &TableLayout, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let shift = left_shift(table.has_timers);
    pen.go_to(ROLE_TEXT_COLUMN - shift).text("role", theme.label());
    pen.go_to(TERM_COLUMN - 1 - shift).text("term", theme.label());
    if table.has_timers {
        pen.go_to(TIMER_COLUMN).text(role::timer_column_heading(view), theme.label());
    }
    if view.highest_index_ever() == Index::ZERO {
        let width = table.store_column.saturating_sub(table.entries.first_column + 1);
        let text = words::first_that_fits(["log: no entries yet", "log"].map(str::to_owned), width);
        pen.go_to(table.entries.first_column + 1).cut(&text, width, theme.label());
    } else {
        // Beside a note, the index of the next entry would seem to be its heading.
        let next =
            view.last_index().plus(u64::from(table.notes.is_empty() && !view.shows_only_logs()));
        let deletions = view.deletions().filter(|_| table.has_second_lines);
        let last = deletions.map(|deletion| deletion.last).fold(next, Index::max);
        draw_indexes(view, &table.entries, last, pen);
    }
}

/// Draws a server's row up to its store. `rows` has the width of the table, and the server's lines. Returns whether the
/// label of a deletion has taken the line below the role.
pub(super) fn draw_row(
    view: &View<'_>,
    node: NodeView<'_>,
    table: &TableLayout,
    rows: Rect,
    buffer: &mut Buffer,
) -> bool {
    let theme = view.theme;
    let mut pen = Pen::on(buffer, rows, 0, theme);
    draw_name(view, node, table.notes.marks_name(node.id()), &mut pen);
    draw_status(view, node, (table.has_timers, rows.height), &mut pen);
    if view.sees(node.id()) {
        table.notes.draw_row(view, node.id(), &mut pen);
        draw_entries(view, node, &table.entries, rows, buffer);
    }
    let Some(deletion) = view.deletion(node) else { return false };
    let (_, second_line) = split_top(rows, 1);
    let label_column = ROLE_TEXT_COLUMN - left_shift(table.has_timers);
    deleted::draw_below(view, deletion, &table.entries, label_column, second_line, buffer)
}

/// Draws a server's name, role and term, and its timer column.
pub fn draw_server(view: &View<'_>, node: NodeView<'_>, has_timers: bool, pen: &mut Pen<'_>) {
    let is_pointed_at = false;
    draw_name(view, node, is_pointed_at, pen);
    draw_status(view, node, (has_timers, 1), pen);
}

/// Draws a server's role, its term and its timer column, on the first of its `lines`.
fn draw_status(
    view: &View<'_>,
    node: NodeView<'_>,
    (has_timers, lines): (bool, u16),
    pen: &mut Pen<'_>,
) {
    let theme = view.theme;
    pen.go_to(ROLE_COLUMN - left_shift(has_timers));
    if let Some(role_play) = view.playing_as
        && role_play.server != node.id()
    {
        pen.skip(1).text("?", theme.label()).go_to(entries_from(has_timers));
        pen.text(&format!("{} cannot see this log", role_play.server), theme.faint());
        return;
    }
    let term = node.hard_state().term;
    let style = if node.is_up() { theme.line(term).bold() } else { theme.label() };
    let term_width = digits(term.0).min(TERM_WIDTH_MAX);
    // The widest term begins one column earlier, so that it too has a gap on each side.
    let term_column = TERM_COLUMN + u16::from(term_width < TERM_WIDTH_MAX) - left_shift(has_timers);
    role::draw_role(view, node, term_column - 1, lines > 1, pen);
    pen.go_to(term_column).number(term.0, term_width, style);
    if has_timers {
        role::draw_timer_column(view, node, pen.go_to(TIMER_COLUMN));
    }
}

/// Draws a server's name, with a marker if it is selected.
fn draw_name(view: &View<'_>, node: NodeView<'_>, is_pointed_at: bool, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let style = if view.is_selected(node.id()) && !view.shows_only_logs() {
        pen.symbol(theme.signs.selected, theme.loud());
        theme.loud().bold()
    } else {
        pen.skip(1);
        theme.text()
    };
    pen.text(&node.id().to_string(), if is_pointed_at { theme.ask() } else { style });
}

/// Draws a server's second line: its vote, or the votes that it has.
fn draw_second_line(view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
    let theme = view.theme;
    pen.go_to(ROLE_TEXT_COLUMN);
    if view.gathers_votes(node) {
        let meter = role::vote_meter(view, node).unwrap_or_default();
        pen.text(&format!("{} {meter}", view.votes(node)), theme.loud());
        return;
    }
    let text = match node.hard_state().vote {
        _ if node.damage().is_some() => "it cannot start".to_owned(),
        _ if !node.is_up() => view.facts.left_behind(node).to_owned(),
        Some(vote) => format!("voted for {vote}"),
        // The server may still have voted: a preset can omit the vote, and a disk can lose it.
        None => "no vote recorded".to_owned(),
    };
    pen.text(&text, theme.label());
}
