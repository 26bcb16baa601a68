//! The filter of the Now pane: which events of the feed get a row.

use crate::raft::ids::NodeId;
use crate::raft::node::event::words::Wording;
use crate::raft::text::visible_bytes;
use crate::session::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::action::RequestTarget;
use crate::sim::cluster::event::{EVENTS, Fact};
use crate::sim::explain::wording::names::request_as_noun;
use crate::sim::explain::wording::{Circumstances, describe};
use crate::sim::play::typed_server;
use std::fmt;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum FeedFilter {
    #[default]
    Off,
    Node(NodeId),
    /// Events of one kind, named by a word of [`EVENTS`].
    Kind(&'static str),
    /// Events whose sentence contains this text.
    Text(String),
}

impl FeedFilter {
    /// Parses a filter: `off`, a server, an event kind, or text to search for.
    pub(crate) fn read(text: &str) -> Self {
        let text = text.trim();
        let word = text.to_ascii_lowercase();
        if matches!(word.as_str(), "" | "off" | "all") {
            return Self::Off;
        }
        // `leader` is a kind of event here.
        if let Some(RequestTarget::Node(node)) = typed_server::parse(text) {
            return Self::Node(node);
        }
        match EVENTS.iter().find(|row| row.word == word) {
            Some(kind) => Self::Kind(kind.word),
            None => Self::Text(text.to_owned()),
        }
    }

    pub(crate) fn shows(&self, event: &ClusterEvent, simulation: &Simulation) -> bool {
        match self {
            Self::Off => true,
            Self::Node(node) => event.node == Some(*node),
            Self::Kind(word) => event.fact.word() == *word,
            Self::Text(text) => mentions(event, text, simulation),
        }
    }
}

/// Whether any wording of an event contains this text, ignoring case.
pub(crate) fn mentions(event: &ClusterEvent, text: &str, simulation: &Simulation) -> bool {
    let has_text = |sentence: &str| contains_ignoring_case(sentence, text);
    let in_full = |bytes: &[u8]| visible_bytes(bytes).into_owned();
    // The sentence clips a request, and may leave out its number.
    if let Fact::Asked { request, .. } | Fact::Answered { request, .. } = event.fact
        && let Some(content) = simulation.request(request)
        && has_text(&format!("{} {request}", request_as_noun(content, &in_full)))
    {
        return true;
    }
    let description = describe(event, simulation, Wording::ONE);
    has_text(&description.explanation.to_string())
        || description.refusal.is_some_and(|reason| has_text(&reason.text))
}

pub(crate) fn contains_ignoring_case(text: &str, part: &str) -> bool {
    text.to_lowercase().contains(&part.to_lowercase())
}

impl fmt::Display for FeedFilter {
    /// Writes nothing if the filter is off.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => Ok(()),
            Self::Node(node) => node.fmt(f),
            Self::Kind(word) => f.write_str(word),
            Self::Text(text) => write!(f, "\"{text}\""),
        }
    }
}
