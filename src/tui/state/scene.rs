//! Which picture the presenter view gives its space to.

use crate::raft::ids::NodeId;
use crate::sim::history::Moment;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Scene {
    /// The servers' table, the ring and a text.
    #[default]
    Overview,
    /// The ring, at the full height.
    Election,
    /// The logs of the leader and one follower, at the full width.
    Repair,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct SceneState {
    /// The user's choice, which overrides `automatic`.
    pub(crate) chosen: Option<Scene>,
    /// The scene that the user's steps have led to.
    pub(crate) automatic: Scene,
    /// The moment for which `automatic` was decided.
    pub(crate) decided_at: Option<Moment>,
    /// The server whose log stands below the leader's.
    pub(crate) follower: Option<NodeId>,
    /// The selected server in the last frame. Selecting another one makes it the `follower`.
    pub(crate) last_selected: Option<NodeId>,
    /// The scene of this frame. `None` if the presenter view is off or covered, or shows only the logs.
    pub(crate) shown: Option<Scene>,
}

impl SceneState {
    /// Goes on to the next choice: the election, the repair, the overview, and then the automatic scene again. The first
    /// press skips the election if that is already shown.
    pub(crate) fn choose_next(&mut self) {
        self.chosen = match (self.chosen, self.automatic) {
            (None, Scene::Election) | (Some(Scene::Election), _) => Some(Scene::Repair),
            (None, _) => Some(Scene::Election),
            (Some(Scene::Repair), _) => Some(Scene::Overview),
            (Some(Scene::Overview), _) => None,
        };
    }

    pub(crate) fn show_repair_of(&mut self, follower: NodeId) {
        self.automatic = Scene::Repair;
        self.follower = Some(follower);
    }
}
