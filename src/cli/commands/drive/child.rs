//! Child processes: pipes that never block, limits on all that a child can send, and cleanup of its descendants.

use crate::judge::LINE_BYTES_MAX;
use crate::tui::frontends::terminal::process_ids::ProcessIds;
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

/// The maximum length of a line from a child. It leaves room for the fields that the trace adds.
pub const MESSAGE_BYTES_MAX: usize = LINE_BYTES_MAX - 1024;
/// The limit on input queued for a child. Further messages are dropped.
const INPUT_BYTES_MAX: usize = 1 << 20;
/// How much is read from a pipe at a time.
const READ_BYTES_MAX: usize = 1 << 16;
/// The maximum number of generations of descendants to kill, so that a process that keeps forking cannot block the
/// exit.
const GENERATIONS_MAX: usize = 100;

/// A running node, in a process group of its own.
pub struct NodeProcess {
    process: process::Child,
    input: ChildStdin,
    pending_input: VecDeque<u8>,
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
            unreachable!("all three streams are piped")
        };
        let child = Self {
            process,
            input,
            pending_input: VecDeque::new(),
            output: LinePipe::new(output),
            errors: LinePipe::new(errors),
        };
        let pipes = [child.input.as_fd(), child.output.pipe.as_fd(), child.errors.pipe.as_fd()];
        let is_non_blocking = true;
        for pipe in pipes {
            ioctl_fionbio(pipe, is_non_blocking)?;
        }
        Ok(child)
    }

    pub fn id(&self) -> u32 {
        self.process.id()
    }

    /// Whether the child reads its input fast enough to be sent another line.
    pub fn has_input_space(&self) -> bool {
        self.pending_input.len() < INPUT_BYTES_MAX
    }

    pub fn send_line(&mut self, line: &str) {
        self.pending_input.extend(line.bytes().chain([b'\n']));
        self.flush_input();
    }

    pub fn flush_input(&mut self) {
        while !self.pending_input.is_empty() {
            let (front, _) = self.pending_input.as_slices();
            match self.input.write(front) {
                Ok(count) => {
                    self.pending_input.drain(..count);
                }
                Err(error) if is_temporary(&error) => return,
                Err(_) => self.pending_input.clear(),
            }
        }
    }

    /// The pipes to wait for. Standard output is among them only if `reads_output`.
    pub fn poll_fds(&self, reads_output: bool) -> Vec<PollFd<'_>> {
        let mut fds = Vec::new();
        if !self.pending_input.is_empty() {
            fds.push(PollFd::new(&self.input, PollFlags::OUT));
        }
        if reads_output && !self.output.has_ended {
            fds.push(PollFd::new(&self.output.pipe, PollFlags::IN));
        }
        if !self.errors.has_ended {
            fds.push(PollFd::new(&self.errors.pipe, PollFlags::IN));
        }
        fds
    }

    /// Whether the child has exited. It is not reaped, so its process group id cannot be reused before the group is
    /// killed.
    pub fn has_ended(&self) -> bool {
        let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        waitid(WaitId::Pid(Pid::from_child(&self.process)), options)
            .is_ok_and(|status| status.is_some())
    }

    /// Kills the child's process group, and returns the child's exit status.
    pub fn kill(&mut self) -> Option<ExitStatus> {
        let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        let pid = Pid::from_child(&self.process);
        // This fails only if the child has already been reaped.
        waitid(WaitId::Pid(pid), options).ok()?;
        let _ = kill_process_group(pid, Signal::KILL);
        let _ = self.process.kill();
        self.process.wait().ok()
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        self.kill();
    }
}

/// A pipe that is read line by line. Overlong lines are truncated.
pub struct LinePipe<P> {
    pipe: P,
    /// The beginning of a line whose end has not been read yet.
    partial: Vec<u8>,
    has_ended: bool,
}

impl<P: Read> LinePipe<P> {
    fn new(pipe: P) -> Self {
        Self { pipe, partial: Vec::new(), has_ended: false }
    }

    /// Reads once, so as not to starve the other children, and returns the lines that are now complete.
    pub fn read_lines(&mut self) -> Vec<Vec<u8>> {
        let mut buffer = vec![0; READ_BYTES_MAX];
        let count = match self.pipe.read(&mut buffer) {
            Ok(count) => count,
            Err(error) if is_temporary(&error) => return Vec::new(),
            // Any other error counts as the end of the pipe.
            Err(_) => 0,
        };
        self.has_ended = count == 0;
        let mut lines = Vec::new();
        for piece in buffer[..count].split_inclusive(|byte| *byte == b'\n') {
            // One byte more than the limit is kept, so that the caller can tell that the line was too long.
            let free_bytes = (MESSAGE_BYTES_MAX + 1).saturating_sub(self.partial.len());
            let text = piece.strip_suffix(b"\n").unwrap_or(piece);
            self.partial.extend(&text[..text.len().min(free_bytes)]);
            if piece.ends_with(b"\n") {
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

/// Ensures that no node outlives this program, even after `kill -9`. A shell reads lists of process groups from a pipe.
/// When the pipe closes, the shell kills the groups in the last list.
pub struct Watchdog {
    shell: process::Child,
    /// Children that existed before the run and must not be killed, such as the `tee` of `> >(tee out)`.
    inherited: Vec<Pid>,
}

impl Watchdog {
    pub fn start() -> io::Result<Self> {
        let inherited = child_pids();
        // Adopt orphaned descendants, so that they can be killed even if they have left their process group.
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

    /// Replaces the list of process groups to kill.
    pub fn watch(&mut self, groups: impl Iterator<Item = u32>) {
        let mut line: String = groups.map(|group| group.to_string() + " ").collect();
        line.push('\n');
        if let Some(input) = &mut self.shell.stdin {
            // Ignore errors: the shell is needed only if this program is killed before it can clean up.
            let _ = input.write_all(line.as_bytes());
        }
    }
}

impl Drop for Watchdog {
    /// Stops the shell and kills any descendants that the nodes left behind. The nodes must be dropped first.
    fn drop(&mut self) {
        let _ = self.shell.kill();
        let _ = self.shell.wait();
        // This program has adopted the nodes' children. Once those are killed, it adopts their children, so repeat.
        for _ in 0..GENERATIONS_MAX {
            let mut killed = Vec::new();
            for pid in child_pids() {
                if self.inherited.contains(&pid) {
                    continue;
                }
                if kill_process(pid, Signal::KILL).is_ok() {
                    killed.push(pid);
                }
            }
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
fn child_pids() -> Vec<Pid> {
    let Ok(entries) = std::fs::read_dir("/proc") else { return Vec::new() };
    let is_child = |id: &i32| ProcessIds::read(id).is_some_and(|ids| ids.parent == process::id());
    let ids = entries.flatten().filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    ids.filter(is_child).filter_map(Pid::from_raw).collect()
}
