//! Wording of a row in the Why pane: one sentence for a server's step, and the reason for its most important part.
//!
//! Only the obvious is left out. If the line is too short, the clauses use their brief forms, and the pane wraps the
//! result.

use super::feed_rows::FeedRow;
use super::pen::columns;
use super::view::View;
use super::words::by_name;
use crate::cluster::ClusterEvent;
use crate::cluster::event::Fact;
use crate::explain::Explanation;
use crate::ids::{NodeId, NodeSet};
use crate::node::Event;
use crate::node::event::words::{Wording, nodes};

pub struct StepWords<'a> {
    /// `s4 s5 append #6 and commit #5`.
    pub what: String,
    view: &'a View<'a>,
    row: &'a FeedRow,
    first: &'a ClusterEvent,
    /// The clauses of [`Self::what`], if the row is a server's step.
    clauses: Vec<Clause<'a>>,
}

/// One part of a step.
struct Clause<'a> {
    event: &'a ClusterEvent,
    place: usize,
    what: String,
    brief: String,
    weight: u8,
}

impl<'a> StepWords<'a> {
    /// Words a row whose step has these events (at least one), for lines of `room` columns.
    pub fn of(view: &'a View<'a>, row: &'a FeedRow, step: &[&'a ClusterEvent], room: u16) -> Self {
        let first = step[0];
        let words = |what, clauses| Self { what, view, row, first, clauses };
        if let Some(invariant) = row.alarm {
            let what = format!("{} {}", view.theme.signs.no, invariant.row().word);
            return words(what, Vec::new());
        }
        let times = if row.count > 1 { format!(" ({} times)", row.count) } else { String::new() };
        if let Fact::Lost { from, kind, .. } = first.fact {
            let to: NodeSet = receivers(view, row, first).into_iter().collect();
            return words(
                format!("{from}'s {} to {} is lost{times}", kind.name(), nodes(to)),
                Vec::new(),
            );
        }
        let other = |place: &usize| view.simulation.feed().get(*place).and_then(|event| event.node);
        let mut who: Vec<_> = first.node.into_iter().collect();
        who.extend(row.others.iter().filter_map(other));
        who.sort_unstable();
        let names = who.iter().fold(String::new(), |names, name| names + &name.to_string() + " ");
        let around = columns(&names) + columns(&times);
        let clauses = fitting(clauses(view, step, row.wording()), room.saturating_sub(around));
        let said: Vec<_> = clauses.iter().map(|clause| clause.what.as_str()).collect();
        let said = match said.split_last() {
            Some((last, before)) if !before.is_empty() => {
                format!("{} and {last}", before.join(", "))
            }
            _ => said.concat(),
        };
        words(format!("{names}{said}{times}"), clauses)
    }

    /// `because ...`, with the section of the paper.
    pub fn reason(&self) -> String {
        let (view, first) = (self.view, self.first);
        if let Some(invariant) = self.row.alarm {
            let mut broken = view.simulation.violations().iter();
            let broken = broken.find(|one| one.event == first.id && one.invariant == invariant);
            return broken.map_or(String::new(), |broken| format!("because {broken}"));
        }
        if let Fact::Lost { from, why, .. } = first.fact {
            let to = receivers(view, self.row, first).into_iter().collect();
            let because = view.simulation.because(first, |actor| why.clause_by(from, to, actor));
            return format!("because {because}");
        }
        let Some(chosen) = self.clauses.iter().max_by_key(|clause| clause.weight) else {
            return String::new();
        };
        let explained = view.simulation.explain(chosen.event);
        let is_same = |place: &usize| {
            let alike = view.simulation.feed().get(place + chosen.place);
            alike.is_none_or(|alike| view.simulation.explain(alike).because == explained.because)
        };
        if !self.row.others.iter().all(is_same) {
            let (what, reason) = (explained.brief.clone(), reason(&explained));
            return format!("{} {reason}", Explanation { what, ..explained }.sentence());
        }
        let reason = reason(&view.simulation.explain_as(chosen.event, self.row.wording()));
        if self.clauses.last().is_some_and(|last| last.place != chosen.place) {
            // Name the clause, or the reader would attach the reason to the last one.
            format!("{} {reason}", chosen.brief)
        } else {
            reason
        }
    }
}

fn clauses<'a>(view: &View<'_>, step: &[&'a ClusterEvent], wording: Wording) -> Vec<Clause<'a>> {
    let has = |wanted: fn(&Event) -> bool| {
        step.iter().any(|event| matches!(&event.fact, Fact::Node(event) if wanted(event)))
    };
    let tells_term = has(|event| matches!(event, Event::TermAdopted { .. }));
    let is_campaign = has(|event| matches!(event, Event::Campaign { .. }));
    let cuts = has(|event| matches!(event, Event::Truncated { .. }));
    let clause = |(place, event): (usize, &&'a ClusterEvent)| {
        let Explanation { what, brief, .. } = by_name(view.simulation, event, wording);
        let votes = matches!(event.fact, Fact::Node(Event::VoteGranted { .. }));
        let what = if tells_term && votes { brief.clone() } else { what };
        // Without its replacement, the deleted entry would seem to be the one that is committed.
        let replaces = cuts && matches!(event.fact, Fact::Node(Event::Taken { .. }));
        let weight = if replaces { 3 } else { weight(event) };
        Clause { event, place, what, brief, weight }
    };
    let mut clauses: Vec<_> = step.iter().enumerate().map(clause).collect();
    // Obvious: every candidate votes for itself, and then has one vote.
    clauses.retain(|clause| !is_campaign || clause.weight > 0);
    // Obvious: a new entry has too few copies, and a read that is answered was confirmed.
    let answers = step.iter().any(|event| matches!(event.fact, Fact::Answered { .. }));
    let appends = has(|event| matches!(event, Event::Appended { .. }));
    clauses.retain(|clause| match clause.event.fact {
        _ if clause.event.off.is_some() => true,
        Fact::Node(Event::CommitHeld { .. }) => !appends,
        Fact::Node(Event::ReadProved { .. }) => !answers,
        _ => true,
    });
    clauses.dedup_by(|next, one| next.what == one.what);
    clauses
}

/// Switches to the brief forms if there are several clauses and they do not fit on a line.
fn fitting(mut clauses: Vec<Clause<'_>>, room: u16) -> Vec<Clause<'_>> {
    let length = clauses.iter().map(|clause| usize::from(columns(&clause.what)) + 2).sum::<usize>();
    if clauses.len() > 1 && length + 1 > usize::from(room) {
        for clause in &mut clauses {
            clause.what.clone_from(&clause.brief);
        }
    }
    clauses
}

fn reason(explained: &Explanation) -> String {
    let section = explained.section().map_or(String::new(), |section| format!(" ({section})"));
    format!("{}{section}", explained.reason())
}

/// The importance of an event within its step: highest if a rule is off, lowest if it only leads up to the rest.
fn weight(event: &ClusterEvent) -> u8 {
    match event.fact {
        _ if event.off.is_some() => 5,
        Fact::Node(Event::Truncated { .. }) => 4,
        _ if is_turning_point(event) => 2,
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) == event.node => 0,
        Fact::Node(
            Event::TermAdopted { .. }
            | Event::Follows { .. }
            | Event::VoteCounted { .. }
            | Event::PrevoteCounted { .. },
        ) => 0,
        _ => 1,
    }
}

/// Whether an event is a landmark: an election, a new leader, a commit, a truncation, a crash or a partition.
pub fn is_turning_point(event: &ClusterEvent) -> bool {
    event.fact.is_crash()
        || matches!(
            event.fact,
            Fact::Node(
                Event::Campaign { .. }
                    | Event::Leader { .. }
                    | Event::Commit { .. }
                    | Event::Truncated { .. }
            ) | Fact::Partitioned { .. }
        )
}

/// The intended recipients of a row's lost messages.
pub fn receivers(view: &View<'_>, row: &FeedRow, first: &ClusterEvent) -> Vec<NodeId> {
    let others = row.others.iter().filter_map(|place| view.simulation.feed().get(*place));
    let lost = std::iter::once(first).chain(others);
    let to = lost.filter_map(|event| match event.fact {
        Fact::Lost { to, .. } => Some(to),
        _ => None,
    });
    to.collect()
}
