//! Reduces a text to the words that a search compares: `The nodes were dying` becomes `server crash`.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The minimum length of a word after its ending is removed.
const STEM_LEN_MIN: usize = 3;

/// Stemmed words, and those that replace them.
struct Synonym {
    phrase: Vec<String>,
    replacement: Vec<String>,
}

/// The rows of `assets/synonyms.txt` under their first word, the longest phrase first.
static SYNONYMS: LazyLock<BTreeMap<String, Vec<Synonym>>> = LazyLock::new(|| {
    let mut synonyms = BTreeMap::<String, Vec<Synonym>>::new();
    let lines = include_str!("../../../../../assets/synonyms.txt").lines();
    let rows = lines.filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(':'));
    for (replacement, phrases) in rows {
        for phrase in phrases.split(',').map(stems) {
            let Some(first) = phrase.first() else { continue };
            let row = synonyms.entry(first.clone()).or_default();
            row.push(Synonym { phrase, replacement: stems(replacement) });
            row.sort_by_key(|synonym| std::cmp::Reverse(synonym.phrase.len()));
        }
    }
    synonyms
});

/// The words of a text, in lower case and without their endings. A section number such as `5.4.2` is one word, and so
/// is a sign such as `★` that stands alone.
pub(super) fn stems(text: &str) -> Vec<String> {
    let text = text.to_lowercase().replace('’', "'").replace("n't", " not");
    let mut stems = Vec::new();
    for piece in text.split_whitespace() {
        if piece.chars().all(|character| !character.is_ascii() && !character.is_alphanumeric()) {
            stems.push(piece.to_owned());
        }
        for word in piece.split(|character: char| !character.is_alphanumeric() && character != '.')
        {
            let word = word.trim_matches('.');
            if word.starts_with(|first: char| first.is_ascii_digit()) {
                stems.push(word.to_owned());
            } else {
                stems.extend(word.split('.').filter(|part| !part.is_empty()).map(stem));
            }
        }
    }
    stems
}

/// Gives the American and the British spelling of a word the same form, which is the one that the help mostly uses.
pub(super) fn usual_spelling(word: &str) -> Cow<'_, str> {
    const BEGINNINGS: [(&str, &str); 8] = [
        ("analyz", "analys"),
        ("behavior", "behaviour"),
        ("center", "centre"),
        ("color", "colour"),
        ("favor", "favour"),
        ("gray", "grey"),
        ("licens", "licenc"),
        ("neighbor", "neighbour"),
    ];
    const AFTER_IZ: [&str; 7] = ["e", "es", "ed", "ing", "ation", "able", "ability"];
    for (other, usual) in BEGINNINGS {
        if let Some(rest) = word.strip_prefix(other) {
            return format!("{usual}{rest}").into();
        }
    }
    match word.rsplit_once("is") {
        Some((root, ending)) if AFTER_IZ.contains(&ending) => format!("{root}iz{ending}").into(),
        _ => word.into(),
    }
}

/// Removes the regular endings of English, so that `vote`, `votes`, `voted` and `voting` are all `vot`.
fn stem(word: &str) -> String {
    // `windows`, the operating system, must not match the word `window`.
    if word == "windows" {
        return word.to_owned();
    }
    let word = &*usual_spelling(word);
    let strip = |word: &'_ str, ending: &str| {
        word.strip_suffix(ending).filter(|rest| rest.len() >= STEM_LEN_MIN).map(str::to_owned)
    };
    if let Some(rest) = strip(word, "ies").or_else(|| strip(word, "ied")) {
        return rest + "y";
    }
    let singular = match strip(word, "s") {
        Some(rest) if !rest.ends_with(['s', 'u']) => rest,
        _ => word.to_owned(),
    };
    if let Some(mut rest) = strip(&singular, "ing").or_else(|| strip(&singular, "ed")) {
        // `committed` doubles a letter, but `added`, `called` and `missed` do not.
        let is_doubled = ["gg", "nn", "pp", "rr", "tt"].iter().any(|pair| rest.ends_with(pair));
        // `cancelled` and `labelled` do so only in British spelling.
        if is_doubled || (rest.ends_with("ell") && rest.len() > "spell".len()) {
            rest.pop();
        }
        return rest;
    }
    // Without their last letter, these would be other words.
    if ["note", "paste", "quite", "theme"].contains(&singular.as_str()) {
        return singular;
    }
    strip(&singular, "e").unwrap_or(singular)
}

/// Replaces synonyms by the help's own words, and removes filler words.
pub(super) fn canonical(mut stems: &[String]) -> Vec<&str> {
    let mut words = Vec::new();
    while let Some(first) = stems.first() {
        let mut synonyms = SYNONYMS.get(first).into_iter().flatten();
        if let Some(synonym) = synonyms.find(|synonym| stems.starts_with(&synonym.phrase)) {
            words.extend(synonym.replacement.iter().map(String::as_str));
            stems = &stems[synonym.phrase.len()..];
        } else {
            words.push(first);
            stems = &stems[1..];
        }
    }
    words
}

/// Every stem that the synonyms mention.
pub(super) fn synonym_stems() -> impl Iterator<Item = &'static String> {
    SYNONYMS.values().flatten().flat_map(|synonym| &synonym.phrase)
}

/// Whether a canonical word, such as `why` or `can`, says nothing about a question's subject.
pub(super) fn is_weak(word: &str) -> bool {
    const WEAK: [&str; 17] = [
        "what", "why", "how", "when", "who", "wher", "can", "happen", "harm", "not", "my", "howto",
        "need", "raft", "work", "use", "support",
    ];
    WEAK.contains(&word)
}

/// Whether two titles share at least three quarters of the words that name their subjects.
pub(super) fn are_nearly_same(first: &str, second: &str) -> bool {
    let both = [first, second].map(stems);
    let [first, second]: [BTreeSet<_>; 2] = both
        .each_ref()
        .map(|stems| canonical(stems).into_iter().filter(|word| !is_weak(word)).collect());
    4 * first.intersection(&second).count() >= 3 * first.union(&second).count()
}

/// Returns the words of a search, unstemmed, without fillers and weak words such as `why`. A one-word search is kept
/// whole.
pub(super) fn keywords(search: &str) -> Vec<&str> {
    let words: Vec<_> = search.split_whitespace().map(without_punctuation).collect();
    let names_subject = |word: &&str| {
        let stems = stems(word);
        // Punctuation has no stem, and may be a key.
        stems.is_empty() || !canonical(&stems).into_iter().all(is_weak)
    };
    if words.len() == 1 { words } else { words.into_iter().filter(names_subject).collect() }
}

/// Removes the punctuation of a sentence around a word. Punctuation alone may be a key or a sign, and stays.
fn without_punctuation(word: &str) -> &str {
    match word.trim_matches(['?', '!', '.', ',', ';', ':', '"', '\'', '`']) {
        "" => word,
        bare => bare,
    }
}
