//! What there is to see of a cluster at one moment, as a plain value. It has no sizes, cells or colours.
//!
//! [`Picture`] has a [`Row`] for each server, with its [`Log`] and its [`Store`]. Between the rows is the [`Network`].
//!
//! Whatever is in a picture may be shown. A fact that a question or a role play hides is absent, and so is one that the
//! source does not have. [`crate::tui::view_model::picture`] builds pictures, and makes those decisions. A picture borrows
//! nothing but what users wrote, such as keys and values. That text is neither escaped nor shortened.

mod comparison;
mod count;
mod log;
mod network;
mod notice;
mod request;
mod row;
mod store;

pub use crate::sim::explain::facts::links::LinkFault;
pub use crate::sim::explain::facts::reach::Direction;
pub use comparison::{Check, Compared, Comparison, NextIndexMove, PrevEntry};
pub use count::{Count, Voters};
pub use log::{Content, Deleted, Log, Tile, TileMarks};
pub use network::{Message, Network, Transit, Wire};
pub use notice::{Clock, Notice, Pace};
pub use request::{Answer, ClientRequest, Obstacle, RequestState, Wait};
pub use row::{
    Condition, CutOff, FollowerProgress, Row, Status, Timer, TimerState, Vote, VoteFate,
};
pub use store::{Session, Store, Stores, Value};

use crate::raft::ids::{Index, NodeId};
use crate::raft::transport::MessageNumber;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Picture<'a> {
    pub source: Source,
    /// In server order.
    pub rows: Vec<Row<'a>>,
    /// The highest index that is known to be committed.
    pub committed: Index,
    pub comparison: Option<Comparison>,
    /// Sentences about the deletions that are the latest news: what was deleted, and why.
    pub deletion_news: Vec<String>,
    pub network: Network,
    pub stores: Stores<'a>,
    /// Up to three requests, most important first.
    pub requests: Vec<ClientRequest<'a>>,
    /// How many further requests are waiting.
    pub unlisted_requests: usize,
    pub clock: Option<Clock>,
    /// Most important first.
    pub notices: Vec<Notice>,
    pub selection: Option<Selection>,
}

/// Where the facts come from.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Source {
    #[default]
    Run,
    /// Logs as a user wrote them, which no cluster may be able to reach. Their indexes begin after `skipped`.
    GivenLogs { skipped: Index },
}

/// What keys act on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Selection {
    pub server: NodeId,
    /// An index of that server's log.
    pub index: Option<Index>,
    pub message: Option<MessageNumber>,
}

impl Picture<'_> {
    /// The end of the longest log.
    pub fn last_index(&self) -> Index {
        self.rows.iter().map(|row| row.log.last_index).max().unwrap_or_default()
    }
}
