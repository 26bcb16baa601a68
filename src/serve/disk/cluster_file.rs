//! The file `cluster` on disk: reading, creating, and checking options against it.

use super::files;
use crate::raft::ids::NODES_MAX;
use crate::serve::Options;
use crate::serve::socket::is_same_address;
use crate::sim::cluster::Setup;
use crate::sim::follow::ClusterFile;
use crate::sim::follow::cluster_file::{ClusterSpec, TICK_MS, read_address};
use anyhow::{Context, Error, Result, anyhow, bail, ensure};
use std::path::Path;
use std::sync::Arc;

const DEFAULT_ADDRESSES: [&str; 3] = ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"];

/// The cluster in a folder; `None` if no server has created it yet.
pub fn read(data_dir: &Path) -> Result<Option<ClusterSpec>> {
    let path = data_dir.join("cluster");
    let Some(bytes) = files::read(&path)? else { return Ok(None) };
    ClusterSpec::read(bytes).map(Some).map_err(|reason| anyhow!("{}: {reason}", path.display()))
}

/// Like [`read`], but a missing file is an error.
pub fn require(data_dir: &Path) -> Result<ClusterSpec> {
    let problem = if data_dir.exists() { "has no file `cluster`" } else { "does not exist" };
    read(data_dir)?.with_context(|| format!("the folder {} {problem}", data_dir.display()))
}

pub fn from_options(options: &Options) -> Result<ClusterSpec> {
    let mut addresses = parse_addresses(options)?;
    if addresses.is_empty() {
        addresses = DEFAULT_ADDRESSES.map(Arc::from).into();
    }
    ensure!(addresses.len() as u64 <= NODES_MAX, "--at: a cluster has at most {NODES_MAX} servers");
    for (index, address) in addresses.iter().enumerate() {
        if let Some(duplicate) =
            addresses[..index].iter().find(|earlier| is_same_address(earlier, address))
        {
            bail!(
                "--at: two servers cannot have the same address, but {duplicate} and {address} are the same"
            );
        }
    }
    let tick_ms = options.tick_ms.unwrap_or(ClusterFile::default().tick_ms);
    ensure!(
        TICK_MS.contains(&tick_ms),
        "--tick: expected {} to {} milliseconds, found {tick_ms}",
        TICK_MS.start(),
        TICK_MS.end()
    );
    let mut setup = Setup { nodes: addresses.len() as u64, ..Setup::default() };
    setup.seed = options.seed.unwrap_or(setup.seed);
    // Real processes pause and real links fail. Pre-vote stops a returning server from deposing a working leader, and
    // check-quorum makes a leader step down when it no longer hears from a majority.
    setup.node.prevote = true;
    setup.node.checkquorum = true;
    Ok(ClusterSpec { secret: files::random(), tick_ms, addresses, setup, restored: None })
}

/// Creates the file `cluster`. Does nothing if another server has created it first.
pub fn create(data_dir: &Path, cluster: &ClusterSpec) -> Result<()> {
    files::create_directory(data_dir)?;
    files::create_once(&data_dir.join("cluster"), cluster.to_string().as_bytes())
}

/// Fails if `--at`, `--tick` or `--seed` differs from the value that the cluster was created with.
pub fn check(data_dir: &Path, cluster: &ClusterSpec, options: &Options) -> Result<()> {
    let addresses = parse_addresses(options)?;
    let are_the_founders = addresses.len() == cluster.addresses.len()
        && addresses
            .iter()
            .zip(&cluster.addresses)
            .all(|(address, founder)| is_same_address(address, founder));
    let changed_option = if !addresses.is_empty() && !are_the_founders {
        "--at"
    } else if options.tick_ms.is_some_and(|tick_ms| tick_ms != cluster.tick_ms) {
        "--tick"
    } else if options.seed.is_some_and(|seed| seed != cluster.setup.seed) {
        "--seed"
    } else {
        return Ok(());
    };
    bail!(
        "{changed_option}: this cluster was created with a different value, which is in {}",
        data_dir.join("cluster").display()
    )
}

fn parse_addresses(options: &Options) -> Result<Vec<Arc<str>>> {
    let addresses = options.addresses.iter().map(|address| read_address(address));
    addresses.collect::<Result<_, _>>().map_err(Error::msg).context("--at")
}
