//! Parsers for option values. Their errors say what is expected.

use clap::builder::{PossibleValuesParser, RangedU64ValueParser, TypedValueParser};
use granary::ids::NODES_MAX;
use granary::tui::layout::SIZE_MAX;
use std::ops::Range;

/// The smallest `--memory`, in bytes.
const MEMORY_MIN: u64 = 16 << 20;

/// Accepts one of the given words, and returns the value beside it. Shells complete the words, and errors list them.
pub fn one_of<T: Clone + Send + Sync + 'static>(
    rows: impl IntoIterator<Item = (&'static str, T)>,
) -> impl TypedValueParser<Value = T> {
    let rows: Vec<_> = rows.into_iter().collect();
    let words = PossibleValuesParser::new(rows.iter().map(|(word, _)| *word));
    words.try_map(move |word| {
        let row = rows.iter().find(|(known, _)| *known == word);
        row.map(|(_, value)| value.clone()).ok_or("there is no such word")
    })
}

pub fn up_to(max: u64) -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(1..=max)
}

pub fn bytes(word: &str) -> Result<u64, String> {
    let units = [(['K', 'k'], 10), (['M', 'm'], 20), (['G', 'g'], 30)];
    let bytes = units.iter().find_map(|(letters, shift)| {
        word.strip_suffix(letters)?.parse::<u64>().ok()?.checked_mul(1 << shift)
    });
    bytes
        .filter(|bytes| *bytes > 0)
        .ok_or_else(|| "expected a size such as 64K, 512M or 4G".to_owned())
}

pub fn memory(word: &str) -> Result<u64, String> {
    bytes(word).ok().filter(|bytes| *bytes >= MEMORY_MIN).ok_or_else(|| {
        format!("expected a size such as 512M or 4G, at least {}M", MEMORY_MIN >> 20)
    })
}

/// Accepts `3`, or `s3` as `members` prints it.
pub fn server(word: &str) -> Result<u64, String> {
    let number = word.strip_prefix('s').unwrap_or(word).parse().ok();
    let number = number.filter(|number| (1..=NODES_MAX).contains(number));
    number.ok_or_else(|| format!("expected the number of a server, 1 to {NODES_MAX}"))
}

pub fn size(word: &str) -> Result<(u16, u16), String> {
    let (width, height) = SIZE_MAX;
    let sides = word.split_once('x').and_then(|(columns, lines)| {
        let (columns, lines) = (columns.parse().ok()?, lines.parse().ok()?);
        let fits = (1..=width).contains(&columns) && (1..=height).contains(&lines);
        fits.then_some((columns, lines))
    });
    sides.ok_or_else(|| {
        format!("expected columns and lines, such as 120x40, at most {width}x{height}")
    })
}

pub fn seeds(word: &str) -> Result<Range<u64>, String> {
    let range = word.split_once("..").and_then(|(from, to)| {
        let (from, to): (u64, u64) = (from.parse().ok()?, to.parse().ok()?);
        (from < to).then_some(from..to)
    });
    range.ok_or_else(|| "expected a range such as 0..1000 (seed 1000 is not run)".to_owned())
}
