//! A student's results in practice problems: the score, the totals, and continuing a problem.

use crate::support::practice::questions;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, reading_text};
use crate::support::window::sessions::write_session;
use granary::play::statement::ANSWER_LETTERS;
use granary::session::saved::saving::whole_text;
use granary::session::{CourseProgress, Page, Simulation};

/// It was left at the second of its five questions.
const OLD_SESSION: &str = include_str!("practice-session-0.1.13.play");
const RIGHT: usize = 0;
const WRONG: usize = 1;

fn at_problem() -> TestWindow {
    let mut window = TestWindow::of(3);
    window.line("practice 41");
    window
}

fn question_count(window: &TestWindow) -> usize {
    questions(&window.app.simulation.play().expect("a problem is open").0.play).len()
}

/// Answers the next questions, each with the choice that is this far after the right one.
fn answer(window: &mut TestWindow, offsets: &[usize]) {
    for offset in offsets {
        window.press_until("PgDn", |it| it.is_at_question());
        let Some(Page::Question(index)) = window.app.simulation.page() else { unreachable!() };
        let question = window.app.simulation.quiz().question(index).expect("it is a question");
        let choice = (question.right + offset) % question.choices.len();
        window.keys(&ANSWER_LETTERS[choice].to_lowercase().to_string());
    }
}

fn finish(window: &mut TestWindow) -> &mut TestWindow {
    window.press_until("PgDn", |it| it.is_at_end_of_play())
}

fn select_row(window: &mut TestWindow) -> &mut TestWindow {
    window.keys("L Home Down Down")
}

fn course_text(window: &mut TestWindow) -> String {
    window.layout();
    window.app.preferences.course.progress.text()
}

fn with_course(text: &str) -> TestWindow {
    let mut window = TestWindow::of(3);
    window.app.preferences.course.progress = CourseProgress::read(text);
    window
}

fn resumed(session: &str) -> TestWindow {
    let mut simulation = Simulation::from_session(session).expect("it is a session");
    simulation.finish_opening().expect("it opens");
    TestWindow::at(simulation)
}

#[test]
fn a_skipped_question_counts_as_not_answered_even_if_it_is_answered_afterwards() {
    let mut window = at_problem();
    let count = question_count(&window);
    window.press_until("PgDn", |it| it.is_at_question()).keys("PgDn");
    window.press_until("PgDn", |it| it.is_at_question()).keys("PgUp");
    window.press_until("PgUp", |it| it.is_at_question());
    answer(&mut window, &vec![RIGHT; count]);
    assert_reads(finish(&mut window), &format!("Your score is {} of {count}.", count - 1));
    assert_reads(&mut window, "Question 1 counts as not answered.");
    select_row(&mut window).sees(&format!("{0} of {0} right", count - 1)).misses("Revise");
}

#[test]
fn only_the_first_answer_counts_after_going_back() {
    let mut window = at_problem();
    let count = question_count(&window);
    answer(&mut window, &[WRONG]);
    window.press_until("PgUp", |it| it.is_at_question());
    answer(&mut window, &vec![RIGHT; count]);
    finish(&mut window);
    for mut window in [resumed(&whole_text(&window.app.simulation)), window] {
        assert_reads(
            &mut window,
            "You got question 1 wrong. Only your first try at a question counts.",
        );
        select_row(&mut window).sees(&format!("{} of {count} right", count - 1));
    }
}

#[test]
fn a_repeated_problem_has_its_own_score_but_does_not_change_the_totals() {
    let mut window = at_problem();
    let count = question_count(&window);
    answer(&mut window, &vec![WRONG; count]);
    finish(&mut window).misses("totals").line("practice 42");
    answer(&mut window, &[RIGHT]);
    let mut window = with_course(&course_text(&mut window));
    answer(window.line("practice 41"), &vec![RIGHT; count]);
    assert_reads(finish(&mut window), &format!("You answered {count} of the {count} "));
    assert_reads(
        &mut window,
        "Your totals keep the first try at each question from earlier attempts.",
    );
    select_row(&mut window).sees(&format!(" 1 of {} right", count + 1));
    assert_reads(&mut window, "Enter continues practice 42");
}

#[test]
fn a_session_restores_every_page_with_its_guess_and_the_score() {
    let mut window = at_problem();
    let mut session = String::new();
    let mut offsets = [WRONG, RIGHT].into_iter().cycle();
    window.press_until("", |window| {
        write_session(window, &mut session);
        let mut again = resumed(&session);
        assert_eq!(reading_text(&mut again), reading_text(window));
        assert_eq!(course_text(&mut again), course_text(window));
        let is_at_end = window.is_at_end_of_play();
        if window.is_at_question() {
            answer(window, offsets.next().as_slice());
        } else {
            window.keys("PgDn");
        }
        is_at_end
    });
}

#[test]
fn the_list_continues_a_problem_after_a_lesson_until_its_score_has_been_shown() {
    let mut window = at_problem();
    let count = question_count(&window);
    for _ in 0..count {
        answer(&mut window, &[WRONG]);
        let page = reading_text(&mut window);
        window.keys("L 9 Enter PgDn");
        window = with_course(&course_text(&mut window));
        assert_reads(select_row(&mut window), "Enter continues practice 41");
        assert_eq!(reading_text(window.keys("Enter")), page);
    }
    assert_reads(finish(&mut window), &format!("You answered 0 of the {count} "));
    assert_reads(select_row(&mut window), "Enter opens a new problem");
}

#[test]
fn the_list_names_the_kind_of_question_that_was_missed_most_and_its_lesson() {
    let advice = [
        ("lesson 9", "votes"),
        ("lesson 8", "one AppendEntries"),
        ("lesson 10", "log repair"),
        ("lessons 5 and 11", "commitIndex"),
        ("lesson 11", "whether an entry is safe"),
        ("lesson 8", "which logs can occur"),
    ];
    let mut window = at_problem();
    let unfinished = course_text(window.keys("PgDn"));
    for (index, (lesson, topic)) in advice.into_iter().enumerate() {
        let line = |number, answers: [&str; 6]| {
            format!("practice {number} 0000abcd 9/9 {}\n", answers.join(" "))
        };
        let mut answers = ["right=1"; 6];
        answers[index] = "wrong=2";
        let text =
            line(1, ["wrong=1"; 6]) + &line(2, answers) + &line(3, ["right=3"; 6]) + &unfinished;
        for (width, height) in [(80, 24), (120, 30), (200, 50)] {
            let mut window = with_course(&text).sized(width, height);
            select_row(&mut window).sees("11 of 18 right");
            assert_reads(
                &mut window,
                &format!("Revise {lesson}: you missed 2 of 3 questions about {topic}."),
            );
            assert_reads(&mut window, "type :practice for a new problem.");
        }
    }
}

#[test]
fn of_two_kinds_that_were_missed_equally_often_the_list_names_the_more_recent() {
    let first = "practice 1 0000abcd 9/9 wrong=1 right=1 right=1\n";
    let second = "practice 2 0000abcd 9/9 right=1 right=1 wrong=1\n";
    for (text, lesson) in [([first, second], 10), ([second, first], 9)] {
        let mut window = with_course(&text.concat());
        assert_reads(select_row(&mut window), &format!("Revise lesson {lesson}:"));
    }
}

#[test]
fn a_problem_whose_number_now_gives_another_text_counts_but_is_not_continued() {
    let mut window = with_course("practice 41 0000abcd 2/15 wrong=2 - - - -\n");
    assert_reads(select_row(&mut window).sees("0 of 1 right"), "Enter opens a new problem");
    answer(window.keys("Esc").line("practice 41"), &[RIGHT]);
    select_row(&mut window).sees("1 of 2 right");
}

#[test]
fn a_session_without_saved_guesses_counts_the_remaining_answers() {
    let mut window = resumed(OLD_SESSION);
    answer(&mut window, &[RIGHT, WRONG, RIGHT, RIGHT]);
    assert_reads(
        finish(&mut window),
        "Your score is 3 of 5. You got question 3 wrong. Question 1 counts as not answered.",
    );
    assert_reads(select_row(&mut window).sees("3 of 4 right"), "Revise lesson 10");
}

#[test]
fn damaged_lines_are_kept_and_count_for_nothing() {
    for rest in ["", " abcd 2/9 right=1", " 0000abcd 2/9 right=0", " 0000abcd 2/9 right=1 new=1"] {
        let text = format!("practice 41{rest}\n");
        let mut window = with_course(&text);
        select_row(&mut window).sees("Practice problems for an exam");
        assert_eq!(course_text(&mut window), text);
    }
}

#[test]
fn a_line_that_is_cut_short_still_takes_later_answers() {
    let mut window = at_problem();
    let count = question_count(&window);
    answer(&mut window, &[RIGHT]);
    let line = course_text(&mut window);
    let after_first_try = line.find(" -").expect("the other questions are pending");
    let within_text_count = line.find('/').expect("it counts the texts") + 2;
    for end in [after_first_try, within_text_count] {
        let mut window = with_course(&line[..end]);
        answer(window.line("practice 41"), &vec![RIGHT; count]);
        select_row(&mut window).sees(&format!("{count} of {count} right"));
    }
}

#[test]
fn a_saved_choice_that_does_not_exist_is_ignored() {
    let mut window = at_problem();
    answer(&mut window, &[WRONG]);
    let mut edited = with_course(&course_text(&mut window).replace("wrong=", "wrong=9"));
    select_row(&mut edited).keys("Enter").sees("Practice 41 ").misses("You guessed");
    let guesses: Vec<_> = (0..99).map(|index| format!("#: guess {index} 9 9\n")).collect();
    let mut edited = resumed(&(OLD_SESSION.to_owned() + &guesses.concat()));
    finish(&mut edited).sees("Your score is 0 of 5.").misses("You got");
}
