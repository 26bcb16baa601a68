//! Checks elections: one vote per term, and no leader without a majority (§5.2). [`super::grants`] compares the logs.

use super::accusation::Accusation;
use super::gaps::Gap;
use super::logs::Position;
use super::losses::CORRUPT_LOG_RULES;
use super::sent_messages::{TracedReply, TracedRequest};
use super::server::{Campaign, TermAtLine, Vote};
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::record::{Index, NameId, Term, TraceLine};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;

/// Membership rules. Breaking one can make two majorities disjoint, or make a server count the wrong voters.
pub(super) const MEMBERS_RULES: [Rule; 9] = [
    Rule::OnlyVotersCount,
    Rule::ConfigWhenAppended,
    Rule::ConfigGoesWithItsEntry,
    Rule::SnapshotKeepsMembers,
    Rule::OneChangeAtATime,
    Rule::OwnTermCommitBeforeChange,
    Rule::BothMajorities,
    Rule::JointCommitsFirst,
    Rule::NoDirectSwitch,
];

/// The most duplicate votes that are remembered per campaign.
const REPEATED_VOTES_MAX: usize = 100;

/// Breaking one of these rules can make a candidate wrongly believe that it has won.
const ELECTION_RULES: [Rule; 4] =
    [Rule::Majority, Rule::VotesOfThisTerm, Rule::VotesCountedOnce, Rule::AliveOrNot];

impl TraceFacts {
    /// The last entry of a candidate's log. If vote requests and appends seem to number entries differently, this tries
    /// both numberings, and settles on one as soon as a request fits only that one.
    pub(super) fn candidate_log(&mut self, id: NameId, index: Index, last_term: Term) -> Position {
        self.numbering.learn_from_vote(index, last_term);
        if last_term > 0
            && let Some(alternative) = self.numbering.alternative()
        {
            let server = &self.servers[&id];
            let fits = |last_entry| {
                !self.logs.lacks(last_entry, server.floor.log)
                    && !server.cannot_hold(last_entry, &self.logs)
            };
            let current_fits = fits(self.numbering.candidate(index, last_term));
            let alternative_fits = fits(alternative.candidate(index, last_term));
            if alternative_fits && !current_fits {
                self.numbering = alternative;
            }
            self.numbering.is_settled = current_fits != alternative_fits;
        }
        self.numbering.candidate(index, last_term)
    }

    pub(super) fn on_vote_request(&mut self, request: TracedRequest) -> CheckResult {
        let TracedRequest { from: id, term, named_entry: last_entry, line, .. } = request;
        let server = self.server(id);
        let is_first = !server.campaigns.contains_key(&term);
        let campaign = server.campaigns.entry(term).or_insert_with(|| Campaign {
            line,
            last_entry,
            ..Campaign::default()
        });
        let has_voted_for_rival = campaign.vote_for_rival.is_some();
        // After a higher term or a leader has reached the server, its log may have changed since it built the request.
        let is_current =
            server.leader_term < term && server.highest_sent.term <= term && last_entry.term < term;
        if !server.is_down && !has_voted_for_rival {
            let candidate = id;
            self.cast_vote(id, term, candidate, line)?;
            if is_first && is_current {
                self.check_candidate_log(id, last_entry)?;
            }
        }
        self.count_votes(id, term);
        Ok(())
    }

    fn check_candidate_log(&self, id: NameId, last_entry: Position) -> CheckResult {
        let server = &self.servers[&id];
        let action = || format!("asks for votes with {}", self.numbering.log(last_entry));
        if self.logs.lacks(last_entry, server.floor.log) {
            let verdict = self.verdict(id, "lacks an entry that it must still have", &action());
            let is_replaced = last_entry.index >= server.floor.log.index;
            let verdict = if is_replaced {
                // Blame only a restart: a late append can truncate the log, but cannot bring back replaced entries.
                self.blame_explaining_step(verdict, id, server.floor, |_| false)
                    .blaming(CORRUPT_LOG_RULES)
            } else {
                verdict
            };
            return Err(self.explain_loss(verdict, id, server.floor, server.floor.log.index));
        }
        if server.cannot_hold(last_entry, &self.logs)
            || self.is_from_leaderless_term(id, last_entry)
        {
            let offence =
                "has an entry that it never got from a leader, or that a leader has replaced";
            let verdict =
                self.blame_repeated_append(self.verdict(id, offence, &action()), id, last_entry);
            let verdict = self.cite_ceiling(verdict, id);
            let may_be_own_entry = self.logs.base(last_entry.term).is_none()
                || server.last_narrowing.term <= last_entry.term;
            let has_lost =
                server.campaigns.get(&last_entry.term).is_some_and(|campaign| !campaign.has_won);
            let verdict = verdict
                .blaming_if(has_lost, ELECTION_RULES)
                .blaming_if(may_be_own_entry, [Rule::OnlyLeaderAppends])
                .blaming(CORRUPT_LOG_RULES)
                .blaming([Rule::LeaderKeepsItsLog]);
            return Err(self.accuse_of_unreceived_entry(verdict, id, last_entry));
        }
        Ok(())
    }

    /// Whether a server's entry is from a term that no server has won, and was made during the trace.
    fn is_from_leaderless_term(&self, id: NameId, entry: Position) -> bool {
        let server = &self.servers[&id];
        let is_trace_complete = !self.coverage.has_members
            && self.servers.values().all(|server| server.start.is_some());
        let is_after_first_win =
            self.winners.first_key_value().is_some_and(|(first, _)| *first < entry.term);
        let is_from_own_campaign =
            server.leader_term == 0 && server.campaigns.contains_key(&entry.term);
        is_trace_complete
            && (is_after_first_win || is_from_own_campaign)
            && !self.winners.contains_key(&entry.term)
    }

    /// Records a vote, and checks that it is the only one in its term.
    /// The server may have cast it at any time since `request_line`.
    pub(super) fn cast_vote(
        &mut self,
        id: NameId,
        term: Term,
        candidate: NameId,
        request_line: TraceLine,
    ) -> CheckResult {
        let leader = self.leaderships.get(&term).map(|leadership| leadership.leader);
        let server = self.servers.entry(id).or_default();
        let is_for_leader = leader == Some(candidate) && server.leader_terms.contains(&term);
        let vote = Vote { candidate, line: self.line, is_for_leader };
        let first = *server.votes.entry(term).or_insert(vote);
        // Some programs set votedFor to the term's leader. Such a vote is harmless, because it cannot elect a second
        // leader.
        let may_precede_vote_for_leader = first.is_for_leader && request_line < first.line;
        if first.candidate == candidate || is_for_leader || may_precede_vote_for_leader {
            return Ok(());
        }
        let has_restarted = server.restart_after(first.line).is_some();
        if let Some(campaign) = server.campaigns.get_mut(&term)
            && first.candidate == id
            && leader != Some(id)
            && (has_restarted || !campaign.has_won)
        {
            campaign.vote_for_rival = Some(vote);
            campaign.has_won = false;
            server.votes.insert(term, vote);
            self.add_note("own vote", |facts| {
                let name = facts.names.of(id);
                let rival = facts.names.of(candidate);
                format!(
                    "{name} asks for votes in term {term} and then votes for {rival}. That breaks own-vote-is-a-vote, \
                     and does no harm as long as it does not lead that term"
                )
            });
            return Ok(());
        }
        let verdict = self.second_vote_verdict(id, term, first, candidate);
        if leader == Some(candidate) || self.winners.get(&term) == Some(&candidate) {
            let event =
                format!("an append from {} reaches it before that vote", self.names.of(candidate));
            return Err(self.accuse_unless(verdict, id, &event).into());
        }
        Err(Accusation::certain(verdict).into())
    }

    fn second_vote_verdict(
        &self,
        id: NameId,
        term: Term,
        first: Vote,
        candidate: NameId,
    ) -> TraceVerdict {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let vote_text = |candidate| {
            if candidate == id {
                format!("asks for votes in term {term}, and so votes for itself")
            } else {
                format!("votes for {} in term {term}", self.names.of(candidate))
            }
        };
        let mut verdict = self
            .verdict(id, &format!("votes for two candidates in term {term}"), &vote_text(candidate))
            .citing(first.line, format!("{name} {}", vote_text(first.candidate)))
            .violating(Invariant::VoteOnce);
        if let Some(restart) = server.restart_after(first.line) {
            verdict = verdict.suspecting(restart, format!("{name} restarts"));
            verdict = verdict.blaming([Rule::VoteSurvivesCrash, Rule::TermSurvivesCrash]);
        }
        if server.last_accepted.term >= term && server.last_accepted.line > first.line {
            let text = format!("{name} accepts an append of term {}", server.last_accepted.term);
            verdict =
                verdict.suspecting(server.last_accepted.line, text).blaming([Rule::VoteKeptInTerm]);
        }
        verdict
            .blaming_if(first.candidate == id || candidate == id, [Rule::OwnVoteIsAVote])
            .blaming_if(candidate == id, [Rule::CampaignRaisesTerm])
            .blaming([Rule::OneVotePerTerm])
            .blaming_if(server.leader_term >= term, [Rule::VoteKeptInTerm])
    }

    pub(super) fn on_vote_arrival(
        &mut self,
        id: NameId,
        voter: NameId,
        reply: &TracedReply,
        is_newest: bool,
    ) {
        let line = self.line;
        let server = self.server(id);
        if is_newest && reply.term < server.highest_sent.term {
            server.late_vote = Some(TermAtLine { term: reply.term, line });
        }
        let Some(campaign) = server.campaigns.get_mut(&reply.term) else { return };
        if !campaign.votes.iter().any(|(earlier_voter, _)| *earlier_voter == voter) {
            campaign.votes.push((voter, line));
        } else if is_newest && campaign.repeated_votes.len() < REPEATED_VOTES_MAX {
            campaign.repeated_votes.push((voter, line));
        }
        // Prefer the log in a request that earned a vote: a request built after the election may describe a later log.
        if !campaign.has_won && reply.named_entry.term < reply.term {
            campaign.last_entry = reply.named_entry;
        }
        self.count_votes(id, reply.term);
    }

    /// Marks a campaign as won once votes from a majority have arrived. From then on, the server may lead and add
    /// entries.
    pub(super) fn count_votes(&mut self, id: NameId, term: Term) {
        let Some(campaign) = self.servers[&id].campaigns.get(&term) else { return };
        if campaign.has_won || !self.is_majority(id, &supporters(id, campaign)) {
            return;
        }
        let last_entry = campaign.last_entry;
        let first_winner = *self.winners.entry(term).or_insert(id);
        if !self.leaderships.contains_key(&term) {
            // During a membership change, two candidates may seem to win. The first append will show which one did.
            if first_winner == id {
                self.set_base(term, last_entry);
            } else {
                self.logs.forget_base(term);
            }
        }
        let (server, logs) = self.server_and_logs(id);
        server.campaigns.entry(term).and_modify(|campaign| campaign.has_won = true);
        server.raise_ceiling(Position::of_leader(term), logs);
    }

    pub(super) fn accuse_unelected_leader(&self, id: NameId, term: Term) -> JudgingEnd {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let action = format!("acts as the leader of term {term}");
        let Some(campaign) = server.campaigns.get(&term) else {
            let event = format!("it asks for votes in term {term} and gets a majority");
            return self
                .accuse_unless(self.never_asked_verdict(id, term, &action), id, &event)
                .into();
        };
        let supporters = supporters(id, campaign);
        let lost_votes = self.lost_votes(id, term, &supporters);
        let more_votes = self
            .arrival_text(&lost_votes, "it")
            .unwrap_or_else(|| format!("more votes of term {term} reach it"));
        if let Some(vote) = campaign.vote_for_rival {
            let verdict = self.voted_for_rival_verdict(id, term, campaign, vote, &action);
            return self.accuse_unless(verdict, id, &more_votes).into();
        }
        let offence = format!(
            "leads term {term} with the votes of only {}",
            self.tally_text(id, &supporters)
        );
        let mut verdict = self
            .verdict(id, &offence, &action)
            .citing(campaign.line, format!("{name} asks for votes in term {term}"))
            .violating(Invariant::ElectedByQuorum);
        let arrival_text = |voter| format!("the vote from {} arrives", self.names.of(voter));
        for &(voter, line) in &campaign.votes {
            verdict = verdict.citing(line, arrival_text(voter));
        }
        for &(voter, line) in &lost_votes {
            let text = format!(
                "{} votes for {name}, but this reply has not arrived",
                self.names.of(voter)
            );
            verdict = verdict.citing(line, text);
        }
        if let Some(&(voter, line)) = campaign.repeated_votes.last() {
            verdict = verdict
                .suspecting(line, format!("{} again", arrival_text(voter)))
                .blaming([Rule::VotesCountedOnce]);
        }
        if let Some(late) = server.late_vote.filter(|late| late.line > campaign.line) {
            let text = format!("a vote from term {} arrives at {name}", late.term);
            verdict = verdict.suspecting(late.line, text).blaming([Rule::VotesOfThisTerm]);
        }
        verdict = self.blame_earlier_leadership(verdict, id, term, campaign);
        let had_votes =
            server.campaigns.range(..term).any(|(_, earlier)| !earlier.votes.is_empty());
        let verdict = verdict
            .blaming([Rule::Majority])
            .blaming_if(had_votes, [Rule::VotesOfThisTerm])
            .blaming([Rule::AliveOrNot])
            .blaming(self.members_rules());
        self.accuse_unless(verdict, id, &more_votes)
            .waiting_for(self.voters_gap(id, term, supporters))
            .waiting_for([Gap::RepliesToCandidates])
            .into()
    }

    /// A former leader's heartbeat loop may have kept running with the new term. That is likelier than a wrong vote count
    /// if no vote has arrived, or if the server led the previous term.
    fn blame_earlier_leadership(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        term: Term,
        campaign: &Campaign,
    ) -> TraceVerdict {
        let mut earlier = self.leaderships.range(..term);
        let Some((led_term, leadership)) = earlier.rfind(|(_, earlier)| earlier.leader == id)
        else {
            return verdict;
        };
        if self.servers[&id].restart_after(leadership.last_line).is_some() {
            return verdict;
        }
        if !campaign.votes.is_empty() && led_term + 1 < term {
            return verdict.blaming([Rule::Majority, Rule::OnlyLeaderAppends]);
        }
        let text = format!(
            "{} sends as the leader of term {led_term}; that loop may have kept running",
            self.names.of(id)
        );
        verdict.suspecting(leadership.last_line, text).blaming([Rule::OnlyLeaderAppends])
    }

    /// The verdict on a server that leads a term although it has given its own vote to a rival.
    fn voted_for_rival_verdict(
        &self,
        id: NameId,
        term: Term,
        campaign: &Campaign,
        vote: Vote,
        action: &str,
    ) -> TraceVerdict {
        let name = self.names.of(id);
        let rival = self.names.of(vote.candidate);
        let mut verdict = self
            .verdict(id, "leads a term in which it has voted for a rival", action)
            .citing(campaign.line, format!("{name} asks for votes in term {term}"));
        if let Some(restart) = self.servers[&id].restart_after(campaign.line) {
            verdict = verdict
                .suspecting(restart, format!("{name} restarts"))
                .blaming([Rule::VoteSurvivesCrash, Rule::TermSurvivesCrash]);
        }
        verdict.suspecting(vote.line, format!("{name} votes for {rival} in term {term}")).blaming([
            Rule::OwnVoteIsAVote,
            Rule::OneVotePerTerm,
            Rule::VoteKeptInTerm,
        ])
    }

    /// The votes that were sent to a candidate and, had they arrived, would give it a majority.
    fn lost_votes(
        &self,
        id: NameId,
        term: Term,
        supporters: &[NameId],
    ) -> Vec<(NameId, TraceLine)> {
        let mut sent = Vec::new();
        for (voter, server) in &self.servers {
            if let Some(vote) = server.votes.get(&term)
                && vote.candidate == id
            {
                sent.push((*voter, vote.line));
            }
        }
        self.replies_for_majority(id, supporters, sent)
    }

    fn never_asked_verdict(&self, id: NameId, term: Term, action: &str) -> TraceVerdict {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let offence = format!("leads term {term}, in which it never asked for votes");
        let mut verdict = self.verdict(id, &offence, action).violating(Invariant::ElectedByQuorum);
        if let Some((won_term, campaign)) =
            server.campaigns.range(..term).rfind(|(_, campaign)| campaign.has_won)
        {
            verdict = verdict.citing(
                campaign.line,
                format!("{name} asks for votes in term {won_term}, and wins"),
            );
            if server.highest_received.term >= term {
                let text =
                    format!("a message of term {} reaches {name}", server.highest_received.term);
                verdict = verdict
                    .suspecting(server.highest_received.line, text)
                    .blaming([Rule::NewerTermStepsDown]);
            }
        }
        verdict
            .blaming([Rule::OnlyLeaderAppends, Rule::Majority, Rule::AliveOrNot])
            .blaming_if(!server.campaigns.is_empty(), [Rule::VotesOfThisTerm])
            .blaming(self.members_rules())
    }

    /// Returns [`MEMBERS_RULES`] if the trace has `members` lines, and nothing otherwise.
    pub(super) fn members_rules(&self) -> impl Iterator<Item = Rule> {
        let rules: &[Rule] = if self.coverage.has_members { &MEMBERS_RULES } else { &[] };
        rules.iter().copied()
    }
}

/// The servers that have voted for a candidate. Includes the candidate, unless it has since voted for a rival.
fn supporters(id: NameId, campaign: &Campaign) -> Vec<NameId> {
    let mut supporters: Vec<_> = campaign.votes.iter().map(|(voter, _)| *voter).collect();
    if campaign.vote_for_rival.is_none() {
        supporters.push(id);
    }
    supporters
}
