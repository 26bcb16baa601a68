//! What is so in the cluster at one moment. Sentences, answers and panes all ask here, so that no two of them disagree.
//!
//! What is so and what a server knows of it are two things, and each has its function. What is to come is said only as
//! far as it is certain: "replaced if s2 reaches it". Read [`super::why`] for the answers that are made of this.

use super::claim::Claim;
use super::reach::{Obstacle, Reach};
use super::stores::StoreComparison;
use crate::cluster::{ClusterView, NodeView};
use crate::ids::{Index, NodeId, NodeSet};
use crate::log::Entry;
use crate::node::event::words::{count, entries, nodes, ticks};
use crate::node::{Role, RuleName};
use crate::transport::{AppendOutcome, Envelope, Message};

/// What the cluster has committed: all that any server ever knew to be committed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Committed {
    /// The last committed index.
    pub through: Index,
    /// Servers whose logs have all of it, each up to an index. Mostly one is enough; where different entries were taken
    /// for committed at one index, which never must be, there are more.
    pub logs: Vec<(NodeId, Index)>,
}

/// A sentence, and the same for a narrow place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Phrase {
    pub long: String,
    pub short: String,
}

impl Phrase {
    fn new(long: impl Into<String>, short: impl Into<String>) -> Self {
        Self { long: long.into(), short: short.into() }
    }
}

/// Why an entry is not committed.
#[derive(Clone, Copy, Debug)]
pub enum Open<'a> {
    /// A different entry is committed at its index.
    OtherCommitted(Entry<'a>),
    /// The same, and nobody has that one any more but in a snapshot.
    OtherCovered,
    /// No server that is up leads.
    NoLeader,
    /// Most of the leader's voters are in a higher term: they accept nothing from it.
    LeftBehind(NodeView<'a>),
    /// The leader does not have it.
    NotOnLeader {
        leader: NodeView<'a>,
        /// What it has at that index.
        theirs: Option<Entry<'a>>,
    },
    /// It is from an older term, and the leader has no entry from its own term after it.
    OldTerm(NodeView<'a>),
    /// The leader has to count enough copies.
    Counting {
        leader: NodeView<'a>,
        /// Of which entry: of itself, or of one after it from the leader's own term.
        with: Entry<'a>,
    },
}

/// One look at everything.
pub struct Facts<'a> {
    pub view: ClusterView<'a>,
    pub reach: Reach,
    /// The live leader of the highest term.
    pub leader: Option<NodeView<'a>>,
    committed: Committed,
    observer: Option<&'a (dyn Fn(Claim) + Sync)>,
}

impl<'a> Facts<'a> {
    /// Looks. How far the cluster has committed is known to [`crate::check`], which saw it happen.
    pub fn of(view: ClusterView<'a>, committed: Committed) -> Self {
        let leader = view.leader().and_then(|leader| view.node(leader));
        Self { view, reach: Reach::of(view), leader, committed, observer: None }
    }

    /// The same facts, which tell an observer every claim that is made of them.
    #[must_use]
    pub fn observed_by(self, observer: &'a (dyn Fn(Claim) + Sync)) -> Self {
        Self { observer: Some(observer), ..self }
    }

    pub(crate) fn claim(&self, claim: impl FnOnce() -> Claim) {
        if let Some(observer) = self.observer {
            observer(claim());
        }
    }

    /// Hands out a value, and makes its claim.
    pub(super) fn claimed<T: Copy>(&self, value: T, claim: impl FnOnce(T) -> Claim) -> T {
        self.claim(|| claim(value));
        value
    }

    /// How the stores compare, with up to `keys_max` of the keys that differ.
    pub fn stores(&self, keys_max: usize) -> StoreComparison<'a> {
        let stores = StoreComparison::of(self.view, keys_max);
        if let Some(reference) = stores.reference {
            let keys = || stores.keys.iter().map(|key| key.to_vec()).collect();
            self.claim(|| {
                Claim::StoresDiffer(reference.id(), stores.differing, keys(), stores.has_more)
            });
        }
        stores
    }

    /// The last index that any server ever knew to be committed.
    pub fn committed(&self) -> Index {
        self.committed.through
    }

    /// The committed entry at an index, from any server that has it.
    pub fn committed_entry(&self, index: Index) -> Option<Entry<'a>> {
        self.committed_entries(index).next()
    }

    /// The same: more than one where different entries were taken for committed.
    fn committed_entries(&self, index: Index) -> impl Iterator<Item = Entry<'a>> {
        let logs = self.committed.logs.iter().filter(move |(_, through)| index <= *through);
        logs.filter_map(move |(node, _)| self.view.node(*node)?.log().entry(index))
    }

    /// Whether that very entry is committed: for ever, also where no live server knows of it.
    pub fn is_committed(&self, entry: Entry<'_>) -> bool {
        let is = self.committed_entries(entry.index).any(|committed| committed == entry);
        self.claimed(is, |is| Claim::Committed(entry.position(), is))
    }

    /// Another entry that was taken for committed at the same index.
    pub fn other_committed(&self, entry: Entry<'_>) -> Option<Entry<'a>> {
        self.committed_entries(entry.index).find(|committed| *committed != entry)
    }

    /// The live servers that know that very entry to be committed.
    pub fn know_commit_of(&self, entry: Entry<'_>) -> NodeSet {
        let covered = self.covered(entry);
        let knows = self.those(|node| {
            node.commit_index() >= entry.index
                && (node.log().entry(entry.index) == Some(entry) || covered.contains(node.id()))
        });
        self.claimed(knows, |knows| Claim::KnowCommitted(entry.position(), knows))
    }

    /// The servers that have that very entry in a snapshot. Only what is committed is ever in one.
    pub fn covered(&self, entry: Entry<'_>) -> NodeSet {
        let all = self.those(|node| node.log().base().index >= entry.index);
        if all.is_empty() || self.is_committed(entry) { all } else { NodeSet::EMPTY }
    }

    /// The disks that hold that very entry, in a log or in a snapshot, whether they count or not.
    pub fn held(&self, entry: Entry<'_>) -> NodeSet {
        let covered = self.covered(entry);
        self.those(|node| {
            entry.index <= node.durable_index()
                && (node.log().entry(entry.index) == Some(entry) || covered.contains(node.id()))
        })
    }

    /// Whether what is committed at an index stands in snapshots only.
    fn is_only_covered(&self, index: Index) -> bool {
        index <= self.committed()
            && self.committed_entry(index).is_none()
            && self.view.nodes().any(|node| node.log().base().index >= index)
    }

    /// Whether a different entry is committed at an entry's index, whoever has it. Before that, nothing is decided:
    /// also the entry of a leader can still give way.
    pub fn conflicts(&self, entry: Entry<'_>) -> bool {
        self.other_committed(entry).is_some() || self.is_only_covered(entry.index)
    }

    /// Whether an entry is not committed, and still may be.
    pub fn is_open(&self, entry: Entry<'_>) -> bool {
        self.committed_entry(entry.index).is_none() && !self.conflicts(entry)
    }

    /// The live leaders of the highest term that has one: more than one only while a rule is off.
    pub fn leaders(&self) -> impl Iterator<Item = NodeView<'a>> {
        let term = self.leader.map(|leader| leader.hard_state().term);
        let leads = move |node: &NodeView<'_>| {
            node.role() == Some(Role::Leader) && Some(node.hard_state().term) == term
        };
        self.view.nodes().filter(leads)
    }

    /// Whether some server is in a newer term than this one: a leader of an older term is no leader for long.
    pub fn is_stale(&self, node: NodeView<'_>) -> bool {
        self.view.nodes().any(|other| other.hard_state().term > node.hard_state().term)
    }

    /// Whether a majority of its voters is in a higher term than this server.
    pub fn is_left_behind(&self, node: NodeView<'_>) -> bool {
        self.in_higher_term(node).is_enough()
    }

    /// Whether a server leads although the others have gone on: another leads a higher term, or the majority that it
    /// reaches accepts nothing new from it.
    pub fn is_stale_leader(&self, node: NodeView<'_>) -> bool {
        let term = |node: NodeView<'_>| node.hard_state().term;
        node.role() == Some(Role::Leader)
            && (self.leader.map(term) > Some(term(node))
                || self.reach.has_majority(node.id()) && self.is_left_behind(node))
    }

    /// Whom a leader counts as holders of an index, or will count once the replies have arrived that are in flight.
    pub fn counted_soon(&self, leader: NodeView<'_>, index: Index) -> NodeSet {
        let (id, term) = (leader.id(), leader.hard_state().term);
        let known = self.acknowledged(leader, index);
        let replies = self.view.flights().filter(|flight| {
            let Envelope { to, term: of, message, .. } = &flight.envelope;
            (*to, *of) == (id, term) && flight.is_deliverable() && acknowledges(message, index)
        });
        known.of(known.counted().or(replies.map(|flight| flight.envelope.from).collect())).counted()
    }

    /// Whether a leader may count a majority of copies as things are: it reaches enough servers,
    /// or enough have answered.
    pub fn can_count(&self, leader: NodeView<'_>, index: Index) -> bool {
        let reached = self.reached(leader);
        reached.is_enough() || reached.of(self.counted_soon(leader, index)).is_enough()
    }

    /// To whom a leader hands its leadership, what that one still needs, and for how long: `lacks #4-5`, `6 ticks`.
    pub fn transfer(&self, leader: NodeView<'_>) -> Option<(NodeId, String, String)> {
        let transfer = leader.raft()?.transferring()?;
        let (log, last) = (leader.log(), leader.log().last_index());
        let target = self.view.node(transfer.to)?;
        let theirs = target.log();
        let shared = (1..=last.min(theirs.last_index()).0).rev().map(Index);
        let is_shared = |index: &Index| match (log.term_at(*index), theirs.term_at(*index)) {
            (Some(mine), Some(its)) => mine == its,
            // One of them has a snapshot there.
            _ => *index <= target.commit_index(),
        };
        let shared = shared.into_iter().find(is_shared);
        let needs = match shared.unwrap_or_default() {
            through if through < last => format!("lacks {}", entries(through.next(), last)),
            _ if !leader.progress(transfer.to).is_some_and(|known| known.holds_through(last)) => {
                format!("has its whole log, but {} does not know that yet", leader.id())
            }
            _ => "has its whole log".to_owned(),
        };
        Some((transfer.to, needs, ticks(transfer.left)))
    }

    /// What keeps a server from getting an answer of another, in words; `None` where nothing does.
    pub fn out_of_reach(&self, from: NodeId, to: NodeId) -> Option<String> {
        let damage = self.view.node(to).and_then(NodeView::damage);
        Some(match self.reach.obstacle(from, to) {
            Some(Obstacle::Down(node)) if damage.is_some() => {
                format!("{node} is down, and its disk is damaged")
            }
            Some(Obstacle::Down(node)) => format!("{node} is down"),
            Some(Obstacle::Paused(node)) => format!("{node} is {}", self.view.paused_word()),
            Some(Obstacle::Cut(a, b)) => format!("{to} is out of reach: the link {a}▸{b} is cut"),
            Some(Obstacle::Lost(a, b)) => {
                format!("{to} is out of reach: messages from {a} to {b} are dropped on purpose")
            }
            None if self.view.node(to).is_some_and(|node| !node.syncs()) => {
                format!("{to}'s disk does not sync")
            }
            None => return None,
        })
    }

    /// What becomes of an entry of a server: who has it, whether it is committed, and what it waits for.
    pub fn fate(&self, node: NodeView<'a>, entry: Entry<'a>) -> Phrase {
        let held = self.held(entry);
        let on = match held.len() {
            0 => "on no disk yet".to_owned(),
            _ => format!("on {}", nodes(held)),
        };
        let on_some = format!("on {}", self.copies(entry, None));
        if self.is_committed(entry) {
            let knows = self.know_commit_of(entry);
            let remark = if let Some(other) = self.other_committed(entry) {
                format!(
                    "; but a different #{}, from term {}, is committed too",
                    other.index, other.term
                )
            } else if knows.is_empty() {
                "; no server that is up knows that".to_owned()
            } else if node.is_up() && !knows.contains(node.id()) {
                format!("; {} does not know that yet", node.id())
            } else {
                String::new()
            };
            return Phrase::new(
                format!("committed, {on}{remark}"),
                format!("committed, {on_some}"),
            );
        }
        let waits = self.waits_for(node, entry);
        Phrase::new(format!("{on}; {}", waits.long), format!("{on_some}, {}", waits.short))
    }

    /// Why an entry is not committed, which it is not.
    pub fn open(&self, entry: Entry<'a>) -> Open<'a> {
        let Entry { index, term, .. } = entry;
        if let Some(other) = self.committed_entry(index) {
            return Open::OtherCommitted(other);
        }
        if self.is_only_covered(index) {
            return Open::OtherCovered;
        }
        let Some(leader) = self.leader else {
            return Open::NoLeader;
        };
        if self.is_left_behind(leader) && self.view.rules().holds(RuleName::StaleTermRefused) {
            return Open::LeftBehind(leader);
        }
        let theirs = leader.log().entry(index);
        if theirs != Some(entry) {
            return Open::NotOnLeader { leader, theirs };
        }
        let current = leader.hard_state().term;
        let counts_all = !self.view.rules().holds(RuleName::CommitOwnTermOnly);
        let counting = |with: Entry<'a>| {
            let (entry, id) = (entry.position(), leader.id());
            self.claim(|| Claim::CommitsWith { entry, with: with.index, leader: id });
            Open::Counting { leader, with }
        };
        if term == current || counts_all {
            return counting(entry);
        }
        let last = leader.log().last();
        let first = leader.log().first_of_run(last.index);
        let own = leader.log().entry(first).filter(|_| last.term == current);
        own.map_or(Open::OldTerm(leader), counting)
    }

    fn waits_for(&self, node: NodeView<'a>, entry: Entry<'a>) -> Phrase {
        let Entry { index, term, .. } = entry;
        match self.open(entry) {
            Open::OtherCommitted(other) => Phrase::new(
                format!("a different #{index}, from term {}, is committed", other.term),
                "another is committed",
            ),
            Open::OtherCovered => Phrase::new(
                format!("a different #{index} is committed, and only snapshots have it"),
                "another is committed",
            ),
            Open::NoLeader => Phrase::new("there is no leader to commit it", "no leader"),
            Open::LeftBehind(leader) => {
                let (name, leads) = (leader.id(), leader.hard_state().term);
                Phrase::new(
                    format!(
                        "{name} leads term {leads}, but most of its voters are in a higher term"
                    ),
                    format!("{name} is stale"),
                )
            }
            Open::NotOnLeader { leader, theirs } => {
                let (name, leads) = (leader.id(), leader.hard_state().term);
                let then = self.replaced(node, leader, theirs);
                Phrase::new(
                    format!("not on {name}, the leader of term {leads}: {then}"),
                    format!("not on {name}"),
                )
            }
            Open::OldTerm(leader) => {
                let current = leader.hard_state().term;
                Phrase::new(
                    format!(
                        "from term {term}: it can only be committed together with an entry from term {current} (§5.4.2)"
                    ),
                    format!("needs one from term {current} after it"),
                )
            }
            Open::Counting { leader, with } => self.counting(leader, with, entry),
        }
    }

    /// When a leader replaces an entry that it does not have: it has another one there, or none.
    pub(super) fn replaced(
        &self,
        node: NodeView<'a>,
        leader: NodeView<'a>,
        theirs: Option<Entry<'a>>,
    ) -> String {
        let (name, id) = (leader.id(), node.id());
        if node.hard_state().term > leader.hard_state().term {
            return format!(
                "{id} is in term {} and rejects everything from {name}",
                node.hard_state().term
            );
        }
        match theirs {
            _ if leader.progress(id).is_none() => {
                format!("it stays, because {name} sends entries only to members")
            }
            _ if !self.view.rules().holds(RuleName::ConflictReplaced) => {
                "it stays, because conflict-replaced is off".to_owned()
            }
            Some(_) => format!("it is replaced if {name} reaches {id}"),
            None => {
                format!("it is replaced only if {name} appends an entry there and reaches {id}")
            }
        }
    }

    /// What a leader still needs to commit an entry by counting another, or the same.
    fn counting(&self, leader: NodeView<'a>, with: Entry<'a>, entry: Entry<'a>) -> Phrase {
        let (name, copies) = (leader.id(), self.copies(with, Some(leader)));
        let needed = copies.needed();
        let (long, short) = if !self.can_count(leader, with.index) {
            let reaches = format!("{name} reaches {}", self.reached(leader));
            (format!("{reaches} and needs {needed}"), reaches)
        } else if copies.is_enough() {
            let known = self.acknowledged(leader, with.index).counted().len() as u64;
            let copies = count(known, "copy", "copies");
            (
                format!("{name} knows of {copies} and needs {needed}"),
                format!("{name} knows of {known}"),
            )
        } else {
            let more = count(copies.missing() as u64, "more copy", "more copies");
            (format!("{more} needed for a majority"), format!("{needed} needed"))
        };
        if with.index == entry.index {
            return Phrase::new(long, short);
        }
        Phrase::new(format!("it waits for #{}: {long}", with.index), short)
    }
}

/// Whether a message says that its sender's disk has an index.
pub(super) fn acknowledges(message: &Message, index: Index) -> bool {
    matches!(message, Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. }
        if matches!(reply.outcome, AppendOutcome::Accepted { match_index } if match_index >= index))
}
