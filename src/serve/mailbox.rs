//! Runs blocking work in background threads. Each thread posts its result to a mailbox, which wakes the event loop.

use anyhow::Result;
use mio::Waker;
use std::panic::RefUnwindSafe;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};
use std::{fmt, thread};

/// A small stack is enough for these threads, and helps if address space is limited.
const STACK_BYTES: usize = 256 << 10;

/// Sends messages of type `M` to the event loop. It is `RefUnwindSafe` so that [`super::Stopper`] can be used in
/// `catch_unwind`.
pub struct Mailbox<M>(Arc<dyn Fn(M) + Send + Sync + RefUnwindSafe>);

impl<M: Send + 'static> Mailbox<M> {
    pub fn new(waker: Waker) -> (Self, Receiver<M>) {
        let (sender, receiver) = channel();
        let post = move |mail| {
            let _ = sender.send(mail);
            let _ = waker.wake();
        };
        (Self(Arc::new(post)), receiver)
    }

    /// Returns a mailbox that converts each message with `wrap`, and posts it to this one.
    pub fn wrapping<P: 'static>(&self, wrap: fn(P) -> M) -> Mailbox<P> {
        let mailbox = self.clone();
        Mailbox(Arc::new(move |mail| mailbox.post(wrap(mail))))
    }

    /// If the server has ended, the mail is dropped.
    pub fn post(&self, mail: M) {
        self.0(mail);
    }

    /// Runs `work` in a new thread, and posts its result. If no thread can be started, it posts that error.
    pub fn spawn<T>(
        &self,
        work: impl FnOnce() -> Result<T> + Send + 'static,
        wrap: impl Fn(Result<T>) -> M + Clone + Send + 'static,
    ) {
        let mailbox = self.clone();
        let wrap_in_thread = wrap.clone();
        if let Err(error) = thread_builder().spawn(move || mailbox.post(wrap_in_thread(work()))) {
            self.post(wrap(Err(error.into())));
        }
    }
}

impl<M> Clone for Mailbox<M> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<M> fmt::Debug for Mailbox<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Mailbox")
    }
}

/// Runs slow work outside the event loop: even freeing a large store can take as long as an election.
pub fn in_background(work: impl FnOnce() + Send + 'static) {
    // If no thread can be started, the closure is dropped here. Files that it would have deleted are removed at the
    // next startup.
    let _ = thread_builder().spawn(work);
}

pub fn thread_builder() -> thread::Builder {
    thread::Builder::new().stack_size(STACK_BYTES)
}
