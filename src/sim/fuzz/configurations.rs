//! Finds the configurations that may still decide something when the faults end, for [`super::convergence`].

use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::wire::{self, members_of};
use crate::raft::log::{Config, Entry, Members};
use crate::raft::transport::Message;
use crate::sim::cluster::{ClusterView, NodeView};

/// The final voters; `None` if a membership change may be pending.
pub(super) fn settled_config(view: ClusterView<'_>) -> Option<Config> {
    if !view.has_changed_members() {
        return Some(view.config());
    }
    let live_nodes = view.nodes().filter(|node| node.is_up());
    let most_advanced = live_nodes.max_by_key(|node| node.commit_index())?;
    let commit = most_advanced.commit_index();
    // A change may be hidden in two places. A paused server may have a membership request queued. And a snapshot beyond
    // `commit` may contain a change that only a crashed server knows to be committed.
    let may_have_pending_change = |node: NodeView<'_>| {
        let has_later_snapshot = node.log().base().index > commit;
        node.is_paused() || has_later_snapshot || has_change_after(node, commit)
    };
    if view.nodes().any(may_have_pending_change) {
        return None;
    }
    Some(Config { voters: most_advanced.members_at(commit).voters })
}

/// Whether a node's log has a membership change after this index.
fn has_change_after(node: NodeView<'_>, index: Index) -> bool {
    let mut later_entries = node.log().iter_from(index.next());
    later_entries.any(|entry| entry.payload.as_bytes().first() == Some(&wire::MEMBERS))
}

/// Whether `servers` can make progress however the pending changes end. They must include a majority of the committed
/// configuration and of every later one, and of both sets of a joint one. No request may be queued at a paused server.
pub(super) fn is_quorum_of_every_config(view: ClusterView<'_>, servers: NodeSet) -> bool {
    let known_commit = |node: &NodeView<'_>| node.commit_index().max(node.log().base().index);
    let most_advanced = view.nodes().max_by_key(known_commit).expect("a cluster has a server");
    let commit = known_commit(&most_advanced);
    let in_logs = view.nodes().flat_map(|node| node.log().iter_from(commit.next()));
    // A leader that has crashed may have sent an entry that is not on its disk.
    let appends = view.messages_in_flight().filter_map(|flight| match &flight.envelope.message {
        Message::AppendEntries(append) => Some(append),
        _ => None,
    });
    let in_flight = appends.flat_map(|append| append.entries.iter());
    let later_entries = in_logs.chain(in_flight).filter(|entry| entry.index > commit);
    let later = later_entries.filter_map(|entry: Entry<'_>| members_of(entry.payload.as_bytes()));
    // A newcomer knows no configuration until its log has the first change.
    let known = Some(most_advanced.members_at(commit)).filter(|members| !members.voters.is_empty());
    let initial = Config { voters: NodeSet::first(view.setup().nodes) };
    later.chain([known.unwrap_or(initial.into())]).all(|members| is_quorum_of(members, servers))
}

/// Whether `servers` include a majority of the voters, or of both sets if there are two.
pub(super) fn is_quorum_of(members: Members, servers: NodeSet) -> bool {
    let has_majority =
        |voters: NodeSet| servers.intersection(voters).len() >= Config { voters }.majority();
    match members.joint {
        Some(joint) => has_majority(joint.old) && has_majority(joint.new),
        None => has_majority(members.voters),
    }
}
