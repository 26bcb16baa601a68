//! No pane draws into another.

use crate::support::window::TestWindow;
use granary::session::all_shipped;

/// More pages than any play has.
const PAGES_MAX: usize = 200;

/// Checks that the vertical lines of the server table, and those between the other panes, are unbroken. Returns their number.
fn check_borders(window: &mut TestWindow, name: &str) -> usize {
    let frame = window.frame();
    let screen = window.shown();
    let layout = window.layout();
    let mut borders = Vec::new();
    if let Some((top, _)) = (0..4).zip(screen.lines()).find(|(_, it)| it.contains("  role  ")) {
        let is_server = |y: &u16| {
            frame[(1, *y)].symbol() == "s" && frame[(2, *y)].symbol().parse::<u8>().is_ok()
        };
        let rows = (top..frame.area.height).filter(is_server).take(window.view().node_count());
        let bottom = rows.last().expect("there is a server") + 1;
        let columns = (0..frame.area.width).filter(|x| frame[(*x, top)].symbol() == "│");
        borders.extend(columns.map(|x| (x, top..bottom)));
    }
    if !window.app.ui.display.presents() {
        let areas = layout.places.iter().map(|place| place.area).chain(layout.reading_area);
        borders.extend(areas.filter(|it| it.x > 0).map(|it| (it.x - 1, it.y..it.bottom())));
    }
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
fn figure_7_gives_the_room_of_the_store_to_its_notes_until_a_client_writes() {
    let mut window = TestWindow::shipped("figure-7");
    window.press_until("PgDn", |window| window.misses(" Store ").shown().contains("7 of 11"));
    window.sees("✗ old #11-12").sees("matchIndex 0");
    check_borders(window.line("submit x=1").sees(" Store "), "figure-7");
    window.line("settle").sees("│ x=1");
}

#[test]
fn long_preset_logs_with_commands_keep_their_store() {
    let play = "cluster 3\npreset all log=[1x11 1:x=4] commit=12\nnote \"Twelve entries.\"";
    TestWindow::playing(play).sees(" Store ");
}
