//! Simulates a faulty network between the nodes. Times are milliseconds since the start of the run.
//!
//! The nodes' timeouts are unknown, so delays and partitions last from milliseconds to seconds. The run is divided into
//! phases of random length. Each phase has its own limit on delays, and may cut off or kill nodes.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use std::collections::BTreeMap;

/// Once a node has this many bytes in flight, its output is not read until some are delivered.
const IN_FLIGHT_BYTES_MAX: usize = 1 << 20;
const LATE_MESSAGES_PER_TEN: i32 = 3;
/// The longest delay of a message that is not late.
const USUAL_DELAY_MAX: u64 = 2;
/// The longest delay of a late message. Each phase draws one of these.
const LATE_DELAY_MAX_CHOICES: [u64; 4] = [0, 40, 500, 1500];
/// The minimum and maximum length of a short phase, and of a long one.
const PHASE_LENGTHS: [(u64, u64); 2] = [(300, 1500), (1500, 6000)];

pub struct DelayedMessage {
    pub from: usize,
    pub to: usize,
    /// The message as its receiver gets it, and its body.
    pub line: String,
    pub body: Value,
}

pub struct FaultyNetwork {
    /// The generator for message delays and requests. The number of draws depends on the nodes' timing.
    pub rng: Xoshiro256PlusPlus,
    /// A separate generator for the phases, so that a seed always gives the same sequence of cuts and kills.
    schedule_rng: Xoshiro256PlusPlus,
    /// Ordered by when they are due, and then by when they were sent.
    in_flight: BTreeMap<(u64, u64), DelayedMessage>,
    sent_count: u64,
    /// For each node, how many of the bytes in flight it has sent.
    bytes_from: Vec<usize>,
    /// For each node, whether it is on the minority side of the cut.
    is_cut_off: Vec<bool>,
    /// The longest delay of a late message in this phase.
    late_delay_max: u64,
    next_phase_at: u64,
}

impl FaultyNetwork {
    pub fn new(node_count: usize, seed: u64) -> Self {
        Self {
            rng: Xoshiro256PlusPlus::seed_from_u64(!seed),
            schedule_rng: Xoshiro256PlusPlus::seed_from_u64(seed),
            in_flight: BTreeMap::new(),
            sent_count: 0,
            bytes_from: vec![0; node_count],
            is_cut_off: vec![false; node_count],
            late_delay_max: 0,
            next_phase_at: 0,
        }
    }

    pub fn send(&mut self, message: DelayedMessage, now: u64) {
        let is_late = self.rng.random_range(0..10) < LATE_MESSAGES_PER_TEN;
        let delay_max = if is_late { self.late_delay_max } else { USUAL_DELAY_MAX };
        let delay = self.rng.random_range(0..=delay_max);
        self.sent_count += 1;
        self.bytes_from[message.from] += message.line.len();
        self.in_flight.insert((now + delay, self.sent_count), message);
    }

    pub fn can_send_from(&self, node: usize) -> bool {
        self.bytes_from[node] < IN_FLIGHT_BYTES_MAX
    }

    pub fn next_due(&self) -> Option<u64> {
        self.in_flight.first_key_value().map(|(&(due, _), _)| due)
    }

    /// Removes and returns the next message that is due. Messages that cross the cut are dropped.
    pub fn pop_due(&mut self, now: u64) -> Option<DelayedMessage> {
        while self.next_due()? <= now {
            let (_, message) = self.in_flight.pop_first()?;
            self.bytes_from[message.from] -= message.line.len();
            if self.is_cut_off[message.from] == self.is_cut_off[message.to] {
                return Some(message);
            }
        }
        None
    }

    /// Drops all messages from and to a crashed node. A restarted node reuses message ids, so it would mistake old
    /// replies for new ones.
    pub fn disconnect(&mut self, node: usize) {
        self.in_flight.retain(|_, message| {
            let stays = message.from != node && message.to != node;
            if !stays {
                self.bytes_from[message.from] -= message.line.len();
            }
            stays
        });
    }

    /// Begins the next phase if that is due. Returns the node to kill, if the phase begins with a kill.
    pub fn advance_phase(&mut self, now: u64, leader: usize, may_kill: bool) -> Option<usize> {
        if now < self.next_phase_at {
            return None;
        }
        let (length_min, length_max) =
            PHASE_LENGTHS[self.schedule_rng.random_range(0..PHASE_LENGTHS.len())];
        self.next_phase_at = now + self.schedule_rng.random_range(length_min..=length_max);
        self.late_delay_max =
            LATE_DELAY_MAX_CHOICES[self.schedule_rng.random_range(0..LATE_DELAY_MAX_CHOICES.len())];
        let was_cut = self.is_cut_off.contains(&true);
        self.is_cut_off.fill(false);
        let node_count = self.is_cut_off.len();
        let victim = if self.schedule_rng.random() {
            leader
        } else {
            self.schedule_rng.random_range(0..node_count)
        };
        // Half of the phases begin with a kill, if kills are allowed. Up to half have a cut, but never two in a row.
        match self.schedule_rng.random_range(0..4) {
            0 | 1 if may_kill => return Some(victim),
            1 | 2 if !was_cut => {
                // Cut off the victim and some other nodes, at most a minority.
                self.is_cut_off[victim] = true;
                for _ in 1..(node_count - 1) / 2 {
                    self.is_cut_off[self.schedule_rng.random_range(0..node_count)] = true;
                }
            }
            _ => {}
        }
        None
    }

    /// The current fault, for the progress line: `n1 cut off`, `delays to 500 ms` or `calm`.
    pub fn describe(&self, names: &[String]) -> String {
        let cut_off: Vec<_> = (0..names.len())
            .filter(|node| self.is_cut_off[*node])
            .map(|node| names[node].as_str())
            .collect();
        if !cut_off.is_empty() {
            format!("{} cut off", cut_off.join(" "))
        } else if self.late_delay_max > 0 {
            format!("delays to {} ms", self.late_delay_max)
        } else {
            "calm".to_owned()
        }
    }
}
