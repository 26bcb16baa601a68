//! Replays the recorded inputs of several real servers on a simulated cluster, in causal order.
//!
//! Each recorded item becomes an action. An item is *ready* once its cause has been replayed: a message must have been
//! sent, and the peer of a connection must have started. Timestamps only order the ready items, so the servers' clocks
//! need not agree.
//!
//! The simulated servers reproduce the outputs, which are checked against the records: the checksum of every message,
//! and the term, vote and log at every start. The first difference is a [`Divergence`], and ends the run.

mod clocks;
mod first_state;
mod lives;

pub(crate) use first_state::first_state;

use super::cluster_file::ClusterFile;
use super::directive::Directive;
use super::in_flight::{Lanes, Sequence};
use super::record::{Arrival, Item, Start, read_commands};
use crate::raft::command::Command;
use crate::raft::ids::{NodeId, Tick};
use crate::raft::log::RaftLog;
use crate::raft::log::codec::FRAME_HEAD_BYTES;
use crate::raft::storage::Recovered;
use crate::raft::text::visible;
use crate::raft::transport::{Message, MessageKind, MessageNumber, wire};
use crate::sim::cluster::action::{
    Link, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction, NodeSelector,
    Pick, Request, RequestTarget,
};
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{Action, ClusterEvent, EventBuffer, NodeView};
use crate::sim::play::{Instruction, Run};
use std::collections::{BTreeMap, VecDeque};
use thiserror::Error;

/// A server that runs records something at least once a second. One that is silent for this long is paused or down.
pub const SILENCE_MS: u64 = 2500;

/// The most ticks that one item may hold. No server buffers this many before it records them.
const ITEM_TICKS_MAX: u64 = 1000;

/// The replay needs one item of lookahead, because only a server's next start shows how its previous process ended.
const QUEUED_ITEMS_MIN: usize = 2;

/// A record disagrees with the replay.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("the record of {server} does not fit: {why}")]
pub struct Divergence {
    pub server: NodeId,
    /// What is wrong with it, in a sentence without its full stop.
    pub why: String,
}

/// The time from a server's last input until the replay noticed its silence and paused it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stall {
    pub server: NodeId,
    /// The tick of its last input.
    pub after: Tick,
    /// When it was paused.
    pub until: Tick,
}

/// The times at which an item was written and read, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ItemTime {
    /// The Unix time at which the item was written, by its server's clock.
    pub(crate) written_ms: u64,
    /// The time at which the reader first saw the item, by the reader's clock. [`Replayer::next`] and
    /// [`Replayer::missing`] use it.
    pub(crate) seen_ms: u64,
}

/// An item that is still to be replayed.
#[derive(Debug)]
struct QueuedItem {
    time: ItemTime,
    item: Item,
    /// The length of the log file after this item, if known.
    log_bytes: Option<u64>,
}

/// The state of the replay of one server's record.
#[derive(Debug)]
struct ReplayedServer {
    id: NodeId,
    items: VecDeque<QueuedItem>,
    /// The [`Start::life`] of the process that is being replayed; 0 before the first start.
    life: u64,
    /// Whether that process has recorded a clean stop.
    has_stopped: bool,
    /// Whether a peer has lost its connection to this server since this server's last item.
    is_missed: bool,
    /// The `Behave` and `Flow` actions for the latest start.
    settings: Vec<NodeAction>,
    /// When it last recorded something.
    last_item_ms: Option<u64>,
    /// The correction that is added to this process's timestamps, to align them with the other servers'.
    clock_offset_ms: i64,
    /// The length of the real log file minus that of the simulated one. They can differ because the simulated disk
    /// writes all initial entries in one save.
    log_size_offset: i64,
}

impl ReplayedServer {
    fn new(id: NodeId) -> Self {
        Self {
            id,
            items: VecDeque::new(),
            life: 0,
            has_stopped: false,
            is_missed: false,
            settings: Vec::new(),
            last_item_ms: None,
            clock_offset_ms: 0,
            log_size_offset: 0,
        }
    }

    /// Returns an item's corrected timestamp. A start is not corrected, because a new process reads the wall clock
    /// again.
    fn time_of(&self, queued: &QueuedItem) -> u64 {
        match queued.item {
            Item::Start(_) => queued.time.written_ms,
            _ => queued.time.written_ms.saturating_add_signed(self.clock_offset_ms),
        }
    }
}

/// Replays records on an internal cluster, and collects the actions that it performs. Callers can apply these actions
/// to any cluster with the same initial state.
#[derive(Debug)]
pub struct Replayer {
    run: Run,
    /// The events of the last item.
    buffer: EventBuffer,
    /// For each action of the last item, where its events end in `buffer`.
    event_ends: Vec<usize>,
    servers: BTreeMap<NodeId, ReplayedServer>,
    lanes: Lanes,
    /// The time of tick 0, in milliseconds since 1970.
    begin_ms: u64,
    /// The latest moment that was replayed.
    now_ms: u64,
    tick_ms: u64,
    actions: Vec<Action>,
    stalls: Vec<Stall>,
    /// The server whose record has ended, and why.
    ended: Option<(NodeId, String)>,
    /// What happens to a server whose record ends with a clean stop. With `None`, it keeps its last state.
    pub(crate) at_last_stop: Option<NodeAction>,
}

impl Replayer {
    /// Creates a replayer whose time starts at `begin_ms`. For each server that already had a log when it began
    /// recording, `logs` holds its first start and that log.
    pub fn new(file: &ClusterFile, begin_ms: u64, logs: &[(Start, RaftLog)]) -> Self {
        let mut disks = vec![None; usize::try_from(file.setup.nodes).unwrap_or_default()];
        for (start, log) in logs {
            if let Some(disk) = disks.get_mut(start.server.slot()) {
                *disk = Some(Recovered {
                    hard_state: start.hard_state,
                    log: log.clone(),
                    ..Recovered::default()
                });
            }
        }
        let (run, _) = first_state(&file.clone().into(), disks);
        Self::from_state(run, file.tick_ms, begin_ms)
    }

    /// Like [`Self::new`], but begins with a run that [`first_state()`] made.
    pub(crate) fn from_state(run: Run, tick_ms: u64, begin_ms: u64) -> Self {
        let servers =
            run.view().nodes().map(|node| (node.id(), ReplayedServer::new(node.id()))).collect();
        let mut replayer = Self {
            run,
            buffer: EventBuffer::default(),
            event_ends: Vec::new(),
            servers,
            lanes: Lanes::default(),
            begin_ms,
            now_ms: begin_ms,
            tick_ms,
            actions: Vec::new(),
            stalls: Vec::new(),
            ended: None,
            at_last_stop: None,
        };
        // Nothing may happen by itself: only the records deliver messages, tick clocks and connect links.
        let all_messages = MessageFilter { link: Link { from: None, to: None }, kind: None };
        replayer.act(Action::Network(NetworkAction::Hold(all_messages)));
        replayer.act(Action::Node(NodeSelector::All, NodeAction::Clock(0)));
        replayer.disconnect(|_, _| true);
        replayer
    }

    /// Queues the next item of a server's record.
    pub fn hear(&mut self, server: NodeId, at_ms: u64, item: Item) {
        self.queue(server, ItemTime { written_ms: at_ms, seen_ms: at_ms }, item, None);
    }

    /// Like [`Self::hear`]. For the last item of a frame, `log_bytes` is the length of the server's log file.
    pub(crate) fn queue(
        &mut self,
        server: NodeId,
        time: ItemTime,
        item: Item,
        log_bytes: Option<u64>,
    ) {
        if let Some(server) = self.servers.get_mut(&server) {
            server.items.push_back(QueuedItem { time, item, log_bytes });
        }
    }

    /// Whether a server's queue needs more items.
    pub(crate) fn wants_items(&self, server: NodeId) -> bool {
        self.servers.get(&server).is_some_and(|server| server.items.len() < QUEUED_ITEMS_MIN)
    }

    /// When a server last recorded something, or else when it became a member, in milliseconds since 1970.
    pub(crate) fn last_heard_ms(&self, id: NodeId) -> u64 {
        self.servers.get(&id).and_then(|server| server.last_item_ms).unwrap_or(self.begin_ms)
    }

    pub(crate) fn run(&self) -> &Run {
        &self.run
    }

    /// The events of the last item, action by action.
    pub(crate) fn events(&self) -> impl Iterator<Item = &[ClusterEvent]> {
        let starts = std::iter::once(&0).chain(&self.event_ends);
        starts.zip(&self.event_ends).map(|(start, end)| &self.buffer.events[*start..*end])
    }

    /// Returns the server that has stopped recording, if any, and the reason. The whole replay ends at that point.
    pub(crate) fn ended_record(&self) -> Option<&(NodeId, String)> {
        self.ended.as_ref()
    }

    /// The actions since the last call.
    pub fn take_actions(&mut self) -> Vec<Action> {
        std::mem::take(&mut self.actions)
    }

    /// The stalls since the last call.
    pub fn take_silences(&mut self) -> Vec<Stall> {
        std::mem::take(&mut self.stalls)
    }

    /// If an item is waiting for its cause, returns the server whose record lacks that cause, and the time of the
    /// waiting item.
    pub fn missing(&self) -> Option<(NodeId, u64)> {
        if self.ended.is_some() {
            return None;
        }
        let awaited_peers = self.servers.values().filter_map(|server| self.awaited_peer(server));
        // Prefer a peer with an empty queue. A peer with queued items is itself waiting for another server.
        let (peer, next) = awaited_peers
            .min_by_key(|(peer, next)| (self.has_items(*peer), next.time.written_ms))?;
        Some((peer, next.time.seen_ms))
    }

    /// Whether some of a server's items are queued, and not replayed yet.
    pub(crate) fn has_items(&self, id: NodeId) -> bool {
        self.servers.get(&id).is_some_and(|server| !server.items.is_empty())
    }

    /// The peer that a server's next item waits for, and that item.
    fn awaited_peer<'a>(&self, server: &'a ReplayedServer) -> Option<(NodeId, &'a QueuedItem)> {
        let next = server.items.front().filter(|next| !self.is_ready(server.id, &next.item))?;
        match next.item {
            Item::Message(Arrival { from: peer, .. }) | Item::Up { to: peer, .. } => {
                Some((peer, next))
            }
            _ => None,
        }
    }

    /// Replays the earliest ready item, if it was seen before `before_ms`. Returns whether there was one.
    pub fn next(&mut self, before_ms: u64) -> Result<bool, Divergence> {
        self.buffer.clear();
        self.event_ends.clear();
        let Some((server, next)) = self.earliest_ready_item() else { return Ok(false) };
        if next.time.seen_ms >= before_ms || self.ended.is_some() {
            return Ok(false);
        }
        let id = server.id;
        let at_ms = server.time_of(next);
        let is_start = matches!(next.item, Item::Start(_));
        if is_start {
            self.server_mut(id).clock_offset_ms = 0;
        }
        self.advance_to(id, at_ms);
        // A restart ends the silent process, which must not seem to run again first.
        let is_restart = is_start && self.server_mut(id).life > 0;
        if !is_restart && self.node(id).is_ok_and(NodeView::is_paused) {
            self.act_on_node(id, NodeAction::Resume);
        }
        self.replay_next_item(id).map_err(|why| Divergence { server: id, why })?;
        Ok(true)
    }

    /// Returns the earliest ready item, and its server. An item that another server has long been waiting for takes
    /// priority, whatever its timestamp.
    fn earliest_ready_item(&self) -> Option<(&ReplayedServer, &QueuedItem)> {
        let ready_items = self.servers.values().filter_map(|server| self.ready_item(server));
        let (server, next) = ready_items.min_by_key(|(server, next)| server.time_of(next))?;
        self.overdue_peer(server.time_of(next)).or(Some((server, next)))
    }

    fn ready_item<'a>(
        &self,
        server: &'a ReplayedServer,
    ) -> Option<(&'a ReplayedServer, &'a QueuedItem)> {
        let next = server.items.front().filter(|next| self.is_ready(server.id, &next.item))?;
        Some((server, next))
    }

    fn replay_next_item(&mut self, id: NodeId) -> Result<(), String> {
        let Some(QueuedItem { item, log_bytes, .. }) = self.server_mut(id).items.pop_front() else {
            return Ok(());
        };
        self.replay_item(id, item)?;
        if let Some(log_bytes) = log_bytes {
            self.update_log_size_offset(id, log_bytes);
        }
        // If the next item is a start, the process ended after this item. Crash it now rather than at the time of that
        // start.
        match self.server_mut(id).items.front().map(|next| &next.item) {
            Some(Item::Start(start)) => {
                let start = start.clone();
                // The start is still in the queue, so its directives begin one item further on.
                let directives_offset = 1;
                self.end_process(id, &start, directives_offset)
            }
            Some(_) => Ok(()),
            None => {
                if self.server_mut(id).has_stopped
                    && let Some(action) = self.at_last_stop.clone()
                {
                    self.act_on_node(id, action);
                }
                Ok(())
            }
        }
    }

    fn server_mut(&mut self, id: NodeId) -> &mut ReplayedServer {
        self.servers.entry(id).or_insert_with(|| ReplayedServer::new(id))
    }

    fn node(&self, id: NodeId) -> Result<NodeView<'_>, String> {
        self.run.view().node(id).ok_or_else(|| format!("this cluster has no {id}"))
    }

    /// Whether the causes of an item have been replayed: the sending of a message, or the start of a peer.
    fn is_ready(&self, id: NodeId, item: &Item) -> bool {
        match item {
            Item::Message(arrival) => {
                self.lanes.find(arrival.from, id, Sequence::of(arrival)).is_some()
            }
            Item::Up { to, life } => self.servers.get(to).is_some_and(|peer| peer.life >= *life),
            _ => true,
        }
    }

    /// Makes the selected links lose their messages, until a record says that they are connected.
    fn disconnect(&mut self, is_selected: impl Fn(NodeId, NodeId) -> bool) {
        let nodes: Vec<_> = self.servers.keys().copied().collect();
        for &from in &nodes {
            for &to in &nodes {
                if from != to && is_selected(from, to) && !self.is_disconnected(from, to) {
                    self.act(Action::Network(NetworkAction::Lose(link_filter(from, to))));
                }
            }
        }
    }

    fn is_disconnected(&self, from: NodeId, to: NodeId) -> bool {
        self.run.view().network().losses().any(|filter| *filter == link_filter(from, to))
    }

    /// Drops all messages in flight to a server.
    fn drop_messages_to(&mut self, id: NodeId) {
        let flights =
            self.run.view().messages_in_flight().filter(|flight| flight.envelope.to == id);
        let messages: Vec<_> = flights.map(|flight| flight.number).collect();
        for message in messages {
            self.act(message_action(message, MessageAction::Drop));
        }
    }

    fn replay_item(&mut self, id: NodeId, item: Item) -> Result<(), String> {
        match item {
            Item::Start(start) => self.start_process(id, &start)?,
            Item::Stop => self.server_mut(id).has_stopped = true,
            // This only shows that the server is running.
            Item::Ticks(0) => {}
            Item::Ticks(count) if count > ITEM_TICKS_MAX => {
                return Err(format!("it has {count} ticks in one item, which is too many"));
            }
            Item::Ticks(count) => self.act_on_node(id, NodeAction::Tick(count)),
            Item::Message(arrival) => self.deliver(id, arrival)?,
            Item::Request(bytes) => {
                let commands = read_commands(&bytes).map_err(|error| error.to_string())?;
                self.submit(id, request_for(&commands))?;
            }
            Item::Read(key) => self.submit(id, Request::Read { key: key.into() })?,
            Item::Synced => self.act_on_node(id, NodeAction::SyncNow),
            Item::Up { to, .. } => {
                self.act(Action::Network(NetworkAction::Keep(Some(link_filter(id, to)))));
            }
            Item::Down { to } => {
                // If that server has hung up first, it has already shown that it runs.
                let is_unnoticed = !self.is_disconnected(to, id);
                self.servers.entry(to).and_modify(|peer| peer.is_missed |= is_unnoticed);
                self.act(Action::Network(NetworkAction::Lose(link_filter(id, to))));
            }
            Item::Statement(text) => {
                let Some(directive) = Directive::read(&text) else {
                    return Err(format!("`{}` needs a newer granary-tui", visible(&text)));
                };
                self.replay_directive(id, directive)?;
            }
        }
        Ok(())
    }

    fn replay_directive(&mut self, id: NodeId, directive: Directive) -> Result<(), String> {
        match directive {
            Directive::Snapshot(index) => self.act_on_node(id, NodeAction::Snapshot(Some(index))),
            Directive::Transfer(to) => self.submit(id, Request::Transfer { to })?,
            Directive::Change(change, address) => {
                if let Some(address) = address {
                    self.act(Action::Network(NetworkAction::Address(change.node, address)));
                }
                let is_new = self.node(change.node).is_err();
                self.submit(id, Request::Members(change))?;
                if is_new {
                    // Like an initial member, the new server has a stopped clock and no connections. Its silence counts
                    // from now.
                    self.server_mut(change.node).last_item_ms = self.server_mut(id).last_item_ms;
                    self.act_on_node(change.node, NodeAction::Clock(0));
                    self.disconnect(|from, to| from == change.node || to == change.node);
                    // The leader's first append left before any connection existed.
                    self.drop_messages_to(change.node);
                }
            }
            Directive::Unsent { to, number } => {
                let life = self.server_mut(id).life;
                if let Some(message) = self.lanes.find(id, to, Sequence { life, number }) {
                    self.act(message_action(message, MessageAction::Drop));
                }
            }
            Directive::End(reason) => self.ended = Some((id, visible(&reason).into_owned())),
            // `start_process` has already handled these, together with the preceding start.
            Directive::Behaviour(_)
            | Directive::Flow { .. }
            | Directive::Run(_)
            | Directive::Base(_) => {}
        }
        Ok(())
    }

    fn submit(&mut self, id: NodeId, request: Request) -> Result<(), String> {
        let was_possible = self.act(Action::Submit(RequestTarget::Node(id), request));
        if was_possible {
            Ok(())
        } else {
            Err("it contains a request that no server accepts".to_owned())
        }
    }

    /// Delivers a message, and checks it against the record. Drops earlier messages on the same connection, which never
    /// arrived.
    fn deliver(&mut self, to: NodeId, arrival: Arrival) -> Result<(), String> {
        let never_sent = "a message arrived that no server sent";
        let (message, overtaken) = self.lanes.take_arrived(to, &arrival).ok_or(never_sent)?;
        for earlier in overtaken {
            self.act(message_action(earlier, MessageAction::Drop));
        }
        let envelope = &self.run.view().message_in_flight(message).ok_or(never_sent)?.envelope;
        let crc = match &envelope.message {
            Message::InstallSnapshot(snapshot) => snapshot.point().crc,
            _ => crc32fast::hash(&wire::encode(envelope)[FRAME_HEAD_BYTES..]),
        };
        if crc != arrival.crc {
            let Arrival { from, number, .. } = arrival;
            return Err(format!(
                "message {number} of {from} differs from the one that {from} sends in the replay"
            ));
        }
        self.act(message_action(message, MessageAction::Deliver));
        Ok(())
    }

    fn act_on_node(&mut self, id: NodeId, action: NodeAction) {
        self.act(Action::Node(NodeSelector::These(vec![id]), action));
    }

    /// Performs and records an action, and returns whether it was possible. An impossible one changes nothing.
    fn act(&mut self, action: Action) -> bool {
        let first_event = self.buffer.events.len();
        let instruction = Instruction::act(action.clone());
        if self.run.execute(&instruction, &mut self.buffer).is_err() {
            return false;
        }
        self.actions.push(action);
        self.event_ends.push(self.buffer.events.len());
        for event in &self.buffer.events[first_event..] {
            match (&event.fact, event.node) {
                (Fact::Sent { number, to, brief, .. }, Some(from)) => {
                    let life = self.servers.get(&from).map_or(0, |server| server.life);
                    let is_snapshot = brief.kind() == MessageKind::Snapshot;
                    self.lanes.add(from, life, *to, *number, is_snapshot);
                }
                (Fact::Lost { number, from, to, .. }, _) => self.lanes.remove(*from, *to, *number),
                _ => {}
            }
        }
        true
    }
}

fn link_filter(from: NodeId, to: NodeId) -> MessageFilter {
    MessageFilter { link: Link { from: Some(from), to: Some(to) }, kind: None }
}

fn message_action(number: MessageNumber, action: MessageAction) -> Action {
    Action::Message(MessageChoice::Number(number), Pick::First, action)
}

fn request_for(commands: &[Command<'_>]) -> Request {
    match *commands {
        [Command::Set { key, value }] => Request::Set { key: key.into(), value: value.into() },
        [Command::Delete { key }] => Request::Delete { key: key.into() },
        [Command::Get { key }] => Request::Get { key: key.into() },
        _ => {
            let single_commands = commands.chunks(1);
            Request::Together(single_commands.map(request_for).collect())
        }
    }
}
