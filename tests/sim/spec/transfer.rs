//! Rules for leadership transfer (diss. 3.10): the leader stops accepting commands, and tells the target to start an
//! election once the target has the whole log.

use super::elections;
use super::members;
use super::state::{Asked, Body, Needs, Role, Server, Verdict};
use granary::cluster::action::Request;
use granary::cluster::event::{Outcome, Refusal, TransferFailure};
use granary::ids::{Index, NodeId};
use granary::node::Event;
use granary::node::event::{CampaignDenial, ChangeDenial, TransferEnd};

pub fn leader_hands_over(s: &mut Server, event: &Event) -> Verdict {
    demand!(s.role == Role::Leader, "s{} hands leadership over, but does not lead", s.id);
    match *event {
        Event::Transferring { to, matched, last } => {
            is_known_of(s, to, matched, last)?;
            demand!(
                s.other_voters().contains(&to.0) && s.joint.is_none(),
                "s{} cannot hand its leadership to {to}",
                s.id
            );
            s.transfer = Some(to.0);
        }
        Event::HandedOver { to, matched, last } => {
            is_known_of(s, to, matched, last)?;
            demand!(
                s.transfer == Some(to.0) && matched == last,
                "s{} lets {to} campaign, which is not to lead or lacks entries",
                s.id
            );
            let needs = Needs { term: s.term(), vote: s.memory.vote, entries: Vec::new() };
            elections::owe(s, to.0, Body::TimeoutNow, needs);
            s.reads.has_sent_timeout_now = true;
        }
        Event::TransferEnded { to, why: TransferEnd::GivenUp | TransferEnd::Replaced } => {
            demand!(s.transfer == Some(to.0), "s{} was not handing over to {to}", s.id);
            s.transfer = None;
        }
        _ => {}
    }
    Ok(())
}

fn is_known_of(s: &Server, to: NodeId, matched: Index, last: Index) -> Verdict {
    let known = s.followers.get(&to.0).map(|follower| follower.matched);
    demand!(
        known == Some(matched.0) && last.0 == s.memory.last_index(),
        "s{} says that {to} matches up to #{matched} of #{last}, but knows of {known:?}",
        s.id
    );
    Ok(())
}

/// A server declines to campaign only if it already leads, has no vote, or was asked by a stale leader.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn campaign_refused(s: &mut Server, term: u64, why: CampaignDenial, by_hand: bool) -> Verdict {
    demand!(term == s.term(), "s{} is in term {}, not {term}", s.id, s.term());
    match why {
        CampaignDenial::Leads => {
            demand!(s.role == Role::Leader, "s{} says that it leads", s.id);
            is_asked(s, by_hand)?;
        }
        CampaignDenial::Learner | CampaignDenial::Removed | CampaignDenial::New => {
            demand!(members::cannot_campaign(s, why), "s{} says {why:?}, and may campaign", s.id);
            is_asked(s, by_hand)?;
        }
        CampaignDenial::StaleTerm { from, theirs } => {
            let heard = s.heard(from.0)?;
            demand!(
                heard.body == Body::TimeoutNow && heard.term == theirs.0 && theirs.0 < term,
                "s{} was not asked by {from} in term {theirs}",
                s.id
            );
            s.settle();
        }
        other => panic!("the second Raft does not know {other:?}"),
    }
    Ok(())
}

/// The campaign must have been requested by hand or by a leader.
fn is_asked(s: &mut Server, by_hand: bool) -> Verdict {
    let is_told = s.received.as_ref().is_some_and(|it| it.packet.body == Body::TimeoutNow);
    demand!(by_hand || is_told, "s{} was not asked to campaign", s.id);
    if is_told {
        s.settle();
    }
    Ok(())
}

/// Checks the answer to a transfer request. The server must not claim more than it knows.
pub fn answer(s: Option<&Server>, asked: &Asked, outcome: &Outcome) -> Option<Verdict> {
    let Request::Transfer { to } = asked.what else {
        return None;
    };
    // There was no server to ask.
    let Some(s) = s else {
        return Some(Ok(()));
    };
    let is_true = match outcome {
        Outcome::Transferred(leader) => s.leader == Some(to.0) && *leader == to,
        Outcome::NotTransferred(TransferFailure::Crashed) => !s.up,
        Outcome::NotTransferred(TransferFailure::Ended) => s.transfer != Some(to.0),
        Outcome::NotTransferred(TransferFailure::OtherLeads(other)) => s.leader == Some(other.0),
        Outcome::Refused(Refusal::NotLeader(leader)) => {
            s.role != Role::Leader && leader.map(|node| node.0) == s.leader
        }
        Outcome::Refused(Refusal::NoVote(other)) => *other == to && !s.voters.contains(&to.0),
        Outcome::Refused(Refusal::Transferring(other)) => {
            to.0 == s.id && s.transfer == Some(other.0)
        }
        Outcome::Refused(Refusal::Members(ChangeDenial::Joint)) => {
            s.role == Role::Leader && s.joint.is_some()
        }
        Outcome::Refused(Refusal::Down) => true,
        _ => false,
    };
    Some(if is_true { Ok(()) } else { Err(format!("s{} answers {outcome:?}", s.id)) })
}
