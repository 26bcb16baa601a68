//! The state in which one run is shown, and queries that read several of its fields.
//!
//! Nothing here changes the cluster. That happens in [`crate::tui::app`] and [`crate::tui::features`].

use super::cursors::Cursors;
use super::layout::Layout;
use super::{Clock, Display, Overlay, Pane, Selection, Status};
use crate::tui::features::alarm::state::AlarmState;
use crate::tui::features::causes::state::{CausesState, Question};
use crate::tui::features::delivery::state::DeliveryState;
use crate::tui::features::find::state::FindState;
use crate::tui::features::help::state::Help;
use crate::tui::features::lesson::state::LessonState;
use crate::tui::features::presenter::state::PresenterState;
use crate::tui::features::prompt::state::PromptState;
use crate::tui::features::role_play::state::{PlayedServer, RolePlayState};
use crate::tui::features::saving::state::SavingState;
use crate::tui::features::stepping::state::SteppingState;
use crate::tui::features::what_if::state::WhatIfState;
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use crate::tui::widgets::log_answers::AnswersPane;

/// The most servers that a window shows, because single digits select them.
pub const SERVERS_MAX: u64 = 9;

/// The window's state for one run, apart from the simulation. The fields of each part are private to its owner.
///
/// Logs, Messages, Time and Now are the names of panes. A text is a page of the open play, such as a note or a question.
#[derive(Clone, Debug, Default)]
pub struct Ui {
    // Shared by all features.
    pub selection: Selection,
    pub(crate) cursors: Cursors,
    pub display: Display,
    pub clock: Clock,
    pub status: Status,
    overlay: Option<Overlay>,
    // Each of these belongs to the feature of the same name.
    pub alarm: AlarmState,
    pub causes: CausesState,
    pub(crate) delivery: DeliveryState,
    pub(crate) find: FindState,
    pub lesson: LessonState,
    pub(crate) presenter: PresenterState,
    pub prompt: PromptState,
    pub role_play: RolePlayState,
    pub(crate) saving: SavingState,
    pub(crate) stepping: SteppingState,
    pub(crate) what_if: WhatIfState,
}

impl Ui {
    /// The overlay that a key has opened.
    pub fn overlay(&self) -> Option<&Overlay> {
        self.overlay.as_ref()
    }

    pub(crate) fn overlay_mut(&mut self) -> Option<&mut Overlay> {
        self.overlay.as_mut()
    }

    pub fn overlay_pane(&self) -> Option<Pane> {
        self.overlay().map(Overlay::pane)
    }

    /// Opens an overlay in the reading column, scrolled to the top.
    pub fn open_overlay(&mut self, overlay: Overlay) {
        *self.pane_scroll_mut(overlay.pane()) = Scroll::default();
        *self.pane_scroll_mut(Pane::Text) = Scroll::default();
        self.overlay = Some(overlay);
    }

    /// Closes the overlay that a key has opened, and forgets its state.
    pub fn close_overlay(&mut self) {
        self.overlay = None;
    }

    /// The help, if it is open.
    pub fn help(&self) -> Option<&Help> {
        if let Overlay::Help(help) = self.overlay()? { Some(help) } else { None }
    }

    /// The why-question whose answers are open.
    pub fn question(&self) -> Option<&Question> {
        if let Overlay::Details(question) = self.overlay()? { question.as_ref() } else { None }
    }

    /// The topmost overlay, which gets the reading column.
    pub fn top_pane(&self) -> Option<Pane> {
        if let Some(pane) = self.overlay_pane() {
            Some(pane)
        } else if self.alarm.is_open() {
            Some(Pane::Alarm)
        } else if self.role_play.pauses_run() {
            Some(Pane::RolePlay)
        } else if self.what_if.are_answers_open() {
            Some(Pane::Answers)
        } else if self.lesson.page().is_some() && !self.lesson.is_closed() {
            Some(Pane::Text)
        } else {
            None
        }
    }

    /// Whether an alarm or a `note` is waiting to be read.
    pub(crate) fn has_unread_alarm_or_note(&self) -> bool {
        self.alarm.is_open() || self.lesson.holds_up()
    }

    /// The Answers pane, if it is the topmost overlay.
    pub(crate) fn shown_answers(&self) -> Option<&AnswersPane> {
        self.what_if.answers().filter(|_| self.top_pane() == Some(Pane::Answers))
    }

    /// Whether keys go to the open text rather than to a pane.
    pub(crate) fn is_on_text(&self) -> bool {
        self.selection.is_text_focused() && self.top_pane() == Some(Pane::Text)
    }

    /// The pane that movement keys apply to.
    pub(crate) fn pane_in_use(&self) -> Pane {
        match self.top_pane() {
            Some(Pane::Answers) => Pane::Answers,
            _ => self.overlay_pane().unwrap_or(self.selection.focused_pane()),
        }
    }

    /// Focuses the next visible pane, or the previous one if `back`, wrapping around. From a text, returns to the pane that
    /// last had the focus.
    pub(crate) fn focus_next_pane(&mut self, layout: &Layout, back: bool) {
        let focus = self.selection.focused_pane();
        let was_on_text = self.is_on_text();
        self.selection.set_text_focused(false);
        if was_on_text && layout.place(focus).is_some() {
            return;
        }
        let mut panes: Vec<_> = layout.places.iter().map(|placed| placed.pane).collect();
        panes.retain(|pane| pane.can_have_focus());
        // The list of messages appears when it gets the focus, except in a role play.
        let is_playing = self.role_play.played().is_some_and(PlayedServer::is_played);
        panes.extend((!self.display.is_reduced() && !is_playing).then_some(Pane::Messages));
        panes.sort_unstable();
        panes.dedup();
        if back {
            panes.reverse();
        }
        let index = panes.iter().position(|pane| *pane == focus);
        let next = index.map_or(0, |index| (index + 1) % panes.len());
        self.selection.focus_pane(panes.get(next).copied().unwrap_or(focus));
    }

    pub fn pane_scroll(&self, pane: Pane) -> Scroll {
        match (pane, self.what_if.answers()) {
            (Pane::Answers, Some(answers)) => answers.scroll,
            _ => self.cursors.scroll(pane),
        }
    }

    pub fn pane_scroll_mut(&mut self, pane: Pane) -> &mut Scroll {
        match (pane, self.what_if.answers_scroll_mut()) {
            (Pane::Answers, Some(scroll)) => scroll,
            _ => self.cursors.scroll_mut(pane),
        }
    }

    /// Moves the cursor of the active pane.
    pub(crate) fn scroll(&mut self, motion: Motion, extent: Extent) -> bool {
        let pane = self.pane_in_use();
        self.pane_scroll_mut(pane).go(motion, extent)
    }

    /// Clamps a pane's cursor, or moves it to the newest row if that is followed. Called before each frame.
    pub fn fit_scroll(&mut self, pane: Pane, extent: Extent) {
        *self.pane_scroll_mut(pane) = self.visible_scroll(pane, extent);
    }

    /// A pane's scroll state as it is drawn: clamped to the extent, and on the newest row if that is followed.
    pub(crate) fn visible_scroll(&self, pane: Pane, extent: Extent) -> Scroll {
        let mut scroll = self.pane_scroll(pane);
        let follows_newest = self.causes.follows_newest();
        let stays_at_end = match pane {
            Pane::Logs if self.selection.is_on_entry() => false,
            // A quiz answer moves the Now pane's cursor to an earlier event, but the logs should still show their
            // newest entries.
            Pane::Logs => {
                follows_newest || (self.lesson.deciding_event().is_some() && self.is_on_text())
            }
            Pane::Now => follows_newest,
            _ => false,
        };
        if stays_at_end {
            scroll.put(usize::MAX, extent);
        } else {
            scroll.fit(extent);
        }
        scroll
    }

    /// The cursor's row in a pane with `count` rows.
    pub(crate) fn pane_cursor(&self, pane: Pane, count: usize) -> usize {
        self.visible_scroll(pane, Extent { count, page: 1 }).cursor
    }

    /// Follows the leader and the newest events again.
    pub fn follow(&mut self) {
        self.selection.set_follows_leader(true);
        self.selection.set_on_entry(false);
        self.causes.follow_newest();
    }

    /// Whether there is a view state for Esc to leave: a selected entry, an earlier event, the zoom or the stores.
    pub(crate) fn has_view_to_leave(&self) -> bool {
        self.selection.is_on_entry()
            || self.display.is_reduced()
            || self.display.shows_stores()
            || !self.causes.follows_newest()
    }

    /// Closes the topmost thing, starting with the prompt. Returns whether anything was open.
    pub fn close(&mut self) -> bool {
        if self.prompt.is_open() || self.what_if.is_editing() {
            self.prompt.close();
            self.what_if.discard_editor();
        } else if self.overlay.is_some() || self.alarm.is_open() {
            self.close_overlay();
            // A user who opened something over an alarm has already read the alarm.
            self.alarm.close();
        } else if self.selection.is_on_entry() {
            self.selection.set_on_entry(false);
        } else if self.display.is_reduced() {
            self.display.zoom_out();
        } else if self.display.shows_stores() {
            self.show_stores(false);
        } else {
            return false;
        }
        true
    }

    /// Shows the Store pane instead of the Now pane, or switches back.
    pub fn show_stores(&mut self, show: bool) {
        self.display.set_shows_stores(show);
        if show {
            self.selection.focus_pane(Pane::Store);
        } else if self.selection.focused_pane() == Pane::Store {
            self.selection.focus_pane(Pane::default());
        }
    }
}
