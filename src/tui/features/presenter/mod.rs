//! Turns the presenter view on and off.

pub(crate) mod keys;

pub(crate) mod state;

use crate::sim::cluster::action::{Action, NetworkAction};
use crate::tui::state::App;
use crate::tui::view_model::{KeyRefusal, KeyResult};

pub(crate) fn toggle(app: &mut App) -> KeyResult {
    app.ui.display.zoom_out();
    if !app.view().presenter_fits(app.frame.layout()) {
        app.ui.display.set_presenting(false);
        return Err(KeyRefusal::TooSmallToPresent);
    }
    app.ui.display.set_presenting(!app.ui.display.presents());
    if app.ui.display.presents() && !app.preferences.has_presented {
        app.preferences.has_presented = true;
        say_how_to_enlarge(app);
    }
    Ok(())
}

/// Turns the presenter view on if the open play is a lecture.
pub fn present_lecture(app: &mut App) {
    if app.simulation.narrator().chapter().is_some() {
        app.ui.display.set_presenting(true);
        app.preferences.has_presented = true;
        say_how_to_enlarge(app);
    }
}

/// Tells the lecturer to enlarge the font. When the message fills the window, the back row can read it.
fn say_how_to_enlarge(app: &mut App) {
    let font = if app.preferences.in_browser { "text" } else { "terminal's font" };
    app.ui.status.say(format!("Enlarge the {font} until this line fills the window. V: all keys."));
}

/// In a lecture, lets the cluster run after an action, because the audience is waiting to see the effect. A lecturer
/// who steps, or handles single messages, keeps control of the time.
pub(crate) fn start_clock_in_lecture(app: &mut App, action: &Action) {
    let is_by_hand = matches!(
        action,
        Action::Step(_)
            | Action::Message(..)
            | Action::Network(NetworkAction::Hold(_) | NetworkAction::Release(_))
    );
    if app.frame.play_needs().is_lecture && !is_by_hand && !app.ui.stepping.is_stepping() {
        app.ui.clock.start();
    }
}
