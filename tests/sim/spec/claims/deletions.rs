//! The sentences of Now about entries that must go, or have gone.

use super::super::state::Verdict;
use super::pane_text::numbers;
use super::truth::Truth;
use granary::cluster::{ClusterEvent, Fact};
use granary::history::Moment;
use granary::ids::{Index, NodeId};
use granary::log::{LogPosition, RaftLog};
use granary::node::Event;
use granary::play::Run;
use granary::session::Simulation;

pub const DELETED: &str = "sentence about a deletion";

/// Entries as a sentence describes them: `x=1 and 2 more (#2-4)`, or `#2-4`.
struct Described<'a> {
    names: &'a str,
    first: u64,
    last: u64,
}

impl<'a> Described<'a> {
    fn read(text: &'a str) -> Self {
        let (names, range) = text.rsplit_once('#').expect("it has indexes");
        let range = numbers(range);
        Self {
            names: names.trim_end_matches([' ', '(']),
            first: range[0],
            last: range[range.len() - 1],
        }
    }

    /// Each write that is named is one of these entries of the log, and the names account for all of them.
    fn check_names(&self, log: &RaftLog) -> Verdict {
        let mut count = 0;
        for name in self.names.split(", ").flat_map(|part| part.split(" and ")) {
            count += name.strip_suffix(" more").map_or(1, |more| numbers(more)[0]);
            // Names that are clipped or quoted are only counted.
            let Some((key, value)) = name.split_once('=') else { continue };
            let contains = |bytes: &[u8], text: &str| {
                text.is_empty() || bytes.windows(text.len()).any(|it| it == text.as_bytes())
            };
            let mut payloads = log.iter_from(Index(self.first)).map(|it| it.payload.as_bytes());
            let is_there = payloads.any(|bytes| contains(bytes, key) && contains(bytes, value));
            demand!(is_there || name.contains(['"', '.', '\\']), "no entry is {name}");
        }
        demand!(self.names.is_empty() || count == self.last + 1 - self.first, "it names {count}");
        Ok(())
    }
}

/// Judges which entries a text says must go, and returns the text with only the first of them: `s1's #2 must go.`
pub fn check_doomed(text: &str, run: &Run) -> Result<String, String> {
    let Some((start, rest)) = text.split_once(" must go: the terms conflict") else {
        return Ok(text.to_owned());
    };
    let (server, entries) = start.split_once("'s ").expect("it names a server");
    let entries = Described::read(entries);
    let log = run.view().node(NodeId(numbers(server)[0])).expect("it exists").log();
    demand!(entries.last == log.last_index().0, "later entries must go too");
    entries.check_names(log)?;
    Ok(format!("{server}'s #{} must go{rest}", entries.first))
}

/// Splits Now's text into the sentences about deletions, and those about the situation. Either may be empty.
pub fn split_off_past(text: &str) -> (&str, &str) {
    const REASONS: [&str; 7] = [
        "It was ",
        "They were ",
        "The leader's ",
        "The deleted ",
        "The disk ",
        "The old ",
        "A rule ",
    ];
    let is_deletion =
        |sentence: &str| sentence.contains(" deleted ") || sentence.contains(" lost ");
    let (first, rest) = text.split_once(". ").unwrap_or((text, ""));
    if !is_deletion(first) {
        ("", text)
    } else if is_deletion(rest) || REASONS.iter().any(|reason| rest.starts_with(reason)) {
        (text, "")
    } else {
        (first, rest)
    }
}

/// The entries that the event's server had before the event's step, and lacks after it.
fn removed_by(event: &ClusterEvent, simulation: &Simulation, truth: &Truth) -> Vec<LogPosition> {
    let history = simulation.history();
    let run_at = |steps| history.run_at(Moment { steps, ..history.here() }).expect("it is past");
    let all_steps: Vec<_> = (0..=history.here().steps).collect();
    let steps = all_steps.partition_point(|it| run_at(*it).view().last_event() < event.id) as u64;
    let [before, after] = [steps - 1, steps].map(|steps| {
        let server = event.node.expect("a server deletes");
        run_at(steps).view().node(server).expect("it exists").log().clone()
    });
    let positions = before.iter().map(|entry| LogPosition { index: entry.index, term: entry.term });
    // A snapshot in the same step leaves only the committed log to compare with.
    let is_removed = |it: &LogPosition| match after.term_at(it.index) {
        None if it.index < after.base().index => !truth.is_committed(*it),
        term => term != Some(it.term),
    };
    positions.filter(is_removed).collect()
}

/// Judges the first deletion that a text reports. `None` if it reports none.
pub fn check_past(text: &str, simulation: &Simulation, truth: &Truth) -> Option<Verdict> {
    let (servers, rest) = text.split_once(" deleted ").or_else(|| text.split_once(" lost "))?;
    let (entries, reason) = rest.split_once(". ").unwrap_or((rest, ""));
    let entries = Described::read(entries);
    let check_server = |server| {
        let mut own = simulation.feed().newest_first().filter(|it| it.node == Some(NodeId(server)));
        let is_cause = |event: &ClusterEvent| match event.fact {
            Fact::Node(Event::Truncated { .. }) => {
                let removed = removed_by(event, simulation, truth);
                let range = removed.first().zip(removed.last());
                range.is_some_and(|(first, last)| {
                    (first.index.0, last.index.0) == (entries.first, entries.last)
                        && !(truth.is_committed(*first) && reason.contains("never committed"))
                })
            }
            Fact::Node(Event::Installed { .. }) => reason.is_empty() || reason.contains("snapshot"),
            _ => event.fact.is_crash() && text.contains(" lost "),
        };
        demand!(own.any(is_cause), "s{server} has not lost these entries");
        Ok(())
    };
    Some(numbers(servers).into_iter().try_for_each(check_server))
}

#[test]
fn a_snapshot_is_named_as_the_cause_even_after_long_commands() {
    let coverage = super::judge_end_of(
        "cluster 3\nelect s1; settle; isolate s1; submit s1 colour=red size=9\n\
         elect s2; settle; submit s2 y=1 y=2 y=3; settle; snapshot s2; heal; settle",
    );
    assert!(coverage.has_judged(DELETED), "{coverage}");
}
