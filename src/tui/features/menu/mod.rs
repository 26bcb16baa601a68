//! Handlers for the action menu: opening it, and running one of its lines.

pub(crate) mod draw;

use crate::raft::ids::NodeId;
use crate::raft::node::ChangeKind;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::RequestId;
use crate::sim::explain::why::ahead::{is_answer, wait_for};
use crate::sim::play::Statement;
use crate::sim::play::print::statement_text;
use crate::tui::app::handlers::actions::STATEMENT_STEPS_MAX;
use crate::tui::features::prompt::plan::Plan;
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::input::Key;
use crate::tui::view_model::keymap::refusal::{KeyRefusal, KeyResult};
use crate::tui::view_model::words;
use draw::{Menu, MenuAction, MenuItem, MenuRow, menu};

impl App {
    pub(crate) fn open_actions(&mut self) {
        // A user who acts on a single message is stepping by hand, so the clock stays paused after the menu.
        if self.view().focused_message().is_some() {
            self.ui.pause_clock();
        }
        self.ui.pause_for_menu();
        self.ui.open_pane(Pane::Actions);
        let rows = Menu::for_selection(&self.view()).rows;
        let first_possible = rows.iter().position(MenuRow::is_possible);
        self.ui.pane_scroll_mut(Pane::Actions).cursor = first_possible.unwrap_or(0);
    }

    pub(crate) fn run_chosen_action(&mut self) -> KeyResult {
        let cursor = self.ui.pane_scroll(Pane::Actions).cursor;
        let rows = Menu::for_selection(&self.view()).rows;
        let Some(row) = rows.into_iter().nth(cursor) else { return Ok(()) };
        match row.obstacle {
            Some(reason) => return Err(format!("not now: {reason}").into()),
            None => self.run_menu_action(row.item.action),
        }
        Ok(())
    }

    /// Runs the menu item that has this key. Returns whether there is one.
    pub(crate) fn run_action_by_key(&mut self, key: Key) -> bool {
        if self.ui.opened_pane() != Some(Pane::Actions) {
            return false;
        }
        let (_, items) = menu(&self.view());
        let has_key =
            |item: &MenuItem| matches!(item.action, MenuAction::Press(item_key) if item_key == key);
        if !items.iter().any(has_key) {
            return false;
        }
        self.run_menu_action(MenuAction::Press(key));
        true
    }

    /// Closes the menu or the help, and runs the action of one of its lines.
    pub(crate) fn run_menu_action(&mut self, action: MenuAction) {
        self.ui.close_overlay();
        match action {
            MenuAction::Press(key) => self.press(key),
            MenuAction::Run(instruction) => {
                let statement = Statement::from(instruction);
                let text = statement_text(&statement);
                self.run_handler(|app| app.run_and_echo(Plan::Statements(vec![statement]), &text));
            }
            MenuAction::ToggleChaos => {
                let is_on = self.simulation.chaos.is_some();
                let plan = if is_on { Plan::StopChaos } else { Plan::StartChaos };
                self.run_handler(|app| app.run_and_echo(plan, "chaos"));
            }
            MenuAction::OpenPrompt(prefix, example) => {
                self.open_line(PromptKind::Verb, &prefix);
                if let Some(prompt) = &mut self.ui.prompt {
                    prompt.suggest(&example);
                }
            }
        }
    }

    /// Runs a plan, and shows its statement so that the user can learn it. If the plan adds a server, selects that server.
    fn run_and_echo(&mut self, plan: Plan, statement: &str) -> KeyResult {
        let old_node_count = self.simulation.view().node_count();
        self.check_plan(&plan).map_err(|reason| match self.check_ready_for_line() {
            Ok(()) => reason.into(),
            Err(_) => KeyRefusal::StillRunning,
        })?;
        self.run_plan(plan)?;
        self.ui.alarm = None;
        // Toggling chaos queues no work, and has already set its own message.
        if !self.simulation.has_requested_work() {
            return Ok(());
        }
        self.ui.follows_leader = false;
        self.ui.clear_status();
        let previous_request = self.simulation.view().last_request();
        self.work(STATEMENT_STEPS_MAX);
        // This server exists only if the statement has added one. Otherwise the selection stays.
        self.ui.select(NodeId::at_slot(old_node_count), self.simulation.view().node_count());
        if self.ui.alarm.is_none() {
            let outcome = self.menu_outcome_text(previous_request);
            self.ui.say_as_fallback(format!("{statement}: {outcome}"));
        }
        Ok(())
    }

    /// Describes the outcome of the statement that has just run. `previous_request` is the last request before that
    /// statement.
    fn menu_outcome_text(&self, previous_request: RequestId) -> String {
        let newest_request = self.simulation.requests().iter().next_back();
        let Some(request) = newest_request.filter(|request| request.id > previous_request) else {
            return "done".to_owned();
        };
        let is_answer = is_answer(request.id);
        // If the request would not be answered by letting time pass, its status explains why.
        if request.outcome.is_some() || wait_for(self.simulation.view(), is_answer).is_err() {
            return words::request_status(&self.view(), request).content.into_owned();
        }
        let pending =
            if self.ui.resumes_after_menu() { "under way" } else { "space lets time pass" };
        let is_removal =
            matches!(request.what, Request::Members(change) if change.what == ChangeKind::Remove);
        if is_removal && self.view().task_allows("crash") {
            format!("{pending}; once it is removed, x shuts it down")
        } else {
            pending.to_owned()
        }
    }
}
