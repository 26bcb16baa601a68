//! Saves a run as a play, a picture, slides or a recording. A student saves a [`hand_in`] instead, and [`copying`]
//! copies the command that reopens a run.
//!
//! The event loop writes the file, and its result comes back through [`saved`].

pub mod copying;
pub(crate) mod hand_in;
pub(crate) mod keys;
pub(crate) mod replacing;
pub(crate) mod state;

use crate::session::Simulation;
use crate::session::saved::saving::{
    Omission, SavedExtent, begin_branch_text, branch_text, open_at_end, open_at_line,
};
use crate::session::simulation::RunAhead;
use crate::sim::history::TravelError;
use crate::sim::play::Play;
use crate::sim::play::lesson::task;
use crate::tui::features::prompt::state::Prompt;
use crate::tui::parsers::file_name::{
    self, LOGS_PICTURE_EXTENSION, PLAY_EXTENSION, SLIDES_EXTENSION, is_file_name, next_name,
    split_extension,
};
use crate::tui::state::{App, LoopRequest, PromptKind};
use state::{PendingSave, PreparingSave, SavedFile};

/// The most steps that the key runs itself. Most plays are shorter, and so are saved at once.
const STEPS_AT_ONCE: usize = 20_000;

/// Why a file was not written.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExportError {
    /// A file of that name exists.
    Exists,
    Failed(String),
}

/// Asks the event loop to write the file named by `input`. An existing file is overwritten only if the user enters
/// its name a second time.
pub(crate) fn save_as(app: &mut App, input: &str) -> Result<(), String> {
    let name = file_name::parse(input, app.preferences.home.as_deref())?;
    let (stem, _) = split_extension(&name);
    let overwrite = app.ui.prompt.is_overwrite_confirmed(&name);
    if let Some(text) = app.render_for_extension(&name) {
        app.ui.saving.pending = None;
        app.outbox.send(LoopRequest::Save { name, text, over: overwrite });
        return Ok(());
    }
    if app.ui.shown_answers().is_some_and(|pane| !pane.are_logs_loaded()) {
        return Err(format!(
            "there is no run to save, only a slide: type {stem}{LOGS_PICTURE_EXTENSION}"
        ));
    }
    let end = begin_run_ahead(&app.simulation, &name).map_err(|error| error.to_string())?;
    prepare(app, PreparingSave { name, overwrite, end }, STEPS_AT_ONCE)
}

/// Begins to go through as much of what lies ahead as a file of this name includes.
fn begin_run_ahead(simulation: &Simulation, name: &str) -> Result<RunAhead, TravelError> {
    if !name.ends_with(SLIDES_EXTENSION) {
        return begin_branch_text(simulation);
    }
    let narrator = simulation.narrator();
    let follows_play = narrator.has_own_pages() && !narrator.has_diverged();
    // The slides of a play have all its pages anyway.
    if follows_play || simulation.attempt().is_some() {
        return Ok(RunAhead::default());
    }
    RunAhead::begin(simulation)
}

/// Runs about `steps` steps of what lies ahead. At its end, asks the event loop to write the file.
fn prepare(app: &mut App, mut save: PreparingSave, steps: usize) -> Result<(), String> {
    let has_arrived = save.end.advance(steps);
    if !has_arrived {
        app.ui.saving.preparing = Some(Box::new(save));
        return Ok(());
    }
    let PreparingSave { name, overwrite, end } = save;
    let (text, pending) = if name.ends_with(SLIDES_EXTENSION) {
        (app.render_slides(end)?, None)
    } else {
        let (text, extent) = branch_text(&app.simulation, end, file_name::title(&name))
            .map_err(|error| error.to_string())?;
        (text, Some(PendingSave::Run(extent)))
    };
    app.ui.saving.pending = pending;
    app.outbox.send(LoopRequest::Save { name, text, over: overwrite });
    Ok(())
}

/// Continues a save that has to run the rest of a long play first. On failure, reopens the prompt.
pub(crate) fn continue_preparing(app: &mut App, steps: usize) {
    let Some(save) = app.ui.saving.preparing.take() else { return };
    let name = save.name.clone();
    if let Err(error) = prepare(app, *save, steps) {
        open_save_prompt(app, &name).fail(error);
    }
}

/// Reports the result of a save. On failure, reopens the prompt.
pub fn saved(app: &mut App, name: &str, result: Result<(), ExportError>) {
    match result {
        Ok(()) if name.ends_with(PLAY_EXTENSION) => record_saved_play(app, name),
        Ok(()) => app.ui.status.say(format!("saved as {name}")),
        Err(ExportError::Exists) if lacks_rest_of_open_file(app, name) => {
            ask_to_overwrite(
                app,
                name,
                "already exists, and this run lacks the rest of the open play",
            );
        }
        Err(ExportError::Exists) => ask_to_overwrite(app, name, "already exists"),
        Err(ExportError::Failed(error)) => {
            let pending = app.ui.saving.pending.take();
            let input = match &pending {
                Some(PendingSave::HandIn(hand_in)) => &hand_in.input,
                _ => name,
            };
            open_save_prompt(app, input)
                .fail(format!("cannot write {name}: {error}; you can type another path"));
        }
    }
}

fn record_saved_play(app: &mut App, name: &str) {
    let other_files = app.runs.iter_mut().filter_map(|run| run.ui.saving.file.as_mut());
    for overwritten in other_files.filter(|file| file.name == name) {
        overwritten.extent = None;
    }
    let mut file = SavedFile { name: name.to_owned(), end: None, extent: None };
    match app.ui.saving.pending.take() {
        Some(PendingSave::HandIn(hand_in)) => hand_in::report(app, name, &hand_in),
        Some(PendingSave::Run(extent)) => {
            file.end = Some(app.simulation.outlook().end_of_path());
            file.extent = Some(extent);
            app.ui.status.say(saved_play_text(app, name, extent));
        }
        None => return,
    }
    app.ui.saving.file = Some(file);
}

/// Whether the play that is being saved leaves out steps of the open one.
fn lacks_rest_of_open_file(app: &App, name: &str) -> bool {
    let has_left_replay = app.simulation.narrator().has_left_saved_run();
    let omission = match app.ui.saving.pending {
        Some(PendingSave::Run(extent)) => extent.omission,
        _ => None,
    };
    name.ends_with(PLAY_EXTENSION) && (has_left_replay || omission == Some(Omission::RestOfOwnPlay))
}

/// Reopens the prompt to ask for confirmation. `objection` follows the file's name in the message.
pub(crate) fn ask_to_overwrite(app: &mut App, name: &str, objection: &str) {
    let (prompt, whose) = match app.ui.saving.pending.take() {
        Some(PendingSave::HandIn(hand_in)) if !is_file_name(&hand_in.input) => {
            (open_save_prompt(app, ""), "your")
        }
        _ => (open_save_prompt(app, &next_name(name)), "its"),
    };
    prompt.allow_overwriting(name);
    prompt.fail(format!("{name} {objection}: type {whose} name again to overwrite it"));
}

fn open_save_prompt<'a>(app: &'a mut App, text: &str) -> &'a mut Prompt {
    let kind = if hand_in::is_expected(app) { PromptKind::Student } else { PromptKind::Save };
    app.ui.prompt.open(kind, text)
}

/// The status line after a run has been saved as a play.
fn saved_play_text(app: &App, name: &str, extent: SavedExtent) -> String {
    if app.simulation.play().is_some_and(|(open, _)| is_hand_out(&open.play)) {
        return format!("saved {name}, but it is not a hand-in: press n to reach the task");
    }

    let in_browser = app.preferences.in_browser;
    let summary = match extent.omission {
        Some(Omission::Everything) => {
            return format!("saved {name}, but this branch is empty: B lists the others");
        }
        Some(Omission::UndoneSteps) => {
            "saved the rest of the play, not the steps that you undid".to_owned()
        }
        Some(Omission::RestOfOwnPlay | Omission::RestOfBuiltInPlay) => {
            "saved without the part of the play that has not run yet".to_owned()
        }
        Some(Omission::OtherBranches) if !in_browser => "saved this branch".to_owned(),
        Some(Omission::OtherBranches) => format!("saved this branch as {name}"),
        None => format!("saved as {name}"),
    };
    match extent.next_line {
        _ if in_browser => format!("{summary}; to open it, drop it on this page"),
        Some(line) => format!("{summary}: {}", open_at_line(name, line)),
        None => format!("{summary}: {}", open_at_end(name)),
    }
}

/// Whether the play is an exercise without its solution, as students get it.
fn is_hand_out(play: &Play) -> bool {
    let first_task = (0..play.statements.len()).find_map(|index| task(&play.statements, index));
    first_task.is_some_and(|task| task.solution.is_empty())
}
