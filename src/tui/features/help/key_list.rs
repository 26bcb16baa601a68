//! Key help: the bindings grouped by heading, each line with the action that Enter runs.

use super::legend::{LEGEND_TITLE, SIGNS};
use crate::tui::state::{Mode, Pane};
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::refusal::ON_HEADING;
use crate::tui::view_model::keymap::{BindingId, KeyBinding, KeyGroup, ResolvedKey, meaning};

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum HelpLine {
    /// The name of a group of keys.
    Group(String),
    /// The keys as written (`x`, `1-9`), their short label, their description, and whether they are available now.
    Key { keys: String, label: String, about: String, active: bool },
}

/// A help line and its action.
pub struct HelpRow {
    pub line: HelpLine,
    /// What Enter does on this line, or why it is unavailable.
    pub run: Result<ResolvedKey, &'static str>,
}

/// All keys and signs, in their groups. Availability is checked against `beneath`, the view without the help.
pub fn help(beneath: &View<'_>) -> Vec<HelpRow> {
    let heading = |title: &str, refusal| HelpRow {
        line: HelpLine::Group(title.to_owned()),
        run: Err(refusal),
    };
    let mut rows = Vec::new();
    for (group, title) in KeyGroup::ALL {
        let bindings =
            beneath.keymap.bindings.iter().filter(|it| it.group == group && it.is_listed());
        let mut keys = bindings
            .filter_map(|it| Some(key_row(it, it.description(beneath)?, beneath)))
            .peekable();
        if keys.peek().is_some() {
            rows.push(heading(title, ON_HEADING));
            rows.extend(keys);
        }
    }
    rows.push(heading(LEGEND_TITLE, "this is a heading: the lines below it explain signs"));
    rows.extend(legend_rows());
    rows
}

pub(super) fn legend_rows() -> impl Iterator<Item = HelpRow> {
    SIGNS.iter().map(|(sign, about, _)| HelpRow {
        line: HelpLine::Key {
            keys: (*sign).to_owned(),
            label: String::new(),
            about: (*about).to_owned(),
            active: true,
        },
        run: Err("this line explains a sign: choose the line of a key"),
    })
}

fn key_row(binding: &KeyBinding, sentence: &str, beneath: &View<'_>) -> HelpRow {
    let line = HelpLine::Key {
        keys: binding.shown(),
        label: binding.label.at(beneath).to_owned(),
        about: match binding.verb {
            "" => sentence.to_owned(),
            verb => format!("{sentence} (:{verb})"),
        },
        active: binding.modes.contains(&Mode::Of(Pane::Help)) || binding.is_available(beneath),
    };
    HelpRow { line, run: resolve_first_key(binding, beneath) }
}

/// What the binding's first key does in the panes beneath the help, or why the help cannot run it.
fn resolve_first_key(
    binding: &KeyBinding,
    beneath: &View<'_>,
) -> Result<ResolvedKey, &'static str> {
    if is_pane_key(binding)
        && let Some(&(key, handler)) = binding.keys.first()
        && let Some(resolved) = meaning(key, beneath)
    {
        let (current_binding, current_handler) = resolved?;
        if !std::ptr::fn_addr_eq(current_handler, handler) {
            return Err("this key does something else now");
        }
        Ok((current_binding, current_handler))
    } else if binding.group == KeyGroup::Lists {
        Err("this key works only in its own list: open that list first")
    } else {
        Err("this key works only while you type or read")
    }
}

/// The fewest bytes that are left of a word when its suffix is stripped.
const STEM_LEN_MIN: usize = 5;

/// Whether any word of `text` starts with the stem of `word`. Both must be lower case.
pub(super) fn has_word(text: &str, word: &str) -> bool {
    let is_word_start = |start: usize| !text[..start].ends_with(char::is_alphabetic);
    // Most texts do not contain the word at all, and `contains` is much faster than `match_indices`.
    text.contains(stem(word))
        && text.match_indices(stem(word)).any(|(start, _)| is_word_start(start))
}

/// Strips a word's suffix, so that `replace` finds `replacing`.
fn stem(word: &str) -> &str {
    let mut stems =
        ["ing", "ed", "es", "e", "s"].into_iter().filter_map(|suffix| word.strip_suffix(suffix));
    stems.find(|stem| stem.len() >= STEM_LEN_MIN).unwrap_or(word)
}

/// The help line of a binding, with a different description. `None` if the binding does not apply on this platform.
pub(super) fn row_for_binding(
    id: BindingId,
    sentence: &str,
    beneath: &View<'_>,
) -> Option<HelpRow> {
    let binding = beneath.keymap.binding(id);
    let is_on_platform = binding.description(beneath).is_some();
    if is_on_platform { Some(key_row(binding, sentence, beneath)) } else { None }
}

/// The key that has this label, or that is this letter.
pub(crate) fn key_named(word: &str, view: &View<'_>) -> Option<&'static KeyBinding> {
    pane_keys(view)
        .find(|binding| binding.label.usual().eq_ignore_ascii_case(word) || binding.shown() == word)
}

fn pane_keys(view: &View<'_>) -> impl Iterator<Item = &'static KeyBinding> {
    view.keymap
        .bindings
        .iter()
        .filter(|binding| is_pane_key(binding) && binding.description(view).is_some())
}

fn is_pane_key(binding: &KeyBinding) -> bool {
    [Mode::Panes, Mode::Play].iter().any(|mode| binding.modes.contains(mode))
}
