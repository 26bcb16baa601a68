//! Names the links that have a latency, in the terms in which a user would have set it.

use super::words::split_in_short;
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::action::Link;
use crate::sim::cluster::{ClusterView, Network};
use crate::sim::play::print::link_text;
use crate::tui::state::SERVERS_MAX;
use crate::tui::view_model::View;

/// The ways to name the latency, longest first: `latency s3 +5` and `latency +5`. Empty if there is none.
pub(crate) fn wordings(view: &View<'_>) -> Vec<String> {
    let latencies = || view.cluster.network().slow_links().map(|(.., ticks)| ticks);
    let Some((lowest, highest)) = latencies().min().zip(latencies().max()) else {
        return Vec::new();
    };
    let ticks =
        if lowest == highest { format!("+{lowest}") } else { format!("+{lowest}..{highest}") };
    let links = name_one_way(view.cluster).or_else(|| name_groups(view));
    let full = links.map(|links| format!("latency {links} {ticks}"));
    full.into_iter().chain([format!("latency {ticks}")]).collect()
}

/// `s1->s2`, `s1->*` or `*->s2`, if exactly those links are slow.
fn name_one_way(cluster: ClusterView<'_>) -> Option<String> {
    let links = || cluster.network().slow_links();
    let (from, to, _) = links().next()?;
    let link = Link {
        from: links().all(|(sender, ..)| sender == from).then_some(from),
        to: links().all(|(_, receiver, _)| receiver == to).then_some(to),
    };
    let is_exact = match (link.from, link.to) {
        (Some(_), Some(_)) => true,
        (None, None) => false,
        _ => links().count() + 1 == cluster.node_count(),
    };
    is_exact.then(|| link_text(link))
}

/// `s4 s5` if exactly the links of those servers are slow, or else the groups, as in `12│345`.
fn name_groups(view: &View<'_>) -> Option<String> {
    let groups = groups(view.cluster.network())?;
    let servers: NodeSet = groups.iter().flat_map(|group| group.iter()).collect();
    let singles: NodeSet =
        groups.iter().filter(|group| group.len() == 1).flat_map(|group| group.iter()).collect();
    if servers.len() == view.cluster.node_count() && singles.len() + 1 == groups.len() {
        return Some(singles.listed());
    }
    let has_digits = servers.iter().all(|server| server.0 <= SERVERS_MAX);
    has_digits.then(|| split_in_short(&groups, view.theme))
}

/// The groups between which all links are slow, if no other link is.
fn groups(network: &Network) -> Option<Vec<NodeSet>> {
    let servers = network.ends_of_slow_links();
    let near = |from: NodeId| -> NodeSet {
        servers.iter().filter(|to| network.latency(from, *to) == 0).collect()
    };
    let mut groups: Vec<NodeSet> = Vec::new();
    for server in servers.iter() {
        if groups.iter().all(|group| !group.contains(server)) {
            let group = near(server);
            if group.iter().any(|member| near(member) != group) {
                return None;
            }
            groups.push(group);
        }
    }
    Some(groups)
}
