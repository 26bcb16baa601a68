//! Runs one seed, and produces a test case: a list of actions that can be replayed and shrunk.

use super::convergence::{self, Convergence};
use super::marks::Marks;
use super::options::FuzzOptions;
use super::schedule::Schedule;
use super::swarm::Swarm;
use super::trial::{Alarm, Logging, StopCondition, Trial};
use crate::raft::ids::{Index, NodeId, Term, Tick};
use crate::raft::node::Role;
use crate::sim::check::Violation;
use crate::sim::cluster::action::{NodeAction, NodeSelector};
use crate::sim::cluster::{Action, NodeView, Setup};
use crate::sim::play::Condition;

/// A reproducible run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Case {
    pub setup: Setup,
    /// The actions of the fault phase.
    pub fault_actions: Vec<Action>,
    /// The liveness phase, if there is one.
    pub convergence: Option<Convergence>,
}

/// The actions, findings and final state of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunResult {
    /// The violated invariants, in order of occurrence, then any missed goal or reached condition.
    pub alarms: Vec<Alarm>,
    /// The condition that was searched for, if it came to hold.
    pub reached: Option<Condition>,
    /// The details of the violations.
    pub violations: Vec<Violation>,
    /// The actions of both phases.
    pub done: Vec<Action>,
    /// The number of actions at the start of `done` that belong to the fault phase.
    pub fault_count: usize,
    /// The nodes' final states.
    pub standing: Vec<NodeSummary>,
    /// The clock at the end.
    pub tick: Tick,
    /// The number of events.
    pub events: u64,
    pub marks: Marks,
    /// Whether it ended at the memory limit.
    pub is_full: bool,
    /// Whether liveness was checked, and every goal was met.
    pub has_come_to_rest: bool,
}

/// A node's state at the end of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NodeSummary {
    pub node: NodeId,
    /// `None` if it is down.
    pub role: Option<Role>,
    pub term: Term,
    /// The last index of its log.
    pub last: Index,
    pub commit: Index,
}

/// The result of running a seed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SeedOutcome {
    pub swarm: Swarm,
    /// The run, for replaying.
    pub case: Case,
    /// The run's result.
    pub ending: RunResult,
}

impl RunResult {
    /// The first alarm that meets the stop condition.
    pub fn alarm(&self, stop: &StopCondition) -> Option<Alarm> {
        self.alarms.iter().copied().find(|alarm| stop.wants(*alarm))
    }

    /// The actions of the fault phase, without those that were impossible.
    pub(super) fn fault_actions(&self) -> Vec<Action> {
        self.done[..self.fault_count].to_vec()
    }

    fn from_trial(trial: Trial<'_>, fault_count: usize) -> Self {
        Self {
            alarms: trial.alarms(),
            reached: trial.reached.clone(),
            violations: trial.checker.violations().to_vec(),
            standing: trial.view().nodes().map(NodeSummary::of).collect(),
            tick: trial.view().now(),
            events: trial.event_count,
            marks: trial.coverage.marks,
            is_full: trial.is_full,
            has_come_to_rest: trial.has_come_to_rest,
            done: trial.action_log.into_actions(),
            fault_count,
        }
    }
}

impl NodeSummary {
    pub fn of(node: NodeView<'_>) -> Self {
        Self {
            node: node.id(),
            role: node.role(),
            term: node.hard_state().term,
            last: node.log().last_index(),
            commit: node.commit_index(),
        }
    }
}

/// Runs a seed until it ends, meets the stop condition, or reaches the memory limit.
pub fn run_seed(seed: u64, options: &FuzzOptions, stop: &StopCondition) -> SeedOutcome {
    let mut outcome = simulate_seed(seed, options, stop, Logging::KeepActions);
    outcome.case.fault_actions = outcome.ending.fault_actions();
    outcome
}

/// Like [`run_seed`], but faster: the list of actions is kept only if the run meets the stop condition.
pub fn search_seed(seed: u64, options: &FuzzOptions, stop: &StopCondition) -> SeedOutcome {
    let outcome = simulate_seed(seed, options, stop, Logging::CountActions);
    // Few seeds find anything, so those are simply run again.
    if outcome.ending.alarm(stop).is_some() { run_seed(seed, options, stop) } else { outcome }
}

/// Runs a seed. Leaves `case.fault_actions` empty, and fills `ending.done` only with [`Logging::KeepActions`].
fn simulate_seed(
    seed: u64,
    options: &FuzzOptions,
    stop: &StopCondition,
    logging: Logging,
) -> SeedOutcome {
    let swarm = Swarm::of(seed, options);
    let mut trial = Trial::new(&swarm.setup, stop, logging);
    trial.bytes_max = options.memory;
    let mut schedule = Schedule::new(&swarm);
    run_fault_phase(&mut trial, &mut schedule, swarm.ticks);
    if options.has_joint() {
        // A change that is queued at a paused server must be known before the core is drawn.
        trial.act(Action::Node(NodeSelector::All, NodeAction::Resume));
    }
    let fault_count = trial.action_log.count;
    let setup = swarm.setup.clone();
    let mut case = Case { setup, fault_actions: Vec::new(), convergence: None };
    if !trial.is_over() {
        let mut rng = Swarm::convergence_rng(seed);
        case.convergence = if options.has_joint() {
            Some(Convergence::draw_during_changes(trial.view(), &mut rng))
        } else {
            Convergence::draw(trial.view(), schedule.damaged_nodes, &mut rng)
        };
        if let Some(convergence) = &case.convergence {
            convergence::converge(&mut trial, convergence);
        }
    }
    SeedOutcome { swarm, case, ending: RunResult::from_trial(trial, fault_count) }
}

/// Injects the scheduled faults until `end_tick`, or until the trial is over.
fn run_fault_phase(trial: &mut Trial<'_>, schedule: &mut Schedule, end_tick: u64) {
    let mut due_actions = Vec::new();
    loop {
        let now = trial.view().now().0;
        let next_tick = schedule.next_due().unwrap_or(end_tick).min(end_tick);
        if next_tick > now {
            trial.act(Action::Tick(next_tick - now));
        }
        if trial.is_over() || next_tick >= end_tick {
            return;
        }
        schedule.inject(next_tick, &trial.cluster, &mut due_actions);
        for action in due_actions.drain(..) {
            trial.act(action);
        }
    }
}

/// Replays a case until it ends or meets the stop condition.
pub fn run_case(case: &Case, stop: &StopCondition) -> RunResult {
    let mut trial = Trial::new(&case.setup, stop, Logging::KeepActions);
    for action in &case.fault_actions {
        trial.act(action.clone());
    }
    let fault_count = trial.action_log.count;
    if !trial.is_over()
        && let Some(convergence) = &case.convergence
    {
        convergence::converge(&mut trial, convergence);
    }
    RunResult::from_trial(trial, fault_count)
}
