//! Verbs for assertions: `expect` and `reset`.

use super::arguments::{CONDITION, syntax};
use super::{Form, Syntax, Verb, verb};
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::Instruction;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("expect", &["expect CONDITION"],
        "Fails unless the condition holds now.",
        "expect no leader", Form::Script(syntax!(|condition: CONDITION| Instruction::Expect(condition)))),
    verb("reset", &["reset counters"],
        "Resets the counters of `sent` and `rejected`.",
        "elect s1; reset counters; expect sent = 0", Form::Script(Syntax { read: read_reset, write: write_reset })),
];

fn read_reset(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    cursor.need_choice(&[("counters", Instruction::ResetCounters)])
}

fn write_reset(instruction: &Instruction) -> Option<String> {
    match instruction {
        Instruction::ResetCounters => Some(" counters".to_owned()),
        _ => None,
    }
}
