//! The decoder for all text files: it yields UTF-8 with LF line ends, from LF, CRLF or CR.
//!
//! A byte order mark selects UTF-16. All other bytes pass through, so the caller decides what to do about invalid UTF-8.

use encoding_rs_io::{DecodeReaderBytes, DecodeReaderBytesBuilder};
use std::io::{self, BufRead, BufReader, Chain, Cursor, Read};

/// The error for a NUL byte in a decoded text. PowerShell's `>>` appends UTF-16 to a file of any encoding.
pub const NUL_ERROR: &str =
    "found a NUL byte, so this may be UTF-16 or UTF-32: save the whole file as UTF-8";

/// Decodes a whole text file to UTF-8 with LF line ends and no byte order mark. Invalid UTF-8 stays invalid.
pub fn decode(bytes: &[u8]) -> Vec<u8> {
    let mut text = Vec::with_capacity(bytes.len());
    let mut lines = Lines::open(bytes, u64::MAX).expect("a slice can be read");
    while lines.append_next(&mut text).expect("a slice can be read") {}
    text
}

type Utf8Reader<R> = BufReader<DecodeReaderBytes<R, Vec<u8>>>;

/// Decodes a text file line by line.
pub struct Lines<R> {
    /// The first line, which was read to find the line ends, and then the rest.
    text: Chain<Cursor<Vec<u8>>, Utf8Reader<R>>,
    line_end: u8,
    line_bytes_max: u64,
}

impl<R: Read> Lines<R> {
    /// Detects the line ends. A line that is longer than `line_bytes_max` will be read in pieces.
    pub fn open(source: R, line_bytes_max: u64) -> io::Result<Self> {
        let utf8 =
            DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(source);
        let mut text = BufReader::new(utf8);
        let mut first_line = Vec::new();
        text.by_ref().take(line_bytes_max).read_until(b'\n', &mut first_line)?;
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
