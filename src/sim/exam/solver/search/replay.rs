//! Replays the run that a [`Search`] has found, forwards and with real logs.

use super::{Leadership, NO_ENTRY, Search, State, Step};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::sim::exam::solver::class_set::{ClassId, ClassSet};
use crate::sim::exam::solver::classes::Stage;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree, Round};
use std::collections::BTreeMap;

/// A run from empty logs that meets the constraints.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct History {
    pub rounds: Vec<Round>,
    pub wins: BTreeMap<Term, Win>,
    /// The last term of each server whose term, vote or role is given, unless it stays in term 0.
    pub terms: BTreeMap<NodeId, Term>,
}

/// The result of a term that had a leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Win {
    pub leader: NodeId,
    /// All servers that can have voted for the leader.
    pub voters: NodeSet,
    /// The leader's commit index at the end of the term.
    pub commit_index: Index,
}

impl Search {
    /// Returns `None` if the replay fails, which can happen because classes over-approximate.
    pub(crate) fn history(&self, found: usize) -> Option<History> {
        let classes = &*self.classes;
        let mut tree = LogTree::empty(self.servers());
        let mut current = vec![NO_ENTRY; self.servers()];
        let mut history = History::default();
        let mut term = Term::ZERO;
        let mut id = found;
        while let Some((next, step)) = self.states[id].next {
            id = next;
            let Step::Term(leadership) = step else { continue };
            let State { depth, context, .. } = self.states[id];
            term = classes.stages[depth.stage].first_term().max(term.next());
            let before = tree.logs.clone();
            if let Some(leadership) = leadership {
                history.wins.insert(term, self.win(id, leadership, &tree)?);
                history.rounds.push(self.round(id, leadership, term, &mut tree, &mut current)?);
            }
            for voter in context.ending.iter() {
                history.terms.insert(voter, term);
                let Some(candidate) = classes.constraints.candidate(voter) else { continue };
                let own = before[voter.slot()];
                let lowest = tree.first_missing(own, tree.log(voter)).map_or(own, |it| it.min(own));
                if lowest > before[candidate.slot()] {
                    return None;
                }
            }
        }
        Some(history)
    }

    /// Holds the election of the term before a state. Returns `None` if the leader lacks votes.
    fn win(&self, state: usize, leadership: Leadership, tree: &LogTree) -> Option<Win> {
        let leader = NodeId::at_slot(leadership.leader);
        let votes = tree.votes(leader);
        let voters = votes.counted().intersection(self.supporters(state, leadership.leader));
        let (known, _) = self.pass_on_commits(state, leadership)?;
        let mut commit_index = self.classes.all[known].surviving.index;
        if self.states[state].context.committed != NO_ENTRY {
            commit_index = commit_index.max(tree.log(leader).index.next());
        }
        votes.of(voters).is_enough().then_some(Win { leader, voters, commit_index })
    }

    /// Changes the logs in `tree`, and their classes in `current`, as the leader of the term before a state does.
    fn round(
        &self,
        state: usize,
        Leadership { leader, before, after }: Leadership,
        term: Term,
        tree: &mut LogTree,
        current: &mut [ClassId],
    ) -> Option<Round> {
        let State { sets, depth, .. } = self.states[state];
        current[leader] = after;
        let leader = NodeId::at_slot(leader);
        let appended = match self.classes.stages[depth.stage] {
            Stage::Term { end } => {
                let lost_entries = u64::from(self.classes.all[after].has_lost_tail);
                end.index.above(tree.log(leader).index) + lost_entries
            }
            _ => u64::from(after != before),
        };
        tree.append(leader, term, appended);
        let mut copies = Vec::new();
        for follower in tree.servers().filter(|server| *server != leader) {
            let slot = follower.slot();
            let copy = self.choose_copy(follower, current[slot], sets[slot], after)?;
            if copy != current[slot] {
                let log = self.prefix_in_class(tree, tree.log(leader), copy)?;
                if tree.has(tree.log(follower), log) {
                    return None;
                }
                current[slot] = copy;
                tree.logs[slot] = log;
                copies.push((follower, log));
            }
        }
        Some(Round { term, leader, appended, copies })
    }

    /// Chooses a follower's log at the end of a term, from `allowed`. If possible, it copies more of its given log from the
    /// leader. Otherwise it keeps `current`, or copies as little as it must.
    fn choose_copy(
        &self,
        follower: NodeId,
        current: ClassId,
        allowed: ClassSet,
        leader_log: ClassId,
    ) -> Option<ClassId> {
        let classes = &*self.classes;
        let offered = allowed.intersection(classes.all[leader_log].prefixes);
        let wanted = classes.all[classes.of(classes.tree.log(follower))].prefixes;
        let progress =
            offered.intersection(wanted).difference(classes.all[current].prefixes).last();
        if progress.is_some() || allowed.contains(current) {
            return Some(progress.unwrap_or(current));
        }
        offered.iter().find(|copy| classes.all[*copy].repairable.contains(current))
    }

    /// The longest prefix of a leader's log that is in a class.
    fn prefix_in_class(&self, tree: &LogTree, log: LogEnd, class: ClassId) -> Option<LogEnd> {
        let class = &self.classes.all[class];
        if !class.has_lost_tail {
            return Some(class.surviving);
        }
        let mut tail_runs = tree.runs(log).take_while(|run| *run > class.surviving);
        tail_runs.find(|run| self.classes.stage_of(run.term) == class.stage)
    }
}
