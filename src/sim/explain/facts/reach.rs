//! Reachability: which running servers can exchange messages in both directions.
//!
//! A link is broken if it is cut, or loses every message; held messages may still arrive. Messages in flight are ignored
//! here: see [`super::Facts`]. [`super::links`] has the faults of single links.

use super::links::LinkFault;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Members;
use crate::raft::log::wire::members_of;
use crate::raft::node::rules::elections::is_up_to_date;
use crate::raft::node::{Role, Tally};
use crate::raft::transport::{Envelope, Message, MessageKind};
use crate::sim::cluster::{ClusterView, NodeView};
use std::cmp::Reverse;
use std::fmt::Display;

/// [`Reach::connected`] gives up after branching this many times.
const CLIQUE_STEPS_MAX: usize = 1000;

/// The connectivity of the cluster at one moment.
pub struct Reach {
    /// For each node in node order, the nodes that its messages reach, including itself.
    delivers_to: Vec<NodeSet>,
    /// Like `delivers_to`, but counting only cuts, not messages that are dropped on purpose.
    uncut_to: Vec<NodeSet>,
    up: NodeSet,
    /// The nodes that are up and not paused.
    running: NodeSet,
    is_replay: bool,
    /// The latest configuration.
    members: Members,
    /// The running nodes that count by the voters of the latest configuration.
    with_latest_members: NodeSet,
    /// An empty tally over the voters of the *authority*, which is the server with the latest configuration.
    authority: Tally,
    /// An empty tally for each node in node order; the authority's if the node is down or has no configuration.
    tallies: Vec<Tally>,
    /// The running nodes that lead or may start an election, except those that have missed a committed change.
    contenders: NodeSet,
    /// The nodes that reach a majority, but whose logs are too far behind to win its votes. They are not contenders.
    pub(in crate::sim::explain) unelectable: NodeSet,
}

/// The reason that one node cannot get a reply from another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum Obstacle {
    Down(NodeId),
    Paused(NodeId),
    /// The link is cut in this direction.
    Cut(NodeId, NodeId),
    /// Messages in this direction are dropped on purpose.
    Lost(NodeId, NodeId),
}

/// How to say a count of the voters that a server reaches in both directions, so that it is true after a one-way fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[doc(hidden)]
pub enum Direction {
    /// The server's messages get to exactly these voters.
    Outgoing,
    /// Its messages get to more voters, but it hears exactly these.
    Incoming,
    /// Either direction alone would count more voters.
    Both,
}

impl Direction {
    /// The direction for a count that leaves out `others`. `delivers` takes a sender and a receiver.
    pub(crate) fn of(
        node: NodeId,
        others: NodeSet,
        delivers: impl Fn(NodeId, NodeId) -> bool,
    ) -> Self {
        if !others.iter().any(|other| delivers(node, other)) {
            Self::Outgoing
        } else if !others.iter().any(|other| delivers(other, node)) {
            Self::Incoming
        } else {
            Self::Both
        }
    }

    pub(crate) fn verb(self) -> &'static str {
        if self == Self::Incoming { "hears" } else { "reaches" }
    }

    /// The words after the count.
    pub(crate) fn suffix(self) -> &'static str {
        if self == Self::Both { BOTH_WAYS } else { "" }
    }

    /// `reaches 2 of 5`, `hears 2 of 5` or `reaches 2 of 5 both ways`.
    pub(crate) fn phrase(self, count: impl Display) -> String {
        format!("{} {count}{}", self.verb(), self.suffix())
    }
}

const BOTH_WAYS: &str = " both ways";

/// Whether a server has missed a committed membership change, so that it cannot commit anything with its old voters.
fn is_outdated(view: ClusterView<'_>, node: NodeView<'_>) -> bool {
    if !view.has_changed_members() || !view.rules().all_hold() {
        return false;
    }
    let last = node.log().last();
    view.nodes().any(|other| {
        let commit = other.commit_index();
        let commit_term = other.log().term_at(commit);
        let has_committed_more = commit_term.is_some_and(|term| (term, commit) > last.recency());
        has_committed_more && other.members_at(commit) != node.members()
    })
}

/// Whether a server leads or may start an election, and has missed no committed membership change.
fn is_contender(view: ClusterView<'_>, node: NodeView<'_>) -> bool {
    let Some(raft) = node.raft() else {
        return false;
    };
    (raft.role() == Role::Leader || raft.may_campaign().is_ok()) && !is_outdated(view, node)
}

/// Returns the latest configuration, and an empty tally over its voters. It is taken from the leader, or else from the
/// most up-to-date server.
fn latest_config(view: ClusterView<'_>) -> (Members, Tally) {
    let leader =
        view.leader().and_then(|id| view.node(id)).filter(|leader| !is_outdated(view, *leader));
    let mut newest_first: Vec<_> = view.nodes().collect();
    newest_first.sort_by_key(|node| Reverse(node.log().last().recency()));
    for node in leader.into_iter().chain(newest_first) {
        // Finding the members of a server that is down scans its whole log, so avoid it if they never changed.
        let members = if view.has_changed_members() { node.members() } else { view.members() };
        if members.voters.is_empty() {
            continue;
        }
        let tally = match node.raft() {
            Some(raft) => raft.tally(NodeSet::EMPTY),
            None => Tally::for_members(node.id(), members, view.rules()),
        };
        return (members, tally);
    }
    (view.members(), Tally::for_members(NodeId(1), view.members(), view.rules()))
}

/// The configurations that a message can lead to: those in its entries, and its sender's. Empty unless it carries entries
/// or a snapshot.
fn configs_in_message(view: ClusterView<'_>, envelope: &Envelope) -> Vec<Members> {
    let sender_config = view.node(envelope.from).map(NodeView::members);
    match &envelope.message {
        Message::AppendEntries(append) if !append.entries.is_empty() => {
            let configs =
                append.entries.iter().filter_map(|entry| members_of(entry.payload.as_bytes()));
            configs.chain(sender_config).collect()
        }
        message if message.kind() == MessageKind::Snapshot => sender_config.into_iter().collect(),
        _ => Vec::new(),
    }
}

impl Reach {
    /// Computes the connectivity of a cluster.
    pub fn of(view: ClusterView<'_>) -> Self {
        let network = view.network();
        let is_lost = |from, to| LinkFault::Lose.applies(view, from, to);
        let ids = || (0..view.node_count()).map(NodeId::at_slot);
        let mut uncut_to = Vec::with_capacity(view.node_count());
        let mut delivers_to = Vec::with_capacity(view.node_count());
        for from in ids() {
            let uncut: NodeSet =
                ids().filter(|to| from == *to || !network.is_cut(from, *to)).collect();
            let delivered = uncut.iter().filter(|to| from == *to || !is_lost(from, *to));
            delivers_to.push(delivered.collect());
            uncut_to.push(uncut);
        }

        let (members, authority) = latest_config(view);
        let tallies = view.nodes().map(|node| match node.raft() {
            Some(raft) if !raft.members().voters.is_empty() => raft.tally(NodeSet::EMPTY),
            _ => authority,
        });
        let running = || view.nodes().filter(|node| node.is_running());
        let has_latest_members = |node: &NodeView<'_>| {
            (node.members().voters, node.members().joint) == (members.voters, members.joint)
        };
        let mut reach = Self {
            delivers_to,
            uncut_to,
            up: view.nodes().filter(|node| node.is_up()).map(NodeView::id).collect(),
            running: running().map(NodeView::id).collect(),
            is_replay: view.is_replay(),
            members,
            with_latest_members: running().filter(has_latest_members).map(NodeView::id).collect(),
            authority,
            tallies: tallies.collect(),
            contenders: NodeSet::EMPTY,
            unelectable: NodeSet::EMPTY,
        };

        for node in running().filter(|node| is_contender(view, *node)) {
            if reach.is_unelectable(view, node) {
                reach.unelectable.insert(node.id());
            } else {
                reach.contenders.insert(node.id());
            }
        }
        reach
    }

    /// Whether a node reaches a majority, but too few of those voters would support it, and no entries are coming to
    /// update its log.
    fn is_unelectable(&self, view: ClusterView<'_>, node: NodeView<'_>) -> bool {
        let reached = self.tally(node.id());
        let would_follow = |voter: &NodeView<'_>| {
            let accepts_as_leader = node.role() == Some(Role::Leader)
                && voter.hard_state().term <= node.hard_state().term;
            voter.id() == node.id()
                || accepts_as_leader
                || is_up_to_date(view.rules(), node.log().last(), voter.log().last())
        };
        let supporters: NodeSet = view.nodes().filter(would_follow).map(NodeView::id).collect();
        reached.is_enough()
            && !reached.of(supporters.intersection(reached.counted())).is_enough()
            && self.incoming_configs(view, node).next().is_none()
    }

    /// The configurations that a node can learn from entries in flight, or from entries that a leader has yet to send
    /// it. The sender's configuration is always included, so the result is empty only if no entries are coming.
    fn incoming_configs(
        &self,
        view: ClusterView<'_>,
        node: NodeView<'_>,
    ) -> impl Iterator<Item = Members> {
        let id = node.id();
        let reachable = self.around(id);
        let leaders = view.nodes().filter(move |leader| {
            reachable.contains(leader.id())
                && leader.progress(id).is_some()
                && leader.hard_state().term >= node.hard_state().term
                && leader.log().last() != node.log().last()
        });
        let flights = view
            .messages_in_flight()
            .filter(move |flight| flight.envelope.to == id && flight.is_deliverable());
        let in_flight = flights.flat_map(move |flight| configs_in_message(view, &flight.envelope));
        leaders.map(NodeView::members).chain(in_flight)
    }

    /// Whether some node is about to learn a different configuration, in which it reaches a majority.
    pub(in crate::sim::explain) fn will_gain_majority(&self, view: ClusterView<'_>) -> bool {
        let would_reach_majority = |node: NodeView<'_>| {
            self.incoming_configs(view, node).any(|members| {
                let tally = Tally::for_members(node.id(), members, view.rules());
                members != node.members() && tally.of(self.around(node.id())).is_enough()
            })
        };
        view.has_changed_members() && view.nodes().any(would_reach_majority)
    }

    /// The latest configuration: the leader's, or else that of the most up-to-date log.
    pub(crate) fn members(&self) -> Members {
        self.members
    }

    /// An empty tally over the voters of the latest configuration.
    pub(crate) fn authority(&self) -> Tally {
        self.authority
    }

    /// The voters that a node reaches in both directions.
    pub(crate) fn tally(&self, node: NodeId) -> Tally {
        self.tallies.get(node.slot()).unwrap_or(&self.authority).of(self.around(node))
    }

    /// The direction in which [`Self::tally`] is true of a node.
    pub(crate) fn direction(&self, node: NodeId) -> Direction {
        self.direction_among(node, self.tally(node).voters())
    }

    /// The direction in which a node reaches exactly those of `servers` that are [around](Self::around) it.
    pub(crate) fn direction_among(&self, node: NodeId, servers: NodeSet) -> Direction {
        let others = servers.difference(self.around(node));
        Direction::of(node, others, |from, to| self.delivers(from, to))
    }

    /// Returns ` both ways` if some link works in only one direction.
    pub(crate) fn both_ways_suffix(&self) -> &'static str {
        let is_symmetric = |node| self.direction_among(node, self.running) == Direction::Outgoing;
        if self.running.iter().all(is_symmetric) { "" } else { BOTH_WAYS }
    }

    /// The tally of the best-connected node that could lead; empty if there is none.
    pub(crate) fn best(&self) -> Tally {
        self.best_among(self.contenders).unwrap_or(self.authority)
    }

    /// Like [`Self::best`], but among the nodes that have the latest configuration, if there are any.
    pub(super) fn best_of_latest(&self) -> Option<Tally> {
        self.best_among(self.contenders.intersection(self.with_latest_members))
    }

    fn best_among(&self, nodes: NodeSet) -> Option<Tally> {
        // Prefer a majority, then the latest configuration, then more voters. `Reverse` lets the first of equals win.
        let rank = |tally: &Tally| {
            let is_latest = self.with_latest_members.contains(tally.server());
            Reverse((tally.is_enough(), is_latest, tally.counted().len()))
        };
        nodes.iter().map(|node| self.tally(node)).min_by_key(rank)
    }

    /// The running nodes that a node reaches in both directions, including itself; empty if it is not running.
    pub fn around(&self, node: NodeId) -> NodeSet {
        if self.running.contains(node) {
            self.neighbours(node).intersection(self.running)
        } else {
            NodeSet::EMPTY
        }
    }

    /// Whether both nodes are running, and messages from the first reach the second.
    pub(crate) fn delivers(&self, from: NodeId, to: NodeId) -> bool {
        self.running.contains(from)
            && self.running.contains(to)
            && has_link(&self.delivers_to, from, to)
    }

    /// The reason that `from` cannot get a reply from `to` now, if any.
    pub fn obstacle(&self, from: NodeId, to: NodeId) -> Option<Obstacle> {
        for node in [to, from] {
            if !self.up.contains(node) {
                return Some(Obstacle::Down(node));
            }
            if !self.running.contains(node) {
                return Some(Obstacle::Paused(node));
            }
        }
        for (sender, receiver) in [(from, to), (to, from)] {
            if !has_link(&self.uncut_to, sender, receiver) {
                return Some(Obstacle::Cut(sender, receiver));
            }
            if !has_link(&self.delivers_to, sender, receiver) {
                return Some(Obstacle::Lost(sender, receiver));
            }
        }
        None
    }

    /// Whether a node reaches a quorum in both directions.
    pub fn has_majority(&self, node: NodeId) -> bool {
        self.tally(node).is_enough()
    }

    /// Whether a node's links alone keep it from a majority, even if all others were running.
    pub fn is_cut_off(&self, node: NodeId) -> bool {
        !self.tally(node).of(self.neighbours(node)).is_enough()
    }

    /// The size of the largest group in which all reach each other (a clique), among the running voters of the
    /// best-connected node; `None` if the search gives up.
    pub fn connected(&self) -> Option<usize> {
        let mut steps_left = CLIQUE_STEPS_MAX;
        let running_voters =
            self.running.intersection(self.best_of_latest().unwrap_or(self.best()).voters());
        let size = self.largest_clique(0, running_voters, &mut steps_left);
        if steps_left > 0 { Some(size) } else { None }
    }

    /// `size` plus the size of the largest clique in `candidates`.
    fn largest_clique(&self, size: usize, candidates: NodeSet, steps_left: &mut usize) -> usize {
        let degree = |node: NodeId| self.neighbours(node).intersection(candidates).len();
        // Branch on the least connected node. If even that one reaches all others, `candidates` is a clique.
        let Some(node) = candidates.iter().min_by_key(|node| degree(*node)) else {
            return size;
        };
        if degree(node) == candidates.len() || *steps_left == 0 {
            return size + candidates.len();
        }
        *steps_left -= 1;
        let mut others = candidates;
        others.remove(node);
        let size_with_node =
            self.largest_clique(size + 1, others.intersection(self.neighbours(node)), steps_left);
        let size_without_node = self.largest_clique(size, others, steps_left);
        size_with_node.max(size_without_node)
    }

    /// The connected components, counting links in either direction and ignoring whether servers run. A component is
    /// left out if its servers have all been removed and have stopped. So is a server process that is not running: it has no
    /// connections, although no link is cut.
    pub fn apart(&self) -> Vec<NodeSet> {
        let mut groups: Vec<NodeSet> = Vec::new();
        for node in (0..self.delivers_to.len()).map(NodeId::at_slot) {
            let is_linked = |other: NodeId| {
                has_link(&self.delivers_to, node, other) || has_link(&self.delivers_to, other, node)
            };
            let is_linked_group = |group: &NodeSet| group.iter().any(is_linked);
            let (linked_groups, other_groups): (Vec<_>, Vec<_>) =
                groups.into_iter().partition(is_linked_group);
            // The node merges all groups that it is linked to.
            groups = other_groups;
            let linked_nodes = linked_groups.iter().flat_map(|group| group.iter());
            groups.push(linked_nodes.chain([node]).collect());
        }
        let counted =
            if self.is_replay { self.running } else { self.running.union(self.members().all()) };
        groups.retain(|group| !group.intersection(counted).is_empty());
        groups.sort_by_key(|group| group.iter().next());
        groups
    }

    /// The nodes linked to a node in both directions, running or not.
    fn neighbours(&self, node: NodeId) -> NodeSet {
        let receivers = self.delivers_to.get(node.slot()).copied().unwrap_or_default();
        receivers.iter().filter(|other| has_link(&self.delivers_to, *other, node)).collect()
    }
}

/// Whether `links`, which has a set of receivers for each node in node order, leads from `from` to `to`.
fn has_link(links: &[NodeSet], from: NodeId, to: NodeId) -> bool {
    links.get(from.slot()).is_some_and(|reached| reached.contains(to))
}
