//! Particular steps and selections.

use super::reader::{Subject, marks, message_labels, selected_row, subject, word_of};
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SIZES, after};
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::Transit;
use granary::tui::toolkit::picture::placed::Part;
use granary::tui::toolkit::theme::{Palette, Theme};

/// s1 and the stale leader s2 have three writes that conflict with the log of s4, which leads term 3.
const CONFLICT: &str = "2 t ssssss c tea=green Enter ssss p Enter c cake=lemon Enter c pie=apple Enter \
    c jam=plum Enter ss 3 t sssss c soup=leek Enter c fish=cod Enter ssss 4 t sssss H";

/// Whether the wires show a message that a step has delivered.
fn has_arrived(window: &mut TestWindow) -> bool {
    let wires = window.picture().network.wires;
    wires.iter().flat_map(|wire| &wire.messages).any(|it| it.transit == Transit::Arrived)
}

/// Asserts that no row has more than one message with a word.
#[track_caller]
fn assert_one_word_per_row(window: &mut TestWindow) {
    let labels = message_labels(window);
    let mut lines: Vec<_> =
        labels.iter().filter(|it| !word_of(it).is_empty()).map(|it| it.area.y).collect();
    lines.sort_unstable();
    assert!(!lines.is_empty() && lines.is_sorted_by(|a, b| a < b), "{}", window.shown());
}

#[test]
fn a_vote_that_has_arrived_is_the_only_message_that_stands_out() {
    let mut window = TestWindow::of(5);
    assert_eq!(subject(window.keys("1 t eeeee")), Some(Subject::new(2, 1, "yes")));
    assert_eq!(subject(window.keys("3 t 5 t eee")), Some(Subject::new(5, 1, "yes")));
    assert_eq!(window.view().flight_count(), 12);
}

#[test]
fn a_stale_leaders_heartbeat_is_not_mixed_with_the_check_of_a_repair() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys(CONFLICT).keys("1 J").sees("s2 → s1 AppendEntries").sees("success true");
    assert_eq!(subject(&mut window), Some(Subject::new(2, 1, "heartbeat")));
    assert_eq!(marks(&mut window), [(1, 5), (2, 5)]);
    window
        .sees("prevLogIndex 5 prevLogTerm 1")
        .sees_remark(2, "nextIndex for s1 is 6")
        .misses("s4's nextIndex")
        .sees("s1 has #5 of term 1")
        .sees("s2's next and match");
    assert_eq!(selected_row(&mut window), "29 s1 acknowledges up to #5 to s2");

    window.press_until("J", |window| window.shown().contains("s4 → s1"));
    assert_eq!(marks(&mut window), [(1, 5), (4, 5)]);
    window
        .sees("prevLogIndex 5 prevLogTerm 2")
        .sees_remark(4, "nextIndex for s1")
        .sees("s1's #5 has term 1, not 2")
        .sees("success false");
}

#[test]
fn a_vote_request_marks_the_two_last_entries_unless_the_voter_does_not_look_at_them() {
    let logs = "new cluster 4; preset s1 term=3 log=[1 1 1 1]; preset s2 term=3 log=[1 3]; \
                preset s3 term=3 log=[1 3 3]; preset s4 term=3 log=[1]";
    let mut window = after(3, logs).sized(120, 30);
    window.keys("1 t 3 t 2 < 1").sees("voteGranted false");
    assert_eq!(marks(&mut window), [(1, 4), (2, 2)]);
    window.sees("lastLogIndex 4, lastLogTerm 1; s2's last entry is #2, from term 3");
    window.keys("4 < 3").misses("refused s1");
    assert_eq!(marks(&mut window), [(3, 3), (4, 1)]);
    window.keys("4 < 1").sees("s4 has already voted");
    assert_eq!(marks(&mut window), []);
}

#[test]
fn the_selected_message_or_the_last_step_is_the_subject_whichever_is_newer() {
    let mut window = TestWindow::of(4).sized(120, 40);
    window.keys("3 t e").sees("s3 → s1 RequestVote");
    window.keys("Tab").misses("s3 → s1 RequestVote").assert_focus(Pane::Messages).sees("1 of 3");
    assert_eq!(subject(&mut window), Some(Subject::new(3, 2, "vote?")));
    assert!(selected_row(&mut window).contains("s3 starts"), "{}", window.shown());
    assert_eq!(subject(window.keys("Down Down")), Some(Subject::new(1, 3, "yes")));
    assert!(selected_row(&mut window).contains("votes for s3"), "{}", window.shown());
    assert!(!has_arrived(&mut window));

    window.keys("e").sees("s3 → s2 RequestVote");
    assert!(has_arrived(&mut window));
    assert_eq!(subject(&mut window), Some(Subject::new(3, 2, "vote?")));
    window.keys("Up").misses("s3 → s2 RequestVote");
    assert_eq!(subject(&mut window), Some(Subject::new(3, 4, "vote?")));
    assert_eq!(subject(window.keys("Esc")), Some(Subject::new(3, 2, "vote?")));
    assert_eq!(subject(window.keys("Esc")), None);
}

#[test]
fn among_hundreds_of_messages_each_row_has_one_word_and_a_step_stands_out() {
    for (servers, (width, height)) in [5, 9].into_iter().flat_map(|it| SIZES.map(|size| (it, size)))
    {
        let mut window = after(servers, "set delay 30; tick 150").sized(width, height);
        assert!(window.view().flight_count() > 200);
        assert_one_word_per_row(&mut window);
        window.press_until("e", |window| window.shown().contains(" → s"));
        assert!(subject(&mut window).is_some_and(|it| !it.word.is_empty()), "{}", window.shown());
        assert_one_word_per_row(&mut window);
    }
}

#[test]
fn in_ascii_the_subject_has_a_word_and_an_arrowhead() {
    let mut window = TestWindow::of(2);
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    window.keys("1 t e").sees("vote? >").keys("e").sees("< yes");
}

#[test]
fn the_selected_message_stays_highlighted_while_the_clock_runs() {
    let mut window = after(4, "set delay 9; elect s3");
    window.keys("Tab Down space").pass_ticks(2);
    assert_eq!(subject(&mut window), Some(Subject::new(3, 2, "vote?")));
}

#[test]
fn a_selected_vote_request_marks_no_entries_if_the_voter_will_not_compare_them() {
    let mut window = after(3, "elect s1; settle; elect s2").sized(120, 40);
    assert_eq!(
        subject(window.line("drop s2->s1 all").keys("Tab")),
        Some(Subject::new(2, 3, "vote?"))
    );
    assert_eq!(marks(&mut window), [(2, 1), (3, 1)]);
    // s3 first votes for itself in the same term, and then moves on to a higher one.
    for _ in 0..2 {
        window.line("elect s3; drop s3->* all");
        assert_eq!(subject(&mut window), Some(Subject::new(2, 3, "vote?")));
        assert_eq!(marks(&mut window), []);
    }
}

#[test]
fn selecting_a_message_after_a_step_moves_no_pane() {
    for (width, height) in SIZES {
        let mut window = TestWindow::of(4).sized(width, height);
        let areas = |window: &mut TestWindow| {
            window.app.ui.status.clear();
            [Pane::Now, Pane::Logs].map(|pane| window.layout().inner(pane))
        };
        let before = areas(window.keys("2 t e"));
        assert_eq!(areas(window.keys("Tab")), before, "{}", window.shown());
    }
}

#[test]
fn a_step_that_sends_a_heartbeat_shows_it_and_highlights_no_other_message() {
    let mut window = TestWindow::shipped("log-conflict-repair");
    window.press_until("e", |window| window.shown().contains("s2 sends AppendEntries to s3"));
    let row = selected_row(&mut window);
    assert!(row.contains("s2 sends"), "`{row}` is selected in:\n{}", window.shown());
    assert_eq!(subject(&mut window), None);
    assert_eq!(marks(&mut window), []);
    let newest = window.view().messages_in_flight().map(|flight| flight.number).max();
    let heartbeat = Part::Message(newest.expect("it is in flight"));
    assert_ne!(window.text_of(heartbeat), "", "\n{}", window.shown());
}

#[test]
fn why_marks_the_event_of_a_step_in_themes_that_cannot_highlight_a_row() {
    for palette in [Palette::Never, Palette::Sixteen, Palette::Any] {
        let mut window = TestWindow::of(5).sized(200, 50);
        window.app.preferences.theme = Theme::new(palette, false);
        let shown = window.keys("1 t 3 t 5 t eeeeeee").shown();
        let row = shown.lines().find(|line| line.contains("refuse to vote for s3"));
        assert!(row.is_some_and(|row| row.starts_with(MARK)), "{shown}");
    }
}
