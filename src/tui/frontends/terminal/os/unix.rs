//! Unix: the tty, signals, job control and file modes.

use super::Notice;
use crate::tui::frontends::terminal::clipboard::{pipe_into, wait_briefly};
use crate::tui::frontends::terminal::environment::is_set;
use crate::tui::frontends::terminal::process_ids::ProcessIds;
use crate::tui::toolkit::terminal_info::TerminalInfo;
use rustix::event::{PollFd, PollFlags, poll};
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;
use rustix::process::{Signal, getpgrp, getpid, getsid, kill_current_process_group, kill_process};
use rustix::termios::{
    Action, InputModes, LocalModes, OptionalActions, OutputModes, QueueSelector, tcdrain, tcflow,
    tcflush, tcgetattr, tcgetpgrp, tcsetattr,
};
use signal_hook::consts::{SIGCONT, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGWINCH};
use signal_hook::iterator::Signals;
use std::fs::{DirBuilder, File};
use std::io::{self, BufRead, BufReader, IsTerminal};
use std::os::fd::AsFd;
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub(crate) use crossterm::terminal::enable_raw_mode;
pub(crate) use signal_hook::consts::SIGHUP;
pub(crate) use signal_hook::low_level::exit as exit_now;

pub(crate) type Input = File;
pub(crate) type Output = File;

/// The variable that names the home folder.
pub(crate) const HOME: &str = "HOME";

/// The characters that a file name cannot have, besides separators.
pub(crate) const FORBIDDEN_IN_NAMES: &[char] = &[];

pub(crate) const CANNOT_SUSPEND: &str =
    "cannot suspend: there is no shell that could resume this program";

/// The programs that put their input on a desktop's clipboard. Each fails at once where its desktop does not run.
const CLIPBOARD_PROGRAMS: [(&str, &[&str]); 4] = [
    ("pbcopy", &[]),
    ("wl-copy", &[]),
    ("xclip", &["-selection", "clipboard"]),
    ("xsel", &["--clipboard", "--input"]),
];

/// Local modes of a sane tty: echo, line editing and signals.
const SANE_LOCAL: LocalModes = LocalModes::ICANON
    .union(LocalModes::ECHO)
    .union(LocalModes::ISIG)
    .union(LocalModes::IEXTEN)
    .union(LocalModes::ECHOE)
    .union(LocalModes::ECHOK);

/// Always succeeds, because every tty passes escape sequences on.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on Windows")]
pub(crate) fn check_terminal() -> Result<(), &'static str> {
    Ok(())
}

/// Whether another job has the terminal, as after Ctrl-Z and `bg` or `kill %1`. Its modes then belong to that job.
pub(crate) fn is_in_background() -> bool {
    tcgetpgrp(io::stdin()).is_ok_and(|group| group != getpgrp())
}

/// Has the kernel stop the program for as long as it is in the background. Call this before [`notices`].
pub(crate) fn wait_for_foreground() {
    if is_in_background() {
        let _ = tcdrain(io::stdin());
    }
}

pub(crate) fn disable_raw_mode() -> io::Result<()> {
    if is_in_background() { Ok(()) } else { crossterm::terminal::disable_raw_mode() }
}

/// Does nothing: a Unix terminal allows selecting text whenever mouse reporting is off.
pub(crate) fn allow_text_selection(_is_allowed: bool) {}

/// Does `stty sane` if a killed program left the tty in raw mode. Returns whether it did.
///
/// Raw means no line editing, no echo, no signals and no output processing. Any other setting is assumed to be deliberate.
pub(crate) fn make_sane_if_raw() -> bool {
    let stdin = io::stdin();
    let Ok(mut modes) = tcgetattr(stdin.as_fd()) else { return false };
    let is_raw =
        !modes.local_modes.intersects(LocalModes::ICANON | LocalModes::ECHO | LocalModes::ISIG)
            && !modes.output_modes.contains(OutputModes::OPOST);
    if !is_raw {
        return false;
    }
    modes.local_modes |= SANE_LOCAL;
    modes.input_modes |= InputModes::ICRNL | InputModes::IXON;
    modes.output_modes |= OutputModes::OPOST | OutputModes::ONLCR;
    tcsetattr(stdin.as_fd(), OptionalActions::Now, &modes).is_ok()
}

/// Discards unread output, and lets blocked writes go on. If nothing reads the terminal, this is the only way to free its
/// buffer.
pub(crate) fn discard_output() {
    if is_in_background() {
        return;
    }
    // These calls fail only if the tty is gone.
    let stdout = io::stdout();
    let _ = tcflush(&stdout, QueueSelector::OFlush);
    // Linux does not wake blocked writers after a flush, but it does when output is resumed.
    let _ = tcflow(&stdout, Action::OOff);
    let _ = tcflow(&stdout, Action::OOn);
}

/// Makes the main thread return from a blocked write, by a harmless signal. Other threads do not notice it.
pub(crate) fn interrupt_main_thread() {
    let _ = kill_process(getpid(), Signal::WINCH);
}

/// A separate handle for standard output.
pub(crate) fn output() -> io::Result<File> {
    Ok(File::from(io::stdout().as_fd().try_clone_to_owned()?))
}

pub(crate) fn input() -> io::Result<Input> {
    Ok(File::from(io::stdin().as_fd().try_clone_to_owned()?))
}

/// Blocks until there is something to read. `kill %1` continues a stopped job in the background, where a blocked `read`
/// would stop it again at once. `poll` does not.
pub(crate) fn wait_for_input(input: &Input) {
    while poll(&mut [PollFd::new(input, PollFlags::IN)], None) == Err(Errno::INTR) {}
}

pub(crate) fn reopen_input() -> io::Result<Input> {
    File::open("/dev/tty")
}

/// Columns and rows according to the kernel. Unlike `crossterm::terminal::size`, this never spawns a process.
pub(crate) fn size() -> io::Result<(u16, u16)> {
    crossterm::terminal::window_size().map(|window| (window.columns, window.rows))
}

/// Adds what the environment does not say about the terminal.
pub(crate) fn complete_info(info: &mut TerminalInfo) {
    if info.hides_charset() {
        let output = Command::new("locale").arg("charmap").stderr(Stdio::null()).output();
        info.charmap = output.ok().and_then(|output| String::from_utf8(output.stdout).ok());
    } else if info.suggests_utf_8() && io::stdout().is_terminal() {
        // xterm exports its own locale, which may not be UTF-8. Assume UTF-8 for other terminals.
        info.charmap = Some(std::env::var("XTERM_LOCALE").unwrap_or_else(|_| "UTF-8".to_owned()));
    }
    if is_set("TMUX") && io::stdout().is_terminal() {
        info.limit_colors_to_tmux_client(describe_tmux_client);
    }
}

/// The `TERM` of the terminal that tmux runs in, and the features that tmux has detected in it, on one line.
fn describe_tmux_client() -> Option<String> {
    let mut command = background_command("tmux");
    command.args(["display-message", "-p", "#{client_termname} #{client_termfeatures}"]);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().ok()?;
    wait_briefly(&mut child, "tmux").ok().filter(ExitStatus::success)?;
    // tmux's server gets the pipe too, so do not wait for it to be closed.
    BufReader::new(child.stdout?).lines().next()?.ok()
}

pub(crate) fn below_home(home: &Path, subfolder: &str) -> PathBuf {
    home.join(subfolder)
}

pub(crate) fn create_private_folder(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Locks a folder until the file is closed. The error is [`io::ErrorKind::WouldBlock`] if it is already locked.
pub(crate) fn try_lock_folder(folder: &Path) -> io::Result<File> {
    let file = File::open(folder)?;
    flock(&file, FlockOperation::NonBlockingLockExclusive)?;
    Ok(file)
}

pub(crate) fn is_deleted(file: &File, _: &Path) -> io::Result<bool> {
    Ok(file.metadata()?.nlink() == 0)
}

/// Makes [`is_in_use`] true until the file is closed, however the process ends. A file system may not support that.
pub(crate) fn mark_in_use(file: &File) {
    let _ = flock(file, FlockOperation::NonBlockingLockShared);
}

pub(crate) fn is_in_use(path: &Path) -> bool {
    // On NFS, an exclusive lock needs write access.
    let file = File::options().read(true).write(true).open(path);
    let lock = |file| flock(file, FlockOperation::NonBlockingLockExclusive);
    file.is_ok_and(|file| lock(file) == Err(Errno::WOULDBLOCK))
}

/// Returns whether the desktop's clipboard has taken the text.
pub(crate) fn copy_to_desktop(text: &str) -> bool {
    CLIPBOARD_PROGRAMS.iter().any(|(program, arguments)| {
        pipe_into(program, arguments, text).is_ok_and(|status| status.success())
    })
}

/// A command that is not suspended together with this program.
pub(crate) fn background_command(program: &str) -> Command {
    let mut command = Command::new(program);
    command.process_group(0);
    command
}

/// Does what the signal would have done if it had not been caught.
pub(crate) fn reraise(signal: i32) {
    let _ = signal_hook::low_level::emulate_default_handler(signal);
}

/// Catches signals from now on. The iterator blocks until the next one.
pub(crate) fn notices(
    is_continued: &Arc<AtomicBool>,
    is_ending: &Arc<AtomicBool>,
) -> io::Result<impl Iterator<Item = Notice> + use<>> {
    // Set `is_continued` in the signal handler, not on the signal thread. SIGCONT resumes all threads at once, so the
    // main loop could otherwise miss the flag, and run ticks for the time that the process was stopped.
    signal_hook::flag::register(SIGCONT, Arc::clone(is_continued))?;
    let endings = [SIGTERM, SIGINT, SIGHUP, SIGQUIT];
    for signal in endings {
        signal_hook::flag::register(signal, Arc::clone(is_ending))?;
    }
    let mut signals = Signals::new(endings.into_iter().chain([SIGTSTP, SIGCONT, SIGWINCH]))?;
    Ok(std::iter::repeat_with(move || signals.wait()).flatten().map(|signal| match signal {
        SIGTSTP => Notice::Suspend,
        SIGCONT => Notice::Continued,
        SIGWINCH => Notice::Resized,
        _ => Notice::End(signal),
    }))
}

/// Stops the whole process group until it is continued. If a script started the program, the shell regains control only
/// once the script has stopped too. Returns at once if the group cannot be stopped.
pub(crate) fn stop_the_job() {
    // SIGSTOP, because this program catches SIGTSTP.
    let _ = kill_current_process_group(Signal::STOP);
}

/// Whether a shell with job control is waiting for this program, and so could continue it after a stop.
///
/// This is the kernel's test for an orphaned process group: is there a parent in the same session, but in another group? If
/// that cannot be determined, the answer is yes.
pub(crate) fn has_a_shell_that_waits() -> bool {
    let Some(this_process) = ProcessIds::read("self") else {
        // Without `/proc`, as on macOS, only one case is certain: a session's leader has no parent in its session.
        return getsid(None) != Ok(getpid());
    };
    let read_parent = |process: &ProcessIds| ProcessIds::read(process.parent);
    std::iter::successors(read_parent(&this_process), read_parent)
        .take_while(|ancestor| ancestor.session == this_process.session)
        .any(|ancestor| ancestor.group != this_process.group)
}
