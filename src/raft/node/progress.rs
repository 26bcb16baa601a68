//! Replication progress of one follower, as the leader tracks it (Figure 2: `nextIndex[]`, `matchIndex[]`).
//!
//! Bookkeeping only: which entries go next, and whether another append may be in flight. [`super::leader`] does the
//! sending.

use super::retries::Retries;
use super::rules::replication::AppendRejection;
use super::settings::NodeSettings;
use crate::raft::ids::Index;
use crate::raft::log::LogPosition;
use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

/// One follower as the leader sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Progress {
    /// The highest index that the follower is known to hold (`matchIndex`).
    pub match_index: Index,
    /// The next entry to send (`nextIndex`).
    pub next_index: Index,
    /// The last index of each append with entries that has not been answered, in the order of sending. Without
    /// pipelining, each append takes the place of the one before it.
    unanswered: VecDeque<Index>,
    /// The sorted ranges of indexes sent in this term, to tell a retry from a first attempt. There is a single range,
    /// unless the leader backed off to entries that it had never sent.
    sent_ranges: Vec<IndexRange>,
    mode: ReplicationMode,
    /// Whether an event has already said that the window is full.
    has_reported_full_window: bool,
    /// Ticks of the leader's clock since the follower last replied; counted only under check-quorum.
    silent_ticks: u32,
    /// Ticks of the leader's clock since the unanswered snapshot was sent.
    installing_ticks: u32,
    /// Heartbeats since a learner last acknowledged something new, up to [`IDLE_HEARTBEATS_MAX`].
    pub(super) idle_heartbeats: u8,
    /// Used only without pipelining.
    pub(super) retries: Retries,
}

/// A learner that has acknowledged nothing new for this many heartbeats is not keeping up.
pub(super) const IDLE_HEARTBEATS_MAX: u8 = 2;

/// Hashes only what can affect the future.
impl Hash for Progress {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        // The tick counts matter only while clocks run: see [`super::digest`].
        let Self {
            match_index,
            next_index,
            unanswered,
            sent_ranges,
            mode,
            has_reported_full_window,
            silent_ticks: _,
            installing_ticks: _,
            idle_heartbeats,
            retries,
        } = self;
        (match_index, next_index, unanswered, mode, has_reported_full_window, idle_heartbeats)
            .hash(hasher);
        retries.hash(hasher);
        // Acknowledged entries count as sent anyway, so only the rest of each range matters.
        let first_unacknowledged = match_index.next();
        for range in sent_ranges {
            if range.last >= first_unacknowledged {
                (range.first.max(first_unacknowledged), range.last).hash(hasher);
            }
        }
    }
}

/// The indexes from `first` to `last`, both included.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct IndexRange {
    first: Index,
    last: Index,
}

impl IndexRange {
    fn contains(self, index: Index) -> bool {
        self.first <= index && index <= self.last
    }

    /// Whether the two overlap, or one begins right after the other.
    fn touches(self, other: Self) -> bool {
        self.first <= other.last.next() && other.first <= self.last.next()
    }
}

/// How the leader is replicating to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum ReplicationMode {
    /// The logs are assumed to match. With pipelining, a window of appends may be unanswered.
    Streaming,
    /// One append at a time, from where the logs may match; `next_index` stays until it is answered.
    Probing {
        /// Whether the probe has been sent, and not answered.
        is_in_flight: bool,
    },
    /// Sending a snapshot up to this position, because the entries that the follower needs are compacted.
    Installing(LogPosition),
}

/// Whether one more append may go out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum CanSend {
    Yes,
    /// A probe or a snapshot is in flight, and must be answered first.
    AwaitAnswer,
    /// The window has just become full.
    WindowFull,
    /// The window was already full at the last attempt.
    StillFull,
}

impl Progress {
    /// The initial progress under a new leader whose log ends at `last`. It starts by streaming: the logs are usually
    /// equal, and if not, the first rejection switches to probing.
    pub fn new(match_index: Index, last: Index) -> Self {
        Self {
            match_index,
            next_index: last.next(),
            unanswered: VecDeque::new(),
            sent_ranges: Vec::new(),
            mode: ReplicationMode::Streaming,
            has_reported_full_window: false,
            silent_ticks: 0,
            installing_ticks: 0,
            idle_heartbeats: 0,
            retries: Retries::default(),
        }
    }

    pub(super) fn tick_silence(&mut self) {
        self.silent_ticks = self.silent_ticks.saturating_add(1);
    }

    /// Counts a heartbeat to a learner. An acknowledgement of something new resets the count.
    pub(super) fn count_idle_heartbeat(&mut self) {
        self.idle_heartbeats = IDLE_HEARTBEATS_MAX.min(self.idle_heartbeats + 1);
    }

    pub(super) fn reset_silence(&mut self) {
        self.silent_ticks = 0;
    }

    /// Ticks of the leader's clock since the follower last replied, or since the election; only under check-quorum.
    pub fn silent_ticks(&self) -> u64 {
        u64::from(self.silent_ticks)
    }

    /// Records that a snapshot up to `last` was sent. Later entries are sent once the snapshot has arrived.
    pub(super) fn begin_installing(&mut self, last: LogPosition, is_pipelining: bool) {
        if is_pipelining {
            self.next_index = last.index.next();
        } else {
            self.retries.record_send();
        }
        self.unanswered.clear();
        self.has_reported_full_window = false;
        self.mode = ReplicationMode::Installing(last);
        self.installing_ticks = 0;
    }

    /// Counts a tick of waiting for the reply to a snapshot.
    pub(super) fn tick_installing(&mut self) {
        self.installing_ticks = self.installing_ticks.saturating_add(1);
    }

    /// The last entry of the unanswered snapshot, if there is one.
    pub fn installing(&self) -> Option<LogPosition> {
        match self.mode {
            ReplicationMode::Installing(last) => Some(last),
            _ => None,
        }
    }

    /// Ticks of the leader's clock since the unanswered snapshot was sent.
    pub fn installing_ticks(&self) -> u64 {
        u64::from(self.installing_ticks)
    }

    /// How many appends with entries have not been answered. Without pipelining, only the latest one counts.
    pub fn unanswered(&self) -> u64 {
        self.unanswered.len() as u64
    }

    /// Whether the follower holds all entries up to `last`, the end of the log. `match_index` alone cannot tell: it
    /// stays high after a follower has lost its disk, while the entries are being sent again.
    pub fn holds_through(&self, last: Index) -> bool {
        self.match_index >= last && self.next_index > last && self.unanswered.is_empty()
    }

    /// Whether the follower holds all entries up to `index`, and is not being sent any of them again. Unlike
    /// [`Self::holds_through`], it allows appends of later entries to be in flight.
    pub(super) fn still_holds(&self, index: Index) -> bool {
        self.match_index >= index
            && self.next_index > index
            && self.installing().is_none()
            && self.unanswered.front().is_none_or(|last| *last > index)
    }

    /// Whether the leader is looking for the last index at which the logs match.
    pub fn is_probing(&self) -> bool {
        matches!(self.mode, ReplicationMode::Probing { .. })
    }

    /// Whether another append fits in a window of `inflight_max`. Sends nothing: [`Self::sent`] records the append.
    /// Remembers a full window, to report it only once.
    pub fn try_send(&mut self, inflight_max: u64) -> CanSend {
        match self.mode {
            ReplicationMode::Probing { is_in_flight: false } => CanSend::Yes,
            ReplicationMode::Probing { is_in_flight: true } | ReplicationMode::Installing(_) => {
                CanSend::AwaitAnswer
            }
            ReplicationMode::Streaming if self.unanswered() < inflight_max => CanSend::Yes,
            ReplicationMode::Streaming if self.has_reported_full_window => CanSend::StillFull,
            ReplicationMode::Streaming => {
                self.has_reported_full_window = true;
                CanSend::WindowFull
            }
        }
    }

    /// Whether the entry at `index` was already sent during this leadership, or acknowledged.
    pub fn was_sent(&self, index: Index) -> bool {
        index <= self.match_index
            || self.sent_ranges.iter().rev().any(|range| range.contains(index))
    }

    /// Records an append of the entries from `next_index` to `last`.
    pub fn sent(&mut self, last: Index) {
        self.has_reported_full_window = false;
        self.unanswered.push_back(last);
        self.add_sent_range(IndexRange { first: self.next_index, last });
        match &mut self.mode {
            ReplicationMode::Streaming => self.next_index = last.next(),
            ReplicationMode::Probing { is_in_flight } => *is_in_flight = true,
            ReplicationMode::Installing(_) => {}
        }
    }

    /// Like [`Self::sent`], but leaves `next_index` where it is.
    pub(super) fn sent_unpipelined(&mut self, last: Index) {
        self.unanswered.clear();
        self.unanswered.push_back(last);
        self.add_sent_range(IndexRange { first: self.next_index, last });
        self.retries.record_send();
    }

    /// Whether an unanswered append carries the entries up to `last`.
    pub(super) fn is_sending_through(&self, last: Index) -> bool {
        self.unanswered.back() == Some(&last)
    }

    /// Adds a range to `sent_ranges`, merged with those that it touches.
    fn add_sent_range(&mut self, mut new: IndexRange) {
        // Usually it continues the last range.
        if let Some(range) = self.sent_ranges.last_mut()
            && range.first <= new.first
            && new.first <= range.last.next()
        {
            range.last = range.last.max(new.last);
            return;
        }
        self.sent_ranges.retain(|range| {
            let is_merged = range.touches(new);
            if is_merged {
                new.first = new.first.min(range.first);
                new.last = new.last.max(range.last);
            }
            !is_merged
        });
        let position = self.sent_ranges.partition_point(|range| range.first < new.first);
        self.sent_ranges.insert(position, new);
    }

    /// Records an acknowledgement up to `ack_index`, and sets `match_index`. The two differ if the acknowledgement is old.
    #[inline(always)]
    pub fn acknowledged(&mut self, ack_index: Index, match_index: Index) {
        self.match_index = match_index;
        // Usually the oldest append is answered, and no other is in flight.
        if self.unanswered.front().is_some_and(|last| *last <= ack_index) {
            self.unanswered.pop_front();
        }
        if !self.unanswered.is_empty() {
            self.unanswered.retain(|last| *last > ack_index);
        }
        // An old acknowledgement does not answer the current probe or snapshot.
        if self.mode != ReplicationMode::Streaming && ack_index < self.next_index.prev() {
            return;
        }
        self.mode = ReplicationMode::Streaming;
        // Move `next_index` past a probe that is still in flight, so that heartbeats detect its loss. Otherwise a lost
        // probe would occupy the window for ever, and block its own retransmission.
        let last_in_flight = self.unanswered.back().copied().unwrap_or_default();
        self.next_index = self.next_index.max(ack_index.next()).max(last_in_flight.next());
    }

    /// Like [`Self::acknowledged`], but `next_index` moves only past what is acknowledged. Returns whether `next_index`
    /// moved.
    pub(super) fn acknowledged_unpipelined(
        &mut self,
        ack_index: Index,
        match_index: Index,
    ) -> bool {
        self.match_index = match_index;
        self.unanswered.retain(|last| *last > ack_index);
        let old_next = self.next_index;
        self.next_index = old_next.max(ack_index.next());
        let awaited_index = self.installing().map_or(old_next.prev(), |last| last.index);
        if ack_index >= awaited_index {
            self.mode = ReplicationMode::Streaming;
            self.retries.record_reply();
        }
        self.next_index > old_next
    }

    /// Records a rejection without pipelining, and returns whether it is current, so that the leader should back off.
    pub(super) fn rejected_unpipelined(
        &mut self,
        rejection: AppendRejection,
        settings: &NodeSettings,
    ) -> bool {
        let AppendRejection { prev, conflict_first, .. } = rejection;
        // A hint beyond `prev` means that the append was rejected for its stale term, not for a log mismatch.
        let is_about_log = prev > Index::ZERO && conflict_first <= prev;
        if !is_about_log || prev != self.next_index.prev() {
            return false;
        }
        self.retries.record_rejection(prev, self.match_index, settings)
    }

    /// Whether the rejection of an append with `prevLogIndex` = `prev` is current, so that the leader should back off.
    /// Otherwise it is a late reply to an old append.
    ///
    /// The rejection is current if `prev` is just before `next_index`. That holds even for an acknowledged index,
    /// because the follower may have lost its disk. While streaming, any earlier `prev` above `match_index` is current
    /// too.
    pub fn is_news(&self, prev: Index) -> bool {
        let current_prev = self.next_index.prev();
        let is_unanswered = prev > self.match_index && prev < current_prev && !self.is_probing();
        // Every log matches before its first entry.
        prev > Index::ZERO && (prev == current_prev || is_unanswered)
    }

    /// Sets `next_index` back, and starts probing.
    pub fn back_off(&mut self, next_index: Index) {
        self.next_index = next_index;
        self.unanswered.clear();
        self.mode = ReplicationMode::Probing { is_in_flight: false };
        self.has_reported_full_window = false;
    }
}
