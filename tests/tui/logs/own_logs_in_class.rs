//! The repair of the user's own logs, presenting their answers, and keeping them in a session.

use super::own_logs::{SLIDE, logs, paste, read_to_end, with_logs};
use crate::support::look::{FOCUS_RULE, MARK};
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use granary::exam::Logs;
use granary::ids::NodeId;
use granary::session::Simulation;
use granary::session::saved::saving::whole_text;

fn quiz(text: &str) -> TestWindow {
    let mut window = TestWindow::of(5).sized(80, 24);
    paste(&mut window, text);
    window.keys("Tab Enter");
    window
}

fn restored(session: &str) -> TestWindow {
    let mut window = TestWindow::at(Simulation::from_session(session).expect("it is a session"));
    window.finish_work();
    window
}

#[test]
fn the_repair_follows_the_chosen_leader() {
    let mut window = with_logs(SLIDE).sized(80, 24);
    window.keys("Right").sees("How does s1 repair").sees("deletes #3, appends #3-4");
    window.keys("3 Right").sees("How does s3 repair").sees("keeps #4 until s3 appends");
    window.keys("Right").sees("s4 cannot be the current leader");
    window.keys("Right Right Left").sees("How does s5 repair");
    window.keys("Home Down Right").sees("How does s1 repair");
}

#[test]
fn enter_plays_the_repair_with_that_follower_selected() {
    let mut window = with_logs("Ann: 1 2 2 / Bob: 1 / leader: 1 3");
    window.keys("Right").sees("How does leader repair").sees("Ann rejects prevLogIndex 2");
    window.keys("Down Down Enter").sees("s2 = Bob");
    read_to_end(&mut window);
    assert_eq!(window.app.ui.selection.server(), NodeId(2));
    assert_eq!(logs(&window), "1 3 / 1 3 / 1 3");
    window.keys("X").sees("How does leader repair");
}

#[test]
fn a_part_of_a_cluster_gets_its_repair_and_an_offer_to_add_servers() {
    let mut window = quiz("leader: 2 7 7 / follower: 2 3");
    window.keys("+").misses("cluster of 3");
    window.keys("n").sees("Press + to make this a cluster of 3.").misses("deletes");
    window.keys("n").sees("deletes #2, appends #2-3").keys("+ n").sees("This state can occur");
    window.misses("Read as 2 logs");
    assert_eq!(logs(&window), "2 7 7 / 2 3 / -");
}

#[test]
fn a_part_of_a_cluster_starts_with_its_repair() {
    let mut window = with_logs("leader: 1 1 3 3 / follower: 1 1 2 2 2").sized(80, 24);
    let (_, repair_row) = window.sees_marked("How does leader repair").position_of("deletes #3-5");
    assert!(repair_row < window.position_of("cannot").1, "{}", window.shown());
    window.sees("at least 3").sees("Press +").keys("End").sees_marked("These logs cannot occur");
}

#[test]
fn each_key_of_a_clicker_reveals_one_answer_and_keeps_the_logs() {
    let answers = ["can occur", "s1 yes", "can be lost", "rejects prevLogIndex"];
    for key in ["n", "PgDn", "space", "Enter"] {
        let mut window = quiz(SLIDE);
        for answer in answers {
            window.misses(answer).keys(key).sees(answer);
        }
        window.keys("space").sees("these are all the answers");
        assert_eq!(logs(&window), SLIDE);
        for answer in answers.into_iter().rev() {
            window.sees(answer).keys("PgUp").misses(answer);
        }
    }
}

#[test]
fn space_starts_the_clock_if_nothing_is_being_presented() {
    assert!(with_logs(SLIDE).keys("space").app.ui.clock.is_running());
    assert!(!with_logs(SLIDE).keys("V space").app.ui.clock.is_running());
}

#[test]
fn a_clicker_reaches_every_answer_in_a_small_presenter_view() {
    let mut window = quiz("1/1/2/2/3/3/4/4/5").sized(60, 20);
    window.keys("V");
    let seen: String = (0..20).map(|_| window.keys("PgDn").misses("help").shown()).collect();
    for server in 1..=9 {
        let verdict = if server < 5 { "no" } else { "yes" };
        assert!(seen.contains(&format!("s{server}  {verdict}")), "s{server}");
    }
    assert!(
        seen.contains("#1 (term 5)")
            && seen.contains("s9  rejects")
            && seen.contains("cannot commit")
    );
    window.keys("V").sees("help");
}

#[test]
fn impossible_logs_differ_from_possible_ones_only_in_their_digits() {
    let look = |text| {
        quiz(text).sees("Can these logs occur?").shown().replace(|c: char| c.is_ascii_digit(), "0")
    };
    for impossible in ["2 1 / 1 1 / 1 1", "1 3 / 2 3 / 1 1", "1 1 / 2 2 / 3 3"] {
        assert_eq!(look(impossible), look("1 2 / 1 2 / 1 1"));
        quiz(impossible).keys("n").sees("cannot occur").misses("Who can win");
    }
}

#[test]
fn some_answer_is_selected_after_any_two_keys() {
    let keys = ["n", "N", "Tab", "Left", "End", "2", "0", "+"];
    for text in ["-", "2 1 / 1", "leader: 2 7 / b: 2 3"] {
        let mut window = quiz(text).sized(40, 12);
        for first in keys {
            for second in keys {
                window.keys(first).keys(second).sees("Answers");
                let shown = window.shown();
                assert!(
                    shown.rsplit(FOCUS_RULE).next().is_some_and(|list| list.contains(MARK)),
                    "{shown}"
                );
            }
        }
    }
}

#[test]
fn lines_that_are_pasted_as_keys_stay_in_the_prompt() {
    let pastes: [&[&str]; 4] = [
        &["p: 1 1\rq: 1\rr: 1 2\r"],
        &["p: 1 1\r\nq: 1\r\nr: 1 2"],
        &["p\t1\t1\nq\t1\nr\t1\t2\n"],
        &["p: 1 1\rq: 1\r", "r: 1 ", "2\r"],
    ];
    for chunks in pastes {
        let mut window = LiveWindow::of(TestWindow::of(5).app);
        window.press("I");
        for chunk in chunks {
            window.press(chunk);
        }
        window.run_for(SECOND).press("\r").run_for(SECOND);
        let logs = Logs::of(window.0.app.simulation.view()).expect("they are short");
        assert_eq!(logs.to_string(), "1 1 / 1 / 1 2", "{chunks:?}");
    }
}

#[test]
fn a_session_keeps_the_labels_the_leader_and_impossible_logs() {
    let reopened = |text| restored(&whole_text(&with_logs(text).app.simulation));
    reopened("Ann: 1 / leader for term 6: 1 2 / Bob: 1")
        .sees("Bob yes")
        .keys("End")
        .sees("won term 6");
    reopened("2 1 / 1").sees("These logs cannot occur");
}

#[test]
fn a_session_of_version_0_1_7_opens_with_its_answers() {
    restored(include_str!("own_logs_0_1_7.session")).sees("These logs can occur, by term 2.");
}

#[test]
fn a_title_does_not_turn_a_play_into_own_logs() {
    let mut window = TestWindow::playing("title \"Your logs\"\npreset s1 log=[1]\nnote \"Look.\"");
    window.keys("n").sees("Look.").misses("can occur");
    restored(&whole_text(&window.app.simulation)).misses("can occur");
}

const LED: &str =
    "S1 (leader, term 4): 1 1 2 2 2 2 4 / S2: 1 1 1 3 / S3: 1 1 2 2 2 / S4: 1 / S5: 1 1 2 2 2 2";

#[test]
fn a_named_leader_repairs_the_logs_in_its_own_term() {
    let mut fresh = with_logs(LED);
    let reopened =
        restored(&whole_text(&fresh.keys("Right").sees("S1 already leads term 4").app.simulation));
    for mut window in [fresh, reopened] {
        window.keys("Esc");
        assert_eq!(window.leader(), NodeId(1));
        assert!(!window.view().rules().is_pipelining());
        for _ in 0..150 {
            window.keys("e");
        }
        assert_eq!(logs(&window), ["1 1 2 2 2 2 4"; 5].join(" / "));
        let mut window = restored(&whole_text(&window.app.simulation));
        assert_eq!(window.leader(), NodeId(1));
        assert!(window.view().nodes().all(|node| node.hard_state().term.0 == 4));
        assert!(window.view().nodes().all(|node| node.commit_index().0 == 7), "{}", window.shown());
    }
}

#[test]
fn a_given_state_survives_a_session_and_an_edit() {
    let states = |window: &TestWindow| -> Vec<_> {
        let nodes = window.view().nodes();
        nodes
            .map(|it| (it.hard_state().term.0, it.hard_state().vote, it.commit_index().0))
            .collect()
    };
    let text = "(a) 1 1 2 term=5 votedFor=(b) commitIndex=2\n(b) 1 1 2 term=5\n(c) 1 1 term=3";
    let expected = [(5, Some(NodeId(2)), 2), (5, Some(NodeId(2)), 0), (3, None, 0)];
    let mut window = with_logs(text);
    assert_eq!(states(window.sees("This state can occur")), expected);
    let mut window = restored(&whole_text(&window.app.simulation));
    assert_eq!(states(&window), expected);
    assert_eq!(states(window.keys("I Enter").sees("s1 = (a)")), expected);
}
