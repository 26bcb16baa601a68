//! A log repair explains itself: the consistency check in the logs, the lines of Why, and the legend.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use crate::tui::store::band::band;
use granary::tui::toolkit::theme::{Palette, Theme};

const FIGURE_7: &str = "cluster 7
set backtrack one
preset s1 log=[1 1 1 4 4 5 5 6 6 6]
preset s2 log=[1 1 1 4 4 5 5 6 6]
preset s3 log=[1 1 1 4]
preset s4 log=[1 1 1 4 4 5 5 6 6 6 6]
preset s5 log=[1 1 1 4 4 5 5 6 6 6 7 7]
preset s6 log=[1 1 1 4 4 4 4]
preset s7 log=[1 1 1 2 2 2 3 3 3 3 3]
";

/// s1 has just won, and its first appends are in flight.
fn figure_7() -> TestWindow {
    let mut window = TestWindow::playing(FIGURE_7).without_colors();
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window
}

/// Figure 7 after this many rounds of appends, with their replies in flight.
fn after_rounds(rounds: usize) -> TestWindow {
    let mut window = figure_7();
    window.line("deliver s1->* append all");
    for _ in 1..rounds {
        window.line("deliver *->s1 append-reply all; deliver s1->* append all");
    }
    window
}

/// s1 leads five servers, and x=1 is committed.
fn with_committed_write() -> TestWindow {
    let mut window = TestWindow::playing("cluster 5\nset election off\n").without_colors();
    window.line("elect s1; settle; submit x=1; settle");
    window
}

/// The column of the mark in a server's row.
fn mark(window: &mut TestWindow, server: &str) -> Option<usize> {
    let row: Vec<_> = window.row(server).chars().collect();
    let start = row.iter().position(|sign| *sign == '»');
    (0..row.len()).find(|x| row[*x] == '«' || (row[*x] == '✓' && start.is_some_and(|it| it < *x)))
}

#[test]
fn the_mark_walks_left_with_each_rejection_in_both_logs() {
    let mut window = figure_7();
    for index in (3..=10).rev() {
        window.keys("7").sees(&format!("s1▸s7: prevLogIndex {index}, prevLogTerm"));
        let row = window.row("s7");
        assert!(row.contains("matchIndex 0") || row.contains(" ? "), "{}", window.shown());
        window.line("deliver s1->s7 append").keys("7");
        let column = Some(32 + 3 * (index - 1));
        assert_eq!([mark(&mut window, "s1"), mark(&mut window, "s7")], [column; 2]);
        assert_eq!(window.row("s7").contains(" no"), index > 3, "{}", window.shown());
        window.line("deliver s7->s1 append-reply").keys("Esc");
    }
    window.line("settle").misses("»").misses("prevLogIndex");
    window.keys("K").sees("10 keys");
    let counts: Vec<_> = window.view().nodes().map(|node| node.store().iter().len()).collect();
    assert_eq!(counts, [10; 7]);
}

#[test]
fn the_sixth_round_of_figure_7_tells_the_whole_story_in_80_columns() {
    let mut window = after_rounds(6).sized(80, 27);
    window.keys("7").sees("s1▸s7: prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2");
    for (server, cell, verdict) in
        [("s3", "»·«", "has no #5"), ("s6", "»4✓", "✗ old #6-7"), ("s7", "!2«", "no: 2, not 4")]
    {
        let row = window.row(server);
        assert!(row.contains(cell) && row.contains(verdict), "{}", window.shown());
    }
    assert_eq!(mark(&mut window, "s2"), None);
    for line in [
        "s6 deleted #6-7. The leader's #6 was different",
        "s6 deletes #6-7, appends s1's #6-11",
        "its #6 was from term 4, not 5, and was never committed (§5.3)",
        "s7 rejects 6 appends from s1; the last: #5 has term 2, not 4",
        "s1 will check #4 if it hears this (§5.3)",
    ] {
        window.sees(line);
    }
    window.misses("nextIndex back").misses("cannot advance").misses("follows s1");
    // A smaller window loses the oldest rows of Why, but keeps the check, the deletion and the newest reason.
    let mut window = window.sized(80, 24);
    window.sees("prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2");
    window.sees("s6 deleted #6-7. The leader's #6 was different");
    window.sees("s7 rejects 6 appends from s1; the last: #5 has term 2, not 4");
    window.sees("s1 will check #4 if it hears this (§5.3)");
    let mut window = window.sized(80, 45);
    window.sees("s3 rejects 6 appends from s1; the last: it has no #5");
    window.sees("s6 rejects 5 appends from s1; the last: #6 has term 4, not 5");
}

#[test]
fn the_check_is_readable_in_a_small_window_in_ascii_and_in_the_presenter() {
    let mut window = after_rounds(6).sized(60, 20);
    window.keys("7").sees("✗ s4 deleted old #11, s5 #11-12, s6 #6-7");
    assert!(window.row("s7").contains("!2«") && window.row("s7").contains(" no"));
    assert!(window.row("s3").contains("has no #5"));
    window
        .line("deliver s6->s1 append-reply")
        .keys("Esc")
        .sees("prevLogIndex 5, prevLogTerm 4; s7's is 2");
    let mut window = window.sized(80, 24);
    window
        .keys("V")
        .sees("prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2")
        .sees("no: 2, not 4");
    window.keys("V").app.preferences.theme = Theme::new(Palette::Never, true);
    window.sees("!2<").sees("no: 2, not 4").sees("s1>s7: prevLogIndex 5").misses("»");
}

#[test]
fn appends_that_follow_each_other_are_not_a_repair() {
    let mut window = with_committed_write();
    window.line("submit x=2; submit x=3; submit x=4").misses("»");
    assert_eq!(band(&mut window)[1..], ["all 5  x=1"]);
    // Until the first of them is lost.
    window.line("drop s1->s3 append").keys("Esc").sees("#3, term 1; s3 must check");
    assert!(window.row("s3").contains("»·«"), "{}", window.shown());
}

#[test]
fn a_rejection_that_the_log_has_overtaken_is_not_marked() {
    let mut window = with_committed_write();
    window.line("submit x=2; submit x=3; hold s3->s1");
    let appends = window.view().messages_in_flight().filter(|flight| flight.envelope.to.0 == 3);
    let [first, second] = appends.map(|flight| flight.number).collect::<Vec<_>>()[..] else {
        panic!("two appends are in flight")
    };
    window.line(&format!("deliver {second}")).sees("  s3 has no #3");
    window.line(&format!("deliver {first}")).misses("  s3 has no #3");
}

#[test]
fn the_check_is_shown_while_the_stale_leader_under_repair_is_selected() {
    let mut window = with_committed_write();
    window.line("isolate s1; submit s1 x=2; elect s2; settle; heal; heartbeat s2").keys("1");
    window.sees("s1  ☆ stale").sees("#3, term 2; s1 must check");
    assert!(window.row("s1").contains("▸#") && !window.row("s2").contains("▸#"));
}

#[test]
fn a_next_index_is_never_shown_as_a_timer() {
    let line = "elect s1; settle; crash s3; submit set x 1; settle; restart s3; heartbeat s1; \
                deliver s1->s3; deliver s3->s1; crash s3; tick 2";
    after(3, line).sees("term timer").misses("▸#");
}

#[test]
fn a_repair_made_with_keys_explains_the_jump_and_the_late_rejection() {
    let keys = "1 t sssss i c Enter c Enter 2 t sssss c Enter ssss 3 t sssss H sss";
    TestWindow::of(5)
        .keys(keys)
        .sees("without an answer s1 rejects s3's append: #3 has term 1, not 2")
        .sees("steps down as leader because s2 sent a higher term")
        .keys("/ rejects Enter n")
        .sees("s3 will check #1 if it hears this; a hint in the reply lets it jump back past #2");
    // At 80x24, the row before the first rejection has scrolled out.
    for (height, row_before) in [(24, ""), (27, "without an answer ")] {
        let mut window = pipelined_after(5, "").sized(80, height);
        window.keys(keys).sees(&format!("{row_before}s1 rejects s3's append: it has no #4"));
        window.keys("ss").sees("s1 rejects 2 appends from s3; the last: #3 has term 1, not 2");
        window.sees(
            "s3 will check #1 if it hears this; a hint in the reply lets it jump back past #2",
        );
        window.keys("s").sees("3 appends").sees("s3 has already gone back to check #1");
    }
}

#[test]
fn the_second_line_of_a_refusal_does_not_repeat_the_first() {
    let mut window = TestWindow::playing(FIGURE_7);
    window
        .line("elect s1; deliver s1->s5 vote all")
        .sees("s1's log is behind last term 6 < 7 (§5.4.1)");
}

#[test]
fn an_append_that_waits_at_a_paused_server_does_not_hide_the_stores() {
    let mut window = with_committed_write();
    window.line("isolate s3; submit x=2; settle; heal; heartbeat s1").sees("s3 must check");
    window.line("pause s3; tick 20").misses("must check");
    assert_eq!(band(&mut window)[1..], ["s1,2,4,5  x=2", "s3  x=1"]);
}

#[test]
fn a_long_log_scrolls_to_the_check() {
    let log = |term: &str| format!("[{}{}]", "1 ".repeat(5), format!("{term} ").repeat(30));
    let play = format!("cluster 3\npreset s1 s2 log={}\npreset s3 log={}\n", log("3"), log("2"));
    let mut window = TestWindow::playing(&play).without_colors();
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window.line("deliver s1->s3 append; deliver s3->s1 append-reply").keys("3");
    window.sees("prevLogIndex 35,");
    assert!(window.row("s1").contains("»3«") && window.row("s3").contains("»2«"));
    window.keys("Esc").sees("prevLogIndex 5,");
    assert!(window.row("s1").contains("»1«") && window.row("s3").contains("»1«"));
}

#[test]
fn routine_stays_only_while_it_is_the_newest_line_and_the_filter_finds_it() {
    let mut window = after_rounds(1);
    window.line("deliver s7->s1 append-reply").sees("s1 sets s7's nextIndex back to 10");
    window.line("deliver s1->s7 append").keys("Esc").misses("nextIndex back");
    window.line("filter backed-off").sees("s1 sets s7's nextIndex back to 10");
    window.line("filter has no #10").sees("s2 rejects s1's append: it has no #10");
}

#[test]
fn a_second_repair_of_the_same_follower_gets_a_line_of_its_own() {
    let mut window = with_committed_write().sized(120, 60);
    for _ in 0..2 {
        window.line("isolate s3; submit x=2; settle; heal; settle");
    }
    window
        .sees("s3 rejects s1's append: it has no #3")
        .sees("s3 rejects s1's append: it has no #4");
}

#[test]
fn every_kind_of_refusal_has_its_reason_in_its_own_line() {
    for (line, refusal) in [
        ("elect s2 s3; flush", "s1 s2 s4 s5 refuse to vote for s3: they voted for s2"),
        ("elect s2 s3; flush", "s3 refuses to vote for s2: it voted for itself"),
        ("isolate s5; submit x=2; settle; heal; elect s5; flush", "s5's log is shorter"),
        ("isolate s1; elect s2; settle; heal; heartbeat s1; flush", "append: term 1 is stale"),
        ("submit s2 x=5", "s2 refuses x=5: it is not the leader"),
        ("crash s1; submit x=5", "no server takes x=5: there is no leader"),
    ] {
        let mut window = with_committed_write().sized(80, 60);
        window.line(line).line("crash s4").sees(refusal);
    }
}

#[test]
fn elections_of_one_tick_are_one_line_and_a_win_names_its_votes() {
    // At 80x24, the rows of the first commit push the win out.
    for (height, line) in [(24, "until event leader"), (27, "flush")] {
        let mut window = TestWindow::of(5).sized(80, height);
        window.keys("1 t 3 t 5 t").sees("s1 s3 s5 start elections for term 1");
        window.line(line).sees("s1 becomes leader of term 1 with the votes of s1, s2 and s4");
        window.misses("s1 has 3 of 5 votes").line("set delay 2").misses("because");
    }
}

#[test]
fn a_write_to_disk_says_what_is_written_and_what_waits_for_it() {
    let mut window = with_committed_write();
    window.line("set sync 2; submit x=2; deliver s1->s2 append");
    window.sees("s2 is writing #3 to disk").sees("and cannot reply before that write");
}

#[test]
fn every_entry_after_a_conflict_is_marked_as_one() {
    let mut window = with_committed_write();
    window.line("isolate s1; submit s1 x=2; submit s1 x=3; elect s2; settle");
    assert!(window.row("s1").contains("!1  x=2   !1  x=3"), "{}", window.shown());
    window.keys("1 Right").sees("#4").sees("a conflict");
}

#[test]
fn the_headings_name_a_lagging_store_and_the_column_of_next_indexes() {
    let mut window = with_committed_write().sized(80, 21);
    window.misses("lags").misses("term next");
    window.line("isolate s3; submit x=2; settle").sees("◂ lags");
    window.line("heal; until event backed-off s1").sees("term next");
    window.line("drop s1->s3 append").sees("term next").sees("▸#3");
}

#[test]
fn an_idle_network_has_no_lines() {
    for nodes in [3, 5] {
        let shown = TestWindow::of(nodes).line("elect s1; settle").shown();
        assert!(!shown.chars().any(|sign| ('\u{2801}'..='\u{28ff}').contains(&sign)), "{shown}");
    }
}

#[test]
fn only_a_leader_that_lowers_next_index_is_said_to_go_back() {
    for (rule, goes_back) in [("", true), ("break next-backs-off", false)] {
        let play = format!("cluster 3; set pipeline off; preset s1 log=[1 1 1]\n{rule}");
        let mut window = TestWindow::playing(&play).sized(140, 40);
        window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all; crash s2");
        window.line("deliver s1->s3 all; deliver s3->s1 all").line("filter backed-off");
        window.sees(if goes_back { "s3's nextIndex back to 1" } else { "s3's nextIndex to 4" });
    }
}

#[test]
fn no_mark_of_a_check_is_left_at_rest() {
    let lag = "elect s1; settle; isolate s3; submit a=1 b=2; settle; elect s2; settle";
    let conflict =
        "elect s1; settle; isolate s1; submit s1 a=1; elect s2; settle; submit s2 a=2; settle";
    let faults =
        ["heal", "heal; isolate s5", "heal; crash s4", "heal; split 123|45", "heal; crash s4 s5"];
    for (line, fault) in [lag, conflict].into_iter().flat_map(|it| faults.map(|fault| (it, fault)))
    {
        for (start, keys) in [(after as fn(_, _) -> _, ""), (pipelined_after, ""), (after, "V")] {
            let mut window = start(5, line).without_colors();
            window.line("set election off").line(fault).keys(keys);
            let mut has_shown_check = false;
            let mut moments = Vec::new();
            window.press_until("n", |window| {
                has_shown_check |= window.shown().contains('»');
                moments.push(window.app.simulation.history().here());
                matches!(moments[..], [.., previous, last] if previous == last)
            });
            assert!(has_shown_check || line == lag, "{fault}");
            window.misses("»").misses("«").misses("prevLogIndex").misses("▸#");
        }
    }
}
