//! Fuzz targets for every parser of external bytes, and for the cluster under random actions. They run as ordinary tests
//! on stable Rust.
//!
//! In the long form each runs `EXECUTIONS` fixed inputs. It prints the input of a failure. With `--cfg new_inputs`,
//! bolero generates new inputs in every run and shrinks a failing one:
//!
//! ```text
//! export RUSTFLAGS='--cfg new_inputs' BOLERO_RANDOM_ITERATIONS=1000000000 BOLERO_RANDOM_TEST_TIME_MS=600000
//! cargo test fuzz::wire
//! ```
//!
//! This runs each matching target for ten minutes, and `--nocapture` shows its progress. `cargo bolero test
//! fuzz::wire::any_bytes_are_refused_or_encode_back_to_themselves` runs a target under libFuzzer, if that is installed.
//! The fuzzer's bytes are a script of [`choices`], which picks a starting input and its mutations. So the inputs are
//! nearly valid, and checksums do not reject them all. Save each finding as a file under `tests/corpus`, which
//! `tests/malformed/invalid_input` replays.

mod actions;
mod engine;
mod keys;
mod play;
#[cfg(target_os = "linux")]
mod records;
#[cfg(target_os = "linux")]
mod servers;
mod trace;
mod wal;
mod wire;

use crate::support::corpus;

/// The bytes of every case of a corpus.
pub fn corpus(kind: &str) -> Vec<Vec<u8>> {
    let cases = corpus::corpus(kind).into_iter();
    cases.map(|case| case.bytes).collect()
}
