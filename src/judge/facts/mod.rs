//! Tracks the facts that a trace has proved so far, and finds the first line that contradicts them.
//!
//! The judge does not compare the trace with a reference Raft, because correct implementations differ in many ways. Every
//! check allows for three effects of threads. A request takes effect at any moment between its `recv` line and its reply. A
//! request may have been built long before its `send` line. A reply may be handled long after it arrives, or never. If any
//! such timing makes a line legal, the server is not accused.
//!
//! This file dispatches events. [`elections`], [`grants`], [`leading`], [`following`], [`commits`], [`applies`] and
//! [`apply_order`] have the checks; [`server`], [`logs`] and [`sent_messages`] hold their data. [`accusation`] records what
//! a verdict assumes.

pub mod accusation;
mod applies;
mod apply_oddities;
mod apply_order;
mod commits;
mod elections;
mod entry_indexes;
mod following;
pub mod gaps;
mod grants;
mod leading;
pub mod logs;
mod losses;
pub mod numbering;
mod rejections;
mod replies;
mod runs;
pub mod sent_messages;
pub mod server;
mod stalls;

use super::record::{
    Body, NameId, NameTable, RequestBody, RequestKind, Term, TraceEvent, TraceLine, TracedMessage,
};
use super::report::{Note, Totals, TraceVerdict};
use crate::raft::ids::NODES_MAX;
use accusation::Accusation;
use applies::Applies;
use apply_order::ApplyOrder;
use commits::Commits;
use gaps::Coverage;
use leading::ObservedLeader;
use logs::{Logs, Position};
use numbering::Numbering;
use rejections::OpenRejection;
use runs::Runs;
use sent_messages::{
    IN_FLIGHT_MAX, SentContent, SentMessage, SentMessages, TracedReply, TracedRequest,
};
use server::TracedServer;
use stalls::Stalls;
use std::collections::BTreeMap;

/// Why a line ends the judging.
#[derive(Debug)]
pub enum JudgingEnd {
    Broken(Box<Accusation>),
    Unreadable(String),
}

type CheckResult<T = ()> = Result<T, JudgingEnd>;

#[derive(Debug, Default)]
pub struct TraceFacts {
    pub names: NameTable,
    /// The line that is being judged.
    line: TraceLine,
    pub servers: BTreeMap<NameId, TracedServer>,
    pub logs: Logs,
    pub numbering: Numbering,
    sent_messages: SentMessages,
    /// The message of the line that was judged last, if it has one.
    pub message: Option<SentMessage>,
    /// The first server to win each term.
    winners: BTreeMap<Term, NameId>,
    pub leaderships: BTreeMap<Term, ObservedLeader>,
    pub commits: Commits,
    applies: Applies,
    apply_order: ApplyOrder,
    pub coverage: Coverage,
    runs: Runs,
    open_rejections: Vec<OpenRejection>,
    /// A wrong vote that gets a certain verdict if its candidate goes on to lead.
    deferred_grant: Option<Box<Accusation>>,
    stalls: Stalls,
    /// At most one note per topic.
    notes: BTreeMap<&'static str, Note>,
    /// How many requests were sent, without pre-votes.
    requests: u64,
}

impl TraceFacts {
    pub fn judge_event(&mut self, line: TraceLine, event: &TraceEvent) -> CheckResult {
        self.line = line;
        self.message = None;
        let mut result = self.dispatch_event(event).and_then(|()| self.check_overdue_accusation());
        if let Err(JudgingEnd::Broken(accusation)) = &mut result {
            if let Some(earlier) = self.deferred_accusation() {
                **accusation = earlier.clone();
            }
            self.add_stale_term_cause(&mut accusation.verdict);
        }
        result
    }

    fn dispatch_event(&mut self, event: &TraceEvent) -> CheckResult {
        let line = self.line;
        match *event {
            TraceEvent::Start { server: id, wiped, next_apply } => {
                self.add_server(id)?;
                let (server, logs) = self.server_and_logs(id);
                server.record_start(line, wiped, logs);
                let is_restart = server.has_restarted();
                self.coverage.after_crash.remove(&id);
                self.start_applying(id, is_restart, next_apply);
                self.stalls.reset_unanswered(id);
                self.watch_start_for_second_run(id, is_restart);
            }
            TraceEvent::Crash { server } => {
                self.add_server(server)?;
                self.server(server).is_down = true;
            }
            TraceEvent::Members { server, ref voters } => self.change_members(server, voters)?,
            TraceEvent::Apply { server, index, content, has_crashed } => {
                self.apply(server, index, content, has_crashed)?;
                self.check_grant(server)?;
            }
            TraceEvent::Send(ref message) if message.from != message.to => {
                self.send(message)?;
                self.check_grant(message.from)?;
            }
            TraceEvent::Receive(ref message) if message.from != message.to => {
                self.receive(message)?;
            }
            TraceEvent::Send(_) | TraceEvent::Receive(_) => {}
            TraceEvent::Unclear(ref why) => self.coverage.record_unclear(line, why.clone()),
            TraceEvent::Unreadable(ref why) => return Err(JudgingEnd::Unreadable(why.clone())),
        }
        Ok(())
    }

    fn change_members(&mut self, id: NameId, voters: &[NameId]) -> CheckResult {
        self.add_server(id)?;
        let mut voters = voters.to_vec();
        voters.sort();
        voters.dedup();
        self.coverage.has_members = true;
        if !voters.is_empty() {
            self.coverage.has_change_of_voters |= match &self.coverage.first_voters {
                Some(first) => *first != voters,
                // Until now, all servers were taken for voters.
                None => !self.leaderships.is_empty(),
            };
            self.coverage.first_voters.get_or_insert_with(|| voters.clone());
        }
        let server = self.server(id);
        let is_first_config = server.configs.is_empty();
        server.is_newcomer |= is_first_config && !voters.contains(&id);
        server.configure(voters);
        let term = server.highest_sent.term;
        self.count_votes(id, term);
        self.count_copies(id, term);
        Ok(())
    }

    /// Handles a `send` line. The message is recorded even if it leads to a verdict, because that verdict may have to wait
    /// for later lines.
    fn send(&mut self, message: &TracedMessage) -> CheckResult {
        if message.is_reply && self.servers.contains_key(&message.to) {
            self.stalls.reset_unanswered(message.from);
        }
        let (content, result) = match &message.body {
            Body::Request(body) => {
                self.add_server(message.from)?;
                self.add_server(message.to)?;
                let request = self.build_request(message, body)?;
                (SentContent::Request(request), self.judge_request(message.to, request, body))
            }
            Body::Reply(body) => self.on_reply_sent(message, body)?,
            Body::Ignored | Body::Other => (SentContent::Other, Ok(())),
        };
        let digest = message.digest();
        let sent = SentMessage { content, line: self.line, digest, has_arrived: false };
        self.sent_messages.send(message.key(), sent);
        self.message = Some(sent);
        result
    }

    fn build_request(
        &mut self,
        message: &TracedMessage,
        body: &RequestBody,
    ) -> CheckResult<TracedRequest> {
        // It covers no entries until `set_covered_range` says otherwise.
        let mut request = TracedRequest {
            kind: body.kind,
            from: message.from,
            term: body.term,
            line: self.line,
            named_entry: Position::EMPTY,
            first_index: 1,
            last_index: 0,
            min_log: Position::EMPTY,
            max_log: Position::EMPTY,
            commit: 0,
        };
        let index = body.index.unwrap_or(0);
        let index_term = body.index_term.unwrap_or(0);
        match body.kind {
            RequestKind::PreVote => {
                request.named_entry = self.numbering.candidate(index, index_term);
            }
            RequestKind::Vote if body.term < 1 => {
                let why =
                    format!("this vote request has term {}, but terms must begin at 1", body.term);
                return Err(JudgingEnd::Unreadable(why));
            }
            RequestKind::Vote => {
                request.named_entry = self.candidate_log(message.from, index, index_term);
            }
            _ => self.set_covered_range(&mut request, body),
        }
        Ok(request)
    }

    fn judge_request(
        &mut self,
        to: NameId,
        request: TracedRequest,
        body: &RequestBody,
    ) -> CheckResult {
        let TracedRequest { kind, from, term, line, .. } = request;
        self.stalls.record_request(&request);
        if kind == RequestKind::PreVote {
            return Ok(());
        }
        self.requests += 1;
        self.record_coverage(to, &request, body);
        self.watch_request_for_second_run(&request);
        if kind == RequestKind::Snapshot {
            let server = self.server(to);
            server.sent_snapshot_max = server.sent_snapshot_max.max(Some(request.last_index));
        }
        if kind == RequestKind::Vote {
            self.on_vote_request(request)?;
        } else if !self.server(from).is_down {
            self.on_leader_request(request, body)?;
        }
        // What a server sends after its `crash` line may never have been saved.
        let server = self.server(from);
        if !server.is_down {
            server.record_sent_term(term, line);
        }
        Ok(())
    }

    fn receive(&mut self, message: &TracedMessage) -> CheckResult {
        let key = message.key();
        let matches = self.sent_messages.receive(key, message.digest());
        let Some(newest) = matches.last().copied() else {
            if self.is_raft_message(message) {
                let problem = if self.coverage.has_replies_without_id && message.id.is_some() {
                    "this message arrives, but no line shows it being sent. A reply without in_reply_to must be repeated whole \
                     in its `recv` line"
                } else {
                    "this message arrives, but no line shows it being sent"
                };
                return Err(self.unmatched_error(problem, "send"));
            }
            return Ok(());
        };
        self.message = Some(newest);
        if let SentContent::Request(request) = newest.content {
            let is_ambiguous =
                matches.iter().any(|sent| !sent.has_arrived && sent.digest != newest.digest);
            if is_ambiguous {
                let why = "two requests in flight have this msg_id; make ids unique across restarts, or repeat the \
                           whole body in `recv` lines";
                self.coverage.record_unclear(self.line, why.to_owned());
            }
            self.coverage.arrivals += 1;
            let line = self.line;
            let all_requests = self.stalls.all_requests;
            let (server, logs) = self.server_and_logs(message.to);
            server.receive(key, request, line, logs);
            if !server.is_down {
                server.requests_at_last_contact = all_requests;
                let is_stale = request.term < server.highest_sent.term;
                self.record_arrival(message.to, &request, is_stale);
                if request.kind == RequestKind::Snapshot {
                    self.record_snapshot_arrival(message.to, request.first_index - 1);
                }
            }
        }
        self.receive_replies(message, &matches);
        Ok(())
    }

    /// Whether a received message without a `send` line is a Raft message, rather than a client's.
    fn is_raft_message(&self, message: &TracedMessage) -> bool {
        let is_between_servers =
            self.servers.contains_key(&message.from) && self.servers.contains_key(&message.to);
        match &message.body {
            Body::Request(_) => true,
            Body::Reply(reply) => reply.term.is_some() || is_between_servers,
            Body::Other => is_between_servers && message.id.is_some(),
            Body::Ignored => false,
        }
    }

    /// Handles the replies that match a `recv` line. If several do, assumes that the one which confirms the most has
    /// arrived.
    fn receive_replies(&mut self, message: &TracedMessage, matches: &[SentMessage]) {
        let mut best: Option<TracedReply> = None;
        for sent in matches.iter().rev() {
            let SentContent::Reply(reply) = sent.content else { continue };
            if best.is_some_and(|best| best.supersedes(&reply)) {
                continue;
            }
            let is_newest = best.is_none();
            self.on_reply_arrival(message.to, message.from, &reply, is_newest);
            best = Some(reply);
        }
    }

    /// Handles a reply that arrives at server `id`. Several sent replies can match one `recv` line, and `is_newest`
    /// marks the newest, which is the likeliest. The others count towards majorities too, but are never cited as the
    /// cause of a bug.
    fn on_reply_arrival(&mut self, id: NameId, from: NameId, reply: &TracedReply, is_newest: bool) {
        let line = self.line;
        let all_requests = self.stalls.all_requests;
        let server = self.server(id);
        server.requests_at_last_contact = all_requests;
        server.record_received_term(reply.reply_term.unwrap_or(0), line);
        match reply.kind {
            RequestKind::PreVote => return,
            RequestKind::Vote if reply.success => self.on_vote_arrival(id, from, reply, is_newest),
            RequestKind::Vote => {}
            _ => self.on_confirmation_arrival(id, from, reply, is_newest),
        }
        if reply.kind.is_from_leader() {
            self.coverage.has_replies_to_leaders = true;
        } else {
            self.coverage.has_replies_to_candidates = true;
        }
        if is_newest {
            self.track_rejections(id, from, reply);
        }
    }

    fn unmatched_error(&self, problem: &str, event_word: &str) -> JudgingEnd {
        let limit = if self.sent_messages.has_forgotten() {
            format!(
                ". It may also be too late: the judge forgets a message after {IN_FLIGHT_MAX} newer ones"
            )
        } else {
            String::new()
        };
        JudgingEnd::Unreadable(format!(
            "{problem}; write a `{event_word}` line for every message, with the same src, dest and id, from the start of the \
             run. If each server has a file of its own, use --merge with all of them{limit}"
        ))
    }

    /// Registers a name as a server's, and checks the limit on servers.
    fn add_server(&mut self, id: NameId) -> CheckResult {
        self.server(id);
        if self.servers.len() as u64 > NODES_MAX {
            return Err(JudgingEnd::Unreadable(format!(
                "a trace may have at most {NODES_MAX} servers"
            )));
        }
        Ok(())
    }

    /// A server's facts, which are created if the name is new.
    fn server(&mut self, id: NameId) -> &mut TracedServer {
        self.servers.entry(id).or_default()
    }

    fn server_and_logs(&mut self, id: NameId) -> (&mut TracedServer, &Logs) {
        (self.servers.entry(id).or_default(), &self.logs)
    }

    /// Whether `is_enough(voters in the group, all voters)` holds for one of the sets of voters that a server may use.
    fn is_quorum(&self, id: NameId, group: &[NameId], is_enough: fn(usize, usize) -> bool) -> bool {
        let configs = &self.servers[&id].configs;
        if configs.is_empty() {
            let is_voter = |member: &&NameId| self.initial_voters().any(|voter| voter == **member);
            return is_enough(group.iter().filter(is_voter).count(), self.initial_voters().count());
        }
        configs.iter().any(|voters| {
            let in_group = group.iter().filter(|member| voters.contains(member)).count();
            is_enough(in_group, voters.len())
        })
    }

    /// The servers that did not join later. They are the voters for a server that has no `members` line.
    fn initial_voters(&self) -> impl Iterator<Item = NameId> {
        self.servers.iter().filter(|(_, server)| !server.is_newcomer).map(|(id, _)| *id)
    }

    fn is_majority(&self, id: NameId, group: &[NameId]) -> bool {
        self.is_quorum(id, group, |in_group, voters| 2 * in_group > voters)
    }

    /// Describes the members of `group` that are voters for server `id`: `2 of 5 servers (n1 and n2)`.
    fn tally_text(&self, id: NameId, group: &[NameId]) -> String {
        let initial_voters: Vec<_> = self.initial_voters().collect();
        let voters = self.servers[&id].configs.last().unwrap_or(&initial_voters);
        let counted: Vec<_> =
            voters.iter().copied().filter(|voter| group.contains(voter)).collect();
        format!("{} of {} servers ({})", counted.len(), voters.len(), self.names.list(&counted))
    }

    /// Creates a verdict on the current line, and cites that line. `offence` describes the violation, and `action`
    /// describes what the server does in this line. The server's name is put before both.
    fn verdict(&self, id: NameId, offence: &str, action: &str) -> TraceVerdict {
        self.bare_verdict(id, offence).citing(self.line, format!("{} {action}", self.names.of(id)))
    }

    /// A verdict on the current line that cites nothing yet.
    fn bare_verdict(&self, id: NameId, offence: &str) -> TraceVerdict {
        TraceVerdict {
            line: self.line,
            server: self.names.bare(id).to_owned(),
            proved: format!("{} {offence}", self.names.of(id)),
            invariant: None,
            evidence: Vec::new(),
            causes: Vec::new(),
        }
    }

    /// Adds a note on the current line. If there already is a note on `topic`, increments its count instead.
    fn add_note(&mut self, topic: &'static str, text: impl FnOnce(&Self) -> String) {
        if let Some(note) = self.notes.get_mut(topic) {
            note.times += 1;
        } else {
            self.notes.insert(topic, Note::new(self.line, text(self)));
        }
    }

    /// Like [`Self::add_note`], for something that may explain a stall.
    fn add_hint(&mut self, topic: &'static str, text: impl FnOnce(&Self) -> String) {
        self.add_note(topic, text);
        self.notes.entry(topic).and_modify(|note| note.is_hint = true);
    }

    /// All servers, with `n9` before `n10`.
    pub fn servers_by_name(&self) -> Vec<NameId> {
        let mut servers: Vec<_> = self.servers.keys().copied().collect();
        servers.sort_by_key(|id| (self.names.of(*id).len(), self.names.of(*id)));
        servers
    }

    pub fn notes(&self) -> Vec<Note> {
        self.notes
            .values()
            .cloned()
            .chain(self.refused_vote_hint())
            .chain(self.election_storm_hint())
            .chain(self.silence_notes())
            .chain(self.apply_notes())
            .collect()
    }

    pub fn totals(&self) -> Totals {
        let leaders_without_election =
            self.leaderships.keys().filter(|term| !self.winners.contains_key(term)).count();
        Totals {
            lines: self.line.order,
            servers: self.servers.len() as u64,
            requests: self.requests,
            leaders: (self.winners.len() + leaders_without_election) as u64,
            committed: self.last_commit().0.unsigned_abs(),
        }
    }
}
