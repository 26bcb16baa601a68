//! Bounds the loops that end only if the program works, so that a regression fails its test instead of hanging it.
//!
//! These limits count rounds. Loops that wait for another process use [`super::wait`].

use granary::search::{BreadthFirstSearch, Goal, SearchStatus};

/// The limit for a loop whose rounds are keys, ticks, statements or requests.
pub const ROUNDS_MAX: usize = 10_000;
/// The limit for a loop whose rounds are single steps of a simulation.
const STEPS_MAX: usize = 2_000_000;

/// Fails a loop that runs for too many rounds. Create it just before the loop, and call [`Self::count`] in every round.
pub struct LoopGuard {
    awaited: &'static str,
    limit: usize,
    rounds: usize,
}

impl LoopGuard {
    /// Allows [`ROUNDS_MAX`] rounds. `awaited` completes "gave up waiting for".
    pub fn new(awaited: &'static str) -> Self {
        Self { awaited, limit: ROUNDS_MAX, rounds: 0 }
    }

    /// Allows [`STEPS_MAX`] rounds.
    pub fn for_steps(awaited: &'static str) -> Self {
        Self { awaited, limit: STEPS_MAX, rounds: 0 }
    }

    #[track_caller]
    pub fn count(&mut self) {
        self.rounds += 1;
        let Self { awaited, limit, rounds } = self;
        assert!(rounds <= limit, "gave up waiting for {awaited} after {limit} rounds");
    }
}

/// Runs a search to its end, `slice` units of work at a time. The states are finite, so it must keep finding new ones.
#[track_caller]
pub fn finish_search(search: &mut BreadthFirstSearch<impl Goal>, slice: usize) {
    let mut states = search.states();
    let mut guard = LoopGuard::new("the search to find a new state or end");
    while search.work(slice) == SearchStatus::More {
        guard.count();
        if search.states() > states {
            states = search.states();
            guard.rounds = 0;
        }
    }
}
