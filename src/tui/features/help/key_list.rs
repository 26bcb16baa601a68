//! Key help: the bindings grouped by heading, searchable, each line with the action that Enter runs.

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

/// The lines that match a search, or all lines if it is empty. Empty groups are left out.
///
/// The search ignores case. Availability is checked against `beneath`, the view without the help.
pub fn help(search: &str, beneath: &View<'_>) -> Vec<HelpRow> {
    let search = search.to_lowercase();
    let bindings = beneath.keymap.bindings;
    let mut rows = Vec::new();
    for (group, title) in KeyGroup::ALL {
        let mut group_rows = Vec::new();
        for binding in
            bindings.iter().filter(|binding| binding.group == group && binding.is_listed())
        {
            if let Some(sentence) = binding.description(beneath)
                && is_match(binding, sentence, &search)
            {
                group_rows.push(key_row(binding, sentence, beneath));
            }
        }
        push_group(&mut rows, title, ON_HEADING, group_rows);
    }
    let legend_refusal = "this is a heading: the lines below it explain signs";
    push_group(&mut rows, LEGEND_TITLE, legend_refusal, legend_rows(&search));
    rows
}

/// Adds a group below its heading, unless it is empty. `refusal` is shown if Enter is pressed on the heading.
fn push_group(
    rows: &mut Vec<HelpRow>,
    title: &str,
    refusal: &'static str,
    group_rows: Vec<HelpRow>,
) {
    if !group_rows.is_empty() {
        rows.push(HelpRow { line: HelpLine::Group(title.to_owned()), run: Err(refusal) });
        rows.extend(group_rows);
    }
}

/// The legend entries that match a search.
pub(super) fn legend_rows(search: &str) -> Vec<HelpRow> {
    let mut rows = Vec::new();
    for (sign, about, _) in SIGNS {
        if has_words(&format!("{sign} {about}"), search) {
            let line = HelpLine::Key {
                keys: (*sign).to_owned(),
                label: String::new(),
                about: (*about).to_owned(),
                active: true,
            };
            rows.push(HelpRow {
                line,
                run: Err("this line explains a sign: choose the line of a key"),
            });
        }
    }
    rows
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

fn is_match(binding: &KeyBinding, sentence: &str, search: &str) -> bool {
    search.is_empty()
        || has_words(&format!("{} {sentence} {}", binding.shown(), binding.verb), search)
}

/// The fewest bytes that are left of a word when its suffix is stripped.
const STEM_LEN_MIN: usize = 5;

/// Whether each word of `search`, which must be lower case, begins a word of the text.
fn has_words(text: &str, search: &str) -> bool {
    search.split_whitespace().all(|word| has_word(&text.to_lowercase(), word))
}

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
