//! What is known of one node from its events: its memory, its log as a number, and its disk.

use super::chains::{Chains, NOTHING, link, place};
use super::committed_log::CommittedLog;
use super::disks::{Disk, Image};
use crate::cluster::{ClusterView, NodeView};
use crate::ids::{Index, NodeId, NodeSet, Term};
use crate::log::wire::members_of;
use crate::log::{Config, Entry, LogPosition, Members, RaftLog};

/// What is known of all logs.
pub(super) type Known<'a> = (&'a Chains, &'a CommittedLog);

/// One node, as its observer knows it.
#[derive(Clone, Debug)]
pub(super) struct Watched {
    pub(super) id: NodeId,
    /// The members that its log names, each with the entry; before the first one those with which the cluster began.
    changes: Vec<(Index, Members)>,
    began_with: Members,
    pub(super) is_up: bool,
    pub(super) term: Term,
    /// The highest term that it ever spoke in.
    pub(super) spoken: Term,
    pub(super) leading: Option<Term>,
    /// The end of its log, and the number up to there.
    pub(super) last: LogPosition,
    pub(super) hash: u64,
    /// Where its log begins to differ from those that hold the same index and term: that index, and its own numbers
    /// from there on.
    own: Option<(Index, Vec<u64>)>,
    pub(super) commit: Index,
    pub(super) applied: Index,
    /// The last entry of its log that its disk has.
    pub(super) durable: Index,
    /// Up to where a snapshot took the place of its log last.
    installed: Index,
    pub(super) disk: Disk,
    /// It took entries in the step in which it ended, which nobody can read any more: what its disk has of them is
    /// taken from the disk. If that is damaged, nobody ever knows.
    pub(super) ended_unread: bool,
}

impl Watched {
    /// A node as it begins, in a cluster that began with so many: all that it has is on its disk.
    pub(super) fn new(node: NodeView<'_>, nodes: u64, chains: &mut Chains) -> Self {
        let first = NodeSet::first(nodes);
        // A server that came later knows of nobody.
        let voters = if first.contains(node.id()) { first } else { NodeSet::EMPTY };
        let mut watched = Self {
            id: node.id(),
            changes: node.snapshot().map(|it| (it.last.index, it.members)).into_iter().collect(),
            began_with: Config { voters }.into(),
            is_up: node.is_up(),
            term: node.hard_state().term,
            spoken: Term::ZERO,
            leading: None,
            last: LogPosition::default(),
            hash: NOTHING,
            own: None,
            commit: node.commit_index(),
            applied: node.applied_index(),
            durable: Index::ZERO,
            installed: Index::ZERO,
            disk: Disk::default(),
            ended_unread: false,
        };
        watched.read_again(node, chains);
        watched.disk = Disk::holding(watched.image(node));
        watched
    }

    /// Its log as it stands now, every entry of it: for after a crash, when the disk says what it is.
    pub(super) fn read_again(&mut self, node: NodeView<'_>, chains: &mut Chains) {
        let before = node.log().base();
        (self.last, self.hash, self.own) = (before, chains.at(before).unwrap_or(NOTHING), None);
        // What a snapshot covers had been read when it was in the log.
        self.changes.retain(|(index, _)| *index <= before.index);
        node.log().visit(Index::ZERO, node.log().last_index(), |entry| {
            self.note_change(&entry);
            let hash = link(self.hash, entry.term, entry.payload);
            // Whether it agrees with the others was checked when it came.
            let _ = self.put(place(entry.index, entry.term), hash, chains);
        });
        (self.durable, self.installed) = (self.last.index, Index::ZERO);
    }

    /// Notes the members that an entry names, where it does.
    pub(super) fn note_change(&mut self, entry: &Entry<'_>) {
        if let Some(members) = members_of(entry.payload.as_bytes()) {
            self.changes.push((entry.index, members));
        }
    }

    /// The members that count at it: the last ones in its log.
    pub(super) fn members(&self) -> Members {
        self.changes.last().map_or(self.began_with, |(_, members)| *members)
    }

    /// The change of the members at an index, if there is one, with the entry and the members of the one before.
    pub(super) fn change_at(&self, index: Index) -> Option<(Members, Index, Members)> {
        let ((at, now), earlier) = self.changes.split_last()?;
        let (last, before) = earlier.last().copied().unwrap_or((Index::ZERO, self.began_with));
        (*at == index).then_some((*now, last, before))
    }

    /// Whether its disk was damaged and it does not run: what was on that disk can be asked of nobody any more.
    pub(super) fn is_lost(&self) -> bool {
        !self.is_up && self.disk.rotted.is_some()
    }

    /// Whether such a disk may have had an entry before: not one after its end, nor one of a term that it never saw.
    pub(super) fn may_have_lost(&self, at: LogPosition) -> bool {
        let had = self.disk.synced;
        let is_within = at.index <= had.last && at.term <= had.hard_state.term;
        self.is_lost() && (is_within || self.ended_unread)
    }

    /// What its disk gives back at this moment, of a node that was just read again.
    pub(super) fn image(&self, node: NodeView<'_>) -> Image {
        Image { hard_state: node.hard_state(), last: self.last.index, hash: self.hash }
    }

    /// One more entry at the end of its log; an error where another log holds that index and term and differs.
    #[inline]
    pub(super) fn put(
        &mut self,
        at: LogPosition,
        hash: u64,
        chains: &mut Chains,
    ) -> Result<(), ()> {
        let learned = chains.learn(at, hash);
        match (&mut self.own, learned) {
            (Some((_, own)), _) => own.push(hash),
            (None, Err(())) => self.own = Some((at.index, vec![hash])),
            (None, Ok(())) => {}
        }
        (self.last, self.hash) = (at, hash);
        learned
    }

    /// The changes of the members that its log names up to an index.
    pub(super) fn changes_through(&self, last: Index) -> Vec<(Index, Members)> {
        self.changes.iter().copied().take_while(|(index, _)| *index <= last).collect()
    }

    /// A snapshot took the place of its log and its store; `hash`: the number of the log that it stands for; `changes`:
    /// those of the members in there.
    pub(super) fn install(&mut self, last: LogPosition, hash: u64, changes: Vec<(Index, Members)>) {
        self.changes = changes;
        (self.last, self.hash, self.own) = (last, hash, None);
        (self.commit, self.applied, self.durable) = (last.index, last.index, Index::ZERO);
        self.installed = last.index;
        self.disk.install(last.index, hash);
    }

    /// How far its disk has its log. While a snapshot that took the place of the log is not synced, what the disk had
    /// before is still there, and that is what answers from before speak of.
    pub(super) fn on_disk(&self) -> Index {
        if self.durable >= self.installed {
            self.durable
        } else {
            self.durable.max(self.disk.synced.last)
        }
    }

    /// Its log is cut in memory, from an index on; `before`: the entry before that, with its number.
    pub(super) fn cut(&mut self, from: Index, before: (LogPosition, u64)) {
        (self.last, self.hash) = before;
        self.changes.retain(|(index, _)| *index < from);
        if let Some((first, own)) = &mut self.own {
            own.truncate(usize::try_from(from.above(*first)).unwrap_or(usize::MAX));
            if from <= *first {
                self.own = None;
            }
        }
        self.durable = self.durable.min(from.prev());
        self.disk.cut(from);
    }

    /// The number of its log up to an index; none beyond its end. What a snapshot covers is the committed log: that was
    /// checked when the snapshot was taken, and when it was installed.
    #[inline]
    pub(super) fn number_at(
        &self,
        index: Index,
        log: Option<&RaftLog>,
        (chains, committed): Known<'_>,
    ) -> Option<u64> {
        if index == self.last.index {
            return Some(self.hash);
        }
        if index == Index::ZERO {
            return Some(NOTHING);
        }
        if index > self.last.index {
            return None;
        }
        if let Some((first, own)) = &self.own
            && index >= *first
        {
            return own.get(usize::try_from(index.above(*first)).ok()?).copied();
        }
        match log?.term_at(index) {
            Some(term) => chains.at(place(index, term)),
            None => committed.at(index, chains),
        }
    }

    /// Its log, where it can be read: not in the step in which the node ends, before its end is told.
    pub(super) fn log<'a>(&self, view: ClusterView<'a>) -> Option<&'a RaftLog> {
        let node = view.node(self.id)?;
        (node.is_up() || !self.is_up).then(|| node.log())
    }
}

/// The last index, up to one, at which two logs agree: they do up to a place, and never after it.
pub(super) fn last_agreed(through: Index, agree: impl Fn(Index) -> bool) -> Index {
    let (mut low, mut high) = (0, through.0);
    while low < high {
        let middle = high - (high - low) / 2;
        if agree(Index(middle)) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    Index(low)
}
