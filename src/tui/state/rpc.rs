//! Caches the descriptions of the RPCs on the screen, because computing one needs a replay.

use crate::session::Simulation;
use crate::sim::cluster::EventId;
use crate::sim::explain::rpc::RpcReport;
use crate::sim::history::{BranchId, Moment};

/// The reports on the step that the user has just taken, and on the delivery behind the open details.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct RpcReports {
    stepping: Option<Stepping>,
    past_delivery: Option<PastDelivery>,
}

/// The user is going through the run step by step.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Stepping {
    /// Where the last step led.
    moment: Moment,
    /// A key has asked for a step that may not be done yet.
    is_pending: bool,
    /// The report on the last step. `None` until a step delivers a message.
    report: Option<RpcReport>,
}

/// The delivery that caused the event whose details are open.
#[derive(Clone, PartialEq, Eq, Debug)]
struct PastDelivery {
    /// Includes the branch, because event ids are unique only within one.
    event: (BranchId, EventId),
    report: RpcReport,
}

impl RpcReports {
    pub(crate) fn last_step(&self) -> Option<&RpcReport> {
        self.stepping.as_ref()?.report.as_ref()
    }

    pub(crate) fn past_delivery(&self) -> Option<&RpcReport> {
        self.past_delivery.as_ref().map(|delivery| &delivery.report)
    }

    /// Expects a step from this moment. The previous report stays until the run has moved.
    pub(crate) fn expect_step(&mut self, moment: Moment) {
        let report = self.stepping.take().and_then(|stepping| stepping.report);
        self.stepping = Some(Stepping { moment, is_pending: true, report });
    }

    /// Continues after the step that led to this moment. Its report is shown only if it delivered a message.
    pub(crate) fn resume_stepping(&mut self, moment: Moment, report: Option<RpcReport>) {
        let report = report.filter(|report| report.delivered.is_some());
        self.stepping = Some(Stepping { moment, is_pending: false, report });
    }

    /// Hides the report until another step delivers a message.
    pub(crate) fn close_last_step(&mut self) {
        if let Some(stepping) = &mut self.stepping {
            stepping.report = None;
        }
    }

    /// Describes the expected step, or ends the stepping if the run has moved in any other way. Returns whether the
    /// user is still stepping.
    pub(crate) fn refresh_stepping(
        &mut self,
        simulation: &Simulation,
        is_running: bool,
        describe: impl FnOnce() -> Option<RpcReport>,
    ) -> bool {
        let here = simulation.history().here();
        self.stepping.take_if(|it| is_running || (!it.is_pending && it.moment != here));
        let Some(stepping) = &mut self.stepping else { return false };
        if stepping.moment != here {
            let was_shown = stepping.report.is_some();
            stepping.report = describe().filter(|report| was_shown || report.delivered.is_some());
            stepping.moment = here;
        }
        stepping.is_pending &= simulation.has_requested_work();
        true
    }

    /// Describes the delivery that caused `event`, unless its report is cached. `None` discards the report.
    pub(crate) fn refresh_past_delivery(
        &mut self,
        event: Option<(BranchId, EventId)>,
        describe: impl FnOnce(EventId) -> Option<RpcReport>,
    ) {
        let cached = self.past_delivery.take();
        let Some(event @ (_, id)) = event else { return };
        self.past_delivery = cached
            .filter(|cached| cached.event == event)
            .or_else(|| Some(PastDelivery { event, report: describe(id)? }));
    }
}
