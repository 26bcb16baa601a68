//! Exit codes that all commands share.

pub const SUCCESS: u8 = 0;
/// The command ran, and its verdict is negative: a play failed, `find` found nothing, a log is damaged, and so on.
pub const FAILED: u8 = 1;
/// The command could not run: an option or a file is invalid, or there is no terminal.
pub const USAGE_ERROR: u8 = 2;
