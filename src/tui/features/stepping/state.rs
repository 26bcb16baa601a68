//! Whether the user goes by steps or by milestones, and the descriptions of the RPCs on the screen.

use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::sim::cluster::{ClusterEvent, EventId};
use crate::sim::explain::rpc::RpcReport;
use crate::sim::history::{BranchId, Moment};

#[derive(Clone, Debug, Default)]
pub(crate) struct SteppingState {
    stepping: Option<Box<Stepping>>,
    milestones: MilestoneKeys,
    /// The action on a message, to be reported once it is done.
    pub(super) message_report: Option<MessageReport>,
}

/// A pending report about one action on one message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct MessageReport {
    /// What was done: `delivered the vote reply from s2 to s1`.
    pub(super) text: String,
    /// The message that was delivered. `None` for actions that have no immediate effect.
    pub(super) delivered: Option<MessageNumber>,
    /// The newest event before the action.
    pub(super) last_event: Option<EventId>,
}

/// What a frame shows of earlier steps. It is cached, because computing it needs a replay. The keys include the branch,
/// because the numbers of events and messages are unique only within one.
#[derive(Clone, Debug, Default)]
pub(crate) struct PastSteps {
    pub(super) milestone_step: Cache<(Moment, EventId), RpcReport>,
    pub(super) milestone_message: Option<MessageNumber>,
    pub(super) past_delivery: Cache<(BranchId, EventId), RpcReport>,
    pub(super) page_delivery: Cache<Moment, RpcReport>,
    pub(super) sending: Cache<(BranchId, MessageNumber), Vec<ClusterEvent>>,
}

impl PastSteps {
    /// The step whose message the current milestone shows.
    pub(crate) fn milestone_step(&self) -> Option<&RpcReport> {
        self.milestone_step.get()
    }

    /// The message in flight that the current milestone is about.
    pub(crate) fn milestone_message(&self) -> Option<MessageNumber> {
        self.milestone_message
    }

    /// The delivery that caused the event whose details are open.
    pub(crate) fn past_delivery(&self) -> Option<&RpcReport> {
        self.past_delivery.get()
    }

    /// The delivery that led to the open page of a play.
    pub(crate) fn page_delivery(&self) -> Option<&RpcReport> {
        self.page_delivery.get()
    }

    /// The events of the step that sent the frame's subject, if that is a message in flight.
    pub(crate) fn sending(&self) -> &[ClusterEvent] {
        self.sending.get().map_or(&[], Vec::as_slice)
    }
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
pub(super) struct Cache<K, V>(Option<Box<(K, Option<V>)>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K: Copy + PartialEq, V> Cache<K, V> {
    fn get(&self) -> Option<&V> {
        let (_, value) = self.0.as_deref()?;
        value.as_ref()
    }

    /// Computes the value unless the key is unchanged. `None` discards the value.
    pub(super) fn refresh(&mut self, key: Option<K>, compute: impl FnOnce(K) -> Option<V>) {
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

impl SteppingState {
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
    pub(super) fn expect_step(&mut self, moment: Moment) {
        self.leave_milestones();
        let previous = self.stepping.take();
        let (report, selected) = previous.map(|it| (it.report, it.selected)).unwrap_or_default();
        self.stepping = Some(Box::new(Stepping { moment, is_pending: true, report, selected }));
    }

    /// Continues after the step that led to this moment. Its report is shown only if it delivered or lost a message.
    pub(super) fn resume_stepping(
        &mut self,
        moment: Moment,
        selected: Option<MessageNumber>,
        report: Option<RpcReport>,
    ) {
        let report = report.filter(RpcReport::is_about_message);
        self.stepping = Some(Box::new(Stepping { moment, is_pending: false, report, selected }));
    }

    pub(crate) fn has_message_report(&self) -> bool {
        self.message_report.is_some()
    }

    pub(crate) fn discard_message_report(&mut self) {
        self.message_report = None;
    }

    /// Hides the report until another step delivers or loses a message.
    pub(crate) fn close_last_step(&mut self) {
        if let Some(stepping) = &mut self.stepping {
            stepping.report = None;
        }
    }

    /// Describes the expected step, or ends the stepping if the run has moved in any other way. Returns whether the
    /// user is still stepping.
    pub(super) fn refresh_stepping(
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
