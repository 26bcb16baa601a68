//! Checks that each server applies entries in order (§5.3, §7). Test harnesses report "apply out of order" otherwise.
//!
//! A `start` line with `next_apply` promises a line for every index and every snapshot, so any jump is a mistake. Without
//! it, a jump may pass over entries without a command, or stand for a snapshot that no line shows.

use super::accusation::Accusation;
use super::applies::ApplyLine;
use super::apply_oddities::{Oddity, OddityKind};
use super::commits::SentEntry;
use super::logs::Position;
use super::{CheckResult, TraceFacts};
use crate::judge::mistakes::Mistake;
use crate::judge::record::{Applied, Index, NameId, TraceLine};
use crate::judge::report::TraceVerdict;
use crate::sim::check::Invariant;
use std::collections::BTreeMap;

/// A line, and the state machine's last applied index after it. Unless stated otherwise, the indexes in this file use the
/// numbering of `apply` lines.
#[derive(Clone, Copy, Debug)]
struct Mark {
    index: Index,
    line: TraceLine,
    kind: MarkKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum MarkKind {
    Start,
    Restart,
    Snapshot,
    Command,
}

/// An `apply` line whose index does not directly follow the previous one.
#[derive(Clone, Copy, Debug)]
struct Jump {
    from: Mark,
    to: ApplyLine,
}

/// How far one server has applied since it started.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// Whether its `start` line has `next_apply`, which promises an `apply` line for every index.
    has_next_apply: bool,
    highest: Option<Mark>,
    latest: Option<Mark>,
    /// The last index that the server applied before its restart. It can still rise, because a thread of the old
    /// process may write `apply` lines after the new process has started.
    before_restart: Option<Index>,
    /// The highest index that could be committed when the server started, counted from 1. Its saved snapshot cannot go
    /// beyond that.
    committed_at_start: Index,
    /// The last index (counted from 1) of the latest snapshot to reach the server, and the line of its arrival.
    received_snapshot: Option<(Index, TraceLine)>,
    /// The last snapshot that it has applied with an index that is off by one.
    misnumbered_snapshot: Option<Mark>,
}

#[derive(Debug, Default)]
pub struct ApplyOrder {
    progress: BTreeMap<NameId, Progress>,
    /// The jumps over indexes that no server has applied yet, keyed by the first skipped index that no snapshot can cover.
    jumps: BTreeMap<Index, Jump>,
    /// Whether a server has skipped an index after its first apply, which suggests that this program does not write an
    /// `apply` line for every entry.
    leaves_out_entries: bool,
    /// At most one oddity of each kind.
    pub(super) oddities: BTreeMap<OddityKind, Oddity>,
}

impl TraceFacts {
    pub(super) fn start_applying(&mut self, id: NameId, is_restart: bool, next: Option<Index>) {
        let kind = if is_restart { MarkKind::Restart } else { MarkKind::Start };
        let start = Some(Mark { index: next.map_or(0, |next| next - 1), line: self.line, kind });
        let progress = self.apply_order.progress.entry(id).or_default();
        let last_applied = progress.latest.filter(|latest| !latest.is_start());
        *progress = Progress {
            has_next_apply: next.is_some(),
            highest: start,
            latest: start,
            before_restart: last_applied.map(|last| last.index).or(progress.before_restart),
            committed_at_start: self.commits.committable,
            received_snapshot: None,
            misnumbered_snapshot: None,
        };
    }

    /// Whether the `apply` line of an index, counted from 1, may come from a thread that has outlived a restart.
    pub(super) fn may_be_from_earlier_process(&self, id: NameId, index: Index) -> bool {
        self.apply_order.progress.get(&id).is_some_and(|it| index <= it.committed_at_start)
            && self.servers[&id].has_restarted()
    }

    pub(super) fn record_snapshot_arrival(&mut self, id: NameId, last_index: Index) {
        let progress = self.apply_order.progress.entry(id).or_default();
        progress.received_snapshot = Some((last_index, self.line));
    }

    pub(super) fn apply_snapshot(
        &mut self,
        id: NameId,
        index: Index,
        covers: Option<Index>,
    ) -> CheckResult {
        if let Some(covered) = covers.filter(|covered| *covered != index) {
            let offence =
                format!("applies a snapshot as #{index}, but its data ends at #{covered}");
            let verdict = self
                .verdict(id, &offence, &format!("applies a snapshot with the index #{index}"))
                .blaming([Invariant::SnapshotExact]);
            return Err(Accusation::certain(self.cite_received_snapshot(verdict, id)).into());
        }
        let mark = Mark { index, line: self.line, kind: MarkKind::Snapshot };
        if covers.is_none() {
            self.note_misnumbered_snapshot(id, mark);
        }
        self.apply_order.progress.entry(id).or_default().advance(mark);
        Ok(())
    }

    /// Notes a snapshot that is applied with an index one away from that of the request which has just delivered it. This
    /// is not a verdict, because programs differ by one in how they number snapshots in requests.
    fn note_misnumbered_snapshot(&mut self, id: NameId, mark: Mark) {
        let Some(progress) = self.apply_order.progress.get(&id) else { return };
        let Some((received, line)) = progress.received_snapshot else { return };
        let received = self.apply_index(received);
        if mark.index.abs_diff(received) == 1 && progress.latest.is_none_or(|it| it.line < line) {
            self.apply_order.progress.entry(id).or_default().misnumbered_snapshot = Some(mark);
            let text = format!(
                "{} applies a snapshot as #{}, but the one that has just reached it ends at #{received}. If a test \
                 fails, check snapshot-exact",
                self.names.of(id),
                mark.index
            );
            self.record_oddity(OddityKind::SnapshotOffByOne, text);
        }
    }

    /// If the server applied a snapshot as `index` (one-based) by an off-by-one error, blames that snapshot. This would
    /// explain why the server acts as if its log reached `index`.
    pub(super) fn blame_misnumbered_snapshot(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        index: Index,
    ) -> TraceVerdict {
        let mark =
            self.apply_order.progress.get(&id).and_then(|progress| progress.misnumbered_snapshot);
        let Some(mark) = mark.filter(|mark| mark.index == self.apply_index(index)) else {
            return verdict;
        };
        self.cite_received_snapshot(verdict, id)
            .suspecting(mark.line, self.mark_text(id, mark, false))
            .blaming([Invariant::SnapshotExact])
    }

    /// Notes an `apply` line from a crashed instance of a restarted server. That is a bug only if the old and new
    /// instances share a state machine, which the trace cannot show.
    pub(super) fn note_crashed_apply(&mut self, id: NameId, index: Index, content: Applied) {
        let has_started =
            self.apply_order.progress.get(&id).is_some_and(|progress| progress.highest.is_some());
        if !has_started || self.servers[&id].is_down {
            return;
        }
        let name = self.names.of(id);
        let applied = if matches!(content, Applied::Command(_)) { "" } else { "a snapshot up to " };
        let text = format!(
            "{name} has restarted, but applies {applied}#{index} in the instance that has crashed. If a test says \"apply \
             out of order\", stop applying once the server is killed. Check that before each entry, not once per batch"
        );
        self.record_oddity(OddityKind::AfterCrash, text);
    }

    pub(super) fn check_order(&mut self, applied: ApplyLine) -> CheckResult {
        if let Some((_, jump)) = self.apply_order.jumps.range(..=applied.index).next_back()
            && applied.index < jump.to.index
        {
            return Err(self.accuse_of_skip(*jump, applied).into());
        }
        let progress = self.apply_order.progress.entry(applied.server).or_default();
        let mark = Mark { index: applied.index, line: applied.line, kind: MarkKind::Command };
        if progress.latest.is_some_and(|latest| applied.index == latest.index + 1)
            && progress.highest.is_some_and(|highest| applied.index <= highest.index + 1)
        {
            progress.advance(mark);
            return Ok(());
        }
        let before = *progress;
        if before.is_from_old_process(applied.index) {
            progress.before_restart = Some(applied.index);
            progress.latest = Some(mark);
            return Ok(());
        }
        progress.advance(mark);
        let (Some(highest), Some(latest)) = (before.highest, before.latest) else { return Ok(()) };
        let jump = Jump { from: highest, to: applied };
        let is_jump = applied.index > highest.index + 1;
        if before.has_next_apply && (is_jump || (latest.is_start() && latest.index > 0)) {
            return Err(self.accuse_of_wrong_next(jump).into());
        }
        if is_jump {
            return self.check_jump(jump, &before);
        }
        if before.has_next_apply || latest.kind == MarkKind::Snapshot {
            return self.check_step_back(Jump { from: latest, to: applied }, before.has_next_apply);
        }
        Ok(())
    }

    /// Handles a server that has gone back to an earlier index. A state machine may ignore an index that it already
    /// has, so this is a verdict only if the command is wrong too.
    fn check_step_back(&mut self, jump: Jump, has_next_apply: bool) -> CheckResult {
        let Jump { from, to } = jump;
        let goes_back = to.index <= from.index;
        if goes_back && let Some(other) = self.line_with_other_command(to) {
            let mut accusation = self.accuse_of_wrong_next(jump);
            accusation
                .verdict
                .evidence
                .retain(|evidence| ![to.line, other.line].contains(&evidence.line));
            accusation.verdict = accusation
                .verdict
                .citing(other.line, self.apply_text(other))
                .suspecting(to.line, self.apply_text(to))
                .violating(Invariant::StateMachineSafety);
            return Err(accusation.into());
        }
        let ends_step_back =
            !goes_back && from.kind == MarkKind::Command && self.has_noted_step_back();
        if ends_step_back {
            return Ok(());
        }
        // If this line moves forwards, the step back was made earlier, by applying an old snapshot.
        let mistake = if goes_back { self.likely_mistake(jump) } else { Mistake::OldSnapshot };
        let text = format!(
            "{}, and then applies #{}. A tester that expects #{} calls that \"apply out of order\". In your code: {}",
            self.mark_text(to.server, from, has_next_apply),
            to.index,
            from.index + 1,
            mistake.advice().trim_end_matches('.')
        );
        self.record_oddity(OddityKind::GoesBack(mistake), text);
        Ok(())
    }

    /// Checks an `apply` line that skips indexes. A server may skip entries without a command, and those that a
    /// snapshot may cover.
    fn check_jump(&mut self, jump: Jump, before: &Progress) -> CheckResult {
        let Jump { from, to } = jump;
        let is_first = before.latest.is_some_and(Mark::is_start);
        if is_first && from.kind == MarkKind::Start && self.apply_order.leaves_out_entries {
            return Ok(());
        }
        // A persistent state machine continues from where it was before the restart.
        let persisted_index =
            before.before_restart.filter(|index| from.is_start() && *index < to.index);
        let reached = persisted_index.unwrap_or(from.index);
        let first_unexplained = reached.max(self.unlogged_snapshot_max(jump, before)) + 1;
        if first_unexplained < to.index {
            let mut applied = self.applies.first_lines.range(first_unexplained..to.index);
            if let Some((_, skipped)) = applied.next() {
                return Err(self.accuse_of_skip(jump, *skipped).into());
            }
            self.apply_order.jumps.entry(first_unexplained).or_insert(jump);
            if is_first {
                self.note_first_apply(to, first_unexplained);
            } else {
                self.apply_order.leaves_out_entries = true;
            }
            return Ok(());
        }
        let received = before.received_snapshot.map_or(0, |(index, _)| self.apply_index(index));
        let first_uncovered = (reached.max(received) + 1).min(to.index);
        let skips_command =
            self.applies.first_lines.range(first_uncovered..to.index).next().is_some();
        if skips_command {
            let text = format!(
                "{}, and then applies #{}, but no line shows a snapshot up to #{}. Without one, that is \"apply out of \
                 order\"",
                self.mark_text(to.server, from, false),
                to.index,
                to.index - 1
            );
            self.record_oddity(OddityKind::Jumps, text);
        }
        Ok(())
    }

    /// The highest index that a server can have reached by applying a snapshot without writing a line for it.
    fn unlogged_snapshot_max(&self, jump: Jump, before: &Progress) -> Index {
        // Programs differ by one in which index they give a snapshot.
        let sent = self.servers[&jump.to.server].sent_snapshot_max.map_or(0, |index| index + 1);
        if !jump.from.is_start() {
            return self.apply_index(sent);
        }
        let shows_whole_log = !self.commits.has_unseen_entries
            && !self.coverage.has_members
            && !self.winners.is_empty()
            && self.servers.values().all(|server| server.start.is_some());
        if shows_whole_log {
            self.apply_index(sent.max(before.committed_at_start))
        } else {
            jump.to.index
        }
    }

    /// The entry that the latest leader has at an index, with its command and the first line that sent it.
    fn sent_entry(&self, index: Index) -> Option<SentEntry> {
        let (term, _) = self.leaderships.last_key_value()?;
        let position =
            self.logs.entry(Position::of_leader(*term), self.numbering.applied(index))?;
        self.commits.sent_entry(position)
    }

    /// Whether the appends prove that an entry has a command. A term's first entry never counts, since it may be a
    /// no-op.
    fn has_command(&self, index: Index) -> bool {
        let Some(SentEntry { position, command, .. }) = self.sent_entry(index) else {
            return false;
        };
        command != 0
            && self.logs.base(position.term).is_some_and(|base| base.index + 1 != position.index)
    }

    /// Notes a server's first apply if it skips a command. No server has applied the skipped entries, so the evidence has
    /// to come from appends.
    fn note_first_apply(&mut self, to: ApplyLine, first_skipped: Index) {
        if !self.has_command(to.index - 1) {
            return;
        }
        // Appends and `apply` lines are comparable only if they have the same command at this index.
        if self.sent_entry(to.index).is_none_or(|entry| Some(entry.command) != to.command) {
            return;
        }
        let text = format!(
            "{} applies #{} first, and no snapshot can cover #{first_skipped}. Unless the entries before it are not for \
             the state machine, that is \"apply out of order\". In your code: {}",
            self.names.of(to.server),
            to.index,
            Mistake::WrongFirstIndex.advice().trim_end_matches('.')
        );
        self.record_oddity(OddityKind::FirstSkips, text);
    }

    fn accuse_of_skip(&self, jump: Jump, skipped: ApplyLine) -> Accusation {
        let id = jump.to.server;
        let index = skipped.index;
        let next = jump.to.index;
        let offence = if skipped.server == id && skipped.line > jump.to.line {
            format!("applies #{next} before #{index}")
        } else if skipped.server == id {
            format!("skips #{index}, which it has applied earlier")
        } else {
            format!("skips #{index}, which {} applies", self.names.of(skipped.server))
        };
        let verdict = self
            .jump_verdict(jump, &offence, false)
            .citing(skipped.line, format!("{} applies #{index}", self.names.of(skipped.server)));
        let event =
            format!("it applies #{index}, gets a snapshot or restarts before it applies #{next}");
        self.accuse_unless(verdict, id, &event).caused_by(self.likely_mistake(jump))
    }

    /// Accuses a server of applying a different index from the one that its state machine expects next.
    fn accuse_of_wrong_next(&self, jump: Jump) -> Accusation {
        let Jump { from, to } = jump;
        let id = to.server;
        let expected = from.index + 1;
        let moment = match from.kind {
            MarkKind::Start => " first",
            MarkKind::Restart => " first after a restart",
            MarkKind::Snapshot => " after a snapshot",
            MarkKind::Command => "",
        };
        let offence =
            format!("applies #{}{moment}, but its state machine expects #{expected}", to.index);
        let mut verdict = self.jump_verdict(jump, &offence, true);
        let received = self.apply_order.progress[&id].received_snapshot;
        if from.kind == MarkKind::Snapshot || received.is_some_and(|(_, line)| line > from.line) {
            verdict = self.cite_received_snapshot(verdict, id);
        }
        if to.index < expected {
            return Accusation::certain(verdict).caused_by(self.likely_mistake(jump));
        }
        let event = format!("it applies #{expected}, or a snapshot, before #{}", to.index);
        self.accuse_unless(verdict, id, &event).caused_by(self.likely_mistake(jump))
    }

    fn likely_mistake(&self, Jump { from, to }: Jump) -> Mistake {
        let goes_back = to.index <= from.index;
        let received = self.apply_order.progress[&to.server].received_snapshot;
        let snapshot_fills_gap = received.is_some_and(|(index, line)| {
            let index = self.apply_index(index);
            line < to.line && index > from.index && index + 1 >= to.index
        });
        match from.kind {
            _ if snapshot_fills_gap && !goes_back => Mistake::SnapshotNotApplied,
            MarkKind::Command if goes_back => Mistake::Repeats,
            MarkKind::Command => Mistake::Skips,
            MarkKind::Snapshot if to.index == from.index => Mistake::AppliesPlaceholder,
            MarkKind::Snapshot if goes_back => Mistake::OldBatchAfterSnapshot,
            MarkKind::Snapshot => Mistake::SkipsAfterSnapshot,
            _ if from.index > 0 && goes_back => Mistake::RestartIgnoresSnapshot,
            _ if from.index > 0 => Mistake::RestartSkips,
            MarkKind::Restart if !goes_back => Mistake::RestartLosesSnapshot,
            MarkKind::Start | MarkKind::Restart => Mistake::WrongFirstIndex,
        }
    }

    fn jump_verdict(&self, jump: Jump, offence: &str, has_next_apply: bool) -> TraceVerdict {
        let Jump { from, to } = jump;
        let name = self.names.of(to.server);
        self.bare_verdict(to.server, offence)
            .citing(from.line, self.mark_text(to.server, from, has_next_apply))
            .suspecting(to.line, format!("{name} applies #{} next", to.index))
            .blaming([Invariant::StateMachineSafety])
    }

    fn cite_received_snapshot(&self, verdict: TraceVerdict, id: NameId) -> TraceVerdict {
        let progress = self.apply_order.progress.get(&id);
        let Some((index, line)) = progress.and_then(|progress| progress.received_snapshot) else {
            return verdict;
        };
        let name = self.names.of(id);
        verdict
            .citing(line, format!("a snapshot up to #{} reaches {name}", self.apply_index(index)))
    }

    fn mark_text(&self, id: NameId, mark: Mark, has_next_apply: bool) -> String {
        let name = self.names.of(id);
        let index = mark.index;
        let verb = if mark.kind == MarkKind::Restart { "restarts" } else { "starts" };
        match mark.kind {
            MarkKind::Command => format!("{name} applies #{index}"),
            MarkKind::Snapshot => format!("{name} applies a snapshot up to #{index}"),
            _ if !has_next_apply => format!("{name} {verb}"),
            _ if index > 0 => format!("{name} {verb} from its saved snapshot, up to #{index}"),
            _ => format!("{name} {verb} with an empty state machine, and no saved snapshot"),
        }
    }

    /// Converts an index that counts from 1 to the numbering of `apply` lines.
    fn apply_index(&self, index: Index) -> Index {
        index - self.numbering.applied(0)
    }
}

impl Mark {
    fn is_start(self) -> bool {
        matches!(self.kind, MarkKind::Start | MarkKind::Restart)
    }
}

impl Progress {
    fn advance(&mut self, mark: Mark) {
        self.latest = Some(mark);
        if self.highest.is_none_or(|highest| mark.index > highest.index) {
            self.highest = Some(mark);
        }
    }

    /// Whether an `apply` line continues from where the server was before its restart. The old process may have written it,
    /// or the state machine may be persistent.
    fn is_from_old_process(&self, index: Index) -> bool {
        let is_next = self.highest.is_some_and(|highest| index <= highest.index + 1);
        !self.has_next_apply && !is_next && self.before_restart == Some(index - 1)
    }
}
