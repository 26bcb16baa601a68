//! The logs of a problem. They are drawn by playing random terms on a [`LogTree`], so they can occur.

use super::random::shuffled;
use crate::raft::ids::{Index, Term};
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::{LogTree, Round};
use std::ops::RangeInclusive;

/// With three servers, nearly all logs that suit the other questions would give the fifth one the same answer.
const SERVERS: usize = 5;
pub(super) const ENTRIES_MAX: u64 = 7;
/// The number of terms that have passed. A question may begin three more, which still have a single digit.
const TERMS: RangeInclusive<u64> = 5..=6;
const APPENDED_MAX: u64 = 3;

/// Returns logs, none of them empty, and the term that all servers have reached.
pub(super) fn draw(rng: &mut SeededRng) -> (LogTree, Term) {
    let mut tree = LogTree::empty(SERVERS);
    let last_term = rng.range(TERMS);
    for term in (1..=last_term).map(Term) {
        play_term(&mut tree, term, rng);
    }
    (tree, Term(last_term))
}

/// Lets a server that can win append some entries, and give some followers a prefix of its log.
fn play_term(tree: &mut LogTree, term: Term, rng: &mut SeededRng) {
    let is_first = term == Term(1);
    let mut candidates = shuffled(rng, tree.servers());
    // The questions need logs that conflict, and those arise when a server wins although it is behind.
    if rng.percent(70) {
        candidates.sort_by_key(|server| tree.log(*server));
    }
    // Counting votes takes much of the generator's time, so this stops at the first winner.
    let winner = candidates.into_iter().find(|server| tree.votes(*server).is_enough());
    let leader = winner.expect("the most up-to-date log can win");
    let unused = ENTRIES_MAX - tree.log(leader).index.0;
    let has_entries = is_first || rng.percent(85);
    let appended = if has_entries { rng.range(1..=APPENDED_MAX).min(unused) } else { 0 };
    // Early leaders reach few followers, so that the logs fork. Later ones put a branch on a majority.
    let reached_percent = 10 * term.0;
    let log = tree.append(leader, term, appended);
    let mut copies = Vec::new();
    for follower in tree.servers() {
        if !tree.has(tree.log(follower), log) && (is_first || rng.percent(reached_percent)) {
            let shared = tree.common_prefix(tree.log(follower), log);
            let last_copied = Index(rng.range(shared.index.next().0..=log.index.0));
            copies.push((follower, tree.entry_at(log, last_copied)));
        }
    }
    tree.apply(&Round { term, leader, appended: 0, copies });
}

/// `1 1 2`.
pub(super) fn term_list(terms: &[Term]) -> String {
    terms.iter().map(Term::to_string).collect::<Vec<_>>().join(" ")
}

/// The last index up to which two logs agree.
pub(super) fn last_shared(left: &[Term], right: &[Term]) -> Index {
    Index(left.iter().zip(right).take_while(|(left, right)| left == right).count() as u64)
}

/// The entries of a log up to `last`, or all of them if it is shorter.
pub(super) fn prefix(log: &[Term], last: Index) -> &[Term] {
    usize::try_from(last.0).ok().and_then(|len| log.get(..len)).unwrap_or(log)
}
