//! Explains surprising states that arise after the user leaves a play's scripted path (its *story*). The explanations
//! are derived from the cluster, so plays need not provide them. Throughout, `before` is the run when the user left.

use super::narrator::Narrator;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::{LogPosition, Payload};
use crate::raft::node::{Event, Role};
use crate::raft::text::{join_with, short};
use crate::raft::transport::{Envelope, Message};
use crate::session::parts::feed::Feed;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Fact, Outcome};
use crate::sim::cluster::{ClusterEvent, NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::Facts;
use crate::sim::play::Run;

/// Something surprising that happened after the user left the story.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Surprise {
    /// The text to show: one sentence, or two short ones.
    pub what: String,
    pub remedy: Option<Remedy>,
}

/// What the user can do about a [`Surprise`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Remedy {
    /// Restore the links that are cut.
    Heal,
    /// Resume a server that is paused.
    Resume,
    /// Restart a server that is down.
    Restart,
    /// Switch the rules on again.
    Rules,
}

impl From<String> for Surprise {
    fn from(text: String) -> Self {
        Self { what: text, remedy: None }
    }
}

/// The most important surprise since the user left the story, if there is one.
pub(crate) fn most_important(
    narrator: Narrator<'_>,
    feed: &Feed,
    facts: &Facts<'_>,
) -> Option<Surprise> {
    let exit = narrator.exit()?;
    let before = &exit.run;
    let now = narrator.history.current_run();
    if let Some(surprise) = new_violation(now, before).or_else(|| no_quorum(facts)) {
        return Some(surprise);
    }
    let text = unacknowledged_commit(now, facts, before)
        .or_else(|| entry_lost_in_crash(facts, before))
        // Try this before the next two. They name entries by index, which misleads once an entry has been replaced.
        .or_else(|| replaced_writes(now, facts, before))
        .or_else(|| exit.election.as_ref()?.text(narrator.history))
        .or_else(|| committed_with_noop(feed, facts, before))
        .or_else(|| stopped_disk(facts))
        .or_else(|| endless_elections(facts))
        .or_else(|| first_noop(facts, before))?;
    Some(Surprise::from(text))
}

/// Explains no-ops, if a leader has appended one although the play runs without them. Shown besides any other surprise.
pub(crate) fn noop_explanation(narrator: Narrator<'_>, facts: &Facts<'_>) -> Option<String> {
    first_noop(facts, &narrator.exit()?.run)
}

/// Names the last invariant that was violated since `before`, and the rules that are off. `None` if all are on.
fn new_violation(now: &Run, before: &Run) -> Option<Surprise> {
    let old_count = before.checker().violations().len();
    let violation = now.checker().violations().get(old_count..)?.last()?;
    let rules: Vec<_> = now.view().rules().off().map(|rule| rule.to_string()).collect();
    if rules.is_empty() {
        return None;
    }
    let verb = if rules.len() > 1 { "are" } else { "is" };
    Some(Surprise {
        what: format!(
            "{} was violated: {} {verb} off.",
            violation.invariant,
            join_with("and", rules)
        ),
        remedy: Some(Remedy::Rules),
    })
}

/// Reports a write that is committed although its client was never told.
fn unacknowledged_commit(now: &Run, facts: &Facts<'_>, before: &Run) -> Option<String> {
    let was_answered_before = |id| {
        let record = before.requests().iter().find(|record| record.id == id);
        record.is_some_and(|record| record.outcome.is_some())
    };
    // The entry of each such write, and the server that was asked, newest first.
    let mut writes = now.requests().iter().rev().filter_map(|record| {
        let position = record.entry?;
        let server = record.node?;
        let is_committed =
            facts.committed_entry(position.index).is_some_and(|entry| entry.term == position.term);
        if record.is_in_doubt() && is_committed && !was_answered_before(record.id) {
            Some((position, server))
        } else {
            None
        }
    });
    let (LogPosition { index, term }, server) = writes.next()?;
    // Extend the range backwards while such writes have consecutive indexes.
    let mut first = index;
    for (earlier, _) in writes {
        if earlier.index.next() != first {
            break;
        }
        first = first.prev();
    }
    let has_entry = |node: NodeView<'_>| node.log().term_at(index) == Some(term);
    let holders: NodeSet =
        before.view().nodes().filter(|node| has_entry(*node)).map(NodeView::id).collect();
    let is_down = facts.view.node(server).is_some_and(|node| !node.is_up());
    Some(if first < index {
        format!("Entries {first} to {index} are committed, but their client was never told.")
    } else if is_down && holders == [server].into_iter().collect() {
        format!("{server} is down, but its messages had already left: entry {index} is committed.")
    } else {
        format!("Entry {index} is committed, but its client was never told.")
    })
}

/// Reports the writes that can never be committed, because other entries were committed in their place.
fn replaced_writes(now: &Run, facts: &Facts<'_>, before: &Run) -> Option<String> {
    let (committed, _) = before.checker().committed(before.view());
    let is_replaced =
        |index, term| facts.committed_entry(index).is_some_and(|entry| entry.term != term);
    // With all rules on, replacing an entry also deletes all later entries of that log.
    let are_all_rules_on = now.view().rules().all_hold();
    // Each server that had entries which are now replaced, with the index of the first such entry.
    let mut diverged_logs = Vec::new();
    for node in before.view().nodes() {
        let mut uncommitted = node.log().iter_from(committed.next());
        if let Some(entry) = uncommitted.find(|entry| is_replaced(entry.index, entry.term)) {
            diverged_logs.push((node, entry.index));
        }
    }
    let mut writes = Vec::new();
    let mut replaced_indexes = Vec::new();
    for record in now.requests().iter() {
        let Some(LogPosition { index, term }) = record.entry else { continue };
        let (Request::Set { .. } | Request::Increment { .. }) = &record.what else { continue };
        // Skip entries that were already gone from every log when the user left the story.
        let holder = diverged_logs.iter().find(|(node, _)| node.log().term_at(index) == Some(term));
        let Some(&(_, first_replaced)) = holder else { continue };
        let is_lost = is_replaced(index, term) || (are_all_rules_on && index > first_replaced);
        // With a rule off, a client may hear ok before its entry is committed.
        let was_acknowledged = record.received().is_some_and(Outcome::confirms_write);
        if is_lost && !was_acknowledged {
            writes.extend(record.what.as_command().map(|command| command.operands(short)));
            replaced_indexes.push(index.min(first_replaced));
        }
    }
    let reason = format!("a different entry {} is committed", replaced_indexes.iter().min()?);
    let subject = match &writes[..] {
        [write] => {
            return Some(format!("{write} is lost: {reason}. Its client never got an ok."));
        }
        [_, _] | [_, _, _] => join_with("and", &writes),
        all => format!("{} writes", all.len()),
    };
    Some(format!("{subject} are lost: {reason}. No client got an ok."))
}

/// Reports entries from earlier terms that were committed only together with a new leader's no-op.
fn committed_with_noop(feed: &Feed, facts: &Facts<'_>, before: &Run) -> Option<String> {
    let leader = facts.leader?;
    let log = leader.log();
    let noop_index = log.first_of_run(log.last_index());
    let entry = log.entry(noop_index)?;
    if entry.term != leader.hard_state().term || entry.payload != Payload::Noop {
        return None;
    }
    let commit_range = |event: &ClusterEvent| match event.fact {
        Fact::Node(Event::Commit { from, to, .. }) => Some((from, to)),
        _ => None,
    };
    // Skip back to the leader's commit of its no-op together with earlier entries.
    let mut events = feed.newest_first();
    events.find(|event| {
        let includes_noop = |(from, to)| from < noop_index && noop_index <= to;
        event.node == Some(leader.id()) && commit_range(event).is_some_and(includes_noop)
    })?;
    // Exclude the entries that any server had already committed by then.
    let (mut committed, _) = before.checker().committed(before.view());
    for (_, to) in events.filter_map(commit_range) {
        committed = committed.max(to);
    }
    let from = committed.next();
    let to = Index(noop_index.0.checked_sub(1)?);
    if from > to {
        return None;
    }
    let entries =
        if from == to { format!("entry {to} is") } else { format!("entries {from} to {to} are") };
    Some(format!(
        "{}'s no-op is from its own term. With it, {entries} committed as well (§5.4.2).",
        leader.id()
    ))
}

/// Reports that no majority is connected, so that no election or commit can succeed, and suggests a remedy.
fn no_quorum(facts: &Facts<'_>) -> Option<Surprise> {
    let view = facts.view;
    let reach = facts.best_reach();
    if !facts.has_no_quorum() || view.nodes().any(|node| may_still_win(facts, node)) {
        return None;
    }
    let running = facts.servers_where(NodeView::is_running);
    let remedy = if reach.of(running).is_enough() {
        // `heal` does not end a loss.
        facts.has_cut_link().then_some(Remedy::Heal)
    } else if reach.of(facts.servers_where(NodeView::is_up)).is_enough() {
        Some(Remedy::Resume)
    } else {
        let mut down = view.nodes().filter(|node| !node.is_up());
        down.any(|node| facts.remedy_for(node).is_some()).then_some(Remedy::Restart)
    };
    let text = if let Some(leader) = facts.leader {
        let term = leader.hard_state().term;
        format!("{} still leads term {term}, but it can commit nothing new.", leader.id())
    } else {
        let servers = if facts.are_all_servers_voters(reach) { "servers" } else { "voters" };
        match reach.lacking() {
            Some(sets) => format!(
                "No leader is possible: no majority of {sets} is up and connected ({reach})."
            ),
            None => format!("No leader is possible: {reach} {servers} are up and connected."),
        }
    };
    Some(Surprise { what: text, remedy })
}

/// Whether a candidate can still win with the votes that are in flight.
fn may_still_win(facts: &Facts<'_>, node: NodeView<'_>) -> bool {
    let mut votes = node.votes();
    for flight in facts.view.messages_in_flight() {
        let Envelope { from, to, term, message, .. } = &flight.envelope;
        let is_granted = matches!(message, Message::RequestVoteReply(reply) if reply.granted);
        if is_granted && *to == node.id() && *term == node.hard_state().term {
            votes.insert(*from);
        }
    }
    node.role() == Some(Role::Candidate)
        && facts.votes(node).is_some_and(|tally| tally.of(votes).is_enough())
}

/// Reports a server that is needed for a majority, but cannot vote or acknowledge entries because its disk is stopped.
fn stopped_disk(facts: &Facts<'_>) -> Option<String> {
    let tally = facts.best_reach();
    let stopped = tally.of(facts.servers_where(|node| node.is_up() && !node.syncs())).counted();
    let working = tally.of(facts.servers_where(|node| node.is_up() && node.syncs()));
    if working.is_enough() {
        return None;
    }
    let stuck = stopped.iter().next()?;
    Some(format!(
        "{stuck}'s disk is stopped, so its new votes and copies do not count yet. Type :sync {stuck} on."
    ))
}

/// An explanation of the new leader's no-op, if the play had none.
fn first_noop(facts: &Facts<'_>, before: &Run) -> Option<String> {
    let log = facts.leader?.log();
    let has_noop = log.iter().any(|entry| entry.payload == Payload::Noop);
    if !has_noop || before.view().setup().node.noop {
        return None;
    }
    Some(
        "A no-op is an empty entry: real leaders append one (§8). The story leaves it out."
            .to_owned(),
    )
}

/// Why elections go on without a winner: all timeouts are equal, or messages take too long.
fn endless_elections(facts: &Facts<'_>) -> Option<String> {
    let view = facts.view;
    let running = || view.nodes().filter(|node| node.is_running());
    // Timeouts are set in each server's own ticks.
    if facts.leader.is_some() || running().any(|node| node.clock_rate() != NORMAL_CLOCK_RATE) {
        return None;
    }
    let timeouts: Vec<_> = running().map(NodeView::forced_timeout).collect();
    if timeouts.len() >= 2
        && let Some(first) = timeouts[0]
        && timeouts.iter().all(|timeout| *timeout == Some(first))
    {
        return Some(format!("All timers take {first} ticks."));
    }
    if view.network().has_latency() {
        let (ticks, _) = facts.shortest_round_trip()?.ticks;
        let is_hopeless =
            facts.possible_candidates().all(|node| facts.too_slow_to_win(node).is_some());
        return is_hopeless.then(|| {
            format!("Votes take {ticks} ticks or more: the timers run out before they arrive.")
        });
    }
    let delay = view.network().delay_min();
    let (_, timeout_max) = view.setup().node.election_ticks?;
    let round_trip = 2 * delay;
    if timeouts.iter().all(|timeout| round_trip > timeout.unwrap_or(timeout_max)) {
        return Some(format!(
            "Messages take {delay} ticks: the timers run out before votes arrive."
        ));
    }
    None
}

/// Reports an entry that was lost in a crash before it reached the disk.
fn entry_lost_in_crash(facts: &Facts<'_>, before: &Run) -> Option<String> {
    let mut down = facts.view.nodes().filter(|node| !node.is_up());
    down.find_map(|node| {
        let id = node.id();
        let node_before = before.view().node(id)?;
        let last = node_before.log().last();
        if !node_before.is_up()
            || node.log().last_index() >= last.index
            || node_before.durable_index() >= last.index
        {
            return None;
        }
        let has_entry = |other: NodeView<'_>| other.log().term_at(last.index) == Some(last.term);
        let messages_sentence =
            if facts.view.nodes().any(has_entry) { " Its messages had already left." } else { "" };
        Some(format!(
            "{id} crashed before entry {} was on its disk, so its log has lost it.{messages_sentence}",
            last.index
        ))
    })
}
