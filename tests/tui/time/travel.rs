//! Moving back and forth in time: undoing and repeating actions, and that a revisited moment looks the same.

use crate::support::effort::short_or_long;
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::after;
use granary::history::Moment;
use granary::rng::{Purpose, SeededRng};
use ratatui::layout::Rect;
use std::collections::BTreeMap;

/// Keys per walk.
const KEYS: usize = 1000;
/// Mostly moves in time, with some actions on the cluster.
const PRESSED: [&str; 24] = [
    "s", "s", "s", "e", "e", "e", "b", "b", "b", "E", "E", "u", "u", "U", "t", "x", "r", "i", "H",
    "a", "P", "1", "3", "F",
];
/// Sizes that a walk passes through.
const SIZES: [(u16, u16); 5] = [(80, 24), (60, 20), (120, 40), (40, 12), (200, 60)];

/// The frame without the parts that depend on how the moment was reached: header, footer and wires.
fn path_independent_frame(window: &mut TestWindow) -> String {
    let size = std::mem::replace(&mut window.size, (80, 24));
    let ui = window.app.ui.clone();
    window.app.ui = granary::tui::state::Ui::default();
    window.app.ui.selection.set_follows_leader(false);
    window.app.ui.selection.focus_pane(granary::tui::state::Pane::Store);
    let (rows, mut frame) = (window.rows(), window.frame());
    let store_area = window.layout().inner(granary::tui::state::Pane::Store);
    let summary = window.layout().summary();
    window.app.ui = ui;
    window.size = size;
    // The wires show recently lost messages.
    let (_, name) = rows.names().next().expect("there is a server");
    for position in (Rect { width: name.x - 1, ..rows.area }).positions() {
        frame[position].reset();
    }
    // Store is compared apart from the lines beside it, some of which are left out below.
    let mut store = String::new();
    for position in store_area.positions() {
        store.push_str(frame[position].symbol());
        frame[position].reset();
    }
    let mut lines: Vec<String> = text(&frame).lines().map(str::to_owned).collect();
    // What follows a loss is predicted only while no recorded action lies ahead, and the prediction displaces other rows of
    // Now. So only the message's name and the reason are compared.
    let row_of = |words: &str| lines.iter().position(|line| line.contains(words));

    if let Some(loss) = row_of(" lost because").filter(|row| *row < summary.bottom().into()) {
        let now = usize::from(summary.y) - 1;
        lines.drain(loss + 1..summary.bottom().into());
        let name = (now + 1..loss).rfind(|row| lines[*row].contains(" → s")).expect("it is named");
        lines.drain(name + 1..loss);
        lines.drain(now + 1..name);
    }
    lines[1..lines.len() - 1].join("\n") + &store
}

#[test]
fn a_revisited_moment_looks_the_same() {
    for seed in 1..=short_or_long(1, 3) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let mut window = TestWindow::of(5);
        let mut seen: BTreeMap<Moment, String> = BTreeMap::new();
        let mut again = 0;
        for number in 0..KEYS {
            let key =
                PRESSED[usize::try_from(rng.range(0..=PRESSED.len() as u64 - 1)).expect("small")];
            if rng.percent(5) {
                window.size = SIZES[usize::try_from(rng.range(0..=4)).expect("small")];
            }
            window.keys(key);
            let (moment, now) =
                (window.app.simulation.history().here(), path_independent_frame(&mut window));
            if let Some(was) = seen.get(&moment) {
                assert_eq!(*was, now, "seed {seed}, key {number} ({key}), {moment:?}");
                again += 1;
            } else {
                seen.insert(moment, now);
            }
        }
        assert!(again > KEYS / 10, "seed {seed}: only {again} visits again");
    }
}

#[test]
fn following_the_newest_events_does_not_move_in_time() {
    let mut window = TestWindow::of(5);
    window.keys("t e e e s s b b 2");
    let here = window.app.simulation.history().here();
    window.keys("F");
    assert_eq!(window.app.simulation.history().here(), here);
    assert!(window.app.ui.selection.follows_leader() && window.app.ui.causes.follows_newest());
}

#[test]
fn an_error_in_a_typed_line_has_no_file_position() {
    let mut window = TestWindow::of(5);
    window.keys(": submti Enter");
    window.sees("did you mean `submit`?").misses("1:1:");
}

#[test]
fn undo_returns_to_the_run_before_starting_over() {
    let mut window = crate::support::window::scenarios::elected();
    window.keys("s s s b");
    let left = (window.view().trace_hash(), window.view().now());
    window.keys("R").sees("started again from the beginning: u goes back to the run before");
    assert_eq!(window.view().now().0, 0);
    window.keys("x s s").keys("u u u");
    assert_eq!(window.view().now().0, 0);
    window.keys("u").sees("back in the run before it was started over");
    assert_eq!((window.view().trace_hash(), window.view().now()), left);
}

#[test]
fn the_footer_announces_the_actions_that_a_step_forward_will_repeat() {
    for size in [(60, 20), (80, 24), (120, 40)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("s s 4 x 5 x s s").misses("repeat").keys("b b b");
        window.sees("tick (at 2: crash s4; crash s5)").misses("repeat").sees("O without it");
        window.keys("s").sees("repeat: crash s4").keys("b");
        // Stepping on repeats them.
        window.keys("s s").sees("crashes").misses("O without it").keys("b");
        window.keys("O").assert_clock_is_not(ClockState::InPast).keys("s s s").misses("crashes");
        assert_eq!(window.app.simulation.history().tree().branch_count(), 2);
        window.keys("O");
        assert!(window.status_line().contains("nothing lies ahead"), "{}", window.status_line());
    }
}

#[test]
fn a_tick_does_not_repeat_an_undone_action() {
    let mut window = TestWindow::of(5);
    window.keys("s s 4 x s u u");
    assert_eq!(window.status_line(), "Undid the crash of s4.");
    window.misses("O without it").keys("s");
    assert_eq!(window.status_line(), "a new branch begins here: B shows the other one");
    window.assert_status(4, "follower 0").keys("space space").pass_ticks(3);
    window.assert_status(4, "follower 0");
    // Redo does repeat it, and so does a tick after stepping back by ticks.
    let mut window = TestWindow::of(5);
    window
        .keys("s s 4 x s u u U")
        .assert_status(4, "down 0")
        .keys("b b s s")
        .assert_status(4, "down 0");
}

#[test]
fn undo_says_what_it_undid() {
    let mut window = after(5, "elect s1; settle");
    window.keys("4 x s u");
    assert_eq!(window.status_line(), "Undid 1 tick. Press u again to undo the crash of s4.");
    window.keys("u");
    assert_eq!(window.status_line(), "Undid the crash of s4.");
    // Undo also reverts the settings of the detour, but names only the user's action.
    let mut window = TestWindow::shipped("lessons/first-election");
    window.keys("PgDn PgDn 4 x u");
    assert_eq!(window.status_line(), "Undid the crash of s4.");
}

#[test]
fn tick_0_can_be_reached_if_the_run_begins_by_passing_time() {
    for keys in ["s s s s s", ": tick 40 Enter", "e e", "s s b b s x s"] {
        let mut window = TestWindow::of(4);
        window.keys(keys).keys("' 0 Enter").misses("no such moment");
        assert_eq!(window.view().now().0, 0, "{keys}");
    }
}
