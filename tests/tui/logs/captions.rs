//! Panes have edges, and a row of the logs has at most one caption.

use crate::support::look::without_marks;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::Term;
use granary::session::course::shipped::all_shipped;
use granary::tui::toolkit::theme::Theme;

fn at_text(play: &str, words: &str) -> TestWindow {
    let mut window = TestWindow::shipped(play).sized(120, 30).without_colors();
    let is_reached =
        (0..30).any(|_| without_marks(&window.keys("PgDn").reading_column()).contains(words));
    assert!(is_reached, "{words}");
    window
}

#[test]
fn a_continuous_line_is_joined_to_the_heading_of_each_pane_on_its_right() {
    for (width, height) in SIZES.into_iter().chain([(60, 20), (200, 30)]) {
        for servers in [3, 9] {
            let mut window = after(servers, "tick 30; submit Town=Ulm; tick").sized(width, height);
            let (logs_x, _) = window.position_of("─ Logs");
            let mut areas: Vec<_> = window.layout().places.iter().map(|it| it.area).collect();
            areas[0].x = logs_x;
            let frame = window.frame();
            for area in areas.iter().filter(|area| area.x > 0) {
                let edge: String =
                    area.rows().map(|row| frame[(area.x - 1, row.y)].symbol()).collect();
                let is_whole = edge.chars().skip(1).all(|sign| "│├┤┼".contains(sign));
                assert!(
                    edge.starts_with(['┬', '├', '┼', '┌']) && is_whole,
                    "{edge}\n{}",
                    text(&frame)
                );
            }
        }
    }
}

#[test]
fn no_built_in_text_gives_a_row_two_captions_or_repeats_one() {
    for shipped in all_shipped().filter(|shipped| shipped.text.contains("[s")) {
        let mut window = TestWindow::shipped(shipped.name).sized(120, 30);
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys(if window.app.ui.alarm.is_open() { "Enter" } else { "PgDn" });
            let bottom = window.layout().places[0].area.bottom();
            let shown = window.shown();
            let mut captions = Vec::new();
            for row in shown.lines().take(bottom.into()) {
                let Some((_, caption)) = row.split_once(['←', '↑', '└']) else { continue };
                assert!(!caption.contains('←') && !captions.contains(&caption), "{shown}");
                captions.extend(Some(caption).filter(|caption| !caption.is_empty()));
            }
        }
    }
}

#[test]
fn a_caption_below_a_log_points_at_its_own_entry() {
    let play = "cluster 3\nelect s1; settle; submit pet=cat city=Rome tree=oak; settle\n\
                note \"[s2's #3 names a city].\"\ntick\nnote \"End.\"";
    let mut window = TestWindow::playing(play).sized(120, 30);
    assert_eq!(window.keys("PgDn").position_of("↑ s2's #3").0, window.position_of("#3").0);

    let writes = "submit a=1 b=2 c=3 d=4 e=55555 f=666";
    let line = format!("elect s1; settle; crash s3; {writes}; settle; elect s2; until leader s2");
    let mut window = after(3, &format!("{line}; restart s3; tick")).sized(120, 30);
    let (column, _) = window.position_of("#7        #8");
    assert_eq!(window.position_of("↑ s3 has no #7").0, column);
    assert_eq!(window.position_of("too ↑").0 + 4, column);
}

#[test]
fn the_dots_for_hidden_entries_do_not_touch_a_value() {
    let line = "elect s1; settle; split 12|345; submit s1 city=rome a=1 b=2 c=3; elect s3; settle";
    let mut window = after(5, line);
    window.line("repeat 20: submit s1 pet=cockatiels").sees("!1 … !1  pet=cockatiels");
    let mut window =
        after(5, "elect s1; settle; isolate s1; submit s1 city=rome; elect s3; settle");
    window
        .line("submit s3 town=Ouagadougou")
        .line("repeat 20: submit s3 pet=cat")
        .sees("Ouagadougou …");
}

#[test]
fn the_entries_of_a_crashed_server_keep_the_colours_of_their_terms() {
    let line =
        "elect s1; settle; submit a=1; settle; elect s2; settle; submit b=2; settle; crash s1";
    let mut window = after(3, line).sized(120, 30);
    for (entry, term) in [("1  a=1", 1), ("2  b=2", 2)] {
        let place = window.position_of(entry);
        assert_eq!(Some(window.frame()[place].bg), Theme::default().tint(Term(term)).bg);
    }
}

#[test]
fn a_question_keeps_the_highlight_of_the_text_before_it() {
    let mut window = at_text("lessons/log-conflict-repair", "How many times will s2 go back?");
    assert!(window.row("s2").contains("»2✓"), "{}", window.shown());
}

#[test]
fn a_long_warning_wraps() {
    let mut window = TestWindow::playing(
        "cluster 3; preset s1 log=[1 3]; preset s2 log=[1 2]; preset s3 log=[2]",
    );
    let warning = window.status_line();
    assert!(warning.contains("cannot occur") && warning.len() > 80, "{warning}");
    let shown = window.shown();
    assert!(shown.split_whitespace().collect::<Vec<_>>().join(" ").ends_with(&warning), "{shown}");
}
