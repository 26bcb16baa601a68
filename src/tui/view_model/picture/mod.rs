//! Builds the [`Picture`] of a view. This is where a question or a role play takes facts out of the picture, as
//! `View::shows` says.
//!
//! The cost depends on the [`Scope`] and on the number of servers. Logs and stores are searched by bisection, never read
//! whole. A pane that needs only one fact calls the builder's method for it.

mod comparison;
pub(crate) mod deletions;
mod given_logs;
pub(crate) mod log_check;
mod logs;
mod network;
mod next_index;
mod notices;
mod placing;
mod requests;
mod rows;
pub(super) mod status;
mod stores;
pub(crate) mod timers;
mod window;

pub(crate) use given_logs::of_given_logs;

use super::View;
use crate::raft::ids::Index;
use crate::raft::node::Tally;
use crate::tui::toolkit::picture::{Count, Picture, Selection, Source, fit};

/// How much of the logs and the stores a picture holds.
#[derive(Clone, Copy, Debug)]
pub struct Scope {
    /// Each log gives its last `entries_max` entries up to this index, or up to its end.
    pub through: Option<Index>,
    pub entries_max: u64,
    /// Every log gives the same indexes instead: the last `entries_max` of the longest log, and those around each entry
    /// that is chosen, compared, conflicting, deleted or pointed at.
    pub is_aligned: bool,
    pub keys_max: usize,
    /// Set for a drawing with one bracket below the committed indexes of all logs. Conflicts are then reported even at a
    /// question, because the bracket would otherwise mark them as committed.
    pub brackets_committed: bool,
}

impl Scope {
    /// The newest entries of each log, and the most important keys.
    pub const fn newest(entries_max: u64, keys_max: usize) -> Self {
        Self { through: None, entries_max, is_aligned: false, keys_max, brackets_committed: false }
    }

    /// What the rows need. They show no keys.
    pub const ROWS: Self = Self { is_aligned: true, ..Self::newest(fit::ENTRIES_MAX, 0) };
}

impl<'a> View<'a> {
    pub fn picture(&self, scope: Scope) -> Picture<'a> {
        let stores = self.stores(scope);
        let (requests, unlisted_requests) = self.requests();
        let aligned = scope.is_aligned.then(|| self.aligned_indexes(scope.entries_max));
        let row = |node| {
            let log = self.log(node, scope, aligned.as_deref());
            self.server_row(node, log, &stores)
        };
        let mut rows: Vec<_> = self.seen_nodes().map(row).collect();
        self.add_refusals(&mut rows);
        Picture {
            source: Source::Run,
            rows,
            committed: self.committed(),
            comparison: self.comparison().cloned(),
            deletion_news: self.deletion_sentences(),
            network: self.network(),
            stores,
            requests,
            unlisted_requests,
            clock: self.shown_clock(),
            notices: self.notices(),
            selection: self.selection(),
            subject: self.subject_number(),
        }
    }

    /// A tally, as far as it may be shown.
    fn count(&self, tally: Tally) -> Count {
        let count = Count::of(tally);
        if self.shows().majority { count } else { count.without_majority() }
    }

    fn selection(&self) -> Option<Selection> {
        let server = self.selected().id();
        (self.shows().selection && self.sees(server))
            .then(|| Selection { server, index: self.chosen_index() })
    }
}
