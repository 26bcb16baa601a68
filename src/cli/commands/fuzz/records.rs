//! The JSON records of `fuzz`.

use crate::cli::json::records;
use serde_json::Value;

records! {
    "finding", "What a seed has found: an invariant, a goal, or `reached` for the condition of --until; `seed_text` is the \
        seed for programs that round numbers above 2^53, `again` the command line that finds it again, and `play` the file \
        of a short play of it, or null and `why`.",
    struct FindingLine {
        seed: u64, seed_text: String, alarm: String, tick: u64, text: String, options: String, again: String,
        play: Option<String>, why: Option<String>,
    }

    "summary", "The whole search: how many seeds found something, how many found each alarm, how often each mark was \
        seen, and how many seeds ended early because their memory was full.",
    struct SummaryLine { seeds: u64, ticks: u64, events: u64, found: u64, alarms: Value, marks: Value, full: u64 }
}
