//! The parts of a question on paper, which worksheets and exams share.

use crate::cli::output::Output;
use crate::cli::wrap::{HELP_COLUMNS, paragraph};
use crate::sim::play::Question;
use crate::sim::play::pointing::without_pointing;
use crate::sim::play::statement::ANSWER_LETTERS;

pub(super) fn print_question(number: usize, question: &Question, out: &mut Output) {
    out.line("");
    paragraph(&format!("{number:>3}  "), &without_pointing(&question.text), out);
}

pub(super) fn print_choices(question: &Question, out: &mut Output) {
    for (letter, choice) in ANSWER_LETTERS.iter().zip(&question.choices) {
        paragraph(&format!("     [ ] {letter}  "), &choice.text, out);
    }
}

pub(super) fn print_blank(label: &str, out: &mut Output) {
    out.line("");
    out.line(&format!("{:_<1$}", format!("     {label} "), usize::from(HELP_COLUMNS)));
}
