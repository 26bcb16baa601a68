//! The sixth question: which other log could a server have?
//!
//! A play cannot start from impossible logs, so the logs in question are the choices. All of them are drawn in the same
//! way, and the wrong ones are those that look most like the right one.

use super::choices::{Choices, Mistake, WRONG_CHOICES};
use super::draft::Draft;
use super::logs::{ENTRIES_MAX, last_shared, prefix, term_list};
use super::random::{pick, shuffled};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::{LogEnd, LogTree};

/// How many random logs the choices are picked from.
const DRAWS: usize = 400;
/// How many of them are searched for a run that produces them, and the work that each search may take.
const SEARCHES_MAX: usize = 4;
const SEARCH_WORK: u64 = 100_000;
const LESSON: &str = "log-conflict-repair";

type Log = Vec<Term>;
/// What a student can count in a log at a glance, without any rule of Raft.
type Appearance = [usize; 8];

/// Why a log cannot occur beside the others.
#[derive(Clone, Copy)]
enum Flaw {
    /// The term at this index is lower than the one before it.
    Decreases(Index),
    /// Another server has the same term at this index, but a different one before it.
    BreaksLogMatching { other: NodeId, index: Index, term: Term },
    /// A term begins at one index in this log, and at another in a log that shares no entry from that term.
    BeginsTwice { other: NodeId, term: Term, own_first: Index, others_first: Index },
}

impl Flaw {
    fn mistake(self) -> Mistake {
        let (name, refutation) = match self {
            Self::Decreases(index) => (
                "lets the terms in a log decrease",
                format!(
                    "#{index} has a lower term than #{}, but a leader has no entry from a later term than its own",
                    index.prev()
                ),
            ),
            Self::BreaksLogMatching { other, index, term } => (
                "breaks Log Matching",
                format!(
                    "{other}'s #{index} has term {term} too, so the two logs cannot differ at #{}",
                    index.prev()
                ),
            ),
            Self::BeginsTwice { other, term, own_first, others_first } => (
                "begins one term at two indexes",
                format!(
                    "Term {term} had only one leader, and {other}'s log shows that its first entry was #{others_first}, not \
                     #{own_first}"
                ),
            ),
        };
        Mistake::new(name, LESSON, refutation)
    }
}

struct Puzzle {
    /// The server whose log is replaced.
    server: NodeId,
    /// The highest term that any server has been in.
    term: Term,
    shown: Vec<Log>,
}

/// Returns `None` if no suitable logs were found for this server.
pub(super) fn question(start: &Draft, server: NodeId, rng: &mut SeededRng) -> Option<Draft> {
    let term = start.term(server);
    let shown = start.view().nodes().map(|node| start.log(node.id())).collect();
    let puzzle = Puzzle { server, term, shown };
    let mut logs: Vec<_> = (0..DRAWS).map(|_| puzzle.random_log(rng)).collect();
    logs.retain(|log| puzzle.novel_entries(log) > 0 && log.len() as u64 <= ENTRIES_MAX + 1);
    logs.sort_unstable();
    logs.dedup();
    let (right, choices) = puzzle.choose(&shuffled(rng, logs), rng)?;

    let mut draft = start.clone();
    // The fifth question has passed through the moment after one such step.
    draft.take_empty_step();
    draft.take_empty_step();
    let question = format!(
        "Suppose that only the starting log of [{server}] were different, and no server has been in a term above {term}. \
         Which of these logs could {server} have? Only one is possible."
    );
    draft.ask(&question, choices, rng);
    draft.answer(&format!(
        "[{server}] could have {right}. Its terms never decrease, and each term begins after the same entries in every log that has \
         it. Give it and the other servers' logs to `granary-tui explain --how` to see a run that produces them."
    ));
    Some(draft)
}

impl Puzzle {
    /// The beginning of a shown log, followed by a few random entries.
    fn random_log(&self, rng: &mut SeededRng) -> Log {
        let shown = pick(rng, &self.shown).expect("there are servers");
        let mut log = prefix(shown, Index(rng.range(1..=shown.len() as u64))).to_vec();
        for _ in 0..rng.range(2..=4) {
            let last = log[log.len() - 1];
            log.push(match rng.range(1..=10) {
                1 => Term(rng.range(2..=self.term.0)),
                2..=4 => last,
                _ => Term(rng.range(last.0..=self.term.0)),
            });
        }
        log
    }

    /// How many entries follow the longest beginning that a shown log shares.
    fn novel_entries(&self, log: &[Term]) -> usize {
        let shared = self.shown.iter().map(|shown| last_shared(shown, log)).max();
        log.len() - prefix(log, shared.unwrap_or_default()).len()
    }

    fn flaw(&self, log: &[Term]) -> Option<Flaw> {
        if let Some((index, _)) = (2..).zip(log.windows(2)).find(|(_, pair)| pair[1] < pair[0]) {
            return Some(Flaw::Decreases(Index(index)));
        }
        let others = self.shown.iter().enumerate().map(|(slot, log)| (NodeId::at_slot(slot), log));
        let mut others = others.filter(|(other, _)| *other != self.server);
        let broken_match = others.clone().find_map(|(other, others_log)| {
            let pairs = (1..).map(Index).zip(log.iter().zip(others_log));
            let (index, (&term, _)) =
                pairs.skip_while(|(_, (a, b))| a == b).find(|(_, (a, b))| a == b)?;
            Some(Flaw::BreaksLogMatching { other, index, term })
        });
        broken_match.or_else(|| {
            others.find_map(|(other, others_log)| {
                log.iter().find_map(|&term| {
                    let own_first = first_of(term, log)?;
                    let others_first = first_of(term, others_log).filter(|it| *it != own_first)?;
                    Some(Flaw::BeginsTwice { other, term, own_first, others_first })
                })
            })
        })
    }

    /// Whether a short search finds a run that gives the server this log, and the others theirs.
    fn can_occur(&self, log: &[Term]) -> bool {
        let mut runs: Vec<_> = self.shown.iter().map(|shown| run_ends(shown)).collect();
        runs[self.server.slot()] = run_ends(log);
        LogTree::new(&runs).is_ok_and(|tree| tree.is_found_by(self.term, SEARCH_WORK))
    }

    /// The weights balance two shortcuts: picking the longest shared beginning, and avoiding the terms of the other logs.
    fn appearance(&self, log: &[Term]) -> Appearance {
        let shared = log.len() - self.novel_entries(log);
        let last = log[log.len() - 1];
        let others = self.shown.iter().enumerate().filter(|(slot, _)| *slot != self.server.slot());
        let is_elsewhere = |term: Term| others.clone().any(|(_, other)| other.contains(&term));
        let runs = run_ends(log);
        [
            log.len(),
            5 * shared,
            runs.len(),
            log.iter().filter(|term| **term == last).count(),
            usize::from(last == self.term),
            4 * runs.iter().filter(|run| is_elsewhere(run.term)).count(),
            2 * usize::from(is_elsewhere(last)),
            usize::from(log[shared] == log[shared - 1]),
        ]
    }

    /// Picks a log that can occur, and the three flawed ones that look most like it. Returns its text, and all choices.
    fn choose(&self, logs: &[Log], rng: &mut SeededRng) -> Option<(String, Choices)> {
        let flawed =
            logs.iter().filter_map(|log| Some((log, self.flaw(log)?, self.appearance(log))));
        let flawed: Vec<_> = flawed.collect();
        // Decreasing terms are easy to see, so they are not always offered, and never twice.
        let decreasing_count = usize::from(rng.percent(20));
        // The nearest flawed logs tend to begin alike, which would make the right one stand out. Never allowing that would
        // reveal it too.
        let may_begin_alike = rng.percent(55);
        let mut sets = Vec::new();
        for right in logs.iter().filter(|log| self.flaw(log).is_none()) {
            let wanted = self.appearance(right);
            let mut nearest: Vec<_> =
                flawed.iter().map(|(log, flaw, it)| (distance(*it, wanted), *log, *flaw)).collect();
            nearest.sort_by_key(|(distance, ..)| *distance);
            let (decreasing, subtle): (Vec<_>, Vec<_>) =
                nearest.into_iter().partition(|(.., flaw)| matches!(flaw, Flaw::Decreases(_)));
            let mut wrong: Vec<_> = decreasing.into_iter().take(decreasing_count).collect();
            for (distance, log, flaw) in subtle {
                let mut shared = wrong.iter().map(|(_, other, _)| last_shared(log, other));
                if wrong.len() < WRONG_CHOICES
                    && (may_begin_alike || shared.all(|it| it <= last_shared(log, right)))
                {
                    wrong.push((distance, log, flaw));
                }
            }
            if let Ok(wrong) = <[_; WRONG_CHOICES]>::try_from(wrong) {
                sets.push((right, wrong));
            }
        }
        sets.sort_by_key(|(_, wrong)| wrong.iter().map(|(distance, ..)| distance).sum::<usize>());
        let (right, wrong) =
            sets.into_iter().take(SEARCHES_MAX).find(|(right, _)| self.can_occur(right))?;
        let right = term_list(right);
        let choices =
            Choices::new(&right, wrong.map(|(_, log, flaw)| (term_list(log), flaw.mistake())));
        Some((right, choices))
    }
}

fn distance(left: Appearance, right: Appearance) -> usize {
    left.into_iter().zip(right).map(|(left, right)| left.abs_diff(right)).sum()
}

fn first_of(term: Term, log: &[Term]) -> Option<Index> {
    (1..).zip(log).find(|(_, it)| **it == term).map(|(index, _)| Index(index))
}

/// The last entry of each run of equal terms.
fn run_ends(log: &[Term]) -> Vec<LogEnd> {
    let mut index = Index::ZERO;
    let ends = log.chunk_by(Term::eq).map(|run| {
        index = index.plus(run.len() as u64);
        LogEnd { term: run[0], index }
    });
    ends.collect()
}
