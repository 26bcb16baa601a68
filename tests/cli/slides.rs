//! Slides, and what other programs need to show a picture.

use crate::support::cli::{Folder, run};
use std::fs;

/// The picture, and the standard error.
fn draw(arguments: &[&str]) -> (String, String) {
    let folder = Folder::with(&[]);
    let ran = run(&[arguments, &["--svg", &folder.path_string("a.svg")]].concat());
    assert_eq!(ran.code, 0, "{}", ran.err);
    (fs::read_to_string(folder.path("a.svg")).expect("it was written"), ran.err)
}

/// The texts of a slide, in drawing order.
fn slide_text(arguments: &[&str]) -> String {
    let (svg, _) = draw(&[arguments, &["--logs-only"]].concat());
    let texts = svg.lines().filter_map(|line| line.strip_suffix("</text>")?.rsplit('>').next());
    texts.collect::<Vec<_>>().join(" ")
}

#[test]
fn a_slide_has_only_the_labels_and_entries_even_of_impossible_logs() {
    assert_eq!(slide_text(&["--logs", "A: 4 5:x=3 / B: 4"]), "log index 1 2 A 4 5 x=3 B 4");
    assert_eq!(slide_text(&["--logs", "A: 5 4:x=3 / B: 4"]), "log index 1 2 A 5 4 x=3 B 4");
}

#[test]
fn a_slide_marks_the_leader_once() {
    for (logs, text) in [
        ("A: 4 <- leader", "A leader 4"),
        ("A (leader) 4", "A leader 4"),
        ("A (leader, term 6): 4", "A leader, term 6 4"),
        ("A (leader): 4", "A (leader) 4"),
        ("Leader (term 6): 4", "Leader term 6 4"),
    ] {
        assert_eq!(
            slide_text(&["--logs", &format!("{logs}\nB: 3")]),
            format!("log index 1 {text} B 3")
        );
    }
}

#[test]
fn a_slide_starts_at_the_first_given_index() {
    assert_eq!(slide_text(&["--logs", "index 7 8\nA: 4 5\nB: 4"]), "log index 7 8 A 4 5 B 4");
}

#[test]
fn a_slide_shows_all_entries_or_says_which_it_leaves_out() {
    assert_eq!(slide_text(&["--logs", &"77 ".repeat(40)]).matches("77").count(), 40);
    let text = slide_text(&["--do", "cluster 1; elect s1; repeat 229: submit x=1"]);
    assert!(
        text.starts_with("log index 31 ") && text.contains("up to #30 are not shown"),
        "{text}"
    );
}

#[test]
fn a_slide_leaves_out_what_all_servers_have_in_common() {
    let text = slide_text(&["--do", "cluster 2; elect s1; settle"]);
    assert_eq!(text, "log index 1 s1 LEADER 1 no-op s2 follower 1 no-op committed");
}

#[test]
fn a_slide_names_an_entry_that_differs_from_the_committed_one() {
    let statements = "cluster 3; elect s1; settle; isolate s1; submit x=1; elect s2; settle";
    assert!(slide_text(&["--do", statements]).contains("x=1 its #2 is not the committed entry s2"));
}

#[test]
fn a_slide_of_empty_logs_comes_with_advice() {
    assert!(draw(&["figure-8", "--logs-only"]).1.contains("--at end"));
    assert_eq!(draw(&["figure-8", "--logs-only", "--at", "end"]).1, "");
}

#[test]
fn pictures_have_no_font_shorthand_and_no_characters_that_xml_forbids() {
    let statements = "elect s1; settle; submit set x \"<\u{fffe}\u{ffff}\"; settle";
    for options in [&[][..], &["--logs-only"]] {
        let (svg, _) = draw(&[options, &["--do", statements]].concat());
        assert!(svg.contains("&lt;") && !svg.contains(['\u{fffe}', '\u{ffff}']), "{svg}");
        assert!(svg.contains("font-size") && !svg.contains("font:"));
    }
}

#[test]
fn a_slide_fills_only_committed_commands() {
    for (end, unfilled_count) in [("crash s1", 1), ("tick", 3), ("settle", 0)] {
        let line = format!("cluster 3; elect s1; settle; submit city=Rome; {end}");
        let (svg, _) = draw(&["--do", &line, "--logs-only"]);
        let unfilled = svg.lines().filter(|it| it.starts_with("<path") && !it.contains("stroke"));
        assert_eq!(unfilled.count(), unfilled_count, "{svg}");
    }
}

#[test]
fn two_entries_that_were_committed_at_one_index_are_both_called_committed() {
    let statements = "cluster 3; break candidate-up-to-date; elect s1; settle; isolate s3; submit fee=paid; tick 5
        crash s1; heal; elect s3; tick 5";
    let text = slide_text(&["--do", statements]);
    assert!(text.contains("fee=paid another #2 was committed too s2"), "{text}");
    assert!(!text.contains("is not the committed entry"), "{text}");
}
