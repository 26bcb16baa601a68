//! While the clock runs slowly, messages travel between ticks, and an election is slowed.

use crate::support::look::{ClockState, ShownClock, shows_clock};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::live::{LiveWindow, SECOND};
use crate::support::window::scenarios::{after, chaos};
use granary::tui::toolkit::input::Input;
use granary::tui::toolkit::picture::placed::Part;
use ratatui::buffer::Buffer;
use std::collections::BTreeMap;

pub fn running(line: &str, keys: &str) -> LiveWindow {
    let app = after(5, line).app;
    assert!(!app.ui.prompt.is_open(), "`{line}` cannot be read");
    let mut window = LiveWindow::of(app);
    window.press(keys).press(" ");
    window
}

/// The ticks that have passed by the first frame in which the clock is not slowed.
pub fn slow_ticks(window: &mut LiveWindow) -> u64 {
    let start = window.tick();
    let mut guard = LoopGuard::new("the end of slow motion");
    while shows_clock(&window.shown(), ClockState::Slowed) {
        guard.count();
        window.run_for(SECOND / 10);
    }
    window.tick() - start
}

/// The column of a message's label on the wire of s5.
pub fn column_on_wire_of_s5(frame: &Buffer, label: &str) -> Option<usize> {
    let shown = text(frame);
    let (wire, _) = shown.lines().find_map(|line| line.split_once("s5 follower"))?;
    Some(wire.split_once(label)?.0.chars().count())
}

#[test]
fn a_vote_request_travels_along_its_wire_during_one_tick() {
    let mut window = running("tick 12", "");
    window.run_for(SECOND * 99 / 100);
    assert_eq!(window.tick(), 12);
    // The first frames are those of the paused window.
    let frames = &window.0.device.frames[2..];
    let mut columns: Vec<_> = frames
        .iter()
        .map(|(_, frame)| column_on_wire_of_s5(frame, "vote?").expect("it never vanishes"))
        .collect();
    assert!((28..=32).contains(&columns.len()), "{} frames in a second", columns.len());
    columns.dedup();
    assert!(columns.len() >= 3 && columns.is_sorted(), "{columns:?}");
}

#[test]
fn only_the_ticks_of_an_election_are_slowed_and_the_header_says_so() {
    let mut window = running("", "");
    window.run_for(7 * SECOND);
    let mut first_frames = BTreeMap::new();
    for (time, frame) in &window.0.device.frames {
        let shown = text(frame);
        let clock = ShownClock::of(&shown);
        let tick = clock.tick.expect("the tick is not rounded");
        assert_eq!(clock.state == ClockState::Slowed, matches!(tick, 12 | 13), "{shown}");
        first_frames.entry(tick).or_insert(*time);
    }
    let tenths = |tick| (first_frames[&tick] + SECOND / 20) * 10 / SECOND;
    assert_eq!([12, 13, 14, 18].map(tenths), [30, 40, 50, 60]);
}

#[test]
fn other_speeds_and_held_votes_are_not_slowed() {
    for (line, keys) in [("tick 12", "+"), ("tick 12", "-"), ("hold s2->*; tick 12", "")] {
        let window = running(line, keys);
        assert!(shows_clock(&window.shown(), ClockState::Running), "{}", window.shown());
    }
}

#[test]
fn after_ten_slow_ticks_the_clock_keeps_its_speed_until_there_is_a_leader() {
    let mut window = running("set delay 7; clock all 0.1; elect s1", "");
    assert_eq!(slow_ticks(&mut window), 10);
    window.run_for(2 * SECOND);
    assert!(window.shown().contains("s1 LEADER"), "{}", window.shown());
    window.press("2t").run_for(SECOND / 10);
    assert_eq!(slow_ticks(&mut window), 10);
}

#[test]
fn motion_and_slowing_leave_the_run_as_it_is() {
    for keys in ["", "Z", "++"] {
        let mut window = running("", keys);
        window.run_for(9 * SECOND).press(" ");
        let mut stepped = TestWindow::of(5);
        stepped.line(&format!("tick {}", window.tick()));
        assert_eq!(window.0.app.simulation.view().trace_hash(), stepped.view().trace_hash());
    }
}

#[test]
fn without_motion_or_at_speed_there_is_one_frame_per_tick() {
    for keys in ["Z", "++"] {
        let mut window = running("elect s1; settle", keys);
        window.0.device.frames.clear();
        window.run_for(2 * SECOND);
        assert_eq!(window.0.device.frames.len() as u64, window.tick(), "after {keys}");
    }
}

#[test]
fn a_frame_between_ticks_is_the_same_as_one_that_is_drawn_whole() {
    for keys in ["", "V", "v", "\tz"] {
        let mut window = running("tick 12", keys);
        for _ in 0..20 {
            window.0.device.now.set(window.now() + SECOND / 23);
            let moved = window.press("").shown();
            window.0.turn(&[Input::Resize]);
            assert_eq!(window.press("").shown(), moved, "after {keys:?}");
        }
    }
}

#[test]
fn nothing_is_drawn_between_ticks_unless_a_message_is_in_view() {
    // The help covers the rows, and the second cluster sends nothing.
    for (line, keys) in [("elect s1; settle", "?"), ("", "")] {
        let mut window = running(line, "");
        window.press(keys).0.device.frames.clear();
        window.run_for(2 * SECOND);
        assert_eq!(window.0.device.frames.len() as u64, window.tick(), "after {keys:?}");
    }
}

#[test]
fn a_paused_window_sleeps_and_shows_the_still_frame() {
    let mut window = running("tick 12", "");
    window.run_for(SECOND * 9 / 10).press(" ");
    assert_eq!(window.0.wait(), None);
    assert_eq!(window.shown(), after(5, "tick 12").shown());
}

#[test]
fn a_heartbeat_and_its_acceptance_have_no_label_and_an_acknowledgement_has_one() {
    let labels = |window: &mut TestWindow| -> Vec<String> {
        let numbers: Vec<_> = window.view().messages_in_flight().map(|it| it.number).collect();
        numbers.into_iter().map(|number| window.text_of(Part::Message(number))).collect()
    };
    let is_bare = |label: &String| label.chars().count() == 1;
    let mut window = after(3, "elect s1; settle; heartbeat s1");
    for labels in [labels(&mut window), labels(window.line("deliver s1->* all"))] {
        assert!(labels.len() == 2 && labels.iter().all(is_bare), "{labels:?}");
    }
    window.line("settle; submit set x 1; deliver s1->* all").sees("has #2");
}

/// The event loop groups only the end of a long feed, and a printed frame all of it.
#[test]
fn a_long_run_looks_the_same_in_the_event_loop_and_in_print() {
    for line in ["load 1; tick 300", "load 1; set loss 30; tick 900", "chaos"] {
        let mut start = if line == "chaos" { chaos(5, 3) } else { after(5, line) };
        if start.app.ui.clock.is_running() {
            start.pass_ticks(4000);
            start.keys("space");
        }
        assert!(start.app.simulation.feed().len() > 1200);
        let mut window = LiveWindow::of(start.app);
        window.press("Z");
        for _ in 0..150 {
            let shown = window.press("s").shown();
            let printed = TestWindow { app: window.0.app.clone(), size: start.size }.shown();
            assert!(shown == printed, "{shown}\n{printed}");
        }
    }
}
