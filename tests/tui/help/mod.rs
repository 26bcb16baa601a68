//! The help: its pages, search and answers.

mod pages;
mod paper;
mod questions;
mod rules;
mod search;
