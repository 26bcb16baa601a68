//! Reads and writes the files of a server process. `granary-tui help formats` describes their formats.
//!
//! A start has two steps: [`inspection`] reads and checks the whole folder, and only then does [`folder`] write to it.
//!
//! A *life* lasts from one start of a server to the next. The *record* is the file of a server's inputs, from which its
//! run can be replayed: see [`recorder`]. It is unrelated to the `WalRecord`s in the log.

pub mod backup_file;
pub mod capacity;
pub mod cluster_file;
mod evidence;
pub mod files;
pub mod first_log;
pub mod folder;
pub mod found_record;
pub mod inspection;
pub mod known_members;
pub mod last_copy;
pub mod log_file;
pub mod log_reader;
pub mod progress_file;
pub mod record_reader;
pub mod recorder;
pub mod server_file;
pub mod snapshot_file;
pub mod space;
pub mod stopped_folder;
mod writeback;
