//! A notice in the bottom line does not outlive what it says.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::live::SECOND;
use crate::support::window::scenarios::after;
use granary::tui::toolkit::input::Input;

#[test]
fn the_lack_of_a_leader_is_reported_only_until_there_is_one() {
    let mut window = after(5, "tick 30");
    window.keys("space x c Enter");
    let mut guard = LoopGuard::new("a leader");
    while window.view().leader().is_none() {
        guard.count();
        assert_eq!(window.row("refused"), " refused: there is no leader");
        window.pass_ticks(1);
    }
    assert_eq!(window.sees("? help").status_line(), "");
}

#[test]
fn a_notice_gives_way_to_the_keys_only_while_the_clock_runs() {
    let mut window = after(5, "tick 30");
    window.keys("9").app.now += 60 * SECOND;
    window.sees("there is no s9").keys("space 9").pass_ticks(1);
    window.sees("there is no s9").app.now += 10 * SECOND;
    window.misses("there is no s9").sees("? help");
}

#[test]
fn under_a_running_clock_an_expectation_is_reported_with_its_tick() {
    after(5, "tick 30").keys("space").line("expect safe").sees("held at tick 30: expect safe");
}

#[test]
fn work_that_is_done_is_not_still_running() {
    let mut window = TestWindow::of(3);
    window
        .keys(": tick 500")
        .press_and_step("Enter", 1)
        .press_and_step("s", 1)
        .sees("still running")
        .finish_work();
    window.misses("still running");
}

#[test]
fn a_window_that_has_grown_is_no_longer_too_small() {
    let mut window = TestWindow::of(5).sized(50, 14);
    window.keys("V").sees("too small").size = (80, 24);
    window.send(&Input::Resize);
    window.misses("too small");
}

#[test]
fn a_preset_vote_for_a_log_that_is_behind_gets_a_warning() {
    let warning = |third: &str| {
        let votes =
            "cluster 3; preset s1 term=2 vote=s2 log=[1 1]; preset s2 term=2 vote=s2 log=[1]";
        TestWindow::playing(&format!("{votes}; {third}")).status_line()
    };
    assert!(warning("").contains("s2's log was behind s1's"));
    assert!(warning("preset s3 term=3 log=[1 1]").contains("s2's log was behind s1's"));
    // s3 may have won term 2 and sent #2 to s1 after that vote.
    let possible = "cluster 5; preset s1 term=2 vote=s2 log=[1 1]; preset s2 term=2 vote=s2 log=[1]; \
                    preset s3 s4 s5 term=2 vote=s3 log=[1 1]";
    assert_eq!(TestWindow::playing(possible).status_line(), "");
}

#[test]
fn an_action_that_the_task_refuses_is_not_reported_as_done() {
    let task = "cluster 3\nelect s2\ngoal leader s3 \"Make s3 lead.\"\nallow elect settle\n";
    for keys in ["d", "D", ">", "o", "Enter Enter"] {
        let mut window = TestWindow::playing(task);
        // The first `d` only selects a message.
        window.keys("n d").keys(keys);
        assert_eq!(window.status_line(), "only this is allowed here: t elect", "{keys}");
        assert_eq!(window.keys("s").status_line(), "", "{keys}");
    }
}

#[test]
fn an_action_that_is_refused_during_a_long_command_is_not_reported_as_done() {
    for keys in ["d", "o", "3 < 2"] {
        let mut window = after(4, "set election off; hold s2->*; elect s2");
        window.keys("d : tick 500").press_and_step("Enter", 1);
        for key in keys.split(' ') {
            window.press_and_step(key, 1);
        }
        assert_eq!(
            window.status_line(),
            "the last command is still running: Esc stops it",
            "{keys}"
        );
        window.finish_work();
        window.layout();
        assert_eq!(window.status_line(), "", "{keys}");
    }
}

/// Two candidates ask for votes. Delivering either one's request to the other raises an alarm.
fn before_second_vote() -> TestWindow {
    after(4, "break one-vote-per-term; elect s1; elect s2")
}

#[test]
fn an_action_takes_effect_after_an_alarm_from_a_step_or_a_delivery() {
    for keys in ["e", "2 < 1"] {
        let mut window = before_second_vote();
        window.keys(keys).sees("✗ VIOLATED").keys("4 i");
        assert!(window.view().network().has_cuts(), "{keys}");
    }
}

#[test]
fn a_delivery_is_not_reported_after_a_later_command() {
    let mut window = before_second_vote();
    window.keys("2 < 1").sees("✗ VIOLATED").line("crash s3; crash s4");
    assert_eq!(window.status_line(), "");
}

#[test]
fn a_delivery_after_an_alarm_is_reported_with_its_effect() {
    let mut window = before_second_vote();
    window.keys("e").sees("✗ VIOLATED").keys("4 < 2");
    assert_eq!(window.status_line(), "delivered the vote request from s2 to s4");
    let now = window.summary_lines();
    assert!(now.iter().any(|line| line.contains("s4 votes for s2")), "{}", window.shown());
}

#[test]
fn a_message_can_be_dropped_before_the_rest_of_the_tick_delivers_it() {
    let mut window = before_second_vote();
    let in_flight = window.keys("s").sees("✗ VIOLATED").view().flight_count();
    assert!(window.keys("d d").status_line().starts_with("dropped"), "{}", window.status_line());
    assert_eq!(window.view().flight_count(), in_flight - 1);
    assert_eq!(window.line("crash s4").status_line(), "");
}

/// A load retries by itself, and the user has not sent a request.
#[test]
fn a_load_without_a_leader_shows_no_refusal() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; load 1").keys("1 x s s s");
    assert!(!window.status_line().contains("refused"), "{}", window.status_line());
}
