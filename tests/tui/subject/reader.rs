//! Reads from a frame which message each pane shows, as a user would.

use crate::support::card_reader::{Card, cards_in};
use crate::support::window::TestWindow;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Modifier;
use std::collections::BTreeSet;

type Direction = (i16, i16);

const LEFT: Direction = (-1, 0);
const RIGHT: Direction = (1, 0);
const UP: Direction = (0, -1);
const DOWN: Direction = (0, 1);

/// The line in the Network pane.
#[derive(PartialEq, Eq, Debug)]
pub struct Line {
    pub from: u64,
    pub to: u64,
    pub word: String,
    /// It ends in a cross instead of an arrowhead.
    pub is_lost: bool,
}

impl Line {
    pub fn new(from: u64, to: u64, word: &str) -> Self {
        Self { from, to, word: word.to_owned(), is_lost: false }
    }
}

/// The ring of servers, without colours.
pub struct Picture {
    frame: Buffer,
    area: Rect,
    cards: Vec<Card>,
}

fn arms(symbol: &str) -> &'static [Direction] {
    match symbol {
        "━" => &[LEFT, RIGHT],
        "┃" => &[UP, DOWN],
        "┏" => &[RIGHT, DOWN],
        "┓" => &[LEFT, DOWN],
        "┗" => &[RIGHT, UP],
        "┛" => &[LEFT, UP],
        _ => &[],
    }
}

fn arrowhead(symbol: &str) -> Option<Direction> {
    let heads = [("◀◁", LEFT), ("▶▷", RIGHT), ("▲△", UP), ("▼▽", DOWN)];
    heads.into_iter().find(|(heads, _)| heads.contains(symbol)).map(|(_, direction)| direction)
}

fn moved(cell: Position, (x, y): Direction) -> Position {
    Position::new(cell.x.wrapping_add_signed(x), cell.y.wrapping_add_signed(y))
}

pub fn frame_without_colors(window: &mut TestWindow) -> Buffer {
    let theme = window.app.preferences.theme;
    window.app.preferences.theme = Theme::new(Palette::Never, false);
    let frame = window.frame();
    window.app.preferences.theme = theme;
    frame
}

impl Picture {
    /// `None` if the window does not show every server's card.
    pub fn of(window: &mut TestWindow) -> Option<Self> {
        window.app.ui.status.clear();
        let area = window.layout().inner(Pane::Network);
        Self::within(window, area)
    }

    pub fn within(window: &mut TestWindow, area: Rect) -> Option<Self> {
        let frame = frame_without_colors(window);
        let symbol = |cell: Position| frame[cell].symbol().chars().next().unwrap_or(' ');
        let rows: Vec<Vec<_>> =
            area.rows().map(|row| row.positions().map(symbol).collect()).collect();
        let cards = cards_in(&rows, window.view().node_count())?;
        Some(Self { frame, area, cards })
    }

    fn server_at(&self, cell: Position) -> Option<u64> {
        let inside =
            Position::new(cell.x.checked_sub(self.area.x)?, cell.y.checked_sub(self.area.y)?);
        (1..).zip(&self.cards).find(|(_, card)| card.area.contains(inside)).map(|(id, _)| id)
    }

    fn cells_between_cards(&self) -> impl Iterator<Item = Position> {
        self.area.positions().filter(|cell| self.server_at(*cell).is_none())
    }

    /// The number of labels that have a thin arrow.
    pub fn label_count(&self) -> usize {
        let is_arrow = |cell: &Position| "→↘↓↙←↖↑↗".contains(self.frame[*cell].symbol());
        self.cells_between_cards().filter(is_arrow).count()
    }

    /// The text between the cards.
    pub fn text(&self) -> String {
        self.cells_between_cards().map(|cell| self.frame[cell].symbol()).collect()
    }

    /// The direction in which the line runs, if it ends at this cell.
    fn end_at(&self, cell: Position) -> Option<Direction> {
        if self.frame[cell].symbol() != "✗" {
            return arrowhead(self.frame[cell].symbol());
        }
        [LEFT, RIGHT, UP, DOWN].into_iter().find(|&(x, y)| {
            let previous = moved(cell, (-x, -y));
            self.area.contains(previous)
                && self.server_at(previous).is_none()
                && (arms(self.frame[previous].symbol()).contains(&(x, y))
                    || (self.frame[previous].modifier.contains(Modifier::REVERSED)
                        && self.server_at(moved(cell, (x, y))).is_some()))
        })
    }

    /// Follows the line back from its arrowhead. `Err` says how the line is broken or ambiguous.
    pub fn line(&self) -> Result<Option<Line>, String> {
        let heads: Vec<_> = self
            .cells_between_cards()
            .filter_map(|cell| Some((cell, self.end_at(cell)?)))
            .collect();
        let (head, direction) = match heads[..] {
            [] => return Ok(None),
            [head] => head,
            _ => return Err("there are several arrowheads".to_owned()),
        };
        let to = self.server_at(moved(head, direction)).ok_or("the arrowhead touches no card")?;
        let is_label = |cell: &Position| self.frame[*cell].modifier.contains(Modifier::REVERSED);
        let label: Vec<_> = self.cells_between_cards().filter(is_label).collect();
        if label.is_empty() || label.windows(2).any(|pair| moved(pair[0], RIGHT) != pair[1]) {
            return Err("the line's word is not the only thing in reverse video".to_owned());
        }

        let mut visited = BTreeSet::from([head]);
        let mut pending = vec![moved(head, (-direction.0, -direction.1))];
        let mut senders = BTreeSet::new();
        // Bounded: each cell of the pane is expanded at most once.
        while let Some(cell) = pending.pop() {
            if let Some(server) = self.server_at(cell) {
                senders.insert(server);
            } else if !self.area.contains(cell) || !visited.insert(cell) {
                // The cell is outside the pane, or has been followed already.
            } else if label.contains(&cell) {
                for direction @ (x, y) in [LEFT, RIGHT, UP, DOWN] {
                    let next = moved(cell, direction);
                    let continues = self.area.contains(next)
                        && self.server_at(next).is_none()
                        && arms(self.frame[next].symbol()).contains(&(-x, -y));
                    pending.extend((continues || label.contains(&next)).then_some(next));
                }
            } else {
                pending.extend(arms(self.frame[cell].symbol()).iter().map(|arm| moved(cell, *arm)));
            }
        }
        let [from] = Vec::from_iter(senders)[..] else {
            return Err("the line does not begin at exactly one card".to_owned());
        };
        let word = label.iter().map(|cell| self.frame[*cell].symbol()).collect();
        Ok(Some(Line { from, to, word, is_lost: self.frame[head].symbol() == "✗" }))
    }
}

#[track_caller]
pub fn line(window: &mut TestWindow) -> Option<Line> {
    let line = Picture::of(window).ok_or("a card is missing".to_owned()).and_then(|it| it.line());
    line.unwrap_or_else(|fault| panic!("{fault}:\n{}", window.shown()))
}

/// Each server whose log has a highlighted term, with the index that stands above that term, if one does.
pub fn marks(window: &mut TestWindow) -> Vec<(u64, Option<u64>)> {
    let area = window.layout().inner(Pane::Logs);
    let frame = frame_without_colors(window);
    let cells = |y| -> Vec<_> { (0..area.width).map(|x| frame[(x, y)].symbol()).collect() };
    let indexes = cells(area.y);
    let mut marks = Vec::new();
    for row in (area.y + 1..area.bottom()).map(cells) {
        let Some(end) = row.iter().position(|symbol| ["»", "«"].contains(symbol)) else {
            continue;
        };
        let start =
            row[..=end].iter().rposition(|it| "»!".contains(it)).expect("a mark has two ends");
        let index = indexes[start..].concat();
        let index = index.strip_prefix(' ').unwrap_or(&index).strip_prefix('#');
        let index = index.and_then(|it| it.split([' ', '#']).next()?.parse().ok());
        marks.push((row[2].parse().expect("the row has a server's name"), index));
    }
    marks
}

/// The text of the row that the Why pane has selected.
pub fn selected_row(window: &mut TestWindow) -> String {
    let area = window.layout().inner(Pane::Why);
    let frame = window.frame();
    let selected = area.positions().filter(|it| Some(frame[*it].bg) == Theme::default().row().bg);
    let text: String = selected.map(|cell| frame[cell].symbol()).collect();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The tick of the row that the Why pane has selected. Only the first row of each tick shows it.
pub fn selected_tick(window: &mut TestWindow) -> Option<u64> {
    let area = window.layout().inner(Pane::Why);
    let frame = window.frame();
    let is_selected =
        |row: &Rect| row.positions().any(|it| Some(frame[it].bg) == Theme::default().row().bg);
    let selected = area.rows().find(is_selected)?;
    area.rows().filter(|row| row.y <= selected.y).rev().find_map(|row| {
        let margin: String = row.positions().take(5).map(|cell| frame[cell].symbol()).collect();
        margin.trim().parse().ok()
    })
}
