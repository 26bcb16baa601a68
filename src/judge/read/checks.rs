//! Checks that fields behave as their guessed meanings require, because a misread field can make a correct Raft look
//! wrong. A *choice* is the meaning given to one name without a known spelling, and the *reading* is the list of all
//! choices.
//!
//! Each check is a property of nearly every message in any Raft, even a buggy one. A failure counts only if the check
//! involves a choice. Some wrong readings pass all checks, so the checks cannot be used to search for the right one.

use super::fields::MeaningSource;
use super::reading::{Choice, Part, Reading, phrases};
use super::spellings::TraceField::{
    self, Commit, Dest, Entries, Id, LastIndex, LastTerm, Match, PreVote, PrevIndex, PrevTerm,
    Reject, ReplyTo, Src, Success, Type,
};
use crate::judge::record::{
    Body, ChoiceSet, Index, NameId, ReplyBody, RequestBody, RequestKind, Term, TraceEvent,
    TraceLine, TracedMessage, ValueHash,
};
use crate::judge::report::Doubt;
use crate::raft::hash::hash_of;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;

/// How many records are checked after each new choice.
const CHECKED_RECORDS: u64 = 2000;
/// The reading is refused if a check fails in more than this percentage of its cases.
const FAILED_PERCENT_MAX: usize = 30;
/// The fewest failures for which the reading is refused, unless the check is strict: see [`Tally::refuses`].
const FAILURES_MIN: usize = 2;
/// How many entries of each append are checked.
const ENTRIES_MAX: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Check {
    LeaderHasCampaigned,
    OneLeader,
    TermsAscend,
    OneTermPerIndex,
    OneEntryPerIndex,
    EntryIndex,
    OwnTermAfterElection,
    LastEntryFits,
    LastTermAtMostTerm,
    SnapshotHasEntries,
    CommitWasSent,
    MatchIsEnd,
    AnswerIsClear,
    AdvancesAfterSuccess,
    WinnerHadVote,
    VoteHasNoHigherTerm,
    ReplyTermIsCurrent,
}

impl Check {
    /// Returns a description of the checked property, and the fields that it involves.
    fn property_and_fields(self) -> (&'static str, &'static [TraceField]) {
        const TERM: TraceField = TraceField::Term;
        match self {
            Self::LeaderHasCampaigned => (
                "a server appends in a term in which it has asked for votes",
                &[TERM, Type, PreVote, Src, Dest],
            ),
            Self::OneLeader => ("only one server appends in a term", &[TERM, Type, Src]),
            Self::TermsAscend => (
                "terms never decrease from prev_term through the entries to the append's own term",
                &[PrevTerm, TERM, Entries],
            ),
            Self::OneTermPerIndex => (
                "a leader always gives the same prev_term for a prev_index",
                &[PrevIndex, PrevTerm, Entries],
            ),
            Self::OneEntryPerIndex => (
                "a leader always sends the same entry for an index",
                &[PrevIndex, Entries, TraceField::Command],
            ),
            Self::EntryIndex => {
                ("the index of an append's first entry follows prev_index", &[PrevIndex])
            }
            Self::OwnTermAfterElection => (
                "prev_term is the leader's term only for the entries since its election",
                &[PrevIndex, PrevTerm, LastIndex, LastTerm],
            ),
            Self::LastEntryFits => {
                ("a winner's last_index and last_term fit its appends", &[LastIndex, LastTerm])
            }
            Self::LastTermAtMostTerm => (
                "last_term is at most the term, and is 0 only for an empty log",
                &[LastIndex, LastTerm, TERM],
            ),
            Self::SnapshotHasEntries => {
                ("a snapshot ends at an entry that the leader has", &[LastIndex, LastTerm])
            }
            Self::CommitWasSent => {
                ("commit is at most the highest index that was sent", &[Commit, PrevIndex, Entries])
            }
            Self::MatchIsEnd => ("the match_index of a yes is where its append ends", &[Match]),
            Self::AnswerIsClear => ("every reply is a yes or a no", &[Success, Reject]),
            Self::AdvancesAfterSuccess => {
                ("prev_index moves to the end of an append after a yes", &[Success, Reject])
            }
            Self::WinnerHadVote => {
                ("a leader has received a vote", &[Success, Reject, Id, ReplyTo])
            }
            Self::VoteHasNoHigherTerm => {
                ("a vote has no higher term than its request", &[Success, Reject, TERM])
            }
            Self::ReplyTermIsCurrent => (
                "the term of a reply is at least that of its append, and is one that has begun",
                &[TERM],
            ),
        }
    }

    fn can_refute(self, choice: &Choice) -> bool {
        // Requests, replies and entries each have a term. Vote requests and snapshots each have a last index and term.
        let is_about_reply_term =
            matches!(self, Self::VoteHasNoHigherTerm | Self::ReplyTermIsCurrent);
        let is_about_snapshot = self == Self::SnapshotHasEntries;
        let is_same_part = match (choice.field, choice.part) {
            (TraceField::Term, Part::Entry) => {
                return matches!(self, Self::TermsAscend | Self::OneTermPerIndex);
            }
            (TraceField::Term, Part::Reply) => is_about_reply_term,
            (TraceField::Term, _) => !is_about_reply_term,
            (LastIndex | LastTerm, Part::Request(RequestKind::Snapshot)) => is_about_snapshot,
            (LastIndex | LastTerm, _) => !is_about_snapshot,
            _ => true,
        };
        let (_, fields) = self.property_and_fields();
        is_same_part && fields.contains(&choice.field)
    }

    /// Whether this check looks at requests of a kind, or at the replies to them.
    fn applies_to(self, kind: RequestKind) -> bool {
        match self {
            Self::LeaderHasCampaigned | Self::OneLeader | Self::CommitWasSent => true,
            Self::OwnTermAfterElection | Self::LastEntryFits | Self::AnswerIsClear => {
                matches!(kind, RequestKind::Vote | RequestKind::Append)
            }
            Self::LastTermAtMostTerm | Self::WinnerHadVote | Self::VoteHasNoHigherTerm => {
                kind == RequestKind::Vote
            }
            Self::SnapshotHasEntries => kind == RequestKind::Snapshot,
            _ => kind == RequestKind::Append,
        }
    }

    /// Returns the reason to refuse the reading, if this check has failed too often.
    fn refusal(self, tally: &Tally, seen: &Observations, reading: &Reading) -> Option<Doubt> {
        let mut tested = Vec::new();
        for (position, choice) in reading.choices.iter().enumerate() {
            let is_in = |choices: ChoiceSet| choices & (1 << position) != 0;
            let is_used = match choice.part {
                Part::Request(kind) => self.applies_to(kind),
                _ if choice.part == Part::Reply || choice.field == Success => {
                    (is_in(seen.vote_reply_choices) && self.applies_to(RequestKind::Vote))
                        || (is_in(seen.append_reply_choices)
                            && self.applies_to(RequestKind::Append))
                }
                _ => true,
            };
            if is_used && self.can_refute(choice) {
                tested.push(choice);
            }
        }
        let is_strict = self == Self::AnswerIsClear
            || tested.iter().any(|choice| choice.source == MeaningSource::CustomOverSpelling);
        if tested.is_empty() || !tally.refuses(is_strict) {
            return None;
        }
        let frequency = if tally.has_held {
            format!("fails in {} of {} cases", tally.failed.len(), tally.cases.len())
        } else {
            "never holds".to_owned()
        };
        let (property, _) = self.property_and_fields();
        let why = format!(
            "a field seems to be misread ({}). In Raft {property}, but here that {frequency}. Name the right field with \
             --field NAME=MEANING, or skip a wrong one with --field NAME=ignore",
            phrases(tested).join("; ")
        );
        Some(Doubt { line: tally.failed_lines.first().copied(), why })
    }
}

/// The results of a check so far. A message that is sent again and again is one case.
#[derive(Debug, Default)]
struct Tally {
    cases: BTreeSet<u64>,
    failed: BTreeSet<u64>,
    failed_lines: Vec<TraceLine>,
    has_held: bool,
}

impl Tally {
    /// Whether the check fails too often (in many cases, or every time) to be explained by a bug in the traced program.
    /// With `is_strict`, one failure is enough, as when `--field` overrules a known spelling.
    fn refuses(&self, is_strict: bool) -> bool {
        let failed = self.failed.len();
        let is_common =
            failed >= FAILURES_MIN && failed * 100 > self.cases.len() * FAILED_PERCENT_MAX;
        let never_holds = !self.has_held && self.failed_lines.len() >= FAILURES_MIN;
        is_common || never_holds || (is_strict && failed > 0)
    }
}

#[derive(Clone, Copy, Debug)]
struct Campaign {
    last_index: Index,
    last_term: Term,
    has_vote: bool,
}

/// The parts of a request that its reply is checked against.
#[derive(Clone, Copy, Debug)]
struct RequestSummary {
    kind: RequestKind,
    term: Term,
    /// The last index that it covers.
    end: Index,
    has_entries: bool,
}

#[derive(Clone, Copy, Debug)]
struct AppendReply {
    request: RequestSummary,
    success: bool,
}

/// The state collected from the records checked so far.
#[derive(Debug, Default)]
struct Observations {
    line: TraceLine,
    tallies: BTreeMap<Check, Tally>,
    /// The servers that were observed from their start and are not the only voter, so any election they win is visible.
    fully_seen_servers: BTreeSet<NameId>,
    /// The observations began with the trace's first record.
    is_from_start: bool,
    campaigns: BTreeMap<(NameId, Term), Campaign>,
    leaders: BTreeMap<Term, NameId>,
    /// The term and the command of each entry, by the leader's term and the entry's index.
    terms: BTreeMap<(Term, Index), Term>,
    commands: BTreeMap<(Term, Index), ValueHash>,
    /// The difference between the index field of an append's first entry and `prev_index`.
    own_index_offset: Option<Index>,
    highest_index: Index,
    highest_term: Term,
    requests: BTreeMap<ValueHash, RequestSummary>,
    /// The replies to appends with entries, by their keys.
    replies: BTreeMap<ValueHash, AppendReply>,
    /// The last of these replies that has arrived, by leader and follower.
    last_replies: BTreeMap<(NameId, NameId), AppendReply>,
    /// The choices used to parse replies, by kind of request. They are collected here because a reply alone may not
    /// show which kind it answers.
    vote_reply_choices: ChoiceSet,
    append_reply_choices: ChoiceSet,
    /// Used to match replies without ids. Maps (sender, receiver, is from a leader) to the last request that arrived,
    /// and the number of such requests that are unanswered.
    last_arrivals: BTreeMap<(NameId, NameId, bool), (RequestSummary, u64)>,
}

/// Checks a reading while the trace is judged.
#[derive(Debug)]
pub struct ReadingChecks {
    /// `None` when all choices so far have passed.
    observations: Option<Observations>,
    records_left: u64,
    /// How many choices there were at the last record.
    choice_count: usize,
    /// Unjudged lines at which the reader first chose a field's meaning. Merged files are read far ahead.
    pending_lines: Vec<TraceLine>,
    refusal: Option<Doubt>,
}

impl Default for ReadingChecks {
    fn default() -> Self {
        let observations = Some(Observations { is_from_start: true, ..Observations::default() });
        Self {
            observations,
            records_left: CHECKED_RECORDS,
            choice_count: 0,
            pending_lines: Vec::new(),
            refusal: None,
        }
    }
}

impl ReadingChecks {
    /// Registers a line that caused a new choice. Checking stays open until that line has been judged.
    pub fn add_pending_line(&mut self, line: TraceLine) {
        self.pending_lines.push(line);
    }

    /// Checks a record. The count of checked records restarts when a choice is made, since another file may use that
    /// choice sooner, and again when the line that caused the choice is judged.
    pub fn check_record(&mut self, reading: &Reading, line: TraceLine, event: &TraceEvent) {
        let pending_before = self.pending_lines.len();
        self.pending_lines
            .retain(|pending| pending.file != line.file || pending.number > line.number);
        let has_new_choice = reading.choices.len() > self.choice_count;
        let has_reached_pending_line = self.pending_lines.len() < pending_before;
        if has_new_choice || has_reached_pending_line {
            self.choice_count = reading.choices.len();
            self.records_left = CHECKED_RECORDS;
            self.observations.get_or_insert_default();
        }
        let Some(observations) = &mut self.observations else { return };
        observations.observe(line, event);
        self.records_left -= 1;
        if self.records_left == 0 {
            self.refusal = self.refusal(reading);
            self.observations = None;
        }
    }

    /// Whether further lines may still show that the reading is wrong.
    pub fn is_open(&self) -> bool {
        (self.choice_count > 0 && self.observations.is_some()) || !self.pending_lines.is_empty()
    }

    pub fn has_refused(&self) -> bool {
        self.refusal.is_some()
    }

    /// Returns the reason why the reading is wrong, if the records so far give one.
    pub fn refusal(&self, reading: &Reading) -> Option<Doubt> {
        if self.refusal.is_some() {
            return self.refusal.clone();
        }
        let seen = self.observations.as_ref()?;
        seen.tallies.iter().find_map(|(check, tally)| check.refusal(tally, seen, reading))
    }
}

impl Observations {
    fn record(&mut self, check: Check, case: impl Hash, holds: bool) {
        let tally = self.tallies.entry(check).or_default();
        let case = hash_of(case);
        tally.cases.insert(case);
        tally.has_held |= holds;
        if !holds {
            tally.failed.insert(case);
            if tally.failed_lines.last() != Some(&self.line) {
                tally.failed_lines.push(self.line);
            }
        }
    }

    fn observe(&mut self, line: TraceLine, event: &TraceEvent) {
        self.line = line;
        match event {
            TraceEvent::Start { server, .. } if self.is_from_start => {
                self.fully_seen_servers.insert(*server);
            }
            TraceEvent::Members { server, voters } if voters.len() < 2 => {
                self.fully_seen_servers.remove(server);
            }
            TraceEvent::Send(message) if message.from != message.to => match &message.body {
                Body::Request(request) => self.observe_request(message, request),
                Body::Reply(reply) => self.observe_reply(message, reply),
                Body::Ignored | Body::Other => {}
            },
            TraceEvent::Receive(message) => self.observe_arrival(message),
            _ => {}
        }
    }

    fn observe_arrival(&mut self, message: &TracedMessage) {
        if let Some(reply) = self.replies.get(&message.key()) {
            self.last_replies.insert((message.to, message.from), *reply);
        } else if let Some(request) = self.requests.get(&message.key()).copied() {
            let link = (message.from, message.to, request.kind.is_from_leader());
            let waiting = self.last_arrivals.get(&link).map_or(0, |(_, waiting)| *waiting);
            self.last_arrivals.insert(link, (request, waiting + 1));
        }
    }

    /// Returns the request that a reply answers, and whether the match is certain. A reply without an id is matched
    /// with the last request to arrive, which is certain only if no other is unanswered or the program always answers
    /// at once.
    fn answered_request(
        &mut self,
        message: &TracedMessage,
        reply: &ReplyBody,
    ) -> Option<(RequestSummary, bool)> {
        if let Some(key) = message.request_key() {
            return Some((*self.requests.get(&key)?, true));
        }
        let link = (message.to, message.from, reply.kind?.is_from_leader());
        let (request, waiting) = self.last_arrivals.get_mut(&link)?;
        let is_certain = reply.is_synchronous || *waiting <= 1;
        *waiting = waiting.saturating_sub(1);
        Some((*request, is_certain))
    }

    fn observe_request(&mut self, message: &TracedMessage, request: &RequestBody) {
        let RequestBody { kind, term, .. } = *request;
        let index = request.index.unwrap_or(0);
        let index_term = request.index_term.unwrap_or(0);
        let end = index + request.count.unwrap_or(0);
        self.requests
            .insert(message.key(), RequestSummary { kind, term, end, has_entries: end > index });
        match kind {
            RequestKind::PreVote => return,
            RequestKind::Vote => {
                let campaign =
                    Campaign { last_index: index, last_term: index_term, has_vote: false };
                self.campaigns.entry((message.from, term)).or_insert(campaign);
                let may_be_empty_log = index <= 1;
                let holds = index_term <= term && (index_term > 0 || may_be_empty_log);
                self.record(Check::LastTermAtMostTerm, (message.from, term), holds);
            }
            RequestKind::Append => self.observe_append(message, request),
            RequestKind::Snapshot if request.index.is_some() => {
                let known_term = self.terms.get(&(term, index));
                let fits = request.index_term.is_none_or(|last_term| {
                    last_term <= term && known_term.is_none_or(|known| *known == last_term)
                });
                self.record(Check::SnapshotHasEntries, (term, index), index > 0 && fits);
            }
            RequestKind::Heartbeat | RequestKind::Snapshot => {}
        }
        self.highest_index = self.highest_index.max(end);
        self.highest_term = self.highest_term.max(term);
        if kind.is_from_leader() {
            self.observe_leader(message.from, term);
        }
        // A commit index may count entries where the other indexes begin at 0.
        if let Some(commit) = request.commit.filter(|commit| *commit > 0)
            && kind.is_from_leader()
            && self.is_from_start
        {
            self.record(Check::CommitWasSent, commit, commit <= self.highest_index + 1);
        }
    }

    fn observe_leader(&mut self, server: NameId, term: Term) {
        let first = *self.leaders.entry(term).or_insert(server);
        self.record(Check::OneLeader, term, first == server);
        if !self.fully_seen_servers.contains(&server) {
            return;
        }
        let campaign = self.campaigns.get(&(server, term)).copied();
        self.record(Check::LeaderHasCampaigned, (server, term), term > 0 && campaign.is_some());
        if let Some(campaign) = campaign {
            self.record(Check::WinnerHadVote, term, campaign.has_vote);
        }
    }

    fn observe_append(&mut self, message: &TracedMessage, request: &RequestBody) {
        let prev_index = request.index.unwrap_or(0);
        let prev_term = request.index_term.unwrap_or(0);
        let term = request.term;
        let entries = &request.entries[..request.entries.len().min(ENTRIES_MAX)];
        let terms = [prev_term].into_iter().chain(entries.iter().filter_map(|entry| entry.term));
        self.record(Check::TermsAscend, (term, prev_index), terms.chain([term]).is_sorted());
        // Some heartbeats leave both fields at 0, whatever the log holds.
        if prev_index != 0 || prev_term != 0 || request.count > Some(0) {
            if let Some(known) = self.terms.get(&(term, prev_index)).copied() {
                self.record(
                    Check::OneTermPerIndex,
                    (term, prev_index, prev_term),
                    known == prev_term,
                );
            }
            self.terms.entry((term, prev_index)).or_insert(prev_term);
            self.compare_with_campaign(message.from, term, prev_index, prev_term);
        }
        for (entry, index) in entries.iter().zip(prev_index + 1..) {
            if let Some(entry_term) = entry.term {
                self.terms.entry((term, index)).or_insert(entry_term);
            }
            let Some(command) = entry.command else { continue };
            if let Some(known) = self.commands.get(&(term, index)).copied() {
                self.record(Check::OneEntryPerIndex, (term, index, command), known == command);
            }
            self.commands.entry((term, index)).or_insert(command);
        }
        if let Some(own_index) =
            entries.first().and_then(|entry| entry.index).filter(|own_index| *own_index > 0)
        {
            let offset = *self.own_index_offset.get_or_insert(own_index - prev_index);
            self.record(Check::EntryIndex, (term, own_index), own_index - prev_index == offset);
        }
        let last_reply = self.last_replies.remove(&(message.from, message.to));
        if let Some(AppendReply { request: answered, success }) = last_reply
            && answered.term == term
            && answered.end == prev_index
        {
            self.record(Check::AdvancesAfterSuccess, (term, message.to, prev_index), success);
        }
    }

    /// Checks an append against its leader's vote request. The two may number the same entry differently, by one.
    fn compare_with_campaign(
        &mut self,
        leader: NameId,
        term: Term,
        prev_index: Index,
        prev_term: Term,
    ) {
        let Some(Campaign { last_index, last_term, .. }) =
            self.campaigns.get(&(leader, term)).copied()
        else {
            return;
        };
        let fits = if prev_term == term {
            prev_index >= last_index
        } else {
            let is_last_entry = prev_index == last_index && prev_term > 0;
            prev_index <= last_index + 1
                && prev_term <= last_term.max(0)
                && (!is_last_entry || prev_term == last_term)
        };
        self.record(Check::OwnTermAfterElection, (term, prev_index), fits);
        self.record(Check::LastEntryFits, term, fits);
    }

    fn observe_reply(&mut self, message: &TracedMessage, reply: &ReplyBody) {
        let Some((request, is_certain)) = self.answered_request(message, reply) else { return };
        match request.kind {
            RequestKind::Vote => self.vote_reply_choices |= reply.choices,
            RequestKind::Append => self.append_reply_choices |= reply.choices,
            _ => {}
        }
        if matches!(request.kind, RequestKind::Vote | RequestKind::Append) {
            self.record(Check::AnswerIsClear, message.key(), reply.success.is_ok());
        }
        let Ok(success) = reply.success else { return };
        let case = (message.from, request.term, request.end);
        let has_higher_term = reply.term > Some(request.term);
        if request.kind == RequestKind::Vote && success {
            self.record(Check::VoteHasNoHigherTerm, case, !has_higher_term);
            if let Some(campaign) = self.campaigns.get_mut(&(message.to, request.term)) {
                campaign.has_vote = true;
            }
        }
        if request.kind != RequestKind::Append || !is_certain {
            return;
        }
        if let Some(term) = reply.term.filter(|term| *term > 0) {
            // The request that begins a term may be written a little late.
            let has_begun = !self.is_from_start || term <= self.highest_term + 1;
            self.record(Check::ReplyTermIsCurrent, (case, term), term >= request.term && has_begun);
        }
        if has_higher_term {
            return;
        }
        if let Some(index) = reply.match_index
            && success
            && request.has_entries
        {
            let is_known = !self.is_from_start || index <= self.highest_index + 1;
            self.record(Check::MatchIsEnd, case, index >= request.end && is_known);
        }
        // Replies without ids can share a key, so their `recv` lines may be impossible to tell apart.
        if request.has_entries && (message.id.is_some() || reply.is_synchronous) {
            self.replies.insert(message.key(), AppendReply { request, success });
        }
    }
}
