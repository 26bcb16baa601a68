//! What a typed line asks for, and whether that is possible now.

use super::new_cluster::NewCluster;
use crate::session::Page;
use crate::session::course::practice::Problem;
use crate::sim::play::names::MOMENTS;
use crate::sim::play::{Instruction, Statement};
use crate::tui::features::lesson::tasks;
use crate::tui::features::time_travel::{check_mark_name, unknown_moment};
use crate::tui::features::{chaos, reload};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::parsers::moment::Destination;
use crate::tui::parsers::why::Why;
use crate::tui::state::App;
use crate::tui::toolkit::theme::Palette;
use crate::tui::view_model::keymap::conditions::ONLY_OWN;
use std::collections::BTreeSet;

/// The refusal of a command that is typed during a question.
const ANSWER_FIRST: &str = "answer the question first: Esc closes this line";

pub(super) const STILL_RUNNING: &str =
    "the last statement is still running: Esc closes this line, Esc again stops it";

/// What Enter will do.
pub(crate) enum Command {
    Statements(Vec<Statement>),
    /// A verb without arguments, applied to the selected server.
    BareVerb(Statement),
    Why(Why),
    Filter(FeedFilter),
    /// Finds the shortest path to a state where this condition holds.
    Find(String),
    Rules,
    Safety,
    Lessons,
    /// Opens this play or file, or the lesson list if the name is empty.
    Open(String),
    /// Saves to this file, or asks for a name if it is empty.
    Save(String),
    ToggleLoad,
    DefaultCluster,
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

/// Refuses a command that is not possible at this moment.
pub(crate) fn check_command(app: &App, command: &Command) -> Result<(), String> {
    if app.ui.role_play.pauses_run() {
        let is_be = matches!(command.statements(), [Statement { what: Instruction::Be(_), .. }]);
        return if is_be || matches!(command, Command::Quit | Command::Reload) {
            Ok(())
        } else {
            Err(ANSWER_FIRST.to_owned())
        };
    }
    match command {
        Command::Statements(_) | Command::BareVerb(_) => {
            check_ready_for_line(app)?;
            tasks::check_task_allows(app, command.statements())
        }
        Command::GoTo(destination) => {
            check_ready_for_line(app)?;
            check_destination(app, destination)
        }
        Command::ReturnToMark => check_ready_for_line(app),
        Command::Why(_) => check_may_ask(app),
        Command::Find(_) => check_may_find(app).and_then(|()| check_ready_for_line(app)),
        Command::StartChaos => chaos::check_available(app),
        Command::Reload => reload::file(app).map(drop),
        Command::ShowLectureTime(true) if !app.frame.play_needs().is_lecture => {
            Err("only a lecture in the presenter view has a plan; try `open lecture`".to_owned())
        }
        Command::Mark(name) => check_mark_name(name),
        _ => Ok(()),
    }
}

/// Refuses a question that would give away an answer, or what the played server cannot know.
fn check_may_ask(app: &App) -> Result<(), String> {
    if matches!(app.simulation.page(), Some(Page::Question(_))) {
        return Err(ANSWER_FIRST.to_owned());
    }
    if app.view().playing_as.is_some() {
        return Err(ONLY_OWN.to_owned());
    }
    Ok(())
}

/// Refuses a search that would give away the solution of a task.
fn check_may_find(app: &App) -> Result<(), String> {
    let is_at_task = matches!(app.simulation.page(), Some(Page::Task(_)))
        || app.simulation.narrator().goal_ahead().is_some();
    if is_at_task {
        return Err("in a task you find the path yourself; ? has a hint".to_owned());
    }
    Ok(())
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

impl Command {
    pub(super) fn statements(&self) -> &[Statement] {
        match self {
            Self::Statements(statements) => statements,
            Self::BareVerb(statement) => std::slice::from_ref(statement),
            _ => &[],
        }
    }
}
