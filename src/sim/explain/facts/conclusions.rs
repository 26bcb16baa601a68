//! Recognizes states that are worth stopping for, although no single event announces them: the cluster is at rest,
//! a conflict is about to be repaired, a split vote is complete, a follower confirms a leader for a read, or a lease is over.
//! [`crate::sim::explain::wording::conclusions`] puts them into words.

use super::conflict::first_conflict_between;
use super::election::{grants_vote, is_about_to_ask, voters_to_ask_again};
use super::links::LinkFault;
use super::reads::{Confirmation, LeaseEnd};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{LogPosition, Payload};
use crate::raft::node::event::words::Wording;
use crate::raft::node::{NoLease, Role, RuleName, Tally};
use crate::raft::transport::{Envelope, InFlight, MessageKind, MessageNumber};
use crate::sim::cluster::action::{MessageAction, MessageChoice, Pick};
use crate::sim::cluster::event::{ClusterEvent, Fact, MessageSummary};
use crate::sim::cluster::{Action, ClusterView, EventBuffer, NodeView};
use crate::sim::explain::why::ahead::wait_for;
use crate::sim::explain::wording::removed::Deletion;
use crate::sim::explain::wording::{Circumstances, OnCopy};

/// A state that a step has led to.
#[derive(Clone, Debug)]
pub(crate) enum Conclusion {
    Rest(Rest),
    Conflict(Conflict),
    SplitVote(SplitVote),
    Confirmation(Confirmation),
    LeaseEnd(LeaseEnd),
}

impl Conclusion {
    /// The message's sender, and the follower concerned. They are the same for a confirmation.
    pub(crate) fn sender_and_follower(&self) -> Option<(NodeId, NodeId)> {
        match self {
            Self::Conflict(conflict) => Some((conflict.leader, conflict.follower)),
            Self::Confirmation(reply) => Some((reply.follower, reply.follower)),
            Self::Rest(_) | Self::SplitVote(_) | Self::LeaseEnd(_) => None,
        }
    }

    /// Whether both differ only in their followers, so that they can share a sentence.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Conflict(a), Self::Conflict(b)) => {
                (a.leader, a.entries, &a.deleted) == (b.leader, b.entries, &b.deleted)
            }
            (Self::Confirmation(a), Self::Confirmation(b)) => {
                (a.leader, a.term) == (b.leader, b.term)
            }
            _ => false,
        }
    }

    /// Whether it still describes the cluster. A round can go on after a conclusion, and its caption can stay for longer.
    pub(in crate::sim::explain) fn holds_in(&self, view: ClusterView<'_>) -> bool {
        match self {
            Self::Rest(rest) => Rest::of(view) == Some(*rest),
            Self::LeaseEnd(end) => LeaseEnd::all(view).any(|it| it == *end),
            // These only describe a message.
            Self::Conflict(_) | Self::Confirmation(_) => true,
            Self::SplitVote(split_vote) => {
                let now = SplitVote::of(view, Term::ZERO, |_, term| term == split_vote.term);
                now.as_ref() == Some(split_vote) && !envelopes(view).any(may_bring_vote)
            }
        }
    }
}

/// A leader reaches a majority in both directions and has committed all that it can, and those servers have caught up.
/// What the user does next does not depend on a message that is about to arrive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Rest {
    pub(crate) leader: NodeId,
    pub(in crate::sim::explain) term: Term,
    /// The leader, and the running servers that get its appends and can reply.
    pub(in crate::sim::explain) servers: NodeSet,
    /// Whether the leader has an open link to some other running server.
    pub(in crate::sim::explain) reaches_others: bool,
    pub(in crate::sim::explain) has_all_servers: bool,
    pub(in crate::sim::explain) commit: Index,
    pub(in crate::sim::explain) last: Index,
    pub(in crate::sim::explain) ends_with_own_noop: bool,
}

impl Rest {
    pub(crate) fn of(view: ClusterView<'_>) -> Option<Self> {
        let mut leaders =
            view.nodes().filter(|it| it.is_running() && it.role() == Some(Role::Leader));
        leaders.find_map(|leader| Self::under(view, leader))
    }

    fn under(view: ClusterView<'_>, leader: NodeView<'_>) -> Option<Self> {
        let (id, term, last) = (leader.id(), leader.hard_state().term, leader.log().last());
        let commit = leader.commit_index();
        let is_held_back = last.term < term && view.rules().is_on(RuleName::CommitOwnTermOnly);
        if commit < last.index && !is_held_back {
            return None;
        }
        // The replies to its next heartbeats will change how it answers reads.
        if leader.raft()?.check_lease() == Err(NoLease::NoRound) {
            return None;
        }
        let mut servers = NodeSet::from_iter([id]);
        for node in view.nodes().filter(|it| it.id() != id && leader.progress(it.id()).is_some()) {
            let is_reached = node.is_running()
                && delivers(view, id, node.id(), MessageKind::Append)
                && delivers(view, id, node.id(), MessageKind::Heartbeat)
                && delivers(view, node.id(), id, MessageKind::AppendReply);
            if !is_reached {
                continue;
            }
            let follows = (node.leader(), node.hard_state().term) == (Some(id), term);
            let has_caught_up = follows && has_entry(node, last) && node.commit_index() >= commit;
            if !has_caught_up || awaits_reply(view, leader, node) {
                return None;
            }
            servers.insert(node.id());
        }
        let mut due =
            view.flights_by_arrival(0).take_while(|it| it.is_deliverable() && it.due <= view.now());
        if due.any(|flight| is_about_to_lose_entries(view, flight)) {
            return None;
        }
        let is_noop = leader.log().entry(last.index).is_some_and(|it| it.payload == Payload::Noop);
        let is_broken =
            |to| [LinkFault::Cut, LinkFault::Lose].iter().any(|it| it.applies(view, id, to));
        let mut others = view.nodes().filter(|it| it.is_running() && !servers.contains(it.id()));
        leader.raft()?.tally(servers).is_enough().then(|| Self {
            leader: id,
            term,
            servers,
            reaches_others: others.any(|it| !is_broken(it.id())),
            has_all_servers: servers.len() == view.node_count(),
            commit,
            last: last.index,
            ends_with_own_noop: is_noop && last.term == term,
        })
    }

    /// Whether the cluster is at rest, and no server that is up is left out of that.
    pub(crate) fn is_complete(view: ClusterView<'_>) -> bool {
        Self::of(view).is_some_and(|rest| {
            view.nodes().all(|it| !it.is_up() || rest.servers.contains(it.id()))
        })
    }

    /// Whether the cluster is at rest under this leader, or soon will be if only time passes.
    pub(crate) fn is_coming(view: ClusterView<'_>, leader: NodeId) -> bool {
        let is_at_rest =
            |view: ClusterView<'_>| Self::of(view).is_some_and(|it| it.leader == leader);
        is_at_rest(view) || wait_for(view, |_, copy| is_at_rest(copy)).is_ok()
    }
}

/// Whether a leader has yet to hear that a learner or a new voter has caught up. Until then, it refuses to promote the
/// learner, and would send the new voter its whole log again with the next write.
fn awaits_reply(view: ClusterView<'_>, leader: NodeView<'_>, node: NodeView<'_>) -> bool {
    let id = node.id();
    let (matched, commit) = (leader.match_index(id), leader.commit_index());
    let is_awaited = if leader.members().learners.contains(id) {
        matched < commit || leader.raft().is_some_and(|raft| raft.check_caught_up(id).is_err())
    } else {
        id.0 > view.setup().nodes && matched == Index::ZERO && commit > Index::ZERO
    };
    is_awaited && node.syncs()
}

/// Whether a message that is due in this tick has entries for a server that is down. If that server restarted first, it
/// would get entries that were sent while it was down.
fn is_about_to_lose_entries(view: ClusterView<'_>, flight: &InFlight) -> bool {
    matches!(flight.envelope.message.kind(), MessageKind::Append | MessageKind::Snapshot)
        && view.node(flight.envelope.to).is_some_and(|node| !node.is_up())
}

/// A message in flight that would make its receiver delete entries.
#[derive(Clone, Debug)]
pub(crate) struct Conflict {
    pub(crate) leader: NodeId,
    pub(crate) term: Term,
    pub(crate) follower: NodeId,
    pub(crate) message: MessageNumber,
    /// The first and the last entry of an append; `None` for a snapshot.
    pub(in crate::sim::explain) entries: Option<(Index, Index)>,
    /// The name of the entries that the follower would delete.
    pub(in crate::sim::explain) deleted: String,
}

impl Conflict {
    /// Looks at an event of the run's last step. `is_wanted` is asked about the leader, the term and the follower before
    /// the message is tried on a copy, which takes time.
    pub(crate) fn of(
        run: &dyn Circumstances,
        event: &ClusterEvent,
        is_wanted: impl Fn(NodeId, Term, NodeId) -> bool,
    ) -> Option<Self> {
        let Fact::Sent { number, to, term, brief } = event.fact else { return None };
        let view = run.cluster()?;
        let (leader, follower) = (view.node(event.node?)?, view.node(to)?);
        let entries = match brief {
            MessageSummary::Append { prev, count: count @ 1.., .. } => {
                first_conflict_between(leader.log(), follower.log())?;
                Some((prev.index.next(), Index(prev.index.0 + count)))
            }
            _ if brief.kind() == MessageKind::Snapshot
                && run.is_uncommitted(follower.log().last()) =>
            {
                None
            }
            _ => return None,
        };
        view.message_in_flight(number)?;
        let is_reached = follower.is_running() && delivers(view, leader.id(), to, brief.kind());
        if !is_reached || !is_wanted(leader.id(), term, to) {
            return None;
        }
        let deliver =
            Action::Message(MessageChoice::Number(number), Pick::First, MessageAction::Deliver);
        let (mut copy, mut buffer) = (view.fork(), EventBuffer::default());
        copy.act(&deliver, &mut buffer).ok()?;
        let copy = OnCopy { run, events: &buffer.events, copy: copy.view() };
        let mut deletions = buffer.events.iter().filter_map(|it| Deletion::by_event(&copy, it));
        let deleted = deletions.find(|it| !it.is_loss())?.named_with_term(Wording::ONE);
        Some(Self { leader: leader.id(), term, follower: to, message: number, entries, deleted })
    }
}

/// A term has several candidates and no winner, and no more votes are on their way.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct SplitVote {
    pub(crate) term: Term,
    /// The votes of each candidate.
    pub(in crate::sim::explain) tallies: Vec<Tally>,
}

impl SplitVote {
    /// Considers only the terms in which at least two candidates matter.
    pub(crate) fn of(
        view: ClusterView<'_>,
        last_won_term: Term,
        matters: impl Fn(NodeId, Term) -> bool,
    ) -> Option<Self> {
        let term_of = |node: &NodeView<'_>| node.hard_state().term;
        let mut candidates: Vec<_> =
            view.nodes().filter(|it| it.role() == Some(Role::Candidate)).collect();
        let is_contested = |term: &Term| {
            let rivals = || candidates.iter().filter(|it| term_of(it) == *term);
            *term > last_won_term
                && rivals().count() > 1
                && rivals().filter(|it| matters(it.id(), *term)).count() > 1
        };
        let term = candidates.iter().map(term_of).filter(is_contested).max()?;
        candidates.retain(|it| term_of(it) == term);

        if envelopes(view).any(|it| it.term == term && may_bring_vote(it))
            || candidates.iter().any(|it| may_gain_vote(view, *it))
        {
            return None;
        }
        let tallies = candidates.iter().filter_map(|it| Some(it.raft()?.vote_tally())).collect();
        Some(Self { term, tallies })
    }
}

/// The messages that are in flight, or wait for a disk.
fn envelopes(view: ClusterView<'_>) -> impl Iterator<Item = &Envelope> {
    let in_flight = view.messages_in_flight().map(|flight| &flight.envelope);
    in_flight.chain(view.nodes().flat_map(NodeView::outbox))
}

fn may_bring_vote(envelope: &Envelope) -> bool {
    envelope.message.kind() == MessageKind::Vote || grants_vote(&envelope.message)
}

/// Whether a candidate will still ask a voter that may grant its request.
fn may_gain_vote(view: ClusterView<'_>, candidate: NodeView<'_>) -> bool {
    let (id, term) = (candidate.id(), candidate.hard_state().term);
    let may_grant = |voter: NodeView<'_>| {
        let state = voter.hard_state();
        (state.term < term || (state.term == term && state.vote.is_none_or(|it| it == id)))
            && voter.is_running()
            && delivers(view, id, voter.id(), MessageKind::Vote)
            && delivers(view, voter.id(), id, MessageKind::VoteReply)
    };
    is_about_to_ask(candidate)
        || voters_to_ask_again(candidate).iter().filter_map(|it| view.node(it)).any(may_grant)
}

fn has_entry(node: NodeView<'_>, entry: LogPosition) -> bool {
    node.log().term_at(entry.index) == Some(entry.term) || entry.index < node.log().base().index
}

fn delivers(view: ClusterView<'_>, from: NodeId, to: NodeId, kind: MessageKind) -> bool {
    let network = view.network();
    !network.is_cut(from, to)
        && !network.is_filtered(from, to, kind)
        && network.settings().loss_percent < 100
}
