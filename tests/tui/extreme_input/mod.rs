//! Extreme input to the window: escape sequences, extreme sizes, every key in every mode, and floods.

mod escapes;
pub mod floods;
mod sizes;
