//! A run that was written down is done again, statement by statement, and is where it was left then.
//!
//! [`super::journal`] says how it is written. What a killed program has not written to its end is passed over.

use super::journal::Numbers;
use super::old_session::whole_lines;
use super::saving::END_OF_TICK;
use super::session_line::{FIRST, Here, Line};
use crate::cluster::Action;
use crate::history::Moment;
use crate::play::names::NamesInUse;
use crate::play::statement::{Instruction, Statement};
use crate::play::{parse_line, parse_play};
use crate::session::opening::{SLICE_STEPS, Unreached};
use crate::session::player::Queued;
use crate::session::simulation::{OpenPlay, Simulation};
use std::collections::VecDeque;

/// What only texts of older versions hold.
const OLD: [&str; 4] = ["\n#: path ", "\n#: here behind ", "\n#: here within ", "\n#: here begun "];

/// What is still to be done again.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Recall {
    lines: VecDeque<String>,
    numbers: Numbers,
    /// The next line is one with what stands before it.
    is_joined: bool,
    /// Nobody asked for the next line.
    takes_over: bool,
    /// Where runs were started over.
    started_over_at: Vec<u64>,
    /// Where a saved run ended that was told.
    retold: Option<u64>,
    here: Option<Here>,
    focus: Option<String>,
}

impl Simulation {
    #[deprecated = "`from_session`"]
    pub fn recall(text: &str) -> Option<Self> {
        Self::from_session(text)
    }

    /// The run that a text of [`super::journal`] tells, with all of it still to be done: [`Simulation::open_on`] does
    /// it. `None` for a text that is none.
    pub fn from_session(text: &str) -> Option<Self> {
        if OLD.iter().any(|begin| text.contains(begin)) {
            return Self::from_old_session(text);
        }
        let mut lines = whole_lines(text);
        let (mut header, mut play, mut name) = (String::new(), String::new(), None);
        for line in lines.by_ref() {
            match Line::read(line) {
                Line::Done => break,
                Line::OfPlay(line) => play.extend([line, "\n"]),
                Line::Play(told) => name = Some(told.to_owned()),
                _ => header.extend([line, "\n"]),
            }
        }
        // It ends the header, and was never done.
        lines.next().filter(|line| *line == FIRST)?;
        let mut simulation = Self::at_start(&header, name, &play)?;
        let lines: VecDeque<_> = lines.map(str::to_owned).collect();
        simulation.open_again(Recall { lines, ..Recall::default() });
        Some(simulation)
    }

    /// Where a session begins: with its header, or with the play of this name that was open, under the header's
    /// behaviour.
    pub(super) fn at_start(header: &str, name: Option<String>, play: &str) -> Option<Self> {
        let setup = parse_play(header).ok()?.setup;
        let Some(name) = name else { return Some(Self::new(setup)) };
        let mut play = parse_play(play).ok()?;
        play.setup.rules = play.setup.rules.with_behaviour(setup.rules.behaviour());
        Some(Self::open(OpenPlay::again(name, play)))
    }
}

impl Recall {
    /// How many lines are still to be done.
    pub(in crate::session) fn lines_left(&self) -> usize {
        self.lines.len()
    }

    /// Goes on by about this many steps; tells whether that was all.
    pub(in crate::session) fn go_on(
        &mut self,
        simulation: &mut Simulation,
        steps: usize,
    ) -> Result<bool, Unreached> {
        let mut left = steps;
        while left > 0 {
            if simulation.player.is_doing() {
                simulation.work_towards(SLICE_STEPS, &mut left)?;
                continue;
            }
            self.numbers.go_on(simulation.history.here());
            let Some(line) = self.lines.pop_front() else {
                return self.end(simulation).map(|()| true);
            };
            self.do_line(&line, simulation)?;
            left -= 1;
        }
        Ok(false)
    }

    fn do_line(&mut self, line: &str, simulation: &mut Simulation) -> Result<(), Unreached> {
        match Line::read(line) {
            Line::Joined => self.is_joined = true,
            Line::TakesOver => self.takes_over = true,
            Line::Focus(words) => self.focus = Some(words.to_owned()),
            Line::Played(position) => simulation.advance_play(Some(position)),
            Line::Mark(name) => simulation.mark(name),
            Line::Left(end) => self.started_over_at.push(end),
            Line::Retold(end) => self.retold = Some(end),
            Line::Here(here) => self.here = Some(here),
            Line::BackTo(step) => {
                let moment = self.numbers.moment(step).ok_or(Unreached::Otherwise)?;
                simulation.go_to(moment).map_err(Unreached::Lost)?;
                self.numbers.jump(moment);
            }
            Line::Statement(line) => self.do_statements(line, simulation)?,
            // The header is read, and what another version tells is passed over.
            Line::Servers(_) | Line::Play(_) | Line::OfPlay(_) | Line::Done | Line::Unknown => {}
        }
        Ok(())
    }

    fn do_statements(&mut self, line: &str, simulation: &mut Simulation) -> Result<(), Unreached> {
        let joined = std::mem::take(&mut self.is_joined);
        let takes_over = std::mem::take(&mut self.takes_over);
        let statements = read(line, simulation)?;
        simulation.take_names(&statements);
        for statement in statements {
            if let Instruction::Mark(name) = &statement.what {
                // No action: what the last one lost is still looked at.
                simulation.mark(name);
                continue;
            }
            simulation.player.queue(Queued { joined, takes_over, ..Queued::new(statement) });
        }
        Ok(())
    }

    /// All is done: goes to where the run was left.
    fn end(&mut self, simulation: &mut Simulation) -> Result<(), Unreached> {
        // Only now: each frame until then has noted what the eye was on.
        simulation.saved_focus = self.focus.take().unwrap_or_default();
        let Some(here) = self.here.take() else {
            return Ok(());
        };
        // Time that passed by itself is one line: only what it lost last was still looked at.
        let lost = simulation.reports.feed.lost();
        let older = lost.len().saturating_sub(here.lost);
        let lost: VecDeque<_> = lost.skip(older).cloned().collect();
        let on = self.numbers.moment(here.on).ok_or(Unreached::Otherwise)?;
        let at = self.numbers.moment(here.at).ok_or(Unreached::Otherwise)?;
        if here.is_start() {
            simulation.start_over();
        } else if here.on > 0 && simulation.history.here() != (Moment { branch: on.branch, ..at }) {
            simulation.go_to(Moment { branch: on.branch, ..at }).map_err(Unreached::Lost)?;
        }
        simulation.reports.feed.put_lost(lost);
        let ends = self.started_over_at.iter().filter_map(|end| self.numbers.moment(*end));
        simulation.history.put_started_over_at(ends.collect());
        simulation.story.put_position(here.position);
        simulation.restore_left_story();
        if let Some(end) = self.retold.and_then(|end| self.numbers.moment(end)) {
            simulation.begin_retelling(end).map_err(Unreached::Lost)?;
        }
        let is_same = here.hash == 0 || simulation.view().trace_hash().0 == here.hash;
        if is_same { Ok(()) } else { Err(Unreached::Otherwise) }
    }
}

pub(super) fn read(line: &str, simulation: &Simulation) -> Result<Vec<Statement>, Unreached> {
    if line == END_OF_TICK {
        return Ok(vec![Instruction::act(Action::Tick(0)).into()]);
    }
    let names = NamesInUse::of_servers(simulation.view().node_count() as u64);
    // A name may be given again on another path. Only where the line asks for a request by its name is it known.
    parse_line(line, simulation.setup(), &names)
        .or_else(|mistake| {
            parse_line(line, simulation.setup(), simulation.names()).map_err(|_| mistake)
        })
        .map_err(|mistake| Unreached::Failed { place: mistake.place, why: mistake.to_string() })
}
