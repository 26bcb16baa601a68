//! Background threads and their mailbox. Work that blocks for long runs in a thread of its own, and its result wakes
//! the event loop.

use super::disk::compaction::Written;
use super::peers::handshake::{CallReply, Caller};
use super::peers::transfer::Received;
use crate::ids::NodeId;
use anyhow::Result;
use mio::Waker;
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;

/// These threads call little, and a small stack counts under a limit on address space.
const STACK_BYTES: usize = 256 << 10;

#[derive(Debug)]
pub enum Mail {
    /// A call to a peer has ended. `life` is the life of this server that began it.
    Dialed {
        peer: NodeId,
        life: u64,
        answer: Result<(TcpStream, CallReply)>,
    },
    /// A caller has said hello.
    Called(Result<(TcpStream, Caller)>),
    SnapshotWritten(Result<Box<Written>>),
    /// The transfer of this message has succeeded or failed.
    SnapshotSent {
        peer: NodeId,
        life: u64,
        number: u64,
    },
    SnapshotReceived(Result<Box<Received>>),
    Stop,
}

#[derive(Clone, Debug)]
pub struct Mailbox {
    sender: Sender<Mail>,
    waker: Arc<Waker>,
}

impl Mailbox {
    pub fn new(waker: Waker) -> (Self, Receiver<Mail>) {
        let (sender, receiver) = channel();
        (Self { sender, waker: Arc::new(waker) }, receiver)
    }

    /// If the server has ended, the mail is dropped.
    pub fn post(&self, mail: Mail) {
        let _ = self.sender.send(mail);
        let _ = self.waker.wake();
    }

    /// Posts the result of some work. If no thread can be started, that is the result.
    pub fn spawn<T>(
        &self,
        work: impl FnOnce() -> Result<T> + Send + 'static,
        wrap: impl Fn(Result<T>) -> Mail + Clone + Send + 'static,
    ) {
        let (mailbox, in_thread) = (self.clone(), wrap.clone());
        if let Err(error) = builder().spawn(move || mailbox.post(in_thread(work()))) {
            self.post(wrap(Err(error.into())));
        }
    }
}

/// Cleans up without making the loop wait: freeing a large store or file can take as long as an election.
pub fn in_background(work: impl FnOnce() + Send + 'static) {
    // Without a thread, the closure's values are dropped here, and the next start deletes what is left.
    let _ = builder().spawn(work);
}

fn builder() -> thread::Builder {
    thread::Builder::new().stack_size(STACK_BYTES)
}
