//! A frame has one subject, and the wires, the logs, Now and Why all show that one.

mod losses;
mod pages;
pub mod random;
mod reader;
mod steps;
