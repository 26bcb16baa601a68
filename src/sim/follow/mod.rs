//! Replays real server processes in the simulator, by merging the inputs that each one recorded into a single run.
//!
//! ```text
//!  s1/record ─┐               ┌──────────┐
//!  s2/record ─┼──▶ items ────▶│ Replayer │──▶ actions, for any cluster that began in the same state
//!  s3/record ─┘               └──────────┘
//! ```
//!
//! A server's *record* is a file of its inputs. Outputs are not recorded, because the simulator runs the same code and
//! reproduces them. A *life* is one process of a server, from its start to its end; lives are numbered from 1.
//!
//! This module uses no files or clocks. Read [`record`] for the file format, [`cluster_file`] for the configuration
//! that the servers share, and [`replayer`] for how the inputs are ordered.

pub mod cluster_file;
pub(crate) mod directive;
mod in_flight;
pub mod news;
pub mod record;
pub mod replayer;
mod takeover;

pub use cluster_file::ClusterFile;
pub use news::{News, because};
pub use record::{Arrival, Item, RecordFrame, Start, read_frame};
pub use replayer::{Divergence, Replayer, Stall};
pub use takeover::{detach, is_replay};
