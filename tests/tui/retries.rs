//! A retried command: how to send it, and how the window shows that it is skipped.

use super::milestones::caption;
use super::store::pane_text;
use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use crate::support::window::scenarios::after;
use crate::support::window::sessions::assert_is_reproduced;
use granary::explain::WhyQuestion;
use granary::ids::{Index, NodeId};
use granary::session::Simulation;
use granary::session::journal::FileChange;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::Input;

const OVERWRITTEN: &str = "elect s4; settle; submit tea=hot c7:3; settle; submit tea=cold; settle";

fn now(window: &mut TestWindow) -> String {
    window.summary()
}

/// The texts of a server's entries on the screen, with a bar between them.
fn log_of(window: &mut TestWindow, server: u64) -> String {
    window.entries_of(server).into_iter().map(|entry| entry.text).collect::<Vec<_>>().join(" | ")
}

#[track_caller]
fn assert_has(text: &str, words: &str) {
    assert!(text.contains(words), "`{words}` is missing from:\n{text}");
}

/// The refusal of a line at the prompt of a key.
fn advice(window: &mut TestWindow, key: &str, line: &str) -> String {
    window.keys(&format!("{key} {line} Enter"));
    let advice = window.app.ui.prompt.get().expect("the line is refused").error().to_owned();
    window.keys("Esc");
    advice
}

fn value(window: &TestWindow, key: &str) -> String {
    let store = window.view().node(window.leader()).unwrap().store();
    String::from_utf8_lossy(&store.get(key.as_bytes()).unwrap().value).into_owned()
}

#[test]
fn a_skipped_write_is_explained_in_every_pane() {
    for (retry, reason) in [
        ("tea=hot c7:3", "c7's command 3 was already applied at #2"),
        ("tea=old c7:2", "c7's later command 3 was already applied at #2"),
    ] {
        let mut window = after(5, OVERWRITTEN).sized(80, 24);
        window.line(&format!("submit {retry}")).keys("n").misses("skipped").keys("n");
        let (write, serial) = retry.split_once(' ').unwrap();
        assert_has(
            &now(&mut window),
            &format!("s4 has committed {write}, but skips it. {reason}."),
        );
        assert_has(&log_of(&mut window, 4), &format!("{retry} skipped"));
        assert!(!log_of(&mut window, 2).contains("skipped"));
        let because = format!("because #4 is {serial}, and {reason}");
        assert_has(&caption(window.keys("V")), &format!("s4 skips #4 / {because}"));
        assert_has(&caption(window.keys("n")), "s1, s2, s3 and s5 skip #4");
        assert_has(&log_of(window.keys("V"), 2), "skipped");
    }
}

#[test]
fn why_gives_the_reason_for_a_skip() {
    let mut window = after(3, &OVERWRITTEN.replace("s4", "s2")).sized(160, 40);
    window.line("submit tea=hot c7:3").keys("n n").sees("because #4 is c7:3, and c7's command 3");
    window.keys("n").sees("s1 and s3 skip #4").sees("because #4 is c7:3");
}

#[test]
fn why_says_that_a_committed_entry_was_skipped() {
    let window = after(5, &format!("{OVERWRITTEN}; submit tea=hot c7:3; settle"));
    let why = |index| {
        let question = WhyQuestion::NotCommitted(Index(index), Some(NodeId(2)));
        window.app.simulation.why(question).lines().join("\n")
    };
    assert_has(
        &why(4),
        "s2 has skipped #4: c7's command 3 was already applied at #2 (§8, diss. 6.3)",
    );
    assert!(!why(2).contains("skipped"), "{}", why(2));
}

#[test]
fn only_the_skipped_entry_is_marked_even_after_the_next_command_of_its_client() {
    let line = format!("{OVERWRITTEN}; submit tea=hot c7:3; settle; submit cup=1 c7:4; settle");
    let mut window = after(5, &line).sized(160, 40);
    assert_has(&log_of(&mut window, 1), "c7:3 | tea=cold | tea=hot c7:3 skipped | cup=1 c7:4");
    window.line("submit get cup c7:4; settle");
    assert_eq!(log_of(&mut window, 1).matches("skipped").count(), 1);
}

#[test]
fn the_details_of_a_skipped_entry_do_not_call_it_applied() {
    let mut window =
        after(5, &format!("{OVERWRITTEN}; submit tea=hot c7:3; settle")).sized(120, 40);
    window.keys("Right Enter").sees("entry #4");
    window.sees("applied at     nobody").sees("skipped at     s1 s2 s3 s4 s5");
}

#[test]
fn a_write_that_runs_twice_is_not_marked() {
    let line = format!("break retry-applies-once; {OVERWRITTEN}; submit tea=hot c7:3; settle");
    let mut window = after(5, &line).sized(160, 40);
    assert_eq!(value(&window, "tea"), "hot");
    window.keys("Enter").sees("tea=hot c7:3").misses("skipped");
}

#[test]
fn a_server_that_has_installed_a_snapshot_skips_a_retry_from_before_it() {
    let mut window = after(5, &format!("crash s2; {OVERWRITTEN}; snapshot s4")).sized(120, 50);
    window.line("restart s2; tick 20; transfer s4 s2; tick 9; submit tea=hot c7:3").keys("n n");
    assert_eq!((window.leader(), value(&window, "tea").as_str()), (NodeId(2), "cold"));
    assert_has(&now(&mut window), "but skips it. c7's command 3 was already applied at #2.");
    assert_has(&log_of(&mut window, 2), "snap");
    assert_has(&log_of(&mut window, 2), "tea=hot c7:3 skipped");
    window.line("submit cup=1 c7:4; submit cup=2 c9:1; settle").keys("2 Enter");
    window.sees("    session      c7: last command 3, at #2").misses("session      c9");
    window.sees("session        c7: last command 4, at #6");
    window.sees("session        c9: last command 1, at #7");
}

#[test]
fn a_command_with_an_unknown_outcome_stays_on_screen_and_its_retry_is_offered() {
    let mut window =
        after(5, "elect s3; settle; submit pen=red c2:6; tick; crash s3").sized(80, 24);
    window.line("tick 60").sees("no answer: s3").sees("[:] retry");
    window.line("submit pen=blue; settle").click_on("] retry").keys("Enter").line("settle");
    window.sees("already done, by #2").sees("[c] write").misses("retry");
    assert_eq!(value(&window, "pen"), "blue");
}

#[test]
fn no_retry_is_offered_for_an_answered_command_or_for_a_load() {
    after(3, "elect s3; settle; submit pen=red; settle; crash s3; tick 60").misses("retry");
    after(3, "elect s3; settle; load 1; tick 4; load off; crash s3; tick 60").misses("retry");
}

#[test]
fn retry_sends_the_command_in_doubt_again_at_either_prompt() {
    for key in [":", "c"] {
        let mut window = after(5, "elect s2; settle");
        window
            .keys(&format!("{key} retry Enter"))
            .sees("no client has sent a request yet")
            .keys("Esc");
        window
            .line("submit ink=\"dark red\"; tick; crash s2; tick 60; submit ink=blue c3:8; settle");
        window.keys(&format!("{key} resend Enter")).line("settle");
        assert_eq!(value(&window, "ink"), "dark red");
        window.line("submit nib=fine c3:9; settle").keys(&format!("{key} retry Enter"));
        window.line("settle").sees("already done");
    }
}

#[test]
fn a_counter_can_be_typed_in_many_ways() {
    let lines = [
        ("seats+=2", "43"),
        ("seats += 2", "43"),
        ("seats-=50", "-9"),
        ("seats += -1", "40"),
        ("\"seats\"+=2", "43"),
        ("incr seats", "42"),
        ("INCRBY seats 9", "50"),
        ("increment seats by 9", "50"),
        ("decr seats 2 c1:1", "39"),
        ("seats+=1, seats+=1", "43"),
    ];
    for key in [":", "c"] {
        for (line, sum) in lines {
            let mut window = after(3, "elect s2; settle; submit seats=41; settle");
            window.keys(key).send(&Input::Paste(line.into()));
            window.keys("Enter").line("settle");
            assert_eq!(value(&window, "seats"), sum, "{line}");
        }
    }
}

#[test]
fn a_misplaced_client_gets_the_form_of_a_numbered_command() {
    let mut window = after(3, "elect s2; settle");
    for line in ["x+=1 alice:1", "x+=1 c1", "c1:1 x+=1"] {
        assert_has(&advice(&mut window, "c", line), " c1:1");
    }
    window.keys("c a_+=1 Enter").line("settle").keys(": retry space r1").sees("it may run twice");
    assert_eq!(value(&window, "a_"), "1");
}

#[test]
fn a_key_that_ends_in_a_sign_is_quoted() {
    let mut window =
        after(3, "elect s2; settle; submit \"a+\"=5; settle; submit \"b-\"+=1; settle")
            .sized(120, 30);
    assert_eq!(log_of(&mut window, 1), "no-op | \"a+\"=5 | \"b-\"+=1");
    window.misses(" a+").misses(" b-");
}

#[test]
fn tab_and_d_drop_an_answer_and_both_tries_are_readable_at_80x24() {
    let mut window =
        after(5, "elect s2; settle; submit bal=100; settle; submit bal+=10 c1:2; settle");
    window.keys("Tab").sees("client answer to bal").keys("d Esc");
    window.sees("lost: ok 110").sees("the answer to bal+=10 is lost").sees("[:] retry");
    window.line("retry").line("settle");
    let line = window.row("client ");
    assert_has(&line, "bal+=10 c1:2 at s2");
    assert_has(&line, "lost: ok 110    again at s2  ok 110: done by #3");
    assert_has(&pane_text(&mut window, Pane::Store), "bal 110 session number answer c1 2 110");
    assert_is_reproduced(&window, None);
}

#[test]
fn a_session_that_servers_differ_about_names_them() {
    let mut window = after(
        3,
        "elect s2; settle; submit n+=1 c1:1; settle; isolate s3; submit n+=1 c1:2; settle",
    );
    assert_has(&pane_text(&mut window, Pane::Store), "c1 2 2 s1,2 c1 1 1 s3");
}

#[test]
fn a_task_that_allows_requests_allows_a_retry() {
    let mut window = first_task("lessons/asked-twice");
    let last = window.view().last_request();
    window.line("retry");
    assert_eq!(window.view().last_request().0, last.0 + 1, "{}", window.shown());
}

#[test]
fn the_prompt_says_how_a_client_loses_its_answer() {
    let mut window = after(3, "elect s2; settle; submit tea=hot c7:1; tick");
    for line in ["drop reply", "lose the answer", "drop s2->client", "drop client response"] {
        assert_has(&advice(&mut window, ":", line), "type `drop answer`");
    }
    window.line("crash s2; elect s3; settle").line("retry").line("settle");
    assert_has(&log_of(&mut window, 3), "skipped");
}

#[test]
fn a_first_try_that_ends_after_its_retry_does_not_hide_the_success() {
    let first_try = "elect s1; settle; isolate s1; submit s1 tea=hot c7:1; elect s2; settle";
    let mut window = after(3, first_try).sized(80, 24);
    window.line("submit s2 tea=hot c7:1; settle; heal; settle");
    window.sees("tea=hot c7:1 at s1  no answer, but its retry was answered");
    let mut window = after(3, &first_try.replace("tea=hot", "get tea")).sized(80, 24);
    window.line("submit s2 get tea c7:1; settle; heal; settle").sees("its retry was answered");
    let mut window = after(3, first_try).sized(80, 24);
    window.line("submit s2 tea=hot c7:2; settle; heal; settle").sees("no answer: s1 stepped down");
}

#[test]
fn a_repeated_read_is_said_to_be_done_again() {
    let mut window = TestWindow::of(3).sized(200, 50);
    window.line("elect s1; settle; submit get x from c1 1; submit x=2; settle");
    window.line("submit get x from c1 1; until s1 commit=4");
    window.sees("does the read in #4 again").misses("not apply");
}

#[test]
fn a_session_reopens_with_a_retry_whose_name_looks_like_a_number() {
    let play = "cluster 3; elect s1; settle; submit fee+=3 as r7; settle; note \"one\"\nretry r7 as again; note \"two\"";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn PgDn");
    window.app.simulation.journal.forget();
    let Some(FileChange::Whole(text)) = window.app.simulation.take_file_change() else {
        panic!("nothing is saved");
    };
    assert!(text.contains("retry r7 as again"), "{text}");
    let mut reopened = Simulation::from_session(&text).expect("it is a session");
    assert_eq!(reopened.finish_opening(), Ok(()), "{text}");
    assert_eq!(reopened.view().trace_hash(), window.view().trace_hash());
}

#[test]
fn asking_for_a_session_says_how_to_number_a_command() {
    TestWindow::of(3).line("session alice").sees("c1:1");
}

#[test]
fn the_zoomed_logs_mark_a_skipped_command() {
    let twice = "submit incr n 1 c1:1; settle; submit incr n 1 c1:1; settle; tick 8";
    // The larger cluster has its commands in a column of their own.
    for nodes in [2, 7] {
        let mut window = after(nodes, &format!("elect s1; settle; {twice}"));
        assert_has(&window.keys("z").row("#3"), "n+=1 c1:1 skipped");
        assert!(!window.row("#2").contains("skipped"));
    }
}
