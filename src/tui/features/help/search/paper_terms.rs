//! Parses `assets/paper-terms.txt`, an index of the Raft paper's terms and sections, and matches a search against it.

use super::words::usual_spelling;
use std::sync::LazyLock;

/// The file describes its own format.
const FILE: &str = include_str!("../../../../../assets/paper-terms.txt");
const SECTION_PREFIX: &str = "section ";
const NO_PLAY: &str = "-";

pub(super) static TERMS: LazyLock<Vec<PaperTerm>> =
    LazyLock::new(|| parse_rows().filter(|row| !row.names.starts_with(SECTION_PREFIX)).collect());

/// The sections of the paper, each with its number as its name.
pub(super) static SECTIONS: LazyLock<Vec<PaperTerm>> = LazyLock::new(|| {
    parse_rows()
        .filter_map(|row| Some(PaperTerm { names: row.names.strip_prefix(SECTION_PREFIX)?, ..row }))
        .collect()
});

/// A term of the paper, or one that its readers use.
pub(super) struct PaperTerm {
    /// The term, then other names and related terms that lead to the same line, separated by commas.
    names: &'static str,
    pub(super) meaning: &'static str,
    /// The built-in play that shows it, or that comes nearest. Empty if there is none.
    pub(super) play: &'static str,
}

impl PaperTerm {
    pub(super) fn names(&self) -> impl Iterator<Item = &'static str> {
        self.names.split(", ")
    }
}

/// Parses terms and sections alike, so that a mistake anywhere in the file fails every search.
fn parse_rows() -> impl Iterator<Item = PaperTerm> {
    FILE.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(parse_row)
}

fn parse_row(line: &'static str) -> PaperTerm {
    let fields: Vec<_> = line.split('|').map(str::trim).collect();
    let [names, meaning, play] = fields[..] else {
        panic!("assets/paper-terms.txt: expected `names | meaning | play`, found `{line}`");
    };
    assert!(!fields.contains(&""), "assets/paper-terms.txt: a field is empty in `{line}`");
    PaperTerm { names, meaning, play: if play == NO_PLAY { "" } else { play } }
}

/// The number in `5.5`, `§5.5` or `section 5.5`. A bare number without a dot is more likely meant as something else.
pub(super) fn section_in(search: &str) -> Option<&str> {
    let search = search.trim();
    let after_prefix =
        ["§", "section", "sec."].iter().find_map(|prefix| search.strip_prefix(prefix));
    let number = after_prefix.unwrap_or(search).trim().trim_end_matches('.');
    let is_number = number.starts_with(|first: char| first.is_ascii_digit())
        && number.chars().all(|character| character.is_ascii_digit() || character == '.');
    let is_section = is_number && (after_prefix.is_some() || number.contains('.'));
    if is_section { Some(number) } else { None }
}

/// Whether a search in lower case is a term's name or its plural. `match index`, `match_index` and `matchIndex[]` are the same.
pub(super) fn is_same_term(search: &str, name: &str) -> bool {
    /// Pairs of a plural ending in the search and the matching singular ending in the name.
    const ENDINGS: [(&str, &str); 4] = [("", ""), ("s", ""), ("es", ""), ("ies", "y")];
    // The paper says "the RequestVote RPC" and "the Log Matching Property".
    let phrase = &*usual_spelling(search.trim().trim_start_matches("the "));
    let name = &*usual_spelling(name);
    let phrase = [" rpcs", " rpc", " property"]
        .iter()
        .find_map(|it| phrase.strip_suffix(it))
        .unwrap_or(phrase);
    ENDINGS.iter().any(|(plural, singular)| {
        phrase
            .strip_suffix(plural)
            .is_some_and(|stem| normalize(stem).chain(singular.chars()).eq(normalize(name)))
    })
}

/// The letters and digits of a text, in lower case.
fn normalize(text: &str) -> impl Iterator<Item = char> {
    text.chars()
        .filter(|character| character.is_alphanumeric())
        .map(|character| character.to_ascii_lowercase())
}
