//! All that the window needs of the operating system. `unix.rs` and `windows.rs` each define the names listed here.

#[cfg_attr(unix, path = "unix.rs")]
#[cfg_attr(windows, path = "windows.rs")]
mod system;

// The terminal.
pub(super) use system::{
    Input, Output, allow_text_selection, check_terminal, complete_info, disable_raw_mode,
    discard_output, enable_raw_mode, input, interrupt_main_thread, is_in_background,
    make_sane_if_raw, output, reopen_input, size, wait_for_foreground, wait_for_input,
};

// Signals and other programs.
pub(super) use system::{
    CANNOT_SUSPEND, background_command, copy_to_desktop, exit_now, notices, reraise,
};
pub(crate) use system::{SIGHUP, has_a_shell_that_waits, stop_the_job};

// Files.
pub(super) use system::{
    FORBIDDEN_IN_NAMES, HOME, below_home, create_private_folder, is_deleted, is_in_use,
    mark_in_use, try_lock_folder,
};

/// A notification from the operating system. On Unix, each comes from a signal.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Notice {
    Suspend,
    Continued,
    Resized,
    /// The program must end, because of this signal.
    End(i32),
}
