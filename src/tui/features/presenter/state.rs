//! The presenter view's scene, and the lecture's timer.

use crate::raft::ids::NodeId;
use crate::sim::history::Moment;
use crate::tui::state::Scene;

const MICROS_PER_MINUTE: u64 = 60_000_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct PresenterState {
    pub(super) scene: SceneState,
    timer: Option<LectureTimer>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct LectureTimer {
    /// When the lecturer first turned a page, on the window's clock.
    started_at: u64,
    /// That page's minute in the lecture's plan.
    first_minute: u64,
}

impl PresenterState {
    /// The scene that the user has chosen to stay.
    pub(crate) fn chosen_scene(&self) -> Option<Scene> {
        self.scene.chosen
    }

    pub(crate) fn choose_scene(&mut self, scene: Option<Scene>) {
        self.scene.chosen = scene;
    }

    /// The server whose log stands below the leader's.
    pub(crate) fn follower(&self) -> Option<NodeId> {
        self.scene.follower
    }

    pub(crate) fn timer(&self) -> Option<LectureTimer> {
        self.timer
    }

    /// Starts timing the lecture, unless it is being timed already.
    pub(crate) fn start_timer(&mut self, now: u64, first_minute: u64) {
        self.timer.get_or_insert(LectureTimer { started_at: now, first_minute });
    }

    /// Replaces the timer with that of the same lecture before it was reloaded.
    pub(crate) fn restore_timer(&mut self, timer: Option<LectureTimer>) {
        self.timer = timer;
    }

    /// The lecture's minute at a time on the window's clock, and when the next minute starts.
    pub(crate) fn minute_at(&self, now: u64) -> Option<(u64, u64)> {
        let LectureTimer { started_at, first_minute } = self.timer?;
        let elapsed_minutes = now.saturating_sub(started_at) / MICROS_PER_MINUTE;
        let next_minute_at = started_at + (elapsed_minutes + 1) * MICROS_PER_MINUTE;
        Some((first_minute + elapsed_minutes, next_minute_at))
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SceneState {
    /// The user's choice, which overrides `automatic`.
    pub(super) chosen: Option<Scene>,
    /// The scene that the user's steps have led to.
    pub(super) automatic: Scene,
    /// The moment for which `automatic` was decided.
    pub(super) decided_at: Option<Moment>,
    /// The server whose log stands below the leader's.
    pub(super) follower: Option<NodeId>,
    /// Whether the user has asked for the repair scene by following a server.
    pub(super) is_following: bool,
    /// The selected server in the last frame. Selecting another one makes it the `follower`.
    pub(super) last_selected: Option<NodeId>,
}

impl SceneState {
    /// Goes on to the next choice: the election, the repair, the overview, and then the automatic scene again. The first
    /// press skips the election if that is already shown.
    pub(super) fn choose_next(&mut self) {
        self.chosen = match (self.chosen, self.automatic) {
            (None, Scene::Election) | (Some(Scene::Election), _) => Some(Scene::Repair),
            (None, _) => Some(Scene::Election),
            (Some(Scene::Repair), _) => Some(Scene::Overview),
            (Some(Scene::Overview | Scene::Members), _) => None,
        };
    }

    pub(super) fn show_repair_of(&mut self, follower: NodeId) {
        self.automatic = Scene::Repair;
        self.follower = Some(follower);
    }
}
