//! Tracks *gaps*: information that a trace may omit altogether, which would make a correct server look wrong.
//!
//! A verdict that depends on a gap is deferred. A later line can *close* the gap by showing that the trace does record
//! such information. If none does, the trace cannot be judged.

use super::TraceFacts;
use super::sent_messages::TracedRequest;
use crate::judge::record::{NameId, RequestBody, RequestKind, Term, TraceLine};
use crate::judge::report::Doubt;
use std::collections::BTreeMap;

/// If more requests than this arrive and no reply does, lines must be missing.
const ARRIVALS_WITHOUT_REPLY_MAX: u64 = 20;
/// Up to this many requests from crashed servers are tolerated before a `start` line is assumed to be missing.
const REQUESTS_AFTER_CRASH_MAX: u64 = 10 * ARRIVALS_WITHOUT_REPLY_MAX;
/// A trace cannot pass if it has fewer requests than this for each line that was not understood.
const REQUESTS_PER_SKIPPED_LINE_MIN: u64 = 10;
const UNCLEAR_MAX: usize = 8;

#[derive(Clone, Debug)]
pub enum Gap {
    /// No line shows a reply that arrives at a leader.
    RepliesToLeaders,
    /// No line shows a reply that arrives at a candidate.
    RepliesToCandidates,
    /// No line shows an append.
    Appends,
    /// No append has a field for its entries.
    Entries,
    /// A group may be a majority after all, if the servers that took no part in this term's election are not voters.
    Voters { term: Term, group: Vec<NameId> },
}

/// Records which kinds of lines and fields have appeared in the trace.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct Coverage {
    pub(super) has_replies_to_candidates: bool,
    pub(super) has_replies_to_leaders: bool,
    pub(super) has_appends: bool,
    has_entries: bool,
    /// An entry's index field has matched its position in an append, so that field really is the log index.
    pub(super) has_entry_indexes: bool,
    pub(super) has_members: bool,
    /// The first voters that a `members` line lists.
    pub(super) first_voters: Option<Vec<NameId>>,
    pub(in crate::judge) has_change_of_voters: bool,
    pub(super) has_replies_without_id: bool,
    /// How many requests have arrived.
    pub(super) arrivals: u64,
    /// For each server with no `start` line after its `crash`: the first request that it has sent since, and how many.
    pub(super) after_crash: BTreeMap<NameId, (TraceLine, u64)>,
    /// A server has accepted an append without entries.
    pub(super) has_accepted_heartbeat: bool,
    /// A server has rejected an append without entries, although the append matched its log.
    pub(super) has_rejected_matching_heartbeat: bool,
    /// A server has replied with success to an append from a stale term.
    pub(super) has_stale_success: bool,
    /// The lines that were not understood, each with the reason. No server is accused after any of them.
    pub unclear: Vec<(TraceLine, String)>,
}

impl Coverage {
    /// Some programs report success only for appends with entries, and their leaders ignore the replies to heartbeats.
    pub(super) fn rejects_all_heartbeats(&self) -> bool {
        self.has_rejected_matching_heartbeat && !self.has_accepted_heartbeat
    }

    pub(super) fn record_unclear(&mut self, line: TraceLine, why: String) {
        if self.unclear.len() < UNCLEAR_MAX
            && self.unclear.iter().all(|(_, earlier)| *earlier != why)
        {
            self.unclear.push((line, why));
        }
    }
}

impl TraceFacts {
    pub(super) fn record_coverage(
        &mut self,
        to: NameId,
        request: &TracedRequest,
        body: &RequestBody,
    ) {
        let TracedRequest { kind, from, term, line, .. } = *request;
        self.coverage.has_appends |= kind == RequestKind::Append;
        self.coverage.has_entries |= body.count.is_some();
        if self.servers[&from].is_down {
            let (_, count) = self.coverage.after_crash.entry(from).or_insert((line, 0));
            *count += 1;
        }
        if kind != RequestKind::Vote {
            return;
        }
        for id in [from, to] {
            let (lowest, highest) = self.server(id).election_terms.get_or_insert((term, term));
            *lowest = term.min(*lowest);
            *highest = term.max(*highest);
        }
    }

    /// The gap that must be closed before `group` counts as a minority. `None` if a `members` line gives the server's
    /// voters.
    pub(super) fn voters_gap(&self, id: NameId, term: Term, group: Vec<NameId>) -> Option<Gap> {
        if self.servers[&id].configs.is_empty() { Some(Gap::Voters { term, group }) } else { None }
    }

    /// Says what to add to the trace to close a gap; `None` if the gap is closed.
    pub fn advice_for_open_gap(&self, gap: &Gap) -> Option<String> {
        let replies_advice = |request: &str| {
            format!(
                "no line shows that a reply to {request} arrives; write a `recv` line for every reply"
            )
        };
        match gap {
            Gap::RepliesToLeaders if self.coverage.has_replies_to_leaders => None,
            Gap::RepliesToLeaders => Some(replies_advice("an append")),
            Gap::RepliesToCandidates if self.coverage.has_replies_to_candidates => None,
            Gap::RepliesToCandidates => Some(replies_advice("a vote request")),
            Gap::Appends if self.coverage.has_appends => None,
            Gap::Appends => {
                let advice = "a server has entries, but no line shows an append; write `send` and `recv` \
                              lines for appends too";
                Some(advice.to_owned())
            }
            Gap::Entries if self.coverage.has_entries => None,
            Gap::Entries if !self.coverage.has_appends => self.advice_for_open_gap(&Gap::Appends),
            Gap::Entries => {
                let advice =
                    "no append has a field for its entries; name it with --field NAME=entries";
                Some(advice.to_owned())
            }
            Gap::Voters { term, group } => self.voters_advice(*term, group),
        }
    }

    /// Returns advice if `group` is a majority of the servers that took part in the election of `term`. The other
    /// servers may then be non-voters, or second names for the same servers.
    fn voters_advice(&self, term: Term, group: &[NameId]) -> Option<String> {
        let took_part = |id: &NameId| {
            let terms = self.servers[id].election_terms;
            terms.is_some_and(|(lowest, highest)| (lowest..=highest).contains(&term))
        };
        let (voters, bystanders): (Vec<_>, Vec<_>) = self.initial_voters().partition(took_part);
        let in_group = group.iter().filter(|id| voters.contains(id)).count();
        if 2 * in_group <= voters.len() {
            return None;
        }
        Some(format!(
            "no vote request of term {term} goes to {}; use one name for each server, and if some servers \
             do not vote, list the voters in `members` lines",
            self.names.list(&bystanders)
        ))
    }

    /// Why a trace without a verdict has shown too little to pass. `skipped_lines` were not understood, and
    /// `unknown_type` is the first unknown type of message that had no term.
    pub fn insufficient_evidence(
        &self,
        skipped_lines: u64,
        unknown_type: Option<&str>,
    ) -> Option<Doubt> {
        let totals = self.totals();
        let coverage = &self.coverage;
        let doubt_whole_trace = |why: String| Some(Doubt { line: None, why });
        if skipped_lines * REQUESTS_PER_SKIPPED_LINE_MIN > totals.requests {
            let (line, why) = coverage.unclear.first()?;
            return Some(Doubt { line: Some(*line), why: why.clone() });
        }
        let may_have_unknown_appends =
            self.leaderships.is_empty() && !self.winners.is_empty() && unknown_type.is_some();
        if totals.requests == 0 || may_have_unknown_appends {
            return doubt_whole_trace(match unknown_type {
                Some(word) => format!(
                    "vote requests or appends are missing; if they have the type {word}, add \
                     --field type:{word}=vote or =append, and --field NAME=term"
                ),
                None => "no server sends a vote request or an append".to_owned(),
            });
        }
        let requests_after_crash: u64 = coverage.after_crash.values().map(|(_, count)| count).sum();
        if let Some(&(line, _)) = coverage.after_crash.values().min()
            && requests_after_crash * 2 > totals.requests
            && requests_after_crash > REQUESTS_AFTER_CRASH_MAX
        {
            let why = "most requests are sent after a `crash` line of their sender; write `start` for every restart";
            return Some(Doubt { line: Some(line), why: why.to_owned() });
        }
        if coverage.arrivals == 0 {
            return doubt_whole_trace(
                "no request ever arrives; write a `recv` line before each message is handled"
                    .to_owned(),
            );
        }
        let replies_gap = if self.leaderships.is_empty() {
            Gap::RepliesToCandidates
        } else {
            Gap::RepliesToLeaders
        };
        if coverage.arrivals > ARRIVALS_WITHOUT_REPLY_MAX
            && let Some(why) = self.advice_for_open_gap(&replies_gap)
        {
            return doubt_whole_trace(why);
        }
        if self.stalls.commit_index > 0
            && let Some(why) = self.advice_for_open_gap(&Gap::Entries)
        {
            return doubt_whole_trace(why);
        }
        None
    }
}
