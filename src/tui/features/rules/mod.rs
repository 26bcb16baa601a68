//! Handlers for the rule list: switching a rule off or on, and opening its play.

pub(crate) mod draw;

use crate::session::shipped_play;
use crate::sim::cluster::Action;
use crate::tui::features::help::key_list::ON_HEADING;
use crate::tui::state::{App, Pane};
use crate::tui::view_model::keymap::refusal::KeyResult;
use draw::{find_line, play_name, selected_rule};

impl App {
    /// Opens the rule list, with the cursor on the first rule that is off, or else on one that the open play names.
    pub fn open_rules(&mut self) {
        self.ui.open_pane(Pane::Rules);
        let rules = self.simulation.view().rules();
        let line = find_line(|rule| !rules.is_on(rule.name)).or_else(|| self.line_of_named_rule());
        // Line 0 is a heading.
        self.ui.pane_scroll_mut(Pane::Rules).cursor = line.unwrap_or(1);
    }

    /// The line of the first rule that the open play's texts mention by name.
    fn line_of_named_rule(&self) -> Option<usize> {
        // The rule may be the answer to a question.
        let (open_play, _) = self.simulation.play().filter(|_| !self.view().hides_majority())?;
        for statement in &open_play.play.statements {
            let Some(text) = statement.what.words() else { continue };
            for word in text.split(|c: char| !c.is_alphabetic() && c != '-') {
                // Only words with a hyphen count: `majority` is a rule's name too, but in a text it is an ordinary word.
                if word.contains('-')
                    && let Some(line) = find_line(|rule| rule.word == word)
                {
                    return Some(line);
                }
            }
        }
        None
    }

    /// Switches the rule under the cursor off, or on again.
    pub(crate) fn toggle_selected_rule(&mut self) -> KeyResult {
        let rule = selected_rule(&self.ui).ok_or(ON_HEADING)?;
        let switches_on = !self.simulation.view().rules().is_on(rule);
        let action = Action::SetRule(rule, switches_on);
        self.admit_action(&action)?;
        self.close_alarm_to_act();
        self.check_idle()?;
        let status = if switches_on {
            format!("{rule} is on again")
        } else if shipped_play(&play_name(rule)).is_some() {
            format!("{rule} is off; Enter opens a run in which that matters")
        } else {
            format!("{rule} is off")
        };
        self.ui.say(status);
        self.start_action(action)
    }

    /// Opens the play of the rule under the cursor.
    pub(crate) fn open_rule_example(&mut self) -> KeyResult {
        let rule = selected_rule(&self.ui).ok_or(ON_HEADING)?;
        let has_play = self.open_play(&play_name(rule));
        if !has_play {
            return Err(format!("there is no built-in play for {rule}").into());
        }
        Ok(())
    }
}
