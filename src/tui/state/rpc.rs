//! Caches the descriptions of the RPCs on the screen, because computing one needs a replay.

use crate::sim::cluster::EventId;
use crate::sim::explain::rpc::RpcReport;
use crate::sim::history::{BranchId, Moment};

/// The user is going through the run step by step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Stepping {
    /// Where the last step led.
    pub(crate) moment: Moment,
    /// A key has asked for a step that may not be done yet.
    pub(crate) is_pending: bool,
    /// The report on the last step. `None` until a step delivers a message.
    pub(crate) report: Option<RpcReport>,
}

/// The delivery that caused the event whose details are open.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PastDelivery {
    /// Includes the branch, because event ids are unique only within one.
    pub(crate) event: (BranchId, EventId),
    pub(crate) report: RpcReport,
}
