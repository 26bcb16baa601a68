//! Numbers in the forms that people try, and lines of a header: each has the right result, or an error with the cause.

use super::{assert_refused, assert_runs, elected};
use granary::play::parse_play;

const MISTAKES: &[(&str, &str)] = &[
    ("set election 12", "a range such as `12..24`"),
    ("set election 10,20", "and `..` for a"),
    ("set election 20..10", "a number from 20"),
    ("set heartbeat 1..3", "not the range `1..3`"),
    ("set loss 2,5", "takes whole numbers"),
    ("set loss 200", "from 0 to 100"),
    ("latency s1 1..3", "not the range `1..3`"),
    ("latency s4 s5 +2..6", "not the range `2..6`"),
    ("latency s1 2,5", "takes whole numbers"),
    ("latency +4", "expected the links"),
    ("latency +1..3", "expected the links"),
    ("clock s1 0,5", "`0.5`"),
    ("clock s1 1..2", "not the range `1..2`"),
    ("timeout s1 5-9", "not the range `5-9`"),
    ("tick 1,000", "takes whole numbers"),
    ("tick 1.5", "takes whole numbers"),
    ("tick +5", "found `+`"),
    ("load 1..3", "not the range `1..3`"),
];

#[test]
fn the_error_names_the_cause_at_the_prompt_and_in_a_play() {
    assert_refused(":", MISTAKES);
    for (line, cause) in MISTAKES {
        let error = parse_play(&format!("tick;  {line} # Why?")).expect_err(line).to_string();
        assert!(error.contains(cause), "{line}: {error}");
    }
}

#[test]
fn a_line_that_would_silently_mean_something_else_is_refused() {
    assert_refused(
        ":",
        &[
            ("latency s1 | s2 3,5", "takes whole numbers"),
            ("snapshot s1 #1", "`snapshot s1 1`"),
            ("mark a; tick; back a", "on a line of its own"),
        ],
    );
}

#[test]
fn a_title_does_not_need_a_new_cluster() {
    assert_refused(
        ":",
        &[("title \"Lecture 1\"", "type `save NAME`"), ("about x", "type `save NAME`")],
    );
}

#[test]
fn a_latency_can_be_typed_as_the_window_prints_it() {
    assert_runs(":", &[("latency s3 +5", "latency s3 5")]);
    for line in ["s3 +5", "s4 s5 +2", "s1->s2 +4", "*->s2 +4", "12│345 +3", "2│4 +3"] {
        let line = format!("latency {line}");
        let mut window = elected(5).sized(120, 30);
        assert!(window.line(&line).shown().lines().next().is_some_and(|top| top.contains(&line)));
    }
}
