//! Rules for joint consensus (§6), in our own words. [`super::majority`] says how both sets are counted.
//!
//! A change takes two entries. A client asks for the first, `C_old,new`. The leader appends the second, `C_new`, by itself.

use super::ids::Ids;
use super::members::{has_committed_own, ids, is_open_to_changes, node_set};
use super::state::{Role, Server, Spec, Verdict};
use super::{replication, sending};
use granary::cluster::action::Request;
use granary::cluster::event::{Outcome, Refusal};
use granary::cluster::{ClusterEvent, Fact};
use granary::ids::NodeSet;
use granary::log::Members;
use granary::log::wire::{encode_members, members_of};
use granary::node::Event;
use granary::node::event::{ChangeDenial, IfJoint, JointStep, MembersCause, StepDown};

/// The index that a request waits for until `C_new` is appended. No entry has it.
pub const NOT_APPENDED: u64 = 0;

/// A leader appends `C_old,new` for any new set of voters, even if only one server differs. A learner that is named becomes
/// a voter, and the others stay learners.
pub fn begin(s: &mut Server, request: u64, new: NodeSet, ends: [u64; 2], term: u64) -> Verdict {
    demand!(
        is_open_to_changes(s) && s.transfer.is_none() && !new.is_empty() && ids(new) != s.voters,
        "s{} begins to change its voters to {new}, and may not",
        s.id
    );
    let members = Members::new(node_set(&s.voters), node_set(&s.learners)).joined_with(new);
    s.waiting.insert(request, (NOT_APPENDED, term));
    let old = s.voters.clone();
    let learners: Ids = s.learners.iter().copied().filter(|id| !ids(new).contains(id)).collect();
    replication::leader_appends(s, ends, term, &encode_members(members))?;
    // `Members` can be built only by the engine's own function, so its result is checked.
    demand!(
        s.joint == Some([old, ids(new)]) && s.learners == learners,
        "s{} appends {members:?} for the voters {new}",
        s.id
    );
    Ok(())
}

/// `C_new` is due once `C_old,new` is committed, and so is an entry from the leader's own term.
fn is_end_due(s: &Server) -> bool {
    s.role == Role::Leader && s.joint.is_some() && s.changed_at <= s.commit && has_committed_own(s)
}

/// A leader appends `C_new` only when it is due. The client that asked this leader for the change now waits for that entry.
pub fn end(s: &mut Server, ends: [u64; 2], term: u64) -> Verdict {
    let Some([_, new]) = s.joint.as_ref().filter(|_| is_end_due(s)) else {
        return Err(format!("s{} appends C_new, which is not due", s.id));
    };
    let payload = encode_members(Members::new(node_set(new), node_set(&s.learners)));
    for (index, _) in s.waiting.values_mut().filter(|(index, _)| *index == NOT_APPENDED) {
        *index = ends[0];
    }
    replication::leader_appends(s, ends, term, &payload)
}

/// A leader appends `C_new` as soon as it is due, without waiting for a client or a tick.
pub fn is_ended_if_due(s: &Server) -> Verdict {
    demand!(!is_end_due(s), "s{} does not append C_new, which is due", s.id);
    Ok(())
}

/// A leader that has just committed `C_new` tells the outgoing voters its commit index, and then sends them nothing more.
pub fn release_outgoing(s: &mut Server) {
    sending::predict(s);
    for peer in std::mem::take(&mut s.duties.farewells) {
        sending::queue_heartbeat(s, peer);
        s.followers.remove(&peer);
        s.reads.answered.remove(&peer);
    }
}

/// Whether `why` is a true reason to refuse these voters, besides the reasons that hold for any change.
pub fn is_refused(spec: &Spec, s: &Server, new: NodeSet, why: ChangeDenial) -> bool {
    match why {
        ChangeDenial::SameVoters => {
            s.role == Role::Leader && s.joint.is_none() && ids(new) == s.voters
        }
        ChangeDenial::UsedName { node } => {
            new.contains(node) && spec.servers.get(&node.0).is_some_and(|it| it.disk.times_lost > 0)
        }
        _ => false,
    }
}

/// A request for new voters starts the named servers that do not exist, if it is accepted. A refusal is all that comes of
/// a refused one.
pub fn has_right_effects(spec: &Spec, step: &[ClusterEvent]) -> Verdict {
    let has = |is_it: fn(&Fact) -> bool| step.iter().any(|event| is_it(&event.fact));
    let is_asked = has(|fact| matches!(fact, Fact::Asked { what: Request::Voters(_), .. }));
    if is_asked && has(|fact| matches!(fact, Fact::Answered { outcome: Outcome::Refused(_), .. })) {
        demand!(step.len() == 2, "a request for new voters is refused, and has other effects");
    }
    let new_voters = step.iter().filter_map(|event| match event.fact {
        Fact::Node(Event::Configured { new_voters, .. }) => new_voters.0,
        _ => None,
    });
    let named = new_voters.fold(NodeSet::EMPTY, NodeSet::union);
    let missing = named.iter().find(|node| !spec.servers.contains_key(&node.0));
    demand!(missing.is_none(), "the new voter {missing:?} was not started");
    // A change of one server starts it in any case.
    if !has(|fact| matches!(fact, Fact::Asked { what: Request::Members(_), .. })) {
        let started = step.iter().filter(|event| event.fact == Fact::ServerStarted);
        let needless = started.filter_map(|event| event.node).find(|node| !named.contains(*node));
        demand!(needless.is_none(), "{needless:?} was started, but no accepted change names it");
    }
    Ok(())
}

/// What random runs must meet, or they would say little about joint consensus.
pub const SITUATIONS: &[&str] = &[
    "a joint election",
    "a joint pre-vote",
    "a joint read",
    "a joint quorum is lost",
    "C_old,new is deleted",
    "C_new is deleted",
    "C_old,new arrives in a snapshot",
    "a restart with C_old,new",
    "a later leader appends C_new",
    "a leader outside C_new steps down",
    "a refusal under C_old,new",
    "a refusal of the same voters",
];

/// Which of [`SITUATIONS`] an event shows. `spec` is the state before its step.
pub fn situation(spec: &Spec, event: &ClusterEvent) -> Option<&'static str> {
    let s = spec.servers.get(&event.node?.0)?;
    let refusal = match &event.fact {
        Fact::Node(event) => return situation_of_node(s, event),
        Fact::Restarted { .. } => {
            let latest = s.disk.synced.log.iter().rev().find_map(|it| members_of(&it.payload));
            return latest?.joint.map(|_| "a restart with C_old,new");
        }
        Fact::Answered { outcome: Outcome::Refused(Refusal::Members(why)), .. } => why,
        _ => return None,
    };
    match refusal {
        ChangeDenial::Joint => Some("a refusal under C_old,new"),
        ChangeDenial::SameVoters => Some("a refusal of the same voters"),
        _ => None,
    }
}

fn situation_of_node(s: &Server, event: &Event) -> Option<&'static str> {
    let (is_joint, has_outgoing) = (s.joint.is_some(), !s.outgoing().is_empty());
    Some(match event {
        Event::Leader { .. } if is_joint => "a joint election",
        Event::PrevoteCounted { .. } if is_joint => "a joint pre-vote",
        Event::ReadProved { .. } if is_joint => "a joint read",
        Event::SteppedDown { why: StepDown::NoQuorum { .. }, .. } if is_joint => {
            "a joint quorum is lost"
        }
        Event::SteppedDown { why: StepDown::Removed, .. } if has_outgoing => {
            "a leader outside C_new steps down"
        }
        Event::Configured { why: MembersCause::Deleted, .. } if is_joint => "C_old,new is deleted",
        Event::Configured { why: MembersCause::Deleted, .. } if has_outgoing => "C_new is deleted",
        Event::Configured {
            why: MembersCause::Installed, new_voters: IfJoint(Some(_)), ..
        } => "C_old,new arrives in a snapshot",
        Event::Appended { joint: IfJoint(Some(JointStep::End)), .. }
            if is_joint && s.memory.term_at(s.changed_at) < Some(s.term()) =>
        {
            "a later leader appends C_new"
        }
        _ => return None,
    })
}
