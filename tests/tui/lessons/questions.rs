//! Answering a lesson's question with a key.

use crate::support::window::TestWindow;
use crate::support::window::lessons::assert_reads;
use granary::session::StatementOutcome;

#[test]
fn an_answer_key_pressed_twice_counts_once() {
    let mut window = TestWindow::shipped("lessons/more-than-half-of-all");
    window.press_until("PgDn", |it| it.is_at_question());
    for letter in ["a", "b", "c"] {
        window.keys(letter);
        let shown = window.app.simulation.page();
        window.keys(letter);
        assert_eq!(window.status_line(), "your answer is noted: n goes on", "{letter}");
        assert!(window.app.simulation.page() == shown && !window.app.ui.prompt.is_open());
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
    window.keys("Esc").sees("c write").misses("A-D");
    window.keys("c").sees("client>");
}

#[test]
fn the_page_before_the_first_answer_of_lesson_5_says_that_three_disks_were_enough() {
    let mut window = TestWindow::shipped("lessons/when-is-a-write-done");
    window.press_until("n", |window| window.view().nodes().all(|it| it.durable_index().0 == 1));
    assert_reads(&mut window, "Three were enough");
    assert_reads(&mut window, "s1 has no reply, so it does not know that yet");
}

#[test]
fn figure_8_says_what_its_own_run_does_without_the_rule() {
    let lesson = include_str!("../../../assets/lessons/11-figure-8.play");
    assert!(lesson.contains("s1 would have committed the #2 that (d) lost"));
    let (up_to_d, _) = lesson.split_once("note \"(d)").expect("it has that page");
    let is_action = |line: &&str| {
        !["expect", "note", "ask", "answer", "title", "about", " "]
            .iter()
            .any(|it| line.starts_with(it))
    };
    let actions = up_to_d.lines().filter(is_action).collect::<Vec<_>>().join("\n");
    assert!(actions.contains("set noop off") && actions.contains("mark c"), "{actions}");
    let rule_off = actions
        .replace("set noop off", "break commit-own-term-only; set noop off")
        .replace("mark c", "expect s1 commit=2");
    // s1 has crashed since the write, so its client hears nothing either way.
    let text = format!("{rule_off}\nexpect live log=[1 3] and two = unknown");
    let mut simulation = TestWindow::playing(&text).app.simulation;
    // Bounded: each turn runs one statement of the play.
    while simulation.queue_next_statement() {
        let outcome = simulation.run_until_idle();
        assert!(!matches!(outcome, Some(StatementOutcome::Failed { .. })), "{outcome:?}");
    }
}
