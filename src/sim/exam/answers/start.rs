//! Chooses the initial state of a cluster that starts from the given logs: each server's term, vote and commit index,
//! and role.
//!
//! If the state can occur, the run that was found supplies the missing values. Otherwise a given value is dropped only
//! if a play's `preset` would refuse it. The missing values then come from a run to what is left, or else are defaults.

use super::{Answers, Verdict};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::HardState;
use crate::raft::node::Role;
use crate::sim::exam::model::given::{GivenLog, GivenState, GivenVote, Logs};
use crate::sim::exam::model::start_rules::{self, StartState};
use crate::sim::exam::solver::constraints::Constraints;
use crate::sim::exam::solver::search::History;
use crate::sim::exam::solver::state_check::{StateCheck, StateVerdict};
use crate::sim::explain::facts::log_tree::LogTree;

/// The servers that begin a run as something other than followers.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct PresetRoles {
    pub(super) leaders: NodeSet,
    pub(super) candidates: NodeSet,
}

/// The servers' initial state apart from their logs, as written in a play's `preset` lines.
pub(super) struct Start {
    /// The term, the vote and the commit index of each server.
    pub(super) servers: Vec<(HardState, Index)>,
    pub(super) roles: PresetRoles,
    /// Notes on the values that were ignored.
    pub(super) notes: Vec<String>,
}

impl Start {
    /// All servers are followers in `term`, with no vote and commit index 0.
    pub(super) fn in_term(servers: usize, term: Term) -> Self {
        Self {
            servers: vec![(HardState { term, vote: None }, Index::ZERO); servers],
            roles: PresetRoles::default(),
            notes: Vec::new(),
        }
    }

    /// All servers are in the leader's term, and have voted for it if their logs allow that.
    pub(super) fn led_by(tree: &LogTree, leader: NodeId, term: Term) -> Self {
        let mut start = Self::in_term(tree.logs.len(), term);
        start.roles.leaders.insert(leader);
        for voter in tree.possible_voters(leader, term).iter() {
            start.servers[voter.slot()].0.vote = Some(leader);
        }
        start
    }

    pub(super) fn term(&self, server: NodeId) -> Term {
        self.servers[server.slot()].0.term
    }

    /// The state at the end of a run that meets the `given` constraints. No server can ask for a vote in the lowest term
    /// any more, so its missing votes stay open unless it has a leader or a candidate.
    pub(super) fn after(history: &History, given: &Constraints) -> Self {
        let terms = final_terms(history, given);
        let has_role = |term: &Term| given.with_role().iter().any(|it| terms[it.slot()] == *term);
        let open_term = terms.iter().copied().min().filter(|term| !has_role(term));
        Self::with_open_term(history, given, open_term)
    }

    /// Like [`Self::after`], but with every vote of that run.
    pub(super) fn with_all_votes(history: &History, given: &Constraints) -> Self {
        Self::with_open_term(history, given, Some(Term::ZERO))
    }

    fn with_open_term(history: &History, given: &Constraints, open_term: Option<Term>) -> Self {
        let terms = final_terms(history, given);
        let servers = || (1..).map(NodeId).zip(terms.iter().copied());
        let roles = PresetRoles { leaders: given.leaders, candidates: given.candidates };
        let mut start = Self { roles, ..Self::in_term(0, Term::ZERO) };
        for (server, term) in servers() {
            let is_candidate =
                servers().any(|(voter, its)| its == term && given.candidate(voter) == Some(server));
            let win = history.wins.get(&term);
            let vote = match given.vote(server) {
                Some(_) => given.candidate(server),
                None if is_candidate => Some(server),
                None if Some(term) == open_term => None,
                None => win.filter(|win| win.voters.contains(server)).map(|win| win.leader),
            };
            let own_win = win.filter(|_| given.leaders.contains(server));
            let commit_index = given.commit_index(server).or(own_win.map(|win| win.commit_index));
            start.servers.push((HardState { term, vote }, commit_index.unwrap_or_default()));
        }
        // Some server has started an election for the highest term.
        let highest = terms.iter().copied().max().filter(|term| Some(*term) != open_term);
        let in_highest = given.servers_where(|it| Some(terms[it.slot()]) == highest);
        if in_highest.iter().all(|it| start.servers[it.slot()].0.vote.is_none())
            && let Some(candidate) = in_highest.iter().find(|it| given.vote(*it).is_none())
        {
            start.servers[candidate.slot()].0.vote = Some(candidate);
        }
        start
    }
}

/// Each server's term at the end of a run. A server that the constraints leave free has heard of the last leader.
fn final_terms(history: &History, given: &Constraints) -> Vec<Term> {
    let own_term = |server: NodeId| history.terms.get(&server).copied();
    let last_won = history.rounds.last().map_or(Term::ZERO, |round| round.term);
    let highest = history.terms.values().copied().fold(last_won, Term::max);
    let has_candidate =
        |it: NodeId| own_term(it) == Some(highest) && given.vote(it) != Some(GivenVote::Nobody);
    let follows_leader =
        !given.leaders.is_empty() && !given.servers_where(has_candidate).is_empty();
    let default = if follows_leader { last_won } else { highest };
    let term_of = |server: NodeId| {
        let voters = given.servers_where(|it| given.candidate(it) == Some(server));
        let lowest = if given.bound().contains(server) { Term::ZERO } else { default };
        own_term(server).unwrap_or(voters.iter().filter_map(own_term).fold(lowest, Term::max))
    };
    (0..given.states.len()).map(NodeId::at_slot).map(term_of).collect()
}

impl LogTree {
    /// The servers whose logs allowed them to vote for this candidate in this term.
    fn possible_voters(&self, candidate: NodeId, term: Term) -> NodeSet {
        self.at_election(term).votes(candidate).counted()
    }
}

impl Answers {
    /// The [`Logs::reading_notes`], and then a sentence for each given value with which the servers cannot start.
    pub fn notes(&self) -> Vec<String> {
        [self.logs.reading_notes(), &self.start_notes()].concat()
    }

    /// The notes give reasons that hold only in the model, so there are none for a state that it does not judge.
    pub(crate) fn start_notes(&self) -> Vec<String> {
        let is_judged = self.run.obstacle.is_none() && !self.run.has_reached_state();
        if is_judged { self.start().notes } else { Vec::new() }
    }

    /// The run that supplies the missing values. A stated leader is taken to be the current one unless the text shows a
    /// higher term, so a run that needs a higher term than the text shows is not used.
    pub(super) fn history_of_state(&self) -> Option<&History> {
        let Some(StateVerdict::Yes(history)) = &self.state else { return None };
        let needs_missing_term = self.logs.leader().is_some_and(|leader| {
            let term = history.terms[&leader];
            let is_higher = |log: &GivenLog| log.state.term.unwrap_or(log.last().term) > term;
            let shows_higher_term = self.term() > term || self.logs.servers.iter().any(is_higher);
            !shows_higher_term && self.objection_to(leader).is_some()
        });
        (!needs_missing_term).then_some(history)
    }

    pub(super) fn start(&self) -> Start {
        let Some(consistent) = &self.consistent else {
            let note = "The given state was ignored, because servers cannot hold these logs.";
            let notes = self.logs.has_state().then(|| note.to_owned()).into_iter().collect();
            return Start { notes, ..Start::in_term(self.logs.servers.len(), self.preset_term()) };
        };
        if let Some(history) = self.history_of_state() {
            return Start::after(history, &self.constraints(&consistent.tree));
        }
        let draft = self.draft(&consistent.tree).accepted_by_presets();
        match &self.history_of_start {
            Some(history) => {
                Start { notes: draft.notes.clone(), ..Start::after(history, &draft.constraints()) }
            }
            None => draft.finish(),
        }
    }

    /// The logs with the terms, commit indexes and roles that the servers start with.
    pub(crate) fn logs_as_started(&self) -> Logs {
        let start = self.start();
        let mut logs = self.logs.clone();
        for (log, (state, commit_index)) in logs.servers.iter_mut().zip(start.servers) {
            log.state.term = Some(state.term);
            log.state.commit_index = Some(commit_index);
        }
        logs.set_roles(start.roles.leaders, start.roles.candidates);
        logs
    }

    /// The state that the answers are about. A running cluster has its values even if no run could start with them.
    pub(super) fn present_state(&self) -> Start {
        match &self.consistent {
            Some(it) if self.run.moment.is_some() => self.draft(&it.tree).finish(),
            _ => self.start(),
        }
    }

    fn constraints(&self, tree: &LogTree) -> Constraints {
        Constraints::of(&self.logs, tree)
    }

    /// Checks the given state.
    pub(super) fn check_of_state(&self, tree: &LogTree, budget: u64) -> StateCheck {
        let draft = self.draft(tree);
        let keeps_leader = draft.leader.is_some() || self.logs.leader().is_none();
        let preferred = keeps_leader.then(|| draft.with_defaults(self.constraints(tree)));
        StateCheck::new(tree, self.constraints(tree), preferred, budget)
    }

    /// Checks what is left of the given state once `preset` accepts it. Returns `None` if that is the
    /// same state.
    pub(super) fn check_of_start(&self, tree: &LogTree, budget: u64) -> Option<StateCheck> {
        let draft = self.draft(tree).accepted_by_presets();
        let rest = draft.constraints();
        (rest != self.constraints(tree) || self.logs.contradiction().is_some())
            .then(|| StateCheck::new(tree, rest.clone(), Some(draft.with_defaults(rest)), budget))
    }

    fn draft<'a>(&'a self, tree: &'a LogTree) -> Draft<'a> {
        Draft {
            answers: self,
            logs: &self.logs,
            tree,
            states: self.constraints(tree).states,
            leader: self.starting_leader(tree),
            other_roles: PresetRoles {
                leaders: self.logs.earlier_leaders.iter().map(|leader| leader.server).collect(),
                candidates: self.logs.in_role(Role::Candidate),
            },
            notes: Vec::new(),
        }
    }

    /// The servers' initial term if they start without a leader. If a label gives the leader's term, the next election
    /// is for that term where possible.
    pub(super) fn preset_term(&self) -> Term {
        let before_label = self.logs.leader_term().map(|term| Term(term.0.saturating_sub(1)));
        self.term().max(before_label.unwrap_or_default())
    }

    /// The stated leader, if it can be the current leader, or an earlier one that has not heard of the later terms.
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
        let is_earlier_leader = self.occurs() != Verdict::No
            && latest_term > term
            && may_have_won
            && tree.votes(server).needed() < tree.logs.len();
        is_earlier_leader.then_some(Leader { server, term, followers_term: latest_term })
    }
}

#[derive(Clone, Copy)]
struct Leader {
    server: NodeId,
    term: Term,
    /// The term of each other server for which none is given.
    followers_term: Term,
}

/// A [`Start`] under construction: the user's values while they get their defaults, and are made acceptable to `preset`.
struct Draft<'a> {
    answers: &'a Answers,
    logs: &'a Logs,
    tree: &'a LogTree,
    states: Vec<GivenState>,
    leader: Option<Leader>,
    /// The candidates, and the leaders of earlier terms.
    other_roles: PresetRoles,
    notes: Vec<String>,
}

impl Draft<'_> {
    fn accepted_by_presets(mut self) -> Self {
        let dropped_leader = self.logs.leader().filter(|_| self.leader.is_none());
        if let Some(leader) = dropped_leader.filter(|_| self.answers.occurs() != Verdict::No) {
            let name = self.logs.name(leader);
            self.notes.push(format!(
                "{name} starts as a follower, because it cannot lead these servers."
            ));
        }
        self.check_terms();
        self.elect_leader();
        self.check_commit_indexes();
        self.check_other_roles();
        self
    }

    /// Drops each candidate and earlier leader that does not fit the other values.
    fn check_other_roles(&mut self) {
        let PresetRoles { leaders, candidates } = std::mem::take(&mut self.other_roles);
        for server in leaders.union(candidates).iter() {
            let state = self.states[server.slot()];
            // Read the term before the vote is filled in, because a vote raises the default term to 1.
            let has_own_vote = self.term(server) > Term::ZERO
                && state.vote.is_none_or(|it| it == GivenVote::For(server));
            self.states[server.slot()].vote = Some(GivenVote::For(server));
            let is_leader = leaders.contains(server);
            if has_own_vote && is_leader && start_rules::check_leader(self, server).is_ok() {
                self.other_roles.leaders.insert(server);
            } else if has_own_vote
                && !is_leader
                && start_rules::check_candidate(self, server).is_ok()
            {
                self.other_roles.candidates.insert(server);
            } else {
                self.states[server.slot()] = state;
                let name = self.logs.name(server);
                self.notes.push(format!(
                    "{name} starts as a follower, because its role does not fit the other values."
                ));
            }
        }
    }

    fn constraints(&self) -> Constraints {
        let mut states = self.states.clone();
        let PresetRoles { mut leaders, candidates } = self.other_roles;
        if let Some(Leader { server, term, .. }) = self.leader {
            states[server.slot()].term = Some(term);
            leaders.insert(server);
        }
        Constraints { states, leaders, candidates, ..self.answers.constraints(self.tree) }
    }

    /// Adds the default terms, and the default commit index of the leader.
    fn with_defaults(&self, mut constraints: Constraints) -> Constraints {
        let others = self.other_roles.leaders.union(self.other_roles.candidates);
        for (server, state) in self.tree.servers().zip(&mut constraints.states) {
            // The default is the leader's term, which need not suit a server with another role.
            if !others.contains(server) {
                state.term.get_or_insert(self.term(server));
            }
        }
        if let Some(Leader { server, .. }) = self.leader {
            let index = self.commit_index(server).min(self.tree.log(server).index);
            constraints.states[server.slot()].commit_index = Some(index);
        }
        constraints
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

    /// Discards each of a server's given values that is `Some` in `values`, and adds a note with the reason.
    fn ignore(&mut self, server: NodeId, values: GivenState, reason: &str) {
        let state = &mut self.states[server.slot()];
        state.term.take_if(|_| values.term.is_some());
        state.vote.take_if(|_| values.vote.is_some());
        state.commit_index.take_if(|_| values.commit_index.is_some());
        let text = values.text(|server| self.logs.name(server));
        let name = self.logs.name(server);
        let size = self.size_clause();
        self.notes.push(format!("{name}'s `{text}` was ignored{size}, because {reason}."));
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

    /// Drops votes in term 0, and terms that are too low for the logs.
    fn check_terms(&mut self) {
        for server in self.tree.servers() {
            if start_rules::check_vote(self, server).is_err() {
                self.ignore_vote(server, "there is no election in term 0");
            }
        }
        let term = self.tree.last_term();
        let reason = format!("a majority must have reached term {term} to elect its leader");
        let Some(newest) = self.tree.servers().max_by_key(|it| self.tree.log(*it)) else { return };
        for server in self.nearest_to(newest) {
            let is_too_low = self.states[server.slot()].term.is_some_and(|given| given < term)
                && self.leader.is_none_or(|leader| leader.server != server);
            if is_too_low && start_rules::check_last_term(self).is_err() {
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
            let supporters = start_rules::supporters(self, leader);
            if supporters.is_enough() {
                return;
            }
            if supporters.counted().contains(server)
                || !(voters.contains(server) || followers_term > term)
            {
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

    /// Fills in the missing votes of `term` with `candidate`, where the logs allow that.
    fn assume_votes(&mut self, candidate: NodeId, term: Term) {
        let without_vote =
            self.servers_where(|it| self.term(it) == term && self.states[it.slot()].vote.is_none());
        let voters = without_vote.intersection(self.tree.possible_voters(candidate, term));
        for voter in voters.iter() {
            self.states[voter.slot()].vote = Some(GivenVote::For(candidate));
        }
    }

    /// Discards impossible commit indexes. A committed entry must be on a majority, and in the log of every leader that
    /// the server could follow.
    fn check_commit_indexes(&mut self) {
        let tree = self.tree;
        for server in tree.servers() {
            let commit_index = self.states[server.slot()].commit_index;
            let Some(index) = commit_index.filter(|index| *index > Index::ZERO) else { continue };
            let entry = tree.entry_at(tree.log(server), index);
            let lacks_entry =
                |leader: Leader| start_rules::missing_commit(self, leader.server, server).is_some();
            let reason = if start_rules::check_copies(self, server).is_err() {
                format!("no majority has its #{index}")
            } else if !tree.has(tree.safe_prefix(), entry) {
                format!("its #{index} can still be lost")
            } else if self.leader.is_some_and(lacks_entry) {
                format!("the leader lacks its #{index}")
            } else {
                continue;
            };
            self.ignore(server, GivenState { commit_index, ..GivenState::default() }, &reason);
        }
    }

    fn hard_state(&self, server: NodeId) -> HardState {
        HardState { term: self.term(server), vote: self.vote(server) }
    }

    fn finish(self) -> Start {
        let servers = self.tree.servers().map(|it| (self.hard_state(it), self.commit_index(it)));
        let leader = self.leader.iter().map(|leader| leader.server).collect();
        let roles =
            PresetRoles { leaders: self.other_roles.leaders.union(leader), ..self.other_roles };
        Start { servers: servers.collect(), roles, notes: self.notes }
    }
}

impl StartState for Draft<'_> {
    fn server_count(&self) -> usize {
        self.states.len()
    }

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
                let lowest = self.answers.preset_term().max(Term(u64::from(!has_vote.is_empty())));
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

    fn is_leader(&self, server: NodeId) -> bool {
        self.leader.is_some_and(|leader| leader.server == server)
            || self.other_roles.leaders.contains(server)
    }

    fn last_term(&self, server: NodeId) -> Term {
        self.tree.log(server).term
    }

    fn last_index_from(&self, server: NodeId, term: Term) -> Option<Index> {
        self.tree.runs(self.tree.log(server)).find(|run| run.term == term).map(|run| run.index)
    }

    fn has_entries_of(&self, server: NodeId, other: NodeId, through: Index) -> bool {
        let entry = self.tree.entry_at(self.tree.log(other), through);
        self.tree.has(self.tree.log(server), entry)
    }
}
