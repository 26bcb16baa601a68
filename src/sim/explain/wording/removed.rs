//! Words the entries that an event really removed. With a rule off, `Event::Truncated` also lists entries that are put
//! back, and the events for a crash or a snapshot list none.

use super::Circumstances;
use super::names::{Naming, name_commands};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Entry, RaftLog};
use crate::raft::node::event::words::{Wording, entries, joined};
use crate::raft::node::{Event, RuleName};
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::removals::{Removal, RemovalCause};
use crate::sim::explain::facts::conflict::partition_point;

/// The most removed entries that a sentence lists by their commands.
const COMMANDS_NAMED_MAX: usize = 8;
/// The most commands that a short sentence names, and the most characters that they take with their indexes.
const BRIEF_NAMES_MAX: usize = 4;
const BRIEF_CHARS_MAX: usize = 40;

/// Entries that one server deleted or lost at one moment.
#[derive(Clone, Copy)]
pub(crate) struct Deletion<'a> {
    pub(crate) server: NodeId,
    pub(crate) first: Entry<'a>,
    pub(crate) last: Index,
    pub(crate) removal: &'a Removal,
    run: &'a dyn Circumstances,
}

impl<'a> Deletion<'a> {
    /// The entries that an event removed from a log, other than by compaction.
    pub(crate) fn by_event(run: &'a dyn Circumstances, event: &ClusterEvent) -> Option<Self> {
        Self::new(run, event.node?, removal_by(event, run)?)
    }

    /// Returns `None` if a snapshot covers all of the removed entries, because that is only compaction.
    pub(crate) fn new(
        run: &'a dyn Circumstances,
        server: NodeId,
        removal: &'a Removal,
    ) -> Option<Self> {
        let first = first_gone(removal, run)?;
        Some(Self { server, first, last: removal.entries.last_index(), removal, run })
    }

    pub(crate) fn entry(&self, index: Index) -> Option<Entry<'a>> {
        if index < self.first.index { None } else { self.removal.entries.entry(index) }
    }

    /// Like [`Self::entry`], but includes the committed entries that the leader's snapshot replaced at the same time.
    pub(crate) fn former_entry(&self, index: Index) -> Option<Entry<'a>> {
        self.removal.entries.entry(index)
    }

    pub(crate) fn is_single(&self) -> bool {
        self.first.index == self.last
    }

    pub(crate) fn is_loss(&self) -> bool {
        self.removal.is_loss()
    }

    /// `deleted` or `lost`.
    pub(crate) fn verb(&self) -> &'static str {
        if self.is_loss() { "lost" } else { "deleted" }
    }

    /// `#2` or `#2-4`.
    pub(crate) fn range(&self) -> String {
        entries(self.first.index, self.last)
    }

    /// Names up to `names_max` of the entries: `x=1, y=2 and 5 more`. Returns `None` if no client wrote any of them.
    pub(crate) fn commands(&self, names_max: usize) -> Option<String> {
        name_commands(self.run, &self.removal.entries, self.first.index, names_max)
    }

    /// `x=1 and y=2 (#2-3)`, or just the indexes.
    pub(crate) fn described(&self) -> String {
        describe_suffix(self.run, &self.removal.entries, self.first.index)
    }

    /// `x=5 (#2, term 1)`, `#2 (term 1)` or `#2-9`.
    pub(crate) fn named_with_term(&self, wording: Wording) -> String {
        let commands = self.commands(COMMANDS_NAMED_MAX);
        let has_one_term = self.first.term == self.removal.entries.last().term;
        let term =
            (has_one_term && (commands.is_some() || self.is_single())).then_some(self.first.term);
        name_entries(commands, &wording.entries(self.first.index, self.last), term)
    }

    /// Says that `servers` removed these entries, and that some of them lost their snapshots too.
    pub(crate) fn report(
        &self,
        servers: NodeSet,
        without_snapshot: NodeSet,
        naming: Naming,
    ) -> Vec<String> {
        let name = if naming == Naming::Commands { self.described() } else { self.range() };
        let mut sentences = vec![format!("{} {} {name}.", joined(servers), self.verb())];
        if !without_snapshot.is_empty() {
            sentences.push(format!(
                "{} also lost a snapshot of all earlier entries.",
                joined(without_snapshot)
            ));
        }
        sentences
    }

    /// Whether none of the entries has been committed so far. Entries commit in order, so checking the first is enough.
    pub(crate) fn was_never_committed(&self) -> bool {
        self.run.is_safe() && self.run.is_uncommitted(self.first.position())
    }

    /// The warning that the server has deleted a committed entry, as a clause.
    pub(crate) fn committed_clause(&self) -> Option<String> {
        let is_committed = self.run.is_committed_by(self.first.position(), self.removal.term);
        (is_committed && !self.is_loss()).then(|| {
            format!("the deleted #{} was committed, so this must never happen", self.first.index)
        })
    }

    /// Why the entries are gone, as a clause.
    pub(crate) fn reason(&self) -> String {
        self.reasons().join(", and ")
    }

    /// The parts of the reason, most important first.
    pub(crate) fn reasons(&self) -> Vec<String> {
        let (subject, object) =
            if self.is_single() { ("it was", "it") } else { ("they were", "them") };
        let cause = match self.removal.cause {
            RemovalCause::Unsynced => {
                return vec![format!("{subject} not on disk yet at the crash")];
            }
            RemovalCause::DiskFault => return vec![format!("the disk did not keep {object}")],
            RemovalCause::RuleOff => "a rule of Raft was switched off".to_owned(),
            RemovalCause::Snapshot(_) => "the leader's snapshot replaced the log".to_owned(),
            RemovalCause::Conflict => format!("the leader's #{} was different", self.first.index),
        };
        if let Some(warning) = self.committed_clause() {
            vec![warning, cause]
        } else if self.was_never_committed() {
            // That makes the deletion harmless, but is not its cause: the server cannot know it.
            vec![cause, format!("the old {}", self.never_committed_clause())]
        } else {
            vec![cause]
        }
    }

    /// `#2-3 were never committed`.
    pub(crate) fn never_committed_clause(&self) -> String {
        format!(
            "{} {} never committed",
            self.range(),
            if self.is_single() { "was" } else { "were" }
        )
    }
}

/// Describes the entries of a log from `first` on, briefly enough for a sentence: `x=1 and y=2 (#2-3)`, or just the indexes.
pub(crate) fn describe_suffix(run: &dyn Circumstances, log: &RaftLog, first: Index) -> String {
    let range = entries(first, log.last_index());
    let commands = |max| name_commands(run, log, first, max);
    let mut names =
        (1..=BRIEF_NAMES_MAX).rev().map(|max| name_entries(commands(max), &range, None));
    names.find(|name| name.chars().count() <= BRIEF_CHARS_MAX).unwrap_or(range)
}

fn name_entries(commands: Option<String>, range: &str, term: Option<Term>) -> String {
    match (commands, term) {
        (Some(commands), Some(term)) => format!("{commands} ({range}, term {term})"),
        (Some(commands), None) => format!("{commands} ({range})"),
        (None, Some(term)) => format!("{range} (term {term})"),
        (None, None) => range.to_owned(),
    }
}

fn removal_by<'a>(event: &ClusterEvent, run: &'a dyn Circumstances) -> Option<&'a Removal> {
    run.cluster()?.node(event.node?)?.removals()?.by_event(event.id)
}

/// The first and the last index that an `Event::Truncated` deleted. Returns `None` for any other event.
pub(crate) fn truncated_range(
    event: &ClusterEvent,
    run: &dyn Circumstances,
) -> Option<(Index, Index)> {
    let Fact::Node(Event::Truncated { from, last, .. }) = event.fact else { return None };
    Some(match removal_by(event, run) {
        Some(removal) => (from, removal.entries.last_index()),
        // Only the conflicting entry is certain to be gone.
        None if event.off == Some(RuleName::ConflictRemovesSuffix) => (from, from),
        None => (from, last),
    })
}

/// The first entry that is gone for good. Returns `None` if a snapshot covers them all, which is only compaction.
fn first_gone<'a>(removal: &'a Removal, run: &dyn Circumstances) -> Option<Entry<'a>> {
    let log = &removal.entries;
    let RemovalCause::Snapshot(covered) = removal.cause else { return log.iter().next() };
    // The committed entries are a prefix of the log, so a binary search finds their end.
    let may_be_committed =
        |index| log.entry(Index(index)).is_none_or(|entry| !run.is_uncommitted(entry.position()));
    let indexes = log.first_index().0..covered.min(log.last_index()).next().0;
    log.entry(Index(partition_point(indexes, may_be_committed)))
}

/// `deletes x=5 (#2, term 1)`, `loses #2 (term 1)` or `deletes #2-9`. Returns `None` if the event removed nothing.
pub(super) fn phrase(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
) -> Option<String> {
    let Some(deletion) = Deletion::by_event(run, event) else {
        let (first, last) = truncated_range(event, run)?;
        return Some(format!("delete{} {}", wording.s, wording.entries(first, last)));
    };
    let verb = if deletion.is_loss() { "lose" } else { "delete" };
    let mut name = deletion.named_with_term(wording);
    if deletion.committed_clause().is_some() {
        name = if deletion.is_single() {
            format!("the committed {name}")
        } else {
            format!("{name}, including the committed #{}", deletion.first.index)
        };
    }
    Some(format!("{verb}{} {name}", wording.s))
}
