//! Reads a cluster's members from a server's snapshot and log, before its node runs.

use crate::raft::ids::NodeSet;
use crate::raft::log::addresses::Addresses;
use crate::raft::log::wire::{addresses_of, members_of};
use crate::raft::storage::Recovered;
use crate::sim::follow::cluster_file::ClusterSpec;

#[derive(Debug)]
pub struct KnownMembers {
    /// The voters and learners after the last entry, committed or not.
    pub members: NodeSet,
    /// The addresses of all current and former members.
    pub addresses: Addresses,
}

impl KnownMembers {
    pub fn of(disk: &Recovered, cluster: &ClusterSpec) -> Self {
        let mut addresses: Addresses = cluster.founders().collect();
        let mut members = NodeSet::first(cluster.setup.nodes);
        if let Some(snapshot) = &disk.snapshot {
            addresses.extend(snapshot.store.addresses());
            members = snapshot.members.all();
        }
        for entry in disk.log.iter() {
            addresses.extend(addresses_of(entry.payload.as_bytes()));
            if let Some(new_members) = members_of(entry.payload.as_bytes()) {
                members = new_members.all();
            }
        }
        Self { members, addresses }
    }
}
