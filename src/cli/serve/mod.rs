//! A server as a process of its own: its log in a file, the others and its clients over TCP, and a record of all that
//! came in.
//!
//! ```text
//!  peers ───▶ links ───┐
//!  clients ─▶ clients ─┼──▶ inputs ──▶ engine: a granary::server::Server ──▶ log_file, recorder, links, clients
//!  a clock ────────────┘
//! ```
//!
//! One thread has the server and its files; each connection has a thread that reads and one that writes. Read
//! [`engine`] for the order in which things happen, and `granary::follow` for what becomes of the record.

pub mod budget;
pub mod clients;
pub mod disk;
pub mod engine;
pub mod files;
pub mod folder;
pub mod handshake;
pub mod identity;
pub mod links;
pub mod log_file;
pub mod recorder;
pub mod redis;

use super::options::ServeArgs;
use super::{FAILED, FINE};
use anyhow::{Context, Result, anyhow, bail};
use engine::Engine;
use folder::Folder;
use granary::follow::{ClusterFile, Item, Start};
use granary::ids::NodeId;
use identity::Watermark;
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// How long somebody who connects may take for the first words.
const FIRST_WORDS_WITHIN: Duration = Duration::from_secs(5);
/// The most inputs that wait for the engine.
const INPUTS_MAX: usize = 4096;

/// What the threads of a server share.
#[derive(Debug)]
pub struct Shared {
    id: NodeId,
    cluster: ClusterFile,
    folder: Mutex<Folder>,
    /// What was last reported of each peer.
    reported: Mutex<BTreeMap<NodeId, String>>,
}

impl Shared {
    fn folder(&self) -> MutexGuard<'_, Folder> {
        self.folder.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Says what is wrong with a peer, unless that was said already.
    fn report(&self, peer: NodeId, why: String) {
        let mut reported = self.reported.lock().unwrap_or_else(PoisonError::into_inner);
        if self.cluster.address(peer).is_some() && reported.get(&peer) != Some(&why) {
            super::output::print_error(&why);
            reported.insert(peer, why);
        }
    }
}

/// Runs a server until a signal ends it; gives the exit code.
pub fn serve(args: &ServeArgs) -> Result<u8> {
    let id = NodeId(args.server);
    let top = std::path::absolute(&args.data).unwrap_or_else(|_| args.data.clone());
    files::create_directory(&top)?;
    let cluster = cluster(&top.join("cluster"), args)?;
    let Some(address) = cluster.address(id) else {
        bail!("there is no {id}: this cluster has {} servers", cluster.setup.nodes);
    };
    let mut folder = Folder::open(&top, id, &cluster, args.moved)?;
    let (log, recovered, found_bytes) = log_file::LogFile::open(&folder, &cluster)?;
    let (term, index) = (recovered.hard_state.term.0, recovered.log.last_index().0);
    folder.begin_life(Watermark { term, index })?;
    let start = Start {
        cluster: cluster.to_string(),
        server: id,
        life: folder.credentials().life,
        at_ms: now_ms(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        hard_state: recovered.hard_state,
        last: recovered.log.last_index(),
        found_bytes,
        kept_bytes: log.written(),
    };
    let (mut record, starts) = recorder::Recorder::open(&folder, found_bytes)?;
    // Before anybody can hear of this life.
    record.push(&Item::Start(Box::new(start)));
    record.flush(log.written());
    let listener =
        TcpListener::bind(address).with_context(|| format!("{id} cannot listen at {address}"))?;
    say(&format!(
        "{id} listens at {address} and keeps its log in {}. Ctrl-C ends it; so does kill -9.",
        folder.path.display()
    ));
    let (inputs, received) = sync_channel(INPUTS_MAX);
    let (folder, reported) = (Mutex::new(folder), Mutex::default());
    let shared = Arc::new(Shared { id, cluster: cluster.clone(), folder, reported });
    let links = links::Links::open(&shared, &inputs);
    end_by_signal(inputs.clone())?;
    listen(listener, Arc::clone(&shared), inputs);
    let engine = Engine::new(id, cluster, starts, recovered, log, record, links);
    // A write or a sync that failed is never tried again: the process ends, and the next one reads what is there.
    match engine.run(&received, &shared) {
        Ok(None) => Ok(FINE),
        Ok(Some(refusal)) => Err(refusal),
        Err(error) => {
            super::output::print_error(&format!("{id} ends: {error:#}"));
            Ok(FAILED)
        }
    }
}

/// Reads the file `cluster`; the first server creates it.
fn cluster(path: &Path, args: &ServeArgs) -> Result<ClusterFile> {
    if !path.exists() {
        files::create_once(path, new_cluster(args).to_string().as_bytes())?;
    }
    let shown = path.display();
    let text = std::fs::read_to_string(path).with_context(files::cannot("read", path))?;
    let cluster = ClusterFile::read(&text).map_err(|why| anyhow!("{shown}: {why}"))?;
    let differences = [
        ("--at", !args.at.is_empty() && args.at != cluster.addresses),
        ("--tick", args.tick.is_some_and(|tick| tick != cluster.tick_ms)),
        ("--seed", args.seed.is_some_and(|seed| seed != cluster.setup.seed)),
    ];
    if let Some((option, _)) = differences.iter().find(|(_, differs)| *differs) {
        bail!("{option}: this cluster was made with another one; {shown} says which");
    }
    Ok(cluster)
}

fn new_cluster(args: &ServeArgs) -> ClusterFile {
    let usual =
        || (7001..=7003).map(|port| SocketAddr::from((Ipv4Addr::LOCALHOST, port))).collect();
    let addresses = if args.at.is_empty() { usual() } else { args.at.clone() };
    let mut cluster = ClusterFile { addresses, word: files::random(), ..ClusterFile::default() };
    cluster.setup.nodes = cluster.addresses.len() as u64;
    // Processes pause and links fail in ways that would depose a leader for nothing, or keep a deaf one.
    (cluster.setup.node.prevote, cluster.setup.node.checkquorum) = (true, true);
    cluster.tick_ms = args.tick.unwrap_or(cluster.tick_ms);
    cluster.setup.seed = args.seed.unwrap_or(cluster.setup.seed);
    cluster
}

/// Says something, if anybody still reads it.
fn say(text: &str) {
    let _ = writeln!(std::io::stdout(), "{text}");
}

/// Milliseconds since 1970.
pub fn now_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

fn end_by_signal(inputs: SyncSender<engine::Input>) -> Result<()> {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
    let mut signals = signal_hook::iterator::Signals::new([SIGHUP, SIGINT, SIGTERM])
        .context("signals cannot be waited for")?;
    thread::spawn(move || {
        if signals.forever().next().is_some() {
            let _ = inputs.send(engine::Input::Stop);
        }
    });
    Ok(())
}

/// Takes connections. The first byte tells peers and clients apart.
fn listen(listener: TcpListener, shared: Arc<Shared>, inputs: SyncSender<engine::Input>) {
    let places = clients::Places::default();
    thread::spawn(move || {
        for (number, stream) in (1..).zip(listener.incoming()) {
            // Too many open files: some will be closed.
            let Ok(stream) = stream else {
                thread::sleep(Duration::from_millis(100));
                continue;
            };
            let (shared, inputs, places) = (Arc::clone(&shared), inputs.clone(), places.clone());
            // Without a thread this one is not heard, and the next one may be.
            let _ = thread::Builder::new().spawn(move || {
                // A connection that ends, or says what it should not, is nobody's fault here.
                let _ = welcome(stream, number, &shared, &inputs, &places);
            });
        }
    });
}

fn welcome(
    stream: TcpStream,
    connection: u64,
    shared: &Shared,
    inputs: &SyncSender<engine::Input>,
    places: &clients::Places,
) -> Result<()> {
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(FIRST_WORDS_WITHIN))?;
    let mut first = [0];
    if stream.peek(&mut first)? == 0 {
        return Ok(());
    }
    if first == [handshake::FIRST_BYTE] {
        return links::hear(stream, connection, shared, inputs);
    }
    // Whoever calls this machine by its own address comes from there too.
    let (from, here) = (stream.peer_addr()?.ip(), stream.local_addr()?.ip());
    if !from.is_loopback() && from != here {
        bail!("clients are heard from this machine only");
    }
    clients::talk(stream, inputs, places)
}

/// Reads so many bytes, and takes memory only for those that come.
fn read_bytes(from: &mut impl Read, count: usize) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let read = from.take(count as u64).read_to_end(&mut bytes)?;
    if read < count { Err(std::io::ErrorKind::UnexpectedEof.into()) } else { Ok(bytes) }
}
