//! A frame has one subject, and the wires, the logs, the summary and the events all show that one.

mod losses;
mod pages;
pub mod random;
mod reader;
mod steps;
