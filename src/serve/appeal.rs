//! Handles the startup of a server that a peer has refused for having lost durable state. The server asks that peer
//! again before it writes or votes.
//!
//! The refusal stays in force while the peer is down; otherwise an old copy of the folder could get in by restarting.
//! But the peer may have been wrong, or the right files may have been put back, so the peer can lift its refusal. The
//! refusal also ends if the peer is removed: to commit the removal, a majority without this server must hold every
//! entry that the peer could have relied on.

use super::UPKEEP_PERIOD;
use super::admin::Admin;
use super::advice::{REPLACE_SERVER, amnesia_message, removed_message};
use super::disk::inspection::Inspection;
use super::disk::known_members::KnownMembers;
use super::disk::server_file::ServerFile;
use super::identity::{Amnesia, Credentials, Watermark};
use super::peers::dialer::Dialer;
use super::peers::handshake::{Call, CallRefusal, CallReply, ClusterKey, Hello};
use super::socket_owner::ClusterOwner;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::addresses::Addresses;
use crate::raft::storage::Recovered;
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::{Result, bail, ensure};
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

/// How long to wait for a peer, which may be starting at the same moment.
const TIMEOUT: Duration = Duration::from_millis(1500);

/// If a peer has refused this folder, asks that peer again. Fails if the refusal still stands, and otherwise returns
/// the reasons why it was lifted.
///
/// If the file `server` does not name the peer, all members must accept the folder. With `moved` (the option
/// `--moved`), the members that answer are enough.
pub fn ask_refusing_peers(
    inspection: &Inspection,
    data_dir: &Path,
    cluster: &ClusterSpec,
    address: &str,
    moved: bool,
) -> Result<Vec<String>> {
    let file = inspection.server_file();
    let Some(amnesia) = file.refused else { return Ok(Vec::new()) };
    let id = NodeId(file.server);
    let key = ClusterKey::of(cluster);
    let owner = ClusterOwner::of(data_dir)?;
    let credentials = credentials(file, inspection.recovered());
    let hello = Hello {
        from: id.0,
        to: 0, // Set for each call below.
        cluster: key.checksum,
        credentials,
        address: address.to_owned(),
        run: file.run,
        compares_stores: true,
    };
    let mut silent_peers = peers_to_ask(file, inspection.recovered(), cluster);
    let mut reasons = Vec::new();
    let deadline = Instant::now() + TIMEOUT;
    loop {
        for (peer, address) in silent_peers.clone() {
            let dialer = Dialer {
                address,
                key,
                owner: owner.clone(),
                connect_timeout: TIMEOUT,
                timeout: TIMEOUT,
            };
            let call = Call::Link(Hello { to: peer.0, ..hello.clone() });
            match dialer.call(&call).map(|(_, reply)| reply) {
                // `LaterRun` also means acceptance: a peer checks the run number only after the folder has passed.
                Ok(CallReply::Peer(_) | CallReply::Refused(CallRefusal::LaterRun(_))) => {
                    silent_peers.remove(&peer);
                    reasons.push(format!("{peer} accepts it now"));
                }
                Ok(CallReply::Refused(CallRefusal::Amnesia(amnesia))) => {
                    bail!(amnesia_message(id, peer, amnesia))
                }
                Ok(CallReply::Refused(CallRefusal::Removed)) => bail!(removed_message(id)),
                Ok(_) | Err(_) => {}
            }
        }
        if silent_peers.is_empty() || Instant::now() >= deadline {
            break;
        }
        thread::sleep(UPKEEP_PERIOD);
    }
    if moved && file.refused_by.is_none() && !reasons.is_empty() {
        return Ok(reasons);
    }
    let mut admin = Admin::open(data_dir)?;
    let mut awaited_peers = NodeSet::EMPTY;
    for peer in silent_peers.into_keys() {
        if admin.is_removed(peer) {
            reasons.push(format!("{peer} is no longer a member"));
        } else {
            awaited_peers.insert(peer);
        }
    }
    ensure!(awaited_peers.is_empty(), explain_silence(file, amnesia, awaited_peers));
    Ok(reasons)
}

/// The message for a refused server whose `silent` peers could not be asked again.
fn explain_silence(file: &ServerFile, amnesia: Amnesia, silent: NodeSet) -> String {
    let id = NodeId(file.server);
    let retry_condition = match &file.refused_by {
        Some(refuser) => format!("while s{} runs, or once it has been removed", refuser.server),
        None => "while all other members run, or with --moved while some do".to_owned(),
    };
    format!(
        "{id} {amnesia}, as its peers have found. Put the current folder back. If it is already in place, start {id} again \
         {retry_condition}: there was no answer from {}. If neither helps, {REPLACE_SERVER}",
        silent.listed()
    )
}

/// Returns the credentials of the process that was refused. New credentials would have to be saved first, and nothing
/// may be written yet.
fn credentials(file: &ServerFile, disk: &Recovered) -> Credentials {
    let log = Watermark { term: disk.hard_state.term.0, index: disk.log.last_index().0 };
    let mut credentials = file.credentials.clone();
    // Report the current log only if it was replaced. Otherwise, entries that the refused process got from other peers
    // would hide its loss.
    let is_the_refused_log = file.refused_by.as_ref().is_some_and(|refuser| refuser.log == log);
    if !is_the_refused_log {
        credentials.began_with = Some(log);
    }
    credentials
}

/// Returns the peer that refused this folder, or all other members if `file` does not name one.
fn peers_to_ask(file: &ServerFile, disk: &Recovered, cluster: &ClusterSpec) -> Addresses {
    let KnownMembers { members, mut addresses } = KnownMembers::of(disk, cluster);
    if let Some(refuser) = &file.refused_by {
        if let Some(address) = &refuser.address {
            addresses.entry(NodeId(refuser.server)).or_insert_with(|| address.as_str().into());
        }
        addresses.retain(|id, _| id.0 == refuser.server);
    } else {
        addresses.retain(|id, _| members.contains(*id) && id.0 != file.server);
    }
    addresses
}
