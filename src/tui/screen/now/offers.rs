//! The keys that Now offers. Always taking the first leads through a write, a crash, a restart, a split and a repair.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Payload;
use crate::raft::node::Tally;
use crate::sim::cluster::NodeView;
use crate::sim::explain::situation::Situation;
use crate::tui::context::View;
use crate::tui::toolkit::input::{Key, name};

/// Keys to press one after another, and what they do.
pub(super) struct Offer {
    pub(super) keys: Vec<Key>,
    pub(super) label: String,
}

impl Offer {
    fn new(key: char, label: &str) -> Self {
        Self { keys: vec![Key::char(key)], label: label.to_owned() }
    }

    /// It begins with the server's digit, so it works whichever server is selected.
    fn on(server: NodeId, key: char, label: &str) -> Self {
        let keys = format!("{}{key}", server.0).chars().map(Key::char).collect();
        Self { keys, label: label.to_owned() }
    }

    pub(super) fn spelled(&self) -> String {
        self.keys.iter().map(|key| name(*key)).collect::<Vec<_>>().join(" ")
    }
}

/// The offers, best first.
pub(super) fn of<'a>(view: &View<'a>, situation: Situation<'a>) -> Vec<Offer> {
    // Most other offers would leave the play.
    if view.simulation.is_in_play() && view.simulation.next_of_play().is_some() {
        return vec![Offer::new('.', "run the play's next line")];
    }
    let mut offers = match situation {
        Situation::NoMajority { .. } => restart(view).into_iter().chain(heal(view)).collect(),
        Situation::MinorityLeader { reached, successor } => {
            Vec::from_iter(towards_conflict(view, reached, successor))
        }
        Situation::NoLeader { favourite: Some(favourite), .. } => {
            vec![Offer::on(favourite, 't', "start an election")]
        }
        Situation::MinorityCutOff { .. } => Vec::from_iter(heal(view)),
        Situation::Write { entry: None, .. } => vec![Offer::new('a', "stop writing")],
        Situation::Led { votes, .. } => disturbances(view, votes.server()),
        _ => Vec::new(),
    };
    if !view.ui.is_running {
        if offers.is_empty() {
            offers.push(Offer::new('s', "one tick"));
        }
        offers.insert(0, Offer::new(' ', "run"));
    }
    offers
}

fn restart(view: &View<'_>) -> Option<Offer> {
    let down = view.cluster.nodes().find(|node| !node.is_up())?;
    Some(Offer::on(down.id(), 'r', &format!("restart {}", down.id())))
}

fn heal(view: &View<'_>) -> Option<Offer> {
    if view.cluster.network().has_cuts() { Some(Offer::new('H', "heal the network")) } else { None }
}

/// What can be done to a cluster at rest. Whatever has not been tried comes first.
fn disturbances(view: &View<'_>, leader: NodeId) -> Vec<Offer> {
    let mut offers = Vec::from_iter(restart(view));
    if offers.is_empty() {
        offers.push(Offer::on(leader, 'x', &format!("crash {leader}")));
        offers
            .extend(minority_split(view).map(|groups| Offer::new('p', &format!("split {groups}"))));
        let has_restarted = view.cluster.nodes().any(|node| node.incarnation() > 1);
        if has_restarted {
            offers.reverse();
        }
    }
    let has_written = view.cluster.last_request().0 > 0;
    offers.insert(if has_written { offers.len() } else { 0 }, Offer::new('c', "write"));
    offers
}

/// The next thing that a conflict takes: a write in the minority, a different entry committed in its place, and a heal.
fn towards_conflict<'a>(
    view: &View<'a>,
    minority: Tally,
    successor: Option<NodeView<'a>>,
) -> Option<Offer> {
    let write_to = |server| Offer::on(server, 'c', &format!("write to {server}"));
    let leader = view.cluster.node(minority.server())?;
    let has_stuck_write = leader.log().entry(leader.log().last_index()).is_some_and(|entry| {
        entry.payload != Payload::Noop
            && view.facts.held(entry).difference(minority.counted()).is_empty()
    });
    if !has_stuck_write {
        return Some(write_to(leader.id()));
    }
    if view.facts.doomed_entry(leader).is_some() {
        return heal(view);
    }
    // A new leader's no-op usually takes the place of the write.
    let last = successor?.log().last();
    let is_committing = last.term == successor?.hard_state().term && last.index > view.committed();
    if is_committing { None } else { Some(write_to(successor?.id())) }
}

/// Groups that leave the leader and its neighbours in a minority, as they are typed: `12|345`.
pub(crate) fn minority_split(view: &View<'_>) -> Option<String> {
    let leader = view.facts.leader?.id();
    let node_count = view.cluster.node_count() as u64;
    let size = (node_count - 1) / 2;
    if size == 0 {
        return None;
    }
    let last = leader.0.max(size);
    let minority = NodeSet::first(last).difference(NodeSet::first(last - size));
    let majority = NodeSet::first(node_count).difference(minority);
    let digits = |group: NodeSet| group.iter().map(|id| id.0.to_string()).collect::<String>();
    Some(format!("{}|{}", digits(minority), digits(majority)))
}
