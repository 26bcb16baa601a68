//! Parses and prints the file `cluster`, the configuration that all servers of a real cluster share. It holds the
//! addresses of the founders (the initial members), the length of a tick, and settings in the syntax of a play's
//! header.
//!
//! ```text
//! word 5f0c9a3e12d4b687
//! tick 100
//! s1 127.0.0.1:7001
//! s2 127.0.0.1:7002
//! s3 db3.example.org:7003
//!
//! cluster 3
//! seed 1
//! ```
//!
//! The line `word` holds the cluster's secret. It is drawn when the file is created, so that no two clusters have the
//! same file. A cluster that was restored from a backup also has a line `restored`: see [`FirstSnapshot`].

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::addresses::ADDRESS_BYTES_MAX;
use crate::raft::log::wire::SnapshotPoint;
use crate::raft::text::{decode, unify_line_ends, visible};
use crate::sim::cluster::Setup;
use crate::sim::play::names::node_word;
use crate::sim::play::parse_play;
use crate::sim::play::print::header_text;
use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// How long a tick may be, in milliseconds.
pub const TICK_MS: RangeInclusive<u64> = 10..=10_000;

/// The contents of a `cluster` file that has only IP addresses, and no host names.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterFile {
    /// The cluster's secret, drawn when the file is created.
    pub word: u64,
    /// The length of a tick, in milliseconds.
    pub tick_ms: u64,
    /// The address of each founder, starting with s1.
    pub addresses: Vec<SocketAddr>,
    /// The set-up of the same cluster in the simulator.
    pub setup: Setup,
}

/// The contents of a `cluster` file. Unlike [`ClusterFile`], it supports host names and restored clusters.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ClusterSpec {
    /// The line `word` of the file.
    pub(crate) secret: u64,
    pub(crate) tick_ms: u64,
    pub(crate) addresses: Vec<Arc<str>>,
    pub(crate) setup: Setup,
    pub(crate) restored: Option<FirstSnapshot>,
}

/// Identifies the snapshot that every founder of a restored cluster must start from. If the file did not name this
/// snapshot, founders that lack the snapshot could elect a leader with an empty store. Releases without backups reject
/// the `restored` line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct FirstSnapshot {
    /// The last entry that it covers.
    pub(crate) index: Index,
    /// The CRC-32 of its file.
    crc: u32,
}

impl FirstSnapshot {
    pub(crate) fn of(point: SnapshotPoint) -> Self {
        Self { index: point.last.index, crc: point.crc }
    }

    /// Whether a snapshot is this one, or a later one.
    pub(crate) fn is_covered_by(self, point: SnapshotPoint) -> bool {
        point.last.index > self.index || Self::of(point) == self
    }

    fn read(text: &str) -> Option<Self> {
        let (index, crc) = text.split_once(char::is_whitespace)?;
        let crc = u32::from_str_radix(crc.trim(), 16).ok()?;
        Some(Self { index: Index(index.parse().ok()?), crc })
    }
}

impl Default for ClusterFile {
    /// No servers yet, and ticks of 100 milliseconds: an election after 1 to 2 seconds.
    fn default() -> Self {
        Self { word: 0, tick_ms: 100, addresses: Vec::new(), setup: Setup::default() }
    }
}

impl ClusterFile {
    /// Parses the file's text. The error is a message for the user.
    pub fn read(text: &str) -> Result<Self, String> {
        let ClusterSpec { secret, tick_ms, addresses, setup, restored } = ClusterSpec::read(text)?;
        if restored.is_some() {
            return Err(
                "the cluster was restored from a backup, which this type cannot express".to_owned()
            );
        }
        let parse =
            |address: &Arc<str>| address.parse().map_err(|_| format!("{address} has a host name"));
        let addresses = addresses.iter().map(parse).collect::<Result<_, _>>()?;
        Ok(Self { word: secret, tick_ms, addresses, setup })
    }
}

impl From<ClusterFile> for ClusterSpec {
    fn from(ClusterFile { word, tick_ms, addresses, setup }: ClusterFile) -> Self {
        let addresses = addresses.iter().map(|address| address.to_string().into()).collect();
        Self { secret: word, tick_ms, addresses, setup, restored: None }
    }
}

impl fmt::Display for ClusterFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        ClusterSpec::from(self.clone()).fmt(f)
    }
}

/// Prints the canonical text. Servers compare its checksum, so their files may differ in comments and line ends.
impl fmt::Display for ClusterSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "word {:016x}\ntick {}", self.secret, self.tick_ms)?;
        if let Some(FirstSnapshot { index, crc }) = self.restored {
            writeln!(f, "restored {index} {crc:08x}")?;
        }
        for (server, address) in self.founders() {
            writeln!(f, "{server} {address}")?;
        }
        write!(f, "\n{}", header_text(None, None, &self.setup))
    }
}

/// The values of the file's own lines, as opposed to those in the syntax of a play's header.
#[derive(Default)]
struct ClusterLines {
    secret: Option<u64>,
    tick_ms: Option<u64>,
    restored: Option<FirstSnapshot>,
    addresses: BTreeMap<NodeId, AddressLine>,
}

struct AddressLine {
    line_number: usize,
    address: Arc<str>,
}

const MEMBERS_HINT: &str = "the members cannot be edited here: use `granary-tui members`";

impl ClusterSpec {
    /// Parses the file's contents. The error is a message for the user, which names the line if possible.
    pub(crate) fn read(contents: impl AsRef<[u8]>) -> Result<Self, String> {
        // Lossy decoding does no harm: only a comment can contain non-ASCII text. Even a lone CR ends a line here.
        let text = unify_line_ends(&String::from_utf8_lossy(&decode(contents.as_ref())));
        let mut lines = ClusterLines::default();
        let mut header = String::new();
        for (number, line) in (1..).zip(text.lines()) {
            let kind =
                lines.read_line(number, line).map_err(|error| format!("line {number}: {error}"))?;
            if kind == LineKind::Header {
                header.push_str(line);
            }
            // Other lines become empty, so that the header keeps its line numbers.
            header.push('\n');
        }
        let secret = lines.secret.ok_or("the line `word` is missing")?;
        let tick_ms = lines.tick_ms.ok_or("the line `tick` is missing")?;
        let play = parse_play(&header)
            .map_err(|error| format!("line {}: {}", error.place.line, error.fault))?;
        if let Some(statement) = play.statements.first() {
            let number = statement.place.line;
            return Err(format!("line {number}: only a play's header belongs here"));
        }
        // Without pipelining, a leader would resend its whole snapshot at every heartbeat.
        if !play.setup.rules.is_pipelining() {
            return Err("server processes always pipeline: remove `set pipeline off`".to_owned());
        }
        let node = play.setup.node;
        for (word, is_on) in [("lease", node.lease), ("followerreads", node.follower_reads)] {
            if is_on {
                return Err(format!("only the simulator has `{word}`: remove `set {word} on`"));
            }
        }
        let restored = lines.restored;
        let addresses = lines.into_founder_addresses(play.setup.nodes)?;
        Ok(Self { secret, tick_ms, addresses, setup: play.setup, restored })
    }

    pub(crate) fn founders(&self) -> impl Iterator<Item = (NodeId, Arc<str>)> {
        (1..).map(NodeId).zip(self.addresses.iter().cloned())
    }
}

#[derive(PartialEq, Eq)]
enum LineKind {
    /// The secret, the length of a tick, the first snapshot, or an address.
    Cluster,
    /// Any other line, which is left to the parser of plays.
    Header,
}

impl ClusterLines {
    /// Stores the value of a line, unless the line belongs to the play's header.
    fn read_line(&mut self, line_number: usize, line: &str) -> Result<LineKind, String> {
        let line = line.split('#').next().unwrap_or_default().to_ascii_lowercase();
        let Some((name, value)) = line.trim().split_once(char::is_whitespace) else {
            return Ok(LineKind::Header);
        };
        let value = value.trim();
        let is_repeated = if name == "word" {
            let secret =
                u64::from_str_radix(value, 16).map_err(|_| "`word` needs 16 hexadecimal digits")?;
            self.secret.replace(secret).is_some()
        } else if name == "tick" {
            self.tick_ms.replace(read_tick_ms(value)?).is_some()
        } else if name == "restored" {
            let snapshot =
                FirstSnapshot::read(value).ok_or("`restored` needs an index and a checksum")?;
            self.restored.replace(snapshot).is_some()
        } else if let Some(server) = node_word(name) {
            let address = read_address(value)?;
            if let Some((owner, _)) =
                self.addresses.iter().find(|(_, line)| line.address == address)
            {
                return Err(format!("{owner} already has the address {address}"));
            }
            self.addresses.insert(server, AddressLine { line_number, address }).is_some()
        } else {
            return Ok(LineKind::Header);
        };
        if is_repeated {
            return Err(format!("`{name}` appears twice"));
        }
        Ok(LineKind::Cluster)
    }

    /// The addresses of the first `nodes` servers. Fails if one is missing, or if any other server has one.
    fn into_founder_addresses(mut self, nodes: u64) -> Result<Vec<Arc<str>>, String> {
        let mut addresses = Vec::new();
        for server in (1..=nodes).map(NodeId) {
            let Some(line) = self.addresses.remove(&server) else {
                return Err(format!(
                    "the cluster began with {nodes} servers, but {server} has no address; {MEMBERS_HINT}"
                ));
            };
            addresses.push(line.address);
        }
        if let Some((server, line)) = self.addresses.first_key_value() {
            let number = line.line_number;
            return Err(format!(
                "line {number}: `cluster {nodes}` has no {server}; {MEMBERS_HINT}"
            ));
        }
        Ok(addresses)
    }
}

fn read_tick_ms(text: &str) -> Result<u64, String> {
    match text.parse() {
        Ok(tick_ms) if TICK_MS.contains(&tick_ms) => Ok(tick_ms),
        _ => Err(format!("`tick` needs {} to {} milliseconds", TICK_MS.start(), TICK_MS.end())),
    }
}

/// Checks `HOST:PORT`, and returns its canonical spelling.
pub(crate) fn read_address(text: &str) -> Result<Arc<str>, String> {
    let text = text.trim();
    if let Ok(address) = text.parse::<SocketAddr>()
        && address.port() > 0
    {
        return Ok(address.to_string().into());
    }
    if text.len() <= ADDRESS_BYTES_MAX
        && let Some((host, port)) = text.rsplit_once(':')
        && is_host_name(host)
        && let Ok(port) = port.parse::<u16>()
        && port > 0
    {
        return Ok(format!("{}:{port}", host.to_ascii_lowercase()).into());
    }
    Err(format!(
        "`{}` is not an address such as 127.0.0.1:7001, [::1]:7001 or db1:7001",
        visible(text)
    ))
}

fn is_host_name(host: &str) -> bool {
    host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
        && host.bytes().any(|byte| byte.is_ascii_alphabetic())
}
