//! "Safe" and "will be lost" allow for everything that a stale leader can do.

use super::brute_force::{Log, State, has, length, lists, prefixes, random_state};
use super::{analyse, run_text, text_of};
use crate::support::effort::short_or_long;
use granary::exam::{AnswerRow, Subject, Verdict};
use granary::rng::{Purpose, SeededRng};

fn row_about(rows: &[AnswerRow], entry: Log) -> Option<&AnswerRow> {
    rows.iter().find(|row| {
        matches!(row.subject, Subject::Entries(term, first, last)
            if term.0 == u64::from(entry % 10) && (first.0..=last.0).contains(&length(entry).into()))
    })
}

/// Every state of the logs after the leader has appended up to two entries, and has sent any prefixes to its followers.
fn endings(logs: &State, leader: usize, terms: &[u32]) -> Vec<State> {
    let mut all = Vec::new();
    for appended in 0..=2 {
        let mut states = vec![logs.clone()];
        let own = (0..appended).fold(logs[leader], |log, _| log * 10 + terms[leader]);
        states[0][leader] = own;
        for follower in (0..logs.len()).filter(|it| *it != leader && terms[*it] <= terms[leader]) {
            for state in states.clone() {
                for prefix in prefixes(own).filter(|prefix| !has(logs[follower], *prefix)) {
                    states.push([&state[..follower], &[prefix], &state[follower + 1..]].concat());
                }
            }
        }
        all.extend(states);
    }
    all
}

#[test]
fn the_answers_are_those_of_the_logs_after_anything_that_the_leader_can_do() {
    let mut changed = [0; 2];
    for seed in 0..short_or_long(6_000, 15_000) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let servers = if seed % 3 == 0 { 3 } else { 5 };
        let logs = random_state(&mut rng, servers, 6, 3);
        let mut between = |low: u32, high: u32| {
            u32::try_from(rng.range(low.into()..=high.into())).expect("it is small")
        };
        let term = between((logs[0] % 10).max(1), 6);
        let mut terms: Vec<_> =
            logs.iter().map(|log| [term, 7, 7][between(0, 2) as usize].max(log % 10)).collect();
        terms[0] = term;
        let rows = lists(&logs).into_iter().zip(&terms).enumerate().map(|(server, (log, term))| {
            let log = if log.is_empty() {
                "-".to_owned()
            } else {
                format!("{log:?}").replace(['[', ']', ','], "")
            };
            format!("{log}{} term={term}", if server == 0 { " leader" } else { "" })
        });
        let text = rows.collect::<Vec<_>>().join(" / ");
        let answers = analyse(&text);
        let (rows, by_logs) = (answers.rows_in_state(), answers.rows());
        if rows[0].verdict != Verdict::Yes || by_logs[1].verdict == Verdict::Yes {
            continue;
        }
        let futures: Vec<_> = endings(&logs, 0, &terms)
            .iter()
            .map(|it| analyse(&text_of(&lists(it))).rows())
            .collect();
        for entry in logs.iter().flat_map(|log| prefixes(*log)).filter(|entry| *entry > 0) {
            let later = || futures.iter().map(|rows| row_about(rows, entry));
            let is_safe = later().all(|row| row.is_some_and(|it| it.verdict == Verdict::Yes));
            let will_be_lost = later().all(|row| row.is_none_or(|it| it.will_be_lost));
            let row = row_about(&rows, entry).expect("each entry has a row");
            assert_eq!(
                (row.verdict == Verdict::Yes, row.will_be_lost),
                (is_safe, will_be_lost),
                "{entry}: {text}"
            );
            let without_leader = row_about(&by_logs, entry).expect("each entry has a row");
            changed[0] += usize::from(without_leader.will_be_lost != will_be_lost);
            if let Subject::Entries(term, first, last) = row.subject
                && without_leader.verdict != row.verdict
            {
                let run = run_text(&answers.loss_play(term, first, last).expect("it can be lost"));
                assert!(run.view().nodes().all(|node| node.log().term_at(first) != Some(term)));
                changed[1] += 1;
            }
        }
    }
    assert!(changed.iter().all(|count| *count > 10), "{changed:?}");
}

#[test]
fn an_entry_that_a_stale_leader_can_save_will_not_certainly_be_lost() {
    let rows = analyse("1 1 leader term=3 vote=s1 / 1 2 term=4 vote=s2 / 1 2 term=4 vote=s2")
        .rows_in_state();
    assert!(rows.iter().all(|row| !row.will_be_lost), "{rows:#?}");
    assert_eq!(row_about(&rows, 12).map(|row| row.verdict), Some(Verdict::No));
}

#[test]
fn a_leader_is_stale_only_if_the_text_shows_a_higher_term() {
    let rows = analyse("leader for term 6: 2 / a: 2 4 / b: 2 4").rows_in_state();
    assert!(rows[0].text.contains("treat leader as a follower"), "{rows:#?}");
    assert_eq!(row_about(&rows, 24).map(|row| row.verdict), Some(Verdict::Yes));
    let rows = analyse("2 leader term=6 / 2 4 term=7 / 2 4").rows_in_state();
    assert_eq!(row_about(&rows, 24).map(|row| row.verdict), Some(Verdict::No));
}
