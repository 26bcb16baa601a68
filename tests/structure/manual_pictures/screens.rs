//! Pictures of the window. Each test checks that its screen shows what the manual says. If the manual gives the keys
//! that lead to a picture, the test presses the same ones.

use super::check_both_themes;
use crate::support::golden::LABEL_STYLE;
use crate::support::window::TestWindow;
use crate::support::window::lessons::assert_reads;
use granary::ids::{Index, NodeId, Term};
use granary::tui::features::help::search::manual::PAGES;
use granary::tui::toolkit::input::Input;
use granary::tui::toolkit::svg::{DefaultColors, Picture, svg};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// The text on the screen that each numbered label follows, and the label's line in the legend.
const LABELS: [(&str, &str); 7] = [
    ("tick 9  ", "Top line: the clock, and anything unusual"),
    ("messages ", "One row per server: messages, role, term, timer, log"),
    ("year=2014 at s1  waits for replies", "The clients' latest requests, and their answers"),
    ("─ Now ", "Now: the news, keys to try, and each event's reason"),
    ("─ Store ", "Store: the keys and values that are applied"),
    ("─ Variables ", "Variables: votes and indexes, as in Figure 2"),
    ("L lessons ", "Bottom line: the main keys"),
];
/// The legend has two columns of this many rows.
const LEGEND_ROWS: u16 = 4;
/// The part of a section of the manual that a test has not followed yet.
struct Instructions(&'static str);

impl Instructions {
    fn below(heading: &str) -> Self {
        let mut sections = PAGES.iter().flat_map(|(_, page)| page.split("\n## "));
        let section = sections.find_map(|section| section.strip_prefix(heading));
        Self(section.expect("the manual has the section"))
    }

    /// Presses each group of keys, and asserts that the section names them in this order.
    fn follow(&mut self, window: &mut TestWindow, steps: &[&str]) {
        for keys in steps {
            let Some((_, rest)) = self.0.split_once(&format!("`{keys}`")) else {
                panic!("the manual does not go on with `{keys}`:\n{}", self.0);
            };
            self.0 = rest;
            window.keys(keys);
        }
    }
}

fn frame_in(window: &mut TestWindow, palette: Palette) -> Buffer {
    window.app.preferences.theme = Theme::new(palette, false);
    window.frame()
}

fn still(frame: Buffer, palette: Palette) -> String {
    svg(&[Picture { frame, tenths: 0 }], DefaultColors::of(palette))
}

fn check_screen(name: &str, window: &mut TestWindow) {
    check_both_themes(name, |palette| still(frame_in(window, palette), palette));
}

/// The window with a number on each of its regions, and a legend below it.
fn labelled_frame(window: &mut TestWindow, palette: Palette) -> Buffer {
    let mut frame = frame_in(window, palette);
    let screen = frame.area;
    let legend_top = screen.height + 1;
    frame.resize(Rect { height: legend_top + LEGEND_ROWS, ..screen });
    for (index, (anchor, legend)) in (0..).zip(LABELS) {
        let number = format!(" {} ", index + 1);
        let (anchor_column, row) = window.position_of(anchor);
        let column = anchor_column + u16::try_from(anchor.chars().count()).expect("it is short");
        for x in column..column + 3 {
            let cell = &mut frame[(x, row)];
            assert!(
                [" ", "─"].contains(&cell.symbol()),
                "the label after {anchor:?} would cover text"
            );
            cell.reset();
        }
        frame.set_string(column, row, &number, LABEL_STYLE);

        let column = 1 + index / LEGEND_ROWS * screen.width / 2;
        let row = legend_top + index % LEGEND_ROWS;
        frame.set_string(column, row, &number, LABEL_STYLE);
        frame.set_string(column + 4, row, legend, Style::new());
    }
    frame
}

#[test]
fn the_panes_are_labelled() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys("1 t s s s s c city=Oslo Enter s s s s c year=2014 Enter s");
    window.sees("city=Oslo at s1  ok").sees("year=2014 at s1  waits");
    check_both_themes("panes", |palette| still(labelled_frame(&mut window, palette), palette));
}

#[test]
fn three_candidates_split_the_vote() {
    let mut window = TestWindow::of(5);
    let mut instructions = Instructions::below("Start an election, or split the vote");
    instructions.follow(&mut window, &["1 t 3 t 5 t", "2 < 3", "s"]);
    window.sees("The vote is split");
    instructions.follow(&mut window, &["s"]);
    window.sees_remark(1, "has 2 votes").sees_remark(3, "has 2 votes").sees_remark(5, "has 1 vote");
    check_screen("split-vote", &mut window);
}

#[test]
fn one_step_shows_one_message() {
    let mut window = TestWindow::of(5);
    Instructions::below("Look inside an RPC").follow(&mut window, &["1 t e"]);
    window
        .sees("vote?")
        .sees_remark(2, "voted for s1")
        .sees("s1 → s2 RequestVote")
        .sees("votes for s1");
    check_screen("one-step", &mut window);
}

#[test]
fn a_conflict_is_shown_before_and_after_its_repair() {
    let terms_at_index_2 = |window: &TestWindow| {
        let cluster = window.view();
        [1, 2].map(|id| cluster.node(NodeId(id)).and_then(|node| node.log().term_at(Index(2))))
    };
    let mut window = TestWindow::of(5);
    let mut instructions = Instructions::below("Watch a log repair");
    instructions.follow(&mut window, &["1 t s s s s"]);
    window.assert_status(1, "LEADER 1");
    instructions.follow(&mut window, &["i", "c x=1 Enter", "2 t s s s s"]);
    window.assert_status(2, "LEADER 2").sees("! conflict");
    assert_eq!(terms_at_index_2(&window), [Some(Term(1)), Some(Term(2))]);
    check_screen("repair-before", &mut window);

    instructions.follow(&mut window, &["H", "1 J J"]);
    window.sees("s1 deletes x=1").sees_remark(1, "deleted x=1 (#2)");
    assert_eq!(terms_at_index_2(&window), [Some(Term(2)); 2]);
    check_screen("repair-after", &mut window);
}

#[test]
fn the_projector_shows_what_a_repair_deletes() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t s s s s s s c exam=monday Enter s s s s s s");
    window.keys("i c room=attic Enter c quiz=never Enter s s 2 t s s s s s s");
    window.keys(
        "c room=cellar Enter c snack=pretzel Enter s s s s s s 3 t s s s s s s s s H 1 J J J",
    );
    window.sees_remark(1, "deleted room=attic and quiz=never");
    check_screen("projector-repair", &mut window);
}

#[test]
fn figure_7_shows_a_check_that_fails() {
    let mut window = TestWindow::shipped("figure-7");
    window.keys("n n n n n n 7").sees("Figure 7").sees("but s7's #10 has term 3");
    check_screen("figure-7", &mut window);
}

#[test]
fn a_third_leader_gets_a_rejection() {
    let mut window = TestWindow::of(5);
    let steps = ["1 t s s s s", "i", "c x=1 Enter", "2 t s s s s", "3 t s s s s"];
    Instructions::below("Watch a log repair").follow(&mut window, &steps);
    window.assert_status(3, "LEADER 3").keys("H 1");
    window.press_until("J", |window| window.shown().contains("prevLogIndex 2"));
    window.sees("s1's #2 has term 1, not 2").sees("s1 → s3  term 3  success false");
}

#[test]
fn the_editor_answers_what_if() {
    let mut window = TestWindow::of(5);
    Instructions::below("Ask \"what if\"")
        .follow(&mut window, &["1 t s s s s", "c x=5 Enter s s s s", "3 I", "space 1"]);
    window.sees("s1  1 1 +1").sees("Any server can win").sees("Not safe: #3");
    check_screen("what-if", &mut window);
}

#[test]
fn typed_logs_get_answers() {
    let mut window = TestWindow::of(5);
    window.keys("I").send(&Input::Paste("1 1 2 / 1 1 / 1".to_owned()));
    window.finish_work();
    window
        .keys("Enter")
        .sees("These logs can occur")
        .sees("s3  no")
        .sees("#3 (term 2)    can be lost");
    check_screen("log-answers", &mut window);
}

#[test]
fn a_lesson_asks_a_question() {
    let mut window = TestWindow::shipped("lessons/who-may-win");
    window.press_until("n", |window| window.is_at_question());
    assert_reads(&mut window, "which servers can win the next election?");
    window.sees("D  All three");
    check_screen("lesson-question", &mut window);
}

#[test]
fn the_recorded_demonstration_elects_both_leaders() {
    let mut window = TestWindow::of(3);
    let mut instructions = Instructions::below("Record a demonstration");
    instructions.follow(&mut window, &["1 t n n n"]);
    window.assert_status(1, "LEADER 1");
    instructions.follow(&mut window, &["c x=5 Enter n n n", "x", "2 t n n n"]);
    window.assert_status(2, "LEADER 2");
}
