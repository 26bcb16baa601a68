//! Names requests, messages and entries by their contents. Clients' keys and values are escaped and clipped.

use super::Circumstances;
use crate::raft::command::{Command, key_text};
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::codec::DecodeError;
use crate::raft::log::wire::{decode_command, members_of};
use crate::raft::log::{Entry, Joint, Members, Payload, RaftLog};
use crate::raft::node::{ChangeKind, MemberChange, Role};
use crate::raft::text::{TEXT_CHARS_MAX, escaped_prefix, join_with, short};
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::RequestId;
use crate::sim::cluster::event::clauses::request_with;
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::wording::client_texts::{ClientTexts, Keep, Ruler, in_log, in_request};

/// The most entries that are searched for commands to name.
const ENTRIES_SEARCHED_MAX: usize = 64;
/// A clipped key or value differs from those in this many of the latest requests.
const REQUESTS_COMPARED: usize = 64;
/// The most characters of a key or a value in a command's short form.
const BRIEF_CHARS_MAX: usize = 16;

/// How a sentence refers to entries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Naming {
    Commands,
    /// For a sentence that would otherwise not fit.
    Indexes,
}

/// Truncates `text` to `len` bytes. If that would split a number such as `120`, `1.5` or `4-11`, drops the whole
/// number, so that `120` is never shown as `12`. A run of digits that is too long for a number is cut like a word.
pub(crate) fn cut_outside_numbers(text: &str, len: usize) -> &str {
    const NUMBER_BYTES_MAX: usize = 24;
    const JOINERS: [char; 3] = ['.', '-', '/'];
    let is_digit = |character: char| character.is_ascii_digit();
    let (kept, dropped) = text.split_at(len);
    let before_number =
        kept.trim_end_matches(|character| is_digit(character) || JOINERS.contains(&character));
    let splits_number = dropped.strip_prefix(JOINERS).unwrap_or(dropped).starts_with(is_digit);
    if splits_number && len - before_number.len() < NUMBER_BYTES_MAX { before_number } else { kept }
}

/// Escapes untrusted bytes and clips them to `chars_max` characters. Two dots mark a cut.
pub(crate) fn clipped(bytes: &[u8], chars_max: usize) -> String {
    match escaped_prefix(bytes, chars_max) {
        (escaped, Some(end)) => format!("{}..", cut_outside_numbers(&escaped, end)),
        (escaped, None) => escaped.into_owned(),
    }
}

/// A store value. An empty one is shown as `""`.
pub(crate) fn value(bytes: &[u8], chars_max: usize) -> String {
    if bytes.is_empty() { "\"\"".to_owned() } else { clipped(bytes, chars_max) }
}

/// A key or a value, clipped for use within a line.
pub(crate) fn clipped_for_line(bytes: &[u8]) -> String {
    value(bytes, TEXT_CHARS_MAX)
}

/// Like [`value`], but keeps what tells the text from those in the latest requests, and at the ends of `logs`.
fn distinct(run: &dyn Circumstances, logs: &[&RaftLog], bytes: &[u8], chars_max: usize) -> String {
    if escaped_prefix(bytes, chars_max).1.is_none() {
        return value(bytes, chars_max);
    }
    let last = run.cluster().map_or(0, |cluster| cluster.last_request().0);
    let ids = (1..=last).rev().take(REQUESTS_COMPARED).map(RequestId);
    let requested = ids.filter_map(|id| run.request(id)).flat_map(in_request);
    let logged = logs.iter().flat_map(|log| in_log(log, log.last_index()));
    let ruler = Ruler {
        ellipsis: "..".to_owned(),
        width: |text| text.chars().count(),
        head: |text, count| {
            let end = escaped_prefix(text.as_bytes(), count).1;
            end.map_or(text, |end| cut_outside_numbers(text, end))
        },
        tail: |text, count| {
            let start = text.char_indices().rev().take(count).last();
            start.map_or("", |(start, _)| &text[start..])
        },
    };
    let width = chars_max + ruler.ellipsis.len();
    ClientTexts::new(requested.chain(logged)).shorten(bytes, width, Keep::Start, &ruler)
}

/// Like [`short`], but keeps what tells the text from those in the latest requests.
pub(crate) fn distinct_in_sentence(run: &dyn Circumstances, bytes: &[u8]) -> String {
    if escaped_prefix(bytes, TEXT_CHARS_MAX).1.is_none() {
        return short(bytes);
    }
    format!("\"{}\" ({} bytes)", distinct(run, &[], bytes, TEXT_CHARS_MAX), bytes.len())
}

/// Like [`payload_in_brief`], but different commands look different, and a change of one server is named as it is typed.
/// `deleted` has entries that are gone from the logs.
pub(crate) fn distinct_in_brief(
    run: &dyn Circumstances,
    deleted: Option<&RaftLog>,
    entry: Entry<'_>,
) -> String {
    if let Some(change) = run.cluster().and_then(|cluster| cluster.change_by(entry)) {
        return format!("{} {}", <&str>::from(change.what), change.node);
    }
    let payload = entry.payload;
    let Ok(command) = decode_command(payload.as_bytes()) else { return payload_in_brief(payload) };
    let nodes = run.cluster().into_iter().flat_map(ClusterView::nodes);
    let logs: Vec<_> = nodes.map(NodeView::log).chain(deleted).collect();
    command.in_brief(|bytes| distinct(run, &logs, bytes, BRIEF_CHARS_MAX))
}

/// Quotes a command that has a space, such as `del x`, so that it can serve as a noun in a sentence.
pub(crate) fn as_noun(command: String) -> String {
    if command.contains(' ') { format!("\"{command}\"") } else { command }
}

/// An entry's payload in words: `set x=7`, `del x`, `get x`, `no-op`.
pub(crate) fn payload(payload: Payload<'_>) -> String {
    describe_payload(payload, |command| command.in_words(clipped_for_line))
        .unwrap_or_else(|error| format!("unreadable command ({error})"))
}

fn describe_payload(
    payload: Payload<'_>,
    describe_command: impl Fn(Command<'_>) -> String,
) -> Result<String, DecodeError> {
    let Payload::Command(bytes) = payload else { return Ok("no-op".to_owned()) };
    members_of(bytes).map(members).map_or_else(|| decode_command(bytes).map(describe_command), Ok)
}

/// A configuration: `members s1 s2 s3, learners s4`.
pub(crate) fn members(Members { voters, learners, joint }: Members) -> String {
    let voters = match joint {
        Some(Joint { old, new }) => {
            format!("C_old,new (old {}, new {})", old.listed(), new.listed())
        }
        None => format!("members {}", voters.listed()),
    };
    let separator = if learners.is_empty() { "" } else { ", learners " };
    format!("{voters}{separator}{}", learners.listed())
}

/// An entry's payload in short form: `x=7`, `del x`, `no-op`.
pub(crate) fn payload_in_brief(payload: Payload<'_>) -> String {
    describe_payload(payload, |command| command.in_brief(|bytes| clipped(bytes, BRIEF_CHARS_MAX)))
        .unwrap_or_else(|_| "?".to_owned())
}

/// Names a request by its content: `x=5`, `the read of x`. Falls back to its number, `r1`, if it is no longer on record.
pub(crate) fn request_name(run: &dyn Circumstances, id: RequestId) -> String {
    let display = |bytes: &[u8]| distinct(run, &[], bytes, TEXT_CHARS_MAX);
    run.request(id).map_or(id.to_string(), |request| request_as_noun(request, &display))
}

pub(crate) fn request_as_noun(request: &Request, display: &dyn Fn(&[u8]) -> String) -> String {
    match request {
        Request::Set { .. } | Request::Increment { .. } => {
            request.as_command().map(|command| command.operands(display)).unwrap_or_default()
        }
        Request::Numbered { what: inner, .. } => request_as_noun(inner, display),
        Request::Read { .. } if request.reads_whole_store() => {
            "the read of the whole store".to_owned()
        }
        Request::Get { key } | Request::Read { key } | Request::Peek { key } => {
            format!("the read of {}", key_text(display(key)))
        }
        Request::Delete { key } => format!("the deletion of {}", key_text(display(key))),
        Request::Transfer { to } => format!("the transfer to {to}"),
        Request::Members(MemberChange { what: kind, node }) => match kind {
            ChangeKind::Learner | ChangeKind::Add => format!("the request to add {node}"),
            ChangeKind::Promote => format!("the request to promote {node}"),
            ChangeKind::Remove => format!("the request to remove {node}"),
        },
        Request::Voters(_) => "the request to change the voters".to_owned(),
        Request::Together(_) => request_with(request, display),
    }
}

/// Identifies a message for a reader: `s1's vote request to s2`.
pub(crate) fn message_name((from, to): (NodeId, NodeId), kind: MessageKind) -> String {
    format!("{from}'s {} to {to}", kind.name())
}

/// Names up to `names_max` of a log's entries from `first` on, and counts the rest. Returns `None` if no client wrote any.
pub(crate) fn name_commands(
    run: &dyn Circumstances,
    log: &RaftLog,
    first: Index,
    names_max: usize,
) -> Option<String> {
    let cluster = run.cluster()?;
    let setup = cluster.setup();
    let searched = log.iter_from(first).take(ENTRIES_SEARCHED_MAX);
    let mut named: Vec<_> =
        searched.filter(|entry| !setup.has_placeholder_command(*entry)).collect();
    if named.iter().all(|entry| entry.payload == Payload::Noop) {
        return None;
    }
    if named.len() > names_max {
        named.retain(|entry| entry.payload != Payload::Noop);
        named.truncate(names_max);
    }
    let name = |entry: &Entry<'_>| match entry.payload {
        Payload::Noop => "a no-op".to_owned(),
        // Without the members before it, there is no telling which statement made the change.
        Payload::Command(bytes)
            if members_of(bytes).is_some() && cluster.members_before(*entry).is_none() =>
        {
            "a change of members".to_owned()
        }
        Payload::Command(_) => as_noun(distinct_in_brief(run, Some(log), *entry)),
    };
    let mut names: Vec<_> = named.iter().map(name).collect();
    let unnamed_count = log.last_index().above(first.prev()) - names.len() as u64;
    if unnamed_count > 0 {
        names.push(format!("{unnamed_count} more"));
    }
    Some(join_with("and", names))
}

/// The singular and the plural of what a server collects: votes or pre-votes.
pub(crate) fn vote_nouns(node: NodeView<'_>) -> (&'static str, &'static str) {
    vote_nouns_in(node.role())
}

pub(crate) fn vote_nouns_in(role: Option<Role>) -> (&'static str, &'static str) {
    if role == Some(Role::PreCandidate) { ("pre-vote", "pre-votes") } else { ("vote", "votes") }
}
