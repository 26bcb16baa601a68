//! TTY line discipline: recovery from raw mode, and discarding pending output.

use rustix::process::{Signal, getpid, kill_process};
use rustix::termios::{
    InputModes, LocalModes, OptionalActions, OutputModes, QueueSelector, Termios, tcflush,
    tcgetattr, tcsetattr,
};
use std::io;
use std::os::fd::AsFd;

/// Local modes of a sane tty: echo, line editing and signals.
const SANE_LOCAL: LocalModes = LocalModes::ICANON
    .union(LocalModes::ECHO)
    .union(LocalModes::ISIG)
    .union(LocalModes::IEXTEN)
    .union(LocalModes::ECHOE)
    .union(LocalModes::ECHOK);

/// Does `stty sane` if a killed program left the tty in raw mode. Returns whether it did.
///
/// Raw means no line editing, no echo, no signals and no output processing. Any other setting is assumed to be deliberate.
pub(super) fn make_sane_if_raw() -> bool {
    let stdin = io::stdin();
    let Ok(mut modes) = tcgetattr(stdin.as_fd()) else {
        return false;
    };
    let lacks = |modes: &Termios, what| !modes.local_modes.contains(what);
    let is_raw = lacks(&modes, LocalModes::ICANON)
        && lacks(&modes, LocalModes::ECHO)
        && lacks(&modes, LocalModes::ISIG)
        && !modes.output_modes.contains(OutputModes::OPOST);
    if !is_raw {
        return false;
    }
    modes.local_modes |= SANE_LOCAL;
    modes.input_modes |= InputModes::ICRNL | InputModes::IXON;
    modes.output_modes |= OutputModes::OPOST | OutputModes::ONLCR;
    tcsetattr(stdin.as_fd(), OptionalActions::Now, &modes).is_ok()
}

/// Discards unread output. If nothing reads the terminal, this is the only way to free its buffer.
pub(super) fn discard_output() {
    // A tty that cannot be flushed is gone.
    let _ = tcflush(io::stdout().as_fd(), QueueSelector::OFlush);
}

/// Wakes threads that are blocked in a write. The kernel does not wake them after a flush, so a harmless signal has to.
pub(super) fn wake_writers() {
    let _ = kill_process(getpid(), Signal::WINCH);
}
