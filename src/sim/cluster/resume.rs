//! Starts a cluster from existing disks, which may hold snapshots and membership changes. This is needed only to replay
//! real server processes; a play cannot describe such a state.

use super::cluster::Cluster;
use super::member::{SharedMember, SimMember};
use super::settings::Setup;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Config;
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::storage::{MemDisk, Recovered};

impl Cluster {
    /// Creates a cluster whose servers start from `disks`, where `disks[0]` belongs to s1. A server whose disk is
    /// `None` is down and has never started.
    pub(crate) fn resume(setup: &Setup, disks: Vec<Option<Recovered>>) -> Self {
        let mut cluster = Self::new(setup.clone());
        let founders = NodeSet::first(setup.nodes);
        for (id, recovered) in (1..).map(NodeId).zip(disks) {
            let rng = SeededRng::new(setup.seed, Purpose::Disk, id.0, 0);
            let disk = match &recovered {
                Some(recovered) => MemDisk::from_recovered(rng, recovered),
                None => MemDisk::new(rng),
            };
            let voters = if founders.contains(id) { founders } else { NodeSet::EMPTY };
            let mut member = SimMember::new(id, setup.seed, disk, Config { voters });
            if let Some(recovered) = recovered {
                // This is the first process that runs from the disk in this cluster.
                member.life = 1;
                member.start(setup.node, setup.rules, recovered, setup.seed);
            }
            member.set_rules(setup.rules);
            if founders.contains(id) {
                cluster.members[id] = SharedMember::new(member);
            } else {
                cluster.members.insert(id, SharedMember::new(member));
                cluster.network.join(id);
            }
        }
        // The disks may hold any membership, so assume that it has changed.
        cluster.has_changed_members = true;
        cluster.removed = cluster.members.nodes().difference(cluster.members().all());
        cluster
    }
}
