//! Answering a lesson's question with a key.

use crate::support::window::TestWindow;

#[test]
fn an_answer_key_pressed_twice_counts_once() {
    let mut window = TestWindow::shipped("lessons/more-than-half-of-all");
    window.press_until("PgDn", |it| it.is_at_question());
    for letter in ["a", "b", "c"] {
        window.keys(letter);
        let shown = window.app.simulation.page();
        window.keys(letter);
        assert_eq!(window.status_line(), "your answer is noted: n goes on", "{letter}");
        assert!(window.app.simulation.page() == shown && window.app.ui.prompt.is_none());
        window.press_until("PgUp", |it| it.is_at_question());
        // After going back, the first key press answers, however soon it comes.
        window.hold(letter, 1, 50);
        assert!(window.status_line().starts_with("your answer is "), "{}", window.status_line());
        window.press_until("PgUp", |it| it.is_at_question());
    }
}

#[test]
fn an_answer_is_confirmed_once_and_judged_later() {
    let mut window = TestWindow::shipped("lessons/more-than-half-of-all");
    window.press_until("PgDn", |it| it.is_at_question());
    window.keys("b").sees("You chose B.").keys("PgDn").misses("You chose").keys("PgDn");
    window.sees("✗ You guessed").misses("You chose");
}

#[test]
fn the_answer_letters_get_their_usual_meaning_after_a_reply_is_closed() {
    let play = "cluster 3\nask \"Who wins?\" | \"s2\" \"It never asks.\" | *\"s3\"\nelect s3\nsettle\nanswer \"s3 does.\"";
    let mut window = TestWindow::playing(play).sized(200, 50);
    window.press_until("n", |window| window.app.view().open_choices().is_some());
    window.keys("a").sees("It never asks.");
    window.keys("Esc").sees("c set/get/del").misses("A-D");
    window.keys("c").sees("client>");
}
