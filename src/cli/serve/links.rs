//! Connections between servers: each way one of its own.
//!
//! Both sides say hello first, and neither goes on with a server of another cluster, or with one that has forgotten
//! what it promised. Then messages follow, each with its number. What is sent while no connection stands is lost, as
//! Raft allows; so is what was meant for an older connection.

use super::budget::{Budget, Share};
use super::engine::Input;
use super::handshake::{self, Hello, Refusal};
use super::{FIRST_WORDS_WITHIN, Shared, read_bytes};
use anyhow::{Result, bail};
use granary::ids::NodeId;
use granary::log::codec::{FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, frame_head_at};
use granary::transport::{Envelope, wire};
use std::collections::BTreeMap;
use std::io::{BufReader, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;

/// Bytes that wait for one peer at most; the newest beyond are lost.
const WAITING_BYTES_MAX: usize = 64 << 20;
const WAITING_MAX: usize = 4096;
/// How many bytes go out in one write, about.
const WRITE_BYTES: usize = 1 << 20;
const RETRY_AFTER: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub struct Links(BTreeMap<NodeId, Link>);

#[derive(Debug)]
struct Link {
    queue: SyncSender<Waiting>,
    budget: Budget,
    /// How many messages this life has sent there, lost ones included.
    sent: u64,
    connection: Option<u64>,
}

/// A message on its way out, for one connection.
#[derive(Debug)]
pub struct Waiting {
    pub connection: u64,
    /// Its number, and its frame.
    pub bytes: Vec<u8>,
    _share: Share,
}

impl Links {
    /// Begins to connect to every peer.
    pub fn open(shared: &Arc<Shared>, inputs: &SyncSender<Input>) -> Self {
        let servers = (1..=shared.cluster.setup.nodes).map(NodeId);
        let peers = servers.filter(|server| *server != shared.id);
        Self::over(peers.map(|peer| {
            let (queue, messages) = sync_channel(WAITING_MAX);
            let (shared, inputs) = (Arc::clone(shared), inputs.clone());
            thread::spawn(move || carry(peer, &shared, &messages, &inputs));
            (peer, queue)
        }))
    }

    /// The ways to peers whose messages somebody takes from these queues.
    pub fn over(queues: impl IntoIterator<Item = (NodeId, SyncSender<Waiting>)>) -> Self {
        let link = |queue| {
            let budget = Budget::new(WAITING_BYTES_MAX);
            Link { queue, budget, sent: 0, connection: None }
        };
        Self(queues.into_iter().map(|(peer, queue)| (peer, link(queue))).collect())
    }

    /// Hands a message to its connection, if one stands.
    pub fn send(&mut self, envelope: &Envelope) {
        let Some(link) = self.0.get_mut(&envelope.to) else { return };
        link.sent += 1;
        let Some(connection) = link.connection else { return };
        let mut bytes = link.sent.to_le_bytes().to_vec();
        bytes.extend(wire::encode(envelope));
        if let Some(share) = link.budget.try_take(bytes.len()) {
            let _ = link.queue.try_send(Waiting { connection, bytes, _share: share });
        }
    }

    /// From now on this connection is used; none: what is sent is lost.
    pub fn connect(&mut self, peer: NodeId, connection: Option<u64>) {
        if let Some(link) = self.0.get_mut(&peer) {
            link.connection = connection;
        }
    }
}

/// Carries messages to a peer, by one connection after the other, until the engine is gone.
fn carry(peer: NodeId, shared: &Shared, messages: &Receiver<Waiting>, inputs: &SyncSender<Input>) {
    for connection in 1.. {
        if let Ok((life, mut stream)) = call(peer, shared, inputs) {
            if inputs.send(Input::Up { to: peer, life, connection }).is_err() {
                return;
            }
            let is_over = write_on(&mut stream, connection, messages).is_none();
            if is_over || inputs.send(Input::Down { to: peer }).is_err() {
                return;
            }
        }
        thread::sleep(RETRY_AFTER);
    }
}

fn call(peer: NodeId, shared: &Shared, inputs: &SyncSender<Input>) -> Result<(u64, TcpStream)> {
    let Some(address) = shared.cluster.address(peer) else { bail!("there is no {peer}") };
    let connect = || {
        let stream = TcpStream::connect_timeout(&address, Duration::from_millis(500))?;
        stream.set_nodelay(true)?;
        stream.set_write_timeout(Some(FIRST_WORDS_WITHIN))?;
        stream.set_read_timeout(Some(FIRST_WORDS_WITHIN))?;
        std::io::Result::Ok(stream)
    };
    let (mut stream, hello) = (connect()?, hello(shared, peer));
    let welcome = match handshake::call(&mut stream, shared.cluster.word, &hello) {
        Err(error)
            if error.kind() == ErrorKind::Unsupported && shared.folder().may_be_legacy(peer) =>
        {
            stream = connect()?;
            handshake::call_legacy(&mut stream, &hello)?
        }
        welcome => welcome?,
    };
    match welcome {
        Ok(theirs) if theirs.from == peer.0 && check(&theirs, shared)?.is_ok() => {
            return Ok((theirs.credentials.life, stream));
        }
        Ok(_) => {}
        Err(Refusal::Amnesia(amnesia)) => {
            let error = shared.folder().refuse(peer, amnesia);
            inputs.send(Input::Refused(error))?;
        }
        Err(refusal) => report(peer, refusal, shared),
    }
    bail!("no connection to {peer}")
}

/// Writes as long as the connection stands; none: nobody sends any more.
fn write_on(stream: &mut TcpStream, connection: u64, messages: &Receiver<Waiting>) -> Option<()> {
    let mut bytes = Vec::new();
    while stream.write_all(&bytes).is_ok() {
        bytes.clear();
        let mut next = Some(messages.recv().ok()?);
        while let Some(waiting) = next.take() {
            if waiting.connection == connection {
                bytes.extend(waiting.bytes);
            }
            if bytes.len() < WRITE_BYTES {
                next = messages.try_recv().ok();
            }
        }
    }
    Some(())
}

/// Reads what a peer sends by a connection that it has opened.
pub fn hear(
    stream: TcpStream,
    connection: u64,
    shared: &Shared,
    inputs: &SyncSender<Input>,
) -> Result<()> {
    let mut stream = stream;
    let caller = handshake::listen(&mut stream, shared.cluster.word)?;
    let (from, life) = (NodeId(caller.hello.from), caller.hello.credentials.life);
    let verdict = if caller.is_signed || caller.is_legacy() && shared.folder().may_be_legacy(from) {
        check(&caller.hello, shared)?
    } else {
        report(from, Refusal::OtherCluster, shared);
        Err(Refusal::OtherCluster)
    };
    let welcome = verdict.map(|()| hello(shared, from));
    stream.write_all(&caller.answer(shared.cluster.word, &welcome)?)?;
    if welcome.is_err() {
        return Ok(());
    }
    let mut stream = BufReader::with_capacity(1 << 16, stream);
    stream.get_ref().set_read_timeout(None)?;
    let budget = Budget::new(WAITING_BYTES_MAX);
    loop {
        let mut head = [0; 8 + FRAME_HEAD_BYTES];
        stream.read_exact(&mut head)?;
        let (number, frame) = head.split_at(8);
        let number = number.first_chunk().copied().map_or(0, u64::from_le_bytes);
        let Some((length, crc, _)) = frame_head_at(frame, 0) else { bail!("no frame") };
        if length > FRAME_PAYLOAD_MAX {
            bail!("a message of {length} bytes is too long");
        }
        let share = budget.take(length);
        let mut frame = frame.to_vec();
        frame.extend(read_bytes(&mut stream, length)?);
        let envelope = wire::decode(&frame)?;
        if (envelope.from, envelope.to) != (from, shared.id) {
            bail!("a message between others");
        }
        let message = super::engine::Heard { connection, life, number, crc, envelope };
        inputs.send(Input::Message(message, share))?;
    }
}

fn hello(shared: &Shared, to: NodeId) -> Hello {
    let credentials = shared.folder().credentials().clone();
    Hello {
        from: shared.id.0,
        to: to.0,
        cluster: handshake::checksum(&shared.cluster),
        credentials,
    }
}

/// Checks a peer's hello, and says what is wrong with it.
fn check(hello: &Hello, shared: &Shared) -> Result<Result<(), Refusal>> {
    let from = NodeId(hello.from);
    let is_peer = (1..=shared.cluster.setup.nodes).contains(&from.0) && from != shared.id;
    let is_ours = hello.cluster == handshake::checksum(&shared.cluster) && hello.to == shared.id.0;
    let verdict = if is_peer && is_ours {
        shared.folder().meet(from, &hello.credentials)?.map_err(Refusal::Amnesia)
    } else {
        Err(Refusal::OtherCluster)
    };
    Ok(verdict.inspect_err(|refusal| report(from, *refusal, shared)))
}

fn report(peer: NodeId, refusal: Refusal, shared: &Shared) {
    let why = match refusal {
        Refusal::OtherCluster => {
            "has another file `cluster`: copy one of them to all servers before they start for the first time"
                .to_owned()
        }
        Refusal::Amnesia(amnesia) => amnesia.to_string(),
    };
    shared.report(peer, format!("{peer} {why}"));
}
