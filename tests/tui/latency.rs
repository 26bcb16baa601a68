//! Latency in the window: the top line, the menu, the prompt's advice, Now, `w`, `n` and the client line.

use crate::support::look::{ClockState, shows_clock};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::ids::NodeId;

const DATA_CENTRES: &str = "elect s1; settle; latency s1 s2 | s3 s4 s5 3; tick 9";

fn top_line(window: &mut TestWindow) -> String {
    window.shown().lines().next().expect("a frame has lines").to_owned()
}

#[track_caller]
fn assert_now(servers: u64, line: &str, words: &str) {
    let text = after(servers, line).reading_column();
    assert!(text.contains(words), "{line}: {text}");
}

#[test]
fn the_top_line_names_the_slow_links() {
    for (line, name) in [
        ("latency s3 5", "latency s3 +5"),
        ("latency s4 2; latency s5 6", "latency s4 s5 +2..6"),
        ("latency s1->s2 4", "latency s1->s2 +4"),
        ("latency *->s2 4", "latency *->s2 +4"),
        ("latency s1 s2 | s3 s4 s5 3", "latency 12│345 +3"),
        ("latency s2 | s4 3", "latency 2│4 +3"),
        ("latency s1->s2 4; latency s3->s4 4", "latency +4"),
        ("latency s3 5; add s6", "latency 1245│3 +5"),
    ] {
        let top = top_line(&mut after(5, &format!("elect s1; settle; {line}")).sized(120, 30));
        assert!(top.contains(name) && !shows_clock(&top, ClockState::Slowed), "{line}: {top}");
    }
    let mut pipelined = pipelined_after(3, "elect s1; settle; latency s2 4");
    assert!(top_line(&mut pipelined).contains("latency s2 +4"), "{}", pipelined.shown());
    let mut window = after(5, DATA_CENTRES).sized(80, 24);
    assert!(top_line(&mut window).contains("latency 12│345 +3"));
    assert!(top_line(window.keys("V")).contains("latency 12│345 +3"));
    assert!(!top_line(window.keys("V").line("latency off")).contains("latency"));
}

#[test]
fn the_menu_starts_and_ends_the_latency_of_the_selected_server() {
    let mut window = after(3, "elect s1; settle").sized(120, 50);
    let latency = |window: &TestWindow| window.view().network().latency(NodeId(2), NodeId(3));
    let choose = format!("{}Enter", "Down ".repeat(15));
    window.keys("2 A").sees(":latency s2 3").keys(&choose);
    assert_eq!(latency(&window), 3, "{}", window.shown());
    window.keys("A").sees("end its latency").keys(&choose);
    assert_eq!(latency(&window), 0, "{}", window.shown());
    window.line("latency s1 5").keys("2 A").sees("end its latency").keys(&choose);
    assert_eq!(latency(&window), 3, "a second server can be slowed\n{}", window.shown());
}

#[test]
fn the_prompt_takes_short_names_and_advises_the_right_form() {
    for line in ["latency 3 5", "latency leader 5", "latency 12|345 5", "Latency S3 5"] {
        let mut window = after(5, "elect s1; settle");
        assert_eq!(window.line(line).view().network().latency(NodeId(1), NodeId(3)), 5, "{line}");
    }
    for (line, advice) in [
        ("slow s5", "`latency s2 3`"),
        ("set delay s5 10", "`latency SERVER TICKS`"),
        ("set latency s5 10", "`latency SERVER TICKS`"),
        ("latency 4", "`set delay 3`"),
        ("latency s4", "`latency s4 3`"),
        ("latency s1 s2 6", "`latency s1 | s2 6`"),
        ("latency s4 900", "0 to 200"),
    ] {
        let mut window = after(5, "elect s1; settle");
        let error = window.line(line).app.ui.prompt.get().map(|it| it.error().to_owned());
        assert!(error.as_ref().is_some_and(|it| it.contains(advice)), "{line}: {error:?}");
    }
}

#[test]
fn the_key_that_heals_names_the_end_of_a_latency() {
    after(5, DATA_CENTRES).keys("H").sees(":latency off");
}

#[test]
fn now_says_how_long_a_write_takes_and_the_client_line_agrees() {
    for (line, ticks) in [
        ("latency s5 7", 2),
        ("latency s1 2", 6),
        ("latency s1->* 4", 6),
        ("latency s1 s2 | s3 s4 s5 3", 8),
        ("latency s4 s5 | s1 s2 s3 3", 2),
        ("latency s4 s5 | s1 s2 s3 3; crash s2", 8),
        ("latency s3 1; latency s4 2; latency s5 3; set sync 1", 5),
    ] {
        let mut window = after(5, &format!("elect s1; settle; {line}; tick 30")).sized(80, 24);
        let text = window.reading_column();
        assert!(text.contains(&format!("A write takes {ticks} ticks")), "{line}: {text}");
        window.line(&format!("submit pear=1; tick {ticks}"));
        window.sees(&format!("ok after {ticks} ticks"));
    }
}

#[test]
fn a_wide_client_line_shows_the_ticks_although_a_load_keeps_writing() {
    let mut window = after(5, &format!("{DATA_CENTRES}; load 5; tick 20")).sized(120, 30);
    for _ in 0..10 {
        window.line("tick").sees("ok after");
    }
}

#[test]
fn a_learner_is_no_part_of_the_fastest_majority() {
    let line = "elect s1; settle; learner s4; settle; latency s1 s4 | s2 s3 2; tick 20";
    assert_now(3, line, "A write takes 6 ticks");
}

#[test]
fn joint_consensus_waits_for_the_slower_majority() {
    let mut window = after(3, "elect s1; settle; members s1 s4 s5; latency s4 s5 | s1 3");
    window.line("why s1").sees("8 ticks");
    after(3, "elect s1; settle; latency s3 3").line("why s1").sees("2 ticks").misses("8 ticks");
}

#[test]
fn one_slow_follower_brings_no_warning_and_the_cluster_comes_to_rest() {
    for ticks in [3, 6] {
        let mut window = after(5, &format!("elect s1; settle; latency s5 {ticks}; tick 20"));
        assert!(!window.reading_column().contains("timeout"), "{}", window.shown());
        window.keys("n").sees("Nothing more happens in the next");
    }
    assert_now(5, "latency s5 30", "There is no leader to send heartbeats");
}

#[test]
fn n_waits_for_the_slowest_link() {
    let mut window = after(3, "set election off; elect s1; settle; latency s1 200; submit pear=1");
    window.press_until("n", |window| window.shown().contains("ok after 402 ticks"));
}

#[test]
fn a_server_cannot_win_if_its_round_trip_outlasts_its_longest_timeout() {
    assert_now(5, "latency s5 9; elect s5", "s5 cannot win: a round trip to a majority takes 20");
    // These votes arrive in the last tick of the timer.
    let mut window = after(3, "set election 20..20; clock s1 s2 0; latency s3 9; elect s3");
    assert_eq!(window.misses("cannot win").line("tick 20").leader(), NodeId(3));
    // Its requests left before its links became slow.
    assert_now(5, "elect s5; tick; latency s5 9", "more are on their way");
    let mut window = after(5, "elect s1; settle; latency s5 9").sized(160, 50);
    window.line("why s5").sees("s5 cannot win a new election").sees("latency off");
}

#[test]
fn now_offers_remedies_if_every_majority_is_far_away() {
    let line = "latency s1 | s2 | s3 10";
    assert_now(3, line, "can take 22 ticks or more");
    assert_now(3, line, "latency off");
}

#[test]
fn a_message_on_a_slow_link_glides_more_slowly() {
    let position = |line: &str| {
        pipelined_after(2, &format!("set election off; {line}")).sized(120, 30).position_of("?")
    };
    let slow = ["", "; tick 4"].map(|time| position(&format!("latency s2 8; elect s1{time}")));
    assert_ne!(slow[0], slow[1]);
    assert_eq!(slow[1], position("elect s1"));
}

#[test]
fn the_presenter_view_says_what_delays_lead_to() {
    for (line, words) in [
        ("elect s1; settle; latency s1 s2 | s3 s4 s5 2; tick 20", "A write takes 6 ticks"),
        ("set election 4..5; set delay 4; tick 60", "can take longer than the election timeout"),
    ] {
        after(5, line).sized(250, 40).keys("V").sees(words);
    }
}
