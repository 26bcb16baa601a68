//! Records a run's instructions in a tree, so that any earlier moment can be replayed. Use this module to step back, or
//! to try something else on a new branch. The `session` module offers the same, with lines of text as its input.
//!
//! ```text
//!      start ─────tick 12─────│──────flush──────│─crash s3─│   a branch: the path that was taken
//!          0                 87     ╰─heal─│   104        105   another, from within the flush: its steps continue from 91
//! ```
//!
//! Every state is a function of the set-up and the steps on its path. So a history stores instructions and their step
//! counts, not states. Now and then it keeps a clone of the whole [`Run`](crate::sim::play::run::Run), a *keyframe*, and it
//! reaches any other moment by replaying from the nearest one. The trace hash proves that the replay went the same way.
//! It knows nothing about the screen or keys.
//!
//! Start with [`Tree`] for the records, `keyframes.rs` for the clones, and [`History`] for how they work together.

#[doc(hidden)]
pub mod compare;
#[doc(hidden)]
pub mod events;
#[allow(clippy::module_inception, reason = "the file is named by what it holds")]
#[doc(hidden)]
pub mod history;
#[doc(hidden)]
pub mod instructions;
#[doc(hidden)]
pub mod keyframes;
#[doc(hidden)]
pub mod memory;
mod queries;
pub(crate) mod steps;
#[doc(hidden)]
pub mod travel;
#[doc(hidden)]
pub mod tree;
mod violations;
mod waypoint;

pub use compare::Difference;
pub(crate) use history::ReturnMark;
pub use history::{History, Remark};
pub use instructions::PathInstruction;
pub use travel::{Stop, TravelError};
pub use tree::{BranchId, Moment, PathRecord, RunSummary, Tree};
pub(crate) use waypoint::Waypoint;
