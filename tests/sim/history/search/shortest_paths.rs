//! Search for a condition: the path found is shortest and playable, and a failed search says how far it got.

use super::{condition, run_to_end};
use crate::support::loops::{LoopGuard, finish_search};
use granary::cluster::EventBuffer;
use granary::ids::{NodeId, NodeSet};
use granary::play::parse_play;
use granary::play::print::action_text;
use granary::search::wanted::ConditionGoal;
use granary::search::{ANY, Bounds, BreadthFirstSearch, MoveKind, Moves, SearchStatus};
use granary::session::At;
use granary::session::OpenPlay;
use granary::session::{BUDGET, NoObserver, Simulation, StatementOutcome, Verdict, run_play};

fn walk(
    play: &str,
    wanted: &str,
    moves: Moves,
    states: usize,
) -> BreadthFirstSearch<ConditionGoal> {
    let run = run_to_end(play);
    let wanted = ConditionGoal::new(condition(wanted));
    let memory = wanted.memory(run.observations(), run.checker());
    let cluster = run.cluster().clone();
    BreadthFirstSearch::new(wanted, cluster, memory, moves, states)
}

fn finished(mut walk: BreadthFirstSearch<ConditionGoal>) -> BreadthFirstSearch<ConditionGoal> {
    finish_search(&mut walk, 1000);
    walk
}

/// The found path, as a line of statements.
fn path_text(walk: &BreadthFirstSearch<ConditionGoal>) -> String {
    let mut cluster = walk.start().clone();
    let mut happened = EventBuffer::default();
    let mut texts = Vec::new();
    for made in walk.path_to_goal() {
        let action = made.action(cluster.view());
        cluster.act(&action, &mut happened).expect("the way can be gone");
        texts.push(action_text(&action));
    }
    texts.join("; ")
}

#[test]
fn typical_conditions_get_their_known_shortest_paths() {
    let table = [
        ("cluster 3", "leader", "elect s1; flush"),
        ("cluster 5; elect s1; flush", "leaders >= 2", "elect s2; isolate s1; flush"),
        (
            "cluster 5; elect s5; flush",
            "s5 role=down and s1 role=leader",
            "elect s1; flush; crash s5",
        ),
        (
            "cluster 5; elect s1; flush",
            "event truncated s5",
            "elect s2; submit s1 set x 1; deliver s1->s5 append; flush",
        ),
        ("cluster 1; elect s1", "leader", ""),
        (
            "cluster 3; break one-vote-per-term",
            "violation election-safety",
            "elect s1; elect s2; flush",
        ),
        ("cluster 3; set sync 5; elect s1", "inflight *->* vote = 2", "sync s1 on"),
    ];
    for (play, wanted, expected) in table {
        let play = play.replace("; ", "\n");
        let walk = finished(walk(&play, wanted, Moves::by_hand(), 200_000));
        assert_eq!(walk.status(), SearchStatus::Found, "{wanted}");
        assert_eq!(path_text(&walk), expected, "{wanted}");
    }
}

#[test]
fn a_found_path_runs_as_a_passing_play() {
    for wanted in ["leaders >= 2", "event truncated", "s1 commit=3 and s3 commit<2"] {
        let walk = finished(walk("cluster 3", wanted, Moves::by_hand(), 200_000));
        let play = format!("cluster 3\n{}\nexpect {wanted}", path_text(&walk));
        let parsed = parse_play(&play).expect("the way is a play");
        let verdict = run_play(&parsed, BUDGET, &mut NoObserver).1;
        assert_eq!(verdict, Verdict::Held, "{play}");
    }
}

#[test]
fn a_condition_may_name_a_server_that_joins_on_the_path() {
    let play = parse_play("cluster 3\nelect s1\nsettle").expect("a play");
    let mut simulation = Simulation::open(OpenPlay::new("play", play));
    simulation.open_at(At::End);
    simulation.finish_opening().expect("it runs");
    simulation.find("s4 commit>=3", 20_000).expect("it may be looked for");
    let mut found = false;
    let mut guard = LoopGuard::for_steps("the end of the work");
    while simulation.is_busy() {
        guard.count();
        let said = simulation.work(1000);
        found |= matches!(said, Some(StatementOutcome::SearchEnded(way)) if way.status == SearchStatus::Found);
    }
    assert!(found);
    assert!(simulation.view().node(NodeId(4)).is_some_and(|it| it.commit_index().0 >= 3));
    assert!(simulation.find("leader s8", 100).is_ok());
    assert!(simulation.find("leader s9", 100).is_err(), "four more are taken in at most");
    assert!(simulation.find("same log s1 s8", 100).is_ok());
    let mut guard = LoopGuard::for_steps("the end of the work");
    while simulation.is_busy() {
        guard.count();
        let said = simulation.work(1000);
        assert!(
            !matches!(said, Some(StatementOutcome::SearchEnded(way)) if way.way.is_empty() && way.status == SearchStatus::Found)
        );
    }
}

#[test]
fn no_shorter_path_is_missed() {
    // With one state fewer, the search has covered every shorter path and found nothing.
    let found = finished(walk("cluster 3", "event truncated s3", Moves::by_hand(), 200_000));
    let before = found.states() - 1;
    let again = finished(walk("cluster 3", "event truncated s3", Moves::by_hand(), before));
    assert_eq!(again.status(), SearchStatus::OverBudget);
    assert_eq!(again.depth() + 1, found.path_to_goal().len());
    assert_eq!(again.deepest(), found.path_to_goal().len());
}

#[test]
fn slicing_caching_and_symmetry_do_not_change_the_result() {
    let wanted = "event truncated s3";
    let whole = finished(walk("cluster 3", wanted, Moves::by_hand(), 200_000));
    let mut sliced = walk("cluster 3", wanted, Moves::by_hand(), 200_000);
    finish_search(&mut sliced, 1);
    for copies in [0, 1, 50] {
        let few = finished(walk("cluster 3", wanted, Moves::by_hand(), 200_000).keeping(copies));
        assert_eq!(
            (few.states(), few.moves_made(), few.path_to_goal()),
            (whole.states(), whole.moves_made(), whole.path_to_goal())
        );
    }
    assert_eq!(
        (sliced.states(), sliced.moves_made(), sliced.path_to_goal()),
        (whole.states(), whole.moves_made(), whole.path_to_goal())
    );
    let alike = ConditionGoal::new(condition(wanted)).alike(3);
    assert_eq!(alike, NodeSet::first(2));
    let renamed =
        finished(walk("cluster 3", wanted, Moves::by_hand(), 200_000).with_symmetric_nodes(alike));
    assert_eq!(renamed.path_to_goal().len(), whole.path_to_goal().len());
    assert!(renamed.states() < whole.states());
}

#[test]
fn a_search_stops_at_its_budget_and_reports_its_depth() {
    let walk = finished(walk("cluster 5", "s1 term=9", Moves::by_hand(), 500));
    assert_eq!(walk.status(), SearchStatus::OverBudget);
    assert_eq!((walk.states(), walk.path_to_goal().len()), (500, 0));
    assert_eq!((walk.depth(), walk.deepest()), (2, 3));
}

#[test]
fn a_bounded_search_exhausts_its_states() {
    let bounds = Bounds { terms: 1, entries: 1, in_flight: 2 };
    let moves =
        Moves::none().with(MoveKind::Elect, ANY).with(MoveKind::Deliver, ANY).within(bounds);
    let walk = finished(walk("cluster 2", "s1 term=2", moves, 200_000));
    assert_eq!(walk.status(), SearchStatus::Exhausted);
    assert_eq!(walk.depth(), walk.deepest());
    assert!(walk.states() > 5);
}

#[test]
fn each_kind_of_move_is_limited_to_its_quota() {
    let moves = Moves::none().with(MoveKind::Crash, 1).with(MoveKind::Restart, ANY);
    let one = finished(walk("cluster 3", "s1 role=down and s2 role=down", moves.clone(), 1000));
    assert_eq!(one.status(), SearchStatus::Exhausted);
    let two = moves.with(MoveKind::Crash, 2);
    let two = finished(walk("cluster 3", "s1 role=down and s2 role=down", two, 1000));
    assert_eq!(path_text(&two), "crash s1; crash s2");
}

#[test]
fn message_counters_distinguish_otherwise_equal_states() {
    // Each lost heartbeat leaves the same state, but a different count.
    let play = "cluster 2\nelect s1\nflush\nlose s1->s2\nreset counters";
    let walk = finished(walk(play, "sent s1->s2 heartbeat = 3", Moves::by_hand(), 5000));
    assert_eq!(path_text(&walk), "heartbeat s1; heartbeat s1; heartbeat s1");
}
