//! UI state: selection, focus, scroll positions, open overlays, the prompt, and whether the clock runs.
//!
//! Nothing here changes the cluster. That happens in [`crate::tui::app`] and [`crate::tui::features`].

use super::choice_cursor::ChoiceCursor;
use super::clock::MenuPause;
use super::cursors::Cursors;
use super::help::HelpState;
use super::last_frame::LastFrame;
use super::layout::Layout;
use super::log_panes::LogPanes;
use super::played_server::PlayedServer;
use super::preferences::Preferences;
use super::prompt::{Prompt, PromptKind};
use super::rpc::RpcReports;
use super::scene::SceneState;
use super::status::StatusLine;
use super::{AlarmOverlay, DiagramChoice, LogSpace, Medium, Pane, PendingHandIn};
use crate::raft::ids::{NodeId, Term};
use crate::session::Page;
use crate::session::course::results::ProblemResult;
use crate::session::saved::saving::SavedExtent;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::sim::history::{BranchId, Moment};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use crate::tui::widgets::log_answers::AnswersPane;

/// The most servers that a window shows, because single digits select them.
pub const SERVERS_MAX: u64 = 9;

/// The overlay that a key has opened, with its state. Closing it resets all of this.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct OpenOverlay {
    /// `None`: nothing is open.
    pub pane: Option<Pane>,
    /// Text typed into the overlay: a help search, or a lesson number.
    pub typed: String,
    /// What the user has asked a why-question about.
    pub(crate) asked: Option<Subject>,
    /// The answers about `asked`, and the moment for which they were computed.
    pub answers: Vec<Answer>,
    pub(crate) answered_at: Option<Moment>,
    /// The leader at the end of each branch.
    pub(crate) ends: Vec<BranchEnd>,
    /// A branch and its differences from the current moment, one per line.
    pub(crate) comparison: Option<(BranchId, Vec<String>)>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Subject {
    /// Everything about a server's state.
    About(NodeId),
    Question(WhyQuestion),
    /// The outcome of a line of statements.
    WhatIf(String),
    /// The causes of a past event, which do not change.
    Past(Answer),
}

/// State of the play's current text.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TextState {
    pub(crate) page: Option<Page>,
    /// When the text appeared, on the window's clock.
    pub(crate) since: u64,
    /// The user closed this text. The next one opens again.
    pub is_closed: bool,
    /// Statements that follow a `note` on the same line wait until the note is read.
    pub(crate) holds_up: bool,
    /// The event that decided the answer being shown. The Why pane's cursor stays on it until the page changes.
    pub(crate) reason: Option<EventId>,
    /// When the end of the play was reached, or when a held key last repeated there.
    pub(crate) ended: Option<u64>,
    /// The latest message about an action that the task does not allow.
    pub(crate) refusal: Option<String>,
    /// The key that the user was last warned about: pressing it again does more than they may expect.
    pub(crate) warned_of: Option<WarnedKey>,
}

/// What a key will do if the user presses it again, after a warning that it leaves a question or a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WarnedKey {
    /// Skips the task: shows its solution and continues.
    PastTask,
    /// Goes back to the previous question or task.
    Back,
}

/// A cause walk: the user steps from an event to its cause, and back.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct CauseWalk {
    /// The current event.
    pub(crate) event: ClusterEvent,
    /// The events visited before it, most recent last.
    pub(crate) trail: Vec<EventId>,
}

/// The state at the end of a branch, when it was last computed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct BranchEnd {
    /// Where the branch ended then. If it has grown since, this summary is out of date.
    pub(crate) end: Moment,
    /// The leader of the highest term, and that term.
    pub(crate) leader: Option<(NodeId, Term)>,
    /// That leader reaches a majority, and no higher term has begun.
    pub(crate) leads: bool,
}

/// The window's state, apart from the simulation.
///
/// Logs, Network, Time and Why are the names of panes. A text is a page of the open play, such as a note or a question.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent, and read by name")]
pub struct Ui {
    pub preferences: Preferences,
    pub selected: NodeId,
    focus: Pane,
    pub(crate) cursors: Cursors,
    /// The text has the focus, if there is one.
    pub(crate) is_text_focused: bool,
    /// The cursor of the logs is on an entry, not on the whole server.
    pub on_entry: bool,
    /// The focused pane fills the window.
    pub zoom: bool,
    /// The Store pane replaces the Time and Why panes.
    pub stores: bool,
    pub(crate) diagram: DiagramChoice,
    /// The receiver of a manual delivery, while the key `<` waits for the sender's digit.
    pub(crate) receiver: Option<NodeId>,
    pub(crate) rpcs: RpcReports,
    pub(crate) last_frame: LastFrame,
    /// The user has asked that new clusters do only what Figure 2 says.
    pub(crate) is_textbook_mode: bool,
    /// The presenter view is on.
    pub presents: bool,
    pub(crate) scene: SceneState,
    pub(crate) medium: Medium,
    /// The presenter view is reduced to the logs.
    pub(crate) logs_only: bool,
    /// The zoomed Logs pane replaces the presenter view, to show a conflict's commands.
    pub(crate) presents_zoomed: bool,
    /// When the lecturer first turned a page, on the window's clock, and that page's minute in the lecture's plan.
    pub(crate) lecture: Option<(u64, u64)>,
    /// The lecture's current minute. `None` until the lecturer first turns a page.
    pub(crate) minute: Option<u64>,
    /// The space reserved for the logs of the open play.
    pub(crate) log_space: LogSpace,
    /// The name of the play for which `log_space` was computed.
    pub(super) log_space_of: Option<String>,
    // Overlays, from the bottom up. Only the topmost one gets the reading column.
    pub text: TextState,
    pub(crate) log_panes: LogPanes,
    /// The server that the user plays, if any.
    pub played: Option<PlayedServer>,
    /// The position of a page in the play, and a description of the task's model solution to show above that page.
    pub model: Option<(usize, String)>,
    /// The last key answered a question. Until another key is used, the answer letters do not have their usual meaning.
    pub(crate) has_answered: bool,
    pub(crate) choice_cursor: ChoiceCursor,
    /// How far the reading column is scrolled while no overlay is open, as in the welcome text.
    pub(crate) default_sheet_scroll: Scroll,
    /// How many statements of the open play have been scanned for `be`, which starts or ends a role play. `None` if the
    /// play has no `be`.
    pub(crate) be_read_up_to: Option<usize>,
    /// Violations that the user has not dismissed yet.
    pub alarm: Option<AlarmOverlay>,
    pub opened: OpenOverlay,
    pub(crate) help: HelpState,
    /// The practice problem that the open lesson list offers to continue.
    pub(crate) unfinished_problem: Option<ProblemResult>,
    pub prompt: Option<Prompt>,
    pub follows_leader: bool,
    /// The logs and the feed scroll to their newest entries.
    pub follows_newest: bool,
    /// The clock runs: ticks pass without a key being pressed.
    pub is_running: bool,
    pub(super) menu_pause: MenuPause,
    /// The file that the run was last saved to.
    pub(crate) saved_as: Option<String>,
    /// The last moment that the file `saved_as` holds.
    pub(crate) saved_at: Option<Moment>,
    /// Describes the run that is being written, or that `saved_as` holds.
    pub(crate) saved_extent: Option<SavedExtent>,
    pub(crate) hand_in: Option<PendingHandIn>,
    /// The number of runs that were set aside to open another, and that the user can return to.
    pub earlier_runs: usize,
    /// The number of runs that stayed open when the user returned from them.
    pub(crate) left_runs: usize,
    pub(crate) walk: Option<CauseWalk>,
    pub filter: FeedFilter,
    pub status: Option<StatusLine>,
}

impl Default for Ui {
    fn default() -> Self {
        Self {
            preferences: Preferences::default(),
            selected: NodeId(1),
            focus: Pane::default(),
            cursors: Cursors::default(),
            is_text_focused: true,
            on_entry: false,
            zoom: false,
            stores: false,
            diagram: DiagramChoice::default(),
            receiver: None,
            rpcs: RpcReports::default(),
            last_frame: LastFrame::default(),
            is_textbook_mode: false,
            presents: false,
            scene: SceneState::default(),
            medium: Medium::default(),
            logs_only: false,
            presents_zoomed: false,
            lecture: None,
            minute: None,
            log_space: LogSpace::default(),
            log_space_of: None,
            text: TextState::default(),
            log_panes: LogPanes::default(),
            played: None,
            model: None,
            has_answered: false,
            choice_cursor: ChoiceCursor::default(),
            default_sheet_scroll: Scroll::default(),
            be_read_up_to: None,
            alarm: None,
            opened: OpenOverlay::default(),
            unfinished_problem: None,
            help: HelpState::default(),
            prompt: None,
            follows_leader: true,
            follows_newest: true,
            is_running: false,
            menu_pause: MenuPause::default(),
            saved_as: None,
            saved_at: None,
            saved_extent: None,
            hand_in: None,
            earlier_runs: 0,
            left_runs: 0,
            walk: None,
            filter: FeedFilter::Off,
            status: None,
        }
    }
}

impl Ui {
    pub fn focused_pane(&self) -> Pane {
        self.focus
    }

    pub fn focus_pane(&mut self, pane: Pane) {
        self.focus = pane;
    }

    pub fn pane_scroll(&self, pane: Pane) -> Scroll {
        match (pane, &self.log_panes.answers) {
            (Pane::Answers, Some(answers)) => answers.scroll,
            _ => self.cursors.scroll(pane),
        }
    }

    pub fn pane_scroll_mut(&mut self, pane: Pane) -> &mut Scroll {
        match (pane, &mut self.log_panes.answers) {
            (Pane::Answers, Some(answers)) => &mut answers.scroll,
            _ => self.cursors.scroll_mut(pane),
        }
    }

    /// Closes the overlay that a key has opened, and forgets its state.
    pub(crate) fn close_overlay(&mut self) {
        self.opened = OpenOverlay::default();
        self.unfinished_problem = None;
        self.help.reset();
    }

    /// The topmost overlay, which gets the reading column.
    pub fn top_pane(&self) -> Option<Pane> {
        if let Some(pane) = self.opened.pane {
            Some(pane)
        } else if self.alarm.is_some() {
            Some(Pane::Alarm)
        } else if self.is_paused_for_role_play() {
            Some(Pane::Be)
        } else if self.log_panes.are_answers_open() {
            Some(Pane::Answers)
        } else if self.text.page.is_some() && !self.text.is_closed {
            Some(Pane::Text)
        } else {
            None
        }
    }

    /// Whether a question of the role play, its answer or the summary is holding up the run.
    pub(crate) fn is_paused_for_role_play(&self) -> bool {
        self.played.as_ref().is_some_and(PlayedServer::pauses_run)
    }

    /// Whether an alarm or a `note` is waiting to be read.
    pub(crate) fn has_unread_alarm_or_note(&self) -> bool {
        self.alarm.is_some() || self.text.holds_up
    }

    /// The Answers pane, if it is the topmost overlay.
    pub(crate) fn shown_answers(&self) -> Option<&AnswersPane> {
        self.log_panes.answers.as_deref().filter(|_| self.top_pane() == Some(Pane::Answers))
    }

    /// Whether keys go to the open text rather than to a pane.
    pub(crate) fn is_on_text(&self) -> bool {
        self.is_text_focused && self.top_pane() == Some(Pane::Text)
    }

    /// The pane that movement keys apply to.
    pub(crate) fn pane_in_use(&self) -> Pane {
        match self.top_pane() {
            Some(Pane::Answers) => Pane::Answers,
            _ => self.opened.pane.unwrap_or(self.focus),
        }
    }

    /// Focuses the next visible pane, or the previous one if `back`, wrapping around. From a text, returns to the pane that
    /// last had the focus.
    pub(crate) fn focus_next_pane(&mut self, layout: &Layout, back: bool) {
        if self.is_on_text() && layout.place(self.focus).is_some() {
            self.is_text_focused = false;
            return;
        }
        self.is_text_focused = false;
        let mut panes: Vec<_> = layout.places.iter().map(|placed| placed.pane).collect();
        panes.retain(|pane| pane.can_have_focus());
        panes.sort_unstable();
        if back {
            panes.reverse();
        }
        let index = panes.iter().position(|pane| *pane == self.focus);
        let next = index.map_or(0, |index| (index + 1) % panes.len());
        self.focus = panes.get(next).copied().unwrap_or(self.focus);
    }

    /// Selects a server, and stops following the leader. Returns whether the server exists.
    pub fn select(&mut self, node: NodeId, node_count: usize) -> bool {
        let exists = node.0 > 0 && node.slot() < node_count;
        if exists {
            self.selected = node;
            self.follows_leader = false;
        }
        exists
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
        let stays_at_end = match pane {
            Pane::Logs if self.on_entry => false,
            // A quiz answer moves the Why pane's cursor to an earlier event, but the logs should still show their
            // newest entries.
            Pane::Logs => self.follows_newest || (self.text.reason.is_some() && self.is_on_text()),
            Pane::Why => self.follows_newest,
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
        self.follows_leader = true;
        self.on_entry = false;
        self.follow_newest();
    }

    /// Returns to the newest event. Returns whether the Why pane was on an earlier one.
    pub(crate) fn follow_newest(&mut self) -> bool {
        self.walk = None;
        let was_on_earlier = !self.follows_newest;
        self.follows_newest = true;
        was_on_earlier
    }

    /// Whether there is a view state for Esc to leave: a selected entry, an earlier event, the zoom or the stores.
    pub(crate) fn has_view_to_leave(&self) -> bool {
        self.on_entry || self.zoom || self.logs_only || self.stores || !self.follows_newest
    }

    /// Opens an overlay in the reading column, scrolled to the top.
    pub fn open_pane(&mut self, pane: Pane) {
        self.close_overlay();
        self.opened.pane = Some(pane);
        *self.pane_scroll_mut(pane) = Scroll::default();
        *self.pane_scroll_mut(Pane::Text) = Scroll::default();
    }

    pub fn open_prompt(&mut self, kind: PromptKind, text: &str) -> &mut Prompt {
        self.prompt.insert(Prompt::open(kind, text))
    }

    /// Whether the user has typed this file name again after being told that the file exists.
    pub(crate) fn is_overwrite_confirmed(&self, name: &str) -> bool {
        self.prompt.as_ref().is_some_and(|prompt| prompt.may_write_over.as_deref() == Some(name))
    }

    /// Passes a key to the open prompt. Returns whether it was handled.
    pub fn edit(&mut self, key: Key) -> bool {
        self.prompt.as_mut().is_some_and(|prompt| prompt.edit(key))
    }

    /// Recalls the previous history line, or the next one if `newer`. Returns whether there is one.
    pub fn browse_history(&mut self, newer: bool) -> bool {
        let Some(mut prompt) = self.prompt.take() else { return false };
        let has_moved = self.preferences.history(prompt.kind()).is_some_and(|history| {
            if newer { prompt.newer(history) } else { prompt.older(history) }
        });
        self.prompt = Some(prompt);
        has_moved
    }

    /// Closes the topmost thing, starting with the prompt. Returns whether anything was open.
    pub fn close(&mut self) -> bool {
        if self.prompt.is_some() || self.log_panes.is_editing() {
            self.prompt = None;
            self.log_panes.editor = None;
            return true;
        }
        let had_overlay = self.opened.pane.is_some() || self.alarm.is_some();
        self.close_overlay();
        // A user who opened something over an alarm has already read the alarm.
        self.alarm = None;
        if had_overlay {
            return true;
        }
        if self.on_entry {
            self.on_entry = false;
        } else if self.logs_only {
            self.logs_only = false;
        } else if self.zoom {
            self.zoom = false;
        } else if self.stores {
            self.show_stores(false);
        } else {
            return false;
        }
        true
    }

    /// Shows the Store pane instead of the Time and Why panes, or switches back.
    pub fn show_stores(&mut self, show: bool) {
        self.stores = show;
        if show {
            self.focus = Pane::Store;
        } else if self.focus == Pane::Store {
            self.focus = Pane::default();
        }
    }
}
