//! What must hold in every frame, checked in seeded runs of chaos for several sizes of window and cluster.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::chaos;
use granary::cluster::NodeView;
use granary::ids::{Index, NodeId};
use granary::log::Entry;
use granary::log::wire::decode_command;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Mark, Part, Placed, PlacedEntry};
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};

const SIZES: [(u16, u16); 5] = [(60, 20), (80, 24), (120, 30), (120, 40), (200, 45)];

fn command(entry: Entry<'_>) -> String {
    decode_command(entry.payload.as_bytes()).map_or("no-op".to_owned(), |command| {
        command.in_brief(|bytes| String::from_utf8_lossy(bytes).into_owned())
    })
}

fn placed<'a>(rows: &'a Placed, node: NodeView<'_>, index: Index) -> Option<&'a PlacedEntry> {
    rows.entries.iter().find(|it| it.server == node.id() && it.indexes.contains(&index))
}

/// Whether each entry has its whole command, or none. A folded run of entries has none.
fn has_no_fragment(window: &TestWindow, rows: &Placed) -> bool {
    let mut single = rows.entries.iter().filter(|it| it.indexes.start() == it.indexes.end());
    single.all(|shown| {
        let node = window.view().node(shown.server).expect("it exists");
        let entry = node.log().entry(*shown.indexes.end());
        shown.text.is_empty() || entry.is_some_and(|entry| shown.text == command(entry))
    })
}

/// Whether the entry with the highest index is shown in every log that has it, and with its command if it is a write.
fn shows_newest_entry(window: &TestWindow, rows: &Placed) -> bool {
    let last = window.view().nodes().map(|node| node.log().last_index()).max().unwrap_or_default();
    window.view().nodes().all(|node| {
        node.log().entry(last).map(command).is_none_or(|command| {
            placed(rows, node, last).is_some_and(|it| command == "no-op" || it.text == command)
        })
    })
}

/// Whether the conflict with the lowest index is marked, and has its command. `None` if there is no conflict.
fn shows_first_conflict(window: &TestWindow, rows: &Placed) -> Option<bool> {
    let facts = window.app.simulation.facts();
    let conflicts = window
        .view()
        .nodes()
        .filter_map(|node| Some((node, node.log().iter().find(|entry| facts.conflicts(*entry))?)));
    let (node, entry) = conflicts.min_by_key(|(_, entry)| entry.index)?;
    let command = command(entry);
    Some(placed(rows, node, entry.index).is_some_and(|shown| {
        shown.mark == Some(Mark::Conflict) && (command == "no-op" || shown.text == command)
    }))
}

/// Whether every server has a row, and the top line and the rows show a split exactly if there is one.
fn shows_groups(window: &TestWindow, rows: &Placed, top_line: &str) -> bool {
    let network = window.view().network();
    let names: Vec<_> = rows.names().collect();
    let is_true = |pair: &[(NodeId, Rect)]| {
        let [(above, top), (below, bottom)] = [pair[0], pair[1]];
        let is_divided = rows.lines.iter().any(|line| {
            line.part == Part::Split && (top.bottom()..bottom.y).contains(&line.area.y)
        });
        let has_mark = |server| rows.labels.iter().any(|it| it.part == Part::Fault(server));
        if network.is_cut(above, below) {
            is_divided || has_mark(above) || has_mark(below)
        } else {
            !is_divided
        }
    };
    names.len() == window.view().node_count()
        && names.windows(2).all(is_true)
        && top_line.replace("split vote", "").contains("split") == network.has_cuts()
}

fn check_runs(servers: u64) {
    let mut failures = BTreeMap::new();
    for (seed, (width, height)) in (servers..).zip(SIZES) {
        let mut window = chaos(servers, seed).sized(width, height);
        let mut first_edges = None;
        let mut commands = BTreeSet::new();
        let mut has_seen_conflict = false;
        for _ in 0..short_or_long(500, 2500) {
            window.pass_ticks(1);
            let newest =
                window.view().nodes().filter_map(|node| node.log().entry(node.log().last_index()));
            commands.extend(newest.map(command));
            let (shown, layout, rows) = (window.shown(), window.layout(), window.rows());
            let edges = [layout.inner(Pane::Logs), layout.inner(Pane::Store), layout.client_line];
            let conflict = shows_first_conflict(&window, &rows);
            has_seen_conflict |= conflict.is_some();
            // A narrow window has room for few commands. A conflict, a check or a deletion comes first.
            let picture = window.picture();
            let has_repair = conflict.is_some()
                || picture.comparison.is_some()
                || picture.rows.iter().any(|row| row.log.deleted.is_some());
            let top_line = shown.lines().next().unwrap_or_default();
            let properties = [
                ("fixed edges", *first_edges.get_or_insert(edges) == edges),
                ("no fragments", has_no_fragment(&window, &rows)),
                ("newest entry", shows_newest_entry(&window, &rows) || (width <= 80 && has_repair)),
                ("first conflict", conflict != Some(false)),
                ("groups", shows_groups(&window, &rows, top_line)),
            ];
            for (name, _) in properties.into_iter().filter(|(_, holds)| !holds) {
                failures
                    .entry((name, seed))
                    .or_insert_with(|| format!("{name}, seed {seed}, {width}x{height}:\n{shown}"));
            }
        }
        assert!(has_seen_conflict && commands.len() > 5, "seed {seed} tests too little");
    }
    assert!(failures.is_empty(), "{}", failures.into_values().collect::<String>());
}

#[test]
fn three_servers_stay_readable() {
    check_runs(3);
}

#[test]
fn five_servers_stay_readable() {
    check_runs(5);
}

#[test]
fn nine_servers_stay_readable() {
    check_runs(9);
}
