//! Plans: an action broken into steps.
//!
//! A plan runs one step at a time, so a long action can be time-sliced and every state between two steps can be inspected.
//! Node and message selectors are resolved when the plan is created, in `super::targets`.

use super::action::{Action, MessageAction, MessageChoice, MessageFilter, NodeAction, Pick};
use super::cluster::{Cluster, EventBuffer};
use super::event::{Loss, RequestId};
use super::step::{NoEffect, Step, StepError, StepOutcome};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::transport::{MessageKind, MessageNumber};
use std::collections::VecDeque;
use thiserror::Error;

/// [`Action::Step`] gives up after this many ticks without an event, and reports [`NoEffect::QuietTicks`].
pub const QUIET_TICKS_MAX: u64 = 1000;
/// `flush` gives up after this many deliveries.
pub const FLUSH_DELIVERIES_MAX: u64 = 100_000;
/// The rounds of heartbeats in a `settle`.
const SETTLE_ROUNDS: u64 = 2;
/// Unlike `settle`, `flush` sends no heartbeats.
const FLUSH_ROUNDS: u64 = 0;

/// An action in progress.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    remaining: Remaining,
    /// The reasons why parts of the action have had no effect so far.
    remarks: Vec<NoEffect>,
    /// The latest step and its result.
    last: Option<(Step, StepOutcome)>,
}

/// The part of an action that is still to be done.
#[derive(Clone, Debug, Default)]
enum Remaining {
    /// A single step; `None` once it is done.
    Single(Option<Step>),
    /// Perform `action` on each of `nodes`, `times` times each. `times_left` counts down for the first node.
    Nodes { nodes: NodeSet, action: NodeAction, times: u64, times_left: u64 },
    /// The action on each of these messages in turn.
    Messages { numbers: VecDeque<MessageNumber>, action: MessageAction },
    /// Ticks still to finish, including one in progress.
    Ticks { ticks_left: u64 },
    /// Events still to come, and the number of quiet ticks since the last one.
    Events { events_left: u64, quiet_ticks: u64 },
    /// All deliverable messages numbered after `last_delivered`, then the remaining rounds of a settle.
    Flush { last_delivered: MessageNumber, delivery_count: u64, rounds_left: u64 },
    /// Heartbeats from these leaders, then a flush and the remaining rounds.
    Heartbeats { leaders: VecDeque<NodeId>, rounds_left: u64 },
    #[default]
    Nothing,
}

/// Whether a plan has finished.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PlanStatus {
    More,
    Done,
}

/// The reason that an action cannot start or finish.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum ActionError {
    /// One of its steps failed.
    #[error(transparent)]
    Step(#[from] StepError),
    /// No message in flight matches.
    #[error("{}", none_in_flight(*.0))]
    NoSuchMessage(MessageChoice),
    /// No message in flight matches, for a known reason.
    #[error("{none}: {1}", none = none_in_flight(MessageChoice::On(*.0)))]
    Absent(MessageFilter, Absence),
    /// Deliveries kept causing more deliveries.
    #[error("more than {FLUSH_DELIVERIES_MAX} deliveries, and still more to deliver")]
    FlushEndless,
    #[error("no such request is on record")]
    NoSuchRequest,
    #[error("no client has sent a request yet")]
    NoRequestYet,
    #[error(
        "all recent requests come from `load`: name a request with `as` to send it again later"
    )]
    OnlyLoad,
    #[error("a cluster does not remember requests: perform this action on a `Run`")]
    NeedsRun,
    #[error("the answer to {0} is already dropped")]
    AnswerDropped(RequestId),
    #[error("{0} has no answer that could be lost")]
    NoAnswer(RequestId),
    #[error("the client of {0} already has its answer: drop it before the next tick or request")]
    AnswerArrived(RequestId),
}

/// The reason that no matching message is in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum Absence {
    #[error("it is waiting for {0}'s disk to sync")]
    Unsynced(NodeId),
    #[error("{0} is down, and lost what it had not sent")]
    SenderDown(NodeId),
    /// The last matching message was lost. The fields are its receiver and the reason.
    #[error("{}", describe_loss(*.0, *.1))]
    Lost(NodeId, Loss),
}

impl Plan {
    /// Plans an action for this cluster, without changing it.
    pub fn new(action: &Action, cluster: &Cluster) -> Result<Self, ActionError> {
        let mut remarks = Vec::new();
        let remaining = match action {
            // A tick in progress is finished first and does not count.
            Action::Tick(ticks) if cluster.is_mid_tick() => {
                Remaining::Ticks { ticks_left: ticks.saturating_add(1) }
            }
            Action::Tick(ticks) => Remaining::Ticks { ticks_left: *ticks },
            Action::Step(events) => Remaining::Events { events_left: *events, quiet_ticks: 0 },
            Action::Flush => Remaining::flush(FLUSH_ROUNDS),
            Action::Settle => Remaining::flush(SETTLE_ROUNDS),
            Action::Node(selector, action) => {
                // A local clock advances one tick per step.
                let (action, times) = match action {
                    NodeAction::Tick(ticks) => (NodeAction::Tick(1), *ticks),
                    action => (action.clone(), 1),
                };
                let nodes = cluster.select_nodes(selector, &mut remarks)?;
                Remaining::Nodes { nodes, action, times, times_left: times }
            }
            Action::Message(choice, pick, action) => Remaining::Messages {
                numbers: message_numbers(cluster, *choice, *pick, *action)?,
                action: *action,
            },
            Action::Isolate(selector) => {
                let nodes = cluster.select_nodes(selector, &mut remarks)?;
                if nodes.is_empty() {
                    Remaining::Nothing
                } else {
                    Remaining::single(Step::Isolate(nodes))
                }
            }
            Action::Network(action) => Remaining::single(Step::Network(action.clone())),
            Action::Submit(target, request) => {
                Remaining::single(Step::Submit(*target, request.clone()))
            }
            Action::Load(every) => Remaining::single(Step::Load(*every)),
            Action::Set(setting) => Remaining::single(Step::Set(*setting)),
            Action::SetRule(rule, is_on) => Remaining::single(Step::SetRule(*rule, *is_on)),
            Action::Retry(..) | Action::DropAnswer(_) => return Err(ActionError::NeedsRun),
        };
        Ok(Self { remaining, remarks, last: None })
    }

    pub(crate) fn of_step(step: Step) -> Self {
        Self { remaining: Remaining::single(step), ..Self::default() }
    }

    /// The reasons why parts of the action have had no effect so far.
    pub fn remarks(&self) -> &[NoEffect] {
        &self.remarks
    }

    /// The latest step and its result.
    pub fn last(&self) -> Option<&(Step, StepOutcome)> {
        self.last.as_ref()
    }

    /// Returns the unfinished part of a `Tick` or `Step` action as a new action, or `None` if there is none. The result
    /// is accurate only between two ticks.
    pub(crate) fn time_left(&self) -> Option<Action> {
        match self.remaining {
            Remaining::Ticks { ticks_left: ticks @ 1.. } => Some(Action::Tick(ticks)),
            Remaining::Events { events_left: events @ 1.., .. } => Some(Action::Step(events)),
            _ => None,
        }
    }

    /// Whether the plan is known to be finished. Some plans find out only on the next [`Self::advance`].
    pub fn is_done(&self, cluster: &Cluster) -> bool {
        match &self.remaining {
            Remaining::Nothing | Remaining::Single(None) => true,
            Remaining::Nodes { nodes, .. } => nodes.is_empty(),
            Remaining::Messages { numbers, .. } => numbers.is_empty(),
            Remaining::Ticks { ticks_left: 0 } => !cluster.is_mid_tick(),
            _ => false,
        }
    }

    /// Performs the next step. An error ends the plan; earlier steps are not rolled back.
    pub fn advance(
        &mut self,
        cluster: &mut Cluster,
        buffer: &mut EventBuffer,
    ) -> Result<PlanStatus, ActionError> {
        // Fast path: most steps are parts of a tick.
        let Remaining::Ticks { ticks_left } = &mut self.remaining else {
            return self.advance_non_tick(cluster, buffer);
        };
        if *ticks_left == 0 && !cluster.is_mid_tick() {
            return Ok(PlanStatus::Done);
        }
        let outcome = cluster.perform(&Step::Part, buffer)?;
        if !cluster.is_mid_tick() {
            *ticks_left = ticks_left.saturating_sub(1);
        }
        match &mut self.last {
            // Overwriting only the outcome saves a call to `Step`'s destructor.
            Some((Step::Part, last_outcome)) => *last_outcome = outcome,
            last => *last = Some((Step::Part, outcome)),
        }
        Ok(PlanStatus::More)
    }

    /// Does the work of [`Self::advance`] for every plan but [`Remaining::Ticks`].
    fn advance_non_tick(
        &mut self,
        cluster: &mut Cluster,
        buffer: &mut EventBuffer,
    ) -> Result<PlanStatus, ActionError> {
        let Some(step) = self.next_step(cluster)? else {
            return Ok(PlanStatus::Done);
        };
        let outcome = match cluster.perform(&step, buffer) {
            Ok(outcome) => outcome,
            Err(error) => {
                self.remaining = Remaining::Nothing;
                return Err(error.into());
            }
        };
        self.record_outcome(outcome, cluster);
        self.last = Some((step, outcome));
        Ok(PlanStatus::More)
    }

    /// Takes the next step out of the plan; `None` if the plan is finished.
    fn next_step(&mut self, cluster: &Cluster) -> Result<Option<Step>, ActionError> {
        // A settle alternates between flushes and heartbeats, and either may have no steps.
        loop {
            let step = match &mut self.remaining {
                Remaining::Nothing
                | Remaining::Nodes { times: 0, .. }
                | Remaining::Events { events_left: 0, .. } => None,
                Remaining::Single(step) => step.take(),
                Remaining::Nodes { nodes, action, times, times_left } => {
                    let Some(node) = nodes.iter().next() else {
                        return Ok(None);
                    };
                    *times_left -= 1;
                    if *times_left == 0 {
                        nodes.remove(node);
                        *times_left = *times;
                    }
                    Some(Step::Node(node, action.clone()))
                }
                Remaining::Messages { numbers, action } => {
                    numbers.pop_front().map(|number| Step::Message(number, *action))
                }
                Remaining::Ticks { .. } => unreachable!("`advance` handles ticks itself"),
                Remaining::Events { .. } => Some(Step::Part),
                Remaining::Flush { last_delivered, delivery_count, rounds_left } => {
                    let flights = &cluster.network.flights;
                    let Some(flight) = flights.first_deliverable_after(*last_delivered) else {
                        let rounds_left = *rounds_left;
                        self.end_flush(rounds_left, cluster);
                        continue;
                    };
                    if *delivery_count >= FLUSH_DELIVERIES_MAX {
                        self.remaining = Remaining::Nothing;
                        return Err(ActionError::FlushEndless);
                    }
                    *last_delivered = flight.number;
                    *delivery_count += 1;
                    Some(Step::Message(flight.number, MessageAction::Deliver))
                }
                Remaining::Heartbeats { leaders, rounds_left } => {
                    let Some(leader) = leaders.pop_front() else {
                        self.remaining = Remaining::flush(*rounds_left);
                        continue;
                    };
                    Some(Step::Node(leader, NodeAction::Heartbeat))
                }
            };
            return Ok(step);
        }
    }

    /// Starts the next round of heartbeats, or ends the plan if no rounds remain.
    fn end_flush(&mut self, rounds_left: u64, cluster: &Cluster) {
        if rounds_left > 0 {
            self.remaining = Remaining::Heartbeats {
                leaders: cluster.awake_leaders(),
                rounds_left: rounds_left - 1,
            };
            return;
        }
        let unsynced = cluster.members.values().filter(|member| member.has_pending_sync());
        self.remarks.extend(unsynced.map(|member| NoEffect::SyncPending(member.id)));
        self.remaining = Remaining::Nothing;
    }

    /// Records the reason if a step had no effect. For [`Action::Step`], also counts events, and ticks without any.
    fn record_outcome(&mut self, outcome: StepOutcome, cluster: &Cluster) {
        if let StepOutcome::Nothing(reason) = outcome {
            self.remarks.push(reason);
        }
        let Remaining::Events { events_left, quiet_ticks } = &mut self.remaining else {
            return;
        };
        if outcome == StepOutcome::Event {
            *events_left -= 1;
            *quiet_ticks = 0;
        } else if !cluster.is_mid_tick() {
            *quiet_ticks += 1;
            if *quiet_ticks >= QUIET_TICKS_MAX {
                *events_left = 0;
                self.remarks.push(NoEffect::QuietTicks(QUIET_TICKS_MAX));
            }
        }
    }
}

impl Remaining {
    fn single(step: Step) -> Self {
        Self::Single(Some(step))
    }

    /// A flush, followed by this many rounds of heartbeats and flushes.
    fn flush(rounds_left: u64) -> Self {
        Self::Flush { last_delivered: MessageNumber(0), delivery_count: 0, rounds_left }
    }
}

/// The selected messages. Delivering `all` skips those that wait for a paused node.
fn message_numbers(
    cluster: &Cluster,
    choice: MessageChoice,
    pick: Pick,
    action: MessageAction,
) -> Result<VecDeque<MessageNumber>, ActionError> {
    let mut flights = cluster.select_messages(choice, pick)?;
    if pick == Pick::All && action == MessageAction::Deliver {
        flights.retain(|flight| !flight.waiting);
    }
    Ok(flights.iter().map(|flight| flight.number).collect())
}

impl Cluster {
    /// Runs a whole action, and returns the reasons why parts of it had no effect.
    pub fn act(
        &mut self,
        action: &Action,
        buffer: &mut EventBuffer,
    ) -> Result<Vec<NoEffect>, ActionError> {
        let mut plan = Plan::new(action, self)?;
        while plan.advance(self, buffer)? == PlanStatus::More {}
        Ok(plan.remarks)
    }

    fn awake_leaders(&self) -> VecDeque<NodeId> {
        let leaders =
            self.members.values().filter(|member| member.is_awake() && member.is_leader());
        leaders.map(|member| member.id).collect()
    }
}

/// For example, "no append from s1 to s2 is in flight".
fn none_in_flight(choice: MessageChoice) -> String {
    let MessageFilter { link, kind } = match choice {
        MessageChoice::Number(number) => return format!("{number} is not in flight"),
        MessageChoice::On(filter) => filter,
    };
    let kind = kind.map_or_else(|| "message".to_owned(), MessageKind::name);
    let from = link.from.map_or(String::new(), |from| format!(" from {from}"));
    let to = link.to.map_or(String::new(), |to| format!(" to {to}"));
    format!("no {kind}{from}{to} is in flight")
}

/// The sentence for [`Absence::Lost`].
fn describe_loss(to: NodeId, reason: Loss) -> String {
    let manner = match reason {
        Loss::Down => return format!("the last one was lost because {to} was down"),
        Loss::Rule => return "`lose` has lost the last one".to_owned(),
        Loss::Cut => "lost on a cut link",
        Loss::Chance => "lost by chance",
        Loss::QueueFull => "lost because too many were in flight on its link",
        Loss::Dropped => "dropped",
    };
    format!("the last one was {manner}")
}
