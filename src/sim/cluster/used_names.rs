//! Simulates the precautions that an operator must take after a disk is lost. No server can enforce them by itself.
//!
//! Raft identifies a server by its name, and an old configuration may still list that name as a voter. A server with an
//! empty disk could then win an election under the old configuration, or vote for a server that still uses it. So a
//! removed name is never reused with an empty disk, and a wiped server is not given the initial configuration once the
//! membership has changed.

use super::action::Request;
use super::cluster::{Cluster, EventBuffer};
use super::event::{Cause, Fact, Outcome, Refusal, RequestId};
use super::view::NodeView;
use crate::raft::ids::NodeId;
use crate::raft::log::Config;
use crate::raft::node::event::ChangeDenial;
use crate::raft::node::{ChangeKind, Correction, MemberChange};

impl Cluster {
    /// Sends a membership change to a server, or refuses it if it would reuse a removed name.
    pub(super) fn change_members(
        &mut self,
        receiver: NodeId,
        id: RequestId,
        request: &Request,
        buffer: &mut EventBuffer,
    ) {
        let used_name = self.used_name_in(request, receiver);
        self.with_member(receiver, Cause::Request(id), buffer, |member, env, effects| {
            if let Some(node) = used_name
                && member.is_up()
            {
                env.recorder.record(Fact::Asked { request: id, what: request.clone() });
                let denial = ChangeDenial::UsedName { node };
                env.answer(id, Outcome::Refused(Refusal::Members(denial)));
            } else {
                member.receive_request(id, request, env, effects);
            }
        });
        self.update_removed(receiver);
    }

    /// A server that this change would bring back, although its name must not be used again.
    pub(super) fn used_name_in(&self, change: &Request, receiver: NodeId) -> Option<NodeId> {
        let joining = match change {
            Request::Members(MemberChange { what: ChangeKind::Remove, .. }) => return None,
            Request::Voters(voters) => {
                voters.difference(self.view().node(receiver)?.members().all())
            }
            _ => change.named_members(),
        };
        joining.iter().find(|node| self.is_used_name(*node))
    }

    /// Updates `removed`, in case this server has just appended an entry that removes a server.
    pub(super) fn update_removed(&mut self, node: NodeId) {
        if let Some(member) = self.members.get(node)
            && let Some(raft) = member.raft()
        {
            self.removed = self.removed.union(raft.last_removed());
        }
    }

    /// Whether the server was removed and has lost its disk, so that its name must not be used again.
    pub(crate) fn is_used_name(&self, node: NodeId) -> bool {
        self.removed.contains(node) && self.was_wiped(node)
    }

    /// If `node` was wiped and the membership has changed on any server, clears `node`'s initial configuration. It then
    /// restarts like a new server.
    pub(super) fn forget_outdated_config(&mut self, node: NodeId) {
        if !self.has_changed_members || !self.was_wiped(node) {
            return;
        }
        let initial_members = self.members[node].initial_config.into();
        let is_outdated = self
            .view()
            .nodes()
            .map(NodeView::members)
            .any(|members| !members.voters.is_empty() && members != initial_members);
        if is_outdated {
            self.members[node].make_mut().initial_config = Config::default();
        }
    }

    /// Whether the server has lost its disk. Always false if it emulates a release from before
    /// [`Correction::LostDiskForgetsMembers`].
    fn was_wiped(&self, node: NodeId) -> bool {
        self.members.get(node).is_some_and(|member| {
            member.has_lost_disk && member.behaviour.has(Correction::LostDiskForgetsMembers)
        })
    }
}
