//! Routes a message as one unbroken line of whole cells, from its sender's card to its receiver's, with a label on it.
//!
//! The line leaves one side of a card, and enters one side of the other. In between, it runs straight or in the shape of
//! an L, a Z or a U. The route with the lowest cost is chosen, where a step of one column costs 1.

use super::Ring;
use super::costs::{CellCosts, TAKEN, WALL};
use ratatui::layout::{Position, Rect};
use std::ops::Range;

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
/// How many steps from a card the line may first bend. The arrowhead needs a straight cell behind it.
const EXIT_BEND_DISTANCE: i32 = 1;
const ENTRANCE_BEND_DISTANCE: i32 = 2;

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
        let mut routes = routes(from, to, &costs);
        routes.sort_by_key(|(cost, _)| *cost);

        let mut best = None;
        let mut best_cost = u32::MAX;
        let mut cells = Vec::new();
        for (shape_cost, corners) in routes {
            if shape_cost >= best_cost {
                break;
            }
            let Some(cell_cost) = trace(corners, &costs, best_cost - shape_cost, &mut cells) else {
                continue;
            };
            let cost = shape_cost + cell_cost;
            if let Some((label_cost, label)) =
                best_label(&cells, widths, ring.area, &costs, best_cost - cost)
                && !crosses_itself(&cells)
            {
                best_cost = cost + label_cost;
                best = Some(Self { cells: cells.clone(), label });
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

/// One end of a route.
struct Port {
    inside: Cell,
    outside: Cell,
    /// The first cell at which the line may bend, which may be `outside`.
    bend: Cell,
    /// The columns that a horizontal line from `bend` can reach before a card or the edge of the area.
    columns: Range<i32>,
    /// The same for a vertical line.
    rows: Range<i32>,
}

/// Returns the ports of a card that are not blocked.
fn ports(card: Rect, other: Rect, bend_distance: i32, costs: &CellCosts) -> Vec<Port> {
    let is_free = |cell: Cell| position(cell).is_some_and(|cell| costs.at(cell) != TAKEN);
    let port = |(inside, (dx, dy)): (Cell, Cell)| {
        let [outside, bend] =
            [1, bend_distance].map(|steps| (inside.0 + steps * dx, inside.1 + steps * dy));
        (is_free(outside) && is_free(bend)).then(|| Port {
            inside,
            outside,
            bend,
            columns: range_around(bend.0, |x| is_free((x, bend.1))),
            rows: range_around(bend.1, |y| is_free((bend.0, y))),
        })
    };
    exits(card, other).into_iter().filter_map(port).collect()
}

/// Returns the unbroken range of free columns or rows around `middle`, which must be free.
fn range_around(middle: i32, is_free: impl Fn(i32) -> bool) -> Range<i32> {
    let mut range = middle..middle + 1;
    while is_free(range.start - 1) {
        range.start -= 1;
    }
    while is_free(range.end) {
        range.end += 1;
    }
    range
}

/// Returns the routes between two cards that never turn back, each with the cost of its length and its bends. The
/// middle part of a route may still cross a card; [`trace`] rejects those routes.
fn routes(from: Rect, to: Rect, costs: &CellCosts) -> Vec<(u32, Corners)> {
    let mut routes = Vec::new();
    let entrances = ports(to, from, ENTRANCE_BEND_DISTANCE, costs);
    for exit in ports(from, to, EXIT_BEND_DISTANCE, costs) {
        for entrance in &entrances {
            let (start, end) = (exit.bend, entrance.bend);
            let mut add = |first: Cell, second: Cell| {
                let corners =
                    [exit.inside, start, first, second, end, entrance.outside, entrance.inside];
                routes.extend(cost_of_shape(corners).map(|cost| (cost, corners)));
            };
            for x in middle_positions(start.0, end.0, [&exit.columns, &entrance.columns]) {
                add((x, start.1), (x, end.1));
            }
            for y in middle_positions(start.1, end.1, [&exit.rows, &entrance.rows]) {
                add((start.0, y), (end.0, y));
            }
        }
    }
    routes
}

/// Returns the columns or rows for the middle part of a route, limited to those that both ends can reach.
fn middle_positions(start: i32, end: i32, [one, other]: [&Range<i32>; 2]) -> Vec<i32> {
    let middle = start.midpoint(end);
    let distance_max = (start - end).abs() / 2 + DETOUR_MAX;
    let first = (middle - distance_max).max(one.start).max(other.start);
    let last = (middle + 1 + distance_max).min(one.end - 1).min(other.end - 1);
    let mut positions: Vec<_> = (first..=last).collect();
    // Among routes of equal cost the first wins, so the order is middle, middle + 1, middle - 1, middle + 2, and so on.
    positions.sort_by_key(|it| if *it > middle { it - middle - 1 } else { middle - it });
    positions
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

/// Fills `cells` with the cells of a route, and returns their cost. Returns `None`, and leaves `cells` incomplete, if the
/// route crosses a card or its cost reaches `cost_limit`.
fn trace(
    corners: Corners,
    costs: &CellCosts,
    cost_limit: u32,
    cells: &mut Vec<Position>,
) -> Option<u32> {
    let [source, start, .., head, target] = corners;
    cells.clear();
    cells.push(position(source)?);
    let mut cell = source;
    let mut total = 0;
    for &corner in &corners[1..corners.len() - 1] {
        let (dx, dy) = direction(cell, corner);
        while cell != corner {
            cell = (cell.0 + dx, cell.1 + dy);
            let position = position(cell)?;
            total += match costs.at(position) {
                TAKEN => return None,
                WALL => u32::from(WALL),
                _ if cell == start || cell == head => 0,
                cost => u32::from(cost) / LINE_COST_DIVISOR,
            };
            if total >= cost_limit {
                return None;
            }
            cells.push(position);
        }
    }
    cells.push(position(target)?);
    Some(total)
}

/// This takes quadratic time, so it is checked only for a route that is the best so far.
fn crosses_itself(cells: &[Position]) -> bool {
    cells.iter().enumerate().any(|(index, cell)| cells[..index].contains(cell))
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
            // The label covers this cell, so it costs at least as much as the cell.
            if position_cost + u32::from(costs.at(*cell)) / LABEL_COST_DIVISOR >= cost_limit {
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
