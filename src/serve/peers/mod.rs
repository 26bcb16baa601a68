//! Connections between servers: one for each direction, and one more while a snapshot travels.

pub mod admin_call;
mod connection;
pub mod dialer;
pub mod directory;
mod founding;
pub mod handshake;
pub mod links;
pub mod mail;
mod outage;
pub mod transfer;
