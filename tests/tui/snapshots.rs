//! What the window shows of a snapshot: its contents, its label, and its installation.

use super::milestones::caption;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, NodeId};

const BEHIND: &str = "elect s4; settle; submit owl=1; settle; crash s2; submit bat=2 cat=3; settle";

/// The servers whose rows have one snapshot of #1-4.
fn compacted(window: &mut TestWindow) -> Vec<u64> {
    let entries = window.rows().entries.into_iter();
    let snapshots =
        entries.filter(|it| it.text == "snapshot" && it.indexes == (Index(1)..=Index(4)));
    snapshots.map(|entry| entry.server.0).collect()
}

#[test]
fn the_details_of_a_server_list_the_members_in_its_snapshot() {
    let line = "elect s2; settle; learner s4; tick 20; snapshot s3; promote s4; tick 20";
    let mut window = after(3, line).sized(120, 50);
    window.keys("3 Enter").sees("holds        members s1 s2 s3, learners s4");
}

#[test]
fn the_projector_says_why_a_snapshot_is_installed_and_what_is_still_in_flight() {
    let mut window = after(5, &format!("{BEHIND}; snapshot s4 s5")).sized(100, 30);
    window.keys("V 2 r").press_until("n", |it| caption(it).contains("s2 installs"));
    window.sees("its log ended at #2, and #3 was no longer in s4's log");
    assert_eq!(compacted(&mut window), [2, 4, 5], "\n{}", window.shown());
    window.keys("n").sees("s2's reply is still in flight").misses("Nothing more");
    window.press_until("e", |it| {
        let progress = it.view().node(NodeId(4)).and_then(|leader| leader.progress(NodeId(2)));
        progress.is_some_and(|it| it.next_index == Index(5))
    });
    window.misses("in flight").keys("n").sees("Nothing more");
}

#[test]
fn a_bystander_of_a_repair_shows_that_it_has_compacted_its_log() {
    let mut window = after(5, &format!("{BEHIND}; snapshot s1")).sized(100, 30);
    assert_eq!(compacted(window.keys("V 2 r 2 J")), [1], "\n{}", window.shown());
}

#[test]
fn a_snapshot_keeps_its_name_in_a_narrow_window() {
    for (servers, entries) in [(3, 2), (5, 4), (5, 7)] {
        let line = format!("elect s2; settle; set snapshot {entries}; load 1; crash s1; tick 45");
        let mut window = after(servers, &line).sized(80, 24);
        window.line("load off; restart s1");
        let mut named_count = 0;
        for _ in 0..20 {
            for entry in window.line("tick").rows().entries {
                let base = window.view().node(entry.server).expect("it has a row").log().base();
                let is_snapshot = *entry.indexes.end() <= base.index;
                assert_eq!(entry.text.starts_with("snap"), is_snapshot, "\n{}", window.shown());
                named_count += usize::from(is_snapshot && entry.server == NodeId(1));
            }
        }
        assert!(named_count > 0, "{}", window.shown());
    }
}
