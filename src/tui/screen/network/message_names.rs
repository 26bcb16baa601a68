//! What is in flight, in the paper's words, for Network's heading: `1 RequestVote, 3 votes in flight`.

use super::message_signs::is_routine;
use super::{NAME_PADDING, NAME_RESERVED};
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::cluster::event::MessageSummary;
use crate::tui::context::{View, words};
use crate::tui::toolkit::pen::columns;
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

/// The messages in flight, in words.
pub(super) struct MessageNames {
    pub(super) text: String,
    /// There is nothing but heartbeats and their replies.
    pub(super) is_routine: bool,
}

impl MessageNames {
    /// Names as many kinds as fit into `width` columns, and counts the rest: `2 rejections +3`.
    pub(super) fn of(view: &View<'_>, width: u16) -> Self {
        let flight_count = view.cluster.flight_count();
        if !(1..=NAMED_MAX).contains(&flight_count) {
            return Self { text: format!("{flight_count} in flight"), is_routine: true };
        }
        let mut counts: BTreeMap<Name, u64> = BTreeMap::new();
        for flight in view.cluster.messages_in_flight() {
            *counts.entry(Name::of(view, flight)).or_default() += 1;
        }
        let is_routine = counts.keys().all(|name| *name >= Name::Heartbeat);
        // Beside other messages, a heartbeat's reply needs no name of its own.
        if !is_routine && let Some(count) = counts.remove(&Name::HeartbeatReply) {
            *counts.entry(Name::Reply).or_default() += count;
        }
        let is_contested = counts.contains_key(&Name::Refusal) && counts.contains_key(&Name::Vote);
        let name_of = |(name, count): (&Name, &u64)| match name {
            // The short words let both counts fit.
            Name::Vote if is_contested => format!("{count} yes"),
            Name::Refusal if is_contested => format!("{count} no"),
            _ => name.counted(*count),
        };
        let names: Vec<_> = counts.iter().map(name_of).collect();
        // Heartbeats are named beside other messages only if that leaves room for the pane's name.
        let fits_beside_name = columns(&names.join(", ")) + NAME_RESERVED <= width;
        let notable_count = counts.range(..Name::Heartbeat).count();
        let named_max = if is_routine || fits_beside_name { names.len() } else { notable_count };
        // A bare "3 votes" would seem to contradict the votes that the candidate has received.
        let has_votes =
            [Name::Vote, Name::PreVote, Name::Refusal].iter().any(|it| counts.contains_key(it));
        let wordings = (1..=named_max).rev().map(|named| {
            let list = names[..named].join(", ");
            let bare = match counts.values().skip(named).sum::<u64>() {
                0 => list,
                rest => format!("{list} +{rest}"),
            };
            let full = format!("{bare} in flight");
            if has_votes || columns(&full) + NAME_RESERVED <= width + NAME_PADDING {
                full
            } else {
                bare
            }
        });
        let wordings = wordings.chain([format!("{flight_count} in flight")]);
        Self { text: words::first_that_fits(wordings, width), is_routine }
    }
}
