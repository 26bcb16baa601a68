//! The progress of `fuzz` on standard error: a status line on a terminal, and a few plain lines otherwise.

use crate::cli::status_line;
use crate::sim::fuzz::Summary;
use std::io::{self, IsTerminal};
use std::ops::Range;
use std::time::{Duration, Instant};

/// The minimum time between two redraws.
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);
/// Without a terminal, the number of lines for the whole search.
const PLAIN_LINES: u64 = 10;
/// Prevents a division by zero at the very start.
const DIVISOR_MIN: f64 = 0.001;

pub struct FuzzProgress {
    seed_count: u64,
    started_at: Instant,
    /// When the status line was last drawn; `None` if it is not on the screen.
    drawn_at: Option<Instant>,
    is_terminal: bool,
    lines_printed: u64,
}

impl FuzzProgress {
    pub fn new(seeds: Range<u64>) -> Self {
        Self {
            seed_count: seeds.end - seeds.start,
            started_at: Instant::now(),
            drawn_at: None,
            is_terminal: io::stderr().is_terminal(),
            lines_printed: 0,
        }
    }

    /// Shows the progress if an update is due.
    pub fn show(&mut self, summary: &Summary, finding_count: u64) {
        if !self.is_terminal {
            self.print_plain_line(summary, finding_count);
        } else if self.drawn_at.is_none_or(|drawn_at| drawn_at.elapsed() >= REDRAW_INTERVAL) {
            self.drawn_at = Some(Instant::now());
            status_line::redraw(&self.line(summary, finding_count));
        }
    }

    /// Erases the status line, so that other output can be printed.
    pub fn clear(&mut self) {
        if self.drawn_at.is_some() {
            self.drawn_at = None;
            status_line::clear();
        }
    }

    /// Prints the total time and rate.
    pub fn finish(&mut self, summary: &Summary) {
        self.clear();
        let seconds = self.started_at.elapsed().as_secs_f64();
        let rate = rate(summary.seeds, seconds);
        status_line::write(&format!(
            "{} seeds in {seconds:.1} s, {rate:.0} per second\n",
            summary.seeds
        ));
    }

    fn print_plain_line(&mut self, summary: &Summary, finding_count: u64) {
        let lines_due = summary.seeds * PLAIN_LINES / self.seed_count.max(1);
        if lines_due > self.lines_printed && lines_due < PLAIN_LINES {
            self.lines_printed = lines_due;
            status_line::write(&format!("{}\n", self.line(summary, finding_count)));
        }
    }

    fn line(&self, summary: &Summary, finding_count: u64) -> String {
        let rate = rate(summary.seeds, self.started_at.elapsed().as_secs_f64());
        let seeds_left = self.seed_count - summary.seeds.min(self.seed_count);
        let seconds_left = as_float(seeds_left) / rate.max(DIVISOR_MIN);
        let minutes = (seconds_left / 60.0).floor();
        let seconds = (seconds_left % 60.0).floor();
        format!(
            "{} of {} seeds, {rate:.0} per second, {minutes:.0}:{seconds:02.0} left, {finding_count} found",
            summary.seeds, self.seed_count
        )
    }
}

/// Seeds per second.
fn rate(seeds: u64, seconds: f64) -> f64 {
    as_float(seeds) / seconds.max(DIVISOR_MIN)
}

#[expect(clippy::cast_precision_loss, reason = "the result is only shown, with few digits")]
fn as_float(count: u64) -> f64 {
    count as f64
}
