//! Server processes: the same Raft code with its log in a file, its peers over TCP, and Redis clients. Use it to run a
//! real server inside your own program.
//!
//! [`ServerProcess`] runs one server, [`Admin`] changes the members of a running cluster, [`Backup`] saves and restores
//! its store, and [`Recording`] replays the inputs that the servers have recorded. `granary-tui help servers` is the
//! manual.
//!
//! ```
//! use granary::ids::NodeId;
//! use granary::serve::{Exit, Options, ServerProcess};
//!
//! # let folder = tempfile::tempdir()?;
//! # let (data, address) = (folder.path(), std::net::TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string());
//! let mut options = Options::new(data, NodeId(1));
//! options.addresses = vec![address];
//! let server = ServerProcess::start(&options, |notice| eprintln!("{notice}"))?;
//! let stopper = server.stopper();
//! let running = std::thread::spawn(move || server.run());
//! stopper.stop();
//! assert_eq!(running.join().expect("it does not panic")?, Exit::Stopped);
//! # Ok::<(), anyhow::Error>(())
//! ```
//!
//! # Inside
//!
//! ```text
//!              ┌──▶ peers ──┐                 ┌──▶ disk: log, snapshots, record
//!  listener ───┼──▶ redis ──┼──▶ replica ─────┤
//!              └──▶ admin ──┘  (a Server)     └──▶ messages and replies
//! ```
//!
//! Begin with `event_loop`, which defines the order of effects. It blocks only on syncs, and briefly when writes outrun
//! a snapshot. Handshakes and snapshots run in threads, and report to its `mailbox`.
//!
//! A *life* of a server lasts from one start to the next. Its *record* is the file of its inputs, and the records of
//! all servers together make up a *run*. The *founders* are the servers that the cluster was created with.
//!
//! At startup, `disk::inspection` checks the folder. If a peer has refused the folder earlier, `appeal` asks that peer
//! again. Only then does `disk::folder` write.

mod admin;
mod advice;
mod appeal;
mod backup;
mod compaction;
mod descriptors;
mod disk;
mod disk_warnings;
mod event_loop;
mod handover;
mod identity;
mod listener;
mod mailbox;
mod membership;
mod peers;
mod recording;
mod redis;
mod replica;
mod roll_call;
mod sizes;
mod socket;
mod socket_owner;
mod store_check;

pub use crate::sim::follow::news::News;
pub use crate::sim::follow::replayer::Stall;
pub use admin::{Admin, AdminError};
pub use backup::Backup;
pub use peers::admin_call::{Member, MemberList};
pub use recording::{Checked, Recording};

use crate::raft::ids::NodeId;
use crate::raft::node::event::words::count;
use crate::sim::follow::cluster_file::ClusterSpec;
use advice::{NEW_CLUSTER, removed_message, with_system_advice};
use anyhow::{Result, anyhow, bail, ensure};
use disk::cluster_file;
use disk::folder::{self, Folder};
use disk::inspection::{Inspection, has_been_used};
use disk::server_file::ServerFile;
use disk::space::advice_if_log_fills_disk;
use event_loop::{EventLoop, Mail};
use mailbox::Mailbox;
use redis::password::Password;
use replica::{Environment, Replica};
use socket_owner::ClusterOwner;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// The period of housekeeping for connections and files, whatever the length of a tick.
const UPKEEP_PERIOD: Duration = Duration::from_millis(100);

/// How a server is started.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The folder of the cluster. The first server creates it.
    pub data: PathBuf,
    pub server: NodeId,
    /// The `HOST:PORT` of every founder, in their order; if empty, three on this machine from port 7001. Like `tick_ms`
    /// and `seed`, it applies when the cluster is created, and later starts must omit it or give the same value.
    pub addresses: Vec<String>,
    /// The length of a tick; 100 by default.
    pub tick_ms: Option<u64>,
    pub seed: Option<u64>,
    /// A member that a new server can ask for its own address, in case no founder answers.
    pub join: Option<String>,
    /// Accept a folder that was moved after a crash, or new addresses of the founders. If the log has lost writes, a
    /// copy of the folder is kept.
    pub moved: bool,
    /// The store's size limit, beyond which a leader refuses writes. It counts keys, values, and 128 bytes per key.
    pub store_bytes: u64,
    /// A snapshot is taken when the log reaches this size or the store's size, whichever is larger. On a small disk, it is
    /// taken earlier.
    pub log_bytes: u64,
    /// Recording stops when the file of recorded inputs reaches this length.
    pub record_bytes: u64,
}

impl Options {
    pub fn new(data: impl Into<PathBuf>, server: NodeId) -> Self {
        Self {
            data: data.into(),
            server,
            addresses: Vec::new(),
            tick_ms: None,
            seed: None,
            join: None,
            moved: false,
            store_bytes: 1 << 30,
            log_bytes: 32 << 20,
            record_bytes: 1 << 30,
        }
    }
}

/// A message for the operator.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Notice {
    Info(String),
    Warning(String),
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Info(text) | Self::Warning(text)) = self;
        f.write_str(text)
    }
}

/// Why a server has ended, other than by an error.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Exit {
    Stopped,
    /// The server was removed from the cluster.
    Removed,
    /// The server's folder cannot be trusted: it was lost, is an old copy or damaged, or holds a store that no majority
    /// shares. The string explains this to the operator.
    Refused(String),
}

/// A server that has bound its port and locked its folder, and is ready to run.
#[derive(Debug)]
pub struct ServerProcess(EventLoop);

/// Stops a server from another thread.
#[derive(Clone, Debug)]
pub struct Stopper(Mailbox<Mail>);

impl ServerProcess {
    /// Checks the folder, reads the log and opens the port. If a check fails, the server's folder is unchanged.
    ///
    /// Also raises the process's limit on open files, if that is too low for all clients.
    pub fn start(
        options: &Options,
        notify: impl Fn(Notice) + Send + Sync + 'static,
    ) -> Result<Self> {
        let notifier = Notifier(Arc::new(notify));
        let id = options.server;
        let folder = options.data.join(id.to_string());
        Self::open(options, notifier)
            .map_err(|error| with_system_advice(error, id, advice_if_log_fills_disk(id, &folder)))
    }

    fn open(options: &Options, notifier: Notifier) -> Result<Self> {
        let id = options.server;
        let data_dir = std::path::absolute(&options.data).unwrap_or_else(|_| options.data.clone());
        let cluster = open_cluster(&data_dir, options, &notifier)?;
        let owner = ClusterOwner::of(&data_dir)?;

        let inspection = Inspection::of(&data_dir, id, &cluster, options.moved)?;
        let address = address_of(&inspection, &data_dir, &cluster, options)?;
        let lifted_refusals =
            appeal::ask_refusing_peers(&inspection, &data_dir, &cluster, &address, options.moved)?;
        let socket = listen(id, &address, &cluster);
        // The port may be in use because this server was removed, and its replacement listens there.
        if socket.is_err() && inspection.is_new() {
            let is_removed = Admin::open(&data_dir).is_ok_and(|mut admin| admin.is_removed(id));
            ensure!(!is_removed, removed_message(id));
        }
        let is_founder = id.0 <= cluster.setup.nodes;
        let socket = match socket {
            Err(error) if !is_founder => bail!(
                "{error:#}. An added server keeps its address: to move it, replace it, and to move the whole cluster, \
                 {NEW_CLUSTER}"
            ),
            socket => socket?,
        };

        // All checks have passed. This is the first write to a folder that has been used.
        let (mut folder, files) = Folder::open(inspection, &cluster.setup, &notifier)?;
        if !is_founder {
            folder.set_address(&address);
        }
        for reason in lifted_refusals {
            notifier.info(format!("{id}'s folder was refused earlier, but {reason}"));
        }
        let log_dir = folder.path.display();
        let local_address = socket::describe(&socket, &address);
        notifier.info(format!(
            "{id} listens at {local_address} and keeps its log in {log_dir}. Stop it with Ctrl-C, or crash it with kill -9."
        ));
        for rule in cluster.setup.rules.off() {
            notifier.warn(format!(
                "{id} runs without the rule {rule}, which the file `cluster` switches off: Raft's guarantees may not hold"
            ));
        }
        let password = Password::of(cluster.secret, &data_dir);
        match password.save() {
            Ok(()) => {
                notifier.info("Clients must send the password. For redis-cli, run:".to_owned());
                notifier.info(password.export_command());
            }
            Err(error) => notifier
                .warn(format!("{id} starts, but could not save the clients' password: {error:#}")),
        }
        let env = Environment { cluster, owner, record_bytes: options.record_bytes, notifier };
        let replica = Replica::start(files, &mut folder, &env)?;
        EventLoop::new(socket, &address, folder, replica, env, password, options).map(Self)
    }

    pub fn stopper(&self) -> Stopper {
        Stopper(self.0.mailbox.clone())
    }

    /// Serves until the server is stopped. Fails if a file cannot be written, or if a leader contradicts a committed
    /// entry.
    pub fn run(self) -> Result<Exit> {
        let id = self.0.folder().id();
        let folder = self.0.folder().path.clone();
        self.0
            .run()
            .map_err(|error| with_system_advice(error, id, advice_if_log_fills_disk(id, &folder)))
    }
}

impl Stopper {
    /// Tells the server to sync its log, record a clean stop, and return from [`ServerProcess::run`]. A leader first
    /// spends up to an election timeout on transferring leadership; a second call ends that wait.
    pub fn stop(&self) {
        self.0.post(Mail::Stop);
    }
}

#[derive(Clone)]
struct Notifier(Arc<dyn Fn(Notice) + Send + Sync>);

impl Notifier {
    fn info(&self, text: String) {
        self.0(Notice::Info(text));
    }

    fn warn(&self, text: String) {
        self.0(Notice::Warning(text));
    }
}

impl fmt::Debug for Notifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Notifier")
    }
}

/// Reads the file `cluster`, or creates it. The file is created only if the port is free, so that the user can retry
/// with a different port.
fn open_cluster(data_dir: &Path, options: &Options, notifier: &Notifier) -> Result<ClusterSpec> {
    const RESTORE_CLUSTER: &str = "Put the file back as it was, or copy it from another server. If no copy is left, \
        `granary-tui backup --from` recovers the store from the servers' folders";
    // The folders are checked before the file is read: another founder may be starting at this moment, and it writes
    // the file before it uses its folder.
    let is_in_use = folder::local_servers(data_dir).any(|id| has_run(data_dir, id));
    let existing = match cluster_file::read(data_dir) {
        Err(error) if is_in_use && !disk::files::is_forbidden(&error) => {
            bail!("{error:#}. {RESTORE_CLUSTER}")
        }
        result => result?,
    };
    if existing.is_none() {
        ensure!(!is_in_use, "{} is gone. {RESTORE_CLUSTER}", data_dir.join("cluster").display());
        let id = options.server;
        let cluster = cluster_file::from_options(options)?;
        if id.0 == 0 || id.slot() >= cluster.addresses.len() {
            bail!(
                "there is no {id}: {} has no file `cluster`, and a new cluster would have {} servers",
                data_dir.display(),
                cluster.setup.nodes
            );
        }
        // This only tries the port: the listener is dropped at once.
        listen(id, &cluster.addresses[id.slot()], &cluster)?;
        if cluster.setup.nodes == 1 {
            // Once `cluster` exists, the only founder does not start without its folder.
            folder::create_unused(data_dir, id)?;
        }
        cluster_file::create(data_dir, &cluster)?;
        if cluster_file::require(data_dir)?.secret == cluster.secret {
            notifier.info(format!(
                "{id} creates a new cluster of {} with an empty store, because {} had no file `cluster`. If you meant an \
                 existing cluster, stop {id}, and check --data and that its disk is mounted.",
                count(cluster.setup.nodes, "server", "servers"),
                data_dir.display()
            ));
        }
    }
    let cluster = cluster_file::require(data_dir)?;
    cluster_file::check(data_dir, &cluster, options)?;
    Ok(cluster)
}

fn has_run(data_dir: &Path, id: NodeId) -> bool {
    let folder = data_dir.join(id.to_string());
    let is_unused = ServerFile::peek(&folder).is_some_and(|server| server.is_unused());
    (folder.join("server").exists() && !is_unused)
        || folder.join("log").exists()
        || has_been_used(&folder).is_ok_and(|is_used| is_used)
}

/// Returns this server's address. A founder's is in the file `cluster`; an added server asks the cluster at its first
/// start.
fn address_of(
    inspection: &Inspection,
    data_dir: &Path,
    cluster: &ClusterSpec,
    options: &Options,
) -> Result<String> {
    let id = options.server;
    if let Some((_, address)) = cluster.founders().find(|(founder, _)| *founder == id) {
        return Ok(address.to_string());
    }
    if let Some(address) = &inspection.server_file().address {
        return Ok(address.clone());
    }
    Ok(Admin::open(data_dir)?.address_of(id, options.join.as_deref())?)
}

fn listen(id: NodeId, address: &str, cluster: &ClusterSpec) -> Result<mio::net::TcpListener> {
    let peers: Vec<_> =
        cluster.addresses.iter().map(AsRef::as_ref).filter(|peer| *peer != address).collect();
    socket::listen(address, &peers)
        .map_err(|error| anyhow!("{id} cannot listen at {address}: {error}"))
}

/// Milliseconds since 1970.
fn now_ms() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
}

fn elapsed_ms(since: Instant) -> u64 {
    u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX)
}
