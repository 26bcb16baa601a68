//! What a person sees without reading: entries, timers, moving messages, and what a text points at.

mod arrows;
mod captions;
mod cards;
mod deletions;
mod entries;
mod focus;
mod idle_time;
mod messages;
mod motion;
mod now;
mod numbers;
mod once;
mod pace;
mod pointing;
mod regions;
mod signs;
mod still_panes;
mod timers;
mod under_chaos;
mod votes;
mod words;
