//! The built-in exercises with pipelining, for [`super::grading`]: the lessons as they were up to version 0.1.8, and the
//! challenges up to 0.1.9.
//!
//! A hand-in counts ticks and names messages by number, so its steps make sense only in the run that the student saw.

use super::shipped::{CHALLENGES, LESSONS};
use crate::sim::play::{Play, parse_play};

macro_rules! scripts {
    ($($folder:literal / $name:literal),+ $(,)?) => {
        &[$((concat!($folder, "/", $name), include_str!(concat!("../../../assets/grading/", $name, ".play")))),+]
    };
}

/// The exercises that need different statements when the leader pipelines, each with those statements.
const SCRIPTS: &[(&str, &str)] = scripts![
    "lessons" / "a-leader-without-a-majority",
    "lessons" / "who-may-win",
    "lessons" / "reading",
    "lessons" / "time",
    "lessons" / "be-a-server",
    "challenges" / "save-the-entry",
    "challenges" / "deaf-leader",
];

/// The pipelined version of a built-in lesson or challenge, valid up to its task. `None` for any other play, even an edited
/// copy of one.
pub(super) fn version_of(play: &Play) -> Option<Play> {
    let shipped = LESSONS.iter().chain(CHALLENGES).find(|shipped| shipped.built_in() == *play)?;
    if let Some((_, script)) = SCRIPTS.iter().find(|(name, _)| *name == shipped.name) {
        return Some(parse_play(script).expect("every built-in script is well formed"));
    }
    let mut play = play.clone();
    play.setup.rules = play.setup.rules.with_pipelining(true);
    Some(play)
}
