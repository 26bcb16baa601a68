//! The table of Redis commands, and the parser of their arguments. Errors have Redis' wording where it has one.

use super::info::InfoSections;
use super::keys::{self, Query, SCAN_KEYS_MAX};
use super::output::RedisReply;
use super::password::Login;
use super::resp::integer;
use super::status::StatusReport;
use crate::raft::command::{Command, KEY_BYTES_MAX, VALUE_BYTES_MAX};
use std::sync::Arc;

/// An error quotes at most this much of a client's request.
const QUOTED_BYTES_MAX: usize = 128;
const NAME_BYTES_MAX: usize = 1024;
/// The same default as in Redis.
const SCAN_COUNT_DEFAULT: usize = 10;

#[derive(Debug)]
pub enum RedisCommand<'a> {
    Write(Command<'a>),
    Read(Query),
    Report(StatusReport),
    Auth(Login<'a>),
    /// The protocol version and the client name to use from now on, and a login, if given.
    Hello {
        version: Option<u8>,
        name: Option<&'a [u8]>,
        login: Option<Login<'a>>,
    },
    SetName(&'a [u8]),
    GetName,
    Id,
    Multi,
    Exec,
    Discard,
    Quit,
    /// A `PING`, with its reply.
    Ping(RedisReply),
    /// A command that the parser has already answered, such as `ECHO` or an invalid one.
    Reply(RedisReply),
}

type Args<'a> = [&'a [u8]];

/// Parses the arguments after a command's name. An error is the text of the reply.
type Parse = for<'a> fn(&Args<'a>) -> Result<RedisCommand<'a>, String>;

struct CommandSpec {
    name: &'static str,
    /// The number of arguments, including the name; a negative number is a minimum.
    arity: i8,
    /// Its flag in the reply to `COMMAND`.
    flag: &'static str,
    /// The position of its last key: 0 if it has none, -1 if all its arguments are keys.
    last_key: i8,
    parse: Parse,
}

const fn spec(
    name: &'static str,
    arity: i8,
    flag: &'static str,
    last_key: i8,
    parse: Parse,
) -> CommandSpec {
    CommandSpec { name, arity, flag, last_key, parse }
}

impl CommandSpec {
    /// Whether a request may have this many arguments, including the name.
    fn accepts(&self, count: usize) -> bool {
        let arity = usize::from(self.arity.unsigned_abs());
        if self.arity < 0 { count >= arity } else { count == arity }
    }
}

// The columns: name, arity, flag, last key, parser.
#[rustfmt::skip]
const COMMANDS: &[CommandSpec] = &[
    spec("get", 2, "readonly", 1, |args| Ok(RedisCommand::Read(Query::Get(parse_key(args[0])?.into())))),
    spec("set", -3, "write", 1, parse_set_args),
    spec("del", -2, "write", -1, parse_delete_args),
    spec("mget", -2, "readonly", -1, |args| Ok(RedisCommand::Read(Query::MGet(owned_keys(args))))),
    spec("exists", -2, "readonly", -1, |args| Ok(RedisCommand::Read(Query::Exists(owned_keys(args))))),
    spec("dbsize", 1, "readonly", 0, |_| Ok(RedisCommand::Read(Query::Size))),
    spec("keys", 2, "readonly", 0, |args| Ok(RedisCommand::Read(Query::Keys(parse_pattern(args[0])?)))),
    spec("scan", -2, "readonly", 0, parse_scan_args),
    spec("ping", -1, "fast", 0, parse_ping_args),
    spec("echo", 2, "fast", 0, |args| Ok(RedisCommand::Reply(RedisReply::bulk(args[0])))),
    spec("select", 2, "fast", 0, parse_select_args),
    spec("info", -1, "stale", 0, |args| Ok(RedisCommand::Report(StatusReport::Info(InfoSections::named(args))))),
    spec("auth", -2, "fast", 0, parse_auth_args),
    spec("hello", -1, "fast", 0, parse_hello_args),
    spec("client", -2, "stale", 0, parse_client_args),
    spec("cluster", -2, "stale", 0, parse_cluster_args),
    spec("command", -1, "stale", 0, parse_command_args),
    spec("config", -2, "stale", 0, parse_config_args),
    // These two have no effect: reads always go to the leader.
    spec("readonly", 1, "fast", 0, |_| Ok(RedisCommand::Reply(RedisReply::OK))),
    spec("readwrite", 1, "fast", 0, |_| Ok(RedisCommand::Reply(RedisReply::OK))),
    // These two take any arguments: even after a malformed `MULTI`, the commands up to `EXEC` must be refused.
    spec("multi", -1, "fast", 0, |_| Ok(RedisCommand::Multi)),
    spec("exec", -1, "stale", 0, |_| Ok(RedisCommand::Exec)),
    spec("discard", 1, "fast", 0, |_| Ok(RedisCommand::Discard)),
    spec("quit", -1, "fast", 0, |_| Ok(RedisCommand::Quit)),
];

pub fn parse_command<'a>(args: &Args<'a>) -> RedisCommand<'a> {
    let Some((name, rest)) = args.split_first() else {
        return RedisCommand::Reply(RedisReply::Nil);
    };
    let parsed = match find_command(name) {
        Some(spec) if spec.accepts(args.len()) => (spec.parse)(rest),
        Some(spec) => Err(wrong_arity(spec.name)),
        None => Err(unknown_command(name, rest)),
    };
    parsed.unwrap_or_else(|reason| RedisCommand::Reply(RedisReply::Error(reason)))
}

fn find_command(name: &[u8]) -> Option<&'static CommandSpec> {
    COMMANDS.iter().find(|spec| name.eq_ignore_ascii_case(spec.name.as_bytes()))
}

fn unknown_command(name: &[u8], rest: &Args<'_>) -> String {
    let mut quoted_args = String::new();
    for arg in rest {
        let free_bytes = QUOTED_BYTES_MAX.saturating_sub(quoted_args.len());
        if free_bytes == 0 {
            break;
        }
        quoted_args = format!("{quoted_args}'{}' ", quote(&arg[..arg.len().min(free_bytes)]));
    }
    let intro = if rest.is_empty() { "" } else { ", with args beginning with: " };
    format!("ERR unknown command '{}'{intro}{quoted_args}", quote(name))
}

fn quote(arg: &[u8]) -> String {
    crate::raft::text::visible_bytes(&arg[..arg.len().min(QUOTED_BYTES_MAX)]).into_owned()
}

fn wrong_arity(name: &str) -> String {
    format!("ERR wrong number of arguments for '{name}' command")
}

/// A subcommand or an option in lower case, and its arguments.
fn split_subcommand<'a, 'w>(args: &'w Args<'a>) -> (String, &'w Args<'a>) {
    (quote(args[0]).to_ascii_lowercase(), &args[1..])
}

/// Returns the error for an unknown subcommand, or for one of `subcommands` with the wrong number of arguments.
fn unknown_subcommand(command: &str, args: &Args<'_>, subcommands: &[&str]) -> String {
    let (name, _) = split_subcommand(args);
    if subcommands.contains(&name.as_str()) {
        return wrong_arity(&format!("{command}|{name}"));
    }
    format!(
        "ERR unknown subcommand '{}' of '{command}'; supported subcommands: {}",
        quote(args[0]),
        subcommands.join(", ")
    )
}

/// Copies keys. An overlong key is replaced by the empty key, since neither can exist in the store.
fn owned_keys(args: &Args<'_>) -> Vec<Arc<[u8]>> {
    args.iter().map(|arg| parse_key(arg).unwrap_or_default().into()).collect()
}

fn parse_key(arg: &[u8]) -> Result<&[u8], String> {
    if !(1..=KEY_BYTES_MAX).contains(&arg.len()) {
        return Err(format!("ERR a key must be 1 to {KEY_BYTES_MAX} bytes long"));
    }
    Ok(arg)
}

fn parse_pattern(arg: &[u8]) -> Result<Vec<u8>, String> {
    if arg.len() > KEY_BYTES_MAX {
        return Err(format!("ERR a pattern must be at most {KEY_BYTES_MAX} bytes"));
    }
    Ok(arg.to_vec())
}

fn parse_number(arg: &[u8]) -> Result<i64, String> {
    integer(arg).ok_or_else(|| "ERR value is not an integer or out of range".to_owned())
}

fn parse_set_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    match *args {
        [_, value] if value.len() > VALUE_BYTES_MAX => {
            Err(format!("ERR a value must be at most {VALUE_BYTES_MAX} bytes"))
        }
        [key, value] => Ok(RedisCommand::Write(Command::Set { key: parse_key(key)?, value })),
        _ => Err(
            "ERR 'set' takes no options here: this store has no expiry and no conditional writes"
                .to_owned(),
        ),
    }
}

fn parse_delete_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    match *args {
        [key] => Ok(RedisCommand::Write(Command::Delete { key: parse_key(key)? })),
        _ => {
            Err("ERR 'del' takes one key here: this store cannot delete several in one step"
                .to_owned())
        }
    }
}

fn parse_scan_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let cursor = str::from_utf8(args[0]).ok().and_then(|cursor| cursor.parse().ok());
    let cursor = cursor.ok_or("ERR invalid cursor")?;
    let mut key_pattern = b"*".to_vec();
    let mut count = SCAN_COUNT_DEFAULT;
    let mut wants_strings = true;
    for option in args[1..].chunks(2) {
        let (name, values) = split_subcommand(option);
        match (&*name, values) {
            ("match", [arg]) => key_pattern = parse_pattern(arg)?,
            ("count", [arg]) if parse_number(arg)? > 0 => {
                count = usize::try_from(parse_number(arg)?).unwrap_or(usize::MAX);
            }
            ("type", [arg]) => wants_strings = arg.eq_ignore_ascii_case(b"string"),
            _ => return Err("ERR syntax error".to_owned()),
        }
    }
    // All values are strings, so no key has any other type.
    let pattern = if wants_strings { Some(key_pattern) } else { None };
    Ok(RedisCommand::Read(Query::Scan { cursor, pattern, count: count.min(SCAN_KEYS_MAX) }))
}

fn parse_ping_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    match args {
        [] => Ok(RedisCommand::Ping(RedisReply::Status("PONG"))),
        [text] => Ok(RedisCommand::Ping(RedisReply::bulk(text))),
        _ => Err(wrong_arity("ping")),
    }
}

fn parse_select_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let database = parse_number(args[0])?;
    if database == 0 {
        Ok(RedisCommand::Reply(RedisReply::OK))
    } else {
        Err("ERR SELECT is not allowed in cluster mode".to_owned())
    }
}

fn parse_auth_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    match *args {
        [password] => Ok(RedisCommand::Auth(Login { user: Login::DEFAULT_USER, password })),
        [user, password] => Ok(RedisCommand::Auth(Login { user, password })),
        _ => Err("ERR syntax error".to_owned()),
    }
}

fn parse_hello_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let Some((version, mut options)) = args.split_first() else {
        return Ok(RedisCommand::Hello { version: None, name: None, login: None });
    };
    let version =
        match integer(version).ok_or("ERR Protocol version is not an integer or out of range")? {
            2 => 2,
            3 => 3,
            _ => return Err("NOPROTO unsupported protocol version".to_owned()),
        };
    let mut name = None;
    let mut login = None;
    while let [option, values @ ..] = options {
        options = match values {
            [user, password, rest @ ..] if option.eq_ignore_ascii_case(b"auth") => {
                login = Some(Login { user, password });
                rest
            }
            [client_name, rest @ ..] if option.eq_ignore_ascii_case(b"setname") => {
                name = Some(parse_client_name(client_name)?);
                rest
            }
            _ => return Err(format!("ERR Syntax error in HELLO option '{}'", quote(option))),
        };
    }
    Ok(RedisCommand::Hello { version: Some(version), name, login })
}

fn parse_client_name(name: &[u8]) -> Result<&[u8], String> {
    if name.len() > NAME_BYTES_MAX {
        return Err(format!("ERR a client name must be at most {NAME_BYTES_MAX} bytes"));
    }
    if !name.iter().all(u8::is_ascii_graphic) {
        return Err(
            "ERR Client names cannot contain spaces, newlines or special characters.".to_owned()
        );
    }
    Ok(name)
}

fn parse_client_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let (name, rest) = split_subcommand(args);
    match (&*name, rest) {
        ("setname", [name]) => Ok(RedisCommand::SetName(parse_client_name(name)?)),
        ("getname", []) => Ok(RedisCommand::GetName),
        ("id", []) => Ok(RedisCommand::Id),
        ("setinfo", [_, _]) => Ok(RedisCommand::Reply(RedisReply::OK)),
        _ => Err(unknown_subcommand("client", args, &["setname", "getname", "id", "setinfo"])),
    }
}

fn parse_cluster_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let (name, rest) = split_subcommand(args);
    match (&*name, rest) {
        ("slots", []) => Ok(RedisCommand::Report(StatusReport::Slots)),
        ("nodes", []) => Ok(RedisCommand::Report(StatusReport::Nodes)),
        ("info", []) => Ok(RedisCommand::Report(StatusReport::ClusterInfo)),
        ("keyslot", [key]) => Ok(RedisCommand::Reply(RedisReply::count(keys::slot(key)))),
        _ => Err(unknown_subcommand("cluster", args, &["slots", "nodes", "info", "keyslot"])),
    }
}

fn parse_command_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    let describe_all = || RedisReply::Array(COMMANDS.iter().map(describe).collect());
    if args.is_empty() {
        return Ok(RedisCommand::Reply(describe_all()));
    }
    let (name, rest) = split_subcommand(args);
    Ok(RedisCommand::Reply(match (&*name, rest) {
        ("count", []) => RedisReply::count(COMMANDS.len()),
        ("info", []) => describe_all(),
        ("info", names) => RedisReply::Array(
            names.iter().map(|name| find_command(name).map_or(RedisReply::Nil, describe)).collect(),
        ),
        ("list", []) => RedisReply::keys(COMMANDS.iter().map(|spec| spec.name.as_bytes())),
        ("docs", _) => RedisReply::Map(Vec::new()),
        _ => return Err(unknown_subcommand("command", args, &["count", "info", "list", "docs"])),
    }))
}

/// A command's entry in `COMMAND`, from which cluster clients learn where its keys are.
fn describe(spec: &CommandSpec) -> RedisReply {
    // Keys begin right after the name and have no gaps. Both numbers are 0 for a command without keys.
    let first_key = i8::from(spec.last_key != 0);
    let key_step = first_key;
    let mut fields = vec![
        RedisReply::bulk(spec.name),
        RedisReply::count(spec.arity),
        RedisReply::Set(vec![RedisReply::Status(spec.flag)]),
        RedisReply::count(first_key),
        RedisReply::count(spec.last_key),
        RedisReply::count(key_step),
    ];
    // Categories, tips, key specifications and subcommands: clients expect the lists, even if they are empty.
    fields.extend(std::iter::repeat_n(RedisReply::Set(Vec::new()), 4));
    RedisReply::Array(fields)
}

/// `redis-benchmark` asks for the persistence settings.
fn parse_config_args<'a>(args: &Args<'a>) -> Result<RedisCommand<'a>, String> {
    const SETTINGS: [(&str, &str); 3] =
        [("save", ""), ("appendonly", "yes"), ("appendfsync", "always")];
    let (action, patterns) = split_subcommand(args);
    if action != "get" || patterns.is_empty() {
        return Err(unknown_subcommand("config", args, &["get"]));
    }
    let patterns: Vec<_> = patterns.iter().map(|pattern| pattern.to_ascii_lowercase()).collect();
    let mut settings = Vec::new();
    for (name, value) in SETTINGS {
        if patterns.iter().any(|pattern| keys::matches(pattern, name.as_bytes())) {
            settings.push((name, RedisReply::bulk(value)));
        }
    }
    Ok(RedisCommand::Reply(RedisReply::Map(settings)))
}
