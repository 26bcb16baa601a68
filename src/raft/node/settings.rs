//! The numbers a node goes by, with their bounds.

use std::ops::RangeInclusive;

/// What a node is told once, when it is made.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct NodeSettings {
    /// The range an election timeout is drawn from; `None`: no election timer runs unless told.
    pub election_ticks: Option<(u64, u64)>,
    /// Ticks of a leader's clock between its heartbeats; below the election minimum.
    pub heartbeat_ticks: u64,
    /// Whether a new leader appends a no-op of its own term at once (§8). The paper's figures have none; the rule
    /// `new-leader-noop` switches it off too, and then says what is missing.
    pub noop: bool,
    /// The most entries in one `AppendEntries`, 1 or more.
    pub batch_entries_max: u64,
    /// The most unanswered `AppendEntries` with entries for each follower, 1 or more.
    pub inflight_max: u64,
    /// How a leader goes back after a refusal.
    pub backtrack: Backtrack,
    /// Whether a node whose timer runs out first asks who would vote for it (diss. 9.6).
    pub prevote: bool,
    /// Whether a leader that hears no majority steps down, and whoever hears a leader ignores requests for votes (diss.
    /// 6.2, 4.2.3).
    pub checkquorum: bool,
    /// How many applied entries stay in the log when those before them become a snapshot, 1 or more: one is taken at a
    /// tick of the node's clock where the log has twice as many. `None`: snapshots are taken by hand.
    pub snapshot_entries: Option<u64>,
}

/// How far a leader goes back when a follower's log does not match.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Backtrack {
    /// Past a whole conflicting term (end of §5.3).
    Term,
    /// One index at a time, as in the paper's figures.
    One,
}

/// Where the election minimum is asked for and no election timer runs.
const ELECTION_TICKS_WITHOUT_TIMER: u64 = 10;

/// An append ends before this many bytes of entries, whatever the batch.
pub const APPEND_BYTES_MAX: usize = 8 << 20;

impl NodeSettings {
    /// The range of election timeouts, in ticks.
    pub fn election_range(&self) -> Option<RangeInclusive<u64>> {
        self.election_ticks.map(|(min, max)| min..=max)
    }

    /// The least time without a leader that means something, in ticks.
    pub fn election_ticks_min(&self) -> u64 {
        self.election_ticks.map_or(ELECTION_TICKS_WITHOUT_TIMER, |(min, _)| min)
    }
}

impl Default for NodeSettings {
    fn default() -> Self {
        Self {
            election_ticks: Some((10, 19)),
            heartbeat_ticks: 3,
            noop: true,
            batch_entries_max: 64,
            inflight_max: 4,
            backtrack: Backtrack::Term,
            prevote: false,
            checkquorum: false,
            snapshot_entries: None,
        }
    }
}
