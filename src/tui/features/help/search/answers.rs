//! Parses `assets/help-answers.txt`, which holds the help's answers and extra search phrases for sections of the
//! manual. Each term of the Raft paper becomes an answer too.

use super::intent::{Intent, RequestedAction};
use super::paper_terms::{PaperTerm, TERMS};
use super::sections::Section;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The file describes its own format.
const FILE: &str = include_str!("../../../../../assets/help-answers.txt");
const SECTION_PREFIX: &str = "manual: ";

pub(crate) struct Answer {
    /// The question or the term, then other ways to ask for it.
    pub(super) phrasings: Vec<&'static str>,
    text: String,
    /// `text` without its final sentences that apply only in a terminal.
    text_in_browser: String,
    /// The built-in play that shows it. Empty if there is none.
    pub(super) play: &'static str,
    pub(super) term: Option<&'static PaperTerm>,
    pub(super) suited_intent: Intent,
}

pub(super) static ANSWERS: LazyLock<Vec<Answer>> = LazyLock::new(|| {
    let mut answers = parse_answers();
    answers.extend(TERMS.iter().map(|term| Answer {
        phrasings: term.names().collect(),
        text: format!("{}.", term.meaning),
        text_in_browser: format!("{}.", term.meaning),
        play: term.play,
        term: Some(term),
        suited_intent: Intent::UnderstandRaft,
    }));
    answers
});

/// Returns a section's extra search phrases. Only sections that explain a task have any.
pub(super) fn section_phrasings(section: &Section) -> &'static [&'static str] {
    static BY_HEADING: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
        let blocks = FILE.split("\n\n").filter_map(|block| block.strip_prefix(SECTION_PREFIX));
        blocks
            .filter_map(|block| Some((block.lines().next()?, other_phrasings(block).collect())))
            .collect()
    });
    BY_HEADING.get(section.heading).map_or(&[], Vec::as_slice)
}

fn other_phrasings(block: &str) -> impl Iterator<Item = &str> {
    block.lines().filter_map(|line| line.strip_prefix("also: ")).flat_map(|line| line.split(" | "))
}

fn parse_answers() -> Vec<Answer> {
    let mut answers = Vec::new();
    let mut is_about_program = false;
    for block in FILE.split("\n\n") {
        if block.starts_with('#') || block.starts_with(SECTION_PREFIX) {
            is_about_program |= block == "# The window";
            continue;
        }
        let mut lines = block.lines();
        let phrasings: Vec<_> = lines.next().into_iter().chain(other_phrasings(block)).collect();
        let mut text_lines = Vec::new();
        let mut terminal_lines = Vec::new();
        let mut play = "";
        for line in lines.filter(|line| !line.starts_with("also: ")) {
            if let Some(sentence) = line.strip_prefix("terminal: ") {
                terminal_lines.push(sentence);
            } else if let Some(name) = line.strip_prefix("play: ") {
                play = name;
            } else {
                text_lines.push(line);
            }
        }
        let is_first_person = |phrasing: &&str| {
            ["Can I ", "how do I "].iter().any(|start| phrasing.starts_with(start))
        };
        let suited_intent = if block.starts_with("How do I ") {
            Intent::UseProgram
        } else if is_about_program || phrasings.iter().any(is_first_person) {
            Intent::Unclear
        } else {
            Intent::UnderstandRaft
        };
        answers.push(Answer {
            phrasings,
            text_in_browser: text_lines.join(" "),
            text: [text_lines, terminal_lines].concat().join(" "),
            play,
            term: None,
            suited_intent,
        });
    }
    answers
}

impl Answer {
    pub(super) fn has_instructions_for(&self, action: RequestedAction<'_>) -> bool {
        self.suited_intent == Intent::UseProgram
            && self.phrasings.iter().any(|phrasing| action.is_asked_by(phrasing))
    }

    pub(super) fn text(&self, in_browser: bool) -> &str {
        if in_browser { &self.text_in_browser } else { &self.text }
    }
}
