//! Role-play state of the window: the server that the user plays, and the stage of its current question.
//!
//! The questions come from [`crate::session::course::role_play`].

use crate::raft::ids::NodeId;
use crate::session::course::role_play::RolePlay;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlayedServer {
    /// The role play itself: the played server, its current question, and the score.
    pub role_play: RolePlay,
    pub stage: RolePlayStage,
    /// When the question appeared, on the window's clock.
    pub(crate) since: u64,
    /// The clock was running before the question.
    pub(crate) was_running: bool,
}

/// The stage of a role-play question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RolePlayStage {
    /// No question is open, and the run continues.
    Free,
    /// A question is open.
    Asked,
    /// The server's decision is shown until this time or, if `None`, until the user continues.
    Told { until: Option<u64> },
    /// The role play has ended, and its summary is shown.
    Over,
}

impl PlayedServer {
    pub(crate) fn new(server: NodeId) -> Self {
        Self {
            role_play: RolePlay::new(server),
            stage: RolePlayStage::Free,
            since: 0,
            was_running: false,
        }
    }

    /// Whether the run is paused for a question, its answer or the summary.
    pub(crate) fn pauses_run(&self) -> bool {
        self.stage != RolePlayStage::Free
    }

    /// Whether the server's decision is being shown.
    pub(crate) fn shows_decision(&self) -> bool {
        matches!(self.stage, RolePlayStage::Told { .. })
    }

    /// Whether the user is still playing the server. If so, only what that server knows may be shown.
    pub(crate) fn is_played(&self) -> bool {
        self.stage != RolePlayStage::Over
    }
}
