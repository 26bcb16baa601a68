//! The sixth question: which other log could a server have?
//!
//! A play cannot start from impossible logs, so the logs in question are the choices. All of them are drawn in the same
//! way, and the wrong ones are those that look most like the right one.

use super::choices::{Choices, Lesson, Mistake, WRONG_CHOICES};
use super::draft::Draft;
use super::logs::{ENTRIES_MAX, last_shared, prefix, term_list};
use super::random::{pick, shuffled};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};

/// How many random logs the choices are picked from.
const DRAWS: usize = 400;
/// How many of them are searched for a run that produces them, and the work that each search may take.
const SEARCHES_MAX: usize = 4;
const SEARCH_WORK: u64 = 100_000;

type Log = Vec<Term>;

/// What a student can count in a log at a glance, without any rule of Raft.
#[derive(Clone, Copy)]
struct Appearance {
    /// The length of the longest beginning that a shown log shares.
    shared: usize,
    /// How many of its terms are in the other servers' logs.
    used_terms: usize,
    len: usize,
    term_count: usize,
    /// How many entries have the last term.
    last_run_len: usize,
    ends_in_highest_term: bool,
    ends_in_used_term: bool,
    /// Whether the entry after the shared beginning has the same term as the one before it.
    extends_shared_term: bool,
}

impl Appearance {
    /// The features that would otherwise reveal the right log most often have the highest weights.
    fn distance(self, other: Self) -> usize {
        4 * self.len.abs_diff(other.len)
            + 4 * self.last_run_len.abs_diff(other.last_run_len)
            + 4 * usize::from(self.ends_in_used_term != other.ends_in_used_term)
            + 2 * self.shared.abs_diff(other.shared)
            + 2 * self.used_terms.abs_diff(other.used_terms)
            + self.term_count.abs_diff(other.term_count)
            + usize::from(self.ends_in_highest_term != other.ends_in_highest_term)
            + usize::from(self.extends_shared_term != other.extends_shared_term)
    }
}

/// What a wrong choice must be like. A log that can occur tends to share a longer beginning with a shown log, and to use
/// fewer of their terms, so some wrong choices must outdo the right one in these respects.
#[derive(Clone, Copy)]
enum Decoy {
    DecreasingTerms,
    LongerSharedBeginning,
    FewerUsedTerms,
    Any,
}

impl Decoy {
    fn draw(rng: &mut SeededRng) -> [Self; WRONG_CHOICES] {
        // Decreasing terms are easy to see, so they are not always offered, and never twice.
        let percents = [
            (Self::FewerUsedTerms, 65),
            (Self::LongerSharedBeginning, 80),
            (Self::DecreasingTerms, 20),
        ];
        percents.map(|(decoy, percent)| if rng.percent(percent) { decoy } else { Self::Any })
    }

    fn suits(self, wrong: &FlawedLog<'_>, right: Appearance) -> bool {
        let decreases = matches!(wrong.flaw, Flaw::Decreases(_));
        match self {
            Self::DecreasingTerms => decreases,
            _ if decreases => false,
            Self::LongerSharedBeginning => wrong.appearance.shared > right.shared,
            Self::FewerUsedTerms => wrong.appearance.used_terms < right.used_terms,
            Self::Any => true,
        }
    }
}

struct FlawedLog<'a> {
    log: &'a Log,
    flaw: Flaw,
    appearance: Appearance,
}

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
                    "#{index} has a lower term than #{}, but a leader appends only entries from its own term, which is the highest in its log",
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
                    "Term {term} had only one leader, and {other}'s log shows that this term began at #{others_first}, not \
                     at #{own_first}"
                ),
            ),
        };
        let lesson =
            if matches!(self, Self::BeginsTwice { .. }) { Lesson::Figure7 } else { Lesson::Repair };
        Mistake::new(name, lesson, refutation)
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

    fn appearance(&self, log: &[Term]) -> Appearance {
        let shared = log.len() - self.novel_entries(log);
        let last = log[log.len() - 1];
        let others = self.shown.iter().enumerate().filter(|(slot, _)| *slot != self.server.slot());
        let is_elsewhere = |term: Term| others.clone().any(|(_, other)| other.contains(&term));
        let runs = run_ends(log);
        Appearance {
            shared,
            used_terms: runs.iter().filter(|run| is_elsewhere(run.term)).count(),
            len: log.len(),
            term_count: runs.len(),
            last_run_len: log.iter().filter(|term| **term == last).count(),
            ends_in_highest_term: last == self.term,
            ends_in_used_term: is_elsewhere(last),
            extends_shared_term: log[shared] == log[shared - 1],
        }
    }

    /// Picks a log that can occur, and three flawed ones that look like it. Returns its text, and all choices.
    fn choose(&self, logs: &[Log], rng: &mut SeededRng) -> Option<(String, Choices)> {
        let flawed = logs.iter().filter_map(|log| {
            Some(FlawedLog { log, flaw: self.flaw(log)?, appearance: self.appearance(log) })
        });
        let flawed: Vec<_> = flawed.collect();
        let decoys = Decoy::draw(rng);
        let sets = logs.iter().filter(|log| self.flaw(log).is_none()).filter_map(|right| {
            let wanted = self.appearance(right);
            let wrong = nearest(&flawed, decoys, wanted)?;
            let distance: usize = wrong.iter().map(|it| it.appearance.distance(wanted)).sum();
            Some((distance, right, wrong))
        });
        let mut sets: Vec<_> = sets.collect();
        sets.sort_by_key(|(distance, ..)| *distance);
        let (_, right, wrong) =
            sets.into_iter().take(SEARCHES_MAX).find(|(_, right, _)| self.can_occur(right))?;
        let right = term_list(right);
        let wrong = wrong.into_iter().map(|it| (term_list(it.log), it.flaw.mistake()));
        let choices = Choices::new(&right, wrong);
        Some((right, choices))
    }
}

/// Picks a different log for each decoy, as similar to the right one as possible. Returns `None` if a decoy has none.
fn nearest<'a>(
    flawed: &'a [FlawedLog<'a>],
    decoys: [Decoy; WRONG_CHOICES],
    right: Appearance,
) -> Option<Vec<&'a FlawedLog<'a>>> {
    let mut picked: Vec<&FlawedLog<'_>> = Vec::new();
    for decoy in decoys {
        let unused = flawed.iter().filter(|it| picked.iter().all(|other| other.log != it.log));
        let suitable = unused.filter(|it| decoy.suits(it, right));
        picked.push(suitable.min_by_key(|it| it.appearance.distance(right))?);
    }
    Some(picked)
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
