//! Runs a copy of a cluster ahead, tick by tick and within a budget. The copy has every fault and setting of the
//! cluster. The session's `StepsAhead` does the same for a whole run, step by step and with chaos.

use super::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer};
use crate::raft::ids::Tick;

/// How far a copy may run.
#[derive(Clone, Copy)]
pub(crate) struct Budget {
    pub(crate) ticks: u64,
    /// In the node ticks and deliveries that [`ClusterView::work`] counts.
    pub(crate) work: u64,
}

pub(crate) struct TrialRun {
    copy: Cluster,
    buffer: EventBuffer,
    /// The tick and the work at which the budget ends.
    end: (Tick, u64),
}

impl ClusterView<'_> {
    pub(crate) fn ahead(self, budget: Budget) -> TrialRun {
        TrialRun { copy: self.fork(), buffer: EventBuffer::default(), end: self.end_of(budget) }
    }

    fn end_of(self, budget: Budget) -> (Tick, u64) {
        (self.now().plus(budget.ticks), self.work().saturating_add(budget.work))
    }
}

impl TrialRun {
    pub(crate) fn view(&self) -> ClusterView<'_> {
        self.copy.view()
    }

    /// The events of the last tick, and of the actions since.
    pub(crate) fn events(&self) -> &[ClusterEvent] {
        &self.buffer.events
    }

    /// Removes and returns the [events](Self::events).
    pub(crate) fn take_events(&mut self) -> Vec<ClusterEvent> {
        std::mem::take(&mut self.buffer.events)
    }

    /// Returns whether the action has had its effect.
    pub(crate) fn act(&mut self, action: &Action) -> bool {
        self.copy.act(action, &mut self.buffer).is_ok_and(|no_effects| no_effects.is_empty())
    }

    /// Runs one tick. Returns `false` if the budget is spent, or the tick fails.
    pub(crate) fn tick(&mut self) -> bool {
        let (end_tick, end_work) = self.end;
        if self.view().now() >= end_tick || self.view().work() >= end_work {
            return false;
        }
        self.buffer.clear();
        self.copy.act(&Action::Tick(1), &mut self.buffer).is_ok()
    }

    /// Replaces what is left of the budget.
    pub(crate) fn renew(&mut self, budget: Budget) {
        self.end = self.view().end_of(budget);
    }

    pub(crate) fn into_cluster(self) -> Cluster {
        self.copy
    }
}
