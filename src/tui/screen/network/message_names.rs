//! What is in flight, in the paper's words, for Network's heading: `4 RequestVote`, `3 votes, 1 refusal`.

use super::message_signs::is_routine;
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::cluster::event::MessageSummary;
use crate::tui::context::{View, words};
use std::collections::BTreeMap;

/// With more messages in flight, they are only counted.
const NAMED_MAX: usize = 1000;

/// The name of a kind of message. The order is that of the heading.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Name {
    TimeoutNow,
    PreVoteRequest,
    PreVote,
    RequestVote,
    Vote,
    Refusal,
    InstallSnapshot,
    Rejection,
    AppendEntries,
    Reply,
    Heartbeat,
    HeartbeatReply,
}

impl Name {
    fn of(view: &View<'_>, flight: &InFlight) -> Self {
        let is_no = MessageSummary::of(&flight.envelope).is_yes() == Some(false);
        match flight.envelope.message.kind() {
            MessageKind::VoteReply | MessageKind::PreVoteReply if is_no => Self::Refusal,
            _ if is_no => Self::Rejection,
            MessageKind::Heartbeat if is_routine(view, flight) => Self::Heartbeat,
            MessageKind::AppendReply if is_routine(view, flight) => Self::HeartbeatReply,
            MessageKind::TimeoutNow => Self::TimeoutNow,
            MessageKind::PreVote => Self::PreVoteRequest,
            MessageKind::PreVoteReply => Self::PreVote,
            MessageKind::Vote => Self::RequestVote,
            MessageKind::VoteReply => Self::Vote,
            MessageKind::Snapshot => Self::InstallSnapshot,
            MessageKind::Append | MessageKind::Heartbeat => Self::AppendEntries,
            MessageKind::AppendReply | MessageKind::SnapshotReply => Self::Reply,
        }
    }

    fn counted(self, count: u64) -> String {
        let (singular, plural) = match self {
            Self::TimeoutNow => ("TimeoutNow", "TimeoutNow"),
            Self::PreVoteRequest => ("PreVote", "PreVote"),
            Self::PreVote => ("pre-vote", "pre-votes"),
            Self::RequestVote => ("RequestVote", "RequestVote"),
            Self::Vote => ("vote", "votes"),
            Self::Refusal => ("refusal", "refusals"),
            Self::InstallSnapshot if count == 1 => return "InstallSnapshot".to_owned(),
            Self::InstallSnapshot => ("InstallSnapshot", "InstallSnapshot"),
            Self::Rejection => ("rejection", "rejections"),
            Self::AppendEntries => ("AppendEntries", "AppendEntries"),
            Self::Reply | Self::HeartbeatReply => ("reply", "replies"),
            Self::Heartbeat => ("heartbeat", "heartbeats"),
        };
        words::count(count, singular, plural)
    }
}

/// The kinds of message in flight, each with its count, most important first.
pub(super) struct MessageNames {
    pub(super) parts: Vec<String>,
    /// There is nothing but heartbeats and their replies, which are named only then.
    pub(super) is_routine: bool,
}

impl MessageNames {
    pub(super) fn of(view: &View<'_>) -> Self {
        let flight_count = view.cluster.flight_count();
        if !(1..=NAMED_MAX).contains(&flight_count) {
            return Self { parts: vec![format!("{flight_count} in flight")], is_routine: true };
        }
        let mut counts = BTreeMap::new();
        for flight in view.cluster.messages_in_flight() {
            *counts.entry(Name::of(view, flight)).or_default() += 1;
        }
        let routine = counts.split_off(&Name::Heartbeat);
        let is_routine = counts.is_empty();
        let shown = if is_routine { routine } else { counts };
        Self {
            parts: shown.into_iter().map(|(name, count)| name.counted(count)).collect(),
            is_routine,
        }
    }

    /// As many kinds as fit, and at least one.
    pub(super) fn text(&self, width: u16, more: char) -> String {
        let fewer = (1..self.parts.len()).rev();
        let shortened = fewer.map(|count| format!("{}{more}", self.parts[..count].join(", ")));
        words::first_that_fits(std::iter::once(self.parts.join(", ")).chain(shortened), width)
    }
}
