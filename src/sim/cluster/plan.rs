//! From what people say to what a cluster does: an action as steps, one at a time.
//!
//! A plan asks the cluster only what it is like; it is carried out step by step, so that a long one can be sliced, and
//! every state between two steps is one that can be looked at. Nodes and messages are found when the plan is made, in
//! `super::targets`.

use super::action::{Action, MessageAction, MessageChoice, NodeAction, Pick, Traffic};
use super::cluster::{Cluster, Happenings};
use super::event::Loss;
use super::step::{Idle, Performed, Step, StepError};
use crate::ids::{NodeId, NodeSet};
use crate::transport::{MessageKind, MessageNumber};
use std::collections::VecDeque;
use thiserror::Error;

/// After so many ticks without an event, `step` stops and says so.
pub const QUIET_TICKS_MAX: u64 = 1000;
/// After so many deliveries, `flush` gives up.
pub const FLUSH_DELIVERIES_MAX: u64 = 100_000;

/// An action on its way: what is still to be done.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    rest: Rest,
    remarks: Vec<Idle>,
    last: Option<(Step, Performed)>,
}

#[derive(Clone, Debug, Default)]
enum Rest {
    /// `None` once it is done.
    One(Option<Step>),
    /// The same on each of these nodes, so many times; on the first of them so many `more` times.
    Nodes { left: NodeSet, action: NodeAction, times: u64, more: u64 },
    /// The same on each of these messages, one after the other.
    Messages { left: VecDeque<MessageNumber>, action: MessageAction },
    /// Whole ticks, after the one under way.
    Ticks { left: u64 },
    /// The next events, with the quiet ticks since the last one.
    Events { left: u64, quiet: u64 },
    /// Everything that can be delivered, after a message, and then the rest of a settling.
    Flush { behind: MessageNumber, delivered: u64, rounds: u64 },
    /// Heartbeats of these leaders, then a flush and further rounds.
    Heartbeats { leaders: VecDeque<NodeId>, rounds: u64 },
    #[default]
    Nothing,
}

/// How far a plan has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// There is more to do.
    More,
    Done,
}

/// Why an action cannot be carried out, or not to its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum ActionError {
    /// One step of it cannot be done.
    #[error(transparent)]
    Step(#[from] StepError),
    /// No message in flight is the one that was named.
    #[error("{}", none_in_flight(*.0))]
    NoSuchMessage(MessageChoice),
    /// The same, and why there is none.
    #[error("{none}: {1}", none = none_in_flight(MessageChoice::On(*.0)))]
    Absent(Traffic, Absence),
    /// Deliveries led to deliveries without end.
    #[error("more than {FLUSH_DELIVERIES_MAX} deliveries, and still more to deliver")]
    FlushEndless,
}

/// Why no such message is in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum Absence {
    #[error("it is waiting for {0}'s disk to sync")]
    Unsynced(NodeId),
    #[error("{0} is down, and lost what it had not sent")]
    SenderDown(NodeId),
    /// The last one, to this server, was lost.
    #[error("{}", lost(*.0, *.1))]
    Lost(NodeId, Loss),
}

impl Plan {
    /// The plan of an action on this cluster. An error means that nothing was done.
    pub fn new(action: &Action, cluster: &Cluster) -> Result<Self, ActionError> {
        let mut remarks = Vec::new();
        let one = |step| Rest::One(Some(step));
        let rest = match action {
            // A tick that has begun is finished first and does not count.
            Action::Tick(ticks) => {
                Rest::Ticks { left: ticks.saturating_add(u64::from(cluster.is_mid_tick())) }
            }
            Action::Step(events) => Rest::Events { left: *events, quiet: 0 },
            Action::Flush => Rest::flush(0),
            Action::Settle => Rest::flush(2),
            Action::Node(nodes, action) => {
                // A clock moves one tick a step.
                let (action, times) = match action {
                    NodeAction::Tick(ticks) => (NodeAction::Tick(1), *ticks),
                    action => (action.clone(), 1),
                };
                let left = cluster.nodes(nodes, &mut remarks)?;
                Rest::Nodes { left, action, times, more: times }
            }
            Action::Message(choice, pick, action) => Rest::Messages {
                left: messages(cluster, *choice, *pick, *action)?,
                action: *action,
            },
            Action::Isolate(nodes) => {
                let nodes = cluster.nodes(nodes, &mut remarks)?;
                if nodes.is_empty() { Rest::Nothing } else { one(Step::Isolate(nodes)) }
            }
            Action::Network(action) => one(Step::Network(action.clone())),
            Action::Submit(asked, request) => one(Step::Submit(*asked, request.clone())),
            Action::Load(every) => one(Step::Load(*every)),
            Action::Set(setting) => one(Step::Set(*setting)),
            Action::SetRule(rule, in_force) => one(Step::SetRule(*rule, *in_force)),
        };
        Ok(Self { rest, remarks, last: None })
    }

    /// What had nothing to do so far, in words a person can be told.
    pub fn remarks(&self) -> &[Idle] {
        &self.remarks
    }

    /// The step that was done last, and what came of it.
    pub fn last(&self) -> Option<&(Step, Performed)> {
        self.last.as_ref()
    }

    /// Whether nothing is left to do, as far as that can be told without trying.
    pub fn is_done(&self, cluster: &Cluster) -> bool {
        match &self.rest {
            Rest::Nothing | Rest::One(None) => true,
            Rest::Nodes { left, .. } => left.is_empty(),
            Rest::Messages { left, .. } => left.is_empty(),
            Rest::Ticks { left: 0 } => !cluster.is_mid_tick(),
            _ => false,
        }
    }

    /// Does the next step. An error ends the plan; what was done before stays done.
    #[inline]
    pub fn advance(
        &mut self,
        cluster: &mut Cluster,
        happenings: &mut Happenings,
    ) -> Result<Progress, ActionError> {
        // Most steps are parts of a tick.
        let Rest::Ticks { left } = &mut self.rest else {
            return self.advance_otherwise(cluster, happenings);
        };
        if *left == 0 && !cluster.is_mid_tick() {
            return Ok(Progress::Done);
        }
        let performed = cluster.perform(&Step::Part, happenings)?;
        if !cluster.is_mid_tick() {
            *left = left.saturating_sub(1);
        }
        match &mut self.last {
            Some((Step::Part, last)) => *last = performed,
            last => *last = Some((Step::Part, performed)),
        }
        Ok(Progress::More)
    }

    #[inline(never)]
    fn advance_otherwise(
        &mut self,
        cluster: &mut Cluster,
        happenings: &mut Happenings,
    ) -> Result<Progress, ActionError> {
        let Some(step) = self.next(cluster)? else {
            return Ok(Progress::Done);
        };
        let performed =
            cluster.perform(&step, happenings).inspect_err(|_| self.rest = Rest::Nothing)?;
        self.note(performed, cluster);
        self.last = Some((step, performed));
        Ok(Progress::More)
    }

    /// The step that is to be done next, none at the end.
    #[inline(always)]
    fn next(&mut self, cluster: &Cluster) -> Result<Option<Step>, ActionError> {
        loop {
            let step = match &mut self.rest {
                Rest::Nothing => return Ok(None),
                Rest::One(step) => step.take(),
                Rest::Nodes { left, action, times, more } => {
                    let Some(node) = left.iter().next().filter(|_| *times > 0) else {
                        return Ok(None);
                    };
                    *more -= 1;
                    if *more == 0 {
                        left.remove(node);
                        *more = *times;
                    }
                    Some(Step::Node(node, action.clone()))
                }
                Rest::Messages { left, action } => {
                    left.pop_front().map(|number| Step::Message(number, *action))
                }
                Rest::Ticks { .. } => unreachable!("ticks pass in `advance` itself"),
                Rest::Events { left: 0, .. } => None,
                Rest::Events { .. } => Some(Step::Part),
                Rest::Flush { behind, delivered, rounds } => {
                    match cluster.network.flights.first_deliverable_after(*behind) {
                        Some(_) if *delivered >= FLUSH_DELIVERIES_MAX => {
                            self.rest = Rest::Nothing;
                            return Err(ActionError::FlushEndless);
                        }
                        Some(flight) => {
                            (*behind, *delivered) = (flight.number, *delivered + 1);
                            Some(Step::Message(flight.number, MessageAction::Deliver))
                        }
                        None => {
                            let rounds = *rounds;
                            self.end_flush(rounds, cluster);
                            continue;
                        }
                    }
                }
                Rest::Heartbeats { leaders, rounds } => {
                    let Some(leader) = leaders.pop_front() else {
                        self.rest = Rest::flush(*rounds);
                        continue;
                    };
                    Some(Step::Node(leader, NodeAction::Heartbeat))
                }
            };
            return Ok(step);
        }
    }

    fn end_flush(&mut self, rounds: u64, cluster: &Cluster) {
        if rounds > 0 {
            self.rest = Rest::Heartbeats { leaders: cluster.awake_leaders(), rounds: rounds - 1 };
            return;
        }
        let waiting = cluster.members.values().filter(|member| member.has_pending_sync());
        self.remarks.extend(waiting.map(|member| Idle::SyncPending(member.id)));
        self.rest = Rest::Nothing;
    }

    #[inline(always)]
    fn note(&mut self, performed: Performed, cluster: &Cluster) {
        if let Performed::Nothing(why) = performed {
            self.remarks.push(why);
        }
        let tick_ended = !cluster.is_mid_tick();
        match &mut self.rest {
            Rest::Events { left, quiet } if performed == Performed::Event => {
                (*left, *quiet) = (*left - 1, 0);
            }
            Rest::Events { quiet, left } if tick_ended => {
                *quiet += 1;
                if *quiet >= QUIET_TICKS_MAX {
                    *left = 0;
                    self.remarks.push(Idle::QuietTicks(QUIET_TICKS_MAX));
                }
            }
            _ => {}
        }
    }
}

impl Rest {
    fn flush(rounds: u64) -> Self {
        Self::Flush { behind: MessageNumber(0), delivered: 0, rounds }
    }
}

/// The messages meant. Of several, those that wait for a paused node are not delivered.
fn messages(
    cluster: &Cluster,
    choice: MessageChoice,
    pick: Pick,
    action: MessageAction,
) -> Result<VecDeque<MessageNumber>, ActionError> {
    let mut found = cluster.messages(choice, pick)?;
    if (pick, action) == (Pick::All, MessageAction::Deliver) {
        found.retain(|flight| !flight.waiting);
    }
    Ok(found.iter().map(|flight| flight.number).collect())
}

impl Cluster {
    /// Carries out a whole action; gives what had nothing to do.
    pub fn act(
        &mut self,
        action: &Action,
        happenings: &mut Happenings,
    ) -> Result<Vec<Idle>, ActionError> {
        let mut plan = Plan::new(action, self)?;
        while plan.advance(self, happenings)? == Progress::More {}
        Ok(plan.remarks)
    }

    fn awake_leaders(&self) -> VecDeque<NodeId> {
        use crate::node::Role;
        let leads = |member: &&super::member::SharedMember| {
            member.running().is_some_and(|running| {
                !running.paused && running.server.node.role() == Role::Leader
            })
        };
        self.members.values().filter(leads).map(|member| member.id).collect()
    }
}

/// `no append from s1 to s2 is in flight`
fn none_in_flight(wanted: MessageChoice) -> String {
    let Traffic { link, kind } = match wanted {
        MessageChoice::Number(number) => return format!("{number} is not in flight"),
        MessageChoice::On(traffic) => traffic,
    };
    let kind = kind.map_or_else(|| "message".to_owned(), MessageKind::name);
    let from = link.from.map_or(String::new(), |from| format!(" from {from}"));
    let to = link.to.map_or(String::new(), |to| format!(" to {to}"));
    format!("no {kind}{from}{to} is in flight")
}

fn lost(to: NodeId, why: Loss) -> String {
    let how = match why {
        Loss::Down => return format!("the last one was lost because {to} was down"),
        Loss::Rule => return "`lose` has lost the last one".to_owned(),
        Loss::Cut => "lost on a cut link",
        Loss::Chance => "lost by chance",
        Loss::QueueFull => "lost because too many were in flight on its link",
        Loss::Dropped => "dropped",
    };
    format!("the last one was {how}")
}
