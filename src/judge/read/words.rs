//! Guesses the meaning of an unknown field from the words in its name, as in `LeaderPrevLogIndex` or
//! `last_log_id.leader_id.term`.
//!
//! The meaning depends on the type of message. A field is chosen only if no other fits equally well, and
//! [`super::checks`] then tests the choice. Values are checked only for their type, because different fields often hold
//! similar numbers.

use super::fields::{Fields, MeaningSource, RawField};
use super::json::{Json, JsonExt};
use super::spellings::{FieldNames, TraceField};

/// Only the beginning of a long name is split.
const NAME_CHARS_MAX: usize = 80;

/// A bit set of the kinds of words below.
pub type Words = u32;

pub const PREV: Words = 1;
pub const LAST: Words = 1 << 1;
pub const INDEX: Words = 1 << 2;
pub const TERM: Words = 1 << 3;
pub const COMMIT: Words = 1 << 4;
pub const LOG: Words = 1 << 5;
pub const SNAPSHOT: Words = 1 << 6;
pub const NODE: Words = 1 << 7;
pub const ID: Words = 1 << 8;
pub const VOTE: Words = 1 << 9;
pub const YES: Words = 1 << 10;
pub const NO: Words = 1 << 11;
/// Words for things that Figure 2's messages do not have, such as `next` or `hint`.
pub const UNRELATED: Words = 1 << 12;
/// Words that only name the field's owner, such as `leader`, or add no meaning, such as `msg`.
pub const FILLER: Words = 1 << 13;
pub const UNKNOWN: Words = 1 << 14;

/// The words of each kind. A `*` stands for any letters.
const KINDS: [(Words, &str); 14] = [
    (PREV, "pre prev* perv pref prv prior before preced*"),
    (LAST, "last* latest"),
    (INDEX, "index* *index idx *idx indx"),
    (TERM, "term terms *term"),
    (COMMIT, "commit* comit*"),
    (LOG, "log logs entry entries entires entrys ents"),
    (SNAPSHOT, "snap* includ* serialized"),
    (NODE, "node"),
    (ID, "id"),
    (VOTE, "vote voted"),
    (YES, "succ* sucess grant* ok accept* agree* approve*"),
    (
        NO,
        "no not non un* fail* reject* den* refus* conflict* mismatch* inconsistent stale outdated expired already has",
    ),
    (
        UNRELATED,
        "appl* next match* member* conf config* first min max hint len length count size time* read machine for old",
    ),
    (
        FILLER,
        "leader candidate follower voter peer server sender receiver responder from to my own self current cur curr is \
         was be if append request req reply response resp res result rpc raft msg message args header base meta metadata \
         number num flag give get",
    ),
];

/// Splits a name into lower-case words. `lastLogIdx`, `LastLOGIdx` and `last_log_idx` give the same result.
pub fn split(name: &str) -> Vec<String> {
    let characters: Vec<char> = name.chars().take(NAME_CHARS_MAX).collect();
    let mut words = vec![String::new()];
    for (position, character) in characters.iter().enumerate() {
        let follows_lowercase = position > 0 && characters[position - 1].is_lowercase();
        let precedes_lowercase =
            || characters.get(position + 1).is_some_and(|next| next.is_lowercase());
        let begins_word = character.is_uppercase() && (follows_lowercase || precedes_lowercase());
        if !character.is_alphanumeric() || begins_word {
            words.push(String::new());
        }
        if let Some(word) = words.last_mut()
            && character.is_alphanumeric()
        {
            word.extend(character.to_lowercase());
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

pub fn words_of(name: &str) -> Words {
    let mut words = split(name);
    // `VoteOrNot` is not a negation.
    if words.ends_with(&["or".to_owned(), "not".to_owned()]) {
        words.truncate(words.len() - 2);
    }
    words.iter().fold(0, |all, word| all | kinds_of(word))
}

fn kinds_of(word: &str) -> Words {
    let mut kinds = 0;
    for (kind, globs) in KINDS {
        if globs.split_whitespace().any(|glob| matches_glob(word, glob)) {
            kinds |= kind;
        }
    }
    match kinds {
        0 => UNKNOWN,
        // A word that only ends in `term`, such as the conflict hint `xterm`, has an unknown part too.
        TERM if !word.starts_with("term") => TERM | UNKNOWN,
        INDEX if !word.starts_with('i') => INDEX | UNKNOWN,
        kinds => kinds,
    }
}

fn matches_glob(word: &str, glob: &str) -> bool {
    if let Some(prefix) = glob.strip_suffix('*') {
        word.starts_with(prefix)
    } else if let Some(suffix) = glob.strip_prefix('*') {
        word.ends_with(suffix)
    } else {
        word == glob
    }
}

/// The words of a field's path.
#[derive(Clone, Copy, Debug)]
pub struct NameWords {
    pub path: Words,
    /// The words of the path's last segment.
    pub last: Words,
    /// Whether the field wraps the whole message, so that its name says nothing about the fields inside.
    pub is_wrapper: bool,
}

impl NameWords {
    pub fn of(name: &str, parent: Option<Self>, is_wrapper: bool) -> Self {
        let last = words_of(name);
        let mut inherited = match parent {
            Some(parent) if !parent.is_wrapper => parent.path,
            _ => 0,
        };
        // In openraft, the `leader_id` of a log's id is a term, alone or with a `node_id`.
        let is_in_log_id = (inherited & (LOG | ID)) == (LOG | ID) || inherited & COMMIT != 0;
        let implied = if name == "leader_id" && is_in_log_id { TERM } else { 0 };
        if last & NODE != 0 {
            inherited &= !TERM;
        }
        Self { path: inherited | last | implied, last, is_wrapper }
    }
}

/// The words that a path must have, and those that it must not have.
#[derive(Clone, Copy, Debug)]
pub struct Pattern {
    required: Words,
    forbidden: Words,
}

/// Also forbids `UNRELATED`, `NO` and `YES`. A required word is never forbidden.
const fn pattern(required: Words, forbidden: Words) -> Pattern {
    Pattern { required, forbidden: (forbidden | UNRELATED | NO | YES) & !required }
}

const fn exactly(words: Words) -> Pattern {
    pattern(words, Words::MAX)
}

/// Words that say which log position a name refers to. A pattern forbids all of them except those that it requires.
const OTHER_POSITIONS: Words = COMMIT | SNAPSHOT | NODE | PREV | LAST;
const NOT_OWN_TERM: Words = PREV | LAST | COMMIT | LOG | SNAPSHOT | INDEX;

// Each list has its best pattern first.
pub const REQUEST_TERM: &[Pattern] = &[pattern(TERM, NOT_OWN_TERM)];
/// A reply need not have a term, and its hints have all kinds of names, so every word must be a known one.
pub const REPLY_TERM: &[Pattern] = &[pattern(TERM, NOT_OWN_TERM | UNKNOWN)];
pub const PREV_INDEX: &[Pattern] = &[
    pattern(PREV | INDEX, OTHER_POSITIONS | TERM),
    pattern(PREV | INDEX, OTHER_POSITIONS | TERM).allowing(LAST | UNRELATED),
    pattern(PREV | LOG, OTHER_POSITIONS | TERM | UNKNOWN),
];
pub const PREV_TERM: &[Pattern] = &[
    pattern(PREV | TERM, OTHER_POSITIONS | INDEX),
    pattern(PREV | TERM, OTHER_POSITIONS).allowing(LAST | UNRELATED),
];
pub const LAST_INDEX: &[Pattern] = &[
    pattern(LAST | INDEX, OTHER_POSITIONS | TERM),
    pattern(LAST | LOG, OTHER_POSITIONS | TERM | UNKNOWN),
    pattern(PREV | INDEX, OTHER_POSITIONS | TERM),
    pattern(LOG | INDEX, OTHER_POSITIONS | TERM | UNKNOWN),
];
pub const LAST_TERM: &[Pattern] = &[
    pattern(LAST | TERM, OTHER_POSITIONS | INDEX),
    pattern(LAST | TERM, OTHER_POSITIONS),
    pattern(PREV | LOG | TERM, OTHER_POSITIONS | INDEX),
    pattern(LOG | TERM, OTHER_POSITIONS | INDEX | UNKNOWN),
];
pub const SNAPSHOT_INDEX: &[Pattern] = &[
    pattern(SNAPSHOT | INDEX, COMMIT | PREV | TERM),
    pattern(LAST | INDEX, OTHER_POSITIONS | TERM),
];
pub const SNAPSHOT_TERM: &[Pattern] = &[
    pattern(SNAPSHOT | TERM, COMMIT | PREV | INDEX),
    pattern(LAST | TERM, OTHER_POSITIONS | INDEX),
];
pub const COMMIT_INDEX: &[Pattern] = &[
    pattern(COMMIT | INDEX, TERM | NODE | PREV),
    pattern(COMMIT, TERM | NODE | PREV | SNAPSHOT),
    pattern(COMMIT, TERM | NODE | PREV | SNAPSHOT).allowing(UNRELATED),
];
pub const BARE_INDEX: &[Pattern] = &[exactly(INDEX)];
const BARE_LOG_TERM: &[Pattern] = &[exactly(LOG | TERM)];
pub const ENTRIES: &[Pattern] = &[pattern(LOG, OTHER_POSITIONS | INDEX | TERM)];
pub const ENTRY_TERM: &[Pattern] = &[pattern(TERM, OTHER_POSITIONS | INDEX | UNKNOWN)];
pub const ENTRY_INDEX: &[Pattern] = &[pattern(INDEX, OTHER_POSITIONS | TERM | UNKNOWN)];

impl Pattern {
    const fn allowing(self, words: Words) -> Self {
        Self { forbidden: self.forbidden & !words, ..self }
    }

    fn fits(self, field: TraceField, words: Words, value: &Json<'_>) -> bool {
        // `"prev": null` replaces an object with an index and a term, so its path lacks the words `index` and `term`.
        let is_null_position = matches!(value, Json::Null)
            && self.required & (PREV | LAST) != 0
            && words & (INDEX | TERM) == 0;
        let required =
            if is_null_position { self.required & !(INDEX | TERM) } else { self.required };
        if words & required != required || words & self.forbidden != 0 {
            return false;
        }
        match field {
            TraceField::Entries => matches!(value, Json::Array(_)),
            _ => matches!(value, Json::Null) || value.number().is_some(),
        }
    }
}

impl FieldNames {
    /// The unknown field that fits the best pattern; `None` if none fits, or if several fit equally well.
    pub fn best_match<'j>(
        &mut self,
        fields: &Fields<'j>,
        field: TraceField,
        patterns: &[Pattern],
    ) -> Option<RawField<'j>> {
        let mut best = None;
        let mut best_rank = patterns.len();
        for unknown in &fields.unknown {
            let words = self.words(fields, *unknown).path;
            match patterns.iter().position(|pattern| pattern.fits(field, words, unknown.value())) {
                Some(rank) if rank < best_rank => {
                    best = Some(*unknown);
                    best_rank = rank;
                }
                // A tie: only a better pattern can still decide.
                Some(rank) if rank == best_rank => best = None,
                _ => {}
            }
        }
        best
    }

    /// The outermost object whose name says that it has to do with entries, such as `Entry` or `Log`.
    pub fn entries_object<'j>(&mut self, fields: &Fields<'j>) -> Option<RawField<'j>> {
        fields.parents.iter().copied().find(|object| {
            let words = self.words(fields, *object);
            let has_log_name = words.last & LOG != 0 && words.path & ENTRIES[0].forbidden == 0;
            (has_log_name && !words.is_wrapper)
                || self.has_custom_meaning(*object, TraceField::Entries)
        })
    }

    /// If a field is missing, looks for it among the unknown ones.
    pub fn fill_in(&mut self, fields: &mut Fields<'_>, field: TraceField, patterns: &[Pattern]) {
        if fields.has(field) {
            return;
        }
        if let Some(custom) =
            fields.unknown.iter().copied().find(|unknown| self.has_custom_meaning(*unknown, field))
        {
            fields.assign(field, custom, MeaningSource::Custom);
        } else if let Some(best_match) = self.best_match(fields, field, patterns) {
            fields.assign(field, best_match, MeaningSource::Words);
        }
    }

    /// Fills in a log position from fields named just `log_term` and `index`. If there is no `log_term`, `index` is not
    /// used, because it may be a server's number.
    pub fn fill_in_bare(
        &mut self,
        fields: &mut Fields<'_>,
        [index_field, term_field]: [TraceField; 2],
    ) {
        self.fill_in(fields, term_field, BARE_LOG_TERM);
        if fields
            .known(term_field)
            .is_some_and(|known| self.words(fields, known.raw).path == LOG | TERM)
        {
            self.fill_in(fields, index_field, BARE_INDEX);
        }
    }

    /// Finds a reply's only boolean field whose name suggests success, such as `IsVote`. If there is no such boolean,
    /// finds the only such integer field.
    pub fn success_flag<'j>(&mut self, fields: &Fields<'j>) -> Option<RawField<'j>> {
        const OTHER_SUBJECT: Words = NO | PREV | LAST | INDEX | TERM | COMMIT | SNAPSHOT;
        let mut flags = Vec::new();
        let mut numbers = Vec::new();
        for unknown in &fields.unknown {
            let words = self.words(fields, *unknown);
            if words.last & (YES | VOTE) == 0 || words.path & OTHER_SUBJECT != 0 {
                continue;
            }
            match unknown.value() {
                Json::Bool(_) => flags.push(*unknown),
                // Exclude names such as `VotedFor` and `VoteCount`, which hold a server or a count.
                Json::Number(number)
                    if !number.is_f64() && words.last & (UNRELATED | ID | NODE) == 0 =>
                {
                    numbers.push(*unknown);
                }
                _ => {}
            }
        }
        match (&flags[..], &numbers[..]) {
            ([only], _) | ([], [only]) => Some(*only),
            _ => None,
        }
    }
}
