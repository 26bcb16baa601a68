//! The records of several servers, done again on a cluster of its own in an order that respects causes.
//!
//! Each item of a record is one action. A message can only be delivered once its sender has sent it here, and a
//! connection only reaches a life that has begun here; among the items that are ready, time decides, so clocks may
//! differ. What each server then does follows by itself, and is checked: the bytes of every message against what its
//! receiver got, and term, vote and log at every start. The first difference is a [`Misfit`], and ends the run.

use super::cluster_file::ClusterFile;
use super::record::{Arrival, Item, Start};
use crate::cluster::action::{
    Asked, Link, MessageAction, MessageChoice, NetworkAction, NodeAction, Nodes, Pick, Request,
    Tear, Traffic,
};
use crate::cluster::event::{Fact, Setting};
use crate::cluster::settings::Preset;
use crate::cluster::{Action, Cluster, ClusterView, Happenings, NodeView, Setup};
use crate::command::Command;
use crate::ids::{Index, NodeId, Tick};
use crate::log::{RaftLog, wire as log_wire};
use crate::node::Behaviour;
use crate::transport::{MessageNumber, wire};
use std::collections::{BTreeMap, VecDeque};
use thiserror::Error;

/// A server that runs writes something down at least once a second. One that has not for this long stands still.
pub const SILENCE_MS: u64 = 2500;

/// No limit: nothing is ever lost for want of room, and no disk syncs before the real one did.
pub(super) const NEVER: u64 = 1_000_000;

/// Where records and cluster do not fit together.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("the record of {server} does not fit: {why}")]
pub struct Misfit {
    pub server: NodeId,
    /// What is wrong with it, in a sentence without its full stop.
    pub why: String,
}

/// More ticks than any server gathers before it writes them down.
const TICKS_MAX: u64 = 1000;

/// How many ticks of a break are shown at most.
const PAUSE_TICKS_MAX: u64 = 100_000;

/// The rate of a clock that is right, in thousandths.
const USUAL_RATE: u64 = 1000;

/// One server and what its record says that was not done here yet.
#[derive(Debug)]
struct Followed {
    id: NodeId,
    /// With the time of each, in milliseconds since 1970.
    items: VecDeque<(u64, Item)>,
    /// Which life runs here, by the server's own count; 0: none has begun.
    life: u64,
    behaviour: Behaviour,
    is_up: bool,
    /// When it last said something; `None`: never.
    heard_ms: Option<u64>,
    is_paused: bool,
    /// How many bytes its log is longer than the one here, which began with all entries in one piece.
    extra_bytes: i64,
}

/// Follows servers on a cluster of its own, and says what is to be done on any other one to follow them there.
#[derive(Debug)]
pub struct Follower {
    cluster: Cluster,
    happenings: Happenings,
    servers: Vec<Followed>,
    /// The first moment, in milliseconds since 1970.
    begin_ms: u64,
    tick_ms: u64,
    /// How many messages each life has sent on each link.
    sent: BTreeMap<(NodeId, u64, NodeId), u64>,
    /// What is in flight on a link, by the sender's life and its number there.
    in_flight: BTreeMap<(NodeId, NodeId), BTreeMap<(u64, u64), MessageNumber>>,
    actions: Vec<Action>,
    silences: Vec<Silence>,
}

/// A server that stood still before anybody could know it: from its last word until it was paused here.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Silence {
    pub server: NodeId,
    /// When it spoke last.
    pub after: Tick,
    /// When it was paused.
    pub until: Tick,
}

impl Follower {
    /// Begins where the records begin. `logs` has for each server that had a log already its first start, and that log.
    pub fn new(file: &ClusterFile, begin_ms: u64, logs: &[(Start, RaftLog)]) -> Self {
        let mut setup = file.setup.clone();
        setup.network.link_queue_max = NEVER;
        setup.sync_ticks = NEVER;
        setup.presets = logs.iter().map(|(start, log)| preset(start, log)).collect();
        let cluster = Cluster::new(setup);
        let servers = cluster.view().nodes().map(|node| {
            let start = logs.iter().find(|(start, _)| start.server == node.id());
            Followed {
                id: node.id(),
                items: VecDeque::new(),
                life: 0,
                behaviour: Behaviour::LATEST,
                is_up: true,
                heard_ms: None,
                is_paused: false,
                extra_bytes: start
                    .map_or(0, |(start, _)| difference(start.kept_bytes, node.disk_len())),
            }
        });
        let mut follower = Self {
            servers: servers.collect(),
            cluster,
            happenings: Happenings::default(),
            begin_ms,
            tick_ms: file.tick_ms,
            sent: BTreeMap::new(),
            in_flight: BTreeMap::new(),
            actions: Vec::new(),
            silences: Vec::new(),
        };
        follower.stop_everything();
        follower
    }

    pub fn setup(&self) -> &Setup {
        self.cluster.view().setup()
    }

    /// Takes an item from the end of a server's record.
    pub fn hear(&mut self, server: NodeId, at_ms: u64, item: Item) {
        if let Some(server) = self.servers.get_mut(server.slot()) {
            server.items.push_back((at_ms, item));
        }
    }

    /// What was done since this was last asked for.
    pub fn take_actions(&mut self) -> Vec<Action> {
        std::mem::take(&mut self.actions)
    }

    /// Who stood still since this was last asked for.
    pub fn take_silences(&mut self) -> Vec<Silence> {
        std::mem::take(&mut self.silences)
    }

    /// The server whose record lacks what the next item of another one needs, and the time of that item.
    pub fn missing(&self) -> Option<(NodeId, u64)> {
        let lacks = |server: &Followed| {
            let (at_ms, item) = server.items.front().filter(|_| !self.is_ready(server))?;
            match item {
                Item::Message(Arrival { from: other, .. }) | Item::Up { to: other, .. } => {
                    Some((*other, *at_ms))
                }
                _ => None,
            }
        };
        // One that has more to say waits itself.
        let has_more =
            |id: NodeId| self.servers.get(id.slot()).is_some_and(|server| !server.items.is_empty());
        let lacks = self.servers.iter().filter_map(lacks);
        lacks.min_by_key(|(server, at_ms)| (has_more(*server), *at_ms))
    }

    /// Does the next item that is ready, if it happened before a time; tells whether there was one.
    pub fn next(&mut self, before_ms: u64) -> Result<bool, Misfit> {
        let ready = (0..self.servers.len()).filter(|slot| self.is_ready(&self.servers[*slot]));
        let Some(slot) = ready.min_by_key(|slot| self.servers[*slot].items[0].0) else {
            return Ok(false);
        };
        let (at_ms, item) = match self.servers[slot].items.pop_front() {
            Some((at_ms, item)) if at_ms < before_ms => (at_ms, item),
            Some(early) => {
                self.servers[slot].items.push_front(early);
                return Ok(false);
            }
            None => return Ok(false),
        };
        self.pass_time(at_ms);
        self.note_silence(slot, at_ms);
        let id = self.servers[slot].id;
        let misfit = |why: String| Misfit { server: id, why };
        self.take(slot, item).map_err(misfit)?;
        // Only its next start tells how a process ended, but it is shown where it ended.
        if let Some((_, Item::Start(start))) = self.servers[slot].items.front()
            && self.servers[slot].is_up
            && self.servers[slot].life > 0
        {
            let found = start.found_bytes;
            self.end(slot, found).map_err(misfit)?;
        }
        Ok(true)
    }

    /// Nothing happens here by itself, and nothing that is sent arrives before it is told.
    fn stop_everything(&mut self) {
        let everywhere = Traffic { link: Link { from: None, to: None }, kind: None };
        self.act(Action::Network(NetworkAction::Hold(everywhere)));
        self.act(Action::Node(Nodes::All, NodeAction::Clock(0)));
        for (from, to) in self.links() {
            self.act(Action::Network(NetworkAction::Lose(traffic(from, to))));
        }
    }

    fn links(&self) -> Vec<(NodeId, NodeId)> {
        let nodes = || self.servers.iter().map(|server| server.id);
        let links = nodes().flat_map(|from| nodes().map(move |to| (from, to)));
        links.filter(|(from, to)| from != to).collect()
    }

    fn is_ready(&self, server: &Followed) -> bool {
        match server.items.front() {
            None => false,
            Some((_, Item::Message(Arrival { from, life, number, .. }))) => {
                let in_flight = self.in_flight.get(&(*from, server.id));
                in_flight.is_some_and(|in_flight| in_flight.contains_key(&(*life, *number)))
            }
            Some((_, Item::Up { to, life })) => {
                self.servers.get(to.slot()).is_some_and(|peer| peer.life >= *life)
            }
            Some(_) => true,
        }
    }

    fn pass_time(&mut self, at_ms: u64) {
        let tick = at_ms.saturating_sub(self.begin_ms) / self.tick_ms;
        let now = self.cluster.view().now().0;
        if tick > now {
            // For longer nothing ran, or a clock was put right.
            let passed = (tick - now).min(PAUSE_TICKS_MAX);
            self.begin_ms += (tick - now - passed) * self.tick_ms;
            self.act(Action::Tick(passed));
        }
    }

    /// One that says nothing for long stands still. If its process is gone, its next start tells.
    fn note_silence(&mut self, speaker: usize, at_ms: u64) {
        for slot in 0..self.servers.len() {
            let server = &mut self.servers[slot];
            let id = server.id;
            if slot == speaker {
                server.heard_ms = Some(at_ms);
                if std::mem::take(&mut server.is_paused) {
                    self.on(id, NodeAction::Resume);
                }
            } else if server.is_up
                && !server.is_paused
                && server.heard_ms.unwrap_or(self.begin_ms).saturating_add(SILENCE_MS) < at_ms
            {
                server.is_paused = true;
                let heard_ms = server.heard_ms.unwrap_or(self.begin_ms);
                let until = self.cluster.view().now();
                let silent = at_ms.saturating_sub(heard_ms) / self.tick_ms;
                let after = Tick(until.0.saturating_sub(silent));
                self.silences.push(Silence { server: id, after, until });
                self.on(id, NodeAction::Pause);
            }
        }
    }

    fn take(&mut self, slot: usize, item: Item) -> Result<(), String> {
        let id = self.servers[slot].id;
        match item {
            Item::Start(start) => return self.start(slot, &start),
            Item::Ticks(count) if count > TICKS_MAX => {
                return Err(format!("{count} ticks at once"));
            }
            Item::Ticks(count) => self.on(id, NodeAction::Tick(count)),
            Item::Message(arrival) => return self.deliver(id, arrival),
            Item::Request(bytes) => {
                let command =
                    log_wire::decode_command(&bytes).map_err(|error| error.to_string())?;
                self.act(Action::Submit(Asked::Node(id), request(&command)));
            }
            Item::Read(key) => {
                self.act(Action::Submit(Asked::Node(id), Request::Read { key: key.into() }));
            }
            Item::Synced => self.on(id, NodeAction::SyncNow),
            Item::Up { to, .. } => {
                self.act(Action::Network(NetworkAction::Keep(Some(traffic(id, to)))));
            }
            Item::Down { to } => self.act(Action::Network(NetworkAction::Lose(traffic(id, to)))),
            // It stays to be looked at as it was; its next start tells that it ended.
            Item::Stop => {}
            Item::Statement(text) => {
                return Err(format!("this version does not know what `{text}` asks"));
            }
        }
        Ok(())
    }

    /// A message arrives. What was sent before it on that link and did not arrive is lost.
    fn deliver(&mut self, to: NodeId, arrival: Arrival) -> Result<(), String> {
        let Arrival { from, life, number, crc } = arrival;
        let in_flight = self.in_flight.entry((from, to)).or_default();
        let mut later = in_flight.split_off(&(life, number));
        let message = later.remove(&(life, number));
        let lost = std::mem::replace(in_flight, later);
        for earlier in lost.into_values() {
            self.act(message_action(earlier, MessageAction::Drop));
        }
        let flight = message.and_then(|message| self.cluster.view().flight(message));
        let flight = flight.ok_or("a message arrived that nobody sent")?;
        let bytes = wire::encode(&flight.envelope);
        if crc32fast::hash(&bytes[crate::log::codec::FRAME_HEAD_BYTES..]) != crc {
            return Err(format!(
                "message {number} of {from} says something else than {from} does here"
            ));
        }
        let message = flight.number;
        self.act(message_action(message, MessageAction::Deliver));
        Ok(())
    }

    /// A process has ended; its log had this many bytes then.
    fn end(&mut self, slot: usize, found_bytes: u64) -> Result<(), String> {
        let (id, extra) = (self.servers[slot].id, self.servers[slot].extra_bytes);
        let found = found_bytes.saturating_add_signed(-extra);
        let node = self.cluster.view().node(id);
        let (written, synced) = node.map_or((0, 0), |node| (node.disk_len(), node.disk_synced()));
        if found > written {
            return Err(format!(
                "it ends before the log does, which has {} bytes more",
                found - written
            ));
        }
        let unsynced = found.saturating_sub(synced);
        let how =
            if unsynced > 0 { NodeAction::Tear(Tear::Bytes(unsynced)) } else { NodeAction::Crash };
        self.on(id, how);
        (self.servers[slot].is_up, self.servers[slot].is_paused) = (false, false);
        Ok(())
    }

    fn start(&mut self, slot: usize, start: &Start) -> Result<(), String> {
        let id = self.servers[slot].id;
        let behaviour = self.behaviour_of_start(slot)?;
        if std::mem::replace(&mut self.servers[slot].behaviour, behaviour) != behaviour {
            self.on(id, NodeAction::Behave(behaviour));
        }
        if self.servers[slot].life > 0 {
            if self.servers[slot].is_up {
                self.end(slot, start.found_bytes)?;
            }
            self.on(id, NodeAction::Restart);
            for (from, to) in self.links() {
                let is_lost =
                    self.cluster.view().network().losses().any(|lost| *lost == traffic(from, to));
                if from == id && !is_lost {
                    self.act(Action::Network(NetworkAction::Lose(traffic(from, to))));
                }
            }
        }
        let server = &mut self.servers[slot];
        (server.is_up, server.life) = (true, start.life);
        let node = self.cluster.view().node(id).ok_or("this cluster has no such server")?;
        if (node.hard_state(), node.log().last_index()) == (start.hard_state, start.last) {
            return Ok(());
        }
        Err(format!(
            "it starts in term {} with {} entries, and here in term {} with {}",
            start.hard_state.term,
            start.last,
            node.hard_state().term,
            node.log().last_index()
        ))
    }

    /// The statement right behind a start names its behaviour; the first release wrote none.
    fn behaviour_of_start(&mut self, slot: usize) -> Result<Behaviour, String> {
        let items = &mut self.servers[slot].items;
        let number = match items.front() {
            Some((_, Item::Statement(text))) => text.strip_prefix("behaviour "),
            _ => None,
        };
        let Some(number) = number else { return Ok(Behaviour::FIRST) };
        let behaviour = number.parse().ok().and_then(Behaviour::numbered);
        let behaviour = behaviour.ok_or(format!("behaviour {number} needs a newer granary-tui"))?;
        items.pop_front();
        Ok(behaviour)
    }

    fn on(&mut self, id: NodeId, action: NodeAction) {
        self.act(Action::Node(Nodes::These(vec![id]), action));
    }

    fn act(&mut self, action: Action) {
        // What has nothing to do here has nothing to do in the other cluster either.
        let _ = self.cluster.act(&action, &mut self.happenings);
        self.actions.push(action);
        for stamped in self.happenings.events.drain(..) {
            match stamped.fact {
                Fact::Sent { number, to, .. } => {
                    let Some(from) = stamped.node else { continue };
                    let life = self.servers[from.slot()].life;
                    let place = self.sent.entry((from, life, to)).or_default();
                    *place += 1;
                    self.in_flight.entry((from, to)).or_default().insert((life, *place), number);
                }
                Fact::Lost { number, from, to, .. } => {
                    let in_flight = self.in_flight.entry((from, to)).or_default();
                    in_flight.retain(|_, other| *other != number);
                }
                _ => {}
            }
        }
    }
}

/// Whether a cluster only replays records: nothing happens in it by itself.
pub fn is_replay(view: ClusterView<'_>) -> bool {
    view.sync_ticks() == NEVER && view.nodes().all(|node| node.clock_rate() == 0)
}

/// The actions that let such a cluster run by itself from where the real servers are: clocks run, disks sync, messages
/// arrive. Those that stood still then stand still.
pub fn detach(view: ClusterView<'_>, silences: &[Silence]) -> Vec<Action> {
    let is_writing = |node: &NodeView<'_>| !node.is_paused() && node.saves_pending() > 0;
    let writing: Vec<_> = view.nodes().filter(is_writing).map(NodeView::id).collect();
    let sync =
        (!writing.is_empty()).then_some(Action::Node(Nodes::These(writing), NodeAction::SyncNow));
    let is_silent = |silence: &&Silence| (silence.after..silence.until).contains(&view.now());
    let silent: Vec<_> = silences.iter().filter(is_silent).map(|silence| silence.server).collect();
    let pause =
        (!silent.is_empty()).then_some(Action::Node(Nodes::These(silent), NodeAction::Pause));
    let clocks = Action::Node(Nodes::All, NodeAction::Clock(USUAL_RATE));
    let links = [NetworkAction::Keep(None), NetworkAction::Release(None)].map(Action::Network);
    let running = [clocks, Action::Set(Setting::Sync(0))];
    running.into_iter().chain(sync).chain(pause).chain(links).collect()
}

/// What a server begins with that has a log from before its record.
fn preset(start: &Start, log: &RaftLog) -> Preset {
    Preset {
        node: start.server,
        term: start.hard_state.term,
        vote: start.hard_state.vote,
        log: log.clone(),
        commit_index: Index::ZERO,
    }
}

fn difference(more: u64, less: u64) -> i64 {
    i64::try_from(i128::from(more) - i128::from(less)).unwrap_or_default()
}

fn traffic(from: NodeId, to: NodeId) -> Traffic {
    Traffic { link: Link { from: Some(from), to: Some(to) }, kind: None }
}

fn message_action(number: MessageNumber, action: MessageAction) -> Action {
    Action::Message(MessageChoice::Number(number), Pick::First, action)
}

fn request(command: &Command<'_>) -> Request {
    match *command {
        Command::Set { key, value } => Request::Set { key: key.into(), value: value.into() },
        Command::Delete { key } => Request::Delete { key: key.into() },
        Command::Get { key } => Request::Get { key: key.into() },
    }
}
