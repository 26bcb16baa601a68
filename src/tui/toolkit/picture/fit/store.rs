//! Places the table of the stores. Keys are rows, and clients' sessions are further rows.
//!
//! Each server has a column if all texts then fit whole. Otherwise the servers whose stores are equal share one.

use super::short_names;
use crate::raft::ids::NodeSet;
use crate::raft::node::event::words::count;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed};
use crate::tui::toolkit::picture::{Picture, Store, Value};
use crate::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

/// The columns between two texts of a row.
const GAP: u16 = 2;
/// In fewer columns, a shortened text cannot be told from others.
const TEXT_WIDTH_MIN: u16 = 5;

/// Shortens keys and values to a number of columns.
pub struct StoreWords<'a> {
    pub key: &'a dyn Fn(&[u8], u16) -> String,
    pub value: &'a dyn Fn(&[u8], u16) -> String,
}

struct Table<'a> {
    picture: &'a Picture<'a>,
    words: &'a StoreWords<'a>,
    theme: &'a Theme,
    key_count: usize,
    clients: Vec<u64>,
}

/// Returns the table, and what it leaves out, such as `+3 keys`.
pub fn store(
    picture: &Picture<'_>,
    words: &StoreWords<'_>,
    theme: &Theme,
    area: Rect,
) -> (Placed, Option<String>) {
    let mut placed = Placed::new(area);
    let stores = &picture.stores;
    let sessions = picture.rows.iter().flat_map(|row| &row.store).flat_map(|it| &it.sessions);
    let all_clients: BTreeSet<_> = sessions.map(|session| session.client).collect();
    if stores.groups.is_empty() || (stores.keys.is_empty() && !stores.has_more_keys) {
        // The keys of a preset's placeholder commands are not listed.
        let text = match picture.rows.iter().flat_map(|row| &row.store).any(|it| it.key_count > 0) {
            _ if stores.groups.is_empty() => "no member is running",
            true => "no keys from clients",
            false => "empty",
        };
        placed.put((area.x + 1, area.y), text, Ink::Label, Part::Heading);
        return (placed, None);
    }
    let line_count = usize::from(area.height.saturating_sub(1));
    let key_count = stores.keys.len().min(line_count);
    let clients = all_clients.iter().copied().take(line_count - key_count).collect();
    let table = Table { picture, words, theme, key_count, clients };

    let room = area.width.saturating_sub(1);
    let members = stores.groups.iter().fold(NodeSet::EMPTY, |all, group| all.union(*group));
    let singles: Vec<_> = members.iter().map(|server| NodeSet::from_iter([server])).collect();
    let total =
        |widths: &[u16]| widths.iter().fold(0, |sum: u16, it| sum.saturating_add(it + GAP)) - GAP;
    let mut groups =
        if total(&table.widths(&singles, room)) <= room { &singles } else { &stores.groups }
            .clone();
    let mut widths = table.widths(&groups, room);
    let column_count = groups.len();
    while total(&widths) > room {
        let widest = (0..widths.len()).max_by_key(|column| widths[*column]).unwrap_or(0);
        if widths[widest] > TEXT_WIDTH_MIN {
            widths[widest] -= 1;
        } else if groups.pop().is_some() {
            widths = table.widths(&groups, room);
        } else {
            break;
        }
    }
    table.place(&groups, &widths, &mut placed);

    let omitted = if groups.len() < column_count {
        Some("more stores".to_owned())
    } else if stores.has_more_keys {
        Some("more keys".to_owned())
    } else if key_count < stores.keys.len() {
        Some(format!("+{}", count((stores.keys.len() - key_count) as u64, "key", "keys")))
    } else {
        (table.clients.len() < all_clients.len()).then(|| "more clients".to_owned())
    };
    (placed, omitted)
}

impl<'a> Table<'a> {
    fn store_of(&self, group: NodeSet) -> Option<&'a Store<'a>> {
        self.picture.row(group.iter().next()?)?.store.as_ref()
    }

    fn heading(&self, group: NodeSet) -> String {
        if group.len() > 1 && group.len() == self.picture.rows.len() {
            format!("all {}", group.len())
        } else {
            short_names(group)
        }
    }

    /// The keys and clients, in at most `width` columns.
    fn row_names(&self, width: u16) -> impl Iterator<Item = (String, Ink)> {
        let keys = self.picture.stores.keys[..self.key_count].iter();
        let keys = keys.map(move |key| (self.words.key)(key, width));
        let clients = self.clients.iter().map(|client| format!("c{client} last"));
        keys.chain(clients).map(|text| (text, Ink::Label))
    }

    /// A group's values, and the numbers of its clients' last commands.
    fn texts(&self, group: NodeSet, width: u16) -> Vec<(String, Ink)> {
        let Some(store) = self.store_of(group) else { return Vec::new() };
        let absent = || (self.theme.signs.free.to_string(), Ink::Label);
        let value = |(row, value): (usize, &Option<Value<'_>>)| match value {
            Some(value) => ((self.words.value)(value.bytes, width), self.ink(store, row, value)),
            None => absent(),
        };
        let session = |client: &u64| match store.sessions.iter().find(|it| it.client == *client) {
            Some(session) => (session.number.to_string(), Ink::Text),
            None => absent(),
        };
        let values = store.values.iter().take(self.key_count).enumerate().map(value);
        values.chain(self.clients.iter().map(session)).collect()
    }

    /// A value stands out if the stores differ in it, or if the last applied entry wrote it.
    fn ink(&self, store: &Store<'_>, row: usize, value: &Value<'_>) -> Ink {
        let mut stores = self.picture.stores.groups.iter().filter_map(|it| self.store_of(*it));
        let differs = stores.any(|other| other.values[row].map(|it| it.bytes) != Some(value.bytes));
        if differs || value.index == store.applied {
            value.term.map_or(Ink::Strong, Ink::Term)
        } else {
            Ink::Text
        }
    }

    /// What the keys and each group need, up to `width_max`.
    fn widths(&self, groups: &[NodeSet], width_max: u16) -> Vec<u16> {
        let widest = |texts: Vec<(String, Ink)>| {
            texts.iter().map(|(text, _)| columns(text)).max().unwrap_or(0).min(width_max)
        };
        let of_group = |group: &NodeSet| {
            widest(self.texts(*group, width_max)).max(columns(&self.heading(*group)))
        };
        let of_keys = widest(self.row_names(width_max).collect());
        std::iter::once(of_keys).chain(groups.iter().map(of_group)).collect()
    }

    fn place(&self, groups: &[NodeSet], widths: &[u16], placed: &mut Placed) {
        let (mut x, top) = (placed.area.x + 1, placed.area.y);
        for (column, &width) in widths.iter().enumerate() {
            let group = column.checked_sub(1).map(|position| groups[position]);
            let texts = match group {
                Some(group) => self.texts(group, width),
                None => self.row_names(width).collect(),
            };
            let heading = group.map(|group| self.heading(group)).unwrap_or_default();
            placed.put_within((x, top), width, heading, Ink::Label, Part::Heading);
            for (row, (text, ink)) in texts.into_iter().enumerate() {
                placed.put_within((x, top + 1 + cells(row)), width, text, ink, Part::Key(row));
            }
            x += width + GAP;
        }
    }
}
