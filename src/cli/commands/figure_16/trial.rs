//! The experiment of §9.3 of the Raft paper on the simulated cluster: how long there is no leader after a crash.
//!
//! A tick stands for a millisecond.

use crate::raft::ids::NodeId;
use crate::sim::cluster::action::{NodeAction, NodeSelector};
use crate::sim::cluster::{Action, Cluster, EventBuffer};
use crate::sim::play::{Instruction, Play, parse_play};
use anyhow::{Result, anyhow};
use std::fmt;

/// A trial that has no leader after this many milliseconds is given up.
pub const GIVE_UP_MS: u64 = 10_000;

/// A range of milliseconds, with both ends included.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MsRange {
    pub min: u64,
    pub max: u64,
}

impl MsRange {
    pub const fn new(min: u64, max: u64) -> Self {
        Self { min, max }
    }
}

impl fmt::Display for MsRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&format!("{}-{}", self.min, self.max))
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Experiment {
    pub timeout: MsRange,
    /// How long one message takes.
    pub delay: MsRange,
}

impl Experiment {
    /// The number of trials, as in the paper.
    fn trials(self) -> u64 {
        let is_timeout_fixed = self.timeout.min == self.timeout.max;
        if is_timeout_fixed { 100 } else { 1000 }
    }

    fn heartbeat_ms(self) -> u64 {
        self.timeout.min / 2
    }

    /// Runs all trials, with the seeds from 1 on.
    pub fn run(self) -> Result<Downtimes> {
        let play = self.play()?;
        let mut downtimes = Downtimes { sorted: Vec::new(), timed_out_count: 0 };
        for seed in 1..=self.trials() {
            match self.downtime(&play, seed)? {
                Some(ms) => downtimes.sorted.push(ms),
                None => downtimes.timed_out_count += 1,
            }
        }
        downtimes.sorted.sort_unstable();
        Ok(downtimes)
    }

    /// Returns a play that sets up the state before the crash: s1 leads, and has just sent a heartbeat. Of the
    /// followers, only s2 and s3 can win an election. Replies to s1's appends are dropped, so the logs stay different.
    fn play(self) -> Result<Play> {
        let Self { timeout, delay } = self;
        let text = format!(
            "cluster 5
            set election {}..{}
            set heartbeat {}
            set delay {}..{}
            set noop off
            preset s1 term=1 log=[1x5]
            preset s2 term=1 log=[1x4]
            preset s3 term=1 log=[1x3]
            preset s4 term=1 log=[1x2]
            preset s5 term=1 log=[1x1]
            lose *->s1 append-reply
            elect s1
            flush
            heartbeat s1",
            timeout.min,
            timeout.max,
            self.heartbeat_ms(),
            delay.min,
            delay.max,
        );
        parse_play(&text).map_err(|error| anyhow!("the experiment's play:{error}"))
    }

    /// The milliseconds from the leader's crash to the next leader; `None` if the trial is given up.
    fn downtime(self, play: &Play, seed: u64) -> Result<Option<u64>> {
        let mut setup = play.setup.clone();
        setup.seed = seed;
        let mut cluster = Cluster::new(setup);
        let mut events = EventBuffer::default();
        for statement in &play.statements {
            if let Instruction::Act { action, .. } = &statement.what {
                cluster.act(action, &mut events)?;
            }
        }
        // The crashes are spread evenly over the heartbeat interval.
        for _ in 0..seed % self.heartbeat_ms() {
            cluster.act(&Action::Tick(1), &mut events)?;
        }
        let crash = Action::Node(NodeSelector::These(vec![NodeId(1)]), NodeAction::Crash);
        cluster.act(&crash, &mut events)?;
        for ms in 1..=GIVE_UP_MS {
            events.clear();
            cluster.act(&Action::Tick(1), &mut events)?;
            if cluster.view().leader().is_some() {
                return Ok(Some(ms));
            }
        }
        Ok(None)
    }
}

/// The results of an experiment, in milliseconds. Wherever `None` is returned, it means more than [`GIVE_UP_MS`].
pub struct Downtimes {
    sorted: Vec<u64>,
    /// The number of trials without a leader after [`GIVE_UP_MS`].
    pub timed_out_count: usize,
}

impl Downtimes {
    pub fn trials(&self) -> usize {
        self.sorted.len() + self.timed_out_count
    }

    /// The downtime that this percentage of the trials does not exceed: 0 is the best, and 100 the worst.
    pub fn percentile(&self, percent: usize) -> Option<u64> {
        let rank = (self.trials() * percent).div_ceil(100).max(1);
        self.sorted.get(rank - 1).copied()
    }

    /// The mean, rounded to the nearest millisecond.
    pub fn mean(&self) -> Option<u64> {
        if self.timed_out_count > 0 {
            return None;
        }
        let count = self.sorted.len() as u64;
        Some((self.sorted.iter().sum::<u64>() + count / 2) / count)
    }
}
