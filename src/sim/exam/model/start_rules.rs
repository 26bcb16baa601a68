//! The rules for the terms, votes, commit indexes and roles with which servers may start.
//!
//! A play rejects `preset` lines that break a rule, and `answers::start` drops the given values that do. The two store
//! logs differently, so the rules read a state through [`StartState`].

use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::Config;
use crate::raft::node::{Rules, Tally};

/// The state in which the servers `s1`, `s2` and so on are to start.
pub(crate) trait StartState {
    fn server_count(&self) -> usize;
    fn term(&self, server: NodeId) -> Term;
    fn vote(&self, server: NodeId) -> Option<NodeId>;
    fn commit_index(&self, server: NodeId) -> Index;
    fn is_leader(&self, server: NodeId) -> bool;
    /// The term of the server's last entry, or 0 if its log is empty.
    fn last_term(&self, server: NodeId) -> Term;
    /// The index of the server's last entry from `term`, if it has one.
    fn last_index_from(&self, server: NodeId, term: Term) -> Option<Index>;
    /// Whether `server` has the entries of `other` up to and including an index.
    fn has_entries_of(&self, server: NodeId, other: NodeId, through: Index) -> bool;
}

pub(crate) fn check_vote(state: &impl StartState, server: NodeId) -> Result<(), String> {
    match state.vote(server) {
        Some(vote) if state.term(server) == Term::ZERO => {
            Err(format!("{server} votes for {vote} in term 0, but elections begin in term 1"))
        }
        _ => Ok(()),
    }
}

/// Checks that a majority has reached the highest term in any log.
pub(crate) fn check_last_term(state: &impl StartState) -> Result<(), String> {
    let term = servers(state).map(|server| state.last_term(server)).max().unwrap_or(Term::ZERO);
    let in_term = tally(state, |server| state.term(server) >= term);
    if in_term.is_enough() {
        return Ok(());
    }
    Err(format!(
        "a log has an entry from term {term}, which only {} of {} servers have reached: \
         no leader could have created it",
        in_term.counted().len(),
        state.server_count()
    ))
}

/// Checks that a majority has the entries that a server has committed.
pub(crate) fn check_copies(state: &impl StartState, committer: NodeId) -> Result<(), String> {
    let index = state.commit_index(committer);
    let copies = tally(state, |server| state.has_entries_of(server, committer, index));
    if copies.is_enough() {
        return Ok(());
    }
    Err(format!(
        "{committer} has commit index {index}, but only {} of {} servers have that entry",
        copies.counted().len(),
        state.server_count()
    ))
}

/// Checks that a leader has won its term, and that its log has every entry from that term, and every entry that a
/// follower has committed.
pub(crate) fn check_leader(state: &impl StartState, leader: NodeId) -> Result<(), String> {
    let term = state.term(leader);
    let is_rival = |it: &NodeId| *it != leader && state.is_leader(*it) && state.term(*it) == term;
    if let Some(rival) = servers(state).find(is_rival) {
        return Err(format!("only one server can lead term {term}, but {leader} and {rival} do"));
    }
    for server in servers(state) {
        let missing = state
            .last_index_from(server, term)
            .filter(|index| !state.has_entries_of(leader, server, *index))
            .or_else(|| missing_commit(state, leader, server));
        if let Some(index) = missing {
            return Err(format!("{leader} leads term {term}, but lacks {server}'s #{index}"));
        }
    }
    if state.vote(leader) != Some(leader) || !supporters(state, leader).is_enough() {
        return Err(format!(
            "{leader} leads, so it and a majority need `vote={leader}` in its term"
        ));
    }
    Ok(())
}

/// A server's commit index, if the leader lacks that entry. A server in a higher term may have committed the entries of a
/// later leader, so it does not count.
pub(crate) fn missing_commit(
    state: &impl StartState,
    leader: NodeId,
    server: NodeId,
) -> Option<Index> {
    let index = state.commit_index(server);
    let can_follow = state.term(server) <= state.term(leader);
    (can_follow && !state.has_entries_of(leader, server, index)).then_some(index)
}

/// The servers that may have voted for a leader in its term. A server in a higher term has forgotten that vote, so it
/// counts too.
pub(crate) fn supporters(state: &impl StartState, leader: NodeId) -> Tally {
    let term = state.term(leader);
    tally(state, |server| {
        let own_term = state.term(server);
        own_term > term || (own_term == term && state.vote(server) == Some(leader))
    })
}

pub(crate) fn check_candidate(state: &impl StartState, server: NodeId) -> Result<(), String> {
    let term = state.term(server);
    if state.vote(server) != Some(server) {
        Err(format!("{server} is a candidate, so it needs `vote={server}`"))
    } else if state.last_term(server) >= term {
        Err(format!("{server} is a candidate in term {term}, but has an entry from that term"))
    } else if state.server_count() == 1 {
        Err(format!("{server} cannot be a candidate, because its own vote is a majority"))
    } else {
        Ok(())
    }
}

fn servers(state: &impl StartState) -> impl Iterator<Item = NodeId> {
    (0..state.server_count()).map(NodeId::at_slot)
}

fn tally(state: &impl StartState, is_counted: impl Fn(NodeId) -> bool) -> Tally {
    let members = Config { voters: servers(state).collect() }.into();
    let counted: NodeSet = servers(state).filter(|server| is_counted(*server)).collect();
    // Every server is a voter, so it does not matter which one counts.
    Tally::for_members(NodeId(1), members, Rules::ALL).of(counted)
}
