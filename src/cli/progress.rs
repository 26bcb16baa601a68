//! How far a search has come, on standard error: one line that is written over on a terminal, plain lines elsewhere.

use granary::fuzz::Summary;
use rustix::termios::tcgetwinsize;
use std::io::{self, IsTerminal, Write};
use std::ops::Range;
use std::time::{Duration, Instant};

/// The line is written over at most so often.
const PAUSE: Duration = Duration::from_millis(100);
/// The line's width at most, in columns.
const COLUMNS_MAX: usize = 78;
/// Elsewhere, so many lines for the whole search.
const PLAIN_LINES: u64 = 10;

/// What is known of the way.
pub struct Progress {
    seeds: u64,
    began: Instant,
    shown: Option<Instant>,
    is_terminal: bool,
    plain_lines: u64,
}

impl Progress {
    /// At the start of a search.
    pub fn of(seeds: Range<u64>) -> Self {
        Self {
            seeds: seeds.end - seeds.start,
            began: Instant::now(),
            shown: None,
            is_terminal: io::stderr().is_terminal(),
            plain_lines: 0,
        }
    }

    /// Shows it, if it is time.
    pub fn show(&mut self, summary: &Summary, found: u64) {
        if !self.is_terminal {
            self.show_plainly(summary, found);
        } else if self.shown.is_none_or(|shown| shown.elapsed() >= PAUSE) {
            self.shown = Some(Instant::now());
            write(&format!("\r{}", fitted(&self.line(summary, found), columns())));
        }
    }

    /// Makes room for other lines.
    pub fn make_room(&mut self) {
        if self.is_terminal && self.shown.take().is_some() {
            write(&format!("\r{}\r", fitted("", columns())));
        }
    }

    /// The search is over: how fast it was.
    pub fn end(&mut self, summary: &Summary) {
        self.make_room();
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

/// A line that is wider than the terminal cannot be written over: it would go on in the next.
pub fn columns() -> usize {
    let columns = tcgetwinsize(io::stderr()).map_or(0, |size| usize::from(size.ws_col));
    // Some terminals do not say how wide they are.
    columns.checked_sub(1).map_or(COLUMNS_MAX, |columns| columns.min(COLUMNS_MAX))
}

/// Cut or filled up to so many columns.
pub fn fitted(line: &str, columns: usize) -> String {
    format!("{line:columns$.columns$}")
}

fn rate(seeds: u64, seconds: f64) -> f64 {
    as_float(seeds) / seconds.max(0.001)
}

/// For a rate that a person reads, the nearest number is near enough.
#[expect(clippy::cast_precision_loss, reason = "a person reads it, and two digits would do")]
fn as_float(count: u64) -> f64 {
    count as f64
}

pub fn write(text: &str) {
    // Progress that cannot be shown is no reason to stop.
    let mut stderr = io::stderr();
    let _ = stderr.write_all(text.as_bytes()).and_then(|()| stderr.flush());
}
