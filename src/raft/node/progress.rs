//! What a leader knows of one follower, and what it has sent it (Figure 2: `nextIndex[]`, `matchIndex[]`).
//!
//! Book-keeping only: which entries go next, and whether one more append may be under way. Knows no messages. A lost
//! append is found at the next heartbeat: see [`super::leader`].

use crate::ids::Index;
use crate::log::LogPosition;
use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

/// One follower as the leader sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Progress {
    /// The highest index that the follower is known to hold (`matchIndex`).
    pub match_index: Index,
    /// The next entry to send (`nextIndex`).
    pub next_index: Index,
    /// The last index of each append with entries that has not been answered, in the order of sending.
    unanswered: VecDeque<Index>,
    /// The entries that were sent in this leadership, as runs from a first to a last index, in order: so that a retry
    /// can be told from a first sending. There is one run, unless the leader went back and found entries that it had
    /// never sent.
    sent: Vec<(Index, Index)>,
    pace: Pace,
    holding_back: bool,
    /// Ticks of the leader's clock since the follower spoke in its term; counted only under check-quorum.
    silent: u32,
    /// Ticks of the leader's clock since a snapshot was sent that is not answered.
    installing_ticks: u32,
    /// Heartbeats since a learner last acknowledged something new, up to [`IDLE_HEARTBEATS_MAX`].
    pub(super) idle_heartbeats: u8,
}

/// A learner that has acknowledged nothing new for this many heartbeats is not keeping up.
pub(super) const IDLE_HEARTBEATS_MAX: u8 = 2;

/// Of two that are alike in what still matters, the hash is the same.
impl Hash for Progress {
    fn hash<H: Hasher>(&self, to: &mut H) {
        // For how long it has been silent counts only while clocks run: see [`super::digest`].
        let Self {
            match_index,
            next_index,
            unanswered,
            sent,
            pace,
            holding_back,
            silent: _,
            installing_ticks: _,
            idle_heartbeats,
        } = self;
        (match_index, next_index, unanswered, pace, holding_back, idle_heartbeats).hash(to);
        let next = match_index.next();
        for (first, last) in sent.iter().filter(|(_, last)| *last >= next) {
            (next.max(*first), last).hash(to);
        }
    }
}

/// How a leader sends.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Pace {
    /// Ahead of the answers, up to a window of unanswered appends.
    Streaming,
    /// One append at a time, from where the logs may match; `next_index` stays until it is answered.
    Probing {
        /// It is under way.
        asked: bool,
    },
    /// Not at all: it needs what stands in no log any more, and gets a snapshot up to here.
    Installing(LogPosition),
}

/// Whether one more append may go out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CanSend {
    Yes,
    /// A probe is under way, or a snapshot: its answer comes first.
    AwaitAnswer,
    /// The window is full, and this is the first time since it was not.
    WindowFull,
    StillFull,
}

impl Progress {
    /// A follower of which a new leader presumes to hold `matched`, while its own log ends at `last`. It begins by
    /// streaming: mostly the logs are equal, and if not, the first refusal starts the probing.
    pub fn new(matched: Index, last: Index) -> Self {
        Self {
            match_index: matched,
            next_index: last.next(),
            unanswered: VecDeque::new(),
            sent: Vec::new(),
            pace: Pace::Streaming,
            holding_back: false,
            silent: 0,
            installing_ticks: 0,
            idle_heartbeats: 0,
        }
    }

    /// One tick of the leader's clock without a word of the follower.
    pub(super) fn tick(&mut self) {
        self.silent = self.silent.saturating_add(1);
    }

    /// The follower has spoken.
    pub(super) fn heard(&mut self) {
        self.silent = 0;
    }

    /// Ticks of the leader's clock since the follower spoke in its term, or since it was elected; counted only under
    /// check-quorum.
    pub fn silent_ticks(&self) -> u64 {
        u64::from(self.silent)
    }

    /// A snapshot up to here is under way to the follower: entries behind it are next, once it has arrived.
    pub(super) fn install(&mut self, last: LogPosition) {
        self.next_index = last.index.next();
        self.unanswered.clear();
        self.holding_back = false;
        (self.pace, self.installing_ticks) = (Pace::Installing(last), 0);
    }

    /// One tick of the leader's clock without an answer to a snapshot, if one is under way.
    pub(super) fn tick_installing(&mut self) {
        self.installing_ticks = self.installing_ticks.saturating_add(1);
    }

    /// Up to where a snapshot reaches that was sent and is not answered.
    pub fn installing(&self) -> Option<LogPosition> {
        match self.pace {
            Pace::Installing(last) => Some(last),
            _ => None,
        }
    }

    /// Ticks of the leader's clock since it was sent.
    pub fn installing_ticks(&self) -> u64 {
        u64::from(self.installing_ticks)
    }

    /// How many appends with entries have not been answered.
    pub fn unanswered(&self) -> u64 {
        self.unanswered.len() as u64
    }

    /// Whether the follower holds all entries up to `last`, the end of the log. One that refuses what it had
    /// acknowledged has lost its disk: `match_index` stays, but entries are on their way to it again.
    pub fn holds_through(&self, last: Index) -> bool {
        self.match_index >= last && self.next_index > last && self.unanswered.is_empty()
    }

    /// Whether the follower holds all entries up to `index`, and is not being sent any of them again.
    pub(super) fn has_kept(&self, index: Index) -> bool {
        self.match_index >= index
            && self.next_index > index
            && self.installing().is_none()
            && self.unanswered.front().is_none_or(|last| *last > index)
    }

    /// Whether the leader is looking for the place where the logs match.
    pub fn is_probing(&self) -> bool {
        matches!(self.pace, Pace::Probing { .. })
    }

    /// Whether one more append may go out under a window of `inflight_max`. Remembers that it was refused.
    pub fn try_send(&mut self, inflight_max: u64) -> CanSend {
        match self.pace {
            Pace::Probing { asked: false } => CanSend::Yes,
            Pace::Probing { asked: true } | Pace::Installing(_) => CanSend::AwaitAnswer,
            Pace::Streaming if self.unanswered() < inflight_max => CanSend::Yes,
            Pace::Streaming if std::mem::replace(&mut self.holding_back, true) => {
                CanSend::StillFull
            }
            Pace::Streaming => CanSend::WindowFull,
        }
    }

    /// Whether the follower was sent the entry at an index before in this leadership, or has acknowledged it.
    pub fn was_sent(&self, index: Index) -> bool {
        let mut runs = self.sent.iter().rev();
        index <= self.match_index || runs.any(|(first, last)| (*first..=*last).contains(&index))
    }

    /// Notes an append with the entries from `next_index` up to `last`.
    pub fn sent(&mut self, last: Index) {
        self.holding_back = false;
        self.unanswered.push_back(last);
        self.note_sent(self.next_index, last);
        match &mut self.pace {
            Pace::Streaming => self.next_index = last.next(),
            Pace::Probing { asked } => *asked = true,
            Pace::Installing(_) => {}
        }
    }

    fn note_sent(&mut self, first: Index, last: Index) {
        if let Some(run) =
            self.sent.last_mut().filter(|run| run.0 <= first && first <= run.1.next())
        {
            run.1 = run.1.max(last);
            return;
        }
        let mut run = (first, last);
        self.sent.retain(|other| {
            let touches = other.0 <= run.1.next() && run.0 <= other.1.next();
            if touches {
                run = (run.0.min(other.0), run.1.max(other.1));
            }
            !touches
        });
        let place = self.sent.partition_point(|other| other.0 < run.0);
        self.sent.insert(place, run);
    }

    /// Notes that the follower holds everything up to `held`; the leader believes `matched` of it from now on.
    #[inline(always)]
    pub fn acknowledged(&mut self, held: Index, matched: Index) {
        self.match_index = matched;
        // Mostly the oldest is answered, and no other is under way.
        if self.unanswered.front().is_some_and(|last| *last <= held) {
            self.unanswered.pop_front();
        }
        if !self.unanswered.is_empty() {
            self.unanswered.retain(|last| *last > held);
        }
        if self.pace != Pace::Streaming && held < self.next_index.prev() {
            return;
        }
        self.pace = Pace::Streaming;
        // A probe whose place was found to match is a part of the stream: were its entries still next, and its message
        // lost, they would wait for a window that nothing empties.
        let under_way = self.unanswered.back().copied().unwrap_or_default();
        self.next_index = self.next_index.max(held.next()).max(under_way.next());
    }

    /// Whether a refusal at `prev` says something new. It does where it speaks of the place that is tried now, even if
    /// the follower had acknowledged that: it may have lost its disk. While appends follow each other without waiting,
    /// it may also speak of an earlier one, as long as the follower has acknowledged nothing behind it.
    pub fn is_news(&self, prev: Index) -> bool {
        let tried = self.next_index.prev();
        let is_unanswered = prev > self.match_index && prev < tried && !self.is_probing();
        // Every log matches before its first entry.
        prev > Index::ZERO && (prev == tried || is_unanswered)
    }

    /// Goes back to `next` and looks for the place where the logs match.
    pub fn back_off(&mut self, next: Index) {
        self.next_index = next;
        self.unanswered.clear();
        self.pace = Pace::Probing { asked: false };
        self.holding_back = false;
    }
}
