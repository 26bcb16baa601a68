//! Lists the liveness goals that a healthy majority must meet once the faults have stopped.
//!
//! The table of Raft's rules uses these names to say which goal fails when a rule is off.

use crate::raft::table::table;

table! {
    enum LivenessGoal, GOALS: [GoalRow] {}

    /// A majority that stays connected elects a leader.
    Leader("L1"),
    /// A command submitted to the leader is committed on every server of that majority.
    Commits("L2"),
    /// The servers of a connected majority end up with the same log, store and term.
    Agrees("L3"),
    /// No election happens while the leader is connected to a majority both ways.
    Stays("L4"),
    /// Once the logs agree, only heartbeats are sent.
    Rests("L5"),
    /// Even without clients, a new leader commits the entries that it was elected with.
    Inherits("L6"),
    /// Every request is answered or refused, except at a leader that is cut off from its majority.
    Answers("L7"),
    /// A change by joint consensus is finished, unless its entry is deleted.
    FinishesChange("L8"),
}
