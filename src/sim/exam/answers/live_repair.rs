//! Finds out how a server that leads a running cluster repairs the other logs, by healing a copy and running it.

use super::repair::{FollowerRepair, Repair, describe_checks, indexes, ranges};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::event::AppendDenial;
use crate::raft::node::event::words::{entries, ticks};
use crate::raft::node::{Event, Role};
use crate::raft::text::join_with;
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::cluster::action::{Heal, MessageFilter, NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::event::{Cause, Fact, MessageSummary, clauses};
use crate::sim::cluster::trial_run::{Budget, TrialRun};
use crate::sim::cluster::{Action, ClusterEvent, ClusterView, NodeView};
use crate::sim::explain::wording::explain_in;
use crate::sim::explain::wording::removed::truncated_range;
use std::collections::BTreeMap;

/// How long the copy waits for one group of followers.
const BUDGET: Budget = Budget { ticks: 2_000, work: 20_000 };

/// What a follower has done with the leader's messages, until it had all entries that the leader has now.
struct FollowerRecord {
    /// In the order in which they happened. There is always at least one.
    stages: Vec<Stage>,
    /// `restarted` or `resumed`, if the copy had to do that first.
    revival: Option<&'static str>,
    /// How long the copy has waited for this follower.
    ticks_waited: u64,
    is_done: bool,
}

/// A part of a follower's repair. Each snapshot begins a new one, because it changes what the follower accepts.
struct Stage {
    snapshot: Option<Index>,
    accepted: Option<Index>,
    repair: FollowerRepair,
}

/// The moment from which the copies run.
#[derive(Clone, Copy)]
struct Start<'a> {
    view: ClusterView<'a>,
    leader: NodeView<'a>,
    /// The actions that let a copy of the cluster run by itself.
    takeover: &'a [Action],
}

struct Observer {
    copy: TrialRun,
    leader: NodeId,
    term: Term,
    last: Index,
    /// The messages that the leader has sent in its term. The repair's numbers are read from them.
    messages: BTreeMap<MessageNumber, MessageSummary>,
    followers: BTreeMap<NodeId, FollowerRecord>,
    /// The event with which the leader has stopped leading.
    end: Option<ClusterEvent>,
    has_resumed_leader: bool,
    /// What the leader has committed, or cannot commit, by the time that the running followers are repaired.
    commit_conclusion: Option<String>,
}

/// `takeover` has the actions that turn a replay of server processes into a simulation; for any other run, it is empty.
pub(super) fn observe<'a>(
    view: ClusterView<'a>,
    leader: NodeView<'a>,
    takeover: &'a [Action],
) -> Repair {
    let start = Start { view, leader, takeover };
    let observer = Observer::run_from(start, &[]);
    let (id, term) = (observer.leader, observer.term);
    let mut conclusions: Vec<_> = observer.commit_conclusion.iter().cloned().collect();
    conclusions.extend(observer.describe_end());
    let simulated = if view.is_replay() { "simulated " } else { "" };
    let healed = if view.network().has_cuts() { "the network heals" } else { "time passes" };
    let resumed =
        if observer.has_resumed_leader { format!(" and {id} is resumed") } else { String::new() };
    let client = if view.load().is_some() { " In the copy, the client stops writing." } else { "" };
    Repair {
        leader: id,
        term,
        question: format!("How does {id} repair the other logs?"),
        objection: None,
        assumption: format!(
            "{id} leads term {term}. A {simulated}copy of the run shows what happens once {healed}{resumed}.{client}"
        ),
        followers: start.followers().map(|it| observer.describe(it, start)).collect(),
        conclusions,
        is_observed: true,
    }
}

impl<'a> Start<'a> {
    fn followers(self) -> impl Iterator<Item = NodeView<'a>> {
        let leader = self.leader;
        self.view
            .nodes()
            .filter(move |it| it.id() != leader.id() && leader.progress(it.id()).is_some())
    }
}

/// Whether a filter matches any kind of message that a repair uses.
fn affects_repair(filter: MessageFilter, leader: NodeId, follower: NodeId) -> bool {
    let requests = [MessageKind::Append, MessageKind::Heartbeat, MessageKind::Snapshot];
    let replies = [MessageKind::AppendReply, MessageKind::SnapshotReply];
    requests.into_iter().any(|kind| filter.matches(leader, follower, kind))
        || replies.into_iter().any(|kind| filter.matches(follower, leader, kind))
}

impl Observer {
    /// Heals a copy, applies the `remedies` to it, and runs it. The running servers are repaired first, so that their
    /// repair does not depend on a server that is down or paused.
    fn run_from(start: Start<'_>, remedies: &[Action]) -> Self {
        let mut observer = Self::new(start);
        let leader = observer.leader;
        for action in start.takeover.iter().chain(remedies) {
            observer.act(action);
        }
        observer.has_resumed_leader =
            !observer.servers_where(|it| it.id() == leader && it.is_paused()).is_empty();
        let followers: NodeSet = observer.followers.keys().copied().collect();
        let running = observer.servers_where(|it| it.is_up() && !it.is_paused());
        let stopped = followers.difference(running);
        // The repair is about the log on the screen, which further writes would extend.
        if start.view.load().is_some() {
            observer.act(&Action::Load(None));
        }
        observer.act(&Action::Network(NetworkAction::Heal(Heal::Everything)));
        observer.act(&Action::Node(NodeSelector::These(vec![leader]), NodeAction::Resume));
        observer.run(followers.difference(stopped));
        observer.commit_conclusion = observer.describe_commit(start.leader);
        if !stopped.is_empty() && observer.leads() {
            observer.revive(stopped);
            observer.run(stopped.difference(observer.damaged()));
        }
        observer
    }

    fn new(start: Start<'_>) -> Self {
        let Start { view, leader, .. } = start;
        let (id, term) = (leader.id(), leader.hard_state().term);
        Self {
            copy: view.ahead(BUDGET),
            leader: id,
            term,
            last: leader.log().last_index(),
            messages: view
                .messages_in_flight()
                .filter(|flight| (flight.envelope.from, flight.envelope.term) == (id, term))
                .map(|flight| (flight.number, MessageSummary::of(&flight.envelope)))
                .collect(),
            followers: start
                .followers()
                .map(|it| (it.id(), FollowerRecord::new(it.id())))
                .collect(),
            end: None,
            has_resumed_leader: false,
            commit_conclusion: None,
        }
    }

    fn servers_where(&self, applies: impl Fn(NodeView<'_>) -> bool) -> NodeSet {
        self.copy.view().nodes().filter(|it| applies(*it)).map(NodeView::id).collect()
    }

    fn damaged(&self) -> NodeSet {
        self.servers_where(|it| it.damage().is_some())
    }

    fn revive(&mut self, stopped: NodeSet) {
        let down = self.servers_where(|it| !it.is_up());
        for (server, record) in self.followers.iter_mut().filter(|(it, _)| stopped.contains(**it)) {
            record.revival = Some(if down.contains(*server) { "restarted" } else { "resumed" });
        }
        for action in [NodeAction::Restart, NodeAction::Resume] {
            self.act(&Action::Node(NodeSelector::These(stopped.iter().collect()), action));
        }
    }

    fn leads(&self) -> bool {
        self.end.is_none()
            && self.copy.view().node(self.leader).and_then(NodeView::role) == Some(Role::Leader)
    }

    /// Lets time pass until these followers are repaired, and the leader knows it.
    fn run(&mut self, followers: NodeSet) {
        self.copy.renew(BUDGET);
        loop {
            let view = self.copy.view();
            let is_known = |it| {
                view.node(self.leader).is_some_and(|leader| leader.match_index(it) >= self.last)
            };
            let is_done = followers.iter().all(|it| self.followers[&it].is_done && is_known(it));
            if is_done || !self.leads() || !self.copy.tick() {
                return;
            }
            self.record_new_events();
            for (_, record) in self.followers.iter_mut().filter(|(it, _)| followers.contains(**it))
            {
                record.ticks_waited += 1;
            }
        }
    }

    fn act(&mut self, action: &Action) {
        // An action that has nothing to act on fails, which does no harm here.
        self.copy.act(action);
        self.record_new_events();
    }

    fn record_new_events(&mut self) {
        for event in self.copy.take_events() {
            if self.end.is_none() {
                self.record(event);
            }
        }
    }

    fn record(&mut self, event: ClusterEvent) {
        let is_leader = event.node == Some(self.leader);
        match event.fact {
            Fact::Sent { number, term, brief, .. } if is_leader && term == self.term => {
                self.messages.insert(number, brief);
            }
            Fact::Copied { original, number } => {
                self.messages.extend(self.messages.get(&original).map(|it| (number, *it)));
            }
            Fact::Node(Event::SteppedDown { .. }) if is_leader => self.end = Some(event),
            Fact::Node(decision) => {
                if let Cause::Message(number) = event.cause
                    && let Some(message) = self.messages.get(&number)
                    && let Some(record) = event.node.and_then(|it| self.followers.get_mut(&it))
                    && !record.is_done
                {
                    match truncated_range(&event, &self.copy.view()) {
                        Some((from, last)) => {
                            record.current_stage().repair.deletes.extend(indexes(from, last));
                        }
                        None => record.add(*message, decision, self.last),
                    }
                }
            }
            _ => {}
        }
    }

    fn describe_commit(&self, before: NodeView<'_>) -> Option<String> {
        let leader = self.leader;
        let known = before.commit_index().min(self.last);
        let after = self.copy.view().node(leader)?;
        let commit_index = after.commit_index().min(self.last);
        let has_own_entry = after.log().last().term == self.term;
        if known == self.last && known > Index::ZERO {
            Some(format!("{leader} has already committed {}.", entries(Index::FIRST, known)))
        } else if commit_index > known && self.leads() {
            Some(format!(
                "{leader} commits {} during the repair.",
                entries(known.next(), commit_index)
            ))
        } else if known < self.last && !has_own_entry && self.leads() {
            Some(format!(
                "{leader}'s commitIndex stays {known}: to raise it, {leader} needs an entry from its own term."
            ))
        } else {
            None
        }
    }

    fn describe_end(&self) -> Option<String> {
        let end = explain_in(&self.copy.view(), self.end.as_ref()?);
        let has_revived = self.followers.values().any(|record| record.revival.is_some());
        let when =
            if has_revived && self.damaged().is_empty() { "Once all servers run," } else { "Then" };
        Some(format!("{when} {}, because {}.", end.sentence(), end.because))
    }

    fn describe(&self, follower: NodeView<'_>, start: Start<'_>) -> FollowerRepair {
        let (leader, server) = (self.leader, follower.id());
        let record = &self.followers[&server];
        let mut repair = record.totals();
        let mut changes = record.describe_changes(leader);
        let has_changed_log = !changes.is_empty();
        let mut is_after_revival = has_changed_log || !repair.checks.is_empty();
        if record.is_done {
            let (extra, is_replaceable) = self.extra_entries(server);
            if is_replaceable {
                repair.deletes_later.clone_from(&extra);
            }
            if !has_changed_log {
                changes.push(match ranges(&extra).filter(|_| !is_replaceable) {
                    Some(extra) => format!("keeps {extra}, which {leader} lacks"),
                    None => repair.describe_changes(&leader.to_string(), ", "),
                });
            }
        } else if self.damaged().contains(server) {
            changes.push("cannot restart, because its disk is damaged".to_owned());
        } else if !has_changed_log && follower.log().first_difference(start.leader.log()).is_none()
        {
            changes.push(format!("needs no repair: its log equals {leader}'s"));
        } else {
            changes.push(self.describe_failure(follower, start));
            is_after_revival = true;
        }
        repair.changes = changes.join(", ");
        if let Some(revival) = record.revival.filter(|_| is_after_revival) {
            let text =
                if repair.checks.is_empty() { &mut repair.changes } else { &mut repair.checks };
            *text = format!("once {revival}, {text}");
        }
        repair
    }

    /// A follower's entries beyond the end of the leader's log, and whether the leader's next entry is certain to delete
    /// them. It does not conflict with an entry from the same term, which a leader lacks if it has lost its disk.
    fn extra_entries(&self, follower: NodeId) -> (Vec<Index>, bool) {
        let view = self.copy.view();
        let Some((leader, follower)) =
            view.node(self.leader).zip(view.node(follower)).filter(|_| self.leads())
        else {
            return (Vec::new(), false);
        };
        let first = leader.log().last_index().next();
        let conflicts = follower.log().term_at(first).is_some_and(|term| term != self.term);
        (indexes(first, follower.log().last_index()), conflicts && view.rules().all_hold())
    }

    fn describe_failure(&self, follower: NodeView<'_>, start: Start<'_>) -> String {
        let failure = if self.leads() {
            let waited = self.followers[&follower.id()].ticks_waited;
            format!("is not repaired within {}", ticks(waited))
        } else if follower.hard_state().term > self.term {
            return "has a higher term, so it takes nothing".to_owned();
        } else {
            format!("is not repaired while {} leads", self.leader)
        };
        match self.blocking_faults(follower.id(), start) {
            Some(faults) => format!("{failure}, because {faults}"),
            None => failure,
        }
    }

    /// Names the losses and holds between the leader and a follower, if another copy without them repairs the follower.
    fn blocking_faults(&self, follower: NodeId, start: Start<'_>) -> Option<String> {
        let network = self.copy.view().network();
        let is_relevant = |filter: &MessageFilter| affects_repair(*filter, self.leader, follower);
        let mut names = Vec::new();
        let mut remedies = Vec::new();
        for filter in network.losses().copied().filter(is_relevant) {
            names.push(format!("{} is lost", clauses::messages(filter)));
            remedies.push(Action::Network(NetworkAction::Keep(Some(filter))));
        }
        for filter in network.holds().copied().filter(is_relevant) {
            names.push(format!("{} is held", clauses::messages(filter)));
            remedies.push(Action::Network(NetworkAction::Release(Some(filter))));
        }
        let is_cause =
            !remedies.is_empty() && Self::run_from(start, &remedies).followers[&follower].is_done;
        is_cause.then(|| join_with("and", names))
    }
}

impl Stage {
    fn new(server: NodeId, snapshot: Option<Index>) -> Self {
        Self { snapshot, accepted: None, repair: FollowerRepair::new(server) }
    }

    fn describe_checks(&self) -> String {
        describe_checks(&self.repair.rejected, self.accepted)
    }
}

impl FollowerRecord {
    fn new(server: NodeId) -> Self {
        Self {
            stages: vec![Stage::new(server, None)],
            revival: None,
            ticks_waited: 0,
            is_done: false,
        }
    }

    fn current_stage(&mut self) -> &mut Stage {
        self.stages.last_mut().expect("a record begins with one stage")
    }

    /// The indexes of all stages, and the text of the checks that come before any snapshot.
    fn totals(&self) -> FollowerRepair {
        let mut totals = self.stages[0].repair.clone();
        totals.checks = self.stages[0].describe_checks();
        for Stage { repair, .. } in &self.stages[1..] {
            totals.rejected.extend(&repair.rejected);
            totals.deletes.extend(&repair.deletes);
            totals.appends.extend(&repair.appends);
        }
        totals
    }

    /// One clause for each change to the log, and for the checks that follow a snapshot, in the order of events.
    fn describe_changes(&self, leader: NodeId) -> Vec<String> {
        let mut clauses = Vec::new();
        for stage in &self.stages {
            if let Some(last) = stage.snapshot {
                clauses.push(format!("installs a snapshot up to #{last}"));
                clauses.extend(Some(stage.describe_checks()).filter(|checks| !checks.is_empty()));
            }
            if !stage.repair.appends.is_empty() || !stage.repair.deletes.is_empty() {
                clauses.push(stage.repair.describe_changes(&leader.to_string(), ", "));
            }
        }
        clauses
    }

    fn has_rejected(&self, prev: Index) -> bool {
        self.stages.iter().any(|stage| stage.repair.rejected.contains(&prev))
    }

    /// Records a decision that the follower has made about one of the leader's messages.
    fn add(&mut self, message: MessageSummary, event: Event, leader_last: Index) {
        let prev = match message {
            MessageSummary::Append { prev, .. } | MessageSummary::RoundHeartbeat { prev, .. } => {
                Some(prev.index)
            }
            _ => None,
        };
        match event {
            Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. } => {}
            // A leader repeats a check if the reply is slow.
            Event::AppendRefused { prev, .. } if !self.has_rejected(prev.index) => {
                self.current_stage().repair.rejected.push(prev.index);
                for stage in &mut self.stages {
                    stage.accepted = None;
                }
            }
            Event::Taken { first, last, .. } => {
                self.current_stage().repair.appends.extend(indexes(first, last));
            }
            Event::Installed { last, .. } => {
                let server = self.current_stage().repair.server;
                self.stages.push(Stage::new(server, Some(last.index)));
            }
            Event::Acknowledged { match_index, .. } => {
                if self.stages.iter().all(|stage| stage.accepted.is_none()) {
                    self.current_stage().accepted = prev;
                }
                self.is_done = match_index >= leader_last;
            }
            _ => {}
        }
    }
}
