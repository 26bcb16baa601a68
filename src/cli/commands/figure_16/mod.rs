//! `granary-tui figure-16`: repeats the measurement in Figure 16 of the Raft paper, and prints it beside the paper's numbers.
//!
//! The settings come from the paper. None was tuned to match its results.

mod plot;
mod trial;

use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use crate::cli::wrap::paragraph;
use anyhow::{Context, Result};
use plot::Glyphs;
use trial::{Downtimes, Experiment, MsRange};

/// A round trip takes 15 ms on average, which is the paper's broadcast time.
const DELAY: MsRange = MsRange::new(7, 8);
/// The same average, but with much more spread.
const UNEVEN_DELAY: MsRange = MsRange::new(1, 14);

/// The election timeouts of the figure's two graphs: more and more randomness, then shorter and shorter timeouts.
const TIMEOUTS: [MsRange; 10] = [
    MsRange::new(150, 150),
    MsRange::new(150, 151),
    MsRange::new(150, 155),
    MsRange::new(150, 175),
    MsRange::new(150, 200),
    MsRange::new(150, 300),
    MsRange::new(100, 200),
    MsRange::new(50, 100),
    MsRange::new(25, 50),
    MsRange::new(12, 24),
];

/// A number that §9.3 of the paper states.
struct PaperResult {
    timeout: MsRange,
    statistic: &'static str,
    measure: fn(&Downtimes) -> Option<u64>,
    /// `None` is more than 10 s.
    ms: Option<u64>,
}

/// The one result that is also measured with [`UNEVEN_DELAY`].
const PAPER_MEDIAN: PaperResult = PaperResult {
    timeout: MsRange::new(150, 155),
    statistic: "median",
    measure: |downtimes| downtimes.percentile(50),
    ms: Some(287),
};

const PAPER_RESULTS: [PaperResult; 5] = [
    PaperResult {
        timeout: MsRange::new(150, 150),
        statistic: "median",
        measure: |downtimes| downtimes.percentile(50),
        ms: None,
    },
    PAPER_MEDIAN,
    PaperResult {
        timeout: MsRange::new(150, 200),
        statistic: "worst",
        measure: |downtimes| downtimes.percentile(100),
        ms: Some(513),
    },
    PaperResult {
        timeout: MsRange::new(12, 24),
        statistic: "mean",
        measure: Downtimes::mean,
        ms: Some(35),
    },
    PaperResult {
        timeout: MsRange::new(12, 24),
        statistic: "worst",
        measure: |downtimes| downtimes.percentile(100),
        ms: Some(152),
    },
];

/// Prints the report, which is short enough for a terminal of 24 rows.
pub fn run(is_ascii: bool) -> Result<u8> {
    let glyphs = if is_ascii { Glyphs::ASCII } else { Glyphs::UNICODE };
    let mut out = Output::open();
    out.line("Figure 16: time without a leader after a crash, in ms. Five simulated servers,");
    out.line(&format!("15 ms per round trip, 1000 trials each.  {}", glyphs.legend()));
    out.line(&plot::heading());
    let mut results = Vec::new();
    for timeout in TIMEOUTS {
        let downtimes = Experiment { timeout, delay: DELAY }.run()?;
        out.line(&plot::row(timeout, &downtimes, glyphs));
        results.push((timeout, downtimes));
    }
    out.line("");
    out.line(&format!("{:17}{:>10}{:>10}", "Compared with the paper", "paper", "Granary"));
    for paper_result in &PAPER_RESULTS {
        let result = results.iter().find(|(timeout, _)| *timeout == paper_result.timeout);
        let (_, downtimes) = result.context("a timeout of the paper was not measured")?;
        out.line(&comparison(paper_result, (paper_result.measure)(downtimes)));
    }
    let uneven_downtimes =
        Experiment { timeout: PAPER_MEDIAN.timeout, delay: UNEVEN_DELAY }.run()?;
    paragraph("", &closing_remark((PAPER_MEDIAN.measure)(&uneven_downtimes)), &mut out);
    out.flush();
    Ok(SUCCESS)
}

/// A line of the table: the paper's number, ours, and the difference in words.
fn comparison(paper_result: &PaperResult, measured: Option<u64>) -> String {
    let difference = match (paper_result.ms, measured) {
        (None, None) => "the same".to_owned(),
        (None, Some(_)) => "shorter".to_owned(),
        (Some(_), None) => "longer".to_owned(),
        (Some(paper_ms), Some(measured_ms)) => {
            // The ratio, rounded to the nearest tenth.
            let tenths = (measured_ms * 10 + paper_ms / 2) / paper_ms;
            format!("{}.{} times as long", tenths / 10, tenths % 10)
        }
    };
    let PaperResult { timeout, statistic, ms, .. } = paper_result;
    format!(
        "{timeout:9}{statistic:8}{:>10}{:>10}   {difference}",
        duration_text(*ms),
        duration_text(measured)
    )
}

fn closing_remark(uneven_median: Option<u64>) -> String {
    format!(
        "Both show that elections need randomness. But the numbers differ, and nothing was tuned. The paper does not say \
        how much its delays varied. Here a message takes {} or {} ms; with {} to {} ms, the median for {} is {}.",
        DELAY.min,
        DELAY.max,
        UNEVEN_DELAY.min,
        UNEVEN_DELAY.max,
        PAPER_MEDIAN.timeout,
        duration_text(uneven_median)
    )
}

fn duration_text(ms: Option<u64>) -> String {
    match ms {
        Some(ms) => format!("{ms} ms"),
        None => "over 10 s".to_owned(),
    }
}
