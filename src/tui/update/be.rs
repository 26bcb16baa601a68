//! Being a server: time stands at each question, the real node decides, and then the run goes on.
//!
//! What is asked is [`crate::simulation::be`]'s matter.

use super::App;
use super::window_commands::ANSWER_FIRST;
use crate::follow::is_replay;
use crate::ids::NodeId;
use crate::play::statement::Instruction;
use crate::simulation::{Simulation, StatementOutcome};
use crate::tui::played_server::{PlayedServer, Stage};
use crate::tui::ui::Opened;

/// How long it can be read why an answer was right, in microseconds: in all, and for each letter.
const READ_TIME: (u64, u64) = (1_000_000, 30_000);

/// Where to begin searching the open play for `be`; `None` if it has none.
pub(super) fn read_up_to(simulation: &Simulation) -> Option<usize> {
    let (open, _) = simulation.play()?;
    let says = |what: &Instruction| matches!(what, Instruction::Be(_));
    open.play.statements.iter().any(|statement| says(&statement.what)).then_some(0)
}

impl App {
    /// Somebody wants to be this server from now on, or nobody: tells what comes of that.
    pub fn be(&mut self, server: Option<NodeId>) {
        let was_somebody = self.ui.played.is_some();
        match server {
            // Nothing happens there by itself.
            Some(_) if is_replay(self.simulation.view()) => {
                self.ui.warn(
                    "real servers do not wait for answers: `be` works only in simulated runs",
                );
            }
            Some(server) if self.simulation.view().node(server).is_none() => {
                self.ui.warn(format!("there is no {server}"));
            }
            Some(server) => {
                self.sit_down(Some(server));
                self.ui.say(format!(
                    "you are {server}: whenever it has a choice, you say what it does"
                ));
            }
            None => {
                self.sit_down(None);
                if !was_somebody {
                    self.ui.say("you are not playing a server: `be s3` starts that");
                }
            }
        }
    }

    /// The person plays this server from now on, or none.
    fn sit_down(&mut self, server: Option<NodeId>) {
        let played = self.ui.played.as_ref().filter(|played| played.stage != Stage::Over);
        if played.map(|played| played.being.server) == server {
            return;
        }
        if let Some(server) = server {
            self.ui.is_running |= self.ui.played.take().is_some_and(|played| played.was_running);
            self.ui.played = Some(PlayedServer::new(server));
            self.ui.selected = server;
        } else {
            self.stop_being();
        }
    }

    /// Ends being a server, and shows how it went; where that is read, goes on. Tells whether there was anything.
    pub(super) fn stop_being(&mut self) -> bool {
        let Some(played) = &mut self.ui.played else { return false };
        played.was_running |= std::mem::take(&mut self.ui.is_running);
        if played.stage != Stage::Over && played.being.score().1 > 0 {
            played.stage = Stage::Over;
        } else {
            self.ui.is_running = played.was_running;
            self.ui.played = None;
        }
        true
    }

    /// Works at most this many steps, up to the next one in which whoever sits here has a choice as a server.
    pub(super) fn work_to_question(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.ui.played.is_none() && self.ui.be_read_up_to.is_none() {
            return self.simulation.work(steps);
        }
        for _ in 0..steps {
            self.heed_play();
            if !self.has_work() || self.is_asked_before_step() {
                return None;
            }
            let said = self.simulation.work(1);
            if said.is_some() {
                return said;
            }
        }
        None
    }

    /// Looks whether the server has a choice in the next step. Then time stands, and only what it knows is seen.
    fn is_asked_before_step(&mut self) -> bool {
        let (history, Some(played)) = (self.simulation.history(), &mut self.ui.played) else {
            return false;
        };
        let here = history.here();
        let is_before = |moment| history.has_passed(moment) && !history.is_at(moment);
        if !history.is_busy() || played.being.look(history.present(), here, is_before).is_none() {
            return false;
        }
        (played.stage, played.since) = (Stage::Asked, self.now);
        played.was_running = std::mem::take(&mut self.ui.is_running);
        (self.ui.opened, self.ui.status, self.ui.zoom) = (Opened::default(), None, false);
        true
    }

    /// Answers as the server. The real one does what it does all the same.
    pub(super) fn choose_as_server(&mut self, choice: usize) {
        let Some(played) = &mut self.ui.played else { return };
        if let Some(is_right) = played.being.choose(choice) {
            self.see_what_it_does(is_right);
        } else {
            let all = played.being.question().map_or(0, |question| question.choices.len());
            self.say_no_answer(choice, all);
        }
    }

    /// Does the step that was asked about. Why the server does that is there to be read, for a moment or until somebody
    /// goes on.
    fn see_what_it_does(&mut self, goes_on: bool) {
        if let Some(played) = &mut self.ui.played {
            let letters =
                played.being.question().map_or(0, |question| question.reason.len() as u64);
            let until = self.now + READ_TIME.0 + READ_TIME.1 * letters;
            // Nothing moves on by itself where nothing ran before.
            let until = (goes_on && played.was_running).then_some(until);
            played.stage = Stage::Told { until };
        }
        if let Some(said) = self.simulation.work(1) {
            self.report(said);
        }
    }

    /// Goes on after a question that was answered, or past one that was not.
    pub(super) fn go_on_as_server(&mut self) {
        let Some(played) = &mut self.ui.played else { return };
        match played.stage {
            Stage::Asked => self.see_what_it_does(true),
            Stage::Told { .. } => {
                played.stage = Stage::Free;
                self.ui.is_running |= std::mem::take(&mut played.was_running);
            }
            Stage::Over => _ = self.stop_being(),
            Stage::Free => {}
        }
    }

    /// Somebody goes elsewhere: whatever is asked or read there is over.
    pub(super) fn leave_question(&mut self) {
        let at_question = |played: &&mut PlayedServer| played.is_played() && played.holds();
        if let Some(played) = self.ui.played.as_mut().filter(at_question) {
            (played.stage, played.was_running) = (Stage::Free, false);
        } else {
            self.ui.played.take_if(|played| played.stage == Stage::Over);
        }
    }

    /// Until when an answer is read before the run goes on by itself, on the window's clock.
    pub fn reads_until(&self) -> Option<u64> {
        match self.ui.played.as_ref()?.stage {
            Stage::Told { until } => until,
            _ => None,
        }
    }

    /// Goes on where an answer has been read for long enough; tells whether it does.
    pub fn go_on_in_time(&mut self, now: u64) -> bool {
        let is_time = self.reads_until().is_some_and(|until| now >= until);
        if is_time {
            self.go_on_as_server();
        }
        is_time
    }

    /// At a question a line can only say who somebody is.
    pub(super) fn run_at_question(&mut self, line: &str) -> Result<(), String> {
        let parsed = self.simulation.parse(line).unwrap_or_default();
        let said = parsed.first().filter(|_| parsed.len() == 1).map(|statement| &statement.what);
        let Some(Instruction::Be(server)) = said else {
            return Err(ANSWER_FIRST.to_owned());
        };
        self.be(*server);
        Ok(())
    }

    /// Whoever goes through a play is who it says, forth and back; back among real servers, nobody is one.
    pub(in crate::tui) fn heed_play(&mut self) {
        self.ui.played.take_if(|_| is_replay(self.simulation.view()));
        let (Some(before), Some((open, position))) =
            (self.ui.be_read_up_to, self.simulation.play())
        else {
            return;
        };
        self.ui.be_read_up_to = Some(position);
        let said = |from: usize, to: usize| {
            let statements = open.play.statements[from..to].iter().rev();
            statements.clone().find_map(|statement| match statement.what {
                Instruction::Be(server) => Some(server),
                _ => None,
            })
        };
        if position > before {
            if let Some(server) = said(before, position) {
                self.sit_down(server);
            }
        } else if position < before && said(position, before).is_some() {
            let server = said(0, position).flatten();
            self.ui.played = None;
            self.sit_down(server);
        }
    }
}
