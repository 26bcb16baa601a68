//! Branch tree overlay. Time runs to the right; each branch forks from its parent's line, and ends in a badge with its
//! leader.
//!
//! [`BranchLayout`] computes the positions.

use super::state::BranchTree;
use crate::sim::history::{BranchId, History, Moment};
use crate::sim::play::verbs::instruction_text;
use crate::tui::state::layout::{split_left, split_top};
use crate::tui::state::{Mode, Overlay, Pane};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::scroll::{Extent, Scroll};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::sheet::{draw_description, draw_footer};
use crate::tui::view_model::words::{self, stale_badge};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::Line;
use std::collections::BTreeSet;

/// Width of the leader badge at the end of a branch.
const BADGE_WIDTH: u16 = 21;
const AXIS_HEIGHT: u16 = 1;
/// Minimum height of the selected branch's description, including the rule above it.
const FOOTER_HEIGHT_MIN: u16 = 3;
/// The most screen rows that one branch takes.
const ROW_HEIGHT_MAX: u16 = 3;
/// Minimum number of columns between two labels of the axis.
const LABEL_DISTANCE_MIN: u64 = 5;
/// The indent of a continuation line.
pub(super) const HANGING_INDENT: &str = "  ";

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Branches,
    name: "Branches",
    modes: &[Mode::Of(Pane::Branches), Mode::List, Mode::Everywhere],
    title: |view, _| {
        let branch_count = view.simulation.history().tree().branch_count();
        Heading::counting(view.theme, branch_count.to_string())
    },
    rows: |view, inner| BranchLayout::new(view, inner).extent(),
    draw,
    hit,
    texts: Some(searchable_texts),
    ..PANE_DEFAULTS
};

fn hit(view: &View<'_>, inner: Rect, position: Position) -> Option<Target> {
    let layout = BranchLayout::new(view, inner);
    let row_on_screen = usize::from(position.y.checked_sub(layout.area.y)? / layout.row_height);
    let row = view.ui.pane_scroll(Pane::Branches).top + row_on_screen;
    if row_on_screen < layout.visible_rows() && row < layout.branches.len() {
        Some(Target::Row(row))
    } else {
        None
    }
}

fn searchable_texts(view: &View<'_>) -> Vec<String> {
    let text = |branch: &BranchRow| format!("{} {}", branch.name(view), end_badge(view, branch));
    branch_rows(view.simulation.history()).iter().map(text).collect()
}

/// All branches, from the top row to the bottom one.
pub(super) fn branches_in_order(history: &History) -> Vec<BranchId> {
    history.tree().in_order().into_iter().map(|(branch, _)| branch).collect()
}

/// The lines of the comparison with the branch under the cursor. Empty if none was requested.
fn shown_comparison<'a>(view: &View<'a>) -> &'a [String] {
    match tree(view).and_then(|tree| tree.comparison.as_ref()) {
        Some((branch, lines)) if selected_branch(view) == Some(*branch) => lines,
        _ => &[],
    }
}

/// The branch under the cursor.
pub(super) fn selected_branch(view: &View<'_>) -> Option<BranchId> {
    let order = view.simulation.history().tree().in_order();
    order.get(view.ui.pane_scroll(Pane::Branches).cursor).map(|(branch, _)| *branch)
}

/// Whether the current moment is the end of the branch under the cursor.
pub(crate) fn is_at_its_end(view: &View<'_>) -> bool {
    let history = view.simulation.history();
    selected_branch(view).is_some_and(|branch| history.end_of(branch) == history.here())
}

/// A branch and its range of ticks.
struct BranchRow {
    id: BranchId,
    /// `None` for the root.
    parent_row: Option<usize>,
    first_tick: u64,
    last_tick: u64,
    /// The number of actions from the start of the run to the end of the branch.
    action_count: u32,
    end: Moment,
}

impl BranchRow {
    /// The first statement on the branch.
    fn name(&self, view: &View<'_>) -> String {
        let tree = view.simulation.history().tree();
        let Some(fork) = tree.fork(self.id) else { return "start".to_owned() };
        match tree.after(self.id, fork.steps) {
            Some(first_record) => words::escaped(&instruction_text(first_record.asked)),
            None => format!("from tick {}", self.first_tick),
        }
    }
}

fn branch_rows(history: &History) -> Vec<BranchRow> {
    let mut rows = Vec::new();
    let mut ancestor_rows = Vec::new();
    for (id, depth) in history.tree().in_order() {
        ancestor_rows.truncate(depth);
        rows.push(branch_row(history, id, ancestor_rows.last().copied()));
        ancestor_rows.push(rows.len() - 1);
    }
    rows
}

fn branch_row(history: &History, id: BranchId, parent_row: Option<usize>) -> BranchRow {
    let tree = history.tree();
    let fork = tree.fork(id);
    let end = history.end_of(id);
    let summary_after = |steps| {
        let record = tree.before(Moment { steps, ..end });
        record.map(|record| record.to).unwrap_or_default()
    };
    let start_summary = summary_after(fork.map_or(0, |fork| fork.steps));
    let end_summary = summary_after(end.steps);
    BranchRow {
        id,
        parent_row,
        first_tick: start_summary.tick.0,
        last_tick: end_summary.tick.0,
        action_count: end_summary.actions,
        end,
    }
}

/// The positions of the branches on the screen.
pub(crate) struct BranchLayout {
    branches: Vec<BranchRow>,
    /// The area of the tree, between the axis and the footer.
    area: Rect,
    /// The area of the description or the comparison.
    pub(crate) footer: Rect,
    /// Screen rows per branch.
    row_height: u16,
    /// The width of the tick axis. The badges are to its right.
    axis_width: u16,
    /// The tick at the right end of the axis; at least 1.
    last_tick: u64,
}

impl BranchLayout {
    pub(super) fn new(view: &View<'_>, inner: Rect) -> Self {
        let branches = branch_rows(view.simulation.history());
        let (_, below_axis) = split_top(inner, AXIS_HEIGHT);
        let comparison_height = cells(shown_comparison(view).len() + 1).min(below_axis.height / 2);
        let footer_height = comparison_height.max(FOOTER_HEIGHT_MIN);
        let height_max = below_axis.height.saturating_sub(footer_height).max(1);
        let branch_count = cells(branches.len());
        let row_height = (height_max / branch_count.max(1)).clamp(1, ROW_HEIGHT_MAX);
        let height = branch_count.saturating_mul(row_height).min(height_max);
        let (area, _) = split_top(below_axis, height);
        let (_, footer) = split_top(inner, AXIS_HEIGHT + area.height);
        let axis_width = area.width.saturating_sub(BADGE_WIDTH + 3);
        let last_tick = branches.iter().map(|branch| branch.last_tick).fold(1, u64::max);
        Self { branches, area, footer, row_height, axis_width, last_tick }
    }

    fn extent(&self) -> Extent {
        Extent { count: self.branches.len(), page: self.visible_rows() }
    }

    /// How many branches are on the screen.
    fn visible_rows(&self) -> usize {
        usize::from(self.area.height / self.row_height)
    }

    /// Finds where to draw a branch's name: the column nearest to `preferred` at which `width` columns below the branch
    /// cross no connector.
    fn name_column(&self, row: usize, preferred: u16, width: u16) -> u16 {
        let mut connectors = Vec::new();
        for branch in &self.branches[row + 1..] {
            if branch.parent_row.is_some_and(|parent_row| parent_row <= row) {
                connectors.push(self.column_of_tick(branch.first_tick));
            }
        }
        // The column before the name must be free of connectors too.
        let is_free = |start: &u16| {
            !connectors.iter().any(|connector| (start - 1..start + width).contains(connector))
        };
        let last_start = (self.axis_width + 1).saturating_sub(width);
        let free_starts = (1..=last_start).filter(is_free);
        free_starts.min_by_key(|start| start.abs_diff(preferred)).unwrap_or(preferred)
    }

    fn column_of_tick(&self, tick: u64) -> u16 {
        1 + u16::try_from(tick * self.axis_span() / self.last_tick).unwrap_or(0)
    }

    /// The number of columns from tick 0 to the last tick.
    fn axis_span(&self) -> u64 {
        u64::from(self.axis_width.saturating_sub(2))
    }

    /// The number of ticks between two labels of the axis: the first of 1, 2, 5, 10, 20, ... that keeps the labels apart.
    fn label_step(&self) -> u64 {
        let last_tick = self.last_tick;
        let distance_min = LABEL_DISTANCE_MIN.max(u64::from(digits(last_tick)) + 1);
        let mut power_of_ten = 1_u64;
        loop {
            for digit in [1, 2, 5] {
                let step = digit * power_of_ten;
                let distance = step * self.axis_span().max(1) / last_tick;
                if distance >= distance_min || step > last_tick {
                    return step;
                }
            }
            power_of_ten = power_of_ten.saturating_mul(10);
        }
    }
}

/// Draws the tree, and the selected branch's description or comparison below it.
fn draw(view: &View<'_>, inner: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let layout = BranchLayout::new(view, inner);
    draw_axis(view, &layout, inner, buffer);
    let scroll = view.ui.visible_scroll(Pane::Branches, layout.extent());
    for row in (scroll.top..layout.branches.len()).take(layout.visible_rows()) {
        draw_branch(view, &layout, row, scroll, buffer);
    }
    draw_connectors(view, &layout, scroll.top, buffer);
    let comparison = shown_comparison(view);
    if comparison.is_empty() {
        let text = layout.branches.get(scroll.cursor).map(|branch| description(view, branch));
        draw_description(&text.unwrap_or_default(), layout.footer, theme, buffer);
    } else {
        draw_comparison(comparison, layout.footer, theme, buffer);
    }
}

fn draw_comparison(lines: &[String], footer: Rect, theme: &Theme, buffer: &mut Buffer) {
    let (visible, hidden) = lines.split_at(visible_line_count(lines, footer.height));
    let mut footer_lines = visible.to_vec();
    if !hidden.is_empty() {
        let more = words::count(hidden.len() as u64, "more line", "more lines");
        footer_lines.push(format!("c: {more}"));
    }
    draw_footer(footer_lines, footer, theme, buffer);
}

/// How many lines of a comparison the footer shows. If any remain, one row is kept free to say so. A sentence is split only
/// if it is longer than a page.
pub(super) fn visible_line_count(lines: &[String], footer_height: u16) -> usize {
    let rows_below_rule = usize::from(footer_height.saturating_sub(1));
    if lines.len() <= rows_below_rule {
        return lines.len();
    }
    let count_max = rows_below_rule.saturating_sub(1).max(1);
    let ends_sentence =
        |count: &usize| lines.get(*count).is_none_or(|next| !next.starts_with(HANGING_INDENT));
    (1..=count_max).rfind(ends_sentence).unwrap_or(count_max)
}

/// Draws as many tick labels as fit.
fn draw_axis(view: &View<'_>, layout: &BranchLayout, inner: Rect, buffer: &mut Buffer) {
    let step = usize::try_from(layout.label_step()).unwrap_or(usize::MAX);
    let mut pen = Pen::on(buffer, inner, 0, view.theme);
    for tick in (0..=layout.last_tick).step_by(step) {
        pen.go_to(layout.column_of_tick(tick)).text(&tick.to_string(), view.theme.label());
    }
}

/// Draws a branch: its line, its first statement, and the leader at its end.
fn draw_branch(
    view: &View<'_>,
    layout: &BranchLayout,
    row: usize,
    scroll: Scroll,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let history = view.simulation.history();
    let branch = &layout.branches[row];
    let y = cells(row - scroll.top) * layout.row_height;
    if row == scroll.cursor {
        Pen::on(buffer, layout.area, y, theme).paint(layout.area.width, theme.row());
        Pen::on(buffer, layout.area, y, theme).symbol(theme.signs.selected, theme.loud());
    }

    let is_current = history.here().branch == branch.id;
    let line_style = if is_current { theme.loud() } else { theme.text() };
    let [thick_line, _, thin_line] = theme.signs.lanes;
    let line_sign = if is_current { thick_line } else { thin_line };
    let start = layout.column_of_tick(branch.first_tick);
    let end = layout.column_of_tick(branch.last_tick).max(start + 1);
    Pen::on(buffer, layout.area, y, theme).skip(start).repeat(line_sign, end - start, line_style);
    // Each term colours the line from its first tick to the end, until a later term paints over it.
    for (tick, term) in view.simulation.feed().timeline().terms(history.tree(), branch.id) {
        let term_start = layout.column_of_tick(tick.0).clamp(start, end);
        let mut pen = Pen::on(buffer, layout.area, y, theme);
        pen.skip(term_start).repeat(line_sign, end - term_start, theme.line(term));
    }
    let mut pen = Pen::on(buffer, layout.area, y, theme);
    pen.skip(end).symbol(theme.signs.follower, line_style);

    let name = branch.name(view);
    let name_style = if is_current { theme.loud().bold() } else { theme.text() };
    let (line_area, badge_area) = split_left(layout.area, layout.axis_width + 2);
    if layout.row_height > 1 {
        let name_start = layout.name_column(row, start + 2, columns(&name));
        Pen::on(buffer, line_area, y + 1, theme).skip(name_start).text(&name, name_style);
        let actions = words::actions(branch.action_count as usize);
        Pen::on(buffer, badge_area, y + 1, theme).text(&actions, theme.label());
    } else {
        let name_width = layout.axis_width.saturating_sub(pen.column() + 1);
        pen.skip(1).cut(&name, name_width, name_style);
    }
    Pen::on(buffer, badge_area, y, theme).line(&end_badge(view, branch));
}

/// Draws the connectors from the branches to their parents. `top` is the row of the first visible branch.
fn draw_connectors(view: &View<'_>, layout: &BranchLayout, top: usize, buffer: &mut Buffer) {
    let theme = view.theme;
    let area = layout.area;
    // Lines are counted from the top of the whole tree, as if it were not scrolled.
    let line_of = |row: usize| row * usize::from(layout.row_height);
    let first_visible_line = line_of(top);
    let mut drawn_from_below = BTreeSet::new();
    // Go bottom-up, so that where several branches fork in one column, the connector continues to the lowest.
    for (row, branch) in layout.branches.iter().enumerate().rev() {
        let Some(parent_row) = branch.parent_row else { continue };
        let x = layout.column_of_tick(branch.first_tick);
        // Below the screen, any number of branches can share the visible part of a connector.
        let is_below = line_of(row) >= first_visible_line + usize::from(area.height);
        if is_below && !drawn_from_below.insert((x, parent_row.max(top.saturating_sub(1)))) {
            continue;
        }
        for line in line_of(parent_row).max(first_visible_line)..=line_of(row) {
            let y = cells(line - first_visible_line);
            if y >= area.height {
                break;
            }
            let Some(cell) = buffer.cell((area.x + x, area.y.saturating_add(y))) else { break };
            let old_sign = cell.symbol().chars().next();
            let is_on_branch = old_sign.is_some_and(|sign| theme.signs.lanes.contains(&sign));
            let sign = if line == line_of(row) {
                '└'
            } else if is_on_branch && line == line_of(parent_row) {
                '┬'
            } else if is_on_branch {
                '┼'
            } else if old_sign == Some(' ') {
                '│'
            } else {
                continue;
            };
            let sign = if theme.is_ascii() { '+' } else { sign };
            Pen::on(buffer, area, y, theme).skip(x).symbol(sign, theme.text());
        }
    }
}

/// The badge with the leader at the end of a branch, or its last tick if the leader was not looked up.
fn end_badge(view: &View<'_>, branch: &BranchRow) -> Line<'static> {
    let theme = view.theme;
    let Some(branch_end) = tree(view)
        .into_iter()
        .flat_map(|tree| &tree.ends)
        .find(|branch_end| branch_end.end == branch.end)
    else {
        return Line::styled(format!("to tick {}", branch.last_tick), theme.label());
    };
    match branch_end.leader {
        Some((id, term)) if branch_end.leads => {
            let text = format!(" {} {id} leads term {term} ", theme.signs.leader);
            Line::styled(text, theme.solid(term).bold())
        }
        Some((id, term)) => stale_badge(theme, term, format!("{id}, term {term} ")),
        None => Line::styled(" no leader ", theme.loud().bold().patch(theme.track())),
    }
}

/// Describes the selected branch, and what can be done with it.
fn description(view: &View<'_>, branch: &BranchRow) -> String {
    let actions = words::actions(branch.action_count as usize);
    let here = view.simulation.history().here();
    let now = view.cluster.now().0;
    let hint = if here == branch.end {
        "; you are at its end"
    } else if here.branch == branch.id {
        "; you are on it. Enter goes to its end, c compares that with this moment"
    } else if branch.last_tick > now {
        &format!(". Enter goes to its end, c compares both at tick {now}")
    } else {
        ". Enter goes to its end, c compares that with this moment"
    };
    format!("{}: {actions}, to tick {}{hint}.", branch.name(view), branch.last_tick)
}

fn tree<'a>(view: &View<'a>) -> Option<&'a BranchTree> {
    if let Overlay::Branches(tree) = view.ui.overlay()? { Some(tree) } else { None }
}
