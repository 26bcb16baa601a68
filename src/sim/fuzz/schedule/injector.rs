//! Fault injection: turns one fault that is due into random actions, and schedules its recovery.

use super::{KEYS, Schedule, label, on_node};
use crate::raft::command::Serial;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::{ChangeKind, MemberChange};
use crate::raft::rng::SeededRng;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::{
    Action, Cut, Damage, Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction,
    NodeAction, NodeSelector, Pick, Request, RequestTarget, Tear,
};
use crate::sim::cluster::event::{ArmedCrash, Setting};
use crate::sim::cluster::{Cluster, NORMAL_CLOCK_RATE, Setup};
use crate::sim::fuzz::faults::FaultKind;
use crate::sim::fuzz::options::FUZZED_NODES_MAX;
use crate::sim::fuzz::shapes;
use crate::sim::fuzz::swarm::one_in;
use std::sync::Arc;

/// The most ticks by which a late message is delayed.
const LATE_TICKS_MAX: u64 = 80;
/// The most ticks that a temporary fault lasts.
const FAULT_TICKS_MAX: u64 = 120;
/// The most ticks until a crash loop restarts its servers.
const RESTART_TICKS_MAX: u64 = 10;
/// The most bytes that a tear of random length keeps.
const TEAR_BYTES_MAX: u64 = 199;
/// The number of clients with sessions, whose commands carry serial numbers.
const SESSION_CLIENTS: u64 = 3;
/// The most new servers that one change of voters names.
const NEWCOMERS_MAX: u64 = 3;
/// The rates of faulty clocks, in thousandths.
const CLOCK_RATES: [u64; 7] = [0, 100, 300, 700, 1500, 3000, 10_000];

/// The context for injecting one fault.
///
/// Changing the order or number of random draws would change every seed's run. So each method first makes all its
/// draws, even those that it may not use, and only then checks whether the fault is possible.
pub(super) struct Injector<'a> {
    pub(super) schedule: &'a mut Schedule,
    pub(super) cluster: &'a Cluster,
    pub(super) now: u64,
    pub(super) rng: &'a mut SeededRng,
    pub(super) actions: &'a mut Vec<Action>,
}

impl Injector<'_> {
    pub(super) fn inject(&mut self, fault: FaultKind) {
        match fault {
            // These are settings for the whole run.
            FaultKind::Loss
            | FaultKind::Repetition
            | FaultKind::Delay
            | FaultKind::Queue
            | FaultKind::SlowDisk => {}
            FaultKind::Settings => self.change_setting(),
            FaultKind::LateMessage | FaultKind::LateCopy => self.delay_message(fault),
            FaultKind::Clog => self.filter_messages(NetworkAction::Hold, NetworkAction::Release),
            FaultKind::LossyLink => self.filter_messages(NetworkAction::Lose, NetworkAction::Keep),
            FaultKind::Partition => self.partition(),
            FaultKind::OneWay => self.cut_one_way(),
            FaultKind::Crash
            | FaultKind::CrashAtSync
            | FaultKind::CrashAtSend
            | FaultKind::WriteFails
            | FaultKind::Tear
            | FaultKind::CrashLoop => self.crash(fault),
            FaultKind::Rot => self.damage_disk(),
            FaultKind::Clock | FaultKind::Pause | FaultKind::Stall | FaultKind::EarlyElection => {
                self.disturb_timing(fault);
            }
            FaultKind::Transfer => {
                let to = self.draw_node();
                self.act(Action::Submit(RequestTarget::Leader, Request::Transfer { to }));
            }
            FaultKind::Load | FaultKind::Requests => self.submit_command(fault),
            FaultKind::Reads => self.submit_read(),
            FaultKind::Retries => self.submit_numbered_command(),
            FaultKind::Snapshots => self.take_snapshot(),
            FaultKind::Members => self.change_members(),
            FaultKind::Joint => self.change_voters(),
            FaultKind::Switches => self.switch_setting(),
            FaultKind::LeaseRace => self.race_lease(),
            FaultKind::Latency => self.add_latency(),
        }
    }

    pub(super) fn act(&mut self, action: Action) {
        self.actions.push(action);
    }

    fn node_count(&self) -> u64 {
        self.cluster.view().nodes().len() as u64
    }

    /// A random index below `len`.
    fn draw_index(&mut self, len: usize) -> usize {
        usize::try_from(self.rng.range(0..=len as u64 - 1)).expect("it is below a length")
    }

    pub(super) fn draw_node(&mut self) -> NodeId {
        NodeId(self.rng.range(1..=self.node_count()))
    }

    /// A random node, biased towards the leader.
    pub(super) fn draw_victim(&mut self) -> NodeId {
        let node = self.draw_node();
        let prefers_leader = one_in(3, self.rng);
        if prefers_leader { self.cluster.leader().unwrap_or(node) } else { node }
    }

    /// Where a client sends its request: usually to the leader.
    fn draw_recipient(&mut self) -> RequestTarget {
        let node = self.draw_node();
        if one_in(4, self.rng) { RequestTarget::Node(node) } else { RequestTarget::Leader }
    }

    fn draw_key(&mut self) -> Arc<[u8]> {
        let index = usize::try_from(self.rng.range(1..=KEYS) - 1).expect("there are few keys");
        Arc::clone(&self.schedule.keys[index])
    }

    fn draw_recovery_tick(&mut self) -> u64 {
        self.now + self.rng.range(1..=FAULT_TICKS_MAX)
    }

    /// Schedules the action that ends a fault, at a random later tick.
    pub(super) fn recover_later(&mut self, action: Action) {
        let tick = self.draw_recovery_tick();
        self.schedule_at(tick, action);
    }

    pub(super) fn schedule_at(&mut self, tick: u64, action: Action) {
        // The list is sorted with the next action last. Within one tick, actions run in the order in which they were scheduled.
        let position = self.schedule.recoveries.partition_point(|(due, _)| *due > tick);
        self.schedule.recoveries.insert(position, (tick, action));
    }

    fn change_setting(&mut self) {
        let Setup { network, sync_ticks, .. } = self.schedule.setup;
        let setting = self.rng.range(0..=3);
        let severity = self.rng.range(0..=30);
        let (faulty, normal) = match setting {
            0 => (Setting::Loss(severity), Setting::Loss(network.loss_percent)),
            1 => (Setting::Duplicate(severity), Setting::Duplicate(network.duplicate_percent)),
            2 => (
                Setting::Delay(1 + severity / 8, 1 + severity),
                Setting::Delay(network.delay_min, network.delay_max),
            ),
            _ => (Setting::Sync(severity / 3), Setting::Sync(sync_ticks)),
        };
        self.recover_later(Action::Set(normal));
        self.act(Action::Set(faulty));
    }

    /// Delays a message in flight, or a duplicate of it.
    fn delay_message(&mut self, fault: FaultKind) {
        let bits = self.rng.bits();
        let delay = MessageAction::Delay(self.rng.range(1..=LATE_TICKS_MAX));
        let view = self.cluster.view();
        let count = view.flight_count() as u64;
        if count == 0 {
            return;
        }
        let index = usize::try_from(bits % count).expect("it is below a length");
        let flight = view.messages_in_flight().nth(index).expect("the index is below their count");
        let filter = MessageFilter::of(&flight.envelope);
        // Do nothing if a message of this kind on this link is already late. The actions below pick the first or the
        // last match, so they could otherwise delay the same message again and again.
        let latest_due = view.messages_matching(filter).map(|flight| flight.due).max();
        if latest_due > Some(view.now().plus(LATE_TICKS_MAX)) {
            return;
        }
        let choice = MessageChoice::On(filter);
        if fault == FaultKind::LateCopy {
            self.act(Action::Message(choice, Pick::First, MessageAction::Duplicate));
            // The copy is last in the order of sending.
            self.act(Action::Message(choice, Pick::Last, delay));
        } else {
            self.act(Action::Message(choice, Pick::First, delay));
        }
    }

    /// A random message filter; `None` if it would be from a node to itself, which a play cannot express.
    fn draw_filter(&mut self) -> Option<MessageFilter> {
        let kinds = [
            MessageKind::Vote,
            MessageKind::VoteReply,
            MessageKind::Append,
            MessageKind::AppendReply,
        ];
        let victim = self.draw_victim();
        let peer = self.draw_node();
        // Half of all filters match every kind.
        let kind = kinds.get(self.draw_index(2 * kinds.len())).copied();
        let (from, to) = self.draw_direction(victim, peer);
        let to = if one_in(4, self.rng) { None } else { Some(to) };
        if to == Some(from) {
            return None;
        }
        Some(MessageFilter { link: Link { from: Some(from), to }, kind })
    }

    /// The two nodes in a random order, as sender and receiver.
    pub(super) fn draw_direction(&mut self, a: NodeId, b: NodeId) -> (NodeId, NodeId) {
        if one_in(2, self.rng) { (a, b) } else { (b, a) }
    }

    /// Applies `start` to a random message filter now, and `end` at a later tick.
    fn filter_messages(
        &mut self,
        start: fn(MessageFilter) -> NetworkAction,
        end: fn(Option<MessageFilter>) -> NetworkAction,
    ) {
        let filter = self.draw_filter();
        let recovery_tick = self.draw_recovery_tick();
        if let Some(filter) = filter {
            self.schedule_at(recovery_tick, Action::Network(end(Some(filter))));
            self.act(Action::Network(start(filter)));
        }
    }

    fn partition(&mut self) {
        let cuts = shapes::random_partition(self.node_count(), self.rng);
        self.recover_later(Action::Network(NetworkAction::Heal(Heal::Everything)));
        self.actions.extend(cuts);
    }

    fn cut_one_way(&mut self) {
        let victim = self.draw_victim();
        let peer = self.draw_node();
        let (from, to) = self.draw_direction(victim, peer);
        let recovery_tick = self.draw_recovery_tick();
        if from != to {
            self.schedule_at(
                recovery_tick,
                Action::Network(NetworkAction::Heal(Heal::OneWay(from, to))),
            );
            self.act(Action::Network(NetworkAction::Cut(Cut::OneWay(from, to))));
        }
    }

    fn crash(&mut self, fault: FaultKind) {
        let node = self.draw_victim();
        // Selects the N of `ArmedCrash::AtSend`, or the kind of torn write.
        let roll = self.rng.range(1..=6);
        let bits = self.rng.bits();
        // A scheduled crash happens at an unknown time, so the recovery restarts every server that is down by then.
        self.recover_later(Action::Node(NodeSelector::All, NodeAction::Restart));
        let crash = match fault {
            FaultKind::CrashAtSync => NodeAction::CrashAt(ArmedCrash::AtSync),
            FaultKind::CrashAtSend => NodeAction::CrashAt(ArmedCrash::AtSend(roll)),
            FaultKind::WriteFails => NodeAction::CrashAt(ArmedCrash::WriteFails),
            FaultKind::Tear => NodeAction::Tear(choose_tear(roll, bits)),
            FaultKind::CrashLoop => {
                self.crash_loop(bits);
                return;
            }
            _ => NodeAction::Crash,
        };
        self.act(on_node(node, crash));
    }

    /// Crashes several servers at once, restarts them, and crashes some again as they restart. `bits` selects them.
    fn crash_loop(&mut self, bits: u64) {
        let first_victims = shapes::nodes_in_mask(self.node_count(), bits);
        // Higher bits, so that the two sets are independent.
        let second_victims = shapes::nodes_in_mask(self.node_count(), bits >> 16);
        let restart_tick = self.now + self.rng.range(1..=RESTART_TICKS_MAX);
        let second_crash = if one_in(2, self.rng) {
            NodeAction::CrashAt(ArmedCrash::AtSend(1))
        } else {
            NodeAction::Crash
        };
        self.schedule_at(restart_tick, Action::Node(NodeSelector::All, NodeAction::Restart));
        // A play cannot express an action on no nodes.
        if !second_victims.is_empty() {
            self.schedule_at(
                restart_tick,
                Action::Node(NodeSelector::These(second_victims), second_crash),
            );
        }
        if !first_victims.is_empty() {
            self.act(Action::Node(NodeSelector::These(first_victims), NodeAction::Crash));
        }
    }

    /// Corrupts an entry that is provably synced, so that recovery cannot mistake it for a torn write. At most a
    /// minority of the nodes is ever damaged. Does nothing after a membership change, which could make that minority a
    /// majority.
    fn damage_disk(&mut self) {
        let id = self.draw_node();
        let bits = self.rng.bits();
        let damage = if one_in(2, self.rng) { Damage::Zeros } else { Damage::Bit };
        let view = self.cluster.view();
        let config = view.config();
        let minority_max = config.voters.len() - config.majority();
        let mut damaged_nodes = self.schedule.damaged_nodes;
        damaged_nodes.insert(id);
        if damaged_nodes.len() > minority_max || view.has_changed_members() {
            return;
        }
        let node = view.node(id).expect("it was drawn from the cluster");
        let durable_index = node.durable_index();
        if durable_index == Index::ZERO {
            return;
        }
        let index = Index(1 + bits % durable_index.0);
        if node.is_provably_synced(index) {
            self.schedule.damaged_nodes = damaged_nodes;
            self.act(on_node(id, NodeAction::Rot(index, damage)));
        }
    }

    fn disturb_timing(&mut self, fault: FaultKind) {
        let node = self.draw_victim();
        let rate = CLOCK_RATES[self.draw_index(CLOCK_RATES.len())];
        let (disturbance, recovery) = match fault {
            FaultKind::Clock => {
                (NodeAction::Clock(rate), Some(NodeAction::Clock(NORMAL_CLOCK_RATE)))
            }
            FaultKind::Pause => (NodeAction::Pause, Some(NodeAction::Resume)),
            FaultKind::Stall => (NodeAction::Sync(false), Some(NodeAction::Sync(true))),
            _ => (NodeAction::Elect, None),
        };
        if let Some(recovery) = recovery {
            self.recover_later(on_node(node, recovery));
        }
        self.act(on_node(node, disturbance));
    }

    fn submit_command(&mut self, fault: FaultKind) {
        let drawn_recipient = self.draw_recipient();
        let roll = self.rng.range(0..=5);
        let key = self.draw_key();
        self.schedule.request_count += 1;
        let value = self.schedule.request_count;
        let request = match (fault, roll) {
            (FaultKind::Requests, 0 | 1) => Request::Get { key },
            (FaultKind::Requests, 2) => Request::Delete { key },
            // Three writes that arrive together.
            (FaultKind::Requests, 3) => {
                let set =
                    |nth| Request::Set { key: Arc::clone(&key), value: label(b'v', &[value, nth]) };
                Request::Together((1..=3).map(set).collect())
            }
            _ => Request::Set { key, value: label(b'v', &[value]) },
        };
        let recipient =
            if fault == FaultKind::Load { RequestTarget::Leader } else { drawn_recipient };
        self.act(Action::Submit(recipient, request));
    }

    fn submit_read(&mut self) {
        let settings = &self.schedule.setup.node;
        // Followers and deposed leaders are where these features can go wrong.
        let recipient = if (settings.lease || settings.follower_reads) && one_in(2, self.rng) {
            RequestTarget::Node(self.draw_node())
        } else {
            self.draw_recipient()
        };
        let key = self.draw_key();
        self.act(Action::Submit(recipient, Request::Read { key }));
    }

    /// Submits a client's next command, or retries its last one.
    fn submit_numbered_command(&mut self) {
        let recipient = self.draw_recipient();
        let client = self.rng.range(1..=SESSION_CLIENTS);
        let is_new = one_in(2, self.rng);
        let key = self.draw_key();
        let request = match self.schedule.last_commands.get(&client) {
            Some(last_command) if !is_new => last_command.clone(),
            last_command => {
                let last_serial = last_command.and_then(Request::serial);
                let number = 1 + last_serial.map_or(0, |serial| serial.number);
                let set = Request::Set { key, value: label(b'c', &[client, number]) };
                Request::Numbered { serial: Serial { client, number }, what: Arc::new(set) }
            }
        };
        self.schedule.last_commands.insert(client, request.clone());
        self.act(Action::Submit(recipient, request));
    }

    /// Takes a snapshot up to the last applied entry, or an earlier one.
    fn take_snapshot(&mut self) {
        let node = self.draw_victim();
        let entries_back = self.rng.range(0..=7);
        let applied = self.cluster.view().node(node).map_or(0, |node| node.applied_index().0);
        // Half of all snapshots use the default index, the last applied one.
        let has_explicit_index = entries_back < 4;
        let last_index = if has_explicit_index && entries_back < applied {
            Some(Index(applied - entries_back))
        } else {
            None
        };
        self.act(on_node(node, NodeAction::Snapshot(last_index)));
    }

    /// Requests a membership change, usually a valid one.
    fn change_members(&mut self) {
        let kinds = [ChangeKind::Learner, ChangeKind::Promote, ChangeKind::Add, ChangeKind::Remove];
        let highest_id = FUZZED_NODES_MAX.min(self.node_count() + 1);
        let node = NodeId(self.rng.range(1..=highest_id));
        let recipient = self.draw_recipient();
        let roll = self.rng.range(0..=7);
        let kind_index = self.draw_index(kinds.len());
        if !self.schedule.damaged_nodes.is_empty() {
            return;
        }
        let view = self.cluster.view();
        let members = view.members();
        let is_arbitrary = roll == 0;
        let joins_as_learner = (1..=4).contains(&roll);
        let kind = if is_arbitrary && view.node(node).is_some() {
            // An arbitrary change, which is usually refused.
            kinds[kind_index]
        } else if members.voters.contains(node) {
            ChangeKind::Remove
        } else if members.learners.contains(node) {
            ChangeKind::Promote
        } else if joins_as_learner {
            ChangeKind::Learner
        } else {
            ChangeKind::Add
        };
        self.act(Action::Submit(recipient, Request::Members(MemberChange { what: kind, node })));

        // An operator who removes the leader often transfers its leadership too, so do that half of the time. Reusing
        // `kind_index` for this choice avoids another draw.
        let hands_over = kind_index < kinds.len() / 2;
        if kind == ChangeKind::Remove
            && view.leader() == Some(node)
            && hands_over
            && let Some(successor) = members.voters.iter().find(|voter| *voter != node)
        {
            self.act(Action::Submit(recipient, Request::Transfer { to: successor }));
        }
    }

    /// Asks for a random set of voters, which may include new servers.
    fn change_voters(&mut self) {
        let recipient = self.draw_recipient();
        let fallback = self.draw_node();
        let newcomers = self.rng.range(0..=NEWCOMERS_MAX);
        // Each existing server is named with a probability of 3/4.
        let mask = self.rng.bits() | self.rng.bits();
        let count = self.node_count();
        let new_servers = (count + 1..=FUZZED_NODES_MAX.min(count + newcomers)).map(NodeId);
        let mut voters: NodeSet =
            shapes::nodes_in_mask(count, mask).into_iter().chain(new_servers).collect();
        if voters.is_empty() {
            voters.insert(fallback);
        }
        self.act(Action::Submit(recipient, Request::Voters(voters)));
    }
}

/// Chooses which unsynced bytes survive a torn write. `roll` is from 1 to 6.
fn choose_tear(roll: u64, bits: u64) -> Tear {
    match roll {
        1 | 2 => Tear::Half,
        3 | 4 => Tear::Bytes((bits % (TEAR_BYTES_MAX + 1)).max(1)),
        // The first sector of the save, or two neighbouring ones.
        5 => Tear::Zero(vec![0]),
        _ => {
            let first_sector = bits % 2;
            Tear::Zero(vec![first_sector, first_sector + 1])
        }
    }
}
