//! Verb arguments. Each is declared once, with its parser and its printer.
//!
//! What the parser expects also drives completion and error messages. [`syntax`] builds a verb's syntax from its arguments.

use crate::raft::ids::{NodeId, RequestId};
use crate::raft::node::Behaviour;
use crate::sim::cluster::action::{MessageFilter, NodeSelector, RequestChoice};
use crate::sim::play::condition::Condition;
use crate::sim::play::names::{Name, is_number, number_after};
use crate::sim::play::parse::condition::read_condition;
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::Expected;
use crate::sim::play::parse::header::need_behaviour;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::{condition_text, nodes_text, quoted, traffic_text};
use crate::sim::play::statement::{COMPARED_MAX, Instruction, Text};
use crate::sim::play::token::Token;
use std::fmt::Display;

pub(super) struct Argument<T> {
    pub(super) read: fn(&mut Cursor<'_>) -> Result<T, ParseError>,
    /// Prints the value with a leading space.
    pub(super) write: fn(&T) -> String,
}

/// The syntax of everything after a verb.
#[derive(Clone, Debug)]
pub(in crate::sim::play) struct Syntax {
    /// Parses the rest of the statement.
    pub(in crate::sim::play) read: fn(&mut Cursor<'_>) -> Result<Instruction, ParseError>,
    /// Prints the rest of the statement with a leading space; `None` if the statement has a different verb.
    pub(super) write: fn(&Instruction) -> Option<String>,
}

/// Builds a verb's [`Syntax`] from its arguments and the instruction that they form. The parser uses the instruction as
/// an expression, and the printer uses the same tokens as a pattern. In `|count: COUNT|`, `COUNT` is not a type but an
/// [`Argument`].
macro_rules! syntax {
    (|$($name:ident: $argument:ident),*| $($instruction:tt)*) => {
        Syntax {
            // Some verbs have no arguments.
            read: |#[allow(unused_variables)] cursor| {
                $(let $name = ($argument.read)(cursor)?;)*
                Ok($($instruction)*)
            },
            write: |instruction| match instruction {
                $($instruction)* => Some(String::new() $(+ &($argument.write)($name))*),
                _ => None,
            },
        }
    };
}

/// Like [`syntax`], for a verb that performs an action on the cluster.
macro_rules! action_form {
    (|$($name:ident: $argument:ident),*| $($action:tt)*) => {
        Form::Action(syntax!(
            |$($name: $argument),*| Instruction::Act { action: $($action)*, name: None }
        ))
    };
}

pub(super) use {action_form, syntax};

/// The text with a leading space.
pub(super) fn spaced(text: impl Display) -> String {
    format!(" {text}")
}

/// ` N`, or nothing for the default of 1.
pub(super) fn count_unless_one(count: u64) -> String {
    if count == 1 { String::new() } else { spaced(count) }
}

pub(super) const NODE: Argument<NodeId> =
    Argument { read: |cursor| cursor.need_node(), write: |node| spaced(node) };

/// `s1 [s2 ..]`, `all`, `live` or `leader`.
pub(super) const NODES: Argument<NodeSelector> =
    Argument { read: |cursor| cursor.need_nodes(), write: |nodes| spaced(nodes_text(nodes)) };

pub(super) const COUNT: Argument<u64> =
    Argument { read: |cursor| cursor.need_count(), write: |count| spaced(count) };

pub(super) const BEHAVIOUR: Argument<Behaviour> =
    Argument { read: need_behaviour, write: |behaviour| spaced(behaviour) };

/// An optional count, 1 by default.
pub(super) const COUNT_OR_ONE: Argument<u64> =
    Argument { read: |cursor| cursor.take_count_or_one(), write: |count| count_unless_one(*count) };

/// `LINK [KIND]`.
pub(super) const FILTER: Argument<MessageFilter> =
    Argument { read: |cursor| cursor.need_filter(), write: |filter| spaced(traffic_text(*filter)) };

/// `[LINK [KIND]]`; omitted, it means all messages.
pub(super) const OPTIONAL_FILTER: Argument<Option<MessageFilter>> = Argument {
    read: |cursor| cursor.take_filter(),
    write: |filter| filter.map_or_else(String::new, |filter| spaced(traffic_text(filter))),
};

pub(super) const CONDITION: Argument<Condition> =
    Argument { read: read_condition, write: |condition| spaced(condition_text(condition)) };

/// `[kv] "TEXT"`.
pub(super) const TEXT: Argument<Text> = Argument {
    read: |cursor| {
        let kv = cursor.take_word("kv");
        let words = cursor.need_quoted("a text in double quotes")?.into();
        Ok(Text { words, kv })
    },
    write: |text| format!("{} {}", if text.kv { " kv" } else { "" }, quoted(&text.words)),
};

/// `[as NAME]`, so that later conditions can refer to the request.
pub(super) const AS_NAME: Argument<Option<Name>> = Argument {
    read: |cursor| cursor.take_as_name(),
    write: |name| name.as_ref().map_or_else(String::new, |name| format!(" as {name}")),
};

/// An earlier request: its name, its number as in `r7` or `request 7`, or nothing for the newest. A name can look like `r7`,
/// so a number is printed in the long form.
pub(super) const REQUEST: Argument<RequestChoice> = Argument {
    read: read_request_choice,
    write: |choice| match choice {
        RequestChoice::Newest => String::new(),
        RequestChoice::Number(id) => format!(" request {}", id.0),
        RequestChoice::Named(name) => spaced(name),
    },
};

fn read_request_choice(cursor: &mut Cursor<'_>) -> Result<RequestChoice, ParseError> {
    cursor.add_expected(Expected::Described("the name of an earlier request"));
    let Some(word) = cursor.peek_name() else { return Ok(RequestChoice::Newest) };
    let has_number = cursor.peek(1).and_then(Token::as_word).is_some_and(is_number);
    if has_number && cursor.take_word("request") {
        return Ok(RequestChoice::Number(RequestId(cursor.need_number(1..=COMPARED_MAX)?)));
    }
    let is_name = Name::new(word).is_some_and(|name| cursor.scope().names.contains(&name));
    let choice = match number_after('r', word) {
        _ if is_name => RequestChoice::Named(word.into()),
        Some(number @ 1..=COMPARED_MAX) => RequestChoice::Number(RequestId(number)),
        _ => return Ok(RequestChoice::Newest),
    };
    cursor.advance();
    Ok(choice)
}
