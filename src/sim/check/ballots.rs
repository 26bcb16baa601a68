//! Ledger of the votes and leaders of each term, across all restarts.
//!
//! A vote is recorded when the voter sends it, or when a candidate counts its own. A vote that is lost in a crash
//! before then is never recorded.

use crate::raft::ids::{NodeId, NodeSet, Term};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Votes are remembered for this many terms, the most recently active ones.
const ELECTIONS_MAX: usize = 1024;
/// Leaders are remembered for this many terms, the highest ones.
const LEADERS_MAX: usize = 1024;

/// Votes and leaders, by term.
///
/// Votes are evicted by least recent use, not by lowest term. An isolated node can raise its term without limit, and
/// its elections must not evict the lower term that the other nodes are still in.
#[derive(Clone, Debug, Default)]
pub(super) struct Ballots {
    elections: Arc<BTreeMap<Term, Arc<TermVotes>>>,
    leaders: Arc<BTreeMap<Term, NodeSet>>,
    /// Counts the votes added, to tell which term was used least recently.
    vote_count: u64,
    /// The highest term whose votes were forgotten.
    highest_evicted: Term,
    /// Caches the last recorded vote and its term, to avoid a look-up.
    last_vote: Option<(Term, Vote)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Vote {
    voter: NodeId,
    candidate: NodeId,
}

#[derive(Clone, Debug, Default)]
struct TermVotes {
    /// Without duplicates.
    votes: Vec<Vote>,
    /// The value of [`Ballots::vote_count`] when a vote was last added.
    last_used: u64,
}

impl Ballots {
    /// Estimates the size of the copy-on-write maps, in bytes. A clone allocates this much when it first modifies them.
    pub(super) fn own_bytes(&self) -> usize {
        // The nodes of a B-tree are about two thirds full.
        let bytes_per_term = size_of::<(Term, Arc<TermVotes>)>() * 3 / 2;
        (self.elections.len() + self.leaders.len()) * bytes_per_term
    }

    /// Records a vote. Fails with the earlier candidate if the voter chose a different one in this term.
    pub(super) fn record_vote(
        &mut self,
        term: Term,
        voter: NodeId,
        candidate: NodeId,
    ) -> Result<(), NodeId> {
        let vote = Vote { voter, candidate };
        // Fast path: a candidate's own vote is recorded again for each `RequestVote` that it sends.
        if self.last_vote == Some((term, vote)) {
            return Ok(());
        }
        self.last_vote = Some((term, vote));
        if self.elections.get(&term).is_some_and(|election| election.votes.contains(&vote)) {
            return Ok(());
        }
        let votes = &mut self.election_mut(term).votes;
        let earlier_vote = votes.iter().find(|earlier| earlier.voter == voter).copied();
        votes.push(vote);
        match earlier_vote {
            Some(earlier) => Err(earlier.candidate),
            None => Ok(()),
        }
    }

    /// Returns the `voters` that did not vote for `candidate` in `term`. Returns an empty set if that term may have
    /// been evicted.
    pub(super) fn did_not_vote_for(
        &self,
        term: Term,
        candidate: NodeId,
        voters: NodeSet,
    ) -> NodeSet {
        if term <= self.highest_evicted {
            return NodeSet::EMPTY;
        }
        let Some(election) = self.elections.get(&term) else {
            return voters;
        };
        let candidate_votes = election.votes.iter().filter(|vote| vote.candidate == candidate);
        voters.difference(candidate_votes.map(|vote| vote.voter).collect())
    }

    /// Records a term's leader. Fails with the earlier leader if there was a different one.
    pub(super) fn record_leader(&mut self, term: Term, node: NodeId) -> Result<(), NodeId> {
        let leaders = Arc::make_mut(&mut self.leaders);
        if leaders.len() >= LEADERS_MAX && !leaders.contains_key(&term) {
            leaders.pop_first();
        }
        let term_leaders = leaders.entry(term).or_default();
        let earlier_leader = term_leaders.iter().find(|leader| *leader != node);
        term_leaders.insert(node);
        match earlier_leader {
            Some(leader) => Err(leader),
            None => Ok(()),
        }
    }

    /// The highest term that has had a leader.
    pub(super) fn last_won_term(&self) -> Term {
        self.leaders.keys().next_back().copied().unwrap_or_default()
    }

    /// Whether a node led a term. Also true if that term may have been evicted.
    pub(super) fn may_have_led(&self, term: Term, node: NodeId) -> bool {
        if let Some(term_leaders) = self.leaders.get(&term) {
            return term_leaders.contains(node);
        }
        let lowest_term = self.leaders.keys().next();
        self.leaders.len() >= LEADERS_MAX && lowest_term.is_some_and(|lowest| term < *lowest)
    }

    /// The votes of a term, marked as just used. A new term may evict the least recently used one.
    fn election_mut(&mut self, term: Term) -> &mut TermVotes {
        self.vote_count += 1;
        let elections = Arc::make_mut(&mut self.elections);
        if elections.len() >= ELECTIONS_MAX && !elections.contains_key(&term) {
            let least_recent = elections.iter().min_by_key(|(_, election)| election.last_used);
            if let Some((&evicted_term, _)) = least_recent {
                elections.remove(&evicted_term);
                self.highest_evicted = self.highest_evicted.max(evicted_term);
            }
        }
        let election = Arc::make_mut(elections.entry(term).or_default());
        election.last_used = self.vote_count;
        election
    }
}
