//! Compares the rows that the user has typed with the state that the servers will have.

use super::Answers;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::Role;
use crate::raft::text::join_with;
use crate::sim::exam::model::given::{GivenLog, GivenState, GivenVote, Logs};
use crate::sim::exam::text::notation::StateWord;
use std::fmt;

/// How a server will differ from what its row says.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct RowChanges {
    /// The terms of the entries that are added to its log.
    pub(crate) entries: Vec<Term>,
    /// The log that replaces the row's, if a crash leaves an older one on the disk.
    pub(crate) log: Option<String>,
    /// The words that replace the row's words on the same topic, or that the row lacks.
    pub(crate) words: Vec<StateWord>,
}

impl RowChanges {
    /// With `is_complete`, a value that the row leaves out counts as a change too, unless it is the default.
    fn of(server: NodeId, typed: &Logs, actual: &Logs, is_complete: bool) -> Self {
        let (given, state) = (typed.log(server).state, actual.log(server).state);
        let is_down = typed.crashed().contains(server);
        let shown = GivenState {
            term: shown_value(given.term, state.term, Term::ZERO, is_complete),
            vote: shown_value(given.vote, state.vote, GivenVote::Nobody, is_complete),
            commit_index: if is_down {
                None
            } else {
                shown_value(given.commit_index, state.commit_index, Index::ZERO, is_complete)
            },
        };
        let typed_words = typed.words_for(server, given);
        let mut words = actual.words_for(server, shown);
        // A leader's words always include its term.
        words.retain(|word| shown.term.is_some() || word.name != "term");
        words.retain(|word| !typed_words.contains(word));
        if typed.role(server) != Role::Follower {
            if is_down {
                words.push(StateWord::plain("crashed"));
            } else if actual.role(server) == Role::Follower {
                words.push(StateWord::plain("follower"));
            }
        }
        let terms = |log: &GivenLog| log.entries.iter().map(|entry| entry.term).collect::<Vec<_>>();
        let actual_terms = terms(actual.log(server));
        if let Some(added) = actual_terms.strip_prefix(&terms(typed.log(server))[..]) {
            return Self { entries: added.to_vec(), log: None, words };
        }
        let log = actual.clone().without_commands().log(server).to_string();
        Self { entries: Vec::new(), log: Some(log), words }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether the log is replaced, or the term, the vote or the commit index differs. Roles and outages do not count.
    pub(crate) fn replaces_log_or_value(&self) -> bool {
        self.log.is_some() || self.words.iter().any(|word| word.value.is_some())
    }
}

/// A server's actual value, if its row has to show it.
fn shown_value<T: Copy + PartialEq>(
    given: Option<T>,
    actual: Option<T>,
    default: T,
    is_complete: bool,
) -> Option<T> {
    let actual = actual.unwrap_or(default);
    (given.is_some() || (is_complete && actual != default)).then_some(actual)
}

impl fmt::Display for RowChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let log = self.log.iter().map(|log| format!("the log {log}"));
        let entries = self.entries.iter().map(|term| format!("an entry from term {term}"));
        let words = self.words.iter().map(StateWord::to_string);
        f.write_str(&join_with("and", log.chain(entries).chain(words)))
    }
}

impl Answers {
    /// Compares `typed` with the state that these answers are about, which a run that continues will have.
    pub(crate) fn changes_in_run(&self, typed: &Logs) -> Vec<RowChanges> {
        let mut actual = self.logs.clone();
        for server in self.logs.servers() {
            actual.servers[server.slot()].state = self.logs.given_values(server);
        }
        typed.servers().map(|server| RowChanges::of(server, typed, &actual, true)).collect()
    }

    /// Compares `typed` with the state in which a new run starts.
    pub(crate) fn changes_at_start(&self, typed: &Logs, is_complete: bool) -> Vec<RowChanges> {
        let mut started = self.logs_as_started();
        for (log, (state, _)) in started.servers.iter_mut().zip(self.start().servers) {
            log.state.vote = Some(GivenVote::of(state.vote));
        }
        typed.servers().map(|server| RowChanges::of(server, typed, &started, is_complete)).collect()
    }

    /// Names the elections that give servers other terms or votes than those `typed`, as in `s5 won term 3`.
    pub(crate) fn wins_behind_changes(&self, typed: &Logs) -> Vec<String> {
        let Some(history) = self.history_of_state() else { return Vec::new() };
        let has_change = |term: Term| {
            self.logs.by_server().any(|(server, GivenLog { state, .. })| {
                let given = typed.given_values(server);
                state.term == Some(term) && (state.term, state.vote) != (given.term, given.vote)
            })
        };
        let wins = history.wins.iter().filter(|(term, _)| has_change(**term));
        wins.map(|(term, win)| format!("{} won term {term}", self.logs.name(win.leader))).collect()
    }
}
