//! Simulation testing: a seed becomes a cluster with faults and clients, and every step is checked.
//!
//! ```text
//!   seed ──▶ Swarm ──▶ faults: anything may fail     ──▶ convergence: a core must work  ──▶ SeedOutcome
//!            set-up    safety is checked at each step    liveness is required               alarms, marks
//! ```
//!
//! The *core* is a majority of the servers that is healed when the faults end. An *alarm* is a violated invariant or a
//! missed liveness goal. A *mark* counts how often the run covered an interesting situation.
//!
//! A run is a list of actions, so a failing run can be shrunk, saved as a play and viewed. A seed's outcome depends
//! only on the seed and the [`FuzzOptions`], so seeds can be divided among any number of workers. This module uses no
//! threads, files or clocks. Read [`swarm`], then `schedule` and [`convergence`].

mod configurations;
pub mod convergence;
mod coverage;
pub mod faults;
pub mod goals;
mod liveness;
pub mod marks;
pub mod options;
mod permanent_faults;
pub mod run;
mod schedule;
pub mod script;
mod shapes;
pub mod shrink;
pub mod summary;
pub mod swarm;
pub mod trial;

pub use convergence::Convergence;
pub use faults::{FAULTS, FaultKind};
pub use goals::{GOALS, LivenessGoal};
pub use marks::{CoverageMark, MARKS, Marks};
pub use options::{FuzzOptions, PROFILES, Profile};
pub use run::{Case, RunResult, SeedOutcome, run_case, run_seed, search_seed};
pub use script::script;
pub use shrink::{Shrunk, shrink};
pub use summary::Summary;
pub use swarm::Swarm;
pub use trial::{Alarm, StopCondition};
