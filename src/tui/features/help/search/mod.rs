//! Help contents and search. The help starts with the essential keys. A search lists explanations first, and then controls.
//! If the search names an action, its key comes first.
//!
//! [`ranking`] chooses among the [`answers`] and the manual's [`sections`], by an [`index`] of their [`words`].
//! A *certain* (high-confidence) match is shown in full. If there is none, the
//! best match is shown as a *guess*. The other matches are one-line *choices*, which the user can open.
//!
//! [`controls`] has the keys, actions, statements, settings and plays.
//! [`printed_help`](crate::tui::frontends::printed_help) writes the same lines for the command line.

mod answers;
mod controls;
mod index;
pub mod manual;
mod paper_terms;
mod ranking;
mod sections;
mod words;

use super::key_list::{HelpLine, HelpRow, legend_rows};
use super::state::HelpPage;
use crate::raft::text::visible;
use crate::session::course::figures;
use crate::session::course::shipped::lesson_number;
use crate::session::{ShippedPlay, shipped_play};
use crate::sim::play::verbs::Verb;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::state::layout::SizeClass;
use crate::tui::toolkit::input::script;
use crate::tui::toolkit::wrap::{wrap, wrap_beside};
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::ResolvedKey;
use crate::tui::view_model::keymap::refusal::ON_HEADING;
use paper_terms::{SECTIONS, TERMS, is_same_term};
use ranking::{Results, Topic};
use sections::Passage;

/// From this many words on, a search is treated as a question.
const QUESTION_WORDS_MIN: usize = 4;
/// If more controls than this contain a question's keywords, the matches are likely accidental. Only controls that
/// contain the whole question are then listed.
const QUESTION_CONTROLS_MAX: usize = 4;

/// The longest excerpt of a guess, in columns. The other choices still fit below it in the smallest window.
const GUESS_COLUMNS_MAX: u16 = 240;

/// Where the cursor starts: every list begins with a heading.
pub(crate) const FIRST_LINE: usize = 1;

/// The search that shows the legend.
pub(crate) const LEGEND_SEARCH: &str = "signs";

#[derive(Clone)]
pub(crate) struct HelpItem {
    pub(crate) line: HelpLine,
    /// The text below the line, if the line is a question or a term. For a passage of the manual, `line` is empty.
    pub(crate) answer: Option<String>,
    pub(crate) has_gap_below: bool,
    pub(crate) action: HelpAction,
    /// Its position among the choices. Enter on a choice shows its full text, before it runs the action.
    choice: Option<usize>,
}

/// What Enter does on a line.
#[derive(Clone)]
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

/// Builds the tables that the first search would otherwise have to build.
pub(crate) fn prepare() {
    ranking::prepare();
    controls::prepare();
}

/// The lines for a search, or keys if the search is empty. `beneath` is the view without the help.
pub(super) fn lines(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    match super::page(beneath.ui) {
        HelpPage::AllKeys => return controls::all_keys(beneath),
        HelpPage::Choice(position) => return choice_page(search, position, beneath).0,
        HelpPage::Main if search.trim().is_empty() => return controls::essential_keys(beneath),
        HelpPage::Main => {}
    }
    if [LEGEND_SEARCH, "legend", "symbols"].contains(&normalized(search).as_str()) {
        return legend_lines(beneath);
    }
    let lines = matching_lines(search, beneath);
    if !lines.is_empty() {
        return lines;
    }
    let title = if search.chars().any(script::is_non_latin_letter) {
        "The help is in English. To start with:"
    } else {
        "No answer matches these words. To start with:"
    };
    titled(title, choice_lines(&ranking::basics()))
}

/// The legend, beginning with the signs that are on the screen.
fn legend_lines(beneath: &View<'_>) -> Vec<HelpItem> {
    let signs = beneath.ui.help().map_or(&[][..], |help| &help.signs_on_screen);
    let is_on_screen = |item: &HelpItem| matches!(&item.line, HelpLine::Key { keys, .. } if signs.iter().any(|sign| sign == keys));
    let (shown, others) = legend_rows().map(HelpItem::from).partition(is_on_screen);
    let mut lines = titled("Signs on the screen right now", shown);
    lines.extend(titled("Other signs", others));
    lines
}

pub(crate) fn matching_lines(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    let search = normalized(search);
    if let Some(number) = figures::number_in(search.trim_end_matches('?')) {
        return controls::figure_lines(number);
    }
    let keys = controls::keys_for_action(&search, beneath);
    let Results { certain, choices } = ranking::find(&search, beneath.preferences.in_browser);
    let mut controls = controls::matching(&words::keywords(&search), &keys, beneath);
    if is_question(&search) && !choices.is_empty() && controls.len() > QUESTION_CONTROLS_MAX {
        controls = controls::matching(&[&search], &keys, beneath);
    }
    let mut lines = titled("Keys for this action", keys);
    let sections = section_lines(&search);
    if sections.is_empty() && certain.is_empty() {
        lines.extend(guess_lines(&search, &choices, beneath));
        lines.extend(controls);
        return lines;
    }
    lines.extend(sections);
    lines.extend(full_lines(&certain, beneath));
    let related = titled("See also", choice_lines(&choices));
    // A word or two may well be the name of a key or a statement, which must be visible too.
    let rest = if is_question(&search) { [related, controls] } else { [controls, related] };
    lines.extend(rest.into_iter().flatten());
    lines
}

/// The first choice, marked as a guess, and then the other choices.
fn guess_lines(search: &str, choices: &[Topic], view: &View<'_>) -> Vec<HelpItem> {
    let Some(&best) = choices.first() else { return Vec::new() };
    let mut title = "Closest match (a guess)".to_owned();
    if let Some(word) = ranking::unknown_word(search) {
        title = format!("{title}. No answer mentions \"{}\".", visible(word));
    }
    let mut others = choice_lines(choices);
    let in_browser = view.preferences.in_browser;
    let is_window_tiny = view.frame.size_class() == SizeClass::Tiny;
    let text = match best {
        Topic::Answer { answer, .. } if !is_window_tiny => answer.text(in_browser).to_owned(),
        _ => excerpt(best, in_browser),
    };
    let action = best.play().map_or(NOTHING_TO_OPEN, HelpAction::OpenAtStart);
    let guess = HelpItem { answer: Some(text), has_gap_below: true, action, ..others.remove(0) };
    [titled(&title, vec![guess]), titled("Or is it one of these?", others)].concat()
}

/// The start of an answer, or of the passage of a section that matches best. Dots mark what is left out.
fn excerpt(topic: Topic, in_browser: bool) -> String {
    let (text, has_more) = match topic {
        Topic::Answer { answer, .. } => (answer.text(in_browser).to_owned(), false),
        Topic::Section { section, passage } => {
            let dots = if passage > 0 { "... " } else { "" };
            let rest = &section.passages[passage..];
            let texts: Vec<_> = rest.iter().map(|passage| passage.text.trim()).collect();
            // The lines of an example and the rows of a table cannot be joined to a paragraph.
            let are_joined = |pair: &&[Passage]| {
                !pair[0].is_table_row && !pair[1].is_table_row && !pair[1].is_example
            };
            let count = 1 + rest.windows(2).take_while(are_joined).count();
            (format!("{dots}{}", texts[..count].join(" ")), count < rest.len())
        }
    };
    match &wrap(&text, GUESS_COLUMNS_MAX)[..] {
        [start, rest @ ..] if has_more || !rest.is_empty() => format!("{start} ..."),
        _ => text,
    }
}

fn choice_lines(choices: &[Topic]) -> Vec<HelpItem> {
    let line = |(position, topic): (usize, &Topic)| {
        // A rule is offered for the sake of its play, so even its one line names that.
        let play = topic.play().filter(|_| topic.is_rule());
        let action = play.map_or(NOTHING_TO_OPEN, HelpAction::OpenAtStart);
        HelpItem { choice: Some(position), ..HelpItem::new("", "", topic.title(), action) }
    };
    choices.iter().enumerate().map(line).collect()
}

/// The full text of one of a search's choices, and the line of it that matches best.
pub(crate) fn choice_page(
    search: &str,
    position: usize,
    view: &View<'_>,
) -> (Vec<HelpItem>, usize) {
    let found = ranking::find(&normalized(search), view.preferences.in_browser).choices;
    let choices = if found.is_empty() { ranking::basics() } else { found };
    let topic = choices.get(position).copied();
    let offset = if let Some(Topic::Section { passage, .. }) = topic { passage } else { 0 };
    (full_lines(topic.as_slice(), view), FIRST_LINE + offset)
}

/// The answers below one heading, and then each section below its own.
fn full_lines(topics: &[Topic], view: &View<'_>) -> Vec<HelpItem> {
    let mut answers = Vec::new();
    let mut sections = Vec::new();
    for &topic in topics {
        match topic {
            Topic::Answer { answer, .. } => {
                let text = answer.text(view.preferences.in_browser);
                answers.push(HelpItem::answer(&topic.title(), text.to_owned(), answer.play));
            }
            Topic::Section { section, .. } => {
                let title = format!("{} (granary-tui help {})", section.heading, section.page);
                let lines = section.passages.iter().map(|passage| HelpItem {
                    has_gap_below: !passage.is_continued,
                    ..HelpItem::answer("", passage.text_with_targets.clone(), "")
                });
                sections.extend(titled(&title, lines.collect()));
            }
        }
    }
    titled("Answer", answers).into_iter().chain(sections).collect()
}

/// Lowercases a search, and converts full-width characters from an input method to ASCII.
fn normalized(search: &str) -> String {
    search.trim().chars().map(script::ascii_equivalent).collect::<String>().to_lowercase()
}

pub(crate) fn is_question(search: &str) -> bool {
    let search = normalized(search);
    let words: Vec<_> = search.split_whitespace().collect();
    match words[..] {
        [] => false,
        [word] => word.len() > 1 && word.ends_with('?'),
        [first, ..] => {
            let openers =
                ["what", "why", "how", "when", "who", "where", "which", "can", "is", "does"];
            openers.contains(&first) || search.contains('?') || words.len() >= QUESTION_WORDS_MIN
        }
    }
}

/// Returns the line that the cursor starts on. Prefers a key or a statement whose name was typed. Next, if the top
/// result is only a guess, prefers a line that contains the typed phrase. Falls back to the first line.
pub(crate) fn best_line(search: &str, beneath: &View<'_>) -> usize {
    let names_action = !controls::keys_for_action(&normalized(search), beneath).is_empty();
    if search.trim().is_empty() || is_question(search) || names_action {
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
    let has_phrase = |item: &HelpItem| matches!(&item.line, HelpLine::Key { about, .. } if about.to_lowercase().contains(&search));
    let is_guess = lines.get(FIRST_LINE).is_some_and(|first| first.choice().is_some());
    let with_phrase =
        lines.iter().position(has_phrase).filter(|_| is_guess && search.contains(' '));
    lines.iter().position(is_named).or(with_phrase).unwrap_or(FIRST_LINE)
}

/// Whether a search names a figure, a section or a term of the paper.
pub(crate) fn names_part_of_paper(search: &str) -> bool {
    let search = normalized(search);
    figures::number_in(&search).is_some()
        || !section_lines(&search).is_empty()
        || TERMS.iter().any(|term| term.names().any(|name| is_same_term(&search, name)))
}

/// The section with the number that the search names, and its subsections.
fn section_lines(search: &str) -> Vec<HelpItem> {
    let Some(wanted) = paper_terms::section_in(search) else { return Vec::new() };
    let mut lines = Vec::new();
    for section in SECTIONS.iter() {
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

/// `lesson 7`, `Figure 4` or `the play split-vote`.
pub(super) fn play_name(play: &ShippedPlay) -> String {
    if let Some(number) = lesson_number(play.name) {
        format!("lesson {number}")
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
    /// `None` if it is not a choice.
    pub(crate) fn choice(&self) -> Option<usize> {
        self.choice
    }

    /// Its answer, wrapped. A line of an example keeps its indent.
    pub(crate) fn wrapped_answer(&self, width: u16) -> Vec<String> {
        let Some(answer) = &self.answer else { return Vec::new() };
        match answer.split_at(answer.len() - answer.trim_start().len()) {
            (_, "") => vec![String::new()],
            (indent, text) => wrap_beside(indent, text, width),
        }
    }

    /// `keys` is the key that leads to the item outside the help, if there is one. A search matches `label` and `about`.
    fn new(keys: &str, label: &str, about: String, action: HelpAction) -> Self {
        let line =
            HelpLine::Key { keys: keys.to_owned(), label: label.to_owned(), about, active: true };
        Self { line, answer: None, has_gap_below: false, action, choice: None }
    }

    fn answer(title: &str, text: String, play: &str) -> Self {
        let action = shipped_play(play).map_or(NOTHING_TO_OPEN, HelpAction::OpenAtStart);
        Self {
            answer: Some(text),
            has_gap_below: true,
            ..Self::new("", "", title.to_owned(), action)
        }
    }

    fn heading(title: &str) -> Self {
        HelpRow { line: HelpLine::Group(title.to_owned()), run: Err(ON_HEADING) }.into()
    }
}

const NOTHING_TO_OPEN: HelpAction = HelpAction::Key(Err("there is nothing to open for this line"));

impl From<HelpRow> for HelpItem {
    fn from(row: HelpRow) -> Self {
        Self {
            line: row.line,
            answer: None,
            has_gap_below: false,
            action: HelpAction::Key(row.run),
            choice: None,
        }
    }
}
