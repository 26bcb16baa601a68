//! Benchmark of the answers about given logs: the time for all of them, and the longest slice in which a window could not
//! read a key. Prints one metric per line, `name value unit  min= max= n=`.
//!
//! `cargo bench --profile release --bench logs` takes the median of seven runs.

mod figures;

use figures::{cpu_seconds, report};
use granary::exam::{Analysis, Logs};
use std::hint::black_box;

const RUNS: usize = 7;
const FIGURE_7: &str = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";
/// The slowest kind among random logs: they cannot occur, and the search uses its whole budget on later terms.
const HARD: &str = "4 4 4 13 13 / 4 4 4 5 14 14 / 4 4 4 5 5 5 / 3 3 3 / 6 6 6 12 12 12 / 3 3 3 / 10 / 3 3 / 4 4 4 5 5 5";

fn main() {
    let log_of =
        |length: u64| (1..=length).map(|term| term.to_string()).collect::<Vec<_>>().join(" ");
    let largest = (91..=99).map(log_of).collect::<Vec<_>>().join(" / ");
    for (name, text) in [("figure-7", FIGURE_7), ("largest", &largest), ("whole-budget", HARD)] {
        let (totals, longest): (Vec<_>, Vec<_>) = (0..RUNS).map(|_| measure(text)).unzip();
        report(&format!("logs/{name}/answers"), "ms", 2, &totals);
        report(&format!("logs/{name}/longest-slice"), "ms", 2, &longest);
    }
}

/// The milliseconds from the text to the rows and the first play, and those of the longest call on the way.
fn measure(text: &str) -> (f64, f64) {
    let mut times = vec![cpu_seconds()];
    let mut analysis = Analysis::new(Logs::parse(text).expect("these are logs"));
    times.push(cpu_seconds());
    while analysis.advance(Analysis::SLICE).is_none() {
        times.push(cpu_seconds());
    }
    let answers = analysis.finish();
    times.push(cpu_seconds());
    black_box(answers.rows());
    times.push(cpu_seconds());
    let _ = black_box(answers.origin_play());
    times.push(cpu_seconds());
    let milliseconds: Vec<_> = times.windows(2).map(|pair| (pair[1] - pair[0]) * 1000.0).collect();
    (milliseconds.iter().sum(), milliseconds.into_iter().fold(0.0, f64::max))
}
