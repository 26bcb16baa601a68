//! Requests, and results to save, that wait for the event loop.

use crate::session::LessonProgress;
use crate::session::course::results::ProblemResult;
use std::mem::take;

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
    /// Copy a command line or, in a web page, a link that runs these statements. Then call `saving::copied`.
    Copy(String),
    /// Write a file. Then call `saving::saved`.
    Save {
        /// The name as the user typed it.
        name: String,
        text: String,
        /// Overwrite an existing file.
        over: bool,
    },
    /// Open this file. Then call [`App::opened`](super::App::opened).
    Open(String),
    /// The built-in play of this name was opened. Say so if a file has the name too.
    MentionFile(String),
    Quit,
}

#[derive(Clone, Debug, Default)]
pub struct Outbox {
    request: LoopRequest,
    /// A lesson's name and progress.
    progress: Option<(&'static str, LessonProgress)>,
    /// Results in practice problems, oldest first.
    results: Vec<ProblemResult>,
}

impl Outbox {
    /// Sets the request that the current input returns, or that follows the current slice of work.
    pub(crate) fn send(&mut self, request: LoopRequest) {
        self.request = request;
    }

    pub fn take_request(&mut self) -> LoopRequest {
        take(&mut self.request)
    }

    pub(crate) fn save_progress(&mut self, lesson: &'static str, progress: LessonProgress) {
        self.progress = Some((lesson, progress));
    }

    pub fn take_progress(&mut self) -> Option<(&'static str, LessonProgress)> {
        self.progress.take()
    }

    pub(crate) fn save_result(&mut self, result: ProblemResult) {
        self.results.push(result);
    }

    pub(crate) fn take_results(&mut self) -> Vec<ProblemResult> {
        take(&mut self.results)
    }
}
