//! The prompt: opening it, editing and recalling a line, and Enter.
//!
//! [`reading`] turns the line into a [`Command`], which [`mod@preview`] describes while the user types, and which
//! `App::run_command` carries out on Enter. So both read the line in the same way.

mod advice;
pub(crate) mod command;
pub(crate) mod completion;
pub(crate) mod draw;
mod hints;
pub(crate) mod keys;
pub(crate) mod new_cluster;
mod preview;
mod reading;
pub mod state;
mod statements;
mod verbs;

use crate::tui::cluster_panes::now::offers::minority_split;
use crate::tui::features::causes;
use crate::tui::features::lesson::tasks;
use crate::tui::features::saving::hand_in;
use crate::tui::state::{App, Mode, Pane, PromptKind};
use crate::tui::toolkit::input::{self, Key};
use crate::tui::view_model::{Flow, KeyResult, LAYER_DEFAULTS, Layer};
use command::{Command, STILL_RUNNING, check_command};
use completion::{default_file_name, update_completions};
use preview::preview;
use reading::read_line;
use statements::read_as_play;

/// Added to the number of the last request to get the suggested value, so that the first suggestion is `x=5`.
const FIRST_SUGGESTED_VALUE: u64 = 5;

pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.prompt.is_open(),
    modes: Some(&[Mode::Prompt, Mode::Everywhere]),
    capture_key: |app, key| Ok(if key.types() { edit(app, key) } else { Flow::Passed }),
    unbound_key: |app, key| Ok(edit(app, key)),
    paste: |app, text| Ok(paste(app, text)),
    escape: |app| Flow::handled_if(app.ui.close()),
    caret: Some(|view, layout| Some(draw::caret(view, view.ui.prompt.get()?, layout))),
    spoken_text: |view| {
        let prompt = view.ui.prompt.get()?;
        let label = prompt.kind().label(view.cluster.node_count() as u64);
        Some(format!("{label}{} {}", prompt.text(), prompt.error()))
    },
    ..LAYER_DEFAULTS
};

/// Opens the client's prompt, unless the current task allows no request.
fn begin_request(app: &mut App) -> KeyResult {
    tasks::admit_prompt(app, &["submit", "read"], "submit set x 5")?;
    prompt_for_write(app);
    Ok(())
}

/// Opens the prompt for a partition, unless the current task allows none. Suggests the same split as the Now pane.
fn begin_partition(app: &mut App) -> KeyResult {
    tasks::admit_prompt(app, &["partition"], "partition s1 | s2")?;
    app.ui.prompt.open(PromptKind::Groups, "");
    if app.frame.layout().has_summary()
        && let Some(groups) = minority_split(&app.view())
        && let Some(prompt) = &mut app.ui.prompt.open
    {
        prompt.suggest(&groups);
    }
    Ok(())
}

/// Opens the prompt with a suggested write.
pub(crate) fn prompt_for_write(app: &mut App) {
    // Suggest a new value each time, so that the write is visible in the stores.
    let value = app.simulation.view().last_request().0 + FIRST_SUGGESTED_VALUE;
    app.ui.prompt.open(PromptKind::Client, "").suggest(&format!("x={value}"));
}

/// Asks for a file name or, for a hand-in, for the student's name.
pub(crate) fn prompt_for_save(app: &mut App) {
    if hand_in::is_expected(app) {
        app.ui.prompt.open(PromptKind::Student, &app.preferences.student.clone());
    } else {
        app.ui.prompt.open(PromptKind::Save, &default_file_name(app));
    }
}

fn edit(app: &mut App, key: Key) -> Flow {
    let Some(prompt) = &mut app.ui.prompt.open else { return Flow::Passed };
    let has_edited = prompt.edit(key);
    if has_edited {
        prompt.are_candidates_stale = true;
    } else {
        prompt.fail(format!("{} does nothing while you type", input::name(key)));
    }
    Flow::Handled
}

fn paste(app: &mut App, text: &str) -> Flow {
    let Some(prompt) = &mut app.ui.prompt.open else { return Flow::Passed };
    prompt.paste(text);
    prompt.are_candidates_stale = true;
    Flow::Handled
}

/// Recomputes the preview. It depends on the cluster too, which may run while the user types.
pub(crate) fn update_preview(app: &mut App) {
    let preview = app.ui.prompt.get().map(|prompt| preview(app, prompt));
    if let (Some(prompt), Some(preview)) = (&mut app.ui.prompt.open, preview) {
        prompt.preview = preview;
        if prompt.error() == STILL_RUNNING && !app.simulation.has_requested_work() {
            prompt.fail("");
        }
    }
}

/// Handles Up and Down: goes through the lines typed before or, in a prompt that keeps none, through its candidates.
pub(crate) fn browse_history(app: &mut App, newer: bool) {
    update_completions(app);
    let Some(prompt) = &mut app.ui.prompt.open else { return };
    let Some(history) = app.preferences.history(prompt.kind()) else {
        let has_moved = prompt.move_in_candidates(newer);
        if !has_moved {
            prompt.fail("there is no list to choose from");
        }
        return;
    };
    let has_line = if newer { prompt.newer(history) } else { prompt.older(history) };
    if has_line {
        prompt.are_candidates_stale = true;
    } else {
        prompt.fail(if newer { "this is the newest line" } else { "there is no earlier line" });
    }
}

/// Runs the line. On an error, the prompt stays open and shows it.
pub(crate) fn run_line(app: &mut App) {
    let Some(prompt) = app.ui.prompt.get() else { return };
    let kind = prompt.kind();
    let line = prompt.text().to_owned();
    let command = read_line(app, kind, &line);
    let overlay_below = app.ui.top_pane().filter(|_| !matches!(command, Ok(Command::Help(_))));
    match command.and_then(|command| app.run_command(command)) {
        Ok(()) => {
            if let Some(history) = app.preferences.history(kind) {
                history.remember(&line);
            }
            // Close the prompt, unless running the line has replaced it with another.
            app.ui.prompt.open.take_if(|prompt| prompt.kind() == kind && prompt.text() == line);
            if !matches!(kind, PromptKind::Search | PromptKind::Save | PromptKind::Student) {
                close_below_prompt(app, overlay_below);
            }
        }
        Err(error) => {
            if let Some(prompt) = &mut app.ui.prompt.open {
                prompt.fail(error);
            }
        }
    }
    if kind == PromptKind::Search {
        causes::select_what_event_mentions(app);
    }
}

/// Closes the alarm or the help below the prompt, unless the line has opened something else.
fn close_below_prompt(app: &mut App, overlay: Option<Pane>) {
    if overlay == Some(Pane::Help) && app.ui.top_pane() == Some(Pane::Help) {
        app.ui.close_overlay();
    }
    if app.ui.overlay_pane().is_none() {
        app.ui.alarm.close();
    }
    app.ui.lesson.mark_as_read();
}

/// Runs statements as if they had been typed at the prompt.
pub(crate) fn run_statements(app: &mut App, line: &str) -> Result<(), String> {
    let command = Command::Statements(read_as_play(app, line)?);
    check_command(app, &command)?;
    app.run_command(command)
}
