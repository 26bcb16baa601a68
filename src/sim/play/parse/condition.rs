//! Condition parser: one small function per leading keyword.

use super::cursor::Cursor;
use super::expected::{Expected, Vocabulary};
use super::fields::{self, need_bound};
use crate::sim::check::Invariant;
use crate::sim::cluster::action::{Link, MessageFilter, NodeSelector};
use crate::sim::cluster::event::EVENTS;
use crate::sim::play::condition::{
    AND, Condition, ExpectedOutcome, MESSAGE_FIELDS, OUTCOMES, Same,
};
use crate::sim::play::names::{Name, node_word};
use crate::sim::play::observations::serial_text;
use crate::sim::play::parse_error::{ParseError, nearest};
use crate::sim::play::token::Symbol;
use crate::sim::play::verbs::clients::take_serial;

pub struct ConditionRow {
    pub word: &'static str,
    pub usage: &'static [&'static str],
    /// When it holds, in one sentence.
    pub sentence: &'static str,
    /// Example statements, which pass in any new cluster of five.
    pub example: &'static str,
    /// Parses what follows the keyword.
    read: fn(&mut Cursor<'_>) -> Result<Condition, ParseError>,
}

/// Every keyword that starts a condition. A node or a request name can start one too.
#[rustfmt::skip]
pub const CONDITIONS: &[ConditionRow] = &[
    row("leader", &["leader", "leader s1"], "The live leader of the highest term is this server; without a name, any server.",
        "elect s1; flush; expect leader s1", read_leader),
    row("no", &["no leader", "no violation INVARIANT"], "There is no live leader; or the invariant holds.",
        "expect no leader; expect no violation log-matching", read_negation),
    row("leaders", &["leaders OP N"], "The number of live leaders, whatever their terms.",
        "elect s1; flush; isolate s1; elect s2; flush; expect leaders = 2", |cursor| Ok(Condition::Leaders(need_bound(cursor)?))),
    row("all", &["all FIELD OP VALUE .."], "Every server is like this.",
        "elect s1; flush; expect all term=1 len=1", |cursor| read_field_tests(cursor, NodeSelector::All)),
    row("live", &["live FIELD OP VALUE .."], "Every server that is up is like this.",
        "crash s2; expect live role=follower", |cursor| read_field_tests(cursor, NodeSelector::Live)),
    row("same", &["same log [NODES]", "same kv [NODES]"], "These servers have equal logs, snapshots aside, or equal keys and values.",
        "elect s1; settle; expect same log; expect same kv s1 s2", read_same),
    row("inflight", &["inflight [LINK [KIND]] OP N"], "The number of messages in flight.",
        "elect s1; expect inflight s1->* vote = 4", |cursor| Ok(Condition::Inflight(take_filter_or_any(cursor)?, need_bound(cursor)?))),
    row("quiet", &["quiet"], "Nothing in flight could be delivered.",
        "elect s1; flush; expect quiet", |_| Ok(Condition::Quiet)),
    row("sent", &["sent [LINK [KIND]] OP N"], "The number of messages sent since the counters were reset.",
        "elect s1; flush; expect sent s1->s2 vote = 1", |cursor| Ok(Condition::Sent(take_filter_or_any(cursor)?, need_bound(cursor)?))),
    row("rejected", &["rejected [LINK] OP N"], "The number of rejected appends since the counters were reset.",
        "elect s1; settle; expect rejected = 0", |cursor| Ok(Condition::Rejected(cursor.take_link()?.unwrap_or(ANY_LINK), need_bound(cursor)?))),
    row("message", &["message LINK [KIND] FIELD OP VALUE"], "The first message of this kind says this.",
        "elect s1; expect message s1->s2 vote term=1", read_message),
    row("event", &["event KIND [s1] [WORD]", "event repeated [s1] c1:2"],
        "This has happened since the last `expect event`. With `c1:2`: a server has answered that command 2 of client 1 is already done.",
        "elect s1; expect event campaign s1", read_event),
    row("safe", &["safe"], "No invariant has been violated so far.",
        "elect s1; settle; expect safe", |_| Ok(Condition::Safe)),
    row("violation", &["violation INVARIANT"], "This invariant has been violated.",
        "set noop off; break majority; isolate s3 s4 s5; elect s1; flush; expect violation elected-by-quorum", |cursor| Ok(Condition::Violation { invariant: need_invariant(cursor)?, is: true })),
];

const fn row(
    word: &'static str,
    usage: &'static [&'static str],
    sentence: &'static str,
    example: &'static str,
    read: fn(&mut Cursor<'_>) -> Result<Condition, ParseError>,
) -> ConditionRow {
    ConditionRow { word, usage, sentence, example, read }
}

const ANY_LINK: Link = Link { from: None, to: None };
const ANY_MESSAGE: MessageFilter = MessageFilter { link: ANY_LINK, kind: None };

/// Parses one condition, or several joined by `and`, and stops after the last.
pub fn read_condition(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    let mut conditions = vec![read_single(cursor)?];
    while cursor.take_word(AND) {
        conditions.push(read_single(cursor)?);
    }
    if conditions.len() == 1 { Ok(conditions.remove(0)) } else { Ok(Condition::Each(conditions)) }
}

fn read_single(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    cursor.add_expected(Expected::AnyOf(Vocabulary::CONDITION));
    cursor.add_expected(Expected::AnyOf(Vocabulary::NODE));
    cursor.add_expected(Expected::AnyOf(Vocabulary::NAME));
    let Some(word) = cursor.peek_word() else {
        return Err(cursor.unexpected());
    };
    if node_word(word).is_some() {
        let node = cursor.need_node()?;
        return read_field_tests(cursor, NodeSelector::These(vec![node]));
    }
    if let Some(row) = CONDITIONS.iter().find(|row| row.word == word) {
        cursor.advance();
        return (row.read)(cursor);
    }
    if cursor.is_symbol(1, Symbol::Equal) || cursor.is_symbol(1, Symbol::NotEqual) {
        return read_request(cursor);
    }
    Err(cursor.unexpected())
}

fn read_leader(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    if let Some(node) = cursor.take_node()? {
        return Ok(Condition::Leader(Some(node)));
    }
    cursor.add_expected(Expected::AnyOf(Vocabulary::FIELD));
    cursor.add_expected(Expected::Word("max"));
    cursor.add_expected(Expected::End);
    // `leader` is a whole condition if it is followed by a goal's quoted text, by the `max N` of an `until`, or by
    // `and`.
    let is_finished = cursor.is_at_end() || cursor.is_quoted();
    if is_finished || matches!(cursor.peek_word(), Some("max" | AND)) {
        return Ok(Condition::Leader(None));
    }
    read_field_tests(cursor, NodeSelector::Leader)
}

fn read_negation(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    if cursor.take_word("leader") {
        Ok(Condition::NoLeader)
    } else if cursor.take_word("violation") {
        Ok(Condition::Violation { invariant: need_invariant(cursor)?, is: false })
    } else {
        Err(cursor.unexpected())
    }
}

fn need_invariant(cursor: &mut Cursor<'_>) -> Result<Invariant, ParseError> {
    cursor.need_word_of(Vocabulary::INVARIANT, Invariant::named)
}

fn read_field_tests(cursor: &mut Cursor<'_>, nodes: NodeSelector) -> Result<Condition, ParseError> {
    let mut tests = vec![fields::need_test(cursor)?];
    while let Some(test) = fields::take_test(cursor)? {
        tests.push(test);
    }
    Ok(Condition::At(nodes, tests))
}

fn read_same(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    let state = cursor.need_choice(&[("log", Same::Log), ("kv", Same::Kv)])?;
    let nodes = match cursor.take_node()? {
        None => cursor
            .take_choice(&[("all", NodeSelector::All), ("live", NodeSelector::Live)])
            .unwrap_or(NodeSelector::All),
        Some(first) => cursor.take_nodes_after(first)?,
    };
    Ok(Condition::Same(state, nodes))
}

fn read_request(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    let word = cursor.peek_name().unwrap_or("");
    let name = match Name::new(word) {
        Some(name) if cursor.scope().names.contains(&name) => name,
        _ => return Err(unknown_request(cursor, word)),
    };
    cursor.advance();
    let is_equal = fields::need_equality(cursor)?;
    let value = "a value in double quotes";
    let outcome = if cursor.is_quoted() {
        ExpectedOutcome::Value(cursor.need_bytes(value)?)
    } else {
        cursor.add_expected(Expected::Described(value));
        cursor.need_choice(OUTCOMES)?
    };
    Ok(Condition::Request { name, is: is_equal, outcome })
}

/// Returns the error for a request name that no earlier statement has defined.
fn unknown_request(cursor: &Cursor<'_>, word: &str) -> ParseError {
    let found = cursor.describe_next();
    let advice = match nearest(word, cursor.scope().names.iter().map(Name::as_str)) {
        Some(name) => format!("did you mean `{name}`?"),
        None => format!("name it first: `submit ... as {}`", found.trim_matches('`')),
    };
    ParseError::custom(cursor.position(), format!("no request is called {found}; {advice}"))
}

fn take_filter_or_any(cursor: &mut Cursor<'_>) -> Result<MessageFilter, ParseError> {
    Ok(cursor.take_filter()?.unwrap_or(ANY_MESSAGE))
}

fn read_message(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    let filter = cursor.need_filter()?;
    let field_named = |word: &str| MESSAGE_FIELDS.iter().find(|field| field.word == word);
    let field = cursor.need_word_of(Vocabulary::MESSAGE_FIELD, field_named)?;
    let comparison = fields::need_comparison(cursor, field.takes)?;
    Ok(Condition::Message(filter, field, comparison))
}

fn read_event(cursor: &mut Cursor<'_>) -> Result<Condition, ParseError> {
    let event_named = |word: &str| EVENTS.iter().find(|row| row.word == word);
    let row = cursor.need_word_of(Vocabulary::EVENT, event_named)?;
    let node = cursor.take_node()?;
    cursor.add_expected(Expected::Described("a reason or outcome"));
    let detail = match cursor.peek_word() {
        None | Some("max" | AND) => None,
        Some(_) if row.word == "repeated" && cursor.is_symbol(1, Symbol::Colon) => {
            take_serial(cursor)?.map(|serial| serial_text(serial).into())
        }
        Some(word) => {
            cursor.advance();
            Some(word.into())
        }
    };
    Ok(Condition::Event { kind: row.word, node, detail })
}
