//! Parses `assets/help-answers.txt`, which holds the help's answers and extra search phrases for sections of the
//! manual and for rules. Each term of the Raft paper, each rule and each row of the glossary becomes an answer too.

use super::paper_terms::TERMS;
use super::sections::{SECTIONS, Section};
use crate::raft::node::rules::{RULES, Rule};
use crate::session::shipped_play;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The file describes its own format.
const FILE: &str = include_str!("../../../../../assets/help-answers.txt");
const SECTION_PREFIX: &str = "manual: ";
const RULE_PREFIX: &str = "rule: ";
const GLOSSARY_HEADING: &str = "Glossary";
/// The words with which the summary of a rule's play turns from the reason for the rule to an example.
const EXAMPLE_STARTS: [&str; 2] = [" Here", ": here "];

pub(crate) struct Answer {
    /// The question or the term, then other ways to ask for it.
    pub(super) phrasings: Vec<&'static str>,
    text: String,
    /// `text` without its final sentences that apply only in a terminal.
    text_in_browser: String,
    /// The built-in play that shows it. Empty if there is none.
    pub(super) play: &'static str,
    pub(super) kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Question,
    /// A term of the paper.
    Term,
    Glossary,
    /// The rule with this name.
    Rule(&'static str),
}

pub(super) static ANSWERS: LazyLock<Vec<Answer>> = LazyLock::new(|| {
    let mut answers = parse_answers();
    answers.extend(TERMS.iter().map(|term| Answer {
        phrasings: term.names().collect(),
        text: format!("{}.", term.meaning),
        text_in_browser: format!("{}.", term.meaning),
        play: term.play,
        kind: Kind::Term,
    }));
    answers.extend(RULES.iter().filter_map(rule_answer));
    answers.extend(glossary());
    answers
});

/// The rows of the manual's glossary, which the web page does not have.
fn glossary() -> impl Iterator<Item = Answer> {
    let sections = SECTIONS.iter().filter(|section| section.heading == GLOSSARY_HEADING);
    let rows = sections.flat_map(|section| &section.passages);
    rows.filter_map(|row| row.text_with_targets.split_once(": ")).map(|(words, meaning)| Answer {
        phrasings: std::iter::once(words).chain(words.split(", ")).collect(),
        text: format!("{meaning}."),
        text_in_browser: String::new(),
        play: "",
        kind: Kind::Glossary,
    })
}

/// Explains a rule in the words of its play, and ends with what breaks there.
fn rule_answer(rule: &'static Rule) -> Option<Answer> {
    let shipped = shipped_play(&format!("rules/{}", rule.word))?;
    let play = shipped.name;
    let (_, about) = shipped.title_and_about();
    let (_, block) = FILE.split_once(&format!("\n{RULE_PREFIX}{}\n", rule.word))?;
    let outcome = block.lines().next()?;
    let text = format!("The play {play} switches this rule off. {about} {outcome}");
    Some(Answer {
        phrasings: [&[rule.brief, rule.sentence], phrasings_of(RULE_PREFIX, rule.word)].concat(),
        text_in_browser: text.clone(),
        text,
        play,
        kind: Kind::Rule(rule.word),
    })
}

/// Returns a section's extra search phrases. Only sections that explain a task have any.
pub(super) fn section_phrasings(section: &Section) -> &'static [&'static str] {
    phrasings_of(SECTION_PREFIX, section.heading)
}

/// The `also:` phrases of the block that begins with this prefix and name.
fn phrasings_of(prefix: &str, name: &str) -> &'static [&'static str] {
    static BY_FIRST_LINE: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
        FILE.split("\n\n")
            .filter_map(|block| Some((block.lines().next()?, other_phrasings(block).collect())))
            .collect()
    });
    BY_FIRST_LINE.get([prefix, name].concat().as_str()).map_or(&[], Vec::as_slice)
}

fn other_phrasings(block: &str) -> impl Iterator<Item = &str> {
    block.lines().filter_map(|line| line.strip_prefix("also: ")).flat_map(|line| line.split(" | "))
}

fn parse_answers() -> Vec<Answer> {
    let mut answers = Vec::new();
    for block in FILE.split("\n\n") {
        if ["#", SECTION_PREFIX, RULE_PREFIX].iter().any(|prefix| block.starts_with(prefix)) {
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
        answers.push(Answer {
            phrasings,
            text_in_browser: text_lines.join(" "),
            text: [text_lines, terminal_lines].concat().join(" "),
            play,
            kind: Kind::Question,
        });
    }
    answers
}

impl Answer {
    /// The words of its text that stand between backticks.
    pub(super) fn code_words(&self) -> impl Iterator<Item = &str> {
        self.text.split('`').skip(1).step_by(2).flat_map(str::split_whitespace)
    }

    /// The part of the text that is indexed. The example of a rule is left out, because its crashes and partitions would
    /// match questions about those faults.
    pub(super) fn searched_text(&self) -> &str {
        let example = EXAMPLE_STARTS.iter().filter_map(|start| self.text.find(start)).min();
        example
            .filter(|_| matches!(self.kind, Kind::Rule(_)))
            .map_or(&self.text, |start| &self.text[..start])
    }

    pub(super) fn text(&self, in_browser: bool) -> &str {
        if in_browser { &self.text_in_browser } else { &self.text }
    }
}
