//! The situations of a majority that has a leader: a repair, a write, or routine.

use super::{LeaderNews, Majority, Situation, fails_next_check};
use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::topics::Topic;

impl<'a> Majority<'a, '_> {
    pub(super) fn led_by(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        self.outdated_leader()
            .or_else(|| self.conflict(leader))
            .or_else(|| self.repair(leader))
            .or_else(|| self.single_write(leader))
            .or_else(|| self.restarted(leader))
            .or_else(|| self.diverged(leader))
            .or_else(|| self.minority_leader(Some(leader)))
            .or_else(|| self.waiting_for_first_write(leader))
            .or_else(|| self.routine(leader))
    }

    /// The followers that this leader is repairing, judging by the messages in flight.
    fn followers_in_repair(&self, leader: NodeView<'a>) -> impl Iterator<Item = NodeView<'a>> {
        let view = self.facts.view;
        self.topics.iter().filter_map(move |(number, topic)| {
            let Topic::Repair { follower, .. } = topic else { return None };
            let is_current =
                view.message_in_flight(number)?.envelope.term == leader.hard_state().term;
            if is_current && self.servers.contains(follower) { view.node(follower) } else { None }
        })
    }

    fn conflict(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let (follower, entry) =
            self.nodes().find_map(|node| Some((node, self.facts.entry_to_delete(node)?)))?;
        let progress = leader.progress(follower.id())?;
        let is_searching = progress.is_probing() && fails_next_check(leader, follower);
        Some(Situation::Conflict {
            leader: leader.id(),
            follower: follower.id(),
            entry,
            is_searching,
        })
    }

    fn repair(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let last = leader.log().last();
        let lacks_last = |node: &NodeView<'_>| node.log().term_at(last.index) != Some(last.term);
        let behind: NodeSet =
            self.followers_in_repair(leader).filter(lacks_last).map(NodeView::id).collect();
        if !behind.is_empty() {
            return Some(Situation::CatchingUp(behind));
        }
        // Without the leader's no-op, a follower's log can extend beyond the leader's.
        let repaired = self.followers_in_repair(leader).find(|node| node.log().last() == last)?;
        Some(Situation::Repaired(repaired.id()))
    }

    fn restarted(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let has_yet_to_apply = |node: &NodeView<'a>| {
            let is_store_new = match node.snapshot() {
                // A server that knows the leader may have taken this snapshot since it started.
                Some(snapshot) => {
                    node.applied_index() == snapshot.last.index && node.leader().is_none()
                }
                None => node.applied_index() == Index::ZERO,
            };
            node.incarnation() > 1 && is_store_new && node.applied_index() < leader.commit_index()
        };
        self.nodes().find(has_yet_to_apply).map(Situation::Restarted)
    }

    fn single_write(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        if self.facts.view.load().is_some() {
            return None;
        }
        let mut waiting = leader.waiting().filter_map(|(_, index)| index);
        let entry = leader.log().entry(waiting.find(|index| *index > leader.commit_index())?)?;
        let reached = self.facts.reached(leader);
        let holders = self.facts.servers_where(|node| node.log().entry(entry.index) == Some(entry));
        if self.servers.difference(holders).is_empty() {
            return Some(Situation::Copied { reached, entry, holders });
        }
        Some(Situation::Write { reached, entry: Some(entry) })
    }

    /// Detects old entries that stay uncommitted or unreplaced until the first write, because the leader appended no
    /// no-op.
    fn waiting_for_first_write(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let last = leader.log().last();
        if last.term == leader.hard_state().term || self.facts.view.load().is_some() {
            return None;
        }
        if leader.commit_index() < last.index {
            return Some(Situation::OldEntries { leader });
        }
        let follower = self.nodes().find(|node| {
            node.log().last_index() > last.index
                && node.log().term_at(last.index) == Some(last.term)
        })?;
        Some(Situation::Surplus { leader, follower })
    }

    fn diverged(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let outside = self.members().filter(|node| !self.servers.contains(node.id()));
        let divergences = outside.filter_map(|node| self.facts.divergence(leader, node));
        let divergence = divergences.min_by_key(|it| it.absent.role() != Some(Role::Leader))?;
        Some(Situation::Diverged(divergence))
    }

    fn routine(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let reached = self.facts.reached(leader);
        let up: NodeSet = self.members().filter(|node| node.is_up()).map(NodeView::id).collect();
        let minority = up.difference(self.servers);
        Some(if !minority.is_empty() {
            Situation::MinorityCutOff { reached, minority }
        } else if self.facts.view.load().is_some() {
            Situation::Write { reached, entry: None }
        } else {
            let has_timers = reached.voters().len() > 1;
            Situation::Led { leader, reached, news: self.news(leader)?, has_timers }
        })
    }

    fn news(&self, leader: NodeView<'a>) -> Option<LeaderNews<'a>> {
        let (log, commit) = (leader.log(), leader.commit_index());
        if log.term_at(commit) != Some(leader.hard_state().term) {
            return self.facts.votes(leader).map(LeaderNews::Won);
        }
        let knowing_count = self.nodes().filter(|node| node.commit_index() >= commit).count();
        if knowing_count < self.servers.len()
            && let Some(entry) = log.entry(commit)
            && self.facts.copies(entry, Some(leader)).is_enough()
        {
            // The leader is one of those that know.
            return Some(LeaderNews::Committed { entry, is_known_to_some: knowing_count > 1 });
        }
        let agrees = |node: NodeView<'a>| {
            node.is_up()
                && node.log().last() == log.last()
                && node.applied_index() == log.last_index()
        };
        let is_agreed = self.members().all(agrees);
        Some(if is_agreed { LeaderNews::Agreed } else { LeaderNews::Idle })
    }
}
