//! Writes down what comes in, before anything that follows from it leaves.
//!
//! A record that cannot be written any more ends, and the server goes on: a run is worth less than a service.

use super::super::output;
use super::disk::Disk;
use super::files;
use super::folder::Folder;
use super::now_ms;
use anyhow::{Context, Result, anyhow};
use granary::follow::record::{HEADER, put_frame, put_item};
use granary::follow::{ClusterFile, Item, read_frame};
use granary::node::Behaviour;
use std::io::{self, Read, SeekFrom};
use std::path::Path;

/// Where a record ends, in bytes.
const RECORD_BYTES_MAX: u64 = 1 << 30;
/// How long ticks gather in which nothing happened, in milliseconds.
const GATHERED_MS: u64 = 1000;

/// The file `cluster` as it was when the record in a folder began.
pub fn first_cluster(folder: &Path) -> Option<ClusterFile> {
    let mut bytes = Vec::new();
    std::fs::File::open(folder.join("record")).ok()?.take(1 << 16).read_to_end(&mut bytes).ok()?;
    match read_frame(&bytes, HEADER.len())?.ok()?.0.items.first()? {
        Item::Start(start) => ClusterFile::read(&start.cluster).ok(),
        _ => None,
    }
}

/// A record that is being written.
#[derive(Debug)]
pub struct Recorder {
    /// None: it has ended.
    file: Option<Box<dyn Disk>>,
    length: u64,
    items: Vec<u8>,
    ticks: u64,
    /// When it last wrote, in milliseconds since 1970: that clock goes on while the machine sleeps.
    last_ms: u64,
}

impl Recorder {
    /// Opens a server's record behind its last whole frame, or makes it; gives how many starts it holds. The log was
    /// found with so many bytes.
    pub fn open(folder: &Folder, log_bytes: u64) -> Result<(Self, u64)> {
        let path = folder.path.join("record");
        let file = files::open(&path)?;
        Self::read(Box::new(file), log_bytes, &path.display().to_string())
    }

    /// The same, from an open file, which is shown by this name.
    pub fn read(mut file: Box<dyn Disk>, log_bytes: u64, shown: &str) -> Result<(Self, u64)> {
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        if !bytes.starts_with(&HEADER) {
            if !HEADER.starts_with(&bytes) {
                return Err(anyhow!("{shown} is no record, or one of a later version"));
            }
            bytes = HEADER.to_vec();
            file.rewind()?;
            file.write_all(&bytes)?;
        }
        let (mut at, mut starts, mut expected) = (HEADER.len(), 0, None);
        while let Some(frame) = read_frame(&bytes, at) {
            let (frame, end) = frame.with_context(|| format!("{shown} cannot be read"))?;
            starts +=
                frame.items.iter().filter(|item| matches!(item, Item::Start(_))).count() as u64;
            (at, expected) = (end, Some(frame.log_bytes));
        }
        if expected.is_some_and(|expected| log_bytes > expected) {
            output::print_error(&format!(
                "{shown} lacks its end: the run can be shown only up to there. To begin a new record, stop all servers and \
                 delete their records"
            ));
        }
        let length = at as u64;
        file.cut(length)?;
        file.seek(SeekFrom::Start(length))?;
        let items = Vec::new();
        Ok((Self { file: Some(file), length, items, ticks: 0, last_ms: now_ms() }, starts))
    }

    pub fn push(&mut self, item: &Item) {
        if self.file.is_some() {
            self.push_ticks();
            put_item(&mut self.items, item);
            if matches!(item, Item::Start(_)) {
                let mark = Item::Statement(format!("behaviour {}", Behaviour::LATEST));
                put_item(&mut self.items, &mark);
            }
        }
    }

    /// A tick of the server's clock.
    pub fn tick(&mut self) {
        self.ticks += 1;
    }

    /// Whether what has gathered should not wait any longer.
    pub fn is_due(&self) -> bool {
        now_ms().abs_diff(self.last_ms) >= GATHERED_MS
    }

    /// Whether what has gathered should become a frame, which has at most 16 MiB.
    pub fn is_large(&self) -> bool {
        self.items.len() >= 1 << 20
    }

    /// Writes down all that came in; what follows from it makes the log this long.
    pub fn flush(&mut self, log_bytes: u64) {
        self.push_ticks();
        if self.items.is_empty() {
            return;
        }
        let now = now_ms();
        let since_ms = now.saturating_sub(self.last_ms);
        self.last_ms = self.last_ms.max(now);
        let mut frame = Vec::new();
        put_frame(&mut frame, since_ms, log_bytes, &self.items);
        self.items.clear();
        if let Err(why) = self.write(&frame) {
            output::print_error(&format!("the record ends here, and the server goes on: {why}"));
            // No half of a frame stays behind.
            if let Some(mut file) = self.file.take() {
                let _ = file.cut(self.length);
            }
        }
    }

    fn write(&mut self, frame: &[u8]) -> io::Result<()> {
        let Some(file) = &mut self.file else { return Ok(()) };
        if self.length + frame.len() as u64 > RECORD_BYTES_MAX {
            return Err(io::Error::other("it has 1 GiB"));
        }
        file.write_all(frame)?;
        self.length += frame.len() as u64;
        Ok(())
    }

    fn push_ticks(&mut self) {
        let ticks = std::mem::take(&mut self.ticks);
        if ticks > 0 && self.file.is_some() {
            put_item(&mut self.items, &Item::Ticks(ticks));
        }
    }
}
