//! Schedules a server's clients, and enforces their shared limits on connections, pending commands, memory and store
//! size.
//!
//! At the limit on commands or memory, and while the log has no room, clients wait. A client is disconnected only if
//! it is idle while holding memory that others need. A command gets an error if it is not committed or confirmed
//! within [`COMMAND_TIMEOUT`] of being parsed.

use super::client::{Client, Wait};
use super::cursors::Cursors;
use super::keys::{Query, slot};
use super::output::RedisReply;
use super::password::Password;
use super::status::{self, Capacity};
use crate::raft::command::Command;
use crate::raft::server::{Outcome, Refusal, RequestId};
use crate::raft::state::KEY_OVERHEAD_BYTES;
use crate::serve::advice::KEEP_THE_LOG;
use crate::serve::compaction::{Compactor, LogRoom};
use crate::serve::peers::links::Links;
use crate::serve::replica::Replica;
use crate::serve::socket::Socket;
use mio::event::Event;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::time::{Duration, Instant};

/// The limit on all clients' buffers together, not counting a small input buffer per client.
const MEMORY_BYTES: usize = 64 << 20;
/// The maximum number of pending commands that go through the log.
const LOGGED_MAX: usize = 8192;
/// The limit on the total size of pending logged commands; doubled for a command of at most [`SMALL_COMMAND_BYTES`].
const LOGGED_BYTES_MAX: usize = 4 << 20;
const SMALL_COMMAND_BYTES: usize = 256;
/// The limit on the total [`Query::weight`] of pending reads. Light and heavy reads are counted separately, so that a
/// `GET` does not queue behind scans.
const READ_WEIGHT_MAX: usize = 1024;
/// The number of idle upkeep periods after which a client is disconnected, if it holds scarce memory or should have
/// hung up.
const IDLE_UPKEEPS_MAX: u32 = 20;
/// The time limit for handling requests, and separately for writing replies, in one turn of the event loop. It keeps
/// thousands of busy clients from delaying heartbeats.
const TIME_SLICE: Duration = Duration::from_millis(5);
/// How long a command may wait to be committed or confirmed.
pub const COMMAND_TIMEOUT: Duration = Duration::from_secs(15);

pub struct Backend<'a> {
    pub replica: &'a mut Replica,
    pub links: &'a Links,
    pub compactor: &'a mut Compactor,
    pub password: &'a Password,
}

#[derive(Clone, Copy, Debug)]
pub struct CommandId {
    pub client: usize,
    pub number: usize,
}

/// Whether a command was handed to the replica.
pub enum Admission {
    Accepted,
    Refused(RedisReply),
}

#[derive(Debug)]
pub enum CommandKind {
    Set,
    Delete,
    LoggedGet,
    Read(Query),
}

#[derive(Debug)]
struct PendingCommand {
    id: CommandId,
    kind: CommandKind,
    /// The hash slot of its key, for a redirect.
    slot: u16,
    bytes: usize,
    /// An upper bound on the bytes that this command adds to the store.
    growth: u64,
    /// `None` once the command has timed out. It still counts against the limits until the replica answers it.
    deadline: Option<Instant>,
}

/// What all clients share: the limits, the commands in flight, and the memory in use.
#[derive(Debug, Default)]
pub struct SharedLoad {
    pub capacity: Capacity,
    pending: BTreeMap<RequestId, PendingCommand>,
    /// The pending commands that go through the log.
    logged_count: usize,
    logged_bytes: usize,
    /// The sum of [`PendingCommand::growth`] over all pending commands.
    growth: u64,
    /// The weight of the pending reads of each kind.
    light_read_weight: usize,
    heavy_read_weight: usize,
    /// The bytes of [`MEMORY_BYTES`] that are in use.
    memory: usize,
    /// The pending commands have exceeded [`Compactor::uncommitted_bytes_max`], so the commit index is announced once
    /// they are answered.
    has_filled_log: bool,
    /// A write has timed out since the last [`Clients::take_timeout`].
    has_timed_out: bool,
}

#[derive(Debug)]
struct Connection {
    client: Client,
    /// The bytes that [`SharedLoad::memory`] counts for this client.
    counted_bytes: usize,
    /// It is in [`Clients::ready`] or [`Clients::round`].
    is_ready: bool,
    /// It is in [`Clients::parked`].
    is_parked: bool,
    /// It is in [`Clients::to_flush`].
    needs_flush: bool,
}

#[derive(Debug, Default)]
pub struct Clients {
    connections: HashMap<usize, Connection>,
    load: SharedLoad,
    /// Clients that may be able to continue.
    ready: Vec<usize>,
    /// Clients that are blocked by a shared limit, a compaction or a leadership transfer.
    parked: Vec<usize>,
    /// Clients that may have replies to write.
    to_flush: VecDeque<usize>,
    /// The ready clients left in the current round. Each is served once before the next round begins.
    round: VecDeque<usize>,
    /// A client has had to wait for memory since the last upkeep.
    is_memory_short: bool,
    cursors: Cursors,
}

/// An idle client that may be disconnected. The field order sets the priority: clients that should have hung up go
/// first, then those with the most memory.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct IdleClient {
    is_lingering: bool,
    held_bytes: usize,
    id: usize,
}

impl SharedLoad {
    pub fn free_memory(&self) -> usize {
        MEMORY_BYTES.saturating_sub(self.memory)
    }

    /// Puts a command into the log. A write is refused if the store or the disk is full.
    pub fn begin_logged(
        &mut self,
        command: &Command<'_>,
        id: CommandId,
        deadline: Instant,
        backend: &mut Backend<'_>,
    ) -> Result<Admission, Wait> {
        let replica = &mut *backend.replica;
        let (kind, bytes, growth) = match *command {
            Command::Set { key, value } => {
                let growth = match replica.store().get(key) {
                    Some(entry) => value.len().saturating_sub(entry.value.len()),
                    None => KEY_OVERHEAD_BYTES + key.len() + value.len(),
                };
                (CommandKind::Set, key.len() + value.len(), growth as u64)
            }
            Command::Delete { key } => (CommandKind::Delete, key.len(), 0),
            Command::Get { key } => (CommandKind::LoggedGet, key.len(), 0),
            Command::Increment { .. } => unreachable!("no Redis command becomes an increment"),
        };
        // A small command does not queue behind large ones.
        let bytes_max =
            if bytes <= SMALL_COMMAND_BYTES { 2 * LOGGED_BYTES_MAX } else { LOGGED_BYTES_MAX };
        let uncommitted_bytes_max = backend.compactor.uncommitted_bytes_max(replica);
        if self.logged_count >= LOGGED_MAX
            || self.logged_bytes >= bytes_max
            || self.logged_bytes as u64 > uncommitted_bytes_max
            || replica.is_handing_over()
        {
            return Err(Wait::Server);
        }
        let store_bytes_max = self.capacity.store_bytes_max;
        let total_growth = self.growth + growth;
        let is_full = growth > 0 && replica.store().memory().held + total_growth > store_bytes_max;
        if is_full && replica.is_leader() {
            if self.logged_count > 0 {
                // Wait for the exact size: pending commands may write the same key twice, or free some space.
                return Err(Wait::Server);
            }
            return Ok(Admission::Refused(RedisReply::Error(format!(
                "OOM command not allowed: the store has reached its limit of {store_bytes_max} bytes; DEL makes room"
            ))));
        }
        if replica.is_leader() {
            let advice = match (backend.compactor.admit_command(replica, command), &kind) {
                (LogRoom::Enough, _) => None,
                (LogRoom::Exhausted, CommandKind::Set) => {
                    Some("Delete keys, free some space, or enlarge the disk")
                }
                (LogRoom::Exhausted, CommandKind::Delete) => {
                    Some("Free some space, or enlarge the disk")
                }
                // A `GET` is never refused. Once its client's writes are answered, it bypasses the log.
                _ => return Err(Wait::Server),
            };
            if let Some(advice) = advice {
                return Ok(Admission::Refused(RedisReply::Error(format!(
                    "OOM command not allowed: the leader's disk has no room for this write and the next snapshot. \
                     {advice}. {KEEP_THE_LOG}"
                ))));
            }
        }
        self.logged_count += 1;
        self.logged_bytes += bytes;
        self.has_filled_log |= self.logged_bytes as u64 > uncommitted_bytes_max;
        self.growth += growth;
        let slot = slot(command.key());
        let request = replica.request(command);
        let deadline = Some(deadline);
        self.pending.insert(request, PendingCommand { id, kind, slot, bytes, growth, deadline });
        Ok(Admission::Accepted)
    }

    /// Returns the reply to a command that has timed out.
    pub fn time_out(&mut self, is_write: bool) -> RedisReply {
        self.has_timed_out |= is_write;
        RedisReply::error(if is_write {
            "UNKNOWN timed out waiting for a commit: the command may or may not take effect"
        } else {
            "CLUSTERDOWN The cluster is down: timed out waiting for a majority"
        })
    }

    /// Starts a read. If the shared memory is used up, only single-key reads from clients that hold no memory may
    /// start.
    pub fn begin_read(
        &mut self,
        query: Query,
        holds_memory: bool,
        id: CommandId,
        deadline: Instant,
        backend: &mut Backend<'_>,
    ) -> Result<(), Wait> {
        if *self.read_weight_mut(&query) >= READ_WEIGHT_MAX || backend.replica.is_handing_over() {
            return Err(Wait::Server);
        }
        if self.free_memory() == 0 && (holds_memory || query.weight() > 1) {
            return Err(Wait::Memory);
        }
        *self.read_weight_mut(&query) += query.weight();
        let request = backend.replica.read(&query.display_key());
        let slot = query.first_key().map_or(0, |key| slot(key));
        let kind = CommandKind::Read(query);
        let deadline = Some(deadline);
        self.pending
            .insert(request, PendingCommand { id, kind, slot, bytes: 0, growth: 0, deadline });
        Ok(())
    }

    fn read_weight_mut(&mut self, query: &Query) -> &mut usize {
        if query.is_heavy() { &mut self.heavy_read_weight } else { &mut self.light_read_weight }
    }

    fn finish(&mut self, request: RequestId) -> Option<PendingCommand> {
        let pending = self.pending.remove(&request)?;
        if let CommandKind::Read(query) = &pending.kind {
            *self.read_weight_mut(query) -= query.weight();
        } else {
            self.logged_count -= 1;
            self.logged_bytes -= pending.bytes;
            self.growth -= pending.growth;
        }
        Some(pending)
    }
}

impl Connection {
    fn wake(&mut self, id: usize, ready: &mut Vec<usize>) {
        if !self.is_ready {
            self.is_ready = true;
            ready.push(id);
        }
    }

    fn flush_soon(&mut self, id: usize, to_flush: &mut VecDeque<usize>) {
        if !self.needs_flush {
            self.needs_flush = true;
            to_flush.push_back(id);
        }
    }

    fn park(&mut self, id: usize, parked: &mut Vec<usize>) {
        if !self.is_parked {
            self.is_parked = true;
            parked.push(id);
        }
    }

    fn recount_memory(&mut self, load: &mut SharedLoad) {
        let held_bytes = self.client.held_bytes();
        load.memory = load.memory + held_bytes - self.counted_bytes;
        self.counted_bytes = held_bytes;
    }
}

impl Clients {
    pub fn new(clients_max: usize, store_bytes_max: u64) -> Self {
        let capacity = Capacity { clients: 0, clients_max, store_bytes_max };
        let load = SharedLoad { capacity, ..SharedLoad::default() };
        Self { load, ..Self::default() }
    }

    pub fn len(&self) -> usize {
        self.connections.len()
    }

    pub fn max(&self) -> usize {
        self.load.capacity.clients_max
    }

    pub fn has_work(&self) -> bool {
        !self.round.is_empty() || !self.ready.is_empty() || !self.to_flush.is_empty()
    }

    pub fn insert(&mut self, id: usize, socket: Socket) {
        let connection = Connection {
            client: Client::new(socket, id),
            counted_bytes: 0,
            is_ready: false,
            is_parked: false,
            needs_flush: false,
        };
        self.connections.entry(id).or_insert(connection).wake(id, &mut self.ready);
    }

    pub fn on_event(&mut self, event: &Event) {
        if let Some(connection) = self.connections.get_mut(&event.token().0) {
            connection.client.socket.on_event(event);
            connection.wake(event.token().0, &mut self.ready);
        }
    }

    /// Lets ready clients begin their commands, for one time slice.
    pub fn serve(&mut self, backend: &mut Backend<'_>) {
        self.load.capacity.clients = self.connections.len();
        if self.load.has_filled_log && self.load.logged_count == 0 {
            // The followers may have to compact these entries before they have room for the next ones.
            self.load.has_filled_log = false;
            backend.replica.announce_commit();
        }
        if self.round.is_empty() {
            self.round.extend(self.ready.drain(..));
        }
        let deadline = Instant::now() + TIME_SLICE;
        while let Some(id) = pop_before(deadline, &mut self.round) {
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            connection.is_ready = false;
            let wait = connection.client.serve(&mut self.load, backend);
            connection.recount_memory(&mut self.load);
            connection.flush_soon(id, &mut self.to_flush);
            self.is_memory_short |= matches!(wait, Ok(Wait::Memory));
            match wait {
                Ok(Wait::NextTurn) => connection.wake(id, &mut self.ready),
                Ok(Wait::Server | Wait::Memory) => connection.park(id, &mut self.parked),
                Ok(Wait::SocketOrAnswer) => {}
                Err(_) => self.remove(id),
            }
        }
        backend.replica.end_batch();
    }

    /// Turns the replica's answers into replies.
    pub fn take_answers(&mut self, replica: &mut Replica, links: &Links) {
        let (answers, server) = replica.take_answers();
        let mut has_answers = false;
        for (request, outcome) in answers {
            has_answers = true;
            let Some(PendingCommand { id: command_id, kind, slot, deadline: Some(_), .. }) =
                self.load.finish(request)
            else {
                continue;
            };
            let id = command_id.client;
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            let reply = match (outcome, &kind) {
                (Outcome::Refused(Refusal::NotLeader(leader)), _) => {
                    status::redirect(leader, slot, links)
                }
                (Outcome::Unknown(_), CommandKind::Set | CommandKind::Delete) => RedisReply::error(
                    "UNKNOWN this server stopped leading: the command may or may not take effect",
                ),
                (Outcome::Refused(_) | Outcome::Unknown(_), _) => {
                    let other_leader = server.node.leader().filter(|leader| *leader != links.id());
                    status::redirect(other_leader, slot, links)
                }
                (_, CommandKind::Read(query)) => {
                    let is_gone = query.is_heavy()
                        && connection.client.check_connected(command_id.number, query).is_err();
                    if is_gone {
                        self.remove(id);
                        continue;
                    }
                    // Reading the current store is linearizable: it is at least as new as when the read was confirmed,
                    // and this client's next write has not started.
                    query.answer(&server.store, &mut self.cursors)
                }
                (Outcome::Value(value), _) => RedisReply::Bulk(value),
                (_, CommandKind::LoggedGet) => RedisReply::Nil,
                (Outcome::Absent, CommandKind::Delete) => RedisReply::Integer(0),
                (_, CommandKind::Delete) => RedisReply::Integer(1),
                (_, CommandKind::Set) => RedisReply::OK,
            };
            connection.client.answer(command_id.number, &kind, reply);
            connection.recount_memory(&mut self.load);
            connection.wake(id, &mut self.ready);
            connection.flush_soon(id, &mut self.to_flush);
        }
        if has_answers {
            self.unpark();
        }
    }

    /// Writes replies for one time slice. Call [`Replica::flush_record`] first.
    pub fn flush(&mut self) {
        let deadline = Instant::now() + TIME_SLICE;
        let memory_before = self.load.memory;
        while let Some(id) = pop_before(deadline, &mut self.to_flush) {
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            connection.needs_flush = false;
            let can_continue = connection.client.flush();
            connection.recount_memory(&mut self.load);
            match can_continue {
                Ok(true) => connection.wake(id, &mut self.ready),
                Ok(false) => {}
                Err(_) => self.remove(id),
            }
        }
        if self.is_memory_short && self.load.memory < memory_before {
            self.unpark();
        }
    }

    /// Whether a write has timed out since the last call.
    pub fn take_timeout(&mut self) -> bool {
        std::mem::take(&mut self.load.has_timed_out)
    }

    /// Answers the pending commands whose deadline has passed.
    fn time_out_commands(&mut self) {
        let now = Instant::now();
        let mut pending = std::mem::take(&mut self.load.pending);
        for command in pending.values_mut() {
            if command.deadline.take_if(|deadline| *deadline <= now).is_none() {
                continue;
            }
            let is_write = matches!(command.kind, CommandKind::Set | CommandKind::Delete);
            let reply = self.load.time_out(is_write);
            let id = command.id.client;
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            connection.client.answer(command.id.number, &command.kind, reply);
            connection.recount_memory(&mut self.load);
            connection.wake(id, &mut self.ready);
            connection.flush_soon(id, &mut self.to_flush);
        }
        self.load.pending = pending;
    }

    /// Answers overdue commands, frees the buffers of idle clients, and disconnects those that hold memory that other
    /// clients need.
    pub fn upkeep(&mut self) {
        self.time_out_commands();
        let mut idle_clients = Vec::new();
        for (id, connection) in &mut self.connections {
            let client = &mut connection.client;
            // A client that only waits for its turn to be written to is not idle.
            let waits_for_flush = connection.needs_flush && client.socket.is_writable;
            if client.has_unanswered() {
                client.idle_upkeeps = 0;
            } else if !waits_for_flush {
                client.idle_upkeeps = client.idle_upkeeps.saturating_add(1);
            }
            if client.idle_upkeeps == IDLE_UPKEEPS_MAX {
                client.shrink();
            }
            let is_lingering = client.is_lingering();
            let held_bytes = client.held_bytes();
            if client.idle_upkeeps >= IDLE_UPKEEPS_MAX
                && (is_lingering || (self.is_memory_short && held_bytes > 0))
            {
                idle_clients.push(IdleClient { is_lingering, held_bytes, id: *id });
            }
        }
        idle_clients.sort_unstable();
        while let Some(idle) = idle_clients.pop()
            && (idle.is_lingering || self.load.memory > MEMORY_BYTES / 2)
        {
            self.disconnect(idle.id);
        }
        self.is_memory_short = false;
        self.unpark();
    }

    /// Ends an idle client with an error reply, or closes its connection if it is ending already.
    fn disconnect(&mut self, id: usize) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        if connection.client.is_ending() {
            self.remove(id);
            return;
        }
        let reason = "ERR this connection holds more memory than the server can spare: read the replies, \
                   or send shorter pipelines; the commands after this one were not carried out";
        connection.client.end(Some(RedisReply::error(reason)));
        connection.client.idle_upkeeps = 0;
        connection.recount_memory(&mut self.load);
        connection.wake(id, &mut self.ready);
    }

    /// Wakes the parked clients, and puts them before those that were ready already.
    pub fn unpark(&mut self) {
        let ready_before = self.ready.len();
        for id in self.parked.drain(..) {
            if let Some(connection) = self.connections.get_mut(&id) {
                connection.is_parked = false;
                connection.wake(id, &mut self.ready);
            }
        }
        self.ready.rotate_left(ready_before);
    }

    fn remove(&mut self, id: usize) {
        if let Some(connection) = self.connections.remove(&id) {
            self.load.memory -= connection.counted_bytes;
        }
    }
}

/// Takes the next client from a queue, unless the time is up.
fn pop_before(deadline: Instant, queue: &mut VecDeque<usize>) -> Option<usize> {
    if Instant::now() < deadline { queue.pop_front() } else { None }
}
