//! Returns from a question: to the user's latest mark, or to the moment before the latest edit, whichever is later.

use super::state::FaultEdit;
use crate::session::Simulation;
use crate::tui::features::{lesson, time_travel};
use crate::tui::state::{App, Run};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{KeyResult, View};

/// Why there is nothing to return to, or `None` if there is.
pub(super) fn refusal(view: &View<'_>) -> Option<&'static str> {
    if view.can_return() {
        None
    } else if !view.is_what_if() {
        Some("there is nothing to return to: m marks this moment, and I edits it")
    } else if view.runs.earlier_count() > 0 {
        Some("Y cannot reach the original run from here: L then u goes through the open runs")
    } else if view.preferences.in_browser {
        Some("the original run is no longer open")
    } else {
        // Each edited run has a session of its own, so the original's number is not known.
        Some("the original run is no longer open: reopen it with --last=2 (or 3, 4, ...)")
    }
}

pub(super) fn return_from_question(app: &mut App) -> KeyResult {
    let view = app.view();
    if !view.returns_to_mark() {
        return leave_edit(app);
    }
    let is_at_mark = app.simulation.outlook().is_at_return_mark()
        && !app.ui.clock.is_running()
        && !app.simulation.is_busy();
    if !is_at_mark {
        return return_to_mark(app);
    }
    if !view.can_leave_edit() {
        app.ui.status.say("this is the marked moment");
    } else if app.ui.what_if.has_warned_of_leaving_mark {
        app.simulation.forget_return_mark();
        return leave_edit(app);
    } else {
        // The edit may be the demonstration itself, and one key too many must not leave it.
        let key = view.keymap.key_name(BindingId::Return);
        app.ui
            .status
            .say(format!("this is the marked moment: {key} again returns to before the edit"));
        app.ui.what_if.has_warned_of_leaving_mark = true;
    }
    Ok(())
}

pub(crate) fn return_to_mark(app: &mut App) -> KeyResult {
    time_travel::move_in_time(app, Simulation::return_to_mark)?;
    app.ui.what_if.has_warned_of_leaving_mark = false;
    // Keys such as `J` act on the selected server, so the demonstration needs its selection back.
    let node_count = app.simulation.view().node_count();
    let selection = &mut app.ui.selection;
    let has_selected =
        app.ui.what_if.selected_at_mark.is_some_and(|id| selection.select(id, node_count));
    selection.set_follows_leader(!has_selected);
    if app.simulation.page().is_some() && !app.ui.alarm.is_open() {
        lesson::pause_for_text(app);
    }
    let has_branches = app.simulation.history().tree().branch_count() > 1;
    let note = if has_branches { ": B shows the other branches" } else { "" };
    app.ui.status.say_as_fallback(format!("back at the mark{note}"));
    Ok(())
}

/// Returns to the moment before the last edit. An edited run without a mark is left as a whole, with the edits in it.
fn leave_edit(app: &mut App) -> KeyResult {
    let view = app.view();
    let panes = &app.ui.what_if;
    let leaves_run = view.is_what_if() && panes.has_original_run && !view.has_return_mark();
    let notices = match panes.last_fault_edit(app.simulation.history()) {
        Some(edit) if !leaves_run => {
            leave_fault_edit(app, edit)?;
            vec!["B shows the edited branch"]
        }
        _ => leave_edited_run(app),
    };
    app.ui.what_if.has_warned_of_leaving_mark = false;
    let view = app.view();
    let key = view.keymap.key_name(BindingId::Return);
    let more = if view.returns_to_mark() {
        if app.simulation.outlook().is_at_return_mark() {
            ", which is the mark".to_owned()
        } else {
            format!("; {key} returns to the mark")
        }
    } else if view.can_leave_edit() {
        format!("; {key} returns from the previous edit too")
    } else {
        String::new()
    };
    app.ui.status.say(format!("back at the moment before the edit{more}"));
    for notice in notices {
        app.ui.status.say_in_addition(notice);
    }
    Ok(())
}

fn leave_fault_edit(app: &mut App, edit: FaultEdit) -> KeyResult {
    time_travel::move_in_time(app, |simulation| simulation.go_to(edit.before))?;
    if edit.before.branch == edit.after.branch {
        // Otherwise the next tick would repeat the edit.
        app.simulation.fork();
    }
    Ok(())
}

/// After several edited runs in a row, returns to the last one that has a mark, or else to the run before the first.
/// The result says where the edited run is now.
fn leave_edited_run(app: &mut App) -> Vec<&'static str> {
    if app.runs.earlier().is_empty() {
        return Vec::new();
    }
    let is_what_if = app.view().is_what_if();
    let is_skipped =
        |run: &Run| is_what_if && run.is_edit() && run.simulation.history().return_mark().is_none();
    let index = app.runs.earlier().iter().rposition(|run| !is_skipped(run)).unwrap_or(0);
    let last_editor = app.ui.what_if.last_editor.clone();
    let notices = app.return_to_earlier_run(index);
    if last_editor.is_some() {
        (app.ui.what_if.last_editor, app.ui.what_if.draft_moment) = (last_editor, None);
    }
    notices
}
