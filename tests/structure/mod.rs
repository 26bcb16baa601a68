//! Checks of the project itself: its layers, its public names, its texts and pictures, and the rules for tests.

pub mod drawing;
pub mod hangs;
pub mod isolation;
pub mod layers;
pub mod look;
pub mod manual_pictures;
pub mod session_structure;
pub mod texts;
pub mod window_structure;
