//! The space that the logs and the store of a play need, so that the panes can keep their edges throughout it.

use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::node::Event;
use crate::session::course::lecture::chapters;
use crate::session::{Observer, run_play};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::play::Play;
use crate::tui::toolkit::pen::cells;

/// Work limit for measuring a play's logs in advance, in node ticks and deliveries. Later entries get no reserved space.
const WORK_MAX: u64 = 20_000;

/// The space that a play's logs will need, reserved from its first text on.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LogSpace {
    pub(crate) last_index: Index,
    /// The length of the longest `key=value` that a client writes, or 0.
    pub(crate) write_width: u16,
    /// The play is a lecture: it has chapters.
    pub is_lecture: bool,
}

impl LogSpace {
    pub fn of(play: &Play) -> Self {
        let is_lecture = !chapters(&play.statements).is_empty();
        let mut space = Self { is_lecture, ..Self::default() };
        let last_indexes = play.setup.presets.iter().map(|preset| preset.log.last_index());
        space.last_index = last_indexes.max().unwrap_or_default();
        run_play(play, WORK_MAX, &mut space);
        space
    }
}

impl Observer for LogSpace {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            match &event.fact {
                Fact::Node(Event::Appended { last, .. } | Event::Taken { last, .. }) => {
                    self.last_index = self.last_index.max(*last);
                }
                Fact::Asked { what, .. } => {
                    if let Some(Command::Set { key, value }) = what.as_command() {
                        self.write_width = self.write_width.max(cells(key.len() + 1 + value.len()));
                    }
                }
                _ => {}
            }
        }
    }
}
