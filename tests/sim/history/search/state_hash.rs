//! The state hash: states with equal hashes behave alike, and everything that affects the future changes the hash.

use super::run_to_end;
use granary::cluster::action::{MessageAction, MessageChoice, NodeAction, NodeSelector, Pick};
use granary::cluster::{Action, Cluster, EventBuffer, StateHash};
use granary::ids::{NodeId, NodeSet};
use granary::node::Clocks;
use granary::rng::{Purpose, SeededRng};
use std::collections::BTreeMap;

fn hash(play: &str) -> StateHash {
    run_to_end(&play.replace("; ", "\n")).cluster().state_hash(Clocks::Stand)
}

fn hash_running(play: &str) -> StateHash {
    run_to_end(&play.replace("; ", "\n")).cluster().state_hash(Clocks::Run)
}

/// Statements that each lead from a new cluster to a different state.
const DIFFERENT: &[&str] = &[
    "elect s1",
    "elect s2",
    "elect s1; elect s1",
    "elect s1; deliver s1->s2",
    "elect s1; deliver s1->s3",
    "elect s1; drop s1->s2",
    "elect s1; dup s1->s2",
    "elect s1; hold s1->s2",
    "elect s1; lose s1->s2",
    "elect s1; flush",
    "elect s1; flush; heartbeat s1; flush",
    "elect s1; flush; submit x=1",
    "elect s1; flush; submit x=2",
    "elect s1; flush; submit y=1",
    "elect s1; flush; submit x=1; flush",
    "elect s1; flush; submit del x",
    "elect s1; flush; submit x=1; deliver s1->s2",
    "elect s1; flush; submit x=1; deliver s1->s2; deliver s2->s1",
    "elect s1; flush; members s1 s2",
    "elect s1; flush; members s1 s3",
    "elect s1; flush; members s1 s2; flush",
    "elect s1; flush; pause s1; members s1 s2 at s1",
    "elect s1; flush; pause s1; members s1 s3 at s1",
    "crash s1",
    "pause s1",
    "pause s1; submit s1 x=1",
    "pause s1; submit s1 x=2",
    "isolate s1",
    "cut s1->s2",
    "cut s2->s1",
    "crash s1 at sync",
    "crash s1 at send 1",
    "crash s1 at send 2",
    "sync s1 off",
    "sync s1 off; elect s1",
    "set sync 3",
    "break majority",
    "break one-vote-per-term",
    "break majority; elect s1",
    "break vote-survives-crash; elect s1; deliver s1->s2",
    "break vote-survives-crash; elect s1; deliver s1->s2; mend vote-survives-crash",
    "break vote-survives-crash; elect s1; deliver s1->s2; crash s2; restart s2",
    "set loss 100",
    "set duplicate 100",
];

#[test]
fn states_with_different_futures_have_different_hashes() {
    let mut found: BTreeMap<StateHash, &str> = BTreeMap::new();
    for header in ["cluster 3", "cluster 3; set pipeline off"] {
        assert_eq!(found.insert(hash(header), "nothing"), None);
        for instructions in DIFFERENT {
            let before = found.insert(hash(&format!("{header}; {instructions}")), instructions);
            assert_eq!(before, None, "{header}; {instructions}");
        }
    }
}

/// Pairs of states that differ in exactly one respect, which comes first.
const ONE_THING: &[(&str, &str, &str)] = &[
    (
        "the votes that were counted",
        "cluster 5; elect s1; deliver s1->s2 vote; deliver s2->s1",
        "cluster 5; elect s1; deliver s1->s2 vote; drop s2->s1",
    ),
    (
        "what the leader knows of a follower",
        "cluster 5; elect s1; flush; submit x=1; deliver s1->s2; deliver s2->s1",
        "cluster 5; elect s1; flush; submit x=1; deliver s1->s2; drop s2->s1",
    ),
    (
        "whom a node follows",
        "cluster 2; set noop off; elect s1; deliver s1->s2; deliver s2->s1; deliver s1->s2; drop s2->s1",
        "cluster 2; set noop off; elect s1; deliver s1->s2; deliver s2->s1; drop s1->s2",
    ),
    (
        "the vote",
        "cluster 3; elect s1; elect s2; drop *->* all; elect s3; deliver s3->s1; drop *->* all",
        "cluster 3; elect s1; elect s2; drop *->* all; elect s3; drop *->* all; elect s1; drop *->* all",
    ),
    (
        "the commit index",
        "cluster 2; elect s1; flush; submit x=1; flush; heartbeat s1; deliver s1->s2; drop s2->s1",
        "cluster 2; elect s1; flush; submit x=1; flush",
    ),
    (
        "what waits for a disk",
        "cluster 2; sync s2 off; elect s1; deliver s1->s2",
        "cluster 2; elect s1; deliver s1->s2; drop s2->s1",
    ),
];

#[test]
fn a_single_difference_changes_the_hash() {
    let unseen = ONE_THING.iter().filter(|(_, one, other)| hash(one) == hash(other));
    let unseen: Vec<_> = unseen.map(|(what, ..)| what).collect();
    assert!(unseen.is_empty(), "{unseen:?}");
}

/// Pairs of paths to the same state while clocks are stopped, and whether that also holds while they run.
const SAME: &[(&str, &str, bool)] = &[
    ("elect s1; deliver s1->s2; deliver s1->s3", "elect s1; deliver s1->s3; deliver s1->s2", false),
    ("elect s1; flush", "elect s1; dup s1->s2; drop s1->s2; flush", true),
    ("isolate s1; heal", "crash s1; restart s1", false),
    ("tick 3", "pause s1; resume s1", false),
    ("cut s1 s2; cut s1 s3; heal", "hold s1->s2; release", true),
    ("timeout s1 5", "clock s2 0.5", false),
    (
        "elect s1; flush; submit get x; flush; heartbeat s1; flush",
        "elect s1; flush; submit get x; flush; heartbeat s1; heartbeat s1; flush",
        false,
    ),
    ("sync s1 off; elect s1; crash s1; restart s1", "sync s1 off", false),
];

#[test]
fn different_paths_to_the_same_state_have_the_same_hash() {
    for (one, other, also_running) in SAME {
        let (one, other) = (format!("cluster 3; {one}"), format!("cluster 3; {other}"));
        assert_eq!(hash(&one), hash(&other), "{one} / {other}");
        let is_same = hash_running(&one) == hash_running(&other);
        assert_eq!(is_same, *also_running, "{one} / {other}");
    }
}

#[test]
fn timers_and_the_seed_change_the_hash_while_clocks_run() {
    let all = [
        "seed 1",
        "seed 2",
        "tick 1",
        "tick 2",
        "timeout s1 5",
        "timeout s1 6",
        "clock s1 2",
        "load 5",
        "load 6",
        "set delay 2",
        "step",
        "elect s1; delay s1->s2 1",
        "elect s1",
    ];
    let mut found = BTreeMap::new();
    for instructions in all {
        let before =
            found.insert(hash_running(&format!("cluster 3; {instructions}")), instructions);
        assert_eq!(before, None, "{instructions}");
    }
}

/// Without pipelining, s1 has repaired s2, and two copies of s2's rejection are still in flight.
const REPAIRED: &str = "cluster 3; set pipeline off; set noop off; preset s1 log=[1 1]; preset s2 log=[1]; crash s3; \
    elect s1; deliver s1->s2; deliver s2->s1; deliver s1->s2; dup s2->s1; dup s2->s1; \
    deliver s2->s1; deliver s1->s2; deliver s2->s1 last";

#[test]
fn a_rejection_that_counts_towards_a_lost_disk_changes_the_hash() {
    let after = |verb| hash(&format!("{REPAIRED}; heartbeat s1; {verb} s2->s1; heartbeat s1"));
    assert_ne!(after("deliver"), after("drop"));
}

#[test]
fn what_decides_a_retry_changes_the_hash_only_while_clocks_run() {
    let refused = "elect s1; elect s2; deliver s1->s2";
    for (start, one, other) in [
        ("elect s1", "tick s1 1", "tick s1 2"),
        ("elect s1; flush; tick s1 30; flush; heartbeat s1", "tick s1 1", "tick s1 2"),
        (refused, "deliver s2->s1 vote-reply", "drop s2->s1 vote-reply"),
    ] {
        let header = "cluster 3; set pipeline off; set election off; set heartbeat 4";
        let [one, other] = [one, other].map(|end| format!("{header}; {start}; {end}"));
        assert_eq!(hash(&one), hash(&other), "{one}");
        assert_ne!(hash_running(&one), hash_running(&other), "{one}");
    }
}

fn random_move(cluster: &Cluster, rng: &mut SeededRng) -> Action {
    let flights: Vec<_> = cluster.view().messages_in_flight().map(|flight| flight.number).collect();
    let node = |rng: &mut SeededRng| NodeSelector::These(vec![NodeId(rng.range(1..=3))]);
    let one = |rng: &mut SeededRng| {
        let last = flights.len() as u64 - 1;
        MessageChoice::Number(flights[usize::try_from(rng.range(0..=last)).unwrap_or(0)])
    };
    match rng.range(0..=9) {
        0..=5 if !flights.is_empty() => {
            Action::Message(one(rng), Pick::First, MessageAction::Deliver)
        }
        6 if !flights.is_empty() => Action::Message(one(rng), Pick::First, MessageAction::Drop),
        7 => Action::Node(node(rng), NodeAction::Crash),
        8 => Action::Node(node(rng), NodeAction::Restart),
        9 => Action::Node(node(rng), NodeAction::Heartbeat),
        _ => Action::Node(node(rng), NodeAction::Elect),
    }
}

/// The hashes of all states one delivery, election, heartbeat, crash or restart away.
fn successors(cluster: &Cluster) -> Vec<StateHash> {
    let numbers = cluster.view().messages_in_flight().map(|flight| flight.number);
    let deliveries = numbers.map(|number| {
        Action::Message(MessageChoice::Number(number), Pick::First, MessageAction::Deliver)
    });
    let on_nodes = (1..=3).flat_map(|node| {
        let it = NodeSelector::These(vec![NodeId(node)]);
        [
            Action::Node(it.clone(), NodeAction::Elect),
            Action::Node(it.clone(), NodeAction::Heartbeat),
            Action::Node(it.clone(), NodeAction::Crash),
            Action::Node(it, NodeAction::Restart),
        ]
    });
    let mut hashes: Vec<_> = deliveries
        .chain(on_nodes)
        .map(|action| {
            let mut next = cluster.clone();
            let _ = next.act(&action, &mut EventBuffer::default());
            next.state_hash(Clocks::Stand)
        })
        .collect();
    hashes.sort_unstable();
    hashes.dedup();
    hashes
}

/// Takes random paths from `start`, and asserts that states with equal hashes have equal successors.
fn assert_alike(start: &Cluster) {
    let mut seen: BTreeMap<StateHash, (Vec<StateHash>, u64)> = BTreeMap::new();
    let mut met = 0;
    for seed in 0..120 {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let mut cluster = start.clone();
        for _ in 0..12 {
            let action = random_move(&cluster, &mut rng);
            let _ = cluster.act(&action, &mut EventBuffer::default());
            let next = successors(&cluster);
            let known = seen.entry(cluster.state_hash(Clocks::Stand));
            let (expected, first) = known.or_insert((next.clone(), seed));
            met += u64::from(*first != seed);
            assert_eq!(*expected, next, "seeds {first} and {seed}");
        }
    }
    assert!(met > 50, "only {met} states were met twice");
}

#[test]
fn states_with_the_same_hash_have_the_same_successors() {
    for play in [
        "cluster 3",
        "cluster 3; sync s1 off",
        "cluster 3; break vote-survives-crash; break ack-after-sync",
        "cluster 3; break alive-or-not",
        "cluster 3; elect s1; flush; submit x=1",
        "cluster 3; set pipeline off; set batch 1; elect s1; flush; submit x=1; submit y=2",
        REPAIRED,
    ] {
        assert_alike(run_to_end(&play.replace("; ", "\n")).cluster());
    }
}

#[test]
fn the_symmetric_hash_ignores_the_names_of_interchangeable_servers() {
    let instructions = |a: &str, b: &str, c: &str| {
        let text = format!(
            "cluster 3\nelect {a}\ndeliver {a}->{b}\nelect {c}\nflush\nsubmit {c} x=1\ndeliver {c}->{b}\ncrash {a}"
        );
        run_to_end(&text).cluster().clone()
    };
    let first = instructions("s1", "s2", "s3");
    for (a, b, c) in [
        ("s1", "s3", "s2"),
        ("s2", "s1", "s3"),
        ("s3", "s2", "s1"),
        ("s2", "s3", "s1"),
        ("s3", "s1", "s2"),
    ] {
        let other = instructions(a, b, c);
        let everyone = NodeSet::first(3);
        assert_ne!(first.state_hash(Clocks::Stand), other.state_hash(Clocks::Stand));
        assert_eq!(first.state_hash_among(everyone), other.state_hash_among(everyone));
    }
    let (swapped, others) =
        (instructions("s2", "s1", "s3"), NodeSet::first(3).difference(NodeSet::first(2)));
    assert_ne!(first.state_hash_among(others), swapped.state_hash_among(others));
}
