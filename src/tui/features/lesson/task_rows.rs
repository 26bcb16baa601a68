//! The rows below the text of a task: the student's progress, which keys are allowed, and the latest hint.

use crate::session::Attempt;
use crate::session::{ClaimVerdict, TaskState};
use crate::sim::play::print::action_text;
use crate::tui::view_model::sheet::SheetRow;
use crate::tui::view_model::{View, words};

/// To a student, these are all ways to wait, so they are not listed among the allowed keys.
const WAITING_VERBS: [&str; 5] = ["flush", "settle", "tick", "step", "until"];
/// The count of remaining uses that stands for no limit.
const UNLIMITED: u64 = u64::MAX;
/// How many ticks are simulated to see whether waiting alone would solve the task: three typical election timeouts.
const LOOK_AHEAD_TICKS: u64 = 60;

pub(super) fn rows(view: &View<'_>) -> Vec<SheetRow> {
    if view.ui.display.medium().slide().is_some() {
        return Vec::new();
    }
    let simulation = view.simulation;
    let Some(attempt) = &simulation.attempt() else { return Vec::new() };
    let state = attempt.state();
    let is_done = matches!(state, Some(TaskState::Done { .. }));
    let is_still_trying =
        matches!(state, Some(TaskState::NotYet(_))) && attempt.claim_verdict().is_none();
    let Some(status) = status_text(view, attempt, state) else { return Vec::new() };
    let hint = if is_done { None } else { latest_hint(attempt) };
    // With many servers, there is no space for both the allowed keys and a hint.
    let shows_options = is_still_trying && hint.is_none();

    let mut rows = vec![if is_done { SheetRow::Success(status) } else { SheetRow::Bold(status) }];
    if let Some(refusal) = refusal_for_task_page(view) {
        rows.push(SheetRow::Text(words::sentence(refusal)));
    } else if shows_options && let Some(keys) = allowed_keys(view, attempt) {
        rows.push(SheetRow::Text(keys));
    }
    // Solvable challenges show this too, so that it does not reveal which ones are impossible.
    if shows_options && !simulation.quiz().has_questions() {
        rows.push(SheetRow::Text("Think it cannot be done? Press 0.".to_owned()));
    }
    rows.extend(hint.map(SheetRow::Text));
    rows
}

fn status_text(view: &View<'_>, attempt: &Attempt<'_>, state: Option<TaskState>) -> Option<String> {
    let text = match (state, attempt.claim_verdict()) {
        (Some(TaskState::Done { actions, model }), _) => done_text(attempt, actions, model),
        (_, Some(verdict)) => verdict_text(verdict),
        (Some(TaskState::NotYet(missing)), None) => not_yet_text(view, attempt, &missing),
        (Some(TaskState::OnlyTime(missing)), None) => only_waiting_text(attempt, &missing),
        (Some(TaskState::Missed(reason)), None) => format!(
            "It can no longer be done: {}. Press u to undo, or R to begin again.",
            words::escaped(&reason)
        ),
        (None, None) => return None,
    };
    Some(text)
}

/// The student took `action_count` actions, and the model solution takes `model_count`.
fn done_text(attempt: &Attempt<'_>, action_count: usize, model_count: usize) -> String {
    let actions = words::actions(action_count);
    let change_remark = if attempt.is_at_goal() { "" } else { " Things have changed since." };
    if model_count < action_count {
        let verb = if model_count == 1 { "is" } else { "are" };
        return format!("Done, in {actions}. {model_count} {verb} enough.{change_remark}");
    }
    let hand_in_hint = if attempt.has_solution() {
        ""
    } else if attempt.is_last_task() {
        " W saves your hand-in."
    } else {
        " Press n for the next goal."
    };
    format!("Done, in {actions}.{change_remark}{hand_in_hint}")
}

/// The reply to a student who claims that the task is impossible.
fn verdict_text(verdict: &ClaimVerdict) -> String {
    match verdict {
        ClaimVerdict::Noted => {
            "You say that it cannot be done. W saves that as your answer.".to_owned()
        }
        ClaimVerdict::Wrong(action_count) => {
            format!("It can be done in {}. Try again?", words::actions(*action_count))
        }
        ClaimVerdict::Right { sought: search, first: first_action, then: remaining_count } => {
            let proof = match search.source {
                Some(source) => format!("; {source} gives one"),
                None => String::new(),
            };
            format!(
                "Right: no path of up to {} leads there. A search is not a proof{proof}. \
                 Now {} (key !) and try again: it then takes {}.",
                words::actions(search.depth),
                action_text(first_action),
                words::actions(*remaining_count)
            )
        }
    }
}

fn only_waiting_text(attempt: &Attempt<'_>, missing: &str) -> String {
    let warning = match attempt.is_reached_by_waiting(LOOK_AHEAD_TICKS) {
        Some(false) => format!(" Waiting {LOOK_AHEAD_TICKS} ticks would not help."),
        _ => String::new(),
    };
    let missing = words::escaped(missing);
    format!("Not yet: {missing}. You can only wait now, or begin the task again (R).{warning}")
}

fn not_yet_text(view: &View<'_>, attempt: &Attempt<'_>, missing: &str) -> String {
    // The reason may reveal what the played server cannot know, such as who leads.
    if view.playing_as.is_some() || missing.is_empty() {
        "Not yet.".to_owned()
    } else if !view.ui.clock.is_running() && attempt.is_only_time_missing() {
        "Not yet: this takes time. Press space.".to_owned()
    } else {
        format!("Not yet: {}.", words::escaped(missing))
    }
}

fn latest_hint(attempt: &Attempt<'_>) -> Option<String> {
    let (revealed, total) = attempt.hints();
    let hint = revealed.last()?;
    Some(format!("Hint {} of {total}: {}", revealed.len(), words::escaped(hint)))
}

/// Lists what the task still allows, so that the student does not plan on a key that is refused later. `None` if there are
/// no limits.
fn allowed_keys(view: &View<'_>, attempt: &Attempt<'_>) -> Option<String> {
    if view.playing_as.is_some() {
        return None;
    }
    let actions_taken = attempt.limited_actions();
    let node_count = view.cluster.node_count() as u64;
    let mut keys = Vec::new();
    for allowed in &attempt.task.allowed {
        let prefix = &*allowed.beginning;
        if WAITING_VERBS.contains(&prefix) {
            continue;
        }
        let is_bare_verb = !prefix.contains(' ');
        let with_label = true;
        let key = if is_bare_verb {
            view.keymap.key_for(prefix, with_label)
        } else {
            format!(":{prefix}")
        };
        match allowed.left(&actions_taken, node_count) {
            0 => {}
            UNLIMITED => keys.push(key),
            uses_left => keys.push(format!("{key} ({uses_left} left)")),
        }
    }
    if keys.is_empty() {
        return None;
    }
    Some(words::escaped(&format!("Keys: {}", keys.join(", "))))
}

/// Why the task refused the last action. A message in the status line takes precedence, so that the refusal is not on
/// the screen twice.
fn refusal_for_task_page<'a>(view: &View<'a>) -> Option<&'a str> {
    view.ui.lesson.text.refusal.as_deref().filter(|_| view.ui.status.line().is_none())
}
