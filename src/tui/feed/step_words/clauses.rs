//! Joins the events of a server's step into one sentence.

use super::RowContext;
use super::series::{describe_rejections, is_rejection_series};
use crate::raft::node::Event;
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::explain::weight::Class;
use crate::sim::explain::wording::{Circumstances, Description, ShortReason, describe};
use crate::sim::explain::{Explanation, is_ignored_reply};
use crate::tui::feed::recurrence::Extension;
use crate::tui::feed::rows::FeedRow;

/// One part of a step.
pub(super) struct Clause<'a> {
    pub(super) event: &'a ClusterEvent,
    /// The event's index within the step.
    pub(super) index: usize,
    pub(super) explanation: Explanation,
    pub(super) follow_up: Option<String>,
    text: String,
    /// The form of `text` with which a reason refers to the clause.
    pub(super) brief: String,
    pub(super) importance: Importance,
    /// Set if the event is a refusal, and the sentence has to give its reason.
    pub(super) refusal: Option<ShortReason>,
    /// Whether the summary gives the event's reason.
    pub(super) is_explained: bool,
}

/// The importance of an event within its step, lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Importance {
    /// The event only leads up to the rest of the step.
    Preliminary,
    Of(Class),
    /// The event that a milestone is about.
    MainEvent,
    RuleOff,
}

pub(super) fn step_clauses<'a>(
    context: RowContext<'_>,
    run: &dyn Circumstances,
    row: &FeedRow,
    step: &[&'a ClusterEvent],
    explained: &[EventId],
) -> Vec<Clause<'a>> {
    let step_has = |predicate: fn(&Event) -> bool| {
        step.iter().any(|event| matches!(&event.fact, Fact::Node(event) if predicate(event)))
    };
    let adopts_term = step_has(|event| matches!(event, Event::TermAdopted { .. }));
    let is_campaign = step_has(|event| matches!(event, Event::Campaign { .. }));
    let mut clauses = Vec::with_capacity(step.len());
    for (index, &event) in step.iter().enumerate() {
        let is_explained = explained.contains(&event.id);
        let Description { explanation, detail, follow_up, refusal } =
            describe(event, run, row.wording());
        let is_common = |detail: &String| {
            counterparts(context.simulation, row, index)
                .all(|other| other.detail.as_ref() == Some(detail))
        };
        let detail = detail.filter(is_common);
        let ending = detail.as_deref().or_else(|| first_use_citation(context.simulation, event));
        let with_ending =
            |phrase: &str| ending.map_or_else(|| phrase.to_owned(), |it| format!("{phrase} {it}"));
        let brief = with_ending(&explanation.brief);
        let text = match event.fact {
            Fact::Node(Event::AppendRefused { from, .. })
                if is_rejection_series(context, row, event) =>
            {
                describe_rejections(context.simulation, row, from, is_explained)
            }
            // Another clause names the term already.
            Fact::Node(Event::VoteGranted { .. }) if adopts_term => brief.clone(),
            _ => with_ending(&explanation.what),
        };
        let refusal = refusal.filter(|_| !is_explained);
        let importance = importance(run, event);
        clauses.push(Clause {
            event,
            index,
            explanation,
            follow_up,
            text,
            brief,
            importance,
            refusal,
            is_explained,
        });
    }
    if is_campaign {
        // Omit the obvious: every candidate votes for itself, and then has one vote.
        clauses.retain(|clause| clause.importance > Importance::Preliminary);
    }
    // Omit clauses that another clause implies. For example, "appends" implies that the entry has too few copies to
    // commit, and "wins" implies that a vote was counted.
    let answers_client = step.iter().any(|event| matches!(event.fact, Fact::Answered { .. }));
    let appends = step_has(|event| matches!(event, Event::Appended { .. }));
    let wins = step_has(|event| matches!(event, Event::Leader { .. }));
    let accepts_entries = step_has(|event| matches!(event, Event::Taken { .. }));
    clauses.retain(|clause| match clause.event.fact {
        _ if clause.event.off.is_some() => true,
        _ if is_ignored_reply(clause.event) => !adopts_term,
        Fact::Node(Event::CommitHeld { .. }) => !appends,
        Fact::Node(Event::ReadProved { .. }) => !answers_client,
        Fact::Node(Event::VoteCounted { .. }) => !wins,
        Fact::Node(Event::Follows { .. }) => !accepts_entries,
        _ => true,
    });
    clauses.dedup_by(|next, previous| next.text == previous.text);
    clauses
}

/// The wording of the event at `index` in the steps of the row's other servers.
pub(super) fn counterparts(
    simulation: &Simulation,
    row: &FeedRow,
    index: usize,
) -> impl Iterator<Item = Description> {
    let events = row.others.iter().filter_map(move |start| simulation.feed().get(start + index));
    events.map(|event| describe(event, simulation, row.wording()))
}

/// Joins the clauses into one phrase, each refusal with its reason.
pub(super) fn join_clauses(clauses: &[Clause<'_>]) -> String {
    // Only the last clause can have its reason after a colon; the others need parentheses.
    let with_reason = |(index, clause): (usize, &Clause<'_>)| match &clause.refusal {
        Some(reason) if index + 1 == clauses.len() => format!("{}: {}", clause.text, reason.text),
        Some(reason) => format!("{} ({})", clause.text, reason.text),
        None => clause.text.clone(),
    };
    join_with("and", clauses.iter().enumerate().map(with_reason))
}

/// The citation that follows the first use of a feature that Figure 2 lacks.
fn first_use_citation(simulation: &Simulation, event: &ClusterEvent) -> Option<&'static str> {
    let extension = Extension::of(event)?;
    let feed = simulation.feed();
    let mut events = (0..feed.len()).filter_map(|position| feed.get(position));
    let first_use = events.find(|it| Extension::of(it) == Some(extension))?;
    (first_use.id == event.id).then(|| extension.citation())
}

fn importance(run: &dyn Circumstances, event: &ClusterEvent) -> Importance {
    match event.fact {
        _ if event.off.is_some() => Importance::RuleOff,
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) == event.node => {
            Importance::Preliminary
        }
        Fact::Node(
            Event::TermAdopted { .. }
            | Event::Follows { .. }
            | Event::VoteCounted { .. }
            | Event::PrevoteCounted { .. },
        ) => Importance::Preliminary,
        // The sentence already implies the reason for these, so explain the server's next event instead.
        Fact::Node(Event::SteppedDown { .. } | Event::CommitHeld { .. }) => {
            Importance::Of(Class::Other)
        }
        // Lesser events are equal here, so that the reason is that of the last one, such as a write to the disk.
        _ => Importance::Of(Class::in_run(run, event).max(Class::Other)),
    }
}
