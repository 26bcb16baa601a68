//! Checks that no entry is announced as committed, or applied, before it can be committed (§5.3, §5.4.2, §5.4.3).

use super::accusation::Accusation;
use super::entry_indexes::MisplacedEntry;
use super::gaps::Gap;
use super::leading::{KnownCopy, ObservedLeader};
use super::logs::Position;
use super::losses::{CORRUPT_LOG_RULES, accuse_about_logs};
use super::sent_messages::TracedReply;
use super::server::{Floor, Proof, TermAtLine};
use super::{CheckResult, JudgingEnd, TraceFacts};
use crate::judge::record::{Index, NameId, RequestKind, Term, TraceLine, ValueHash};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;
use std::collections::BTreeMap;

/// If a trace omits the entries of appends or the replies to leaders, every commit looks premature.
const COMMIT_GAPS: [Gap; 2] = [Gap::Entries, Gap::RepliesToLeaders];

/// An entry with its command, and the first line that sent it.
#[derive(Clone, Copy, Debug)]
pub struct SentEntry {
    pub position: Position,
    pub command: ValueHash,
    pub line: TraceLine,
}

#[derive(Debug, Default)]
pub struct Commits {
    /// The highest index that can be committed, given the replies that have reached leaders.
    pub committable: Index,
    /// The line that last raised `committable`.
    pub committable_at: Option<TraceLine>,
    /// The logs have entries from before the trace began.
    pub(super) has_unseen_entries: bool,
    /// The highest entry that a leader has announced as committed.
    pub announced: Position,
    announced_by: TermAtLine,
    /// The command of each entry, by index and term, and the first line that sent it.
    commands: BTreeMap<(Index, Term), (ValueHash, TraceLine)>,
    /// The entries whose index field did not match their position in the append that first sent them.
    pub(super) misplaced: BTreeMap<(Index, Term), MisplacedEntry>,
}

impl Commits {
    /// Records that the entries up to `index` may be committed from `line` on.
    pub(super) fn allow_up_to(&mut self, index: Index, line: TraceLine) {
        if index > self.committable {
            self.committable = index;
            self.committable_at = Some(line);
        }
    }

    /// Records the command that an entry was sent with, unless it has one already. Returns the stored command and its
    /// line.
    pub(super) fn record_command(
        &mut self,
        entry: Position,
        command: ValueHash,
        line: TraceLine,
    ) -> (ValueHash, TraceLine) {
        *self.commands.entry((entry.index, entry.term)).or_insert((command, line))
    }

    /// The latest entry at an index that was sent with this command.
    pub(super) fn entry_with(&self, index: Index, command: ValueHash) -> Option<SentEntry> {
        let at_index = self.commands.range((index, Term::MIN)..=(index, Term::MAX));
        for (&(_, term), &(sent_command, line)) in at_index.rev() {
            if sent_command == command {
                return Some(SentEntry { position: Position::new(index, term), command, line });
            }
        }
        None
    }

    pub fn sent_entry(&self, position: Position) -> Option<SentEntry> {
        let &(command, line) = self.commands.get(&(position.index, position.term))?;
        Some(SentEntry { position, command, line })
    }
}

impl TraceFacts {
    pub(super) fn on_confirmation_arrival(
        &mut self,
        id: NameId,
        from: NameId,
        reply: &TracedReply,
        is_newest: bool,
    ) {
        let term = reply.term;
        let line = self.line;
        let server = self.server(id);
        if is_newest && reply.success && term < server.highest_sent.term {
            server.late_confirmation = Some(TermAtLine { term, line });
        }
        let Some(leadership) =
            self.leaderships.get_mut(&term).filter(|leadership| leadership.leader == id)
        else {
            return;
        };
        if is_newest && reply.is_overstated {
            leadership.overstated = Some((from, line));
        }
        let is_from_rejection = !reply.success && reply.kind != RequestKind::Snapshot;
        let has_accepted = !is_from_rejection;
        let index = reply.credited_index;
        let new_copy = KnownCopy { follower: from, index, line, is_from_rejection, has_accepted };
        match leadership.copies.iter_mut().find(|copy| copy.follower == from) {
            Some(copy) => {
                let has_accepted = copy.has_accepted || has_accepted;
                if index > copy.index
                    || (index == copy.index && copy.is_from_rejection && reply.success)
                {
                    *copy = new_copy;
                }
                copy.has_accepted = has_accepted;
            }
            None => leadership.copies.push(new_copy),
        }
        self.count_copies(id, term);
    }

    /// Raises the committable index. An entry qualifies if it is from the leader's own term and on a majority, or if it is
    /// on all voters.
    pub(super) fn count_copies(&mut self, id: NameId, term: Term) {
        let Some(leadership) = self.leadership_of(id, term) else { return };
        let mut highest = self.commits.committable;
        for copy in &leadership.copies {
            if copy.index > highest && self.may_commit(id, term, copy.index) {
                highest = copy.index;
            }
        }
        self.commits.allow_up_to(highest, self.line);
        let server = self.server(id);
        server.commit_max = server.commit_max.max(highest);
    }

    fn may_commit(&self, leader: NameId, term: Term, index: Index) -> bool {
        let holders = self.holders(term, index);
        let is_from_own_term = self.logs.base(term).is_none_or(|base| base.index < index);
        let is_unanimous = |in_group, voters| in_group == voters;
        (is_from_own_term && self.is_majority(leader, &holders))
            || self.is_quorum(leader, &holders, is_unanimous)
    }

    /// The leadership of a term, if it is this server's.
    fn leadership_of(&self, id: NameId, term: Term) -> Option<&ObservedLeader> {
        self.leaderships.get(&term).filter(|leadership| leadership.leader == id)
    }

    /// The leader of a term, and the followers that it knows to have its log up to an index.
    fn holders(&self, term: Term, index: Index) -> Vec<NameId> {
        let Some(leadership) = self.leaderships.get(&term) else { return Vec::new() };
        let followers =
            leadership.copies.iter().filter(|copy| copy.index >= index).map(|copy| copy.follower);
        followers.chain([leadership.leader]).collect()
    }

    /// Whether a server may have committed entries without any message in the trace: its election is not shown, or it may
    /// be the only voter.
    fn may_commit_untraced(&self, id: NameId, term: Term) -> bool {
        let is_leader = self.leadership_of(id, term).is_some();
        (is_leader && self.logs.base(term).is_none()) || self.servers[&id].may_be_sole_voter(id)
    }

    /// Checks and records the commit index in a leader's request.
    pub(super) fn announce_commit(&mut self, id: NameId, term: Term, index: Index) -> CheckResult {
        if self.may_commit_untraced(id, term) {
            self.commits.allow_up_to(index, self.line);
        }
        if index > self.commits.committable {
            return Err(self.accuse_of_early_commit(id, term, index, None));
        }
        if index > self.commits.announced.index
            && let Some(entry) = self.logs.entry(Position::of_leader(term), index)
        {
            self.commits.announced = entry;
            self.commits.announced_by = TermAtLine { term, line: self.line };
        }
        self.record_commit(id, index);
        Ok(())
    }

    /// Records that a server knows an index to be committed.
    fn record_commit(&mut self, id: NameId, index: Index) {
        let server = self.server(id);
        server.commit_max = server.commit_max.max(index);
        self.stalls.record_commit(index, self.line);
        if index > self.servers[&id].committed_floor.log.index
            && let Some(floor) = self.saved_by_leader(id, index)
        {
            self.server(id).committed_floor = floor;
        }
    }

    /// The log that a leader must have saved to commit an entry from its own term. `None` if its followers alone may be a
    /// majority, because it need not wait for its own disk then.
    fn saved_by_leader(&self, id: NameId, index: Index) -> Option<Floor> {
        let server = &self.servers[&id];
        let (&term, leadership) =
            self.leaderships.range(server.leader_term..).rfind(|(_, it)| it.leader == id)?;
        let since = leadership.first_line;
        if self.logs.base(term)?.index >= index
            || server.has_leader_after(term)
            || server.may_be_sole_voter(id)
            || server.wiped_at > Some(since)
        {
            return None;
        }
        let mut followers = self.holders(term, index);
        followers.retain(|holder| *holder != id);
        let floor = Floor::shown(Position::new(index, term), self.line, Proof::Committed);
        (!self.is_majority(id, &followers)).then_some(Floor { since, ..floor })
    }

    /// The verdict on a leader that commits too early. `applied_index` is the index in the `apply` line that shows the
    /// commit, or `None` if the leader announces the commit in a request.
    fn accuse_of_early_commit(
        &self,
        id: NameId,
        term: Term,
        index: Index,
        applied_index: Option<Index>,
    ) -> JudgingEnd {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let holders = self.holders(term, index);
        let written_index = self.numbering.written(index);
        let action = match applied_index {
            Some(applied_index) => format!("applies #{applied_index}"),
            None => format!("announces #{written_index} as committed"),
        };
        let entry = self.logs.entry(Position::of_leader(term), index).unwrap_or_default();
        // With a majority, the commit can only be too early because the entry is from a lower term.
        let is_from_lower_term = self.is_majority(id, &holders);
        let offence = if is_from_lower_term {
            format!(
                "commits {} by counting its copies, before an entry from its own term {term} is on a majority",
                self.numbering.entry(entry)
            )
        } else {
            format!(
                "commits #{written_index}, but knows it to be on only {}",
                self.tally_text(id, &holders)
            )
        };
        let is_on_half = self.is_quorum(id, &holders, |in_group, voters| 2 * in_group == voters);
        let has_suspect_reply = self.leaderships.get(&term).is_some_and(|leadership| {
            leadership.overstated.is_some()
                || server.late_confirmation.is_some_and(|late| late.line > leadership.first_line)
        });
        let mut verdict = self
            .verdict(id, &offence, &action)
            .violating(Invariant::CommitQuorum)
            .blaming_if(is_from_lower_term, [Rule::CommitOwnTermOnly])
            .blaming_if(is_on_half && !has_suspect_reply, [Rule::Majority])
            .blaming([Invariant::CommitQuorum])
            .blaming_if(is_on_half, [Rule::Majority]);
        if let Some(campaign) = server.campaigns.get(&term) {
            verdict = verdict
                .citing(campaign.line, format!("{name} asks for votes in term {term}, and wins"));
            if let Some(late) = server.late_confirmation
                && late.line > campaign.line
                && !is_from_lower_term
            {
                let text = format!("a reply to an append of term {} arrives at {name}", late.term);
                verdict = verdict.suspecting(late.line, text).blaming([Rule::AcksOfThisTerm]);
            }
        }
        if let Some(leadership) = self.leaderships.get(&term) {
            verdict = self.cite_copies(verdict, id, leadership);
        }
        let lost_replies = self.lost_confirmations(term, index);
        verdict = self.cite_lost_confirmations(verdict, term, &lost_replies);
        let has_led = server.campaigns.range(..term).any(|(_, earlier)| earlier.has_won);
        let verdict = verdict
            .blaming([Rule::MatchStartsUnknown, Rule::Majority, Rule::AliveOrNot])
            .blaming_if(has_led, [Rule::AcksOfThisTerm])
            .blaming_if(applied_index.is_some(), [Rule::ApplyOnlyCommitted])
            .blaming(self.members_rules());
        let voters_gap = if is_from_lower_term { None } else { self.voters_gap(id, term, holders) };
        let missing_event = if let Some(arrival) = self.arrival_text(&lost_replies, "it") {
            arrival
        } else if is_from_lower_term {
            format!("more replies reach it that confirm an entry from term {term}")
        } else {
            format!("more replies reach it that confirm #{written_index}")
        };
        self.accuse_unless(verdict, id, &missing_event)
            .waiting_for(COMMIT_GAPS)
            .waiting_for(voters_gap)
            .into()
    }

    /// Cites the replies from which a leader knows how much each follower has.
    fn cite_copies(
        &self,
        mut verdict: TraceVerdict,
        id: NameId,
        leadership: &ObservedLeader,
    ) -> TraceVerdict {
        let name = self.names.of(id);
        if let Some((follower, line)) = leadership.overstated {
            let follower = self.names.of(follower);
            let text =
                format!("a reply arrives in which {follower} confirms more than it was sent");
            verdict = verdict.suspecting(line, text).blaming([Rule::AckWhatWasChecked]);
        }
        for copy in leadership.copies.iter().filter(|copy| copy.index > 0) {
            let from = self.names.of(copy.follower);
            let index = self.numbering.written(copy.index);
            let text = if copy.is_from_rejection {
                format!(
                    "{name} gets a rejection from {from}, whose hint can stand for #{index} at most"
                )
            } else {
                format!("{name} hears that {from} has confirmed up to #{index}, and no further")
            };
            verdict = verdict.citing(copy.line, text);
        }
        verdict
    }

    /// Checks that an applied entry can be committed. `written_index` uses the trace's numbering.
    pub(super) fn check_committed(&mut self, id: NameId, written_index: Index) -> CheckResult {
        let index = self.numbering.applied(written_index);
        let term = self.servers[&id].highest_sent.term;
        // Before the first election of the trace, nothing tells what was committed earlier.
        if self.winners.is_empty() || self.may_commit_untraced(id, term) {
            self.commits.allow_up_to(index, self.line);
        }
        if index > self.commits.committable {
            return Err(self.accuse_of_early_apply(id, term, written_index));
        }
        self.record_commit(id, index);
        Ok(())
    }

    fn accuse_of_early_apply(&self, id: NameId, term: Term, written_index: Index) -> JudgingEnd {
        let index = self.numbering.applied(written_index);
        if self.leadership_of(id, term).is_some() {
            return self.accuse_of_early_commit(id, term, index, Some(written_index));
        }
        let mut verdict = self
            .verdict(
                id,
                &format!("applies #{written_index} before any leader can have committed it"),
                &format!("applies #{written_index}"),
            )
            .blaming([Rule::ApplyOnlyCommitted, Rule::CommitWithinMatch]);
        if let Some(line) = self.commits.committable_at {
            let committable = self.numbering.written(self.commits.committable);
            verdict = verdict.citing(
                line,
                format!("the log can be committed up to #{committable}, and no further"),
            );
        }
        // The line of a leader's apply may be written after it has stepped down, or before its first append.
        let server = &self.servers[&id];
        let leader_rules = [
            Rule::CommitOwnTermOnly,
            Rule::MatchStartsUnknown,
            Rule::Majority,
            Rule::AcksOfThisTerm,
        ];
        let verdict = verdict
            .blaming_if(server.has_ever_won(), leader_rules)
            .blaming_if(!server.campaigns.is_empty(), [Rule::Majority])
            .blaming(self.members_rules());
        let lost_replies = self.lost_confirmations(term, index);
        let verdict = self.cite_lost_confirmations(verdict, term, &lost_replies);
        let missing_event = self.arrival_text(&lost_replies, "the leader").unwrap_or_else(|| {
            format!("more replies that confirm #{written_index} reach a leader")
        });
        self.accuse_unless(verdict, id, &missing_event).waiting_for(COMMIT_GAPS).into()
    }

    /// The replies that were sent to the leader of a term and, had they arrived, would let it commit an index.
    fn lost_confirmations(&self, term: Term, index: Index) -> Vec<(NameId, TraceLine)> {
        let Some(leadership) = self.leaderships.get(&term) else { return Vec::new() };
        let first_own_index = self.logs.base(term).map_or(0, |base| base.index + 1);
        let needed_index = index.max(first_own_index);
        let mut sent = Vec::new();
        for (follower, server) in &self.servers {
            if let Some(confirmation) = server.best_confirmation
                && confirmation.term == term
                && confirmation.index >= needed_index
            {
                sent.push((*follower, confirmation.line));
            }
        }
        self.replies_for_majority(leadership.leader, &self.holders(term, needed_index), sent)
    }

    fn cite_lost_confirmations(
        &self,
        mut verdict: TraceVerdict,
        term: Term,
        lost_replies: &[(NameId, TraceLine)],
    ) -> TraceVerdict {
        for &(follower, line) in lost_replies {
            let name = self.names.of(follower);
            let text = format!(
                "{name} sends a reply in term {term} that would count, but it has not arrived"
            );
            verdict = verdict.citing(line, text);
        }
        verdict
    }

    /// Checks that a new leader has every entry that was committed in a lower term (§5.4).
    pub(super) fn check_completeness(&mut self, id: NameId, term: Term) -> CheckResult {
        let entry = self.commits.announced;
        let announcement = self.commits.announced_by;
        if announcement.term >= term || !self.logs.lacks(Position::of_leader(term), entry) {
            return Ok(());
        }
        // This verdict replaces a deferred one on the vote, because it holds even if lines are missing.
        self.deferred_grant = None;
        let entry = self.numbering.entry(entry);
        let mut verdict = self
            .verdict(
                id,
                &format!("leads term {term} without {entry}, which is committed"),
                &format!("acts as the leader of term {term}"),
            )
            .citing(
                announcement.line,
                format!("the leader of term {} announces {entry} as committed", announcement.term),
            )
            .violating(Invariant::LeaderCompleteness);
        let confirmed = Position { term: announcement.term, ..self.commits.announced };
        verdict = self.blame_wiped_holder(verdict, confirmed, term);
        // Suspect the earlier leader if it restarted and then voted for this one. A follower that lost the entry would
        // have been accused when it voted.
        if let Some(&ObservedLeader { leader: voter, .. }) =
            self.leaderships.get(&announcement.term)
            && voter != id
            && let Some(restart) = self.servers[&voter].restart_after(announcement.line)
            && let Some(vote) = self.servers[&voter].votes.get(&term)
            && vote.candidate == id
            && vote.line > restart
        {
            let voter = self.names.of(voter);
            let name = self.names.of(id);
            verdict = verdict
                .suspecting(
                    restart,
                    format!("{voter}, which led term {}, restarts", announcement.term),
                )
                .citing(vote.line, format!("{voter} votes for {name} in term {term}"))
                .blaming([Rule::LogSurvivesCrash]);
        }
        if let Some(campaign) = self.servers[&id].campaigns.get(&term) {
            let text = format!(
                "{} asks for votes with {}, and wins",
                self.names.of(id),
                self.numbering.log(campaign.last_entry)
            );
            verdict = verdict.suspecting(campaign.line, text);
        }
        Err(accuse_about_logs(Accusation::certain(self.blame_lost_commit(verdict))))
    }

    /// Looks for a server that acknowledged `confirmed.index` to the leader of `confirmed.term`, lost its disk, and
    /// then voted for the leader of `term`. If there is one, blames its restart.
    pub(super) fn blame_wiped_holder(
        &self,
        verdict: TraceVerdict,
        confirmed: Position,
        term: Term,
    ) -> TraceVerdict {
        let (Some(earlier), Some(later)) =
            (self.leaderships.get(&confirmed.term), self.leaderships.get(&term))
        else {
            return verdict;
        };
        let since = earlier.first_line;
        for voter in self.holders(confirmed.term, confirmed.index) {
            let server = &self.servers[&voter];
            if let Some(vote) = server.votes.get(&term).filter(|it| it.candidate == later.leader)
                && server.wiped_at.is_some_and(|line| line > since)
            {
                let text = format!(
                    "{} votes for {} in term {term}",
                    self.names.of(voter),
                    self.names.of(later.leader)
                );
                let verdict = verdict.citing(vote.line, text);
                return self.blame_restart(verdict, voter, since, &[Rule::LogSurvivesCrash]);
            }
        }
        verdict
    }

    /// Adds the mistakes that can lose a committed entry. Most are caught earlier, unless threads or a crash hide them.
    pub(super) fn blame_lost_commit(&self, verdict: TraceVerdict) -> TraceVerdict {
        let voting_rules = [Rule::CandidateUpToDate, Rule::LastTermFirst];
        let commit_rules = [Rule::CommitOwnTermOnly, Rule::MatchStartsUnknown];
        let disk_rules = [Rule::OwnDiskCountsLikeAny, Rule::AckAfterSync, Rule::LogSurvivesCrash];
        let has_crashed =
            self.servers.values().any(|server| server.is_down || server.has_restarted());
        verdict
            .blaming(voting_rules)
            .blaming_if(self.commits.has_unseen_entries, commit_rules)
            .blaming_if(has_crashed, disk_rules)
            .blaming(self.members_rules())
            .blaming([Rule::TruncateOnlyOnConflict, Rule::LeaderKeepsItsLog])
            .blaming(CORRUPT_LOG_RULES)
    }
}
