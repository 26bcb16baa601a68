//! Presets: merges `preset` lines into initial node states, and rejects states that Raft could never reach.
//!
//! The checks work on runs of entries, so long logs cost little until they are accepted. The rules that also apply to logs
//! that a user types are in [`start_rules`].

use super::log_literal::{EntryKind, LogLiteral};
use super::statement::SourcePosition;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::config::majority_of;
use crate::raft::log::entry::NOOP;
use crate::raft::log::wire::encode_members;
use crate::raft::log::{Config, LogPosition, RaftLog};
use crate::raft::node::Role;
use crate::sim::cluster::settings::{Preset, Setup};
use crate::sim::exam::GivenCommand;
use crate::sim::exam::start_rules::{self, StartState};
use std::collections::BTreeMap;

/// The maximum total number of entries in all preset logs, counting equal logs once.
pub const PRESET_ENTRIES_MAX: u64 = 10_000_000;

/// The commands that presets spell out, by index and term. By Log Matching (§5.3), such a command applies to every log
/// that has an entry with that index and term.
type Commands<'a> = BTreeMap<(Index, Term), &'a GivenCommand>;

/// One `preset` line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct PresetLine {
    pub(super) position: SourcePosition,
    pub(super) nodes: Vec<NodeId>,
    pub(super) term: Option<u64>,
    pub(super) vote: Option<PresetVote>,
    pub(super) log: Option<LogLiteral>,
    pub(super) commit: Option<u64>,
    pub(super) role: Option<Role>,
    /// The commands that `log=` spells out, as in `2:x=3`.
    pub(super) commands: Vec<((Index, Term), GivenCommand)>,
}

/// The `vote=` value of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum PresetVote {
    Nobody,
    For(NodeId),
}

#[derive(Clone, Copy)]
pub(super) enum PresetField {
    Term,
    Vote,
    Log,
    Commit,
    Role,
}

impl PresetField {
    /// Every field, with its keyword.
    pub(super) const ALL: [(&str, Self); 5] = [
        ("term", Self::Term),
        ("vote", Self::Vote),
        ("log", Self::Log),
        ("commit", Self::Commit),
        ("role", Self::Role),
    ];
}

impl PresetLine {
    pub(super) fn has(&self, field: PresetField) -> bool {
        match field {
            PresetField::Term => self.term.is_some(),
            PresetField::Vote => self.vote.is_some(),
            PresetField::Log => self.log.is_some(),
            PresetField::Commit => self.commit.is_some(),
            PresetField::Role => self.role.is_some(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        PresetField::ALL.iter().all(|(_, field)| !self.has(*field))
    }

    /// The highest term that it mentions, as the node's term or in its log.
    fn highest_term(&self) -> Term {
        let log_term = self.log.as_ref().map_or(Term::ZERO, LogLiteral::last_term);
        self.term.map_or(Term::ZERO, Term).max(log_term)
    }
}

/// A node's initial state, with its log still run-length encoded.
#[derive(Clone, Debug)]
struct InitialState {
    node: NodeId,
    term: Term,
    vote: Option<NodeId>,
    log: LogLiteral,
    commit: Index,
    role: Role,
}

/// Stores a preset in `setup` for each node that does not start blank. The error says why Raft could not reach this
/// state.
pub(super) fn apply_presets(setup: &mut Setup, lines: &[PresetLine]) -> Result<(), String> {
    let merged = merge_lines(setup.nodes, lines);
    let states = merged.as_slice();
    check_terms(states)?;
    check_logs(&distinct_logs(states))?;
    check_commits(states)?;
    check_leader_completeness(states)?;
    setup.presets = to_presets(states, &merge_commands(lines)?);
    for state in states {
        match state.role {
            Role::Leader => start_rules::check_leader(&states, state.node)?,
            Role::Candidate => start_rules::check_candidate(&states, state.node)?,
            _ => {}
        }
    }
    Ok(())
}

fn merge_commands(lines: &[PresetLine]) -> Result<Commands<'_>, String> {
    let mut commands = Commands::new();
    for (entry, command) in lines.iter().flat_map(|line| &line.commands) {
        if let Some(other) = commands.insert(*entry, command)
            && other != command
        {
            let (index, term) = entry;
            return Err(format!(
                "#{index} from term {term} has two commands, {other} and {command}"
            ));
        }
    }
    Ok(commands)
}

/// Merges each node's lines; later fields override earlier ones. The term defaults to the highest that any line mentions.
fn merge_lines(nodes: u64, lines: &[PresetLine]) -> Vec<InitialState> {
    let default_term = lines.iter().map(PresetLine::highest_term).max().unwrap_or(Term::ZERO);
    let mut states: Vec<InitialState> = (1..=nodes)
        .map(|number| InitialState {
            node: NodeId(number),
            term: default_term,
            vote: None,
            log: LogLiteral::default(),
            commit: Index::ZERO,
            role: Role::Follower,
        })
        .collect();
    for line in lines {
        for node in &line.nodes {
            if let Some(state) = states.get_mut(node.slot()) {
                state.apply(line);
            }
        }
    }
    states
}

impl InitialState {
    /// Overrides the fields that the line sets.
    fn apply(&mut self, line: &PresetLine) {
        if let Some(term) = line.term {
            self.term = Term(term);
        }
        match line.vote {
            Some(PresetVote::Nobody) => self.vote = None,
            Some(PresetVote::For(node)) => self.vote = Some(node),
            None => {}
        }
        if let Some(commit) = line.commit {
            self.commit = Index(commit);
        }
        self.role = line.role.unwrap_or(self.role);
        if let Some(log) = &line.log {
            self.log = log.clone();
        }
    }

    /// Whether this node's log is at least as up-to-date as `other`'s (§5.4.1), so that `other` could vote for it.
    fn is_up_to_date_for(&self, other: &Self) -> bool {
        let last_entry = |log: &LogLiteral| (log.last_term(), log.last_index());
        last_entry(&self.log) >= last_entry(&other.log)
    }

    /// Whether its log holds the other's entries up to an index.
    fn has_entries_of(&self, other: &Self, through: Index) -> bool {
        self.log.same_through(&other.log) >= through
    }

    fn is_blank(&self) -> bool {
        self.term == Term::ZERO && self.log.runs().is_empty()
    }
}

impl StartState for &[InitialState] {
    fn server_count(&self) -> usize {
        self.len()
    }

    fn term(&self, server: NodeId) -> Term {
        self[server.slot()].term
    }

    fn vote(&self, server: NodeId) -> Option<NodeId> {
        self[server.slot()].vote
    }

    fn commit_index(&self, server: NodeId) -> Index {
        self[server.slot()].commit
    }

    fn is_leader(&self, server: NodeId) -> bool {
        self[server.slot()].role == Role::Leader
    }

    fn last_term(&self, server: NodeId) -> Term {
        self[server.slot()].log.last_term()
    }

    fn last_index_from(&self, server: NodeId, term: Term) -> Option<Index> {
        let runs = || self[server.slot()].log.runs().iter().take_while(|run| run.term <= term);
        runs().any(|run| run.term == term).then(|| Index(runs().map(|run| run.count).sum()))
    }

    fn has_entries_of(&self, server: NodeId, other: NodeId, through: Index) -> bool {
        self[server.slot()].has_entries_of(&self[other.slot()], through)
    }
}

/// Checks each node's term against its log and its vote, and that a majority has reached the newest entry's term.
fn check_terms(states: &[InitialState]) -> Result<(), String> {
    for InitialState { node, term, log, .. } in states {
        let last_term = log.last_term();
        if last_term > *term {
            return Err(format!(
                "the log of {node} has an entry from term {last_term}, but its current term is only {term}"
            ));
        }
        start_rules::check_vote(&states, *node)?;
    }
    start_rules::check_last_term(&states)
}

/// The first node with each distinct log.
fn distinct_logs(states: &[InitialState]) -> Vec<&InitialState> {
    let mut distinct: Vec<&InitialState> = Vec::new();
    for state in states {
        if distinct.iter().all(|earlier| earlier.log != state.log) {
            distinct.push(state);
        }
    }
    distinct
}

fn check_logs(distinct: &[&InitialState]) -> Result<(), String> {
    let entries: u64 = distinct.iter().map(|state| state.log.last_index().0).sum();
    if entries > PRESET_ENTRIES_MAX {
        return Err(format!(
            "the logs of all presets together can have at most {PRESET_ENTRIES_MAX} entries"
        ));
    }
    for (position, state) in distinct.iter().enumerate() {
        for earlier in &distinct[..position] {
            if let Some(index) = log_matching_violation(&state.log, &earlier.log) {
                return Err(format!(
                    "the logs of {} and {} have the same term at index {index}, but \
                     differ at an earlier index",
                    earlier.node, state.node
                ));
            }
        }
    }
    Ok(())
}

/// The first index that violates log matching: equal terms, but different logs up to there (§5.3).
fn log_matching_violation(left: &LogLiteral, right: &LogLiteral) -> Option<Index> {
    let mut left_runs = left.runs().iter().copied();
    let mut right_runs = right.runs().iter().copied();
    // The parts of the current runs that are not compared yet.
    let mut left_run = left_runs.next()?;
    let mut right_run = right_runs.next()?;
    let mut index = 1;
    let mut has_diverged = false;
    loop {
        let is_same_term = left_run.term == right_run.term;
        has_diverged |= !is_same_term || left_run.kind != right_run.kind;
        if is_same_term && has_diverged {
            return Some(Index(index));
        }
        let count = left_run.count.min(right_run.count);
        index += count;
        left_run.count -= count;
        right_run.count -= count;
        if left_run.count == 0 {
            left_run = left_runs.next()?;
        }
        if right_run.count == 0 {
            right_run = right_runs.next()?;
        }
    }
}

/// Checks that the committed entries exist, agree between nodes, and are held by a majority.
fn check_commits(states: &[InitialState]) -> Result<(), String> {
    for InitialState { node, commit, log, .. } in states {
        let last = log.last_index();
        if *commit > last {
            return Err(format!(
                "{node} has commit index {commit}, but its log ends at index {last}"
            ));
        }
    }
    for (slot, state) in states.iter().enumerate() {
        for earlier in &states[..slot] {
            if !state.has_entries_of(earlier, state.commit.min(earlier.commit)) {
                return Err(format!(
                    "{} and {} have committed different entries",
                    earlier.node, state.node
                ));
            }
        }
    }
    let Some(committer) = highest_committer(states) else {
        return Ok(());
    };
    start_rules::check_copies(&states, committer.node)
}

/// The node with the highest commit index, unless that is 0.
fn highest_committer(states: &[InitialState]) -> Option<&InitialState> {
    states.iter().filter(|state| state.commit > Index::ZERO).max_by_key(|state| state.commit)
}

/// Checks that no node that lacks a committed entry could win an election (§5.4.1).
fn check_leader_completeness(states: &[InitialState]) -> Result<(), String> {
    let Some(committer) = highest_committer(states) else {
        return Ok(());
    };
    for candidate in states {
        if candidate.has_entries_of(committer, committer.commit) {
            continue;
        }
        let votes = states.iter().filter(|voter| candidate.is_up_to_date_for(voter)).count();
        if votes >= majority_of(states.len()) {
            return Err(format!(
                "{} lacks some of the committed entries up to index {}, but could still win an election with these logs",
                candidate.node, committer.commit
            ));
        }
    }
    Ok(())
}

fn to_presets(states: &[InitialState], commands: &Commands<'_>) -> Vec<Preset> {
    // Equal logs are built once, and share their memory.
    let mut logs: Vec<(&LogLiteral, RaftLog)> = Vec::new();
    let mut presets = Vec::new();
    for state in states.iter().filter(|state| !state.is_blank()) {
        let cached = logs.iter().find(|(literal, _)| **literal == state.log);
        let log = if let Some((_, log)) = cached {
            log.clone()
        } else {
            let log = build_log(&state.log, states.len() as u64, commands);
            logs.push((&state.log, log.clone()));
            log
        };
        presets.push(Preset {
            node: state.node,
            term: state.term,
            vote: state.vote,
            log,
            commit_index: state.commit,
            role: state.role,
        });
    }
    presets
}

/// Builds the log for a literal in a cluster of `nodes` nodes. An entry without a given command gets a made-up one.
fn build_log(literal: &LogLiteral, nodes: u64, commands: &Commands<'_>) -> RaftLog {
    let members = encode_members(Config { voters: NodeSet::first(nodes) }.into());
    let mut log = RaftLog::default();
    for run in literal.runs() {
        for _ in 0..run.count {
            match run.kind {
                EntryKind::Noop => log.append(run.term, &[NOOP]),
                EntryKind::Members => log.append(run.term, &members),
                EntryKind::Command => {
                    let index = log.last_index().next();
                    let command = match commands.get(&(index, run.term)) {
                        Some(command) => (*command).clone(),
                        None => GivenCommand::default_at(LogPosition { index, term: run.term }),
                    };
                    log.append(run.term, command.payload())
                }
            };
        }
    }
    log
}
