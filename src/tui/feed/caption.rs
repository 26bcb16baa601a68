//! A milestone's caption, made of the Now pane's sentences. A live run, its replay and its slides share it.

use super::round::{Passage, passages};
use super::step_words::{RowContext, StepWords};
use crate::raft::ids::NodeSet;
use crate::raft::node::{Event, Role};
use crate::raft::transport::MessageKind;
use crate::session::Simulation;
use crate::session::milestones::{KeyEvent, Kind, Milestone};
use crate::sim::cluster::{ClusterEvent, Fact};
use crate::sim::explain::wording::conclusions::ConclusionWords;
use crate::sim::explain::wording::{are_in_same_step, refusals_after_voting};
use std::collections::BTreeSet;

/// The most sentences on servers that refuse because they have voted. Any more are summarised in one.
const REFUSAL_ROWS_MAX: usize = 2;

/// A line of a caption, before it is capitalized, escaped and wrapped.
pub(crate) enum CaptionLine {
    /// The most important sentence.
    Main(String),
    Sentence(String),
    /// A reason for the sentence above, or a remark on it.
    Comment(String),
}

/// The sentences for a milestone's events, in their order. The most important one is bold, and has its reason.
pub(crate) fn caption(context: RowContext<'_>, milestone: &Milestone<'_>) -> Vec<CaptionLine> {
    let Some(main) = milestone.main_event() else { return Vec::new() };
    let simulation = context.simulation;
    let passages = passages(simulation, &milestone.events);
    let has_main = |it: &Passage<'_>| it.events.iter().any(|event| std::ptr::eq(*event, main));
    let is_alarm = |it: &Passage<'_>| it.row.as_ref().is_some_and(|row| row.alarm.is_some());
    let bold = passages.iter().position(is_alarm).or_else(|| passages.iter().position(has_main));
    let (summarised, voters) = summarised_refusals(&passages);
    let mut caption = Vec::new();
    let mut remarked = BTreeSet::new();
    for (index, passage) in passages.iter().enumerate() {
        let mut is_bold = Some(index) == bold;
        let (mut sentence, reason) = if summarised.last() == Some(&index) {
            is_bold = bold.is_some_and(|it| summarised.contains(&it));
            (refusals_after_voting(voters), None)
        } else if summarised.contains(&index) {
            continue;
        } else {
            words_of_passage(context, passage, is_bold.then_some(main))
        };
        if caption.is_empty() && main.event.tick < simulation.view().now() {
            sentence.push_str(" (earlier)");
        }
        caption.push(if is_bold {
            CaptionLine::Main(sentence)
        } else {
            CaptionLine::Sentence(sentence)
        });
        caption.extend(reason.map(CaptionLine::Comment));
        if passage.row.is_some() && !summarised.contains(&index) {
            let remark = remark_on_other_message(simulation, &passage.events[0].event, milestone);
            caption.extend(remark.map(CaptionLine::Comment));
            // An answer that raises an alarm is in two passages.
            for KeyEvent { event, .. } in &passage.events {
                if remarked.insert(event.id) {
                    caption
                        .extend(remark_on_stale_answer(context, event).map(CaptionLine::Comment));
                }
            }
        }
    }
    caption
}

/// Replaces a milestone's caption once one of its servers has a different role or term. That need not be a milestone
/// itself, as when a server that is cut off starts one election after another.
pub(crate) fn later_state(simulation: &Simulation, milestone: &Milestone<'_>) -> Option<String> {
    // Conclusions are left out, because they turn into the past tense by themselves.
    let events = || milestone.events.iter().filter(|it| it.conclusion.is_none());
    let last = &events().next_back()?.event;
    let mut later = simulation.feed().newest_first().take_while(|it| it.id > last.id);
    let end_of_step = later.find(|it| are_in_same_step(it, last)).unwrap_or(last);
    let changes = simulation.feed().timeline().role_changes();
    let change = changes
        .take_while(|change| change.is_after(end_of_step.id))
        .find(|change| events().any(|it| it.event.node == Some(change.server)))?;
    let node = simulation.view().node(change.server)?;
    let role = match node.role()? {
        Role::Leader => "the leader",
        Role::Candidate => "a candidate",
        Role::PreCandidate => "a pre-candidate",
        Role::Follower => "a follower",
        Role::Learner => "a learner",
    };
    Some(format!("{} is now {role} in term {}", node.id(), node.hard_state().term))
}

/// A passage's sentence, and the line below it. `main` is set if the passage has the milestone's main event.
fn words_of_passage(
    context: RowContext<'_>,
    passage: &Passage<'_>,
    main: Option<&KeyEvent>,
) -> (String, Option<String>) {
    let simulation = context.simulation;
    let Some(row) = &passage.row else {
        let words = conclusion_words(simulation, passage.events[0], &passage.events)
            .expect("it has no row");
        return (
            words.sentence,
            words.explanation.filter(|_| main.is_some() || words.needs_explanation),
        );
    };
    let events = row.events_in(simulation.feed(), None);
    let step_words = StepWords::for_caption(context, row, &events).explaining(main);
    let has_reason = main.is_some() && !follows_hidden_append(simulation, events[0]);
    let reason = has_reason.then(|| step_words.caption_reason()).flatten();
    (step_words.what, reason)
}

/// Whether a follower's append is not its first in this tick. Its reason would then name an entry, usually a no-op,
/// that the audience has not seen arrive.
fn follows_hidden_append(simulation: &Simulation, event: &ClusterEvent) -> bool {
    let is_append = |it: &ClusterEvent| {
        it.node == event.node && matches!(it.fact, Fact::Node(Event::Taken { .. }))
    };
    let earlier = simulation.feed().newest_first().skip_while(|it| it.id >= event.id);
    is_append(event)
        && event.off.is_none()
        && earlier.take_while(|it| it.tick == event.tick).any(is_append)
}

pub(crate) fn remark_on_stale_answer(
    context: RowContext<'_>,
    event: &ClusterEvent,
) -> Option<String> {
    let Fact::Answered { request, .. } = event.fact else { return None };
    let write = context.simulation.explainer().writes().replacing_write(request)?;
    context.judges_answers.then(|| format!("That answer is stale: {write}."))
}

/// Tells a dropped message from a similar one, because it would otherwise seem to arrive after all.
fn remark_on_other_message(
    simulation: &Simulation,
    event: &ClusterEvent,
    milestone: &Milestone<'_>,
) -> Option<String> {
    match event.fact {
        Fact::Lost { from, to, kind, .. }
            if milestone.steps == simulation.history().here().steps =>
        {
            let mut envelopes = simulation.view().messages_in_flight().map(|it| &it.envelope);
            envelopes
                .any(|it| (it.from, it.to, it.message.kind()) == (from, to, kind))
                .then(|| format!("Another {} from {from} to {to} is still in flight.", kind.name()))
        }
        Fact::Node(
            Event::VoteGranted { to: candidate, .. } | Event::VoteDenied { to: candidate, .. },
        ) => {
            let voter = event.node.filter(|it| *it != candidate)?;
            let key_events = simulation.milestones().key_events().map(|it| &it.event);
            let mut in_campaign = key_events.skip_while(|it| it.id >= event.id).take_while(|it| {
                it.node != Some(candidate) || !matches!(it.fact, Fact::Node(Event::Campaign { .. }))
            });
            in_campaign
                    .any(|it| matches!(it.fact, Fact::Lost { from, to, kind: MessageKind::Vote, .. } if (from, to) == (candidate, voter)))
                    .then(|| format!("One request from {candidate} to {voter} was lost, but another has arrived."))
        }
        _ => None,
    }
}

/// Words a conclusion, together with those among `events` that are like it. Returns `None` for any other key event.
pub(crate) fn conclusion_words(
    simulation: &Simulation,
    key_event: &KeyEvent,
    events: &[&KeyEvent],
) -> Option<ConclusionWords> {
    let own = key_event.conclusion.as_deref()?;
    let alike =
        events.iter().filter_map(|it| it.conclusion.as_deref()).filter(|it| own.is_like(it));
    let followers = alike.filter_map(|it| Some(it.sender_and_follower()?.1));
    Some(own.words(followers.collect(), simulation.view()))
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
