//! Serves one Redis client: reads its requests, and writes the replies in order.
//!
//! A connection's commands must take effect in order. The log orders writes, and the leader's read queue orders reads,
//! but nothing orders reads against writes. So a `GET` that follows a pending write goes through the log too. Any other
//! switch between reading and writing waits until the earlier commands are answered.

use super::clients::{Admission, Backend, COMMAND_TIMEOUT, CommandId, CommandKind, SharedLoad};
use super::commands::{self, RedisCommand};
use super::keys::Query;
use super::output::{RedisReply, ReplyQueue};
use super::password::Password;
use super::resp::{self, ARGS_MAX, Parsed, Parser, REQUEST_BYTES_MAX};
use super::status::{self, StatusReport};
use crate::raft::command::Command;
use crate::raft::state::Store;
use crate::serve::socket::Socket;
use std::collections::VecDeque;
use std::io::{self, ErrorKind};
use std::ops::ControlFlow;
use std::time::{Duration, Instant};

/// Each client may buffer this much input. Anything more counts against the shared memory limit.
const INPUT_BYTES: usize = 16 << 10;
/// With this much unread output, a client's further requests wait.
const OUTPUT_BYTES_MAX: usize = 256 << 10;
/// The output limit for a client that has not sent the password, so that it cannot use up the shared memory.
const UNAUTHENTICATED_OUTPUT_BYTES_MAX: usize = 1 << 10;
/// At most this much of a client's output counts against the shared memory limit. A longer reply mostly shares its
/// values with the store, and must not block other clients while it is sent.
const OUTPUT_SHARE_MAX: usize = 16 << 20;
const UNANSWERED_MAX: usize = 1024;
/// The maximum number of requests and socket reads per client in one turn of the event loop, for fairness.
const STEPS_PER_TURN: usize = 1024;
const HASHING_PER_TURN: Duration = Duration::from_millis(1);

/// The reason why a client cannot make progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wait {
    /// It waits for its socket, or for the answer to one of its own commands.
    SocketOrAnswer,
    /// It waits for other clients' commands, a compaction or a leadership transfer.
    Server,
    /// It waits for some of the shared memory to become free.
    Memory,
    /// It has had its share of this turn of the event loop.
    NextTurn,
}

/// What a client has to do after an attempt to take a request.
enum NextStep {
    TakeAnother,
    /// The request is incomplete, and needs this many bytes in all.
    Read(usize),
    Wait(Wait),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    Open,
    /// The client has sent its last byte, and may still read.
    HalfClosed,
    /// No more requests are accepted. Input is read and discarded, because closing a socket with unread input could
    /// lose the last reply.
    Ending,
    /// The last reply is written, and the client should hang up.
    Lingering,
}

#[derive(Debug)]
pub struct Client {
    pub socket: Socket,
    /// The number of its socket's `mio::Token`.
    id: usize,
    phase: Phase,
    /// Whether the client has sent the password.
    is_authenticated: bool,
    input: Vec<u8>,
    /// Where the next request begins in `input`.
    consumed: usize,
    parser: Parser,
    /// The version of the protocol: 2 or 3.
    version: u8,
    /// The name that the client has given itself; empty if none.
    name: Vec<u8>,
    /// Whether the client is between `MULTI` and `EXEC`. Transactions are not supported, but clients pipeline them, so
    /// every command in between must be refused too.
    in_transaction: bool,
    /// The replies from the oldest unanswered command onwards; `None` for a command that is unanswered.
    replies: VecDeque<Option<RedisReply>>,
    /// The sequence number of the command that `replies[0]` answers.
    first_reply_number: usize,
    /// Unanswered commands that go through the log.
    logged_count: usize,
    /// The number of writes included in `logged_count`.
    write_count: usize,
    /// Unanswered reads that bypass the log.
    read_count: usize,
    /// The deadline of the command that waits for the server to accept it.
    deadline: Option<Instant>,
    output: ReplyQueue,
    /// The copy of the store that is being hashed for `INFO`.
    store_to_hash: Option<Store>,
    /// The number of upkeep periods since the last read or write on the socket.
    pub idle_upkeeps: u32,
}

impl Client {
    pub fn new(socket: Socket, id: usize) -> Self {
        Self {
            socket,
            id,
            phase: Phase::Open,
            is_authenticated: false,
            input: Vec::new(),
            consumed: 0,
            parser: Parser::default(),
            version: 2,
            name: Vec::new(),
            in_transaction: false,
            replies: VecDeque::new(),
            first_reply_number: 0,
            logged_count: 0,
            write_count: 0,
            read_count: 0,
            deadline: None,
            output: ReplyQueue::default(),
            store_to_hash: None,
            idle_upkeeps: 0,
        }
    }

    /// Returns the bytes that this client counts against the shared memory limit.
    pub fn held_bytes(&self) -> usize {
        self.input.capacity().saturating_sub(INPUT_BYTES) + self.output.len().min(OUTPUT_SHARE_MAX)
    }

    pub fn is_ending(&self) -> bool {
        matches!(self.phase, Phase::Ending | Phase::Lingering)
    }

    pub fn is_lingering(&self) -> bool {
        self.phase == Phase::Lingering
    }

    pub fn has_unanswered(&self) -> bool {
        !self.replies.is_empty()
    }

    fn is_output_full(&self) -> bool {
        let bytes_max =
            if self.is_authenticated { OUTPUT_BYTES_MAX } else { UNAUTHENTICATED_OUTPUT_BYTES_MAX };
        self.output.len() >= bytes_max
    }

    /// Stops accepting requests. `last_reply` is queued after the replies to pending commands, to keep the order.
    pub fn end(&mut self, last_reply: Option<RedisReply>) {
        self.phase = Phase::Ending;
        self.input = Vec::new();
        self.consumed = 0;
        if let Some(reply) = last_reply {
            self.reply(reply);
        }
    }

    /// Frees the input buffer, if all of it is consumed.
    pub fn shrink(&mut self) {
        if self.consumed == self.input.len() {
            self.input = Vec::new();
            self.consumed = 0;
        }
    }

    /// Reads and starts commands until the client has to wait. Fails if the connection is lost, or if the client has
    /// sent no password and does not read its replies.
    pub fn serve(&mut self, load: &mut SharedLoad, backend: &mut Backend<'_>) -> io::Result<Wait> {
        for _ in 0..STEPS_PER_TURN {
            let needed_bytes = if self.is_ending() {
                // Drop all input, and read on to see when the client hangs up.
                self.consumed = self.input.len();
                1
            } else if self.is_output_full() {
                // If the socket is full, keep buffering requests. Otherwise a client that sends a whole pipeline before
                // reading would deadlock.
                if self.socket.is_writable {
                    return Ok(Wait::SocketOrAnswer);
                }
                if !self.is_authenticated {
                    return Err(ErrorKind::PermissionDenied.into());
                }
                let unconsumed = self.input.len() - self.consumed;
                unconsumed + 1
            } else {
                match self.take_request(load, backend) {
                    NextStep::TakeAnother => continue,
                    NextStep::Read(bytes) => bytes,
                    NextStep::Wait(wait) => return Ok(wait),
                }
            };
            let flow = self.read(needed_bytes, load.free_memory())?;
            if let ControlFlow::Break(wait) = flow {
                return Ok(wait);
            }
        }
        Ok(Wait::NextTurn)
    }

    /// Parses the next request, and begins its command.
    fn take_request(&mut self, load: &mut SharedLoad, backend: &mut Backend<'_>) -> NextStep {
        match self.parser.parse(&self.input[self.consumed..], self.is_authenticated) {
            Ok(Parsed::Request(length)) => {
                // The command borrows from the input buffer, so move the buffer out while `begin` borrows `self`.
                let input = std::mem::take(&mut self.input);
                let request =
                    commands::parse_command(&resp::arguments(&input[self.consumed..][..length]));
                let request = self.authorize(request, backend.password);
                let is_quit = matches!(request, RedisCommand::Quit);
                let result = self.begin_or_time_out(request, load, backend);
                self.input = input;
                match result {
                    Err(wait) => return NextStep::Wait(wait),
                    Ok(()) if is_quit => self.end(None),
                    Ok(()) => self.consume(length),
                }
            }
            Ok(Parsed::Skipped(length)) => self.consume(length),
            Ok(Parsed::TooLarge(length)) => {
                self.reply(RedisReply::Error(format!(
                    "ERR a value must be at most {} bytes, and a request at most {REQUEST_BYTES_MAX} bytes and {ARGS_MAX} arguments",
                    crate::raft::command::VALUE_BYTES_MAX
                )));
                self.consume(length);
            }
            Ok(Parsed::Partial(_)) if self.phase == Phase::HalfClosed => self.end(None),
            Ok(Parsed::Partial(needed)) => {
                self.deadline = None;
                self.shrink_if_oversized();
                return NextStep::Read(needed);
            }
            Err(reason) => {
                self.end(Some(RedisReply::Error(format!("ERR Protocol error: {reason}"))));
            }
        }
        NextStep::TakeAnother
    }

    /// Checks the password in a request. Returns the request, or an error reply in its place.
    fn authorize<'a>(
        &mut self,
        request: RedisCommand<'a>,
        password: &Password,
    ) -> RedisCommand<'a> {
        match request {
            RedisCommand::Auth(login) | RedisCommand::Hello { login: Some(login), .. } => {
                if !password.accepts(login) {
                    return RedisCommand::Reply(password.wrong_error());
                }
                self.is_authenticated = true;
                request
            }
            RedisCommand::Ping(_) | RedisCommand::Quit => request,
            _ if self.is_authenticated => request,
            _ => RedisCommand::Reply(password.missing_error()),
        }
    }

    fn consume(&mut self, length: usize) {
        self.consumed += length;
        self.shrink_if_oversized();
    }

    fn shrink_if_oversized(&mut self) {
        if self.input.capacity() > INPUT_BYTES {
            self.shrink();
        }
    }

    fn drop_consumed_input(&mut self) {
        self.input.drain(..self.consumed);
        self.consumed = 0;
    }

    /// Reads from the socket once, after making room for `needed` unconsumed bytes. The buffer may grow by at most
    /// `free_memory`. Returns `Break` if the client has to wait.
    fn read(&mut self, needed: usize, free_memory: usize) -> io::Result<ControlFlow<Wait>> {
        if !self.socket.is_readable || self.phase == Phase::HalfClosed {
            return Ok(ControlFlow::Break(Wait::SocketOrAnswer));
        }
        let unconsumed = self.input.len() - self.consumed;
        let is_cheap_to_move = unconsumed <= self.consumed;
        if is_cheap_to_move {
            self.drop_consumed_input();
        }
        if self.consumed + needed > self.input.capacity() {
            self.drop_consumed_input();
            // Grow by at least half, so that the total cost of copying stays linear.
            let new_size = if needed < self.input.capacity() {
                needed
            } else {
                needed.max(unconsumed + unconsumed / 2)
            };
            let new_capacity = new_size.max(INPUT_BYTES);
            let extra_memory = new_capacity.saturating_sub(self.input.capacity().max(INPUT_BYTES));
            if extra_memory > free_memory {
                return Ok(ControlFlow::Break(Wait::Memory));
            }
            self.input.reserve_exact(new_capacity - unconsumed);
        }
        match self.socket.read(&mut self.input) {
            Ok(count) if count > 0 && self.phase != Phase::Lingering => self.idle_upkeeps = 0,
            Ok(_) => {}
            Err(error) if error.kind() != ErrorKind::UnexpectedEof || self.is_lingering() => {
                return Err(error);
            }
            // The end of the stream: the client has sent its last byte.
            Err(_) if self.phase == Phase::Open => self.phase = Phase::HalfClosed,
            Err(_) => return Ok(ControlFlow::Break(Wait::SocketOrAnswer)),
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Like [`Self::begin`], but answers a command that has waited too long for the server. The requests that have arrived
    /// with it share its deadline, so that a pipeline does not wait once for each of them.
    fn begin_or_time_out(
        &mut self,
        request: RedisCommand<'_>,
        load: &mut SharedLoad,
        backend: &mut Backend<'_>,
    ) -> Result<(), Wait> {
        let now = Instant::now();
        let is_write = matches!(request, RedisCommand::Write(_));
        let is_overdue = self.deadline.is_some_and(|deadline| deadline <= now);
        let deadline = self.deadline.filter(|_| !is_overdue).unwrap_or(now + COMMAND_TIMEOUT);
        let result = self.begin(request, deadline, load, backend);
        match result {
            Ok(()) => self.deadline = None,
            Err(Wait::Server) if is_overdue => {
                self.reply(load.time_out(is_write));
                return Ok(());
            }
            Err(Wait::Server) => self.deadline = Some(deadline),
            Err(_) => {}
        }
        result
    }

    /// Begins a command, or answers it at once. Fails if the command has to wait; the same request is then taken again.
    fn begin(
        &mut self,
        request: RedisCommand<'_>,
        deadline: Instant,
        load: &mut SharedLoad,
        backend: &mut Backend<'_>,
    ) -> Result<(), Wait> {
        if self.replies.len() >= UNANSWERED_MAX {
            return Err(Wait::SocketOrAnswer);
        }
        let command_id =
            CommandId { client: self.id, number: self.first_reply_number + self.replies.len() };
        match request {
            RedisCommand::Write(_) if self.read_count > 0 => return Err(Wait::SocketOrAnswer),
            RedisCommand::Write(command) if !self.in_transaction => {
                let admission = load.begin_logged(&command, command_id, deadline, backend)?;
                if let Admission::Refused(refusal) = admission {
                    self.reply(refusal);
                    return Ok(());
                }
                self.logged_count += 1;
                self.write_count += 1;
            }
            RedisCommand::Read(Query::Get(key)) if !self.in_transaction && self.write_count > 0 => {
                load.begin_logged(&Command::Get { key: &key }, command_id, deadline, backend)?;
                self.logged_count += 1;
            }
            RedisCommand::Read(query) if !self.in_transaction && self.logged_count == 0 => {
                let holds_memory = self.has_unanswered() || self.output.len() > 0;
                load.begin_read(query, holds_memory, command_id, deadline, backend)?;
                self.read_count += 1;
            }
            // The remaining reads, and commands that are answered locally, wait until earlier commands are answered.
            _ if self.has_unanswered() => return Err(Wait::SocketOrAnswer),
            _ if self.output.len() > INPUT_BYTES && load.free_memory() == 0 => {
                return Err(Wait::Memory);
            }
            request => {
                if let RedisCommand::Report(StatusReport::Info(_)) = request {
                    self.hash_store(backend.replica.store())?;
                }
                let reply = self.answer_locally(request, load, backend);
                self.reply(reply);
                return Ok(());
            }
        }
        self.replies.push_back(None);
        Ok(())
    }

    /// Precomputes the store's hash for `INFO`, a little in each turn, because hashing a large store at once could take
    /// as long as an election. It works on a clone, which shares its cached hashes with the unchanged parts of the
    /// store.
    fn hash_store(&mut self, store: &Store) -> Result<(), Wait> {
        let copy = self.store_to_hash.get_or_insert_with(|| store.clone());
        let start = Instant::now();
        loop {
            let mut leaves_to_hash = 1;
            let is_done = copy.hash_ahead(&mut leaves_to_hash);
            if is_done {
                self.store_to_hash = None;
                return Ok(());
            }
            if start.elapsed() >= HASHING_PER_TURN {
                return Err(Wait::NextTurn);
            }
        }
    }

    /// The reply to a command that needs no other server.
    fn answer_locally(
        &mut self,
        request: RedisCommand<'_>,
        load: &SharedLoad,
        backend: &Backend<'_>,
    ) -> RedisReply {
        let was_in_transaction = self.in_transaction;
        self.in_transaction = match request {
            RedisCommand::Multi => true,
            RedisCommand::Exec | RedisCommand::Discard | RedisCommand::Quit => false,
            _ => was_in_transaction,
        };
        let refusal = "ERR this store has no transactions: nothing from 'multi' to 'exec' or 'discard' is carried out";
        match request {
            RedisCommand::Multi | RedisCommand::Write(_) | RedisCommand::Read(_) => {
                RedisReply::error(refusal)
            }
            _ if self.in_transaction => RedisReply::error(refusal),
            RedisCommand::Exec if was_in_transaction => {
                RedisReply::error("EXECABORT Transaction discarded because of previous errors.")
            }
            RedisCommand::Exec => RedisReply::error("ERR EXEC without MULTI"),
            RedisCommand::Discard if !was_in_transaction => {
                RedisReply::error("ERR DISCARD without MULTI")
            }
            RedisCommand::Auth(_) | RedisCommand::Discard | RedisCommand::Quit => RedisReply::OK,
            RedisCommand::Report(report) => {
                status::report(report, backend.replica, backend.links, load.capacity)
            }
            RedisCommand::Hello { version, name, .. } => {
                self.version = version.unwrap_or(self.version);
                self.name = name.unwrap_or(&self.name).to_vec();
                status::hello(self.version, self.id, backend.replica)
            }
            RedisCommand::SetName(name) => {
                self.name = name.to_vec();
                RedisReply::OK
            }
            RedisCommand::GetName if self.name.is_empty() => RedisReply::Nil,
            RedisCommand::GetName => RedisReply::bulk(&self.name),
            RedisCommand::Id => RedisReply::count(self.id),
            RedisCommand::Ping(reply) | RedisCommand::Reply(reply) => reply,
        }
    }

    fn reply(&mut self, reply: RedisReply) {
        if self.replies.is_empty() {
            self.output.push(reply, self.version);
        } else {
            self.replies.push_back(Some(reply));
        }
    }

    /// Fails if the client has disconnected, so that an expensive read can be skipped.
    ///
    /// A half-closed connection still expects replies, and only a write distinguishes it from a closed one. So this
    /// sends the reply's first byte early. The client is local, so a closed socket rejects the byte at once.
    pub fn check_connected(&mut self, command_number: usize, query: &Query) -> io::Result<()> {
        if !self.socket.has_hung_up {
            return Ok(());
        }
        let is_next_reply = command_number == self.first_reply_number && self.output.len() == 0;
        if is_next_reply && let Some(byte) = query.first_reply_byte() {
            self.output.send_ahead(byte, &mut self.socket)?;
        }
        match self.socket.stream.take_error()? {
            Some(error) => Err(error),
            None => Ok(()),
        }
    }

    /// Stores a command's reply, and moves replies to the output up to the first unanswered command.
    pub fn answer(&mut self, command_number: usize, kind: &CommandKind, reply: RedisReply) {
        match kind {
            CommandKind::Read(_) => self.read_count -= 1,
            CommandKind::LoggedGet => self.logged_count -= 1,
            CommandKind::Set | CommandKind::Delete => {
                self.logged_count -= 1;
                self.write_count -= 1;
            }
        }
        self.replies[command_number - self.first_reply_number] = Some(reply);
        while let Some(reply) = self.replies.front_mut().and_then(Option::take) {
            self.replies.pop_front();
            self.first_reply_number += 1;
            self.output.push(reply, self.version);
        }
    }

    /// Writes replies, and returns whether [`Self::serve`] should be called again. Fails if the connection is lost.
    pub fn flush(&mut self) -> io::Result<bool> {
        // In this state, `serve` has stopped to wait for this flush.
        let was_full = self.is_output_full() && self.socket.is_writable;
        let has_written = self.output.flush(&mut self.socket)?;
        if has_written {
            self.idle_upkeeps = 0;
        }
        let is_done =
            self.phase == Phase::Ending && self.output.len() == 0 && !self.has_unanswered();
        if is_done {
            self.socket.stream.shutdown(std::net::Shutdown::Write)?;
            self.phase = Phase::Lingering;
            self.idle_upkeeps = 0;
        }
        Ok(was_full || is_done)
    }
}
