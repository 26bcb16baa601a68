//! Ranks texts by how well they answer a question. It knows nothing of the window.
//!
//! A text has *phrasings*, which are ways to ask for it, and a body. Its score sums the closeness of its nearest
//! phrasing to the question, and the question's words and word pairs that occur in it, with a bonus for the title. Rare
//! words have more weight. No word is required, so an extra word in the question never hides an answer. But a text that
//! lacks the rare words of a question has a low [coverage](Match::coverage).

use super::words::{canonical, is_vague, is_weak, stems, synonym_stems};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// The weight of a word such as `why`, relative to other words that are equally rare.
const WEAK_WORD_FACTOR: f32 = 0.4;
/// The relative weight of an everyday word such as `make`.
const VAGUE_WORD_FACTOR: f32 = 0.65;
/// Boosts words that name a topic. If one text repeats a word (`heartbeat`), the word is likely a topic, unlike an
/// equally rare word that is never repeated (`contain`). The weight is multiplied by
/// `min(repetitions, TOPIC_MENTIONS_MAX)` raised to this power.
const TOPIC_EXPONENT: f32 = 0.25;
const TOPIC_MENTIONS_MAX: f32 = 6.0;
/// The extra weight of a word in a text's first phrasing, which is its title.
const TITLE_FACTOR: f32 = 0.25;
/// The penalty for a word of the question that occurs in no text.
const UNKNOWN_WORD_WEIGHT: f32 = 1.5;
/// The weight of a mention in the body, relative to one in a phrasing.
const BODY_FACTOR: f32 = 0.35;
/// The weight of neighbouring words, relative to the main parts of a score.
const PAIRS_FACTOR: f32 = 0.3;
/// The weight of a phrasing that contains `not`, if the question does not contain it.
const OPPOSITE_FACTOR: f32 = 0.7;
/// The number of mentions at which a word gets half of its full score.
const MENTIONS_FOR_HALF: f32 = 0.6;
/// The minimum length of a word that is completed, and of one whose spelling is corrected.
const COMPLETED_LEN_MIN: usize = 3;
const CORRECTED_LEN_MIN: usize = 5;
/// From this length on, a word may have two mistakes.
const LONG_WORD_LEN: usize = 9;
/// An unknown word with one of these suffixes stands for its root, as `replacement` does for `replace`.
const SUFFIXES: [&str; 7] = ["abl", "al", "ation", "er", "ion", "ly", "ment"];
const ROOT_LEN_MIN: usize = 4;
/// The lengths at which an unknown stem is tried as a compound of two words.
const COMPOUND_LENS: RangeInclusive<usize> = 7..=20;

/// A word's position in [`Index::weights`].
type Word = usize;

#[derive(Default)]
pub(super) struct Index {
    words: BTreeMap<String, Word>,
    weights: Vec<f32>,
    /// The stems before synonyms are replaced, to which a typed word can be corrected.
    spellings: BTreeSet<String>,
    texts: Vec<Text>,
    /// For each word, the texts that have it, and how often.
    mentions: Vec<BTreeMap<usize, f32>>,
    /// The word `not`.
    negation: Option<Word>,
}

struct Text {
    phrasings: Vec<Vec<Word>>,
}

/// How well a text answers a question.
#[derive(Clone, Copy, Default)]
pub(super) struct Match {
    /// 0 means that the text has nothing to do with the question, and 2 is a very good match.
    pub(super) score: f32,
    /// The share of the question's subject that the text mentions, from 0 to 1. Rare words count far more.
    pub(super) coverage: f32,
    /// How close its nearest phrasing is to the question, from 0 to 1.
    pub(super) closeness: f32,
    /// Whether the text's phrasings contain every subject word of the question, and `not` if the question has it. The
    /// body does not count, because it may mention a word by chance.
    pub(super) names_subject: bool,
}

/// The words of a question that the index knows.
struct Question {
    in_order: Vec<Word>,
    distinct: BTreeSet<Word>,
    /// The weight of all its words, known or not.
    weight: f32,
    /// The words that name the question's subject. A text must contain one to match. Weak words, such as `why` or
    /// `raft`, count only if the question has no other subject.
    subjects: BTreeSet<Word>,
    unknown_count: usize,
}

impl Index {
    /// Indexes texts, each given as its phrasings and the parts of its body.
    pub(super) fn of(texts: Vec<(Vec<&str>, Vec<&str>)>) -> Self {
        let mut index = Self { spellings: synonym_stems().cloned().collect(), ..Self::default() };
        for (phrasings, body) in texts {
            let phrasings = phrasings.iter().map(|words| index.add_words(words, 1.0)).collect();
            for part in body {
                index.add_words(part, BODY_FACTOR);
            }
            index.texts.push(Text { phrasings });
        }
        index.negation = index.words.get("not").copied();
        index.weights = vec![0.0; index.words.len()];
        for (spelling, &word) in &index.words {
            let mentions = &index.mentions[word];
            let share = if is_weak(spelling) {
                WEAK_WORD_FACTOR
            } else if is_vague(spelling) {
                VAGUE_WORD_FACTOR
            } else {
                mentions
                    .values()
                    .copied()
                    .fold(1.0, f32::max)
                    .min(TOPIC_MENTIONS_MAX)
                    .powf(TOPIC_EXPONENT)
            };
            index.weights[word] = share * index.rarity(mentions.len());
        }
        index
    }

    /// The weight of a word that this many texts have.
    fn rarity(&self, text_count: usize) -> f32 {
        (1.0 + float(self.texts.len()) / float(text_count)).ln()
    }

    /// Adds a part of the next text. Each of its words counts as `share` of a mention.
    fn add_words(&mut self, part: &str, share: f32) -> Vec<Word> {
        let stems = stems(part);
        let mut words = Vec::new();
        for spelling in canonical(&stems) {
            let new_word = self.words.len();
            let word = *self.words.entry(spelling.to_owned()).or_insert(new_word);
            self.mentions.resize_with(self.words.len(), BTreeMap::new);
            *self.mentions[word].entry(self.texts.len()).or_default() += share;
            words.push(word);
        }
        self.spellings.extend(stems);
        words
    }

    /// How well each text answers a question, in the order of the texts.
    pub(super) fn matches(&self, question: &str) -> Vec<Match> {
        let question = self.parse_question(question);
        let mut matches = vec![Match::default(); self.texts.len()];
        let known: f32 = question.subjects.iter().map(|&word| self.weights[word].powi(2)).sum();
        // An unknown word may well be the topic.
        let unknown_weight = self.rarity(1) * TOPIC_MENTIONS_MAX.powf(TOPIC_EXPONENT);
        let whole_subject = known + float(question.unknown_count) * unknown_weight.powi(2);
        for &word in &question.distinct {
            let weight = self.weights[word];
            let share = if question.subjects.contains(&word) {
                weight.powi(2) / whole_subject
            } else {
                0.0
            };
            for (&text, &mentions) in &self.mentions[word] {
                // Each further mention adds less.
                matches[text].score +=
                    weight * mentions / (mentions + MENTIONS_FOR_HALF) / question.weight;
                matches[text].coverage += share;
            }
        }
        for (text, found) in self.texts.iter().zip(&mut matches) {
            if found.coverage > 0.0 {
                let phrasings = text.phrasings.iter();
                found.closeness =
                    phrasings.map(|it| self.closeness(it, &question)).fold(0.0, f32::max);
                found.names_subject = self.names_subject(text, &question);
                found.score += found.closeness + self.score_title_and_pairs(text, &question);
            }
            found.score *= found.coverage.sqrt();
        }
        matches
    }

    /// Whether `word` is missing from the index, even after completing it, correcting its spelling or splitting it.
    pub(super) fn lacks(&self, word: &str) -> bool {
        let may_be_unfinished = true;
        stems(word).iter().any(|stem| {
            !self.spellings.contains(stem)
                && self.respell(stem, may_be_unfinished).is_none()
                && self.split_compound(stem).is_none()
        })
    }

    fn parse_question(&self, question: &str) -> Question {
        let typed = stems(question);
        let mut stems = Vec::new();
        for (position, stem) in typed.iter().enumerate() {
            match self.respell(stem, position + 1 == typed.len()) {
                Some(spelling) => stems.push(spelling.clone()),
                None => {
                    stems.extend(self.split_compound(stem).unwrap_or_else(|| vec![stem.clone()]));
                }
            }
        }
        let spellings = canonical(&stems);
        let known = |spelling: &&str| self.words.get(*spelling).copied();
        let in_order: Vec<_> = spellings.iter().filter_map(known).collect();
        let distinct: BTreeSet<_> = in_order.iter().copied().collect();
        let unknown_count = spellings.len() - in_order.len();
        let weight = self.weight(&distinct) + float(unknown_count) * UNKNOWN_WORD_WEIGHT;
        let mut subjects: BTreeSet<_> =
            spellings.iter().filter(|spelling| !is_weak(spelling)).filter_map(known).collect();
        if subjects.is_empty() && (unknown_count == 0 || spellings.contains(&"raft")) {
            subjects.clone_from(&distinct);
        }
        Question { in_order, distinct, weight, subjects, unknown_count }
    }

    /// Returns the known stem that the user probably meant. The last word of a question may be unfinished.
    fn respell(&self, stem: &str, may_be_unfinished: bool) -> Option<&String> {
        if self.spellings.contains(stem) {
            return None;
        }
        let first = stem.chars().next().filter(char::is_ascii_alphabetic)?;
        let from_first = self.spellings.range(first.to_string()..);
        let candidates = from_first.take_while(|spelling| spelling.starts_with(first));
        if may_be_unfinished && stem.len() >= COMPLETED_LEN_MIN {
            let completions = candidates.clone().filter(|spelling| spelling.starts_with(stem));
            if let Some(shortest) = completions.min_by_key(|spelling| spelling.len()) {
                return Some(shortest);
            }
        }
        if stem.len() < CORRECTED_LEN_MIN {
            return None;
        }
        let roots = SUFFIXES.iter().filter_map(|suffix| stem.strip_suffix(suffix));
        let mut roots = roots.filter(|root| root.len() >= ROOT_LEN_MIN).flat_map(stems);
        if let Some(root) = roots.find_map(|root| self.spellings.get(&root)) {
            return Some(root);
        }
        let mistakes_max = if stem.len() < LONG_WORD_LEN { 1 } else { 2 };
        let (mistakes, nearest) = candidates
            .filter(|spelling| spelling.len() > CORRECTED_LEN_MIN)
            .filter(|spelling| spelling.len().abs_diff(stem.len()) <= mistakes_max)
            .map(|spelling| (strsim::osa_distance(spelling, stem), spelling))
            .min()?;
        if mistakes <= mistakes_max { Some(nearest) } else { None }
    }

    /// The known stems of two words that were typed as one, as in `keybinding`.
    fn split_compound(&self, stem: &str) -> Option<Vec<String>> {
        if self.spellings.contains(stem) || !COMPOUND_LENS.contains(&stem.len()) {
            return None;
        }
        (COMPLETED_LEN_MIN..=stem.len() - COMPLETED_LEN_MIN).find_map(|middle| {
            let (first, second) = stem.split_at_checked(middle)?;
            let parts = [stems(first), vec![second.to_owned()]].concat();
            parts.iter().all(|part| self.spellings.contains(part)).then_some(parts)
        })
    }

    fn weight<'w>(&self, words: impl IntoIterator<Item = &'w Word>) -> f32 {
        words.into_iter().map(|&word| self.weights[word]).sum()
    }

    fn names_subject(&self, text: &Text, question: &Question) -> bool {
        let negation = self.negation.iter().filter(|word| question.distinct.contains(word));
        let mut words = question.subjects.iter().chain(negation);
        words.all(|word| text.phrasings.iter().any(|phrasing| phrasing.contains(word)))
    }

    fn score_title_and_pairs(&self, text: &Text, question: &Question) -> f32 {
        let mut in_pairs = 0.0;
        for pair in question.in_order.windows(2) {
            if text.phrasings.iter().any(|phrasing| phrasing.windows(2).any(|own| own == pair)) {
                in_pairs += self.weight(pair) / 2.0;
            }
        }
        let in_title =
            self.weight(question.subjects.iter().filter(|word| text.phrasings[0].contains(word)));
        (TITLE_FACTOR * in_title + PAIRS_FACTOR * in_pairs) / question.weight
    }

    /// From 0 if a phrasing shares no word with the question, to 1 if they have the same words.
    fn closeness(&self, phrasing: &[Word], question: &Question) -> f32 {
        let shared = self.weight(question.distinct.iter().filter(|word| phrasing.contains(word)));
        if shared == 0.0 {
            return 0.0;
        }
        let closeness = shared / (self.weight(phrasing) * question.weight).sqrt();
        let is_negation = |word: &Word| Some(*word) == self.negation;
        let is_opposite =
            phrasing.iter().any(is_negation) && !question.distinct.iter().any(is_negation);
        if is_opposite { closeness * OPPOSITE_FACTOR } else { closeness }
    }
}

fn float(count: usize) -> f32 {
    u16::try_from(count).unwrap_or(u16::MAX).into()
}
