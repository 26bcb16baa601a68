//! The environment of every child process. It is built from a list, so that the user's variables and start-up files
//! cannot change a result, and no test writes to the user's own folders.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, iter};

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_granary-tui");

/// The variables that programs need in order to start, and to find the folder for temporary files.
const INHERITED: &[&str] = if cfg!(windows) {
    &["ComSpec", "PATHEXT", "SystemDrive", "SystemRoot", "TEMP", "TMP", "windir"]
} else {
    &["LD_LIBRARY_PATH", "TMPDIR"]
};

/// A command that has only the [`variables`].
pub fn clean_command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.env_clear().envs(variables());
    command
}

/// Describes a terminal with 256 colours and UTF-8, a home folder for the tests, and a path that begins with the program.
pub fn variables() -> Vec<(&'static str, OsString)> {
    let home = Path::new(env!("CARGO_TARGET_TMPDIR")).join("home");
    fs::create_dir_all(&home).expect("there is room for a folder");
    let program_folder = Path::new(PROGRAM).parent().expect("it is in a folder");
    let mut variables = vec![
        ("PATH", path_beginning_with(program_folder)),
        (if cfg!(windows) { "LOCALAPPDATA" } else { "HOME" }, home.into()),
        ("TERM", "xterm-256color".into()),
        ("LC_ALL", "C.UTF-8".into()),
    ];
    variables.extend(inherited(INHERITED));
    variables
}

/// The user's values of those of these variables that are set.
pub fn inherited(names: &[&'static str]) -> impl Iterator<Item = (&'static str, OsString)> {
    names.iter().filter_map(|name| Some((*name, env::var_os(name)?)))
}

/// A value for `PATH` that puts `folder` before the system's programs.
pub fn path_beginning_with(folder: &Path) -> OsString {
    let folders = iter::once(folder.to_owned()).chain(program_folders());
    env::join_paths(folders).expect("no folder has a separator in its name")
}

/// The folders that hold the system's programs.
pub fn program_folders() -> Vec<PathBuf> {
    env::split_paths(&env::var_os("PATH").unwrap_or_else(|| "/usr/bin:/bin".into())).collect()
}
