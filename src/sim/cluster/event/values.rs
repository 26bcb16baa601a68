//! JSON fields for the compound values in events: requests, outcomes, links and settings.

use super::{ArmedCrash, Outcome, Refusal, Retry, Setting, TransferFailure};
use crate::raft::command::Serial;
use crate::raft::ids::NodeId;
use crate::raft::node::event::ChangeDenial;
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{MemberChange, ReadBasis};
use crate::raft::text::{exact, for_json, hex_unless_text};
use crate::sim::cluster::action::{Cut, Damage, Heal, Link, Links, MessageFilter, Request};
use serde::Serializer;
use serde_json::{Value, json};

/// A name and a value in a JSON line.
pub(super) type Field = (&'static str, Value);

/// A value that is flattened into several fields of a JSON line.
pub(super) trait ToFields {
    fn to_fields(&self) -> Vec<Field>;
}

/// For `serialize_with`: writes the fields as a map.
pub(super) fn as_fields<S: Serializer>(
    value: &impl ToFields,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(value.to_fields())
}

/// For `serialize_with`: writes the text with escapes.
pub(super) fn as_escaped_text<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&exact(text.as_bytes()))
}

/// For `serialize_with`: writes the word that plays use.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub(super) fn as_damage_word<S: Serializer>(
    damage: &Damage,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(match damage {
        Damage::Bit => "bit",
        Damage::Zeros => "zero",
    })
}

impl ToFields for Request {
    fn to_fields(&self) -> Vec<Field> {
        match self {
            Self::Set { key, value } => {
                let mut fields = verb_and_key("set", key);
                fields.extend(value_fields(value));
                fields
            }
            Self::Delete { key } => verb_and_key("del", key),
            Self::Get { key } => verb_and_key("get", key),
            Self::Increment { key, by } => {
                [verb_and_key("incr", key), vec![("amount", (*by).into())]].concat()
            }
            Self::Read { key } => verb_and_key("read", key),
            Self::Peek { key } => verb_and_key("peek", key),
            Self::Transfer { to } => vec![("verb", "transfer".into()), ("to", json!(to))],
            Self::Members(MemberChange { what: kind, node }) => {
                vec![("verb", <&str>::from(kind).into()), ("member", json!(node))]
            }
            Self::Voters(voters) => vec![("verb", "members".into()), ("voters", json!(voters))],
            Self::Numbered { serial, what: inner } => {
                [inner.to_fields(), serial.to_fields()].concat()
            }
            // Each request of a batch has its own event.
            Self::Together(_) => Vec::new(),
        }
    }
}

fn verb_and_key(verb: &str, key: &[u8]) -> Vec<Field> {
    let mut fields = vec![("verb", verb.into()), ("key", for_json(key).into())];
    fields.extend(hex_unless_text(key).map(|hex| ("key_hex", hex.into())));
    fields
}

fn value_fields(value: &[u8]) -> Vec<Field> {
    let mut fields = vec![("value", for_json(value).into())];
    fields.extend(hex_unless_text(value).map(|hex| ("value_hex", hex.into())));
    fields
}

impl ToFields for Serial {
    fn to_fields(&self) -> Vec<Field> {
        vec![("client", self.client.into()), ("serial", self.number.into())]
    }
}

impl ToFields for Retry {
    fn to_fields(&self) -> Vec<Field> {
        let mut fields = self.serial.to_fields();
        fields.push(("index", self.index.0.into()));
        fields.push(("done_by", self.done_by.0.into()));
        fields.push(("again", self.again.into()));
        fields
    }
}

impl ToFields for Outcome {
    fn to_fields(&self) -> Vec<Field> {
        match self {
            Self::Ok | Self::Absent => Vec::new(),
            Self::Value(value) => value_fields(value),
            Self::Refused(refusal) => refusal.to_fields(),
            Self::Repeated(index) => vec![("done_by", index.0.into())],
            Self::Sum { sum, done_by } => {
                let result = match sum {
                    Ok(sum) => ("value", sum.to_string().into()),
                    Err(error) => ("why", <&str>::from(error).into()),
                };
                [result]
                    .into_iter()
                    .chain(done_by.map(|index| ("done_by", index.0.into())))
                    .collect()
            }
            Self::Transferred(leader) => vec![("leader", json!(leader))],
            Self::Seen { value, applied, proof } => {
                let mut fields = Vec::new();
                if let Some(value) = value {
                    fields.extend(value_fields(value));
                }
                fields.push(("index", applied.0.into()));
                if let Some(proof) = proof {
                    fields.push(("round", proof.round.get().into()));
                    if let ReadBasis::Leader { leader, index } = proof.basis {
                        fields.extend([("leader", json!(leader)), ("read_index", index.0.into())]);
                    } else {
                        fields.push(("answered", json!(proof.answered)));
                    }
                    if let ReadBasis::Lease { age, .. } = proof.basis {
                        fields.push(("lease_age", age.into()));
                    }
                }
                fields
            }
            Self::NotTransferred(failure) => match failure {
                TransferFailure::Ended => vec![("why", "transfer-ended".into())],
                TransferFailure::OtherLeads(leader) => {
                    vec![("why", "other-leads".into()), ("leader", json!(leader))]
                }
                TransferFailure::Crashed => vec![("why", "crashed".into())],
            },
            Self::Unknown(reason) => vec![("why", <&str>::from(reason).into())],
        }
    }
}

impl ToFields for Refusal {
    fn to_fields(&self) -> Vec<Field> {
        match self {
            Self::NotLeader(leader) => {
                vec![("why", "not-leader".into()), ("leader", json!(leader))]
            }
            Self::Transferring(to) => vec![("why", "transferring".into()), ("to", json!(to))],
            Self::Outdated(last) => vec![("why", "outdated".into()), ("serial", json!(last))],
            Self::Down => vec![("why", "down".into())],
            Self::NoReadIndex(leader) => {
                vec![("why", "no-read-index".into()), ("leader", json!(leader))]
            }
            Self::NoVote(to) => vec![("why", "no-vote".into()), ("to", json!(to))],
            Self::Members(denial) => {
                let why = ("why", <&str>::from(denial).into());
                let detail = match denial {
                    ChangeDenial::Joint | ChangeDenial::SameVoters | ChangeDenial::NoVoters => {
                        return vec![why];
                    }
                    ChangeDenial::Pending { index } => ("index", index.0.into()),
                    ChangeDenial::OwnTerm { term } => ("term", term.0.into()),
                    ChangeDenial::IsMember { node }
                    | ChangeDenial::HasVote { node }
                    | ChangeDenial::NoMember { node }
                    | ChangeDenial::Behind { node, .. }
                    | ChangeDenial::Silent { node }
                    | ChangeDenial::UsedName { node }
                    | ChangeDenial::LastVoter { node } => ("member", json!(node)),
                };
                vec![why, detail]
            }
            Self::NoLeader => vec![("why", "no-leader".into())],
        }
    }
}

impl ToFields for ArmedCrash {
    fn to_fields(&self) -> Vec<Field> {
        match *self {
            Self::AtSync => vec![("at", "sync".into())],
            Self::AtSend(nth) => vec![("at", "send".into()), ("nth", nth.into())],
            Self::WriteFails => vec![("at", "write".into())],
        }
    }
}

fn two_way_fields(a: NodeId, b: NodeId) -> Vec<Field> {
    vec![("from", json!(a)), ("to", json!(b)), ("both", true.into())]
}

fn one_way_fields(from: NodeId, to: NodeId) -> Vec<Field> {
    vec![("from", json!(from)), ("to", json!(to)), ("both", false.into())]
}

impl ToFields for Cut {
    fn to_fields(&self) -> Vec<Field> {
        match *self {
            Self::Between(a, b) => two_way_fields(a, b),
            Self::OneWay(from, to) => one_way_fields(from, to),
        }
    }
}

impl ToFields for Heal {
    fn to_fields(&self) -> Vec<Field> {
        match *self {
            Self::Everything => vec![("all", true.into())],
            Self::Between(a, b) => two_way_fields(a, b),
            Self::OneWay(from, to) => one_way_fields(from, to),
            Self::Node(node) => vec![("of", json!(node))],
        }
    }
}

impl ToFields for Link {
    /// "Any node" is written as `*`, as in plays.
    fn to_fields(&self) -> Vec<Field> {
        let node_or_any = |node: Option<NodeId>| node.map_or("*".into(), |node| json!(node));
        vec![("from", node_or_any(self.from)), ("to", node_or_any(self.to))]
    }
}

impl ToFields for Links {
    fn to_fields(&self) -> Vec<Field> {
        match self {
            Self::Of(node) => vec![("of", json!(node))],
            Self::OneWay(link) => link.to_fields(),
            Self::Between(groups) => vec![("groups", json!(groups[..]))],
        }
    }
}

impl ToFields for MessageFilter {
    fn to_fields(&self) -> Vec<Field> {
        let kind = self.kind.map_or("*", |kind| kind.word());
        [self.link.to_fields(), vec![("kind", kind.into())]].concat()
    }
}

impl ToFields for Option<MessageFilter> {
    fn to_fields(&self) -> Vec<Field> {
        match self {
            Some(filter) => filter.to_fields(),
            None => vec![("all", true.into())],
        }
    }
}

impl ToFields for Setting {
    fn to_fields(&self) -> Vec<Field> {
        let (name, values) = match *self {
            Self::Delay(min, max) => ("delay", vec![("least", min.into()), ("most", max.into())]),
            Self::Loss(percent) => ("loss", vec![("percent", percent.into())]),
            Self::Duplicate(percent) => ("duplicate", vec![("percent", percent.into())]),
            Self::Burst(requests) => ("burst", vec![("requests", requests.into())]),
            Self::Sync(ticks) => ("sync", vec![("ticks", ticks.into())]),
            Self::Noop(on) => ("noop", vec![("on", on.into())]),
            Self::Election(None) => ("election", Vec::new()),
            Self::Election(Some((min, max))) => {
                ("election", vec![("least", min.into()), ("most", max.into())])
            }
            Self::PreVote(on) => ("prevote", vec![("on", on.into())]),
            Self::CheckQuorum(on) => ("checkquorum", vec![("on", on.into())]),
            Self::Heartbeat(ticks) => ("heartbeat", vec![("ticks", ticks.into())]),
            Self::Backtrack(Backtrack::Term) => ("backtrack", vec![("by", "term".into())]),
            Self::Backtrack(Backtrack::One) => ("backtrack", vec![("by", "one".into())]),
            Self::Snapshot(None) => ("snapshot", Vec::new()),
            Self::Snapshot(Some(entries)) => ("snapshot", vec![("entries", entries.into())]),
            Self::Lease(on) => ("lease", vec![("on", on.into())]),
            Self::FollowerReads(on) => ("followerreads", vec![("on", on.into())]),
        };
        [vec![("setting", name.into())], values].concat()
    }
}
