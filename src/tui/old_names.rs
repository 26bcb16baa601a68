//! Names that earlier releases gave to public items of the window. Each module below is re-exported by the module of
//! `interface.rs` that it is named after. New code must not use these names.

use crate::raft::ids::NodeId;
use crate::raft::log::Entry;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::session::Simulation;
use crate::session::old_names::old_methods;
use crate::sim::check::Violation;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{Action, ClusterEvent, NodeView};
use crate::sim::explain::logs::Answers;
use crate::sim::explain::why::quorum;
use crate::sim::follow::News;
use crate::sim::history::TravelError;
use crate::sim::play::Statement;
use crate::tui::features::lesson::{self, hand_in, questions, tasks};
use crate::tui::features::prompt::{completion, plan};
use crate::tui::features::what_if::{answers, editor};
use crate::tui::features::{self, alarm, branches, help, lesson_list, role_play, rules};
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::prompt::{Candidate, Prompt, PromptKind};
use crate::tui::state::{App, LoopRequest, Ui};
use crate::tui::toolkit::input::Key;
use crate::tui::view_model::keymap::{KeyKind, ResolvedKey};
use crate::tui::view_model::window_verbs::WindowCommand;
use crate::tui::view_model::{Flow, KeyRefusal, KeyResult, ServerStatus, View};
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
    ($(fn $old:ident(&mut self $(, $name:ident: $Type:ty)*) = $new:path;)*) => {
        $(pub fn $old(&mut self $(, $name: $Type)*) {
            self.run_handler(|app| $new(app $(, $name)*));
        })*
    };
}

/// Defines methods that forward to a feature's function, which takes the `App` as its first argument.
macro_rules! feature_methods {
    ($($(#[$attribute:meta])* fn $old:ident $parameters:tt $(-> $Output:ty)? = $new:path;)*) => {
        $(feature_methods! { @method $(#[$attribute])* $old $parameters $(-> $Output)? = $new })*
    };
    (@method $(#[$attribute:meta])* $old:ident(&self $(, $name:ident: $Type:ty)*) $(-> $Output:ty)? = $new:path) => {
        $(#[$attribute])*
        pub fn $old(&self $(, $name: $Type)*) $(-> $Output)? {
            $new(self $(, $name)*)
        }
    };
    (@method $(#[$attribute:meta])* $old:ident(&mut self $(, $name:ident: $Type:ty)*) $(-> $Output:ty)? = $new:path) => {
        $(#[$attribute])*
        pub fn $old(&mut self $(, $name: $Type)*) $(-> $Output)? {
            $new(self $(, $name)*)
        }
    };
}

impl App {
    feature_methods! {
        /// Returns to the last question or task. Returns whether there is one, even if going there failed.
        fn back_to_question(&mut self) -> bool = questions::back_to_question;
        /// Handles Up and Down: goes through the lines typed before or, in a prompt that keeps none, through its candidates.
        fn browse_history(&mut self, newer: bool) = features::prompt::browse_history;
        /// Handles Tab in the prompt: inserts the next completion.
        fn complete(&mut self) = completion::complete;
        fn open_branches(&mut self) = branches::open;
        fn open_help(&mut self) = help::open;
        /// Opens the list, with the cursor on the open play or the next unfinished one.
        fn open_lessons(&mut self) = lesson_list::open;
        /// Opens the prompt with this initial text.
        fn open_line(&mut self, kind: PromptKind, text: &str) = features::prompt::open_line;
        /// Opens the rule list, with the cursor on the first rule that is off, or else on one that the open play names.
        fn open_rules(&mut self) = rules::open;
        /// Runs the line. On an error, the prompt stays open and shows it.
        fn run_line(&mut self) = features::prompt::run_line;
        /// Asks the event loop to save the student's steps in the task. `input` is the student's name or a file name. If it
        /// has the extension of a picture or a recording, that is saved instead.
        fn save_hand_in(&mut self, input: &str) -> Result<(), String> = hand_in::save;
        /// Opens the alarm, and pauses until the user has read it.
        fn show_alarm(&mut self, violations: Vec<Violation>) = alarm::show;
        /// Shows the answers about the logs with which the current run starts.
        #[doc(hidden)]
        fn show_log_answers(&mut self, answers: Answers) = answers::show;
    }

    /// Presses the key that is shown at this position, or else selects what is there.
    pub fn click(&mut self, position: Position) {
        // Unlike `Input::Click`, this reaches the panes even if the editor covers them.
        self.dispatch(|layer, app| {
            let is_editor = std::ptr::eq(layer, &raw const editor::LAYER);
            Ok(if is_editor { Flow::Passed } else { (layer.click)(app, position) })
        });
    }
}

#[doc(hidden)]
impl App {
    pub fn tell_end(&mut self) {
        self.ui.clear_status();
        lesson::report_end_of_play(self);
    }

    old_methods! {
        fn ask_loop(&mut self, request: LoopRequest) = send_loop_request;
        fn ask_selected(&mut self) = explain_selection;
        fn carry_out(&mut self, key: ResolvedKey) = run_binding;
        fn close(&mut self) = close_or_cancel;
        fn deliver_opened(&mut self) = deliver_shown_message;
        fn follow(&mut self) = follow_leader_and_events;
        fn give_mouse(&mut self) = toggle_mouse_capture;
        fn hear_servers(&mut self, activity: News) -> bool = queue_server_activity;
        fn let_hall_watch(&mut self) = start_clock_in_lecture;
        fn name_message(&mut self) = describe_selected_message;
        fn on_message(&mut self, action: MessageAction) = act_on_message;
        fn on_node(&mut self, action: NodeAction) = act_on_server;
        fn open_new(&mut self) = open_new_cluster;
        fn put_why_on(&mut self, event: EventId) = select_event;
        fn run_window_verb(&mut self, command: WindowCommand) -> Result<(), String> = run_window_command;
        fn show_stores(&mut self) = toggle_stores;
        fn stop(&mut self) -> bool = cancel_work;
        fn tell_by_hand(&mut self) = show_message_report;
        fn tell_found(&mut self) = report_search_result;
        fn wheel(&mut self, up: bool, position: Position) = scroll_with_wheel;
    }

    feature_methods! {
        fn be(&mut self, server: Option<NodeId>) = role_play::play_as_server;
        fn begin_save(&mut self) = features::prompt::prompt_for_save;
        fn begin_submit(&mut self) = features::prompt::prompt_for_write;
        fn file_offers(&self, prompt: &Prompt) -> Vec<Candidate> = completion::file_candidates;
        fn go_on_after_alarm(&mut self) = alarm::dismiss_and_resume;
        fn go_on_in_time(&mut self, now: u64) -> bool = role_play::continue_if_due;
        fn go_to_last_good(&mut self) = alarm::go_before_violation;
        fn hint(&mut self) = tasks::show_next_hint;
        fn mark_offers(&self, prompt: &Prompt) -> Vec<Candidate> = completion::mark_candidates;
        fn note_progress(&mut self) = lesson::record_progress;
        fn offer_completions(&mut self) = completion::update_completions;
        fn open_safety(&mut self) = alarm::open_invariants;
        fn reads_until(&self) -> Option<u64> = role_play::continues_at;
        fn refuse_in_task(&self, statements: &[Statement]) -> Result<(), String> = tasks::check_task_allows;
        fn refuse_while_under_way(&self) -> Result<(), String> = plan::check_ready_for_line;
        fn show_reason(&mut self) = questions::select_deciding_event;
        fn show_text(&mut self) = lesson::sync_text;
        fn skip_to_text(&mut self, kind: KeyKind) -> bool = lesson::skip_animation_for_key;
        fn turn_page(&mut self) = lesson::pause_for_text;
        fn usual_name(&self) -> String = completion::default_file_name;
    }

    old_handlers! {
        fn begin(&mut self, action: Action) = App::start_action;
        fn begin_next_of_play(&mut self) = lesson::run_next_statement;
        fn begin_or_end_load(&mut self) = App::toggle_load;
        fn break_or_mend(&mut self) = rules::toggle_selected;
        fn choose_lesson(&mut self, digit: u8) = lesson_list::type_digit;
        fn claim_impossible(&mut self) = tasks::claim_task_impossible;
        fn compare_branch(&mut self) = branches::compare_selected;
        fn copy_line(&mut self) = App::copy_replay_command;
        fn go_on(&mut self, movement: fn(&mut Simulation) -> Result<(), TravelError>, action: Action) = App::move_forward;
        fn go_to_branch(&mut self) = branches::go_to_selected;
        fn guess(&mut self, choice: usize) = questions::answer_question;
        fn hold_or_release(&mut self) = App::toggle_hold;
        fn next_text(&mut self) = lesson::go_to_next_text;
        fn open_lesson(&mut self) = lesson_list::open_selected;
        fn open_rule_play(&mut self) = rules::open_example;
        fn present(&mut self) = App::toggle_presenter_view;
        fn previous_text(&mut self) = lesson::go_to_previous_text;
        fn run_help_line(&mut self) = help::run_selected_line;
        fn search_again(&mut self, back: bool) = App::repeat_search;
        fn search_anew(&mut self) = help::clear_search;
        fn select(&mut self, number: u8) = App::select_server_by_number;
        fn tick_back(&mut self) = App::go_back_one_tick;
        fn travel(&mut self, movement: impl FnOnce(&mut Simulation) -> Result<(), TravelError>) = App::move_in_time;
        fn undo(&mut self) = App::undo_or_leave_play;
        fn walk(&mut self, back: bool) = App::walk_causes;
    }

    pub fn holds_back(&mut self, kind: KeyKind, is_held: bool) -> bool {
        self.show_if_refused(questions::check_not_too_soon(self, kind, is_held))
    }

    pub fn is_under_way(&mut self) -> bool {
        self.show_if_refused(self.check_idle())
    }

    pub fn may(&mut self, action: &Action) -> bool {
        let result = tasks::admit_action(self, action);
        !self.show_if_refused(result)
    }

    pub fn note_by_hand(&mut self, number: MessageNumber, action: &Action) {
        if let Some(report) = self.report_on_message(number, action) {
            self.message_report = Some(report);
        }
    }

    pub fn paste(&mut self, text: &str) {
        self.dispatch(|layer, app| (layer.paste)(app, text));
    }

    pub fn reads_note(&self) -> bool {
        self.ui.has_unread_alarm_or_note()
    }

    pub fn say_what_is_broken(simulation: &Simulation, ui: &mut Ui) {
        alarm::warn_of_violation(simulation, ui);
    }

    pub fn say_why_not(&mut self, reason: &str) {
        self.run_handler(|app| Err(KeyRefusal::of_binding(reason, app.ui.selected)));
    }

    pub fn search_help(&mut self, key: Key) -> bool {
        help::edit_search(self, key).unwrap_or_else(|refusal| self.show_if_refused(Err(refusal)))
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
