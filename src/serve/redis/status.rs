//! Status replies and redirects: `INFO`, `CLUSTER`, `HELLO`, `MOVED` and `CLUSTERDOWN`.
//!
//! To a cluster client, the leader is the one master with all slots, and the other members are its replicas.
//!
//! A server that knows no leader names itself as the master. With no master, a client would forget all servers; with
//! the dead leader, it might keep trying that address. This way, the client gets `CLUSTERDOWN` here until the election
//! is over, and then `MOVED`. The slot map only routes clients: Raft still decides whether a command is served.

use super::info::InfoSections;
use super::output::RedisReply;
use crate::raft::ids::{NodeId, NodeSet};
use crate::serve::peers::links::Links;
use crate::serve::replica::Replica;
use crate::serve::socket::host_and_port;

const LAST_SLOT: i64 = 16383;

#[derive(Clone, Copy, Debug)]
pub enum StatusReport {
    Info(InfoSections),
    Slots,
    Nodes,
    ClusterInfo,
}

/// The client count and the limits, which `INFO` reports.
#[derive(Clone, Copy, Debug, Default)]
pub struct Capacity {
    pub clients: usize,
    pub clients_max: usize,
    pub store_bytes_max: u64,
}

/// Returns `leader` only if this server is connected to it. Otherwise a client probably could not reach it either.
fn reachable_leader(leader: Option<NodeId>, links: &Links) -> Option<NodeId> {
    leader.filter(|leader| links.alive().contains(*leader))
}

/// A server's host and port; the port is 0 if its address is unknown.
fn endpoint(server: NodeId, links: &Links) -> (&str, u16) {
    links.address(server).map_or(("", 0), host_and_port)
}

/// Redis names a node by 40 hexadecimal digits.
fn redis_name(server: NodeId) -> String {
    format!("{:040x}", server.0)
}

/// The reply of a server that does not lead.
pub fn redirect(leader: Option<NodeId>, slot: u16, links: &Links) -> RedisReply {
    match reachable_leader(leader, links).map(|leader| endpoint(leader, links)) {
        Some((host, port)) if port != 0 => RedisReply::Error(format!("MOVED {slot} {host}:{port}")),
        _ => {
            let reason =
                links.founding.describe().unwrap_or_else(|| "no leader is known".to_owned());
            RedisReply::Error(format!("CLUSTERDOWN The cluster is down: {reason}"))
        }
    }
}

pub fn hello(version: u8, client: usize, replica: &Replica) -> RedisReply {
    let is_leader = replica.is_leader();
    RedisReply::Map(vec![
        ("server", RedisReply::bulk("granary")),
        ("version", RedisReply::bulk(env!("CARGO_PKG_VERSION"))),
        ("proto", RedisReply::count(version)),
        ("id", RedisReply::count(client)),
        ("mode", RedisReply::bulk("cluster")),
        ("role", RedisReply::bulk(if is_leader { "master" } else { "replica" })),
        ("modules", RedisReply::Array(Vec::new())),
    ])
}

pub fn report(
    report: StatusReport,
    replica: &Replica,
    links: &Links,
    capacity: Capacity,
) -> RedisReply {
    let leader = reachable_leader(replica.node().leader(), links);
    let master = leader.unwrap_or(links.id());
    let members = replica.node().members();
    match report {
        StatusReport::Info(sections) => RedisReply::Text(sections.text(replica, capacity)),
        StatusReport::Slots => RedisReply::Array(vec![slot_range(master, members.voters, links)]),
        StatusReport::Nodes => {
            // A new server does not know the members yet.
            let mut servers = members.all();
            servers.insert(master);
            let lines = servers.iter().map(|server| node_line(server, master, replica, links));
            RedisReply::Text(lines.collect())
        }
        StatusReport::ClusterInfo => {
            let state = if leader.is_some() { "ok" } else { "fail" };
            let slots = if leader.is_some() { LAST_SLOT + 1 } else { 0 };
            RedisReply::Text(format!(
                "cluster_enabled:1\r\ncluster_state:{state}\r\ncluster_slots_assigned:16384\r\n\
                 cluster_slots_ok:{slots}\r\ncluster_known_nodes:{}\r\ncluster_size:1\r\n",
                members.all().len()
            ))
        }
    }
}

/// The one range of `CLUSTER SLOTS`: the first and the last slot, the master, and the other voters that are alive.
fn slot_range(master: NodeId, voters: NodeSet, links: &Links) -> RedisReply {
    let mut fields = vec![RedisReply::Integer(0), RedisReply::Integer(LAST_SLOT)];
    let followers = voters.intersection(links.alive()).iter().filter(|voter| *voter != master);
    for server in std::iter::once(master).chain(followers) {
        let (host, port) = endpoint(server, links);
        fields.push(RedisReply::Array(vec![
            RedisReply::bulk(host),
            RedisReply::count(port),
            RedisReply::bulk(redis_name(server)),
        ]));
    }
    RedisReply::Array(fields)
}

/// A server's line in `CLUSTER NODES`. The two zeros stand for the times of the last ping and pong, and the term for
/// Redis' configuration epoch.
fn node_line(server: NodeId, master: NodeId, replica: &Replica, links: &Links) -> String {
    let is_master = server == master;
    let is_alive = links.alive().contains(server);
    let name = redis_name(server);
    let (host, port) = endpoint(server, links);
    let myself = if server == links.id() { "myself," } else { "" };
    let role = if is_master { "master" } else { "slave" };
    let fail = if is_alive { "" } else { ",fail" };
    let master = if is_master { "-".to_owned() } else { redis_name(master) };
    let term = replica.node().hard_state().term;
    let link = if is_alive { "connected" } else { "disconnected" };
    let slots = if is_master { format!(" 0-{LAST_SLOT}") } else { String::new() };
    format!("{name} {host}:{port}@{port} {myself}{role}{fail} {master} 0 0 {term} {link}{slots}\n")
}
