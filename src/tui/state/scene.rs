//! Which picture the presenter view gives its space to.

use super::layout::{Layout, split_left, split_top};
use crate::raft::ids::NodeId;
use crate::sim::history::Moment;
use ratatui::layout::Rect;

/// The widths of the text beside the ring. The minimum has room for a field of an RPC and its value.
const TEXT_WIDTH_MIN: u16 = 32;
const TEXT_WIDTH_MAX: u16 = 64;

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

/// The two columns of [`Scene::Election`], between the headline and the footer.
pub(crate) struct ElectionAreas {
    pub(crate) ring: Rect,
    pub(crate) text: Rect,
}

impl ElectionAreas {
    pub(crate) fn of(layout: &Layout) -> Self {
        let above_footer =
            Rect { height: layout.area.height - layout.footer.height, ..layout.area };
        let (_, area) = split_top(above_footer, 1);
        let text_width =
            (area.width * 2 / 5).clamp(TEXT_WIDTH_MIN, TEXT_WIDTH_MAX).min(area.width / 2);
        let (ring, text) = split_left(area, area.width - text_width);
        Self { ring, text: split_top(text, text.height / 8).1 }
    }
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
