//! The short form of a refusal's reason, which fits on one line with the refusal.

use crate::raft::ids::{NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::{Wording, log_difference};
use crate::raft::node::event::{AppendDenial, ChangeDenial, CommitHold, PrevoteDenial, VoteDenial};
use crate::sim::cluster::event::{ClusterEvent, Fact, Outcome, Refusal};

pub(crate) struct ShortReason {
    /// The text after the colon, such as `it has no #5`.
    pub(crate) text: String,
    /// Whether `text` has every fact of the event's full reason.
    pub(crate) is_complete: bool,
    /// The rest of the full reason, if that begins with `text`.
    pub(crate) evidence: Option<String>,
}

fn complete(text: impl Into<String>) -> ShortReason {
    ShortReason { text: text.into(), is_complete: true, evidence: None }
}

fn partial(text: impl Into<String>) -> ShortReason {
    ShortReason { text: text.into(), is_complete: false, evidence: None }
}

/// Returns a reason that is short enough to share a line with the refusal. `None` if the event is not a refusal.
pub(super) fn short_reason(
    event: &ClusterEvent,
    wording: Wording,
    full_reason: &str,
) -> Option<ShortReason> {
    let is_one_server = wording.plural.is_empty();
    // These words agree in number with the servers that the sentence is about.
    let Wording { it, is, has, .. } = wording;
    let reason = match event.fact {
        Fact::Node(decision) => match decision {
            Event::AppendRefused { prev: LogPosition { index, term }, why, .. } => match why {
                AppendDenial::StaleTerm { theirs, .. } => stale_term(theirs),
                AppendDenial::TooShort { .. } => complete(format!("{it} {has} no #{index}")),
                AppendDenial::Conflict { mine } => {
                    complete(format!("#{index} has term {mine}, not {term}"))
                }
            },
            Event::VoteDenied { to: candidate, why, .. } => match why {
                VoteDenial::StaleTerm { theirs } => stale_term(theirs),
                VoteDenial::AlreadyVoted { to } if Some(to) == event.node && is_one_server => {
                    complete("it voted for itself")
                }
                VoteDenial::AlreadyVoted { to } => complete(format!("{it} voted for {to}")),
                VoteDenial::LogBehind { mine, theirs } => {
                    log_behind(candidate, theirs, mine, wording)
                }
            },
            Event::PrevoteDenied { to, why: PrevoteDenial::LogBehind { mine, theirs }, .. } => {
                log_behind(to, theirs, mine, wording)
            }
            Event::CommitHeld { index, term, why: CommitHold::OldTerm { current }, .. } => {
                partial(format!("#{index} is from term {term}, not {current}"))
            }
            Event::PrevoteDenied { .. }
            | Event::RequestIgnored { .. }
            | Event::PromiseKept { .. }
            | Event::ReadIndexRefused { .. }
            | Event::CampaignRefused { .. }
            | Event::VoteIgnored { .. }
            | Event::PrevoteIgnored { .. }
            | Event::AppendIgnored { .. }
            | Event::SnapshotIgnored { .. }
            | Event::StrangerIgnored { .. }
            | Event::Implausible { .. } => complete(full_reason),
            _ => return None,
        },
        Fact::Answered { outcome: Outcome::Refused(why), .. } => match why {
            Refusal::NotLeader(_) => partial(format!("{it} {is} not the leader")),
            Refusal::Transferring(to) => complete(format!("it is handing over to {to}")),
            Refusal::Outdated(_) => partial("a later command is already done"),
            Refusal::Down => complete("it is down"),
            Refusal::Members(ChangeDenial::Pending { index }) => {
                partial(format!("it has not committed #{index}"))
            }
            Refusal::Members(ChangeDenial::Joint) => partial("it is still in C_old,new"),
            Refusal::Members(ChangeDenial::OwnTerm { term }) => {
                partial(format!("it has no commit in term {term}"))
            }
            Refusal::Members(ChangeDenial::Behind { node, .. }) => {
                partial(format!("{node} may be behind"))
            }
            Refusal::Members(ChangeDenial::Silent { node }) => {
                partial(format!("{node} has been silent"))
            }
            Refusal::NoLeader
            | Refusal::NoVote(_)
            | Refusal::Members(_)
            | Refusal::NoReadIndex(_) => complete(full_reason),
        },
        _ => return None,
    };
    match event.off {
        Some(rule) => Some(partial(format!("{} is off", rule.row().word))),
        None => Some(reason),
    }
}

fn stale_term(term: Term) -> ShortReason {
    partial(format!("term {term} is stale"))
}

/// Describes a vote that was refused because of the candidate's log. The full wording is
/// [`compared_as`](crate::raft::node::event::words::compared_as).
fn log_behind(
    candidate: NodeId,
    theirs: LogPosition,
    mine: LogPosition,
    wording: Wording,
) -> ShortReason {
    let comparison = if theirs.term == mine.term { "shorter" } else { "behind" };
    let evidence = Some(log_difference(theirs, mine, wording));
    ShortReason { evidence, ..partial(format!("{candidate}'s log is {comparison}")) }
}
