//! Checks what a reply proves about its sender's term, and whether its log matches an append (§5.1, §5.3).

use super::accusation::Accusation;
use super::logs::Position;
use super::losses::CORRUPT_LOG_RULES;
use super::rejections::OpenRejection;
use super::sent_messages::{TracedReply, TracedRequest};
use super::server::{Floor, Proof, Repeat, Suspect, TermAtLine, UnadoptedTerm, UnansweredRequest};
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::record::{Index, NameId, ReplyBody, RequestKind};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;

impl TraceFacts {
    pub(super) fn judge_reply(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
        reply: &TracedReply,
        body: &ReplyBody,
    ) -> CheckResult {
        let TracedRequest { kind, term, last_index, .. } = received.request;
        let line = self.line;
        // A snapshot may come in chunks, so a success reply does not prove that it was installed.
        let is_accepted = reply.success && kind != RequestKind::Snapshot;
        self.check_term(id, received, reply, is_accepted)?;
        if kind == RequestKind::Snapshot || (kind == RequestKind::Append && is_accepted) {
            self.resolve_rejection(id, received)?;
        }
        match kind {
            RequestKind::Snapshot => {
                self.server(id).add_suspect(line, Suspect::Snapshot(last_index));
            }
            RequestKind::Append if received.request.is_from_later_log(&self.logs) => {
                let (server, logs) = self.server_and_logs(id);
                server.raise_upper_bounds(&received.request, logs);
            }
            RequestKind::Vote if is_accepted => self.record_grant(id, received)?,
            RequestKind::Vote => self.record_refused_vote(id, received, reply),
            _ if is_accepted => self.check_acceptance(id, received, body)?,
            RequestKind::Append => self.check_rejection(id, received, body)?,
            _ => {
                let server = self.server(id);
                server.commit_max = server.commit_max.max(received.request.commit);
            }
        }
        let reply_term = reply.reply_term.unwrap_or(0);
        let proved_term = if is_accepted { reply_term.max(term) } else { reply_term };
        let server = self.server(id);
        server.record_sent_term(proved_term, line);
        if kind.is_from_leader() && (1..term).contains(&reply_term) {
            let request = TermAtLine { term, line: received.line };
            let reply = TermAtLine { term: reply_term, line };
            server.unadopted_term = Some(UnadoptedTerm { kind, request, reply });
        }
        Ok(())
    }

    /// Checks that a reply does not show its sender going back to a lower term.
    fn check_term(
        &self,
        id: NameId,
        received: &UnansweredRequest,
        reply: &TracedReply,
        is_accepted: bool,
    ) -> CheckResult {
        let earlier = received.highest_sent;
        let term = received.request.term;
        let restart = self.servers[&id].restart_after(earlier.line);
        let accepts_stale_request = is_accepted && term < earlier.term;
        // Some replies only repeat the term of their request, and some have none.
        let has_fallen = |reply_term| (1..earlier.term).contains(&reply_term) && reply_term != term;
        let mut verdict = if accepts_stale_request {
            let offence =
                format!("obeys a request of term {term} after it was in term {}", earlier.term);
            let action = match received.request.kind {
                RequestKind::Vote => format!("grants a vote in term {term}"),
                _ => format!("accepts an append of term {term}"),
            };
            self.verdict(id, &offence, &action)
        } else if let Some(reply_term) = reply.reply_term
            && has_fallen(reply_term)
            && restart.is_some()
        {
            let offence = format!(
                "is in a lower term after a restart than before it, when it was in term {}",
                earlier.term
            );
            self.verdict(id, &offence, &format!("replies with term {reply_term}"))
                .violating(Invariant::TermMonotonic)
        } else {
            return Ok(());
        };
        let name = self.names.of(id);
        verdict = verdict
            .citing(earlier.line, format!("{name} sends a message in term {}", earlier.term));
        if let Some(restart) = restart {
            verdict = verdict
                .suspecting(restart, format!("{name} restarts"))
                .blaming([Rule::TermSurvivesCrash]);
        }
        if accepts_stale_request {
            verdict = verdict
                .citing(received.line, format!("the request of term {term} reaches {name}"))
                .blaming([Rule::StaleTermRefused]);
        }
        Err(Accusation::certain(verdict).into())
    }

    /// Records a success reply to an append from a stale term. The reply carries the higher term, so it counts as a
    /// rejection.
    pub(super) fn record_stale_success(&mut self, id: NameId, request: &TracedRequest) {
        let term = request.term;
        self.coverage.has_stale_success = true;
        if request.has_entries() {
            self.server(id).stale_success = Some((self.line, request.max_log));
        }
        self.add_note("stale yes", |facts| {
            format!(
                "{} says yes to an append of term {term}, but with a higher term, so that counts as a no. If it \
                 takes the entries of such appends, check stale-term-refused",
                facts.names.of(id)
            )
        });
    }

    /// Adds `stale-term-refused` as the second cause if any server has replied with success to a stale append. If that
    /// server did store the entries, the damage can lead to any later verdict.
    pub(super) fn add_stale_term_cause(&self, verdict: &mut TraceVerdict) {
        let cause = Rule::StaleTermRefused.into();
        if self.coverage.has_stale_success && !verdict.causes.contains(&cause) {
            let after_first_cause = verdict.causes.len().min(1);
            verdict.causes.insert(after_first_cause, cause);
        }
    }

    /// Checks a success reply to an append or a heartbeat, and updates the bounds on the server's log.
    fn check_acceptance(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
        body: &ReplyBody,
    ) -> CheckResult {
        let request = &received.request;
        let TracedRequest { kind, term, named_entry: prev, first_index, last_index, .. } = *request;
        let line = self.line;
        let confirmed = self.confirmed_log(id, request, body);
        self.coverage.has_accepted_heartbeat |=
            kind == RequestKind::Append && !request.has_entries();
        let (server, logs) = self.server_and_logs(id);
        // An append of a later term may have changed the log since this one arrived.
        let is_overtaken =
            server.last_narrowing.term > term && server.last_narrowing.line > received.line;
        if !is_overtaken && server.cannot_hold(prev, logs) {
            return Err(self.accuse_of_accepting_mismatch(id, request));
        }
        server.last_accepted = TermAtLine { term, line };
        server.commit_max = server.commit_max.max(request.commit);
        if kind != RequestKind::Append {
            return Ok(());
        }
        let had_conflict = server.ceiling.iter().any(|log| logs.may_diverge(*log, confirmed));
        server.had_conflict |= had_conflict;
        let old_last_index = server.floor.log.index;
        if request.has_entries() && first_index <= old_last_index {
            server.record_repeat(Repeat { line, first_index, last_index, old_last_index });
        }
        server.raise_ceiling(request.max_log, logs);
        server.narrow_ceiling(confirmed, TermAtLine { term, line }, logs);
        server.add_suspect(line, Suspect::Append(last_index));
        if server.leader_term > term {
            return Ok(());
        }
        for floor in [&mut server.floor, &mut server.saved_floor] {
            if confirmed.index >= floor.log.index {
                let keeps_conflict = floor.had_conflict && floor.proved_log.term == confirmed.term;
                *floor = Floor {
                    log: confirmed,
                    line,
                    proved_log: confirmed,
                    since: received.line,
                    proof: Proof::Confirmed,
                    had_conflict: had_conflict || keeps_conflict,
                };
                server.tolerated_rejection_at = None;
            }
        }
        Ok(())
    }

    /// The log that a success reply confirms. It may end before the append's last entry.
    fn confirmed_log(&self, id: NameId, request: &TracedRequest, body: &ReplyBody) -> Position {
        let match_index = match body.match_index {
            Some(index) => Some(self.numbering.index(index)),
            None => self.commit_in_reply(id, request, body),
        };
        match match_index {
            Some(index) if index < request.min_log.index => {
                self.logs.entry(request.min_log, index).unwrap_or_default()
            }
            _ => request.min_log,
        }
    }

    fn accuse_of_accepting_mismatch(&self, id: NameId, request: &TracedRequest) -> JudgingEnd {
        let noun = if request.has_entries() { "an append" } else { "a heartbeat" };
        let description =
            format!("{noun} that follows {}", self.numbering.entry(request.named_entry));
        let offence = "accepts an append that follows an entry which it cannot have";
        let verdict = self
            .verdict(id, offence, &format!("accepts {description}"))
            .citing(request.line, format!("{} sends {description}", self.names.of(request.from)));
        let verdict = self
            .blame_misnumbered_snapshot(verdict, id, request.named_entry.index)
            .blaming([Rule::EntriesFollowMatch]);
        let verdict = self.cite_ceiling(verdict, id).blaming(CORRUPT_LOG_RULES);
        self.accuse_of_unreceived_entry(verdict, id, request.named_entry)
    }

    /// Some servers answer an append that begins below their commit index with success and that index, and store nothing.
    /// Returns a number from an unrecognised field of the reply that could be such an index.
    fn commit_in_reply(
        &self,
        id: NameId,
        request: &TracedRequest,
        body: &ReplyBody,
    ) -> Option<Index> {
        let hints = body.hints?;
        let highest_plausible =
            self.servers[&id].commit_max_with_unanswered().min(request.last_index - 1);
        let indexes = [hints.min, hints.max].map(|number| self.numbering.index(number));
        indexes.into_iter().find(|index| (request.first_index..=highest_plausible).contains(index))
    }

    /// Whether the server's log may have conflicted with the entries of an append.
    fn may_conflict(&self, id: NameId, received: &UnansweredRequest) -> bool {
        let server = &self.servers[&id];
        let request = &received.request;
        let conflicts = |log: Position| {
            let shared_index =
                self.logs.common_prefix(log, Position::of_leader(request.term)).index;
            log.term != request.term && shared_index < log.index.min(request.last_index)
        };
        // Another append may have replaced the conflicting entries since this one arrived.
        request.has_entries()
            && (server.last_narrowing.line > received.line || server.possible_logs().any(conflicts))
    }

    /// Checks the rejection of an append against the entries that the server must have.
    ///
    /// Rejecting a matching append is excused if its new entries may conflict with the server's log, if a snapshot may
    /// have replaced the previous entry, or if it is a heartbeat and the program seems to reject all heartbeats.
    fn check_rejection(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
        body: &ReplyBody,
    ) -> CheckResult {
        let TracedRequest { term, named_entry: prev, .. } = received.request;
        let line = self.line;
        let server = &self.servers[&id];
        // A server may reject an append whose previous entry it has compacted, and any committed entry may be
        // compacted.
        let may_be_in_snapshot = prev.index <= server.commit_max_with_unanswered();
        let is_about_log = body.term == Some(term) && server.highest_sent.term <= term;
        let matches_log = is_about_log && self.logs.surely_holds(received.floor.log, prev);
        let has_restarted = server.restart_after(received.floor.line).is_some();
        let is_heartbeat = !received.request.has_entries();
        let always_rejects_heartbeats = is_heartbeat && self.coverage.rejects_all_heartbeats();
        if matches_log && (always_rejects_heartbeats || self.may_conflict(id, received)) {
            // Despite the rejection, it may have truncated its log at the conflict, or adopted the commit index.
            let (server, logs) = self.server_and_logs(id);
            server.raise_upper_bounds(&received.request, logs);
            if !always_rejects_heartbeats {
                server.add_suspect(line, Suspect::Rejection(prev.index));
            }
            return Ok(());
        }
        // A heartbeat without a previous entry matches every log, so a lost entry cannot explain its rejection.
        self.coverage.has_rejected_matching_heartbeat |=
            matches_log && is_heartbeat && prev == Position::EMPTY;
        if matches_log && !may_be_in_snapshot {
            return self.check_rejected_match(id, received, body);
        }
        let has_higher_term = body.term > Some(term);
        if !has_higher_term {
            self.server(id).add_suspect(line, Suspect::Rejection(prev.index));
            if matches_log && has_restarted && prev.index > 0 {
                self.add_note("rejects after a restart", |facts| {
                    let name = facts.names.of(id);
                    let entry = facts.numbering.entry(prev);
                    format!(
                        "{name} rejects an append that follows {entry}, which it had confirmed before it restarted. \
                         Unless it has a snapshot that covers this entry, check log-survives-crash"
                    )
                });
            }
        }
        Ok(())
    }

    /// Checks the rejection of an append that matches the server's log. Figure 2 does not allow such a rejection, but a
    /// single one is harmless. The rejection counts as proof of a lost entry if the reply hints at an earlier index, if
    /// an earlier step may have deleted the entry, or if it happens again. The last two do not count for an outdated
    /// append, which ends before an entry that the server has confirmed.
    fn check_rejected_match(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
        body: &ReplyBody,
    ) -> CheckResult {
        let TracedRequest { named_entry: prev, last_index, .. } = received.request;
        let first_rejection = self.servers[&id].tolerated_rejection_at;
        let hint_points_back =
            body.hints.is_some_and(|hints| hints.min <= self.numbering.written(prev.index));
        let is_outdated = last_index < received.floor.log.index;
        let suspects = self.suspects(id, received.floor, prev.index);
        let has_suspect = !suspects.is_empty() || received.floor.had_conflict;
        let entry = self.numbering.entry(prev);
        let seems_lost =
            hint_points_back || (!is_outdated && (has_suspect || first_rejection.is_some()));
        if !seems_lost {
            if !is_outdated {
                self.server(id).tolerated_rejection_at = Some(self.line);
                self.coverage.has_rejected_matching_heartbeat |= !received.request.has_entries();
            }
            self.add_note("rejects what fits", |facts| {
                format!(
                    "{} rejects an append although it has confirmed the entry before it, {entry}",
                    facts.names.of(id)
                )
            });
            return Ok(());
        }
        let offence = "rejects an append that follows an entry which it must still have";
        let action =
            format!("rejects an append that follows {entry}, which no leader has replaced");
        let mut verdict = self.verdict(id, offence, &action);
        if let Some(line) = first_rejection {
            let name = self.names.of(id);
            verdict = verdict
                .citing(line, format!("{name} rejects a matching append for the first time"));
        }
        // A late request that could have deleted this very entry is strong evidence, so the verdict is not deferred.
        let has_late_request = suspects
            .iter()
            .any(|(_, suspect)| matches!(suspect, Suspect::Append(_) | Suspect::Snapshot(_)));
        match self.explain_loss(verdict, id, received.floor, prev.index) {
            JudgingEnd::Broken(accusation) if !has_late_request => {
                self.defer_rejection(OpenRejection { server: id, entry: prev, accusation });
                Ok(())
            }
            end => Err(end),
        }
    }
}
