//! Waypoints: temporary keyframes. Visiting many moments between two keyframes would otherwise repeat the same long replay
//! for each of them.

use super::history::History;
use super::travel::{PathReplay, TravelError};
use super::tree::Moment;
use crate::sim::play::run::Run;

/// How far before a visited moment the history keeps its waypoint, in steps: many ticks, but no noticeable time.
pub(super) const WAYPOINT_STEPS: u64 = 256;

/// A copy of the run at a moment.
#[derive(Clone, Debug)]
pub(crate) struct Waypoint {
    moment: Moment,
    pub(crate) run: Run,
}

impl History {
    /// The run at a moment. The replay starts at `known` if that is on the way, and nearer than any keyframe.
    pub(crate) fn waypoint_at(
        &self,
        moment: Moment,
        known: Option<&Waypoint>,
    ) -> Result<Waypoint, TravelError> {
        let mut replay = self.replay_from_nearest(moment, known.map(|it| (it.moment, &it.run)))?;
        replay.advance_to(moment.steps, &self.tree)?;
        Ok(Waypoint { moment, run: replay.run })
    }

    /// Returns a replay that is shortly before `target`. If getting there takes long, leaves the history's waypoint there.
    pub(super) fn approach(&mut self, target: Moment) -> Result<PathReplay, TravelError> {
        let mut replay = self.replay_from_nearest(target, Some((self.here, &self.present)))?;
        if target.steps - replay.moment.steps > 2 * WAYPOINT_STEPS {
            replay.advance_to(target.steps - WAYPOINT_STEPS, &self.tree)?;
            self.waypoint =
                Some(Box::new(Waypoint { moment: replay.moment, run: replay.run.clone() }));
        }
        Ok(replay)
    }

    /// A replay from the keyframe or waypoint that is nearest before `target` on its path.
    pub(super) fn replay_from_keyframe(&self, target: Moment) -> Result<PathReplay, TravelError> {
        self.replay_from_nearest(target, None)
    }

    fn replay_from_nearest(
        &self,
        target: Moment,
        known: Option<(Moment, &Run)>,
    ) -> Result<PathReplay, TravelError> {
        let mut start =
            self.keyframes.nearest(target, &self.tree).ok_or(TravelError::NoSuchMoment)?;
        for (moment, run) in self.waypoint.iter().map(|it| (it.moment, &it.run)).chain(known) {
            if (start.0.steps..=target.steps).contains(&moment.steps)
                && self.tree.passes(target.branch, moment)
            {
                start = (Moment { branch: target.branch, ..moment }, run);
            }
        }
        Ok(PathReplay::from(start))
    }
}
