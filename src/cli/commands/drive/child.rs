//! Child processes: pipes that never block, limits on all that a child can send, and an end for whatever it started.

use granary::judge::LINE_BYTES_MAX;
use rustix::event::{PollFd, PollFlags};
use rustix::io::ioctl_fionbio;
use rustix::process::{
    Pid, Signal, WaitId, WaitIdOptions, WaitOptions, kill_process, kill_process_group, waitid,
    waitpid,
};
use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{self, ErrorKind, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{self, ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};

/// The longest line of a child. The trace adds a few fields to it.
pub const MESSAGE_BYTES_MAX: usize = LINE_BYTES_MAX - 1024;
/// How much may wait for a child that does not read; further messages are lost.
const INPUT_BYTES_MAX: usize = 1 << 20;
/// How many generations of descendants are killed at the end, so that one that keeps forking cannot hold it up.
const GENERATIONS_MAX: usize = 100;

/// A running node, in a process group of its own.
pub struct NodeProcess {
    process: process::Child,
    input: ChildStdin,
    unwritten: VecDeque<u8>,
    pub output: LinePipe<ChildStdout>,
    pub errors: LinePipe<ChildStderr>,
}

impl NodeProcess {
    pub fn spawn(command: &[OsString], raft_dir: &Path) -> io::Result<Self> {
        let mut process = Command::new(&command[0])
            .args(&command[1..])
            .env("RAFT_DIR", raft_dir)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .spawn()?;
        let (Some(input), Some(output), Some(errors)) =
            (process.stdin.take(), process.stdout.take(), process.stderr.take())
        else {
            unreachable!("all three were asked for as pipes")
        };
        let child = Self {
            process,
            input,
            unwritten: VecDeque::new(),
            output: LinePipe::new(output),
            errors: LinePipe::new(errors),
        };
        let pipes = [child.input.as_fd(), child.output.pipe.as_fd(), child.errors.pipe.as_fd()];
        pipes.into_iter().try_for_each(|pipe| ioctl_fionbio(pipe, true))?;
        Ok(child)
    }

    pub fn id(&self) -> u32 {
        self.process.id()
    }

    /// Whether it reads its input fast enough to be given another line.
    pub fn has_room(&self) -> bool {
        self.unwritten.len() < INPUT_BYTES_MAX
    }

    pub fn give(&mut self, line: &str) {
        self.unwritten.extend(line.bytes().chain([b'\n']));
        self.flush_input();
    }

    pub fn flush_input(&mut self) {
        while !self.unwritten.is_empty() {
            match self.input.write(self.unwritten.as_slices().0) {
                Ok(count) => drop(self.unwritten.drain(..count)),
                Err(error) if is_temporary(&error) => return,
                Err(_) => self.unwritten.clear(),
            }
        }
    }

    /// What is worth waking up for; `reads_output`: also its messages.
    pub fn awaited(&self, reads_output: bool) -> impl Iterator<Item = PollFd<'_>> {
        let pipes = [
            (self.input.as_fd(), PollFlags::OUT, !self.unwritten.is_empty()),
            (self.output.pipe.as_fd(), PollFlags::IN, reads_output && !self.output.has_ended),
            (self.errors.pipe.as_fd(), PollFlags::IN, !self.errors.has_ended),
        ];
        pipes
            .into_iter()
            .filter(|pipe| pipe.2)
            .map(|(pipe, flags, _)| PollFd::from_borrowed_fd(pipe, flags))
    }

    /// It is not reaped here: until it is, no other process can get the id of its group.
    pub fn has_ended(&self) -> bool {
        let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        waitid(WaitId::Pid(Pid::from_child(&self.process)), options)
            .is_ok_and(|status| status.is_some())
    }

    /// Kills it and all that it has started, and tells how it ended.
    pub fn kill(mut self) -> Option<ExitStatus> {
        self.end()
    }

    fn end(&mut self) -> Option<ExitStatus> {
        let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        let pid = Pid::from_child(&self.process);
        // This fails only once it is reaped.
        waitid(WaitId::Pid(pid), options).ok()?;
        let _ = kill_process_group(pid, Signal::KILL);
        let _ = self.process.kill();
        self.process.wait().ok()
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        self.end();
    }
}

/// A pipe that is read as lines. Of a line that is too long, only the beginning is kept.
pub struct LinePipe<P> {
    pipe: P,
    partial: Vec<u8>,
    has_ended: bool,
}

impl<P: Read> LinePipe<P> {
    fn new(pipe: P) -> Self {
        Self { pipe, partial: Vec::new(), has_ended: false }
    }

    /// The lines that one read completes. A single read leaves time for the other children.
    pub fn lines(&mut self) -> Vec<Vec<u8>> {
        let mut buffer = vec![0; 1 << 16];
        let count = match self.pipe.read(&mut buffer) {
            Err(error) if is_temporary(&error) => return Vec::new(),
            read => read.unwrap_or(0),
        };
        self.has_ended = count == 0;
        let mut lines = Vec::new();
        for piece in buffer[..count].split_inclusive(|byte| *byte == b'\n') {
            let room = (MESSAGE_BYTES_MAX + 1).saturating_sub(self.partial.len());
            let text = piece.strip_suffix(b"\n").unwrap_or(piece);
            self.partial.extend(&text[..text.len().min(room)]);
            if text.len() < piece.len() {
                lines.push(std::mem::take(&mut self.partial));
            }
        }
        if self.has_ended && !self.partial.is_empty() {
            lines.push(std::mem::take(&mut self.partial));
        }
        lines
    }
}

fn is_temporary(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted)
}

/// Sees to it that no process outlives the run, even if this program is killed: a shell waits for the end of a pipe
/// from here, and then kills the process groups that it was last told of.
pub struct Watchdog {
    shell: process::Child,
    /// Children from before the run, such as the `tee` of `> >(tee out)`.
    inherited: Vec<Pid>,
}

impl Watchdog {
    pub fn start() -> io::Result<Self> {
        let inherited = children().collect();
        // A process that leaves its group and loses its parent then becomes a child of this program.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_child_subreaper(Some(rustix::process::getpid()));
        let script = r#"while read -r line; do groups=$line; done; for group in $groups; do kill -s KILL -- "-$group"; done"#;
        let mut shell = Command::new("/bin/sh");
        shell
            .args(["-c", script])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        shell.process_group(0).spawn().map(|shell| Self { shell, inherited })
    }

    pub fn watch(&mut self, groups: impl Iterator<Item = u32>) {
        let line: String =
            groups.map(|group| group.to_string() + " ").chain(["\n".to_owned()]).collect();
        if let Some(input) = &mut self.shell.stdin {
            // Without it the children are still killed at every other end.
            let _ = input.write_all(line.as_bytes());
        }
    }
}

impl Drop for Watchdog {
    /// All children must have been killed before.
    fn drop(&mut self) {
        let _ = self.shell.kill();
        let _ = self.shell.wait();
        // The nodes' descendants have become this program's children, and after each round theirs do.
        for _ in 0..GENERATIONS_MAX {
            let orphans = children().filter(|pid| !self.inherited.contains(pid));
            let killed: Vec<_> =
                orphans.filter(|pid| kill_process(*pid, Signal::KILL).is_ok()).collect();
            if killed.is_empty() {
                return;
            }
            for pid in killed {
                let _ = waitpid(Some(pid), WaitOptions::empty());
            }
        }
    }
}

/// This program's child processes; none on a system without `/proc`.
fn children() -> impl Iterator<Item = Pid> {
    let own = process::id().to_string();
    std::fs::read_dir("/proc").into_iter().flatten().filter_map(move |entry| {
        let stat = std::fs::read_to_string(entry.ok()?.path().join("stat")).ok()?;
        // The id, the name in brackets, the state, and the parent.
        let parent = stat.rsplit_once(')')?.1.split_whitespace().nth(1)?;
        Pid::from_raw(stat.split(' ').next().filter(|_| parent == own)?.parse().ok()?)
    })
}
