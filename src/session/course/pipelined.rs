//! The lessons with pipelining, as they were up to version 0.1.8, for [`super::grading`].
//!
//! A hand-in counts ticks and names messages by number, so its steps make sense only in the run that the student saw.

use super::shipped::LESSONS;
use crate::sim::play::{Play, parse_play};

macro_rules! scripts {
    ($($name:literal),+) => {
        &[$((concat!("lessons/", $name), include_str!(concat!("../../../assets/grading/", $name, ".play")))),+]
    };
}

/// The lessons that need different statements before their task when the leader pipelines, each with those statements.
const SCRIPTS: &[(&str, &str)] =
    scripts!["a-leader-without-a-majority", "who-may-win", "reading", "time", "be-a-server"];

/// The pipelined version of a built-in lesson, valid up to its task. `None` for any other play, even an edited lesson.
pub(super) fn version_of(play: &Play) -> Option<Play> {
    let lesson = LESSONS.iter().find(|lesson| lesson.built_in() == *play)?;
    if let Some((_, script)) = SCRIPTS.iter().find(|(name, _)| *name == lesson.name) {
        return Some(parse_play(script).expect("every built-in script is well formed"));
    }
    let mut play = play.clone();
    play.setup.rules = play.setup.rules.with_pipelining(true);
    Some(play)
}
