//! The environment of every child process. It is built from a list, so that the user's variables and start-up files
//! cannot change a result, and no test writes to the user's own folders.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, iter};

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_granary-tui");

/// The variables that programs need in order to start, and to find the folder for temporary files. Without its cache of
/// modules, PowerShell starts slowly.
const INHERITED: &[&str] = if cfg!(windows) {
    &[
        "ComSpec",
        "PATHEXT",
        "PSModuleAnalysisCachePath",
        "SystemDrive",
        "SystemRoot",
        "TEMP",
        "TMP",
        "windir",
    ]
} else {
    &["LD_LIBRARY_PATH", "TMPDIR"]
};

/// A command that has only the [`variables`]. It starts outside the checkout's top level, where a play of the user could
/// take the place of a built-in one.
pub fn clean_command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.env_clear().envs(variables()).current_dir(home_folder());
    command
}

/// Describes a terminal with 256 colours and UTF-8, a home folder for the tests, and a path that begins with the program.
pub fn variables() -> Vec<(&'static str, OsString)> {
    let program_folder = Path::new(PROGRAM).parent().expect("it is in a folder");
    let mut variables = vec![
        ("PATH", path_beginning_with(program_folder)),
        (if cfg!(windows) { "LOCALAPPDATA" } else { "HOME" }, home_folder().into()),
        ("TERM", "xterm-256color".into()),
        ("LC_ALL", "C.UTF-8".into()),
    ];
    variables.extend(inherited(INHERITED));
    variables
}

/// A folder that is deleted on drop. Tests put its path into commands without quotes, and look for it on the screen. So on
/// Unix, `TMPDIR` is used only if it is short and plain.
pub fn temp_folder() -> tempfile::TempDir {
    let parent = env::temp_dir();
    let bytes = parent.as_os_str().as_encoded_bytes();
    let is_plain = bytes.len() <= 20
        && bytes.iter().all(|byte| byte.is_ascii_alphanumeric() || b"/._-".contains(byte));
    let parent = if is_plain || cfg!(windows) { &parent } else { Path::new("/tmp") };
    tempfile::tempdir_in(parent).expect("there is room for a folder")
}

fn home_folder() -> PathBuf {
    let home = Path::new(env!("CARGO_TARGET_TMPDIR")).join("home");
    fs::create_dir_all(&home).expect("there is room for a folder");
    home
}

/// The user's values of these variables, skipping unset ones.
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
