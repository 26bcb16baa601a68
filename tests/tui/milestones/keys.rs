//! Where `n` and `N` apply, and where they stop.

use super::{caption, captions, replay_of};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, chaos};

#[test]
fn the_first_screen_the_bottom_line_and_the_help_offer_the_key() {
    let mut window = TestWindow::of(5);
    window.sees("go to the next milestone").sees("n next").sees("all keys, or ask");
    window.keys("n n n").sees("n next").keys("?").sees("next milestone");
}

#[test]
fn no_time_passes_if_nothing_will_happen() {
    let mut window = after(3, "elect s2; tick 9");
    window.keys("n").sees("Nothing more happens in the next 500 ticks");
    assert_eq!(window.view().now().0, 9);
    window.keys("N n").sees("no later milestone");
    assert_eq!(window.view().now().0, 5);
}

#[test]
fn going_back_ends_where_the_feed_does() {
    let mut window = after(5, "elect s1; tick 5; load 1; tick 3000; crash s4; tick 3");
    assert_eq!(captions(&mut window, "N").len(), 1);
    window.sees("no longer kept");
}

#[test]
fn a_search_keeps_the_keys_until_another_one_is_pressed() {
    let mut window = after(3, "elect s2; tick 9");
    window.keys("/ vote Enter n N N");
    assert_eq!(window.view().now().0, 9);
    assert_eq!(window.keys("F N").view().now().0, 5);
}

#[test]
fn a_milestone_is_not_reported_as_its_last_delivery() {
    let mut window = TestWindow::of(5);
    window.keys("n n").misses("lastLogIndex").keys("E e").sees("lastLogIndex");
    window.keys("n N").misses("lastLogIndex");
}

#[test]
fn a_typed_step_after_a_milestone_shows_its_rpc() {
    for line in ["step", "step 2", "crash s5; step"] {
        let mut window = TestWindow::of(5);
        window.keys("n").line(line).sees("lastLogIndex");
        window.keys("n").misses("lastLogIndex");
    }
}

#[test]
fn a_play_without_pages_is_told_by_its_milestones() {
    let mut window = TestWindow::playing("cluster 3; elect s3; settle; crash s1");
    let told = captions(window.keys("V"), "PgDn");
    assert!(
        told.len() == 5 && told[0].starts_with("s3 starts") && told[4].starts_with("s1 crashes"),
        "{told:#?}"
    );
}

#[test]
fn a_replay_stays_at_its_last_page_and_can_be_carried_on() {
    let mut window = replay_of(&after(3, "elect s2; tick 9"));
    captions(&mut window, "n");
    assert_eq!(window.sees("the end of the saved run").view().now().0, 9);
    assert_eq!(captions(window.keys("c bus=late Enter"), "n").len(), 3);
    let count = captions(&mut window, "N").len();
    assert_eq!(count, 7);
}

#[test]
fn an_alarm_is_a_milestone() {
    let mut window = after(3, "break one-vote-per-term; elect s1; elect s2");
    window.press_until("n", |it| it.app.ui.alarm.is_open());
    let moment = window.view().trace_hash();
    let mut replay = replay_of(window.keys("n s s"));
    replay.press_until("n", |it| it.app.ui.alarm.is_open());
    assert_eq!(replay.view().trace_hash(), moment);
}

#[test]
fn with_chaos_both_keys_stop_at_the_same_moments() {
    let mut window = chaos(5, 7);
    let forwards: Vec<_> = (0..120).map(|_| caption(window.keys("n"))).collect();
    assert!(forwards.iter().any(|it| it.contains("crashes")), "{forwards:#?}");
    for expected in forwards.iter().rev().skip(1) {
        assert_eq!(&caption(window.keys("N")), expected);
    }
}

#[test]
fn a_jump_across_forgotten_events_says_so() {
    let mut window =
        after(3, "elect s1; tick 5; mark early; tick; load 1; tick 8000; crash s2; tick 2");
    window.keys("N").misses("no longer kept").keys("N").sees("no longer kept");
    window.keys("n").sees("no longer kept");
}

#[test]
fn after_a_mark_n_steps_through_the_experiment_and_y_returns() {
    let recorded = after(3, "elect s2; tick 9; submit tea=mint; tick 9");
    let mut window = replay_of(&recorded);
    let mark = window.keys("n n n n m Enter").view().trace_hash();
    let told = captions(window.line("crash s2"), "n");
    assert!(told.iter().any(|it| it.contains("becomes leader of term 2")), "{told:#?}");
    assert_eq!(window.keys("Y").view().trace_hash(), mark);
    assert!(caption(window.keys("n")).contains("tea=mint"));

    let mut window = replay_of(&recorded);
    window.keys("n n n n").line("crash s2").keys("n").sees("back in the saved run");
    assert_eq!(window.view().trace_hash(), mark);
}
