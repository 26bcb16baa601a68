//! Encodes and decodes the server addresses that follow the members in a configuration.
//!
//! The entry that adds a server process has that server's address, and a snapshot has those of all servers that were
//! ever added. Raft does not look at them. Simulated servers need none.

use super::codec::{DecodeError, DecodeKind, Reader, Writer, error_at};
use crate::raft::ids::{NODES_MAX, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) type Addresses = BTreeMap<NodeId, Arc<str>>;

/// The longest address: a host name of 253 bytes, a colon, and a port of five digits.
pub(crate) const ADDRESS_BYTES_MAX: usize = 253 + 1 + 5;

/// This bit in a configuration's count of learners says that addresses follow.
pub(super) const PRESENT_FLAG: u32 = 1 << 31;

pub(super) fn put(out: &mut Writer<'_>, addresses: &Addresses) {
    out.count(addresses.len());
    for (node, address) in addresses {
        out.u64(node.0);
        out.sized(address.as_bytes());
    }
}

/// Reads one or more addresses, in the order of their servers.
pub(super) fn read(reader: &mut Reader<'_>) -> Result<Addresses, DecodeError> {
    let invalid = error_at(DecodeKind::NotMembers, reader.at());
    let mut addresses = Addresses::new();
    let count = reader.u32()?;
    for _ in 0..count {
        let node = NodeId(reader.u64()?);
        let length = reader.u32()? as usize;
        let is_in_order = addresses.last_key_value().is_none_or(|(last, _)| node > *last);
        if !is_in_order || !(1..=NODES_MAX).contains(&node.0) || length > ADDRESS_BYTES_MAX {
            return Err(invalid);
        }
        let address = str::from_utf8(reader.bytes(length)?).map_err(|_| invalid)?;
        addresses.insert(node, address.into());
    }
    if addresses.is_empty() { Err(invalid) } else { Ok(addresses) }
}
