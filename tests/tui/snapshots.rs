//! What the window shows of a snapshot: its contents, its label, and its installation.

use super::milestones::caption;
use crate::support::window::scenarios::after;

const BEHIND: &str = "elect s4; settle; submit owl=1; settle; crash s2; submit bat=2 cat=3; settle";

#[test]
fn the_details_of_a_server_list_the_members_in_its_snapshot() {
    let line = "elect s2; settle; learner s4; tick 20; snapshot s3; promote s4; tick 20";
    let mut window = after(3, line).sized(120, 50);
    window.keys("3 Enter").sees("holds        members s1 s2 s3, learners s4");
}

#[test]
fn the_picture_of_an_installation_says_why_and_what_is_still_in_flight() {
    let mut window = after(5, &format!("{BEHIND}; snapshot s4 s5")).sized(100, 30);
    window.keys("V 2 r").press_until("n", |it| caption(it).contains("s2 installs"));
    window.sees("its log ended at #2, and #3 was no longer in s4's log");
    window.sees("s5 has the same log as s4.");
    window.sees("s1 and s3 have the same history as s4, but with #1-4 still in the log.");
    window.sees("s4's nextIndex for s2: 3 (reply in flight)");
    window.keys("n").sees("s2's reply is still in flight").misses("Nothing more");
    window.press_until("e", |it| it.shown().contains("nextIndex for s2: 5"));
    window.misses("reply in flight").keys("n").sees("Nothing more");
}

#[test]
fn the_picture_of_a_repair_says_that_a_bystander_has_compacted_its_log() {
    let mut window = after(5, &format!("{BEHIND}; snapshot s1")).sized(100, 30);
    window.keys("V 2 r 2 J").sees("s1 has the same history as s4, but with #1-4 in a snapshot.");
}

#[test]
fn a_snapshot_keeps_its_name_in_a_narrow_window() {
    for (servers, entries) in [(3, 2), (5, 4), (5, 7)] {
        let line = format!("elect s2; settle; set snapshot {entries}; load 1; crash s1; tick 45");
        let mut window = after(servers, &line).sized(80, 24);
        window.line("load off; restart s1");
        let mut named_count = 0;
        for _ in 0..20 {
            let shown = window.line("tick").shown();
            assert!(!shown.contains("▏~"), "{shown}");
            named_count += usize::from(window.row("s1  ●").contains("▏snapshot"));
        }
        assert!(named_count > 0, "{}", window.shown());
    }
}
