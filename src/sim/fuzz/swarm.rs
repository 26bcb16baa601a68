//! Implements swarm testing: each seed draws its own set-up, a random subset of the kinds of fault, and their rates.
//!
//! Most kinds are off with probability 1/2, because a run with every fault seldom gets far enough to find anything.
//! Displaying a [`Swarm`] lists all the options of its run.

use super::faults::{FAULTS, FaultKind, Frequency};
use super::options::{FUZZED_NODES_MAX, FuzzOptions};
use crate::raft::node::settings::{Backtrack, NodeSettings};
use crate::raft::rng::{Purpose, SeededRng};
use crate::sim::cluster::Setup;
use crate::sim::play::print::header_text;
use std::fmt;

/// The choices for the mean ticks between two faults of a kind.
const FAULT_INTERVALS: [u64; 6] = [8, 15, 30, 60, 120, 250];
/// The choices for the mean ticks between two requests.
const REQUEST_INTERVALS: [u64; 4] = [2, 4, 8, 20];
/// The highest value that is drawn for the setting `snapshot_entries`.
const SNAPSHOT_ENTRIES_MAX: u64 = 8;

/// Random generators are keyed by a stream number. The set-up uses this one, and each kind of fault has its own.
const SETUP_STREAM: u64 = 0;
/// Each stream has two generators: one for the run's parameters, and one for choices during the run.
const BEFORE_RUN: u64 = 0;
const DURING_RUN: u64 = 1;

/// The parameters of one random run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Swarm {
    /// The cluster's set-up, which includes the run's seed.
    pub setup: Setup,
    /// How many ticks the faults last.
    pub ticks: u64,
    /// The kinds that recur, and the mean ticks between two faults of each.
    pub recurring: Vec<(FaultKind, u64)>,
}

impl Swarm {
    /// Draws a run's parameters from its seed.
    pub fn of(seed: u64, options: &FuzzOptions) -> Self {
        let mut rng = SeededRng::new(seed, Purpose::Faults, SETUP_STREAM, BEFORE_RUN);
        // Drawn even if the options fix it, so that the later draws stay the same.
        let drawn_nodes = draw_node_count(&mut rng);
        let mut setup = Setup {
            nodes: options.nodes.unwrap_or(drawn_nodes),
            seed,
            rules: options.rules,
            disk_flaw: options.flaw,
            ..Setup::default()
        };
        setup.node = NodeSettings {
            lease: options.has_leases(),
            follower_reads: options.has_follower_reads(),
            ..draw_node_settings(&mut rng)
        };
        let mut swarm = Self { setup, ticks: options.ticks(), recurring: Vec::new() };
        for row in FAULTS {
            swarm.draw_fault(row.name, row.frequency, options);
        }
        swarm
    }

    /// The generator that decides when each fault of a kind happens, and its details.
    pub(super) fn schedule_rng(seed: u64, fault: FaultKind) -> SeededRng {
        SeededRng::new(seed, Purpose::Faults, fault_stream(fault), DURING_RUN)
    }

    /// Returns the generator for the liveness phase. It picks the healthy majority, and a permanent fault for each
    /// other server.
    pub(super) fn convergence_rng(seed: u64) -> SeededRng {
        SeededRng::new(seed, Purpose::Faults, SETUP_STREAM, DURING_RUN)
    }

    /// Decides whether this run has a kind of fault, and how strong or frequent it is.
    fn draw_fault(&mut self, fault: FaultKind, frequency: Frequency, options: &FuzzOptions) {
        let mut rng =
            SeededRng::new(self.setup.seed, Purpose::Faults, fault_stream(fault), BEFORE_RUN);
        let roll = rng.range(0..=7);
        let bits = rng.bits();
        // Chance of being enabled: ordinary faults 4/8, rare faults 2/8, client requests 6/8.
        let is_drawn = match frequency {
            // Leases and reads at followers need a leader that lasts, so such runs have half as many kinds of fault.
            Frequency::Strength(_) | Frequency::Recurring if options.has_read_features() => {
                roll < 2
            }
            Frequency::Strength(_) | Frequency::Recurring => roll < 4,
            Frequency::Seldom => roll >= 6,
            Frequency::Clients => roll < 6,
            Frequency::OnRequest => true,
        };
        let is_enabled = match fault {
            // Runs with joint consensus damage no disk: a change could make the damaged disks a majority.
            FaultKind::Rot => is_drawn && !options.has_joint(),
            // A lease trusts the clocks, so these would cause stale reads with all rules on.
            FaultKind::Clock | FaultKind::Pause | FaultKind::EarlyElection => {
                is_drawn && !options.has_leases()
            }
            FaultKind::Reads => is_drawn || options.has_read_features(),
            FaultKind::Joint => options.has_joint(),
            FaultKind::Latency => roll < 4 && options.has_read_features(),
            FaultKind::LeaseRace => roll < 4 && options.has_leases(),
            FaultKind::Switches => options.has_read_features(),
            _ => is_drawn,
        };
        if !is_enabled {
            return;
        }
        match frequency {
            Frequency::Strength(max) => self.set_strength(fault, 1 + bits % max),
            Frequency::Recurring | Frequency::Seldom | Frequency::OnRequest => {
                self.recurring.push((fault, one_of(&FAULT_INTERVALS, bits)));
            }
            Frequency::Clients => self.recurring.push((fault, one_of(&REQUEST_INTERVALS, bits))),
        }
    }

    fn set_strength(&mut self, fault: FaultKind, strength: u64) {
        let network = &mut self.setup.network;
        match fault {
            FaultKind::Loss => network.loss_percent = strength,
            FaultKind::Repetition => network.duplicate_percent = strength,
            FaultKind::Delay => network.delay_max = 1 + strength,
            // With a shorter queue, heartbeats alone can keep a link full for ever.
            FaultKind::Queue => network.link_queue_max = 3 + strength,
            FaultKind::SlowDisk => self.setup.sync_ticks = strength,
            _ => {}
        }
    }
}

fn fault_stream(fault: FaultKind) -> u64 {
    SETUP_STREAM + 1 + fault as u64
}

/// A cluster size: mostly three or five, but even sizes too.
fn draw_node_count(rng: &mut SeededRng) -> u64 {
    match rng.range(0..=15) {
        0 => 1,
        1 | 2 => 2,
        3..=6 => 3,
        7 | 8 => 4,
        9..=13 => 5,
        14 => 6,
        _ => FUZZED_NODES_MAX,
    }
}

/// Draws node settings. The range of election timeouts is always wide enough for a healthy cluster to elect a leader.
pub(super) fn draw_node_settings(rng: &mut SeededRng) -> NodeSettings {
    let election_min = rng.range(8..=20);
    let election_spread = rng.range(election_min / 2 + 4..=2 * election_min);
    let heartbeat_ticks = rng.range(1..=election_min / 3);
    let noop = !one_in(4, rng);
    let backtrack = if one_in(4, rng) { Backtrack::One } else { Backtrack::Term };
    let has_small_batch = one_in(2, rng);
    let small_batch = rng.range(1..=4);
    let has_small_window = one_in(2, rng);
    let small_window = rng.range(1..=3);
    // Add new draws only at the end, so that every seed keeps its other settings.
    let prevote = one_in(3, rng);
    let checkquorum = one_in(3, rng);
    // A third of all runs take snapshots automatically.
    let drawn_entries = rng.range(1..=3 * SNAPSHOT_ENTRIES_MAX);
    let snapshot_entries =
        if drawn_entries <= SNAPSHOT_ENTRIES_MAX { Some(drawn_entries) } else { None };
    let defaults = NodeSettings::default();
    NodeSettings {
        election_ticks: Some((election_min, election_min + election_spread)),
        heartbeat_ticks,
        noop,
        batch_entries_max: if has_small_batch { small_batch } else { defaults.batch_entries_max },
        inflight_max: if has_small_window { small_window } else { defaults.inflight_max },
        backtrack,
        prevote,
        checkquorum,
        snapshot_entries,
        ..NodeSettings::default()
    }
}

/// True with a probability of 1 in `n`.
pub(super) fn one_in(n: u64, rng: &mut SeededRng) -> bool {
    rng.range(0..=n - 1) == 0
}

/// The choice that these random bits select.
fn one_of(choices: &[u64], bits: u64) -> u64 {
    let index = usize::try_from(bits % choices.len() as u64).expect("it is below a length");
    choices[index]
}

impl fmt::Display for Swarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let header = header_text(None, None, &self.setup);
        let lines: Vec<_> = header.lines().collect();
        write!(f, "{}; {} ticks", lines.join("; "), self.ticks)?;
        if let Some(flaw) = self.setup.disk_flaw {
            write!(f, "; flaw {flaw}")?;
        }
        for (fault, mean_ticks) in &self.recurring {
            write!(f, "; {fault} every {mean_ticks}")?;
        }
        Ok(())
    }
}
