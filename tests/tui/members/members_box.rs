//! The Members box in each phase of a change by joint consensus.

use super::{elected, press_n_until_rest};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

/// s2 and s3 know that `C_old,new` is committed at #2, and `C_new` has not left s1.
const JOINT_COMMITTED: &str =
    "elect s1; settle; submit k=1; settle; members s1 s2 s4; tick; lose s1->* append; tick 6";

fn without_noop(line: &str) -> TestWindow {
    let mut window = TestWindow::playing("cluster 3; set noop off");
    window.line(line).app.ui.status.clear();
    window
}

#[test]
fn joint_needs_both_sets_and_c_new_only_the_new() {
    let mut window = elected(3, false);
    window.line("members s2 s4 s5").sees("─ Members ─ copies of C_old,new (#2)");
    window.sees("old 1 of 3, needs 2  s1 s2 s3").sees("new 0 of 3, needs 2     s2    s4 s5");
    window.sees("Commits wait until newcomers catch up: s4 and s5 are behind.");
    window.press_until("n", |it| it.shown().contains("copies of C_new (#3)"));
    window.sees("old 1 of 3, ignored").sees("new 0 of 3, needs 2");
    window.sees("C_new is already in force. Committing it takes 2 of the new voters.");
    window.sees("s1 still sends to s3, but counts neither it nor itself.");
    press_n_until_rest(&mut window).misses("Members");
}

#[test]
fn an_election_under_joint_shows_the_votes_of_each_set() {
    let mut window =
        after(3, "elect s1; settle; members s1 s4 s5; crash s4; crash s5; tick 3; crash s1");
    window.sees(
        "There is no leader. For s2, C_old,new is already in force: a winner needs a majority of each set.",
    );
    window.keys("2 t").sees("votes for s2 in term 2").sees("old 1 of 3").sees("new 0 of 3");
    window.line("tick 2").sees("old 2 of 3, needs 2").sees("no majority of the new voters yet");
}

#[test]
fn a_later_leader_without_a_noop_waits_for_a_write() {
    let mut window = without_noop(&format!("{JOINT_COMMITTED}; crash s1; elect s2; tick 4"));
    window.sees("C_old,new is committed").sees("before C_new, so it waits for a write.");
    window.keys("c k=2 Enter").sees("copies of #3").sees("old 1 of 3").sees("new 1 of 3");
    window.sees("s2 appends C_new once it has committed #3, from its own term.");
    window.press_until("n", |it| it.shown().contains("copies of C_new (#4)"));
}

#[test]
fn joint_is_shown_if_only_a_snapshot_has_it() {
    let mut window =
        without_noop(&format!("{JOINT_COMMITTED}; snapshot s2; crash s1; elect s2; tick 6"));
    window.sees("copies of #2").sees("old 3 of 3, needs 2").sees("new 3 of 3, needs 2");
    window.sees("C_old,new is committed, and in s2's snapshot.").sees("waits for a write");
    window.keys("V").sees("Copies of #2").sees("old 3 of 3, needs 2").sees("new 3 of 3, needs 2");
}

#[test]
fn with_both_majorities_off_it_counts_the_union() {
    let mut window = after(3, "elect s1; settle; break both-majorities; members s3 s4 s5");
    window
        .sees("old 1 of 3, ignored")
        .sees("new 0 of 3, ignored")
        .sees("all 1 of 5, needs 3")
        .misses("needs 2");
    window.sees("any 3 voters, because both-majorities is off");
}

#[test]
fn a_change_that_is_not_in_force_counts_the_old_voters() {
    let mut window = after(3, "elect s1; settle; break config-when-appended; members s3 s4 s5");
    window
        .sees("old 1 of 3, needs 2")
        .sees("new 0 of 3, ignored")
        .sees("C_old,new is not in force yet");
}
