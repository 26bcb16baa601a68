//! Text formatting shared by the panes: commands, entries, requests, and escaping and clipping of untrusted text.

use super::shorten;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{Entry, Payload};
use crate::raft::node::Role;
use crate::raft::node::rules::Rule;
use crate::raft::snapshot::Snapshot;
use crate::raft::text::visible;
use crate::sim::check::Invariant;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::clauses::request_with;
use crate::sim::explain::wording::names;
use crate::sim::fuzz::LivenessGoal;
use crate::sim::play::names::node_word;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::Count;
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

/// `2 of 5 votes`, or just `2 votes` if the total is hidden. `role` is that of the server that collects them.
pub(crate) fn votes(votes: Count, role: Option<Role>) -> String {
    let (singular, plural) = names::vote_nouns_in(role);
    let number = count(votes.counted.len() as u64, singular, plural);
    if votes.voters.is_none() {
        number
    } else if votes.is_joint() {
        format!("{number} ({votes})")
    } else if role == Some(Role::PreCandidate) {
        // `2/5 pre-votes`: a server's row has no room for more.
        format!("{votes:#} {plural}")
    } else {
        format!("{votes} {plural}")
    }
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
