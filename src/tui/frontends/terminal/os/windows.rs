//! Windows: the console in its virtual terminal modes, where it reads and writes the same sequences as a Unix terminal.
//!
//! The flags are described in <https://learn.microsoft.com/windows/console/setconsolemode>.

use super::Notice;
use crate::tui::toolkit::terminal_info::TerminalInfo;
use crossterm_winapi::{Console, ConsoleMode, Handle, InputRecord, ScreenBuffer};
use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::{self, IsTerminal, Read, Write};
use std::ops::Range;
use std::os::windows::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock, mpsc};
use std::{env, iter};

pub(crate) use crossterm::terminal::size;
pub(crate) use input as reopen_input;
pub(crate) use std::process::exit as exit_now;

/// Windows has no signals. These constants give the same exit codes as on Unix.
pub(crate) const SIGHUP: i32 = 1;
const SIGINT: i32 = 2;

pub(crate) const HOME: &str = "LOCALAPPDATA";

/// The characters that a file name cannot have. With a colon, a write would succeed, but into an NTFS alternate data
/// stream.
pub(crate) const FORBIDDEN_IN_NAMES: &[char] = &['<', '>', ':', '"', '|', '?', '*'];

pub(crate) const CANNOT_SUSPEND: &str =
    "Windows cannot suspend a program; open another terminal instead";

const ENABLE_WINDOW_INPUT: u32 = 0x8;
const ENABLE_QUICK_EDIT_MODE: u32 = 0x40;
const ENABLE_EXTENDED_FLAGS: u32 = 0x80;
const ENABLE_VIRTUAL_TERMINAL_INPUT: u32 = 0x200;
/// No echo and no line editing, and Ctrl-C is a key.
const RAW_INPUT: u32 = ENABLE_WINDOW_INPUT | ENABLE_EXTENDED_FLAGS | ENABLE_VIRTUAL_TERMINAL_INPUT;

const ENABLE_PROCESSED_OUTPUT: u32 = 0x1;
const ENABLE_VIRTUAL_TERMINAL_PROCESSING: u32 = 0x4;
/// Without it, a character in the bottom right corner scrolls the screen.
const DISABLE_NEWLINE_AUTO_RETURN: u32 = 0x8;
const RAW_OUTPUT: u32 =
    ENABLE_PROCESSED_OUTPUT | ENABLE_VIRTUAL_TERMINAL_PROCESSING | DISABLE_NEWLINE_AUTO_RETURN;

/// The Alt key. A character that is typed as an Alt code arrives when this key is released.
const VK_MENU: u16 = 0x12;
const HIGH_SURROGATES: Range<u16> = 0xd800..0xdc00;

static ORIGINAL_MODES: OnceLock<Modes> = OnceLock::new();

static NOTICES: OnceLock<mpsc::Sender<Notice>> = OnceLock::new();

#[derive(Clone, Copy)]
struct Modes {
    input: u32,
    output: u32,
}

impl Modes {
    fn read() -> io::Result<Self> {
        Ok(Self { input: input_mode()?.mode()?, output: output_mode()?.mode()? })
    }

    /// Tries to set both, even if one fails.
    fn set(self) -> io::Result<()> {
        input_mode()?.set_mode(self.input).and(output_mode()?.set_mode(self.output))
    }
}

fn input_mode() -> io::Result<ConsoleMode> {
    Handle::input_handle().map(ConsoleMode::from)
}

fn output_mode() -> io::Result<ConsoleMode> {
    Handle::output_handle().map(ConsoleMode::from)
}

/// Checks that raw mode can be enabled. It cannot on a legacy console, or on the pipes that some versions of Git Bash
/// present as a terminal.
pub(crate) fn check_terminal() -> Result<(), &'static str> {
    let result = enable_raw_mode();
    let _ = disable_raw_mode();
    result.map_err(|_| "this console cannot show it, so use Windows Terminal")
}

pub(crate) fn enable_raw_mode() -> io::Result<()> {
    let current = Modes::read()?;
    let original = ORIGINAL_MODES.get_or_init(|| current);
    Modes { input: RAW_INPUT, output: original.output | RAW_OUTPUT }.set()
}

pub(crate) fn disable_raw_mode() -> io::Result<()> {
    ORIGINAL_MODES.get().map_or(Ok(()), |original| original.set())
}

/// Switches Quick Edit mode. The classic console either selects text with the mouse or reports mouse events, never
/// both.
pub(crate) fn allow_text_selection(is_allowed: bool) {
    let mode = if is_allowed { RAW_INPUT | ENABLE_QUICK_EDIT_MODE } else { RAW_INPUT };
    // This fails only if the console is gone.
    let _ = input_mode().and_then(|input| input.set_mode(mode));
}

/// Does nothing: PowerShell and cmd reset the console modes after each program.
pub(crate) fn make_sane_if_raw() -> bool {
    false
}

/// A console has no queue of output that could be discarded.
pub(crate) fn discard_output() {}

/// Does nothing: Windows has no signal that interrupts a blocked write.
pub(crate) fn interrupt_main_thread() {}

/// Fills in `TERM` and the locale, which Windows does not set. The classic console gets no locale, so the window draws
/// only ASCII there.
pub(crate) fn complete_info(info: &mut TerminalInfo) {
    info.term.get_or_insert_with(|| "xterm-256color".to_owned());
    if !is_classic_console() {
        info.lang.get_or_insert_with(|| "C.UTF-8".to_owned());
    }
}

/// Whether the output goes to the classic console window, whose fonts lack braille and many symbols.
///
/// Windows Terminal sets `WT_SESSION` only in shells that it has started itself, so the buffer is checked too. Modern
/// terminals keep their own scrollback, so only the classic console has a buffer that is taller than its window.
fn is_classic_console() -> bool {
    if env::var_os("WT_SESSION").is_some() || !io::stdout().is_terminal() {
        return false;
    }
    ScreenBuffer::current().and_then(|buffer| buffer.info()).is_ok_and(|info| {
        let window = info.terminal_window();
        info.buffer_size().height > window.bottom - window.top + 1
    })
}

/// Writes UTF-16, because bytes would be read in the console's code page. Each write must hold whole characters.
#[derive(Debug)]
pub(crate) struct Output(Console);

pub(crate) fn output() -> io::Result<Output> {
    Console::output().map(Output)
}

impl Write for &Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write_char_buffer(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Reads input records, as UTF-8. `io::stdin` would miss a new size, and take Ctrl-Z for the end of the file.
pub(crate) struct Input {
    console: Console,
    /// The first half of a character whose second half has not arrived yet.
    high_surrogate: Option<u16>,
    unread: VecDeque<u8>,
}

pub(crate) fn input() -> io::Result<Input> {
    let console = Console::from(Handle::input_handle()?);
    Ok(Input { console, high_surrogate: None, unread: VecDeque::new() })
}

impl Read for Input {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            // Only the first of these two reads waits.
            let first = self.console.read_single_input_event()?;
            let mut units = Vec::from_iter(self.high_surrogate);
            for record in iter::once(first).chain(self.console.read_console_input()?) {
                if let InputRecord::WindowBufferSizeEvent(_) = record {
                    notify(Notice::Resized);
                } else if let InputRecord::KeyEvent(key) = record
                    && key.u_char != 0
                    && (key.key_down || key.virtual_key_code == VK_MENU)
                {
                    units.extend(iter::repeat_n(key.u_char, key.repeat_count.max(1).into()));
                }
            }
            self.high_surrogate = units.pop_if(|unit| HIGH_SURROGATES.contains(unit));
            self.unread.extend(String::from_utf16_lossy(&units).bytes());
        }
        self.unread.read(buffer)
    }
}

/// Catches Ctrl-Break from now on. Closing the console ends the program at once, but the run is saved with every frame.
pub(crate) fn notices(
    _is_continued: &Arc<AtomicBool>,
    _is_ending: &Arc<AtomicBool>,
) -> io::Result<mpsc::IntoIter<Notice>> {
    let (sender, receiver) = mpsc::channel();
    let _ = NOTICES.set(sender);
    ctrlc::set_handler(|| notify(Notice::End(SIGINT))).map_err(io::Error::other)?;
    Ok(receiver.into_iter())
}

fn notify(notice: Notice) {
    if let Some(sender) = NOTICES.get() {
        let _ = sender.send(notice);
    }
}

/// Does nothing: on Windows, a parent process sees only the exit code.
pub(crate) fn reraise(_signal: i32) {}

/// Windows has no job control.
pub(crate) fn has_a_shell_that_waits() -> bool {
    false
}

pub(crate) fn stop_the_job() {}

pub(crate) fn is_in_background() -> bool {
    false
}

pub(crate) fn wait_for_foreground() {}

pub(crate) fn wait_for_input(_input: &Input) {}

pub(crate) fn background_command(program: &str) -> Command {
    Command::new(program)
}

pub(crate) fn copy_to_desktop(text: &str) -> bool {
    clipboard_win::set_clipboard_string(text).is_ok()
}

/// Sessions and progress share one folder.
pub(crate) fn below_home(home: &Path, _subfolder: &str) -> PathBuf {
    home.to_owned()
}

const ERROR_SHARING_VIOLATION: i32 = 32;

/// Locks a folder until the file is closed. The error is [`io::ErrorKind::WouldBlock`] if it is already locked.
pub(crate) fn try_lock_folder(folder: &Path) -> io::Result<File> {
    match File::options().append(true).create(true).share_mode(0).open(folder.join("lock")) {
        Err(error) if error.raw_os_error() == Some(ERROR_SHARING_VIOLATION) => {
            Err(io::ErrorKind::WouldBlock.into())
        }
        result => result,
    }
}

pub(crate) fn create_private_folder(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)
}

#[expect(clippy::unnecessary_wraps, reason = "it can fail on Unix")]
pub(crate) fn is_deleted(_: &File, path: &Path) -> io::Result<bool> {
    Ok(!path.exists())
}

/// Does nothing: [`is_in_use`] can detect any open handle.
pub(crate) fn mark_in_use(_: &File) {}

pub(crate) fn is_in_use(path: &Path) -> bool {
    let unshared = File::options().read(true).share_mode(0).open(path);
    unshared.is_err_and(|error| error.raw_os_error() == Some(ERROR_SHARING_VIOLATION))
}
