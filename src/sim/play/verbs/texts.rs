//! Verbs for notes, marks, chapters and repetition.

use super::arguments::{Argument, TEXT, spaced, syntax};
use super::{Form, Syntax, Verb, verb};
use crate::sim::play::names::is_mark;
use crate::sim::play::parse::expected::Expected;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::quoted;
use crate::sim::play::statement::{COUNT_MAX, Instruction};
use std::sync::Arc;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("note", &["note \"TEXT\"", "note kv \"TEXT\""],
        "Tells the student something; with `kv`, Store also lists the keys of preset entries. A phrase in square brackets that begins \
         with servers points at their logs: `[s1 s2 stored x=1]`, `[s3's #4-6 must go]`.",
        "note \"There is no leader yet.\"", Form::Script(syntax!(|text: TEXT| Instruction::Note(text)))),
    verb("mark", &["mark NAME"],
        "Names this moment in the history.",
        "mark before", Form::Script(syntax!(|name: MARK| Instruction::Mark(name)))),
    verb("chapter", &["chapter MINUTE \"TITLE\""],
        "Begins a part of a lecture, and says for which minute it is planned.",
        "chapter 5 \"A new leader\"", Form::Script(syntax!(
            |minute: MINUTE, title: TITLE| Instruction::Chapter(minute, title)))),
    verb("repeat", &["repeat N: STATEMENTS", "repeat N:"],
        "Repeats to the line's end, or down to a line `end`; `$i` counts from 1.",
        "repeat 3: crash s$i; tick 5; restart s$i", Form::Block),
    verb("end", &["end"],
        "Ends what a `repeat N:` at a line's end repeats.",
        "repeat 2:\ntick 5\nend", Form::Block),
];

const MINUTE: Argument<u64> =
    Argument { read: |cursor| cursor.need_number(0..=COUNT_MAX), write: |minute| spaced(minute) };

const TITLE: Argument<Arc<str>> = Argument {
    read: |cursor| cursor.need_quoted("a title in double quotes").map(Into::into),
    write: |title| spaced(quoted(title)),
};

const MARK: Argument<Arc<str>> = Argument {
    read: |cursor| {
        cursor.add_expected(Expected::Described("a name for this moment"));
        let name = cursor.peek_name().ok_or_else(|| cursor.unexpected())?;
        if !is_mark(name) {
            let message =
                format!("`{name}` is a built-in moment; choose a different name for this mark");
            return Err(ParseError::custom(cursor.position(), message));
        }
        cursor.advance();
        Ok(name.into())
    },
    write: |name| spaced(name),
};
