//! Copies the command or the link that reopens this moment, and says what that leaves out.

use crate::session::Page;
use crate::session::saved::page_link;
use crate::session::saved::saving::{SaveError, replay_line, replay_statements};
use crate::tui::state::{App, LoopRequest};
use crate::tui::view_model::KeyResult;

/// Asks the event loop to copy the command line that reopens this moment. In a web page, a link is copied instead.
pub(crate) fn copy_replay_command(app: &mut App) -> KeyResult {
    let replay_text = if app.preferences.in_browser { replay_statements } else { replay_line };
    match link_to_page(app).or_else(|| replay_text(&app.simulation)) {
        Some(text) => app.outbox.send(LoopRequest::Copy(text)),
        None if app.simulation.history().begins_late() => {
            return Err(SaveError::WithoutStart.to_string().into());
        }
        None => return Err("this run is too long for one line: W saves it as a play".into()),
    }
    Ok(())
}

/// Reports the result of a copy. A terminal never confirms that it accepted the text.
pub fn copied(app: &mut App, text: &str, result: Result<(), String>) {
    let limit = copy_caveat(app);
    match result {
        Ok(()) if app.preferences.in_browser => {
            app.ui.status.say(format!("copied: a link to {}{limit}", link_target(app)));
        }
        Ok(()) => app.ui.status.say(format!("copied if your terminal allows it{limit}: {text}")),
        Err(error) => app.ui.status.warn(format!("not copied: {error}")),
    }
}

/// In a web page, the text of a link that opens the play at its current page.
pub(crate) fn link_to_page(app: &App) -> Option<String> {
    page_link::text(&app.simulation).filter(|_| app.preferences.in_browser)
}

pub(crate) fn link_target(app: &App) -> &'static str {
    let is_between_pages = app.simulation.page().is_some_and(Page::is_animation);
    if is_between_pages && link_to_page(app).is_some() {
        "the page before this"
    } else {
        "this moment"
    }
}

/// A suffix for the status message, if what was copied will not restore the task or the page.
pub(crate) fn copy_caveat(app: &App) -> &'static str {
    if link_to_page(app).is_some() {
        ""
    } else if app.simulation.attempt().is_some() {
        ", without the task"
    } else if app.preferences.in_browser && app.simulation.pages().is_at_text() {
        ", without the page"
    } else {
        ""
    }
}
