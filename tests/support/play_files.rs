//! Finds the package's plays, pages and sources, and skips the files that users, editors and file managers leave among them.
//!
//! `.ci/files` checks that no tracked file is skipped.

use super::golden;
use granary::play::{Play, parse_play};
use std::collections::BTreeSet;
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
            if !has_plain_name(&path) {
                continue;
            }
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

/// Rules out names such as `._a.play`, `.#a.rs` and `a copy.rs`.
fn has_plain_name(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().as_encoded_bytes();
    let is_plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"._-".contains(byte);
    !name.starts_with(b".") && name.iter().all(is_plain)
}

/// The plays below `folders` that have a golden file, or are about to get one.
pub fn plays_below(folders: &[&str]) -> Vec<PathBuf> {
    let mut plays = files_below(folders, "play");
    plays.retain(|play| golden::is_writing() || play.with_extension("events").exists());
    plays
}

/// The names of the manual's pages that the README links to, such as `window`.
pub fn manual_topics() -> BTreeSet<&'static str> {
    let links = include_str!("../../README.md").split("](assets/manual/").skip(1);
    links.filter_map(|link| link.split('.').next()).collect()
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

/// All plays that have golden files, in the order of their names.
pub fn play_files() -> Vec<PathBuf> {
    plays_below(&["assets/lessons", "assets/challenges", "assets/plays", "tests/plays"])
}
