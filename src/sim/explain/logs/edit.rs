//! Applies an edit to a cluster's state, and adjusts the unedited values to fit it.

use super::answers::Answers;
use super::faults::Outage;
use super::given::{GivenState, GivenVote, Logs};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::event::words::entries;

impl Logs {
    pub(crate) fn without_commands(mut self) -> Self {
        for entry in self.servers.iter_mut().flat_map(|log| &mut log.entries) {
            entry.command = None;
        }
        self
    }

    /// Copies missing commands from `source`, matching entries by index and term.
    pub(crate) fn inherit_commands(&mut self, source: &Self) {
        for (position, entry) in
            self.servers.iter_mut().flat_map(|it| it.entries.iter_mut().enumerate())
        {
            let others = source.servers.iter().filter_map(|log| log.entries.get(position));
            let inherited =
                others.filter(|other| other.term == entry.term).find_map(|it| it.command.clone());
            entry.command = entry.command.take().or(inherited);
        }
    }

    /// Removes a server, if it exists, and renumbers those after it.
    pub(crate) fn remove_server(&mut self, removed: NodeId) {
        if removed.slot() >= self.servers.len() {
            return;
        }
        let renumber = |it: NodeId| (it != removed).then(|| NodeId(it.0 - u64::from(it > removed)));
        self.servers.remove(removed.slot());
        for log in &mut self.servers {
            if let Some(GivenVote::For(candidate)) = log.state.vote {
                log.state.vote = renumber(candidate).map(GivenVote::For);
            }
        }
        self.leader = self.leader.and_then(|mut leader| {
            leader.server = renumber(leader.server)?;
            Some(leader)
        });
        self.cuts =
            self.cuts.iter().filter_map(|&(from, to)| renumber(from).zip(renumber(to))).collect();
    }

    /// Adjusts the values that are still as in `original` to fit those that were edited.
    pub(crate) fn follow_edits(&mut self, original: &Self) {
        let typed = self.clone();
        self.inherit_commands(&typed);
        let before = |server: NodeId| original.servers.get(server.slot());
        // An edited vote needs the voter and its candidate in one term.
        let edited_votes: Vec<_> = typed
            .by_server()
            .filter_map(|(voter, log)| {
                let Some(GivenVote::For(candidate)) = log.state.vote else { return None };
                let term = log.state.term.max(typed.log(candidate).state.term)?.max(Term(1));
                (log.state.vote != before(voter)?.state.vote).then_some(([voter, candidate], term))
            })
            .collect();
        let replaced_leader = original.leader().filter(|old| {
            typed.leader().is_some_and(|new| {
                new != *old && typed.log(new).state.term == original.leader_term()
            })
        });
        for (server, before) in typed.servers().zip(&original.servers) {
            let log = &mut self.servers[server.slot()];
            let term_before = original
                .leader_term()
                .filter(|_| original.leader() == Some(server))
                .or(before.state.term);
            if log.state.term == term_before {
                let votes = edited_votes.iter().filter(|(servers, _)| servers.contains(&server));
                let lowest = votes.map(|(_, term)| *term).fold(log.last().term, Term::max);
                log.state.term = log.state.term.map(|term| term.max(lowest));
            }
            // A vote belongs to one term, and a term has one leader.
            let is_outdated = log.state.term != term_before
                || log.state.vote == replaced_leader.map(GivenVote::For);
            if is_outdated && log.state.vote == before.state.vote {
                log.state.vote = None;
            }
        }
        let is_edited = |server: &NodeId| {
            before(*server).is_none_or(|it| it.last() != typed.log(*server).last())
        };
        let edited: NodeSet = typed.servers().filter(is_edited).collect();
        for server in typed.servers().filter(|server| !edited.contains(*server)) {
            self.extend_log_of_winner(server, edited);
        }
        if !edited.is_empty() {
            self.lower_commit_indexes(original);
        }
        self.drop_contradictions();
    }

    /// If a server has won its term, gives it the entries from that term that were added to `edited` logs. No other
    /// server can have created them.
    fn extend_log_of_winner(&mut self, server: NodeId, edited: NodeSet) {
        let Ok(consistent) = self.to_consistent() else { return };
        let tree = consistent.tree;
        let term = self.log(server).state.term;
        let voters = self.servers().filter(|voter| {
            let state = self.log(*voter).state;
            state.term == term && state.vote == Some(GivenVote::For(server))
        });
        let has_won =
            self.leader() == Some(server) || tree.votes(server).of(voters.collect()).is_enough();
        let longer =
            tree.servers_where(|log| Some(log.term) == term && tree.has(log, tree.log(server)));
        if has_won
            && let Some(longest) =
                longer.intersection(edited).iter().max_by_key(|other| tree.log(*other))
        {
            let entries = self.log(longest).entries.clone();
            self.servers[server.slot()].entries = entries;
        }
    }

    /// Lowers each unedited commit index to the last entry that can still have been committed.
    fn lower_commit_indexes(&mut self, original: &Self) {
        let Ok(consistent) = self.to_consistent() else { return };
        let tree = consistent.tree;
        let safe = tree.safe_prefix();
        for (server, before) in self.servers().zip(&original.servers) {
            let commit_index = &mut self.servers[server.slot()].state.commit_index;
            let Some(given) = commit_index.filter(|it| Some(*it) == before.state.commit_index)
            else {
                continue;
            };
            let highest = given.min(tree.common_prefix(safe, tree.log(server)).index);
            *commit_index = (0..=highest.0).map(Index).rfind(|index| {
                let holders =
                    tree.servers_where(|log| tree.common_prefix(log, safe).index >= *index);
                tree.votes(server).of(holders).is_enough()
            });
        }
    }
}

impl Answers {
    /// Lists how the cluster will start differently from what was `typed`, as in `s3 gets term=4 vote=none`.
    pub(crate) fn changes_from(&self, typed: &Logs) -> Vec<String> {
        if self.consistent.is_none() {
            return Vec::new();
        }
        let start = self.start();
        let mut used = self.logs.clone();
        used.leader = None;
        let mut changes: Vec<(NodeSet, String)> = Vec::new();
        for ((server, log), (state, commit_index)) in typed.by_server().zip(&start.servers) {
            used.servers[server.slot()].state = GivenState {
                term: log.state.term.and(Some(state.term)),
                vote: log
                    .state
                    .vote
                    .and(Some(state.vote.map_or(GivenVote::Nobody, GivenVote::For))),
                commit_index: log
                    .state
                    .commit_index
                    .filter(|_| log.outage != Some(Outage::Down))
                    .and(Some(*commit_index)),
            };
            let mut words = used.state_words(server);
            words.retain(|word| !typed.state_words(server).contains(word));
            let (first, last) = (log.last().index.next(), used.log(server).last().index);
            if first <= last {
                words.push(format!(
                    "{}, which only the leader of term {} can create",
                    entries(first, last),
                    state.term
                ));
            }
            let text = words.join(" ");
            if let Some((servers, _)) = changes.iter_mut().find(|(_, other)| *other == text) {
                servers.insert(server);
            } else if !text.is_empty() {
                changes.push(([server].into_iter().collect(), text));
            }
        }
        let deposed = typed.leader().filter(|_| start.leader.is_none());
        let changes = changes.into_iter().map(|(servers, text)| {
            format!(
                "{} {} {text}",
                typed.join_names(servers),
                if servers.len() == 1 { "gets" } else { "get" }
            )
        });
        deposed
            .map(|leader| format!("{} does not lead", typed.name(leader)))
            .into_iter()
            .chain(changes)
            .collect()
    }
}
