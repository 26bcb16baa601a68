//! Catches quadratic behaviour in code whose work cannot be counted from outside.
//!
//! A cost is always the ratio of two CPU times on the same thread, so the speed of the machine cancels out.

use crate::bench::figures::cpu_seconds;
use std::collections::BTreeSet;
use std::hint::black_box;

/// Noise can spoil one measurement, but a regression spoils all of them.
const ATTEMPTS: usize = 5;

/// One unit of cost: fixed work that does not use the program. It takes roughly a millisecond.
pub fn reference_work() {
    let mut texts = BTreeSet::new();
    for number in 0..black_box(4000_u64) {
        texts.insert((number * 7919 % 10_007).to_string());
    }
    black_box(texts);
}

/// Runs `work`, and returns the CPU seconds that it took.
pub fn seconds_of(work: impl FnOnce()) -> f64 {
    let start = cpu_seconds();
    work();
    cpu_seconds() - start
}

/// Converts CPU seconds to units of [`reference_work`]. That work runs for about as long, so it meets the same load.
pub fn in_reference_units(seconds: f64) -> f64 {
    let mut units = 0.0;
    for count in (0..12).map(|exponent| 1_u32 << exponent) {
        let reference = seconds_of(|| (0..count).for_each(|_| reference_work()));
        units = seconds / reference * f64::from(count);
        if reference * 4.0 > seconds {
            break;
        }
    }
    units
}

/// Asserts that `measure` returns a ratio below `limit` in one of a few attempts.
#[track_caller]
pub fn assert_cost_below(name: &str, limit: f64, mut measure: impl FnMut() -> f64) {
    let mut costs = Vec::new();
    let is_below =
        (0..ATTEMPTS).map(|_| measure()).inspect(|cost| costs.push(*cost)).any(|cost| cost < limit);
    assert!(is_below, "{name} costs {costs:.0?}, but the limit is {limit}");
}
