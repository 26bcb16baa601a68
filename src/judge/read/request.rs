//! Reads the fields of a vote request, an append or a snapshot (Figure 2). A missing required field is an error.

use super::TraceReader;
use super::fields::{Fields, MeaningSource};
use super::json::{Json, JsonExt};
use super::libraries;
use super::message::Link;
use super::reading::Part;
use super::spellings::TraceField::{
    self, Commit, Entries, LastIndex, LastTerm, Match, PreVote, PrevIndex, PrevTerm, Term,
};
use super::words::{self, SNAPSHOT};
use crate::judge::record::{EntryBody, Index, RequestBody, RequestKind};
use std::collections::BTreeSet;

/// The most entry counts that [`EmptyLogIndex::Assumed`] keeps.
const LENGTHS_MAX: usize = 64;

/// The index that `null` stands for in a trace: -1 if the first entry is #0, or 0 if it is #1.
#[derive(Debug)]
pub enum EmptyLogIndex {
    /// Not known yet, and assumed to be 0, as in the paper. Holds the entry counts of appends with a `null` previous
    /// index.
    Assumed(BTreeSet<i64>),
    Settled(Index),
}

impl Default for EmptyLogIndex {
    fn default() -> Self {
        Self::Assumed(BTreeSet::new())
    }
}

impl TraceReader {
    pub(super) fn read_request(
        &mut self,
        link: Link,
        kind: RequestKind,
        fields: &mut Fields<'_>,
    ) -> Result<RequestBody, String> {
        self.field_names.fill_in(fields, Term, words::REQUEST_TERM);
        let body = match kind {
            RequestKind::Vote if fields.get(PreVote).and_then(Json::flag) == Some(true) => {
                self.read_vote_request(RequestKind::PreVote, fields)?
            }
            RequestKind::PreVote | RequestKind::Vote => self.read_vote_request(kind, fields)?,
            RequestKind::Append | RequestKind::Heartbeat => self.read_append(kind, fields)?,
            RequestKind::Snapshot => self.read_snapshot(fields)?,
        };
        let used: &[_] = match body.kind {
            RequestKind::PreVote => &[PreVote],
            RequestKind::Vote => &[Term, LastIndex, LastTerm, PreVote],
            RequestKind::Append => &[Term, PrevIndex, PrevTerm, Entries, Commit],
            RequestKind::Heartbeat => &[Term, Commit],
            RequestKind::Snapshot => &[Term, LastIndex, LastTerm],
        };
        self.reading.record_fields(Part::Request(body.kind), fields, used);
        if body.kind.is_from_leader() {
            self.record_openraft_leader(link, body.term, fields);
        }
        Ok(body)
    }

    fn read_vote_request(
        &mut self,
        kind: RequestKind,
        fields: &mut Fields<'_>,
    ) -> Result<RequestBody, String> {
        if !fields.has(LastIndex) || !fields.has(LastTerm) {
            fields.unassign(&[PrevIndex, PrevTerm, Match]);
            self.field_names.fill_in(fields, LastIndex, words::LAST_INDEX);
            self.field_names.fill_in(fields, LastTerm, words::LAST_TERM);
            self.field_names.fill_in_bare(fields, [LastIndex, LastTerm]);
        }
        if kind == RequestKind::Vote {
            require_term_and(fields, "this vote request", &[LastIndex, LastTerm])?;
            self.report_unexpected_flags(fields, "vote requests", Some(false));
        }
        self.request_with_position(kind, fields, [LastIndex, LastTerm])
    }

    /// Reads a request whose type name suggests `kind`. Its fields decide whether it is an append, a heartbeat or a
    /// snapshot.
    fn read_append(
        &mut self,
        kind: RequestKind,
        fields: &mut Fields<'_>,
    ) -> Result<RequestBody, String> {
        if !fields.has(PrevIndex) || !fields.has(PrevTerm) {
            self.fill_in_prev(kind, fields);
        }
        self.field_names.fill_in(fields, Commit, words::COMMIT_INDEX);
        self.fill_in_entries(fields);
        let is_absent = |field| fields.get(field).is_none();
        let has_entries = fields
            .get(Entries)
            .is_some_and(|entries| !entries.items().is_empty() || entries.number() > Some(0));
        // Some programs use one type for appends and heartbeats, and leave the log fields out of a heartbeat.
        let is_heartbeat = match kind {
            RequestKind::Heartbeat => !has_entries && (is_absent(PrevIndex) || is_absent(PrevTerm)),
            // Both fields are there, but as `null`.
            _ => {
                [PrevIndex, PrevTerm, Entries].into_iter().all(is_absent)
                    && fields.has(PrevIndex)
                    && fields.has(PrevTerm)
            }
        };
        if is_heartbeat {
            require_term_and(fields, "this heartbeat", &[])?;
            return basic_request(RequestKind::Heartbeat, fields);
        }
        if self.is_snapshot_in_append(fields) {
            require_term_and(fields, "this append", &[])?;
            self.reading.record_quirk(
                TraceField::Type,
                "an append without prev_index and entries is a snapshot",
            );
            return basic_request(RequestKind::Snapshot, fields);
        }
        require_term_and(fields, "this append", &[PrevIndex, PrevTerm, Commit])?;
        self.has_appends = true;
        let (mut count, mut entries) = self.read_entries(fields)?;
        self.drop_dummy(fields, &mut count, &mut entries);
        let count = count.or_else(|| libraries::entries_in_piece(fields));
        self.learn_empty_log(fields, count, &entries);
        let mut body =
            self.request_with_position(RequestKind::Append, fields, [PrevIndex, PrevTerm])?;
        let commit = fields.number(Commit)?.unwrap_or_else(|| self.empty_index(fields, Commit));
        body.commit = Some(commit);
        Ok(RequestBody { count, entries, ..body })
    }

    fn fill_in_prev(&mut self, kind: RequestKind, fields: &mut Fields<'_>) {
        fields.unassign(&[LastIndex, LastTerm, Match]);
        self.field_names.fill_in(fields, PrevIndex, words::PREV_INDEX);
        self.field_names.fill_in(fields, PrevTerm, words::PREV_TERM);
        // If all types share one struct, a heartbeat also has `index` and `log_term`, but they mean nothing there.
        if kind == RequestKind::Append {
            self.field_names.fill_in_bare(fields, [PrevIndex, PrevTerm]);
        }
    }

    /// Whether an "append" without a previous entry and without entries is really a snapshot. Until a normal append has
    /// been read, those fields may just have unknown names, so another field must then mention a snapshot.
    fn is_snapshot_in_append(&mut self, fields: &Fields<'_>) -> bool {
        if [PrevIndex, PrevTerm, Entries].into_iter().any(|field| fields.has(field)) {
            return false;
        }
        if self.has_appends {
            return true;
        }
        let mentions_snapshot = fields
            .unknown
            .iter()
            .any(|unknown| self.field_names.words(fields, *unknown).path & SNAPSHOT != 0);
        mentions_snapshot && fields.unknown.iter().all(|unknown| unknown.value().number().is_none())
    }

    fn read_snapshot(&mut self, fields: &mut Fields<'_>) -> Result<RequestBody, String> {
        require_term_and(fields, "this snapshot", &[])?;
        fields.unassign(&[PrevIndex, PrevTerm, Match]);
        for (field, patterns) in
            [(LastIndex, words::SNAPSHOT_INDEX), (LastTerm, words::SNAPSHOT_TERM)]
        {
            // If there is both a `LastSnapshotIndex` and a `LastLogIndex`, the latter is the end of the leader's log.
            let is_log_end = fields.known(field).is_some_and(|known| {
                known.source == MeaningSource::Spelling
                    && self.field_names.words(fields, known.raw).path & SNAPSHOT == 0
            });
            let snapshot_pattern = &patterns[..1];
            if is_log_end
                && let Some(better) = self.field_names.best_match(fields, field, snapshot_pattern)
            {
                fields.assign(field, better, MeaningSource::Words);
            }
            self.field_names.fill_in(fields, field, patterns);
        }
        let mut body = basic_request(RequestKind::Snapshot, fields)?;
        body.index = fields.number(LastIndex)?;
        if body.index.is_some() {
            body.index_term = fields.number(LastTerm)?;
        }
        match fields.get(Entries) {
            Some(Json::Array(_)) => (body.count, body.entries) = self.read_entries(fields)?,
            other => body.count = other.and_then(Json::number).filter(|count| *count >= 0),
        }
        Ok(body)
    }

    /// Reads a request's term, and the log position in `index_field` and `term_field`. `null` means the empty log.
    fn request_with_position(
        &mut self,
        kind: RequestKind,
        fields: &Fields<'_>,
        [index_field, term_field]: [TraceField; 2],
    ) -> Result<RequestBody, String> {
        let mut body = basic_request(kind, fields)?;
        body.index = fields.number(index_field)?;
        body.index_term = fields.number(term_field)?;
        if body.index.is_none() && fields.has(index_field) {
            self.reading.record_quirk(index_field, "null is the empty log");
            body.index = Some(self.empty_index(fields, index_field));
        }
        if body.index_term.is_none() && fields.has(term_field) {
            if body.index > Some(1) && kind != RequestKind::PreVote {
                return Err(format!(
                    "expected a whole number as {}, found null",
                    term_field.word()
                ));
            }
            body.index_term = Some(0);
        }
        Ok(body)
    }

    fn empty_index(&mut self, fields: &Fields<'_>, field: TraceField) -> Index {
        self.detect_openraft_log_id(fields, field);
        match self.empty_log {
            EmptyLogIndex::Settled(index) => index,
            EmptyLogIndex::Assumed(_) => 0,
        }
    }

    /// A `null` under a name such as `prev_log_id` is openraft's, whose log begins at #0.
    fn detect_openraft_log_id(&mut self, fields: &Fields<'_>, field: TraceField) {
        let is_log_id =
            fields.known(field).is_some_and(|known| known.raw.name().ends_with("log_id"));
        if is_log_id && matches!(self.empty_log, EmptyLogIndex::Assumed(_)) {
            self.empty_log = EmptyLogIndex::Settled(libraries::OPENRAFT_EMPTY_INDEX);
        }
    }

    /// Learns which index a `null` stands for: from the first entry's own index or, if it has none, from the first
    /// append that has a number as `prev_index`.
    fn learn_empty_log(&mut self, fields: &Fields<'_>, count: Option<i64>, entries: &[EntryBody]) {
        if fields.get(PrevIndex).is_none() {
            self.detect_openraft_log_id(fields, PrevIndex);
        }
        let EmptyLogIndex::Assumed(lengths) = &mut self.empty_log else { return };
        let first_index = entries.first().and_then(|entry| entry.index);
        match (fields.get(PrevIndex).and_then(Json::number), first_index) {
            (None, Some(first @ (0 | 1))) => self.empty_log = EmptyLogIndex::Settled(first - 1),
            (None, _) if lengths.len() < LENGTHS_MAX => {
                lengths.extend(count.filter(|count| *count > 0));
            }
            (Some(prev), _) if !lengths.is_empty() => {
                // If the first entry is #1, an append of n entries is followed by one with prev_index n.
                let begins_at_one = lengths.contains(&prev) && !lengths.contains(&(prev + 1));
                self.empty_log = EmptyLogIndex::Settled(0);
                if !begins_at_one {
                    let why = "earlier appends have null as prev_index, and the first entry may be #0 or #1; write \
                               the index before it, -1 or 0, instead of null";
                    self.report_unclear(why.to_owned());
                }
            }
            _ => {}
        }
    }
}

/// Fails with advice unless a request has a term and the `needed` fields. The latter may be `null`.
fn require_term_and(
    fields: &Fields<'_>,
    subject: &str,
    needed: &[TraceField],
) -> Result<(), String> {
    let mut missing: Vec<_> = needed.iter().copied().filter(|field| !fields.has(*field)).collect();
    if fields.get(Term).is_none() {
        missing.insert(0, Term);
    }
    if missing.is_empty() { Ok(()) } else { Err(fields.advice(subject, &missing)) }
}

fn basic_request(kind: RequestKind, fields: &Fields<'_>) -> Result<RequestBody, String> {
    Ok(RequestBody {
        kind,
        term: fields.number(Term)?.unwrap_or(0),
        index: None,
        index_term: None,
        commit: fields.number(Commit)?,
        count: None,
        entries: Vec::new(),
    })
}
