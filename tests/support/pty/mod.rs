//! Pseudo-terminal driver: runs the binary, sends it keys, and emulates its screen.
//!
//! Waits end as soon as their condition holds, or fail at [`wait::TIMEOUT`] and show the screen. `end` has the checks at exit,
//! and `stats` inspects the running process.

mod end;
pub mod stats;

pub use super::environment::PROGRAM;
pub use end::Exit;
pub use stats::ProcessStats;

use super::environment::{self, clean_command};
use super::look::{ClockState, ShownClock, shows_clock, shows_tick};
use super::wait::{self, Deadline, with_timeout};
use portable_pty::{CommandBuilder, ExitStatus, MasterPty, PtySize, native_pty_system};
use std::ffi::OsStr;
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, channel, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

/// The number of output chunks buffered for the test. Beyond that, the terminal is not read.
const CHUNKS_MAX: usize = 8;

/// The screen's contents before the program starts, partly in colour.
const INITIAL_SCREEN: &str = "\x1b[32mearlier\x1b[m $ make\r\nall is well\r\n$ granary-tui\r\n";

/// The sequence that ends a frame.
const FRAME_END: &[u8] = b"\x1b[?2026l";

/// The sequence that clears the screen.
const CLEAR: &[u8] = b"\x1b[2J";

/// The query for the device attributes.
const ATTRIBUTES_QUERY: &[u8] = b"\x1b[c";

/// The reply of a colour terminal that reports nothing else.
pub const ATTRIBUTES: &[u8] = b"\x1b[?62;22c";

/// A program in a pseudo-terminal.
pub struct Pty {
    master: Box<dyn MasterPty + Send>,
    keys: Box<dyn Write + Send>,
    output: Receiver<Vec<u8>>,
    exits: Receiver<(ExitStatus, Instant)>,
    exit: Option<Exit>,
    parser: vt100::Parser,
    /// All bytes that it has written.
    pub written: Vec<u8>,
    pub pid: u32,
    /// The reply to the query for the device attributes.
    pub answer: &'static [u8],
    modes_before: String,
    screen_before: vt100::Screen,
    is_resized: bool,
    stop_reader: Arc<AtomicBool>,
}

impl Pty {
    /// Starts the program without arguments in a colour terminal of this size, in a UTF-8 locale.
    pub fn open(width: u16, height: u16) -> Self {
        Self::open_with(width, height, &[PROGRAM], &[])
    }

    /// Starts the program with these arguments at 80x24, and waits for its first frame.
    pub fn opened(words: &[&str]) -> Self {
        let command: Vec<&str> = [PROGRAM].iter().chain(words).copied().collect();
        let mut pty = Self::open_with(80, 24, &command, &[]);
        pty.wait_for_window();
        pty
    }

    /// Runs a shell script in which `"$0"` is the program.
    pub fn in_a_shell(script: &str, env: &[(&str, &str)]) -> Self {
        Self::open_with(80, 24, &["sh", "-c", script, PROGRAM], env)
    }

    /// Runs any command in a terminal of this size.
    pub fn open_with(width: u16, height: u16, command: &[&str], env: &[(&str, &str)]) -> Self {
        let pair = native_pty_system()
            .openpty(pty_size(width, height))
            .expect("the machine has pseudo-terminals");
        let modes_before = modes(&*pair.master);
        let mut child =
            pair.slave.spawn_command(builder(command, env)).expect("the program is built");
        let (exit_sender, exits) = channel();
        let pid = child.process_id().expect("a started program has a number");
        thread::spawn(move || {
            let status = child.wait().expect("a child can be waited for");
            // The test may be over.
            let _ = exit_sender.send((status, Instant::now()));
        });
        let stop_reader = Arc::new(AtomicBool::new(false));
        let (sender, output) = sync_channel(CHUNKS_MAX);
        let reader = pair.master.try_clone_reader().expect("a terminal is read");
        let flag = Arc::clone(&stop_reader);
        thread::spawn(move || forward_output(reader, &sender, &flag));
        let mut parser = vt100::Parser::new(nonzero(height), nonzero(width), 0);
        parser.process(INITIAL_SCREEN.as_bytes());
        Self {
            keys: pair.master.take_writer().expect("a terminal is written to"),
            master: pair.master,
            output,
            exits,
            exit: None,
            screen_before: parser.screen().clone(),
            parser,
            written: Vec::new(),
            pid,
            answer: ATTRIBUTES,
            modes_before,
            is_resized: false,
            stop_reader,
        }
    }

    /// Presses keys, as the bytes that a terminal sends for them.
    pub fn press(&mut self, keys: &str) {
        self.send(keys.as_bytes());
    }

    pub fn send(&mut self, bytes: &[u8]) {
        // If the program has already exited, the test notices that elsewhere.
        let _ = self.keys.write_all(bytes);
    }

    /// Like [`Self::send`], for input that may not fit into the terminal's buffer, and so blocks until the program reads it.
    #[track_caller]
    pub fn send_large(&mut self, bytes: Vec<u8>) {
        let mut keys = std::mem::replace(&mut self.keys, Box::new(std::io::sink()));
        let write = move || keys.write_all(&bytes).map(|()| keys);
        self.keys = with_timeout("the program to read its input", write).expect("it is running");
    }

    pub fn resize(&mut self, width: u16, height: u16) {
        self.is_resized = true;
        self.master.resize(pty_size(width, height)).expect("a terminal can be resized");
        // The emulator follows only realistic sizes.
        if (1..=1000).contains(&width) && (1..=1000).contains(&height) {
            self.parser.set_size(nonzero(height), nonzero(width));
        }
    }

    /// Sends a signal, named without SIG, to the command itself.
    pub fn signal(&self, name: &str) {
        signal(self.pid, name);
    }

    pub fn screen(&self) -> &vt100::Screen {
        self.parser.screen()
    }

    /// The screen's text.
    pub fn shown(&self) -> String {
        self.screen().contents()
    }

    /// The tick that the header shows.
    pub fn tick(&self) -> u64 {
        ShownClock::of(&self.shown()).tick.expect("the tick is not rounded")
    }

    /// Clears the emulated screen, so that only new output shows.
    pub fn clear_screen(&mut self) {
        self.parser.process(b"\x1b[2J");
    }

    /// Waits until the screen shows this text.
    #[track_caller]
    pub fn wait_for(&mut self, text: &str) {
        self.wait_until(text, |screen| screen.contents().contains(text));
    }

    /// Waits until the window is up: the alternate screen has a complete frame, whatever that shows. An earlier frame
    /// counts too, so use [`Self::redraw`] to wait for a new one.
    #[track_caller]
    pub fn wait_for_window(&mut self) {
        self.wait("the window", |pty| pty.screen().alternate_screen() && pty.is_frame_complete());
    }

    /// Waits for a complete frame that shows `text`, and returns it.
    #[track_caller]
    pub fn wait_for_frame(&mut self, text: &str) -> String {
        self.wait_for_frame_where(text, |shown| shown.contains(text))
    }

    /// Waits for a complete frame whose clock is in this state, and returns it.
    #[track_caller]
    pub fn wait_for_clock(&mut self, state: ClockState) -> String {
        self.wait_for_frame_where(&format!("{state:?}"), |shown| shows_clock(shown, state))
    }

    /// Waits for a complete frame in which `tick` is over, and the next one has not begun.
    #[track_caller]
    pub fn wait_for_tick(&mut self, tick: u64) {
        self.wait_for_frame_where(&format!("tick {tick}"), |shown| shows_tick(shown, tick));
    }

    /// Waits for a complete frame whose text satisfies the condition, and returns it.
    #[track_caller]
    pub fn wait_for_frame_where(&mut self, name: &str, condition: impl Fn(&str) -> bool) -> String {
        self.wait(name, |pty| pty.is_frame_complete() && condition(&pty.shown()));
        self.shown()
    }

    fn is_frame_complete(&self) -> bool {
        self.written.ends_with(FRAME_END)
    }

    /// Presses Ctrl-L, and waits for the whole frame that follows. By then, the program has read all earlier input.
    #[track_caller]
    pub fn redraw(&mut self) {
        let seen = self.written.len();
        self.press("\x0c");
        self.wait("a redraw", |pty| pty.has_redrawn_since(seen));
    }

    /// Whether the output from `offset` on clears the screen and ends with a complete frame.
    pub fn has_redrawn_since(&self, offset: usize) -> bool {
        let new = &self.written[offset..];
        new.ends_with(FRAME_END) && new.windows(CLEAR.len()).any(|bytes| bytes == CLEAR)
    }

    /// Waits for a frame with a later tick than `tick`. A slow machine skips frames, so no particular tick need appear.
    #[track_caller]
    pub fn wait_for_tick_after(&mut self, tick: u64) {
        self.wait("a later tick", |pty| pty.is_frame_complete() && pty.tick() > tick);
    }

    /// Waits until the screen satisfies the condition. `name` appears in the failure message.
    #[track_caller]
    pub fn wait_until(&mut self, name: &str, condition: impl Fn(&vt100::Screen) -> bool) {
        self.wait(name, |pty| condition(pty.screen()));
    }

    /// Reads the terminal until the condition holds.
    #[track_caller]
    fn wait(&mut self, name: &str, condition: impl Fn(&Self) -> bool) {
        let deadline = Deadline::start();
        while !condition(self) {
            match self.receive(&deadline) {
                Ok(bytes) => self.process_output(&bytes),
                Err(why) => panic!("waited for {name:?}: {why}; the screen:\n{}", self.shown()),
            }
        }
    }

    /// Waits until nothing has been written for `quiet`.
    #[track_caller]
    pub fn wait_for_silence(&mut self, quiet: Duration) {
        let deadline = Deadline::start();
        while let Ok(bytes) = self.output.recv_timeout(quiet) {
            self.process_output(&bytes);
            assert!(!deadline.has_passed(), "it keeps writing; the screen:\n{}", self.shown());
        }
    }

    /// Reads the terminal for `time`.
    pub fn read_for(&mut self, time: Duration) {
        let end = Deadline::after(time);
        while let Ok(bytes) = self.receive(&end) {
            self.process_output(&bytes);
        }
    }

    /// Sends SIGKILL. Returns the last complete frame, and the screen after all output. They differ if the program was
    /// killed while it wrote a frame.
    pub fn kill(mut self) -> [String; 2] {
        signal(self.pid, "KILL");
        let deadline = Deadline::start();
        while let Ok(bytes) = self.receive(&deadline) {
            self.process_output(&bytes);
        }
        let ends = |at: &usize| self.written[..*at].ends_with(FRAME_END);
        let end = (0..=self.written.len()).rev().find(ends).unwrap_or(0);
        let (height, width) = self.screen().size();
        let mut parser = vt100::Parser::new(height, width, 0);
        parser.process(&self.written[..end]);
        [parser.screen().contents(), self.shown()]
    }

    /// Whether the termios modes differ from the initial ones.
    pub fn is_raw(&self) -> bool {
        self.modes_before != modes(&*self.master)
    }

    /// The next chunk of output. Times out at the deadline even if the program keeps writing.
    fn receive(&self, deadline: &Deadline) -> Result<Vec<u8>, RecvTimeoutError> {
        if deadline.has_passed() {
            return Err(RecvTimeoutError::Timeout);
        }
        self.output.recv_timeout(deadline.remaining())
    }

    fn process_output(&mut self, bytes: &[u8]) {
        let seen = self.written.len().saturating_sub(ATTRIBUTES_QUERY.len() - 1);
        self.written.extend_from_slice(bytes);
        if self.written[seen..]
            .windows(ATTRIBUTES_QUERY.len())
            .any(|asked| asked == ATTRIBUTES_QUERY)
        {
            self.send(self.answer);
        }
        self.parser.process(bytes);
    }
}

impl Drop for Pty {
    fn drop(&mut self) {
        if self.exit.is_none() && self.exits.try_recv().is_err() && thread::panicking() {
            signal(self.pid, "KILL");
        }
    }
}

/// Sends a signal, named without SIG. Returns whether the process was still there.
pub fn signal(pid: u32, name: &str) -> bool {
    // A small system has `kill` only as a part of its shell.
    let sent = clean_command("sh").args(["-c", &format!("kill -s {name} {pid}")]).output();
    sent.expect("there is a shell").status.success()
}

fn builder(command: &[&str], env: &[(&str, &str)]) -> CommandBuilder {
    let mut builder = CommandBuilder::new(command[0]);
    builder.args(&command[1..]);
    builder.env_clear();
    for (name, value) in environment::variables() {
        builder.env(name, value);
    }
    // As in a remote session, the clipboard of whoever runs the tests is left alone.
    builder.env("SSH_CONNECTION", "192.0.2.1 50000 192.0.2.2 22");
    for (name, value) in env {
        builder.env(name, OsStr::new(value));
    }
    builder
}

fn forward_output(
    mut reader: Box<dyn Read + Send>,
    sender: &SyncSender<Vec<u8>>,
    stop: &AtomicBool,
) {
    let mut chunk = [0; 4096];
    // Bounded: no test waits for this thread, which ends when the terminal closes.
    while let Ok(count @ 1..) = reader.read(&mut chunk) {
        if stop.load(Ordering::SeqCst) || sender.send(chunk[..count].to_vec()).is_err() {
            return;
        }
    }
}

fn modes(master: &dyn MasterPty) -> String {
    let modes = master.get_termios().expect("a terminal has modes");
    format!(
        "{:?} {:?} {:?} {:?}",
        modes.input_flags, modes.output_flags, modes.control_flags, modes.local_flags
    )
}

fn nonzero(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).expect("this terminal has a size")
}

fn pty_size(width: u16, height: u16) -> PtySize {
    PtySize { rows: height, cols: width, ..PtySize::default() }
}
