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
//! - The *story* is the path that the open play takes. The user *leaves* it by acting on the cluster.
//!
//! # Inside
//!
//! | where | job | its state |
//! |---|---|---|
//! | top level | queuing statements, time travel, opening, reloading, searching, alarms | `Player` |
//! | `chaos.rs` | choosing random faults and requests | `Chaos` |
//! | `feed/` | past events, for the feed and the time diagram | `Reports` |
//! | `milestones/` | the moments of a run that matter | `Feed::key_events` |
//! | `story/` | stepping through the open play, and leaving it | `Story` |
//! | `why/` | answers to "why?" and "what if?" | none |
//! | `saved/` | sessions for `--last`, and saved runs | `Journal` |
//! | `course/` | lessons, lectures, role play, grading | `Student` |
//! | `following/` | keeping up with server processes | `Following` |
//!
//! Each state's fields are private to its folder, except `Reports::feed`, `Story::file` and the public `Journal::file`.
//!
//! Commands are methods of `Simulation`. A query about a play, a lesson or a task belongs on a view,
//! which borrows the parts that it needs and can change nothing:
//!
//! | view | what it answers | what it borrows |
//! |---|---|---|
//! | `narrator()` in `story/narrator.rs` | where this moment lies in the play, and its texts | `Story`, `History`, `Player` |
//! | `quiz()` in `course/lesson/questions.rs` | a lesson's questions, and the guesses | the narrator, `Student` |
//! | `attempt()` in `course/lesson/tasks.rs` | the current task, if any: its state, limits and hints | `Story`, `History`, `Student` |
//! | `saved_run()` in `story/auto_narration.rs` | the pages of a saved run, if one is open | `AutoNarration`, `History` |
//! | `milestones()` in `milestones/mod.rs` | which moments matter, and why | `History`, `Feed` |
//! | `writes()` in `why/lost_writes.rs` | what became of a write, and what its client was told | `History`, `Feed` |

#[doc(hidden)]
pub mod alarms;
pub(crate) mod chaos;
#[doc(hidden)]
pub mod course;
#[doc(hidden)]
pub mod feed;
#[doc(hidden)]
pub mod finding;
pub(crate) mod following;
pub(crate) mod given_state;
mod look_ahead;
pub(crate) mod milestones;
#[doc(hidden)]
pub mod moments;
pub(crate) mod next_message;
#[doc(hidden)]
pub mod opening;
mod player;
#[doc(hidden)]
pub mod reloading;
#[doc(hidden)]
pub mod saved;
#[doc(hidden)]
pub mod simulation;
#[cfg(feature = "tui")]
pub(crate) mod slide_show;
#[doc(hidden)]
pub mod story;
#[doc(hidden)]
pub mod why;

pub use crate::sim::play::requests::{RequestLog, RequestRecord};
pub use crate::sim::play::{BUDGET, Failure, NoObserver, Observer, Run, Verdict, run_play};
pub use crate::sim::search::SearchStatus;
pub use course::lesson::{ClaimVerdict, TaskState};
pub use course::progress::{CourseProgress, LessonProgress, OldQuestion};
pub use course::shipped::{
    CHALLENGES, LESSONS, RULE_PLAYS, SHIPPED, ShippedPlay, all_shipped, shipped_play,
};
pub use feed::{Feed, LostMessage};
pub use finding::SearchResult;
pub use moments::MemoryFull;
pub use opening::{At, OpenError};
pub use simulation::{OpenPlay, Simulation, StatementOutcome};
pub use story::narration::{NextText, Page, Texts};
pub use why::WHAT_IF_TICKS;
