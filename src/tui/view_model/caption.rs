//! A milestone's caption, made of the Why pane's sentences. A live run, its replay and its slides share it.

use super::sheet::SheetRow;
use super::step_words::{StepWords, events_of};
use super::{View, words};
use crate::raft::ids::NodeSet;
use crate::raft::node::Event;
use crate::raft::transport::MessageKind;
use crate::session::milestones::{KeyEvent, Kind, Milestone};
use crate::sim::cluster::{ClusterEvent, Fact};
use crate::sim::explain::wording::conclusions::ConclusionWords;
use crate::sim::explain::wording::refusals_after_voting;
use crate::sim::history::Remark;
use crate::sim::play::pointing::without_pointing;
use crate::tui::feed::round::{Passage, passages};
use ratatui::style::Modifier;

/// The most sentences on servers that refuse because they have voted. Any more are summarised in one.
const REFUSAL_ROWS_MAX: usize = 2;

impl View<'_> {
    /// The sentences for a milestone's events, in their order. The most important one is bold, and has its reason.
    pub(crate) fn caption(&self, milestone: &Milestone<'_>) -> Vec<SheetRow> {
        let Some(main) = milestone.main_event() else { return Vec::new() };
        let passages = passages(self.simulation, &milestone.events);
        let has_main = |it: &Passage<'_>| it.events.iter().any(|event| std::ptr::eq(*event, main));
        let is_alarm = |it: &Passage<'_>| it.row.as_ref().is_some_and(|row| row.alarm.is_some());
        let bold =
            passages.iter().position(is_alarm).or_else(|| passages.iter().position(has_main));
        let (summarised, voters) = summarised_refusals(&passages);
        // Without colours, bright text is bold too, and the main sentence would not stand out.
        let is_bright_bold = self.theme.loud().add_modifier.contains(Modifier::BOLD);
        let plain_row = if is_bright_bold { SheetRow::Text } else { SheetRow::Bright };
        let mut caption = Vec::new();
        for (index, passage) in passages.iter().enumerate() {
            let mut is_bold = Some(index) == bold;
            let (sentence, reason) = if summarised.last() == Some(&index) {
                is_bold = bold.is_some_and(|it| summarised.contains(&it));
                (refusals_after_voting(voters), None)
            } else if summarised.contains(&index) {
                continue;
            } else {
                self.words_of_passage(passage, is_bold.then_some(main))
            };
            let mut sentence = words::capitalized(&sentence);
            if caption.is_empty() && main.event.tick < self.cluster.now() {
                sentence.push_str(" (earlier)");
            }
            caption.push(if is_bold { SheetRow::Bold(sentence) } else { plain_row(sentence) });
            caption.extend(reason.map(|it| SheetRow::Text(words::escaped(&it))));
            if passage.row.is_some() && !summarised.contains(&index) {
                let remark = self.remark_on_other_message(&passage.events[0].event, milestone);
                caption.extend(remark.map(SheetRow::Text));
            }
        }
        caption
    }

    /// A passage's sentence, and the line below it. `main` is set if the passage has the milestone's main event.
    fn words_of_passage(
        &self,
        passage: &Passage<'_>,
        main: Option<&KeyEvent>,
    ) -> (String, Option<String>) {
        let Some(row) = &passage.row else {
            let words =
                conclusion_words(self, passage.events[0], &passage.events).expect("it has no row");
            return (
                words.sentence,
                words.explanation.filter(|_| main.is_some() || words.needs_explanation),
            );
        };
        let events = events_of(self, row);
        let step_words = StepWords::for_caption(self, row, &events).explaining(main);
        let has_reason = main.is_some() && !self.follows_hidden_append(events[0]);
        let reason = has_reason.then(|| step_words.caption_reason()).flatten();
        (step_words.what, reason)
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

/// Words a conclusion, together with those among `events` that are like it. Returns `None` for any other key event.
pub(crate) fn conclusion_words(
    view: &View<'_>,
    key_event: &KeyEvent,
    events: &[&KeyEvent],
) -> Option<ConclusionWords> {
    let conflicts = events.iter().filter_map(|it| it.conflict());
    let alike = conflicts.filter(|it| key_event.conflict().is_some_and(|own| own.is_like(it)));
    Some(key_event.conclusion.as_ref()?.words(alike.map(|it| it.follower).collect(), view.cluster))
}

/// The refusals that one sentence replaces, at the place of the last, and their servers. A refusal is never moved behind
/// something else that its server does.
fn summarised_refusals(passages: &[Passage<'_>]) -> (Vec<usize>, NodeSet) {
    let is_refusal = |it: &Passage<'_>| {
        it.events.iter().all(|event| event.kind == Kind::AlreadyVoted && !event.is_alarm)
    };
    let can_move = |index: &usize| {
        let mut later = passages[*index..].iter().filter(|it| it.row.is_some() && !is_refusal(it));
        is_refusal(&passages[*index]) && !later.any(|it| it.shares_server_with(&passages[*index]))
    };
    let indexes: Vec<_> = (0..passages.len()).filter(can_move).collect();
    let events = indexes.iter().flat_map(|index| &passages[*index].events);
    let voters: NodeSet = events.filter_map(|it| it.event.node).collect();
    (
        if indexes.len() > REFUSAL_ROWS_MAX && voters.len() > 1 { indexes } else { Vec::new() },
        voters,
    )
}
