//! Detects runs that stop making progress. Messages do not show timers or locks, so this gives facts and hints, but never a
//! verdict.

use super::TraceFacts;
use super::commits::Commits;
use super::sent_messages::{TracedReply, TracedRequest};
use super::server::{Refusal, UnansweredRequest};
use crate::judge::record::{Index, NameId, RequestKind, Term, TraceLine};
use crate::judge::report::{Evidence, Note, StallFacts};
use crate::raft::node::event::words::count;
use std::collections::BTreeMap;

/// A run has stalled if it ends with this many requests per server that lead to no commit.
const STALLED_REQUESTS_PER_SERVER: u64 = 10;
const LEADERS_MAX: usize = 5;
const REJECTIONS_FOR_HINT: u64 = 20;
/// This many unanswered requests at the end of a run trigger a note. Correct servers reach this too, so it proves
/// nothing.
const UNANSWERED_FOR_NOTE: u64 = 10;
const ELECTIONS_FOR_HINT: u64 = 10;
/// This many elections without a commit count as a stall, even if no leader has anything to commit. Election tests
/// cause up to about 20 on purpose.
const ELECTIONS_FOR_STALL: u64 = 50;

#[derive(Debug, Default)]
pub struct Stalls {
    /// The highest index that a server has announced as committed or applied, and the first line that did.
    pub(super) commit_index: Index,
    commit_line: Option<TraceLine>,
    /// How many requests were sent since then.
    requests: u64,
    /// How many of `requests` were vote or pre-vote requests sent since a leader last received a success reply.
    vote_requests: u64,
    /// How many of `requests` cover entries beyond `commit_index`.
    uncommitted_requests: u64,
    /// For each follower, the rejections in a row that its leader has seen.
    rejections: BTreeMap<NameId, RejectionStreak>,
    /// For each server, the last vote that it refused although the candidate's log was at least as up to date.
    refused_votes: BTreeMap<NameId, RefusedVote>,
    /// For each server, the requests that have reached it while it was up, since its last reply or its start.
    unanswered: BTreeMap<NameId, Unanswered>,
    /// How many requests were sent in the whole run.
    pub(super) all_requests: u64,
    leader_request_line: TraceLine,
    /// Whether any server has replied to a heartbeat. Some programs never do.
    answers_heartbeats: bool,
    /// Whether the program is single-threaded and answers each request at once or never, so that it cannot deadlock.
    is_synchronous: bool,
    elections: Elections,
}

/// The elections since the last commit in which a majority could reach one another.
#[derive(Debug, Default)]
struct Elections {
    count: u64,
    first_term: Term,
    last_line: TraceLine,
    /// The highest term in which a vote request has arrived, and the senders and receivers of that term's requests.
    term: Term,
    participants: Vec<NameId>,
}

#[derive(Clone, Copy, Debug)]
struct RefusedVote {
    line: TraceLine,
    term: Term,
    candidate: NameId,
}

#[derive(Clone, Copy, Debug, Default)]
struct Unanswered {
    first_line: TraceLine,
    count: u64,
    heartbeats: u64,
}

#[derive(Clone, Copy, Debug)]
struct RejectionStreak {
    term: Term,
    count: u64,
    /// The prevLogIndex of the first rejected append.
    first_prev: Index,
    /// The line in which the latest rejection arrived.
    line: TraceLine,
}

impl Stalls {
    pub(super) fn record_request(&mut self, request: &TracedRequest) {
        self.requests += 1;
        self.all_requests += 1;
        if request.kind.is_from_leader() {
            self.leader_request_line = request.line;
        } else {
            self.vote_requests += 1;
        }
        if request.last_index > self.commit_index {
            self.uncommitted_requests += 1;
        }
    }

    pub(super) fn record_reply(&mut self, request: &TracedRequest, is_synchronous: bool) {
        self.answers_heartbeats |= is_heartbeat(request);
        self.is_synchronous |= is_synchronous;
    }

    /// Resets a server's count of unanswered requests, after it has replied or started.
    pub(super) fn reset_unanswered(&mut self, id: NameId) {
        if let Some(unanswered) = self.unanswered.get_mut(&id) {
            *unanswered = Unanswered::default();
        }
    }

    pub(super) fn record_commit(&mut self, index: Index, line: TraceLine) {
        if index > self.commit_index {
            self.commit_index = index;
            self.commit_line = Some(line);
            self.requests = 0;
            self.vote_requests = 0;
            self.uncommitted_requests = 0;
            self.elections.count = 0;
        }
    }
}

/// Whether a request is a heartbeat, or an append without entries.
fn is_heartbeat(request: &TracedRequest) -> bool {
    matches!(request.kind, RequestKind::Append | RequestKind::Heartbeat) && !request.has_entries()
}

impl TraceFacts {
    /// Records a request that reaches a running server. `is_stale` means that the server is already in a higher term.
    pub(super) fn record_arrival(&mut self, id: NameId, request: &TracedRequest, is_stale: bool) {
        // Many programs ignore stale requests and pre-votes.
        if !is_stale && request.kind != RequestKind::PreVote {
            let unanswered = self.stalls.unanswered.entry(id).or_default();
            if unanswered.count == 0 {
                unanswered.first_line = self.line;
            }
            unanswered.count += 1;
            unanswered.heartbeats += u64::from(is_heartbeat(request));
        }
        if request.kind == RequestKind::Vote && request.term >= self.stalls.elections.term {
            self.count_election(request.term, [request.from, id]);
        }
    }

    fn count_election(&mut self, term: Term, sender_and_receiver: [NameId; 2]) {
        let majority = self.initial_voters().count() / 2 + 1;
        let elections = &mut self.stalls.elections;
        if term > elections.term {
            elections.term = term;
            elections.participants.clear();
        }
        for id in sender_and_receiver {
            if elections.participants.contains(&id) {
                continue;
            }
            elections.participants.push(id);
            if elections.participants.len() == majority {
                if elections.count == 0 {
                    elections.first_term = term;
                }
                elections.count += 1;
                elections.last_line = self.line;
            }
        }
    }

    /// A hint if one election follows another, although the servers can reach one another.
    pub(super) fn election_storm_hint(&self) -> Option<Note> {
        let Elections { count, first_term, last_line, term, .. } = self.stalls.elections;
        if count < ELECTIONS_FOR_HINT || self.has_hanging_server() {
            return None;
        }
        let won = self.winners.range(first_term..).count() as u64;
        let advice = if 2 * won >= count {
            "Leaders do not last: each heartbeat must reset the election timer, and come several times per timeout \
             (heartbeats-keep-followers)"
        } else {
            "Most have no winner: the election timeout must be random each time, and much longer than a round trip \
             (random-timeouts)"
        };
        let text = format!(
            "{count} elections follow one another without a commit, from term {first_term} to {term}. {advice}"
        );
        Some(Note { line: last_line, text, times: 1, is_hint: true })
    }

    /// Counts a follower's rejections in a row, and adds a hint if its leader backs off too slowly or not at all.
    pub(super) fn track_rejections(
        &mut self,
        leader: NameId,
        follower: NameId,
        reply: &TracedReply,
    ) {
        let TracedReply { kind, term, named_entry, success, .. } = *reply;
        if success && kind.is_from_leader() {
            self.stalls.vote_requests = 0;
        }
        if kind != RequestKind::Append {
            return;
        }
        if success {
            self.stalls.rejections.remove(&follower);
            return;
        }
        if reply.reply_term != Some(term) {
            return;
        }
        let prev = named_entry.index;
        let line = self.line;
        let streak =
            match self.stalls.rejections.get(&follower).filter(|streak| streak.term == term) {
                // The leader sent this append before the previous rejection arrived, so it had no chance to back off.
                Some(streak) if reply.request_line < streak.line => return,
                Some(streak) => RejectionStreak { count: streak.count + 1, line, ..*streak },
                None => RejectionStreak { term, count: 1, first_prev: prev, line },
            };
        self.stalls.rejections.insert(follower, streak);
        if streak.count != REJECTIONS_FOR_HINT {
            return;
        }
        let (topic, behaviour) = if prev >= streak.first_prev {
            ("stays", "has not gone back (next-backs-off)")
        } else if streak.first_prev.abs_diff(prev) <= REJECTIONS_FOR_HINT {
            ("creeps", "goes back only one entry at a time")
        } else {
            return;
        };
        self.add_hint(topic, |facts| {
            let leader = facts.names.of(leader);
            let follower = facts.names.of(follower);
            format!(
                "{follower} has rejected {REJECTIONS_FOR_HINT} appends in a row, and {leader} {behaviour}"
            )
        });
    }

    /// Remembers a vote that was refused for no visible reason, for [`Self::refused_vote_hint`].
    pub(super) fn record_refused_vote(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
        reply: &TracedReply,
    ) {
        let server = &self.servers[&id];
        let TracedRequest { from: candidate, term, named_entry: candidate_log, .. } =
            received.request;
        let may_have_better_log =
            server.possible_logs().any(|log| log.is_more_up_to_date(candidate_log));
        let has_voted_in = |term| server.votes.contains_key(&term);
        let earlier = self.stalls.refused_votes.get(&id);
        let keeps_earlier =
            earlier.is_some_and(|earlier| earlier.term + 1 < term && !has_voted_in(earlier.term));
        let is_current = reply.reply_term == Some(term) && server.leader_term < term;
        if is_current && !has_voted_in(term) && !may_have_better_log && !keeps_earlier {
            self.stalls.refused_votes.insert(id, RefusedVote { line: self.line, term, candidate });
        }
    }

    /// Returns a hint about a vote that was refused for no visible reason. This is decided only at the end of the
    /// trace, because the server may have voted for itself and logged its own vote request later.
    pub(super) fn refused_vote_hint(&self) -> Option<Note> {
        let mut refused_votes = self.stalls.refused_votes.iter();
        let (id, &RefusedVote { line, term, candidate }) = refused_votes
            .find(|(id, refused)| !self.servers[id].votes.contains_key(&refused.term))?;
        let name = self.names.of(*id);
        let candidate = self.names.of(candidate);
        let text = format!(
            "{name} refuses to vote for {candidate} in term {term}, although no line shows another vote or a better log \
             (vote-cleared-in-new-term, equal-logs-suffice)"
        );
        Some(Note { line, text, times: 1, is_hint: true })
    }

    /// A note for each server that has stopped answering.
    pub(super) fn silence_notes(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        let waiting = self.stalls.unanswered.values();
        let ignores_heartbeats = !self.stalls.answers_heartbeats
            && waiting.filter(|unanswered| unanswered.heartbeats > 1).count() > 1;
        for (id, &Unanswered { first_line, count, heartbeats }) in &self.stalls.unanswered {
            let ignored_heartbeats = if ignores_heartbeats { heartbeats } else { 0 };
            if count - ignored_heartbeats < UNANSWERED_FOR_NOTE {
                continue;
            }
            let mut text = format!(
                "{} has answered none of {count} requests since line {}",
                self.names.of(*id),
                first_line.number
            );
            // If the server has since sent a higher term, or has no threads, it probably ignores the requests on
            // purpose.
            let may_hang =
                !self.stalls.is_synchronous && self.servers[id].highest_sent.line < first_line;
            if may_hang {
                text.push_str("; if it has threads, look for a lock that is held");
            }
            notes.push(Note { is_hint: !may_hang, ..Note::new(first_line, text) });
        }
        notes
    }

    fn has_hanging_server(&self) -> bool {
        self.silence_notes().iter().any(|note| !note.is_hint)
    }

    /// Returns the highest committed index, and the line that shows it. An index that replies have made committable,
    /// but that no server has announced, counts only until a leader sends another request: the leader may never have
    /// committed it.
    pub(super) fn last_commit(&self) -> (Index, Option<TraceLine>) {
        let Commits { committable, committable_at, .. } = self.commits;
        let is_recent = committable_at > Some(self.stalls.leader_request_line);
        if committable > self.stalls.commit_index && is_recent {
            (committable, committable_at)
        } else {
            (self.stalls.commit_index, self.stalls.commit_line)
        }
    }

    pub fn progress(&self) -> StallFacts {
        let (commit_index, commit_line) = self.last_commit();
        let requests = count(self.stalls.requests, "RPC", "RPCs");
        let written_index = self.numbering.written(commit_index);
        let mut summary = match commit_line {
            None => format!("no server announces a commit or applies an entry, in {requests}"),
            Some(_) if commit_index > self.stalls.commit_index => format!(
                "the replies that have reached a leader let it commit #{written_index}, and it sends nothing after that"
            ),
            Some(_) => format!(
                "#{written_index} is the last entry that a server announces as committed or applies; {requests} after that"
            ),
        };
        if self.commits.committable > commit_index {
            summary = format!(
                "{summary}. Given the replies that have reached a leader, at most #{} can be committed",
                self.numbering.written(self.commits.committable)
            );
        }
        let servers = self.servers_by_name();
        let fruitless_requests = self.stalls.vote_requests.max(self.stalls.uncommitted_requests);
        let stall_threshold = STALLED_REQUESTS_PER_SERVER * servers.len().max(1) as u64;
        let is_fruitless = fruitless_requests >= stall_threshold
            || self.stalls.elections.count >= ELECTIONS_FOR_STALL;
        StallFacts {
            has_stalled: is_fruitless
                && (self.is_majority_in_contact() || self.has_hanging_server()),
            since: commit_line,
            summary,
            leaders: self.leaders_since(commit_line.unwrap_or_default()),
            refusals: servers.into_iter().map(|id| self.last_refusal(id)).collect(),
        }
    }

    /// Whether messages have reached a majority during the later half of the requests since the last commit. If not, the
    /// run ends with the network cut, as some tests do, and no Raft could commit.
    fn is_majority_in_contact(&self) -> bool {
        let halfway = self.stalls.all_requests - self.stalls.requests / 2;
        let is_in_contact = |id: &NameId| self.servers[id].requests_at_last_contact >= halfway;
        let in_contact: Vec<_> = self.servers.keys().copied().filter(is_in_contact).collect();
        in_contact.iter().any(|id| self.is_majority(*id, &in_contact))
    }

    /// The latest leaders that were active at or after a line. If there are none, the last leader before it.
    fn leaders_since(&self, line: TraceLine) -> Vec<Evidence> {
        let mut leaderships: Vec<_> = self
            .leaderships
            .iter()
            .filter(|(_, leadership)| leadership.last_line >= line)
            .collect();
        if leaderships.is_empty() {
            leaderships.extend(self.leaderships.last_key_value());
        }
        let skipped = leaderships.len().saturating_sub(LEADERS_MAX);
        let mut evidence = Vec::new();
        for (term, leadership) in &leaderships[skipped..] {
            let name = self.names.of(leadership.leader);
            let skipped_text = if evidence.is_empty() && skipped > 0 {
                format!(", after {skipped} more leaders")
            } else {
                String::new()
            };
            let confirmations = leadership.copies.iter().filter(|copy| copy.has_accepted);
            let followers: Vec<_> = confirmations.map(|copy| copy.follower).collect();
            let text = format!(
                "{name} begins to lead term {term}{skipped_text}; it gets confirmations from {}",
                self.names.list(&followers)
            );
            evidence.push(Evidence { line: leadership.first_line, text, is_suspect: false });
        }
        evidence
    }

    fn last_refusal(&self, id: NameId) -> (Option<TraceLine>, String) {
        let name = self.names.of(id);
        let Some(Refusal { line, to, reply }) = self.servers[&id].last_refusal else {
            return (None, format!("{name} never refuses anything"));
        };
        let to = self.names.of(to);
        let term = reply.term;
        let log = self.numbering.log(reply.named_entry);
        let action = match reply.kind {
            RequestKind::PreVote => format!("refuses {to} a pre-vote"),
            RequestKind::Vote => {
                format!("refuses to vote in term {term} for {to}, which has {log}")
            }
            RequestKind::Append => {
                format!("rejects {to}'s append of term {term}, which needs {log}")
            }
            _ => format!("rejects a heartbeat of term {term} from {to}"),
        };
        let higher_term = match reply.higher_term() {
            Some(term) => format!("; it is in term {term}"),
            None => String::new(),
        };
        (Some(line), format!("{name} {action}{higher_term}"))
    }
}
