//! The answers against an enumeration that shares nothing with them: logs are plain lists, and every choice is tried.

use super::{analyse, run_all_plays, text_of};
use crate::support::effort::short_or_long;
use granary::exam::{Subject, Verdict};
use granary::rng::{Purpose, SeededRng};
use std::collections::{HashMap, HashSet};

/// The terms of a log as the digits of a number, the first entry's highest. The empty log is 0.
pub(super) type Log = u32;
/// The logs of all servers, sorted.
pub(super) type State = Vec<Log>;

pub(super) fn length(log: Log) -> u32 {
    log.checked_ilog10().map_or(0, |exponent| exponent + 1)
}

pub(super) fn prefixes(log: Log) -> impl Iterator<Item = Log> {
    (0..=length(log)).map(move |cut| log / 10_u32.pow(cut))
}

pub(super) fn has(log: Log, prefix: Log) -> bool {
    prefixes(log).any(|it| it == prefix)
}

pub(super) fn can_win(state: &[Log], log: Log) -> bool {
    let rank = |log: Log| (log % 10, length(log));
    2 * state.iter().filter(|voter| rank(**voter) <= rank(log)).count() > state.len()
}

pub(super) fn lists(state: &[Log]) -> Vec<Vec<u8>> {
    let digits = |log: &Log| {
        log.to_string().bytes().map(|digit| digit - b'0').filter(|term| *term > 0).collect()
    };
    state.iter().map(digits).collect()
}

/// Every state after a term that has a leader, with logs of at most `length_max` entries.
fn successors(state: &[Log], term: u32, length_max: u32) -> Vec<State> {
    let mut all = Vec::new();
    for (leader, &base) in state.iter().enumerate() {
        if state[..leader].contains(&base) || !can_win(state, base) {
            continue;
        }
        for appended in 0..=length_max.saturating_sub(length(base)) {
            let own = (0..appended).fold(base, |log, _| log * 10 + term);
            let mut partial = vec![vec![own]];
            for (_, &log) in state.iter().enumerate().filter(|(server, _)| *server != leader) {
                let options: Vec<_> =
                    prefixes(own).filter(|it| !has(log, *it)).chain([log]).collect();
                let extend = |logs: &State| -> Vec<State> {
                    options.iter().map(|option| [&logs[..], &[*option]].concat()).collect()
                };
                partial = partial.iter().flat_map(extend).collect();
                for logs in &mut partial {
                    logs.sort_unstable();
                }
                partial.sort_unstable();
                partial.dedup();
            }
            all.extend(partial);
        }
    }
    all
}

/// Each state that the terms after `first_term` lead to, with the earliest term that does.
fn reachable(
    start: State,
    first_term: u32,
    last_term: u32,
    length_max: u32,
) -> HashMap<State, u32> {
    let mut earliest = HashMap::from([(start, first_term)]);
    for term in first_term + 1..=last_term {
        let states: Vec<_> = earliest.keys().cloned().collect();
        for next in states.iter().flat_map(|state| successors(state, term, length_max)) {
            earliest.entry(next).or_insert(term);
        }
    }
    earliest
}

/// All sorted states of logs whose terms never fall, possible or not.
fn all_states(servers: usize, term_max: u32, length_max: u32) -> Vec<State> {
    let is_log = |log: &Log| {
        let terms = &lists(&[*log])[0];
        terms.len() == length(*log) as usize && terms.is_sorted() && log % 10 <= term_max
    };
    let logs: Vec<_> = (0..10_u32.pow(length_max)).filter(is_log).collect();
    let mut states = vec![Vec::new()];
    for _ in 0..servers {
        let extend = |state: &State| -> Vec<State> {
            let later = logs.iter().filter(|log| state.last().is_none_or(|last| last <= *log));
            later.map(|log| [&state[..], &[*log]].concat()).collect()
        };
        states = states.iter().flat_map(extend).collect();
    }
    states
}

/// Judges all logs within the bounds, and returns how many cannot occur. The enumeration goes on for two more terms, and
/// allows one more entry.
fn check_occurrence(servers: usize, term_max: u32, length_max: u32) -> usize {
    let earliest = reachable(vec![0; servers], 0, term_max + 2, length_max + 1);
    let states = all_states(servers, term_max, length_max);
    for state in &states {
        let text = text_of(&lists(state));
        let answers = analyse(&text);
        let expected = earliest.get(state).map(|term| u64::from(*term));
        assert_eq!(answers.earliest_term().map(|term| term.0), expected, "{text}");
        let verdict = if expected.is_some() { Verdict::Yes } else { Verdict::No };
        assert_eq!((answers.occurs(), answers.term_bound()), (verdict, None), "{text}");
        run_all_plays(&answers);
    }
    let impossible = states.iter().filter(|state| !earliest.contains_key(*state)).count();
    println!("{servers} servers: {impossible} of {} states cannot occur", states.len());
    impossible
}

#[test]
fn small_clusters_occur_exactly_as_the_enumeration_says() {
    assert_eq!(check_occurrence(1, 4, 3), 0);
    assert!(check_occurrence(2, short_or_long(3, 4), short_or_long(2, 3)) > 0);
    assert!(check_occurrence(3, short_or_long(3, 4), short_or_long(2, 3)) > 0);
}

#[test]
fn larger_clusters_occur_exactly_as_the_enumeration_says() {
    assert!(check_occurrence(4, 3, short_or_long(1, 2)) > 0);
    assert!(check_occurrence(5, short_or_long(4, 3), short_or_long(1, 2)) > 0);
}

/// A random state after up to `terms` terms. Leaders reach few followers, so that the logs diverge.
pub(super) fn random_state(
    rng: &mut SeededRng,
    servers: usize,
    terms: u32,
    length_max: u32,
) -> State {
    let mut state = vec![0; servers];
    let mut below =
        |count: usize| usize::try_from(rng.range(0..=count as u64 - 1)).expect("it is small");
    for term in 1..=terms {
        let winners: Vec<_> =
            (0..servers).filter(|server| can_win(&state, state[*server])).collect();
        let leader = winners[below(winners.len())];
        for _ in 0..below(3) {
            if length(state[leader]) < length_max {
                state[leader] = state[leader] * 10 + term;
            }
        }
        let offered: Vec<_> = prefixes(state[leader]).collect();
        for log in &mut state {
            let prefix = offered[below(offered.len())];
            if below(2) == 0 && !has(*log, prefix) {
                *log = prefix;
            }
        }
    }
    state
}

#[test]
fn larger_random_histories_occur_and_their_plays_pass() {
    for seed in 0..short_or_long(30, 1200) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let servers = [3, 4, 5, 5, 7, 9][usize::try_from(seed % 6).expect("it is small")];
        let text = text_of(&lists(&random_state(&mut rng, servers, 9, 8)));
        let answers = analyse(&text);
        assert_eq!(answers.occurs(), Verdict::Yes, "{text}");
        assert!(answers.earliest_term().is_none_or(|term| term.0 <= 9), "{text}");
        run_all_plays(&answers);
    }
}

/// Only contested entries are judged: every winner has them, but a server with a higher last term does not.
#[test]
fn no_leader_of_the_next_terms_lacks_a_safe_entry() {
    let mut seen = HashSet::new();
    let mut late_losses = 0;
    let mut safe_entries = 0;
    for seed in 0..short_or_long(2_000, 150_000) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let (servers, more_terms) = if seed % 2 == 0 { (3, 3) } else { (5, short_or_long(1, 2)) };
        let mut state = random_state(&mut rng, servers, 6, 3);
        state.sort_unstable();
        let winners: Vec<_> = state.iter().copied().filter(|log| can_win(&state, *log)).collect();
        let is_contested = |entry: &Log| {
            winners.iter().all(|log| has(*log, *entry))
                && state.iter().any(|log| log % 10 > entry % 10 && !has(*log, *entry))
        };
        let contested: Vec<_> = prefixes(winners[0]).filter(is_contested).collect();
        if contested.is_empty() || !seen.insert(state.clone()) {
            continue;
        }
        let answers = analyse(&text_of(&lists(&state)));
        run_all_plays(&answers);
        let futures = reachable(state.clone(), 6, 6 + more_terms, 4);
        for entry in contested {
            let is_about_entry = |subject: Subject| {
                matches!(subject, Subject::Entries(term, first, last)
                    if term.0 == u64::from(entry % 10) && (first.0..=last.0).contains(&length(entry).into()))
            };
            let row = answers.rows().into_iter().find(|row| is_about_entry(row.subject));
            if row.expect("each entry has a row").verdict == Verdict::No {
                late_losses += 1;
                continue;
            }
            safe_entries += 1;
            for future in futures.keys() {
                let is_lost = future.iter().any(|log| !has(*log, entry) && can_win(future, *log));
                assert!(!is_lost, "{state:?} becomes {future:?}, where {entry} can be lost");
            }
        }
    }
    println!(
        "{safe_entries} contested entries are safe, and {late_losses} are lost after several elections"
    );
    assert!(safe_entries > 0 && (late_losses > 0 || !crate::support::effort::is_long()));
}

/// Whether a server with `entry` can win after at most `terms` more terms.
fn can_survive(state: &State, entry: Log, terms: u32) -> bool {
    let length_max = state.iter().copied().map(length).max().unwrap_or(0) + 1;
    (0..=terms).any(|terms| {
        let futures = reachable(state.clone(), 4, 4 + terms, length_max);
        futures
            .keys()
            .any(|future| future.iter().any(|log| has(*log, entry) && can_win(future, *log)))
    })
}

#[test]
fn an_entry_will_be_lost_exactly_if_no_future_leader_has_it() {
    let mut counts = [0; 2];
    for (servers, term_max, length_max) in
        [(3, 4, 2), (4, 3, short_or_long(1, 2)), (5, short_or_long(3, 4), 1)]
    {
        for state in all_states(servers, term_max, length_max) {
            for row in analyse(&text_of(&lists(&state))).rows() {
                let Subject::Entries(term, first, last) = row.subject else { continue };
                let is_in_row = |entry: &Log| {
                    u64::from(entry % 10) == term.0
                        && (first.0..=last.0).contains(&length(*entry).into())
                };
                let entries: HashSet<_> =
                    state.iter().flat_map(|log| prefixes(*log)).filter(is_in_row).collect();
                for entry in entries {
                    assert_eq!(
                        row.will_be_lost,
                        !can_survive(&state, entry, 3),
                        "{entry} in {state:?}"
                    );
                    counts[usize::from(row.will_be_lost)] += 1;
                }
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 50), "{counts:?}");
}
