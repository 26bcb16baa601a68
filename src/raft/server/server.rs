//! The `Server`, which carries out a node's effects in this order:
//!
//! 1. Write the save. If it refers to a snapshot, that file is on disk first.
//! 2. Send what need not wait for the disk: a leader's `AppendEntries` and `TimeoutNow`. Followers write while the
//!    leader does (diss. 10.2.1).
//! 3. Sync.
//! 4. Send, in order, the messages that waited for that save. They report a term, a vote or entries, and the receiver
//!    relies on them: a vote that is forgotten in a crash can be given twice.
//! 5. Replace the store if a snapshot was installed, apply the committed entries, and answer their clients.
//! 6. Tell the node that the save is durable. That is an input like any other, so the cycle starts again.
//!
//! The node says which message waits for which save, in [`crate::raft::node::effects`]. On a slow disk steps 3, 4 and 6
//! come later, and a crash in between loses the waiting messages. Applying does not wait, because a majority of disks
//! already has what is committed. If nothing waits for the disk, as after most inputs, [`Server::carry_out`] does only
//! steps 2 and 5.

use super::event::{Outcome, Refusal, RequestId, Retry, UnknownReason};
use super::host::Host;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::{Entry, LogPosition, Payload, wire};
use crate::raft::node::rules::commit::{self, SerialCheck};
use crate::raft::node::rules::{Rules, snapshots};
use crate::raft::node::{
    Digest, Effects, NodeConfig, Outgoing, RaftNode, RuleName, SaveNumber, SendAfter,
};
use crate::raft::rng::SeededRng;
use crate::raft::snapshot::Snapshot;
use crate::raft::state::Store;
use crate::raft::storage::{Recovered, Save};
use std::collections::VecDeque;
use std::sync::Arc;

/// A server's in-memory state, all of which is lost in a crash.
#[derive(Clone, Debug)]
pub struct Server {
    /// Raft itself. Call [`Self::carry_out`] after each input.
    pub node: RaftNode,
    /// The state machine.
    pub store: Store,
    /// Requests that are waiting for their entries, in log order.
    pub(super) waiting: VecDeque<WaitingRequest>,
    /// Pending leadership transfers, with their targets.
    pub(super) transfers: Vec<(RequestId, NodeId)>,
    /// Reads that are waiting for confirmation, oldest first, with their keys.
    pub(super) reads: VecDeque<(RequestId, Arc<[u8]>)>,
    /// Messages that wait for the disk, first in, first out.
    outbox: VecDeque<Outgoing>,
    last_synced: SaveNumber,
    /// A reused buffer for encoding a command; empty between requests.
    pub(super) payload_buffer: Vec<u8>,
}

/// A request that is waiting for its entry to be applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct WaitingRequest {
    /// The entry's index.
    pub index: Index,
    /// The entry's term: a different term at that index means that the entry was overwritten.
    pub term: Term,
    pub request: RequestId,
}

impl Server {
    /// Starts a server from what its disk holds. The store is that of the recovered snapshot; later entries are applied
    /// again once the server learns that they are committed.
    pub fn start(config: NodeConfig, recovered: Recovered, rng: &mut SeededRng) -> Self {
        let store = recovered.snapshot.as_ref().map(|snapshot| snapshot.store.clone());
        Self::new(RaftNode::start(config, recovered, rng), store.unwrap_or_default())
    }

    /// Builds a server from a node and a store. The store must reflect every entry that the node has applied, including
    /// a recovered snapshot. [`Self::start`] takes care of that.
    pub fn new(node: RaftNode, store: Store) -> Self {
        Self {
            node,
            store,
            waiting: VecDeque::new(),
            transfers: Vec::new(),
            reads: VecDeque::new(),
            outbox: VecDeque::new(),
            last_synced: SaveNumber::default(),
            payload_buffer: Vec::new(),
        }
    }

    /// The requests that are waiting for their entries, in log order.
    pub fn waiting(&self) -> impl ExactSizeIterator<Item = &WaitingRequest> {
        self.waiting.iter()
    }

    /// The reads that are waiting for confirmation, oldest first, with their keys.
    pub fn reads(&self) -> impl ExactSizeIterator<Item = &(RequestId, Arc<[u8]>)> {
        self.reads.iter()
    }

    /// The messages that wait for the disk, in the order in which they will leave.
    pub fn outbox(&self) -> impl ExactSizeIterator<Item = &Outgoing> {
        self.outbox.iter()
    }

    /// Hashes everything that determines the server's future behaviour. Request ids are left out, unless messages carry them.
    pub fn digest(&self, digest: &mut Digest) {
        let Self {
            node,
            store,
            waiting,
            transfers,
            reads,
            outbox,
            last_synced: _,
            payload_buffer: _,
        } = self;
        node.digest(digest);
        digest.write((store.hash(), waiting.len(), outbox.len()));
        for WaitingRequest { index, term, request: _ } in waiting {
            digest.write((index, term));
        }
        for (_, target) in transfers {
            digest.nodes([*target]);
            let ticks_left = if digest.clocks_run() { node.successor_ticks_left() } else { None };
            digest.write(ticks_left);
        }
        for (_, key) in reads {
            digest.write(key);
        }
        for (client, session) in store.sessions() {
            digest.write((client, session.number));
            if let Some(sum) = store.saved_sum(client) {
                digest.write(sum);
            }
        }
        for outgoing in outbox {
            node.digest_outgoing(outgoing, digest);
        }
    }

    /// Carries out the effects of an input to the node, until nothing is left to do and `effects` is empty.
    #[inline(always)]
    pub fn carry_out<H: Host>(
        &mut self,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        host.decided(&effects.events);
        effects.events.clear();
        if !self.can_take_fast_path(effects) {
            return self.carry_out_rounds(effects, host);
        }
        // Most inputs lead to one message or none.
        if effects.messages.len() > 1 {
            Self::send_all(&mut effects.messages, host)?;
        } else if let Some(outgoing) = effects.messages.pop() {
            host.send(outgoing.envelope)?;
        }
        if effects.apply.is_some() {
            self.apply(effects, host);
        }
        Ok(())
    }

    fn send_all<H: Host>(messages: &mut Vec<Outgoing>, host: &mut H) -> Result<(), H::End> {
        messages.drain(..).try_for_each(|outgoing| host.send(outgoing.envelope))
    }

    /// Whether steps 2 and 5 are enough: no save, read or transfer is pending, and neither role nor store is replaced.
    fn can_take_fast_path(&self, effects: &Effects) -> bool {
        self.node.is_saved()
            && effects.installed.is_none()
            && !effects.stopped_leading
            && self.transfers.is_empty()
            && self.reads.is_empty()
            && !self.node.should_retire()
    }

    /// Repeats steps 1 to 6 of the module documentation until the node produces no more effects.
    fn carry_out_rounds<H: Host>(
        &mut self,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        let mut has_sent_commit = false;
        loop {
            let synced = self.carry_out_round(effects, host)?;
            if let Some(number) = synced {
                self.node.persisted(number, effects);
            } else if !self.node.should_retire() {
                return Ok(());
            } else if has_sent_commit {
                // A removed leader has answered its clients and sent the final commit index, so it can step down.
                self.node.retire(effects);
            } else {
                // A removed leader first tells its followers the final commit index.
                self.node.heartbeat(effects);
                has_sent_commit = true;
            }
            host.decided(&effects.events);
            effects.events.clear();
            let has_output = !effects.messages.is_empty() || effects.apply.is_some();
            if !has_output && self.can_take_fast_path(effects) {
                return Ok(());
            }
        }
    }

    /// Steps 1 to 5. Returns the last save that has become durable.
    fn carry_out_round<H: Host>(
        &mut self,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<Option<SaveNumber>, H::End> {
        // This comes before applying: a former leader answers "unknown" even if the same input committed the client's entry.
        if effects.stopped_leading {
            effects.stopped_leading = false;
            self.answer_all_unknown(host);
        }
        if !self.transfers.is_empty() {
            self.answer_transfers(host);
        }

        if let Some((number, save)) = &mut effects.save {
            if save.snapshot.is_some() {
                self.write_truncation(*number, save, host)?;
            }
            host.write(*number, save, &self.node)?;
            effects.save = None;
        }
        // As an optimisation, hold a lone waiting message (such as a follower's reply) until after the sync. If the
        // sync completes at once, the message never enters the outbox.
        let is_single_and_waiting =
            effects.messages.len() == 1 && !self.is_due(effects.messages[0].departure);
        if !is_single_and_waiting {
            self.send_or_queue(&mut effects.messages, host)?;
        }
        let synced = host.sync(&self.node)?;
        self.last_synced = synced.unwrap_or(self.last_synced);
        if !self.outbox.is_empty() {
            self.send_due_messages(host)?;
        }
        // Only that single message can be left by now.
        self.send_or_queue(&mut effects.messages, host)?;
        if let Some(snapshot) = effects.installed.take() {
            self.install_snapshot(&snapshot, host);
        }
        if effects.apply.is_some() {
            self.apply(effects, host);
        }
        if !self.reads.is_empty() {
            self.answer_reads(host);
        }
        Ok(synced)
    }

    /// Truncates the log on disk before a snapshot is saved, by rewriting the snapshot's last entry. This is needed
    /// only if a rule is off and the node deleted the entries after a matching snapshot, which recovery would otherwise
    /// keep.
    fn write_truncation<H: Host>(
        &mut self,
        number: SaveNumber,
        save: &mut Save,
        host: &mut H,
    ) -> Result<(), H::End> {
        let entries = self.node.take_entry_before_snapshot();
        if entries.is_empty() {
            return Ok(());
        }
        let truncation = Save { hard_state: save.hard_state.take(), entries, snapshot: None };
        host.write(number, &truncation, &self.node)
    }

    /// Sends the messages that need not wait for the disk, and puts the others into the outbox.
    #[inline(always)]
    fn send_or_queue<H: Host>(
        &mut self,
        messages: &mut Vec<Outgoing>,
        host: &mut H,
    ) -> Result<(), H::End> {
        // Reversing and popping is cheaper than draining.
        messages.reverse();
        while let Some(outgoing) = messages.pop() {
            let is_next_in_turn = self.outbox.is_empty() && self.is_due(outgoing.departure);
            if is_next_in_turn || outgoing.departure == SendAfter::AtOnce {
                host.send(outgoing.envelope)?;
            } else {
                self.outbox.push_back(outgoing);
            }
        }
        Ok(())
    }

    /// Completes an asynchronous sync: this save, and all before it, are durable.
    pub fn synced<H: Host>(
        &mut self,
        number: SaveNumber,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.last_synced = number;
        self.send_due_messages(host)?;
        effects.clear();
        self.node.persisted(number, effects);
        self.carry_out(effects, host)
    }

    /// Takes a snapshot up to `last`, which must be applied, and compacts the log.
    pub fn snapshot<H: Host>(
        &mut self,
        last: LogPosition,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let (snapshot, rule_off) = self.snapshot_of(last, self.store_at(last.index));
        self.node.compact(snapshot, rule_off, effects);
        self.carry_out(effects, host)
    }

    /// Builds a snapshot of `store` as of `last`. Also returns any disabled rule that leaves it incomplete.
    pub(crate) fn snapshot_of(
        &self,
        last: LogPosition,
        mut store: Store,
    ) -> (Snapshot, Option<RuleName>) {
        let rules = self.node.rules();
        let members_before_log = self.node.members_before_log();
        let members_at_last = self.node.members_at(last.index);
        let (members, members_rule_off) =
            rules.judge(|rules| snapshots::members(rules, members_at_last, members_before_log));
        let (keeps_sessions, sessions_rule_off) = rules.judge(snapshots::keeps_sessions);
        let has_sessions = store.sessions().next().is_some();
        let rule_off =
            if has_sessions { members_rule_off.or(sessions_rule_off) } else { members_rule_off };
        if !keeps_sessions {
            store.forget_sessions();
        }
        (Snapshot::new(last, members, store), rule_off)
    }

    /// The store as of an applied index, rebuilt from the last snapshot and the entries since.
    fn store_at(&self, index: Index) -> Store {
        if index == self.node.applied_index() {
            return self.store.clone();
        }
        let mut store = match self.node.snapshot() {
            Some(snapshot) => snapshot.store.clone(),
            None => Store::default(),
        };
        for entry in self.node.log().iter().take_while(|entry| entry.index <= index) {
            replay(&mut store, self.node.rules(), entry);
        }
        store
    }

    /// Replaces the store with a snapshot's.
    fn install_snapshot(&mut self, snapshot: &Snapshot, host: &mut impl Host) {
        self.store = snapshot.store.clone();
        // A request can be waiting here only if a rule is off and a non-leader has accepted a command.
        while self.waiting.front().is_some_and(|waiting| waiting.index <= snapshot.last.index)
            && let Some(waiting) = self.waiting.pop_front()
        {
            host.answer(waiting.request, Outcome::Unknown(UnknownReason::StoppedLeading), None);
        }
    }

    /// The number of pending leadership transfers.
    pub fn transfers_waiting(&self) -> usize {
        self.transfers.len()
    }

    /// Sends the messages whose saves are durable. Order is kept, so a message can be held up by an earlier one.
    fn send_due_messages<H: Host>(&mut self, host: &mut H) -> Result<(), H::End> {
        while self.outbox.front().is_some_and(|outgoing| self.is_due(outgoing.departure))
            && let Some(outgoing) = self.outbox.pop_front()
        {
            host.send(outgoing.envelope)?;
        }
        Ok(())
    }

    /// Whether the save that a message waits for is durable.
    fn is_due(&self, send_after: SendAfter) -> bool {
        match send_after {
            SendAfter::AtOnce => true,
            // `None`, for no save to wait for, is less than any `Some`.
            SendAfter::InTurn(save) => save <= Some(self.last_synced),
        }
    }

    /// Applies committed entries in order, and answers their clients.
    fn apply(&mut self, effects: &mut Effects, host: &mut impl Host) {
        let Some(range) = effects.apply.take() else { return };
        let (first, last) = range.into_inner();
        let rules = self.node.rules();
        self.node.log().visit(Index(first), Index(last), |entry| {
            let mut deletes_nothing = false;
            let outcome: Outcome = match entry.payload {
                Payload::Noop => Outcome::Ok,
                Payload::Command(bytes) if bytes.first() == Some(&wire::OF_SESSION) => {
                    apply_once(&mut self.store, rules, entry.index, bytes, host)
                }
                Payload::Command(bytes) => {
                    if let Ok(command) = wire::decode_command(bytes) {
                        if let Command::Delete { key } = command {
                            deletes_nothing = self.store.get(key).is_none();
                        }
                        self.store.apply(entry.index, &command).into()
                    } else {
                        // A payload that is not a command is a configuration.
                        self.store.add_addresses(wire::addresses_of(bytes));
                        wait_for_new_voters(&mut self.waiting, &self.node, entry);
                        Outcome::Ok
                    }
                }
            };
            if let Outcome::Sum { sum: Err(error), done_by: None } = outcome {
                host.increment_failed(entry.index, error);
            }
            let is_committed = entry.index <= self.node.commit_index();
            let rule_off = if is_committed { None } else { Some(RuleName::ApplyOnlyCommitted) };
            while self.waiting.front().is_some_and(|waiting| waiting.index <= entry.index)
                && let Some(waiting) = self.waiting.pop_front()
            {
                let is_overwritten = waiting.index != entry.index || waiting.term != entry.term;
                let answer = if is_overwritten {
                    Outcome::Unknown(UnknownReason::StoppedLeading)
                } else {
                    outcome.clone()
                };
                if deletes_nothing && !is_overwritten {
                    host.deletes_nothing(waiting.request);
                }
                host.answer(waiting.request, answer, rule_off);
            }
        });
    }
}

/// If the oldest request waits for `entry` and that is `C_old,new`, makes it wait for `C_new` instead, which the leader
/// has appended by now.
fn wait_for_new_voters(waiting: &mut VecDeque<WaitingRequest>, node: &RaftNode, entry: Entry<'_>) {
    if node.members_at(entry.index).joint.is_some()
        && let Some(index) = node.config_entry_indexes().find(|index| *index > entry.index)
        && let Some(&change) = waiting.front()
        && (change.index, change.term) == (entry.index, entry.term)
    {
        waiting.pop_front();
        let position = waiting.partition_point(|other| other.index < index);
        waiting.insert(position, WaitingRequest { index, ..change });
    }
}

/// Applies an entry to a store that is being rebuilt. No client is answered.
pub fn replay(store: &mut Store, rules: Rules, entry: Entry<'_>) {
    let Payload::Command(bytes) = entry.payload else {
        return;
    };
    let Ok(command) = wire::decode_command(bytes) else {
        // A payload that is not a command is a configuration.
        store.add_addresses(wire::addresses_of(bytes));
        return;
    };
    let Some(serial) = wire::serial_of(bytes) else {
        store.apply(entry.index, &command);
        return;
    };
    let last_number = store.last_applied_for(serial.client).map(|session| session.number);
    if commit::novelty(rules, last_number, serial.number) == SerialCheck::New {
        store.apply_in_session(serial, entry.index, &command);
    }
}

/// Applies a command from a client session, unless it was already applied.
fn apply_once(
    store: &mut Store,
    rules: Rules,
    index: Index,
    bytes: &[u8],
    host: &mut impl Host,
) -> Outcome {
    let Some(serial) = wire::serial_of(bytes) else { return Outcome::Ok };
    let Ok(command) = wire::decode_command(bytes) else { return Outcome::Ok };
    if let Some(session) = store.last_applied_for(serial.client) {
        let (check, rule_off) =
            rules.judge(|rules| commit::novelty(rules, Some(session.number), serial.number));
        // With `retry-applies-once` off, a retry is classified as new, and only `rule_off` reveals it.
        let is_retry = check != SerialCheck::New || rule_off.is_some();
        if is_retry {
            let is_applied_again = check == SerialCheck::New;
            let retry = Retry { serial, index, done_by: session.by, again: is_applied_again };
            host.repeated(retry, rule_off);
        }
        match check {
            SerialCheck::New => {}
            SerialCheck::Outdated => return Outcome::Refused(Refusal::Outdated(session.number)),
            // A read's reply is not saved, so the read is done again.
            SerialCheck::Repeated if !command.is_write() => {
                return store.apply(index, &command).into();
            }
            SerialCheck::Repeated => {
                return match store.saved_sum(serial.client) {
                    Some(sum) => Outcome::Sum { sum, done_by: Some(session.by) },
                    None => Outcome::Repeated(session.by),
                };
            }
        }
    }
    store.apply_in_session(serial, index, &command).into()
}
