//! Refusals in the window: [`refusals_for_log`] finds refused votes for the rows, and [`refused_request_status`] words
//! refused requests for the lists of client requests.
//!
//! Keep the short wordings consistent with the full ones in [`crate::raft::node::event`] and [`crate::sim::cluster::event`]. The
//! rows' wording of a failed consistency check is in `toolkit/picture/fit/log_remarks.rs`.

use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::node::event::{ChangeDenial, VoteDenial};

use crate::session::Simulation;

use crate::sim::cluster::event::{Fact, Refusal};

/// The most events that are searched for the refusals of an election.
const EVENTS_SEARCHED_MAX: usize = 256;

/// Each voter that has refused a candidate because its log is behind, with that candidate, while the election is undecided.
pub(crate) fn refusals_for_log(simulation: &Simulation) -> Vec<(NodeId, NodeId)> {
    let Some(election) = simulation.explainer().undecided_election() else { return Vec::new() };
    let is_in_term = |id: &NodeId| {
        simulation.view().node(*id).is_some_and(|node| node.hard_state().term == election.term)
    };
    let newest_first = simulation.feed().newest_first().take(EVENTS_SEARCHED_MAX);
    newest_first
        .filter_map(|event| match event.fact {
            Fact::Node(Event::VoteDenied {
                to, term, why: VoteDenial::LogBehind { .. }, ..
            }) if term == election.term => Some((event.node.filter(is_in_term)?, to)),
            _ => None,
        })
        .collect()
}

/// Describes a refused client request in the past tense, because its status stays on screen while the cluster moves on.
pub(crate) fn refused_request_status(why: Refusal, server: &str) -> String {
    match why {
        Refusal::NotLeader(Some(leader)) => format!("refused: {server} was following {leader}"),
        Refusal::NoReadIndex(Some(leader)) => format!("refused: {leader} gave no read index"),
        Refusal::NotLeader(None) | Refusal::NoReadIndex(None) => {
            format!("refused: {server} knew no leader")
        }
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
        ChangeDenial::Joint => format!("{leader} was still in C_old,new"),
        ChangeDenial::SameVoters => "these servers were already the voters".to_owned(),
        ChangeDenial::NoVoters => "no voter would have been left".to_owned(),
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
