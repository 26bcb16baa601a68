//! Exit of a program in a pseudo-terminal: its code, its timing, and whether it restored the terminal.

use super::wait::{Deadline, TIMEOUT};
use super::{INITIAL_SCREEN, Pty, modes, pty_size};
use portable_pty::{ExitStatus, native_pty_system};
use std::sync::atomic::Ordering;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Instant;
use vt100::{MouseProtocolEncoding, MouseProtocolMode};

/// The signals that may end a program: a prefix of the system's description, and the number.
const SIGNALS: &[(&str, u32)] = &[
    ("Hangup", 1),
    ("Interrupt", 2),
    ("Quit", 3),
    ("Killed", 9),
    ("Terminated", 15),
    ("File size limit", 25),
];

/// How and when a program ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Exit {
    /// The exit code as a shell reports it: 128 plus the signal's number if a signal ended it.
    pub code: u32,
    pub is_by_signal: bool,
    pub at: Instant,
}

/// A program's exit, and its output.
pub struct End {
    /// The exit code as a shell reports it.
    pub code: u32,
    pub exit: Exit,
    /// The final screen.
    pub shown: String,
    /// All bytes that it wrote.
    pub written: Vec<u8>,
}

impl Pty {
    /// Reads the terminal until the program exits, and asserts that the terminal was restored.
    pub fn end(mut self) -> End {
        let exit = self.wait_for_exit();
        End {
            code: exit.code,
            exit,
            shown: self.shown(),
            written: std::mem::take(&mut self.written),
        }
    }

    /// Like [`Self::end`], but keeps the terminal for further checks.
    pub fn wait_for_exit(&mut self) -> Exit {
        self.read_to_the_end();
        self.assert_restored();
        self.wait_for_exit_unread()
    }

    /// Like [`Self::wait_for_exit`], but does not read the terminal until the program has exited.
    pub fn wait_for_exit_then_read(&mut self) -> Exit {
        self.wait_for_exit_unread();
        self.wait_for_exit()
    }

    fn read_to_the_end(&mut self) {
        let deadline = Deadline::start();
        loop {
            match self.receive(&deadline) {
                Ok(bytes) => self.process_output(&bytes),
                Err(RecvTimeoutError::Disconnected) => return,
                Err(RecvTimeoutError::Timeout) => {
                    panic!("somebody still holds the terminal:\n{}", self.shown())
                }
            }
        }
    }

    /// Waits for the program to exit, without reading the terminal.
    pub fn wait_for_exit_unread(&mut self) -> Exit {
        if let Some(exit) = self.exit {
            return exit;
        }
        let Ok((status, at)) = self.exits.recv_timeout(TIMEOUT) else {
            panic!("still running:\n{}", self.shown());
        };
        *self.exit.insert(exit(&status, at))
    }

    /// Closes the terminal, as closing its window would, and waits for the program to exit. Also returns the time of
    /// closing.
    ///
    /// Ctrl-L makes the program draw, so that our reader thread wakes up and releases the terminal. `before` runs just
    /// before the final close.
    pub fn close(mut self, before: impl FnOnce()) -> (Exit, Instant) {
        self.stop_reader.store(true, Ordering::SeqCst);
        self.press("\x0c");
        let deadline = Deadline::start();
        while self.receive(&deadline).is_ok() {}
        self.keys = Box::new(std::io::sink());
        let other = native_pty_system().openpty(pty_size(1, 1));
        let other = other.expect("the machine has pseudo-terminals").master;
        before();
        let at = Instant::now();
        self.master = other;
        (self.wait_for_exit_unread(), at)
    }

    /// Asserts that the terminal is restored: the main screen with its old contents, no attributes, a visible cursor, no
    /// mouse or bracketed paste, and the same termios modes. New output may follow the old contents.
    pub fn assert_restored(&self) {
        let screen = self.screen();
        assert!(!screen.alternate_screen(), "alternate screen left on");
        assert!(!screen.hide_cursor(), "cursor left hidden");
        assert!(!screen.bracketed_paste(), "bracketed paste left on");
        assert!(!screen.application_keypad() && !screen.application_cursor());
        assert_eq!(screen.mouse_protocol_mode(), MouseProtocolMode::None);
        let encoding = screen.mouse_protocol_encoding();
        assert_eq!(encoding, MouseProtocolEncoding::Default);
        let attributes = screen.attributes_formatted();
        assert_eq!(attributes, self.screen_before.attributes_formatted());
        assert_eq!(self.modes_before, modes(&*self.master), "modes of the line");
        // After a resize, the terminal itself may have moved lines.
        if !self.is_resized {
            self.assert_untouched();
        }
    }

    /// Asserts that the main screen still has its old contents, with their colours.
    fn assert_untouched(&self) {
        let width = self.screen().size().1.get();
        let lines = INITIAL_SCREEN.lines().count();
        let top = |screen: &vt100::Screen| -> Vec<String> {
            screen.rows_formatted(0, width).take(lines).collect()
        };
        assert_eq!(top(self.screen()), top(&self.screen_before));
    }

    /// Asserts that the main screen and the cursor are exactly as before.
    pub fn assert_nothing_printed(&self) {
        assert_eq!(self.screen().state_formatted(), self.screen_before.state_formatted());
    }
}

fn exit(status: &ExitStatus, at: Instant) -> Exit {
    let number = status.signal().map(|name| {
        let found = SIGNALS.iter().find(|(begin, _)| name.starts_with(begin));
        found.unwrap_or_else(|| panic!("ended by {name}")).1
    });
    Exit {
        code: number.map_or(status.exit_code(), |number| 128 + number),
        is_by_signal: number.is_some(),
        at,
    }
}
