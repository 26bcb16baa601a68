//! The keys of the prompt: opening it, completing and recalling a line, and Enter. What a line means is decided in
//! [`crate::tui::features::prompt::plan`].

pub(crate) mod draw;
pub(crate) mod hints;
pub(crate) mod new_cluster;
pub(crate) mod plan;
pub(crate) mod preview;
pub(crate) mod reading;
pub(crate) mod statements;
pub(crate) mod wishes;

use crate::session::Simulation;
use crate::sim::play::completion::Completion;
use crate::tui::cluster_panes::now::offers::minority_split;
use crate::tui::state::prompt::{Candidate, LineKind, Prompt, PromptKind};
use crate::tui::state::{App, Pane};
use crate::tui::view_model::keymap::refusal::KeyResult;
use crate::tui::view_model::window_verbs;
use plan::Plan;

/// Added to the number of the last request to get the suggested value, so that the first suggestion is `x=5`.
const FIRST_SUGGESTED_VALUE: u64 = 5;

const STILL_RUNNING: &str =
    "the last statement is still running: Esc closes this line, Esc again stops it";

impl App {
    /// Opens the prompt with this initial text.
    pub fn open_line(&mut self, kind: PromptKind, text: &str) {
        self.open_prompt(kind.current(), text);
    }

    pub(crate) fn open_prompt(&mut self, kind: LineKind, text: &str) -> &mut Prompt {
        self.completions_are_stale = true;
        self.ui.prompt.insert(Prompt::new(kind, text))
    }

    /// Opens the client's prompt, unless the current task allows no request.
    pub(crate) fn begin_request(&mut self) -> KeyResult {
        self.admit_prompt(&["submit", "read"], "submit set x 5")?;
        self.prompt_for_write();
        Ok(())
    }

    /// Opens the prompt for a partition, unless the current task allows none.
    pub(crate) fn begin_partition(&mut self) -> KeyResult {
        self.admit_prompt(&["partition"], "partition s1 | s2")?;
        self.prompt_for_groups();
        Ok(())
    }

    /// Opens the prompt with a suggested write.
    pub(crate) fn prompt_for_write(&mut self) {
        // Suggest a new value each time, so that the write is visible in the stores.
        let value = self.simulation.view().last_request().0 + FIRST_SUGGESTED_VALUE;
        self.open_prompt(LineKind::Client, "").suggest(&format!("x={value}"));
    }

    /// Opens the prompt for a partition, and suggests the same split as the Now pane.
    pub(crate) fn prompt_for_groups(&mut self) {
        self.open_prompt(LineKind::Groups, "");
        if self.layout.place(Pane::Now).is_some()
            && let Some(groups) = minority_split(&self.view())
            && let Some(prompt) = &mut self.ui.prompt
        {
            prompt.suggest(&groups);
        }
    }

    /// Asks for a file name or, for a hand-in, for the student's name.
    pub(crate) fn prompt_for_save(&mut self) {
        if self.saves_hand_in() {
            self.open_prompt(LineKind::Student, &self.ui.preferences.student.clone());
        } else {
            self.open_prompt(LineKind::Save, &self.default_file_name());
        }
    }

    pub(crate) fn paste_text(&mut self, text: &str) -> KeyResult {
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.paste(text);
            self.completions_are_stale = true;
        } else if self.ui.log_panes.is_editing() {
            self.send_to_editor(|editor| editor.paste(text));
        } else if self.ui.opened_pane() == Some(Pane::Help) {
            self.paste_into_search(text)?;
        } else {
            return Err(
                "to paste, first press : for a command, c for a write, or I for logs".into()
            );
        }
        Ok(())
    }

    /// Recomputes the completions if the line has changed.
    pub(crate) fn update_completions(&mut self) {
        if !self.completions_are_stale {
            return;
        }
        self.completions_are_stale = false;
        let Some(prompt) = &self.ui.prompt else { return };
        let candidates = match prompt.line_kind() {
            LineKind::Command => self.statement_candidates(prompt),
            LineKind::GoTo => self.mark_candidates(prompt),
            LineKind::Save => self.file_candidates(prompt),
            _ => Vec::new(),
        };
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.offer(candidates);
        }
    }

    /// Recomputes the preview. It depends on the cluster too, which may run while the user types.
    pub(crate) fn update_preview(&mut self) {
        let preview = self.ui.prompt.as_ref().map(|prompt| self.preview(prompt));
        if let (Some(prompt), Some(preview)) = (&mut self.ui.prompt, preview) {
            prompt.preview = preview;
            if prompt.error() == STILL_RUNNING && !self.simulation.has_requested_work() {
                prompt.fail("");
            }
        }
    }

    fn statement_candidates(&self, prompt: &Prompt) -> Vec<Candidate> {
        let completions = complete_statement(&self.simulation, prompt.text(), prompt.cursor());
        let statements = completions.into_iter().map(|completion| Candidate {
            replaces: completion.replaces,
            text: completion.text,
            about: completion.sentence.to_owned(),
        });
        let node_count = self.simulation.view().node_count();
        let window_commands = window_verbs::complete(prompt.text(), prompt.cursor(), node_count);
        statements.chain(window_commands).collect()
    }

    /// Handles Tab in the prompt: inserts the next completion.
    pub fn complete(&mut self) {
        self.update_completions();
        let Some(prompt) = &mut self.ui.prompt else {
            return;
        };
        let is_completed = prompt.complete();
        if is_completed {
            return;
        }
        prompt.fail("there is no completion for this word");
        let typed_len = prompt.text().len();
        if prompt.line_kind() != LineKind::Command || prompt.text().contains([' ', ';']) {
            return;
        }
        // The word is unknown, so offer all verbs instead.
        let verbs = self.statement_candidates(&Prompt::new(LineKind::Command, ""));
        let verbs =
            verbs.into_iter().map(|verb| Candidate { replaces: 0..typed_len, ..verb }).collect();
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.offer(verbs);
        }
    }

    /// Handles Up and Down: goes through the lines typed before or, in a prompt that keeps none, through its candidates.
    pub fn browse_history(&mut self, newer: bool) {
        self.update_completions();
        if let Some(prompt) = &mut self.ui.prompt
            && self.ui.preferences.history(prompt.line_kind()).is_none()
        {
            let has_moved = prompt.move_in_candidates(newer);
            if !has_moved {
                prompt.fail("there is no list to choose from");
            }
            return;
        }
        let has_line = self.ui.browse_history(newer);
        if has_line {
            self.completions_are_stale = true;
        } else if let Some(prompt) = &mut self.ui.prompt {
            prompt.fail(if newer { "this is the newest line" } else { "there is no earlier line" });
        }
    }

    /// Runs the line. On an error, the prompt stays open and shows it.
    pub fn run_line(&mut self) {
        let Some(prompt) = &self.ui.prompt else { return };
        let kind = prompt.line_kind();
        let line = prompt.text().to_owned();
        let plan = self.read_line(kind, &line);
        let overlay_below = self.ui.top_pane().filter(|_| !matches!(plan, Ok(Plan::Help(_))));
        match plan.and_then(|plan| self.run_plan(plan)) {
            Ok(()) => {
                if let Some(history) = self.ui.preferences.history(kind) {
                    history.remember(&line);
                }
                // Close the prompt, unless running the line has replaced it with another.
                self.ui
                    .prompt
                    .take_if(|prompt| prompt.line_kind() == kind && prompt.text() == line);
                if !matches!(kind, LineKind::Search | LineKind::Save | LineKind::Student) {
                    self.close_below_prompt(overlay_below);
                }
            }
            Err(error) => {
                if let Some(prompt) = &mut self.ui.prompt {
                    prompt.fail(error);
                }
            }
        }
        if kind == LineKind::Search {
            self.select_what_event_mentions();
        }
    }

    /// Closes the alarm or the help below the prompt, unless the line has opened something else.
    fn close_below_prompt(&mut self, overlay: Option<Pane>) {
        if overlay == Some(Pane::Help) && self.ui.top_pane() == Some(Pane::Help) {
            self.ui.close_overlay();
        }
        if self.ui.opened_pane().is_none() {
            self.ui.alarm = None;
        }
        self.ui.text.holds_up = false;
    }

    /// Refuses a line while another is running, unless that one is only waiting for a text to be read.
    pub(crate) fn check_ready_for_line(&self) -> Result<(), String> {
        if self.simulation.has_requested_work() && !self.has_unread_alarm_or_note() {
            return Err(STILL_RUNNING.to_owned());
        }
        Ok(())
    }
}

/// Completions for a line. `find` takes the same conditions as `until`.
fn complete_statement(simulation: &Simulation, text: &str, cursor: usize) -> Vec<Completion> {
    const FIND: &str = "find ";
    const UNTIL: &str = "until ";
    if !text.starts_with(FIND) || cursor < FIND.len() {
        return simulation.complete(text, cursor);
    }
    let shift = UNTIL.len() - FIND.len();
    let mut completions = simulation.complete(&text.replacen(FIND, UNTIL, 1), cursor + shift);
    for completion in &mut completions {
        completion.replaces.start -= shift;
        completion.replaces.end -= shift;
    }
    completions
}
