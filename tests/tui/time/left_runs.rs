//! A run with the user's work stays open when the user returns to an earlier one.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::TraceHash;

const EDIT: &str = "2 I space 1 Enter";

fn hash(window: &TestWindow) -> TraceHash {
    window.view().trace_hash()
}

#[test]
fn the_edited_run_that_was_left_last_can_be_reopened_and_left_again() {
    let mut window = after(3, "tick 2");
    let original = hash(window.line("new 5").line("elect s1; settle"));
    for work in ["", "c pet=owl Enter s s", "3 x s"] {
        let edited = hash(window.keys(EDIT).keys(work));
        assert_eq!(hash(window.keys("Y").sees("L then u reopens the edited run")), original);
        assert_eq!(hash(window.keys("L u")), edited);
        assert_eq!(hash(window.keys("Y")), original);
    }
}

#[test]
fn every_run_of_a_series_of_edits_can_be_reached() {
    let mut window = after(5, "elect s1; settle");
    let edits = ["3 x s", "4 x s", "s s"].map(|work| hash(window.keys(EDIT).keys(work)));
    window.keys("Y");
    assert_eq!(window.app.clone().into_runs().count(), 4);
    let reached = [(); 5].map(|()| hash(window.keys("L u")));
    assert!(edits.iter().all(|edit| reached.contains(edit)));
}

#[test]
fn one_undo_too_many_does_not_lose_the_run() {
    for leave in ["u", "L u"] {
        let mut window = after(3, "tick 2");
        let work = hash(window.line("new 5").keys("4 x"));
        window.keys("u").keys(leave);
        assert_eq!(window.view().node_count(), 3);
        assert_eq!(hash(window.keys("L u U")), work);
    }
}

#[test]
fn undo_does_not_lead_into_a_run_that_was_left() {
    let mut window = after(3, "elect s1; settle");
    window.keys(EDIT).keys("s Y u u u u").sees("there is nothing to undo");
}

#[test]
fn the_window_says_when_it_closes_a_run_to_make_room() {
    for keys in ["2 I space 1 Enter s Y", "s : new Enter"] {
        let mut window = after(3, "elect s1; settle");
        for _ in 0..8 {
            assert!(!window.keys(keys).status_line().contains("--last"));
        }
        assert!(window.keys(keys).status_line().contains("--last"), "{}", window.shown());
    }
}
