//! Compares an edited state with the original one, and completes it.
//!
//! `answers::adjustment` finds the values that follow from an edit.

use super::given::{GivenLog, GivenState, GivenVote, Logs};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;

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
        let [leaders, candidates] = [Role::Leader, Role::Candidate]
            .map(|role| self.in_role(role).iter().filter_map(renumber).collect());
        self.servers.remove(removed.slot());
        for log in &mut self.servers {
            if let Some(GivenVote::For(candidate)) = log.state.vote {
                log.state.vote = renumber(candidate).map(GivenVote::For);
            }
        }
        self.set_roles(leaders, candidates);
        self.cuts =
            self.cuts.iter().filter_map(|&(from, to)| renumber(from).zip(renumber(to))).collect();
    }

    /// Removes the value that a word such as `term=` or `leader` gives a server.
    pub(crate) fn forget_value(&mut self, server: NodeId, word: &str) {
        let state = &mut self.servers[server.slot()].state;
        match word {
            "term=" => state.term = None,
            "vote=" => state.vote = None,
            "commit=" => state.commit_index = None,
            "leader" | "candidate" => {
                let [mut leaders, mut candidates] =
                    [Role::Leader, Role::Candidate].map(|role| self.in_role(role));
                leaders.remove(server);
                candidates.remove(server);
                self.set_roles(leaders, candidates);
            }
            _ => {}
        }
    }

    /// Whether these logs can follow from `original` by crashes, restarts, pauses and changes to the network.
    pub(crate) fn differs_only_in_faults(&self, original: &Self) -> bool {
        let is_same = |(server, log): (NodeId, &GivenLog)| {
            let has_role = self.role(server) == original.role(server);
            log.entries == original.log(server).entries
                && self.given_values(server) == original.given_values(server)
                && (has_role || self.crashed().contains(server))
        };
        self.servers.len() == original.servers.len() && self.by_server().all(is_same)
    }

    /// Completes edited logs: copies of an entry share its command, a leader gets the new entries from its term, and values
    /// that contradict their own log are dropped.
    pub(crate) fn as_edit_of(&self, original: &Self) -> Self {
        let mut logs = self.clone();
        logs.inherit_commands(self);
        // Only a leader creates entries, so it has those from its term that were added to another log.
        for server in self.servers().filter(|it| original.is_unedited(self, *it)) {
            let edited = self.servers().filter(|it| !original.is_unedited(self, *it));
            logs.extend_log_of_winner(server, edited.collect());
        }
        logs.drop_contradictions();
        logs.reading_notes.clear();
        logs
    }

    /// Completes rows without commands that differ from `original` only in faults. Returns `None` if they differ in more.
    ///
    /// Each log gets its own commands back. After a violation, entries with the same index and term may differ.
    pub(crate) fn as_fault_edit_of(&self, original: &Self) -> Option<Self> {
        if !self.differs_only_in_faults(&original.clone().without_commands()) {
            return None;
        }
        let mut logs = self.clone();
        for (log, before) in logs.servers.iter_mut().zip(&original.servers) {
            log.entries.clone_from(&before.entries);
        }
        logs.drop_contradictions();
        logs.reading_notes.clear();
        Some(logs)
    }

    /// Whether a server's log ends in `edited` as it does here.
    fn is_unedited(&self, edited: &Self, server: NodeId) -> bool {
        self.servers.get(server.slot()).is_some_and(|it| it.last() == edited.log(server).last())
    }

    /// If a server has won its term, gives it the longest of the `edited` logs that continue its own in that term.
    fn extend_log_of_winner(&mut self, server: NodeId, edited: NodeSet) {
        let GivenState { term, vote, .. } = self.log(server).state;
        // The tree is costly, so it is built only for a server that may have won.
        let may_have_won =
            vote == Some(GivenVote::For(server)) || self.role(server) == Role::Leader;
        if !may_have_won || edited.is_empty() {
            return;
        }
        let Ok(consistent) = self.to_consistent() else { return };
        let tree = consistent.tree;
        let voters = self.servers().filter(|voter| {
            let state = self.log(*voter).state;
            state.term == term && state.vote == Some(GivenVote::For(server))
        });
        let has_won = match self.role(server) {
            Role::Follower => tree.votes(server).of(voters.collect()).is_enough(),
            role => role == Role::Leader,
        };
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
}
