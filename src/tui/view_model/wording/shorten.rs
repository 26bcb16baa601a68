//! Escapes keys, values and commands, and shortens them to a width. An ellipsis marks every cut, and what is left differs
//! from every other key and value in the frame.

use crate::raft::command::{Command, key_text};
use crate::raft::ids::Index;
use crate::raft::text::TEXT_CHARS_MAX;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::conflict::first_conflict_between;
use crate::sim::explain::wording::client_texts::{
    ClientTexts, Keep, NEIGHBOURS, Ruler, escaped, in_log, in_request,
};
use crate::sim::explain::wording::names::cut_outside_numbers;
use crate::tui::state::Pane;
use crate::tui::toolkit::pen;
use crate::tui::toolkit::pen::{cells, columns, fitting_len};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::View;
use crate::tui::view_model::store_keys::{Keys, keys_by_importance};
use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;

pub(crate) use crate::sim::explain::wording::client_texts::DISTINCT_WIDTH_MIN;

/// The least width in which both a key and its value can be told from others.
pub(crate) const PAIR_WIDTH_MIN: u16 = 2 * DISTINCT_WIDTH_MIN + 1;
/// The most bytes that are read for one column. An emoji of two columns can have 35.
const BYTES_PER_COLUMN: usize = 20;
/// Copying a longer text would take more time than shortening it again.
const REMEMBERED_BYTES_MAX: usize = 4096;
/// From this width on, a shortened URL or path keeps both ends.
const WIDTH_FOR_BOTH_ENDS: u16 = 12;
/// A longer number is an identifier, which may be cut like a word.
const AMOUNT_DIGITS_MAX: usize = 10;
/// In a command, a key of up to this width stays whole for as long as the value can be told from others.
const WHOLE_KEY_WIDTH: u16 = 22;

/// What a view remembers, because each text is drawn for several servers and tried in several layouts.
#[derive(Default)]
pub(crate) struct Shortened {
    others: OnceCell<ClientTexts>,
    results: RefCell<BTreeMap<Arguments, String>>,
}

type Arguments = (u16, Keep, Vec<u8>);

/// Shortens a picture's texts so that they differ from the others in the frame. It gives its caller no access to the view.
#[derive(Clone, Copy)]
pub(crate) struct Shortener<'a>(&'a View<'a>);

impl View<'_> {
    pub(crate) fn shortener(&self) -> Shortener<'_> {
        Shortener(self)
    }
}

impl<'a> Shortener<'a> {
    pub(crate) fn theme(self) -> &'a Theme {
        self.0.theme
    }

    pub(crate) fn text(self, bytes: &[u8], width: u16) -> String {
        text(self.0, bytes, width)
    }

    pub(crate) fn command(self, unshortened: Command<'_>, width: u16) -> String {
        command(self.0, unshortened, width)
    }
}

/// The width of a text. Any result above `width_max` means only that it is wider.
pub(crate) fn width_of(bytes: &[u8], width_max: u16) -> u16 {
    columns(&escaped_for(bytes, width_max))
}

fn escaped_for(bytes: &[u8], width: u16) -> String {
    escaped(&bytes[..bytes.len().min((usize::from(width) + 1) * BYTES_PER_COLUMN)])
}

/// Prefers the start of a text. A URL or a path also keeps its end: `https://…-07.pdf`.
pub(crate) fn text(view: &View<'_>, bytes: &[u8], width: u16) -> String {
    let is_path = bytes.iter().take(width.into()).any(|byte| *byte == b'/');
    let keep = if is_path && width >= WIDTH_FOR_BOTH_ENDS { Keep::BothEnds } else { Keep::Start };
    in_frame(view, bytes, width, keep)
}

/// A key or a value within a sentence.
pub(crate) fn for_line(view: &View<'_>, bytes: &[u8]) -> String {
    text(view, bytes, cells(TEXT_CHARS_MAX))
}

/// A plain word is recognised by its start, and a key such as `user:17:city` by its end.
pub(crate) fn key(view: &View<'_>, bytes: &[u8], width: u16) -> String {
    let keep = if bytes.iter().all(u8::is_ascii_alphabetic) { Keep::Start } else { Keep::End };
    in_frame(view, bytes, width, keep)
}

/// `x=5`, `x+=5` or `del x`.
pub(crate) fn command(view: &View<'_>, command: Command<'_>, width: u16) -> String {
    let Command::Set { key, value } = command else {
        let key_width = width.saturating_sub(width_without_operands(command));
        return command.in_brief(|key| text(view, key, key_width));
    };
    let room = width.saturating_sub(1);
    let value_width = width_of(value, room);
    let whole_key_width = room.saturating_sub(value_width.min(DISTINCT_WIDTH_MIN));
    let share = room.saturating_sub(value_width).max(room / 2);
    let is_whole = width_of(key, room) <= whole_key_width.min(WHOLE_KEY_WIDTH);
    let key = key_text(text(view, key, if is_whole { whole_key_width } else { share }));
    format!("{key}={}", text(view, value, room.saturating_sub(columns(&key))))
}

/// The columns of a command besides its key and its value.
pub(crate) fn width_without_operands(command: Command<'_>) -> u16 {
    columns(&command.in_brief(|_| String::new()))
}

fn in_frame(view: &View<'_>, bytes: &[u8], width: u16, keep: Keep) -> String {
    let Shortened { others, results } = &view.shortened;
    let others = || others.get_or_init(|| texts_in_frame(view));
    if bytes.len() <= width.into() || bytes.len() > REMEMBERED_BYTES_MAX {
        return among(others, bytes, width, keep, view.theme);
    }
    let mut results = results.borrow_mut();
    let result = results.entry((width, keep, bytes.to_vec()));
    result.or_insert_with(|| among(others, bytes, width, keep, view.theme)).clone()
}

/// Shortens a text so that it differs from `others`, which are needed only if it does not fit.
pub(crate) fn among<'t>(
    others: impl FnOnce() -> &'t ClientTexts,
    bytes: &[u8],
    width: u16,
    keep: Keep,
    theme: &Theme,
) -> String {
    let whole = escaped_for(bytes, width);
    if columns(&whole) <= width {
        return whole;
    }
    let ellipsis = theme.signs.more.to_string();
    let ruler = Ruler { ellipsis, width: |text| columns(text).into(), head, tail };
    others().shorten(bytes, width.into(), keep, &ruler)
}

fn head(text: &str, width: usize) -> &str {
    let len = fitting_len(text, cells(width));
    let is_identifier = text.bytes().take_while(u8::is_ascii_digit).count() > AMOUNT_DIGITS_MAX;
    if is_identifier { &text[..len] } else { cut_outside_numbers(text, len) }
}

fn tail(text: &str, width: usize) -> &str {
    let kept = pen::tail(text, cells(width));
    // Drop a partial number, so that `120` is not shown as `…20`, unless nothing else would be left.
    let is_digit = |character: char| character.is_ascii_digit();
    if text[..text.len() - kept.len()].ends_with(is_digit) && !kept.chars().all(is_digit) {
        return kept.trim_start_matches(is_digit);
    }
    kept
}

/// The keys and values that a frame may show. Of long logs and large stores, it takes only the parts that can be in view.
fn texts_in_frame(view: &View<'_>) -> ClientTexts {
    let requests = view.simulation.requests().iter();
    let mut texts: Vec<_> = requests.flat_map(|record| in_request(&record.what)).collect();
    let newest = view.facts.leader.unwrap_or(view.selected()).log();
    let conflicts = view.seen_nodes().filter_map(|it| first_conflict_between(it.log(), newest));
    let cursor = Index(view.ui.pane_scroll(Pane::Logs).cursor as u64);
    let compared = view.comparison().map(|comparison| comparison.index);
    let mut indexes = vec![Index(u64::MAX)];
    if view.last_index().0 > 2 * NEIGHBOURS as u64 {
        indexes.extend([conflicts.min(), Some(cursor), compared].into_iter().flatten());
    }
    let deleted = view.deletions().map(|deletion| &deletion.removal.entries);
    for log in view.seen_nodes().map(NodeView::log).chain(deleted) {
        texts.extend(indexes.iter().flat_map(|index| in_log(log, *index)));
    }
    if let Some(keys) = Keys::of(view) {
        let cursor = view.ui.pane_cursor(Pane::Store, keys.count());
        let rows = (0..NEIGHBOURS)
            .chain(cursor.saturating_sub(NEIGHBOURS).max(NEIGHBOURS)..cursor + NEIGHBOURS);
        for key in rows.map_while(|row| keys.in_row(row)).chain(keys_by_importance(view, &keys)) {
            texts.push(key);
            texts.extend(view.seen_nodes().filter_map(|it| Some(&*it.store().get(key)?.value)));
        }
    }
    for snapshot in view.seen_nodes().filter_map(NodeView::snapshot) {
        let pairs = snapshot.store.iter().take(NEIGHBOURS);
        texts.extend(pairs.flat_map(|(key, entry)| [key, &*entry.value]));
    }
    ClientTexts::new(texts)
}
