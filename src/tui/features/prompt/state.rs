//! The prompt: its text, history, Tab completion, preview and error message.
//!
//! The caller supplies completions as [`Candidate`]s, and the drawing code decides how much of the line is visible.

use crate::raft::ids::NodeSet;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::line_editor::{Edit, LineCursor};

use crate::tui::state::{Candidate, PromptKind, TypedLines};

/// Maximum length of a line, in bytes.
pub const LINE_MAX: usize = 4096;

#[derive(Clone, Debug, Default)]
pub struct PromptState {
    pub(super) open: Option<Prompt>,
    /// The user has asked that new clusters do only what Figure 2 says.
    pub(super) is_textbook_mode: bool,
}

impl PromptState {
    pub fn get(&self) -> Option<&Prompt> {
        self.open.as_ref()
    }

    pub(crate) fn error_mut(&mut self) -> Option<&mut String> {
        self.open.as_mut().map(|prompt| &mut prompt.error)
    }

    pub fn is_open(&self) -> bool {
        self.open.is_some()
    }

    /// Opens the prompt with this initial text.
    pub fn open(&mut self, kind: PromptKind, text: &str) -> &mut Prompt {
        self.open.insert(Prompt::open(kind, text))
    }

    pub fn close(&mut self) {
        self.open = None;
    }

    /// Textbook mode outlasts the run in which it was turned on.
    pub(crate) fn inherit_textbook_mode(&mut self, previous: &Self) {
        self.is_textbook_mode = previous.is_textbook_mode;
    }

    /// Whether the user has typed this file name again after being told that the file exists.
    pub(crate) fn is_overwrite_confirmed(&self, name: &str) -> bool {
        self.get().is_some_and(|prompt| prompt.may_write_over.as_deref() == Some(name))
    }
}

/// What Enter would do with the line as it is now.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Preview {
    /// Empty if the line would be refused.
    pub(super) effect: String,
    /// What the user may want to type instead. May be empty.
    pub(super) advice: String,
    /// The groups into which the line splits the network, if it does.
    pub(super) groups: Vec<NodeSet>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Prompt {
    kind: PromptKind,
    text: String,
    cursor: LineCursor,
    error: String,
    pub(super) preview: Preview,
    candidates: Vec<Candidate>,
    /// The text has changed since the candidates were computed. That is put off until they are needed.
    pub(super) are_candidates_stale: bool,
    /// `Some` while Tab cycles through the candidates.
    completion: Option<Completion>,
    recalled: Option<RecalledLine>,
    /// The text from this byte on is a suggestion: typing replaces it, and any other edit accepts it.
    suggested_from: Option<usize>,
    /// An existing file that is overwritten if the user enters its name now.
    may_write_over: Option<String>,
}

/// The text before the first Tab, and the index of the candidate that is now inserted.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Completion {
    original: String,
    index: usize,
}

/// The history line that is shown, and the text that was typed before it was recalled.
#[derive(Clone, PartialEq, Eq, Debug)]
struct RecalledLine {
    draft: String,
    index: usize,
}

impl Prompt {
    /// Opens a prompt with initial text, and the cursor after it.
    pub fn open(kind: PromptKind, text: &str) -> Self {
        let mut prompt = Self {
            kind,
            text: String::new(),
            cursor: LineCursor::default(),
            error: String::new(),
            preview: Preview::default(),
            candidates: Vec::new(),
            are_candidates_stale: true,
            completion: None,
            recalled: None,
            suggested_from: None,
            may_write_over: None,
        };
        prompt.insert(text);
        if matches!(kind, PromptKind::Save | PromptKind::Student) {
            prompt.suggested_from = Some(0);
        }
        prompt
    }

    /// Appends an example. Enter accepts it, and typing replaces it.
    pub(crate) fn suggest(&mut self, example: &str) {
        let from = self.text.len();
        self.insert(example);
        self.suggested_from = Some(from);
    }

    pub fn kind(&self) -> PromptKind {
        self.kind
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// The groups into which the line would split the network, if it does.
    pub(crate) fn previewed_groups(&self) -> &[NodeSet] {
        &self.preview.groups
    }

    /// Lets the user overwrite this file by entering its name now.
    pub(crate) fn allow_overwriting(&mut self, name: &str) {
        self.may_write_over = Some(name.to_owned());
    }

    /// Whether typing would replace a suggestion.
    pub(crate) fn has_suggestion(&self) -> bool {
        self.suggested_from.is_some()
    }

    /// The cursor's byte offset.
    pub fn cursor(&self) -> usize {
        self.cursor.position(&self.text)
    }

    /// Shows an error until the next edit.
    pub fn fail(&mut self, error: impl Into<String>) {
        self.error = error.into();
    }

    /// Sets the candidates for Tab. Ignores any whose range is not valid in the text.
    pub fn offer(&mut self, candidates: Vec<Candidate>) {
        self.completion = None;
        self.are_candidates_stale = false;
        self.candidates = candidates;
        let text = &self.text;
        self.candidates.retain(|candidate| text.get(candidate.replaces.clone()).is_some());
    }

    /// Applies a character or a key of [`EDITS`](crate::tui::toolkit::line_editor::EDITS). Returns whether the key was handled.
    pub fn edit(&mut self, key: Key) -> bool {
        if let Key { code: KeyCode::Char(character), ctrl: false, alt: false } = key {
            self.type_in(character.encode_utf8(&mut [0; 4]));
            return true;
        }
        let Some(edit) = Edit::of_key(key) else { return false };
        self.suggested_from = None;
        if matches!(edit, Edit::CutTo(_)) {
            self.clear_transient_state();
        }
        self.cursor.apply(edit, &mut self.text);
        true
    }

    /// Inserts the first line of a paste, and warns if there were more.
    pub fn paste(&mut self, text: &str) {
        let mut lines = text.trim_end_matches(['\r', '\n']).split(['\r', '\n']);
        self.type_in(lines.next().unwrap_or(""));
        if lines.next().is_some() {
            self.fail("only the first line was pasted");
        }
    }

    /// Inserts the next candidate, cycling through them. Returns whether there was one.
    pub fn complete(&mut self) -> bool {
        self.insert_candidate(self.chosen().map_or(self.highlighted(), |index| index + 1))
    }

    /// Inserts the candidate below the highlighted one, or above it, wrapping around. Returns whether there was one.
    pub(crate) fn move_in_candidates(&mut self, down: bool) -> bool {
        // Down first inserts the highlighted candidate, as Tab does. In the save prompt, that candidate is already in
        // effect, so Down moves to the next one.
        if down && self.kind != PromptKind::Save {
            return self.complete();
        }
        let step = if down { 1 } else { self.candidates.len().saturating_sub(1) };
        self.insert_candidate(self.highlighted() + step)
    }

    /// The index of the candidate that is inserted, or else of the file name that is typed, or else 0.
    pub(crate) fn highlighted(&self) -> usize {
        let is_typed = |candidate: &Candidate| {
            self.kind == PromptKind::Save && candidate.text.eq_ignore_ascii_case(self.text.trim())
        };
        self.chosen().or_else(|| self.candidates.iter().position(is_typed)).unwrap_or(0)
    }

    fn insert_candidate(&mut self, index: usize) -> bool {
        let Some(index) = index.checked_rem(self.candidates.len()) else { return false };
        let original = match self.completion.take() {
            Some(completion) => completion.original,
            None => self.text.clone(),
        };
        let candidate = &self.candidates[index];
        let mut line = original.clone();
        line.replace_range(candidate.replaces.clone(), &candidate.text);
        if line.len() > LINE_MAX {
            return false;
        }
        self.cursor = LineCursor::at(candidate.replaces.start + candidate.text.len(), &line);
        self.text = line;
        self.suggested_from = None;
        self.error.clear();
        self.completion = Some(Completion { original, index });
        true
    }

    /// Recalls the previous history line. Returns whether there is one.
    pub fn older(&mut self, history: &TypedLines) -> bool {
        let count = history.lines().len();
        let current = self.recalled.as_ref().map_or(count, |it| it.index.min(count));
        let Some(index) = current.checked_sub(1) else { return false };
        let draft = self.recalled.take().map_or_else(|| self.text.clone(), |it| it.draft);
        self.set_text(&history.lines()[index]);
        self.recalled = Some(RecalledLine { draft, index });
        true
    }

    /// Recalls the next history line, or the draft after the last one. Returns whether there is one.
    pub fn newer(&mut self, history: &TypedLines) -> bool {
        let Some(RecalledLine { draft, index }) = self.recalled.take() else { return false };
        if let Some(line) = history.lines().get(index + 1) {
            self.set_text(line);
            self.recalled = Some(RecalledLine { draft, index: index + 1 });
        } else {
            self.set_text(&draft);
        }
        true
    }

    pub fn candidates(&self) -> &[Candidate] {
        &self.candidates
    }

    /// The index of the candidate that is inserted.
    pub fn chosen(&self) -> Option<usize> {
        self.completion.as_ref().map(|completion| completion.index)
    }

    /// The error message, or an empty string.
    pub fn error(&self) -> &str {
        &self.error
    }

    /// Inserts typed text, replacing a suggestion if there is one.
    fn type_in(&mut self, text: &str) {
        let Some(from) = self.suggested_from else {
            self.insert(text);
            return;
        };
        let prefix = self.text[..from].to_owned();
        self.set_text(&prefix);
        self.insert(if prefix.is_empty() || prefix.ends_with(' ') {
            text.trim_start()
        } else {
            text
        });
    }

    /// Inserts text at the cursor, up to [`LINE_MAX`]. Tabs become spaces, and other control characters are dropped.
    fn insert(&mut self, text: &str) {
        self.clear_transient_state();
        let characters =
            text.chars().map(|character| if character == '\t' { ' ' } else { character });
        for character in characters.filter(|character| !character.is_control()) {
            if self.text.len() + character.len_utf8() > LINE_MAX {
                self.fail("the line has reached its maximum length");
                break;
            }
            self.cursor.insert(character.encode_utf8(&mut [0; 4]), &mut self.text);
        }
    }

    fn set_text(&mut self, line: &str) {
        self.clear_transient_state();
        line.clone_into(&mut self.text);
        self.cursor = LineCursor::default();
    }

    /// Clears the error, the candidates and the suggestion mark before the text changes.
    fn clear_transient_state(&mut self) {
        self.suggested_from = None;
        self.error.clear();
        self.candidates.clear();
        self.completion = None;
    }
}
