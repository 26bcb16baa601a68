//! The README's four uses. The keys are read from it, and pressed in a new window.

use crate::cli::manual::example;
use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId, Term};

const README: &str = include_str!("../../README.md");

/// The keys in bold in the paragraph with this title.
fn keys_of<const COUNT: usize>(title: &str) -> [&'static str; COUNT] {
    let paragraph = README.split("\n\n").find(|text| text.starts_with(&format!("**{title}")));
    let pieces = paragraph.expect("the README has this use").split("**`").skip(1);
    let keys: Vec<_> = pieces.filter_map(|piece| piece.split("`**").next()).collect();
    keys.try_into().expect("the test presses all its keys")
}

#[test]
fn it_is_short() {
    assert!(README.lines().count() <= 85);
}

#[test]
fn its_keys_open_a_lesson_and_go_on_in_it() {
    let [list, open, go_on, go_back] = keys_of("Learn or teach");
    let mut window = TestWindow::of(5);
    window.keys(list).sees("What a log is for").keys(open);
    assert!(window.app.simulation.play().is_some());
    let first_text = window.reading_column();
    assert_ne!(window.keys(go_on).reading_column(), first_text);
    assert_eq!(window.keys(go_back).reading_column(), first_text);
}

#[test]
fn its_keys_step_through_an_election_and_split_a_vote() {
    let [time_out, step, split] = keys_of("Step through an election");
    let mut window = TestWindow::of(5);
    window.keys(time_out).sees("CANDIDATE");
    // Four requests and the first vote.
    for _ in 0..5 {
        window.keys(step).misses("s1 leads");
    }
    window.keys(step).sees("s1 leads term 1");
    TestWindow::of(5).keys(split).sees("split vote in term 1");
}

#[test]
fn its_keys_make_logs_conflict_and_repair_them() {
    let [elect, isolate, write, elect_another, heal, follow] = keys_of("Watch a log conflict");
    let terms_at_index_2 = |window: &TestWindow| {
        let cluster = window.app.view().cluster;
        [1, 2].map(|id| cluster.node(NodeId(id)).and_then(|node| node.log().term_at(Index(2))))
    };
    let mut window = TestWindow::of(5);
    window.keys(elect).keys(isolate).keys(write).keys(elect_another);
    assert_eq!(terms_at_index_2(&window), [Some(Term(1)), Some(Term(2))]);
    window.keys(heal);
    assert!((0..5).any(|_| window.keys(follow).shown().contains("s1 deletes #2")));
    assert_eq!(terms_at_index_2(&window), [Some(Term(2)); 2]);
}

#[test]
fn its_keys_enter_logs_and_play_an_answer() {
    let [open, logs, play] = keys_of("Answer exam questions");
    let mut window = TestWindow::of(5);
    window.keys(&format!("{open}{logs}")).sees("These logs can occur").sees("can be lost");
    window.keys(play).sees("How these logs came about");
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
    TestWindow::of(5).line("new cluster 7; seed 3").sees("7 of 7").sees("seed 3");
    let mut figure = TestWindow::shipped("figure-7").without_colors();
    check(figure.keys("n n n n n n 7").sees("6 of 11"), "Watch a log repair");
}
