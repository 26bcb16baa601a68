//! File helpers for a server. Only the owner can read new files, and errors name the file.

use crate::user_files::{TempPath, folder_of, sync_if_supported, sync_with};
use anyhow::{Context, Result};
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// Returns an unpredictable number from the operating system's generator.
pub fn random() -> u64 {
    getrandom::u64().expect("the system has a random number generator")
}

/// The context of an error: `cannot write /a/b`.
pub fn cannot<'a>(verb: &'a str, path: &'a Path) -> impl FnOnce() -> String + 'a {
    move || format!("cannot {verb} {}", path.display())
}

/// Options for a file that only its owner may read.
pub fn private_options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.read(true).write(true).create(true).truncate(false).mode(0o600);
    options
}

/// Opens a file for reading and writing, and creates it if it is missing.
pub fn open(path: &Path) -> Result<File> {
    private_options().open(path).with_context(cannot("open", path))
}

/// A file's bytes; `None` if it does not exist.
pub fn read(path: &Path) -> Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some).with_context(cannot("read", path)),
    }
}

/// A file's length; `None` if it does not exist.
pub fn length(path: &Path) -> Result<Option<u64>> {
    match fs::metadata(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(|metadata| Some(metadata.len())).with_context(cannot("read", path)),
    }
}

/// Whether two paths lead to the same file or directory.
pub fn is_same_file(a: &Path, b: &Path) -> bool {
    let identity = |path| fs::metadata(path).ok().map(|metadata| (metadata.dev(), metadata.ino()));
    identity(a).is_some_and(|a| Some(a) == identity(b))
}

/// Returns the number of bytes that can be read before the first I/O error.
pub fn readable_length(path: &Path) -> u64 {
    let Ok(mut file) = File::open(path) else { return 0 };
    // A longer read may fail as a whole for one bad sector.
    let mut sector = [0; 4096];
    let mut length = 0;
    while let Ok(count @ 1..) = file.read(&mut sector) {
        length += count as u64;
    }
    length
}

/// Makes a file's data durable. Fails if the file system cannot do that, because Raft depends on it.
pub fn sync(file: &File) -> io::Result<()> {
    sync_with(file, File::sync_data)
}

/// Makes a file's name durable, by syncing its directory. Some file systems, such as SMB, cannot sync a directory.
/// Nothing more can be done there.
pub fn sync_parent_dir(path: &Path) -> Result<()> {
    let directory = folder_of(path);
    let handle = match File::open(directory) {
        // A directory without read permission cannot be opened, so sync all file systems instead.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => {
            rustix::fs::sync();
            return Ok(());
        }
        handle => handle.with_context(cannot("sync", directory))?,
    };
    sync_if_supported(&handle).with_context(cannot("sync", directory))
}

/// Creates a directory and its parents, durably.
pub fn create_directory(path: &Path) -> Result<()> {
    let missing: Vec<_> = path.ancestors().take_while(|path| !path.exists()).collect();
    let result = DirBuilder::new().recursive(true).mode(0o700).create(path);
    result.with_context(cannot("create", path))?;
    missing.into_iter().try_for_each(sync_parent_dir)
}

/// Writes a whole file and syncs it. Deletes the file if that fails, for example on a full disk.
pub fn write(path: &Path, bytes: &[u8]) -> Result<()> {
    let result = private_options().truncate(true).open(path).and_then(|mut file| {
        file.write_all(bytes)?;
        sync(&file)
    });
    if result.is_err() {
        let _ = fs::remove_file(path);
    }
    result.with_context(cannot("write", path))
}

/// Replaces a file atomically: a crash leaves the old one or the new one.
pub fn replace(path: &Path, bytes: &[u8]) -> Result<()> {
    let mut file = TempFile::at(path.with_extension("new"))?;
    file.append(bytes)?;
    file.sync()?;
    file.persist_as(path)
}

/// Creates a file unless it exists. If several processes try at once, one of them wins.
pub fn create_once(path: &Path, bytes: &[u8]) -> Result<()> {
    let mut file = TempFile::beside(path)?;
    file.append(bytes)?;
    file.sync()?;
    let result = fs::hard_link(file.path(), path).or_else(|_| {
        // The file exists, or the file system has no links: a lock on the directory decides who is first.
        let directory = File::open(folder_of(path))?;
        let _ = flock(&directory, FlockOperation::LockExclusive);
        if path.exists() { Ok(()) } else { file.path.rename_to(path) }
    });
    result.with_context(cannot("create", path))?;
    sync_parent_dir(path)
}

#[derive(Debug)]
pub enum Lock {
    /// This process holds the lock until the file is closed.
    Held(File),
    /// Another process holds the lock.
    Busy,
    /// The lock file does not exist.
    Missing,
}

/// Locks a folder without writing to it.
pub fn lock(folder: &Path) -> Result<Lock> {
    lock_with(private_options().create(false), FlockOperation::NonBlockingLockExclusive, folder)
}

/// Takes a shared lock, which keeps the server from starting but allows other readers. Works on a read-only disk.
pub fn lock_for_reading(folder: &Path) -> Result<Lock> {
    lock_with(File::options().read(true), FlockOperation::NonBlockingLockShared, folder)
}

/// Creates and locks a missing lock file. Returns [`Lock::Busy`] if another process has created it first.
pub fn create_lock(folder: &Path) -> Result<Lock> {
    lock_with(private_options().create_new(true), FlockOperation::NonBlockingLockExclusive, folder)
}

fn lock_with(options: &OpenOptions, operation: FlockOperation, folder: &Path) -> Result<Lock> {
    let path = folder.join("lock");
    let file = match options.open(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Lock::Missing),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => return Ok(Lock::Busy),
        file => file.with_context(cannot("open", &path))?,
    };
    match flock(&file, operation) {
        Ok(()) => Ok(Lock::Held(file)),
        Err(Errno::WOULDBLOCK) => Ok(Lock::Busy),
        Err(error) => Err(io::Error::from(error)).with_context(cannot("lock", &path)),
    }
}

/// Whether an operation failed for lack of space on the disk, or in the user's quota.
pub fn is_disk_full(error: &anyhow::Error) -> bool {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
    causes.any(|cause| matches!(cause.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded))
}

/// Whether an operation failed because this user may not do it.
pub fn is_forbidden(error: &anyhow::Error) -> bool {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
    causes.any(|cause| cause.kind() == ErrorKind::PermissionDenied)
}

/// The files in a folder whose names match.
pub fn find_all(folder: &Path, matches: impl Fn(&str) -> bool) -> Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder).with_context(cannot("read", folder))? {
        let entry = entry.with_context(cannot("read", folder))?;
        if entry.file_name().to_str().is_some_and(&matches) {
            paths.push(entry.path());
        }
    }
    Ok(paths)
}

/// Deletes the files in a folder whose names match.
pub fn remove_all(folder: &Path, matches: impl Fn(&str) -> bool) -> Result<()> {
    for path in find_all(folder, matches)? {
        fs::remove_file(&path).with_context(cannot("delete", &path))?;
    }
    Ok(())
}

/// Appends up to `max_bytes` bytes from an offset of a file to a vector; returns their number.
pub fn read_at(
    mut file: &File,
    offset: u64,
    max_bytes: usize,
    buffer: &mut Vec<u8>,
) -> io::Result<usize> {
    file.seek(SeekFrom::Start(offset))?;
    buffer.reserve(max_bytes);
    file.take(max_bytes as u64).read_to_end(buffer)
}

/// A temporary file that is deleted on drop unless it has been renamed.
///
/// If a crash leaves one in a server's folder, the next startup deletes it. One left beside a backup is never deleted.
#[derive(Debug)]
pub struct TempFile {
    pub file: File,
    path: TempPath,
    unsynced_bytes: usize,
    sync: fn(&File) -> io::Result<()>,
}

impl TempFile {
    const SUFFIX: &str = ".tmp";
    /// The file is synced after this many bytes, because a sync of the log may have to wait for other files' unsynced
    /// data.
    const UNSYNCED_BYTES_MAX: usize = 4 << 20;

    /// A new file whose name begins with that of `sibling`.
    pub fn beside(sibling: &Path) -> Result<Self> {
        let mut path = sibling.as_os_str().to_owned();
        let random_32_bits = random() >> 32;
        path.push(format!(".{random_32_bits:08x}{}", Self::SUFFIX));
        Self::at(path.into())
    }

    /// Allows a file system that cannot sync. This is only for files that no server relies on, such as a backup.
    pub fn with_optional_sync(self) -> Self {
        Self { sync: sync_if_supported, ..self }
    }

    /// The inverse of [`Self::beside`]: returns `log` for `log.0123abcd.tmp`, and `None` for a name of another form.
    pub fn sibling_of(name: &str) -> Option<&str> {
        let (sibling, random) = name.strip_suffix(Self::SUFFIX)?.rsplit_once('.')?;
        u32::from_str_radix(random, 16).is_ok().then_some(sibling)
    }

    fn at(path: PathBuf) -> Result<Self> {
        let file =
            private_options().truncate(true).open(&path).with_context(cannot("open", &path))?;
        Ok(Self { file, path: TempPath::new(path), unsynced_bytes: 0, sync })
    }

    pub fn path(&self) -> &Path {
        self.path.path()
    }

    pub fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.file.write_all(bytes).with_context(cannot("write", self.path()))?;
        self.unsynced_bytes += bytes.len();
        if self.unsynced_bytes >= Self::UNSYNCED_BYTES_MAX { self.sync() } else { Ok(()) }
    }

    pub fn sync(&mut self) -> Result<()> {
        self.unsynced_bytes = 0;
        (self.sync)(&self.file).with_context(cannot("sync", self.path()))
    }

    /// Gives the file its final name, and syncs the directory. Call [`Self::sync`] first.
    pub fn persist_as(self, path: &Path) -> Result<()> {
        self.rename_to(path)?;
        sync_parent_dir(path)
    }

    /// Like [`Self::persist_as`], but the name is not durable yet.
    pub fn rename_to(self, path: &Path) -> Result<()> {
        self.path.rename_to(path).with_context(cannot("replace", path))
    }
}
