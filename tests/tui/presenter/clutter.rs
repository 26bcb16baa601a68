//! What is left out while the clock runs, in a replay and in an exported picture.

use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::{CONFLICT, after};
use granary::ids::NodeId;
use granary::session::At;
use granary::tui::app::recording::picture;
use granary::tui::toolkit::picture::Compared;
use granary::tui::toolkit::picture::placed::Part;

fn has_pending_check(window: &mut TestWindow) -> bool {
    match window.picture().comparison.map(|comparison| comparison.compared) {
        Some(Compared::Append { checks, .. }) => checks.iter().any(|it| it.result.is_none()),
        _ => false,
    }
}

#[test]
fn a_running_clock_hides_pending_checks_and_keeps_the_timers() {
    for keys in ["", "V"] {
        let mut window = after(5, CONFLICT).sized(100, 30);
        window.keys(keys).line("heal");
        let mut is_shown_in_a_pause = false;
        for _ in 0..15 {
            window.keys("space").pass_ticks(1);
            assert!(!has_pending_check(&mut window), "{}", window.shown());
            let timer = window.text_of(Part::Timer(NodeId(4)));
            assert!(timer.parse::<u64>().is_ok(), "{}", window.shown());
            is_shown_in_a_pause |= has_pending_check(window.keys("space"));
        }
        assert!(is_shown_in_a_pause, "{keys}");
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
fn a_replay_counts_its_pages() {
    replay("cluster 5; elect s1; settle").keys("n").sees(" 1 of 5 ").keys("n").sees(" 2 of 5 ");
}
