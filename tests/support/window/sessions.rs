//! Saves a window's session, and checks that it can be restored.

use crate::support::window::TestWindow;
use granary::explain::explain;
use granary::play::parse_play;
use granary::session::journal::FileChange;
use granary::session::saved::saving::play_text;
use granary::session::saved::saving::whole_text;
use granary::session::{At, OpenPlay, Simulation};

/// Checks that the session and the saved play both lead to the window's moment.
pub fn assert_is_reproduced(window: &TestWindow, file: Option<&str>) {
    let simulation = &window.app.simulation;
    let state = |run: &Simulation| (run.view().now(), run.view().trace_hash());
    for text in [Some(&*whole_text(simulation)), file].into_iter().flatten() {
        let mut restored = Simulation::from_session(text).expect("it is a session");
        assert_eq!(restored.finish_opening(), Ok(()), "{text}");
        assert_eq!(state(&restored), state(simulation), "{text}");
    }
    let text = play_text(simulation, "Saved").expect("the run can be saved");
    // What follows an `until` in there is about the rest of the tick.
    let up_to_now = text.split("until s1 term>=0 max 0\nexpect violation").next().unwrap_or(&text);
    let play = parse_play(up_to_now).expect("it is a play");
    let mut reopened = Simulation::open(OpenPlay::new("saved", play));
    reopened.open_at(At::End);
    assert_eq!(reopened.finish_opening(), Ok(()), "{text}");
    assert_eq!(state(&reopened), state(simulation), "{text}");
}

/// Updates the session's file, as each frame does.
pub fn write_session(window: &mut TestWindow, file: &mut String) {
    match window.app.simulation.take_file_change() {
        Some(FileChange::Whole(text)) => *file = text,
        Some(FileChange::Tail { from, text }) => file.replace_range(from.., &text),
        None => {}
    }
}

/// The event sentences before and after the session is saved and reopened.
pub fn sentences_before_and_after_restore(window: &TestWindow) -> [Vec<String>; 2] {
    let told = |simulation: &Simulation| {
        let newest_first = simulation.feed().newest_first();
        newest_first.map(|event| explain(event).sentence()).collect()
    };
    let simulation = &window.app.simulation;
    let mut again = Simulation::from_session(&whole_text(simulation)).expect("it can be read");
    again.finish_opening().expect("it comes back");
    [told(simulation), told(&again)]
}
