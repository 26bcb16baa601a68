//! Rules for configurations, and for changes of one server (diss. 4), in our own words. [`super::joint`] has those for §6.
//!
//! A server uses the latest configuration in its log, committed or not. A cluster starts with all its servers as voters,
//! and a server that joins later starts with no configuration.

use super::elections::is_same_set;
use super::ids::Ids;
use super::joint;
use super::state::{Follower, Role, Server, Spec, Verdict};
use granary::cluster::action::Request;
use granary::ids::{NodeId, NodeSet};
use granary::log::Members;
use granary::log::wire::{encode_members, members_of};
use granary::node::event::{CampaignDenial, ChangeDenial, MembersCause};
use granary::node::{ChangeKind, MemberChange};
use std::collections::BTreeSet;

impl Server {
    /// Reads the configuration from the changed log. With `is_told`, a difference must be reported by an event.
    pub fn read_members(&mut self, is_told: bool) {
        let named = (1..).zip(&self.memory.log);
        let named = named.filter_map(|(index, it)| Some((index, members_of(&it.payload)?)));
        let before = (self.sets().to_vec(), std::mem::take(&mut self.learners));
        (self.changed_at, self.voters, self.joint) = (0, self.everyone.clone(), None);
        self.left_out.clear();
        for (index, members) in named {
            let was_joint = self.joint.take();
            (self.changed_at, self.learners) = (index, ids(members.learners));
            self.joint = members.joint.map(|joint| [ids(joint.old), ids(joint.new)]);
            self.voters = match &self.joint {
                Some([old, new]) => old.iter().chain(new.iter()).copied().collect(),
                None => ids(members.voters),
            };
            let old = was_joint.iter().flat_map(|[old, _]| old.iter().copied());
            self.left_out = old.filter(|id| !self.voters.contains(id)).collect();
        }
        let is_other = before.0 != self.sets() || before.1 != self.learners;
        self.duties.tell_members |= is_told && is_other;
    }

    /// Whether it may start elections: it is a voter, or it was removed and does not know that this is committed.
    pub fn may_campaign(&self) -> bool {
        let is_removed = !self.learners.contains(&self.id) && !self.voters.is_empty();
        self.is_voter() || is_removed && self.changed_at > self.commit
    }

    /// Whether its own vote and its own disk count.
    pub fn is_voter(&self) -> bool {
        self.voters.contains(&self.id)
    }
}

/// A server that has lost its disk starts like a new one, if any log has a configuration other than the initial one.
pub fn forget_founders(spec: &mut Spec, id: u64) {
    let Some(founders) =
        spec.servers.get(&id).filter(|s| s.disk.times_lost > 0).map(|s| &s.everyone)
    else {
        return;
    };
    let has_others = |other: &Server| {
        let log = if other.up { &other.memory.log } else { &other.disk.synced.log };
        let named = log.iter().filter_map(|entry| members_of(&entry.payload)).next_back();
        named.is_some_and(|it| it != Members::new(node_set(founders), NodeSet::EMPTY))
    };
    if spec.servers.values().any(has_others) {
        spec.servers.entry(id).and_modify(|s| s.came_later = true);
    }
}

pub fn ids(nodes: NodeSet) -> Ids {
    nodes.iter().map(|node| node.0).collect()
}

pub fn node_set(ids: &[u64]) -> NodeSet {
    ids.iter().map(|id| NodeId(*id)).collect()
}

/// A server reports its new configuration. A leader keeps its progress for the remaining peers, and starts each new peer
/// at its last entry.
pub fn configured(
    s: &mut Server,
    why: MembersCause,
    (voters, new_voters): (NodeSet, Option<NodeSet>),
    learners: NodeSet,
) -> Verdict {
    demand!(
        std::mem::take(&mut s.duties.tell_members) && why != MembersCause::Committed,
        "s{} goes by other members, and its log names the same as before",
        s.id
    );
    let told: Vec<_> = [voters].into_iter().chain(new_voters).map(ids).collect();
    demand!(told == s.sets(), "s{} tells of the voters {told:?}, not {:?}", s.id, s.sets());
    is_same_set(s, learners, &s.learners)?;
    if s.role == Role::Leader {
        let (peers, last): (BTreeSet<_>, _) = (s.peers().collect(), s.memory.last_index());
        s.followers.retain(|id, _| peers.contains(id));
        s.reads.answered.retain(|id, _| peers.contains(id));
        for peer in peers {
            s.followers.entry(peer).or_insert(Follower { next: last, ..Follower::default() });
        }
    }
    Ok(())
}

/// The entry for a legal change that adds, removes or promotes one server.
pub fn change(s: &Server, change: MemberChange) -> Result<Vec<u8>, String> {
    let (node, mut voters, mut learners) = (change.node.0, s.voters.clone(), s.learners.clone());
    let was = (voters.contains(&node), learners.contains(&node));
    let is_fit = match (change.what, was) {
        (ChangeKind::Learner, (false, false)) => learners.insert(node),
        // A learner that lacks even the last change has not caught up.
        (ChangeKind::Promote, (false, true)) if s.followers[&node].matched < s.changed_at => false,
        (ChangeKind::Promote, (false, true)) | (ChangeKind::Add, (false, _)) => {
            learners.remove(node);
            voters.insert(node)
        }
        (ChangeKind::Remove, (true, _) | (_, true)) => {
            learners.remove(node);
            voters.remove(node);
            !voters.is_empty()
        }
        _ => false,
    };
    demand!(
        is_fit && s.transfer.is_none() && is_open_to_changes(s),
        "s{} changes the members by {change:?}, and may not",
        s.id
    );
    Ok(encode_members(Members::new(node_set(&voters), node_set(&learners))))
}

/// A change is under way while `C_old,new` is the latest configuration, and until its last entry is committed.
pub fn is_changing(s: &Server) -> bool {
    s.joint.is_some() || s.changed_at > s.commit
}

/// A change may begin once the previous one is over, and an entry from the leader's own term is committed.
pub fn is_open_to_changes(s: &Server) -> bool {
    !is_changing(s) && has_committed_own(s)
}

pub fn has_committed_own(s: &Server) -> bool {
    s.memory.term_at(s.commit) == Some(s.term())
}

/// Whether `why` is a true reason to refuse any change for now.
fn is_too_early(s: &Server, why: ChangeDenial) -> bool {
    s.role == Role::Leader
        && match why {
            ChangeDenial::Joint => s.joint.is_some(),
            ChangeDenial::Pending { index } => index.0 == s.changed_at && index.0 > s.commit,
            ChangeDenial::OwnTerm { term } => term.0 == s.term() && !has_committed_own(s),
            _ => false,
        }
}

/// Whether `why` is a true reason to refuse this change of one server.
#[deny(clippy::wildcard_enum_match_arm)]
fn is_refused(s: &Server, change: MemberChange, why: ChangeDenial) -> bool {
    let id = change.node.0;
    let is_about_it = |node: NodeId| is_open_to_changes(s) && node == change.node;
    let is_promotion =
        |node| is_about_it(node) && change.what == ChangeKind::Promote && s.learners.contains(&id);
    if let ChangeDenial::UsedName { node } = why {
        return node == change.node;
    }
    s.role == Role::Leader
        && match why {
            ChangeDenial::IsMember { node } => {
                is_about_it(node) && (s.voters.contains(&id) || s.learners.contains(&id))
            }
            ChangeDenial::HasVote { node } => is_about_it(node) && s.voters.contains(&id),
            ChangeDenial::NoMember { node } => {
                is_about_it(node) && !s.voters.contains(&id) && !s.learners.contains(&id)
            }
            ChangeDenial::LastVoter { node } => is_about_it(node) && *s.voters == [id],
            ChangeDenial::Behind { node, commit } => {
                let has_all = |it: &Follower| {
                    let is_resent =
                        it.installing || it.unanswered.iter().any(|last| *last <= s.commit);
                    it.matched >= s.commit && it.next > s.commit && !is_resent
                };
                is_promotion(node) && commit.0 == s.commit && !has_all(&s.followers[&id])
            }
            ChangeDenial::Silent { node } => is_promotion(node),
            ChangeDenial::Pending { .. }
            | ChangeDenial::OwnTerm { .. }
            | ChangeDenial::Joint
            | ChangeDenial::SameVoters
            | ChangeDenial::NoVoters
            | ChangeDenial::UsedName { .. } => false,
            other => panic!("the second Raft does not know {other:?}"),
        }
}

/// Checks a refusal that is about the members.
pub fn refuse(spec: &Spec, s: &Server, asked: &Request, why: ChangeDenial) -> Verdict {
    let is_true = match *asked {
        Request::Members(change) => is_too_early(s, why) || is_refused(s, change, why),
        Request::Voters(new) => is_too_early(s, why) || joint::is_refused(spec, s, new, why),
        _ => false,
    };
    demand!(is_true, "s{} refuses {asked:?} ({why:?}), but has no such reason", s.id);
    Ok(())
}

/// A server without a vote starts no election.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn cannot_campaign(s: &Server, why: CampaignDenial) -> bool {
    !s.may_campaign()
        && match why {
            CampaignDenial::Learner => s.learners.contains(&s.id),
            CampaignDenial::New => s.voters.is_empty(),
            CampaignDenial::Removed => !s.voters.is_empty() && !s.learners.contains(&s.id),
            CampaignDenial::Leads | CampaignDenial::StaleTerm { .. } => false,
            other => panic!("the second Raft does not know {other:?}"),
        }
}

/// A leader that is removed leads until that is committed, and no longer.
pub fn retires(s: &mut Server) -> Verdict {
    demand!(
        s.role == Role::Leader && !s.is_voter() && s.changed_at <= s.commit,
        "s{} steps down as removed, and {:?} vote",
        s.id,
        s.voters
    );
    s.leader = None;
    Ok(())
}
