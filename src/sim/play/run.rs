//! A cluster with its observers, and the instruction that is being carried out on it.
//!
//! An instruction goes step by step, so that a long one never holds up a key. What the observers need they get here,
//! with every step; so a copy of a run is the whole of what is needed to go on from it. What a statement means is
//! decided in [`super::script`].

use super::condition::Condition;
use super::evaluate;
use super::names::Name;
use super::observations::Observations;
use super::requests::RequestLog;
use super::statement::Instruction;
use super::unmet::Unmet;
use crate::check::Checker;
use crate::cluster::action::MessageChoice;
use crate::cluster::{
    Absence, Action, ActionError, Cluster, ClusterView, Happenings, Idle, Performed, Plan,
    Progress, Setup, Step,
};

/// A cluster and its observers.
#[derive(Clone, Debug)]
pub struct Run {
    cluster: Cluster,
    observations: Observations,
    requests: RequestLog,
    checker: Checker,
    under_way: Option<UnderWay>,
    remarks: Vec<Idle>,
}

/// An instruction that is not wholly done.
#[derive(Clone, Debug)]
struct UnderWay {
    plan: Plan,
    /// The name of the request that it makes.
    name: Option<Name>,
}

impl Run {
    /// A new cluster, just set up.
    pub fn new(setup: Setup) -> Self {
        Self::of(Cluster::new(setup))
    }

    /// A run of a cluster in which nothing has happened yet.
    pub(crate) fn of(cluster: Cluster) -> Self {
        Self {
            checker: Checker::new(cluster.view()),
            cluster,
            observations: Observations::default(),
            requests: RequestLog::default(),
            under_way: None,
            remarks: Vec::new(),
        }
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.cluster.view()
    }

    /// The cluster itself, for copies that go other ways.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// What was counted and what requests got.
    pub fn observations(&self) -> &Observations {
        &self.observations
    }

    pub fn checker(&self) -> &Checker {
        &self.checker
    }

    pub fn requests(&self) -> &RequestLog {
        &self.requests
    }

    /// Whether a condition holds now; if not, how it stands instead.
    pub fn judge<'a>(&'a self, condition: &'a Condition) -> Result<(), Unmet<'a>> {
        evaluate::holds(condition, self.cluster.view(), &self.observations, &self.checker)
    }

    /// Begins an instruction that [`super::script::Next::Do`] asks for, in place of one that is under way. One that
    /// cannot begin changes nothing.
    pub fn begin(&mut self, instruction: &Instruction) -> Result<(), ActionError> {
        let (plan, name) = match instruction {
            Instruction::Act { action, name } => {
                let plan = Plan::new(action, &self.cluster);
                (plan.map_err(|error| self.explained(error))?, name.clone())
            }
            _ => (Plan::default(), None),
        };
        match instruction {
            Instruction::ResetCounters => self.observations.reset_counters(),
            // That it held was judged when it was first done.
            Instruction::Expect(_) => self.observations.forget_events(),
            Instruction::Goal(..) => {
                self.observations.reset_counters();
                self.observations.forget_events();
            }
            _ => {}
        }
        self.under_way = Some(UnderWay { plan, name });
        self.remarks.clear();
        Ok(())
    }

    /// Of a message that is not in flight, whether it was lost on its way: only who watched can tell.
    fn explained(&self, error: ActionError) -> ActionError {
        let traffic = match error {
            ActionError::NoSuchMessage(MessageChoice::On(traffic))
            | ActionError::Absent(traffic, Absence::SenderDown(_)) => traffic,
            error => return error,
        };
        let lost = self.observations.last_lost(traffic);
        lost.map_or(error, |(to, why)| ActionError::Absent(traffic, Absence::Lost(to, why)))
    }

    /// Does the next step of the instruction under way. What happens is put after what `happened` holds already. An
    /// error ends the instruction; what was done before stays done.
    pub fn advance(&mut self, happened: &mut Happenings) -> Result<Progress, ActionError> {
        let Some(UnderWay { plan, name }) = &mut self.under_way else {
            return Ok(Progress::Done);
        };
        let from = happened.events.len();
        let progress = plan.advance(&mut self.cluster, happened);
        self.observations.observe(&happened.events[from..]);
        self.requests.observe(&happened.events[from..]);
        self.checker.observe(&happened.events[from..], self.cluster.view());
        if progress.is_ok()
            && let Some(name) = name.take()
        {
            self.observations.name(self.cluster.last_request(), name);
        }
        if progress != Ok(Progress::More) {
            self.remarks.extend_from_slice(plan.remarks());
            self.under_way = None;
        }
        progress
    }

    /// What the next step of the instruction under way will bring, tried on a copy of the cluster.
    pub fn look_ahead(&self, happened: &mut Happenings) {
        if let Some(UnderWay { plan, .. }) = &self.under_way {
            // An error is told once the step is done.
            let _ = plan.clone().advance(&mut self.cluster.clone(), happened);
        }
    }

    /// Does a whole instruction.
    pub fn carry_out(
        &mut self,
        instruction: &Instruction,
        happened: &mut Happenings,
    ) -> Result<(), ActionError> {
        self.begin(instruction)?;
        while self.advance(happened)? == Progress::More {}
        Ok(())
    }

    /// Finishes a tick that has begun, if one has.
    pub fn finish_tick(&mut self, happened: &mut Happenings) -> Result<(), ActionError> {
        self.carry_out(&Instruction::act(Action::Tick(0)), happened)
    }

    /// Whether an instruction is under way.
    #[deprecated = "`advance` tells when it is done"]
    pub fn is_busy(&self) -> bool {
        self.under_way.is_some()
    }

    /// The instruction under way goes no further; what was done of it stays done.
    pub fn stop(&mut self) {
        self.under_way = None;
    }

    /// The step that the instruction under way did last, and what came of it.
    pub fn last_step(&self) -> Option<&(Step, Performed)> {
        self.under_way.as_ref()?.plan.last()
    }

    /// What the last instruction had nothing to do about.
    pub fn remarks(&self) -> &[Idle] {
        &self.remarks
    }
}
