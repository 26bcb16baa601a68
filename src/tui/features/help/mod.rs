//! The help: typing a search, and running a line. [`search`] finds the lines, and [`key_list`] lists the keys.

pub(crate) mod draw;
pub mod key_list;
pub(crate) mod keys;
pub mod legend;
pub mod search;
pub mod state;

use crate::sim::play::verbs::Verb;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::features::{lesson_list, menu};
use crate::tui::state::layout::below_heading;
use crate::tui::state::{App, KeyPress, Overlay, Pane, Ui};
use crate::tui::toolkit::input::{self, Key, KeyCode, script};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::{
    Flow, InputResult, KeyRefusal, KeyResult, LAYER_DEFAULTS, Layer, Target, keymap,
};
use draw::matching_items;
use ratatui::layout::Position;
use search::{FIRST_LINE, HelpAction, HelpItem, LEGEND_SEARCH};
use state::{Help, HelpPage};

pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.top_pane() == Some(Pane::Help),
    check_key: refuse_enter_after_query,
    unbound_key: type_key,
    paste,
    click,
    escape: |app| {
        let is_on_other_page = page(&app.ui) != HelpPage::Main;
        if is_on_other_page {
            show_main_page(app);
        }
        Flow::handled_if(is_on_other_page)
    },
    caret: Some(|view, layout| Some(draw::caret(view, layout.reading_area?))),
    ..LAYER_DEFAULTS
};

pub(crate) fn open(app: &mut App) {
    let mut help = Help::default();
    help.signs_on_screen = match app.ui.help() {
        Some(open_help) => open_help.signs_on_screen.clone(),
        None => legend::signs_in(&app.screen_as_plain_text()),
    };
    app.ui.open_overlay(Overlay::Help(help));
    go_to_line(app, FIRST_LINE);
}

fn state_mut(app: &mut App) -> Option<&mut Help> {
    if let Overlay::Help(help) = app.ui.overlay_mut()? { Some(help) } else { None }
}

/// The search. It is empty while the help is closed.
fn typed(ui: &Ui) -> &str {
    ui.help().map_or("", Help::search)
}

fn page(ui: &Ui) -> HelpPage {
    ui.help().map(|help| help.page).unwrap_or_default()
}

fn turn_to(app: &mut App, page: HelpPage) {
    if let Some(help) = state_mut(app) {
        help.page = page;
    }
}

/// Switches the help between the legend and the keys.
fn toggle_legend(app: &mut App) {
    let is_on_legend = typed(&app.ui) == LEGEND_SEARCH;
    open_on(app, if is_on_legend { "" } else { LEGEND_SEARCH });
}

fn toggle_all_keys(app: &mut App) {
    if page(&app.ui) == HelpPage::AllKeys {
        show_main_page(app);
    } else {
        turn_to(app, HelpPage::AllKeys);
        go_to_line(app, FIRST_LINE);
    }
}

fn show_main_page(app: &mut App) {
    let previous = page(&app.ui);
    go_to_best_line(app);
    let was_open = |item: &HelpItem| item.choice().map(HelpPage::Choice) == Some(previous);
    if let Some(line) = matching_items(&app.view()).iter().position(was_open) {
        go_to_line(app, line);
    }
}

/// Handles a click. A search result opens its full text. Any other line is only selected, because running it may
/// change the cluster.
fn click(app: &mut App, position: Position) -> Flow {
    let area =
        app.frame.layout().reading_area.map(below_heading).filter(|area| area.contains(position));
    let target = area.and_then(|area| draw::PANE.target_at(&app.view(), area, position));
    let Some(Target::Row(line)) = target else { return Flow::Passed };
    match matching_items(&app.view()).get(line).and_then(HelpItem::choice) {
        Some(choice) => open_choice(app, choice),
        None => go_to_line(app, line),
    }
    Flow::Handled
}

fn open_choice(app: &mut App, position: usize) {
    let (_, line) = search::choice_page(typed(&app.ui), position, &app.view());
    turn_to(app, HelpPage::Choice(position));
    go_to_line(app, line);
}

/// Opens the help with a search already typed.
pub(crate) fn open_on(app: &mut App, search: &str) {
    open(app);
    if let Some(help) = state_mut(app) {
        help.set_search(search.trim());
    }
    go_to_best_line(app);
}

/// Types a key into the search if the help is open. Returns whether the key was handled.
pub(crate) fn edit_search(app: &mut App, key: Key) -> Result<bool, KeyRefusal> {
    let Some(help) = state_mut(app) else { return Ok(false) };
    let is_handled = help.edit_search(key)?;
    if is_handled {
        app.ui.status.clear();
        go_to_best_line(app);
    }
    Ok(is_handled)
}

fn type_key(app: &mut App, key: Key) -> InputResult {
    let has_edited = edit_search(app, key)?;
    if !has_edited && app.view().has_help_search() {
        return Err(format!("{} does nothing while you type", input::name(key)).into());
    }
    Ok(Flow::handled_if(has_edited))
}

fn paste(app: &mut App, text: &str) -> InputResult {
    let Some(help) = state_mut(app) else { return Ok(Flow::Passed) };
    help.paste(text)?;
    app.ui.status.clear();
    go_to_best_line(app);
    Ok(Flow::Handled)
}

fn go_to_best_line(app: &mut App) {
    turn_to(app, HelpPage::Main);
    go_to_line(app, search::best_line(typed(&app.ui), &app.view().without_overlays()));
}

fn go_to_line(app: &mut App, cursor: usize) {
    *app.ui.pane_scroll_mut(Pane::Help) = Scroll { cursor, top: 0 };
}

/// Out of habit, people press Enter after typing a question. That must not hide the answers.
fn refuse_enter_after_query(app: &mut App, press: KeyPress) -> KeyResult {
    let has_just_typed =
        press.previous_key.is_some_and(|key| key.types() || key.code == KeyCode::Backspace);
    if press.key == Key::plain(KeyCode::Enter)
        && has_just_typed
        && page(&app.ui) == HelpPage::Main
        && app.view().has_help_search()
        && search::is_question(typed(&app.ui))
    {
        return Err("these are the answers: arrows choose, Enter opens one".into());
    }
    Ok(())
}

pub(crate) fn clear_search(app: &mut App) -> KeyResult {
    let help = state_mut(app).filter(|help| !help.search().is_empty()).ok_or("type to search")?;
    help.set_search("");
    go_to_best_line(app);
    Ok(())
}

pub(crate) fn run_selected_line(app: &mut App) -> KeyResult {
    let cursor = app.ui.pane_scroll(Pane::Help).cursor;
    let item = matching_items(&app.view()).into_iter().nth(cursor).ok_or("choose a line first")?;
    if let Some(position) = item.choice() {
        open_choice(app, position);
        return Ok(());
    }
    match item.action {
        HelpAction::Key(Ok(resolved_key)) => {
            app.ui.close_overlay();
            app.run_binding(resolved_key);
        }
        HelpAction::Key(Err(reason)) => {
            return Err(KeyRefusal::of_binding(reason, app.ui.selection.server()));
        }
        HelpAction::Action(action) => app.run_menu_action(action),
        HelpAction::Verb(verb) => app.run_menu_action(action_for_verb(app, verb)),
        HelpAction::Open(play) => lesson_list::resume_play(app, play),
        HelpAction::OpenAtStart(play) => {
            app.open_play(play.name);
        }
    }
    Ok(())
}

/// Chooses to run the verb if it needs at most a server as its argument, or else to open the prompt.
fn action_for_verb(app: &App, verb: &Verb) -> MenuAction {
    let word = verb.word;
    if verb.acts()
        && let Ok([statement]) = app.simulation.parse(word).as_deref()
    {
        return MenuAction::Run(vec![statement.clone()]);
    }
    if let Some(statement) = menu::complete_with_server(app, word) {
        return MenuAction::Run(vec![statement]);
    }
    let prefix = if verb.is_statement() { "" } else { "new " };
    MenuAction::OpenPrompt(format!("{prefix}{word} "), String::new())
}

/// Converts a full-width character to its ASCII key. In the help, the character stays as search text unless that
/// key is bound.
pub(crate) fn normalize_key(app: &App, key: Key) -> Key {
    let ascii_key = script::to_ascii_key(key);
    let is_text = ascii_key != key
        && app.ui.overlay_pane() == Some(Pane::Help)
        && keymap::meaning(ascii_key, &app.view()).is_none();
    if is_text { key } else { ascii_key }
}
