//! Opens [`LogEditor`], passes input to it, makes its edit, and returns from that edit.

use crate::session::{Simulation, given_state};
use crate::sim::explain::logs::{Analysis, RunFacts, omissions};
use crate::sim::history::Moment;
use crate::tui::screen::bars::footer;
use crate::tui::state::log_panes::FaultEdit;
use crate::tui::state::prompt::LineKind;
use crate::tui::state::{App, LogsPurpose, PendingLogs, Run};
use crate::tui::toolkit::input::{self, Key, KeyCode};
use crate::tui::toolkit::line_editor::Edit;
use crate::tui::view_model::keymap::refusal::KeyResult;
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::widgets::log_editor::{LogEditor, Original, Request};
use ratatui::layout::Position;

/// Typing this at the `:` prompt opens an empty editor.
const LOGS_COMMAND: &str = "logs ";
/// So that typing ahead works, Enter runs up to this many slices of analysis. It refuses if the verdict is still missing.
const TYPE_AHEAD_SLICES: usize = 400;

impl Run {
    /// Whether this run began with an edit of the run before it.
    pub(crate) fn is_edit(&self) -> bool {
        given_state::is_what_if(&self.simulation) && self.ui.log_panes.has_original_run
    }
}

/// The line that makes an edit in the present run. Returns `None` if it changes nothing, or needs a new run.
fn fault_line(editor: &LogEditor) -> Option<String> {
    let statements = editor.statements().filter(|statements| !statements.is_empty())?;
    Some(statements.join("; "))
}

/// Analyses an edit that is made in the present run, by making it in a copy of that run.
fn analysis_of_faults(editor: &LogEditor, simulation: &Simulation) -> Option<Analysis> {
    given_state::analysis_after(simulation, &editor.original()?.logs, &fault_line(editor)?)
}

impl App {
    /// Opens the editor with the moment on screen, or with the draft that was left at this moment.
    pub(crate) fn open_log_editor(&mut self) {
        self.ui.pause_clock();
        self.ui.prompt = None;
        let history = self.simulation.history();
        let panes = &self.ui.log_panes;
        let has_draft = panes.draft_moment.is_some_and(|moment| history.is_at(moment));
        if let Some(mut editor) = panes.last_editor.as_ref().filter(|_| has_draft).cloned() {
            editor.reopen(self.ui.selected);
            self.set_editor(editor);
            self.ui.say("this is your earlier draft: Ctrl-Z discards it");
        } else {
            let history = self.ui.preferences.entered_logs.lines().to_vec();
            let last = self.ui.log_panes.last_editor.as_deref();
            let editor = LogEditor::new(self.original_state(), self.ui.selected, last, history);
            self.set_editor(Box::new(editor));
        }
    }

    pub(crate) fn set_editor(&mut self, editor: Box<LogEditor>) {
        self.ui.log_panes.editor = Some(editor);
        self.send_to_editor(|_| Request::Analyse);
    }

    pub(crate) fn close_log_editor(&mut self) {
        self.take_editor(Some(self.simulation.history().here()));
    }

    /// Closes the editor, and keeps a copy if it has edits.
    fn take_editor(&mut self, draft_moment: Option<Moment>) -> Option<Box<LogEditor>> {
        self.pending_logs = None;
        let panes = &mut self.ui.log_panes;
        let mut editor = panes.editor.take()?;
        // A copy of the run is large, and is made again if the editor is reopened.
        editor.set_edited_run(None);
        if !editor.has_edits() {
            // If a draft was reopened, the user has discarded it.
            panes.draft_moment.take_if(|moment| self.simulation.history().is_at(*moment));
        } else if !editor.text().is_empty() {
            (panes.last_editor, panes.draft_moment) = (Some(editor.clone()), draft_moment);
        }
        Some(editor)
    }

    fn original_state(&self) -> Result<Original, String> {
        let view = self.simulation.view();
        let setup = given_state::current_setup(view);
        let network = view.network();
        let loses_or_holds = network.has_filters() || network.settings().loss_percent > 0;
        if let Some(logs) = given_state::own_logs(&self.simulation) {
            return Ok(Original {
                logs: logs.clone(),
                setup,
                run: RunFacts::default(),
                omissions: Vec::new(),
                is_typed: true,
                allows_faults: false,
                loses_or_holds,
            });
        }
        let logs = given_state::current_logs(&self.simulation)?;
        let mut omissions = omissions(view);
        omissions.extend(self.simulation.chaos.is_some().then(|| "chaos".to_owned()));
        let run = RunFacts::of(&self.simulation.facts(), &logs);
        let allows_faults = self.simulation.attempt().is_none()
            && self.view().playing_as.is_none()
            && !view.is_replay();
        Ok(Original { logs, setup, run, omissions, is_typed: false, allows_faults, loses_or_holds })
    }

    /// Continues `:logs ` in the editor, which previews the logs and accepts several lines.
    pub(crate) fn open_editor_if_typed(&mut self) {
        if let Some(prompt) =
            self.ui.prompt.as_ref().filter(|it| it.line_kind() == LineKind::Command)
            && let Some((command, logs)) = prompt.text().split_at_checked(LOGS_COMMAND.len())
            && command.eq_ignore_ascii_case(LOGS_COMMAND)
        {
            let logs = logs.to_owned();
            self.open_log_editor();
            self.send_to_editor(LogEditor::clear);
            self.send_to_editor(|editor| editor.paste(&logs));
        }
    }

    pub(crate) fn press_in_editor(&mut self, key: Key) -> KeyResult {
        if let Some(meaning) = keymap::meaning(key, &self.view()) {
            self.ui.clear_status();
            self.run_binding(meaning?);
        } else if let KeyCode::Char(character) = key.code
            && key.types()
        {
            self.send_to_editor(|editor| editor.type_character(character));
        } else if let Some(edit) = Edit::of_key(key) {
            self.send_to_editor(|editor| editor.apply(edit));
        } else {
            return Err(format!("{} does nothing while you type", input::name(key)).into());
        }
        Ok(())
    }

    pub(crate) fn click_in_editor(&mut self, position: Position) {
        if let Some(key) = footer::hit(&self.view(), &self.layout, position) {
            self.press(key);
        } else if let Some(mut editor) = self.ui.log_panes.editor.take() {
            editor.click(self.view().editor_canvas(&self.layout), position);
            self.ui.log_panes.editor = Some(editor);
            self.ui.clear_status();
        }
    }

    /// Lets the editor do something, and carries out its request.
    pub(crate) fn send_to_editor(&mut self, act: impl FnOnce(&mut LogEditor) -> Request) {
        self.ui.clear_status();
        let Some(editor) = &mut self.ui.log_panes.editor else { return };
        match act(editor) {
            Request::Nothing => {}
            Request::Analyse => self.analyse_edit(),
            Request::AnalyseAndSay(message) => {
                self.analyse_edit();
                self.ui.say(message);
            }
            Request::Refuse(reason) => self.ui.say(reason),
        }
    }

    fn analyse_edit(&mut self) {
        let Some(editor) = &mut self.ui.log_panes.editor else { return };
        let edited_run = fault_line(editor).and_then(|line| self.simulation.copy_after(&line));
        editor.set_edited_run(edited_run);
        let analysis = analysis_of_faults(editor, &self.simulation).or_else(|| editor.analysis());
        self.pending_logs =
            analysis.map(|analysis| PendingLogs { analysis, purpose: LogsPurpose::Editor });
    }

    /// Makes the edit in this run if it only changes faults, and otherwise starts a new run.
    pub(crate) fn accept_edit(&mut self) -> KeyResult {
        let Some(statements) = self.ui.log_panes.editor.as_ref().and_then(|it| it.statements())
        else {
            return self.start_edited_run();
        };
        let line = statements.join("; ");
        if line.is_empty() {
            self.ui.say("nothing was changed, so this run goes on");
        } else {
            self.check_idle()?;
            let before = self.simulation.history().here();
            self.run_statements(&line)?;
            self.simulation.finish_work();
            let after = self.simulation.history().here();
            self.ui.log_panes.fault_edits.push(FaultEdit { before, after });
            self.say_how_to_return("applied the edit to this run");
        }
        self.take_editor(None);
        Ok(())
    }

    pub(crate) fn say_how_to_return(&mut self, news: &str) {
        let key = self.view().keymap.key_name(BindingId::LeaveEdit);
        self.ui.say_as_fallback(format!("{news}; {key} returns to the original"));
    }

    /// Closes the editor, and opens the new run as soon as its answers are complete.
    fn start_edited_run(&mut self) -> KeyResult {
        let Some(editor) = &mut self.ui.log_panes.editor else { return Ok(()) };
        editor.check_text()?;
        if editor.edits_moment() {
            (0..TYPE_AHEAD_SLICES).for_each(|_| self.continue_analysis());
            if self.pending_logs.is_some() {
                return Err(
                    "still checking this state: press Enter when the verdict appears".into()
                );
            }
        }
        let Some(editor) = self.take_editor(None) else { return Ok(()) };
        if !editor.edits_moment() {
            self.ui.preferences.entered_logs.remember(&editor.text());
        }
        if let Some(answers) = editor.answers().cloned() {
            self.open_given_state(answers, Some(editor));
        } else if let Some(analysis) = editor.analysis() {
            self.analyse(analysis, LogsPurpose::NewRun(Some(editor)));
        }
        Ok(())
    }

    /// Opens a run that the user has entered, and remembers how to return from it.
    pub(crate) fn switch_to_entered(&mut self, simulation: Simulation) {
        let is_worth_returning =
            given_state::is_what_if(&simulation) || !self.simulation.history().tree().is_blank();
        let last_editor = self.ui.log_panes.last_editor.clone();
        self.switch_to(simulation);
        self.ui.log_panes.last_editor = last_editor;
        self.ui.log_panes.has_original_run = is_worth_returning;
    }

    /// Returns to the moment before the last edit. After several edited runs in a row, returns to the run before the first.
    pub(crate) fn leave_edit(&mut self) -> KeyResult {
        let panes = &self.ui.log_panes;
        let is_edited_run = self.view().is_what_if() && panes.has_original_run;
        if let Some(edit) =
            panes.last_fault_edit(self.simulation.history()).filter(|_| !is_edited_run)
        {
            self.move_in_time(|simulation| simulation.go_to(edit.before))?;
            if edit.before.branch == edit.after.branch {
                // Otherwise the next tick would repeat the edit.
                self.simulation.fork();
            }
        } else {
            while is_edited_run
                && self.earlier_runs.len() > 1
                && self.earlier_runs.last().is_some_and(Run::is_edit)
            {
                self.earlier_runs.pop();
            }
            let last_editor = self.ui.log_panes.last_editor.take();
            self.go_back_to_earlier_run();
            if last_editor.is_some() {
                (self.ui.log_panes.last_editor, self.ui.log_panes.draft_moment) =
                    (last_editor, None);
            }
        }
        let key = self.view().keymap.key_name(BindingId::LeaveEdit);
        let more = self
            .view()
            .can_leave_edit()
            .then(|| format!("; {key} returns from the previous edit too"));
        self.ui.say(format!("back at the moment before the edit{}", more.unwrap_or_default()));
        Ok(())
    }

    /// Returns to the state that the user last entered or edited in this run. Returns `false` if there is none.
    pub(crate) fn restart_edit(&mut self) -> bool {
        let history = self.simulation.history();
        let edit = self.ui.log_panes.last_fault_edit(history);
        if let Some(edit) = edit.filter(|edit| !history.is_at(edit.after)) {
            self.simulation.stop();
            let result = self.simulation.go_to(edit.after);
            self.report_travel(result);
            if self.simulation.is_in_past() {
                self.simulation.fork();
            }
            self.ui.say("back at the edited state: press R again to start from the beginning");
        } else if given_state::start_play(&self.simulation).is_some() {
            self.simulation.start_over();
            given_state::run_to_given_state(&mut self.simulation);
            self.ui.say("started again from the state that you entered");
        } else {
            return false;
        }
        true
    }
}
