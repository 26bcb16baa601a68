//! Connections between servers: one for each direction, and one more while a snapshot travels.

mod connection;
pub mod directory;
pub mod handshake;
pub mod links;
pub mod transfer;
