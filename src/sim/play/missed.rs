//! Detects cheaply whether the goal of a student's task has become unreachable.
//!
//! Only irreversible facts count: a request was answered, a term has passed, a vote was cast, or no server has an entry
//! any more. The check gives up if a rule is off, or if the student could still reverse the fact. So `None` means only
//! that the goal may be reachable.

use super::condition::{Bound, Comparison, Condition, FieldTest, Operator, Value};
use super::field::Field;
use super::lesson::{ALWAYS_ALLOWED, Task};
use super::run::Run;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{Entry, Payload};
use crate::raft::node::event::words::count;
use crate::raft::node::{Role, Tally};
use crate::raft::text::visible_bytes;
use crate::raft::transport::Message;
use crate::sim::cluster::action::{Action, NodeSelector};
use crate::sim::cluster::{ClusterView, NodeView};

/// Logs are searched only up to this length.
const SEARCHED_ENTRIES_MAX: u64 = 1000;

/// The inputs of the check: the cluster, and what the student may still do. Each `why_*` method returns the reason that
/// something is impossible, or `None` if it may still happen.
struct GoalCheck<'a> {
    run: &'a Run,
    view: ClusterView<'a>,
    task: &'a Task<'a>,
    /// The student's actions since the goal.
    actions: &'a [Action],
}

/// The reason that the goal is unreachable after these actions, as a sentence without its full stop.
pub fn missed(run: &Run, task: &Task<'_>, actions: &[Action]) -> Option<String> {
    let check = GoalCheck { run, view: run.view(), task, actions };
    let all_rules_hold = check.view.rules().all_hold() && !task.needs_break;
    // Unsynced state can still be lost, so it is not irreversible.
    let is_durable = check.view.nodes().all(|node| node.saves_pending() == 0);
    if !all_rules_hold || !is_durable || check.may_use(&["break", "wipe", "tear", "rot"]) {
        return None;
    }
    task.condition.parts().iter().find_map(|part| check.why_unreachable(part))
}

/// Whether the student can only let time pass from now on.
pub fn may_only_wait(task: &Task<'_>, actions: &[Action], nodes: u64) -> bool {
    // An empty allow list permits nearly every verb.
    if task.allowed.is_empty() {
        return false;
    }
    let mut verbs = task.allowed.iter().map(|allowed| allowed.verb());
    verbs.all(|verb| ALWAYS_ALLOWED.contains(&verb) || task.left(verb, actions, nodes) == 0)
}

impl<'a> GoalCheck<'a> {
    /// Whether any of these verbs is still allowed.
    fn may_use(&self, verbs: &[&str]) -> bool {
        let nodes = self.view.node_count() as u64;
        verbs.iter().any(|verb| self.task.left(verb, self.actions, nodes) > 0)
    }

    /// The servers that are up or may be restarted.
    fn runnable_nodes(&self) -> impl Iterator<Item = NodeView<'_>> {
        let may_restart = self.may_use(&["restart"]);
        self.view.nodes().filter(move |node| node.is_up() || may_restart)
    }

    /// Whether a server may still crash, by the student's action or by a scheduled crash.
    fn may_crash(&self) -> bool {
        self.may_use(&["crash", "fail"])
            || self.view.nodes().any(|node| node.scheduled_crash().is_some())
    }

    /// The reason that this part of the goal can never hold.
    fn why_unreachable(&self, part: &Condition) -> Option<String> {
        let unmet = self.run.evaluate(part).err();
        match part {
            // A request is answered only once.
            Condition::Request { name, .. } if self.run.observations().outcome(name).is_some() => {
                unmet.map(|unmet| unmet.in_task(self.view))
            }
            Condition::Leader(Some(node)) if unmet.is_some() => self.why_cannot_lead(*node),
            Condition::Leader(None)
            | Condition::Leaders(Bound { operator: Operator::AtLeast | Operator::More, .. })
                if unmet.is_some() =>
            {
                self.why_no_election()
            }
            Condition::At(NodeSelector::Leader, _) if self.view.leader().is_none() => {
                self.why_no_election()
            }
            Condition::At(selector, tests) => {
                let mut nodes =
                    self.view.nodes().filter(|node| always_selects(selector, node.id()));
                nodes.find_map(|node| tests.iter().find_map(|test| self.why_test_fails(node, test)))
            }
            _ => None,
        }
    }

    fn why_cannot_lead(&self, id: NodeId) -> Option<String> {
        // A stale leader needs no election: it satisfies `leader sN` again as soon as the newer leader is down.
        if self.view.node(id).is_some_and(|node| node.role() == Some(Role::Leader)) {
            return None;
        }
        self.why_stays_down(id).or_else(|| self.why_no_election())
    }

    /// The reason that a server can never pass this test again.
    fn why_test_fails(&self, node: NodeView<'_>, test: &FieldTest) -> Option<String> {
        let id = node.id();
        if test.field == Field::Votes
            && let Some(Value::Nodes(voters)) = test.required_value()
        {
            return voters.iter().find_map(|voter| self.why_no_vote(voter, id));
        }
        if test.field.read(node).meets(&test.with) {
            return None;
        }
        if let Comparison::Number(bound) = test.with {
            return self.why_beyond_bound(node, &test.field, bound);
        }
        match (&test.field, test.required_value()?) {
            (Field::Role, Value::Role(Some(Role::Leader))) => self.why_cannot_lead(id),
            (Field::Role, Value::Role(Some(_))) => self.why_stays_down(id),
            (Field::Log, Value::Log(log)) => {
                let mut indices = (1..=log.last_index().0.min(SEARCHED_ENTRIES_MAX)).map(Index);
                indices.find_map(|index| self.why_entry_is_lost(index, log.term_at(index)?))
            }
            (Field::Key(key), Value::Text(Some(value))) => {
                self.why_stays_down(id).or_else(|| self.why_value_is_lost(key.as_bytes(), value))
            }
            (Field::Kv, Value::Bindings(store)) if !store.is_empty() => {
                if let Some(reason) = self.why_stays_down(id) {
                    return Some(reason);
                }
                store.iter().find_map(|(key, value)| self.why_value_is_lost(key, value))
            }
            _ => None,
        }
    }

    /// Returns a reason if the field can only grow and is already beyond the bound.
    fn why_beyond_bound(&self, node: NodeView<'_>, field: &Field, bound: Bound) -> Option<String> {
        let id = node.id();
        let term = node.hard_state().term;
        let commit = node.commit_index();
        match field {
            Field::Term if is_beyond(term.0, bound) => {
                Some(format!("{id} is already in term {term}"))
            }
            // A restart resets the commit index.
            Field::Commit if is_beyond(commit.0, bound) && !self.may_crash() => {
                Some(format!("{id} already knows that entry {commit} is committed"))
            }
            _ => None,
        }
    }

    /// Returns a reason if the server is down and the student may not restart it.
    fn why_stays_down(&self, id: NodeId) -> Option<String> {
        if self.view.node(id).is_some_and(NodeView::is_up) || self.may_use(&["restart"]) {
            return None;
        }
        Some(format!("{id} is down, and you cannot restart it"))
    }

    /// Returns a reason if too few servers are up for an election and the student may not restart the others.
    fn why_no_election(&self) -> Option<String> {
        let view = self.view;
        let up = self.voters_where(NodeView::is_up);
        let voters_may_change = self.may_use(&["restart", "add", "remove", "promote", "members"])
            || view.has_changed_members();
        // A candidate may still win with votes that were cast earlier.
        let has_candidate = view.nodes().any(|node| node.role() == Some(Role::Candidate));
        if up.is_enough() || voters_may_change || has_candidate {
            return None;
        }
        let servers_up = count(up.counted().len() as u64, "server is up", "servers are up");
        Some(format!("only {servers_up}, and a leader needs {} votes", up.needed()))
    }

    /// Returns a reason if the goal requires `candidate` to be in a term in which `voter` has already voted for another
    /// server.
    fn why_no_vote(&self, voter: NodeId, candidate: NodeId) -> Option<String> {
        let term = self.required_term(candidate)?;
        let state = self.view.node(voter)?.hard_state();
        let voted_for = state.vote?;
        if voted_for == candidate || state.term != term {
            return None;
        }
        let name = |id: NodeId| if id == voter { "itself".to_owned() } else { id.to_string() };
        Some(format!(
            "{voter} has already voted for {} in term {term}, but the task needs it to vote for {}",
            name(voted_for),
            name(candidate)
        ))
    }

    /// The exact term that the goal requires of a server.
    fn required_term(&self, id: NodeId) -> Option<Term> {
        for part in self.task.condition.parts() {
            let Condition::At(selector, tests) = part else { continue };
            if !always_selects(selector, id) {
                continue;
            }
            for test in tests {
                if test.field == Field::Term
                    && let Comparison::Number(Bound { operator: Operator::Equal, number }) =
                        test.with
                {
                    return Some(Term(number));
                }
            }
        }
        None
    }

    /// Returns a reason if no log or message has this entry, and no leader of `term` can append it any more.
    fn why_entry_is_lost(&self, index: Index, term: Term) -> Option<String> {
        let is_in_log = self.runnable_nodes().any(|node| {
            let is_in_snapshot = node.log().base().index >= index;
            is_in_snapshot || node.log().term_at(index) == Some(term)
        });
        let is_in_flight =
            self.may_be_in_flight(|entry| entry.index == index && entry.term == term);
        if is_in_log || is_in_flight || self.may_have_leader(term) {
            return None;
        }
        Some(format!("no server that can still run has entry {index} from term {term}"))
    }

    /// Whether a message in flight may carry such an entry. Any snapshot may.
    fn may_be_in_flight(&self, is_wanted: impl Fn(Entry<'_>) -> bool) -> bool {
        self.view.messages_in_flight().any(|flight| match &flight.envelope.message {
            Message::AppendEntries(append) => append.entries.iter().any(&is_wanted),
            Message::InstallSnapshot(_) => true,
            _ => false,
        })
    }

    /// Whether the term has a leader or a candidate, or a majority can still vote in it.
    fn may_have_leader(&self, term: Term) -> bool {
        let has_contender = self.view.nodes().any(|node| {
            matches!(node.role(), Some(Role::Leader | Role::Candidate))
                && node.hard_state().term == term
        });
        let possible_votes = self.voters_where(|node| node.hard_state().term <= term);
        let voters_may_change =
            self.view.has_changed_members() || self.may_use(&["remove", "members"]);
        has_contender || voters_may_change || possible_votes.is_enough()
    }

    fn voters_where(&self, is_counted: impl Fn(NodeView<'a>) -> bool) -> Tally {
        let counted = self.view.nodes().filter(|node| is_counted(*node)).map(NodeView::id);
        // With all rules on, a tally does not depend on the server that counts.
        Tally::for_members(NodeId(1), self.view.members(), self.view.rules()).of(counted.collect())
    }

    /// Returns a reason if no log, message or store has this value for the key, and no client may write it.
    fn why_value_is_lost(&self, key: &[u8], value: &[u8]) -> Option<String> {
        let may_write = self.may_use(&["submit", "load"]) || self.view.load().is_some();
        let is_in_flight = self.may_be_in_flight(|entry| sets_value(entry.payload, key, value));
        if may_write
            || is_in_flight
            || self.runnable_nodes().any(|node| may_have_value(node, key, value))
        {
            return None;
        }
        Some(format!(
            "no server that can still run has {}={}",
            visible_bytes(key),
            visible_bytes(value)
        ))
    }
}

/// Whether the selector includes this server whatever the cluster's state. That is never true of `live` and `leader`.
fn always_selects(selector: &NodeSelector, id: NodeId) -> bool {
    match selector {
        NodeSelector::These(ids) => ids.contains(&id),
        NodeSelector::All => true,
        NodeSelector::Live | NodeSelector::Leader => false,
    }
}

/// Whether the server has this value for the key, or could have it where this check does not search: in a snapshot, in
/// a long log, or in a request that has no entry yet.
fn may_have_value(node: NodeView<'_>, key: &[u8], value: &[u8]) -> bool {
    let log = node.log();
    log.base().index > Index::ZERO
        || log.last_index().0 > SEARCHED_ENTRIES_MAX
        || log.iter().any(|entry| sets_value(entry.payload, key, value))
        || node.store().get(key).is_some_and(|entry| *entry.value == *value)
        || node.waiting().any(|(_, index)| index.is_none())
}

fn sets_value(payload: Payload<'_>, key: &[u8], value: &[u8]) -> bool {
    decode_command(payload.as_bytes()).is_ok_and(|command| command == Command::Set { key, value })
}

/// Whether a monotonically increasing number has overshot its bound.
fn is_beyond(actual: u64, Bound { operator, number }: Bound) -> bool {
    match operator {
        Operator::Equal | Operator::AtMost => actual > number,
        Operator::Less => actual >= number,
        _ => false,
    }
}
