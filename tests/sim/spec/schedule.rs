//! Random runs for the specification: clusters of any size and settings, under every kind of action.
//!
//! The same seed gives the same run. With a rule off it gives the same actions, so any difference is due to that rule.

use super::state::{Spec, Verdict};
use super::{compare, features, joint};
use crate::support::loops::LoopGuard;
use granary::cluster::Fact;
use granary::cluster::action::{
    Action, Cut, Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction,
    NodeAction, NodeSelector, Pick, Request, RequestTarget, Tear,
};
use granary::cluster::event::{ArmedCrash, Setting};
use granary::cluster::{Cluster, ClusterEvent, EventBuffer, Plan, PlanStatus, Setup};
use granary::command::Serial;
use granary::ids::{Index, NodeId, NodeSet};
use granary::node::settings::Backtrack;
use granary::node::{ChangeKind, MemberChange, Rules};
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::shipped_play;
use granary::transport::MessageKind;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

/// Random actions per run.
const ACTIONS: u64 = 60;
/// A cluster grows to at most this size.
const SERVERS_MAX: u64 = 8;
/// Large values are repeated this many times, so that a log chunk holds only a few entries.
const LARGE: usize = 2000;
/// This many identical timeouts cannot be chance.
const DRAWS_MIN: usize = 12;

/// What a run changes besides its faults.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Changes {
    /// Some runs change one server at a time.
    OneServer,
    /// Every run asks for new sets of voters, and some also change one server at a time.
    Joint,
    /// Every run switches settings and reads at any server. Half of them are also like `Joint`.
    Features,
}

/// A cluster and the specification that follows it.
pub struct CheckedCluster {
    pub cluster: Cluster,
    pub spec: Spec,
    buffer: EventBuffer,
    actions: Vec<Action>,
    trail: Vec<u64>,
    kinds: Vec<&'static str>,
}

impl CheckedCluster {
    pub fn new(setup: &Setup) -> Self {
        let cluster = Cluster::new(setup.clone());
        let spec = Spec::new(setup, cluster.view());
        Self {
            cluster,
            spec,
            buffer: EventBuffer::default(),
            actions: Vec::new(),
            trail: Vec::new(),
            kinds: Vec::new(),
        }
    }

    /// Runs an action, which may be impossible, and checks every step of it.
    pub fn act(&mut self, action: &Action) -> Verdict {
        let Ok(mut plan) = Plan::new(action, &self.cluster) else {
            return Ok(());
        };
        self.actions.push(action.clone());
        let mut guard = LoopGuard::for_steps("the end of the action");
        while let Ok(PlanStatus::More) = plan.advance(&mut self.cluster, &mut self.buffer) {
            guard.count();
            let events = &self.buffer.events;
            self.trail.push(hash_of_step(events));
            let situations = events
                .iter()
                .flat_map(|it| {
                    [joint::situation(&self.spec, it), features::situation(&self.spec, it)]
                })
                .flatten();
            for word in events.iter().map(|it| it.fact.word()).chain(situations) {
                if !self.kinds.contains(&word) {
                    self.kinds.push(word);
                }
            }
            let verdict = self.spec.step(events, self.cluster.view());
            self.buffer.events.clear();
            verdict?;
        }
        Ok(())
    }
}

/// Leaves out the offset of a torn write. With any rule off, a disk does not shorten its file after a snapshot, so the same
/// cut is at another offset.
fn hash_of_step(events: &[ClusterEvent]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for event in events {
        (event.id, event.tick, event.node, event.life, event.cause).hash(&mut hasher);
        match &event.fact {
            Fact::TailCut { bytes, .. } => bytes.hash(&mut hasher),
            fact => fact.hash(&mut hasher),
        }
    }
    hasher.finish()
}

/// The result of a run: accepted, or rejected with a message at its last step.
pub struct Run {
    pub setup: Setup,
    /// The actions that were possible.
    pub actions: Vec<Action>,
    pub verdict: Verdict,
    pub events: u64,
    /// The hash of each step's events.
    pub trail: Vec<u64>,
    /// The kinds of events that occurred, and those of [`joint::SITUATIONS`] and [`features::SITUATIONS`].
    pub kinds: Vec<&'static str>,
}

pub fn run(rules: Rules, changes: Changes, seed: u64) -> Run {
    let mut rng = SeededRng::new(seed, Purpose::Network, 998, 0);
    let mut setup = some_setup(rules, seed, &mut rng);
    if changes == Changes::Features {
        (setup.node.lease, setup.node.follower_reads) = (rng.percent(70), rng.percent(70));
    }
    let mut watched = CheckedCluster::new(&setup);
    let verdict = act_at_random(&mut watched, changes, &mut rng);
    Run {
        setup,
        actions: watched.actions,
        verdict: verdict.map_err(|why| format!("seed {seed}: {why}")),
        events: watched.spec.last_event,
        trail: watched.trail,
        kinds: watched.kinds,
    }
}

fn act_at_random(watched: &mut CheckedCluster, changes: Changes, rng: &mut SeededRng) -> Verdict {
    watched.act(&Action::Tick(rng.range(0..=40)))?;
    if rng.percent(60) {
        watched.act(&Action::Load(Some(rng.range(2..=9))))?;
    }
    let (is_turmoil, has_large_values) = (rng.percent(30), rng.percent(10));
    let changes_members = rng.percent(40);
    let changes_voters =
        changes == Changes::Joint || changes == Changes::Features && rng.percent(50);
    for number in 0..ACTIONS {
        let nodes = watched.cluster.view().node_count() as u64;
        if changes_members && rng.percent(12) {
            watched.act(&change_members(nodes, rng))?;
        }
        if changes_voters && rng.percent(20) {
            change_voters(watched, rng)?;
        }
        if changes == Changes::Features {
            if number % 20 == 5 && nodes < SERVERS_MAX {
                let change = MemberChange { what: ChangeKind::Learner, node: NodeId(nodes + 1) };
                watched.act(&Action::Submit(RequestTarget::Leader, Request::Members(change)))?;
            }
            for action in features::some_actions(nodes, rng) {
                watched.act(&action)?;
            }
        }
        let value = format!("v{number}").repeat(if has_large_values { LARGE } else { 1 });
        let action = if is_turmoil && rng.percent(70) {
            change_leaders_with_stopped_disks(&value, nodes, rng)
        } else {
            any_action(&value, nodes, rng)
        };
        watched.act(&action)?;
        if rng.percent(70) {
            watched.act(&Action::Tick(rng.range(1..=12)))?;
        }
    }
    for action in [
        Action::Network(NetworkAction::Heal(Heal::Everything)),
        Action::Network(NetworkAction::Release(None)),
        Action::Network(NetworkAction::Keep(None)),
        Action::Node(NodeSelector::All, NodeAction::Resume),
        Action::Node(NodeSelector::All, NodeAction::Sync(true)),
        Action::Node(NodeSelector::All, NodeAction::Restart),
        Action::Tick(60),
        Action::Settle,
    ] {
        watched.act(&action)?;
    }
    compare::with_whole_view(&mut watched.spec, watched.cluster.view())?;
    let draws = &watched.spec.draws;
    demand!(
        draws.len() < DRAWS_MIN || draws.iter().any(|drawn| *drawn != draws[0]),
        "{} election timeouts were drawn, and all are {} ticks",
        draws.len(),
        draws[0]
    );
    Ok(())
}

fn some_setup(rules: Rules, seed: u64, rng: &mut SeededRng) -> Setup {
    let mut setup = Setup { nodes: rng.range(1..=7), ..Setup::default() };
    if rng.percent(25) {
        let play = shipped_play("figure-7").expect("the play of Figure 7 is shipped");
        let play = parse_play(play.text).expect("a shipped play can be read");
        (setup.nodes, setup.presets) = (play.setup.nodes, play.setup.presets);
    }
    (setup.seed, setup.rules) = (seed, rules);
    setup.sync_ticks = [0, 0, 1, 4][random_index(rng, 4)];
    setup.network.delay_max = rng.range(1..=6);
    setup.network.loss_percent = [0, 0, 5, 20][random_index(rng, 4)];
    setup.network.duplicate_percent = [0, 0, 5, 20][random_index(rng, 4)];
    setup.network.encodes = rng.percent(50);
    setup.node.noop = rng.percent(75);
    setup.node.batch_entries_max = [1, 2, 64][random_index(rng, 3)];
    setup.node.inflight_max = [1, 2, 4][random_index(rng, 3)];
    if rng.percent(50) {
        setup.node.backtrack = Backtrack::One;
    }
    (setup.node.prevote, setup.node.checkquorum) = (rng.percent(40), rng.percent(40));
    setup.node.snapshot_entries = rng.percent(30).then(|| rng.range(1..=4));
    setup
}

fn any_action(value: &str, nodes: u64, rng: &mut SeededRng) -> Action {
    let one = NodeId(rng.range(1..=nodes));
    let other = NodeId(rng.range(1..=nodes));
    let some = [
        NodeSelector::These(vec![one]),
        NodeSelector::Leader,
        NodeSelector::These(vec![one, other]),
    ];
    let it = some[random_index(rng, some.len())].clone();
    let draw = rng.range(0..=99);
    match draw {
        0..=19 => submit(value, one, rng),
        20..=44 => to_process(it, rng),
        45..=69 => to_links(one, other, rng),
        70..=84 => to_messages(one, other, rng),
        85..=88 => Action::Node(it, NodeAction::Elect),
        89..=90 => Action::Node(it, NodeAction::Heartbeat),
        91 => Action::Node(it, NodeAction::Tick(rng.range(1..=25))),
        92 => Action::Node(it, snapshot(rng)),
        93 => Action::Set(Setting::Loss(rng.range(0..=20))),
        94 => Action::Set(Setting::Duplicate(rng.range(0..=20))),
        95 => Action::Set(Setting::Delay(1, rng.range(1..=6))),
        96 => Action::Set(Setting::Sync(rng.range(0..=4))),
        97 if rng.percent(50) => Action::Set(Setting::Noop(rng.percent(75))),
        97 => Action::Flush,
        _ => Action::Settle,
    }
}

/// Leaders change while disks are stopped, so that followers have unsynced entries replaced.
fn change_leaders_with_stopped_disks(value: &str, nodes: u64, rng: &mut SeededRng) -> Action {
    let one = NodeId(rng.range(1..=nodes));
    match rng.range(0..=9) {
        0..=1 => Action::Node(NodeSelector::These(vec![one]), NodeAction::Elect),
        2 => Action::Node(NodeSelector::These(vec![one]), NodeAction::Sync(false)),
        3 => Action::Node(NodeSelector::These(vec![one]), NodeAction::Sync(true)),
        4 => Action::Isolate(NodeSelector::Leader),
        5 => Action::Network(NetworkAction::Heal(Heal::Everything)),
        6 => Action::Flush,
        7 => Action::Node(NodeSelector::All, snapshot(rng)),
        _ => submit(value, one, rng),
    }
}

fn snapshot(rng: &mut SeededRng) -> NodeAction {
    NodeAction::Snapshot(rng.percent(50).then(|| Index(rng.range(1..=8))))
}

fn submit(value: &str, one: NodeId, rng: &mut SeededRng) -> Action {
    let key = format!("k{}", rng.range(1..=3)).as_bytes().into();
    let value: Arc<[u8]> = value.as_bytes().into();
    let asked = if rng.percent(70) { RequestTarget::Leader } else { RequestTarget::Node(one) };
    let request = match rng.range(0..=9) {
        0 => Request::Delete { key },
        1 | 2 => Request::Get { key },
        3 => Request::Transfer { to: one },
        7 => {
            let set =
                |key: &str| Request::Set { key: key.as_bytes().into(), value: Arc::clone(&value) };
            Request::Together(["k1", "k2"].map(set).into())
        }
        4 => Request::Read { key },
        5 if rng.percent(30) => Request::Peek { key },
        6 => {
            let (client, number) = (rng.range(1..=2), rng.range(1..=9));
            let what =
                if rng.percent(20) { Request::Get { key } } else { Request::Set { key, value } };
            Request::Numbered { serial: Serial { client, number }, what: Arc::new(what) }
        }
        _ => Request::Set { key, value },
    };
    Action::Submit(asked, request)
}

/// Adds, removes or promotes one server, usually by asking the leader.
fn change_members(nodes: u64, rng: &mut SeededRng) -> Action {
    let next = (nodes + 1).min(SERVERS_MAX);
    let (node, one) = (rng.range(1..=next), NodeId(rng.range(1..=nodes)));
    let kinds = [ChangeKind::Learner, ChangeKind::Promote, ChangeKind::Add, ChangeKind::Remove];
    let change = MemberChange { what: kinds[random_index(rng, 4)], node: NodeId(node) };
    let asked = if rng.percent(80) { RequestTarget::Leader } else { RequestTarget::Node(one) };
    Action::Submit(asked, Request::Members(change))
}

/// Asks for a random set of voters, with up to three new servers. A change is over in a few ticks, so faults often follow at
/// once.
fn change_voters(watched: &mut CheckedCluster, rng: &mut SeededRng) -> Verdict {
    let nodes = watched.cluster.view().node_count() as u64;
    let last = (nodes + [0, 0, 1, 2, 3][random_index(rng, 5)]).min(SERVERS_MAX).max(nodes);
    // The number of draws must not depend on the number of servers, which a rule that is off can change.
    let bits = rng.bits();
    let is_named = |id: &u64| *id > nodes || (bits >> (2 * id)) & 3 != 0;
    let mut voters: NodeSet = (1..=last).filter(is_named).map(NodeId).collect();
    let (one, other) = (NodeId(rng.range(1..=nodes)), NodeId(rng.range(1..=nodes)));
    if voters.is_empty() {
        voters.insert(one);
    }
    let asked = if rng.percent(90) { RequestTarget::Leader } else { RequestTarget::Node(one) };
    watched.act(&Action::Submit(asked, Request::Voters(voters)))?;
    for _ in 0..rng.range(0..=3) {
        let action = match rng.range(0..=9) {
            0 => Action::Isolate(NodeSelector::Leader),
            1 => Action::Node(NodeSelector::Leader, NodeAction::Crash),
            2 => Action::Node(NodeSelector::These(vec![other]), NodeAction::Elect),
            3 => Action::Node(NodeSelector::All, NodeAction::Snapshot(None)),
            4 => Action::Submit(asked, Request::Read { key: b"k1".as_slice().into() }),
            5 => submit("joint", other, rng),
            6 => change_members(nodes, rng),
            _ => Action::Tick(rng.range(1..=4)),
        };
        watched.act(&action)?;
        watched.act(&Action::Tick(rng.range(0..=3)))?;
    }
    Ok(())
}

fn to_process(it: NodeSelector, rng: &mut SeededRng) -> Action {
    match rng.range(0..=24) {
        0..=1 => Action::Node(it, NodeAction::Crash),
        2 => Action::Node(it, NodeAction::CrashAt(ArmedCrash::WriteFails)),
        3..=4 => Action::Node(it, NodeAction::CrashAt(ArmedCrash::AtSync)),
        5..=6 => Action::Node(it, NodeAction::CrashAt(ArmedCrash::AtSend(rng.range(1..=4)))),
        7 => Action::Node(it, NodeAction::Tear(Tear::Half)),
        8 => Action::Node(it, NodeAction::Tear(Tear::Bytes(rng.range(0..=200)))),
        9 => Action::Node(it, NodeAction::Tear(Tear::Zero(vec![rng.range(0..=1)]))),
        10..=16 => Action::Node(NodeSelector::All, NodeAction::Restart),
        17 => Action::Node(it, NodeAction::Pause),
        18..=19 => Action::Node(NodeSelector::All, NodeAction::Resume),
        20 => Action::Node(it, NodeAction::Sync(false)),
        21 => Action::Node(NodeSelector::All, NodeAction::Sync(true)),
        22 => Action::Node(it, NodeAction::SyncNow),
        23 => {
            Action::Node(it, NodeAction::Clock([0, 500, 1000, 2000, 10_000][random_index(rng, 5)]))
        }
        _ => Action::Node(it, NodeAction::Timeout(rng.percent(50).then(|| rng.range(5..=30)))),
    }
}

fn to_links(one: NodeId, other: NodeId, rng: &mut SeededRng) -> Action {
    match rng.range(0..=15) {
        0..=1 => Action::Network(NetworkAction::Cut(Cut::Between(one, other))),
        2..=3 => Action::Network(NetworkAction::Cut(Cut::OneWay(one, other))),
        4..=5 => Action::Isolate(NodeSelector::Leader),
        6..=7 => Action::Network(NetworkAction::Partition(vec![vec![one, other]])),
        8..=10 => Action::Network(NetworkAction::Heal(Heal::Everything)),
        11 => Action::Network(NetworkAction::Heal(Heal::Node(one))),
        12 => Action::Network(NetworkAction::Hold(traffic(one, other, rng))),
        13 => Action::Network(NetworkAction::Lose(traffic(one, other, rng))),
        14 => Action::Network(NetworkAction::Release(None)),
        _ => Action::Network(NetworkAction::Keep(None)),
    }
}

fn to_messages(one: NodeId, other: NodeId, rng: &mut SeededRng) -> Action {
    let choice = MessageChoice::On(traffic(one, other, rng));
    let pick = [Pick::First, Pick::Last][random_index(rng, 2)];
    match rng.range(0..=3) {
        0 => Action::Message(choice, Pick::All, MessageAction::Drop),
        1 => Action::Message(choice, pick, MessageAction::Duplicate),
        2 => Action::Message(choice, pick, MessageAction::Delay(rng.range(1..=40))),
        _ => Action::Message(choice, pick, MessageAction::Deliver),
    }
}

fn traffic(one: NodeId, other: NodeId, rng: &mut SeededRng) -> MessageFilter {
    // Most runs send no messages about a read index, so a filter for those would be wasted.
    let kind = MessageKind::ALL[random_index(rng, MessageKind::ReadIndex as usize)].0;
    MessageFilter {
        link: Link { from: rng.percent(40).then_some(one), to: rng.percent(40).then_some(other) },
        kind: rng.percent(60).then_some(kind),
    }
}

fn random_index(rng: &mut SeededRng, count: usize) -> usize {
    let last = count as u64 - 1;
    usize::try_from(rng.range(0..=last)).expect("a place in a short list")
}
