//! Verbs for client requests, membership changes and snapshots.

use super::arguments::{AS_NAME, Argument, NODE, NODES, REQUEST, action_form, spaced, syntax};
use super::{Form, Syntax, Verb, verb};
use crate::raft::command::{KEY_BYTES_MAX, Serial, VALUE_BYTES_MAX};
use crate::raft::ids::{Index, NODES_MAX, NodeId, NodeSet};
use crate::raft::node::{ChangeKind, MemberChange};
use crate::sim::cluster::action::{Action, NetworkAction, NodeAction, Request, RequestTarget};
use crate::sim::exam::GivenCommand;
use crate::sim::play::names::{node_word, number_after};
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::{Expected, Vocabulary};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::{quoted, value_text, value_text_quoted_if};
use crate::sim::play::statement::{COMPARED_MAX, COUNT_MAX, Instruction};
use crate::sim::play::token::{Symbol, Token};
use std::sync::Arc;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("submit", &["submit [s1] set KEY VALUE [as NAME]", "submit [s1] KEY=VALUE [as NAME]",
            "submit [s1] KEY=VALUE KEY=VALUE ..", "submit [s1] KEY+=N|KEY-=N [as NAME]", "submit [s1] incr|decr KEY [N] [as NAME]",
            "submit [s1] del|delete KEY [as NAME]", "submit [s1] get KEY [as NAME]",
            "submit .. from c1 N [as NAME]"],
        "Sends a client's request to a server, or to the leader; or several that arrive together.",
        "elect s1; settle; submit x=5 as write; submit s1 get x; submit x=6 from c1 1",
        Form::Action(Syntax { read: read_submit, write: write_submit })),
    verb("retry", &["retry [s1] [REQUEST] [as NAME]"],
        "Sends an earlier request again, by default the last command that was left without an answer, or else the newest.",
        "elect s1; settle; submit bal+=10 from c1 1 as w; settle; retry w as again; settle; expect again = \"10\"",
        Form::Action(syntax!(
            |target: OPTIONAL_TARGET, choice: REQUEST, name: AS_NAME| Instruction::Act {
                action: Action::Retry(target, choice),
                name,
            }))),
    verb("load", &["load N", "load off"],
        "Makes a client write every N ticks, or stop.",
        "load 10", action_form!(|interval: COUNT_OR_OFF| Action::Load(interval))),
    verb("transfer", &["transfer s1|leader s2 [as NAME]"],
        "Asks a leader to transfer its leadership to another server.",
        "elect s1; settle; transfer s1 s2 as handover; settle; expect leader s2", Form::Action(syntax!(
            |target: TARGET, to: NODE, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Transfer { to }),
                name,
            }))),
    verb("learner", &["learner [s1] s6 [as NAME]"],
        "Asks the leader to add a member that copies the log, but has no vote.",
        "elect s1; settle; learner s6 as copies; settle; expect copies = ok; expect s1 learners={s6}",
        Form::Action(syntax!(
            |target: TARGET_BEFORE_NODE, node: NODE_OR_NEW, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Members(MemberChange { what: ChangeKind::Learner, node })),
                name,
            }))),
    verb("promote", &["promote [s1] s6 [as NAME]"],
        "Asks the leader to give a learner a vote; refused until it has caught up.",
        "elect s1; settle; learner s6; settle; promote s6; settle; expect s6 voters={s1 s2 s3 s4 s5 s6}",
        Form::Action(syntax!(
            |target: TARGET_BEFORE_NODE, node: NODE, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Members(MemberChange { what: ChangeKind::Promote, node })),
                name,
            }))),
    verb("add", &["add [s1] s6 [as NAME]"],
        "Asks the leader to add a member that votes at once, caught up or not.",
        "elect s1; settle; add s6; settle; expect s6 voters={s1 s2 s3 s4 s5 s6}", Form::Action(syntax!(
            |target: TARGET_BEFORE_NODE, node: NODE_OR_NEW, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Members(MemberChange { what: ChangeKind::Add, node })),
                name,
            }))),
    verb("remove", &["remove [s1] s5 [as NAME]"],
        "Asks the leader to remove a member.",
        "elect s1; settle; remove s5; settle; expect s1 voters={s1 s2 s3 s4}", Form::Action(syntax!(
            |target: TARGET_BEFORE_NODE, node: NODE, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Members(MemberChange { what: ChangeKind::Remove, node })),
                name,
            }))),
    verb("members", &["members s1 s2 .. [at s1] [as NAME]"],
        "Asks the leader to make these servers the voters, by joint consensus; starts those that are new.",
        "elect s1; settle; members s1 s2 s6 s7 as change; settle; expect change = ok; expect s7 voters={s1 s2 s6 s7}",
        Form::Action(syntax!(
            |voters: NEW_VOTERS, target: AT_TARGET, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Voters(voters)),
                name,
            }))),
    verb("address", &["address s6 \"HOST:PORT\""],
        "Puts an address into the entry that will add a server, as server processes do.",
        "elect s1; settle; address s6 \"db6:7006\"; learner s6",
        action_form!(|node: NODE_OR_NEW, address: ADDRESS| Action::Network(NetworkAction::Address(node, address)))),
    verb("snapshot", &["snapshot NODES [INDEX]"],
        "Replaces the entries up to INDEX, or all applied ones, with a snapshot.",
        "elect s1; settle; submit x=5; settle; snapshot s1; expect s1 first=3 kv.x=5",
        action_form!(|nodes: NODES, last_index: LAST_INDEX| Action::Node(nodes, NodeAction::Snapshot(last_index)))),
    verb("read", &["read [s1] KEY [as NAME]"],
        "Reads from the leader's store, once it knows that it still leads; with `followerreads`, from any store.",
        "elect s1; settle; submit x=5; settle; read x as seen; settle; expect seen = \"5\"", Form::Action(syntax!(
            |target: OPTIONAL_TARGET, key: KEY_OR_WHOLE_STORE, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Read { key }),
                name,
            }))),
    verb("peek", &["peek s1 KEY [as NAME]"],
        "Reads from a server's store at once, whether it is up to date or not.",
        "elect s1; settle; submit x=5; settle; peek s2 x as seen; expect seen = \"5\"", Form::Action(syntax!(
            |target: TARGET, key: KEY, name: AS_NAME| Instruction::Act {
                action: Action::Submit(target, Request::Peek { key }),
                name,
            }))),
];

/// The last entry that a snapshot covers; by default, the last applied one.
const LAST_INDEX: Argument<Option<Index>> = Argument {
    read: |cursor| Ok(cursor.take_number(1..=COMPARED_MAX)?.map(Index)),
    write: |last_index| last_index.map_or_else(String::new, spaced),
};

/// The node to ask: `s1` or `leader`.
const TARGET: Argument<RequestTarget> = Argument {
    read: |cursor| {
        if cursor.take_word("leader") {
            Ok(RequestTarget::Leader)
        } else {
            cursor.need_node().map(RequestTarget::Node)
        }
    },
    write: |target| match target {
        RequestTarget::Leader => spaced("leader"),
        RequestTarget::Node(node) => spaced(node),
    },
};

/// `[at s1]`: the node to ask, by default the leader.
const AT_TARGET: Argument<RequestTarget> = Argument {
    read: |cursor| {
        if cursor.take_word("at") { (TARGET.read)(cursor) } else { Ok(RequestTarget::Leader) }
    },
    write: |target| match target {
        RequestTarget::Leader => String::new(),
        RequestTarget::Node(node) => format!(" at {node}"),
    },
};

const NEW_VOTERS: Argument<NodeSet> =
    Argument { read: need_new_voters, write: |voters| spaced(voters.listed()) };

/// Parses servers in any order. Those that do not exist yet must continue the numbering without a gap.
fn need_new_voters(cursor: &mut Cursor<'_>) -> Result<NodeSet, ParseError> {
    let start = cursor.position();
    let has_brace = cursor.is_symbol(0, Symbol::OpenSet) && cursor.take_symbol(Symbol::OpenSet);
    let mut voters = NodeSet::EMPTY;
    loop {
        cursor.add_expected(Expected::AnyOf(Vocabulary::NODE_OR_NEW));
        // A comma is part of a word, so `s1,s2` is one word.
        let names = cursor.peek_word().map(|word| word.split(',').filter(|name| !name.is_empty()));
        let Some(nodes) = names.and_then(|names| names.map(node_word).collect::<Option<Vec<_>>>())
        else {
            break;
        };
        for node in nodes {
            let problem = if node.0 > NODES_MAX {
                format!("a cluster has at most {NODES_MAX} servers")
            } else if voters.insert(node) {
                continue;
            } else {
                format!("`{node}` is named twice")
            };
            return Err(ParseError::custom(cursor.position(), problem));
        }
        cursor.advance();
    }
    if voters.is_empty() {
        return Err(cursor.unexpected());
    }
    if has_brace {
        cursor.need_symbol(Symbol::CloseSet)?;
    }
    let all = NodeSet::first(cursor.scope().nodes).union(voters);
    if let Some(gap) = NodeSet::first(all.len() as u64).difference(all).iter().next() {
        let message =
            format!("new servers are numbered without gaps, and `{gap}` does not exist yet");
        return Err(ParseError::custom(start, message));
    }
    Ok(voters)
}

fn read_submit(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let target = take_target(cursor)?;
    let request =
        if is_assignment(cursor) { need_assignment(cursor)? } else { need_request(cursor)? };
    let has_more_writes =
        matches!(request, Request::Set { .. } | Request::Increment { .. }) && is_assignment(cursor);
    if has_more_writes {
        let mut requests = vec![request];
        while is_assignment(cursor) {
            requests.push(need_assignment(cursor)?);
        }
        let action = Action::Submit(target, Request::Together(requests.into()));
        return Ok(Instruction::Act { action, name: None });
    }
    let request = match take_serial(cursor)? {
        Some(serial) => Request::Numbered { serial, what: Arc::new(request) },
        None => request,
    };
    let name = cursor.take_as_name()?;
    Ok(Instruction::Act { action: Action::Submit(target, request), name })
}

/// Parses the command of an entry in a `preset`, which is written as for `submit`.
pub(in crate::sim::play) fn need_preset_command(
    cursor: &mut Cursor<'_>,
) -> Result<GivenCommand, ParseError> {
    let has_verb = !is_assignment(cursor)
        && matches!(cursor.peek_word(), Some("del" | "delete" | "get" | "incr" | "decr"));
    let request = if has_verb { need_request(cursor)? } else { need_assignment(cursor)? };
    // Without `from`, a word before a colon is the next entry's term.
    let serial = if cursor.peek_word() == Some("from") { take_serial(cursor)? } else { None };
    let command = request.as_command().ok_or_else(|| cursor.unexpected())?;
    Ok(GivenCommand::new(command, serial))
}

/// Takes `from c7 3`, or `c7:3` as logs display it: command 3 of client 7.
pub(in crate::sim::play) fn take_serial(
    cursor: &mut Cursor<'_>,
) -> Result<Option<Serial>, ParseError> {
    let is_short_form = cursor.peek_word().is_some() && cursor.is_symbol(1, Symbol::Colon);
    let has_from = cursor.take_word("from");
    if !has_from && !is_short_form {
        return Ok(None);
    }
    cursor.add_expected(Expected::Described("a client such as `c1`"));
    let client = match cursor.peek_word().and_then(|word| number_after('c', word)) {
        Some(client) if client <= COUNT_MAX => client,
        _ => return Err(cursor.unexpected()),
    };
    cursor.advance();
    if cursor.is_symbol(0, Symbol::Colon) {
        cursor.advance();
    }
    Ok(Some(Serial { client, number: cursor.need_count()? }))
}

/// Formats a request without its target server: `set x 5` for a `submit`, or with its own verb, as in `read x`.
pub fn request_text(request: &Request) -> String {
    // A `peek` statement always names its server, so the usual printer cannot be used.
    if let Request::Peek { key } = request {
        return format!("peek{}", (KEY.write)(key));
    }
    let instruction = Instruction::act(Action::Submit(RequestTarget::Leader, request.clone()));
    match write_submit(&instruction) {
        Some(arguments) => arguments.trim_start().to_owned(),
        None => super::instruction_text(&instruction),
    }
}

fn write_submit(instruction: &Instruction) -> Option<String> {
    let Instruction::Act { action: Action::Submit(target, request), name } = instruction else {
        return None;
    };
    let target = (OPTIONAL_TARGET.write)(target);
    let name = (AS_NAME.write)(name);
    match request {
        Request::Together(requests) => Some(target + &write_assignments(requests)?),
        Request::Numbered { serial: Serial { client, number }, what: request } => {
            Some(format!("{target} {} from c{client} {number}{name}", command_text(request)?))
        }
        _ => Some(format!("{target} {}{name}", command_text(request)?)),
    }
}

/// ` x=5 y+=7`; `None` unless every request is a set or an increment.
fn write_assignments(requests: &[Request]) -> Option<String> {
    let assignment = |request: &Request| {
        let is_assignment = matches!(request, Request::Set { .. } | Request::Increment { .. });
        Some(spaced(request.as_command().filter(|_| is_assignment)?.operands(value_text)))
    };
    requests.iter().map(assignment).collect()
}

/// `set x 5`, `x+=5`, `del x` or `get x`; `None` for any other request.
fn command_text(request: &Request) -> Option<String> {
    let key_text = |key: &[u8]| value_text_quoted_if(key, |key| node_word(key).is_some());
    match request {
        Request::Set { key, value } => Some(format!("set {} {}", key_text(key), value_text(value))),
        Request::Delete { key } => Some(format!("del {}", key_text(key))),
        Request::Get { key } => Some(format!("get {}", key_text(key))),
        Request::Increment { .. } => Some(request.as_command()?.operands(value_text)),
        _ => None,
    }
}

const COUNT_OR_OFF: Argument<Option<u64>> = Argument {
    read: |cursor| if cursor.take_word("off") { Ok(None) } else { cursor.need_count().map(Some) },
    write: |count| count.map_or_else(|| spaced("off"), spaced),
};

/// The node to ask; by default, the leader.
const OPTIONAL_TARGET: Argument<RequestTarget> = Argument {
    read: take_target,
    write: |target| match target {
        RequestTarget::Leader => String::new(),
        RequestTarget::Node(node) => spaced(node),
    },
};

/// Like [`OPTIONAL_TARGET`], for verbs that take another node next. `add s1 s6` asks s1, and `add s6` asks the leader.
const TARGET_BEFORE_NODE: Argument<RequestTarget> = Argument {
    read: |cursor| {
        let second_word = cursor.peek(1).and_then(Token::as_word);
        if second_word.is_some_and(|word| node_word(&word.to_ascii_lowercase()).is_some()) {
            return (TARGET.read)(cursor);
        }
        Ok(RequestTarget::Leader)
    },
    write: OPTIONAL_TARGET.write,
};

const NODE_OR_NEW: Argument<NodeId> =
    Argument { read: |cursor| cursor.need_node_or_new(), write: |node| spaced(node) };

const ADDRESS: Argument<Arc<str>> = Argument {
    read: |cursor| cursor.need_quoted("an address in double quotes").map(Arc::from),
    write: |address| spaced(quoted(address)),
};

/// A key, printed in quotes if it would be mistaken for a node.
const KEY: Argument<Arc<[u8]>> = Argument {
    read: need_key,
    write: |key| {
        spaced(value_text_quoted_if(key, |key| node_word(key).is_some() || key == "leader"))
    },
};

/// A key, or `""` for the whole store.
const KEY_OR_WHOLE_STORE: Argument<Arc<[u8]>> = Argument {
    read: |cursor| {
        if cursor.peek(0).and_then(Token::content).is_some_and(|key| key.text.is_empty()) {
            return cursor.need_bytes("a key");
        }
        need_key(cursor)
    },
    write: KEY.write,
};

/// Takes the server to ask, which defaults to the leader. A word before `=` is always a key, even in `s1=5`.
fn take_target(cursor: &mut Cursor<'_>) -> Result<RequestTarget, ParseError> {
    if !is_assignment(cursor) {
        if let Some(node) = cursor.take_node()? {
            return Ok(RequestTarget::Node(node));
        }
        // The word `leader` is optional.
        cursor.take_word("leader");
    }
    Ok(RequestTarget::Leader)
}

/// Whether the next tokens are `KEY=`, `KEY+=` or `KEY-=`.
fn is_assignment(cursor: &Cursor<'_>) -> bool {
    let signs = [Symbol::Equal, Symbol::PlusEqual, Symbol::MinusEqual];
    cursor.peek(0).and_then(Token::content).is_some()
        && signs.iter().any(|sign| cursor.is_symbol(1, *sign))
}

fn need_assignment(cursor: &mut Cursor<'_>) -> Result<Request, ParseError> {
    let key = need_key(cursor)?;
    for (symbol, sign) in [(Symbol::PlusEqual, 1), (Symbol::MinusEqual, -1)] {
        if cursor.is_symbol(0, symbol) {
            cursor.advance();
            return Ok(Request::Increment { key, by: need_amount(cursor, sign)? });
        }
    }
    cursor.need_symbol(Symbol::Equal)?;
    let value = need_value(cursor)?;
    Ok(Request::Set { key, value })
}

/// Parses a whole number, and multiplies it by `sign`.
fn need_amount(cursor: &mut Cursor<'_>, sign: i128) -> Result<i64, ParseError> {
    let position = cursor.position();
    let bytes = cursor.need_bytes("a whole number")?;
    let amount = str::from_utf8(&bytes).ok().and_then(|text| signed_amount(text, sign));
    amount.ok_or_else(|| ParseError::custom(position, AMOUNT_RULE))
}

pub(crate) const AMOUNT_RULE: &str = "a counter changes by a whole number that fits into 64 bits";

/// The number in `text` times `sign`, if that fits.
pub(crate) fn signed_amount(text: &str, sign: i128) -> Option<i64> {
    text.parse::<i128>().ok()?.checked_mul(sign)?.try_into().ok()
}

fn need_request(cursor: &mut Cursor<'_>) -> Result<Request, ParseError> {
    if cursor.take_word("set") {
        let key = need_key(cursor)?;
        // `set x=5` is accepted as well as `set x 5`.
        if cursor.is_symbol(0, Symbol::Equal) {
            cursor.advance();
        }
        let value = need_value(cursor)?;
        return Ok(Request::Set { key, value });
    }
    if cursor.take_word("del") || cursor.take_word("delete") {
        let key = need_key(cursor)?;
        return Ok(Request::Delete { key });
    }
    if cursor.take_word("get") {
        let key = need_key(cursor)?;
        return Ok(Request::Get { key });
    }
    if let Some(sign) = cursor.take_choice(&[("incr", 1), ("decr", -1)]) {
        let key = need_key(cursor)?;
        let has_amount = cursor.is_quoted()
            || cursor
                .peek_word()
                .is_some_and(|word| word.starts_with(|it: char| it.is_ascii_digit() || it == '-'));
        let by = if has_amount { need_amount(cursor, sign.into())? } else { sign.into() };
        return Ok(Request::Increment { key, by });
    }
    cursor.add_expected(Expected::Described("`KEY=VALUE`"));
    Err(cursor.unexpected())
}

fn need_key(cursor: &mut Cursor<'_>) -> Result<Arc<[u8]>, ParseError> {
    let position = cursor.position();
    let key = cursor.need_bytes("a key")?;
    if (1..=KEY_BYTES_MAX).contains(&key.len()) {
        return Ok(key);
    }
    let message = format!("a key must be 1 to {KEY_BYTES_MAX} bytes long, not {}", key.len());
    Err(ParseError::custom(position, message))
}

fn need_value(cursor: &mut Cursor<'_>) -> Result<Arc<[u8]>, ParseError> {
    let position = cursor.position();
    let value = cursor.need_bytes("a value")?;
    if value.len() <= VALUE_BYTES_MAX {
        return Ok(value);
    }
    let message = format!("a value must be at most {VALUE_BYTES_MAX} bytes long");
    Err(ParseError::custom(position, message))
}
