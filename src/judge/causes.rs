//! Defines the causes that a verdict can blame, each with advice on where to look for the bug.

use crate::raft::node::RuleName;
use crate::sim::check::Invariant;

/// A rule of the rulebook, or an invariant where the trace does not point to one rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum LikelyCause {
    Rule(RuleName),
    Invariant(Invariant),
}

impl From<RuleName> for LikelyCause {
    fn from(rule: RuleName) -> Self {
        Self::Rule(rule)
    }
}

impl From<Invariant> for LikelyCause {
    fn from(invariant: Invariant) -> Self {
        Self::Invariant(invariant)
    }
}

impl LikelyCause {
    /// Its name, such as `one-vote-per-term`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Rule(rule) => rule.row().word,
            Self::Invariant(invariant) => invariant.row().word,
        }
    }

    /// The section of the paper.
    pub fn source(self) -> &'static str {
        match self {
            Self::Rule(rule) => rule.row().source,
            Self::Invariant(invariant) => invariant.row().source,
        }
    }

    /// Summarises the rule or invariant in a few words.
    pub fn brief(self) -> &'static str {
        match self {
            // A trace shows appends, not the commands of clients.
            Self::Rule(RuleName::OnlyLeaderAppends) => "Only the winner of a term appends in it",
            Self::Rule(rule) => rule.row().brief,
            Self::Invariant(Invariant::CommitQuorum) => "Only what a majority has is committed",
            Self::Invariant(Invariant::LogMatching) => "An entry keeps its index and its command",
            Self::Invariant(Invariant::StateMachineSafety) => "All servers apply the same commands",
            Self::Invariant(Invariant::SnapshotExact) => "A snapshot stands for a part of the log",
            Self::Invariant(invariant) => invariant.row().sentence.trim_end_matches('.'),
        }
    }

    /// The name of the built-in play that shows why the rule or invariant is needed.
    pub fn play(self) -> String {
        let rule = match self {
            Self::Rule(rule) => rule,
            // No single rule corresponds to this invariant, so use the play about the guarantee itself.
            Self::Invariant(Invariant::StateMachineSafety) => return "figure-3".to_owned(),
            Self::Invariant(Invariant::CommitQuorum) => RuleName::MatchStartsUnknown,
            Self::Invariant(Invariant::LogMatching) => RuleName::OnlyLeaderAppends,
            Self::Invariant(Invariant::SnapshotExact) => RuleName::SnapshotReplacesConflict,
            Self::Invariant(_) => RuleName::CommitWithinMatch,
        };
        format!("rules/{rule}")
    }

    /// Advice on where to look for the bug in the traced program.
    pub fn advice(self) -> &'static str {
        if let Some((_, advice)) = ADVICE.iter().find(|(word, _)| *word == self.word()) {
            return advice;
        }
        match self {
            Self::Rule(rule) => rule.row().sentence,
            Self::Invariant(invariant) => invariant.row().sentence,
        }
    }
}

/// Advice by the name of a cause. For the other causes, the rulebook's sentence says enough.
const ADVICE: [(&str, &str); 26] = [
    (
        "one-vote-per-term",
        "Grant a vote only if votedFor is empty or names this candidate, and set it under the same lock. Clear it only when the term rises.",
    ),
    (
        "vote-kept-in-term",
        "Look for a step-down or append handler that clears votedFor although the term stays the same.",
    ),
    (
        "vote-survives-crash",
        "Save votedFor after every change and before the message leaves, also for a candidate's own vote. Read it back at the start.",
    ),
    (
        "own-vote-is-a-vote",
        "A candidate must set votedFor to itself and keep it for the whole term. Build its requests from the term in which the election began.",
    ),
    (
        "term-survives-crash",
        "Save currentTerm wherever it changes, before any message leaves. Check the paths that return early, such as a refused vote or a reply with a higher term.",
    ),
    (
        "stale-term-refused",
        "Begin every handler by refusing a request whose term is below currentTerm, and keep the lock from that check to the end.",
    ),
    (
        "candidate-up-to-date",
        "Before granting a vote, compare the candidate's last entry with your own. After a snapshot, your last entry may be the snapshot's.",
    ),
    (
        "last-term-first",
        "Compare the terms of the last entries first. The lengths of the logs count only if those terms are equal.",
    ),
    (
        "majority",
        "A majority is more than half of all servers: votes > n/2, with the server's own vote counted once. Reset the count for each election.",
    ),
    ("votes-counted-once", "Keep a set of voters instead of a counter: a reply can arrive twice."),
    (
        "votes-of-this-term",
        "When a vote arrives, check that you are still a candidate in the term of the request that it answers.",
    ),
    (
        "newer-term-steps-down",
        "Become a follower wherever the term rises. Check that you still lead under the same lock that reads the term and the log for an append.",
    ),
    (
        "only-leader-appends",
        "Send appends and take commands only in the term that you won. Look for a term that changes between the election and the first append, and for a heartbeat loop of an earlier term that still runs.",
    ),
    (
        "leader-keeps-its-log",
        "Look for code that changes a leader's log, for a wrong offset after a snapshot, and for a request that shares memory with the log instead of copying it.",
    ),
    (
        "entries-follow-match",
        "Compare prevLogIndex and prevLogTerm with your log before you reply with success, for heartbeats too.",
    ),
    (
        "truncate-only-on-conflict",
        "Look for code that cuts the log after prevLogIndex or after the new entries. Cut only at the first entry whose term differs: appends can arrive late.",
    ),
    (
        "conflict-replaced",
        "Compare the term of each new entry with the one that you have at its index. If they differ, delete yours and all after it. If they are equal, do not store the entry again.",
    ),
    (
        "log-survives-crash",
        "Save the log after every change and before the reply leaves, and read all of it back at the start.",
    ),
    (
        "snapshot-keeps-matching-suffix",
        "If your log has the snapshot's last entry, keep the entries after it. Ignore a snapshot that is older than your own.",
    ),
    (
        "commit-own-term-only",
        "Advance commitIndex to N only if the entry at N is from currentTerm. Older entries are committed with it.",
    ),
    (
        "commit-within-match",
        "Set a follower's commitIndex to the smaller of leaderCommit and the last index that this append has checked, not the end of the log.",
    ),
    (
        "apply-only-committed",
        "Apply entries only up to commitIndex, and raise a follower's commitIndex no further than leaderCommit.",
    ),
    (
        "commit-quorum",
        "Raise matchIndex only for a yes, to prevLogIndex + len(entries) of the request that was answered, not from the present log or nextIndex. Reset it after each election, ignore replies from other terms, and count more than half.",
    ),
    (
        "log-matching",
        "Look for a request that shares memory with the log, for a wrong offset after a snapshot, and for a leader that overwrites an entry.",
    ),
    (
        "state-machine-safety",
        "Let one thread apply every index once and in order, also after a snapshot or a restart.",
    ),
    (
        "snapshot-exact",
        "Read the snapshot, its last index and its last term together, under one lock, and save, send and apply them together.",
    ),
];
