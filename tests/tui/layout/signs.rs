//! Signs explain themselves, stay where they are, and can be seen on a light background.

use crate::support::colors::XTERM;
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::Term;
use granary::tui::features::saving;
use granary::tui::features::saving::ExportError;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::toolkit::theme::{Palette, Theme};

const REPAIR: &str = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; settle; heal; settle";

/// The part of the legend that is about the signs on the screen.
fn current_legend(window: &mut TestWindow) -> String {
    let shown = window.keys("?").sees("Tab explains the signs").keys("Tab").shown();
    let (current, _) = shown.split_once("Other signs").expect("some signs are not on the screen");
    current.to_owned()
}

#[test]
fn the_legend_begins_with_the_signs_on_the_screen() {
    let (committed, votes) = ("its log is committed up to here", "the votes or copies so far");
    let legend = current_legend(&mut after(3, REPAIR));
    assert!(legend.contains(committed) && !legend.contains(votes), "{legend}");
    let mut window = after(3, "elect s1");
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    let legend = current_legend(&mut window);
    assert!(legend.contains(votes) && !legend.contains(committed), "{legend}");
    window.keys("Tab").sees("run or pause the clock");
}

#[test]
fn outside_the_logs_a_check_mark_is_not_used_for_anything_else() {
    let shown = after(5, "elect s1 s3; tick").shown();
    assert!(!shown.contains(['✓', '✗']), "{shown}");
}

#[test]
fn time_stays_in_its_place_at_the_first_key_and_the_events_begin_below_the_summary() {
    let mut window = TestWindow::of(5).sized(120, 40);
    let place = window.position_of("─ Time ─");
    assert_eq!(window.keys("t").position_of("─ Time ─"), place);
    assert_eq!(
        window.position_of("s1 starts an election").1,
        window.layout().summary().bottom() + 1
    );
}

#[test]
fn the_picture_for_a_slide_has_only_the_logs() {
    let mut window = after(3, REPAIR);
    window.keys("W").sees("only the logs");
    window.keys("Ctrl-U").send(&Input::Paste("a.logs.svg".to_owned()));
    let LoopRequest::Save { name, text, .. } = window.press(Key::plain(KeyCode::Enter)) else {
        panic!("nothing is saved")
    };
    assert_eq!(name, "a.logs.svg");
    assert!(text.contains(">deleted x=") && text.contains("x=5") && text.contains("LEADER"));
    for word in [ClockState::Paused.label(), "Store", "help", "timer", "store", "client"] {
        assert!(!text.contains(word), "{word}");
    }
    assert!(text.contains("never committed"), "{text}");
}

#[test]
fn a_second_slide_is_offered_under_a_name_for_a_slide() {
    let mut window = after(3, REPAIR);
    saving::saved(&mut window.app, "a.logs.svg", Err(ExportError::Exists));
    window.sees("a_2.logs.svg");
}

#[test]
fn labels_and_trails_have_enough_contrast_on_a_light_background() {
    let theme = Theme::new(Palette::Light, false);
    assert!(XTERM.text_contrast(theme.label()) >= 7.0);
    assert!(XTERM.text_contrast(theme.faint()) >= 4.5);
    for term in 0..=8 {
        assert!(XTERM.text_contrast(theme.line(Term(term))) >= 5.5, "term {term}");
    }
}
