//! The Store pane: how it opens, and which keys it shows.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;

#[test]
fn the_store_pane_shows_a_live_servers_keys_if_the_selected_one_is_down() {
    let mut window = after(3, "elect s1; settle; submit set x 5; settle; crash s1");
    window.keys("1 K").sees("applied down #2 #2");
    let shown = window.shown();
    let mut rows = shown.lines().skip_while(|row| !row.contains("applied"));
    let (applied, values) = (rows.next().unwrap(), rows.next().unwrap());
    let starts = applied.match_indices("down").chain(applied.match_indices('#'));
    let below = |(start, _)| values.chars().nth(applied[..start].chars().count()).unwrap_or(' ');
    assert_eq!(starts.map(below).collect::<String>(), " 55", "\n{shown}");
}

#[test]
fn the_store_pane_says_when_stores_differ() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s1; settle; isolate s3; submit x=1; settle")
        .keys("K")
        .sees("1 key, 1 differs");
}

#[test]
fn clients_and_store_are_one_key_away_at_every_size() {
    for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
        let mut window = after(5, "elect s1; settle; submit set x 5; settle").sized(size.0, size.1);
        window.keys("K").sees("─ Clients ─").sees("x=5 ").sees("ok");
        assert_eq!(window.focused_pane(), Pane::Store);
        window.keys("Enter").sees("key x").keys("Esc").sees("─ Clients ─");
        window.keys("Esc");
        assert_eq!(window.focused_pane(), Pane::Logs);
        if size.0 < 200 {
            window.misses("─ Clients ─").sees("─ Now ─");
        }
    }
}

#[test]
fn the_store_pane_replaces_details_and_appears_below_a_text() {
    let mut window = after(5, "elect s1; settle; submit set x 5; settle");
    window.keys("Enter K").sees("─ Clients ─").misses("Figure 2").keys("K").sees("─ Now ─");
    window.line("note \"look here\"").keys("K").sees("look here").sees("─ Clients ─");
}

#[test]
fn a_key_that_differs_comes_first_and_none_is_missing() {
    let mut window = after(3, "elect s1; settle; submit set a 1; submit set b 1; flush; tick 9");
    window.line("cut s1->s3").line("submit set b 2").line("flush").line("tick 5").keys("K");
    window.sees("2 keys, 1 differs");
    let shown = window.shown().split_whitespace().collect::<Vec<_>>().join(" ");
    let (first, second) = (shown.find("b 2 2 1"), shown.find("a 1 1 1"));
    assert!(first.is_some() && first < second, "{shown}");
}

#[test]
fn the_keys_get_the_rows_that_the_clients_leave_free() {
    let play =
        "cluster 3\npreset all log=[1:a=1 1:b=1 1:c=1 1:d=1 1:e=1 1:f=1 1:g=1 1:h=1 1:i=1]\n";
    let mut window = TestWindow::playing(play);
    window.line("elect s1; settle").keys("K").sees("i 1 1 1").sees("─ Clients ─").misses("+");
}
