//! Turns [`Chaos`] on and off, and gives it its turn before each tick.

use super::Simulation;
use crate::session::parts::chaos::Chaos;
use crate::session::parts::facts::facts_of;
use crate::session::queries::pages::Page;

impl Simulation {
    /// Set while chaos is on.
    pub(crate) fn chaos(&self) -> Option<&Chaos> {
        self.chaos.as_ref()
    }

    /// From now on, [`Self::work`] injects random faults and requests between ticks.
    #[doc(hidden)]
    pub fn start_chaos(&mut self) {
        self.chaos = Some(Chaos::new(self.view()));
    }

    #[doc(hidden)]
    pub fn stop_chaos(&mut self) {
        self.chaos = None;
    }

    /// If chaos is unavailable, returns a phrase that says where, such as "in a task".
    pub(crate) fn chaos_obstacle(&self) -> Option<&'static str> {
        if self.servers().folder().is_some() || self.view().is_replay() {
            Some("with server processes")
        } else if self.attempt().is_some() {
            Some("in a task")
        } else if matches!(self.pages().ahead(), Some(Page::Question(_))) {
            Some("at a question")
        } else {
            None
        }
    }

    /// Takes the obstacle at which chaos has turned itself off, if it has.
    #[doc(hidden)]
    pub fn take_chaos_end(&mut self) -> Option<&'static str> {
        self.chaos_end.take()
    }

    /// Whether the next step begins a tick in which chaos may act. Chaos never acts in a play's ticks.
    pub(crate) fn is_chaos_turn(&self) -> bool {
        self.chaos.is_some()
            && self.history.is_busy()
            && !self.player.is_running_play()
            && self.history.current_run().remaining_time_action().is_some()
    }

    pub(super) fn let_chaos_act(&mut self) {
        if !self.is_chaos_turn() {
            return;
        }
        if let Some(obstacle) = self.chaos_obstacle() {
            self.chaos = None;
            self.chaos_end = Some(obstacle);
        }
        if let Some(chaos) = &mut self.chaos
            && let Some((action, report)) = chaos.next_action(&facts_of(self.history.current_run()))
        {
            self.player.interrupt(&mut self.history, action, report);
        }
    }
}
