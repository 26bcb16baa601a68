//! Panes have edges, and a play's text points at the rows.

use super::entry_at;
use crate::support::look::without_marks;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::{NodeId, Term};
use granary::session::course::shipped::all_shipped;
use granary::tui::toolkit::picture::placed::{Highlight, Part};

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
            let areas: Vec<_> = window.layout().places.iter().map(|it| it.area).collect();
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
fn every_pointing_phrase_of_a_built_in_text_is_a_remark_on_one_row() {
    let mut count = 0;
    for shipped in all_shipped().filter(|shipped| shipped.text.contains("[s")) {
        let mut window = TestWindow::shipped(shipped.name).sized(120, 30);
        let mut guard = LoopGuard::new("the end of the play");
        while !window.is_at_end_of_play() {
            guard.count();
            window.keys(if window.app.ui.alarm.is_open() { "Enter" } else { "PgDn" });
            let rows = window.picture().rows.into_iter();
            let tags: Vec<_> = rows.filter_map(|row| Some((row.server, row.tag?))).collect();
            for (position, (server, tag)) in tags.iter().enumerate() {
                window.sees_remark(server.0, tag.predicate.as_ref().unwrap_or(&tag.phrase));
                let is_repeated = tags[..position].iter().any(|(_, it)| it.phrase == tag.phrase);
                assert!(!is_repeated, "{}", window.shown());
                count += 1;
            }
        }
    }
    assert!(count > 20, "only {count} phrases were shown");
}

#[test]
fn a_remark_below_a_log_hangs_from_its_own_entry() {
    let play = "cluster 3\nelect s1; settle; submit pet=cat city=Rome tree=oak; settle\n\
                note \"[s2's #3 names a city].\"\ntick\nnote \"End.\"";
    let mut window = TestWindow::playing(play).sized(120, 30);
    window.keys("PgDn").sees_remark(2, "s2's #3 names a city");
    let entry = entry_at(&mut window, 2, 3);
    let mut labels = window.rows().labels.into_iter();
    // The hook is the remark's first label, and has a space on each side.
    let hook = labels.find(|it| it.part == Part::Remark(NodeId(2))).expect("it has a remark").area;
    let term_x = entry.area.x + 1 + u16::from(entry.is_tall);
    assert!(hook.x + 1 == term_x && hook.y > entry.area.y, "{}", window.shown());
}

#[test]
fn a_follower_that_lacks_the_compared_entry_says_so() {
    let writes = "submit a=1 b=2 c=3 d=4 e=55555 f=666";
    let line = format!("elect s1; settle; crash s3; {writes}; settle; elect s2; until leader s2");
    let mut window = after(3, &format!("{line}; restart s3; tick")).sized(120, 30);
    window.sees_remark(3, "has no #7");
    assert_eq!(entry_at(&mut window, 2, 7).highlight, Some(Highlight::Subject));
}

#[test]
fn the_entries_of_a_crashed_server_keep_the_colours_of_their_terms() {
    let line =
        "elect s1; settle; submit a=1; settle; elect s2; settle; submit b=2; settle; crash s1";
    let mut window = after(3, line).sized(120, 30);
    let [no_op, first, second] = [1, 2, 4].map(|index| {
        let entry = entry_at(&mut window, 1, index);
        window.frame()[(entry.area.x + 1 + u16::from(entry.is_tall), entry.area.y)].clone()
    });
    assert_eq!([first.symbol(), second.symbol()], ["1", "2"]);
    assert_eq!(no_op.style(), first.style());
    assert_ne!(first.style(), second.style());
}

#[test]
fn a_question_keeps_the_highlight_of_the_text_before_it() {
    let mut window = at_text("lessons/log-conflict-repair", "How many times will s2 go back?");
    let highlighted = window.entries_of(2).into_iter().filter(|entry| entry.highlight.is_some());
    let terms: Vec<_> = highlighted.map(|entry| entry.term).collect();
    assert_eq!(terms, [Some(Term(2))], "{}", window.shown());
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

#[test]
fn the_caption_of_a_vote_is_not_cut_in_the_narrowest_window() {
    let mut window = TestWindow::of(3).sized(40, 14);
    window.line("elect s1; settle; submit pear=ripe; settle; elect s3").keys("e e");
    assert_eq!(window.row("lastLogIndex").trim(), "lastLogIndex 2, lastLogTerm 1");
}
