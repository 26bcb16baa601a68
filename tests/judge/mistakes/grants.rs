//! Whatever a server shows to be in its log bounds the log that it may vote for, wherever threads put that line.

use super::super::report_of;
use super::super::script::{Script, append, granted, snapshot, vote, yes};
use super::assert_blames;
use granary::judge::{TraceJudgement, TraceOutcome};
use serde_json::{Value, json};

#[track_caller]
fn assert_passes(script: &Script) {
    assert_eq!(report_of(&script.text()).outcome, TraceOutcome::NothingProved, "{}", script.text());
}

/// n1 leads term 1, and all servers have confirmed its first entry.
fn with_one_entry(servers: u8) -> Script {
    let mut script = Script::of(servers);
    script.elect(1, 1, (0, 0), &(2..=servers).collect::<Vec<_>>());
    for follower in 2..=servers {
        script.call(1, follower, append(1, (0, 0), &[1], 0), yes(1));
    }
    script
}

/// n1 commits and applies its second entry, with the copies of just enough followers from n3 on.
fn commit_second_entry(script: &mut Script, servers: u8) {
    for follower in (3..).take(usize::from(servers / 2)) {
        script.call(1, follower, append(1, (1, 1), &[1], 1), yes(1));
    }
    script.apply(1, 1, "1.1");
    script.apply(1, 2, "2.1");
}

/// The same lines, with the arrival of n2's vote request before the line `arrival`, and the reply before the line `reply`.
fn with_vote(script: &Script, voter: u8, body: Value, (arrival, reply): (usize, usize)) -> Script {
    let mut voting = script.clone();
    let call = voting.send(2, voter, vote(2, (1, 1)));
    voting.arrive(call);
    voting.reply(call, body);
    let vote_lines = voting.lines.split_off(script.lines.len());
    for (line, position) in vote_lines.into_iter().zip([arrival, arrival, reply]).rev() {
        voting.lines.insert(position, line);
    }
    voting
}

fn refused() -> Value {
    json!({"term": 2, "vote_granted": false})
}

#[test]
fn a_leader_that_votes_while_it_commits_is_accused_wherever_the_vote_stands() {
    for servers in [3, 4, 5, 7] {
        let mut script = with_one_entry(servers);
        let first = script.lines.len();
        commit_second_entry(&mut script, servers);
        for arrival in first..=script.lines.len() {
            for reply in arrival..=script.lines.len() {
                let granting = with_vote(&script, 1, granted(2), (arrival, reply));
                assert_eq!(assert_blames(&granting, "candidate-up-to-date").server, "n1");
                assert_passes(&with_vote(&script, 1, refused(), (arrival, reply)));
            }
        }
    }
}

#[test]
fn a_follower_that_votes_while_it_confirms_is_accused_wherever_the_vote_stands() {
    let mut script = with_one_entry(3);
    let sent = script.lines.len();
    script.call(1, 3, append(1, (1, 1), &[1], 1), yes(1));
    let arrived = sent + 2;
    for arrival in sent..=script.lines.len() {
        // An append that arrives after the reply is from a stale term, which is another mistake.
        for reply in arrival.max(arrived)..=script.lines.len() {
            let granting = with_vote(&script, 3, granted(2), (arrival, reply));
            assert_eq!(assert_blames(&granting, "candidate-up-to-date").server, "n3");
            assert_passes(&with_vote(&script, 3, refused(), (arrival, reply)));
        }
    }
}

#[test]
fn a_vote_is_right_if_the_append_around_it_is_rejected_or_never_handled() {
    for reply in [Value::Null, json!({"term": 2, "success": false}), yes(2)] {
        let mut script = with_one_entry(3);
        let appending = script.send(1, 3, append(1, (1, 1), &[1], 1));
        script.arrive(appending);
        script.call(2, 3, vote(2, (1, 1)), granted(2));
        if !reply.is_null() {
            script.reply(appending, reply);
        }
        script.apply(3, 1, "1.1");
        assert_passes(&script);
    }
}

/// Of five servers, n5 gets the committed second entry, but no line shows its reply.
fn with_unanswered_commit() -> Script {
    let mut script = with_one_entry(5);
    commit_second_entry(&mut script, 5);
    let call = script.send(1, 5, append(1, (1, 1), &[1], 2));
    script.arrive(call);
    script
}

#[test]
fn a_follower_has_what_it_applies_until_it_restarts() {
    let mut script = with_unanswered_commit();
    let first = script.lines.len();
    script.apply(5, 1, "1.1");
    assert_passes(&with_vote(&script, 5, granted(2), (first, first + 1)));
    script.apply(5, 2, "2.1");
    for places in [(first, first), (first, first + 2), (first + 2, first + 2)] {
        let granting = with_vote(&script, 5, granted(2), places);
        let verdict = assert_blames(&granting, "candidate-up-to-date");
        assert!(verdict.evidence.iter().any(|it| it.text.starts_with("n5 applies")), "{verdict:?}");
    }
    script.restart(5);
    script.call(2, 5, vote(2, (1, 1)), granted(2));
    assert_passes(&script);
}

#[test]
fn an_apply_line_after_a_restart_may_come_from_the_old_process() {
    let mut script = with_unanswered_commit();
    script.apply(5, 1, "1.1");
    script.restart(5);
    script.apply(5, 2, "2.1");
    script.call(2, 5, vote(2, (1, 1)), granted(2));
    assert_passes(&script);
}

#[test]
fn a_snapshot_may_reach_the_log_only_after_its_apply_line() {
    let mut script = with_one_entry(5);
    commit_second_entry(&mut script, 5);
    script.send(1, 3, append(1, (2, 1), &[], 2));
    script.call(1, 5, snapshot(1, (2, 1)), json!({"term": 1}));
    script.event("apply", 5, &json!({"index": 2, "snapshot": true}));
    script.call(2, 5, vote(2, (1, 1)), granted(2));
    script.elect(5, 3, (2, 1), &[]);
    assert_passes(&script);
}

#[test]
fn a_leader_keeps_through_a_restart_what_it_has_committed_with_its_own_copy() {
    for is_announced in [false, true] {
        let mut script = with_one_entry(3);
        commit_second_entry(&mut script, 3);
        if is_announced {
            script.send(1, 3, append(1, (2, 1), &[], 2));
        }
        let mut wiped = script.clone();
        script.restart(1);
        wiped.event("start", 1, &json!({"wiped": true}));
        for script in [&mut script, &mut wiped] {
            script.call(2, 1, vote(2, (1, 1)), granted(2));
        }
        let verdict = assert_blames(&script, "log-survives-crash");
        assert_eq!(verdict.server, "n1");
        assert!(TraceJudgement::of([script.text().as_bytes()], &[]).missing_line.is_some());
        assert_passes(&wiped);
    }
}

#[test]
fn a_leader_may_lose_what_its_followers_have_committed_without_it() {
    let mut script = with_one_entry(5);
    script.call(1, 5, append(1, (1, 1), &[1], 1), yes(1));
    commit_second_entry(&mut script, 5);
    script.restart(1);
    script.call(2, 1, vote(2, (1, 1)), granted(2));
    assert_passes(&script);
}

#[test]
fn without_start_lines_a_leader_may_have_lost_an_entry_unless_it_has_committed_it() {
    let mut sending = with_one_entry(3);
    sending.lines.retain(|line| line["raft"] != "start");
    let mut committing = sending.clone();
    sending.send(1, 3, append(1, (1, 1), &[1], 1));
    commit_second_entry(&mut committing, 3);
    for script in [&mut sending, &mut committing] {
        script.call(2, 1, vote(2, (1, 1)), granted(2));
    }
    assert_passes(&sending);
    assert_blames(&committing, "candidate-up-to-date");
}

#[test]
fn a_trace_that_begins_in_the_middle_shows_a_wrong_vote_around_an_append() {
    let mut script = Script::default();
    script.call(1, 3, append(1, (1, 1), &[1], 1), yes(1));
    let end = script.lines.len();
    assert_blames(&with_vote(&script, 1, granted(2), (0, end)), "candidate-up-to-date");
    assert_passes(&with_vote(&script, 1, refused(), (0, end)));
}

#[test]
fn a_candidate_has_the_log_that_it_names_until_a_leader_reaches_it() {
    let mut script = with_one_entry(3);
    script.elect(1, 2, (2, 1), &[]);
    let mut following = script.clone();
    script.call(2, 1, vote(4, (1, 1)), granted(4));
    assert_blames(&script, "candidate-up-to-date");
    following.elect(3, 3, (1, 1), &[2]);
    following.call(3, 1, append(3, (1, 1), &[], 0), yes(3));
    following.call(2, 1, vote(4, (1, 1)), granted(4));
    assert_passes(&following);
}

#[test]
fn a_leader_between_the_entry_and_the_vote_may_have_deleted_the_entry() {
    let mut script = with_one_entry(5);
    script.elect(3, 2, (1, 1), &[2, 4]);
    let asking = script.send(2, 5, vote(3, (1, 1)));
    script.arrive(asking);
    script.call(1, 5, append(1, (1, 1), &[1], 0), yes(1));
    let mut unreached = script.clone();
    script.call(3, 5, append(2, (1, 1), &[], 0), yes(2));
    for script in [&mut script, &mut unreached] {
        script.reply(asking, granted(3));
    }
    assert_passes(&script);
    assert_blames(&unreached, "candidate-up-to-date");
}

#[test]
fn entries_from_a_later_leader_say_nothing_about_the_vote() {
    let mut script = with_one_entry(5);
    script.call(1, 3, append(1, (1, 1), &[1], 0), yes(1));
    script.call(2, 5, vote(2, (1, 1)), granted(2));
    script.elect(3, 3, (2, 1), &[2, 4]);
    script.call(3, 5, append(3, (1, 1), &[1], 0), yes(3));
    assert_passes(&script);
}
