//! Pane layout at each screen size.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, plain_layout};
use granary::tui::state::Pane;
use granary::tui::state::Pane::{Logs, Now, Server, Store, Time, Variables};
use granary::tui::state::layout::{Layout, ReadingSpace, SIZE_MAX, SizeClass};
use granary::tui::toolkit::picture::placed::Part;
use ratatui::layout::Rect;

type Size = (u16, u16);

#[test]
fn the_size_class_depends_on_both_width_and_height() {
    let table = [
        ((1, 1), SizeClass::TooSmall),
        ((39, 200), SizeClass::TooSmall),
        ((500, 11), SizeClass::TooSmall),
        ((40, 12), SizeClass::Tiny),
        ((60, 20), SizeClass::Small),
        ((79, 60), SizeClass::Small),
        ((80, 24), SizeClass::Normal),
        ((119, 60), SizeClass::Normal),
        ((120, 36), SizeClass::Wide),
        ((200, 49), SizeClass::Wide),
        ((180, 50), SizeClass::Full),
    ];
    for ((width, height), class) in table {
        assert_eq!(SizeClass::of(width, height), class, "{width}x{height}");
    }
}

#[test]
fn the_drawn_area_has_a_maximum_size() {
    let layout = plain_layout((u16::MAX, u16::MAX), 5, ReadingSpace::Nothing);
    assert_eq!((layout.area.width, layout.area.height), SIZE_MAX);
}

/// Each place is x, y, width, height. The line below the logs is the client line.
#[test]
fn panes_have_their_expected_places_at_the_four_standard_sizes() {
    type Row = (Size, &'static [(Pane, [u16; 4])]);
    let table: [Row; 4] = [
        ((60, 20), &[(Logs, [0, 1, 60, 7]), (Store, [39, 9, 21, 10]), (Now, [0, 9, 37, 10])]),
        ((80, 24), &[(Logs, [0, 1, 80, 12]), (Store, [52, 14, 28, 9]), (Now, [0, 14, 50, 9])]),
        (
            (120, 40),
            &[
                (Logs, [0, 1, 120, 17]),
                (Store, [74, 19, 46, 14]),
                (Variables, [74, 33, 46, 6]),
                (Time, [0, 19, 72, 7]),
                (Now, [0, 26, 72, 13]),
            ],
        ),
        (
            (200, 60),
            &[
                (Logs, [0, 1, 200, 22]),
                (Store, [146, 24, 54, 29]),
                (Variables, [146, 53, 54, 6]),
                (Server, [85, 24, 59, 19]),
                (Now, [0, 24, 83, 19]),
                (Time, [0, 43, 144, 16]),
            ],
        ),
    ];
    for (size, places) in table {
        let found = plain_layout(size, 5, ReadingSpace::Nothing).places;
        let found: Vec<_> = found
            .iter()
            .map(|place| {
                let Rect { x, y, width, height } = place.area;
                (place.pane, [x, y, width, height])
            })
            .collect();
        assert_eq!(found, places, "{size:?}");
    }
}

#[test]
fn a_text_replaces_the_time_pane_without_moving_the_newest_event() {
    for (size, lines) in [((60, 20), 6), ((80, 24), 5), ((120, 40), 8), ((200, 60), 9)] {
        let (without, with) = (
            plain_layout(size, 5, ReadingSpace::Nothing),
            plain_layout(size, 5, ReadingSpace::Text(4)),
        );
        assert_eq!(with.reading_area.map(|area| area.height), Some(lines), "{size:?}");
        let bottom = |layout: &Layout| layout.place(Now).map(|place| place.area.bottom());
        assert_eq!(bottom(&without), bottom(&with), "{size:?}");
        assert_eq!(without.place(Logs), with.place(Logs));
        assert_eq!(without.place(Store), with.place(Store));
    }
}

#[test]
fn a_long_text_leaves_four_lines_to_why_unless_the_screen_is_small() {
    let why =
        |size| plain_layout(size, 5, ReadingSpace::Text(40)).place(Now).map(|it| it.area.height);
    assert_eq!((why((120, 40)), why((80, 24))), (Some(4), None));
}

#[test]
fn panes_stay_on_screen_without_overlap_and_always_include_logs_and_why() {
    let texts =
        [ReadingSpace::Nothing, ReadingSpace::Text(9), ReadingSpace::Column, ReadingSpace::Screen];
    for servers in [1, 2, 3, 5, 6, 7, 9, 40] {
        for width in (40..=300).step_by(7) {
            for height in (12..=100).step_by(3) {
                for reading in texts {
                    let what = format!("{width}x{height}, {servers} servers, {reading:?}");
                    let layout = plain_layout((width, height), servers, reading);
                    let mut areas: Vec<Rect> =
                        layout.places.iter().map(|place| place.area).collect();
                    areas.extend(layout.reading_area);
                    areas.extend([layout.header, layout.footer]);
                    for (place, area) in areas.iter().enumerate() {
                        assert!(!area.is_empty(), "{what}: {area:?}");
                        assert_eq!(area.intersection(layout.area), *area, "{what}");
                        let overlaps = |other: &Rect| other.intersects(*area);
                        assert!(!areas[..place].iter().any(overlaps), "{what}: {areas:?}");
                    }
                    assert_eq!(
                        layout.place(Logs).is_some(),
                        reading != ReadingSpace::Screen,
                        "{what}"
                    );
                    if reading == ReadingSpace::Nothing {
                        let why = layout.place(Now).expect("it is always there").area;
                        assert!(why.height >= 3, "{what}");
                    }
                }
            }
        }
    }
}

#[test]
fn the_list_of_messages_takes_the_place_of_the_large_store() {
    let mut window = TestWindow::of(5);
    window.keys("1 t K 2 <");
    assert!(window.layout().place(Pane::Messages).is_some(), "{}", window.shown());
    window.keys("1");
    assert!(window.layout().place(Pane::Messages).is_none(), "{}", window.shown());
    assert!(window.layout().place(Pane::Store).is_some(), "{}", window.shown());
}

#[test]
fn tab_skips_the_list_of_messages_in_a_role_play() {
    let mut window = TestWindow::of(5);
    window.line("be s2");
    for _ in 0..4 {
        assert_ne!(window.keys("Tab").focused_pane(), Pane::Messages);
    }
}

#[test]
fn rows_that_do_not_fit_are_announced_at_the_end_where_they_are_missing() {
    let mut window = TestWindow::of(9).sized(40, 12);
    for (key, is_at_top) in [("1", false), ("9", true)] {
        let rows = window.keys(key).rows();
        let marks = rows.labels.iter().filter(|label| label.part == Part::Trunk);
        let end = if is_at_top { rows.names().next() } else { rows.names().last() };
        let (_, name) = end.expect("there are rows");
        assert_eq!(marks.map(|mark| mark.area.y).collect::<Vec<_>>(), [name.y]);
    }
}

#[test]
fn the_largest_screens_show_the_server_pane_only_with_a_chosen_diagram() {
    let mut window = after(5, "tick 20").sized(200, 60);
    assert!(window.layout().place(Time).is_some() && window.layout().place(Server).is_none());
    assert!(window.keys("v v").layout().place(Server).is_some());
}
