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
mod notices;
mod requests;
mod rows;
pub(super) mod status;
mod stores;
pub(crate) mod timers;

pub(crate) use given_logs::of_given_logs;

use super::View;
use crate::raft::ids::Index;
use crate::raft::node::Tally;
use crate::tui::toolkit::picture::{Count, Picture, Selection, Source};

/// How much of the logs and the stores a picture holds.
#[derive(Clone, Copy, Debug)]
pub struct Scope {
    /// Each log gives its last `entries_max` entries up to this index, or up to its end.
    pub through: Option<Index>,
    pub entries_max: u64,
    pub keys_max: usize,
    /// Set for a drawing with one bracket below the committed indexes of all logs. Conflicts are then reported even at a
    /// question, because the bracket would otherwise mark them as committed.
    pub brackets_committed: bool,
}

impl Scope {
    /// The newest entries of each log, and the most important keys.
    pub const fn newest(entries_max: u64, keys_max: usize) -> Self {
        Self { through: None, entries_max, keys_max, brackets_committed: false }
    }
}

impl<'a> View<'a> {
    pub fn picture(&self, scope: Scope) -> Picture<'a> {
        let stores = self.stores(scope);
        let (requests, unlisted_requests) = self.requests();
        Picture {
            source: Source::Run,
            rows: self.seen_nodes().map(|node| self.server_row(node, &stores, scope)).collect(),
            committed: self.committed(),
            comparison: self.comparison().cloned(),
            deletion_news: self.deletion_sentences(),
            network: self.network(),
            stores,
            requests,
            unlisted_requests,
            clock: Some(self.shown_clock()),
            notices: self.notices(),
            selection: self.selection(),
        }
    }

    /// A tally, as far as it may be shown.
    fn count(&self, tally: Tally) -> Count {
        let count = Count::of(tally);
        if self.shows().majority { count } else { count.without_majority() }
    }

    fn selection(&self) -> Option<Selection> {
        let server = self.selected().id();
        (self.shows().selection && self.sees(server)).then(|| Selection {
            server,
            index: self.chosen_index(),
            message: self.listed_number(),
        })
    }
}
