//! Reads a process's parent, group and session from Linux's `/proc`.

use std::fmt::Display;
use std::fs;

#[derive(Clone, Copy, Debug)]
pub(crate) struct ProcessIds {
    pub(crate) parent: u32,
    pub(crate) group: u32,
    pub(crate) session: u32,
}

impl ProcessIds {
    /// `process` is an id, or `self`. Returns `None` if the process is gone, or the system has no `/proc`.
    pub(crate) fn read(process: impl Display) -> Option<Self> {
        let stat = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
        // The ids come after the name in parentheses and the state.
        let (_, after_name) = stat.rsplit_once(')')?;
        let mut fields = after_name.split_whitespace().skip(1);
        let mut next_id = || fields.next()?.parse().ok();
        Some(Self { parent: next_id()?, group: next_id()?, session: next_id()? })
    }
}
