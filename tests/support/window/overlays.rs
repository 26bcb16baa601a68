//! Operates the action menu, and reads the answers to `w`.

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
    let is_chosen = |line: &str| line.split('▌').skip(1).any(|rest| rest.contains(words));
    for _ in 0..20 {
        if window.shown().lines().any(is_chosen) {
            return window.keys("Enter");
        }
        window.keys("Down");
    }
    panic!("no action `{words}` on:\n{}", window.shown());
}
