//! Parses `assets/paper-terms.txt`, an index of the Raft paper's terms and sections, and matches a search against it.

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

/// How well a search fits a name, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Fit {
    /// The search is the name, or its plural.
    Exact,
    Prefix,
    /// The search begins a later word of the name.
    LaterWord,
}

/// The name under which a search has found a term.
pub(super) struct TermMatch {
    pub(super) name: &'static str,
    pub(super) fit: Fit,
}

/// A search, prepared so that `match index`, `match_index` and `matchIndex[]` are the same.
pub(super) struct TermSearch {
    normalized: String,
}

impl TermSearch {
    /// `search` must be in lower case.
    pub(super) fn new(search: &str) -> Self {
        // The paper says "the RequestVote RPC" and "the Log Matching Property".
        let phrase = search.trim().trim_start_matches("the ");
        let without_suffix =
            [" rpcs", " rpc", " property"].iter().find_map(|suffix| phrase.strip_suffix(suffix));
        Self { normalized: normalize(without_suffix.unwrap_or(phrase)).collect() }
    }

    /// The term's name that fits best, if any fits.
    pub(super) fn best_match(&self, term: &PaperTerm) -> Option<TermMatch> {
        let matches =
            term.names().filter_map(|name| Some(TermMatch { name, fit: self.fit(name)? }));
        matches.min_by_key(|term_match| term_match.fit)
    }

    fn fit(&self, name: &str) -> Option<Fit> {
        if self.is_name_or_plural(name) {
            return Some(Fit::Exact);
        }
        if self.is_prefix_of(name) {
            return Some(Fit::Prefix);
        }
        let mut later_words = name.match_indices([' ', '-']).map(|(offset, _)| &name[offset..]);
        if later_words.any(|words| self.is_prefix_of(words)) { Some(Fit::LaterWord) } else { None }
    }

    fn is_name_or_plural(&self, name: &str) -> bool {
        /// Pairs of a plural ending in the search and the matching singular ending in the name.
        const ENDINGS: [(&str, &str); 4] = [("", ""), ("s", ""), ("es", ""), ("ies", "y")];
        ENDINGS.iter().any(|(search_ending, name_ending)| {
            let stem = self.normalized.strip_suffix(search_ending);
            stem.is_some_and(|stem| normalize(name).eq(stem.chars().chain(name_ending.chars())))
        })
    }

    fn is_prefix_of(&self, text: &str) -> bool {
        let length = self.normalized.len();
        // One or two letters would begin too many terms.
        length > 2 && normalize(text).take(length).eq(self.normalized.chars())
    }
}

/// The letters and digits of a text, in lower case.
fn normalize(text: &str) -> impl Iterator<Item = char> {
    text.chars()
        .filter(|character| character.is_alphanumeric())
        .map(|character| character.to_ascii_lowercase())
}
