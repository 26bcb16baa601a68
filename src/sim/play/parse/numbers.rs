//! Explains numbers in a form that a statement does not take, such as `0,5` or `1..3`.
//!
//! The parser cannot: it reads a comma as a space, and so would blame the `5`.

use crate::sim::play::names::is_number;
use crate::sim::play::parse_error::printable_word;
use crate::sim::play::settings::SETTINGS;

/// What is wrong with the number at the end of a statement, as it was typed.
pub(crate) fn number_mistake(statement: &str) -> Option<String> {
    let statement = statement.to_ascii_lowercase();
    let words: Vec<_> = statement.split_whitespace().collect();
    let name = match words[..] {
        [verb @ ("tick" | "step" | "load" | "seed" | "cluster"), .., _]
        | [
            verb @ ("clock" | "latency" | "timeout" | "delay" | "snapshot" | "rot" | "tear"),
            _,
            ..,
            _,
        ] => verb,
        ["set", setting, _] if SETTINGS.iter().any(|row| row.word == setting) => setting,
        _ => return None,
    };
    let number = words.last()?.trim_start_matches('+');
    let is_split_by =
        |separator| number.contains(separator) && number.split(separator).all(is_number);
    let takes_range = words[0] == "set" && matches!(name, "delay" | "election");
    let found = printable_word(number);
    if (is_split_by("..") || is_split_by("-")) && !takes_range {
        let advice =
            if name == "latency" { "; for all links, `set delay` takes a range" } else { "" };
        Some(format!("`{name}` takes one number, not the range `{found}`{advice}"))
    } else if name == "clock" {
        is_split_by(",")
            .then(|| format!("write `{found}` with a decimal point: `{}`", found.replace(',', ".")))
    } else if is_split_by(",") || is_split_by(".") {
        let or_range = if takes_range { ", and `..` for a range" } else { "" };
        Some(format!("`{name}` takes whole numbers (digits only){or_range}, not `{found}`"))
    } else {
        None
    }
}
