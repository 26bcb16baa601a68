//! Text formatting shared by the panes: commands, entries, requests, and escaping and clipping of untrusted text.

use super::shorten;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{Entry, LogPosition, Payload};
use crate::raft::node::event::ReadHold;
use crate::raft::node::rules::Rule;
use crate::raft::node::{ReadBasis, ReadProof, Role, Tally};
use crate::raft::snapshot::Snapshot;
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use crate::session::RequestRecord;
use crate::sim::check::Invariant;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::clauses::{request_with, what_ended_wait};
use crate::sim::cluster::event::{Outcome, TransferFailure, UnknownReason};
use crate::sim::explain::wording::names;
use crate::sim::fuzz::LivenessGoal;
use crate::sim::play::names::node_word;
use crate::tui::feed::refusals::refused_request_status;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::KeyBinding;
use ratatui::text::{Line, Span};
use unicode_segmentation::UnicodeSegmentation;

pub(crate) use crate::raft::node::event::words::{actions, count, entries};
pub(crate) use crate::sim::explain::wording::names::{clipped, payload_in_brief, vote_nouns};

/// The most columns of a request in a list.
pub(crate) const REQUEST_WIDTH_MAX: u16 = 80;

/// The longest suffix of a text that fits into `width` columns.
pub(crate) fn tail(text: &str, width: u16) -> &str {
    let mut used_columns = 0_u16;
    let mut start = text.len();
    for (offset, _) in text.grapheme_indices(true).rev() {
        used_columns = used_columns.saturating_add(columns(&text[offset..start]));
        if used_columns > width {
            break;
        }
        start = offset;
    }
    &text[start..]
}

/// Escapes untrusted text.
pub(crate) fn escaped(text: &str) -> String {
    visible(text).into_owned()
}

/// Like [`capitalized`], with a full stop.
pub(crate) fn sentence(text: &str) -> String {
    capitalized(text) + "."
}

/// Escapes a text, and capitalizes it unless it starts with a server's name.
pub(crate) fn capitalized(text: &str) -> String {
    let text = escaped(text);
    let first_word =
        text.split(|character: char| !character.is_alphanumeric()).next().unwrap_or_default();
    if node_word(first_word).is_some() {
        return text;
    }
    let mut characters = text.chars();
    match characters.next() {
        Some(initial) => initial.to_uppercase().chain(characters).collect(),
        None => text,
    }
}

/// A single request in short form, shortened to `width` columns: `x=7`, `x=7 c1:2`, `read x`.
pub(crate) fn request_in_brief(view: &View<'_>, request: &Request, width: u16) -> String {
    if let Request::Numbered { serial, what: inner } = request {
        let serial = format!(" c{}:{}", serial.client, serial.number);
        let width = width.saturating_sub(columns(&serial)).max(shorten::PAIR_WIDTH_MIN);
        return request_in_brief(view, inner, width) + &serial;
    }
    let key_width = width.saturating_sub(columns("read "));
    match request.as_command() {
        Some(command) => shorten::command(view, command, width),
        None => request_with(request, &|key| shorten::text(view, key, key_width)),
    }
}

/// A client's request: `set x=7`.
pub(crate) fn request(view: &View<'_>, request: &Request) -> String {
    request_with(request, &|bytes| shorten::for_line(view, bytes))
}

/// An entry's payload: `set x=7`, `no-op`.
pub(crate) fn payload(view: &View<'_>, payload: Payload<'_>) -> String {
    match decode_command(payload.as_bytes()) {
        Ok(command) => command.in_words(|bytes| shorten::for_line(view, bytes)),
        Err(_) => names::payload(payload),
    }
}

/// Formats seconds in the largest unit of which there are at least two: `3 s`, `5 min`, `9 h`.
pub(crate) fn duration_text(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7200 => format!("{} min", seconds / 60),
        _ => format!("{} h", seconds / 3600),
    }
}

/// The first of the texts that fits into `width` columns, or else the last one. Pass the longest first.
pub(crate) fn first_that_fits(texts: impl IntoIterator<Item = String>, width: u16) -> String {
    let mut last = String::new();
    for text in texts {
        if columns(&text) <= width {
            return text;
        }
        last = text;
    }
    last
}

/// Describes the entry under the log cursor in `width` columns: its command, and what it waits for.
pub(crate) fn selected_entry_text(view: &View<'_>, width: u16) -> String {
    let node = view.selected();
    let index = view.chosen_index().unwrap_or(Index::FIRST);
    let Some(entry) = node.log().entry(index) else {
        return match node.snapshot().filter(|snapshot| index <= snapshot.last.index) {
            Some(snapshot) => compacted_entry(view, node, snapshot, index, width),
            None => format!("{} has no entry #{index}", node.id()),
        };
    };
    let fate = view.facts.fate(node, entry);
    let term = entry.term;
    let bare = format!("#{index} t{term}: {}", fate.short);
    let command_width = width.saturating_sub(columns(&bare) + 1).max(shorten::PAIR_WIDTH_MIN);
    let command = match decode_command(entry.payload.as_bytes()) {
        Ok(command) => shorten::command(view, command, command_width),
        Err(_) => payload_in_brief(entry.payload),
    };
    first_that_fits(
        [
            entry_sentence(view, entry, &fate.long),
            entry_sentence(view, entry, &fate.short),
            format!("#{index} {command} t{term}: {}", fate.short),
            bare,
        ],
        width,
    )
}

/// How many of a snapshot's keys are searched to find the key that a compacted entry wrote.
const KEYS_SEARCHED_MAX: usize = 10_000;

/// Describes a compacted entry: `#3 is in s1's snapshot up to #8, which has its x=5`.
fn compacted_entry(
    view: &View<'_>,
    node: NodeView<'_>,
    snapshot: &Snapshot,
    index: Index,
    width: u16,
) -> String {
    let start = format!("#{index} is in {}'s snapshot up to #{}, ", node.id(), snapshot.last.index);
    let mut store_entries = snapshot.store.iter().take(KEYS_SEARCHED_MAX);
    let fate = match store_entries.find(|(_, entry)| entry.set_by == index) {
        Some((key, entry)) => {
            let command = Command::Set { key, value: &entry.value };
            let width = width.saturating_sub(columns(&start) + columns("which has its "));
            let width = width.max(shorten::PAIR_WIDTH_MIN);
            format!("which has its {}", shorten::command(view, command, width))
        }
        None if snapshot.store.iter().len() <= KEYS_SEARCHED_MAX => {
            "and has been overwritten, or set nothing".to_owned()
        }
        None => "with many others".to_owned(),
    };
    start + &fate
}

/// An entry as a whole sentence: `#13 set x=7, term 4: on s3; 2 more disks needed for a majority`.
pub(crate) fn entry_sentence(view: &View<'_>, entry: Entry<'_>, fate: &str) -> String {
    format!("#{} {}, term {}: {fate}", entry.index, payload(view, entry.payload), entry.term)
}

/// A request's status. Red if it is stuck or was refused, if its answer is stale, or if its outcome will never be known.
pub(crate) fn request_status(view: &View<'_>, record: &RequestRecord) -> Span<'static> {
    request_status_with(view, record, cells(TEXT_CHARS_MAX))
}

/// Like [`request_status`], with at most `value_width` columns for a value that was read.
pub(crate) fn request_status_with(
    view: &View<'_>,
    record: &RequestRecord,
    value_width: u16,
) -> Span<'static> {
    let Some((outcome, tick)) = &record.outcome else { return pending_status(view, record) };
    let mut text = outcome_text(view, record, outcome, value_width);
    let ticks_taken = tick.0.saturating_sub(record.asked.0);
    if *outcome == Outcome::Ok && ticks_taken > 0 {
        text = format!("{text} after {}", count(ticks_taken, "tick", "ticks"));
    }
    let is_stale = view.judges_answers() && record.replacing_write().is_some();
    if is_stale {
        text = format!("stale{} {text}", if text.starts_with("value") { "" } else { "," });
    }
    let has_failed = is_stale
        || matches!(
            outcome,
            Outcome::Refused(_) | Outcome::NotTransferred(_) | Outcome::Unknown(_)
        );
    Span::styled(text, if has_failed { view.theme.lost() } else { view.theme.loud() })
}

/// An outcome stays on the screen while the cluster moves on, so it is in the past tense.
fn outcome_text(
    view: &View<'_>,
    record: &RequestRecord,
    outcome: &Outcome,
    value_width: u16,
) -> String {
    let server = record.node.map_or("nobody".to_owned(), |node| node.to_string());
    let display = |value: &[u8]| shorten::text(view, value, value_width);
    let is_of_processes = view.is_replay() || view.simulation.servers().news().is_some();
    // A server process may also have stopped cleanly.
    let crashed = if is_of_processes { "went down" } else { "crashed" };
    match outcome {
        Outcome::Ok => "ok".to_owned(),
        Outcome::Value(value) => format!("value {}", display(value)),
        Outcome::Absent => "no such key".to_owned(),
        Outcome::Refused(why) => refused_request_status(*why, &server),
        Outcome::Transferred(leader) => format!("{leader} took over"),
        Outcome::Repeated(index) => format!("ok: already done, by #{index}"),
        Outcome::Seen { value, applied, proof } => {
            let value = match value {
                _ if record.what.reads_whole_store() => "answered".to_owned(),
                Some(value) => format!("value {}", display(value)),
                None => "no such key".to_owned(),
            };
            let confirmation = match *proof {
                None => "no other server was asked".to_owned(),
                Some(ReadProof { basis: ReadBasis::Lease { .. }, .. }) => {
                    return format!("{value} by lease: as of #{applied}");
                }
                Some(ReadProof { basis: ReadBasis::Leader { leader, index }, .. }) => {
                    format!("{leader}'s read index was #{index}")
                }
                Some(proof) if proof.answered.is_empty() => "no other server was needed".to_owned(),
                Some(proof) => {
                    format!("{} answered round {}", proof.answered.listed(), proof.round)
                }
            };
            format!("{value}: as of #{applied}, {confirmation}")
        }
        Outcome::NotTransferred(failure) => match failure {
            TransferFailure::Ended => format!("unknown: {server} stopped waiting"),
            TransferFailure::OtherLeads(leader) => format!("unknown: {leader} took over instead"),
            TransferFailure::Crashed => format!("unknown: {server} {crashed}"),
        },
        // From one server's viewpoint, retries at other servers are hidden.
        Outcome::Unknown(_)
            if view.shows().viewpoint.is_none()
                && view.simulation.requests().has_answered_retry(record) =>
        {
            "no answer, but its retry was answered".to_owned()
        }
        Outcome::Unknown(UnknownReason::Crashed) => format!("no answer: {server} {crashed}"),
        Outcome::Unknown(why) => format!("no answer: {server} {}", what_ended_wait(*why)),
    }
}

fn pending_status(view: &View<'_>, record: &RequestRecord) -> Span<'static> {
    let waiting_style = view.theme.loud().bold();
    let Some(node) = record.node.and_then(|node| view.cluster.node(node)) else {
        return Span::styled("waits", waiting_style);
    };
    // A change of the voters waits for `C_old,new`, and then for `C_new`.
    let awaited_index =
        node.waiting().find(|(id, _)| *id == record.id).and_then(|(_, index)| index);
    let entry = record
        .entry
        .map(|entry| LogPosition { index: awaited_index.unwrap_or(entry.index), ..entry });
    if let Some(text) = entry.and_then(|entry| stuck_entry_text(view, node, entry)) {
        return Span::styled(text, view.theme.lost());
    }
    let text = if let Some(entry) = entry {
        pending_entry_text(view, node, entry)
    } else if node.is_paused() {
        format!("waits: {} is {}", node.id(), view.cluster.paused_word())
    } else if let Some(hold) = node.read_hold(record.id) {
        pending_read_text(view, node, hold)
    } else if let Request::Transfer { to } = record.what {
        format!("waits: {to} does not lead yet")
    } else {
        "waits".to_owned()
    };
    Span::styled(text, waiting_style)
}

/// Says why the server that took a request cannot answer it. Returns `None` if replication is merely in progress.
fn stuck_entry_text(
    view: &View<'_>,
    server: NodeView<'_>,
    position: LogPosition,
) -> Option<String> {
    let facts = &view.facts;
    let is_leader = server.role() == Some(Role::Leader);
    if is_leader && server.is_paused() {
        return Some(format!("stuck: {}", view.cluster.paused_word()));
    }
    let entry = server.log().entry(position.index).filter(|entry| entry.term == position.term)?;
    if entry.index <= server.commit_index() {
        None
    } else if facts.is_committed(entry) {
        Some(format!("committed, but {} does not know", server.id()))
    } else if is_leader && facts.can_count(server, entry.index) {
        None
    } else if is_leader && !facts.reached(server).is_enough() {
        if facts.copies(entry, Some(server)).is_enough() {
            Some("stuck: on a majority, but unconfirmed".to_owned())
        } else if facts.is_stale_leader(server) {
            Some(format!("stuck: {} is stale", server.id()))
        } else if let Some(sets) = facts.reached(server).lacking() {
            Some(format!("stuck: no majority of {sets}"))
        } else if facts.is_in_minority(server) {
            Some("stuck: in a minority".to_owned())
        } else {
            Some(format!("stuck: {}", facts.reach_phrase(server)))
        }
    } else if facts.conflicts_up_to(server, entry) {
        Some("stuck: log conflict".to_owned())
    } else if facts.is_stale_leader(server) {
        Some(format!("stuck: {} is stale", server.id()))
    } else if is_leader {
        // It reaches a majority, but too many of those servers are in a higher term.
        Some("stuck: a higher term has begun".to_owned())
    } else {
        None
    }
}

/// Describes a pending read by how many voters have confirmed the leader: `waits: confirmed by 1 of 5, needs 3`.
fn pending_read_text(view: &View<'_>, node: NodeView<'_>, hold: ReadHold) -> String {
    let replies = match hold {
        ReadHold::Index { leader } => return format!("waits for {leader}'s read index"),
        ReadHold::Apply { index, .. } => return format!("waits to apply #{index}"),
        ReadHold::Round { round, .. } => view.facts.replies(node, round),
        ReadHold::OwnTerm { .. } => None,
    };
    let Some(replies) = replies else {
        return "waits for a commit".to_owned();
    };
    let needs = if replies.is_joint() { String::new() } else { needs_text(view, replies) };
    format!("waits: confirmed by {replies}{needs}")
}

/// `waits: on 1 disk, needs 3`: counts the disks that hold the entry. `server` took the request.
fn pending_entry_text(view: &View<'_>, server: NodeView<'_>, position: LogPosition) -> String {
    let has_same_term = |entry: &Entry<'_>| entry.term == position.term;
    let mut nodes = std::iter::once(server).chain(view.cluster.nodes());
    let entry = nodes.find_map(|node| node.log().entry(position.index).filter(has_same_term));
    let Some(entry) = entry else { return "waits".to_owned() };
    if view.facts.is_committed(entry) {
        return "committed, not applied yet".to_owned();
    }
    let leader = if server.role() == Some(Role::Leader) { Some(server) } else { None };
    let copies = view.facts.copies(entry, leader);
    if copies.is_enough() {
        return "waits for replies".to_owned();
    }
    if copies.is_joint() {
        return format!("waits: on {copies}");
    }
    // Only voters' copies count. Say so if a non-voter has one too.
    let has_uncounted_copy = view.facts.held(entry) != copies.counted();
    let disks = match copies.counted().len() {
        0 if has_uncounted_copy => "no voter's disk yet".to_owned(),
        disk_count if has_uncounted_copy => {
            count(disk_count as u64, "voter's disk", "voters' disks")
        }
        0 => "no disk yet".to_owned(),
        disk_count => count(disk_count as u64, "disk", "disks"),
    };
    format!("waits: on {disks}{}", needs_text(view, copies))
}

fn needs_text(view: &View<'_>, tally: Tally) -> String {
    if view.shows().majority { format!(", needs {}", tally.needs()) } else { String::new() }
}

/// The badge of a leader that cannot commit: its symbol on its term's solid colour, and the rest on the tint.
pub(crate) fn stale_badge(theme: &Theme, term: Term, text: String) -> Line<'static> {
    let sign = Span::styled(format!(" {} ", theme.signs.stale), theme.solid(term));
    Line::from(vec![sign, Span::styled(text, theme.tint(term).bold())])
}

/// `12│345` or, with more than nine servers, the group sizes: `3+7`.
pub(crate) fn split_in_short(groups: &[NodeSet], theme: &Theme) -> String {
    let has_long_ids = groups.iter().flat_map(|group| group.iter()).any(|node| node.0 > 9);
    if has_long_ids {
        // The plus keeps the sizes from looking like server numbers.
        let sizes: Vec<String> = groups.iter().map(|group| group.len().to_string()).collect();
        return sizes.join("+");
    }
    let digits = |group: &NodeSet| group.iter().map(|node| node.0.to_string()).collect();
    let texts: Vec<String> = groups.iter().map(digits).collect();
    texts.join(&theme.signs.split.to_string())
}

/// Keys that are pressed one after another: `2 then c`.
pub(crate) fn key_sequence<T: ToString>(keys: impl IntoIterator<Item = T>) -> String {
    keys.into_iter().map(|key| key.to_string()).collect::<Vec<_>>().join(" then ")
}

/// The digit that selects a server, or `None` if it is already selected.
pub(crate) fn digit_to_select(view: &View<'_>, server: NodeId) -> Option<String> {
    (!view.is_selected(server)).then(|| server.0.to_string())
}

/// Returns what to press to apply `key` to a server: `2 then c`, or only `c` if that server is already selected.
pub(crate) fn keys_for_server(view: &View<'_>, server: NodeId, binding: &KeyBinding) -> String {
    key_sequence(digit_to_select(view, server).into_iter().chain([binding.shown()]))
}

/// Groups the servers that have equal values, so that they can share a text. Keeps the order of first appearance.
pub(crate) fn group_servers<T: PartialEq>(
    values: impl Iterator<Item = (T, NodeId)>,
) -> Vec<(T, NodeSet)> {
    let mut groups: Vec<(T, NodeSet)> = Vec::new();
    for (value, server) in values {
        match groups.iter_mut().find(|(other, _)| *other == value) {
            Some((_, servers)) => _ = servers.insert(server),
            None => groups.push((value, NodeSet::from_iter([server]))),
        }
    }
    groups
}

/// What a rule protects: an invariant, or a liveness goal.
pub(crate) fn guarded(rule: &Rule) -> String {
    let sentence = if let Some(goal) = LivenessGoal::named(rule.protects) {
        goal.row().sentence
    } else if let Some(invariant) = Invariant::named(rule.protects) {
        invariant.row().sentence
    } else {
        ""
    };
    format!("{} ({})", sentence.trim_end_matches('.'), rule.protects)
}
