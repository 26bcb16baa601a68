//! What the open branch tree has computed by replaying.

use crate::raft::ids::{NodeId, Term};
use crate::sim::history::{BranchId, Moment};

#[derive(Clone, Debug)]
pub struct BranchTree {
    /// The leader at the end of each branch.
    pub(super) ends: Vec<BranchEnd>,
    /// A branch and its differences from the current moment, one per line.
    pub(super) comparison: Option<(BranchId, Vec<String>)>,
}

/// The state at the end of a branch, when it was last computed.
#[derive(Clone, Copy, Debug)]
pub(super) struct BranchEnd {
    /// Where the branch ended then. If it has grown since, this summary is out of date.
    pub(super) end: Moment,
    /// The leader of the highest term, and that term.
    pub(super) leader: Option<(NodeId, Term)>,
    /// That leader reaches a majority, and no higher term has begun.
    pub(super) leads: bool,
}
