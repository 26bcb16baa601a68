//! Ranks the answers and the manual's sections for a search, and decides whether the best is certain enough to show in full.

use super::answers::{ANSWERS, Answer, definition, section_phrasings};
use super::index::{Index, Match};
use super::intent::{
    Intent, RequestedAction, asks_what_breaks, is_hypothetical, without_examples, word_to_define,
};
use super::paper_terms::{Fit, TermSearch};
use super::sections::{SECTIONS, Section};
use super::words::{are_nearly_same, keywords};
use crate::session::{ShippedPlay, shipped_play};
use crate::tui::parsers::is_one_of;
use std::cell::RefCell;
use std::sync::LazyLock;

/// The most results of one search.
const RESULTS_MAX: usize = 5;
/// If the best answer is certain, other results are listed only if they reach this fraction of its score.
const SHARE_OF_CERTAIN_MIN: f32 = 0.3;
/// The weight of a term's one-line definition, relative to a full answer.
const TERM_FACTOR: f32 = 0.7;
/// The weight of a rule. It is low, because a rule has the same words as the answer that explains its topic.
const RULE_FACTOR: f32 = 0.6;
/// What a "what if" question adds to that weight, if it has exactly the words of one of the rule's phrasings. A looser
/// match adds less, because it may be about a fault that Raft handles.
const BROKEN_RULE_BONUS: f32 = 0.7;
/// If a search asks what breaks, a rule comes first unless another result scores this many times as much.
const LEAD_OVER_BROKEN_RULE: f32 = 1.3;
/// The fraction of the best score that a rule needs to move up to second place.
const RULE_SHARE_MIN: f32 = 0.2;
/// The weight of a passage, relative to a heading. The manual has so many that some match by chance.
const PASSAGE_FACTOR: f32 = 0.8;
const PASSAGE_COVERAGE_MIN: f32 = 0.6;
/// The weight of a reference section of the manual, relative to one that explains a task.
const REFERENCE_FACTOR: f32 = 0.85;
/// The weight of a text that does not match the intent of the search.
const OTHER_INTENT_FACTOR: f32 = 0.65;
/// The weight of instructions for the very action that follows "how do I". The theory often has more of a question's
/// other words. Lowering its score would be wrong, because it is the right answer to "how to avoid split brain".
const INSTRUCTIONS_FACTOR: f32 = 1.6;
/// The score of a term whose exact name was typed.
const EXACT_TERM_SCORE: f32 = 1.45;
/// The thresholds that an answer must reach to count as certain.
const CERTAIN: Match = Match { score: 1.45, coverage: 0.9, closeness: 0.7, names_subject: true };
/// A certain answer must also score this many times as much as the next answer.
const CERTAIN_LEAD: f32 = 1.15;
/// The closeness of a phrasing that has exactly the words of the search. If only one answer has such a phrasing,
/// `CERTAIN_LEAD` does not apply to it.
const SAME_WORDS: f32 = 0.999;
/// The number of answers from the top of the file that are offered if nothing matches.
const BASIC_ANSWER_COUNT: usize = 3;

/// The manual's page for contributors. It is searched only for a heading of its own, or with one of these words.
const CONTRIBUTORS_PAGE: &str = "inside";
const CONTRIBUTORS_WORDS: &str = "architecture bench benchmark benchmarks cargo ci code codebase contribute \
    contributing contributor crate golden layer layers module modules repository rust source src tests tla tla+";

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
    /// The search is the name of this term or rule.
    is_exact_term: bool,
    /// The number of search words that match literally, or 0 unless the search equals a title or a phrasing, or names
    /// an `--option` or a rule. Candidates are sorted by this first, and then by score.
    literal_words: usize,
}

/// The search index. It holds the answers, and then each section's heading followed by its passages.
static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let mut texts: Vec<_> = ANSWERS
        .iter()
        .map(|answer| (answer.phrasings.clone(), vec![answer.searched_text()]))
        .collect();
    for section in SECTIONS.iter() {
        let phrasings = section_phrasings(section);
        // Index no body for reference sections: they are so long that they would match nearly every question.
        let body = section.passages.iter().filter(|it| !phrasings.is_empty() && !it.is_example);
        let body = body.map(|passage| passage.text.as_str()).collect();
        texts.push(([&[section.heading], phrasings].concat(), body));
        for passage in &section.passages {
            // Index each sentence as a phrasing, so that words score higher when they occur in the same sentence.
            let sentences = std::iter::once(section.heading).chain(passage.text.split(". "));
            texts.push((sentences.filter(|_| !passage.is_example).collect(), Vec::new()));
        }
    }
    Index::of(texts)
});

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
            (search.to_owned(), in_browser, split_by_certainty(search, &rank(search, in_browser)))
        });
        results.clone()
    })
}

/// Everything that matches, the best first.
fn rank(search: &str, in_browser: bool) -> Vec<Candidate> {
    let intent = Intent::of(search);
    let matches = match intent {
        Intent::UseProgram => INDEX.matches(&without_examples(search)),
        _ => INDEX.matches(search),
    };
    let (answer_matches, section_matches) = matches.split_at(ANSWERS.len());
    let mut candidates = rate_answers(search, intent, answer_matches, in_browser);
    if !in_browser {
        candidates.extend(rate_sections(search, intent, section_matches));
    }
    candidates.retain(|candidate| candidate.relevance.score > 0.0);
    candidates.sort_by(|a, b| {
        b.literal_words.cmp(&a.literal_words).then(b.relevance.score.total_cmp(&a.relevance.score))
    });
    if is_hypothetical(search) {
        place_best_rule(search, &mut candidates);
    }
    if !in_browser {
        place_definition(search, &mut candidates);
    }
    candidates
}

/// Puts the glossary's row first if the search asks what its word means. A certain answer stays first only if it uses
/// that word: the answer on log entries matches `record` only as a synonym.
fn place_definition(search: &str, ranked: &mut Vec<Candidate>) {
    let Some(word) = word_to_define(search) else { return };
    let Some(answer) = definition(word) else { return };
    if is_first_certain(search, ranked)
        && let Topic::Answer { answer: best, .. } = ranked[0].topic
        && best.phrasings.iter().any(|phrasing| phrasing.contains(word))
    {
        return;
    }
    let candidate = Candidate {
        topic: Topic::Answer { answer, title: answer.phrasings[0] },
        relevance: Match { score: EXACT_TERM_SCORE, ..Match::default() },
        is_exact_term: true,
        literal_words: 1,
    };
    ranked.insert(0, candidate);
}

/// Puts the best rule directly after the answer that explains its topic. A rule that ranks higher stays first, unless that
/// answer is certain, or has all of the question's words and nearly the rule's score.
///
/// Only a rule's answer says what breaks. If the search asks that, a rule with its words and nearly the best score comes
/// first.
fn place_best_rule(search: &str, ranked: &mut [Candidate]) {
    let Some(other) = ranked.iter().position(|it| !it.topic.is_rule()) else { return };
    let asks_what_breaks = asks_what_breaks(search);
    if asks_what_breaks
        && let Some(rule) = ranked.iter().position(|it| it.topic.is_rule())
        && ranked[rule].relevance.coverage >= CERTAIN.coverage
        && ranked[rule].relevance.score * LEAD_OVER_BROKEN_RULE >= ranked[0].relevance.score
    {
        ranked[..=rule].rotate_right(1);
        return;
    }
    let is_nearly_as_good = !asks_what_breaks
        && ranked[other].is_full_answer()
        && ranked[other].relevance.names_subject
        && ranked[other].relevance.score * CERTAIN_LEAD > ranked[0].relevance.score;
    if ranked[0].literal_words == 0
        && (is_nearly_as_good || is_first_certain(search, &ranked[other..]))
    {
        ranked[..=other].rotate_right(1);
    }
    if let Some(rule @ 2..) = ranked.iter().position(|it| it.topic.is_rule())
        && ranked[rule].relevance.score >= ranked[0].relevance.score * RULE_SHARE_MIN
    {
        ranked[1..=rule].rotate_right(1);
    }
}

/// Splits ranked candidates into those to show in full and those to offer by title.
fn split_by_certainty(search: &str, ranked: &[Candidate]) -> Results {
    let mut results = Results::default();
    let is_best_certain = is_first_certain(search, ranked);
    for (position, candidate) in ranked.iter().enumerate() {
        if candidate.is_exact_term || (position == 0 && is_best_certain) {
            results.certain.push(candidate.topic);
        } else if results.choices.len() < RESULTS_MAX
            && (!is_best_certain
                || candidate.relevance.score >= ranked[0].relevance.score * SHARE_OF_CERTAIN_MIN)
            && !results.choices.iter().any(|better| candidate.topic.duplicates(*better))
        {
            results.choices.push(candidate.topic);
        }
    }
    results.choices.truncate(RESULTS_MAX.saturating_sub(results.certain.len()));
    results
}

fn is_first_certain(search: &str, ranked: &[Candidate]) -> bool {
    let Some((best, others)) = ranked.split_first() else { return false };
    // Only another full answer counts as a rival. A section, term or rule with a close score usually says the same.
    let rival = others.iter().find(|other| other.is_full_answer());
    let has_same_words = |candidate: &Candidate| candidate.relevance.closeness >= SAME_WORDS;
    let has_lead = rival.is_none_or(|rival| {
        best.relevance.score >= rival.relevance.score * CERTAIN_LEAD
            || (has_same_words(best) && !has_same_words(rival))
    });
    let is_good = best.relevance.score >= CERTAIN.score
        && best.relevance.coverage >= CERTAIN.coverage
        && best.relevance.closeness >= CERTAIN.closeness
        && best.relevance.names_subject;
    // A guess would show only one row of the table.
    let is_named_table = match best.topic {
        Topic::Section { section, .. } => {
            section.is_table() && count_title_words(search, section.heading) > 0
        }
        Topic::Answer { .. } => false,
    };
    best.literal_words > 0 || is_named_table || (best.is_full_answer() && is_good && has_lead)
}

fn rate_answers(
    search: &str,
    intent: Intent,
    matches: &[Match],
    in_browser: bool,
) -> Vec<Candidate> {
    let term_search = TermSearch::new(search);
    let rule_bonus = if is_hypothetical(search) { BROKEN_RULE_BONUS } else { 0.0 };
    let action = RequestedAction::of(search);
    let mut candidates = Vec::new();
    for (answer, &relevance) in ANSWERS.iter().zip(matches) {
        let text = answer.text(in_browser);
        if text.is_empty() {
            continue;
        }
        let mut title = answer.phrasings[0];
        let mut score = relevance.score * intent_factor(intent, answer.suited_intent);
        if action.is_some_and(|action| answer.has_instructions_for(action)) {
            score *= INSTRUCTIONS_FACTOR;
        }
        let mut literal_words = count_option_words(search, text);
        let mut is_exact_term = false;
        if literal_words > 0 {
            // Give all such matches the same score, so that file order decides: the window's options come before those
            // of subcommands.
            score = EXACT_TERM_SCORE;
        } else if let Some(term) = answer.term {
            score *= TERM_FACTOR;
            if let Some(term_match) = term_search.best_match(term) {
                title = term_match.name;
                is_exact_term = term_match.fit == Fit::Exact;
            }
        } else if let Some(rule) = answer.rule {
            score *= RULE_FACTOR + rule_bonus * relevance.closeness;
            is_exact_term = search.split([' ', '-']).eq(rule.word.split('-'));
            literal_words =
                usize::from(intent != Intent::UseProgram && names_rule(search, rule.word));
        } else {
            // The index reduces a phrase such as `what if` to a common word, so compare whole phrases too. A single
            // word says too little to be certain.
            let phrases = answer.phrasings.iter().filter(|it| **it == title || it.contains(' '));
            literal_words = phrases.map(|it| count_title_words(search, it)).max().unwrap_or(0);
        }
        if is_exact_term {
            score = score.max(EXACT_TERM_SCORE);
        }
        let topic = Topic::Answer { answer, title };
        candidates.push(Candidate {
            topic,
            relevance: Match { score, ..relevance },
            is_exact_term,
            literal_words,
        });
    }
    candidates
}

fn rate_sections(search: &str, intent: Intent, matches: &[Match]) -> Vec<Candidate> {
    let is_about_code = search.split([' ', '?']).any(|word| is_one_of(word, CONTRIBUTORS_WORDS));
    let action = RequestedAction::of(search);
    let mut matches = matches.iter().copied();
    let mut candidates = Vec::new();
    for section in SECTIONS.iter() {
        let mut relevance = matches.next().unwrap_or_default();
        let mut passage = 0;
        for (position, passage_match) in matches.by_ref().take(section.passages.len()).enumerate() {
            let score = passage_match.score * PASSAGE_FACTOR;
            if score > relevance.score && passage_match.coverage >= PASSAGE_COVERAGE_MIN {
                relevance = Match { score, ..passage_match };
                passage = position;
            }
        }
        let is_named = count_title_words(search, section.heading) > 0;
        if section.page == CONTRIBUTORS_PAGE && !is_about_code && !is_named {
            continue;
        }
        relevance.score *= intent_factor(intent, Intent::UseProgram);
        let mut phrasings = std::iter::once(&section.heading).chain(section_phrasings(section));
        if action.is_some_and(|action| phrasings.any(|phrasing| action.is_asked_by(phrasing))) {
            relevance.score *= INSTRUCTIONS_FACTOR;
        }
        let mut literal_words = 0;
        if section_phrasings(section).is_empty() {
            relevance.score *= REFERENCE_FACTOR;
        } else {
            literal_words = count_title_words(search, section.heading);
        }
        let topic = Topic::Section { section, passage };
        candidates.push(Candidate { topic, relevance, is_exact_term: false, literal_words });
    }
    candidates
}

fn intent_factor(asked: Intent, served: Intent) -> f32 {
    let may_fit = asked == served || asked == Intent::Unclear || served == Intent::Unclear;
    if may_fit { 1.0 } else { OTHER_INTENT_FACTOR }
}

/// Returns the number of words in `search` if it equals `title`, or else 0.
fn count_title_words(search: &str, title: &str) -> usize {
    let is_title = search.trim_end_matches('?').eq_ignore_ascii_case(title.trim_end_matches('?'));
    if is_title { search.split(' ').count() } else { 0 }
}

/// Whether a search has the name of a rule or of its play. A name without a hyphen is an ordinary word, and does not count.
fn names_rule(search: &str, name: &str) -> bool {
    let mut words = search.split(|it: char| !it.is_alphanumeric() && !matches!(it, '-' | '/'));
    words.any(|word| word.contains(['-', '/']) && word.trim_start_matches("rules/") == name)
}

/// Counts the words of `search` that appear between backticks in `text`. Returns 0 unless one of them is an `--option`.
fn count_option_words(search: &str, text: &str) -> usize {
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
    fn is_full_answer(&self) -> bool {
        matches!(self.topic, Topic::Answer { answer, .. } if answer.term.is_none() && answer.rule.is_none())
    }
}

impl Topic {
    pub(super) fn is_rule(self) -> bool {
        matches!(self, Self::Answer { answer, .. } if answer.rule.is_some())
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
