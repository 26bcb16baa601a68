//! Detects a play that fails only because Granary's Raft has been corrected since the play was written.

use crate::raft::node::Behaviour;
use crate::session::{NoObserver, Verdict, run_play};
use crate::sim::play::Play;

/// Returns a hint that names the newest earlier [`Behaviour`] with which a failing play passes, if there is one.
pub fn behaviour_hint(play: &Play, budget: u64) -> Option<String> {
    let passes_with = |behaviour: &Behaviour| {
        let mut play = play.clone();
        play.setup.rules = play.setup.rules.with_behaviour(*behaviour);
        let (_, verdict) = run_play(&play, budget, &mut NoObserver);
        verdict == Verdict::Held
    };
    let current = play.setup.rules.behaviour();
    let earlier_numbers = Behaviour::FIRST.number()..current.number();
    let earlier = earlier_numbers.rev().filter_map(Behaviour::numbered).find(passes_with)?;
    if passes_with(&current) {
        return None;
    }
    Some(format!(
        "it passes with `behaviour {earlier}` in its header, which makes the servers behave as in an earlier release: see `granary-tui help upgrading`"
    ))
}
