//! The milestones and captions of elections, writes and repairs.

use super::{BEFORE_REPAIR, caption, captions, replay_of};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, Term};
use granary::tui::toolkit::picture::placed::Mark;

#[track_caller]
fn assert_tells(captions: &[String], expected: &[&str]) {
    let is_match = captions.iter().zip(expected).all(|(caption, words)| caption.contains(words));
    assert!(is_match && captions.len() == expected.len(), "{captions:#?}");
}

#[test]
fn an_election_takes_four_presses_and_a_write_three() {
    for servers in 3..=9 {
        for write in ["fruit=fig", "load1=v1"] {
            let mut window = TestWindow::of(servers);
            assert_tells(
                &captions(&mut window, "n"),
                &["election", " for s", "becomes leader", "'s no-op"],
            );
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
    window.sees_remark(1, "deleted").sees("never committed");
    window.keys("PgUp").sees("reject").sees("nextIndex for s1");
    window.keys("2").sees("nextIndex for s2");
    assert!(!window.app.ui.clock.is_running());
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
        "a confirmation for the read",
        "answers the read of a",
        "takes a snapshot",
        "called lunch",
        "Any questions?",
    ];
    assert_tells(&captions(&mut replay_of(&window), "n")[4..11], &expected);
    let mut backwards = captions(&mut window, "N");
    backwards.reverse();
    assert_tells(&backwards[4..], &expected);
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

#[test]
fn a_conflict_is_shown_before_it_is_replaced() {
    for wait in 0..6 {
        let line = format!(
            "tick 20; submit a=1; tick 5; split 12|345; submit s2 a=2; tick 25; submit a=3; tick {}; heal",
            5 + wait
        );
        let mut window = after(5, &line);
        let has_old_entry = |it: &TestWindow| {
            it.view().nodes().take(2).all(|node| node.log().term_at(Index(3)) == Some(Term(1)))
        };
        let (mut last, mut mark) = (String::new(), None);
        window.keys("V").press_until("n", |it| {
            if has_old_entry(it) {
                last = format!("{}\n{}", caption(it), it.shown());
                mark = it.entries_of(1).pop().and_then(|entry| entry.mark);
            }
            !has_old_entry(it)
        });
        assert!(last.contains("sends an append with #3-4 to s1 and s2"), "{wait}: {last}");
        assert!(last.contains("would have to delete a=2 (#3, term 1)"), "{wait}: {last}");
        assert!(
            last.contains("nextIndex for s1") && mark == Some(Mark::Conflict),
            "{wait}: {last}"
        );
    }
}

#[test]
fn a_conflict_is_announced_once_until_the_user_acts() {
    let line = "set delay 4; set election 40..60; elect s1; tick 30; isolate s1; submit s1 owl=up; elect s2; tick 30; heal";
    let count = |told: Vec<String>| told.iter().filter(|it| it.contains("would have to")).count();
    assert_eq!(count(captions(&mut after(3, line), "n")), 1);
    let mut window = after(3, line);
    window.press_until("n", |it| caption(it).contains("would have to")).line("drop s2->s1 all");
    assert_eq!(count(captions(&mut window, "n")), 1);
}

#[test]
fn a_snapshot_that_will_replace_a_conflict_is_announced() {
    let line = "elect s1; tick 9; isolate s1; submit s1 owl=up; elect s2; tick 9; submit s2 bat=down; tick 9; \
        snapshot s2; heal";
    let told = captions(&mut after(3, line), "n").join("\n");
    let announced = told.find("s2 sends its snapshot").expect(&told);
    assert!(told[announced..].contains("s1 deletes owl=up"), "{told}");
}

#[test]
fn a_split_vote_stops_at_its_tie() {
    let mut window = after(5, "elect s2; tick 9; crash s2; elect s1; elect s4; deliver s4->s5");
    let told = captions(&mut window, "n");
    assert!(told[1].contains("term 2: s1 and s4 have 2 of 5 votes each"), "{told:#?}");
    assert_eq!(told.iter().filter(|it| it.contains("has won term 2")).count(), 1, "{told:#?}");
}

#[test]
fn a_vote_that_a_retry_will_decide_is_not_called_split() {
    let line = "elect s1 s2; drop s1->s3; drop s2->s3";
    let told = captions(&mut after(3, line), "n").join("\n");
    assert!(told.contains("leader of term 1") && !told.contains("has won term 1"), "{told}");
}
