//! Ranks the answers and the manual's sections for a search, and decides whether the best is certain enough to show in full.
//!
//! Whatever the search names exactly comes first, and the rest in the order of their scores. If a question finds the wrong
//! answer, add a phrasing to `assets/help-answers.txt` or a synonym, and not a rule here.

use super::answers::{ANSWERS, Answer, Kind, section_phrasings};
use super::index::{Index, Match};
use super::paper_terms::is_same_term;
use super::sections::{SECTIONS, Section};
use super::words::{are_nearly_same, keywords};
use crate::session::{ShippedPlay, shipped_play};
use std::cell::RefCell;
use std::sync::LazyLock;

/// The most results of one search.
const RESULTS_MAX: usize = 5;
/// The weight of a term, a rule or a passage of the manual, relative to a text that was written to answer questions.
const REFERENCE_FACTOR: f32 = 0.9;
/// An answer is certain if a phrasing has the search's words and overlaps this much with it, and no other answer's does.
const CERTAIN_OVERLAP: f32 = 0.8;
/// If the best answer is certain, other results are listed only if they reach this fraction of its score.
const SHARE_OF_CERTAIN_MIN: f32 = 0.45;
/// The number of answers from the top of the file that are offered if nothing matches.
const BASIC_ANSWER_COUNT: usize = 3;
const HOW_DO_I: &str = "How do I ";
const WHAT_GOES_WRONG: &str = "what goes wrong if ";

/// A search result: an answer, or a section of the manual.
#[derive(Clone, Copy)]
pub(crate) enum Topic {
    /// `title` is the question, or the name by which a term was found.
    Answer { answer: &'static Answer, title: &'static str },
    /// `passage` is the index of the section's best-matching passage.
    Section { section: &'static Section, passage: usize },
}

/// What a search finds, the best first.
#[derive(Clone, Default)]
pub(super) struct Results {
    /// To be shown in full.
    pub(super) certain: Vec<Topic>,
    /// To be offered by their titles.
    pub(super) choices: Vec<Topic>,
}

struct Candidate {
    topic: Topic,
    relevance: Match,
    naming: Naming,
}

/// How exactly a search names a topic. The later variants rank higher, whatever the scores are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Naming {
    None,
    /// The search is one of the ways to ask for it, or a name that may also be an ordinary word.
    Phrasing,
    /// The search is its title, or has a name that means nothing else, such as that of an option.
    Title,
}

/// The search index. It holds the answers, and then each section's heading followed by its passages.
static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let mut texts = Vec::new();
    for answer in ANSWERS.iter() {
        let title = answer.phrasings[0];
        let openings: &[&str] = match answer.kind {
            Kind::Rule(_) => &["what if ", WHAT_GOES_WRONG],
            _ if title.starts_with(HOW_DO_I) => &["", HOW_DO_I],
            _ if title.starts_with("What if") || title.starts_with("What happens") => {
                &["", WHAT_GOES_WRONG]
            }
            _ => &[""],
        };
        texts.push((with_openings(openings, &answer.phrasings), vec![answer.searched_text()]));
    }
    for section in SECTIONS.iter() {
        let phrasings = section_phrasings(section);
        let openings: &[&str] = if phrasings.is_empty() { &[""] } else { &["", HOW_DO_I] };
        let prose = section.passages.iter().filter(|passage| !passage.is_example);
        texts.push((
            with_openings(openings, &[&[section.heading], phrasings].concat()),
            prose.map(|it| it.text.as_str()).collect(),
        ));
        for passage in &section.passages {
            let sentences = passage.text.split(". ").filter(|_| !passage.is_example);
            texts.push((sentences.map(str::to_owned).collect(), vec![section.heading]));
        }
    }
    Index::of(texts)
});

/// Each phrasing after each of the words with which people begin to ask for such a text.
fn with_openings(openings: &[&str], phrasings: &[&str]) -> Vec<String> {
    openings.iter().flat_map(|opening| phrasings.iter().map(|it| [*opening, it].concat())).collect()
}

pub(super) fn prepare() {
    LazyLock::force(&INDEX);
}

/// Runs a search, which must be in lower case. In the browser, the manual is not searched.
pub(super) fn find(search: &str, in_browser: bool) -> Results {
    thread_local! {
        /// Caches the last result. Each key press runs the same search several times: to place the cursor, to count
        /// rows and to draw.
        static LAST: RefCell<Option<(String, bool, Results)>> = const { RefCell::new(None) };
    }
    LAST.with_borrow_mut(|last| {
        last.take_if(|(text, was_in_browser, _)| text != search || *was_in_browser != in_browser);
        let (.., results) = last.get_or_insert_with(|| {
            (search.to_owned(), in_browser, split_by_certainty(&rank(search, in_browser)))
        });
        results.clone()
    })
}

/// Everything that matches, the best first.
fn rank(search: &str, in_browser: bool) -> Vec<Candidate> {
    let mut matches = INDEX.matches(search).into_iter();
    let mut candidates = Vec::new();
    for (answer, mut relevance) in ANSWERS.iter().zip(matches.by_ref()) {
        if answer.kind != Kind::Question {
            relevance.score *= REFERENCE_FACTOR;
        }
        let term = answer
            .phrasings
            .iter()
            .find(|name| answer.kind == Kind::Term && is_same_term(search, name));
        let topic = Topic::Answer { answer, title: term.unwrap_or(&answer.phrasings[0]) };
        let naming = if term.is_some() { Naming::Phrasing } else { naming(search, answer) };
        if !answer.text(in_browser).is_empty() {
            candidates.push(Candidate { topic, relevance, naming });
        }
    }
    for section in SECTIONS.iter().filter(|_| !in_browser) {
        let mut relevance = matches.next().unwrap_or_default();
        let mut passage = 0;
        for (position, found) in matches.by_ref().take(section.passages.len()).enumerate() {
            if found.score * REFERENCE_FACTOR > relevance.score {
                relevance.score = found.score * REFERENCE_FACTOR;
                passage = position;
            }
        }
        relevance.score *= REFERENCE_FACTOR;
        let is_named = is_title(search, section.heading)
            && (section.is_table() || !section_phrasings(section).is_empty());
        let naming = if is_named { Naming::Title } else { Naming::None };
        candidates.push(Candidate {
            topic: Topic::Section { section, passage },
            relevance,
            naming,
        });
    }
    candidates.retain(|candidate| candidate.is_named() || candidate.relevance.score > 0.0);
    candidates.sort_by(|a, b| {
        b.naming.cmp(&a.naming).then(b.relevance.score.total_cmp(&a.relevance.score))
    });
    candidates
}

fn naming(search: &str, answer: &Answer) -> Naming {
    let mut words = search.split(|it: char| !it.is_alphanumeric() && it != '-');
    let is_phrasing = answer.phrasings.iter().any(|phrasing| is_title(search, phrasing));
    match answer.kind {
        Kind::Question if is_title(search, answer.phrasings[0]) => Naming::Title,
        Kind::Question
            if words
                .any(|word| word.starts_with("--") && answer.code_words().any(|it| it == word)) =>
        {
            Naming::Title
        }
        Kind::Question if is_phrasing => Naming::Phrasing,
        Kind::Rule(name) if name.contains('-') && words.any(|word| word == name) => Naming::Title,
        Kind::Rule(name) if is_title(search.trim_start_matches("rules/"), name) => Naming::Phrasing,
        Kind::Glossary if asks_for_definition(search, answer) => Naming::Phrasing,
        _ => Naming::None,
    }
}

/// Whether a search is a word of the glossary, or a question such as `what is a record`.
fn asks_for_definition(search: &str, answer: &Answer) -> bool {
    let subject = if search.starts_with("what") { &keywords(search).join(" ") } else { search };
    answer.phrasings.iter().any(|word| is_same_term(subject, word))
}

/// Whether a search is this title, apart from case, spaces, hyphens and the question mark.
fn is_title(search: &str, title: &str) -> bool {
    let is_significant = |byte: &u8| !b" -?".contains(byte);
    let title = title.bytes().filter(is_significant).map(|byte| byte.to_ascii_lowercase());
    search.bytes().filter(is_significant).eq(title)
}

/// Splits ranked candidates into those to show in full and those to offer by title.
fn split_by_certainty(ranked: &[Candidate]) -> Results {
    let mut results = Results::default();
    let Some((best, others)) = ranked.split_first() else { return results };
    let is_best_certain = best.is_named()
        || (best.is_close_answer() && !others.iter().any(Candidate::is_close_answer));
    let score_min = if is_best_certain { best.relevance.score * SHARE_OF_CERTAIN_MIN } else { 0.0 };
    for (position, candidate) in ranked.iter().enumerate() {
        let mut listed = results.certain.iter().chain(&results.choices);
        if results.certain.len() + results.choices.len() == RESULTS_MAX {
            break;
        } else if (position == 0 && is_best_certain)
            || (candidate.is_named() && candidate.topic.is_definition())
        {
            results.certain.push(candidate.topic);
        } else if candidate.relevance.score >= score_min
            && !listed.any(|better| candidate.topic.duplicates(*better))
        {
            results.choices.push(candidate.topic);
        }
    }
    results
}

/// The first word of a search that nothing in the index mentions.
pub(super) fn unknown_word(search: &str) -> Option<&str> {
    keywords(search)
        .into_iter()
        .find(|word| word.chars().all(char::is_alphabetic) && INDEX.lacks(word))
}

/// What to offer if nothing matches.
pub(super) fn basics() -> Vec<Topic> {
    let answers = ANSWERS.iter().take(BASIC_ANSWER_COUNT);
    answers.map(|answer| Topic::Answer { answer, title: answer.phrasings[0] }).collect()
}

impl Candidate {
    fn is_named(&self) -> bool {
        self.naming != Naming::None
    }

    fn is_close_answer(&self) -> bool {
        matches!(self.topic, Topic::Answer { answer, .. } if answer.kind == Kind::Question)
            && self.relevance.has_all_words
            && self.relevance.overlap >= CERTAIN_OVERLAP
    }
}

impl Topic {
    pub(super) fn is_rule(self) -> bool {
        matches!(self, Self::Answer { answer, .. } if matches!(answer.kind, Kind::Rule(_)))
    }

    /// Whether it is a term or a rule, which are short enough to show several of them.
    fn is_definition(self) -> bool {
        matches!(self, Self::Answer { answer, .. } if answer.kind != Kind::Question)
    }

    pub(super) fn play(self) -> Option<&'static ShippedPlay> {
        match self {
            Self::Answer { answer, .. } => shipped_play(answer.play),
            Self::Section { .. } => None,
        }
    }

    /// Whether these are an answer and a section with nearly the same title.
    fn duplicates(self, other: Self) -> bool {
        match (self, other) {
            (Self::Answer { title, .. }, Self::Section { section, .. })
            | (Self::Section { section, .. }, Self::Answer { title, .. }) => {
                are_nearly_same(title, section.heading)
            }
            _ => false,
        }
    }

    pub(super) fn title(self) -> String {
        match self {
            Self::Answer { title, .. } if self.is_rule() => format!("Rule: {title}"),
            Self::Answer { title, .. } => title.to_owned(),
            Self::Section { section, .. } => {
                format!("{} (manual: {})", section.heading, section.page)
            }
        }
    }
}
