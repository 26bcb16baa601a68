//! Lists the statements that end faults, and tries on a copy whether one helps the cluster.

use super::ahead::{Lookahead, Suggestion};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::HardState;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::{Links, MessageFilter, NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::trial_run::{Budget, TrialRun};
use crate::sim::cluster::{Action, ClusterView, NodeView};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::blockers::Blocker;

/// How many leaders get the chance to last, budget permitting. The first attempt is often spent on an election.
const ATTEMPTS_MIN: usize = 2;
const ATTEMPTS_MAX: usize = 4;
/// The work budget of [`keeps_leader`], in node ticks and deliveries. Drawing calls it a few times per frame.
const WORK_MAX: u64 = 6_000;
/// The work of appending and applying an entry. One delivery to a server that is catching up brings many.
const ENTRY_WORK: u64 = 4;

impl Facts<'_> {
    /// The statements that end the current faults of processes, links, disks and clocks, and switch rules back on.
    pub(crate) fn remedies(&self) -> Vec<Suggestion> {
        let (view, network) = (self.view, self.view.network());
        let mut remedies: Vec<_> = view.nodes().filter_map(|node| self.remedy_for(node)).collect();
        if network.has_cuts() {
            remedies.push(Suggestion::heal());
        }
        if network.losses().next().is_some() {
            remedies.push(Suggestion::new("keep", Action::Network(NetworkAction::Keep(None))));
        }
        if network.holds().next().is_some() || view.messages_in_flight().any(|flight| flight.held) {
            let action = Action::Network(NetworkAction::Release(None));
            remedies.push(Suggestion::new("release", action));
        }
        if network.has_latency() {
            let action = Action::Network(NetworkAction::Latency(Links::ALL, 0));
            remedies.push(Suggestion::new("latency off", action));
        }
        if network.settings().loss_percent > 0 {
            remedies.push(Suggestion::new("set loss 0", Action::Set(Setting::Loss(0))));
        }
        if view.nodes().any(|node| node.forced_timeout().is_some()) {
            let action = Action::Node(NodeSelector::All, NodeAction::Timeout(None));
            remedies.push(Suggestion::new("timeout all random", action));
        }
        for rule in view.rules().off() {
            remedies.push(Suggestion::new(format!("mend {rule}"), Action::SetRule(rule, true)));
        }
        remedies
    }

    /// The statement that ends a server's first fault; `None` if it has none, or should stay out of the cluster.
    pub(crate) fn remedy_for(&self, node: NodeView<'_>) -> Option<Suggestion> {
        let id = node.id();
        // Without its votes and entries, it could give a majority to a leader that lacks committed ones.
        let has_forgotten = node.has_lost_disk() && node.hard_state() == HardState::default();
        let must_stay_down = !node.is_up() && (node.damage().is_some() || has_forgotten);
        if self.is_removed(id) || self.has_discarded_addition(node) || must_stay_down {
            return None;
        }
        let (statement, action) = Blocker::of(node).next()?.remedy();
        Some(Suggestion::new(statement, Action::Node(NodeSelector::These(vec![id]), action)))
    }

    /// Whether a copy is better off after a statement. A leader that lasts counts first, and then the number of faults.
    pub(crate) fn is_helped_by(&self, statement: &Suggestion) -> bool {
        // `keeps_leader` gives each of its attempts a budget.
        let unchanged = || self.view.ahead(Budget { ticks: 0, work: 0 });
        let mut copy = unchanged();
        if !statement.run_on(&mut copy) {
            return false;
        }
        if self.fault_count(copy.view()) >= self.fault_count(self.view) {
            return keeps_leader(unchanged()) == Some(false) && keeps_leader(copy) == Some(true);
        }
        // Standard Raft copes with any server that returns, and letting one catch up on the copy can take long.
        let is_harmless = self.is_standard_raft()
            && self.disturbance().is_none()
            && !self.view.network().has_latency();
        is_harmless || keeps_leader(copy) != Some(false) || keeps_leader(unchanged()) != Some(true)
    }

    /// Counts the faults of the present members in `view`, and of the links between them. An outsider is a fault while it
    /// is up.
    fn fault_count(&self, view: ClusterView<'_>) -> usize {
        let members = self.reach.members().all();
        let outsiders = self.servers_where(|node| self.is_outsider(node));
        let mut count = 0;
        for node in view.nodes() {
            if members.contains(node.id()) {
                count += Blocker::of(node).count();
                count += link_fault_count(view, node.id(), members);
            } else if outsiders.contains(node.id()) && node.is_up() {
                count += 1;
            }
        }
        let held = view.messages_in_flight().filter(|flight| flight.held).map(|it| &it.envelope);
        count + held.filter(|it| members.contains(it.from) && members.contains(it.to)).count()
    }
}

fn link_fault_count(view: ClusterView<'_>, from: NodeId, receivers: NodeSet) -> usize {
    let network = view.network();
    let faults = receivers.iter().filter(|to| *to != from).flat_map(|to| {
        let matches = |filter: &MessageFilter| {
            MessageKind::ALL.iter().any(|(kind, _)| filter.matches(from, to, *kind))
        };
        [
            network.is_cut(from, to),
            network.latency(from, to) > 0,
            network.losses().any(matches),
            network.holds().any(matches),
        ]
    });
    faults.filter(|has_fault| *has_fault).count()
}

/// Whether some leader commits a write, and lasts for several election timeouts. `None` if finding out takes too
/// long.
fn keeps_leader(mut copy: TrialRun) -> Option<bool> {
    let ticks = Lookahead::new(copy.view()).horizon_ticks();
    let work = |view: ClusterView<'_>| {
        view.work() + ENTRY_WORK * view.nodes().map(|it| it.log().last_index().0).sum::<u64>()
    };
    let work_max = work(copy.view()) + WORK_MAX;
    // One write per attempt shows as much as a load, and costs less.
    copy.act(&Action::Load(None));
    for attempt in 0..ATTEMPTS_MAX {
        let leader = copy.view().leader().and_then(|id| copy.view().node(id));
        let start = leader.map(|it| (it.id(), it.hard_state().term, it.log().last_index()));
        Suggestion::submit().run_on(&mut copy);
        copy.renew(Budget { ticks, work: u64::MAX });
        while copy.tick() {
            if work(copy.view()) > work_max {
                return (attempt >= ATTEMPTS_MIN).then_some(false);
            }
        }
        if let Some((id, term, last)) = start
            && let Some(leader) = copy.view().node(id)
            && copy.view().leader() == Some(id)
            && leader.hard_state().term == term
            && leader.commit_index() > last
        {
            return Some(true);
        }
    }
    Some(false)
}
