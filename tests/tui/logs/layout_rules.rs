//! The rules of the logs' layout in free play, as properties of random conflicts.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{OWN_CONFLICT, after};
use granary::rng::{Purpose, SeededRng};
use granary::tui::state::Screen;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

const KEYS: [&str; 6] = ["n", "age", "city", "Fruit", "colour", "deadline"];
const VALUES: [&str; 7] = ["7", "Bob", "oslo", "apple", "banana", "Wednesday", "New York"];
/// The keys for the usual view, the presenter view, and the presenter view with only the logs.
const VIEWS: [(&str, bool); 3] = [("", false), ("V", false), ("V", true)];
/// The width of an entry without its command.
const TERM_WIDTH: usize = 3;
/// The spaces around a command.
const PADDING_WIDTH: usize = 2;
/// The width of three ellipses: before, between and after the entries.
const ELLIPSES_WIDTH: usize = 5;
/// The width of the columns for the vote, commitIndex, nextIndex and matchIndex, and of the `ok` that they need after a log.
const VARIABLES_WIDTH: u16 = 25 + 4;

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

    fn rows(&mut self) -> [Vec<Cell>; 2] {
        [1, self.window.view().node_count()].map(|server| cells(&mut self.window, server))
    }

    /// Whether each index shows its commands. All logs must agree on that, and every command must be whole.
    fn expanded(&mut self) -> Vec<bool> {
        let shown = self.window.shown();
        let labels = self.window.row("role");
        let rows = self.rows();
        let mut expanded = vec![false; self.logs[0].len().max(self.logs[1].len())];
        for cell in rows.iter().flatten().filter(|cell| !cell.text.is_empty()) {
            let label: String =
                labels.chars().skip(cell.x + 2).take_while(char::is_ascii_digit).collect();
            let position = label.parse::<usize>().expect(&shown) - 1;
            expanded[position] = true;
            for (row, log) in rows.iter().zip(&self.logs) {
                let text = row.iter().find(|other| other.x == cell.x).map(|other| &other.text);
                assert_eq!(text, log.get(position), "\n{shown}");
            }
        }
        expanded
    }

    /// The positions of the first command on each side, and of the newest one.
    fn key_positions(&self) -> Vec<usize> {
        let first = *self.positions.start();
        let newest = self.logs[1].iter().rposition(|it| it != "no-op").filter(|it| *it > first);
        let mut positions = match newest {
            Some(newest) => vec![first, first + 1, newest],
            None => vec![first, *self.positions.end()],
        };
        positions.dedup();
        positions
    }

    /// The width that the commands at these positions add.
    fn width_of(&self, positions: &[usize]) -> usize {
        let width = |position: &usize| {
            self.logs
                .iter()
                .filter_map(|log| log.get(*position))
                .map(|it| it.len() + PADDING_WIDTH)
                .max()
        };
        positions.iter().filter_map(width).sum()
    }

    fn pane_width(&mut self) -> usize {
        let [line, _] = row_lines(&mut self.window, 1);
        let start = line.iter().position(|it| "…▏!".contains(*it)).expect("it has entries");
        let store = self.window.row("role").chars().skip(start).position(|it| it == '│');
        store.unwrap_or(usize::from(self.window.size.0) - start)
    }
}

#[derive(PartialEq, Debug)]
struct Cell {
    x: usize,
    /// The command and whatever follows it, up to the next cell.
    text: String,
}

/// The lines of a server's row, up to the store.
fn row_lines(window: &mut TestWindow, server: usize) -> [Vec<char>; 2] {
    let shown = window.shown();
    let is_row = |line: &&str| line.chars().skip(1).take(3).eq(format!("s{server} ").chars());
    let mut lines = shown.lines().skip(2).skip_while(|line| !is_row(line));
    [(); 2].map(|()| {
        let letters = lines.next().unwrap_or_default().chars().enumerate();
        letters.take_while(|(x, letter)| *x < 56 || *letter != '│').map(|it| it.1).collect()
    })
}

fn cells(window: &mut TestWindow, server: usize) -> Vec<Cell> {
    let [upper, lower] = row_lines(window, server);
    let is_start = |x: &usize| "▏!".contains(upper[*x]) && upper[x + 1].is_ascii_digit();
    let starts: Vec<_> = (0..upper.len() - 1).filter(is_start).collect();
    let is_tall = lower.get(1) == Some(&' ') && lower.get(starts[0]) == Some(&'▏');
    let (line, skipped) = if is_tall { (lower, 1) } else { (upper, TERM_WIDTH) };
    let cell = |(&x, &end): (&usize, &usize)| {
        let text: String = line.iter().take(end).skip(x + skipped).collect();
        Cell { x, text: text.trim_matches([' ', '…']).to_owned() }
    };
    starts.iter().zip(starts[1..].iter().chain(&[usize::MAX])).map(cell).collect()
}

fn seeds() -> std::ops::Range<u64> {
    0..short_or_long(60, 400)
}

#[test]
fn every_index_from_the_conflict_on_is_shown_and_its_commands_come_first() {
    let mut whole_count = 0;
    for seed in seeds() {
        let mut conflict = Conflict::random(seed, 0);
        let expanded = conflict.expanded();
        let shown = conflict.window.shown();
        let room = conflict.pane_width();
        let mut order = conflict.key_positions();
        let key_count = order.len();
        let first = *conflict.positions.start();
        // An ellipsis, the last agreed entry, and everything after it.
        let terms_width = 1 + TERM_WIDTH * (expanded.len() + 1 - first);
        if terms_width + conflict.width_of(&order) <= room {
            let [stale, new] = conflict.rows();
            let x = stale[stale.len() - conflict.positions.clone().count()].x;
            let counts = [stale, new].map(|row| row.iter().filter(|cell| cell.x >= x).count());
            assert_eq!(counts, conflict.logs.each_ref().map(|log| log.len() - first), "\n{shown}");
            whole_count += 1;
        }
        let has_write = |position: &usize| {
            conflict.logs.iter().any(|log| log.get(*position).is_some_and(|it| it != "no-op"))
        };
        let writes = (first..expanded.len()).filter(has_write);
        order.extend(writes.filter(|it| !conflict.key_positions().contains(it)));
        let Some(missing) = order.iter().position(|it| !expanded[*it]) else { continue };
        let is_in_order =
            (0..expanded.len()).all(|it| expanded[it] == order[..missing].contains(&it));
        assert!(is_in_order, "seed {seed}:\n{shown}");

        // The missing command does not fit. Key commands need only their own terms, the last agreed entry, and the
        // ellipses.
        let folded_width = TERM_WIDTH * (missing + 2) + ELLIPSES_WIDTH;
        let is_short = TERM_WIDTH * (expanded.len() - first) <= room / 4;
        let frame_width = if missing < key_count && !is_short {
            folded_width.min(terms_width)
        } else {
            terms_width
        };
        assert!(
            frame_width + conflict.width_of(&order[..=missing]) > room,
            "seed {seed}:\n{shown}"
        );
        assert!(
            shown.contains("[z] full logs") || conflict.window.app.ui.display.presents(),
            "{shown}"
        );
    }
    assert!(whole_count * 4 >= seeds().count() * 3, "only {whole_count} conflicts fit");
}

#[test]
fn a_long_log_folds_only_its_agreed_beginning_if_that_is_enough() {
    let mut checked_count = 0;
    for seed in seeds().step_by(4) {
        let mut conflict = Conflict::random(seed, 60);
        let length = conflict.logs[0].len().max(conflict.logs[1].len());
        let terms_width = TERM_WIDTH * (length + 1 - conflict.positions.start());
        if 1 + terms_width + conflict.width_of(&conflict.key_positions()) > conflict.pane_width() {
            continue;
        }
        checked_count += 1;
        let [stale, new] = conflict.rows();
        let shown = conflict.window.shown();
        let [line, _] = row_lines(&mut conflict.window, 1);
        let marks = line.iter().filter(|letter| **letter == '!').count();
        assert_eq!(marks, conflict.positions.clone().count(), "{shown}");
        let hidden = conflict.logs[0].len() - stale.len();
        assert_eq!(conflict.logs[1].len() - new.len(), hidden, "{shown}");
    }
    assert!(checked_count >= 5, "only {checked_count} conflicts fit");
}

#[test]
fn nothing_moves_during_a_repair() {
    let mut still_count = 0;
    for seed in seeds() {
        let mut conflict = Conflict::random(seed, if seed % 5 == 0 { 60 } else { 0 });
        let [stale_cells, before] = conflict.rows();
        // A conflicting command that is hidden gets room while a message is about it.
        let mut conflict_cells = stale_cells.iter().rev().take(conflict.positions.clone().count());
        let hides_command = conflict_cells.any(|cell| cell.text.is_empty());
        // An entry that had to give way to the key commands is shown while a message compares it.
        let hides_entry = [1, conflict.window.view().node_count()].into_iter().any(|server| {
            let [line, _] = row_lines(&mut conflict.window, server);
            line[before[0].x..].contains(&'…')
        });
        conflict.window.keep_overview();
        let mut window = conflict.window;
        if seed % 2 == 0 {
            window = window.without_colors();
        }
        let first_frame = window.shown();
        let server = window.view().node_count();
        let first_lines = row_lines(&mut window, server);
        let last = before.last().expect("it has entries");
        let is_tall = first_lines[1].get(last.x) == Some(&'▏');
        let line_count = if is_tall { 2 } else { 1 };
        window.keys("H 1").press_until("e", |window| {
            let lines = row_lines(window, server);
            let shown = window.shown();
            let says = |texts: &[&str]| texts.iter().any(|it| shown.contains(it));
            let is_repairing = says(&["success false", ", but s", " deletes", " deleted"]);
            let is_comparing = says(&["prevLogIndex", "must check", " has term ", " has no #"]);
            let may_move =
                (hides_command && is_repairing) || (hides_entry && (is_repairing || is_comparing));
            for (old, new) in first_lines.iter().zip(&lines).take(line_count) {
                // The mark of a check replaces the edge and the check mark, and a note may follow the log.
                let end = old.iter().rposition(|letter| *letter != ' ').unwrap_or(0);
                let is_kept = |x: usize| " ▏✓".contains(old[x]) || new.get(x) == Some(&old[x]);
                let has_new_command = !is_tall
                    && new.get(end + 1).is_some_and(|it| it.is_alphabetic())
                    && new[end..].contains(&'=');
                assert!(
                    may_move || ((before[0].x..=end).all(is_kept) && !has_new_command),
                    "seed {seed}:\n{first_frame}\n{}",
                    window.shown()
                );
            }
            let view = window.view();
            let logs: Vec<_> = view.nodes().map(|node| node.log().last()).collect();
            logs.iter().all(|last| *last == logs[0])
        });
        let shown = window.line("settle").shown();
        assert_eq!(cells(&mut window, server), before, "seed {seed}:\n{first_frame}\n{shown}");
        let is_in_servers =
            |line: &str| line.starts_with("   ") && line.find("deleted").is_some_and(|x| x < 20);
        // The line below the table has no server beside it, so it names one.
        let mut rows = shown.lines().filter(|line| !line.trim_start().starts_with("deleted by s1"));
        assert!(shown.contains("deleted") && !rows.any(is_in_servers), "{shown}");
        still_count += usize::from(!hides_command && !hides_entry);
    }
    assert!(still_count * 3 >= seeds().count(), "only {still_count} runs had to stay still");
}

/// The variables of Figure 2 take some of the logs' width, so a window that gains them must be wider by that much.
#[test]
fn a_larger_window_shows_at_least_as_much() {
    for seed in seeds().step_by(6) {
        let mut conflict = Conflict::random(seed, 0);
        let mut earlier = BTreeMap::<_, Vec<bool>>::new();
        for width in [80, 85, 91, 99, 100, 110, 119, 120, 128, 140, 148, 160, 179, 180, 190, 200] {
            for height in [24, 30, 36, 45, 50] {
                conflict.window.size = (width, height);
                let expanded = conflict.expanded();
                let has_variables = conflict.window.row("role").contains("vote commit  next match");
                let usable = (width - if has_variables { VARIABLES_WIDTH } else { 0 }, height);
                let is_smaller = |other: (u16, u16)| other.0 <= usable.0 && other.1 <= height;
                for ((size, _), smaller) in earlier.iter().filter(|((_, it), _)| is_smaller(*it)) {
                    let has_all =
                        smaller.iter().zip(&expanded).all(|(small, large)| small <= large);
                    assert!(has_all, "less than at {size:?}:\n{}", conflict.window.shown());
                }
                earlier.insert(((width, height), usable), expanded);
            }
        }
    }
}

#[test]
fn six_entries_with_ordinary_words_are_readable() {
    let mut window = TestWindow::of(5);
    window
        .keys(OWN_CONFLICT)
        .sees("▏1✓▏1✓ !1  city=paris !1  fruit=apple !1")
        .sees("2✓ city=london")
        .sees("! conflict")
        .sees("z shows all");
    let mut window = window.sized(120, 30);
    window.sees("!1  city=paris !1  fruit=apple !1  name=bob").sees("2✓ name=carol");
    window.keys("H 1").press_until("J", |window| window.shown().contains("← s1 deleted"));
    window.sees("!1  city=paris !1  fruit=apple !1  name=bob").sees("z shows all");
}

#[test]
fn a_candidates_high_term_does_not_widen_the_entries() {
    let mut window = after(3, "elect s1; settle; submit city=oslo; settle; isolate s3");
    let before = cells(&mut window, 1);
    assert_eq!(cells(window.line("repeat 12: elect s3"), 1), before);
}

#[test]
fn the_zoomed_logs_stay_still_and_show_the_deletion_and_its_rpc() {
    let mut window = TestWindow::of(5);
    let places = |window: &mut TestWindow| {
        ["city=paris", "fruit=apple", "city=london"].map(|it| window.position_of(it))
    };
    let before = places(window.keys(OWN_CONFLICT).keys("z H 1"));
    window.press_until("J", |window| window.shown().contains("s1 deletes #3-5"));
    assert_eq!(places(window.sees("✗1  !1")), before);
    assert_eq!(places(window.keys("s s").sees("✗1  ✗1")), before);
}

#[test]
fn a_long_conflicting_command_gets_all_the_spare_room() {
    let line = "elect s1; settle; submit a=1 b=1 c=1 d=1; settle; isolate s1; submit s1 message=hello_world_from_paris";
    after(3, line).line("elect s2; settle").sees("!1  message=hello_world_f");
}
