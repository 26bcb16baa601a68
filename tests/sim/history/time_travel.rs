//! Time travel: a revisited moment has exactly the same state, and abandoned branches are kept.

use crate::support::loops::LoopGuard;
use granary::cluster::{EventBuffer, PlanStatus, Setup};
use granary::history::compare::Difference;
use granary::history::travel::Stop;
use granary::history::{History, Moment};
use granary::play::parse_play;
use granary::play::state_line;
use granary::session::Simulation;

/// The whole observable state, as text.
fn state_text(simulation: &Simulation) -> String {
    let view = simulation.view();
    let nodes: Vec<String> = view.nodes().map(state_line).collect();
    let flights: Vec<String> =
        view.messages_in_flight().map(|flight| format!("{flight:?}")).collect();
    let timers: Vec<String> =
        view.nodes().map(|node| format!("{:?}", node.election_timer())).collect();
    format!(
        "{} {} {:?}\n{}\n{}\n{timers:?}\n{:?}",
        view.now(),
        view.is_mid_tick(),
        view.trace_hash(),
        nodes.join("\n"),
        flights.join("\n"),
        simulation.requests().iter().collect::<Vec<_>>(),
    )
}

fn after(lines: &[&str]) -> Simulation {
    let mut simulation = Simulation::new(Setup::default());
    for line in lines {
        simulation.queue_line(line).expect("the line is right");
        simulation.run_until_idle();
    }
    simulation
}

const LINES: [&str; 12] = [
    "elect s1",
    "flush",
    "submit set x 1 as one",
    "step 3",
    "tick 40",
    "crash s2; submit set x 2",
    "set loss 30; set delay 1..4; load 3",
    "tick 200",
    "partition s1 s2 | s3 s4 s5",
    "until leader s3 max 500",
    "heal; restart s2",
    "settle",
];

#[test]
fn stepping_back_and_forward_again_visits_the_same_states() {
    for stop in [Stop::TickEnd, Stop::Event] {
        let mut simulation = after(&LINES[..7]);
        let mut passed = vec![(simulation.history().here(), state_text(&simulation))];
        let mut guard = LoopGuard::new("the start of the history");
        while match stop {
            Stop::TickEnd => simulation.tick_back(),
            Stop::Event => simulation.step_back(),
        }
        .expect("the same again")
        {
            guard.count();
            passed.push((simulation.history().here(), state_text(&simulation)));
        }
        assert!(passed.len() > 20, "{stop:?}: {}", passed.len());
        assert_eq!(simulation.history().here(), Moment::default());
        for (moment, was) in passed.iter().rev() {
            simulation.go_to(*moment).expect("it was there");
            assert_eq!(state_text(&simulation), *was, "{moment:?}");
        }
        simulation.go_to(Moment::default()).expect("the start");
        let mut stops = 0;
        let mut guard = LoopGuard::new("the present");
        while simulation.is_in_past() {
            guard.count();
            match stop {
                Stop::TickEnd => simulation.tick(),
                Stop::Event => simulation.step_forward(),
            }
            .expect("the same again");
            simulation.run_until_idle();
            stops += 1;
        }
        assert_eq!(state_text(&simulation), passed[0].1, "{stop:?}");
        assert!(stops + 2 >= passed.len(), "{stop:?}: {stops} forth, {} back", passed.len());
    }
}

#[test]
fn undo_restores_each_earlier_state_and_redo_each_later_one() {
    let mut simulation = Simulation::new(Setup::default());
    let mut states = vec![state_text(&simulation)];
    for line in LINES.iter().flat_map(|line| line.split("; ")) {
        simulation.queue_line(line).expect("the line is right");
        simulation.run_until_idle();
        states.push(state_text(&simulation));
    }
    for was in states.iter().rev().skip(1) {
        assert!(simulation.undo().expect("the same again"));
        assert_eq!(state_text(&simulation), *was);
    }
    assert!(!simulation.undo().expect("nothing to take back"));
    for was in states.iter().skip(1) {
        assert!(simulation.redo().expect("the same again"));
        assert_eq!(state_text(&simulation), *was);
    }
    assert!(!simulation.redo().expect("nothing to do again"));
}

#[test]
fn acting_in_the_past_forks_and_keeps_the_old_branch() {
    let mut simulation = after(&["elect s1", "flush", "submit set x 1", "flush"]);
    let (first, was) = (simulation.history().here(), state_text(&simulation));
    simulation.undo().expect("back");
    simulation.undo().expect("back");
    simulation.queue_line("submit set x 2").expect("right");
    simulation.run_until_idle();
    let second = simulation.history().here();
    assert_ne!(first.branch, second.branch);
    assert_eq!(simulation.history().tree().branch_count(), 2);
    simulation.go_to(first).expect("the old future");
    assert_eq!(state_text(&simulation), was);
    simulation.go_to(second).expect("the new one");
    simulation.undo().expect("back");
    // Repeating a branch's action follows that branch.
    simulation.queue_line("submit set x 1").expect("right");
    simulation.run_until_idle();
    assert_eq!(simulation.history().here().branch, first.branch);
    assert_eq!(simulation.history().tree().branch_count(), 2);
}

#[test]
fn a_branch_can_start_in_the_middle_of_an_action() {
    let mut simulation = after(&["elect s1", "tick 30", "submit set x 1", "tick 30"]);
    for _ in 0..25 {
        simulation.step_back().expect("back");
    }
    let before = state_text(&simulation);
    simulation.queue_line("crash s1").expect("right");
    simulation.run_until_idle();
    assert_eq!(simulation.history().tree().branch_count(), 2);
    let forked = state_text(&simulation);
    simulation.undo().expect("back");
    assert_eq!(state_text(&simulation).lines().count(), before.lines().count());
    assert_eq!(simulation.view().trace_hash(), {
        let line = before.lines().next().expect("a line").to_owned();
        assert!(state_text(&simulation).starts_with(&line), "{line}");
        simulation.view().trace_hash()
    });
    simulation.redo().expect("forth");
    assert_eq!(state_text(&simulation), forked);
}

#[test]
fn a_long_history_can_seek_to_any_tick_from_its_keyframes() {
    let mut simulation = after(&["elect s1; tick 20", "load 2", "tick 20000"]);
    assert!(
        simulation.history().keyframes().count() > 10,
        "{}",
        simulation.history().keyframes().count()
    );
    let end = state_text(&simulation);
    for tick in [15_000, 3, 9_999, 20_020, 1] {
        simulation.go_to_tick(granary::ids::Tick(tick)).expect("there");
        assert_eq!(simulation.view().now().0, tick);
        assert!(!simulation.view().is_mid_tick());
    }
    let end_of = simulation.history().end_of(simulation.history().here().branch);
    simulation.go_to(end_of).expect("the end");
    assert_eq!(state_text(&simulation), end);
}

#[test]
fn going_back_now_and_then_does_not_reduce_the_number_of_keyframes() {
    let copies = |simulation: &Simulation| simulation.history().keyframes().count();
    let mut simulation = after(&["elect s1"]);
    for _ in 0..100 {
        simulation.queue_line("tick 200").expect("right");
        simulation.run_until_idle();
        let end = simulation.history().here();
        simulation.tick_back().expect("back");
        simulation.go_to(end).expect("the end");
    }
    let straight = copies(&after(&["elect s1", "tick 20000"]));
    assert!(copies(&simulation) + 1 >= straight, "{} and {straight}", copies(&simulation));
}

#[test]
fn a_tick_does_not_follow_a_branch_that_forks_in_its_middle() {
    let mut simulation = after(&["elect s1", "tick", "tick"]);
    let there = state_text(&simulation);
    simulation.step_back().expect("back");
    assert!(simulation.view().is_mid_tick());
    simulation.queue_line("crash s3").expect("right");
    simulation.run_until_idle();
    simulation.tick_back().expect("back");
    simulation.queue_line("tick").expect("right");
    simulation.run_until_idle();
    let here = simulation.history().here();
    simulation.tick_back().expect("back");
    simulation.go_to(here).expect("it was there");
    assert_eq!(state_text(&simulation), there);
}

#[test]
fn a_run_that_fills_its_memory_drops_keyframes_and_then_stops() {
    let mut simulation = after(&["elect s1; settle", "load 1"]);
    simulation.set_bytes_max(16 << 20);
    simulation.queue_line("tick 1000000").expect("right");
    let mut most = 0;
    let mut guard = LoopGuard::new("the history to fill up");
    let filled = loop {
        guard.count();
        simulation.work(1000);
        most = most.max(simulation.history().keyframes().count());
        if let Some(full) = simulation.stop_if_full() {
            break full.bytes;
        }
    };
    assert_eq!((filled, simulation.is_busy()), (16 << 20, false));
    assert!(simulation.view().now().0 > 5_000, "it got to tick {}", simulation.view().now());
    assert!(most > 0 && simulation.history().bytes() < 20 << 20, "{most}");
    // Every moment is still reachable, and the run can continue.
    let end = state_text(&simulation);
    for tick in [1000, 17, 4000] {
        simulation.go_to_tick(granary::ids::Tick(tick)).expect("there");
        assert_eq!(simulation.view().now().0, tick);
    }
    simulation
        .go_to(simulation.history().end_of(simulation.history().here().branch))
        .expect("the end");
    assert_eq!(state_text(&simulation), end);
    simulation.queue_line("tick 10").expect("right");
    simulation.run_until_idle();
    assert_eq!(simulation.stop_if_full(), None);
}

#[test]
fn a_running_clock_stops_when_memory_is_full() {
    let mut simulation = after(&["elect s1; settle", "load 1"]);
    simulation.set_bytes_max(4 << 20);
    let full = (0..20_000).find_map(|_| {
        simulation.queue_auto_ticks(10).expect("time passes");
        // The window also checks memory only after finishing its work.
        simulation.run_until_idle();
        simulation.stop_if_full()
    });
    assert_eq!(full.map(|full| full.bytes), Some(4 << 20));
    assert!(simulation.history().bytes() < 5 << 20);
    assert_eq!(simulation.stop_if_full(), None);
}

#[test]
fn memory_grows_linearly_because_keyframes_share_their_data() {
    let mut simulation = after(&["elect s1; settle", "load 1", "tick 10000"]);
    let (copies, bytes) = (simulation.history().keyframes().count(), simulation.history().bytes());
    simulation.queue_line("tick 30000").expect("right");
    simulation.run_until_idle();
    assert!(simulation.history().keyframes().count() > 3 * copies);
    assert!(
        simulation.history().bytes() < 5 * bytes,
        "{bytes} and then {}",
        simulation.history().bytes()
    );
}

#[test]
fn stopping_a_long_action_keeps_the_part_that_ran() {
    let mut simulation = after(&["elect s1; flush; load 1"]);
    simulation.queue_line("tick 1000000").expect("right");
    assert_eq!(simulation.work(5000), None);
    assert!(simulation.stop());
    let was = state_text(&simulation);
    assert!(simulation.view().now().0 > 10);
    simulation.undo().expect("back");
    assert_eq!(simulation.view().now().0, 0);
    simulation.redo().expect("forth");
    assert_eq!(
        state_text(&simulation).lines().skip(1).collect::<Vec<_>>(),
        was.lines().skip(1).collect::<Vec<_>>()
    );
}

#[test]
fn a_repeated_action_that_is_stopped_halfway_can_be_redone_from_there() {
    let mut simulation = after(&["elect s1", "tick 30"]);
    let end = state_text(&simulation);
    simulation.undo().expect("back");
    simulation.queue_line("tick 30").expect("right");
    simulation.work(20);
    assert!(simulation.stop());
    assert!((1..30).contains(&simulation.view().now().0), "{}", simulation.view().now());
    assert_eq!(simulation.history().tree().branch_count(), 1);
    simulation.redo().expect("forth");
    assert_eq!(state_text(&simulation), end);
}

#[test]
fn a_history_can_seek_without_a_simulation() {
    let play = parse_play("cluster 3\nelect s1\nflush\ntick 10").expect("a play");
    let mut history = History::new(play.setup.clone());
    let mut happened = EventBuffer::default();
    for statement in &play.statements {
        history.begin(statement.what.clone(), false).expect("it can begin");
        let mut guard = LoopGuard::for_steps("the end of the work");
        while history.work(&mut happened).expect("it goes on") == PlanStatus::More {
            guard.count();
        }
    }
    let hash = history.view().trace_hash();
    let end = history.here();
    history.go_to(Moment::default()).expect("the start");
    assert!(history.has_future());
    history.go_to(end).expect("the end");
    assert_eq!(history.view().trace_hash(), hash);
}

#[test]
fn two_branches_differ_in_exactly_the_entries_that_conflict() {
    let mut simulation =
        after(&["elect s1; settle", "submit set x 1; settle", "partition s1 s2 | s3 s4 s5"]);
    let fork = simulation.history().here();
    // First branch: both sides continue, so #3 is from term 1 on s1 and s2, and from term 2 elsewhere.
    for line in ["submit s1 set x 2; settle", "elect s3; settle"] {
        simulation.queue_line(line).expect("right");
        simulation.run_until_idle();
    }
    let conflict = simulation.history().here();
    // Second branch: healed before the write, which reaches every server.
    simulation.go_to(fork).expect("back");
    for line in ["heal", "submit s1 set x 2; settle"] {
        simulation.queue_line(line).expect("right");
        simulation.run_until_idle();
    }
    assert_ne!(simulation.history().here().branch, conflict.branch);
    let differences = simulation.history().compare(conflict).expect("both can be made");
    let logs: Vec<_> = differences
        .iter()
        .filter_map(|difference| match difference {
            Difference::Log(node, from) => Some((node.0, from.0)),
            _ => None,
        })
        .collect();
    assert_eq!(logs, [(3, 3), (4, 3), (5, 3)], "s1 and s2 have the same #3 on both");
    let committed = differences
        .iter()
        .filter(|difference| matches!(difference, Difference::Commit(node, ..) if node.0 <= 2));
    assert_eq!(committed.count(), 2, "only the healed side commits the write on s1 and s2");
}

#[test]
fn consecutive_ticks_share_one_record_however_they_were_requested() {
    let records = |simulation: &Simulation| simulation.history().tree().record_count();
    // Single ticks, as from a key, are undone one by one.
    let mut simulation = after(&["elect s1"]);
    for _ in 0..3000 {
        simulation.tick().expect("on");
        simulation.run_until_idle();
    }
    assert_eq!((records(&simulation), simulation.view().now().0), (3, 3000));
    for left in [2999, 2998, 2997] {
        simulation.undo().expect("back");
        assert_eq!(simulation.view().now().0, left);
    }
    simulation.redo().expect("forth");
    assert_eq!(simulation.view().now().0, 2998);
    // Ticks of a running clock, or of one `until`, are undone together.
    let mut simulation = after(&["elect s1", "until s1 term=2 max 900"]);
    for _ in 0..100 {
        simulation.queue_auto_ticks(7).expect("on");
        simulation.run_until_idle();
    }
    assert_eq!((records(&simulation), simulation.view().now().0), (3, 1600));
    simulation.undo().expect("back");
    assert_eq!(simulation.view().now().0, 900);
    simulation.undo().expect("back");
    assert_eq!(simulation.view().now().0, 0);
}

#[test]
fn a_branch_can_start_in_the_middle_of_a_flush() {
    let mut simulation = after(&["elect s1", "flush", "submit set x 1", "flush"]);
    let end = state_text(&simulation);
    for _ in 0..3 {
        simulation.step_back().expect("back");
    }
    let (within, here) = (state_text(&simulation), simulation.history().here());
    let records = simulation.history().tree().record_count();
    simulation.queue_line("crash s3").expect("right");
    simulation.run_until_idle();
    // Only the crash gets a new record.
    assert_eq!(simulation.history().tree().record_count(), records + 1);
    simulation.undo().expect("back");
    assert_eq!((state_text(&simulation), simulation.history().here().steps), (within, here.steps));
    simulation.undo().expect("to where the flush began");
    simulation.redo().expect("forth, as far as this branch went with it");
    assert_eq!(simulation.history().here().steps, here.steps);
    simulation.go_to_branch(here.branch).expect("the flush as it was");
    assert_eq!(state_text(&simulation), end);
}
