//! A leader without a majority is `cut off`, or `stale` once it has a successor. All panes agree on which.

use crate::support::window::scenarios::after;

const MINORITY: &str = "elect s1; settle; split 12|345; submit s1 x=5; tick 2";
const STALE: &str = "elect s1; settle; split 12|345; submit s1 x=5; elect s3; tick 5";

#[test]
fn a_leader_without_a_majority_is_cut_off_in_a_minority() {
    for (width, height) in [(80, 24), (120, 30), (200, 50)] {
        let mut window = after(5, MINORITY).sized(width, height);
        window.assert_status(1, "LEADER 1 cut off").sees_remark(1, "reaches no majority");
        window.sees("leader of a minority, 2 of 5").sees("stuck: in a minority").misses("stale");
        window.keys("1 Enter").sees("minority leader of term 1");
        window.keys("Esc V").assert_status(1, "LEADER 1 cut off").sees("stuck: in a minority");
    }
}

#[test]
fn a_leader_with_a_successor_is_called_stale() {
    for (width, height) in [(80, 24), (120, 30), (200, 50)] {
        let mut window = after(5, STALE).sized(width, height);
        window.assert_status(1, "LEADER 1 stale").assert_status(3, "LEADER 2");
        window.sees("stuck: s1 is stale").misses("minority");
        window.keys("1 Enter").sees("stale leader of term 1");
        window.keys("Esc V").assert_status(1, "LEADER 1 stale");
    }
}

#[test]
fn a_leader_stays_stale_when_its_successor_crashes() {
    // No frame is drawn while the successor leads.
    let mut window = after(5, &format!("{STALE}; crash s3"));
    window.assert_status(1, "LEADER 1 stale").assert_status(3, "down 2").sees("stuck: s1 is stale");
    window.press_until("b", |it| it.view().nodes().all(|node| node.commit_index().0 < 2));
    window.press_until("E", |it| it.view().leader().is_some_and(|leader| leader.0 == 1));
    window.assert_status(1, "LEADER 1 cut off");
}

#[test]
fn a_later_term_without_a_leader_makes_no_leader_stale() {
    after(5, &format!("{MINORITY}; crash s5; elect s3; tick 3"))
        .assert_status(1, "LEADER 1 cut off");
}

#[test]
fn a_leader_is_not_stale_once_the_later_term_is_lost_with_its_disks() {
    let mut window = after(3, "elect s1; settle; isolate s1; elect s2; settle; crash s2 s3");
    window.assert_status(1, "LEADER 1 stale");
    window.line("wipe s2 s3").assert_status(1, "LEADER 1 cut off");
}
