//! The clock, the selection and the focus are painted as the window's state has them. Other tests rely on that, and
//! read whichever of the two is easier to reach.

use crate::support::look::{ClockState, MARK, ShownClock, focused_heading};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;

#[test]
fn the_top_line_shows_the_state_of_the_clock_and_the_tick() {
    for (keys, state, words) in [
        ("", ClockState::Paused, " PAUSED  tick 0"),
        ("s s s", ClockState::Paused, " PAUSED  tick 3"),
        ("t s e", ClockState::Paused, " PAUSED  in tick 2"),
        ("s s s b", ClockState::InPast, " IN PAST tick 2"),
        ("s space", ClockState::Running, " RUN x1  tick 1"),
        ("s s b space", ClockState::Running, " RUN x1  tick 1"),
    ] {
        for (width, height) in [(40, 12), (80, 24), (120, 40), (200, 60)] {
            let mut window = TestWindow::of(5).sized(width, height);
            let shown = window.keys(keys).assert_clock(state).shown();
            assert!(shown.lines().next().is_some_and(|top| top.contains(words)), "{shown}");
            let clock = ShownClock::of(&shown);
            assert_eq!((clock.state, clock.tick), (state, Some(window.tick())), "{shown}");
            assert_eq!(clock.is_mid_tick, window.view().is_mid_tick(), "{shown}");
        }
    }
}

#[test]
fn only_the_selected_server_is_marked() {
    for view in ["", "V"] {
        let mut window = after(5, "elect s1; settle");
        window.keys(view);
        for (key, selected) in [("3", 3), ("5", 5), ("F", 1)] {
            let names: Vec<_> = window.keys(key).assert_selected(selected).rows().names().collect();
            let (frame, bright) = (window.frame(), window.app.preferences.theme.loud().fg);
            let marked = names.iter().filter(|(_, name)| {
                let before = &frame[(name.x - 1, name.y)];
                before.symbol().starts_with(MARK) && Some(before.fg) == bright
            });
            assert_eq!(marked.map(|(server, _)| server.0).collect::<Vec<_>>(), [selected]);

            let shown =
                TestWindow { app: window.app.clone(), size: window.size }.without_colors().shown();
            let marked = (1..=5).filter(|server| shown.contains(&format!("*s{server} ")));
            assert_eq!(marked.collect::<Vec<_>>(), [selected], "{shown}");
        }
    }
}

#[test]
fn only_the_focused_pane_has_a_heavy_heading() {
    let mut window = after(5, "elect s1; settle").sized(200, 60);
    let panes = [(Pane::Messages, "Messages"), (Pane::Now, "Now")];
    for (focused, name) in panes {
        window.press_until("Tab", |it| it.focused_pane() == focused).sees(&format!("━ {name} ━"));
        for (pane, name) in panes {
            let shown = window.shown();
            assert_eq!(shown.contains(&focused_heading(&[name])), pane == focused, "{shown}");
        }
    }
}
