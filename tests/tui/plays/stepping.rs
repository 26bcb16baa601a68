//! Plays in the window: stepping by statement and by text, notes, marks, and failed expectations.

use crate::support::look::{ClockState, focused_heading};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::ids::Tick;
use granary::session::SHIPPED;

const STORY: &str = "title \"A story\"
cluster 3
set election off
note \"first look\"
elect s1
settle
expect leader s1
note \"second look\"
expect s2 term=7
tick
";

#[test]
fn a_play_opens_paused_before_its_first_statement() {
    let mut window = TestWindow::playing(STORY).sized(120, 40);
    window.assert_clock(ClockState::Paused).sees("A story").misses("first look");
    assert_eq!(window.view().now(), Tick(0));
    assert!(window.app.simulation.feed().is_empty());
    assert!(!window.app.has_work());
}

#[test]
fn a_play_says_what_it_is_about_before_its_first_statement() {
    let mut window = TestWindow::playing("title \"A story\"\nabout \"Of two.\"\ncluster 2\ntick\n");
    window.sees("A story").sees("Of two.");
    assert_eq!(window.view().now(), Tick(0));
    window.keys(".").misses("Of two.");
    assert_eq!(window.view().now(), Tick(1));
}

#[test]
fn a_play_advances_by_statement_and_a_text_needs_no_extra_key() {
    let mut window = TestWindow::playing(STORY).sized(120, 40);
    window.keys(".").sees("first look").sees("1 of 2").keys(".").misses("first look");
    window.sees("CANDIDATE");
    window.keys(". .").sees("holds: expect leader s1");
    window.keys(".").sees("second look").sees("2 of 2");
}

fn text(window: &TestWindow) -> Option<String> {
    window.app.simulation.pages().text().map(str::to_owned)
}

#[test]
fn page_keys_step_through_every_shipped_play_and_back() {
    for play in SHIPPED {
        let mut window = TestWindow::shipped(play.name);
        let all = window.app.simulation.pages().counts().expect("it has texts").all;
        let mut told = Vec::new();
        // The introduction comes first, and is not counted.
        for number in 0..=all {
            let texts = window.app.simulation.pages().counts().expect("it has texts");
            assert_eq!((texts.told, texts.all), (number, all), "{}", play.name);
            assert!(window.app.simulation.pages().is_at_text(), "{}: {number}", play.name);
            told.push((text(&window), window.view().trace_hash()));
            window.keys("PgDn");
        }
        for before in
            told.iter().rev().skip(usize::from(window.app.simulation.pages().is_at_text()))
        {
            window.keys("PgUp");
            assert_eq!((text(&window), window.view().trace_hash()), *before, "{}", play.name);
        }
        // The only branches are those of the play's own `back` statements.
        let begun = play.text.lines().filter(|line| line.starts_with("back ")).count();
        let branches = window.app.simulation.history().tree().branch_count();
        assert_eq!(branches, 1 + begun, "{}", play.name);
    }
}

#[test]
fn page_down_returns_to_the_play_after_a_detour() {
    let mut window = TestWindow::playing(STORY).sized(120, 40);
    window.keys("PgDn PgDn").sees("second look");
    let told = window.view().trace_hash();
    window.keys("2 x s s").misses("second look").sees("left at 2 of 2");
    window
        .sees("The servers act on their own. Press n to return")
        .keys("Esc")
        .misses("on their own");
    window
        .keys("s")
        .misses("on their own")
        .keys("PgDn")
        .sees("second look")
        .sees("back in the play");
    assert_eq!(window.view().trace_hash(), told);
    window.keys("3 x .").sees("back in the play").sees("second look");
    assert_eq!(window.view().trace_hash(), told);
    window.keys("b").misses("second look");
    window.keys("U").sees("second look");
}

#[test]
fn a_text_selects_the_first_server_that_it_names_and_returns_after_details_close() {
    let text =
        "cluster 3\nnote \"one\"\ntick 3\nnote \"Look: s3 waits, and s2.\"\ntick\nnote \"x\"\n";
    let mut window = TestWindow::playing(text);
    window.keys("PgDn PgDn").assert_selected(3).assert_status(3, "follower 0");
    window.keys("1 Enter").sees("currentTerm").keys("Esc").sees("Look: s3 waits");
    window.keys("Esc Enter").sees("3 of 3").keys("Tab Enter").sees("currentTerm");
    window.keys("PgUp").sees("Look: s3 waits").assert_selected(3).assert_status(3, "follower 0");
}

#[test]
fn enter_on_the_last_text_does_not_open_details() {
    let mut window = TestWindow::playing(STORY.replace("expect s2 term=7\n", "").as_str());
    window.keys("PgDn").sees("first look").keys("Enter").sees("second look");
    window.keys("Enter").misses("second look").misses("Figure 2");
}

#[test]
fn a_mark_can_be_jumped_to_before_the_play_reaches_it() {
    let text =
        "cluster 3\nnote \"one\"\ntick 3\nmark later\nnote \"two\"\ntick 4\nnote \"three\"\n";
    let mut window = TestWindow::playing(text);
    window.keys("' later Enter");
    assert_eq!((window.view().now(), statements_done(&window)), (Tick(3), 3));
    window.keys("PgDn").sees("two").keys("PgDn").sees("three");
    window.keys("' later Enter");
    assert_eq!((window.view().now(), statements_done(&window)), (Tick(3), 3));
}

/// The number of the play's statements that have run.
fn statements_done(window: &TestWindow) -> usize {
    window.app.simulation.play().expect("a play is open").1
}

#[test]
fn plays_are_opened_from_within_the_window() {
    let mut window = TestWindow::of(3);
    window.keys("s s s").line("open figure-8").sees("Figure 8");
    window.keys("u").sees("back in what was open before");
    assert_eq!(window.view().now(), Tick(3));
}

#[test]
fn the_list_opens_lessons_and_plays_and_keeps_the_previous_run() {
    let mut window = TestWindow::of(3);
    window.sees("L       learn Raft").keys("s s s L").sees("Lessons and plays");
    // The cursor skips headings.
    window.keys("Up").sees_marked("Practice problems").keys("Up").sees_marked("See a log repaired");
    for keys in ["Up", "Up", "Down g", "Down PgUp"] {
        window.keys(keys).sees_marked("A cluster of your own");
    }
    window.keys("Down Down Down").sees_marked("1 What a log is for");
    window
        .keys("f 8 Down")
        .sees("the older entry is committed")
        .keys("Up")
        .sees("lost all the same")
        .keys("Enter");
    window
        .sees(&focused_heading(&["Figure 8: a majority"]))
        .keys("L Enter")
        .sees(&focused_heading(&["Figure 8: a majority"]))
        .keys("u");
    assert_eq!(window.status_line(), "back in what was open before");
    window.keys("u");
    assert_eq!(window.view().now(), Tick(3));
}

#[test]
fn a_failed_expectation_stops_the_clock_and_is_shown_as_an_alarm() {
    let mut window = TestWindow::playing(STORY).sized(120, 40);
    window.keys(". . . . . Esc space");
    assert!(window.app.ui.clock.is_running());
    window.keys(".");
    let answer = window.app.ui.status.line().cloned().expect("it is said");
    assert!(answer.is_alarm);
    assert!(answer.text.starts_with("expect s2 term=7: "), "{}", answer.text);
    assert!(!window.app.ui.clock.is_running());
    let start: String = answer.text.chars().take(30).collect();
    window.sees(&start);
    for size in [(60, 20), (120, 40), (200, 60)] {
        window.size = size;
        window.sees(&start);
    }
}

#[test]
fn a_play_announces_its_end_and_can_start_over() {
    let mut window = TestWindow::playing(STORY).sized(120, 40);
    let first = window.shown();
    window.keys(". . . . . . . .");
    assert_eq!(window.status_line(), "this is the end of the play: R goes back, L lists more");
    window.keys("R").sees("started again from the beginning");
    window.app.ui.status.clear();
    // Only the footer differs: it offers u to return to the previous run.
    let without_keys =
        |shown: &str| shown.trim_end().rsplit_once('\n').map(|(lines, _)| lines.to_owned());
    assert_eq!(without_keys(&window.shown()), without_keys(&first));
}

#[test]
fn statements_after_a_note_wait_until_it_is_closed() {
    let mut window = TestWindow::of(3);
    window.line("note \"one\"; tick 3; note \"two\"; tick 4");
    window.sees("one").misses_marked("two");
    assert_eq!(window.view().now(), Tick(0));
    window.keys("Enter").sees("two");
    assert_eq!(window.view().now(), Tick(3));
    window.keys("Enter").misses_marked("two");
    assert_eq!(window.view().now(), Tick(7));
}

#[test]
fn every_shipped_play_holds_in_the_window() {
    for play in SHIPPED {
        let mut window = TestWindow::shipped(play.name);
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys(".");
            let failed = window.app.ui.status.line().is_some_and(|answer| answer.is_alarm);
            assert!(!failed, "{}: {}", play.name, window.status_line());
            window.shown();
        }
        let end = window.view().trace_hash();
        window.keys("Esc R Esc");
        window.press_until(".", |it| it.is_at_end_of_play());
        assert_eq!(window.view().trace_hash(), end, "{}: the same again", play.name);
    }
}
