//! A log repair explains itself: the consistency check in the logs, the lines of Now, and the legend.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::{Highlight, Mark, Part};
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

/// The index that is highlighted in a server's log, and how.
fn highlight(window: &mut TestWindow, server: u64) -> Option<(u64, Highlight)> {
    let entries = window.entries_of(server);
    let mut marked = entries.iter().filter_map(|it| Some((it.indexes.clone(), it.highlight?)));
    let (indexes, highlight) = marked.next()?;
    assert!(indexes.start() == indexes.end() && marked.next().is_none(), "{}", window.shown());
    Some((indexes.start().0, highlight))
}

/// Whether any entry is highlighted.
fn shows_check(window: &mut TestWindow) -> bool {
    window.rows().entries.iter().any(|entry| entry.highlight.is_some())
}

#[test]
fn the_mark_walks_left_with_each_rejection_in_both_logs() {
    let mut window = figure_7();
    for index in (3..=10).rev() {
        window.keys("7").sees(&format!("s1▸s7: prevLogIndex {index}, prevLogTerm"));
        // Nothing tells the outcome before s7 has made the check.
        assert_eq!(highlight(&mut window, 7), Some((index, Highlight::Subject)));
        assert_eq!(window.sees("s7 must check").text_of(Part::Remark(NodeId(7))), "");
        window.line("deliver s1->s7 append").keys("7");
        let outcome = if index > 3 { Highlight::Rejected } else { Highlight::Subject };
        assert_eq!(highlight(&mut window, 1), Some((index, Highlight::Subject)));
        assert_eq!(highlight(&mut window, 7), Some((index, outcome)));
        if index > 3 {
            window.sees_remark(7, ", not ");
        }
        // The first append was pipelined, so nextIndex has run ahead of it.
        if index < 10 {
            window.sees_remark(1, &format!("nextIndex for s7 is {}", index + 1));
        }
        window.line("deliver s7->s1 append-reply").keys("Esc");
    }
    assert!(!shows_check(window.line("settle").misses("prevLogIndex")));
    window.keys("K").sees("10 keys");
    let counts: Vec<_> = window.view().nodes().map(|node| node.store().iter().len()).collect();
    assert_eq!(counts, [10; 7]);
}

#[test]
fn the_sixth_round_of_figure_7_tells_the_whole_story_in_80_columns() {
    let mut window = after_rounds(6).sized(80, 27);
    window.keys("7").sees("s1▸s7: prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2");
    window.sees_remark(3, "has no #5").sees_remark(7, "2, not 4");
    window.sees_remark(4, "#11").sees_remark(5, "#11-12").sees_remark(6, "#6-7");
    let [compared, rejected] = [Highlight::Subject, Highlight::Rejected].map(|it| Some((5, it)));
    let highlights = [1, 2, 6, 7].map(|server| highlight(&mut window, server));
    assert_eq!(highlights, [compared, None, compared, rejected]);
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
    // A smaller window loses the oldest rows of Now, but keeps the check, the deletion and the newest reason.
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
    window.keys("7").sees_remark(3, "has no #5").sees("s6 deletes #6-7");
    assert_eq!(highlight(&mut window, 7), Some((5, Highlight::Rejected)));
    let caption = "prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2";
    window.line("deliver s6->s1 append-reply").keys("Esc").sees(caption);
    let mut window = window.sized(80, 24);
    window.keys("V").sees(caption).sees_remark(7, "2, not 4");
    window.keys("V").app.preferences.theme = Theme::new(Palette::Never, true);
    window.sees(">4<").sees_remark(7, "2, not 4").sees("s1>s7: prevLogIndex 5");
}

#[test]
fn appends_that_follow_each_other_are_not_a_repair() {
    let mut window = with_committed_write();
    assert_eq!(window.line("submit x=2; submit x=3; submit x=4").picture().comparison, None);
    // Until the first of them is lost.
    window.line("drop s1->s3 append").keys("Esc");
    assert_eq!(highlight(&mut window, 1), Some((3, Highlight::Subject)));
    window
        .sees_remark(1, "nextIndex for s3 is 6")
        .sees("prevLogIndex 3, prevLogTerm 1; s3 must check");
    window.sees("x=4 at s1");
    // The Clients pane takes the requests out of the client's line.
    let mut large = TestWindow { app: window.app.clone(), size: (120, 40) };
    assert_eq!(large.keys("K").shown().matches("s3 must check").count(), 1, "{}", large.shown());
    let checked = window.picture().comparison.map(|it| (it.receiver.0, it.index.0));
    assert_eq!(checked, Some((3, 3)));
}

#[test]
fn a_rejection_that_the_log_has_overtaken_is_not_marked() {
    let mut window = with_committed_write();
    window.line("submit x=2; submit x=3; hold s3->s1");
    let appends = window.view().messages_in_flight().filter(|flight| flight.envelope.to.0 == 3);
    let [first, second] = appends.map(|flight| flight.number).collect::<Vec<_>>()[..] else {
        panic!("two appends are in flight")
    };
    window.line(&format!("deliver {second}")).sees_remark(3, "has no #3");
    window.line(&format!("deliver {first}"));
    assert_eq!(window.text_of(Part::Remark(NodeId(3))), "", "\n{}", window.shown());
}

#[test]
fn the_check_is_shown_while_the_stale_leader_under_repair_is_selected() {
    let mut window = with_committed_write();
    window.line("isolate s1; submit s1 x=2; elect s2; settle; heal; heartbeat s2").keys("1");
    window.assert_status(1, "LEADER 1 stale").sees_remark(2, "nextIndex for s1 is 4");
    for server in [1, 2] {
        assert_eq!(highlight(&mut window, server), Some((3, Highlight::Subject)));
    }
    window.sees("prevLogIndex 3, prevLogTerm 2; s1 must check");
}

#[test]
fn a_repair_made_with_keys_explains_the_jump_and_the_late_rejection() {
    let keys = "1 t sssss i c Enter c Enter 2 t sssss c Enter ssss 3 t sssss H sss";
    TestWindow::of(5)
        .keys(keys)
        .sees("s1 rejects s3's append: #3 has term 1, not 2")
        .sees("steps down as leader because s2 sent a higher term")
        .keys("/ rejects Enter n")
        .sees("s3 will check #1 if it hears this; a hint in the reply lets it jump back past #2");
    for height in [24, 30] {
        let mut window = pipelined_after(5, "").sized(80, height);
        window.keys(keys).sees_remark(1, "has no #4").sees("s1 rejects s3's append: it has no #4");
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
fn an_append_that_waits_at_a_paused_server_shows_no_check() {
    let mut window = with_committed_write();
    window.line("isolate s3; submit x=2; settle; heal; heartbeat s1").sees("s3 must check");
    window.line("pause s3; tick 20").misses("must check");
    assert!(!shows_check(&mut window));
}

#[test]
fn a_long_log_shows_the_entry_that_is_checked() {
    let log = |term: &str| format!("[{}{}]", "1 ".repeat(5), format!("{term} ").repeat(30));
    let play = format!("cluster 3\npreset s1 s2 log={}\npreset s3 log={}\n", log("3"), log("2"));
    let mut window = TestWindow::playing(&play).without_colors();
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window.line("deliver s1->s3 append; deliver s3->s1 append-reply").keys("3");
    window.sees("prevLogIndex 35,");
    let indexes = |window: &mut TestWindow| [1, 3].map(|it| highlight(window, it).map(|it| it.0));
    assert_eq!(indexes(&mut window), [Some(35); 2]);
    window.keys("Esc").sees("prevLogIndex 5,");
    assert_eq!(indexes(&mut window), [Some(5); 2]);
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
    for (height, line) in [(24, "until event leader"), (36, "flush")] {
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
    let conflicts = window.entries_of(1).into_iter().filter(|it| it.mark == Some(Mark::Conflict));
    assert_eq!(conflicts.map(|entry| entry.text).collect::<Vec<_>>(), ["x=2", "x=3"]);
    window.keys("1 Right").sees("#4").sees("a conflict");
}

#[test]
fn next_index_is_shown_from_the_rejection_on() {
    let mut window = with_committed_write().sized(80, 21);
    window.line("isolate s3; submit x=2; settle").misses("nextIndex");
    window.line("heal; until event backed-off s1").sees_remark(1, "nextIndex for s3 is 3");
}

#[test]
fn an_idle_network_shows_no_message() {
    let rows = TestWindow::of(5).line("elect s1; settle").rows();
    assert!(!rows.labels.iter().any(|label| matches!(label.part, Part::Message(_))));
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
                has_shown_check |= shows_check(window);
                moments.push(window.app.simulation.history().here());
                matches!(moments[..], [.., previous, last] if previous == last)
            });
            assert!(has_shown_check || line == lag, "{fault}");
            assert!(!shows_check(window.misses("prevLogIndex").misses("nextIndex for")));
        }
    }
}
