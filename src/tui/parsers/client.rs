//! Client commands: set, get, delete and increment, with any keys and values.
//!
//! A value is the rest of the line, and needs no quotes. A line with two likely meanings is refused, and the error shows
//! how to type each of them.

use super::quotes::{split_quoted, split_unquoted, starts_with_quote};
use super::{first_word, is_one_of};
use crate::raft::command::Serial;
use crate::sim::cluster::action::{Request, RequestTarget};
use crate::sim::play::parse_error::nearest;
use crate::sim::play::print::quoted;
use crate::sim::play::statement::COUNT_MAX;
use crate::sim::play::typed_server;
use crate::sim::play::verbs::{AMOUNT_RULE, signed_amount, verb_called, verb_named};
use std::sync::Arc;

pub(crate) const FORMS: &str = "KEY=VALUE, KEY+=N, get KEY or del KEY";

const SET_VERBS: &str = "set put write";
const DELETE_VERBS: &str = "delete del rm remove unset";
const READ_VERBS: &str = "get read";
const INCREMENT_VERBS: &str = "incr inc incrby increment";
const DECREMENT_VERBS: &str = "decr dec decrby decrement";
/// Words that are ignored before a command.
const COMMAND_PREFIXES: &str = "submit redis-cli etcdctl";
/// Common commands of Redis, etcd, SQL and shells, which must not be mistaken for keys.
const UNSUPPORTED_VERBS: &str = "append auth cas cat clear config copy dbsize dump echo erase \
    exec exists expire fetch flushall flushdb getdel getset hdel help hget hgetall hkeys hset \
    info insert keys lease list llen lookup lpop lpush lrange ls member mget mset multi persist ping print publish query rename \
    rpop rpush sadd scan select setex setnx show smembers strlen subscribe ttl txn type unlink update watch zadd zrange";
/// Unsupported commands, each with the input to suggest instead.
const ALTERNATIVES: [(&str, &str); 3] = [
    ("keys scan ls list dump dbsize", "get KEY; outside this prompt, K shows all keys"),
    ("mset", "a=1 b=2"),
    ("mget", "get a; get b"),
];
/// Words that suggest that the text after a key is more than a value, as in `set x 5 EX 60`.
const OPTIONS: &str = "ex px exat pxat nx xx keepttl ttl";
/// Words that may stand between a key and its value, as in `set x to 5`.
const CONNECTIVES: &str = "to := <- -> ← :";

pub(crate) struct ClientCommand {
    /// The server that the line names, if any.
    pub(crate) target: Option<RequestTarget>,
    pub(crate) requests: Vec<Request>,
}

/// Parses a line of the client prompt.
pub(crate) fn parse(line: &str) -> Result<ClientCommand, String> {
    let line = strip_verb(line, COMMAND_PREFIXES).unwrap_or(line.trim());
    if let Some((server, key)) = strip_verb(line, "read").and_then(split_server) {
        let request = Request::Read { key: parse_single_key("read", key)? };
        return Ok(ClientCommand { target: Some(server), requests: vec![request] });
    }
    let before_verb = split_server(line).filter(|(_, rest)| is_explicit(rest));
    let after_verb =
        strip_verb(line, SET_VERBS).and_then(split_server).filter(|(_, rest)| is_pair(rest));
    let (target, line) = match before_verb.or(after_verb) {
        Some((server, rest)) => (Some(server), rest),
        None => (None, line),
    };
    let mut requests =
        split_commands(line).into_iter().map(parse_with_serial).collect::<Result<Vec<_>, _>>()?;
    if requests.len() > 1
        && requests
            .iter()
            .all(|request| matches!(request, Request::Set { .. } | Request::Increment { .. }))
    {
        requests = vec![Request::Together(requests.into())];
    }
    Ok(ClientCommand { target, requests })
}

/// Whether a line starts with `KEY=`, or with a verb of the store.
pub(crate) fn is_explicit(line: &str) -> bool {
    let verbs =
        [SET_VERBS, DELETE_VERBS, READ_VERBS, INCREMENT_VERBS, DECREMENT_VERBS, COMMAND_PREFIXES];
    is_pair(line) || verbs.iter().any(|verbs| strip_verb(line, verbs).is_some())
}

/// Like [`is_explicit`], but a server may come first.
pub(crate) fn is_addressed_or_explicit(line: &str) -> bool {
    is_explicit(line) || split_server(line).is_some_and(|(_, rest)| is_explicit(rest))
}

/// The verb of the play language with which a line starts, if it acts on the cluster and not on the store.
pub(crate) fn cluster_verb(line: &str) -> Option<&'static str> {
    let word = first_word(line).0.trim_start_matches(':').to_ascii_lowercase();
    let verb = verb_named(verb_called(&word).unwrap_or(&word))?;
    (verb.acts() && !is_explicit(line)).then_some(verb.word)
}

/// Strips one of the space-separated `verbs` from the start of a line. Returns `None` for a line like `delete = 5`,
/// where the word is a key.
fn strip_verb<'a>(line: &'a str, verbs: &str) -> Option<&'a str> {
    let (word, rest) = first_word(line);
    (is_one_of(word, verbs) && !starts_with_assignment(rest)).then_some(rest)
}

/// Splits off a server that is followed by more words: `s2 ..`, `@s2 ..` or `s2: ..`.
fn split_server(text: &str) -> Option<(RequestTarget, &str)> {
    let (server, rest) = typed_server::split_off(text.strip_prefix('@').unwrap_or(text))?;
    let rest = rest.strip_prefix(':').unwrap_or(rest).strip_prefix(' ')?;
    Some((server, rest.trim_start()))
}

pub(super) fn is_pair(text: &str) -> bool {
    split_key(text).is_some_and(|(_, rest)| starts_with_assignment(rest))
}

fn starts_with_assignment(text: &str) -> bool {
    ["=", "+=", "-="].iter().any(|sign| text.starts_with(sign))
}

/// Splits a line at semicolons, commas or spaces, but only if every part is a command.
fn split_commands(line: &str) -> Vec<&str> {
    // Keep `dn=cn=bob,dc=org` or a URL whole: its further `=` signs belong to the value.
    let is_one_word = !line.contains(char::is_whitespace);
    if is_one_word && line.split([',', ';']).any(|part| part.matches('=').count() > 1) {
        return vec![line];
    }
    let pairs = strip_verb(line, SET_VERBS).unwrap_or(line);
    let are_several_commands = |parts: &[&str], is_command: fn(&str) -> bool| {
        parts.len() > 1 && parts.iter().all(|part| is_command(part))
    };
    let statements = split_unquoted(line, ";");
    if are_several_commands(&statements, is_explicit) {
        return statements.into_iter().flat_map(split_commands).collect();
    }
    // If the line has a comma with a space after it, split only there, so that `1,000` stays whole.
    let comma = if pairs.contains(", ") { ", " } else { "," };
    let items = split_unquoted(pairs, comma);
    if are_several_commands(&items, is_pair) {
        return items.into_iter().flat_map(split_commands).collect();
    }
    let words = split_unquoted(pairs, " ");
    if are_several_commands(&words, is_pair) {
        return words;
    }
    vec![line]
}

/// Parses one command, which may end with a client's serial number, such as `c1:2`.
fn parse_with_serial(text: &str) -> Result<Request, String> {
    if let Some((command, serial)) = split_serial(text)
        && let Ok(request) = parse_request(command)
        && request.as_command().is_some()
    {
        return Ok(Request::Numbered { serial, what: Arc::new(request) });
    }
    parse_request(text)
}

/// Splits off a final `c1:2`, `from c1:2` or `from c1 2`.
fn split_serial(text: &str) -> Option<(&str, Serial)> {
    let start = text.to_ascii_lowercase().rfind(" c")?;
    let before = text[..start].trim_end();
    let numbers = &text[start + " c".len()..];
    let (command, (client, number)) = match before.strip_suffix(" from") {
        Some(command) => (command.trim_end(), numbers.split_once([':', ' '])?),
        None => (before, numbers.split_once(':')?),
    };
    let count =
        |text: &str| text.trim().parse().ok().filter(|count| (1..=COUNT_MAX).contains(count));
    Some((command, Serial { client: count(client)?, number: count(number)? }))
}

fn parse_request(text: &str) -> Result<Request, String> {
    if let Some(command) = text.strip_suffix(';') {
        return Err(format!(
            "type {command} without the semicolon, or put the text that ends with it in quotes"
        ));
    }
    if let Some(key) = strip_verb(text, "get") {
        Ok(Request::Get { key: parse_single_key("get", key)? })
    } else if let Some(key) = strip_verb(text, "read") {
        Ok(Request::Read { key: parse_single_key("read", key)? })
    } else if let Some(key) = strip_verb(text, DELETE_VERBS) {
        Ok(Request::Delete { key: parse_single_key("delete", key)? })
    } else if let Some(arguments) = strip_verb(text, INCREMENT_VERBS) {
        parse_increment(arguments, 1)
    } else if let Some(arguments) = strip_verb(text, DECREMENT_VERBS) {
        parse_increment(arguments, -1)
    } else if let Some(arguments) = strip_verb(text, SET_VERBS) {
        parse_write(arguments)
    } else {
        check_write_without_verb(text)?;
        parse_write(text)
    }
}

/// Splits off a key: quoted text, or everything up to a space or `=`. `None` if it is empty, or its quote is not closed.
fn split_key(text: &str) -> Option<(String, &str)> {
    let (key, rest) = if starts_with_quote(text) {
        split_quoted(text)?
    } else {
        let end = text.find(|character: char| character == '=' || character.is_whitespace());
        let (key, rest) = text.split_at(end.unwrap_or(text.len()));
        (key.to_owned(), rest)
    };
    (!key.is_empty()).then_some((key, rest.trim_start()))
}

fn parse_single_key(verb: &str, text: &str) -> Result<Arc<[u8]>, String> {
    let Some((key, rest)) = split_key(text) else {
        return Err(format!("a key is missing: type {verb} KEY"));
    };
    let has_pattern_or_option =
        !starts_with_quote(text) && (key.ends_with('*') || key.starts_with("--"));
    if has_pattern_or_option || !rest.is_empty() {
        return Err(format!(
            "{verb} takes one key, and no pattern: type {verb} KEY, or SERVER {verb} KEY. If all of that is the key, type {verb} {}",
            quoted(text)
        ));
    }
    Ok(key.as_bytes().into())
}

/// Parses `KEY`, `KEY N` or `KEY by N`.
fn parse_increment(text: &str, sign: i128) -> Result<Request, String> {
    let (key, rest) = split_key(text).ok_or("a key is missing: type KEY+=N, or KEY-=N")?;
    let amount = strip_verb(rest, "by").unwrap_or(rest);
    increment(&key, if amount.is_empty() { "1" } else { amount }, sign)
}

fn increment(key: &str, amount: &str, sign: i128) -> Result<Request, String> {
    let (number, rest) = first_word(amount.trim());
    let by = signed_amount(number, sign).ok_or_else(|| format!("{AMOUNT_RULE}, as in bal+=10"))?;
    if !rest.is_empty() {
        return Err(
            "only a client (c1, c2, ...) and a number may follow the amount, as in bal+=10 c1:1"
                .to_owned(),
        );
    }
    Ok(Request::Increment { key: key.as_bytes().into(), by })
}

/// Parses `KEY=VALUE`, `KEY VALUE`, `KEY+=N` or `KEY-=N`.
fn parse_write(text: &str) -> Result<Request, String> {
    let (key, rest) =
        split_key(text).ok_or("a key is missing: type set KEY VALUE, or KEY=VALUE")?;
    let before = &text[..text.len() - rest.len()];
    let typed_key = before.trim_end();
    for (symbol, sign) in [('+', 1), ('-', -1)] {
        // In `n+=1`, `split_key` leaves the sign on the key. `c++=1` still sets `c++`.
        let name = before
            .strip_suffix(symbol)
            .filter(|it| it.ends_with(|last| last != '+' && last != '-'));
        let (name, rest) =
            name.map_or((&*key, rest.strip_prefix(symbol)), |name| (name, Some(rest)));
        if let Some(amount) = rest.and_then(|rest| rest.strip_prefix('=')) {
            return increment(name, amount, sign);
        }
    }
    let value = rest.strip_prefix('=').unwrap_or(rest).trim_start();
    if value.is_empty() {
        return Err(format!(
            "a value is missing: type set {typed_key} VALUE, or {typed_key}=\"\" for an empty one"
        ));
    }
    let literal = format!("{typed_key}={}", quoted(value));
    if rest.starts_with("==") || rest.starts_with("=>") {
        return Err(unsupported(&format!(
            "get {typed_key} or {typed_key}=VALUE, or {literal} if that is the value"
        )));
    }
    if let Some(name) = before.strip_suffix(['+', '-', '*', ':', '!', '<', '>'])
        && name.ends_with(char::is_alphanumeric)
    {
        return Err(unsupported(&format!(
            "{name}=VALUE, or {}={value} if that is the key",
            quoted(&key)
        )));
    }
    let has_second_pair = rest.starts_with('=') && is_pair(first_word(value).1);
    if !starts_with_quote(value) && (has_second_pair || has_later_command(value)) {
        return Err(format!(
            "type one command at a time, or {literal} if all of that is the value"
        ));
    }
    if !rest.starts_with('=') && has_foreign_syntax(value) {
        return Err(format!(
            "set takes only a key and a value: type KEY=VALUE, or SERVER KEY=VALUE. If all of that is the value, type {literal}"
        ));
    }
    let value = match split_quoted(value) {
        Some((content, "")) => content,
        _ if starts_with_quote(value) => {
            return Err(format!(
                "the closing quote must end the value; to store the text as it is, type {literal}"
            ));
        }
        _ => value.to_owned(),
    };
    Ok(Request::Set { key: key.as_bytes().into(), value: value.as_bytes().into() })
}

/// Whether a value seems to go on with another command, as in `1, get x`.
fn has_later_command(value: &str) -> bool {
    let mut statements = value.split(';').skip(1).chain(value.split("&&").skip(1)).map(str::trim);
    let is_command =
        |part: &str| is_unsupported(part) || (part.contains(' ') && is_addressed_or_explicit(part));
    statements.any(is_command) || value.split(", ").skip(1).any(is_explicit)
}

fn is_unsupported(line: &str) -> bool {
    is_one_of(first_word(line).0, UNSUPPORTED_VERBS) || cluster_verb(line).is_some()
}

/// Whether a value seems to include more, such as Redis's `EX 60`, the `to` of `set x to 5`, or a server.
fn has_foreign_syntax(value: &str) -> bool {
    let is_server =
        |word: &str| typed_server::parse(word).is_some() && word.starts_with(['s', 'S']);
    let is_option = |word: &&str| {
        is_one_of(word, OPTIONS)
            || word.strip_prefix("--").is_some_and(|name| !name.is_empty())
            || word.strip_prefix('@').is_some_and(is_server)
    };
    match &split_unquoted(value, " ")[..] {
        [_, .., last] if is_server(last) => true,
        [first, rest @ ..] if !rest.is_empty() => {
            is_one_of(first, CONNECTIVES) || rest.iter().any(is_option)
        }
        _ => false,
    }
}

/// Accepts `KEY=VALUE` and `x 5`, but rejects a line whose first word is more likely a command than a key.
fn check_write_without_verb(text: &str) -> Result<(), String> {
    if is_pair(text) || starts_with_quote(text) {
        return Ok(());
    }
    let (word, rest) = first_word(text);
    if let Some((_, instead)) = ALTERNATIVES.iter().find(|(verbs, _)| is_one_of(word, verbs)) {
        return Err(unsupported(instead));
    }
    let has_operator = rest.starts_with(['+', '-', '*']) && rest[1..].starts_with(['=', '+', '-']);
    if is_unsupported(text) || rest.is_empty() || word.contains(['(', '{', '=']) || has_operator {
        return Err(unsupported(FORMS));
    }
    let has_second_key = is_pair(rest) && rest.starts_with(char::is_alphanumeric);
    let has_more = split_unquoted(rest, " ").len() > 1 || has_second_key;
    if let Some(verb) = misspelled_verb(word, has_more) {
        return Err(format!(
            "did you mean {verb} {rest}? To write a key named {word}, type {word}=VALUE"
        ));
    }
    if has_more || word.ends_with(':') {
        return Err(format!(
            "`{word}` is not set, get or delete: type a line such as x=5, s2 x=5 or x+=1 c1:1. Put quotes around a key that has spaces"
        ));
    }
    Ok(())
}

fn misspelled_verb(word: &str, has_value: bool) -> Option<&'static str> {
    let word = word.to_ascii_lowercase();
    if has_value {
        return nearest(&word, SET_VERBS.split(' '));
    }
    // Many real keys, such as `pet`, are one edit away from `get`. A typo usually swaps, repeats or omits a letter, so
    // accept only words made of the verb's own letters.
    nearest(&word, ["get", "del", "delete"])
        .filter(|verb| word.chars().all(|letter| verb.contains(letter)))
}

fn unsupported(instead: &str) -> String {
    format!("the store has only set, get, delete and incr: type {instead}")
}
