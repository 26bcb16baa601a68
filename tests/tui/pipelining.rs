//! What the window says about replication and elections, with and without pipelining.

use super::store::pane_text;
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use granary::play::parse_play;
use granary::session::Simulation;
use granary::tui::state::Pane;

const PAPER: &str = "set pipeline off";
const PIPELINED: &str = "set pipeline on";
const TEXTBOOK: &str = "set pipeline off; set noop off; set backtrack one";
/// s1 has to repair s3, which by Figure 2 rejects four appends.
const LOGS: &str = "preset s1 s2 log=[1 3 3 3 3]; preset s3 log=[1 2 2 2 2]";

fn window(header: &str, line: &str) -> TestWindow {
    let setup = parse_play(header).expect("a header").setup;
    let mut window = TestWindow::at(Simulation::new(setup)).sized(160, 50);
    window.line(line);
    window
}

#[test]
fn futile_retries_add_nothing_to_the_feed() {
    for fault in ["crash s4", "isolate s4", "lose s1->s4"] {
        for compaction in ["tick", "snapshot s1"] {
            let line = format!("elect s1; settle; {fault}; submit Town=Oslo; settle; {compaction}");
            let mut window = window(&format!("cluster 4; set election off; {PAPER}"), &line);
            let length = window.line("tick 9").app.simulation.feed().len();
            assert_eq!(window.line("tick 300").app.simulation.feed().len(), length, "{line}");
            window.sees("s1's append to s4 is lost");
        }
    }
    window(PAPER, "crash s3 s4 s5 s1; elect s2; tick 8")
        .sees("lost retries are not listed")
        .misses("times)");
}

#[test]
fn retries_whose_replies_are_lost_add_no_rows() {
    for before in ["tick", "crash s3; submit a=1; settle; snapshot s1; restart s3"] {
        let line = format!("elect s1; settle; {before}; cut s3->s1; submit b=2; tick 30");
        let mut window = window(&format!("cluster 3; {PAPER}"), &line);
        let rows = window.app.view().rows().len();
        assert_eq!(window.line("tick 90").app.view().rows().len(), rows, "{}", window.shown());
    }
}

#[test]
fn a_repair_without_a_rejection_is_shown_from_the_retry_until_the_logs_match() {
    let line =
        "elect s1; settle; crash s3; submit a=1; submit b=2; settle; restart s3; heartbeat s1";
    let mut window = window(&format!("cluster 3; {PAPER}"), line);
    window.sees("s1 resends #2 onwards to s3").sees("s3 is catching up").sees("s3 must check");
    window.sees_remark(1, "nextIndex for s3 is 2");
    window
        .line("deliver s1->s3")
        .sees("s3 has #1 of term 1")
        .keys("Esc")
        .sees("s3's log now matches")
        .misses("prevLogIndex");
    window.line("flush; submit c=3").misses("prevLogIndex");
    window
        .line("deliver s1->s2; deliver s2->s1")
        .keys("Esc")
        .misses("must check")
        .misses("catching up");
}

#[test]
fn repeated_probes_are_counted_apart() {
    let header = format!("cluster 3; set election off; {TEXTBOOK}; {LOGS}");
    window(&header, "elect s1; tick 40").sees("s3 rejects 4 appends").misses("repeat");
    window(&header, "set delay 2; elect s1; tick 40").sees("s3 rejects 4 appends and 4 repeats");
}

#[test]
fn a_candidate_that_asks_again_can_still_win() {
    let split = "crash s5; elect s1; elect s2; deliver s2->s4; tick 3";
    window(PIPELINED, split).line("restart s5").sees("no server can win term 1.");
    let mut paper = window(PAPER, split);
    paper.sees("as things stand, no candidate can win term 1.");
    paper.line("restart s5").misses("can win").line("tick 5").sees("leads term 1");

    let lost_votes = "elect s3; tick; drop *->s3 all";
    window(PIPELINED, lost_votes).sees("s3 cannot get enough votes to win term 1.");
    let mut paper = window(PAPER, lost_votes);
    paper.sees("will ask again").line("tick 3").sees("vote for s3 in term 1 again");
}

#[test]
fn old_entries_wait_for_a_write() {
    let mut old = window(&format!("cluster 3; {TEXTBOOK}; {LOGS}"), "elect s1; tick 40");
    old.sees("cannot commit #1-5 from before its term").sees("[c] write");
    old.line("submit a=1; settle").sees("s1 leads term 4, and all servers agree.");

    let header = format!("cluster 3; {TEXTBOOK}; preset s1 s2 term=1; preset s3 log=[1 1]");
    let mut surplus = window(&header, "elect s1; settle");
    surplus.sees("s3 has #1-2, beyond the end of the leader's log").sees("[c] write");
}

#[test]
fn no_number_of_copies_is_said_to_commit_an_old_entry() {
    for setting in [PAPER, PIPELINED] {
        let header = format!("{setting}; set noop off; preset s1 s2 log=[1 1]");
        let mut window = window(&header, "hold s1->* heartbeat; elect s1; flush");
        window.line("deliver s1->s2; deliver s2->s1").sees("even a majority").misses("needs 3");
        window.keys("1 Enter").sees("only with an entry from term 2").misses("2 of 5, 3 needed");
        window.keys("Esc Right Enter").sees("entry #2 of s1").misses("3 needed");
    }
}

#[test]
fn next_is_the_leaders_next_index() {
    let line = "elect s1; settle; isolate s5; submit a=1; settle; heal; submit b=2";
    let mut pipelined = window(PIPELINED, line);
    let variables = pane_text(pipelined.sees("next and match, pipelined"), Pane::Variables);
    assert!(variables.ends_with("nextIndex 4 4 4 4 matchIndex 2 2 2 1"), "{variables}");
    pipelined.keys("1 w").sees("this leader pipelines");
    let mut paper = window(PAPER, line);
    let variables = pane_text(paper.misses("pipelined"), Pane::Variables);
    assert!(variables.ends_with("nextIndex 3 3 3 2 matchIndex 2 2 2 1"), "{variables}");
    paper.keys("1 w").sees("only a reply changes it");
}

#[test]
fn a_reply_that_you_drop_has_a_row() {
    for setting in [PAPER, PIPELINED] {
        window(setting, "elect s1; settle; submit a=1; tick; drop s2->s1")
            .sees("s2's append reply to s1 is lost");
    }
}

#[test]
fn the_first_no_op_and_the_first_skip_cite_their_sections() {
    window(&format!("cluster 3; {PAPER}; {LOGS}"), "elect s1; settle; elect s2; settle")
        .sized(190, 70)
        .sees("a no-op of term 4 (§8)")
        .sees("back to 2 in one jump (end of §5.3)")
        .sees("a no-op of term 5")
        .misses("term 5 (§8)");
}

#[test]
fn votes_that_a_slow_network_repeats_leave_no_rows() {
    let mut slow = window(PAPER, "set delay 2; elect s1; tick 12");
    slow.sees("s1 becomes leader").misses("already counted").misses("again");
    slow.line("filter vote-ignored").sees("already counted");
}

#[test]
fn the_clock_is_slowed_for_catching_up_but_not_for_futile_retries() {
    let ticks_in_five_seconds = |faults: &str| {
        let line = format!("elect s1; settle; {faults}");
        let mut live = LiveWindow::of(window(PAPER, &line).app);
        let start = live.tick();
        live.press("Z ").run_for(5 * SECOND + SECOND / 10).tick() - start
    };
    for fault in ["crash s4", "isolate s4", "cut s4->s1", "pause s4"] {
        for compaction in ["tick", "snapshot s1"] {
            let faults = format!("{fault}; submit a=1; settle; {compaction}");
            assert_eq!(ticks_in_five_seconds(&faults), 20, "{faults}");
        }
    }
    // The append and its reply take a second each.
    assert_eq!(ticks_in_five_seconds("crash s4; submit a=1; settle; restart s4"), 14);
}

#[test]
fn timers_are_not_said_to_run_down_if_a_repeated_request_will_restart_one() {
    let line = "split 12|345; elect s1; drop s1->s2";
    window(PIPELINED, line).keys("Esc").sees("timers run down");
    window(PAPER, line).keys("Esc").sees("There is no leader").misses("timers run down");
}

#[test]
fn a_vote_in_flight_counts_after_its_voter_has_left_the_term() {
    let line = "elect s1; deliver s1->s2; drop s1->s3; elect s2; drop s2->* vote all; crash s2";
    for setting in [PAPER, PIPELINED] {
        let mut window = window(&format!("cluster 3; {setting}"), line);
        window
            .sees("s1 has 1 vote, and 1 more is on its way")
            .line("tick")
            .sees("s1 becomes leader");
    }
}

#[test]
fn retries_whose_replies_are_lost_neither_fill_the_feed_nor_get_a_wrong_count() {
    let start = "elect s1; settle; cut s3->s1; cut s4->s1; submit city=Oslo; tick 9";
    let mut window = window(TEXTBOOK, start);
    window.sees("s1 resends #1 onwards to s4 (repeatedly)").line("tick 60");
    let length = window.app.simulation.feed().len();
    window.line("tick 600").misses(" times)");
    assert_eq!(window.app.simulation.feed().len(), length);
}

#[test]
fn simultaneous_first_skips_are_all_listed() {
    let header = format!("{PAPER}; cluster 3; preset s1 log=[1 1 2 2]; preset s2 s3 log=[1]");
    let column = window(&header, "elect s1; tick 8").reading_column();
    assert_eq!(column.matches("nextIndex").count(), 2, "{column}");
}
