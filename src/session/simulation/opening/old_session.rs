//! Reads sessions in the old format, which has no `back step N`. That format stores the current path as plain
//! statements, and the other paths in comments above them.
//!
//! The current path is replayed first, then each other path from its fork. A moment in the middle of a statement is
//! recognised by its [`Fingerprint`]. [`super::restore`] reads the current format.

use super::restore::{initial_state, parse_statements};
use super::{OpenError, Opening, SLICE_STEPS};
use crate::raft::ids::Tick;
use crate::session::parts::feed::LostMessage;
use crate::session::parts::journal::session_line::{
    DATA_PREFIX, FIRST_STATEMENT, SessionLine, number,
};
use crate::session::parts::player::QueuedStatement;
use crate::session::simulation::Simulation;
use crate::sim::history::Moment;
use crate::sim::play::statement::Statement;
use std::collections::VecDeque;
use std::sync::Arc;

const OTHER_PATH_PREFIX: &str = "#| ";

/// An old session that is being replayed.
#[derive(Clone, Debug, Default)]
pub(in crate::session::simulation) struct OldSession {
    /// The path being replayed, and those after it.
    paths: VecDeque<OldPath>,
    /// `ends[path][n]` is the moment after the first `n` statements of that path.
    ends: Vec<Vec<Moment>>,
    /// The rest of the current line.
    statements: VecDeque<Statement>,
    /// The moments that the replay has not passed yet.
    markers: Vec<Marker>,
    started_over_at: Vec<PathPosition>,
    quit_point: Option<QuitPoint>,
    /// How many statements of the open play had begun when the session was saved.
    position: Option<usize>,
    /// How many lost messages were on the screen when the session was saved.
    lost_count: usize,
    /// The current path was started over, and is empty.
    is_blank: bool,
    /// The next line is undone together with the one before.
    undo_with_previous: bool,
}

#[derive(Clone, Debug, Default)]
struct OldPath {
    /// Where it forks from an earlier path.
    fork: PathPosition,
    lines: VecDeque<String>,
}

/// The point after the first `statements` statements of a path.
#[derive(Clone, Copy, Debug, Default)]
struct PathPosition {
    path: usize,
    statements: usize,
}

impl PathPosition {
    fn read<'a>(words: &mut impl Iterator<Item = &'a str>) -> Option<Self> {
        Some(Self { path: number(words.next())?, statements: number(words.next())? })
    }
}

/// Identifies a moment within a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Fingerprint {
    tick: Tick,
    trace_hash: u64,
    is_mid_tick: bool,
    /// The cost of the run so far, in node ticks and deliveries.
    work: u64,
}

impl Fingerprint {
    fn of(simulation: &Simulation) -> Self {
        let view = simulation.view();
        Self {
            tick: view.now(),
            trace_hash: view.trace_hash().0,
            is_mid_tick: view.is_mid_tick(),
            work: view.work(),
        }
    }
}

/// How a moment is found on the path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum MarkerKind {
    /// Right after a number of statements.
    After,
    /// Somewhere in the statements that follow, where the fingerprint matches.
    ByFingerprint,
    /// A number of steps into the next statement.
    StepsInto,
}

/// A moment to find during the replay: a named mark, or, if `name` is `None`, the moment at which the user quit.
#[derive(Clone, Debug)]
struct Marker {
    name: Option<Arc<str>>,
    kind: MarkerKind,
    /// How many statements of the path lie before it.
    statements: usize,
    /// For [`MarkerKind::StepsInto`], how many steps into the next statement it lies.
    steps: u64,
    fingerprint: Fingerprint,
}

/// The moment at which the user quit, and the lost messages that were on the screen then.
#[derive(Clone, Debug)]
struct QuitPoint {
    moment: Moment,
    lost: VecDeque<LostMessage>,
    /// Whether the replay led to the state that the session recorded.
    is_same_run: bool,
}

/// Reads an old session, ready to be replayed. `None` if the text is not one.
pub(super) fn read(text: &str) -> Option<Simulation> {
    let mut header = String::new();
    let mut play = String::new();
    let mut name = None;
    let mut session = OldSession::default();
    let mut lines = whole_lines(text);
    let mut other_paths: VecDeque<OldPath> = VecDeque::new();
    loop {
        let line = lines.next()?;
        let Some(data) = line.strip_prefix(DATA_PREFIX) else {
            if let SessionLine::PlayLine(line) = SessionLine::read(line) {
                play.extend([line, "\n"]);
            } else if let Some(line) = line.strip_prefix(OTHER_PATH_PREFIX) {
                other_paths.back_mut()?.lines.push_back(line.to_owned());
            } else {
                header.extend([line, "\n"]);
            }
            continue;
        };
        let mut words = data.split(' ');
        match words.next()? {
            "done" => break,
            "play" => name = data.split_once(' ').map(|(_, name)| name.to_owned()),
            "path" => {
                let fork = PathPosition::read(&mut words)?;
                other_paths.push_back(OldPath { fork, lines: VecDeque::new() });
            }
            "left" => session.started_over_at.push(PathPosition::read(&mut words)?),
            _ => {}
        }
    }
    let mut path = OldPath::default();
    let mut focus = "";
    // This line only ends the header.
    if lines.next()? != FIRST_STATEMENT {
        return None;
    }
    for line in lines {
        if let SessionLine::Focus(data) = SessionLine::read(line) {
            focus = data;
            continue;
        }
        let is_marker = session.try_add_marker(line).is_some();
        if !is_marker {
            path.lines.push_back(line.to_owned());
        }
    }
    let is_remark =
        |line: &String| ["#", "mark ", "note "].iter().any(|prefix| line.starts_with(prefix));
    session.is_blank = path.lines.iter().all(is_remark) && !other_paths.is_empty();
    session.paths = std::iter::once(path).chain(other_paths).collect();
    let mut simulation = initial_state(&header, name, &play)?;
    focus.clone_into(&mut simulation.saved_focus);
    session.ends.push(vec![Moment::default()]);
    simulation.opening = Some(Box::new(Opening::Old(session)));
    Some(simulation)
}

/// The lines that end in a newline.
pub(super) fn whole_lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'))
}

impl OldSession {
    pub(super) fn lines_left(&self) -> usize {
        self.paths.iter().map(|path| path.lines.len()).sum()
    }

    /// If the line locates a moment on the path, adds that to the markers. Returns `None` for any other line.
    fn try_add_marker(&mut self, line: &str) -> Option<()> {
        let data = line.strip_prefix(DATA_PREFIX)?;
        let mut words = data.split(' ');
        let (name, kind) = match words.next()? {
            "here" => match words.next()? {
                "behind" => (None, MarkerKind::After),
                "within" => (None, MarkerKind::ByFingerprint),
                "begun" => (None, MarkerKind::StepsInto),
                _ => return None,
            },
            "mark" => (Some(words.next()?.into()), MarkerKind::ByFingerprint),
            _ => return None,
        };
        let statements = number(words.next())?;
        let tick_word = words.next()?;
        let fingerprint = Fingerprint {
            tick: Tick(tick_word.trim_end_matches('+').parse().ok()?),
            is_mid_tick: tick_word.ends_with('+'),
            trace_hash: u64::from_str_radix(words.next()?, 16).ok()?,
            work: number(words.next())?,
        };
        let steps = number(words.next()).unwrap_or_default();
        if name.is_none() {
            self.position = number(words.next());
            self.lost_count = number(words.next()).unwrap_or_default();
        }
        self.markers.push(Marker { name, kind, statements, steps, fingerprint });
        Some(())
    }

    /// Replays about this many steps. Returns whether the replay is finished.
    pub(super) fn advance(
        &mut self,
        simulation: &mut Simulation,
        steps: usize,
    ) -> Result<bool, OpenError> {
        let mut budget = steps;
        while budget > 0 {
            let may_reach_marker = self.visit_markers(simulation);
            if simulation.player.is_running() {
                let steps_max = if may_reach_marker { 1 } else { SLICE_STEPS };
                simulation.work_within_budget(steps_max, &mut budget)?;
                continue;
            }
            self.record_statement_end(simulation);
            if let Some(statement) = self.statements.pop_front() {
                self.queue_statement(statement, simulation);
                budget -= 1;
            } else if let Some(path) = self.paths.front_mut() {
                let undo_with_previous = std::mem::take(&mut self.undo_with_previous);
                match path.lines.pop_front() {
                    Some(line) => self.begin_line(&line, undo_with_previous, simulation)?,
                    None => self.begin_next_path(simulation)?,
                }
            } else {
                self.finish(simulation)?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Queues a statement that was just taken from the current line.
    fn queue_statement(&mut self, statement: Statement, simulation: &mut Simulation) {
        let undo_with_previous = self.undo_with_previous;
        if self.statements.is_empty() {
            self.undo_with_previous = false;
        }
        simulation
            .player
            .queue(QueuedStatement { undo_with_previous, ..QueuedStatement::new(statement) });
    }

    /// Records that a statement ends here. Marks and notes do not count.
    fn record_statement_end(&mut self, simulation: &Simulation) {
        let here = simulation.history.here();
        if !simulation.history.is_busy()
            && let Some(ends) = self.ends.last_mut()
            && ends.last().is_some_and(|last| last.steps < here.steps)
        {
            ends.push(here);
        }
    }

    /// How many statements are done on the path, and the steps since.
    fn progress(&self, simulation: &Simulation) -> (usize, u64) {
        let ends = self.ends.last().map_or(&[][..], |ends| ends);
        let last_end_steps = ends.last().map_or(0, |end| end.steps);
        let statements_done = ends.len().saturating_sub(1);
        let steps_since = simulation.history.here().steps.saturating_sub(last_end_steps);
        (statements_done, steps_since)
    }

    /// Handles the markers at this moment. Returns whether another marker may lie within the current statement.
    fn visit_markers(&mut self, simulation: &mut Simulation) -> bool {
        if !simulation.player.is_running() {
            self.record_statement_end(simulation);
        }
        let (statements, steps) = self.progress(simulation);
        let is_here = |marker: &mut Marker| match marker.kind {
            MarkerKind::After => {
                !simulation.history.is_busy() && statements == marker.statements && steps == 0
            }
            MarkerKind::ByFingerprint => {
                statements >= marker.statements && Fingerprint::of(simulation) == marker.fingerprint
            }
            MarkerKind::StepsInto => statements == marker.statements && steps == marker.steps,
        };
        let reached: Vec<_> = self.markers.extract_if(.., is_here).collect();
        for marker in reached {
            self.visit_marker(simulation, marker);
        }
        self.markers
            .iter()
            .any(|marker| marker.kind != MarkerKind::After && statements >= marker.statements)
    }

    fn visit_marker(&mut self, simulation: &mut Simulation, marker: Marker) {
        if let Some(name) = marker.name {
            simulation.mark(&name);
            return;
        }
        let is_same_run = Fingerprint::of(simulation) == marker.fingerprint;
        if marker.kind == MarkerKind::StepsInto {
            // The user quit in the middle of this statement, so drop the rest of the path.
            simulation.stop_within_tick();
            self.paths[0].lines.clear();
            self.statements.clear();
        }
        let lost = simulation.feed().lost().take(self.lost_count).cloned().collect();
        self.quit_point = Some(QuitPoint { moment: simulation.history.here(), lost, is_same_run });
    }

    /// Ends the path whose lines are all done, and goes to the fork of the next one.
    fn begin_next_path(&mut self, simulation: &mut Simulation) -> Result<(), OpenError> {
        let moment = simulation.history.here();
        // The unnamed marker is where the user quit. If it is still pending, the replay has diverged and missed it.
        // (The session of a killed program has no such marker.)
        let is_same_run = self.markers.iter().all(|marker| marker.name.is_some());
        self.markers.retain(|marker| marker.name.is_some());
        self.quit_point.get_or_insert_with(|| QuitPoint {
            moment,
            lost: VecDeque::new(),
            is_same_run,
        });
        self.paths.pop_front();
        if let Some(&OldPath { fork, .. }) = self.paths.front()
            && let Some(fork_moment) = self.moment(fork)
        {
            let shared_ends = self.ends[fork.path][..=fork.statements].to_vec();
            self.ends.push(shared_ends);
            simulation.go_to(fork_moment).map_err(OpenError::Lost)?;
        }
        Ok(())
    }

    fn begin_line(
        &mut self,
        line: &str,
        undo_with_previous: bool,
        simulation: &mut Simulation,
    ) -> Result<(), OpenError> {
        match SessionLine::read(line) {
            SessionLine::UndoWithPrevious => self.undo_with_previous = true,
            SessionLine::Played(position) => simulation.restore_play_position(position),
            _ => {
                let is_marker = self.try_add_marker(line).is_some();
                if !is_marker {
                    let statements = parse_statements(line, simulation)?;
                    simulation.names.take_from(&statements);
                    self.statements = statements.into();
                    self.undo_with_previous = undo_with_previous;
                }
            }
        }
        Ok(())
    }

    fn moment(&self, position: PathPosition) -> Option<Moment> {
        self.ends.get(position.path)?.get(position.statements).copied()
    }

    /// Goes to the moment at which the user quit.
    fn finish(&mut self, simulation: &mut Simulation) -> Result<(), OpenError> {
        let Some(QuitPoint { moment, lost, is_same_run }) = self.quit_point.take() else {
            return Ok(());
        };
        if self.is_blank {
            simulation.start_over();
        } else if moment != simulation.history.here() {
            simulation.go_to(moment).map_err(OpenError::Lost)?;
        }
        simulation.history.set_lost(lost);
        let ends = self.started_over_at.iter().filter_map(|end| self.moment(*end)).collect();
        simulation.history.put_started_over_at(ends);
        if let Some(position) = self.position {
            simulation.playhead.set_position(position);
        }
        if is_same_run { Ok(()) } else { Err(OpenError::Otherwise) }
    }
}
