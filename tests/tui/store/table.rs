//! The table of the stores beside the reading column, and the client's line.

use super::{pane_text, store_lines};
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Cell;
use ratatui::style::Color;

const WRITES: &str = "elect s2; settle; submit user=alice city=paris balance=100; settle";
/// s1 and s2 are cut off with x=5; the others have gone on to x=1.
const SPLIT: &str = "elect s1; settle; submit x=5 y=7; settle; split 12|345; submit x=9; elect s3; settle; submit s3 x=1; settle";

/// The first cell of each value in the row of a key. The values must have no spaces.
#[track_caller]
fn value_cells(window: &mut TestWindow, key: &str) -> Vec<Cell> {
    let (area, frame) = (window.layout().inner(Pane::Store), window.frame());
    let mut rows = area.rows().map(|row| {
        let cells: Vec<_> = row.positions().map(|it| frame[it].clone()).collect();
        let words = cells.split(|cell| cell.symbol() == " ");
        words.filter_map(|word| word.first().cloned()).collect::<Vec<_>>()
    });
    let row = rows.find(|row| row.first().is_some_and(|cell| cell.symbol() == key));
    row.unwrap_or_else(|| panic!("no key {key} on:\n{}", window.shown())).split_off(1)
}

/// Whether a cell has the faint colour, and nothing that would make it stand out.
fn is_dim(window: &TestWindow, cell: &Cell) -> bool {
    let faint = window.app.preferences.theme.faint();
    (cell.fg, cell.bg, cell.modifier)
        == (faint.fg.unwrap_or_default(), Color::Reset, faint.add_modifier)
}

#[test]
fn from_60_columns_every_store_is_shown_and_a_value_that_lags_is_dim() {
    for width in [60, 80, 100, 119] {
        let mut window = after(5, SPLIT).sized(width, 21);
        let cells = value_cells(&mut window, "x");
        let mut values: Vec<_> =
            cells.iter().map(|it| (it.symbol(), is_dim(&window, it))).collect();
        values.dedup();
        assert_eq!(values, [("5", true), ("1", false)], "\n{}", window.shown());
        assert!(!value_cells(&mut window, "y").iter().any(|cell| is_dim(&window, cell)));
    }
}

#[test]
fn a_value_is_highlighted_briefly_when_it_is_applied() {
    let mut window = after(3, "elect s1; settle; submit x=5; tick 9; submit x=8; tick 2");
    let before = value_cells(&mut window, "x");
    let (leader, follower) = (&before[0], &before[1]);
    assert_eq!((leader.symbol(), follower.symbol()), ("8", "5"));
    assert_ne!(leader.bg, follower.bg);
    assert!(is_dim(&window, follower));
    let later = value_cells(window.line("tick 9"), "x");
    assert_eq!(later[0].bg, follower.bg);
    assert!(!is_dim(&window, &later[1]));
}

#[test]
fn an_outdated_value_is_dim_even_if_it_has_just_been_applied() {
    for palette in [Palette::Dark, Palette::Light, Palette::Never] {
        let mut window = after(3, "elect s1; settle; submit x=old; tick 2");
        window.line("heartbeat s1; submit x=new; deliver s1->* all; deliver s2->s1 all");
        window.app.preferences.theme = Theme::new(palette, false);
        assert_eq!(store_lines(&mut window)[3], "x new old old");
        let dim: Vec<_> =
            value_cells(&mut window, "x").iter().map(|it| is_dim(&window, it)).collect();
        assert_eq!(dim, [false, true, true], "\n{}", window.shown());
    }
}

#[test]
fn beside_a_difference_a_value_that_all_servers_have_is_plain() {
    let mut window = after(3, "elect s1; settle; submit a=1; tick 4; submit b=2; tick 2");
    let [agreed, new] = ["a", "b"].map(|key| value_cells(&mut window, key));
    assert!(agreed.iter().all(|cell| *cell == agreed[0]), "\n{}", window.shown());
    assert_ne!(agreed[0].bg, new[0].bg);
}

#[test]
fn below_60_columns_the_store_is_shown_on_request() {
    let mut window = after(3, "elect s1; settle; isolate s3; submit z=1; settle").sized(50, 19);
    window.misses("Store").keys("K");
    assert_eq!(
        store_lines(&mut window)[2..],
        ["applied #2 #2 #1", &format!("{MARK}z 1 1 not set")]
    );
}

#[test]
fn three_keys_are_readable_at_80x24_and_on_the_projector() {
    for (servers, keys) in [(3, ""), (5, ""), (7, ""), (5, "V"), (7, "V")] {
        let mut window = after(servers, WRITES);
        let table = pane_text(window.keys(keys), Pane::Store);
        for pair in ["balance 100", "city paris", "user alice"] {
            assert!(table.contains(pair), "\n{}", window.shown());
        }
    }
}

#[test]
fn at_80x24_six_keys_are_shown_for_both_sides_of_a_partition() {
    let mut window = after(5, &format!("{WRITES}; submit tea=green pet=cat fruit=plum; settle"));
    window.line("split 12|345; submit s2 user=bob; elect s3; settle");
    window.line("submit s3 user=carol city=lisbon; settle");
    let table = [
        "s1,2 s3-5",
        "applied #7 #10",
        "city paris lisbon",
        "user alice carol",
        "balance 100 100",
        "fruit plum plum",
        "pet cat cat",
        "tea green green",
    ];
    for keys in ["", "V"] {
        assert_eq!(store_lines(window.keys(keys))[1..], table, "\n{}", window.shown());
    }
}

#[test]
fn six_keys_are_shown_for_both_sides_even_if_all_have_long_values_that_differ() {
    let keys = ["car", "city", "fruit", "owner", "pet", "tea"];
    let writes = |value: &str| keys.map(|key| format!("{key}={value}")).join(" ");
    let mut window =
        after(5, &format!("elect s2; settle; submit {}; settle", writes("strawberry")));
    window.line("split 12|345; elect s3; settle");
    window.line(&format!("submit s3 {}; settle", writes("watermelon")));
    let lines = store_lines(&mut window);
    for key in keys {
        let has_both =
            |line: &String| line.starts_with(key) && line.contains(" str") && line.contains(" wat");
        assert!(lines.iter().any(has_both), "{key}:\n{}", window.shown());
    }
}

#[test]
fn at_80x24_the_store_stays_visible_while_stepping_through_a_write() {
    for servers in [3, 5, 7, 9] {
        let mut window = after(servers, WRITES);
        let area = window.line("submit user=zoe").keys("e").layout().inner(Pane::Store);
        let mut report_count = 0;
        window.press_until("e", |window| {
            let (table, shown) = (pane_text(window, Pane::Store), window.shown());
            assert_eq!(window.layout().inner(Pane::Store), area, "\n{shown}");
            assert!(table.contains("balance") && table.contains("city"), "\n{shown}");
            let values = window.view().nodes().filter_map(|node| node.store().get(b"user"));
            let values: Vec<_> = values.map(|it| str::from_utf8(&it.value).unwrap()).collect();
            for name in ["alice", "zoe"] {
                assert_eq!(table.contains(name), values.contains(&name), "\n{shown}");
            }
            report_count += u64::from(shown.contains("AppendEntries"));
            !values.contains(&"alice")
        });
        assert!(report_count >= servers, "only {report_count} steps had a report");
    }
}

#[test]
fn the_newest_key_is_shown_and_the_rest_are_counted() {
    let mut window = after(9, "elect s1; settle; repeat 40: submit k$i=1");
    let lines = store_lines(window.line("settle; snapshot s1"));
    assert!(lines[1].starts_with("+33 "), "{lines:?}");
    assert_eq!((lines.len() - 3, lines[9].as_str()), (7, "k40 1"));
    let lines = store_lines(window.line("isolate s9; submit k7=2; settle"));
    assert_eq!(lines[1..4], ["+33 s1-8 s9", "applied #42 #41", "k7 2 1"]);
}

#[test]
fn a_long_value_is_cut_with_a_mark_and_a_control_character_is_escaped() {
    let long = "submit \"user:1000:name\"=\"a value that is much too long for the pane\"";
    let table = pane_text(&mut after(3, &format!("elect s1; settle; {long}; settle")), Pane::Store);
    assert!(table.contains("user:1000:") && table.contains("a value that"), "{table}");
    assert!(table.ends_with('…'), "{table}");
    let mut window = after(3, "elect s1; settle; submit b=\"\u{202e}\u{202e}\"; settle");
    assert!(pane_text(window.misses("\u{202e}"), Pane::Store).contains('\\'), "{}", window.shown());
}

#[test]
fn a_crash_clears_the_store_and_a_restart_rebuilds_it() {
    let mut window = after(3, "elect s1; settle; submit x=5; settle; crash s2");
    assert_eq!(store_lines(&mut window)[2..], ["applied #2 down #2", "x 5 5"]);
    assert_eq!(store_lines(window.line("restart s2"))[2..], ["applied #2 #0 #2", "x 5 · 5"]);
    assert_eq!(store_lines(window.line("tick 5"))[2..], ["applied #2 #2 #2", "x 5 5 5"]);
    let table = pane_text(window.line("crash all"), Pane::Store);
    assert_eq!(table, "A server that is down has no store.");
}

#[test]
fn role_play_shows_only_the_played_servers_store() {
    let mut window =
        after(3, "elect s1; settle; submit x=5; settle; isolate s3; submit x=6; settle");
    window.line("be s3").misses("x=6");
    assert_eq!(store_lines(&mut window), ["Store 1 key", "s3", "applied #2", "x 5"]);
}

#[test]
fn a_request_is_shown_while_it_waits_and_briefly_after_its_answer() {
    for size in [(60, 20), (80, 24), (120, 40)] {
        let mut window = after(5, "elect s1; settle; tick 20; submit x=5").sized(size.0, size.1);
        window.sees("client  x=5 at s1  waits");
        window.line("tick 3").sees("client  x=5 at s1  ok");
        window.line("tick 20").misses("client  x=5");
    }
    let mut window = after(5, SPLIT);
    window.sees("x=1 at s3  ok").sees("x=9 at s1  stuck: s1 is stale");
    window.line("submit s1 a=1; submit s1 b=1").sees("b=1 at s1").sees("+1 waiting");
    window.line("heal; heartbeat s3; settle").sees("no answer: s1 stepped down");
}

#[test]
fn on_request_the_table_has_a_column_for_each_of_nine_servers() {
    let lines = store_lines(after(9, "elect s1; settle; submit x=5; settle").keys("K"));
    assert_eq!(lines[1], "s1 s2 s3 s4 s5 s6 s7 s8 s9");
}

#[test]
fn servers_share_a_column_to_keep_a_differing_value_whole() {
    let mut window = after(3, "elect s1; settle; submit a=1 b=1 n=1000001; settle");
    let lines = store_lines(window.line("isolate s3; submit n=1000002; settle"));
    assert_eq!(lines[3..], ["n 1000002 1000001", "a 1 1", "b 1 1"]);
}

#[test]
fn an_empty_store_says_so_and_a_missing_key_is_not_set() {
    let mut window = after(3, "elect s1; settle").sized(120, 30);
    assert_eq!(store_lines(&mut window)[3..], ["empty"]);
    window.line("submit a=1; settle; isolate s3; submit b=2; submit del a; settle");
    assert_eq!(store_lines(&mut window)[3..], ["a not set not set 1", "b 2 2 not set"]);
    assert!(value_cells(&mut window, "b")[2..].iter().all(|cell| is_dim(&window, cell)));
}

#[test]
fn the_cursor_reaches_every_key_and_opens_the_one_that_it_is_on() {
    let mut window =
        after(5, "elect s1; settle; submit a=1 b=1 c=1 d=1 e=1 f=1; settle").sized(60, 20);
    window.line("isolate s5; submit e=Johannesburg; submit del b; settle");
    window.line("isolate s4; submit e=Antananarivo g=Ouagadougou; settle").keys("K");
    for key in "begacdf".chars() {
        window
            .sees_marked(&format!("{key} "))
            .keys("Enter")
            .sees(&format!("key {key} "))
            .keys("Esc Down");
    }
}

#[test]
fn a_lesson_shows_one_store_pane_with_all_keys() {
    for (width, height) in [(60, 20), (80, 24), (100, 30), (120, 30)] {
        for lesson in ["lessons/snapshots", "lessons/what-a-log-is-for"] {
            let mut window = TestWindow::shipped(lesson).sized(width, height);
            for _ in 0..12 {
                let shown = window.keys("n").shown();
                assert_eq!(shown.matches(" Store").count(), 1, "\n{shown}");
                assert!(!shown.contains("+1 key") && !shown.contains("+2 keys"), "\n{shown}");
            }
        }
    }
}

#[test]
fn the_heading_also_counts_the_hidden_keys_that_differ() {
    let mut window = after(5, "elect s1; settle; isolate s5; repeat 9: submit k$i=1");
    let lines = store_lines(window.line("settle"));
    assert_eq!(lines[0], "Store 9 keys, 9 differ");
    assert!(lines[1].starts_with("+3 keys "), "{lines:?}");
}

#[test]
fn a_written_key_is_not_hidden_by_the_keys_of_a_preset() {
    let mut window = TestWindow::playing("cluster 3; preset all term=1 log=[1x9] commit=9");
    window.line("elect s1; settle; submit tea=mint; submit zoo=open; settle; tick 9");
    let table = pane_text(&mut window, Pane::Store);
    assert!(
        ["tea", "zoo", "+9"].iter().all(|it| table.contains(it)) && !table.contains("k1"),
        "{table}"
    );
    window.keys("K").sees("k1 ");
}
