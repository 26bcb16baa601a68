//! Replays single steps of the history, to get their events and the cluster before and after them.

use super::history::History;
use super::travel::{PathReplay, TravelError};
use super::tree::Moment;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::{Cluster, ClusterEvent, EventId};
use crate::sim::play::run::Run;

/// Replaying this many steps takes no noticeable time.
const SHORT_REPLAY_STEPS: u64 = 128;

/// The events of one step, with the cluster before and after it.
pub(crate) struct StepRecord {
    pub(crate) before: Cluster,
    pub(crate) events: Vec<ClusterEvent>,
    pub(crate) after: Cluster,
}

impl History {
    /// The step that led to the present moment.
    pub(crate) fn latest_step(&self) -> Result<StepRecord, TravelError> {
        let steps = self.here.steps.checked_sub(1).ok_or(TravelError::NoSuchMoment)?;
        self.step_after(steps, self.replay_from_keyframe(Moment { steps, ..self.here })?)
    }

    /// The step in which an event of the current path happened.
    pub(crate) fn step_of(&self, event: EventId) -> Result<StepRecord, TravelError> {
        let mut replay = self.replay_before(event)?;
        // The right step is known only after it has run, but the state before it is needed too. Cloning before every
        // step would be slow, so clone now and then, and replay from the last clone.
        loop {
            let checkpoint = PathReplay::from((replay.moment, &replay.run));
            for _ in 0..SHORT_REPLAY_STEPS {
                replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
                if replay.run.view().last_event() >= event {
                    return self.step_after(replay.moment.steps - 1, checkpoint);
                }
            }
        }
    }

    /// The events of the step in which a message of the current path was sent or copied.
    pub(crate) fn events_of_send_step(
        &self,
        message: MessageNumber,
    ) -> Result<Vec<ClusterEvent>, TravelError> {
        let is_before = |run: &Run| run.view().network().last_number() < message;
        let keyframe = self.keyframes.last_matching(self.here, &self.tree, is_before);
        let mut replay = PathReplay::from(keyframe.ok_or(TravelError::NoSuchMoment)?);
        while is_before(&replay.run) {
            replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
        }
        Ok(replay.events().to_vec())
    }

    /// Passes the events of the next `steps_max` recorded steps to `is_done`, each with the moment after its step,
    /// until it returns true.
    pub(crate) fn visit_steps_ahead(
        &self,
        steps_max: u64,
        mut is_done: impl FnMut(Moment, &[ClusterEvent]) -> bool,
    ) -> Result<(), TravelError> {
        let mut replay = PathReplay::from((self.here, &self.present));
        for _ in 0..steps_max {
            if replay.advance(&self.tree)?.is_none() || is_done(replay.moment, replay.events()) {
                break;
            }
        }
        Ok(())
    }

    fn step_after(&self, steps: u64, mut replay: PathReplay) -> Result<StepRecord, TravelError> {
        replay.advance_to(steps, &self.tree)?;
        let before = replay.run.cluster().clone();
        replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
        let after = replay.run.cluster().clone();
        Ok(StepRecord { before, events: replay.events().to_vec(), after })
    }

    /// Takes a keyframe now unless one is near, so that the next steps are quick to replay.
    pub(crate) fn prepare_steps_forward(&mut self) {
        if !self.has_keyframe_near(self.here) {
            self.keyframes.insert(self.tree.owner(self.here), &self.present);
        }
    }

    /// Takes a keyframe shortly before the present moment, so that stepping back needs only short replays.
    pub(crate) fn prepare_steps_back(&mut self) -> Result<(), TravelError> {
        // Rounded, so that consecutive steps share a keyframe.
        let steps = (self.here.steps / SHORT_REPLAY_STEPS).saturating_sub(1) * SHORT_REPLAY_STEPS;
        let moment = Moment { steps, ..self.here };
        if !self.has_keyframe_near(moment) {
            let run = self.run_at(moment)?;
            self.keyframes.insert(self.tree.owner(moment), &run);
        }
        Ok(())
    }

    fn has_keyframe_near(&self, moment: Moment) -> bool {
        let nearest = self.keyframes.nearest(moment, &self.tree);
        nearest.is_some_and(|(keyframe, _)| moment.steps - keyframe.steps < SHORT_REPLAY_STEPS)
    }
}
