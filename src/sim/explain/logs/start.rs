//! Chooses the initial state of a cluster that starts from the given logs: each server's term, vote and commit index,
//! and the leader.
//!
//! The user's values are kept unless the servers could not hold them, or they would violate an invariant. Missing
//! values are chosen to fit. Of the answers, only the elections depend on this state.

use super::answers::{Answers, Verdict};
use super::given::{GivenState, GivenVote, Logs};
use super::presets::vote_objection;
use super::tree::LogTree;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::HardState;

/// The servers' initial state apart from their logs, as written in a play's `preset` lines.
pub(super) struct Start {
    /// The term, the vote and the commit index of each server.
    pub(super) servers: Vec<(HardState, Index)>,
    pub(super) leader: Option<NodeId>,
    /// Notes on the values that were ignored or assumed.
    pub(super) notes: Vec<String>,
    /// A sentence on why no run produces this state, if that is known.
    pub(super) objection: Option<String>,
}

impl Start {
    /// All servers are followers in `term`, with no vote and commit index 0.
    pub(super) fn in_term(servers: usize, term: Term) -> Self {
        Self {
            servers: vec![(HardState { term, vote: None }, Index::ZERO); servers],
            leader: None,
            notes: Vec::new(),
            objection: None,
        }
    }

    /// All servers are in the leader's term, and have voted for it if their logs allow that.
    pub(super) fn led_by(tree: &LogTree, leader: NodeId, term: Term) -> Self {
        let mut start = Self { leader: Some(leader), ..Self::in_term(tree.logs.len(), term) };
        for voter in tree.possible_voters(leader, term).iter() {
            start.servers[voter.slot()].0.vote = Some(leader);
        }
        start
    }
}

impl LogTree {
    /// The servers whose logs allowed them to vote for this candidate in this term.
    fn possible_voters(&self, candidate: NodeId, term: Term) -> NodeSet {
        self.at_election(term).votes(candidate).counted()
    }
}

impl Answers {
    /// The [`Logs::reading_notes`], and then a sentence for each given value that does not fit the other servers.
    pub fn notes(&self) -> Vec<String> {
        [self.logs.reading_notes(), &self.start_notes()].concat()
    }

    pub(crate) fn start_notes(&self) -> Vec<String> {
        let Start { mut notes, objection, .. } = self.start();
        notes.extend(objection);
        notes
    }

    /// The reason for the first value that was ignored or assumed.
    pub(crate) fn first_start_note(&self) -> Option<String> {
        self.start().notes.into_iter().next()
    }

    pub(crate) fn objection_to_state(&self) -> Option<String> {
        self.start().objection
    }

    pub(super) fn start(&self) -> Start {
        let Some(consistent) = &self.consistent else {
            let note = "The given state was ignored, because servers cannot hold these logs.";
            let notes = self.logs.has_state().then(|| note.to_owned()).into_iter().collect();
            return Start { notes, ..Start::in_term(self.logs.servers.len(), self.preset_term()) };
        };
        let first = self.draft(&consistent.tree, self.preset_term());
        let objection = first.objection();
        // If the state is impossible, try one term later: votes given without a term may be from an election that left
        // no entries.
        let later =
            objection.is_some().then(|| self.draft(&consistent.tree, self.preset_term().next()));
        if let Some(later) = later.filter(|later| later.objection().is_none()) {
            return later.finish();
        }
        Start { objection, ..first.finish() }
    }

    fn draft<'a>(&'a self, tree: &'a LogTree, lowest_term: Term) -> Draft<'a> {
        let mut draft = Draft {
            answers: self,
            logs: &self.logs,
            tree,
            states: self.logs.servers.iter().map(|log| log.state).collect(),
            leader: self.starting_leader(tree),
            lowest_term,
            notes: Vec::new(),
        };
        draft.infer_terms_of_voters();
        draft.check_terms();
        draft.elect_leader();
        draft.complete_votes();
        draft.check_commit_indexes();
        draft.warn_if_leader_is_stale();
        draft
    }

    /// The servers' initial term if they start without a leader. If a label gives the leader's term, the next election
    /// is for that term where possible.
    pub(super) fn preset_term(&self) -> Term {
        let before_label = self.logs.leader_term().map(|term| Term(term.0.saturating_sub(1)));
        self.term().max(before_label.unwrap_or_default())
    }

    /// The stated leader, if it can be the current leader, or a stale one that has not heard of the later terms.
    fn starting_leader(&self, tree: &LogTree) -> Option<Leader> {
        let server = self.logs.leader()?;
        let term = self.term_led_by(server);
        if self.objection_to(server).is_none() {
            return Some(Leader { server, term, followers_term: term });
        }
        let mut latest_term = self.term();
        let may_have_won = if let Some(end) = tree.term_ends().get(&term) {
            *end == tree.log(server)
        } else {
            // Without entries from its term, only the given state can show that it has won and been replaced.
            latest_term = self
                .logs
                .servers
                .iter()
                .filter_map(|log| log.state.term)
                .fold(latest_term, Term::max);
            tree.log(server).term < term
                && self.logs.log(server).state.vote == Some(GivenVote::For(server))
        };
        let is_stale = self.occurs() != Verdict::No
            && latest_term > term
            && may_have_won
            && tree.votes(server).needed() < tree.logs.len();
        is_stale.then_some(Leader { server, term, followers_term: latest_term })
    }
}

#[derive(Clone, Copy)]
struct Leader {
    server: NodeId,
    term: Term,
    /// The term of each other server for which none is given.
    followers_term: Term,
}

/// A [`Start`] under construction: the user's values while they are checked and completed.
struct Draft<'a> {
    answers: &'a Answers,
    logs: &'a Logs,
    tree: &'a LogTree,
    states: Vec<GivenState>,
    leader: Option<Leader>,
    /// Without a leader, a server whose term is not given starts in this term or a later one.
    lowest_term: Term,
    notes: Vec<String>,
}

impl Draft<'_> {
    fn term(&self, server: NodeId) -> Term {
        match (self.leader, self.states[server.slot()].term) {
            (Some(leader), _) if leader.server == server => leader.term,
            (_, Some(term)) => term,
            (Some(leader), None) => {
                // A server has reached every term in which it got a vote.
                let voters =
                    self.states.iter().filter(|it| it.vote == Some(GivenVote::For(server)));
                voters.filter_map(|voter| voter.term).fold(leader.followers_term, Term::max)
            }
            (None, None) => {
                let has_vote = self.servers_where(|server| self.vote(server).is_some());
                let lowest = self.lowest_term.max(Term(u64::from(!has_vote.is_empty())));
                self.states.iter().filter_map(|state| state.term).fold(lowest, Term::max)
            }
        }
    }

    fn vote(&self, server: NodeId) -> Option<NodeId> {
        match self.states[server.slot()].vote? {
            GivenVote::For(candidate) => Some(candidate),
            GivenVote::Nobody => None,
        }
    }

    fn servers_where(&self, is_wanted: impl Fn(NodeId) -> bool) -> NodeSet {
        self.tree.servers().filter(|server| is_wanted(*server)).collect()
    }

    /// All servers, beginning with those that `candidate` can reach, which are its likeliest voters.
    fn nearest_to(&self, candidate: NodeId) -> Vec<NodeId> {
        let reached = self.logs.reached_by(candidate);
        let mut servers: Vec<_> = self.tree.servers().collect();
        servers.sort_by_key(|server| !reached.contains(*server));
        servers
    }

    fn is_majority(&self, servers: NodeSet) -> bool {
        self.tree.votes(NodeId(1)).of(servers).is_enough()
    }

    /// Discards each of a server's given values that is `Some` in `values`, and adds a note with the reason.
    fn ignore(&mut self, server: NodeId, values: GivenState, reason: &str) {
        let state = &mut self.states[server.slot()];
        state.term.take_if(|_| values.term.is_some());
        state.vote.take_if(|_| values.vote.is_some());
        state.commit_index.take_if(|_| values.commit_index.is_some());
        let text = values.text(|server| self.logs.name(server));
        let name = self.logs.name(server);
        let size = self.size_clause();
        self.notes.push(format!(
            "{name}'s `{text}` was ignored. It is impossible{size}, because {reason}."
        ));
    }

    /// Returns ` in a cluster of only 2` if the other answers consider a larger cluster, and otherwise nothing.
    fn size_clause(&self) -> String {
        if self.answers.larger_cluster().is_some() {
            format!(" in a cluster of only {}", self.states.len())
        } else {
            String::new()
        }
    }

    fn ignore_vote(&mut self, server: NodeId, reason: &str) {
        let vote = self.states[server.slot()].vote;
        self.ignore(server, GivenState { vote, ..GivenState::default() }, reason);
    }

    /// Discards a server's given term, and also its vote, which belongs to that term.
    fn ignore_term(&mut self, server: NodeId, reason: &str) {
        self.ignore(
            server,
            GivenState { commit_index: None, ..self.states[server.slot()] },
            reason,
        );
    }

    /// If a server has a vote but no term, gives it the term in which its candidate voted for itself.
    fn infer_terms_of_voters(&mut self) {
        for voter in self.tree.servers() {
            if self.states[voter.slot()].term.is_none()
                && self.leader.is_none()
                && let Some(candidate) = self.vote(voter)
                && self.vote(candidate) == Some(candidate)
            {
                let term = self.states[candidate.slot()].term;
                self.states[voter.slot()].term = term.filter(|term| *term >= self.tree.last_term());
            }
        }
    }

    /// Drops votes in term 0, and terms that are too low for the logs.
    fn check_terms(&mut self) {
        for server in self.tree.servers() {
            if self.vote(server).is_some() && self.term(server) == Term::ZERO {
                self.ignore_vote(server, "there is no election in term 0");
            }
        }
        let term = self.tree.last_term();
        let reason = format!("a majority must have reached term {term} to elect its leader");
        let Some(newest) = self.tree.servers().max_by_key(|it| self.tree.log(*it)) else { return };
        for server in self.nearest_to(newest) {
            let is_too_low = self.states[server.slot()].term.is_some_and(|given| given < term)
                && self.leader.is_none_or(|leader| leader.server != server);
            if is_too_low && !self.is_majority(self.servers_where(|it| self.term(it) >= term)) {
                self.ignore_term(server, &reason);
            }
        }
    }

    /// Gives the leader the votes of a majority. Drops a given value only if it prevents that win.
    fn elect_leader(&mut self) {
        let Some(Leader { server: leader, term, followers_term }) = self.leader else { return };
        let name = self.logs.name(leader);
        if self.states[leader.slot()].vote.is_some_and(|vote| vote != GivenVote::For(leader)) {
            self.ignore_vote(leader, "a leader has voted for itself");
        }
        self.assume_votes(leader, term);
        let reason = format!("{name} needs its vote to lead term {term}");
        let voters = self.tree.possible_voters(leader, term);
        for server in self.nearest_to(leader) {
            // A server in a later term may have voted for the leader before.
            let supporters = self.servers_where(|it| {
                self.term(it) > term || (self.term(it) == term && self.vote(it) == Some(leader))
            });
            if self.is_majority(supporters) {
                return;
            }
            if supporters.contains(server) || !(voters.contains(server) || followers_term > term) {
                continue;
            }
            if self.term(server) == term && followers_term == term {
                self.ignore_vote(server, &reason);
            } else {
                self.ignore_term(server, &reason);
            }
            self.assume_votes(leader, term);
        }
    }

    /// Fills in the missing votes of `term` with `candidate`, where the logs allow that. Returns those voters.
    fn assume_votes(&mut self, candidate: NodeId, term: Term) -> NodeSet {
        let without_vote =
            self.servers_where(|it| self.term(it) == term && self.states[it.slot()].vote.is_none());
        let voters = without_vote.intersection(self.tree.possible_voters(candidate, term));
        for voter in voters.iter() {
            self.states[voter.slot()].vote = Some(GivenVote::For(candidate));
        }
        voters
    }

    /// Adds the votes that the given values imply: each candidate's own vote, and votes that stop a second server from
    /// winning a term that already had a leader.
    fn complete_votes(&mut self) {
        for voter in self.tree.servers() {
            if let Some(candidate) = self.vote(voter)
                && self.term(candidate) == self.term(voter)
            {
                self.states[candidate.slot()].vote.get_or_insert(GivenVote::For(candidate));
            }
        }
        if self.second_winner().is_none() {
            return;
        }
        let term = self.tree.last_term();
        let holders = self.tree.servers_where(|log| Some(&log) == self.tree.logs.iter().max());
        let may_have_led = |server: &NodeId| {
            self.term(*server) > term || self.vote(*server).is_none_or(|vote| vote == *server)
        };
        let Some(leader) = holders.iter().find(may_have_led) else { return };
        let voters = self.assume_votes(leader, term);
        if !voters.is_empty() {
            self.notes.push(format!(
                "The logs show that term {term} had a leader. The cluster assumes that it was {}, with votes from {}.",
                self.logs.name(leader),
                self.logs.join_names(voters)
            ));
        }
    }

    /// A server that could win the term of the newest entries, although that term has had a leader.
    fn second_winner(&self) -> Option<NodeId> {
        let term = self.tree.last_term();
        let voters = self.servers_where(|it| {
            self.term(it) < term || (self.term(it) == term && self.vote(it).is_none())
        });
        self.tree.servers().find(|candidate| {
            self.term(*candidate) < term
                && self.is_majority(self.tree.votes(*candidate).counted().intersection(voters))
        })
    }

    /// Discards impossible commit indexes. A committed entry must be on a majority, and in the log of every leader that
    /// the server could follow.
    fn check_commit_indexes(&mut self) {
        let tree = self.tree;
        for server in tree.servers() {
            let commit_index = self.states[server.slot()].commit_index;
            let Some(index) = commit_index.filter(|index| *index > Index::ZERO) else { continue };
            let entry = tree.entry_at(tree.log(server), index);
            let lacks_entry = |leader: &Leader| {
                self.term(server) <= leader.term && !tree.has(tree.log(leader.server), entry)
            };
            let reason = if !self.is_majority(tree.servers_where(|log| tree.has(log, entry))) {
                format!("no majority has its #{index}")
            } else if !tree.has(tree.safe_prefix(), entry) {
                format!("its #{index} can still be lost")
            } else if self.leader.as_ref().is_some_and(lacks_entry) {
                format!("the leader lacks its #{index}")
            } else {
                continue;
            };
            self.ignore(server, GivenState { commit_index, ..GivenState::default() }, &reason);
        }
    }

    /// Returns a note if no run produces these values. They are used anyway, because exercises often give impossible
    /// states.
    fn objection(&self) -> Option<String> {
        if !self.logs.has_state() {
            return None;
        }
        let lacks_majority =
            |term: &Term| !self.is_majority(self.servers_where(|it| self.term(it) >= *term));
        let states: Vec<_> = self.tree.servers().map(|server| self.hard_state(server)).collect();
        let name = |server| self.logs.name(server);
        let reason = if let Some(term) = self.answers.earliest_term().filter(lacks_majority) {
            format!("these logs need a majority in term {term} or later")
        } else if let Some(winner) = self.second_winner() {
            format!("{} could win term {} a second time", name(winner), self.tree.last_term())
        } else {
            vote_objection(self.tree, &states, name)?.reason
        };
        let lacks_terms = self.logs.servers.iter().any(|log| log.state.term.is_none());
        let assumption = if lacks_terms { " with the terms that were assumed for it" } else { "" };
        Some(format!(
            "The given state is used, but it cannot occur{}{assumption}: {reason}.",
            self.size_clause()
        ))
    }

    /// Adds a note if a follower has a higher term than the leader, because the answer about log repair assumes that
    /// none has.
    fn warn_if_leader_is_stale(&mut self) {
        let Some(leader) = self.leader.filter(|leader| leader.followers_term == leader.term) else {
            return;
        };
        let later = self.servers_where(|server| self.term(server) > leader.term);
        if !later.is_empty() {
            self.notes.push(format!(
                "In the given state, {} is a stale leader: it steps down when it hears of a later term from {}. The answer about log repair assumes that it still leads.",
                self.logs.name(leader.server),
                self.logs.join_names(later)
            ));
        }
    }

    fn hard_state(&self, server: NodeId) -> HardState {
        HardState { term: self.term(server), vote: self.vote(server) }
    }

    fn commit_index(&self, server: NodeId) -> Index {
        if let Some(index) = self.states[server.slot()].commit_index {
            return index;
        }
        let last = self.tree.log(server);
        match self.leader.filter(|leader| leader.server == server && leader.term == last.term) {
            // A lone leader receives no replies that would advance its commit index, so it starts with everything
            // committed.
            Some(_) if self.states.len() == 1 => last.index,
            // The followers learnt their commit indexes from this leader, so its own is at least as high.
            Some(leader) => {
                let followers = self.servers_where(|it| self.term(it) == leader.term);
                let indexes = followers.iter().filter_map(|it| self.states[it.slot()].commit_index);
                indexes.max().unwrap_or_default()
            }
            None => Index::ZERO,
        }
    }

    fn finish(self) -> Start {
        let servers = self.tree.servers().map(|it| (self.hard_state(it), self.commit_index(it)));
        let leader = self.leader.map(|leader| leader.server);
        Start { servers: servers.collect(), leader, notes: self.notes, objection: None }
    }
}
