//! Reads and writes the strict notation for logs. Every character counts, and nothing is guessed.
//!
//! ```text
//! A: 1 1:x=3 2 leader term=2 vote=A commit=2
//! B: 1 1 vote=none
//! C: - down
//! split 12|3
//! ```
//!
//! Rows are separated by line breaks or, in a text of one line, by `/`. Words are separated by spaces. Either all logs
//! have a label, or none has. [`super::read`] guesses the meaning of any other text.

use super::command::{GivenCommand, is_quotable, is_word};
use super::faults::{Links, Outage};
use super::given::{
    ENTRIES_MAX, GivenEntry, GivenLog, GivenVote, Logs, SERVERS_MAX, StatedLeader, TERM_MAX,
};
use super::read::is_heading_or_range;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::text::TEXT_CHARS_MAX;
use std::ops::Range;

const EXPECTED_WORD: &str = "expected an entry such as 2 or 2:x=3, or one of leader, down, paused, term=2, vote=s1 and commit=1";
const EXPECTED_CUTS: &str =
    "expected `split 12|3`, `cut s1 s2` or `cut s1->s2`, with servers that exist";

/// The part of a text that breaks the notation, and the reason.
pub(super) struct Mistake<'a> {
    pub(super) part: &'a str,
    pub(super) reason: String,
}

fn mistake(part: &str, reason: impl Into<String>) -> Mistake<'_> {
    Mistake { part, reason: reason.into() }
}

/// The position of `part`, which must be a slice of `text`.
pub(crate) fn span_in(text: &str, part: &str) -> Range<usize> {
    let start = part.as_ptr().addr() - text.as_ptr().addr();
    start..start + part.len()
}

pub(crate) fn row_separator(text: &str) -> char {
    if text.contains('\n') { '\n' } else { '/' }
}

pub(crate) fn rows(text: &str) -> impl Iterator<Item = &str> {
    split_outside_quotes(text, row_separator(text))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    split_outside_quotes(text, ' ').filter(|word| !word.is_empty())
}

fn split_outside_quotes(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    text.split(move |character| {
        is_quoted = (is_quoted != (character == '"')) && character != '\n';
        character == separator && !is_quoted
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
        let row = row.trim_matches([' ', '\r']);
        let first = words(row).next()?;
        if ["split", "cut"].iter().any(|verb| first.eq_ignore_ascii_case(verb)) {
            return None;
        }
        let labelled = row.split_once(':').filter(|_| !starts_with_entry(row));
        let rest = labelled.map_or(row, |(_, rest)| rest.trim_start_matches(' '));
        let last_entry = words(rest).take_while(|word| starts_with_entry(word)).last();
        let (log, state) = rest.split_at(last_entry.map_or(0, |word| span_in(rest, word).end));
        Some(Self {
            label: labelled.map(|(label, _)| label),
            log,
            state: state.trim_start_matches(' '),
        })
    }
}

/// Whether a text has something that only the strict notation has, such as `down` after a log.
pub(super) fn has_own_words(text: &str) -> bool {
    let is_own = |word: &str| {
        let name = word.split_inclusive('=').next().unwrap_or(word).to_ascii_lowercase();
        ["leader", "down", "paused", "vote=", "commit="].contains(&name.as_str())
    };
    rows(text.trim()).any(|row| match ServerRow::of(row) {
        Some(row) => !row.log.is_empty() && words(row.state).any(is_own),
        None => !row.trim().is_empty(),
    })
}

/// Reads a text exactly. Values that contradict each other are kept.
pub(super) fn read(text: &str) -> Result<Logs, Mistake<'_>> {
    let mut reader = Reader { logs: Logs::new(Vec::new()) };
    reader.read(text)?;
    Ok(reader.logs)
}

struct Reader {
    logs: Logs,
}

impl Reader {
    fn read<'a>(&mut self, text: &'a str) -> Result<(), Mistake<'a>> {
        let text = text.trim_start_matches('\u{feff}').trim_matches([' ', '\r', '\n']);
        // A vote or a cut may name a server whose row comes later, so all labels are read first.
        for row in rows(text) {
            self.read_label(row)?;
        }
        if self.logs.servers.is_empty() {
            return Err(mistake(text, "there are no logs"));
        }
        for (server, row) in self.logs.servers().zip(rows(text).filter_map(ServerRow::of)) {
            if row.log.is_empty() {
                return Err(mistake(
                    row.label.unwrap_or(row.state),
                    "a row begins with a log, with `-` for an empty log, or with `split` or `cut`",
                ));
            }
            for word in words(row.log).filter(|_| row.log != "-") {
                self.read_entry(server, word).map_err(|reason| mistake(word, reason))?;
            }
            for word in words(row.state) {
                self.read_state(server, word).map_err(|reason| mistake(word, reason))?;
            }
        }
        for row in rows(text).filter(|row| ServerRow::of(row).is_none()).map(str::trim) {
            if !row.is_empty() {
                let links = self.read_cuts(row).ok_or_else(|| mistake(row, EXPECTED_CUTS))?;
                self.logs.cuts.extend(links);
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
        let earlier = self.logs.labels();
        // A remark such as `A (crashed)`, a heading or a range is not a name.
        let is_name = |label: &str| {
            !label.is_empty()
                && is_quotable(label)
                && super::names::short_name(label) == label
                && !is_heading_or_range(label)
        };
        if earlier.len() == SERVERS_MAX {
            return Err(mistake(row, format!("there are more than {SERVERS_MAX} logs")));
        }
        if earlier.first().is_some_and(|first| first.is_some() != label.is_some()) {
            return Err(mistake(row, "label every log, or none"));
        }
        if let Some(label) = label.filter(|name| {
            !is_name(name) || earlier.iter().flatten().any(|it| it.eq_ignore_ascii_case(name))
        }) {
            return Err(mistake(label, "each log needs a plain name of its own"));
        }
        let label_number = label
            .and_then(|it| number(it.trim_start_matches(|first: char| !first.is_ascii_digit())));
        // The labels may count from 0 or from 1.
        if label_number
            .is_some_and(|it| !matches!(it.checked_sub(earlier.len() as u64), Some(0 | 1)))
        {
            return Err(mistake(row, "list every server, in the order of their numbers"));
        }
        self.logs.servers.push(GivenLog { label: label.map(str::to_owned), ..GivenLog::default() });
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
        let entries = &mut self.logs.servers[server.slot()].entries;
        if entries.len() as u64 == ENTRIES_MAX {
            return Err(format!("this log goes beyond #{ENTRIES_MAX}, which is the limit"));
        }
        entries.push(GivenEntry { term, command: command.transpose()? });
        Ok(())
    }

    fn read_state(&mut self, server: NodeId, word: &str) -> Result<(), &'static str> {
        let (name, value) = word.split_at(word.find('=').map_or(word.len(), |sign| sign + 1));
        let name = name.to_ascii_lowercase();
        let vote = if value == "none" {
            Some(GivenVote::Nobody)
        } else {
            self.server(value).map(GivenVote::For)
        };
        let number = number(value).ok_or("expected a number");
        let log = &mut self.logs.servers[server.slot()];
        let was_given = match name.as_str() {
            "term=" => log.state.term.replace(Term(number?)).is_some(),
            "commit=" => log.state.commit_index.replace(Index(number?)).is_some(),
            "vote=" => log.state.vote.replace(vote.ok_or("expected a server or `none`")?).is_some(),
            "down" => log.outage.replace(Outage::Down).is_some(),
            "paused" => log.outage.replace(Outage::Paused).is_some(),
            "leader" if self.logs.leader.is_some() => {
                return Err("only one server can begin as the leader; remove the other `leader`");
            }
            "leader" => self.logs.leader.replace(StatedLeader { server, term: None }).is_some(),
            _ if starts_with_entry(word) => {
                return Err("the entries come before the server's state");
            }
            _ => return Err(EXPECTED_WORD),
        };
        if was_given { Err("this row says that twice") } else { Ok(()) }
    }

    fn read_cuts(&self, row: &str) -> Option<Links> {
        let (verb, rest) = row.split_once(' ')?;
        let links = if verb.eq_ignore_ascii_case("split") {
            let groups: Vec<_> =
                rest.split('|').map(|group| self.group(group)).collect::<Option<_>>()?;
            let all: NodeSet = groups.iter().flat_map(|group| group.iter()).collect();
            let are_disjoint = groups.iter().map(|group| group.len()).sum::<usize>() == all.len();
            are_disjoint.then(|| self.logs.links_between(&groups))?
        } else if let Some((from, to)) = rest.split_once("->") {
            let link = (self.server(from.trim())?, self.server(to.trim())?);
            self.logs.links_where(|from, to| (from, to) == link)
        } else {
            let ends = self.group(rest).filter(|ends| ends.len() == 2)?;
            self.logs.links_where(|from, to| ends.contains(from) && ends.contains(to))
        };
        Some(links).filter(|links| !links.is_empty())
    }

    /// Reads names that are separated by spaces, or one character for each server.
    fn group(&self, text: &str) -> Option<NodeSet> {
        let by_name: Option<NodeSet> = words(text).map(|name| self.server(name)).collect();
        by_name.or_else(|| text.trim().chars().map(|name| self.server(&name.to_string())).collect())
    }

    /// Finds a server by its label, or else by its position, which is written `s2` or `2`.
    fn server(&self, name: &str) -> Option<NodeId> {
        let position = number(name.strip_prefix(['s', 'S']).unwrap_or(name));
        let labelled =
            self.logs.servers().find(|server| self.logs.name(*server).eq_ignore_ascii_case(name));
        labelled.or(self.logs.servers().find(|server| Some(server.0) == position))
    }
}

fn number(text: &str) -> Option<u64> {
    text.parse::<u32>().ok().filter(|number| number.to_string() == text).map(u64::from)
}

fn read_command(text: &str) -> Option<GivenCommand> {
    let sides = split_outside_quotes(text, '=').map(|side| {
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
    /// Writes a row for each server, and then the cuts.
    pub(super) fn rows(&self) -> Vec<String> {
        let has_labels = self.servers.iter().any(|log| log.label.is_some());
        let rows = self.by_server().map(|(server, log)| {
            let label = has_labels.then(|| format!("{}:", self.name(server)));
            let words = label.into_iter().chain([log.to_string()]).chain(self.state_words(server));
            words.collect::<Vec<_>>().join(" ")
        });
        rows.chain(self.cut_statements()).collect()
    }

    pub(super) fn state_words(&self, server: NodeId) -> Vec<String> {
        let GivenLog { state, outage, .. } = self.log(server);
        let leader = self.leader.filter(|leader| leader.server == server);
        let words = [
            leader.map(|_| "leader".to_owned()),
            outage.map(|outage| outage.word().to_owned()),
            leader.and_then(|it| it.term).or(state.term).map(|term| format!("term={term}")),
            state.vote.map(|vote| match vote {
                GivenVote::Nobody => "vote=none".to_owned(),
                GivenVote::For(candidate) if self.name(candidate).contains(' ') => {
                    format!("vote={candidate}")
                }
                GivenVote::For(candidate) => format!("vote={}", self.name(candidate)),
            }),
            state.commit_index.map(|index| format!("commit={index}")),
        ];
        words.into_iter().flatten().collect()
    }

    /// Like [`Self::rows`], but omits the labels if they would not be read back correctly.
    pub(crate) fn readable_rows(&self) -> Vec<String> {
        let rows = self.rows();
        if Self::parse(&rows.join(" / ")).is_ok_and(|read| read.rows() == rows) {
            return rows;
        }
        let mut unlabelled = self.clone();
        for log in &mut unlabelled.servers {
            log.label = None;
        }
        unlabelled.rows()
    }
}
