//! The generated practice problems that the tests check.

use super::effort::short_or_long;
use granary::play::{Instruction, Play, Question, parse_play};
use granary::session::course::practice::Problem;
use std::sync::{Arc, LazyLock};

pub fn problem_text(number: u64) -> String {
    Problem::with_name(&format!("practice {number}")).expect("it is a problem").text()
}

/// The first thousand problems, or fewer in the short form, each with its number. They are generated once.
pub fn problems() -> &'static [(u64, Play)] {
    static PROBLEMS: LazyLock<Vec<(u64, Play)>> = LazyLock::new(|| {
        let play = |number| parse_play(&problem_text(number)).expect("a problem is a play");
        (1..=short_or_long(100, 1000)).map(|number| (number, play(number))).collect()
    });
    &PROBLEMS
}

pub fn questions(play: &Play) -> Vec<&Arc<Question>> {
    let questions = play.statements.iter().filter_map(|statement| match &statement.what {
        Instruction::Ask(question) => Some(question),
        _ => None,
    });
    questions.collect()
}

/// The numbers in a text, including those in the names of servers.
pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|it: char| !it.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect()
}

pub fn shared_len(left: &[u64], right: &[u64]) -> usize {
    left.iter().zip(right).take_while(|(left, right)| left == right).count()
}
