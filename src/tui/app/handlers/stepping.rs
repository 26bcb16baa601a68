//! Single steps, and the RPCs that Now and the details show for them.

use crate::session::Simulation;
use crate::sim::cluster::action::{Action, MessageAction};
use crate::sim::cluster::event::Cause;
use crate::sim::explain::rpc::{ObservedStep, RpcReport};
use crate::sim::history::steps::StepRecord;
use crate::sim::play::statement::Instruction;
use crate::tui::app::refusal::KeyResult;
use crate::tui::state::rpc::{PastDelivery, Stepping};
use crate::tui::state::{App, Pane};

impl App {
    pub(in crate::tui::app) fn step_forward(&mut self) -> KeyResult {
        self.prepare_step_report();
        self.move_forward(Simulation::step_forward, Action::Step(1))
    }

    pub(in crate::tui::app) fn step_back(&mut self) -> KeyResult {
        self.prepare_step_report();
        self.move_in_time(|simulation| simulation.step_back().map(drop))
    }

    /// Makes Now show the step that the caller is about to ask for.
    pub(super) fn prepare_step_report(&mut self) {
        // The key will be refused, or only lets the interrupted work go on.
        if self.simulation.has_requested_work() {
            return;
        }
        self.simulation.prepare_steps_forward();
        let moment = self.simulation.history().here();
        let report = self.ui.stepping.take().and_then(|stepping| stepping.report);
        self.ui.stepping = Some(Stepping { moment, is_pending: true, report });
    }

    /// Shows the RPC if a run opens right after a delivery by hand, so that a printed command restores the whole screen.
    pub(in crate::tui::app) fn resume_stepping(&mut self) {
        let history = self.simulation.history();
        let moment = history.here();
        let Some(record) = history.tree().before(moment) else { return };
        let Instruction::Act { action, .. } = &**record.asked else { return };
        if matches!(action, Action::Step(_) | Action::Message(_, _, MessageAction::Deliver))
            && !self.simulation.is_at_text()
        {
            let report = history.latest_step().ok().and_then(|step| self.describe_step(&step));
            let report = report.filter(|report| report.delivered.is_some());
            self.ui.stepping = Some(Stepping { moment, is_pending: false, report });
        }
    }

    /// Describes the step that was asked for, or ends the stepping if the run has moved in any other way.
    pub(in crate::tui::app) fn refresh_stepping(&mut self) {
        let Some(mut stepping) = self.ui.stepping.take() else { return };
        let history = self.simulation.history();
        let has_moved = history.here() != stepping.moment;
        if self.ui.is_running || (has_moved && !stepping.is_pending) {
            return;
        }
        if has_moved {
            let was_shown = stepping.report.is_some();
            let report = history.latest_step().ok().and_then(|step| self.describe_step(&step));
            stepping.report = report.filter(|report| was_shown || report.delivered.is_some());
            stepping.moment = history.here();
        }
        stepping.is_pending &= self.simulation.has_requested_work();
        self.ui.stepping = Some(stepping);
    }

    /// Describes the delivery that caused the event whose details are open, if there is one.
    pub(in crate::tui::app) fn refresh_past_delivery(&mut self) {
        let known = self.ui.past_delivery.take();
        if self.ui.opened_pane() != Some(Pane::Details) || self.ui.focused_pane() != Pane::Why {
            return;
        }
        let Some(selected) = self.view().selected_event() else { return };
        if !matches!(selected.cause, Cause::Message(_)) {
            return;
        }
        let history = self.simulation.history();
        let event = (history.here().branch, selected.id);
        self.ui.past_delivery = known.filter(|known| known.event == event).or_else(|| {
            let report = self.describe_step(&history.step_of(selected.id).ok()?)?;
            Some(PastDelivery { event, report })
        });
    }

    fn describe_step(&self, step: &StepRecord) -> Option<RpcReport> {
        let observed = ObservedStep {
            before: step.before.view(),
            events: &step.events,
            after: step.after.view(),
            explain: &|event| self.simulation.explain(event),
        };
        observed.report()
    }
}
