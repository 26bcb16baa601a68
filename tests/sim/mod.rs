//! The simulator: clusters, plays, history, explanations, and the checks against a second Raft.

mod clients;
pub mod cluster;
pub mod exam;
mod exhaustive;
pub mod explain;
pub mod history;
pub mod language;
mod latency;
mod leases;
pub mod mutations;
pub mod plays;
pub mod rules;
pub mod rules_switched_off;
pub mod spec;
