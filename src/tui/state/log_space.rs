//! Measures in advance how much space a play's servers, logs and store will need, so that the panes do not move during
//! the play.

use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::node::Event;
use crate::session::course::lecture::chapters;
use crate::session::{Observer, run_play};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::play::Play;
use crate::tui::toolkit::pen::cells;
use std::collections::BTreeMap;

/// Work limit for measuring a play's logs in advance, in node ticks and deliveries. Later entries get no reserved space.
const WORK_MAX: u64 = 20_000;
/// More keys than this never fit beside the logs.
const KEYS_MAX: usize = 8;

/// The space that a play's logs will need, reserved from its first page on.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct LogSpace {
    pub(crate) last_index: Index,
    /// The highest number of a server that takes part.
    pub(crate) server_count: usize,
    pub(crate) has_requests: bool,
    /// The first keys that clients write, each with the length of its longest value.
    keys: BTreeMap<Vec<u8>, usize>,
    /// Some event depends on a rule being off, so the stores may come to disagree about any key.
    pub(crate) breaks_rule: bool,
    /// The play is a lecture: it has chapters.
    pub(crate) is_lecture: bool,
}

impl LogSpace {
    pub(crate) fn of(play: &Play) -> Self {
        let is_lecture = !chapters(&play.statements).is_empty();
        let mut space = Self { is_lecture, ..Self::default() };
        let last_indexes = play.setup.presets.iter().map(|preset| preset.log.last_index());
        space.last_index = last_indexes.max().unwrap_or_default();
        run_play(play, WORK_MAX, &mut space);
        space
    }

    /// The width of the store when written as `x=5 y=7`, or 0 if no client writes.
    pub(crate) fn store_width(&self) -> u16 {
        let widths =
            self.keys.iter().map(|(key, value_width)| key.len() + value_width + "= ".len());
        cells(widths.sum::<usize>().saturating_sub(1))
    }
}

impl Observer for LogSpace {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            self.breaks_rule |= event.off.is_some();
            self.server_count = self.server_count.max(event.node.map_or(0, |node| node.slot() + 1));
            self.has_requests |= matches!(event.fact, Fact::Asked { .. });
            match &event.fact {
                Fact::Node(Event::Appended { last, .. } | Event::Taken { last, .. }) => {
                    self.last_index = self.last_index.max(*last);
                }
                Fact::Asked { what, .. } if self.keys.len() < KEYS_MAX => {
                    if let Some(Command::Set { key, value }) = what.as_command() {
                        let longest = self.keys.entry(key.to_vec()).or_default();
                        *longest = value.len().max(*longest);
                    }
                }
                _ => {}
            }
        }
    }
}
