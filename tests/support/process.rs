//! Waits for child processes with a timeout, which the standard library does not offer.

use super::wait::{Deadline, TIMEOUT, with_timeout};
use std::io::{self, Read};
use std::process::{Child, Command, Output, Stdio};
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// Short, because the tests run thousands of commands that take only milliseconds.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

pub trait OutputOrTimeout {
    /// Waits for the process to exit, and collects its output. If it hangs, kills it and fails the test.
    #[track_caller]
    fn output_or_timeout(&mut self) -> io::Result<Output>;
}

/// Replaces the command's three streams. To choose them, spawn it first.
impl OutputOrTimeout for Command {
    fn output_or_timeout(&mut self) -> io::Result<Output> {
        self.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        self.spawn()?.output_or_timeout()
    }
}

impl OutputOrTimeout for Child {
    fn output_or_timeout(&mut self) -> io::Result<Output> {
        // The child may be a test itself, whose own timeout has the better message.
        output_before(self, &Deadline::after(2 * TIMEOUT))
    }
}

/// Like [`OutputOrTimeout::output_or_timeout`], with a chosen deadline.
#[track_caller]
pub fn output_before(child: &mut Child, deadline: &Deadline) -> io::Result<Output> {
    drop(child.stdin.take());
    let stdout = read_in_background(child.stdout.take());
    let stderr = read_in_background(child.stderr.take());
    // Bounded: by the caller's deadline.
    while !(stdout.is_finished() && stderr.is_finished() && child.try_wait()?.is_some()) {
        if deadline.has_passed() {
            child.kill()?;
            child.wait()?;
            panic!("timed out waiting for a child process to exit and close its output");
        }
        thread::sleep(POLL_INTERVAL);
    }
    Ok(Output {
        status: child.wait()?,
        stdout: stdout.join().expect("reading does not panic")?,
        stderr: stderr.join().expect("reading does not panic")?,
    })
}

fn read_in_background(pipe: Option<impl Read + Send + 'static>) -> JoinHandle<io::Result<Vec<u8>>> {
    thread::spawn(move || {
        let mut bytes = Vec::new();
        if let Some(mut pipe) = pipe {
            pipe.read_to_end(&mut bytes)?;
        }
        Ok(bytes)
    })
}

/// Reads exactly `count` bytes of a child's standard output, and leaves the pipe open.
#[track_caller]
pub fn read_stdout(child: &mut Child, count: usize) -> Vec<u8> {
    let mut pipe = child.stdout.take().expect("its output is a pipe");
    let mut bytes = vec![0; count];
    let read = move || pipe.read_exact(&mut bytes).map(|()| (pipe, bytes));
    let (pipe, bytes) = with_timeout("a child's output", read).expect("it prints that much");
    child.stdout = Some(pipe);
    bytes
}
