//! Pane layout at each screen size.

use crate::support::window::scenarios::plain_layout;
use granary::tui::state::Pane;
use granary::tui::state::Pane::{Logs, Network, Server, Store, Time, Why};
use granary::tui::state::layout::{Layout, ReadingSpace, SIZE_MAX, SizeClass};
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
        ((60, 20), &[(Logs, [0, 1, 60, 7]), (Network, [0, 8, 22, 11]), (Why, [23, 8, 37, 11])]),
        ((80, 24), &[(Logs, [0, 1, 80, 7]), (Network, [0, 9, 29, 14]), (Why, [30, 9, 50, 14])]),
        (
            (120, 40),
            &[
                (Logs, [0, 1, 120, 12]),
                (Network, [0, 14, 51, 17]),
                (Store, [0, 31, 51, 8]),
                (Time, [53, 14, 67, 7]),
                (Why, [53, 21, 67, 18]),
            ],
        ),
        (
            (200, 60),
            &[
                (Logs, [0, 1, 200, 17]),
                (Network, [0, 19, 70, 40]),
                (Why, [72, 19, 66, 24]),
                (Server, [141, 19, 59, 18]),
                (Store, [141, 37, 59, 22]),
                (Time, [72, 43, 66, 16]),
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
    for (size, lines) in [((60, 20), 7), ((80, 24), 7), ((120, 40), 8), ((200, 60), 9)] {
        let (without, with) = (
            plain_layout(size, 5, ReadingSpace::Nothing),
            plain_layout(size, 5, ReadingSpace::Text(4)),
        );
        assert_eq!(with.reading_area.map(|area| area.height), Some(lines), "{size:?}");
        let bottom = |layout: &Layout| layout.place(Why).map(|place| place.area.bottom());
        assert_eq!(bottom(&without), bottom(&with), "{size:?}");
        assert_eq!(without.place(Logs), with.place(Logs));
        assert_eq!(without.place(Network), with.place(Network));
    }
}

#[test]
fn a_long_text_leaves_four_lines_to_why_unless_the_screen_is_small() {
    let why =
        |size| plain_layout(size, 5, ReadingSpace::Text(40)).place(Why).map(|it| it.area.height);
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
                        let why = layout.place(Why).expect("it is always there").area;
                        assert!(why.height >= 3, "{what}");
                    }
                }
            }
        }
    }
}
