//! Terminal I/O: input arrives as [`Input`] values, and frames are written whole.
//!
//! See [`super`] for a diagram of the threads.

use super::clipboard;
use super::guard::{self, Guard};
use super::panic_injection;
use super::reader::{self, LoopMessage};
use super::signals::{self, SIGHUP, SignalFlags, Termination, take};
use crate::tui::decode::{Decoder, KEY_TIMEOUT};
use crate::tui::input::Input;
use crate::tui::layout::SIZE_MAX;
use crate::tui::print::write_changes;
use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use std::fs::File;
use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

/// The fallback size if the terminal does not report one.
const SIZE_UNKNOWN: Size = Size::new(80, 24);

/// Synchronized-update marks around a frame, so that the terminal never shows half of one.
const BEGIN_FRAME: &str = "\x1b[?2026h";
const END_FRAME: &str = "\x1b[?2026l";
/// Resets attributes, hides the cursor and clears the screen, whatever another program left behind.
const CLEAR: &str = "\x1b[0m\x1b[?25l\x1b[2J";

/// Capacity of the input channel in chunks, and the most that the main loop takes at once.
const ARRIVALS_MAX: usize = 16;

/// Queries the background (OSC 11), then the device attributes. Every terminal answers the latter, so that reply is known
/// to be the last. The first query ends in BEL, because urxvt terminates its reply incorrectly after ST.
const ASK_BACKGROUND: &[u8] = b"\x1b]11;?\x07\x1b[c";

/// How long the first frame waits for the background, so that its colours do not have to change.
const BEFORE_THE_FIRST_FRAME: Duration = Duration::from_millis(100);

/// How long after a query we wait for the reply before returning to a shell, which would read a late one as typed keys.
const ANSWERED_WITHIN: Duration = Duration::from_secs(1);
/// A terminal that has not answered by then never will.
const ANSWERED_AT_ALL: Duration = Duration::from_secs(10);

/// Why Ctrl-Z does nothing here.
pub const NO_SHELL_WAITS: &str = "no shell waits for this program, so nothing could continue it";

/// The terminal, set up for the window. Dropping it restores everything.
pub struct Screen {
    /// The frame on the screen, and the next one.
    shown: Buffer,
    next: Buffer,
    /// A frame's bytes, buffered so that they are written in one piece.
    frame_bytes: String,
    output: File,
    is_blank: bool,
    inbox: Inbox,
    // Dropped last, so that nothing is written after it has restored the terminal.
    pub guard: Guard,
}

/// Input and signals that the main loop has not taken yet.
struct Inbox {
    arrivals: Receiver<LoopMessage>,
    notices: Arc<SignalFlags>,
    decoder: Decoder,
    last_bytes: Instant,
    /// When the incomplete sequence started waiting for more bytes.
    waits_since: Instant,
    /// When the terminal was last queried.
    asked_at: Instant,
    /// Decoded input for the main loop.
    inputs: Vec<Input>,
}

/// The most bytes that one key sends.
const KEY_BYTES_MAX: usize = 8;

impl Screen {
    /// Sets up the terminal and starts reading from it, optionally capturing the mouse.
    ///
    /// Call [`super::check_terminal`] and install the panic hook first.
    pub fn open(mouse: bool) -> io::Result<Self> {
        let (sender, arrivals) = sync_channel(ARRIVALS_MAX);
        let notices = Arc::new(SignalFlags::default());
        signals::start(sender.clone(), Arc::clone(&notices))?;
        let guard = Guard::open(mouse)?;
        reader::start(sender, Arc::clone(&notices))?;
        let blank = Buffer::empty(area());
        Ok(Self {
            shown: blank.clone(),
            next: blank,
            frame_bytes: String::new(),
            output: guard::output()?,
            is_blank: true,
            inbox: Inbox::new(arrivals, notices),
            guard,
        })
    }

    /// Queries the terminal's background, and waits briefly. The reply arrives as [`Input::Background`], possibly later.
    pub fn ask_background(&mut self) -> io::Result<()> {
        (&self.output).write_all(ASK_BACKGROUND)?;
        self.inbox.asked_at = Instant::now();
        self.inbox.decoder.awaits_answer = true;
        self.inbox.wait_for_answers(BEFORE_THE_FIRST_FRAME);
        Ok(())
    }

    /// Whether the process was stopped, and [`Input::Resumed`] has not been delivered yet. That time must not count.
    pub fn stood_still(&self) -> bool {
        self.inbox.notices.is_continued.load(Ordering::SeqCst)
    }

    /// The drawable area in cells: the terminal's size, up to [`SIZE_MAX`].
    pub fn area(&self) -> Rect {
        self.next.area
    }

    /// Composes one frame as a synchronized update. [`Self::show`] writes it.
    pub fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        self.frame_bytes.clear();
        self.frame_bytes.push_str(BEGIN_FRAME);
        if std::mem::take(&mut self.is_blank) {
            self.frame_bytes.push_str(CLEAR);
        }
        panic_injection::panic_if_asked("frame");
        self.next.reset();
        paint(&mut self.next);
        write_changes(&self.shown, &self.next, &mut self.frame_bytes);
        std::mem::swap(&mut self.shown, &mut self.next);
    }

    /// Writes the frame that was painted last. The terminal may be slow to take it, and shows it once its final bytes
    /// arrive; `before` runs right before those are written. A write error means that the terminal is gone.
    pub fn show(&mut self, before: impl FnOnce()) -> Result<(), Termination> {
        self.write(&self.frame_bytes)?;
        before();
        self.write(END_FRAME)
    }

    fn write(&self, text: &str) -> Result<(), Termination> {
        let notices = &self.inbox.notices;
        let must_end = || notices.ending().is_some();
        let written = guard::write_frame(&self.output, text.as_bytes(), must_end);
        written.map_err(|_| self.ending())
    }

    fn ending(&self) -> Termination {
        self.inbox.notices.ending().unwrap_or(Termination::Signal(SIGHUP))
    }

    /// Sleeps until input arrives or `timeout` microseconds have passed, then returns all pending input in order.
    ///
    /// Returns an empty list on a timeout, and a [`Termination`] if a signal or a hang-up ends the program.
    pub fn next_inputs(&mut self, timeout: Option<u64>) -> Result<Vec<Input>, Termination> {
        let timeout = timeout.map(Duration::from_micros);
        let deadline = timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        loop {
            self.handle_notices()?;
            self.inbox.drain();
            let is_late = deadline.is_some_and(|deadline| deadline <= Instant::now());
            if !self.inbox.inputs.is_empty() || is_late {
                return Ok(std::mem::take(&mut self.inbox.inputs));
            }
            self.inbox.wait(deadline)?;
        }
    }

    /// Whether [`Self::next_inputs`] would return at once. Does not block.
    pub fn has_input(&mut self) -> bool {
        self.inbox.drain();
        !self.inbox.inputs.is_empty() || self.inbox.notices.ending().is_some()
    }

    /// Restores the terminal and stops the whole job. Returns when the job is continued, after which the screen needs a
    /// full redraw. Fails with a message if no shell could continue it.
    pub fn suspend(&mut self) -> Result<(), &'static str> {
        if !signals::has_a_shell_that_waits() {
            return Err(NO_SHELL_WAITS);
        }
        self.inbox.wait_for_answers(ANSWERED_WITHIN);
        guard::restore();
        signals::stop_the_job();
        self.resume();
        take(&self.inbox.notices.is_continued);
        Ok(())
    }

    /// Sends a text to the terminal's clipboard.
    pub fn copy(&mut self, text: &str) -> io::Result<()> {
        clipboard::copy(text, &self.output)
    }

    /// Invalidates the screen, so that the next frame is drawn in full.
    pub fn forget(&mut self) {
        self.shown = Buffer::empty(area());
        self.next = self.shown.clone();
        self.is_blank = true;
    }

    fn handle_notices(&mut self) -> Result<(), Termination> {
        if let Some(ending) = self.inbox.notices.ending() {
            return Err(ending);
        }
        if take(&self.inbox.notices.is_stopped) && self.suspend().is_ok() {
            self.inbox.inputs.push(Input::Resumed);
        }
        if take(&self.inbox.notices.is_continued) {
            self.resume();
            self.inbox.inputs.push(Input::Resumed);
        }
        // Redraw even if the size is the same as before, because the terminal may have reflowed its lines.
        if take(&self.inbox.notices.is_resized) {
            self.forget();
            self.inbox.inputs.push(Input::Resize);
        }
        Ok(())
    }

    fn resume(&mut self) {
        // If this fails the terminal is gone, and the input thread reports that.
        let _ = self.guard.enter();
        self.forget();
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        self.inbox.wait_for_answers(ANSWERED_WITHIN);
    }
}

impl Inbox {
    fn new(arrivals: Receiver<LoopMessage>, notices: Arc<SignalFlags>) -> Self {
        let (decoder, inputs, now) = (Decoder::default(), Vec::new(), Instant::now());
        let (last_bytes, waits_since, asked_at) = (now, now, now);
        Self { arrivals, notices, decoder, last_bytes, waits_since, asked_at, inputs }
    }

    /// Waits for the replies to all queries, until `most` after the last query.
    fn wait_for_answers(&mut self, most: Duration) {
        let end = self.asked_at + most;
        self.drain();
        while self.decoder.awaits_answer && self.notices.ending().is_none() && Instant::now() < end
        {
            if self.wait(Some(end)).is_err() {
                return;
            }
            self.drain();
        }
    }

    /// Takes a bounded amount of pending input, so that endless input cannot starve drawing.
    fn drain(&mut self) {
        for _ in 0..ARRIVALS_MAX {
            let Ok(arrival) = self.arrivals.try_recv() else {
                break;
            };
            self.take(&arrival);
        }
        if self.timeout().is_some_and(|left| left.is_zero()) {
            self.decoder.settle(&mut self.inputs);
        }
        if self.decoder.awaits_answer && self.asked_at.elapsed() > ANSWERED_AT_ALL {
            self.decoder.awaits_answer = false;
        }
    }

    fn wait(&mut self, deadline: Option<Instant>) -> Result<(), Termination> {
        let until_due = deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
        let arrival = match until_due.into_iter().chain(self.timeout()).min() {
            Some(most) => self.arrivals.recv_timeout(most),
            None => self.arrivals.recv().map_err(RecvTimeoutError::from),
        };
        match arrival {
            Ok(arrival) => self.take(&arrival),
            Err(RecvTimeoutError::Timeout) => {}
            // Both threads have ended, so no input can ever arrive.
            Err(RecvTimeoutError::Disconnected) => return Err(Termination::Signal(SIGHUP)),
        }
        Ok(())
    }

    /// The time left until the incomplete sequence times out.
    fn timeout(&self) -> Option<Duration> {
        let timeout = Duration::from_micros(self.decoder.timeout()?);
        Some(timeout.saturating_sub(self.waits_since.elapsed()))
    }

    fn take(&mut self, arrival: &LoopMessage) {
        let LoopMessage::Bytes(bytes) = arrival else {
            return;
        };
        // Keys typed into a paste whose terminator was lost do not extend its timeout.
        let is_typed = self.decoder.awaits_end_mark()
            && bytes.len() <= KEY_BYTES_MAX
            && self.last_bytes.elapsed() > Duration::from_micros(KEY_TIMEOUT);
        self.last_bytes = Instant::now();
        self.decoder.feed(bytes, &mut self.inputs);
        if !is_typed || !self.decoder.awaits_end_mark() {
            self.waits_since = self.last_bytes;
        }
        panic_injection::panic_if_typed("loop", bytes);
    }
}

/// The drawable area of the terminal.
fn area() -> Rect {
    let size = size();
    Rect::new(0, 0, size.width.min(SIZE_MAX.0), size.height.min(SIZE_MAX.1))
}

pub fn columns() -> usize {
    size().width.into()
}

/// The terminal's size according to the kernel. Unlike `crossterm::terminal::size`, this never spawns a process.
fn size() -> Size {
    crossterm::terminal::window_size()
        .ok()
        .filter(|window| window.columns > 0 && window.rows > 0)
        .map_or(SIZE_UNKNOWN, |window| Size::new(window.columns, window.rows))
}
