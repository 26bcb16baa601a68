//! Lesson verbs: questions with their answers, and goals with their hints and solutions.
//!
//! `crate::sim::play::lesson` checks their order.

use super::arguments::{Argument, CONDITION, TEXT, spaced, syntax};
use super::{Form, Syntax, Verb, instruction_text, verb, verb_named};
use crate::raft::ids::NodeId;
use crate::sim::play::lesson::ALWAYS_ALLOWED;
use crate::sim::play::parse::condition::read_condition;
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::{Expected, Vocabulary};
use crate::sim::play::parse::{is_action_prefix, read_statement};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::{condition_text, quoted};
use crate::sim::play::statement::{
    Allowed, COMPARED_MAX, COUNT_MAX, Choice, Instruction, Question, Text,
};
use crate::sim::play::token::Symbol;
use std::sync::Arc;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("ask", &["ask \"QUESTION\" | \"WRONG\" \"REPLY\" | *\"RIGHT\" | .."],
        "Asks the student; two to four answers, each with a reply if wanted.",
        "ask \"Who leads?\" | \"s1\" \"It has no vote yet.\" | *\"No server\"\nanswer \"There is no leader yet.\"",
        Form::Script(syntax!(|question: QUESTION| Instruction::Ask(question)))),
    verb("answer", &["answer \"TEXT\"", "answer kv \"TEXT\""],
        "Tells what became of the latest question without an answer.",
        "ask \"Who leads?\" | \"s1\" | *\"No server\"; answer \"There is no leader yet.\"",
        Form::Script(syntax!(|text: TEXT| Instruction::Answer(text)))),
    verb("goal", &["goal CONDITION \"TEXT\"", "goal kv CONDITION \"TEXT\""],
        "Gives the student a task; it is done once the condition holds.",
        "goal leader s1 \"Make s1 lead.\"\nsolve: elect s1\nsolve: flush",
        Form::Script(Syntax { read: read_goal, write: write_goal })),
    verb("allow", &["allow VERB [N] ..", "allow \"BEGINNING OF A STATEMENT\" [N] .."],
        "Below a goal: allows only these verbs, each at most N times.",
        "goal s1 role=down \"Crash s1.\"\nallow crash 1 \"set delay\"\nsolve: crash s1",
        Form::Script(syntax!(|list: ALLOWED| Instruction::Allow(list)))),
    verb("need", &["need CONDITION \"TEXT\""],
        "Below a goal: says what is missing while the condition does not hold. The student reads the first such text.",
        "goal leader s1 \"Make s1 lead.\"\nneed s1 term>=1 \"s1 has not asked for votes\"\nsolve: elect s1\nsolve: flush",
        Form::Script(syntax!(|condition: CONDITION, text: NEED_TEXT| Instruction::Need(condition, text)))),
    verb("hint", &["hint \"TEXT\"", "hint off"],
        "Below a goal: helps the student who asks for it. After `hint off`, nothing says what is still missing.",
        "goal s1 role=down \"Crash s1.\"\nhint \"Key x crashes a server.\"\nsolve: crash s1",
        Form::Script(syntax!(|text: HINT| Instruction::Hint(text)))),
    verb("solve", &["solve: STATEMENT"],
        "Below a goal: a line of the model solution.",
        "goal leader \"Get a leader.\"\nsolve: until leader",
        Form::Script(syntax!(|instruction: SOLUTION| Instruction::Solve(instruction)))),
    verb("back", &["back NAME", "back step N"],
        "Makes the cluster what it was at the last `mark NAME`, or after N steps.",
        "mark before; crash s1; back before",
        Form::Script(Syntax { read: read_back, write: write_back })),
    verb("be", &["be NODE", "be nobody"],
        "In a window, asks you what this server does wherever it has a choice, until `be nobody`.",
        "be s3; until leader; be nobody",
        Form::Script(syntax!(|server: NODE_OR_NOBODY| Instruction::Be(server)))),
];

const NODE_OR_NOBODY: Argument<Option<NodeId>> = Argument {
    read: |cursor| {
        if cursor.take_word("nobody") { Ok(None) } else { cursor.need_node().map(Some) }
    },
    write: |server| server.map_or_else(|| spaced("nobody"), spaced),
};

/// The allowed numbers of choices in a question.
const CHOICE_COUNTS: std::ops::RangeInclusive<usize> = 2..=4;

const QUESTION: Argument<Arc<Question>> = Argument {
    read: need_question,
    write: |question| {
        let mut text = spaced(quoted(&question.text));
        for (index, choice) in question.choices.iter().enumerate() {
            text += if index == question.right { " | *" } else { " | " };
            text += &quoted(&choice.text);
            if let Some(reply) = &choice.reply {
                text += &spaced(quoted(reply));
            }
        }
        text
    },
};

fn need_question(cursor: &mut Cursor<'_>) -> Result<Arc<Question>, ParseError> {
    let position = cursor.first_position();
    let text = cursor.need_quoted("a question in double quotes")?.into();
    let mut choices = Vec::new();
    let mut starred_indices = Vec::new();
    while cursor.take_symbol(Symbol::Bar) {
        if cursor.take_symbol(Symbol::Star) {
            starred_indices.push(choices.len());
        }
        let text = cursor.need_quoted("an answer in double quotes")?.into();
        cursor.add_expected(Expected::Described("a reply in double quotes"));
        let reply = cursor.take_quoted().map(Into::into);
        choices.push(Choice { text, reply });
    }
    // Otherwise a missing `|` would be reported as too few answers.
    cursor.need_end()?;
    if !CHOICE_COUNTS.contains(&choices.len()) {
        let message =
            format!("a question must have two to four answers; this one has {}", choices.len());
        return Err(ParseError::custom(position, message));
    }
    let [right] = starred_indices[..] else {
        let message = "mark exactly one answer as right, with a `*` before it";
        return Err(ParseError::custom(position, message));
    };
    Ok(Arc::new(Question { text, choices, right }))
}

fn read_goal(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let kv = cursor.take_word("kv");
    let condition = read_condition(cursor)?;
    let words = cursor.need_quoted("the task in double quotes")?.into();
    Ok(Instruction::Goal(condition, Text { words, kv }))
}

fn write_goal(instruction: &Instruction) -> Option<String> {
    let Instruction::Goal(condition, text) = instruction else { return None };
    let kv = if text.kv { " kv" } else { "" };
    Some(format!("{kv} {} {}", condition_text(condition), quoted(&text.words)))
}

/// Verbs or statement prefixes, each with an optional limit.
const ALLOWED: Argument<Vec<Allowed>> = Argument {
    read: |cursor| {
        let mut list = vec![need_allowed(cursor)?];
        while !cursor.is_at_end() {
            list.push(need_allowed(cursor)?);
        }
        Ok(list)
    },
    write: |list| {
        let mut text = String::new();
        for Allowed { beginning: prefix, times } in list {
            if verb_named(prefix).is_some() {
                text += &spaced(prefix);
            } else {
                text += &spaced(quoted(prefix));
            }
            if let Some(times) = times {
                text += &spaced(times);
            }
        }
        text
    },
};

fn need_allowed(cursor: &mut Cursor<'_>) -> Result<Allowed, ParseError> {
    cursor.add_expected(Expected::AnyOf(Vocabulary::ACTION_VERB));
    cursor.add_expected(Expected::Described("the beginning of a statement in double quotes"));
    let position = cursor.position();
    let prefix = match cursor.peek_word() {
        // Listing a verb that is always allowed is harmless, but it cannot be limited.
        Some(word) if ALWAYS_ALLOWED.contains(&word) => {
            cursor.advance();
            if cursor.take_number(1..=COUNT_MAX)?.is_some() {
                return Err(ParseError::custom(position, format!("`{word}` is always allowed")));
            }
            return Ok(Allowed { beginning: word.into(), times: None });
        }
        Some(word) if verb_named(word).is_some_and(Verb::acts) => {
            cursor.advance();
            // Actions are compared in their canonical spelling.
            if word == "split" { "partition" } else { word }
        }
        _ => {
            let text = cursor.take_quoted().ok_or_else(|| cursor.unexpected())?;
            if !is_action_prefix(text, cursor.scope()) {
                let message = "no action begins with these words";
                return Err(ParseError::custom(position, message));
            }
            text
        }
    };
    let times = cursor.take_number(1..=COUNT_MAX)?;
    Ok(Allowed { beginning: prefix.into(), times })
}

const NEED_TEXT: Argument<Arc<str>> = Argument {
    read: |cursor| Ok(cursor.need_quoted("what is missing, in double quotes")?.into()),
    write: |text| spaced(quoted(text)),
};

const HINT: Argument<Option<Arc<str>>> = Argument {
    read: |cursor| {
        if cursor.take_word("off") {
            return Ok(None);
        }
        cursor.need_quoted("a hint in double quotes").map(|text| Some(text.into()))
    },
    write: |hint| match hint {
        Some(text) => spaced(quoted(text)),
        None => spaced("off"),
    },
};

/// A solution does only what a student could do: actions and `until`, but no checks or texts.
const SOLUTION: Argument<Box<Instruction>> = Argument {
    read: |cursor| {
        cursor.need_symbol(Symbol::Colon)?;
        if let Some(word) = cursor.peek_word()
            && let Some(verb) = verb_named(word)
            && verb.is_statement()
            && !verb.acts()
            && word != "until"
        {
            let message = format!("a solution can contain only actions and `until`, not `{word}`");
            return Err(ParseError::custom(cursor.position(), message));
        }
        read_statement(cursor).map(Box::new)
    },
    write: |instruction| format!(": {}", instruction_text(instruction)),
};

fn read_back(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let marks = &cursor.scope().marks;
    if cursor.take_word("step") {
        // Without a number, `step` may be the name of a mark.
        if cursor.is_at_end()
            && let Some(name) = marks.get("step")
        {
            return Ok(Instruction::Back(Arc::clone(name)));
        }
        return cursor.need_number(0..=COMPARED_MAX).map(Instruction::BackTo);
    }
    cursor.add_expected(Expected::AnyOf(Vocabulary::MARK));
    let name =
        cursor.peek_name().and_then(|word| marks.get(word)).ok_or_else(|| cursor.unexpected())?;
    cursor.advance();
    Ok(Instruction::Back(Arc::clone(name)))
}

fn write_back(instruction: &Instruction) -> Option<String> {
    match instruction {
        Instruction::Back(name) => Some(format!(" {name}")),
        Instruction::BackTo(steps) => Some(format!(" step {steps}")),
        _ => None,
    }
}
