//! Opening and reading plays.

mod auto_narration;
mod opening;
mod pointing;
mod stepping;
mod texts;
mod turning_pages;
