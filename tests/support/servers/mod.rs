//! Starts server processes on loopback, and talks to them.

pub mod cluster;
pub mod folder_copy;
pub mod namespace;
pub mod redis;
pub mod small_disk;
