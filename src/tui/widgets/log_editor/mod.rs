//! The editor behind the key `I`: the cluster's state as text, with one row per server.
//!
//! [`LogEditor`] owns its state and draws itself. It knows nothing about the rest of the window, which calls a method for
//! each key, and carries out the [`Request`] that it returns. Read [`draft`] for the content, [`rows`] for the text field,
//! [`messages`] for what the editor says about the text, and [`draw`] for the drawing.

mod draft;
mod draw;
mod messages;
mod rows;

pub(crate) use draw::Canvas;

use crate::raft::ids::NodeId;
use crate::raft::text::unify_line_ends;
use crate::sim::cluster::Setup;
use crate::sim::exam::{Analysis, Answers, Logs, LogsError, RowChanges, RunFacts, Verdict};
use crate::sim::play::{Run, parse_play_with_defaults};
use crate::tui::toolkit::line_editor::{CursorMove, Edit};
use draft::{Draft, Reading};
use ratatui::layout::Position;
use std::sync::Arc;

/// The most bytes in a paste. The text is read again after every key.
pub(crate) const PASTE_BYTES_MAX: usize = 4096;
/// The most edits that can be undone.
const UNDO_STEPS_MAX: usize = 200;
const CORRECT_FIRST: &str = "correct the marked text first, or press Esc";

/// The state that is being edited.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Original {
    pub(crate) logs: Logs,
    pub(crate) setup: Setup,
    pub(crate) run: RunFacts,
    /// The parts of the run that a new run would lack.
    pub(crate) omissions: Vec<String>,
    /// Whether the user typed these logs. The commands of other logs are kept without appearing in the text.
    pub(crate) is_typed: bool,
    /// Whether any crash or cut can be made in the present run. A task, for example, may forbid some.
    pub(crate) allows_faults: bool,
    /// Whether the network loses or holds messages in a way that the rows cannot show.
    pub(crate) loses_or_holds: bool,
}

/// The result of analysing the rows. Any edit discards it.
#[derive(Clone, Debug)]
struct Findings {
    answers: Answers,
    /// For each server, the values that follow from the edit. Empty if the rows are not an edit, or no run can have them.
    changes: Vec<RowChanges>,
    /// Whether servers can start with the logs that the answers are about.
    can_start: bool,
}

/// What the window has to do after a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Request {
    Nothing,
    /// Complete [`LogEditor::analysis`], and pass the result to [`LogEditor::set_answers`].
    Analyse,
    /// Like [`Self::Analyse`], and say what the key has done.
    AnalyseAndSay(&'static str),
    /// Say why the key does nothing now.
    Refuse(&'static str),
}

#[derive(Clone, Debug)]
pub(crate) struct LogEditor {
    draft: Draft,
    /// The draft with which the editor opened.
    initial: Draft,
    /// The drafts before and after this one, each with the nearest last. They are shared, because the editor is copied
    /// before each key that may begin a paste.
    undo: Vec<Arc<Draft>>,
    redo: Vec<Arc<Draft>>,
    /// Whether the last edit was a typed character. The rest of its word is undone together with it.
    is_in_word: bool,
    reading: Result<Reading, LogsError>,
    /// `None` while the analysis is pending, or if the text is invalid.
    findings: Option<Findings>,
    /// `None` unless the edit has [`Self::statements`], and they can be carried out.
    edited_run: Option<Arc<Run>>,
    /// Whether the user has asked for a new run, even if only crashes and cuts have changed.
    wants_new_run: bool,
    /// Why the moment on screen cannot be edited, if it cannot.
    obstacle: Option<String>,
    /// The rows of the last edit, until they are recalled.
    last_edit: Option<Draft>,
    /// The texts that were accepted earlier, newest last.
    history: Vec<String>,
}

impl LogEditor {
    /// Opens the editor with the cursor after a server's log. If there is an obstacle instead of a state, it is empty.
    pub(crate) fn new(
        original: Result<Original, String>,
        selected: NodeId,
        last_editor: Option<&Self>,
        history: Vec<String>,
    ) -> Self {
        let obstacle = original.as_ref().err().cloned();
        let mut draft = original.map_or_else(|_| Draft::of_text(""), Draft::of_original);
        draft.rows.go_to(selected.slot());
        let last_edit = last_editor.map(|last| last.draft.rebased_on(&draft));
        Self {
            reading: draft.read(),
            last_edit: last_edit.filter(|last| last.rows.text() != draft.rows.text()),
            initial: draft.clone(),
            draft,
            undo: Vec::new(),
            redo: Vec::new(),
            is_in_word: false,
            findings: None,
            edited_run: None,
            wants_new_run: false,
            obstacle,
            history,
        }
    }

    pub(crate) fn has_edits(&self) -> bool {
        !self.draft.has_content_of(&self.initial)
    }

    /// Prepares an editor that was closed with edits to be opened again. One undo then discards them all.
    pub(crate) fn reopen(&mut self, selected: NodeId) {
        self.initial.rows.go_to(selected.slot());
        self.draft.rows.go_to(selected.slot());
        self.remember(self.initial.clone());
        self.is_in_word = false;
    }

    pub(crate) fn type_character(&mut self, character: char) -> Request {
        let continues_word = self.is_in_word && !" /".contains(character);
        let request = self.change(continues_word, |draft| draft.type_character(character));
        self.is_in_word = request == Request::Analyse;
        request
    }

    pub(crate) fn apply(&mut self, edit: Edit) -> Request {
        let (index, _) = self.draft.rows.cursor();
        let is_backspace = edit == Edit::CutTo(CursorMove::LetterBefore);
        if is_backspace && self.draft.rows.current_row().text.is_empty() {
            let request = self.remove_row();
            if request == Request::Analyse {
                self.draft.rows.go_to(index.saturating_sub(1));
                self.draft.rows.apply(Edit::To(CursorMove::End));
            }
            return request;
        }
        self.edit_rows(|rows| rows.apply(edit))
    }

    pub(crate) fn go_up(&mut self) -> Request {
        self.edit_rows(|rows| rows.go_to(rows.cursor().0.saturating_sub(1)))
    }

    /// Adds a row if the cursor is in the last one.
    pub(crate) fn go_down(&mut self) -> Request {
        self.edit_rows(|rows| match rows.cursor().0 + 1 {
            next if next < rows.list().len() => rows.go_to(next),
            _ => rows.add_row(),
        })
    }

    fn edit_rows(&mut self, edit: impl FnOnce(&mut rows::Rows)) -> Request {
        let cursor = self.draft.rows.cursor();
        self.draft.is_suggestion = false;
        match self.change(false, |draft| edit(&mut draft.rows)) {
            Request::Nothing if self.draft.rows.cursor() == cursor => {
                Request::Refuse("there is nothing in that direction")
            }
            request => request,
        }
    }

    pub(crate) fn remove_row(&mut self) -> Request {
        let mut edited = self.draft.clone();
        if let Err(reason) = edited.remove_row() {
            return Request::Refuse(reason);
        }
        match self.change(false, |draft| *draft = edited) {
            Request::Nothing => Request::Refuse("there is no row to remove"),
            request => request,
        }
    }

    /// Switches between continuing the present run and starting a new one.
    pub(crate) fn toggle_new_run(&mut self) -> Request {
        if !self.wants_new_run && self.logs().is_some() && self.statements().is_none() {
            return Request::Refuse("this edit starts a new run in any case: press Enter");
        }
        self.wants_new_run = !self.wants_new_run;
        self.reread()
    }

    pub(crate) fn wants_new_run(&self) -> bool {
        self.wants_new_run
    }

    pub(crate) fn paste(&mut self, text: &str) -> Request {
        // Refuse rather than truncate, because truncated text could be read as different logs.
        if text.len() > PASTE_BYTES_MAX {
            return Request::Refuse(
                "this text is too long to paste; open it with `granary-tui --logs FILE`",
            );
        }
        let text = unify_line_ends(text);
        let text = text.trim_matches('\n');
        let had_rows = !self.draft.is_suggestion && !self.text().is_empty();
        match self.change(false, |draft| draft.paste(text)) {
            Request::Analyse if had_rows && self.draft.has_content_of(&Draft::of_text(text)) => {
                Request::AnalyseAndSay("the pasted logs replaced all rows: Ctrl-Z brings them back")
            }
            request => request,
        }
    }

    pub(crate) fn clear(&mut self) -> Request {
        self.change(false, |draft| *draft = Draft::of_text(""))
    }

    pub(crate) fn recall(&mut self) -> Request {
        match self.last_edit.take().or_else(|| Some(Draft::of_text(&self.history.pop()?))) {
            Some(earlier) if earlier.rows.text() == self.text() => self.recall(),
            Some(earlier) => self.change(false, |draft| *draft = earlier),
            None => Request::Refuse("there are no earlier logs"),
        }
    }

    pub(crate) fn undo(&mut self) -> Request {
        let Some(draft) = self.undo.pop() else {
            return Request::Refuse("there is nothing to undo");
        };
        self.redo.push(Arc::new(std::mem::replace(&mut self.draft, Arc::unwrap_or_clone(draft))));
        self.reread()
    }

    pub(crate) fn redo(&mut self) -> Request {
        let Some(draft) = self.redo.pop() else {
            return Request::Refuse("there is nothing to redo");
        };
        self.undo.push(Arc::new(std::mem::replace(&mut self.draft, Arc::unwrap_or_clone(draft))));
        self.reread()
    }

    /// Makes an edit that can be undone, either alone or together with the previous one.
    fn change(&mut self, joins_previous: bool, edit: impl FnOnce(&mut Draft)) -> Request {
        let before = self.draft.clone();
        edit(&mut self.draft);
        self.is_in_word = false;
        if self.draft.has_content_of(&before) {
            return Request::Nothing;
        }
        if !joins_previous {
            self.remember(before);
        }
        self.reread()
    }

    fn remember(&mut self, draft: Draft) {
        if self.undo.len() == UNDO_STEPS_MAX {
            // The oldest draft stays, so that undoing everything still leads to the original.
            self.undo.remove(1);
        }
        self.undo.push(Arc::new(draft));
        self.redo.clear();
    }

    fn reread(&mut self) -> Request {
        self.reading = self.draft.read();
        self.findings = None;
        self.edited_run = None;
        self.is_in_word = false;
        Request::Analyse
    }

    /// If the text is invalid, moves the cursor to the mistake, and returns what the user has to do.
    pub(crate) fn check_text(&mut self) -> Result<(), &'static str> {
        let Err(error) = &self.reading else { return Ok(()) };
        let rows = &mut self.draft.rows;
        let parts = (0..rows.list().len()).map(|index| (index, rows.part_of(index, &error.span)));
        if let Some((index, part)) = parts.into_iter().rfind(|(_, part)| !part.is_empty()) {
            rows.set_cursor(index, part.end);
        }
        Err(if rows.text().is_empty() {
            "type some logs first, or press Esc"
        } else {
            CORRECT_FIRST
        })
    }

    /// Moves the cursor to a click in the rows.
    pub(crate) fn click(&mut self, canvas: Canvas<'_>, position: Position) {
        if let Some((index, offset)) = self.place_at(canvas, position) {
            self.draft.rows.set_cursor(index, offset);
            (self.draft.is_suggestion, self.is_in_word) = (false, false);
        }
    }

    /// Whether it edits a moment of a run, as opposed to logs that the user has typed.
    pub(crate) fn edits_moment(&self) -> bool {
        self.original().is_some_and(|original| !original.is_typed)
    }

    /// The statements that make the edit in the present run. Returns `None` if it needs a new run.
    pub(crate) fn statements(&self) -> Option<Vec<String>> {
        let original = self.original().filter(|it| !it.is_typed && !self.wants_new_run)?;
        let logs = self.logs().filter(|logs| logs.differs_only_in_faults(&original.logs))?;
        let statements = logs.fault_statements_after(&original.logs);
        (original.allows_faults || statements.is_empty()).then_some(statements)
    }

    /// A copy of the present run that has carried out the [`Self::statements`].
    pub(crate) fn edited_run(&self) -> Option<&Run> {
        self.edited_run.as_deref()
    }

    pub(crate) fn set_edited_run(&mut self, run: Option<Run>) {
        self.edited_run = run.map(Arc::new);
    }

    pub(crate) fn text(&self) -> String {
        self.draft.rows.text()
    }

    pub(crate) fn original(&self) -> Option<&Original> {
        self.draft.original()
    }

    /// The logs in the rows. Returns `None` if the text is invalid.
    pub(crate) fn logs(&self) -> Option<&Logs> {
        self.reading.as_ref().ok().map(|reading| &reading.logs)
    }

    /// Begins to compute the answers. Returns `None` if the text is invalid.
    pub(crate) fn analysis(&self) -> Option<Analysis> {
        let Reading { logs, base, .. } = self.reading.as_ref().ok()?;
        Some(match base.as_ref().zip(self.original()) {
            Some((base, original)) => Analysis::of_edit(logs.clone(), base, &original.run),
            None => Analysis::new(logs.clone()),
        })
    }

    pub(crate) fn answers(&self) -> Option<&Answers> {
        self.findings.as_ref().map(|findings| &findings.answers)
    }

    pub(crate) fn set_answers(&mut self, answers: Answers) {
        let can_start = self.original().is_none_or(|original| can_start(&answers, &original.setup));
        let changes = match &self.reading {
            Ok(Reading { typed, .. }) if self.statements().is_some() => {
                answers.changes_in_run(typed)
            }
            Ok(Reading { typed, base: Some(_), .. }) if can_start => {
                answers.changes_at_start(typed, self.edits_moment())
            }
            _ => Vec::new(),
        };
        self.findings = Some(Findings { answers, changes, can_start });
    }

    /// For each server, the values that follow from the edit. Empty while the analysis is pending.
    fn changes(&self) -> &[RowChanges] {
        self.findings.as_ref().map_or(&[], |findings| &findings.changes)
    }

    fn has_changes(&self) -> bool {
        self.changes().iter().any(|changes| !changes.is_empty())
    }

    /// Whether the edited state cannot occur, and Enter starts a different one.
    pub(crate) fn replaces_values(&self) -> bool {
        self.has_changes() && self.verdict() == Some(Verdict::No)
    }

    /// Whether the edited state can occur. `None` until the answers are complete.
    fn verdict(&self) -> Option<Verdict> {
        Some(self.answers()?.brief_verdict().verdict)
    }
}

/// Whether servers can start with the analysed logs, if necessary with other values than the given ones.
fn can_start(answers: &Answers, defaults: &Setup) -> bool {
    // Parsing long logs is slow, so it is left for the cases that nothing else decides.
    answers.occurs() != Verdict::No
        || (!answers.logs().has_conflicting_commands()
            && parse_play_with_defaults(&answers.what_if_play(), defaults).is_ok())
}
