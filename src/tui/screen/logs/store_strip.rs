//! The store as a strip beside the logs, with `key=value` for the most recently written keys. If even the newest pair is
//! too wide, its key moves into the heading.
//!
//! Values are compared with those of the server that has applied most. [`crate::tui::screen::store`] has the full table.

use super::style::{STRIP_WIDTH_MIN, TableKind};
use crate::raft::ids::NodeSet;
use crate::sim::cluster::NodeView;
use crate::tui::context::store_keys::{recent_keys, reference_server};
use crate::tui::context::{View, shorten, words};
use crate::tui::screen::store::values::{KeyValues, VALUE_WIDTH_MIN, value_style};
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

struct KeyColumn<'a> {
    /// `key=`, or nothing if the key is in the heading.
    prefix: String,
    values: KeyValues<'a>,
    width: u16,
}

pub(super) struct StoreStrip<'a> {
    columns: Vec<KeyColumn<'a>>,
    /// The server that has applied most; `None` while all are down.
    reference: Option<NodeView<'a>>,
    /// The servers whose stores differ from the reference's.
    differing: NodeSet,
}

impl<'a> StoreStrip<'a> {
    pub(super) fn new(view: &View<'a>, width: u16) -> Self {
        let reference = reference_server(view);
        let keys_max = 0;
        let differing = if view.playing_as.is_some() {
            NodeSet::EMPTY
        } else {
            view.facts.stores(keys_max).differing
        };
        let mut strip = Self { columns: Vec::new(), reference, differing };
        let mut free = width.saturating_sub(STRIP_WIDTH_MIN);
        for key in recent_keys(view) {
            let values = KeyValues::new(view, key, width);
            let prefix = shorten::end(key, width, view.theme) + "=";
            let width = columns(&prefix) + values.width();
            if width > free {
                if strip.columns.is_empty() && free >= VALUE_WIDTH_MIN {
                    let values = KeyValues::new(view, key, free);
                    strip.columns.push(KeyColumn { prefix: String::new(), values, width: free });
                }
                break;
            }
            strip.columns.push(KeyColumn { prefix, values, width });
            free = free.saturating_sub(width + 1);
        }
        // Sort the keys, so that a column stays in place while other keys are written.
        strip.columns.sort_unstable_by_key(|column| column.values.key);
        strip
    }

    /// Draws the separator and the column heading.
    pub(super) fn draw_frame(
        &self,
        view: &View<'_>,
        kind: TableKind,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let theme = view.theme;
        for row in 0..area.height {
            Pen::on(buffer, area, row, theme).symbol(theme.signs.upright, theme.rule());
        }
        let shown = self.columns.len();
        let count = self.reference.map_or(0, |node| node.store().iter().len());
        let mut wordings = Vec::new();
        if (1..count).contains(&shown) {
            let hidden = count - shown;
            wordings.extend([
                format!("+{}", words::count(hidden as u64, "key", "keys")),
                format!("+{hidden}"),
            ]);
        } else if kind == TableKind::Presenter {
            wordings.push("store".to_owned());
        } else if !self.differing.is_empty() && !view.ui.is_running {
            // While the clock runs, the mark comes and goes too fast to explain.
            let mut differing = view.seen_nodes().filter(|it| self.differing.contains(it.id()));
            let meaning = if differing.all(|node| self.lags(node)) { "lags" } else { "differs" };
            wordings.push(format!("{} {meaning}", theme.differs_sign()));
        }
        wordings.push(String::new());
        let mut pen = Pen::on(buffer, area, 0, theme);
        pen.skip(STRIP_WIDTH_MIN);
        if let Some(column) = self.columns.iter().find(|column| column.prefix.is_empty()) {
            pen.text(&shorten::end(column.values.key, column.width, theme), theme.loud().bold())
                .skip(1);
            // After a key, any other word would read as part of it.
            wordings.retain(|text| text.is_empty() || text.starts_with('+'));
        }
        pen.text(&words::first_that_fits(wordings, pen.room()), theme.label());
    }

    fn lags(&self, node: NodeView<'_>) -> bool {
        self.reference.is_some_and(|reference| node.applied_index() < reference.applied_index())
    }

    pub(super) fn draw_row(&self, view: &View<'a>, node: NodeView<'a>, pen: &mut Pen<'_>) {
        let theme = view.theme;
        let key_count = node.store().iter().len();
        // A row without values shows a word, or a sign if the word does not fit.
        let (word, sign, style) = match key_count {
            _ if !node.is_up() => ("down".to_owned(), '-', theme.lost()),
            0 => ("empty".to_owned(), theme.signs.free, theme.faint()),
            _ => (words::count(key_count as u64, "key", "keys"), '=', theme.label()),
        };
        let has_values = node.is_up() && key_count > 0 && !self.columns.is_empty();
        let word_fits = STRIP_WIDTH_MIN + columns(&word) <= pen.room();
        pen.skip(1);
        if self.differing.contains(node.id()) {
            pen.symbol(
                theme.differs_sign(),
                if self.lags(node) { theme.loud() } else { theme.alarm() },
            );
        } else if !has_values && !word_fits {
            pen.symbol(sign, style);
        }
        pen.go_to(STRIP_WIDTH_MIN);
        if has_values {
            for KeyColumn { prefix, values, width } in &self.columns {
                let next_x = pen.column() + width + 1;
                let style = value_style(view, node, values.key);
                if node.store().get(values.key).is_some() {
                    pen.text(prefix, style);
                }
                pen.text(&values.text_of(node.id(), theme), style).go_to(next_x);
            }
        } else if word_fits {
            pen.text(&word, style);
        }
    }
}
