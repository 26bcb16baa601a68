//! Orders the footer's keys by their importance at this moment, starting from their ranks in the table of bindings.

use super::urgency;
use crate::session::Attempt;
use crate::session::{Page, TaskState};
use crate::sim::play::lesson::Task;
use crate::tui::features::delivery;
use crate::tui::state::Pane;
use crate::tui::toolkit::input::KeyCode;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::conditions::is_clock_paused;
use crate::tui::view_model::keymap::{self, BindingId, KeyBinding, KeyGroup};

/// The rank of the most important hints.
const TOP_RANK: u8 = 1;

/// The keys that explain a violation, and show the rule that would have prevented it.
const ALARM_KEYS: [BindingId; 3] = [BindingId::Explain, BindingId::Invariants, BindingId::Rules];

/// Returns the keys that deserve a hint, most important first. `is_repeating` means that the user has gone back in time,
/// and that the tick key would repeat recorded actions.
///
/// The sorts are stable, so later ones take precedence.
pub(super) fn ranked_bindings(view: &View<'_>, is_repeating: bool) -> Vec<&'static KeyBinding> {
    let mut bindings = keymap::footer(view);
    rank_election_keys(view, &mut bindings);
    if view.playing_as.is_some() {
        // The availability of these keys would reveal what the played server cannot know.
        bindings.retain(|binding| !matches!(binding.group, KeyGroup::Network | KeyGroup::Messages));
    }
    if view.top_pane() == Some(Pane::Alarm) {
        bindings.retain(|binding| binding.rank <= TOP_RANK || binding.is(BindingId::Help));
        bindings.extend(ALARM_KEYS.map(|id| view.keymap.binding(id)));
    }
    let shows_text = matches!(view.simulation.page(), Some(Page::Text(_)));
    if !shows_text && let Some(attempt) = view.simulation.attempt() {
        rank_task_keys(view, &attempt, &mut bindings);
    } else if view.simulation.narrator().goal_ahead().is_some() {
        bindings.retain(|binding| binding.is_allowed(view));
    }
    for id in urgency::urgent_stepping_keys(view) {
        put_after_tick(&mut bindings, id);
    }
    let is_message_selected = view.focused_message().is_some();
    if is_message_selected {
        // Make room for the keys that act on the message.
        bindings.retain(|binding| !binding.is(BindingId::Lessons));
    }
    if (is_message_selected && !view.ui.is_on_text()) || view.open_choices().is_some() {
        // Enter acts on the selected message or answer, through a different binding in each mode.
        put_first(&mut bindings, |binding| binding.first_key().code == KeyCode::Enter);
    }
    if matches!(view.top_pane(), Some(Pane::Answers | Pane::Lessons)) {
        put_first(&mut bindings, |binding| {
            binding.rank == TOP_RANK || binding.is(BindingId::EnterLogs)
        });
    }
    if view.top_pane() == Some(Pane::Details) && !is_message_selected {
        put_first(&mut bindings, |binding| binding.is(BindingId::Close));
    }
    if is_repeating {
        put_first(&mut bindings, |binding| binding.is(BindingId::Fork));
        put_first(&mut bindings, |binding| binding.is(BindingId::Tick));
    } else {
        bindings.retain(|binding| !binding.is(BindingId::Fork));
    }
    bindings
}

/// Keeps the keys that a task allows, and moves the ones that help with it forward.
fn rank_task_keys(view: &View<'_>, attempt: &Attempt<'_>, bindings: &mut Vec<&'static KeyBinding>) {
    bindings.retain(|binding| binding.is_allowed(view));
    let task = &attempt.task;
    let state = attempt.state();
    let is_done = matches!(state, Some(TaskState::Done { .. })) && view.open_choices().is_none();
    let is_missed = matches!(state, Some(TaskState::Missed(_)));
    // Tasks and pages have separate bindings for this key.
    let next_key = view.keymap.key(BindingId::NextPage);
    bindings.sort_by_key(|binding| match binding.group {
        _ if is_done && binding.first_key() == next_key => 0,
        _ if is_missed && binding.is(BindingId::RestartTask) => 0,
        KeyGroup::Lesson | KeyGroup::Play if binding.rank == TOP_RANK => 1,
        _ if !task.allowed.is_empty() && acts_on_cluster(binding, task) => 2,
        _ => 3,
    });
}

/// Whether a key acts on the cluster other than by advancing time. The menu key counts if the task allows a verb that only
/// the menu offers.
fn acts_on_cluster(binding: &KeyBinding, task: &Task<'_>) -> bool {
    if binding.is(BindingId::Actions) {
        return task.allowed.iter().any(|allowed| keymap::is_menu_only_verb(&allowed.beginning));
    }
    binding.group != KeyGroup::Time && binding.verbs().next().is_some()
}

/// Moves the keys that start an election and deliver a message forward, at the moments when they matter.
fn rank_election_keys(view: &View<'_>, bindings: &mut Vec<&'static KeyBinding>) {
    // Without a leader, a write would be refused, so the election key goes before the write key.
    if urgency::needs_leader(view)
        && let Some(write_index) = index_of(bindings, BindingId::Write)
    {
        put_first(&mut bindings[write_index..], |binding| binding.is(BindingId::Elect));
    }
    if delivery::keys::is_urgent(view) {
        put_after_tick(bindings, BindingId::Deliver);
    } else if !is_clock_paused(view) {
        bindings.retain(|binding| !binding.is(BindingId::Deliver));
    }
}

fn put_first(bindings: &mut [&KeyBinding], is_wanted: impl Fn(&KeyBinding) -> bool) {
    // The sort is stable, and `false` sorts before `true`.
    bindings.sort_by_key(|binding| !is_wanted(binding));
}

/// Moves a binding forward, to right after the tick key.
fn put_after_tick(bindings: &mut [&KeyBinding], id: BindingId) {
    if let Some(tick_index) = index_of(bindings, BindingId::Tick) {
        put_first(&mut bindings[tick_index + 1..], |binding| binding.is(id));
    }
}

fn index_of(bindings: &[&KeyBinding], id: BindingId) -> Option<usize> {
    bindings.iter().position(|binding| binding.is(id))
}
