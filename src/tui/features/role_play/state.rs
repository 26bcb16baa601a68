//! The server that the user plays, and the stage of its current question.
//!
//! The questions come from [`crate::session::course::role_play`].

use crate::raft::ids::NodeId;
use crate::session::course::role_play::RolePlay;

#[derive(Clone, Debug, Default)]
pub struct RolePlayState {
    pub(super) played: Option<PlayedServer>,
    /// How many statements of the open play have been scanned for `be`, which starts or ends a role play. `None` if the
    /// play has no `be`.
    pub(super) be_read_up_to: Option<usize>,
}

impl RolePlayState {
    pub fn played(&self) -> Option<&PlayedServer> {
        self.played.as_ref()
    }

    /// Whether a question, its answer or the summary is holding up the run.
    pub(crate) fn pauses_run(&self) -> bool {
        self.played().is_some_and(PlayedServer::pauses_run)
    }

    /// Whether any step may lead to a question, because a server is played or the play has a `be`.
    pub(crate) fn may_ask(&self) -> bool {
        self.played.is_some() || self.be_read_up_to.is_some()
    }
}

#[derive(Clone, Debug)]
pub struct PlayedServer {
    /// The role play itself: the played server, its current question, and the score.
    pub(super) role_play: RolePlay,
    pub(super) stage: RolePlayStage,
    /// When the question appeared, on the window's clock.
    pub(super) since: u64,
    /// The clock was running before the question.
    pub(super) was_running: bool,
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
    pub(super) fn new(server: NodeId) -> Self {
        Self {
            role_play: RolePlay::new(server),
            stage: RolePlayStage::Free,
            since: 0,
            was_running: false,
        }
    }

    pub fn role_play(&self) -> &RolePlay {
        &self.role_play
    }

    pub fn stage(&self) -> RolePlayStage {
        self.stage
    }

    /// When the question appeared, on the window's clock.
    pub(crate) fn asked_at(&self) -> u64 {
        self.since
    }

    pub(crate) fn has_interrupted_clock(&self) -> bool {
        self.was_running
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
