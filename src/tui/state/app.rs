//! The whole state of a window. The methods that change it are in [`crate::tui::app`].

use super::Ui;
use super::layout::Layout;
use crate::raft::transport::MessageNumber;
use crate::session::course::results::ProblemResult;
use crate::session::{LessonProgress, Simulation, given_state};
use crate::sim::cluster::event::EventId;
use crate::sim::exam::Analysis;
use crate::sim::history::Moment;
use crate::tui::toolkit::input::Key;
use crate::tui::widgets::log_editor::LogEditor;
use ratatui::layout::Position;

/// The whole state of a window, except for the terminal or web page that shows it.
#[derive(Clone, Debug)]
pub struct App {
    pub simulation: Simulation,
    pub ui: Ui,
    /// The action on a message, to be reported once it is done.
    pub(crate) message_report: Option<MessageReport>,
    /// What a search found, to be reported once the run has followed that path.
    pub(crate) found: Option<String>,
    pub(crate) pending_logs: Option<PendingLogs>,
    /// Runs that were set aside to open another, oldest first.
    pub(crate) earlier_runs: Vec<Run>,
    /// Runs that the user has left, but that stay open because they hold work. Oldest first.
    pub(crate) left_runs: Vec<Run>,
    /// The last of `left_runs` is the run that was open before the current one.
    pub(crate) has_just_left_run: bool,
    /// How often another run has taken the place of the current one.
    pub(crate) run_switches: u64,
    /// The prompt's text has changed since its completions were computed. They are recomputed once per frame.
    pub(crate) completions_are_stale: bool,
    /// A lesson's name and progress, until they are saved.
    pub unsaved_progress: Option<(&'static str, LessonProgress)>,
    /// Results in practice problems, oldest first, until they are saved.
    pub(crate) unsaved_results: Vec<ProblemResult>,
    /// The window's clock, in microseconds. The event loop advances it.
    pub now: u64,
    /// The last key, and when it was pressed.
    pub(crate) last_key: Option<(Key, u64)>,
    /// The last input, if it was a click.
    pub(crate) last_click: Option<Click>,
    /// The arrow key, if the last key press was an arrow that stepped.
    pub(crate) stepping_arrow: Option<Key>,
    /// The layout of the frame on the screen.
    pub(crate) layout: Layout,
    /// The last input's request to the event loop.
    pub(crate) request: LoopRequest,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Click {
    pub(crate) position: Position,
    /// When it came, on the window's clock.
    pub(crate) at: u64,
    /// The key that the user aimed at, if any.
    pub(crate) key: Option<Key>,
}

/// A simulation with its UI state.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) simulation: Simulation,
    pub(crate) ui: Ui,
}

impl Run {
    /// Whether this run began with an edit of the run before it.
    pub(crate) fn is_edit(&self) -> bool {
        given_state::is_what_if(&self.simulation) && self.ui.log_panes.has_original_run
    }
}

/// Logs whose answers are still being computed.
#[derive(Clone, Debug)]
pub(crate) struct PendingLogs {
    pub(crate) analysis: Analysis,
    pub(crate) purpose: LogsPurpose,
}

/// What to do with the answers about some logs.
#[derive(Clone, Debug)]
pub(crate) enum LogsPurpose {
    /// Show the verdict in the open editor.
    Editor,
    /// Open a run that starts from the logs. They may come from an editor that has been closed.
    NewRun(Option<Box<LogEditor>>),
    /// Show the answers about the logs that the current run started from.
    OwnLogs,
    /// Show the answers about this moment of the current run.
    Moment(Moment),
}

/// A pending report about one action on one message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct MessageReport {
    /// What was done: `delivered the vote reply from s2 to s1`.
    pub(crate) text: String,
    /// The message that was delivered. `None` for actions that have no immediate effect.
    pub(crate) delivered: Option<MessageNumber>,
    /// The newest event before the action.
    pub(crate) last_event: Option<EventId>,
}

/// A request to the window's event loop.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum LoopRequest {
    #[default]
    Nothing,
    Redraw,
    /// Suspend to the shell.
    Suspend,
    /// Capture the mouse, or leave it to the terminal.
    Mouse(bool),
    /// Copy a command line or, in a web page, a link that runs these statements. Then call [`App::copied`].
    Copy(String),
    /// Write a file. Then call [`App::saved`].
    Save {
        /// The name as the user typed it.
        name: String,
        text: String,
        /// Overwrite an existing file.
        over: bool,
    },
    /// Open this file. Then call [`App::opened`].
    Open(String),
    Quit,
}
