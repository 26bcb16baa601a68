//! When room is short, older entries lose their commands, then fold, and then leave on the left.

use super::{bounds, commands_of, entry_at, marked};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, NodeId};
use granary::rng::{Purpose, SeededRng};
use granary::tui::toolkit::picture::placed::{Form, Highlight, Mark};

const COMMANDS: [&str; 9] = [
    "a=1",
    "n=42",
    "tea=mint",
    "user=alice",
    "balance=100",
    "city=Johannesburg",
    "greeting=good_morning",
    "session_token=abcdef1234567890",
    "del a",
];

/// The first and the last index of each piece of a server's log.
fn pieces(window: &mut TestWindow, server: u64) -> Vec<(u64, u64)> {
    window.entries_of(server).iter().map(bounds).collect()
}

/// Checks each piece of a server's row against its log.
fn check_row(window: &mut TestWindow, server: u64) {
    for entry in window.entries_of(server) {
        let node = window.view().node(NodeId(server)).expect("it has a row");
        let (first, last) = bounds(&entry);
        let is_in_bar = matches!(entry.form, Form::BarStart | Form::Bar);
        let is_true = (first..=last).map(Index).all(|index| {
            node.log().term_at(index) == entry.term && is_in_bar == (index <= node.commit_index())
        });
        assert!(is_true, "{entry:?}\n{}", window.shown());
    }
}

#[test]
fn at_every_length_folds_are_true_and_the_commands_are_the_newest_writes() {
    let mut fold_count = 0;
    for seed in 0..short_or_long(8, 40) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let (width, height) =
            [(80, 24), (120, 30), (100, 30), (80, 24)][usize::try_from(seed % 4).unwrap()];
        let servers = 3 + seed % 7;
        let mut window = after(servers, "set election off; elect s1; settle").sized(width, height);
        window.keys(if seed % 3 == 2 { "V" } else { "" });
        let mut writes = Vec::new();
        for length in 1..=60 {
            check_row(&mut window, 1);
            let (row, commands) = (pieces(&mut window, 1), commands_of(&mut window, 1));
            assert_eq!(row.last().map(|(_, last)| *last), Some(length), "\n{}", window.shown());
            let mut shown = window.entries_of(1);
            shown.retain(|entry| entry.text != "no-op" && commands.contains(&entry.text));
            let shown: Vec<_> = shown.iter().map(|entry| bounds(entry).0).collect();
            let has_newest = writes.ends_with(&shown) && shown.last() == writes.last();
            assert!(has_newest, "\n{}", window.shown());
            fold_count += row.iter().filter(|(first, last)| first < last).count();
            // Every other run has several terms.
            if seed % 2 == 1 && length % 7 == 0 {
                window.line(&format!("elect s{}; settle", 1 + length % 3));
            } else {
                let command = COMMANDS[usize::try_from(rng.range(0..=8)).unwrap()];
                window.line(&format!("submit {command}; settle"));
                writes.push(length + 1);
            }
        }
    }
    assert!(fold_count > 400, "only {fold_count} folds were drawn");
}

#[test]
fn the_agreed_beginning_folds_into_one_piece_per_term() {
    let mut window = after(5, "elect s1; settle; submit user=alice city=paris a=1 b=2; settle");
    window.line("elect s2; settle; submit a=1 user=dominique pet=cockatiel town=Ulm; settle");
    assert_eq!(pieces(&mut window, 1), [(1, 5), (6, 8), (9, 9), (10, 10)], "{}", window.shown());
    assert_eq!(commands_of(&mut window, 1), ["pet=cockatiel", "town=Ulm"]);
}

#[test]
fn a_fold_is_in_the_bar_only_if_its_server_has_committed_all_of_it() {
    let mut window = after(5, "elect s1; settle; submit a=1 b=2; settle; crash s3 s4; isolate s5");
    window.line("repeat 9: submit s1 city=paris$i").line("settle");
    let [committed, open] = [1, 4].map(|index| entry_at(&mut window, 2, index));
    assert_eq!((bounds(&committed), committed.form), ((1, 3), Form::BarStart));
    assert_eq!((bounds(&open), open.form), ((4, 10), Form::Card));
    assert_eq!(pieces(&mut window, 5), [(1, 3)]);
    window.line("restart s3; heal; tick 9");
    for server in [1, 2, 3, 5] {
        check_row(&mut window, server);
    }
}

#[test]
fn a_fold_ends_at_each_commit_index() {
    let mut window = after(3, "elect s1; tick 5; repeat 20: submit city=paris$i");
    window.line("settle; cut s2->s1; cut s3->s1").line("repeat 6: submit s1 town=oslo$i");
    window.line("tick 3");
    for server in 1..=3 {
        assert_eq!(pieces(&mut window, server)[0], (1, 21), "{}", window.shown());
        assert_eq!(marked(&mut window, server, Mark::Committed), [21]);
        check_row(&mut window, server);
    }
}

#[test]
fn an_entry_that_is_selected_or_compared_leaves_its_fold() {
    let mut window = after(3, "elect s1; settle; repeat 20: submit city=paris$i");
    assert_eq!(pieces(window.line("settle"), 1)[0], (1, 19));
    window.keys("Right");
    for number in (1..=20).rev() {
        assert_eq!(entry_at(&mut window, 1, number + 1).text, format!("city=paris{number}"));
        window.keys("Left");
    }
    let mut window = after(3, "elect s1; settle; submit a=1 b=2 c=3; settle; isolate s3");
    window.line("repeat 20: submit city=paris$i").line("settle");
    assert_eq!(bounds(&entry_at(&mut window, 1, 4)), (1, 4));
    let compared = entry_at(window.line("heal; heartbeat s1"), 1, 4);
    assert_eq!((bounds(&compared), compared.highlight), ((4, 4), Some(Highlight::Subject)));
}

#[test]
fn typed_logs_fold_only_if_they_do_not_fit() {
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1 1 1 1 2 2 2 2 2 3]\n");
    window.line("elect s1; settle; submit x=1; settle");
    assert_eq!(pieces(&mut window, 1), (1..=12).map(|it| (it, it)).collect::<Vec<_>>());
    assert_eq!(commands_of(&mut window, 1), ["x=1"]);
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1x30 2x20]\n");
    assert_eq!(pieces(window.line("elect s1; settle"), 1), [(1, 30), (31, 50), (51, 51)]);
}

#[test]
fn going_back_shows_the_logs_as_they_were() {
    let mut window = after(5, "elect s1; settle");
    let mut rows = Vec::new();
    for command in COMMANDS.iter().rev().chain(&COMMANDS) {
        window.line(&format!("submit {command}; tick 4"));
        rows.push(window.entries_of(2));
    }
    for expected in rows.into_iter().rev() {
        assert_eq!(window.entries_of(2), expected);
        window.keys("u u");
    }
}

#[test]
fn each_server_that_deletes_an_entry_has_a_remark() {
    let mut window =
        after(5, "elect s1; settle; submit user=alice city=paris; settle; split 12|345");
    window.line("submit s1 user=dominique; elect s3; settle; submit s3 user=carol; settle; heal");
    window.press_until("n", |window| window.picture().rows[1].log.deleted.is_some());
    for server in [1, 2] {
        window.sees_remark(server, "deleted").sees_remark(server, "#4");
    }
}

#[test]
fn the_legend_stays_in_its_place_while_the_logs_grow() {
    for (servers, width) in [(5, 80), (9, 80), (5, 120)] {
        let mut window = after(servers, "elect s1; settle").sized(width, 24);
        let place = window.position_of("committed up to here");
        for command in COMMANDS.iter().chain(&COMMANDS) {
            for line in [&format!("submit {command}"), "settle"] {
                assert_eq!(window.line(line).position_of("committed up to here"), place);
            }
        }
    }
}
