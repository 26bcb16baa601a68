//! Changes the membership on the leader: answers the requests of [`super::admin`], and promotes learners.
//!
//! Every request is answered at once. The caller repeats it, to the current leader, until the change is committed.

use super::peers::admin_call::{AdminReply, AdminRequest, AdminStatus, Change, Member, MemberList};
use super::peers::links::Links;
use super::replica::Replica;
use super::roll_call::{Attendance, RollCall};
use crate::raft::ids::{Index, NODES_MAX, NodeId, NodeSet};
use crate::raft::log::config::majority_of;
use crate::raft::node::{ChangeKind, MemberChange, RaftNode, Role};
use crate::sim::follow::cluster_file::read_address;

/// A learner is promoted only if it lags by at most this many bytes. The node's own check counts entries, however large
/// they are.
const LAG_BYTES_MAX: u64 = 16 << 20;

pub struct Membership<'a> {
    pub replica: &'a mut Replica,
    pub links: &'a Links,
    pub roll_call: &'a mut RollCall,
}

impl Membership<'_> {
    pub fn answer(&mut self, request: &AdminRequest) -> AdminReply {
        let status = match request {
            AdminRequest::List
            | AdminRequest::CheckFiles
            | AdminRequest::NewRun
            | AdminRequest::StoreHash { .. } => AdminStatus::Done,
            _ if !self.replica.is_leader() => AdminStatus::Later,
            AdminRequest::Backup => AdminStatus::Begun,
            AdminRequest::Change { change: Change::Lead(to), has_begun } => {
                self.transfer_leadership(NodeId(*to), *has_begun)
            }
            AdminRequest::Change { .. } if !may_change(self.replica.node()) => AdminStatus::Later,
            AdminRequest::Change { change: Change::Add(id, address), has_begun } => {
                self.add(NodeId(*id), address, *has_begun)
            }
            AdminRequest::Change { change: Change::Remove(id), has_begun } => {
                self.remove(NodeId(*id), *has_begun)
            }
        };
        let node = self.replica.node();
        AdminReply {
            status,
            list: member_list(node, self.links),
            next_number: Some(self.links.directory.next_number().0),
            obstacle: self.links.founding.describe().or_else(|| obstacle(node)),
            sends_backups: true,
        }
    }

    fn add(&mut self, id: NodeId, address: &str, has_begun: bool) -> AdminStatus {
        let address = match read_address(address) {
            Ok(address) => address,
            Err(reason) => return AdminStatus::Refused(reason),
        };
        let members = self.replica.node().members();
        let owner = members
            .all()
            .iter()
            .find(|member| self.links.directory.address(*member) == Some(&address));
        // The caller repeats its request, so an earlier attempt may have added the server.
        if has_begun && owner == Some(id) {
            return AdminStatus::Done;
        }
        if let Err(reason) = self.check_is_next_number(id) {
            return AdminStatus::Refused(reason);
        }
        if let Some(owner) = owner {
            return AdminStatus::Refused(format!("{owner} already has the address {address}"));
        }
        match self.roll_call.poll(members.voters, self.replica.node()) {
            Attendance::Pending => AdminStatus::Later,
            Attendance::Missing(missing) => AdminStatus::Refused(format!(
                "no majority could commit the change: {}",
                describe_missing(missing)
            )),
            Attendance::Majority(_) => {
                let change = MemberChange { what: ChangeKind::Learner, node: id };
                self.replica.change_members(change, Some(address));
                AdminStatus::Begun
            }
        }
    }

    fn check_is_next_number(&self, id: NodeId) -> Result<(), String> {
        let next = self.links.directory.next_number().0;
        if next > NODES_MAX {
            Err(format!(
                "this cluster has used all {NODES_MAX} server numbers; to start over, back it up and restore it"
            ))
        } else if self.replica.node().members().all().contains(id) {
            Err(format!("{id} is already a member: the next free number is {next}"))
        } else if id.0 < next {
            Err(format!(
                "{id} was a member before, and numbers are never reused: the next one is {next}"
            ))
        } else if id.0 > next {
            Err(format!("servers are numbered in order: the next one is {next}"))
        } else {
            Ok(())
        }
    }

    fn remove(&mut self, id: NodeId, has_begun: bool) -> AdminStatus {
        let node = self.replica.node();
        if !node.members().all().contains(id) {
            return if has_begun {
                AdminStatus::Done
            } else {
                AdminStatus::Refused(format!("{id} is not a member"))
            };
        }
        let mut voters = node.members().voters;
        voters.remove(id);
        if voters.is_empty() {
            return AdminStatus::Refused(format!("{id} is the last voter"));
        }
        let refuse = |reason| {
            AdminStatus::Refused(format!("without {id} there would be no majority: {reason}"))
        };
        let unreachable = voters.difference(self.links.alive());
        let reachable_count = voters.len() - unreachable.len();
        if reachable_count < majority_of(voters.len()) {
            return refuse(format!("the leader cannot reach {}", unreachable.listed()));
        }
        match self.roll_call.poll(voters, node) {
            Attendance::Pending => AdminStatus::Later,
            Attendance::Missing(missing) => refuse(describe_missing(missing)),
            // Transfer leadership first. If the leader removed itself, the others would have to wait for an election
            // timeout.
            Attendance::Majority(present) if id == node.id() => {
                if let Some(successor) = best_successor(node, present) {
                    self.replica.transfer(successor);
                }
                AdminStatus::Later
            }
            Attendance::Majority(_) => {
                self.replica
                    .change_members(MemberChange { what: ChangeKind::Remove, node: id }, None);
                AdminStatus::Begun
            }
        }
    }

    fn transfer_leadership(&mut self, to: NodeId, has_begun: bool) -> AdminStatus {
        let node = self.replica.node();
        if node.transferring().is_some() {
            AdminStatus::Later
        } else if to == node.id() {
            AdminStatus::Done
        } else if node.members().learners.contains(to) {
            AdminStatus::Refused(format!("{to} is a learner, and has no vote yet"))
        } else if !node.members().voters.contains(to) {
            AdminStatus::Refused(format!("{to} is not a member"))
        } else if !self.links.reachable().contains(to) {
            AdminStatus::Refused(format!("{}, the leader, cannot reach {to}", node.id()))
        } else if has_begun {
            AdminStatus::Refused(format!("{to} did not take over in time; {} leads", node.id()))
        } else {
            self.replica.transfer(to);
            AdminStatus::Begun
        }
    }
}

/// Returns the follower with the highest match index.
pub fn best_successor(leader: &RaftNode, followers: NodeSet) -> Option<NodeId> {
    followers.iter().max_by_key(|follower| Some(leader.progress(*follower)?.match_index))
}

fn describe_missing(missing: NodeSet) -> String {
    format!("{} did not confirm the committed entries in time", missing.listed())
}

/// Promotes one learner that has caught up, if there is any, and returns it.
pub fn promote(replica: &mut Replica, links: &Links) -> Option<NodeId> {
    let node = replica.node();
    let learners = node.members().learners.intersection(links.reachable());
    let learner = learners.iter().find(|learner| can_promote(node, *learner))?;
    replica.change_members(MemberChange { what: ChangeKind::Promote, node: learner }, None);
    Some(learner)
}

fn can_promote(node: &RaftNode, learner: NodeId) -> bool {
    if !may_change(node) || node.check_caught_up(learner).is_err() {
        return false;
    }
    let match_index = node.progress(learner).map_or(Index::ZERO, |progress| progress.match_index);
    let lag =
        node.log().slice(match_index.next(), node.commit_index().above(match_index), usize::MAX);
    match_index >= node.log().base().index && lag.payload_bytes() <= LAG_BYTES_MAX
}

/// Whether the node would accept a membership change now. Check this before submitting one: even a refused change is
/// recorded, and a replay would then create the new server.
fn may_change(node: &RaftNode) -> bool {
    node.role() == Role::Leader && obstacle(node).is_none()
}

/// Explains why a leader cannot accept a membership change now. Returns `None` if it can, or if the node does not lead.
fn obstacle(node: &RaftNode) -> Option<String> {
    if node.role() != Role::Leader {
        return None;
    }
    let leader = node.id();
    if node.transferring().is_some() {
        return Some(format!("{leader} is handing over its leadership"));
    }
    let (index, entry_name) = if let Some(index) = node.pending_change() {
        (index, "the last change of members")
    } else if node.log().term_at(node.commit_index()) != Some(node.hard_state().term) {
        (node.log().last_index(), "an entry of its term")
    } else {
        return None;
    };
    let lacks_entry = |voter: &NodeId| {
        *voter != leader
            && node.progress(*voter).is_none_or(|progress| progress.match_index < index)
    };
    let lagging: NodeSet = node.members().voters.iter().filter(lacks_entry).collect();
    let waits_for = if lagging.is_empty() { "its disk".to_owned() } else { lagging.listed() };
    Some(format!("{leader} leads, but waits for {waits_for} to confirm {entry_name}"))
}

fn member_list(node: &RaftNode, links: &Links) -> MemberList {
    let members = node.members();
    let alive = links.alive();
    let member = |id: NodeId| Member {
        number: id.0,
        is_voter: members.voters.contains(id),
        address: links.directory.address(id).map(ToString::to_string).unwrap_or_default(),
        is_reachable: alive.contains(id),
        lag: lag_of(node, id),
    };
    MemberList {
        reported_by: node.id().0,
        leader: node.leader().filter(|leader| alive.contains(*leader)).map(|leader| leader.0),
        members: members.all().iter().map(member).collect(),
        awaited_founders: links.founding.awaited().iter().map(|founder| founder.0).collect(),
    }
}

/// How many of the leader's entries a member is not known to have. `None` until the member has accepted an append.
fn lag_of(node: &RaftNode, member: NodeId) -> Option<u64> {
    let match_index = node.progress(member)?.match_index;
    if member == node.id() {
        Some(0)
    } else if match_index == Index::ZERO {
        None
    } else {
        Some(node.log().last_index().above(match_index))
    }
}
