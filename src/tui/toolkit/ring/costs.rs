//! What it costs to draw on each cell of the ring's area. The cost keeps labels and lines away from cards and walls.

use super::Ring;
use crate::tui::toolkit::dots::Dots;
use ratatui::layout::{Margin, Position, Rect};
use std::ops::Range;

/// The costs of a cell, by what it touches.
const NEAR_LABEL_COST: u8 = 6;
const CARD_CORNER_COST: u8 = 6;
const ABOVE_OR_BELOW_CARD_COST: u8 = 18;
const BESIDE_CARD_COST: u8 = 60;
/// A line may cross a wall as a last resort, but a label never covers one.
pub(super) const WALL: u8 = TAKEN - 1;
pub(super) const TAKEN: u8 = u8::MAX;

pub(super) struct CellCosts {
    area: Rect,
    /// Row by row.
    costs: Vec<u8>,
}

impl CellCosts {
    pub(super) fn new(ring: &Ring) -> Self {
        let mut walls = Dots::new(ring.area);
        ring.walls.lines().for_each(|(from, to)| walls.line(from, to, ()));
        let costs = walls.marked_cells().map(|is_wall| if is_wall { WALL } else { 0 }).collect();
        let mut grid = Self { area: ring.area, costs };
        for card in &ring.cards {
            grid.raise(card.outer(Margin::new(1, 1)), CARD_CORNER_COST);
            grid.raise(card.outer(Margin::new(0, 1)), ABOVE_OR_BELOW_CARD_COST);
            grid.raise(card.outer(Margin::new(1, 0)), BESIDE_CARD_COST);
            grid.raise(*card, TAKEN);
        }
        grid
    }

    /// The cost of one cell. A cell outside the area is taken.
    pub(super) fn at(&self, cell: Position) -> u8 {
        if self.area.contains(cell) { self.costs[self.index(cell)] } else { TAKEN }
    }

    /// The highest cost in a row of one or more cells, which must be inside the area.
    pub(super) fn of(&self, row: Rect) -> u8 {
        self.costs[self.indexes(row)].iter().copied().fold(0, u8::max)
    }

    pub(super) fn raise(&mut self, cells: Rect, cost: u8) {
        for row in cells.intersection(self.area).rows() {
            let indexes = self.indexes(row);
            self.costs[indexes].iter_mut().for_each(|cell| *cell = cost.max(*cell));
        }
    }

    /// Keeps the cells of a label free, and a blank column on each side of it.
    pub(super) fn reserve_label(&mut self, label: Rect) {
        self.raise(label.outer(Margin::new(2, 1)), NEAR_LABEL_COST);
        self.raise(label.outer(Margin::new(1, 0)), TAKEN);
    }

    fn index(&self, cell: Position) -> usize {
        let area = self.area;
        usize::from(cell.y - area.y) * usize::from(area.width) + usize::from(cell.x - area.x)
    }

    fn indexes(&self, row: Rect) -> Range<usize> {
        let start = self.index(row.as_position());
        start..start + usize::from(row.width)
    }
}
