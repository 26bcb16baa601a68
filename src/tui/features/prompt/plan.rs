//! What a typed line asks for, and whether that is possible now.

use super::new_cluster::NewCluster;
use crate::session::course::practice::Problem;
use crate::session::{Page, reloading};
use crate::sim::play::names::{MOMENTS, is_mark, is_number};
use crate::sim::play::{Instruction, Statement};
use crate::tui::features::lesson::tasks;
use crate::tui::features::menu::draw::chaos_obstacle;
use crate::tui::parsers::moment::Destination;
use crate::tui::state::App;
use crate::tui::toolkit::theme::Palette;
use crate::tui::view_model::keymap::conditions::ONLY_OWN;
use crate::tui::view_model::window_verbs::WindowCommand;
use std::collections::BTreeSet;

/// The refusal of a command that is typed during a question.
const ANSWER_FIRST: &str = "answer the question first: Esc closes this line";

pub(super) const STILL_RUNNING: &str =
    "the last statement is still running: Esc closes this line, Esc again stops it";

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
    /// Marks this moment. The name may be empty.
    Mark(String),
    ReturnToMark,
    StartChaos,
    StopChaos,
    /// Opens this practice problem, or a random one.
    Practice(Option<Problem>),
    Reload,
    /// Shows or hides the elapsed and the planned time of a lecture.
    ShowLectureTime(bool),
    Quit,
}

/// Refuses a plan that is not possible at this moment.
pub(crate) fn check_plan(app: &App, plan: &Plan) -> Result<(), String> {
    if app.ui.is_paused_for_role_play() {
        let is_be = matches!(plan.statements(), [Statement { what: Instruction::Be(_), .. }]);
        return if is_be || matches!(plan, Plan::Quit | Plan::Reload) {
            Ok(())
        } else {
            Err(ANSWER_FIRST.to_owned())
        };
    }
    match plan {
        Plan::Statements(_) | Plan::BareVerb(_) => {
            check_ready_for_line(app)?;
            tasks::check_task_allows(app, plan.statements())
        }
        Plan::GoTo(destination) => {
            check_ready_for_line(app)?;
            check_destination(app, destination)
        }
        Plan::ReturnToMark => check_ready_for_line(app),
        Plan::Window(command) => check_command_allowed(app, command),
        Plan::StartChaos => check_chaos(app),
        Plan::Reload => file_to_reload(app).map(drop),
        Plan::ShowLectureTime(true) if !app.ui.log_space.is_lecture => {
            Err("only a lecture in the presenter view has a plan; try `open lecture`".to_owned())
        }
        Plan::Mark(name) => check_mark_name(name),
        _ => Ok(()),
    }
}

/// Refuses a command that would give away an answer, a solution, or what the played server cannot know.
pub(crate) fn check_command_allowed(app: &App, command: &WindowCommand) -> Result<(), String> {
    let page = app.simulation.page();
    if command.asks() && matches!(page, Some(Page::Question(_))) {
        return Err(ANSWER_FIRST.to_owned());
    }
    if command.asks() && app.view().playing_as.is_some() {
        return Err(ONLY_OWN.to_owned());
    }
    let is_at_task =
        matches!(page, Some(Page::Task(_))) || app.simulation.narrator().goal_ahead().is_some();
    if matches!(command, WindowCommand::Find(_)) && is_at_task {
        return Err("in a task you find the path yourself; ? has a hint".to_owned());
    }
    Ok(())
}

pub(crate) fn check_chaos(app: &App) -> Result<(), String> {
    let before_task = app.simulation.narrator().goal_ahead().map(|_| "just before a task");
    if let Some(reason) = chaos_obstacle(&app.view()).or(before_task) {
        return Err(format!("chaos is not available {reason}"));
    }
    Ok(())
}

/// The file that `:reload` reads, or why there is none.
pub(crate) fn file_to_reload(app: &App) -> Result<&str, String> {
    match reloading::file_of(&app.simulation) {
        Some(file) => Ok(&file.path),
        None if app.ui.preferences.in_browser => {
            Err("to reload a play, drop its file on this page again".to_owned())
        }
        None => {
            Err("no file is being watched: type `open` and the name of a play's file".to_owned())
        }
    }
}

fn check_destination(app: &App, destination: &Destination) -> Result<(), String> {
    match destination {
        Destination::Named(name)
            if !MOMENTS.contains(&name.as_str()) && !mark_names(app).contains(name.as_str()) =>
        {
            Err(unknown_moment(name))
        }
        _ => Ok(()),
    }
}

pub(super) fn mark_names(app: &App) -> BTreeSet<&str> {
    let marks_of_run = app.simulation.history().marks().map(|(name, _)| name);
    marks_of_run.chain(app.simulation.narrator().mark_names()).collect()
}

/// Refuses a line while another is running, unless that one is only waiting for a text to be read.
pub(crate) fn check_ready_for_line(app: &App) -> Result<(), String> {
    if app.simulation.has_requested_work() && !app.ui.has_unread_alarm_or_note() {
        return Err(STILL_RUNNING.to_owned());
    }
    Ok(())
}

impl Plan {
    pub(super) fn statements(&self) -> &[Statement] {
        match self {
            Self::Statements(statements) => statements,
            Self::BareVerb(statement) => std::slice::from_ref(statement),
            _ => &[],
        }
    }
}

pub(crate) fn check_mark_name(name: &str) -> Result<(), String> {
    if !name.is_empty() && (!is_mark(name) || is_number(name)) {
        return Err(
            "use letters, digits, _ and - for the name; it cannot be a number, `start` or `end`"
                .to_owned(),
        );
    }
    Ok(())
}

pub(crate) fn unknown_moment(name: &str) -> String {
    format!("there is no moment {name}: type a tick, +N or -N, or a name that you gave with m")
}
