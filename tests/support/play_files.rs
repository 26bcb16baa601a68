//! Discovery of the package's play files and their golden files.

use granary::play::{Play, parse_play};
use std::fs;
use std::path::{Path, PathBuf};

/// All files with this extension below the package's `folders`, sorted by path.
pub fn files_below(folders: &[&str], extension: &str) -> Vec<PathBuf> {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut folders: Vec<_> = folders.iter().map(|folder| package.join(folder)).collect();
    let mut found = Vec::new();
    // Bounded: each folder is listed once.
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).expect("a folder of plays can be listed") {
            let path = entry.expect("a folder of plays can be listed").path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|other| other == extension) {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

pub fn read_play(path: &Path) -> Play {
    let text = fs::read_to_string(path).expect("a play is UTF-8 text");
    parse_play(&text).unwrap_or_else(|mistake| panic!("{}:{mistake}", relative_path(path)))
}

pub fn package_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

pub fn relative_path(path: &Path) -> String {
    path.strip_prefix(package_root()).unwrap_or(path).to_string_lossy().replace('\\', "/")
}

/// All files of the plays' folders with this extension, in the order of their names.
pub fn play_files(extension: &str) -> Vec<PathBuf> {
    let folders = ["assets/lessons", "assets/challenges", "assets/plays", "tests/plays"];
    files_below(&folders, extension)
}
