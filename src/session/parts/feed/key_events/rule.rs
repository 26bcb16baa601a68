//! Decides which events of a step matter. It looks only at the past, so a live run and its replay agree.

use super::{KeyEvent, Kind};
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::Payload;
use crate::raft::log::wire::decode_command;
use crate::raft::node::event::{AppendDenial, CommitCause, IfJoint, VoteDenial};
use crate::raft::node::{Event, Role};
use crate::raft::transport::MessageKind;
use crate::session::parts::facts::facts_of;
use crate::session::parts::feed::branches::Branches;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact, Loss, Outcome, RequestId};
use crate::sim::cluster::{NodeView, Step, looks_like_load};
use crate::sim::explain::facts::conclusions::{Conclusion, Conflict, Rest, SplitVote};
use crate::sim::explain::facts::reads::Confirmation;
use crate::sim::explain::mentions::sender;
use crate::sim::explain::wording::removed::Deletion;
use crate::sim::play::Run;
use std::mem::discriminant;

/// The most key events that a decision looks back on.
pub(in crate::session) const LOOK_BACK_MAX: usize = 1024;

pub(super) struct Rule<'a> {
    /// The run right after the step.
    pub(super) run: &'a Run,
    pub(super) step_events: &'a [ClusterEvent],
    pub(super) earlier: &'a Branches<KeyEvent>,
}

impl Rule<'_> {
    /// Returns `None` if a lecturer would not stop for this event.
    pub(super) fn kind_of(&self, event: &ClusterEvent) -> Option<Kind> {
        let is_replay = self.run.view().is_replay();
        match event.fact {
            Fact::Node(decision) => self.kind_of_decision(event, decision),
            // Server processes record every message that does not arrive as dropped.
            Fact::Lost { why, kind, .. } => {
                (why == Loss::Dropped && !(is_replay && kind.is_routine())).then_some(Kind::Action)
            }
            Fact::Asked { .. } => self.is_users_step().then_some(Kind::Action),
            Fact::Answered { request, ref outcome } => {
                let is_immediate = self.is_users_step() && !matches!(outcome, Outcome::Unknown(_));
                self.is_typed(request).then_some(if is_immediate {
                    Kind::Action
                } else {
                    Kind::Other
                })
            }
            Fact::Copied { .. } => {
                let is_asked =
                    matches!(self.step(), Some(Step::Message(_, MessageAction::Duplicate)));
                is_asked.then_some(Kind::Action)
            }
            Fact::Sent { .. }
            | Fact::Delivered { .. }
            | Fact::Written { .. }
            | Fact::Durable { .. }
            | Fact::IncrementFailed { .. } => None,
            Fact::Repeated(_) => Some(Kind::Skip),
            Fact::AnswerLost { .. } if event.cause != Cause::Hand => Some(Kind::Other),
            Fact::TailCut { .. } | Fact::ServerStarted => Some(Kind::Other),
            Fact::Delayed { .. }
            | Fact::Crashed { .. }
            | Fact::Torn { .. }
            | Fact::Restarted { .. }
            | Fact::DamageFound { .. }
            | Fact::Rotted { .. }
            | Fact::Paused
            | Fact::Resumed
            | Fact::ClockSet { .. }
            | Fact::TimeoutSet { .. }
            | Fact::SyncSwitched { .. }
            | Fact::CrashArmed(_)
            | Fact::WasCut(_)
            | Fact::Isolated { .. }
            | Fact::Partitioned { .. }
            | Fact::Healed(_)
            | Fact::Held(_)
            | Fact::Released(_)
            | Fact::Losing(_)
            | Fact::Keeping(_)
            | Fact::LatencySet { .. }
            | Fact::Set(_)
            | Fact::LoadSet { .. }
            | Fact::Resent { .. }
            | Fact::LosingAnswer { .. }
            | Fact::AnswerLost { .. }
            | Fact::RuleSet { .. } => Some(Kind::Action),
        }
    }

    fn kind_of_decision(&self, event: &ClusterEvent, decision: Event) -> Option<Kind> {
        let server = event.node?;
        let is_asked = event.cause == Cause::Hand && self.is_users_step();
        let (kind, matters) = match decision {
            Event::Campaign { .. }
            | Event::Precampaign { .. }
            | Event::CampaignRefused { .. }
            | Event::Compacted { .. }
                if is_asked =>
            {
                (Kind::Action, true)
            }
            Event::Campaign { .. } | Event::Precampaign { .. } => {
                let is_alike = |earlier| discriminant(&earlier) == discriminant(&decision);
                let is_futile = self.has_campaigned(server, is_alike) && self.asks_in_vain(server);
                (Kind::Election, !is_futile && !self.repeats_prevote(server, decision))
            }
            Event::VoteDenied { to, why: VoteDenial::AlreadyVoted { .. }, .. }
                if event.off.is_none() =>
            {
                (Kind::AlreadyVoted, self.is_awaited_vote(event, to))
            }
            Event::VoteGranted { to, .. }
            | Event::VoteDenied { to, .. }
            | Event::PrevoteGranted { to, .. }
            | Event::PrevoteDenied { to, .. }
            | Event::RequestIgnored { from: to, .. }
            | Event::PromiseKept { from: to, .. } => {
                (Kind::Election, self.is_awaited_vote(event, to))
            }
            // A majority of only one set is what joint consensus is about.
            Event::VoteCounted { term, joint: IfJoint(Some(counts)), .. } => {
                let is_this_campaign =
                    |it| matches!(it, Event::Campaign { term: its, .. } if its == term);
                (
                    Kind::Election,
                    counts.has_one_majority() && self.has_campaigned(server, is_this_campaign),
                )
            }
            // A server process gets reads too quickly to tell them step by step.
            Event::ReadWaits { .. } => (
                if self.is_users_step() { Kind::Action } else { Kind::Other },
                !self.run.view().is_replay(),
            ),
            Event::Leader { .. } => (Kind::Win, true),
            Event::SteppedDown { was, .. } => (Kind::StepDown, was == Role::Leader),
            Event::TermAdopted { .. } => (Kind::NewTerm, self.has_found_leader()),
            Event::AppendRefused { .. } => (Kind::Rejection, !self.repeats_rejection(event)),
            Event::Truncated { .. } => (Kind::Deletion, true),
            Event::Installed { .. } if Deletion::by_event(self.run, event).is_some() => {
                (Kind::Deletion, true)
            }
            Event::Installed { .. } => (Kind::CatchUp, true),
            Event::Taken { .. } if self.is_in_repair(server) => (Kind::CatchUp, true),
            Event::Taken { first, last, .. } => (Kind::Other, self.has_write(server, first, last)),
            Event::Appended { noop, joint, .. } => {
                (Kind::Other, joint.0.is_some() || (!noop && self.is_users_step()))
            }
            Event::Commit { from, to, by } => {
                let is_leaders = matches!(by, CommitCause::Counted { .. });
                (
                    if is_leaders { Kind::Commit } else { Kind::Other },
                    self.has_write(server, from.next(), to)
                        || (is_leaders && self.is_untold_first_commit(server, from)),
                )
            }
            Event::Compacted { .. }
            | Event::ReadIndexSent { .. }
            | Event::ReadIndexRefused { .. }
            | Event::Transferring { .. }
            | Event::HandedOver { .. }
            | Event::TransferEnded { .. }
            | Event::Configured { .. } => (Kind::Other, true),
            _ => return None,
        };
        matters.then_some(kind)
    }

    /// Returns the conflict that a sent message would repair, unless an earlier milestone has shown it.
    pub(super) fn new_conflict(&self, event: &ClusterEvent) -> Option<Conflict> {
        Conflict::of(self.run, event, |leader, term, follower| {
            let is_win = |it: &KeyEvent| it.kind == Kind::Win && it.event.node == Some(leader);
            let has_failed_check = self.recent().take_while(|it| !is_win(it)).any(|it| {
                it.repaired_follower() == Some(follower)
                    && matches!(it.event.fact, Fact::Node(Event::AppendRefused { from, .. }) if from == leader)
            });
            let since_action =
                self.recent_with_conclusions().take_while(|it| it.kind != Kind::Action);
            let mut shown = since_action.filter_map(KeyEvent::conflict);
            !has_failed_check && !shown.any(|it| (it.follower, it.term) == (follower, term))
        })
    }

    /// Returns the confirmation that a sent reply gives to a waiting read, unless it repeats an earlier one.
    pub(super) fn new_confirmation(&self, event: &ClusterEvent) -> Option<Confirmation> {
        let view = self.run.view();
        let confirmation = Confirmation::of(view, event).filter(|_| !view.is_replay())?;
        let mut shown = self.recent_with_conclusions().filter_map(|it| it.conclusion.as_deref());
        let is_shown =
            shown.any(|it| matches!(it, Conclusion::Confirmation(it) if *it == confirmation));
        (!is_shown).then_some(confirmation)
    }

    /// Returns the split vote that the step with this count has completed.
    pub(super) fn new_split_vote(&self, steps: u64) -> Option<SplitVote> {
        let ends_vote_message = self.step_events.iter().any(|it| match it.fact {
            Fact::Delivered { kind, .. } | Fact::Lost { kind, .. } => {
                matches!(kind, MessageKind::Vote | MessageKind::VoteReply)
            }
            _ => false,
        });
        if !ends_vote_message && self.earlier.newest_first().next()?.steps != steps {
            return None;
        }
        let matters = |candidate, term| {
            self.has_campaigned(
                candidate,
                |it| matches!(it, Event::Campaign { term: its, .. } if its == term),
            ) || !(self.has_campaigned(candidate, |_| true) || self.asks_in_vain(candidate))
        };
        let split_vote =
            SplitVote::of(self.run.view(), self.run.checker().last_won_term(), matters)?;
        let mut shown = self.recent_with_conclusions().filter_map(|it| it.conclusion.as_deref());
        let is_shown =
            shown.any(|it| matches!(it, Conclusion::SplitVote(it) if it.term == split_vote.term));
        (!is_shown).then_some(split_vote)
    }

    /// Whether the step's server begins to follow a leader, and was not a leader itself.
    fn has_found_leader(&self) -> bool {
        let facts = || self.step_events.iter().map(|it| &it.fact);
        facts().any(|it| matches!(it, Fact::Node(Event::Follows { .. })))
            && !facts()
                .any(|it| matches!(it, Fact::Node(Event::SteppedDown { was: Role::Leader, .. })))
    }

    fn step(&self) -> Option<&Step> {
        self.run.last_step().map(|(step, _)| step)
    }

    /// Whether the step does something that time alone would not do.
    fn is_users_step(&self) -> bool {
        !matches!(
            self.step(),
            Some(
                Step::Part
                    | Step::Message(_, MessageAction::Deliver)
                    | Step::Node(_, NodeAction::Tick(_))
            )
        )
    }

    fn recent_with_conclusions(&self) -> impl Iterator<Item = &KeyEvent> {
        self.earlier.newest_first().take(LOOK_BACK_MAX)
    }

    fn recent(&self) -> impl Iterator<Item = &KeyEvent> {
        self.recent_with_conclusions().filter(|it| it.conclusion.is_none())
    }

    /// The key events since the user last acted or a server won, including that event. The newest comes first.
    fn since_last_change(&self) -> impl Iterator<Item = &ClusterEvent> {
        let count =
            self.recent().take_while(|it| !matches!(it.kind, Kind::Action | Kind::Win)).count();
        self.recent().take(count + 1).map(|it| &it.event)
    }

    fn node(&self, server: NodeId) -> Option<NodeView<'_>> {
        self.run.view().node(server)
    }

    /// Whether a repeated campaign is no news: a leader still has a majority, too few votes can arrive, or there is no quorum.
    fn asks_in_vain(&self, server: NodeId) -> bool {
        let Some(node) = self.node(server) else { return false };
        let network = self.run.view().network();
        let can_vote = |voter: &NodeId| {
            let is_filtered = network.is_filtered(server, *voter, MessageKind::Vote)
                || network.is_filtered(*voter, server, MessageKind::VoteReply);
            (*voter == server || !is_filtered) && self.node(*voter).is_some_and(NodeView::syncs)
        };
        let facts = facts_of(self.run);
        let reached = facts.reached(node);
        facts.leader.is_some_and(|leader| facts.reach.has_majority(leader.id()))
            || !reached.of(reached.counted().iter().filter(can_vote).collect()).is_enough()
            || facts.has_no_quorum()
    }

    /// Whether a leader has just committed its first entry, and no conclusion will tell of that, because the cluster does
    /// not newly come to rest. `from` is its commit index before.
    fn is_untold_first_commit(&self, leader: NodeId, from: Index) -> bool {
        let view = self.run.view();
        let is_first = view.node(leader).is_some_and(|node| {
            node.log().term_at(from).is_some_and(|term| term < node.hard_state().term)
        });
        let was_at_rest = || {
            let mut before = self.earlier.newest_first();
            before
                .find(|it| it.event.id < self.step_events[0].id)
                .is_some_and(|it| it.state.is_at_rest)
        };
        is_first && !view.is_replay() && (was_at_rest() || !Rest::is_coming(view, leader))
    }

    /// Whether a matching campaign or pre-vote of this server has been a key event since the last action or win.
    fn has_campaigned(&self, server: NodeId, is_match: impl Fn(Event) -> bool) -> bool {
        self.since_last_change().any(|event| match event.fact {
            Fact::Node(it @ (Event::Campaign { .. } | Event::Precampaign { .. })) => {
                event.node == Some(server) && is_match(it)
            }
            _ => false,
        })
    }

    fn repeats_prevote(&self, server: NodeId, decision: Event) -> bool {
        let Event::Precampaign { term, .. } = decision else { return false };
        self.has_campaigned(
            server,
            |it| matches!(it, Event::Precampaign { term: earlier, .. } if earlier == term),
        )
    }

    /// Whether a vote or a refusal is the voter's first such answer in a campaign that matters and is still open.
    fn is_awaited_vote(&self, vote: &ClusterEvent, candidate: NodeId) -> bool {
        let Some(node) = self.node(candidate) else { return false };
        if vote.node == Some(candidate)
            || !matches!(node.role(), Some(Role::Candidate | Role::PreCandidate))
        {
            return false;
        }
        for earlier in self.recent().map(|it| &it.event) {
            match earlier.fact {
                Fact::Node(Event::Campaign { term, .. } | Event::Precampaign { term, .. })
                    if earlier.node == Some(candidate) =>
                {
                    return term >= node.hard_state().term || !self.asks_in_vain(candidate);
                }
                _ if earlier.node == vote.node
                    && earlier.fact.kind() == vote.fact.kind()
                    && sender(earlier) == Some(candidate) =>
                {
                    return false;
                }
                _ => {}
            }
        }
        true
    }

    /// Whether the follower has already rejected this leader, and the leader has not gone further back since.
    fn repeats_rejection(&self, event: &ClusterEvent) -> bool {
        let Fact::Node(Event::AppendRefused { from, prev, why }) = event.fact else { return false };
        let is_stale = |why| matches!(why, AppendDenial::StaleTerm { .. });
        self.since_last_change().any(|earlier| match earlier.fact {
            Fact::Node(Event::AppendRefused { from: leader, prev: checked, why: reason }) => {
                (earlier.node, leader, is_stale(reason)) == (event.node, from, is_stale(why))
                    && (is_stale(why) || checked.index <= prev.index)
            }
            _ => false,
        })
    }

    /// Whether a server has failed a consistency check or deleted entries, and has not appended any since.
    fn is_in_repair(&self, server: NodeId) -> bool {
        let last = self.recent().find(|it| it.repaired_follower() == Some(server));
        last.is_some_and(|it| {
            !matches!(it.event.fact, Fact::Node(Event::Taken { .. } | Event::Installed { .. }))
        })
    }

    /// Whether a request is the user's, as opposed to one from `load`.
    fn is_typed(&self, id: RequestId) -> bool {
        let mut typed = self.recent().filter_map(|it| match it.event.fact {
            Fact::Asked { request, .. } => Some(request),
            _ => None,
        });
        typed.find(|request| request.0 <= id.0) == Some(id)
    }

    /// Whether a range of a server's log has an entry that is neither a no-op nor a write from `load`.
    fn has_write(&self, server: NodeId, first: Index, last: Index) -> bool {
        let Some(log) = self.node(server).map(NodeView::log) else { return false };
        let mut entries =
            log.iter_from(first.max(log.first_index())).take_while(|it| it.index <= last);
        if entries.any(|entry| !looks_generated(entry.payload)) {
            return true;
        }
        // A typed write may look like one from `load`, or be in a snapshot already.
        let typed = self.recent().filter_map(|it| match it.event.fact {
            Fact::Node(Event::Appended { first: start, last: end, term, .. }) => {
                Some((start, end, term))
            }
            _ => None,
        });
        typed.take_while(|(_, end, _)| *end >= first).any(|(start, _, term)| {
            start <= last && log.term_at(start.max(first)).is_none_or(|it| it == term)
        })
    }
}

/// Whether an entry is a no-op, or looks like a write from `load`.
fn looks_generated(payload: Payload<'_>) -> bool {
    let Payload::Command(bytes) = payload else { return true };
    let Ok(Command::Set { key, value }) = decode_command(bytes) else { return false };
    looks_like_load(key, value)
}
