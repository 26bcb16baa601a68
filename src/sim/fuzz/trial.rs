//! A cluster under test: actions are carried out step by step, and each step is checked.

use super::coverage::Coverage;
use super::goals::LivenessGoal;
use crate::raft::ids::NodeSet;
use crate::sim::check::{Checker, Invariant};
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::{
    Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Plan, PlanStatus, Setup, Step,
};
use crate::sim::play::{Condition, Observations, holds};
use std::fmt;

/// Memory use is estimated only once per this many actions, because an estimate costs as much as a short action.
const ACTIONS_PER_MEMORY_CHECK: u64 = 16;

/// Vectors grow by doubling, so half of their capacity may be unused.
const CAPACITY_FACTOR: u64 = 2;

/// A finding of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Alarm {
    /// An invariant was violated.
    Broken(Invariant),
    /// A liveness goal was not reached.
    Missed(LivenessGoal),
    /// The condition that was searched for holds.
    Reached,
}

impl Alarm {
    /// Looks up an alarm by the name of its invariant or goal.
    pub fn named(name: &str) -> Option<Self> {
        let invariant = Invariant::named(name).map(Self::Broken);
        invariant.or_else(|| LivenessGoal::named(name).map(Self::Missed))
    }
}

impl fmt::Display for Alarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Broken(invariant) => invariant.fmt(f),
            Self::Missed(goal) => goal.fmt(f),
            Self::Reached => f.write_str("reached"),
        }
    }
}

/// The alarms that end a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StopCondition {
    Any,
    /// Stop at any of these alarms. Others are recorded, and the run continues.
    OneOf(Vec<Alarm>),
    /// Stop when this condition holds after an action or a tick. A condition that names a node outside the initial
    /// cluster is ignored.
    Holds(Condition),
}

impl StopCondition {
    /// Returns the stop condition for `condition`. A plain `violation X` becomes [`Self::OneOf`] with that alarm; any
    /// other condition becomes [`Self::Holds`].
    pub fn that(condition: Condition) -> Self {
        match condition {
            Condition::Violation { invariant, is: true } => {
                Self::OneOf(vec![Alarm::Broken(invariant)])
            }
            condition => Self::Holds(condition),
        }
    }

    /// Whether a run ends at this alarm.
    pub fn wants(&self, alarm: Alarm) -> bool {
        match self {
            Self::Any => true,
            Self::OneOf(alarms) => alarms.contains(&alarm),
            Self::Holds(_) => alarm == Alarm::Reached,
        }
    }
}

/// Whether a trial keeps the list of its actions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Logging {
    KeepActions,
    CountActions,
}

/// The actions performed, without those that were impossible.
#[derive(Debug)]
pub(super) struct ActionLog {
    /// `None` if they are only counted.
    actions: Option<Vec<Action>>,
    pub(super) count: usize,
    ends_with_ticks: bool,
}

impl ActionLog {
    /// Returns the actions, or an empty list if they were only counted.
    pub(super) fn into_actions(self) -> Vec<Action> {
        self.actions.unwrap_or_default()
    }

    /// `make_action` is called only if actions are kept.
    fn push(&mut self, make_action: impl FnOnce() -> Option<Action>) {
        if let Some(actions) = &mut self.actions {
            actions.extend(make_action());
        }
        self.count += 1;
        self.ends_with_ticks = false;
    }

    /// With `should_merge`, consecutive ticks are merged into one action.
    fn push_ticks(&mut self, ticks: u64, should_merge: bool) {
        if should_merge && self.ends_with_ticks {
            if let Some([.., Action::Tick(total)]) = self.actions.as_deref_mut() {
                *total += ticks;
            }
        } else {
            self.push(|| Some(Action::Tick(ticks)));
        }
        self.ends_with_ticks = true;
    }
}

/// A cluster with its checker.
#[derive(Debug)]
pub(super) struct Trial<'a> {
    pub(super) cluster: Cluster,
    pub(super) checker: Checker,
    pub(super) coverage: Coverage,
    pub(super) action_log: ActionLog,
    pub(super) missed_goal: Option<LivenessGoal>,
    /// Whether every liveness goal was met.
    pub(super) has_come_to_rest: bool,
    /// The condition that was searched for, once it holds.
    pub(super) reached: Option<Condition>,
    pub(super) event_count: u64,
    /// The memory limit, in bytes.
    pub(super) bytes_max: u64,
    /// Whether the run ended at that limit.
    pub(super) is_full: bool,
    /// The number of actions so far, including failed ones. It determines when memory use is checked.
    attempted_action_count: u64,
    buffer: EventBuffer,
    stop: &'a StopCondition,
    /// The condition that is searched for, and the history that it needs.
    target: Option<(&'a Condition, Observations)>,
    is_over: bool,
}

impl<'a> Trial<'a> {
    pub(super) fn new(setup: &Setup, stop: &'a StopCondition, logging: Logging) -> Self {
        let cluster = Cluster::new(setup.clone()).without_trace_hash();
        let target = match stop {
            StopCondition::Holds(condition) if names_only_initial_nodes(condition, setup) => {
                Some((condition, Observations::default()))
            }
            _ => None,
        };
        Self {
            checker: Checker::new(cluster.view()),
            coverage: Coverage::new(setup.nodes),
            cluster,
            action_log: ActionLog {
                actions: if logging == Logging::KeepActions { Some(Vec::new()) } else { None },
                count: 0,
                ends_with_ticks: false,
            },
            missed_goal: None,
            has_come_to_rest: false,
            reached: None,
            event_count: 0,
            bytes_max: u64::MAX,
            is_full: false,
            attempted_action_count: 0,
            buffer: EventBuffer::default(),
            stop,
            target,
            is_over: false,
        }
    }

    /// Whether the stop condition was met, or the memory limit was reached.
    pub(super) fn is_over(&self) -> bool {
        self.is_over
    }

    pub(super) fn view(&self) -> ClusterView<'_> {
        self.cluster.view()
    }

    /// The alarms so far.
    pub(super) fn alarms(&self) -> Vec<Alarm> {
        let violations = self.checker.violations().iter();
        let mut alarms: Vec<_> =
            violations.map(|violation| Alarm::Broken(violation.invariant)).collect();
        if let Some(goal) = self.missed_goal {
            alarms.push(Alarm::Missed(goal));
        }
        if self.reached.is_some() {
            alarms.push(Alarm::Reached);
        }
        alarms
    }

    pub(super) fn record_missed_goal(&mut self, goal: LivenessGoal) {
        self.missed_goal = Some(goal);
        self.is_over |= self.stop.wants(Alarm::Missed(goal));
    }

    /// Performs an action, unless it is impossible or the run is over, and passes each event to `observe`. While searching
    /// for a condition, ticks pass one at a time.
    pub(super) fn act_and_observe(
        &mut self,
        action: Action,
        observe: &mut impl FnMut(&ClusterEvent),
    ) {
        if self.is_over {
            return;
        }
        match action {
            Action::Tick(ticks) if self.target.is_some() => {
                for _ in 0..ticks {
                    self.pass_ticks(1, observe);
                }
            }
            Action::Tick(ticks) => self.pass_ticks(ticks, observe),
            // Most other actions are requests or act on nodes. Their steps are performed directly, to save building a `Plan`.
            Action::Submit(recipient, request) => {
                let step = Step::Submit(recipient, request);
                let was_possible = self.perform(&step, observe);
                self.end_action(was_possible, || step.action());
            }
            Action::Node(nodes, node_action) if !matches!(node_action, NodeAction::Tick(_)) => {
                let was_possible = match self.cluster.select_nodes(&nodes, &mut Vec::new()) {
                    // Stops at the first node where the action is impossible.
                    Ok(selected_nodes) => selected_nodes
                        .iter()
                        .all(|node| self.perform(&Step::Node(node, node_action.clone()), observe)),
                    Err(_) => false,
                };
                self.end_action(was_possible, || Some(Action::Node(nodes, node_action)));
            }
            action => self.run_plan(action, observe),
        }
    }

    /// Advances time, and stops early if the run is over. Only ticks are cut short like this, because a play could not
    /// reproduce a part of any other action.
    fn pass_ticks(&mut self, ticks: u64, observe: &mut impl FnMut(&ClusterEvent)) {
        if self.is_over {
            return;
        }
        let start = self.view().now();
        let end = start.plus(ticks);
        while self.cluster.is_mid_tick() || (self.view().now() < end && !self.is_over) {
            self.perform(&Step::Part, observe);
        }
        let ticks_passed = self.view().now().0 - start.0;
        // While searching for a condition, ticks come one at a time, so the log merges them.
        let should_merge = self.target.is_some();
        self.action_log.push_ticks(ticks_passed, should_merge);
        self.check_for_end();
    }

    /// Returns whether the step was possible.
    #[inline(always)]
    fn perform(&mut self, step: &Step, observe: &mut impl FnMut(&ClusterEvent)) -> bool {
        let was_possible = self.cluster.perform(step, &mut self.buffer).is_ok();
        self.check_new_events(observe);
        was_possible
    }

    fn run_plan(&mut self, action: Action, observe: &mut impl FnMut(&ClusterEvent)) {
        let Ok(mut plan) = Plan::new(&action, &self.cluster) else {
            return;
        };
        let was_possible = loop {
            let status = plan.advance(&mut self.cluster, &mut self.buffer);
            self.check_new_events(observe);
            if status != Ok(PlanStatus::More) || plan.is_done(&self.cluster) {
                break status.is_ok();
            }
        };
        self.end_action(was_possible, || Some(action));
    }

    /// Logs the action if it was possible, and checks whether the run ends. `make_action` is called only if actions are kept.
    fn end_action(&mut self, was_possible: bool, make_action: impl FnOnce() -> Option<Action>) {
        if was_possible {
            self.action_log.push(make_action);
        }
        self.check_for_end();
    }

    /// Ends the run if the condition holds or the memory is full.
    #[inline(always)]
    fn check_for_end(&mut self) {
        self.end_if_reached();
        self.attempted_action_count += 1;
        if self.attempted_action_count.is_multiple_of(ACTIONS_PER_MEMORY_CHECK)
            && self.memory_bytes() > self.bytes_max
            && !self.is_over
        {
            self.is_full = true;
            self.is_over = true;
        }
    }

    fn end_if_reached(&mut self) {
        if let Some((condition, observations)) = &self.target
            && !self.is_over
            && holds(condition, self.cluster.view(), observations, &self.checker).is_ok()
        {
            self.reached = Some((*condition).clone());
            self.is_over = true;
        }
    }

    /// Estimates the run's memory use, in bytes. Actions count even if they are not kept, so that `search_seed` and
    /// `run_seed` reach the limit at the same step.
    fn memory_bytes(&self) -> u64 {
        let view = self.view();
        let action_bytes = self.action_log.count * size_of::<Action>();
        let vector_bytes = view.own_bytes() + self.checker.own_bytes() + action_bytes;
        let data_bytes = view.nodes().map(|node| node.disk_len() + node.store().memory().held);
        vector_bytes as u64 * CAPACITY_FACTOR + data_bytes.sum::<u64>()
    }

    /// Performs an action, unless it is impossible.
    pub(super) fn act(&mut self, action: Action) {
        self.act_and_observe(action, &mut |_| {});
    }

    #[inline(always)]
    fn check_new_events(&mut self, observe: &mut impl FnMut(&ClusterEvent)) {
        if !self.buffer.events.is_empty() {
            self.check_events(observe);
        }
    }

    fn check_events(&mut self, observe: &mut impl FnMut(&ClusterEvent)) {
        let view = self.cluster.view();
        let events = &self.buffer.events;
        let old_violation_count = self.checker.violations().len();
        for event in events {
            self.checker.observe_one(event, view);
            self.coverage.observe(event);
            observe(event);
        }
        let new_violations = &self.checker.violations()[old_violation_count..];
        self.is_over |= new_violations
            .iter()
            .any(|violation| self.stop.wants(Alarm::Broken(violation.invariant)));
        if let Some((_, observations)) = &mut self.target {
            observations.observe(events);
        }
        self.event_count += events.len() as u64;
        self.buffer.clear();
    }
}

fn names_only_initial_nodes(condition: &Condition, setup: &Setup) -> bool {
    condition.named().difference(NodeSet::first(setup.nodes)).is_empty()
}
