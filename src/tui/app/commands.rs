//! Carries out what the prompt has read, and the actions of the menu and the help.

use crate::raft::ids::NodeId;
use crate::raft::node::ChangeKind;
use crate::session::Simulation;
use crate::session::course::practice::Problem;
use crate::session::course::{figures, lookup};
use crate::session::finding::STATES as DEFAULT_STATE_BUDGET;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::RequestId;
use crate::sim::explain::why::ahead::{is_answer, wait_for};
use crate::sim::play::Statement;
use crate::sim::play::print::statement_text;
use crate::sim::play::statement::Instruction;
use crate::tui::features::causes::{self, questions};
use crate::tui::features::lesson::questions::back_to_question;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::features::prompt::command::{self, Command};
use crate::tui::features::prompt::{self, new_cluster};
use crate::tui::features::saving::{self, hand_in};
use crate::tui::features::what_if::{answers, editor, returning};
use crate::tui::features::{
    actions, alarm, chaos, help, lesson_list, presenter, reload, role_play, rules, search,
    time_travel,
};
use crate::tui::state::{App, LoopRequest, PromptKind};
use crate::tui::view_model::{KeyRefusal, KeyResult, request_status};

impl App {
    pub(crate) fn run_command(&mut self, command: Command) -> Result<(), String> {
        match command {
            Command::Statements(statements) => self.queue_statements(statements),
            Command::BareVerb(statement) => self.queue_statements(vec![statement]),
            Command::Why(why) => questions::ask(self, why)?,
            Command::Filter(filter) => causes::set_filter(self, filter),
            Command::Find(condition) => self.find(&condition)?,
            Command::Rules => rules::open(self),
            Command::Safety => alarm::open_invariants(self),
            Command::Open(name) if !name.is_empty() => {
                self.open_by_name(self.preferences.expand_home(&name));
            }
            Command::Open(_) | Command::Lessons => lesson_list::open(self),
            Command::Save(name) if name.is_empty() => prompt::prompt_for_save(self),
            Command::Save(name) if hand_in::is_expected(self) => hand_in::save(self, &name)?,
            Command::Save(name) => saving::save_as(self, &name)?,
            Command::ToggleLoad => self.run_handler(actions::toggle_load),
            Command::DefaultCluster => self.open_default_cluster(),
            Command::GoTo(destination) => time_travel::go_to_destination(self, &destination)?,
            Command::NewCluster(cluster) => new_cluster::open_typed_cluster(self, *cluster),
            Command::Speed(label) => {
                self.preferences.set_speed(label);
                self.ui.status.say(format!("the speed is {label}"));
            }
            Command::Theme(palette) => {
                self.preferences.follows_background = false;
                self.preferences.theme.palette = palette;
            }
            Command::Help(search) => help::open_on(self, &search),
            Command::AskForLogs => editor::open(self),
            Command::Logs(text) => answers::enter_logs(self, &text)?,
            Command::Search(query) => search::start(self, &query)?,
            Command::Mark(name) => time_travel::mark(self, &name)?,
            Command::ReturnToMark => self.run_handler(returning::return_to_mark),
            Command::StartChaos => chaos::start(self)?,
            Command::StopChaos => chaos::stop(self),
            Command::Practice(problem) => {
                let problem = problem.unwrap_or_else(|| Problem::random(self.now));
                self.switch_to(Simulation::open(problem.open()));
            }
            Command::Reload => reload::request(self)?,
            Command::ShowLectureTime(shows) => self.preferences.shows_lecture_time = shows,
            Command::Quit => self.outbox.send(LoopRequest::Quit),
        }
        Ok(())
    }

    fn queue_statements(&mut self, statements: Vec<Statement>) {
        // Run `be` at once, because the queue is blocked until the role play's question is answered.
        if self.ui.role_play.pauses_run()
            && let [Statement { what: Instruction::Be(server), .. }] = statements[..]
        {
            role_play::play_as_server(self, server);
            return;
        }
        alarm::close_to_act(self);
        let is_step =
            |it: &Statement| matches!(it.what, Instruction::Act { action: Action::Step(_), .. });
        if statements.iter().any(is_step) {
            self.ui.stepping.leave_milestones();
        }
        if let Some(action) = statements.iter().rev().find_map(|it| it.what.action()) {
            presenter::start_clock_in_lecture(self, action);
        }
        let is_typed = true;
        self.simulation.queue_statements(statements, is_typed);
    }

    /// Closes the menu or the help, and runs the action of one of its lines.
    pub(crate) fn run_menu_action(&mut self, action: MenuAction) {
        self.ui.close_overlay();
        match action {
            MenuAction::Press(key) => self.press(key),
            MenuAction::Run(statements) => {
                let text = statements.iter().map(statement_text).collect::<Vec<_>>().join("; ");
                self.run_handler(|app| app.run_and_echo(Command::Statements(statements), &text));
            }
            MenuAction::ToggleChaos => {
                let is_on = self.simulation.chaos().is_some();
                let command = if is_on { Command::StopChaos } else { Command::StartChaos };
                self.run_handler(|app| app.run_and_echo(command, "chaos"));
            }
            MenuAction::OpenPrompt(prefix, example) => {
                self.ui.prompt.open(PromptKind::Command, &prefix).suggest(&example);
            }
        }
    }

    /// Runs a command, and shows its statement so that the user can learn it. If the command adds a server, selects that server.
    fn run_and_echo(&mut self, command: Command, statement: &str) -> KeyResult {
        let old_node_count = self.simulation.view().node_count();
        command::check_command(self, &command).map_err(
            |reason| match command::check_ready_for_line(self) {
                Ok(()) => reason.into(),
                Err(_) => KeyRefusal::StillRunning,
            },
        )?;
        self.run_command(command)?;
        self.ui.alarm.close();
        // Toggling chaos queues no work, and has already set its own message.
        if !self.simulation.has_requested_work() {
            return Ok(());
        }
        self.ui.selection.set_follows_leader(false);
        self.ui.status.clear();
        let previous_request = self.simulation.view().last_request();
        self.work_briefly();
        // This server exists only if the statement has added one. Otherwise the selection stays.
        self.ui
            .selection
            .select(NodeId::at_slot(old_node_count), self.simulation.view().node_count());
        if !self.ui.alarm.is_open() {
            let outcome = self.menu_outcome_text(previous_request);
            self.ui.status.say_as_fallback(format!("{statement}: {outcome}"));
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
            return request_status::of(&self.view(), request).content.into_owned();
        }
        let pending =
            if self.ui.clock.resumes_after_menu() { "under way" } else { "space lets time pass" };
        let is_removal =
            matches!(request.what, Request::Members(change) if change.what == ChangeKind::Remove);
        if is_removal && self.view().task_allows("crash") {
            format!("{pending}; once it is removed, x shuts it down")
        } else {
            pending.to_owned()
        }
    }

    /// Opens a built-in play, or has the event loop look for a file.
    fn open_by_name(&mut self, name: String) {
        let usual_name = match figures::named(&name) {
            Some(figure) => Some(figure.name.to_owned()),
            None => lookup::name_if_bare(&name, self.now).and_then(Result::ok),
        };
        let is_built_in = self.open_play(usual_name.as_ref().unwrap_or(&name));
        let request = if is_built_in { LoopRequest::MentionFile } else { LoopRequest::Open };
        self.outbox.send(request(name));
    }

    /// Starts a search for a condition. Pauses the clock, so that the state found stays on the screen.
    fn find(&mut self, condition: &str) -> Result<(), String> {
        self.simulation.find(condition, DEFAULT_STATE_BUDGET)?;
        alarm::close_to_act(self);
        self.ui.clock.pause();
        Ok(())
    }

    /// Returns to the last question or task of a lesson, to the last edited state, or else to the start of the run.
    pub(crate) fn start_over(&mut self) {
        self.ui.alarm.close();
        let has_question = back_to_question(self);
        if has_question {
            reload::offer(self);
            return;
        }
        self.ui.clock.pause();
        self.ui.follow();
        let has_edit = editor::restart_edit(self);
        if has_edit {
            return;
        }
        self.simulation.start_over();
        let can_undo = self.simulation.history().was_started_over();
        let undo_hint = if can_undo { ": u goes back to the run before" } else { "" };
        self.ui.status.say(format!("started again from the beginning{undo_hint}"));
        reload::offer(self);
    }
}
