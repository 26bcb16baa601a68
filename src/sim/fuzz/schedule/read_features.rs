//! The faults that only runs with leases or reads at followers have. [`Injector`] says how to draw them.

use super::injector::Injector;
use crate::raft::node::NodeSettings;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::{
    Action, Link, Links, MessageFilter, NetworkAction, NodeAction, NodeSelector,
};
use crate::sim::cluster::event::Setting;
use crate::sim::fuzz::swarm::{draw_node_settings, one_in};

/// The most ticks for which leases or reads at followers are switched off.
const INTERRUPTION_TICKS_MAX: u64 = 20;
/// The highest latency, at which a round trip outlasts most leases.
const LATENCY_TICKS_MAX: u64 = 8;

impl Injector<'_> {
    /// Gives one setting of all servers a new value. Leases and reads at followers are only interrupted, so that most of
    /// the run has them.
    pub(super) fn switch_setting(&mut self) {
        let drawn = draw_node_settings(self.rng);
        let roll = self.rng.range(0..=8);
        let recovery_tick = self.now + self.rng.range(1..=INTERRUPTION_TICKS_MAX);
        let (initial, current) = (self.schedule.setup.node, self.cluster.view().setup().node);
        // Three heartbeats must fit into the shortest timeout, or a healthy cluster might not keep its leader.
        let fits = |heartbeat: NodeSettings, election: NodeSettings| {
            3 * heartbeat.heartbeat_ticks <= election.election_ticks_min()
        };
        let setting = match roll {
            0 => Setting::PreVote(!current.prevote),
            1 => Setting::CheckQuorum(!current.checkquorum),
            2 => Setting::Backtrack(drawn.backtrack),
            3 => Setting::Snapshot(drawn.snapshot_entries),
            4 if fits(drawn, current) => Setting::Heartbeat(drawn.heartbeat_ticks),
            5 if fits(current, drawn) => Setting::Election(drawn.election_ticks),
            6 | 7 if initial.lease => {
                self.schedule_at(recovery_tick, Action::Set(Setting::Lease(true)));
                Setting::Lease(false)
            }
            8 if initial.follower_reads => {
                self.schedule_at(recovery_tick, Action::Set(Setting::FollowerReads(true)));
                Setting::FollowerReads(false)
            }
            _ => return,
        };
        self.act(Action::Set(setting));
    }

    /// Slows down all links of a server, or one direction of a link.
    pub(super) fn add_latency(&mut self) {
        let (victim, peer) = (self.draw_victim(), self.draw_node());
        let (from, to) = self.draw_direction(victim, peer);
        let links = if one_in(2, self.rng) || from == to {
            Links::Of(victim)
        } else {
            Links::OneWay(Link { from: Some(from), to: Some(to) })
        };
        let ticks = self.rng.range(1..=LATENCY_TICKS_MAX);
        self.recover_later(Action::Network(NetworkAction::Latency(links.clone(), 0)));
        self.act(Action::Network(NetworkAction::Latency(links, ticks)));
    }

    /// Silences the leader at a moment when an election can follow as closely on its lease as possible. Independent faults
    /// almost never line up like this.
    pub(super) fn race_lease(&mut self) {
        let view = self.cluster.view();
        let settings = view.setup().node;
        let timeout = settings.election_ticks_min();
        let challenger = self.draw_node();
        let has_late_replies = one_in(2, self.rng);
        let ticks = self.rng.range(timeout / 2..=timeout);
        let Some(leader) = view.leader() else { return };
        let filter = |from, to, kind| MessageFilter { link: Link { from, to }, kind };
        let from_leader = filter(Some(leader), None, None);
        let silence = Action::Network(NetworkAction::Lose(from_leader));
        let end = self.now + 3 * timeout;
        if has_late_replies {
            // The replies to the last round arrive when the promises behind them are nearly over.
            let replies = filter(None, Some(leader), Some(MessageKind::AppendReply));
            self.act(Action::Network(NetworkAction::Hold(replies)));
            self.schedule_at(self.now + settings.heartbeat_ticks, silence);
            self.schedule_at(
                self.now + ticks,
                Action::Network(NetworkAction::Release(Some(replies))),
            );
        } else {
            // The servers that have promised restart when the challenger's timer is nearly over.
            let others =
                view.nodes().map(NodeView::id).filter(|id| ![leader, challenger].contains(id));
            let others: Vec<_> = others.collect();
            if challenger == leader || others.is_empty() {
                return;
            }
            // The others get no new entries either, or they would refuse the challenger for its log.
            let appends = filter(Some(leader), None, Some(MessageKind::Append));
            for lost in [filter(Some(leader), Some(challenger), None), appends] {
                self.act(Action::Network(NetworkAction::Lose(lost)));
                self.schedule_at(end, Action::Network(NetworkAction::Keep(Some(lost))));
            }
            let restart_tick = self.now + timeout / 2 + ticks;
            self.schedule_at(restart_tick, silence);
            for action in [NodeAction::Crash, NodeAction::Restart] {
                self.schedule_at(
                    restart_tick,
                    Action::Node(NodeSelector::These(others.clone()), action),
                );
            }
        }
        self.schedule_at(end, Action::Network(NetworkAction::Keep(Some(from_leader))));
    }
}
