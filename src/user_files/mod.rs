//! Replaces files without destroying the user's work.
//!
//! An empty file may be overwritten, and so may outdated output of Granary itself. Before overwriting any other file,
//! or a write-protected one, the window asks the user, and a command makes a backup with [`back_up_unless`].
//!
//! Relative paths stay relative, because a user may be able to write to the current folder but not to enter its parent.
//! The `tempfile` crate makes every path absolute, so it is not used here.

use std::env;
use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The longest chain of symbolic links that is followed, the same as on Linux.
const LINKS_MAX: usize = 40;
/// The most names that are tried for a new file.
const NAMES_MAX: usize = 10_000;
/// How much of a file is read to tell whether it may be replaced.
const INSPECTED_BYTES_MAX: u64 = 16 << 20;

/// The path of an unfinished file, which is deleted on drop unless it has been renamed.
#[derive(Debug)]
pub(crate) struct TempPath {
    path: PathBuf,
    is_renamed: bool,
}

impl TempPath {
    pub(crate) fn new(path: PathBuf) -> Self {
        Self { path, is_renamed: false }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn rename_to(mut self, target: &Path) -> io::Result<()> {
        fs::rename(&self.path, target)?;
        self.is_renamed = true;
        Ok(())
    }

    /// Like [`Self::rename_to`], but fails if the target exists.
    pub(crate) fn rename_if_free(self, target: &Path) -> io::Result<()> {
        if fs::hard_link(&self.path, target).is_ok() {
            return Ok(());
        }
        // The file system may lack hard links. Reserve the name with an empty file, which also fails if the target
        // exists.
        File::create_new(target)?;
        self.rename_to(target).inspect_err(|_| {
            let _ = fs::remove_file(target);
        })
    }
}

impl Drop for TempPath {
    fn drop(&mut self) {
        if !self.is_renamed {
            let _ = fs::remove_file(&self.path);
        }
    }
}

/// Creates the first of `name(1)`, `name(2)` and so on that does not exist. On Unix, only its owner can read a private file.
pub(crate) fn create_unused(
    name: impl Fn(usize) -> PathBuf,
    is_private: bool,
) -> io::Result<(File, PathBuf)> {
    let mut options = OpenOptions::new();
    options.read(true).write(true).create_new(true);
    if is_private {
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }
    for path in (1..=NAMES_MAX).map(name) {
        match options.open(&path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            result => return result.map(|file| (file, path)),
        }
    }
    Err(io::Error::other("there is no unused file name"))
}

/// Reads enough of a regular file to tell whether it may be replaced. Returns `None` if it is unreadable or write-protected.
pub(crate) fn inspect(path: &Path) -> Option<Vec<u8>> {
    let metadata = path.metadata().ok()?;
    if !metadata.is_file() || metadata.permissions().readonly() {
        return None;
    }
    let mut contents = Vec::new();
    File::open(path).ok()?.take(INSPECTED_BYTES_MAX).read_to_end(&mut contents).ok()?;
    Some(contents)
}

/// Backs up a file that is about to be replaced, unless it is empty or `is_superseded` accepts its contents. Returns a
/// message that tells the user where the backup is. `path` must not be a symbolic link.
pub(crate) fn back_up_unless(
    path: &Path,
    is_superseded: impl Fn(&[u8]) -> bool,
) -> io::Result<Option<String>> {
    let is_expendable = |contents: Vec<u8>| contents.is_empty() || is_superseded(&contents);
    if !path.is_file() || inspect(path).is_some_and(is_expendable) {
        return Ok(None);
    }
    let kept = move_to_backup(path, path)
        .or_else(|_| move_to_backup(path, &env::temp_dir().join("granary")))
        .map_err(|error| io::Error::other(format!("the existing file cannot be kept: {error}")))?;
    let (name, kept) = (path.display(), kept.display());
    Ok(Some(format!("{name} already existed; the old file is kept as {kept}")))
}

/// Moves a file to `BASE_PATH.bak`, `BASE_PATH.2.bak` and so on, or copies it if it cannot be moved.
fn move_to_backup(path: &Path, base_path: &Path) -> io::Result<PathBuf> {
    let name = |number| {
        let mut name = base_path.as_os_str().to_owned();
        name.push(if number == 1 { ".bak".to_owned() } else { format!(".{number}.bak") });
        PathBuf::from(name)
    };
    let is_private = true;
    let (mut copy, backup) = create_unused(name, is_private)?;
    if fs::rename(path, &backup).is_err() {
        let copied = File::open(path).and_then(|mut file| io::copy(&mut file, &mut copy));
        copied.and_then(|_| sync_if_supported(&copy)).inspect_err(|_| {
            let _ = fs::remove_file(&backup);
        })?;
        sync_parent_folder(&backup);
    }
    Ok(backup)
}

/// Copies the owner and group of `replaced` to `file`, as far as permissions allow.
#[cfg(unix)]
pub(crate) fn copy_owner(file: &File, replaced: &Metadata) {
    use std::os::unix::fs::{MetadataExt, fchown};
    // A user may be allowed to set the group, but not the owner.
    let _ = fchown(file, None, Some(replaced.gid()));
    let _ = fchown(file, Some(replaced.uid()), None);
}

#[cfg(not(unix))]
pub(crate) fn copy_owner(_: &File, _: &Metadata) {}

/// Syncs a file with `method`. Falls back to `fsync`, because some file systems on macOS lack `F_FULLFSYNC`.
pub(crate) fn sync_with(file: &File, method: fn(&File) -> io::Result<()>) -> io::Result<()> {
    match method(file) {
        #[cfg(unix)]
        Err(error) if is_unsupported(&error) => Ok(rustix::fs::fsync(file)?),
        result => result,
    }
}

/// Makes a file durable, unless its file system has no way to do that. Any other failure is an error.
pub fn sync_if_supported(file: &File) -> io::Result<()> {
    match sync_with(file, File::sync_all) {
        Err(error) if is_unsupported(&error) => Ok(()),
        result => result,
    }
}

/// Whether a sync has failed because the file system does not offer it.
fn is_unsupported(error: &io::Error) -> bool {
    #[cfg(unix)]
    let codes = [rustix::io::Errno::NOTSUP.raw_os_error(), rustix::io::Errno::NOTTY.raw_os_error()];
    // `ERROR_INVALID_FUNCTION` and `ERROR_NOT_SUPPORTED` of Windows.
    #[cfg(not(unix))]
    let codes = [1, 50];
    matches!(error.kind(), ErrorKind::Unsupported | ErrorKind::InvalidInput)
        || error.raw_os_error().is_some_and(|code| codes.contains(&code))
}

/// Makes a file's new name survive a power cut, where the system lets the user open and sync its folder.
pub(crate) fn sync_parent_folder(path: &Path) {
    let _ = File::open(folder_of(path)).and_then(|folder| sync_if_supported(&folder));
}

/// The folder that holds a file, which is `.` for a bare name.
pub(crate) fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Fails with an error that names the folder of `path`, if that folder does not exist.
pub fn check_folder(path: &Path) -> io::Result<()> {
    let folder = folder_of(path);
    if matches!(folder.try_exists(), Ok(false)) {
        let message = format!("the folder {} does not exist", folder.display());
        return Err(io::Error::new(ErrorKind::NotFound, message));
    }
    Ok(())
}

/// Resolves symbolic links, so that the target is replaced and the link stays. Stops at a [descriptor](is_descriptor).
pub(crate) fn follow_links(path: &Path) -> io::Result<PathBuf> {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        match fs::read_link(&path) {
            // A relative link is resolved from its own folder.
            Ok(target) if !is_descriptor(&path) => path.set_file_name(target),
            _ => return Ok(path),
        }
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

/// Whether a path names an open file of this process, as `/dev/fd/3` does.
pub(crate) fn is_descriptor(path: &Path) -> bool {
    let Ok(descriptors) = Path::new("/dev/fd").canonicalize() else { return false };
    folder_of(path).canonicalize().is_ok_and(|folder| folder == descriptors)
}

/// Whether a name is `-`, or leads to descriptor 1 as `/dev/stdout` does.
pub fn is_stdout(path: &Path) -> bool {
    path.as_os_str() == "-"
        || follow_links(path).is_ok_and(|path| path.ends_with("1") && is_descriptor(&path))
}
