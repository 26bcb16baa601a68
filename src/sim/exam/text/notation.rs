//! Reads and writes the strict notation for logs. Every character counts, and nothing is guessed.
//!
//! ```text
//! A: 1 1:x=3 2 leader term=2 vote=A commit=2
//! B: 1 1 candidate term=3
//! C: - down
//! split 12|3
//! ```
//!
//! Rows are separated by line breaks or, in a text of one line, by `/`. Words are separated by spaces. Either all logs
//! have a label, or none has. [`super::read`] guesses the meaning of any other text.

use super::read::is_heading_or_range;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::Role;
use crate::raft::text::{LINE_ENDS, TEXT_CHARS_MAX};
use crate::sim::exam::model::command::{GivenCommand, is_quotable, is_word};
use crate::sim::exam::model::faults::{Links, Outage};
use crate::sim::exam::model::given::{
    ENTRIES_MAX, GivenEntry, GivenLog, GivenState, GivenVote, Logs, SERVERS_MAX, StatedLeader,
    TERM_MAX,
};
use std::fmt;
use std::ops::Range;

const EXPECTED_WORD: &str = "expected an entry such as 2 or 2:x=3, or one of leader, candidate, down, paused, term=2, vote=s1 and commit=1";
pub(crate) const EXPECTED_CUTS: &str =
    "expected `split 12|3`, `cut s1 s2` or `cut s1->s2`, with servers that exist";
/// The words for a server's state, by what they describe. A row has at most one word from each group. `follower` and `up`
/// are the defaults.
const STATE_WORDS: [&[&str]; 5] = [
    &["leader", "candidate", "follower"],
    &["down", "paused", "up"],
    &["term="],
    &["vote="],
    &["commit="],
];

/// The part of a text that breaks the notation, and the reason.
pub(crate) struct Mistake<'a> {
    pub(crate) part: &'a str,
    pub(crate) reason: String,
}

fn mistake(part: &str, reason: impl Into<String>) -> Mistake<'_> {
    Mistake { part, reason: reason.into() }
}

/// The position of `part`, which must be a slice of `text`.
pub(crate) fn span_in(text: &str, part: &str) -> Range<usize> {
    let start = part.as_ptr().addr() - text.as_ptr().addr();
    start..start + part.len()
}

fn row_separator(text: &str) -> char {
    if text.contains('\n') { '\n' } else { '/' }
}

pub(crate) fn rows(text: &str) -> impl Iterator<Item = &str> {
    let separator = row_separator(text);
    split_outside_quotes(text, move |character| character == separator)
}

/// Whether a character is a space of any kind, such as a no-break space. A tab is not, because it ends a cell.
pub(crate) fn is_space(character: char) -> bool {
    character.is_whitespace() && character != '\t' && !LINE_ENDS.contains(&character)
}

pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    split_outside_quotes(text, is_space).filter(|word| !word.is_empty())
}

fn split_outside_quotes(
    text: &str,
    is_separator: impl Fn(char) -> bool,
) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    text.split(move |character| {
        is_quoted = (is_quoted != (character == '"')) && character != '\n';
        is_separator(character) && !is_quoted
    })
}

fn starts_with_entry(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_digit() || "-[".contains(first))
}

/// The parts of a server's row, without the spaces around them. They are slices of the row, even if they are empty.
pub(crate) struct ServerRow<'a> {
    pub(crate) label: Option<&'a str>,
    pub(crate) log: &'a str,
    pub(crate) state: &'a str,
}

impl<'a> ServerRow<'a> {
    /// Returns `None` if the row is blank, or describes the network.
    pub(crate) fn of(row: &'a str) -> Option<Self> {
        let row = row.trim_matches(|character| is_space(character) || character == '\r');
        if row.is_empty() || is_about_network(row) {
            return None;
        }
        let labelled = row.split_once(':').filter(|_| !starts_with_entry(row));
        let rest = labelled.map_or(row, |(_, rest)| rest.trim_start_matches(is_space));
        let last_entry = words(rest).take_while(|word| starts_with_entry(word)).last();
        let (log, state) = rest.split_at(last_entry.map_or(0, |word| span_in(rest, word).end));
        Some(Self {
            label: labelled.map(|(label, _)| label),
            log,
            state: state.trim_start_matches(is_space),
        })
    }
}

pub(crate) fn is_about_network(row: &str) -> bool {
    let first = words(row).next().unwrap_or_default();
    ["split", "cut"].iter().any(|verb| first.eq_ignore_ascii_case(verb))
}

/// What a word such as `down` or `term=3` describes. Two words with the same topic contradict each other.
pub(crate) fn topic(word: &str) -> Option<usize> {
    let name = word.split_inclusive('=').next()?.to_ascii_lowercase();
    STATE_WORDS.iter().position(|group| group.contains(&name.as_str()))
}

/// A word for a server's state, such as `leader` or `term=3`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct StateWord {
    pub(crate) name: &'static str,
    /// The text after `=`, if the word gives a variable's value.
    pub(crate) value: Option<String>,
}

impl StateWord {
    pub(crate) fn plain(name: &'static str) -> Self {
        Self { name, value: None }
    }

    fn with_value(name: &'static str, value: impl fmt::Display) -> Self {
        Self { name, value: Some(value.to_string()) }
    }
}

impl fmt::Display for StateWord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "{}={value}", self.name),
            None => f.write_str(self.name),
        }
    }
}

/// Whether a word is part of a server's state. This excludes `term=2`, which other notations have too.
pub(crate) fn is_own_word(word: &str) -> bool {
    let name = word.split_inclusive('=').next().unwrap_or(word).to_ascii_lowercase();
    ["leader", "candidate", "down", "paused", "vote=", "commit="].contains(&name.as_str())
}

/// Whether a text has one of the strict notation's own words, such as `down` after a log.
pub(crate) fn has_own_words(text: &str) -> bool {
    rows(text.trim()).any(|row| match ServerRow::of(row) {
        Some(row) => !row.log.is_empty() && words(row.state).any(is_own_word),
        None => !row.trim().is_empty(),
    })
}

/// Reads a text exactly. Values that contradict each other are kept.
pub(crate) fn read(text: &str) -> Result<Logs, Mistake<'_>> {
    let mut logs = Logs::new(Vec::new());
    logs.read_rows(text)?;
    Ok(logs)
}

impl Logs {
    fn read_rows<'a>(&mut self, text: &'a str) -> Result<(), Mistake<'a>> {
        let text = text
            .trim_start_matches('\u{feff}')
            .trim_matches(|it| is_space(it) || it == '\r' || it == '\n');
        // A vote or a cut may name a server whose row comes later, so all labels are read first.
        for row in rows(text) {
            self.read_label(row)?;
        }
        if self.servers.is_empty() {
            return Err(mistake(text, "there are no logs"));
        }
        for (server, row) in self.servers().zip(rows(text).filter_map(ServerRow::of)) {
            if row.log.is_empty() {
                return Err(mistake(
                    row.label.unwrap_or(row.state),
                    "a row begins with a log, with `-` for an empty log, or with `split` or `cut`",
                ));
            }
            for word in words(row.log).filter(|_| row.log != "-") {
                self.read_entry(server, word).map_err(|reason| mistake(word, reason))?;
            }
            for (position, word) in words(row.state).enumerate() {
                self.read_state(server, word).map_err(|reason| mistake(word, reason))?;
                if words(row.state).take(position).any(|earlier| topic(earlier) == topic(word)) {
                    return Err(mistake(
                        word,
                        "this repeats or contradicts an earlier word in the row",
                    ));
                }
            }
        }
        self.set_roles(self.in_role(Role::Leader), self.candidates);
        for row in rows(text).filter(|row| ServerRow::of(row).is_none()).map(str::trim) {
            if !row.is_empty() {
                let links = self.read_cuts(row).ok_or_else(|| mistake(row, EXPECTED_CUTS))?;
                self.cuts.extend(links);
            } else if row_separator(text) == '/' {
                return Err(mistake(text, "write `-` for an empty log"));
            }
        }
        Ok(())
    }

    fn read_label<'a>(&mut self, row: &'a str) -> Result<(), Mistake<'a>> {
        if row.contains('\t') {
            return Err(mistake(row, "separate the words by spaces, not by tabs"));
        }
        let Some(ServerRow { label, .. }) = ServerRow::of(row) else { return Ok(()) };
        let name = label.map(|label| label.replace(is_space, " "));
        let earlier = self.labels();
        // A remark such as `A (crashed)`, a heading or a range is not a name.
        let is_name = |label: &str| {
            !label.is_empty()
                && is_quotable(label)
                && crate::sim::exam::model::names::short_name(label) == label
                && !is_heading_or_range(label)
        };
        if earlier.len() == SERVERS_MAX {
            return Err(mistake(row, format!("there are more than {SERVERS_MAX} logs")));
        }
        if earlier.first().is_some_and(|first| first.is_some() != label.is_some()) {
            return Err(mistake(row, "label every log, or none"));
        }
        let is_taken =
            |name: &str| earlier.iter().flatten().any(|it| it.eq_ignore_ascii_case(name));
        if let Some((label, name)) = label.zip(name.as_deref())
            && (!is_name(name) || is_taken(name))
        {
            return Err(mistake(label, "each log needs a plain name of its own"));
        }
        // The labels may count from 0 or from 1.
        if label
            .and_then(number_in)
            .is_some_and(|it| !matches!(it.checked_sub(earlier.len() as u64), Some(0 | 1)))
        {
            return Err(mistake(row, "list every server, in the order of their numbers"));
        }
        self.servers.push(GivenLog { label: name, ..GivenLog::default() });
        Ok(())
    }

    fn read_entry(&mut self, server: NodeId, word: &str) -> Result<(), String> {
        // `[12]` is one entry, where `12` alone could be two.
        let bracketed = word.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        let entry = bracketed.unwrap_or(word);
        let (term, command) =
            entry.split_once(':').map_or((entry, None), |(term, it)| (term, Some(it)));
        let term = Term(
            number(term).filter(|term| bracketed.is_none() || *term > 9).ok_or(EXPECTED_WORD)?,
        );
        if !(Term(1)..=TERM_MAX).contains(&term) {
            return Err(format!("the term of an entry must be from 1 to {TERM_MAX}"));
        }
        let command = command.map(|text| read_command(text).ok_or_else(|| {
            format!("expected a command such as x=3 or city=\"New York\", with at most {TEXT_CHARS_MAX} characters on each side")
        }));
        let entries = &mut self.servers[server.slot()].entries;
        if entries.len() as u64 == ENTRIES_MAX {
            return Err(format!("this log goes beyond #{ENTRIES_MAX}, which is the limit"));
        }
        entries.push(GivenEntry { term, command: command.transpose()? });
        Ok(())
    }

    fn read_state(&mut self, server: NodeId, word: &str) -> Result<(), &'static str> {
        let (name, value) = word.split_at(word.find('=').map_or(word.len(), |sign| sign + 1));
        let name = name.to_ascii_lowercase();
        let vote = if value.eq_ignore_ascii_case("none") {
            Some(GivenVote::Nobody)
        } else {
            self.server_for(value).map(GivenVote::For)
        };
        let number = number(value).ok_or("expected a number");
        let log = &mut self.servers[server.slot()];
        match name.as_str() {
            "term=" => log.state.term = Some(Term(number?)),
            "commit=" => log.state.commit_index = Some(Index(number?)),
            "vote=" => log.state.vote = Some(vote.ok_or("expected a server or `none`")?),
            "down" => log.outage = Some(Outage::Down),
            "paused" => log.outage = Some(Outage::Paused),
            // The leaders are ordered once all terms are known.
            "leader" => self.earlier_leaders.push(StatedLeader { server, term: None }),
            "candidate" => _ = self.candidates.insert(server),
            "follower" | "up" => {}
            _ if starts_with_entry(word) => {
                return Err("the entries come before the server's state");
            }
            _ => return Err(EXPECTED_WORD),
        }
        Ok(())
    }

    pub(crate) fn read_cuts(&self, row: &str) -> Option<Links> {
        let row = row.replace(is_space, " ");
        let (verb, rest) = row.split_once(' ')?;
        let links = if verb.eq_ignore_ascii_case("split") {
            let groups: Vec<_> =
                rest.split('|').map(|group| self.group(group)).collect::<Option<_>>()?;
            let all: NodeSet = groups.iter().flat_map(|group| group.iter()).collect();
            let are_disjoint = groups.iter().map(|group| group.len()).sum::<usize>() == all.len();
            are_disjoint.then(|| self.links_between(&groups))?
        } else if let Some((from, to)) = rest.split_once("->") {
            let link = (self.server_for(from.trim())?, self.server_for(to.trim())?);
            self.links_where(|from, to| (from, to) == link)
        } else {
            let ends = self.group(rest).filter(|ends| ends.len() == 2)?;
            self.links_where(|from, to| ends.contains(from) && ends.contains(to))
        };
        Some(links).filter(|links| !links.is_empty())
    }

    /// Reads names that are separated by spaces, or one character for each server.
    fn group(&self, text: &str) -> Option<NodeSet> {
        let by_name: Option<NodeSet> = words(text).map(|name| self.server_for(name)).collect();
        by_name.or_else(|| {
            text.trim().chars().map(|name| self.server_for(&name.to_string())).collect()
        })
    }

    /// Finds a server by its label, or else by its position, which is written `s2` or `2`.
    pub(crate) fn server_for(&self, name: &str) -> Option<NodeId> {
        let position = number(name.strip_prefix(['s', 'S']).unwrap_or(name));
        let is_labelled = |server: &NodeId| {
            let label = self.label(*server).map(|label| label.trim_matches(['(', ')', '.']));
            self.name(*server).eq_ignore_ascii_case(name) || label == Some(name)
        };
        self.servers().find(is_labelled).or(self.servers().find(|it| Some(it.0) == position))
    }

    /// One word that [`Self::server_for`] reads as this server. With labels from `S0`, `s1` is not the first server.
    pub(crate) fn reference_to(&self, server: NodeId, preferred: &str) -> String {
        let words = [preferred.to_owned(), self.name(server), server.to_string()];
        let is_clear = |word: &String| !word.contains(' ') && self.server_for(word) == Some(server);
        words.into_iter().find(is_clear).unwrap_or_else(|| server.0.to_string())
    }
}

/// The number at the end of a label such as `S2`.
pub(crate) fn number_in(label: &str) -> Option<u64> {
    number(label.trim_start_matches(|first: char| !first.is_ascii_digit()))
}

fn number(text: &str) -> Option<u64> {
    text.parse::<u32>().ok().filter(|number| number.to_string() == text).map(u64::from)
}

fn read_command(text: &str) -> Option<GivenCommand> {
    let sides = split_outside_quotes(text, |character| character == '=').map(|side| {
        let quoted = side.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        quoted.or(is_word(side).then_some(side))
    });
    let [Some(key), Some(value)] = sides.collect::<Vec<_>>()[..] else { return None };
    let is_valid = !key.is_empty() && is_quotable(key) && is_quotable(value);
    is_valid
        .then(|| GivenCommand::set(key, value))
        .filter(|command| command.in_notation().is_some())
}

impl Logs {
    /// Writes a row for each server, and then the cuts. The rows include the values that were dropped.
    pub(crate) fn rows(&self) -> Vec<String> {
        let has_labels = self.servers.iter().any(|log| log.label.is_some());
        let rows = self.by_server().map(|(server, log)| {
            let label = has_labels.then(|| format!("{}:", self.name(server)));
            let state = self.given_values(server);
            let state_words = self.words_for(server, state).into_iter().map(|it| it.to_string());
            let words = label.into_iter().chain([log.to_string()]).chain(state_words);
            words.collect::<Vec<_>>().join(" ")
        });
        rows.chain(self.cut_statements()).collect()
    }

    pub(crate) fn words_for(&self, server: NodeId, state: GivenState) -> Vec<StateWord> {
        let term = self.term_led_by(server).or(state.term);
        let vote = state.vote.map(|vote| match vote {
            GivenVote::Nobody => "none".to_owned(),
            GivenVote::For(candidate) => self.reference_to(candidate, &self.name(candidate)),
        });
        let words = [
            (self.role(server) == Role::Leader).then(|| StateWord::plain("leader")),
            self.candidates.contains(server).then(|| StateWord::plain("candidate")),
            self.log(server).outage.map(|outage| StateWord::plain(outage.word())),
            term.map(|term| StateWord::with_value("term", term)),
            vote.map(|vote| StateWord::with_value("vote", vote)),
            state.commit_index.map(|index| StateWord::with_value("commit", index)),
        ];
        words.into_iter().flatten().collect()
    }

    /// Like [`Self::rows`], but omits the labels if they would not be read back correctly.
    pub(crate) fn readable_rows(&self) -> Vec<String> {
        let rows = self.rows();
        if Self::parse_saved(&rows.join(" / ")).is_some_and(|read| read.rows() == rows) {
            return rows;
        }
        let mut unlabelled = self.clone();
        for log in &mut unlabelled.servers {
            log.label = None;
        }
        unlabelled.rows()
    }
}
