//! Bounded model checking of the real node code, breadth-first: no reachable state violates an invariant, unless a rule
//! is off. Clocks are stopped, so timeouts and messages come in any order.
//!
//! States that differ only in server names count once. The small spaces are searched in every test run. The wide ones
//! take minutes to hours and up to several gigabytes: `cargo test exhaustive:: -- --ignored --nocapture` searches each up
//! to 3 million states, or as many as `GRANARY_STATES` says.

use crate::support::effort::{is_long, short_or_long};
use crate::support::loops::finish_search;
use granary::check::{Checker, Invariant};
use granary::cluster::{Cluster, ClusterEvent, ClusterView, Setup};
use granary::ids::NodeSet;
use granary::node::{NodeSettings, RuleName, Rules};
use granary::search::{ANY, Bounds, BreadthFirstSearch, Goal, MoveKind, Moves, SearchStatus};

/// Any violation on any move, including moves to states that were already seen.
struct AnyViolation;

impl Goal for AnyViolation {
    type Memory = Checker;

    fn see(&self, checker: &mut Checker, view: ClusterView<'_>, events: &[ClusterEvent]) {
        checker.observe(events, view);
    }

    fn is_reached(&self, checker: &Checker, _: ClusterView<'_>) -> bool {
        !checker.is_safe()
    }

    fn memory_hash(&self, _: &Checker) -> u64 {
        0
    }
}

/// No limit on the number of states.
const WHOLE: usize = usize::MAX;

/// Any number of timeouts, deliveries, heartbeats and writes, within the bounds.
fn moves(terms: u64, entries: u64, in_flight: usize) -> Moves {
    Moves::none()
        .with(MoveKind::Elect, ANY)
        .with(MoveKind::Deliver, ANY)
        .with(MoveKind::Heartbeat, ANY)
        .with(MoveKind::Submit, ANY)
        .within(Bounds { terms, entries, in_flight })
}

fn setup(nodes: u64, rules: Rules) -> Setup {
    Setup {
        nodes,
        rules,
        node: NodeSettings { election_ticks: None, ..NodeSettings::default() },
        ..Setup::default()
    }
}

fn walk(
    setup: Setup,
    moves: Moves,
    alike: NodeSet,
    states: usize,
) -> BreadthFirstSearch<AnyViolation> {
    let cluster = Cluster::new(setup);
    let checker = Checker::new(cluster.view());
    let mut walk = BreadthFirstSearch::new(AnyViolation, cluster, checker, moves, states)
        .with_symmetric_nodes(alike);
    finish_search(&mut walk, 100_000);
    walk
}

/// The status, the number of states, and the greatest depth.
fn summary(walk: &BreadthFirstSearch<AnyViolation>) -> (SearchStatus, usize, usize) {
    (walk.status(), walk.states(), walk.deepest())
}

#[test]
fn invariants_hold_with_one_term_one_write_and_six_messages() {
    let moves = moves(1, 9, 6).with(MoveKind::Heartbeat, 0).with(MoveKind::Submit, 1);
    let up_to_names = walk(setup(3, Rules::ALL), moves.clone(), NodeSet::first(3), WHOLE);
    assert_eq!(summary(&up_to_names), (SearchStatus::Exhausted, 17_248, 22));
    // The same without symmetry reduction, to show that it hides nothing.
    if is_long() {
        let each = walk(setup(3, Rules::ALL), moves, NodeSet::EMPTY, WHOLE);
        assert_eq!(summary(&each), (SearchStatus::Exhausted, 103_297, 22));
    }
}

#[test]
fn invariants_hold_with_one_term_two_entries_and_eight_messages() {
    let moves = moves(1, 2, 8).with(MoveKind::Heartbeat, 0);
    let walk = walk(setup(3, Rules::ALL), moves, NodeSet::first(3), WHOLE);
    assert_eq!(summary(&walk), (SearchStatus::Exhausted, 19_752, 22));
}

#[test]
fn invariants_hold_with_two_terms_two_entries_and_four_messages() {
    let moves = moves(2, 2, 4).with(MoveKind::Heartbeat, 0);
    let walk = walk(setup(3, Rules::ALL), moves, NodeSet::first(3), WHOLE);
    assert_eq!(summary(&walk), (SearchStatus::Exhausted, 40_628, 29));
}

#[test]
fn invariants_hold_with_two_terms_two_entries_three_messages_and_heartbeats() {
    let walk = walk(setup(3, Rules::ALL), moves(2, 2, 3), NodeSet::first(3), WHOLE);
    assert_eq!(summary(&walk), (SearchStatus::Exhausted, 7889, 43));
}

#[test]
#[ignore = "takes a minute"]
fn invariants_hold_with_two_terms_two_entries_four_messages_and_heartbeats() {
    let walk = walk(setup(3, Rules::ALL), moves(2, 2, 4), NodeSet::first(3), WHOLE);
    assert_eq!(summary(&walk), (SearchStatus::Exhausted, 877_429, 56));
}

#[test]
fn invariants_hold_without_pipelining_in_small_spaces() {
    let spaces = [
        moves(1, 2, 8).with(MoveKind::Heartbeat, 0),
        moves(2, 2, 4).with(MoveKind::Heartbeat, 0),
        moves(2, 2, 3),
    ];
    let ends = spaces.map(|moves| {
        summary(&walk(setup(3, Setup::paper().rules), moves, NodeSet::first(3), WHOLE))
    });
    assert_eq!(
        ends,
        [(4783, 19), (24_254, 29), (3681, 36)].map(|(states, depth)| (
            SearchStatus::Exhausted,
            states,
            depth
        ))
    );
}

/// With clocks stopped, a duplicate stands for a candidate's repeated request, and `heartbeat` for a leader's retry.
#[test]
fn invariants_hold_in_a_textbook_repair_with_lost_and_duplicated_messages() {
    let text = "cluster 2; set election off; set pipeline off; set noop off; set backtrack one; \
                preset s1 log=[1 3]; preset s2 term=3 log=[1 2]";
    let play = granary::play::parse_play(text).expect("the presets fit");
    let moves = moves(4, 3, 3).with(MoveKind::Drop, ANY).with(MoveKind::Duplicate, ANY);
    let walk = walk(play.setup, moves, NodeSet::EMPTY, WHOLE);
    assert_eq!(summary(&walk), (SearchStatus::Exhausted, 6094, 26));
}

/// The setup with pipelining, and without.
fn with_and_without_pipelining(setup: Setup) -> [Setup; 2] {
    [setup.clone(), Setup { rules: setup.rules.with_pipelining(false), ..setup }]
}

/// Visits the first states of a space that is too large to exhaust.
fn assert_safe_near_the_start(setup: Setup, moves: &Moves) {
    let (states, depth) = short_or_long((20_000, 6), (200_000, 10));
    let alike = NodeSet::first(setup.nodes);
    for setup in with_and_without_pipelining(setup) {
        let walk = walk(setup, moves.clone(), alike, states);
        assert_ne!(walk.status(), SearchStatus::Found, "{:?}", walk.path_to_goal());
        assert!(walk.deepest() >= depth, "{} moves", walk.deepest());
    }
}

/// A crash makes a server forget its leader, so that a new one can be elected although clocks are stopped.
#[test]
fn invariants_hold_with_pre_vote_and_check_quorum() {
    let mut setup = setup(3, Rules::ALL);
    (setup.node.prevote, setup.node.checkquorum) = (true, true);
    let moves = moves(2, 2, 4).with(MoveKind::Crash, 1).with(MoveKind::Restart, ANY);
    assert_safe_near_the_start(setup, &moves);
}

#[test]
fn reads_confirmed_by_heartbeat_rounds_are_never_stale() {
    let moves = moves(2, 2, 4).with(MoveKind::Heartbeat, 0).with(MoveKind::ReadStore, 2);
    assert_safe_near_the_start(setup(3, Rules::ALL), &moves);
}

/// Servers compact their applied entries at any time, and send each other snapshots.
#[test]
fn invariants_hold_with_snapshots() {
    let moves = moves(2, 2, 4).with(MoveKind::Heartbeat, 2).with(MoveKind::Snapshot, 2);
    let moves = moves.with(MoveKind::Crash, 1).with(MoveKind::Restart, ANY);
    assert_safe_near_the_start(setup(3, Rules::ALL), &moves);
}

/// One server joins and one leaves, before, after or during elections. With two servers at the start, every vote matters.
#[test]
fn invariants_hold_with_single_server_membership_changes() {
    let moves = moves(2, 4, 4).with(MoveKind::Heartbeat, 0).with(MoveKind::Submit, 1);
    let moves = moves.with(MoveKind::Add, 1).with(MoveKind::Remove, 1);
    assert_safe_near_the_start(setup(2, Rules::ALL), &moves);
}

#[test]
fn two_changes_at_once_can_give_two_majorities() {
    let moves = moves(1, 3, 12).with(MoveKind::Heartbeat, 0).with(MoveKind::Submit, 0);
    let rules = Rules::ALL.with(RuleName::OneChangeAtATime, false);
    let walk = walk(setup(3, rules), moves.with(MoveKind::Add, 2), NodeSet::first(3), 200_000);
    assert_eq!(walk.status(), SearchStatus::Found);
    assert_eq!((first_broken(&walk), walk.path_to_goal().len()), (Invariant::QuorumsOverlap, 7));
}

/// A rule, the first invariant violated without it, and the length of the shortest path to that, with and without
/// pipelining.
const CANARIES: &[(RuleName, Invariant, [usize; 2])] = &[
    (RuleName::VoteSurvivesCrash, Invariant::DurableFirst, [1, 1]),
    (RuleName::Majority, Invariant::ElectedByQuorum, [1, 1]),
    (RuleName::OneVotePerTerm, Invariant::VoteOnce, [3, 3]),
    (RuleName::AckAfterSync, Invariant::DurableFirst, [4, 4]),
    (RuleName::VotesOfThisTerm, Invariant::ElectedByQuorum, [4, 4]),
    (RuleName::CandidateUpToDate, Invariant::LeaderCompleteness, [8, 8]),
    (RuleName::TruncateOnlyOnConflict, Invariant::ProgressBounds, [9, 7]),
];

#[test]
fn each_broken_rule_is_found_at_its_known_depth() {
    for (rule, invariant, depths) in CANARIES {
        for (setup, depth) in with_and_without_pipelining(setup(3, Rules::ALL.with(*rule, false)))
            .into_iter()
            .zip(depths)
        {
            let walk = walk(setup, moves(3, 3, 5), NodeSet::first(3), 400_000);
            assert_eq!(walk.status(), SearchStatus::Found, "{rule}");
            let broken = first_broken(&walk);
            assert_eq!((broken, walk.path_to_goal().len()), (*invariant, *depth), "{rule}");
        }
    }
}

/// The state limit for the wide spaces.
fn states() -> usize {
    let said = std::env::var("GRANARY_STATES").ok();
    said.and_then(|said| said.parse().ok()).unwrap_or(3_000_000)
}

/// Searches a space up to the state limit, and prints how far it got.
fn search_and_report(name: &str, setup: Setup, moves: &Moves) {
    let everyone = NodeSet::first(setup.nodes);
    for (setup, setting) in with_and_without_pipelining(setup).into_iter().zip(["on", "off"]) {
        let walk = walk(setup, moves.clone(), everyone, states());
        println!(
            "{name}, pipeline {setting}: {:?}, {} states, {} moves, every way of up to {}",
            walk.status(),
            walk.states(),
            walk.moves_made(),
            walk.depth()
        );
        assert_ne!(walk.status(), SearchStatus::Found, "{:?}", walk.path_to_goal());
    }
}

/// Adds one crash, and any number of dropped and duplicated messages.
fn with_faults(moves: Moves) -> Moves {
    moves
        .with(MoveKind::Crash, 1)
        .with(MoveKind::Restart, ANY)
        .with(MoveKind::Drop, ANY)
        .with(MoveKind::Duplicate, ANY)
}

#[test]
#[ignore = "takes minutes"]
fn wide_search_is_safe_with_two_terms_a_crash_and_lost_and_duplicated_messages() {
    let moves = with_faults(moves(2, 3, 4));
    search_and_report("3 nodes, 2 terms, faults", setup(3, Rules::ALL), &moves);
}

#[test]
#[ignore = "takes minutes"]
fn wide_search_is_safe_with_three_terms_three_entries_and_a_crash() {
    let moves = moves(3, 3, 5).with(MoveKind::Crash, 1).with(MoveKind::Restart, ANY);
    search_and_report("3 nodes, 3 terms, a crash", setup(3, Rules::ALL), &moves);
}

#[test]
#[ignore = "takes minutes"]
fn wide_search_is_safe_with_two_servers_three_terms_and_lost_and_duplicated_messages() {
    let moves = with_faults(moves(3, 3, 3));
    search_and_report("2 nodes, 3 terms, faults", setup(2, Rules::ALL), &moves);
}

/// Figure 8 of the paper at (b): s1 and s2 have an entry from term 2, and s5 has one from term 3. Leaders append no no-op.
fn figure_8(rules: Rules) -> Setup {
    let text = "cluster 5\nset election off\nset noop off\n\
                preset s1 s2 term=3 log=[1 2]\npreset s3 s4 term=3 log=[1]\npreset s5 term=3 vote=s5 log=[1 3]";
    let play = granary::play::parse_play(text).expect("the presets fit");
    Setup { rules, ..play.setup }
}

#[test]
#[ignore = "takes minutes"]
fn wide_search_is_safe_from_figure_8_without_clients() {
    let moves = moves(5, 3, 4)
        .with(MoveKind::Submit, 0)
        .with(MoveKind::Heartbeat, 2)
        .with(MoveKind::Drop, ANY);
    search_and_report("figure 8", figure_8(Rules::ALL), &moves);
}

#[test]
fn figure_8_violates_commit_quorum_if_old_terms_commit_by_counting() {
    let broken = Rules::ALL.with(RuleName::CommitOwnTermOnly, false);
    let moves = moves(4, 3, 8).with(MoveKind::Submit, 0);
    let walk = walk(figure_8(broken), moves, NodeSet::first(5), 400_000);
    assert_eq!(walk.status(), SearchStatus::Found);
    assert_eq!((first_broken(&walk), walk.path_to_goal().len()), (Invariant::CommitQuorum, 11));
}

/// The first invariant that the found path violates.
fn first_broken(walk: &BreadthFirstSearch<AnyViolation>) -> Invariant {
    let mut cluster = walk.start().clone();
    let mut checker = Checker::new(cluster.view());
    let mut happened = granary::cluster::EventBuffer::default();
    for made in walk.path_to_goal() {
        let action = made.action(cluster.view());
        cluster.act(&action, &mut happened).expect("the way can be gone");
        checker.observe(&happened.events, cluster.view());
        happened.events.clear();
    }
    checker.violations()[0].invariant
}
