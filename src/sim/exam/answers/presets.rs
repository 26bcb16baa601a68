//! Judges the state that a play's `preset` lines give the servers.

use super::MODEL;
use crate::raft::ids::{Index, Term};
use crate::raft::node::Role;
use crate::sim::cluster::Setup;
use crate::sim::cluster::settings::{Preset, StartDoubt};
use crate::sim::exam::model::given::{GivenState, GivenVote, SERVERS_MAX};
use crate::sim::exam::solver::constraints::Constraints;
use crate::sim::exam::solver::occurrence::{Occurrence, OccurrenceCheck};
use crate::sim::exam::solver::state_check::{StateCheck, StateVerdict};
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use std::iter;

/// The budget of each search. It is small, because the check runs for every play that has presets.
const SEARCH_WORK: u64 = 200_000;
/// Logs with more terms than this are not checked.
const TERMS_MAX: usize = 10_000;

/// Why no run leads to a setup's presets, if that is certain and quick to prove. A play's author rarely cares about the
/// votes, so a preset without one may have voted for any server.
pub(crate) fn preset_warning(setup: &Setup) -> Option<String> {
    match judge(setup, |_| true) {
        StateVerdict::No(warning) if setup.rules.all_hold() => Some(warning),
        _ => None,
    }
}

/// Whether the state in which a run really starts may cause a violation. A preset without a vote has not voted.
pub(crate) fn start_doubt(setup: &Setup) -> Option<StartDoubt> {
    if setup.presets.is_empty() {
        return None;
    }
    let open_term = term_with_open_votes(setup);
    match judge(setup, |term| Some(term) == open_term) {
        StateVerdict::Yes(_) => None,
        StateVerdict::No(_) => Some(StartDoubt::Impossible),
        StateVerdict::Unknown => Some(StartDoubt::Unchecked),
    }
}

/// The lowest term of the presets, unless it has a leader or a candidate. No server can ask for a vote in that term
/// any more, so the run is the same whatever the missing votes were.
pub(super) fn term_with_open_votes(setup: &Setup) -> Option<Term> {
    let lowest = setup.presets.iter().map(|preset| preset.term).min()?;
    let has_role = |it: &Preset| it.term == lowest && setup.preset_role(it.node) != Role::Follower;
    (setup.presets.len() as u64 == setup.nodes && !setup.presets.iter().any(has_role))
        .then_some(lowest)
}

fn judge(setup: &Setup, is_vote_open: impl Fn(Term) -> bool) -> StateVerdict {
    // With slow disks, a leader can lose entries that it has already sent, which the search does not model.
    let no = |subject: &str, reason: String| match setup.sync_ticks {
        0 => StateVerdict::No(format!(
            "the preset {subject} cannot occur: {reason} (assuming {MODEL})"
        )),
        _ => StateVerdict::Unknown,
    };
    let servers = usize::try_from(setup.nodes).unwrap_or_default();
    if setup.presets.is_empty() || setup.presets.iter().any(|it| it.node.slot() >= servers) {
        return StateVerdict::Unknown;
    }
    let mut logs = vec![Vec::new(); servers];
    for preset in &setup.presets {
        logs[preset.node.slot()] = LogEnd::runs_of(&preset.log, Index::ZERO);
    }
    if logs.iter().map(Vec::len).sum::<usize>() > TERMS_MAX {
        return StateVerdict::Unknown;
    }
    let tree = match LogTree::new(&logs) {
        Ok(tree) => tree,
        Err(reason) => return no("logs", reason),
    };
    let mut constraints = Constraints::none(&tree);
    constraints.states.fill(GivenState { term: Some(Term::ZERO), ..GivenState::default() });
    constraints.leaders = constraints.servers_where(|it| setup.preset_role(it) == Role::Leader);
    constraints.candidates =
        constraints.servers_where(|it| setup.preset_role(it) == Role::Candidate);
    for preset in &setup.presets {
        let no_vote = (!is_vote_open(preset.term)).then_some(GivenVote::Nobody);
        let commit_index = preset.commit_index.min(preset.log.last_index());
        constraints.states[preset.node.slot()] = GivenState {
            term: Some(preset.term),
            vote: preset.vote.filter(|it| it.slot() < servers).map(GivenVote::For).or(no_vote),
            commit_index: (commit_index > Index::ZERO).then_some(commit_index),
        };
    }
    let mut check = StateCheck::new(&tree, constraints.clone(), None, SEARCH_WORK);
    let verdict = finish(|| check.step(&mut 0));
    // The logs alone may give a simpler reason, or decide what the larger search could not.
    if servers <= SERVERS_MAX && !matches!(verdict, StateVerdict::Yes(_)) {
        let mut check = OccurrenceCheck::new(&tree, SEARCH_WORK);
        match finish(|| check.step(&mut 0)) {
            Occurrence::Never(reason) => return no("logs", reason),
            occurrence => {
                if let Some(reason) = occurrence.objection_to(&constraints) {
                    return no("state", reason);
                }
            }
        }
    }
    match verdict {
        StateVerdict::No(reason) => no("state", reason),
        verdict => verdict,
    }
}

fn finish<T>(step: impl FnMut() -> Option<T>) -> T {
    iter::repeat_with(step).flatten().next().expect("the iterator has no end")
}
