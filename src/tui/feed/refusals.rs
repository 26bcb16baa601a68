//! The window's short wordings of refusals: [`short_reason`] for the Why pane, [`log_behind_notes`] for the Logs pane,
//! and [`refused_request_status`] for the lists of client requests.
//!
//! Keep them consistent with the full wordings in [`crate::raft::node::event`] and [`crate::sim::cluster::event`]. The
//! Logs pane's wording of a failed consistency check is in `view_model/log_check.rs`.

use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::{Wording, log_difference};
use crate::raft::node::event::{AppendDenial, ChangeDenial, CommitHold, PrevoteDenial, VoteDenial};
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::sim::cluster::event::{Fact, Outcome, Refusal};
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::explain_as;

/// The most events that are searched for the refusals of an election.
const EVENTS_SEARCHED_MAX: usize = 256;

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
pub(crate) fn short_reason(event: &ClusterEvent, wording: Wording) -> Option<ShortReason> {
    let is_one_server = wording.plural.is_empty();
    // These words agree in number with the servers that the sentence is about.
    let Wording { it, is, has, .. } = wording;
    let full_reason = || complete(explain_as(event, wording).because);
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
            | Event::CampaignRefused { .. }
            | Event::VoteIgnored { .. }
            | Event::PrevoteIgnored { .. }
            | Event::AppendIgnored { .. }
            | Event::SnapshotIgnored { .. }
            | Event::StrangerIgnored { .. }
            | Event::Implausible { .. } => full_reason(),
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
            Refusal::Members(ChangeDenial::OwnTerm { term }) => {
                partial(format!("it has no commit in term {term}"))
            }
            Refusal::Members(ChangeDenial::Behind { node, .. }) => {
                partial(format!("{node} may be behind"))
            }
            Refusal::Members(ChangeDenial::Silent { node }) => {
                partial(format!("{node} has been silent"))
            }
            Refusal::NoLeader | Refusal::NoVote(_) | Refusal::Members(_) => full_reason(),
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

/// Returns a note for each voter that has refused a candidate whose log is behind, while the election is undecided.
/// Each note has several wordings, longest first.
pub(crate) fn log_behind_notes(simulation: &Simulation) -> Vec<(NodeId, Vec<String>)> {
    let Some(election) = simulation.undecided_election() else { return Vec::new() };
    let newest_first = simulation.feed().newest_first().take(EVENTS_SEARCHED_MAX);
    let refusals: Vec<_> = newest_first
        .filter_map(|event| match event.fact {
            Fact::Node(Event::VoteDenied {
                to, term, why: VoteDenial::LogBehind { .. }, ..
            }) if term == election.term => Some((event.node?, to)),
            _ => None,
        })
        .collect();
    let note = |node: NodeView<'_>| {
        let own_refusals = refusals.iter().filter(|(voter, _)| *voter == node.id());
        let refused: NodeSet = own_refusals.map(|(_, candidate)| *candidate).collect();
        let refusal = format!("refused {}", join_with("and", refused.iter()));
        let reason =
            if refused.len() == 1 { "whose log is behind" } else { "whose logs are behind" };
        let sentence = format!("{} {refusal}, {reason}", node.id());
        let wordings = vec![sentence, refusal, format!("no to {}", refused.listed())];
        let is_current = !refused.is_empty() && node.hard_state().term == election.term;
        is_current.then_some((node.id(), wordings))
    };
    simulation.view().nodes().filter_map(note).collect()
}

/// Describes a refused client request in the past tense, because its status stays on screen while the cluster moves on.
pub(crate) fn refused_request_status(why: Refusal, server: &str) -> String {
    match why {
        Refusal::NotLeader(Some(leader)) => format!("refused: {server} was following {leader}"),
        Refusal::NotLeader(None) => format!("refused: {server} knew no leader"),
        Refusal::Transferring(to) => format!("refused: {server} was handing over to {to}"),
        Refusal::Outdated(last) => format!("refused: this client was already at command {last}"),
        Refusal::NoVote(to) => format!("refused: {to} had no vote"),
        Refusal::Members(why) => format!("refused: {}", change_denial_text(why, server)),
        Refusal::Down => format!("refused: {server} was down"),
        Refusal::NoLeader => "refused: there was no leader".to_owned(),
    }
}

fn change_denial_text(why: ChangeDenial, leader: &str) -> String {
    match why {
        ChangeDenial::Pending { index } => {
            format!("{leader} had not committed #{index}")
        }
        ChangeDenial::OwnTerm { term } => {
            format!("{leader} had not committed an entry from term {term}")
        }
        ChangeDenial::IsMember { node } => format!("{node} was already a member"),
        ChangeDenial::HasVote { node } => format!("{node} was already a voter"),
        ChangeDenial::NoMember { node } => format!("{node} was not a member"),
        ChangeDenial::LastVoter { node } => format!("{node} was the only voter"),
        ChangeDenial::Behind { node, commit } => {
            format!("{leader} had not seen {node} catch up to #{commit}")
        }
        ChangeDenial::Silent { node } => format!("{leader} had not heard from {node} lately"),
        ChangeDenial::UsedName { node } => format!("{node} had been removed and had lost its disk"),
    }
}
