//! Starts the search of `find`, and carries out the path that it finds.

use super::{Simulation, StatementOutcome};
use crate::session::parts::finding::{PathSearch, parse_search};
use crate::sim::search::Moves;

const NO_SEARCH_WITH_LEASES: &str =
    "`find` stops all clocks, so a lease would never run out: `set lease off` first";

impl Simulation {
    /// Starts a search for the condition in `line`. Visits at most `states` states, unless the line ends in `max N`.
    /// The error is a message for the user.
    #[doc(hidden)]
    pub fn find(&mut self, line: &str, states: usize) -> Result<(), String> {
        self.check_searchable()?;
        let (condition, budget) =
            parse_search(line, states, self.view(), &self.setup, &self.names)?;
        self.player.end_auto_ticks();
        let run = self.outlook().trial_copy();
        let bytes_max = self.history.bytes_max();
        self.player.start_search(PathSearch::new(
            condition,
            Moves::by_hand(),
            &run,
            bytes_max,
            budget,
        ));
        Ok(())
    }

    /// Fails if leases are on, because `find` stops all clocks.
    pub(crate) fn check_searchable(&self) -> Result<(), &'static str> {
        if self.view().setup().node.lease { Err(NO_SEARCH_WITH_LEASES) } else { Ok(()) }
    }

    pub(crate) fn current_search(&self) -> Option<&PathSearch> {
        self.player.search()
    }

    /// Continues the search, and at its end queues the path that it found.
    pub(super) fn continue_search(&mut self, steps: usize) -> Option<StatementOutcome> {
        let search = self.player.continue_search(steps)?;
        let result = search.result();
        if search.checks_claim() {
            self.judge_claim(&result);
            return Some(StatementOutcome::Done);
        }
        if !result.way.is_empty() {
            let has_woken_servers = self.prepare_user_action();
            for (index, action) in result.way.iter().enumerate() {
                let undo_with_previous = has_woken_servers || index > 0;
                self.player.queue_action(action.clone(), undo_with_previous);
            }
        }
        Some(StatementOutcome::SearchEnded(result))
    }
}
