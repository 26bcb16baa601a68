//! Discovery of the package's play files and their golden files.

use std::fs;
use std::path::{Path, PathBuf};

/// All files with this extension below the package's `folders`, sorted by path.
pub fn files_below(folders: &[&str], extension: &str) -> Vec<PathBuf> {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut folders: Vec<_> = folders.iter().map(|folder| package.join(folder)).collect();
    let mut found = Vec::new();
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
