//! Checks Raft's safety invariants while a cluster runs, and reports a violation at the step where it happens. Every
//! [`Run`](crate::sim::play::Run) has a checker. Use this module to read its findings, or to check a cluster without a
//! `Run`.
//!
//! The [`Checker`] reads the events of each step and looks only at what changed, so its cost does not depend on the
//! cluster's size or the log's length. It remembers what nodes forget, so a crash hides nothing from it, and it shares
//! no code with the protocol that it checks. It never stops a run: it records [`Violation`]s for the caller to look at.
//! [`INVARIANTS`] lists the invariants.
//!
//! It is cheap because it keeps one running hash for each log position (`chains`). So "two logs are equal up to here"
//! is one comparison, for logs of any length. The committed log is a list of these hashes (`committed_log`).
//!
//! It must not depend on the cluster's internals, the screen or the history.

mod ballots;
mod chains;
mod checker;
mod clients;
mod commits;
mod committed_log;
mod disks;
mod elections;
mod invariants;
mod leases;
mod logs;
mod majorities;
mod node_model;
mod resent;
mod resume;
mod snapshots;
mod violation;

pub use checker::Checker;
pub use invariants::{INVARIANTS, Invariant, InvariantRow};
pub(crate) use violation::ViolationKind;
pub use violation::{DiskLosses, Violation};
