//! A picture in words, for a slide's reader who cannot see it: the servers, their stores and the network.

use super::role;
use crate::raft::ids::Index;
use crate::raft::node::event::words::joined;
use crate::tui::toolkit::picture::{LinkFault, Log, Network, Picture, Row, Store, Tile};
use crate::tui::view_model::entry_text::content_text;
use crate::tui::view_model::picture::Scope;
use crate::tui::view_model::shorten::Shortener;
use crate::tui::view_model::words;

/// The most entries of one log, and the most keys of a store, that are listed.
pub(crate) const SCOPE: Scope = Scope::newest(30, 12);
/// Commands with more columns are shortened.
const COMMAND_WIDTH: u16 = 60;

/// The lines in each server's cells: its name, role, term and log.
pub(crate) fn rows(picture: &Picture<'_>, shortener: Shortener<'_>) -> Vec<[Vec<String>; 4]> {
    let cells = |row: &Row<'_>| {
        let term = row.term.iter().map(ToString::to_string).collect();
        [vec![row.name.clone()], role_lines(row), term, log_lines(&row.log, shortener)]
    };
    picture.rows.iter().map(cells).collect()
}

/// A sentence for each group of servers with equal stores, and for each fault of the network.
pub(crate) fn facts(picture: &Picture<'_>, shortener: Shortener<'_>) -> Vec<String> {
    [store_lines(picture, shortener), network_lines(&picture.network)].concat()
}

fn network_lines(network: &Network) -> Vec<String> {
    let mut lines = Vec::new();
    let sides = &network.sides;
    if sides.len() > 1 {
        let names: Vec<_> = sides.iter().map(|side| joined(*side)).collect();
        lines.push(format!("The network is split: {}.", names.join("; ")));
    }
    for side in sides {
        for from in side.iter() {
            let wires = network.wires.iter().filter(|it| it.from == from && side.contains(it.to));
            let faults = wires.filter_map(|wire| {
                Some((if wire.fault? == LinkFault::Hold { "held" } else { "lost" }, wire.to))
            });
            for (fate, receivers) in words::group_servers(faults) {
                lines.push(format!("Messages from {from} to {} are {fate}.", joined(receivers)));
            }
        }
    }
    lines
}

fn store_lines(picture: &Picture<'_>, shortener: Shortener<'_>) -> Vec<String> {
    let keys = &picture.stores.keys;
    if keys.is_empty() {
        return Vec::new();
    }
    let text = |bytes| shortener.text(bytes, COMMAND_WIDTH);
    let contents = |store: &Store<'_>| {
        let mut pairs: Vec<_> = keys.iter().zip(store).collect();
        pairs.sort_unstable_by_key(|(key, _)| *key);
        let pairs = pairs.into_iter().map(|(key, value)| match value {
            Some(value) => format!("{}={}", text(key), shortener.text(value, COMMAND_WIDTH)),
            None => format!("no {}", text(key)),
        });
        pairs.collect::<Vec<_>>().join(", ")
    };
    let stores =
        picture.rows.iter().filter_map(|row| Some((contents(row.store.as_ref()?), row.server)));
    let rest = if picture.stores.has_more_keys { "; other keys are not listed" } else { "" };
    words::group_servers(stores)
        .iter()
        .map(|(pairs, servers)| format!("Store of {}: {pairs}{rest}", joined(*servers)))
        .collect()
}

fn role_lines(row: &Row<'_>) -> Vec<String> {
    let mut lines = vec![role::label(row.status).to_lowercase()];
    lines.extend(row.votes.map(|votes| words::votes(votes, row.status.role)));
    lines.extend(row.open_vote.map(|vote| format!("voted for {}", vote.candidate)));
    lines.extend(row.timer.map(|timer| format!("timer {}", timer.ticks_left)));
    let lease = row.lease.filter(|lease| lease.ticks_left > 0);
    lines.extend(lease.map(|lease| format!("lease {}", lease.ticks_left)));
    lines
}

fn log_lines(log: &Log<'_>, shortener: Shortener<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    lines
        .extend(log.snapshot.map(|it| format!("snapshot up to #{} of term {}", it.index, it.term)));
    let first = log.snapshot.map_or(Index::FIRST, |last| last.index.next());
    if let Some(tile) = log.tiles.first().filter(|tile| tile.index > first) {
        lines.push(format!("{} not listed", words::entries(first, tile.index.prev())));
    }
    lines.extend(log.tiles.chunk_by(|a, b| a.term == b.term).map(|it| term_line(it, shortener)));
    if lines.is_empty() {
        lines.push("empty".to_owned());
    }
    // Other entries may have these indexes by now, so name the terms.
    if let Some(deleted) = &log.deleted {
        let (first, last) = (deleted.first.term, deleted.last.term);
        let terms = if first == last {
            format!("term {first}")
        } else {
            format!("terms {first} to {last}")
        };
        lines.push(format!("{} its old {} from {terms}", deleted.verb(), deleted.name));
    }
    let commit_index = log.commit_index.filter(|index| *index > Index::ZERO);
    lines.extend(commit_index.map(|index| format!("committed up to #{index}")));
    let conflict = log.tiles.iter().find(|tile| tile.marks.is_conflict);
    lines.extend(conflict.map(|tile| format!("conflict at #{}", tile.index)));
    lines
}

/// Lists neighbouring entries of one term: `#1-2 from term 1: no-op, x=5`. There must be at least one.
fn term_line(tiles: &[Tile<'_>], shortener: Shortener<'_>) -> String {
    let indexes = words::entries(tiles[0].index, tiles[tiles.len() - 1].index);
    let commands = tiles.iter().map(|tile| content_text(&tile.content, shortener, COMMAND_WIDTH));
    let commands: Vec<_> = commands.filter(|command| !command.is_empty()).collect();
    let separator = if commands.is_empty() { "" } else { ": " };
    format!("{indexes} from term {}{separator}{}", tiles[0].term, commands.join(", "))
}
