//! A session: everything that a user can do with a simulated cluster, without a screen. Use it to build a front end
//! of your own, or to script what the window does.
//!
//! [`Simulation`] is the state behind a window: a history with its branches, an open play, and queued work.
//!
//! ```
//! use granary::cluster::Setup;
//! use granary::session::Simulation;
//!
//! let mut session = Simulation::new(Setup::default());
//! session.queue_line("elect s1; settle")?;
//! session.run_until_idle();
//! assert!(session.view().leader().is_some());
//! while session.undo()? {}
//! assert!(session.view().leader().is_none());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Terms
//!
//! - A *play* is a script. Its *texts* are the statements that show prose: `note`, `ask`, `answer` and `goal`.
//! - The history is a tree of steps. A *moment* is a point in that tree, and a *path* leads from the start to a moment.
//! - The *playhead* is how far the open play has run. The user *leaves* the play by acting on the cluster.
//!
//! # Inside
//!
//! The code has levels, and each uses only those listed before it.
//!
//! | where | job |
//! |---|---|
//! | `course/` | built-in plays, practice problems, progress and grading |
//! | `parts/` | the state: history and feed, pending work, playhead, student, chaos, session file |
//! | `queries/` | views that borrow the parts, and can change nothing |
//! | `simulation/` | the whole, and its commands: queuing, working, time travel, turning pages, opening |
//! | the rest | clients, which use `Simulation` through its methods: saved runs, hand-ins, slides |
//!
//! A command is a method of `Simulation`. A question belongs on a view:
//!
//! | view | what it answers |
//! |---|---|
//! | `narrator()` | where this moment lies in the play |
//! | `pages()` | the page to show, of a play or a saved run |
//! | `quiz()` | a lesson's questions, and the guesses |
//! | `attempt()` | the current task, if any: its state, limits and hints |
//! | `outlook()` | what going forward or acting would do |
//! | `milestones()` | which moments matter, and why |
//! | `explainer()` | "why?" and "what if?" |
//! | `servers()` | how far the run has followed server processes |

#[doc(hidden)]
pub mod course;
pub(crate) mod given_state;
pub(crate) mod kept_steps;
mod parts;
mod queries;
#[doc(hidden)]
pub mod saved;
#[doc(hidden)]
pub mod simulation;
#[cfg(feature = "tui")]
pub(crate) mod slide_show;

pub(crate) use parts::facts::facts_of;
pub(crate) use parts::{chaos, following};
#[doc(hidden)]
pub use parts::{feed, finding, journal};
pub(crate) use queries::attempt::Attempt;
pub(crate) use queries::{milestones, next_message, scenes};
#[doc(hidden)]
pub use queries::{quiz::last_sentence, why};
#[doc(hidden)]
pub use simulation::opening::reloading;

pub use crate::sim::play::requests::{RequestLog, RequestRecord};
pub use crate::sim::play::{BUDGET, Failure, NoObserver, Observer, Run, Verdict, run_play};
pub use crate::sim::search::SearchStatus;
pub use course::progress::{CourseProgress, LessonProgress, OldQuestion, Texts};
pub use course::shipped::{
    CHALLENGES, LESSONS, OpenPlay, RULE_PLAYS, SHIPPED, ShippedPlay, all_shipped, shipped_play,
};
pub use parts::feed::{Feed, LostMessage};
pub use parts::finding::SearchResult;
pub use parts::student::ClaimVerdict;
pub use queries::attempt::TaskState;
pub use queries::pages::Page;
pub use queries::why::WHAT_IF_TICKS;
pub use simulation::opening::{At, OpenError};
pub use simulation::{MemoryFull, NextText, Simulation, StatementOutcome};
