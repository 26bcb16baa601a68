//! Serialises a session, so that `--last` can resume it. This module only produces the text:
//! `tui::frontends::terminal::session_files` writes the file, and `simulation::opening::restore` parses it.
//!
//! The text is a play, branch by branch. Here a user let s1 campaign, passed a tick, undid that, and crashed s2:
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
//! A statement such as `tick` takes several steps.
//! Steps are numbered through the whole file, and `back step N` returns to the moment after step N. So even an undo
//! only appends to the file. Only the last lines are overwritten: the newest statement, which can still grow (`tick 7`,
//! then `tick 8`), the current moment, and the focus. [`session_line`] has the format of each line.

pub(in crate::session) mod folding;
pub(in crate::session) mod repeating;
pub(in crate::session) mod session_line;

use super::history::ObservedHistory;
use super::playhead::Playhead;
use super::student::Student;
use crate::raft::text::visible;
use crate::sim::cluster::{Action, Setup};
use crate::sim::exam::Logs;
use crate::sim::history::tree::{PathRecord, RunSummary, Tree};
use crate::sim::history::{BranchId, History, Moment, Remark};
use crate::sim::play::print::{header_text, saved_header, statement_text};
use crate::sim::play::statement::{Instruction, SESSION_MAGIC};
use folding::split_large_count;
use session_line::{FIRST_STATEMENT, Here, SavedMark, SessionLine, savable, saved_statement};
use std::fmt::Write;
use std::sync::Arc;

/// The first bytes of a session.
pub const MAGIC: &str = SESSION_MAGIC;

/// The comment after [`MAGIC`], which tells a reader how to use the file.
const HELP: &str = "\
`granary-tui THIS-FILE` goes on where it was left, and `granary-tui --last`
# where the newest such run was left. It is a play: `granary-tui run` runs it, `--at start` tells it from its start.
";

/// Everything that a session's file is written from.
pub(in crate::session) struct SessionState<'a> {
    pub setup: &'a Setup,
    pub own_logs: Option<&'a Logs>,
    pub history: &'a ObservedHistory,
    pub playhead: &'a Playhead,
    pub student: &'a Student,
    /// Whether the student says that the current task cannot be done.
    pub claims_impossible: bool,
    /// Set if the file should only refer to this folder of real servers' records.
    pub folder: Option<&'a str>,
    pub is_opening: bool,
    pub focus: &'a str,
}

/// A change to the file of a session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FileChange {
    Whole(String),
    /// Replaces everything from this byte on.
    Tail {
        from: usize,
        text: String,
    },
}

/// The state of a session's file.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// The id that the front end has assigned to the session's file.
    pub file: Option<usize>,
    written: Option<WrittenText>,
    /// Set if the file only refers to this folder of real servers' records, instead of storing the run.
    folder: Option<String>,
    /// Whether the run was opened from a file. That file is never modified: the first change starts a new one.
    is_from_file: bool,
}

/// The text so far: stable lines, which are never rewritten, and a tail that can still change.
#[derive(Clone, Debug)]
struct WrittenText {
    stable_bytes: usize,
    writer: SessionWriter,
    tail: String,
    saved_focus: String,
}

/// Text being written, and the moments that its statements lead to.
#[derive(Clone, Debug, Default)]
struct SessionWriter {
    text: String,
    numbers: StepNumbers,
    /// For each branch, how many steps are written, and the state after them.
    ends: Vec<(u64, RunSummary)>,
    /// How many of the history's remarks (marks, notes and positions in the play) are written.
    remarks_written: usize,
}

/// The map between step numbers, which count through the whole text, and moments of the history.
#[derive(Clone, Debug)]
pub(in crate::session) struct StepNumbers {
    /// Never empty.
    stretches: Vec<Stretch>,
    /// For each branch, the index of its newest stretch that has steps.
    newest_stretches: Vec<Option<usize>>,
    /// The moment after the last statement.
    here: Moment,
}

/// Consecutive statements without a jump between them.
#[derive(Clone, Copy, Debug)]
struct Stretch {
    /// The number of the last step before this stretch.
    number_before: u64,
    start: Moment,
    /// The index of the previous stretch with steps on the same branch.
    previous: Option<usize>,
}

impl Default for StepNumbers {
    fn default() -> Self {
        // Step 1 is `FIRST_STATEMENT`.
        let first = Stretch { number_before: 1, start: Moment::default(), previous: None };
        Self { stretches: vec![first], newest_stretches: Vec::new(), here: Moment::default() }
    }
}

impl StepNumbers {
    /// The number of the last step so far.
    fn last(&self) -> u64 {
        let stretch = self.stretches[self.stretches.len() - 1];
        stretch.number_before + self.here.steps - stretch.start.steps
    }

    /// Records that the statements so far have led to this moment.
    pub fn advance_to(&mut self, here: Moment) {
        let last = self.stretches.len() - 1;
        self.stretches[last].start.branch = here.branch;
        self.here = here;
        self.newest_stretches.resize(self.newest_stretches.len().max(here.branch.0 + 1), None);
        let newest = &mut self.newest_stretches[here.branch.0];
        if here.steps > self.stretches[last].start.steps && *newest != Some(last) {
            self.stretches[last].previous = newest.replace(last);
        }
    }

    /// Records a jump to a moment. An empty stretch is dropped.
    pub fn jump(&mut self, to: Moment) {
        let last = self.last();
        self.stretches.pop_if(|stretch| stretch.number_before == last);
        self.stretches.push(Stretch { number_before: last, start: to, previous: None });
        self.here = to;
    }

    /// The moment after a step.
    pub fn moment(&self, number: u64) -> Option<Moment> {
        let next_index = self.stretches.partition_point(|stretch| stretch.number_before < number);
        if next_index == 0 {
            return Some(Moment::default());
        }
        if number > self.last_of(next_index - 1) {
            return None;
        }
        let Stretch { number_before, start, .. } = self.stretches[next_index - 1];
        Some(Moment { steps: start.steps + number - number_before, ..start })
    }

    /// The number of the last step of the stretch at this index.
    fn last_of(&self, index: usize) -> u64 {
        self.stretches.get(index + 1).map_or_else(|| self.last(), |next| next.number_before)
    }

    /// The number of the step that leads to a moment. A writer puts each step into a stretch of the branch that recorded it.
    fn number(&self, moment: Moment, tree: &Tree) -> Option<u64> {
        let newest = *self.newest_stretches.get(tree.owner(moment).branch.0)?;
        let mut indexes = std::iter::successors(newest, |index| self.stretches[*index].previous);
        let index = indexes.find(|index| self.stretches[*index].start.steps < moment.steps)?;
        let Stretch { number_before, start, .. } = self.stretches[index];
        Some(number_before + moment.steps - start.steps).filter(|it| *it <= self.last_of(index))
    }
}

/// If a session file only refers to a folder of real servers' records, returns that folder. A path with control
/// characters is returned as a string of the play language, with its quotes.
pub fn folder_of_servers(text: &str) -> Option<&str> {
    let mut rest = after_first_line(text.strip_prefix(MAGIC)?)?;
    while rest.starts_with("# ") {
        rest = after_first_line(rest)?;
    }
    match SessionLine::read(rest.strip_suffix('\n')?) {
        SessionLine::Servers(folder) => Some(folder),
        _ => None,
    }
}

fn after_first_line(text: &str) -> Option<&str> {
    text.split_once('\n').map(|(_, rest)| rest)
}

impl SessionState<'_> {
    /// The whole run as the text of a session.
    pub fn whole_text(&self) -> String {
        let mut writer = SessionWriter { text: header(self), ..SessionWriter::default() };
        writer.write_all(self);
        writer.write_line(SessionLine::Focus(self.focus));
        writer.text
    }
}

impl Journal {
    /// Forgets what was written, so that the next change is the whole text.
    pub fn forget(&mut self) {
        self.written = None;
        self.folder = None;
        self.is_from_file = false;
    }

    /// Records that the file from which the run was opened already has everything so far.
    pub(in crate::session) fn mark_as_written(&mut self, session: &SessionState<'_>) {
        self.forget();
        let _ = self.next_change(session);
        // A run in which nothing was done has no file.
        self.is_from_file = self.written.is_some();
    }

    /// The change since the last call; `None` if there is none, or nothing was ever done.
    pub(in crate::session) fn next_change(
        &mut self,
        session: &SessionState<'_>,
    ) -> Option<FileChange> {
        let folder = session.folder;
        if folder.is_some() && folder == self.folder.as_deref() {
            return None;
        }
        if folder.is_some() || self.folder.is_some() {
            self.forget();
        }
        if let Some(folder) = folder {
            self.folder = Some(folder.to_owned());
            return Some(FileChange::Whole(format!(
                "{MAGIC} {HELP}{}\n",
                SessionLine::Servers(folder)
            )));
        }
        let tree = session.history.tree();
        // Logs that the user has typed or edited are worth keeping, even if nothing was done with them. So is a
        // practice problem, which may have been picked at random.
        let is_blank = tree.is_blank() & session.own_logs.is_none()
            && !session.playhead.is_what_if()
            && !session.playhead.is_problem();
        // After a reload, write even an empty run, or the session file would keep the play's old version.
        let has_file = self.written.is_some() || self.file.is_some();
        if session.is_opening || (!has_file && is_blank) {
            return None;
        }
        let mut writer = match &self.written {
            Some(written) => written.writer.clone(),
            None => SessionWriter { text: header(session), ..SessionWriter::default() },
        };
        writer.write_new(session, Extent::OnlyStable);
        // The lines that have become stable since the last change.
        let mut text = std::mem::take(&mut writer.text);
        let mut tail_writer = writer.clone();
        tail_writer.write_all(session);
        let tail = tail_writer.text;
        let saved_focus = session.focus.to_owned();
        if let Some(written) = &self.written {
            // Merely looking around in a run that was opened from a file does not start a new file.
            let has_focus_changed = !self.is_from_file && written.saved_focus != saved_focus;
            if text.is_empty() && tail == written.tail && !has_focus_changed {
                return None;
            }
            if self.is_from_file {
                self.forget();
                return self.next_change(session);
            }
        }
        let old_tail_start = self.written.as_ref().map(|written| written.stable_bytes);
        let stable_bytes = old_tail_start.unwrap_or_default() + text.len();
        let _ = writeln!(text, "{tail}{}", SessionLine::Focus(&saved_focus));
        self.written = Some(WrittenText { stable_bytes, writer, tail, saved_focus });
        Some(match old_tail_start {
            None => FileChange::Whole(text),
            Some(from) => FileChange::Tail { from, text },
        })
    }
}

/// Which of the new instructions are written.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    /// All except the last instruction, if that can still grow.
    OnlyStable,
    All,
}

/// Whether the writer may emit a `back step` to reach the moment of a remark.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Jumps {
    Allowed,
    Forbidden,
}

impl SessionWriter {
    /// Writes the instructions and remarks that are not written yet, except for an instruction in progress.
    fn write_new(&mut self, session: &SessionState<'_>, extent: Extent) {
        let history = session.history;
        let tree = history.tree();
        let here = history.here();
        for branch in (0..tree.branch_count()).map(BranchId) {
            let fork_steps = tree.fork(branch).map_or(0, |fork| fork.steps);
            let from = self.written_steps(branch).max(fork_steps);
            let len = tree.len(branch);
            let may_grow = branch == here.branch && !history.has_future();
            for mut record in tree.path(branch, from, len) {
                let is_growing = may_grow && record.end == len;
                if is_growing && (extent == Extent::OnlyStable || history.is_busy()) {
                    break;
                }
                if record.start < self.written_steps(branch) {
                    // Later ticks were merged into a record that is already written: write only the new ones.
                    (record.start, record.from) = self.ends[branch.0];
                    record.joined = !record.is_by_tick;
                    record.takes_over = false;
                }
                // A remark that needs a jump holds back all later ones. A new branch begins with a jump anyway.
                let is_new_branch = record.start == fork_steps;
                self.write_remarks(
                    history,
                    if is_new_branch { Jumps::Allowed } else { Jumps::Forbidden },
                );
                self.write_record(&record, branch, session);
            }
        }
        self.write_remarks(history, Jumps::Allowed);
    }

    /// Writes everything that is left, and the current moment.
    fn write_all(&mut self, session: &SessionState<'_>) {
        let history = session.history;
        let tree = history.tree();
        self.write_new(session, Extent::All);
        let here = history.here();
        let is_unfinished = history.is_busy() && !history.has_future();
        if is_unfinished {
            self.write_unfinished_ticks(session);
        } else {
            self.write_jump(here, tree);
        }
        for end in history.started_over_at() {
            self.write_line(SessionLine::StartedOver(self.step_number(*end, tree)));
        }
        if let Some(end) = session.playhead.narrated_end() {
            self.write_line(SessionLine::NarratedEnd(self.step_number(end, tree)));
        }
        if session.claims_impossible {
            self.write_line(SessionLine::Impossible);
        }
        self.write_guesses(session);
        if let Some(mark) = self.saved_mark(history) {
            self.write_line(SessionLine::ReturnMark(mark));
        }
        let position = session.playhead.position();
        let lost_count = history.feed().lost().len();
        let line = if is_unfinished {
            Here { step: self.numbers.last(), end_step: 0, hash: 0, position, lost_count }
        } else {
            Here {
                step: self.step_number(here, tree),
                end_step: self.step_number(history.end_of(here.branch), tree),
                hash: history.view().trace_hash().0,
                position,
                lost_count,
            }
        };
        self.write_line(SessionLine::Here(line));
    }

    /// Writes the guesses in a practice problem. Those in a lesson belong to the course's progress, where a resumed
    /// session would replace newer ones.
    fn write_guesses(&mut self, session: &SessionState<'_>) {
        let student = session.student;
        for answer in student.unseen_answers() {
            self.write_line(SessionLine::Unseen(*answer));
        }
        if student.guesses().is_empty() || !session.playhead.is_problem() {
            return;
        }
        for (question, guesses) in student.guesses() {
            self.write_line(SessionLine::Guess(*question, *guesses));
        }
        if let Some(answer) = student.reply_read() {
            self.write_line(SessionLine::ReplyRead(answer));
        }
    }

    /// `None` if there is no mark, or if it is within an instruction in progress, whose steps have no numbers yet.
    fn saved_mark(&self, history: &History) -> Option<SavedMark> {
        let mark = history.return_mark()?;
        let number = |moment: Moment| match moment.steps {
            0 => Some(0),
            _ => self.numbers.number(moment, history.tree()),
        };
        Some(SavedMark {
            step: number(mark.moment())?,
            end_step: number(mark.path_end)?,
            play_position: mark.play_position,
        })
    }

    /// The number of the step that leads to a moment; 0 for the start.
    fn step_number(&self, moment: Moment, tree: &Tree) -> u64 {
        self.numbers.number(moment, tree).unwrap_or_default()
    }

    fn write_line(&mut self, line: SessionLine<'_>) {
        let _ = writeln!(self.text, "{line}");
    }

    fn write_statement(&mut self, instruction: Instruction) {
        let text = savable(instruction).as_ref().map(saved_statement).unwrap_or_default();
        self.write_line(SessionLine::Statement(&text));
    }

    /// How many steps of a branch's path have been written.
    fn written_steps(&self, branch: BranchId) -> u64 {
        self.ends.get(branch.0).map_or(0, |(steps, _)| *steps)
    }

    /// Writes a jump to a moment, unless the statements so far end there.
    fn write_jump(&mut self, to: Moment, tree: &Tree) {
        let here = self.numbers.here;
        if here.steps != to.steps || !tree.passes(to.branch, here) {
            self.write_line(SessionLine::BackTo(self.step_number(to, tree)));
            self.numbers.jump(to);
        } else if here.branch != to.branch {
            self.numbers.jump(to);
        }
    }

    /// Writes pending remarks in order. Stops at one that needs a forbidden jump, or whose step is not written yet.
    fn write_remarks(&mut self, history: &History, jumps: Jumps) {
        let tree = history.tree();
        while let Some((moment, remark)) = history.remarks().get(self.remarks_written) {
            let here = self.numbers.here;
            let is_here = here.steps == moment.steps && tree.passes(here.branch, *moment);
            let is_written = moment.steps <= self.written_steps(tree.owner(*moment).branch);
            let can_write = is_here || (jumps == Jumps::Allowed && is_written);
            if !can_write {
                return;
            }
            self.write_jump(*moment, tree);
            match remark {
                Remark::Name(name) => match savable(Instruction::Mark(Arc::clone(name))) {
                    Some(mark) => self.write_statement(mark),
                    None => self.write_line(SessionLine::Mark(name)),
                },
                Remark::Note(text) => {
                    self.write_statement(Instruction::Note(Arc::clone(text).into()));
                }
                Remark::Played(position) => self.write_line(SessionLine::Played(*position)),
            }
            self.remarks_written += 1;
        }
    }

    fn write_record(
        &mut self,
        record: &PathRecord<'_>,
        branch: BranchId,
        session: &SessionState<'_>,
    ) {
        self.write_jump(Moment { branch, steps: record.start }, session.history.tree());
        let ticks = record.to.tick.0 - record.from.tick.0;
        if record.is_by_tick && ticks > 1 {
            let _ = writeln!(self.text, "repeat {ticks}: tick");
        } else {
            let instructions = session.history.spell(branch, record).unwrap_or_default();
            for (index, instruction) in
                instructions.into_iter().flat_map(split_large_count).enumerate()
            {
                if record.joined || index > 0 {
                    self.write_line(SessionLine::UndoWithPrevious);
                }
                if record.takes_over {
                    self.write_line(SessionLine::HiddenSetup);
                }
                self.write_statement(instruction);
            }
        }
        let end = Moment { branch, steps: record.end };
        if session.history.chaos_actions().ends_at(session.history, end) {
            self.write_line(SessionLine::ByChaos);
        }
        self.numbers.advance_to(end);
        self.ends.resize(self.ends.len().max(branch.0 + 1), (0, RunSummary::default()));
        self.ends[branch.0] = (record.end, record.to);
    }

    fn write_unfinished_ticks(&mut self, session: &SessionState<'_>) {
        let branch = session.history.here().branch;
        let Some(record) = session.history.tree().before(session.history.here()) else {
            return;
        };
        let mut ticks = record.to.tick.0 - record.from.tick.0;
        // A tick that has begun and not ended does not count.
        if record.to.is_mid_tick {
            ticks = ticks.saturating_sub(1);
        }
        if record.asked.passes_time() && ticks > 0 && record.start >= self.written_steps(branch) {
            self.write_jump(Moment { branch, steps: record.start }, session.history.tree());
            if record.joined {
                self.write_line(SessionLine::UndoWithPrevious);
            }
            // How many steps these ticks took is unknown, so they get no numbers.
            self.write_statement(Instruction::act(Action::Tick(ticks)));
        }
    }
}

/// The start of a session: the open play and the setup.
fn header(session: &SessionState<'_>) -> String {
    let mut text = format!("{MAGIC} {HELP}");
    if let Some(open) = session.playhead.play() {
        let _ = writeln!(text, "{}", SessionLine::PlayName(&visible(&open.name)));
        let play = &open.play;
        let header = header_text(play.title.as_deref(), play.about.as_deref(), &play.setup);
        let statements = play.statements.iter().map(statement_text).collect::<Vec<_>>();
        for line in (header + &repeating::lines(&statements)).lines() {
            let _ = writeln!(text, "{}", SessionLine::PlayLine(line));
        }
    }
    if let Some(logs) = session.own_logs {
        let _ =
            writeln!(text, "{}", SessionLine::OwnLogs(&visible(&logs.readable_rows().join(" / "))));
    }
    text += &saved_header(None, None, session.setup);
    let _ = writeln!(text, "{}\n{FIRST_STATEMENT}", SessionLine::HeaderEnd);
    text
}
