//! Gives each server the role and the state that its label and its [`super::variables`] describe.
//!
//! A value is checked only against its own row here. [`crate::sim::exam::solver::state_check`] judges the whole state.

use super::Refusal;
use super::labels::{Label, bare, means_down};
use super::rows::TextRow;
use super::tokens::is_blank;
use super::variables::{Name, Variable};
use crate::raft::ids::{Index, NodeId, Term};
use crate::sim::exam::model::faults::Outage;
use crate::sim::exam::model::given::{GivenState, GivenVote, Logs, StatedLeader, TERM_MAX};
use crate::sim::exam::text::notation::number_in;
use std::collections::BTreeSet;

/// Words in a label that say that a server is not the leader now.
const NEGATIONS: [&str; 8] = ["not", "non", "old", "former", "previous", "ex", "stale", "deposed"];
/// The words for "no value", besides those for an empty cell.
const NULLS: [&str; 8] = ["", "null", "nil", "<nil>", "nobody", "-1", "⊥", "ø"];

/// Why a value is not used.
enum Unused {
    /// The variable is not part of a server's initial state, or already has a value.
    Superfluous,
    Contradicts(String),
}

impl TextRow<'_> {
    fn statuses(&self) -> impl Iterator<Item = &Variable> {
        self.variables.iter().filter(|variable| variable.name == Name::Status)
    }

    fn has_status(&self, status: &str) -> bool {
        self.statuses().any(|variable| variable.value.eq_ignore_ascii_case(status))
    }

    /// Whether `leader` follows the log, as in the strict notation.
    fn has_word_leader(&self) -> bool {
        self.statuses().any(|it| !it.is_in_remark && it.text.eq_ignore_ascii_case("leader"))
    }

    fn label_words(&self) -> Vec<String> {
        self.label.as_ref().map(Label::words).unwrap_or_default()
    }

    fn outage(&self) -> Option<Outage> {
        let is_down = self.statuses().any(|it| means_down(&it.value))
            || self.label_words().iter().any(|it| means_down(it));
        if is_down {
            Some(Outage::Down)
        } else {
            self.has_status("paused").then_some(Outage::Paused)
        }
    }

    /// The number after `term` in the label, and the word before `term`.
    fn term_in_label(&self) -> Option<(Term, String)> {
        let words = self.label_words();
        let words = words.windows(3).find(|words| words[1] == "term")?;
        Some((Term(words[2].parse().ok()?), words[0].clone()))
    }
}

/// Sets each server's role and state. Adds superfluous variables to `ignored`.
pub(super) fn assign(
    logs: &mut Logs,
    rows: &[&TextRow<'_>],
    counts_from_zero: bool,
    ignored: &mut Vec<String>,
) -> Result<(), Refusal> {
    assign_roles(logs, rows)?;
    for (server, row) in logs.servers().zip(rows) {
        let mut state = GivenState::default();
        for variable in &row.variables {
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
            // The term of `old leader for term 4` may be a past one.
            None => {
                row.term_in_label().filter(|(_, word)| word != "for" && word != "of").map(|it| it.0)
            }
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

fn assign_roles(logs: &mut Logs, rows: &[&TextRow<'_>]) -> Result<(), Refusal> {
    let mut leaders = Vec::new();
    for (server, row) in logs.servers().zip(rows) {
        logs.servers[server.slot()].outage = row.outage();
        let words = row.label_words();
        let is_called_leader =
            row.has_status("leader") || words.iter().any(|word| word == "leader");
        if logs.log(server).is_down() || words.iter().any(|word| NEGATIONS.contains(&word.as_str()))
        {
            continue;
        }
        if !is_called_leader {
            if row.has_status("candidate") {
                logs.candidates.insert(server);
            }
            continue;
        }
        let lowest = logs.log(server).last().term.max(Term(1));
        let own_term = row.variables.iter().filter(|it| it.is_term()).find_map(|variable| {
            let term = Term(variable.number()?);
            (variable.is_term_in_remark() || term >= lowest).then_some(term)
        });
        let led_term =
            row.variables.iter().find(|it| it.name == Name::LedTerm).and_then(Variable::number);
        let term = row.term_in_label().map(|(term, _)| term).or(led_term.map(Term)).or(own_term);
        if term.is_some_and(|term| term == Term::ZERO || term > TERM_MAX.next()) {
            return Err(
                row.error(format!("the leader's term must be from 1 to {}", TERM_MAX.next()))
            );
        }
        leaders.push(StatedLeader { server, term });
    }
    // The text means that all lead at once only if each has a different term, or `leader` after its log.
    let terms: BTreeSet<_> = leaders.iter().filter_map(|leader| leader.term).collect();
    if leaders.len() > 1
        && terms.len() < leaders.len()
        && !leaders.iter().all(|it| rows[it.server.slot()].has_word_leader())
    {
        let note = "Several servers are called the leader, so no leader is assumed.";
        logs.reading_notes.push(note.to_owned());
        return Ok(());
    }
    leaders.sort_by_key(|it| it.term.unwrap_or(logs.log(it.server).last().term));
    logs.leader = leaders.pop();
    // A server with an entry from a higher term is only a former leader.
    leaders.retain(|it| it.term.is_none_or(|term| term >= logs.log(it.server).last().term));
    logs.earlier_leaders = leaders;
    Ok(())
}

/// Makes the leader's term its current term, as `leader term=4` does, if the text has any other values. If the term is
/// not given, uses the one in which the leader got votes, provided that all entries are from lower terms.
fn complete_leader_term(logs: &mut Logs, server: NodeId, row: &TextRow<'_>) {
    if !logs.has_state() || logs.log(server).dropped.term.is_some() {
        return;
    }
    let last_term = logs.servers.iter().map(|log| log.last().term).max();
    let voters = logs.servers.iter().filter(|log| log.state.vote == Some(GivenVote::For(server)));
    // The strict notation leaves the term open, and its word must mean the same here.
    let is_open = row.has_word_leader() || logs.log(server).state.term.is_some();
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
            Name::Status | Name::LedTerm => Ok(()),
            Name::Other => Err(Unused::Superfluous),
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
        let is_strict = variable.text.to_ascii_lowercase().starts_with("vote=");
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
