//! Readability for newcomers: reasons are shown in full, keys are named, and texts cover no pane.

use crate::support::window::TestWindow;
use granary::cluster::event::Fact;
use granary::node::Event;

#[test]
fn the_reason_for_the_newest_event_is_shown_in_full() {
    let mut window = TestWindow::of(5);
    window.keys("t s s");
    window.line("flush");
    window.sees("because it counts 3 copies (").sees("(§5.4.2)");
}

#[test]
fn the_footer_names_the_help_key_at_every_size() {
    for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("t s");
        let last = window.shown().lines().last().map(str::to_owned);
        let last = last.expect("a screen has a last line");
        assert!(last.contains("? help"), "{size:?}: {last}");
    }
}

#[test]
fn delivering_or_dropping_a_message_reports_the_result() {
    let mut window = TestWindow::of(5);
    window.keys("t e e e e Tab Enter Enter");
    assert_eq!(window.status_line(), "delivered the vote reply from s2 to s1: s1 has 2 of 5 votes");
    window.keys("d");
    assert_eq!(window.status_line(), "dropped the vote reply from s3 to s1: it will never arrive");
}

#[test]
fn a_digit_selects_a_server_for_enter_regardless_of_focus() {
    let mut window = TestWindow::of(5);
    window.keys("t e e e Tab Tab 2 Enter").sees("follower in term");
}

#[test]
fn a_text_leaves_logs_and_network_in_view() {
    for size in [(80, 24), (120, 40), (160, 30)] {
        let mut window = TestWindow::shipped("figure-8").sized(size.0, size.1);
        window.sees("Figure 8").sees("s5  ● follower").sees("Network").sees("Why");
    }
}

#[test]
fn a_held_commit_is_reported_again_only_when_the_number_of_copies_grows() {
    let mut window = TestWindow::of(7);
    window.line("set sync 3; set delay 1..4; elect s1; tick 30");
    let feed = window.app.simulation.feed();
    let events = (0..feed.len()).filter_map(|place| feed.get(place));
    let held = events.filter_map(|event| match event.fact {
        Fact::Node(Event::CommitHeld { holders, .. }) => Some(holders.len()),
        _ => None,
    });
    assert_eq!(held.collect::<Vec<_>>(), [1, 2, 3]);
}

#[test]
fn the_help_explains_the_symbols_on_the_screen() {
    let mut window = TestWindow::of(5);
    window.keys("? m26").sees("the 26th message");
    window.keys("Ctrl-U conflict").sees("a conflict: a different entry");
}

#[test]
fn the_members_pane_shows_both_majorities_until_a_change_completes() {
    let mut window = TestWindow::of(3);
    window.line("elect s1").line("settle").misses("Members").line("add s1 s4");
    window.sees("─ Members ─").sees("before 1 of 3, needs 2  s1 s2 s3");
    window.sees("now    1 of 4, needs 3  s1 s2 s3 s4  ▮▯▯·").sees("▏1 +s4 ");
    window.line("settle").misses("Members").sees("s4  ● follower");
    window.line("learner s1 s5").line("settle").sees("s5  ○ learner").sees("1✓ ○s5");
}
