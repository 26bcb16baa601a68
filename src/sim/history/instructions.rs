//! Exports a branch of the history as complete instructions, so that it can be saved as text. An interrupted
//! instruction is replaced by the part of it that ran.
//!
//! For example, an interrupted `tick 10` may become `tick 3; step 2`. An interrupted flush becomes its deliveries, and
//! an interrupted action on several nodes becomes one instruction per node.

use super::history::{History, Remark};
use super::travel::{Stop, TravelError};
use super::tree::{BranchId, Moment, PathRecord};
use crate::raft::ids::Tick;
use crate::sim::cluster::action::Action;
use crate::sim::play::statement::{Instruction, Statement, Text};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A complete instruction that can be replayed.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct PathInstruction {
    pub instruction: Instruction,
    /// The clock after it.
    pub tick: Tick,
}

/// A note, a chapter or a mark, with the step count of its moment.
struct Annotation {
    steps: u64,
    instruction: Instruction,
}

impl Annotation {
    fn at_tick(self, tick: Tick) -> PathInstruction {
        PathInstruction { instruction: self.instruction, tick }
    }
}

impl History {
    /// Returns the instructions from step `from` to the present, including marks and, if `with_notes` is set, notes.
    ///
    /// With `from` = 0, running them on the same set-up leads to the present moment. A moment between two events of a
    /// tick is rounded down to just after the earlier event.
    pub fn spell_path(
        &self,
        from: u64,
        with_notes: bool,
    ) -> Result<Vec<PathInstruction>, TravelError> {
        self.instructions_with_play(from, with_notes, &[])
    }

    /// Like [`Self::spell_path`], but with notes it also restores two things from `play` that the history does not
    /// store: the `chapter` lines, and each note's `kv` option.
    pub(crate) fn instructions_with_play(
        &self,
        from: u64,
        with_notes: bool,
        play: &[Statement],
    ) -> Result<Vec<PathInstruction>, TravelError> {
        let mut annotations = self
            .annotations_on_path(with_notes, play)
            .into_iter()
            .filter(|annotation| annotation.steps >= from)
            .peekable();
        let mut path = Vec::new();
        for record in self.tree.path(self.here.branch, from, self.here.steps) {
            while let Some(annotation) = annotations.next_if(|next| next.steps <= record.start) {
                path.push(annotation.at_tick(record.from.tick));
            }
            // The present moment or an annotation may lie within the record.
            let is_split = self.here.steps < record.end
                || annotations.peek().is_some_and(|next| next.steps < record.end);
            if !is_split && let Some(instruction) = record.what() {
                path.push(PathInstruction { instruction, tick: record.to.tick });
                continue;
            }
            let end = record.end.min(self.here.steps);
            let mut exporter = RecordExporter::new(self, self.here.branch, record);
            while let Some(annotation) = annotations.next_if(|next| next.steps < end) {
                exporter.export_up_to(annotation.steps, &mut path)?;
                path.push(annotation.at_tick(exporter.tick));
            }
            exporter.export_up_to(end, &mut path)?;
        }
        append_annotations(&mut path, annotations);
        Ok(path)
    }

    /// Exports one record of a branch as complete instructions.
    pub fn spell(
        &self,
        branch: BranchId,
        record: &PathRecord<'_>,
    ) -> Result<Vec<Instruction>, TravelError> {
        if let Some(instruction) = record.what() {
            return Ok(vec![instruction]);
        }
        let mut path = Vec::new();
        RecordExporter::new(self, branch, *record).export_up_to(record.end, &mut path)?;
        Ok(path.into_iter().map(|item| item.instruction).collect())
    }

    /// All instructions begun up to the present, including the whole of the one in progress. It only reads the records,
    /// so it works even when a replay cannot be trusted.
    pub fn begun_path(&self) -> Vec<PathInstruction> {
        let mut end = self.in_progress.map_or(self.here.steps, |instruction| instruction.start);
        let unfinished = self.record_in_progress(end);
        if let Some(record) = unfinished {
            end = record.start;
        }
        let with_notes = false;
        let mut annotations = self.annotations_on_path(with_notes, &[]).into_iter().peekable();
        let mut path = Vec::new();
        for record in self.tree.path(self.here.branch, 0, end).chain(unfinished) {
            while let Some(annotation) = annotations.next_if(|next| next.steps <= record.start) {
                path.push(annotation.at_tick(record.from.tick));
            }
            let is_finished = record.start < end;
            let instruction = match record.what() {
                Some(instruction) if is_finished => instruction,
                _ => requested_instruction(&record),
            };
            path.push(PathInstruction { instruction, tick: record.to.tick });
        }
        append_annotations(&mut path, annotations);
        path
    }

    /// The marks on the current path, and optionally the notes, in step order.
    fn annotations_on_path(&self, with_notes: bool, play: &[Statement]) -> Vec<Annotation> {
        // If a name was used more than once, the latest use wins.
        let marks: BTreeSet<_> = self.marks().collect();
        let mut annotations = Vec::new();
        let is_chapter = |index: &usize| matches!(play[*index].what, Instruction::Chapter(..));
        let chapters: BTreeSet<_> = (0..play.len()).filter(is_chapter).collect();
        let mut last_chapter = None;
        for (index, (moment, remark)) in self.remarks.iter().enumerate() {
            if !self.has_passed(*moment) {
                continue;
            }
            let instruction = match remark {
                Remark::Name(name) if marks.contains(&(&**name, *moment)) => {
                    Instruction::Mark(Arc::clone(name))
                }
                Remark::Note(text) if with_notes => {
                    // If the note comes from the play, the next remark is a `Played`, which identifies the note's
                    // statement.
                    let played_statements = match self.remarks.get(index + 1) {
                        Some((_, Remark::Played(position))) => play.get(..*position),
                        _ => None,
                    };
                    let statement = played_statements.and_then(<[_]>::last);
                    let kv = statement.is_some_and(|it| is_text_with_kv(&it.what, text));
                    Instruction::Note(Text { words: Arc::clone(text), kv })
                }
                // After a `back`, the `chapter` line may have run on another branch. So emit it at the chapter's first
                // statement that ran on this branch.
                Remark::Played(position) if with_notes => {
                    let chapter = chapters.range(..*position).next_back();
                    let Some(chapter_index) = chapter.filter(|_| chapter > last_chapter) else {
                        continue;
                    };
                    last_chapter = chapter;
                    play[*chapter_index].what.clone()
                }
                _ => continue,
            };
            annotations.push(Annotation { steps: moment.steps, instruction });
        }
        annotations.sort_by_key(|annotation| annotation.steps);
        annotations
    }
}

/// Whether the instruction shows the text `words` and has the `kv` option.
fn is_text_with_kv(instruction: &Instruction, words: &str) -> bool {
    match instruction {
        Instruction::Note(text) | Instruction::Answer(text) | Instruction::Goal(_, text) => {
            text.kv && *text.words == *words
        }
        Instruction::Only(_, instruction) => is_text_with_kv(instruction, words),
        _ => false,
    }
}

/// Appends the annotations that come after the last instruction of a path.
fn append_annotations(
    path: &mut Vec<PathInstruction>,
    annotations: impl Iterator<Item = Annotation>,
) {
    let tick = path.last().map_or(Tick(0), |last| last.tick);
    path.extend(annotations.map(|annotation| annotation.at_tick(tick)));
}

/// Returns a record's instruction as it was requested. For a `tick`, the count includes later ticks that were merged
/// into the record.
fn requested_instruction(record: &PathRecord<'_>) -> Instruction {
    match &**record.asked {
        Instruction::Act { action: Action::Tick(requested_ticks), .. } => {
            let elapsed_ticks = record.to.tick.0 - record.from.tick.0;
            Instruction::act(Action::Tick(elapsed_ticks.max(*requested_ticks)))
        }
        instruction => instruction.clone(),
    }
}

/// Exports one record piece by piece.
struct RecordExporter<'a> {
    history: &'a History,
    branch: BranchId,
    record: PathRecord<'a>,
    /// The step up to which the record has been exported.
    steps: u64,
    /// The clock at that step.
    tick: Tick,
}

impl<'a> RecordExporter<'a> {
    fn new(history: &'a History, branch: BranchId, record: PathRecord<'a>) -> Self {
        Self { history, branch, record, steps: record.start, tick: record.from.tick }
    }

    /// Exports the record up to step `end`.
    fn export_up_to(
        &mut self,
        end: u64,
        path: &mut Vec<PathInstruction>,
    ) -> Result<(), TravelError> {
        let passes_time = self.record.asked.passes_time();
        if passes_time {
            self.export_whole_ticks(end, path)?;
        }
        let tree = &self.history.tree;
        let start = Moment { branch: self.branch, steps: self.steps };
        let mut replay = self.history.replay_from_keyframe(start)?;
        replay.advance_to(self.steps, tree)?;
        let mut event_count = 0;
        while replay.moment.steps < end {
            // A request name (`as NAME`) must be unique, so only the first step keeps it.
            let is_first_step = replay.moment.steps == self.record.start;
            let replayed = replay.advance(tree)?.ok_or(TravelError::NoSuchMoment)?;
            if replayed.is_stop(Stop::Event) {
                event_count += 1;
            }
            if let Some((step, _)) = replayed.step
                && let Some(action) = step.action()
            {
                let name = if is_first_step { self.record.asked.name().cloned() } else { None };
                self.tick = replay.run.view().now();
                path.push(PathInstruction {
                    instruction: Instruction::Act { action, name },
                    tick: self.tick,
                });
            }
        }
        // A partial tick without events is left out: it counts as not begun.
        if passes_time && event_count > 0 {
            self.tick = replay.run.view().now();
            let instruction = Instruction::act(Action::Step(event_count));
            path.push(PathInstruction { instruction, tick: self.tick });
        }
        self.steps = end;
        Ok(())
    }

    /// Exports the ticks that end at or before step `end`, as one instruction.
    fn export_whole_ticks(
        &mut self,
        end: u64,
        path: &mut Vec<PathInstruction>,
    ) -> Result<(), TravelError> {
        let moment = Moment { branch: self.branch, steps: end };
        if let Some(tick_end) = self.history.last_stop(moment, Stop::TickEnd)?
            && tick_end.steps > self.steps
        {
            let instruction = Instruction::act(Action::Tick(tick_end.tick.0 - self.tick.0));
            path.push(PathInstruction { instruction, tick: tick_end.tick });
            self.steps = tick_end.steps;
            self.tick = tick_end.tick;
        }
        Ok(())
    }
}
