//! Fault phase of a random run: anything may fail, and whatever fails recovers some time later.
//!
//! Each kind of fault has its own generator and due tick. Faults are ordinary actions, so a run can be saved as a play.
//! They stay within Raft's fault model: only a minority of disks is corrupted, and only where recovery can tell the
//! corruption from a torn write. `injector` turns each fault into actions.

mod injector;
mod read_features;

use super::faults::FaultKind;
use super::swarm::Swarm;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::rng::SeededRng;
use crate::sim::cluster::action::{Action, NodeAction, NodeSelector, Request};
use crate::sim::cluster::{Cluster, Setup};
use injector::Injector;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How many keys clients use.
const KEYS: u64 = 4;

/// The faults and recoveries still to come in a run.
#[derive(Debug)]
pub(super) struct Schedule {
    setup: Setup,
    streams: Vec<FaultStream>,
    /// The earliest due tick of `streams`; `None` if there are none.
    next_fault_tick: Option<u64>,
    /// The actions that end temporary faults, sorted by descending tick.
    recoveries: Vec<(u64, Action)>,
    /// Nodes whose disk was damaged.
    pub(super) damaged_nodes: NodeSet,
    /// Numbers the values, so that each write has a different one.
    request_count: u64,
    /// The last command of each client session, by client id, kept for retries.
    last_commands: BTreeMap<u64, Request>,
    keys: Vec<Arc<[u8]>>,
}

/// The recurring faults of one kind.
#[derive(Debug)]
struct FaultStream {
    fault: FaultKind,
    /// Mean ticks between two faults.
    mean_ticks: u64,
    /// The tick of the next fault.
    due: u64,
    rng: SeededRng,
}

impl Schedule {
    /// The schedule for the kinds of fault, and their rates, that `swarm` has drawn for this run.
    pub(super) fn new(swarm: &Swarm) -> Self {
        let mut streams = Vec::with_capacity(swarm.recurring.len());
        for &(fault, mean_ticks) in &swarm.recurring {
            let mut rng = Swarm::schedule_rng(swarm.setup.seed, fault);
            let due = rng.range(1..=2 * mean_ticks);
            streams.push(FaultStream { fault, mean_ticks, due, rng });
        }
        Self {
            next_fault_tick: streams.iter().map(|stream| stream.due).min(),
            streams,
            setup: swarm.setup.clone(),
            recoveries: Vec::new(),
            damaged_nodes: NodeSet::EMPTY,
            request_count: 0,
            last_commands: BTreeMap::new(),
            keys: (1..=KEYS).map(|key| label(b'k', &[key])).collect(),
        }
    }

    /// The next tick with something to do, if any.
    pub(super) fn next_due(&self) -> Option<u64> {
        let next_recovery = self.recoveries.last().map(|(tick, _)| *tick);
        self.next_fault_tick.into_iter().chain(next_recovery).min()
    }

    /// Appends the actions that are due at this tick.
    pub(super) fn inject(&mut self, now: u64, cluster: &Cluster, actions: &mut Vec<Action>) {
        while let Some((_, action)) = self.recoveries.pop_if(|(tick, _)| *tick <= now) {
            actions.push(action);
        }
        if self.next_fault_tick.is_none_or(|due| due > now) {
            return;
        }
        // Taken out, because the injector borrows the whole schedule.
        let mut streams = std::mem::take(&mut self.streams);
        let mut next_fault_tick = u64::MAX;
        for stream in &mut streams {
            if stream.due <= now {
                let mut injector =
                    Injector { schedule: self, cluster, now, rng: &mut stream.rng, actions };
                injector.inject(stream.fault);
                stream.due = now + stream.rng.range(1..=2 * stream.mean_ticks);
            }
            next_fault_tick = next_fault_tick.min(stream.due);
        }
        self.next_fault_tick = Some(next_fault_tick);
        self.streams = streams;
    }
}

pub(super) fn on_node(node: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![node]), action)
}

/// Builds a key or value such as `v12` or `v12.3`. Most injected actions need one, and `format!` would cost 2% of a
/// run's time.
fn label(prefix: u8, numbers: &[u64]) -> Arc<[u8]> {
    // Filled from the end.
    let mut buffer = [0; 48];
    let mut start = buffer.len();
    for mut number in numbers.iter().rev().copied() {
        loop {
            start -= 1;
            buffer[start] = b"0123456789"[usize::try_from(number % 10).expect("it is a digit")];
            number /= 10;
            if number == 0 {
                break;
            }
        }
        start -= 1;
        buffer[start] = b'.';
    }
    // The prefix replaces the dot before the first number.
    buffer[start] = prefix;
    Arc::from(&buffer[start..])
}
