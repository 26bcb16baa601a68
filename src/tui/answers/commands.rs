//! What the keys of the Answers pane do.

use super::{AnswersPane, Item, Question};
use crate::raft::ids::NodeId;
use crate::sim::explain::logs::{Subject, Verdict};

/// What a key asks of the pane.
#[derive(Clone, Copy)]
pub(crate) enum Command {
    /// Reveals the selected answer if it is hidden, and otherwise plays it.
    Activate,
    /// Hides all answers or, if any are hidden, shows them all.
    ToggleHidden,
    /// Selects the answer on whether this server can win.
    Select(NodeId),
}

/// What the pane asks of the window.
pub(crate) enum Request {
    StartElection(NodeId),
    /// Opens the play with this text as a new run.
    Play(String),
    Say(String),
}

impl AnswersPane {
    pub(crate) fn handle(&mut self, command: Command) -> Option<Request> {
        match command {
            Command::Activate => match self.selected() {
                Item::Shown(row) => return Some(self.play(row.subject)),
                Item::Hidden(question) => self.reveal(question),
            },
            Command::ToggleHidden => {
                self.hidden =
                    if self.hidden.is_empty() { Question::ALL.to_vec() } else { Vec::new() };
                self.scroll.cursor = 0;
            }
            Command::Select(server) => self.select(
                |item| matches!(item, Item::Shown(row) if row.subject == Subject::Election(server)),
            ),
        }
        None
    }

    /// Why [`Command::Activate`] is unavailable, if it is.
    pub(crate) fn nothing_to_play(&self) -> Option<&'static str> {
        let Item::Shown(row) = self.selected() else { return None };
        match (row.subject, row.verdict) {
            (Subject::Occurrence, Verdict::No | Verdict::Unknown) => {
                Some("there is nothing to play: no run was found that produces these logs")
            }
            (Subject::Entries(..), Verdict::Yes) => {
                Some("there is nothing to play: no run loses a safe entry")
            }
            _ => None,
        }
    }

    fn play(&self, subject: Subject) -> Request {
        let play = match subject {
            Subject::Election(server) => return Request::StartElection(server),
            Subject::Occurrence => self.answers.origin_play(),
            Subject::Entries(term, first, last) => self.answers.loss_play(term, first, last),
        };
        play.map_or_else(Request::Say, Request::Play)
    }

    /// Shows the answers to a question. If the logs cannot occur, that is the only answer, so it is always shown.
    fn reveal(&mut self, question: Question) {
        let can_occur = self.answers.occurs() != Verdict::No;
        self.hidden.retain(|hidden| can_occur && *hidden != question);
    }

    /// Moves the cursor to the first item that matches, if there is one.
    fn select(&mut self, is_wanted: impl Fn(Item<'_>) -> bool) {
        if let Some(index) = self.items().into_iter().position(is_wanted) {
            self.scroll.cursor = index;
        }
    }
}
