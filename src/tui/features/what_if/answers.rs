//! Computes the answers about logs, opens runs that start from them, and carries out the requests of [`AnswersPane`].

use super::editor;
use super::state::{LogsPurpose, PendingLogs};
use crate::raft::ids::NodeId;
use crate::session::{OpenPlay, Simulation, given_state};
use crate::sim::cluster::action::{Heal, NetworkAction};
use crate::sim::cluster::{Action, Setup};
use crate::sim::exam::{Analysis, Answers, Logs};
use crate::sim::play::{parse_play, parse_play_with_defaults};
use crate::tui::features::{actions, lesson, selection};
use crate::tui::state::layout::below_heading;
use crate::tui::state::{App, Pane, StatusTopic};
use crate::tui::view_model::{Flow, KeyResult, LAYER_DEFAULTS, Layer};
use crate::tui::widgets::log_answers::{AnswersPane, Canvas, Command, Request};
use crate::tui::widgets::log_editor::LogEditor;

/// A key has to wait for the end of the slice during which it arrives.
const WORK_PER_SLICE: u64 = Analysis::SLICE / 2;
const COMPUTING: &str = "computing the answers about these logs; Esc stops";

pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.top_pane() == Some(Pane::Answers),
    escape: |app| {
        app.ui.what_if.close_answers();
        Flow::Handled
    },
    ..LAYER_DEFAULTS
};

/// If a saved run began with the user's own logs, starts analysing them again, because answers are not saved.
pub(crate) fn analyse_saved_logs(app: &mut App) {
    let analysis = app.simulation.own_logs.clone().map(Analysis::new);
    app.ui.what_if.pending =
        analysis.map(|analysis| PendingLogs { analysis, purpose: LogsPurpose::OwnLogs });
}

/// Starts to compute the answers about these logs. The open run stays until they are complete.
pub(crate) fn enter_logs(app: &mut App, text: &str) -> Result<(), String> {
    let logs = Logs::parse(text).map_err(|error| error.to_string())?;
    analyse(app, Analysis::new(logs), LogsPurpose::NewRun(None));
    Ok(())
}

pub(super) fn analyse(app: &mut App, analysis: Analysis, purpose: LogsPurpose) {
    app.ui.status.say_about(StatusTopic::Analysis, COMPUTING);
    app.ui.what_if.pending = Some(PendingLogs { analysis, purpose });
}

/// Does one slice of the work on the answers, and shows them if they are complete.
pub(crate) fn continue_analysis(app: &mut App) {
    let is_complete =
        |pending: &mut PendingLogs| pending.analysis.advance(WORK_PER_SLICE).is_some();
    let Some(PendingLogs { analysis, purpose }) = app.ui.what_if.pending.take_if(is_complete)
    else {
        return;
    };
    let answers = analysis.finish();
    if app.ui.status.topic() == Some(StatusTopic::Analysis) {
        app.ui.status.clear();
    }
    match purpose {
        LogsPurpose::Editor => {
            if let Some(editor) = &mut app.ui.what_if.editor {
                editor.set_answers(answers);
            }
        }
        LogsPurpose::NewRun(editor) => open_given_state(app, answers, editor),
        LogsPurpose::OwnLogs => show(app, answers),
        LogsPurpose::Moment(moment) => {
            let pane = AnswersPane::new(
                answers,
                app.simulation.view().setup(),
                app.preferences.hides_log_answers,
            );
            app.ui.what_if.answers = Some(Box::new(pane.about(moment)));
            update(app);
        }
    }
}

/// Opens a run that starts from the analysed logs. If they are an edit, it keeps the original's settings.
pub(super) fn open_given_state(app: &mut App, answers: Answers, editor: Option<Box<LogEditor>>) {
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
        editor::switch_to_entered(app, play.map_or_else(empty, given_state::open));
        show(app, answers);
        return;
    }
    match play {
        Ok(play) => {
            let selected = NodeId(app.ui.selection.server().0.min(play.setup.nodes));
            editor::switch_to_entered(app, given_state::open(play));
            app.ui.selection.select(selected, app.simulation.view().node_count());
            editor::say_how_to_return(
                app,
                if editor.is_some_and(|it| it.replaces_values()) {
                    "some values were changed to start this run"
                } else {
                    "this is the edited state: X shows its answers"
                },
            );
        }
        Err(error) => {
            app.ui.status.warn(format!("servers cannot start like this: {}", error.fault));
            app.ui.what_if.editor = editor.map(|mut editor| {
                editor.set_answers(answers);
                editor
            });
        }
    }
}

/// Stops the work on the answers. Returns whether there was any.
pub(crate) fn stop_analysis(app: &mut App) -> bool {
    let had_work = app.ui.what_if.cancel_analysis();
    if had_work {
        app.ui.status.say("stopped");
    }
    had_work
}

/// Shows the answers about the logs with which the current run starts.
pub(crate) fn show(app: &mut App, answers: Answers) {
    app.ui.what_if.pending = None;
    app.simulation.own_logs = Some(answers.logs().clone());
    clear_preset_warning(app);
    let pane =
        AnswersPane::new(answers, app.simulation.view().setup(), app.preferences.hides_log_answers);
    app.ui.what_if.answers = Some(Box::new(pane));
    update(app);
}

/// Removes the warning that the initial logs are impossible. It would repeat an answer, or reveal a hidden one.
fn clear_preset_warning(app: &mut App) {
    if app.ui.status.topic() == Some(StatusTopic::ImpossibleLogs) {
        app.ui.status.clear();
    }
}

/// Tells the pane whether the run is at its moment, and selects the server that the selected answer is about.
pub(crate) fn update(app: &mut App) {
    let Some(pane) = &mut app.ui.what_if.answers else { return };
    let is_at_subject = match pane.moment() {
        Some(moment) => app.simulation.history().is_at(moment),
        None => given_state::own_logs(&app.simulation).is_some(),
    };
    if let Some(server) =
        pane.update(is_at_subject && !app.simulation.is_busy() && !app.ui.clock.is_running())
    {
        app.ui.selection.select(server, app.simulation.view().node_count());
    }
}

/// Whether the answers about the moment on screen are open or being computed. They close when the run moves on.
pub(crate) fn are_about_moment(app: &App) -> bool {
    let is_computing =
        matches!(app.ui.what_if.pending, Some(PendingLogs { purpose: LogsPurpose::Moment(_), .. }));
    let pane = app.ui.what_if.answers.as_ref();
    is_computing || pane.is_some_and(|pane| pane.is_open() && pane.moment().is_some())
}

/// Selects a server, both in the window and in the pane.
pub(super) fn select(app: &mut App, number: u8) -> KeyResult {
    selection::select_server_by_number(app, number)?;
    send(app, Command::Select(NodeId(number.into())));
    Ok(())
}

/// Passes a command to the pane, and does what the pane requests in return.
pub(super) fn send(app: &mut App, command: Command) {
    let Some(pane) = &mut app.ui.what_if.answers else { return };
    let area = below_heading(app.frame.layout().reading_area.unwrap_or_default());
    match pane.handle(command, Canvas { theme: &app.preferences.theme, area }) {
        Some(Request::Play(text, selected)) => play_answer(app, &text, selected),
        Some(Request::Repair(follower)) => begin_repair(app, follower),
        Some(Request::Analyse(logs)) => {
            analyse(app, Analysis::new(logs), LogsPurpose::NewRun(None));
        }
        Some(Request::Say(message)) => app.ui.status.say(message),
        None => {}
    }
}

fn begin_repair(app: &mut App, follower: NodeId) {
    app.ui.what_if.close_answers();
    app.ui.selection.select(follower, app.simulation.view().node_count());
    let has_cuts = app.simulation.view().network().has_cuts();
    if has_cuts {
        actions::act(app, Action::Network(NetworkAction::Heal(Heal::Everything)));
    }
    let healed = if has_cuts { "the network is healed: " } else { "" };
    app.ui.status.say(format!("{healed}J steps to the next message for {follower}"));
}

fn play_answer(app: &mut App, text: &str, selected: Option<NodeId>) {
    match open_play_text(text) {
        Ok(simulation) => {
            // If the play starts from the user's logs, store them with it, so that a restored session can show the
            // answers again.
            let has_same_start = Logs::of(simulation.view()) == Logs::of(app.simulation.view());
            let own_logs = given_state::own_logs(&app.simulation)
                .filter(|it| has_same_start && !it.has_faults())
                .cloned();
            app.switch_to(simulation);
            app.simulation.own_logs = own_logs;
            app.ui.what_if.demonstrates_answer = true;
            clear_preset_warning(app);
            app.run_handler(lesson::go_to_next_text);
            if let Some(server) = selected {
                app.ui.selection.select(server, app.simulation.view().node_count());
            }
        }
        Err(reason) => app.ui.status.warn(reason),
    }
}

/// Shows the answers about the moment on screen, or returns to them from the play of an answer.
pub(super) fn show_for_moment(app: &mut App) {
    let mut notices = Vec::new();
    if app.ui.what_if.demonstrates_answer()
        && let Some(index) =
            app.runs.earlier().iter().rposition(|run| run.ui.what_if.answers.is_some())
    {
        let top = app.runs.move_to_top(index);
        notices = app.return_to_earlier_run(top);
    }
    app.simulation.stop();
    lesson::pause_for_text(app);
    app.ui.status.clear();
    update(app);
    if let Some(pane) = app.ui.what_if.answers.as_mut().filter(|pane| pane.current_logs().is_some())
    {
        pane.open();
    } else if let Some(logs) = given_state::own_logs(&app.simulation) {
        analyse(app, Analysis::new(logs.clone()), LogsPurpose::OwnLogs);
    } else {
        match given_state::current_logs(&app.simulation) {
            Ok(logs) => {
                let run = given_state::facts_with_repairs(&app.simulation, &logs);
                let purpose = LogsPurpose::Moment(app.simulation.history().here());
                analyse(app, Analysis::in_run(logs, run), purpose);
            }
            Err(reason) => app.ui.status.say(format!("there are no answers, because {reason}")),
        }
    }
    for notice in notices {
        app.ui.status.say_in_addition(notice);
    }
}

fn open_play_text(text: &str) -> Result<Simulation, String> {
    let play = parse_play(text).map_err(|error| error.fault.to_string())?;
    Ok(Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play)))
}
