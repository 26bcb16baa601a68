//! The warning for presets that no run can produce.

use super::given::SERVERS_MAX;
use super::occurrence::{Decision, Occurrence};
use super::tree::{LogEnd, LogTree};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::HardState;
use crate::sim::cluster::Setup;

/// The budget of each search. It is small, because every play with presets pays for it.
const SEARCH_WORK: u64 = 200_000;
/// Logs with more terms than this are not checked.
const TERMS_MAX: usize = 10_000;

/// Why no run leads to a setup's presets, if that is certain and quick to prove. Returns `None` if a rule is off.
///
/// Logs that only need a later term than the servers are in get no warning. Few plays choose that term with care, and the
/// results of the next elections do not depend on it.
pub(crate) fn preset_warning(setup: &Setup) -> Option<String> {
    if setup.presets.is_empty() || !setup.rules.all_hold() {
        return None;
    }
    let servers = usize::try_from(setup.nodes).ok()?;
    let mut logs = vec![Vec::new(); servers];
    let mut states = vec![HardState::default(); servers];
    for preset in &setup.presets {
        *logs.get_mut(preset.node.slot())? = LogEnd::runs_of(&preset.log, Index::ZERO);
        states[preset.node.slot()] = preset.hard_state();
    }
    if logs.iter().map(Vec::len).sum::<usize>() > TERMS_MAX {
        return None;
    }
    match LogTree::new(&logs) {
        Ok(tree) => impossible_logs(&tree, &states).or_else(|| impossible_votes(&tree, &states)),
        Err(reason) => Some(format!("the preset logs cannot occur: {reason}")),
    }
}

fn impossible_logs(tree: &LogTree, states: &[HardState]) -> Option<String> {
    if states.len() > SERVERS_MAX {
        return None;
    }
    let term = states.iter().map(|state| state.term).max()?;
    let mut decision = Decision::new(tree, SEARCH_WORK);
    let occurrence = loop {
        if let Some(occurrence) = decision.step(&mut 0) {
            break occurrence;
        }
    };
    match occurrence {
        Occurrence::Never(reason) => Some(format!("the preset logs cannot occur: {reason}")),
        Occurrence::NotUpTo(bound) if bound >= term => Some(format!(
            "the preset logs cannot occur by term {term}, which is the servers' highest term"
        )),
        _ => None,
    }
}

/// Checks the votes that are given. A preset without a vote may have voted for any server.
fn impossible_votes(tree: &LogTree, states: &[HardState]) -> Option<String> {
    let may_have_voted = |voter: NodeId, candidate: NodeId, term: Term| {
        states.get(voter.slot()).is_some_and(|state| {
            state.term > term
                || (state.term == term && state.vote.is_none_or(|vote| vote == candidate))
        })
    };
    let ends = tree.term_ends();
    for (voter, &HardState { term, vote }) in tree.servers().zip(states) {
        let Some(vote) = vote else { continue };
        if !may_have_voted(vote, vote, term) {
            return Some(format!(
                "the preset votes cannot occur: {voter} voted for {vote} in term {term}, but {vote} has not voted for itself in that term"
            ));
        }
        let may_have_won = |leader: NodeId| {
            let voters = tree.servers().filter(|voter| may_have_voted(*voter, leader, term));
            may_have_voted(leader, leader, term)
                && tree.votes(leader).of(voters.collect()).is_enough()
        };
        // Since the vote, only another leader of this term can have put the voter's log ahead of the candidate's.
        let may_have_changed_logs = |leader: NodeId| {
            let has_either_log =
                [voter, vote].iter().any(|id| tree.has(tree.log(leader), tree.log(*id)));
            leader != vote
                && may_have_won(leader)
                && (states[leader.slot()].term > term || has_either_log)
        };
        let before_term = |server| tree.runs(tree.log(server)).find(|end| end.term < term);
        if states[vote.slot()].term == term
            && before_term(voter) > before_term(vote)
            && !tree.servers().any(may_have_changed_logs)
        {
            return Some(format!(
                "the preset votes contradict the logs: {voter} voted for {vote} in term {term}, although {vote}'s log was behind {voter}'s"
            ));
        }
        let Some(&end) = ends.get(&term) else { continue };
        let may_have_led = |leader: NodeId| {
            let has_own_entries = states[leader.slot()].term > term || tree.log(leader) == end;
            has_own_entries && may_have_won(leader)
        };
        if !tree.servers().any(may_have_led) {
            return Some(format!(
                "the preset votes contradict the logs: there are entries from term {term}, but no server that could have \
                 created them has a majority of that term's votes"
            ));
        }
    }
    None
}
