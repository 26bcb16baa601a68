//! The presenter view's lines about the old and the new voters.

use super::{elected, press_n_until_rest};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::milestones::{act_at_random, random_window};
use granary::ids::{Index, NodeId};
use granary::rng::{Purpose, SeededRng};
use ratatui::style::Color;

const SIZES: [(u16, u16); 2] = [(80, 24), (120, 30)];

/// The line about one set of voters.
#[derive(PartialEq, Debug)]
struct Row {
    servers: Vec<u64>,
    /// The servers that have a badge, because they have the entry or have voted.
    marked: Vec<u64>,
    count: String,
    verdict: String,
}

fn row(window: &mut TestWindow, name: &str) -> Option<Row> {
    let (area, frame) = (window.layout().reading_area?, window.frame());
    area.rows().find_map(|row| {
        let line: String = row.positions().map(|it| frame[it].symbol()).collect();
        let (count, rest) = line.strip_prefix(&format!(" {name} "))?.split_once(", ")?;
        count.split_once(" of ")?.0.parse::<u64>().ok()?;
        let names = row.positions().filter(|it| frame[*it].symbol() == "s").filter_map(|it| {
            let number = frame[(it.x + 1, it.y)].symbol().parse::<u64>().ok()?;
            Some((number, frame[it].bg != Color::Reset))
        });
        let names: Vec<_> = names.collect();
        Some(Row {
            servers: names.iter().map(|(id, _)| *id).collect(),
            marked: names.iter().filter(|(_, has_badge)| *has_badge).map(|(id, _)| *id).collect(),
            count: count.to_owned(),
            verdict: rest.split("  ").next()?.to_owned(),
        })
    })
}

#[track_caller]
fn assert_row(window: &mut TestWindow, name: &str, servers: &[u64], marked: &[u64], verdict: &str) {
    let count = format!("{} of {}", marked.len(), servers.len());
    let expected =
        Row { servers: servers.into(), marked: marked.into(), count, verdict: verdict.into() };
    assert_eq!(row(window, name), Some(expected), "{}", window.shown());
}

/// The index whose copies are counted.
fn counted_index(window: &mut TestWindow) -> Option<Index> {
    let text = window.reading_column();
    let (_, rest) = text.split_once("Copies of")?.1.split_once('#')?;
    Some(Index(rest.split([' ', ')']).next()?.parse().expect("an index")))
}

#[test]
fn each_milestone_of_a_change_shows_which_voters_have_the_entry() {
    let changes: [(u64, &str, &[u64]); 6] = [
        (3, "add s4", &[1, 2, 3, 4]),
        (4, "remove s1", &[2, 3, 4]),
        (3, "members s1 s2 s3 s4 s5", &[1, 2, 3, 4, 5]),
        (3, "members s4 s5 s6", &[4, 5, 6]),
        (5, "members s5 s6 s7 s8 s9", &[5, 6, 7, 8, 9]),
        (9, "members s1 s2", &[1, 2]),
    ];
    for (size, line, new) in changes {
        for (width, height) in SIZES {
            let mut window = elected(size, false).sized(width, height);
            window.keys("V").line(line);
            let old: Vec<_> = (1..=size).collect();
            window.press_until("n", |window| {
                let index = counted_index(window).unwrap_or_else(|| panic!("{}", window.shown()));
                let is_last = index.0 == if line.starts_with("members") { 3 } else { 2 };
                for (name, servers) in [("old", &old[..]), ("new", new)] {
                    let has_entry = |id: &u64| {
                        window
                            .view()
                            .node(NodeId(*id))
                            .is_some_and(|it| it.durable_index() >= index)
                    };
                    let holders: Vec<_> = servers.iter().copied().filter(has_entry).collect();
                    let verdict = match name {
                        "old" if is_last => "ignored".to_owned(),
                        _ => format!("needs {}", servers.len() / 2 + 1),
                    };
                    assert_row(window, name, servers, &holders, &verdict);
                }
                window.reading_column().contains("the change is complete")
            });
        }
    }
}

#[test]
fn the_members_leave_room_for_the_caption_s_main_sentence() {
    let mut window = elected(4, false);
    window.keys("V").line("members s2 s5").sees("Copies of").sees("s1 appends #2");
}

#[test]
fn the_lines_go_with_the_next_action() {
    let mut window = elected(3, false);
    press_n_until_rest(window.keys("V").line("add s4")).sees("the change is complete");
    assert_eq!(row(window.keys("c k=1 Enter"), "old"), None);
    assert_eq!(row(press_n_until_rest(&mut window), "old"), None);
    window.line("crash all; restart all; elect s2").press_until("n", |it| {
        assert_eq!(row(it, "old"), None, "{}", it.shown());
        it.reading_column().contains("have committed")
    });
}

#[test]
fn the_copies_are_counted_while_a_newcomer_is_repaired() {
    for line in ["add s4", "learner s4", "members s1 s2 s4"] {
        let mut window = elected(3, false);
        window.keys("V").line(line).keys("n").sees("Copies of");
        window.keys("e").sees("Copies of");
        window.keys("4 J").sees_remark(1, "nextIndex for s4").sees("AppendEntries");
        window.keys("n").sees("Copies of");
    }
}

#[test]
fn an_election_under_joint_shows_who_has_voted_up_to_the_win() {
    for (width, height) in SIZES {
        let line =
            "elect s1; settle; members s2 s4 s5; crash s4; crash s5; tick 3; crash s1; restart s4";
        let mut window = after(3, line).sized(width, height);
        window.keys("V 2 t").sees("Votes for s2 in term 2").assert_status(1, "down 1");
        assert_row(&mut window, "old", &[1, 2, 3], &[2], "needs 2");
        assert_row(&mut window, "new", &[2, 4, 5], &[2], "needs 2");
        assert_row(window.keys("n"), "old", &[1, 2, 3], &[2], "needs 2");
        window.press_until("n", |it| it.view().leader().is_some()).sees("Votes for s2");
        assert_row(&mut window, "old", &[1, 2, 3], &[2, 3], "needs 2");
        assert_row(&mut window, "new", &[2, 4, 5], &[2, 4], "needs 2");
        window.keys("n").sees("Copies of");
    }
}

#[test]
fn an_election_under_the_old_voters_has_only_the_usual_count() {
    let mut window = after(3, "elect s1; settle; isolate s1; members s4 s5 s6 at s1");
    window.keys("V").sees("Copies of C_old,new").sees("cut off");
    window.keys("2 t").sees_remark(2, "has 1 vote, needs 2").misses("Copies of");
}

#[test]
fn a_play_keeps_its_logs_above_the_lines() {
    let play = "cluster 3\nelect s1; settle\nmembers s3 s4 s5\nnote \"s1 has appended it.\"\nsettle\nnote \"Done.\"";
    let mut window = TestWindow::playing(play);
    window.keys("V").press_until("n", |it| it.shown().contains("s1 has appended it."));
    window.sees("LEADER").sees("no-op");
    assert_row(&mut window, "new", &[3, 4, 5], &[], "needs 2");
}

#[test]
fn with_many_servers_or_little_room_the_counts_stay() {
    for (size, width, height) in [(30, 80, 24), (12, 80, 24), (9, 60, 20), (5, 200, 50)] {
        let mut window = after(size, "elect s1; settle").sized(width, height);
        window.keys("V").line("members s1 s2 s3").sees(&format!("1 of {size}")).sees("1 of 3");
        press_n_until_rest(&mut window);
    }
}

#[test]
fn the_marks_agree_with_the_counts_and_verdicts_in_random_runs() {
    let settings = ["pipeline off", "noop off", "prevote on", "snapshot 3", "delay 1..3", "sync 1"];
    let actions = [
        "members s1 s2 s3",
        "members s2 SERVER OTHER",
        "members SERVER",
        "remove SERVER",
        "crash leader",
        "crash SERVER",
        "isolate SERVER",
        "elect SERVER",
        "heal; restart all",
        "heal; restart all; submit k=1; tick 25",
    ];
    let (mut copies, mut votes) = (0, 0);
    for seed in 0..short_or_long(7, 70) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &settings, &mut rng);
        window
            .line("elect s1; tick 12; submit k=0; tick 12; members s2 s3; tick 3; crash s1")
            .keys("V");
        for press in 0..60 {
            if press % 3 == 2 {
                act_at_random(&mut window, &actions, &mut rng);
            }
            let shown = window.keys("n").shown();
            let rows = ["old", "new"].map(|name| row(&mut window, name));
            for Row { servers, marked, count, verdict } in rows.into_iter().flatten() {
                assert_eq!(count, format!("{} of {}", marked.len(), servers.len()), "{shown}");
                let expected = format!("needs {}", servers.len() / 2 + 1);
                assert!(verdict == expected || verdict == "ignored", "{shown}");
                *if shown.contains("Copies of") { &mut copies } else { &mut votes } += 1;
            }
        }
    }
    assert!(copies > 0 && votes > 0, "{copies} rows of copies, {votes} of votes");
}
