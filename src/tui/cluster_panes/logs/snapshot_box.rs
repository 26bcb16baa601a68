//! A snapshot in the log grid: one grey box over the indexes that it replaces, which ends in the colour of its last term.

use super::entry_cell::draw_edge;
use crate::raft::log::LogPosition;
use crate::raft::state::Store;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::{View, shorten, words};
use ratatui::style::Style;

/// The extra width for a snapshot's label, given to the column of its last index if no log still has that entry.
pub(super) const SNAPSHOT_LABEL_WIDTH: u16 = 18;
/// The most keys that are listed. A larger snapshot shows only their count.
const KEYS_MAX: usize = 8;
/// The most columns of a key or a value.
const TEXT_WIDTH_MAX: u16 = 14;

/// A box that is laid out for its width.
pub(super) struct SnapshotBox {
    /// The text on the grey part, and the width of that part without its left edge.
    body: (String, u16),
    /// The text on the coloured end.
    end: String,
    body_fill: Style,
    end_fill: Style,
}

impl SnapshotBox {
    /// The box before a server's log. A narrow box omits the store's contents, then its position, and only then
    /// the word "snapshot".
    pub(super) fn of(view: &View<'_>, node: NodeView<'_>, width: u16) -> Self {
        let theme = view.theme;
        let LogPosition { index, term } = node.log().base();
        let name = "snapshot";
        let position = format!(" #{index} term {term} ");
        let mut wordings = Vec::new();
        for state in
            node.snapshot().into_iter().flat_map(|snapshot| summaries(view, &snapshot.store))
        {
            wordings.push((format!("{name}  {state} "), position.clone()));
        }
        let sign = theme.signs.snapshot.to_string();
        wordings.extend([
            (format!("{name} "), position),
            (format!("{name} "), format!("#{index} term {term}")),
            (format!("{name} "), format!("#{index} t{term}")),
            (format!("{name} "), format!("t{term}")),
            (name.to_owned(), " ".to_owned()),
            (name.to_owned(), String::new()),
            (sign.clone(), format!("#{index} t{term}")),
        ]);
        let inner_width = width.saturating_sub(1);
        let fits = |(body, end): &(String, String)| columns(body) + columns(end) <= inner_width;
        let (body, end) = wordings.into_iter().find(fits).unwrap_or((sign, term.to_string()));
        let (body_fill, end_fill) = if node.is_up() {
            (theme.snapshot(), theme.entry(term))
        } else {
            (theme.on_disk(), theme.dimmed_entry(term))
        };
        Self { body: (body, inner_width.saturating_sub(columns(&end))), end, body_fill, end_fill }
    }

    /// Makes room for the mark of the consistency check, which must not cover part of a number.
    pub(super) fn clear_from(&mut self, column: u16) {
        self.end = " ".repeat(columns(&self.end).into());
        if columns(&self.body.0) >= column {
            self.body.0.clear();
        }
    }

    pub(super) fn draw(&self, theme: &Theme, pen: &mut Pen<'_>) {
        let (body, body_width) = &self.body;
        draw_edge(self.body_fill, theme, pen);
        pen.left(body, *body_width, self.body_fill).text(&self.end, self.end_fill);
    }

    /// Draws a further row of the box, without text.
    pub(super) fn draw_blank(&self, theme: &Theme, pen: &mut Pen<'_>) {
        draw_edge(self.body_fill, theme, pen);
        pen.repeat(' ', self.body.1, self.body_fill).repeat(' ', columns(&self.end), self.end_fill);
    }
}

/// The ways to write a snapshot's state, longest first: `x=0 y=9`, then `2 keys`.
fn summaries(view: &View<'_>, store: &Store) -> Vec<String> {
    let key_count = store.iter().len();
    let count = words::count(key_count as u64, "key", "keys");
    if key_count == 0 || key_count > KEYS_MAX {
        return vec![count];
    }
    let mut pairs = Vec::new();
    for (key, entry) in store.iter() {
        let [key, value] = [key, &entry.value].map(|it| shorten::text(view, it, TEXT_WIDTH_MAX));
        pairs.push(format!("{key}={value}"));
    }
    vec![pairs.join(" "), count]
}
