//! Handlers for the user's own logs: entering them, computing their answers, and running the requests of [`AnswersPane`].

use crate::raft::ids::NodeId;
use crate::session::{OpenPlay, Simulation};
use crate::sim::cluster::Setup;
use crate::sim::explain::logs::{Analysis, Answers, Logs};
use crate::sim::play::parse_play;
use crate::tui::app::refusal::KeyResult;
use crate::tui::log_answers::{AnswersPane, Canvas, Command, Request};
use crate::tui::state::layout::below_heading;
use crate::tui::state::prompt::{LINE_MAX, LineKind};
use crate::tui::state::{App, PendingLogs, StatusTopic};

const COMPUTING: &str = "computing the answers about these logs; Esc stops";

impl PendingLogs {
    /// If a saved run began with the user's own logs, starts analysing them again, because answers are not saved.
    pub(in crate::tui::app) fn of_saved_run(simulation: &Simulation) -> Option<Self> {
        let logs = simulation.own_logs.clone()?;
        Some(Self { analysis: Analysis::new(logs), opens_run: false })
    }
}

impl App {
    /// Opens the prompt for logs, with the current ones as a suggestion.
    pub(in crate::tui::app) fn prompt_for_logs(&mut self) {
        let entered_logs = self.ui.answers.as_deref().and_then(AnswersPane::current_logs);
        let logs = entered_logs.cloned().or_else(|| Logs::of(self.simulation.view()));
        let text = logs.as_ref().map(Logs::to_line);
        self.ui.pause_clock();
        let prompt = self.open_prompt(LineKind::Logs, "");
        if let Some(text) = text.filter(|text| text.len() <= LINE_MAX) {
            prompt.suggest(&text);
        }
    }

    /// Starts to compute the answers about these logs. The open run stays until they are complete.
    pub(in crate::tui::app) fn enter_logs(&mut self, text: &str) -> Result<(), String> {
        self.analyse(Logs::parse(text).map_err(|error| error.to_string())?);
        Ok(())
    }

    fn analyse(&mut self, logs: Logs) {
        self.pending_logs = Some(PendingLogs { analysis: Analysis::new(logs), opens_run: true });
        self.ui.say(COMPUTING);
    }

    /// Does one slice of the work on the answers, and shows them if they are complete.
    pub(in crate::tui::app) fn continue_analysis(&mut self) {
        let is_complete =
            |pending: &mut PendingLogs| pending.analysis.advance(Analysis::SLICE).is_some();
        let Some(PendingLogs { analysis, opens_run }) = self.pending_logs.take_if(is_complete)
        else {
            return;
        };
        let answers = analysis.finish();
        if opens_run {
            self.ui.clear_status();
            // If no server could hold these logs, the play does not parse. Open an empty cluster; the answers explain
            // the problem.
            let simulation = open_play_text(&answers.start_play());
            let nodes = answers.logs().by_server().count() as u64;
            let empty = |_| Simulation::new(Setup { nodes, ..Setup::textbook() });
            self.switch_to(simulation.unwrap_or_else(empty));
        }
        self.show_log_answers(answers);
    }

    /// Stops the work on the answers. Returns whether there was any.
    pub(in crate::tui::app) fn stop_analysis(&mut self) -> bool {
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
        self.ui.answers = Some(Box::new(pane));
        self.update_log_answers();
    }

    /// Removes the warning that the initial logs are impossible. It would repeat an answer, or reveal a hidden one.
    fn clear_preset_warning(&mut self) {
        if self.ui.status_topic() == Some(StatusTopic::ImpossibleLogs) {
            self.ui.clear_status();
        }
    }

    /// Tells the pane whether the run is at its start, and selects the server that the selected answer is about.
    pub(in crate::tui::app) fn update_log_answers(&mut self) {
        let Some(pane) = &mut self.ui.answers else { return };
        let is_at_start = self.simulation.history().is_at_start()
            && !self.simulation.is_busy()
            && !self.ui.is_running;
        if let Some(server) = pane.update(is_at_start) {
            self.ui.select(server, self.simulation.view().node_count());
        }
    }

    /// Selects a server, both in the window and in the pane.
    pub(in crate::tui::app) fn select_in_answers(&mut self, number: u8) -> KeyResult {
        self.select_server_by_number(number)?;
        self.send_to_answers(Command::Select(NodeId(number.into())));
        Ok(())
    }

    /// Passes a command to the pane, and does what the pane requests in return.
    pub(in crate::tui::app) fn send_to_answers(&mut self, command: Command) {
        let Some(pane) = &mut self.ui.answers else { return };
        let area = below_heading(self.layout.reading_area.unwrap_or_default());
        match pane.handle(command, Canvas { theme: &self.ui.preferences.theme, area }) {
            Some(Request::Play(text, selected)) => self.play_answer(&text, selected),
            Some(Request::Analyse(logs)) => self.analyse(logs),
            Some(Request::Say(message)) => self.ui.say(message),
            None => {}
        }
    }

    fn play_answer(&mut self, text: &str, selected: Option<NodeId>) {
        match open_play_text(text) {
            Ok(simulation) => {
                // If the play starts from the user's logs, store them with it, so that a restored session can show the
                // answers again.
                let has_same_start =
                    Logs::of(simulation.view()) == Logs::of(self.simulation.view());
                let own_logs = self.simulation.own_logs.clone().filter(|_| has_same_start);
                self.switch_to(simulation);
                self.simulation.own_logs = own_logs;
                self.ui.demonstrates_answer = true;
                self.clear_preset_warning();
                self.run_handler(Self::go_to_next_text);
                if let Some(server) = selected {
                    self.ui.select(server, self.simulation.view().node_count());
                }
            }
            Err(reason) => self.ui.warn(reason),
        }
    }

    /// Returns to the start of the run with the user's logs, and shows their answers. What the user did in that run stays
    /// as a branch.
    pub(in crate::tui::app) fn return_to_log_answers(&mut self) {
        if self.ui.demonstrates_answer {
            let Some(index) = self.earlier_runs.iter().rposition(|run| run.ui.answers.is_some())
            else {
                self.ui.say(
                    "the run with your logs is no longer open: press I, then Up to recall them",
                );
                return;
            };
            self.earlier_runs[index..].rotate_left(1);
            self.go_back_to_earlier_run();
        }
        self.simulation.stop();
        self.pause_for_text();
        self.ui.clear_status();
        if let Err(error) = self.go_to_named("start") {
            self.ui.warn(error);
        }
        if let Some(pane) = &mut self.ui.answers {
            pane.open();
        }
    }
}

fn open_play_text(text: &str) -> Result<Simulation, String> {
    let play = parse_play(text).map_err(|error| error.fault.to_string())?;
    Ok(Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play)))
}
