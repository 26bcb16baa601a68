//! What a person sees without reading: entries, timers, moving messages, and what a text points at.

mod entries;
mod motion;
mod numbers;
mod pointing;
mod timers;
