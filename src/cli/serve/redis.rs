//! The part of Redis' protocol that a store of keys and values needs: requests read, replies written.
//!
//! Only arrays are requests. Words on a line would be what a web page can make a browser send.

use granary::command::{Command, KEY_BYTES_MAX, VALUE_BYTES_MAX};
use granary::log::wire::encode_command;
use std::io::{self, BufRead, ErrorKind, Read, Write};
use std::sync::Arc;

/// The most words of a request that is understood.
const WORDS_MAX: usize = 16;
/// The longest line that says a length.
const LINE_BYTES_MAX: u64 = 32;
/// Beyond this a request is not even read to its end.
const SKIPPED_BYTES_MAX: usize = 512 << 20;

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Asked {
    Store {
        /// As a log holds it.
        command: Vec<u8>,
        /// A delete answers with a number.
        deletes: bool,
    },
    /// What is under a key.
    Read(Arc<[u8]>),
    Info,
    Slots,
    /// Whether the cluster works.
    State,
    /// To speak this version of the protocol from now on.
    Hello(u8),
    /// What is answered without the server.
    Known(Reply),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reply {
    /// A word such as OK.
    Simple(&'static str),
    /// What went wrong; its first word is for programs.
    Error(String),
    Number(u64),
    Bulk(Arc<[u8]>),
    Nothing,
    List(Vec<Reply>),
    /// Who is spoken to, and how.
    Greeting,
}

/// Reads a request: its words, or why it is not understood although it was read to its end.
pub fn read_request(from: &mut impl BufRead) -> io::Result<Result<Vec<Vec<u8>>, String>> {
    let count = read_length(from, b'*')?;
    let (mut words, mut wrong) = (Vec::new(), None);
    for _ in 0..count {
        let length = read_length(from, b'$')?;
        if count > WORDS_MAX || length > VALUE_BYTES_MAX {
            let skipped = io::copy(&mut from.take(length as u64), &mut io::sink())?;
            if skipped < length as u64 {
                return Err(ErrorKind::UnexpectedEof.into());
            }
            wrong = Some(if count > WORDS_MAX {
                format!("ERR a request has at most {WORDS_MAX} words")
            } else {
                format!("ERR a value has at most {VALUE_BYTES_MAX} bytes")
            });
        } else {
            words.push(super::read_bytes(from, length)?);
        }
        let mut end = [0; 2];
        from.read_exact(&mut end)?;
        if end != *b"\r\n" {
            return Err(ErrorKind::InvalidData.into());
        }
    }
    Ok(wrong.map_or(Ok(words), Err))
}

fn read_length(from: &mut impl BufRead, mark: u8) -> io::Result<usize> {
    let mut line = Vec::new();
    from.take(LINE_BYTES_MAX).read_until(b'\n', &mut line)?;
    if line.is_empty() {
        return Err(ErrorKind::UnexpectedEof.into());
    }
    let digits = line.strip_prefix(&[mark]).and_then(|line| line.strip_suffix(b"\r\n"));
    let length = digits.and_then(|digits| std::str::from_utf8(digits).ok()?.parse().ok());
    length.filter(|length| *length <= SKIPPED_BYTES_MAX).ok_or(ErrorKind::InvalidData.into())
}

/// Whether a connection is between `MULTI` and `EXEC`. Clients send the commands in between without waiting for an
/// answer, so they must be refused too.
#[derive(Debug, Default)]
pub struct Transaction(bool);

impl Transaction {
    /// The answer to a request that belongs to a transaction.
    pub fn refuse(&mut self, words: &[Vec<u8>]) -> Option<Asked> {
        let verb = words.first().map(|verb| verb.to_ascii_uppercase()).unwrap_or_default();
        let (is_open, answer) = match (&verb[..], self.0) {
            (b"EXEC", true) => {
                (false, error("EXECABORT Transaction discarded because of previous errors."))
            }
            (b"DISCARD", true) => (false, Asked::Known(Reply::Simple("OK"))),
            (b"EXEC", false) => (false, error("ERR EXEC without MULTI")),
            (b"DISCARD", false) => (false, error("ERR DISCARD without MULTI")),
            (b"MULTI", _) | (_, true) => (
                true,
                error(
                    "ERR this store has no transactions: nothing between MULTI and EXEC or DISCARD is carried out",
                ),
            ),
            _ => return None,
        };
        self.0 = is_open;
        Some(answer)
    }
}

/// What the words of a request ask.
pub fn understand(words: &[Vec<u8>]) -> Asked {
    let words: Vec<&[u8]> = words.iter().map(Vec::as_slice).collect();
    let Some((verb, rest)) = words.split_first() else {
        return error("ERR an empty request");
    };
    let verb = String::from_utf8_lossy(verb).to_ascii_uppercase();
    let is_word = |word: &[u8], said: &str| word.eq_ignore_ascii_case(said.as_bytes());
    match (verb.as_str(), rest) {
        ("GET", [key]) if (1..=KEY_BYTES_MAX).contains(&key.len()) => Asked::Read((*key).into()),
        ("GET", [_]) => error(&key_bounds()),
        ("DEL", [key]) => store(&Command::Delete { key }),
        ("SET", [key, value]) => store(&Command::Set { key, value }),
        ("GET" | "DEL" | "SET", _) => {
            error("ERR this store knows GET key, SET key value and DEL key, without options")
        }
        ("PING", []) => Asked::Known(Reply::Simple("PONG")),
        ("PING", [text]) if text.len() <= KEY_BYTES_MAX => {
            Asked::Known(Reply::Bulk((*text).into()))
        }
        ("INFO", _) => Asked::Info,
        ("HELLO", []) => Asked::Hello(2),
        ("HELLO", [version]) => hello(version),
        ("HELLO", [version, option, _]) if is_word(option, "SETNAME") => hello(version),
        ("CLIENT", [option, ..]) if is_word(option, "SETNAME") || is_word(option, "SETINFO") => {
            Asked::Known(Reply::Simple("OK"))
        }
        ("CLUSTER", [option]) if is_word(option, "SLOTS") => Asked::Slots,
        ("CLUSTER", [option]) if is_word(option, "INFO") => Asked::State,
        // A read goes to the leader all the same.
        ("READONLY" | "READWRITE", []) => Asked::Known(Reply::Simple("OK")),
        ("COMMAND", []) => Asked::Known(Reply::List(COMMANDS.map(command_row).to_vec())),
        ("COMMAND", _) => Asked::Known(Reply::List(Vec::new())),
        _ => error(
            "ERR unknown command; this server knows GET, SET, DEL, PING, INFO, HELLO, CLIENT SETNAME, CLUSTER SLOTS, \
             CLUSTER INFO and COMMAND",
        ),
    }
}

fn error(text: &str) -> Asked {
    Asked::Known(Reply::Error(text.to_owned()))
}

fn key_bounds() -> String {
    format!("ERR a key has 1 to {KEY_BYTES_MAX} bytes")
}

fn store(command: &Command<'_>) -> Asked {
    if !(1..=KEY_BYTES_MAX).contains(&command.key().len()) {
        return error(&key_bounds());
    }
    let deletes = matches!(command, Command::Delete { .. });
    Asked::Store { command: encode_command(command), deletes }
}

fn hello(version: &[u8]) -> Asked {
    match version {
        b"2" => Asked::Hello(2),
        b"3" => Asked::Hello(3),
        _ => error("NOPROTO this server speaks versions 2 and 3"),
    }
}

/// Name, words (a minus: at least) and whether it changes anything.
const COMMANDS: [(&str, i64, &str); 3] =
    [("get", 2, "readonly"), ("set", 3, "write"), ("del", 2, "write")];

/// A command as clients want to know it: its key is its first word.
fn command_row((name, words, kind): (&str, i64, &'static str)) -> Reply {
    let words = Reply::Number(words.unsigned_abs());
    let flags = Reply::List(vec![Reply::Simple(kind)]);
    let [first, last, step] = [1, 1, 1].map(Reply::Number);
    let row = [Reply::Bulk(name.as_bytes().into()), words, flags, first, last, step];
    // Categories, hints, places of keys and words below it: clients look for them where there are none.
    Reply::List(row.into_iter().chain(std::iter::repeat_n(Reply::List(Vec::new()), 4)).collect())
}

impl Reply {
    /// Writes it in a version of the protocol.
    pub fn write(&self, out: &mut impl Write, version: u8) -> io::Result<()> {
        match self {
            Self::Simple(word) => write!(out, "+{word}\r\n"),
            Self::Error(text) => write!(out, "-{text}\r\n"),
            Self::Number(number) => write!(out, ":{number}\r\n"),
            Self::Bulk(bytes) => {
                write!(out, "${}\r\n", bytes.len())?;
                out.write_all(bytes)?;
                out.write_all(b"\r\n")
            }
            Self::Nothing => out.write_all(if version == 3 { b"_\r\n" } else { b"$-1\r\n" }),
            Self::List(items) => {
                write!(out, "*{}\r\n", items.len())?;
                items.iter().try_for_each(|item| item.write(out, version))
            }
            Self::Greeting => {
                let mark = if version == 3 { "%4" } else { "*8" };
                let own = env!("CARGO_PKG_VERSION");
                write!(
                    out,
                    "{mark}\r\n+server\r\n+granary\r\n+version\r\n+{own}\r\n+proto\r\n:{version}\r\n+mode\r\n+cluster\r\n"
                )
            }
        }
    }
}
