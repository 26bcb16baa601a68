//! Carries out what the prompt has read, and the actions of the menu and the help.

use super::actions::STATEMENT_STEPS_MAX;
use crate::raft::ids::NodeId;
use crate::raft::node::ChangeKind;
use crate::session::Simulation;
use crate::session::course::figures;
use crate::session::course::practice::Problem;
use crate::session::finding::STATES as DEFAULT_STATE_BUDGET;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::RequestId;
use crate::sim::explain::why::WhyQuestion;
use crate::sim::explain::why::ahead::{is_answer, wait_for};
use crate::sim::play::print::statement_text;
use crate::sim::play::{Instruction, Statement};
use crate::tui::features::lesson::hand_in;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::features::prompt::plan::{self, Plan};
use crate::tui::features::prompt::{self, new_cluster};
use crate::tui::features::what_if::{answers, editor, returning};
use crate::tui::features::{alarm, help, lesson_list, role_play, rules};
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, LoopRequest, Subject};
use crate::tui::view_model::window_verbs::WindowCommand;
use crate::tui::view_model::{KeyRefusal, KeyResult, words};

impl App {
    pub(crate) fn run_plan(&mut self, plan: Plan) -> Result<(), String> {
        match plan {
            Plan::Statements(statements) => self.queue_statements(statements),
            Plan::BareVerb(statement) => self.queue_statements(vec![statement]),
            Plan::Window(command) => self.run_window_command(command)?,
            Plan::GoTo(destination) => self.go_to_destination(&destination)?,
            Plan::NewCluster(cluster) => new_cluster::open_typed_cluster(self, *cluster),
            Plan::Speed(label) => {
                self.ui.preferences.set_speed(label);
                self.ui.say(format!("the speed is {label}"));
            }
            Plan::Theme(palette) => {
                self.ui.preferences.follows_background = false;
                self.ui.preferences.theme.palette = palette;
            }
            Plan::Help(search) => help::open_on(self, &search),
            Plan::AskForLogs => editor::open(self),
            Plan::Logs(text) => answers::enter_logs(self, &text)?,
            Plan::Search(query) => self.start_text_search(&query)?,
            Plan::Mark(name) => self.mark(&name)?,
            Plan::ReturnToMark => self.run_handler(returning::return_to_mark),
            Plan::StartChaos => self.start_chaos()?,
            Plan::StopChaos => self.stop_chaos(),
            Plan::Practice(problem) => {
                let problem = problem.unwrap_or_else(|| Problem::random(self.now));
                self.switch_to(Simulation::open(problem.open()));
            }
            Plan::Reload => self.request_reload()?,
            Plan::ShowLectureTime(shows) => self.ui.preferences.shows_lecture_time = shows,
            Plan::Quit => self.send_loop_request(LoopRequest::Quit),
        }
        Ok(())
    }

    fn queue_statements(&mut self, statements: Vec<Statement>) {
        // Run `be` at once, because the queue is blocked until the role play's question is answered.
        if self.ui.is_paused_for_role_play()
            && let [Statement { what: Instruction::Be(server), .. }] = statements[..]
        {
            role_play::play_as_server(self, server);
            return;
        }
        alarm::close_to_act(self);
        let is_step =
            |it: &Statement| matches!(it.what, Instruction::Act { action: Action::Step(_), .. });
        if statements.iter().any(is_step) {
            self.ui.rpcs.leave_milestones();
        }
        let is_typed = true;
        self.simulation.queue_statements(statements, is_typed);
        self.start_clock_in_lecture();
    }

    /// Closes the menu or the help, and runs the action of one of its lines.
    pub(crate) fn run_menu_action(&mut self, action: MenuAction) {
        self.ui.close_overlay();
        match action {
            MenuAction::Press(key) => self.press(key),
            MenuAction::Run(instruction) => {
                let statement = Statement::from(instruction);
                let text = statement_text(&statement);
                self.run_handler(|app| app.run_and_echo(Plan::Statements(vec![statement]), &text));
            }
            MenuAction::ToggleChaos => {
                let is_on = self.simulation.chaos.is_some();
                let plan = if is_on { Plan::StopChaos } else { Plan::StartChaos };
                self.run_handler(|app| app.run_and_echo(plan, "chaos"));
            }
            MenuAction::OpenPrompt(prefix, example) => {
                prompt::open(self, PromptKind::Command, &prefix);
                if let Some(prompt) = &mut self.ui.prompt {
                    prompt.suggest(&example);
                }
            }
        }
    }

    /// Runs a plan, and shows its statement so that the user can learn it. If the plan adds a server, selects that server.
    fn run_and_echo(&mut self, plan: Plan, statement: &str) -> KeyResult {
        let old_node_count = self.simulation.view().node_count();
        plan::check_plan(self, &plan).map_err(|reason| match plan::check_ready_for_line(self) {
            Ok(()) => reason.into(),
            Err(_) => KeyRefusal::StillRunning,
        })?;
        self.run_plan(plan)?;
        self.ui.alarm = None;
        // Toggling chaos queues no work, and has already set its own message.
        if !self.simulation.has_requested_work() {
            return Ok(());
        }
        self.ui.follows_leader = false;
        self.ui.clear_status();
        let previous_request = self.simulation.view().last_request();
        self.work(STATEMENT_STEPS_MAX);
        // This server exists only if the statement has added one. Otherwise the selection stays.
        self.ui.select(NodeId::at_slot(old_node_count), self.simulation.view().node_count());
        if self.ui.alarm.is_none() {
            let outcome = self.menu_outcome_text(previous_request);
            self.ui.say_as_fallback(format!("{statement}: {outcome}"));
        }
        Ok(())
    }

    /// Describes the outcome of the statement that has just run. `previous_request` is the last request before that
    /// statement.
    fn menu_outcome_text(&self, previous_request: RequestId) -> String {
        let newest_request = self.simulation.requests().iter().next_back();
        let Some(request) = newest_request.filter(|request| request.id > previous_request) else {
            return "done".to_owned();
        };
        let is_answer = is_answer(request.id);
        // If the request would not be answered by letting time pass, its status explains why.
        if request.outcome.is_some() || wait_for(self.simulation.view(), is_answer).is_err() {
            return words::request_status(&self.view(), request).content.into_owned();
        }
        let pending =
            if self.ui.resumes_after_menu() { "under way" } else { "space lets time pass" };
        let is_removal =
            matches!(request.what, Request::Members(change) if change.what == ChangeKind::Remove);
        if is_removal && self.view().task_allows("crash") {
            format!("{pending}; once it is removed, x shuts it down")
        } else {
            pending.to_owned()
        }
    }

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
        let yields_to_file = figures::yields_to_file(&name) || Problem::named(&name, 0).is_some();
        let may_be_file = yields_to_file && !self.ui.preferences.in_browser;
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
