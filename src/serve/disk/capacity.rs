//! Measures how much disk space a server has for its log and snapshots.

use super::files::{self, TempFile};
use super::snapshot_file;
use super::space::is_expendable;
use rustix::fs::{FallocateFlags, fallocate};
use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The size of the file that tests whether the disk reports its free space correctly.
const PROBE_BYTES: u64 = 64 << 10;
const PROBE_ATTEMPTS: u64 = 3;
/// If it does not, the server tries to allocate twice its capacity, but at least this much.
const ALLOCATION_BYTES_MIN: u64 = 64 << 20;
/// The pause after a probe that has found no more space.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);
/// The unit of `st_blocks`.
const STAT_BLOCK_BYTES: u64 = 512;

/// A file system's size, and the part of it that an ordinary user may still fill, in bytes.
#[derive(Clone, Copy, Debug)]
pub struct DiskSize {
    pub total: u64,
    pub free: u64,
}

impl DiskSize {
    /// Measures the disk that holds a file or folder. Returns `None` if the system cannot tell.
    pub fn of(file: &File) -> Option<Self> {
        // The counts of `statvfs` have only 32 bits on macOS.
        #[cfg(target_vendor = "apple")]
        let (disk, block_bytes) =
            rustix::fs::fstatfs(file).ok().map(|disk| (disk, u64::from(disk.f_bsize)))?;
        #[cfg(not(target_vendor = "apple"))]
        let disk = rustix::fs::fstatvfs(file).ok()?;
        #[cfg(not(target_vendor = "apple"))]
        let block_bytes = disk.f_frsize;
        let total = disk.f_blocks.saturating_mul(block_bytes);
        let free = disk.f_bavail.saturating_mul(block_bytes);
        // Some network file systems report a size of zero.
        (total > 0).then_some(Self { total, free })
    }
}

/// The disk space that would be free without the server's log, snapshots and record.
#[derive(Debug)]
pub struct DiskCapacity {
    folder: PathBuf,
    /// The capacity according to the file system.
    reported_bytes: u64,
    /// The capacity according to the last successful [`Self::probe`].
    proven_bytes: u64,
    next_probe_at: Instant,
}

impl DiskCapacity {
    pub fn of(folder: &Path) -> Self {
        let mut capacity = Self {
            folder: folder.to_owned(),
            reported_bytes: u64::MAX,
            proven_bytes: 0,
            next_probe_at: Instant::now(),
        };
        capacity.measure();
        capacity
    }

    pub fn bytes(&self) -> u64 {
        self.reported_bytes.max(self.proven_bytes)
    }

    /// Asks the file system again, and keeps the last answer if that fails. No thread may be writing or deleting a
    /// snapshot meanwhile, because that file would count as another program's.
    pub fn measure(&mut self) {
        if let Ok(folder) = File::open(&self.folder)
            && let Some(disk) = DiskSize::of(&folder)
            && let Some(own_bytes) = self.own_bytes()
        {
            self.reported_bytes = disk.free.saturating_add(own_bytes);
        }
    }

    /// Looks for space that the file system does not report, and returns whether the capacity has grown. For example,
    /// btrfs reports none while its metadata is full.
    pub fn probe(&mut self) -> bool {
        if Instant::now() < self.next_probe_at {
            return false;
        }
        let proven_bytes = self.allocate_unreported().filter(|bytes| *bytes > self.bytes());
        match proven_bytes {
            Some(bytes) => self.proven_bytes = bytes,
            None => self.next_probe_at = Instant::now() + PROBE_INTERVAL,
        }
        proven_bytes.is_some()
    }

    /// Notes that a write has found the disk full, so the last probe is out of date.
    pub fn forget_probe(&mut self) {
        self.proven_bytes = 0;
    }

    /// Returns the capacity that a temporary file proves. Other programs need the disk too, so the file stays small
    /// unless the reported free space fails to shrink by its size.
    fn allocate_unreported(&self) -> Option<u64> {
        let own_bytes = self.own_bytes()?;
        let probe = TempFile::beside(&self.folder.join("log")).ok()?;
        let allocate = |bytes| fallocate(&probe.file, FallocateFlags::empty(), 0, bytes);
        // Another program may free some space at the same moment, so one wrong report is not enough.
        for attempt in 1..=PROBE_ATTEMPTS {
            let free_before = DiskSize::of(&probe.file)?.free;
            allocate(attempt * PROBE_BYTES).ok()?;
            if free_before.saturating_sub(DiskSize::of(&probe.file)?.free) >= PROBE_BYTES {
                return None;
            }
        }
        let mut bytes = self.bytes().saturating_mul(2).max(ALLOCATION_BYTES_MIN);
        while bytes > PROBE_BYTES && allocate(bytes).is_err() {
            // A failed allocation may keep the blocks that it got.
            probe.file.set_len(0).ok()?;
            bytes /= 2;
        }
        (bytes > PROBE_BYTES).then_some(own_bytes + bytes)
    }

    fn own_bytes(&self) -> Option<u64> {
        let is_own = |name: &str| snapshot_file::log_name(name) == "log" || is_expendable(name);
        let paths = files::find_all(&self.folder, is_own).ok()?;
        let sizes = paths.iter().filter_map(|path| fs::metadata(path).ok());
        // A file system that compresses uses fewer blocks than the length needs.
        Some(sizes.map(|file| file.len().max(file.blocks() * STAT_BLOCK_BYTES)).sum())
    }
}
