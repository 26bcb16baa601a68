//! Tasks: their hints, the claim that one is impossible, and the limits that they put on actions.

use crate::sim::cluster::Action;
use crate::sim::play::lesson::ActionNotAllowed;
use crate::sim::play::statement::{Instruction, Statement};
use crate::tui::features::{alarm, help};
use crate::tui::parsers::first_word;
use crate::tui::state::App;
use crate::tui::view_model::keymap::Keymap;
use crate::tui::view_model::{KeyRefusal, KeyResult, words};

/// If a task allows more keys than this, they are listed without labels, so that they fit.
const LABELLED_KEYS_MAX: usize = 4;

/// Shows the next hint, and the help once all have been shown.
pub(crate) fn show_next_hint(app: &mut App) {
    let has_hint = app.simulation.reveal_hint();
    if !has_hint {
        help::open(app);
    }
}

/// Handles the student's claim that the task is impossible.
pub(crate) fn claim_task_impossible(app: &mut App) -> KeyResult {
    alarm::close_to_act(app);
    app.check_idle()?;
    super::pause_for_text(app);
    let outcome = app.simulation.claim_impossible();
    let verdict = app.simulation.attempt().and_then(|attempt| attempt.claim_verdict());
    match outcome {
        // During an attempt, the task's page shows what the goal still needs, so use the status line.
        Ok(Some(actions)) if verdict.is_none() => {
            let actions = words::actions(actions);
            app.ui.status.say(format!("it can be done, in {actions}"));
        }
        outcome => app.report_travel(outcome.map(|_| ())),
    }
    Ok(())
}

/// Refuses an action that the current task does not allow. An allowed action clears the refusal that the task shows.
pub(crate) fn admit_action(app: &mut App, action: &Action) -> KeyResult {
    if let Some(refusal) = app.simulation.task_refusal(&[], action) {
        return Err(KeyRefusal::NotAllowed(
            reword_with_keys(&refusal, app.view().keymap).to_string(),
        ));
    }
    app.ui.lesson.text.refusal = None;
    Ok(())
}

/// Shows why the task has refused an action. The next key clears the status line, but the task keeps showing it.
pub(crate) fn show_refusal(app: &mut App, reason: String) {
    app.ui.lesson.text.refusal = Some(reason.clone());
    app.ui.status.say(reason);
}

/// Refuses to open a prompt if the task allows none of the `verbs` that it is for. `example` is one of its
/// statements.
pub(crate) fn admit_prompt(app: &mut App, verbs: &[&str], example: &str) -> KeyResult {
    let statements = app.simulation.parse(example).unwrap_or_default();
    let Some(action) = statements.first().and_then(|statement| statement.what.action()) else {
        return Ok(());
    };
    match app.simulation.task_refusal(&[], action) {
        Some(ActionNotAllowed::Only(allowed))
            if !allowed.iter().any(|it| verbs.contains(&first_word(it).0)) =>
        {
            admit_action(app, action)
        }
        _ => Ok(()),
    }
}

/// Checks that the current task allows every action on a line.
pub(crate) fn check_task_allows(app: &App, statements: &[Statement]) -> Result<(), String> {
    let mut earlier_actions = Vec::new();
    let is_in_task =
        app.simulation.attempt().is_some() || app.simulation.narrator().goal_ahead().is_some();
    for statement in statements {
        // Resetting the counters would cheat a goal that counts messages. `grade` refuses it too.
        if is_in_task && statement.what == Instruction::ResetCounters {
            return Err(ActionNotAllowed::NotNamed("reset counters".into()).to_string());
        }
        if let Instruction::Act { action, .. } = &statement.what {
            if let Some(refusal) = app.simulation.task_refusal(&earlier_actions, action) {
                return Err(reword_with_keys(&refusal, app.view().keymap).to_string());
            }
            earlier_actions.push(action.clone());
        }
    }
    Ok(())
}

/// Rewords a task's refusal so that it lists the allowed keys instead of the allowed statements. Falls back to
/// statements only if none has a key, because students may not know the play language.
fn reword_with_keys(refusal: &ActionNotAllowed, keymap: &Keymap) -> ActionNotAllowed {
    let is_too_long =
        matches!(refusal, ActionNotAllowed::Only(allowed) if allowed.len() > LABELLED_KEYS_MAX);
    let with_labels = !is_too_long;
    if let ActionNotAllowed::Only(allowed) = refusal {
        let keys = allowed.iter().filter_map(|statement| keymap.find_key(statement, with_labels));
        let keys: Vec<_> = keys.map(Into::into).collect();
        if !keys.is_empty() {
            return ActionNotAllowed::Only(keys);
        }
    }
    refusal.named(|statement| keymap.key_for(statement, with_labels))
}
