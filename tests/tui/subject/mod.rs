//! A frame has one subject, and Network, Logs, Now and Why all show that one.

mod losses;
mod pages;
mod random;
mod reader;
mod steps;
