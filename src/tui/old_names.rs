//! Names that earlier releases gave to public items of the window. Each module below is re-exported by the module of
//! `interface.rs` that it is named after. New code must not use these names.

use crate::raft::ids::NodeId;
use crate::raft::log::Entry;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::session::Simulation;
use crate::session::old_names::old_methods;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{Action, ClusterEvent, NodeView};
use crate::sim::explain::why::quorum;
use crate::sim::follow::News;
use crate::sim::history::TravelError;
use crate::sim::play::Statement;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::prompt::{Candidate, Prompt};
use crate::tui::state::{App, LoopRequest, Ui};
use crate::tui::toolkit::input::Key;
use crate::tui::view_model::keymap::refusal::KeyResult;
use crate::tui::view_model::keymap::{KeyKind, ResolvedKey};
use crate::tui::view_model::window_verbs::WindowCommand;
use crate::tui::view_model::{ServerStatus, View};
use ratatui::layout::Position;

pub(super) mod top {
    pub use crate::tui::logo as letters;

    pub mod intent {
        pub use crate::tui::toolkit::scroll::Motion;
    }

    pub mod scene {
        pub use crate::tui::features::help::key_list::HelpLine;
        pub use crate::tui::state::StatusLine;
    }
}

pub(super) mod browser {
    pub use crate::tui::frontends::browser::{PageOptions as Opening, WebPage as Page};
}

pub(super) mod keymap {
    pub use crate::tui::view_model::keymap::{
        KeyBinding as Binding, KeyGroup as Group, KeyHandler as Does, KeyKind as Kind,
        ResolvedKey as Meaning,
    };

    pub mod moment {
        pub use crate::tui::state::released::Mode;
    }
}

pub(super) mod layout {
    pub use crate::tui::released::{LayoutNeeds as Facts, PanePlace as Place};
    pub use crate::tui::state::layout::{ReadingSpace as Reading, SizeClass as Class};
}

pub(super) mod pace {
    pub use crate::tui::toolkit::pace::{
        BatchSizer as Batch, FrameLimiter as Frames, TickPacer as Pace,
    };
    pub use {AnimationPacer as Show, AnimationPacer as WayPace};

    /// Maximum duration of an [`AnimationPacer`]'s animation, in microseconds.
    pub const SHOW_MAX: u64 = 2_000_000;

    /// Slow-down factor in a lecture, where a whole audience has to follow.
    const LECTURE_SLOWDOWN: u64 = 4;

    /// Duration of one step of a short animation, in microseconds.
    const ANIMATION_STEP_TIME: u64 = 60_000;

    /// Paces an animation with equal time for each step. It exists only for API compatibility.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub struct AnimationPacer {
        started_at: u64,
        duration: u64,
        steps: u64,
        steps_done: u64,
    }

    impl AnimationPacer {
        pub fn start(now: u64, steps: u64, in_lecture: bool) -> Self {
            let duration = steps.saturating_mul(ANIMATION_STEP_TIME).min(SHOW_MAX);
            let duration = if in_lecture { duration * LECTURE_SLOWDOWN } else { duration };
            Self { started_at: now, duration, steps: steps.max(1), steps_done: 0 }
        }

        /// The number of steps that are due. Unlimited once the time is up.
        pub fn due(&self, now: u64) -> u64 {
            let elapsed = now.saturating_sub(self.started_at);
            if elapsed >= self.duration {
                return u64::MAX;
            }
            let steps_due_so_far = self.steps.saturating_mul(elapsed) / self.duration;
            steps_due_so_far.saturating_sub(self.steps_done)
        }

        /// Records completed steps.
        pub fn did(&mut self, steps: u64) {
            self.steps_done = self.steps_done.saturating_add(steps);
        }

        /// Microseconds until the next step is due.
        pub fn until_next(&self, now: u64) -> u64 {
            let next_step_after = self
                .duration
                .saturating_mul(self.steps_done.saturating_add(1))
                .div_ceil(self.steps);
            (self.started_at + next_step_after.min(self.duration)).saturating_sub(now)
        }
    }
}

pub(super) mod panes {
    pub use crate::tui::panes::footer as keys;
}

pub(super) mod panes_store {
    pub use crate::tui::view_model::store_keys::StoreValue as Holding;
}

pub(super) mod played_server {
    pub use crate::tui::state::played_server::RolePlayStage as Stage;
}

pub(super) mod preferences {
    pub use crate::tui::state::preferences::CourseState as Course;
}

pub(super) mod presenter {
    pub use crate::tui::state::LogSpace as Room;
}

pub(super) mod prompt {
    pub use crate::tui::state::prompt::{CursorMove as Place, TypedLines as History};
}

pub(super) mod sheets {
    pub use crate::tui::sheets::details as chosen;
    pub use crate::tui::sheets::role_play as be;
}

pub(super) mod sheets_lessons {
    pub use crate::tui::features::lesson_list::draw::LessonSelection as Chosen;
}

pub(super) mod svg {
    pub use crate::tui::toolkit::svg::DefaultColors as Paper;
}

#[cfg(not(target_family = "wasm"))]
pub(super) mod terminal {
    pub use crate::tui::frontends::terminal::session_files::RunFiles as Journal;
    pub use crate::tui::frontends::terminal::signals::Termination as Ending;
    pub use crate::tui::terminal::session_files as run_files;
    pub use crate::tui::terminal::session_files as journal;
}

#[cfg(not(target_family = "wasm"))]
pub(super) mod terminal_panics {
    #[doc(hidden)]
    pub use crate::tui::frontends::terminal::panics::print_pending_panic as speak;
}

#[cfg(not(target_family = "wasm"))]
pub(super) mod terminal_reader {
    pub use crate::tui::frontends::terminal::reader::LoopMessage as Arrival;
}

#[cfg(not(target_family = "wasm"))]
pub(super) mod terminal_session_files {
    pub use crate::tui::frontends::terminal::session_files::RunFiles as Journal;
}

#[cfg(not(target_family = "wasm"))]
pub(super) mod terminal_signals {
    pub use crate::tui::frontends::terminal::signals::{
        SignalFlags as Notices, Termination as Ending,
    };
}

pub(super) mod ui {
    pub use crate::tui::state::preferences::CourseState as Course;
    pub use crate::tui::state::{
        AlarmOverlay as Alarm, CauseWalk as Walk, OpenOverlay as Opened, TextState as Text,
        WarnedKey as FarKey,
    };
}

pub(super) mod update {
    pub use crate::tui::app::handlers::export::ExportError as NotWritten;
}

pub(super) mod view {
    pub use crate::tui::view_model::ServerStatus as Standing;
}

pub(super) mod window_verbs {
    #[deprecated(note = "use `why_no_verb`, which knows how many servers there are")]
    pub fn not_a_verb(line: &str) -> Option<String> {
        let assumed_node_count = 5;
        crate::tui::view_model::window_verbs::why_no_verb(line, assumed_node_count)
    }
}

/// Like `old_methods!`, for handlers whose successors return their refusal instead of showing it.
macro_rules! old_handlers {
    ($(fn $old:ident(&mut self $(, $name:ident: $Type:ty)*) = $new:ident;)*) => {
        $(pub fn $old(&mut self $(, $name: $Type)*) {
            self.run_handler(|app| app.$new($($name),*));
        })*
    };
}

#[doc(hidden)]
impl App {
    pub fn tell_end(&mut self) {
        self.ui.clear_status();
        self.report_end_of_play();
    }

    old_methods! {
        fn ask_loop(&mut self, request: LoopRequest) = send_loop_request;
        fn ask_selected(&mut self) = explain_selection;
        fn be(&mut self, server: Option<NodeId>) = play_as_server;
        fn begin_save(&mut self) = prompt_for_save;
        fn begin_submit(&mut self) = prompt_for_write;
        fn carry_out(&mut self, key: ResolvedKey) = run_binding;
        fn close(&mut self) = close_or_cancel;
        fn deliver_opened(&mut self) = deliver_shown_message;
        fn file_offers(&self, prompt: &Prompt) -> Vec<Candidate> = file_candidates;
        fn follow(&mut self) = follow_leader_and_events;
        fn give_mouse(&mut self) = toggle_mouse_capture;
        fn go_on_after_alarm(&mut self) = dismiss_and_resume;
        fn go_on_in_time(&mut self, now: u64) -> bool = continue_role_play_if_due;
        fn go_to_last_good(&mut self) = go_before_violation;
        fn hear_servers(&mut self, activity: News) -> bool = queue_server_activity;
        fn hint(&mut self) = show_next_hint;
        fn let_hall_watch(&mut self) = start_clock_in_lecture;
        fn mark_offers(&self, prompt: &Prompt) -> Vec<Candidate> = mark_candidates;
        fn name_message(&mut self) = describe_selected_message;
        fn note_progress(&mut self) = record_progress;
        fn offer_completions(&mut self) = update_completions;
        fn on_message(&mut self, action: MessageAction) = act_on_message;
        fn on_node(&mut self, action: NodeAction) = act_on_server;
        fn open_new(&mut self) = open_new_cluster;
        fn open_safety(&mut self) = open_invariants;
        fn put_why_on(&mut self, event: EventId) = select_event;
        fn reads_note(&self) -> bool = has_unread_alarm_or_note;
        fn reads_until(&self) -> Option<u64> = role_play_continues_at;
        fn refuse_in_task(&self, statements: &[Statement]) -> Result<(), String> = check_task_allows;
        fn refuse_while_under_way(&self) -> Result<(), String> = check_ready_for_line;
        fn run_window_verb(&mut self, command: WindowCommand) -> Result<(), String> = run_window_command;
        fn show_reason(&mut self) = select_deciding_event;
        fn show_stores(&mut self) = toggle_stores;
        fn show_text(&mut self) = sync_text;
        fn skip_to_text(&mut self, kind: KeyKind) -> bool = skip_animation_for_key;
        fn stop(&mut self) -> bool = cancel_work;
        fn tell_by_hand(&mut self) = show_message_report;
        fn tell_found(&mut self) = report_search_result;
        fn turn_page(&mut self) = pause_for_text;
        fn usual_name(&self) -> String = default_file_name;
        fn wheel(&mut self, up: bool, position: Position) = scroll_with_wheel;
    }

    old_handlers! {
        fn begin(&mut self, action: Action) = start_action;
        fn begin_next_of_play(&mut self) = run_next_statement;
        fn begin_or_end_load(&mut self) = toggle_load;
        fn break_or_mend(&mut self) = toggle_selected_rule;
        fn choose_lesson(&mut self, digit: u8) = type_lesson_digit;
        fn claim_impossible(&mut self) = claim_task_impossible;
        fn compare_branch(&mut self) = compare_selected_branch;
        fn copy_line(&mut self) = copy_replay_command;
        fn go_on(&mut self, movement: fn(&mut Simulation) -> Result<(), TravelError>, action: Action) = move_forward;
        fn go_to_branch(&mut self) = go_to_selected_branch;
        fn guess(&mut self, choice: usize) = answer_question;
        fn hold_or_release(&mut self) = toggle_hold;
        fn next_text(&mut self) = go_to_next_text;
        fn open_lesson(&mut self) = open_selected_lesson;
        fn open_rule_play(&mut self) = open_rule_example;
        fn paste(&mut self, text: &str) = paste_text;
        fn present(&mut self) = toggle_presenter_view;
        fn previous_text(&mut self) = go_to_previous_text;
        fn run_help_line(&mut self) = run_selected_help_line;
        fn search_again(&mut self, back: bool) = repeat_search;
        fn search_anew(&mut self) = clear_help_search;
        fn select(&mut self, number: u8) = select_server_by_number;
        fn tick_back(&mut self) = go_back_one_tick;
        fn travel(&mut self, movement: impl FnOnce(&mut Simulation) -> Result<(), TravelError>) = move_in_time;
        fn undo(&mut self) = undo_or_leave_play;
        fn walk(&mut self, back: bool) = walk_causes;
    }

    pub fn holds_back(&mut self, kind: KeyKind, is_held: bool) -> bool {
        self.show_if_refused(self.check_not_too_soon(kind, is_held))
    }

    pub fn is_under_way(&mut self) -> bool {
        self.show_if_refused(self.check_idle())
    }

    pub fn may(&mut self, action: &Action) -> bool {
        let result = self.admit_action(action);
        !self.show_if_refused(result)
    }

    pub fn note_by_hand(&mut self, number: MessageNumber, action: &Action) {
        if let Some(report) = self.report_on_message(number, action) {
            self.message_report = Some(report);
        }
    }

    pub fn say_what_is_broken(simulation: &Simulation, ui: &mut Ui) {
        Self::warn_of_violation(simulation, ui);
    }

    pub fn say_why_not(&mut self, reason: &str) {
        self.run_handler(|app| Err(app.binding_refusal(reason)));
    }

    pub fn search_help(&mut self, key: Key) -> bool {
        self.edit_help_search(key).unwrap_or_else(|refusal| self.show_if_refused(Err(refusal)))
    }

    /// Returns whether the result is a refusal.
    fn show_if_refused(&mut self, result: KeyResult) -> bool {
        let is_refused = result.is_err();
        self.run_handler(|_| result);
        is_refused
    }
}

#[doc(hidden)]
impl Ui {
    old_methods! {
        fn is_inside(&self) -> bool = has_view_to_leave;
    }
}

#[doc(hidden)]
impl PlayedServer {
    old_methods! {
        fn holds(&self) -> bool = pauses_run;
        fn is_told(&self) -> bool = shows_decision;
    }
}

#[doc(hidden)]
impl<'a> View<'a> {
    old_methods! {
        fn bookkeeper(&self) -> Option<NodeView<'a>> = shown_leader;
        fn event_at_hand(&self) -> Option<ClusterEvent> = event_for_walk;
        fn message_at_hand(&self) -> Option<&'a InFlight> = focused_message;
        fn spoken_event(&self) -> Option<&'a ClusterEvent> = highlighted_event;
        fn standing(&self, node: NodeView<'a>) -> ServerStatus = server_status;
    }

    #[must_use]
    pub fn beneath(&self) -> View<'a> {
        self.without_overlays()
    }

    #[deprecated = "`Facts::copies`"]
    #[allow(deprecated)]
    pub fn gathering(&self, entry: Entry<'_>) -> Option<quorum::Quorum> {
        if !self.facts.is_open(entry) {
            return None;
        }
        Some(quorum::Quorum::of(self.facts.copies(entry, None)))
    }
}
