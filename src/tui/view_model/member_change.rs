//! The change of members that a frame shows. The Members box and the presenter view's picture both draw it.

use super::{ServerStatus, View, words};
use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::{Event, Role, RuleName};
use crate::session::milestones::Kind;
use crate::sim::cluster::{Fact, NodeView};
use crate::sim::explain::claim::VoterSet;
use crate::sim::explain::facts::change::{Change, ChangeStep, Counted, SetTally};
use crate::sim::explain::wording::change::describe_change;
use std::cmp::Reverse;

/// The most key events, and the most entries of one commit, that are searched for a change that has just been committed.
const SEARCHED_MAX: usize = 64;

pub(crate) struct ShownChange<'a> {
    pub(crate) change: Change<'a>,
    pub(crate) counted: Counted,
    /// One for each row.
    pub(crate) tallies: Vec<SetTally>,
}

impl ShownChange<'_> {
    /// What the rows count: `copies of C_new (#3)`, or `votes for s2 in term 3`.
    pub(crate) fn title(&self) -> String {
        let Change { server, index: change_index, entry, step, .. } = self.change;
        let id = server.id();
        match (self.counted, step.name()) {
            (Counted::Copies(index), Some(name)) if index == change_index && entry.is_some() => {
                format!("copies of {name} (#{index})")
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
        describe_change(&view.facts, self.change, self.counted, &self.tallies)
    }

    /// The servers of all rows. Each has the same column in every row.
    pub(crate) fn servers(&self) -> NodeSet {
        self.tallies.iter().flat_map(|it| it.tally.voters().iter()).collect()
    }

    /// `old`, `new` or `all`. `None` if the voters do not change.
    pub(crate) fn row_name(&self, row: SetTally) -> Option<&'static str> {
        (self.tallies.len() > 1).then_some(match row.set {
            VoterSet::Old => "old",
            VoterSet::New => "new",
            VoterSet::Both => "all",
        })
    }
}

impl<'a> View<'a> {
    /// The change for the Members box: that of an election, or else the leader's, or else that of the best running log.
    pub(crate) fn change_in_box(&self) -> Option<ShownChange<'a>> {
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
        // Two rows cannot show changes that overlap, as those of Figure 10 do.
        let may_overlap = !self.cluster.rules().is_on(RuleName::OneChangeAtATime);
        if self.shows().viewpoint.is_some() || !self.shows().explanations || may_overlap {
            return None;
        }
        let shown = self.change_in_box().filter(|it| !self.facts.is_complete(it.change));
        if self.open_candidate().is_some() {
            return shown.filter(|it| it.counted == Counted::Votes);
        }
        shown.or_else(|| {
            let change = self.change_just_committed()?;
            Some(self.shown_change(change, Counted::Copies(change.index)))
        })
    }

    fn shown_change(&self, change: Change<'a>, counted: Counted) -> ShownChange<'a> {
        ShownChange { change, counted, tallies: self.facts.count_by_set(change, counted) }
    }

    fn incomplete_change(&self, node: NodeView<'a>) -> Option<Change<'a>> {
        let change = self.facts.change_at(node, node.pending_change()?)?;
        // A server that has missed the end of a change is only out of date.
        let is_outdated = self.facts.committed_members().is_some_and(|it| it.joint.is_none())
            && change.entry.is_none_or(|it| self.facts.is_committed(it));
        (!is_outdated && !self.facts.is_complete(change)).then_some(change)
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
        if change.step == ChangeStep::Joint
            && is_inherited
            && is_committed
            && log.last().term == term
        {
            return Counted::Copies(log.first_of_run(log.last_index()));
        }
        Counted::Copies(change.index)
    }

    /// The change that a leader has committed since the last action or election, while servers still learn of it.
    fn change_just_committed(&self) -> Option<Change<'a>> {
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
