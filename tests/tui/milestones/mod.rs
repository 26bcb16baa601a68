//! `n` and `N` go from milestone to milestone, and a replay stops where they do.

mod keys;
mod projector;
mod random;
mod stories;

use crate::support::window::TestWindow;
use granary::play::parse_play;
use granary::session::saved::saving::saved_text;
use granary::session::simulation::OpenPlay;
use granary::session::{At, Simulation};
use granary::tui::sheets::screen_reader_text;

/// s3 has just won. s1 and s2 have a write that it lacks, and the network is whole again.
const BEFORE_REPAIR: &str = "elect s1; tick 6; split 12|345; submit s1 exam=monday; tick 2; elect s4; tick 4; \
    submit s4 exam=friday; tick 4; elect s3; tick 4; heal";

/// The caption of the current milestone, in one line.
fn caption(window: &mut TestWindow) -> String {
    window.app.ui.status = None;
    window.layout();
    let text = screen_reader_text(&window.app.view());
    let lines =
        text.lines().skip(1).filter(|line| !line.starts_with("This is where the run ended"));
    lines.collect::<Vec<_>>().join(" / ")
}

/// Presses a key until the run no longer moves, or is at its start, and returns the captions on the way.
fn captions(window: &mut TestWindow, key: &str) -> Vec<String> {
    let mut captions = Vec::new();
    for _ in 0..500 {
        let before = window.app.simulation.history().here();
        let history = window.keys(key).app.simulation.history();
        if history.here() == before || history.is_at_start() {
            return captions;
        }
        captions.push(caption(window));
    }
    panic!("the milestones do not end: {captions:#?}");
}

/// Saves the run, and opens it for a replay.
fn replay_of(window: &TestWindow) -> TestWindow {
    let text = saved_text(&window.app.simulation, "run").expect("it can be saved");
    let mut simulation =
        Simulation::open(OpenPlay::named("run.play", parse_play(&text).expect("it is a play")));
    simulation.open_at(At::StartWithStory);
    simulation.finish_opening().expect("it holds");
    TestWindow::at(simulation)
}
