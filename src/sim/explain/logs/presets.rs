//! Warns if a play's `preset` lines give the servers logs or votes that no run of Raft can produce.

use super::given::SERVERS_MAX;
use super::occurrence::{Occurrence, OccurrenceCheck};
use super::tree::{LogEnd, LogTree};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::HardState;
use crate::sim::cluster::Setup;

/// The budget of each search. It is small, because the check runs for every play that has presets.
const SEARCH_WORK: u64 = 200_000;
/// Logs with more terms than this are not checked.
const TERMS_MAX: usize = 10_000;

/// Why no run leads to a setup's presets, if that is certain and quick to prove. Returns `None` if a rule is off, or
/// if disks are slow, because a leader can then lose entries that it has already sent.
pub(crate) fn preset_warning(setup: &Setup) -> Option<String> {
    if setup.presets.is_empty() || !setup.rules.all_hold() || setup.sync_ticks > 0 {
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
        Ok(tree) => impossible_logs(&tree, &states).or_else(|| {
            let VoteObjection { summary, reason } =
                vote_objection(&tree, &states, |id| id.to_string())?;
            Some(format!("the preset votes {summary}: {reason}"))
        }),
        Err(reason) => Some(format!("the preset logs cannot occur: {reason}")),
    }
}

fn impossible_logs(tree: &LogTree, states: &[HardState]) -> Option<String> {
    if states.len() > SERVERS_MAX {
        return None;
    }
    let term = states.iter().map(|state| state.term).max()?;
    let mut check = OccurrenceCheck::new(tree, SEARCH_WORK);
    let occurrence = loop {
        if let Some(occurrence) = check.step(&mut 0) {
            break occurrence;
        }
    };
    match occurrence {
        Occurrence::Never(reason) => Some(format!("the preset logs cannot occur: {reason}")),
        Occurrence::NotUpTo(bound) if bound >= term => Some(format!(
            "the preset logs cannot occur by term {term}, which is the servers' highest term"
        )),
        Occurrence::Yes { rounds, is_earliest: true } => {
            let needed = rounds.last()?.term;
            let voters = tree.servers().filter(|server| states[server.slot()].term >= needed);
            (!tree.votes(NodeId(1)).of(voters.collect()).is_enough()).then(|| {
                format!(
                    "the preset logs cannot occur before term {needed}, so a majority needs `term={needed}` or higher"
                )
            })
        }
        _ => None,
    }
}

pub(super) struct VoteObjection {
    /// Completes the sentence "the preset votes ...", for example with `cannot occur`.
    summary: &'static str,
    pub(super) reason: String,
}

/// Checks the votes that are given. A preset without a vote may have voted for any server.
pub(super) fn vote_objection(
    tree: &LogTree,
    states: &[HardState],
    name: impl Fn(NodeId) -> String,
) -> Option<VoteObjection> {
    let may_have_voted = |voter: NodeId, candidate: NodeId, term: Term| {
        states.get(voter.slot()).is_some_and(|state| {
            state.term > term
                || (state.term == term && state.vote.is_none_or(|vote| vote == candidate))
        })
    };
    let ends = tree.term_ends();
    for (voter, &HardState { term, vote }) in tree.servers().zip(states) {
        let Some(vote) = vote else { continue };
        let (voter_name, candidate) = (name(voter), name(vote));
        if !may_have_voted(vote, vote, term) {
            let reason = format!(
                "{voter_name} voted for {candidate} in term {term}, but {candidate} has not voted for itself in that term"
            );
            return Some(VoteObjection { summary: "cannot occur", reason });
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
            let reason = format!(
                "{voter_name} voted for {candidate} in term {term}, although {candidate}'s log was behind {voter_name}'s"
            );
            return Some(VoteObjection { summary: "contradict the logs", reason });
        }
        let Some(&end) = ends.get(&term) else { continue };
        let may_have_led = |leader: NodeId| {
            let has_own_entries = states[leader.slot()].term > term || tree.log(leader) == end;
            has_own_entries && may_have_won(leader)
        };
        if !tree.servers().any(may_have_led) {
            let reason = format!(
                "there are entries from term {term}, but no server that could have created them has a majority of that \
                 term's votes"
            );
            return Some(VoteObjection { summary: "contradict the logs", reason });
        }
    }
    None
}
