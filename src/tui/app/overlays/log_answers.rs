//! Handlers for the user's own logs: entering them, computing their answers, and playing an answer.

use crate::raft::ids::NodeId;
use crate::session::{OpenPlay, Simulation};
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::{Cluster, Setup};
use crate::sim::explain::logs::{Analysis, Answers, Logs, Row, Subject};
use crate::sim::play::parse_play;
use crate::tui::overlays::log_answers::{items, selected};
use crate::tui::state::own_logs::{AnswerItem, LogQuestion, OwnLogs};
use crate::tui::state::prompt::{LINE_MAX, LineKind};
use crate::tui::state::{App, Pane, PendingLogs};

const COMPUTING: &str = "computing the answers about these logs; Esc stops";

impl PendingLogs {
    /// The logs of a saved run that began with the user's own logs, whose answers were not saved with it.
    pub(in crate::tui::app) fn of_saved_run(simulation: &Simulation) -> Option<Self> {
        if !simulation.starts_with_own_logs() {
            return None;
        }
        let logs = Logs::of(Cluster::new(simulation.setup().clone()).view())?;
        Some(Self { analysis: Analysis::new(logs), opens_run: false })
    }
}

impl App {
    /// Opens the prompt for logs, with the current ones as a suggestion.
    pub(in crate::tui::app) fn begin_logs(&mut self) {
        let logs = match &self.ui.own_logs {
            Some(own_logs) if own_logs.is_at_start => Some(own_logs.answers.logs().clone()),
            _ => Logs::of(self.simulation.view()),
        };
        let text = logs.as_ref().map(Logs::to_line);
        self.ui.is_running = false;
        let prompt = self.begin_line(LineKind::Logs, "");
        if let Some(text) = text.filter(|text| text.len() <= LINE_MAX) {
            prompt.suggest(&text);
        }
    }

    /// Starts to compute the answers about these logs. The open run stays until they are complete.
    pub(in crate::tui::app) fn enter_logs(&mut self, text: &str) -> Result<(), String> {
        let logs = Logs::parse(text).map_err(|error| error.to_string())?;
        self.pending_logs = Some(PendingLogs { analysis: Analysis::new(logs), opens_run: true });
        self.ui.say(COMPUTING);
        Ok(())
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
            self.ui.status = None;
            // Logs that servers cannot hold have no valid play. The answers say why.
            let simulation = open_play_text(&answers.preset_play());
            self.switch_to(simulation.unwrap_or_else(|_| Simulation::new(Setup::default())));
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
        let own_logs = OwnLogs::new(answers, self.ui.preferences.hides_log_answers);
        self.ui.own_logs = Some(Box::new(own_logs));
        self.update_log_answers();
    }

    /// Shows the answers only while the run is at its start, and selects the server that the selected answer is about.
    pub(in crate::tui::app) fn update_log_answers(&mut self) {
        let Some(own_logs) = &mut self.ui.own_logs else { return };
        own_logs.is_at_start = self.simulation.history().is_at_start()
            && !self.simulation.is_busy()
            && !self.ui.is_running;
        let server = match selected(&self.ui) {
            Some(AnswerItem::Shown(&Row { subject: Subject::Election(server), .. })) => {
                Some(server)
            }
            _ => None,
        };
        let Some(own_logs) = &mut self.ui.own_logs else { return };
        let previous = std::mem::replace(&mut own_logs.server_at_cursor, server);
        if server != previous
            && let Some(server) = server
        {
            self.ui.select(server, self.simulation.view().node_count());
        }
    }

    /// Selects a server, and the answer on whether it can win.
    pub(in crate::tui::app) fn select_election(&mut self, number: u8) {
        self.select(number);
        let subject = Subject::Election(NodeId(number.into()));
        let is_wanted = |item: &AnswerItem<'_>| matches!(item, AnswerItem::Shown(row) if row.subject == subject);
        if let Some(index) = items(&self.ui).iter().position(is_wanted) {
            self.put_cursor(Pane::Answers, index);
        }
    }

    /// Reveals the selected answer if it is hidden, and otherwise plays it on the servers.
    pub(in crate::tui::app) fn play_selected_answer(&mut self) {
        match selected(&self.ui) {
            Some(AnswerItem::Shown(row)) => self.play_answer(row.subject),
            Some(AnswerItem::Hidden(question)) => {
                if let Some(own_logs) = &mut self.ui.own_logs {
                    own_logs.reveal(question);
                }
            }
            None => {}
        }
    }

    fn play_answer(&mut self, subject: Subject) {
        let Some(OwnLogs { answers, .. }) = self.ui.own_logs.as_deref() else { return };
        let text = match subject {
            Subject::Election(server) => {
                self.ui.selected = server;
                self.on_node(NodeAction::Elect);
                return;
            }
            Subject::Occurrence => answers.origin_play(),
            Subject::Entries(term, first, last) => answers.loss_play(term, first, last),
        };
        match text.and_then(|text| open_play_text(&text)) {
            Ok(simulation) => {
                self.switch_to(simulation);
                self.ui.plays_answer = true;
                self.next_text();
            }
            Err(reason) => self.ui.warn(reason),
        }
    }

    /// Hides all answers or, if any are hidden, shows them all.
    pub(in crate::tui::app) fn toggle_log_answers(&mut self) {
        let Some(own_logs) = &mut self.ui.own_logs else { return };
        own_logs.hidden =
            if own_logs.hidden.is_empty() { LogQuestion::ALL.to_vec() } else { Vec::new() };
        self.put_cursor(Pane::Answers, 0);
    }

    /// Returns to the start of the run with the user's logs, and shows their answers. What the user did in that run stays
    /// as a branch.
    pub(in crate::tui::app) fn return_to_log_answers(&mut self) {
        if self.ui.plays_answer {
            let Some(index) = self.earlier_runs.iter().rposition(|run| run.ui.own_logs.is_some())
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
        self.turn_page();
        self.ui.status = None;
        if let Err(error) = self.go_to_named("start") {
            self.ui.warn(error);
        }
        if let Some(own_logs) = &mut self.ui.own_logs {
            own_logs.is_closed = false;
        }
    }
}

fn open_play_text(text: &str) -> Result<Simulation, String> {
    let play = parse_play(text).map_err(|error| error.fault.to_string())?;
    Ok(Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play)))
}
