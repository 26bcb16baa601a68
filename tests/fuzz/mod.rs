//! Fuzz targets: every parser of bytes from outside, and the engine under any actions. They are ordinary tests on
//! stable.
//!
//! Each makes as many executions as its `EXECUTIONS` say, some seconds in all, and the same in every run; what fails
//! prints its input. With another flag, bolero makes new inputs in every run, as many as are wanted, and makes one that
//! fails shorter:
//!
//! ```text
//! export RUSTFLAGS='--cfg new_inputs' BOLERO_RANDOM_ITERATIONS=1000000000 BOLERO_RANDOM_TEST_TIME_MS=600000
//! cargo test fuzz::wire
//! ```
//!
//! runs a target for ten minutes; `--nocapture` shows how far it came. `cargo bolero test fuzz::wire::decoding` runs
//! the same target under libFuzzer, where that is installed. The bytes that an engine makes are a script of
//! [`choices`]: what to begin with, and what to change. So the inputs are nearly right, and checksums do not end every
//! attempt at once. What a run finds becomes a file under `tests/corpus`, replayed by `tests/hostile`.

mod actions;
mod engine;
mod keys;
mod play;
mod records;
mod servers;
mod trace;
mod wal;
mod wire;

use crate::bad_input;

/// The bytes of every case of a corpus.
pub fn corpus(kind: &str) -> Vec<Vec<u8>> {
    let cases = bad_input::corpus(kind).into_iter();
    cases.map(|case| case.bytes).collect()
}
