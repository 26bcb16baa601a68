//! The store as a strip beside the logs, with `key=value` for the keys that differ and the newest ones. If even the first
//! pair is too wide, its key moves into the heading or is shortened.
//!
//! Values are compared with those of the server that has applied most. [`crate::tui::cluster_panes::store`] has the full table.

use super::style::{STRIP_WIDTH_MIN, TableKind};
use crate::raft::ids::NodeSet;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::store::values::{
    KeyValues, NOT_SET, Pair, exclusion_sign, hidden_keys, value_style,
};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::store_keys::{
    Keys, differing_servers, keys_by_importance, reference_server,
};
use crate::tui::view_model::{View, shorten, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;

/// The most keys that are tried. No strip has room for more.
const KEYS_TRIED_MAX: usize = 16;

struct KeyColumn<'a> {
    name: String,
    is_name_in_heading: bool,
    values: KeyValues<'a>,
    width: u16,
    /// Which of a server's lines it is on.
    line: u16,
}

impl<'a> KeyColumn<'a> {
    fn pair(Pair { name, values }: Pair<'a>, line: u16) -> Self {
        let width = columns(&name) + 1 + values.width();
        Self { name, is_name_in_heading: false, values, width, line }
    }

    /// The extra width that this column needs to say that its key is not set.
    fn width_for_absence(&self, view: &View<'_>) -> u16 {
        let mut stores = view.seen_nodes().filter(|node| node.store().iter().len() > 0);
        if stores.all(|node| self.values.text_of(node.id()).is_some()) {
            return 0;
        }
        let [_, shortest] = absence_wordings(&self.name);
        columns(&shortest).saturating_sub(self.width)
    }

    /// The only column of a strip that is too narrow for the whole pair.
    fn squeezed(view: &View<'a>, key: &'a [u8], hidden_keys_text: &str, width: u16) -> Self {
        let cut = |width| shorten::key(view, key, width);
        let values = KeyValues::new(view, key, width);
        let counter_width = columns(hidden_keys_text) + u16::from(!hidden_keys_text.is_empty());
        let heading_max = width.saturating_sub(counter_width);
        let inline_max = width.saturating_sub(1 + values.width());
        if inline_max >= heading_max {
            return Self::pair(Pair { name: cut(inline_max), values }, 0);
        }
        Self { name: cut(heading_max), is_name_in_heading: true, values, width, line: 0 }
    }
}

/// Says that keys are not set, longest wording first. The colon keeps a key such as `room` from being read as a word.
fn absence_wordings(names: &str) -> [String; 2] {
    [format!("{names}: {NOT_SET}"), format!("{names}: unset")]
}

pub(super) struct StoreStrip<'a> {
    columns: Vec<KeyColumn<'a>>,
    /// The number of keys that any server has.
    key_count: usize,
    /// The keys on which servers differ; `None` if there are too many to list.
    differing_keys: Option<Vec<&'a [u8]>>,
    /// The server that has applied most; `None` while all are down.
    reference: Option<NodeView<'a>>,
    /// The servers whose stores differ from the reference's.
    differing: NodeSet,
}

impl<'a> StoreStrip<'a> {
    /// Each server has `lines` lines.
    pub(super) fn new(view: &View<'a>, width: u16, lines: u16) -> Self {
        let keys = Keys::of(view);
        let mut strip = Self {
            columns: Vec::new(),
            key_count: keys.as_ref().map_or(0, Keys::count),
            differing_keys: keys.as_ref().and_then(|keys| keys.differing.clone()),
            reference: reference_server(view),
            differing: differing_servers(view),
        };
        if let Some(keys) = &keys {
            strip.add_columns(view, keys, width.saturating_sub(STRIP_WIDTH_MIN), lines);
        }
        // If the count of hidden keys does not fit in the heading, show no keys at all. Each row then shows its
        // server's key count.
        let hidden_keys_text = strip.hidden_keys_text(view, &strip.columns, 0);
        let name_width =
            if strip.columns.iter().any(|it| it.is_name_in_heading) { columns("k ") } else { 0 };
        if STRIP_WIDTH_MIN + name_width + columns(&hidden_keys_text) > width {
            strip.columns.clear();
        }
        // Sort the keys, so that a column stays in place while other keys are written.
        strip.columns.sort_unstable_by_key(|column| column.values.key);
        strip
    }

    fn add_columns(&mut self, view: &View<'a>, keys: &Keys<'a>, width: u16, lines: u16) {
        let mut candidates = keys_by_importance(view, keys);
        candidates.truncate(KEYS_TRIED_MAX);
        let Some(&first) = candidates.first() else { return };
        let whole = |key, line| KeyColumn::pair(Pair::new(view, key, 2 * width + 2), line);
        if whole(first, 0).width > width {
            if width >= shorten::DISTINCT_WIDTH_MIN {
                let hidden_keys_text = self.hidden_keys_text(view, &[whole(first, 0)], 0);
                self.columns.push(KeyColumn::squeezed(view, first, &hidden_keys_text, width));
            }
            return;
        }
        let mut free = vec![width; lines.into()];
        let (differing, agreed): (Vec<_>, Vec<_>) =
            candidates.into_iter().partition(|key| keys.leading().binary_search(key).is_ok());
        let add = |columns: &mut Vec<_>, free: &mut [u16], key| {
            let whole = (0..lines).map(|line| whole(key, line));
            let shortened = (0..)
                .zip(&*free)
                .map(|(line, free)| KeyColumn::pair(Pair::new(view, key, *free), line));
            let column = whole.chain(shortened).find(|it| it.width <= free[usize::from(it.line)]);
            if let Some(column) = column {
                let free = &mut free[usize::from(column.line)];
                *free = free.saturating_sub(column.width + 1);
                columns.push(column);
            }
        };
        for key in &differing {
            add(&mut self.columns, &mut free, *key);
        }
        // Keys on which the servers agree would distract from a difference that is hidden.
        if self.columns.len() < differing.len() || agreed.is_empty() {
            return;
        }
        // The words for a missing key get room first. A play's strip has just the width of its keys, so it keeps them all.
        for column in self.columns.iter_mut().filter(|_| !view.shows().has_own_pages) {
            let free = &mut free[usize::from(column.line)];
            let added_width = column.width_for_absence(view).min(*free);
            column.width += added_width;
            *free -= added_width;
        }
        for key in agreed {
            add(&mut self.columns, &mut free, key);
        }
    }

    /// Counts the keys that are not shown, and those of them that differ.
    fn hidden_keys_text(&self, view: &View<'_>, shown: &[KeyColumn<'_>], width: u16) -> String {
        let count = self.key_count - shown.len();
        let is_hidden = |key: &&&[u8]| shown.iter().all(|column| column.values.key != **key);
        let differing = self.differing_keys.as_ref().map(|it| it.iter().filter(is_hidden).count());
        if count == 0 || differing == Some(0) {
            let keys = hidden_keys(count, width);
            // The presenter view has no title above the store, and "+1 key" alone would seem to mean a new key.
            if view.ui.display.presents()
                && count > 0
                && !shown.iter().any(|it| it.is_name_in_heading)
            {
                let wordings = [format!("store ({keys})"), format!("store (+{count})"), keys];
                return words::first_that_fits(wordings, width);
            }
            return keys;
        }
        let (keys, sign) = (hidden_keys(count, u16::MAX), view.theme.differs_sign());
        let verb = if differing == Some(1) { "differs" } else { "differ" };
        let mut wordings = match differing {
            None => vec![format!("{keys}, many {verb}")],
            Some(all) if all == count => vec![format!("{keys} {verb}"), format!("+{count} {verb}")],
            Some(some) => vec![
                format!("{keys}, {some} {verb}"),
                format!("+{count}, {some} {verb}"),
                format!("+{count} ({some} {sign})"),
            ],
        };
        wordings.push(format!("+{count}{sign}"));
        words::first_that_fits(wordings, width)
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
        let mut pen = Pen::on(buffer, area, 0, theme);
        pen.skip(STRIP_WIDTH_MIN);
        let named = self.columns.iter().find(|column| column.is_name_in_heading);
        if let Some(column) = named {
            pen.text(&column.name, theme.loud().bold()).skip(1);
        }
        let text = if (1..self.key_count).contains(&self.columns.len()) {
            // Use the blank after the separator if the text needs it.
            let margin = u16::from(named.is_none());
            let text = self.hidden_keys_text(view, &self.columns, pen.room() + margin);
            if named.is_none() && columns(&text) > pen.room() {
                pen = Pen::on(buffer, area, 0, theme);
                pen.skip(1);
            }
            text
        } else if named.is_some() {
            // After a key, any other word would read as part of it.
            return;
        } else if kind == TableKind::Presenter {
            "store".to_owned()
        } else if !self.differing.is_empty() && !view.ui.clock.is_running() {
            // Explain the `◂` mark, but only while paused: with the clock running, it flickers too fast.
            let mut differing = view.seen_nodes().filter(|it| self.differing.contains(it.id()));
            let meaning = if differing.all(|node| self.lags(node)) { "lags" } else { "differs" };
            format!("{} {meaning}", theme.lags_sign())
        } else {
            String::new()
        };
        if columns(&text) <= pen.room() {
            pen.text(&text, theme.label());
        }
    }

    fn lags(&self, node: NodeView<'_>) -> bool {
        self.reference.is_some_and(|reference| node.applied_index() < reference.applied_index())
    }

    pub(super) fn draw_row(
        &self,
        view: &View<'a>,
        node: NodeView<'a>,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let theme = view.theme;
        let pen = &mut Pen::on(buffer, area, 0, theme);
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
        let absence = if has_values { self.absence(view, node, pen.room()) } else { None };
        if let Some(absence) = absence.as_ref().filter(|it| cells(it.width()) == pen.room()) {
            // The text needs the column of the mark. Its style still shows whether it is outdated.
            pen.text(&absence.content, absence.style);
            return;
        }
        if let Some(sign) = exclusion_sign(view, node) {
            pen.symbol(sign, theme.label());
        } else if self.differing.contains(node.id()) {
            // Use `≠` only on its own: `≠x=5` would read as "x is not 5".
            let mark =
                if has_values || word_fits { theme.lags_sign() } else { theme.differs_sign() };
            pen.symbol(mark, if self.lags(node) { theme.loud() } else { theme.alarm() });
        } else if !has_values && !word_fits {
            pen.symbol(sign, style);
        }
        pen.go_to(STRIP_WIDTH_MIN);
        if let Some(absence) = absence {
            pen.text(&absence.content, absence.style);
        } else if has_values {
            for line in 0..area.height {
                self.draw_values(
                    view,
                    node,
                    line,
                    Pen::on(buffer, area, line, theme).go_to(STRIP_WIDTH_MIN),
                );
            }
        } else if word_fits {
            pen.text(&word, style);
        }
    }

    /// The text for a server that has none of the keys shown, because a row of dots would look like an empty store.
    /// `width` includes the column of the mark, which only the full wording may use.
    fn absence(&self, view: &View<'a>, node: NodeView<'a>, width: u16) -> Option<Span<'static>> {
        if self.columns.iter().any(|column| column.values.text_of(node.id()).is_some()) {
            return None;
        }
        let first = self.columns.first()?;
        let names: Vec<_> = self.columns.iter().map(|column| column.name.as_str()).collect();
        let [full, short] = absence_wordings(&names.join(", "));
        let text = if !first.is_name_in_heading && columns(&full) <= width {
            full
        } else {
            let named = Some(short).filter(|_| !first.is_name_in_heading);
            let unnamed = [NOT_SET, "unset", "n/a"].map(str::to_owned);
            words::first_that_fits(named.into_iter().chain(unnamed), width.saturating_sub(1))
        };
        Some(Span::styled(text, value_style(view, node, first.values.key)))
    }

    fn draw_values(&self, view: &View<'a>, node: NodeView<'a>, line: u16, pen: &mut Pen<'_>) {
        let columns: Vec<_> = self.columns.iter().filter(|column| column.line == line).collect();
        for (position, column) in (1..).zip(&columns) {
            let KeyColumn { name, values, width, .. } = column;
            let width_max = if position == columns.len() { pen.room() } else { *width };
            let text = match values.text_of(node.id()) {
                Some(value) if column.is_name_in_heading => value.to_owned(),
                Some(value) => format!("{name}={value}"),
                None => words::first_that_fits(
                    absence_wordings(name).into_iter().chain([view.theme.signs.free.to_string()]),
                    width_max,
                ),
            };
            let next_x = pen.column() + width + 1;
            pen.text(&text, value_style(view, node, values.key)).go_to(next_x);
        }
    }
}
