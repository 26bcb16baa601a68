//! Names that earlier releases gave to public items of the session. Each module below is re-exported, hidden, by the
//! module that it is named after. New code must not use them.

use crate::raft::ids::{Index, Term};
use crate::session::course::role_play::scene::StepPreview;
use crate::session::{OpenError, Simulation, StatementOutcome};
use crate::sim::cluster::{EventBuffer, PlanStatus};
use crate::sim::history::TravelError;
use crate::sim::play::observations::Observations;
use crate::sim::play::script::Script;
use crate::sim::play::{Instruction, ParseError, Statement};

/// Defines methods that only call their successors. Each row is `fn old(&self, argument: Type) -> Output = new;`.
macro_rules! old_methods {
    ($(fn $old:ident $parameters:tt $(-> $Output:ty)? = $new:ident;)*) => {
        $(old_methods! { @method $old $parameters $(-> $Output)? = $new })*
    };
    (@method $old:ident(&self $(, $name:ident: $Type:ty)*) $(-> $Output:ty)? = $new:ident) => {
        pub fn $old(&self $(, $name: $Type)*) $(-> $Output)? {
            self.$new($($name),*)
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
impl crate::session::Page {
    pub const Left: Self = Self::LeftStory;
}

#[doc(hidden)]
impl Simulation {
    /// How many steps lead to the play's next text, counted on a copy.
    pub fn steps_to_text(&self) -> u64 {
        const STEPS_AHEAD_MAX: u64 = 100_000;
        let mut copy = self.history().current_run().clone();
        let mut buffer = EventBuffer::default();
        let mut script = Script::default();
        let mut steps = 0;
        for statement in self.statements().iter().skip(self.story.position()) {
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

    old_methods! {
        fn step_on(&mut self) -> Result<(), TravelError> = step_forward;
        fn open_on(&mut self, steps: usize) -> Option<Result<(), OpenError>> = continue_opening;
        fn open_wholly(&mut self) -> Result<(), OpenError> = finish_opening;
        fn read(&mut self, line: &str) -> Result<(), ParseError> = queue_line;
        fn work_off(&mut self) -> Option<StatementOutcome> = run_until_idle;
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
