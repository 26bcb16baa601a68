//! What stands around a question or a task must neither answer it nor lead astray.

use crate::tui::window::TestWindow;

fn at_text(play: &str, number: usize) -> TestWindow {
    let mut window = TestWindow::shipped(play);
    window.app.present_lecture();
    window.keys(&"PgDn ".repeat(number));
    window
}

#[test]
fn an_earlier_ok_does_not_stand_above_a_question() {
    at_text("lecture", 19).sees("ok after 3 ticks").keys("PgDn").sees("hear?").misses("x=3 at s3");
}

#[test]
fn the_size_of_a_majority_is_not_shown_just_before_a_question() {
    at_text("lecture", 14).sees("x=3 at s3  waits").misses("needs 3");
    for number in 4..=6 {
        at_text("lessons/first-election", number).sees("▮").misses("▯").misses("needs 3");
    }
    at_text("lessons/first-election", 8).sees("▮▮▯");
}

#[test]
fn the_reply_to_a_skipped_choice_names_that_choice() {
    let play = "ask \"Who?\" | \"The first\" \"It is down.\" | *\"s2\"\nanswer \"s2.\"";
    TestWindow::playing(play).keys("PgDn PgDn").sees("Not A, \"The first\". It is down.");
}

#[test]
fn no_letter_is_right_three_times_in_a_row_in_the_lecture() {
    let simulation = TestWindow::shipped("lecture").app.simulation;
    let length = simulation.play().expect("it is open").0.play.statements.len();
    let questions = (0..length).filter_map(|index| simulation.question(index));
    let right: Vec<_> = questions.map(|question| question.right).collect();
    assert!(right.windows(3).all(|three| three != [three[0]; 3]), "{right:?}");
}

#[test]
fn a_different_split_vote_is_told_from_the_one_that_was_asked_for() {
    let mut window = at_text("challenges/split-vote", 2);
    window.keys("1 t 3 t 5 t 2 < 3 s").sees("split vote in term 1");
    let text = window.column().replace("▌ ", "");
    assert!(text.contains("but the task needs it to vote for itself"), "{text}");
    at_text("challenges/split-vote", 2).keys("1 t 2 t 3 t 5 < 2 s s").sees("✓ Done");
}
