//! Sessions as they were written before they had lines `back step N`: a path of plain statements,
//! and the others in comments above it.
//!
//! The present path is done first, then the others, each from where it leaves one that is there already. Where somebody
//! was within a statement, it is known by how it looked there. What is written now is read by [`super::restore`].

use super::restore::read;
use super::session_line::{FIRST, Line, READ_AGAIN, number};
use crate::history::Moment;
use crate::ids::Tick;
use crate::play::statement::Statement;
use crate::session::feed::LostMessage;
use crate::session::opening::{SLICE_STEPS, Unreached};
use crate::session::player::Queued;
use crate::session::simulation::Simulation;
use std::collections::VecDeque;
use std::sync::Arc;

/// What begins a line of a path that is not the present one.
const BESIDE: &str = "#| ";

/// What is still to be done again.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct OldSession {
    /// The path that is being done, and those after it.
    paths: VecDeque<Path>,
    /// Of each path, the moments after this many statements.
    ends: Vec<Vec<Moment>>,
    /// The rest of the line that is being done.
    statements: VecDeque<Statement>,
    spots: Vec<Spot>,
    started_over_at: Vec<(usize, usize)>,
    here: Option<Here>,
    /// How many statements of the open play had begun there.
    position: Option<usize>,
    /// This many messages were lost in the last action, if anybody still looked at them.
    lost: usize,
    /// The present path was started over, and nothing was done on it.
    is_blank: bool,
    /// The next line is one with what stands before it.
    is_joined: bool,
}

#[derive(Clone, Debug, Default)]
struct Path {
    /// Which path it leaves, and after how many statements.
    from: (usize, usize),
    lines: VecDeque<String>,
}

/// What a moment is known by where it lies within a line: the clock, the trace, whether a tick has begun, the work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Fingerprint(Tick, u64, bool, u64);

impl Fingerprint {
    fn of(simulation: &Simulation) -> Self {
        let view = simulation.view();
        Self(view.now(), view.trace_hash().0, view.is_mid_tick(), view.work())
    }
}

/// Whether a moment lies after a statement, somewhere in those that follow, or this many steps into the next.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Where {
    Behind,
    Within,
    Begun,
}

const PLACES: [(&str, Where); 3] =
    [("behind", Where::Behind), ("within", Where::Within), ("begun", Where::Begun)];

/// A moment to be looked out for on the present path: one with a name, or else that at which the run was left.
#[derive(Clone, Debug)]
struct Spot {
    name: Option<Arc<str>>,
    place: Where,
    statements: usize,
    steps: u64,
    fingerprint: Fingerprint,
}

/// Where the run was left, and the messages that were lost last.
#[derive(Clone, Debug)]
struct Here {
    moment: Moment,
    lost: VecDeque<LostMessage>,
    is_same: bool,
}

impl Simulation {
    /// The run that such a text tells, with all of it still to be done. `None` for a text that is none.
    pub(super) fn from_old_session(text: &str) -> Option<Self> {
        let (mut header, mut play, mut name) = (String::new(), String::new(), None);
        let mut recall = OldSession::default();
        let mut lines = whole_lines(text);
        let mut others = VecDeque::new();
        loop {
            let line = lines.next()?;
            let Some(told) = line.strip_prefix(READ_AGAIN) else {
                if let Line::OfPlay(line) = Line::read(line) {
                    play.extend([line, "\n"]);
                } else if let Some(line) = line.strip_prefix(BESIDE) {
                    others
                        .back_mut()
                        .map(|path: &mut Path| path.lines.push_back(line.to_owned()))?;
                } else {
                    header.extend([line, "\n"]);
                }
                continue;
            };
            let mut words = told.split(' ');
            match words.next()? {
                "done" => break,
                "play" => name = told.split_once(' ').map(|(_, name)| name.to_owned()),
                "path" => {
                    let from = (number(words.next())?, number(words.next())?);
                    others.push_back(Path { from, lines: VecDeque::new() });
                }
                "left" => {
                    recall.started_over_at.push((number(words.next())?, number(words.next())?));
                }
                _ => {}
            }
        }
        let mut path = Path::default();
        let mut eye = "";
        // It ends the header, and was never done.
        lines.next().filter(|line| *line == FIRST)?;
        for line in lines {
            if let Line::Focus(told) = Line::read(line) {
                eye = told;
            } else if recall.read_spot(line).is_none() {
                path.lines.push_back(line.to_owned());
            }
        }
        let is_told =
            |line: &String| ["#", "mark ", "note "].iter().any(|begin| line.starts_with(begin));
        recall.is_blank = path.lines.iter().all(is_told) && !others.is_empty();
        recall.paths = std::iter::once(path).chain(others).collect();
        let mut simulation = Self::at_start(&header, name, &play)?;
        eye.clone_into(&mut simulation.saved_focus);
        recall.ends.push(vec![Moment::default()]);
        simulation.open_old(recall);
        Some(simulation)
    }
}

/// The lines that were written to their end.
pub(super) fn whole_lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'))
}

impl OldSession {
    /// How many lines are still to be done.
    pub(in crate::session) fn lines_left(&self) -> usize {
        self.paths.iter().map(|path| path.lines.len()).sum()
    }

    /// Takes a line that tells where on the path something is; `None` for any other.
    fn read_spot(&mut self, line: &str) -> Option<()> {
        let told = line.strip_prefix(READ_AGAIN)?;
        let mut words = told.split(' ');
        let (name, place) = match words.next()? {
            "here" => {
                let word = words.next()?;
                (None, PLACES.iter().find(|(known, _)| *known == word)?.1)
            }
            "mark" => (Some(words.next()?.into()), Where::Within),
            _ => return None,
        };
        let statements = number(words.next())?;
        let tick = words.next()?;
        let hash = u64::from_str_radix(words.next()?, 16).ok()?;
        let now = Tick(number(Some(tick.trim_end_matches('+')))?);
        let fingerprint = Fingerprint(now, hash, tick.ends_with('+'), number(words.next())?);
        let steps = number(words.next()).unwrap_or_default();
        if name.is_none() {
            self.position = number(words.next());
            self.lost = number(words.next()).unwrap_or_default();
        }
        self.spots.push(Spot { name, place, statements, steps, fingerprint });
        Some(())
    }

    /// Goes on by about this many steps; tells whether that was all.
    pub(in crate::session) fn go_on(
        &mut self,
        simulation: &mut Simulation,
        steps: usize,
    ) -> Result<bool, Unreached> {
        let mut left = steps;
        while left > 0 {
            let is_watching = self.look_out(simulation);
            if simulation.player.is_doing() {
                let most = if is_watching { 1 } else { SLICE_STEPS };
                simulation.work_towards(most, &mut left)?;
            } else if self.do_next(simulation) {
                left -= 1;
            } else if !self.begin_next(simulation)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Does the next statement of a line; tells whether there is one.
    fn do_next(&mut self, simulation: &mut Simulation) -> bool {
        self.note_end(simulation);
        let next = self.statements.pop_front();
        let is_more = next.is_some();
        if let Some(statement) = next {
            let joined = self.is_joined;
            self.is_joined &= !self.statements.is_empty();
            simulation.player.queue(Queued { joined, ..Queued::new(statement) });
        }
        is_more
    }

    /// The statement that was done last has ended here. Names and notes are none.
    fn note_end(&mut self, simulation: &Simulation) {
        let here = simulation.history.here();
        if let Some(ends) = self.ends.last_mut().filter(|_| !simulation.history.is_busy())
            && ends.last().is_some_and(|last| last.steps < here.steps)
        {
            ends.push(here);
        }
    }

    /// How many statements are done on the path, and the steps since.
    fn done(&self, simulation: &Simulation) -> (usize, u64) {
        let ends = self.ends.last().map_or(&[][..], |ends| ends);
        let last = ends.last().map_or(0, |last| last.steps);
        (ends.len().saturating_sub(1), simulation.history.here().steps.saturating_sub(last))
    }

    /// Notes the spots that are here; tells whether one may come within the statement under way.
    fn look_out(&mut self, simulation: &mut Simulation) -> bool {
        if !simulation.player.is_doing() {
            self.note_end(simulation);
        }
        let done = self.done(simulation);
        let is_here = |spot: &Spot| match spot.place {
            Where::Behind => !simulation.history.is_busy() && done == (spot.statements, 0),
            Where::Within => {
                done.0 >= spot.statements && Fingerprint::of(simulation) == spot.fingerprint
            }
            Where::Begun => done == (spot.statements, spot.steps),
        };
        if self.spots.iter().any(is_here) {
            let (found, rest): (Vec<_>, Vec<_>) =
                std::mem::take(&mut self.spots).into_iter().partition(is_here);
            self.spots = rest;
            for spot in found {
                self.arrive(simulation, spot);
            }
        }
        let may_come = |spot: &Spot| spot.place != Where::Behind && done.0 >= spot.statements;
        self.spots.iter().any(may_come)
    }

    fn arrive(&mut self, simulation: &mut Simulation, spot: Spot) {
        if let Some(name) = spot.name {
            return simulation.mark(&name);
        }
        let is_same = Fingerprint::of(simulation) == spot.fingerprint;
        if spot.place == Where::Begun {
            // Nothing was done beyond.
            simulation.stop_within_tick();
            self.paths[0].lines.clear();
            self.statements.clear();
        }
        let lost = simulation.reports.feed.lost().cloned();
        let (moment, lost) = (simulation.history.here(), lost.take(self.lost).collect());
        self.here = Some(Here { moment, lost, is_same });
    }

    /// Begins the next line; tells whether there is one.
    fn begin_next(&mut self, simulation: &mut Simulation) -> Result<bool, Unreached> {
        let Some(path) = self.paths.front_mut() else {
            return self.end(simulation).map(|()| false);
        };
        let is_joined = std::mem::take(&mut self.is_joined);
        let Some(line) = path.lines.pop_front() else {
            let moment = simulation.history.here();
            // What was cut off by a killed program is not missed; but what was not found came out differently.
            let is_same = self.spots.iter().all(|spot| spot.name.is_some());
            self.spots.retain(|spot| spot.name.is_some());
            self.here.get_or_insert_with(|| Here { moment, lost: VecDeque::new(), is_same });
            self.paths.pop_front();
            let next = self.paths.front().map(|next| next.from);
            let next = next.map(|(path, statements)| {
                let ends = self.ends.get(path)?.get(..=statements)?.to_vec();
                let moment = ends.last().copied();
                self.ends.push(ends);
                moment
            });
            if let Some(Some(moment)) = next {
                simulation.go_to(moment).map_err(Unreached::Lost)?;
            }
            return Ok(true);
        };
        if let Line::Joined = Line::read(&line) {
            self.is_joined = true;
        } else if let Line::Played(position) = Line::read(&line) {
            simulation.advance_play(Some(position));
        } else if self.read_spot(&line).is_none() {
            let statements = read(&line, simulation)?;
            simulation.take_names(&statements);
            (self.statements, self.is_joined) = (statements.into(), is_joined);
        }
        Ok(true)
    }

    fn moment(&self, (path, statements): (usize, usize)) -> Option<Moment> {
        self.ends.get(path)?.get(statements).copied()
    }

    /// All is done: goes to where the run was left.
    fn end(&mut self, simulation: &mut Simulation) -> Result<(), Unreached> {
        let Some(Here { moment, lost, is_same }) = self.here.take() else {
            return Ok(());
        };
        if self.is_blank {
            simulation.start_over();
        } else if moment != simulation.history.here() {
            simulation.go_to(moment).map_err(Unreached::Lost)?;
        }
        simulation.reports.feed.put_lost(lost);
        let ends = self.started_over_at.iter().filter_map(|end| self.moment(*end)).collect();
        simulation.history.put_started_over_at(ends);
        if let Some(position) = self.position {
            simulation.story.put_position(position);
        }
        if is_same { Ok(()) } else { Err(Unreached::Otherwise) }
    }
}
