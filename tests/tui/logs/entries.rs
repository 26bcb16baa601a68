//! The fill of a command, a check mark and the title of Logs say what is committed.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::store::band::band;
use granary::ids::Term;
use granary::session::all_shipped;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::style::Modifier;

const ONLY_THE_LEADER_KNOWS: &str = "elect s1; settle; submit set x 5; flush";

#[test]
fn equal_logs_have_equal_terms_and_a_command_fills_once_its_server_knows_of_the_commit() {
    for (palette, name) in Palette::ALL {
        for (width, height) in [(80, 24), (120, 30)] {
            let mut window = after(5, ONLY_THE_LEADER_KNOWS).sized(width, height);
            let theme = Theme::new(palette, false);
            window.app.preferences.theme = theme;
            let [leader, follower] = ["1✓ x=5", "1  x=5"].map(|cell| window.position_of(cell));
            let is_filled = |window: &mut TestWindow, (column, row): (u16, u16)| {
                let (cell, solid) = (&window.frame()[(column + 3, row)], theme.solid(Term(1)));
                solid.bg.map_or(cell.modifier.contains(Modifier::REVERSED), |fill| cell.bg == fill)
            };
            let frame = window.frame();
            assert_eq!(frame[leader].style(), frame[follower].style(), "{name}");
            assert!(is_filled(&mut window, leader) && !is_filled(&mut window, follower), "{name}");
            assert!(is_filled(window.line("settle"), follower), "{name}");
        }
    }
}

#[test]
fn the_log_of_a_crashed_server_does_not_look_uncommitted() {
    for (palette, name) in Palette::ALL {
        let mut window = after(3, &format!("{ONLY_THE_LEADER_KNOWS}; crash s3"));
        window.app.preferences.theme = Theme::new(palette, false);
        let (column, row) = window.position_of("1  x=5");
        let frame = window.frame();
        for x in [column, column + 3] {
            assert_ne!(frame[(x, row)].style(), frame[(x, row + 1)].style(), "{name}");
        }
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
fn the_room_for_a_command_is_not_filled_in_an_uncommitted_preset_entry() {
    let mut window = TestWindow::playing("cluster 3\npreset s1 s2 log=[1]\npreset s3 log=[1 1]");
    window.size = (120, 30);
    let (column, row) =
        window.line("elect s1; deliver s1->s2; deliver s2->s1").position_of("2  no-op");
    let frame = window.frame();
    assert_eq!(frame[(column + 5, row + 4)].bg, frame[(column + 5, row)].bg);
}

#[test]
fn the_command_of_an_append_in_flight_is_not_filled() {
    let mut window = after(3, "elect s1; settle; submit n=7").sized(120, 40);
    let (column, row) = window.position_of("#2 n=7");
    let frame = window.frame();
    let is_filled = |x| Some(frame[(x, row)].bg) == Theme::default().solid(Term(1)).bg;
    assert!(is_filled(column) && !is_filled(column + 3), "{}", window.shown());
}

#[test]
fn the_commands_of_typed_logs_are_not_filled() {
    let mut window = TestWindow::of(3);
    let position = window.line("logs 1 1:pet=cat / 1 / 1").position_of("pet=cat");
    assert_ne!(Some(window.frame()[position].bg), Theme::default().solid(Term(1)).bg);
}

#[test]
fn the_title_shows_both_looks_of_a_command() {
    let mut window = after(5, ONLY_THE_LEADER_KNOWS).sized(120, 30);
    let [filled, faint] =
        ["✓ committed", "not known to be committed"].map(|words| window.position_of(words));
    let frame = window.frame();
    assert_eq!(Some(frame[filled].bg), Theme::default().solid(Term::ZERO).bg);
    let (column, row) = window.position_of("1  x=5");
    assert_eq!(frame[faint].bg, frame[(column + 3, row)].bg);
    window.line("settle").misses("not known to be committed");
}

#[test]
fn commands_keep_their_spaces_and_the_oldest_goes_first() {
    let writes = "elect s1; settle; repeat 4: submit x=$i";
    after(3, writes).line("settle").sees("▏1✓ no-op ▏1✓ x=1 ▏1✓ x=2 ▏1✓ x=3 ▏1✓ x=4");
    after(3, writes).sized(60, 24).line("settle").sees("│▏1✓▏1✓ x=1 ▏1✓ x=2 ▏1✓ x=3 ▏1✓ x=4");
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
fn the_title_names_the_last_committed_entry_even_if_no_live_server_knows_it() {
    let mut window = after(5, &format!("{ONLY_THE_LEADER_KNOWS}; submit set y 1; crash s1"));
    assert!(!window.row("s1").contains('✓'), "{}", window.shown());
    window.sees("✓ committed up to #2").misses("conflict");
    let mut window = after(3, "elect s1; deliver s1->s2; deliver s2->s1");
    window.sees("nothing is known to be committed");
    window.sized(80, 19).sees("no commit is known");
}

#[test]
fn a_conflict_is_explained_only_while_there_is_one() {
    let split = "elect s1; settle; isolate s1; submit s1 set a 1; elect s2; settle";
    after(3, split).sees("!1  a=1").sees("! conflict").line("heal; tick 9").misses("conflict");
}

#[test]
fn a_long_tail_folds_and_a_long_conflict_loses_its_middle() {
    let mut window = after(3, "elect s1; settle; isolate s1; repeat 30: submit s1 x=$i");
    window.sees("│ #1 #2-27 #28").sees("▏1✓▏1  … ▏1  x=27").sees("▏1  x=30").misses("hidden");
    window
        .line("elect s2; settle")
        .sees("▏1✓ !1  x=1   !1 !1")
        .sees("… !1  x=30")
        .sees("20 hidden");
}

#[test]
fn a_snapshot_is_a_box_that_drops_its_state_and_then_its_words() {
    let writes = "elect s1; settle; submit x=3 y=1 y=9 x=0; settle; snapshot s1";
    let mut window = after(3, writes);
    assert!(
        window.row("s1").contains("▏snapshot  x=0 y=9              #5 term 1"),
        "{}",
        window.shown()
    );
    let mut window = after(3, "elect s1; settle; submit x=1; settle; snapshot s1").sized(60, 20);
    assert!(window.row("s1").contains("▏snapshot    #2 t1"), "{}", window.shown());
    let mut window = after(3, "elect s1; settle; snapshot s1; repeat 9: submit x=1").sized(60, 20);
    assert!(window.row("s1").contains("▏snapshot ▏"), "{}", window.shown());
    window.line("submit token=abcdef1234567890");
    assert!(window.row("s1").contains("▏~1"), "{}", window.shown());
}

#[test]
fn the_mark_of_a_check_does_not_cut_into_a_snapshots_words() {
    let writes = "elect s1; settle; submit x=3 y=1 y=9 x=0; settle; snapshot s1";
    let behind = "isolate s1; submit s1 set a 1; elect s2; settle; elect s3; settle; heal";
    let mut window =
        after(3, &format!("{writes}; {behind}; tick 5")).sized(120, 40).without_colors();
    let row = window.sees("prevLogIndex 5").row("s1");
    assert!(row.contains("x=0 y=9                »1✓     !1  a=1"), "{}", window.shown());
}

#[test]
fn an_empty_store_without_room_for_its_name_is_a_dot() {
    let writes = "elect s1; settle; isolate s1; repeat 11: submit s1 set x 1";
    let mut window = after(3, writes).sized(50, 19);
    assert!(window.row("s2").ends_with('·'), "{}", window.shown());
}

#[test]
fn commands_stay_while_the_whole_log_fits() {
    let mut window = TestWindow::shipped("figure-6");
    window.keys("PgDn");
    let log = "▏1✓x=3▏1✓y=1▏1✓y=9▏2✓x=2▏3✓x=0▏3✓y=7▏3✓x=5▏3 x=4";
    assert!(window.row("s1").contains(log), "{}", window.shown());
}

#[test]
fn the_keys_that_a_preset_makes_up_are_only_counted() {
    let mut window =
        TestWindow::playing("cluster 3\npreset s1 s2 s3 log=[1 1 1]\nelect s1; settle");
    window.keys(". .");
    assert_eq!(band(&mut window), ["3 keys, 3 hidden [K]", "all 3  3 keys"]);
    window.line("submit set x 5; settle").misses("k1");
    assert_eq!(band(&mut window), ["4 keys, 3 hidden [K]", "all 3  x=5"]);
    window.sized(80, 19).misses("k1").sees("+3 keys");
}

#[test]
fn terms_logs_and_the_store_stay_on_the_screen_from_80x24_on() {
    let has_all = |window: &mut TestWindow, name: &str| {
        let shown = window.shown();
        let mut lines = shown.lines().skip(1);
        let (heading, labels) =
            (lines.next().unwrap_or_default(), lines.next().unwrap_or_default());
        // Figure 7 has no commands, and needs the room for its notes.
        let store_count = usize::from(name != "figure-7");
        assert!(
            ["Servers", "Logs"].iter().all(|title| heading.contains(title))
                && shown.replace('┬', "─").matches("─ Store").count() == store_count
                && labels.contains("role")
                && labels.contains("term"),
            "{name}:\n{shown}"
        );
    };
    has_all(TestWindow::of(5).keys("t").sees("empty").sees("no entries"), "the first election");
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
fn an_expanded_entry_has_a_bold_term_then_its_mark_and_then_its_command() {
    let mut window = after(3, "elect s1; settle; submit x=5; settle").sized(120, 40);
    let (left, row) = window.position_of("▏1✓ no-op ▏1✓ x=5");
    assert_eq!(window.position_of("#1").0, left + 1);
    let frame = window.frame();
    let is_bold = |x| frame[(x, row)].modifier.contains(Modifier::BOLD);
    assert!(is_bold(left + 1) && !is_bold(left + 4));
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
    assert_eq!(window.misses("See Raft think.").row("s1").matches('▏').count(), 7);
}

#[test]
fn in_colour_the_compared_term_is_highlighted_and_keeps_its_conflict_mark() {
    let line = "elect s1; settle; isolate s1; submit s1 x=1; elect s2; settle; elect s3; settle; heal; tick 4";
    let mut window = after(3, line).sized(120, 40);
    let (column, row) = window.sees("s1's #2 has term 1, not 2").position_of("!1  x=1");
    let frame = window.frame();
    let highlight = Theme::default().ask().bg;
    assert_eq!(frame[(column + 1, row)].style().bg, highlight);
    assert_ne!(frame[(column + 3, row)].style().bg, highlight);
}

#[test]
fn a_repair_marks_the_index_that_is_tried() {
    let play =
        "cluster 7; set pipeline off; set backtrack one; preset s1 log=[1 1 1 4 4 5 5 6 6 6]";
    let mut window = TestWindow::playing(play).sized(120, 40);
    window.line("hold s1->* append; elect s1; flush").sees("prevLogIndex 10");
    assert!(window.row("s7").contains("▸11"), "{}", window.shown());
    window.line("deliver s1->s7 append; deliver s7->s1 append-reply");
    assert!(window.row("s7").contains("▸10"), "{}", window.shown());
}
