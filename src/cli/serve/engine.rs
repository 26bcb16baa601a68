//! The thread that has the server: it takes what has come, and lets out what follows, in this order.
//!
//! 1. Each input is put to the server, which gathers bytes for its log and messages.
//! 2. The inputs are written down, then the log.
//! 3. Messages that need not wait for the disk leave.
//! 4. The log is made durable, once for all that came together.
//! 5. The server hears so; what waited for it leaves, and clients are answered.
//!
//! Nothing is known outside of what a record lacks: so the records of all servers hold the cause of everything that
//! anybody received, also after `kill -9`.

use super::budget::Share;
use super::clients::{Back, bulk};
use super::links::Links;
use super::log_file::LogFile;
use super::recorder::Recorder;
use super::redis::Reply;
use super::{Shared, say};
use granary::follow::{Arrival, ClusterFile, Item};
use granary::ids::{NodeId, NodeSet, Term};
use granary::log::Config;
use granary::log::wire::decode_command;
use granary::node::{Decision, Effects, Identity, RaftNode, Role, RuleName, SaveNumber};
use granary::rng::{Purpose, SeededRng};
use granary::server::{Host, Outcome, Refusal, RequestId, Server};
use granary::state::Store;
use granary::storage::{Recovered, Save};
use granary::transport::Envelope;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Write as _;
use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

/// Inputs that are taken together, at most.
const TOGETHER_MAX: usize = 512;
const TOGETHER_BYTES_MAX: usize = 8 << 20;
/// Bytes of commands that wait to be committed, at most.
const UNCOMMITTED_BYTES_MAX: usize = 64 << 20;
/// A log takes no more writes from this length on: it must be read whole at the next start, and is never made shorter.
const LOG_BYTES_MAX: u64 = 1 << 30;

#[derive(Debug)]
pub enum Input {
    Message(Heard, Share),
    Question(Question, Back),
    /// A connection to this life of a peer stands.
    Up {
        to: NodeId,
        life: u64,
        connection: u64,
    },
    /// It does not any more.
    Down {
        to: NodeId,
    },
    /// A peer has found that this server has forgotten its promises.
    Refused(anyhow::Error),
    Stop,
}

/// A message, and how it came.
#[derive(Debug)]
pub struct Heard {
    pub connection: u64,
    pub life: u64,
    /// Its number among all from there.
    pub number: u64,
    pub crc: u32,
    pub envelope: Envelope,
}

/// What a client wants to know of the server.
#[derive(Debug)]
pub enum Question {
    Store {
        command: Vec<u8>,
        deletes: bool,
        share: Share,
    },
    Read(Arc<[u8]>),
    Info,
    Slots,
    /// Whether the cluster works, as far as this server knows.
    State,
}

/// A client whose command is in the log.
#[derive(Debug)]
struct Waiting {
    back: Back,
    deletes: bool,
    bytes: usize,
}

/// What the server runs on.
#[derive(Debug)]
struct Real {
    log: LogFile,
    /// Saves that are not durable yet, and where each ends.
    pending: VecDeque<(SaveNumber, u64)>,
    outgoing: Vec<Envelope>,
    answers: Vec<(RequestId, Outcome)>,
    /// Deletes whose key was not there.
    deleted_nothing: BTreeSet<RequestId>,
}

impl Host for Real {
    type End = io::Error;

    fn decided(&mut self, _: &[Decision]) {}

    fn write(&mut self, number: SaveNumber, save: &Save, _: &RaftNode) -> io::Result<()> {
        let end = self.log.write(save);
        self.pending.push_back((number, end));
        Ok(())
    }

    /// One sync is for all that came together.
    fn sync(&mut self, _: &RaftNode) -> io::Result<Option<SaveNumber>> {
        Ok(None)
    }

    fn send(&mut self, envelope: Envelope) -> io::Result<()> {
        self.outgoing.push(envelope);
        Ok(())
    }

    fn deletes_nothing(&mut self, request: RequestId) {
        self.deleted_nothing.insert(request);
    }

    fn answer(&mut self, request: RequestId, outcome: Outcome, _: Option<RuleName>) {
        self.answers.push((request, outcome));
    }
}

/// A server with its files and connections.
#[derive(Debug)]
pub struct Engine {
    id: NodeId,
    cluster: ClusterFile,
    server: Server,
    rng: SeededRng,
    effects: Effects,
    host: Real,
    record: Recorder,
    links: Links,
    waiting: BTreeMap<RequestId, Waiting>,
    waiting_bytes: usize,
    requests: u64,
    /// By which connection each peer spoke last.
    heard: BTreeMap<NodeId, u64>,
    /// The leader that was told last.
    told: Option<(NodeId, Term)>,
}

impl Engine {
    /// The server as it starts, the first time or after `starts` others that are in its record.
    pub fn new(
        id: NodeId,
        cluster: ClusterFile,
        starts: u64,
        recovered: Recovered,
        log: LogFile,
        record: Recorder,
        links: Links,
    ) -> Self {
        let setup = &cluster.setup;
        let identity = Identity {
            id,
            config: Config { voters: NodeSet::first(setup.nodes) },
            settings: setup.node,
            rules: setup.rules,
            forced_timeout: None,
        };
        let mut rng = SeededRng::new(setup.seed, Purpose::Timers, id.0, starts + 1);
        let node = RaftNode::start(identity, recovered, &mut rng);
        Self {
            id,
            server: Server::new(node, Store::default()),
            rng,
            effects: Effects::default(),
            host: Real {
                log,
                pending: VecDeque::new(),
                outgoing: Vec::new(),
                answers: Vec::new(),
                deleted_nothing: BTreeSet::new(),
            },
            record,
            links,
            waiting: BTreeMap::new(),
            waiting_bytes: 0,
            requests: 0,
            heard: BTreeMap::new(),
            told: None,
            cluster,
        }
    }

    /// Works until it is told to stop, or a file cannot be written. `Some`: a peer has refused its folder.
    pub fn run(
        mut self,
        inputs: &Receiver<Input>,
        shared: &Shared,
    ) -> anyhow::Result<Option<anyhow::Error>> {
        let tick = Duration::from_millis(self.cluster.tick_ms);
        let mut next_tick = Instant::now() + tick;
        loop {
            let mut input =
                match inputs.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
                    Ok(input) => Some(input),
                    Err(RecvTimeoutError::Timeout) => None,
                    Err(RecvTimeoutError::Disconnected) => return Ok(None),
                };
            let (mut taken, mut bytes) = (0, 0);
            while let Some(next) = input.take() {
                match next {
                    Input::Stop => {
                        self.settle()?;
                        self.record.push(&Item::Stop);
                        self.record.flush(self.host.log.written());
                        return shared.folder().close(&self.server.node).map(|()| None);
                    }
                    Input::Refused(error) => return Ok(Some(error)),
                    Input::Message(ref heard, _) => {
                        shared.folder().witness(&heard.envelope, &self.server.node)?;
                    }
                    _ => {}
                }
                bytes += self.take(next)?;
                taken += 1;
                if taken < TOGETHER_MAX && bytes < TOGETHER_BYTES_MAX {
                    input = inputs.try_recv().ok();
                }
            }
            let now = Instant::now();
            if now >= next_tick {
                // A process that stood still does not make up for the ticks that it missed.
                next_tick = if now - next_tick > tick { now + tick } else { next_tick + tick };
                self.tick()?;
                shared.folder().note_progress(&self.server.node);
            }
            self.settle()?;
            self.tell_leader();
        }
    }

    pub fn tick(&mut self) -> io::Result<()> {
        self.record.tick();
        self.effects.clear();
        self.server.node.tick(&mut self.rng, &mut self.effects);
        self.server.carry_out(&mut self.effects, &mut self.host)?;
        if self.record.is_due() {
            self.record.flush(self.host.log.written());
        }
        Ok(())
    }

    /// Puts an input to the server; gives its bytes, about.
    pub fn take(&mut self, input: Input) -> io::Result<usize> {
        match input {
            Input::Message(heard, share) => {
                let bytes = share.bytes();
                self.hear(&heard)?;
                return Ok(bytes);
            }
            Input::Question(Question::Store { command, deletes, share }, back) => {
                self.ask(&command, deletes, back)?;
                return Ok(share.bytes());
            }
            Input::Question(Question::Read(key), back) => {
                let request = self.expect_answer(back, false, 0);
                self.record.push(&Item::Read(key.to_vec()));
                self.server.read(request, &key, &mut self.effects, &mut self.host)?;
            }
            Input::Question(Question::Info, back) => back.say(bulk(&self.info())),
            Input::Question(Question::Slots, back) => back.say(self.slots()),
            Input::Question(Question::State, back) => back.say(bulk(&self.state())),
            Input::Up { to, life, connection } => {
                // What was sent before is lost, and what follows is not: the record must show the difference.
                self.let_out()?;
                self.record.push(&Item::Up { to, life });
                self.links.connect(to, Some(connection));
            }
            Input::Down { to } => {
                self.let_out()?;
                self.record.push(&Item::Down { to });
                self.links.connect(to, None);
            }
            Input::Refused(_) | Input::Stop => {}
        }
        Ok(0)
    }

    fn hear(&mut self, heard: &Heard) -> io::Result<()> {
        let Heard { connection, life, number, crc, envelope } = heard;
        let from = envelope.from;
        // What an older connection brings late is lost: so a record tells which messages never came.
        let last = self.heard.entry(from).or_default();
        if connection < last {
            return Ok(());
        }
        *last = *connection;
        let (life, number, crc) = (*life, *number, *crc);
        self.record.push(&Item::Message(Arrival { from, life, number, crc }));
        self.effects.clear();
        self.server.node.receive(envelope, &mut self.rng, &mut self.effects);
        self.server.carry_out(&mut self.effects, &mut self.host)
    }

    fn ask(&mut self, command: &[u8], deletes: bool, back: Back) -> io::Result<()> {
        let Ok(decoded) = decode_command(command) else { return Ok(()) };
        if self.waiting_bytes + command.len() > UNCOMMITTED_BYTES_MAX {
            back.say(Reply::Error("TRYAGAIN too much waits to be committed".to_owned()));
            return Ok(());
        }
        if self.host.log.written() > LOG_BYTES_MAX {
            back.say(Reply::Error("ERR the log has 1 GiB, and takes no more".to_owned()));
            return Ok(());
        }
        let request = self.expect_answer(back, deletes, command.len());
        self.record.push(&Item::Request(command.to_vec()));
        self.server.request(request, &decoded, &mut self.effects, &mut self.host)
    }

    /// A client waits from now on for what becomes of its request.
    fn expect_answer(&mut self, back: Back, deletes: bool, bytes: usize) -> RequestId {
        self.requests += 1;
        let request = RequestId(self.requests);
        self.waiting_bytes += bytes;
        self.waiting.insert(request, Waiting { back, deletes, bytes });
        request
    }

    /// What has gathered leaves, the log becomes durable, and then what waited for that leaves too.
    pub fn settle(&mut self) -> io::Result<()> {
        self.let_out()?;
        if !self.host.pending.is_empty() {
            self.host.log.sync()?;
            self.record.push(&Item::Synced);
            while let Some((save, end)) = self.host.pending.pop_front() {
                if !self.host.log.is_synced(end) {
                    self.record.flush(self.host.log.written());
                    self.host.log.sync()?;
                }
                self.server.synced(save, &mut self.effects, &mut self.host)?;
            }
            self.let_out()?;
        }
        for (request, outcome) in std::mem::take(&mut self.host.answers) {
            if let Some(Waiting { back, deletes, bytes }) = self.waiting.remove(&request) {
                self.waiting_bytes -= bytes;
                let deleted = deletes.then_some(!self.host.deleted_nothing.remove(&request));
                back.say(self.reply(outcome, deleted));
            }
        }
        Ok(())
    }

    /// Writes down what came in and what follows for the log, and only then lets messages leave.
    fn let_out(&mut self) -> io::Result<()> {
        if self.host.outgoing.is_empty()
            && self.host.pending.is_empty()
            && self.host.answers.is_empty()
            && !self.record.is_large()
        {
            return Ok(());
        }
        self.record.flush(self.host.log.written());
        self.host.log.flush()?;
        for envelope in self.host.outgoing.drain(..) {
            self.links.send(&envelope);
        }
        Ok(())
    }

    /// `deleted`: of a delete, whether its key was there.
    fn reply(&self, outcome: Outcome, deleted: Option<bool>) -> Reply {
        let elsewhere = |leader: NodeId| match self.cluster.address(leader) {
            Some(address) => Reply::Error(format!("MOVED 0 {address}")),
            None => Reply::Error("TRYAGAIN no leader is known yet".to_owned()),
        };
        match outcome {
            Outcome::Ok => {
                deleted.map_or(Reply::Simple("OK"), |deleted| Reply::Number(deleted.into()))
            }
            Outcome::Absent | Outcome::Seen { value: None, .. } => Reply::Nothing,
            Outcome::Value(value) | Outcome::Seen { value: Some(value), .. } => Reply::Bulk(value),
            Outcome::Refused(Refusal::NotLeader(Some(leader)) | Refusal::Transferring(leader)) => {
                elsewhere(leader)
            }
            Outcome::Refused(_) => Reply::Error("TRYAGAIN no leader is known yet".to_owned()),
            _ => Reply::Error(
                "UNKNOWN this server stopped leading: the command may be carried out or not"
                    .to_owned(),
            ),
        }
    }

    /// All keys are at the leader, and the others are its replicas.
    fn slots(&self) -> Reply {
        let Some(leader) = self.server.node.leader() else {
            return Reply::Error("TRYAGAIN no leader is known yet".to_owned());
        };
        let others = (1..=self.cluster.setup.nodes).map(NodeId).filter(|server| *server != leader);
        let places = std::iter::once(leader).chain(others).filter_map(|server| {
            let address = self.cluster.address(server)?;
            let port = Reply::Number(address.port().into());
            Some(Reply::List(vec![
                bulk(&address.ip().to_string()),
                port,
                bulk(&format!("{:040x}", server.0)),
            ]))
        });
        let range = [0, 16383].map(Reply::Number);
        Reply::List(vec![Reply::List(range.into_iter().chain(places).collect())])
    }

    fn state(&self) -> String {
        let state = if self.server.node.leader().is_some() { "ok" } else { "fail" };
        let servers = self.cluster.setup.nodes;
        format!(
            "cluster_enabled:1\r\ncluster_state:{state}\r\ncluster_slots_assigned:16384\r\n\
             cluster_known_nodes:{servers}\r\ncluster_size:1\r\n"
        )
    }

    fn info(&self) -> String {
        let (node, store) = (&self.server.node, &self.server.store);
        let leader = node.leader().map_or_else(|| "none".to_owned(), |leader| leader.to_string());
        let role = if node.role() == Role::Leader { "master" } else { "slave" };
        let mut text =
            format!("# Granary\r\nserver:{}\r\nrole:{role}\r\nleader:{leader}\r\n", self.id);
        let numbers = [
            ("term", node.hard_state().term.0),
            ("last_index", node.log().last_index().0),
            ("commit_index", node.commit_index().0),
            ("applied_index", node.applied_index().0),
            ("keys", store.iter().len() as u64),
            ("log_bytes", self.host.log.written()),
        ];
        for (name, number) in numbers {
            let _ = write!(text, "{name}:{number}\r\n");
        }
        let _ = write!(text, "store:{:016x}\r\n", store.hash());
        text
    }

    /// Says who leads, where that is news.
    fn tell_leader(&mut self) {
        let (leader, term) = (self.server.node.leader(), self.server.node.hard_state().term);
        let now = leader.map(|leader| (leader, term));
        if now.is_some() && now != self.told {
            self.told = now;
            match leader {
                Some(leader) if leader != self.id => {
                    say(&format!("{} follows {leader}, leader of term {term}", self.id));
                }
                _ => say(&format!("{} leads term {term}", self.id)),
            }
        }
    }
}
