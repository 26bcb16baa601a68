//! The progress of `fuzz` on standard error: a status line on a terminal, and a few plain lines otherwise.

use crate::cli::status_line::{columns, fitted, write};
use granary::fuzz::Summary;
use std::io::{self, IsTerminal};
use std::ops::Range;
use std::time::{Duration, Instant};

/// The minimum time between two redraws.
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);
/// Without a terminal, the number of lines for the whole search.
const PLAIN_LINES: u64 = 10;

pub struct FuzzProgress {
    seeds: u64,
    began: Instant,
    shown: Option<Instant>,
    is_terminal: bool,
    plain_lines: u64,
}

impl FuzzProgress {
    pub fn new(seeds: Range<u64>) -> Self {
        Self {
            seeds: seeds.end - seeds.start,
            began: Instant::now(),
            shown: None,
            is_terminal: io::stderr().is_terminal(),
            plain_lines: 0,
        }
    }

    /// Shows the progress if an update is due.
    pub fn show(&mut self, summary: &Summary, found: u64) {
        if !self.is_terminal {
            self.show_plainly(summary, found);
        } else if self.shown.is_none_or(|shown| shown.elapsed() >= REDRAW_INTERVAL) {
            self.shown = Some(Instant::now());
            write(&format!("\r{}", fitted(&self.line(summary, found), columns())));
        }
    }

    /// Erases the status line, so that other output can be printed.
    pub fn clear(&mut self) {
        if self.is_terminal && self.shown.take().is_some() {
            write(&format!("\r{}\r", fitted("", columns())));
        }
    }

    /// Prints the total time and rate.
    pub fn end(&mut self, summary: &Summary) {
        self.clear();
        let seconds = self.began.elapsed().as_secs_f64();
        let rate = rate(summary.seeds, seconds);
        write(&format!("{} seeds in {seconds:.1} s, {rate:.0} a second\n", summary.seeds));
    }

    fn show_plainly(&mut self, summary: &Summary, found: u64) {
        let due = summary.seeds * PLAIN_LINES / self.seeds.max(1);
        if due > self.plain_lines && due < PLAIN_LINES {
            self.plain_lines = due;
            write(&format!("{}\n", self.line(summary, found)));
        }
    }

    fn line(&self, summary: &Summary, found: u64) -> String {
        let rate = rate(summary.seeds, self.began.elapsed().as_secs_f64());
        let left = self.seeds - summary.seeds.min(self.seeds);
        let seconds = as_float(left) / rate.max(0.001);
        let (minutes, seconds) = ((seconds / 60.0).floor(), (seconds % 60.0).floor());
        format!(
            "{} of {} seeds, {rate:.0} a second, {minutes:.0}:{seconds:02.0} left, {found} found",
            summary.seeds, self.seeds
        )
    }
}

fn rate(seeds: u64, seconds: f64) -> f64 {
    as_float(seeds) / seconds.max(0.001)
}

#[expect(clippy::cast_precision_loss, reason = "a person reads it, and two digits would do")]
fn as_float(count: u64) -> f64 {
    count as f64
}
