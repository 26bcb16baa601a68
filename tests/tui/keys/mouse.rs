//! Mouse input: a click selects or presses what it hits, and the wheel scrolls the pane under the pointer.

use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, elected};
use granary::ids::{Index, NodeId};
use granary::tui::state::{LoopRequest, Pane};
use granary::tui::toolkit::input::Input;

fn turn_wheel(window: &mut TestWindow, words: &str, up: bool) {
    let (column, row) = window.position_of(words);
    window.send(&Input::Wheel { up, column, row });
}

#[test]
fn a_click_selects_a_server_an_entry_and_a_pane() {
    let mut window = elected();
    window.line("submit set x 5").line("settle");
    window.click_on("s4 follower").assert_selected(4);
    let entry = window.entries_of(3).pop().expect("s3 has entries").area;
    window.send(&Input::Click { column: entry.x + 1, row: entry.y });
    assert_eq!(window.assert_selected(3).selected_entry(), Some(Index(2)));
    window.keys("Enter").sees("entry #2 of s3").keys("Esc");
    window.click_on("Now");
    assert_eq!(window.focused_pane(), Pane::Now);
    let mut window = window.sized(200, 60);
    window.click_on("─ Clients ─");
    assert_eq!(window.focused_pane(), Pane::Store);
}

#[test]
fn a_click_selects_a_line_of_the_help() {
    let mut window = elected();
    window.keys("?").click_on("s  advance").keys("Enter").misses("Help");
    assert_eq!(window.view().now().0, 1);
}

#[test]
fn the_wheel_scrolls_the_pane_under_the_pointer() {
    let mut window = elected();
    window.line("tick 40");
    let before = window.app.view().rows().len() - 1;
    turn_wheel(&mut window, "Now", true);
    assert_eq!(window.focused_pane(), Pane::Now);
    assert_eq!(window.app.ui.pane_scroll(Pane::Now).cursor, before - 3);
    turn_wheel(&mut window, "Now", false);
    assert_eq!(window.app.ui.pane_scroll(Pane::Now).cursor, before);
    window.keys("3");
    turn_wheel(&mut window, "s3 follower", false);
    assert_eq!(window.app.ui.selection.server(), NodeId(4), "one server a notch");
}

#[test]
fn a_click_on_a_key_in_the_footer_presses_it() {
    let mut window = elected();
    let before = window.view().now().0;
    window.click_on("s tick").click_on("tick  e step");
    assert_eq!(window.view().now().0, before + 2, "on the key, and on its label");
    window.click_on("? help").sees("Help").click_on("Esc close").misses("Help");
    // A status message covers the keys, so a click there only dismisses it.
    window.keys("4 4").sees("s4 is selected").click_on("s4 is selected").misses("s4 is selected");
    assert_eq!(window.view().now().0, before + 2);
    // Only a wider footer has this key.
    let mut window = window.sized(120, 30);
    window.click_on("L lessons").sees("Lessons and plays");
    window.click_on("Esc close").misses("Lessons and plays");
}

#[test]
fn a_click_on_the_keys_of_an_open_prompt_runs_or_closes_it() {
    let mut window = elected();
    let before = window.view().now().0;
    window.keys(":").click_on("Esc closes").misses("Esc closes");
    window.keys("m here").click_on("Enter runs it").misses("Enter runs it");
    window.keys(": tic").click_on("Tab accepts it").sees(":tick");
    assert_eq!(window.view().now().0, before);
}

#[test]
fn a_click_selects_an_answer_and_a_second_one_submits_it() {
    let mut window = TestWindow::shipped("lessons/first-election");
    window.press_until("PgDn", |it| it.shown().contains("A-C  answer"));
    // The label names no answer.
    window.click_on("answer  n skip").sees("A-C  answer");
    window
        .click_on(&format!("{MARK}  B  "))
        .misses("your answer")
        .click_on(&format!("{MARK}  B "))
        .sees("your answer is B");
}

#[test]
fn a_click_on_a_key_in_the_welcome_text_presses_it() {
    let mut window = TestWindow::of(5);
    window.click_on("start one, and step").sees("s1 starts an election");
}

#[test]
fn m_toggles_mouse_capture() {
    let mut window = after(5, "tick");
    let key = granary::tui::toolkit::input::Key::char('M');
    assert_eq!(window.press(key), LoopRequest::Mouse(false));
    assert!(window.status_line().contains("M takes it back"));
    assert_eq!(window.press(key), LoopRequest::Mouse(true));
}

/// Checks that no click on these cells has an effect.
#[track_caller]
fn assert_covers(
    window: &mut TestWindow,
    rows: std::ops::Range<u16>,
    columns: std::ops::Range<u16>,
) {
    window.layout();
    let state = |app: &granary::tui::state::App| {
        let typed = app.ui.prompt.get().map(|prompt| prompt.text().to_owned());
        (
            app.focus_words(),
            app.ui.pane_scroll(Pane::Now),
            typed,
            app.has_work(),
            app.simulation.view().trace_hash(),
        )
    };
    for row in rows {
        for column in columns.clone() {
            let mut app = window.app.clone();
            app.update(&Input::Click { column, row });
            assert_eq!(state(&app), state(&window.app), "at {column}, {row}:\n{}", window.shown());
        }
    }
}

#[test]
fn a_click_does_not_reach_what_is_covered() {
    let mut window = elected();
    window.line("submit set x 5; tick 30");
    window.app.ui.status.say("a long message ".repeat(20));
    assert_covers(&mut window, 20..24, 0..80);

    let completions = window.keys(": s").layout().completions;
    assert_covers(
        &mut window,
        completions.top()..completions.bottom(),
        completions.left()..completions.right(),
    );

    // The normal layout would have the keys of an RPC in the heading of the Now pane.
    let text = window.keys("Esc c Enter e e V").layout().reading_area.expect("it has a text");
    assert_covers(&mut window, text.top()..text.bottom(), text.left()..text.right());
}

#[test]
fn a_click_on_down_more_scrolls_the_welcome_text_and_presses_no_key_below_it() {
    let mut window = TestWindow::of(5).sized(93, 16);
    window.click_on("Down more").sees("Welcome").misses("There is no leader yet");
    for _ in 0..2 {
        window.send(&Input::Wheel { up: true, column: 9, row: 12 });
    }
    window.sees("There is no leader yet");
}

fn click_after(window: &mut TestWindow, milliseconds: u64, (column, row): (u16, u16)) {
    window.layout();
    window.app.now += milliseconds * 1000;
    window.app.update(&Input::Click { column, row });
    window.finish_work();
}

/// What a click can change, apart from the selection and the status line.
fn outcome(window: &mut TestWindow) -> impl PartialEq + std::fmt::Debug + use<> {
    window.layout();
    let (ui, simulation) = (&window.app.ui, &window.app.simulation);
    let typed = ui.prompt.get().map(|prompt| prompt.text().to_owned());
    (simulation.history().here(), ui.top_pane(), ui.clock.is_running(), typed)
}

#[test]
fn a_double_click_does_what_one_click_does_unless_it_is_on_a_key_that_steps() {
    let steps = ["s tick", "s  tick", "e step", "n next", "b back", "J follow", "s  repeat"];
    let mut doubled = 0;
    for (index, keys) in ["", "2 x", "s s u", "A", "L", "!", "B", "?", "v"].into_iter().enumerate()
    {
        let mut start = elected().sized(120, 30);
        start.app.preferences.in_browser = index.is_multiple_of(2);
        let shown = start.keys(keys).shown();
        let footer = shown.lines().last().expect("there is a footer");
        let cells = (0..30).flat_map(|row| (0..120).map(move |column| (column, row)));
        for (column, row) in cells.filter(|(column, row)| *row == 29 || column % 15 == 5) {
            let mut window = TestWindow { app: start.app.clone(), size: start.size };
            click_after(&mut window, 1000, (column, row));
            let once = outcome(&mut window);
            click_after(&mut window, [50, 150, 400][usize::from(column + row) % 3], (column, row));
            let is_on = |hint: &&str| {
                let start = footer.find(hint).filter(|_| row == 29);
                start.is_some_and(|at| {
                    (at.saturating_sub(2)..at + hint.len()).contains(&column.into())
                })
            };
            if outcome(&mut window) != once {
                assert!(steps.iter().any(is_on), "at {column}, {row}:\n{shown}");
                doubled += 1;
            }
        }
    }
    assert!(doubled > 20, "keys that step are pressed twice");
}

#[test]
fn a_quick_click_presses_another_key_only_if_that_was_there_before() {
    let mut window = elected();
    let [tick, crash] = ["s tick", "x crash s1"].map(|words| window.position_of(words));
    click_after(&mut window, 1000, tick);
    click_after(&mut window, 300, crash);
    window.sees("r restart s1");

    let mut window = elected().sized(120, 30);
    let close = window.click_on("L lessons").position_of("Esc close");
    click_after(&mut window, 300, close);
    window.sees("Lessons and plays");
}

#[test]
fn a_click_does_not_act_on_an_alarm_that_has_only_just_appeared() {
    let mut window = TestWindow::of(3);
    window.line("break majority; isolate s1; elect s1; elect s2; settle").layout();
    assert!(window.app.ui.alarm.is_open());
    let before = outcome(&mut window);
    click_after(&mut window, 100, (2, 23));
    assert_eq!(outcome(&mut window), before);
    click_after(&mut window, 1000, (2, 23));
    assert_ne!(outcome(&mut window), before);
}

#[test]
fn a_click_on_the_blank_part_of_the_footer_does_nothing() {
    let mut window = elected().sized(200, 50);
    let (help, row) = window.position_of("? help");
    assert_covers(&mut window, row..row + 1, help - 20..help - 2);
    click_after(&mut window, 1000, (help - 10, row));
    assert_eq!(window.app.ui.top_pane(), None);
}
