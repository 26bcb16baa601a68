//! The loop of `serve` as the program has it, without its command line.
#![allow(dead_code, reason = "the program uses the rest")]

#[path = "../../src/cli/serve/mod.rs"]
pub mod serve;

pub mod options {
    use std::net::SocketAddr;
    use std::path::PathBuf;

    /// What `granary-tui serve` is told.
    #[derive(Debug)]
    pub struct ServeArgs {
        pub server: u64,
        pub data: PathBuf,
        pub at: Vec<SocketAddr>,
        pub tick: Option<u64>,
        pub seed: Option<u64>,
        pub moved: bool,
    }
}

pub mod output {
    /// Nobody reads it here.
    pub fn print_error(_: &str) {}
}

const FINE: u8 = 0;
const FAILED: u8 = 1;
