//! Rules for membership changes (diss. 4), in our own words.
//!
//! A server uses the latest configuration in its log, committed or not. A cluster starts with all its servers as voters,
//! and a server that joins later starts with no configuration.

use super::elections::is_same_set;
use super::ids::Ids;
use super::state::{Follower, Role, Server, Spec, Verdict};
use granary::cluster::event::{Outcome, Refusal};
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
        let named = named.filter_map(|(index, it)| Some((index, members_of(&it.payload)?))).last();
        let (at, voters, learners) = match named {
            Some((index, members)) => (index, ids(members.voters), ids(members.learners)),
            None => (0, self.everyone.clone(), Ids::default()),
        };
        let is_other = (&voters, &learners) != (&self.voters, &self.learners);
        self.duties.tell_members |= is_told && is_other;
        (self.changed_at, self.voters, self.learners) = (at, voters, learners);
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
        named.is_some_and(|it| ids(it.voters) != *founders || !it.learners.is_empty())
    };
    if spec.servers.values().any(has_others) {
        spec.servers.entry(id).and_modify(|s| s.came_later = true);
    }
}

fn ids(nodes: NodeSet) -> Ids {
    nodes.iter().map(|node| node.0).collect()
}

/// A server reports its new configuration. A leader keeps its progress for the remaining peers, and starts each new peer
/// at its last entry.
pub fn configured(s: &mut Server, why: MembersCause, told: [NodeSet; 2]) -> Verdict {
    demand!(
        std::mem::take(&mut s.duties.tell_members) && why != MembersCause::Committed,
        "s{} goes by other members, and its log names the same as before",
        s.id
    );
    is_same_set(s, told[0], &s.voters)?;
    is_same_set(s, told[1], &s.learners)?;
    if s.role == Role::Leader {
        let (peers, last): (BTreeSet<_>, _) = (s.peers().collect(), s.memory.last_index());
        s.followers.retain(|id, _| peers.contains(id));
        for peer in peers {
            s.followers.entry(peer).or_insert(Follower { next: last, ..Follower::default() });
        }
    }
    Ok(())
}

/// The entry for a legal change: it adds, removes or promotes one server. The previous change must be committed, and so
/// must an entry from the leader's own term.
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
        is_fit && s.transfer.is_none() && s.changed_at <= s.commit && has_committed_own(s),
        "s{} changes the members by {change:?}, and may not",
        s.id
    );
    let set = |ids: &Ids| ids.iter().map(|id| NodeId(*id)).collect();
    Ok(encode_members(Members::new(set(&voters), set(&learners))))
}

fn has_committed_own(s: &Server) -> bool {
    s.memory.term_at(s.commit) == Some(s.term())
}

/// Whether `why` is a true reason to refuse the change.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn is_refused(s: &Server, change: MemberChange, why: ChangeDenial) -> bool {
    let id = change.node.0;
    let is_open = s.changed_at <= s.commit && has_committed_own(s);
    let is_about_it = |node: NodeId| is_open && node == change.node;
    let is_promotion =
        |node| is_about_it(node) && change.what == ChangeKind::Promote && s.learners.contains(&id);
    if let ChangeDenial::UsedName { node } = why {
        return node == change.node;
    }
    s.role == Role::Leader
        && match why {
            ChangeDenial::Pending { index } => index.0 == s.changed_at && index.0 > s.commit,
            ChangeDenial::OwnTerm { term } => term.0 == s.term() && !has_committed_own(s),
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
            ChangeDenial::UsedName { .. } => false,
            other => panic!("the second Raft does not know {other:?}"),
        }
}

/// Checks a leader's refusal of a membership change. Returns `None` for the refusals that any request can get.
pub fn refuse(s: Option<&Server>, change: MemberChange, outcome: &Outcome) -> Option<Verdict> {
    let Outcome::Refused(Refusal::Members(why)) = outcome else {
        return None;
    };
    let is_true = s.is_some_and(|s| is_refused(s, change, *why));
    Some(if is_true { Ok(()) } else { Err(format!("{change:?} is refused: {why:?}")) })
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
