//! Caches the descriptions of the RPCs on the screen, because computing one needs a replay.

use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::sim::cluster::{ClusterEvent, EventId};
use crate::sim::explain::rpc::RpcReport;
use crate::sim::history::{BranchId, Moment};

/// What the window has found out about earlier steps. The keys of the caches include the branch, because the numbers of
/// events and messages are unique only within one.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct RpcReports {
    stepping: Option<Box<Stepping>>,
    milestones: MilestoneKeys,
    /// The step whose message the current milestone shows.
    pub(crate) milestone_step: Cache<(Moment, EventId), RpcReport>,
    /// The message in flight that the current milestone is about.
    pub(crate) milestone_message: Option<MessageNumber>,
    /// The delivery that caused the event whose details are open.
    pub(crate) past_delivery: Cache<(BranchId, EventId), RpcReport>,
    /// The delivery that led to the open page of a play.
    pub(crate) page_delivery: Cache<Moment, RpcReport>,
    /// The events of the step that sent the frame's subject, if that is a message in flight.
    pub(crate) sending: Cache<(BranchId, MessageNumber), Vec<ClusterEvent>>,
}

/// Whether the user has gone to a milestone since last stepping.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum MilestoneKeys {
    #[default]
    Unused,
    /// The run is on its way to the milestone.
    Pending,
    LedTo(Moment),
}

/// The value for the most recent key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Cache<K, V>(Option<Box<(K, Option<V>)>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K: Copy + PartialEq, V> Cache<K, V> {
    pub(crate) fn get(&self) -> Option<&V> {
        let (_, value) = self.0.as_deref()?;
        value.as_ref()
    }

    /// Computes the value unless the key is unchanged. `None` discards the value.
    pub(crate) fn refresh(&mut self, key: Option<K>, compute: impl FnOnce(K) -> Option<V>) {
        if self.0.as_deref().map(|(cached_key, _)| *cached_key) != key {
            self.0 = key.map(|key| Box::new((key, compute(key))));
        }
    }
}

/// The user is going through the run step by step.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Stepping {
    /// Where the last step led.
    moment: Moment,
    /// A key has asked for a step that may not be done yet.
    is_pending: bool,
    /// The report on the last step. `None` until a step delivers or loses a message.
    report: Option<RpcReport>,
    /// The message that was selected at that step. It is cleared when the selection changes.
    selected: Option<MessageNumber>,
}

impl RpcReports {
    /// The last step's report. `None` if the selection has moved to the message `selected` since that step.
    pub(crate) fn last_step(&self, selected: Option<MessageNumber>) -> Option<&RpcReport> {
        let stepping = self.stepping.as_ref()?;
        let report = stepping.report.as_ref()?;
        let lost = report.lost.map(|lost| lost.number);
        [None, stepping.selected, lost].contains(&selected).then_some(report)
    }

    pub(crate) fn is_stepping(&self) -> bool {
        self.stepping.is_some()
    }

    pub(crate) fn goes_by_milestones(&self) -> bool {
        self.milestones != MilestoneKeys::Unused
    }

    /// Whether the last key for a milestone has led to this moment, or is still at work.
    pub(crate) fn has_gone_to_milestone(&self, moment: Moment) -> bool {
        [MilestoneKeys::Pending, MilestoneKeys::LedTo(moment)].contains(&self.milestones)
    }

    /// Ends the stepping, because a milestone is about a whole round and not about its last step.
    pub(crate) fn expect_milestone(&mut self) {
        self.stepping = None;
        self.milestones = MilestoneKeys::Pending;
    }

    /// Ends going by milestones, so that the next step counts as the user's own.
    pub(crate) fn leave_milestones(&mut self) {
        self.milestones = MilestoneKeys::Unused;
    }

    /// Expects a step from this moment. The previous report stays until the run has moved.
    pub(crate) fn expect_step(&mut self, moment: Moment) {
        self.leave_milestones();
        let previous = self.stepping.take();
        let (report, selected) = previous.map(|it| (it.report, it.selected)).unwrap_or_default();
        self.stepping = Some(Box::new(Stepping { moment, is_pending: true, report, selected }));
    }

    /// Continues after the step that led to this moment. Its report is shown only if it delivered or lost a message.
    pub(crate) fn resume_stepping(
        &mut self,
        moment: Moment,
        selected: Option<MessageNumber>,
        report: Option<RpcReport>,
    ) {
        let report = report.filter(RpcReport::is_about_message);
        self.stepping = Some(Box::new(Stepping { moment, is_pending: false, report, selected }));
    }

    /// Hides the report until another step delivers or loses a message.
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
        selected: Option<MessageNumber>,
        describe: impl FnOnce() -> Option<RpcReport>,
    ) -> bool {
        let here = simulation.history().here();
        if self.milestones == MilestoneKeys::Pending && !simulation.has_requested_work() {
            self.milestones = MilestoneKeys::LedTo(here);
        }
        self.stepping.take_if(|it| is_running || (!it.is_pending && it.moment != here));
        let Some(stepping) = &mut self.stepping else { return false };
        if stepping.moment != here {
            let was_shown = stepping.report.is_some();
            stepping.report = describe().filter(|report| was_shown || report.is_about_message());
            stepping.moment = here;
            stepping.selected = selected;
        } else if stepping.selected != selected {
            stepping.selected = None;
        }
        stepping.is_pending &= simulation.has_requested_work();
        true
    }
}
