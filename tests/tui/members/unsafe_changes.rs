//! Figure 10 by hand, and alarms in the presenter view.

use super::elected;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

fn top_line(window: &mut TestWindow) -> String {
    window.shown().lines().next().unwrap_or_default().to_owned()
}

#[test]
fn guesses_lead_to_the_steps_of_figure_10() {
    for line in
        ["set joint off", "break joint", "joint consensus off", "add s5 s6", "remove s2 s3 s4"]
    {
        elected(4, false).sized(200, 40).line(line).sees("`help figure 10`");
    }
    elected(4, false).line("set joint off").sees("break no-direct-switch");
}

#[test]
fn the_steps_in_the_help_give_two_leaders() {
    let mut window = elected(3, false).sized(200, 40);
    let help =
        window.line("help figure 10").shown().split_whitespace().collect::<Vec<_>>().join(" ");
    let mut window = elected(3, false);
    for line in ["break no-direct-switch", "members s1 s2 s3 s4 s5"] {
        assert!(help.contains(line), "{help}");
        window.line(line);
    }
    window.sees("only a risk").keys("Enter");
    let line = "split 145|23; settle; elect s4 s2";
    assert!(help.contains(line), "{help}");
    window.line(line).press_until("n", |it| it.shown().contains("✗ VIOLATED election-safety"));
    window.misses("only a risk").sees("s2's 2 of 3").sees("s4's 3 of 5");
}

#[test]
fn both_views_show_the_majorities_of_two_leaders() {
    let mut window = after(3, "elect s3; settle; break one-change-at-a-time; add s4");
    window.line("add s5").keys("Enter").line("split 12|345; settle; elect s1 s5");
    window.press_until("n", |it| it.shown().contains("✗ VIOLATED election-safety"));
    let status = "s1 won with s1 s2, and s5 won with s3 s4 s5. No server is in both majorities.";
    // The alarm and the presenter view, each with and without the other.
    for keys in ["", "V", "Enter", "V"] {
        window.keys(keys).sees("s1's").sees("s5's").sees("2 of 3").sees("3 of 5").sees(status);
    }
}

#[test]
fn leaders_whose_majorities_share_a_server_get_no_rows() {
    let mut window = after(3, "break one-vote-per-term; cut s1 s3; elect s1 s3");
    window.press_until("n", |it| [1, 3].iter().all(|id| it.status_of(*id).starts_with("LEADER 1")));
    window.misses("in both majorities").keys("Esc").misses("Members");
}

#[test]
fn the_projector_stays_at_an_alarm_and_keeps_the_warnings() {
    for (width, height) in [(80, 24), (120, 30)] {
        let mut window = elected(3, false).sized(width, height);
        window.keys("V").line("break both-majorities");
        assert!(top_line(&mut window).contains("both-majorities off"), "{}", window.shown());
        window.line("members s1 s4 s5 s6; split 1456|23");
        window.press_until("n", |it| it.app.ui.alarm.is_open());
        window.sees("✗ VIOLATED commit-quorum").sees("go on");
        assert!(window.app.ui.display.presents());
        window.keys("Enter").misses("✗ VIOLATED").misses("go on");
        let top = top_line(&mut window);
        assert!(top.contains("both-majorities off") && top.contains("VIOLATED"), "{top}");
    }
}

#[test]
fn a_direct_switch_is_one_entry_that_only_the_new_voters_commit() {
    let mut window = after(3, "elect s2; settle; break no-direct-switch").sized(120, 40);
    window.line("cut s2 s1; cut s2 s3; members s2 s4 s5").keys("Enter");
    assert!(super::has_entry(&mut window, 2, "C_new"), "{}", window.shown());
    window.sees("old 1 of 3, ignored").sees("new 1 of 3, needs 2").misses("+s4");
    window.line("settle; expect s2 log=[1n 1c] commit=2 voters={s2 s4 s5} and s1 len=1");
    window.sees("members s2 s4 s5  ok");
}

#[test]
fn a_direct_switch_at_a_paused_leader_starts_the_new_servers() {
    let line = "elect s1; settle; break no-direct-switch; pause s1; members s1 s2 s3 s4 at s1";
    let mut window = after(3, line);
    assert_eq!(window.view().node_count(), 3);
    window.line("resume s1; settle").assert_status(4, "follower 1");
}
