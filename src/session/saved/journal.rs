//! A session (`--last`): a run that is written down while it is done. Makes text only; `tui::terminal::run_files`
//! writes the file, and [`super::restore`] reads it.
//!
//! The text is a play, branch by branch. Here a person let s1 start an election, passed a tick, undid that, and crashed s2:
//!
//! ```text
//! cluster 5
//! seed 1
//! behaviour 2
//! #: done
//! reset counters
//! elect s1
//! tick
//! back step 2
//! crash s2
//! #: here 8 8 03c9695a7105be33 0 1
//! #: eye s2 newest Servers and logs
//! ```
//!
//! `back step N` goes to the moment after the Nth step that the text does, so whatever is done adds to the end. Only the
//! last lines are overwritten: the newest statement, which can still grow (`tick 7`, then `tick 8`), where the person is,
//! and what they look at. [`super::session_line`] has the format of each line.

use super::folding::within_bounds;
use super::repeating;
use super::saving::statement;
use super::session_line::{FIRST, Here, Line};
use crate::cluster::Action;
use crate::history::tree::{Done, Stand, Tree};
use crate::history::{BranchId, History, Moment, Remark};
use crate::play::print::{header_text, saved_header, statement_text};
use crate::play::statement::Instruction;
use crate::session::simulation::Simulation;
use crate::text::visible;
use std::fmt::Write;
use std::sync::Arc;

/// What such a text is known by.
pub const MAGIC: &str = "# Written by granary-tui while it was done.";

/// What stands behind that: help for people.
const HELP: &str = "\
`granary-tui THIS-FILE` goes on where it was left, and `granary-tui --last`
# where the newest such run was left. It is a play: `granary-tui run` runs it, `--at start` tells it from its start.
";

/// What to write to the file of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Change {
    Whole(String),
    /// From this byte on, in place of whatever stood there.
    Tail {
        from: usize,
        /// What stands there now, to the end.
        text: String,
    },
}

/// What is written of a run.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// The file that it is written to, by the number that its writer has given.
    pub file: Option<usize>,
    written: Option<Written>,
    /// Instead of a run, the folder of real servers that has it.
    folder: Option<String>,
    /// The run was opened from a file. Only once something is done is it written again, all of it to a new file, and
    /// the old one stays as it was.
    is_elsewhere: bool,
}

/// What stands in lines that do not change any more, and the last ones, which do.
#[derive(Clone, Debug)]
struct Written {
    bytes: usize,
    lines: Lines,
    tail: String,
    saved_focus: String,
}

/// Where the statements of a text lead.
#[derive(Clone, Debug, Default)]
struct Lines {
    text: String,
    numbers: Numbers,
    /// How many steps of the path of each branch stand there, and how the run stood after them.
    ends: Vec<(u64, Stand)>,
    remarks_written: usize,
}

/// The steps of a text, counted through from its first statement, and the moments of a history that they lead to.
#[derive(Clone, Debug)]
pub(super) struct Numbers {
    /// The number of the last step before a stretch of statements, and the moment at which that begins.
    stretches: Vec<(u64, Moment)>,
    /// Where the statements so far lead.
    here: Moment,
}

impl Default for Numbers {
    fn default() -> Self {
        // The first statement is the text's own.
        Self { stretches: vec![(1, Moment::default())], here: Moment::default() }
    }
}

impl Numbers {
    fn last(&self) -> u64 {
        let (before, from) = self.stretches[self.stretches.len() - 1];
        before + self.here.steps - from.steps
    }

    /// The statements so far lead to a moment now, by what they did: on this branch.
    pub(in crate::session) fn go_on(&mut self, here: Moment) {
        let last = self.stretches.len() - 1;
        self.stretches[last].1.branch = here.branch;
        self.here = here;
    }

    /// They lead there by going there. A stretch in which nothing was done is none.
    pub(super) fn jump(&mut self, to: Moment) {
        let last = self.last();
        self.stretches.pop_if(|(before, _)| *before == last);
        self.stretches.push((last, to));
        self.here = to;
    }

    /// The moment after a step.
    pub(in crate::session) fn moment(&self, number: u64) -> Option<Moment> {
        let place = self.stretches.partition_point(|(before, _)| *before < number);
        let Some((before, from)) = place.checked_sub(1).map(|place| self.stretches[place]) else {
            return Some(Moment::default());
        };
        let end = self.stretches.get(place).map_or(self.last(), |next| next.0);
        (number <= end).then_some(Moment { steps: from.steps + number - before, ..from })
    }

    /// The step that leads to a moment.
    fn number(&self, moment: Moment, tree: &Tree) -> Option<u64> {
        let mut end = self.last();
        for (before, from) in self.stretches.iter().rev() {
            let is_in = (from.steps + 1..=from.steps + end - before).contains(&moment.steps);
            if is_in && tree.passes(from.branch, moment) {
                return Some(before + moment.steps - from.steps);
            }
            end = *before;
        }
        None
    }
}

impl Simulation {
    /// What is to be written down since the last call; `None` where nothing has changed, or nothing was ever done.
    pub fn write_down(&mut self) -> Option<Change> {
        let mut journal = std::mem::take(&mut self.journal);
        let change = journal.next(self);
        self.journal = journal;
        change
    }

    /// What was done so far stands in the file from which it was opened.
    pub(in crate::session) fn mark_as_written(&mut self) {
        self.journal.forget();
        let _ = self.write_down();
        // Where nothing was done yet, there is no file either.
        self.journal.is_elsewhere = self.journal.written.is_some();
    }
}

/// The folder of real servers, where the text only names one: their records are the run.
pub fn folder_of_servers(text: &str) -> Option<&str> {
    let mut rest = text.strip_prefix(MAGIC)?.split_once('\n')?.1;
    while rest.starts_with("# ") {
        rest = rest.split_once('\n')?.1;
    }
    match Line::read(rest.strip_suffix('\n')?) {
        Line::Servers(folder) => Some(folder),
        _ => None,
    }
}

/// All of a run as such a text, whether it is written down elsewhere or not.
pub fn whole_text(simulation: &Simulation) -> String {
    let mut lines = Lines { text: header(simulation), ..Lines::default() };
    lines.write_all(simulation);
    lines.line(Line::Focus(&simulation.saved_focus));
    lines.text
}

impl Journal {
    /// What was written so far is gone: next comes the whole text.
    pub fn forget(&mut self) {
        (self.written, self.folder, self.is_elsewhere) = (None, None, false);
    }

    fn next(&mut self, simulation: &Simulation) -> Option<Change> {
        let folder = simulation.folder_of_servers();
        if folder.is_some() && folder == self.folder.as_deref() {
            return None;
        }
        if folder.is_some() || self.folder.is_some() {
            self.forget();
        }
        if let Some(folder) = folder {
            self.folder = Some(folder.to_owned());
            return Some(Change::Whole(format!("{MAGIC} {HELP}{}\n", Line::Servers(folder))));
        }
        let tree = simulation.history.tree();
        if simulation.is_opening() || (self.written.is_none() && tree.is_blank()) {
            return None;
        }
        let (mut lines, before) = match &mut self.written {
            Some(written) => (written.lines.clone(), Some(written)),
            None => (Lines { text: header(simulation), ..Lines::default() }, None),
        };
        lines.write(simulation, true);
        let mut text = std::mem::take(&mut lines.text);
        let mut last = lines.clone();
        last.write_all(simulation);
        let (tail, saved_focus) = (last.text, simulation.saved_focus.clone());
        let from = before.as_ref().map(|written| written.bytes);
        if let Some(written) = before {
            // To look around in a run that was opened from a file is no reason to write another.
            let has_looked = !self.is_elsewhere && written.saved_focus != saved_focus;
            if text.is_empty() && tail == written.tail && !has_looked {
                return None;
            }
            if self.is_elsewhere {
                self.forget();
                return self.next(simulation);
            }
        }
        let bytes = from.unwrap_or_default() + text.len();
        let _ = writeln!(text, "{tail}{}", Line::Focus(&saved_focus));
        self.written = Some(Written { bytes, lines, tail, saved_focus });
        Some(match from {
            None => Change::Whole(text),
            Some(from) => Change::Tail { from, text },
        })
    }
}

impl Lines {
    /// Writes what is not written yet. `only_closed`: without the last instruction, if it can still grow.
    fn write(&mut self, simulation: &Simulation, only_closed: bool) {
        let (history, tree) = (&simulation.history, simulation.history.tree());
        let here = history.here();
        for branch in (0..tree.branch_count()).map(BranchId) {
            let fork = tree.fork(branch).map_or(0, |fork| fork.steps);
            let (from, len) = (self.end(branch).max(fork), tree.len(branch));
            let may_go_on = branch == here.branch && !history.has_future();
            for mut done in tree.path(branch, from, len) {
                if done.end == len && may_go_on && (only_closed || history.is_busy()) {
                    break;
                }
                if done.start < self.end(branch) {
                    // Later ticks have become one record with those that are written: only they are new.
                    (done.start, done.from) = self.ends[branch.0];
                    (done.joined, done.takes_over) = (!done.is_by_tick, false);
                }
                self.tell(history, false);
                self.record(&done, branch, simulation);
            }
        }
        self.tell(history, true);
    }

    /// Writes all the rest, and where the person is.
    fn write_all(&mut self, simulation: &Simulation) {
        let (history, tree) = (&simulation.history, simulation.history.tree());
        self.write(simulation, false);
        let here = history.here();
        let end = history.end_of(here.branch);
        let is_new = history.is_busy() && !history.has_future();
        if is_new {
            self.under_way(simulation);
        } else {
            self.go(here, tree);
        }
        let number = |moment| self.numbers.number(moment, tree).unwrap_or_default();
        let (hash, lost) = (simulation.view().trace_hash().0, simulation.feed().lost().len());
        let (at, on) = if is_new { (self.numbers.last(), 0) } else { (number(here), number(end)) };
        let left: Vec<_> = history.started_over_at().iter().map(|end| number(*end)).collect();
        let retold = simulation.story.retold.as_ref().map(|retold| number(retold.end));
        for end in left {
            self.line(Line::Left(end));
        }
        if let Some(end) = retold {
            self.line(Line::Retold(end));
        }
        let hash = if is_new { 0 } else { hash };
        self.line(Line::Here(Here { at, on, hash, position: simulation.story.position(), lost }));
    }

    fn line(&mut self, line: Line<'_>) {
        let _ = writeln!(self.text, "{line}");
    }

    /// How far the path of a branch is written.
    fn end(&self, branch: BranchId) -> u64 {
        self.ends.get(branch.0).map_or(0, |(steps, _)| *steps)
    }

    /// Leads to a moment, if the statements so far do not.
    fn go(&mut self, to: Moment, tree: &Tree) {
        let here = self.numbers.here;
        if here.steps != to.steps || !tree.passes(to.branch, here) {
            let number = self.numbers.number(to, tree).unwrap_or_default();
            self.line(Line::BackTo(number));
            self.numbers.jump(to);
        } else if here.branch != to.branch {
            self.numbers.jump(to);
        }
    }

    /// Writes the next remarks; `anywhere`: also where the statements so far do not lead.
    fn tell(&mut self, history: &History, anywhere: bool) {
        let tree = history.tree();
        while let Some((moment, what)) = history.remarks().get(self.remarks_written) {
            let here = self.numbers.here;
            let is_here = here.steps == moment.steps && tree.passes(here.branch, *moment);
            let is_written = moment.steps <= self.end(tree.owner(*moment).branch);
            if !(is_here || anywhere && is_written) {
                return;
            }
            self.go(*moment, tree);
            match what {
                Remark::Name(name) => match statement(Instruction::Mark(Arc::clone(name))) {
                    Some(mark) => self.line(Line::Statement(&mark)),
                    None => self.line(Line::Mark(name)),
                },
                Remark::Note(text) => {
                    let note = statement(Instruction::Note(Arc::clone(text).into()));
                    self.line(Line::Statement(&note.unwrap_or_default()));
                }
                Remark::Played(position) => self.line(Line::Played(*position)),
            }
            self.remarks_written += 1;
        }
    }

    fn record(&mut self, done: &Done<'_>, branch: BranchId, simulation: &Simulation) {
        self.go(Moment { branch, steps: done.start }, simulation.history.tree());
        let ticks = done.to.tick.0 - done.from.tick.0;
        if done.is_by_tick && ticks > 1 {
            let _ = writeln!(self.text, "repeat {ticks}: tick");
        } else {
            let spelled = simulation.history.spell(branch, done);
            let all = spelled.unwrap_or_default().into_iter().flat_map(within_bounds);
            for (place, instruction) in all.enumerate() {
                if done.joined || place > 0 {
                    self.line(Line::Joined);
                }
                if done.takes_over {
                    self.line(Line::TakesOver);
                }
                self.line(Line::Statement(&statement(instruction).unwrap_or_default()));
            }
        }
        self.numbers.go_on(Moment { branch, steps: done.end });
        self.ends.resize(self.ends.len().max(branch.0 + 1), (0, Stand::default()));
        self.ends[branch.0] = (done.end, done.to);
    }

    /// Writes the whole ticks of what is under way.
    fn under_way(&mut self, simulation: &Simulation) {
        let branch = simulation.history.here().branch;
        let Some(done) = simulation.history.tree().before(simulation.history.here()) else {
            return;
        };
        // From the middle of a tick, time first passes without another one.
        let ticks = done.to.tick.0 - done.from.tick.0;
        let ticks = ticks.saturating_sub(u64::from(done.to.is_mid_tick));
        if done.asked.passes_time() && ticks > 0 && done.start >= self.end(branch) {
            self.go(Moment { branch, steps: done.start }, simulation.history.tree());
            if done.joined {
                self.line(Line::Joined);
            }
            // These are fewer steps than were done, and how many is not known: they get no numbers.
            let ticks = statement(Instruction::act(Action::Tick(ticks))).unwrap_or_default();
            self.line(Line::Statement(&ticks));
        }
    }
}

/// What a text begins with: the play that was open, and the set-up.
fn header(simulation: &Simulation) -> String {
    let mut text = format!("{MAGIC} {HELP}");
    if let Some((open, _)) = simulation.play() {
        let _ = writeln!(text, "{}", Line::Play(&visible(&open.name)));
        let play = &open.play;
        let header = header_text(play.title.as_deref(), play.about.as_deref(), &play.setup);
        let statements = play.statements.iter().map(statement_text).collect::<Vec<_>>();
        for line in (header + &repeating::lines(&statements)).lines() {
            let _ = writeln!(text, "{}", Line::OfPlay(line));
        }
    }
    text += &saved_header(None, None, simulation.setup());
    let _ = writeln!(text, "{}\n{FIRST}", Line::Done);
    text
}
