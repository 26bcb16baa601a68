//! Comparison of two moments, node by node. It replays on a copy, and leaves the history unchanged.

use super::history::History;
use super::travel::TravelError;
use super::tree::Moment;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::RaftLog;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::play::run::Run;

/// A difference in one node between two moments. The first value is from the present moment.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Difference {
    /// Its role; `None` while it is down.
    Role(NodeId, Option<Role>, Option<Role>),
    Term(NodeId, Term, Term),
    /// Its commit index.
    Commit(NodeId, Index, Index),
    /// The logs first differ at this index: the entries have different terms, or only one log has an entry.
    Log(NodeId, Index),
    /// The entries at this index have the same term but different commands. This can happen only across branches.
    Command(NodeId, Index),
    Store(NodeId),
}

impl History {
    /// The differences between the present moment and another one.
    pub fn compare(&self, moment: Moment) -> Result<Vec<Difference>, TravelError> {
        let other_run = self.run_at(moment)?;
        let mut differences = Vec::new();
        for (here, there) in self.view().nodes().zip(other_run.view().nodes()) {
            compare_nodes(here, there, &mut differences);
        }
        Ok(differences)
    }

    /// A copy of the run as it is at a moment.
    pub fn run_at(&self, moment: Moment) -> Result<Run, TravelError> {
        Ok(self.waypoint_at(moment, None)?.run)
    }
}

fn compare_nodes(here: NodeView<'_>, there: NodeView<'_>, differences: &mut Vec<Difference>) {
    let node = here.id();
    if here.role() != there.role() {
        differences.push(Difference::Role(node, here.role(), there.role()));
    }
    let term_here = here.hard_state().term;
    let term_there = there.hard_state().term;
    if term_here != term_there {
        differences.push(Difference::Term(node, term_here, term_there));
    }
    // A server that is down reads as commit index 0 and an empty store. Reporting these as differences would mislead,
    // and `Difference::Role` already says that it is down.
    let are_both_up = here.is_up() && there.is_up();
    if are_both_up && here.commit_index() != there.commit_index() {
        differences.push(Difference::Commit(node, here.commit_index(), there.commit_index()));
    }
    differences.extend(compare_logs(node, here.log(), there.log()));
    if are_both_up && !here.store().agrees_with(there.store()) {
        differences.push(Difference::Store(node));
    }
}

fn compare_logs(node: NodeId, here: &RaftLog, there: &RaftLog) -> Option<Difference> {
    let index = here.first_difference(there)?;
    if here.term_at(index).is_some() && here.term_at(index) == there.term_at(index) {
        return Some(Difference::Command(node, index));
    }
    Some(Difference::Log(node, index))
}
