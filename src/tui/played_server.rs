//! Role-play state of the window: the server that the user plays, and the stage of its current question.
//!
//! The questions come from [`crate::simulation::be`].

use crate::ids::NodeId;
use crate::simulation::be::Being;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlayedServer {
    pub being: Being,
    pub stage: Stage,
    /// When the question appeared, on the window's clock.
    pub since: u64,
    /// The clock was running before the question.
    pub was_running: bool,
}

/// The stage of a role-play question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stage {
    /// No question is open, and the run continues.
    Free,
    Asked,
    /// The server's decision is shown until this time or, if `None`, until the user continues.
    Told {
        until: Option<u64>,
    },
    /// The role play has ended, and its summary is shown.
    Over,
}

impl PlayedServer {
    pub fn new(server: NodeId) -> Self {
        Self { being: Being::new(server), stage: Stage::Free, since: 0, was_running: false }
    }

    /// Whether the run is paused for a question, its answer or the summary.
    pub fn holds(&self) -> bool {
        self.stage != Stage::Free
    }

    /// Whether the server's decision is being shown.
    pub fn is_told(&self) -> bool {
        matches!(self.stage, Stage::Told { .. })
    }

    /// Whether the user is still playing the server. If so, only what that server knows may be shown.
    pub fn is_played(&self) -> bool {
        self.stage != Stage::Over
    }
}
