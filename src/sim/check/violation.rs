//! Violations of invariants, and the sentences that describe them.

use super::invariants::Invariant;
use super::leases::LeaseFault;
use crate::raft::ids::{Index, NodeId, NodeSet, Tick};
use crate::raft::node::Rules;
use crate::raft::text::join_with;
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::settings::StartDoubt;
use std::fmt;
use std::sync::Arc;

/// A sentence names at most this many rules, and counts the rest.
const RULES_NAMED_MAX: usize = 3;

/// The first violation of an invariant in a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    pub invariant: Invariant,
    pub event: EventId,
    pub tick: Tick,
    /// `None` for the whole cluster.
    pub node: Option<NodeId>,
    /// Describes the problem, without the node's name or a full stop: `leads term 2, but s1 has led it before`.
    pub what: String,
    /// The state of the rules. A rule counts as off if it was off at any time before the violation.
    pub rules: Rules,
    /// The disk faults so far that lie outside Raft's fault model.
    pub outside: DiskLosses,
    pub(crate) kind: ViolationKind,
    /// The faults that broke a lease, if any did. A thin pointer keeps the results that hold a violation small.
    pub(super) lease_faults: Option<Arc<Vec<LeaseFault>>>,
    pub(crate) start_doubt: Option<StartDoubt>,
}

/// Distinguishes violations of one invariant that need different wording.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ViolationKind {
    /// A server leads without the votes of a majority. The sentence says how many it needs.
    TooFewVotes,
    /// An increment was sent again without a client and a number. This can happen with all rules on.
    NoSession,
    Other,
}

/// Disk faults that lie outside Raft's fault model.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct DiskLosses {
    /// Disks that were lost.
    pub wiped: NodeSet,
    /// Disks on which synced data was corrupted.
    pub rotted: NodeSet,
}

impl Violation {
    /// The rules that were off at any time before the violation.
    pub fn broken_rules(&self) -> impl Iterator<Item = crate::raft::node::RuleName> {
        self.rules.off()
    }

    /// Returns `impossible` or `unchecked` if the state in which the run began may be the cause.
    pub fn doubtful_start(&self) -> Option<&'static str> {
        self.start_doubt.map(|doubt| match doubt {
            StartDoubt::Impossible => "impossible",
            StartDoubt::Unchecked => "unchecked",
        })
    }

    /// `election-safety was violated at tick 12: s3 leads term 2, but s1 has led it before, while majority is off`.
    pub fn sentence(&self) -> String {
        format!(
            "{} was violated at tick {}: {self}, {}",
            self.invariant,
            self.tick,
            self.circumstances()
        )
    }

    /// Names the faults that voided Raft's guarantees, such as `while majority is off, after s2 lost its disk`. If
    /// the run began in a state that is impossible or unchecked, says that too. Otherwise returns `with all rules on`.
    pub fn circumstances(&self) -> String {
        if self.kind == ViolationKind::NoSession {
            return "because its retry has no client and number, and so looks like a new command"
                .to_owned();
        }
        let DiskLosses { wiped, rotted } = self.outside;
        let mut clauses = Vec::new();
        clauses.extend(self.broken_rules_clause());
        if !wiped.is_empty() {
            let disks = if wiped.len() == 1 { "its disk" } else { "their disks" };
            clauses.push(format!("after {} lost {disks}", wiped.listed()));
        }
        if !rotted.is_empty() {
            clauses.push(format!("after synced data on {} was damaged", rotted.listed()));
        }
        clauses
            .extend(self.lease_failure().map(|cause| format!("because the lease failed: {cause}")));
        clauses.extend(self.start_doubt.map(|doubt| {
            let fault = match doubt {
                StartDoubt::Impossible => "cannot occur in Raft",
                StartDoubt::Unchecked => "is not fully checked",
            };
            format!("and the starting state may be the cause, because it {fault}")
        }));
        if clauses.is_empty() { "with all rules on".to_owned() } else { clauses.join(", ") }
    }

    /// What broke the lease, such as `s1's clock ran slow`; `None` unless a clock or an early election caused a stale read.
    pub fn lease_failure(&self) -> Option<String> {
        self.lease_faults.as_ref().map(|faults| join_with("and", faults.iter()))
    }

    /// `while majority is off`; `None` if no rule was off.
    fn broken_rules_clause(&self) -> Option<String> {
        let names: Vec<_> = self.broken_rules().map(|rule| rule.to_string()).collect();
        match names.len() {
            0 => None,
            1 => Some(format!("while {} is off", names[0])),
            2..=RULES_NAMED_MAX => Some(format!("while {} are off", names.join(" and "))),
            count => {
                let first_names = names[..RULES_NAMED_MAX].join(", ");
                let more = count - RULES_NAMED_MAX;
                Some(format!("while {first_names} and {more} more rules are off"))
            }
        }
    }
}

/// Describes a prefix of a log that is too short: `the log only up to #3`, or `nothing`.
pub(super) fn describe_prefix(index: Index) -> String {
    if index == Index::ZERO { "nothing".to_owned() } else { format!("the log only up to #{index}") }
}

/// Describes a log by its last index.
pub(super) fn describe_log(last: Index) -> String {
    if last == Index::ZERO { "an empty log".to_owned() } else { format!("a log up to #{last}") }
}

impl fmt::Display for Violation {
    /// `s3 leads term 2, but s1 has led it before`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(node) = self.node {
            write!(f, "{node} ")?;
        }
        f.write_str(&self.what)
    }
}
