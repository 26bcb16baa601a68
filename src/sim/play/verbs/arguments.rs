//! What stands behind verbs. An argument is declared once: how it is read and how it is written.
//!
//! What it looks for while it is read is also what the prompt offers there, and what a mistake names. [`takes`] makes
//! the syntax of a verb of its arguments.

use crate::cluster::action::{Nodes, Traffic};
use crate::ids::NodeId;
use crate::node::Behaviour;
use crate::play::condition::Condition;
use crate::play::mistake::Mistake;
use crate::play::names::Name;
use crate::play::parse::condition::condition;
use crate::play::parse::cursor::Cursor;
use crate::play::parse::header::need_behaviour;
use crate::play::print::{condition_text, nodes_text, quoted, traffic_text};
use crate::play::statement::{Instruction, Text};
use std::fmt::Display;

pub(super) struct Argument<T> {
    /// Reads it where the cursor stands.
    pub(super) read: fn(&mut Cursor<'_>) -> Result<T, Mistake>,
    /// Writes it with the blank before it.
    pub(super) write: fn(&T) -> String,
}

/// What stands behind a verb as a whole.
#[derive(Clone, Debug)]
pub(in crate::sim::play) struct Syntax {
    /// Reads a statement after its verb.
    pub(super) read: fn(&mut Cursor<'_>) -> Result<Instruction, Mistake>,
    /// Writes what stands after the verb, with the blank before it; `None` where the statement has another verb.
    pub(super) write: fn(&Instruction) -> Option<String>,
}

/// The syntax of a verb: its arguments in their order, and the instruction that they make. Rust has the same words for
/// making a value and for taking it apart, so this is said once for both.
macro_rules! takes {
    (|$($name:ident: $argument:ident),*| $($instruction:tt)*) => {
        Syntax {
            // Some verbs take nothing.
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

/// The form of a verb that does something to the cluster: its arguments, and the action that they make.
macro_rules! acts {
    (|$($name:ident: $argument:ident),*| $($action:tt)*) => {
        Form::Statement(takes!(
            |$($name: $argument),*| Instruction::Act { action: $($action)*, name: None }
        ))
    };
}

pub(super) use {acts, takes};

/// A word with the blank before it.
pub(super) fn word(text: impl Display) -> String {
    format!(" {text}")
}

/// ` N`, or nothing for 1, which need not be said.
pub(super) fn unless_one(count: u64) -> String {
    if count == 1 { String::new() } else { word(count) }
}

pub(super) const NODE: Argument<NodeId> =
    Argument { read: |cursor| cursor.need_node(), write: |node| word(node) };

/// `s1 [s2 ..]`, `all`, `live` or `leader`.
pub(super) const NODES: Argument<Nodes> =
    Argument { read: |cursor| cursor.need_nodes(), write: |nodes| word(nodes_text(nodes)) };

pub(super) const COUNT: Argument<u64> =
    Argument { read: |cursor| cursor.need_count(), write: |count| word(count) };

pub(super) const BEHAVIOUR: Argument<Behaviour> =
    Argument { read: need_behaviour, write: |behaviour| word(behaviour) };

/// A count that need not be said if it is 1.
pub(super) const COUNT_OR_ONE: Argument<u64> =
    Argument { read: |cursor| cursor.count_or_one(), write: |count| unless_one(*count) };

/// `LINK [KIND]`.
pub(super) const TRAFFIC: Argument<Traffic> = Argument {
    read: |cursor| cursor.need_traffic(),
    write: |traffic| word(traffic_text(*traffic)),
};

/// The same, or nothing for all there is.
pub(super) const ANY_TRAFFIC: Argument<Option<Traffic>> = Argument {
    read: |cursor| cursor.take_traffic(),
    write: |traffic| traffic.map_or_else(String::new, |traffic| word(traffic_text(traffic))),
};

pub(super) const CONDITION: Argument<Condition> =
    Argument { read: condition, write: |condition| word(condition_text(condition)) };

/// `[kv] "TEXT"`.
pub(super) const TEXT: Argument<Text> = Argument {
    read: |cursor| {
        let kv = cursor.take_word("kv");
        let words = cursor.need_quoted("a text in double quotes")?.into();
        Ok(Text { words, kv })
    },
    write: |text| format!("{} {}", if text.kv { " kv" } else { "" }, quoted(&text.words)),
};

/// `as NAME`, for a request that conditions ask for later.
pub(super) const AS_NAME: Argument<Option<Name>> = Argument {
    read: |cursor| cursor.take_as_name(),
    write: |name| name.as_ref().map_or_else(String::new, |name| format!(" as {name}")),
};
