//! Servers that run although they are no members: removed, refused, or added by an entry that was discarded.

use super::{elected, is_candidate, now_text};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

/// s2 makes a change that reaches only the newcomers, and the other old voters commit without it.
fn rolled_back(change: &str, groups: &str) -> TestWindow {
    let line = format!("elect s2; settle; {change}; split {groups}; settle; elect s3; settle");
    let mut window = after(4, &line);
    window.line("heal; tick 90");
    window
}

#[test]
fn newcomers_of_a_discarded_change_are_marked_and_explained() {
    let cases = [
        ("members s1 s2 s3 s4 s5 s6", "256|134", "s5 and s6 are voters", "they keep"),
        ("add s5", "25|134", "s5 is a voter", "it keeps"),
    ];
    for (change, groups, subject, verb) in cases {
        for (width, height) in [(80, 24), (100, 30)] {
            let mut window = rolled_back(change, groups).sized(width, height);
            window.press_until("s", |it| it.view().leader().is_none()).misses("Members");
            assert!(now_text(&mut window).starts_with(subject), "{}", window.shown());
            window.press_until("s", |it| it.view().leader().is_some());
            let expected = format!(
                "{subject} only in an abandoned entry. With no heartbeats, {verb} asking for votes."
            );
            assert!(now_text(&mut window).starts_with(&expected), "{}", window.shown());
            assert!(window.status_of(5).ends_with(" out"), "{}", window.shown());
            window.sees("set checkquorum on").misses("follow s5");
            window.keys("V").sees(subject);
        }
    }
}

#[test]
fn the_offered_remedies_end_the_disruption() {
    for remedy in ["set checkquorum on", "crash s5"] {
        let mut window = rolled_back("add s5", "25|134");
        let term = |it: &TestWindow| it.view().node(it.leader()).map(|it| it.hard_state().term);
        let before = term(window.line(remedy).line("tick 100"));
        assert_eq!(term(window.line("tick 200")), before);
        window.misses("[:] set checkquorum on").misses("restart s5");
    }
}

#[test]
fn a_change_that_can_still_commit_is_not_called_discarded() {
    let mut window = after(4, "elect s2; settle; add s5; split 25|134; settle; crash s2");
    window.misses("discarded").misses("abandoned").assert_status(5, "follower 1");
}

#[test]
fn the_projector_marks_a_removed_candidate_beside_a_leader() {
    let mut window = elected(5, false);
    window.line("remove s3; set checkquorum on").keys("V");
    window.press_until("n", |it| is_candidate(it, 3));
    window.assert_status(3, "CANDIDATE 2 out").sees("s3 was removed");
}

#[test]
fn a_refused_newcomer_is_not_called_new() {
    let mut window = elected(4, false);
    window.line("add s5").line("learner s6");
    window.assert_status(5, "follower 0 new");
    window.assert_status(6, "follower 0 out").sees_remark(6, "was not added");
}
