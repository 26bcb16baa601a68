//! Store counts only the members that are known to be up.

use super::store_lines;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

const WRITE: &str = "elect s1; settle; submit x=1; settle";

/// The table's heading, its row of lastApplied, and its only key. A sign marks each server that does not count.
#[track_caller]
fn assert_store(window: &mut TestWindow, counts: &str, applied: &str, values: &str) {
    let lines = store_lines(window);
    let expected = [format!("Store {counts}"), format!("applied {applied}"), format!("x {values}")];
    assert_eq!([&lines[0], &lines[2], &lines[3]], expected.each_ref(), "\n{}", window.shown());
}

#[test]
fn a_removed_server_does_not_differ() {
    let mut window = after(3, &format!("{WRITE}; remove s1 s3; settle; submit x=2; settle"));
    assert_store(&mut window, "1 key", "#4 #4 ○#2", "2 2 1");
    window.keys("3 K").misses("differ").sees("applied #4 #4 ○#2").sees("x 2 2 1").keys("K");
    assert_store(window.line("crash s3"), "1 key", "#4 #4 down", "2 2");
    assert_store(window.line("restart s3; tick 3"), "1 key", "#4 #4 ○#0", "2 2 ·");
}

#[test]
fn an_added_server_still_counts_if_a_later_leader_has_forgotten_it() {
    let grown = format!("break snapshot-keeps-members; {WRITE}; add s4; settle; add s5; settle");
    let forgotten = "snapshot s2 s3; crash s2 s3; restart s2 s3; partition s1 s4 s5 | s2 s3";
    let mut window = after(3, &format!("{grown}; {forgotten}; elect s2; flush"));
    window.sees("VIOLATED elected-by-quorum").keys("Enter");
    assert_store(&mut window, "1 key", "#4 #4 #4 #4 #4", "1 1 1 1 1");
}

#[test]
fn a_forgotten_server_still_counts_after_a_restart() {
    for (keeper, forgetful, next) in [("s1", "s2 s3", "s2"), ("s3", "s1 s2", "s1")] {
        let mut window = after(
            3,
            &format!(
                "break snapshot-keeps-members; elect {keeper}; settle; submit x=1; settle; \
                 add s4; settle; add s5; settle; \
                 snapshot {forgetful}; crash {forgetful}; restart {forgetful}; \
                 partition {keeper} s4 s5 | {forgetful}; elect {next}; flush"
            ),
        );
        window.sees("VIOLATED elected-by-quorum").keys("Enter").line("crash s4; restart s4");
        assert_store(&mut window, "1 key, 1 differs", "#4 #4 #4 #0 #4", "1 1 1 · 1");
    }
}

#[test]
fn a_server_does_not_count_if_its_addition_was_overwritten() {
    let added = "add s2 s4; partition s1 s4 | s2 s3; add s1 s4; flush";
    let overwritten = "elect s2; flush; heal; tick 5; submit s2 x=2; tick 4";
    let mut window = after(3, &format!("{WRITE}; {added}; {overwritten}"));
    assert_store(&mut window, "1 key", "#4 #4 #4 ○#2", "2 2 2 1");
    assert_store(window.line("snapshot s1 s2"), "1 key", "#4 #4 #4 ○#2", "2 2 2 1");
}

#[test]
fn a_server_counts_once_it_has_been_added() {
    let mut window = after(3, &format!("{WRITE}; add s2 s4; tick 2"));
    assert_store(&mut window, "1 key", "#2 #2 #2 ○#0", "1 1 1 ·");
    assert_store(window.line("add s1 s4; settle"), "1 key", "#3 #3 #3 #3", "1 1 1 1");
}

#[test]
fn a_paused_server_counts_but_a_silent_process_does_not() {
    let mut window = after(3, &format!("{WRITE}; pause s3"));
    assert_store(&mut window, "1 key", "#2 #2 #2", "1 1 1");
    let as_replay = |window: &mut TestWindow| {
        window.line("set sync 1000000; hold *->*; clock all 0");
        window.app.simulation.join_servers("/granary");
    };
    as_replay(&mut window);
    assert_store(&mut window, "1 key", "#2 #2 ‖#2", "1 1 1");

    let mut window = after(3, &format!("{WRITE}; pause s3; submit x=2; settle"));
    as_replay(&mut window);
    assert_store(&mut window, "1 key", "#3 #3 ‖#2", "2 2 1");
    window.keys("K").misses("differ").sees("applied #3 #3 ‖#2");

    let mut window = after(3, &format!("{WRITE}; pause all"));
    as_replay(&mut window);
    assert_store(&mut window, "last known", "#2 #2 #2", "1 1 1");
}
