//! Describes how two moments differ, for the branch overlay. `here` is the current moment, and `there` the other one.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::Entry;
use crate::raft::log::wire::decode_command;
use crate::raft::node::Role;
use crate::raft::state::Store;
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::links::{LinkFault, faulty_links};
use crate::sim::explain::facts::reach::Reach;
use crate::sim::explain::wording::client_texts::{ClientTexts, Keep, in_log};
use crate::sim::history::compare::Difference;
use crate::sim::play::condition::role_in_words;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::shorten;
use crate::tui::view_model::words::{self, split_in_short};

/// The most differing keys that are listed for two stores.
const KEYS_MAX: usize = 4;
/// The most entries that are listed for a log.
const ENTRIES_MAX: usize = 3;
/// The most columns of a key or a value.
const TEXT_WIDTH_MAX: u16 = 16;
/// The most cut links that are listed.
const CUTS_MAX: usize = 4;

/// Escapes and shortens a key or a value.
type Display<'a> = &'a dyn Fn(&[u8]) -> String;

/// The differences between two moments. Servers with the same difference share a sentence.
pub(super) fn sentences(
    facts_here: &Facts<'_>,
    facts_there: &Facts<'_>,
    mut differences: Vec<Difference>,
    theme: &Theme,
) -> Vec<String> {
    let here = facts_here.view;
    let there = facts_there.view;
    let mut sentences = vec![heading(here, there)];
    let network_here = network_text(here, theme);
    let network_there = network_text(there, theme);
    if network_here != network_there {
        sentences.push(format!("network: {network_here} here, {network_there} there"));
    }

    add_stale_leaders(facts_here, facts_there, &mut differences);
    differences.sort_by_key(rank);
    let texts = compared_texts([here, there], &differences);
    let display =
        |bytes: &[u8]| shorten::among(|| &texts, bytes, TEXT_WIDTH_MAX, Keep::Start, theme);
    let groups = words::group_servers(differences.iter().flat_map(|difference| {
        let (node, texts) = difference_texts(facts_here, facts_there, difference, &display);
        texts.into_iter().map(move |text| (text, node))
    }));
    if groups.is_empty() {
        let same = "all servers have the same role, term, log, commit index and store in both";
        sentences.push(same.to_owned());
    }
    for (text, nodes) in groups {
        sentences.push(format!("{}: {text}", nodes.listed()));
    }
    sentences
}

/// The keys and values that the sentences may name.
fn compared_texts(clusters: [ClusterView<'_>; 2], differences: &[Difference]) -> ClientTexts {
    let mut texts = Vec::new();
    for difference in differences {
        let nodes = |id| clusters.iter().filter_map(move |cluster| cluster.node(id));
        match *difference {
            Difference::Log(id, index) | Difference::Command(id, index) => {
                texts.extend(nodes(id).flat_map(|node| in_log(node.log(), index)));
            }
            Difference::Store(id) => {
                let stores: Vec<_> = nodes(id).map(NodeView::store).collect();
                let [here, there] = stores[..] else { continue };
                for key in here.differing_keys(there, KEYS_MAX) {
                    texts.push(key);
                    texts.extend(stores.iter().filter_map(|store| Some(&*store.get(key)?.value)));
                }
            }
            _ => {}
        }
    }
    ClientTexts::new(texts)
}

fn heading(here: ClusterView<'_>, there: ClusterView<'_>) -> String {
    if here.now() == there.now() {
        format!("here and there, at tick {}", here.now())
    } else {
        format!("here: tick {}; there: tick {}, the end of that branch", here.now(), there.now())
    }
}

/// Adds the servers that lead at both moments, but are stale at only one. A stale leader has the same [`Role`] as any other
/// leader, so the history does not report that difference.
fn add_stale_leaders(here: &Facts<'_>, there: &Facts<'_>, differences: &mut Vec<Difference>) {
    let leader = Some(Role::Leader);
    for (node_here, node_there) in here.view.nodes().zip(there.view.nodes()) {
        let id = node_here.id();
        let leads_in_both = node_here.role() == leader && node_there.role() == leader;
        if leads_in_both && role_text(here, id) != role_text(there, id) {
            differences.push(Difference::Role(id, leader, leader));
        }
    }
}

/// The most important differences have the lowest rank.
fn rank(difference: &Difference) -> u8 {
    match difference {
        Difference::Role(..) => 0,
        Difference::Store(_) => 1,
        Difference::Log(..) | Difference::Command(..) => 2,
        Difference::Term(..) | Difference::Commit(..) => 3,
    }
}

/// Which links are faulty: `no link cut`, `split 12│345`, `s1->s2 cut`.
fn network_text(cluster: ClusterView<'_>, theme: &Theme) -> String {
    let partitions = Reach::of(cluster).apart();
    if partitions.len() > 1 {
        return format!("split {}", split_in_short(&partitions, theme));
    }
    let links = faulty_links(cluster);
    let faults = [(LinkFault::Cut, "cut"), (LinkFault::Lose, "lost"), (LinkFault::Hold, "held")];
    let mut parts = Vec::new();
    for (fault, word) in faults {
        let with_fault = links.iter().filter(|link| link.fault == fault);
        let names = first_few(with_fault.map(|it| format!("{}->{}", it.from, it.to)), CUTS_MAX);
        if !names.is_empty() {
            parts.push(format!("{} {word}", names.join(" ")));
        }
    }
    if parts.is_empty() { "no link cut".to_owned() } else { parts.join(", ") }
}

/// The first `max` texts, followed by `..` if there are more.
fn first_few(mut texts: impl Iterator<Item = String>, max: usize) -> Vec<String> {
    let mut listed: Vec<_> = texts.by_ref().take(max).collect();
    if listed.len() == max && texts.next().is_some() {
        listed.push("..".to_owned());
    }
    listed
}

/// A server's role in words.
fn role_text(facts: &Facts<'_>, id: NodeId) -> String {
    let node = facts.view.node(id);
    if node.is_some_and(|node| facts.is_stale_leader(node)) {
        return "stale leader".to_owned();
    }
    role_in_words(node.and_then(NodeView::role))
}

/// The server that a difference is about, and one text for each thing that differs.
fn difference_texts(
    facts_here: &Facts<'_>,
    facts_there: &Facts<'_>,
    difference: &Difference,
    display: Display<'_>,
) -> (NodeId, Vec<String>) {
    let here = facts_here.view;
    let there = facts_there.view;
    match *difference {
        Difference::Role(node, ..) => {
            (node, vec![contrast(&role_text(facts_here, node), &role_text(facts_there, node))])
        }
        Difference::Term(node, term_here, term_there) => {
            (node, vec![format!("term {term_here} here, {term_there} there")])
        }
        Difference::Commit(node, commit_here, commit_there) => {
            let commits = contrast(&commit_text(commit_here), &commit_text(commit_there));
            (node, vec![format!("knows to be committed: {commits}")])
        }
        Difference::Log(node, from) => {
            let logs = contrast(
                &log_text(here, node, from, display),
                &log_text(there, node, from, display),
            );
            (node, vec![format!("log from entry {from} on: {logs}")])
        }
        Difference::Command(node, index) => {
            let entries = contrast(
                &entry_text_at(here, node, index, display),
                &entry_text_at(there, node, index, display),
            );
            (node, vec![format!("entry {index}: {entries}")])
        }
        Difference::Store(node) => match (here.node(node), there.node(node)) {
            (Some(node_here), Some(node_there)) => {
                (node, store_differences(node_here.store(), node_there.store(), display))
            }
            _ => (node, Vec::new()),
        },
    }
}

fn contrast(here: &str, there: &str) -> String {
    format!("{here} here, {there} there")
}

fn commit_text(commit_index: Index) -> String {
    if commit_index == Index::ZERO { "none".to_owned() } else { format!("up to #{commit_index}") }
}

/// How two stores differ, one text per key: `store has x=2 here, x=1 there`.
fn store_differences(here: &Store, there: &Store, display: Display<'_>) -> Vec<String> {
    let differing_keys = here.differing_keys(there, usize::MAX);
    let mut texts = Vec::new();
    for key in differing_keys.iter().take(KEYS_MAX) {
        texts.push(format!(
            "store has {}",
            contrast(&key_text(here, key, display), &key_text(there, key, display))
        ));
    }
    let unlisted = differing_keys.len().saturating_sub(KEYS_MAX);
    if unlisted > 0 {
        texts.push(words::count(unlisted as u64, "more key", "more keys"));
    }
    texts
}

/// `x=2`, or that the store lacks the key. The quotes keep a key such as `room` from being read as a word.
fn key_text(store: &Store, key: &[u8], display: Display<'_>) -> String {
    let name = display(key);
    match store.get(key) {
        Some(entry) => format!("{name}={}", display(&entry.value)),
        None => format!("no key `{name}`"),
    }
}

/// An entry as the logs show it: `2 x=5`.
fn entry_text(entry: Entry<'_>, display: Display<'_>) -> String {
    let command = decode_command(entry.payload.as_bytes()).map(|it| it.in_brief(display));
    format!("{} {}", entry.term, command.unwrap_or_else(|_| words::payload_in_brief(entry.payload)))
}

/// Empty if the server has no entry at this index.
fn entry_text_at(
    cluster: ClusterView<'_>,
    id: NodeId,
    index: Index,
    display: Display<'_>,
) -> String {
    let entry = cluster.node(id).and_then(|node| node.log().entry(index));
    entry.map(|it| entry_text(it, display)).unwrap_or_default()
}

/// A server's entries from an index on, as the logs show them: `2 x=5, 2 x=6`, or `nothing`.
fn log_text(cluster: ClusterView<'_>, id: NodeId, from: Index, display: Display<'_>) -> String {
    let entries = match cluster.node(id) {
        Some(node) => {
            first_few(node.log().iter_from(from).map(|it| entry_text(it, display)), ENTRIES_MAX)
        }
        None => Vec::new(),
    };
    if entries.is_empty() { "nothing".to_owned() } else { entries.join(", ") }
}
