//! Encodes Redis replies, and queues their bytes for one client.

use crate::serve::socket::Socket;
use std::collections::VecDeque;
use std::io::{self, IoSlice, Write};
use std::sync::Arc;

/// Values of at least this size are shared with the store instead of being copied for each client.
const SHARED_BYTES_MIN: usize = 256;
/// Small replies gather in chunks of this size.
const CHUNK_BYTES: usize = 16 << 10;
/// One write takes this many chunks after the first, at most.
const SLICES_MAX: usize = 256;
/// An empty queue keeps the capacity for this many chunks.
const IDLE_CHUNKS: usize = 4;

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RedisReply {
    Status(&'static str),
    /// Its first word is the error code.
    Error(String),
    Integer(i64),
    Bulk(Arc<[u8]>),
    /// Human-readable text: a verbatim string in RESP3, and a bulk string in RESP2.
    Text(String),
    Nil,
    Array(Vec<RedisReply>),
    Set(Vec<RedisReply>),
    Map(Vec<(&'static str, RedisReply)>),
    /// An array of bulk strings, as its length and its bytes. It is encoded in advance because it may have millions of
    /// keys.
    Keys(usize, Vec<u8>),
}

impl RedisReply {
    pub const OK: Self = Self::Status("OK");

    pub fn error(text: impl Into<String>) -> Self {
        Self::Error(text.into())
    }

    pub fn bulk(text: impl AsRef<[u8]>) -> Self {
        Self::Bulk(text.as_ref().into())
    }

    pub fn count(count: impl TryInto<i64>) -> Self {
        Self::Integer(count.try_into().unwrap_or(i64::MAX))
    }

    pub fn keys<'a>(keys: impl Iterator<Item = &'a [u8]>) -> Self {
        let mut count = 0;
        let mut bytes = Vec::new();
        for key in keys {
            let _ = write!(bytes, "${}\r\n", key.len());
            bytes.extend_from_slice(key);
            bytes.extend_from_slice(b"\r\n");
            count += 1;
        }
        Self::Keys(count, bytes)
    }
}

#[derive(Debug)]
enum OutputChunk {
    Owned(Vec<u8>),
    Shared(Arc<[u8]>),
}

impl OutputChunk {
    fn bytes(&self) -> &[u8] {
        match self {
            Self::Owned(bytes) => bytes,
            Self::Shared(bytes) => bytes,
        }
    }
}

#[derive(Debug, Default)]
pub struct ReplyQueue {
    chunks: VecDeque<OutputChunk>,
    /// How much of the first chunk is written.
    written: usize,
    /// The bytes of all chunks, including the written part of the first.
    len: usize,
}

impl ReplyQueue {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn push(&mut self, reply: RedisReply, version: u8) {
        let is_resp2 = version == 2;
        match reply {
            RedisReply::Status(text) => self.put(&[b"+", text.as_bytes(), b"\r\n"]),
            // The text may quote the client's input, so remove line breaks, which would end the reply.
            RedisReply::Error(text) => {
                self.put(&[b"-", text.replace(['\r', '\n'], " ").as_bytes(), b"\r\n"]);
            }
            RedisReply::Integer(number) => self.put_header(':', number),
            RedisReply::Bulk(bytes) => {
                self.put_header('$', bytes.len());
                if bytes.len() < SHARED_BYTES_MIN {
                    self.put(&[&bytes]);
                } else {
                    self.push_chunk(OutputChunk::Shared(bytes));
                }
                self.put(&[b"\r\n"]);
            }
            RedisReply::Text(text) if is_resp2 => self.push(RedisReply::bulk(text), version),
            RedisReply::Text(text) => {
                self.put_header('=', "txt:".len() + text.len());
                self.put(&[b"txt:", text.as_bytes(), b"\r\n"]);
            }
            RedisReply::Nil if is_resp2 => self.put(&[b"$-1\r\n"]),
            RedisReply::Nil => self.put(&[b"_\r\n"]),
            RedisReply::Set(items) if !is_resp2 => self.put_list('~', items, version),
            RedisReply::Array(items) | RedisReply::Set(items) => self.put_list('*', items, version),
            RedisReply::Map(pairs) => {
                if is_resp2 {
                    self.put_header('*', 2 * pairs.len());
                } else {
                    self.put_header('%', pairs.len());
                }
                for (name, value) in pairs {
                    self.push(RedisReply::bulk(name), version);
                    self.push(value, version);
                }
            }
            RedisReply::Keys(count, bytes) => {
                self.put_header('*', count);
                self.push_chunk(OutputChunk::Owned(bytes));
            }
        }
    }

    /// Writes the first byte of the reply that is pushed next, and counts it as written so that it is not sent twice.
    /// The queue must be empty.
    pub fn send_ahead(&mut self, byte: u8, socket: &mut Socket) -> io::Result<()> {
        self.written = socket.write(&[byte])?;
        Ok(())
    }

    /// Writes as much as the socket takes; returns whether it took anything.
    pub fn flush(&mut self, socket: &mut Socket) -> io::Result<bool> {
        let mut has_written = false;
        while socket.is_writable && self.len > 0 {
            let first = &self.chunks[0].bytes()[self.written..];
            let count = if self.chunks.len() == 1 {
                socket.write(first)?
            } else {
                let later_chunks =
                    self.chunks.iter().skip(1).take(SLICES_MAX).map(OutputChunk::bytes);
                let slices: Vec<_> =
                    std::iter::once(first).chain(later_chunks).map(IoSlice::new).collect();
                socket.write_vectored(&slices)?
            };
            has_written |= count > 0;
            self.written += count;
            self.drop_written_chunks();
        }
        if self.len == 0 {
            self.chunks.shrink_to(IDLE_CHUNKS);
        }
        Ok(has_written)
    }

    fn drop_written_chunks(&mut self) {
        while let Some(chunk) = self.chunks.front() {
            let length = chunk.bytes().len();
            if length > self.written {
                break;
            }
            self.chunks.pop_front();
            self.written -= length;
            self.len -= length;
        }
    }

    fn put_list(&mut self, type_byte: char, items: Vec<RedisReply>, version: u8) {
        self.put_header(type_byte, items.len());
        for item in items {
            self.push(item, version);
        }
    }

    fn put_header(&mut self, type_byte: char, number: impl std::fmt::Display) {
        let mut line = io::Cursor::new([0; 32]);
        let _ = write!(line, "{type_byte}{number}\r\n");
        let length = usize::try_from(line.position()).unwrap_or_default();
        self.put(&[&line.get_ref()[..length]]);
    }

    fn put(&mut self, parts: &[&[u8]]) {
        match self.chunks.back_mut() {
            Some(OutputChunk::Owned(last)) if last.len() < CHUNK_BYTES => {
                for part in parts {
                    last.extend_from_slice(part);
                    self.len += part.len();
                }
            }
            _ => self.push_chunk(OutputChunk::Owned(parts.concat())),
        }
    }

    fn push_chunk(&mut self, chunk: OutputChunk) {
        self.len += chunk.bytes().len();
        self.chunks.push_back(chunk);
    }
}
