//! A frame has one subject, and Network, Logs, Now and Why all show that one.

mod losses;
mod pages;
pub mod random;
mod reader;
mod steps;
