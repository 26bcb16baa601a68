//! A text points at the servers and entries that it talks about.

use crate::support::look::MARK;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId};
use granary::play::pointing::without_pointing;
use granary::session::Page;
use granary::session::course::shipped::all_shipped;
use granary::tui::toolkit::picture::placed::Part;
use ratatui::style::Modifier;

fn at_text(text: &str) -> TestWindow {
    let play = format!(
        "cluster 5\nelect s1; settle; submit x=1 y=2; settle\nnote \"{text}\"\ntick\nnote \"End.\""
    );
    let mut window = TestWindow::playing(&play);
    window.keys("PgDn");
    window
}

/// The underlined cells of each row that has any.
fn underlined(window: &mut TestWindow) -> Vec<String> {
    let frame = window.frame();
    let rows = frame.content.chunks(frame.area.width.into()).map(|row| {
        let cells = row.iter().filter(|cell| cell.modifier.contains(Modifier::UNDERLINED));
        cells.map(ratatui::buffer::Cell::symbol).collect::<String>()
    });
    rows.filter(|row| !row.is_empty()).collect()
}

/// The servers whose names stand out in the rows.
fn pointed_servers(window: &mut TestWindow) -> Vec<u64> {
    let labels = window.rows().labels.into_iter().filter(|label| label.is_pointed_at);
    labels.filter_map(|it| if let Part::Name(id) = it.part { Some(id.0) } else { None }).collect()
}

/// The entries that stand out in the rows, each as its server and its index.
fn pointed_entries(window: &mut TestWindow) -> Vec<(u64, u64)> {
    let entries = window.rows().entries.into_iter().filter(|entry| entry.is_pointed_at);
    entries.map(|entry| (entry.server.0, entry.indexes.start().0)).collect()
}

fn remark(window: &mut TestWindow, server: u64) -> String {
    window.text_of(Part::Remark(NodeId(server)))
}

#[test]
fn a_phrase_is_underlined_and_its_words_stand_once_at_the_first_named_server() {
    let mut window = at_text("First [s1, s2 and s3 stored x=1]. Later on, [s3 s4 chose s5].");
    window
        .sees(&format!("First s1, s2 and s3 stored x=1. Later on, s3 {MARK} s4 chose s5."))
        .misses("[");
    assert_eq!(
        underlined(&mut window),
        ["s1", "s2", "s3", "s4", "s1, s2 and s3 stored x=1s3", "s4 chose s5"]
    );
    window.sees_remark(1, "s1, s2 and s3 stored x=1").sees_remark(3, "s3 s4 chose s5");
    assert_eq!([2, 4, 5].map(|server| remark(&mut window, server)), ["", "", ""]);
}

#[test]
fn indexes_underline_those_entries_of_the_named_servers() {
    let mut window = at_text("[s2's #2-3 must stay], and [s4 has #1].");
    assert_eq!(pointed_entries(&mut window), [(2, 2), (2, 3), (4, 1)]);
    assert_eq!(underlined(&mut window)[..2], ["1 x=11 y=2", "1 no-op"]);
    window.sees_remark(2, "#2-3 must stay").sees_remark(4, "has #1");
}

#[test]
fn without_room_or_words_only_the_names_stand_out() {
    let long = format!("[s2 s3 have {}to say].", "far more ".repeat(9));
    for text in ["[s2 s3] are here.", &long] {
        let mut window = at_text(text);
        assert_eq!(pointed_servers(&mut window), [2, 3], "{text}");
        assert_eq!(remark(&mut window, 2), "");
    }
}

#[test]
fn a_task_stops_pointing_once_the_cluster_changes() {
    let mut window = TestWindow::playing(
        "cluster 3\ngoal leader s2 \"Make sure that [s2 wins].\"\nsolve: elect s2\nsolve: settle",
    );
    window.keys("PgDn");
    window.sees_remark(2, "wins");
    window.keys("s").sees("Make sure that s2 wins.");
    assert!(remark(&mut window, 2).is_empty() && underlined(&mut window).is_empty());
}

#[test]
fn the_presenter_view_points_too() {
    let mut window = at_text("Now [s3 knows it].");
    window.keys("V").misses("? help").sees_remark(3, "knows it");
    assert_eq!(pointed_servers(&mut window), [3]);
}

#[test]
fn figure_9_names_both_majorities_in_the_rows() {
    let mut window = TestWindow::shipped("figure-9");
    let is_reached = (0..20).any(|_| window.keys("PgDn").shown().contains("This is the picture"));
    assert!(is_reached, "{}", window.shown());
    window.sees_remark(1, "s1, s2 and s3 stored x=1").sees_remark(3, "s3, s4 and s5 voted for s5");
}

#[test]
fn other_brackets_are_literal() {
    for text in [
        "log=[1 2]",
        "[s1",
        "s1]",
        "[]",
        "[s0 x]",
        "[s1x]",
        "[s1->s2]",
        "[see s1]",
        "[s999 x]",
        "[s1\nx]",
        "nextIndex[s2] = 3, log[s1 s2], voters=[s1 s2], f(x)[s1]",
        "Groups [[s1, s2], [s3]], [s1 [s2] s3], [see [s1] there]",
        "Split [s1 s2] [s3], or [s1 s2] | [s3], or [s1, s2], [s3], or [s1][2]",
        "Type `show [s1] now`.",
    ] {
        assert_eq!(without_pointing(text), text);
    }
    assert_eq!(
        without_pointing("`a` ([s1 é]), [s3: #99999999999999999999999] and [s2]"),
        "`a` (s1 é), s3: #99999999999999999999999 and [s2]"
    );
}

#[test]
fn a_long_log_scrolls_back_to_what_a_text_points_at() {
    let writes = "submit y=2; ".repeat(40);
    let play = format!(
        "cluster 3\nelect s1; settle; submit x=1; {writes}settle\nnote \"[s2's #2].\"\ntick\nnote \"End.\""
    );
    let mut window = TestWindow::playing(&play);
    window.keys("PgDn");
    assert_eq!(underlined(&mut window), ["1 x=1", "s2's #2"]);
}

#[test]
fn brackets_stay_around_a_server_that_does_not_exist() {
    at_text("[s6 is new], and [s1] leads.").sees("[s6 is new], and s1 leads.");
}

#[test]
fn every_entry_that_a_built_in_text_points_at_is_on_the_screen() {
    let mut checked_count = 0;
    for shipped in all_shipped().filter(|shipped| shipped.text.contains("[s")) {
        let mut window = TestWindow::shipped(shipped.name);
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys(if window.app.ui.alarm.is_open() { "Enter" } else { "PgDn" });
            let simulation = &window.app.simulation;
            let Some(Page::Text(index) | Page::Question(index)) = simulation.page() else {
                continue;
            };
            let text = simulation.narrator().text_at(index).expect("a text").to_owned();
            assert!(!without_pointing(&text).contains("[s"), "{text}");
            for phrase in text.split('[').filter_map(|rest| Some(rest.split_once(']')?.0)) {
                let Some((_, indexes)) = phrase.split_once('#') else { continue };
                let first: String = indexes.chars().take_while(char::is_ascii_digit).collect();
                let first = Index(first.parse().expect("it is an index"));
                // A text may speak of an entry that only snapshots still cover.
                let exists = window.view().nodes().any(|node| node.log().entry(first).is_some());
                let is_shown = window.rows().column_of(first).is_some();
                assert!(is_shown || !exists, "{phrase}:\n{}", window.shown());
                checked_count += 1;
            }
        }
    }
    assert!(checked_count > 100);
}

#[test]
fn a_list_of_names_with_only_spaces_keeps_all_brackets_of_its_text() {
    for text in [
        "Groups [s1 s2] and [s3].",
        "[s3] is alone, and so [s1 s2] is the majority.",
        "[s1 s2  s3] agree, so [s1 commits #2].",
        "With voters=[s1 s2], [s1 leads].",
    ] {
        assert_eq!(without_pointing(text), text);
    }
    let mut window = at_text("Of [s1 s2], only [s2 leads].");
    window.sees("Of [s1 s2], only [s2 leads].");
    window.sees_remark(2, "s2 leads");
    assert_eq!(without_pointing("[s1 s2 stored x=1], not [s3]."), "s1 s2 stored x=1, not s3.");
}

#[test]
fn groups_of_names_keep_their_brackets_together() {
    for text in ["[s1], [s2] and [s3]", "[s1] and [s2] and [s3]", "[s1, s2] or [s3] | [s4]"] {
        assert_eq!(without_pointing(text), text);
    }
    assert_eq!(without_pointing("nextIndex[s2] on [s1]"), "nextIndex[s2] on s1");
}

#[test]
fn a_tag_says_nothing_of_one_server_that_the_text_says_of_several() {
    let cases = [
        ("s1 and s2 elected s1", "s1 and s2 elected s1"),
        ("s1 and s2 got a majority", "s1 and s2 got a majority"),
        ("s1 and s2, #1-2 are equal", "s1 and s2, #1-2 are equal"),
    ];
    for (phrase, tag) in cases {
        let mut window = at_text(&format!("[{phrase}].")).sized(120, 40);
        window.sees_remark(1, tag);
        assert_eq!(remark(&mut window, 2), "");
    }
}
