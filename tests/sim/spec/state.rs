//! The specification's state: Figure 2's variables for each server, the disks, and the messages in flight.
//!
//! It uses plain vectors, sets and maps of numbers, and shares no logic with `granary::node`. [`super::observe`] feeds it
//! events.

use super::ids::Ids;
use super::majority;
use super::sending::Occasion;
use granary::cluster::action::Request;
use granary::cluster::event::{ArmedCrash, Outcome, Retry};
use granary::command::{Sum, SumError};
use granary::ids::NodeSet;
use granary::node::settings::NodeSettings;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Whether the specification accepts an event, and if not, why.
pub type Verdict = Result<(), String>;

/// A term and the vote given in it.
pub type Ballot = (u64, Option<u64>);

/// A log entry: the command, and the term in which a leader appended it (Figure 2).
#[derive(Clone, Eq, Debug)]
pub struct Entry {
    pub term: u64,
    pub payload: Arc<[u8]>,
}

impl PartialEq for Entry {
    /// Whole logs are compared in every step, and most payloads share their allocation.
    fn eq(&self, other: &Self) -> bool {
        let (mine, its) = (&self.payload, &other.payload);
        self.term == other.term && (Arc::ptr_eq(mine, its) || mine == its)
    }
}

/// A server's persistent state (Figure 2), in memory or on disk. The log is kept whole, and `covered` is the number of
/// entries that the real server has only in a snapshot.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Image {
    pub term: u64,
    pub vote: Option<u64>,
    pub log: Vec<Entry>,
    pub covered: u64,
}

impl Image {
    pub fn last_index(&self) -> u64 {
        self.log.len() as u64
    }

    /// The term at an index: 0 for index 0, and `None` beyond the log.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        if index == 0 {
            return Some(0);
        }
        self.entry(index).map(|entry| entry.term)
    }

    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.log.get(place(index.checked_sub(1)?))
    }

    pub fn last_term(&self) -> u64 {
        self.log.last().map_or(0, |entry| entry.term)
    }

    /// The first `count` entries.
    pub fn first(&self, count: u64) -> &[Entry] {
        &self.log[..place(count).min(self.log.len())]
    }
}

/// Converts an index for use in a vector.
pub fn place(index: u64) -> usize {
    usize::try_from(index).expect("a log in a test fits the memory")
}

/// A server has exactly one role at a time (§5.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
    PreCandidate,
}

/// The contents of a message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Body {
    Ask {
        last_index: u64,
        last_term: u64,
        in_transfer: bool,
    },
    Vote {
        granted: bool,
    },
    Append {
        prev_index: u64,
        prev_term: u64,
        entries: Vec<Entry>,
        commit: u64,
    },
    Ack {
        prev_index: u64,
        match_index: u64,
    },
    Refusal {
        prev_index: u64,
        conflict_term: u64,
        conflict_first: u64,
    },
    TimeoutNow,
    AskFirst {
        last_index: u64,
        last_term: u64,
    },
    WouldVote {
        asked: u64,
        granted: bool,
    },
    /// The entries that a snapshot covers.
    Snapshot {
        entries: Vec<Entry>,
        /// The cluster's initial voters.
        everyone: Ids,
    },
    Installed {
        match_index: u64,
    },
    /// A follower asks for a read index, for this request of its client.
    AskIndex {
        request: u64,
    },
    /// The read index, or `None` for a refusal.
    Index {
        request: u64,
        index: Option<u64>,
    },
}

/// A message with its address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Packet {
    pub from: u64,
    pub to: u64,
    pub term: u64,
    pub body: Body,
    /// The round of a heartbeat, of its reply or of a read index, or 0.
    pub round: u64,
}

/// The state that must be on disk before a message may leave.
#[derive(Clone, Debug)]
pub struct Needs {
    pub term: u64,
    pub vote: Option<u64>,
    pub entries: Vec<Entry>,
}

/// A message that a server has decided to send.
#[derive(Clone, Debug)]
pub struct Owed {
    pub packet: Packet,
    pub needs: Needs,
    /// The last unsynced save when the message was queued.
    pub older: u64,
    /// Whether `needs` has been durable at some point since then.
    pub safe: bool,
}

/// The message that a server is handling in this step.
#[derive(Clone, Debug)]
pub struct Received {
    pub packet: Packet,
    /// Whether an event has reported its outcome.
    pub settled: bool,
    /// The read at this follower that has been waiting for it.
    pub replied_read: Option<u64>,
}

/// A disk: the synced state, and the writes that may or may not survive a crash.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub synced: Image,
    /// Saves in the order of writing, each as the whole state that it leads to.
    pub unsynced: Vec<(u64, Image)>,
    pub stopped: bool,
    /// The states that the last crash may have left. Empty while the server runs.
    pub survivors: Vec<Image>,
    /// A tail may have been torn.
    pub torn: bool,
    /// It has damage outside Raft's fault model.
    pub rotten: bool,
    pub times_lost: u64,
    /// The last synced save, and the first save after an installed snapshot replaced the log.
    pub synced_save: u64,
    pub replaced_in: u64,
}

/// A leader's volatile state for one follower (Figure 2).
#[derive(Clone, Debug, Default)]
pub struct Follower {
    pub next: u64,
    pub matched: u64,
    /// It rejected an append, and the leader is searching for the point where the logs agree.
    pub probing: bool,
    /// A snapshot is in flight, and entries wait for it.
    pub installing: bool,
    /// The last index of each unanswered append with entries.
    pub unanswered: Vec<u64>,
    /// The entries that were ever sent to it.
    pub sent: BTreeSet<u64>,
    /// The last index of the latest batch or snapshot.
    pub sent_through: u64,
    /// How many messages it was sent, and the ticks since the last one.
    pub send_count: u64,
    pub idle_ticks: u64,
    /// The highest `prevLogIndex` at which a rejection has lowered `next`.
    pub highest_rejected: u64,
    /// The value of `send_count` at the last reply that was believed, and its values at the doubted rejections since then.
    pub believed_at: u64,
    pub doubted_at: BTreeSet<u64>,
    /// Ticks of the leader's clock since its last reply, as last observed, and whether it replied in this step.
    pub silent: u64,
    pub heard_now: bool,
}

/// A leader's reads that bypass the log.
#[derive(Clone, Debug, Default)]
pub struct Reads {
    /// The latest heartbeat round.
    pub round: u64,
    /// The last round that each follower has answered.
    pub answered: BTreeMap<u64, u64>,
    /// The leader's clock when it sent each round that can support a lease.
    pub sent_at: BTreeMap<u64, u64>,
    pub has_sent_timeout_now: bool,
    /// Oldest first.
    pub waiting: Vec<WaitingRead>,
    /// Requests to answer in this step, each with its round and the servers that confirmed it.
    pub proved: Vec<(u64, u64, NodeSet)>,
}

/// A read that a leader has yet to confirm.
#[derive(Clone, Copy, Debug)]
pub struct WaitingRead {
    pub request: u64,
    /// The follower that asks, unless a client has asked the leader itself.
    pub asker: Option<u64>,
    /// The round that it waits for, and the commit index when that began.
    pub start: Option<(u64, u64)>,
}

/// A read that waits at a follower.
#[derive(Clone, Copy, Debug)]
pub struct FollowerRead {
    /// The follower's leader, term and clock when it was asked.
    pub leader: u64,
    pub term: u64,
    pub since: u64,
    pub reply: IndexReply,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IndexReply {
    Awaited,
    Refused,
    Granted { index: u64, round: u64 },
}

/// Obligations that must be met before the step ends.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a duty of its own")]
pub struct Duties {
    pub vote_for_itself: bool,
    pub step_down: bool,
    pub noop: bool,
    /// Followers whose heartbeats are due.
    pub heartbeats_to: Option<BTreeSet<u64>>,
    /// Outgoing voters that must be told that `C_new` is committed.
    pub farewells: Vec<u64>,
    /// An occasion to send entries, whose messages have not been predicted yet.
    pub occasion: Option<Occasion>,
    /// The appends and snapshots that the leader must send.
    pub messages: Vec<Packet>,
    /// Entries whose resending must be reported: the follower, and the first index.
    pub resends: Vec<(u64, u64)>,
    /// Snapshots that must be reported: the follower, its `nextIndex`, and whether it is a retry.
    pub snapshots: BTreeSet<(u64, u64, bool)>,
    /// It must report a new configuration.
    pub tell_members: bool,
    /// Answers that clients must get.
    pub answers: BTreeMap<u64, Outcome>,
    /// Repeated commands that must be reported.
    pub retries: Vec<Retry>,
    /// Increments that changed nothing and must be reported, by index.
    pub failed_increments: BTreeMap<u64, SumError>,
}

/// An election timer as it was seen after a step: ticks left, ticks drawn.
pub type Timer = (u64, u64);

#[expect(clippy::struct_excessive_bools, reason = "each tells of something else")]
#[derive(Clone, Debug, Default)]
pub struct Server {
    pub id: u64,
    /// The cluster's initial voters. Empty for a server that joined later.
    pub everyone: Ids,
    /// It joined later, and can learn the initial voters only from a snapshot.
    pub came_later: bool,
    /// The latest configuration in the log. `changed_at` is its index, or 0 if there is none.
    pub voters: Ids,
    pub learners: Ids,
    pub changed_at: u64,
    /// The old and the new voters, if that configuration is `C_old,new`. `voters` is then their union.
    pub joint: Option<[Ids; 2]>,
    /// The old voters that are not among the new, if that configuration is `C_new`.
    pub left_out: Ids,
    pub settings: NodeSettings,
    pub is_pipelining: bool,
    /// The term in which it began as a candidate, until its first tick makes it ask for votes.
    pub preset_candidacy: Option<u64>,
    /// Its own clock, and whether that has moved in this step.
    pub clock: u64,
    pub has_ticked: bool,
    /// Ticks since a candidate's last requests, or since a leader's last heartbeats to all its followers.
    pub idle_ticks: u64,
    /// A switch since the last tick may have made heartbeats overdue.
    pub is_heartbeat_rescheduled: bool,
    pub up: bool,
    pub paused: bool,
    pub life: u64,
    pub memory: Image,
    pub role: Role,
    pub leader: Option<u64>,
    pub votes: Ids,
    /// The servers that have refused their vote in its latest election.
    pub refusals: Ids,
    /// Its sets of voters and its votes at the time of its election.
    pub electorate: Vec<Ids>,
    pub winning_votes: Ids,
    pub followers: BTreeMap<u64, Follower>,
    /// The leader's own match index, by its disk.
    pub own_match: u64,
    pub commit: u64,
    pub applied: u64,
    pub store: BTreeMap<Vec<u8>, Vec<u8>>,
    /// For each client session, the last command number applied, and the index of its entry.
    pub done: BTreeMap<u64, (u64, u64)>,
    /// The result of that command, for each client whose last one was an increment.
    pub sums: BTreeMap<u64, Sum>,
    pub reads: Reads,
    pub follower_reads: BTreeMap<u64, FollowerRead>,
    pub disk: Disk,
    pub saves: u64,
    pub owed: Vec<Owed>,
    pub received: Option<Received>,
    pub duties: Duties,
    /// Requests that wait for an entry, with its index and term.
    pub waiting: BTreeMap<u64, (u64, u64)>,
    pub armed: Option<ArmedCrash>,
    pub forced_timeout: Option<u64>,
    /// The target of a leadership transfer.
    pub transfer: Option<u64>,
    /// Its current election was started by a leadership transfer.
    pub is_asked_to_lead: bool,
    /// Check-quorum was in force at that time, so its vote requests say that they are part of a transfer.
    pub overrides_leader: bool,
    /// Its clock when it last heard a leader.
    pub heard_at: u64,
    /// The leader that it made its latest promise to, or `None` for a restart, and its clock at that time.
    pub promised: Option<(Option<u64>, u64)>,
    pub timer: Option<Timer>,
    pub timer_earned: bool,
    /// The sets of voters as last observed, and the ticks of grace that check-quorum still has after they changed.
    pub judged: (Vec<Ids>, u8),
}

impl Server {
    /// The servers that it sends entries to when it leads.
    pub fn peers(&self) -> impl Iterator<Item = u64> {
        let learners = self.learners.iter().filter(|id| !self.voters.contains(id));
        let members = self.voters.iter().chain(learners);
        members.chain(self.outgoing()).copied().filter(|peer| *peer != self.id)
    }

    /// The voters that `C_new` leaves out, until it knows that `C_new` is committed.
    pub fn outgoing(&self) -> &[u64] {
        if self.changed_at > self.commit { &self.left_out } else { &[] }
    }

    /// All other voters.
    pub fn other_voters(&self) -> Vec<u64> {
        self.voters.iter().copied().filter(|id| *id != self.id).collect()
    }

    pub fn term(&self) -> u64 {
        self.memory.term
    }

    /// The first uncommitted index that has an entry of the current term, or else the last one.
    pub fn counted_index(&self) -> u64 {
        let mut uncommitted = self.commit + 1..self.memory.last_index();
        let own = uncommitted.find(|index| self.memory.term_at(*index) == Some(self.term()));
        own.unwrap_or(self.memory.last_index().max(self.commit + 1))
    }

    /// The sets of voters that must each agree: one, or the old and the new.
    pub fn sets(&self) -> &[Ids] {
        self.joint.as_ref().map_or(std::slice::from_ref(&self.voters), |sets| sets)
    }

    /// Whether these servers include a majority of each set of voters.
    pub fn is_majority(&self, servers: &[u64]) -> bool {
        majority::is_majority(self.sets(), servers)
    }

    /// These servers and itself.
    pub fn with_itself(&self, others: impl IntoIterator<Item = u64>) -> Ids {
        others.into_iter().chain([self.id]).collect()
    }

    /// The sets of voters of its election. A late vote counts as it would have before the win.
    pub fn electors(&self) -> &[Ids] {
        if self.role == Role::Leader { &self.electorate } else { self.sets() }
    }

    /// The message being handled, which must be from `from` and not yet settled.
    pub fn heard(&self, from: u64) -> Result<Packet, String> {
        let received = self.received.as_ref().filter(|received| !received.settled);
        let packet = received.map(|received| received.packet.clone());
        packet
            .filter(|packet| packet.from == from)
            .ok_or_else(|| format!("s{} answers what it did not hear from s{from}", self.id))
    }

    /// Marks the message being handled as dealt with.
    pub fn settle(&mut self) {
        if let Some(received) = &mut self.received {
            received.settled = true;
        }
    }

    /// The voters that have the entry at `index`, as far as the leader knows. It counts itself by its own disk.
    pub fn holders(&self, index: u64) -> Ids {
        let matched = |id: &u64| self.followers.get(id).map(|follower| follower.matched);
        let held = |id: &u64| if *id == self.id { Some(self.own_match) } else { matched(id) };
        self.voters.iter().copied().filter(|id| held(id) >= Some(index)).collect()
    }
}

/// An unanswered request, and the server that it was sent to.
#[derive(Clone, Debug)]
pub struct Asked {
    pub what: Request,
    pub node: Option<u64>,
}

/// The state of the whole cluster.
#[derive(Clone, Debug, Default)]
pub struct Spec {
    pub servers: BTreeMap<u64, Server>,
    pub messages: BTreeMap<u64, Packet>,
    pub lost_last: Option<(u64, Packet)>,
    pub cut: BTreeSet<(u64, u64)>,
    /// The shortest and the longest delay of a message.
    pub delay: (u64, u64),
    /// The ticks that each link adds to the delay of its messages.
    pub latency: BTreeMap<(u64, u64), u64>,
    /// Servers that are cut off from all others, including those that join later.
    pub isolated: BTreeSet<u64>,
    pub requests: BTreeMap<u64, Asked>,
    /// The requests that have had no effect yet.
    pub open: BTreeSet<u64>,
    pub last_event: u64,
    pub last_tick: u64,
    /// The highest term that has had a leader, who may be gone by now.
    pub last_won_term: u64,
    /// The randomly drawn election timeouts.
    pub draws: Vec<u64>,
}
