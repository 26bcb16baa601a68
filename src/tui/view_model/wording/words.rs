//! Short phrases that several panes share: requests, votes and groups of servers, escaped and capitalized.

use super::shorten;
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::Payload;
use crate::raft::log::wire::decode_command;
use crate::raft::node::Role;
use crate::raft::node::rules::Rule;
use crate::raft::text::visible;
use crate::sim::check::Invariant;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::clauses::request_with;
use crate::sim::explain::wording::names;
use crate::sim::fuzz::LivenessGoal;
use crate::sim::play::names::node_word;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::Count;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::View;
use ratatui::text::{Line, Span};

pub(crate) use crate::raft::node::event::words::{actions, count, entries};
pub(crate) use crate::sim::explain::wording::names::{clipped, payload_in_brief, vote_nouns};

/// The most columns of a request in a list.
pub(crate) const REQUEST_WIDTH_MAX: u16 = 80;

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

/// `2 of 5 votes`, or just `2 votes` if the total is hidden. `role` is that of the server that collects them.
pub(crate) fn votes(votes: Count, role: Option<Role>) -> String {
    let (singular, plural) = names::vote_nouns_in(role);
    let number = count(votes.counted.len() as u64, singular, plural);
    if votes.voters.is_none() {
        number
    } else if votes.is_joint() {
        format!("{number} ({votes})")
    } else if role == Some(Role::PreCandidate) {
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
