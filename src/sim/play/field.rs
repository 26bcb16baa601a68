//! Node fields that conditions can test. Each is declared once, with its variant, keyword and accessor.

use super::field_value::FieldValue;
use crate::raft::ids::NodeId;
use crate::sim::cluster::NodeView;
use std::fmt;
use std::sync::Arc;

/// The type of a field's value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum FieldType {
    Number,
    Role,
    /// A node or `none`.
    Node,
    Log,
    /// `{x=5 y=7}`.
    Bindings,
    /// A value or `none`.
    Text,
    /// `{s1 s2}`.
    Nodes,
    /// `yes` or `no`.
    YesNo,
}

/// A field's syntax, with its constructor.
#[derive(Clone, Debug)]
pub enum FieldShape {
    /// The keyword alone.
    Plain(Field),
    /// The keyword, a dot and a key.
    OfKey(fn(OfKey) -> Field),
    /// The keyword, a dot and a node.
    OfNode(fn(OfNode) -> Field),
}

/// The types of the suffixes in `kv.x` and `match.s2`. Each alias has the name of its [`FieldShape`] variant, so that
/// `fields!` can use one identifier for both the type and the variant.
type OfKey = Arc<str>;
type OfNode = NodeId;

/// One row of [`FIELDS`].
#[derive(Clone, Debug)]
pub struct FieldRow {
    /// The keyword, without any dot and suffix.
    pub word: &'static str,
    /// Its help text.
    pub sentence: &'static str,
    pub shape: FieldShape,
    /// The type of its value.
    pub takes: FieldType,
}

impl FieldRow {
    /// Whether the keyword takes a suffix that names a key or a node, as in `kv.x` and `match.s2`.
    pub fn is_of_something(&self) -> bool {
        !matches!(self.shape, FieldShape::Plain(_))
    }
}

/// Declares [`Field`] and [`FIELDS`]. A row reads `Variant = "keyword", Type(accessor);`, and its doc comment is its help.
macro_rules! fields {
    ($node:ident => $(#[doc = $sentence:literal] $name:ident $(($suffix:ident: $Shape:ident))? = $word:literal, $Type:ident($value:expr);)+) => {
        #[derive(Clone, PartialEq, Eq, Debug)]
        #[non_exhaustive]
        pub enum Field {
            $(#[doc = $sentence] $name $(($Shape))?,)+
        }

        pub const FIELDS: &[FieldRow] = &[$(FieldRow {
            word: $word,
            sentence: $sentence.trim_ascii(),
            shape: fields!(@shape $name $($Shape)?),
            takes: FieldType::$Type,
        },)+];

        impl Field {
            /// The field's current value at a node.
            pub fn read<'a>(&self, $node: NodeView<'a>) -> FieldValue<'a> {
                match self {
                    $(Self::$name $(($suffix))? => FieldValue::$Type($value),)+
                }
            }
        }

        /// In play syntax: `term`, `kv.x`, `match.s2`.
        impl fmt::Display for Field {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$name $(($suffix))? => f.write_str($word) $(.and_then(|()| write!(f, ".{}", $suffix)))?,)+
                }
            }
        }
    };
    (@shape $name:ident) => { FieldShape::Plain(Field::$name) };
    (@shape $name:ident $Shape:ident) => { FieldShape::$Shape(Field::$name) };
}

fields! { node =>
    /// What the server is.
    Role = "role", Role(node.role());
    /// Its term.
    Term = "term", Number(node.hard_state().term.0);
    /// The server that it voted for in that term.
    Vote = "vote", Node(node.hard_state().vote);
    /// The leader of its term, if it knows one.
    Leader = "leader", Node(node.leader());
    /// The terms of its entries.
    Log = "log", Log(node.log());
    /// The last index of its log.
    Len = "len", Number(node.log().last_index().0);
    /// The first index still in its log.
    First = "first", Number(node.log().first_index().0);
    /// The last index that its disk has.
    Durable = "durable", Number(node.durable_index().0);
    /// The last index that it knows to be committed.
    Commit = "commit", Number(node.commit_index().0);
    /// The last index that it has applied.
    Applied = "applied", Number(node.applied_index().0);
    /// All keys and values.
    Kv = "kv", Bindings(node.store());
    /// The value of one key.
    Key(key: OfKey) = "kv", Text(node.store().get(key.as_bytes()).map(|entry| &*entry.value));
    /// The servers whose votes it has.
    Votes = "votes", Nodes(node.votes());
    /// The last index that it knows to be on that server (matchIndex).
    Match(peer: OfNode) = "match", Number(node.match_index(*peer).0);
    /// The next index that it will send that server (nextIndex).
    Next(peer: OfNode) = "next", Number(node.next_index(*peer).0);
    /// Ticks left on its election timer.
    Timer = "timer", Number(node.election_timer().map_or(0, |timer| timer.left));
    /// The length of its election timeout, in ticks.
    Timeout = "timeout", Number(node.election_timer().map_or(0, |timer| timer.drawn));
    /// Who has a vote, by its log; under `C_old,new`, the old voters.
    Voters = "voters", Nodes(node.members().old_voters());
    /// Who copies the log without a vote, by its log.
    Learners = "learners", Nodes(node.members().learners);
}
