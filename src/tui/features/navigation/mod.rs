//! The keys that move a cursor or the focus.

pub(crate) mod guessed_keys;
pub(crate) mod keys;

use crate::tui::features::{causes, selection, time_travel};
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::{Extent, Motion};

/// Applies a motion. In the Now pane, the other panes follow the cursor.
pub(crate) fn move_by(app: &mut App, motion: Motion) {
    move_cursor(app, motion);
    causes::select_what_event_mentions(app);
    selection::describe_selected_message(app);
}

/// Applies a motion, or says why nothing moved.
fn move_cursor(app: &mut App, motion: Motion) {
    if let Some((pane, extent)) = text_to_scroll(app, motion) {
        scroll_text(app, pane, motion, extent);
        return;
    }
    app.ui.selection.set_text_focused(false);
    let pane = app.ui.pane_in_use();
    if pane == Pane::Now && motion.is_sideways() {
        time_travel::scrub(app, motion);
        return;
    }
    let extent = app.view().pane_extent(pane, app.frame.layout());
    let cursor_before = app.ui.pane_scroll(pane).cursor;
    let is_upward = matches!(motion, Motion::Up | Motion::PageUp | Motion::HalfPageUp);
    let edge_message = if motion == Motion::Left && pane == Pane::Logs {
        "this is the start of the log: E steps back"
    } else if motion == Motion::Left {
        "this is the start"
    } else if is_upward || motion == Motion::First {
        "this is the top"
    } else {
        "this is the end"
    };
    // Left undoes Right, even if that has skipped a heading.
    if let Some(row) = app.ui.cursors.take_skipped_heading(pane).filter(|_| motion.is_sideways()) {
        app.ui.pane_scroll_mut(pane).cursor = row;
    }
    let has_moved = go(app, motion, extent);
    if !has_moved {
        let can_move_sideways = matches!(pane, Pane::Help | Pane::Lessons | Pane::Logs)
            || (pane.is_fixed() && app.ui.selection.is_on_entry());
        let reason = if extent.count == 0 {
            "there is nothing to scroll here"
        } else if motion.is_sideways() && !can_move_sideways {
            "only Up and Down work here"
        } else {
            edge_message
        };
        // A user whose cursor is on an entry did mean to move it.
        let advice =
            guessed_keys::advice_for_capital_key(app).filter(|_| !app.ui.selection.is_on_entry());
        app.ui.status.say(advice.unwrap_or(reason));
    }
    // The cursor never rests on a heading: it goes one row further, or down again from a heading at the top.
    if is_on_heading(app) {
        let is_at_top = app.ui.pane_scroll(pane).cursor == 0;
        let step = if is_upward && !is_at_top { Motion::Up } else { Motion::Down };
        if motion.is_sideways() {
            app.ui.cursors.record_skipped_heading(pane);
        }
        go(app, step, extent);
        if app.ui.pane_scroll(pane).cursor == cursor_before {
            app.ui.status.say(edge_message);
        }
    }
}

/// Whether the cursor of an open list is on a heading, which has no action.
fn is_on_heading(app: &App) -> bool {
    let view = app.view();
    let pane = app.ui.pane_in_use();
    let cursor = app.ui.pane_scroll(pane).cursor;
    view.row(pane).sheet.is_some_and(|sheet| sheet(&view).is_heading(cursor))
}

/// The pane and extent of the focused text or the alarm, if it is too long for its area and this motion scrolls it.
fn text_to_scroll(app: &App, motion: Motion) -> Option<(Pane, Extent)> {
    let pane = app.ui.top_pane()?;
    let is_reading = app.ui.is_on_text() || pane == Pane::Alarm;
    if !is_reading || motion.is_sideways() {
        return None;
    }
    let extent = app.view().pane_extent(pane, app.frame.layout());
    if extent.count > 1 { Some((pane, extent)) } else { None }
}

fn scroll_text(app: &mut App, pane: Pane, motion: Motion, extent: Extent) {
    let has_moved = app.ui.pane_scroll_mut(pane).go(motion, extent);
    if !has_moved {
        let verb = if app.ui.pane_scroll(pane).cursor == 0 { "begins" } else { "ends" };
        app.ui.status.say(format!("the page {verb} here: Tab goes to the panes"));
    }
}

/// Focuses the next pane, or the previous one if `back`.
pub(crate) fn next_pane(app: &mut App, back: bool) {
    let was_on_text = app.ui.is_on_text();
    app.ui.what_if.close_answers();
    app.ui.focus_next_pane(app.frame.layout(), back);
    selection::describe_selected_message(app);
    // The rows have no title that could show the focus, so the status line reports it.
    if was_on_text {
        let pane = app.view().row(app.ui.selection.focused_pane()).name;
        app.ui
            .status
            .say_as_fallback(format!("the focus is on {pane}: Enter shows details, Tab goes on"));
    }
}

/// Applies a motion to the open overlay, or else to the focused pane. `extent` is that pane's. Returns whether anything
/// moved.
pub fn go(app: &mut App, motion: Motion, extent: Extent) -> bool {
    let apply_motion = app.view().row(app.ui.pane_in_use()).go;
    apply_motion(&mut app.ui, motion, app.simulation.view().node_count(), extent)
}
