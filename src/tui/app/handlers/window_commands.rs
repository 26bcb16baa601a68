//! Execution of the window commands, such as `why`, `find`, `save` and `open`.

use crate::session::course::figures;
use crate::session::finding::STATES as DEFAULT_STATE_BUDGET;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::lesson::hand_in;
use crate::tui::features::prompt::{self, plan};
use crate::tui::features::{alarm, help, lesson_list, rules};
use crate::tui::state::{App, LoopRequest, Subject};
use crate::tui::view_model::window_verbs::WindowCommand;

impl App {
    pub(crate) fn run_window_command(&mut self, command: WindowCommand) -> Result<(), String> {
        plan::check_command_allowed(self, &command)?;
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
            WindowCommand::Rules => rules::open(self),
            WindowCommand::Safety => alarm::open_invariants(self),
            WindowCommand::Find(condition) => self.find(&condition)?,
            WindowCommand::Help => help::open(self),
            WindowCommand::Lessons => lesson_list::open(self),
            WindowCommand::New => self.open_new_cluster(),
            WindowCommand::Save(name) if name.is_empty() => prompt::prompt_for_save(self),
            WindowCommand::Save(name) if hand_in::is_expected(self) => {
                hand_in::save(self, &name)?;
            }
            WindowCommand::Save(name) => self.save_as(&name)?,
            WindowCommand::Load => self.run_handler(Self::toggle_load),
            WindowCommand::Open(name) if name.is_empty() => lesson_list::open(self),
            WindowCommand::Open(name) => self.open_by_name(self.ui.preferences.expand_home(&name)),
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
        plan::check_ready_for_line(self)?;
        self.simulation.find(condition, DEFAULT_STATE_BUDGET)?;
        alarm::close_to_act(self);
        self.ui.pause_clock();
        Ok(())
    }
}
