//! The entries that the Logs pane highlights, because a message compares them.
//!
//! These belong to the frame's [`super::subject`]. Without one, they are those of the log repair that is under way.

use super::log_check::LogChecks;
use super::prose::Prose;
use super::subject::{FrameSubject, SubjectMessage, decisions};
use super::{View, words};
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::{PrevoteDenial, VoteDenial};
use crate::sim::cluster::event::MessageSummary;
use ratatui::style::Style;

/// The entries that are compared between the sender of a request and its receivers.
pub(crate) struct Comparison {
    /// The highlighted index in each log.
    pub(super) marks: Vec<(NodeId, Index)>,
    /// The receiver that the caption is about, and the index that is compared in its log.
    pub(crate) receiver: NodeId,
    pub(crate) index: Index,
    /// Longest first.
    pub(super) captions: Vec<String>,
    pub(super) verdicts: Vec<Verdict>,
}

/// The result of a follower's consistency check, for the note beside its log.
pub(crate) struct Verdict {
    pub(crate) follower: NodeId,
    /// From a sentence down to a single word.
    pub(crate) wordings: Vec<String>,
    pub(crate) style: Style,
    /// The sign that stands between the two compared entries, and its wordings, longest first. `None` if the sender no
    /// longer has its entry.
    pub(crate) at_column: Option<(char, Vec<String>)>,
    /// The append has not arrived, so the note has the follower's `matchIndex` instead of a result.
    pub(crate) is_pending: bool,
}

impl Comparison {
    pub(super) fn of(view: &View<'_>) -> Option<Self> {
        let checks = match view.subject() {
            None if has_moved_on_from_repair(view) => return None,
            None => match (view.repair_checks()?, view.repair_pair()) {
                (checks, Some([leader, follower])) => checks.between(leader.id(), follower.id())?,
                (checks, None) => return Some(checks.comparison(view)),
            },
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
        let fields = format!("lastLogIndex {}, lastLogTerm {}", last.index, last.term);
        let voter_end = match voter_last {
            LogPosition { index: Index::ZERO, .. } => format!("{voter}'s log is empty"),
            LogPosition { index, term } => {
                format!("{voter}'s last entry is #{index}, from term {term}")
            }
        };
        let captions = vec![
            format!("{candidate}{}{voter}: {fields}; {voter_end}", view.theme.signs.next),
            format!("{fields}; {voter_end}"),
            format!("{fields}; {voter}'s log ends at #{}", voter_last.index),
            "compared for the vote".to_owned(),
        ];
        Some(Self {
            marks,
            receiver: voter,
            index: voter_last.index,
            captions,
            verdicts: Vec::new(),
        })
    }

    /// The index that is marked in a server's log.
    pub(crate) fn marked_index(&self, server: NodeId) -> Option<Index> {
        self.marks.iter().find(|(marked, _)| *marked == server).map(|(_, index)| *index)
    }

    /// The longest caption that fits.
    pub(crate) fn caption(&self, width: u16) -> String {
        words::first_that_fits(self.captions.iter().cloned(), width)
    }

    /// Returns the notes for the followers. A `matchIndex` is left out if the table has a column for it.
    pub(crate) fn verdicts(&self, has_match_column: bool) -> impl Iterator<Item = &Verdict> {
        self.verdicts.iter().filter(move |verdict| !(verdict.is_pending && has_match_column))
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
        && !Prose::topic(view).is_some_and(Prose::is_about_appends)
}
