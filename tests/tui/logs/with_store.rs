//! Servers, Logs and Store with ordinary data, and the notes that must stay true when room is short.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::store::band::band;
use granary::tui::state::{Pane, Screen};
use granary::tui::view_model::store_keys::Keys;

const SIZES: [(u16, u16); 5] = [(80, 24), (100, 30), (120, 30), (120, 40), (200, 45)];
const URL: &str = "https://example.org/a/rather/long/path/to/a/page";
const STEPS: [&str; 5] = [
    "elect s1; settle",
    "submit name=alice city=paris color=blue count=42; submit del color; settle",
    "isolate s1; submit s1 city=rome",
    "elect s2; tick",
    "settle; submit s2 city=oslo; settle",
];

fn diverged(servers: u64) -> TestWindow {
    after(servers, &STEPS.join("; "))
}

/// A pane's text, with runs of spaces collapsed.
fn text_of(window: &mut TestWindow, pane: Pane) -> String {
    let area = window.layout().inner(pane);
    let frame = window.frame();
    let rows = area.rows().map(|row| row.positions().map(|it| frame[it].symbol()).collect());
    rows.collect::<Vec<String>>().join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_has(window: &mut TestWindow, pane: Pane, text: &str) {
    assert!(text_of(window, pane).contains(text), "no `{text}` in {pane:?}:\n{}", window.shown());
}

#[test]
fn the_three_titles_never_move() {
    for (servers, (width, height)) in
        [3, 5, 9].into_iter().flat_map(|it| SIZES.map(|size| (it, size)))
    {
        // The welcome covers the store's band.
        let mut window = after(servers, "elect s1").sized(width, height);
        let places = |window: &mut TestWindow| {
            ["─ Servers ", "─ Logs ", " Store ─"].map(|title| window.position_of(title))
        };
        let first = places(&mut window);
        for step in STEPS.into_iter().chain(["heal; tick 4", "settle", "snapshot s2; tick 20"]) {
            assert_eq!(places(window.line(step)), first, "{}", window.shown());
        }
    }
}

#[test]
fn the_first_conflict_and_the_newest_entry_are_readable_in_logs_that_scroll() {
    for count in [60, 600] {
        let mut window = diverged(5);
        window.line(&format!("repeat {count}: submit s2 day=friday$i")).line("settle");
        for size in SIZES {
            window.size = size;
            let [stale, leader] = ["s1", "s2"].map(|name| window.row(name).replace(' ', ""));
            assert!(stale.contains("!1city=rome"), "{}", window.shown());
            assert!(leader.contains("▏2✓city=oslo"), "{}", window.shown());
            assert!(leader.contains(&format!("▏2✓day=friday{count}")), "{}", window.shown());
            window.misses("✓!");
        }
    }
}

#[test]
fn the_first_conflict_and_the_newest_command_are_on_the_screen_beside_whole_logs() {
    for count in [1, 8] {
        let mut window = diverged(5);
        window.line(&format!("repeat {count}: submit s2 day=friday$i")).line("settle");
        for size in SIZES {
            window.size = size;
            let logs = window.row("s1") + window.shown().lines().nth(1).unwrap_or_default();
            assert!(logs.contains("city=rome"), "{}", window.shown());
            window.sees(&format!("day=friday{count}"));
        }
    }
}

#[test]
fn the_entry_under_the_cursor_is_expanded() {
    let mut window = diverged(3);
    window.keys("2 Right g");
    for command in ["name=alice", "city=paris", "color=blue", "count=42", "del color"] {
        let row = window.keys("Right").row("s2").replace("✓ ", "✓");
        assert!(row.contains(&format!("1✓{command}")), "{command}");
    }
}

#[test]
fn zooming_shows_every_command_in_full() {
    for servers in [3, 5, 9] {
        let mut window = diverged(servers);
        window.keys("z").sees("name=alice").sees("city=rome").sees("del color").keys("z");
        window
            .line(&format!("submit s2 url=\"{URL}\"; settle"))
            .sees(if servers < 9 { "z shows all" } else { "[z] full logs" })
            .sees("url=https:");
        assert!(
            text_of(window.keys("z"), Pane::Logs).replace(' ', "").contains(URL),
            "{}",
            window.shown()
        );
        window.line("repeat 40: submit s2 n=$i").sees("n=40").misses("name=alice");
        window.keys("g Down Enter").sees("entry #2 of s2");
    }
}

#[test]
fn next_and_match_are_those_of_the_leader_that_the_title_names() {
    let mut window = diverged(3).sized(120, 30);
    assert_has(window.sees("s2's view"), Pane::Logs, "s1 ☆ stale leader 1 s1 6 7 0 │");
    assert_has(window.keys("1").sees("s1's view"), Pane::Logs, "s2 ★ LEADER 2 s2 8 7 6 │");
    // Only for s3 do the two leaders have a different nextIndex.
    assert_has(&mut window, Pane::Logs, "s3 ● follower 2 15 s2 8 7 6 │");
    assert_has(window.keys("2"), Pane::Logs, "s3 ● follower 2 15 s2 8 9 8 │");
}

#[test]
fn the_store_table_groups_the_servers_if_their_columns_are_too_narrow() {
    let table = "applied #6 #8 #8 city paris oslo oslo count 42 42 42 name alice alice alice";
    assert_has(&mut diverged(3).sized(120, 30), Pane::Store, table);
    let mut window = diverged(9).sized(120, 30);
    assert_has(&mut window, Pane::Store, "s1 s2-9 applied #6 #8 city paris oslo");
    assert_has(&mut window, Pane::Store, "name alice alice");
    assert_has(window.line("crash s9"), Pane::Store, "s1 s2-8 s9 applied #6 #8 ✗ city paris oslo");
}

#[test]
fn the_store_table_prefers_columns_and_keeps_applied_without_them() {
    let mut window = diverged(5).sized(120, 30);
    assert_has(&mut window, Pane::Store, "s1 s2-5 applied");
    window.line("submit s2 pet=cat; tick 2");
    let columns = "s1 s2 s3-5 applied #6 #9 #8 city paris oslo oslo pet · cat ·";
    assert_has(&mut window, Pane::Store, columns);
    window.line("settle; submit s2 pet=hippopotamus; tick 2");
    assert_has(&mut window, Pane::Store, "applied s1 #6 s2 #10 s3-5 #9 city s1 paris s2-5 oslo");
}

#[test]
fn values_that_differ_are_never_shortened_to_the_same_text() {
    for pattern in ["2026-12-2?".to_owned(), format!("{URL}?"), format!("{URL}?{URL}")] {
        let [old, new] =
            ["8", "9"].map(|it| format!("submit due=\"{}\"; settle", pattern.replace('?', it)));
        let line = format!("elect s1; settle; {old}; isolate s3; {new}");
        let mut window = after(3, &line).sized(80, 19);
        let [first, last] = ["s1", "s3"].map(|name| {
            window.row(name).split_once('│').expect("a separator").1.replace(['◂', ' '], "")
        });
        assert!(window.row("role").contains("│ due") && first != last, "{}", window.shown());
        let table = text_of(&mut window.sized(120, 30), Pane::Store);
        let row: Vec<_> = table.split(' ').filter(|word| word.contains(['8', '9'])).collect();
        assert!(matches!(row[..], [new, old] if new.contains('9') && old.contains('8')), "{table}");
    }
}

#[test]
fn the_keys_of_all_stores_are_merged_in_order() {
    let writes = "submit a=1 c=1 d=1 z=1; submit del e; settle";
    let mut window =
        after(3, &format!("elect s1; settle; submit b=1 e=1 f=1; settle; isolate s3; {writes}"));
    for server in ["1", "3"] {
        let keys = Keys::of(&window.keys(server).app.view()).expect("a server is up");
        let names: Vec<_> = (0..20).map_while(|row| Some(keys.get(row)?.0)).collect();
        assert_eq!(names.concat(), b"abcdefz");
    }
}

#[test]
fn in_role_play_the_wide_panes_show_nothing_of_other_servers() {
    let mut window = diverged(3).sized(120, 40);
    assert_has(window.line("be s1").misses("oslo").misses("differ"), Pane::Store, "city paris");
    window.keys("z").misses("oslo");
}

#[test]
fn the_client_line_says_that_it_counts_only_voters() {
    after(3, "elect s1; settle; remove s1; submit x=1").sees("on no voter's disk yet");
}

#[test]
fn an_entry_that_came_back_is_not_lost_again_after_a_snapshot() {
    let mut window = after(3, "elect s1; settle; set sync 3; submit x=1; tick; crash s2");
    assert!(window.row("s2").contains("lost"), "{}", window.shown());
    window.line("restart s2; set sync 0; tick 9; submit y=2; settle; snapshot s2").misses("✗");
}

#[test]
fn a_deletion_is_not_mistaken_for_the_new_entries_and_hides_neither_its_reason_nor_the_store() {
    let mut window =
        after(5, "elect s1; settle; split 12|345; submit s1 x=1 y=2; elect s3; settle");
    window.line("submit a=1 b=2 c=3 d=4; settle; heal; settle");
    window.sees("s1 s2 deleted old #2-3").sees("#2 was different.");
    assert_eq!(band(&mut window), ["4 keys", "all 5  a=1  b=2  c=3  d=4"]);
}

#[test]
fn a_wiped_server_shows_that_it_lost_its_snapshot() {
    for (later, range) in [("tick", "#1-2"), ("submit y=2; settle", "#1-3")] {
        let mut window = after(
            3,
            &format!("elect s1; settle; submit x=1; settle; snapshot s2; {later}; wipe s2"),
        );
        for size in SIZES {
            window.size = size;
            window.sees(&format!("✗ lost {range}, including its snapshot"));
        }
        window.line("restart s2; elect s3; settle").misses("its snapshot");
    }
}

#[test]
fn a_loss_has_its_own_note_while_the_caption_describes_a_check() {
    let mut window = after(5, "elect s1; settle; submit a=1 b=2 c=3 d=4; settle").sized(60, 20);
    window.line("isolate s3; submit e=5; settle; wipe s2; heal; tick 3");
    window
        .without_colors()
        .sees("»1✓ d=4  matchIndex 5")
        .sees("s3 must check ─")
        .sees("✗ #1-6 lost");
}

#[test]
fn the_presenter_view_says_when_it_shows_the_past() {
    after(3, "tick 20").keys("V").misses("IN PAST").keys("b").sees("IN PAST: tick 19");
}

#[test]
fn showing_only_the_logs_is_independent_of_the_zoom() {
    let mut window = diverged(3);
    window.keys("z V").sees("s2 leads term 2").keys("z").misses("s2 leads").sees("city=oslo");
    window.keys("Esc").sees("s2 leads term 2").keys("z V").sees("─ Servers ─");
    window.app.ui.display.set_screen(Screen::PresenterLogs);
    window.misses("s2 leads").sees("city=oslo");
}

#[test]
fn a_narrow_store_moves_the_key_into_its_heading_to_keep_the_values_whole() {
    diverged(5).sized(60, 20).sees("│ city +2").sees("│◂paris").sees("│ oslo");
    let mut window =
        after(3, "elect s1; settle; submit a=1; settle; isolate s3; submit price=1000000; settle");
    window.size = (80, 19);
    window.sees("│ price +1").sees("│ 1000000").sees("│◂not set");
}

#[test]
fn the_caption_has_the_newest_command_if_it_does_not_fit_beside_the_conflict() {
    let mut window =
        after(3, "elect s1; settle; isolate s1; submit s1 city=Johannesburg; elect s2; settle");
    window.line("submit s2 deadline=2026-12-29; settle; tick 20");
    window.sees("!1  city=Johannesburg").sees("▏2✓ deadline=2026-12-29");
    window.size = (80, 19);
    window.sees("!1  city=Johannesburg").sees("─ Logs ─ #3 deadline=2026-12-29").sees("┬ Store ");
    window.line("repeat 19: submit s2 next_review=2027-01-15").line("settle");
    window.line("tick 20").sees("#22 next_review=2027-01-15");
    let mut window = window.sized(66, 20);
    window.sees("!1  city=Johannesburg").sees("s2's #22 is next_review=2027-01-15");
    window.sized(60, 20).sees("!1  city=Johannesburg");
}

#[test]
fn an_empty_value_is_written_the_same_way_in_the_log_and_the_client_line() {
    after(3, "elect s1; settle; submit note=\"\"; settle")
        .sees("✓ note=\"\"")
        .sees("client  note=\"\" at s1");
}

#[test]
fn the_last_entry_of_each_log_is_in_view() {
    let mut window = after(5, "elect s1; settle");
    for fault in ["crash s5", "isolate s4", "tick"] {
        window.line("repeat 20: submit s1 n=$i").line("settle").line(fault);
    }
    let indexes = window.row("role");
    assert!(["21", "41", "61"].iter().all(|index| indexes.contains(index)), "{indexes}");
}

#[test]
fn a_shortened_url_keeps_both_ends_and_the_title_offers_the_zoom() {
    let mut window = after(3, &format!("elect s1; settle; submit url=\"{URL}\"")).sized(120, 30);
    window.sees("url=https://…to/a/page").sees("z shows all");
}

#[test]
fn the_store_shows_the_preset_key_that_a_text_mentions() {
    for rule in [
        "commit-own-term-only",
        "commit-within-match",
        "conflict-replaced",
        "entries-follow-match",
        "last-term-first",
    ] {
        let mut window = TestWindow::shipped(&format!("rules/{rule}"));
        let is_shown = (0..30).any(|_| window.keys("PgDn").shown().contains("│◂k2=t"));
        assert!(is_shown, "{}", window.shown());
    }
}

#[test]
fn a_small_window_keeps_the_warning_and_the_walls_when_no_group_has_a_majority() {
    let mut window = after(7, "split 147|25|36; elect s3 s5").sized(60, 20);
    let network = text_of(window.sees("NO QUORUM"), Pane::Network);
    assert!((1..=2).contains(&network.matches('✗').count()), "{}", window.shown());
}

#[test]
fn the_caption_has_the_first_conflicting_command_if_the_pane_is_too_narrow_for_it() {
    let line = "elect s1; settle; submit a=1; settle; isolate s1; submit s1 city=Frankfurt_am_Main";
    after(5, line).sized(60, 20).line("elect s2; settle").sees("s1's #3 is city=Frankfurt_am_Main");
}
