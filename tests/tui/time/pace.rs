//! What matters is slow: under the running clock, after a step by hand, and on the way to a play's next text.

use super::motion::{column_on_wire_of_s5, running, slow_ticks};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use crate::support::window::scenarios::{CONFLICT, after, pipelined_after};
use granary::session::LESSONS;

const PGDN: &str = "\x1b[6~";

/// The tenths of a second until these words are on the screen.
fn tenths_until(window: &mut LiveWindow, words: &str) -> u64 {
    let shows_them = |_: &u64| window.run_for(SECOND / 10).shown().contains(words);
    (1..200).find(shows_them).unwrap_or_else(|| panic!("no `{words}`"))
}

/// The columns at which the frames have a label on the wire of s5, without repeats.
fn columns_beside_s5(window: &LiveWindow, label: &str) -> Vec<usize> {
    let frames = window.0.device.frames.iter();
    let mut columns: Vec<_> =
        frames.filter_map(|(_, frame)| column_on_wire_of_s5(frame, label)).collect();
    columns.dedup();
    columns
}

#[test]
fn a_pipelined_repair_takes_four_to_twelve_seconds() {
    for ticks in 1..=3 {
        let line = format!("{CONFLICT}; tick {ticks}");
        let mut window = LiveWindow::of(pipelined_after(5, &line).app);
        window.press("H").press(" ");
        let tenths = tenths_until(&mut window, "delete x=5");
        assert!((40..=120).contains(&tenths), "{tenths}");
    }
}

#[test]
fn the_one_append_of_an_unpipelined_repair_takes_at_least_a_second() {
    for ticks in 1..=3 {
        let mut window = running(&format!("{CONFLICT}; tick {ticks}"), "H");
        let tenths = tenths_until(&mut window, "deleted x=5");
        assert!((10..=40).contains(&tenths), "{tenths}");
    }
}

#[test]
fn each_write_takes_two_seconds_however_late_in_a_tick_it_comes() {
    let mut window = running("tick 20", "");
    for value in 5..12 {
        window.run_for(SECOND / 5).press("c\r");
        let tenths = tenths_until(&mut window, &format!("x={value} with ok"));
        assert!((20..=21).contains(&tenths), "{tenths}");
    }
}

#[test]
fn routine_and_what_leads_nowhere_are_not_slowed() {
    let lines = [
        "tick 14",
        "tick 20; load 2",
        "tick 20; crash s3; crash s4; crash s5; submit set x 1",
        "tick 20; split s1 s2 s3 | s4 s5; tick 8",
        "crash s1; tick 20; cut s1->s2; restart s1",
    ];
    for line in lines {
        let mut window = running(line, "Z");
        let start = window.tick();
        assert_eq!(window.run_for(5 * SECOND + SECOND / 10).tick() - start, 20, "{line}");
    }
}

#[test]
fn a_repair_that_never_ends_is_slowed_for_ten_ticks_and_a_write_after_it_still_is() {
    let mut window = running("crash s1; tick 20; lose s2->s1 append; restart s1", "Z");
    assert_eq!(window.run_for(20 * SECOND + SECOND / 10).tick(), 20 + 10 + 40);
    assert_eq!(slow_ticks(window.press("c\r")), 2);
}

#[test]
fn after_a_step_by_hand_new_messages_glide_to_the_still_frame_and_the_window_sleeps() {
    let mut window = LiveWindow::of(after(5, "").app);
    assert!(window.press("2t").shown().contains("CANDIDATE"));
    window.run_for(SECOND * 4 / 10);
    let columns = columns_beside_s5(&window, "vote?");
    assert!(columns.len() >= 2 && columns.is_sorted(), "{columns:?}");
    assert_eq!(window.0.wait(), None);
    assert_eq!(window.shown(), after(5, "").keys("2 t").shown());
}

#[test]
fn nothing_glides_after_the_next_key_a_held_key_a_step_back_or_with_motion_off() {
    for keys in ["t3", "tss", "tsb", "Zt"] {
        let mut window = LiveWindow::of(after(5, "").app);
        for key in keys.chars() {
            window.run_for(SECOND / 20).press(&key.to_string());
        }
        assert_eq!(window.0.wait(), None, "{keys}");
        assert_eq!(window.shown(), after(5, "").keys(keys).shown(), "{keys}");
    }
}

#[test]
fn on_the_way_to_a_text_messages_travel_in_waves() {
    for way in ["elect s2; flush", "tick 15", "crash s1; back here; elect s2; settle"] {
        let play = format!("tick; mark here; note \"Before.\"; {way}; note \"After.\"");
        let mut window = LiveWindow::of(TestWindow::playing(&play).app);
        let tenths = tenths_until(window.press(PGDN).run_for(SECOND).press(PGDN), "After.");
        assert!((12..=22).contains(&tenths), "{way}: {tenths}");
        let requests = columns_beside_s5(&window, "vote?");
        assert!(requests.len() >= 3 && requests.is_sorted(), "{way}: {requests:?}");
        let votes = columns_beside_s5(&window, "yes");
        assert!(votes.len() >= 3 && votes[..3].is_sorted_by(|a, b| a > b), "{way}: {votes:?}");
    }
}

#[test]
fn the_way_to_a_text_takes_at_most_four_seconds_and_ends_at_the_same_moment() {
    let lessons = LESSONS.iter().map(|lesson| lesson.name).step_by(short_or_long(9, 1));
    for name in lessons.chain(["figure-7", "figure-8"]) {
        let mut window = LiveWindow::of(TestWindow::shipped(name).app);
        let mut at_once = TestWindow::shipped(name);
        let mut guard = LoopGuard::new("the end of the play");
        while at_once.app.simulation.narrator().next_statement().is_some()
            && at_once.app.ui.role_play.played().is_none()
        {
            guard.count();
            at_once.keys("PgDn");
            window.run_for(SECOND).press(PGDN).run_for(4 * SECOND).0.device.frames.clear();
            let simulation = &window.0.app.simulation;
            assert_eq!(simulation.page(), at_once.app.simulation.page(), "{name}");
            assert_eq!(simulation.view().trace_hash(), at_once.view().trace_hash(), "{name}");
        }
    }
}
