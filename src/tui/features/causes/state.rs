//! Where the user is in the feed, and the why-question whose answers are open.

use crate::raft::ids::NodeId;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::sim::history::Moment;
use crate::tui::feed::filter::FeedFilter;

#[derive(Clone, Debug)]
pub struct CausesState {
    pub(super) walk: Option<CauseWalk>,
    pub(super) filter: FeedFilter,
    follows_newest: bool,
}

impl Default for CausesState {
    fn default() -> Self {
        Self { walk: None, filter: FeedFilter::Off, follows_newest: true }
    }
}

impl CausesState {
    /// The current event of a cause walk.
    pub(crate) fn walk_event(&self) -> Option<&ClusterEvent> {
        self.walk.as_ref().map(|walk| &walk.event)
    }

    pub fn filter(&self) -> &FeedFilter {
        &self.filter
    }

    /// Whether the logs and the feed scroll to their newest entries.
    pub fn follows_newest(&self) -> bool {
        self.follows_newest
    }

    pub fn set_follows_newest(&mut self, follows_newest: bool) {
        self.follows_newest = follows_newest;
    }

    /// Ends the walk, and returns to the newest event. Returns whether the Now pane was on an earlier one.
    pub(crate) fn follow_newest(&mut self) -> bool {
        self.walk = None;
        !std::mem::replace(&mut self.follows_newest, true)
    }
}

/// A cause walk: the user steps from an event to its cause, and back.
#[derive(Clone, Debug)]
pub(super) struct CauseWalk {
    /// The current event.
    pub(super) event: ClusterEvent,
    /// The events visited before it, most recent last.
    pub(super) trail: Vec<EventId>,
}

/// A why-question, with its answers.
#[derive(Clone, Debug)]
pub struct Question {
    pub(super) subject: Subject,
    pub(super) answers: Vec<Answer>,
    /// The moment for which the answers were computed.
    pub(super) answered_at: Moment,
}

impl Question {
    pub(crate) fn subject(&self) -> &Subject {
        &self.subject
    }

    pub fn answers(&self) -> &[Answer] {
        &self.answers
    }
}

/// What a why-question is about.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Subject {
    /// Everything about a server's state.
    About(NodeId),
    Question(WhyQuestion),
    /// The outcome of a line of statements.
    WhatIf(String),
    /// The causes of a past event, which do not change.
    Past(Answer),
}
