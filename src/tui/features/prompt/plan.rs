//! Interprets a typed line. [`reading`] turns it into a [`Plan`], which [`preview`] describes while the user types, and
//! which [`App::run_plan`] carries out on Enter. So the preview and the action cannot disagree.

use super::new_cluster::NewCluster;
use crate::sim::play::{Instruction, Statement};
use crate::tui::app::handlers::time::check_mark_name;
use crate::tui::app::handlers::window_commands::ANSWER_FIRST;
use crate::tui::parsers::moment::Destination;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::{App, LoopRequest};
use crate::tui::toolkit::theme::Palette;
use crate::tui::view_model::window_verbs::WindowCommand;

/// What Enter will do.
pub(crate) enum Plan {
    Statements(Vec<Statement>),
    /// A verb without arguments, applied to the selected server.
    BareVerb(Statement),
    Window(WindowCommand),
    GoTo(Destination),
    NewCluster(Box<NewCluster>),
    Speed(&'static str),
    Theme(Palette),
    /// Opens the help with this search.
    Help(String),
    /// Opens the log editor.
    AskForLogs,
    Logs(String),
    Search(String),
    Mark(String),
    StartChaos,
    StopChaos,
    Reload,
    /// Shows or hides the elapsed and the planned time of a lecture.
    ShowLectureTime(bool),
    Quit,
}

impl App {
    pub(crate) fn run_plan(&mut self, plan: Plan) -> Result<(), String> {
        match plan {
            Plan::Statements(statements) => self.queue_statements(statements),
            Plan::BareVerb(statement) => self.queue_statements(vec![statement]),
            Plan::Window(command) => self.run_window_command(command)?,
            Plan::GoTo(destination) => self.go_to_destination(&destination)?,
            Plan::NewCluster(cluster) => self.open_typed_cluster(*cluster),
            Plan::Speed(label) => {
                self.ui.preferences.set_speed(label);
                self.ui.say(format!("the speed is {label}"));
            }
            Plan::Theme(palette) => {
                self.ui.preferences.follows_background = false;
                self.ui.preferences.theme.palette = palette;
            }
            Plan::Help(search) => self.open_help_on(&search),
            Plan::AskForLogs => self.open_log_editor(),
            Plan::Logs(text) => self.enter_logs(&text)?,
            Plan::Search(query) => self.start_text_search(&query)?,
            Plan::Mark(name) => self.mark(&name)?,
            Plan::StartChaos => self.start_chaos()?,
            Plan::StopChaos => self.stop_chaos(),
            Plan::Reload => self.request_reload()?,
            Plan::ShowLectureTime(shows) => self.ui.preferences.shows_lecture_time = shows,
            Plan::Quit => self.send_loop_request(LoopRequest::Quit),
        }
        Ok(())
    }

    /// Runs statements as if they had been typed at the prompt.
    pub(crate) fn run_statements(&mut self, line: &str) -> Result<(), String> {
        let plan = Plan::Statements(self.read_as_play(line)?);
        self.check_plan(&plan)?;
        self.run_plan(plan)
    }

    fn queue_statements(&mut self, statements: Vec<Statement>) {
        // Run `be` at once, because the queue is blocked until the role play's question is answered.
        if self.is_paused_for_role_play()
            && let [Statement { what: Instruction::Be(server), .. }] = statements[..]
        {
            self.play_as_server(server);
            return;
        }
        self.close_alarm_to_act();
        let is_typed = true;
        self.simulation.queue_statements(statements, is_typed);
        self.start_clock_in_lecture();
    }

    fn is_paused_for_role_play(&self) -> bool {
        self.ui.played.as_ref().is_some_and(PlayedServer::pauses_run)
    }

    /// Refuses a plan that is not possible at this moment.
    pub(crate) fn check_plan(&self, plan: &Plan) -> Result<(), String> {
        if self.is_paused_for_role_play() {
            let is_be = matches!(plan.statements(), [Statement { what: Instruction::Be(_), .. }]);
            return if is_be || matches!(plan, Plan::Quit | Plan::Reload) {
                Ok(())
            } else {
                Err(ANSWER_FIRST.to_owned())
            };
        }
        match plan {
            Plan::Statements(_) | Plan::BareVerb(_) => {
                self.check_ready_for_line()?;
                self.check_task_allows(plan.statements())
            }
            Plan::GoTo(destination) => {
                self.check_ready_for_line()?;
                self.check_destination(destination)
            }
            Plan::Window(command) => self.check_command_allowed(command),
            Plan::StartChaos => self.check_chaos(),
            Plan::Reload => self.file_to_reload().map(drop),
            Plan::ShowLectureTime(true) if !self.ui.log_space().is_lecture => {
                Err("only a lecture in the presenter view has a plan; try `open lecture`"
                    .to_owned())
            }
            Plan::Mark(name) => check_mark_name(name),
            _ => Ok(()),
        }
    }
}

impl Plan {
    pub(crate) fn statements(&self) -> &[Statement] {
        match self {
            Self::Statements(statements) => statements,
            Self::BareVerb(statement) => std::slice::from_ref(statement),
            _ => &[],
        }
    }
}
