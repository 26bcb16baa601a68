//! Decides which key modes are active, and what keys can act on.

use crate::session::Page;
use crate::tui::features::role_play::state::RolePlayStage;
use crate::tui::state::{Mode, Pane, StatusTopic};
use crate::tui::view_model::View;

impl View<'_> {
    pub fn is_typing(&self) -> bool {
        self.text_field_modes().is_some()
    }

    fn text_field_modes(&self) -> Option<&'static [Mode]> {
        self.open_layers().find_map(|layer| layer.modes).filter(|_| !self.ignores_overlays)
    }

    /// Whether the help's search field holds text. Typed characters then extend the search instead of triggering
    /// bindings.
    pub(crate) fn has_help_search(&self) -> bool {
        self.top_pane() == Some(Pane::Help)
            && self.ui.help().is_some_and(|help| !help.search().is_empty())
            && !self.is_typing()
    }

    /// Returns the modes in which a key is looked up, highest priority first.
    ///
    /// Text fields, the help and lists disable the keys of the fixed panes; a text, details or an alarm do not. The keys
    /// of an open question or task stay active while the user looks at something else.
    pub fn key_modes(&self) -> &[Mode] {
        self.modes.get_or_init(|| {
            if let Some(modes) = self.text_field_modes() {
                return modes.to_vec();
            }
            let page = self.simulation.page();
            let has_question = self.open_choices().is_some();
            let is_dismissed =
                self.ui.lesson.is_closed() && self.top_pane() != Some(Pane::RolePlay);
            let is_active = |mode: &Mode| match mode {
                Mode::Unanswered => has_question,
                Mode::Question => has_question && !is_dismissed,
                Mode::Answered => {
                    let is_reply = matches!(page, Some(Page::Reply(_))) && !is_dismissed;
                    !has_question
                        && (self.playing_as.is_some() || self.ui.lesson.has_answered() || is_reply)
                }
                Mode::Task => matches!(page, Some(Page::Task(_))) && !is_dismissed,
                Mode::Message => {
                    self.top_pane() == Some(Pane::Details) && self.focused_message().is_some()
                }
                Mode::Text => !self.ignores_overlays && self.ui.is_on_text(),
                Mode::Play => self.simulation.narrator().has_pages(),
                Mode::Away => self.simulation.servers().is_away(),
                _ => true,
            };
            let modes = self.row(self.top_pane().unwrap_or_default()).modes;
            let has_match = self.ui.status.topic() == Some(StatusTopic::SearchMatch);
            let search = has_match.then_some(Mode::Search);
            search.into_iter().chain(modes.iter().copied().filter(is_active)).collect()
        })
    }

    /// The number of choices of the open question.
    pub fn open_choices(&self) -> Option<usize> {
        if self.top_pane() == Some(Pane::RolePlay) {
            let played = self
                .ui
                .role_play
                .played()
                .filter(|played| played.stage() == RolePlayStage::Asked)?;
            return played.role_play().question().map(|question| question.choices.len());
        }
        match self.simulation.page()? {
            Page::Question(index) => Some(self.simulation.quiz().question(index)?.choices.len()),
            _ => None,
        }
    }

    /// Whether Esc has something to leave: an overlay, a prompt, a role play, a selection, or a display mode such as
    /// zoom.
    pub(crate) fn has_something_to_leave(&self) -> bool {
        self.top_pane().is_some()
            || self.is_typing()
            || self.ui.has_view_to_leave()
            || self.is_in_message_list()
            || self.ui.role_play.played().is_some()
    }

    /// Whether keys go to the Messages pane. A role play has no such pane.
    pub(crate) fn is_in_message_list(&self) -> bool {
        self.ui.selection.focused_pane() == Pane::Messages
            && !self.ui.is_on_text()
            && self.playing_as.is_none()
    }
}
