//! One node of a driven run: its process across restarts, and its standard error. Times are milliseconds since the start
//! of the run.

use super::child::NodeProcess;
use crate::cli::commands::drive_args::DriveArgs;
use crate::raft::text::visible_bytes;
use anyhow::{Context, Result};
use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

/// How much of a node's standard error is saved.
const STDERR_BYTES_MAX: usize = 16 << 20;
/// The number of final lines of standard error shown when a node dies, and the length limit for each.
const TAIL_LINES: usize = 5;
const TAIL_LINE_BYTES_MAX: usize = 200;

pub enum ProcessState {
    /// The process has not answered `init` yet.
    Starting {
        child: NodeProcess,
        since: u64,
    },
    Up(NodeProcess),
    /// `restart_at` is `None` if the node stays down.
    Down {
        restart_at: Option<u64>,
    },
}

/// The messages that a node has received since it last sent one.
#[derive(Clone, Copy)]
pub struct Unanswered {
    /// When the first of them arrived.
    pub since: u64,
    pub count: u64,
}

pub struct DrivenNode {
    pub name: String,
    pub state: ProcessState,
    /// Its `$RAFT_DIR`.
    pub folder: PathBuf,
    stderr: File,
    stderr_bytes: usize,
    pub stderr_tail: VecDeque<String>,
    pub unanswered: Option<Unanswered>,
}

impl DrivenNode {
    /// Creates the node's folder and the file for its standard error. Does not start its process.
    pub fn create(name: String, run_folder: &Path) -> Result<Self> {
        let folder = std::path::absolute(run_folder.join(&name))?;
        let stderr = File::create(run_folder.join(format!("{name}.stderr")))?;
        fs::create_dir(&folder)?;
        Ok(Self {
            name,
            state: ProcessState::Down { restart_at: None },
            folder,
            stderr,
            stderr_bytes: 0,
            stderr_tail: VecDeque::new(),
            unanswered: None,
        })
    }

    pub fn child(&mut self) -> Option<&mut NodeProcess> {
        match &mut self.state {
            ProcessState::Starting { child, .. } | ProcessState::Up(child) => Some(child),
            ProcessState::Down { .. } => None,
        }
    }

    pub fn is_starting(&self) -> bool {
        matches!(self.state, ProcessState::Starting { .. })
    }

    pub fn is_up(&self) -> bool {
        matches!(self.state, ProcessState::Up(_))
    }

    pub fn is_down_for_good(&self) -> bool {
        matches!(self.state, ProcessState::Down { restart_at: None })
    }

    /// Marks a node that is starting as up.
    pub fn on_init_reply(&mut self) {
        let state = std::mem::replace(&mut self.state, ProcessState::Down { restart_at: None });
        self.state = match state {
            ProcessState::Starting { child, .. } => ProcessState::Up(child),
            state => state,
        };
    }

    /// Appends lines of standard error to the node's file, and keeps the last few for a remark.
    pub fn save_stderr(&mut self, lines: &[Vec<u8>]) -> Result<()> {
        if self.stderr_bytes < STDERR_BYTES_MAX && !lines.is_empty() {
            let mut bytes = lines.join(&b'\n');
            bytes.push(b'\n');
            self.stderr_bytes += bytes.len();
            self.stderr.write_all(&bytes).context("cannot save a node's standard error")?;
        }
        for line in &lines[lines.len().saturating_sub(TAIL_LINES)..] {
            if self.stderr_tail.len() == TAIL_LINES {
                self.stderr_tail.pop_front();
            }
            let beginning = &line[..line.len().min(TAIL_LINE_BYTES_MAX)];
            self.stderr_tail.push_back(visible_bytes(beginning).into_owned());
        }
        Ok(())
    }
}

impl DriveArgs {
    pub fn node_names(&self) -> Vec<String> {
        let numbers = if self.from_n0 { 0..self.nodes } else { 1..self.nodes + 1 };
        numbers.map(|number| format!("n{number}")).collect()
    }
}
