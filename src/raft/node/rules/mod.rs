//! The rulebook: every rule of Raft that this code obeys, by name.
//!
//! [`RULES`] lists them for the help, the feed and the tests: name, source, one sentence, and what fails without the
//! rule. Each rule is decided by one function in a submodule, which takes the facts and returns a verdict with its
//! reason. [`Rules`] says which rules are on. All are, unless one is switched off to show what it is for, and
//! [`Rules::judge`] reports when that made a difference. No function here may panic, whichever rules are off.

pub mod commit;
pub mod elections;
pub mod membership;
pub mod prevote;
pub mod reads;
pub mod replication;
pub mod snapshots;

use super::Behaviour;
use crate::raft::table::table;
use serde::{Serialize, Serializer};

table! {
    /// The name of a rule.
    enum RuleName, RULES: [Rule] {
        /// What it demands, in a few words.
        brief: &'static str,
        /// The section or figure of the paper or the dissertation, or another source if neither has the rule.
        source: &'static str,
        /// What fails first without it: an invariant, or one of the liveness goals L1 to L7 (a leader is elected; its
        /// commands are committed everywhere; all logs become equal; no server starts a needless election; traffic drops
        /// to heartbeats; the entries it had when elected are committed; every request is answered).
        protects: &'static str,
        /// The fact that would have decided otherwise, for "although ..., the rule is off"; empty if the event states it.
        although: &'static str,
    }

    /// A server that starts an election first begins a new term.
    CampaignRaisesTerm("campaign-raises-term", "Each election begins a new term", "§5.2", "vote-once", "it was in that term already"),
    /// A candidate votes for itself, on its own disk, and has then used its vote of that term.
    OwnVoteIsAVote("own-vote-is-a-vote", "A candidate's vote for itself is its one vote", "§5.2", "vote-once", "this does not use up its vote in this term"),
    /// A server has one vote in a term and cannot give it twice.
    OneVotePerTerm("one-vote-per-term", "A server has one vote in each term", "§5.2", "vote-once", "it has already voted for a different server in this term"),
    /// A vote is on the voter's disk before the candidate hears of it.
    VoteSurvivesCrash("vote-survives-crash", "A vote is on disk before it is sent", "Fig. 2", "durable-first", "this vote does not reach its disk"),
    /// A server's term is on its disk before it sends anything in that term.
    TermSurvivesCrash("term-survives-crash", "A term is on disk before it is used", "Fig. 2", "durable-first", "this term does not reach its disk"),
    /// Following the leader of its own term does not give a server its vote back.
    VoteKeptInTerm("vote-kept-in-term", "Following a leader gives no vote back", "§5.2", "vote-once", "this takes back a vote that was given in this term"),
    /// A higher term is a fresh start: the server has not voted in it yet.
    VoteClearedInNewTerm("vote-cleared-in-new-term", "A new term brings a new vote", "Fig. 2", "L1", "this keeps a vote from the old term"),
    /// A server refuses a candidate whose log is behind its own.
    CandidateUpToDate("candidate-up-to-date", "No vote for a log behind the voter's own", "§5.4.1", "leader-completeness", ""),
    /// The log whose last entry has the higher term is more up-to-date; only in the same term does the longer one win.
    LastTermFirst("last-term-first", "The last term counts first, then the length", "§5.4.1", "leader-completeness", ""),
    /// A candidate whose log is just as up-to-date as the voter's gets the vote.
    EqualLogsSuffice("equal-logs-suffice", "A log as good as the voter's gets the vote", "§5.4.1", "L1", ""),
    /// Elections and commits need more than half of the voters, so that any two majorities share a server.
    Majority("majority", "It takes more than half to elect or commit", "§5.2, §5.3", "elected-by-quorum", "that is not a majority"),
    /// A majority is more than half of all the voters, whether they are up or not.
    AliveOrNot("alive-or-not", "More than half of all servers, up or down", "§5.2", "elected-by-quorum", "that is not a majority of all voters"),
    /// A voter counts once, however often its reply arrives.
    VotesCountedOnce("votes-counted-once", "Each voter counts once", "§5.2", "elected-by-quorum", "it had counted this vote before"),
    /// A vote given in a lower term does not count in this one.
    VotesOfThisTerm("votes-of-this-term", "Votes from a lower term do not count", "TLA+ spec", "elected-by-quorum", "the vote is from a lower term"),
    /// A server that sees a higher term, in a request or a reply, adopts it and becomes a follower.
    NewerTermStepsDown("newer-term-steps-down", "A leader steps down for a higher term", "§5.1", "L3", "the reply is from a higher term"),
    /// A candidate that hears from the leader of its own term follows it.
    CandidateYields("candidate-yields", "A candidate follows the leader of its term", "§5.2", "L3", "the sender leads this term"),
    /// A request from a lower term changes nothing; its sender is told the higher term.
    StaleTermRefused("stale-term-refused", "Requests from a lower term are refused", "§5.1", "follows-elected", "the request is from a lower term"),
    /// Election timeouts are drawn afresh from a range, so that split votes are rare and end soon.
    RandomTimeouts("random-timeouts", "Election timeouts are random", "§5.2", "L1", "the others may time out at the same moment"),
    /// A server restarts its election timer only when it hears from its leader, gives a vote, starts an election or steps down.
    TimerResetEarned("timer-reset-earned", "Only a leader or a vote restarts the timer", "Fig. 2", "L1", "it has not heard from a leader of this term"),
    /// An idle leader still sends heartbeats, so that no follower starts an election.
    HeartbeatsKeepFollowers("heartbeats-keep-followers", "An idle leader still sends heartbeats", "§5.2", "L4", "its followers hear nothing"),
    /// Leadership is handed only to a server that has the leader's whole log.
    TargetCatchesUpFirst("target-catches-up-first", "Leadership goes only to a complete log", "diss. 3.10", "L4", "the successor's log is behind this one"),
    /// Only the leader takes a client's command into its log; the others name the leader.
    OnlyLeaderAppends("only-leader-appends", "Only the leader takes commands", "§5.3", "log-matching", "it does not lead"),
    /// A leader never changes or deletes an entry of its own log; it only appends.
    LeaderKeepsItsLog("leader-keeps-its-log", "A leader never deletes its own entries", "Fig. 3, §5.3", "commit-quorum", "a leader keeps all its entries"),
    /// Entries are taken only where the index and the term of the entry before them both match.
    EntriesFollowMatch("entries-follow-match", "New entries must fit the entry before them", "§5.3", "log-matching", "the entry before them is from a different term here"),
    /// Entries are removed only where a term conflicts with the leader's; a late, shorter append removes nothing.
    TruncateOnlyOnConflict("truncate-only-on-conflict", "Entries are deleted only for a conflict", "§5.3", "commit-quorum", "nothing there conflicts with the append"),
    /// An entry that conflicts with the leader's is replaced by the leader's.
    ConflictReplaced("conflict-replaced", "Where two logs differ, the leader's wins", "§5.3", "state-machine-safety", "an entry of its log conflicts with the leader's"),
    /// All entries after a conflicting one are deleted with it.
    ConflictRemovesSuffix("conflict-removes-suffix", "Entries after a conflict are deleted too", "§5.3", "term-monotonic", "the entries after the conflict stay"),
    /// After a rejection the leader tries further back until the logs match.
    NextBacksOff("next-backs-off", "After a rejection, the leader goes back", "§5.3", "L3", "exactly this append was rejected"),
    /// A new leader assumes nothing about its followers' logs.
    MatchStartsUnknown("match-starts-unknown", "A new leader assumes nothing about other logs", "Fig. 2", "progress-bounds", "no follower has said yet what it holds"),
    /// An old acknowledgement does not lower what the leader knows a follower to hold.
    MatchNeverBack("match-never-back", "An old reply does not lower matchIndex", "Fig. 2", "progress-bounds", "the acknowledgement is an old one"),
    /// A lost append is sent again, for ever.
    AppendsRetried("appends-retried", "A lost append is sent again", "§5.3, §5.5", "L3", "they are not acknowledged"),
    /// An acknowledgement covers only what its message has checked.
    AckWhatWasChecked("ack-what-was-checked", "A reply confirms only what was checked", "Fig. 2", "progress-bounds", "the append did not check the log that far"),
    /// The log is on disk and comes back after a crash.
    LogSurvivesCrash("log-survives-crash", "The log survives a crash", "Fig. 2", "recovery-exact", "its disk has entries"),
    /// Entries are on disk before they are acknowledged.
    AckAfterSync("ack-after-sync", "Entries are on disk before they are confirmed", "Fig. 2", "durable-first", "the acknowledged entries may not be on disk"),
    /// A leader counts its own copy of an entry only once that is on disk.
    OwnDiskCountsLikeAny("own-disk-counts-like-any", "A leader's own copy counts once it is on disk", "diss. 10.2.1", "durable-first", "its own disk may not have it yet"),
    /// An acknowledgement from a lower term does not count.
    AcksOfThisTerm("acks-of-this-term", "Replies from a lower term do not count", "TLA+ spec", "progress-bounds", "the acknowledgement is from a lower term"),
    /// A leader commits only entries from its own term by counting copies; earlier entries are committed with them.
    CommitOwnTermOnly("commit-own-term-only", "Copies count only for the leader's own term", "§5.4.2", "commit-quorum", ""),
    /// A follower commits no further than its log is known to match this leader's.
    CommitWithinMatch("commit-within-match", "A follower commits only what surely matches", "Fig. 2", "state-machine-safety", "the append did not check the log that far"),
    /// A server's commit index never goes back.
    CommitNeverBack("commit-never-back", "What is committed stays committed", "Fig. 2", "commit-monotonic", "more than that was committed before"),
    /// A new leader appends an entry from its own term at once, which commits every entry before it.
    NewLeaderNoop("new-leader-noop", "A new leader appends an empty entry", "§8", "L6", "its log has no entry from this term"),
    /// Only committed entries reach the state machine, in log order, each once.
    ApplyOnlyCommitted("apply-only-committed", "Only committed entries reach the store", "§5.3", "commit-monotonic", "it does not know them to be committed"),
    /// A client hears that its command is done only when the entry is committed and applied.
    AnswerWhenCommitted("answer-when-committed", "A client hears ok only after the commit", "§5.3", "acknowledged-kept", "the entry is not committed yet"),
    /// A read is answered only once it is proved current: by its place in the log, or by a round of heartbeats.
    ReadsAreCurrent("reads-are-current", "A read is proved current before its answer", "§8, diss. 6.4", "linearizable", "another server may lead and know a newer value"),
    /// Under pre-vote a server begins a term only after a majority said that it would vote for it.
    AskBeforeCampaigning("ask-before-campaigning", "Pre-vote: ask first, then start an election", "diss. 9.6", "L4", "it has not asked who would vote for it"),
    /// Under check-quorum a leader steps down if no majority replies for an election timeout.
    QuorumKeepsLeading("quorum-keeps-leading", "Check-quorum: no majority, no leader", "diss. 6.2", "L2", "it has not heard from a majority for an election timeout"),
    /// Under check-quorum a server that has heard from a leader lately ignores vote requests.
    LeaderStickiness("leader-stickiness", "Check-quorum: no vote while a leader is heard", "§6, diss. 4.2.3", "L4", "it has heard from a leader lately"),
    /// A new leader answers reads only once an entry from its own term is committed.
    ReadsAfterOwnCommit("reads-after-own-commit", "No reads before the leader's first commit", "§8, diss. 6.4", "linearizable", "it may not know of every committed entry yet"),
    /// A command that a client sends again, because it heard nothing, is applied once.
    RetryAppliesOnce("retry-applies-once", "A command that is sent twice is done once", "§8, diss. 6.3", "exactly-once", "the same command of this client was applied before"),
    /// A server ignores a snapshot of entries that it already knows to be committed.
    OlderSnapshotIgnored("older-snapshot-ignored", "An older snapshot changes nothing", "§7", "commit-monotonic", "more than that was committed before"),
    /// If a snapshot matches the log, the entries after it stay.
    SnapshotKeepsMatchingSuffix("snapshot-keeps-matching-suffix", "Entries after a matching snapshot stay", "§7", "progress-bounds", "the log matches the snapshot"),
    /// A log that does not match a snapshot is deleted as a whole.
    SnapshotReplacesConflict("snapshot-replaces-conflict", "A snapshot replaces a log that conflicts", "Fig. 13", "term-monotonic", "the entries after the snapshot stay"),
    /// A snapshot records each client session's last command.
    SnapshotKeepsSessions("snapshot-keeps-sessions", "A snapshot remembers which commands were done", "diss. 5.1", "exactly-once", "clients may resend commands that it covers"),
    /// A snapshot contains the members as of its last entry.
    SnapshotKeepsMembers("snapshot-keeps-members", "A snapshot names the members", "§7", "elected-by-quorum", "the entries that named the members are deleted"),
    /// A change of the members waits until the previous one is committed.
    OneChangeAtATime("one-change-at-a-time", "One change of the members at a time", "diss. 4.1", "quorums-overlap", "the previous change is not committed"),
    /// A new leader commits an entry from its own term before it changes the members.
    OwnTermCommitBeforeChange("own-term-commit-before-change", "No change before the leader's first commit", "raft-dev, July 2015", "quorums-overlap", "it has committed no entry from its own term"),
    /// A change of the members counts from the moment its entry is in the log.
    ConfigWhenAppended("config-when-appended", "New members count as soon as they are logged", "diss. 4.1", "elected-by-quorum", "a newer change is in its log"),
    /// When a membership change is deleted from a log, the previous members count again.
    ConfigGoesWithItsEntry("config-goes-with-its-entry", "A deleted entry takes its members with it", "diss. 4.1", "elected-by-quorum", "the entry that named these members is deleted"),
    /// Learners do not count for a majority, and neither does a leader that has removed itself.
    OnlyVotersCount("only-voters-count", "Learners do not count towards a majority", "diss. 4.2", "commit-quorum", "some of them have no vote"),
    /// A server answers every request, even from one that is not among its members.
    AnyoneMayAsk("anyone-may-ask", "A server answers servers it does not know", "diss. 4.1", "L1", "the sender need not be one of its members"),
    /// A removed server may win elections until it knows that its removal is committed.
    RemovedUntilCommitted("removed-until-committed", "A server may lead until its removal commits", "diss. 4.2.2", "L1", "its removal is not committed"),
    /// Under `C_old,new`, every decision needs a majority of the old voters and a majority of the new.
    BothMajorities("both-majorities", "C_old,new needs a majority of each set", "§6", "commit-quorum", "that is not a majority of both the old and the new voters"),
    /// A leader appends `C_new` only once `C_old,new` is committed.
    JointCommitsFirst("joint-commits-first", "C_new waits until C_old,new is committed", "§6", "quorums-overlap", "it does not know C_old,new to be committed"),
    /// A lease counts from the sending of a round of heartbeats, however late the replies arrive.
    LeaseFromSending("lease-from-sending", "A lease counts from the heartbeat's sending", "diss. 6.4.1", "linearizable", "the round was sent too long ago for a lease"),
    /// With leases on, a server that restarts helps no other to win for an election timeout.
    PromiseSurvivesRestart("promise-survives-restart", "With leases, no vote just after a restart", "Granary's addition", "linearizable", "a lease may rest on a promise from before its restart"),
    /// A leader that has told another server to take over holds no lease for the rest of its term.
    TransferEndsLease("transfer-ends-lease", "No lease after handing over", "diss. 6.4.1", "linearizable", "it has told another server to take over"),
    /// A follower answers a read only once it has applied the log up to the leader's read index.
    FollowerAppliesFirst("follower-applies-first", "A follower applies up to the read index first", "diss. 6.4", "linearizable", "it has not applied the log up to the read index"),
    /// A leader never switches straight from the old voters to any new ones: it appends `C_old,new` first.
    NoDirectSwitch("no-direct-switch", "C_old,new comes before C_new", "§6, Fig. 10", "quorums-overlap", "no C_old,new comes before the new voters"),
}

const _: () = assert!(
    RULES.len() <= (u64::BITS + u32::BITS) as usize,
    "`Rules` has one bit for each rule: widen it before you add another rule"
);

impl Serialize for RuleName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.row().word)
    }
}

/// Selects the variant of Raft that a node runs: which rules are on, whether a leader pipelines, and which release's
/// [`Behaviour`] applies.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rules {
    /// One bit for each rule that is off, at the rule's position in [`RULES`]. Two words, because a `u128` would double the
    /// size of a value that is copied for every decision.
    off_low: u64,
    off_high: u32,
    behaviour: Behaviour,
    is_pipelining: bool,
}

impl Rules {
    /// All rules on, with pipelining and the latest behaviour.
    pub const ALL: Self =
        Self { off_low: 0, off_high: 0, behaviour: Behaviour::LATEST, is_pipelining: true };

    /// Whether no rule is off, whatever the behaviour.
    #[doc(hidden)]
    pub fn all_hold(self) -> bool {
        self.off_low | u64::from(self.off_high) == 0
    }

    fn off_bits(self) -> u128 {
        u128::from(self.off_high) << u64::BITS | u128::from(self.off_low)
    }

    pub fn behaviour(self) -> Behaviour {
        self.behaviour
    }

    /// The same rules with a different [`Behaviour`], for example to replay a run from an earlier release.
    #[must_use]
    pub fn with_behaviour(self, behaviour: Behaviour) -> Self {
        Self { behaviour, ..self }
    }

    /// Whether a leader raises `nextIndex` as soon as it sends entries: see [`Self::with_pipelining`].
    pub fn is_pipelining(self) -> bool {
        self.is_pipelining
    }

    /// The same rules, with or without pipelining. Both are correct Raft.
    ///
    /// A leader that pipelines sends each entry once, and notices a loss when a later append is rejected (diss. 10.2.2).
    /// Without pipelining, servers follow Figure 2: only a reply changes `nextIndex`, and leaders and candidates repeat an
    /// unanswered RPC after each heartbeat interval (§5.1).
    #[must_use]
    pub fn with_pipelining(self, is_pipelining: bool) -> Self {
        Self { is_pipelining, ..self }
    }

    /// These rules with every one switched on.
    pub(crate) fn with_all_on(self) -> Self {
        Self { off_low: 0, off_high: 0, ..self }
    }

    /// Whether the rule is on.
    pub fn is_on(self, rule: RuleName) -> bool {
        self.off_bits() & (1 << rule as u8) == 0
    }

    /// The rules that are switched off, in the order of [`RULES`].
    pub fn off(self) -> impl Iterator<Item = RuleName> {
        // Called for every decision while a rule is off, so it does not go through the whole table.
        let mut remaining_bits = self.off_bits();
        std::iter::from_fn(move || {
            // Once no bit is left, the position is 128, which is beyond the table.
            let row = RULES.get(remaining_bits.trailing_zeros() as usize)?;
            // Clears the lowest bit that is set.
            remaining_bits &= remaining_bits - 1;
            Some(row.name)
        })
    }

    /// Runs `decide` under these rules. Also returns the first disabled rule that would change the verdict if it were
    /// on.
    #[inline(always)]
    pub fn judge<V: PartialEq>(self, decide: impl Fn(Self) -> V) -> (V, Option<RuleName>) {
        // Usually all rules are on. Passing a literal 0 instead of `self` lets the compiler drop the tests of single rules.
        if self.all_hold() {
            return (decide(self.with_all_on()), None);
        }
        let verdict = decide(self);
        let rule_off = self.off().find(|rule| decide(self.with(*rule, true)) != verdict);
        (verdict, rule_off)
    }

    /// These rules with one switched on or off.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, reason = "each word takes its own bits")]
    pub fn with(self, rule: RuleName, is_on: bool) -> Self {
        let bit = 1 << rule as u8;
        let bits = if is_on { self.off_bits() & !bit } else { self.off_bits() | bit };
        Self { off_low: bits as u64, off_high: (bits >> u64::BITS) as u32, ..self }
    }
}

impl Default for Rules {
    fn default() -> Self {
        Self::ALL
    }
}
