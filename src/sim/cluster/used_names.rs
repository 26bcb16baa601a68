//! What an operator must see to when a server loses its disk, because no server can.
//!
//! Raft knows a server by its name. With an empty disk under a name that old configurations count as a voter, a server
//! could lead a cluster that no longer exists, or help a server that missed the changes to do so. So a name that was
//! removed is not used again with an empty disk, and an emptied server is not told who founded the cluster once that is
//! out of date.

use super::action::Request;
use super::cluster::{Cluster, Happenings};
use super::event::{Cause, Fact, Outcome, Refusal, RequestId};
use super::view::NodeView;
use crate::ids::NodeId;
use crate::log::Config;
use crate::node::event::ChangeDenial;
use crate::node::{ChangeKind, Correction, MemberChange};

impl Cluster {
    /// Puts a membership change to a server, unless it would bring a used name back.
    #[inline(never)]
    pub(super) fn change_members(
        &mut self,
        asked: NodeId,
        id: RequestId,
        change: MemberChange,
        happenings: &mut Happenings,
    ) {
        let is_refused = change.what != ChangeKind::Remove && self.is_used_name(change.node);
        let what = Request::Members(change);
        self.with_context(Cause::Request(id), happenings, |context| {
            context.member(asked, |member, world, effects| {
                if is_refused && member.is_up() {
                    world.recorder.note(Fact::Asked { request: id, what });
                    let why = ChangeDenial::UsedName { node: change.node };
                    world.answer(id, Outcome::Refused(Refusal::Members(why)));
                } else {
                    member.ask(id, &what, world, effects);
                }
            });
        });
        self.note_removal(asked);
    }

    /// A server may just have appended a change.
    pub(super) fn note_removal(&mut self, node: NodeId) {
        if let Some(running) = self.members.get(node).and_then(|member| member.running()) {
            self.removed = self.removed.or(running.server.node.last_removed());
        }
    }

    pub(crate) fn is_used_name(&self, node: NodeId) -> bool {
        self.removed.contains(node) && self.was_emptied(node)
    }

    /// An emptied server starts like a new one, without a configuration, if any log has another than the first.
    pub(super) fn forget_founders(&mut self, node: NodeId) {
        if !self.changes_members || !self.was_emptied(node) {
            return;
        }
        let founders = self.members[node].began_with.into();
        let mut known = self.view().nodes().map(NodeView::members);
        if known.any(|members| !members.voters.is_empty() && members != founders) {
            drop(known);
            self.members[node].change().began_with = Config::default();
        }
    }

    fn was_emptied(&self, node: NodeId) -> bool {
        self.members.get(node).is_some_and(|member| {
            member.has_lost_disk && member.behaviour.has(Correction::LostDiskForgetsMembers)
        })
    }
}
