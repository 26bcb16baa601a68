//! One seed from end to end, and the case that it makes: a list of actions that can be run again, and made shorter.

use super::convergence::{self, Convergence};
use super::marks::Marks;
use super::options::Options;
use super::schedule::Schedule;
use super::swarm::Swarm;
use super::trial::{Alarm, Sought, Trial};
use crate::check::Violation;
use crate::cluster::{Action, NodeView, Setup};
use crate::ids::{Index, NodeId, Term, Tick};
use crate::node::Role;
use crate::play::Condition;

/// A run as it can be done again.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Case {
    pub setup: Setup,
    /// What is done while everything may fail.
    pub fault_actions: Vec<Action>,
    /// What is demanded then; `None` where nothing is.
    pub convergence: Option<Convergence>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Ending {
    /// What was broken or missed, in the order in which it first was.
    pub alarms: Vec<Alarm>,
    /// The condition that was looked for, where it came to hold.
    pub reached: Option<Condition>,
    /// What was broken, in words.
    pub violations: Vec<Violation>,
    /// All that was done, in both phases.
    pub done: Vec<Action>,
    /// How many of these were done while everything might fail.
    pub fault_count: usize,
    /// How the nodes stand at the end.
    pub standing: Vec<Standing>,
    /// The clock at the end.
    pub tick: Tick,
    pub events: u64,
    pub marks: Marks,
    /// Whether it ended because its memory was full.
    pub is_full: bool,
}

/// How a node stands at the end of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Standing {
    pub node: NodeId,
    /// What it is; `None` while it is down.
    pub role: Option<Role>,
    pub term: Term,
    /// The last index of its log.
    pub last: Index,
    /// What it knows to be committed.
    pub commit: Index,
}

/// What became of a seed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outcome {
    pub swarm: Swarm,
    /// Its run, to be done again.
    pub case: Case,
    pub ending: Ending,
}

impl Ending {
    /// The first alarm of those sought.
    pub fn alarm(&self, sought: &Sought) -> Option<Alarm> {
        self.alarms.iter().copied().find(|alarm| sought.wants(*alarm))
    }

    /// What was done while everything might fail, without what turned out to be impossible.
    pub(super) fn fault_actions(&self) -> Vec<Action> {
        self.done[..self.fault_count].to_vec()
    }

    fn of(trial: Trial<'_>, fault_count: usize) -> Self {
        Self {
            alarms: trial.alarms(),
            reached: trial.reached.clone(),
            violations: trial.checker.violations().to_vec(),
            standing: trial.view().nodes().map(Standing::of).collect(),
            tick: trial.view().now(),
            events: trial.events,
            marks: trial.coverage.marks,
            is_full: trial.is_full,
            done: trial.done.all(),
            fault_count,
        }
    }
}

impl Standing {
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

/// Runs a seed until it ends, an alarm rings that is sought, or its memory is full.
pub fn run_seed(seed: u64, options: &Options, sought: &Sought) -> Outcome {
    let mut outcome = judge_seed(seed, options, sought, true);
    outcome.case.fault_actions = outcome.ending.fault_actions();
    outcome
}

/// The same for a search of many seeds: what was done is kept only where it has led to what is sought.
pub fn search_seed(seed: u64, options: &Options, sought: &Sought) -> Outcome {
    let outcome = judge_seed(seed, options, sought, false);
    // Few seeds find anything, and these do it again.
    if outcome.ending.alarm(sought).is_some() { run_seed(seed, options, sought) } else { outcome }
}

/// Runs a seed; its case lacks the actions, which its ending has if they are kept.
fn judge_seed(seed: u64, options: &Options, sought: &Sought, keeps_done: bool) -> Outcome {
    let swarm = Swarm::of(seed, options);
    let mut trial = Trial::new(&swarm.setup, sought, keeps_done);
    trial.bytes_max = options.memory;
    let (mut schedule, mut actions) = (Schedule::new(&swarm), Vec::new());
    loop {
        let now = trial.view().now().0;
        let next = schedule.next_due().unwrap_or(swarm.ticks).min(swarm.ticks);
        if next > now {
            trial.act(Action::Tick(next - now));
        }
        if trial.is_over() || next >= swarm.ticks {
            break;
        }
        schedule.inject(next, &trial.cluster, &mut actions);
        actions.drain(..).for_each(|action| trial.act(action));
    }
    let fault_count = trial.done.count;
    let setup = swarm.setup.clone();
    let mut case = Case { setup, fault_actions: Vec::new(), convergence: None };
    if !trial.is_over() {
        let mut rng = Swarm::convergence_rng(seed);
        case.convergence = Convergence::drawn(trial.view(), schedule.rotted(), &mut rng);
        if let Some(convergence) = &case.convergence {
            convergence::converge(&mut trial, convergence);
        }
    }
    Outcome { swarm, case, ending: Ending::of(trial, fault_count) }
}

pub fn run_case(case: &Case, sought: &Sought) -> Ending {
    let mut trial = Trial::new(&case.setup, sought, true);
    case.fault_actions.iter().for_each(|action| trial.act(action.clone()));
    let fault_count = trial.done.count;
    if let Some(convergence) = case.convergence.as_ref().filter(|_| !trial.is_over()) {
        convergence::converge(&mut trial, convergence);
    }
    Ending::of(trial, fault_count)
}
