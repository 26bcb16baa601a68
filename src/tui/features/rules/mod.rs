//! The rule list: switching a rule or a feature off or on, and opening its play.

pub(crate) mod draw;
pub(crate) mod keys;
mod switchable;

use crate::raft::node::RuleName;
use crate::session::shipped_play;
use crate::sim::cluster::Action;
use crate::sim::play::print::action_text;
use crate::tui::features::lesson::tasks;
use crate::tui::features::{actions, alarm};
use crate::tui::state::{App, Overlay, Pane, PromptKind};
use crate::tui::view_model::keymap::refusal::ON_HEADING;
use crate::tui::view_model::{KeyResult, page_text};
use draw::{ListLine, find_line, play_name, selected_line};
use switchable::Feature;

/// Opens the rule list, with the cursor on the rule that the task says to switch off. Failing that, the cursor is on the
/// first rule that is off, or else on one that the open play names, or on the first rule.
pub(crate) fn open(app: &mut App) {
    app.ui.open_overlay(Overlay::Rules);
    let rules = app.simulation.view().rules();
    let rule_to_break = app.simulation.attempt().and_then(|attempt| attempt.rule_to_break());
    let line = match rule_to_break {
        Some(name) => find_line(|rule| rule.name == name),
        None => find_line(|rule| !rules.is_on(rule.name)).or_else(|| line_of_named_rule(app)),
    };
    app.ui.pane_scroll_mut(Pane::Rules).cursor = line.or(find_line(|_| true)).unwrap_or_default();
}

/// The line of the first rule that the open play's texts mention by name.
fn line_of_named_rule(app: &App) -> Option<usize> {
    // The rule may be the answer to a question.
    let (open_play, _) = app.simulation.play().filter(|_| app.view().shows().majority)?;
    let texts = open_play.play.statements.iter().filter_map(|statement| statement.what.words());
    let mut words = texts.flat_map(|text| page_text::hyphenated_words(text));
    words.find_map(|word| find_line(|rule| rule.word == word))
}

/// Switches the rule or the feature under the cursor. On a rule whose feature is off, it switches that feature on.
pub(crate) fn toggle_selected(app: &mut App) -> KeyResult {
    let cluster = app.simulation.view();
    match selected_line(&app.ui) {
        Some(ListLine::Feature(feature)) => toggle_feature(app, feature),
        Some(ListLine::Rule(rule)) => {
            match Feature::missing_for(rule.name, &cluster.setup().node) {
                Some(feature) if cluster.rules().is_on(rule.name) => toggle_feature(app, feature),
                _ => toggle_rule(app, rule.name),
            }
        }
        Some(ListLine::Heading(_)) | None => Err(ON_HEADING.into()),
    }
}

fn toggle_feature(app: &mut App, feature: &Feature) -> KeyResult {
    let settings = app.simulation.view().setup().node;
    let Some((setting, switches_on)) = feature.switch(&settings) else {
        tasks::admit_action(app, &Action::Set(feature.setting(&settings)))?;
        app.ui.prompt.open(PromptKind::Command, &format!("set {} ", feature.word));
        return Ok(());
    };
    let action = Action::Set(setting);
    tasks::admit_action(app, &action)?;
    alarm::close_to_act(app);
    app.check_idle()?;
    let is_still_needed = !switches_on && feature.is_needed_by_leases(&settings);
    let remark = if is_still_needed { ", but leases keep it in force" } else { "" };
    app.ui.status.say(format!("{}: done{remark}", action_text(&action)));
    actions::start_action(app, action)
}

fn toggle_rule(app: &mut App, rule: RuleName) -> KeyResult {
    let switches_on = !app.simulation.view().rules().is_on(rule);
    let action = Action::SetRule(rule, switches_on);
    tasks::admit_action(app, &action)?;
    alarm::close_to_act(app);
    app.check_idle()?;
    let missing = Feature::missing_for(rule, &app.simulation.view().setup().node);
    let status = if let Some(feature) = missing {
        format!("{rule} is on again, but needs {}", feature.name)
    } else if switches_on {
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

/// Opens the play of the rule or the feature under the cursor.
pub(crate) fn open_example(app: &mut App) -> KeyResult {
    let (subject, play) = match selected_line(&app.ui) {
        Some(ListLine::Feature(feature)) => (feature.name, feature.play.to_owned()),
        Some(ListLine::Rule(rule)) => (rule.word, play_name(rule.name)),
        Some(ListLine::Heading(_)) | None => return Err(ON_HEADING.into()),
    };
    let has_play = app.open_play(&play);
    if !has_play {
        return Err(format!("there is no built-in play for {subject}").into());
    }
    Ok(())
}
