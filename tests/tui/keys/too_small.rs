//! While the window only says that it is too small, no input works except for the keys that quit or suspend.

use crate::support::window::scenarios::after;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};

#[test]
fn no_key_click_or_paste_changes_what_cannot_be_seen() {
    for open in ["", ": tick", "?", "I"] {
        let mut window = after(5, "elect s1; settle");
        let before = window.keys(open).shown();
        let mut window = window.sized(39, 12);
        window.sees("granary needs 40x12");
        let letters = (' '..='~').filter(|letter| *letter != 'q').map(Key::char);
        let named = [KeyCode::Enter, KeyCode::Esc, KeyCode::Tab, KeyCode::Down].map(Key::plain);
        let others = [
            Input::Paste("crash s1".to_owned()),
            Input::Click { column: 1, row: 0 },
            Input::Wheel { up: true, column: 1, row: 0 },
        ];
        for input in letters.chain(named).map(Input::Key).chain(others) {
            window.size = (39, 12);
            assert_eq!(window.send(&input), LoopRequest::Nothing);
            window.size = (80, 24);
            assert_eq!(window.shown(), before, "{input:?} after `{open}`");
        }
    }
}

#[test]
fn the_keys_that_quit_or_suspend_still_work() {
    for (open, q) in
        [("", LoopRequest::Quit), ("?", LoopRequest::Quit), (":", LoopRequest::Nothing)]
    {
        let mut window = after(5, "tick");
        window.keys(open).size = (20, 5);
        assert_eq!(window.press(Key::char('q')), q, "after `{open}`");
        assert_eq!(window.press(Key::ctrl('c')), LoopRequest::Quit);
        assert_eq!(window.press(Key::ctrl('z')), LoopRequest::Suspend);
    }
}
