//! Help contents and search. The help starts with the essential keys. A search lists explanations first, and then controls.
//!
//! [`answers`] has the explanations, ranked by [`index`] over the [`words`] of a question, and by its [`intent`].
//! Where they fall short, [`passages`] of the manual are shown.
//! [`controls`] has the keys, actions, statements, settings and plays.
//! [`printed_help`](crate::tui::frontends::printed_help) writes the same lines for the command line.

mod answers;
mod controls;
mod index;
mod intent;
pub(crate) mod manual;
mod paper_terms;
mod passages;
mod words;

use super::lists::actions::MenuAction;
use crate::raft::text::visible;
use crate::session::course::figures;
use crate::session::{LESSONS, ShippedPlay, shipped_play};
use crate::sim::play::verbs::Verb;
use crate::tui::context::View;
use crate::tui::context::keymap::ResolvedKey;
use crate::tui::context::keymap::help::{HelpLine, HelpRow, ON_HEADING, legend_rows};
use crate::tui::state::HelpPage;
use crate::tui::toolkit::input::script;
pub(crate) use answers::prepare;
use answers::{Found, Results};
use paper_terms::{SECTIONS, TERMS, TermSearch};
use passages::Passage;

/// From this many words on, a search is treated as a question.
const QUESTION_WORDS_MIN: usize = 4;

/// Where the cursor starts: every list begins with a heading.
pub(crate) const FIRST_LINE: usize = 1;

/// The search that shows the legend.
pub(crate) const LEGEND_SEARCH: &str = "signs";

pub(crate) struct HelpItem {
    pub(crate) line: HelpLine,
    /// The text below the line, if the line is a question or a term.
    pub(crate) answer: Option<String>,
    pub(crate) action: HelpAction,
}

/// What Enter does on a line.
pub(crate) enum HelpAction {
    /// The key's meaning, or the reason why it is unavailable.
    Key(Result<ResolvedKey, &'static str>),
    Action(MenuAction),
    /// Runs the verb if it needs no argument other than a server. Otherwise opens the prompt with it.
    Verb(&'static Verb),
    /// Opens a play where it was left.
    Open(&'static ShippedPlay),
    /// Opens a play at its start: the text where the user left it may be unrelated to the search.
    OpenAtStart(&'static ShippedPlay),
}

/// The lines for a search, or keys if the search is empty. The result is never empty. `beneath` is the view without the help.
pub(super) fn lines(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    if search.trim().is_empty() {
        return match beneath.ui.help_page {
            HelpPage::AllKeys => controls::all_keys(beneath),
            HelpPage::Main => controls::essential_keys(beneath),
        };
    }
    if [LEGEND_SEARCH, "legend", "symbols"].contains(&normalized(search).as_str()) {
        return legend_lines(beneath);
    }
    let lines = matching_lines(search, beneath);
    if !lines.is_empty() {
        return lines;
    }
    let title = if search.chars().any(script::is_foreign_letter) {
        "The help is in English. To start with:"
    } else {
        "No answer matches these words. To start with:"
    };
    titled(title, answer_lines(&answers::basics(), beneath))
}

/// The legend, beginning with the signs that are on the screen.
fn legend_lines(beneath: &View<'_>) -> Vec<HelpItem> {
    let is_on_screen = |item: &HelpItem| matches!(&item.line, HelpLine::Key { keys, .. } if beneath.ui.signs_on_screen.contains(&keys.as_str()));
    let (shown, others) = legend_rows("").into_iter().map(HelpItem::from).partition(is_on_screen);
    let mut lines = titled("Signs on the screen right now", shown);
    lines.extend(titled("Other signs", others));
    lines
}

pub(crate) fn matching_lines(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    let search = normalized(search);
    if let Some(number) = figures::number_in(search.trim_end_matches('?')) {
        return controls::figure_lines(number);
    }
    let mut lines = section_lines(&search);
    let Results { mut answers, passages, is_manual_better } =
        answers::find(&search, beneath.ui.preferences.in_browser);
    let controls = controls::matching(&search, beneath);
    // A word or two may well be the name of a key or a statement, which must be visible too. Only a good answer
    // comes before it.
    let mut later_answers = Vec::new();
    if !is_question(&search) && !controls.is_empty() && !answers.is_empty() {
        later_answers = answers.split_off(usize::from(answers[0].is_good()));
        answers.extend(later_answers.extract_if(.., |found| found.is_named));
    }
    let passage_lines = passages.into_iter().map(passage_line).collect();
    let mut manual = titled("Nearest passages in the manual", passage_lines);
    let is_manual_first = is_manual_better && (is_question(&search) || controls.is_empty());
    let title = if is_manual_first {
        lines.append(&mut manual);
        "Nearest answers".to_owned()
    } else if answers.first().is_some_and(Found::is_good) {
        "Answers".to_owned()
    } else if let Some(word) = answers::unknown_word(&search) {
        format!("No answer mentions \"{}\". Nearest answers:", visible(word))
    } else {
        "No answer matches well. Nearest answers:".to_owned()
    };
    lines.extend(titled(&title, answer_lines(&answers, beneath)));
    lines.extend(controls);
    lines.extend(titled("More answers", answer_lines(&later_answers, beneath)));
    lines.extend(manual);
    lines
}

fn passage_line(passage: &Passage) -> HelpItem {
    let title = format!("{} (granary-tui help {})", passage.heading, passage.page);
    HelpItem::answer(&title, passage.text.clone(), "")
}

/// A search in lower case, with plain forms for the full-width ones that an input method writes.
fn normalized(search: &str) -> String {
    search.trim().chars().map(script::ascii_twin).collect::<String>().to_lowercase()
}

pub(crate) fn is_question(search: &str) -> bool {
    let search = normalized(search);
    let words: Vec<_> = search.split_whitespace().collect();
    match words[..] {
        [] => false,
        [word] => word.len() > 1 && word.ends_with('?'),
        [first, ..] => {
            let asks = ["what", "why", "how", "when", "who", "where", "which", "can", "is", "does"];
            asks.contains(&first) || search.contains('?') || words.len() >= QUESTION_WORDS_MIN
        }
    }
}

/// The line that the cursor starts on: a key or a statement whose name was typed, or else the first one.
pub(crate) fn best_line(search: &str, beneath: &View<'_>) -> usize {
    if search.trim().is_empty() || is_question(search) {
        return FIRST_LINE;
    }
    let lines = lines(search, beneath);
    let search = normalized(search);
    let is_named = |item: &HelpItem| match &item.line {
        HelpLine::Key { label, .. } => {
            *label == search || label.strip_suffix('s') == Some(search.as_str())
        }
        HelpLine::Group(_) => false,
    };
    lines.iter().position(is_named).unwrap_or(FIRST_LINE)
}

/// Whether a search names a figure, a section or a term of the paper.
pub(crate) fn names_part_of_paper(search: &str) -> bool {
    let search = normalized(search);
    let term_search = TermSearch::new(&search);
    figures::number_in(&search).is_some()
        || !section_lines(&search).is_empty()
        || TERMS.iter().any(|term| term_search.best_match(term).is_some())
}

/// The section with the number that the search names, and its subsections.
fn section_lines(search: &str) -> Vec<HelpItem> {
    let Some(wanted) = paper_terms::section_in(search) else { return Vec::new() };
    let mut lines = Vec::new();
    for section in SECTIONS {
        if let Some(number) = section.names().next()
            && let Some(rest) = number.strip_prefix(wanted)
            && (rest.is_empty() || rest.starts_with('.'))
        {
            let text = format!("{}.", section.meaning);
            lines.push(HelpItem::answer(&format!("Section {number}"), text, section.play));
        }
    }
    titled("In the Raft paper", lines)
}

fn answer_lines(answers: &[Found], view: &View<'_>) -> Vec<HelpItem> {
    let line = |&Found { answer, title, .. }: &Found| {
        HelpItem::answer(title, answer.text(view.ui.preferences.in_browser).to_owned(), answer.play)
    };
    answers.iter().map(line).collect()
}

/// `lesson 7`, `Figure 4` or `the play split-vote`.
pub(super) fn play_name(play: &ShippedPlay) -> String {
    if let Some(index) = LESSONS.iter().position(|lesson| lesson.name == play.name) {
        format!("lesson {}", index + 1)
    } else if let Some(number) = figures::number_in(play.name) {
        format!("Figure {number}")
    } else {
        format!("the play {}", play.name)
    }
}

/// Lines under a heading; nothing if there are none.
fn titled(title: &str, mut lines: Vec<HelpItem>) -> Vec<HelpItem> {
    if !lines.is_empty() {
        lines.insert(0, HelpItem::heading(title));
    }
    lines
}

impl HelpItem {
    /// `keys` is the key that leads to the item outside the help, if there is one. A search matches `label` and `about`.
    fn new(keys: &str, label: &str, about: String, action: HelpAction) -> Self {
        let line =
            HelpLine::Key { keys: keys.to_owned(), label: label.to_owned(), about, active: true };
        Self { line, answer: None, action }
    }

    fn answer(title: &str, text: String, play: &str) -> Self {
        let action = shipped_play(play).map_or(NOTHING_TO_OPEN, HelpAction::OpenAtStart);
        Self { answer: Some(text), ..Self::new("", "", title.to_owned(), action) }
    }

    fn heading(title: &str) -> Self {
        HelpRow { line: HelpLine::Group(title.to_owned()), run: Err(ON_HEADING) }.into()
    }
}

const NOTHING_TO_OPEN: HelpAction =
    HelpAction::Key(Err("there is nothing to open for this line: Esc closes the help"));

impl From<HelpRow> for HelpItem {
    fn from(row: HelpRow) -> Self {
        Self { line: row.line, answer: None, action: HelpAction::Key(row.run) }
    }
}
