//! The Time pane: when it is shown, its labels, and clicks in it.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::Input;

fn has_time(window: &mut TestWindow) -> bool {
    window.layout().place(Pane::Time).is_some()
}

#[test]
fn the_time_pane_is_shown_by_default_only_on_large_screens_and_v_cycles_the_diagrams() {
    for (size, at_first) in
        [((60, 20), false), ((80, 24), false), ((120, 40), true), ((200, 60), true)]
    {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        assert_eq!(has_time(window.line("tick 20")), at_first, "{size:?}");
        for expected in [Some(Pane::Ring), Some(Pane::Time), Some(Pane::States), None] {
            let layout = window.keys("v").layout();
            let shown = [Pane::Ring, Pane::Time, Pane::States]
                .into_iter()
                .find(|it| layout.place(*it).is_some());
            assert_eq!(shown, expected, "{size:?}");
        }
        let mut lesson = TestWindow::shipped("lessons/first-election").sized(size.0, size.1);
        assert!(!has_time(lesson.keys("PgDn")), "{size:?}");
        assert!(has_time(lesson.keys("v v")), "{size:?}");
    }
}

#[test]
fn the_time_pane_labels_a_request_with_its_command() {
    let window = after(5, "elect s1; settle; tick 5; submit set x 5; tick 9");
    window.sized(180, 50).keys("v v").sees("━ set x=5");
}

#[test]
fn a_click_in_the_time_pane_seeks_to_that_moment() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle; tick 40").keys("Tab Tab Tab Up Up Up");
    assert!(!window.app.ui.causes.follows_newest());
    let (before, area) = (window.view().now(), window.layout().inner(Pane::Time));
    window.send(&Input::Click { column: area.x + 12, row: area.y });
    window.finish_work();
    assert!(window.view().now() < before, "{}", window.shown());
    assert!(window.app.ui.causes.follows_newest());
}
