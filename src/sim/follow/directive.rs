//! Parses and prints directives: rare inputs that a server records as text, in an [`Item::Statement`].

use super::record::Item;
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::{ChangeKind, MemberChange};
use std::fmt;
use std::sync::Arc;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Directive {
    /// The number of the server's `Behaviour`. `Behaviour`, `Flow`, `Run` and `Base` are recorded right after an
    /// [`Item::Start`], and apply until that process ends.
    Behaviour(u64),
    /// The server's own limits on entries per append, and on appends in flight.
    Flow { batch: u64, inflight: u64 },
    /// The number of the run that the record belongs to.
    Run(u64),
    /// The last index of the snapshot that preceded the log at startup.
    Base(Index),
    /// The server has taken a snapshot up to this index.
    Snapshot(Index),
    /// The leader was asked to hand its leadership to this server.
    Transfer(NodeId),
    /// A membership change, with the address if the server is new.
    Change(MemberChange, Option<Arc<str>>),
    /// The server dropped this snapshot message, because it was already sending a snapshot to that peer.
    Unsent { to: NodeId, number: u64 },
    /// The server stopped recording for this reason, but kept running.
    End(String),
}

impl Directive {
    pub(crate) fn read(text: &str) -> Option<Self> {
        let (verb, arguments) = text.split_once(' ')?;
        if verb == "end" {
            return Some(Self::End(arguments.to_owned()));
        }
        let (first, second) = match arguments.split_once(' ') {
            Some((first, second)) => (first, Some(second)),
            None => (arguments, None),
        };
        let number = first.parse().ok()?;
        let node = NodeId(number);
        let change = |kind| Self::Change(MemberChange { what: kind, node }, second.map(Arc::from));
        Some(match (verb, second) {
            ("behaviour", None) => Self::Behaviour(number),
            ("flow", Some(inflight)) => {
                Self::Flow { batch: number, inflight: inflight.parse().ok()? }
            }
            ("run", None) => Self::Run(number),
            ("base", None) => Self::Base(Index(number)),
            ("snapshot", None) => Self::Snapshot(Index(number)),
            ("transfer", None) => Self::Transfer(node),
            ("learner", _) => change(ChangeKind::Learner),
            ("promote", None) => change(ChangeKind::Promote),
            ("remove", None) => change(ChangeKind::Remove),
            ("unsent", Some(message)) => Self::Unsent { to: node, number: message.parse().ok()? },
            _ => return None,
        })
    }

    pub(crate) fn from_item(item: &Item) -> Option<Self> {
        if let Item::Statement(text) = item { Self::read(text) } else { None }
    }
}

impl fmt::Display for Directive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Behaviour(number) => write!(f, "behaviour {number}"),
            Self::Flow { batch, inflight } => write!(f, "flow {batch} {inflight}"),
            Self::Run(number) => write!(f, "run {number}"),
            Self::Base(index) => write!(f, "base {index}"),
            Self::Snapshot(index) => write!(f, "snapshot {index}"),
            Self::Transfer(to) => write!(f, "transfer {}", to.0),
            Self::Change(MemberChange { what: kind, node }, address) => {
                write!(f, "{} {}", <&str>::from(kind), node.0)?;
                if let Some(address) = address {
                    write!(f, " {address}")?;
                }
                Ok(())
            }
            Self::Unsent { to, number } => write!(f, "unsent {} {number}", to.0),
            Self::End(reason) => write!(f, "end {reason}"),
        }
    }
}

impl From<Directive> for Item {
    fn from(directive: Directive) -> Self {
        Self::Statement(directive.to_string())
    }
}
