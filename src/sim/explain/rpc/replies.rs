//! Describes how a reply changes a candidate's votes, or a leader's `nextIndex`, `matchIndex` and `commitIndex`.

use super::Importance::{Change, Decisive, Detail, Routine};
use super::{Delivery, RpcRow, hints, rounds};
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::event::words::nodes;
use crate::raft::node::event::{AckIgnoreReason, StepDown};
use crate::raft::node::{Event, Role};
use crate::sim::cluster::{ClusterEvent, NodeView};

/// Describes the effect of a vote reply. Returns `None` if the receiver ignored it.
pub(super) fn vote(delivery: &Delivery<'_>) -> Option<Vec<RpcRow>> {
    let receiver = delivery.envelope.to;
    let mut rows = Vec::new();
    for (decision, event) in delivery.decisions() {
        match decision {
            Event::VoteCounted { votes, needed, members, joint, .. } => {
                let count = joint
                    .0
                    .map_or_else(|| format!("{} of {members}", votes.len()), |it| it.to_string());
                let text =
                    format!("votes: {} ({count}, {} needed)", nodes(votes), joint.needs(needed));
                rows.push(RpcRow::new(Decisive, text));
                if delivery.before.role() == Some(Role::Leader) {
                    rows.push(RpcRow::new(Detail, format!("{receiver} has already won")));
                }
            }
            Event::VoteWithheld { .. } => {
                rows.push(delivery.step.sentence_row(event, Decisive).warning());
                let text = format!("votes: {} (as before)", nodes(delivery.before.votes()));
                rows.push(RpcRow::new(Routine, text));
            }
            Event::Leader { last, .. } => {
                rows.push(delivery.step.sentence_row(event, Decisive));
                if let Some((new_next, matched)) =
                    next_and_match(delivery.after, delivery.envelope.from)
                {
                    let next = last.index.next();
                    let text = format!("nextIndex starts at {next}, and matchIndex at {matched}");
                    rows.push(RpcRow::new(Change, text));
                    if new_next != next {
                        rows.push(RpcRow::new(
                            Change,
                            format!("nextIndex {next} → {new_next} on sending"),
                        ));
                    }
                }
            }
            Event::Appended { .. } | Event::Truncated { .. } => {
                rows.push(delivery.step.sentence_row(event, Change));
            }
            Event::Commit { from, to, .. } => rows.push(change_row("commitIndex", from, to)),
            _ => {}
        }
    }
    if rows.is_empty() { None } else { Some(rows) }
}

/// Describes the effect of a reply to an append or a snapshot. Returns `None` unless the receiver handled it as the
/// leader of its term.
pub(super) fn append(delivery: &Delivery<'_>) -> Option<Vec<RpcRow>> {
    use AckIgnoreReason::{Installing, Known, Overtaken};
    let step = delivery.step;
    let follower = delivery.envelope.from;
    let (old_next, old_match) = next_and_match(delivery.before, follower)?;
    let mut new_match = old_match;
    let mut backed_off_to = None;
    let mut rows: Vec<_> = rounds::reply_rows(delivery).collect();
    let (verdict, verdict_event) = delivery.decisions().next()?;
    match verdict {
        Event::MatchAdvanced { to, .. } => new_match = to,
        Event::BackedOff { from, to, .. } => {
            backed_off_to = Some(to);
            rows.push(RpcRow::new(
                Change,
                format!("{follower} rejected prevLogIndex {}", from.prev()),
            ));
            rows.extend(hints::jump_row(delivery));
        }
        Event::AckIgnored { why: Known | Overtaken | Installing, .. } => {
            let importance = if rows.is_empty() { Decisive } else { Routine };
            rows.push(RpcRow::new(importance, step.explain(verdict_event).because));
        }
        Event::SnapshotSent { .. } => rows.push(step.sentence_row(verdict_event, Decisive)),
        _ => return None,
    }
    rows.extend(next_index_row(delivery, old_next, backed_off_to));
    rows.push(change_row(&format!("matchIndex[{follower}]"), old_match, new_match));
    if !delivery.has(|event| matches!(event, Event::Commit { .. })) {
        let commit = delivery.before.commit_index();
        rows.push(change_row("commitIndex", commit, commit));
    }
    for (decision, event) in delivery.decisions() {
        match decision {
            Event::Commit { from, to, .. } => {
                rows.push(change_row("commitIndex", from, to));
                rows.push(explanation_row(delivery, event));
            }
            Event::CommitHeld { .. }
            | Event::ReadProved { .. }
            | Event::ReadIndexSent { .. }
            | Event::SteppedDown { why: StepDown::Removed, .. } => {
                rows.push(explanation_row(delivery, event));
            }
            _ => {}
        }
    }
    Some(rows)
}

fn next_and_match(leader: NodeView<'_>, member: NodeId) -> Option<(Index, Index)> {
    leader.progress(member).map(|_| (leader.next_index(member), leader.match_index(member)))
}

fn explanation_row(delivery: &Delivery<'_>, event: &ClusterEvent) -> RpcRow {
    let explanation = delivery.step.explain(event);
    RpcRow::new(Detail, format!("{} {}", explanation.sentence(), explanation.reason()))
}

fn change_row(name: &str, old: Index, new: Index) -> RpcRow {
    if old == new {
        RpcRow::new(Routine, format!("{name} stays {old}"))
    } else {
        RpcRow::new(Decisive, format!("{name} {old} → {new}"))
    }
}

/// Describes the change of `nextIndex`. Returns `None` if the leader has crashed or stepped down, and so no longer has
/// one.
fn next_index_row(
    delivery: &Delivery<'_>,
    old: Index,
    backed_off_to: Option<Index>,
) -> Option<RpcRow> {
    let follower = delivery.envelope.from;
    let name = format!("nextIndex[{follower}]");
    let (new, matched) = next_and_match(delivery.after, follower)?;
    let row = match backed_off_to {
        Some(lowered) if lowered != new => {
            let text = format!("{}, then {new} on sending", change_row(&name, old, lowered).text);
            RpcRow::new(Decisive, text)
        }
        None if new > old && new > matched.next() => {
            RpcRow::new(Decisive, format!("{name} {old} → {new} on sending"))
        }
        _ => change_row(&name, old, new),
    };
    Some(row)
}
