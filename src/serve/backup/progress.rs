//! Progress messages for a backup or a restore.

use crate::serve::sizes::size_text;
use anyhow::{Result, ensure};
use std::fmt;
use std::ops::ControlFlow;

type Report<'a> = dyn FnMut(&str) -> ControlFlow<()> + 'a;

pub struct Progress<'a>(Box<Report<'a>>);

impl<'a> Progress<'a> {
    pub fn new(report: impl FnMut(&str) -> ControlFlow<()> + 'a) -> Self {
        Self(Box::new(report))
    }

    /// Returns an error if the user has cancelled the operation.
    pub fn show(&mut self, line: &str) -> Result<()> {
        let flow = self.0(line);
        ensure!(flow.is_continue(), "it was interrupted");
        Ok(())
    }

    pub fn show_bytes(&mut self, activity: &str, done: u64, total: u64) -> Result<()> {
        let percent = (done.saturating_mul(100) / total.max(1)).min(100);
        self.show(&format!("{percent:3}% of {}: {activity}", size_text(total)))
    }
}

impl fmt::Debug for Progress<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Progress")
    }
}
