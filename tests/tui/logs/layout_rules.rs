//! The rules of the logs' layout in free play, as properties of random conflicts.

use super::{assert_shows_command, bounds, commands_of, entry_at, marked};
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{OWN_CONFLICT, after};
use granary::ids::Index;
use granary::rng::{Purpose, SeededRng};
use granary::tui::state::Screen;
use granary::tui::toolkit::picture::placed::{Mark, PlacedEntry};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

const KEYS: [&str; 6] = ["n", "age", "city", "Fruit", "colour", "deadline"];
const VALUES: [&str; 7] = ["7", "Bob", "oslo", "apple", "banana", "Wednesday", "New York"];
/// The keys for the usual view, the presenter view, and the presenter view with only the logs.
const VIEWS: [(&str, bool); 3] = [("", false), ("V", false), ("V", true)];

/// A split cluster. The first server leads the minority, and the last one is in the majority.
struct Conflict {
    window: TestWindow,
    /// The positions of the conflicting entries in a log, from 0.
    positions: RangeInclusive<usize>,
    /// The commands of the first server and of the last one.
    logs: [Vec<String>; 2],
}

impl Conflict {
    /// The logs have up to 12 entries, or else `long_start` more agreed entries and a shorter conflict.
    fn random(seed: u64, long_start: u64) -> Self {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let mut pick = |range| usize::try_from(rng.range(range)).expect("it is small");
        let servers = pick(3..=9) as u64;
        let size = [pick(80..=200), pick(24..=50)].map(|it| u16::try_from(it).expect("small"));
        let mut window = after(servers, "set election off; elect s1; settle");
        window.size = [(80, 24), (120, 30), (200, 50), size.into(), size.into()][pick(0..=4)];
        let agreed = pick(long_start..=long_start + 4);
        let rest = if long_start > 0 { 9 } else { 11 - agreed as u64 };
        let counts = [agreed, pick(1..=rest), pick(0..=rest - 2)];
        let [start, stale, new] = counts.map(|count| {
            let command = |_| format!("{}={}", KEYS[pick(0..=5)], VALUES[pick(0..=6)]);
            (0..count).map(command).collect::<Vec<_>>()
        });
        let digits = |ids: RangeInclusive<u64>| ids.map(|it| it.to_string()).collect::<String>();
        let minority = pick(1..=(servers - 1) / 2) as u64;
        let split = format!("split {}|{}", digits(1..=minority), digits(minority + 1..=servers));
        let election = format!("elect s{servers}; settle");
        for (line, server, commands) in
            [("settle", 1, &start), (&split, 1, &stale), (&election, servers, &new)]
        {
            window.line(line);
            for command in commands {
                let quoted = command.replace('=', "=\"");
                window.line(&format!("submit s{server} {quoted}\"; settle"));
            }
        }
        let no_op = ["no-op".to_owned()];
        let mut logs =
            [[&no_op[..], &start, &stale].concat(), [&no_op[..], &start, &no_op, &new].concat()];
        // After a further election, the repair begins with a rejection.
        if pick(0..=1) == 1 {
            window.line(&format!("elect s{}; settle", servers - 1));
            logs[1].extend(no_op);
        }
        // The key `z` would open the zoomed logs if the commands do not fit, and those are not this table.
        let (keys, shows_only_logs) = VIEWS[pick(0..=3) % 3];
        window.keys(keys);
        if shows_only_logs {
            window.app.ui.display.set_screen(Screen::PresenterLogs);
        }
        Self { window, positions: agreed + 1..=agreed + stale.len(), logs }
    }

    fn last_server(&self) -> u64 {
        self.window.view().node_count() as u64
    }

    /// The positions that show their commands. All logs must agree on that, and every command must be their own.
    fn expanded(&mut self) -> BTreeSet<usize> {
        let rows = [1, self.last_server()].map(|server| self.window.entries_of(server));
        let singles = |row: &[PlacedEntry]| {
            let singles = row.iter().filter(|entry| bounds(entry).0 == bounds(entry).1);
            let position = |entry| usize::try_from(bounds(entry).0 - 1).expect("it is small");
            singles.map(|entry| (position(entry), entry.text.clone())).collect::<Vec<_>>()
        };
        let rows = rows.map(|row| singles(&row));
        let with_text = rows.iter().flatten().filter(|(_, text)| !text.is_empty());
        let expanded: BTreeSet<_> = with_text.map(|(position, _)| *position).collect();
        for (row, log) in rows.iter().zip(&self.logs) {
            for (position, text) in row.iter().filter(|(it, _)| expanded.contains(it)) {
                assert_eq!(*text, log[*position], "\n{}", self.window.shown());
            }
        }
        expanded
    }
}

fn seeds() -> std::ops::Range<u64> {
    0..short_or_long(60, 400)
}

#[test]
fn the_conflict_keeps_its_commands_first_then_each_leaders_newest_write_then_the_newest() {
    let mut abridged_count = 0;
    for seed in seeds() {
        let mut conflict = Conflict::random(seed, if seed % 4 == 0 { 60 } else { 0 });
        let expanded = conflict.expanded();
        let shown = conflict.window.shown();
        let first = *conflict.positions.start();
        let length = conflict.logs[0].len().max(conflict.logs[1].len());
        let newest_write = |log: &Vec<String>| log.iter().rposition(|it| it != "no-op");
        let writes = conflict.logs.iter().rev().filter_map(newest_write);
        let mut seen = BTreeSet::new();
        let mut order: Vec<_> =
            [first].into_iter().chain(writes).chain((0..length).rev()).collect();
        // The word on a no-op comes last.
        order.sort_by_key(|position| {
            conflict.logs.iter().filter_map(|log| log.get(*position)).all(|it| it == "no-op")
        });
        let wanted = order.into_iter().filter(|it| seen.insert(*it)).take(expanded.len().max(1));
        assert_eq!(expanded, wanted.collect(), "seed {seed}:\n{shown}");

        let indexes = conflict.positions.clone().map(|position| position as u64 + 1);
        let rows = conflict.window.rows();
        let indexes = indexes.filter(|index| rows.column_of(Index(*index)).is_some());
        let marks = marked(&mut conflict.window, 1, Mark::Conflict);
        assert_eq!(marks, indexes.collect::<Vec<_>>(), "seed {seed}:\n{shown}");
        if conflict.positions.any(|position| !expanded.contains(&position)) {
            let presents = conflict.window.app.ui.display.presents();
            assert!(presents || shown.contains("[z] full logs"), "seed {seed}:\n{shown}");
            abridged_count += 1;
        }
    }
    assert!(abridged_count >= 5, "only {abridged_count} conflicts were short of room");
}

/// Where room is short, a compared entry may take the room of another. The last deletion frees the room of its commands.
#[test]
fn no_entry_moves_before_the_end_of_a_repair_if_there_is_room_to_spare() {
    let mut still_count = 0;
    for seed in seeds() {
        let mut conflict = Conflict::random(seed, 0);
        let (server, length) = (conflict.last_server(), conflict.logs.iter().map(Vec::len).max());
        let rows = conflict.window.rows();
        let end = rows.columns.last().map_or(0, |column| column.x + column.width);
        // Each column may take a spare cell for a mark.
        let has_room = usize::from(rows.area.right() - end) >= rows.columns.len();
        if !has_room || Some(conflict.expanded().len()) != length {
            continue;
        }
        let mut window = conflict.window;
        let places = |window: &mut TestWindow| {
            window.entries_of(server).into_iter().map(|it| (it.area.x, it.text)).collect::<Vec<_>>()
        };
        let (before, first_frame) = (places(&mut window), window.shown());
        window.keys("H 1").press_until("e", |window| {
            let logs: Vec<_> = window.view().nodes().map(|node| node.log().last()).collect();
            let is_repaired = logs.iter().all(|last| *last == logs[0]);
            let is_still = is_repaired || places(window) == before;
            assert!(is_still, "seed {seed}:\n{first_frame}\n{}", window.shown());
            is_repaired
        });
        window.line("settle").sees_remark(1, "deleted");
        still_count += 1;
    }
    assert!(still_count >= 5, "only {still_count} runs had to stay still");
}

#[test]
fn a_wider_window_shows_at_least_as_many_commands() {
    for seed in seeds().step_by(6) {
        let mut conflict = Conflict::random(seed, 0);
        for height in [24, 50] {
            let mut narrower = BTreeSet::new();
            for width in [80, 100, 120, 160, 200] {
                conflict.window.size = (width, height);
                let expanded = conflict.expanded();
                assert!(
                    expanded.is_superset(&narrower),
                    "{narrower:?}\n{}",
                    conflict.window.shown()
                );
                narrower = expanded;
            }
        }
    }
}

#[test]
fn six_entries_with_ordinary_words_are_readable() {
    let mut window = TestWindow::of(5);
    window.keys(OWN_CONFLICT).sees("! conflict").sees("[z] full logs");
    assert_eq!(marked(&mut window, 1, Mark::Conflict), [3, 4, 5]);
    assert_shows_command(&mut window, 1, "city=paris");
    assert_shows_command(&mut window, 4, "name=carol");
    let mut window = window.sized(120, 30);
    let commands = commands_of(&mut window, 1).join(" ");
    assert!(commands.ends_with("city=paris fruit=apple name=bob"), "{}", window.shown());
    assert_shows_command(&mut window, 4, "name=carol");
}

#[test]
fn a_candidates_high_term_does_not_widen_the_entries() {
    let mut window = after(3, "elect s1; settle; submit city=oslo; settle; isolate s3");
    let widths = |window: &mut TestWindow| {
        window.entries_of(1).iter().map(|entry| entry.area.width).collect::<Vec<_>>()
    };
    let before = widths(&mut window);
    assert_eq!(widths(window.line("repeat 12: elect s3")), before);
}

#[test]
fn the_zoomed_logs_stay_still_and_show_the_deletion_and_its_rpc() {
    let mut window = TestWindow::of(5);
    let places = |window: &mut TestWindow| {
        ["city=paris", "fruit=apple", "city=london"].map(|it| window.position_of(it))
    };
    let before = places(window.keys(OWN_CONFLICT).keys("z H 1"));
    window.press_until("J", |window| window.shown().contains("s1 deletes #3-5"));
    // The zoomed logs have a column for each server, in which a deleted entry keeps its term.
    assert_eq!(places(window.sees(&format!("×1  {MARK}1!"))), before);
    assert_eq!(places(window.keys("s s").sees("×1  ×1")), before);
}

#[test]
fn a_long_conflicting_command_is_shortened_and_the_zoom_shows_all_of_it() {
    let line = "elect s1; settle; submit a=1 b=1 c=1 d=1; settle; isolate s1; submit s1 message=hello_world_from_paris";
    let mut window = after(3, line);
    let entry = entry_at(window.line("elect s2; settle"), 1, 6);
    assert_eq!(entry.mark, Some(Mark::Conflict));
    assert!(entry.text.starts_with("message=hel"), "{}", window.shown());
    window.sees("[z] full logs").keys("z").sees("message=hello_world_from_paris");
}
