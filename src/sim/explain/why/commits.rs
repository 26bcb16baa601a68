//! Answers about commits: why an entry is committed, or is held back by too few copies, a lower term or the lack of a
//! leader (§5.3, §5.4.2).
//!
//! Each missing copy gets one sentence. Copies are counted on the disks; the answer says so if the leader knows of fewer.

use super::ahead::{Suggestion, election_suggestions, is_event};
use super::messages::describe_first_flight;
use super::outlook::add_wait_for_leader;
use super::{Answer, AnswerContext, latency, loss};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::Entry;
use crate::raft::node::Event;
use crate::raft::node::event::words::{count, nodes};
use crate::raft::node::event::{CommitCause, EventKind};
use crate::raft::node::rules::RuleName;
use crate::raft::transport::Message;
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::claim::Claim;
use crate::sim::explain::facts::retries::session_of_skipped;
use crate::sim::explain::facts::{UncommittedReason, acknowledges};
use crate::sim::explain::wording::{describe_session, explain_in};

/// Explains why the entry at `index` is or is not committed. `named_node`, if given, selects whose entry is meant.
pub(super) fn answer(cx: &AnswerContext<'_>, index: Index, named_node: Option<NodeId>) -> Answer {
    let mut answer = Answer::new(format!("why is #{index} not committed?"));
    if index == Index::ZERO {
        answer.add_reason("there is no #0: a log begins at #1");
        return answer;
    }
    let Some((owner, entry)) = find_entry(cx, index, named_node) else {
        return answer_missing_entry(cx, index, named_node, answer);
    };
    if cx.facts.is_committed(entry) {
        answer.question = format!("why is #{index} committed?");
        explain_committed(cx, entry, &mut answer);
        if let Some((serial, session)) = session_of_skipped(owner, entry) {
            let text = format!(
                "{} has skipped #{index}: {}",
                owner.id(),
                describe_session(serial, session)
            );
            answer.add_rule_reason(RuleName::RetryAppliesOnce, text);
        }
        loss::add_reason(index, loss::outlook(&cx.facts, entry), &mut answer);
        return answer;
    }
    let subject = format!("{}'s #{index} is from term {}", owner.id(), entry.term);
    // A conflict at the entry's own index takes precedence, and is reported below.
    if let Some(conflict) = cx.facts.conflict_before(owner, entry)
        && !cx.facts.conflicts(entry)
    {
        let text =
            format!("{subject}, but it follows a conflict: a different #{conflict} is committed");
        answer.add_rule_reason(RuleName::ConflictReplaced, text);
        return answer;
    }
    let outlook = loss::outlook(&cx.facts, entry);
    let can_be_lost = matches!(outlook, Some(loss::Outlook::CanBeLost(_)));
    match cx.facts.open(entry) {
        UncommittedReason::OtherCommitted(Entry { term, .. }) => {
            let text =
                format!("{subject}, but a different #{index}, from term {term}, is committed");
            answer.add_rule_reason(RuleName::ConflictReplaced, text);
            return answer;
        }
        UncommittedReason::OtherCovered => {
            let text =
                format!("{subject}, but a different #{index} is committed, and is in a snapshot");
            answer.add_rule_reason(RuleName::SnapshotReplacesConflict, text);
            return answer;
        }
        UncommittedReason::NoLeader => explain_no_leader(cx, entry, can_be_lost, &mut answer),
        UncommittedReason::LeftBehind(leader) => {
            let id = leader.id();
            let term = leader.hard_state().term;
            let servers = cx.facts.describe_tally(cx.facts.in_higher_term(leader), "servers");
            let text = format!(
                "{id} leads term {term}, but a higher term has reached {servers}, which will reject its appends"
            );
            answer.add_rule_reason(RuleName::StaleTermRefused, text);
        }
        UncommittedReason::NotOnLeader { leader, theirs: leader_entry } => {
            let leader_id = leader.id();
            let leader_term = leader.hard_state().term;
            let leader_has = match leader_entry {
                Some(other) => format!("has #{index} from term {}", other.term),
                None => format!("has no #{index}"),
            };
            let outlook = cx.facts.describe_overwrite(owner, leader, leader_entry);
            let text = format!(
                "{subject}, but {leader_id} leads term {leader_term} and {leader_has}: {outlook}"
            );
            answer.add_rule_reason(RuleName::ConflictReplaced, text);
        }
        UncommittedReason::OldTerm(leader) => explain_older_term(cx, leader, entry, &mut answer),
        UncommittedReason::Counting { leader, with: counted_entry } => {
            explain_counting(cx, leader, entry, counted_entry, &mut answer);
        }
    }
    loss::add_reason(index, outlook, &mut answer);
    advise_commit(cx, entry, &mut answer);
    answer
}

fn explain_no_leader(
    cx: &AnswerContext<'_>,
    entry: Entry<'_>,
    can_be_lost: bool,
    answer: &mut Answer,
) {
    let index = entry.index;
    let copies = cx.facts.copies(entry, None);
    let disks = cx.facts.describe_tally(copies, "disks");
    let location = format!("#{index} from term {} is on {disks}", entry.term);
    answer.add_reason(format!("{location}, but only a leader commits, and there is none"));
    let presets = cx.facts.view.setup().presets.iter();
    let holders = presets.filter(|preset| preset.log.term_at(index) == Some(entry.term));
    let had_enough_copies = copies.of(holders.map(|preset| preset.node).collect()).is_enough();
    // An entry that can still be lost was never committed, however many copies it has (Figure 8).
    if had_enough_copies && !can_be_lost {
        answer.question = format!("why is #{index} not known to be committed?");
        answer.add_reason(format!(
            "the run began with #{index} in the logs, and no server knows whether an earlier leader committed it"
        ));
    }
    answer.add_missing("a leader");
    add_no_majority(cx, answer);
    add_wait_for_leader(cx, answer);
}

/// Explains what a leader still needs to commit its next entry, even if another server has already committed that
/// entry.
pub(super) fn answer_for_leader(cx: &AnswerContext<'_>, leader: NodeView<'_>) -> Answer {
    let mut answer = Answer::default();
    let Some(entry) = leader.log().entry(leader.commit_index().next()) else { return answer };
    match cx.facts.entry_to_count(leader, entry) {
        Some(counted_entry) => explain_counting(cx, leader, entry, counted_entry, &mut answer),
        None => explain_older_term(cx, leader, entry, &mut answer),
    }
    answer
}

/// Recommends how to get an entry committed or, failing that, how to get a leader.
fn advise_commit(cx: &AnswerContext<'_>, entry: Entry<'_>, answer: &mut Answer) {
    let suggestions = commit_suggestions(cx);
    let can_commit = answer.advise(cx, &suggestions, &|event, view| is_commit(event, view, entry));
    if !can_commit && cx.facts.leader.is_none() {
        answer.advise(cx, &suggestions, &is_event(None, EventKind::Leader));
    }
}

/// Statements that may lead to a commit: a new write, or an election if there is no leader.
fn commit_suggestions(cx: &AnswerContext<'_>) -> Vec<Suggestion> {
    match cx.facts.leader {
        Some(_) => vec![Suggestion::submit()],
        None => election_suggestions(cx.facts.view),
    }
}

/// Whether the event commits this exact entry on some server.
fn is_commit(event: &ClusterEvent, view: ClusterView<'_>, entry: Entry<'_>) -> bool {
    let Fact::Node(Event::Commit { from, to, .. }) = event.fact else {
        return false;
    };
    let node = event.node.and_then(|id| view.node(id));
    (from.next()..=to).contains(&entry.index)
        && node.is_some_and(|node| node.log().entry(entry.index) == Some(entry))
}

/// The entry in question and a server that holds it. Prefers the named server's entry, then the committed one, the
/// leader's, and that of the log with the highest last term. `None` if no log has one, or the committed one is only in
/// snapshots.
fn find_entry<'a>(
    cx: &AnswerContext<'a>,
    index: Index,
    named_node: Option<NodeId>,
) -> Option<(NodeView<'a>, Entry<'a>)> {
    let view = cx.facts.view;
    let node_and_entry = |node: NodeView<'a>| Some((node, node.log().entry(index)?));
    if let Some(from_named_node) = named_node.and_then(|id| view.node(id)).and_then(node_and_entry)
    {
        return Some(from_named_node);
    }
    if let Some(committed) = cx.facts.committed_entry(index)
        && let Some(holder) = view.nodes().find(|node| node.log().entry(index) == Some(committed))
    {
        return node_and_entry(holder);
    }
    if view.nodes().any(|node| has_compacted(node, index)) {
        return None;
    }
    if let Some(from_leader) = cx.facts.leader.and_then(node_and_entry) {
        return Some(from_leader);
    }
    view.nodes().filter_map(node_and_entry).max_by_key(|(node, _)| node.log().last().term)
}

fn has_compacted(node: NodeView<'_>, index: Index) -> bool {
    node.log().base().index >= index
}

/// Completes the answer if [`find_entry`] finds nothing: the entry is in a snapshot, or does not exist.
fn answer_missing_entry(
    cx: &AnswerContext<'_>,
    index: Index,
    named_node: Option<NodeId>,
    mut answer: Answer,
) -> Answer {
    let view = cx.facts.view;
    let named_node = named_node.and_then(|id| view.node(id));
    let mut named_first = named_node.into_iter().chain(view.nodes());
    if let Some(node) = named_first.find(|node| has_compacted(*node, index)) {
        answer.question = format!("why is #{index} committed?");
        answer.add_reason(format!(
            "{} has a snapshot up to #{}, and only committed entries go into one",
            node.id(),
            node.log().base().index
        ));
        return answer;
    }
    let highest_index = view.nodes().map(|node| node.log().last_index()).max().unwrap_or_default();
    // If no log is long enough, the answer is about all of them.
    let log_owner = if index <= highest_index { named_node } else { None };
    let (log_name, last) = match log_owner {
        Some(node) => (format!("{}'s log", node.id()), node.log().last_index()),
        None => ("the longest log".to_owned(), highest_index),
    };
    answer.add_reason(match last {
        Index::ZERO => format!("there is no #{index}: {log_name} is empty"),
        last => format!("there is no #{index}: {log_name} ends at #{last}"),
    });
    if highest_index < index && index <= cx.facts.committed() {
        answer.add_reason("an entry was committed there, but every copy has been lost");
    }
    let appends_entry = |event: &ClusterEvent, _: ClusterView<'_>| {
        let Fact::Node(Event::Appended { last, .. } | Event::Taken { last, .. }) = event.fact
        else {
            return false;
        };
        last >= index && log_owner.is_none_or(|node| event.node == Some(node.id()))
    };
    answer.advise(cx, &[Suggestion::submit()], &appends_entry);
    answer
}

fn explain_committed(cx: &AnswerContext<'_>, entry: Entry<'_>, answer: &mut Answer) {
    let Entry { index, term, .. } = entry;
    let view = cx.facts.view;
    let copies = cx.facts.describe_tally(cx.facts.copies(entry, None), "disks");
    answer.add_reason(format!("#{index} from term {term} is committed, and is on {copies}"));
    // Cite the commit event if it is still known: a rule may have been off then.
    let is_counted_commit = |event: &ClusterEvent| {
        matches!(event.fact, Fact::Node(Event::Commit { by: CommitCause::Counted { .. }, .. }))
            && is_commit(event, view, entry)
    };
    if let Some(event) = cx.history.last_of(&is_counted_commit) {
        let explanation = explain_in(cx.run, event);
        let text =
            format!("{}, at tick {}: {}", explanation.sentence(), event.tick, explanation.because);
        answer.add_event_reason(cx, &explanation, text);
    }
    let informed_servers = cx.facts.know_commit_of(entry);
    answer.add_reason(match informed_servers.len() {
        0 => "no server that is up knows that".to_owned(),
        1 => format!("{} knows that", nodes(informed_servers)),
        _ => format!("{} know that", nodes(informed_servers)),
    });
    if informed_servers.is_empty() {
        answer.advise(cx, &commit_suggestions(cx), &|event, view| is_commit(event, view, entry));
    }
}

pub(super) fn add_no_majority(cx: &AnswerContext<'_>, answer: &mut Answer) {
    if !cx.facts.has_no_quorum() {
        return;
    }
    let best = cx.facts.best_reach();
    let unelectable = cx.facts.reach.unelectable;
    let both_ways = cx.facts.reach.both_ways_suffix();
    if !unelectable.is_empty() {
        let names = nodes(unelectable);
        let text = format!(
            "{names} cannot be elected now: too many of the voters in reach{both_ways} have newer logs"
        );
        answer.add_rule_reason(RuleName::CandidateUpToDate, text);
    }
    let needed = best.needs();
    let text = if best.counted().is_empty() {
        format!("no server that could lead reaches a voter{both_ways}")
    } else if cx.facts.are_all_servers_voters(best) && unelectable.is_empty() && !best.is_joint() {
        format!("no server reaches more than {best}{both_ways}, and a leader needs {needed}")
    } else {
        let id = best.server();
        let servers = cx.facts.describe_tally(best, "servers");
        let reaches = cx.facts.reach.direction(id).phrase(servers);
        format!(
            "no server that could lead reaches a majority{both_ways}: {id} {reaches}, and needs {needed}"
        )
    };
    answer.add_count_reason(cx, text);
}

/// Reports that the leader has the entry, but none from its own term after it.
fn explain_older_term(
    cx: &AnswerContext<'_>,
    leader: NodeView<'_>,
    entry: Entry<'_>,
    answer: &mut Answer,
) {
    let Entry { index, term, .. } = entry;
    let id = leader.id();
    let leader_term = leader.hard_state().term;
    let copies = cx.facts.copies(entry, Some(leader));
    let disks = cx.facts.describe_tally(copies, "disks");
    let majority_note = if copies.is_enough() { ", a majority" } else { "" };
    let text = format!(
        "#{index} is on {disks}{majority_note}, but it is from term {term}, and {id} leads term {leader_term}: a leader counts copies only of entries from its own term"
    );
    let needed = if copies.is_joint() {
        copies.of(NodeSet::EMPTY).needs()
    } else {
        count(copies.needed() as u64, "disk", "disks")
    };
    answer.add_rule_reason(RuleName::CommitOwnTermOnly, text);
    answer.add_missing(format!("an entry from term {leader_term} after it, on {needed}"));
}

/// Explains that the leader needs a majority for `counted_entry` to commit `entry`. Reports which disks hold a copy,
/// and which of those copies the leader knows of.
fn explain_counting(
    cx: &AnswerContext<'_>,
    leader: NodeView<'_>,
    entry: Entry<'_>,
    counted_entry: Entry<'_>,
    answer: &mut Answer,
) {
    let id = leader.id();
    let leader_term = leader.hard_state().term;
    let index = entry.index;
    let counted_index = counted_entry.index;
    if counted_index > index {
        let terms =
            format!("#{index} is from term {}, and {id} leads term {leader_term}", entry.term);
        let text =
            format!("{terms}: it can commit #{index} only together with its own #{counted_index}");
        answer.add_rule_reason(RuleName::CommitOwnTermOnly, text);
    }
    let copies = cx.facts.copies(counted_entry, Some(leader));
    let acknowledged = cx.facts.acknowledged(leader, counted_index);
    let clause = copies_clause(cx, leader, counted_entry);
    answer.add_count_reason(cx, format!("#{counted_index} {clause}"));
    latency::add_round_trip(cx, id, answer);
    if !copies.is_enough() {
        let more_copies = copies.more("copy", "copies");
        answer.add_missing(if counted_index > index {
            if copies.is_joint() {
                format!("for #{counted_index}, {more_copies}")
            } else {
                format!("{more_copies} of #{counted_index}")
            }
        } else {
            more_copies
        });
    }
    for node in acknowledged.uncounted().iter().filter_map(|voter| cx.facts.view.node(voter)) {
        cx.facts.claim(|| Claim::LacksCopy { leader: id, voter: node.id(), index: counted_index });
        answer.add_reason(describe_uncounted_copy(cx, leader, node, counted_entry));
    }
    let lost_copies = acknowledged.counted().difference(copies.counted());
    for node in lost_copies.iter().filter_map(|voter| cx.facts.view.node(voter)) {
        if node.has_lost_disk() {
            let voter = node.id();
            answer.add_reason(format!(
                "{id} still counts {voter}'s copy, but {voter} has lost its disk"
            ));
        }
    }
}

/// Describes an entry's copies, as a predicate: `is on 1 of 3 disks (s1), and s1 needs 2`.
pub(super) fn copies_clause(
    cx: &AnswerContext<'_>,
    leader: NodeView<'_>,
    entry: Entry<'_>,
) -> String {
    let id = leader.id();
    let copies = cx.facts.copies(entry, Some(leader));
    let clause = format!("is on {}", cx.facts.describe_tally(copies, "disks"));
    if copies.is_enough() {
        let acknowledged = cx.facts.acknowledged(leader, entry.index);
        return format!("{clause}, which is enough, but {id} knows of {acknowledged} so far");
    }
    format!("{clause}, and {id} needs {}", copies.needs())
}

/// The reason that a leader does not count a server's copy of an entry.
fn describe_uncounted_copy(
    cx: &AnswerContext<'_>,
    leader: NodeView<'_>,
    node: NodeView<'_>,
    entry: Entry<'_>,
) -> String {
    let leader_id = leader.id();
    let leader_term = leader.hard_state().term;
    let id = node.id();
    let index = entry.index;
    let has_entry = node.log().entry(index) == Some(entry);
    if has_entry && node.is_up() && index > node.durable_index() {
        let disk_status = if node.syncs() { "has not synced it yet" } else { "does not sync" };
        return format!("{id} has it in memory, but its disk {disk_status}");
    }
    let is_reply = |term, message: &Message| term == leader_term && acknowledges(message, index);
    if has_entry && let Some(reply) = describe_first_flight(cx, id, leader_id, is_reply) {
        return format!("{id} has it: {reply}");
    }
    if let Some(obstacle) = cx.facts.out_of_reach(leader_id, id) {
        return obstacle;
    }
    if has_entry {
        return format!("{id} has it, but {leader_id} does not know that yet");
    }
    let node_term = node.hard_state().term;
    if node_term > leader_term && cx.facts.view.rules().is_on(RuleName::StaleTermRefused) {
        return format!("{id} is in term {node_term}, and rejects {leader_id}'s appends");
    }
    let is_append = |term, message: &Message| term == leader_term && carries(message, index);
    if let Some(append) = describe_first_flight(cx, leader_id, id, is_append) {
        return format!("{id}: {append}");
    }
    describe_progress(cx, leader, id)
}

/// Whether a message is an append that has an entry at this index.
fn carries(message: &Message, index: Index) -> bool {
    let Message::AppendEntries(append) = message else {
        return false;
    };
    append.entries.first_index().is_some_and(|first| first <= index)
        && append.entries.last_index().is_some_and(|last| index <= last)
}

/// Describes how far a leader has got with a peer that lacks an entry, when no message with that entry is in flight.
fn describe_progress(cx: &AnswerContext<'_>, leader: NodeView<'_>, peer: NodeId) -> String {
    let Some(progress) = leader.progress(peer) else {
        return format!("{peer} does not have it");
    };
    let id = leader.id();
    let next = progress.next_index;
    let rules = cx.facts.view.rules();
    let retry_note = if !rules.is_on(RuleName::AppendsRetried) {
        "; appends-retried is off"
    } else if !rules.is_pipelining() && rules.is_on(RuleName::HeartbeatsKeepFollowers) {
        "; it tries again when a heartbeat is due"
    } else {
        ""
    };
    if let Some(last) = progress.installing() {
        format!(
            "{id} has sent {peer} a snapshot up to #{}, and has had no reply{retry_note}",
            last.index
        )
    } else if progress.is_probing() && !rules.is_on(RuleName::NextBacksOff) {
        format!("{id} sends {peer} #{next} again and again, because next-backs-off is off")
    } else if progress.is_probing() {
        format!("{id} is looking for the place where {peer}'s log matches: nextIndex is {next}")
    } else if progress.unanswered() > 0 && !rules.is_pipelining() {
        format!("{id} has sent {peer} #{next} onwards without a reply{retry_note}")
    } else if progress.unanswered() > 0 {
        let appends = count(progress.unanswered(), "append", "appends");
        format!("{id} has sent {peer} {appends} without a reply{retry_note}")
    } else {
        format!("{peer} does not have it, and {id}'s nextIndex for it is {next}")
    }
}
