//! The command prompt: completion, history, errors, and long-running statements.

use crate::support::look::ClockState;
use crate::support::window::scenarios::elected;
use crate::support::window::{SLICE, TestWindow};
use granary::ids::{NodeId, Tick};
use granary::play::verbs::verbs;
use granary::tui::state::{LoopRequest, Pane};
use granary::tui::toolkit::input::{Input, Key, KeyCode};

const ENTER: Input = Input::Key(Key::plain(KeyCode::Enter));
const ESC: Input = Input::Key(Key::plain(KeyCode::Esc));

fn typed(window: &TestWindow) -> String {
    let open = window.app.ui.prompt.get();
    open.expect("a line is open").text().to_owned()
}

#[test]
fn tab_completes_and_cycles_through_matches() {
    let mut window = elected();
    window.keys(": cra").sees("crash").keys("Tab");
    assert_eq!(typed(&window), "crash");
    window.keys("Esc : re Tab");
    let first = typed(&window);
    window.keys("Tab");
    assert_ne!(typed(&window), first);
    window.keys("Esc : crash s Tab").sees("s2");
    assert_eq!(typed(&window), "crash s1");
    window.keys("Tab Enter").assert_status(2, "down 1");
    window.keys(": qqq Tab").sees("there is no completion for this word");
}

#[test]
fn arrow_keys_recall_earlier_lines() {
    let mut window = TestWindow::of(5);
    window.keys(": Up").sees("there is no earlier line").keys("Esc");
    window.keys(": crash s2 Enter : restart s2 Enter : ti Up");
    assert_eq!(typed(&window), "restart s2");
    window.keys("Up");
    assert_eq!(typed(&window), "crash s2");
    window.keys("Up").sees("there is no earlier line").keys("Down Down");
    assert_eq!(typed(&window), "ti");
    window.keys("Down").sees("this is the newest line");
}

#[test]
fn every_misspelled_verb_gets_a_suggestion() {
    let mut window = elected();
    for verb in verbs().filter(|verb| verb.is_statement() && verb.word.len() > 4) {
        let wrong = format!("{}x{}", &verb.word[..3], &verb.word[3..]);
        window.line(&wrong);
        let wanted = format!("did you mean `{}`?", verb.word);
        window.sees(&wanted);
        assert_eq!(typed(&window), wrong, "the line stays");
        window.keys("Esc");
    }
}

#[test]
fn an_invalid_line_does_nothing_and_stays_open_for_editing() {
    let mut window = elected();
    window.keys(": crash s2 s9 Enter").sees("expected a server of the cluster, `s1` to `s5`");
    assert!(window.view().nodes().all(granary::cluster::NodeView::is_up));
    window.keys("Backspace Backspace Enter").assert_status(2, "down 1");
    window.keys("p 12|125 Enter").sees("s1 is named twice").keys("Esc");
    window.keys("p Ctrl-U Enter").sees("name the servers of each group").keys("Esc");
    window.keys("c x Enter");
    assert_eq!(typed(&window), "x");
}

#[test]
fn a_pasted_line_may_have_a_shell_prompt_capitals_and_commas() {
    let mut window = elected();
    window.line("$ CRASH S2, s3").assert_status(2, "down 1").assert_status(3, "down 1");
}

/// A window that is running a very long statement.
fn busy() -> TestWindow {
    let mut window = elected();
    window.keys(": tick 1000000");
    window.send(&ENTER);
    assert!(window.app.has_work() && !window.app.ui.prompt.is_open());
    window
}

#[test]
fn esc_stops_a_running_statement() {
    let mut window = busy();
    let begun = window.view().now();
    window.app.work(SLICE);
    assert!(window.view().now() > begun);
    window.send(&ESC);
    assert_eq!(window.status_line(), "stopped");
    assert!(!window.app.has_work());
    let stopped = window.view().now();
    assert!(stopped < Tick(900_000));
    window.keys("s");
    assert!(window.view().now() <= Tick(stopped.0 + 1));
}

#[test]
fn a_line_entered_during_a_running_statement_is_refused_and_kept() {
    let mut window = busy();
    window.send(&Input::Key(Key::char('x')));
    assert!(window.status_line().contains("Esc stops it"));
    for keys in [":crash s2", "p12|345"] {
        for letter in keys.chars() {
            window.send(&Input::Key(Key::char(letter)));
        }
        window.send(&ENTER);
        window.sees("the last statement is still running");
        assert_eq!(typed(&window), keys[1..]);
        window.send(&ESC);
    }
    assert!(window.view().nodes().all(granary::cluster::NodeView::is_up));
    window.send(&ESC);
    assert_eq!(window.status_line(), "stopped");
}

#[test]
fn a_key_takes_effect_while_ticks_pass() {
    let mut window = elected();
    window.keys("space").assert_clock(ClockState::Running);
    for (key, node) in [('2', 2), ('3', 3)] {
        window.keys(&key.to_string());
        // The loop is in the middle of a tick when the key comes.
        window.app.pass_ticks(1);
        window.app.work(1);
        assert!(window.app.has_work());
        window.send(&Input::Key(Key::char('x')));
        assert_eq!(window.status_line(), "");
        window.finish_work();
        assert!(!window.view().node(NodeId(node)).expect("it is there").is_up());
    }
    window.app.pass_ticks(1);
    window.app.work(1);
    window.keys(": restart s2 Enter p 1|2345 Enter");
    assert!(window.view().node(NodeId(2)).expect("it is there").is_up());
    window.sees("split s1 │ s2-5");
    window.app.pass_ticks(1);
    window.app.work(1);
    window.send(&ESC);
    assert_eq!(window.status_line(), "nothing is open: q quits");
    assert!(window.app.ui.clock.is_running(), "Esc does not stop time");
    window.finish_work();
}

#[test]
fn a_running_clock_leaves_the_status_line_alone() {
    let mut window = elected();
    window.line("crash all").keys("4 x");
    let answer = window.status_line();
    assert_eq!(answer, "s4 is already down: r restarts it");
    window.pass_ticks(5);
    assert_eq!(window.status_line(), answer);
}

#[test]
fn search_finds_words_in_the_feed_and_the_store() {
    let mut window = elected();
    window.line("submit set apple 1").line("submit set pear 2").line("settle");
    window.keys("/ becomes leader Enter").sees_marked("s1 becomes leader");
    window.keys("/ starts an election Enter").sees("s1 starts an election for term 1");
    assert!(!window.app.ui.causes.follows_newest());
    window.keys("/ nowhere Enter").sees("no match for nowhere").keys("Esc");
    let mut window = window.sized(200, 60);
    window.keys("Tab / pear Enter");
    assert_eq!(window.focused_pane(), Pane::Store);
    assert_eq!(window.app.ui.pane_scroll(window.focused_pane()).cursor, 1);
}

#[test]
fn ticks_that_passed_between_two_actions_are_undone_together() {
    let mut window = elected();
    window.pass_ticks(5);
    window.keys("2 x");
    window.pass_ticks(7);
    assert_eq!(window.view().now(), Tick(12));
    let mut ticks = Vec::new();
    for _ in 0..3 {
        assert_eq!(window.app.simulation.undo(), Ok(true));
        ticks.push(window.view().now().0);
    }
    assert_eq!(ticks, [5, 5, 0]);
}

/// Keys that reach every state of the window, each from a cluster with a leader.
const STATES: [(&str, &str); 21] = [
    ("at rest", ""),
    ("another pane", "Tab"),
    ("a message", "x 2 t Tab"),
    ("help", "?"),
    ("details", "Enter"),
    ("answers", "w"),
    ("branches", "B"),
    ("a comparison of branches", "B c"),
    ("invariants", "S"),
    ("rules", "!"),
    ("a cause", "["),
    ("a note", r#": note "one";tick Enter"#),
    ("an alarm", ": break majority;partition s1 s2 | s3 s4 s5;elect s1;flush Enter"),
    ("the past", "s s s b"),
    ("a line", ":"),
    ("groups", "p"),
    ("a search", "/"),
    ("a name", "m"),
    ("a moment", "'"),
    ("a file", "W"),
    ("a command", "c"),
];

#[test]
fn typed_text_changes_nothing_but_the_line_in_any_state() {
    let rest = |window: &TestWindow| {
        let mut ui = window.app.ui.clone();
        ui.prompt.close();
        ui.status.clear();
        format!("{ui:?} {:?} {:?}", window.app.preferences, window.app.simulation)
    };
    let play = || TestWindow::shipped("figure-8");
    let stages = STATES.iter().map(|(state, keys)| (*state, *keys, elected()));
    for (state, keys, mut window) in
        stages.chain([("a play", "", play()), ("a text", "PgDn", play())])
    {
        window.keys(keys).shown();
        let before = rest(&window);
        for letter in ":submit x=quick".chars() {
            let request = window.send(&Input::Key(Key::char(letter)));
            assert_eq!(request, LoopRequest::Nothing, "{state}");
        }
        assert!(rest(&window) == before, "{state}: {}", window.shown());
        assert!(typed(&window).ends_with("submit x=quick"), "{state}: {}", window.shown());
        assert!(window.shown().contains("submit x=quick"), "{state}: {}", window.shown());
    }
}
