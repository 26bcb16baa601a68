//! Memory benchmark of a long session: a client writes a new key in every tick, with full history. Prints the system's
//! figure beside the program's own count, and the latency of the keys that move in time.
//!
//! `cargo bench --bench memory` runs to 10^7 writes, or to the memory limit. `cargo bench --bench memory -- 8192` sets
//! that limit in MiB.

#[path = "figures.rs"]
mod figures;

use figures::{cpu_seconds, report};
use granary::cluster::Setup;
use granary::session::Simulation;

/// Ticks per batch.
const BATCH: u64 = 100;
const SLICE_STEPS: usize = 100;

fn main() {
    let mut simulation = Simulation::new(Setup::default());
    let asked = std::env::args().find_map(|word| word.parse::<u64>().ok());
    if let Some(mebibytes) = asked {
        simulation.set_bytes_max(mebibytes << 20);
    }
    for line in ["elect s1; settle", "load 1"] {
        simulation.queue_line(line).expect("the line is right");
        simulation.run_until_idle();
    }
    let begin = simulation.view().now().0;
    for writes in [100_000, 1_000_000, 10_000_000] {
        let is_full = run_to(&mut simulation, begin + writes);
        let name = if is_full { "full".to_owned() } else { format!("w{writes}") };
        tell(&simulation, &name, simulation.view().now().0 - begin);
        keys(&mut simulation, &name);
        if is_full {
            return;
        }
    }
}

/// Runs the clock up to tick `end`. Returns whether memory filled up first.
fn run_to(simulation: &mut Simulation, end: u64) -> bool {
    while simulation.view().now().0 < end {
        simulation
            .queue_auto_ticks(BATCH.min(end - simulation.view().now().0))
            .expect("time passes");
        while simulation.is_busy() {
            simulation.work(SLICE_STEPS);
            if simulation.stop_if_full().is_some() {
                return true;
            }
        }
    }
    false
}

fn tell(simulation: &Simulation, name: &str, writes: u64) {
    report(&format!("memory-writes/granary/n5/{name}"), "writes", 0, &[count(writes)]);
    report(&format!("memory-peak/granary/n5/{name}"), "MiB", 0, &[peak_mebibytes()]);
    let counted = count(simulation.history().bytes()) / f64::from(1 << 20);
    report(&format!("memory-counted/granary/n5/{name}"), "MiB", 0, &[counted]);
    let copies = simulation.history().keyframes().count() as u64;
    report(&format!("memory-keyframes/granary/n5/{name}"), "keyframes", 0, &[count(copies)]);
}

/// A key's name and its effect.
type Key = (&'static str, fn(&mut Simulation));

/// Measures the latency of the keys that move in time, at the end of the run.
fn keys(simulation: &mut Simulation, name: &str) {
    let end = simulation.history().here();
    let keys: [Key; 4] = [
        ("tick-back", |simulation| assert!(simulation.tick_back().expect("it was there"))),
        ("step-back", |simulation| assert!(simulation.step_back().expect("it was there"))),
        ("undo", |simulation| assert!(simulation.undo().expect("it was there"))),
        ("same-kv", |simulation| {
            simulation.queue_line("until same kv max 20").expect("the line is right");
            simulation.work(SLICE_STEPS);
            simulation.stop();
        }),
    ];
    for (key, press) in keys {
        let begun = cpu_seconds();
        press(simulation);
        let millis = (cpu_seconds() - begun) * 1e3;
        report(&format!("key-{key}/granary/n5/{name}"), "ms", 1, &[millis]);
        simulation.go_to(end).expect("it was there");
    }
}

/// Peak resident memory in MiB, or 0 if the system does not report it.
fn peak_mebibytes() -> f64 {
    let text = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kib = line.and_then(|line| line.split_whitespace().next()?.parse::<f64>().ok());
    kib.unwrap_or(0.0) / 1024.0
}

#[expect(clippy::cast_precision_loss, reason = "counts here are far below 2^53")]
fn count(number: u64) -> f64 {
    number as f64
}
