//! Handles the quirks of etcd, raft-rs, openraft and `PySyncObj` that cannot be inferred from field names.

use super::TraceReader;
use super::fields::{Fields, RawField};
use super::json::{Json, JsonExt};
use super::message::Link;
use super::spellings::TraceField;
use crate::judge::record::{Index, NameId, Term};
use crate::raft::hash::hash_of;

/// The message type numbers that etcd and raft-rs share. Unlisted types change neither a vote nor a log.
const NUMBERED_TYPES: [(i64, &str); 9] = [
    (3, "MsgApp"),
    (4, "MsgAppResp"),
    (5, "MsgVote"),
    (6, "MsgVoteResp"),
    (7, "MsgSnap"),
    (8, "MsgHeartbeat"),
    (9, "MsgHeartbeatResp"),
    (17, "MsgPreVote"),
    (18, "MsgPreVoteResp"),
];
/// The highest number that is accepted as a message type of etcd or raft-rs.
const NUMBERED_TYPES_MAX: i64 = 23;

/// The last index of an empty log in openraft, whose first entry is #0.
pub const OPENRAFT_EMPTY_INDEX: Index = -1;

const SEVERAL_LEADERS: &str = "here openraft gives a term to a second server. Its default leader id allows that, and \
                               Raft does not; build it with one leader per term";

fn find_unknown<'j>(fields: &Fields<'j>, names: &[&str]) -> Option<RawField<'j>> {
    fields.unknown.iter().copied().find(|unknown| names.contains(&unknown.name()))
}

/// Whether a message is from etcd or raft-rs. They use one struct for all types, so even requests have a `reject`
/// field.
pub fn is_etcd_message(word: Option<&str>, fields: &Fields<'_>) -> bool {
    word.is_some_and(|word| word.starts_with("Msg")) && has_log_term(fields)
}

fn has_log_term(fields: &Fields<'_>) -> bool {
    find_unknown(fields, &["log_term", "logTerm", "LogTerm"]).is_some()
}

/// The name of a type that etcd or raft-rs has written as a number.
pub fn numbered_type(value: &Json<'_>, fields: &Fields<'_>) -> Option<&'static str> {
    let number = value.number().filter(|number| (0..=NUMBERED_TYPES_MAX).contains(number))?;
    if !has_log_term(fields)
        || find_unknown(fields, &["reject_hint", "rejectHint", "RejectHint"]).is_none()
    {
        return None;
    }
    match NUMBERED_TYPES.iter().find(|(type_number, _)| *type_number == number) {
        Some((_, name)) => Some(name),
        None => Some("ignore"),
    }
}

/// Whether a raft-rs reply asks for a snapshot. A server that wants one rejects every append, and also sends rejections
/// that answer no request.
pub fn requests_snapshot(fields: &Fields<'_>) -> bool {
    let field = find_unknown(fields, &["request_snapshot", "requestSnapshot"]);
    field.and_then(|field| field.value().number()).is_some_and(|index| index > 0)
}

/// `PySyncObj` has one thread and no ids. It answers a request while it handles it, or never.
pub fn is_pysyncobj_reply(word: &str) -> bool {
    matches!(word, "response_vote" | "next_node_idx")
}

/// The command and the term of an entry that is a list of command, index and term.
pub fn pysyncobj_entry<'j>(item: &'j Json<'j>, index: Index) -> Option<(&'j Json<'j>, Term)> {
    match item.items() {
        [command @ Json::Str(_), own_index, term] if own_index.number() == Some(index) => {
            Some((command, term.number()?))
        }
        _ => None,
    }
}

/// The number of entries in one piece of a large entry, which `PySyncObj` sends without an entries field: 1 for the
/// last piece, and 0 for the others.
pub fn entries_in_piece(fields: &Fields<'_>) -> Option<i64> {
    let step = find_unknown(fields, &["transmission"])?.value().as_str()?;
    if step == "finish" { Some(1) } else { Some(0) }
}

/// The replies to an append that openraft writes as an object with one key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OpenraftReply {
    /// The log matches up to this index.
    PartialSuccess(Index),
    HigherVote,
}

impl OpenraftReply {
    pub fn meaning(self) -> &'static str {
        match self {
            Self::PartialSuccess(_) => "PartialSuccess is a yes up to its index",
            Self::HigherVote => "HigherVote is a no",
        }
    }
}

pub fn openraft_reply(fields: &Fields<'_>) -> Option<OpenraftReply> {
    fields.parents.iter().chain(&fields.unknown).find_map(|raw| match raw.name() {
        "HigherVote" => Some(OpenraftReply::HigherVote),
        "PartialSuccess" => {
            let index = raw.value().member("index").and_then(Json::number);
            Some(OpenraftReply::PartialSuccess(index.unwrap_or(OPENRAFT_EMPTY_INDEX)))
        }
        _ => None,
    })
}

/// Whether the term is in the same object as a `node_id`. openraft then orders votes by both, so a term may have
/// several leaders.
fn is_ranked_by_node(fields: &Fields<'_>) -> bool {
    let parent = fields.known(TraceField::Term).and_then(|term| fields.parent_of(term.raw));
    parent.is_some_and(|parent| {
        matches!(parent.name(), "leader_id" | "vote") && parent.value().member("node_id").is_some()
    })
}

/// The key in `openraft_claims` for the vote of `voter` in `term` or, if `voter` is `None`, for the leader of `term`.
fn claim_key(term: Term, voter: Option<NameId>) -> u64 {
    hash_of((term, voter))
}

impl TraceReader {
    pub(super) fn record_openraft_leader(&mut self, link: Link, term: Term, fields: &Fields<'_>) {
        if is_ranked_by_node(fields) {
            self.record_claim(claim_key(term, None), link.from);
        }
    }

    /// Records the vote in a success reply. In openraft, a success reply has a term only if it is a vote.
    pub(super) fn record_openraft_vote(
        &mut self,
        link: Link,
        term: Option<Term>,
        fields: &Fields<'_>,
    ) {
        let Some(term) = term else { return };
        if !is_ranked_by_node(fields) {
            return;
        }
        // A vote for the server that leads the term already is harmless.
        match self.openraft_claims.get(claim_key(term, None)) {
            Some(leader) if *leader == link.to => {}
            Some(_) => self.report_unclear(SEVERAL_LEADERS.to_owned()),
            None => self.record_claim(claim_key(term, Some(link.from)), link.to),
        }
    }

    pub(super) fn leads_in_openraft(&self, server: NameId, term: Option<Term>) -> bool {
        term.is_some_and(|term| self.openraft_claims.get(claim_key(term, None)) == Some(&server))
    }

    /// Records `server` as a term's leader or a vote's recipient. Reports the trace as unclear if a different server is
    /// already recorded.
    fn record_claim(&mut self, claim_key: u64, server: NameId) {
        match self.openraft_claims.get(claim_key) {
            Some(holder) if *holder != server => self.report_unclear(SEVERAL_LEADERS.to_owned()),
            Some(_) => {}
            None => self.openraft_claims.insert(claim_key, server),
        }
    }
}
