//! The action menu: opening it, and running one of its lines.

pub(crate) mod draw;
pub(crate) mod keys;

use crate::raft::ids::NodeId;
use crate::sim::play::Statement;
use crate::sim::play::verbs::{Verb, verb_named};
use crate::tui::state::{App, Overlay, Pane};
use crate::tui::toolkit::input::Key;
use crate::tui::view_model::keymap::conditions::server_to_restart;
use crate::tui::view_model::{Flow, KeyResult, LAYER_DEFAULTS, Layer};
use draw::{Menu, MenuAction, MenuItem, MenuRow, menu};

/// The keys that the menu shows work while it is open, although the panes' other keys do not.
pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.top_pane() == Some(Pane::Actions),
    unbound_key: |app, key| Ok(Flow::handled_if(run_by_key(app, key))),
    ..LAYER_DEFAULTS
};

fn open(app: &mut App) {
    // A user who acts on a single message is stepping by hand, so the clock stays paused after the menu.
    if app.view().focused_message().is_some() {
        app.ui.clock.pause();
    }
    app.ui.clock.pause_for_menu();
    app.ui.open_overlay(Overlay::Actions);
    let rows = Menu::for_selection(&app.view()).rows;
    let first_possible = rows.iter().position(MenuRow::is_possible);
    app.ui.pane_scroll_mut(Pane::Actions).cursor = first_possible.unwrap_or(0);
}

/// Ends the menu's pause once the menu has closed.
pub(crate) fn resume_clock_if_closed(app: &mut App) {
    if app.ui.overlay_pane() != Some(Pane::Actions) {
        app.ui.clock.end_pause_for_menu(app.ui.alarm.is_open());
    }
}

fn run_selected(app: &mut App) -> KeyResult {
    let cursor = app.ui.pane_scroll(Pane::Actions).cursor;
    let rows = Menu::for_selection(&app.view()).rows;
    let Some(row) = rows.into_iter().nth(cursor) else { return Ok(()) };
    match row.obstacle {
        Some(reason) => return Err(format!("not now: {reason}").into()),
        None => app.run_menu_action(row.item.action),
    }
    Ok(())
}

/// Runs the menu item that has this key. Returns whether there is one.
fn run_by_key(app: &mut App, key: Key) -> bool {
    let (_, items) = menu(&app.view());
    let has_key =
        |item: &MenuItem| matches!(item.action, MenuAction::Press(item_key) if item_key == key);
    if !items.iter().any(has_key) {
        return false;
    }
    app.run_menu_action(MenuAction::Press(key));
    true
}

/// Gives a verb its argument: the next unused server if the verb accepts it, or else the one that its key acts on.
pub(crate) fn complete_with_server(app: &App, verb: &str) -> Option<Statement> {
    if !verb_named(verb).is_some_and(Verb::acts) {
        return None;
    }
    let view = app.view();
    let existing = match server_to_restart(&view) {
        Ok(server) if verb == "restart" => server,
        _ => view.selected().id(),
    };
    let servers = [NodeId::at_slot(view.cluster.node_count()), existing];
    servers
        .into_iter()
        .find_map(|server| app.simulation.parse(&format!("{verb} {server}")).ok()?.pop())
}
