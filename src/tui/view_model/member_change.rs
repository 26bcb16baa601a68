//! The change of members that a frame shows. The Members box and the presenter view's picture both draw it.

use super::{ServerStatus, View, words};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::{Event, Role, RuleName, Tally};
use crate::session::milestones::Kind;
use crate::sim::cluster::{Fact, NodeView};
use crate::sim::explain::claim::VoterSet;
use crate::sim::explain::facts::change::{Change, Counted, SetTally};
use crate::sim::explain::wording::change::{describe_change, describe_disjoint};
use std::cmp::Reverse;

/// The most key events, and the most entries of one commit, that are searched for a change that has just been committed.
const SEARCHED_MAX: usize = 64;

pub(crate) struct ShownChange<'a> {
    subject: Subject<'a>,
    pub(crate) counted: Counted,
    /// One for each row.
    pub(crate) tallies: Vec<SetTally>,
}

#[derive(Clone, Copy)]
enum Subject<'a> {
    Change(Change<'a>),
    /// An unsafe change has let two leaders win one term. Each has a row for its own voters.
    TwoLeaders([Tally; 2]),
}

impl ShownChange<'_> {
    /// What the rows count: `copies of C_new (#3)`, or `votes for s2 in term 3`.
    pub(crate) fn title(&self) -> String {
        let Change { server, index: change_index, entry, step, .. } = match self.subject {
            Subject::Change(change) => change,
            Subject::TwoLeaders(_) => return "votes for two leaders of one term".to_owned(),
        };
        let id = server.id();
        match (self.counted, step) {
            (Counted::Copies(index), Some(step)) if index == change_index && entry.is_some() => {
                format!("copies of {} (#{index})", step.entry_name())
            }
            (Counted::Copies(index), _) => format!("copies of #{index}"),
            (Counted::Votes, _) if server.role() == Some(Role::PreCandidate) => {
                format!("{} for {id}", words::vote_nouns(server).1)
            }
            (Counted::Votes, _) => format!("votes for {id} in term {}", server.hard_state().term),
        }
    }

    /// Whose count decides, and what the change waits for.
    pub(crate) fn status(&self, view: &View<'_>) -> String {
        match self.subject {
            Subject::Change(it) => describe_change(&view.facts, it, self.counted, &self.tallies),
            Subject::TwoLeaders(votes) => describe_disjoint(votes),
        }
    }

    /// The servers of all rows. Each has the same column in every row.
    pub(crate) fn servers(&self) -> NodeSet {
        self.tallies.iter().flat_map(|it| it.tally.voters().iter()).collect()
    }

    /// The server whose copies or votes a row counts.
    pub(crate) fn counter(&self, row: SetTally) -> NodeId {
        match self.subject {
            Subject::Change(change) => change.server.id(),
            Subject::TwoLeaders(_) => row.tally.server(),
        }
    }

    /// `old`, `new`, `all`, or a leader's name as in `s2's`. `None` if the voters do not change.
    pub(crate) fn row_name(&self, row: SetTally) -> Option<String> {
        (self.tallies.len() > 1).then(|| match (self.subject, row.set) {
            (Subject::TwoLeaders(_), _) => format!("{}'s", self.counter(row)),
            (_, VoterSet::Old) => "old".to_owned(),
            (_, VoterSet::New) => "new".to_owned(),
            (_, VoterSet::Both) => "all".to_owned(),
        })
    }

    /// The learners' names, or `none`, if only they change.
    pub(crate) fn learners(&self) -> Option<String> {
        let Subject::Change(Change { learners, .. }) = self.subject else { return None };
        let names = if learners.is_empty() { "none".to_owned() } else { learners.listed() };
        (self.tallies.len() == 1).then_some(names)
    }
}

impl<'a> View<'a> {
    /// The rows of two leaders whose majorities share no server.
    pub(crate) fn two_leaders(&self) -> Option<ShownChange<'a>> {
        let votes =
            self.facts.disjoint_majorities().filter(|_| self.shows().viewpoint.is_none())?;
        let tallies = votes.map(|tally| SetTally { set: VoterSet::Both, tally, decides: true });
        let subject = Subject::TwoLeaders(votes);
        Some(ShownChange { subject, counted: Counted::Votes, tallies: tallies.into() })
    }

    /// The change for the Members box: that of an election, or else the leader's, or else that of the best running log.
    pub(crate) fn change_in_box(&self) -> Option<ShownChange<'a>> {
        if let Some(shown) = self.two_leaders() {
            return Some(shown);
        }
        if let Some(change) = self.open_candidate().and_then(|it| self.incomplete_change(it)) {
            return Some(self.shown_change(change, Counted::Votes));
        }
        if let Some(leader) = self.facts.leader {
            let change = self.facts.change_at(leader, leader.pending_change()?)?;
            return Some(self.shown_change(change, self.counted_for_leader(change)));
        }
        let up = self.cluster.nodes().filter(|node| node.is_up());
        let best = up.min_by_key(|node| Reverse(node.log().last().recency()))?;
        let change = self.incomplete_change(best).filter(|_| self.open_candidate().is_none())?;
        Some(self.shown_change(change, Counted::Copies(change.index)))
    }

    /// The change for the presenter view. It gives way to an election that has nothing to do with it, and stays for the
    /// moments after its commit.
    pub(crate) fn change_in_picture(&self) -> Option<ShownChange<'a>> {
        if self.shows().viewpoint.is_some() || !self.shows().explanations {
            return None;
        }
        // An old and a new row cannot show changes that overlap.
        let may_overlap = !self.cluster.rules().is_on(RuleName::OneChangeAtATime);
        let two_leaders = self.two_leaders();
        if may_overlap || two_leaders.is_some() {
            return two_leaders;
        }
        let is_open = |it| matches!(it, Subject::Change(it) if !self.facts.is_complete(it));
        let shown = self.change_in_box().filter(|it| is_open(it.subject));
        if self.open_candidate().is_some() {
            return shown.filter(|it| it.counted == Counted::Votes);
        }
        shown.or_else(|| {
            let change = self.change_just_committed()?;
            Some(self.shown_change(change, Counted::Copies(change.index)))
        })
    }

    fn shown_change(&self, change: Change<'a>, counted: Counted) -> ShownChange<'a> {
        let tallies = self.facts.count_by_set(change, counted);
        ShownChange { subject: Subject::Change(change), counted, tallies }
    }

    fn incomplete_change(&self, node: NodeView<'a>) -> Option<Change<'a>> {
        let change = self.facts.change_at(node, node.pending_change()?)?;
        // A server that has missed the end of a change is only out of date.
        let is_outdated = self.facts.committed_members().is_some_and(|it| it.joint.is_none())
            && change.entry.is_none_or(|it| self.facts.is_committed(it));
        let is_over = self.facts.is_complete(change) || self.facts.has_discarded_addition(node);
        (!is_outdated && !is_over).then_some(change)
    }

    /// The candidate or pre-candidate to watch. There is none beside a leader that reaches a majority.
    fn open_candidate(&self) -> Option<NodeView<'a>> {
        let precandidate = || self.seen_nodes().find(|it| it.role() == Some(Role::PreCandidate));
        let candidate = self.first_candidate().or_else(precandidate)?;
        let is_beaten = self.facts.leader.is_some_and(|leader| {
            self.server_status(leader) == ServerStatus::Leader
                || leader.hard_state().term > candidate.hard_state().term
        });
        (!is_beaten).then_some(candidate)
    }

    /// The votes at the moment of a win. After that, the entry whose commit the change waits for.
    fn counted_for_leader(&self, change: Change<'a>) -> Counted {
        let (leader, log) = (change.server, change.server.log());
        let term = leader.hard_state().term;
        let is_inherited = log.term_at(change.index) != Some(term);
        let has_just_won = self.simulation.milestones().here().is_some_and(|milestone| {
            milestone
                .events
                .iter()
                .any(|it| it.kind == Kind::Win && it.event.node == Some(leader.id()))
        });
        if is_inherited && has_just_won && !self.facts.is_complete(change) {
            return Counted::Votes;
        }
        let is_committed = change.entry.is_none_or(|entry| self.facts.is_committed(entry));
        if change.is_joint() && is_inherited && is_committed && log.last().term == term {
            return Counted::Copies(log.first_of_run(log.last_index()));
        }
        Counted::Copies(change.index)
    }

    /// The change that a leader has committed since the last action or election, while servers still learn of it.
    pub(crate) fn change_just_committed(&self) -> Option<Change<'a>> {
        if !self.cluster.has_changed_members() {
            return None;
        }
        let recent = self.simulation.milestones().key_events().take(SEARCHED_MAX);
        let recent =
            recent.take_while(|it| !matches!(it.kind, Kind::Action | Kind::Election | Kind::Win));
        recent.filter(|it| it.kind == Kind::Commit).find_map(|commit| {
            let Fact::Node(Event::Commit { from, to, .. }) = commit.event.fact else { return None };
            let is_recent = self.cluster.now() <= commit.event.tick.plus(self.facts.round_ticks())
                || (self.milestone_of_tick().is_some() && !self.ui.clock.is_running());
            // After a restart, a server commits its whole log again.
            let server = self
                .cluster
                .node(commit.event.node?)
                .filter(|it| it.is_up() && is_recent && from > Index::ZERO)?;
            let indexes =
                (from.next().max(server.log().first_index()).0..=to.0).rev().take(SEARCHED_MAX);
            let change =
                indexes.map(Index).find_map(|index| self.facts.change_at(server, index))?;
            let is_latest =
                server.pending_change().is_none() && self.facts.is_in_force(server, change.index);
            is_latest.then_some(change)
        })
    }
}
