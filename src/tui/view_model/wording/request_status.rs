//! Puts the state of a client's request into words.

use super::shorten;
use super::words::count;
use crate::raft::command::SumError;
use crate::raft::ids::NodeId;
use crate::raft::node::{ReadBasis, ReadProof};
use crate::raft::text::TEXT_CHARS_MAX;
use crate::session::RequestRecord;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::clauses::what_ended_wait;
use crate::sim::cluster::event::{Outcome, TransferFailure, UnknownReason};
use crate::tui::feed::refusals::refused_request_status;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::picture::{Answer, Count, CutOff, Obstacle, RequestState, Wait};
use crate::tui::view_model::View;
use ratatui::text::Span;

/// A request's status. Red if it is stuck or was refused, if its answer is stale, or if its outcome will never be known.
pub(crate) fn of(view: &View<'_>, record: &RequestRecord) -> Span<'static> {
    of_state(view, record, view.request_state(record), cells(TEXT_CHARS_MAX))
}

/// Like [`of`], with at most `value_width` columns for a value that was read.
pub(crate) fn of_state(
    view: &View<'_>,
    record: &RequestRecord,
    state: RequestState<'_>,
    value_width: u16,
) -> Span<'static> {
    let theme = view.theme;
    match state {
        RequestState::Waiting(None) => Span::styled("waits", theme.loud().bold()),
        RequestState::Waiting(Some(wait)) => {
            Span::styled(wait_text(view, record, wait), theme.loud().bold())
        }
        RequestState::Stuck(obstacle) => {
            Span::styled(obstacle_text(view, record, obstacle), theme.lost())
        }
        RequestState::Answered(answer) => answer_status(view, record, answer, value_width),
    }
}

/// A status in full, without how long it took, and also without the reason why it has no answer yet.
pub(crate) fn wordings(
    view: &View<'_>,
    record: &RequestRecord,
    state: RequestState<'_>,
    value_width: u16,
) -> [String; 3] {
    let text = |state| of_state(view, record, state, value_width).content.into_owned();
    let timeless = match state {
        RequestState::Answered(answer) => {
            text(RequestState::Answered(Answer { ticks: 0, ..answer }))
        }
        _ => text(state),
    };
    let bare = match state {
        RequestState::Waiting(_) => text(RequestState::Waiting(None)),
        RequestState::Stuck(_) => "stuck".to_owned(),
        RequestState::Answered(answer @ Answer { outcome: &Outcome::Sum { sum, .. }, .. }) => {
            let outcome = &Outcome::Sum { sum, done_by: None };
            answer_status(view, record, Answer { outcome, ..answer }, value_width)
                .content
                .into_owned()
        }
        RequestState::Answered(_) => timeless.clone(),
    };
    [text(state), timeless, bare]
}

/// ` at s1`, or nothing for a membership change or a leadership transfer.
pub(crate) fn server_suffix(request: &Request, server: Option<NodeId>) -> String {
    if matches!(request, Request::Members(_) | Request::Voters(_) | Request::Transfer { .. }) {
        return String::new();
    }
    server.map(|server| format!(" at {server}")).unwrap_or_default()
}

fn server_of(record: &RequestRecord) -> String {
    record.node.map_or("nobody".to_owned(), |node| node.to_string())
}

fn answer_status(
    view: &View<'_>,
    record: &RequestRecord,
    answer: Answer<'_>,
    value_width: u16,
) -> Span<'static> {
    let mut text = outcome_text(view, record, answer, value_width);
    if answer.is_lost {
        let brief = match answer.outcome {
            Outcome::Sum { sum: Ok(sum), .. } => format!("ok {sum}"),
            Outcome::Ok | Outcome::Repeated(_) => "ok".to_owned(),
            _ => "its answer".to_owned(),
        };
        text = format!("{} lost: {brief}", view.theme.signs.lost);
    } else if *answer.outcome == Outcome::Ok && answer.ticks > 0 {
        text = format!("{text} after {}", count(answer.ticks, "tick", "ticks"));
    }
    if answer.is_stale && !answer.is_lost {
        text = format!("stale{} {text}", if text.starts_with("value") { "" } else { "," });
    }
    Span::styled(text, if answer.has_failed() { view.theme.lost() } else { view.theme.loud() })
}

/// An outcome stays on the screen while the cluster moves on, so it is in the past tense.
fn outcome_text(
    view: &View<'_>,
    record: &RequestRecord,
    answer: Answer<'_>,
    value_width: u16,
) -> String {
    let server = server_of(record);
    let display = |value: &[u8]| shorten::text(view, value, value_width);
    let is_of_processes = view.is_replay() || view.simulation.servers().news().is_some();
    // A server process may also have stopped cleanly.
    let crashed = if is_of_processes { "went down" } else { "crashed" };
    match answer.outcome {
        Outcome::Ok => "ok".to_owned(),
        Outcome::Value(value) => format!("value {}", display(value)),
        Outcome::Absent => "no such key".to_owned(),
        Outcome::Refused(why) => refused_request_status(*why, &server),
        Outcome::Transferred(leader) => format!("{leader} took over"),
        Outcome::Repeated(index) => format!("ok: already done, by #{index}"),
        Outcome::Sum { sum: Ok(sum), done_by: None } => format!("ok {sum}"),
        Outcome::Sum { sum: Ok(sum), done_by: Some(index) } => {
            format!("ok {sum}: done by #{index}")
        }
        Outcome::Sum { sum: Err(SumError::NotAnInteger), .. } => {
            "error: no 64-bit integer".to_owned()
        }
        Outcome::Sum { sum: Err(SumError::Overflow), .. } => "error: overflow".to_owned(),
        Outcome::Seen { value, applied, proof } => {
            let value = match value {
                _ if record.what.reads_whole_store() => "answered".to_owned(),
                Some(value) => format!("value {}", display(value)),
                None => "no such key".to_owned(),
            };
            let confirmation = match *proof {
                None => "no other server was asked".to_owned(),
                Some(ReadProof { basis: ReadBasis::Lease { .. }, .. }) => {
                    return format!("{value} by lease: as of #{applied}");
                }
                Some(ReadProof { basis: ReadBasis::Leader { leader, index }, .. }) => {
                    format!("{leader}'s read index was #{index}")
                }
                Some(proof) if proof.answered.is_empty() => "no other server was needed".to_owned(),
                Some(proof) => {
                    format!("{} answered round {}", proof.answered.listed(), proof.round)
                }
            };
            format!("{value}: as of #{applied}, {confirmation}")
        }
        Outcome::NotTransferred(failure) => match failure {
            TransferFailure::Ended => format!("unknown: {server} stopped waiting"),
            TransferFailure::OtherLeads(leader) => format!("unknown: {leader} took over instead"),
            TransferFailure::Crashed => format!("unknown: {server} {crashed}"),
        },
        Outcome::Unknown(_) if answer.has_answered_retry => {
            "no answer, but its retry was answered".to_owned()
        }
        Outcome::Unknown(UnknownReason::Crashed) => format!("no answer: {server} {crashed}"),
        Outcome::Unknown(why) => format!("no answer: {server} {}", what_ended_wait(*why)),
    }
}

fn obstacle_text(view: &View<'_>, record: &RequestRecord, obstacle: Obstacle) -> String {
    let server = server_of(record);
    match obstacle {
        Obstacle::Paused => format!("stuck: {}", view.cluster.paused_word()),
        Obstacle::CommitUnknown => format!("committed, but {server} does not know"),
        Obstacle::Unconfirmed => "stuck: on a majority, but unconfirmed".to_owned(),
        Obstacle::StaleLeader => format!("stuck: {server} is stale"),
        Obstacle::NoMajorityOf(sets) => format!("stuck: no majority of {sets}"),
        Obstacle::Minority => "stuck: in a minority".to_owned(),
        Obstacle::OneWay(CutOff { reached, direction }) => {
            format!("stuck: {}", direction.phrase(reached))
        }
        Obstacle::Conflict => "stuck: log conflict".to_owned(),
        Obstacle::HigherTerm => "stuck: a higher term has begun".to_owned(),
    }
}

fn wait_text(view: &View<'_>, record: &RequestRecord, wait: Wait) -> String {
    match wait {
        Wait::Resumption => {
            format!("waits: {} is {}", server_of(record), view.cluster.paused_word())
        }
        Wait::Copies { copies, .. } if copies.is_joint() => format!("waits: on {copies}"),
        Wait::Copies { copies, has_uncounted } => {
            format!("waits: on {}{}", disks_text(copies, has_uncounted), needs_text(copies))
        }
        Wait::Replies => "waits for replies".to_owned(),
        Wait::Application => "committed, not applied yet".to_owned(),
        Wait::FirstCommit => "waits for a commit".to_owned(),
        Wait::Confirmations { confirmations, .. } => {
            format!("waits: confirmed by {confirmations}{}", needs_text(confirmations))
        }
        Wait::ReadIndex(leader) => format!("waits for {leader}'s read index"),
        Wait::AppliedUpTo(index) => format!("waits to apply #{index}"),
        Wait::Takeover(successor) => format!("waits: {successor} does not lead yet"),
    }
}

/// Only voters' copies count. The text says so if a non-voter has one too.
fn disks_text(copies: Count, has_uncounted: bool) -> String {
    match copies.counted.len() as u64 {
        0 if has_uncounted => "no voter's disk yet".to_owned(),
        0 => "no disk yet".to_owned(),
        disks if has_uncounted => count(disks, "voter's disk", "voters' disks"),
        disks => count(disks, "disk", "disks"),
    }
}

fn needs_text(count: Count) -> String {
    count.needed().map(|needed| format!(", needs {needed}")).unwrap_or_default()
}
