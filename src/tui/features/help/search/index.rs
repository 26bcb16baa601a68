//! Ranks texts by how well they answer a question. It knows nothing of the window.
//!
//! A text has *phrasings*, which are ways to ask for it, and a body. Its score is BM25, plus the overlap of the question
//! with its closest phrasing. No word is required, so an extra word in the question never hides an answer.

use super::words::{canonical, is_weak, stems, synonym_stems};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// A word in a phrasing counts as this many mentions.
const PHRASING_MENTIONS: f32 = 3.0;
/// BM25's k1: in a text of average length, a word with this many mentions gets half of its weight.
const SATURATION: f32 = 1.2;
/// BM25's b: how much a text's length reduces its score, from 0 to 1.
const LENGTH_PENALTY: f32 = 0.4;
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

/// A word's position in [`Index::mentions`].
type Word = usize;

#[derive(Default)]
pub(super) struct Index {
    words: BTreeMap<String, Word>,
    /// The stems before synonyms are replaced, to which a typed word can be corrected.
    spellings: BTreeSet<String>,
    texts: Vec<Text>,
    /// For each word, the texts that have it, and how often.
    mentions: Vec<BTreeMap<usize, f32>>,
    /// For each word, its inverse document frequency.
    weights: Vec<f32>,
}

struct Text {
    phrasings: Vec<BTreeSet<Word>>,
    /// Its number of mentions, relative to the average.
    length: f32,
}

/// How well a text answers a question.
#[derive(Clone, Copy, Default)]
pub(super) struct Match {
    /// From 0 if the text has nothing to do with the question, to nearly 2.
    pub(super) score: f32,
    /// From 0 if no phrasing shares a word with the question, to 1 if one has the same words.
    pub(super) overlap: f32,
    /// Whether its phrasings have all of the question's words, apart from those such as `why`. `not` counts.
    pub(super) has_all_words: bool,
}

impl Index {
    /// Indexes texts, each given as its phrasings and the parts of its body.
    pub(super) fn of(texts: Vec<(Vec<String>, Vec<&str>)>) -> Self {
        let mut index = Self { spellings: synonym_stems().cloned().collect(), ..Self::default() };
        for (phrasings, body) in texts {
            let phrasings =
                phrasings.iter().map(|it| index.add_words(it, PHRASING_MENTIONS)).collect();
            for part in body {
                index.add_words(part, 1.0);
            }
            index.texts.push(Text { phrasings, length: 0.0 });
        }
        let average = index.mentions.iter().flat_map(BTreeMap::values).sum::<f32>()
            / float(index.texts.len());
        for (&text, count) in index.mentions.iter().flatten() {
            index.texts[text].length += count / average;
        }
        index.weights = index.mentions.iter().map(|texts| index.rarity(texts.len())).collect();
        index
    }

    /// The weight of a word that this many texts have.
    fn rarity(&self, text_count: usize) -> f32 {
        (1.0 + float(self.texts.len()) / float(text_count)).ln()
    }

    /// Adds a part of the next text. Each of its words counts as `count` mentions.
    fn add_words(&mut self, part: &str, count: f32) -> BTreeSet<Word> {
        let stems = stems(part);
        let mut words = BTreeSet::new();
        for spelling in canonical(&stems) {
            let new_word = self.words.len();
            let word = *self.words.entry(spelling.to_owned()).or_insert(new_word);
            self.mentions.resize_with(self.words.len(), BTreeMap::new);
            *self.mentions[word].entry(self.texts.len()).or_default() += count;
            words.insert(word);
        }
        self.spellings.extend(stems);
        words
    }

    /// How well each text answers a question, in the order of the texts.
    pub(super) fn matches(&self, question: &str) -> Vec<Match> {
        let corrected = self.corrected(question);
        let spellings = BTreeSet::from_iter(canonical(&corrected));
        let known: Vec<_> =
            spellings.iter().filter_map(|it| Some((*it, *self.words.get(*it)?))).collect();
        let words: BTreeSet<_> = known.iter().map(|(_, word)| *word).collect();
        let total = self.weight(&words) + float(spellings.len() - known.len()) * self.rarity(1);
        // A word such as `why` makes a text match only if the question has no other.
        let has_subject = !spellings.iter().all(|spelling| is_weak(spelling));
        let mut matches = vec![Match::default(); self.texts.len()];
        let mut candidates = BTreeSet::<usize>::new();
        for (_, word) in known.iter().filter(|(spelling, _)| !(has_subject && is_weak(spelling))) {
            candidates.extend(self.mentions[*word].keys());
        }
        for position in candidates {
            let text = &self.texts[position];
            let half = SATURATION * (1.0 - LENGTH_PENALTY + LENGTH_PENALTY * text.length);
            let bm25 = words.iter().filter_map(|&word| {
                let count = self.mentions[word].get(&position)?;
                Some(self.weights[word] * count / (count + half))
            });
            let overlaps = text.phrasings.iter().map(|phrasing| {
                self.weight(phrasing.intersection(&words)) / (self.weight(phrasing) * total).sqrt()
            });
            // `max` skips the NaN of a phrasing without words.
            let overlap = overlaps.fold(0.0, f32::max);
            let has_all_words =
                spellings.iter().filter(|it| **it == "not" || !is_weak(it)).all(|spelling| {
                    self.words
                        .get(*spelling)
                        .is_some_and(|word| text.phrasings.iter().any(|it| it.contains(word)))
                });
            matches[position] =
                Match { score: bm25.sum::<f32>() / total + overlap, overlap, has_all_words };
        }
        matches
    }

    /// Whether `word` is missing from the index, even after completing it, correcting its spelling or splitting it.
    pub(super) fn lacks(&self, word: &str) -> bool {
        self.corrected(word).iter().any(|stem| !self.spellings.contains(stem))
    }

    /// The stems of a question, as the user probably meant them.
    fn corrected(&self, question: &str) -> Vec<String> {
        let typed = stems(question);
        let correct =
            |(number, stem): (usize, &String)| match self.respell(stem, number == typed.len()) {
                Some(spelling) => vec![spelling.clone()],
                None => self.split_compound(stem).unwrap_or_else(|| vec![stem.clone()]),
            };
        (1..).zip(&typed).flat_map(correct).collect()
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
}

fn float(count: usize) -> f32 {
    u16::try_from(count).unwrap_or(u16::MAX).into()
}
