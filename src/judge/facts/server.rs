//! Tracks what the trace proves about one server: its term, its votes, and two bounds on its log.
//!
//! The *floor* is the log that the server must have: the entries that it confirmed, except those that a later leader
//! may have replaced. The *ceiling* is the set of logs that it may have, given the entries that it received and that
//! were not replaced.

use super::logs::{Logs, Position};
use super::sent_messages::{TracedReply, TracedRequest};
use crate::judge::record::{Index, NameId, RequestKind, Term, TraceLine, ValueHash};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The most unanswered requests that are tracked. The judge assumes that an older one may take effect at any time.
const UNANSWERED_MAX: usize = 64;
/// How many steps that may have deleted entries are remembered.
const SUSPECTS_MAX: usize = 64;
const REPEATS_MAX: usize = 64;
/// A ceiling with this many logs is no longer used as a bound.
const CEILING_MAX: usize = 64;
/// The most sets of voters that are kept. A `members` line may precede the moment at which the change takes effect, so the
/// previous sets remain valid.
const CONFIGS_MAX: usize = 3;

/// A term, and the line that showed it.
#[derive(Clone, Copy, Debug, Default)]
pub struct TermAtLine {
    pub term: Term,
    pub line: TraceLine,
}

/// How a server has shown that it has a log.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Proof {
    /// It accepted an append.
    #[default]
    Confirmed,
    /// It sent an append as leader.
    Sent,
    /// It committed the last entry as leader, and needed its own copy for the majority.
    Committed,
    Applied,
    /// It named the last entry in a vote request.
    Campaigned,
}

/// A log that a server must hold.
#[derive(Clone, Copy, Debug, Default)]
pub struct Floor {
    pub log: Position,
    /// The line that proves it.
    pub line: TraceLine,
    /// The log that the server showed in `line`. `log` is a prefix of it: a later leader may have replaced
    /// the rest.
    pub proved_log: Position,
    /// The server had `proved_log` at some moment between `since` and `line`.
    pub since: TraceLine,
    pub proof: Proof,
    /// Whether these entries may have replaced conflicting ones.
    pub had_conflict: bool,
}

impl Floor {
    /// A floor that one line proves.
    pub fn shown(log: Position, line: TraceLine, proof: Proof) -> Self {
        Self { log, line, proved_log: log, since: line, proof, had_conflict: false }
    }
}

/// A request that has arrived. It takes effect at some moment before its reply.
#[derive(Clone, Copy, Debug)]
pub struct UnansweredRequest {
    pub key: ValueHash,
    pub request: TracedRequest,
    pub line: TraceLine,
    /// These begin as copies of the server's fields. They are lower bounds on its term and its log until it replies.
    pub highest_sent: TermAtLine,
    pub floor: Floor,
    /// Whether a reply without an id may already have answered this request, so that a different one is still waiting.
    pub is_uncertain: bool,
}

/// A step that may have deleted entries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Suspect {
    Restart,
    /// The server accepted an append that ends at this index.
    Append(Index),
    /// The server rejected an append with this prevLogIndex.
    Rejection(Index),
    Snapshot(Index),
}

#[derive(Clone, Copy, Debug)]
pub struct Vote {
    pub candidate: NameId,
    pub line: TraceLine,
    /// The candidate had won already, and the server had heard from it as leader.
    pub is_for_leader: bool,
}

/// A vote for another server.
#[derive(Clone, Copy, Debug)]
pub struct Grant {
    pub request: TracedRequest,
    /// The floor that the request had while it waited.
    pub floor: Floor,
    /// The lines of the request's arrival and of the reply.
    pub arrival: TraceLine,
    pub line: TraceLine,
}

/// A reply that lets the leader of `term` raise the sender's match index to `index`.
#[derive(Clone, Copy, Debug)]
pub struct Confirmation {
    pub term: Term,
    pub index: Index,
    pub line: TraceLine,
}

/// An accepted append with entries that the server had already.
#[derive(Clone, Copy, Debug)]
pub struct Repeat {
    pub line: TraceLine,
    pub first_index: Index,
    pub last_index: Index,
    /// The log's last index before this append.
    pub old_last_index: Index,
}

impl Repeat {
    /// The number of entries in the append that the server already had.
    pub fn overlap(&self) -> Index {
        self.last_index.min(self.old_last_index) - self.first_index + 1
    }

    /// The index that the entry for `index` would get if the server wrongly added the whole append to the end of its
    /// log.
    pub fn duplicate_index(&self, index: Index) -> Option<Index> {
        if (self.first_index..=self.last_index).contains(&index) {
            Some(self.old_last_index + 1 + index - self.first_index)
        } else {
            None
        }
    }
}

/// A server's attempt to be elected.
#[derive(Clone, Debug, Default)]
pub struct Campaign {
    pub line: TraceLine,
    /// The last log entry in its vote requests.
    pub last_entry: Position,
    /// The first arrival of each vote.
    pub votes: Vec<(NameId, TraceLine)>,
    /// Votes that arrived again.
    pub repeated_votes: Vec<(NameId, TraceLine)>,
    pub has_won: bool,
    /// The vote that it has since given to a rival.
    pub vote_for_rival: Option<Vote>,
}

/// A `start` line.
#[derive(Clone, Copy, Debug)]
pub struct Start {
    pub line: TraceLine,
    /// Whether the server had run before this line.
    pub is_restart: bool,
}

/// A leader's request that a server answered with a lower term, instead of adopting the leader's.
#[derive(Clone, Copy, Debug)]
pub struct UnadoptedTerm {
    pub kind: RequestKind,
    /// The request's term, and the line in which it arrived.
    pub request: TermAtLine,
    pub reply: TermAtLine,
}

/// A reply that refuses a vote or rejects an append.
#[derive(Clone, Copy, Debug)]
pub struct Refusal {
    pub line: TraceLine,
    pub to: NameId,
    pub reply: TracedReply,
}

#[derive(Debug, Default)]
pub struct TracedServer {
    /// The latest `start` line.
    pub start: Option<Start>,
    pub is_down: bool,
    /// The highest term in which it has sent anything.
    pub highest_sent: TermAtLine,
    /// The first term in which it has sent anything.
    pub first_term: Option<Term>,
    /// The highest term of any message that has reached it.
    pub highest_received: TermAtLine,
    /// The highest term whose leader has reached it.
    pub leader_term: Term,
    /// The terms whose leaders have reached it.
    pub leader_terms: BTreeSet<Term>,
    /// The highest index of any snapshot that was sent to it.
    pub sent_snapshot_max: Option<Index>,
    /// The last request of a leader that it has answered with a lower term than the request's.
    pub unadopted_term: Option<UnadoptedTerm>,
    /// The last append that it accepted.
    pub last_accepted: TermAtLine,
    /// The lowest and the highest term in which it has asked or was asked for a vote.
    pub election_terms: Option<(Term, Term)>,
    pub votes: BTreeMap<Term, Vote>,
    /// The latest `start` line that says `wiped`, and the votes that the server lost in such restarts.
    pub wiped_at: Option<TraceLine>,
    pub wiped_votes: BTreeMap<Term, Vote>,
    pub campaigns: BTreeMap<Term, Campaign>,
    /// The latest granted vote, and the latest successful append reply, that arrived after it had left the request's term.
    pub late_vote: Option<TermAtLine>,
    pub late_confirmation: Option<TermAtLine>,
    pub floor: Floor,
    /// The floor without a leader's own entries, which it may send before it saves them.
    pub saved_floor: Floor,
    /// The last entry that it has applied since it started, and the last one that it has committed with its own saved copy.
    /// No leader replaces these.
    pub applied_floor: Floor,
    pub committed_floor: Floor,
    /// The request that it last granted a vote to, for as long as later lines can show the log that it voted with.
    pub open_grant: Option<Grant>,
    /// Its log is a prefix of one of these, apart from entries whose leader the trace does not show.
    pub ceiling: Vec<Position>,
    /// The latest accepted append that ruled out one of the logs in `ceiling`.
    pub last_narrowing: TermAtLine,
    /// An upper bound on its commit index, and so on the last index of its snapshot.
    pub commit_max: Index,
    pub unanswered: VecDeque<UnansweredRequest>,
    pub suspects: VecDeque<(TraceLine, Suspect)>,
    pub repeats: VecDeque<Repeat>,
    /// Of its replies to the leader with the highest term, the one that confirms the most entries.
    pub best_confirmation: Option<Confirmation>,
    /// The server's latest success reply to entries from a stale term: the reply's line, and the log that the server
    /// has if it did store them.
    pub stale_success: Option<(TraceLine, Position)>,
    /// The line in which it rejected an append that matches its log, without being accused. A second such rejection is
    /// suspicious.
    pub tolerated_rejection_at: Option<TraceLine>,
    /// Its latest sets of voters; none if the trace names none.
    pub configs: Vec<Vec<NameId>>,
    /// Whether the server joined later: its first `members` line did not list it as a voter.
    pub is_newcomer: bool,
    /// Whether an accepted append may have replaced conflicting entries.
    pub had_conflict: bool,
    pub last_refusal: Option<Refusal>,
    /// How many requests all servers had sent when a message last reached this one.
    pub requests_at_last_contact: u64,
}

impl TracedServer {
    /// The line of the server's latest restart, if that comes after `line`.
    pub fn restart_after(&self, line: TraceLine) -> Option<TraceLine> {
        let start = self.start?;
        if start.is_restart && start.line > line { Some(start.line) } else { None }
    }

    pub fn has_restarted(&self) -> bool {
        let start_of_trace = TraceLine::default();
        self.restart_after(start_of_trace).is_some()
    }

    pub fn has_started_since(&self, line: TraceLine) -> bool {
        self.start.is_some_and(|start| start.line >= line)
    }

    pub fn record_confirmation(&mut self, new: Confirmation) {
        if self.best_confirmation.is_none_or(|old| (old.term, old.index) < (new.term, new.index)) {
            self.best_confirmation = Some(new);
        }
    }

    pub fn record_repeat(&mut self, repeat: Repeat) {
        if self.repeats.len() == REPEATS_MAX {
            self.repeats.pop_front();
        }
        self.repeats.push_back(repeat);
    }

    pub fn record_sent_term(&mut self, term: Term, line: TraceLine) {
        if term > 0 {
            self.first_term.get_or_insert(term);
        }
        if term > self.highest_sent.term {
            self.highest_sent = TermAtLine { term, line };
        }
    }

    /// Raises the floors to a log that the server sends as leader. If the trace does not show its starts, an unseen restart
    /// may lose that log, but not before the replies to the vote requests that are waiting now.
    pub fn record_sent_log(&mut self, log: Position, line: TraceLine) {
        let votes = self.unanswered.iter_mut().filter(|it| it.request.kind == RequestKind::Vote);
        let own_floor = self.start.map(|_| &mut self.floor);
        for floor in votes.map(|received| &mut received.floor).chain(own_floor) {
            if log.index > floor.log.index {
                *floor = Floor::shown(log, line, Proof::Sent);
            }
        }
    }

    pub fn record_received_term(&mut self, term: Term, line: TraceLine) {
        if term > self.highest_received.term {
            self.highest_received = TermAtLine { term, line };
        }
    }

    /// Records a `start` line. If `wiped` is set, the server has lost its persistent state.
    pub fn record_start(&mut self, line: TraceLine, wiped: bool, logs: &Logs) {
        let is_restart = self.start.is_some() || self.is_down || self.first_term.is_some();
        self.start = Some(Start { line, is_restart });
        self.is_down = false;
        while let Some(received) = self.unanswered.pop_front() {
            self.raise_upper_bounds(&received.request, logs);
        }
        if wiped {
            self.highest_sent = TermAtLine::default();
            self.saved_floor = Floor::default();
            self.committed_floor = Floor::default();
            self.wiped_at = Some(line);
            self.wiped_votes.extend(std::mem::take(&mut self.votes));
            self.campaigns.clear();
        }
        self.floor = self.saved_floor;
        self.applied_floor = Floor::default();
        self.open_grant = None;
        if is_restart {
            self.add_suspect(line, Suspect::Restart);
        }
    }

    /// An upper bound on the server's commit index, assuming that its unanswered requests have taken effect.
    pub fn commit_max_with_unanswered(&self) -> Index {
        self.unanswered
            .iter()
            .map(|received| received.request.commit)
            .fold(self.commit_max, Index::max)
    }

    pub fn has_ever_won(&self) -> bool {
        self.campaigns.values().any(|campaign| campaign.has_won)
    }

    /// Whether its log may have changed under the leader of a term above `term`, which may be the server itself.
    pub fn has_leader_after(&self, term: Term) -> bool {
        self.leader_term > term || self.campaigns.range(term + 1..).any(|(_, later)| later.has_won)
    }

    /// The log in its vote requests of a term. It keeps that log until it restarts or hears from a leader.
    pub fn campaign_floor(&self, term: Term) -> Option<Floor> {
        let campaign = self.campaigns.get(&term)?;
        let is_kept = self.restart_after(campaign.line).is_none() && self.leader_term < term;
        is_kept.then(|| Floor::shown(campaign.last_entry, campaign.line, Proof::Campaigned))
    }

    /// Whether it may be the only voter, which needs no messages to lead and to commit.
    pub fn may_be_sole_voter(&self, own_id: NameId) -> bool {
        self.configs.iter().any(|voters| *voters == [own_id])
    }

    pub fn configure(&mut self, voters: Vec<NameId>) {
        self.configs.retain(|config| *config != voters);
        self.configs.push(voters);
        let excess = self.configs.len().saturating_sub(CONFIGS_MAX);
        self.configs.drain(..excess);
    }

    /// Records the arrival of a request. One from a current leader lowers the floors, because the server may now delete
    /// any entry that this leader lacks.
    pub fn receive(
        &mut self,
        key: ValueHash,
        request: TracedRequest,
        line: TraceLine,
        logs: &Logs,
    ) {
        if request.kind != RequestKind::PreVote {
            self.record_received_term(request.term, line);
        }
        if request.kind.is_from_leader() && request.term >= self.highest_sent.term {
            if request.term != self.leader_term {
                self.leader_terms.insert(request.term);
                self.cut_floors(Position::of_leader(request.term), logs);
            }
            if request.is_from_later_log(logs) {
                self.cut_floors(request.max_log, logs);
            }
            self.leader_term = self.leader_term.max(request.term);
            if request.kind == RequestKind::Snapshot {
                self.add_suspect(line, Suspect::Snapshot(request.last_index));
                self.commit_max = self.commit_max.max(request.last_index);
                self.raise_ceiling(request.max_log, logs);
            }
        }
        self.unanswered.push_back(UnansweredRequest {
            key,
            request,
            line,
            highest_sent: self.highest_sent,
            floor: self.floor,
            is_uncertain: false,
        });
        if self.unanswered.len() > UNANSWERED_MAX
            && let Some(received) = self.unanswered.pop_front()
        {
            self.raise_upper_bounds(&received.request, logs);
        }
    }

    /// Lowers every floor to the prefix that it shares with this log.
    fn cut_floors(&mut self, log: Position, logs: &Logs) {
        let floors = self.unanswered.iter_mut().map(|received| &mut received.floor);
        for floor in floors.chain([&mut self.floor, &mut self.saved_floor]) {
            floor.log = logs.common_prefix(floor.log, log);
        }
    }

    /// Takes the request that a reply answers. If it arrived several times, any reply may belong to the first arrival. So
    /// this returns the first arrival, but removes the last.
    pub fn take_unanswered(&mut self, key: ValueHash) -> Option<UnansweredRequest> {
        let newest = self.unanswered.iter().rposition(|received| received.key == key)?;
        let sent_line = self.unanswered[newest].request.line;
        let earliest = self
            .unanswered
            .iter()
            .find(|received| received.key == key && received.request.line == sent_line)
            .copied();
        self.unanswered.remove(newest);
        earliest
    }

    /// Raises the upper bounds for a request that may have taken effect, or may still do so, without a reply to prove it.
    pub fn raise_upper_bounds(&mut self, request: &TracedRequest, logs: &Logs) {
        if request.kind.is_from_leader() {
            self.commit_max = self.commit_max.max(request.commit);
            self.raise_ceiling(request.max_log, logs);
        }
    }

    /// A full ceiling takes no more logs, so it no longer proves what the server lacks.
    fn has_bounded_ceiling(&self) -> bool {
        self.ceiling.len() < CEILING_MAX
    }

    /// Adds a log that the server may have from now on.
    pub fn raise_ceiling(&mut self, log: Position, logs: &Logs) {
        if self.has_bounded_ceiling()
            && !self.ceiling.iter().any(|old_log| logs.surely_holds(*old_log, log))
        {
            self.ceiling.retain(|old_log| !logs.surely_holds(log, *old_log));
            self.ceiling.push(log);
        }
    }

    /// Removes from the ceiling the logs that lack `entry`, the last entry that the server confirmed in accepting an
    /// append.
    pub fn narrow_ceiling(&mut self, entry: Position, accepted: TermAtLine, logs: &Logs) {
        let old_len = self.ceiling.len();
        if self.leader_term <= accepted.term && self.has_bounded_ceiling() {
            self.ceiling.retain(|log| log.term > accepted.term || !logs.lacks(*log, entry));
        }
        if self.ceiling.len() < old_len && accepted.term >= self.last_narrowing.term {
            self.last_narrowing = accepted;
        }
    }

    /// The logs in the ceiling, and those that unanswered requests may have produced.
    pub fn possible_logs(&self) -> impl Iterator<Item = Position> {
        let waiting = self.unanswered.iter().map(|received| received.request.max_log);
        self.ceiling.iter().copied().chain(waiting)
    }

    /// Whether the trace proves that it does not have an entry.
    pub fn cannot_hold(&self, entry: Position, logs: &Logs) -> bool {
        logs.base(entry.term).is_some()
            && self.has_bounded_ceiling()
            && self.possible_logs().all(|log| logs.lacks(log, entry))
    }

    /// The highest index up to which the server may have the log of a term's leader. If `with_unanswered` is set, the
    /// requests that it has not answered yet count too.
    pub fn max_shared_index(&self, term: Term, with_unanswered: bool, logs: &Logs) -> Index {
        let shared_index = |log| logs.common_prefix(log, Position::of_leader(term)).index;
        let max_index = if with_unanswered {
            self.possible_logs().map(shared_index).max()
        } else {
            self.ceiling.iter().copied().map(shared_index).max()
        };
        max_index.unwrap_or(0)
    }

    pub fn add_suspect(&mut self, line: TraceLine, suspect: Suspect) {
        let repeats_last = self.suspects.back().is_some_and(|(_, last)| *last == suspect);
        if repeats_last || self.suspects.len() == SUSPECTS_MAX {
            let duplicate = self.suspects.iter().rposition(|(_, old)| *old == suspect);
            // Restarts are dropped last, because they can explain the loss of any entry.
            let oldest_non_restart =
                self.suspects.iter().position(|(_, old)| *old != Suspect::Restart);
            self.suspects.remove(duplicate.or(oldest_non_restart).unwrap_or(0));
        }
        self.suspects.push_back((line, suspect));
    }
}
