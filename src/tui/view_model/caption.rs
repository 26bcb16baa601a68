//! A milestone's caption, made of the Why pane's sentences. A live run, its replay and its slides share it.

use super::sheet::SheetRow;
use super::step_words::{StepWords, events_of};
use super::{View, words};
use crate::raft::ids::NodeSet;
use crate::raft::node::Event;
use crate::raft::node::event::VoteDenial;
use crate::raft::transport::MessageKind;
use crate::session::milestones::{KeyEvent, Kind, Milestone};
use crate::sim::cluster::{ClusterEvent, Fact};
use crate::sim::explain::wording::refusals_after_voting;
use crate::sim::history::Remark;
use crate::sim::play::pointing::without_pointing;
use crate::tui::feed::digest::has_event;
use crate::tui::feed::rows::{FeedRow, leaves_client, rows_of_events};

/// The most sentences on servers that refuse because they have voted. Any more are summarised in one.
const REFUSAL_ROWS_MAX: usize = 2;

/// Events of different groups never share a sentence, and do not keep similar events from sharing one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Group {
    Main,
    /// A step-down has a different reason than the rest of its step.
    EndOfLeadership,
    AlreadyVoted,
}

impl Group {
    fn of(key_event: &KeyEvent) -> Self {
        let event = &key_event.event;
        match event.fact {
            _ if key_event.is_alarm || event.off.is_some() => Self::Main,
            _ if key_event.kind == Kind::StepDown || leaves_client(event) => Self::EndOfLeadership,
            Fact::Node(Event::VoteDenied { why: VoteDenial::AlreadyVoted { .. }, .. }) => {
                Self::AlreadyVoted
            }
            _ => Self::Main,
        }
    }
}

impl View<'_> {
    /// The sentences for a milestone's events. The most important one comes first, with its reason.
    pub(crate) fn caption(&self, milestone: &Milestone<'_>) -> Vec<SheetRow> {
        let (rows, summary) = self.rows_and_summary(milestone);
        let mut caption = Vec::new();
        for row in &rows {
            let events = events_of(self, row);
            let event = events[0];
            let step_words = StepWords::for_caption(self, row, &events);
            let mut sentence = words::capitalized(&step_words.what);
            if caption.is_empty() {
                if event.tick < self.cluster.now() {
                    sentence.push_str(" (earlier)");
                }
                caption.push(SheetRow::Bold(sentence));
                let reason =
                    step_words.caption_reason().filter(|_| !self.follows_hidden_append(event));
                caption.extend(reason.map(|it| SheetRow::Text(words::escaped(&it))));
            } else if row.others.is_empty() && is_step_down_before_deletion(event, milestone) {
                caption.push(SheetRow::Bright(format!("{sentence} before deleting")));
            } else {
                caption.push(SheetRow::Bright(sentence));
            }
            caption.extend(self.remark_on_other_message(event, milestone).map(SheetRow::Text));
        }
        caption.extend(summary.map(if rows.is_empty() {
            SheetRow::Bold
        } else {
            SheetRow::Bright
        }));
        caption
    }

    /// The caption's rows in order, and the sentence that stands for many refusals.
    fn rows_and_summary(&self, milestone: &Milestone<'_>) -> (Vec<FeedRow>, Option<String>) {
        let events_in =
            |group: Group| milestone.events.iter().filter(move |it| Group::of(it) == group);
        let [mut rows, endings, refusals] =
            [Group::Main, Group::EndOfLeadership, Group::AlreadyVoted].map(|group| {
                let ids: Vec<_> = events_in(group).map(|it| it.event.id).collect();
                rows_of_events(self.simulation, &ids)
            });
        let voters: NodeSet =
            events_in(Group::AlreadyVoted).filter_map(|it| it.event.node).collect();
        let summary = (refusals.len() > REFUSAL_ROWS_MAX && voters.len() > 1)
            .then(|| refusals_after_voting(voters));
        rows.extend(endings);
        if summary.is_none() {
            rows.extend(refusals);
        }
        rows.sort_by_cached_key(|row| {
            let events = milestone
                .events
                .iter()
                .filter(|it| has_event(row, self.simulation.feed(), it.event.id));
            (row.alarm.is_none(), events.map(|it| it.rank()).min())
        });
        (rows, summary)
    }

    /// Whether a follower's append is not its first in this tick. Its reason would then name an entry, usually a no-op,
    /// that the audience has not seen arrive.
    fn follows_hidden_append(&self, event: &ClusterEvent) -> bool {
        let is_append = |it: &ClusterEvent| {
            it.node == event.node && matches!(it.fact, Fact::Node(Event::Taken { .. }))
        };
        let earlier = self.simulation.feed().newest_first().skip_while(|it| it.id >= event.id);
        is_append(event)
            && event.off.is_none()
            && earlier.take_while(|it| it.tick == event.tick).any(is_append)
    }

    /// Tells a dropped message from a similar one, because it would otherwise seem to arrive after all.
    fn remark_on_other_message(
        &self,
        event: &ClusterEvent,
        milestone: &Milestone<'_>,
    ) -> Option<String> {
        match event.fact {
            Fact::Lost { from, to, kind, .. }
                if milestone.steps == self.simulation.history().here().steps =>
            {
                let mut envelopes = self.cluster.messages_in_flight().map(|it| &it.envelope);
                envelopes.any(|it| (it.from, it.to, it.message.kind()) == (from, to, kind)).then(
                    || format!("Another {} from {from} to {to} is still in flight.", kind.name()),
                )
            }
            Fact::Node(
                Event::VoteGranted { to: candidate, .. } | Event::VoteDenied { to: candidate, .. },
            ) => {
                let voter = event.node.filter(|it| *it != candidate)?;
                let key_events = self.simulation.milestones().key_events().map(|it| &it.event);
                let mut in_campaign =
                    key_events.skip_while(|it| it.id >= event.id).take_while(|it| {
                        it.node != Some(candidate)
                            || !matches!(it.fact, Fact::Node(Event::Campaign { .. }))
                    });
                in_campaign
                    .any(|it| matches!(it.fact, Fact::Lost { from, to, kind: MessageKind::Vote, .. } if (from, to) == (candidate, voter)))
                    .then(|| format!("One request from {candidate} to {voter} was lost, but another has arrived."))
            }
            _ => None,
        }
    }

    /// The [caption](Self::caption), followed by the notes and marks of the moment.
    pub(crate) fn caption_with_remarks(&self, milestone: &Milestone<'_>) -> Vec<SheetRow> {
        let mut rows = self.caption(milestone);
        for remark in &milestone.remarks {
            let text = match remark {
                Remark::Note(note) => without_pointing(note).to_string(),
                Remark::Name(name) => format!("This moment is called {name}."),
                Remark::Played(_) => continue,
            };
            if !rows.is_empty() {
                rows.push(SheetRow::blank());
            }
            rows.extend(text.lines().map(|line| SheetRow::Bright(words::escaped(line))));
        }
        rows
    }
}

/// Whether the event is a step-down whose server goes on to delete entries. The caption leads with that deletion, but
/// must not suggest that a leader deletes its own entries.
fn is_step_down_before_deletion(event: &ClusterEvent, milestone: &Milestone<'_>) -> bool {
    let mut later = milestone.events.iter().filter(|it| it.event.id > event.id);
    matches!(event.fact, Fact::Node(Event::SteppedDown { .. }))
        && later.any(|it| it.kind == Kind::Deletion && it.event.node == event.node)
}
