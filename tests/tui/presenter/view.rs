//! Presenter view for a projector: readable from the back row, with a layout that does not shift.

use super::{HELP_KEY, cases, stored_values};
use crate::support::lectures::lecture_names;
use crate::support::look::ClockState;
use crate::support::loops::LoopGuard;
use crate::support::window::scenarios::after;
use crate::support::window::{TestWindow, blank_app};
use granary::ids::{Index, NodeId};
use granary::play::pointing::without_pointing;
use granary::session::saved::saving::whole_text;
use granary::session::{LESSONS, Page, Simulation};
use granary::tui::features::presenter;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::Part;
use std::collections::BTreeSet;

#[test]
fn the_layout_stays_fixed_between_texts_and_every_text_fits() {
    lecture_names().for_each(assert_layout_stays_and_texts_fit);
}

fn assert_layout_stays_and_texts_fit(lecture: &str) {
    let mut window = TestWindow::shipped(lecture);
    window.keys("V");
    let (mut places, mut longest) = (BTreeSet::new(), 0);
    let mut guard = LoopGuard::new("the end of the play");
    while window.app.simulation.narrator().next_statement().is_some() {
        guard.count();
        window.keys("PgDn").misses("PgDn").misses(HELP_KEY);
        window.app.ui.status.clear();
        let rows = window.rows();
        assert_eq!(rows.names().count(), window.view().node_count(), "{}", window.shown());
        places.insert((rows.logs_x, window.layout().reading_area.map(|area| (area.y, area.width))));
        longest = longest.max(window.app.view().last_index().0);
        let simulation = &window.app.simulation;
        if let (Some(Page::Text(_)), Some(text)) = (simulation.page(), simulation.pages().text()) {
            let text = without_pointing(text).into_owned();
            window.sees(&text);
        }
    }
    assert_eq!((places.len(), longest), (1, 6), "{lecture}: {places:?}");
}

#[test]
fn the_presenter_view_suggests_a_larger_font_once_and_hides_the_keys() {
    let mut window = after(5, "elect s1; settle");
    window.keys("V").sees("Enlarge the terminal's font until this line fills the window.");
    window.keys("space space").assert_status(1, "LEADER 1").misses("crash").misses("newest last");
    window
        .sees("have committed")
        .sees("s1 leads, and every follower")
        .keys("V")
        .sees("x crash")
        .keys("V")
        .misses("Enlarge")
        .misses("x crash");
    window.keys(": tick").sees(":tick").keys("Enter").misses("x crash");
    window.keys("Enter").sees("Figure 2").keys("Esc Esc Esc").misses("x crash");
}

#[test]
fn the_first_screen_of_a_lecture_says_how_to_go_on() {
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        presenter::present_lecture(&mut window.app);
        window.sees("n: next").keys("PgDn").misses("PgDn");
    }
}

/// The lecture refers to timers and written values, so both must show at every usable size.
#[test]
fn a_slightly_narrow_window_keeps_the_presenter_view_and_its_values() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().text().is_some_and(|text| text.contains("One of the four"))
    });
    for size in [(80, 24), (79, 24), (72, 24), (64, 18)] {
        window.size = size;
        window.sees("One of the four").misses(HELP_KEY);
        let commands: Vec<_> = window.entries_of(2).into_iter().map(|entry| entry.text).collect();
        assert_eq!(commands, ["x=1", "x=2"], "{}", window.shown());
        assert_eq!(window.text_of(Part::Timer(NodeId(2))), "10");
        assert!(stored_values(&mut window, "x").contains(&"2".to_owned()), "{}", window.shown());
    }
}

#[test]
fn the_rows_tell_a_leader_in_a_minority_from_a_candidate_and_from_a_stale_leader() {
    let mut window = after(5, "elect s1; settle; partition s1 s2 | s3 s4 s5");
    window.keys("V").assert_status(1, "LEADER 1 cut off").sees_remark(1, "majority");
    window.line("elect s3").assert_status(3, "CANDIDATE 2").sees_remark(3, "has 1 vote, needs 3");
    window.line("settle").assert_status(3, "LEADER 2").assert_status(1, "LEADER 1 stale");
}

#[test]
fn a_presenter_can_try_a_crash_and_return_to_the_lecture() {
    let mut window = TestWindow::shipped("lecture");
    window.keys("V PgDn PgDn PgDn x").sees("The servers act on their own. Press n to return");
    window.sees("s1 leaves the clients of x=1 and x=2 without an answer");
    window.keys("PgDn").sees("All commands go to s1");
}

#[test]
fn a_click_in_the_presenter_view_selects_the_server_under_it() {
    let mut window = after(5, "elect s1; settle");
    window.keys("V 2").click_on("s4 follower").assert_selected(4).keys("V").assert_selected(4);
}

#[test]
fn the_first_question_of_each_lesson_shows_its_last_answer_in_full() {
    for lesson in LESSONS {
        let mut window = TestWindow::shipped(lesson.name);
        window.keys("V");
        window.press_until("PgDn", |it| it.is_at_question());
        let Some(Page::Question(place)) = window.app.simulation.page() else { continue };
        let last =
            window.app.simulation.quiz().question(place).and_then(|asked| asked.choices.last());
        let last = last.expect("it has answers").text.to_string();
        assert!(window.reading_column().ends_with(&last), "{last}:\n{}", window.shown());
    }
}

#[test]
fn a_resumed_run_keeps_the_presenter_view() {
    let mut window = after(5, "tick");
    let mut other = blank_app();
    other.restore_focus(&window.keys("V").app.focus_words());
    assert!(other.ui.display.presents());
}

/// Release 0.2.0 saved which of its pictures the presenter had chosen.
#[test]
fn a_run_that_was_saved_with_a_scene_opens_with_the_rest_of_its_focus() {
    for scene in ["overview", "election", "repair"] {
        let mut simulation = after(5, "elect s1; settle").app.simulation;
        simulation.saved_focus = format!("s3 scene={scene} newest large Servers and logs");
        let text = whole_text(&simulation);
        assert!(text.contains("scene="), "{text}");
        let mut window = TestWindow::of(3);
        window.app.opened("run.play", Ok(Simulation::from_session(&text).expect("it is a run")));
        window.finish_work();
        window.assert_status(1, "LEADER 1").assert_selected(3).assert_focus(Pane::Logs);
        assert!(window.app.ui.display.presents() && !window.app.focus_words().contains("scene"));
    }
}

#[test]
fn an_election_shows_the_term_and_the_last_entry_of_every_server() {
    for (servers, (width, height)) in cases() {
        let history = "elect s1; settle; submit City=Oslo; settle; crash s1";
        let mut window = after(servers, history).sized(width, height);
        window.keys("V 3 t").sees("s3 starts an election").keys("e e").sees("RequestVote");
        window.sees_remark(3, &format!("has 1 vote, needs {}", servers / 2 + 1));
        for server in 1..=servers {
            let node = window.view().node(NodeId(server)).expect("it exists");
            let term = node.hard_state().term.to_string();
            assert_eq!(window.text_of(Part::Term(NodeId(server))), term);
            let last = window.entries_of(server).pop().expect("it has entries");
            assert_eq!((*last.indexes.end(), last.term.map(|it| it.0)), (Index(2), Some(1)));
        }
    }
}

#[test]
fn a_message_can_be_chosen_from_a_list_and_dropped() {
    for (servers, (width, height)) in cases() {
        let mut window = after(servers, "elect s2; settle; submit Pear=Ripe").sized(width, height);
        window.keys("V 3 d").sees("Messages").sees("s2▸s3 append #2");
        window.keys("d").sees("lost because you dropped it");
        window.sees("if only time passes, s2 sends").sees("#2 to s3 again");
    }
}

#[test]
fn a_long_question_shows_all_of_its_choices_with_every_diagram() {
    let question = "Which of these servers can win now? ".repeat(8);
    let ends = ["Apple", "Birch", "Cedar", "Dahlia"];
    let choices =
        ends.map(|end| format!("\"{}{end}\"", "the one with the longest log, ".repeat(3)));
    for (servers, (width, height)) in cases() {
        let play = format!(
            "cluster {servers}\nelect s1\nsettle\nask \"{question}\" | *{}\nanswer \"Yes.\"",
            choices.join(" | ")
        );
        let mut window = TestWindow::playing(&play).sized(width, height);
        window.keys("V").press_until("n", |window| window.is_at_question());
        if servers <= 5 {
            window.sees("no-op");
        }
        for _ in 0..4 {
            for end in ends {
                window.sees(end);
            }
            window.keys("v");
        }
    }
}

#[test]
fn a_small_window_shows_the_last_reply_in_full() {
    let mut window = TestWindow::shipped("lecture").sized(60, 20);
    window.keys("V");
    let mut guard = LoopGuard::new("the answer to a question");
    let replies = loop {
        guard.count();
        let simulation = &window.keys("PgDn").app.simulation;
        let Some(Page::Text(place)) = simulation.page() else { continue };
        let Some(question) = simulation.quiz().question_answered_by(place) else { continue };
        break question.choices.iter().filter_map(|one| one.reply.clone()).collect::<Vec<_>>();
    };
    window.app.ui.status.clear();
    let last = replies.last().expect("a wrong answer has a reply").to_string();
    let shown = window.reading_column();
    assert!(shown.ends_with(&last), "{last}: {shown}");
}

#[test]
fn a_text_that_still_does_not_fit_ends_in_an_ellipsis() {
    let text = format!("cluster 9\nnote \"{}finis\"\n", "word ".repeat(100));
    let mut window = TestWindow::playing(&text).sized(60, 20);
    let shown = window.keys("V PgDn").misses(HELP_KEY).misses("finis").reading_column();
    assert!(shown.ends_with('…'), "{shown}");
}

#[test]
fn a_resumed_run_shows_the_store_pane_again() {
    let mut window = after(5, "submit x=5; settle");
    window.keys("K");
    let mut simulation = window.app.simulation.clone();
    simulation.saved_focus = window.app.focus_words();
    let mut again = TestWindow::at(simulation).sized(80, 24);
    let shown = window.sized(80, 24).shown();
    assert_eq!(again.shown(), shown);
}

#[test]
fn it_shows_the_clock_only_while_time_runs_or_after_going_back() {
    let mut window = after(3, "tick 20; crash s3");
    window.sees("tick 20").keys("V").misses("tick 20");
    window.keys("space").sees("tick 20").keys("space b").sees(ClockState::InPast.label());
}
