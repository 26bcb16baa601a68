//! The Network pane: servers, messages and partitions.

mod arrows;
mod cards;
mod delivery;
mod focus;
mod follow;
mod leases;
mod messages;
mod names;
mod one_way;
mod partitions;
pub mod regions;
mod selection;
mod timers;
mod title;
mod votes;
