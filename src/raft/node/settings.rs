//! Node settings: timeouts, batch sizes and optional features.

use std::ops::RangeInclusive;

/// A node's tunable parameters.
///
/// Later releases may add fields, so build it with `..NodeSettings::default()`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a feature of its own")]
pub struct NodeSettings {
    /// The range of election timeouts. With `None`, no election timer runs unless a timeout is forced.
    pub election_ticks: Option<(u64, u64)>,
    /// Ticks of a leader's clock between its heartbeats; below the election minimum.
    pub heartbeat_ticks: u64,
    /// Whether a new leader appends a no-op of its own term at once (§8). The paper's figures have none. Switching off the
    /// rule `new-leader-noop` has the same effect, but then the events say that a rule is off.
    pub noop: bool,
    /// The most entries in one `AppendEntries`, 1 or more.
    pub batch_entries_max: u64,
    /// The most unanswered `AppendEntries` with entries for each follower, 1 or more. Applies only with pipelining.
    pub inflight_max: u64,
    /// How a leader goes back after a rejection.
    pub backtrack: Backtrack,
    /// Whether a node asks who would vote for it before it starts an election (diss. 9.6).
    pub prevote: bool,
    /// Whether a leader steps down when no majority replies, and a server that hears from a leader ignores vote requests
    /// (diss. 6.2, 4.2.3).
    pub checkquorum: bool,
    /// How many applied entries a compaction leaves in the log, 1 or more. A snapshot is taken at the first tick at
    /// which the log has twice that many applied entries. With `None`, snapshots are taken only on request.
    pub snapshot_entries: Option<u64>,
    /// Whether a leader holds a lease, during which it answers reads without asking the others (diss. 6.4.1). This
    /// trusts the servers' clocks, and needs the same setting on all of them.
    pub lease: bool,
    /// Whether a follower or a learner answers a read, after asking the leader how far it must have applied (diss. 6.4).
    pub follower_reads: bool,
}

/// How far a leader goes back when a follower's log does not match.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Backtrack {
    /// Past a whole conflicting term (end of §5.3).
    Term,
    /// One index at a time, as in the paper's figures.
    One,
}

/// The minimum election timeout to assume when there is no election timer.
const ELECTION_TICKS_WITHOUT_TIMER: u64 = 10;

/// The limit on the bytes of entries in one append, whatever the batch size.
pub const APPEND_BYTES_MAX: usize = 8 << 20;

impl NodeSettings {
    /// The range of election timeouts, in ticks.
    pub fn election_range(&self) -> Option<RangeInclusive<u64>> {
        self.election_ticks.map(|(min, max)| min..=max)
    }

    /// The minimum election timeout, in ticks.
    pub fn election_ticks_min(&self) -> u64 {
        self.election_ticks.map_or(ELECTION_TICKS_WITHOUT_TIMER, |(min, _)| min)
    }

    /// The longest election timeout, in ticks. Without a timer, the usual range is assumed: up to twice the minimum.
    pub(crate) fn election_ticks_max(&self) -> u64 {
        self.election_ticks.map_or(2 * ELECTION_TICKS_WITHOUT_TIMER, |(_, max)| max)
    }

    /// How long a lease lasts: four fifths of the minimum election timeout, rounded down.
    pub fn lease_ticks(&self) -> u64 {
        let timeout = self.election_ticks_min();
        timeout - timeout.div_ceil(5)
    }

    /// Whether check-quorum is in force. Leases need it, whatever [`Self::checkquorum`] says.
    pub fn checks_quorum(&self) -> bool {
        self.checkquorum || self.lease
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
            lease: false,
            follower_reads: false,
        }
    }
}
