//! Handlers for explanations: why-questions about the selection, cause walks, and the feed filter.

use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::session::Simulation;
use crate::session::feed::is_notable;
use crate::session::why::lost_writes::Deletion;
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::mentions::mentions;
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::tui::cluster_panes::why::{about_violation, origin};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::rows::{FeedRow, feed_rows, feed_rows_with_pinned, line_of};
use crate::tui::state::{App, CauseWalk, Pane, Subject};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::{KeyResult, words};

impl Subject {
    /// The answers for the current moment.
    pub(crate) fn answers(&self, simulation: &Simulation) -> Vec<Answer> {
        match self {
            Self::About(node) => answers_about(simulation, *node),
            Self::Question(question) => vec![simulation.why(*question)],
            // The line was parsed when it was entered, so no error is expected.
            Self::WhatIf(line) => simulation.what_if_line(line).unwrap_or_default(),
            Self::Past(answer) => vec![answer.clone()],
        }
    }
}

/// Why a server does not lead, what it waits for, why a rule made it refuse, and why it deleted entries.
fn answers_about(simulation: &Simulation, node: NodeId) -> Vec<Answer> {
    let mut answers = vec![simulation.why(WhyQuestion::Waits(node))];
    match simulation.view().node(node).and_then(NodeView::role) {
        // For a candidate, the main question is why it is not leader yet.
        Some(Role::Candidate) => answers.insert(0, simulation.why(WhyQuestion::NotLeader(node))),
        Some(_) => answers.push(simulation.why(WhyQuestion::NotLeader(node))),
        None => {}
    }
    let refusal = simulation.why(WhyQuestion::Refused(node));
    if refusal.reasons.iter().any(|reason| reason.rule.is_some()) {
        answers.push(refusal);
    }
    match simulation.writes().why_deleted(node) {
        // If the server has just lost entries, that is probably what the user wants to know about.
        Some(Deletion { answer, is_recent: true }) => answers.insert(0, answer),
        Some(Deletion { answer, is_recent: false }) => answers.push(answer),
        None => {}
    }
    answers
}

impl App {
    /// Explains the open alarm, or else the selection in the focused pane.
    pub(crate) fn explain_selection(&mut self) {
        let view = self.view();
        let violation = self.ui.alarm.as_ref().and_then(|alarm| alarm.broken.first());
        let subject = if let Some(violation) = violation {
            Subject::Past(about_violation(&view, violation))
        } else {
            let pane = self.ui.top_pane().filter(|pane| *pane == Pane::Answers);
            let subject_of_selection = pane.unwrap_or(self.ui.focused_pane()).row().why;
            subject_of_selection(&view)
        };
        self.open_explanation(subject);
    }

    pub(super) fn open_explanation(&mut self, subject: Subject) {
        self.ui.open_pane(Pane::Details);
        self.ui.opened.asked = Some(subject);
        self.refresh_explanation();
    }

    /// Recomputes the answers if the run has moved since they were computed.
    pub(in crate::tui::app) fn refresh_explanation(&mut self) {
        let here = self.simulation.history().here();
        let opened = &mut self.ui.opened;
        if opened.answered_at != Some(here)
            && let Some(subject) = &opened.asked
        {
            opened.answers = subject.answers(&self.simulation);
            opened.answered_at = Some(here);
        }
    }

    /// Steps to the current event's cause if `back`, or else to its effect.
    pub(crate) fn walk_causes(&mut self, back: bool) -> KeyResult {
        let event = self.view().event_for_walk().ok_or("nothing has happened yet")?;
        let trail = self.ui.walk.take().map(|walk| walk.trail).unwrap_or_default();
        let mut walk = CauseWalk { event, trail };
        let result =
            if back { self.step_to_cause(&mut walk) } else { self.step_to_effect(&mut walk) };
        self.show_walk(walk);
        result
    }

    fn step_to_cause(&mut self, walk: &mut CauseWalk) -> KeyResult {
        let Some(cause) = self.simulation.cause_of(walk.event.id) else {
            let origin = origin(&self.simulation, &walk.event);
            return Err(format!("this has no earlier cause: {origin}").into());
        };
        walk.trail.push(walk.event.id);
        self.say_event(&cause);
        walk.event = cause;
        Ok(())
    }

    /// Retraces the last step to a cause, or else steps to the first effect.
    fn step_to_effect(&mut self, walk: &mut CauseWalk) -> KeyResult {
        let effect = match walk.trail.pop() {
            Some(id) => self.simulation.event(id),
            None => self.first_effect(&walk.event),
        };
        let effect = effect.ok_or("nothing has followed from this yet")?;
        self.say_event(&effect);
        walk.event = effect;
        Ok(())
    }

    fn say_event(&mut self, event: &ClusterEvent) {
        self.ui.say(format!("{} {}", event.tick, self.simulation.explain(event)));
    }

    /// An event's first notable effect, or else its first effect.
    fn first_effect(&self, event: &ClusterEvent) -> Option<ClusterEvent> {
        let effects = self.simulation.effects_of(event.id);
        let notable = effects.iter().find(|effect| is_notable(effect));
        notable.or(effects.first()).cloned()
    }

    fn rows_during_walk(&self, walk: &CauseWalk) -> Vec<FeedRow> {
        feed_rows_with_pinned(
            &self.simulation,
            &self.ui.filter,
            Some(&walk.event),
            self.ui.text.reason,
        )
    }

    /// Moves the Why pane's cursor to the walk's event, and selects what that event mentions.
    fn show_walk(&mut self, walk: CauseWalk) {
        self.ui.follows_newest = false;
        let rows = self.rows_during_walk(&walk);
        let row = line_of(walk.event.id, &rows, self.simulation.feed(), Some(&walk.event));
        self.ui.walk = Some(walk);
        let extent = Extent {
            count: rows.len(),
            page: self.view().pane_extent(Pane::Why, &self.layout).page,
        };
        self.ui.pane_scroll_mut(Pane::Why).put(row, extent);
        self.select_what_event_mentions();
    }

    /// Moves the Why pane's cursor to an event, without starting a walk.
    pub(crate) fn select_event(&mut self, event: EventId) {
        let rows = feed_rows_with_pinned(&self.simulation, &self.ui.filter, None, Some(event));
        let row = line_of(event, &rows, self.simulation.feed(), None);
        self.ui.follows_newest = false;
        self.ui.pane_scroll_mut(Pane::Why).put(row, Extent { count: rows.len(), page: 1 });
    }

    /// Ends a cause walk, and keeps the cursor on its row.
    pub(crate) fn end_walk(&mut self) {
        let Some(walk) = self.ui.walk.take() else { return };
        let rows = self.rows_during_walk(&walk);
        let scroll = self.ui.pane_scroll_mut(Pane::Why);
        // If the walk's event is not in the feed, it has an extra row, which is about to disappear.
        let extra_row = rows.iter().position(|row| row.place.is_none());
        if extra_row.is_some_and(|row| row <= scroll.cursor) {
            let cursor = scroll.cursor.saturating_sub(1);
            scroll.put(cursor, Extent { count: rows.len(), page: 1 });
        }
    }

    /// Selects the server, entry and message that the highlighted event mentions.
    pub(crate) fn select_what_event_mentions(&mut self) {
        let Some(event) = self.view().highlighted_event() else { return };
        let mentioned = mentions(event);
        let message_row = self
            .simulation
            .view()
            .flights_by_arrival(0)
            .position(|flight| Some(flight.number) == mentioned.message);
        if let Some(node) = mentioned.node {
            self.select_server(node);
        }
        if let Some(index) = mentioned.entry {
            self.move_cursor_to_entry(Pane::Logs, index);
        }
        if let Some(row) = message_row {
            self.move_cursor_to_row(Pane::Network, row);
        }
    }

    pub(super) fn set_filter(&mut self, filter: FeedFilter) {
        let rows = feed_rows(&self.simulation, &filter, None);
        let text = match &filter {
            FeedFilter::Off => "the feed shows all servers and kinds of events".to_owned(),
            filter if rows.is_empty() => {
                format!("no event matches {filter} so far; `:filter off` shows all")
            }
            filter => {
                let lines = words::count(rows.len() as u64, "line", "lines");
                format!("the feed shows {filter}: {lines}; `:filter off` shows all")
            }
        };
        self.ui.filter = filter;
        self.ui.walk = None;
        self.ui.follows_newest = true;
        self.ui.say(text);
    }
}
