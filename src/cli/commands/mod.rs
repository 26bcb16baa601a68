//! The commands of the command line.

pub mod drive;
pub mod judge;
pub mod serve;
