//! Prompt handlers: running and completing statements and partitions.

use super::lesson::reword_with_keys;
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::session::Simulation;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::NetworkAction;
use crate::sim::play::completion::Completion;
use crate::sim::play::names::node_word;
use crate::sim::play::verbs::{Verb, verb_called, verb_named};
use crate::sim::play::{ParseError, parse_play};
use crate::tui::app::bindings::verb_of_key;
use crate::tui::context::window_verbs;
use crate::tui::screen::now::offers::minority_split;
use crate::tui::state::groups::groups;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::prompt::{Candidate, LineKind, Prompt, PromptKind};
use crate::tui::state::{App, LoopRequest, Pane};
use std::borrow::Cow;

/// Added to the number of the last request to get the suggested value, so that the first suggestion is `x=5`.
const FIRST_SUGGESTED_VALUE: u64 = 5;

/// The behaviour of one kind of prompt.
struct PromptHandler {
    /// Runs the line on Enter.
    run: fn(&mut App, &str) -> Result<(), String>,
    /// Lists the candidates for Tab.
    candidates: fn(&App, &Prompt) -> Vec<Candidate>,
    /// Running the line closes the alarm or the help below it.
    closes_overlay: bool,
}

fn handler_for(kind: LineKind) -> PromptHandler {
    match kind {
        LineKind::Command => PromptHandler {
            run: App::run_statements,
            candidates: App::statement_candidates,
            closes_overlay: true,
        },
        LineKind::Groups => {
            PromptHandler { run: App::run_groups, candidates: no_candidates, closes_overlay: true }
        }
        LineKind::Logs => {
            PromptHandler { run: App::enter_logs, candidates: no_candidates, closes_overlay: true }
        }
        LineKind::Search => PromptHandler {
            run: App::search_first,
            candidates: no_candidates,
            closes_overlay: false,
        },
        LineKind::Mark => {
            PromptHandler { run: App::mark, candidates: no_candidates, closes_overlay: true }
        }
        LineKind::GoTo => PromptHandler {
            run: App::go_to_named,
            candidates: App::mark_offers,
            closes_overlay: true,
        },
        LineKind::Save => {
            PromptHandler { run: App::save_as, candidates: App::file_offers, closes_overlay: false }
        }
        LineKind::Student => PromptHandler {
            run: App::save_hand_in,
            candidates: no_candidates,
            closes_overlay: false,
        },
    }
}

fn no_candidates(_: &App, _: &Prompt) -> Vec<Candidate> {
    Vec::new()
}

impl App {
    /// Opens the prompt with this initial text.
    pub fn open_line(&mut self, kind: PromptKind, text: &str) {
        self.begin_line(kind.current(), text);
    }

    pub(in crate::tui::app) fn begin_line(&mut self, kind: LineKind, text: &str) -> &mut Prompt {
        self.completions_are_stale = true;
        self.ui.prompt.insert(Prompt::new(kind, text))
    }

    /// Opens the prompt with a suggested write.
    pub fn begin_submit(&mut self) {
        self.begin_line(LineKind::Command, &self.submit_line());
        // Suggest a new value each time, so that the write is visible in the stores.
        let value = self.simulation.view().last_request().0 + FIRST_SUGGESTED_VALUE;
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.suggest(&format!("x={value}"));
        }
    }

    /// Opens the prompt for groups, with those that Now offers as a suggestion.
    pub(in crate::tui::app) fn begin_split(&mut self) {
        self.begin_line(LineKind::Groups, "");
        if self.layout.place(Pane::Now).is_some()
            && let Some(groups) = minority_split(&self.view())
            && let Some(prompt) = &mut self.ui.prompt
        {
            prompt.suggest(&groups);
        }
    }

    /// Asks for a file name or, for a hand-in, for the student's name.
    pub fn begin_save(&mut self) {
        if self.simulation.is_judged_task() {
            self.begin_line(LineKind::Student, &self.ui.preferences.student.clone());
        } else {
            self.begin_line(LineKind::Save, &self.usual_name());
        }
    }

    /// The start of a write statement, addressed to the leader, or to the selected server if that is a stale leader.
    fn submit_line(&self) -> String {
        let view = self.simulation.view();
        let selected = self.ui.selected;
        let is_leader = view.node(selected).is_some_and(|node| node.role() == Some(Role::Leader));
        if is_leader && view.leader() != Some(selected) {
            format!("submit {selected} set ")
        } else {
            "submit set ".to_owned()
        }
    }

    pub fn paste(&mut self, text: &str) {
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.paste(text);
            self.completions_are_stale = true;
        } else if self.ui.opened_pane() == Some(Pane::Help) {
            self.paste_into_search(text);
        } else {
            self.ui.say("to paste, first press : for a command, or I for logs");
        }
    }

    /// Recomputes the completions if the line has changed.
    pub fn offer_completions(&mut self) {
        if !self.completions_are_stale {
            return;
        }
        self.completions_are_stale = false;
        let Some(prompt) = &self.ui.prompt else { return };
        let handler = handler_for(prompt.line_kind());
        let candidates = (handler.candidates)(self, prompt);
        if let Some(prompt) = &mut self.ui.prompt {
            prompt.offer(candidates);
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

    /// Handles Tab in the prompt: inserts the next completion or, for logs, chooses whether their answers are hidden.
    pub fn complete(&mut self) {
        self.offer_completions();
        let Some(prompt) = &mut self.ui.prompt else {
            return;
        };
        if prompt.line_kind() == LineKind::Logs {
            self.ui.preferences.hides_log_answers = !self.ui.preferences.hides_log_answers;
            return;
        }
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
        self.offer_completions();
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
        let input = prompt.input();
        let handler = handler_for(kind);
        let overlay_below = self.ui.top_pane();
        match (handler.run)(self, &input) {
            Ok(()) => {
                if let Some(history) = self.ui.preferences.history(kind) {
                    history.remember(&line);
                }
                // Close the prompt, unless running the line has replaced it with another.
                self.ui
                    .prompt
                    .take_if(|prompt| prompt.line_kind() == kind && prompt.text() == line);
                if handler.closes_overlay {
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

    /// Runs a line of the `:` prompt: a window command, or statements of the play language.
    pub(in crate::tui::app) fn run_statements(&mut self, line: &str) -> Result<(), String> {
        if matches!(line.trim(), "q" | "q!" | "quit" | "exit") {
            self.ask_loop(LoopRequest::Quit);
            return Ok(());
        }
        if self.ui.played.as_ref().is_some_and(PlayedServer::holds) {
            return self.run_at_question(line);
        }
        if line.trim().eq_ignore_ascii_case("logs") {
            self.begin_logs();
            return Ok(());
        }
        if let Some(header) = line.trim().strip_prefix("new ") {
            return self.open_new_with(header);
        }
        if let Some(command) = window_verbs::read(line) {
            return command.and_then(|command| self.run_window_verb(command));
        }
        let corrected = self.correct_prefilled_line(line);
        let expanded = self.expand_shorthand(corrected.as_deref().unwrap_or(line));
        self.queue_statements(&expanded)
    }

    /// Takes out the `set` that the window typed, if the user went on with a whole command.
    fn correct_prefilled_line(&mut self, line: &str) -> Option<String> {
        // A line that the user typed in full means the same as in a play.
        let is_prefilled = self.ui.prompt.as_ref().is_some_and(|prompt| prompt.is_begun);
        if !is_prefilled {
            return None;
        }
        let (verb, corrected) = request_after_set(line)?;
        if verb != "set" {
            self.ui.say(format!("{verb} is a command here; {verb}=5 writes a key of that name"));
        }
        Some(corrected)
    }

    /// Parses a line of the play language, and queues its statements.
    fn queue_statements(&mut self, line: &str) -> Result<(), String> {
        if let Some(error) = window_verbs::why_no_verb(line, self.simulation.view().node_count()) {
            return Err(error);
        }
        self.refuse_while_under_way()?;
        // On its own, `back` accepts every mark of the run, not only those on its line.
        if let Some(mark) = line.trim().strip_prefix("back ").map(str::trim)
            && !mark.contains([' ', ';'])
        {
            return self.go_to_named(mark);
        }
        let statements =
            self.simulation.parse(line).map_err(|error| self.describe_parse_error(error, line))?;
        self.refuse_in_task(&statements)?;
        self.simulation.queue_all(statements);
        self.let_hall_watch();
        Ok(())
    }

    /// Leaves out the error's position: there is only one line, and the message quotes the word.
    fn describe_parse_error(&self, error: ParseError, line: &str) -> String {
        // A web page has no shell in which to ask for help.
        let fault =
            if self.ui.preferences.in_browser { error.fault.without_help() } else { error.fault };
        if line.trim_start().starts_with("submit") {
            format!("{fault}; examples: x=5, or x=5 c1:2")
        } else if is_header(line) {
            format!("this setting needs a new cluster: type `new {}`", line.trim())
        } else {
            fault.to_string()
        }
    }

    /// Translates shorthand into the play language if the intent is clear. `kill s2` and `x s2` (with the key for it)
    /// become `crash s2`; `x=5`, `set x 5` and `put x 5` become writes; a bare verb applies to the selected server.
    fn expand_shorthand<'a>(&self, line: &'a str) -> Cow<'a, str> {
        let line = line.trim_start();
        if self.can_parse(line) || is_header(line) {
            return Cow::Borrowed(line);
        }
        let (word, rest) = line.split_at(line.find(char::is_whitespace).unwrap_or(line.len()));
        let verb = verb_called(word).or_else(|| verb_of_key(word));
        let as_verb = verb.map(|verb| format!("{verb}{rest}"));
        let as_write =
            if verb == Some("submit") { Some(format!("submit set{rest}")) } else { None };
        let with_server = if rest.trim().is_empty() {
            self.complete_with_server(verb.unwrap_or(word))
        } else {
            None
        };
        let as_request = format!("submit {line}");
        let readings = [as_verb.clone(), as_write, with_server, Some(as_request.clone())];
        if let Some(reading) =
            readings.into_iter().flatten().find(|reading| self.can_parse(reading))
        {
            return Cow::Owned(reading);
        }
        // No reading parses, so return the likeliest one, whose error is then reported.
        match as_verb {
            Some(reading) => Cow::Owned(reading),
            None if word.contains('=') => Cow::Owned(as_request),
            None => Cow::Borrowed(line),
        }
    }

    /// Completes a verb with the name of the next server to be added if it accepts that, or else with the selected server.
    pub(in crate::tui::app) fn complete_with_server(&self, verb: &str) -> Option<String> {
        if !verb_named(verb).is_some_and(Verb::acts) {
            return None;
        }
        let view = self.view();
        let new_server = NodeId::at_slot(view.cluster.node_count());
        let servers = [new_server, view.selected().id()];
        servers
            .into_iter()
            .map(|server| format!("{verb} {server}"))
            .find(|line| self.can_parse(line))
    }

    fn can_parse(&self, line: &str) -> bool {
        self.simulation.parse(line).is_ok()
    }

    /// Refuses a line while another is running, unless that one is only waiting for a text to be read.
    pub fn refuse_while_under_way(&self) -> Result<(), String> {
        if self.simulation.has_requested_work() && !self.reads_note() {
            return Err(
                "the last statement is still running: Esc closes this line, Esc again stops it"
                    .to_owned(),
            );
        }
        Ok(())
    }

    /// Partitions the network. The groups are digits, `12|345`, or names as in a play, `s1 s2 | s3 s4 s5`.
    fn run_groups(&mut self, line: &str) -> Result<(), String> {
        let has_server_names = line.contains('s');
        if has_server_names {
            return self.run_statements(&format!("partition {line}"));
        }
        let node_count = self.simulation.view().node_count() as u64;
        let groups = groups(line, node_count)?;
        self.refuse_while_under_way()?;
        self.begin_partition(groups)
    }

    fn begin_partition(&mut self, groups: Vec<Vec<NodeId>>) -> Result<(), String> {
        let action = Action::Network(NetworkAction::Partition(groups));
        if let Some(refusal) = self.simulation.refusal(&[], &action) {
            return Err(reword_with_keys(&refusal).to_string());
        }
        self.simulation.begin(action);
        self.let_hall_watch();
        Ok(())
    }
}

/// Whether a line is valid only in the header of a play, like `set prevote on`.
fn is_header(line: &str) -> bool {
    parse_play(line).is_ok_and(|play| {
        play.statements.is_empty() && play.title.is_none() && play.about.is_none()
    })
}

/// Key `c` opens the line with `submit set`. If the user types a whole command after that, such as `get x`, they do not
/// mean a key named `get`. Returns the command's verb and the intended line.
fn request_after_set(line: &str) -> Option<(&str, String)> {
    let (server, typed) = line.strip_prefix("submit ")?.split_once("set ")?;
    let (verb, arguments) = typed.trim_start().split_once(' ')?;
    let is_server_valid = server.is_empty() || node_word(server.trim_end()).is_some();
    // In `get =5`, the first word is a key after all.
    if !is_server_valid || arguments.trim().is_empty() || arguments.trim_start().starts_with('=') {
        return None;
    }
    match verb {
        "get" | "del" | "set" => Some((verb, format!("submit {server}{verb} {arguments}"))),
        "read" => Some((verb, format!("read {server}{arguments}"))),
        _ => None,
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
