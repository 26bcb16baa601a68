//! Connections of clients. Answers keep the order of requests, whenever they come.

use super::budget::{Budget, Share};
use super::engine::{Input, Question};
use super::redis::{Asked, Reply, Transaction, read_request, understand};
use anyhow::{Result, bail};
use std::collections::BTreeMap;
use std::io::{BufReader, BufWriter, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel};
use std::thread;

const CLIENTS_MAX: usize = 128;
/// Requests of one client that have no answer yet.
const UNANSWERED_MAX: usize = 1024;
/// Bytes of requests that wait for the engine, of one client.
const WAITING_BYTES_MAX: usize = 16 << 20;

#[derive(Clone, Debug)]
pub struct Places(Budget);

impl Default for Places {
    fn default() -> Self {
        Self(Budget::new(CLIENTS_MAX))
    }
}

/// The way back to a client, for one answer.
#[derive(Debug)]
pub struct Back {
    place: u64,
    answers: Sender<Answer>,
    open: Share,
    /// Held until the answer is known.
    unsettled: Option<Share>,
}

#[derive(Debug)]
pub struct Answer {
    place: u64,
    pub reply: Reply,
    /// The version of the protocol that is spoken from here on.
    version: Option<u8>,
    /// A client that does not listen cannot go on asking.
    _open: Share,
}

impl Back {
    /// For the answer to the request in this place.
    pub fn new(place: u64, answers: &Sender<Answer>, open: Share) -> Self {
        Self { place, answers: answers.clone(), open, unsettled: None }
    }

    pub fn say(self, reply: Reply) {
        self.answer(reply, None);
    }

    fn answer(self, reply: Reply, version: Option<u8>) {
        let Self { place, answers, open, .. } = self;
        let _ = answers.send(Answer { place, reply, version, _open: open });
    }
}

/// Talks with a client until it leaves.
pub fn talk(stream: TcpStream, inputs: &SyncSender<Input>, places: &Places) -> Result<()> {
    let Some(_place) = places.0.try_take(1) else { bail!("too many clients") };
    stream.set_read_timeout(None)?;
    let (answers, sorted) = channel();
    let writer = stream.try_clone()?;
    thread::spawn(move || {
        let _ = write_answers(&writer, &sorted);
        // Whoever does not listen is not heard any more either.
        let _ = writer.shutdown(std::net::Shutdown::Both);
    });
    let mut reader = BufReader::with_capacity(1 << 16, stream);
    let (open, bytes) = (Budget::new(UNANSWERED_MAX), Budget::new(WAITING_BYTES_MAX));
    let unsettled = Budget::new(UNANSWERED_MAX);
    let (mut transaction, mut was_write) = (Transaction::default(), false);
    for place in 0.. {
        let asked = match read_request(&mut reader)? {
            Ok(words) => transaction.refuse(&words).unwrap_or_else(|| understand(&words)),
            Err(wrong) => Asked::Known(Reply::Error(wrong)),
        };
        // Reads and writes take different ways through the server, so neither may begin while the other is under way.
        let is_write = matches!(asked, Asked::Store { .. });
        if !matches!(asked, Asked::Known(_))
            && std::mem::replace(&mut was_write, is_write) != is_write
        {
            drop(unsettled.take(UNANSWERED_MAX));
        }
        let mut back = Back::new(place, &answers, open.take(1));
        back.unsettled = Some(unsettled.take(1));
        let question = match asked {
            Asked::Known(reply) => {
                back.say(reply);
                continue;
            }
            Asked::Hello(version) => {
                back.answer(Reply::Greeting, Some(version));
                continue;
            }
            Asked::Store { command, deletes } => {
                let share = bytes.take(command.len());
                Question::Store { command, deletes, share }
            }
            Asked::Read(key) => Question::Read(key),
            Asked::Info => Question::Info,
            Asked::Slots => Question::Slots,
            Asked::State => Question::State,
        };
        inputs.send(Input::Question(question, back))?;
    }
    Ok(())
}

fn write_answers(stream: &TcpStream, answers: &Receiver<Answer>) -> std::io::Result<()> {
    let mut out = BufWriter::with_capacity(1 << 16, stream);
    let (mut next, mut early, mut version) = (0, BTreeMap::new(), 2);
    while let Ok(answer) = answers.recv() {
        early.insert(answer.place, answer);
        early.extend(answers.try_iter().map(|answer| (answer.place, answer)));
        while let Some(answer) = early.remove(&next) {
            version = answer.version.unwrap_or(version);
            answer.reply.write(&mut out, version)?;
            next += 1;
        }
        out.flush()?;
    }
    Ok(())
}

/// The bytes of some text as an answer.
pub fn bulk(text: &str) -> Reply {
    Reply::Bulk(Arc::from(text.as_bytes()))
}
