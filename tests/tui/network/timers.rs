//! Election timers race: bars with their numbers, on one scale.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::network::cards;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::Theme;

/// The ticks left in the table, for each server that has a number there.
fn numbers(window: &mut TestWindow) -> Vec<u64> {
    let rows = (1..=window.view().node_count()).map(|id| format!("s{id} "));
    let column = |row: String| window.row(&row).chars().skip(24).take(5).collect::<String>();
    rows.map(column).filter_map(|text| text.trim().parse().ok()).collect()
}

/// The servers whose timers are highlighted as the next to run out.
fn highlighted(window: &mut TestWindow) -> Vec<u64> {
    let cards = cards(window);
    let (origin, frame) = (window.layout().inner(Pane::Network).as_position(), window.frame());
    let servers = (1..).zip(cards).filter(|(_, card)| card.is_highlighted(&frame, origin));
    servers.map(|(server, _)| server).collect()
}

#[test]
fn the_bar_that_runs_out_first_is_highlighted() {
    let mut window = TestWindow::of(5);
    window.pass_ticks(8);
    assert_eq!(numbers(&mut window), [7, 4, 6, 7, 8]);
    let (column, row) = window.sees("s2 is due first, in 4 ticks").position_of("● s2");
    assert_eq!(Some(window.frame()[(column, row + 2)].fg), Theme::default().loud().fg);
    assert_eq!(highlighted(&mut window), [2]);
    window.pass_ticks(4);
    window.sees("s2 starts an election").misses("Welcome");
    assert_eq!(highlighted(&mut window), [0; 0]);
}

#[test]
fn after_a_split_vote_a_candidates_bar_shows_who_tries_again() {
    for (width, height) in [(80, 24), (120, 40), (200, 54)] {
        let mut window = TestWindow::of(5).sized(width, height);
        window.keys("1 t 3 t 5 t 2 < 3").pass_ticks(10);
        assert_eq!(numbers(&mut window), [8, 5, 4, 6, 6]);
        assert_eq!(highlighted(&mut window), [3]);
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
        window.sees("s1 leads");
    }
}

#[test]
fn a_stopped_timer_is_grey_and_never_first() {
    let mut window = after(5, "pause s2; tick 8");
    assert_eq!(numbers(&mut window), [7, 12, 6, 7, 8]);
    let (column, row) = window.position_of("‖ s2");
    assert_eq!(Some(window.frame()[(column, row + 2)].fg), Theme::default().faint().fg);
    assert_eq!(highlighted(&mut window), [3]);
}

#[test]
fn a_bar_is_never_first_while_heartbeats_reach_its_server() {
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
            assert_eq!(
                highlighted(&mut window).contains(&2),
                runs_out,
                "{fault}:\n{}",
                window.shown()
            );
        }
    }
}

#[test]
fn no_bar_is_first_at_a_question_or_just_before_it() {
    let mut window = TestWindow::playing(
        "note \"Hello.\"\nnote \"Look.\"\nask \"Who?\" | \"s1\" | *\"s2\"\nanswer \"s2\"",
    );
    assert_eq!(highlighted(window.keys("PgDn")), [2]);
    assert_eq!(highlighted(window.keys("PgDn").sees("Look.")), [0; 0]);
    assert_eq!(highlighted(window.keys("PgDn").sees("Who?")), [0; 0]);
}

#[test]
fn with_less_room_a_bar_is_shorter_or_only_its_number_is_left() {
    TestWindow::of(5).sized(60, 20).sees("━━─ 12");
    TestWindow::of(7).sees("━━╸─ 11").sees("s6 and s7 are due first, in 11 ticks");
    assert_eq!(highlighted(&mut TestWindow::of(7)), [6, 7]);
    TestWindow::of(9).sees("●s9 ━━─ 10");
    let mut window = TestWindow::of(9).sized(60, 20);
    window.sees("●s1  15").sees("●s6  11").sees("●s5  16").misses("…");
}

#[test]
fn a_tick_of_many_digits_keeps_its_distance() {
    after(1, "tick 20030").sees("tick 20030  ★ s1").line("tick 100000").sees("tick 120030 ★ s1");
}

#[test]
fn the_bar_that_is_highlighted_is_the_next_to_run_out() {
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
            for id in highlighted(&mut window) {
                let node = window.view().node(NodeId(id)).expect("it exists");
                let left = node.election_timer().expect("it has a bar").left;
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
