//! Starts the new servers that a membership change names.
//!
//! They must exist before the leader sends to them. But a refused `members` must start none, so its outcome is worked out in
//! advance.

use super::action::Request;
use super::cluster::{Cluster, EventBuffer};
use super::event::{Cause, Fact};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Event;

impl Cluster {
    /// Call this before a membership change is sent to `receiver`.
    pub(super) fn start_newcomers(
        &mut self,
        receiver: Option<NodeId>,
        change: &Request,
        buffer: &mut EventBuffer,
    ) {
        if let Request::Voters(voters) = change {
            let member = receiver.and_then(|node| self.members.get(node));
            let raft = member.filter(|member| member.is_awake()).and_then(|member| member.raft());
            let is_accepted = raft.is_some_and(|raft| {
                self.used_name_in(change, raft.id()).is_none()
                    && raft.check_change_of_voters(*voters).is_ok()
            });
            if !is_accepted {
                return;
            }
        }
        self.start_missing(change.named_members(), buffer);
    }

    /// Call this before a paused server resumes, which is when it decides on the `members` that it was sent meanwhile. Each
    /// queued request can affect the later ones, so they are tried on a copy of the cluster.
    pub(super) fn start_queued_newcomers(&mut self, node: NodeId, buffer: &mut EventBuffer) {
        let queued = self.members[node].running().into_iter().flat_map(|it| &it.queued_requests);
        let named = queued.fold(NodeSet::EMPTY, |named, (_, request)| match request {
            Request::Voters(voters) => named.union(*voters),
            _ => named,
        });
        if named.is_empty() {
            return;
        }
        let (mut copy, mut outcome) = (self.clone(), EventBuffer::default());
        copy.start_missing(named, &mut outcome);
        copy.with_member(node, Cause::Hand, &mut outcome, |member, env, effects| {
            member.resume(env, effects);
        });
        for event in &outcome.events {
            if let Fact::Node(Event::Configured { voters, new_voters, .. }) = event.fact {
                self.start_missing(new_voters.0.unwrap_or(voters), buffer);
            }
        }
    }

    fn start_missing(&mut self, named: NodeSet, buffer: &mut EventBuffer) {
        self.has_changed_members = true;
        for node in named.difference(self.members.nodes()).iter() {
            self.start_server(node, buffer);
        }
    }
}
