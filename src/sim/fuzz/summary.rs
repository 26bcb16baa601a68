//! Totals over many seeds, which do not depend on how the seeds were divided among workers.

use super::marks::Marks;
use super::run::SeedOutcome;
use super::trial::Alarm;
use std::collections::BTreeMap;
use std::ops::AddAssign;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Summary {
    pub seeds: u64,
    pub ticks: u64,
    pub events: u64,
    /// How often each coverage mark was hit.
    pub marks: Marks,
    /// The number of runs that raised each alarm.
    pub alarms: BTreeMap<Alarm, u64>,
    /// The number of runs that ended at the memory limit.
    pub full: u64,
}

impl Summary {
    /// Adds the outcome of a seed.
    pub fn add(&mut self, outcome: &SeedOutcome) {
        let result = &outcome.ending;
        self.seeds += 1;
        self.ticks += result.tick.0;
        self.events += result.events;
        self.marks += result.marks;
        if result.is_full {
            self.full += 1;
        }
        for alarm in &result.alarms {
            *self.alarms.entry(*alarm).or_insert(0) += 1;
        }
    }
}

impl AddAssign for Summary {
    fn add_assign(&mut self, other: Self) {
        self.seeds += other.seeds;
        self.ticks += other.ticks;
        self.events += other.events;
        self.marks += other.marks;
        self.full += other.full;
        for (alarm, count) in other.alarms {
            *self.alarms.entry(alarm).or_insert(0) += count;
        }
    }
}
