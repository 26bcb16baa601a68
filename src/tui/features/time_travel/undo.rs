//! Undo and redo, and the report of what was undone.

use crate::raft::ids::Tick;
use crate::raft::text::{join_with, short};
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, NodeAction, NodeSelector, Request};
use crate::sim::play::Instruction;
use crate::sim::play::verbs::instruction_text;
use crate::tui::features::lesson;
use crate::tui::state::App;
use crate::tui::view_model::{KeyResult, words};

/// Undoes the last action. At the start of a run or at the end of a play, returns to the earlier run instead.
pub(crate) fn undo_or_leave_play(app: &mut App) -> KeyResult {
    if lesson::has_finished_play(app) {
        app.go_back_to_earlier_run();
        return Ok(());
    }
    let is_idle = !app.simulation.has_requested_work();
    if is_idle && app.simulation.history().is_at_start() {
        if app.simulation.history().was_started_over() {
            app.ui.status.say("back in the run before it was started over");
        } else if !app.runs.earlier().is_empty() {
            app.go_back_to_earlier_run();
            return Ok(());
        }
    }
    let undone = app.simulation.history().instructions_to_undo().unwrap_or_default();
    let tick_before = app.simulation.view().now();
    let was_mid_tick = app.simulation.view().is_mid_tick();
    super::move_in_time(app, |simulation| simulation.undo().map(drop))?;
    if is_idle && !undone.is_empty() {
        let report = if undone.iter().all(Instruction::passes_time) {
            describe_undone_time(app, tick_before, was_mid_tick) + &advice_to_undo_again(app)
        } else {
            format!("Undid {}.", describe_all(&undone))
        };
        app.ui.status.say_as_fallback(report);
    }
    Ok(())
}

pub(crate) fn redo(app: &mut App) -> KeyResult {
    super::move_in_time(app, |simulation| simulation.redo().map(drop))
}

/// Reads the clock instead of the instruction, because the user may have been in the middle of that.
fn describe_undone_time(app: &App, tick_before: Tick, was_mid_tick: bool) -> String {
    let view = app.simulation.view();
    let now = view.now();
    if now >= tick_before {
        format!("Went back within tick {now}.")
    } else if was_mid_tick || view.is_mid_tick() {
        format!("Went back from tick {tick_before} to tick {now}.")
    } else {
        format!("Undid {}.", words::count(tick_before.0 - now.0, "tick", "ticks"))
    }
}

/// A user who undoes the time after an action probably meant that action.
fn advice_to_undo_again(app: &App) -> String {
    let next = app.simulation.history().instructions_to_undo().unwrap_or_default();
    if next.iter().all(Instruction::passes_time) || lesson::has_finished_play(app) {
        return String::new();
    }
    format!(" Press u again to undo {}.", describe_all(&next))
}

fn describe_all(instructions: &[Instruction]) -> String {
    let describe = |instruction: &Instruction| {
        let phrase = instruction.action().and_then(noun_phrase);
        phrase.unwrap_or_else(|| format!("`{}`", words::escaped(&instruction_text(instruction))))
    };
    join_with("and", instructions.iter().map(describe))
}

/// Names the actions of the common keys, whose users may never have seen a statement.
fn noun_phrase(action: &Action) -> Option<String> {
    let (noun, servers) = match action {
        Action::Tick(ticks @ 1..) => return Some(words::count(*ticks, "tick", "ticks")),
        Action::Network(NetworkAction::Partition(_)) => return Some("the split".to_owned()),
        Action::Submit(_, write @ (Request::Set { .. } | Request::Increment { .. })) => {
            return Some(format!("the write {}", write.as_command()?.operands(short)));
        }
        Action::Node(servers, NodeAction::Crash) => ("crash", servers),
        Action::Node(servers, NodeAction::Restart) => ("restart", servers),
        Action::Node(servers, NodeAction::Pause) => ("pause", servers),
        Action::Node(servers, NodeAction::Elect) => ("election timeout", servers),
        Action::Isolate(servers) => ("isolation", servers),
        _ => return None,
    };
    let NodeSelector::These(servers) = servers else { return None };
    Some(format!("the {noun} of {}", join_with("and", servers)))
}
