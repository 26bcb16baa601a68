//! Kinds of fault in a random run.
//!
//! Each kind has its own random generator, so enabling or disabling one kind never changes the draws of another.
//! `super::schedule` injects the faults.

use crate::raft::table::table;

table! {
    /// The name of a kind of fault.
    enum FaultKind, FAULTS: [FaultRow] {
        frequency: Frequency,
    }

    /// Messages are lost by chance, up to 30 percent.
    Loss("loss", Frequency::Strength(30)),
    /// Messages arrive twice by chance, up to 30 percent.
    Repetition("repetition", Frequency::Strength(30)),
    /// Each message takes up to 10 ticks, so they overtake each other.
    Delay("delay", Frequency::Strength(9)),
    /// A link holds only a few messages; any further ones are lost.
    Queue("queue", Frequency::Strength(12)),
    /// A disk takes some ticks to sync.
    SlowDisk("slow-disk", Frequency::Strength(6)),
    /// Loss, duplication, delay or sync change for a while.
    Settings("settings", Frequency::Recurring),
    /// A message in flight comes up to 80 ticks later.
    LateMessage("late-message", Frequency::Recurring),
    /// A copy of a message in flight comes up to 80 ticks later.
    LateCopy("late-copy", Frequency::Recurring),
    /// A link holds back all messages, or those of a kind, for a while.
    Clog("clog", Frequency::Recurring),
    /// A link loses all messages, or those of a kind, for a while.
    LossyLink("lossy-link", Frequency::Recurring),
    /// The network is split: in halves, with one server alone, as a bridge, a ring, or a ring of majorities.
    Partition("partition", Frequency::Recurring),
    /// A link is cut in one direction.
    OneWay("one-way", Frequency::Recurring),
    /// A server crashes; unsynced writes are lost.
    Crash("crash", Frequency::Recurring),
    /// A server crashes between write and sync.
    CrashAtSync("crash-at-sync", Frequency::Recurring),
    /// A server crashes before one of its next messages leaves.
    CrashAtSend("crash-at-send", Frequency::Recurring),
    /// A disk refuses a write, and the server stops.
    WriteFails("write-fails", Frequency::Recurring),
    /// A server crashes; part of what was not synced stays, or stays with zeroed sectors.
    Tear("tear", Frequency::Recurring),
    /// A bit or a sector that is known to be synced is damaged, on a minority of disks.
    Rot("rot", Frequency::Recurring),
    /// A clock stops or runs at 0.1 to 10 times the right rate, for a while.
    Clock("clock", Frequency::Recurring),
    /// A server is paused for a while; then everything that was sent to it arrives.
    Pause("pause", Frequency::Recurring),
    /// A disk stops syncing for a while.
    Stall("stall", Frequency::Recurring),
    /// All servers crash at once, and some again while they restart.
    CrashLoop("crash-loop", Frequency::Recurring),
    /// An election timer runs out early.
    EarlyElection("early-election", Frequency::Recurring),
    /// The leader is asked to hand its leadership over.
    Transfer("transfer", Frequency::Recurring),
    /// A client writes to the leader at a steady rate.
    Load("load", Frequency::Clients),
    /// Clients set, read and delete a few keys, at the leader and elsewhere.
    Requests("requests", Frequency::Clients),
    /// Clients read without going through the log, at the leader and elsewhere.
    Reads("reads", Frequency::Clients),
    /// Clients number their commands, and send some of them again.
    Retries("retries", Frequency::Clients),
    /// A server takes a snapshot of some or all of the entries that it has applied.
    Snapshots("snapshots", Frequency::Recurring),
    /// Servers are added, as learners or at once, promoted and removed.
    Members("members", Frequency::Seldom),
    /// With --joint: `members` replaces any number of voters at once, by joint consensus.
    Joint("joint", Frequency::OnRequest),
    /// With --leases or --follower-reads: features and timers are switched while the cluster runs.
    Switches("switches", Frequency::OnRequest),
    /// With --leases: the leader is silenced just before late replies reach it, or as its followers restart.
    LeaseRace("lease-race", Frequency::OnRequest),
    /// With --leases or --follower-reads: a server, or one direction of a link, is slow for a while.
    Latency("latency", Frequency::OnRequest),

}

/// How a kind of fault is applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Frequency {
    /// The fault is a setting for the whole run, such as a loss rate. Its strength is drawn from 1 to this bound.
    Strength(u64),
    /// The fault recurs at random intervals, and is enabled in half of all runs.
    Recurring,
    /// Like `Recurring`, but enabled in a quarter of all runs.
    Seldom,
    /// Client requests, which recur at short intervals and are enabled in three quarters of all runs.
    Clients,
    /// Like `Recurring`, but enabled only if the options ask for it.
    OnRequest,
}
