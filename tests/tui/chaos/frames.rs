//! What must hold in every frame, checked in seeded runs of chaos for several sizes of window and cluster.

use crate::support::card_reader::{Card, cards_in};
use crate::support::effort::short_or_long;
use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::chaos;
use crate::tui::network::regions::{Picture, is_line, split};
use granary::cluster::NodeView;
use granary::log::Entry;
use granary::log::wire::decode_command;
use granary::node::Role;
use granary::tui::state::Pane;
use std::collections::{BTreeMap, BTreeSet};

const SIZES: [(u16, u16); 5] = [(60, 20), (80, 24), (120, 30), (120, 40), (200, 45)];

/// A frame without colours.
struct Frame {
    rows: Vec<Vec<char>>,
}

impl Frame {
    /// The row of a pane's heading, and the column at which it begins.
    fn corner(&self, title: &str) -> Option<(usize, usize)> {
        let title: Vec<_> = format!(" {title} ").chars().collect();
        let is_heading = |cells: &[char]| {
            matches!(cells[0], PLAIN_RULE | FOCUS_RULE | '┬') && cells[1..] == title
        };
        self.rows
            .iter()
            .enumerate()
            .find_map(|(y, row)| Some((y, row.windows(title.len() + 1).position(is_heading)?)))
    }

    /// The part of a server's row that is in Logs.
    fn log_of(&self, node: NodeView<'_>) -> String {
        let name = format!("{} ", node.id());
        let row = self.rows.iter().find(|row| row.iter().skip(1).take(3).copied().eq(name.chars()));
        row.expect("each server has a row")
            .iter()
            .skip_while(|cell| **cell != '│')
            .skip(1)
            .take_while(|cell| **cell != '│')
            .collect()
    }
}

fn command(entry: Entry<'_>) -> String {
    decode_command(entry.payload.as_bytes()).map_or("no-op".to_owned(), |command| {
        command.in_brief(|bytes| String::from_utf8_lossy(bytes).into_owned())
    })
}

/// Whether the logs show only whole commands.
fn has_no_fragment(window: &TestWindow, frame: &Frame, commands: &BTreeSet<String>) -> bool {
    window.view().nodes().all(|node| {
        let log = frame.log_of(node);
        // A note may have an equals sign of its own: `ok: 3 = 3`.
        let log = log.replace(" = ", " ");
        let mut words = log.split(|cell: char| !cell.is_ascii_lowercase() && !"=…".contains(cell));
        words.all(|word| {
            let has_ellipsis = word.contains('…') && word != "…";
            !has_ellipsis && (!word.contains('=') || commands.contains(word))
        })
    })
}

/// Whether the command with the highest index is shown in every log that has it.
fn shows_newest_write(window: &TestWindow, frame: &Frame) -> bool {
    let writes = window.view().nodes().filter_map(|node| node.log().iter().filter(is_write).last());
    let Some(newest) = writes.max_by_key(|entry| entry.index) else { return true };
    let mut holders =
        window.view().nodes().filter(|node| node.log().term_at(newest.index) == Some(newest.term));
    holders.all(|node| frame.log_of(node).contains(&command(newest)))
}

fn is_write(entry: &Entry<'_>) -> bool {
    command(*entry) != "no-op"
}

/// Returns `None` if there is no conflict.
fn shows_first_conflict(window: &TestWindow, frame: &Frame) -> Option<bool> {
    let facts = window.app.simulation.facts();
    let conflicts = window.view().nodes().filter_map(|node| {
        Some((
            node,
            node.log().iter_from(node.log().first_index()).find(|entry| facts.conflicts(*entry))?,
        ))
    });
    let (node, entry) = conflicts.min_by_key(|(_, entry)| entry.index)?;
    let log = frame.log_of(node);
    let first_write = node.log().iter_from(entry.index).find(is_write);
    let marked = log.split_once('!').map(|(_, marked)| marked);
    Some(marked.is_some_and(|it| first_write.is_none_or(|write| it.contains(&command(write)))))
}

/// The rows that can hold the caption of Logs: its title, and those down to the next pane's title.
fn caption_rows(frame: &Frame) -> Vec<String> {
    let end = frame.corner("Network").map_or(frame.rows.len(), |(y, _)| y);
    frame.rows[1..end].iter().map(String::from_iter).collect()
}

/// Whether the caption names this entry of a server's log with its command.
fn is_in_caption(frame: &Frame, node: NodeView<'_>, entry: Entry<'_>) -> bool {
    let (id, index, command) = (node.id(), entry.index, command(entry));
    let wordings = [format!(" {id}'s #{index} is {command}"), format!("─ #{index} {command}")];
    caption_rows(frame).iter().any(|row| wordings.iter().any(|wording| row.contains(wording)))
}

fn has_deletion_caption(frame: &Frame) -> bool {
    let is_deletion =
        |row: &String| row.contains("✗ s") && (row.contains(" deleted ") || row.contains(" lost "));
    caption_rows(frame).iter().any(is_deletion)
}

fn has_check_caption(frame: &Frame) -> bool {
    const CHECKS: [&str; 5] =
        ["prevLogIndex ", " has term ", " has no #", " must check", " any log matches"];
    caption_rows(frame).iter().any(|row| CHECKS.iter().any(|words| row.contains(words)))
}

/// Whether the newest command is in the logs, in the client line, or in the Clients list of a wide window.
fn shows_newest_command(window: &TestWindow, frame: &Frame) -> bool {
    let last = window.view().nodes().map(|node| node.log().last_index()).max().unwrap_or_default();
    let is_request =
        |command: &str| {
            frame.rows.iter().map(String::from_iter).any(|row| {
                row.split(command).skip(1).any(|rest| rest.trim_start().starts_with("at s"))
            })
        };
    window.view().nodes().all(|node| {
        node.log().entry(last).map(command).is_none_or(|command| {
            command == "no-op" || frame.log_of(node).contains(&command) || is_request(&command)
        })
    })
}

/// Whether the caption or the client line makes up for a newest command that the logs hide. The caption has room for one
/// thing only, so a check, a deletion or a conflicting command may occupy it.
fn makes_up_for_hidden_command(window: &TestWindow, frame: &Frame) -> bool {
    let facts = window.app.simulation.facts();
    let has_caption = |node: NodeView<'_>| {
        let first_conflict = node.log().iter().find(|entry| facts.conflicts(*entry));
        let newest = node.log().entry(node.log().last_index());
        first_conflict.into_iter().chain(newest).any(|entry| is_in_caption(frame, node, entry))
    };
    shows_newest_command(window, frame)
        || window.view().nodes().any(has_caption)
        || has_check_caption(frame)
        || has_deletion_caption(frame)
}

/// Whether a cell still has its piece of a wall. A trail may add dots to it.
fn shows_wall(wall: char, shown: char) -> bool {
    let has_all_dots = u32::from(shown) & u32::from(wall) == u32::from(wall);
    shown == wall || (('⠁'..='⣿').contains(&shown) && has_all_dots)
}

/// Compares Network with the picture of the same partition in an idle cluster, in which nothing covers the walls.
fn shows_groups(window: &mut TestWindow, frame: &Frame) -> bool {
    let area = window.layout().inner(Pane::Network);
    let cluster = window.view();
    let first = cluster.nodes().next().expect("a server").id();
    // Chaos makes at most two groups.
    let partition: Vec<_> = cluster
        .nodes()
        .map(|node| usize::from(cluster.network().is_cut(first, node.id())))
        .collect();
    let cell =
        |x: u16, y: u16| frame.rows[usize::from(y)].get(usize::from(x)).copied().unwrap_or(' ');
    let cells: Vec<_> = area.positions().map(|position| cell(position.x, position.y)).collect();
    if !partition.contains(&1) {
        return !cells.contains(&'╳');
    }
    let idle = Picture::of(&split(&partition), (area.width, area.height), false);
    let regions = idle.regions(&partition);
    let rows: Vec<_> = cells.chunks(area.width.into()).map(<[_]>::to_vec).collect();
    let Some(cards) = cards_in(&rows, partition.len()) else { return false };
    let is_in_own_region = |(card, group): (&Card, &usize)| {
        regions[usize::from(card.area.y * area.width + card.area.x)] == Some(*group)
    };
    let wall: Vec<_> = idle.cells.iter().zip(&cells).filter(|(idle, _)| is_line(**idle)).collect();
    let visible = wall.iter().filter(|(idle, shown)| shows_wall(**idle, **shown)).count();
    cards.iter().zip(&partition).all(is_in_own_region) && 2 * visible > wall.len()
}

fn check_runs(servers: u64) {
    let mut failures = BTreeMap::new();
    for (seed, (width, height)) in (servers..).zip(SIZES) {
        let mut window = chaos(servers, seed).sized(width, height).without_colors();
        let mut first_corners = None;
        let mut commands = BTreeSet::new();
        let mut has_seen_conflict = false;
        for _ in 0..short_or_long(500, 2500) {
            window.pass_ticks(1);
            let newest =
                window.view().nodes().filter_map(|node| node.log().entry(node.log().last_index()));
            commands.extend(newest.map(command));
            let shown = window.shown();
            let frame = Frame { rows: shown.lines().map(|row| row.chars().collect()).collect() };
            let corners = (
                ["Servers", "Logs", "Store"].map(|title| frame.corner(title)),
                window.layout().inner(Pane::Network),
            );
            let conflict = shows_first_conflict(&window, &frame);
            has_seen_conflict |= conflict.is_some();
            // Conflicting entries keep their room before the commit that decides them, and after their deletion.
            let leaders =
                window.view().nodes().filter(|node| node.role() == Some(Role::Leader)).count();
            let has_conflict = conflict.is_some() || leaders > 1 || shown.contains("deleted");
            let is_small = width < 80;
            // So that nothing moves, the column of a deleted entry stays wide while the caption describes it.
            let yields_to_deletion = width == 80
                && has_deletion_caption(&frame)
                && shows_newest_command(&window, &frame);
            // The welcome covers the store's band.
            let may_differ = is_small || (width < 120 && frame.corner("Welcome").is_some());
            let properties = [
                ("three titles", may_differ || !corners.0.contains(&None)),
                ("fixed edges", may_differ || *first_corners.get_or_insert(corners) == corners),
                ("no fragments", has_no_fragment(&window, &frame, &commands)),
                // A narrow window has room for at most two commands, and the conflict comes first.
                (
                    "newest write",
                    shows_newest_write(&window, &frame)
                        || (width <= 80 && has_conflict)
                        || yields_to_deletion,
                ),
                ("first conflict", conflict != Some(false)),
                ("hidden command", makes_up_for_hidden_command(&window, &frame)),
                // In a small window, the cards of nine servers overlap.
                ("groups", (is_small && servers == 9) || shows_groups(&mut window, &frame)),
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
