//! The commit index: a leader advances it by counting copies, and a follower as its leader says (§5.3, §5.4.2).
//!
//! [`super::rules::commit`] makes the decisions.

use super::effects::Effects;
use super::event::{CommitCause, Event, MembersCause};
use super::leader::Leadership;
use super::progress::Progress;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::commit::{self, CountFacts};
use super::rules::{RuleName, replication};
use crate::raft::ids::{Index, NodeMap, NodeSet};

impl RaftNode {
    /// Advances the leader's own `matchIndex` to what its disk has, as for any member (diss. 10.2.1).
    pub(super) fn count_own_disk(&mut self, effects: &mut Effects) {
        let last_index = self.log.last_index();
        let (new_match, rule_off) = self
            .rules
            .judge(|rules| replication::own_match(rules, self.saves.durable_index, last_index));
        let Some(progress) = self.progress_mut(self.id) else {
            return;
        };
        let old_match = progress.match_index;
        if new_match > old_match {
            let ack_index = new_match;
            progress.acknowledged(ack_index, new_match);
            let event = Event::MatchAdvanced { peer: self.id, from: old_match, to: new_match };
            effects.emit_with(rule_off, event);
            self.advance_commit(new_match, effects);
        }
    }

    /// Called when a member's `matchIndex` has reached `new_match`. Commits what a quorum holds, or reports why not.
    pub(super) fn advance_commit(&mut self, new_match: Index, effects: &mut Effects) {
        if new_match > self.commit_index {
            self.count_copies(new_match, effects);
        }
    }

    /// The slow path of [`Self::advance_commit`], for a `new_match` above the commit index.
    #[inline(never)]
    fn count_copies(&mut self, new_match: Index, effects: &mut Effects) {
        let RoleState::Leader(Leadership { progress, .. }) = &self.state else {
            unreachable!("only a leader counts copies");
        };
        let (index, servers) = self.commit_candidate(progress, new_match);
        let tally = self.tally(servers);
        let entry_term = self.log.term_at(index).unwrap_or_default();
        let current_term = self.hard_state.term;
        let (verdict, rule_off) = self.rules.judge(|rules| {
            // `judge` may try other rules, which can change the voters and the quorum size.
            let tally = if rules == self.rules { tally } else { self.tally_under(rules, servers) };
            let facts = CountFacts { entry_term, current: current_term, copies: tally };
            commit::commit_by_counting(rules, facts)
        });
        let holders = tally.counted();
        match verdict {
            Ok(()) => {
                let cause = CommitCause::Counted {
                    term: entry_term,
                    current: current_term,
                    holders,
                    needed: tally.needed(),
                    joint: tally.joint(),
                };
                self.commit_to(index, cause, rule_off, effects);
                self.start_reads(effects);
            }
            Err(why) => {
                let event = Event::CommitHeld { index, term: entry_term, holders, why };
                effects.emit_with(rule_off, event);
            }
        }
    }

    /// The entry to try to commit, and the servers that hold it.
    ///
    /// Returns the highest entry that a quorum holds. Lower entries need not be tried: if this one is from an earlier
    /// term, so are all before it. If no uncommitted entry has a quorum, returns `new_match`, so that an event can
    /// explain why that entry is not committed.
    #[inline(always)]
    fn commit_candidate(&self, progress: &NodeMap<Progress>, new_match: Index) -> (Index, NodeSet) {
        let mut servers_ahead = NodeSet::EMPTY;
        let mut are_all_at_new_match = true;
        for (node, &Progress { match_index, .. }) in progress.iter() {
            if match_index > self.commit_index {
                servers_ahead.insert(node);
                are_all_at_new_match &= match_index == new_match;
            }
        }
        // The usual case, which needs no sorting.
        if are_all_at_new_match {
            return (new_match, servers_ahead);
        }
        let match_index = |node| progress[node].match_index;
        let index = self.tally(servers_ahead).replicated_index(match_index).unwrap_or(new_match);
        let holders = servers_ahead.iter().filter(|node| match_index(*node) >= index).collect();
        (index, holders)
    }

    /// Retries the commit after a membership change, which may have shrunk the quorum. Emits nothing if there is no
    /// quorum.
    pub(super) fn commit_after_change(&mut self, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &self.state else {
            unreachable!("only a leader changes the members");
        };
        let mut servers_ahead = NodeSet::EMPTY;
        for (node, progress) in leadership.progress.iter() {
            if progress.match_index > self.commit_index {
                servers_ahead.insert(node);
            }
        }
        if self.tally(servers_ahead).is_enough() {
            self.advance_commit(self.log.last_index(), effects);
        }
    }

    /// Sets the commit index, if the rules allow. `rule_off` names a disabled rule that would have prevented the
    /// commit.
    #[inline(always)]
    pub(super) fn commit_to(
        &mut self,
        index: Index,
        cause: CommitCause,
        rule_off: Option<RuleName>,
        effects: &mut Effects,
    ) {
        let (new_commit, commit_rule_off) =
            self.rules.judge(|rules| commit::commit_after(rules, self.commit_index, index));
        let Some(new_commit) = new_commit else {
            return;
        };
        let event = Event::Commit { from: self.commit_index, to: new_commit, by: cause };
        effects.emit_with(rule_off.or(commit_rule_off), event);
        self.commit_index = new_commit;
        // Normally a configuration takes effect when it is appended, so a commit changes nothing. The members need an
        // update only if a membership rule is off, or was off earlier and left them stale.
        let are_members_stale = self.rules.is_on(RuleName::ConfigGoesWithItsEntry)
            && self.membership.latest() != self.members();
        if are_members_stale || !self.rules.is_on(RuleName::ConfigWhenAppended) {
            self.update_members(MembersCause::Committed, effects);
        }
    }
}
