//! The presenter view's picture of the old and the new voters.

use super::{elected, press_n_until_rest};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::milestones::{act_at_random, random_window};
use granary::ids::{Index, NodeId};
use granary::rng::{Purpose, SeededRng};

const SIZES: [(u16, u16); 2] = [(80, 24), (120, 30)];

/// A row of the picture.
#[derive(PartialEq, Debug)]
struct Row {
    servers: Vec<u64>,
    /// The servers that are marked as having the entry, or as having voted.
    marked: Vec<u64>,
    count: String,
    verdict: String,
}

fn row(window: &mut TestWindow, name: &str) -> Option<Row> {
    let shown = window.shown();
    let mut lines = shown.lines().skip_while(|line| !line.starts_with(&format!(" {name}  ")));
    let [first, second]: [Vec<char>; 2] =
        [lines.next()?, lines.next()?].map(|it| it.chars().collect());
    let count_at = first.len() - "1 of 3".len();
    let names = (7..count_at).filter(|x| first[*x] == 's');
    let id = |x: usize| u64::from(first[x + 1].to_digit(10).expect("a server's number"));
    let marks = (7..count_at.min(second.len())).filter(|x| ['✓', '#', 'h'].contains(&second[*x]));
    let nearest_name = |mark: usize| names.clone().min_by_key(|x| x.abs_diff(mark));
    let marked: Vec<_> = marks.filter_map(nearest_name).collect();
    let is_marked = |x: &usize| marked.contains(x);
    Some(Row {
        servers: names.clone().map(id).collect(),
        marked: names.filter(is_marked).map(id).collect(),
        count: first[count_at..].iter().collect(),
        verdict: second.iter().skip(count_at).collect(),
    })
}

#[track_caller]
fn assert_row(window: &mut TestWindow, name: &str, servers: &[u64], marked: &[u64], verdict: &str) {
    let count = format!("{} of {}", marked.len(), servers.len());
    let expected =
        Row { servers: servers.into(), marked: marked.into(), count, verdict: verdict.into() };
    assert_eq!(row(window, name), Some(expected), "{}", window.shown());
}

/// The index whose copies the picture counts.
fn counted_index(window: &mut TestWindow) -> Option<Index> {
    let shown = window.shown();
    let (_, number) = shown.lines().find(|line| line.contains("Copies of"))?.split_once('#')?;
    Some(Index(number.trim_end_matches(')').parse().expect("an index")))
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
                    let needed = servers.len() / 2 + 1;
                    let verdict = match name {
                        "old" if is_last => "ignored".to_owned(),
                        _ if holders.len() >= needed => "✓ majority".to_owned(),
                        _ => format!("needs {needed}"),
                    };
                    assert_row(window, name, servers, &holders, &verdict);
                }
                window.misses("nextIndex for").shown().contains("the change is complete")
            });
        }
    }
}

#[test]
fn a_copy_is_not_marked_like_a_committed_entry() {
    for line in ["members s2 s5", "add s5", "members s2 s5; tick; crash s2"] {
        let mut window = elected(4, false);
        window.keys("V").line(line).sees("has #2").misses("✓ #").misses("✓ down");
    }
}

#[test]
fn the_picture_goes_with_the_next_action() {
    let mut window = elected(3, false);
    press_n_until_rest(window.keys("V").line("add s4")).sees("the change is complete");
    assert_eq!(row(window.keys("c k=1 Enter"), "old"), None);
    assert_eq!(row(press_n_until_rest(&mut window), "old"), None);
    window.line("crash all; restart all; elect s2").press_until("n", |it| {
        assert_eq!(row(it, "old"), None, "{}", it.shown());
        it.shown().contains("have committed")
    });
}

#[test]
fn a_newcomer_is_shown_in_a_repair_only_while_the_user_follows_it() {
    for line in ["add s4", "learner s4", "members s1 s2 s4"] {
        let mut window = elected(3, false);
        window.keys("V").line(line).keys("n").sees("Copies of").misses("nextIndex for");
        window.keys("e").sees("Copies of");
        window.keys("4 J").sees("nextIndex for s4").misses("Copies of");
        window.keys("n").sees("Copies of");
    }
}

#[test]
fn an_election_under_joint_shows_who_has_voted_up_to_the_win() {
    for (width, height) in SIZES {
        let line =
            "elect s1; settle; members s2 s4 s5; crash s4; crash s5; tick 3; crash s1; restart s4";
        let mut window = after(3, line).sized(width, height);
        window.keys("V 2 t").sees("Votes for s2 in term 2").sees("down");
        assert_row(&mut window, "old", &[1, 2, 3], &[2], "needs 2");
        assert_row(&mut window, "new", &[2, 4, 5], &[2], "needs 2");
        assert_row(window.keys("n").sees("voted"), "old", &[1, 2, 3], &[2], "needs 2");
        window.press_until("n", |it| it.view().leader().is_some()).sees("Votes for s2");
        assert_row(&mut window, "old", &[1, 2, 3], &[2, 3], "✓ majority");
        assert_row(&mut window, "new", &[2, 4, 5], &[2, 4], "✓ majority");
        window.keys("n").sees("Copies of");
    }
}

#[test]
fn an_election_under_the_old_voters_has_the_usual_picture() {
    let mut window = after(3, "elect s1; settle; isolate s1; members s4 s5 s6 at s1");
    window.keys("V").sees("Copies of C_old,new").sees("cut off");
    window.keys("2 t").sees("s2 has 1 of 3 votes").misses("Copies of");
}

#[test]
fn a_chosen_scene_stays_during_a_change() {
    let mut window = elected(3, false);
    window.keys("V v").line("add s4").misses("Copies of");
}

#[test]
fn a_play_keeps_its_logs_beside_the_picture() {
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
                let needed = servers.len() / 2 + 1;
                let expected = if marked.len() < needed {
                    format!("needs {needed}")
                } else {
                    "✓ majority".to_owned()
                };
                assert!(verdict == expected || verdict == "ignored", "{shown}");
                *if shown.contains("Copies of") { &mut copies } else { &mut votes } += 1;
            }
        }
    }
    assert!(copies > 0 && votes > 0, "{copies} rows of copies, {votes} of votes");
}
