//! Handlers for the keys that act on the cluster. Each key performs one action of the play language.

use crate::raft::node::event::EventKind;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::action::{
    Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick,
};
use crate::sim::cluster::event::{Fact, Outcome, Refusal};
use crate::sim::cluster::{Action, NodeView};
use crate::sim::explain::why::ahead::{is_event, wait_for};
use crate::sim::play::print::action_text;
use crate::sim::play::statement::Instruction;
use crate::tui::features::alarm;
use crate::tui::features::lesson::{questions, tasks};
use crate::tui::features::menu::draw::matching_holds;
use crate::tui::features::what_if::editor;
use crate::tui::state::App;
use crate::tui::view_model::keymap::conditions::server_to_restart;
use crate::tui::view_model::{KeyRefusal, KeyResult};

/// Ticks between the writes of the client that the load key starts.
const LOAD_INTERVAL_TICKS: u64 = 5;

/// The most steps that a statement runs before its result is reported.
pub(super) const STATEMENT_STEPS_MAX: usize = 100;

/// The hint for an idle cluster after `set election off`.
const NO_TIMERS: &str = "election timers are off: only t starts an election";

pub(super) const NEW_BRANCH: &str = "a new branch begins here: B shows the other one";

impl App {
    /// Performs an action on the cluster. For an action on the selected message, also reports the outcome.
    pub(crate) fn act(&mut self, action: Action) {
        self.run_handler(|app| app.start_with_report(action, app.selected_message()));
    }

    /// Starts an action, and prepares a report on what it does to this message. A refused action gets no report.
    fn start_with_report(&mut self, action: Action, message: Option<MessageNumber>) -> KeyResult {
        self.message_report = None;
        let report = message.and_then(|number| self.report_on_message(number, &action));
        self.start_action(action)?;
        self.message_report = report;
        Ok(())
    }

    /// Performs an action on the selected server.
    pub(crate) fn act_on_server(&mut self, action: NodeAction) {
        // The user's next key is meant for the same server, even if the leader changes.
        self.ui.follows_leader = false;
        self.act(Action::Node(NodeSelector::These(vec![self.ui.selected]), action));
    }

    /// Restarts the selected server, or else the only one that is down. The selection stays where it is.
    pub(crate) fn restart_server(&mut self) -> KeyResult {
        let server = server_to_restart(&self.view())
            .map_err(|reason| KeyRefusal::of_binding(reason, self.ui.selected))?;
        if server == self.ui.selected {
            self.act_on_server(NodeAction::Restart);
            return Ok(());
        }
        let restart = Action::Node(NodeSelector::These(vec![server]), NodeAction::Restart);
        self.start_with_report(restart, None)?;
        self.work(STATEMENT_STEPS_MAX);
        // A server with a damaged disk does not start.
        if self.simulation.view().node(server).is_some_and(NodeView::is_up) {
            self.ui.say_as_fallback(format!("restarted {server}, the only server that was down"));
        }
        Ok(())
    }

    pub(crate) fn pause_or_resume(&mut self) {
        let is_paused = self.view().selected().is_paused();
        self.act_on_server(if is_paused { NodeAction::Resume } else { NodeAction::Pause });
    }

    pub(crate) fn isolate_or_heal(&mut self) {
        self.ui.follows_leader = false;
        let node = self.ui.selected;
        let is_isolated = self.simulation.view().network().isolated().contains(node);
        self.act(if is_isolated {
            Action::Network(NetworkAction::Heal(Heal::Node(node)))
        } else {
            Action::Isolate(NodeSelector::These(vec![node]))
        });
    }

    /// Performs an action on the selected message, if there is one.
    pub(crate) fn act_on_message(&mut self, action: MessageAction) {
        if let Some(number) = self.selected_message() {
            if action == MessageAction::Drop {
                self.prepare_step_report();
            }
            self.act(Action::Message(MessageChoice::Number(number), Pick::First, action));
        }
    }

    /// Delivers the message whose details are open, and closes them so that the effect is visible.
    pub(crate) fn deliver_shown_message(&mut self) {
        self.prepare_step_report();
        self.act_on_message(MessageAction::Deliver);
        self.ui.close_overlay();
    }

    /// Starts the delivery of a message, and prepares the reports on it for the status line and the Now pane.
    pub(crate) fn deliver_with_report(&mut self, delivery: Action, message: Option<MessageNumber>) {
        self.prepare_step_report();
        self.run_handler(|app| app.start_with_report(delivery, message));
    }

    /// Holds messages like the selected one, or ends the narrowest hold on it.
    pub(crate) fn toggle_hold(&mut self) -> KeyResult {
        let view = self.view();
        let Some(flight) = view.selected_message() else { return Ok(()) };
        let message = Some(flight.number);
        let envelope = &flight.envelope;
        let link = Link { from: Some(envelope.from), to: Some(envelope.to) };
        let filter = MessageFilter { link, kind: Some(envelope.message.kind()) };
        let holds = matching_holds(view.cluster, flight);
        let Some(hold) = holds.first().copied() else {
            return self.start_with_report(Action::Network(NetworkAction::Hold(filter)), message);
        };
        let release = Action::Network(NetworkAction::Release(Some(hold)));
        let statement = action_text(&release);
        self.start_with_report(release, message)?;
        // The usual report would not mention that other messages are released too, or that this one is still held.
        let is_still_held = holds.len() > 1;
        let releases_others = hold != filter;
        if releases_others || is_still_held {
            let remark = if is_still_held { "; another hold still has this message" } else { "" };
            self.message_report = None;
            self.work(STATEMENT_STEPS_MAX);
            if !self.simulation.has_requested_work() && self.ui.alarm.is_none() {
                self.ui.say(format!("{statement}: done{remark}"));
            }
        }
        Ok(())
    }

    /// Starts or pauses the clock. Shows a hint if nothing can happen: no leader, no timers and no messages.
    pub(crate) fn run_or_pause(&mut self) {
        self.ui.alarm = None;
        self.ui.toggle_clock();
        let view = self.simulation.view();
        let is_stuck = view.leader().is_none()
            && view.flight_count() == 0
            && view.setup().node.election_ticks.is_none()
            && self.simulation.chaos.is_none()
            && self.simulation.repeated_action().is_none()
            && !self.simulation.would_leave_story();
        if self.ui.is_running && is_stuck {
            self.ui.say(NO_TIMERS);
        }
    }

    /// Starts an action, unless a command is still running or the task does not allow it.
    pub(crate) fn start_action(&mut self, action: Action) -> KeyResult {
        // Check this first: a refused action must not close the alarm or cancel the paused work.
        tasks::admit_action(self, &action)?;
        alarm::close_to_act(self);
        self.check_idle()?;
        if self.would_fork(action.clone()) {
            self.ui.say(NEW_BRANCH);
        }
        self.simulation.queue_action(action);
        self.start_clock_in_lecture();
        Ok(())
    }

    /// Whether this action would start a new branch, other than by leaving a play's story.
    pub(super) fn would_fork(&self, action: Action) -> bool {
        let history = self.simulation.history();
        history.would_fork(&Instruction::act(action)) && !self.simulation.would_leave_story()
    }

    /// Toggles the load, and says so, because it may not be visible on a small screen.
    pub(crate) fn toggle_load(&mut self) -> KeyResult {
        let has_load = self.simulation.view().load().is_some();
        let action = Action::Load(if has_load { None } else { Some(LOAD_INTERVAL_TICKS) });
        tasks::admit_action(self, &action)?;
        if has_load {
            self.ui.say("the client has stopped writing");
        } else {
            self.ui.say(format!(
                "a client writes every {LOAD_INTERVAL_TICKS} ticks: press a again to stop it"
            ));
        }
        self.start_with_report(action, None)
    }

    /// If a write has just been refused for lack of a leader, says so and suggests a key.
    pub(in crate::tui::app) fn say_no_leader(&mut self) {
        let view = self.simulation.view();
        let Some(event) = self.simulation.feed().newest() else { return };
        let is_current = event.id == view.last_event() && event.tick == view.now();
        let is_refusal = matches!(
            event.fact,
            Fact::Answered { outcome: Outcome::Refused(Refusal::NoLeader), .. }
        );
        // The client started by `load` keeps writing, so its refusals are not reported.
        if is_current && is_refusal && view.load().is_none() {
            let advice = self.advice_without_leader();
            self.ui.say_as_fallback(format!("refused: there is no leader{advice}"));
        }
    }

    fn advice_without_leader(&self) -> &'static str {
        let view = self.view();
        if view.playing_as.is_none() && view.facts.has_no_quorum() {
            return ", and no server is connected to a majority";
        }
        if !view.has_timers() {
            return "; t makes a server ask for votes";
        }
        let should_wait = !self.ui.is_running
            && wait_for(view.cluster, is_event(None, EventKind::Leader))
                .is_ok_and(|win| !self.simulation.repeats_action_by(win.event.tick));
        if should_wait { "; space lets the servers elect one" } else { "" }
    }

    pub fn selected_message(&self) -> Option<MessageNumber> {
        self.view().selected_message().map(|flight| flight.number)
    }

    pub(crate) fn change_speed(&mut self, faster: bool) {
        self.ui.alarm = None;
        self.ui.preferences.change_speed(faster);
        let label = self.ui.preferences.speed().label;
        self.ui.say(format!("speed {label}"));
    }

    /// Returns to the last question or task of a lesson, to the last edited state, or else to the start of the run.
    pub(crate) fn start_over(&mut self) {
        self.ui.alarm = None;
        let has_question = questions::back_to_question(self);
        if has_question {
            self.offer_reload();
            return;
        }
        self.ui.pause_clock();
        self.ui.follow();
        let has_edit = editor::restart_edit(self);
        if has_edit {
            return;
        }
        self.simulation.start_over();
        let can_undo = self.simulation.history().was_started_over();
        let undo_hint = if can_undo { ": u goes back to the run before" } else { "" };
        self.ui.say(format!("started again from the beginning{undo_hint}"));
        self.offer_reload();
    }
}
