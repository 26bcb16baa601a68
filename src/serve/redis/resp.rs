//! The RESP parser. A request is an array of bulk strings.
//!
//! Redis also takes commands as plain lines, but that is what a web page can make a browser send. So the only such
//! command is `PING`, and any other line ends the connection.

/// A longer request is skipped and refused. It has room for the longest key with the longest value.
pub const REQUEST_BYTES_MAX: usize = 2 << 20;
pub const WORDS_MAX: usize = 1 << 16;
/// Redis' own bounds, beyond which a request is a protocol error.
const BULK_BYTES_MAX: i64 = 512 << 20;
const COUNT_MAX: i64 = i32::MAX as i64;
const LINE_BYTES_MAX: usize = 4096;

/// The item at the start of the input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Parsed {
    /// A whole request of this many bytes: see [`words`].
    Request(usize),
    /// This many bytes must be dropped: an empty request, or part of one that is too large.
    Skipped(usize),
    /// The same, and they are the end of one that is too large.
    TooLarge(usize),
    /// The input must grow to at least this length.
    Partial(usize),
}

/// Remembers how far a partial request is checked, so that no byte is looked at twice.
#[derive(Debug, Default)]
pub struct Parser {
    at: usize,
    words_left: usize,
    /// The request is too large, and this many bytes of its current word are still to come.
    skipping: Option<usize>,
}

impl Parser {
    /// After any result but [`Parsed::Partial`], the next call must begin after those bytes, or with the same request
    /// again. An error is the text of a protocol error.
    pub fn parse(&mut self, input: &[u8]) -> Result<Parsed, String> {
        if self.words_left == 0 && self.skipping.is_none() {
            if input.first() != Some(&b'*') {
                return inline(input);
            }
            let Some((count, end)) = length(input, 0, COUNT_MAX, "multibulk")? else {
                return Ok(Parsed::Partial(input.len() + 1));
            };
            let Ok(count @ 1..) = usize::try_from(count) else { return Ok(Parsed::Skipped(end)) };
            (self.at, self.words_left, self.skipping) =
                (end, count, (count > WORDS_MAX).then_some(0));
        }
        loop {
            if let Some(left) = &mut self.skipping {
                let dropped = (*left).min(input.len() - self.at);
                (*left, self.at) = (*left - dropped, self.at + dropped);
                if *left > 0 {
                    return Ok(self.wait(input.len() + 1));
                }
            }
            if self.words_left == 0 {
                let end = std::mem::take(&mut self.at);
                return Ok(self
                    .skipping
                    .take()
                    .map_or(Parsed::Request(end), |_| Parsed::TooLarge(end)));
            }
            if let Some(mark) = input.get(self.at).filter(|mark| **mark != b'$') {
                return Err(format!("expected '$', got '{}'", mark.escape_ascii()));
            }
            let Some((length, start)) = length(input, self.at, BULK_BYTES_MAX, "bulk")? else {
                return Ok(self.wait(input.len() + 1));
            };
            let length = usize::try_from(length).map_err(|_| "invalid bulk length")?;
            let end = start + length + 2;
            if self.skipping.is_some() || end > REQUEST_BYTES_MAX {
                (self.at, self.skipping) = (start, Some(length + 2));
            } else if end > input.len() {
                return Ok(Parsed::Partial(end));
            } else if input[..end].ends_with(b"\r\n") {
                self.at = end;
            } else {
                return Err("a bulk string is longer than its length".to_owned());
            }
            self.words_left -= 1;
        }
    }

    fn wait(&mut self, needed: usize) -> Parsed {
        if self.skipping.is_some() && self.at > 0 {
            Parsed::Skipped(std::mem::take(&mut self.at))
        } else {
            Parsed::Partial(needed)
        }
    }
}

/// The words of a [`Parsed::Request`].
pub fn words(request: &[u8]) -> Vec<&[u8]> {
    if !request.starts_with(b"*") {
        return request.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).collect();
    }
    let header = |at| length(request, at, COUNT_MAX, "").ok().flatten();
    let (mut words, mut at) = (Vec::with_capacity(3), header(0).map_or(0, |(_, end)| end));
    while let Some((length, start)) = header(at) {
        at = start + usize::try_from(length).unwrap_or_default() + 2;
        words.push(&request[start..at - 2]);
    }
    words
}

/// A number as Redis reads it: no plus sign, and no leading zeros.
pub fn integer(word: &[u8]) -> Option<i64> {
    let digits = word.strip_prefix(b"-").unwrap_or(word);
    let is_plain = word == b"0" || matches!(digits.first(), Some(b'1'..=b'9'));
    str::from_utf8(word).ok().filter(|_| is_plain)?.parse().ok()
}

/// The number after the `*` or `$` at an offset, and the end of its line; `None` if the line is not whole yet.
fn length(input: &[u8], at: usize, most: i64, kind: &str) -> Result<Option<(i64, usize)>, String> {
    const LONGEST: usize = "-9223372036854775808\r\n".len();
    let rest = input.get(at + 1..).unwrap_or_default();
    let wrong = || format!("invalid {kind} length");
    let Some(end) = rest.iter().take(LONGEST).position(|byte| *byte == b'\n') else {
        return if rest.len() < LONGEST { Ok(None) } else { Err(wrong()) };
    };
    let number = rest[..end].strip_suffix(b"\r").and_then(integer).filter(|number| *number <= most);
    Ok(Some((number.ok_or_else(wrong)?, at + 1 + end + 1)))
}

fn inline(input: &[u8]) -> Result<Parsed, String> {
    let Some(end) = input.iter().take(LINE_BYTES_MAX).position(|byte| *byte == b'\n') else {
        let is_long = input.len() >= LINE_BYTES_MAX;
        return if is_long {
            Err("too big inline request".to_owned())
        } else {
            Ok(Parsed::Partial(input.len() + 1))
        };
    };
    match words(&input[..end]).first() {
        None => Ok(Parsed::Skipped(end + 1)),
        Some(name) if name.eq_ignore_ascii_case(b"ping") => Ok(Parsed::Request(end + 1)),
        Some(_) => Err("the only inline command is PING; send the others as arrays".to_owned()),
    }
}
