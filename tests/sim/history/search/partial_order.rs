//! Partial-order reduction: trying commuting moves in one order finds the same states as trying every order.

use super::{condition, run_to_end};
use crate::support::loops::finish_search;
use granary::cluster::event::Setting;
use granary::cluster::settings::NetworkSettings;
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Setup, StateHash};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::NodeSet;
use granary::node::{Clocks, Rules};
use granary::search::wanted::{ConditionGoal, PathMemory};
use granary::search::{Bounds, BreadthFirstSearch, Goal, Move, MoveKind, Moves, SearchStatus};
use std::cell::RefCell;
use std::collections::BTreeSet;

/// A goal that is never reached, and records every state.
struct Everything {
    minds_order: bool,
    states: RefCell<BTreeSet<StateHash>>,
}

impl Goal for Everything {
    type Memory = ();

    fn see(&self, (): &mut (), _: ClusterView<'_>, _: &[ClusterEvent]) {}

    fn is_reached(&self, (): &(), view: ClusterView<'_>) -> bool {
        self.states.borrow_mut().insert(view.fork().state_hash(Clocks::Stand));
        false
    }

    fn minds_order(&self) -> bool {
        self.minds_order
    }

    fn memory_hash(&self, (): &()) -> u64 {
        0
    }
}

/// Searches with and without the reduction, and compares the states. Returns the move counts: every order, then one.
fn moves_made(start: &Cluster, moves: &Moves, what: &str) -> [u64; 2] {
    let [every, one] = [true, false].map(|minds_order| {
        let goal = Everything { minds_order, states: RefCell::default() };
        let mut walk = BreadthFirstSearch::new(goal, start.clone(), (), moves.clone(), 1500);
        finish_search(&mut walk, 1000);
        walk
    });
    assert_eq!((one.states(), one.depth()), (every.states(), every.depth()), "{what}");
    assert!(one.goal().states == every.goal().states, "{what}: other states");
    [every.moves_made(), one.moves_made()]
}

/// An early state of a random run, with these network settings applied.
fn random_early_state(seed: u64, rules: Rules, settings: &[Setting]) -> Cluster {
    let case = run_seed(
        seed,
        &FuzzOptions { rules, ticks: Some(60), ..FuzzOptions::default() },
        &StopCondition::Any,
    )
    .case;
    let mut cluster = Cluster::new(case.setup);
    let settings = settings.iter().copied().map(Action::Set);
    for action in case.fault_actions.into_iter().chain(settings) {
        cluster.act(&action, &mut EventBuffer::default()).expect("it was done before");
    }
    cluster
}

fn all_moves() -> Moves {
    Moves::by_hand().with(MoveKind::Drop, 1).with(MoveKind::Snapshot, 1)
}

const NO_CHANCE: [Setting; 2] = [Setting::Loss(0), Setting::Duplicate(0)];

/// The start states include pending crashes, nearly full links, slow disks, pauses and holds.
#[test]
fn the_reduction_visits_the_same_states_in_fewer_moves() {
    assert_same_states_in_fewer_moves(Rules::ALL);
}

#[test]
fn without_pipelining_the_reduction_visits_the_same_states_in_fewer_moves() {
    assert_same_states_in_fewer_moves(Setup::paper().rules);
}

#[test]
fn the_reduction_misses_no_state_under_joint_consensus() {
    for change in
        ["members s1 s2", "members s2 s4", "members s2 s3; deliver s1->s2; deliver s2->s1"]
    {
        let run = run_to_end(&format!("cluster 3; elect s1; flush; {change}"));
        moves_made(run.cluster(), &all_moves(), change);
    }
}

fn assert_same_states_in_fewer_moves(rules: Rules) {
    let (mut every, mut one) = (0, 0);
    for seed in 0..60 {
        let made = moves_made(
            &random_early_state(seed, rules, &NO_CHANCE),
            &all_moves(),
            &format!("seed {seed}"),
        );
        (every, one) = (every + made[0], one + made[1]);
    }
    assert!(one * 10 < every * 9, "{one} moves instead of {every}");
}

#[test]
fn the_reduction_misses_no_state_with_random_loss_or_a_bound_on_messages() {
    for seed in 0..6 {
        let what = format!("seed {seed}");
        moves_made(
            &random_early_state(seed, Rules::ALL, &[Setting::Loss(40)]),
            &all_moves(),
            &what,
        );
        let start = random_early_state(seed, Rules::ALL, &NO_CHANCE);
        let bounds = Bounds { in_flight: start.view().flight_count() + 3, ..Bounds::NONE };
        moves_made(&start, &all_moves().within(bounds), &what);
    }
}

#[test]
fn the_reduction_misses_no_state_when_a_link_fills_up() {
    for (nodes, link_queue_max) in [(2, 1), (2, 2), (3, 1), (3, 2)] {
        let network = NetworkSettings { link_queue_max, ..NetworkSettings::default() };
        let start = Cluster::new(Setup { nodes, network, ..Setup::default() });
        moves_made(&start, &all_moves(), &format!("{nodes} servers, {link_queue_max} on a link"));
    }
}

#[test]
fn the_reduction_misses_no_state_from_a_start_outside_the_bounds() {
    // Only the delivery of s2's entry brings the log of s1 within the bounds.
    let play = "cluster 3; elect s1; flush; isolate s1; submit s1 set x 1; submit s1 set x 2; elect s2; flush; \
                heal; heartbeat s2";
    let bounds = Bounds { entries: 2, ..Bounds::NONE };
    let run = run_to_end(&format!("{play}; deliver s2->s1; deliver s1->s2"));
    moves_made(run.cluster(), &all_moves().within(bounds), play);
}

/// A condition with the reduction switched off.
struct EveryOrder(ConditionGoal);

impl Goal for EveryOrder {
    type Memory = PathMemory;

    fn see(&self, memory: &mut PathMemory, view: ClusterView<'_>, events: &[ClusterEvent]) {
        self.0.see(memory, view, events);
    }

    fn is_reached(&self, memory: &PathMemory, view: ClusterView<'_>) -> bool {
        self.0.is_reached(memory, view)
    }

    fn is_about_members(&self, servers: NodeSet) -> bool {
        self.0.is_about_members(servers)
    }

    fn memory_hash(&self, memory: &PathMemory) -> u64 {
        self.0.memory_hash(memory)
    }
}

#[test]
fn the_reduction_finds_the_same_path_to_a_condition() {
    fn search<G: Goal>(mut walk: BreadthFirstSearch<G>) -> (Vec<Move>, u64) {
        finish_search(&mut walk, 1000);
        assert_eq!(walk.status(), SearchStatus::Found);
        (walk.path_to_goal(), walk.moves_made())
    }
    // The last column says whether the reduction applies.
    let table = [
        ("cluster 3", "leaders >= 2", true),
        ("cluster 3", "event truncated s3", true),
        ("cluster 3; set pipeline off", "event truncated s3", true),
        ("cluster 3", "sent *->* vote-reply = 3 and event crashed", true),
        ("cluster 3; elect s1; flush", "s4 role=learner and s2 role=candidate", true),
        ("cluster 3", "event lost down and event isolated", false),
        ("cluster 3", "s1 timeout=12 and s2 role=candidate", false),
        ("cluster 3; break one-vote-per-term", "violation election-safety", false),
    ];
    for (play, text, is_one_enough) in table {
        let (run, wanted) = (run_to_end(play), ConditionGoal::new(condition(text)));
        let memory = || wanted.memory(run.observations(), run.checker());
        let (start, alike) =
            (|| run.cluster().clone(), wanted.alike(run.cluster().view().setup().nodes));
        let one =
            BreadthFirstSearch::new(wanted.clone(), start(), memory(), Moves::by_hand(), 200_000);
        let every = BreadthFirstSearch::new(
            EveryOrder(wanted.clone()),
            start(),
            memory(),
            Moves::by_hand(),
            200_000,
        );
        let (one, every) = (one.with_symmetric_nodes(alike), every.with_symmetric_nodes(alike));
        let ((way, made), (expected, all)) = (search(one), search(every));
        assert_eq!((way, made < all), (expected, is_one_enough), "{text}");
    }
}
