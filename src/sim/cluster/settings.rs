//! Cluster setup: size, seed, settings, and the initial state of the nodes.
//!
//! The bounds are checked in [`super::bounds`]; the syntax is in `crate::sim::play`.

use super::event::Setting;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::config::majority_of;
use crate::raft::log::wire::decode_command;
use crate::raft::log::{Entry, HardState, LogPosition, RaftLog};
use crate::raft::node::settings::{Backtrack, NodeSettings};
use crate::raft::node::{Role, Rules};
use crate::raft::storage::DiskFlaw;

/// A cluster's initial configuration. The same setup and actions give the same run, byte for byte.
///
/// Later releases may add fields, so build it with `..Setup::default()`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setup {
    /// The number of voters, 1 to [`crate::raft::ids::NODES_MAX`].
    pub nodes: u64,
    /// The seed of all randomness.
    pub seed: u64,
    /// The settings of every node.
    pub node: NodeSettings,
    pub network: NetworkSettings,
    /// Ticks that a disk takes to sync a save; 0 syncs at once.
    pub sync_ticks: u64,
    pub rules: Rules,
    /// A deliberate flaw in every disk. A play cannot set it.
    pub disk_flaw: Option<DiskFlaw>,
    /// Initial node states: at most one per node, in node order.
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

impl Setup {
    /// Returns the default setup without pipelining, which does only what the Raft paper describes. A new window uses
    /// it.
    pub fn paper() -> Self {
        Self { rules: Rules::ALL.with_pipelining(false), ..Self::default() }
    }

    /// Returns the setup that does only what Figure 2 describes. Unlike in [`Self::paper`], a new leader appends no
    /// no-op (§8), and backtracks one entry at a time instead of one term (§5.3).
    pub fn textbook() -> Self {
        let node =
            NodeSettings { noop: false, backtrack: Backtrack::One, ..NodeSettings::default() };
        Self { node, ..Self::paper() }
    }

    /// Whether all extensions of Figure 2 are off, as in [`Self::textbook`].
    pub(crate) fn is_textbook(&self) -> bool {
        let NodeSettings { noop, backtrack, prevote, follower_reads, .. } = self.node;
        let has_feature = noop || prevote || follower_reads || self.node.checks_quorum();
        !(self.rules.is_pipelining() || has_feature) && backtrack == Backtrack::One
    }

    /// Whether an entry's command is a placeholder, such as `k7=t3`. A `preset` log gives only terms, so its commands are
    /// generated.
    #[doc(hidden)]
    pub fn has_placeholder_command(&self, entry: Entry<'_>) -> bool {
        !self.presets.is_empty()
            && decode_command(entry.payload.as_bytes())
                .is_ok_and(|command| is_placeholder(command, entry.position()))
    }

    /// The servers that lead from the start, without those to which the presets do not give the votes of a majority.
    pub(crate) fn preset_leaders(&self) -> impl Iterator<Item = PresetLeader> {
        let leaders = self.presets.iter().filter(|preset| preset.role == Role::Leader);
        leaders.filter_map(|leader| self.as_preset_leader(leader))
    }

    /// The role in which a server begins.
    pub(crate) fn preset_role(&self, node: NodeId) -> Role {
        let Some(preset) = self.presets.iter().find(|preset| preset.node == node) else {
            return Role::Follower;
        };
        match preset.role {
            Role::Leader if self.as_preset_leader(preset).is_some() => Role::Leader,
            Role::Candidate if preset.vote == Some(node) => Role::Candidate,
            _ => Role::Follower,
        }
    }

    fn as_preset_leader(&self, leader: &Preset) -> Option<PresetLeader> {
        let node = leader.node;
        let leader_state = leader.hard_state();
        let needed = majority_of(usize::try_from(self.nodes).ok()?);
        let voters = self.presets.iter().filter(|preset| preset.hard_state() == leader_state);
        let mut votes: NodeSet = voters.map(|preset| preset.node).collect();
        // A server in a higher term has forgotten its earlier vote, so count it for the leader if votes are missing.
        let mut in_higher_term: Vec<_> =
            self.presets.iter().filter(|preset| preset.term > leader.term).collect();
        // Prefer the servers whose logs allowed that vote (§5.4.1).
        in_higher_term.sort_by_cached_key(|preset| {
            preset.last_before(leader.term) > leader.last_before(leader.term)
        });
        for preset in in_higher_term.iter().take(needed.saturating_sub(votes.len())) {
            votes.insert(preset.node);
        }
        let has_won = leader_state.vote == Some(node) && votes.len() >= needed;
        has_won.then_some(PresetLeader { node, term: leader_state.term, votes })
    }
}

/// Why the presets may be the cause of a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum StartDoubt {
    Impossible,
    Unchecked,
}

/// A server that has won its term before the run begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct PresetLeader {
    pub(crate) node: NodeId,
    pub(crate) term: Term,
    pub(crate) votes: NodeSet,
}

/// The maximum number of requests in a burst.
pub const BURST_MAX: u64 = 1000;

/// Settings for message delivery and client load.
///
/// Later releases may add fields, so build it with `..NetworkSettings::default()`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct NetworkSettings {
    /// The minimum message delay in ticks, 1 or more.
    pub delay_min: u64,
    /// The maximum message delay in ticks, `delay_min` or more.
    pub delay_max: u64,
    /// Percent of messages lost.
    pub loss_percent: u64,
    /// Percent of messages that arrive twice.
    pub duplicate_percent: u64,
    /// The maximum number of messages in flight per link, 1 or more. Further messages are lost.
    pub link_queue_max: u64,
    /// How many requests the periodic client (the `load` statement) sends at once, 1 to [`BURST_MAX`].
    pub burst: u64,
    /// Whether every message is round-tripped through the wire format. This must not change the run.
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
    /// Whether any loss, duplication or varying delay is configured.
    pub(super) fn is_random(&self) -> bool {
        self.loss_percent > 0 || self.duplicate_percent > 0 || self.delay_min != self.delay_max
    }

    /// Whether loss or duplication is random, as opposed to only the delay.
    pub(super) fn has_random_faults(&self) -> bool {
        // At 0 % and at 100 %, the outcome is certain.
        let uncertain = 1..100;
        uncertain.contains(&self.loss_percent) || uncertain.contains(&self.duplicate_percent)
    }
}

impl Setting {
    /// Writes this setting's value to the matching field of `node` or `network`, or to `sync_ticks`.
    pub fn put_into(
        self,
        node: &mut NodeSettings,
        network: &mut NetworkSettings,
        sync_ticks: &mut u64,
    ) {
        match self {
            Self::Delay(min, max) => {
                network.delay_min = min;
                network.delay_max = max;
            }
            Self::Loss(percent) => network.loss_percent = percent,
            Self::Duplicate(percent) => network.duplicate_percent = percent,
            Self::Burst(requests) => network.burst = requests,
            Self::Sync(ticks) => *sync_ticks = ticks,
            Self::Noop(on) => node.noop = on,
            Self::Election(range) => node.election_ticks = range,
            Self::PreVote(on) => node.prevote = on,
            Self::CheckQuorum(on) => node.checkquorum = on,
            Self::Heartbeat(ticks) => node.heartbeat_ticks = ticks,
            Self::Backtrack(backtrack) => node.backtrack = backtrack,
            Self::Snapshot(entries) => node.snapshot_entries = entries,
            Self::Lease(on) => node.lease = on,
            Self::FollowerReads(on) => node.follower_reads = on,
        }
    }
}

/// A node's initial state. It counts as durable, and entries up to `commit_index` count as applied.
///
/// Later releases may add fields, so build it with `..Preset::new(node)`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Preset {
    pub node: NodeId,
    pub term: Term,
    pub vote: Option<NodeId>,
    pub log: RaftLog,
    pub commit_index: Index,
    /// A candidate must have voted for itself, and a leader also needs a majority's votes. Otherwise the node begins as a
    /// follower.
    pub role: Role,
}

impl Preset {
    /// A follower with an empty disk.
    pub fn new(node: NodeId) -> Self {
        let (term, log, commit_index) = (Term::ZERO, RaftLog::default(), Index::ZERO);
        Self { node, term, vote: None, log, commit_index, role: Role::Follower }
    }

    /// The term and the index of the last entry that is older than `term`.
    fn last_before(&self, term: Term) -> (Term, Index) {
        let mut index = self.log.last_index();
        while index > Index::ZERO && self.log.term_at(index) >= Some(term) {
            index = self.log.first_of_run(index).prev();
        }
        (self.log.term_at(index).unwrap_or_default(), index)
    }

    pub fn hard_state(&self) -> HardState {
        HardState { term: self.term, vote: self.vote }
    }
}

/// Whether a command is the one that a preset gives to the entry at this position: `k7=t3` for #7 from term 3. It builds no
/// text, because a preset can have a million entries.
pub(crate) fn is_placeholder(command: Command<'_>, position: LogPosition) -> bool {
    let Command::Set { key: [b'k', index @ ..], value: [b't', term @ ..] } = command else {
        return false;
    };
    spells(index, position.index.0) && spells(term, position.term.0)
}

/// Whether these bytes are a positive number's usual digits.
fn spells(digits: &[u8], number: u64) -> bool {
    matches!(digits, [b'1'..=b'9', ..])
        && str::from_utf8(digits).is_ok_and(|text| text.parse() == Ok(number))
}
