//! What a frame shows of a milestone. A live run and a replay share this.

use super::View;
use crate::raft::ids::NodeId;

use crate::session::milestones::{KeyEvent, Kind, Milestone};
use crate::sim::cluster::{ClusterEvent, Fact};
use crate::sim::explain::weight::Class;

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

    /// The event to tell while a play is animated to its next text: the main one of its latest milestone.
    pub(crate) fn animated_event(&self) -> Option<&'a ClusterEvent> {
        let start = self.simulation.narrator().playback_start();
        let milestone = self.simulation.milestones().latest_with(|it| {
            it.conclusion.is_none()
                && Class::of(&it.event.fact) != Class::Setup
                && self.may_show(&it.event)
        })?;
        let events = milestone.events.into_iter().filter(|it| it.event.id > start);
        events.min_by_key(|it| it.rank()).map(|it| &it.event)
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

    /// Whether a log has been repaired since the user last acted, and `N` leads back through that repair. A
    /// newcomer's catching up belongs to its change of members.
    pub(crate) fn can_review_repair(&self) -> bool {
        let recent = self.simulation.milestones().key_events().take(REPAIR_EVENTS_MAX);
        !self.simulation.narrator().has_pages()
            && recent.take_while(|it| it.kind != Kind::Action).any(|it| it.kind == Kind::CatchUp)
            && self.change_just_committed().is_none()
    }
}
