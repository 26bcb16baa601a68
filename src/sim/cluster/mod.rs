//! Simulates a cluster: its servers, links, faults and global clock. Use this module to drive a cluster from Rust,
//! action by action, or to inspect its state. For a whole scenario, a [play](crate::sim::play) is shorter.
//!
//! [`action`] lists the operations, `plan` breaks them into steps, and `cluster` performs one step at a time.
//! `event` describes what happens, and `view` gives read-only access. `host` provides each server with a disk that can
//! fail and links that can be cut. Nothing here depends on the play language, conditions, a screen or real time.

pub mod action;
#[doc(hidden)]
pub mod bounds;
mod clock_faults;
#[allow(clippy::module_inception, reason = "the file is named by what it holds")]
#[doc(hidden)]
pub mod cluster;
#[doc(hidden)]
pub mod event;
mod host;
mod latency;
mod life;
mod member;
#[doc(hidden)]
pub mod network;
mod newcomers;
mod perform;
#[doc(hidden)]
pub mod plan;
pub(crate) mod removals;
mod resume;
#[doc(hidden)]
pub mod settings;
#[doc(hidden)]
pub mod state_hash;
#[doc(hidden)]
pub mod step;
mod targets;
mod tick;
#[doc(hidden)]
pub mod trace;
pub(crate) mod trial_run;
mod used_names;
#[doc(hidden)]
pub mod view;

pub use action::Action;
pub use bounds::{OutOfBounds, SlowHeartbeat};
pub(crate) use clock_faults::ClockFaults;
pub use cluster::{Cluster, EventBuffer};
pub use event::{
    ArmedCrash, Cause, ClusterEvent, CrashKind, EVENTS, EventId, EventRow, Fact, Loss,
    MessageSummary, RequestId, Setting,
};
pub(crate) use latency::LATENCY_MAX;
pub(crate) use member::NORMAL_CLOCK_RATE;
pub use network::Network;
pub use plan::{Absence, ActionError, Plan, PlanStatus};
pub use settings::{BURST_MAX, NetworkSettings, Preset, Setup};
pub use state_hash::StateHash;
pub use step::{EarlierTry, NoEffect, Step, StepError, StepOutcome};
pub(crate) use tick::looks_like_load;
pub use trace::TraceHash;
pub use view::{ClusterView, NodeView};
