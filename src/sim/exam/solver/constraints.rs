//! The terms, votes, commit indexes and roles in which a [searched](super::search) run must end.
//!
//! A value that is not given is free. A server takes part in no term above its own, and its vote in that term is the given
//! one. Its votes in earlier terms are forgotten, so they are free too.

use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::Role;
use crate::raft::text::join_with;
use crate::sim::exam::model::given::{GivenState, GivenVote, Logs};
use crate::sim::explain::facts::log_tree::LogTree;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Constraints {
    pub(crate) states: Vec<GivenState>,
    /// The servers that lead their own terms. Any other server may have led its term and restarted.
    pub(crate) leaders: NodeSet,
    /// The servers that have voted for themselves in their own terms, but have neither won nor heard from the winner.
    pub(crate) candidates: NodeSet,
    pub(crate) names: Vec<String>,
    pub(crate) votes_needed: usize,
}

/// For each server, those that may vote for it in one term, whatever the logs are. The set is empty if the server cannot
/// win.
pub(crate) type Ballot = Vec<NodeSet>;

impl Constraints {
    pub(crate) fn none(tree: &LogTree) -> Self {
        Self {
            states: vec![GivenState::default(); tree.logs.len()],
            leaders: NodeSet::EMPTY,
            candidates: NodeSet::EMPTY,
            names: tree.servers().map(|server| server.to_string()).collect(),
            votes_needed: tree.votes(NodeId(1)).needed(),
        }
    }

    /// The values that are given with some logs.
    pub(crate) fn of(logs: &Logs, tree: &LogTree) -> Self {
        let mut states: Vec<_> = logs.servers.iter().map(|log| log.state).collect();
        for leader in logs.leader.iter().chain(&logs.earlier_leaders) {
            let term = &mut states[leader.server.slot()].term;
            *term = leader.term.or(*term);
        }
        Self {
            states,
            leaders: logs.in_role(Role::Leader),
            candidates: logs.in_role(Role::Candidate),
            names: logs.servers().map(|server| logs.name(server)).collect(),
            ..Self::none(tree)
        }
    }

    pub(crate) fn servers_where(&self, is_wanted: impl Fn(NodeId) -> bool) -> NodeSet {
        (0..self.states.len()).map(NodeId::at_slot).filter(|server| is_wanted(*server)).collect()
    }

    pub(crate) fn name(&self, server: NodeId) -> &str {
        &self.names[server.slot()]
    }

    pub(crate) fn term(&self, server: NodeId) -> Option<Term> {
        self.states[server.slot()].term
    }

    pub(crate) fn vote(&self, server: NodeId) -> Option<GivenVote> {
        self.states[server.slot()].vote
    }

    pub(crate) fn commit_index(&self, server: NodeId) -> Option<Index> {
        self.states[server.slot()].commit_index
    }

    /// The server that this one has voted for in its own term, if that is known.
    pub(crate) fn candidate(&self, server: NodeId) -> Option<NodeId> {
        match self.vote(server) {
            Some(GivenVote::For(candidate)) => Some(candidate),
            _ => self.with_role().contains(server).then_some(server),
        }
    }

    /// The leaders and the candidates.
    pub(crate) fn with_role(&self) -> NodeSet {
        self.leaders.union(self.candidates)
    }

    /// The servers whose own terms matter. The others can take part in every term.
    pub(crate) fn bound(&self) -> NodeSet {
        self.servers_where(|it| self.term(it).is_some() || self.vote(it).is_some())
            .union(self.with_role())
    }

    /// The servers whose given terms are below `term`.
    pub(crate) fn below(&self, term: Term) -> NodeSet {
        self.servers_where(|it| self.term(it).is_some_and(|own| own < term))
    }

    pub(crate) fn in_term(&self, term: Term) -> NodeSet {
        self.servers_where(|it| self.term(it) == Some(term))
    }

    /// Applies the constraints to a term that the `absent` servers never reach, and the `ending` servers never leave. The
    /// error says why their votes cannot occur. A term that `has_entries` needs a winner.
    pub(crate) fn ballot(
        &self,
        term: Term,
        absent: NodeSet,
        ending: NodeSet,
        has_entries: bool,
    ) -> Result<Ballot, String> {
        let present = self.servers_where(|it| !absent.contains(it));
        let leaders = ending.intersection(self.leaders);
        if leaders.len() > 1 {
            let names = join_with("and", leaders.iter().map(|it| self.name(it)));
            return Err(format!("{names} lead term {term}, but only one server can win a term"));
        }
        let mut votes = vec![None; self.states.len()];
        for server in ending.iter() {
            votes[server.slot()] = self.vote(server);
        }
        for server in ending.iter() {
            let name = self.name(server);
            let own = self.with_role().contains(server).then_some(server);
            for candidate in own.into_iter().chain(self.candidate(server)) {
                let other = self.name(candidate);
                let vote = *votes[candidate.slot()].get_or_insert(GivenVote::For(candidate));
                let fault = if term == Term::ZERO {
                    "there is no election in term 0".to_owned()
                } else if absent.contains(candidate) {
                    format!("{other} has not reached that term")
                } else if vote != GivenVote::For(candidate) && candidate == server {
                    "has not voted for itself".to_owned()
                } else if vote != GivenVote::For(candidate) {
                    format!("{other} has not voted for itself in that term")
                } else {
                    continue;
                };
                return Err(match own {
                    Some(_) if self.candidates.contains(server) => {
                        format!("{name} is a candidate in term {term}, but {fault}")
                    }
                    Some(_) => format!("{name} leads term {term}, but {fault}"),
                    None => format!("{name} voted for {other} in term {term}, but {fault}"),
                });
            }
        }
        if term > Term::ZERO && present.iter().all(|it| votes[it.slot()] == Some(GivenVote::Nobody))
        {
            return Err(format!(
                "no server has voted for itself in term {term}, so none has started an election for it"
            ));
        }
        let leader = leaders.iter().next();
        let supporters_of = |candidate: NodeId| {
            let may_vote =
                |it: &NodeId| votes[it.slot()].is_none_or(|vote| vote == GivenVote::For(candidate));
            let voters: NodeSet = present.iter().filter(may_vote).collect();
            let may_win = voters.contains(candidate)
                && !ending.intersection(self.candidates).contains(candidate)
                && voters.len() >= self.votes_needed
                && leaders.iter().all(|leader| leader == candidate);
            if may_win { voters } else { NodeSet::EMPTY }
        };
        let supporters: Vec<_> = (0..votes.len()).map(NodeId::at_slot).map(supporters_of).collect();
        if (has_entries || leader.is_some()) && supporters.iter().all(|it| it.is_empty()) {
            return Err(self.describe_lack_of_votes(term, present, leader));
        }
        Ok(supporters)
    }

    fn describe_lack_of_votes(
        &self,
        term: Term,
        present: NodeSet,
        leader: Option<NodeId>,
    ) -> String {
        let needed = self.votes_needed;
        let claim = match leader {
            Some(leader) => format!("{} leads term {term}", self.name(leader)),
            None => format!("there are entries from term {term}"),
        };
        if present.len() < needed {
            let names = join_with("and", present.iter().map(|it| self.name(it)));
            format!(
                "{claim}, but a leader needs {needed} votes, and only {names} can have voted in that term"
            )
        } else if leader.is_some() {
            format!("{claim}, but cannot have received {needed} votes in that term")
        } else {
            format!("{claim}, but no server can have received {needed} votes in that term")
        }
    }
}
