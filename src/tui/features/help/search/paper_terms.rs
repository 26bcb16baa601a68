//! An index of the Raft paper for the help's search: its terms and sections, each with the play that shows it.
//!
//! A term that Granary does not have is listed too, so that a reader stops looking for it.

/// A term of the paper, or one that its readers use.
pub(super) struct PaperTerm {
    /// The term, then other names and related terms that lead to the same line, separated by commas.
    names: &'static str,
    pub(super) meaning: &'static str,
    /// The built-in play that shows it, or that comes nearest. Empty if there is none.
    pub(super) play: &'static str,
}

impl PaperTerm {
    pub(super) fn names(&self) -> impl Iterator<Item = &'static str> {
        self.names.split(", ")
    }
}

const fn term(names: &'static str, meaning: &'static str, play: &'static str) -> PaperTerm {
    PaperTerm { names, meaning, play }
}

#[rustfmt::skip]
pub(super) const TERMS: &[PaperTerm] = &[
    // Figure 2.
    term("currentTerm", "the highest term that a server has seen; it is kept on disk", "figure-2"),
    term("votedFor", "the candidate that got this server's vote in its current term; it is kept on disk", "figure-2"),
    term("commitIndex", "the last entry that a server knows to be committed", "figure-2"),
    term("lastApplied", "the last entry that a server has applied to its store", "figure-2"),
    term("nextIndex", "the entry that the leader sends to a follower next; a rejection lowers it", "figure-2"),
    term("matchIndex", "how far the leader knows that a follower's log equals its own", "figure-2"),
    term("persistent state, persistence, stable storage, durable, durability", "currentTerm, votedFor and the log, which survive a crash", "lessons/what-is-on-the-disk"),
    term("volatile state", "what a crash erases: commitIndex, lastApplied, nextIndex and matchIndex", "crash-and-recover"),
    term("RPC, remote procedure call", "a request and its reply; here they are two messages", "figure-2"),
    term("RequestVote", "a candidate's request for a vote; here called a vote request", "figure-2"),
    term("candidateId", "the sender of a vote request", "figure-2"),
    term("lastLogIndex", "in a vote request: the index of the candidate's last entry", "figure-2"),
    term("lastLogTerm", "in a vote request: the term of the candidate's last entry", "figure-2"),
    term("voteGranted", "the yes or no in the reply to a vote request", "figure-2"),
    term("AppendEntries", "the leader's message with entries; here called an append, or a heartbeat if it has none", "figure-2"),
    term("leaderId, redirect", "the sender of an append; a follower tells clients to go there", "figure-2"),
    term("prevLogIndex", "in an append: the index before its first entry", "figure-7"),
    term("prevLogTerm", "in an append: the term that the follower must have at prevLogIndex", "figure-7"),
    term("entries", "in an append: the entries to store; a heartbeat has none", "figure-2"),
    term("leaderCommit", "in an append: the leader's commitIndex", "figure-2"),
    term("success", "the yes or no in the reply to an append", "figure-7"),
    term("Rules for Servers, receiver implementation", "the last box of Figure 2; the key ! lists the rules", "lessons/be-a-server"),
    // Figure 3.
    term("safety, invariant, guarantee, property", "what must hold at every moment, however slow or lossy the network is; S lists it", "figure-3"),
    term("Election Safety", "a term never has two leaders", "figure-3"),
    term("Leader Append-Only", "a leader's log only grows", "figure-3"),
    term("Log Matching", "two logs with the same term at an index are equal up to there", "figure-3"),
    term("Leader Completeness, Log Completeness", "a new leader already has every committed entry", "figure-9"),
    term("State Machine Safety", "all servers apply the same command at each index", "figure-3"),
    // Sections 2 and 5.
    term("state machine, replicated state machine, deterministic", "what the commands are applied to; here a key-value store", "figure-1"),
    term("consensus, consensus module, consensus algorithm, Raft", "how servers agree on one log although some of them fail", "figure-1"),
    term("replicated log, log replication", "the leader copies its entries to the other logs", "lessons/when-is-a-write-done"),
    term("log entry, log index, command", "an entry has an index, a term and a client's command", "figure-6"),
    term("commitment, commit rule, counting replicas, previous terms, indirect commit", "a leader commits an entry from its own term once a majority has it", "lessons/figure-8"),
    term("apply", "to carry out a committed command on the store", "figure-1"),
    term("follower", "a server that only replies, until its election timer runs out", "figure-4"),
    term("candidate", "a server that asks for votes", "figure-4"),
    term("leader, strong leader, leadership", "the server that takes commands; entries flow only from it to the others", "figure-4"),
    term("server states, state diagram, transition, step down", "follower, candidate and leader; the key v shows them after Time", "figure-4"),
    term("logical clock, term number", "terms tell a server which information is out of date", "figure-5"),
    term("stale leader, stale term, deposed leader, obsolete information", "a leader that has not yet heard that its term is over", "minority-leader"),
    term("leader election, leader change, first-come-first-served", "a candidate wins with the votes of a majority", "lessons/first-election"),
    term("heartbeat interval", "the time between a leader's appends when it has nothing to send", "lessons/time"),
    term("election timeout, randomized timeout, randomization, randomness", "the random time that a server waits for a leader", "lessons/time"),
    term("split vote, tie", "no candidate can win the term. To make one, press 1 then t, 3 then t, 5 then t, and read the last line", "split-vote"),
    term("consistency check, log inconsistency, conflicting entry, overwrite", "a follower accepts entries only if it has the one before them", "figure-7"),
    term("election restriction, up-to-date", "a server votes only for a log that is not behind its own", "lessons/who-may-win"),
    term("safety argument, safety proof, voter", "any two majorities share a server, which protects committed entries", "figure-9"),
    term("idempotent, retry, duplication, reordering, packet loss, network delay", "a message can come late, twice or never, and does no harm", "lessons/late-messages"),
    term("broadcastTime", "a round trip to all servers; it must be far shorter than the election timeout", "lessons/time"),
    term("MTBF, mean time between failures", "how long a server runs between crashes; it must be far longer than the election timeout", "lessons/time"),
    term("availability, liveness, timing, fault tolerance, fault-tolerant, failure, fail-stop", "Raft makes progress while a majority is up and connected", "lessons/more-than-half-of-all"),
    term("even number, odd number, cluster size", "four servers survive one failure, just like three, so clusters usually have an odd size", "lessons/more-than-half-of-all"),
    term("split brain, two leaders, network partition, minority", "two servers can lead at once, but in different terms, and only one commits new writes", "lessons/a-leader-without-a-majority"),
    // Sections 6 to 8.
    term("membership change, cluster membership change, configuration change, reconfiguration", "adding or removing servers; Granary changes one at a time", "lessons/replacing-a-server"),
    term("disjoint majorities, overlapping majorities", "if several servers are added at once, two majorities may share no server", "figure-10"),
    term("non-voting member, catch up", "a new server that copies the log first; here called a learner", "learner-first"),
    term("disruptive server, removed server", "a removed server gets no heartbeats, and keeps starting elections", "removed-server"),
    term("log compaction, snapshotting", "a snapshot replaces the committed entries", "figure-12"),
    term("InstallSnapshot", "the leader's message to a follower that needs entries which it has deleted", "figure-13"),
    term("lastIncludedIndex, snapshot metadata", "the index of the last entry that a snapshot replaces", "figure-12"),
    term("lastIncludedTerm", "the term of the last entry that a snapshot replaces", "figure-12"),
    term("linearizability, linearizable semantics", "each command seems to happen once, between its request and its answer", "lessons/reading"),
    term("serial number, exactly once, client interaction, client session", "a client numbers its commands, so that a retry is not applied again", "lessons/asked-twice"),
    term("read-only operation, linearizable read, stale data, ReadIndex", "a leader can answer a read without an entry, once a majority confirms that it leads", "lessons/reading-without-the-log"),
    term("no-op, blank entry", "a new leader appends one, to find out what is committed", "too-soon-to-read"),
    // Section 9, and the dissertation.
    term("downtime, performance", "the time from a leader's crash to the next leader", "figure-16"),
    term("batching, pipelining", "several entries in one append, and several appends in flight; Granary does both", ""),
    term("TLA+, formal specification, proof, correctness", "Granary's tests check its plays against Raft's specification", ""),
    term("PreVote, pre-candidate, CheckQuorum", "a server first asks whether it could win, and a leader without replies steps down", "lessons/asking-first"),
    term("TimeoutNow, leadership transfer", "a leader tells another server to start an election at once", "leadership-transfer"),
    // What is not here.
    term("joint consensus, Cold, Cnew, Cold new, two-phase, transitional configuration", "Granary does not have this. It changes one server at a time", "figure-11"),
    term("lease, clock skew", "Granary does not have this. A leader asks a majority before it answers a read", "lessons/reading-without-the-log"),
    term("chunk, offset, done, data", "Granary does not have this. InstallSnapshot is one message", "figure-13"),
    term("log cleaning, log-structured merge tree, LSM tree, incremental compaction", "Granary does not have this. It compacts by snapshots", "figure-12"),
    term("Byzantine failure, non-Byzantine", "Granary does not have this, and nor does Raft: servers may stop, but never lie", ""),
    term("ranking system, rank", "Granary does not have this. Raft's authors dropped it for random timeouts", "split-vote"),
    term("user study, understandability, quiz, survey, Table 1, state space", "Granary does not have this. The paper tested 43 students on Raft and Paxos", "figure-14"),
    term("Paxos, Multi-Paxos, single-decree, EPaxos, Egalitarian Paxos, Viewstamped Replication, VR, Zab, SMART", "Granary does not have this. It is a different consensus algorithm", ""),
    term("ZooKeeper, Chubby, Spanner, RAMCloud, LogCabin, GFS, HDFS", "Granary does not have this. It is a system that the paper mentions", ""),
    term("copy-on-write", "a way to take a snapshot while commands go on; a simulated snapshot takes no time", "figure-12"),
];

/// The sections of the paper, each under its number.
#[rustfmt::skip]
pub(super) const SECTIONS: &[PaperTerm] = &[
    term("1", "the introduction; the lecture covers the same ground and more", "lecture"),
    term("2", "replicated state machines", "figure-1"),
    term("3", "on Paxos. Granary does not have this", ""),
    term("4", "how Raft was designed; there is nothing to simulate", ""),
    term("5", "the algorithm", "figure-2"),
    term("5.1", "states, terms and RPCs", "figure-4"),
    term("5.2", "elections", "lessons/first-election"),
    term("5.3", "copying and repairing logs", "lessons/log-conflict-repair"),
    term("5.4", "safety", "figure-3"),
    term("5.4.1", "which servers can win an election", "lessons/who-may-win"),
    term("5.4.2", "committing entries from earlier terms", "lessons/figure-8"),
    term("5.4.3", "why a new leader has every committed entry", "figure-9"),
    term("5.5", "a follower or a candidate crashes, and the leader tries again", "lessons/crashes"),
    term("5.6", "how long timeouts should be", "lessons/time"),
    term("6", "changing the members, which Granary does one server at a time", "figure-11"),
    term("7", "snapshots", "lessons/snapshots"),
    term("8", "clients: retries and reads", "lessons/asked-twice"),
    term("9", "the evaluation", "figure-16"),
    term("9.1", "the study of 43 students. Granary does not have this", "figure-14"),
    term("9.2", "the specification in TLA+, against which Granary's tests check its plays", ""),
    term("9.3", "how long elections take", "figure-16"),
    term("10", "other algorithms, which Granary does not have", ""),
    term("11", "the conclusion; there is nothing to simulate", ""),
];

/// The number in `5.5`, `§5.5` or `section 5.5`. A bare number without a dot is more likely meant as something else.
pub(super) fn section_in(search: &str) -> Option<&str> {
    let search = search.trim();
    let after_prefix =
        ["§", "section", "sec."].iter().find_map(|prefix| search.strip_prefix(prefix));
    let number = after_prefix.unwrap_or(search).trim().trim_end_matches('.');
    let is_number = number.starts_with(|first: char| first.is_ascii_digit())
        && number.chars().all(|character| character.is_ascii_digit() || character == '.');
    let is_section = is_number && (after_prefix.is_some() || number.contains('.'));
    if is_section { Some(number) } else { None }
}

/// How well a search fits a name, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Fit {
    /// The search is the name, or its plural.
    Exact,
    Prefix,
    /// The search begins a later word of the name.
    LaterWord,
}

/// The name under which a search has found a term.
pub(super) struct TermMatch {
    pub(super) name: &'static str,
    pub(super) fit: Fit,
}

/// A search, prepared so that `match index`, `match_index` and `matchIndex[]` are the same.
pub(super) struct TermSearch {
    normalized: String,
}

impl TermSearch {
    /// `search` must be in lower case.
    pub(super) fn new(search: &str) -> Self {
        // The paper says "the RequestVote RPC" and "the Log Matching Property".
        let phrase = search.trim().trim_start_matches("the ");
        let without_suffix =
            [" rpcs", " rpc", " property"].iter().find_map(|suffix| phrase.strip_suffix(suffix));
        Self { normalized: normalize(without_suffix.unwrap_or(phrase)).collect() }
    }

    /// The term's name that fits best, if any fits.
    pub(super) fn best_match(&self, term: &PaperTerm) -> Option<TermMatch> {
        let matches =
            term.names().filter_map(|name| Some(TermMatch { name, fit: self.fit(name)? }));
        matches.min_by_key(|term_match| term_match.fit)
    }

    fn fit(&self, name: &str) -> Option<Fit> {
        if self.is_name_or_plural(name) {
            return Some(Fit::Exact);
        }
        if self.is_prefix_of(name) {
            return Some(Fit::Prefix);
        }
        let mut later_words = name.match_indices([' ', '-']).map(|(offset, _)| &name[offset..]);
        if later_words.any(|words| self.is_prefix_of(words)) { Some(Fit::LaterWord) } else { None }
    }

    fn is_name_or_plural(&self, name: &str) -> bool {
        /// Pairs of a plural ending in the search and the matching singular ending in the name.
        const ENDINGS: [(&str, &str); 4] = [("", ""), ("s", ""), ("es", ""), ("ies", "y")];
        ENDINGS.iter().any(|(search_ending, name_ending)| {
            let stem = self.normalized.strip_suffix(search_ending);
            stem.is_some_and(|stem| normalize(name).eq(stem.chars().chain(name_ending.chars())))
        })
    }

    fn is_prefix_of(&self, text: &str) -> bool {
        let length = self.normalized.len();
        // One or two letters would begin too many terms.
        length > 2 && normalize(text).take(length).eq(self.normalized.chars())
    }
}

/// The letters and digits of a text, in lower case.
fn normalize(text: &str) -> impl Iterator<Item = char> {
    text.chars()
        .filter(|character| character.is_alphanumeric())
        .map(|character| character.to_ascii_lowercase())
}
