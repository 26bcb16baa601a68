//! The Raft state machine: a tick, a message, a command or a completed save goes in, and `Effects` come out.
//!
//! This file has what all roles share: the inputs, stepping down, sending, saving and applying. The check of terms is in
//! `receiving`, the election timer in `timer`, and the roles are in [`super::follower`], [`super::elections`] and
//! [`super::leader`].
//!
//! Every decision consults a rule, which can be switched off to show what it is for. So this form is everywhere:
//!
//! ```text
//! let (verdict, rule_off) = self.rules.judge(|rules| elections::grant_vote(rules, facts));
//! ```
//!
//! `verdict` is the decision. `rule_off` is usually `None`. If a disabled rule would have changed the verdict, it names
//! that rule, and is attached to the event. Storing it in `effects.rule_off` attaches it to all later events of the
//! input.

use super::behaviour::Correction;
use super::effects::{Effects, Outgoing, SaveNumber, SendAfter};
use super::event::{CampaignCause, ChangeDenial, Event, StepDown};
use super::follower_reads::FollowerReads;
use super::membership::Membership;
use super::promise::Promise;
use super::recent_peers::RecentPeers;
use super::role::{Role, RoleState};
use super::rules::elections::{self, TimerCause};
use super::rules::{Rules, commit, membership, replication};
use super::saves::Saves;
use super::settings::NodeSettings;
use crate::raft::capacity::with_spare;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::entry::NOOP;
use crate::raft::log::wire::{decode_command, members_of};
use crate::raft::log::{Config, Entries, HardState, LogPosition, RaftLog};
use crate::raft::rng::SeededRng;
use crate::raft::snapshot::Snapshot;
use crate::raft::storage::Recovered;
use crate::raft::transport::{Envelope, Message};
use std::sync::Arc;

/// One Raft node: a plain value that does no I/O.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RaftNode {
    pub(super) id: NodeId,
    pub(super) membership: Membership,
    pub(super) settings: NodeSettings,
    pub(super) rules: Rules,
    /// Whether any rule has been off since the node started. If so, an earlier input may have left state to save or
    /// apply, so ticks cannot take the fast path.
    pub(super) had_rule_off: bool,
    // Persistent state (Figure 2), as it is in memory.
    pub(super) hard_state: HardState,
    pub(super) log: RaftLog,
    pub(super) snapshot: Option<Arc<Snapshot>>,
    // Volatile state.
    pub(super) state: RoleState,
    /// The leader of the current term, if it is known.
    pub(super) leader: Option<NodeId>,
    /// The servers that have granted their vote, or their pre-vote, in the current election.
    pub(super) votes: NodeSet,
    /// The number of grants counted. It equals `votes.len()` unless `votes-counted-once` is off.
    pub(super) grant_count: usize,
    pub(super) commit_index: Index,
    pub(super) applied_index: Index,
    pub(super) timer: Option<ElectionTimer>,
    /// A fixed election timeout in ticks, instead of a random one.
    pub(super) forced_timeout: Option<u64>,
    pub(super) recent_peers: RecentPeers,
    pub(super) promise: Option<Promise>,
    pub(super) follower_reads: Option<Box<FollowerReads>>,
    pub(super) saves: Saves,
}

/// An election timer that is running.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct ElectionTimer {
    /// Ticks until it runs out.
    pub left: u64,
    /// The election timeout with which it started, in ticks.
    pub drawn: u64,
}

/// The state that must be durable before a message is sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum WaitsFor {
    /// Nothing: the sender is a leader, whose term has been durable since it requested votes.
    Nothing,
    TermAndVote,
    /// Term and vote, and every entry up to here.
    EntriesThrough(Index),
}

/// Why a node refuses a client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum ProposeError {
    /// The node is not the leader. Holds the leader's id, if known.
    NotLeader(Option<NodeId>),
    /// It is transferring leadership to this server, which could not catch up if the log kept growing.
    Transferring(NodeId),
    /// The payload is reserved: it encodes a no-op (the single byte 3) or a membership change.
    StandsForNoop,
    /// The target of a transfer is not a voter.
    NoVote(NodeId),
    /// The membership change is invalid, or not possible yet.
    Members(ChangeDenial),
    /// The bytes are not a command of the store, so neither a write-ahead log nor a message could carry them.
    NotACommand,
}

/// The configuration with which a node starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NodeConfig {
    pub id: NodeId,
    /// The initial members of the cluster.
    pub config: Config,
    pub settings: NodeSettings,
    pub rules: Rules,
    /// A fixed election timeout in ticks, instead of a random one.
    pub forced_timeout: Option<u64>,
}

impl RaftNode {
    /// Starts a node from the state recovered from its disk. With a blank disk it starts in term 0.
    pub fn start(node_config: NodeConfig, recovered: Recovered, rng: &mut SeededRng) -> Self {
        let NodeConfig { id, config, settings, rules, forced_timeout } = node_config;
        let log = replication::log_after_crash(rules, recovered.log);
        let saves = Saves::recovered(recovered.hard_state, log.last_index());
        // Entries in the snapshot are committed and applied; nothing is known about the rest yet.
        let snapshot_index = log.base().index;
        let members_before_log = match &recovered.snapshot {
            Some(snapshot) => snapshot.members,
            None => config.into(),
        };
        let mut node = Self {
            id,
            membership: Membership::from_log(rules, members_before_log, &log),
            settings,
            rules,
            had_rule_off: !rules.all_hold(),
            hard_state: recovered.hard_state,
            log,
            snapshot: recovered.snapshot,
            state: RoleState::Follower { silent_ticks: 0 },
            leader: None,
            votes: NodeSet::EMPTY,
            grant_count: 0,
            commit_index: snapshot_index,
            applied_index: snapshot_index,
            timer: None,
            forced_timeout,
            recent_peers: RecentPeers::default(),
            promise: None,
            follower_reads: None,
            saves,
        };
        node.reset_timer(rng);
        node.make_promise(None);
        node
    }

    /// Marks the entries up to `through` as committed and applied, for a run that starts from preset logs.
    pub fn presume_committed(&mut self, through: Index) {
        self.commit_index = through.min(self.log.last_index());
        self.applied_index = self.commit_index;
    }

    /// The fast path for a tick in which nothing happens. Returns `false` and changes nothing if the tick needs
    /// [`Self::tick`].
    #[inline(always)]
    pub fn pass_quiet_tick(&mut self) -> bool {
        let is_nothing_due = match &self.state {
            RoleState::Leader(leadership) => self.is_quiet_leader_tick(leadership),
            RoleState::Candidate(candidacy) if candidacy.will_ask(self.rules) => false,
            _ => self.timer.is_none_or(|timer| timer.left > 1),
        };
        if !is_nothing_due || self.had_rule_off || self.follower_reads.is_some() {
            return false;
        }
        self.count_tick();
        true
    }

    /// Advances the counters that every tick advances.
    #[inline(always)]
    fn count_tick(&mut self) {
        self.recent_peers.tick(self.settings.election_ticks_min());
        self.tick_promise();
        match &mut self.state {
            RoleState::Leader(leadership) => {
                leadership.silent_ticks += 1;
                // A leader has no election timer.
                return;
            }
            RoleState::Follower { silent_ticks } => *silent_ticks += 1,
            RoleState::Candidate(_) | RoleState::PreCandidate => {}
        }
        if let Some(timer) = &mut self.timer {
            timer.left = timer.left.saturating_sub(1);
        }
    }

    /// One tick of the node's own clock.
    pub fn tick(&mut self, rng: &mut SeededRng, effects: &mut Effects) {
        self.count_tick();
        if let Some(reads) = &mut self.follower_reads {
            reads.tick();
        }
        if self.is_leading() {
            self.tick_leader(rng, effects);
        } else if let Some(timer) = self.timer
            && timer.left == 0
        {
            self.seek_votes(CampaignCause::Timeout { after: timer.drawn }, rng, effects);
        } else {
            self.tick_candidate(effects);
        }
        self.finish(effects);
    }

    /// Makes the election timer run out now, and returns whether an election began. A leader or a server that may not
    /// campaign reports a refusal instead.
    pub fn elect(&mut self, rng: &mut SeededRng, effects: &mut Effects) -> bool {
        let (verdict, rule_off) = self.judge_election_request();
        match verdict {
            Ok(()) => self.seek_votes(CampaignCause::Asked, rng, effects),
            Err(why) => {
                let term = self.hard_state.term;
                effects.emit_with(rule_off, Event::CampaignRefused { term, why });
            }
        }
        self.finish(effects);
        verdict.is_ok()
    }

    /// Sends heartbeats now, if the node leads. Returns whether it leads.
    pub fn heartbeat(&mut self, effects: &mut Effects) -> bool {
        let is_leading = self.is_leading();
        if is_leading {
            self.send_heartbeats(effects);
        }
        self.finish(effects);
        is_leading
    }

    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// Whether the node's [`super::Behaviour`] includes this fix. The default behaviour includes all fixes.
    pub(crate) fn has_correction(&self, correction: Correction) -> bool {
        self.rules.behaviour().has(correction)
    }

    pub fn set_rules(&mut self, rules: Rules) {
        self.rules = rules;
        self.had_rule_off |= !rules.all_hold();
    }

    /// Changes the settings. If the range of election timeouts changes, the timer restarts.
    pub fn set_settings(&mut self, settings: NodeSettings, rng: &mut SeededRng) {
        let has_new_timeouts = self.settings.election_ticks != settings.election_ticks;
        if settings.checks_quorum() && !self.settings.checks_quorum() {
            self.forget_silence();
        }
        if has_new_timeouts || settings.lease != self.settings.lease {
            self.forget_round_times();
        }
        self.settings = settings;
        self.end_promise_if_over();
        if has_new_timeouts && !self.is_leading() {
            self.reset_timer(rng);
        }
    }

    /// Proposes a command of the store, as [`crate::raft::log::wire::encode_command`] writes it, and refuses any
    /// other bytes. Returns its position in the log.
    pub fn propose_command(
        &mut self,
        payload: &[u8],
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        decode_command(payload).map_err(|_| ProposeError::NotACommand)?;
        self.propose(payload, effects)
    }

    /// Proposes a command for a state machine of your own, and returns its position in the log. The payload can be any
    /// bytes, except the encoding of a no-op or a membership change.
    ///
    /// You must then also store and send entries yourself, because [`crate::raft::log::wal`] and
    /// [`crate::raft::transport::wire`] decode only the built-in store's commands. If you use those modules, call
    /// [`Self::propose_command`], which refuses payloads that they cannot decode.
    pub fn propose(
        &mut self,
        payload: &[u8],
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        let position = self.append_command(payload, effects)?;
        self.replicate_from(position.index, effects);
        Ok(position)
    }

    /// Like [`Self::propose`], but only appends. Call [`Self::replicate_from`] afterwards, so that a batch of commands
    /// shares one save and one message per follower.
    pub fn append_command(
        &mut self,
        payload: &[u8],
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        if payload == [NOOP] || members_of(payload).is_some() {
            return Err(ProposeError::StandsForNoop);
        }
        let (may_append, rule_off) =
            self.rules.judge(|rules| replication::may_append(rules, self.state.role()));
        if !may_append {
            return Err(ProposeError::NotLeader(self.leader));
        }
        if let Some(transfer) = self.transferring() {
            return Err(ProposeError::Transferring(transfer.to));
        }
        effects.rule_off = rule_off;
        let index = self.append(payload, effects);
        Ok(LogPosition { index, term: self.hard_state.term })
    }

    /// Saves and sends the entries that [`Self::append_command`] has appended, from `first` on.
    pub fn replicate_from(&mut self, first: Index, effects: &mut Effects) {
        self.replicate(first, effects);
        self.finish(effects);
    }

    /// The last index that will be durable once this save is.
    pub fn durable_after(&self, number: SaveNumber) -> Index {
        self.saves.durable_after(number)
    }

    /// Whether every save is durable.
    pub fn is_saved(&self) -> bool {
        self.saves.are_all_durable()
    }

    /// Tells the node that this save, and all before it, are durable.
    #[inline(always)]
    pub fn persisted(&mut self, number: SaveNumber, effects: &mut Effects) {
        self.saves.mark_durable(number);
        if self.is_leading() {
            self.count_own_disk(effects);
        }
        self.finish(effects);
    }

    /// Becomes a follower, if it is not one; keeps term and vote.
    #[inline(always)]
    pub(super) fn become_follower(
        &mut self,
        why: StepDown,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        self.clear_votes();
        if !matches!(self.state, RoleState::Follower { .. }) {
            self.step_down(why, rng, effects);
        }
    }

    fn step_down(&mut self, why: StepDown, rng: &mut SeededRng, effects: &mut Effects) {
        let old_role = self.state.role();
        self.state = RoleState::Follower { silent_ticks: 0 };
        effects.emit(Event::SteppedDown { was: old_role, term: self.hard_state.term, why });
        if old_role == Role::Leader {
            effects.stopped_leading = true;
            self.restart_timer_if_required(TimerCause::StoppedLeading, rng);
        }
    }

    pub(super) fn is_leading(&self) -> bool {
        matches!(self.state, RoleState::Leader(_))
    }

    /// The other servers to which this node replicates; empty unless it leads.
    pub(super) fn peers(&self) -> NodeSet {
        let RoleState::Leader(leadership) = &self.state else {
            return NodeSet::EMPTY;
        };
        leadership.progress.nodes().difference(NodeSet::from_iter([self.id]))
    }

    pub(super) fn other_voters(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.id;
        self.members().voters.iter().filter(move |peer| *peer != me)
    }

    /// Those of `servers` that count towards a majority.
    pub(super) fn voters_among(&self, servers: NodeSet) -> NodeSet {
        membership::who_counts(self.rules, self.members(), servers)
    }

    /// Whether a server counts towards a majority.
    pub(super) fn counts_as_voter(&self, node: NodeId) -> bool {
        !self.voters_among(NodeSet::from_iter([node])).is_empty()
    }

    /// `servers` and this node.
    pub(super) fn with_self(&self, servers: NodeSet) -> NodeSet {
        servers.union(NodeSet::from_iter([self.id]))
    }

    /// Queues a message, to be sent once the state that it depends on is durable.
    pub(super) fn send(
        &self,
        to: NodeId,
        message: Message,
        waits_for: WaitsFor,
        effects: &mut Effects,
    ) {
        self.send_with(to, || message, waits_for, effects);
    }

    /// Like [`Self::send`], but builds the message in place. This is for frequent messages.
    #[inline(always)]
    pub(super) fn send_with(
        &self,
        to: NodeId,
        build_message: impl FnOnce() -> Message,
        waits_for: WaitsFor,
        effects: &mut Effects,
    ) {
        let departure = self.send_after(waits_for);
        let messages = with_spare(&mut effects.messages);
        let envelope =
            Envelope { from: self.id, to, term: self.hard_state.term, message: build_message() };
        messages.push(Outgoing { envelope, departure });
    }

    /// When a message that depends on this state may be sent.
    #[inline(always)]
    fn send_after(&self, waits_for: WaitsFor) -> SendAfter {
        match waits_for {
            WaitsFor::Nothing => SendAfter::AtOnce,
            WaitsFor::TermAndVote => SendAfter::InTurn(self.pending_hard_state_save()),
            WaitsFor::EntriesThrough(index) => {
                let later_save =
                    self.pending_hard_state_save().max(self.saves.pending_for_entry(index));
                SendAfter::InTurn(later_save)
            }
        }
    }

    /// The save that will make the current term and vote durable; `None` if there is none to wait for.
    #[inline(always)]
    pub(super) fn pending_hard_state_save(&self) -> Option<SaveNumber> {
        if self.hard_state_to_save().is_some() {
            Some(self.saves.next_number())
        } else {
            self.saves.pending_for_hard_state()
        }
    }

    /// The term and vote that this input's save must write, if they have changed.
    #[inline(always)]
    fn hard_state_to_save(&self) -> Option<HardState> {
        elections::hard_state_to_save(self.rules, self.hard_state, self.saves.written)
    }

    /// All entries of the log from `first` on.
    #[inline(always)]
    pub(super) fn entries_from(&self, first: Index) -> Entries {
        let entries_max = u64::MAX;
        let bytes_max = usize::MAX;
        self.log.slice(first, entries_max, bytes_max)
    }

    /// Sets the entries that this input's save will write.
    pub(super) fn save_entries(&mut self, entries: Entries) {
        self.saves.entries = entries;
    }

    /// Deletes the entries from `from` on, and lowers the durable index to match.
    pub(super) fn truncate_log(&mut self, from: Index, effects: &mut Effects) {
        effects.removed = self.entries_from(from);
        self.log.truncate_from(from);
        self.saves.truncate(from);
        self.forget_batch();
        self.roll_back_members(from, effects);
    }

    /// Ends every input: emits one save if anything changed, and the entries that can now be applied.
    #[inline(always)]
    pub(super) fn finish(&mut self, effects: &mut Effects) {
        effects.rule_off = None;
        if !self.has_nothing_to_save_or_apply() {
            self.save_and_apply(effects);
        }
    }

    /// Whether [`Self::save_and_apply`] can be skipped, as after most inputs. It is never skipped while a rule is off.
    fn has_nothing_to_save_or_apply(&self) -> bool {
        self.rules.all_hold()
            && self.commit_index == self.applied_index
            && self.hard_state == self.saves.written
            && !self.saves.has_log_changes()
            && !self.waits_for_own_vote()
    }

    fn save_and_apply(&mut self, effects: &mut Effects) {
        self.count_own_vote(effects);
        if self.membership.has_entry_or_is_joint() {
            self.continue_joint_change(effects);
        }
        let hard_state = self.hard_state_to_save();
        if hard_state.is_some() || self.saves.has_log_changes() {
            effects.save = self.saves.begin(hard_state);
        }
        // With a rule off, more than what is committed may be applied.
        if self.commit_index == self.applied_index && self.rules.all_hold() {
            return;
        }
        let last_index = self.log.last_index();
        let (through, rule_off) =
            self.rules.judge(|rules| commit::apply_through(rules, self.commit_index, last_index));
        if through > self.applied_index {
            let first = self.applied_index.next();
            effects.apply = Some(first.0..=through.0);
            effects.emit_with(rule_off, Event::Applied { first, last: through });
            self.applied_index = through;
        }
    }
}
