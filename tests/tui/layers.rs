//! Who gets an input while several things are open at once.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{TWO_LEADERS, after};
use granary::tui::screen::screen_reader::screen_reader_text;
use granary::tui::state::{Pane, PromptKind};
use granary::tui::toolkit::input::Input;

fn paste(window: &mut TestWindow, text: &str) {
    window.send(&Input::Paste(text.to_owned()));
}

fn spoken(window: &TestWindow) -> String {
    screen_reader_text(&window.app.view())
}

#[test]
fn escape_and_pastes_go_to_the_topmost_layer() {
    let mut window = TestWindow::shipped("figure-8");
    window.keys("n ? * :");
    paste(&mut window, "crash s3");
    assert_eq!(spoken(&window).trim(), ":crash s3");
    assert_eq!(window.help_search(), "");

    window.keys("Esc");
    assert!(!window.app.ui.prompt.is_open());
    // The list of all keys returns to the help's main page before the help closes.
    assert_eq!(window.keys("Esc").app.ui.top_pane(), Some(Pane::Help));
    paste(&mut window, "Log Matching");
    assert_eq!(window.help_search(), "Log Matching");

    assert_eq!(window.keys("Esc").app.ui.top_pane(), Some(Pane::Text));
    assert_eq!(window.keys("Esc").app.ui.top_pane(), None);
    paste(&mut window, "crash s3");
    assert!(window.status_line().starts_with("to paste, first press"));
}

#[test]
fn over_a_prompt_the_editor_gets_keys_but_not_pastes() {
    let mut window = after(5, TWO_LEADERS);
    window.keys("I");
    let editor_text = spoken(&window);
    window.app.ui.prompt.open(PromptKind::Command, "open ");
    paste(&mut window, "My Plays");
    window.keys("Ctrl-U");
    assert_eq!(spoken(&window).lines().last().map(str::trim), Some(":open My Plays"));

    window.app.ui.prompt.close();
    assert_ne!(spoken(&window), editor_text, "Ctrl-U must have cleared the editor");
}

#[test]
fn a_key_that_names_no_sender_closes_the_question_and_keeps_its_meaning() {
    let mut window = after(7, "elect s4");
    window.keys("6 <").sees("Which server does s6 hear next?");
    window.keys("x").misses("hear next?");
    let crashed: Vec<_> =
        window.view().nodes().filter(|node| !node.is_up()).map(|node| node.id().0).collect();
    assert_eq!(crashed, [6]);
}
