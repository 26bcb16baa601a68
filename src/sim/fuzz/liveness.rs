//! Checks the liveness goals, tick by tick, once [`super::convergence`] has healed the core.
//!
//! The goals L1 to L8 are defined in [`LivenessGoal`]. First a leader must be elected (L1) and commit the entries that
//! it was elected with (L6, if leaders append a no-op). Then a command must commit (L2) and all logs must become equal
//! (L3), with no change left unfinished (L8). After that, once no older message is in flight, there must be no election
//! (L4) and no entries sent (L5) for the longest election timeout. Last, no client may be left waiting (L7), inside or
//! outside the core. If the core gets stuck, the first of these that applies is reported: no leader, different logs, or a
//! missing commit.
//!
//! The time limit restarts with each sign of progress: a leader is elected, an index commits, or a follower's
//! `matchIndex` rises or its `nextIndex` falls. There is also an overall limit, for a core that elects leaders for ever.

use super::configurations::is_quorum_of;
use super::goals::LivenessGoal;
use super::permanent_faults::{PermanentFault, has_clients};
use super::schedule::on_node;
use super::trial::Trial;
use crate::raft::ids::{Index, NodeId, NodeSet, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::{Event, RaftNode, Role};
use crate::sim::cluster::action::{Action, NodeAction, Request, RequestTarget};
use crate::sim::cluster::event::MessageSummary;
use crate::sim::cluster::{ClusterEvent, Fact, NodeView};

/// A core fails after this many election timeouts without progress.
const IDLE_TIMEOUTS_MAX: u64 = 50;
/// A core also fails after this many election timeouts in total.
const TIMEOUTS_MAX: u64 = 400;
/// The total limit grows by this many ticks per entry of the longest log, because backtracking entry by entry is slow.
const TICKS_PER_ENTRY: u64 = 20;
/// The ticks to wait after the logs become equal, because messages that are still in flight may cause more traffic.
const GRACE_TICKS: u64 = 6;
/// Stands in for the longest election timeout if the set-up has no range.
const ELECTION_TICKS_FALLBACK: u64 = 20;

/// With `follows_changes`, servers leave the core as they lose their vote.
pub(super) fn check_liveness(trial: &mut Trial<'_>, core: NodeSet, follows_changes: bool) {
    let mut monitor = LivenessMonitor::new(trial, core);
    while !monitor.trial.is_over() {
        if follows_changes {
            monitor.dismiss_non_voters();
        }
        match monitor.next_step() {
            NextStep::Missed(goal) => {
                monitor.trial.record_missed_goal(goal);
                return;
            }
            NextStep::Reached => {
                monitor.trial.has_come_to_rest = true;
                return;
            }
            NextStep::Submit(leader) => monitor.submit(leader),
            NextStep::Elect(node) => {
                monitor.act(on_node(node, NodeAction::Elect));
                monitor.tick();
            }
            NextStep::Wait => monitor.tick(),
        }
    }
}

/// Runs the liveness phase tick by tick, and tracks the core's progress.
struct LivenessMonitor<'t, 'a> {
    trial: &'t mut Trial<'a>,
    core: NodeSet,
    /// The longest election timeout, in ticks.
    election_ticks_max: u64,
    faults_ended_at: Tick,
    /// The latest leader, and the last index of the log that it was elected with.
    elected_leader: Option<(NodeId, Index)>,
    /// The command that must commit, once it is submitted.
    command: Option<LogPosition>,
    /// Ticks since the last sign of progress.
    idle_ticks: u64,
    /// Ticks since the faults ended.
    ticks: u64,
    ticks_max: u64,
    /// The number of consecutive ticks in which the core's servers have had the same term and the same, fully applied
    /// log.
    agreed_ticks: u64,
    /// The goal to report if the latest election (L4) or append (L5) came after the core had converged.
    disturbed_by: Option<LivenessGoal>,
    /// The value of `ticks` at the latest election.
    last_campaign_at: u64,
    /// Whether the core has just granted a vote to a server outside it.
    has_voted_for_outsider: bool,
}

/// What the liveness phase does next.
enum NextStep {
    /// Let a tick pass.
    Wait,
    /// Submit a command to this leader.
    Submit(NodeId),
    /// Make this server start an election.
    Elect(NodeId),
    /// Stop: the core has missed this goal.
    Missed(LivenessGoal),
    /// Stop: the core has met every goal.
    Reached,
}

impl<'t, 'a> LivenessMonitor<'t, 'a> {
    fn new(trial: &'t mut Trial<'a>, core: NodeSet) -> Self {
        let setup = trial.view().setup();
        let election_ticks_max =
            setup.node.election_ticks.map_or(ELECTION_TICKS_FALLBACK, |(_, max)| max);
        let log_lengths = trial.view().nodes().map(|node| node.log().last_index().0);
        let longest_log = log_lengths.max().unwrap_or_default();
        Self {
            core,
            election_ticks_max,
            faults_ended_at: trial.view().now(),
            elected_leader: None,
            command: None,
            idle_ticks: 0,
            ticks: 0,
            ticks_max: TIMEOUTS_MAX * election_ticks_max + TICKS_PER_ENTRY * longest_log,
            agreed_ticks: 0,
            disturbed_by: None,
            last_campaign_at: 0,
            has_voted_for_outsider: false,
            trial,
        }
    }

    /// Takes the servers out of the core that its leader neither counts nor still sends to. One that has not heard of its
    /// removal, or that has a change which the leader lacks, would start elections for ever.
    fn dismiss_non_voters(&mut self) {
        let Some(raft) =
            self.core_nodes().filter_map(NodeView::raft).find(|raft| self.is_unchallenged(raft))
        else {
            return;
        };
        let mut kept = raft.members().voters.union(raft.outgoing());
        kept.insert(raft.id());
        for node in self.core.difference(kept).iter() {
            self.core.remove(node);
            let view = self.trial.view().node(node).expect("the core is in the cluster");
            for action in PermanentFault::for_non_voter(view).actions(node, self.core) {
                self.act(action);
            }
        }
    }

    /// Whether a server leads, and a majority of its voters in the core has no higher term, so that no later leader exists.
    /// Under check-quorum, a removed server's term can rise for ever without deposing it.
    fn is_unchallenged(&self, raft: &RaftNode) -> bool {
        let is_not_ahead = |node: &NodeView<'_>| node.hard_state().term <= raft.hard_state().term;
        raft.role() == Role::Leader
            && is_quorum_of(
                raft.members(),
                self.core_nodes().filter(is_not_ahead).map(NodeView::id).collect(),
            )
    }

    /// Decides what to do next. Restarts `agreed_ticks` whenever the core does not agree.
    fn next_step(&mut self) -> NextStep {
        let idle_ticks_max = IDLE_TIMEOUTS_MAX * self.election_ticks_max;
        if self.idle_ticks > idle_ticks_max {
            return NextStep::Missed(self.missed_goal());
        }
        if self.ticks > self.ticks_max {
            let is_still_electing = self.last_campaign_at > self.ticks - idle_ticks_max;
            let goal = if is_still_electing { LivenessGoal::Stays } else { self.missed_goal() };
            return NextStep::Missed(goal);
        }
        let Some(leader) = self.core_leader() else {
            self.agreed_ticks = 0;
            return self.candidate_to_force().map_or(NextStep::Wait, NextStep::Elect);
        };
        if self.needs_new_command(leader) {
            self.agreed_ticks = 0;
            return if self.has_committed_inherited(leader) {
                NextStep::Submit(leader)
            } else {
                NextStep::Wait
            };
        }
        if !self.is_core_in_agreement(leader) || !self.are_old_messages_gone() {
            self.agreed_ticks = 0;
            return NextStep::Wait;
        }
        // Elections and appends are tolerated only during the first `GRACE_TICKS` of agreement.
        if let Some(goal) = self.disturbed_by.take() {
            if self.agreed_ticks > GRACE_TICKS {
                return NextStep::Missed(goal);
            }
            self.agreed_ticks = 0;
        }
        let has_agreed_long_enough = self.agreed_ticks > GRACE_TICKS + self.election_ticks_max;
        if has_agreed_long_enough && !self.has_waiting_clients() {
            let commit_index = self.leader_view(leader).commit_index();
            self.trial.coverage.classify_unknown_outcomes(&self.trial.checker, commit_index);
            return NextStep::Reached;
        }
        NextStep::Wait
    }

    /// Returns the server that must be made to start an election, if any: the one with the core's most up-to-date log.
    ///
    /// This is needed if a deaf candidate's repeated vote requests have kept resetting the core's timers for longer
    /// than any timeout. It is not needed with pre-vote, where a deaf server soon stops asking for votes.
    fn candidate_to_force(&self) -> Option<NodeId> {
        let view = self.trial.view();
        let may_repeat_for_ever = !view.rules().is_pipelining() && !view.setup().node.prevote;
        let is_overdue = self.ticks - self.last_campaign_at > self.election_ticks_max;
        if !(may_repeat_for_ever && self.has_voted_for_outsider && is_overdue) {
            return None;
        }
        self.core_nodes().max_by_key(|node| node.log().last().recency()).map(NodeView::id)
    }

    /// Returns the core's leader, unless another server of the core is in a higher term.
    fn core_leader(&self) -> Option<NodeId> {
        let highest_term = self.core_nodes().map(|node| node.hard_state().term).max()?;
        let is_leader = |node: &NodeView<'_>| {
            node.role() == Some(Role::Leader) && node.hard_state().term == highest_term
        };
        self.core_nodes().find(is_leader).map(NodeView::id)
    }

    fn leader_view(&self, leader: NodeId) -> NodeView<'_> {
        self.trial.view().node(leader).expect("the leader is in the cluster")
    }

    fn core_nodes(&self) -> impl Iterator<Item = NodeView<'_>> {
        let view = self.trial.cluster.view();
        self.core.iter().filter_map(move |node| view.node(node))
    }

    /// Whether the leader has committed the entries that it had when it was elected, or when the faults ended. Always
    /// true without the no-op, because committing them needs an entry from the leader's own term.
    fn has_committed_inherited(&self, leader: NodeId) -> bool {
        if !self.trial.view().setup().node.noop {
            return true;
        }
        let node = self.leader_view(leader);
        match self.elected_leader {
            Some((elected, last)) if elected == leader => node.commit_index() >= last,
            _ => node.commit_index() >= node.log().last_index(),
        }
    }

    /// Whether a new command must be submitted, because there is none yet or the last one may never commit. The leader
    /// may lack that command. Or, without the no-op, the command may be from an older term, and so need a newer entry.
    fn needs_new_command(&self, leader: NodeId) -> bool {
        let node = self.leader_view(leader);
        let Some(command) = self.command else { return true };
        if command.index < node.log().base().index {
            // Only committed entries are compacted.
            return false;
        }
        let needs_own_term = !self.trial.cluster.view().setup().node.noop;
        node.log().term_at(command.index) != Some(command.term)
            || (needs_own_term && command.term < node.hard_state().term)
    }

    fn is_core_in_agreement(&self, leader: NodeId) -> bool {
        let leader = self.leader_view(leader);
        let last = leader.log().last();
        let term = leader.hard_state().term;
        leader.members().joint.is_none()
            && self.core_nodes().all(|node| {
                node.hard_state().term == term
                    && node.log().last() == last
                    && node.commit_index() == last.index
                    && node.applied_index() == last.index
            })
    }

    /// Whether a request waits at a server that could answer it. Writes and reads at a leader outside the core do not
    /// count, because that leader cannot learn their outcome.
    fn has_waiting_clients(&self) -> bool {
        self.trial.view().nodes().filter(|node| !node.is_paused()).any(|node| {
            let is_stranded = node.role() == Some(Role::Leader) && !self.core.contains(node.id());
            if is_stranded { node.transfers_waiting() > 0 } else { has_clients(node) }
        })
    }

    /// Whether no message from the fault phase is still in flight to the core.
    fn are_old_messages_gone(&self) -> bool {
        let mut flights = self.trial.cluster.view().messages_in_flight();
        !flights.any(|flight| {
            flight.sent <= self.faults_ended_at && self.core.contains(flight.envelope.to)
        })
    }

    /// The goal to report for a core that is stuck.
    fn missed_goal(&self) -> LivenessGoal {
        let Some(leader) = self.core_leader() else {
            return LivenessGoal::Leader;
        };
        let leader = self.leader_view(leader);
        let last = leader.log().last();
        if self.core_nodes().any(|node| node.log().last() != last) {
            LivenessGoal::Agrees
        } else if self.command.is_none() {
            LivenessGoal::Inherits
        } else if self.core_nodes().any(|node| node.commit_index() < last.index) {
            LivenessGoal::Commits
        } else if leader.members().joint.is_some() {
            LivenessGoal::FinishesChange
        } else if self.disturbed_by.is_none() && self.has_waiting_clients() {
            LivenessGoal::Answers
        } else {
            self.disturbed_by.unwrap_or(LivenessGoal::Stays)
        }
    }

    /// Submits a command. A leader that is handing over refuses it, and then the next tick tries again.
    fn submit(&mut self, leader: NodeId) {
        let old_last = self.leader_view(leader).log().last();
        let request =
            Request::Set { key: b"last".as_slice().into(), value: b"ok".as_slice().into() };
        self.act(Action::Submit(RequestTarget::Node(leader), request));
        let new_last = self.leader_view(leader).log().last();
        self.command = if new_last == old_last { None } else { Some(new_last) };
        self.tick();
    }

    fn tick(&mut self) {
        self.ticks += 1;
        self.agreed_ticks += 1;
        self.idle_ticks += 1;
        self.act(Action::Tick(1));
    }

    fn act(&mut self, action: Action) {
        let mut activity = CoreActivity::default();
        self.trial.act_and_observe(action, &mut |event| activity.observe(event, self.core));
        self.has_voted_for_outsider = activity.has_voted_for_outsider;
        if activity.has_progress {
            self.idle_ticks = 0;
        }
        let has_campaign = activity.disturbance == Some(LivenessGoal::Stays);
        if has_campaign {
            self.last_campaign_at = self.ticks;
        }
        if activity.leader.is_some() {
            self.elected_leader = activity.leader;
        }
        if activity.disturbance.is_some() {
            self.disturbed_by = activity.disturbance;
        }
    }
}

/// The effects of one action on the core.
#[derive(Default)]
struct CoreActivity {
    has_progress: bool,
    has_voted_for_outsider: bool,
    /// A newly elected leader, and the last index of its log.
    leader: Option<(NodeId, Index)>,
    /// The goal to report if the core had already converged: L4 for an election, or L5 for an append.
    disturbance: Option<LivenessGoal>,
}

impl CoreActivity {
    fn observe(&mut self, event: &ClusterEvent, core: NodeSet) {
        let Some(node) = event.node.filter(|node| core.contains(*node)) else {
            return;
        };
        match &event.fact {
            Fact::Node(Event::Leader { last, .. }) => {
                self.has_progress = true;
                self.leader = Some((node, last.index));
            }
            Fact::Node(Event::Commit { from, to, .. }) => self.has_progress |= to > from,
            Fact::Node(Event::Installed { .. }) => self.has_progress = true,
            Fact::Node(Event::MatchAdvanced { peer, from, to }) => {
                self.has_progress |= to > from && core.contains(*peer);
            }
            Fact::Node(Event::BackedOff { peer, from, to, .. }) => {
                self.has_progress |= to < from && core.contains(*peer);
            }
            Fact::Node(Event::VoteGranted { to, .. }) => {
                self.has_voted_for_outsider |= !core.contains(*to);
            }
            Fact::Node(Event::Campaign { .. }) => self.disturbance = Some(LivenessGoal::Stays),
            Fact::Sent { to, brief: MessageSummary::Append { count: 1.., .. }, .. }
                if core.contains(*to) && self.disturbance.is_none() =>
            {
                self.disturbance = Some(LivenessGoal::Rests);
            }
            _ => {}
        }
    }
}
