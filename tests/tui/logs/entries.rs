//! The fill of an entry, its marks and the legend say what is committed.

use super::{assert_shows_command, bounds, commands_of, entry_at, marked, store_text};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, Term};
use granary::session::all_shipped;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Form, Highlight, Mark, Part};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Cell;
use ratatui::style::Modifier;

const ONLY_THE_LEADER_KNOWS: &str = "elect s1; settle; submit set x 5; flush";

/// The cells in which the term and the command of an entry begin. Its term must have one digit.
fn term_and_command(window: &mut TestWindow, server: u64, index: u64) -> [Cell; 2] {
    let entry = entry_at(window, server, index);
    let (x, frame) = (entry.area.x + 1 + u16::from(entry.is_tall), window.frame());
    [x, x + 2].map(|x| frame[(x, entry.area.y)].clone())
}

#[test]
fn a_command_fills_once_its_server_knows_of_the_commit() {
    for (palette, name) in Palette::ALL {
        for (width, height) in [(80, 24), (120, 30)] {
            let mut window = after(5, ONLY_THE_LEADER_KNOWS).sized(width, height);
            let theme = Theme::new(palette, false);
            window.app.preferences.theme = theme;
            let is_filled = |window: &mut TestWindow, server| {
                let ([_, cell], solid) =
                    (term_and_command(window, server, 2), theme.solid(Term(1)));
                solid.bg.map_or(cell.modifier.contains(Modifier::REVERSED), |fill| cell.bg == fill)
            };
            assert!(is_filled(&mut window, 1) && !is_filled(&mut window, 2), "{name}");
            assert!(is_filled(window.line("settle"), 2), "{name}");
        }
    }
}

#[test]
fn the_log_of_a_crashed_server_does_not_look_uncommitted() {
    for (palette, name) in Palette::ALL {
        let mut window = after(3, &format!("{ONLY_THE_LEADER_KNOWS}; crash s3"));
        window.app.preferences.theme = Theme::new(palette, false);
        let [[_, up], [_, down]] = [2, 3].map(|server| term_and_command(&mut window, server, 2));
        assert_ne!(up.style(), down.style(), "{name}");
    }
}

#[test]
fn a_crash_does_not_fill_an_uncommitted_command() {
    for (palette, name) in Palette::ALL {
        for (size, view) in [((80, 24), ""), ((200, 50), ""), ((120, 30), "V"), ((120, 30), "z")] {
            let mut window = after(3, "elect s1; settle; isolate s1; submit s1 city=Rome");
            window.size = size;
            window.app.preferences.theme = Theme::new(palette, false);
            let [up, down] = [view, "x"].map(|keys| {
                let position = window.keys(keys).position_of("city=Rome");
                let cell = &window.frame()[position];
                (cell.bg, cell.modifier.contains(Modifier::REVERSED))
            });
            assert_eq!(up, down, "{name}:\n{}", window.shown());
        }
    }
}

#[test]
fn an_uncommitted_preset_entry_does_not_fill_the_room_of_another_servers_command() {
    let mut window =
        TestWindow::playing("cluster 3\npreset s1 s2 log=[1 2:pet=cat]\npreset s3 log=[1 1]");
    window.keys("PgDn");
    let [command, bare] = [1, 3].map(|server| entry_at(&mut window, server, 2));
    assert_eq!((command.text.as_str(), bare.form), ("pet=cat", Form::Tile));
    assert_eq!(bare.area.width, entry_at(&mut window, 3, 1).area.width, "{}", window.shown());
}

#[test]
fn the_commands_of_typed_logs_are_not_filled() {
    let mut window = TestWindow::of(3);
    let position = window.line("logs 1 1:pet=cat / 1 / 1").position_of("pet=cat");
    assert_ne!(Some(window.frame()[position].bg), Theme::default().solid(Term(1)).bg);
}

#[test]
fn the_oldest_command_goes_first() {
    let mut window = after(3, "elect s1; settle; repeat 4: submit x=$i");
    assert_eq!(commands_of(window.line("settle"), 1), ["no-op", "x=1", "x=2", "x=3", "x=4"]);
    assert_eq!(commands_of(&mut window.sized(60, 24), 1), ["x=2", "x=3", "x=4"]);
}

#[test]
fn the_first_eight_terms_have_different_colours() {
    for palette in [Palette::Dark, Palette::Light, Palette::Any] {
        let theme = Theme::new(palette, false);
        let fills: std::collections::HashSet<_> =
            (0..=8).map(|term| theme.solid(Term(term)).bg).collect();
        assert_eq!(fills.len(), 9, "{palette:?}");
    }
}

#[test]
fn an_entry_stays_committed_when_the_only_server_that_knew_it_crashes() {
    let mut window = after(5, &format!("{ONLY_THE_LEADER_KNOWS}; submit set y 1; crash s1"));
    assert_eq!(window.picture().committed, Index(2));
    assert_eq!([1, 2].map(|it| marked(&mut window, it, Mark::Committed)), [vec![], vec![1]]);
    window.misses("conflict");
}

#[test]
fn the_legend_says_when_no_commit_is_known() {
    let mut window = after(3, "elect s1; deliver s1->s2; deliver s2->s1");
    window.sees("nothing is known to be committed");
    window.sized(50, 19).sees("no commit is known");
}

#[test]
fn a_conflict_is_explained_only_while_there_is_one() {
    let split = "elect s1; settle; isolate s1; submit s1 set a 1; elect s2; settle";
    let mut window = after(3, split);
    assert_eq!(marked(&mut window, 1, Mark::Conflict), [2]);
    window.sees("! conflict").line("heal; tick 9").misses("conflict");
}

#[test]
fn a_long_tail_folds_and_a_long_conflict_keeps_the_commands_at_both_ends() {
    let mut window = after(3, "elect s1; settle; isolate s1; repeat 30: submit s1 x=$i");
    let pieces: Vec<_> = window.entries_of(1).iter().map(bounds).collect();
    assert_eq!(pieces[..2], [(1, 1), (2, 27)], "{}", window.shown());
    assert_eq!(commands_of(&mut window, 1), ["x=27", "x=28", "x=29", "x=30"]);
    window.line("elect s2; settle");
    assert_eq!(marked(&mut window, 1, Mark::Conflict), (2..=31).collect::<Vec<_>>());
    assert_shows_command(&mut window, 1, "x=1");
    assert_shows_command(&mut window, 1, "x=30");
}

#[test]
fn a_snapshot_is_one_piece_that_shortens_its_name() {
    let mut window = after(3, "elect s1; settle; submit x=3 y=1 y=9 x=0; settle; snapshot s1");
    let snapshot = entry_at(&mut window, 1, 1);
    assert_eq!((bounds(&snapshot), snapshot.term), ((1, 5), Some(Term(1))));
    assert_eq!(snapshot.text, "snapshot");
    let mut window = after(3, "elect s1; settle; snapshot s1; repeat 9: submit x=1").sized(60, 20);
    assert_eq!(entry_at(&mut window, 1, 1).text, "snap", "{}", window.shown());
}

#[test]
fn the_mark_of_a_check_does_not_cut_into_a_snapshots_words() {
    let writes = "elect s1; settle; submit x=3 y=1 y=9 x=0; settle; snapshot s1";
    let behind = "isolate s1; submit s1 set a 1; elect s2; settle; elect s3; settle; heal";
    let mut window =
        after(3, &format!("{writes}; {behind}; tick 5")).sized(120, 40).without_colors();
    let snapshot = entry_at(window.sees("prevLogIndex 5"), 1, 5);
    assert_eq!(snapshot.highlight, Some(Highlight::Subject), "{}", window.shown());
    let shown = window.shown();
    let line = shown.lines().nth(snapshot.area.y.into()).expect("it is on the screen");
    assert!(line.contains(&snapshot.text) && snapshot.text.starts_with("snap"), "{shown}");
}

#[test]
fn figure_6_has_a_column_for_each_index_and_from_100_columns_all_its_commands() {
    let mut window = TestWindow::shipped("figure-6");
    assert_eq!(window.keys("PgDn").entries_of(1).len(), 8, "\n{}", window.shown());
    let commands = commands_of(&mut window.sized(100, 24), 1).join(" ");
    assert_eq!(commands, "x=3 y=1 y=9 x=2 x=0 y=7 x=5 x=4");
}

#[test]
fn the_keys_that_a_preset_makes_up_do_not_displace_a_written_one() {
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1x30]\nelect s1; settle");
    window.keys(". .").sees("30 keys").line("submit town=Ulm; settle").sees("31 keys");
    let pane = store_text(&mut window);
    assert!(pane.contains("town") && pane.contains("Ulm"), "{}", window.shown());
}

#[test]
fn terms_logs_and_the_store_stay_on_the_screen_from_80x24_on() {
    let has_all = |window: &mut TestWindow, name: &str| {
        let logs = window.view().nodes().map(|node| (node.id(), node.log().last_index()));
        for (server, last) in logs.collect::<Vec<_>>() {
            let has_term = !window.text_of(Part::Term(server)).is_empty();
            let has_log = last == Index::ZERO || !window.entries_of(server.0).is_empty();
            assert!(has_term && has_log, "{name}, {server}:\n{}", window.shown());
        }
        // A play without requests needs the room for its notes.
        let needs_store = !name.starts_with("figure") || !window.picture().requests.is_empty();
        let has_store = window.layout().place(Pane::Store).is_some();
        assert!(has_store || !needs_store, "{name}:\n{}", window.shown());
    };
    has_all(TestWindow::of(5).keys("t"), "the first election");
    for play in all_shipped().filter(|play| play.name.starts_with("figure")) {
        let mut window = TestWindow::shipped(play.name);
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            has_all(window.keys("PgDn"), play.name);
        }
    }
    for entries in 1..20 {
        has_all(
            &mut after(3, &format!("elect s1; settle; repeat {entries}: submit set x 1; settle")),
            "a long log",
        );
    }
}

#[test]
fn an_entry_has_a_bold_term_below_its_index_and_then_its_command() {
    let mut window = after(3, "elect s1; settle; submit x=5; settle").sized(120, 40);
    let [term, command] = term_and_command(&mut window, 1, 2);
    assert_eq!([term.symbol(), command.symbol()], ["1", "x"]);
    assert!(term.modifier.contains(Modifier::BOLD) && !command.modifier.contains(Modifier::BOLD));
    assert_eq!(window.position_of("#2").0, window.position_of("1 x=5").0);
}

#[test]
fn a_preset_entry_shows_only_its_term_and_the_details_have_its_command() {
    let mut window = TestWindow::playing("cluster 3\npreset all log=[1 2]").sized(120, 40);
    window.misses("k2").misses("t2").keys("Right Enter").sees("k2=t2");
}

#[test]
fn the_logo_does_not_cover_preset_logs() {
    let mut window = TestWindow::of(5).sized(120, 40).without_colors();
    window.sees("See Raft think.").line("new preset s1 log=[1 1 2 2 3 3 3]");
    assert_eq!(window.misses("See Raft think.").entries_of(1).len(), 7);
}

#[test]
fn in_colour_the_compared_term_is_highlighted_and_keeps_its_conflict_mark() {
    let line = "elect s1; settle; isolate s1; submit s1 x=1; elect s2; settle; elect s3; settle; heal; tick 4";
    let mut window = after(3, line).sized(120, 40);
    let entry = entry_at(window.sees_remark(1, "has term 1 at #2, not 2"), 1, 2);
    assert_eq!((entry.highlight, entry.mark), (Some(Highlight::Rejected), Some(Mark::Conflict)));
    let [term, command] = term_and_command(&mut window, 1, 2);
    assert_ne!(term.bg, command.bg);
}

#[test]
fn a_repair_marks_the_index_that_is_tried() {
    let play =
        "cluster 7; set pipeline off; set backtrack one; preset s1 log=[1 1 1 4 4 5 5 6 6 6]";
    let mut window = TestWindow::playing(play).sized(120, 40);
    window.line("hold s1->* append; elect s1; flush").sees("prevLogIndex 10");
    window.sees_remark(1, "nextIndex for").sees_remark(1, "is 11");
    assert_eq!(entry_at(&mut window, 1, 10).highlight, Some(Highlight::Subject));
    window.line("deliver s1->s7 append; deliver s7->s1 append-reply");
    window.sees_remark(1, "nextIndex for s7 is 10");
}
