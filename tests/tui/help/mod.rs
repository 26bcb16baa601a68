//! The help: its pages, search and answers.

mod operators;
mod pages;
mod paper;
mod questions;
mod rules;
mod search;
