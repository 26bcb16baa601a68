//! In free play an entry has one form, and the logs only move forward: older entries fold, and then leave on the left.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, NodeId};
use granary::rng::{Purpose, SeededRng};

const COMMANDS: [&str; 9] = [
    "a=1",
    "n=42",
    "tea=mint",
    "user=alice",
    "balance=100",
    "city=Johannesburg",
    "greeting=good_morning",
    "session_token=abcdef1234567890",
    "del a",
];

/// A cell of a log as it is drawn.
#[derive(Debug)]
struct Cell {
    first: u64,
    last: u64,
    width: usize,
    term: u64,
    is_committed: bool,
    /// Everything after the term and its mark.
    text: String,
}

impl Cell {
    fn is_expanded(&self) -> bool {
        self.first == self.last && !self.text.trim_matches([' ', '…']).is_empty()
    }
}

/// Reads a server's row. A cell without a label follows the one before it, or precedes the one after it.
fn cells(window: &mut TestWindow, server: u64) -> Vec<Cell> {
    let labels: Vec<_> = window.row("role").chars().collect();
    let row = window.row(&format!("s{server} "));
    let start = row.chars().position(|it| "…▏".contains(it)).unwrap_or(0);
    let end = row.chars().skip(start).position(|it| it == '│').map_or(usize::MAX, |it| start + it);
    let row: Vec<_> = row.chars().take(end).collect();
    let mut edges: Vec<_> = (start..row.len()).filter(|x| row[*x] == '▏').collect();
    edges.push(row.len());
    let cell = |edge: &[usize]| {
        let body: String = row[edge[0] + 1..edge[1]].iter().collect();
        let (padding, body) = body.split_at(body.len() - body.trim_start().len());
        let (term, rest) = body.split_at(body.find(|it: char| !it.is_ascii_digit()).unwrap());
        let label: String = labels.iter().take(edge[1]).skip(edge[0] + 1).collect();
        let mut numbers = label.split([' ', '#', '-']).filter_map(|it| it.parse().ok());
        let first = numbers.next().unwrap_or(0);
        Cell {
            first,
            last: numbers.next().unwrap_or(first),
            width: edge[1] - edge[0],
            term: term.parse().unwrap_or_else(|_| panic!("{padding}{body}")),
            is_committed: rest.starts_with('✓'),
            text: rest.chars().skip(1).collect(),
        }
    };
    edges.windows(2).map(cell).collect()
}

/// Checks each cell against the server's log, and returns the first visible index and the first expanded one.
fn check_row(window: &mut TestWindow, server: u64) -> (u64, u64) {
    let shown = window.shown();
    let cells = cells(window, server);
    let node = window.view().node(NodeId(server)).unwrap();
    for (position, cell) in cells.iter().enumerate() {
        for index in cell.first..=cell.last {
            let term = node.log().term_at(Index(index)).map(|term| term.0);
            assert_eq!(term, Some(cell.term), "{cell:?}\n{shown}");
        }
        for index in [cell.first, cell.last] {
            assert_eq!(cell.is_committed, node.commit_index().0 >= index, "{cell:?}\n{shown}");
        }
        if cell.is_expanded() {
            let is_last = position + 1 == cells.len();
            let has_gap = is_last || cell.text.ends_with(' ');
            let is_padded = cell.text.starts_with(' ') && !cell.text.starts_with("  ") && has_gap;
            assert!(is_padded, "{cell:?}\n{shown}");
        }
        let count = usize::try_from(cell.last + 1 - cell.first).unwrap();
        let compact_width = if node.log().last().term.0 < 10 { 3 } else { 4 };
        assert!(count == 1 || cell.width < count * compact_width, "{cell:?}\n{shown}");
    }
    let first_expanded = cells.iter().find(|cell| cell.is_expanded()).expect(&shown).first;
    (cells[0].first, first_expanded)
}

#[test]
fn at_every_length_entries_have_one_form_and_only_move_forward() {
    let mut fold_count = 0;
    for seed in 0..short_or_long(8, 40) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let (width, height) =
            [(80, 24), (120, 30), (100, 30), (80, 24)][usize::try_from(seed % 4).unwrap()];
        let servers = 3 + seed % 7;
        let mut window = after(servers, "set election off; elect s1; settle").sized(width, height);
        window.keys(if seed % 3 == 2 { "V" } else { "" });
        let mut previous = (0, 0);
        for length in 1..=60 {
            let firsts = check_row(window.keep_overview(), 1);
            let shown = window.shown();
            assert!(firsts.0 >= previous.0 && firsts.1 >= previous.1, "{previous:?}\n{shown}");
            previous = firsts;
            let row = cells(&mut window, 1);
            assert_eq!(row.last().map(|cell| cell.last), Some(length), "\n{shown}");
            fold_count += row.iter().filter(|cell| cell.first < cell.last).count();
            // Every other run has several terms.
            if seed % 2 == 1 && length % 7 == 0 {
                window.line(&format!("elect s{}; settle", 1 + length % 3));
            } else {
                let command = COMMANDS[usize::try_from(rng.range(0..=8)).unwrap()];
                window.line(&format!("submit {command}; settle"));
            }
        }
    }
    assert!(fold_count > 400, "only {fold_count} folds were drawn");
}

#[test]
fn the_agreed_beginning_folds_into_one_cell_per_term() {
    let mut window = after(5, "elect s1; settle; submit user=alice city=paris balance=100; settle");
    window.sees("│▏1✓▏1✓ user=alice ▏1✓ city=paris ▏1✓ balance=100");
    window.line("submit user=bob; settle").sees("│ #1-2 #3").sees("│▏1✓ …▏1✓ city=paris");
    window.line("elect s2; settle; submit a=1 b=2 pet=cockatiel; settle");
    window.sees("│ #1-5  #6        #7").sees("│▏1✓ … ▏2✓ no-op ▏2✓ a=1 ▏2✓ b=2 ▏2✓ pet=cockatiel");
    window.line("submit town=Ouagadougou; settle");
    window.sees("│ #1-5  #6-8  #9").sees("│▏1✓ … ▏2✓ … ▏2✓ pet=cockatiel ▏2✓ town=Ouagadougou");
}

#[test]
fn a_fold_has_a_check_mark_only_if_its_server_has_committed_all_of_it() {
    let mut window = after(5, "elect s1; settle; submit a=1 b=2; settle; crash s3 s4; isolate s5");
    window.line("repeat 9: submit s1 city=paris$i").line("settle");
    assert!(window.row("s2").contains("│▏1✓ … ▏1  … ▏1  city=paris8"), "{}", window.shown());
    assert!(window.row("s5").ends_with("│▏1✓ …"), "{}", window.shown());
    window.line("restart s3; heal; tick 9");
    for server in [1, 2, 3, 5] {
        check_row(&mut window, server);
    }
}

#[test]
fn a_fold_ends_at_each_commit_index() {
    let mut window = after(3, "elect s1; tick 5; repeat 20: submit city=paris$i");
    window.line("settle; cut s2->s1; cut s3->s1").line("repeat 6: submit s1 town=oslo$i");
    window.line("tick 3").sees("committed up to #21").sees("│ #1-21 #22-");
    for server in 1..=3 {
        check_row(&mut window, server);
    }
}

#[test]
fn an_entry_that_is_selected_or_compared_leaves_its_fold() {
    let mut window = after(3, "elect s1; settle; repeat 20: submit city=paris$i");
    window.line("settle").sees("│ #1-19").keys("Right");
    for number in (1..=20).rev() {
        assert!(window.row("s1").contains(&format!("✓ city=paris{number}")), "{}", window.shown());
        window.keys("Left");
    }
    let mut window = after(3, "elect s1; settle; submit a=1 b=2 c=3; settle; isolate s3");
    window.line("repeat 20: submit city=paris$i").line("settle").sees("│ #1-4  #5-22");
    window.without_colors().line("heal; heartbeat s1").sees("│ #1-3  #4 #5-").sees("»1✓");
}

#[test]
fn typed_logs_that_fit_keep_their_cells() {
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1 1 1 1 2 2 2 2 2 3]\n");
    window.line("elect s1; settle; submit x=1; settle");
    window.sees("│▏1✓▏1✓▏1✓▏1✓▏2✓▏2✓▏2✓▏2✓▏2✓▏3✓▏4✓▏4✓ x=1");
    window.line("submit greeting=good_morning; settle").sees("│…▏2✓ … ");
    window.line("submit y=2; settle").misses("▏1✓");
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1x500 2x20]\n");
    window.line("elect s1; settle").sees("│ #1-500 #501-");
}

#[test]
fn going_back_shows_the_logs_as_they_were() {
    let mut window = after(5, "elect s1; settle");
    let mut rows = Vec::new();
    for command in COMMANDS.iter().rev().chain(&COMMANDS) {
        window.line(&format!("submit {command}; tick 4"));
        rows.push([window.row("role"), window.row("s2")]);
    }
    for expected in rows.into_iter().rev() {
        assert_eq!([window.row("role"), window.row("s2")], expected);
        window.keys("u u");
    }
}

#[test]
fn the_line_below_the_table_names_all_servers_that_deleted_its_entries() {
    let mut window =
        after(5, "elect s1; settle; submit user=alice city=paris; settle; split 12|345");
    window.line("submit s1 user=dominique; elect s3; settle; submit s3 user=carol; settle; heal");
    window.press_until("n", |window| window.shown().contains("deleted by s1 and s2"));
    let label = window.position_of("deleted by s1 and s2 → ✗1  user=dominique");
    assert_eq!(label.0 + 23, window.position_of("▏2✓ no-op").0, "{}", window.shown());
    assert!(!window.row("─ Servers").contains("deleted"), "{}", window.shown());
}

#[test]
fn the_title_of_servers_has_no_hint_and_the_legend_of_logs_stays_at_the_right() {
    for (servers, width) in [(5, 80), (9, 80), (5, 120)] {
        let mut window = after(servers, "elect s1; settle").sized(width, 24);
        for command in COMMANDS.iter().chain(&COMMANDS) {
            for line in [&format!("submit {command}"), "settle"] {
                let title = window.line(line).row("─ Servers");
                let (servers, logs) = title.split_once("─ Logs ").unwrap();
                assert!(!servers.contains("shows all"), "{title}");
                let legend = logs.split('┬').next().unwrap().trim_end_matches([' ', '─']);
                let legend = legend.trim_end_matches(|it: char| it.is_ascii_digit());
                assert!(legend.trim_end_matches(" up to #").ends_with("✓ committed"), "{title}");
            }
        }
    }
}
