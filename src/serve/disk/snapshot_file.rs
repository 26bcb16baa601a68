//! Snapshots as files beside the log, written and read in chunks.

use super::files::{self, TempFile, cannot};
use crate::raft::ids::Index;
use crate::raft::log::wire::SnapshotPoint;
use crate::raft::snapshot::{CHUNK_BYTES, Snapshot, SnapshotReader};
use crate::raft::state::{KEY_OVERHEAD_BYTES, Store};
use anyhow::{Context, Result, bail, ensure};
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The overhead of a key in a snapshot.
const BYTES_PER_KEY: u64 = 33;

/// Returns the path of a log's snapshot, such as `log.snapshot-102`. `granary-tui wal` expects the same name.
pub fn path(log: &Path, last: Index) -> PathBuf {
    let mut path = log.as_os_str().to_owned();
    path.push(format!(".snapshot-{last}"));
    path.into()
}

/// The name of the log that a snapshot's file belongs to. Any other name is returned as it is.
pub fn log_name(name: &str) -> &str {
    match name.split_once(".snapshot-") {
        Some((log, index)) if index.parse::<u64>().is_ok() => log,
        _ => name,
    }
}

/// Writes a snapshot durably, under a temporary name.
pub fn write(log: &Path, snapshot: &Snapshot) -> Result<TempFile> {
    let mut file = TempFile::beside(&path(log, snapshot.last.index))?;
    snapshot.write(|chunk| file.append(chunk))?;
    file.sync()?;
    Ok(file)
}

/// Estimates the size of a snapshot of this store, in bytes.
pub fn estimate_length(store: &Store) -> u64 {
    let key_count = store.iter().len() as u64;
    let bytes_saved_per_key = KEY_OVERHEAD_BYTES as u64 - BYTES_PER_KEY;
    store.memory().held - key_count * bytes_saved_per_key
}

/// The size of a key and its value in a snapshot.
pub fn key_bytes(key: &[u8], value: &[u8]) -> u64 {
    BYTES_PER_KEY + (key.len() + value.len()) as u64
}

/// The last indexes of the snapshots beside a log, in ascending order.
pub fn indexes(log: &Path) -> Result<Vec<Index>> {
    let index_in = |name: &str| name.strip_prefix("log.snapshot-")?.parse().ok().map(Index);
    let paths = files::find_all(log.parent().unwrap_or(log), |name| index_in(name).is_some())?;
    let mut indexes: Vec<_> =
        paths.iter().filter_map(|path| index_in(path.file_name()?.to_str()?)).collect();
    indexes.sort_unstable();
    Ok(indexes)
}

/// Reads the snapshot that a log names.
pub fn load(log: &Path, point: SnapshotPoint) -> Result<Snapshot> {
    load_with_progress(log, point, |_, _| Ok(()))
}

/// Like [`load`]. `on_read` gets the number of bytes so far, and their total.
pub fn load_with_progress(
    log: &Path,
    point: SnapshotPoint,
    mut on_read: impl FnMut(u64, u64) -> Result<()>,
) -> Result<Snapshot> {
    let path = path(log, point.last.index);
    let file_name = path.display();
    let file = match File::open(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => bail!(missing_message(&path)),
        file => file.with_context(cannot("open", &path))?,
    };
    let mut done = 0;
    let on_chunk = |chunk: &[u8]| {
        done += chunk.len() as u64;
        on_read(done, point.length)
    };
    read(file, point, on_chunk).map_err(|error| {
        let context = if error.is::<io::Error>() {
            cannot("read", &path)()
        } else {
            format!("{file_name} is damaged")
        };
        error.context(context)
    })
}

/// Verifies a snapshot's checksum without loading the snapshot. Returns a description of the damage, if any.
pub fn find_damage(log: &Path, point: SnapshotPoint) -> Result<Option<String>> {
    let path = path(log, point.last.index);
    let file = match File::open(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Ok(Some(missing_message(&path)));
        }
        Err(error) if error.kind() != ErrorKind::PermissionDenied => {
            return Ok(Some(format!("{} cannot be opened: {error}", path.display())));
        }
        file => file.with_context(cannot("open", &path))?,
    };
    let mut crc = crc32fast::Hasher::new();
    let result = for_each_chunk(file.take(point.length), |chunk| {
        crc.update(chunk);
        Ok(())
    });
    Ok(match result {
        Ok(()) if crc.finalize() == point.crc => None,
        Ok(()) => Some(format!("{} is damaged", path.display())),
        Err(error) => Some(format!("{} cannot be read: {error}", path.display())),
    })
}

/// Loads a damaged snapshot up to the damage. Returns `None` if even its beginning is unreadable.
pub fn load_intact_part(log: &Path, point: SnapshotPoint) -> Option<Snapshot> {
    let path = path(log, point.last.index);
    let file = File::open(&path).ok()?.take(files::readable_length(&path));
    let mut reader = SnapshotReader::default();
    // Ignore the error: the caller knows that the file is damaged.
    let _ = for_each_chunk(file, |chunk| Ok(reader.push(chunk)?));
    reader.into_intact_part().filter(|snapshot| snapshot.last == point.last)
}

/// The latest snapshot beside a log that covers more than `index` and can be read, whether or not the log names it.
pub fn find_later(log: &Path, index: Index) -> Result<Option<SnapshotPoint>> {
    let point_of = |last: Index| {
        let mut reader = SnapshotReader::default();
        let file = File::open(path(log, last)).ok()?;
        for_each_chunk(file, |chunk| Ok(reader.push(chunk)?)).ok()?;
        Some(reader.finish().ok()?.point()).filter(|point| point.last.index == last)
    };
    Ok(indexes(log)?.into_iter().rev().take_while(|last| *last > index).find_map(point_of))
}

fn missing_message(path: &Path) -> String {
    format!("{} is missing, but the log needs it", path.display())
}

/// Reads a snapshot from a peer, and writes it durably under a temporary name.
pub fn receive(
    log: &Path,
    point: SnapshotPoint,
    source: impl Read,
) -> Result<(Snapshot, TempFile)> {
    let mut file = TempFile::beside(&path(log, point.last.index))?;
    let snapshot = read(source, point, |chunk| file.append(chunk))?;
    file.sync()?;
    Ok((snapshot, file))
}

/// Reads and checks the snapshot that `point` describes. `on_chunk` gets its bytes as they arrive.
fn read(
    source: impl Read,
    point: SnapshotPoint,
    mut on_chunk: impl FnMut(&[u8]) -> Result<()>,
) -> Result<Snapshot> {
    let mut source = source.take(point.length);
    let mut reader = SnapshotReader::default();
    for_each_chunk(&mut source, |chunk| {
        on_chunk(chunk)?;
        Ok(reader.push(chunk)?)
    })?;
    ensure!(source.limit() == 0, "it ends {} bytes early", source.limit());
    let snapshot = reader.finish()?;
    ensure!(snapshot.point() == point, "it is not the snapshot up to #{}", point.last.index);
    Ok(snapshot)
}

fn for_each_chunk(
    mut source: impl Read,
    mut on_chunk: impl FnMut(&[u8]) -> Result<()>,
) -> Result<()> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    while source.by_ref().take(CHUNK_BYTES as u64).read_to_end(&mut chunk)? > 0 {
        on_chunk(&chunk)?;
        chunk.clear();
    }
    Ok(())
}
