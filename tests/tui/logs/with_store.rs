//! The rows and Store with ordinary data, and the notes that must stay true when room is short.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::store::pane_text;
use granary::ids::{Index, NodeId};
use granary::tui::state::{Pane, Screen};
use granary::tui::toolkit::picture::placed::{Mark, Part};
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

/// The texts of a server's entries on the screen.
fn commands(window: &mut TestWindow, server: u64) -> Vec<String> {
    window.entries_of(server).into_iter().map(|entry| entry.text).collect()
}

#[track_caller]
fn assert_command(window: &mut TestWindow, server: u64, command: &str) {
    let is_there = commands(window, server).iter().any(|text| text == command);
    assert!(is_there, "s{server} has no `{command}` on:\n{}", window.shown());
}

#[track_caller]
fn assert_has(window: &mut TestWindow, pane: Pane, text: &str) {
    assert!(pane_text(window, pane).contains(text), "no `{text}` in {pane:?}:\n{}", window.shown());
}

#[test]
fn the_rows_and_the_store_never_move() {
    for (servers, (width, height)) in
        [3, 5, 9].into_iter().flat_map(|it| SIZES.map(|size| (it, size)))
    {
        let mut window = after(servers, "elect s1").sized(width, height);
        let places = |window: &mut TestWindow| {
            (window.layout().inner(Pane::Logs), window.position_of(" Store ─"))
        };
        let first = places(&mut window);
        for step in STEPS.into_iter().chain(["heal; tick 4", "settle", "snapshot s2; tick 20"]) {
            assert_eq!(places(window.line(step)), first, "{}", window.shown());
        }
    }
}

#[test]
fn the_first_conflict_and_the_newest_command_are_readable_in_logs_of_any_length() {
    for count in [1, 8, 60, 600] {
        let mut window = diverged(5);
        window.line(&format!("repeat {count}: submit s2 day=friday$i")).line("settle");
        for size in SIZES {
            window.size = size;
            for (server, command, mark) in [
                (1, "city=rome".to_owned(), Mark::Conflict),
                (2, format!("day=friday{count}"), Mark::Committed),
            ] {
                let last = window.entries_of(server).pop().map(|entry| (entry.text, entry.mark));
                assert_eq!(last, Some((command, Some(mark))), "\n{}", window.shown());
            }
        }
    }
}

#[test]
fn the_entry_under_the_cursor_is_expanded() {
    let mut window = diverged(3);
    window.keys("2 Right g");
    for command in ["name=alice", "city=paris", "color=blue", "count=42", "del color"] {
        assert_command(window.keys("Right"), 2, command);
    }
}

#[test]
fn zooming_shows_every_command_in_full() {
    for servers in [3, 5, 9] {
        let mut window = diverged(servers);
        window.keys("z").sees("name=alice").sees("city=rome").sees("del color").keys("z");
        window
            .line(&format!("submit s2 url=\"{URL}\"; settle"))
            .sees("[z] full logs")
            .sees("url=https:");
        assert!(
            pane_text(window.keys("z"), Pane::Logs).replace(' ', "").contains(URL),
            "{}",
            window.shown()
        );
        window.line("repeat 40: submit s2 n=$i").sees("n=40").misses("name=alice");
        window.keys("g Down Enter").sees("entry #2 of s2");
    }
}

#[test]
fn the_store_table_groups_the_servers_if_their_columns_are_too_narrow() {
    let table = "applied #6 #8 #8 city paris oslo oslo count 42 42 42 name alice alice alice";
    assert_has(&mut diverged(3).sized(120, 30), Pane::Store, table);
    let mut window = diverged(9).sized(120, 30);
    assert_has(&mut window, Pane::Store, "s1 s2-9 applied #6 #8 city paris oslo");
    assert_has(&mut window, Pane::Store, "name alice alice");
    assert_has(
        window.line("crash s9"),
        Pane::Store,
        "s1 s2-8 s9 applied #6 #8 down city paris oslo",
    );
}

#[test]
fn the_store_table_prefers_columns_and_keeps_applied_without_them() {
    let mut window = diverged(5).sized(100, 30);
    assert_has(&mut window, Pane::Store, "s1 s2-5 applied");
    window.line("submit s2 pet=cat; tick 2");
    let columns = "s1 s2 s3-5 applied #6 #9 #8 city paris oslo oslo pet not set cat not set";
    assert_has(&mut window, Pane::Store, columns);
    window.line("settle; submit s2 pet=hippopotamus_calf; tick 2");
    assert_has(&mut window, Pane::Store, "applied s1 #6 s2 #10 s3-5 #9 city s1 paris s2-5 oslo");
}

#[test]
fn values_that_differ_are_never_shortened_to_the_same_text() {
    for pattern in ["2026-12-2?".to_owned(), format!("{URL}?"), format!("{URL}?{URL}")] {
        let [old, new] =
            ["8", "9"].map(|it| format!("submit due=\"{}\"; settle", pattern.replace('?', it)));
        let line = format!("elect s1; settle; {old}; isolate s3; {new}");
        for (width, height) in [(60, 20), (80, 19), (120, 30)] {
            let table = pane_text(&mut after(3, &line).sized(width, height), Pane::Store);
            let mut row: Vec<_> =
                table.split(' ').filter(|word| word.contains(['8', '9'])).collect();
            row.dedup();
            assert!(
                matches!(row[..], [new, old] if new.contains('9') && old.contains('8')),
                "{table}"
            );
        }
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
    window.sees_remark(2, "lost");
    window.line("restart s2; set sync 0; tick 9; submit y=2; settle; snapshot s2");
    assert_eq!(window.text_of(Part::Remark(NodeId(2))), "", "\n{}", window.shown());
}

#[test]
fn a_deletion_is_not_mistaken_for_the_new_entries_and_hides_neither_its_reason_nor_the_store() {
    let mut window =
        after(5, "elect s1; settle; split 12|345; submit s1 x=1 y=2; elect s3; settle");
    window.line("submit a=1 b=2 c=3 d=4; settle; heal; settle");
    for server in [1, 2] {
        window.sees_remark(server, "deleted x=1 and y=2 (#2-3): term 1, not 2");
        assert_command(&mut window, server, "a=1");
    }
    window.sees("#2 was different.");
    assert_has(&mut window, Pane::Store, "a 1 1 1 1 1 b 2 2 2 2 2 c 3 3 3 3 3 d 4 4 4 4 4");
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
            window.sees_remark(2, &format!("lost {range}")).sees_remark(2, "its snapshot");
        }
        window.line("restart s2; elect s3; settle").misses("its snapshot");
    }
}

#[test]
fn a_loss_keeps_its_remark_during_a_check_of_another_server() {
    let mut window = after(5, "elect s1; settle; submit a=1 b=2 c=3 d=4; settle").sized(60, 20);
    window.line("isolate s3; submit e=5; settle; wipe s2; heal; tick 3");
    window
        .sees_remark(1, "nextIndex for s3 is 6")
        .sees("s3 must check")
        .sees_remark(2, "lost #1-6");
}

#[test]
fn the_presenter_view_says_when_it_shows_the_past() {
    after(3, "tick 20").keys("V").misses("IN PAST").keys("b").sees("IN PAST tick 19");
}

#[test]
fn showing_only_the_logs_is_independent_of_the_zoom() {
    let text = "both act as leader";
    let mut window = diverged(3);
    window.keys("z V").sees(text).keys("z").misses(text).sees("city=oslo");
    window.keys("Esc").sees(text).keys("z V").sees("? help");
    window.app.ui.display.set_screen(Screen::PresenterLogs);
    window.misses(text).sees("city=oslo");
}

#[test]
fn the_narrowest_store_keeps_ordinary_values_whole() {
    assert_has(&mut diverged(5).sized(60, 20), Pane::Store, "city paris oslo");
    let mut window =
        after(3, "elect s1; settle; submit a=1; settle; isolate s3; submit price=1000000; settle");
    window.size = (60, 20);
    assert_has(&mut window, Pane::Store, "price 1000000");
}

#[test]
fn a_long_conflicting_command_matters_more_than_the_newest() {
    let mut window =
        after(3, "elect s1; settle; isolate s1; submit s1 city=Johannesburg; elect s2; settle");
    window.line("submit s2 deadline=2026-12-29; settle; tick 20");
    assert_command(&mut window, 1, "city=Johannesburg");
    assert_command(&mut window, 2, "deadline=2026-12-29");
    window.line("repeat 19: submit s2 next_review=2027-01-15").line("settle; tick 20");
    assert_command(&mut window, 1, "city=Johannesburg");
}

#[test]
fn an_empty_value_is_written_the_same_way_in_the_log_and_the_client_line() {
    let mut window = after(3, "elect s1; settle; submit note=\"\"; settle");
    assert_command(window.sees("client  note=\"\" at s1"), 1, "note=\"\"");
}

#[test]
fn the_last_entry_of_each_log_is_in_view() {
    let mut window = after(5, "elect s1; settle");
    for fault in ["crash s5", "isolate s4", "tick"] {
        window.line("repeat 20: submit s1 n=$i").line("settle").line(fault);
    }
    for (server, last) in [(5, 21), (4, 41), (1, 61)] {
        let shown = window.entries_of(server).pop().map(|entry| *entry.indexes.end());
        assert_eq!(shown, Some(Index(last)), "\n{}", window.shown());
    }
}

#[test]
fn a_shortened_url_keeps_both_ends() {
    let mut window = after(3, &format!("elect s1; settle; submit url=\"{URL}\"")).sized(120, 30);
    let text = commands(&mut window, 1).pop().expect("s1 has the entry");
    let (start, end) = text.split_once('…').expect(&text);
    assert!(start.starts_with("url=https://") && end.ends_with("to/a/page"), "{text}");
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
        let is_shown = (0..30).any(|_| {
            let table = pane_text(window.keys("PgDn"), Pane::Store);
            window.shown().contains("differ") && table.contains("k2 t")
        });
        assert!(is_shown, "{}", window.shown());
    }
}

#[test]
fn a_small_window_keeps_the_warning_and_the_sides_when_none_has_a_majority() {
    let mut window = after(7, "split 147|25|36; elect s3 s5").sized(60, 20);
    let rows = window.sees("NO QUORUM").sees("split s1,4,7 │ s2,5 │ s3,6").rows();
    let order: Vec<_> = rows.names().map(|(server, _)| server.0).collect();
    assert_eq!(order, [1, 4, 7, 2, 5, 3, 6], "\n{}", window.shown());
}

#[test]
fn the_zoom_is_offered_for_a_conflicting_command_that_does_not_fit() {
    let line = "elect s1; settle; submit a=1; settle; isolate s1; submit s1 city=Frankfurt_am_Main";
    let mut window = after(5, line).sized(60, 20);
    window.line("elect s2; settle").sees("[z] full logs").keys("z").sees("city=Frankfurt_am_Main");
}
