//! The store as a band at the top of the reading column.

use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::style::Color;

const WRITES: &str = "elect s2; settle; submit user=alice city=paris balance=100; settle";

/// The band's title and rows, with the gaps between their parts shortened to two spaces.
#[track_caller]
pub fn band(window: &mut TestWindow) -> Vec<String> {
    let (x, y) = window.position_of("─ Store ─");
    let shown = window.shown();
    let lines = shown.lines().skip(y.into()).take(3).map(|line| {
        let line: String = line.chars().skip(x.into()).collect();
        let parts = line.trim_start_matches("─ Store").split("  ");
        let parts = parts.map(|part| part.trim_matches([' ', '─'])).filter(|it| !it.is_empty());
        parts.collect::<Vec<_>>().join("  ")
    });
    let mut lines: Vec<_> = lines.collect();
    lines.pop_if(|last| last.is_empty());
    lines
}

#[test]
fn three_keys_are_readable_at_80x24_and_on_the_projector() {
    for (servers, keys) in [(3, ""), (5, ""), (7, ""), (5, "V"), (7, "V")] {
        let mut window = after(servers, WRITES);
        let row = format!("all {servers}  balance=100  city=paris  user=alice");
        assert_eq!(band(window.keys(keys)), ["3 keys", &row], "\n{}", window.shown());
    }
}

#[test]
fn a_partition_shows_the_value_on_each_side() {
    for keys in ["", "V"] {
        let mut window = after(5, &format!("{WRITES}; split 12|345; submit s2 user=bob"));
        window.line("elect s3; settle; submit s3 user=carol; settle").keys(keys).keep_overview();
        let rows = [
            "3 keys, 1 differs",
            "s1,2  balance=100  city=paris  user=alice",
            "s3-5  balance=100  city=paris  user=carol",
        ];
        assert_eq!(band(&mut window), rows, "\n{}", window.shown());
    }
}

#[test]
fn the_keys_stay_in_their_columns_while_a_write_spreads() {
    for leader in 1..=7 {
        let mut window = after(7, &WRITES.replace("s2", &format!("s{leader}")));
        let place = |window: &mut TestWindow| window.position_of("balance=100  city=paris  user=");
        let before = place(&mut window);
        window.line("submit user=zoe");
        for _ in 0..5 {
            assert_eq!(place(window.keys("s")), before, "\n{}", window.shown());
        }
    }
}

#[test]
fn a_missing_key_is_named_and_an_empty_store_says_so() {
    let mut window = after(3, "elect s1; settle");
    assert_eq!(band(&mut window), ["", "all 3  empty"]);
    window.line("submit name=alice; tick 2");
    assert_eq!(band(&mut window), ["1 key, 1 differs", "s1  name=alice", "s2,3  empty"]);
    window.line("settle; submit city=oslo; tick 2");
    assert_eq!(band(&mut window)[1..], ["s1  city=oslo  name=alice", "s2,3  no city  name=alice"]);
    let missing = window.position_of("no city");
    assert!(is_dim(&mut window, missing));
}

/// Whether a cell has the faint colour, and nothing that would make it stand out.
pub fn is_dim(window: &mut TestWindow, position: (u16, u16)) -> bool {
    let cell = window.frame()[position].clone();
    let faint = window.app.preferences.theme.faint();
    (cell.fg, cell.bg, cell.modifier)
        == (faint.fg.unwrap_or_default(), Color::Reset, faint.add_modifier)
}

#[test]
fn an_outdated_value_is_dim_even_if_it_has_just_been_applied() {
    for palette in [Palette::Dark, Palette::Light, Palette::Never] {
        let mut window = after(3, "elect s1; settle; submit x=old; tick 2");
        window.line("heartbeat s1; submit x=new; deliver s1->* all; deliver s2->s1 all");
        window.app.preferences.theme = Theme::new(palette, false);
        let [new, old] = ["s1        x=new", "s2,3      x=old"].map(|it| window.position_of(it));
        assert!(is_dim(&mut window, (old.0 + 12, old.1)), "{}", window.shown());
        assert!(!is_dim(&mut window, (new.0 + 12, new.1)), "{}", window.shown());
    }
}

#[test]
fn no_key_is_hidden_while_a_row_or_enough_columns_are_free() {
    let mut window = after(5, &format!("{WRITES}; submit tea=green pet=cat; settle"));
    let rows = ["5 keys", "all 5  balance=100  pet=cat  tea=green", "city=paris  user=alice"];
    assert_eq!(band(&mut window), rows);
    let mut window = after(5, "elect s1; settle; submit fruit=watermelon_slice; settle");
    window.line("isolate s5; submit drink=orange_juice; settle");
    assert_eq!(band(&mut window)[1], "s1-4  drink=orange_juice  fruit=watermelon_s…");
}

#[test]
fn beside_a_difference_a_value_that_both_groups_have_is_plain() {
    let mut window = after(3, "elect s1; settle; submit a=1; tick 4; submit b=2; tick 2");
    let (x, y) = window.position_of("a=1  no b");
    assert_eq!(window.frame()[(x, y)], window.frame()[(x, y - 1)], "\n{}", window.shown());
    assert_ne!(window.frame()[(x, y - 1)].bg, window.frame()[(x + 5, y - 1)].bg);
}

#[test]
fn the_title_names_the_servers_that_are_down() {
    let mut window = after(5, &format!("{WRITES}; crash s4"));
    assert_eq!(
        band(&mut window),
        ["3 keys, s4 down", "s1-3,5  balance=100  city=paris  user=alice"]
    );
    window.line("crash s1 s2 s3 s5");
    assert_eq!(band(&mut window), ["all down", "A server that is down has no store."]);
    assert_eq!(band(window.line("restart s1")), ["s2-5 down", "s1  empty"]);
}

#[test]
fn keys_that_differ_come_before_the_newest_and_the_title_offers_the_rest() {
    let mut window = after(5, &format!("{WRITES}; submit tea=green pet=cat; settle"));
    window.line("isolate s5; submit del user; settle");
    let rows = [
        "5 keys, 1 differs, 1 hidden [K]",
        "s1-4  balance=100  pet=cat  tea=green  no user",
        "s5  balance=100  pet=cat  tea=green  user=alice",
    ];
    assert_eq!(band(&mut window), rows);
    window.click_on("hidden [K]").sees("─ Clients ─").sees("paris");
}

#[test]
fn of_three_groups_the_most_and_the_least_advanced_are_shown() {
    let mut window =
        after(5, "elect s3; settle; submit x=1; settle; isolate s5; submit x=2; settle");
    window.line("isolate s1; submit x=3; settle");
    assert_eq!(band(&mut window), ["1 key, 1 differs, 1 group hidden [K]", "s2-4  x=3", "s5  x=1"]);
}

#[test]
fn long_values_that_differ_are_shortened_to_different_texts() {
    let write = |name| format!("submit url=\"https://example.org/{name}/chapter/one/index.html\"");
    let mut window = after(3, &format!("elect s1; settle; {}; settle; isolate s3", write("old")));
    window.line(&format!("{}; settle", write("new")));
    let rows = band(&mut window);
    assert!(rows[1].contains("new") && rows[2].contains("old"), "{rows:?}");
    assert!(rows[1..].iter().all(|row| row.contains("url=") && row.contains('…')), "{rows:?}");
}

#[test]
fn a_long_value_is_shortened_only_if_that_makes_room_for_other_keys() {
    let motto = "submit motto=\"the quick brown fox jumps\"; settle";
    let mut window = after(5, &format!("elect s1; settle; {motto}"));
    assert_eq!(band(&mut window), ["1 key", "all 5  motto=the quick brown fox jumps"]);
    window.line("submit room=B12; settle; isolate s5; submit room=C7; settle");
    window.line(&motto.replace("jumps", "sleeps"));
    let rows = [
        "2 keys, 2 differ",
        "s1-4  motto=… fox sleeps  room=C7",
        "s5  motto=…n fox jumps  room=B12",
    ];
    assert_eq!(band(&mut window), rows);
    window.line("submit room=D4; settle");
    assert!(band(&mut window)[1].ends_with("sleeps  room=D4"), "{}", window.shown());
}

#[test]
fn what_covers_the_band_keeps_its_height_and_moves_no_log() {
    let mut window = after(5, WRITES);
    window.line("submit n=1");
    let (row, band_y) = (window.row("s2"), window.position_of("─ Store ─").1);
    for (keys, title) in [("Enter", "─ s2 "), ("Esc e", "─ Now ─")] {
        window.keys(keys).misses("─ Store").app.ui.status.clear();
        let heading = window
            .shown()
            .replace(FOCUS_RULE, &PLAIN_RULE.to_string())
            .lines()
            .position(|it| it.contains(title));
        assert_eq!(heading, Some(band_y.into()), "\n{}", window.shown());
        let logs = |row: &str| row.split_once('│').map(|(_, logs)| logs.replace(' ', "▏"));
        assert_eq!(logs(&window.row("s2")), logs(&row));
    }
    assert_eq!(window.layout().completions.height, 14);
    assert_eq!(window.keys("s").position_of("─ Store ─").1, band_y);
    // A tall window has room for both.
    window.sized(100, 45).keys("c n=2 Enter e").sees("─ Store ─").sees("Figure 2");
}

#[test]
fn the_strip_stays_in_a_short_column_in_a_role_play_and_in_a_lesson() {
    let has_strip = |window: &mut TestWindow| {
        assert_eq!(window.shown().matches(" Store ").count(), 1, "\n{}", window.shown());
        window.position_of(" Store ").1 < window.layout().inner(Pane::Logs).y
    };
    for (servers, height, is_strip) in
        [(7, 24, false), (8, 24, true), (9, 25, true), (9, 26, false)]
    {
        assert_eq!(has_strip(&mut after(servers, WRITES).sized(80, height)), is_strip);
    }
    assert!(has_strip(after(5, WRITES).line("be s3")));
    assert!(has_strip(&mut TestWindow::shipped("lessons/first-election")));
}
