//! The specification's state: what Figure 2 lists for each server, what is on each disk, and the messages under way.
//!
//! Plain vectors, sets and maps of plain numbers. Nothing here or in the rules that change it is shared with
//! `granary::node`: it is the rulebook, written a second time. Read [`super::observe`] for how it is fed.

use super::ids::Ids;
use granary::cluster::action::Request;
use granary::cluster::event::{ArmedCrash, Outcome, Retry};
use granary::ids::NodeSet;
use granary::node::settings::NodeSettings;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Whether the specification accepts an event; if not, a sentence says why.
pub type Verdict = Result<(), String>;

/// A term and the vote given in it.
pub type Ballot = (u64, Option<u64>);

/// One entry of a log: what is to be done, and the term of the leader that took it in (Figure 2).
#[derive(Clone, Eq, Debug)]
pub struct Entry {
    pub term: u64,
    pub payload: Arc<[u8]>,
}

impl PartialEq for Entry {
    /// Whole logs are compared in every step, and most of their bytes are the very same ones.
    fn eq(&self, other: &Self) -> bool {
        let (mine, its) = (&self.payload, &other.payload);
        self.term == other.term && (Arc::ptr_eq(mine, its) || mine == its)
    }
}

/// What a server must not forget in a crash (Figure 2): in memory, or as a disk holds it. A snapshot stands for the
/// entries that it covers, so the log is kept whole here, and beside it how many entries a server has only so.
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

    /// The term at an index; 0 before the log, none beyond it.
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

/// An index as a place in a vector.
pub fn place(index: u64) -> usize {
    usize::try_from(index).expect("a log in a test fits the memory")
}

/// What a server is; never two of these at once (§5.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
    PreCandidate,
}

/// What a message says.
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
        /// With whom the cluster began.
        everyone: Ids,
    },
    Installed {
        match_index: u64,
    },
}

/// A message with its address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Packet {
    pub from: u64,
    pub to: u64,
    pub term: u64,
    pub body: Body,
    /// The round that a heartbeat, or its answer, belongs to; 0: none.
    pub round: u64,
}

/// What must be on a disk before a message may leave.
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
    /// The last save that waited for the disk when this was decided.
    pub older: u64,
    /// Whether the disk has had, since then, what the message speaks from.
    pub safe: bool,
}

/// The message that a server is hearing in this step.
#[derive(Clone, Debug)]
pub struct Received {
    pub packet: Packet,
    /// What it came to has been told.
    pub settled: bool,
}

/// A disk: what survives any crash, and what was written and may survive one or not.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub synced: Image,
    /// Saves in the order of writing, each as the whole state that it leads to.
    pub unsynced: Vec<(u64, Image)>,
    pub stopped: bool,
    /// What a crash may have left; empty while the server runs.
    pub survivors: Vec<Image>,
    /// A tail may have been torn.
    pub torn: bool,
    /// It was damaged beyond what Raft's model holds.
    pub rotten: bool,
    pub times_lost: u64,
    /// The save that is on the disk, and the first one that holds the present log: a snapshot has replaced another.
    pub synced_save: u64,
    pub replaced_in: u64,
}

/// What a leader knows of one follower, and forgets when it leads no more (Figure 2).
#[derive(Clone, Debug, Default)]
pub struct Follower {
    pub next: u64,
    pub matched: u64,
    /// It refused, and the leader looks for the place where the logs agree.
    pub probing: bool,
    /// A snapshot is on its way, and entries wait for it.
    pub installing: bool,
    /// The last index of each append with entries that is not answered.
    pub unanswered: Vec<u64>,
    /// The entries that were ever sent to it.
    pub sent: BTreeSet<u64>,
    /// Ticks of the leader's clock since it spoke, as last seen, and whether it has spoken in this step.
    pub silent: u64,
    pub heard_now: bool,
}

/// The reads of a leader that make no entry.
#[derive(Clone, Debug, Default)]
pub struct Reads {
    /// The last round of heartbeats that was begun for them.
    pub round: u64,
    /// The last round that each follower has answered.
    pub answered: BTreeMap<u64, u64>,
    /// In the order of asking: the request, and the round that it waits for.
    pub waiting: Vec<(u64, Option<u64>)>,
    /// Requests that are to be answered in this step, by which round, and who has answered that.
    pub proved: Vec<(u64, u64, NodeSet)>,
}

/// What must still happen before the step ends.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a duty of its own")]
pub struct Duties {
    pub vote_for_itself: bool,
    pub step_down: bool,
    pub noop: bool,
    /// Followers that a leader must show itself to.
    pub show_itself_to: BTreeSet<u64>,
    /// Followers that it must send a snapshot.
    pub snapshots_to: BTreeSet<u64>,
    /// It must say that it goes by other members.
    pub tell_members: bool,
    /// What clients must hear.
    pub answers: BTreeMap<u64, Outcome>,
    /// What must be said of commands that came again.
    pub retries: Vec<Retry>,
}

/// An election timer as it was seen after a step: ticks left, ticks drawn.
pub type Timer = (u64, u64);

/// One server.
#[expect(clippy::struct_excessive_bools, reason = "each tells of something else")]
#[derive(Clone, Debug, Default)]
pub struct Server {
    pub id: u64,
    /// The voters with which the cluster began; for a server that came later nobody.
    pub everyone: Ids,
    /// It came later, and knows them by a snapshot only.
    pub came_later: bool,
    /// The members by the last entry that names them, and where that stands; 0: nowhere.
    pub voters: Ids,
    pub learners: Ids,
    pub changed_at: u64,
    pub settings: NodeSettings,
    pub up: bool,
    pub paused: bool,
    pub life: u64,
    pub memory: Image,
    pub role: Role,
    pub leader: Option<u64>,
    pub votes: Ids,
    /// Who could vote when it was elected.
    pub electorate: Ids,
    pub followers: BTreeMap<u64, Follower>,
    /// How much of its log its own disk is counted for while it leads.
    pub own_match: u64,
    pub commit: u64,
    pub applied: u64,
    pub store: BTreeMap<Vec<u8>, Vec<u8>>,
    /// For each client that numbers its commands the last number that was done, and by which entry.
    pub done: BTreeMap<u64, (u64, u64)>,
    pub reads: Reads,
    pub disk: Disk,
    pub saves: u64,
    pub owed: Vec<Owed>,
    pub received: Option<Received>,
    pub duties: Duties,
    /// Requests that wait for an entry: its index and term.
    pub waiting: BTreeMap<u64, (u64, u64)>,
    pub armed: Option<ArmedCrash>,
    pub forced_timeout: Option<u64>,
    /// Who is to lead in place of this leader.
    pub transfer: Option<u64>,
    /// The election that it is in follows a request of the leader.
    pub is_asked_to_lead: bool,
    /// Ticks of its clock since it heard its leader, as last seen; none once that is too long ago.
    pub leader_heard: Option<u64>,
    /// It has heard a leader in this step.
    pub hears_now: bool,
    pub timer: Option<Timer>,
    pub timer_earned: bool,
    /// Who had a vote when it was last looked at, and until how many ticks later a leader of others may not have judged
    /// yet whether enough of them are heard.
    pub judged: (Ids, u8),
}

impl Server {
    pub fn peers(&self) -> impl Iterator<Item = u64> {
        let learners = self.learners.iter().filter(|id| !self.voters.contains(id));
        self.voters.iter().chain(learners).copied().filter(|peer| *peer != self.id)
    }

    /// All other voters.
    pub fn other_voters(&self) -> Vec<u64> {
        self.voters.iter().copied().filter(|id| *id != self.id).collect()
    }

    pub fn term(&self) -> u64 {
        self.memory.term
    }

    /// Whether so many are a majority: more than half of all voters, whether they are up or not (§5.2).
    pub fn is_majority(&self, count: usize) -> bool {
        2 * count > self.voters.len()
    }

    /// Whether so many, and no fewer, make a majority.
    pub fn is_least_majority(&self, count: usize) -> bool {
        self.is_majority(count) && !self.is_majority(count.saturating_sub(1))
    }

    /// Whose votes count in its election: a late one counts as it would have in time.
    pub fn electors(&self) -> &Ids {
        if self.role == Role::Leader { &self.electorate } else { &self.voters }
    }

    /// The message being heard, which must be from that server and not be settled yet.
    pub fn heard(&self, from: u64) -> Result<Packet, String> {
        let received = self.received.as_ref().filter(|received| !received.settled);
        let packet = received.map(|received| received.packet.clone());
        packet
            .filter(|packet| packet.from == from)
            .ok_or_else(|| format!("s{} answers what it did not hear from s{from}", self.id))
    }

    /// What the message came to has been told.
    pub fn settle(&mut self) {
        if let Some(received) = &mut self.received {
            received.settled = true;
        }
    }

    /// Who holds the entry at an index, as far as the leader knows; itself by its own disk.
    pub fn holders(&self, index: u64) -> Ids {
        let matched = |id: &u64| self.followers.get(id).map(|follower| follower.matched);
        let held = |id: &u64| if *id == self.id { Some(self.own_match) } else { matched(id) };
        self.voters.iter().copied().filter(|id| held(id) >= Some(index)).collect()
    }
}

/// A client's request that is not answered, and the server it was put to.
#[derive(Clone, Debug)]
pub struct Asked {
    pub what: Request,
    pub node: Option<u64>,
}

/// The whole.
#[derive(Clone, Debug, Default)]
pub struct Spec {
    pub servers: BTreeMap<u64, Server>,
    pub messages: BTreeMap<u64, Packet>,
    pub lost_last: Option<(u64, Packet)>,
    pub cut: BTreeSet<(u64, u64)>,
    /// Servers that were cut from everyone, those that come later included.
    pub isolated: BTreeSet<u64>,
    pub requests: BTreeMap<u64, Asked>,
    /// Those of them for which nothing has been done yet.
    pub open: BTreeSet<u64>,
    pub last_event: u64,
    pub last_tick: u64,
    /// Election timeouts that chance drew.
    pub draws: Vec<u64>,
}
