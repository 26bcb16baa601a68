//! Execution of the window commands, such as `why`, `find`, `save` and `open`.

use crate::session::Page;
use crate::session::course::figures;
use crate::session::finding::STATES as DEFAULT_STATE_BUDGET;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::app::bindings::conditions::ONLY_OWN;
use crate::tui::parsers::path;
use crate::tui::state::{App, LoopRequest, Subject};
use crate::tui::view_model::window_verbs::WindowCommand;

/// The refusal of a command that is typed during a question.
pub(crate) const ANSWER_FIRST: &str = "answer the question first: Esc closes this line";

impl App {
    pub(crate) fn run_window_command(&mut self, command: WindowCommand) -> Result<(), String> {
        self.check_command_allowed(&command)?;
        match command {
            WindowCommand::AskSelected => self.explain_selection(),
            WindowCommand::AskNode(node) => self.open_explanation(Subject::About(node)),
            WindowCommand::Ask(question) => self.open_explanation(Subject::Question(question)),
            WindowCommand::AskWrite(text) => self.ask_about_write(&text)?,
            WindowCommand::WhatIf(line) => {
                self.simulation.parse(&line).map_err(|error| error.fault.to_string())?;
                self.open_explanation(Subject::WhatIf(line));
            }
            WindowCommand::Filter(filter) => self.set_filter(filter),
            WindowCommand::Rules => self.open_rules(),
            WindowCommand::Safety => self.open_invariants(),
            WindowCommand::Find(condition) => self.find(&condition)?,
            WindowCommand::Help => self.open_help(),
            WindowCommand::Lessons => self.open_lessons(),
            WindowCommand::New => self.open_new_cluster(),
            WindowCommand::Save(name) if name.is_empty() => self.prompt_for_save(),
            WindowCommand::Save(name) if self.saves_hand_in() => {
                self.save_hand_in(&name)?;
            }
            WindowCommand::Save(name) => self.save_as(&name)?,
            WindowCommand::Load => self.run_handler(Self::toggle_load),
            WindowCommand::Open(name) if name.is_empty() => self.open_lessons(),
            WindowCommand::Open(name) => self.open_by_name(self.expand_home(&name)),
        }
        Ok(())
    }

    /// Refuses a command that would give away an answer, a solution, or what the played server cannot know.
    pub(crate) fn check_command_allowed(&self, command: &WindowCommand) -> Result<(), String> {
        let page = self.simulation.page();
        if command.asks() && matches!(page, Some(Page::Question(_))) {
            return Err(ANSWER_FIRST.to_owned());
        }
        if command.asks() && self.view().playing_as.is_some() {
            return Err(ONLY_OWN.to_owned());
        }
        let is_at_task = matches!(page, Some(Page::Task(_)))
            || self.simulation.narrator().goal_ahead().is_some();
        if matches!(command, WindowCommand::Find(_)) && is_at_task {
            return Err("in a task you find the path yourself; ? has a hint".to_owned());
        }
        Ok(())
    }

    /// Explains what became of a write. `text` may be a whole sentence: `why did s1 lose x=5?`
    fn ask_about_write(&mut self, text: &str) -> Result<(), String> {
        let words = text.split_whitespace().map(|word| word.trim_end_matches('?'));
        let mut candidates = std::iter::once(text).chain(words);
        let writes = self.simulation.writes();
        let Some(request) = candidates.find_map(|write| writes.last_write(write)) else {
            let write = text.split_whitespace().find(|word| word.contains('=')).unwrap_or(text);
            return Err(format!("no client has asked for {}", write.trim_end_matches('?')));
        };
        self.open_explanation(Subject::Question(WhyQuestion::NotAnswered(request)));
        Ok(())
    }

    pub(crate) fn expand_home(&self, path: &str) -> String {
        path::expand_home(path, self.ui.preferences.home.as_deref())
    }

    /// Opens a built-in play, or has the event loop look for a file.
    fn open_by_name(&mut self, name: String) {
        // The event loop falls back to the built-in play. A web page has no files.
        let may_be_file = figures::yields_to_file(&name) && !self.ui.preferences.in_browser;
        let built_in = figures::named(&name).map_or(name.as_str(), |play| play.name);
        let is_opened = if may_be_file { false } else { self.open_play(built_in) };
        if !is_opened {
            self.send_loop_request(LoopRequest::Open(name));
        }
    }

    /// Starts a search for a condition. Pauses the clock, so that the state found stays on the screen.
    fn find(&mut self, condition: &str) -> Result<(), String> {
        self.check_ready_for_line()?;
        self.simulation.find(condition, DEFAULT_STATE_BUDGET)?;
        self.close_alarm_to_act();
        self.ui.pause_clock();
        Ok(())
    }
}
