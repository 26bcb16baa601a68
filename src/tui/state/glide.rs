//! Animations while the clock is paused. New messages glide away from their senders after a manual step, and a play
//! shows a series of scenes before its next page.
//!
//! Animations affect only the timing of steps, never their results. Times are in microseconds.

use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::session::scenes::{PlayPoint, Scene, SceneKind, scenes_to_text};
use crate::sim::cluster::ClusterView;
use std::collections::VecDeque;

const STEP_TIME: u64 = 330_000;
const WAVE_TIME: u64 = 600_000;
const FAULT_TIME: u64 = 500_000;
const TICK_TIME: u64 = 60_000;
/// The most time for all uneventful ticks between two pages.
const TICKS_TIME_MAX: u64 = 1_000_000;
/// The most time for the whole animation between two pages.
const TOTAL_TIME_MAX: u64 = 3_900_000;
/// Lectures are animated more slowly, so that the whole audience can follow.
const LECTURE_SLOWDOWN: u64 = 2;

/// An animation of messages. New messages leave their senders, and those in `wave` travel on to their receivers.
#[derive(Clone, Debug)]
pub(crate) struct Glide {
    start: u64,
    end: u64,
    /// Messages up to this one have been on the screen before.
    last_shown: Option<MessageNumber>,
    wave: Vec<MessageNumber>,
}

/// The message in flight that was sent last.
pub(crate) fn newest_message(cluster: ClusterView<'_>) -> Option<MessageNumber> {
    cluster.messages_in_flight().next_back().map(|flight| flight.number)
}

impl Glide {
    /// Moves the messages newer than `last_shown` from their senders to their positions in a still frame.
    pub(crate) fn to_rest(now: u64, last_shown: Option<MessageNumber>) -> Self {
        Self { start: now, end: now + STEP_TIME, last_shown, wave: Vec::new() }
    }

    pub(crate) fn is_moving(&self, now: u64, cluster: ClusterView<'_>) -> bool {
        now < self.end && (!self.wave.is_empty() || newest_message(cluster) > self.last_shown)
    }

    /// Whether a message goes all the way to its receiver.
    pub(crate) fn delivers(&self, message: MessageNumber) -> bool {
        self.wave.contains(&message)
    }

    /// How far along its link a message is, from 0 to 1. `resting` is its position without animation.
    #[expect(clippy::cast_precision_loss, reason = "a glide lasts about a second at most")]
    pub(crate) fn progress(&self, now: u64, message: MessageNumber, resting: f64) -> f64 {
        let from = if Some(message) > self.last_shown { 0.0 } else { resting };
        let to = if self.delivers(message) { 1.0 } else { resting };
        let elapsed = now.saturating_sub(self.start) as f64 / (self.end - self.start).max(1) as f64;
        if elapsed >= 1.0 { to } else { from + (to - from) * elapsed }
    }
}

/// Times the scenes that lead to a play's next page.
pub(crate) struct ScenePacer {
    /// The scenes to come, each with the time at which it ends.
    scenes: VecDeque<(Scene, u64)>,
    scene_end: u64,
    last_shown: Option<MessageNumber>,
}

impl ScenePacer {
    pub(crate) fn start(now: u64, simulation: &Simulation, is_lecture: bool) -> Self {
        let scenes = scenes_to_text(simulation.narrator());
        let tick_count = scenes.iter().filter(|scene| scene.kind == SceneKind::Tick).count() as u64;
        let duration = |scene: &Scene| match scene.kind {
            SceneKind::Wave(_) => WAVE_TIME,
            SceneKind::Fault => FAULT_TIME,
            SceneKind::Tick => TICK_TIME.min(TICKS_TIME_MAX / tick_count),
        };
        let nominal_total: u64 = scenes.iter().map(duration).sum();
        let actual_total =
            nominal_total.min(TOTAL_TIME_MAX) * if is_lecture { LECTURE_SLOWDOWN } else { 1 };
        let mut end = now;
        let timed = scenes.into_iter().map(|scene| {
            end += duration(&scene) * actual_total / nominal_total;
            (scene, end)
        });
        let last_shown = newest_message(simulation.view());
        Self { scenes: timed.collect(), scene_end: now, last_shown }
    }

    /// The time until the play may go on.
    pub(crate) fn wait(&self, now: u64) -> u64 {
        self.scene_end.saturating_sub(now)
    }

    /// Begins the next scene if the play has reached it, and returns its animation.
    pub(crate) fn begin_scene(&mut self, now: u64, simulation: &Simulation) -> Option<Glide> {
        let (next, _) = self.scenes.front()?;
        if PlayPoint::of(simulation.narrator()) < next.at {
            return None;
        }
        let (scene, end) = self.scenes.pop_front()?;
        self.scene_end = end;
        let last_shown = std::mem::replace(&mut self.last_shown, newest_message(simulation.view()));
        let wave = match scene.kind {
            SceneKind::Wave(wave) => wave,
            SceneKind::Fault | SceneKind::Tick => Vec::new(),
        };
        Some(Glide { start: now.min(end), end, last_shown, wave })
    }

    /// Returns the final animation, for the messages that are still in flight when the page appears.
    pub(crate) fn finish(self, now: u64) -> Glide {
        Glide::to_rest(now, self.last_shown)
    }
}
