//! Represents the logs of all servers as one tree, and checks that they form one. A [`Round`] advances it by one term.
//!
//! A term has one leader, so its entries form one chain that begins after that leader's earlier log. The last entry of a
//! log therefore identifies the whole log (§5.3).

use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Config, RaftLog};
use crate::raft::node::{Rules, Tally};
use std::collections::BTreeMap;
use std::iter;

/// An entry, and the log that ends with it. The greater of two logs is the more up-to-date (§5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct LogEnd {
    pub(crate) term: Term,
    pub(crate) index: Index,
}

impl LogEnd {
    pub(crate) const EMPTY: Self = Self { term: Term::ZERO, index: Index::ZERO };

    /// The last entry of each of a log's terms after `floor`, in order.
    pub(crate) fn runs_of(log: &RaftLog, floor: Index) -> Vec<Self> {
        let mut runs = Vec::new();
        let mut index = log.last_index();
        while index > floor.max(log.base().index)
            && let Some(term) = log.term_at(index)
        {
            runs.push(Self { term, index });
            index = log.first_of_run(index).prev();
        }
        runs.reverse();
        runs
    }
}

/// The changes that one term's leader makes to the logs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Round {
    pub(crate) term: Term,
    pub(crate) leader: NodeId,
    /// The number of entries that the leader appends.
    pub(crate) appended: u64,
    /// The followers whose logs change, each with the prefix of the leader's log that it has afterwards.
    pub(crate) copies: Vec<(NodeId, LogEnd)>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct LogTree {
    /// For each term that has entries, the log with which its leader was elected.
    bases: BTreeMap<Term, LogEnd>,
    pub(crate) logs: Vec<LogEnd>,
}

impl LogTree {
    pub(crate) fn empty(servers: usize) -> Self {
        Self { bases: BTreeMap::new(), logs: vec![LogEnd::EMPTY; servers] }
    }

    /// Builds the tree from the last entry of each run of equal terms in each log. If the logs form no tree, they cannot
    /// occur, and the error says why.
    pub(crate) fn new(logs: &[Vec<LogEnd>]) -> Result<Self, String> {
        Self::with_names(logs, |server| server.to_string())
    }

    /// Like [`Self::new`], with these names for the servers in the error.
    pub(crate) fn with_names(
        logs: &[Vec<LogEnd>],
        name: impl Fn(NodeId) -> String,
    ) -> Result<Self, String> {
        let mut tree = Self::empty(logs.len());
        for (server, runs) in tree.servers().zip(logs) {
            if let Some([before, after]) = runs.windows(2).find(|pair| pair[1].term < pair[0].term)
            {
                return Err(format!(
                    "in {}'s log, an entry from term {} follows #{} from term {}, but the terms in a log cannot decrease",
                    name(server),
                    after.term,
                    before.index,
                    before.term
                ));
            }
        }
        // For each term, the server with the most entries from it so far, and the index of the last one.
        let mut longest: BTreeMap<Term, (NodeId, Index)> = BTreeMap::new();
        for (server, runs) in tree.servers().zip(logs) {
            let mut base = LogEnd::EMPTY;
            for &run in runs {
                let other_base = *tree.bases.entry(run.term).or_insert(base);
                let (other, other_last) = longest.entry(run.term).or_insert((server, run.index));
                if other_base != base {
                    let last_shared = run.index.min(*other_last);
                    let starts = [(name(*other), other_base), (name(server), base)];
                    return Err(describe_two_starts(run.term, starts, last_shared));
                }
                if run.index > *other_last {
                    *other = server;
                    *other_last = run.index;
                }
                base = run;
            }
            tree.logs[server.slot()] = base;
        }
        Ok(tree)
    }

    /// The same logs in a cluster of this size, whose other servers have empty logs.
    pub(crate) fn with_servers(&self, servers: usize) -> Self {
        let mut tree = self.clone();
        tree.logs.resize(servers, LogEnd::EMPTY);
        tree
    }

    pub(crate) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.logs.len()).map(NodeId::at_slot)
    }

    pub(crate) fn log(&self, server: NodeId) -> LogEnd {
        self.logs[server.slot()]
    }

    /// The log with which the leader of a term was elected. The term must have entries.
    pub(crate) fn base(&self, term: Term) -> LogEnd {
        self.bases[&term]
    }

    /// The last entry of each of a log's terms, from the highest term down.
    pub(crate) fn runs(&self, log: LogEnd) -> impl Iterator<Item = LogEnd> {
        iter::successors(Some(log), |run| self.bases.get(&run.term).copied())
            .take_while(|run| *run != LogEnd::EMPTY)
    }

    /// The last entry of each term that is in some log.
    pub(crate) fn term_ends(&self) -> BTreeMap<Term, LogEnd> {
        let mut ends = BTreeMap::new();
        for run in self.logs.iter().flat_map(|log| self.runs(*log)) {
            let end = ends.entry(run.term).or_insert(run);
            *end = run.max(*end);
        }
        ends
    }

    /// The highest term in any log.
    pub(crate) fn last_term(&self) -> Term {
        self.logs.iter().map(|log| log.term).max().unwrap_or_default()
    }

    /// Whether `log` contains `entry`, and so begins with all entries before it.
    pub(crate) fn has(&self, log: LogEnd, entry: LogEnd) -> bool {
        // The two comparisons decide most cases without walking the tree.
        log.term >= entry.term
            && log.index >= entry.index
            && self.common_prefix(log, entry) == entry
    }

    pub(crate) fn common_prefix(&self, mut left: LogEnd, mut right: LogEnd) -> LogEnd {
        while left.term != right.term {
            let higher = if left.term > right.term { &mut left } else { &mut right };
            *higher = self.base(higher.term);
        }
        left.min(right)
    }

    /// The entry of a log at an index, which must not be beyond its end.
    pub(crate) fn entry_at(&self, log: LogEnd, index: Index) -> LogEnd {
        if index == Index::ZERO || index > log.index {
            return LogEnd { term: Term::ZERO, index };
        }
        let mut term = log.term;
        while let Some(base) = self.bases.get(&term)
            && base.index >= index
        {
            term = base.term;
        }
        LogEnd { term, index }
    }

    /// The term of each entry of a log.
    pub(crate) fn terms(&self, log: LogEnd) -> Vec<Term> {
        (1..=log.index.0).map(|index| self.entry_at(log, Index(index)).term).collect()
    }

    /// The first entry of `other` that `log` lacks.
    pub(crate) fn first_missing(&self, log: LogEnd, other: LogEnd) -> Option<LogEnd> {
        let shared = self.common_prefix(log, other);
        (shared != other).then(|| self.entry_at(other, shared.index.next()))
    }

    pub(crate) fn servers_where(&self, is_wanted: impl Fn(LogEnd) -> bool) -> NodeSet {
        self.servers().filter(|server| is_wanted(self.log(*server))).collect()
    }

    /// The votes that a server gets if it asks all others.
    pub(crate) fn votes(&self, candidate: NodeId) -> Tally {
        let members = Config { voters: self.servers().collect() }.into();
        let voters = self.servers_where(|log| log <= self.log(candidate));
        Tally::for_members(candidate, members, Rules::ALL).of(voters)
    }

    /// The servers that can win the next election.
    pub(crate) fn winners(&self) -> NodeSet {
        self.servers().filter(|server| self.votes(*server).is_enough()).collect()
    }

    /// Lets a leader append entries, and returns its log.
    pub(crate) fn append(&mut self, leader: NodeId, term: Term, count: u64) -> LogEnd {
        let log = &mut self.logs[leader.slot()];
        if count > 0 {
            if log.term != term {
                self.bases.insert(term, *log);
            }
            *log = LogEnd { term, index: log.index.plus(count) };
        }
        *log
    }

    pub(crate) fn apply(&mut self, round: &Round) {
        self.append(round.leader, round.term, round.appended);
        for (follower, log) in &round.copies {
            self.logs[follower.slot()] = *log;
        }
    }
}

/// Explains why a term cannot begin after different entries in two logs. `last_shared` is the lower of the two indexes
/// at which `term` ends in these logs.
fn describe_two_starts(term: Term, starts: [(String, LogEnd); 2], last_shared: Index) -> String {
    let [(left, left_base), (right, right_base)] = starts;
    let first_shared = left_base.index.max(right_base.index).next();
    if first_shared <= last_shared {
        return format!(
            "{left} and {right} both have #{first_shared} from term {term}, but differ at #{}, and logs that share an \
             entry share all entries before it (§5.3)",
            first_shared.prev()
        );
    }
    format!(
        "term {term} begins at #{} in {left}'s log and at #{} in {right}'s, but a term has only one first entry",
        left_base.index.next(),
        right_base.index.next()
    )
}
