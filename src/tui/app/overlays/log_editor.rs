//! Opens [`LogEditor`], passes input to it, and carries out its requests.

use crate::session::given_state;
use crate::sim::explain::logs::{RunFacts, omissions};
use crate::tui::context::keymap;
use crate::tui::log_editor::{LogEditor, Original, Request};
use crate::tui::state::prompt::LineKind;
use crate::tui::state::{App, LogsPurpose};
use crate::tui::toolkit::input::{self, Key, script};
use ratatui::layout::Position;

/// Typing this at the `:` prompt opens an empty editor.
const LOGS_COMMAND: &str = "logs ";

impl App {
    /// Opens the editor with the moment on screen.
    pub(in crate::tui::app) fn open_log_editor(&mut self) {
        self.ui.pause_clock();
        self.ui.prompt = None;
        let history = self.ui.preferences.entered_logs.lines().to_vec();
        self.ui.log_panes.editor =
            Some(Box::new(LogEditor::new(self.original_state(), self.ui.selected, history)));
        self.run_editor_request(Request::Analyse);
    }

    fn original_state(&self) -> Result<Original, String> {
        let view = self.simulation.view();
        let setup = given_state::current_setup(view);
        if let Some(logs) = given_state::own_logs(&self.simulation) {
            return Ok(Original {
                logs: logs.clone(),
                setup,
                run: RunFacts::default(),
                omissions: Vec::new(),
                is_typed: true,
            });
        }
        let logs = given_state::current_logs(&self.simulation)?;
        let mut omissions = omissions(view);
        omissions.extend(self.simulation.chaos.is_some().then(|| "chaos".to_owned()));
        let run = RunFacts::of(&self.simulation.facts(), &logs);
        Ok(Original { logs, setup, run, omissions, is_typed: false })
    }

    /// Continues `:logs ` in the editor, which previews the logs and accepts several lines.
    pub(in crate::tui::app) fn open_editor_if_typed(&mut self) {
        if let Some(prompt) =
            self.ui.prompt.as_ref().filter(|it| it.line_kind() == LineKind::Command)
            && let Some((command, logs)) = prompt.text().split_at_checked(LOGS_COMMAND.len())
            && command.eq_ignore_ascii_case(LOGS_COMMAND)
        {
            let logs = logs.to_owned();
            self.open_log_editor();
            self.paste_into_editor(&logs);
        }
    }

    /// Returns whether the editor is open and has consumed the key. It leaves keys such as Ctrl-C to the window.
    pub(in crate::tui::app) fn press_in_editor(&mut self, key: Key) -> bool {
        let Some(editor) = &mut self.ui.log_panes.editor else { return false };
        let request = editor.handle(script::to_ascii_key(key));
        self.run_editor_request(request);
        if request == Request::PassOn {
            if keymap::meaning(key, &self.view()).is_some() {
                return false;
            }
            self.ui.say(format!("{} does nothing while you type", input::name(key)));
        }
        true
    }

    pub(in crate::tui::app) fn paste_into_editor(&mut self, text: &str) {
        if let Some(request) = self.ui.log_panes.editor.as_mut().map(|editor| editor.replace(text))
        {
            self.run_editor_request(request);
        }
    }

    pub(in crate::tui::app) fn click_in_editor(&mut self, position: Position) {
        let view = self.view();
        let canvas = view.editor_canvas(&self.layout);
        let area = canvas.area;
        // A status covers the key hints.
        let is_on_hints = self.layout.footer.contains(position) && !self.ui.has_status();
        if let Some(key) = LogEditor::hint_at(canvas, position.x).filter(|_| is_on_hints) {
            self.press(key);
        } else if let Some(editor) = &mut self.ui.log_panes.editor {
            editor.click(area, position);
            self.ui.clear_status();
        }
    }

    fn run_editor_request(&mut self, request: Request) {
        self.ui.clear_status();
        let Some(editor) = &self.ui.log_panes.editor else { return };
        match request {
            Request::Nothing | Request::PassOn => {}
            Request::Analyse => match editor.logs() {
                Some(logs) => self.analyse(logs.clone(), LogsPurpose::Editor),
                None => self.pending_logs = None,
            },
            Request::Accept => self.accept_edit(),
            Request::Cancel => {
                self.ui.log_panes.editor = None;
                self.pending_logs = None;
            }
            Request::ToggleHiddenAnswers => self.ui.preferences.hides_log_answers ^= true,
            Request::Refuse(reason) => self.ui.say(reason),
        }
    }

    /// Closes the editor, and opens the new run as soon as its answers are complete.
    fn accept_edit(&mut self) {
        let Some(editor) = self.ui.log_panes.editor.take() else { return };
        if !editor.edits_moment() {
            self.ui.preferences.entered_logs.remember(editor.text());
        }
        match (editor.answers().cloned(), editor.logs().cloned()) {
            (Some(answers), _) => self.open_given_state(answers, Some(editor)),
            (None, Some(logs)) => self.analyse(logs, LogsPurpose::NewRun(Some(editor))),
            (None, None) => {}
        }
    }
}
