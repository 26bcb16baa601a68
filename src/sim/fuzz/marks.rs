//! Lists the coverage marks: situations, such as a split vote, that fuzzing should reach in at least one run.

use super::options::FuzzOptions;
use crate::raft::table::table;
use std::ops::AddAssign;

table! {
    enum CoverageMark, MARKS: [MarkRow] {}

    /// Several candidates stood in one term, and none won.
    SplitVote("split-vote"),
    /// Two candidates with half the votes each, in a cluster of even size.
    EvenTie("even-tie"),
    /// A leader was elected while one of an older term still led.
    TwoLeaders("two-leaders"),
    /// A leader learned of a newer term from a reply.
    LeaderStoppedByReply("leader-stopped-by-reply"),
    /// A server without entries won an election.
    EmptyLogElected("empty-log-elected"),
    /// A server was paused while two leaders were elected.
    PausedAcrossElections("paused-across-elections"),
    /// A request for a vote came twice and was granted twice.
    DuplicateVoteAnswered("duplicate-vote-answered"),
    /// A vote came twice and counted once.
    RepeatedVoteIgnored("repeated-vote-ignored"),
    /// An append from a lower term was refused.
    StaleAppendRefused("stale-append-refused"),
    /// Two or more entries were removed at once.
    SeveralTruncated("several-truncated"),
    /// A leader went back more than five times in a row for a follower.
    ManyBacktracks("many-backtracks"),
    /// An entry from an older term on a majority's disks waited for a newer one (Figure 8).
    OlderTermOnMajority("older-term-on-majority"),
    /// Two or more entries committed at once.
    SeveralCommitted("several-committed"),
    /// A server crashed between write and sync.
    CrashBeforeSync("crash-before-sync"),
    /// A server crashed between sync and send, or between two messages.
    CrashBeforeSend("crash-before-send"),
    /// A server crashed in the very tick in which it had started.
    CrashInRecovery("crash-in-recovery"),
    /// A torn tail was cut off a disk.
    TornTailCut("torn-tail-cut"),
    /// A server did not start on a damaged disk.
    DamageRefused("damage-refused"),
    /// A request with unknown outcome was committed.
    UnknownCommitted("unknown-committed"),
    /// A request with unknown outcome was not.
    UnknownLost("unknown-lost"),
    /// A client was told "not leader" and who leads.
    RightHint("right-hint"),
    /// A client was told "not leader" and given the wrong leader.
    WrongHint("wrong-hint"),
    /// A message was lost because its link was full.
    QueueOverflow("queue-overflow"),
    /// With --joint: a server won an election under `C_old,new`.
    JointElected("joint-elected"),
    /// With --joint: a server deleted `C_old,new` from its log.
    JointDeleted("joint-deleted"),
    /// With --joint: a server got `C_old,new` in a snapshot.
    JointInstalled("joint-installed"),
    /// With --leases: a leader answered a read by its lease.
    LeaseRead("lease-read"),
    /// With --follower-reads: a follower or a learner answered a read.
    FollowerRead("follower-read"),
}

impl CoverageMark {
    /// The marks that runs with these options can hit.
    pub fn possible(options: &FuzzOptions) -> impl Iterator<Item = Self> {
        let is_possible = move |mark: &Self| match mark {
            Self::JointElected | Self::JointDeleted | Self::JointInstalled => options.has_joint(),
            // Runs with joint consensus damage no disk.
            Self::DamageRefused => !options.has_joint(),
            Self::LeaseRead => options.has_leases(),
            // Runs with leases pause no server.
            Self::PausedAcrossElections => !options.has_leases(),
            Self::FollowerRead => options.has_follower_reads(),
            _ => true,
        };
        MARKS.iter().map(|row| row.name).filter(is_possible)
    }
}

/// How often each mark was hit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Marks([u64; MARKS.len()]);

impl Marks {
    pub(super) fn hit(&mut self, mark: CoverageMark) {
        self.0[mark as usize] += 1;
    }

    /// How often a mark was hit.
    pub fn count(&self, mark: CoverageMark) -> u64 {
        self.0[mark as usize]
    }

    /// The marks that runs with these options can hit, but never did.
    pub fn missing(&self, options: &FuzzOptions) -> impl Iterator<Item = CoverageMark> {
        CoverageMark::possible(options).filter(|mark| self.count(*mark) == 0)
    }
}

impl AddAssign for Marks {
    fn add_assign(&mut self, other: Self) {
        for (count, other_count) in self.0.iter_mut().zip(other.0) {
            *count += other_count;
        }
    }
}
