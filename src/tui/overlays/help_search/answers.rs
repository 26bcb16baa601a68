//! What the help can explain: the answers of `assets/answers.txt`, the terms of the paper and the manual,
//! ranked for a search.

use super::index::{Index, Match};
use super::intent::{Intent, without_examples};
use super::paper_terms::{Fit, PaperTerm, TERMS, TermSearch};
use super::passages::{PASSAGES, Passage};
use super::words::keywords;
use std::cell::RefCell;
use std::sync::LazyLock;

/// Maximum number of answers to one search.
const FOUND_MAX: usize = 6;
/// An answer is left out if it has less than this share of the best score.
const SHARE_OF_BEST_MIN: f32 = 0.55;
/// The weight of a term's one-line definition, relative to a full answer.
const TERM_SHARE: f32 = 0.8;
/// The weight of an answer that does not match the intent of the search.
const OTHER_INTENT_SHARE: f32 = 0.6;
/// The score of a term or an option whose exact name was typed.
const NAMED_SCORE: f32 = 1.45;
/// Below this score, an answer may be about something else.
const GOOD_SCORE: f32 = 1.3;
/// Below this coverage, a text misses something important in the question.
const GOOD_COVERAGE: f32 = 0.75;
/// The least that a passage of the manual needs in order to be shown.
const PASSAGE_MATCH_MIN: Match = Match { score: 0.5, coverage: 0.6 };
/// The manual has so many words that a passage can reach this score by chance.
const CHANCE_SCORE: f32 = 0.8;
/// The manual comes first if its score is this many times that of a good answer, or of a doubtful one.
const BEATS_GOOD_ANSWER: f32 = 1.2;
const BEATS_DOUBTFUL_ANSWER: f32 = 0.9;
/// Maximum number of passages of the manual for one search.
const PASSAGES_MAX: usize = 2;
/// The number of answers from the top of the file that are shown if nothing matches.
const BASICS: usize = 3;

pub(super) struct Answer {
    /// The question or the term, then other ways to ask for it.
    phrasings: Vec<&'static str>,
    text: String,
    /// The start of `text`, without what does not apply in a web page.
    text_in_browser: String,
    /// The built-in play that shows it. Empty if there is none.
    pub(super) play: &'static str,
    term: Option<&'static PaperTerm>,
    serves: Intent,
}

/// An answer to a search.
#[derive(Clone)]
pub(super) struct Found {
    pub(super) answer: &'static Answer,
    /// The question, or the name of the term.
    pub(super) title: &'static str,
    /// The search is the name of this term.
    pub(super) is_named: bool,
    /// If the answer has an option that the search names: how many words of the search its commands have.
    literal_words: usize,
    score: f32,
    coverage: f32,
}

/// What a search finds, the best first.
#[derive(Clone)]
pub(super) struct Results {
    pub(super) answers: Vec<Found>,
    /// Passages of the manual with a higher score or coverage than the best answer.
    pub(super) passages: Vec<&'static Passage>,
    pub(super) is_manual_better: bool,
}

static ANSWERS: LazyLock<Vec<Answer>> = LazyLock::new(|| {
    let mut answers = parse(include_str!("../../../../assets/answers.txt"));
    answers.extend(TERMS.iter().map(|term| Answer {
        phrasings: term.names().collect(),
        text: format!("{}.", term.meaning),
        text_in_browser: format!("{}.", term.meaning),
        play: term.play,
        term: Some(term),
        serves: Intent::UnderstandRaft,
    }));
    answers
});

static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let answers = ANSWERS.iter().map(|answer| (answer.phrasings.clone(), answer.text.as_str()));
    let passages = PASSAGES.iter().map(|passage| (passage.phrasings(), ""));
    Index::of(answers.chain(passages))
});

/// Builds the index, which the first search would otherwise have to do.
pub(crate) fn prepare() {
    LazyLock::force(&INDEX);
}

/// The file describes its own format.
fn parse(file: &'static str) -> Vec<Answer> {
    let mut answers = Vec::new();
    let mut is_about_program = false;
    for block in file.split("\n\n") {
        if block.starts_with('#') {
            is_about_program |= block == "# The window";
            continue;
        }
        let mut lines = block.lines();
        let mut phrasings = Vec::from_iter(lines.next());
        let mut text_lines = Vec::new();
        let mut terminal_lines = Vec::new();
        let mut play = "";
        for line in lines {
            if let Some(others) = line.strip_prefix("also: ") {
                phrasings.extend(others.split(" | "));
            } else if let Some(sentence) = line.strip_prefix("terminal: ") {
                terminal_lines.push(sentence);
            } else if let Some(name) = line.strip_prefix("play: ") {
                play = name;
            } else {
                text_lines.push(line);
            }
        }
        let speaks_of_user = |phrasing: &&str| {
            ["Can I ", "how do I "].iter().any(|start| phrasing.starts_with(start))
        };
        let serves = if block.starts_with("How do I ") {
            Intent::UseProgram
        } else if is_about_program || phrasings.iter().any(speaks_of_user) {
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
            serves,
        });
    }
    answers
}

/// Runs a search in lower case. A web page has no manual.
pub(super) fn find(search: &str, in_browser: bool) -> Results {
    thread_local! {
        /// One key repeats the same search several times: to place the cursor, to count rows and to draw.
        static LAST: RefCell<Option<(String, bool, Results)>> = const { RefCell::new(None) };
    }
    LAST.with_borrow_mut(|last| {
        last.take_if(|(text, was_in_browser, _)| text != search || *was_in_browser != in_browser);
        let (.., results) =
            last.get_or_insert_with(|| (search.to_owned(), in_browser, rank(search, in_browser)));
        results.clone()
    })
}

fn rank(search: &str, in_browser: bool) -> Results {
    let intent = Intent::of(search);
    let matches = match intent {
        Intent::UseProgram => INDEX.matches(&without_examples(search)),
        _ => INDEX.matches(search),
    };
    let (of_answers, of_passages) = matches.split_at(ANSWERS.len());
    let answers = best_answers(search, intent, of_answers, in_browser);
    let passages =
        if in_browser { Vec::new() } else { best_passages(of_passages, answers.first()) };
    let score_to_beat = answers.first().map_or(0.0, Found::score_to_beat);
    let is_manual_better = passages.first().is_some_and(|(_, best)| best.score > score_to_beat);
    let passages = passages.into_iter().map(|(passage, _)| passage).collect();
    Results { answers, passages, is_manual_better }
}

/// The first word of a search that nothing in the index mentions.
pub(super) fn unknown_word(search: &str) -> Option<&str> {
    keywords(search)
        .into_iter()
        .find(|word| word.chars().all(char::is_alphabetic) && INDEX.lacks(word))
}

fn best_passages(matches: &[Match], best_answer: Option<&Found>) -> Vec<(&'static Passage, Match)> {
    let is_better = |found: &Match| {
        found.coverage >= PASSAGE_MATCH_MIN.coverage
            && found.score >= PASSAGE_MATCH_MIN.score
            && best_answer
                .is_none_or(|answer| found.coverage > answer.coverage || found.score > answer.score)
    };
    let mut found: Vec<_> = PASSAGES
        .iter()
        .zip(matches.iter().copied())
        .filter(|(_, found)| is_better(found))
        .collect();
    found.sort_by(|(_, a), (_, b)| b.score.total_cmp(&a.score));
    found.truncate(PASSAGES_MAX);
    found
}

fn best_answers(search: &str, intent: Intent, matches: &[Match], in_browser: bool) -> Vec<Found> {
    let term_search = TermSearch::new(search);
    let mut found = Vec::new();
    for (answer, &Match { score, coverage }) in ANSWERS.iter().zip(matches) {
        let mut candidate = Found { score, coverage, ..Found::of(answer) };
        if matches!(
            (intent, answer.serves),
            (Intent::UseProgram, Intent::UnderstandRaft)
                | (Intent::UnderstandRaft, Intent::UseProgram)
        ) {
            candidate.score *= OTHER_INTENT_SHARE;
        }
        if let Some(term) = answer.term {
            candidate.score *= TERM_SHARE;
            if let Some(term_match) = term_search.best_match(term) {
                candidate.title = term_match.name;
                candidate.is_named = term_match.fit == Fit::Exact;
            }
        }
        if candidate.is_named {
            candidate.score = candidate.score.max(NAMED_SCORE);
        }
        candidate.literal_words = count_literal_words(search, answer.text(in_browser));
        if candidate.literal_words > 0 {
            // With equal scores the order of the file decides, so the window's option comes before a command's.
            candidate.score = NAMED_SCORE;
        }
        if candidate.score > 0.0 && !answer.text(in_browser).is_empty() {
            found.push(candidate);
        }
    }
    found.sort_by(|a, b| b.literal_words.cmp(&a.literal_words).then(b.score.total_cmp(&a.score)));
    found.truncate(FOUND_MAX);
    let score_min = found.first().map_or(0.0, |best| best.score * SHARE_OF_BEST_MIN);
    found.retain(|candidate| candidate.score >= score_min);
    found
}

/// How many words of a search a text has between backticks, or 0 if no option is among them.
fn count_literal_words(search: &str, text: &str) -> usize {
    if !search.contains("--") {
        return 0;
    }
    let code = text.split('`').skip(1).step_by(2).flat_map(str::split_whitespace);
    let shared: Vec<_> = search
        .split(|character: char| !character.is_alphanumeric() && character != '-')
        .filter(|word| word.contains(char::is_alphabetic) && *word != "granary-tui")
        .filter(|word| code.clone().any(|written| written == *word))
        .collect();
    if shared.iter().any(|word| word.starts_with("--")) { shared.len() } else { 0 }
}

/// The answers to show if nothing matches.
pub(super) fn basics() -> Vec<Found> {
    ANSWERS.iter().take(BASICS).map(Found::of).collect()
}

impl Answer {
    pub(super) fn text(&self, in_browser: bool) -> &str {
        if in_browser { &self.text_in_browser } else { &self.text }
    }
}

impl Found {
    fn of(answer: &'static Answer) -> Self {
        Self {
            answer,
            title: answer.phrasings[0],
            is_named: false,
            literal_words: 0,
            score: 0.0,
            coverage: 0.0,
        }
    }

    /// The score from which a passage of the manual comes before this answer.
    fn score_to_beat(&self) -> f32 {
        if self.is_named || self.literal_words > 0 {
            return f32::INFINITY;
        }
        let factor = if self.is_good() { BEATS_GOOD_ANSWER } else { BEATS_DOUBTFUL_ANSWER };
        (self.score * factor).max(CHANCE_SCORE)
    }

    pub(super) fn is_good(&self) -> bool {
        self.is_named
            || self.literal_words > 0
            || (self.score >= GOOD_SCORE && self.coverage >= GOOD_COVERAGE)
    }
}
