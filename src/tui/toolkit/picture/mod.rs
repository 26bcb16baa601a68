//! What there is to see of a cluster at one moment, as a plain value. It has no sizes, cells or colours.
//!
//! [`Picture`] has a [`Row`] for each server, with its [`Log`] and its [`Store`]. Between the rows is the [`Network`].
//!
//! Whatever is in a picture may be shown. A fact that a question or a role play hides is absent, and so is one that the
//! source does not have. [`crate::tui::view_model::picture`] builds pictures, and makes those decisions. A picture borrows
//! nothing but what users wrote, such as keys and values. That text is neither escaped nor shortened.
//!
//! To draw a picture, [`fit`] its parts into areas, and [`paint()`] what is [`placed`] there.

mod comparison;
mod count;
pub mod fit;
mod log;
mod network;
mod notice;
mod paint;
pub mod placed;
mod request;
mod row;
mod store;

pub use crate::sim::explain::facts::links::LinkFault;
pub use crate::sim::explain::facts::reach::Direction;
pub use comparison::{Check, Compared, Comparison, NextIndexMove, PrevEntry};
pub use count::{Count, Voters};
pub use log::{Certainty, Content, Deleted, Log, Tile, TileMarks};

pub use network::{Message, Network, Transit, Wire};
pub use notice::{Clock, Notice, Pace};
pub use paint::paint;
pub use request::{Answer, ClientRequest, Obstacle, RequestState, Wait};
pub use row::{
    Condition, CutOff, FollowerProgress, Row, Status, Tag, Timer, TimerState, Vote, VoteFate,
};
pub use store::{Store, Stores};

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
    /// The message that the user has chosen, or that a step or a page is about.
    pub subject: Option<MessageNumber>,
}

/// Where the facts come from.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Source {
    #[default]
    Run,
    /// Logs as a user wrote them, which no cluster may be able to reach. Their indexes begin after `skipped`.
    GivenLogs { skipped: Index },
    /// What the lines of another Raft's trace prove. The trace adds `origin` to every index.
    Trace { origin: i64 },
}

/// What keys act on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Selection {
    pub server: NodeId,
    /// An index of that server's log.
    pub index: Option<Index>,
}

impl<'a> Picture<'a> {
    pub fn row(&self, server: NodeId) -> Option<&Row<'a>> {
        self.rows.iter().find(|row| row.server == server)
    }

    /// What sentences call a server. It need not have a row.
    pub(crate) fn name(&self, server: NodeId) -> String {
        self.row(server).map_or_else(|| server.to_string(), |row| row.name.clone())
    }

    /// An index as its source writes it.
    pub(crate) fn written(&self, index: Index) -> i128 {
        let origin = if let Source::Trace { origin } = self.source { origin } else { 0 };
        i128::from(index.0) + i128::from(origin)
    }

    /// `#4`, or `#4-7`.
    pub(crate) fn written_range(&self, first: Index, last: Index) -> String {
        let start = format!("#{}", self.written(first));
        if first == last { start } else { format!("{start}-{}", self.written(last)) }
    }

    pub(crate) fn is_trace(&self) -> bool {
        matches!(self.source, Source::Trace { .. })
    }

    /// The end of the longest log.
    pub fn last_index(&self) -> Index {
        self.rows.iter().map(|row| row.log.last_index).max().unwrap_or_default()
    }
}
