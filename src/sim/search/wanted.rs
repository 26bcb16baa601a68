//! A condition of the play language as a search goal.
//!
//! Each path has its own observations and checker, if the condition needs them. Only events after the start of the
//! search count, because the user can already see the earlier ones.
//!
//! If two paths reach the same state, only the first is continued, even if their checkers have recorded different
//! histories. So the search may miss a violation that only the second path's history would reveal.

use super::goal::Goal;
use crate::raft::hash::hash_of;
use crate::raft::ids::NodeSet;
use crate::raft::node::Role;
use crate::raft::transport::MessageKind;
use crate::sim::check::{Checker, Invariant};
use crate::sim::cluster::action::MessageFilter;
use crate::sim::cluster::{ClusterEvent, ClusterView};
use crate::sim::play::condition::{Comparison, Condition, FieldTest, Value};
use crate::sim::play::evaluate::{self, outcome_text};
use crate::sim::play::field::Field;
use crate::sim::play::observations::Observations;
use std::sync::Arc;

/// A condition to search for.
#[derive(Clone, Debug)]
pub struct ConditionGoal {
    condition: Condition,
    needs: HistoryNeeds,
}

/// The kinds of history that a condition needs. The others are not kept up to date.
#[derive(Clone, Copy, Debug, Default)]
struct HistoryNeeds {
    observations: bool,
    violations: bool,
}

impl ConditionGoal {
    pub fn new(condition: Condition) -> Self {
        Self { needs: history_needs(&condition), condition }
    }

    pub fn condition(&self) -> &Condition {
        &self.condition
    }

    /// The path memory at the start of the search.
    pub fn memory(&self, observations: &Observations, checker: &Checker) -> PathMemory {
        let mut observations = observations.clone();
        observations.forget_events();
        PathMemory { observations, checker: Arc::new(checker.clone()) }
    }

    /// The nodes that are interchangeable for this goal: those among the first `nodes` that the condition does not name.
    pub fn alike(&self, nodes: u64) -> NodeSet {
        NodeSet::first(nodes).difference(self.condition.named())
    }
}

/// The history kept for one path.
#[derive(Clone, Debug)]
pub struct PathMemory {
    observations: Observations,
    checker: Arc<Checker>,
}

impl Goal for ConditionGoal {
    type Memory = PathMemory;

    fn see(&self, memory: &mut PathMemory, view: ClusterView<'_>, events: &[ClusterEvent]) {
        if self.needs.observations {
            memory.observations.observe(events);
        }
        if self.needs.violations {
            Arc::make_mut(&mut memory.checker).observe(events, view);
        }
    }

    fn is_reached(&self, memory: &PathMemory, view: ClusterView<'_>) -> bool {
        evaluate::holds(&self.condition, view, &memory.observations, &memory.checker).is_ok()
    }

    fn is_about_reads(&self) -> bool {
        self.condition.parts().iter().any(|part| match part {
            Condition::Violation { invariant, is: true } => *invariant == Invariant::Linearizable,
            Condition::Event { kind, detail, .. } => {
                *kind == "answered" && matches!(detail.as_deref(), Some("value" | "none"))
            }
            _ => false,
        })
    }

    fn is_about_snapshots(&self) -> bool {
        let selects_snapshots = |filter: &MessageFilter| {
            matches!(filter.kind, Some(MessageKind::Snapshot | MessageKind::SnapshotReply))
        };
        self.condition.parts().iter().any(|part| match part {
            // Only a snapshot moves a log's first index.
            Condition::At(_, tests) => tests.iter().any(|test| test.field == Field::First),
            Condition::Inflight(filter, _)
            | Condition::Sent(filter, _)
            | Condition::Message(filter, ..) => selects_snapshots(filter),
            Condition::Event { kind, .. } => {
                ["compacted", "snapshot-sent", "installed", "snapshot-ignored"].contains(kind)
            }
            _ => false,
        })
    }

    fn is_about_members(&self, servers: NodeSet) -> bool {
        let new_servers = self.condition.named().difference(servers);
        if !new_servers.is_empty() {
            return true;
        }
        self.condition.parts().iter().any(|part| match part {
            Condition::Violation { invariant, is: true } => *invariant == Invariant::QuorumsOverlap,
            Condition::Event { kind, .. } => matches!(*kind, "configured" | "server-started"),
            Condition::At(_, tests) => tests.iter().any(is_membership_test),
            _ => false,
        })
    }

    fn minds_order(&self) -> bool {
        let depends_on_order = |part: &Condition| match part {
            // The state hash ignores timers and the order of messages, but these conditions can observe them.
            Condition::At(_, tests) => {
                tests.iter().any(|test| matches!(test.field, Field::Timer | Field::Timeout))
            }
            Condition::Message(..) => true,
            // Swapping two independent moves gives the same events, except that a message may be lost for a different
            // reason.
            Condition::Event { kind, .. } => *kind == "lost",
            _ => false,
        };
        self.needs.violations || self.condition.parts().iter().any(depends_on_order)
    }

    fn memory_hash(&self, memory: &PathMemory) -> u64 {
        hash_relevant_observations(&self.condition, &memory.observations)
    }
}

fn is_membership_test(test: &FieldTest) -> bool {
    let equals_learner = Comparison::Value { is: true, value: Value::Role(Some(Role::Learner)) };
    matches!(test.field, Field::Voters | Field::Learners) || test.with == equals_learner
}

fn history_needs(condition: &Condition) -> HistoryNeeds {
    match condition {
        Condition::Request { .. }
        | Condition::Sent(..)
        | Condition::Rejected(..)
        | Condition::Event { .. } => HistoryNeeds { observations: true, ..HistoryNeeds::default() },
        Condition::Safe | Condition::Violation { .. } => {
            HistoryNeeds { violations: true, ..HistoryNeeds::default() }
        }
        Condition::Each(conditions) => {
            let mut needs = HistoryNeeds::default();
            for part_needs in conditions.iter().map(history_needs) {
                needs.observations |= part_needs.observations;
                needs.violations |= part_needs.violations;
            }
            needs
        }
        Condition::Leader(_)
        | Condition::NoLeader
        | Condition::Leaders(_)
        | Condition::At(..)
        | Condition::Same(..)
        | Condition::Inflight(..)
        | Condition::Quiet
        | Condition::Message(..) => HistoryNeeds::default(),
    }
}

/// A hash of the observations that can still affect a condition.
fn hash_relevant_observations(condition: &Condition, observations: &Observations) -> u64 {
    match condition {
        // All counts above the bound give the same result, so clamp them.
        Condition::Sent(filter, bound) => observations.sent(*filter).min(bound.number + 1),
        Condition::Rejected(link, bound) => observations.rejected(*link).min(bound.number + 1),
        Condition::Request { name, .. } => hash_of(outcome_text(observations.outcome(name))),
        Condition::Each(parts) => {
            // All parts must hold at once, so it matters which of the `event` parts have already happened.
            let part_state = |part| {
                (hash_relevant_observations(part, observations), has_happened(part, observations))
            };
            hash_of(parts.iter().map(part_state).collect::<Vec<_>>())
        }
        _ => 0,
    }
}

fn has_happened(condition: &Condition, observations: &Observations) -> bool {
    match condition {
        Condition::Event { kind, node, detail } => {
            observations.has_seen(kind, *node, detail.as_deref())
        }
        _ => false,
    }
}
