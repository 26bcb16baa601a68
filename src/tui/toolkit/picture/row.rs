//! One server in a picture: its role, its votes, its timer, and what it knows as a leader.

use super::{Count, Direction, Log, Store};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Role;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Row<'a> {
    pub server: NodeId,
    /// What sentences call it.
    pub name: String,
    /// What a column of names calls it, if that differs: `3` for `server 3`.
    pub short_name: Option<String>,
    /// What the user wrote before its log.
    pub label: Option<&'a str>,
    pub status: Status,
    /// It acts as a member, although it was removed or its addition was discarded.
    pub is_out_unawares: bool,
    /// A play's text names it, without an entry.
    pub is_pointed_at: bool,
    pub tag: Option<Tag>,
    /// The candidates that it has refused in the open election, because their logs are behind.
    pub refused: NodeSet,
    pub term: Option<Term>,
    /// Figure 2's `votedFor`.
    pub voted_for: Option<NodeId>,
    /// The same vote, while that election is open and the server neither campaigns nor leads.
    pub open_vote: Option<Vote>,
    /// The other server that it takes for the leader.
    pub follows: Option<NodeId>,
    /// It is known to take no server for the leader, not even itself.
    pub is_leaderless: bool,
    /// The votes or pre-votes that it is collecting.
    pub votes: Option<Count>,
    /// The entry whose copies a leader counts, and those that it knows of.
    pub copies: Option<(LogPosition, Count)>,
    /// The servers that have confirmed a leader for the first read that waits for them.
    pub confirmations: Option<Count>,
    /// What a leader keeps for each of its followers, in server order.
    pub followers: Vec<FollowerProgress>,
    pub timer: Option<Timer>,
    /// Every leader has one while leases are on. It has no ticks left if the leader holds no lease.
    pub lease: Option<Timer>,
    /// Its clock's rate in thousandths, if that is unusual and not all servers have it.
    pub clock_rate: Option<u64>,
    pub log: Log<'a>,
    /// The last index that a traced server has applied, as its `apply` lines write it.
    pub applied: Option<i64>,
    /// `None` while it is down.
    pub store: Option<Store<'a>>,
}

impl Row<'_> {
    /// A row with only a name and a status.
    pub(crate) fn new(server: NodeId, name: String, status: Status) -> Self {
        Self {
            server,
            name,
            short_name: None,
            label: None,
            status,
            is_out_unawares: false,
            is_pointed_at: false,
            tag: None,
            refused: NodeSet::EMPTY,
            term: None,
            voted_for: None,
            open_vote: None,
            follows: None,
            is_leaderless: false,
            votes: None,
            copies: None,
            confirmations: None,
            followers: Vec::new(),
            timer: None,
            lease: None,
            clock_rate: None,
            log: Log::default(),
            applied: None,
            store: None,
        }
    }

    pub(crate) fn is_down(&self) -> bool {
        match self.status.condition {
            Some(Condition::Down | Condition::Damaged) => true,
            Some(Condition::Removed) => self.status.role.is_none(),
            _ => false,
        }
    }

    /// Whether it leads or asks for votes or pre-votes, and so sends requests.
    pub(crate) fn is_speaker(&self) -> bool {
        let roles = [Role::Leader, Role::Candidate, Role::PreCandidate];
        !self.is_down() && self.status.role.is_some_and(|role| roles.contains(&role))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Status {
    /// A server that is down has none, unless its given log names one. A trace may not show it.
    pub role: Option<Role>,
    pub condition: Option<Condition>,
    /// Set for a running leader that reaches no majority.
    pub cut_off: Option<CutOff>,
}

/// What a server's role does not say about it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Condition {
    /// It leads, but others have moved on to a higher term.
    Stale,
    /// It is handing its leadership over to this server.
    Transferring(NodeId),
    /// No leader has made it a member yet.
    New,
    /// Like `New`, because it has lost its disk.
    Wiped,
    /// Like `New`, because its addition was refused or discarded.
    NotAdded,
    /// It has been removed from the cluster, and knows it.
    Removed,
    Paused,
    /// A server process that records nothing, and may have ended.
    Silent,
    Down,
    /// It is down, and its disk cannot be read.
    Damaged,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CutOff {
    /// The voters that it reaches in both directions, including itself.
    pub reached: Count,
    pub direction: Direction,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Vote {
    pub candidate: NodeId,
    /// `None` if it is hidden, or if the candidate neither campaigns nor leads in that term any more.
    pub fate: Option<VoteFate>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteFate {
    /// The reply is in flight, or waits for the voter's disk.
    OnItsWay,
    Counted,
    /// The candidate does not count it, and no reply carries it.
    Missing,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FollowerProgress {
    pub follower: NodeId,
    pub next_index: Index,
    pub match_index: Index,
}

/// An election timer or a lease. It counts the cluster's ticks, so a slow clock shows as a long time. While it is
/// stopped, it counts the server's own ticks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer {
    pub ticks_left: u64,
    /// The ticks of a full timer. It is the same for all election timers, so that they can be compared.
    pub scale: u64,
    pub state: TimerState,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimerState {
    Running,
    /// The cluster is waiting for an election, and this timer is the next to run out.
    First,
    /// Its server is paused, or its clock stands still.
    Stopped,
}

/// A phrase of a play's text, to be repeated beside the server that it names first.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tag {
    /// The whole phrase, with the names of its servers.
    pub phrase: String,
    /// The phrase without the name. `None` if it is about several servers.
    pub predicate: Option<String>,
    /// The first entry that it names.
    pub index: Option<Index>,
}
