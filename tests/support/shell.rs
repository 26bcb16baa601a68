//! The system's shell, for tests of the commands that the program prints: `sh`, or cmd on Windows.

use crate::support::cli::{Folder, RunOutput, run_command};
use crate::support::environment::clean_command;
use std::process::{Command, Stdio};

/// Runs a line in a folder, with the program on the path.
pub fn shell(folder: &Folder, line: &str) -> RunOutput {
    run_in(folder, &mut command(line))
}

pub fn run_in(folder: &Folder, command: &mut Command) -> RunOutput {
    command
        .current_dir(folder.path(""))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    run_command(command, b"")
}

#[cfg(unix)]
fn command(line: &str) -> Command {
    let mut command = clean_command("sh");
    command.args(["-c", line]);
    command
}

#[cfg(windows)]
fn command(line: &str) -> Command {
    use std::os::windows::process::CommandExt;
    let mut command = clean_command("cmd");
    command.args(["/d", "/c"]).raw_arg(line);
    command
}

/// A command with single quotes, as the program prints it on this system.
pub fn with_native_quotes(line: &str) -> String {
    if cfg!(windows) { line.replace('\'', "\"") } else { line.to_owned() }
}

/// The prefix for a command that must obey file permissions, which root does not. `None` if the test has to be left out.
#[cfg(unix)]
pub fn unprivileged() -> Option<&'static str> {
    if !rustix::process::geteuid().is_root() {
        return Some("");
    }
    crate::support::left_out::is_installed("setpriv")
        .then_some("setpriv --bounding-set=-dac_override,-dac_read_search")
}
