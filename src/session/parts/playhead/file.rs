//! Tracks the file that the open play was read from, to notice when it changes.

/// A checksum of a file's contents. It detects edits that change neither the size nor the modification time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Version(u32);
impl Version {
    pub(crate) fn of(text: &[u8]) -> Self {
        Self(crc32fast::hash(text))
    }
}

/// The file of the open play.
#[derive(Clone, Debug)]
pub(crate) struct PlayFile {
    pub(crate) path: String,
    /// The version that is open.
    pub(crate) opened: Version,
    /// The latest version that the user knows of; `None` for a missing or empty file.
    pub(crate) noticed: Option<Version>,
}

impl PlayFile {
    /// Whether the file is known to differ from the open play.
    pub(crate) fn has_changed(&self) -> bool {
        self.noticed.unwrap_or_else(|| Version::of(b"")) != self.opened
    }
}
