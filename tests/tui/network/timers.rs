//! Election timers race: lines with their numbers, on one scale.

use super::timer_line;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::NodeId;
use granary::tui::toolkit::picture::TimerState;
use granary::tui::toolkit::picture::placed::{Ink, Part};

/// The ticks left, for each server whose row has a number.
fn numbers(window: &mut TestWindow) -> Vec<u64> {
    let servers = (1..=window.view().node_count() as u64).map(NodeId);
    servers.filter_map(|server| window.text_of(Part::Timer(server)).parse().ok()).collect()
}

/// The servers whose timers are the next to run out, according to the picture.
fn first(window: &mut TestWindow) -> Vec<u64> {
    let rows = window.picture().rows.into_iter();
    let rows = rows.filter(|row| row.timer.is_some_and(|timer| timer.state == TimerState::First));
    rows.map(|row| row.server.0).collect()
}

/// The servers whose timers are written in this ink.
fn timers_in(window: &mut TestWindow, ink: Ink) -> Vec<u64> {
    let labels = window.rows().labels.into_iter().filter(|label| label.ink == ink);
    labels.filter_map(|it| if let Part::Timer(id) = it.part { Some(id.0) } else { None }).collect()
}

#[test]
fn the_timer_that_runs_out_first_is_highlighted() {
    let mut window = TestWindow::of(5);
    window.pass_ticks(8);
    assert_eq!(numbers(&mut window), [7, 4, 6, 7, 8]);
    assert_eq!(timers_in(window.sees("s2 is due first, in 4 ticks"), Ink::Strong), [2]);
    window.pass_ticks(4);
    window.sees("s2 starts an election").misses("Welcome");
    assert_eq!(timers_in(&mut window, Ink::Strong), [0; 0]);
}

#[test]
fn after_a_split_vote_a_candidates_timer_shows_who_tries_again() {
    for (width, height) in [(80, 24), (120, 40), (200, 54)] {
        let mut window = TestWindow::of(5).sized(width, height);
        window.keys("1 t 3 t 5 t 2 < 3").pass_ticks(10);
        assert_eq!(numbers(&mut window), [8, 5, 4, 6, 6]);
        assert_eq!(first(&mut window), [3]);
        window.pass_ticks(4);
        window.sees("s3 starts an election for term 2");
    }
}

#[test]
fn a_timer_counts_the_clusters_ticks_whatever_its_clock_does() {
    for rate in ["0.3", "0.7", "1.5", "2.5"] {
        let mut window = after(1, &format!("clock s1 {rate}"));
        let [ticks] = numbers(&mut window)[..] else { panic!("{}", window.shown()) };
        for left in (1..=ticks).rev() {
            assert_eq!(numbers(&mut window), [left], "at the rate {rate}");
            window.pass_ticks(1);
        }
        window.assert_status(1, "LEADER 1");
    }
}

#[test]
fn a_stopped_timer_is_never_first() {
    let mut window = after(5, "pause s2; tick 8");
    assert_eq!(numbers(window.assert_status(2, "follower 0 paused")), [7, 6, 7, 8]);
    assert_eq!(first(&mut window), [3]);

    let mut window = after(5, "clock s2 0; tick 8");
    assert_eq!(numbers(&mut window), [7, 12, 6, 7, 8]);
    assert_eq!(timers_in(&mut window, Ink::Faint), [2]);
    assert_eq!(first(&mut window), [3]);
}

#[test]
fn a_timer_is_never_first_while_heartbeats_reach_its_server() {
    let cut_off = "elect s1; settle; split 12|345; pause s3; pause s4; pause s5";
    for (fault, runs_out) in [
        ("", false),
        ("cut s2->s1", false),
        ("cut s1->s2", true),
        ("hold s1->s2", true),
        ("lose s1->s2 heartbeat", true),
        ("clock s1 0", true),
    ] {
        let mut window = after(5, &format!("{cut_off}; {fault}"));
        for _ in 0..5 {
            window.pass_ticks(1);
            assert_eq!(first(&mut window).contains(&2), runs_out, "{fault}:\n{}", window.shown());
        }
    }
}

#[test]
fn no_timer_is_first_at_a_question_or_just_before_it() {
    let mut window = TestWindow::playing(
        "note \"Hello.\"\nnote \"Look.\"\nask \"Who?\" | \"s1\" | *\"s2\"\nanswer \"s2\"",
    );
    assert_eq!(first(window.keys("PgDn")), [2]);
    assert_eq!(first(window.keys("PgDn").sees("Look.")), [0; 0]);
    assert_eq!(first(window.keys("PgDn").sees("Who?")), [0; 0]);
}

#[test]
fn timers_that_run_out_together_are_all_first() {
    let mut window = TestWindow::of(7);
    assert_eq!(first(window.sees("s6 and s7 are due first, in 11 ticks")), [6, 7]);
}

#[test]
fn all_timers_share_one_scale_and_have_their_numbers() {
    for servers in 3..=9 {
        let mut window = after(servers, "set election 20..60; tick 7");
        let timers = window.view().nodes().filter_map(|node| Some(node.election_timer()?.left));
        let ticks: Vec<_> = timers.collect();
        for size in SIZES.into_iter().chain([(60, 20)]) {
            window.size = size;
            assert_eq!(numbers(&mut window), ticks, "\n{}", window.shown());
            let lines = (1..=servers).map(|server| timer_line(&mut window, server));
            let mut lines: Vec<_> = ticks.iter().zip(lines).collect();
            lines.sort_unstable();
            let is_on_scale = lines.is_sorted_by(|(_, (shorter, width)), (_, (longer, other))| {
                0 < *shorter && shorter <= longer && width == other
            });
            assert!(is_on_scale, "{lines:?}\n{}", window.shown());
        }
    }
}

#[test]
fn a_tick_of_many_digits_keeps_its_distance_from_the_notices() {
    after(1, "tick 120030; crash s1").sees("tick 120030  NO QUORUM");
}

#[test]
fn the_timer_that_is_called_first_is_the_next_to_run_out() {
    let faults = [
        "crash leader",
        "submit x=1; crash leader",
        "set sync 2; submit x=1; tick; crash leader",
        "isolate leader",
        "partition s1 s2 | s3 s4 | s5",
        "isolate leader; tick 7; partition s1 s2 | s3 s4 | s5",
    ];
    let mut marked_count = 0;
    for (fault, start) in faults.iter().flat_map(|fault| (22..28).map(move |tick| (fault, tick))) {
        let mut window = after(5, &format!("tick {start}; {fault}"));
        let term = window.app.view().last_term();
        let mut promises = Vec::new();
        let mut guard = LoopGuard::new("a new term");
        while window.app.view().last_term() == term {
            guard.count();
            for id in first(&mut window) {
                let node = window.view().node(NodeId(id)).expect("it exists");
                let left = node.election_timer().expect("it has a timer").left;
                promises.push((NodeId(id), window.view().now().0 + left));
            }
            window.pass_ticks(1);
        }
        for &(id, tick) in &promises {
            let has_run_out = window.view().node(id).expect("it exists").hard_state().term > term;
            assert!(has_run_out && tick == window.view().now().0, "{fault} at {start}: {id}");
        }
        marked_count += promises.len();
    }
    assert!(marked_count > 200, "{marked_count}");
}
