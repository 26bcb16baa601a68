//! Provides pipelined versions of the built-in exercises, so that [`super::grading`] can grade hand-ins from releases
//! that use pipelining: up to 0.1.8 for lessons, and up to 0.1.9 for challenges.
//!
//! A hand-in counts ticks and names messages by number, so its steps make sense only in the run that the student saw.

use super::shipped::{CHALLENGES, LESSONS};
use crate::sim::play::{Play, parse_play};

macro_rules! scripts {
    ($($folder:literal / $name:literal),+ $(,)?) => {
        &[$((concat!($folder, "/", $name), include_str!(concat!("../../../assets/grading/", $name, ".play")))),+]
    };
}

/// The name and the replacement script of each exercise that needs different statements when the leader pipelines.
const SCRIPTS: &[(&str, &str)] = scripts![
    "lessons" / "a-leader-without-a-majority",
    "lessons" / "who-may-win",
    "lessons" / "reading",
    "lessons" / "time",
    "lessons" / "be-a-server",
    "challenges" / "save-the-entry",
    "challenges" / "deaf-leader",
];

/// The pipelined version of a built-in lesson or challenge. Only the part up to its task is valid. Returns `None` for
/// any other play, including an edited copy of a built-in one.
pub(super) fn version_of(play: &Play) -> Option<Play> {
    let shipped = LESSONS.iter().chain(CHALLENGES).find(|shipped| shipped.built_in() == *play)?;
    if let Some((_, script)) = SCRIPTS.iter().find(|(name, _)| *name == shipped.name) {
        return Some(parse_play(script).expect("every built-in script is well formed"));
    }
    let mut play = play.clone();
    play.setup.rules = play.setup.rules.with_pipelining(true);
    Some(play)
}
