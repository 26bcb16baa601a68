//! The verdict on whole states, against an enumeration of all that three servers can reach.
//!
//! The enumeration shares nothing with the search. It interleaves single timeouts, votes, appends, commits and restarts in
//! any order, where the search goes one term at a time.

use super::brute_force::{Log, has, length, lists, prefixes};
use super::{analyse, run_text};
use crate::support::effort::short_or_long;
use granary::exam::{Answers, Verdict};
use granary::rng::{Purpose, SeededRng};
use std::collections::HashSet;

#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Debug, Default)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Debug, Default)]
struct Server {
    log: Log,
    term: u32,
    vote: Option<u8>,
    commit: u32,
    role: Role,
}

type State = [Server; 3];

fn rank(log: Log) -> (u32, u32) {
    (log % 10, length(log))
}

impl Server {
    fn in_term(self, term: u32) -> Self {
        if term > self.term {
            Self { term, vote: None, role: Role::Follower, ..self }
        } else {
            self
        }
    }
}

/// Every way in which `server` can change after a message from the server with the number `from`.
fn after_message(server: Server, sender: Server, from: u8) -> Vec<Server> {
    let server = server.in_term(sender.term);
    let mut results = vec![server];
    if server.term != sender.term {
        return results;
    }
    let at_election = prefixes(sender.log).find(|log| log % 10 < sender.term).unwrap_or(0);
    if sender.role != Role::Follower
        && server.vote.is_none()
        && rank(server.log) <= rank(at_election)
    {
        results.push(Server { vote: Some(from), ..server });
    }
    for sent in prefixes(sender.log).filter(|_| sender.role == Role::Leader) {
        let log = if has(server.log, sent) { server.log } else { sent };
        let commit = server.commit.max(sender.commit.min(length(sent)));
        results.push(Server { log, commit, role: Role::Follower, ..server });
    }
    results
}

/// Every way in which the server with this number can change next.
fn changes(state: &State, number: u8, term_max: u32, length_max: u32) -> Vec<Server> {
    let server = state[usize::from(number)];
    let is_majority = |counts: &dyn Fn(&Server) -> bool| {
        state.iter().filter(|it| it.term == server.term && counts(it)).count() > 1
    };
    let follower = Server { role: Role::Follower, ..server };
    // A restart sets the commit index to the end of the server's snapshot, which can be at any committed entry.
    let mut results: Vec<_> =
        (0..=server.commit).map(|commit| Server { commit, ..follower }).collect();
    if server.term < term_max {
        let term = server.term + 1;
        results.push(Server { term, vote: Some(number), role: Role::Candidate, ..server });
    }
    if server.role == Role::Candidate && is_majority(&|it| it.vote == Some(number)) {
        results.push(Server { role: Role::Leader, ..server });
    }
    if server.role == Role::Leader {
        if length(server.log) < length_max {
            results.push(Server { log: server.log * 10 + server.term, ..server });
        }
        for entry in prefixes(server.log).filter(|entry| entry % 10 == server.term) {
            if is_majority(&|it| has(it.log, entry)) {
                results.push(Server { commit: server.commit.max(length(entry)), ..server });
            }
        }
    }
    for (from, sender) in (0..).zip(state).filter(|(from, _)| *from != number) {
        results.extend(after_message(server, *sender, from));
    }
    results
}

/// The least of the states that differ only in the order of their servers.
fn canonical(state: State) -> State {
    let orders: [[u8; 3]; 6] = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
    let reordered = orders.map(|order| {
        let mut result = state;
        for (server, position) in state.iter().zip(order) {
            let vote = server.vote.map(|vote| order[usize::from(vote)]);
            result[usize::from(position)] = Server { vote, ..*server };
        }
        result
    });
    reordered.into_iter().min().expect("there are six")
}

/// All reachable states within the bounds. A server can always step down.
fn reachable(term_max: u32, length_max: u32) -> HashSet<State> {
    let mut seen = HashSet::from([State::default()]);
    let mut open = vec![State::default()];
    // Bounded: each of the finitely many states is opened once.
    while let Some(state) = open.pop() {
        for number in 0..3 {
            for server in changes(&state, number, term_max, length_max) {
                let mut next = state;
                next[usize::from(number)] = server;
                if next != state && seen.insert(canonical(next)) {
                    open.push(next);
                }
            }
        }
    }
    seen
}

/// Every server whose own values agree with each other.
fn all_servers(term_max: u32, length_max: u32) -> Vec<Server> {
    let is_log = |log: &Log| {
        let terms = &lists(&[*log])[0];
        terms.len() == length(*log) as usize && terms.is_sorted() && log % 10 <= term_max
    };
    let mut servers = Vec::new();
    for log in (0..10_u32.pow(length_max)).filter(is_log) {
        for term in log % 10..=term_max {
            for commit in 0..=length(log) {
                let server = Server { log, term, commit, ..Server::default() };
                for vote in [None, Some(0), Some(1), Some(2)] {
                    servers.push(Server { vote, ..server });
                    let roles = [Role::Candidate, Role::Leader].into_iter().filter(|_| term > 0);
                    servers.extend(roles.map(|role| Server { vote, role, ..server }));
                }
            }
        }
    }
    servers
}

/// The state in the strict notation, with those of its values for which `is_given` returns true.
fn text_of(state: &State, mut is_given: impl FnMut() -> bool) -> String {
    let rows = state.map(|Server { log, term, vote, commit, role }| {
        let mut words: Vec<_> = lists(&[log])[0].iter().map(ToString::to_string).collect();
        words.extend(words.is_empty().then(|| "-".to_owned()));
        words.extend((role == Role::Leader).then(|| "leader".to_owned()));
        words.extend((role == Role::Candidate).then(|| "candidate".to_owned()));
        let vote = vote.map_or("none".to_owned(), |vote| format!("s{}", vote + 1));
        let values = [format!("term={term}"), format!("vote={vote}"), format!("commit={commit}")];
        words.extend(values.into_iter().filter(|_| is_given()));
        words.join(" ")
    });
    rows.join(" / ")
}

fn verdict(answers: &Answers) -> (Verdict, String) {
    let row = answers.rows_in_state().swap_remove(0);
    (row.verdict, row.text)
}

/// Judges every `stride`th state within the bounds, and returns how many cannot occur and how many can. The enumeration
/// allows one more entry, which may later be overwritten.
fn check_states(term_max: u32, length_max: u32, stride: usize) -> [usize; 2] {
    let possible = reachable(term_max, length_max + 1);
    let servers = all_servers(term_max, length_max);
    let mut counts = [0; 2];
    let mut check = |state: &State| {
        let text = text_of(state, || true);
        let expected = possible.contains(state);
        let (verdict, sentence) = verdict(&analyse(&text));
        assert_eq!(
            verdict,
            if expected { Verdict::Yes } else { Verdict::No },
            "{text}: {sentence}"
        );
        counts[usize::from(expected)] += 1;
    };
    let pairs = servers.iter().flat_map(|a| servers.iter().map(move |b| (*a, *b)));
    let states = pairs.flat_map(|(a, b)| servers.iter().map(move |c| [a, b, *c]));
    let is_new = |state: &State| canonical(*state) == *state;
    states.step_by(stride).filter(is_new).for_each(|state| check(&state));
    println!("{} states cannot occur, and {} can", counts[0], counts[1]);
    counts
}

#[test]
fn small_states_occur_exactly_as_the_enumeration_says() {
    assert!(check_states(2, 1, 1).iter().all(|count| *count > 500));
    assert!(
        check_states(3, short_or_long(1, 2), short_or_long(29, 101))
            .iter()
            .all(|count| *count > 100)
    );
}

#[test]
#[ignore = "it takes most of an hour"]
fn every_state_with_three_terms_and_two_entries_occurs_as_the_enumeration_says() {
    assert!(check_states(3, 2, 1).iter().all(|count| *count > 10_000));
}

/// The state in which the servers start. A missing vote of the lowest term is filled in from `possible`, if that helps.
fn has_possible_start(answers: &Answers, possible: &HashSet<State>) -> Option<bool> {
    let run = run_text(&answers.start_play());
    let small = |number: u64| u32::try_from(number).expect("it is small");
    let servers = run.view().nodes().map(|node| Server {
        log: node.log().iter().fold(0, |log, entry| log * 10 + small(entry.term.0)),
        term: small(node.hard_state().term.0),
        vote: node.hard_state().vote.map(|vote| u8::try_from(vote.slot()).expect("it is small")),
        commit: small(node.commit_index().0),
        role: match node.role() {
            Some(granary::node::Role::Leader) => Role::Leader,
            Some(granary::node::Role::Candidate) => Role::Candidate,
            _ => Role::Follower,
        },
    });
    let state: State = servers.collect::<Vec<_>>().try_into().expect("there are three");
    let lowest = state.iter().map(|it| it.term).min();
    let with_votes = |choice: u8| {
        let mut state = state;
        for (shift, server) in [0, 2, 4].into_iter().zip(&mut state) {
            if server.vote.is_none() && Some(server.term) == lowest {
                server.vote = (choice >> shift & 3).checked_sub(1);
            }
        }
        canonical(state)
    };
    let is_in_bounds = state.iter().all(|it| it.term <= 3);
    is_in_bounds.then(|| (0..64).any(|choice| possible.contains(&with_votes(choice))))
}

#[test]
fn a_value_that_is_not_given_is_free_and_the_start_supplies_a_possible_one() {
    let possible = reachable(3, short_or_long(1, 2));
    let mut states: Vec<_> = possible.iter().collect();
    states.sort_unstable();
    let mut rng = SeededRng::new(1, Purpose::Network, 0, 0);
    let mut starts = 0;
    for state in states.iter().step_by(states.len() / short_or_long(1_500, 20_000)) {
        let text = text_of(state, || rng.range(0..=1) == 0);
        let answers = analyse(&text);
        let (verdict, sentence) = verdict(&answers);
        assert_eq!(verdict, Verdict::Yes, "{text}: {sentence}");
        assert!(!answers.notes().concat().contains("ignored"), "{text}");
        let has_state = text.contains(char::is_alphabetic);
        if let Some(is_possible) = has_possible_start(&answers, &possible).filter(|_| has_state) {
            assert!(is_possible, "{text}\n{}", answers.start_play());
            starts += 1;
        }
    }
    assert!(starts > 1_000, "{starts}");
}

#[test]
fn an_impossible_state_gets_one_reason() {
    let cases = [
        (
            "1 leader term=2 vote=s1 commit=1 / 1 1 term=3 vote=s2 commit=2 / 1 1 term=1 vote=s2 commit=1",
            "s1 cannot have won term 2",
        ),
        ("1 term=1 vote=none / - term=1 vote=none / - term=0 vote=none", "has started an election"),
        ("Ann: 2 term=4 vote=Bob / Bob: 2 term=3 / Cy: -", "Bob has not reached that term"),
        ("2 2 term=4 vote=s2 / 2 term=4 / 2 term=2", "s2's log was behind s1's"),
        ("3 leader term=3 / 3 3 / 3 / - / -", "s1 leads term 3, but lacks an entry"),
        ("1 2 commit=2 / 1 2 / 1 3", "s1 has commitIndex 2"),
        ("1 3 / 1 3 term=3 / 1 term=2 commit=1 / 2 term=2 / 1 3", "s3 has commitIndex 1"),
        ("4 4 leader term=4 commit=1 / 4 4 term=4 commit=2 / -", "s2 has commitIndex 2"),
        ("- leader / 1 vote=s2 term=1 / 1", "s1 cannot lead, whatever its term is"),
        ("1 1 term=2 / 1 1 term=2 / 2 term=2", "in term 3 or later"),
        ("1 3 term=2 / 1 3 / 1", "from term 3"),
        ("A: 1 leader term=3 commit=1 / B: 1 2 commit=2 / C: 1 2", "given that A leads"),
        ("1 commit=4 / 1 / 1", "its log has no #4"),
    ];
    for (text, reason) in cases {
        let (verdict, sentence) = verdict(&analyse(text));
        assert!(verdict == Verdict::No && sentence.contains(reason), "{text}: {sentence}");
    }
}

#[test]
fn a_search_that_gives_up_says_not_fully_checked() {
    let logs = "2 29 term=40 / 1 7 7 14 14 14 19 / 2 21 21 / 4 / 2 16 / 2 10 10 10 11 11 11 / 1 / 2 17 17 / 20 23";
    let (verdict, sentence) = verdict(&analyse(logs));
    assert!(verdict == Verdict::Unknown && sentence.contains("not fully checked"), "{sentence}");
}
