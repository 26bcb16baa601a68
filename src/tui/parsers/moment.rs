//! Moments to go to: a tick, a number of ticks from now, or a name.

use crate::raft::ids::Tick;

pub(crate) enum Destination {
    Tick(Tick),
    /// A mark, `start` or `end`.
    Named(String),
}

/// Parses `12`, `tick 12`, `+2`, `-2 ticks` or a name. A number without a sign gets `default_sign`, if there is one.
pub(crate) fn parse(text: &str, now: Tick, default_sign: Option<char>) -> Destination {
    let text = text.trim();
    let lower_case = text.to_ascii_lowercase();
    let (sign, number) = if let Some(number) = lower_case.strip_prefix("tick ") {
        (None, number)
    } else if let Some(number) = lower_case.strip_prefix(['+', '-']) {
        (text.chars().next(), number)
    } else {
        (default_sign, lower_case.as_str())
    };
    let number = number.trim_end_matches(" ticks").trim_end_matches(" tick").trim();
    match (sign, number.parse()) {
        (Some('-'), Ok(ticks)) => Destination::Tick(Tick(now.0.saturating_sub(ticks))),
        (Some(_), Ok(ticks)) => Destination::Tick(Tick(now.0.saturating_add(ticks))),
        (None, Ok(tick)) => Destination::Tick(Tick(tick)),
        (_, Err(_)) => Destination::Named(text.to_owned()),
    }
}
