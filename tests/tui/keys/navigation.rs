//! Selecting a server, scrolling, searching in a pane, and which pane gets a key.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::tui::features::help::state::Help;
use granary::tui::features::navigation::go;
use granary::tui::features::prompt::state::Prompt;
use granary::tui::state::{Pane, PromptKind};
use granary::tui::toolkit::input::{Input, Key};
use granary::tui::toolkit::scroll::{Extent, Motion, Scroll};

#[test]
fn the_start_screen_marks_the_selected_server() {
    let mut window = TestWindow::of(5).without_colors();
    window.sees("*s1").keys("3").sees("*s3").misses("*s1");
}

/// The selection follows the leader only until the user acts on a server.
#[test]
fn the_selection_stays_on_the_server_that_was_acted_on() {
    let mut window = TestWindow::of(5);
    window.line("elect s2; settle").keys("i space").pass_ticks(60);
    assert_ne!(window.leader().0, 2);
    window.keys("space i");
    assert!(!window.view().network().has_cuts(), "s2 is let back in");
}

#[test]
fn a_digit_selects_a_server_for_enter_regardless_of_focus() {
    let mut window = TestWindow::of(5);
    window.keys("t e e e Tab Tab 2 Enter").sees("follower in term");
}

#[test]
fn a_search_moves_to_the_next_and_previous_match() {
    let mut window = after(5, "elect s1; settle; load 2; tick 20");
    window.keys("S n");
    assert_eq!(window.status_line(), "there is no search yet: press /");
    window.keys("Esc / commits Enter");
    let cursor = |window: &TestWindow| window.app.ui.pane_scroll(Pane::Now).cursor;
    let newest = cursor(&window);
    window.keys("n");
    let before = cursor(&window);
    assert!(before < newest, "{before} {newest}");
    window.keys("N");
    assert_eq!(cursor(&window), newest);
}

#[test]
fn a_list_can_be_searched_like_a_pane() {
    let mut window = after(5, "tick");
    window.keys("! / vote Enter");
    let chosen = |window: &TestWindow| window.app.ui.pane_scroll(Pane::Rules).cursor;
    let first = chosen(&window);
    window.keys("n");
    assert_ne!(chosen(&window), first);
    window.keys("N");
    assert_eq!(chosen(&window), first);
    window.keys("/ no-such-word Enter").sees("no match for no-such-word");
}

const PAGE: Extent = Extent { count: 100, page: 10 };

#[test]
fn a_list_scrolls_only_as_far_as_needed_to_show_its_cursor() {
    let extent = Extent { count: 20, page: 5 };
    let mut view = Scroll::default();
    let table = [
        (Motion::Up, (0, 0)),
        (Motion::Down, (1, 0)),
        (Motion::PageDown, (6, 2)),
        (Motion::Up, (5, 2)),
        (Motion::HalfPageUp, (2, 2)),
        (Motion::Left, (1, 1)),
        (Motion::Last, (19, 15)),
        (Motion::Down, (19, 15)),
        (Motion::HalfPageUp, (16, 15)),
        (Motion::PageUp, (11, 11)),
        (Motion::First, (0, 0)),
    ];
    for (motion, (cursor, top)) in table {
        let before = view.cursor;
        assert_eq!(view.go(motion, extent), view.cursor != before);
        assert_eq!((view.cursor, view.top), (cursor, top), "{motion:?}");
    }
}

#[test]
fn the_cursor_stays_on_the_page_and_the_page_within_the_list() {
    for count in 0..8 {
        for page in 0..8 {
            for (cursor, top) in [(0, 0), (3, 0), (0, 5), (7, 7), (usize::MAX, usize::MAX)] {
                let mut view = Scroll { cursor, top };
                view.fit(Extent { count, page });
                assert!(view.cursor < count.max(1));
                assert!(view.top <= view.cursor && view.cursor < view.top + page.max(1));
                assert!(view.top + page <= count || view.top == 0 || page == 0);
            }
        }
    }
}

#[test]
fn selecting_a_server_stops_following_the_leader() {
    let mut app = TestWindow::of(5).app;
    assert!(app.ui.selection.follows_leader());
    assert!(!app.ui.selection.select(NodeId(6), 5));
    assert!(!app.ui.selection.select(NodeId(0), 5));
    assert!(app.ui.selection.follows_leader());
    assert!(go(&mut app, Motion::Down, PAGE));
    assert_eq!(app.ui.selection.server(), NodeId(2));
    assert!(!app.ui.selection.follows_leader());
    assert!(go(&mut app, Motion::Last, PAGE));
    assert!(!go(&mut app, Motion::Down, PAGE));
    assert_eq!(app.ui.selection.server(), NodeId(5));
    app.ui.follow();
    assert!(app.ui.selection.follows_leader() && app.ui.causes.follows_newest());
}

#[test]
fn the_log_follows_its_newest_entry_until_it_is_scrolled() {
    let mut app = TestWindow::of(5).app;
    app.ui.fit_scroll(Pane::Logs, PAGE);
    assert_eq!(app.ui.pane_scroll(Pane::Logs), Scroll { cursor: 99, top: 90 });
    assert!(go(&mut app, Motion::Right, PAGE), "from the server to its log");
    assert!(go(&mut app, Motion::Left, PAGE));
    app.ui.fit_scroll(Pane::Logs, Extent { count: 200, ..PAGE });
    assert_eq!(app.ui.pane_scroll(Pane::Logs), Scroll { cursor: 98, top: 90 });
    assert!(go(&mut app, Motion::Down, PAGE), "up and down choose a server");
    assert_eq!(app.ui.selection.server(), NodeId(2));
    assert_eq!(app.ui.pane_scroll(Pane::Logs).cursor, 98);
    app.ui.follow();
    app.ui.fit_scroll(Pane::Logs, Extent { count: 200, ..PAGE });
    assert_eq!(app.ui.pane_scroll(Pane::Logs).cursor, 199);
}

#[test]
fn movement_keys_go_to_the_topmost_pane() {
    let mut app = TestWindow::of(5).app;
    app.update(&Input::Key(Key::char('?')));
    *app.ui.pane_scroll_mut(Pane::Help) = Scroll::default();
    assert!(go(&mut app, Motion::PageDown, PAGE));
    assert_eq!(app.ui.selection.server(), NodeId(1));
    assert_eq!(app.ui.pane_scroll(Pane::Help).cursor, 10);
}

#[test]
fn esc_closes_the_prompt_first_and_then_the_overlay() {
    let mut app = TestWindow::of(5).app;
    app.update(&Input::Key(Key::char('?')));
    app.ui.prompt.open(PromptKind::Search, "");
    assert!(app.ui.prompt.is_open());
    app.update(&Input::Key(Key::char('x')));
    assert_eq!(app.ui.prompt.get().map(Prompt::text), Some("x"));
    assert!(app.ui.close());
    assert_eq!((app.ui.prompt.is_open(), app.ui.top_pane()), (false, Some(Pane::Help)));
    assert_eq!(app.ui.help().map(Help::search), Some(""));
    assert!(app.ui.close());
    assert_eq!(app.ui.top_pane(), None);
    assert!(!app.ui.close());
}
