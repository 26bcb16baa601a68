//! The rule list: switching a rule off or on, and opening its play.

pub(crate) mod draw;
pub(crate) mod keys;

use crate::session::shipped_play;
use crate::sim::cluster::Action;
use crate::tui::features::lesson::tasks;
use crate::tui::features::{actions, alarm};
use crate::tui::state::{App, Overlay, Pane};
use crate::tui::view_model::keymap::refusal::ON_HEADING;
use crate::tui::view_model::{KeyResult, prose};
use draw::{find_line, play_name, selected_rule};

/// Opens the rule list, with the cursor on the rule that the task says to switch off. Failing that, the cursor is on the
/// first rule that is off, or else on one that the open play names.
pub(crate) fn open(app: &mut App) {
    app.ui.open_overlay(Overlay::Rules);
    let rules = app.simulation.view().rules();
    let rule_to_break = app.simulation.attempt().and_then(|attempt| attempt.rule_to_break());
    let line = match rule_to_break {
        Some(name) => find_line(|rule| rule.name == name),
        None => find_line(|rule| !rules.is_on(rule.name)).or_else(|| line_of_named_rule(app)),
    };
    // Line 0 is a heading.
    app.ui.pane_scroll_mut(Pane::Rules).cursor = line.unwrap_or(1);
}

/// The line of the first rule that the open play's texts mention by name.
fn line_of_named_rule(app: &App) -> Option<usize> {
    // The rule may be the answer to a question.
    let (open_play, _) = app.simulation.play().filter(|_| app.view().shows().majority)?;
    let texts = open_play.play.statements.iter().filter_map(|statement| statement.what.words());
    let mut words = texts.flat_map(|text| prose::hyphenated_words(text));
    words.find_map(|word| find_line(|rule| rule.word == word))
}

/// Switches the rule under the cursor off, or on again.
pub(crate) fn toggle_selected(app: &mut App) -> KeyResult {
    let rule = selected_rule(&app.ui).ok_or(ON_HEADING)?;
    let switches_on = !app.simulation.view().rules().is_on(rule);
    let action = Action::SetRule(rule, switches_on);
    tasks::admit_action(app, &action)?;
    alarm::close_to_act(app);
    app.check_idle()?;
    let status = if switches_on {
        format!("{rule} is on again")
    } else if app.simulation.attempt().is_some() {
        // Enter would leave the task, and show how it is solved.
        format!("{rule} is off; Esc returns to the task")
    } else if shipped_play(&play_name(rule)).is_some() {
        format!("{rule} is off; Enter opens a run in which that matters")
    } else {
        format!("{rule} is off")
    };
    app.ui.status.say(status);
    actions::start_action(app, action)
}

/// Opens the play of the rule under the cursor.
pub(crate) fn open_example(app: &mut App) -> KeyResult {
    let rule = selected_rule(&app.ui).ok_or(ON_HEADING)?;
    let has_play = app.open_play(&play_name(rule));
    if !has_play {
        return Err(format!("there is no built-in play for {rule}").into());
    }
    Ok(())
}
