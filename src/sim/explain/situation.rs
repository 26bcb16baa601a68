//! What the cluster as a whole is doing at one moment. It has no memory, and does not look ahead.
//!
//! Only an [ordinary](Facts::is_ordinary) cluster is described, because a short sentence has too many exceptions in any
//! other. `tests/spec/claims/now.rs` judges the words that the window makes of it.

use super::facts::Facts;
use super::topics::{Topic, Topics};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Entry, Payload};
use crate::raft::node::{Role, Tally};
use crate::raft::transport::{Envelope, MessageKind};
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use std::cmp::Reverse;

/// The most conflicting entries of a log that are searched for a client's write.
const CONFLICTS_SEARCHED_MAX: usize = 64;

/// The *majority* is the group of connected servers that is large enough to elect a leader.
#[derive(Clone, Copy)]
pub(crate) enum Situation<'a> {
    /// `largest` is the largest group of servers that can talk.
    NoMajority {
        largest: Tally,
    },
    /// A different entry is committed in the place of this one.
    Conflict {
        leader: NodeId,
        follower: NodeId,
        entry: Entry<'a>,
        is_searching: bool,
    },
    CatchingUp(NodeSet),
    /// The last reply of a repair is in flight.
    Repaired(NodeId),
    SplitVote {
        term: Term,
        needs_timeout: bool,
    },
    Candidate {
        votes: Tally,
        is_asking: bool,
    },
    Rivals {
        candidates: NodeSet,
        voters: Tally,
    },
    /// A leader in the majority has yet to adopt a higher term.
    Outdated {
        leader: NodeId,
        higher_term: Term,
        yields_to_any_message: bool,
    },
    /// A client waits for this entry or, without one, writes all the time.
    Write {
        reached: Tally,
        entry: Option<Entry<'a>>,
    },
    /// `successor` leads the majority.
    MinorityLeader {
        reached: Tally,
        successor: Option<NodeView<'a>>,
    },
    /// `favourite` has the best log in the majority. There is none while a pre-vote is in flight.
    NoLeader {
        favourite: Option<NodeId>,
        are_timers_undisturbed: bool,
    },
    MinorityCutOff {
        reached: Tally,
        minority: NodeSet,
    },
    /// `is_secure`: its heartbeats will reach every server before a timer runs out.
    Led {
        votes: Tally,
        is_secure: bool,
    },
}

impl<'a> Facts<'a> {
    /// Whether the only faults are crashes and clean splits, and a leader's messages are fast enough to keep it in office.
    pub(crate) fn is_ordinary(&self) -> bool {
        let view = self.view;
        let is_ordinary_server = |node: NodeView<'_>| {
            let has_sound_disk = node.syncs() && !node.has_lost_disk() && node.damage().is_none();
            let runs_normally = !node.is_paused()
                && node.clock_rate() == NORMAL_CLOCK_RATE
                && node.scheduled_crash().is_none();
            let has_usual_timer = node.forced_timeout().is_none()
                && node.raft().is_none_or(|raft| {
                    let timeouts = raft.settings().election_ticks;
                    timeouts.is_some_and(|(shortest, _)| shortest > self.round_ticks())
                });
            has_sound_disk && runs_normally && has_usual_timer
        };
        view.rules().all_hold()
            && !view.has_changed_members()
            && view.setup().disk_flaw.is_none()
            && view.network().is_reliable()
            && view.nodes().all(is_ordinary_server)
            && self.are_splits_clean()
    }

    /// Whether no link is cut within a group.
    fn are_splits_clean(&self) -> bool {
        let network = self.view.network();
        let is_whole = |group: &NodeSet| {
            group.iter().all(|from| group.iter().all(|to| from == to || !network.is_cut(from, to)))
        };
        !network.has_cuts() || self.reach.apart().iter().all(is_whole)
    }

    /// The most ticks until a leader's next heartbeat has been sent and answered.
    fn round_ticks(&self) -> u64 {
        let delay = self.view.network().delay_max();
        let parts = [self.view.setup().node.heartbeat_ticks, delay, delay, self.view.sync_ticks()];
        parts.into_iter().fold(0, u64::saturating_add)
    }

    /// The situation of an ordinary cluster; `None` if none is certain. `split_vote` is a term that no server can win.
    pub(crate) fn situation(
        &self,
        topics: &Topics,
        split_vote: Option<Term>,
        last_won_term: Term,
    ) -> Option<Situation<'a>> {
        let best_connected =
            self.view.nodes().max_by_key(|node| self.reach.around(node.id()).len())?;
        let largest = self.reached(best_connected);
        if !largest.is_enough() {
            return Some(Situation::NoMajority { largest });
        }
        let majority = Majority { facts: self, topics, servers: largest.counted() };
        if majority.has_transfer() {
            return None;
        }
        match majority.leader() {
            Some(leader) => majority.led_by(leader),
            None => split_vote
                .map(|term| self.after_split_vote(term))
                .or_else(|| majority.without_leader(last_won_term)),
        }
    }

    fn after_split_vote(&self, term: Term) -> Situation<'a> {
        // A pre-candidate's timer has run out already.
        let needs_timeout = self.view.nodes().all(|node| node.role() != Some(Role::PreCandidate));
        Situation::SplitVote { term, needs_timeout }
    }

    /// An entry that a server must delete: the first of its conflicting entries that a client wrote, or else the first.
    pub(crate) fn doomed_entry(&self, node: NodeView<'a>) -> Option<Entry<'a>> {
        let log = node.log();
        let decided = (1..=log.last_index().min(self.committed()).0).rev();
        let entries = decided.map_while(|index| log.entry(Index(index)));
        let conflicting = entries.take_while(|entry| self.conflicts(*entry));
        let first = conflicting.take(CONFLICTS_SEARCHED_MAX).last()?;
        let mut doomed = log.iter_from(first.index).take(CONFLICTS_SEARCHED_MAX);
        let entry = doomed.find(|entry| entry.payload != Payload::Noop).unwrap_or(first);
        if self.is_committed(entry) { None } else { Some(entry) }
    }
}

struct Majority<'a, 'f> {
    facts: &'f Facts<'a>,
    topics: &'f Topics,
    servers: NodeSet,
}

impl<'a> Majority<'a, '_> {
    fn nodes(&self) -> impl Iterator<Item = NodeView<'a>> {
        self.facts.view.nodes().filter(|node| self.servers.contains(node.id()))
    }

    fn with_role(&self, role: Role) -> impl Iterator<Item = NodeView<'a>> {
        self.nodes().filter(move |node| node.role() == Some(role))
    }

    fn envelopes(&self) -> impl Iterator<Item = &'a Envelope> {
        self.facts.view.messages_in_flight().map(|flight| &flight.envelope)
    }

    /// The highest term that one of its servers is in, or will hear of from a message in flight.
    fn term(&self) -> Term {
        let incoming = self.envelopes().filter(|envelope| self.servers.contains(envelope.to));
        let own_terms = self.nodes().map(|node| node.hard_state().term);
        own_terms.chain(incoming.map(|envelope| envelope.term)).max().unwrap_or_default()
    }

    fn leader(&self) -> Option<NodeView<'a>> {
        self.with_role(Role::Leader).find(|leader| leader.hard_state().term == self.term())
    }

    /// During a leadership transfer, a leader refuses writes, and an election needs no timer.
    fn has_transfer(&self) -> bool {
        let mut servers = self.facts.view.nodes().filter_map(NodeView::raft);
        servers.any(|raft| raft.transferring().is_some())
            || self.envelopes().any(|envelope| envelope.message.kind() == MessageKind::TimeoutNow)
    }

    fn led_by(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        self.outdated_leader()
            .or_else(|| self.conflict(leader))
            .or_else(|| self.repair(leader))
            .or_else(|| self.single_write(leader))
            .or_else(|| self.minority_leader(Some(leader)))
            .or_else(|| self.routine(leader))
    }

    fn without_leader(&self, last_won_term: Term) -> Option<Situation<'a>> {
        // The losers of an election stay candidates if they never hear from its winner.
        let election = if self.term() > last_won_term { self.election() } else { None };
        match election {
            Some(Situation::Candidate { is_asking: false, .. }) => {
                self.outdated_leader().or(election)
            }
            Some(_) => election,
            None => self
                .outdated_leader()
                .or_else(|| self.minority_leader(None))
                .or_else(|| self.timers()),
        }
    }

    /// The followers with a message of a repair by this leader in flight.
    fn in_repair(&self, leader: NodeView<'a>) -> impl Iterator<Item = NodeView<'a>> {
        let view = self.facts.view;
        self.topics.iter().filter_map(move |(number, topic)| {
            let Topic::Repair { follower, .. } = topic else { return None };
            let is_current =
                view.message_in_flight(number)?.envelope.term == leader.hard_state().term;
            if is_current && self.servers.contains(follower) { view.node(follower) } else { None }
        })
    }

    fn conflict(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let (follower, entry) =
            self.nodes().find_map(|node| Some((node.id(), self.facts.doomed_entry(node)?)))?;
        let is_searching = leader.progress(follower)?.is_probing();
        Some(Situation::Conflict { leader: leader.id(), follower, entry, is_searching })
    }

    fn repair(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let last = leader.log().last();
        let lacks_last = |node: &NodeView<'_>| node.log().term_at(last.index) != Some(last.term);
        let behind: NodeSet = self.in_repair(leader).filter(lacks_last).map(NodeView::id).collect();
        if !behind.is_empty() {
            return Some(Situation::CatchingUp(behind));
        }
        // Without a no-op, a follower's log can be the leader's and more.
        let level = self.in_repair(leader).find(|node| node.log().last() == last)?;
        Some(Situation::Repaired(level.id()))
    }

    fn election(&self) -> Option<Situation<'a>> {
        let term = self.term();
        let candidates: Vec<_> =
            self.with_role(Role::Candidate).filter(|node| node.hard_state().term == term).collect();
        let first = *candidates.first()?;
        let votes = self.facts.votes(first)?;
        if candidates.len() > 1 {
            let candidates = candidates.into_iter().map(NodeView::id).collect();
            return Some(Situation::Rivals { candidates, voters: votes });
        }
        let is_its_vote = |envelope: &Envelope| match envelope.message.kind() {
            MessageKind::Vote => envelope.from == first.id(),
            MessageKind::VoteReply => envelope.to == first.id(),
            _ => false,
        };
        let is_asking = self.envelopes().filter(|envelope| envelope.term == term).any(is_its_vote);
        Some(Situation::Candidate { votes, is_asking })
    }

    fn outdated_leader(&self) -> Option<Situation<'a>> {
        let higher_term = self.term();
        let leader =
            self.with_role(Role::Leader).find(|node| node.hard_state().term < higher_term)?;
        // A leader ignores the term of a pre-vote request and, with check-quorum, of a vote request.
        let settings = leader.raft()?.settings();
        let yields_to_any_message = !settings.prevote && !settings.checkquorum;
        Some(Situation::Outdated { leader: leader.id(), higher_term, yields_to_any_message })
    }

    fn single_write(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        if self.facts.view.load().is_some() {
            return None;
        }
        let mut waiting = leader.waiting().filter_map(|(_, index)| index);
        let entry = leader.log().entry(waiting.find(|index| *index > leader.commit_index())?)?;
        Some(Situation::Write { reached: self.facts.reached(leader), entry: Some(entry) })
    }

    fn minority_leader(&self, successor: Option<NodeView<'a>>) -> Option<Situation<'a>> {
        let mut outside = self.facts.view.nodes().filter(|node| !self.servers.contains(node.id()));
        let leader = outside.find(|node| node.role() == Some(Role::Leader))?;
        Some(Situation::MinorityLeader { reached: self.facts.reached(leader), successor })
    }

    fn timers(&self) -> Option<Situation<'a>> {
        let rank = |node: &NodeView<'_>| {
            let last = node.log().last();
            (last.term, last.index, node.hard_state().term, Reverse(node.id()))
        };
        let is_voting = self.topics.iter().any(|(_, topic)| topic == Topic::Election);
        let favourite = if is_voting { None } else { Some(self.nodes().max_by_key(rank)?.id()) };
        let are_timers_undisturbed = self.facts.view.flight_count() == 0
            && self.facts.view.nodes().all(|node| node.messages_waiting() == 0);
        Some(Situation::NoLeader { favourite, are_timers_undisturbed })
    }

    fn routine(&self, leader: NodeView<'a>) -> Option<Situation<'a>> {
        let reached = self.facts.reached(leader);
        let minority = self.facts.servers_where(NodeView::is_up).difference(self.servers);
        Some(if !minority.is_empty() {
            Situation::MinorityCutOff { reached, minority }
        } else if self.facts.view.load().is_some() {
            Situation::Write { reached, entry: None }
        } else {
            Situation::Led { votes: self.facts.votes(leader)?, is_secure: self.is_secure(leader) }
        })
    }

    /// Right after a heal, a timer can run out before the next heartbeat arrives, or check-quorum can depose the leader.
    fn is_secure(&self, leader: NodeView<'a>) -> bool {
        let facts = self.facts;
        let round_ticks = facts.round_ticks();
        let arrival_ticks =
            facts.view.setup().node.heartbeat_ticks + facts.view.network().delay_max();
        let mut timers = self.nodes().filter_map(NodeView::election_timer);
        timers.all(|timer| timer.left > arrival_ticks)
            && self.with_role(Role::PreCandidate).next().is_none()
            && facts.steps_down(leader).is_none_or(|(ticks_left, _)| ticks_left > round_ticks)
    }
}
