//! A leader's row shows its lease running down.

use super::{remarks, timer_line};
use crate::support::look::is_marked;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::Part;

const LEASE: &str = "set lease on; elect s1; settle; submit x=1; settle; heartbeat s1; flush";

/// The ticks in the place of s1's timer.
fn ticks_left(window: &mut TestWindow) -> Option<u64> {
    window.text_of(Part::Timer(NodeId(1))).parse().ok()
}

#[test]
fn the_timer_reaches_its_end_when_reads_stop_being_answered_at_once() {
    for (width, height) in [(80, 24), (120, 30), (200, 50)] {
        for (rate, ticks) in [("1", 8), ("0.5", 16), ("2", 4)] {
            let mut window = after(3, LEASE).sized(width, height);
            window.line(&format!("timeout s2 s3 99; isolate s1; clock s1 {rate}"));
            let mut lengths = Vec::new();
            for left in (1..=ticks).rev() {
                assert_eq!(ticks_left(&mut window), Some(left), "\n{}", window.shown());
                lengths.push(timer_line(&mut window, 1).0);
                window.line("read s1 x").sees("value 1 by lease").pass_ticks(1);
            }
            assert!(
                lengths.iter().rev().is_sorted() && lengths[0] > 2 * lengths[lengths.len() - 1]
            );
            window.sees("no lease").line("read s1 x").sees("waits: confirmed by 1 of 3, needs 2");
        }
    }
}

#[test]
fn without_leases_the_row_of_the_leader_has_none() {
    let mut window = after(3, LEASE);
    assert!(ticks_left(window.sees_remark(1, "holds a lease")).is_some());
    window.line("set lease off").keys("s s s s");
    assert_eq!((ticks_left(&mut window), remarks(&mut window, 1)), (None, String::new()));
}

#[test]
fn the_alarm_of_a_stale_read_names_the_clock() {
    let mut window = after(3, LEASE);
    window.line("clock s1 0.1; isolate s1; until leaders >= 2; submit x=2 as two; until two = ok");
    window.line("read s1 x").sees("clock ran slow").misses("all rules on");
}

#[test]
fn the_menu_reads_at_the_selected_follower_once_followers_may_answer() {
    let mut window = after(3, "set followerreads on; elect s1; settle; submit x=1; settle");
    window.keys("2 A").press_until("Down", |it| is_marked(&it.shown(), "read a key"));
    window.sees("It asks the leader").keys("Enter").sees("read s2");
}

#[test]
fn why_says_what_keeps_a_leader_from_holding_a_lease() {
    for (line, reason) in [
        ("hold s1->s2 timeout-now; transfer s1 s2; tick 14", "it has sent TimeoutNow"),
        ("set election 20..30", "no majority has answered a round for one yet"),
        (
            "latency s1 1; tick 6; latency s1 2; tick 6; latency s1 3; tick 30",
            "a round from the last 8 ticks",
        ),
    ] {
        let mut window = after(3, &format!("{LEASE}; {line}")).sized(200, 50);
        window.sees("no lease").keys("1 w");
        let answers = format!("{:?}", window.answers());
        assert!(
            answers.contains("s1 holds no lease") && answers.contains(reason),
            "{line}: {answers}"
        );
    }
}

#[test]
fn n_goes_on_until_the_leader_has_its_first_lease() {
    for servers in [1, 3, 5] {
        let mut window = after(servers, "elect s1; settle; submit x=1; settle");
        window.line("set lease on").sees("no lease").keys("n").misses("no lease");
        assert!(ticks_left(&mut window) > Some(0));
        window.keys("n").sees("Nothing more happens");
    }
}

#[test]
fn the_prompt_names_the_setting_that_a_read_at_a_follower_needs() {
    let mut window = after(3, "elect s1; settle").sized(120, 30);
    window.keys(": read space s2 space x").sees("`set followerreads on`").keys("Esc");
    window.line("set followerreads on").keys(": read space s2 space x").misses("It needs");
    window.keys("Esc c s2 space get space x").sees("Only `:read` works at a follower");
}

#[test]
fn now_leads_from_an_outlived_lease_to_a_stale_read() {
    let line = format!("{LEASE}; clock s1 0.1; isolate s1; timeout s3 10; until leader s3; tick 3");
    let mut window = after(3, &line).sized(120, 30);
    window.sees("s1 still has a lease").sees("write to s3");
    window.keys("V").sees("s1 still has a lease").keys("V");
    window.line("submit s3 set \"front door\" open; tick 2").sees("[:] read s1 \"front door\"");
    window
        .line("read s1 \"front door\"")
        .sees("VIOLATED linearizable")
        .sees("That answer is stale");
    let shown = window.sized(250, 40).keys("Enter V").shown();
    assert_eq!(shown.matches("That answer is stale").count(), 1, "{shown}");
}

#[test]
fn now_offers_no_write_to_a_new_leader_that_has_lost_its_majority() {
    let line = format!(
        "{LEASE}; clock s1 0.1; isolate s1; timeout s3 10; until leader s3; tick 3; crash s2"
    );
    after(3, &line).sized(120, 30).sees("heal the network").misses("write to s3");
}

#[test]
fn n_stops_once_when_a_lease_has_run_out() {
    let line = format!("{LEASE}; timeout s2 s3 900; clock s1 0.2; isolate s1");
    let mut window = after(3, &line).sized(250, 40);
    window.keys("V n").sees("s1 has no lease").sees("a round from the last 8 ticks");
    assert_eq!(window.view().leader(), Some(NodeId(1)));
    window.keys("n").misses("s1 has no lease");
    assert_eq!(window.view().leader(), None);
}

#[test]
fn now_says_that_a_round_trip_outlasts_a_lease() {
    for (line, ticks) in [
        ("latency s1 1; tick 6; latency s1 2; tick 6; latency s1 3", 8),
        ("set election 20..30; set delay 4; tick 12; set delay 8", 16),
    ] {
        let mut window = after(3, &format!("{LEASE}; {line}; tick 60")).sized(250, 40);
        window.sees(&format!("but a round trip takes at least {ticks}."));
        window.sized(80, 24).sees("s1 has no lease: a lease lasts");
    }
    after(3, &format!("{LEASE}; latency s1 1; tick 30")).misses("s1 has no lease");
}
