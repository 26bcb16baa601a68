//! Matches each reply with its request, and determines whether it is a success and how many entries it confirms.

use super::sent_messages::{SentContent, TracedReply, TracedRequest};
use super::server::{Confirmation, Refusal, Suspect, UnansweredRequest};
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::record::{Index, NameId, ReplyBody, RequestKind, Term, TracedMessage, ValueHash};

const USE_IDS_ADVICE: &str =
    "give each request a msg_id, and repeat it in the reply as in_reply_to";

impl TraceFacts {
    /// Handles the `send` line of a reply. Returns what to record, and the result of the checks on its sender. Fails only
    /// if the reply cannot be read or matched with a request.
    pub(super) fn on_reply_sent(
        &mut self,
        message: &TracedMessage,
        body: &ReplyBody,
    ) -> CheckResult<(SentContent, CheckResult)> {
        let id = message.from;
        let line = self.line;
        let key = message.request_key();
        let received = match key {
            Some(key) => self.servers.get_mut(&id).and_then(|server| server.take_unanswered(key)),
            None => self.take_request_without_id(message, body),
        };
        let request = match received {
            Some(received) => received.request,
            None => match self.find_sent_request(key, message, body)? {
                Some(request) => request,
                None => return Ok((SentContent::Other, Ok(()))),
            },
        };
        if let Err(why) = &body.success
            && matches!(request.kind, RequestKind::Vote | RequestKind::Append)
        {
            return Err(JudgingEnd::Unreadable(why.clone()));
        }
        let received = received.filter(|received| !received.is_uncertain);
        let reply = self.interpret_reply(id, &request, received.as_ref(), body);
        let success = reply.success;
        self.stalls.record_reply(&request, body.is_synchronous);
        let (server, logs) = self.server_and_logs(id);
        if !success && request.kind != RequestKind::Snapshot && body.success.is_ok() {
            server.last_refusal = Some(Refusal { line, to: message.to, reply });
        }
        if reply.credited_index > 0 {
            server.record_confirmation(Confirmation {
                term: request.term,
                index: reply.credited_index,
                line,
            });
        }
        let mut result = match received {
            _ if request.kind == RequestKind::PreVote => Ok(()),
            Some(received) if !server.is_down => self.judge_reply(id, &received, &reply, body),
            _ => {
                server.raise_upper_bounds(&request, logs);
                Ok(())
            }
        };
        // Without an id, a success reply in a different term may answer a request whose arrival is not in the trace.
        let may_answer_another = message.id.is_none() && success && body.term != Some(request.term);
        if may_answer_another && let Err(JudgingEnd::Broken(accusation)) = &mut result {
            let event = "another request reaches it, which this reply answers";
            accusation.missing_line.get_or_insert_with(|| self.missing_line_text(id, event));
        }
        Ok((SentContent::Reply(reply), result))
    }

    /// Finds the request for a reply that matches none of its sender's unanswered requests. `None` if the reply is not
    /// a Raft message.
    fn find_sent_request(
        &self,
        key: Option<ValueHash>,
        message: &TracedMessage,
        body: &ReplyBody,
    ) -> CheckResult<Option<TracedRequest>> {
        if let Some(sent) = key.and_then(|key| self.sent_messages.get(key)) {
            let SentContent::Request(request) = sent.content else { return Ok(None) };
            if !sent.has_arrived {
                let problem = "this reply answers a request whose arrival no line shows";
                return Err(self.unmatched_error(problem, "recv"));
            }
            return Ok(Some(request));
        }
        let needs_request = !body.is_synchronous && body.term.is_some() && body.success.is_ok();
        if !needs_request {
            return Ok(None);
        }
        if message.id.is_some() {
            let problem = "this reply answers a request that no line shows being sent";
            return Err(self.unmatched_error(problem, "send"));
        }
        let why = format!("no known request is waiting for this reply; {USE_IDS_ADVICE}");
        Err(JudgingEnd::Unreadable(why))
    }

    /// Decides whether a reply is a success. A reply with a higher term makes the leader step down, so it counts as a
    /// rejection.
    fn interpret_reply(
        &mut self,
        id: NameId,
        request: &TracedRequest,
        received: Option<&UnansweredRequest>,
        body: &ReplyBody,
    ) -> TracedReply {
        let reports_success = body.success == Ok(true);
        let has_higher_term = request.kind.is_from_leader() && body.term > Some(request.term);
        if !(reports_success && has_higher_term) {
            return self.build_reply(id, request, body, reports_success);
        }
        let had_left_term =
            received.is_some_and(|received| received.highest_sent.term > request.term);
        let may_have_stored = if body.match_index == Some(0) {
            false
        } else if had_left_term {
            self.record_stale_success(id, request);
            false
        } else {
            // The server may have taken the entries just before its term rose.
            let (server, logs) = self.server_and_logs(id);
            server.raise_upper_bounds(request, logs);
            true
        };
        TracedReply { success: false, ..self.build_reply(id, request, body, may_have_stored) }
    }

    /// Removes and returns the request that a reply without an id answers: an unanswered request of the matching kind
    /// from the reply's destination.
    fn take_request_without_id(
        &mut self,
        message: &TracedMessage,
        body: &ReplyBody,
    ) -> Option<UnansweredRequest> {
        self.coverage.has_replies_without_id = true;
        let reply_kind =
            |kind: RequestKind| if kind.is_from_leader() { RequestKind::Append } else { kind };
        let fits = |request: &TracedRequest| {
            request.from == message.to
                && body.kind.map(reply_kind) == Some(reply_kind(request.kind))
        };
        let server = self.servers.get_mut(&message.from)?;
        let waiting = &server.unanswered;
        let mut positions: Vec<_> =
            (0..waiting.len()).filter(|position| fits(&waiting[*position].request)).collect();
        if body.is_synchronous {
            let last = server.unanswered.remove(positions.pop()?);
            for position in positions.into_iter().rev() {
                let ignored = server.unanswered.remove(position)?;
                server.raise_upper_bounds(&ignored.request, &self.logs);
            }
            return last;
        }
        let has_same_term = |position: &usize| Some(waiting[*position].request.term) == body.term;
        if body.success == Ok(true) && positions.iter().any(has_same_term) {
            positions.retain(has_same_term);
        }
        let first = waiting[*positions.first()?];
        let is_like_first = |position: &usize| {
            !waiting[*position].is_uncertain
                && waiting[*position].request.has_same_effect(&first.request)
        };
        if positions.iter().all(is_like_first) {
            // Remove the last of the equal requests and keep the first, because a later reply may be the one that
            // answers it.
            server.unanswered.remove(*positions.last()?);
            return Some(first);
        }
        self.take_ambiguous_request(message.from, &positions, body)
    }

    /// Takes a request for a reply that could answer any of those at `positions`. All of them become uncertain: replies to
    /// them are not checked, and confirm as much as the longest of these requests in the same term.
    fn take_ambiguous_request(
        &mut self,
        id: NameId,
        positions: &[usize],
        body: &ReplyBody,
    ) -> Option<UnansweredRequest> {
        let line = self.line;
        let (server, logs) = self.server_and_logs(id);
        let requests: Vec<_> = positions.iter().map(|at| server.unanswered[*at].request).collect();
        for (position, request) in positions.iter().zip(&requests) {
            server.raise_upper_bounds(request, logs);
            if request.kind == RequestKind::Append && request.term >= server.highest_sent.term {
                server.add_suspect(line, Suspect::Append(request.last_index));
            }
            let same_term = requests.iter().filter(|other| other.term == request.term);
            let waiting = &mut server.unanswered[*position];
            waiting.request = *same_term.max_by_key(|other| other.last_index)?;
            waiting.is_uncertain = true;
        }
        let oldest = positions.iter().min_by_key(|at| server.unanswered[**at].request.term)?;
        let taken = server.unanswered.remove(*oldest);
        let has_one_term = requests.iter().all(|request| request.term == requests[0].term);
        let problem = "this reply could answer more than one request";
        if has_one_term || body.success == Ok(false) {
            self.add_note("which request", |_| {
                format!("{problem}, so it is not checked; {USE_IDS_ADVICE}")
            });
        } else {
            // A success reply cannot be credited to two terms at once.
            self.coverage.record_unclear(self.line, format!("{problem}; {USE_IDS_ADVICE}"));
        }
        taken
    }

    /// Combines a reply with its request, and works out how much of the leader's log it confirms.
    fn build_reply(
        &mut self,
        id: NameId,
        request: &TracedRequest,
        body: &ReplyBody,
        success: bool,
    ) -> TracedReply {
        let TracedRequest { kind, term, line: request_line, named_entry, last_index, .. } =
            *request;
        let claimed_index = self.claimed_index(term, body);
        let (server, logs) = self.server_and_logs(id);
        let is_covered = match kind {
            RequestKind::Append => success,
            // The reply to a snapshot seldom has more than a term.
            RequestKind::Snapshot => request.first_index <= last_index,
            _ => false,
        };
        let covered_index = if is_covered { last_index } else { 0 };
        let credited_index = if claimed_index > covered_index && kind.is_from_leader() {
            let with_unanswered = success;
            let possible_index = server.max_shared_index(term, with_unanswered, logs);
            claimed_index.min(possible_index).max(covered_index)
        } else {
            covered_index
        };
        let is_overstated = success
            && body.match_index.is_some_and(|index| self.numbering.index(index) > credited_index);
        TracedReply {
            kind,
            term,
            request_line,
            named_entry,
            reply_term: body.term,
            success,
            credited_index,
            is_overstated,
        }
    }

    /// The highest match index that the leader of `term` could infer from a reply.
    fn claimed_index(&self, term: Term, body: &ReplyBody) -> Index {
        // Any number in the reply could be a match index. The caller limits it to what the server can really have.
        let largest_number = body.hints.map(|hints| hints.max).max(body.match_index);
        let from_numbers =
            largest_number.map_or(0, |number| self.numbering.index(number).max(number));
        // From the term in a hint, a leader can work out which of its older entries the server has.
        let from_terms = match self.logs.base(term) {
            Some(base) if body.hints.is_some() => base.index,
            _ => 0,
        };
        from_numbers.max(from_terms)
    }
}
