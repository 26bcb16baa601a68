//! Runs that stop committing: what is said about them must be true, and is not said of healthy ones.

use super::report_of;
use super::script::{Script, append, no, vote, yes};
use granary::judge::TraceOutcome;
use serde_json::{Value, json};

/// n1 leads, and n2 and n3 reject the same append again and again.
pub fn stalled() -> Script {
    let mut script = Script::replicated();
    script.apply(1, 2, "2.1");
    for _ in 0..25 {
        script.call(1, 3, append(1, (2, 1), &[1], 2), no(1));
        script.call(1, 2, append(1, (2, 1), &[1], 2), Value::Null);
    }
    script
}

#[test]
fn a_stalled_run_gets_facts_and_no_verdict() {
    let report = report_of(&stalled().text());
    let progress = report.progress;
    assert_eq!((report.outcome, progress.has_stalled), (TraceOutcome::NothingProved, true));
    assert_eq!(progress.since.map(|line| line.number), Some(13));
    assert!(progress.leaders[0].text.starts_with("n1 begins to lead term 1"));
    assert!(progress.refusals[2].1.starts_with("n3 rejects n1's append of term 1"));
    assert!(report.notes[0].is_hint && report.notes[0].text.contains("has not gone back"));
}

#[test]
fn endless_elections_are_a_stall_and_an_idle_leader_is_not() {
    let (mut electing, mut idle) = (Script::of(3), Script::replicated());
    for term in 1..40 {
        electing.call(1, 2, vote(term, (0, 0)), json!({"term": term, "vote_granted": false}));
        idle.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    }
    let report = report_of(&electing.text());
    assert!(report.progress.has_stalled && report.progress.leaders.is_empty());
    assert!(has_note(&electing, "no line shows another vote"));
    assert!(!report_of(&idle.text()).progress.has_stalled);
}

fn has_note(script: &Script, words: &str) -> bool {
    report_of(&script.text()).notes.iter().any(|note| note.text.contains(words))
}

#[test]
fn a_storm_of_elections_gets_a_hint_by_whether_they_are_won() {
    let mut won = Script::of(3);
    let mut split = Script::of(3);
    let mut cut_off = Script::of(3);
    for term in 1..20 {
        won.elect(1, term, (0, 0), &[2]);
        split.call(1, 2, vote(term, (0, 0)), json!({"term": term, "vote_granted": false}));
        cut_off.elect(1, term, (0, 0), &[]);
    }
    assert!(has_note(&won, "19 elections") && has_note(&won, "heartbeats-keep-followers"));
    assert!(has_note(&split, "random-timeouts"));
    assert!(!has_note(&cut_off, "elections"));
}

#[test]
fn a_long_storm_is_a_stall_even_if_each_leader_is_heard() {
    for (elections, has_stalled) in [(20, false), (60, true)] {
        let mut script = Script::of(3);
        for term in 1..=elections {
            script.elect(1, term, (0, 0), &[2]);
            script.call(1, 2, append(term, (0, 0), &[], 0), yes(term));
        }
        assert_eq!(report_of(&script.text()).progress.has_stalled, has_stalled);
    }
}

#[test]
fn a_run_that_ends_with_the_network_cut_has_not_stalled() {
    let mut script = Script::replicated();
    script.apply(1, 2, "2.1");
    for follower in [2, 3].repeat(30) {
        script.call(1, follower, append(1, (2, 1), &[1], 2), Value::Null);
    }
    assert!(!report_of(&script.text()).progress.has_stalled);
}

#[test]
fn a_yes_to_a_heartbeat_is_a_confirmation() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.call(1, 3, append(1, (0, 0), &[], 0), yes(1));
    assert!(report_of(&script.text()).progress.leaders[0].text.ends_with("confirmations from n3"));
}

#[test]
fn the_totals_and_the_facts_agree_on_what_is_committed() {
    let mut script = Script::replicated();
    let report = report_of(&script.text());
    assert_eq!((report.totals.committed, report.progress.since.is_some()), (2, true));
    script.send(1, 2, append(1, (2, 1), &[], 0));
    let report = report_of(&script.text());
    assert_eq!((report.totals.committed, report.progress.since), (0, None));
}

#[test]
fn a_server_that_ignores_requests_on_purpose_is_not_said_to_hang() {
    let ignoring = |request: &dyn Fn(i64) -> Value, campaigns: bool| {
        let mut script = Script::replicated();
        script.elect(2, 2, (2, 1), &[]);
        for round in 0..12 {
            let call = script.send(1, 2, request(round));
            script.arrive(call);
            if campaigns {
                script.elect(2, round + 4, (2, 1), &[]);
            }
        }
        has_note(&script, "lock")
    };
    let asking = |round| vote(round + 3, (2, 1));
    assert!(ignoring(&asking, false));
    assert!(!ignoring(&asking, true));
    assert!(!ignoring(&|_| append(1, (2, 1), &[1], 2), false), "these are stale");
}

#[test]
fn servers_that_never_answer_heartbeats_get_no_note() {
    let mut script = Script::replicated();
    for follower in [2, 3].repeat(12) {
        let call = script.send(1, follower, append(1, (0, 0), &[], 0));
        script.arrive(call);
    }
    assert_eq!(report_of(&script.text()).notes, []);
}
