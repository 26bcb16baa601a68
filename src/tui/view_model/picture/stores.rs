//! Builds the stores of a picture: the keys within the scope, and each server's values for them.

use super::Scope;
use crate::raft::command::Command;
use crate::raft::log::Entry;
use crate::raft::log::wire::decode_command;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::picture::{Session, Store, Stores, Value};
use crate::tui::view_model::store_keys::{Keys, compared_servers, keys_by_importance};
use crate::tui::view_model::{View, words};

impl<'a> View<'a> {
    pub(super) fn stores(&self, scope: Scope) -> Stores<'a> {
        if scope.keys_max == 0 {
            return Stores::default();
        }
        let mut keys = Keys::of(self).map_or_else(Vec::new, |it| keys_by_importance(self, &it));
        let has_more_keys = keys.len() > scope.keys_max;
        keys.truncate(scope.keys_max);
        let hashes = compared_servers(self).map(|node| (node.store().hash(), node.id()));
        let groups = words::group_servers(hashes).into_iter().map(|(_, servers)| servers);
        Stores { keys, has_more_keys, groups: groups.collect() }
    }
}

pub(super) fn store<'a>(
    node: NodeView<'a>,
    stores: &Stores<'a>,
    scope: Scope,
) -> Option<Store<'a>> {
    let store = node.is_up().then(|| node.store())?;
    let value = |key: &&[u8]| {
        let entry = store.get(key)?;
        // With a rule off, even an applied entry can be overwritten.
        let write = Command::Set { key, value: &entry.value };
        let is_writer = |it: &Entry<'_>| decode_command(it.payload.as_bytes()).ok() == Some(write);
        let term = node.log().entry(entry.set_by).filter(is_writer).map(|writer| writer.term);
        Some(Value { bytes: &entry.value, index: entry.set_by, term })
    };
    let sessions = store.sessions().take(scope.keys_max);
    Some(Store {
        applied: node.applied_index(),
        key_count: store.iter().len(),
        values: stores.keys.iter().map(value).collect(),
        sessions: sessions
            .map(|(client, last)| Session { client, number: last.number, index: last.by })
            .collect(),
    })
}
