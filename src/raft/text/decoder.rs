//! The decoder for all text files: it turns UTF-8 or UTF-16, with or without a byte order mark, and with LF, CRLF or CR
//! line ends, into plain UTF-8 with LF line ends.
//!
//! Invalid input yields invalid UTF-8, so the caller decides whether to report it or to replace it.

use std::io::{self, BufRead, Chain, Cursor, Read};
use std::ops::Range;

/// The UTF-16 units that are the first half of a character.
const HIGH_SURROGATES: Range<u16> = 0xd800..0xdc00;
/// How many bytes at the start of a file tell its encoding.
const ENCODING_PROBE_BYTES: u64 = 4;
const UNIT_BYTES: usize = 2;
const UTF8_BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
/// Replaces invalid UTF-16. This byte never occurs in UTF-8.
const INVALID_BYTE: u8 = 0xff;

/// Decodes a whole text file to UTF-8 with LF line ends and no byte order mark. Invalid text stays invalid.
pub fn decode(bytes: &[u8]) -> Vec<u8> {
    let mut text = Vec::with_capacity(bytes.len());
    let mut lines = Lines::open(bytes, u64::MAX).expect("a slice can be read");
    while lines.append_next(&mut text).expect("a slice can be read") {}
    text
}

/// A reader that yields the bytes already consumed for format detection, and then the rest of the input.
type Rewound<R> = Chain<Cursor<Vec<u8>>, R>;

/// Decodes a text file line by line.
pub struct Lines<R> {
    text: Rewound<Utf8Reader<Rewound<R>>>,
    line_end: u8,
    line_bytes_max: u64,
}

impl<R: BufRead> Lines<R> {
    /// Detects the encoding and the line ends. A line that is longer than `line_bytes_max` will be read in pieces.
    pub fn open(mut source: R, line_bytes_max: u64) -> io::Result<Self> {
        let mut first_bytes = Vec::new();
        source.by_ref().take(ENCODING_PROBE_BYTES).read_to_end(&mut first_bytes)?;
        let to_unit = utf16_byte_order(&first_bytes);
        let bytes = Cursor::new(first_bytes).chain(source);
        let mut text = Utf8Reader { bytes, to_unit, utf8: Cursor::default() };
        let mut first_line = Vec::new();
        text.by_ref().take(line_bytes_max).read_until(b'\n', &mut first_line)?;
        if first_line.starts_with(UTF8_BYTE_ORDER_MARK) {
            first_line.drain(..UTF8_BYTE_ORDER_MARK.len());
        }
        // Split at CR only if the file has no LF before its end. Otherwise a lone CR is probably from a progress bar,
        // and editors do not count it as a line break.
        let is_whole_file = !first_line.ends_with(b"\n") || text.fill_buf()?.is_empty();
        let is_split_by_cr = is_whole_file && first_line.trim_ascii_end().contains(&b'\r');
        let line_end = if is_split_by_cr { b'\r' } else { b'\n' };
        Ok(Self { text: Cursor::new(first_line).chain(text), line_end, line_bytes_max })
    }

    /// Appends the next line to `text`, followed by LF if the line has an end. Returns false at the end of the file.
    pub fn append_next(&mut self, text: &mut Vec<u8>) -> io::Result<bool> {
        let length =
            self.text.by_ref().take(self.line_bytes_max).read_until(self.line_end, text)?;
        if length > 0 && text.pop_if(|last| *last == self.line_end).is_some() {
            while text.pop_if(|last| *last == b'\r').is_some() {}
            text.push(b'\n');
        }
        Ok(length > 0)
    }
}

/// Detects UTF-16 by a byte order mark or by two Latin characters. Returns the function that decodes a code unit.
fn utf16_byte_order(first_bytes: &[u8]) -> Option<fn([u8; 2]) -> u16> {
    match first_bytes {
        // The byte order mark of UTF-32 begins like that of UTF-16.
        [0xff, 0xfe, 0, 0] => None,
        [0xff, 0xfe, ..] | [1..=0x7f, 0, 1..=0xff, 0] => Some(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=0x7f, 0, 1..=0xff] => Some(u16::from_be_bytes),
        _ => None,
    }
}

/// Converts UTF-16 to UTF-8, and passes other text through.
struct Utf8Reader<R> {
    bytes: R,
    /// `None` unless the text is UTF-16.
    to_unit: Option<fn([u8; 2]) -> u16>,
    utf8: Cursor<Vec<u8>>,
}

impl<R: BufRead> Utf8Reader<R> {
    /// Decodes the buffered input. Reads a few more bytes if the buffer ends within a character.
    fn decode_more(&mut self, to_unit: fn([u8; 2]) -> u16) -> io::Result<()> {
        const CHUNK_BYTES: usize = 1 << 16;
        let available = self.bytes.fill_buf()?.len().min(CHUNK_BYTES);
        let whole_units_len = available.next_multiple_of(UNIT_BYTES);
        let mut bytes = Vec::with_capacity(whole_units_len + UNIT_BYTES);
        self.bytes.by_ref().take(whole_units_len as u64).read_to_end(&mut bytes)?;
        let ends_within_pair =
            bytes.last_chunk().is_some_and(|last| HIGH_SURROGATES.contains(&to_unit(*last)));
        if ends_within_pair {
            self.bytes.by_ref().take(UNIT_BYTES as u64).read_to_end(&mut bytes)?;
        }
        let (pairs, odd_byte) = bytes.as_chunks();
        let mut text = Vec::with_capacity(bytes.len());
        for character in char::decode_utf16(pairs.iter().copied().map(to_unit)) {
            match character {
                Ok(character) => text.extend(character.encode_utf8(&mut [0; 4]).as_bytes()),
                Err(_) => text.push(INVALID_BYTE),
            }
        }
        text.extend(odd_byte.iter().map(|_| INVALID_BYTE));
        self.utf8 = Cursor::new(text);
        Ok(())
    }
}

impl<R: BufRead> BufRead for Utf8Reader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        let Some(to_unit) = self.to_unit else { return self.bytes.fill_buf() };
        if self.utf8.fill_buf()?.is_empty() {
            self.decode_more(to_unit)?;
        }
        self.utf8.fill_buf()
    }

    fn consume(&mut self, amount: usize) {
        if self.to_unit.is_some() { self.utf8.consume(amount) } else { self.bytes.consume(amount) }
    }
}

impl<R: BufRead> Read for Utf8Reader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.fill_buf()?.read(buffer)?;
        self.consume(length);
        Ok(length)
    }
}
