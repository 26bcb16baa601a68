//! Time travel: back and forth by ticks, and to a mark or a tick.

pub(crate) mod keys;
pub(crate) mod undo;

use crate::raft::ids::Tick;
use crate::session::Simulation;
use crate::sim::cluster::Action;
use crate::sim::history::{Moment, TravelError};
use crate::sim::play::names::{is_mark, is_number};
use crate::sim::play::statement::Instruction;
use crate::tui::features::{alarm, lesson};
use crate::tui::parsers::moment::Destination;
use crate::tui::state::App;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::KeyResult;
use crate::tui::view_model::keymap::BindingId;

pub(crate) const NEW_BRANCH: &str = "a new branch begins here: B shows the other one";

/// In the Now pane, Left or Right crosses the whole run in this many presses.
const SCRUB_PRESSES: u64 = 20;

/// Whether this action would start a new branch, other than by leaving a play.
pub(crate) fn would_fork(app: &App, action: Action) -> bool {
    let history = app.simulation.history();
    history.would_fork(&Instruction::act(action)) && !app.simulation.outlook().would_leave_play()
}

/// Moves in time, by a tick, a step or an action.
pub(crate) fn move_in_time(
    app: &mut App,
    movement: impl FnOnce(&mut Simulation) -> Result<(), TravelError>,
) -> KeyResult {
    alarm::close_to_act(app);
    app.check_idle()?;
    app.ui.clock.pause();
    let result = movement(&mut app.simulation);
    app.report_travel(result);
    Ok(())
}

/// Moves forward with `movement`, which either retraces the history or performs `action`. Says so if that starts a new
/// branch.
pub(crate) fn move_forward(
    app: &mut App,
    movement: fn(&mut Simulation) -> Result<(), TravelError>,
    action: Action,
) -> KeyResult {
    // If an alarm has paused some work, closing the alarm is enough to resume it.
    if app.simulation.has_requested_work() && app.ui.alarm.close() {
        return Ok(());
    }
    let will_fork = !app.simulation.outlook().replays_known_path() && would_fork(app, action);
    move_in_time(app, movement)?;
    if will_fork {
        app.ui.status.say_as_fallback(NEW_BRANCH);
    }
    Ok(())
}

pub(crate) fn advance_one_tick(app: &mut App) -> KeyResult {
    let simulation = &app.simulation;
    let has_stopped = !simulation.is_busy() && !simulation.is_in_past();
    if app.ui.alarm.is_open() && has_stopped && simulation.view().is_mid_tick() {
        // Finish the tick that the alarm interrupted, without starting another.
        app.ui.alarm.close();
        app.simulation.queue_action(Action::Tick(0));
        return Ok(());
    }
    move_forward(app, Simulation::tick, Action::Tick(1))
}

/// Starts a new branch here, so that later actions are not repeated.
pub(crate) fn fork(app: &mut App) {
    app.ui.alarm.close();
    let result = app.simulation.cut_off_rest();
    app.ui.status.say("what lay ahead will not be repeated: B shows it");
    app.report_travel(result);
}

pub(crate) fn go_back_one_tick(app: &mut App) -> KeyResult {
    let is_in_first_tick = app.simulation.view().now() == Tick(0);
    let task_start = app.simulation.attempt().map(|attempt| attempt.start());
    if task_start.is_some_and(|start| app.simulation.history().is_at(start)) {
        return Err("this is the start of the task: N goes back in the lesson".into());
    }
    move_in_time(app, |simulation| {
        // Within the first tick, going back a tick would return to the start and discard everything.
        if is_in_first_tick {
            simulation.undo()?;
        } else {
            simulation.tick_back()?;
        }
        // Never go back past the start of the task.
        match task_start {
            Some(start) if !simulation.history().has_passed(start) => simulation.go_to(start),
            _ => Ok(()),
        }
    })?;
    let is_between_texts = app.simulation.narrator().is_lesson() && app.simulation.page().is_none();
    if is_between_texts {
        app.ui.status.say_as_fallback("you are between two pages of the lesson: n goes on");
    }
    Ok(())
}

/// Returns to the live state of the server processes that the window follows.
pub(crate) fn return_to_servers(app: &mut App) -> KeyResult {
    move_in_time(app, Simulation::return_to_servers)
}

/// Moves back or forward by a fraction of the whole run, for Left and Right in the Now pane.
pub(crate) fn scrub(app: &mut App, motion: Motion) {
    let now = app.simulation.view().now().0;
    let end = app.simulation.history().end_tick().0;
    let stride = (end / SCRUB_PRESSES).max(1);
    match motion {
        Motion::Left if now == 0 => app.ui.status.say("this is the start of the run"),
        Motion::Left => go_to_tick(app, Tick(now.saturating_sub(stride))),
        _ if now == end => app.ui.status.say("this is the end of the run: s goes on"),
        _ => go_to_tick(app, Tick((now + stride).min(end))),
    }
}

pub(crate) fn go_to_tick(app: &mut App, tick: Tick) {
    app.ui.clock.pause();
    let result = app.simulation.go_to_tick(tick);
    app.report_travel(result);
}

/// Marks the current moment as the one to return to, and names it unless `name` is empty.
pub(crate) fn mark(app: &mut App, name: &str) -> Result<(), String> {
    let name = name.trim();
    check_mark_name(name)?;
    app.simulation.set_return_mark();
    app.ui
        .what_if
        .note_mark((!app.ui.selection.follows_leader()).then_some(app.ui.selection.server()));
    let key = app.view().keymap.key_name(BindingId::Return);
    if name.is_empty() {
        app.ui.status.say(format!("this moment is marked: {key} returns to it"));
    } else {
        app.simulation.mark(name);
        app.ui.status.say(format!("this moment is now called {name}: {key} or ' returns to it"));
    }
    Ok(())
}

pub(crate) fn go_to_destination(app: &mut App, destination: &Destination) -> Result<(), String> {
    match destination {
        Destination::Named(name) => go_to_mark(app, name)?,
        Destination::Tick(tick) => {
            let end = app.simulation.history().end_tick();
            go_to_tick(app, *tick);
            if end < *tick {
                app.ui.status.say(format!("the run ends at tick {end} so far"));
            }
        }
    }
    Ok(())
}

fn go_to_mark(app: &mut App, name: &str) -> Result<(), String> {
    let is_mark_of_play =
        app.simulation.go_to_mark_of_play(name).map_err(|error| error.to_string())?;
    if is_mark_of_play {
        lesson::pause_for_text(app);
        return Ok(());
    }
    let history = app.simulation.history();
    let here = history.here();
    let target = match name {
        "start" => Some(Moment { steps: 0, ..here }),
        "end" => Some(history.end_of(here.branch)),
        _ => history.marks().find(|(mark, _)| *mark == name).map(|(_, moment)| moment),
    };
    let moment = target.ok_or_else(|| unknown_moment(name))?;
    app.ui.clock.pause();
    let result = app.simulation.go_to(moment);
    app.report_travel(result);
    Ok(())
}

pub(crate) fn check_mark_name(name: &str) -> Result<(), String> {
    if !name.is_empty() && (!is_mark(name) || is_number(name)) {
        return Err(
            "use letters, digits, _ and - for the name; it cannot be a number, `start` or `end`"
                .to_owned(),
        );
    }
    Ok(())
}

pub(crate) fn unknown_moment(name: &str) -> String {
    format!("there is no moment {name}: type a tick, +N or -N, or a name that you gave with m")
}
