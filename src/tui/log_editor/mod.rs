//! The editor behind the key `I`: the cluster's state as text, with one row per server.
//!
//! [`LogEditor`] owns its state, decides what its keys do, and draws itself. It knows nothing about the rest of the
//! window, which carries out each [`Request`]. Read [`rows`] for the text field, [`messages`] for what the editor says
//! about the text, and [`draw`] for the drawing.

mod draw;
mod messages;
mod rows;

pub(crate) use draw::Canvas;

use crate::raft::ids::NodeId;
use crate::sim::cluster::Setup;
use crate::sim::explain::logs::{Answers, Logs, LogsError, RunFacts};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::line_editor::Edit;
use ratatui::layout::{Position, Rect};
use rows::Rows;

/// The most bytes in a paste. The text is read again after every key.
pub(crate) const PASTE_BYTES_MAX: usize = 4096;
pub(crate) const REMOVE_ROW: Key = Key::ctrl('x');
const CLEAR: Key = Key::ctrl('u');
const CORRECT_FIRST: &str = "correct the marked text first, or press Esc";

/// The state that is being edited.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Original {
    pub(crate) logs: Logs,
    pub(crate) setup: Setup,
    pub(crate) run: RunFacts,
    /// The parts of the run that the editor cannot keep.
    pub(crate) omissions: Vec<String>,
    /// Whether the user typed these logs. The commands of other logs are kept without appearing in the text.
    pub(crate) is_typed: bool,
}

/// The meaning of a valid text.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Reading {
    typed: Logs,
    /// The logs after the values that depend on the edits have been adjusted.
    adjusted: Logs,
    /// `None` while they are being computed.
    answers: Option<Answers>,
}

/// What the window has to do after a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Request {
    Nothing,
    /// Compute the answers about [`LogEditor::logs`], and pass them to [`LogEditor::set_answers`].
    Analyse,
    Accept,
    Cancel,
    ToggleHiddenAnswers,
    /// Say why the key does nothing now.
    Refuse(&'static str),
    /// The key means nothing to the editor.
    PassOn,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct LogEditor {
    rows: Rows,
    /// `None` once the user has replaced the whole text.
    original: Option<Original>,
    reading: Result<Reading, LogsError>,
    /// Why the moment on screen cannot be edited, if it cannot.
    obstacle: Option<String>,
    /// Whether typing replaces the text, because the cluster is new and no key has been pressed.
    is_suggestion: bool,
    /// The texts that were accepted earlier, newest last.
    history: Vec<String>,
}

impl LogEditor {
    /// Opens the editor with the cursor after a server's log. If there is an obstacle instead of a state, it is empty.
    pub(crate) fn new(
        original: Result<Original, String>,
        selected: NodeId,
        history: Vec<String>,
    ) -> Self {
        let obstacle = original.as_ref().err().cloned();
        let original = original.ok();
        let shown = original.as_ref().map(|it| {
            if it.is_typed { it.logs.clone() } else { it.logs.clone().without_commands() }
        });
        let text = shown.map(|logs| logs.readable_rows().join("\n")).unwrap_or_default();
        let is_suggestion = text.split('\n').all(|row| row == "-");
        let mut rows = Rows::new(text);
        rows.go_to(selected.slot());
        Self {
            reading: read(&rows, original.as_ref()),
            rows,
            original,
            obstacle,
            is_suggestion,
            history,
        }
    }

    pub(crate) fn handle(&mut self, key: Key) -> Request {
        let before = self.rows.clone();
        match key.code {
            KeyCode::Enter => return self.accept(),
            KeyCode::Esc => return Request::Cancel,
            KeyCode::Tab => return Request::ToggleHiddenAnswers,
            KeyCode::PageUp => return self.recall(),
            _ if key == CLEAR && !self.text().is_empty() => return self.replace(""),
            _ if key == REMOVE_ROW => return self.remove_row(),
            KeyCode::Char('/')
                if (self.original.is_some() || self.text().contains('\n'))
                    && !self.rows.is_in_quotes() =>
            {
                self.rows.add_row();
            }
            KeyCode::Up => self.rows.go_to(self.rows.current().saturating_sub(1)),
            KeyCode::Down => self.rows.go_down(),
            KeyCode::Char(character) if key.types() => {
                if self.is_suggestion && character != ' ' {
                    return self.replace(&character.to_string());
                }
                self.rows.insert(character);
                if self.original.is_some() {
                    self.rows.remove_superseded_word();
                }
            }
            _ => match Edit::of_key(key) {
                Some(edit) => self.rows.apply(edit),
                None => return Request::PassOn,
            },
        }
        self.is_suggestion = false;
        if self.text() != before.text() {
            self.reread()
        } else if self.rows.cursor() == before.cursor() {
            Request::Refuse("there is nothing in that direction")
        } else {
            Request::Nothing
        }
    }

    /// Replaces everything, so that nothing of the original state is kept.
    pub(crate) fn replace(&mut self, text: &str) -> Request {
        // Refuse rather than truncate, because truncated text could be read as different logs.
        if text.len() > PASTE_BYTES_MAX {
            return Request::Refuse(
                "this text is too long to paste; open it with `granary-tui --logs FILE`",
            );
        }
        let text = text.replace("\r\n", "\n").replace(['\r', '\u{b}', '\u{c}'], "\n");
        self.rows = Rows::new(text.trim_matches('\n').to_owned());
        self.original = None;
        self.obstacle = None;
        self.is_suggestion = false;
        self.reread()
    }

    fn reread(&mut self) -> Request {
        self.reading = read(&self.rows, self.original.as_ref());
        Request::Analyse
    }

    fn accept(&mut self) -> Request {
        let Err(error) = &self.reading else { return Request::Accept };
        self.rows.set_cursor(error.span.end);
        Request::Refuse(if self.text().is_empty() {
            "type some logs first, or press Esc"
        } else {
            CORRECT_FIRST
        })
    }

    fn recall(&mut self) -> Request {
        let Some(text) = self.history.pop() else {
            return Request::Refuse("there are no earlier logs");
        };
        self.replace(&text)
    }

    /// Removes the current row. If it is a server's, the votes and cuts in the other rows are renumbered.
    fn remove_row(&mut self) -> Request {
        let row = self.rows.current();
        match (self.rows.server_at(row), Logs::parse_strictly(self.text())) {
            (Some(server), Ok(mut logs)) => {
                logs.remove_server(server);
                self.rows = Rows::new(logs.readable_rows().join("\n"));
                if let Some(original) = &mut self.original {
                    original.logs.remove_server(server);
                }
            }
            (Some(server), Err(_))
                if self
                    .original
                    .as_ref()
                    .is_some_and(|it| server.slot() < it.logs.labels().len()) =>
            {
                return Request::Refuse(CORRECT_FIRST);
            }
            _ => self.rows.remove_current(),
        }
        self.rows.go_to(row);
        self.is_suggestion = false;
        self.reread()
    }

    /// Moves the cursor to a click in the rows.
    pub(crate) fn click(&mut self, area: Rect, position: Position) {
        if let Some(offset) = self.offset_at(area, position) {
            self.rows.set_cursor(offset);
            self.is_suggestion = false;
        }
    }

    /// Whether it edits a moment of a run, as opposed to logs that the user has typed.
    pub(crate) fn edits_moment(&self) -> bool {
        self.original.as_ref().is_some_and(|original| !original.is_typed)
    }

    pub(crate) fn text(&self) -> &str {
        self.rows.text()
    }

    pub(crate) fn original(&self) -> Option<&Original> {
        self.original.as_ref()
    }

    /// The logs that Enter would start from. Returns `None` if the text is invalid.
    pub(crate) fn logs(&self) -> Option<&Logs> {
        self.reading.as_ref().ok().map(|reading| &reading.adjusted)
    }

    pub(crate) fn answers(&self) -> Option<&Answers> {
        self.reading.as_ref().ok()?.answers.as_ref()
    }

    pub(crate) fn set_answers(&mut self, answers: Answers) {
        if let Ok(reading) = &mut self.reading {
            reading.answers = Some(answers);
        }
    }
}

/// An edit of a running cluster must be in the strict notation, because a guess could change what was not edited.
fn read(rows: &Rows, original: Option<&Original>) -> Result<Reading, LogsError> {
    // A row that was just added is not a log yet.
    let text = rows.text().trim_end_matches([' ', '/']);
    let (typed, adjusted) = match (original, Logs::parse_strictly(text)) {
        (Some(original), Ok(typed)) => {
            let mut adjusted = typed.clone();
            if !original.is_typed {
                adjusted.inherit_commands(&original.logs);
            }
            adjusted.follow_edits(&original.logs);
            (typed, adjusted)
        }
        (Some(Original { is_typed: false, .. }), Err(error)) => return Err(error),
        _ => Logs::parse(text).map(|logs| (logs.clone(), logs))?,
    };
    Ok(Reading { typed, adjusted, answers: None })
}
