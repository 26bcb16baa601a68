//! A [`Run`]: a cluster, its observers, and the instruction being executed on it.
//!
//! Instructions run step by step, so a long one never delays a key press. The observers are updated after every step, so a
//! clone of a run holds everything needed to continue from it. [`super::script`] defines what statements mean.

use super::condition::Condition;
use super::evaluate;
use super::names::Name;
use super::observations::Observations;
use super::requests::RequestLog;
use super::statement::Instruction;
use super::unmet::Unmet;
use crate::sim::check::Checker;
use crate::sim::cluster::action::MessageChoice;
use crate::sim::cluster::{
    Absence, Action, ActionError, Cluster, ClusterView, EventBuffer, NoEffect, Plan, PlanStatus,
    Setup, Step, StepOutcome,
};
use crate::sim::exam::start_doubt;

/// A cluster and its observers.
#[derive(Clone, Debug)]
pub struct Run {
    cluster: Cluster,
    observations: Observations,
    requests: RequestLog,
    checker: Checker,
    active: Option<ActiveInstruction>,
    /// The reasons why parts of the last instruction had no effect.
    no_effect_reasons: Vec<NoEffect>,
}

/// An instruction in progress.
#[derive(Clone, Debug)]
struct ActiveInstruction {
    plan: Plan,
    /// The name for the request that it sends.
    name: Option<Name>,
}

impl Run {
    /// Starts a run on a new cluster.
    pub fn new(setup: Setup) -> Self {
        let doubt = start_doubt(&setup);
        let mut run = Self::from_cluster(Cluster::new(setup));
        run.checker.set_start_doubt(doubt);
        run
    }

    /// A run of a cluster in which nothing has happened yet.
    pub(crate) fn from_cluster(cluster: Cluster) -> Self {
        Self {
            checker: Checker::new(cluster.view()),
            cluster,
            observations: Observations::default(),
            requests: RequestLog::default(),
            active: None,
            no_effect_reasons: Vec::new(),
        }
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.cluster.view()
    }

    /// The underlying cluster, for forking.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Counters, request outcomes and events seen.
    pub fn observations(&self) -> &Observations {
        &self.observations
    }

    pub fn checker(&self) -> &Checker {
        &self.checker
    }

    pub fn requests(&self) -> &RequestLog {
        &self.requests
    }

    /// Evaluates a condition now. The error describes the actual state.
    pub fn evaluate<'a>(&'a self, condition: &'a Condition) -> Result<(), Unmet<'a>> {
        evaluate::holds(condition, self.cluster.view(), &self.observations, &self.checker)
    }

    /// Starts an instruction from [`super::script::ScriptStep::Do`], replacing any that is in progress. On error, nothing
    /// changes.
    pub fn begin(&mut self, instruction: &Instruction) -> Result<(), ActionError> {
        let active = match instruction {
            Instruction::Act { action, name } => {
                ActiveInstruction { plan: self.plan(action)?, name: name.clone() }
            }
            _ => ActiveInstruction { plan: Plan::default(), name: None },
        };
        match instruction {
            Instruction::ResetCounters => self.observations.reset_counters(),
            // The script passes on an `expect` only if it has an `event` part and has held. Forget the events seen, so
            // that the next `expect event` needs new ones.
            Instruction::Expect(_) => self.observations.forget_events(),
            Instruction::Goal(..) => {
                self.observations.reset_counters();
                self.observations.forget_events();
            }
            _ => {}
        }
        self.active = Some(active);
        self.no_effect_reasons.clear();
        Ok(())
    }

    fn plan(&self, action: &Action) -> Result<Plan, ActionError> {
        match action {
            Action::Retry(target, choice) => self.retry_step(*target, choice).map(Plan::of_step),
            Action::DropAnswer(choice) => self.drop_step(choice).map(Plan::of_step),
            _ => Plan::new(action, &self.cluster).map_err(|error| self.add_loss_reason(error)),
        }
    }

    /// If `error` is about a missing message, and that message was lost, adds the reason for the loss. The cluster does
    /// not remember lost messages, but the observations do.
    fn add_loss_reason(&self, error: ActionError) -> ActionError {
        let filter = match error {
            ActionError::NoSuchMessage(MessageChoice::On(filter))
            | ActionError::Absent(filter, Absence::SenderDown(_)) => filter,
            error => return error,
        };
        match self.observations.last_lost(filter) {
            Some((to, loss)) => ActionError::Absent(filter, Absence::Lost(to, loss)),
            None => error,
        }
    }

    /// Performs the next step of the current instruction, appending its events to `buffer`. An error ends the
    /// instruction; earlier steps are not rolled back.
    pub fn advance(&mut self, buffer: &mut EventBuffer) -> Result<PlanStatus, ActionError> {
        let Some(ActiveInstruction { plan, name }) = &mut self.active else {
            return Ok(PlanStatus::Done);
        };
        let old_event_count = buffer.events.len();
        let status = plan.advance(&mut self.cluster, buffer);
        let events = &buffer.events[old_event_count..];
        self.observations.observe(events);
        self.requests.observe_in(events, Some(self.cluster.view()));
        self.checker.observe(events, self.cluster.view());
        if status.is_ok()
            && let Some(name) = name.take()
        {
            self.observations.name(self.cluster.last_request(), name);
            self.requests.keep(self.cluster.last_request());
        }
        if status != Ok(PlanStatus::More) {
            self.no_effect_reasons.extend_from_slice(plan.remarks());
            self.active = None;
        }
        status
    }

    /// Previews the events of the next step, on a clone of the cluster.
    pub fn look_ahead(&self, buffer: &mut EventBuffer) {
        self.step_on_copy(buffer);
    }

    /// Like [`Self::look_ahead`], but returns the copy.
    pub(crate) fn step_on_copy(&self, buffer: &mut EventBuffer) -> Cluster {
        let mut copy = self.cluster.clone();
        if let Some(ActiveInstruction { plan, .. }) = &self.active {
            // Any error is reported when the step really runs.
            let _ = plan.clone().advance(&mut copy, buffer);
        }
        copy
    }

    /// Returns the unfinished part of the current `tick` or `step` as a new action. Returns `None` in the middle of a
    /// tick.
    pub(crate) fn remaining_time_action(&self) -> Option<Action> {
        self.active.as_ref()?.plan.time_left().filter(|_| !self.cluster.is_mid_tick())
    }

    /// Runs an instruction to completion.
    pub fn execute(
        &mut self,
        instruction: &Instruction,
        buffer: &mut EventBuffer,
    ) -> Result<(), ActionError> {
        self.begin(instruction)?;
        while self.advance(buffer)? == PlanStatus::More {}
        Ok(())
    }

    /// Finishes the tick in progress, if any.
    pub fn finish_tick(&mut self, buffer: &mut EventBuffer) -> Result<(), ActionError> {
        let no_further_ticks = Action::Tick(0);
        self.execute(&Instruction::act(no_further_ticks), buffer)
    }

    /// Whether an instruction is in progress.
    pub fn is_busy(&self) -> bool {
        self.active.is_some()
    }

    /// Abandons the current instruction, without rolling back its steps.
    pub fn stop(&mut self) {
        self.active = None;
    }

    /// The latest step of the current instruction, and its result.
    pub fn last_step(&self) -> Option<&(Step, StepOutcome)> {
        self.active.as_ref()?.plan.last()
    }

    /// The reasons why parts of the last instruction had no effect.
    pub fn no_effect_reasons(&self) -> &[NoEffect] {
        &self.no_effect_reasons
    }
}
