//! How the window shows changes of members and transfers of leadership.

mod by_hand;
mod joint;
mod members_box;
mod outsiders;
mod presenter;
mod unsafe_changes;

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after, with_stored_key};

/// A cluster at rest, which s1 leads.
fn elected(servers: u64, is_pipelining: bool) -> TestWindow {
    let mut window = if is_pipelining { pipelined_after(servers, "") } else { after(servers, "") };
    press_n_until_rest(window.keys("1 t"));
    window
}

/// Presses `n` until the run no longer moves.
#[track_caller]
fn press_n_until_rest(window: &mut TestWindow) -> &mut TestWindow {
    let mut before = None;
    window.press_until("n", |it| {
        let here = Some(it.app.simulation.history().here());
        std::mem::replace(&mut before, here) == here
    })
}

fn now_text(window: &mut TestWindow) -> String {
    window.summary()
}

/// Whether an entry with this text is in a server's row.
fn has_entry(window: &mut TestWindow, server: u64, text: &str) -> bool {
    window.entries_of(server).iter().any(|entry| entry.text == text)
}

fn is_candidate(window: &mut TestWindow, server: u64) -> bool {
    window.status_of(server).starts_with("CANDIDATE")
}

#[test]
fn a_removed_server_that_does_not_know_it_is_marked() {
    let mut window = with_stored_key();
    window.line("crash s3; remove s3; settle").assert_status(3, "down 1 out");
}

#[test]
fn errors_about_new_servers_suggest_the_next_free_name() {
    let mut window = TestWindow::of(3);
    window.line("cluster 7").sees("`add s4` adds a server").keys("Esc");
    window.line("add server").sees("the next new one, `s4`");
}

#[test]
fn the_members_pane_ignores_the_old_voters_until_a_change_completes() {
    let mut window = TestWindow::of(3);
    window.line("elect s1").line("settle").misses("Members").line("add s1 s4");
    window.sees("─ Members ─").sees("old 1 of 3, ignored s1 s2 s3 new");
    window.sees("new 1 of 4, needs 3  s1 s2 s3 s4  ▮▯▯·");
    assert!(has_entry(&mut window, 1, "+s4"), "{}", window.shown());
    window.line("settle").misses("Members").assert_status(4, "follower 1");
    window.line("learner s1 s5").line("settle").assert_status(5, "follower 1 learner");
    assert!(has_entry(&mut window, 5, "○s5"), "{}", window.shown());
}

#[test]
fn a_leadership_transfer_shows_its_target_and_the_missing_entries() {
    let line = "elect s1; settle; isolate s3; submit x=1; submit y=2; settle; transfer s1 s3";
    let mut window = after(5, line);
    window.sees_remark(1, "hands over to s3");
    window.keys("1 Enter").sees("hands over to").sees("lacks #2-3").sees("in 10 ticks");
    window.keys("Esc").line("why s1");
    window.sees("s1 is handing its leadership to s3, which lacks #2-3; it gives up in 10 ticks");
    window
        .line("submit z=3")
        .line("why r4")
        .sees("s1 refuses z=3")
        .sees("s1 is handing its leadership");
    window.line("tick 11").misses("hands over to");
}
