//! The messages of a picture as the wires and the ring show them: their order, their words and their ink.

use crate::raft::ids::{Index, Term, Tick};
use crate::raft::transport::{AppendOutcome, MessageKind};
use crate::sim::cluster::event::MessageSummary;
use crate::tui::toolkit::picture::placed::Ink;
use crate::tui::toolkit::picture::{Compared, Message, Picture, Row, Transit, Wire};

/// A message, with the wire that it travels on.
pub(super) struct WireMessage<'a> {
    pub(super) wire: &'a Wire,
    pub(super) message: &'a Message,
    pub(super) is_chosen: bool,
    /// The picture is about another message.
    is_beside_chosen: bool,
    is_receiver_down: bool,
}

/// The messages that are drawn, most important first: the chosen one, then the notable ones in the order of arrival.
/// A message that is lost to a split is left out, as is a routine one that is lost to a cut or a crash, because
/// the picture shows that fault already.
pub(super) fn in_order<'a>(picture: &'a Picture<'a>) -> Vec<WireMessage<'a>> {
    let mut traffic = Vec::new();
    for wire in &picture.network.wires {
        for message in &wire.messages {
            let is_chosen = picture.subject == Some(message.number);
            let is_beside_chosen = picture.subject.is_some() && !is_chosen;
            let is_receiver_down = picture.row(wire.to).is_some_and(Row::is_down);
            let item = WireMessage { wire, message, is_chosen, is_beside_chosen, is_receiver_down };
            let is_doomed = wire.fault.is_some() || is_receiver_down;
            let is_explained =
                (message.is_routine && is_doomed) || picture.network.separates(wire.from, wire.to);
            if item.is_chosen || !(item.is_lost() && is_explained) {
                traffic.push(item);
            }
        }
    }
    traffic.sort_by_key(|item| {
        let due = match item.message.transit {
            Transit::Moving { due, .. } => due,
            Transit::Held | Transit::Arrived | Transit::Lost => Tick(u64::MAX),
        };
        let Message { is_routine, contents, number, .. } = item.message;
        (!item.is_chosen, *is_routine, contents.is_none(), item.is_lost(), due, *number)
    });
    traffic
}

/// A fraction from 0 to 1 of a length, in whole cells.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is clamped")]
pub(super) fn part_of(length: u16, fraction: f64) -> u16 {
    (f64::from(length) * fraction.clamp(0.0, 1.0)).round() as u16
}

impl WireMessage<'_> {
    pub(super) fn is_lost(&self) -> bool {
        self.message.transit == Transit::Lost
    }

    /// Whether both are notable messages of one kind on one wire, such as a message and its copy.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let likeness = |it: &Self| (it.wire.from, it.wire.to, it.message.kind);
        likeness(self) == likeness(other) && !self.message.is_routine && !self.is_lost()
    }

    pub(super) fn is_refusal(&self) -> bool {
        use MessageSummary::{AppendReply, PreVoteReply, ReadIndexReply, RoundReply, VoteReply};
        matches!(
            self.message.contents.map(|(_, summary)| summary),
            Some(
                VoteReply(false)
                    | PreVoteReply { granted: false, .. }
                    | AppendReply { outcome: AppendOutcome::Refused { .. }, .. }
                    | RoundReply { outcome: AppendOutcome::Refused { .. }, .. }
                    | ReadIndexReply { index: None, .. }
            )
        )
    }

    /// The term whose colour it has. A pre-vote belongs to no term yet.
    pub(super) fn term(&self) -> Term {
        let is_pre_vote =
            matches!(self.message.kind, MessageKind::PreVote | MessageKind::PreVoteReply);
        self.message.contents.filter(|_| !is_pre_vote).map_or(Term::ZERO, |(term, _)| term)
    }

    pub(super) fn ink(&self) -> Ink {
        if self.is_chosen {
            Ink::Subject
        } else if self.is_receiver_down && !self.is_lost() {
            Ink::Faint
        } else if self.is_beside_chosen {
            Ink::Label
        } else if self.is_lost() || self.is_refusal() {
            Ink::Alert
        } else {
            Ink::Term(self.term())
        }
    }

    /// The wordings of its label, longest first. Empty if it needs none.
    pub(super) fn words(&self, picture: &Picture<'_>) -> Vec<String> {
        let fixed = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect();
        let entry = |index: Index| picture.written_range(index, index);
        if self.message.is_routine && !self.is_chosen {
            return Vec::new();
        }
        let Some((_, summary)) = self.message.contents else {
            let is_vote =
                matches!(self.message.kind, MessageKind::VoteReply | MessageKind::PreVoteReply);
            return if is_vote || (self.message.kind.is_reply() && self.is_chosen) {
                fixed(&["reply"])
            } else {
                Vec::new()
            };
        };
        match summary {
            _ if self.is_refusal() => fixed(&["no"]),
            MessageSummary::Vote(_) | MessageSummary::VoteInTransfer(_) => fixed(&["vote?"]),
            MessageSummary::PreVote(_) => fixed(&["pre-vote?", "pre?"]),
            MessageSummary::VoteReply(_) | MessageSummary::PreVoteReply { .. } => fixed(&["yes"]),
            MessageSummary::Append { prev, count: 0, .. } if self.is_checked(picture) => {
                vec![format!("check {}", entry(prev.index)), "check".to_owned()]
            }
            MessageSummary::Append { count: 0, .. } => fixed(&["heartbeat", "beat"]),
            MessageSummary::Append { prev, count, .. } => {
                vec![picture.written_range(prev.index.next(), prev.index.plus(count))]
            }
            MessageSummary::RoundHeartbeat { .. } => fixed(&["confirm?", "lead?"]),
            MessageSummary::AppendReply {
                prev,
                outcome: AppendOutcome::Accepted { match_index },
            } if match_index > prev => {
                vec![format!("has {}", entry(match_index)), "ok".to_owned()]
            }
            MessageSummary::AppendReply { .. }
            | MessageSummary::RoundReply { .. }
            | MessageSummary::SnapshotReply(_) => fixed(&["ok"]),
            MessageSummary::Snapshot(_) => fixed(&["snapshot", "snap"]),
            MessageSummary::TimeoutNow => fixed(&["take over", "lead!"]),
            MessageSummary::ReadIndex(_) => fixed(&["read index?", "read?"]),
            MessageSummary::ReadIndexReply { index, .. } => {
                let entry = entry(index.unwrap_or_default());
                vec![format!("read at {entry}"), format!("at {entry}")]
            }
        }
    }

    /// Whether the picture shows the consistency check that this append will cause.
    fn is_checked(&self, picture: &Picture<'_>) -> bool {
        picture.comparison.as_ref().is_some_and(|comparison| {
            let Compared::Append { checks, .. } = &comparison.compared else { return false };
            comparison.sender == self.wire.from
                && checks.iter().any(|it| it.follower == self.wire.to && it.result.is_none())
        })
    }
}
