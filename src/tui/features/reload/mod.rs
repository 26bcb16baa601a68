//! Reloads the open play when its file changes. If that would replace the user's work, waits for `:reload` instead.

use crate::raft::text::visible;
use crate::session::Simulation;
use crate::session::reloading::{self, Version};
use crate::tui::features::help;
use crate::tui::state::{App, LoopRequest, OldRun, Pane};
use std::path::is_separator;

/// The path of the open play's file, split into folder and name. The status line has room only for the name.
fn folder_and_file_name(app: &App) -> (String, String) {
    let path = visible(file(app).unwrap_or_default());
    let (folder, name) = path.split_at(path.rfind(is_separator).map_or(0, |index| index + 1));
    (folder.to_owned(), name.to_owned())
}

pub(crate) fn request(app: &mut App) -> Result<(), String> {
    app.outbox.send(LoopRequest::Open(file(app)?.to_owned()));
    Ok(())
}

/// Whether a file change can be handled now. An open prompt would hide the message, and a play that is still
/// running has no position to restore yet. A long save needs the old version until it ends.
pub fn can_handle_file_change(app: &App) -> bool {
    let is_replaying =
        app.has_work() && (app.simulation.is_opening() || app.simulation.narrator().is_playing());
    !app.ui.prompt.is_open()
        && !app.ui.what_if.is_editing()
        && !is_replaying
        && !app.ui.saving.is_preparing()
}

pub(crate) fn on_file_missing(app: &mut App) {
    reloading::notice(&mut app.simulation, None);
    let (_, name) = folder_and_file_name(app);
    app.ui.status.warn(format!("not reloaded: {name} is missing, empty or unreadable"));
}

/// Handles a new version of the file, with the result of loading it.
pub(crate) fn on_file_changed(app: &mut App, version: Version, result: Result<Simulation, String>) {
    reloading::notice(&mut app.simulation, Some(version));
    if result.is_ok() && has_user_work(app) {
        // The file may have been changed back. Then no reload is offered, and the earlier offer must go.
        app.ui.status.clear();
        offer(app);
    } else {
        reload(app, result);
    }
}

/// Tells the user if the file differs from the open play.
pub(crate) fn offer(app: &mut App) {
    if let Some(file) = reloading::file_of(&app.simulation)
        && file.noticed.is_some_and(|version| version != file.opened)
    {
        let (_, name) = folder_and_file_name(app);
        app.ui.status.say(format!("{name} has changed: type :reload to open it"));
    }
}

fn has_user_work(app: &App) -> bool {
    let has_played_server =
        app.ui.role_play.played().is_some_and(|played| played.role_play().score().1 > 0);
    has_played_server || reloading::has_user_work(&app.simulation)
}

/// Opens the play's new version at the same place. If the current run has the user's work, it is set aside.
pub(crate) fn reload(app: &mut App, result: Result<Simulation, String>) {
    let (folder, name) = folder_and_file_name(app);
    let mut simulation = match result {
        Ok(simulation) if reloading::file_of(&simulation).is_some() => simulation,
        Ok(_) => {
            app.ui.status.warn(format!("not reloaded: {name} no longer contains a play"));
            return;
        }
        Err(error) => {
            app.ui
                .status
                .warn(format!("not reloaded: {}", error.strip_prefix(&folder).unwrap_or(&error)));
            return;
        }
    };
    reloading::open_at_same_place(&mut simulation, &app.simulation);
    // The Now pane's cursor may be on an event that the new version does not have.
    app.ui.causes.follow_newest();
    simulation.saved_focus = app.focus_words();
    let old_ui = app.ui.clone();
    let mut message = format!("reloaded {name}");
    if has_user_work(app) {
        app.switch_to(simulation);
        message.push_str("; to return to your run, go to the play's start and press u");
    } else {
        // Reuse the session file. Only the newest few are kept, so a new file per reload would evict other
        // sessions.
        simulation.journal.file = app.simulation.journal.file;
        app.replace_simulation(simulation, OldRun::Discard);
    }
    app.ui.presenter = old_ui.presenter.clone();
    app.ui.display.set_screen(old_ui.display.screen());
    if let Some(old_help) = old_ui.help() {
        help::open_on(app, old_help.search());
        *app.ui.pane_scroll_mut(Pane::Help) = old_ui.pane_scroll(Pane::Help);
    }
    if !app.ui.status.has_warning() {
        app.ui.status.say(message);
    }
}

/// The file that `:reload` reads, or why there is none.
pub(crate) fn file(app: &App) -> Result<&str, String> {
    match reloading::file_of(&app.simulation) {
        Some(file) => Ok(&file.path),
        None if app.preferences.in_browser => {
            Err("to reload a play, drop its file on this page again".to_owned())
        }
        None => {
            Err("no file is being watched: type `open` and the name of a play's file".to_owned())
        }
    }
}
