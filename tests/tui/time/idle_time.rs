//! Time compresses idle stretches, so that the last election stays in view.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::Input;

const SIZES: [(u16, u16); 4] = [(120, 36), (150, 40), (200, 50), (240, 60)];

/// The rows of Time below its heading. The last one is the axis.
fn rows(window: &mut TestWindow) -> Vec<String> {
    let (area, frame) = (window.layout().inner(Pane::Time), window.frame());
    let row = |y| (area.left()..area.right()).map(|x| frame[(x, y)].symbol()).collect();
    (area.top()..area.bottom()).map(row).collect()
}

fn lane(window: &mut TestWindow, server: &str) -> String {
    rows(window).into_iter().find(|row| row.trim_start().starts_with(server)).expect("a lane")
}

/// Clicks on the last occurrence of a text in Time, and returns the tick that this leads to.
fn click(window: &mut TestWindow, text: &str) -> u64 {
    let area = window.layout().inner(Pane::Time);
    let rows = rows(window);
    let found = (area.top()..area.bottom()).zip(&rows).find_map(|(y, row)| {
        let offset = row[..row.rfind(text)?].chars().count();
        Some((area.x + u16::try_from(offset).ok()?, y))
    });
    let (column, row) = found.unwrap_or_else(|| panic!("no `{text}` in {rows:#?}"));
    window.send(&Input::Click { column, row });
    window.finish_work();
    window.view().now().0
}

#[test]
fn the_last_election_is_in_view_at_every_tick_and_after_hours() {
    for (width, height) in SIZES {
        let mut window = after(5, "until leader").sized(width, height);
        for ticks in [1; 110].into_iter().chain([1000, 100_000]) {
            window.line(&format!("tick {ticks}"));
            let lane = lane(&mut window, "s2");
            assert!(lane.split_once('◆').is_some_and(|(_, rest)| rest.contains('★')), "{lane}");
        }
    }
}

#[test]
fn a_later_write_stays_in_view_too() {
    for (width, height) in SIZES {
        let mut window = after(3, "tick 300; submit city=Oslo; tick 300").sized(width, height);
        let leader = window.leader().to_string();
        let lane = lane(&mut window, &leader);
        assert!(lane.contains('◆') && lane.matches('▪').count() == 2, "{lane}");
        assert_eq!(lane.matches("//").count(), 2, "{lane}");
        assert_eq!(click(&mut window, "▪"), 302);
    }
}

#[test]
fn the_axis_counts_the_compressed_ticks_and_labels_none_of_them() {
    let mut window = after(5, "tick 120").sized(200, 50);
    // The last mark is the commit at tick 16.
    let axis = rows(&mut window).pop().expect("an axis");
    let words: Vec<_> = axis.split_whitespace().collect();
    assert_eq!(words[..5], ["15", "103", "ticks,", "compressed", "120"]);
}

#[test]
fn nothing_is_compressed_while_the_election_fits() {
    let mut window = after(5, "tick 30").sized(200, 50);
    assert!(!rows(&mut window).concat().contains("//"), "{}", window.shown());
}

#[test]
fn a_click_goes_to_the_tick_that_is_drawn_there() {
    for (width, height) in SIZES {
        let idle = || after(5, "tick 1017").sized(width, height);
        assert_eq!(click(&mut idle(), "◆"), 12);
        let middle = click(&mut idle(), "//");
        assert!((450..550).contains(&middle), "{middle}");
    }
}
