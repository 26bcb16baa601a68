//! Parsers for option values. Their errors say what is expected.

use crate::raft::ids::{NODES_MAX, NodeId};
use crate::sim::cluster::action::RequestTarget;
use crate::sim::play::typed_server;
use crate::tui::state::layout::SIZE_MAX;
use crate::tui::toolkit::pace::{SPEEDS, Speed};
use clap::builder::{PossibleValue, PossibleValuesParser, RangedU64ValueParser, TypedValueParser};
use clap::{Arg, Command};
use std::ffi::OsStr;
use std::ops::Range;
use std::str::FromStr;

/// The smallest `--memory`, in bytes.
const MEMORY_MIN: u64 = 16 << 20;

/// Accepts one of the given words, and returns the value beside it. Shells complete the words, and errors list them.
pub fn one_of<T: Clone + Send + Sync + 'static>(
    choices: impl IntoIterator<Item = (&'static str, T)>,
) -> impl TypedValueParser<Value = T> {
    let choices: Vec<_> = choices.into_iter().collect();
    let words = PossibleValuesParser::new(choices.iter().map(|(word, _)| *word));
    words.try_map(move |input| match choices.iter().find(|(word, _)| *word == input) {
        Some((_, value)) => Ok(value.clone()),
        None => Err("there is no such word"),
    })
}

/// Accepts a number from 1 to `max`.
pub fn up_to(max: u64) -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(1..=max)
}

/// Accepts a positive size with a unit, such as `64K`, and returns it in bytes.
pub fn bytes(text: &str) -> Result<u64, String> {
    match parse_bytes(text) {
        Some(bytes) if bytes > 0 => Ok(bytes),
        _ => Err("expected a size such as 64K, 512M or 4G".to_owned()),
    }
}

/// Like [`bytes`], but at least [`MEMORY_MIN`].
pub fn memory(text: &str) -> Result<u64, String> {
    match parse_bytes(text) {
        Some(bytes) if bytes >= MEMORY_MIN => Ok(bytes),
        _ => Err(format!("expected a size such as 512M or 4G, at least {}M", MEMORY_MIN >> 20)),
    }
}

fn parse_bytes(text: &str) -> Option<u64> {
    let units = [(['K', 'k'], 1 << 10), (['M', 'm'], 1 << 20), (['G', 'g'], 1 << 30)];
    for (suffixes, unit_bytes) in units {
        if let Some(digits) = text.strip_suffix(suffixes) {
            return digits.parse::<u64>().ok()?.checked_mul(unit_bytes);
        }
    }
    None
}

/// Accepts a speed such as `x2`, `2` or `0.5`, and returns its label. Shells complete the labels.
#[derive(Clone)]
pub struct SpeedParser;

impl TypedValueParser for SpeedParser {
    type Value = &'static str;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<Self::Value, clap::Error> {
        Speed::parse.parse_ref(command, arg, value).map(|speed| speed.label)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(SPEEDS.iter().map(|speed| speed.label.into())))
    }
}

/// Accepts a server's number, spelled as at the prompts: `3`, `s3` or `node 3`.
pub fn server(text: &str) -> Result<u64, String> {
    match typed_server::parse(text) {
        Some(RequestTarget::Node(NodeId(number @ 1..=NODES_MAX))) => Ok(number),
        _ => Err(format!("expected the number of a server, 1 to {NODES_MAX}")),
    }
}

/// Accepts a width and a height, such as `120x40`.
pub fn size(text: &str) -> Result<(u16, u16), String> {
    let (width_max, height_max) = SIZE_MAX;
    if let Some((width, height)) = parse_pair(&text.to_ascii_lowercase(), "x")
        && (1..=width_max).contains(&width)
        && (1..=height_max).contains(&height)
    {
        return Ok((width, height));
    }
    Err(format!("expected columns and lines, such as 120x40, at most {width_max}x{height_max}"))
}

/// Accepts a range that is not empty, such as `0..1000`.
pub fn seeds(text: &str) -> Result<Range<u64>, String> {
    match parse_pair(text, "..") {
        Some((start, end)) if start < end => Ok(start..end),
        _ => Err("expected a range such as 0..1000 (seed 1000 is not run)".to_owned()),
    }
}

fn parse_pair<T: FromStr>(text: &str, separator: &str) -> Option<(T, T)> {
    let (first, second) = text.split_once(separator)?;
    Some((first.parse().ok()?, second.parse().ok()?))
}
