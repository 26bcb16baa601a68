//! Divides the steps up to a play's next text into scenes for the window to animate, by running them on a copy.

use super::narrator::Narrator;
use crate::raft::ids::Tick;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::cluster::{ClusterEvent, ClusterView, EventBuffer, PlanStatus};
use crate::sim::explain::facts::topics::Topics;
use crate::sim::explain::weight::Class;
use crate::sim::play::script::Script;
use crate::sim::play::statement::Instruction;

/// Limits the look-ahead, which blocks input. Each step and each message examined costs 1. Later steps get no scenes.
const EFFORT_MAX: usize = 2000;

/// How far a play has come. It never decreases, not even at a `back`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct PlayPoint {
    statements_done: usize,
    tick: Tick,
    /// Sorts the end of a tick after its last event.
    is_tick_over: bool,
    last_event: EventId,
}

impl PlayPoint {
    pub(crate) fn of(narrator: Narrator<'_>) -> Self {
        Self::new(narrator.playhead.position(), narrator.history.view())
    }

    fn new(statements_done: usize, view: ClusterView<'_>) -> Self {
        let is_tick_over = !view.is_mid_tick();
        Self { statements_done, tick: view.now(), is_tick_over, last_event: view.last_event() }
    }
}

/// A point at which playback pauses briefly, so that the viewer can follow.
#[derive(Clone, Debug)]
pub(crate) struct Scene {
    pub(crate) at: PlayPoint,
    pub(crate) kind: SceneKind,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum SceneKind {
    /// These noteworthy messages (see [`Topics`]) are about to be delivered one after another.
    Wave(Vec<MessageNumber>),
    /// A server has just crashed or restarted, or links were cut or healed.
    Fault,
    /// The next tick delivers no noteworthy messages.
    Tick,
}

/// The scenes up to the play's next text, in order.
pub(crate) fn scenes_to_text(narrator: Narrator<'_>) -> Vec<Scene> {
    let playhead = narrator.playhead;
    let mut run = narrator.history.current_run().clone();
    let mut buffer = EventBuffer::default();
    let mut script = Script::default();
    let mut finder = SceneFinder::new(PlayPoint::of(narrator));
    let mut statements_done = playhead.position();
    let mut effort = 0;
    for (index, statement) in playhead.statements().iter().enumerate().skip(statements_done) {
        match statement.what.under(run.view().rules()) {
            None => continue,
            Some(instruction) if instruction.describes_goal() => continue,
            Some(instruction) if instruction.words().is_some() => break,
            Some(Instruction::Back(name)) => {
                let moment = playhead.moment_of_mark(name, index);
                match moment.map(|moment| narrator.history.run_at(moment)) {
                    Some(Ok(earlier)) => run = earlier,
                    _ => break,
                }
            }
            Some(_) => script.begin(statement, &run),
        }
        let mut is_first_step = true;
        loop {
            let view = run.view();
            effort += 1;
            if is_first_step || !view.is_mid_tick() {
                effort += view.flight_count();
                finder.move_to(PlayPoint::new(statements_done, view), Topics::of(view));
            }
            is_first_step = false;
            if effort > EFFORT_MAX {
                return finder.scenes;
            }
            let tick_before = view.now();
            buffer.clear();
            let status = script.advance(&mut run, &mut buffer);
            finder.observe(&buffer.events, run.view().now() > tick_before);
            if !matches!(status, Ok(PlanStatus::More)) {
                break;
            }
        }
        statements_done = index + 1;
    }
    finder.scenes
}

struct SceneFinder {
    scenes: Vec<Scene>,
    /// The latest point at which a scene can begin. `topics` has the noteworthy messages in flight there.
    point: PlayPoint,
    topics: Topics,
    /// The messages that can still join the newest wave.
    wave_topics: Topics,
    /// Whether a fault still needs its scene. The scene is added at the next activity, so consecutive faults share one,
    /// and a fault just before the text gets none.
    has_pending_fault: bool,
}

impl SceneFinder {
    fn new(point: PlayPoint) -> Self {
        Self {
            scenes: Vec::new(),
            point,
            topics: Topics::default(),
            wave_topics: Topics::default(),
            has_pending_fault: false,
        }
    }

    fn move_to(&mut self, point: PlayPoint, topics: Topics) {
        self.point = point;
        self.topics = topics;
    }

    fn observe(&mut self, events: &[ClusterEvent], has_begun_tick: bool) {
        let has_fault = events.iter().any(|event| Class::of(&event.fact) == Class::Fault);
        let has_activity =
            has_begun_tick || events.iter().any(|event| matches!(event.fact, Fact::Node(_)));
        if self.has_pending_fault && has_activity && !has_fault {
            self.has_pending_fault = false;
            self.add(SceneKind::Fault);
        }
        if has_begun_tick {
            self.add(SceneKind::Tick);
        }
        for event in events {
            if let Fact::Delivered { number, .. } = event.fact {
                self.deliver(number);
            }
        }
        self.has_pending_fault |= has_fault;
    }

    fn deliver(&mut self, message: MessageNumber) {
        if self.wave_topics.get(message).is_some()
            && let Some(Scene { kind: SceneKind::Wave(wave), .. }) = self.scenes.last_mut()
        {
            wave.push(message);
        } else if self.topics.get(message).is_some() {
            self.scenes.pop_if(|last| last.at == self.point && last.kind == SceneKind::Tick);
            self.add(SceneKind::Wave(vec![message]));
            self.wave_topics.clone_from(&self.topics);
        }
    }

    fn add(&mut self, kind: SceneKind) {
        self.scenes.push(Scene { at: self.point, kind });
    }
}
