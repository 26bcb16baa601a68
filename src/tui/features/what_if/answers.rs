//! Computes the answers about logs, opens runs that start from them, and carries out the requests of [`AnswersPane`].

use crate::raft::ids::NodeId;
use crate::session::{OpenPlay, Simulation, given_state};
use crate::sim::cluster::action::{Heal, NetworkAction};
use crate::sim::cluster::{Action, Setup};
use crate::sim::explain::logs::{Analysis, Answers, Logs};
use crate::sim::play::{parse_play, parse_play_with_defaults};
use crate::tui::state::layout::below_heading;
use crate::tui::state::{App, LogsPurpose, PendingLogs, StatusTopic};
use crate::tui::view_model::keymap::refusal::KeyResult;
use crate::tui::widgets::log_answers::{AnswersPane, Canvas, Command, Request};
use crate::tui::widgets::log_editor::LogEditor;

/// A key has to wait for the end of the slice during which it arrives.
const WORK_PER_SLICE: u64 = Analysis::SLICE / 2;
const COMPUTING: &str = "computing the answers about these logs; Esc stops";

impl PendingLogs {
    /// If a saved run began with the user's own logs, starts analysing them again, because answers are not saved.
    pub(crate) fn of_saved_run(simulation: &Simulation) -> Option<Self> {
        let logs = simulation.own_logs.clone()?;
        Some(Self { analysis: Analysis::new(logs), purpose: LogsPurpose::OwnLogs })
    }
}

impl App {
    /// Starts to compute the answers about these logs. The open run stays until they are complete.
    pub(crate) fn enter_logs(&mut self, text: &str) -> Result<(), String> {
        let logs = Logs::parse(text).map_err(|error| error.to_string())?;
        self.analyse(Analysis::new(logs), LogsPurpose::NewRun(None));
        Ok(())
    }

    pub(crate) fn analyse(&mut self, analysis: Analysis, purpose: LogsPurpose) {
        self.ui.say_about(StatusTopic::Analysis, COMPUTING);
        self.pending_logs = Some(PendingLogs { analysis, purpose });
    }

    /// Does one slice of the work on the answers, and shows them if they are complete.
    pub(crate) fn continue_analysis(&mut self) {
        let is_complete =
            |pending: &mut PendingLogs| pending.analysis.advance(WORK_PER_SLICE).is_some();
        let Some(PendingLogs { analysis, purpose }) = self.pending_logs.take_if(is_complete) else {
            return;
        };
        let answers = analysis.finish();
        if self.ui.status_topic() == Some(StatusTopic::Analysis) {
            self.ui.clear_status();
        }
        match purpose {
            LogsPurpose::Editor => {
                if let Some(editor) = &mut self.ui.log_panes.editor {
                    editor.set_answers(answers);
                }
            }
            LogsPurpose::NewRun(editor) => self.open_given_state(answers, editor),
            LogsPurpose::OwnLogs => self.show_log_answers(answers),
            LogsPurpose::Moment(moment) => {
                let pane = AnswersPane::new(
                    answers,
                    self.simulation.setup(),
                    self.ui.preferences.hides_log_answers,
                );
                self.ui.log_panes.answers = Some(Box::new(pane.about(moment)));
                self.update_log_answers();
            }
        }
    }

    /// Opens a run that starts from the analysed logs. If they are an edit, it keeps the original's settings.
    pub(crate) fn open_given_state(&mut self, answers: Answers, editor: Option<Box<LogEditor>>) {
        let original = editor.as_deref().and_then(LogEditor::original);
        let play = match original {
            Some(original) => parse_play_with_defaults(&answers.what_if_play(), &original.setup),
            None => parse_play(&answers.start_play()),
        };
        if original.is_none_or(|original| original.is_typed) {
            // If no server could hold these logs, the play does not parse. Open an empty cluster; the answers explain
            // the problem.
            let nodes = answers.logs().by_server().count() as u64;
            let empty = |_| Simulation::new(Setup { nodes, ..Setup::textbook() });
            self.switch_to_entered(play.map_or_else(empty, given_state::open));
            self.show_log_answers(answers);
            return;
        }
        match play {
            Ok(play) => {
                let selected = NodeId(self.ui.selected.0.min(play.setup.nodes));
                self.switch_to_entered(given_state::open(play));
                self.ui.select(selected, self.simulation.view().node_count());
                self.say_how_to_return(if editor.is_some_and(|it| it.replaces_values()) {
                    "some values were changed to start this run"
                } else {
                    "this is the edited state: X shows its answers"
                });
            }
            Err(error) => {
                self.ui.warn(format!("servers cannot start like this: {}", error.fault));
                self.ui.log_panes.editor = editor.map(|mut editor| {
                    editor.set_answers(answers);
                    editor
                });
            }
        }
    }

    /// Stops the work on the answers. Returns whether there was any.
    pub(crate) fn stop_analysis(&mut self) -> bool {
        let had_work = self.pending_logs.take().is_some();
        if had_work {
            self.ui.say("stopped");
        }
        had_work
    }

    /// Shows the answers about the logs with which the current run starts.
    #[doc(hidden)]
    pub fn show_log_answers(&mut self, answers: Answers) {
        self.pending_logs = None;
        self.simulation.own_logs = Some(answers.logs().clone());
        self.clear_preset_warning();
        let pane = AnswersPane::new(
            answers,
            self.simulation.setup(),
            self.ui.preferences.hides_log_answers,
        );
        self.ui.log_panes.answers = Some(Box::new(pane));
        self.update_log_answers();
    }

    /// Removes the warning that the initial logs are impossible. It would repeat an answer, or reveal a hidden one.
    fn clear_preset_warning(&mut self) {
        if self.ui.status_topic() == Some(StatusTopic::ImpossibleLogs) {
            self.ui.clear_status();
        }
    }

    /// Tells the pane whether the run is at its moment, and selects the server that the selected answer is about.
    pub(crate) fn update_log_answers(&mut self) {
        let Some(pane) = &mut self.ui.log_panes.answers else { return };
        let is_at_subject = match pane.moment() {
            Some(moment) => self.simulation.history().is_at(moment),
            None => given_state::own_logs(&self.simulation).is_some(),
        };
        if let Some(server) =
            pane.update(is_at_subject && !self.simulation.is_busy() && !self.ui.is_running)
        {
            self.ui.select(server, self.simulation.view().node_count());
        }
    }

    /// Whether the answers about the moment on screen are open or being computed. They close when the run moves on.
    pub(crate) fn is_answering_about_moment(&self) -> bool {
        let is_computing =
            matches!(self.pending_logs, Some(PendingLogs { purpose: LogsPurpose::Moment(_), .. }));
        let pane = self.ui.log_panes.answers.as_ref();
        is_computing || pane.is_some_and(|pane| pane.is_open() && pane.moment().is_some())
    }

    /// Selects a server, both in the window and in the pane.
    pub(crate) fn select_in_answers(&mut self, number: u8) -> KeyResult {
        self.select_server_by_number(number)?;
        self.send_to_answers(Command::Select(NodeId(number.into())));
        Ok(())
    }

    /// Passes a command to the pane, and does what the pane requests in return.
    pub(crate) fn send_to_answers(&mut self, command: Command) {
        let Some(pane) = &mut self.ui.log_panes.answers else { return };
        let area = below_heading(self.layout.reading_area.unwrap_or_default());
        match pane.handle(command, Canvas { theme: &self.ui.preferences.theme, area }) {
            Some(Request::Play(text, selected)) => self.play_answer(&text, selected),
            Some(Request::Repair(follower)) => self.begin_repair(follower),
            Some(Request::Analyse(logs)) => {
                self.analyse(Analysis::new(logs), LogsPurpose::NewRun(None));
            }
            Some(Request::Say(message)) => self.ui.say(message),
            None => {}
        }
    }

    fn begin_repair(&mut self, follower: NodeId) {
        self.ui.log_panes.close_answers();
        self.ui.select(follower, self.simulation.view().node_count());
        let has_cuts = self.simulation.view().network().has_cuts();
        if has_cuts {
            self.act(Action::Network(NetworkAction::Heal(Heal::Everything)));
        }
        let healed = if has_cuts { "the network is healed: " } else { "" };
        self.ui.say(format!("{healed}J steps to the next message for {follower}"));
    }

    fn play_answer(&mut self, text: &str, selected: Option<NodeId>) {
        match open_play_text(text) {
            Ok(simulation) => {
                // If the play starts from the user's logs, store them with it, so that a restored session can show the
                // answers again.
                let has_same_start =
                    Logs::of(simulation.view()) == Logs::of(self.simulation.view());
                let own_logs = given_state::own_logs(&self.simulation)
                    .filter(|it| has_same_start && !it.has_faults())
                    .cloned();
                self.switch_to(simulation);
                self.simulation.own_logs = own_logs;
                self.ui.log_panes.demonstrates_answer = true;
                self.clear_preset_warning();
                self.run_handler(Self::go_to_next_text);
                if let Some(server) = selected {
                    self.ui.select(server, self.simulation.view().node_count());
                }
            }
            Err(reason) => self.ui.warn(reason),
        }
    }

    /// Shows the answers about the moment on screen, or returns to them from the play of an answer.
    pub(crate) fn show_answers_now(&mut self) {
        if self.ui.log_panes.demonstrates_answer
            && let Some(index) =
                self.earlier_runs.iter().rposition(|run| run.ui.log_panes.answers.is_some())
        {
            self.earlier_runs[index..].rotate_left(1);
            self.go_back_to_earlier_run();
        }
        self.simulation.stop();
        self.pause_for_text();
        self.ui.clear_status();
        self.update_log_answers();
        if let Some(pane) =
            self.ui.log_panes.answers.as_mut().filter(|pane| pane.current_logs().is_some())
        {
            pane.open();
        } else if let Some(logs) = given_state::own_logs(&self.simulation) {
            self.analyse(Analysis::new(logs.clone()), LogsPurpose::OwnLogs);
        } else {
            match given_state::current_logs(&self.simulation) {
                Ok(logs) => {
                    let run = given_state::facts_with_repairs(&self.simulation, &logs);
                    let purpose = LogsPurpose::Moment(self.simulation.history().here());
                    self.analyse(Analysis::in_run(logs, run), purpose);
                }
                Err(reason) => self.ui.say(format!("there are no answers, because {reason}")),
            }
        }
    }
}

fn open_play_text(text: &str) -> Result<Simulation, String> {
    let play = parse_play(text).map_err(|error| error.fault.to_string())?;
    Ok(Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play)))
}
