//! No pane draws into another.

use crate::support::window::TestWindow;
use granary::session::all_shipped;

/// More pages than any play has.
const PAGES_MAX: usize = 200;

/// Checks that the vertical lines between the panes are unbroken. Returns their number.
fn check_borders(window: &mut TestWindow, name: &str) -> usize {
    let frame = window.frame();
    let screen = window.shown();
    let layout = window.layout();
    let areas = layout.places.iter().map(|place| place.area).chain(layout.reading_area);
    let borders: Vec<_> =
        areas.filter(|it| it.x > 0).map(|it| (it.x - 1, it.y..it.bottom())).collect();
    for (x, rows) in &borders {
        for y in rows.clone() {
            assert!("│┌┬├┤┼".contains(frame[(*x, y)].symbol()), "{name}, at {x},{y}:\n{screen}");
        }
    }
    borders.len()
}

#[test]
fn no_page_of_a_built_in_play_breaks_a_border() {
    let views = [(80, 24, ""), (80, 24, "V"), (60, 20, ""), (100, 30, ""), (120, 30, "")];
    for play in all_shipped() {
        let mut border_count = 0;
        for (width, height, keys) in views {
            let mut window = TestWindow::shipped(play.name).sized(width, height);
            window.keys(keys);
            for _ in 0..PAGES_MAX {
                // A long status covers the panes on purpose.
                window.app.ui.status.clear();
                border_count += check_borders(&mut window, play.name);
                if window.app.simulation.narrator().next_statement().is_none() {
                    break;
                }
                window.keys("PgDn");
            }
        }
        assert!(border_count > 0, "{}", play.name);
    }
}

#[test]
fn figure_7_gives_the_room_of_the_store_to_its_pages_until_a_client_writes() {
    let mut window = TestWindow::shipped("figure-7");
    window.press_until("PgDn", |window| window.misses(" Store ").shown().contains("7 of 11"));
    check_borders(window.line("submit x=1").sees(" Store "), "figure-7");
    window.line("settle").sees("│ x ");
}

#[test]
fn a_play_without_commands_shows_its_stores_only_on_request() {
    let play = "cluster 3\npreset all log=[1x11 1:x=4] commit=12\nnote \"Twelve entries.\"";
    TestWindow::playing(play).sees(" Store ").sees("12 keys");
    let without_commands = play.replace("1x11 1:x=4", "1x12");
    TestWindow::playing(&without_commands)
        .misses(" Store ")
        .keys("K")
        .sees(" Store ")
        .sees("12 keys");
}
