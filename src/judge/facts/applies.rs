//! Checks that servers apply only committed entries, and all apply the same command at each index (§5.3, §5.4.3).
//! [`super::apply_order`] checks the order.

use super::accusation::Accusation;
use super::commits::SentEntry;
use super::logs::Position;
use super::server::{Floor, Proof};
use super::{CheckResult, TraceFacts};
use crate::judge::mistakes::Mistake;
use crate::judge::record::{Applied, Index, NameId, Term, TraceLine, ValueHash};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;
use std::collections::BTreeMap;

/// How many causes are named for an entry that one server has stored at the wrong index.
const MISPLACED_ENTRY_CAUSES_MAX: usize = 3;

/// An `apply` line. Its index uses the trace's numbering.
#[derive(Clone, Copy, Debug)]
pub(super) struct ApplyLine {
    pub server: NameId,
    pub index: Index,
    pub command: Option<ValueHash>,
    pub line: TraceLine,
}

#[derive(Debug, Default)]
pub struct Applies {
    /// For each index, the first `apply` line that shows a command, or else the first `apply` line.
    pub(super) first_lines: BTreeMap<Index, ApplyLine>,
    /// Whether every applied command so far was that of the committed entry at its index; `None` before the first
    /// comparison.
    indexes_agree: Option<bool>,
}

impl TraceFacts {
    /// Checks an `apply` line. `index` uses the trace's numbering.
    pub(super) fn apply(
        &mut self,
        id: NameId,
        index: Index,
        content: Applied,
        has_crashed: bool,
    ) -> CheckResult {
        self.add_server(id)?;
        if has_crashed {
            self.note_crashed_apply(id, index, content);
            return Ok(());
        }
        match content {
            Applied::Snapshot { covers } => self.apply_snapshot(id, index, covers),
            Applied::Command(command) => {
                self.apply_command(ApplyLine { server: id, index, command, line: self.line })
            }
        }
    }

    fn apply_command(&mut self, applied: ApplyLine) -> CheckResult {
        self.check_committed(applied.server, applied.index)?;
        // Check the order first: a server that applies the wrong index often has the wrong command as a consequence.
        self.check_order(applied)?;
        self.raise_applied_floor(applied);
        let first = self.applies.first_lines.entry(applied.index).or_insert(applied);
        if first.command.is_none() && applied.command.is_some() {
            *first = applied;
        }
        let first = *first;
        self.check_command(applied, first)
    }

    /// Records that a server has the committed entry that it applies. It need not have saved that entry yet, so this counts
    /// only until it restarts, and only if the trace shows its restarts.
    fn raise_applied_floor(&mut self, applied: ApplyLine) {
        let ApplyLine { server: id, line, .. } = applied;
        let index = self.numbering.applied(applied.index);
        let server = &self.servers[&id];
        if index > server.applied_floor.log.index
            && server.start.is_some()
            && !self.may_be_from_earlier_process(id, index)
            && let Some(entry) = self.logs.entry(self.commits.announced, index)
            && !server.cannot_hold(entry, &self.logs)
        {
            self.server(id).applied_floor = Floor::shown(entry, line, Proof::Applied);
        }
    }

    /// Compares an applied command with the committed entry, and with `first`, the first `apply` line for the same
    /// index.
    fn check_command(&mut self, applied: ApplyLine, first: ApplyLine) -> CheckResult {
        let Some(command) = applied.command else { return Ok(()) };
        let index = self.numbering.applied(applied.index);
        let committed = self.committed_entry(index);
        let is_committed_command = committed.is_some_and(|entry| entry.command == command);
        let agrees_with_first = first.command == applied.command;
        if let Some(committed) = committed
            && !is_committed_command
            && let Some(stale) = self.commits.entry_with(index, command)
            && (!agrees_with_first || self.applies.indexes_agree == Some(true))
        {
            let mut verdict = self.stale_entry_verdict(applied, stale, committed);
            if !agrees_with_first {
                verdict = verdict.citing(first.line, self.apply_text(first));
            }
            return Err(Accusation::certain(self.blame_wrong_command(verdict)).into());
        }
        if !agrees_with_first {
            return Err(self.accuse_of_two_commands(first, applied, is_committed_command).into());
        }
        if committed.is_some() {
            let agreed_so_far = self.applies.indexes_agree != Some(false);
            self.applies.indexes_agree = Some(is_committed_command && agreed_so_far);
        }
        Ok(())
    }

    /// The entry at an index that is announced as committed, if the trace shows its command.
    fn committed_entry(&self, index: Index) -> Option<SentEntry> {
        let position = self.logs.entry(self.commits.announced, index)?;
        self.commits.sent_entry(position)
    }

    fn stale_entry_verdict(
        &self,
        applied: ApplyLine,
        stale_entry: SentEntry,
        committed_entry: SentEntry,
    ) -> TraceVerdict {
        let stale = self.numbering.entry(stale_entry.position);
        let committed = self.numbering.entry(committed_entry.position);
        let offence = format!("applies {stale}, but the committed entry is {committed}");
        let action = format!("applies {}, the command of {stale}", self.command_text(applied));
        self.verdict(applied.server, &offence, &action)
            .citing(stale_entry.line, format!("{stale} is sent for the first time"))
            .citing(committed_entry.line, format!("{committed} is sent for the first time"))
            .blaming([Rule::CommitWithinMatch, Rule::ConflictReplaced])
    }

    /// The verdict on two lines that apply different commands at one index. `is_second_right` says that the second has the
    /// committed command.
    fn accuse_of_two_commands(
        &self,
        first: ApplyLine,
        second: ApplyLine,
        is_second_right: bool,
    ) -> Accusation {
        let index = self.numbering.applied(second.index);
        let was_sent = |applied: ApplyLine| {
            applied.command.is_some_and(|command| self.commits.entry_with(index, command).is_some())
        };
        let is_first_wrong = is_second_right || (was_sent(second) && !was_sent(first));
        let (wrong, other) = if is_first_wrong { (first, second) } else { (second, first) };
        let source = if was_sent(wrong) { None } else { self.applied_elsewhere(wrong) };

        let command = self.command_text(wrong);
        let other_command = self.command_text(other);
        let rival = if other.server == wrong.server { "also" } else { self.names.of(other.server) };
        let elsewhere =
            source.map(|source| format!(", which is the command of #{},", source.index));
        let offence = format!(
            "applies {command}{} as #{}, but {rival} applies {other_command} there",
            elsewhere.unwrap_or_default(),
            wrong.index
        );
        let mut verdict =
            self.bare_verdict(wrong.server, &offence).violating(Invariant::StateMachineSafety);
        if let Some(entry) = first.command.and_then(|it| self.commits.entry_with(index, it))
            && let Some(term) = self.first_leader_without(entry.position)
        {
            verdict = self.blame_wiped_holder(verdict, entry.position, term);
        }
        if let Some(source) = source {
            verdict = verdict.citing(source.line, self.apply_text(source));
            verdict = self.cite_second_copy(verdict, wrong, source);
        }
        let committed = self.logs.entry(self.commits.announced, index);
        verdict = verdict
            .suspecting(wrong.line, self.apply_text(wrong))
            .citing(other.line, self.apply_text(other))
            .blaming(self.stale_entry_rule(wrong.server, committed))
            .blaming([Invariant::StateMachineSafety]);
        if was_sent(other) && !was_sent(wrong) && source.is_some() {
            // The leaders agree about this index, so this one server has stored the entry at the wrong index.
            verdict = verdict.blaming([Rule::ConflictReplaced]).blaming([Invariant::SnapshotExact]);
            verdict.causes.truncate(MISPLACED_ENTRY_CAUSES_MAX);
        } else {
            verdict = self.blame_wrong_command(verdict);
        }
        let has_likelier_rule = verdict.causes[0] != Invariant::StateMachineSafety.into();
        let accusation = Accusation::certain(verdict);
        match source {
            _ if has_likelier_rule => accusation,
            Some(_) => accusation.caused_by(Mistake::CommandOfOtherIndex),
            None => accusation.caused_by(Mistake::CommandOfUnknownOrigin),
        }
    }

    /// The first line that applied a different command at this line's index. `None` if an append has carried this line's
    /// command at that index.
    pub(super) fn line_with_other_command(&self, applied: ApplyLine) -> Option<ApplyLine> {
        let command = applied.command?;
        let first = *self.applies.first_lines.get(&applied.index)?;
        let was_sent =
            self.commits.entry_with(self.numbering.applied(applied.index), command).is_some();
        if was_sent || first.command? == command { None } else { Some(first) }
    }

    /// The first later term whose leader lacks an entry.
    fn first_leader_without(&self, entry: Position) -> Option<Term> {
        let mut terms = self.leaderships.range(entry.term + 1..).map(|(term, _)| *term);
        terms.find(|term| self.logs.lacks(Position::of_leader(*term), entry))
    }

    /// The rule to suspect first if a server may have had a different entry from the committed one.
    fn stale_entry_rule(&self, id: NameId, committed: Option<Position>) -> Option<Rule> {
        let committed = committed?;
        let differs = |log: &Position| {
            self.logs.entry(*log, committed.index).is_some_and(|entry| entry != committed)
        };
        // The server's log is a prefix of one of these.
        let possible_logs = &self.servers[&id].ceiling;
        if possible_logs.iter().any(differs) { Some(Rule::CommitWithinMatch) } else { None }
    }

    /// The `apply` line that has `wrong`'s command at a different index; the nearest one if there are several.
    fn applied_elsewhere(&self, wrong: ApplyLine) -> Option<ApplyLine> {
        let same_command =
            self.applies.first_lines.values().filter(|applied| applied.command == wrong.command);
        let elsewhere = same_command.filter(|applied| applied.index != wrong.index);
        elsewhere.min_by_key(|applied| applied.index.abs_diff(wrong.index)).copied()
    }

    /// Cites a repeated append that explains the wrong index, if there is one: a server that stored its entries a second
    /// time, at the end of its log, would have the command of `source` at the index of `wrong`.
    fn cite_second_copy(
        &self,
        verdict: TraceVerdict,
        wrong: ApplyLine,
        source: ApplyLine,
    ) -> TraceVerdict {
        let original = self.numbering.applied(source.index);
        let copy = self.numbering.applied(wrong.index);
        let repeat = self.servers[&wrong.server].repeats.iter().find(|repeat| {
            repeat.line < wrong.line && repeat.duplicate_index(original) == Some(copy)
        });
        let Some(repeat) = repeat else { return verdict };
        let text = format!(
            "{} accepts #{} again; stored twice, it would also be #{}",
            self.names.of(wrong.server),
            source.index,
            wrong.index
        );
        verdict.suspecting(repeat.line, text)
    }

    fn blame_wrong_command(&self, verdict: TraceVerdict) -> TraceVerdict {
        self.blame_lost_commit(verdict.blaming([Rule::CommitWithinMatch, Rule::ApplyOnlyCommitted]))
    }

    /// `n1 applies x=5 as #3`.
    pub(super) fn apply_text(&self, applied: ApplyLine) -> String {
        let name = self.names.of(applied.server);
        format!("{name} applies {} as #{}", self.command_text(applied), applied.index)
    }

    fn command_text(&self, applied: ApplyLine) -> String {
        let text = applied.command.and_then(|command| self.names.command(command));
        match text {
            Some("") => "an empty command".to_owned(),
            Some(text) => format!("`{text}`"),
            None => "a command".to_owned(),
        }
    }
}
