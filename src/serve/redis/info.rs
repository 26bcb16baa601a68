//! Builds the reply to `INFO`. Standard fields are in the same sections as in Redis, so that tools find them.

use super::status::Capacity;
use crate::serve::advice::record_end_advice;
use crate::serve::replica::Replica;
use std::fmt::Write as _;

/// The version of Redis whose protocol this server speaks. Tools choose their commands by it.
const REDIS_VERSION: &str = "6.2.0";

type Fields = Vec<(&'static str, String)>;
type Section = (&'static str, fn(&Replica, Capacity) -> Fields);

const SECTIONS: [Section; 8] = [
    ("Granary", granary_fields),
    ("Server", |_, _| {
        vec![
            ("redis_version", REDIS_VERSION.to_owned()),
            ("redis_mode", "cluster".to_owned()),
            ("granary_version", env!("CARGO_PKG_VERSION").to_owned()),
        ]
    }),
    ("Clients", |_, capacity| {
        vec![
            ("connected_clients", capacity.clients.to_string()),
            ("maxclients", capacity.clients_max.to_string()),
        ]
    }),
    ("Memory", |replica, capacity| {
        vec![
            ("used_memory_dataset", replica.store().memory().held.to_string()),
            ("maxmemory", capacity.store_bytes_max.to_string()),
        ]
    }),
    ("Persistence", |_, _| vec![("loading", "0".to_owned())]),
    ("Replication", |replica, _| {
        vec![("role", if replica.is_leader() { "master" } else { "slave" }.to_owned())]
    }),
    ("Cluster", |_, _| vec![("cluster_enabled", "1".to_owned())]),
    ("Keyspace", |replica, _| match replica.store().iter().len() {
        0 => Vec::new(),
        keys => vec![("db0", format!("keys={keys},expires=0,avg_ttl=0"))],
    }),
];

/// A choice of sections, by their positions in [`SECTIONS`].
#[derive(Clone, Copy, Debug)]
pub struct InfoSections([bool; SECTIONS.len()]);

impl InfoSections {
    /// As in Redis, no name means all sections, and an unknown name means none.
    pub fn named(names: &[&[u8]]) -> Self {
        let is_named =
            |word: &str| names.iter().any(|name| name.eq_ignore_ascii_case(word.as_bytes()));
        let wants_all =
            names.is_empty() || ["all", "default", "everything"].into_iter().any(is_named);
        Self(SECTIONS.map(|(title, _)| wants_all || is_named(title)))
    }

    pub fn text(self, replica: &Replica, capacity: Capacity) -> String {
        let mut sections = Vec::new();
        for ((title, fields), is_chosen) in SECTIONS.into_iter().zip(self.0) {
            if is_chosen {
                let mut text = format!("# {title}\r\n");
                for (name, value) in fields(replica, capacity) {
                    let _ = write!(text, "{name}:{value}\r\n");
                }
                sections.push(text);
            }
        }
        sections.join("\r\n")
    }
}

fn granary_fields(replica: &Replica, _: Capacity) -> Fields {
    let node = replica.node();
    let store = replica.store();
    let record = replica.recorder.checkpoint();
    let leader = node.leader().map_or_else(|| "none".to_owned(), |leader| leader.to_string());
    let recording = match &record.ended {
        Some(reason) => format!("ended; {reason}; {}", record_end_advice(reason)),
        None => "on".to_owned(),
    };
    vec![
        ("server", node.id().to_string()),
        ("leader", leader),
        ("term", node.hard_state().term.to_string()),
        ("last_index", node.log().last_index().to_string()),
        ("commit_index", node.commit_index().to_string()),
        ("applied_index", node.applied_index().to_string()),
        ("snapshot_index", node.log().base().index.to_string()),
        ("keys", store.iter().len().to_string()),
        ("log_bytes", replica.log().len().to_string()),
        ("store", format!("{:016x}", store.hash())),
        ("record", recording),
        ("record_bytes", record.length.to_string()),
    ]
}
