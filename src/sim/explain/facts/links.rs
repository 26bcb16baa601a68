//! The faults of single links, each in its direction, as the panes draw and name them. [`super::reach`] derives from them
//! which servers can work together.

use crate::raft::ids::NodeId;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::{Link, MessageFilter};
use crate::sim::cluster::{ClusterView, NodeView};

/// What stops every new message in one direction of a link. Each is named after the statement that causes it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LinkFault {
    Cut,
    Lose,
    Hold,
}

impl LinkFault {
    /// If a link has several faults, the first of these decides what happens to a message.
    const ALL: [Self; 3] = [Self::Cut, Self::Lose, Self::Hold];

    pub(crate) fn verb(self) -> &'static str {
        match self {
            Self::Cut => "cut",
            Self::Lose => "lose",
            Self::Hold => "hold",
        }
    }

    pub(in crate::sim::explain) fn applies(
        self,
        view: ClusterView<'_>,
        from: NodeId,
        to: NodeId,
    ) -> bool {
        let network = view.network();
        let settings = &view.setup().node;
        let is_in_use = |kind: &MessageKind| match kind {
            MessageKind::ReadIndex | MessageKind::ReadIndexReply => settings.follower_reads,
            _ => true,
        };
        let mut kinds = MessageKind::ALL.iter().map(|(kind, _)| *kind).filter(is_in_use);
        match self {
            Self::Cut => network.is_cut(from, to),
            Self::Lose => {
                network.settings().loss_percent >= 100
                    || kinds.all(|kind| network.losses().any(|it| it.matches(from, to, kind)))
            }
            Self::Hold => kinds.all(|kind| network.holds().any(|it| it.matches(from, to, kind))),
        }
    }
}

/// One direction of a link, with its fault.
#[derive(Clone, Copy)]
pub(crate) struct FaultyLink {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) fault: LinkFault,
}

/// Lists the faulty links, ordered by sender and then by receiver.
pub(crate) fn faulty_links(view: ClusterView<'_>) -> Vec<FaultyLink> {
    let network = view.network();
    let mut links = Vec::new();
    if network.is_reliable() && !network.has_cuts() {
        return links;
    }
    let ids = || view.nodes().map(NodeView::id);
    for from in ids() {
        for to in ids().filter(|to| *to != from) {
            let fault = LinkFault::ALL.into_iter().find(|it| it.applies(view, from, to));
            links.extend(fault.map(|fault| FaultyLink { from, to, fault }));
        }
    }
    links
}

/// Describes all of `links` at once, if they have the same fault, and are a single link, or all links from or to one
/// server.
pub(crate) fn as_one_way(links: &[FaultyLink], node_count: usize) -> Option<(LinkFault, Link)> {
    let FaultyLink { from, to, fault } = *links.first()?;
    let from = links.iter().all(|link| link.from == from).then_some(from);
    let to = links.iter().all(|link| link.to == to).then_some(to);
    let is_whole = match (from, to) {
        (Some(_), Some(_)) => true,
        (None, None) => false,
        _ => links.len() + 1 == node_count,
    };
    let has_one_fault = links.iter().all(|link| link.fault == fault);
    (is_whole && has_one_fault).then_some((fault, Link { from, to }))
}

/// Lists the filters that lose or hold a single kind of message, on some link that is not one of the [`faulty_links`].
pub(crate) fn faults_of_one_kind(view: ClusterView<'_>) -> Vec<(LinkFault, MessageFilter)> {
    let network = view.network();
    let ids = || view.nodes().map(NodeView::id);
    let is_working = |from, to| {
        from != to && !LinkFault::ALL.into_iter().any(|fault| fault.applies(view, from, to))
    };
    let affects_working_link = |filter: &MessageFilter| {
        let Some(kind) = filter.kind else { return false };
        ids().any(|from| ids().any(|to| filter.matches(from, to, kind) && is_working(from, to)))
    };
    let losses = network.losses().map(|filter| (LinkFault::Lose, *filter));
    let holds = network.holds().map(|filter| (LinkFault::Hold, *filter));
    losses.chain(holds).filter(|(_, filter)| affects_working_link(filter)).collect()
}

/// Whether a link of this server counts as working, although it holds messages back or loses those of some kind.
pub(crate) fn has_filtered_link(view: ClusterView<'_>, node: NodeId) -> bool {
    let network = view.network();
    let is_filtered = |(from, to): (NodeId, NodeId)| {
        let matches = |filter: &MessageFilter| {
            filter.matches(from, to, filter.kind.unwrap_or(MessageKind::Append))
        };
        network.holds().chain(network.losses()).any(matches)
    };
    let is_broken = |(from, to)| {
        LinkFault::Cut.applies(view, from, to) || LinkFault::Lose.applies(view, from, to)
    };
    view.nodes().filter(|other| other.is_up() && other.id() != node).any(|other| {
        let directions = [(node, other.id()), (other.id(), node)];
        !directions.into_iter().any(is_broken) && directions.into_iter().any(is_filtered)
    })
}
