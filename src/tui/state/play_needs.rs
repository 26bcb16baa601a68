//! Finds out in advance which servers and panes a play will need, so that nothing moves during the play.

use crate::raft::log::Payload;

use crate::session::{Observer, run_play};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::play::Play;

/// Work limit for running a play in advance, in node ticks and deliveries. Nothing is reserved for what comes later.
const WORK_MAX: u64 = 20_000;
/// The most entries of a preset log that are searched for a command.
const PRESET_ENTRIES_MAX: usize = 64;

/// What a play will need, reserved from its first page on.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct PlayNeeds {
    /// The highest number of a server that takes part.
    pub(crate) server_count: usize,
    /// A client sends a request, or a preset log has a command that is no placeholder.
    pub(crate) has_commands: bool,
    /// Some event depends on a rule being off, so the stores may come to disagree about any key.
    pub(crate) breaks_rule: bool,
    /// The play has chapters, and is being presented.
    pub(crate) is_lecture: bool,
}

impl PlayNeeds {
    pub(crate) fn of(play: &Play) -> Self {
        let logs = play.setup.presets.iter().map(|preset| &preset.log);
        let mut entries = logs.flat_map(|log| log.iter().take(PRESET_ENTRIES_MAX));
        let has_commands = entries
            .any(|it| it.payload != Payload::Noop && !play.setup.has_placeholder_command(it));
        let mut needs = Self { has_commands, ..Self::default() };
        run_play(play, WORK_MAX, &mut needs);
        needs
    }
}

impl Observer for PlayNeeds {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            self.breaks_rule |= event.off.is_some();
            self.server_count = self.server_count.max(event.node.map_or(0, |node| node.slot() + 1));
            self.has_commands |= matches!(event.fact, Fact::Asked { .. });
        }
    }
}
