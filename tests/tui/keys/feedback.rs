//! Feedback for keys: in every mode, each key changes the frame, sends the loop a request, or says why it does nothing.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{LESSON, OVERLAYS, all_modes, elected};
use granary::tui::app::bindings::BINDINGS;
use granary::tui::state::{LoopRequest, Mode};
use granary::tui::toolkit::input::{Input, Key, KeyCode, name};
use granary::tui::toolkit::line_editor::EDITS;
use std::collections::BTreeSet;

/// Windows in every key mode, and in some corner cases.
fn sample_windows() -> Vec<(&'static str, TestWindow)> {
    let begun = || {
        let mut window = TestWindow::of(5);
        window.keys("t e e");
        window
    };
    let with = |mut window: TestWindow, keys: &str| {
        window.keys(keys);
        window
    };
    let noted = || with(TestWindow::playing("cluster 3\nnote \"look here\"\ntick"), ".");
    let mut down = elected();
    down.line("crash all");
    let mut kv = elected();
    kv.line("submit set x 5").line("settle");
    let mut broken = TestWindow::of(4);
    broken.line("break majority; elect s1; flush");
    let mut away = elected();
    away.app.simulation.join_servers("/granary");
    away.app.follow_servers();
    away.keys("b");
    let mut windows = vec![
        ("fresh", TestWindow::of(5)),
        ("away from real servers", away),
        ("alone", TestWindow::of(1)),
        ("elected", elected()),
        ("all down", down),
        ("log", with(elected(), "Right")),
        ("empty log", with(TestWindow::of(3), "Right")),
        ("message", with(begun(), "Tab")),
        ("empty network", with(TestWindow::of(3), "Tab")),
        ("store", with(kv.sized(200, 60), "BackTab")),
        ("why", with(elected(), "BackTab")),
        ("help of nothing", with(elected(), "? / qqqq Enter")),
        ("node details", with(elected(), "Enter")),
        ("message details", with(begun(), "Tab j Enter")),
        ("note", noted()),
        ("alarm", broken),
        ("answers", with(elected(), "I Ctrl-U 11/1/1 Enter")),
        ("hidden answers", with(elected(), "I Ctrl-U 11/1/1 Tab Enter")),
        ("logs", with(elected(), "I")),
        ("play", TestWindow::shipped("figure-8")),
        ("question", with(TestWindow::playing(LESSON), "PgDn")),
        ("task", with(TestWindow::playing(LESSON), "PgDn PgDn PgDn")),
        ("question to a server", with(TestWindow::of(3), ": elect s1; be s3; flush Enter")),
        ("wrong answer of a server", with(TestWindow::of(3), ": elect s1; be s3; flush Enter D")),
        ("empty line", with(elected(), ":")),
        ("line", with(elected(), ": tick")),
        ("groups", with(elected(), "p")),
        ("search", with(elected(), "/")),
        ("match", with(elected(), "Tab Tab / vote Enter")),
        ("editor", with(elected(), "I")),
        ("search in the help", with(elected(), "? /")),
    ];
    windows.extend(OVERLAYS.iter().map(|(_, key)| (*key, with(elected(), key))));
    windows
}

/// Every key that is bound anywhere, and a few that are not.
fn keys() -> BTreeSet<Key> {
    let bound = BINDINGS.iter().flat_map(|row| row.keys.iter().map(|(key, _)| *key));
    let free = [
        Key::char('z'),
        Key::char('é'),
        Key::char('x').with_alt(),
        Key::plain(KeyCode::Function(5)),
        Key::plain(KeyCode::Insert),
        Key::plain(KeyCode::Backspace),
        Key::ctrl('x'),
    ];
    bound.chain(free).collect()
}

#[test]
fn the_sample_windows_cover_every_mode() {
    let modes: BTreeSet<Mode> = sample_windows()
        .into_iter()
        .flat_map(|(_, window)| window.app.view().key_modes().to_vec())
        .collect();
    assert_eq!(modes.len(), all_modes().len(), "{modes:?}");
}

#[test]
fn every_key_in_every_mode_does_something_or_says_why_not() {
    let mut mute = Vec::new();
    for (moment, mut window) in sample_windows() {
        let sizes = [(80, 24), (60, 20), (120, 40), (200, 60)];
        for size in sizes.into_iter().take(short_or_long(2, sizes.len())) {
            window.size = size;
            window.app.ui.status.clear();
            let before = window.frame();
            for key in keys() {
                let is_edit =
                    EDITS.iter().any(|(edit, _)| *edit == key) || key == Key::plain(KeyCode::Tab);
                if window.app.ui.prompt.is_open() && is_edit {
                    continue;
                }
                let mut tried = TestWindow { app: window.app.clone(), size };
                let request = tried.press(key);
                if request == LoopRequest::Nothing && tried.frame() == before {
                    mute.push(format!("{moment} {size:?} {}: {}", name(key), tried.status_line()));
                }
            }
        }
    }
    assert!(mute.is_empty(), "{mute:#?}");
}

#[test]
fn a_status_message_disappears_with_the_next_input() {
    let mut window = elected();
    window.keys("r");
    assert_eq!(window.status_line(), "s1 is up: x crashes it");
    window.sees("s1 is up: x crashes it").keys("Tab");
    window.misses("s1 is up: x crashes it").keys("r");
    window.sees("s1 is up: x crashes it").click_on("s3 follower");
    window.misses("s1 is up: x crashes it");
}

#[test]
fn tab_cycles_through_the_visible_panes() {
    let mut window = elected();
    for (size, panes) in [((60, 20), 4), ((80, 24), 4), ((120, 40), 5), ((200, 60), 6)] {
        window.size = size;
        if size == (200, 60) {
            // The Server pane comes with a diagram that the user chooses.
            window.keys("v v");
        }
        let mut seen = BTreeSet::new();
        for _ in 0..panes {
            seen.insert(window.focused_pane());
            window.keys("Tab");
        }
        assert_eq!(seen.len(), panes, "{size:?}");
        assert_eq!(window.focused_pane(), granary::tui::state::Pane::Logs);
        window.keys("BackTab Tab");
        assert_eq!(window.focused_pane(), granary::tui::state::Pane::Logs);
    }
}

#[test]
fn digits_and_movement_keys_select_servers() {
    let mut window = elected();
    window.keys("4").assert_selected(4).keys("j").assert_selected(5).keys("j");
    window.sees("this is the end").keys("k k").assert_selected(3);
    window.keys("9");
    assert_eq!(window.status_line(), "there is no s9: the cluster has 5 servers");
    window.keys("F").assert_selected(1).keys("F");
    assert_eq!(window.status_line(), "the window already follows the leader and the newest events");
}

#[test]
fn the_help_can_be_searched_and_its_lines_run() {
    let mut window = elected();
    window.keys("2 ?").sees("Help").keys("/ crash").sees("keeps its disk");
    window.misses("from its disk").keys("Enter");
    window.assert_status(2, "down 1").misses("Help");
    window.keys("? / crash Enter");
    assert_eq!(window.status_line(), "s2 is already down: r restarts it");
    window.keys("Up Enter");
    assert_eq!(window.status_line(), "this is a heading: choose a line below it");
    window.keys("Esc Esc");
    assert_eq!(window.status_line(), "nothing is open: q quits");
}

#[test]
fn a_selected_message_can_be_delivered_dropped_duplicated_delayed_and_held() {
    let mut window = TestWindow::of(3);
    window.keys("t e e Tab");
    let flights = window.view().flight_count();
    window.keys("D");
    assert_eq!(window.view().flight_count(), flights + 1, "{}", window.shown());
    window.keys("d");
    assert_eq!(window.view().flight_count(), flights);
    window.sees("lost");
    let due =
        |window: &TestWindow| window.view().flights_by_arrival(0).map(|flight| flight.due).max();
    let before = due(&window);
    window.keys("g > > >");
    assert!(due(&window) > before, "{}", window.shown());
    window.keys("g o").sees("are held");
    assert!(window.view().messages_in_flight().any(|flight| flight.held));
    let held = window.view().messages_in_flight().position(|flight| flight.held);
    assert!(held.is_some());
    // Held messages are listed last.
    window.keys("G o");
    assert!(window.view().messages_in_flight().all(|flight| !flight.held), "{}", window.shown());
    let flights = window.view().flight_count();
    window.keys("g Enter Enter");
    assert!(window.view().flight_count() != flights || window.view().leader().is_some());
}

#[test]
fn details_describe_the_selected_item() {
    let mut window = elected();
    window.line("submit set x 5").line("tick");
    window.keys("Enter").sees("currentTerm").sees("votedFor").keys("Esc");
    window.keys("Right Enter").sees("entry #2 of s1").sees("set x=5").keys("Esc");
    window.press_until("Tab", |it| it.focused_pane() == granary::tui::state::Pane::Now);
    window.keys("Enter").sees("because").keys("Esc");
}

#[test]
fn details_scroll_line_by_line() {
    let mut window = elected();
    window.keys("Enter").sees("currentTerm");
    let first = window.frame();
    window.keys("j");
    assert!(window.frame() != first, "one line further");
    window.keys("k");
    assert!(window.frame() == first);
    window.keys("G G");
    window.sees("this is the end");
}

#[test]
fn a_paste_goes_only_into_an_open_prompt() {
    let mut window = elected();
    window.send(&Input::Paste("crash s1".to_owned()));
    assert_eq!(
        window.status_line(),
        "to paste, first press : for a command, c for a write, or I for logs"
    );
    window.keys(":");
    window.send(&Input::Paste("submit set \u{1b}[31m\u{202e} 5\ncrash s1".to_owned()));
    window.sees("only the first line was pasted");
    window.keys("Enter");
    assert!(window.view().nodes().all(granary::cluster::NodeView::is_up));
}

#[test]
fn a_key_without_effect_names_the_server_and_the_key_to_use() {
    assert_eq!(TestWindow::of(5).keys("4r").status_line(), "s4 is up: x crashes it");
}

#[test]
fn with_timers_off_the_window_says_why_nothing_happens() {
    let mut window = TestWindow::playing("cluster 5\nset election off\ntick 3");
    window.sees("There is no leader").misses("timer").keys("space");
    assert!(window.status_line().contains("only t starts an election"), "{}", window.status_line());
    window.keys("space t").line("settle").assert_status(1, "LEADER 1");
}

#[test]
fn right_and_left_step_where_they_have_no_other_use() {
    let moment = |window: &mut TestWindow| window.app.simulation.history().here();
    for start in ["", "2 t", "2 t Tab"] {
        let (mut arrows, mut letters) = (TestWindow::of(3), TestWindow::of(3));
        arrows.keys(start);
        letters.keys(start);
        // The logs get their first entry on the way, and Right goes on stepping.
        for (arrow, letter, count) in
            [("Right ", "e ", 12), ("Left ", "E ", 3), ("Right ", "e ", 1)]
        {
            arrows.keys(&arrow.repeat(count));
            letters.keys(&letter.repeat(count));
            assert_eq!(moment(&mut arrows), moment(&mut letters), "{start}: {arrow}");
        }
    }
}

#[test]
fn right_still_enters_a_log_and_too_many_lefts_stop_at_its_start() {
    let mut window = TestWindow::of(3);
    window.keys("t").keys(&"Right ".repeat(12));
    let moment = window.app.simulation.history().here();
    assert!(window.keys("1 Right").app.ui.selection.is_on_entry());
    assert_eq!(
        window.keys("Left Left Left").status_line(),
        "this is the start of the log: E steps back"
    );
    assert!(window.keys("Right").app.ui.selection.is_on_entry());
    window.keys("Left z Right");
    assert_eq!(window.app.simulation.history().here(), moment);
}

#[test]
fn a_full_stop_without_a_play_names_the_key_for_a_tick() {
    let status = TestWindow::of(3).keys(".").status_line();
    assert_eq!(status, "no play is open: s advances one tick, and L has lessons and plays");
}
