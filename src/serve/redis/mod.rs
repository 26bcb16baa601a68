//! The Redis protocol, versions 2 and 3, for clients on the same machine.
//!
//! [`clients`] has all connections and their shared limits, [`client`] one of them. [`resp`] turns bytes into
//! arguments, [`commands`] arguments into commands, and [`output`] replies into bytes. Clients of other users need the [`password`].

mod client;
pub mod clients;
mod commands;
mod cursors;
mod info;
mod keys;
mod output;
pub mod password;
mod resp;
pub mod status;
