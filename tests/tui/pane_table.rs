//! What holds for every pane.

use crate::support::window::blank_app;
use crate::support::window::frame_text::blank;
use crate::support::window::scenarios::{TWO_LEADERS, VIEWS, after};
use granary::tui::screen::draw::draw;
use granary::tui::screen::panes::PANES;
use granary::tui::state::Pane;
use std::collections::BTreeSet;

#[test]
fn a_session_restores_the_focus_of_every_pane() {
    let mut names = BTreeSet::new();
    for keys in ["v v", "v v v"] {
        let mut window = after(5, TWO_LEADERS).sized(200, 60);
        window.keys(keys);
        for _ in 0..8 {
            let words = window.keys("Tab").app.focus_words();
            let mut restored = blank_app();
            restored.restore_focus(&words);
            assert_eq!(restored.focus_words(), words);
            names.extend(words.split(' ').next_back().map(str::to_owned));
        }
    }
    let expected = ["Network", "Server", "States", "Time", "Why", "logs", "store"];
    assert_eq!(Vec::from_iter(names), expected);
}

/// What saved runs call each pane that can have the focus.
const STORED_PANES: [(Pane, &str); 7] = [
    (Pane::Logs, "Servers and logs"),
    (Pane::Messages, "Network"),
    (Pane::Time, "Time"),
    (Pane::States, "States"),
    (Pane::Now, "Why"),
    (Pane::Server, "Server"),
    (Pane::Store, "Clients and store"),
];

#[test]
fn a_session_stores_each_pane_under_its_fixed_name() {
    let panes = PANES.iter().map(|row| row.pane).filter(|pane| pane.can_have_focus());
    assert_eq!(panes.collect::<Vec<_>>(), STORED_PANES.map(|(pane, _)| pane));
    for (pane, name) in STORED_PANES {
        let mut app = blank_app();
        app.ui.selection.focus_pane(pane);
        assert_eq!(app.focus_words(), format!("s1 leader newest {name}"));
    }
}

#[test]
fn the_name_that_any_release_stored_restores_its_pane() {
    let earlier = [(Pane::Logs, "Nodes and logs"), (Pane::States, "states more Time")];
    for (pane, name) in STORED_PANES.into_iter().chain(earlier) {
        let mut app = blank_app();
        app.ui.selection.focus_pane(if pane == Pane::Now { Pane::Logs } else { Pane::Now });
        app.restore_focus(&format!("s1 leader {name}"));
        assert_eq!(app.ui.selection.focused_pane(), pane, "{name}");
    }
}

#[test]
fn an_unknown_name_or_that_of_an_overlay_leaves_the_focus_alone() {
    for name in ["Variables", "Now", "Store", "Help", "Lessons and plays"] {
        let mut app = blank_app();
        app.ui.selection.focus_pane(Pane::Messages);
        app.restore_focus(&format!("s1 {name}"));
        assert_eq!(app.ui.selection.focused_pane(), Pane::Messages, "{name}");
    }
}

#[test]
fn every_view_can_be_drawn_at_every_size() {
    for (servers, keys) in
        [1, 5, 9].into_iter().flat_map(|it| VIEWS.iter().map(move |keys| (it, keys)))
    {
        let mut window = after(servers, "elect s1; settle; submit city=paris; tick");
        window.keys(keys);
        for width in [0, 39, 40, 59, 60, 80, 119, 120, 180] {
            for height in [0, 11, 12, 20, 24, 30, 36, 50] {
                window.size = (width, height);
                let area = window.frame().area;
                assert_eq!((area.width, area.height), window.size);
            }
        }
    }
}

#[test]
fn the_released_functions_draw_the_same_frame_as_the_program() {
    for keys in VIEWS {
        for (width, height) in [(60, 20), (80, 24), (120, 30), (120, 40), (200, 60)] {
            let mut window = after(5, TWO_LEADERS).sized(width, height);
            let layout = window.keys(keys).layout();
            let mut buffer = blank(layout.area);
            draw(&window.app.view(), &layout, &mut buffer);
            assert_eq!(buffer, window.frame(), "`{keys}` at {width}x{height}");
        }
    }
}
