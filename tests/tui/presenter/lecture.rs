//! Lecture mode: its clock and chapter plan, and what the audience sees.

use super::{HELP_KEY, SIZES, stored_values};
use crate::support::lectures::lecture_names;
use crate::support::look::{ClockState, MARK, shows_clock, without_marks};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use granary::session::saved::saving::whole_text;
use granary::session::{Page, Simulation, shipped_play};
use granary::tui::features::presenter;
use granary::tui::toolkit::picture::placed::Mark;

const LECTURE: &str = "title \"A lecture\"
chapter 0 \"One\"
note \"first\"
chapter 5 \"Two\"
note \"second\"
note \"third\"
chapter 9 \"Three\"
note \"fourth\"
";

const MINUTE: u64 = 60_000_000;

/// Advances to the text that contains `words`.
fn go_to(words: &str, window: &mut TestWindow) {
    let mut guard = LoopGuard::new("the text");
    while !window.app.simulation.pages().text().is_some_and(|text| text.contains(words)) {
        guard.count();
        assert!(
            window.app.simulation.narrator().next_statement().is_some(),
            "no text says `{words}`"
        );
        window.keys("PgDn");
    }
}

#[test]
fn the_clock_starts_with_the_first_key_and_is_compared_with_the_chapter() {
    let mut window = TestWindow::playing(LECTURE);
    presenter::present_lecture(&mut window.app);
    window.sees("Enlarge the terminal's font").misses("minute").keys("PgDn");
    window.sees("first").misses("min, plan").line("plan").sees("1 of 4  0 min, plan 0-5");
    window.app.now += 6 * MINUTE;
    window
        .sees("1 of 4  6 min, plan 0-5")
        .keys("PgDn")
        .sees("second")
        .sees("2 of 4  6 min, plan 5-9");
    window.app.now += 2 * MINUTE;
    window.sees("8 min, plan 5-9").keys("PgDn").sees("3 of 4  8 min, plan 5-9");
    window.app.now += 4 * MINUTE;
    window.sees("12 min, plan 5-9").keys("PgDn").sees("fourth").sees("12 min, plan 9-");
    window.line("plan").sees("fourth").misses("min, plan").line("plan off").misses("min, plan");
    // A presenter's remote has no R or L key.
    window.keys("PgDn").sees("this is the end of the lecture: N goes back");
}

#[test]
fn the_audience_sees_only_decisive_events_between_texts() {
    let play =
        "title \"A way\"\nchapter 0 \"One\"\nnote \"first\"\nelect s1\nsettle\nnote \"second\"\n";
    let mut window = TestWindow::playing(play);
    presenter::present_lecture(&mut window.app);
    window.keys("PgDn").sees("first").press_and_step("PgDn", 8).sees("votes for s1 in term 1");
    // The next text gives the reasons.
    window.misses("enters term 1").misses("because").finish_work();
    window.sees("second");
}

#[test]
fn the_animation_between_texts_plays_however_long_the_previous_text_was_shown() {
    let play = "chapter 0 \"One\"\nnote \"first\"\nelect s1\nflush\nnote \"second\"\nelect s2\nflush\nnote \"third\"\n";
    let mut window = TestWindow::playing(play);
    presenter::present_lecture(&mut window.app);
    let mut live = LiveWindow::of(window.app);
    for (text, least) in [("first", 0), ("second", 2), ("third", 2)] {
        let begin = live.run_for(MINUTE / 3).now();
        live.press("\x1b[6~");
        let mut guard = LoopGuard::new("the text");
        while !live.shown().contains(text) {
            guard.count();
            assert!(live.0.wait().is_some(), "the text is still to come");
            live.run_for(SECOND / 10);
        }
        let seconds = (live.now() - begin) / SECOND;
        assert!((least..=8).contains(&seconds), "{text} after {seconds} s");
    }
}

#[test]
fn after_a_poll_the_audience_sees_why_each_other_answer_is_wrong() {
    let play = "title \"A vote\"\nchapter 0 \"One\"\n\
        ask \"Who?\" | \"s1\" \"It is down.\" | *\"s2\" | \"s3\" \"It is slow.\"\nanswer \"It was s2.\"\n";
    let mut window = TestWindow::playing(play);
    presenter::present_lecture(&mut window.app);
    // Pressing the letter of the most popular answer shows its reply at once.
    window.keys("PgDn").sees("Who?").misses("It is").keys("c").sees("Who?").sees("It is slow.");
    window.misses("It was s2.").keys("PgDn").sees("Who?").sees("B  ✓ It was s2.");
    window.sees("A  s1").sees("It is down.").sees("C  s3").sees("It is slow.");
    window.keys("V").sees("It was s2.").sees("Not A, \"s1\". It is down.");
}

#[test]
fn after_each_question_of_a_lecture_all_answers_fit() {
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        presenter::present_lecture(&mut window.app);
        let mut answers = 0;
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys("PgDn");
            let Some(Page::Text(place)) = window.app.simulation.page() else { continue };
            let Some(question) = window.app.simulation.quiz().question_answered_by(place).cloned()
            else {
                continue;
            };
            let shown = window.shown();
            for (letter, choice) in ('A'..).zip(&question.choices) {
                let begin = if choice.reply.is_some() {
                    &choice.text[..8.min(choice.text.len())]
                } else {
                    "✓"
                };
                assert!(shown.contains(&format!(" {letter}  {begin}")), "{letter}:\n{shown}");
            }
            assert!(!shown.contains('…'), "{shown}");
            answers += 1;
        }
        let text = shipped_play(name).expect("it is there").text;
        assert_eq!(answers, text.matches("\nask ").count());
    }
}

#[test]
fn crashing_the_leader_or_dropping_a_message_needs_no_selection_in_a_lecture() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    go_to("s3 sends heartbeats", &mut window);
    window.keys("x").assert_status(3, "down 2");
    assert!(window.app.ui.clock.is_running(), "nobody has to start the clock");
    window.keys("PgDn").sees("s1 is up again");
    go_to("A client writes x=3", &mut window);
    // `d` selects the newest message with an entry, and then drops it; PgDn returns to the lecture.
    window.keys("d").sees("append from s3 to").sees("d again").sees("A client writes x=3");
    let dropped = window.app.view().focused_message().expect("it is chosen").number;
    window.keys("d");
    assert!(window.view().message_in_flight(dropped).is_none());
    window.keys("PgDn").sees("A client writes x=3");
    // The fate of a write that only the old leader has.
    window.keys("i");
    for _ in 0..60 {
        window.app.pass_ticks(1);
        window.finish_work();
    }
    window.sees("A repair will delete s3's #3.");
    window.misses("disk").keys("PgDn").sees("A client writes x=3");
}

/// In Figure 8 (b) the logs have different entries at one index, and none of them is committed.
#[test]
fn no_entry_is_marked_as_a_conflict_until_a_rival_is_committed() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    go_to("(b) s1 crashes", &mut window);
    for (server, command) in [(1, "x=2"), (2, "x=2"), (5, "x=3")] {
        let entry = window.entries_of(server).pop().expect("it has entries");
        assert_eq!((&*entry.text, entry.highlight), (command, None), "{}", window.shown());
        assert_ne!(entry.mark, Some(Mark::Conflict), "{}", window.shown());
    }
}

#[test]
fn the_audience_sees_the_value_of_x_on_each_server() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    window.keys("PgDn PgDn PgDn").sees("appends them to a list").sees("empty");
    window.keys("PgDn PgDn").sees("five: x is 2");
    assert_eq!(stored_values(&mut window, "x"), ["2"; 5]);
}

/// The window can be closed at any text, including one after a named request.
#[test]
fn a_resumed_lecture_shows_the_same_text_in_the_same_view() {
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        presenter::present_lecture(&mut window.app);
        window.keys("PgDn").app.now += 17 * MINUTE;
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys("PgDn").app.ui.status.clear();
            let shown = window.shown();
            let mut simulation = window.app.simulation.clone();
            simulation.saved_focus = window.app.focus_words();
            let mut again =
                Simulation::from_session(&whole_text(&simulation)).expect("it is a run");
            assert_eq!(again.finish_opening(), Ok(()), "{shown}");
            let mut again = TestWindow::at(again);
            again.app.now = 0;
            assert_eq!(again.shown(), shown);
        }
    }
}

/// The window's own clock must not matter.
#[test]
fn the_clock_of_a_reopened_lecture_resumes_from_its_saved_minute() {
    let mut window = TestWindow::playing(LECTURE);
    presenter::present_lecture(&mut window.app);
    window.line("plan").keys("PgDn PgDn").app.now += 7 * MINUTE;
    let mut simulation = window.sees("plan 5-9").app.simulation.clone();
    simulation.saved_focus = window.app.focus_words();
    let again = Simulation::from_session(&whole_text(&simulation)).expect("it is a run");
    let mut window = TestWindow::playing("cluster 3");
    window.app.now = 60 * MINUTE;
    window.app.opened("run.play", Ok(again));
    window.finish_work();
    window.sees("second").line("plan").sees("7 min, plan 5-9");
}

#[test]
fn the_lecture_clock_keeps_running_while_a_different_play_is_open() {
    let mut window = TestWindow::playing(LECTURE);
    presenter::present_lecture(&mut window.app);
    window.line("plan").keys("PgDn").app.now += 3 * MINUTE;
    window.sees("3 min, plan 0-5").line("open figure-8").misses("3 min");
    window.app.now += MINUTE;
    window.keys("u").sees("4 min, plan 0-5");
}

#[test]
fn a_detour_explains_that_the_lecture_omits_no_ops() {
    for text in ["All commands go to", "s3's timer ran out", "and yet s1"] {
        let mut window = TestWindow::shipped("lecture");
        presenter::present_lecture(&mut window.app);
        go_to(text, &mut window);
        window.keys("x").pass_ticks(60);
        let read = without_marks(&window.keys("V").reading_column());
        assert!(read.contains("The play begins without them."), "{}", window.shown());
    }
}

/// The lecturer's guide names these keys.
#[test]
fn at_figure_8_three_keys_show_how_the_entry_is_lost() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    go_to("and yet s1", &mut window);
    window.sees("33 of 44").sees("C  ✓ Yes.").keys("x 5 r").pass_ticks(60);
    window
        .assert_status(5, "LEADER 6")
        .sees("s2 and s3 deleted x=2 (#2).")
        .sees_remark(2, "deleted");
    assert_eq!(window.entries_of(2)[1].text, "x=3", "{}", window.shown());
}

#[test]
fn a_candidate_counts_its_own_vote_only_once_it_is_on_disk() {
    let mut window = TestWindow::of(3);
    window.line("set sync 2").line("elect s1").sees("s1 is writing its vote to disk");
    window.sees_remark(1, "has 0 votes");
    window.line("tick 2").sees_remark(1, "has 1 vote, needs 2");
}

#[test]
fn a_detour_says_once_which_entries_a_crash_loses() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    go_to("Nothing. s3 can append", &mut window);
    window.keys("x").pass_ticks(60);
    assert_eq!(
        window.shown().matches("repair will delete s2's #4-6.").count(),
        1,
        "{}",
        window.shown()
    );
}

#[test]
fn the_audience_sees_the_title_and_the_chapter() {
    let mut window = TestWindow::playing(&LECTURE.replacen('\n', "\nabout \"Raft.\"\n", 1));
    presenter::present_lecture(&mut window.app);
    window.sees("A lecture").keys("PgDn").sees("A lecture: One").keys("PgDn").sees(": Two");
}

#[test]
fn the_lecture_explains_a_crash_of_the_leader_and_shows_that_the_clock_runs() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    window.press_until("PgDn", |it| it.shown().contains("14 of 44"));
    window.keys("x").pass_ticks(2);
    assert!(shows_clock(&window.shown(), ClockState::Running), "{}", window.shown());
    window.sees("There is no leader");
}

/// An alarm would cover the page, and the second lecture violates invariants on purpose.
#[test]
fn a_clicker_shows_every_page_of_a_lecture_whole_and_the_same_on_the_way_back() {
    // On the way back, the top line says that the page is in the past. A page that names no server keeps the selection.
    let below_top_line = |it: &mut TestWindow| {
        it.shown().lines().skip(1).collect::<Vec<_>>().join("\n").replace(MARK, " ")
    };
    for name in lecture_names() {
        for (width, height) in SIZES {
            let mut window = TestWindow::shipped(name).sized(width, height);
            presenter::present_lecture(&mut window.app);
            let page_count = window.app.simulation.pages().counts().expect("it has texts").all;
            let mut pages = Vec::new();
            for number in 1..=page_count {
                window.keys("PgDn").app.ui.status.clear();
                window.sees(&format!("{number} of {page_count}")).misses(HELP_KEY);
                assert!(!window.reading_column().contains('…'), "{}", window.shown());
                assert!(!window.app.ui.alarm.is_open(), "page {number} of {name}");
                pages.push(below_top_line(&mut window));
            }
            for page in pages.iter().rev().skip(1) {
                window.keys("PgUp").app.ui.status.clear();
                assert_eq!(below_top_line(&mut window), *page);
            }
        }
    }
}

#[test]
fn the_second_lecture_shows_what_its_pages_speak_of() {
    let mut window = TestWindow::shipped("lecture-2");
    presenter::present_lecture(&mut window.app);
    for (text, shown) in [
        ("2 ticks: to s2", &["ok after 2 ticks", "latency s3"][..]),
        ("took 8 ticks", &["ok after 8 ticks", "s2 down"]),
        ("switches directly", &["C_new"]),
        ("Both.", &["s1 LEADER    2", "s5 LEADER    2"]),
        ("add both safely", &["Copies of C_old,new", "1 of 3", "1 of 5"]),
        ("Only s1.", &["old 1 of 3, new 3 of 5"]),
        ("So it is not committed", &["2 of 3", "2 of 5", "Joint consensus (Figure 11)"]),
        ("first catches up", &["learner"]),
        ("its term deposes", &["s3 CANDIDATE"]),
        ("as a snapshot", &["snapshot"]),
        ("120. One command", &["lost: ok 110", "ok 120"]),
        ("The retry,", &["bal+=10 c1:1", "ok 110"]),
        (": a stale read", &["peek x at s1  stale value 1"]),
        ("holds a lease", &["value 1 by lease"]),
        ("A stale read.", &["stale value 1 by lease"]),
    ] {
        go_to(text, &mut window);
        for words in shown {
            window.sees(words);
        }
    }
}
