//! What is left out while the clock runs, in a replay and in an exported picture.

use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::{CONFLICT, after};
use granary::session::At;
use granary::tui::app::recording::picture;

#[test]
fn a_running_clock_hides_pending_checks_and_keeps_the_timers() {
    let details = ["must check", "matchIndex ", "term next"];
    for keys in ["", "V"] {
        let mut window = after(5, CONFLICT).sized(100, 30);
        window.keys(keys).line("heal");
        let mut paused = String::new();
        for _ in 0..15 {
            window.keys("space").pass_ticks(1);
            for words in details {
                window.misses(words).sees("term timer");
            }
            paused += &window.keys("space").shown();
        }
        for words in details {
            assert!(paused.contains(words), "{words}: {paused}");
        }
    }
}

fn replay(statements: &str) -> TestWindow {
    let mut window = TestWindow::playing(statements).sized(80, 24);
    window.app.simulation.open_at(At::StartWithStory);
    window.finish_work();
    window.keys("V");
    window
}

#[test]
fn only_a_live_run_has_a_line_of_keys() {
    let mut live = after(5, CONFLICT).sized(80, 24);
    live.keys("V s").sees("[H]");
    assert!(!text(&picture(&mut live.app, (80, 24)).frame).contains("[H]"));
    live.sees("[H]");
    let mut window = replay(&format!("cluster 5; {CONFLICT}; tick 1"));
    for _ in 0..25 {
        window.keys("n").misses("[H]");
    }
}

#[test]
fn the_page_counter_stands_apart() {
    replay("cluster 5; elect s1; settle").keys("n").sees("3 votes win │ 1 of ");
}
