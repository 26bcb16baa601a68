//! When the window closes, prints the commands that reopen its runs.

use crate::cli::os;
use crate::cli::output::{self, Output};
use crate::session::Simulation;
use crate::session::course::practice::is_problem;
use crate::session::saved::saving::{
    has_task, line_in_play, open_at_end, replay_lines, shell_word,
};
use crate::tui::frontends::terminal::screen;
use crate::tui::frontends::terminal::session_files::RunFiles;
use crate::tui::state::App;
use std::io::{self, IsTerminal};
use std::path::Path;

/// Prints a command for each earlier run in which the user did something, and then for the current run. On a terminal, a
/// heading says which run each command opens.
pub fn print(app: App, run_files: &mut RunFiles) {
    let is_terminal = io::stdout().is_terminal();
    let columns = if is_terminal && os::CAN_WRAP_COMMANDS { screen::columns() } else { usize::MAX };
    let mut out = Output::open();
    let mut runs = app.into_runs().enumerate().peekable();
    while let Some((position, (mut simulation, file))) = runs.next() {
        let is_current = runs.peek().is_none();
        // `--last` opens the newest session file. Make that the current run's, even if another was just written.
        if is_current {
            run_files.make_newest(&simulation);
        }
        simulation.stop();
        // A practice problem returns to its starting logs before each question.
        let was_at_start = simulation.history().is_at_start()
            && position_in_problem(&simulation).is_none_or(|statements| statements == 0);
        // A user who reset the run and did nothing since wants the run from before the reset.
        let was_reset = was_at_start && simulation.undo().unwrap_or(false);
        let is_untouched = was_at_start && simulation.history().is_at_start();
        let is_needed = if is_current {
            // Print nothing for an untouched first run: the user's original command reopens it, unless it picked a
            // problem at random.
            !is_untouched || position > 0 || position_in_problem(&simulation).is_some()
        } else {
            // Skip an earlier play that the user only stepped through: the list of lessons reopens it.
            !is_untouched && (file.is_some() || line_in_play(&simulation).is_none())
        };
        if !is_needed {
            continue;
        }
        let Some(command) = command(&mut simulation, file.as_deref(), columns, run_files) else {
            continue;
        };
        if is_terminal {
            let tick = simulation.view().now();
            out.line(&match (is_current, was_reset) {
                _ if simulation.servers().folder().is_some() => {
                    "To open the servers' run again:".to_owned()
                }
                (true, false) => "To return to this moment:".to_owned(),
                (true, true) => "To return to the moment before the reset:".to_owned(),
                (false, _) => format!("To return to the earlier run that you left at tick {tick}:"),
            });
        }
        for line in command.lines() {
            out.line(line);
        }
        if run_files.failure.is_some() && needs_session_file(&simulation) {
            out.flush();
            output::print_error(
                "granary-tui: that command restores the cluster, but not your task",
            );
        }
    }
    out.flush();
    if let Some(error) = &run_files.failure {
        output::print_error(&format!(
            "granary-tui: this session could not be saved, so `--last` cannot restore it: {error}"
        ));
    }
}

/// Returns the command that reopens a run. It names the session file if the run or its task cannot be given on a
/// command line.
fn command(
    simulation: &mut Simulation,
    saved_as: Option<&str>,
    columns: usize,
    run_files: &mut RunFiles,
) -> Option<String> {
    let open = |path: &str| format!("granary-tui {}", shell_word(path));
    if needs_session_file(simulation)
        && let Some(path) = run_files.file_of(simulation).and_then(Path::to_str)
    {
        return Some(open(path));
    }
    simulation
        .servers()
        .folder()
        .map(open)
        .or_else(|| saved_as.map(open_at_end))
        .or_else(|| line_in_play(simulation))
        .or_else(|| replay_lines(simulation, columns))
        .or_else(|| run_files.file_of(simulation)?.to_str().map(open))
}

/// Whether the user has worked on a task or a practice problem, which only a session file can restore.
fn needs_session_file(simulation: &Simulation) -> bool {
    position_in_problem(simulation).is_some()
        || (has_task(simulation) && line_in_play(simulation).is_none())
}

/// If a practice problem is open, returns how many of its statements are done.
fn position_in_problem(simulation: &Simulation) -> Option<usize> {
    let (open, position) = simulation.play()?;
    is_problem(&open.play).then_some(position)
}
