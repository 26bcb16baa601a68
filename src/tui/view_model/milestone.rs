//! What a frame shows of a milestone: its scene and its message. A live run and a replay share these.

use super::View;
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::transport::MessageKind;
use crate::session::milestones::{KeyEvent, Kind, Milestone};
use crate::sim::cluster::{Fact, NodeView};
use crate::tui::state::Scene;

/// The most key events that are searched for a repair that has not ended.
const REPAIR_EVENTS_MAX: usize = 64;

impl<'a> View<'a> {
    /// The milestone at this very moment, if the user is going through the run by its milestones.
    pub(crate) fn current_milestone(&self) -> Option<Milestone<'a>> {
        let simulation = self.simulation;
        let is_wanted =
            self.ui.stepping.goes_by_milestones() || simulation.narrator().is_in_saved_run();
        if !is_wanted
            || self.ui.clock.is_running()
            || self.playing_as.is_some()
            || self.stepped_rpc().is_some()
        {
            return None;
        }
        simulation.milestones().here()
    }

    /// The latest milestone, if it is in this tick.
    pub(crate) fn milestone_of_tick(&self) -> Option<Milestone<'a>> {
        let latest = self.simulation.milestones().latest()?;
        (latest.events.last()?.event.tick == self.cluster.now()).then_some(latest)
    }

    /// The event whose message the panes show: the last step of a repair, or a drop.
    pub(crate) fn pictured_event<'m>(&self, milestone: &Milestone<'m>) -> Option<&'m KeyEvent> {
        let events = || milestone.events.iter().copied();
        match self.follower_to_show(events()) {
            Some(follower) => events().rfind(|it| it.repaired_follower() == Some(follower)),
            None => events()
                .rfind(|it| it.conclusion.is_none() && matches!(it.event.fact, Fact::Lost { .. })),
        }
    }

    /// Of the followers that these events repair, the selected one, or else the one with the most important event. If
    /// there are any, a leader that steps down counts as one.
    fn follower_to_show<'m>(
        &self,
        events: impl Iterator<Item = &'m KeyEvent> + Clone,
    ) -> Option<NodeId> {
        events.clone().find_map(KeyEvent::repaired_follower)?;
        let follower = |it: &KeyEvent| {
            it.repaired_follower().or(it.event.node.filter(|_| it.kind == Kind::StepDown))
        };
        let followers = events.filter_map(|it| Some((follower(it)?, it.rank())));
        followers.min_by_key(|&(id, rank)| (!self.is_selected(id), rank)).map(|(id, _)| id)
    }

    /// The presenter view's scene for a milestone, and for a repair its follower.
    pub(crate) fn scene_of(&self, milestone: &Milestone<'_>) -> (Scene, Option<NodeId>) {
        let mut events = milestone.events.iter().copied();
        let follower = match self.follower_to_show(events.clone()) {
            None if events.any(is_about_election) => return (Scene::Election, None),
            None => self.follower_to_show(self.open_rejections().into_iter()),
            follower => follower,
        };
        (if follower.is_some() { Scene::Repair } else { Scene::Overview }, follower)
    }

    /// The last rejection of each follower whose repair by the current leader is still going on.
    fn open_rejections(&self) -> Vec<&'a KeyEvent> {
        let recent = self.simulation.milestones().key_events().take(REPAIR_EVENTS_MAX);
        let mut steps: Vec<_> = recent
            .take_while(|it| it.kind != Kind::Win)
            .filter(|it| it.repaired_follower().is_some())
            .collect();
        steps.sort_by_key(|it| it.event.node);
        steps.dedup_by_key(|it| it.event.node);
        let leader = self.current_leader().map(NodeView::id);
        steps.retain(|it| match (&it.event.fact, it.event.node) {
            (&Fact::Node(Event::AppendRefused { from, .. }), Some(follower)) => {
                Some(from) == leader && self.facts.out_of_reach(from, follower).is_none()
            }
            _ => false,
        });
        steps
    }

    /// Whether a server's deletion is part of the current milestone.
    pub(crate) fn milestone_has_deletion_by(&self, server: NodeId) -> bool {
        let events = self.current_milestone().unwrap_or_default().events;
        events.iter().any(|it| it.kind == Kind::Deletion && it.event.node == Some(server))
    }

    /// Whether a log has been repaired since the user last acted, and `N` leads back through that repair. A
    /// newcomer's catching up belongs to its change of members.
    pub(crate) fn can_review_repair(&self) -> bool {
        let recent = self.simulation.milestones().key_events().take(REPAIR_EVENTS_MAX);
        !self.simulation.narrator().has_pages()
            && recent.take_while(|it| it.kind != Kind::Action).any(|it| it.kind == Kind::CatchUp)
            && self.change_just_committed().is_none()
    }
}

fn is_about_election(key_event: &KeyEvent) -> bool {
    use MessageKind::{PreVote, PreVoteReply, Vote, VoteReply};
    matches!(key_event.kind, Kind::Election | Kind::AlreadyVoted | Kind::SplitVote | Kind::Win)
        || matches!(
            key_event.event.fact,
            Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. })
                | Fact::Lost { kind: Vote | VoteReply | PreVote | PreVoteReply, .. }
        )
}
