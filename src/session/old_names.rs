//! Keeps the old names of the session's public items, for compatibility.
//!
//! Each submodule holds the old names of one module, which re-exports them: `feed_timeline` is for `feed::timeline`.
//! The library must not use old names. The binary, a separate crate, may do so where the new name is crate-private.

use crate::raft::ids::{Index, NodeId, Term, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::event::words::Actor;
use crate::session::course::role_play::scene::StepPreview;
use crate::session::course::{grading, lecture::Chapter};
use crate::session::feed::branches::{Branches, Dated};
use crate::session::feed::timeline::{RoleChange, Timeline};
use crate::session::feed::{Feed, Traffic};
use crate::session::finding::{PathSearch, SearchResult};
use crate::session::saved::journal::FileChange;
use crate::session::story::auto_narration::StoryStop;
use crate::session::story::surprises::{self, Surprise};
use crate::session::why::lost_writes::Deletion;
use crate::session::{
    ClaimVerdict, NextText, OpenError, Page, Simulation, StatementOutcome, TaskState, Texts,
};
use crate::sim::check::{Invariant, Violation};
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{EventId, RequestId};
use crate::sim::cluster::{Action, ClusterEvent, EventBuffer, PlanStatus};
use crate::sim::explain::Facts;
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::sim::follow::News;
use crate::sim::history::tree::{BranchId, Tree};
use crate::sim::history::{History, TravelError};
use crate::sim::play::lesson::{ActionNotAllowed, Task};
use crate::sim::play::observations::Observations;
use crate::sim::play::script::Script;
use crate::sim::play::{Instruction, ParseError, Question, Statement};
use std::sync::Arc;

/// Defines methods that forward to their replacements. A row `fn old(&self, argument: Type) -> Output` ends in one of:
///
/// - `= new;` calls `self.new(argument)`.
/// - `= new in part;` calls `self.part().new(argument)`.
/// - `= new in part else value;` does the same, but returns `value` if `self.part()` is `None`.
macro_rules! old_methods {
    ($(fn $old:ident $parameters:tt $(-> $Output:ty)? = $new:ident $(in $part:ident $(else $none:expr)?)?;)*) => {
        $(old_methods! { @method $old $parameters $(-> $Output)? = $new $(in $part $(else $none)?)? })*
    };
    (@method $old:ident(&self $(, $name:ident: $Type:ty)*) $(-> $Output:ty)? = $new:ident $(in $part:ident)?) => {
        pub fn $old(&self $(, $name: $Type)*) $(-> $Output)? {
            self$(.$part())?.$new($($name),*)
        }
    };
    (@method $old:ident(&self $(, $name:ident: $Type:ty)*) -> $Output:ty = $new:ident in $part:ident else $none:expr) => {
        pub fn $old(&self $(, $name: $Type)*) -> $Output {
            match self.$part() {
                Some(part) => part.$new($($name),*),
                None => $none,
            }
        }
    };
    (@method $old:ident(&mut self $(, $name:ident: $Type:ty)*) $(-> $Output:ty)? = $new:ident) => {
        pub fn $old(&mut self $(, $name: $Type)*) $(-> $Output)? {
            self.$new($($name),*)
        }
    };
}
#[cfg(feature = "tui")]
pub(crate) use old_methods;

pub mod top {
    pub use crate::session::ClaimVerdict as Claim;
    pub use crate::session::OpenError as Unreached;
    pub use crate::session::course::{
        grading, lecture, lesson, progress, role_play as be, shipped,
    };
    pub use crate::session::feed::{branches, timeline};
    pub use crate::session::saved::{folding, journal, repeating, saving};
    pub use crate::session::story::{
        auto_narration as retelling, leaving, narration as telling, surprises,
    };
    pub use crate::session::why::{causes, lost_writes as promises};
    pub use crate::session::{
        CourseProgress as Progress, SearchResult as Sought, StatementOutcome as Said,
    };
    pub use crate::sim::play::runner;
}

pub mod course_lesson {
    pub use crate::session::course::lesson::ClaimVerdict as Claim;
}

pub mod course_progress {
    pub use crate::session::CourseProgress as Progress;
}

pub mod course_role_play {
    pub use crate::session::course::role_play::RolePlay as Being;
}

pub mod course_role_play_scene {
    pub use crate::session::course::role_play::scene::StepPreview as Scene;
}

pub mod course_role_play_table {
    pub use crate::session::course::role_play::table::AskLimit as Often;
    pub use crate::session::course::role_play::table::QuestionRow as Row;
}

pub mod feed_timeline {
    pub use crate::session::feed::timeline::LaneState as Lane;
    pub use crate::session::feed::timeline::MarkKind as Marked;
    pub use crate::session::feed::timeline::RoleChange as Turn;
}

pub mod finding {
    pub use crate::session::finding::{PathSearch as Finding, SearchResult as Sought};
}

pub mod moments {
    pub use crate::session::moments::MemoryFull as Full;
}

pub mod opening {
    pub use crate::session::opening::OpenError as Unreached;
}

pub mod saved_journal {
    pub use crate::session::saved::journal::FileChange as Change;
    pub use crate::session::saved::journal::MAGIC as BEGIN;
}

pub mod saved_saving {
    pub use crate::session::saved::saving::SaveError as Unsaved;
}

pub mod simulation {
    pub use crate::session::StatementOutcome as Said;
}

pub mod story {
    pub use crate::session::{NextText, Page, Texts};
}

#[doc(hidden)]
#[allow(non_upper_case_globals, reason = "it was a variant")]
impl Page {
    pub const Left: Self = Self::LeftStory;
}

#[doc(hidden)]
impl Simulation {
    old_methods! {
        fn begin(&mut self, action: Action) = queue_action;
        fn begin_next_of_play(&mut self) -> bool = queue_next_statement;
        fn pass_ticks(&mut self, count: u64) -> Result<(), TravelError> = queue_auto_ticks;
        fn opening(&self) -> Option<String> = opening_progress;
        fn finding(&self) -> Option<&PathSearch> = current_search;
        fn write_down(&mut self) -> Option<FileChange> = take_file_change;
        fn goes_on_as_before(&self) -> bool = replays_known_path;
        fn go_to_last_good(&mut self, invariant: Invariant) -> Result<bool, TravelError> = go_before_violation;
        fn hear_servers(&mut self, news: News) -> bool = receive_server_news;
        fn follow_servers(&mut self, actions_max: usize) -> Vec<StatementOutcome> = replay_server_actions;
        fn to_come(&self) -> Option<usize> = server_backlog;
        fn dropped_steps(&self) -> Option<String> = dropped_steps_notice;
        fn because(&self, event: &ClusterEvent, reason: impl FnOnce(Actor) -> String) -> String = reason_for;
        fn why_by(&self, question: WhyQuestion, facts: Facts<'_>) -> Answer = why_from_facts;
        fn what_if_read(&self, line: &str) -> Result<Vec<Answer>, ParseError> = what_if_line;
        fn note(&self) -> Option<&str> = page_text;
        fn has_text(&self) -> bool = is_at_text;
        fn texts(&self) -> Option<Texts> = text_counts;
        fn newest_on_way(&self, predicate: impl Fn(&ClusterEvent) -> bool) -> Option<&ClusterEvent> = newest_in_playback;
        fn next_text(&mut self) -> Result<NextText, TravelError> = play_to_next_text;
        fn previous_text(&mut self) -> Result<bool, TravelError> = back_to_previous_text;
        fn go_on_to_text(&mut self, number: usize) = skip_to_text;
        fn go_on_after(&mut self, index: usize) = play_through;
        fn retell(&mut self, back: bool) -> Result<Option<NextText>, TravelError> = turn_saved_page;
        fn next_hint(&mut self) -> bool = reveal_hint;
        fn refusal(&self, before: &[Action], next: &Action) -> Option<ActionNotAllowed> = task_refusal;
        fn tell_of_own(&mut self) -> bool = show_text_over_own_solution;
        fn step_on(&mut self) -> Result<(), TravelError> = step_forward;
        fn open_on(&mut self, steps: usize) -> Option<Result<(), OpenError>> = continue_opening;
        fn open_wholly(&mut self) -> Result<(), OpenError> = finish_opening;
        fn read(&mut self, line: &str) -> Result<(), ParseError> = queue_line;
        fn work_off(&mut self) -> Option<StatementOutcome> = run_until_idle;
        fn next_of_play(&self) -> Option<&Statement> = next_statement in narrator;
        fn is_in_play(&self) -> bool = is_in_play in narrator;
        fn went_on_otherwise(&self) -> bool = has_diverged in narrator;
        fn text_at(&self, index: usize) -> Option<&str> = text_at in narrator;
        fn has_texts(&self) -> bool = has_texts in narrator;
        fn begins_anew(&self) -> bool = rewinds_before_next_text in narrator;
        fn marks_of_play(&self) -> impl Iterator<Item = &str> = mark_names in narrator;
        fn is_telling(&self) -> bool = is_playing in narrator;
        fn shows_way(&self) -> bool = is_playing_to_text in narrator;
        fn is_retold(&self) -> bool = is_saved_run in narrator;
        fn is_lesson(&self) -> bool = is_lesson in narrator;
        fn chapter(&self) -> Option<Chapter<'_>> = chapter in narrator;
        fn question(&self, index: usize) -> Option<&Arc<Question>> = question in quiz;
        fn page_of(&self, index: usize) -> Page = page_of in quiz;
        fn question_of(&self, answer: usize) -> Option<&Arc<Question>> = question_answered_by in quiz;
        fn guessed(&self, question: usize) -> Option<usize> = guess_at in quiz;
        fn answered(&self, answer: usize) -> Option<(&Arc<Question>, usize)> = question_and_guess in quiz;
        fn asked_long_before(&self, answer: usize) -> Option<&str> = question_reminder in quiz;
        fn guess_still_open(&self, text: usize) -> Option<usize> = pending_guess in quiz;
        fn is_first_asked(&self) -> bool = is_first_question_or_task in quiz;
        fn to_undo(&self) -> Option<String> = undo_text in history;
        fn was_started_over(&self) -> bool = was_started_over in history;
        fn end_tick(&self) -> Tick = end_tick in history;
        fn why_deleted(&self, node: NodeId) -> Option<Deletion> = why_deleted in writes;
        fn last_write(&self, write: &str) -> Option<RequestId> = last_write in writes;
        fn promises_of(&self, event: &ClusterEvent) -> Option<String> = acknowledgement_text in writes;
        fn task_state(&self) -> Option<TaskState> = state in attempt else None;
        fn claim(&self) -> Option<&ClaimVerdict> = claim_verdict in attempt else None;
        fn solution_to_show(&self) -> Option<String> = solution_to_show in attempt else None;
        fn has_solution(&self) -> bool = has_solution in attempt else true;
        fn times_left(&self, verb: &str) -> u64 = times_left in attempt else u64::MAX;
        fn spent(&self) -> Vec<Action> = limited_actions in attempt else Vec::new();
        fn hints(&self) -> (Vec<&str>, usize) = hints in attempt else (Vec::new(), 0);
        fn is_last_task(&self) -> bool = is_last_task in attempt else false;
        fn is_only_time_missing(&self) -> bool = is_only_time_missing in attempt else false;
        fn is_solved_otherwise(&self) -> bool = differs_from_solution in attempt else false;
        fn is_solved_alike(&self) -> bool = resembles_solution in attempt else false;
        fn is_at_goal(&self) -> bool = is_at_goal in attempt else false;
        fn claims_impossible(&self) -> bool = claims_impossible in attempt else false;
        fn is_in_saved(&self) -> bool = is_on_path in saved_run else false;
        fn is_at_end_of_saved(&self) -> bool = is_at_end in saved_run else false;
        fn told_from(&self) -> Option<Tick> = first_kept_tick in saved_run else None;
    }

    pub fn ends_tick(&self) -> bool {
        self.player.only_pending_action() == Some(&Action::Tick(1))
    }

    pub fn task(&self) -> Option<Task<'_>> {
        Some(self.attempt()?.task)
    }

    pub fn hand_in(&self, student: &str) -> Option<String> {
        self.attempt()?;
        grading::best_hand_in(self, Some(student)).map(|(text, _)| text)
    }

    pub fn is_judged_task(&self) -> bool {
        self.attempt().is_some()
    }

    pub fn deciding_event(&self, answer: usize) -> Option<&ClusterEvent> {
        self.quiz().deciding_event(answer, self.feed())
    }

    pub fn surprise(&self, facts: &Facts<'_>) -> Option<Surprise> {
        surprises::most_important(self.narrator(), self.feed(), facts)
    }

    pub fn surprising_noop(&self, facts: &Facts<'_>) -> Option<String> {
        surprises::noop_explanation(self.narrator(), facts)
    }

    pub fn told_at(&self, page: usize) -> impl Iterator<Item = &StoryStop> {
        self.saved_run().map(|run| run.stops_on_page(page)).unwrap_or_default().iter()
    }

    pub fn told_at_end(&self) -> impl Iterator<Item = &StoryStop> {
        self.saved_run().map(|run| run.stops_at_end()).unwrap_or_default().iter()
    }

    /// How many steps lead to the play's next text, counted on a copy.
    pub fn steps_to_text(&self) -> u64 {
        const STEPS_AHEAD_MAX: u64 = 100_000;
        let mut copy = self.history().current_run().clone();
        let mut buffer = EventBuffer::default();
        let mut script = Script::default();
        let mut steps = 0;
        for statement in self.story.statements().iter().skip(self.story.position()) {
            script.begin(statement, &copy);
            while steps < STEPS_AHEAD_MAX {
                let status = script.advance(&mut copy, &mut buffer);
                if !matches!(status, Ok(PlanStatus::More)) {
                    break;
                }
                buffer.clear();
                steps += 1;
            }
            let instruction = statement.what.under(copy.view().rules());
            let is_text = instruction.and_then(Instruction::words).is_some();
            if steps >= STEPS_AHEAD_MAX || is_text {
                break;
            }
        }
        steps
    }

    /// The counters and the outcomes of requests.
    #[deprecated = "`history().present().observations()`"]
    pub fn observations(&self) -> &Observations {
        self.history.current_run().observations()
    }

    /// The statement under way.
    #[deprecated = "`has_requested_work` tells whether there is one"]
    pub fn under_way(&self) -> Option<&Statement> {
        self.player.current()
    }

    #[deprecated = "`has_requested_work`"]
    pub fn is_asked(&self) -> bool {
        self.has_requested_work()
    }

    #[deprecated = "`restore_guesses`"]
    pub fn recall_guesses(&mut self, guesses: &[Option<usize>]) {
        self.restore_guesses(guesses);
    }

    #[deprecated = "`back_to_question`"]
    pub fn repeat(&mut self) -> Result<bool, TravelError> {
        self.back_to_question()
    }

    #[deprecated = "`from_session`"]
    pub fn recall(text: &str) -> Option<Self> {
        Self::from_session(text)
    }
}

#[doc(hidden)]
impl StepPreview<'_> {
    old_methods! {
        fn theirs(&self) -> Term = message_term;
        fn mine(&self) -> Term = own_term;
        fn another(&self) -> Option<NodeId> = other_voter;
        fn asker_ends_at(&self) -> LogPosition = candidate_last_entry;
        fn claimed(&self) -> Option<Index> = reported_match;
        fn wanted(&self) -> Option<&Request> = client_request;
    }

    #[deprecated = "`votes` and `copies` count them"]
    pub fn voters(&self) -> usize {
        self.me.members().voters.len()
    }

    #[deprecated = "`copies`"]
    pub fn counted(&self) -> (Index, Term, usize) {
        let (entry, copies) = self.copies();
        (entry.index, entry.term, copies.counted().len())
    }
}

#[doc(hidden)]
impl Feed {
    old_methods! {
        fn gone(&self) -> usize = dropped_count;
        fn gone_through(&self, tree: &Tree, branch: BranchId) -> usize = dropped_count_on_branch;
        fn show(&mut self, history: &History, branch: BranchId, last: EventId) = switch_path;
        fn through(&self, tree: &Tree, branch: BranchId) -> impl Iterator<Item = &ClusterEvent> = events_on_branch;
        fn pass_over(&mut self, branch: BranchId, events: &[ClusterEvent]) = observe_unlisted;
    }

    pub fn observe(&mut self, branch: BranchId, events: &[ClusterEvent], violations: &[Violation]) {
        self.observe_traffic(Traffic::Pipelined, branch, events, violations);
    }
}

#[doc(hidden)]
impl<T: Dated> Branches<T> {
    old_methods! {
        fn gone(&self) -> usize = dropped_count;
        fn gone_through(&self, tree: &Tree, branch: BranchId) -> usize = dropped_count_on_branch;
        fn show(&mut self, tree: &Tree, branch: BranchId, last: EventId) = switch_path;
        fn through(&self, tree: &Tree, branch: BranchId) -> impl Iterator<Item = &T> = items_on_branch;
    }
}

#[doc(hidden)]
impl Timeline {
    old_methods! {
        fn turns(&self) -> impl Iterator<Item = &RoleChange> = role_changes;
    }
}

#[doc(hidden)]
impl PathSearch {
    old_methods! {
        fn sought(&self) -> SearchResult = result;
    }
}
