//! The keys of the servers' stores: which of them differ, and which are newest.

use super::View;
use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::log::Payload;
use crate::raft::log::wire::decode_command;
use crate::raft::state::store::StoreEntry;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::conflict::partition_index;
use crate::sim::explain::facts::stores::StoreComparison;
use std::cmp::Reverse;

/// The most keys that are listed as differing.
const DIFFERING_KEYS_MAX: usize = 200;
/// The most keys of a store that are searched for recent ones.
const KEYS_SEARCHED_MAX: usize = 64;
/// The number of applied entries that are searched for the newest keys.
const RECENT_ENTRIES_MAX: u64 = 24;

/// Why a server's store is not compared with the others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Exclusion {
    Down,
    /// A server process that records nothing may have ended.
    Silent,
    Removed,
    NotAdded,
}

impl Exclusion {
    pub(crate) fn of(view: &View<'_>, node: NodeView<'_>) -> Option<Self> {
        let id = node.id();
        let knows_members = view.shows().viewpoint.is_none();
        if knows_members && view.facts.is_removed(id) {
            Some(Self::Removed)
        } else if !node.is_up() {
            Some(Self::Down)
        } else if node.is_paused() && view.is_replay() && !shows_last_known(view) {
            Some(Self::Silent)
        } else {
            view.is_not_added(node).then_some(Self::NotAdded)
        }
    }

    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Down => "down",
            Self::Silent => "silent",
            Self::Removed => "removed",
            Self::NotAdded => "not added",
        }
    }
}

/// Whether no server process runs any more. Their last known stores are then all that there is to show.
pub(crate) fn shows_last_known(view: &View<'_>) -> bool {
    view.is_replay() && !view.cluster.nodes().any(NodeView::is_running)
}

/// The servers whose stores are compared: the members that are known to be up.
pub(crate) fn compared_servers<'a>(view: &View<'a>) -> impl Iterator<Item = NodeView<'a>> {
    view.seen_nodes().filter(|node| Exclusion::of(view, *node).is_none())
}

fn comparison<'a>(view: &View<'a>, keys_max: usize) -> StoreComparison<'a> {
    view.facts.stores_among(compared_servers(view).map(NodeView::id).collect(), keys_max)
}

/// The keys of all compared servers, in alphabetical order.
pub struct Keys<'a> {
    /// The server whose values are shown: the selected one if it is compared, or else the leader, or the one that has
    /// applied most.
    pub(crate) owner: NodeView<'a>,
    /// The keys on which they differ. `None` if there are too many.
    pub(crate) differing: Option<Vec<&'a [u8]>>,
    /// The differing keys that the owner lacks, in order.
    missing: Vec<&'a [u8]>,
}

impl<'a> Keys<'a> {
    /// The current keys. `None` if there is no store to show.
    pub fn of(view: &View<'a>) -> Option<Self> {
        let StoreComparison { reference, keys: differing, has_more, .. } =
            comparison(view, DIFFERING_KEYS_MAX);
        let reference = reference?;
        if has_more {
            // The keys cannot be merged, so list those of the most complete store.
            return Some(Self { owner: reference, differing: None, missing: Vec::new() });
        }
        let mut owners = std::iter::once(view.selected()).chain(view.facts.leader);
        let is_compared =
            |node: &NodeView<'_>| compared_servers(view).any(|it| it.id() == node.id());
        let owner = owners.find(is_compared).unwrap_or(reference);
        let missing =
            differing.iter().copied().filter(|key| owner.store().get(key).is_none()).collect();
        Some(Self { owner, differing: Some(differing), missing })
    }

    pub(crate) fn count(&self) -> usize {
        self.owner.store().iter().len() + self.missing.len()
    }

    /// The key at a position in the list, with the owner's value.
    pub fn get(&self, index: usize) -> Option<(&'a [u8], Option<&'a StoreEntry>)> {
        let store = self.owner.store();
        let owner_key = |skipped| Some(store.iter().nth(index.checked_sub(skipped)?)?.0);
        // The list merges the owner's keys with the missing ones. Count the missing ones up to this position.
        let missing = self.missing.iter().enumerate().take(index.saturating_add(1));
        let missing_count = missing
            .take_while(|(before, key)| owner_key(*before).is_none_or(|own| **key < own))
            .count();
        let key = owner_key(missing_count).max(self.missing[..missing_count].last().copied())?;
        (index < self.count()).then(|| (key, store.get(key)))
    }

    /// The keys that come first in the Store pane.
    pub(crate) fn leading(&self) -> &[&'a [u8]] {
        self.differing.as_deref().unwrap_or_default()
    }

    /// The key in a row of the Store pane, which lists the keys that differ, and then the others.
    pub(crate) fn in_row(&self, row: usize) -> Option<&'a [u8]> {
        let leading = self.leading();
        let Some(rank) = row.checked_sub(leading.len()) else { return Some(leading[row]) };
        let owner_key = |index| Some(self.owner.store().iter().nth(index)?.0);
        // The key's index in the owner's store is `rank` plus the number of differing keys before it there.
        let index = partition_index(rank..row, |index| {
            owner_key(index).is_some_and(|key| {
                let up_to_key = |keys: &[&[u8]]| keys.partition_point(|other| *other <= key);
                index < rank + up_to_key(leading) - up_to_key(&self.missing)
            })
        });
        owner_key(index)
    }

    /// The inverse of [`Self::in_row`].
    pub(crate) fn row_of(&self, key: &[u8]) -> usize {
        self.leading().binary_search(&key).unwrap_or_else(|_| {
            partition_index(self.leading().len()..self.count(), |row| self.in_row(row) < Some(key))
        })
    }
}

/// The compared server that has applied most. The other stores are compared with its store.
pub(crate) fn reference_server<'a>(view: &View<'a>) -> Option<NodeView<'a>> {
    compared_servers(view).min_by_key(|node| Reverse(node.applied_index()))
}

/// Keys of the reference server that clients have written, newest first.
pub(crate) fn recent_keys<'a>(view: &View<'a>) -> Vec<&'a [u8]> {
    let Some(reference) = reference_server(view) else { return Vec::new() };
    let store = reference.store();
    let mut keys: Vec<_> = store.iter().take(KEYS_SEARCHED_MAX).collect();
    if keys.len() < store.iter().len() {
        // A snapshot may have compacted the newest entries in one log but not in another.
        let peers =
            view.seen_nodes().filter(|node| node.applied_index() == reference.applied_index());
        let least_compacted = peers.min_by_key(|node| node.log().base().index).unwrap_or(reference);
        keys.extend(newest_keys(least_compacted).filter_map(|key| Some((key, store.get(key)?))));
    }
    keys.sort_by_key(|(_, entry)| Reverse(entry.set_by));
    keys.dedup_by_key(|(key, _)| *key);
    keys.retain(|(key, entry)| !is_placeholder(view, key, entry));
    keys.into_iter().map(|(key, _)| key).collect()
}

/// The keys that clients have written, for a pane that may not have room for all: those that differ come first, and the
/// newest come first among equals.
pub(crate) fn keys_by_importance<'a>(view: &View<'a>, keys: &Keys<'a>) -> Vec<&'a [u8]> {
    let differing = keys.leading();
    let (recent, agreed): (Vec<_>, Vec<_>) =
        recent_keys(view).into_iter().partition(|key| differing.binary_search(key).is_ok());
    let older = differing.iter().filter(|key| !recent.contains(key) && !is_filler(view, key));
    recent.iter().chain(older).chain(&agreed).copied().collect()
}

/// The keys that a server has set most recently and still has, newest first.
pub(crate) fn newest_keys(node: NodeView<'_>) -> impl Iterator<Item = &[u8]> {
    let applied = node.applied_index().0;
    let previous_indexes = applied.saturating_sub(RECENT_ENTRIES_MAX)..applied;
    previous_indexes.rev().filter_map(move |previous_index| {
        let entry = node.log().entry(Index(previous_index + 1))?;
        let Payload::Command(bytes) = entry.payload else { return None };
        match decode_command(bytes) {
            Ok(Command::Set { key, .. } | Command::Increment { key, .. })
                if node.store().get(key).is_some() =>
            {
                Some(key)
            }
            _ => None,
        }
    })
}

/// Whether a key holds only the placeholder that a preset log generates for an entry, such as `k7=t3`, and all servers
/// that have the key agree on its value.
fn is_filler(view: &View<'_>, key: &[u8]) -> bool {
    let mut entries = view.seen_nodes().filter_map(|node| node.store().get(key));
    let Some(first) = entries.next() else { return false };
    is_placeholder(view, key, first) && entries.all(|other| other.value == first.value)
}

fn is_placeholder(view: &View<'_>, key: &[u8], entry: &StoreEntry) -> bool {
    !view.cluster.setup().presets.is_empty()
        && matches!(&*entry.value, [b't', digits @ ..] if digits.iter().all(u8::is_ascii_digit))
        && key.strip_prefix(b"k") == Some(entry.set_by.0.to_string().as_bytes())
}
