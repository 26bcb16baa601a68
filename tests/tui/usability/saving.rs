//! The save list: choosing a format with the arrows, and names of formats that do not exist.

use crate::support::window::TestWindow;
use granary::tui::input::{Input, Key, KeyCode};
use granary::tui::update::LoopRequest;

/// Presses Enter, and returns the name and the contents of the file that is to be written.
fn saved(window: &mut TestWindow) -> Option<(String, String)> {
    match window.press(Key::plain(KeyCode::Enter)) {
        LoopRequest::Save { name, text, .. } => Some((name, text)),
        _ => None,
    }
}

#[test]
fn up_and_down_move_between_the_formats() {
    let mut window = TestWindow::of(3);
    window.keys("s W").sees("save as: 3-servers-tick-1.play").sees("1 of ");
    window.keys("Down").sees("save as: 3-servers-tick-1.svg").sees("2 of ").misses("newest line");
    window.keys("Up").sees("save as: 3-servers-tick-1.play").sees("1 of ");
    window.keys("Up").sees("save as: 3-servers-tick-1.cast").misses("no earlier line");
    let (name, text) = saved(window.keys("Down Down")).expect("a file is written");
    assert_eq!(name, "3-servers-tick-1.svg");
    assert!(text.starts_with("<svg"), "{text}");
}

#[test]
fn the_list_keeps_a_typed_name_and_follows_its_extension() {
    let mut window = TestWindow::of(3);
    window.keys("W slide").sees("slide.play").sees("slide.cast");
    window.keys("Down").sees("save as: slide.svg").keys("Esc");
    window.keys("W slide.svg").sees("2 of ").keys("Up").sees("save as: slide.play").keys("Esc");
    window.keys("W slide Tab Tab").sees("save as: slide.svg");
}

#[test]
fn a_format_that_does_not_exist_is_refused_and_the_right_one_named() {
    let pictures = ["png", "PNG", "jpg", "jpeg", "pdf", "gif", "webp"].map(|typed| (typed, "svg"));
    for (typed, existing) in pictures.into_iter().chain([("mp4", "cast")]) {
        let mut window = TestWindow::of(3);
        assert_eq!(saved(window.keys(&format!("W slide.{typed}"))), None, "{typed}");
        window.sees(&format!("type slide.{existing}"));
        assert_eq!(saved(window.keys(&format!("Esc : save slide.{typed}"))), None, "{typed}");
        window.sees(&format!("type slide.{existing}"));
    }
}

#[test]
fn an_extension_is_recognised_in_capitals_and_other_dots_belong_to_the_name() {
    for (typed, file, start) in [
        ("slide.SVG", "slide.svg", "<svg"),
        ("run.Play", "run.play", "#"),
        ("week.2", "week.2.play", "#"),
        ("png", "png.play", "#"),
    ] {
        let (name, text) = saved(TestWindow::of(3).keys("W").keys(typed)).expect("it is written");
        assert_eq!(name, file);
        assert!(text.starts_with(start), "{text}");
    }
}

#[test]
fn up_and_down_move_between_the_names_of_moments() {
    let mut window = TestWindow::of(3);
    window.keys("s m one Enter s m two Enter s ' Down").sees("a tick): one");
    window.keys("Down").sees("a tick): two").keys("Up Enter");
    assert_eq!(window.view().now().0, 1);
}

#[test]
fn any_part_of_a_path_may_be_quoted_and_an_apostrophe_is_no_quote() {
    for (typed, file) in [
        ("Labs/\"my run\"", "Labs/my run.play"),
        ("'Week 3'/'my run'.svg", "Week 3/my run.svg"),
        ("Ada's and Bob's", "Ada's and Bob's.play"),
        ("'Ada's run'", "Ada's run.play"),
        ("Labs/'90s", "Labs/'90s.play"),
        #[cfg(unix)]
        (r"Labs/'Ada'\''s run'", "Labs/Ada's run.play"),
    ] {
        let mut window = TestWindow::of(3);
        window.keys("W").send(&Input::Paste(typed.to_owned()));
        assert_eq!(saved(&mut window).expect("it is written").0, file);
    }
}
