//! Handlers for the help: typing a search, and running a line.

pub(crate) mod draw;
pub(crate) mod key_list;
pub(crate) mod legend;
pub(crate) mod search;

use crate::sim::play::verbs::Verb;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::screen::draw::draw;
use crate::tui::state::{App, HelpPage, Pane};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::print::line;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::keymap::refusal::{KeyRefusal, KeyResult};
use draw::matching_items;
use ratatui::buffer::Buffer;
use search as help_search;
use search::{FIRST_LINE, HelpAction, HelpItem, LEGEND_SEARCH};

impl App {
    pub fn open_help(&mut self) {
        if self.ui.opened_pane() != Some(Pane::Help) {
            let signs = self.signs_on_screen();
            self.ui.help.remember_signs(signs);
        }
        self.ui.open_pane(Pane::Help);
        self.go_to_help_line(FIRST_LINE);
    }

    /// Finds the legend's signs in the current frame, drawn without colours so that every sign is a character.
    fn signs_on_screen(&self) -> Vec<&'static str> {
        let is_ascii = false;
        let theme = Theme::new(Palette::Never, is_ascii);
        let mut view = self.view();
        view.theme = &theme;
        let area = self.layout.area;
        let mut frame = Buffer::empty(area);
        draw(&view, &view.arrange((area.width, area.height)), &mut frame);
        let is_styled = false;
        let lines: Vec<_> = (0..area.height).map(|row| line(&frame, row, is_styled)).collect();
        legend::signs_in(&lines.join("\n"))
    }

    /// Switches the help between the legend and the keys.
    pub(crate) fn toggle_legend(&mut self) {
        let is_on_legend = self.ui.opened.typed == LEGEND_SEARCH;
        self.open_help_on(if is_on_legend { "" } else { LEGEND_SEARCH });
    }

    pub(crate) fn toggle_all_keys(&mut self) {
        if self.ui.help.page() == HelpPage::AllKeys {
            self.show_main_help_page();
        } else {
            self.ui.help.turn_to(HelpPage::AllKeys);
            self.go_to_help_line(FIRST_LINE);
        }
    }

    pub(crate) fn show_main_help_page(&mut self) {
        let page = self.ui.help.page();
        self.go_to_best_line();
        let was_open = |item: &HelpItem| item.choice().map(HelpPage::Choice) == Some(page);
        if let Some(line) = matching_items(&self.view()).iter().position(was_open) {
            self.go_to_help_line(line);
        }
    }

    /// Handles a click. A search result opens its full text. Any other line is only selected, because running it may
    /// change the cluster.
    pub(crate) fn click_help_line(&mut self, line: usize) {
        match matching_items(&self.view()).get(line).and_then(HelpItem::choice) {
            Some(position) => self.open_help_choice(position),
            None => self.go_to_help_line(line),
        }
    }

    fn open_help_choice(&mut self, position: usize) {
        let (_, line) = help_search::choice_page(&self.ui.opened.typed, position, &self.view());
        self.ui.help.turn_to(HelpPage::Choice(position));
        self.go_to_help_line(line);
    }

    /// Opens the help with a search already typed.
    pub(crate) fn open_help_on(&mut self, search: &str) {
        self.open_help();
        search.trim().clone_into(&mut self.ui.opened.typed);
        self.go_to_best_line();
    }

    /// Types a key into the search if the help is open. Returns whether the key was handled.
    pub(crate) fn edit_help_search(&mut self, key: Key) -> Result<bool, KeyRefusal> {
        if self.ui.opened_pane() != Some(Pane::Help) {
            return Ok(false);
        }
        let is_handled = self.ui.help.edit_search(key, &mut self.ui.opened.typed)?;
        if is_handled {
            self.ui.clear_status();
            self.go_to_best_line();
        }
        Ok(is_handled)
    }

    pub(crate) fn paste_into_search(&mut self, text: &str) -> KeyResult {
        self.ui.help.paste(text, &mut self.ui.opened.typed)?;
        self.ui.clear_status();
        self.go_to_best_line();
        Ok(())
    }

    fn go_to_best_line(&mut self) {
        self.ui.help.turn_to(HelpPage::Main);
        self.go_to_help_line(help_search::best_line(
            &self.ui.opened.typed,
            &self.view().without_overlays(),
        ));
    }

    fn go_to_help_line(&mut self, cursor: usize) {
        *self.ui.pane_scroll_mut(Pane::Help) = Scroll { cursor, top: 0 };
    }

    /// Whether Enter directly follows the typing of a question. Such an Enter is a habit, and must not hide the
    /// answers.
    pub(crate) fn is_enter_after_help_query(&self, previous_key: Option<Key>) -> bool {
        let has_just_typed =
            previous_key.is_some_and(|key| key.types() || key.code == KeyCode::Backspace);
        has_just_typed
            && self.ui.help.page() == HelpPage::Main
            && self.view().has_help_search()
            && help_search::is_question(&self.ui.opened.typed)
    }

    pub(crate) fn clear_help_search(&mut self) -> KeyResult {
        if self.ui.opened.typed.is_empty() {
            return Err("type to search".into());
        }
        self.ui.opened.typed.clear();
        self.ui.help.reset();
        self.go_to_best_line();
        Ok(())
    }

    pub(crate) fn run_selected_help_line(&mut self) -> KeyResult {
        let cursor = self.ui.pane_scroll(Pane::Help).cursor;
        let item =
            matching_items(&self.view()).into_iter().nth(cursor).ok_or("choose a line first")?;
        match item.action {
            HelpAction::Key(Ok(resolved_key)) => {
                self.ui.close_overlay();
                self.run_binding(resolved_key);
            }
            HelpAction::Key(Err(reason)) => return Err(self.binding_refusal(reason)),
            HelpAction::Action(action) => self.run_menu_action(action),
            HelpAction::Verb(verb) => self.run_menu_action(self.action_for_verb(verb)),
            HelpAction::Read(position) => self.open_help_choice(position),
            HelpAction::Open(play) => self.resume_play(play),
            HelpAction::OpenAtStart(play) => {
                self.open_play(play.name);
            }
        }
        Ok(())
    }

    /// Chooses to run the verb if it needs at most a server as its argument, or else to open the prompt.
    fn action_for_verb(&self, verb: &Verb) -> MenuAction {
        let word = verb.word;
        if verb.acts()
            && let Ok([statement]) = self.simulation.parse(word).as_deref()
        {
            return MenuAction::Run(statement.what.clone());
        }
        if let Some(statement) = self.complete_with_server(word) {
            return MenuAction::Run(statement.what);
        }
        let prefix = if verb.is_statement() { "" } else { "new " };
        MenuAction::OpenPrompt(format!("{prefix}{word} "), String::new())
    }
}
