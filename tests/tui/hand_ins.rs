//! A student who strays from the expected keys still hands in what they have solved.

use crate::tui::window::TestWindow;
use granary::play::parse_play;
use granary::session::course::grading::{Exercise, Judgement};
use granary::tui::input::{Key, KeyCode};
use granary::tui::update::LoopRequest;

const HAND_OUT: &str = "cluster 6\nset pipeline off\nelect s2\nsettle\nnote \"s2 leads six.\"\n\
                        goal leader s5 and s5 kv.tea=cold \"Make s5 lead.\"\nallow elect submit settle\n";

fn solve(window: &mut TestWindow) {
    window.keys("5 t s s s s c");
    type_line(window, "tea=cold");
    window.keys("s s s s").sees("Done, in 2 actions.");
}

fn type_line(window: &mut TestWindow, text: &str) -> LoopRequest {
    for letter in text.chars() {
        window.press(Key::char(letter));
    }
    window.press(Key::plain(KeyCode::Enter))
}

fn hand_in(window: &mut TestWindow, student: &str) -> String {
    let request = type_line(window.keys("W"), student);
    let LoopRequest::Save { name, text, .. } = request else { panic!("{request:?}") };
    window.app.saved(&name, Ok(()));
    text
}

fn verdict(hand_in: &str) -> Judgement {
    let exercise = Exercise::of(parse_play(HAND_OUT).expect("it is a play"));
    exercise.expect("it has a goal").grade(&parse_play(hand_in).expect("it is a play")).outcome
}

#[test]
fn typing_replaces_the_last_name_and_enter_keeps_it() {
    let mut window = TestWindow::playing(HAND_OUT);
    hand_in(window.keys("n n"), "Half Way");
    for typed in ["Zoë O'Neil", ""] {
        let text = hand_in(&mut window, typed);
        assert!(text.contains("title \"Zoë O'Neil\""), "{text}");
    }
}

#[test]
fn a_solved_attempt_is_handed_in_rather_than_an_unsolved_one() {
    for keys in ["N n", "R 3 t s"] {
        let mut window = TestWindow::playing(HAND_OUT);
        solve(window.keys("n n"));
        assert_eq!(verdict(&hand_in(window.keys(keys), "Ada")), Judgement::Reached(2));
        window.sees("saved ada.play: your earlier attempt, which reached the goal").sees("Not yet");
    }
}

#[test]
fn acting_at_the_note_before_the_task_starts_it_with_its_limits() {
    for keys in ["n", "n s", "n x", "n n N", "n :tick Enter", "n :chaos Enter Esc"] {
        let mut window = TestWindow::playing(HAND_OUT);
        solve(window.keys(keys));
        assert_eq!(verdict(&hand_in(&mut window, "Ada")), Judgement::Reached(2), "{keys}");
    }
    TestWindow::playing(HAND_OUT).keys("n").line("find leader s5").sees("find the path yourself");
}

#[test]
fn a_reopened_hand_in_says_where_the_task_is() {
    let text = hand_in(TestWindow::playing(HAND_OUT).keys("n n 5 t"), "Ada");
    TestWindow::playing(&text).sees("a hand-in has no task").sees("--last");
}
