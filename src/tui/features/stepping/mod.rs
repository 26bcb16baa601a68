//! Single steps, and the description of each step's RPC for the Now and Details panes.

pub(crate) mod keys;
pub(crate) mod message_report;
pub(crate) mod state;

use crate::session::Simulation;
use crate::session::next_message::{NoMessage, SilenceReason};
use crate::sim::cluster::action::{Action, MessageAction, Pick};
use crate::sim::cluster::event::{Cause, EventId, Fact, Loss};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::rpc::{ObservedStep, RpcReport};
use crate::sim::history::steps::StepRecord;
use crate::sim::play::statement::Instruction;
use crate::tui::features::alarm;

use crate::tui::features::time_travel::{self, NEW_BRANCH};
use crate::tui::state::{App, Pane};
use crate::tui::view_model::{KeyResult, words};

pub(crate) fn step_forward(app: &mut App) -> KeyResult {
    prepare_step_report(app);
    // In a role play, even a heartbeat may be a question for the user.
    let follows_request = matches!(last_action(app), Some(Action::Submit(..) | Action::Retry(..)))
        && app.view().playing_as.is_none();
    let step = if follows_request { Simulation::step_to_request } else { Simulation::step_forward };
    time_travel::move_forward(app, step, Action::Step(1))
}

/// Runs on to the next message that the selected server receives.
pub(crate) fn follow_selected_server(app: &mut App) -> KeyResult {
    // Closing the alarm resumes the interrupted steps.
    if app.simulation.has_requested_work() && app.ui.alarm.is_open() {
        app.ui.alarm.close();
        return Ok(());
    }
    alarm::close_to_act(app);
    app.check_idle()?;
    app.ui.clock.pause();
    // Ticks of the running clock may still be queued.
    app.simulation.stop();
    app.ui.selection.set_follows_leader(false);

    prepare_step_report(app);
    let server = app.view().selected().id();
    let will_fork = !app.simulation.outlook().replays_known_path()
        && time_travel::would_fork(app, Action::Step(1));
    let skipped = app
        .simulation
        .step_to_next_message(server)
        .map_err(|error| with_remedy(error, app.view().selected()))?;
    app.report_travel(Ok(()));
    if will_fork {
        app.ui.status.say(NEW_BRANCH);
    } else if skipped > 0 && !app.ui.display.presents() {
        let replies = words::count(skipped, "reply", "replies");
        app.ui.status.say(format!(
            "skipped {replies} that changed nothing: J goes on, and e shows every message"
        ));
    }
    Ok(())
}

pub(crate) fn step_back(app: &mut App) -> KeyResult {
    prepare_step_report(app);
    time_travel::move_in_time(app, |simulation| simulation.step_back().map(drop))
}

/// Makes the Now pane show the step that the caller is about to ask for.
pub(crate) fn prepare_step_report(app: &mut App) {
    // While work is pending, the key starts no new step: it is refused, or only resumes that work.
    if app.simulation.has_requested_work() {
        return;
    }
    app.simulation.prepare_steps_forward();
    app.ui.display.set_tight(true);
    app.ui.stepping.expect_step(app.simulation.history().here());
}

/// Shows the RPC if the last action before this moment was a step, or delivered or dropped a single message.
pub(crate) fn resume(app: &mut App) {
    if app.ui.clock.is_running()
        || app.simulation.servers().is_live()
        || app.simulation.narrator().is_playing()
        || app.ui.stepping.has_gone_to_milestone(app.simulation.history().here())
    {
        return;
    }
    let is_by_hand = |action: &Action| {
        // Going to a milestone is recorded as steps too.
        let is_step = matches!(action, Action::Step(_)) && !app.ui.stepping.goes_by_milestones();
        is_step || is_delivery(action) || is_drop(action)
    };
    if last_action(app).is_some_and(is_by_hand) && !app.simulation.pages().is_at_text() {
        let moment = app.simulation.history().here();
        let selected = app.view().listed_number();
        let report = describe_latest_step(&app.simulation, app.view().shows().advice);
        app.ui.stepping.resume_stepping(moment, selected, report);
    }
}

/// The action that led to this moment.
fn last_action(app: &App) -> Option<&Action> {
    let history = app.simulation.history();
    match &**history.tree().before(history.here())?.asked {
        Instruction::Act { action, .. } => Some(action),
        _ => None,
    }
}

/// Describes the step that was asked for, or ends the stepping if the run has moved in any other way.
pub(crate) fn follow_run(app: &mut App) {
    let view = app.view();
    let selected = view.listed_number();
    let shows_advice = app.ui.stepping.is_stepping() && view.shows().advice;
    let describe = || describe_latest_step(&app.simulation, shows_advice);
    let is_stepping = app.ui.stepping.refresh_stepping(
        &app.simulation,
        app.ui.clock.is_running(),
        selected,
        describe,
    );
    // Wait until the statement ends, or every frame would rebuild the report.
    if !is_stepping && !app.has_work() {
        resume(app);
    }
}

/// Replays the earlier steps that the details and the frame's subject refer to.
pub(crate) fn refresh_past_steps(app: &mut App) {
    let simulation = &app.simulation;
    let history = simulation.history();
    let here = history.here();
    let event = message_event_in_details(app).map(|id| (here.branch, id));
    let may_predict = false;
    let describe = |(_, id)| describe_step(simulation, &history.step_of(id).ok()?, may_predict);
    app.frame.past_steps.past_delivery.refresh(event, describe);

    let view = app.view();
    let pictured = view.current_milestone().and_then(|it| view.pictured_event(&it));
    let message = pictured.and_then(|it| it.conflict()).map(|it| it.message);
    let pictured = pictured.filter(|_| message.is_none()).map(|it| (here, it.event.id));
    app.frame.past_steps.milestone_message = message;
    app.frame.past_steps.milestone_step.refresh(pictured, |(_, id)| {
        let step = history.step_of(id).ok().filter(|step| is_current(step, history.view()))?;
        describe_step(simulation, &step, may_predict)
    });

    let follows_delivery =
        last_action(app).is_some_and(is_delivery) && simulation.pages().is_first_text_of_moment();
    let moment = follows_delivery.then_some(here);
    app.frame
        .past_steps
        .page_delivery
        .refresh(moment, |_| describe_latest_step(simulation, may_predict));

    let in_flight = app.view().subject_message().filter(|message| !message.has_arrived);
    let message = in_flight.map(|message| (here.branch, message.flight.number));
    let events = |(_, number)| history.events_of_send_step(number).ok();
    app.frame.past_steps.sending.refresh(message, events);
}

/// The event whose details are open, if a message caused it.
fn message_event_in_details(app: &App) -> Option<EventId> {
    if app.ui.overlay_pane() != Some(Pane::Details) || app.ui.selection.focused_pane() != Pane::Now
    {
        return None;
    }
    let selected = app.view().selected_event()?;
    matches!(selected.cause, Cause::Message(_)).then_some(selected.id)
}

/// Whether the servers that acted in an earlier step still have the term and the log with which it left them.
fn is_current(step: &StepRecord, now: ClusterView<'_>) -> bool {
    let state = |node: NodeView<'_>| (node.hard_state().term, node.log().last());
    let mut servers = step.events.iter().filter_map(|event| event.node);
    servers.all(|id| step.after.view().node(id).map(state) == now.node(id).map(state))
}

/// Whether an action delivers a single message.
fn is_delivery(action: &Action) -> bool {
    matches!(action, Action::Message(_, Pick::First | Pick::Last, MessageAction::Deliver))
}

/// Whether an action drops a single message.
fn is_drop(action: &Action) -> bool {
    matches!(action, Action::Message(_, Pick::First | Pick::Last, MessageAction::Drop))
}

/// Whether going forward only lets time pass. A play, chaos or a recorded action could contradict a prediction.
fn is_predictable(simulation: &Simulation) -> bool {
    !simulation.narrator().can_continue()
        && !simulation.outlook().would_leave_play()
        && !simulation.view().is_replay()
        && simulation.chaos().is_none()
        && simulation.outlook().repeated_action().is_none()
}

fn describe_latest_step(simulation: &Simulation, shows_advice: bool) -> Option<RpcReport> {
    let step = simulation.history().latest_step().ok()?;
    let has_loss = step.events.iter().any(|event| matches!(event.fact, Fact::Lost { .. }));
    describe_step(simulation, &step, has_loss && shows_advice && is_predictable(simulation))
}

fn describe_step(
    simulation: &Simulation,
    step: &StepRecord,
    may_predict: bool,
) -> Option<RpcReport> {
    let sending = match step.events.first()?.cause {
        // When following server processes, the step that sent the message may no longer be in the history.
        Cause::Message(number) => {
            simulation.history().events_of_send_step(number).unwrap_or_default()
        }
        _ => Vec::new(),
    };
    let observed = ObservedStep {
        before: step.before.view(),
        events: &step.events,
        after: step.after.view(),
        sending: &sending,
        run: simulation,
        may_predict,
    };
    observed.report()
}

/// The reason why no message arrives, followed by the key that would change that.
fn with_remedy(error: NoMessage, server: NodeView<'_>) -> String {
    let remedy = match error {
        NoMessage::Down(_) if server.damage().is_none() => ": r restarts it",
        NoMessage::Paused(_) => ": P resumes it",
        NoMessage::Silence { reason, .. } => match reason {
            SilenceReason::Lost { why: Loss::Cut, .. } => ": H heals the network",
            SilenceReason::Held => ": `:release` releases them",
            SilenceReason::NoTimers => ": t starts an election",
            _ => "",
        },
        _ => "",
    };
    format!("{error}{remedy}")
}
