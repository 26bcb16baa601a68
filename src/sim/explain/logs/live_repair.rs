//! Finds out how a server that leads a running cluster repairs the other logs, by healing a copy and running it.

use super::repair::{FollowerRepair, Repair, describe_checks, indexes};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::event::AppendDenial;
use crate::raft::node::event::words::{entries, ticks};
use crate::raft::node::{Event, Role, RuleName, Rules};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::action::{Heal, NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::event::{Cause, Fact, MessageSummary};
use crate::sim::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, NodeView};
use crate::sim::explain::explain;
use std::collections::BTreeMap;

/// The limits for running the copy once: in ticks, and in node ticks and deliveries.
const TICKS_MAX: u64 = 2_000;
const WORK_MAX: u64 = 20_000;

/// What a follower has done with the leader's messages, until it had all entries that the leader has now.
struct FollowerRecord {
    repair: FollowerRepair,
    accepted: Option<Index>,
    snapshot: Option<Index>,
    is_done: bool,
}

struct Observer {
    copy: Cluster,
    leader: NodeId,
    term: Term,
    last: Index,
    /// The messages that the leader has sent in its term. The repair's numbers are read from them.
    messages: BTreeMap<MessageNumber, MessageSummary>,
    followers: BTreeMap<NodeId, FollowerRecord>,
    /// The event with which the leader has stopped leading.
    end: Option<ClusterEvent>,
}

/// The running servers are repaired first, so that their repair does not depend on a server that is down or paused.
pub(super) fn observe(view: ClusterView<'_>, leader: NodeView<'_>) -> Repair {
    let (id, term) = (leader.id(), leader.hard_state().term);
    let followers =
        || view.nodes().filter(|it| it.id() != id && leader.progress(it.id()).is_some());
    let mut observer = Observer {
        copy: view.fork(),
        leader: id,
        term,
        last: leader.log().last_index(),
        messages: view
            .messages_in_flight()
            .filter(|flight| (flight.envelope.from, flight.envelope.term) == (id, term))
            .map(|flight| (flight.number, MessageSummary::of(&flight.envelope)))
            .collect(),
        followers: followers().map(|it| (it.id(), FollowerRecord::new(it.id()))).collect(),
        end: None,
    };
    let stopped: NodeSet =
        followers().filter(|it| !it.is_up() || it.is_paused()).map(NodeView::id).collect();
    observer.act(&Action::Network(NetworkAction::Heal(Heal::Everything)));
    observer.act(&Action::Node(NodeSelector::These(vec![id]), NodeAction::Resume));
    observer.run(followers().map(NodeView::id).collect::<NodeSet>().difference(stopped));
    let mut conclusions: Vec<_> = observer.describe_commit(leader).into_iter().collect();
    let restarts_others = !stopped.is_empty() && observer.leads();
    if restarts_others {
        for action in [NodeAction::Restart, NodeAction::Resume] {
            observer.act(&Action::Node(NodeSelector::These(stopped.iter().collect()), action));
        }
        observer.run(stopped);
    }
    conclusions.extend(observer.end.as_ref().map(explain).map(|end| {
        let when = if restarts_others { "Once all servers run," } else { "Then" };
        format!("{when} {}, because {}.", end.sentence(), end.because)
    }));
    let healed = if view.network().has_cuts() { "the network heals" } else { "time passes" };
    let resumed = if leader.is_paused() { format!(" and {id} is resumed") } else { String::new() };
    Repair {
        leader: id,
        term,
        question: format!("How does {id} repair the other logs?"),
        objection: None,
        assumption: format!(
            "{id} leads term {term}. A copy of the run shows what happens once {healed}{resumed}."
        ),
        followers: followers().map(|it| observer.describe(it, view.now().0)).collect(),
        conclusions,
        is_observed: true,
    }
}

impl Observer {
    fn leads(&self) -> bool {
        self.end.is_none()
            && self.copy.view().node(self.leader).and_then(NodeView::role) == Some(Role::Leader)
    }

    /// Lets time pass until these followers are repaired, and the leader knows it.
    fn run(&mut self, followers: NodeSet) {
        let work_at_start = self.copy.view().work();
        for _ in 0..TICKS_MAX {
            let view = self.copy.view();
            let is_known = |it| {
                view.node(self.leader).is_some_and(|leader| leader.match_index(it) >= self.last)
            };
            let is_done = followers.iter().all(|it| self.followers[&it].is_done && is_known(it));
            if is_done || !self.leads() || view.work() - work_at_start > WORK_MAX {
                return;
            }
            self.act(&Action::Tick(1));
        }
    }

    fn act(&mut self, action: &Action) {
        let mut buffer = EventBuffer::default();
        // An action that has nothing to act on fails, which does no harm here.
        let _ = self.copy.act(action, &mut buffer);
        for event in buffer.events {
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
                    record.add(*message, decision, self.last, self.copy.view().rules());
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

    fn describe(&self, follower: NodeView<'_>, start_tick: u64) -> FollowerRepair {
        let (leader, view) = (self.leader, self.copy.view());
        let record = &self.followers[&follower.id()];
        let mut repair = record.repair.clone();
        let last_of = |server| view.node(server).map_or(Index::ZERO, |it| it.log().last_index());
        if record.is_done && self.leads() {
            repair.deletes_later = indexes(last_of(leader).next(), last_of(follower.id()));
        }
        repair.checks = describe_checks(&repair.rejected, record.accepted);
        let mut changes = Vec::new();
        changes.extend(record.snapshot.map(|last| format!("installs a snapshot up to #{last}")));
        let has_changed_log = !repair.appends.is_empty() || !repair.deletes.is_empty();
        if has_changed_log || (record.is_done && changes.is_empty()) {
            changes.push(repair.describe_changes(&leader.to_string(), ", "));
        }
        if !record.is_done && self.leads() {
            changes.push(format!("is not repaired within {}", ticks(view.now().0 - start_tick)));
        } else if !record.is_done && follower.hard_state().term > self.term {
            changes.push("has a higher term, so it takes nothing".to_owned());
        } else if !record.is_done {
            changes.push(format!("is not repaired while {leader} leads"));
        }
        repair.changes = changes.join(", ");
        if !repair.checks.is_empty() && (!follower.is_up() || follower.is_paused()) {
            let restarted = if follower.is_up() { "resumed" } else { "restarted" };
            repair.checks = format!("once {restarted}, {}", repair.checks);
        }
        repair
    }
}

impl FollowerRecord {
    fn new(server: NodeId) -> Self {
        Self { repair: FollowerRepair::new(server), accepted: None, snapshot: None, is_done: false }
    }

    /// Records a decision that the follower has made about one of the leader's messages.
    fn add(&mut self, message: MessageSummary, event: Event, leader_last: Index, rules: Rules) {
        let (prev, count) = match message {
            MessageSummary::Append { prev, count, .. } => (Some(prev.index), count),
            MessageSummary::RoundHeartbeat { prev, .. } => (Some(prev.index), 0),
            _ => (None, 0),
        };
        match event {
            Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. } => {}
            // A leader repeats a check if the reply is slow.
            Event::AppendRefused { prev, .. } if !self.repair.rejected.contains(&prev.index) => {
                self.repair.rejected.push(prev.index);
                self.accepted = None;
            }
            Event::Truncated { from, mut last, mine, theirs } => {
                // With the rule off, the follower restores the entries beyond the append, but the event still lists them.
                if mine != theirs && !rules.is_on(RuleName::ConflictRemovesSuffix) {
                    last = last.min(Index(prev.unwrap_or_default().0 + count));
                }
                self.repair.deletes.extend(indexes(from, last));
            }
            Event::Taken { first, last, .. } => self.repair.appends.extend(indexes(first, last)),
            Event::Installed { last, .. } => self.snapshot = Some(last.index),
            Event::Acknowledged { match_index, .. } => {
                self.accepted = self.accepted.or(prev);
                self.is_done = match_index >= leader_last;
            }
            _ => {}
        }
    }
}
