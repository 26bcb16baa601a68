//! The last step of parsing logs: turns the [`super::variables`] beside each log into that server's state.
//!
//! A value is checked only against its own log here. [`crate::sim::explain::logs::start`] compares the servers.

use super::Refusal;
use super::labels::{bare, term_in_label};
use super::rows::Row;
use super::tokens::is_blank;
use super::variables::{Name, Variable};
use crate::raft::ids::{Index, NodeId, Term};
use crate::sim::explain::logs::given::{GivenState, GivenVote, Logs, TERM_MAX};
use crate::sim::explain::logs::parse::quote;

/// The words for "no value", besides those for an empty cell.
const NULLS: [&str; 8] = ["", "null", "nil", "<nil>", "nobody", "-1", "⊥", "ø"];

/// Why a value is not used.
enum Unused {
    /// The variable is not part of a server's initial state, or already has a value.
    Superfluous,
    Contradicts(String),
}

/// Sets each server's state from the variables in its row, and returns notes for the user. Adds superfluous variables
/// to `ignored`.
pub(super) fn assign(
    logs: &mut Logs,
    rows: &[&Row],
    counts_from_zero: bool,
    ignored: &mut Vec<String>,
) -> Result<Vec<String>, Refusal> {
    let mut notes = Vec::new();
    for (server, row) in logs.servers().zip(rows) {
        check_has_log(row)?;
        let mut state = GivenState::default();
        for variable in &row.variables {
            let reader = ValueReader { logs, server, counts_from_zero };
            match reader.read(variable, &mut state) {
                Ok(()) => {}
                Err(Unused::Superfluous) => ignored.push(variable.text.clone()),
                Err(Unused::Contradicts(reason)) => notes.push(format!(
                    "{}'s {} was ignored, because {reason}.",
                    logs.name(server),
                    quote(&variable.text)
                )),
            }
        }
        if state.term.is_none() && logs.leader() != Some(server) {
            let last_term = logs.log(server).last().term;
            state.term = row.label.as_deref().and_then(term_in_label).filter(|it| *it >= last_term);
        }
        logs.servers[server.slot()].state = state;
    }
    infer_leader_term(logs);
    Ok(notes)
}

/// Rejects `S1: Term 2`, which could mean either one entry, or the current term of a server with an empty log.
fn check_has_log(row: &Row) -> Result<(), Refusal> {
    let may_be_entry =
        |variable: &Variable| variable.name == Name::Term && !variable.text.contains('=');
    let is_unclear =
        row.is_blank() && !row.variables.is_empty() && row.variables.iter().all(may_be_entry);
    if is_unclear { Err(row.unreadable()) } else { Ok(()) }
}

/// If the leader's term is not given, uses the term in which it got votes, provided that all entries are from lower
/// terms.
fn infer_leader_term(logs: &mut Logs) {
    let last_term = logs.servers.iter().map(|log| log.last().term).max();
    let Some(leader) = logs.leader.as_mut().filter(|leader| leader.term.is_none()) else { return };
    let voters =
        logs.servers.iter().filter(|log| log.state.vote == Some(GivenVote::For(leader.server)));
    let term = voters.filter_map(|log| log.state.term).max();
    leader.term = term.filter(|term| Some(*term) > last_term && *term <= TERM_MAX.next());
}

#[derive(Clone, Copy)]
struct ValueReader<'a> {
    logs: &'a Logs,
    server: NodeId,
    counts_from_zero: bool,
}

impl ValueReader<'_> {
    fn read(self, variable: &Variable, state: &mut GivenState) -> Result<(), Unused> {
        match variable.name {
            Name::Term | Name::CurrentTerm => match self.term(variable)? {
                Some(term) => set_once(&mut state.term, term),
                None => Ok(()),
            },
            Name::VotedFor => set_once(&mut state.vote, self.vote(&variable.value)?),
            Name::CommitIndex => set_once(&mut state.commit_index, self.commit_index(variable)?),
            Name::Other | Name::Progress => Err(Unused::Superfluous),
        }
    }

    /// Reads a server's current term. Returns `None` for `(leader, term 4)`: the leader's term is stored and checked
    /// separately.
    fn term(self, variable: &Variable) -> Result<Option<Term>, Unused> {
        let term = Term(variable.number().ok_or(Unused::Superfluous)?);
        let led_term = self.logs.leader_term().filter(|_| self.logs.leader() == Some(self.server));
        if led_term == Some(term) && variable.is_term_in_remark() {
            return Ok(None);
        }
        let last_term = self.logs.log(self.server).last().term;
        if term < last_term {
            return Err(Unused::Contradicts(format!("its log has an entry from term {last_term}")));
        }
        match led_term.filter(|led_term| *led_term != term) {
            Some(led_term) => Err(Unused::Contradicts(format!("it leads term {led_term}"))),
            None => Ok(Some(term)),
        }
    }

    fn vote(self, value: &str) -> Result<GivenVote, Unused> {
        if is_null(value) {
            return Ok(GivenVote::Nobody);
        }
        match self.server_called(value) {
            Some(server) => Ok(GivenVote::For(server)),
            None if value == "0" => Ok(GivenVote::Nobody),
            None if value == "?" => Err(Unused::Superfluous),
            None => Err(Unused::Contradicts("no server has that name".to_owned())),
        }
    }

    /// Resolves a `votedFor` value. Labels take precedence over positions: if labels start at S0, `S1` is the second
    /// server.
    fn server_called(self, value: &str) -> Option<NodeId> {
        let Self { logs, server, .. } = self;
        let number_in = |name: &str| -> Option<u64> {
            name.trim_start_matches(|first: char| !first.is_ascii_digit()).parse().ok()
        };
        let unique_server = |is_called: &dyn Fn(&str) -> bool| {
            let mut servers = logs.servers().filter(|server| is_called(&logs.name(*server)));
            servers.next().filter(|_| servers.next().is_none())
        };
        let name = bare(value);
        match name.as_str() {
            "self" | "itself" | "me" => Some(server),
            "leader" if logs.leader().is_some() => logs.leader(),
            _ => unique_server(&|other| bare(other) == name)
                .or_else(|| {
                    unique_server(&|other| {
                        number_in(other).is_some_and(|it| number_in(&name) == Some(it))
                    })
                })
                .or_else(|| logs.server_named(value))
                .or_else(|| {
                    logs.server_named(&format!("s{name}")).filter(|_| number_in(&name).is_some())
                }),
        }
    }

    fn commit_index(self, variable: &Variable) -> Result<Index, Unused> {
        if is_null(&variable.value) && !variable.value.is_empty() {
            return Ok(Index::ZERO);
        }
        let number = variable.number().ok_or(Unused::Superfluous)?;
        let index = Index(number + u64::from(self.counts_from_zero));
        match self.logs.log(self.server).last().index {
            last if index <= last => Ok(index),
            Index::ZERO => Err(Unused::Contradicts("its log is empty".to_owned())),
            last => Err(Unused::Contradicts(format!("its log ends at #{last}"))),
        }
    }
}

fn is_null(value: &str) -> bool {
    is_blank(value) || is_blank(&bare(value)) || NULLS.contains(&bare(value).as_str())
}

fn set_once<T: PartialEq + Copy>(field: &mut Option<T>, value: T) -> Result<(), Unused> {
    if *field.get_or_insert(value) == value { Ok(()) } else { Err(Unused::Superfluous) }
}
