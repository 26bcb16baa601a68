//! Finds the terms, votes, commit indexes and roles that follow from an edit.
//!
//! The values that the user has changed are fixed. The old values are added to them in the order of their importance, and
//! each is kept if the [search](crate::sim::exam::solver::state_check) still finds a run. That run supplies the
//! values that were not kept.
//! Most old values fit, so they are tried many at a time, and a group is halved only if it fails.

use super::start::Start;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::Role;
use crate::sim::exam::model::given::{GivenState, GivenVote, Logs};
use crate::sim::exam::solver::constraints::Constraints;
use crate::sim::exam::solver::search::History;
use crate::sim::exam::solver::state_check::{StateCheck, StateVerdict};
use crate::sim::explain::facts::log_tree::LogTree;

/// The budget of each search. An old value is given up if this is not enough to find a run with it.
const TRIAL_WORK: u64 = 3_000_000;

/// An old value of a server.
#[derive(Clone, Copy, Debug)]
enum OldValue {
    /// A role, in a particular term or in any.
    Role(Role, Option<Term>),
    /// A term to try, unless one is already chosen.
    Term(Term),
    /// A vote belongs to the term in which it was cast.
    Vote(GivenVote, Option<Term>),
    /// A commit index to try, unless one is already chosen.
    CommitIndex(Index),
}

type Group = Vec<(NodeId, OldValue)>;

/// The result of an [`Adjustment`].
pub(super) enum Adjusted {
    /// The edited logs, with values that can occur.
    Possible(Logs),
    /// The values that the user has changed cannot occur, for this reason.
    Impossible(String),
    Unknown,
}

/// An incremental computation of the values that follow from an edit.
#[derive(Clone, Debug)]
pub(super) struct Adjustment {
    logs: Logs,
    tree: LogTree,
    kept: Constraints,
    /// A run that meets `kept`, once one is known.
    history: Option<History>,
    /// The groups that remain to be tried. The last one is being tried.
    groups: Vec<Group>,
    check: Option<StateCheck>,
}

impl Adjustment {
    /// `logs` is the result of [`Logs::as_edit_of`] for `original`.
    pub(super) fn new(logs: &Logs, original: &Logs, tree: &LogTree, budget: u64) -> Self {
        let mut kept = Constraints::of(logs, tree);
        let edited: NodeSet = logs.servers().filter(|it| is_edited(logs, original, *it)).collect();
        // Prefer the old values of servers that no edited server can reach, because the edit is least likely to affect them.
        let near = edited.iter().fold(edited, |near, it| near.union(logs.reached_by(it)));
        let mut servers: Vec<_> = logs.servers().take(original.servers.len()).collect();
        servers.sort_by_key(|it| {
            (edited.contains(*it), near.contains(*it), logs.role(*it) != Role::Leader)
        });
        let mut roles = Group::new();
        let mut terms = Group::new();
        let mut votes = Group::new();
        let mut commits = Group::new();
        let mut next_terms = Group::new();
        for server in servers {
            let (before, state) = (original.given_values(server), logs.given_values(server));
            let fixed = &mut kept.states[server.slot()];
            let is_old_term = state.term == before.term;
            if let Some(term) = state.term.filter(|_| is_old_term) {
                fixed.term = None;
                terms.push((server, OldValue::Term(term.max(logs.log(server).last().term))));
                next_terms
                    .extend(edited.contains(server).then(|| (server, OldValue::Term(term.next()))));
            }
            if let Some(vote) = fixed.vote.take_if(|_| state.vote == before.vote) {
                votes.push((server, OldValue::Vote(vote, before.term.or(state.term))));
            }
            if let Some(index) = state.commit_index.filter(|it| Some(*it) == before.commit_index) {
                fixed.commit_index = None;
                let indexes = commit_indexes(tree, server, index).into_iter();
                commits.extend(indexes.map(|index| (server, OldValue::CommitIndex(index))));
            }
            let role = logs.role(server);
            if role != Role::Follower && role == original.role(server) {
                kept.leaders.remove(server);
                kept.candidates.remove(server);
                roles.push((server, OldValue::Role(role, logs.log(server).state.term)));
            }
        }
        let groups = vec![[roles, terms, votes, commits, next_terms].concat(), Vec::new()];
        let check = Some(StateCheck::new(tree, kept.clone(), None, budget));
        Self { logs: logs.clone(), tree: tree.clone(), kept, history: None, groups, check }
    }

    /// Takes a small step, and adds its cost to `work`. Returns the result after the last step.
    pub(super) fn step(&mut self, work: &mut u64) -> Option<Adjusted> {
        let Some(group) = self.groups.last() else { return Some(self.result()) };
        let Some(check) = &mut self.check else {
            let trial = self.with(group);
            if trial == self.kept {
                self.groups.pop();
            } else {
                self.check = Some(StateCheck::without_reason(&self.tree, trial, TRIAL_WORK));
            }
            return None;
        };
        let verdict = check.step(work)?;
        self.check = None;
        let mut group = self.groups.pop()?;
        match verdict {
            StateVerdict::Yes(history) => {
                self.kept = self.with(&group);
                self.history = Some(history);
            }
            // The empty group tests the user's own values.
            StateVerdict::No(reason) if group.is_empty() => {
                return Some(Adjusted::Impossible(reason));
            }
            StateVerdict::Unknown if group.is_empty() => return Some(Adjusted::Unknown),
            _ if group.len() > 1 => {
                let second_half = group.split_off(group.len() / 2);
                self.groups.extend([second_half, group]);
            }
            _ => {}
        }
        None
    }

    /// The kept values, together with those of `group` that do not directly contradict them.
    fn with(&self, group: &Group) -> Constraints {
        let mut constraints = self.kept.clone();
        for &(server, value) in group {
            let state = &mut constraints.states[server.slot()];
            match value {
                OldValue::Role(role, term) => {
                    state.term = state.term.or(term);
                    if role == Role::Leader {
                        constraints.leaders.insert(server);
                    } else {
                        constraints.candidates.insert(server);
                    }
                }
                OldValue::Term(term) => state.term = state.term.or(Some(term)),
                OldValue::Vote(vote, term) if state.term == term => state.vote = Some(vote),
                OldValue::Vote(..) => {}
                OldValue::CommitIndex(index) => {
                    state.commit_index = state.commit_index.or(Some(index));
                }
            }
        }
        constraints
    }

    fn result(&self) -> Adjusted {
        let Some(history) = &self.history else { return Adjusted::Unknown };
        let start = Start::with_all_votes(history, &self.kept);
        let mut logs = self.logs.clone();
        for (server, log) in (1..).map(NodeId).zip(&mut logs.servers) {
            let was_given = log.state.term.or(log.dropped.term).is_some();
            let (state, _) = start.servers[server.slot()];
            log.state = GivenState {
                term: was_given.then_some(state.term),
                // The row shows this vote, so the verdict has to be about it too.
                vote: log.state.vote.and(Some(GivenVote::of(state.vote))),
                commit_index: self.kept.commit_index(server),
            };
        }
        logs.set_roles(self.kept.leaders, self.kept.candidates);
        Adjusted::Possible(logs)
    }
}

fn is_edited(logs: &Logs, original: &Logs, server: NodeId) -> bool {
    original.servers.get(server.slot()).is_none_or(|before| {
        before.last() != logs.log(server).last()
            || original.given_values(server) != logs.given_values(server)
            || original.role(server) != logs.role(server)
    })
}

/// The commit indexes to try for a server, from the highest down: its last safe entry up to `old`, and the ends of the
/// earlier terms.
fn commit_indexes(tree: &LogTree, server: NodeId, old: Index) -> Vec<Index> {
    let safe = tree.common_prefix(tree.safe_prefix(), tree.log(server));
    let is_on_majority = |index: &Index| {
        let holders = tree.servers_where(|log| tree.common_prefix(log, safe).index >= *index);
        tree.votes(server).of(holders).is_enough()
    };
    let highest = (0..=old.min(safe.index).0).map(Index).rfind(is_on_majority).unwrap_or_default();
    let term_ends = tree.runs(safe).map(|end| end.index).filter(|index| *index < highest);
    let mut indexes: Vec<_> = [highest].into_iter().chain(term_ends).chain([Index::ZERO]).collect();
    indexes.dedup();
    indexes
}

impl Logs {
    /// Corrects each old term and commit index that the edited log contradicts.
    pub(super) fn forget_outdated_values(&mut self, original: &Self) {
        for (log, before) in self.servers.iter_mut().zip(&original.servers) {
            if log.dropped.term.take_if(|term| Some(*term) == before.state.term).is_some() {
                log.state.term = Some(log.last().term);
                log.state.vote.take_if(|vote| Some(*vote) == before.state.vote);
            }
            if log
                .dropped
                .commit_index
                .take_if(|it| Some(*it) == before.state.commit_index)
                .is_some()
            {
                log.state.commit_index = Some(log.last().index);
            }
        }
        self.set_roles(self.in_role(Role::Leader), self.candidates);
    }
}
