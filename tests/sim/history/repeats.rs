//! A session stores its play with `repeat` lines. Parsing them must give the original statements.

use crate::support::lines;
use granary::play::parse_play;
use granary::play::statement::Instruction;
use granary::session::saved::saving::whole_text;
use granary::session::{OpenPlay, Simulation};

fn instructions(simulation: &Simulation) -> Vec<Instruction> {
    let (open, _) = simulation.play().expect("a play is open");
    open.play.statements.iter().map(|statement| statement.what.clone()).collect()
}

/// Asserts that a session keeps this play. Returns whether the file has a `repeat`, or `None` if the text is not a play.
fn assert_play_is_kept(text: &str) -> Option<bool> {
    let simulation = Simulation::open(OpenPlay::new("repeats", parse_play(text).ok()?));
    let file = whole_text(&simulation);
    let again = Simulation::from_session(&file).unwrap_or_else(|| panic!("unreadable:\n{file}"));
    assert_eq!(instructions(&again), instructions(&simulation), "{file}");
    Some(file.contains("#< repeat"))
}

#[test]
fn a_session_keeps_a_play_that_goes_back_to_repeated_marks() {
    let numbered = "mark round1; tick; mark round2; tick; mark round3; tick; back round2\n";
    assert_eq!(assert_play_is_kept(numbered), Some(true));
    assert_eq!(assert_play_is_kept(&"mark fork; tick; back fork\n".repeat(3)), Some(true));
}

#[test]
fn a_session_keeps_repetitions_of_every_example_line() {
    let examples = std::fs::read_to_string(lines::path("sim/language/lines.txt"));
    let mut repeat_count = 0;
    for line in examples.expect("the file is there").lines() {
        let line = line.trim_start();
        if line.contains("repeat ") {
            continue;
        }
        let digits = line.match_indices(|letter: char| letter.is_ascii_digit());
        let counting = digits.map(|(index, _)| {
            let (before, after) = (&line[..index], &line[index + 1..]);
            ["1", "2", "3"].map(|digit| [before, digit, after].concat()).join("\n")
        });
        for text in counting.chain([[line; 3].join("\n")]) {
            let has_repeat = assert_play_is_kept(&format!("tick 9\n{text}\n"));
            repeat_count += usize::from(has_repeat == Some(true));
        }
    }
    assert!(repeat_count > 500, "only {repeat_count} sessions have a `repeat`");
}
