//! Particular steps and selections.

use super::reader::{Line, Picture, line, marks, selected_row};
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::network::network_lines;
use crate::support::window::scenarios::{SIZES, after};
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};

/// s1 and the stale leader s2 have three writes that conflict with the log of s4, which leads term 3.
const CONFLICT: &str = "2 t ssssss c tea=green Enter ssss p Enter c cake=lemon Enter c pie=apple Enter \
    c jam=plum Enter ss 3 t sssss c soup=leek Enter c fish=cod Enter ssss 4 t sssss H";

#[test]
fn a_vote_that_has_arrived_is_the_only_message_with_a_word() {
    let mut window = TestWindow::of(5);
    window.keys("1 t eeeee");
    assert_eq!(line(&mut window), Some(Line::new(2, 1, "vote: yes")));
    assert_eq!(window.sees("─ 3 in flight").shown().matches("yes").count(), 1);

    window.keys("3 t 5 t eee").sees("─ 12 in flight");
    assert_eq!(line(&mut window), Some(Line::new(5, 1, "vote: yes")));
    assert_eq!(Picture::of(&mut window).map(|picture| picture.label_count()), Some(0));
    window.sized(120, 30).sees("─ 12 in flight");
}

#[test]
fn a_stale_leaders_heartbeat_is_not_mixed_with_the_check_of_a_repair() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys(CONFLICT).keys("1 J").sees("s2 → s1 AppendEntries").sees("success true");
    assert_eq!(line(&mut window), Some(Line::new(2, 1, "heartbeat")));
    assert_eq!(marks(&mut window), [(1, Some(5)), (2, Some(5))]);
    window
        .sees("s2▸s1: prevLogIndex 5, prevLogTerm 1")
        .sees("s1 has #5 of term 1")
        .sees("s2's view");
    assert_eq!(selected_row(&mut window), "29 s1 acknowledges up to #5 to s2");

    window.press_until("J", |window| window.shown().contains("s4 → s1"));
    assert_eq!(marks(&mut window), [(1, Some(5)), (4, Some(5))]);
    window
        .sees("s4▸s1: prevLogIndex 5, prevLogTerm 2")
        .sees("s1's #5 has term 1, not 2")
        .sees("success false");
}

#[test]
fn a_vote_request_marks_the_two_last_entries_unless_the_voter_does_not_look_at_them() {
    let logs = "new cluster 4; preset s1 term=3 log=[1 1 1 1]; preset s2 term=3 log=[1 3]; \
                preset s3 term=3 log=[1 3 3]; preset s4 term=3 log=[1]";
    let mut window = after(3, logs).sized(120, 30);
    window.keys("1 t 3 t 2 < 1").sees("voteGranted false");
    assert_eq!(marks(&mut window), [(1, Some(4)), (2, Some(2))]);
    window.sees("lastLogIndex 4, lastLogTerm 1; s2's log ends at #2");
    window.keys("4 < 3").misses("refused s1");
    assert_eq!(marks(&mut window), [(3, Some(3)), (4, Some(1))]);
    window.keys("4 < 1").sees("s4 has already voted");
    assert_eq!(marks(&mut window), []);
}

#[test]
fn the_selected_message_or_the_last_step_is_the_subject_whichever_is_newer() {
    let mut window = TestWindow::of(4).sized(120, 40);
    window.keys("3 t e").sees("s3 → s1 RequestVote");
    window
        .keys("Tab")
        .misses("s3 → s1 RequestVote")
        .assert_focus(Pane::Network)
        .sees(" 3 in flight");
    assert_eq!(line(&mut window), Some(Line::new(3, 2, "vote?")));
    assert!(selected_row(&mut window).contains("s3 starts"), "{}", window.shown());
    assert_eq!(line(window.keys("Down Down")), Some(Line::new(1, 3, "vote: yes")));
    assert!(selected_row(&mut window).contains("votes for s3"), "{}", window.shown());

    assert!(window.shown().contains(['◁', '▷', '△', '▽']), "{}", window.shown());

    window.keys("e").sees("s3 → s2 RequestVote");
    assert!(window.shown().contains(['◀', '▶', '▲', '▼']), "{}", window.shown());
    assert_eq!(line(&mut window), Some(Line::new(3, 2, "vote?")));
    window.keys("Up").misses("s3 → s2 RequestVote");
    assert_eq!(line(&mut window), Some(Line::new(3, 4, "vote?")));
    assert_eq!(line(window.keys("Esc")), Some(Line::new(3, 2, "vote?")));
    assert_eq!(line(window.keys("Esc")), None);
}

#[test]
fn without_a_subject_a_link_has_one_label_in_each_direction_and_it_counts_the_messages() {
    for (width, height) in SIZES {
        let mut window = after(5, "set delay 30; tick 150").sized(width, height);
        assert!(window.view().flight_count() > 200);
        let picture = Picture::of(&mut window).expect("the cards are legible");
        assert!((1..=20).contains(&picture.label_count()), "{}", window.shown());
        let count_count = picture.text().matches(['×', '+']).count();
        assert_eq!(count_count, picture.label_count(), "{}", window.shown());

        let mut window = after(2, "elect s1; settle; set delay 9; tick 8").sized(width, height);
        let count = window.view().flight_count();
        assert!(count > 1);
        let picture = network_lines(&mut window).concat();
        assert_eq!(picture.matches('•').count(), 1, "{}", window.shown());
        assert!(picture.contains(&format!("{count}×")), "{}", window.shown());
    }
}

#[test]
fn a_step_among_hundreds_of_messages_has_few_other_marks() {
    for (servers, (width, height)) in [5, 9].into_iter().flat_map(|it| SIZES.map(|size| (it, size)))
    {
        let mut window = after(servers, "set delay 30; tick 150").sized(width, height);
        window.press_until("e", |window| window.shown().contains(" → s"));
        assert!(line(&mut window).is_some(), "{}", window.shown());
        let picture = Picture::of(&mut window).expect("it has a line");
        let mark_count = picture.text().matches('·').count();
        assert!(picture.label_count() <= 1 && (1..=20).contains(&mark_count), "{}", window.shown());
    }
}

#[test]
fn in_ascii_the_line_has_a_word_and_an_arrowhead() {
    let mut window = TestWindow::of(2);
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    let lines = network_lines(window.keys("1 t e"));
    let row = lines.iter().position(|line| line.contains("vote?")).expect("it has a word");
    assert!(lines[row - 1].contains('|'), "{}", window.shown());
    assert!(
        lines[row..].iter().any(|line| line.trim_start().starts_with("V ")),
        "{}",
        window.shown()
    );
}

#[test]
fn the_selected_message_stays_highlighted_while_the_clock_runs() {
    let mut window = after(4, "set delay 9; elect s3");
    window.keys("Tab Down space").app.ui.status.clear();
    assert_eq!(line(&mut window), None);
    let area = window.layout().inner(Pane::Network);
    let frame = window.frame();
    let highlighted =
        area.positions().filter(|it| Some(frame[*it].bg) == Theme::default().ask().bg);
    let text: String = highlighted.map(|cell| frame[cell].symbol()).collect();
    assert_eq!(text.matches("vote?").count(), 1, "{}", window.shown());
}

#[test]
fn a_selected_vote_request_marks_no_entries_if_the_voter_will_not_compare_them() {
    let mut window = after(3, "elect s1; settle; elect s2").sized(120, 40);
    assert_eq!(line(window.line("drop s2->s1 all").keys("Tab")), Some(Line::new(2, 3, "vote?")));
    assert_eq!(marks(&mut window), [(2, Some(1)), (3, Some(1))]);
    // s3 first votes for itself in the same term, and then moves on to a higher one.
    for _ in 0..2 {
        window.line("elect s3; drop s3->* all");
        assert_eq!(line(&mut window), Some(Line::new(2, 3, "vote?")));
        assert_eq!(marks(&mut window), []);
    }
}

#[test]
fn selecting_a_message_after_a_step_moves_no_pane() {
    for (width, height) in SIZES {
        let mut window = TestWindow::of(4).sized(width, height);
        let areas = |window: &mut TestWindow| {
            window.app.ui.status.clear();
            [Pane::Why, Pane::Network].map(|pane| window.layout().inner(pane))
        };
        let before = areas(window.keys("2 t e"));
        assert_eq!(areas(window.keys("Tab")), before, "{}", window.shown());
    }
}

#[test]
fn a_step_that_sends_a_heartbeat_shows_it_and_no_other_message() {
    let mut window = TestWindow::shipped("log-conflict-repair");
    window.press_until("e", |window| window.shown().contains("s2 sends AppendEntries to s3"));
    let row = selected_row(&mut window);
    assert!(row.contains("s2 sends"), "`{row}` is selected in:\n{}", window.shown());
    let picture = Picture::of(&mut window).expect("the cards are legible");
    assert_eq!(picture.label_count(), 1, "{}", window.shown());
    assert!(picture.text().contains("beat"), "{}", window.shown());
}

#[test]
fn why_marks_the_event_of_a_step_in_themes_that_cannot_highlight_a_row() {
    for palette in [Palette::Never, Palette::Sixteen, Palette::Any] {
        let mut window = TestWindow::of(5).sized(200, 50);
        window.app.preferences.theme = Theme::new(palette, false);
        let shown = window.keys("1 t 3 t 5 t eeeeeee").shown();
        let row = shown.lines().find(|line| line.contains("refuse to vote for s3"));
        assert!(row.is_some_and(|row| row.contains(&format!("│{MARK}"))), "{shown}");
    }
}
