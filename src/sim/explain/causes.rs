//! Causal chains of events: from a commit back to the acknowledgement that completed it, and on to the client's request.
//!
//! An event's [`Cause`] names the input behind it: a tick, message, request or sync. `cause_searches` first looks for a
//! more specific cause, such as an earlier decision, and then for that input. These are pure functions over a slice of the
//! trace, oldest first, which `crate::session` supplies.

use crate::raft::ids::NodeId;
use crate::raft::node::event::{CampaignCause, CommitCause, IfJoint, JointStep, StepDown};
use crate::raft::node::{Event, ReadBasis, ReadProof};
use crate::raft::transport::AppendOutcome;
use crate::sim::cluster::event::{
    Cause, ClusterEvent, Fact, MessageSummary, Outcome, Refusal, UnknownReason,
};

/// Tests whether the first event can be the cause of the second, judging by those two alone.
type CauseTest = fn(&ClusterEvent, &ClusterEvent) -> bool;

/// A [`CauseTest`] that accepts an earlier decision of the same node if it matches a pattern.
macro_rules! by_same_node {
    ($pattern:pat) => {
        |earlier, event| is_by_same_node(earlier, event, |decision| matches!(decision, $pattern))
    };
}

/// A test for an event's cause, and the range to search.
#[derive(Clone, Copy)]
enum CauseSearch {
    /// Only the preceding events that the same input caused: those with the same tick and the same [`Cause`].
    SameInput(CauseTest),
    /// All preceding events.
    Anywhere(CauseTest),
}

/// The cause of an event, as far as a slice of the trace shows it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Origin {
    /// The event at this index of the slice.
    At(usize),
    /// An event before the slice.
    FurtherBack,
    /// No event: it was a tick, a manual action or a client's request.
    Nothing,
}

/// Finds the cause of an event. `before` is the trace up to but excluding it, oldest first.
pub fn origin(event: &ClusterEvent, before: &[ClusterEvent]) -> Origin {
    let mut may_be_further_back = false;
    for search in cause_searches(event) {
        let cause_index = match search {
            CauseSearch::SameInput(test) => {
                indexes_with_same_input(event, before).find(|index| test(&before[*index], event))
            }
            CauseSearch::Anywhere(test) => {
                may_be_further_back = true;
                (0..before.len()).rev().find(|index| test(&before[*index], event))
            }
        };
        if let Some(index) = cause_index {
            return Origin::At(index);
        }
    }
    if may_be_further_back { Origin::FurtherBack } else { Origin::Nothing }
}

/// A quick filter: whether `earlier` could be the cause of `event`. Only [`origin`] decides whether it is.
pub fn may_lead_to(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    cause_searches(event).into_iter().any(|search| match search {
        CauseSearch::SameInput(test) => has_same_input(earlier, event) && test(earlier, event),
        CauseSearch::Anywhere(test) => test(earlier, event),
    })
}

/// The indices of the directly preceding events with the same tick and cause, newest first.
fn indexes_with_same_input<'a>(
    event: &'a ClusterEvent,
    before: &'a [ClusterEvent],
) -> impl Iterator<Item = usize> + 'a {
    (0..before.len()).rev().take_while(move |index| has_same_input(&before[*index], event))
}

fn has_same_input(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    earlier.cause == event.cause && earlier.tick == event.tick
}

/// The searches for an event's cause, best first.
fn cause_searches(event: &ClusterEvent) -> Vec<CauseSearch> {
    let mut searches = match &event.fact {
        Fact::Sent { brief: message, .. } => searches_for_message(message),
        Fact::Copied { .. } | Fact::Delivered { .. } | Fact::Lost { .. } | Fact::Delayed { .. } => {
            return vec![CauseSearch::Anywhere(sent_the_message)];
        }
        Fact::Written { .. } | Fact::Durable { .. } => vec![CauseSearch::SameInput(needs_saving)],
        Fact::Asked { .. } => return Vec::new(),
        Fact::Repeated(_) | Fact::IncrementFailed { .. } => {
            vec![CauseSearch::SameInput(by_same_node!(Event::Applied { .. }))]
        }
        Fact::Answered { outcome, .. } => searches_for_answer(outcome),
        Fact::Node(decision) => searches_for_node_event(decision, event.node),
        _ => Vec::new(),
    };
    match event.cause {
        Cause::Message(_) => searches.push(CauseSearch::Anywhere(delivered_the_message)),
        Cause::Request(_) => searches.push(CauseSearch::Anywhere(made_the_request)),
        Cause::Sync(_) => searches.push(CauseSearch::Anywhere(wrote_the_save)),
        Cause::Tick | Cause::Hand => {}
    }
    searches
}

fn searches_for_message(message: &MessageSummary) -> Vec<CauseSearch> {
    match message {
        MessageSummary::Vote(_) | MessageSummary::VoteInTransfer(_) => {
            vec![CauseSearch::Anywhere(started_the_election)]
        }
        MessageSummary::PreVote(_) => {
            vec![CauseSearch::Anywhere(by_same_node!(Event::Precampaign { .. }))]
        }
        MessageSummary::VoteReply(_) | MessageSummary::PreVoteReply { .. } => {
            vec![CauseSearch::Anywhere(decided_the_vote)]
        }
        MessageSummary::Append { count: 0, .. } | MessageSummary::RoundHeartbeat { .. } => {
            vec![CauseSearch::SameInput(by_same_node!(Event::Heartbeat { .. }))]
        }
        MessageSummary::Append { .. } => {
            vec![CauseSearch::SameInput(is_retry), CauseSearch::Anywhere(added_the_last_entry)]
        }
        MessageSummary::AppendReply { .. } | MessageSummary::RoundReply { .. } => {
            vec![CauseSearch::Anywhere(decided_the_append)]
        }
        MessageSummary::TimeoutNow => {
            vec![CauseSearch::Anywhere(by_same_node!(Event::HandedOver { .. }))]
        }
        MessageSummary::Snapshot(_) => vec![CauseSearch::SameInput(is_retry)],
        MessageSummary::ReadIndex(_) => {
            vec![CauseSearch::SameInput(by_same_node!(Event::ReadWaits { .. }))]
        }
        MessageSummary::ReadIndexReply { .. } => {
            vec![CauseSearch::Anywhere(decided_the_read_index)]
        }
        MessageSummary::SnapshotReply(_) => vec![CauseSearch::SameInput(by_same_node!(
            Event::Installed { .. } | Event::SnapshotIgnored { .. }
        ))],
    }
}

fn searches_for_answer(outcome: &Outcome) -> Vec<CauseSearch> {
    let test: CauseTest = match outcome {
        Outcome::Ok
        | Outcome::Value(_)
        | Outcome::Absent
        | Outcome::Repeated(_)
        | Outcome::Sum { .. }
        | Outcome::Refused(Refusal::Outdated(_)) => by_same_node!(Event::Applied { .. }),
        Outcome::Unknown(UnknownReason::StoppedLeading) => {
            by_same_node!(Event::SteppedDown { .. } | Event::Applied { .. })
        }
        Outcome::Unknown(UnknownReason::Crashed) => is_crash_of_same_node,
        Outcome::Unknown(UnknownReason::Campaigned) => {
            by_same_node!(Event::Campaign { .. } | Event::Precampaign { .. })
        }
        Outcome::Unknown(UnknownReason::TermChanged) => by_same_node!(Event::TermAdopted { .. }),
        Outcome::Seen {
            proof: Some(ReadProof { basis: ReadBasis::Leader { .. }, .. }), ..
        }
        | Outcome::Refused(Refusal::NoReadIndex(Some(_))) => {
            // The message that ended the wait is the cause, and the caller looks for that.
            return vec![CauseSearch::SameInput(by_same_node!(Event::Applied { .. }))];
        }
        Outcome::Seen { .. } => by_same_node!(Event::ReadProved { .. }),
        Outcome::Transferred(_) => by_same_node!(Event::Follows { .. }),
        Outcome::Refused(_)
        | Outcome::NotTransferred(_)
        | Outcome::Unknown(UnknownReason::TimedOut) => {
            return vec![CauseSearch::Anywhere(made_the_answered_request)];
        }
    };
    vec![CauseSearch::SameInput(test), CauseSearch::Anywhere(made_the_answered_request)]
}

fn searches_for_node_event(event: &Event, node: Option<NodeId>) -> Vec<CauseSearch> {
    let test: CauseTest = match event {
        Event::VoteGranted { to, .. } if Some(*to) == node => by_same_node!(Event::Campaign { .. }),
        Event::Campaign { why: CampaignCause::Prevote { .. }, .. } => {
            by_same_node!(Event::PrevoteCounted { .. })
        }
        Event::PrevoteCounted { from, .. } if Some(*from) == node => {
            by_same_node!(Event::Precampaign { .. })
        }
        Event::VoteCounted { from, .. } if Some(*from) == node => is_sync_of_same_node,
        Event::MatchAdvanced { peer, .. } if Some(*peer) == node => is_sync_of_same_node,
        Event::Leader { .. } => by_same_node!(Event::VoteCounted { .. }),
        Event::SteppedDown { why: StepDown::NewerTerm { .. }, .. } => {
            by_same_node!(Event::TermAdopted { .. })
        }
        Event::Appended { noop: true, .. } => by_same_node!(Event::Leader { .. }),
        Event::Configured { .. } => {
            by_same_node!(Event::Appended { .. } | Event::Taken { .. } | Event::Truncated { .. })
        }
        Event::SteppedDown { why: StepDown::Removed, .. }
        | Event::Applied { .. }
        | Event::Appended { joint: IfJoint(Some(JointStep::End)), .. } => {
            by_same_node!(Event::Commit { .. })
        }
        Event::Acknowledged { .. } => {
            by_same_node!(Event::Taken { .. } | Event::AlreadyHeld { .. })
        }
        Event::Commit { by: CommitCause::Counted { .. }, .. } | Event::CommitHeld { .. } => {
            by_same_node!(Event::MatchAdvanced { .. })
        }
        Event::WindowFull { .. } => by_same_node!(Event::Appended { .. }),
        _ => return Vec::new(),
    };
    vec![CauseSearch::SameInput(test)]
}

fn decided_the_read_index(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { brief: MessageSummary::ReadIndexReply { request: id, .. }, .. } = event.fact
    else {
        return false;
    };
    is_by_same_node(
        earlier,
        event,
        |decision| matches!(decision, Event::ReadIndexSent { request, .. } | Event::ReadIndexRefused { request, .. } if *request == id),
    )
}

/// Whether `earlier` is a decision of the same node, and passes the test.
fn is_by_same_node(
    earlier: &ClusterEvent,
    event: &ClusterEvent,
    test: impl Fn(&Event) -> bool,
) -> bool {
    earlier.node == event.node && matches!(&earlier.fact, Fact::Node(decision) if test(decision))
}

fn is_crash_of_same_node(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    earlier.node == event.node && earlier.fact.is_crash()
}

/// A node counts its own vote or copy once its disk has synced, so the sync is the cause of that event.
fn is_sync_of_same_node(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    earlier.node == event.node && matches!(earlier.fact, Fact::Durable { .. })
}

fn needs_saving(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    is_by_same_node(earlier, event, |decision| {
        matches!(
            decision,
            Event::Taken { .. }
                | Event::Appended { .. }
                | Event::Truncated { .. }
                | Event::Compacted { .. }
                | Event::Installed { .. }
                | Event::VoteGranted { .. }
                | Event::TermAdopted { .. }
                | Event::Campaign { .. }
        )
    })
}

// Each of the following is a `CauseTest`. Read its name with `earlier` as the subject.

fn sent_the_message(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let message_number = match event.fact {
        Fact::Copied { original, .. } => original,
        Fact::Delivered { number, .. }
        | Fact::Lost { number, .. }
        | Fact::Delayed { number, .. } => number,
        _ => return false,
    };
    matches!(earlier.fact, Fact::Sent { number, .. } | Fact::Copied { number, .. } if number == message_number)
}

fn delivered_the_message(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    matches!(earlier.fact, Fact::Delivered { number, .. } if Cause::Message(number) == event.cause)
}

fn made_the_request(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    matches!(earlier.fact, Fact::Asked { request, .. } if Cause::Request(request) == event.cause)
}

fn made_the_answered_request(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Answered { request: answered, .. } = event.fact else { return false };
    matches!(earlier.fact, Fact::Asked { request, .. } if request == answered)
}

fn wrote_the_save(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let is_same_process = earlier.node == event.node && earlier.life == event.life;
    is_same_process
        && matches!(earlier.fact, Fact::Written { save, .. } if Cause::Sync(save) == event.cause)
}

fn started_the_election(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { term, .. } = event.fact else {
        return false;
    };
    is_by_same_node(
        earlier,
        event,
        |decision| matches!(*decision, Event::Campaign { term: campaign_term, .. } if campaign_term == term),
    )
}

fn decided_the_vote(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { to: candidate, brief: reply, .. } = &event.fact else {
        return false;
    };
    is_by_same_node(earlier, event, |decision| match (*decision, *reply) {
        (Event::VoteGranted { to, .. }, MessageSummary::VoteReply(true))
        | (Event::VoteDenied { to, .. }, MessageSummary::VoteReply(false))
        | (Event::PrevoteGranted { to, .. }, MessageSummary::PreVoteReply { granted: true, .. })
        | (Event::PrevoteDenied { to, .. }, MessageSummary::PreVoteReply { granted: false, .. }) => {
            to == *candidate
        }
        _ => false,
    })
}

/// Whether `earlier` is a leader's decision to send to this message's receiver again, or to send it a snapshot.
fn is_retry(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { to, .. } = event.fact else {
        return false;
    };
    is_by_same_node(earlier, event, |decision| match *decision {
        Event::BackedOff { peer, .. }
        | Event::Retried { peer, .. }
        | Event::SnapshotSent { peer, .. } => peer == to,
        _ => false,
    })
}

/// Whether `earlier` put the last entry of this append into the sender's log.
fn added_the_last_entry(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { brief: MessageSummary::Append { prev, count, .. }, .. } = event.fact else {
        return false;
    };
    let last_sent = prev.index.plus(count);
    is_by_same_node(earlier, event, |decision| match *decision {
        Event::Appended { first, last, .. } | Event::Taken { first, last, .. } => {
            (first..=last).contains(&last_sent)
        }
        _ => false,
    })
}

fn decided_the_append(earlier: &ClusterEvent, event: &ClusterEvent) -> bool {
    let Fact::Sent { to: leader, brief, .. } = event.fact else { return false };
    let Some(outcome) = brief.append_outcome() else { return false };
    is_by_same_node(earlier, event, |decision| match (*decision, outcome) {
        (
            Event::Acknowledged { to, match_index },
            AppendOutcome::Accepted { match_index: acknowledged },
        ) => to == leader && match_index == acknowledged,
        (Event::AppendRefused { from, .. }, AppendOutcome::Refused { .. }) => from == leader,
        _ => false,
    })
}
