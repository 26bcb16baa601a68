//! Opens [`LogEditor`], passes input to it, and makes its edit.

use super::state::{FaultEdit, LogsPurpose, PendingLogs};
use super::{answers, draw};
use crate::session::{Simulation, given_state};
use crate::sim::exam::{Analysis, RunFacts, omissions};
use crate::sim::history::Moment;
use crate::tui::features::prompt;
use crate::tui::state::{App, Mode, PromptKind};
use crate::tui::toolkit::input::{self, Key, KeyCode, script};
use crate::tui::toolkit::line_editor::Edit;
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::{Flow, InputResult, KeyResult, LAYER_DEFAULTS, Layer, View};
use crate::tui::widgets::log_editor::{LogEditor, Original, Request};
use ratatui::layout::Position;

/// Typing this at the `:` prompt opens an empty editor.
const LOGS_COMMAND: &str = "logs ";
/// So that typing ahead works, Enter runs up to this many slices of analysis. It refuses if the verdict is still missing.
const TYPE_AHEAD_SLICES: usize = 400;

/// The editor covers all panes, and takes every key and click.
pub(crate) static LAYER: Layer = Layer {
    is_open: |ui| ui.what_if.is_editing(),
    modes: Some(&[Mode::Editor, Mode::Everywhere]),
    capture_key: press,
    paste: |app, text| Ok(paste(app, text)),
    click,
    wheel: |_, _, _| Flow::Handled,
    caret: Some(|view, layout| {
        view.ui.what_if.editor.as_ref()?.caret(draw::editor_canvas(view, layout))
    }),
    spoken_text,
    ..LAYER_DEFAULTS
};

/// Opens the editor with the moment on screen, or with the draft that was left at this moment.
pub(crate) fn open(app: &mut App) {
    app.ui.clock.pause();
    app.ui.prompt.close();
    let history = app.simulation.history();
    let panes = &app.ui.what_if;
    let has_draft = panes.draft_moment.is_some_and(|moment| history.is_at(moment));
    if let Some(mut editor) = panes.last_editor.as_ref().filter(|_| has_draft).cloned() {
        editor.reopen(app.ui.selection.server());
        show(app, editor);
        app.ui.status.say("this is your earlier draft: Ctrl-Z discards it");
    } else {
        let history = app.preferences.entered_logs.lines().to_vec();
        let last = app.ui.what_if.last_editor.as_deref();
        let editor = LogEditor::new(original_state(app), app.ui.selection.server(), last, history);
        show(app, Box::new(editor));
    }
}

pub(crate) fn show(app: &mut App, editor: Box<LogEditor>) {
    app.ui.what_if.editor = Some(editor);
    send(app, |_| Request::Analyse);
}

pub(super) fn close(app: &mut App) {
    take_editor(app, Some(app.simulation.history().here()));
}

/// Closes the editor, and keeps a copy if it has edits.
fn take_editor(app: &mut App, draft_moment: Option<Moment>) -> Option<Box<LogEditor>> {
    app.ui.what_if.pending = None;
    let panes = &mut app.ui.what_if;
    let mut editor = panes.editor.take()?;
    // A copy of the run is large, and is made again if the editor is reopened.
    editor.set_edited_run(None);
    if !editor.has_edits() {
        // If a draft was reopened, the user has discarded it.
        panes.draft_moment.take_if(|moment| app.simulation.history().is_at(*moment));
    } else if !editor.text().is_empty() {
        (panes.last_editor, panes.draft_moment) = (Some(editor.clone()), draft_moment);
    }
    Some(editor)
}

fn original_state(app: &App) -> Result<Original, String> {
    let view = app.simulation.view();
    let setup = given_state::current_setup(view);
    let network = view.network();
    let loses_or_holds = network.has_filters() || network.settings().loss_percent > 0;
    if let Some(logs) = given_state::own_logs(&app.simulation) {
        return Ok(Original {
            logs: logs.clone(),
            setup,
            run: RunFacts::default(),
            omissions: Vec::new(),
            is_typed: true,
            allows_faults: false,
            loses_or_holds,
        });
    }
    let logs = given_state::current_logs(&app.simulation)?;
    let mut omissions = omissions(view);
    omissions.extend(app.simulation.chaos().is_some().then(|| "chaos".to_owned()));
    let run = RunFacts::of(&app.simulation.facts(), &logs);
    let allows_faults =
        app.simulation.attempt().is_none() && app.view().playing_as.is_none() && !view.is_replay();
    Ok(Original { logs, setup, run, omissions, is_typed: false, allows_faults, loses_or_holds })
}

/// Continues `:logs ` in the editor, which previews the logs and accepts several lines.
pub(crate) fn open_if_typed(app: &mut App) {
    if let Some(prompt) = app.ui.prompt.get().filter(|it| it.kind() == PromptKind::Command)
        && let Some((command, logs)) = prompt.text().split_at_checked(LOGS_COMMAND.len())
        && command.eq_ignore_ascii_case(LOGS_COMMAND)
    {
        let logs = logs.to_owned();
        open(app);
        send(app, LogEditor::clear);
        send(app, |editor| editor.paste(&logs));
    }
}

fn press(app: &mut App, key: Key) -> InputResult {
    let key = script::to_ascii_key(key);
    if let Some(meaning) = keymap::meaning(key, &app.view()) {
        app.ui.status.clear();
        app.run_binding(meaning?);
    } else if let KeyCode::Char(character) = key.code
        && key.types()
    {
        send(app, |editor| editor.type_character(character));
    } else if let Some(edit) = Edit::of_key(key) {
        send(app, |editor| editor.apply(edit));
    } else {
        return Err(format!("{} does nothing while you type", input::name(key)).into());
    }
    Ok(Flow::Handled)
}

/// A file that fails to open or to save can open the prompt at any time. That line then gets the paste.
fn paste(app: &mut App, text: &str) -> Flow {
    if app.ui.prompt.is_open() {
        return Flow::Passed;
    }
    send(app, |editor| editor.paste(text));
    Flow::Handled
}

fn click(app: &mut App, position: Position) -> Flow {
    let has_pressed_key = app.click_key_hint(position);
    if !has_pressed_key && let Some(mut editor) = app.ui.what_if.editor.take() {
        editor.click(draw::editor_canvas(&app.view(), app.frame.layout()), position);
        app.ui.what_if.editor = Some(editor);
        app.ui.status.clear();
    }
    Flow::Handled
}

/// An open prompt is read instead, because it shows why it was opened.
fn spoken_text(view: &View<'_>) -> Option<String> {
    let editor = view.ui.what_if.editor.as_ref().filter(|_| !view.ui.prompt.is_open())?;
    Some(editor.spoken_text(!view.shows().log_verdict))
}

/// Lets the editor do something, and carries out its request.
pub(super) fn send(app: &mut App, act: impl FnOnce(&mut LogEditor) -> Request) {
    app.ui.status.clear();
    let Some(editor) = &mut app.ui.what_if.editor else { return };
    match act(editor) {
        Request::Nothing => {}
        Request::Analyse => analyse_edit(app),
        Request::AnalyseAndSay(message) => {
            analyse_edit(app);
            app.ui.status.say(message);
        }
        Request::Refuse(reason) => app.ui.status.say(reason),
    }
}

fn analyse_edit(app: &mut App) {
    let Some(editor) = &mut app.ui.what_if.editor else { return };
    let edited_run = fault_line(editor).and_then(|line| app.simulation.copy_after(&line));
    editor.set_edited_run(edited_run);
    let analysis = analysis_of_faults(editor, &app.simulation).or_else(|| editor.analysis());
    app.ui.what_if.pending =
        analysis.map(|analysis| PendingLogs { analysis, purpose: LogsPurpose::Editor });
}

/// Makes the edit in this run if it only changes faults, and otherwise starts a new run.
pub(super) fn accept_edit(app: &mut App) -> KeyResult {
    let Some(statements) = app.ui.what_if.editor.as_ref().and_then(|it| it.statements()) else {
        return start_edited_run(app);
    };
    let line = statements.join("; ");
    if line.is_empty() {
        app.ui.status.say("nothing was changed, so this run goes on");
    } else {
        app.check_idle()?;
        let before = app.simulation.history().here();
        prompt::run_statements(app, &line)?;
        app.simulation.finish_work();
        let after = app.simulation.history().here();
        app.ui.what_if.fault_edits.push(FaultEdit { before, after });
        say_how_to_return(app, "applied the edit to this run");
    }
    take_editor(app, None);
    Ok(())
}

pub(super) fn say_how_to_return(app: &mut App, news: &str) {
    let key = app.view().keymap.key_name(BindingId::Return);
    app.ui.status.say_as_fallback(format!("{news}; {key} returns to the original"));
}

/// Closes the editor, and opens the new run as soon as its answers are complete.
fn start_edited_run(app: &mut App) -> KeyResult {
    let Some(editor) = &mut app.ui.what_if.editor else { return Ok(()) };
    editor.check_text()?;
    if editor.edits_moment() {
        (0..TYPE_AHEAD_SLICES).for_each(|_| answers::continue_analysis(app));
        if app.ui.what_if.is_analysing() {
            return Err("still checking this state: press Enter when the verdict appears".into());
        }
    }
    let Some(editor) = take_editor(app, None) else { return Ok(()) };
    if !editor.edits_moment() {
        app.preferences.entered_logs.remember(&editor.text());
    }
    if let Some(answers) = editor.answers().cloned() {
        answers::open_given_state(app, answers, Some(editor));
    } else if let Some(analysis) = editor.analysis() {
        answers::analyse(app, analysis, LogsPurpose::NewRun(Some(editor)));
    }
    Ok(())
}

/// Opens a run that the user has entered, and remembers how to return from it.
pub(super) fn switch_to_entered(app: &mut App, simulation: Simulation) {
    let is_worth_returning =
        simulation.narrator().is_what_if() || !app.simulation.history().tree().is_blank();
    let last_editor = app.ui.what_if.last_editor.clone();
    app.switch_to(simulation);
    app.ui.what_if.last_editor = last_editor;
    app.ui.what_if.has_original_run = is_worth_returning;
}

/// Returns to the state that the user last entered or edited in this run. Returns `false` if there is none.
pub(crate) fn restart_edit(app: &mut App) -> bool {
    let history = app.simulation.history();
    let edit = app.ui.what_if.last_fault_edit(history);
    if let Some(edit) = edit.filter(|edit| !history.is_at(edit.after)) {
        app.simulation.stop();
        let result = app.simulation.go_to(edit.after);
        app.report_travel(result);
        if app.simulation.is_in_past() {
            app.simulation.fork();
        }
        app.ui.status.say("back at the edited state: press R again to start from the beginning");
    } else if app.simulation.narrator().start_play().is_some() {
        app.simulation.start_over();
        given_state::run_to_given_state(&mut app.simulation);
        app.ui.status.say("started again from the state that you entered");
    } else {
        return false;
    }
    true
}

/// The line that makes an edit in the present run. Returns `None` if it changes nothing, or needs a new run.
fn fault_line(editor: &LogEditor) -> Option<String> {
    let statements = editor.statements().filter(|statements| !statements.is_empty())?;
    Some(statements.join("; "))
}

/// Analyses an edit that is made in the present run, by making it in a copy of that run.
fn analysis_of_faults(editor: &LogEditor, simulation: &Simulation) -> Option<Analysis> {
    given_state::analysis_after(simulation, &editor.original()?.logs, &fault_line(editor)?)
}
