//! Opens lessons at their tasks, and reads the text that they show.

use crate::support::look::MARK;
use crate::support::window::TestWindow;
use granary::play::statement::{Instruction, Statement};
use granary::session::{Page, ShippedPlay, shipped_play};

/// The contents of the reading area, as one line.
pub fn reading_text(window: &mut TestWindow) -> String {
    let (layout, frame) = (window.layout(), window.frame());
    let area = layout.reading_area.expect("there is a text");
    let line = |y| (area.left()..area.right()).map(|x| frame[(x, y)].symbol()).collect();
    let lines: Vec<String> = (area.top() + 1..area.bottom()).map(line).collect();
    in_one_line(&lines.join(" ").replace(MARK, " "))
}

pub fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn assert_reads(window: &mut TestWindow, words: &str) {
    let read = reading_text(window);
    assert!(read.contains(&in_one_line(words)), "no `{words}` in `{read}`:\n{}", window.shown());
}

/// A lesson or a challenge at one of its tasks.
pub fn at_task(name: &str, place: usize) -> TestWindow {
    let mut window = TestWindow::shipped(name);
    window.app.simulation.play_through(place);
    assert_eq!(window.app.simulation.page(), Some(Page::Task(place)), "{name}");
    window
}

pub fn first_task(name: &str) -> TestWindow {
    let play = shipped_play(name).and_then(ShippedPlay::play).expect("it is there");
    let is_goal = |line: &Statement| matches!(line.what, Instruction::Goal(..));
    at_task(name, play.statements.iter().position(is_goal).expect("it has a task"))
}
