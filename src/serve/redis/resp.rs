//! The RESP parser. A request is an array of bulk strings.
//!
//! Redis also accepts inline commands, as plain lines of text. A malicious web page can make a browser send those, so
//! only `PING` is accepted inline, and any other line ends the connection.

/// Longer requests are skipped and refused. The limit allows for the longest key with the longest value.
pub const REQUEST_BYTES_MAX: usize = 2 << 20;
pub const ARGS_MAX: usize = 1 << 16;
/// Redis' own bounds, beyond which a request is a protocol error.
const BULK_BYTES_MAX: i64 = 512 << 20;
const COUNT_MAX: i64 = i32::MAX as i64;
/// The limits on a request before the password. Redis has the same, but counts the bytes of each argument.
const UNAUTHENTICATED_BYTES_MAX: usize = 16 << 10;
const UNAUTHENTICATED_ARGS_MAX: usize = 10;
const LINE_BYTES_MAX: usize = 4096;
const CRLF: &[u8] = b"\r\n";

/// The item at the start of the input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Parsed {
    /// A whole request of this many bytes: see [`arguments`].
    Request(usize),
    /// This many bytes must be dropped: an empty request, or part of one that is too large.
    Skipped(usize),
    /// This many bytes must be dropped, and they are the end of a request that is too large.
    TooLarge(usize),
    /// The input must grow to at least this length.
    Partial(usize),
}

/// Remembers how far a partial request is checked, so that no byte is looked at twice.
#[derive(Debug, Default)]
pub struct Parser {
    /// The input is checked up to here.
    offset: usize,
    args_left: usize,
    /// Set while an oversized request is being skipped: the number of bytes left in its current argument.
    skipping: Option<usize>,
}

impl Parser {
    /// Parses the start of `input`, or returns the text of a protocol error.
    ///
    /// Unless the result is [`Parsed::Partial`], the caller must drop the reported bytes before the next call. It may
    /// instead keep a complete request, to parse it again later.
    pub fn parse(&mut self, input: &[u8], is_authenticated: bool) -> Result<Parsed, String> {
        if self.args_left == 0 && self.skipping.is_none() {
            if input.first() != Some(&b'*') {
                return parse_inline(input);
            }
            let Some((count, end)) = parse_length(input, 0, COUNT_MAX, "multibulk")? else {
                return Ok(Parsed::Partial(input.len() + 1));
            };
            let count = usize::try_from(count).unwrap_or(0);
            if count == 0 {
                return Ok(Parsed::Skipped(end));
            }
            if !is_authenticated && count > UNAUTHENTICATED_ARGS_MAX {
                return Err("unauthenticated multibulk length: send AUTH first".to_owned());
            }
            self.offset = end;
            self.args_left = count;
            if count > ARGS_MAX {
                self.skipping = Some(0);
            }
        }
        loop {
            if let Some(remaining) = &mut self.skipping {
                let dropped = (*remaining).min(input.len() - self.offset);
                *remaining -= dropped;
                self.offset += dropped;
                if *remaining > 0 {
                    return Ok(self.on_end_of_input(input.len() + 1));
                }
            }
            if self.args_left == 0 {
                let end = std::mem::take(&mut self.offset);
                return Ok(match self.skipping.take() {
                    Some(_) => Parsed::TooLarge(end),
                    None => Parsed::Request(end),
                });
            }
            if let Some(type_byte) = input.get(self.offset)
                && *type_byte != b'$'
            {
                return Err(format!("expected '$', got '{}'", type_byte.escape_ascii()));
            }
            let Some((length, start)) = parse_length(input, self.offset, BULK_BYTES_MAX, "bulk")?
            else {
                return Ok(self.on_end_of_input(input.len() + 1));
            };
            let length = usize::try_from(length).map_err(|_| "invalid bulk length")?;
            let end = start + length + CRLF.len();
            if !is_authenticated && end > UNAUTHENTICATED_BYTES_MAX {
                return Err("unauthenticated bulk length: send AUTH first".to_owned());
            }
            if self.skipping.is_some() || end > REQUEST_BYTES_MAX {
                self.offset = start;
                self.skipping = Some(length + CRLF.len());
            } else if end > input.len() {
                return Ok(Parsed::Partial(end));
            } else if input[..end].ends_with(CRLF) {
                self.offset = end;
            } else {
                return Err("a bulk string is longer than its length".to_owned());
            }
            self.args_left -= 1;
        }
    }

    /// Handles input that ends within a request. If the request is oversized, its bytes so far are dropped at once.
    fn on_end_of_input(&mut self, needed: usize) -> Parsed {
        if self.skipping.is_some() && self.offset > 0 {
            Parsed::Skipped(std::mem::take(&mut self.offset))
        } else {
            Parsed::Partial(needed)
        }
    }
}

/// The arguments of a [`Parsed::Request`], beginning with the command's name.
pub fn arguments(request: &[u8]) -> Vec<&[u8]> {
    if !request.starts_with(b"*") {
        return request.split(u8::is_ascii_whitespace).filter(|arg| !arg.is_empty()).collect();
    }
    let header_at = |offset| parse_length(request, offset, COUNT_MAX, "").ok().flatten();
    // Most requests are a `GET` or a `SET`.
    let mut args = Vec::with_capacity(3);
    let mut offset = header_at(0).map_or(0, |(_, end)| end);
    while let Some((length, start)) = header_at(offset) {
        let end = start + usize::try_from(length).unwrap_or_default();
        args.push(&request[start..end]);
        offset = end + CRLF.len();
    }
    args
}

/// A number as Redis reads it: no plus sign, and no leading zeros.
pub fn integer(arg: &[u8]) -> Option<i64> {
    let digits = arg.strip_prefix(b"-").unwrap_or(arg);
    let is_plain = arg == b"0" || matches!(digits.first(), Some(b'1'..=b'9'));
    if !is_plain {
        return None;
    }
    str::from_utf8(arg).ok()?.parse().ok()
}

/// The number after the `*` or `$` at an offset, and the end of its line; `None` if the line is not whole yet.
/// `kind` names the length in the error.
fn parse_length(
    input: &[u8],
    offset: usize,
    max: i64,
    kind: &str,
) -> Result<Option<(i64, usize)>, String> {
    const NUMBER_BYTES_MAX: usize = "-9223372036854775808\r\n".len();
    let number_start = offset + 1;
    let rest = input.get(number_start..).unwrap_or_default();
    let error = || format!("invalid {kind} length");
    let Some(end) = rest.iter().take(NUMBER_BYTES_MAX).position(|byte| *byte == b'\n') else {
        return if rest.len() < NUMBER_BYTES_MAX { Ok(None) } else { Err(error()) };
    };
    match rest[..end].strip_suffix(b"\r").and_then(integer) {
        Some(number) if number <= max => Ok(Some((number, number_start + end + 1))),
        _ => Err(error()),
    }
}

fn parse_inline(input: &[u8]) -> Result<Parsed, String> {
    let Some(end) = input.iter().take(LINE_BYTES_MAX).position(|byte| *byte == b'\n') else {
        if input.len() >= LINE_BYTES_MAX {
            return Err("too big inline request".to_owned());
        }
        return Ok(Parsed::Partial(input.len() + 1));
    };
    match arguments(&input[..end]).first() {
        None => Ok(Parsed::Skipped(end + 1)),
        Some(name) if name.eq_ignore_ascii_case(b"ping") => Ok(Parsed::Request(end + 1)),
        Some(_) => Err("the only inline command is PING; send the others as arrays".to_owned()),
    }
}
