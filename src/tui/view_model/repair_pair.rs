//! Decides which two logs the presenter view's repair scene shows.

use super::View;
use super::subject::FrameSubject;
use crate::sim::cluster::NodeView;
use crate::tui::state::Scene;

impl<'a> View<'a> {
    /// The upper and the lower server of the repair scene. If the frame is about a message, they are its two ends.
    /// Otherwise they are the newest leader and one of its followers. That leader is never the lower one, so that a stale
    /// message cannot turn the picture upside down.
    ///
    /// Returns `None` in other scenes, if there is no leader, or if two logs may not be shown.
    pub(crate) fn repair_pair(&self) -> Option<[NodeView<'a>; 2]> {
        if self.frame.scene() != Some(Scene::Repair) || self.shows().viewpoint.is_some() {
            return None;
        }
        let leader = self.facts.leader?;
        if let Some((requester, responder)) = self.subject().and_then(FrameSubject::request_link) {
            let requester = self.cluster.node(requester)?;
            if responder == leader.id() {
                return Some([leader, requester]);
            }
            return Some([requester, self.cluster.node(responder)?]);
        }
        let preferred =
            [self.ui.presenter.follower(), self.server_in_repair()].into_iter().flatten();
        let mut followers =
            preferred.filter_map(|id| self.cluster.node(id)).chain(self.cluster.nodes());
        Some([leader, followers.find(|node| node.id() != leader.id())?])
    }
}
