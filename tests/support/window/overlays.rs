//! Operates the action menu, and reads the answers to `w`.

use crate::support::look::is_in_marked_row;
use crate::support::window::TestWindow;
use granary::explain::why::Answer;

/// The open answers, as one line.
pub fn open_answers(window: &TestWindow) -> String {
    let answers = window.answers();
    answers.iter().flat_map(Answer::lines).collect::<Vec<_>>().join(" ")
}

/// Opens the action menu, moves down to the line with `words`, and presses Enter.
#[track_caller]
pub fn choose_from_menu<'w>(window: &'w mut TestWindow, words: &str) -> &'w mut TestWindow {
    window.keys("A");
    for _ in 0..20 {
        if is_in_marked_row(&window.shown(), words) {
            return window.keys("Enter");
        }
        window.keys("Down");
    }
    panic!("no action `{words}` on:\n{}", window.shown());
}
