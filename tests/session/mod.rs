//! The session without a screen: lessons, practice problems, pages and chaos.

pub mod chaos;
pub mod lessons;
pub mod pages;
pub mod practice;
