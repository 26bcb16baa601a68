//! The simulator: a deterministic cluster, the play language, and everything that checks, explains, replays and
//! searches runs. The crate's root exports each of these modules.

pub mod check;
pub mod cluster;
pub mod exam;
pub mod explain;
pub mod follow;
pub mod fuzz;
pub mod history;
pub mod play;
pub mod search;
