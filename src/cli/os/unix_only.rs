//! On Windows, this stands in for the modules of the commands that need Unix.

use super::system::REFUSAL;
use crate::cli::exit::USAGE_ERROR;
use crate::cli::output::print_error;

pub use {members as new_run, run as backup, run as restore, run as serve};

pub fn run<Args>(_: &Args) -> anyhow::Result<u8> {
    anyhow::bail!(REFUSAL)
}

pub fn members<Args>(_: &Args) -> u8 {
    print_error(&format!("granary-tui: {REFUSAL}"));
    USAGE_ERROR
}
