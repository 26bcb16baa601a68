//! Chaos, which injects random faults.

mod faults;
mod frames;
