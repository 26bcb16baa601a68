//! How a cluster is set up: its size, its seed, its settings, and the state its nodes begin with.
//!
//! Plain numbers with their bounds; the words for them are in `crate::play`.

use super::event::Setting;
use crate::ids::{Index, NodeId, Term};
use crate::log::{HardState, RaftLog};
use crate::node::Rules;
use crate::node::settings::NodeSettings;
use crate::storage::DiskFlaw;

/// Everything that a cluster begins with. The same set-up and actions give the same run, byte for byte.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setup {
    /// How many voters, 1 to [`crate::ids::NODES_MAX`].
    pub nodes: u64,
    /// What all chance is drawn from.
    pub seed: u64,
    pub node: NodeSettings,
    pub network: NetworkSettings,
    /// Ticks that a disk takes to sync a save; 0: at once.
    pub sync_ticks: u64,
    pub rules: Rules,
    /// What is wrong with every disk, on purpose: no play can say it.
    pub disk_flaw: Option<DiskFlaw>,
    /// What nodes begin with instead of nothing: at most one for each node, in node order.
    pub presets: Vec<Preset>,
}

impl Default for Setup {
    fn default() -> Self {
        Self {
            nodes: 5,
            seed: 1,
            node: NodeSettings::default(),
            network: NetworkSettings::default(),
            sync_ticks: 0,
            rules: Rules::ALL,
            disk_flaw: None,
            presets: Vec::new(),
        }
    }
}

/// The most requests that come at once.
pub const BURST_MAX: u64 = 1000;

/// What comes to the servers from outside, and what messages meet with.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct NetworkSettings {
    /// The fewest ticks a message travels, 1 or more.
    pub delay_min: u64,
    /// The most ticks a message travels, `delay_min` or more.
    pub delay_max: u64,
    /// Percent of messages lost.
    pub loss_percent: u64,
    /// Percent of messages that arrive twice.
    pub duplicate_percent: u64,
    /// The most messages in flight on one link, 1 or more; the newest beyond it is lost.
    pub link_queue_max: u64,
    /// How many requests the client of `load` makes at once, 1 to [`BURST_MAX`].
    pub burst: u64,
    /// Every message is turned into its bytes and back on the way; nothing else may change by it.
    pub encodes: bool,
}

impl Default for NetworkSettings {
    fn default() -> Self {
        Self {
            delay_min: 1,
            delay_max: 1,
            loss_percent: 0,
            duplicate_percent: 0,
            link_queue_max: 4096,
            burst: 1,
            encodes: false,
        }
    }
}

impl NetworkSettings {
    /// Whether chance decides what becomes of a message, or when it arrives.
    pub(super) fn leaves_to_chance(&self) -> bool {
        self.loss_percent > 0 || self.duplicate_percent > 0 || self.delay_min != self.delay_max
    }

    /// Whether chance decides how often a message arrives, and not only when.
    pub(super) fn tosses_coins(&self) -> bool {
        [self.loss_percent, self.duplicate_percent].iter().any(|percent| (1..100).contains(percent))
    }
}

impl Setting {
    /// Puts the value where it counts from now on.
    pub fn put_into(
        self,
        node: &mut NodeSettings,
        network: &mut NetworkSettings,
        sync_ticks: &mut u64,
    ) {
        match self {
            Self::Delay(min, max) => (network.delay_min, network.delay_max) = (min, max),
            Self::Loss(percent) => network.loss_percent = percent,
            Self::Duplicate(percent) => network.duplicate_percent = percent,
            Self::Burst(requests) => network.burst = requests,
            Self::Sync(ticks) => *sync_ticks = ticks,
            Self::Noop(on) => node.noop = on,
            Self::Election(range) => node.election_ticks = range,
        }
    }
}

/// What one node begins with; it counts as already durable, and 1 to `commit_index` as applied.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Preset {
    pub node: NodeId,
    pub term: Term,
    pub vote: Option<NodeId>,
    pub log: RaftLog,
    /// How far that log is committed.
    pub commit_index: Index,
}

impl Preset {
    /// Term and vote as on the disk.
    pub fn hard_state(&self) -> HardState {
        HardState { term: self.term, vote: self.vote }
    }
}
