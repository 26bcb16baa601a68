//! Commands that take time: an alarm ends them, and `until` waits for what has not happened yet.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::support::window::sessions::{assert_is_reproduced, write_session};
use granary::cluster::NodeView;
use granary::ids::NodeId;

const ALARM: &str = "✗ VIOLATED";
const ENDED_EARLY: &str = "Your command has ended early.";

/// s3 gets two requests for its vote, and grants both. That happens in the fourth tick.
const SECOND_VOTE: &str = "set delay 4; break one-vote-per-term; elect s1; elect s2; \
                           drop s1->s2; drop s2->s1; drop s2->s4; drop s2->s5";

/// Keys that run into the alarm of [`SECOND_VOTE`].
const WAYS_TO_ALARM: [&str; 9] = [
    ": tick 9 Enter",
    ": flush Enter",
    ": settle Enter",
    ": step 40 Enter",
    ": until leader Enter",
    ": tick 2; tick 7; crash s5 Enter",
    ": repeat 9: tick Enter",
    "s s s s",
    ": tick 3 Enter e s",
];

fn at_alarm(keys: &str) -> TestWindow {
    let mut window = after(5, SECOND_VOTE).sized(120, 30);
    window.keys(keys).sees(ALARM);
    window
}

fn is_up(window: &TestWindow, server: u64) -> bool {
    window.view().node(NodeId(server)).is_some_and(NodeView::is_up)
}

#[test]
fn a_key_after_an_alarm_acts_on_the_moment_of_the_alarm() {
    for keys in WAYS_TO_ALARM {
        let mut window = at_alarm(keys);
        let steps = window.app.simulation.history().here().steps;
        window.keys("4 x").misses(ALARM);
        assert!(!is_up(&window, 4) && is_up(&window, 5), "{keys}");
        assert_eq!(window.app.simulation.history().here().steps, steps + 1, "{keys}");
    }
}

#[test]
fn closing_an_alarm_does_not_resume_the_command() {
    for (keys, close) in WAYS_TO_ALARM.into_iter().zip(["Enter", "Esc", "+"].into_iter().cycle()) {
        let mut window = at_alarm(keys);
        let moment = window.app.simulation.history().here();
        window.keys(close).misses(ALARM);
        assert_eq!(window.app.simulation.history().here(), moment, "{keys}");
    }
}

#[test]
fn the_alarm_says_if_a_part_of_a_typed_command_did_not_run() {
    at_alarm(": tick 9 Enter").sized(80, 24).sees(ENDED_EARLY);
    at_alarm(": deliver *->s3 all; crash s4 Enter").sees(ENDED_EARLY);
    at_alarm(": deliver *->s3 all Enter").misses(ENDED_EARLY);
    at_alarm("s s s s").misses(ENDED_EARLY);
}

#[test]
fn a_rule_can_be_switched_on_during_an_alarm() {
    for keys in WAYS_TO_ALARM {
        let mut window = at_alarm(keys);
        assert_eq!(window.keys("! b").status_line(), "one-vote-per-term is on again", "{keys}");
        assert!(window.view().rules().all_hold(), "{keys}");
    }
}

#[test]
fn a_command_that_an_alarm_ended_is_saved_as_far_as_it_got() {
    for keys in WAYS_TO_ALARM {
        for sequel in ["", "4 x", "s s", "4 x s u u", "e : tick 3 Enter"] {
            let mut window = at_alarm(keys);
            let mut file = String::new();
            write_session(&mut window, &mut file);
            window.keys("Enter").keys(sequel);
            write_session(&mut window, &mut file);
            assert_is_reproduced(&window, Some(&file));
        }
    }
}

#[test]
fn a_command_that_an_alarm_ended_is_undone_and_redone_as_far_as_it_got() {
    for (line, undone) in
        [("tick 9", "Went back from tick 4 to tick 0."), ("flush", "Undid `deliver ")]
    {
        let start = after(5, SECOND_VOTE).view().trace_hash();
        let mut window = at_alarm(&format!(": {line} Enter"));
        let at_alarm = window.view().trace_hash();
        assert!(window.keys("u").status_line().starts_with(undone), "{}", window.status_line());
        assert_eq!(window.view().trace_hash(), start);
        assert_eq!(window.keys("U").view().trace_hash(), at_alarm);
    }
}

#[test]
fn a_delivery_after_an_alarm_within_a_tick_describes_the_message_that_it_delivers() {
    let mut window = after(4, "break one-vote-per-term; elect s1; elect s2; dup s2->s4");
    window.keys("s").sees(ALARM);
    let in_flight = window.view().flight_count();
    window.keys("4 < 2");
    assert_eq!(window.status_line(), "delivered the vote request from s2 to s4");
    let now = window.summary_lines();
    assert!(now.iter().any(|line| line.contains("s4 votes for s2")), "{}", window.shown());
    // The reply has taken the place of the request.
    assert_eq!(window.view().flight_count(), in_flight);
}

#[test]
fn a_release_is_reported_only_once_it_is_done() {
    let mut window = after(3, "hold s2->*; elect s2");
    window.keys("d").press_and_step("o", 0);
    assert!(window.view().messages_in_flight().all(|flight| !flight.held));
    assert_eq!(window.status_line(), "release s2->*: done");
}

#[test]
fn a_play_goes_on_after_an_alarm_unless_the_user_acts() {
    let play = format!("cluster 5; {SECOND_VOTE}; tick 4; crash s5; note \"The end.\"");
    let mut window = TestWindow::playing(&play);
    window.keys("n").sees(ALARM).keys("Enter");
    for _ in 0..3 {
        if window.app.ui.alarm.is_open() {
            window.keys("Enter");
        }
    }
    assert!(!is_up(window.sees("The end."), 5));

    for (keys, server_is_up) in [("4 x", false), (": crash s4 Enter", false), ("u", true)] {
        let mut window = TestWindow::playing(&play);
        window.keys("n").sees(ALARM).keys(keys).misses(ALARM);
        assert_eq!((is_up(&window, 4), is_up(&window, 5)), (server_is_up, true), "{keys}");
        assert_is_reproduced(&window, None);
    }
}

#[test]
fn a_flush_in_a_task_can_go_on_after_an_alarm_and_stays_one_action() {
    let task = format!("cluster 5; {SECOND_VOTE}\ngoal leader \"Elect one.\"\nallow flush\n");
    let mut window = TestWindow::playing(&task);
    window.keys("n").line("flush").sees(ALARM).keys("Enter").sees("Done, in 1 action.");
}

#[test]
fn a_key_that_the_task_refuses_leaves_the_alarm_and_the_flush_behind_it() {
    let task = format!("cluster 5; {SECOND_VOTE}\ngoal leader \"Elect one.\"\nallow flush\n");
    let mut window = TestWindow::playing(&task);
    window.keys("n").line("flush").keys("x").sees(ALARM).keys("Enter").sees("Done, in 1 action.");
}

#[test]
fn a_refusal_because_of_a_running_command_ends_with_that_command() {
    for keys in ["A", ":"] {
        let mut window = after(3, "tick 30").sized(120, 40);
        window.keys(": tick 90000").press_and_step("Enter", 1).press_and_step(keys, 1);
        let typed = if keys == "A" { "Down Down Down Down Down Enter" } else { "h e a l Enter" };
        for key in typed.split(' ') {
            window.press_and_step(key, 1);
        }
        window.sees("still running").finish_work();
        window.misses("still running");
    }
}

#[test]
fn a_typed_until_waits_for_the_next_event() {
    for line in [
        "until event campaign",
        "until event campaign and s1 role=down",
        "until no leader and event campaign",
        "tick 2; until event campaign",
    ] {
        let mut window = after(7, "elect s1; settle; crash s1");
        window.line(line);
        assert!(window.view().nodes().any(|node| node.hard_state().term.0 == 2), "{line}");
        assert_is_reproduced(&window, None);
    }
    let mut window = after(3, "elect s1; settle; crash s1 s2");
    window.line("repeat 3: until event campaign s3");
    assert_eq!(window.view().node(NodeId(3)).map(|node| node.hard_state().term.0), Some(4));
}

#[test]
fn a_typed_until_leaves_earlier_events_to_expect_and_to_plays() {
    let mut window = after(3, "elect s1; settle");
    window.line("until event campaign max 20");
    assert!(window.status_line().contains("gave up after 20 ticks"), "{}", window.status_line());
    assert_eq!(window.line("expect event campaign").status_line(), "holds: expect event campaign");

    let mut window = TestWindow::playing("elect s1; settle; until event campaign; note \"Done.\"");
    assert_eq!(window.keys("n").sees("Done.").view().now().0, 0);
}

#[test]
fn the_preview_of_until_says_whether_it_will_wait() {
    for (condition, preview) in [
        ("event campaign", "Only new events count"),
        ("leader and event campaign s1", "Only new events count"),
        ("leader", "It already holds, so it does not wait."),
        ("sent > 2 and safe", "`reset counters` counts from now"),
        ("rejected > 0", "Ticks until the condition holds"),
    ] {
        let mut window = after(3, "elect s1; settle").sized(200, 30);
        window.keys(&format!(": until {condition} max 50")).sees(preview);
    }
}
