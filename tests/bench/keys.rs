//! Key latency benchmark: from the key's byte to the last byte of the frame that shows it. Prints one metric per line,
//! `name value unit  min= max= n=`, where the value is the 99th percentile.
//!
//! `cargo bench --bench keys` types into the built program's prompt at several intervals, both paused and at full speed.
//! Then it follows a server from message to message with `J`, and edits a log after `I`.
#![cfg_attr(windows, allow(dead_code, unused_imports))]

#[cfg(unix)]
#[path = "../support/environment.rs"]
#[allow(dead_code, reason = "tests need more of it")]
mod environment;
#[cfg(unix)]
#[path = "../support/look.rs"]
#[allow(dead_code, reason = "tests need more of it")]
mod look;
#[cfg(unix)]
#[path = "../support/pty/mod.rs"]
#[allow(dead_code, unused_imports, reason = "tests need more of it")]
mod pty;
#[cfg(unix)]
#[path = "../support/wait.rs"]
mod wait;

#[cfg(unix)]
use pty::Pty;
use std::thread;
use std::time::{Duration, Instant};

/// Keys in one measurement.
const KEYS: usize = 400;
/// The prompt is cleared after this many letters.
const LETTERS_MAX: usize = 40;
/// Milliseconds between keys, both shorter and longer than a frame of a running cluster.
const DISTANCES: [u64; 6] = [0, 5, 10, 15, 33, 50];

/// Logs with so many missing terms that the search uses up its budget.
const HARD_LOGS: &str = "4 4 4 13 13 / 4 4 4 5 14 14 / 4 4 4 5 5 5 / 3 3 3 / 6 6 6 12 12 12 / 3 3 3 / 10 / 3 3 / 4 4 4 5 5 5";

#[cfg(windows)]
fn main() {
    eprintln!("This benchmark needs a Unix terminal.");
}

#[cfg(unix)]
fn main() {
    for (name, words, start) in [("paused", &[][..], ""), ("max", &["--speed", "max"][..], " ")] {
        for distance in DISTANCES {
            let mut pty = Pty::opened(words);
            pty.press(start);
            pty.press(":");
            let waited = typed(&mut pty, Duration::from_millis(distance));
            pty.press("\x03");
            report(&format!("{name}/every-{distance}ms"), waited);
        }
    }
    for (nodes, ticks) in [(5, 200), (9, 20_000)] {
        let start = format!("cluster {nodes}; set pipeline off; elect s1; tick {ticks}");
        let mut pty = Pty::opened(&["--do", &start]);
        pty.press("2");
        let waited = followed(&mut pty);
        pty.press("\x03");
        report(&format!("follow/{nodes}-servers-after-{ticks}-ticks"), waited);
    }
    let long_logs = "cluster 9; elect s1; settle; repeat 95: submit key$i=value\nsettle";
    for (name, words) in
        [("long-logs", ["--do", long_logs]), ("slow-verdict", ["--logs", HARD_LOGS])]
    {
        let mut pty = Pty::opened(&words);
        let waited = edited(&mut pty);
        pty.press("\x03");
        report(&format!("editor/{name}"), waited);
    }
}

fn report(name: &str, mut waited: Vec<f64>) {
    waited.sort_by(f64::total_cmp);
    let (min, max, p99) = (waited[0], waited[KEYS - 1], waited[KEYS * 99 / 100]);
    println!("key-to-last-byte/granary/{name} {p99:.2} ms  min={min:.2} max={max:.2} n={KEYS}");
}

/// Milliseconds from each `J` to the end of the frame that shows the next heartbeat.
#[cfg(unix)]
fn followed(pty: &mut Pty) -> Vec<f64> {
    pty.press("J");
    pty.wait_for_frame("prevLogIndex");
    let first_tick = pty.tick();
    let interval = granary::cluster::Setup::default().node.heartbeat_ticks;
    let mut waited = Vec::new();
    for count in (1..).take(KEYS) {
        let begin = Instant::now();
        pty.press("J");
        pty.wait_for_tick(first_tick + count * interval);
        waited.push(begin.elapsed().as_secs_f64() * 1000.0);
        thread::sleep(Duration::from_millis(33).saturating_sub(begin.elapsed()));
    }
    waited
}

/// Milliseconds from each key to the end of the frame that shows it.
#[cfg(unix)]
fn typed(pty: &mut Pty, distance: Duration) -> Vec<f64> {
    let mut line = String::from(":");
    let mut waited = Vec::new();
    for letter in ('a'..='z').cycle().take(KEYS) {
        if line.len() > LETTERS_MAX {
            pty.press("\x15");
            line.truncate(1);
        }
        line.push(letter);
        let begin = Instant::now();
        pty.press(&letter.to_string());
        pty.wait_for_frame(&line);
        waited.push(begin.elapsed().as_secs_f64() * 1000.0);
        thread::sleep(distance.saturating_sub(begin.elapsed()));
    }
    waited
}

/// Milliseconds from each change of an entry's command to the end of the frame that shows it. Each restarts the verdict.
#[cfg(unix)]
fn edited(pty: &mut Pty) -> Vec<f64> {
    pty.press("I:pet=z");
    pty.wait_for_frame(":pet=z");
    let mut waited = Vec::new();
    for letter in ('a'..='z').cycle().take(KEYS) {
        let begin = Instant::now();
        pty.press(&format!("\x7f{letter}"));
        pty.wait_for_frame(&format!(":pet={letter}"));
        waited.push(begin.elapsed().as_secs_f64() * 1000.0);
        thread::sleep(Duration::from_millis(33).saturating_sub(begin.elapsed()));
    }
    waited
}
