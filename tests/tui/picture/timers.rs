//! Election timers race: rings, lines and numbers, on one scale.

use crate::tui::scenarios::after;
use crate::tui::window::TestWindow;
use granary::ids::NodeId;
use granary::tui::theme::{Palette, Theme};

/// The ticks left in the table, for each server that has a number there.
fn numbers(window: &mut TestWindow) -> Vec<u64> {
    let rows = (1..=window.view().node_count()).map(|id| format!("s{id} "));
    let column = |row: String| window.row(&row).chars().skip(24).take(5).collect::<String>();
    rows.map(column).filter_map(|text| text.trim().parse().ok()).collect()
}

#[test]
fn the_ring_that_runs_out_first_has_its_number() {
    let mut window = TestWindow::of(5);
    window.pass(8);
    assert_eq!(numbers(&mut window), [7, 4, 6, 7, 8]);
    window.sees("┌ 4 ━━━┓").sees("│ ● s2 │").sees("s2 will be first, in 4 ticks");
    window.pass(4);
    window.sees("s2 starts an election").misses("Welcome").misses("┌ 2 ");
}

#[test]
fn after_a_split_vote_a_candidates_ring_shows_who_tries_again() {
    // The taller window has large badges, in which the name is further from the corner.
    for (height, indent) in [(40, 2), (54, 5)] {
        let mut window = TestWindow::of(5).sized(120, height);
        window.keys("1 t 3 t 5 t 2 < 3").pass(10);
        assert_eq!(numbers(&mut window), [8, 5, 4, 6, 6]);
        let (column, row) = window.place_of("┌ 4 ");
        assert_eq!(window.place_of("◆ s3"), (column + indent, row + 1));
        window.pass(4);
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
            window.pass(1);
        }
        window.sees("s1 leads");
    }
}

#[test]
fn a_stopped_timer_is_grey_and_never_first() {
    let mut window = after(5, "pause s2; tick 8");
    assert_eq!(numbers(&mut window), [7, 12, 6, 7, 8]);
    let (column, row) = window.sees("┌ 6 ").place_of("‖ s2");
    assert_eq!(
        window.frame()[(column + 2, row - 1)].fg,
        Theme::default().faint().fg.expect("grey")
    );
}

/// Whether the ring around this badge has its number.
fn is_first(shown: &str, badge: &str) -> bool {
    shown.lines().collect::<Vec<_>>().windows(3).any(|lines| {
        let Some((before, _)) = lines[1].split_once(badge) else { return false };
        let edges =
            [lines[0], lines[2]].map(|it| it.chars().skip(before.chars().count() - 1).take(6));
        edges.into_iter().flatten().any(|sign| sign.is_ascii_digit())
    })
}

#[test]
fn a_ring_is_never_first_while_heartbeats_reach_its_server() {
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
            window.pass(1);
            assert_eq!(is_first(&window.shown(), "● s2"), runs_out, "{fault}:\n{}", window.shown());
        }
    }
}

#[test]
fn no_ring_is_first_at_a_question() {
    let mut window =
        TestWindow::playing("note \"Look.\"\nask \"Who?\" | \"s1\" | *\"s2\"\nanswer \"s2\"");
    window.keys("PgDn").sees("┌12 ").keys("PgDn").sees("Who?").misses("┌12 ");
}

#[test]
fn with_less_room_a_timer_is_a_line_or_a_number() {
    TestWindow::of(5).sized(60, 20).misses("┌").sees("━━━ 12");
    TestWindow::of(7).misses("┌").sees("━━━╸ 11").sees("s6 and s7 will be first, in 11 ticks");
    let mut window = TestWindow::of(5);
    window.app.ui.preferences.theme = Theme::new(Palette::Never, true);
    window.sees("==== 12");
    let mut window = TestWindow::of(9).sized(60, 20);
    window.sees("●s1 15").sees("11 ●s6").sees("●s5 16").misses("…");
}

#[test]
fn a_tick_of_many_digits_keeps_its_distance() {
    after(1, "tick 20030").sees("tick 20030  ★ s1").line("tick 100000").sees("tick 120030 ★ s1");
}

#[test]
fn the_ring_that_is_marked_is_the_next_to_run_out() {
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
        while window.app.view().last_term() == term {
            let shown = window.shown();
            for id in 1..=5 {
                if is_first(&shown, &format!("● s{id}")) {
                    let node = window.view().node(NodeId(id)).expect("it exists");
                    let left = node.election_timer().expect("it has a ring").left;
                    promises.push((NodeId(id), window.view().now().0 + left));
                }
            }
            window.pass(1);
        }
        for &(id, tick) in &promises {
            let has_run_out = window.view().node(id).expect("it exists").hard_state().term > term;
            assert!(has_run_out && tick == window.view().now().0, "{fault} at {start}: {id}");
        }
        marked_count += promises.len();
    }
    assert!(marked_count > 200, "{marked_count}");
}
