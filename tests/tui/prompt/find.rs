//! The `find` command in the window: progress, cancelling with Esc, and its results.

use crate::support::window::TestWindow;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::view_model::window_verbs::complete;

fn led_by_s1() -> TestWindow {
    let mut window = TestWindow::playing("cluster 5\nset election off\n").sized(120, 40);
    window.line("elect s1").line("flush");
    window
}

/// Types a line and presses Enter; one slice of work follows.
fn begin(window: &mut TestWindow, line: &str) {
    window.keys(":");
    for letter in line.chars() {
        window.send(&Input::Key(Key::char(letter)));
    }
    window.send(&Input::Key(Key::plain(KeyCode::Enter)));
}

#[test]
fn a_found_path_is_run_and_can_be_undone() {
    let mut window = led_by_s1();
    let before = window.view().trace_hash();
    window.line("find leaders >= 2");
    assert_eq!(window.status_line(), "found in 3 actions: elect s2; isolate s1; flush");
    window.sees("found in 3 actions").assert_status(1, "LEADER 1 stale");
    // One undo reverts the whole path, and one redo restores it.
    let found = window.view().trace_hash();
    window.keys("u");
    assert_eq!(window.view().trace_hash(), before);
    window.keys("U");
    assert_eq!(window.view().trace_hash(), found);
    // It can also be stepped back event by event.
    window.keys("E E E");
    assert_ne!(window.view().trace_hash(), found);
}

#[test]
fn a_conflict_at_a_follower_is_found() {
    let mut window = led_by_s1();
    window.line("find event truncated s5");
    assert_eq!(
        window.status_line(),
        "found in 4 actions: elect s2; submit s1 set x 1; deliver s1->s5 append; flush"
    );
}

#[test]
fn a_broken_rule_leads_to_its_violation() {
    let mut window = TestWindow::playing("cluster 3\nset election off\nbreak one-vote-per-term\n");
    window.line("find violation election-safety");
    // Alarms on the path are raised as usual; the path is reported after they are closed.
    window.sees("✗ VIOLATED vote-once").keys("Enter");
    window.sees("✗ VIOLATED election-safety").keys("Enter");
    assert_eq!(window.status_line(), "found in 3 actions: elect s1; elect s2; flush");
}

#[test]
fn the_window_stays_responsive_during_a_search_and_esc_stops_it() {
    let mut window = led_by_s1();
    begin(&mut window, "find s1 term=99");
    assert!(window.app.has_work());
    window.sees("searching: ").sees(" of 200000 states, every path of up to ").sees("Esc stops");
    // Navigation still works.
    window.send(&Input::Key(Key::char('3')));
    assert_eq!(window.app.ui.selection.server().0, 3);
    window.sees("searching: ");
    // Actions are refused until Esc.
    let now = window.view().trace_hash();
    for key in ["s", "x", "t", "u"] {
        window.send(&Input::Key(Key::char(key.chars().next().expect("a letter"))));
        assert_eq!(
            window.status_line(),
            "the last command is still running: Esc stops it",
            "{key}"
        );
    }
    // The clock does not run meanwhile.
    window.send(&Input::Key(Key::char(' ')));
    window.app.pass_ticks(3);
    assert_eq!(window.view().now().0, 0);
    window.send(&Input::Key(Key::plain(KeyCode::Esc)));
    let answer = window.status_line();
    assert!(answer.starts_with("stopped: s1 term=99 holds in none of "), "{answer}");
    assert!(!window.app.has_work());
    assert_eq!(window.view().trace_hash(), now);
}

#[test]
fn a_failed_search_says_that_it_is_not_a_proof() {
    let mut window = led_by_s1();
    window.line("find s1 term=99 max 300");
    assert_eq!(
        window.status_line(),
        "not found: s1 term=99 holds in none of 300 states, on paths of up to 2 actions; that is not a proof"
    );
    let history = window.app.simulation.history();
    let last = history.tree().before(history.here()).expect("something was done");
    assert_eq!(last.to.actions, 2);
}

#[test]
fn a_condition_that_already_holds_is_reported() {
    let mut window = led_by_s1();
    window.line("find leader s1");
    assert_eq!(window.status_line(), "leader s1 already holds");
}

#[test]
fn an_invalid_condition_shows_an_error_in_the_prompt() {
    let mut window = led_by_s1();
    for (line, told) in [
        ("find", "`find` needs a condition, such as `find leaders >= 2`"),
        ("find leader s10", "s10"),
        ("find leader; tick", "one condition"),
        ("find nothing", "a condition"),
    ] {
        window.line(line);
        window.sees(told);
        window.keys("Esc");
    }
}

#[test]
fn find_and_its_conditions_are_completed() {
    assert!(complete("fin", 3, 5).iter().any(|found| found.text == "find"));
    let mut window = led_by_s1();
    window.keys(":");
    for letter in "find lea".chars() {
        window.send(&Input::Key(Key::char(letter)));
    }
    window.sees("leaders");
    window.press(Key::plain(KeyCode::Tab));
    window.sees(":find leader");
}

#[test]
fn a_path_found_from_a_past_moment_starts_a_branch() {
    let mut window = led_by_s1();
    window.line("submit x=1").line("flush").keys("u u");
    window.line("find leaders >= 2");
    assert_eq!(window.app.simulation.history().tree().branch_count(), 2);
    assert_eq!(window.status_line(), "found in 3 actions: elect s2; isolate s1; flush");
}
