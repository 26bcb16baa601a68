//! Suggests quotes when a `submit` fails to parse because its key or value needs them.

use crate::raft::text::visible;
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::{ParseError, ParseErrorKind};
use crate::sim::play::print::value_text;

/// A `KEY=VALUE` that is longer than this gets no suggestion.
const WRITE_BYTES_MAX: usize = 200;

/// If `error` is in a `submit` that lacks quotes, adds the quoted form as its hint.
pub(super) fn suggest_quotes(text: &str, mut error: ParseError) -> ParseError {
    if let ParseErrorKind::Unexpected { hint: hint @ None, .. } = &mut error.fault
        && let Some((line, _)) =
            text.lines().zip(1..).find(|(_, number)| *number == error.place.line)
        && let Some(((offset, _), _)) =
            line.char_indices().zip(1..).find(|(_, column)| *column == error.place.column)
    {
        let start = line[..offset].rfind(';').map_or(0, |semicolon| semicolon + 1);
        let statement = line[start..].split(';').next().unwrap_or_default();
        *hint = quoted_write(statement.split(" #").next().unwrap_or_default());
    }
    error
}

/// Returns `city="New York"` for `submit city=New York`. Returns `None` if the statement is not a single write, or
/// needs no quotes.
fn quoted_write(statement: &str) -> Option<String> {
    let mut write = statement.trim().strip_prefix("submit ")?.trim_start();
    if let Some((server, rest)) = write.split_once(' ')
        && (server == "leader" || node_word(server).is_some())
    {
        write = rest;
    }
    for suffix in [" as ", " from "] {
        write = write.rsplit_once(suffix).map_or(write, |(before, _)| before);
    }
    let (key, value) = match write.strip_prefix("set ") {
        Some(arguments) => arguments.split_once(['=', ' '])?,
        None => write.split_once('=')?,
    };
    let key = key.trim();
    let value = value.trim_start_matches("= ").trim();
    let has_more_writes = value.split(' ').skip(1).any(|word| word.contains('='));
    if key.is_empty() || has_more_writes || write.contains('"') || write.len() > WRITE_BYTES_MAX {
        return None;
    }
    let value = value.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\'')).unwrap_or(value);
    if let Some(counter) = key.strip_suffix(['+', '-']).filter(|_| value.parse::<i64>().is_ok()) {
        let sign = &key[counter.len()..];
        let increment = format!(
            "{}{sign}={}",
            value_text(counter.trim_end().as_bytes()),
            value_text(value.as_bytes())
        );
        return increment.contains('"').then(|| visible(&increment).into_owned());
    }
    let quoted = format!("{}={}", value_text(key.as_bytes()), value_text(value.as_bytes()));
    quoted.contains('"').then(|| visible(&quoted).into_owned())
}
