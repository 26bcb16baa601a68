//! Practice problems in the window: finding one, and reading every page of it at 80x24.

use crate::support::effort::short_or_long;
use crate::support::look::{ClockState, focused_heading};
use crate::support::practice::{problems, questions};
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, reading_text};
use granary::play::pointing::without_pointing;
use granary::play::statement::ANSWER_LETTERS;
use granary::play::{Instruction, Play, Question};
use granary::session::{OpenPlay, Page};
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};

fn title(window: &TestWindow) -> String {
    window.app.simulation.play().map(|(open, _)| open.name.clone()).unwrap_or_default()
}

/// Turns every page, and checks that each is shown in full. `guess` picks a choice, or `None` to skip the question.
fn read_through(play: &Play, guess: impl Fn(&Question) -> Option<usize>) {
    let mut window = TestWindow::at_play(OpenPlay::named("", play.clone())).sized(80, 24);
    assert_reads(&mut window, play.about.as_deref().expect("it states its assumptions"));
    window.keys("PgDn");
    let mut replies: Vec<String> = Vec::new();
    for statement in &play.statements {
        let Some(text) = statement.what.words() else { continue };
        if matches!(window.app.simulation.page(), Some(Page::Reply(_))) {
            assert_reads(&mut window, &replies.pop().expect("the guess was wrong"));
            window.keys("PgDn");
        }
        assert_reads(&mut window, &without_pointing(text));
        replies.drain(..).for_each(|reply| assert_reads(&mut window, &reply));
        let Instruction::Ask(question) = &statement.what else {
            window.keys("PgDn");
            continue;
        };
        let guess = guess(question);
        for (index, choice) in question.choices.iter().enumerate() {
            assert_reads(&mut window, &choice.text);
            let reply = choice.reply.as_ref().filter(|_| guess.is_none_or(|it| it == index));
            // Of three replies, a page shows the first sentences, which name the mistakes and their lessons.
            let end = if guess.is_none() && question.choices.len() == 4 { ")." } else { "\n" };
            replies.extend(reply.and_then(|it| it.split_inclusive(end).next()).map(str::to_owned));
        }
        window.keys(
            &guess.map_or("PgDn".to_owned(), |it| ANSWER_LETTERS[it].to_lowercase().to_string()),
        );
    }
}

/// A skipped question has the longest answer page, with the replies to all wrong choices.
#[test]
fn every_page_fits_80x24_if_the_questions_are_skipped() {
    for (_, play) in problems().iter().step_by(short_or_long(10, 1)) {
        read_through(play, |_| None);
    }
}

#[test]
fn every_page_fits_80x24_after_a_right_or_a_wrong_answer() {
    for (number, play) in problems().iter().step_by(short_or_long(19, 5)) {
        let offset = usize::try_from(number % 3).expect("it is small");
        read_through(play, |question| Some((question.right + offset) % question.choices.len()));
    }
}

#[test]
fn the_lesson_list_offers_a_random_problem_on_its_first_screen() {
    let open_at = |microseconds| {
        let mut window = TestWindow::of(3);
        window.app.now += microseconds;
        window.keys("L").sees("Practice problems for an exam").keys("Up");
        assert_reads(&mut window, "type :practice 41 for problem 41");
        window.keys("Enter");
        title(&window)
    };
    assert!(open_at(1).starts_with("Practice "), "{}", open_at(1));
    assert_ne!(open_at(1), open_at(2));
}

#[test]
fn the_prompt_opens_a_problem_by_its_number() {
    let mut window = TestWindow::of(3);
    window.line("practice 207").sees("Practice 207 (Granary ");
    window.line("Practise #8").sees("Practice 8 (Granary ");
    window.line("practice Lisbon").sees("there is no practice problem `Lisbon`").keys("Esc Esc");
    window.line("practice");
    assert!(title(&window).starts_with("Practice ") && !title(&window).starts_with("Practice 8 "));

    window.keys(":").send(&Input::Paste("open practice-12".to_owned()));
    let request = window.press(Key::plain(KeyCode::Enter));
    assert_eq!(request, LoopRequest::MentionFile("practice-12".to_owned()));
    assert!(title(&window).starts_with("Practice 12 "));
}

#[test]
fn a_key_named_practice_can_still_be_written() {
    let mut window = TestWindow::of(3);
    window.line("elect s2; settle").line("practice = daily").line("settle").sees("practice=daily");
}

#[test]
fn the_last_page_leads_to_the_next_problem() {
    let mut window = TestWindow::of(3);
    window.line("practice 99").press_until("PgDn", |it| it.is_at_end_of_play());
    assert_reads(&mut window, "The next problem is practice 100.");
    window
        .press_until("PgDn", |it| it.status_line().contains("n opens the next one, practice 100"));
    window.keys("PgDn").sees("Practice 100 (Granary ");
}

#[test]
fn the_last_page_has_the_score() {
    let (_, play) = &problems()[6];
    let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
    for (index, question) in questions(play).into_iter().enumerate() {
        let guess = (question.right + usize::from(index == 3)) % question.choices.len();
        window.press_until("PgDn", |it| it.is_at_question());
        window.keys(&ANSWER_LETTERS[guess].to_lowercase().to_string());
    }
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    let count = questions(play).len();
    assert_reads(
        &mut window,
        &format!("You answered {} of the {count} questions correctly.", count - 1),
    );
    assert_reads(&mut window, "You got question 4 wrong.");
}

#[test]
fn a_question_shows_neither_an_earlier_reply_nor_a_past_moment() {
    for (_, play) in &problems()[..30] {
        let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
        for _ in questions(play) {
            window.press_until("PgDn", |it| it.is_at_question());
            window.misses("append: reply").assert_clock_is_not(ClockState::InPast).keys("PgDn");
        }
    }
}

#[test]
fn challenges_are_numbered_and_a_digit_still_chooses_a_lesson() {
    let mut window = TestWindow::of(3);
    window.keys("L / two leaders Enter").sees("1 Two leaders");
    window.keys("12").sees("Enter opens lesson 12").sees(":challenge 12");
    // No challenge has this number.
    window.keys("17").sees("Enter opens lesson 17").misses(":challenge");
    window.line("challenge 5").sees(&focused_heading(&["Lost from a majority"]));
}

/// The panes single out a heartbeat that will be rejected, unless a question is open.
#[test]
fn no_page_shows_whether_an_append_will_be_rejected_before_the_student_has_answered() {
    for (_, play) in &problems()[..30] {
        let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
        for number in [2, 3] {
            window.press_until("PgDn", |it| it.shown().contains(&format!("Question {number} ")));
            window.misses("after #").misses("must check").keys("PgDn");
            assert!(window.is_at_question());
            window.misses("after #").misses("must check").misses("term next");
        }
    }
}

#[test]
fn the_reply_to_a_wrong_guess_about_votes_marks_no_log_check() {
    for (_, play) in &problems()[..20] {
        let guess = usize::from(questions(play)[0].right == 0);
        let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
        window.keys("PgDn").keys(&ANSWER_LETTERS[guess].to_lowercase().to_string());
        window.sees("You guessed").misses("must check").misses("matchIndex");
    }
}

#[test]
fn the_last_page_has_a_score_if_questions_were_skipped() {
    let (_, play) = &problems()[11];
    let count = questions(play).len();
    let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.sees(&format!("Your score is 0 of {count}.")).misses("You answered").misses("You got");

    let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
    window.keys("PgDn").keys(&ANSWER_LETTERS[questions(play)[0].right].to_lowercase().to_string());
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.sees(&format!("Your score is 1 of {count}.")).misses("You answered");
}

/// A preset entry has a command such as `k7=t4`, which no page explains.
#[test]
fn an_append_in_flight_shows_no_placeholder_command() {
    for (_, play) in &problems()[..30] {
        let mut window = TestWindow::at_play(OpenPlay::named("", play.clone()));
        for _ in questions(play) {
            window.press_until("PgDn", |it| it.is_at_question());
            for digit in 0..=9 {
                window.misses(&format!("{digit}=t"));
            }
            window.keys("PgDn");
        }
    }
}

fn shows_deletion(window: &mut TestWindow) -> bool {
    window.rows().labels.iter().any(|label| label.text.contains("deleted"))
}

/// A deletion on the way to question 2 can be the answer to question 3, or be taken for an effect of the message.
#[test]
fn only_the_deletions_after_a_question_are_shown() {
    let mut shown_count = 0;
    for (_, play) in &problems()[..60] {
        let mut window = TestWindow::at_play(OpenPlay::named("", play.clone())).sized(120, 30);
        for question in questions(play).into_iter().take(4) {
            window.press_until("PgDn", |it| it.is_at_question());
            assert!(!shows_deletion(&mut window), "{}", window.shown());
            window.keys(&ANSWER_LETTERS[question.right].to_lowercase().to_string());
            let answer = reading_text(&mut window);
            let tells_deletion = ["it deletes #", "it deleted #", "It replaces #"]
                .iter()
                .any(|it| answer.contains(it));
            assert_eq!(shows_deletion(&mut window), tells_deletion, "{}", window.shown());
            shown_count += usize::from(tells_deletion);
        }
    }
    assert!(shown_count > 0);
}
