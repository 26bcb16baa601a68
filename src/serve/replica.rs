//! Runs a [`Server`] on a log file, and records every input for replay. This module does no network I/O.
//!
//! The effects of inputs are buffered. The event loop then calls [`Replica::flush_record`] before it sends anything,
//! and [`Replica::sync`] once for all saves.

use super::disk::files::is_disk_full;
use super::disk::folder::{Folder, OpenedFiles};
use super::disk::found_record::FoundRecord;
use super::disk::log_file::{LogFile, StagedSnapshot, SyncOutcome};
use super::disk::recorder::{NewLife, Recorder};
use super::disk::space::DiskSpace;
use super::identity::Watermark;
use super::mailbox::in_background;
use super::socket_owner::ClusterOwner;
use super::{Notifier, now_ms};
use crate::raft::command::Command;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::wire::put_command;
use crate::raft::log::{Config, wal};
use crate::raft::node::{
    Decision, Effects, MemberChange, NodeConfig, NodeSettings, RaftNode, Role, RuleName, SaveNumber,
};
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::server::{Host, Outcome, RequestId, Server};
use crate::raft::snapshot::Snapshot;
use crate::raft::state::Store;
use crate::raft::storage::{Recovered, Save};
use crate::raft::transport::Envelope;
use crate::sim::cluster::action::Request;
use crate::sim::follow::cluster_file::ClusterSpec;
use crate::sim::follow::directive::Directive;
use crate::sim::follow::record::{put_read, put_request, read_commands};
use crate::sim::follow::{Arrival, Item, Start};
use anyhow::{Error, Result};
use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;

/// The maximum number of entries in one append. Multiplied by [`INFLIGHT_MAX`], it far exceeds the limit on pending
/// commands, so a lagging follower can catch up under load.
const BATCH_ENTRIES_MAX: u64 = 2048;
/// The maximum number of unanswered appends to one follower.
const INFLIGHT_MAX: u64 = 32;
/// A batch of `SET`s is submitted at this size.
const BATCH_BYTES: usize = 1 << 20;

#[derive(Debug)]
pub struct Replica {
    server: Server,
    rng: SeededRng,
    effects: Effects,
    host: ProcessHost,
    pub recorder: Recorder,
    space: DiskSpace,
    last_request: RequestId,
    /// The encoded `SET`s that will share one save and one append.
    batch: Vec<u8>,
    /// The request of each command in `batch`.
    batch_requests: Vec<RequestId>,
}

/// The state of the last [`Replica::confirm_leadership`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Confirmation {
    /// No confirmation was requested since the replica started, or the last one failed.
    None,
    Waiting(RequestId),
    /// The store has every write that was acknowledged before the confirmation was requested.
    Confirmed,
}

#[derive(Debug)]
struct ProcessHost {
    log: LogFile,
    /// Saves that are not durable yet.
    unsynced_saves: VecDeque<SaveNumber>,
    outgoing: Vec<Envelope>,
    answers: Vec<(RequestId, Outcome)>,
    /// A `DEL` request that found no key and is about to be answered.
    missed_delete: Option<RequestId>,
    confirmation: Confirmation,
    /// Whether anything was saved, sent or answered since the last [`Replica::flush_record`].
    has_output: bool,
}

impl ProcessHost {
    fn new(log: LogFile) -> Self {
        Self {
            log,
            unsynced_saves: VecDeque::new(),
            outgoing: Vec::new(),
            answers: Vec::new(),
            missed_delete: None,
            confirmation: Confirmation::None,
            has_output: false,
        }
    }
}

impl Host for ProcessHost {
    type End = Infallible;

    fn decided(&mut self, _: &[Decision]) {}

    fn write(&mut self, number: SaveNumber, save: &Save, _: &RaftNode) -> Result<(), Infallible> {
        self.log.buffer(save);
        self.unsynced_saves.push_back(number);
        self.has_output = true;
        Ok(())
    }

    /// Does nothing: [`Replica::sync`] syncs later, once for all saves.
    fn sync(&mut self, _: &RaftNode) -> Result<Option<SaveNumber>, Infallible> {
        Ok(None)
    }

    fn send(&mut self, envelope: Envelope) -> Result<(), Infallible> {
        self.outgoing.push(envelope);
        self.has_output = true;
        Ok(())
    }

    fn deletes_nothing(&mut self, request: RequestId) {
        self.missed_delete = Some(request);
    }

    /// A delete that found no key is answered with [`Outcome::Absent`].
    fn answer(&mut self, request: RequestId, outcome: Outcome, _: Option<RuleName>) {
        if self.confirmation == Confirmation::Waiting(request) {
            let is_confirmed = matches!(outcome, Outcome::Seen { .. });
            self.confirmation =
                if is_confirmed { Confirmation::Confirmed } else { Confirmation::None };
        }
        let found_nothing = self.missed_delete.take() == Some(request);
        let outcome = if found_nothing { Outcome::Absent } else { outcome };
        self.answers.push((request, outcome));
        self.has_output = true;
    }
}

/// The settings that stay the same when the replica restarts within its process.
#[derive(Debug)]
pub struct Environment {
    pub cluster: ClusterSpec,
    pub owner: ClusterOwner,
    pub record_bytes: u64,
    pub notifier: Notifier,
}

impl Replica {
    /// Starts a replica from an opened log. The start is recorded before anything is sent to a peer.
    pub fn start(files: OpenedFiles, folder: &mut Folder, env: &Environment) -> Result<Self> {
        let OpenedFiles { log, recovered, found_bytes, record } = files;
        let setup = &env.cluster.setup;
        let id = folder.id();
        let hard_state = recovered.hard_state;
        let last_index = recovered.log.last_index();
        let base = recovered.log.base().index;
        folder.begin_life(Watermark { term: hard_state.term.0, index: last_index.0 })?;
        let start = Start {
            cluster: env.cluster.to_string(),
            server: id,
            life: folder.credentials().life,
            at_ms: now_ms(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            hard_state,
            last: last_index,
            found_bytes,
            kept_bytes: log.len(),
        };

        let run = folder.run();
        let life =
            NewLife { folder: &folder.path, start: &start, base, space: folder.space().clone() };
        let mut recorder = Recorder::open(record, &life, env.record_bytes, env.notifier.clone());
        let settings = with_larger_flow_limits(setup.node);
        recorder.push(&Item::Start(Box::new(start)));
        let flow =
            Directive::Flow { batch: settings.batch_entries_max, inflight: settings.inflight_max };
        let behaviour = Directive::Behaviour(setup.rules.behaviour().number());
        for directive in [behaviour, flow, Directive::Run(run), Directive::Base(base)] {
            recorder.push(&directive.into());
        }
        recorder.flush(log.len());

        let founders = NodeSet::first(setup.nodes);
        let voters = if founders.contains(id) { founders } else { NodeSet::EMPTY };
        let config = Config { voters };
        let node_config =
            NodeConfig { id, config, settings, rules: setup.rules, forced_timeout: None };
        // Seed the timers as the replay will: it counts only the starts in this record.
        let recorded_lives = recorder.checkpoint().starts;
        let mut rng = SeededRng::new(setup.seed, Purpose::Timers, id.0, recorded_lives);
        let server = Server::start(node_config, recovered, &mut rng);
        folder.save_progress(&server.node, log.durable_end(), recorder.checkpoint());
        Ok(Self {
            server,
            rng,
            effects: Effects::default(),
            host: ProcessHost::new(log),
            recorder,
            space: folder.space().clone(),
            last_request: RequestId(0),
            batch: Vec::new(),
            batch_requests: Vec::new(),
        })
    }

    /// Restarts the replica with a new record, without reading the log again. All saves must be synced.
    pub fn restart(self, folder: &mut Folder, env: &Environment) -> Result<Self> {
        let Self { server, host, recorder, .. } = self;
        // The old record must stop writing before the new one takes its files.
        drop(recorder);
        let hard_state = server.node.durable_hard_state();
        let log = server.node.log().clone();
        let snapshot = server.node.snapshot().cloned();
        in_background(move || drop(server));
        let recovered = Recovered { hard_state, log, snapshot, ..Recovered::default() };
        let found_bytes = host.log.len();
        let files =
            OpenedFiles { log: host.log, recovered, found_bytes, record: FoundRecord::None };
        Self::start(files, folder, env)
    }

    pub fn save_progress(&self, folder: &mut Folder) {
        folder.save_progress(self.node(), self.log().durable_end(), self.recorder.checkpoint());
    }

    pub fn node(&self) -> &RaftNode {
        &self.server.node
    }

    pub fn store(&self) -> &Store {
        &self.server.store
    }

    pub fn log(&self) -> &LogFile {
        &self.host.log
    }

    pub fn space(&self) -> &DiskSpace {
        &self.space
    }

    /// Whether any `SET`s wait for [`Self::end_batch`].
    pub fn has_batch(&self) -> bool {
        !self.batch_requests.is_empty()
    }

    /// The length that the log will have once the batched `SET`s are in it.
    pub fn log_bytes_with_batch(&self) -> u64 {
        let has_hard_state = false;
        let count = self.batch_requests.len() as u64;
        self.log().len() + wal::save_bytes(has_hard_state, count, self.batch.len() as u64)
    }

    pub fn is_leader(&self) -> bool {
        self.node().role() == Role::Leader
    }

    /// Whether leadership is being transferred.
    pub fn is_handing_over(&self) -> bool {
        self.server.transfers_waiting() > 0
    }

    pub fn take_messages(&mut self) -> impl Iterator<Item = Envelope> {
        self.host.outgoing.drain(..)
    }

    /// Drains the answers. Also returns the server, so that the caller can serve confirmed reads from its store.
    pub fn take_answers(&mut self) -> (impl Iterator<Item = (RequestId, Outcome)>, &Server) {
        (self.host.answers.drain(..), &self.server)
    }

    /// Records a clean stop, and answers all pending requests with "unknown".
    pub fn stop(&mut self) {
        self.host.log.trim();
        self.recorder.push(&Item::Stop);
        self.host.answers.extend(self.server.abort_requests());
        self.host.has_output = true;
    }

    /// Records that a connection has ended. This is written at once, to show a window that this server is not the one
    /// that has died.
    pub fn record_hang_up(&mut self, peer: NodeId) {
        self.recorder.push(&Item::Down { to: peer });
        self.host.has_output = true;
    }

    /// Housekeeping for the files. `reserve`: the bytes that the record must leave free on the disk.
    pub fn upkeep(&mut self, reserve: u64) {
        self.host.log.trim_if_idle();
        self.recorder.upkeep(reserve);
        self.recorder.flush_if_overdue(self.host.log.len());
    }

    pub fn tick(&mut self) {
        self.recorder.tick();
        self.input(|server, rng, effects, host| {
            server.node.tick(rng, effects);
            server.carry_out(effects, host)
        });
    }

    pub fn receive(&mut self, arrival: Arrival, envelope: &Envelope) {
        self.recorder.push(&Item::Message(arrival));
        self.input(|server, rng, effects, host| {
            server.node.receive(envelope, rng, effects);
            server.carry_out(effects, host)
        });
    }

    /// Receives a snapshot whose file is already durable.
    pub fn receive_snapshot(
        &mut self,
        arrival: Arrival,
        envelope: &Envelope,
        staged: StagedSnapshot,
    ) {
        self.with_staged(staged, |replica| replica.receive(arrival, envelope));
    }

    /// Submits a command to the log. `SET`s are batched until [`Self::end_batch`].
    pub fn request(&mut self, command: &Command<'_>) -> RequestId {
        let is_set = matches!(command, Command::Set { .. });
        if !is_set {
            self.end_batch();
        }
        let request = self.next_request();
        put_command(&mut self.batch, command);
        self.batch_requests.push(request);
        if !is_set || self.batch.len() >= BATCH_BYTES {
            self.end_batch();
        }
        request
    }

    pub fn end_batch(&mut self) {
        if !self.has_batch() {
            return;
        }
        // The buffers are taken out while `input` borrows `self`, and put back to be used again.
        let mut batch = std::mem::take(&mut self.batch);
        let mut batch_requests = std::mem::take(&mut self.batch_requests);
        self.recorder.push_with(|items| put_request(items, &batch));
        let commands = read_commands(&batch).expect("`request` has encoded the batch");
        let serial = None;
        let requests =
            batch_requests.drain(..).zip(commands).map(|(id, command)| (serial, id, command));
        self.input(|server, _, effects, host| server.requests(requests, effects, host));
        batch.clear();
        self.batch = batch;
        self.batch_requests = batch_requests;
    }

    /// Starts a read that appends no entry. A successful answer confirms that the store is up to date.
    pub fn read(&mut self, key: &Arc<[u8]>) -> RequestId {
        let request = self.next_request();
        self.submit_read(request, key);
        request
    }

    /// Begins a read of the whole store, whose answer is [`Self::confirmation`].
    pub fn confirm_leadership(&mut self) {
        let request = self.next_request();
        self.host.confirmation = Confirmation::Waiting(request);
        self.submit_read(request, &Request::WHOLE_STORE.into());
    }

    /// Tells the followers the commit index now, instead of with the next heartbeat. A read does that, and its answer is
    /// ignored.
    pub fn announce_commit(&mut self) {
        self.read(&Request::WHOLE_STORE.into());
    }

    pub fn confirmation(&self) -> Confirmation {
        self.host.confirmation
    }

    fn submit_read(&mut self, request: RequestId, key: &Arc<[u8]>) {
        self.recorder.push_with(|items| put_read(items, key));
        self.input(|server, _, effects, host| server.read(request, key, effects, host));
    }

    pub fn change_members(&mut self, change: MemberChange, address: Option<Arc<str>>) {
        let request = self.next_request();
        self.recorder.push(&Directive::Change(change, address.clone()).into());
        self.input(|server, _, effects, host| {
            server.change_members_with_address(request, change, address, effects, host)
        });
    }

    pub fn transfer(&mut self, to: NodeId) {
        let request = self.next_request();
        self.recorder.push(&Directive::Transfer(to).into());
        self.input(|server, _, effects, host| server.transfer(request, to, effects, host));
    }

    /// A snapshot of the applied state, if that is newer than the last snapshot.
    pub fn snapshot_now(&self) -> Option<Snapshot> {
        let last = self.node().snapshot_position(self.node().applied_index())?;
        let (snapshot, _) = self.server.snapshot_of(last, self.store().clone());
        Some(snapshot)
    }

    /// Makes room for a snapshot that needs `bytes`, while the log may grow by `log_growth`. The log can take the record's
    /// space at any time, but not that of an unused snapshot.
    pub fn make_room_for_snapshot(&self, bytes: u64, log_growth: u64) {
        if self.space.lacks(bytes.saturating_add(log_growth)) {
            self.log().delete_unused_snapshots();
        }
        if self.space.lacks(bytes) {
            self.space.free_expendable();
        }
    }

    /// Makes room for another attempt, if a snapshot has failed because the disk is full. Under a quota, that error is the
    /// first sign, because the disk still reports free space. Returns whether any space may have been freed.
    pub fn make_room_after_failed_snapshot(&self, error: &Error) -> bool {
        let has_freed_space = self.space.make_room_if_full(error);
        let has_deleted = is_disk_full(error) && self.log().delete_unused_snapshots();
        has_freed_space || has_deleted
    }

    /// Replaces entries with a snapshot whose file is durable.
    pub fn compact(&mut self, snapshot: Snapshot, staged: StagedSnapshot) {
        self.recorder.push(&Directive::Snapshot(snapshot.last.index).into());
        self.with_staged(staged, |replica| {
            replica.input(|server, _, effects, host| {
                server.node.compact(snapshot, None, effects);
                server.carry_out(effects, host)
            });
        });
    }

    /// Writes the buffered inputs to the record, if they have caused any output.
    pub fn flush_record(&mut self) {
        if self.host.has_output {
            self.host.has_output = false;
            self.recorder.flush(self.host.log.len());
        }
    }

    pub fn has_unsynced(&self) -> bool {
        !self.host.unsynced_saves.is_empty()
    }

    /// Syncs all saves, including any new ones that the node makes in response.
    pub fn sync(&mut self, folder: &mut Folder) -> Result<SyncOutcome> {
        self.flush_record();
        let outcome = self.host.log.sync(self.server.node.log(), folder)?;
        self.recorder.push(&Item::Synced);
        for _ in 0..self.host.unsynced_saves.len() {
            self.on_synced();
        }
        // For example, a single voter wins its election once its vote is synced, and then appends a no-op.
        while self.has_unsynced() {
            self.flush_record();
            self.host.log.sync(self.server.node.log(), folder)?;
            self.on_synced();
        }
        Ok(outcome)
    }

    fn on_synced(&mut self) {
        if let Some(save) = self.host.unsynced_saves.pop_front() {
            let Ok(()) = self.server.synced(save, &mut self.effects, &mut self.host);
        }
    }

    fn next_request(&mut self) -> RequestId {
        self.last_request.0 += 1;
        self.last_request
    }

    /// Runs an input that may save the snapshot whose files are `staged`.
    fn with_staged(&mut self, staged: StagedSnapshot, input: impl FnOnce(&mut Self)) {
        // The input may drop the whole log and store, which is slow. This clone keeps them alive, for a thread to free.
        let old_server = self.server.clone();
        self.host.log.stage(Some(staged));
        input(self);
        if let Some(unused) = self.host.log.stage(None) {
            self.space.free_in_background(move || drop(unused));
        }
        in_background(move || drop(old_server));
    }

    /// Gives the server one input, whose effects end up in the host.
    fn input(
        &mut self,
        input: impl FnOnce(
            &mut Server,
            &mut SeededRng,
            &mut Effects,
            &mut ProcessHost,
        ) -> Result<(), Infallible>,
    ) {
        self.effects.clear();
        let Ok(()) = input(&mut self.server, &mut self.rng, &mut self.effects, &mut self.host);
        if self.recorder.is_buffer_full() {
            self.recorder.flush(self.host.log.len());
        }
    }
}

/// Raises the limits on batches and on appends in flight, whose defaults are small so that a simulation can be watched.
/// If the file `cluster` sets either of them, both stay as they are.
fn with_larger_flow_limits(mut settings: NodeSettings) -> NodeSettings {
    let defaults = NodeSettings::default();
    if settings.batch_entries_max == defaults.batch_entries_max
        && settings.inflight_max == defaults.inflight_max
    {
        settings.batch_entries_max = BATCH_ENTRIES_MAX;
        settings.inflight_max = INFLIGHT_MAX;
    }
    settings
}
