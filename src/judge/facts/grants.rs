//! Checks that no server votes for a candidate whose log is behind its own (§5.4.1).
//!
//! Threads can move the lines around a vote, but terms order what a server really did. Once it has voted in a term, it takes
//! no entry from an earlier one. So until a leader of the vote's term or a later one reaches it, any entry that it shows was
//! in its log when it voted, even if that line follows the request or the reply.

use super::logs::Position;
use super::server::{Floor, Grant, Proof, TracedServer, UnansweredRequest};
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::record::NameId;
use crate::raft::node::RuleName as Rule;

impl TraceFacts {
    pub(super) fn record_grant(&mut self, id: NameId, received: &UnansweredRequest) -> CheckResult {
        let UnansweredRequest { request, floor, line: arrival, .. } = *received;
        self.cast_vote(id, request.term, request.from, arrival)?;
        self.server(id).open_grant = Some(Grant { request, floor, arrival, line: self.line });
        Ok(())
    }

    /// Compares a server's latest vote with its log. Call this after each line that may show either.
    pub(super) fn check_grant(&mut self, id: NameId) -> CheckResult {
        let Some(server) = self.servers.get_mut(&id) else { return Ok(()) };
        let Some(grant) = server.open_grant else { return Ok(()) };
        let term = grant.request.term;
        // A leader may have added to the log since the vote, which may also repeat an earlier one.
        if server.is_down || server.has_leader_after(term - 1) {
            server.open_grant = None;
            return Ok(());
        }
        let floor = floor_at_vote(server, &grant);
        if !floor.log.is_more_up_to_date(grant.request.named_entry) {
            return Ok(());
        }
        server.open_grant = None;
        let is_announced = self.logs.surely_holds(self.commits.announced, floor.log);
        match self.accuse_of_grant(id, grant, floor) {
            JudgingEnd::Broken(accusation) if floor.proof == Proof::Committed && is_announced => {
                self.deferred_grant.get_or_insert(accusation);
                Ok(())
            }
            end => Err(end),
        }
    }

    fn accuse_of_grant(&self, id: NameId, grant: Grant, floor: Floor) -> JudgingEnd {
        let Grant { request, arrival, line, .. } = grant;
        let (term, last_entry) = (request.term, request.named_entry);
        let name = self.names.of(id);
        let candidate = self.names.of(request.from);
        let offence = if floor.line < arrival {
            "votes for a candidate whose log is less up to date than its own should be".to_owned()
        } else {
            format!(
                "votes for a candidate without {}, which it can only have stored before it entered term {term}",
                self.numbering.entry(floor.log)
            )
        };
        let allows_vote = |cut_log: Position| !cut_log.is_more_up_to_date(last_entry);
        let verdict = self.bare_verdict(id, &offence);
        let vote_text = format!("{name} votes for {candidate} in term {term}");
        let mut verdict = self.blame_explaining_step(verdict, id, floor, allows_vote).citing(
            request.line,
            format!("{candidate} asks for votes with {}", self.numbering.log(last_entry)),
        );
        verdict = if line < self.line {
            verdict.suspecting(line, vote_text)
        } else {
            verdict.citing(line, vote_text)
        };
        // An entry that shows only after the arrival may also come from ignoring the new term.
        let late_rules = [Rule::NewerTermStepsDown, Rule::StaleTermRefused];
        let verdict = verdict
            .blaming_if(last_entry.index >= floor.log.index, [Rule::LastTermFirst])
            .blaming([Rule::CandidateUpToDate])
            .blaming_if(floor.line > arrival, late_rules)
            .blaming_if(floor.proof == Proof::Applied, [Rule::CommitWithinMatch])
            .blaming_if(floor.proof == Proof::Committed, [Rule::OwnDiskCountsLikeAny]);
        self.explain_loss(verdict, id, floor, floor.log.index)
    }
}

/// The most up-to-date log that a server must have had when it voted.
fn floor_at_vote(server: &TracedServer, grant: &Grant) -> Floor {
    let term = grant.request.term;
    let last_campaign = server.campaigns.range(..term).next_back();
    // Without `start` lines, an unseen restart may have lost entries that were not saved.
    let as_candidate = last_campaign
        .filter(|_| server.start.is_some())
        .and_then(|(term, _)| server.campaign_floor(*term));
    [grant.floor, server.floor, server.committed_floor, server.applied_floor]
        .into_iter()
        .chain(as_candidate)
        .filter(|floor| floor.log.term < term)
        .reduce(|best, other| if other.log.is_more_up_to_date(best.log) { other } else { best })
        .unwrap_or_default()
}
