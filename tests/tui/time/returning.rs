//! `m` marks a moment, and `Y` returns to it after a question.

use crate::support::lectures::lecture_names;
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::support::window::sessions::{assert_is_reproduced, write_session};
use granary::cluster::{NodeView, TraceHash};
use granary::session::Simulation;
use granary::session::saved::saving::whole_text;

fn demonstration(servers: u64) -> TestWindow {
    after(servers, "elect s2; settle; submit City=\"New York\"; tick")
}

fn moment(window: &TestWindow) -> (u64, TraceHash) {
    (window.view().now().0, window.view().trace_hash())
}

fn are_all_up(window: &TestWindow) -> bool {
    window.view().nodes().all(NodeView::is_up)
}

fn top_line(window: &mut TestWindow) -> String {
    window.shown().lines().next().unwrap_or_default().to_owned()
}

fn reopened(session: &str) -> TestWindow {
    let mut simulation = Simulation::from_session(session).expect("it is a session");
    assert_eq!(simulation.finish_opening(), Ok(()), "{session}");
    TestWindow::at(simulation)
}

#[test]
fn after_a_mark_the_top_line_says_how_to_return() {
    for (servers, mark, width) in [(3, "m Enter", 80), (6, "m Big-Idea Enter", 120)] {
        let mut window = demonstration(servers).sized(width, 30);
        assert!(!top_line(&mut window).contains("Y returns"));
        for keys in [mark, "1 x s", "V", "Y"] {
            assert!(top_line(window.keys(keys)).contains("Y returns"), "{}", window.shown());
        }
    }
}

#[test]
fn what_was_tried_is_not_replayed_and_stays_as_a_branch() {
    for servers in 3..=9 {
        for (back, onward) in
            [("Y", "s s s"), ("B Y Esc", "s"), ("Y Y", "e e e"), ("' Enter", "s e s")]
        {
            let expected = moment(demonstration(servers).keys(onward));
            let mut window = demonstration(servers);
            let marked = moment(window.keys("m Enter"));
            let tried = moment(window.keys("s 1 x s s"));
            assert_eq!(moment(window.keys(back).assert_clock_is_not(ClockState::InPast)), marked);
            assert_eq!(moment(window.keys(onward)), expected);
            let simulation = &mut window.app.simulation;
            assert_eq!(simulation.history().tree().branch_count(), 2);
            simulation.go_to_branch(granary::history::BranchId(0)).expect("the branch exists");
            assert_eq!(moment(&window), tried);
        }
    }
}

#[test]
fn a_prepared_demonstration_goes_on_after_the_question() {
    for question in ["3 x s", "s s s s 3 x"] {
        let mut window = demonstration(5);
        let prepared = moment(window.keys("s 1 x s"));
        window.keys("u u u m Enter").keys(question);
        assert_eq!(moment(window.keys("Y s s")), prepared);
        assert_eq!(window.keys("s s s s").view().nodes().filter(|it| !it.is_up()).count(), 1);
    }
}

#[test]
fn the_latest_of_several_marks_counts_and_enter_takes_only_a_single_one() {
    let mut window = demonstration(4);
    window.keys("' Enter").sees("there is no mark").keys("Esc");
    let first = moment(window.line("mark Intro"));
    assert_eq!(moment(window.keys("s s ' Enter")), first);
    let latest = moment(window.keys("s m zebra Enter s m Apple Enter s m Enter"));
    assert_eq!(moment(window.keys("1 x s Y")), latest);
    window.keys("s ' Enter").sees("there are 4 marks").keys("Esc");
    assert_eq!(moment(window.keys("' Intro Enter")), first);
}

#[test]
fn an_edit_after_a_mark_is_left_first() {
    for edit in ["1 I down Enter", "3 I space 1 Enter"] {
        let mut window = demonstration(5);
        let marked = moment(window.keys("m Enter"));
        let before_edit = moment(window.keys("s s s s"));
        assert_eq!(moment(window.keys(edit).keys("s Y").sees("the mark")), before_edit);
        assert_eq!(moment(window.keys("Y")), marked);
        assert_eq!(moment(window.keys("Y").sees("this is the marked moment")), marked);
    }
}

#[test]
fn a_mark_after_an_edit_is_left_only_after_a_warning() {
    for edit in ["1 I down Enter", "3 I space 1 Enter"] {
        let mut window = demonstration(7);
        let original = moment(window.keys("s s s s"));
        let marked = moment(window.keys(edit).keys("s s s s s s m Enter"));
        for question in ["4 x s", "5 I down Enter s", "5 I term=9 Enter s"] {
            assert_eq!(moment(window.keys(question).keys("Y")), marked, "{question}");
        }
        assert_eq!(moment(window.keys("Y").sees("Y again")), marked);
        // The warning holds only for the very next key.
        assert_eq!(moment(window.keys("2 Y").sees("Y again")), marked);
        assert_eq!(moment(window.keys("Y")), original);
        window.keys("Y").sees("nothing to return to");
    }
}

#[test]
fn marks_of_plays_and_older_sessions_do_not_count() {
    let mut window = TestWindow::playing("cluster 3; elect s1; mark Here; tick 3");
    window.keys(". . . Y").sees("nothing to return to");
    let session = whole_text(&demonstration(3).keys("m Old Enter s s").app.simulation);
    let older: Vec<_> = session.lines().filter(|line| !line.starts_with("#: return")).collect();
    let mut window = reopened(&(older.join("\n") + "\n"));
    assert!(!top_line(&mut window).contains("Y returns"));
    window.keys("Y").sees("nothing to return to");
    assert_eq!(window.keys("' Old Enter").assert_clock(ClockState::InPast).view().now().0, 1);
}

#[test]
fn a_mark_survives_reopening() {
    for (start, mark) in [("", "m Enter"), ("2 t s s s", "m Enter"), ("2 t s e", "m Why_not Enter")]
    {
        for rest in ["s 1 x s", "1 x s Y", "s 1 x s Y s", "1 x Y 3 x s"] {
            let mut window = TestWindow::of(6);
            let mut file = String::new();
            let marked = moment(window.keys(start).keys(mark));
            for key in rest.split(' ') {
                write_session(window.keys(key), &mut file);
            }
            assert_is_reproduced(&window, Some(&file));
            let mut again = reopened(&file);
            assert_eq!(moment(again.keys("s s")), moment(window.keys("s s")), "{file}");
            assert_eq!(moment(again.sees("Y returns").keys("Y")), marked, "{file}");
            assert!(are_all_up(again.keys("s s s")), "{file}");
        }
    }
}

#[test]
fn the_run_before_a_reopened_edit_is_looked_for_with_last_but_not_in_a_browser() {
    let session = whole_text(&demonstration(3).keys("3 I space 1 Enter").app.simulation);
    let mut window = reopened(&session);
    window.keys("Y").sees("no longer open").sees("--last=2");
    window.app.preferences.in_browser = true;
    window.keys("Y").sees("no longer open").misses("--last");
}

#[test]
fn a_lecture_returns_to_the_marked_page_and_goes_on() {
    for name in lecture_names() {
        for pages in 1..8 {
            for question in ["1 x s s", "PgDn PgDn", "PgDn 2 x s"] {
                let mut window = TestWindow::shipped(name);
                window.keys(&"PgDn ".repeat(pages));
                let place = |it: &TestWindow| (moment(it), it.app.simulation.page());
                let mut undisturbed = TestWindow { app: window.app.clone(), size: window.size };
                window.keys("m Enter").keys(question);
                let mut again = reopened(&whole_text(&window.app.simulation));
                for keys in ["Y", "PgDn", "PgDn"] {
                    let expected = place(undisturbed.keys(keys));
                    assert_eq!(place(window.keys(keys)), expected, "{pages} {question} {keys}");
                    assert_eq!(place(again.keys(keys)), expected, "{pages} {question} {keys}");
                }
            }
        }
    }
}

/// Both lectures go back to a mark, so their pages lie on several branches.
#[test]
fn the_earlier_pages_of_a_resumed_lecture_have_their_own_clusters() {
    let place = |it: &TestWindow| (it.app.simulation.page(), moment(it));
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        let page_count = window.app.simulation.pages().counts().expect("it has texts").all;
        window.keys(&"PgDn ".repeat(page_count));
        let mut again = reopened(&whole_text(&window.app.simulation));
        for key in ["PgUp", "PgDn"] {
            for turn in 1..page_count {
                assert_eq!(place(again.keys(key)), place(window.keys(key)), "{name}: {key} {turn}");
            }
        }
    }
}

#[test]
fn a_task_goes_on_from_the_mark() {
    let mut window = TestWindow::shipped("challenges/two-leaders");
    let marked = moment(window.keys("PgDn PgDn 1 t m Enter"));
    let page = window.app.simulation.page();
    assert_ne!(moment(window.keys("2 t e")), marked);
    assert_eq!(moment(window.keys("Y")), marked);
    assert_eq!(window.app.simulation.page(), page);
}

#[test]
fn returning_pauses_the_clock_and_closes_an_alarm() {
    let mut window = demonstration(3);
    let marked = moment(window.keys("m Enter space"));
    window.pass_ticks(5);
    assert_eq!(moment(window.keys("Y").assert_clock(ClockState::Paused)), marked);
    window.line("break one-vote-per-term; elect s1 s3; deliver s1->s2; deliver s3->s2; settle");
    assert!(window.app.ui.alarm.is_open(), "{}", window.shown());
    assert_eq!(moment(window.keys("Y").misses("VIOLATED")), marked);
    assert!(!window.app.ui.alarm.is_open());
}

#[test]
fn the_top_line_does_not_offer_the_key_while_a_role_play_waits() {
    let mut window = demonstration(3);
    window.keys("m Enter").sees("Y returns").line("be s1").line("elect s3; settle");
    assert!(!top_line(&mut window).contains("Y returns"), "{}", window.shown());
}
