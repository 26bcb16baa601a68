//! Routes a message as one unbroken line of whole cells, from its sender's card to its receiver's, with a label on it.
//!
//! The line leaves one side of a card, and enters one side of the other. In between, it runs straight or in the shape of
//! an L, a Z or a U. The route with the lowest cost is chosen, where a step of one column costs 1.

use super::Ring;
use super::costs::{CellCosts, TAKEN, WALL};
use ratatui::layout::{Position, Rect, Size};

/// A row is as high as two columns are wide.
const ROW_COST: u32 = 2;
const BEND_COST: u32 = 4;
/// The cost of each step to a shorter form of the label.
const SHORTENING_COST: u32 = 40;
/// The cost of each bend that a label hides, which makes the line harder to follow.
const HIDDEN_BEND_COST: u32 = 12;
/// The cost of a label right behind the arrowhead, which then seems to stand alone.
const LONE_ARROWHEAD_COST: u32 = 6;
/// A line may come closer to a card than its label may, so the cost of a cell is divided by these.
const LINE_COST_DIVISOR: u32 = 6;
const LABEL_COST_DIVISOR: u32 = 2;
/// How many columns or rows the middle of a U may lie beyond its ends.
const DETOUR_MAX: i32 = 3;

/// A column and a row, or a step from one cell to another. The numbers are signed, because a route that is only being
/// tried may leave the screen.
type Cell = (i32, i32);

/// The cell in the sender's card, the cell next to it, two bends, the cell before the arrowhead, the arrowhead, and the
/// cell in the receiver's card. Consecutive corners may be equal.
type Corners = [Cell; 7];

pub(crate) struct CardLine {
    /// Adjacent cells. The first is in the sender's card, and the last in the receiver's.
    pub(crate) cells: Vec<Position>,
    /// The label, which covers a part of the line, but neither of its ends.
    pub(crate) label: Rect,
}

impl CardLine {
    /// Finds the best line between two cards for a label with one of these widths, which are given best first. `cards`
    /// are the areas that the cards cover. Returns `None` if they leave no room.
    pub(crate) fn between(
        ring: &Ring,
        cards: &[Rect],
        [from, to]: [Rect; 2],
        widths: &[u16],
    ) -> Option<Self> {
        let mut costs = CellCosts::new(ring);
        for card in cards {
            costs.raise(*card, TAKEN);
        }
        let mut routes = routes(from, to);
        routes.retain(|(_, corners)| {
            corners.iter().all(|it| position(*it).is_some_and(|it| ring.area.contains(it)))
        });
        routes.sort_by_key(|(cost, _)| *cost);

        let mut best = None;
        let mut best_cost = u32::MAX;
        for (shape_cost, corners) in routes {
            if shape_cost >= best_cost {
                break;
            }
            let cells = cells_through(corners);
            let Some(cost) = cost_of_cells(&cells, &costs).map(|cost| cost + shape_cost) else {
                continue;
            };
            if cost < best_cost
                && let Some((label_cost, label)) =
                    best_label(&cells, widths, ring.area, &costs, best_cost - cost)
            {
                best_cost = cost + label_cost;
                best = Some(Self { cells, label });
            }
        }
        best
    }
}

fn position((x, y): Cell) -> Option<Position> {
    Some(Position::new(x.try_into().ok()?, y.try_into().ok()?))
}

fn direction(from: Cell, to: Cell) -> Cell {
    ((to.0 - from.0).signum(), (to.1 - from.1).signum())
}

/// Returns the cells at which a line may leave a card, each with the step that leads out of the card. They are in the
/// middle of each side, and in the middle of the part that faces the other card.
fn exits(card: Rect, other: Rect) -> Vec<(Cell, Cell)> {
    let middles = |own: (u16, u16), other: (u16, u16)| {
        let shared = (own.0.max(other.0), own.1.min(other.1));
        let spans = [own, shared].into_iter().filter(|(start, end)| start < end);
        let mut middles: Vec<_> =
            spans.map(|(start, end)| i32::from(start.midpoint(end - 1))).collect();
        middles.dedup();
        middles
    };
    let mut exits = Vec::new();
    for y in middles((card.y, card.bottom()), (other.y, other.bottom())) {
        exits.extend([((card.x.into(), y), (-1, 0)), ((i32::from(card.right()) - 1, y), (1, 0))]);
    }
    for x in middles((card.x, card.right()), (other.x, other.right())) {
        exits.extend([((x, card.y.into()), (0, -1)), ((x, i32::from(card.bottom()) - 1), (0, 1))]);
    }
    exits
}

/// All routes between two cards that never turn back, each with the cost of its length and its bends.
fn routes(from: Rect, to: Rect) -> Vec<(u32, Corners)> {
    // The middle comes first, so that it wins among routes of equal cost.
    let around = |one: i32, other: i32| {
        let reach = (one - other).abs() / 2 + DETOUR_MAX;
        (0..=reach)
            .flat_map(move |step| [one.midpoint(other) - step, one.midpoint(other) + step + 1])
    };
    let mut routes = Vec::new();
    let entrances = exits(to, from);
    for (source, (dx, dy)) in exits(from, to) {
        let start = (source.0 + dx, source.1 + dy);
        for &(target, (dx, dy)) in &entrances {
            let head = (target.0 + dx, target.1 + dy);
            let end = (head.0 + dx, head.1 + dy);
            let by_column = around(start.0, end.0).map(|x| [(x, start.1), (x, end.1)]);
            let by_row = around(start.1, end.1).map(|y| [(start.0, y), (end.0, y)]);
            for [first, second] in by_column.chain(by_row) {
                let corners = [source, start, first, second, end, head, target];
                routes.extend(cost_of_shape(corners).map(|cost| (cost, corners)));
            }
        }
    }
    routes
}

/// `None` if the route turns back on itself.
fn cost_of_shape(corners: Corners) -> Option<u32> {
    let mut cost = 0;
    let mut heading = direction(corners[0], corners[1]);
    for pair in corners.windows(2).filter(|pair| pair[0] != pair[1]) {
        let (dx, dy) = direction(pair[0], pair[1]);
        if heading == (-dx, -dy) {
            return None;
        }
        cost += pair[0].0.abs_diff(pair[1].0) + ROW_COST * pair[0].1.abs_diff(pair[1].1);
        cost += if heading == (dx, dy) { 0 } else { BEND_COST };
        heading = (dx, dy);
    }
    Some(cost)
}

fn cells_through(corners: Corners) -> Vec<Position> {
    let mut cell = corners[0];
    let mut cells = Vec::from_iter(position(cell));
    for corner in corners {
        let (dx, dy) = direction(cell, corner);
        while cell != corner {
            cell = (cell.0 + dx, cell.1 + dy);
            cells.extend(position(cell));
        }
    }
    cells
}

/// `None` if the line crosses a card or itself.
fn cost_of_cells(cells: &[Position], costs: &CellCosts) -> Option<u32> {
    let between_cards = &cells[1..cells.len() - 1];
    let mut total = 0;
    for (index, cell) in between_cards.iter().enumerate() {
        let is_end = index == 0 || index + 1 == between_cards.len();
        total += match costs.of(Rect::from((*cell, Size::new(1, 1)))) {
            TAKEN => return None,
            _ if between_cards[..index].contains(cell) => return None,
            WALL => u32::from(WALL),
            _ if is_end => 0,
            cost => u32::from(cost) / LINE_COST_DIVISOR,
        };
    }
    Some(total)
}

/// Returns the best place for the label, and its cost. That is near the middle of the line, and centred on it.
/// Only places that cost less than `cost_limit` count.
fn best_label(
    cells: &[Position],
    widths: &[u16],
    area: Rect,
    costs: &CellCosts,
    mut cost_limit: u32,
) -> Option<(u32, Rect)> {
    let last = cells.len() - 1;
    let mut best = None;
    for (step, width) in (0..).zip(widths) {
        for (index, cell) in cells.iter().enumerate().take(last - 1).skip(2) {
            let position_cost = step * SHORTENING_COST + (2 * index).abs_diff(last) as u32 / 2;
            if position_cost >= cost_limit {
                continue;
            }
            for offset in 0..(*width).min(cell.x - area.x + 1) {
                let label = Rect { x: cell.x - offset, y: cell.y, width: *width, height: 1 };
                let mut total = position_cost + u32::from(offset.abs_diff(width / 2));
                if total >= cost_limit || label.right() > area.right() {
                    continue;
                }
                let cell_cost = costs.of(label);
                total += u32::from(cell_cost) / LABEL_COST_DIVISOR;
                if cell_cost >= WALL || total >= cost_limit {
                    continue;
                }
                let Some(covering_cost) = cost_of_covering(label, cells) else { continue };
                total += covering_cost;
                if total < cost_limit {
                    best = Some((total, label));
                    cost_limit = total;
                }
            }
        }
    }
    best
}

/// `None` unless the cells under a label follow each other, and leave both ends of the line visible.
fn cost_of_covering(label: Rect, cells: &[Position]) -> Option<u32> {
    let is_covered = |cell: &Position| label.contains(*cell);
    let first = cells.iter().position(is_covered)?;
    let last = cells.iter().rposition(is_covered)?;
    if first < 2 || last + 2 >= cells.len() || !cells[first..=last].iter().all(is_covered) {
        return None;
    }
    let (before, after) = (cells[first - 1], cells[last + 1]);
    let vertical_end_count = [before, after].iter().filter(|cell| cell.y != label.y).count() as u32;
    // A vertical line passes straight through a single cell of the label.
    let bend_count = if first == last && vertical_end_count == 2 { 0 } else { vertical_end_count };
    let touches_arrowhead = last + 3 == cells.len();
    Some(bend_count * HIDDEN_BEND_COST + u32::from(touches_arrowhead) * LONE_ARROWHEAD_COST)
}
