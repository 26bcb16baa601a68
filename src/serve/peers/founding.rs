//! Keeps a founder with a new folder out of Raft until every other founder has accepted its call.
//!
//! A folder that was emptied looks like a new one, but its server has forgotten its votes and entries. A founder that
//! accepts a call remembers the caller's folder. So if no founder takes part before all others remember it, a second
//! folder under the same number is always refused.

use crate::raft::ids::{NodeId, NodeSet};
use crate::serve::Notifier;
use crate::serve::disk::folder::Folder;
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::Result;
use std::time::{Duration, Instant};

/// Founders that are running answer within this time, so a shorter wait is not reported.
const QUIET_PERIOD: Duration = Duration::from_millis(250);

#[derive(Debug)]
pub struct Founding {
    id: NodeId,
    /// The founders that have not accepted this server's call since its process started.
    awaited: NodeSet,
    /// The value of `awaited` at the last report; `None` before the first.
    reported: Option<NodeSet>,
    began_at: Instant,
    is_restored: bool,
    notifier: Notifier,
}

impl Founding {
    pub fn new(cluster: &ClusterSpec, folder: &Folder, notifier: Notifier) -> Self {
        let id = folder.id();
        let mut awaited = NodeSet::EMPTY;
        if folder.awaits_founders() {
            awaited = NodeSet::first(cluster.setup.nodes);
            awaited.remove(id);
        }
        let is_restored = cluster.restored.is_some();
        Self { id, awaited, reported: None, began_at: Instant::now(), is_restored, notifier }
    }

    pub fn awaited(&self) -> NodeSet {
        self.awaited
    }

    /// Whether the server must neither tick nor take messages.
    pub fn is_waiting(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// Says whom the server waits for; `None` if it does not wait.
    pub fn describe(&self) -> Option<String> {
        self.is_waiting().then(|| {
            format!(
                "{} waits for {}, because a founder with a new folder must first meet all other founders",
                self.id,
                self.awaited.listed()
            )
        })
    }

    /// Notes that `peer` has accepted this server's call. After the last founder, that is saved in the folder.
    pub fn on_accepted(&mut self, peer: NodeId, folder: &mut Folder) -> Result<()> {
        if !self.awaited.contains(peer) {
            return Ok(());
        }
        self.awaited.remove(peer);
        if self.is_waiting() { Ok(()) } else { folder.end_wait_for_founders() }
    }

    /// Tells the operator whom the server waits for, whenever that changes.
    pub fn report(&mut self) {
        if self.reported == Some(self.awaited) || self.began_at.elapsed() < QUIET_PERIOD {
            return;
        }
        let is_first = self.reported.replace(self.awaited).is_none();
        let id = self.id;
        match self.describe() {
            Some(wait) if is_first => self.notifier.info(format!("{wait}. {}", self.advice())),
            Some(_) => {
                self.notifier.info(format!("{id} still waits for {}", self.awaited.listed()));
            }
            None if is_first => {}
            None => self.notifier.info(format!("{id} has met all founders")),
        }
    }

    /// What to do if a founder never comes. It deletes nothing, because the other servers may hold data.
    fn advice(&self) -> String {
        let step = if self.is_restored { "restore again" } else { "start them again" };
        format!(
            "If one never comes, start over: stop all servers, and {step} with a new --data and the right --at. But if the \
             cluster has taken writes, see \"A disk died\" in `granary-tui help servers`"
        )
    }
}
