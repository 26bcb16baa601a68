//! Decides which entries a picture marks, because a message compares them.
//!
//! These belong to the frame's subject. Without one, they are those of the log repair that is under way.

use super::log_check::LogChecks;
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::{PrevoteDenial, VoteDenial};
use crate::sim::cluster::event::MessageSummary;
use crate::tui::toolkit::picture::{Compared, Comparison};
use crate::tui::view_model::View;
use crate::tui::view_model::page_text::PageText;
use crate::tui::view_model::subject::{FrameSubject, SubjectMessage, decisions};

impl Comparison {
    pub(crate) fn of(view: &View<'_>) -> Option<Self> {
        let checks = match view.subject() {
            None if has_moved_on_from_repair(view) => return None,
            None => return Some(view.repair_checks()?.comparison(view)),
            Some(FrameSubject::Lost(..) | FrameSubject::Step(_) | FrameSubject::Other) => {
                return None;
            }
            Some(FrameSubject::Message(message)) => {
                match MessageSummary::of(&message.flight.envelope) {
                    MessageSummary::Vote(last)
                    | MessageSummary::VoteInTransfer(last)
                    | MessageSummary::PreVote(last) => {
                        return Self::of_last_entries(view, message, last);
                    }
                    _ => LogChecks::of_message(view, message)?,
                }
            }
        };
        Some(checks.comparison(view))
    }

    /// Compares the candidate's last entry with the voter's (§5.4.1). `None` if both logs are empty, or if the voter
    /// refuses without looking at them.
    fn of_last_entries(
        view: &View<'_>,
        request: SubjectMessage<'_>,
        last: LogPosition,
    ) -> Option<Self> {
        let candidate = request.flight.envelope.from;
        let voter = request.flight.envelope.to;
        let voter_decisions: Vec<_> = if request.has_arrived {
            request.decisions().collect()
        } else if view.shows().explanations {
            decisions(&view.simulation.explainer().if_delivered(request.flight.number)).collect()
        } else {
            return None;
        };
        let voter_last = voter_decisions.into_iter().find_map(|decision| match decision {
            Event::VoteGranted { mine, .. }
            | Event::VoteDenied { why: VoteDenial::LogBehind { mine, .. }, .. }
            | Event::PrevoteGranted { mine, .. }
            | Event::PrevoteDenied { why: PrevoteDenial::LogBehind { mine, .. }, .. } => Some(mine),
            _ => None,
        })?;
        // The candidate's log may have changed since it sent the request.
        let is_in_log = |(server, entry): &(NodeId, LogPosition)| {
            let term = view.cluster.node(*server).and_then(|node| node.log().term_at(entry.index));
            entry.index > Index::ZERO && term == Some(entry.term)
        };
        let entries = [(candidate, last), (voter, voter_last)].into_iter().filter(is_in_log);
        let marks: Vec<_> = entries.map(|(server, entry)| (server, entry.index)).collect();
        if marks.is_empty() {
            return None;
        }
        Some(Self {
            sender: candidate,
            receiver: voter,
            index: voter_last.index,
            marks,
            compared: Compared::Vote { candidate_last: last, voter_last },
        })
    }
}

/// Whether the presenter view shows something else while a repair's replies are in flight. Their checks would seem to
/// belong to it.
fn has_moved_on_from_repair(view: &View<'_>) -> bool {
    if !view.ui.display.presents()
        || view.ui.clock.is_running()
        || !view.repair_checks().is_some_and(LogChecks::has_result)
    {
        return false;
    }
    let events = view.simulation.milestones().here().unwrap_or_default().events;
    !events.is_empty()
        && events.iter().all(|it| it.repaired_follower().is_none())
        && !PageText::topic(view).is_some_and(PageText::is_about_appends)
}
