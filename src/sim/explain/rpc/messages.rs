//! Describes the messages that a step received and sent, using the paper's names for their arguments.

use super::{Delivery, Importance, LostRpc, ObservedStep, RpcRow, hints};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::Entries;
use crate::raft::node::Event;
use crate::raft::node::event::words::{self, nodes};
use crate::raft::transport::{AppendOutcome, Envelope, Message, MessageKind};
use crate::sim::cluster::event::{Fact, Loss, MessageSummary};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::wording::loss_reason;

/// A longer list of terms is shortened to the first and the last.
const TERMS_WIDTH_MAX: usize = 24;

/// The title and the arguments of the message that arrived.
pub(super) fn received_rows(delivery: &Delivery<'_>) -> [RpcRow; 2] {
    let Envelope { from, to, term, message } = delivery.envelope;
    let summary = MessageSummary::of(delivery.envelope);
    let remark = repetition_label(delivery).map(|word| format!(" ({word})")).unwrap_or_default();
    let title = format!("{from} → {to}  {}{remark}", name(summary.kind()));
    let entries = match message {
        Message::AppendEntries(append) => Some(&append.entries),
        _ => None,
    };
    let fields = arguments(*term, summary, entries);
    [
        RpcRow::new(Importance::Title, title),
        RpcRow { fields, ..RpcRow::new(Importance::Arguments, "") },
    ]
}

/// Says whether the network has duplicated the message, or its sender has repeated an unanswered request.
fn repetition_label(delivery: &Delivery<'_>) -> Option<&'static str> {
    let has = |is_match: &dyn Fn(&Fact) -> bool| {
        delivery.step.sending.iter().any(|event| is_match(&event.fact))
    };
    if has(&|fact| matches!(fact, Fact::Copied { number, .. } if *number == delivery.number)) {
        return Some("duplicate");
    }
    let receiver = delivery.envelope.to;
    let is_repeated = match delivery.envelope.message.kind() {
        MessageKind::Append | MessageKind::Snapshot => has(&|fact| match fact {
            Fact::Node(
                Event::Retried { peer, .. } | Event::SnapshotSent { peer, again: true, .. },
            ) => *peer == receiver,
            _ => false,
        }),
        // The first vote requests are sent when the election begins or its term is synced. Any others are repeats.
        MessageKind::Vote => {
            !delivery.step.sending.is_empty()
                && !has(&|fact| {
                    matches!(fact, Fact::Node(Event::Campaign { .. }) | Fact::Durable { .. })
                })
        }
        _ => false,
    };
    is_repeated.then_some("repeated")
}

/// The indexes and the terms of an append's entries: `#4-6 (terms 2 2 3)`.
fn describe_entries(entries: &Entries) -> String {
    let (Some(first), Some(last)) = (entries.iter().next(), entries.iter().last()) else {
        return "none".to_owned();
    };
    let range = words::entries(first.index, last.index);
    if first.term == last.term {
        return format!("{range} (term {})", first.term);
    }
    let terms: Vec<_> = entries.iter().map(|entry| entry.term.to_string()).collect();
    let list = terms.join(" ");
    if list.len() <= TERMS_WIDTH_MAX {
        format!("{range} (terms {list})")
    } else {
        format!("{range} (terms {} to {})", first.term, last.term)
    }
}

pub(super) fn name(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Vote => "RequestVote",
        MessageKind::VoteReply => "RequestVote reply",
        MessageKind::Append | MessageKind::Heartbeat => "AppendEntries",
        MessageKind::AppendReply => "AppendEntries reply",
        MessageKind::TimeoutNow => "TimeoutNow",
        MessageKind::PreVote => "PreVote",
        MessageKind::PreVoteReply => "PreVote reply",
        MessageKind::Snapshot => "InstallSnapshot",
        MessageKind::SnapshotReply => "InstallSnapshot reply",
        MessageKind::ReadIndex => "ReadIndex",
        MessageKind::ReadIndexReply => "ReadIndex reply",
    }
}

/// Lists a message's fields that the paper defines, except `leaderId` and `candidateId`, which equal the sender. Without
/// `entries`, an append's entries are given by their indexes alone.
pub(super) fn arguments(
    term: Term,
    summary: MessageSummary,
    entries: Option<&Entries>,
) -> Vec<(&'static str, String)> {
    let mut fields = vec![("term", term.to_string())];
    match summary {
        MessageSummary::Vote(last)
        | MessageSummary::VoteInTransfer(last)
        | MessageSummary::PreVote(last) => {
            fields.push(("lastLogIndex", last.index.to_string()));
            fields.push(("lastLogTerm", last.term.to_string()));
        }
        MessageSummary::VoteReply(granted) | MessageSummary::PreVoteReply { granted, .. } => {
            fields.push(("voteGranted", granted.to_string()));
        }
        MessageSummary::Append { prev, commit, .. }
        | MessageSummary::RoundHeartbeat { prev, commit, .. } => {
            fields.push(("prevLogIndex", prev.index.to_string()));
            fields.push(("prevLogTerm", prev.term.to_string()));
            let entries = match (entries, summary) {
                (Some(entries), _) => describe_entries(entries),
                (None, MessageSummary::Append { count: count @ 1.., .. }) => {
                    words::entries(prev.index.next(), prev.index.plus(count))
                }
                (None, _) => describe_entries(&Entries::NONE),
            };
            fields.push(("entries", entries));
            fields.push(("leaderCommit", commit.to_string()));
        }
        MessageSummary::AppendReply { outcome, .. }
        | MessageSummary::RoundReply { outcome, .. } => {
            let is_accepted = matches!(outcome, AppendOutcome::Accepted { .. });
            fields.push(("success", is_accepted.to_string()));
        }
        MessageSummary::Snapshot(last) => {
            fields.push(("lastIncludedIndex", last.index.to_string()));
            fields.push(("lastIncludedTerm", last.term.to_string()));
        }
        MessageSummary::ReadIndexReply { index, .. } => {
            fields.push(("readIndex", index.map_or("none".to_owned(), |index| index.to_string())));
        }
        MessageSummary::SnapshotReply(_)
        | MessageSummary::TimeoutNow
        | MessageSummary::ReadIndex(_) => {}
    }
    fields
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Outgoing {
    to: NodeId,
    term: Term,
    summary: MessageSummary,
}

/// Where a message is at the end of the step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    InFlight,
    WaitsForDisk,
    Lost(Loss),
}

/// Describes what a step sent: first each reply with its fields, then the requests, grouped by RPC name. Leaves
/// out `lost`, which has rows of its own.
pub(super) fn sent_rows(
    step: ObservedStep<'_>,
    sender: NodeId,
    delivery: Option<&Delivery<'_>>,
    lost: Option<LostRpc>,
) -> Vec<RpcRow> {
    let mut rows = Vec::new();
    let mut broadcasts: Vec<((&str, Fate), NodeSet)> = Vec::new();
    for (Outgoing { to, term, summary }, fate) in outgoing(step, sender, delivery.is_some()) {
        if lost.is_some_and(|it| (it.to, it.summary, Fate::Lost(it.why)) == (to, summary, fate)) {
            continue;
        }
        let receiver = NodeSet::from_iter([to]);
        let key = (name(summary.kind()), fate);
        if summary.kind().is_reply() {
            let row = RpcRow::new(Importance::Decisive, format!("{sender} → {to}"));
            rows.push(RpcRow { fields: arguments(term, summary, None), ..row });
            rows.extend(delivery.and_then(|delivery| hints::hint_row(delivery, summary)));
            if let Some(clause) = fate_clause(step, fate, sender, receiver) {
                rows.push(RpcRow::new(Importance::Decisive, format!("the reply {clause}")));
            }
        } else if let Some((_, receivers)) = broadcasts.iter_mut().find(|(it, _)| *it == key) {
            receivers.insert(to);
        } else {
            broadcasts.push((key, receiver));
        }
    }
    for ((name, fate), receivers) in broadcasts {
        let names = nodes(receivers);
        let text = match fate_clause(step, fate, sender, receivers) {
            Some(clause) => format!("{name} to {names} {clause}"),
            None => format!("{sender} sends {name} to {names}"),
        };
        rows.push(RpcRow::new(Importance::Change, text));
    }
    rows
}

fn fate_clause(
    step: ObservedStep<'_>,
    fate: Fate,
    sender: NodeId,
    receivers: NodeSet,
) -> Option<String> {
    match fate {
        Fate::InFlight => None,
        Fate::WaitsForDisk => Some(format!("waits for {sender}'s disk")),
        Fate::Lost(loss) => {
            let mut events = step.events.iter();
            let event = events.find(|it| matches!(it.fact, Fact::Lost { from, why, .. } if (from, why) == (sender, loss)))?;
            Some(format!("is lost: {}", loss_reason(event, step.run, receivers)))
        }
    }
}

/// The messages that a step sent, or left waiting for the disk.
fn outgoing(step: ObservedStep<'_>, sender: NodeId, is_delivery: bool) -> Vec<(Outgoing, Fate)> {
    let mut messages = Vec::new();
    for event in step.events {
        if let Fact::Sent { number, to, term, brief: summary } = event.fact {
            let loss = step.events.iter().find_map(|event| match event.fact {
                Fact::Lost { number: lost, why, .. } if lost == number => Some(why),
                _ => None,
            });
            messages
                .push((Outgoing { to, term, summary }, loss.map_or(Fate::InFlight, Fate::Lost)));
        }
    }
    let already_waiting = outbox(step.before, sender);
    let has_synced = step.events.iter().any(|event| matches!(event.fact, Fact::Durable { .. }));
    if !has_synced {
        let newly_waiting = outbox(step.after, sender).skip(already_waiting.count());
        messages.extend(newly_waiting.map(|message| (message, Fate::WaitsForDisk)));
    } else if is_delivery {
        // If the sync delay has just been removed, this sync also releases replies to earlier requests. Leave those
        // out.
        for earlier in already_waiting {
            if let Some(position) = messages.iter().position(|(message, _)| *message == earlier) {
                messages.remove(position);
            }
        }
    }
    messages
}

fn outbox(cluster: ClusterView<'_>, sender: NodeId) -> impl Iterator<Item = Outgoing> {
    cluster.node(sender).into_iter().flat_map(NodeView::outbox).map(|envelope| Outgoing {
        to: envelope.to,
        term: envelope.term,
        summary: MessageSummary::of(envelope),
    })
}
