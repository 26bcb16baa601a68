//! Builds the simulated cluster that a replay of real servers starts from.

use crate::raft::ids::NodeId;
use crate::raft::log::wire::members_of;
use crate::raft::storage::Recovered;
use crate::sim::cluster::bounds::NEVER;
use crate::sim::cluster::settings::{NetworkSettings, Preset};
use crate::sim::cluster::{Cluster, Setup};
use crate::sim::follow::cluster_file::ClusterSpec;
use crate::sim::play::Run;

/// Builds the initial run from each server's disk at the start of its record. A disk is `None` if the server has no
/// record or started blank.
///
/// Also returns whether a play's header can describe this state.
pub(crate) fn first_state(cluster: &ClusterSpec, disks: Vec<Option<Recovered>>) -> (Run, bool) {
    let network = NetworkSettings { link_queue_max: NEVER, ..NetworkSettings::default() };
    let mut setup =
        Setup { network, sync_ticks: NEVER, presets: Vec::new(), ..cluster.setup.clone() };
    // Snapshots are taken only where a record has them.
    setup.node.snapshot_entries = None;
    let has_only_founders = disks.len() as u64 <= setup.nodes;
    let fits_header = disks.iter().flatten().all(fits_preset) && has_only_founders;
    if !fits_header {
        return (Run::from_cluster(Cluster::resume(&setup, disks)), false);
    }
    for (slot, disk) in disks.into_iter().enumerate() {
        if let Some(Recovered { hard_state, log, .. }) = disk
            && hard_state.term.0 > 0
        {
            setup.presets.push(Preset {
                term: hard_state.term,
                vote: hard_state.vote,
                log,
                ..Preset::new(NodeId::at_slot(slot))
            });
        }
    }
    (Run::new(setup), true)
}

/// Whether a play's header can express a disk. It cannot express snapshots or membership changes.
fn fits_preset(disk: &Recovered) -> bool {
    disk.snapshot.is_none()
        && disk.log.iter().all(|entry| members_of(entry.payload.as_bytes()).is_none())
}
