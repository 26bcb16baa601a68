//! The prompts: editing a line, what it means, and running it.

mod client;
mod commands;
mod editing;
mod find;
mod groups;
mod long_commands;
mod numbers;
mod typing;
mod wording;

use crate::support::window::TestWindow;
use granary::session::saved::saving::replay_statements;
use granary::tui::toolkit::input::Input;

const ELECTION: &str = "elect s1; settle";

fn elected(nodes: u64) -> TestWindow {
    let mut window = TestWindow::of(nodes);
    window.line(ELECTION);
    window
}

impl TestWindow {
    /// Opens the prompt of a key and types a line, without Enter.
    fn type_at(&mut self, key: &str, line: &str) -> &mut Self {
        self.keys(key).send(&Input::Paste(line.to_owned()));
        self
    }

    /// The statements that have run since the election.
    fn recorded(&self) -> String {
        let statements = replay_statements(&self.app.simulation).expect("the run is short");
        let (_, later) = statements.split_once(ELECTION).expect("the run has the election");
        later.trim_start_matches("; ").to_owned()
    }
}

/// Asserts that each line, entered at the prompt of `key`, runs the statements beside it.
#[track_caller]
fn assert_runs(key: &str, cases: &[(&str, &str)]) {
    for (line, statements) in cases {
        let mut window = elected(5);
        window.type_at(key, line).keys("Enter");
        assert_eq!(window.recorded(), *statements, "{line}\n{}", window.shown());
    }
}

/// Asserts that each line is refused with the advice beside it, changes nothing, and stays in the prompt.
#[track_caller]
fn assert_refused(key: &str, cases: &[(&str, &str)]) {
    for (line, advice) in cases {
        let mut window = elected(5);
        window.type_at(key, line).keys("Enter");
        assert_eq!(window.recorded(), "", "{line}");
        let prompt = window.app.ui.prompt.get().unwrap_or_else(|| panic!("`{line}` was accepted"));
        assert_eq!(prompt.text(), *line);
        assert!(prompt.error().contains(advice), "{line}: {}", prompt.error());
        window.sees(advice);
    }
}
