//! Checks that each leader was elected, and that all its requests in a term come from one log (§5.3).

use super::accusation::Accusation;
use super::entry_indexes::MisplacedEntry;
use super::logs::Position;
use super::losses::CORRUPT_LOG_RULES;
use super::sent_messages::TracedRequest;
use super::server::UnadoptedTerm;
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::causes::LikelyCause;
use crate::judge::record::{Index, NameId, RequestBody, RequestKind, Term, TraceLine};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;

/// A term in which a server has acted as leader.
#[derive(Clone, Debug)]
pub struct ObservedLeader {
    pub leader: NameId,
    /// The lines of its first and its latest request.
    pub first_line: TraceLine,
    pub last_line: TraceLine,
    /// For each follower, the reply that confirms the most entries among those that have arrived.
    pub copies: Vec<KnownCopy>,
    /// The sender and arrival line of a reply whose match index is higher than the sender can have.
    pub overstated: Option<(NameId, TraceLine)>,
}

/// The highest match index that a leader may assume for a follower, and the line in which that reply arrived.
#[derive(Clone, Copy, Debug)]
pub struct KnownCopy {
    pub follower: NameId,
    pub index: Index,
    pub line: TraceLine,
    /// Whether the reply is a rejection, so that `index` comes only from a hint in it.
    pub is_from_rejection: bool,
    /// Whether any reply that has arrived from this follower was not a rejection. Replies to heartbeats count too.
    pub has_accepted: bool,
}

impl TraceFacts {
    /// Works out which part of the leader's log a request covers.
    pub(super) fn set_covered_range(&mut self, request: &mut TracedRequest, body: &RequestBody) {
        self.begin_leadership(request.from, request.term);
        let written_index = body.index.unwrap_or(0);
        let index_term = body.index_term.unwrap_or(0);
        let count = body.count.unwrap_or(0);
        if body.kind == RequestKind::Append {
            if begins_with_dummy_entry(body) {
                self.numbering.learn_from_append(written_index + 1, index_term, count - 1);
            } else {
                self.numbering.learn_from_append(written_index, index_term, count);
            }
        }
        let is_log_empty = body.count == Some(0)
            && written_index <= 0
            && self.logs.base(request.term) == Some(Position::EMPTY);
        request.commit =
            body.commit.map_or(0, |commit| self.numbering.commit(commit, is_log_empty));
        let index = self.numbering.index(written_index);
        let log = Position::of_leader(self.source_term(request, body));
        match body.kind {
            RequestKind::Snapshot => {
                let snapshot_end =
                    if body.index.is_some() { index } else { self.commits.committable };
                // Some programs send the entries after a snapshot along with it.
                request.first_index = snapshot_end + 1;
                request.last_index = snapshot_end + count;
                request.named_entry = Position::new(index, index_term);
                request.max_log = self.logs.prefix_through(log, request.last_index);
            }
            RequestKind::Append => {
                let last_index = (index + count).max(0);
                let last_entry = match body.entries.last().and_then(|entry| entry.term) {
                    Some(last_term) if last_term > 0 => Some(Position::new(last_index, last_term)),
                    // The last entry's term is prevLogTerm if the append has no entries, or if prevLogTerm is the
                    // leader's term.
                    _ if count == 0 || index_term == request.term => {
                        Some(Position::new(last_index, index_term))
                    }
                    _ => self.logs.entry(log, last_index),
                };
                request.named_entry = Position::new(index, index_term);
                request.first_index = last_index + 1 - count;
                request.last_index = last_index;
                request.min_log =
                    self.end_by_index_field(body).or(last_entry).unwrap_or(request.named_entry);
                request.max_log =
                    last_entry.unwrap_or_else(|| self.logs.prefix_through(log, last_index));
            }
            _ => {}
        }
    }

    /// Returns the term of the leader whose log a request was built from. That is the request's own term, unless a
    /// thread of a stale leader reads the log after a later leader has changed it. Such a request has the same effect
    /// as one from the later leader.
    fn source_term(&self, request: &TracedRequest, body: &RequestBody) -> Term {
        let server = &self.servers[&request.from];
        // Only unanswered requests count: a server that answered the later leader with its old term has not stepped
        // down.
        let has_unanswered_later_leader = server.leader_term > request.term
            && server.unanswered.iter().any(|received| received.request.term > request.term);
        let may_have_stepped_down =
            server.highest_sent.term > request.term || has_unanswered_later_leader;
        if !may_have_stepped_down {
            return request.term;
        }
        let index = self.numbering.index(body.index.unwrap_or(0));
        let named_entry = Position::new(index, body.index_term.unwrap_or(0));
        let last_entry = match body.entries.last().and_then(|entry| entry.term) {
            Some(term) if body.kind == RequestKind::Append => {
                Position::new(index + body.count.unwrap_or(0), term)
            }
            _ => named_entry,
        };
        let fits = |term: &Term| {
            let log = Position::of_leader(*term);
            !self.logs.lacks(log, named_entry) && !self.logs.lacks(log, last_entry)
        };
        if fits(&request.term) {
            return request.term;
        }
        let later_terms = request.term + 1..;
        let followed_terms = server.leader_terms.range(later_terms.clone()).copied();
        let won_terms = server
            .campaigns
            .range(later_terms)
            .filter(|(_, campaign)| campaign.has_won)
            .map(|(term, _)| *term);
        followed_terms.chain(won_terms).rfind(fits).unwrap_or(request.term)
    }

    /// Begins a leadership at a term's first request, if the server may have been elected.
    fn begin_leadership(&mut self, id: NameId, term: Term) {
        if self.leaderships.contains_key(&term) || !self.may_lead(id, term) {
            return;
        }
        match self.servers[&id].campaigns.get(&term).filter(|campaign| campaign.has_won) {
            Some(campaign) if self.logs.base(term) != Some(campaign.last_entry) => {
                self.set_base(term, campaign.last_entry);
            }
            Some(_) => {}
            None => self.logs.forget_base(term),
        }
        let line = self.line;
        self.leaderships.insert(
            term,
            ObservedLeader {
                leader: id,
                first_line: line,
                last_line: line,
                copies: Vec::new(),
                overstated: None,
            },
        );
    }

    /// Whether a server has won a term, or may have won it without messages: as the only voter, or before the trace began.
    fn may_lead(&self, id: NameId, term: Term) -> bool {
        let server = &self.servers[&id];
        let may_predate_trace =
            server.start.is_none() && server.first_term.is_none_or(|first| first == term);
        let has_won = server.campaigns.get(&term).is_some_and(|campaign| campaign.has_won);
        has_won || (term > 0 && (may_predate_trace || server.may_be_sole_voter(id)))
    }

    /// Records the log with which the leader of a term was elected.
    pub(super) fn set_base(&mut self, term: Term, base: Position) {
        self.logs.set_base(term, base);
        // Entries whose leader the trace does not show may have been committed long ago.
        let unseen = self.logs.unseen_prefix(base);
        self.commits.has_unseen_entries |= unseen != Position::EMPTY;
        self.commits.allow_up_to(unseen.index, self.line);
    }

    /// Checks an append, a heartbeat or a snapshot that a server sends.
    pub(super) fn on_leader_request(
        &mut self,
        request: TracedRequest,
        body: &RequestBody,
    ) -> CheckResult {
        let TracedRequest { from: id, term, line, .. } = request;
        match self.leaderships.get_mut(&term) {
            Some(leadership) if leadership.leader == id => leadership.last_line = line,
            _ => return Err(self.accuse_second_leader(id, term)),
        }
        if self.leaderships[&term].first_line == line {
            self.check_completeness(id, term)?;
        }
        let source_term = self.source_term(&request, body);
        if source_term != term {
            self.add_note("later log", |facts| {
                format!(
                    "{} still acts as the leader of term {term}, with the log that it has from term {source_term}. That does \
                     no harm here, but check newer-term-steps-down",
                    facts.names.of(id)
                )
            });
            return Ok(());
        }
        self.check_named_entry(&request)?;
        // A snapshot does not say where its entries begin.
        if request.kind == RequestKind::Append
            && let Err(end) = self.check_entries(&request, body)
        {
            self.record_unclear_entry_indexes(body);
            return Err(end);
        }
        let server = self.server(id);
        let may_have_restarted = server
            .campaigns
            .get(&term)
            .is_none_or(|campaign| server.restart_after(campaign.line).is_some());
        // A higher term alone deletes no entries, so a request that is sent late still counts.
        if !server.has_leader_after(term) && server.start.is_none_or(|_| !may_have_restarted) {
            server.record_sent_log(request.min_log, line);
        }
        let commit = if request.kind == RequestKind::Snapshot { 0 } else { request.commit };
        self.announce_commit(id, term, commit)
    }

    fn accuse_second_leader(&self, id: NameId, term: Term) -> JudgingEnd {
        let leadership = match self.leaderships.get(&term) {
            Some(leadership) if self.may_lead(id, term) => leadership,
            _ => return self.accuse_unelected_leader(id, term),
        };
        let action = format!("acts as the leader of term {term}");
        let rival = self.names.of(leadership.leader);
        let verdict = self
            .verdict(id, &format!("and {rival} both lead term {term}"), &action)
            .citing(leadership.first_line, format!("{rival} {action}"))
            .violating(Invariant::ElectionSafety);
        let verdict = self.blame_wiped_vote(verdict, term).blaming(self.members_rules()).blaming([
            Rule::Majority,
            Rule::OneVotePerTerm,
            Rule::VoteSurvivesCrash,
            Rule::AliveOrNot,
        ]);
        Accusation::certain(verdict).into()
    }

    /// Looks for a server that voted in `term`, lost its disk, and voted for another candidate. If there is one, blames
    /// its restart.
    fn blame_wiped_vote(&self, verdict: TraceVerdict, term: Term) -> TraceVerdict {
        for (&voter, server) in &self.servers {
            if let Some(first) = server.wiped_votes.get(&term)
                && let Some(second) = server.votes.get(&term)
                && first.candidate != second.candidate
            {
                let mut verdict = verdict;
                for vote in [first, second] {
                    let name = self.names.of(voter);
                    let candidate = self.names.of(vote.candidate);
                    verdict = verdict
                        .citing(vote.line, format!("{name} votes for {candidate} in term {term}"));
                }
                return self.blame_restart(verdict, voter, first.line, &[Rule::VoteSurvivesCrash]);
            }
        }
        verdict
    }

    fn check_named_entry(&self, request: &TracedRequest) -> CheckResult {
        let TracedRequest { from: id, term, named_entry, kind, .. } = *request;
        if !self.logs.lacks(Position::of_leader(term), named_entry) {
            return Ok(());
        }
        let entry = self.numbering.entry(named_entry);
        let action = match kind {
            RequestKind::Snapshot => format!("sends a snapshot up to {entry}"),
            _ => format!("sends an append that follows {entry}"),
        };
        let likeliest_cause = if kind == RequestKind::Snapshot && named_entry.term <= term {
            Some(Invariant::SnapshotExact.into())
        } else {
            None
        };
        Err(self.accuse_of_foreign_entry(id, term, named_entry, &action, likeliest_cause))
    }

    fn check_entries(&mut self, request: &TracedRequest, body: &RequestBody) -> CheckResult {
        let TracedRequest { from: id, term, first_index, .. } = *request;
        let log = Position::of_leader(term);
        for (entry, index) in body.entries.iter().zip(first_index..) {
            if index <= 0 {
                continue;
            }
            let position = match entry.term {
                Some(entry_term) if entry_term > 0 => {
                    let position = Position::new(index, entry_term);
                    if self.logs.lacks(log, position) {
                        let action = format!("sends {}", self.numbering.entry(position));
                        return Err(self.accuse_of_foreign_entry(id, term, position, &action, None));
                    }
                    Some(position)
                }
                _ => self.logs.entry(log, index),
            };
            let Some(position) = position else { continue };
            let Some(command) = entry.command else { continue };
            let (first_command, first_line) =
                self.commits.record_command(position, command, self.line);
            if first_command != command {
                self.check_misplaced_entry(id, position, first_line)?;
                let verdict = self.changed_command_verdict(id, term, position, first_line);
                return Err(Accusation::certain(self.blame_corrupt_log(verdict, id, term)).into());
            }
            let prev_index = body.index.unwrap_or(0);
            let expected_index = prev_index + 1 + (index - first_index);
            if first_line == self.line
                && let Some(own_index) = entry.index
                && own_index > 0
                && own_index != expected_index
            {
                let misplaced = MisplacedEntry { sender: id, own_index, prev_index };
                self.commits.misplaced.insert((position.index, position.term), misplaced);
            }
        }
        Ok(())
    }

    /// The verdict on a leader that sends an entry with a different command than it had in an earlier line.
    fn changed_command_verdict(
        &self,
        id: NameId,
        term: Term,
        position: Position,
        first_line: TraceLine,
    ) -> TraceVerdict {
        let entry = self.numbering.entry(position);
        let offence = format!("sends a different command as {entry} than was sent before");
        let verdict = self
            .verdict(id, &offence, &format!("sends {entry} with a different command"))
            .violating(Invariant::LogMatching);
        self.blame_restart_as_leader(verdict, id, term)
            .blaming([Invariant::LogMatching])
            .blaming([Rule::LeaderKeepsItsLog])
            .citing(first_line, format!("{entry} is sent for the first time"))
    }

    /// The verdict on a leader that names an entry which is not in its log.
    fn accuse_of_foreign_entry(
        &self,
        id: NameId,
        term: Term,
        entry: Position,
        action: &str,
        likeliest_cause: Option<LikelyCause>,
    ) -> JudgingEnd {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        if entry.term > term {
            let offence =
                format!("acts as the leader of term {term} with an entry from term {}", entry.term);
            let verdict = self.verdict(id, &offence, &format!("{action}, in term {term}"));
            let verdict = self.cite_higher_term(verdict, id, term);
            let verdict =
                self.blame_corrupt_log(verdict.blaming([Rule::NewerTermStepsDown]), id, term);
            return Accusation::certain(verdict).into();
        }
        let contrast = match self.logs.entry(Position::of_leader(term), entry.index) {
            Some(actual) => {
                format!(", but its log of term {term} has {}", self.numbering.entry(actual))
            }
            None => String::new(),
        };
        let offence = format!(
            "names an entry that it did not have as leader: {}{contrast}",
            self.numbering.entry(entry)
        );
        let mut verdict =
            self.blame_restart_as_leader(self.verdict(id, &offence, action), id, term);
        if server.unadopted_term.is_some_and(|unadopted| unadopted.reply.term == term) {
            verdict = self.cite_higher_term(verdict, id, term).blaming([Rule::NewerTermStepsDown]);
        }
        verdict = verdict.blaming(likeliest_cause);
        if let Some(campaign) = server.campaigns.get(&term) {
            let text = format!(
                "{name} asks for votes in term {term} with {}",
                self.numbering.log(campaign.last_entry)
            );
            verdict = verdict.citing(campaign.line, text);
        }
        let verdict = verdict
            .blaming([Rule::LeaderKeepsItsLog])
            .blaming_if(server.leader_term > term, [Rule::NewerTermStepsDown]);
        Accusation::certain(self.blame_corrupt_log(verdict, id, term)).into()
    }

    /// Cites the message that should have ended a server's leadership of a term.
    fn cite_higher_term(&self, verdict: TraceVerdict, id: NameId, term: Term) -> TraceVerdict {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        if let Some(UnadoptedTerm { kind, request, reply }) = server.unadopted_term
            && reply.term == term
        {
            let noun = if kind == RequestKind::Snapshot { "a snapshot" } else { "an append" };
            return verdict
                .citing(request.line, format!("{noun} of term {} reaches {name}", request.term))
                .suspecting(reply.line, format!("{name} answers it, and is still in term {term}"));
        }
        let received = server.highest_received;
        if received.term <= term {
            return verdict;
        }
        verdict.citing(received.line, format!("a message of term {} reaches {name}", received.term))
    }

    /// Blames a restart since the server began to lead `term`. A server that leads the same term again after a restart
    /// has lost its term, or at least its log.
    fn blame_restart_as_leader(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        term: Term,
    ) -> TraceVerdict {
        let rules = [Rule::TermSurvivesCrash, Rule::LogSurvivesCrash];
        self.blame_restart(verdict, id, self.leaderships[&term].first_line, &rules)
    }

    /// Adds the mistakes that give a server a log which no leader ever had.
    fn blame_corrupt_log(&self, verdict: TraceVerdict, id: NameId, term: Term) -> TraceVerdict {
        let server = &self.servers[&id];
        let campaign = server.campaigns.get(&term);
        let has_restarted =
            campaign.is_some_and(|campaign| server.restart_after(campaign.line).is_some());
        verdict
            .blaming_if(has_restarted, [Rule::TermSurvivesCrash, Rule::LogSurvivesCrash])
            .blaming(CORRUPT_LOG_RULES)
            .blaming([Rule::CampaignRaisesTerm])
    }
}

/// Whether an append begins with the dummy entry that some programs keep before the first one.
fn begins_with_dummy_entry(body: &RequestBody) -> bool {
    let is_dummy = |term: Option<Term>| term.is_some_and(|term| term <= 0);
    is_dummy(body.index_term) && body.entries.first().is_some_and(|entry| is_dummy(entry.term))
}
