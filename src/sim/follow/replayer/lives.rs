//! Replay of starts and crashes. A life is one process of a server, from its start to its end.
//!
//! A server cannot record how it crashed. The replay infers that from the length of the log file at the next start.

use super::Replayer;
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::Behaviour;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::{NodeAction, Tear};
use crate::sim::follow::directive::Directive;
use crate::sim::follow::record::Start;

impl Replayer {
    /// Returns the directives that follow a start. They begin at index `directives_offset` of the server's queue.
    fn directives(&self, id: NodeId, directives_offset: usize) -> impl Iterator<Item = Directive> {
        let items = self.servers.get(&id).into_iter().flat_map(|server| &server.items);
        items.skip(directives_offset).map_while(|next| Directive::from_item(&next.item))
    }

    /// Crashes a server, leaving its log file at the length recorded in `next_start`. The directives of that start
    /// begin at index `directives_offset` of the server's queue.
    pub(super) fn end_process(
        &mut self,
        id: NodeId,
        next_start: &Start,
        directives_offset: usize,
    ) -> Result<(), String> {
        let server = &self.servers[&id];
        let node = self.node(id)?;
        let has_started = server.life > 0;
        if !has_started || !node.is_up() {
            return Ok(());
        }
        // Convert the length of the real log file to a length of the simulated one.
        let found_bytes =
            next_start.found_bytes.saturating_add_signed(server.log_size_offset.saturating_neg());
        let written_bytes = node.disk_len();
        let synced_bytes = node.disk_synced();
        if found_bytes > written_bytes {
            let excess = found_bytes - written_bytes;
            return Err(format!("it ends before the log does, which has {excess} more bytes"));
        }
        // After a snapshot, the server may have replaced its log file with a shorter one, so the lengths are not
        // comparable. It does that only when everything is durable, so sync before crashing.
        let base = Directive::Base(node.log().base().index);
        let has_same_base =
            self.directives(id, directives_offset).any(|directive| directive == base);
        let is_rewritten = has_same_base && found_bytes < synced_bytes;
        if is_rewritten {
            self.act_on_node(id, NodeAction::SyncNow);
        }
        let crash = match found_bytes.saturating_sub(synced_bytes) {
            0 => NodeAction::Crash,
            unsynced_bytes => NodeAction::Tear(Tear::Bytes(unsynced_bytes)),
        };
        self.act_on_node(id, crash);
        Ok(())
    }

    /// Starts a server, and checks its term, vote and log against the record.
    pub(super) fn start_process(&mut self, id: NodeId, start: &Start) -> Result<(), String> {
        // End the previous life, in case this start arrived too late for the lookahead in `replay_next_item`. The start
        // has left the queue, so its directives are at the front.
        let directives_offset = 0;
        self.end_process(id, start, directives_offset)?;
        let settings = self.start_settings(id)?;
        let old_settings = std::mem::replace(&mut self.server_mut(id).settings, settings.clone());
        for setting in settings.into_iter().filter(|setting| !old_settings.contains(setting)) {
            self.act_on_node(id, setting);
        }
        if !self.node(id)?.is_up() {
            self.act_on_node(id, NodeAction::Restart);
            self.disconnect(|from, _| from == id);
        }
        let is_first_start = self.server_mut(id).life == 0;
        self.server_mut(id).life = start.life;
        self.server_mut(id).has_stopped = false;
        self.update_log_size_offset(id, start.kept_bytes);
        let node = self.node(id)?;
        let hard_state = node.hard_state();
        let last = node.log().last_index();
        if hard_state == start.hard_state && last == start.last {
            Ok(())
        } else if is_first_start && last == Index::ZERO {
            Err("it began later, with a log from before the run: open the folder again".to_owned())
        } else {
            Err(format!(
                "it starts in term {} with {} entries, but the replay has term {} and {last}",
                start.hard_state.term, start.last, hard_state.term
            ))
        }
    }

    /// Returns the actions that apply the `Behaviour` and `Flow` directives of a start. Records from old releases have
    /// neither.
    fn start_settings(&self, id: NodeId) -> Result<Vec<NodeAction>, String> {
        // The behaviour comes first, and is replaced if the start names one.
        let mut settings = vec![NodeAction::Behave(Behaviour::FIRST)];
        for directive in self.directives(id, 0) {
            match directive {
                Directive::Behaviour(number) => {
                    let Some(behaviour) = Behaviour::numbered(number) else {
                        return Err(format!("behaviour {number} needs a newer granary-tui"));
                    };
                    settings[0] = NodeAction::Behave(behaviour);
                }
                Directive::Flow { batch, inflight } => {
                    settings.push(NodeAction::Flow(batch, inflight));
                }
                _ => {}
            }
        }
        Ok(settings)
    }

    /// Updates the server's `log_size_offset`, given the length of its real log file.
    pub(super) fn update_log_size_offset(&mut self, id: NodeId, log_bytes: u64) {
        let simulated_bytes = self.node(id).map_or(0, NodeView::disk_len);
        let offset = i128::from(log_bytes) - i128::from(simulated_bytes);
        self.server_mut(id).log_size_offset = i64::try_from(offset).unwrap_or_default();
    }
}
