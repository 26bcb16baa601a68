//! Parser for field tests: `FIELD OP VALUE`.

use super::cursor::Cursor;
use super::expected::{Expected, Vocabulary};
use crate::raft::ids::NodeSet;
use crate::sim::play::condition::{Bound, Comparison, FieldTest, OPERATORS, ROLES, Value};
use crate::sim::play::field::{FIELDS, Field, FieldRow, FieldShape, FieldType};
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::COMPARED_MAX;
use crate::sim::play::token::Symbol;
use std::collections::BTreeMap;

pub(super) fn need_test(cursor: &mut Cursor<'_>) -> Result<FieldTest, ParseError> {
    take_test(cursor)?.ok_or_else(|| cursor.unexpected())
}

pub(super) fn take_test(cursor: &mut Cursor<'_>) -> Result<Option<FieldTest>, ParseError> {
    let Some((field, field_type)) = take_field(cursor)? else {
        return Ok(None);
    };
    let comparison = need_comparison(cursor, field_type)?;
    Ok(Some(FieldTest { field, with: comparison }))
}

/// Takes a field, which may have a key or a node after a dot: `term`, `kv.x`, `match.s2`.
fn take_field(cursor: &mut Cursor<'_>) -> Result<Option<(Field, FieldType)>, ParseError> {
    cursor.add_expected(Expected::AnyOf(Vocabulary::FIELD));
    let Some(word) = cursor.peek_word() else {
        return Ok(None);
    };
    let (keyword, suffix) = match word.split_once('.') {
        Some((keyword, suffix)) => (keyword, Some(suffix)),
        None => (word, None),
    };
    let has_suffix = suffix.is_some();
    let takes_suffix = FieldRow::is_of_something;
    let row = FIELDS.iter().find(|row| row.word == keyword && takes_suffix(row) == has_suffix);
    let Some(row) = row else {
        return Ok(None);
    };
    let field = match &row.shape {
        FieldShape::Plain(field) => field.clone(),
        FieldShape::OfKey(make_field) => {
            // Unlike the keyword, the key keeps its case.
            let as_written = cursor.peek_name().and_then(|name| name.split_once('.'));
            let (_, key) = as_written.expect("the word has a dot in either case");
            make_field(key.into())
        }
        FieldShape::OfNode(make_field) => {
            let Some(node) = suffix.and_then(node_word) else {
                return Ok(None);
            };
            cursor.check_node(node)?;
            make_field(node)
        }
    };
    cursor.advance();
    Ok(Some((field, row.takes)))
}

/// Parses an operator and a value of the given type.
pub(super) fn need_comparison(
    cursor: &mut Cursor<'_>,
    field_type: FieldType,
) -> Result<Comparison, ParseError> {
    if field_type == FieldType::Number {
        return need_bound(cursor).map(Comparison::Number);
    }
    let is_equal = need_equality(cursor)?;
    let value = match field_type {
        FieldType::Role => Value::Role(cursor.need_choice(ROLES)?),
        FieldType::Log => Value::Log(cursor.need_log()?),
        FieldType::Bindings => need_store(cursor)?,
        FieldType::Text => need_value_or_none(cursor)?,
        FieldType::Nodes => need_node_set(cursor)?,
        FieldType::YesNo => Value::YesNo(cursor.need_choice(&[("yes", true), ("no", false)])?),
        // A number has been handled above.
        FieldType::Node | FieldType::Number => match cursor.take_node()? {
            Some(node) => Value::Node(Some(node)),
            None => Value::Node(cursor.need_choice(&[("none", None)])?),
        },
    };
    Ok(Comparison::Value { is: is_equal, value })
}

/// Parses `=` (true) or `!=` (false).
pub(super) fn need_equality(cursor: &mut Cursor<'_>) -> Result<bool, ParseError> {
    if cursor.take_symbol(Symbol::Equal) {
        return Ok(true);
    }
    cursor.need_symbol(Symbol::NotEqual)?;
    Ok(false)
}

/// Parses an operator and a number, `>= 3`.
pub(super) fn need_bound(cursor: &mut Cursor<'_>) -> Result<Bound, ParseError> {
    for (symbol, operator) in OPERATORS {
        if cursor.take_symbol(symbol) {
            let number = cursor.need_number(0..=COMPARED_MAX)?;
            return Ok(Bound { operator, number });
        }
    }
    Err(cursor.unexpected())
}

fn need_value_or_none(cursor: &mut Cursor<'_>) -> Result<Value, ParseError> {
    cursor.add_expected(Expected::Word("none"));
    // Unlike other keywords, `none` is case-sensitive here, because `None` could be a stored value.
    if cursor.peek_name() == Some("none") {
        cursor.advance();
        return Ok(Value::Text(None));
    }
    Ok(Value::Text(Some(cursor.need_bytes("a value")?)))
}

fn need_store(cursor: &mut Cursor<'_>) -> Result<Value, ParseError> {
    cursor.add_expected(Expected::Described("keys and values such as `{x=5 y=7}`"));
    if !cursor.is_symbol(0, Symbol::OpenSet) {
        return Err(cursor.unexpected());
    }
    cursor.advance();
    let mut store = BTreeMap::new();
    while !cursor.take_symbol(Symbol::CloseSet) {
        let position = cursor.position();
        let key_text = cursor.describe_next();
        let key = cursor.need_bytes("a key")?;
        cursor.need_symbol(Symbol::Equal)?;
        let value = cursor.need_bytes("a value")?;
        if store.contains_key(&key) {
            let message = format!("the key {key_text} appears twice");
            return Err(ParseError::custom(position, message));
        }
        store.insert(key, value);
    }
    Ok(Value::Bindings(store.into()))
}

fn need_node_set(cursor: &mut Cursor<'_>) -> Result<Value, ParseError> {
    cursor.add_expected(Expected::Described("servers such as `{s1 s2}`"));
    if !cursor.is_symbol(0, Symbol::OpenSet) {
        return Err(cursor.unexpected());
    }
    cursor.advance();
    let mut nodes = NodeSet::EMPTY;
    while let Some(node) = cursor.take_node()? {
        nodes.insert(node);
    }
    cursor.need_symbol(Symbol::CloseSet)?;
    Ok(Value::Nodes(nodes))
}
