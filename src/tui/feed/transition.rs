//! The last change of a server's state, as an arrow of Figure 4 of the Raft paper.
//!
//! It is read from the feed, so it is right at any moment of the history.

use crate::raft::ids::NodeId;
use crate::raft::node::event::{CampaignCause, StepDown};
use crate::raft::node::{Event, Role};
use crate::session::feed::Feed;
use crate::session::feed::timeline::{LaneState, RoleChange};
use crate::sim::cluster::event::{ClusterEvent, EventId, Fact};

/// The six arrows of Figure 4.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Arrow {
    Start,
    FollowerToCandidate,
    CandidateToCandidate,
    CandidateToLeader,
    CandidateToFollower,
    LeaderToFollower,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Transition {
    pub(crate) arrow: Arrow,
    /// `None` for the start of the run, which all servers share.
    pub(crate) server: Option<NodeId>,
    /// What happened, in the past tense: the server may have crashed since.
    pub(crate) sentence: String,
    /// Whether the cause is one that the figure has, rather than pre-vote, check-quorum, a transfer or a removal.
    pub(crate) is_in_figure: bool,
}

/// The newest transition. `None` if the feed no longer has it.
pub(crate) fn last(feed: &Feed) -> Option<Transition> {
    // The timeline reaches further back than the feed, and also covers what a long replay has left out of the feed.
    let mut role_changes = feed.timeline().role_changes();
    let last_election =
        role_changes.find(|change| matches!(change.lane, LaneState::Candidate | LaneState::Leads));
    for (age, event) in feed.newest_first().enumerate() {
        if last_election.is_some_and(|change| change.is_after(event.id)) {
            return None;
        }
        if let Some(transition) = transition_of(feed, age, event) {
            return Some(transition);
        }
    }
    if last_election.is_some() || feed.dropped_count() > 0 {
        return None;
    }
    let sentence = "a server starts as a follower".to_owned();
    Some(Transition { arrow: Arrow::Start, server: None, sentence, is_in_figure: true })
}

/// The transition that an event reports, if any. `age` is the number of newer events in the feed.
fn transition_of(feed: &Feed, age: usize, event: &ClusterEvent) -> Option<Transition> {
    let server = event.node?;
    let (arrow, action) = match event.fact {
        Fact::Restarted { .. } => (Arrow::Start, "restarted".to_owned()),
        Fact::Node(Event::Campaign { term, why, .. }) => {
            let cause = match why {
                CampaignCause::Timeout { .. } | CampaignCause::Asked => "timed out and began",
                CampaignCause::Transfer { .. } => "was asked to begin",
                CampaignCause::Prevote { .. } => "won a pre-vote and began",
            };
            let action = format!("{cause} term {term}");
            if was_candidate(feed, age, event) {
                (Arrow::CandidateToCandidate, action)
            } else {
                (Arrow::FollowerToCandidate, action)
            }
        }
        Fact::Node(Event::Precampaign { .. }) if was_candidate(feed, age, event) => {
            (Arrow::CandidateToFollower, "timed out and began a pre-vote".to_owned())
        }
        Fact::Node(Event::Leader { term, .. }) => {
            (Arrow::CandidateToLeader, format!("won the election of term {term}"))
        }
        Fact::Node(Event::SteppedDown { was, why, .. }) => {
            let action = match why {
                StepDown::NewerTerm { from, .. } => format!("heard of a higher term from {from}"),
                StepDown::LeaderOfOwnTerm { leader } => format!("heard from the leader, {leader}"),
                StepDown::NoQuorum { .. } => "did not hear from a majority".to_owned(),
                StepDown::Removed => "committed its own removal".to_owned(),
            };
            match was {
                Role::Leader => (Arrow::LeaderToFollower, action),
                Role::Candidate => (Arrow::CandidateToFollower, action),
                _ => return None,
            }
        }
        _ => return None,
    };
    let sentence = format!("{server} {action}");
    Some(Transition { arrow, server: Some(server), sentence, is_in_figure: is_in_figure(event) })
}

fn is_in_figure(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(Event::Campaign { why, .. }) => {
            matches!(why, CampaignCause::Timeout { .. } | CampaignCause::Asked)
        }
        Fact::Node(Event::SteppedDown { why, .. }) => {
            matches!(why, StepDown::NewerTerm { .. } | StepDown::LeaderOfOwnTerm { .. })
        }
        Fact::Node(Event::Precampaign { .. }) => false,
        _ => true,
    }
}

/// Whether the event's server was a candidate right before the event.
fn was_candidate(feed: &Feed, age: usize, event: &ClusterEvent) -> bool {
    let mut role_changes =
        feed.timeline().role_changes().filter(|change| Some(change.server) == event.node);
    let Some(change) = role_changes.find(|change| is_before(change, event)) else { return false };
    // The timeline does not know of pre-votes, and a pre-candidate counts as a follower.
    let is_own_prevote = |earlier: &ClusterEvent| {
        earlier.node == event.node && matches!(earlier.fact, Fact::Node(Event::Precampaign { .. }))
    };
    let event_index = feed.len() - age - 1;
    let earlier_events = (0..event_index).rev().filter_map(|index| feed.get(index));
    let mut since_change = earlier_events.take_while(|earlier| is_before(change, earlier));
    change.lane == LaneState::Candidate && !since_change.any(is_own_prevote)
}

/// Whether the change came strictly before the event, and so is not the one that the event itself reports.
fn is_before(change: &RoleChange, event: &ClusterEvent) -> bool {
    !change.is_after(EventId(event.id.0.saturating_sub(1)))
}
