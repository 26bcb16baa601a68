//! Gathers the facts of a run from its cluster and its checker.

use crate::sim::explain::facts::{Committed, Facts, PastFaults};
use crate::sim::play::run::Run;

pub(crate) fn facts_of(run: &Run) -> Facts<'_> {
    let checker = run.checker();
    let (through, logs) = checker.committed(run.view());
    let losses = checker.faults_outside_model();
    let faults =
        PastFaults { rules: checker.rules_so_far(), wiped: losses.wiped, rotted: losses.rotted };
    Facts::of(run.view(), Committed { through, logs })
        .with_guarantees(checker.has_guarantees(), checker.start_doubt(), faults)
        .with_last_won_term(checker.last_won_term())
}
