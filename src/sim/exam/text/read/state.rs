//! The last step of parsing logs: turns the [`super::variables`] beside each log into that server's state.
//!
//! A value is checked only against its own row here. [`crate::sim::exam::solver::state_check`] judges the whole state.

use super::Refusal;
use super::labels::{bare, term_in_label};
use super::rows::Row;
use super::tokens::is_blank;
use super::variables::{Name, Variable, after_word};
use crate::raft::ids::{Index, NodeId, Term};
use crate::sim::exam::model::given::{GivenState, GivenVote, Logs, StatedLeader, TERM_MAX};
use crate::sim::exam::text::parse::quote;

/// The words for "no value", besides those for an empty cell.
const NULLS: [&str; 8] = ["", "null", "nil", "<nil>", "nobody", "-1", "⊥", "ø"];

/// Why a value is not used.
enum Unused {
    /// The variable is not part of a server's initial state, or already has a value.
    Superfluous,
    Contradicts(String),
}

/// Lets a word such as `down` after a log count like the remark `(down)`.
pub(super) fn add_statuses_to_remarks(rows: &mut [Row]) {
    for row in rows {
        let statuses = row.variables.iter().filter(|variable| variable.name == Name::Status);
        row.remarks.extend(statuses.map(|status| status.text.clone()));
    }
}

pub(super) fn has_word_leader(row: &Row) -> bool {
    row.variables.iter().any(|variable| variable.text.eq_ignore_ascii_case("leader"))
}

/// Sets each server's state from the variables in its row. Adds superfluous variables to `ignored`.
pub(super) fn assign(
    logs: &mut Logs,
    rows: &[&Row],
    counts_from_zero: bool,
    ignored: &mut Vec<String>,
) -> Result<(), Refusal> {
    for (server, row) in logs.servers().zip(rows) {
        check_has_log(row)?;
        let mut state = GivenState::default();
        for variable in &row.variables {
            if variable.stands_alone && row.label.is_none() {
                let (text, name) = (quote(&variable.text), logs.name(server));
                logs.reading_notes
                    .push(format!("{text} has no log beside it, so it was given to {name}."));
            }
            let reader = ValueReader { logs, server, counts_from_zero };
            match reader.read(variable, &mut state) {
                Ok(()) => {}
                Err(Unused::Superfluous) => ignored.push(variable.text.clone()),
                Err(Unused::Contradicts(reason)) => {
                    logs.note_ignored(server, &variable.text, &reason);
                }
            }
        }
        let last_term = logs.log(server).last().term;
        let term_in_label = match logs.leader.as_mut().filter(|leader| leader.server == server) {
            Some(leader) => leader.term.take_if(|term| *term < last_term),
            None => row.label.as_deref().and_then(term_in_label),
        };
        let stale_term = logs.term_led_by(server).filter(|_| logs.leader() != Some(server));
        state.term = state.term.or(term_in_label).or(stale_term);
        logs.servers[server.slot()].state = state;
        let term = row.variables.iter().find(|variable| variable.is_term());
        let commit = row.variables.iter().find(|variable| variable.name == Name::CommitIndex);
        logs.drop_values_of(server, term.map(|it| &*it.text), commit.map(|it| &*it.text));
    }
    if let Some(leader) = logs.leader() {
        complete_leader_term(logs, leader, rows[leader.slot()]);
    }
    Ok(())
}

/// Rejects `S1: Term 2`, which could mean either one entry, or the current term of a server with an empty log.
fn check_has_log(row: &Row) -> Result<(), Refusal> {
    let may_be_entry =
        |variable: &Variable| variable.name == Name::Term && !variable.text.contains('=');
    let is_unclear =
        row.is_blank() && !row.variables.is_empty() && row.variables.iter().all(may_be_entry);
    if is_unclear { Err(row.unreadable(&row.variables[0].text)) } else { Ok(()) }
}

/// Makes the leader's term its current term, as `leader term=4` does, if the text has any other values. If the term is
/// not given, uses the one in which the leader got votes, provided that all entries are from lower terms.
fn complete_leader_term(logs: &mut Logs, server: NodeId, row: &Row) {
    if !logs.has_state() || logs.log(server).dropped.term.is_some() {
        return;
    }
    let last_term = logs.servers.iter().map(|log| log.last().term).max();
    let voters = logs.servers.iter().filter(|log| log.state.vote == Some(GivenVote::For(server)));
    // The strict notation leaves the term open, and its word must mean the same here.
    let is_open = has_word_leader(row) || logs.log(server).state.term.is_some();
    let voted_term = voters
        .filter_map(|log| log.state.term)
        .max()
        .filter(|term| !is_open && Some(*term) > last_term && *term <= TERM_MAX.next());
    let term = logs.leader_term().or(voted_term);
    logs.leader = Some(StatedLeader { server, term });
    let state = &mut logs.servers[server.slot()].state;
    state.term = state.term.or(term);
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
            Name::VotedFor => set_once(&mut state.vote, self.vote(variable)?),
            Name::CommitIndex => set_once(&mut state.commit_index, self.commit_index(variable)?),
            Name::Status => Ok(()),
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
        match led_term.filter(|led_term| *led_term != term) {
            Some(led_term) => Err(Unused::Contradicts(format!("it leads term {led_term}"))),
            None => Ok(Some(term)),
        }
    }

    fn vote(self, variable: &Variable) -> Result<GivenVote, Unused> {
        let value = variable.value.as_str();
        if is_null(value) {
            return Ok(GivenVote::Nobody);
        }
        let is_strict = after_word(&variable.text, "vote=").is_some();
        match self.logs.server_for(value).filter(|_| is_strict).or(self.server_called(value)) {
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
        Ok(Index(number + u64::from(self.counts_from_zero)))
    }
}

fn is_null(value: &str) -> bool {
    is_blank(value) || is_blank(&bare(value)) || NULLS.contains(&bare(value).as_str())
}

fn set_once<T: PartialEq + Copy>(field: &mut Option<T>, value: T) -> Result<(), Unused> {
    if *field.get_or_insert(value) == value { Ok(()) } else { Err(Unused::Superfluous) }
}
