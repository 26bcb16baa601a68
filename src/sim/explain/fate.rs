//! Describes the status of one entry: whether it is committed, and if not, what it is waiting for.

use super::claim::Claim;
use super::facts::{Facts, Phrase, UncommittedReason};
use crate::raft::log::Entry;
use crate::raft::node::event::words::{count, nodes};
use crate::raft::node::{Role, RuleName};
use crate::sim::cluster::NodeView;

impl Phrase {
    fn new(long: impl Into<String>, short: impl Into<String>) -> Self {
        Self { long: long.into(), short: short.into() }
    }
}

impl<'a> Facts<'a> {
    /// Describes the status of a server's entry: which disks hold it, whether it is committed, and what it waits for.
    pub fn fate(&self, node: NodeView<'a>, entry: Entry<'a>) -> Phrase {
        let holders = self.held(entry);
        let on_holders = if holders.is_empty() {
            "on no disk yet".to_owned()
        } else {
            format!("on {}", nodes(holders))
        };
        let copies = self.copies(entry, None);
        if self.is_committed(entry) {
            let remark = self.remark_on_committed(node, entry);
            return Phrase::new(
                format!("committed, {on_holders}{remark}"),
                format!("committed, on {copies}"),
            );
        }
        let Phrase { long, short } = self.describe_uncommitted(node, entry);
        Phrase::new(format!("{on_holders}; {long}"), format!("on {copies}, {short}"))
    }

    /// Returns a remark to append to a committed entry's status, starting with a semicolon. It is usually empty.
    fn remark_on_committed(&self, node: NodeView<'a>, entry: Entry<'a>) -> String {
        let informed_servers = self.know_commit_of(entry);
        if let Some(Entry { index, term, .. }) = self.other_committed(entry) {
            format!("; but a different #{index}, from term {term}, is committed too")
        } else if informed_servers.is_empty() {
            "; no server that is up knows that".to_owned()
        } else if node.is_up() && !informed_servers.contains(node.id()) {
            format!("; {} does not know that yet", node.id())
        } else {
            String::new()
        }
    }

    /// The reason that an entry is still open, that is, not committed. The entry must be uncommitted.
    pub fn open(&self, entry: Entry<'a>) -> UncommittedReason<'a> {
        let index = entry.index;
        if let Some(other) = self.committed_entry(index) {
            return UncommittedReason::OtherCommitted(other);
        }
        if self.is_only_in_snapshots(index) {
            return UncommittedReason::OtherCovered;
        }
        let Some(leader) = self.leader else {
            return UncommittedReason::NoLeader;
        };
        if let Some(reason) = self.counted_in_earlier_term(entry) {
            return reason;
        }
        self.claim(|| Claim::DependsOn(entry.position(), leader.id()));
        if self.is_left_behind(leader) && self.view.rules().is_on(RuleName::StaleTermRefused) {
            return UncommittedReason::LeftBehind(leader);
        }
        let leader_entry = leader.log().entry(index);
        if leader_entry != Some(entry) {
            return UncommittedReason::NotOnLeader { leader, theirs: leader_entry };
        }
        match self.entry_to_count(leader, entry) {
            Some(counted_entry) => UncommittedReason::Counting { leader, with: counted_entry },
            None => UncommittedReason::OldTerm(leader),
        }
    }

    /// [`UncommittedReason::Counting`] for a leader that can still commit the entry although a higher term has begun, for
    /// example with replies that were sent before; `None` if there is no such leader.
    fn counted_in_earlier_term(&self, entry: Entry<'a>) -> Option<UncommittedReason<'a>> {
        for leader in self.view.nodes().filter(|node| node.role() == Some(Role::Leader)) {
            if self.is_stale(leader)
                && leader.log().entry(entry.index) == Some(entry)
                && let Some(counted_entry) = self.entry_to_count(leader, entry)
                && self.can_count(leader, counted_entry.index)
            {
                return Some(UncommittedReason::Counting { leader, with: counted_entry });
            }
        }
        None
    }

    /// Returns the entry whose copies a leader must count to commit `entry`: either `entry` itself, or the first later
    /// entry from the leader's own term. Returns `None` if there is no such entry.
    pub(crate) fn entry_to_count(
        &self,
        leader: NodeView<'a>,
        entry: Entry<'a>,
    ) -> Option<Entry<'a>> {
        let log = leader.log();
        let leader_term = leader.hard_state().term;
        let counts_any_term = !self.view.rules().is_on(RuleName::CommitOwnTermOnly);
        let counted_entry = if entry.term == leader_term || counts_any_term {
            entry
        } else {
            let first_of_last_term = log.first_of_run(log.last_index());
            log.entry(first_of_last_term).filter(|first| first.term == leader_term)?
        };
        self.claim(|| Claim::CommitsWith {
            entry: entry.position(),
            with: counted_entry.index,
            leader: leader.id(),
        });
        Some(counted_entry)
    }

    fn describe_uncommitted(&self, node: NodeView<'a>, entry: Entry<'a>) -> Phrase {
        let Entry { index, term, .. } = entry;
        if let Some(conflict) = self.conflict_before(node, entry) {
            return Phrase::new(
                format!("it follows a conflict: a different #{conflict} is committed"),
                "after a conflict",
            );
        }
        match self.open(entry) {
            UncommittedReason::OtherCommitted(other) => Phrase::new(
                format!("a different #{index}, from term {}, is committed", other.term),
                "another is committed",
            ),
            UncommittedReason::OtherCovered => Phrase::new(
                format!("a different #{index} is committed, and only snapshots have it"),
                "another is committed",
            ),
            UncommittedReason::NoLeader => {
                Phrase::new("there is no leader to commit it", "no leader")
            }
            UncommittedReason::LeftBehind(leader) => {
                let leader_id = leader.id();
                let leader_term = leader.hard_state().term;
                Phrase::new(
                    format!(
                        "{leader_id} leads term {leader_term}, but most of its voters are in a higher term"
                    ),
                    if self.is_stale_leader(leader) {
                        format!("{leader_id} is stale")
                    } else {
                        "a higher term has begun".to_owned()
                    },
                )
            }
            UncommittedReason::NotOnLeader { leader, theirs: leader_entry } => {
                let leader_id = leader.id();
                let leader_term = leader.hard_state().term;
                let outlook = self.describe_overwrite(node, leader, leader_entry);
                Phrase::new(
                    format!("not on {leader_id}, the leader of term {leader_term}: {outlook}"),
                    format!("not on {leader_id}"),
                )
            }
            UncommittedReason::OldTerm(leader) => {
                let leader_term = leader.hard_state().term;
                Phrase::new(
                    format!(
                        "from term {term}: it can only be committed together with an entry from term {leader_term} (§5.4.2)"
                    ),
                    format!("needs one from term {leader_term} after it"),
                )
            }
            UncommittedReason::Counting { leader, with: counted_entry } => {
                let missing = self.describe_missing_copies(leader, counted_entry);
                if counted_entry.index == index {
                    return missing;
                }
                // The short form omits the counts of `counted_entry`, which could be mistaken for those of `entry`.
                let waits = format!("waits for #{}", counted_entry.index);
                let long = missing.long;
                Phrase::new(format!("it {waits}: {long}"), waits)
            }
        }
    }

    /// Describes when the leader will overwrite an entry that `node` has and the leader lacks. `leader_entry` is the
    /// leader's entry at that index.
    pub(super) fn describe_overwrite(
        &self,
        node: NodeView<'a>,
        leader: NodeView<'a>,
        leader_entry: Option<Entry<'a>>,
    ) -> String {
        let id = node.id();
        let term = node.hard_state().term;
        let leader_id = leader.id();
        let leader_last = leader.log().last();
        let has_diverged = node
            .log()
            .term_at(leader_last.index)
            .is_some_and(|entry_term| entry_term != leader_last.term);
        let rules = self.view.rules();
        // A repair needs replies, so it is not enough that the leader's messages arrive.
        let lacks_replies =
            self.reach.delivers(leader_id, id) && !self.reach.delivers(id, leader_id);
        let reaches = if lacks_replies { "hears" } else { "reaches" };
        if term > leader.hard_state().term {
            format!("{id} is in term {term} and rejects everything from {leader_id}")
        } else if leader.progress(id).is_none() {
            format!("it stays, because {leader_id} sends entries only to members")
        } else if !rules.is_on(RuleName::ConflictReplaced) {
            "it stays, because conflict-replaced is off".to_owned()
        } else if leader_entry.is_some() {
            format!("it is replaced if {leader_id} {reaches} {id}")
        } else if has_diverged && rules.is_on(RuleName::ConflictRemovesSuffix) {
            format!(
                "it is deleted if {leader_id} {reaches} {id}, because their logs differ at #{}",
                leader_last.index
            )
        } else {
            format!("it is replaced only if {leader_id} appends an entry there and {reaches} {id}")
        }
    }

    fn describe_missing_copies(&self, leader: NodeView<'a>, entry: Entry<'a>) -> Phrase {
        let leader_id = leader.id();
        let copies = self.copies(entry, Some(leader));
        let reached = self.reached(leader);
        if !reached.is_enough() && !self.can_count(leader, entry.index) {
            let reaches = format!("{leader_id} {}", self.reach_phrase(leader));
            Phrase::new(format!("{reaches} and needs {}", reached.needs()), reaches)
        } else if copies.is_enough() {
            let known = self.acknowledged(leader, entry.index);
            let known_count = known.counted().len() as u64;
            let known_copies = count(known_count, "copy", "copies");
            Phrase::new(
                format!("{leader_id} knows of {known_copies} and needs {}", known.needs()),
                format!("{leader_id} knows of {known_count}"),
            )
        } else {
            let more_copies = copies.more("copy", "copies");
            let long = if copies.is_joint() {
                format!("it needs {more_copies}")
            } else {
                format!("{more_copies} needed for a majority")
            };
            Phrase::new(long, format!("{} needed", copies.needs()))
        }
    }
}
