//! A server's status in a word or two, where no row stands beside it.

use crate::raft::node::Role;
use crate::tui::toolkit::picture::{Condition, CutOff, Direction, Status};

pub(super) fn label(status: Status) -> String {
    if let Some(cut_off) = status.cut_off.filter(|_| status.condition != Some(Condition::Stale)) {
        return label_without_majority(cut_off);
    }
    let label = match (status.condition, status.role) {
        (Some(Condition::Transferring(to)), _) => return format!("LEADER to {to}"),
        (Some(Condition::Stale), _) => "stale leader",
        (Some(Condition::Removed), _) => "removed",
        (Some(Condition::Wiped), _) => "wiped",
        (Some(Condition::NotAdded), _) => "not added",
        (Some(Condition::New), _) => "new",
        (Some(Condition::Paused), _) => "paused",
        (Some(Condition::Silent), _) => "silent",
        (Some(Condition::Damaged), _) => "DISK DAMAGED",
        (Some(Condition::Down), _) | (None, None) => "DOWN",
        (None, Some(Role::Leader)) => "LEADER",
        (None, Some(Role::Candidate)) => "CANDIDATE",
        (None, Some(Role::PreCandidate)) => "PRECANDIDATE",
        (None, Some(Role::Follower)) => "follower",
        (None, Some(Role::Learner)) => "learner",
    };
    label.to_owned()
}

/// The label of a leader that reaches no majority in both directions. A server that gets its messages follows it even
/// if the replies are lost, so `minority` is true only of the outgoing direction.
fn label_without_majority(CutOff { reached, direction }: CutOff) -> String {
    match direction {
        // One of the two sets may have its majority.
        _ if reached.is_joint() => "no majority".to_owned(),
        Direction::Outgoing => "minority".to_owned(),
        Direction::Incoming => direction.phrase(reached),
        Direction::Both => format!("2-way {reached}"),
    }
}
