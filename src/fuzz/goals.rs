//! The liveness goals: what a core of a cluster must get done once faults have come to rest.
//!
//! The names are those of the rulebook, whose rows say which goal falls without them.

use crate::table::table;

table! {
    enum Goal, GOALS: [GoalRow] {}

    /// A leader is elected in the core.
    Leader("L1"),
    /// A command submitted to it commits on every server of the core.
    Commits("L2"),
    /// All logs, stores and terms of the core become equal.
    Agrees("L3"),
    /// No election happens while the leader is connected to a majority both ways.
    Stays("L4"),
    /// Traffic in the core falls to heartbeats.
    Rests("L5"),
    /// With no client, what the leader held when it was elected becomes committed.
    Inherits("L6"),
    /// Every request is answered or refused, except at a leader that is cut off from its majority.
    Answers("L7"),
}
