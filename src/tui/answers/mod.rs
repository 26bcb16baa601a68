//! The Answers pane, which shows the answers to the exam questions about the user's own logs.
//!
//! [`AnswersPane`] is a component: it owns its state, decides what its keys do and whether it is open, and draws itself.
//! It knows nothing about the rest of the window, so it returns a [`Request`] for anything that affects the run.
//! Read [`commands`] for the keys, and [`list`] for the drawing.

mod commands;
mod list;

pub(crate) use commands::{Command, Request};
pub(crate) use list::table_lines;

use crate::raft::ids::NodeId;
use crate::sim::explain::logs::{Answers, Logs, Row, Subject};
use crate::sim::play::parse_play;
use crate::tui::toolkit::scroll::Scroll;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Question {
    Occurrence,
    Election,
    Entries,
}

impl Question {
    const ALL: [Self; 3] = [Self::Occurrence, Self::Election, Self::Entries];

    fn of(row: &Row) -> Self {
        match row.subject {
            Subject::Occurrence => Self::Occurrence,
            Subject::Election(_) => Self::Election,
            Subject::Entries(..) => Self::Entries,
        }
    }
}

/// Something in the list of answers that the cursor can be on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Item<'a> {
    Shown(&'a Row),
    /// One item stands for all answers to a question, because even their number could give something away.
    Hidden(Question),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct AnswersPane {
    answers: Answers,
    rows: Vec<Row>,
    /// Whether the servers have these logs. If the logs are not valid presets, the servers' logs are empty.
    are_logs_loaded: bool,
    hidden: Vec<Question>,
    /// The cursor, which the window's common keys for scrolling and searching also move.
    pub(crate) scroll: Scroll,
    /// The server whose answer the cursor was on at the last [`Self::update`].
    server_at_cursor: Option<NodeId>,
    is_closed: bool,
    is_run_at_start: bool,
}

impl AnswersPane {
    pub(crate) fn new(answers: Answers, hides_answers: bool) -> Self {
        Self {
            rows: answers.rows(),
            are_logs_loaded: parse_play(&answers.preset_play()).is_ok(),
            answers,
            hidden: if hides_answers { Question::ALL.to_vec() } else { Vec::new() },
            scroll: Scroll::default(),
            server_at_cursor: None,
            is_closed: false,
            is_run_at_start: true,
        }
    }

    /// The pane is shown only at the start of the run, because the answers say nothing about later moments.
    pub(crate) fn is_open(&self) -> bool {
        self.is_run_at_start && !self.is_closed
    }

    pub(crate) fn open(&mut self) {
        self.is_closed = false;
    }

    pub(crate) fn close(&mut self) {
        self.is_closed |= self.is_open();
    }

    /// Tells the pane where the run is. Returns the server to select, if the cursor has moved to an answer about it.
    pub(crate) fn update(&mut self, is_run_at_start: bool) -> Option<NodeId> {
        self.is_run_at_start = is_run_at_start;
        let server = match self.subject() {
            Some(Subject::Election(server)) if self.is_open() => Some(server),
            _ => None,
        };
        let previous = std::mem::replace(&mut self.server_at_cursor, server);
        if server == previous { None } else { server }
    }

    /// The logs as the user gave them, unless the run has moved on.
    pub(crate) fn current_logs(&self) -> Option<&Logs> {
        self.is_run_at_start.then(|| self.answers.logs())
    }

    pub(crate) fn are_logs_loaded(&self) -> bool {
        self.are_logs_loaded
    }

    pub(crate) fn has_hidden_answers(&self) -> bool {
        !self.hidden.is_empty()
    }

    /// What the selected answer is about, or `None` if it is hidden.
    pub(crate) fn subject(&self) -> Option<Subject> {
        match self.selected() {
            Item::Shown(row) => Some(row.subject),
            Item::Hidden(_) => None,
        }
    }

    fn selected(&self) -> Item<'_> {
        self.items()[self.cursor()]
    }

    fn cursor(&self) -> usize {
        self.scroll.cursor.min(self.items().len() - 1)
    }

    /// The list is never empty, because the first question always has an answer.
    fn items(&self) -> Vec<Item<'_>> {
        let mut items = Vec::new();
        for question in Question::ALL {
            if self.hidden.contains(&question) {
                items.push(Item::Hidden(question));
            } else {
                let rows = self.rows.iter().filter(|row| Question::of(row) == question);
                items.extend(rows.map(Item::Shown));
            }
        }
        items
    }
}
