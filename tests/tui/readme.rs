//! The README's keys and examples. The keys are read from it, and pressed in a new window.

use crate::cli::manual::example;
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use granary::cluster::NodeView;
use granary::ids::{Index, NodeId, Term};
use std::collections::BTreeSet;

const README: &str = include_str!("../../README.md");

/// The keys of each numbered step below this heading. They are in bold, and may be followed by a number of presses.
fn steps_of<const COUNT: usize>(heading: &str) -> [Vec<&'static str>; COUNT] {
    let section = README.split("\n## ").find(|text| text.starts_with(heading));
    let lines = section.expect("the README has this example").lines();
    let steps: Vec<_> =
        lines.filter(|line| line.starts_with(char::is_numeric)).map(keys_in).collect();
    steps.try_into().expect("the test follows every step")
}

fn keys_in(step: &str) -> Vec<&str> {
    let mut keys = Vec::new();
    for piece in step.split("**`").skip(1) {
        let (key, rest) = piece.split_once("`**").expect("the bold text ends");
        let presses = match rest.split_once(" times") {
            None => 1,
            Some((" five", _)) => 5,
            Some((number, _)) => panic!("unknown number of presses:{number}"),
        };
        keys.extend(std::iter::repeat_n(key, presses));
    }
    keys
}

#[test]
fn it_is_short() {
    // About three minutes of reading, after subtracting the markup.
    assert!(README.split_whitespace().count() <= 750);
}

#[test]
fn it_links_each_page_of_the_manual_once() {
    for (name, _) in granary::tui::features::help::search::manual::PAGES {
        assert_eq!(README.matches(&format!("](assets/manual/{name}.md")).count(), 1, "{name}");
    }
}

#[test]
fn its_keys_open_a_lesson_and_go_on_in_it() {
    let steps: [_; 3] = steps_of("Learn or teach");
    let [list, open, go_on, go_back] = steps.concat()[..] else { panic!("expected four keys") };
    let mut window = TestWindow::of(5);
    window.keys(list).sees("What a log is for").keys(open);
    assert!(window.app.simulation.play().is_some());
    let first_text = window.reading_column();
    assert_ne!(window.keys(go_on).reading_column(), first_text);
    assert_eq!(window.keys(go_back).reading_column(), first_text);
}

#[test]
fn its_keys_step_through_an_election() {
    let [time_out, first_step, more_steps] = steps_of("Step through an election");
    let mut window = TestWindow::of(5);
    window.keys(&time_out.join(" ")).sees("CANDIDATE");
    window.keys(&first_step.join(" ")).sees("s2 votes for s1");
    for step in more_steps {
        window.assert_status(1, "CANDIDATE 1").keys(step);
    }
    window.assert_status(1, "LEADER 1");
}

#[test]
fn its_command_opens_a_repair() {
    let play = README.lines().find_map(|line| line.strip_prefix("cargo run -- "));
    let mut window = TestWindow::shipped(play.expect("the README has the command"));
    let count_logs = |window: &TestWindow| {
        let terms =
            |node: NodeView<'_>| (1..=12).map(|index| node.log().term_at(Index(index))).collect();
        window.view().nodes().map(terms).collect::<BTreeSet<Vec<_>>>().len()
    };
    assert_eq!(count_logs(&window), 7);
    window.press_until("n", |window| window.is_at_end_of_play());
    assert_eq!(count_logs(&window), 1);
}

/// The key that the README's table lists for the action that begins with this verb.
fn key_to(verb: &str) -> &'static str {
    let cells: Vec<_> = README.split('|').map(str::trim).collect();
    let pair = cells.windows(2).find(|pair| pair[0].starts_with('`') && pair[1].starts_with(verb));
    pair.unwrap_or_else(|| panic!("the README has no key to {verb}"))[0].trim_matches('`')
}

#[test]
fn the_keys_in_its_table_do_what_it_says() {
    let mut window = TestWindow::of(5);
    assert!(window.keys(key_to("run")).app.ui.clock.is_running());
    assert!(!window.keys(key_to("run")).app.ui.clock.is_running());
    window.keys(key_to("advance")).assert_tick(1);
    window.keys("1").keys(key_to("time out")).sees("CANDIDATE");
    window.keys(key_to("step")).sees("s2 votes for s1").misses("s3 votes for s1");
    window.keys("s s s s").keys(key_to("submit")).keys("city=Oslo Enter s s").sees("ok after");
    window.keys("4").keys(key_to("crash")).assert_status(4, "down 1");
    window.keys(key_to("restart")).assert_status(4, "follower 1");
    window.keys(key_to("split")).keys("14|235 Enter").sees("split into s1 s4 | s2 s3 s5");
    window.assert_status(1, "LEADER 1 cut off").keys(key_to("heal")).assert_status(1, "LEADER 1");
    window.keys(key_to("go back")).assert_clock(ClockState::InPast);
    assert!(window.keys(key_to("projector")).app.ui.display.presents());
    TestWindow::of(5).keys(key_to("list")).sees("What a log is for");
    TestWindow::of(5).keys(&[key_to("next"); 3].join(" ")).assert_status(2, "LEADER 1");
}

#[test]
fn typed_logs_get_answers_that_can_be_played() {
    let mut window = TestWindow::of(5);
    window.keys("I112/11/1 Enter").sees("These logs can occur").sees("can be lost");
    window.keys("Enter").sees("How these logs came about");
}

#[test]
fn statements_that_describe_a_cluster_work_only_after_new() {
    let mut window = TestWindow::of(5);
    window.line("cluster 3").keys("Esc").line("preset s1 term=2").keys("Esc");
    assert_eq!(window.view().setup().nodes, 5);
    assert!(window.view().setup().presets.is_empty());
    window.line("new cluster 3; preset s1 term=2");
    assert_eq!(window.view().setup().nodes, 3);
    assert_eq!(window.view().node(NodeId(1)).map(|node| node.hard_state().term), Some(Term(2)));
}

#[test]
fn the_window_shows_what_the_guide_quotes() {
    let check = |window: &mut TestWindow, heading| {
        for line in example(heading) {
            window.sees(line);
        }
    };
    for (heading, keys) in [
        ("Run until something happens", ": until leader Enter"),
        ("Write, read or delete a value", "1 t s s s s c x=5 Enter s s"),
        ("Crash or restart a server", "1 t s s s s x : until leader Enter"),
        ("Split the network, and heal it", "1 t s s s s p 12|345 Enter"),
        ("Drop, delay or duplicate a message", "1 t Tab d"),
        ("Look inside an RPC", "1 t e"),
        ("Ask why something happened", "1 t s s w"),
    ] {
        check(TestWindow::of(5).keys(keys), heading);
    }
    let mut window = TestWindow::of(5);
    window.line("new cluster 7; seed 3").sees("seed 3").assert_status(7, "follower 0");
    let mut figure = TestWindow::shipped("figure-7");
    check(figure.keys("n n n n n n 7").sees("6 of 11"), "Watch a log repair");
}
