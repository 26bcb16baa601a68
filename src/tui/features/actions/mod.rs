//! The keys that act on the cluster. Each key performs one action of the play language.

pub(crate) mod keys;
pub(crate) mod no_leader;

use crate::raft::transport::MessageNumber;
use crate::sim::cluster::action::{
    Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick, RequestChoice,
};
use crate::sim::cluster::{Action, NodeView};
use crate::sim::play::print::action_text;
use crate::tui::features::lesson::tasks;
use crate::tui::features::menu::draw::matching_holds;
use crate::tui::features::stepping::{self, message_report};
use crate::tui::features::time_travel::{self, NEW_BRANCH};
use crate::tui::features::{alarm, presenter, selection};
use crate::tui::state::App;
use crate::tui::view_model::keymap::conditions::server_to_restart;
use crate::tui::view_model::{KeyRefusal, KeyResult};

/// Ticks between the writes of the client that the load key starts.
const LOAD_INTERVAL_TICKS: u64 = 5;

/// Performs an action on the cluster. For an action on the selected message, also reports the outcome.
pub(crate) fn act(app: &mut App, action: Action) {
    app.run_handler(|app| start_with_report(app, action, selection::message_number(app)));
}

/// Starts an action, and prepares a report on what it does to this message. A refused action gets no report.
fn start_with_report(app: &mut App, action: Action, message: Option<MessageNumber>) -> KeyResult {
    app.ui.stepping.discard_message_report();
    let report = message.and_then(|number| message_report::prepare(app, number, &action));
    start_action(app, action)?;
    message_report::expect(app, report);
    Ok(())
}

/// Performs an action on the selected server.
pub(crate) fn act_on_server(app: &mut App, action: NodeAction) {
    // The user's next key is meant for the same server, even if the leader changes.
    app.ui.selection.set_follows_leader(false);
    act(app, Action::Node(NodeSelector::These(vec![app.ui.selection.server()]), action));
}

/// Restarts the selected server, or else the only one that is down. The selection stays where it is.
pub(crate) fn restart_server(app: &mut App) -> KeyResult {
    let server = server_to_restart(&app.view())
        .map_err(|reason| KeyRefusal::of_binding(reason, app.ui.selection.server()))?;
    if server == app.ui.selection.server() {
        act_on_server(app, NodeAction::Restart);
        return Ok(());
    }
    let restart = Action::Node(NodeSelector::These(vec![server]), NodeAction::Restart);
    start_with_report(app, restart, None)?;
    app.work_briefly();
    // A server with a damaged disk does not start.
    if app.simulation.view().node(server).is_some_and(NodeView::is_up) {
        app.ui.status.say_as_fallback(format!("restarted {server}, the only server that was down"));
    }
    Ok(())
}

pub(crate) fn pause_or_resume(app: &mut App) {
    let is_paused = app.view().selected().is_paused();
    act_on_server(app, if is_paused { NodeAction::Resume } else { NodeAction::Pause });
}

pub(crate) fn isolate_or_heal(app: &mut App) {
    app.ui.selection.set_follows_leader(false);
    let node = app.ui.selection.server();
    let is_isolated = app.simulation.view().network().isolated().contains(node);
    act(
        app,
        if is_isolated {
            Action::Network(NetworkAction::Heal(Heal::Node(node)))
        } else {
            Action::Isolate(NodeSelector::These(vec![node]))
        },
    );
}

/// Performs an action on the selected message, if there is one.
pub(crate) fn act_on_message(app: &mut App, action: MessageAction) {
    if let Some(number) = selection::message_number(app) {
        if action == MessageAction::Drop {
            stepping::prepare_step_report(app);
        }
        act(app, Action::Message(MessageChoice::Number(number), Pick::First, action));
    }
}

/// Drops the selected message, or the selected answer to a client.
pub(crate) fn drop_selected(app: &mut App) {
    match app.view().focused_answer().map(|record| record.id) {
        Some(request) => act(app, Action::DropAnswer(RequestChoice::Number(request))),
        None => act_on_message(app, MessageAction::Drop),
    }
}

/// Delivers the message whose details are open, and closes them so that the effect is visible.
pub(crate) fn deliver_shown_message(app: &mut App) {
    stepping::prepare_step_report(app);
    act_on_message(app, MessageAction::Deliver);
    app.ui.close_overlay();
}

/// Starts the delivery of a message, and prepares the reports on it for the status line and the summary.
pub(crate) fn deliver_with_report(app: &mut App, delivery: Action, message: Option<MessageNumber>) {
    stepping::prepare_step_report(app);
    app.run_handler(|app| start_with_report(app, delivery, message));
}

/// Holds messages like the selected one, or ends the narrowest hold on it.
pub(crate) fn toggle_hold(app: &mut App) -> KeyResult {
    let view = app.view();
    let Some(flight) = view.selected_message() else { return Ok(()) };
    let message = Some(flight.number);
    let envelope = &flight.envelope;
    let link = Link { from: Some(envelope.from), to: Some(envelope.to) };
    let filter = MessageFilter { link, kind: Some(envelope.message.kind()) };
    let holds = matching_holds(view.cluster, flight);
    let Some(hold) = holds.first().copied() else {
        return start_with_report(app, Action::Network(NetworkAction::Hold(filter)), message);
    };
    let release = Action::Network(NetworkAction::Release(Some(hold)));
    let statement = action_text(&release);
    start_with_report(app, release, message)?;
    // The usual report would not mention that other messages are released too, or that this one is still held.
    let is_still_held = holds.len() > 1;
    let releases_others = hold != filter;
    if releases_others || is_still_held {
        let remark = if is_still_held { "; another hold still has this message" } else { "" };
        app.ui.stepping.discard_message_report();
        app.work_briefly();
        if !app.simulation.has_requested_work() && !app.ui.alarm.is_open() {
            app.ui.status.say(format!("{statement}: done{remark}"));
        }
    }
    Ok(())
}

/// Starts an action, unless a command is still running or the task does not allow it.
pub(crate) fn start_action(app: &mut App, action: Action) -> KeyResult {
    // Check this first: a refused action must not close the alarm or cancel the paused work.
    tasks::admit_action(app, &action)?;
    alarm::close_to_act(app);
    app.check_idle()?;
    if time_travel::would_fork(app, action.clone()) {
        app.ui.status.say(NEW_BRANCH);
    }
    presenter::start_clock_in_lecture(app, &action);
    app.simulation.queue_action(action);
    Ok(())
}

/// Toggles the load, and says so, because it may not be visible on a small screen.
pub(crate) fn toggle_load(app: &mut App) -> KeyResult {
    let has_load = app.simulation.view().load().is_some();
    let action = Action::Load(if has_load { None } else { Some(LOAD_INTERVAL_TICKS) });
    tasks::admit_action(app, &action)?;
    if has_load {
        app.ui.status.say("the client has stopped writing");
    } else {
        app.ui.status.say(format!(
            "a client writes every {LOAD_INTERVAL_TICKS} ticks: press a again to stop it"
        ));
    }
    start_with_report(app, action, None)
}
