//! The window's own settings: the stores, the diagrams, the zoom, the mouse, motion and the colours.

pub(crate) mod keys;

use crate::tui::state::{App, DiagramChoice, LoopRequest, Pane, Screen};

/// Toggles the enlarged Store pane, and closes any open list or answers.
pub(crate) fn toggle_stores(app: &mut App) {
    let had_overlay = app.ui.overlay_pane().is_some();
    app.ui.close_overlay();
    app.ui.what_if.close_answers();
    app.ui.selection.set_text_focused(false);
    app.ui.show_stores(!app.ui.display.shows_stores() || had_overlay);

    let is_hidden = app.ui.display.shows_stores() && app.next_layout().place(Pane::Store).is_none();
    if is_hidden && app.ui.alarm.is_open() {
        app.ui.status.say("Store has no room until you close the alarm");
    }
}

pub(crate) fn toggle_zoom(app: &mut App) {
    let screen = match app.ui.display.screen() {
        Screen::Panes => Screen::ZoomedPane,
        Screen::ZoomedPane => Screen::Panes,
        Screen::Presenter if app.offers_zoom_on_logs() => {
            app.ui.selection.focus_pane(Pane::Logs);
            Screen::PresenterZoomedLogs
        }
        Screen::Presenter => Screen::PresenterLogs,
        Screen::PresenterLogs | Screen::PresenterZoomedLogs => Screen::Presenter,
    };
    app.ui.display.set_screen(screen);
    app.ui.what_if.close_answers();
    app.ui.close_overlay();
}

/// Leaves the mouse to the terminal, or takes it back.
pub(crate) fn toggle_mouse_capture(app: &mut App) {
    app.preferences.gives_mouse = !app.preferences.gives_mouse;
    let text = if app.preferences.gives_mouse {
        "the mouse now selects text, as in any terminal: M takes it back"
    } else {
        "the mouse now selects and scrolls in this window: M gives it back"
    };
    app.ui.status.say(text);
    let captures_mouse = !app.preferences.gives_mouse;
    app.outbox.send(LoopRequest::Mouse(captures_mouse));
}

pub(crate) fn toggle_motion(app: &mut App) {
    let has_motion = !app.preferences.has_motion();
    app.preferences.set_motion(has_motion);
    app.ui.status.say(if has_motion {
        "motion is on: at x2 or slower, messages and timers move between ticks"
    } else {
        "motion is off: the picture changes once per tick"
    });
}

pub(crate) fn next_theme(app: &mut App) {
    let name = app.preferences.next_theme();
    app.ui.status.say(format!("colours: {name}"));
}

pub(crate) fn next_diagram(app: &mut App) {
    let previous = app.view().diagram();
    let choice = match app.ui.display.diagram().next() {
        // The presenter view has only the ring.
        DiagramChoice::Shown(Pane::Time | Pane::States) | DiagramChoice::Hidden
            if app.ui.display.presents() =>
        {
            if previous == Some(Pane::Ring) {
                DiagramChoice::Automatic
            } else {
                DiagramChoice::Shown(Pane::Ring)
            }
        }
        choice => choice,
    };
    app.ui.display.set_diagram(choice);
    let next = app.ui.display.diagram().chosen();
    // The Server pane is hidden together with the diagrams.
    let focused = app.ui.selection.focused_pane();
    let focusable = next.filter(|pane| pane.can_have_focus());
    if Some(focused) == previous || (focusable.is_none() && focused == Pane::Server) {
        app.ui.selection.focus_pane(focusable.unwrap_or_default());
    }
    let layout = app.next_layout();
    match next {
        Some(pane) if layout.place(pane).is_none() => {
            app.ui.status.say(format!("{} appears once there is room for it", pane.name()));
        }
        None if layout.places == app.frame.layout().places => {
            app.ui.status.say("the diagrams are hidden");
        }
        _ => {}
    }
}

/// Shows the diagram that corresponds to Figure 4 or Figure 5, if the open play is one of them.
pub(crate) fn show_diagram_of_figure(app: &mut App) {
    let diagram =
        match app.simulation.play().and_then(|(open, _)| open.shipped).map(|play| play.name) {
            Some("figure-4") => Pane::States,
            Some("figure-5") => Pane::Time,
            _ => return,
        };
    app.ui.display.set_diagram(DiagramChoice::Shown(diagram));
}
