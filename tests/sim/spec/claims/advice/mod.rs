//! Offers, forecasts and `n`, in random runs that mix all features.
//!
//! [`offers`] follows what the window offers, [`forecasts`] tries what it foretells, and [`rest`] presses `n` until it has
//! nowhere to go. [`runs`] makes the runs. `GRANARY_CLAIMS=1000..3000 cargo test claims::advice` tries other seeds.

mod cases;
mod forecasts;
mod offers;
mod rest;
mod runs;

use super::super::state::Verdict;
use super::coverage::Coverage;
use crate::support::effort::is_long;
use granary::cluster::{Action, Cluster, ClusterEvent, EventBuffer};
use runs::RandomRun;
use std::ops::Range;

/// Checks a property on the run of each seed. In the long form, each of `kinds` must have been judged.
fn check_runs(
    seeds: Range<u64>,
    kinds: &[&str],
    property: fn(&mut RandomRun, &mut Coverage) -> Verdict,
) {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for seed in super::seeds_or(seeds) {
        let mut run = RandomRun::new(seed);
        if let Err(why) = property(&mut run, &mut coverage) {
            wrong.push(format!("seed {seed}: {why}\nafter {}", run.done.join("; ")));
        }
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let missing: Vec<_> = kinds.iter().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(!is_long() || missing.is_empty(), "never judged: {missing:?}");
}

fn act(cluster: &mut Cluster, action: &Action) -> Vec<ClusterEvent> {
    let mut buffer = EventBuffer::default();
    cluster.act(action, &mut buffer).expect("it can be done");
    buffer.events
}

/// Lets time pass up to the end of the tick that is this far ahead.
fn pass(cluster: &mut Cluster, ticks: u64) -> Vec<ClusterEvent> {
    let end = cluster.view().now().0 + ticks;
    let mut events = act(cluster, &Action::Tick(0));
    events.extend(act(cluster, &Action::Tick(end - cluster.view().now().0)));
    events
}
