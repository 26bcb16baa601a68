//! Finds the built-in lectures, so that a new one is tested without being listed here.

use granary::session::course::lecture::chapters;
use granary::session::{SHIPPED, ShippedPlay};

/// The built-in plays that have chapters.
pub fn lectures() -> Vec<&'static ShippedPlay> {
    let has_chapters = |shipped: &&ShippedPlay| {
        !chapters(&shipped.play().expect("it is a play").statements).is_empty()
    };
    let lectures: Vec<_> = SHIPPED.iter().filter(has_chapters).collect();
    assert!(lectures.len() >= 2, "a lecture has lost its chapters");
    lectures
}

pub fn lecture_names() -> impl Iterator<Item = &'static str> {
    lectures().into_iter().map(|lecture| lecture.name)
}
