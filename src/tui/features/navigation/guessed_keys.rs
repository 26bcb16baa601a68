//! Advice for users who guess that `k` kills a server, `h` heals or `l` lists the lessons. These keys move the cursor.

use crate::raft::ids::NodeId;
use crate::sim::cluster::NodeView;
use crate::tui::state::{App, KeyPress, Pane, SERVERS_MAX};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::keymap;

/// Gives advice after a key that moves. A user who was already moving with these letters needs none.
pub(crate) fn suggest_intended_key(app: &mut App, press: KeyPress, selected_before: NodeId) {
    let is_moving = press
        .previous_key
        .is_some_and(|key| matches!(key.code, KeyCode::Char('h' | 'j' | 'k' | 'l')));
    if is_moving || app.ui.top_pane().is_some() || app.ui.status.has_warning() {
        return;
    }
    if press.key == Key::char('k') && app.ui.pane_in_use() == Pane::Logs {
        app.ui.status.say(advice_to_crash(app, selected_before));
    } else if press.key == Key::char('h')
        && let Some(advice) = advice_for_capital_key(app)
    {
        app.ui.status.say(advice);
    }
}

/// The advice after `k`, which has usually moved the selection away from the server that the user meant.
fn advice_to_crash(app: &App, server: NodeId) -> String {
    let selected = app.ui.selection.server();
    let (effect, keys) = if selected == server {
        ("k moves up.".to_owned(), "x".to_owned())
    } else {
        let select = if server.0 <= SERVERS_MAX { server.0.to_string() } else { "j".to_owned() };
        (format!("k selected {selected}."), format!("{select} and then x"))
    };
    let is_up = app.simulation.view().node(server).is_some_and(NodeView::is_up);
    if is_up { format!("{effect} To crash {server}, press {keys}.") } else { effect }
}

/// If the last key was `l` or `h`, and its capital would work now, says what that does.
pub(crate) fn advice_for_capital_key(app: &App) -> Option<&'static str> {
    let (capital, advice) = match app.recent_input.last_key()?.code {
        KeyCode::Char('l') => ('L', "capital L lists the lessons"),
        KeyCode::Char('h') => ('H', "capital H heals the network"),
        _ => return None,
    };
    keymap::meaning(Key::char(capital), &app.view())?.is_ok().then_some(advice)
}
