//! The RPC that Now shows while the user steps, and that the details show for a past delivery.

mod predictions;
mod random;
mod requests;

use crate::support::window::TestWindow;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};

/// s1 leads term 4. s2 has three entries in conflict with it, and s3 has a short log.
const CONFLICT: &str = "cluster 3; set noop off; set backtrack one; set heartbeat 9
    preset s1 term=3 log=[1 3 3] commit=1; preset s2 term=3 vote=s1 log=[1 2 2 2]; preset s3 term=3 log=[1]";

fn window(header: &str) -> TestWindow {
    let play = granary::play::parse_play(header).expect("it is a header");
    TestWindow::at(granary::session::Simulation::new(play.setup))
}

/// The lines of the summary, with single spaces. Empty if there is none.
fn now(window: &mut TestWindow) -> Vec<String> {
    let lines = window.summary_lines().into_iter().filter(|line| !line.is_empty());
    lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

/// Presses `e` until Now has these words.
#[track_caller]
fn step_to(window: &mut TestWindow, words: &str) -> Vec<String> {
    for _ in 0..60 {
        let lines = now(window.keys("e"));
        if lines.join(" ").contains(words) {
            return lines;
        }
    }
    panic!("no step shows `{words}`:\n{}", window.shown());
}

#[test]
fn an_election_is_followed_with_one_key() {
    let mut window = window(CONFLICT);
    assert_eq!(
        now(window.keys("1 t e")),
        [
            "s1 → s2 RequestVote",
            "term 4 lastLogIndex 3 lastLogTerm 3",
            "term 3 → 4: s2 adopts it and clears its vote",
            "1 term 4 is current",
            "2 votedFor is null, so s2 is free to vote",
            "s1's log is more up-to-date: last term 3 > 2",
            "s2 votes for s1",
            "s2 resets its election timer",
            "s2 → s1 term 4 voteGranted true",
        ]
    );
    window.keys("e").sees("s1 → s3 RequestVote");
    assert_eq!(
        now(window.keys("e")),
        [
            "s2 → s1 RequestVote reply",
            "term 4 voteGranted true",
            "votes: s1 s2 (2 of 3, 2 needed)",
            "s1 becomes leader of term 4",
            "nextIndex starts at 4, and matchIndex at 0",
            "s1 sends AppendEntries to s2 s3",
        ]
    );
    window.keys("e").sees("s1 has already won");
}

#[test]
fn a_repair_is_followed_with_one_key() {
    for pipeline in ["on", "off"] {
        let mut window = window(&format!("{CONFLICT}; set pipeline {pipeline}"));
        window.keys("1 t");
        assert_eq!(
            step_to(&mut window, "s1 → s2 AppendEntries")[3..],
            [
                "1 term 4 is current",
                "2 s2's #3 has term 2, not 3",
                "s2 resets its election timer",
                "s2 → s1 term 4 success false"
            ]
        );
        window.keys("e").sees("s3 has no #3: its log ends at #1");
        window.keys("e").sees("nextIndex[s2] 4 → 3");
        assert_eq!(
            step_to(&mut window, "deletes"),
            [
                "s1 → s2 AppendEntries",
                "term 4 prevLogIndex 1 prevLogTerm 1",
                "entries #2-3 (term 3) leaderCommit 1",
                "1-2 term 4 is current, and s2 has #1 of term 1",
                "3 #2 has term 2, not 3: s2 deletes #2-4",
                "4 s2 appends #2-3",
                "5 commitIndex = min(1, 3) = 1",
                "s2 resets its election timer",
                "s2 → s1 term 4 success true",
            ]
        );
        window.keys("e e").sees("matchIndex[s2] 0 → 3").sees("commitIndex stays 1");
    }
}

#[test]
fn the_events_stay_in_place_while_stepping_and_going_back_shows_the_same() {
    for (nodes, width, height) in [(3, 60, 20), (9, 80, 24), (5, 120, 30), (7, 120, 36)] {
        let mut window = TestWindow::of(nodes).sized(width, height);
        window.line("set sync 1; tick 200; crash leader; restart all").keys("2 t");
        step_to(&mut window, "lastLogIndex");
        let events = window.layout().inner(Pane::Now);
        let mut steps = Vec::new();
        for _ in 0..40 {
            steps.push(now(&mut window));
            assert_eq!(window.keys("e").layout().inner(Pane::Now), events);
        }
        for lines in steps.iter().rev() {
            assert_eq!(&now(window.keys("E")), lines);
        }
        assert_eq!(now(window.keys("e")), steps[1]);
    }
}

#[test]
fn the_rpc_stays_until_the_run_moves_in_another_way() {
    for key in ["space", "s", "b", "u", "x"] {
        let mut window = TestWindow::of(5);
        window.keys("1 t 4 < 1 2 Tab Tab").sees("s1 → s4 RequestVote");
        window.keys(key).misses("lastLogIndex");
    }
}

#[test]
fn the_rpc_is_shown_however_its_message_was_delivered() {
    for keys in ["e", "2 J", "2 < 1", "Tab Enter Enter", ": step Enter", ": deliver s1->s2 Enter"] {
        for presents in [false, true] {
            let mut window = TestWindow::of(5);
            window.keys("1 t").keys(keys).app.ui.display.set_presenting(presents);
            // Beside the projector's ring, the reply takes two lines.
            window.sees("s1 → s2  RequestVote").sees("s2 → s1  term 1").sees("voteGranted true");
            window.sees("s1 → s2 RequestVote").sees("s2 → s1 term 1 voteGranted true");
        }
    }
}

#[test]
fn several_deliveries_at_once_show_no_rpc_and_esc_closes_one() {
    let mut window = TestWindow::of(5);
    window.keys("1 t").line("deliver s1->* all").misses("voteGranted");
    window
        .line("deliver s4->s1")
        .sees("voteGranted")
        .sees("x crash")
        .keys("Esc")
        .misses("voteGranted");
    window.keys("3").misses("voteGranted").keys("e").sees("voteGranted");
    window.line("until leader").misses("voteGranted");
}

#[test]
fn the_entries_of_an_append_are_shown_with_their_terms() {
    let mut window = window(
        "cluster 3; set noop off; set pipeline off; preset all term=7; preset s1 s2 log=[1 1 4 6]",
    );
    step_to(window.keys("1 t"), "entries #1-4 (terms 1 1 4 6)");
}

#[test]
fn a_repeated_request_and_a_duplicate_are_named() {
    let mut window = window("cluster 3; set pipeline off");
    window.line("elect s1; settle; flush; submit Nut=pecan; drop s1->s2").keys("2 J");
    window.sees("s1 → s2 AppendEntries (repeated)");
    window.line("settle; flush; submit Nut=almond; dup s1->s2").keys("J").misses("(repeated)");
    window.misses("(duplicate)").keys("J").sees("s1 → s2 AppendEntries (duplicate)");
}

#[test]
fn a_denied_vote_does_not_reset_the_timer() {
    let mut window = window("cluster 3; preset all term=2; preset s2 log=[2]").sized(120, 40);
    window.keys("1 t e").sees("voteGranted false").sees("s2 does not reset its election timer");
}

#[test]
fn a_reply_that_waits_for_the_disk_is_shown_again_when_it_leaves() {
    let mut window = window("cluster 3; set sync 2");
    step_to(window.keys("1 t"), "voteGranted true the reply waits for s2's disk");
    step_to(&mut window, "s2 → s1 term 1 voteGranted true");
    window.misses("the reply waits");
}

#[test]
fn faults_are_named_instead_of_a_reply() {
    TestWindow::of(3).line("cut s2->s1").keys("1 t e").sees("the reply is lost");
    let mut window = TestWindow::of(3);
    window.line("crash s2 at sync").keys("1 t e").sees("lastLogIndex").misses("voteGranted");
    assert!(now(&mut window).last().is_some_and(|line| line.starts_with("s2 crashes")));
    TestWindow::of(3)
        .keys("3 x 1 t e e")
        .sees("s1 → s3 RequestVote term 1 lastLogIndex 0 lastLogTerm 0 lost because s3 is down");
}

#[test]
fn long_numbers_stay_whole_in_ascii_on_a_small_screen() {
    let mut window = window("cluster 9; preset all term=1234567 log=[1234567]");
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    step_to(window.keys("9 t"), "s9 -> s1 AppendEntries");
    window.sees(
        "term 1234568 prevLogIndex 1 prevLogTerm 1234567 entries #2 (term 1234568) leaderCommit 0",
    );
    window.sees("4 s1 appends #2").sees("s1 -> s9 term 1234568 success true");
    assert!(now(&mut window).concat().is_ascii());
}

#[test]
fn the_details_of_a_past_delivery_show_what_now_showed() {
    let mut window = window(CONFLICT).sized(120, 40);
    let lines = step_to(window.keys("3 x 1 t"), "deletes");
    window.line("tick 300").click_on("deletes").keys("Enter").sees(&lines.join(" "));
    // The cause of the deletion is the delivery itself.
    window.keys("Esc [ Enter").sees(&lines.join(" "));
}

#[test]
fn a_text_keeps_its_lines_and_a_played_server_is_not_told_the_answer() {
    let mut window = TestWindow::shipped("figure-7");
    window.keys("e e e").sees("or space to run the clock.").sees("voteGranted");
    let mut window = TestWindow::of(3);
    window.keys("1 t e").sees("voteGranted").line("be s3").misses("voteGranted");
    window.keys("e").misses("voteGranted");
}

#[test]
fn a_rule_is_named_if_it_changed_the_outcome() {
    let mut window = TestWindow::of(5);
    window.line("break votes-counted-once; elect s1; deliver s1->s2; dup s2->s1");
    window.keys("1 < 2").misses("the rule votes-counted-once");
    window
        .keys("1 < 2")
        .sees("was violated")
        .keys("Enter")
        .sees("the rule votes-counted-once is off");

    let mut window = TestWindow::of(7).sized(120, 40);
    window.line("break votes-counted-once; elect s1; deliver s1->s2; dup s2->s1");
    window.line("deliver s2->s1 all; mend votes-counted-once; deliver s1->s3");
    window.keys("1 < 3").sees("the rule votes-counted-once was off");
}
