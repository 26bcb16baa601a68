//! The text in which a page stores its open runs, so that they survive a reload.
//!
//! Its parts are separated by zero bytes: the session of each run that was set aside, the word `chaos` if that is on, and
//! the session of the current run.

use super::{RUN_BYTES_MAX, WebPage};
use crate::session::Simulation;
use crate::session::journal::FileChange;
use crate::session::saved::saving::whole_text;
use crate::tui::state::App;

const SEPARATOR: &str = "\0";
const CHAOS: &str = "chaos";

pub(super) struct StoredRuns {
    /// Oldest first, and replayed.
    pub(super) earlier: Vec<Simulation>,
    pub(super) has_chaos: bool,
    /// It is not replayed yet.
    pub(super) current: Option<Simulation>,
}

impl StoredRuns {
    pub(super) fn parse(text: &str) -> Self {
        let (head, current) = text.rsplit_once(SEPARATOR).unwrap_or(("", text));
        let mut earlier: Vec<_> =
            head.split(SEPARATOR).filter_map(Simulation::from_session).collect();
        for simulation in &mut earlier {
            simulation.set_bytes_max(RUN_BYTES_MAX);
            // If the replay fails, the steps up to there are still worth having.
            let _ = simulation.finish_opening();
        }
        Self {
            earlier,
            has_chaos: head.ends_with(CHAOS),
            current: Simulation::from_session(current),
        }
    }
}

/// Keeps the stored text up to date.
#[derive(Default)]
pub(super) struct RunWriter {
    /// The number of bytes before the session of the current run.
    head_len: usize,
    has_chaos: bool,
    /// The count of switches between runs at the last call.
    run_switches: u64,
}

impl RunWriter {
    pub(super) fn write(&mut self, app: &mut App, page: &mut impl WebPage) {
        let has_chaos = app.simulation.chaos().is_some();
        if (has_chaos, app.runs.switch_count()) != (self.has_chaos, self.run_switches) {
            (self.has_chaos, self.run_switches) = (has_chaos, app.runs.switch_count());
            // The stored text is outdated, so write all of it, even if nothing was done in this run.
            app.simulation.journal.forget();
            app.simulation.journal.file = Some(0);
        }
        match app.simulation.take_file_change() {
            Some(FileChange::Whole(session)) => {
                let parts = app.runs.with_work().map(whole_text);
                let parts = parts.chain(has_chaos.then(|| CHAOS.to_owned()));
                let head: String = parts.map(|part| part + SEPARATOR).collect();
                self.head_len = head.len();
                page.keep_run(0, &(head + &session));
            }
            Some(FileChange::Tail { from, text }) => page.keep_run(self.head_len + from, &text),
            None => {}
        }
    }
}
