//! Reads the servers' cards in the Network pane. The frame must have no colours, so that each row of a card is in brackets.
//! The mark of the selection replaces the first bracket.

use crate::support::look::MARK;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Modifier;

#[derive(Clone, Debug)]
pub struct Card {
    /// Counted from the top left of the pane.
    pub area: Rect,
    /// Its rows, without the brackets.
    pub rows: Vec<String>,
}

impl Card {
    pub fn text(&self) -> String {
        self.rows.join("\n")
    }

    /// The length of its timer's bar and of the bar's track, in half cells. `None` if it has no bar.
    pub fn bar(&self) -> Option<(usize, usize)> {
        let row = self.rows.last()?;
        let count = |signs: &str| row.chars().filter(|sign| signs.contains(*sign)).count();
        let filled = 2 * count("━=") + count("╸-");
        (filled > 0).then(|| (filled, 2 * count("━=╸-─.")))
    }

    /// Whether its timer is marked as the next to run out. The pane begins at `origin` of the frame.
    pub fn is_highlighted(&self, frame: &Buffer, origin: Position) -> bool {
        let last_digit = (origin.x + self.area.right() - 2, origin.y + self.area.bottom() - 1);
        self.bar().is_some() && frame[last_digit].modifier.contains(Modifier::REVERSED)
    }

    /// Whether its bar is labelled as a lease.
    pub fn has_lease(&self) -> bool {
        self.bar().is_some() && self.rows.last().is_some_and(|row| row.contains("lease"))
    }

    /// The number after its bar.
    pub fn ticks(&self) -> Option<u64> {
        self.bar()?;
        self.rows.last()?.split_whitespace().next_back()?.parse().ok()
    }
}

/// The cards of the servers 1 to `count` in the rows of a pane. `None` if one is missing.
pub fn cards_in(rows: &[Vec<char>], count: usize) -> Option<Vec<Card>> {
    (1..=count).map(|server| card_of(rows, server)).collect()
}

fn card_of(rows: &[Vec<char>], server: usize) -> Option<Card> {
    let between_brackets = |x: usize, y: usize| {
        let (_, rest) = rows.get(y)?[x..]
            .split_first()
            .filter(|(first, _)| matches!(**first, '[' | MARK | '>'))?;
        let length = rest.iter().position(|sign| "[]".contains(*sign))?;
        if rest[length] != ']' {
            return None;
        }
        Some(String::from_iter(&rest[..length]))
    };
    // A name follows the symbol of its role, with or without a space.
    let server_of = |row: &str| -> Option<usize> {
        let name = row.chars().skip(1).collect::<String>();
        let number = name.strip_prefix(' ').unwrap_or(&name).strip_prefix('s')?;
        number.split(|sign: char| !sign.is_ascii_digit()).next()?.parse().ok()
    };
    let mut cells = (0..rows.len()).flat_map(|y| (0..rows[y].len()).map(move |x| (x, y)));
    let (x, y) = cells.find(|(x, y)| {
        between_brackets(*x, *y).is_some_and(|row| server_of(&row) == Some(server))
    })?;
    let mut rows = vec![between_brackets(x, y)?];
    rows.extend(
        (y + 1..).map_while(|y| between_brackets(x, y).filter(|it| server_of(it).is_none())),
    );
    let [x, y, width, height] = [x, y, rows[0].chars().count() + 2, rows.len()]
        .map(|value| u16::try_from(value).expect("a screen is small"));
    Some(Card { area: Rect::new(x, y, width, height), rows })
}
