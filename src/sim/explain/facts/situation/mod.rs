//! Summarises what the cluster as a whole is doing, from its current state alone.
//!
//! Outside [standard Raft](Facts::is_standard_raft), the summaries lack some predictions.
//! [`crate::sim::explain::wording::situation`] turns them into sentences, which
//! `tests/sim/spec/claims/now.rs` checks on random runs.
//!
//! [`replication`] has the situations with a leader, and [`elections`] those without one.

mod elections;
mod replication;

use super::Facts;
use super::conflict::Divergence;
use super::disturbance::Disturbance;
use super::election::Election;
use super::topics::{Topic, Topics};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Entry, Payload};
use crate::raft::node::{Role, Tally};
use crate::raft::transport::{Envelope, MessageKind};
use crate::sim::cluster::NodeView;

/// Maximum number of conflicting entries to search for a client's write.
const CONFLICTS_SEARCHED_MAX: usize = 64;

/// What the cluster is doing. The *majority* is the group of connected servers that is large enough to elect a leader.
#[derive(Clone, Copy)]
pub(crate) enum Situation<'a> {
    /// There is a fault other than a crash or a clean partition. `reached` counts the servers that the leader reaches,
    /// if there is a leader.
    Disturbed { disturbance: Disturbance, reached: Option<Tally> },
    /// Even the largest group of connected servers is too small to elect a leader.
    NoMajority { largest: Tally },
    /// A follower must delete `entry`, because a different entry is committed at its index. `is_searching` is true until the
    /// leader has gone back to an index at which their logs match.
    Conflict { leader: NodeId, follower: NodeId, entry: Entry<'a>, is_searching: bool },
    /// The leader is sending these followers the entries that they have missed.
    CatchingUp(NodeSet),
    /// This follower's log has been repaired, and its last reply is in flight.
    Repaired(NodeId),
    /// A follower has restarted, and has not applied its log again. Its store is empty, or is that of its snapshot.
    Restarted(NodeView<'a>),
    /// No server can win `term` without the `absent` voters. `needs_timeout` is true unless a pre-vote for a later term has
    /// already begun.
    SplitVote { term: Term, absent: NodeSet, needs_timeout: bool },
    /// All candidates in the majority have lost the election of `term`, unless `absent` voters return.
    Defeat { candidates: NodeSet, term: Term, absent: NodeSet, needs_timeout: bool },
    /// A candidate or pre-candidate collects votes.
    Candidate { node: NodeView<'a>, votes: Tally, phase: Phase },
    /// Several candidates can still win the same term.
    Rivals { candidates: NodeSet, voters: Tally },
    /// A leader in the majority has yet to adopt a higher term.
    Outdated { leader: NodeId, higher_term: Term, yields_to_any_message: bool },
    /// The leader is replicating this entry for a client. `entry` is `None` under a continuous write load.
    Write { reached: Tally, entry: Option<Entry<'a>> },
    /// Every server that the leader reaches has a client's entry, but the leader has not committed it yet.
    Copied { reached: Tally, entry: Entry<'a>, holders: NodeSet },
    /// A server that is cut off or down has a conflicting log.
    Diverged(Divergence<'a>),
    /// A leader is cut off from the majority. `successor` is the majority's leader, if it has one. Otherwise
    /// `favourite` may name a server that the majority would elect.
    MinorityLeader { reached: Tally, successor: Option<NodeView<'a>>, favourite: Option<NodeId> },
    /// There is neither a leader nor an election. `favourite` is a server that would win if it asked now.
    NoLeader { favourite: Option<NodeId>, are_timers_undisturbed: bool },
    /// The majority has a leader, and the servers in `minority` are up but cannot reach it.
    MinorityCutOff { reached: Tally, minority: NodeSet },
    /// The leader has no entry from its own term, and so cannot advance its commit index over the older ones (§5.4.2).
    OldEntries { leader: NodeView<'a> },
    /// A follower has the leader's whole log plus extra entries, which stay until an append conflicts with them.
    Surplus { leader: NodeView<'a>, follower: NodeView<'a> },
    /// A leader reaches every member that is up, and no client waits for it.
    Led { leader: NodeView<'a>, reached: Tally, news: LeaderNews<'a>, has_timers: bool },
}

/// The latest thing that has happened under a leader.
#[derive(Clone, Copy)]
pub(crate) enum LeaderNews<'a> {
    /// It has won with these votes, and has committed nothing since.
    Won(Tally),
    /// It has committed this entry, which is on a majority of disks. Some of the followers that it reaches do not know that.
    Committed {
        entry: Entry<'a>,
        is_known_to_some: bool,
    },
    /// All members are up, have its log, and have applied all of it.
    Agreed,
    Idle,
}

impl Situation<'_> {
    /// Removes all that relies on election timers.
    fn without_timers(mut self) -> Self {
        match &mut self {
            Self::SplitVote { needs_timeout, .. } | Self::Defeat { needs_timeout, .. } => {
                *needs_timeout = false;
            }
            Self::Led { has_timers, .. } => *has_timers = false,
            Self::NoLeader { are_timers_undisturbed, .. } => *are_timers_undisturbed = false,
            _ => {}
        }
        self
    }

    /// Removes all that relies on disks keeping their votes and entries. `None` if nothing is left.
    fn without_intact_disks(self) -> Option<Self> {
        match self {
            Self::Conflict { .. }
            | Self::SplitVote { .. }
            | Self::Defeat { .. }
            | Self::OldEntries { .. }
            | Self::Surplus { .. } => None,
            Self::Diverged(divergence) => {
                Some(Self::Diverged(Divergence { is_decided: false, ..divergence }))
            }
            _ => Some(self.without_timers()),
        }
    }
}

/// How far a candidate's requests have got.
#[derive(Clone, Copy)]
pub(crate) enum Phase {
    /// The candidate comes from a preset, and has sent none yet.
    Starting,
    /// Some have yet to arrive.
    Asking,
    /// All have arrived, and the votes of these servers are in flight.
    Granted(NodeSet),
    Waiting,
    /// Some are unanswered, and no reply is in flight.
    Retrying,
}

impl<'a> Facts<'a> {
    /// Returns the current situation. `split_vote` is a term that no server can win.
    pub(crate) fn situation(&self, topics: &Topics, split_vote: Option<Term>) -> Situation<'a> {
        if let Some(disturbance) = self.disturbance() {
            return self.disturbed(disturbance);
        }
        let undisturbed = || self.undisturbed_situation(topics, split_vote);
        let situation = if !self.has_standard_quorum() {
            None
        } else if self.is_standard_raft() {
            undisturbed()
        } else if self.has_intact_disks() {
            undisturbed().map(Situation::without_timers)
        } else {
            undisturbed().and_then(Situation::without_intact_disks)
        };
        situation.unwrap_or_else(|| self.disturbed(Disturbance::Irregular))
    }

    pub(crate) fn disturbed(&self, disturbance: Disturbance) -> Situation<'a> {
        let reached = self.leader.map(|leader| self.reached(leader));
        Situation::Disturbed { disturbance, reached }
    }

    fn undisturbed_situation(
        &self,
        topics: &Topics,
        split_vote: Option<Term>,
    ) -> Option<Situation<'a>> {
        let members = self.reach.members();
        let voters = self.view.nodes().filter(|node| members.voters.contains(node.id()));
        let best_connected =
            voters.max_by_key(|node| self.reach.tally(node.id()).counted().len())?;
        let largest = self.reached(best_connected);
        if !largest.is_enough() {
            return Some(Situation::NoMajority { largest });
        }
        let servers = self.reach.around(best_connected.id()).intersection(members.all());
        let majority = Majority { facts: self, topics, servers };
        if majority.has_transfer() {
            return None;
        }
        match majority.leader() {
            Some(leader) => majority.led_by(leader),
            None => split_vote
                .map(|term| {
                    let election = Election::open(self.view, self.last_won_term);
                    let absent = election.map_or(NodeSet::EMPTY, Election::absent_voters);
                    Situation::SplitVote { term, absent, needs_timeout: self.needs_timeout() }
                })
                .or_else(|| majority.without_leader()),
        }
    }

    /// Whether the next election has to wait for a timer. A pre-candidate's timer has already run out.
    fn needs_timeout(&self) -> bool {
        self.view.nodes().all(|node| node.role() != Some(Role::PreCandidate))
    }

    /// Whether the leader is repairing a server's log, or is about to.
    pub(crate) fn is_in_repair(&self, node: NodeView<'a>, topics: &Topics) -> bool {
        let Some(leader) = self.leader.filter(|leader| leader.id() != node.id()) else {
            return false;
        };
        let has_repair_message = topics.iter().any(
            |(_, topic)| matches!(topic, Topic::Repair { follower, .. } if follower == node.id()),
        );
        // With pipelining, nextIndex runs ahead of the appends in flight, so it does not predict a rejection.
        let will_reject = !self.view.rules().is_pipelining()
            && node.hard_state().term <= leader.hard_state().term
            && fails_next_check(leader, node);
        // A leader sends nothing to a server outside its configuration.
        let will_delete =
            || leader.progress(node.id()).is_some() && self.entry_to_delete(node).is_some();
        self.reach.obstacle(leader.id(), node.id()).is_none()
            && (has_repair_message || will_reject || will_delete())
    }

    /// Returns an entry that a server must delete: its first conflicting write, or its first conflicting no-op if it has no
    /// such write. Of a very long conflict, it looks only at the last [`CONFLICTS_SEARCHED_MAX`] committed indexes.
    pub(crate) fn entry_to_delete(&self, node: NodeView<'a>) -> Option<Entry<'a>> {
        let log = node.log();
        let committed_indexes = (1..=log.last_index().min(self.committed()).0).rev();
        let entries = committed_indexes.map_while(|index| log.entry(Index(index)));
        let conflicting = entries.take_while(|entry| self.conflicts(*entry));
        let first = conflicting.take(CONFLICTS_SEARCHED_MAX).last()?;
        let mut doomed = log.iter_from(first.index).take(CONFLICTS_SEARCHED_MAX);
        let entry = doomed.find(|entry| entry.payload != Payload::Noop).unwrap_or(first);
        if self.is_committed(entry) { None } else { Some(entry) }
    }
}

/// Whether a follower lacks the leader's entry just before its nextIndex.
fn fails_next_check(leader: NodeView<'_>, follower: NodeView<'_>) -> bool {
    let Some(progress) = leader.progress(follower.id()) else { return false };
    let prev_index = progress.next_index.prev();
    prev_index > follower.log().base().index
        && leader
            .log()
            .term_at(prev_index)
            .is_some_and(|term| follower.log().term_at(prev_index) != Some(term))
}

/// The group of connected servers that is large enough to elect a leader.
struct Majority<'a, 'f> {
    facts: &'f Facts<'a>,
    topics: &'f Topics,
    /// The voters, and the learners that are connected to them.
    servers: NodeSet,
}

impl<'a> Majority<'a, '_> {
    fn nodes(&self) -> impl Iterator<Item = NodeView<'a>> {
        self.facts.view.nodes().filter(|node| self.servers.contains(node.id()))
    }

    /// All voters and learners, in the majority or not.
    fn members(&self) -> impl Iterator<Item = NodeView<'a>> {
        let members = self.facts.reach.members().all();
        self.facts.view.nodes().filter(move |node| members.contains(node.id()))
    }

    fn with_role(&self, role: Role) -> impl Iterator<Item = NodeView<'a>> {
        self.nodes().filter(move |node| node.role() == Some(role))
    }

    fn envelopes(&self) -> impl Iterator<Item = &'a Envelope> {
        self.facts.view.messages_in_flight().map(|flight| &flight.envelope)
    }

    /// The highest term that a server in the majority is in, or will learn from a message in flight.
    fn term(&self) -> Term {
        let incoming = self.envelopes().filter(|envelope| self.servers.contains(envelope.to));
        let own_terms = self.nodes().map(|node| node.hard_state().term);
        own_terms.chain(incoming.map(|envelope| envelope.term)).max().unwrap_or_default()
    }

    fn leader(&self) -> Option<NodeView<'a>> {
        self.with_role(Role::Leader).find(|leader| leader.hard_state().term == self.term())
    }

    /// Whether leadership is being transferred. The summaries do not hold then: the leader refuses writes, and an election
    /// starts without a timeout.
    fn has_transfer(&self) -> bool {
        let mut servers = self.facts.view.nodes().filter_map(NodeView::raft);
        servers.any(|raft| raft.transferring().is_some())
            || self.envelopes().any(|envelope| envelope.message.kind() == MessageKind::TimeoutNow)
    }

    fn outdated_leader(&self) -> Option<Situation<'a>> {
        let higher_term = self.term();
        let leader =
            self.with_role(Role::Leader).find(|node| node.hard_state().term < higher_term)?;
        // A leader ignores the term of a pre-vote request and, with check-quorum, of a vote request.
        let settings = leader.raft()?.settings();
        // A request from before pre-vote was switched off may still be on its way.
        let unsent = self.facts.view.nodes().flat_map(NodeView::outbox);
        let has_prevote = settings.prevote
            || self.envelopes().chain(unsent).any(|it| it.message.kind() == MessageKind::PreVote);
        let yields_to_any_message = !has_prevote && !settings.checks_quorum();
        Some(Situation::Outdated { leader: leader.id(), higher_term, yields_to_any_message })
    }

    fn minority_leader(&self, successor: Option<NodeView<'a>>) -> Option<Situation<'a>> {
        let mut outside = self.facts.view.nodes().filter(|node| !self.servers.contains(node.id()));
        let leader = outside.find(|node| node.role() == Some(Role::Leader))?;
        let favourite = match successor.is_none().then(|| self.awaiting_timeout()).flatten() {
            Some(Situation::NoLeader { favourite, .. }) => favourite,
            _ => None,
        };
        Some(Situation::MinorityLeader {
            reached: self.facts.reached(leader),
            successor,
            favourite,
        })
    }
}
