//! Divides the available file descriptors among their uses. The server's files and peers take priority over clients.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

const CLIENTS_MIN: u64 = 2;
const CLIENTS_MAX: u64 = 4096;
/// Descriptors for the standard streams, the event loop and the server's files. They suffice to write a snapshot, copy
/// the log and send a backup at the same time.
const OWN_DESCRIPTORS: u64 = 24;
/// A connection each way, and one for a snapshot.
const DESCRIPTORS_PER_PEER: u64 = 3;
/// Descriptors are reserved for at least this many peers, since servers can be added later.
const PEERS_MIN: u64 = 2;
/// Bounds on both [`Descriptors::lobby`] and [`Descriptors::handshakes`].
const CALLERS_MIN: u64 = 3;
const CALLERS_MAX: u64 = 32;
/// The number of descriptors that clients may not use. More are reserved in a large cluster, and fewer if the limit on
/// open files is very low.
const USUAL_RESERVE: u64 = 128;

/// The most connections of each kind that a server keeps open.
#[derive(Clone, Copy, Debug)]
pub struct Descriptors {
    pub clients: usize,
    /// Connections that would be refused as clients, but may still turn out to be peers.
    pub lobby: usize,
    pub handshakes: usize,
}

impl Descriptors {
    /// Computes the limits for a cluster of this many members, after raising the process's limit if possible.
    pub fn for_cluster(members: usize) -> Self {
        let peers = (members as u64).saturating_sub(1).max(PEERS_MIN);
        let essential = OWN_DESCRIPTORS + DESCRIPTORS_PER_PEER * peers;
        let reserve = USUAL_RESERVE.max(essential + 2 * CALLERS_MAX);
        let limit = raise_limit(CLIENTS_MAX + reserve);
        let spare = limit.saturating_sub(essential);
        // Under a very low limit, clients get half of the spare descriptors; the lobby and handshakes get a quarter
        // each.
        let clients = limit.saturating_sub(reserve).max(spare / 2).clamp(CLIENTS_MIN, CLIENTS_MAX);
        let callers = (spare / 4).clamp(CALLERS_MIN, CALLERS_MAX);
        let [clients, callers] =
            [clients, callers].map(|count| usize::try_from(count).unwrap_or(1));
        Self { clients, lobby: callers, handshakes: callers }
    }
}

/// Raises the limit on open files towards `wanted`, and returns the limit that then applies.
fn raise_limit(wanted: u64) -> u64 {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let limit = current.unwrap_or(wanted);
    let raised = maximum.unwrap_or(wanted).min(wanted);
    if limit >= raised {
        return limit;
    }
    match setrlimit(Resource::Nofile, Rlimit { current: Some(raised), maximum }) {
        Ok(()) => raised,
        Err(_) => limit,
    }
}
