//! A box plot of downtimes in text, one line per experiment, on a logarithmic axis.

use super::trial::{Downtimes, GIVE_UP_MS, MsRange};

/// The widths of the timeout column and of the bars.
const TIMEOUT_COLUMNS: usize = 9;
const BAR_COLUMNS: usize = 55;
const AXIS_MIN_MS: u64 = 10;

/// The marks of the axis, each with its label.
const AXIS: [(u64, &str); 7] = [
    (10, "10 ms"),
    (30, "30"),
    (100, "100"),
    (300, "300"),
    (1000, "1 s"),
    (3000, "3 s"),
    (GIVE_UP_MS, "10 s"),
];

/// The characters that a bar is drawn with.
#[derive(Clone, Copy)]
pub struct Glyphs {
    left_end: char,
    right_end: char,
    range: char,
    middle_half: char,
    median: char,
    /// Marks a range that extends beyond the axis.
    beyond: char,
}

impl Glyphs {
    pub const ASCII: Self = Self {
        left_end: '|',
        right_end: '|',
        range: '-',
        middle_half: '=',
        median: '#',
        beyond: '>',
    };
    pub const UNICODE: Self = Self {
        left_end: '├',
        right_end: '┤',
        range: '─',
        middle_half: '▒',
        median: '█',
        beyond: '▸',
    };

    pub fn legend(self) -> String {
        let Self { left_end, right_end, range, middle_half, median, .. } = self;
        format!("{left_end}{range}{right_end} all  {middle_half} middle half  {median} median")
    }
}

/// The line above the bars. Each label is centred on its mark.
pub fn heading() -> String {
    let mut line = "timeout".to_owned();
    for (ms, label) in AXIS {
        let centred_start = (TIMEOUT_COLUMNS + column(Some(ms))).saturating_sub(label.len() / 2);
        let start_max = TIMEOUT_COLUMNS + BAR_COLUMNS - label.len();
        let start = centred_start.clamp(TIMEOUT_COLUMNS, start_max);
        line = format!("{line:start$}{label}");
    }
    format!("{line}{:>8}{:>7}", "median", "worst")
}

pub fn row(timeout: MsRange, downtimes: &Downtimes, glyphs: Glyphs) -> String {
    let has_any_leader = downtimes.percentile(0).is_some();
    let bar = if has_any_leader {
        bar(downtimes, glyphs)
    } else {
        format!("no leader after 10 s in all {} trials {}", downtimes.trials(), glyphs.beyond)
    };
    let percentile_text = |percent| match downtimes.percentile(percent) {
        Some(ms) => ms.to_string(),
        None => ">10 s".to_owned(),
    };
    let median = percentile_text(50);
    let worst = percentile_text(100);
    format!("{timeout:TIMEOUT_COLUMNS$}{bar:>BAR_COLUMNS$}{median:>8}{worst:>7}")
}

fn bar(downtimes: &Downtimes, glyphs: Glyphs) -> String {
    let [best, lower_quartile, median, upper_quartile, worst] =
        [0, 25, 50, 75, 100].map(|percent| column(downtimes.percentile(percent)));
    let mut cells = [' '; BAR_COLUMNS];
    cells[best..=worst].fill(glyphs.range);
    cells[best] = glyphs.left_end;
    cells[worst] = glyphs.right_end;
    cells[lower_quartile..=upper_quartile].fill(glyphs.middle_half);
    cells[median] = glyphs.median;
    if downtimes.timed_out_count > 0 {
        cells[worst] = glyphs.beyond;
    }
    cells.iter().collect()
}

/// Returns the column for a downtime. `None` (no leader was elected in time) maps to the right end.
#[expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the numbers are small and positive"
)]
fn column(ms: Option<u64>) -> usize {
    let log_distance =
        |ms: u64| (ms.clamp(AXIS_MIN_MS, GIVE_UP_MS) as f64 / AXIS_MIN_MS as f64).ln();
    let fraction = log_distance(ms.unwrap_or(GIVE_UP_MS)) / log_distance(GIVE_UP_MS);
    (fraction * (BAR_COLUMNS - 1) as f64).round() as usize
}
