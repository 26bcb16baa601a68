//! Groups of servers for a partition, such as `12|345`, `1,2 3,4,5` or `{s1, s2}`.
//!
//! The text is a list of servers with a [`Gap`] between neighbours, and the widest gaps separate the groups. If all
//! gaps are alike and narrower than a dash, the text names one group. The servers that are not named form a group of
//! their own.

use super::{first_word, is_one_of};
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::play::typed_server;

/// The separator between two servers in the text. A later variant is "wider": it separates more strongly.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Gap {
    /// As in `12`, or within the range `1-3`.
    Nothing,
    Comma,
    Space,
    CommaAndSpace,
    And,
    /// A dash that is not part of a range.
    Dash,
    /// A bar, a bracket or a word that always separates groups.
    Bar,
}

/// Parses groups of servers, such as `12|345`, for a cluster without a leader. The error is a sentence for the user.
pub fn groups(text: &str, cluster_size: u64) -> Result<Vec<Vec<NodeId>>, String> {
    parse(text, cluster_size, None)
}

/// Parses groups of servers, and refuses a partition that would cut no link.
pub(crate) fn parse(
    text: &str,
    cluster_size: u64,
    leader: Option<NodeId>,
) -> Result<Vec<Vec<NodeId>>, String> {
    if cluster_size < 2 {
        return Err("a cluster of one server has no link to cut".to_owned());
    }
    let example = example(cluster_size);
    let (verb, arguments) = first_word(text);
    if is_one_of(verb, "none off clear reset") {
        return Err("to heal the network, press Esc, then H".to_owned());
    }
    if text.contains("->") {
        return Err("to cut one link, press Esc, then type a line such as :cut 1->2".to_owned());
    }
    let text = if is_one_of(verb, "partition split") { arguments } else { text };
    let servers = read_servers(text, cluster_size, leader)
        .map_err(|cause| format!("{cause}: type groups such as {example}"))?;
    let gaps = || servers.iter().skip(1).map(|(gap, _)| *gap);
    let separator =
        gaps().max().filter(|widest| *widest >= Gap::Dash || gaps().any(|gap| gap < *widest));
    let groups: Vec<Vec<NodeId>> = servers
        .chunk_by(|_, (gap, _)| Some(*gap) != separator)
        .map(|group| group.iter().map(|(_, server)| *server).collect())
        .collect();
    let names_all = servers.len() as u64 == cluster_size;
    // Any other separator is ambiguous: `1, 2 and 3` could be one group.
    let is_unambiguous = matches!(separator, None | Some(Gap::Space | Gap::Bar));
    match groups.len() {
        0 => Err(format!("name the servers of each group, such as {example}")),
        1 if names_all => Err(format!("a split needs at least two groups, such as {example}")),
        count if is_unambiguous || (count == 2 && names_all) => Ok(groups),
        _ => Err(format!("put | between the groups, as in {example}")),
    }
}

/// A partition of a cluster of this size into two halves: `12|345`.
pub(crate) fn example(cluster_size: u64) -> String {
    let digits: String = ('1'..='9').zip(0..cluster_size).map(|(digit, _)| digit).collect();
    let (first, second) = digits.split_at(digits.len() / 2);
    format!("{first}|{second}")
}

/// Returns the groups as sets, plus one more set for any servers that are in no group.
pub(crate) fn with_remainder(groups: &[Vec<NodeId>], cluster_size: u64) -> Vec<NodeSet> {
    let mut sets: Vec<NodeSet> =
        groups.iter().map(|group| group.iter().copied().collect()).collect();
    sets.push(NodeSet::first(cluster_size).difference(groups.iter().flatten().copied().collect()));
    sets.retain(|set| !set.is_empty());
    sets
}

/// Each server with the gap before it.
fn read_servers(
    mut text: &str,
    cluster_size: u64,
    leader: Option<NodeId>,
) -> Result<Vec<(Gap, NodeId)>, String> {
    let mut servers = Vec::new();
    let mut gap = Gap::Nothing;
    while !text.is_empty() {
        if let Some((next_gap, rest)) = split_gap(text) {
            gap = gap.max(next_gap);
            text = rest;
            continue;
        }
        let (mut numbers, mut rest) = split_numbers(text, leader)?;
        if let [first] = numbers[..]
            && let Some(end) = rest.strip_prefix(['-', '–']).or_else(|| rest.strip_prefix(".."))
            && let Ok((end_numbers, after_range)) = split_numbers(end, leader)
            && let [last] = end_numbers[..]
            && first < last
        {
            // Cap the range just past the last server, which is enough to trigger the error below.
            numbers.extend(first + 1..=last.min(cluster_size.saturating_add(1)));
            rest = after_range;
        }
        for server in numbers.into_iter().map(NodeId) {
            if !(1..=cluster_size).contains(&server.0) {
                return Err(format!("there is no {server}"));
            }
            if servers.iter().any(|(_, named)| *named == server) {
                return Err(format!("{server} is named twice"));
            }
            servers.push((gap, server));
            gap = Gap::Nothing;
        }
        text = rest;
    }
    Ok(servers)
}

/// Splits off one server, or a run of digits in which each digit is a server.
fn split_numbers(text: &str, leader: Option<NodeId>) -> Result<(Vec<u64>, &str), String> {
    let digits: Vec<_> =
        text.chars().map_while(|digit| digit.to_digit(10)).map(u64::from).collect();
    if !digits.is_empty() {
        let rest = &text[digits.len()..];
        return Ok((digits, rest));
    }
    let (server, rest) = typed_server::split_off(text)
        .ok_or_else(|| format!("`{}` is not a server", first_word(text).0))?;
    let server = typed_server::resolve(server, leader).ok_or("there is no leader")?;
    Ok((vec![server.0], rest))
}

fn split_gap(text: &str) -> Option<(Gap, &str)> {
    let after_word = text.trim_start_matches(char::is_alphabetic);
    let word = &text[..text.len() - after_word.len()];
    if is_one_of(word, "vs versus from rest others everyone else") {
        return Some((Gap::Bar, after_word.trim_start_matches('.')));
    }
    if is_one_of(word, "and") {
        return Some((Gap::And, after_word));
    }
    if is_one_of(word, "the") {
        return Some((Gap::Space, after_word));
    }
    let mut characters = text.chars();
    let gap = match characters.next()? {
        '|' | '│' | '/' | ';' | '{' | '}' | '[' | ']' | '(' | ')' => Gap::Bar,
        '-' | '–' | ':' => Gap::Dash,
        ',' if text.starts_with(", ") => Gap::CommaAndSpace,
        ',' | '+' | '&' => Gap::Comma,
        character if character.is_whitespace() => Gap::Space,
        _ => return None,
    };
    Some((gap, characters.as_str()))
}
