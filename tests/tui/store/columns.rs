//! The store's strip beside the logs, and the client line.

use super::band::is_dim;
use crate::support::window::TestWindow;
use granary::tui::state::Pane;

/// s1 and s2 are cut off with x=5; the others have gone on to x=1.
const SPLIT: &str = "elect s1; settle; submit x=5 y=7; settle; split 12|345; submit x=9; elect s3; settle; submit s3 x=1; settle";

fn after(nodes: u64, size: (u16, u16), line: &str) -> TestWindow {
    let mut window = TestWindow::of(nodes).sized(size.0, size.1);
    window.line(line);
    assert!(!window.app.ui.prompt.is_open(), "{}", window.shown());
    window
}

/// A window that is one row too short for the store's band.
fn with_strip(nodes: u16, width: u16, line: &str) -> TestWindow {
    after(nodes.into(), (width, nodes + 16), line)
}

/// A row of the servers' pane, with runs of spaces collapsed.
fn row(window: &mut TestWindow, begins: &str) -> String {
    let width = usize::from(window.layout().inner(Pane::Logs).width);
    let row: String = window.row(begins).chars().take(width).collect();
    row.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn ends(window: &mut TestWindow, begins: &str, end: &str) {
    let row = row(window, begins);
    assert!(row.ends_with(end), "`{row}` should end in `{end}`:\n{}", window.shown());
}

#[test]
fn every_store_is_shown_in_a_narrow_window_and_one_that_lags_is_marked() {
    for width in [60, 80, 100, 119] {
        let mut window = with_strip(5, width, SPLIT);
        ends(&mut window, "role", "◂ lags");
        ends(&mut window, "s1", "│◂x=5 y=7");
        ends(&mut window, "s4", "│ x=1 y=7");
        assert!(!row(&mut window, "s4").contains('◂'));
    }
}

#[test]
fn a_value_is_highlighted_briefly_when_it_is_applied() {
    let mut window = with_strip(3, 80, "elect s1; settle; submit x=5; tick 9; submit x=8; tick 2");
    let cell = |window: &mut TestWindow, row| window.frame()[(70, row)].clone();
    let (leader, follower) = (cell(&mut window, 3), cell(&mut window, 4));
    assert_eq!((leader.symbol(), follower.symbol()), ("8", "5"));
    assert_ne!(leader.bg, follower.bg);
    assert!(is_dim(&mut window, (70, 4)));
    window.line("tick 9");
    assert_eq!(cell(&mut window, 3).bg, follower.bg);
    assert!(!is_dim(&mut window, (70, 4)));
}

#[test]
fn the_store_shrinks_to_a_mark_in_a_tiny_window() {
    let mut window = with_strip(3, 50, "elect s1; settle; repeat 10: submit k$i=1");
    window.line("settle; isolate s3; submit z=1; settle");
    ends(&mut window, "s2", "│=");
    ends(&mut window, "s3", "│≠");
}

#[test]
fn the_newest_keys_are_shown_and_the_rest_are_counted() {
    let mut window = after(9, (80, 24), "elect s1; settle; repeat 40: submit k$i=1");
    window.line("settle; isolate s9; submit k7=2; settle; snapshot s1");
    ends(&mut window, "role", "+38 keys");
    ends(&mut window, "s8", "│ k40=1 k7=2");
    ends(&mut window, "s9", "│◂k40=1 k7=1");
}

#[test]
fn long_and_binary_values_are_cut_with_a_mark_and_a_long_key_keeps_its_end() {
    let long = "elect s1; settle; submit \"user:1000:name\"=\"a rather long value\"; settle";
    let mut window = with_strip(3, 80, long);
    ends(&mut window, "role", ":1000:name");
    ends(&mut window, "s2", "│ a rather lo…");
    let mut window =
        with_strip(3, 80, "elect s1; settle; submit e=\"\" b=\"\u{202e}\u{202e}\"; settle");
    let shown = row(&mut window, "s2");
    assert!(shown.ends_with('…') && !shown.contains('\u{202e}'), "{shown}");
}

#[test]
fn a_crash_clears_the_store_and_a_restart_rebuilds_it() {
    let mut window = with_strip(3, 80, "elect s1; settle; submit x=5; settle; crash s2");
    ends(&mut window, "s2", "down");
    ends(window.line("restart s2"), "s2", "◂empty");
    ends(window.line("tick 5"), "s2", "1✓ x=5 │ x=5");
}

#[test]
fn role_play_shows_only_the_played_servers_store() {
    let mut window =
        after(3, (80, 24), "elect s1; settle; submit x=5; settle; isolate s3; submit x=6; settle");
    window.line("be s3").misses("◂").misses("x=6");
    ends(&mut window, "s3", "1✓ x=5 │ x=5");
}

#[test]
fn a_request_is_shown_while_it_waits_and_briefly_after_its_answer() {
    for size in [(60, 20), (80, 24), (120, 40)] {
        let mut window = after(5, size, "elect s1; settle; tick 20; submit x=5");
        window.sees("client  x=5 at s1  waits");
        window.line("tick 3").sees("client  x=5 at s1  ok");
        window.line("tick 20").misses("client  x=5");
    }
    let mut window = after(5, (80, 24), SPLIT);
    window.sees("x=1 at s3  ok").sees("x=9 at s1  stuck: s1 is stale");
    window.line("submit s1 a=1; submit s1 b=1").sees("client  b=1 at s1").sees(" waiting");
    window.line("heal; heartbeat s3; settle").sees("no answer: s1 stepped down");
}

#[test]
fn the_store_table_has_a_column_for_each_of_nine_servers() {
    after(9, (80, 24), "elect s1; settle; submit x=5; settle").keys("K").sees("s8  s9");
}

#[test]
fn a_differing_value_gets_space_before_other_keys() {
    let mut window = with_strip(3, 80, "elect s1; settle; submit a=1 b=1 n=1000001; settle");
    ends(window.line("isolate s3; submit n=1000002; settle"), "s3", "◂n=1000001");
}

#[test]
fn the_strip_names_a_missing_key_and_counts_the_others() {
    let mut window = with_strip(3, 80, "elect s1; settle; submit name=alice; settle");
    ends(window.line("submit city=oslo; tick 2"), "s2", "│city: not set");
    ends(window.line("settle; submit del city; tick 2"), "s2", "│◂city=oslo");
    ends(&mut window, "s1", "│city: not set");
    ends(window.line("submit pet=cat temperature=20; settle"), "role", "+2 keys");
    ends(&mut window, "s3", "│ temperat…=20");
}

#[test]
fn the_cursor_reaches_every_key_and_opens_the_one_that_it_is_on() {
    let mut window = after(5, (60, 20), "elect s1; settle; submit a=1 b=1 c=1 d=1 e=1 f=1; settle");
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
fn the_strip_says_that_hidden_keys_differ() {
    for (write, heading) in [
        ("del y", "│ +2 differ"),
        ("y=7", "│+2, 1 differs"),
        ("z=1", "│ +3, 2 differ"),
        ("x=5", "│ +2 keys"),
    ] {
        let line = format!("{SPLIT}; submit s3 {write}; submit s3 name=alice; settle");
        ends(&mut with_strip(5, 80, &line), "role", heading);
    }
}

#[test]
fn a_missing_key_does_not_read_as_prose() {
    for (width, writes, row) in [
        (80, "room=12", "│room: not set"),
        (100, "room=12", "│◂a=1 room: not set"),
        (80, "way=out", "│◂way: not set"),
        (80, "quorum=3", "│◂not set"),
        (80, "b=2", "│◂a=1 b: unset"),
        (100, "leader=me vote=3", "│◂leader, vote: not set"),
    ] {
        let mut window = with_strip(3, width, "elect s1; settle; submit a=1; settle; isolate s3");
        ends(window.line(&format!("submit {writes}; settle")), "s3", row);
        let last_word =
            window.position_of(if row.ends_with("unset") { "unset" } else { "not set" });
        assert!(is_dim(&mut window, last_word));
    }
}

#[test]
fn the_strip_fills_its_free_columns_and_lines() {
    let mut window = with_strip(3, 80, "elect s1; settle; submit a=1 town=Ouagadougou b=2; settle");
    ends(&mut window, "s2", "│ a=1 b=2");
    let mut window =
        after(3, (100, 40), "elect s1; settle; submit town=Ouagadougou pet=cockatiel; settle");
    window.line("be s2").sees("│ pet=cockatiel").sees("│ town=Ouagadougou").misses("+1 key");
}
