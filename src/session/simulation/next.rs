//! Goes to the next moment of interest: a milestone, or a message that a server receives.

use super::Simulation;
use super::opening::Opening;
use crate::raft::ids::NodeId;
use crate::session::queries::milestones::NoMilestone;
use crate::session::queries::next_message::{MessageSearch, NoMessage};
use crate::session::queries::steps_ahead::STEPS_MAX;
use crate::sim::cluster::Action;
use crate::sim::follow;
use crate::sim::history::{Moment, Remark, TravelError};

impl Simulation {
    /// Goes forward to the next message that a server receives, along the known path and then by new steps. If none
    /// arrives, no new step is taken. Returns the number of replies that were skipped because they change nothing.
    pub(crate) fn step_to_next_message(&mut self, server: NodeId) -> Result<u64, NoMessage> {
        if !self.outlook().replays_known_path() {
            return self.queue_steps_to_next_message(server);
        }
        let mut search = MessageSearch::new(server, &self.facts());
        self.history
            .visit_steps_ahead(STEPS_MAX, |moment, events| search.observe(moment, events))?;
        if let Some(destination) = search.destination {
            self.go_to(destination.position)?;
            return Ok(destination.skipped_replies);
        }
        let start = self.history.here();
        let end = self.history.end_of(start.branch);
        if end.steps - start.steps > STEPS_MAX {
            return Err(NoMessage::NoneWithinLimit(server));
        }
        self.go_to(end)?;
        let result = self.queue_steps_to_next_message(server);
        if result.is_err() && start != end {
            // The error describes the end of the path and may not apply at `start`, so return a less specific error.
            self.go_to(start)?;
            return Err(NoMessage::NoneLeft(server));
        }
        result
    }

    fn queue_steps_to_next_message(&mut self, server: NodeId) -> Result<u64, NoMessage> {
        // In an exercise, the user's first action starts the task. Start it now, so that steps are counted from there.
        if self.narrator().goal_ahead().is_some() {
            self.prepare_user_action();
        }
        let destination = self.outlook().count_steps_to_message(server, STEPS_MAX)?;
        self.queue_action(Action::Step(destination.position));
        Ok(destination.skipped_replies)
    }

    /// Goes forward to the next milestone: along the known path, then through the rest of the open play, and then by
    /// new steps. If there is none, no time passes.
    pub(crate) fn go_to_next_milestone(&mut self) -> Result<(), NoMilestone> {
        let start = self.history.here();
        if self.outlook().replays_known_path() {
            if let Some(steps) = self.milestones().first_after(start.steps) {
                return Ok(self.go_to_milestone(steps)?);
            }
            self.go_to_branch(start.branch)?;
        }
        let count = if follow::is_replay(self.view()) {
            Err(NoMilestone::NoneLeft)
        } else if self.narrator().can_continue() {
            self.opening = Some(Box::new(Opening::MilestoneAfter(start.steps)));
            return Ok(());
        } else {
            self.outlook().count_steps_to_milestone(STEPS_MAX)
        };
        if count.is_err() && !self.history.is_at(start) {
            self.go_to(start)?;
            return Err(NoMilestone::NoneLeft);
        }
        self.queue_action(Action::Step(count?));
        Ok(())
    }

    /// Goes back to the previous milestone, or from the first one to the start.
    pub(crate) fn go_to_previous_milestone(&mut self) -> Result<(), NoMilestone> {
        let steps = self.milestones().previous()?;
        Ok(self.go_to_milestone(steps)?)
    }

    /// Goes to this step count, and shows the note that the user wrote there, if any.
    pub(super) fn go_to_milestone(&mut self, steps: u64) -> Result<(), TravelError> {
        self.go_to(Moment { steps, ..self.history.here() })?;
        let note = self.history.remarks().iter().rev().find_map(|(moment, remark)| match remark {
            Remark::Note(text) if self.history.is_at(*moment) => Some(text.clone()),
            _ => None,
        });
        if let Some(text) = note.filter(|_| !self.narrator().has_pages()) {
            self.playhead.set_note(text, &self.history);
        }
        Ok(())
    }
}
