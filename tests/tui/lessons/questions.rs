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
