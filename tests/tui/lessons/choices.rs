//! The choices of the lessons' questions: their order and length give nothing away, and saved guesses keep their meaning.

use crate::support::play_files::{package_root, read_play};
use crate::support::practice::questions;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, reading_text};
use granary::play::statement::ANSWER_LETTERS;
use granary::play::{Play, Question};
use granary::session::saved::saving::whole_text;
use granary::session::{CourseProgress, LESSONS, OpenPlay, ShippedPlay, Simulation};

/// How many percentage points a way of guessing may score above chance.
const ADVANTAGE_MAX: usize = 5;

/// The percentage that a student scores by picking at random among the choices that `is_candidate` accepts.
fn score(is_candidate: impl Fn(&Question, usize) -> bool) -> usize {
    let plays: Vec<_> = LESSONS.iter().filter_map(ShippedPlay::play).collect();
    let all: Vec<_> = plays.iter().flat_map(questions).collect();
    let hits = all.iter().filter(|question| is_candidate(question, question.right));
    let points =
        hits.map(|it| 100 / (0..it.choices.len()).filter(|at| is_candidate(it, *at)).count());
    points.sum::<usize>() / all.len()
}

/// Checks the guesses "the first", "the second", "the last" and so on, with the choices sorted by `key`.
fn assert_no_rank_beats_chance(key: impl Fn(&Question, usize) -> usize) {
    let chance = score(|_, _| true);
    for is_from_end in [false, true] {
        for rank in 0..4 {
            let percent = score(|question, choice| {
                let mut keys: Vec<_> =
                    (0..question.choices.len()).map(|it| key(question, it)).collect();
                keys.sort_unstable();
                if is_from_end {
                    keys.reverse();
                }
                keys.get(rank) == Some(&key(question, choice))
            });
            println!("rank {rank}, from the end: {is_from_end}: {percent}%");
            assert!(percent <= chance + ADVANTAGE_MAX, "{percent}%, but chance scores {chance}%");
        }
    }
}

#[test]
fn no_position_is_a_useful_guess() {
    assert_no_rank_beats_chance(|_, choice| choice);
}

#[test]
fn no_length_is_a_useful_guess() {
    assert_no_rank_beats_chance(|question, choice| question.choices[choice].text.chars().count());
}

/// The lessons that the releases up to 0.1.15 have.
fn released_lessons() -> &'static [ShippedPlay] {
    &LESSONS[..22]
}

/// A released hand-in repeats its lesson up to the task, with the choices in the order of the `course` file.
fn released_copy(lesson: &ShippedPlay) -> Play {
    read_play(&package_root().join(format!("tests/cli/hand-ins/{}.play", &lesson.name[8..])))
}

#[test]
fn a_guess_that_an_earlier_release_saved_means_the_same_choice() {
    for lesson in released_lessons() {
        let released = released_copy(lesson);
        let current = lesson.play().expect("it is a play");
        for (index, (old, new)) in questions(&released).iter().zip(questions(&current)).enumerate()
        {
            for (saved, choice) in old.choices.iter().enumerate() {
                let line = format!(
                    "{} 1/30 guesses={}{}\n",
                    &lesson.name[8..],
                    "-,".repeat(index),
                    saved + 1
                );
                let progress = CourseProgress::read(&line);
                assert_eq!(progress.text(), line);
                assert_eq!(progress.once_more().is_empty(), saved == old.right, "{line}");
                let guess = progress.of(lesson.name).expect("it was read").guesses[index];
                // A choice cannot be recognised if both its text and its reply have been reworded.
                let same = new.choices.iter().position(|it| it.text == choice.text);
                let same =
                    same.or_else(|| new.choices.iter().position(|it| it.reply == choice.reply));
                assert!(same.is_none() || guess == same, "{line}");
            }
        }
    }
}

#[test]
fn right_answers_are_saved_alike_from_a_lesson_and_from_its_copy_in_an_old_session() {
    for lesson in released_lessons() {
        let current = lesson.open().expect("it is a play");
        let old = OpenPlay { play: released_copy(lesson), ..current.clone() };
        let numbers: Vec<_> =
            questions(&old.play).iter().map(|it| (it.right + 1).to_string()).collect();
        for open in [current, old] {
            let session = whole_text(&Simulation::open(open.clone()));
            let mut simulation = Simulation::from_session(&session).expect("it is a session");
            simulation.finish_opening().expect("it opens");
            let mut window = TestWindow::at(simulation);
            for question in &questions(&open.play)[..numbers.len()] {
                window.press_until("PgDn", |it| it.is_at_question());
                window.keys(&ANSWER_LETTERS[question.right].to_lowercase().to_string()).layout();
            }
            let text = window.app.preferences.course.progress.text();
            let saved = text.split_whitespace().find_map(|word| word.strip_prefix("guesses="));
            assert_eq!(saved.unwrap_or_default(), numbers.join(","), "{}", lesson.name);
        }
    }
}

#[test]
fn the_lesson_on_replacing_a_server_says_how_the_paper_differs() {
    let mut window = TestWindow::shipped("lessons/replacing-a-server");
    window.press_until("PgDn", |it| {
        it.is_at_end_of_play() || reading_text(it).contains("joint consensus")
    });
    assert_reads(&mut window, "The Raft paper uses joint consensus");
    assert_reads(&mut window, "Lesson 23 shows how");
}
