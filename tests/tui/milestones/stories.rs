//! The milestones and captions of elections, writes and repairs.

use super::{BEFORE_REPAIR, captions, replay_of};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

#[track_caller]
fn assert_tells(captions: &[String], expected: &[&str]) {
    let is_match = captions.iter().zip(expected).all(|(caption, words)| caption.contains(words));
    assert!(is_match && captions.len() == expected.len(), "{captions:#?}");
}

#[test]
fn an_election_takes_three_presses_and_so_does_a_write() {
    for servers in 3..=9 {
        for write in ["fruit=fig", "load1=v1"] {
            let mut window = TestWindow::of(servers);
            assert_tells(&captions(&mut window, "n"), &["election", " for s", "becomes leader"]);
            window.keys(&format!("c {write} Enter"));
            assert_tells(&captions(&mut window, "n"), &["append #2", "with ok", "commit #"]);
            assert!(window.view().nodes().all(|node| node.applied_index().0 == 2));
        }
    }
}

#[test]
fn a_repair_that_has_flashed_by_can_be_seen_again() {
    let mut window = after(5, BEFORE_REPAIR);
    window.keys("space").pass_ticks(40);
    window.sees("[N] review the repair").keys("V");
    window.press_until("PgUp", |it| it.shown().contains("s1 and s2 delete exam=monday"));
    window.sees("nextIndex").sees("never committed");
    window.keys("PgUp").sees("reject").sees("nextIndex for s1");
    window.keys("2").sees("nextIndex for s2");
    assert!(!window.app.ui.is_running);
}

#[test]
fn a_minority_that_keeps_campaigning_adds_no_milestones() {
    for setting in ["tick", "load 3"] {
        let counts = [100, 500].map(|ticks| {
            let line = format!("elect s1; tick 5; {setting}; split 123|45; tick {ticks}");
            captions(&mut after(5, &line), "N").len()
        });
        assert!(counts[0] == counts[1] && (6..=10).contains(&counts[0]), "{setting}: {counts:?}");
    }
}

#[test]
fn a_typed_write_is_told_among_those_of_load() {
    let mut window = after(3, "elect s1; tick 5; load 1; tick 9; submit tea=mint");
    assert_tells(&captions(&mut window, "n"), &["append #", "answers tea=mint", "commit #"]);
}

#[test]
fn reads_refusals_snapshots_marks_and_notes_are_milestones() {
    let mut window = after(
        3,
        "elect s1; tick 6; submit s2 a=b; read a; tick 5; snapshot s3; tick; mark lunch; tick",
    );
    window.line("note \"Any questions?\"").keys("s s");
    let expected = [
        "s2 refuses a=b",
        "read a",
        "answers the read of a",
        "takes a snapshot",
        "called lunch",
        "Any questions?",
    ];
    assert_tells(&captions(&mut replay_of(&window), "n")[3..9], &expected);
    let mut backwards = captions(&mut window, "N");
    backwards.reverse();
    assert_tells(&backwards[3..], &expected);
}

#[test]
fn the_caption_after_a_tick_is_its_milestone() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t s").sees("s2, s3, s4 and s5 vote for s1");
    window.keys("s").sees("s1 becomes leader").misses("late vote");
    window.keys("ssss c sky=blue Enter").sees("is asked to set sky=blue").misses("a client sent");
    window.press_until("s", |it| it.view().nodes().all(|node| node.applied_index().0 == 2));
    window.sees("s2, s3, s4 and s5 commit #2");
}

#[test]
fn campaigns_whose_requests_are_held_are_told_once() {
    let told = captions(&mut after(3, "hold *->* vote; tick 200"), "N");
    assert_eq!(told.len(), 4, "{told:#?}");
}
