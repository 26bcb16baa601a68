//! Copies a folder's files into memory, to restore them later or to check that they are unchanged.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The content of each file, by its path below the folder.
#[derive(Clone, PartialEq, Eq)]
pub struct FolderCopy(pub BTreeMap<PathBuf, Vec<u8>>);

impl FolderCopy {
    /// A file that a running server deletes meanwhile is left out.
    pub fn of(folder: &Path) -> Self {
        let mut files = BTreeMap::new();
        for entry in fs::read_dir(folder).expect("it can be listed") {
            let name = PathBuf::from(entry.expect("it has a name").file_name());
            let path = folder.join(&name);
            if path.is_dir() {
                files.extend(
                    Self::of(&path).0.into_iter().map(|(it, bytes)| (name.join(it), bytes)),
                );
            } else if let Ok(bytes) = fs::read(path) {
                files.insert(name, bytes);
            }
        }
        Self(files)
    }

    /// Replaces the contents of `folder` with this copy.
    pub fn restore(&self, folder: &Path) {
        fs::remove_dir_all(folder).expect("a folder can be deleted");
        for (name, bytes) in &self.0 {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().expect("it is in a folder")).expect("it can be made");
            fs::write(path, bytes).expect("it can be written");
        }
    }

    #[track_caller]
    pub fn assert_unchanged(&self, folder: &Path) {
        let now = Self::of(folder);
        let names = self.0.keys().chain(now.0.keys());
        let changed: Vec<_> = names.filter(|name| self.0.get(*name) != now.0.get(*name)).collect();
        assert!(changed.is_empty(), "{changed:?} changed");
    }
}

/// Changes a file in place.
pub fn edit(path: &Path, change: impl FnOnce(&mut Vec<u8>)) {
    let mut bytes = fs::read(path).expect("the file is there");
    change(&mut bytes);
    fs::write(path, bytes).expect("it can be written");
}
