//! The likeliest cause is the one that the cited lines show.

use super::super::script::{Script, append, granted, snapshot, vote, yes};
use super::assert_blames;
use serde_json::json;

/// The text of the line to look at, in a verdict with this cause.
#[track_caller]
fn suspect(script: &Script, cause: &str) -> String {
    let verdict = assert_blames(script, cause);
    let line = verdict.suspect_line();
    verdict.evidence.into_iter().find(|it| it.line == line).expect("it is cited").text
}

fn wipe(script: &mut Script, server: u8) {
    script.event("start", server, &json!({"wiped": true}));
}

#[test]
fn a_late_append_is_blamed_for_a_vote_only_if_its_cut_explains_the_vote() {
    for (candidate_log, cause) in
        [((1, 1), "truncate-only-on-conflict"), ((0, 0), "candidate-up-to-date")]
    {
        let mut script = Script::replicated();
        script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
        if candidate_log.0 == 1 {
            script.call(1, 3, append(1, (0, 0), &[1], 0), yes(1));
        }
        script.elect(3, 2, candidate_log, &[2]);
        assert_blames(&script, cause);
    }
}

#[test]
fn a_restart_is_not_blamed_once_the_server_has_shown_its_log() {
    let mut script = Script::replicated();
    script.restart(2);
    script.elect(2, 2, (2, 1), &[]);
    script.elect(3, 3, (0, 0), &[2]);
    assert_blames(&script, "candidate-up-to-date");
}

#[test]
fn a_restart_is_blamed_for_replaced_entries_that_are_back() {
    let mut script = Script::of(5);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.call(1, 2, append(1, (0, 0), &[1, 1], 0), yes(1));
    script.elect(3, 2, (0, 0), &[4, 5]);
    script.call(3, 2, append(2, (0, 0), &[2], 0), yes(2));
    script.restart(2);
    script.elect(2, 3, (2, 1), &[]);
    assert_eq!(suspect(&script, "log-survives-crash"), "n2 restarts");
}

#[test]
fn heartbeats_without_any_vote_are_blamed_on_the_loop_of_the_term_before() {
    let mut script = Script::replicated();
    script.elect(1, 2, (2, 1), &[]);
    script.send(1, 2, append(2, (2, 1), &[], 0));
    assert!(suspect(&script, "only-leader-appends").contains("leader of term 1"));
}

#[test]
fn a_leader_that_campaigns_is_blamed_for_its_old_loop_even_if_a_vote_has_arrived() {
    let mut script = Script::of(5);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.send(1, 2, append(1, (0, 0), &[], 0));
    script.elect(1, 2, (0, 0), &[2]);
    script.send(1, 2, append(2, (0, 0), &[], 0));
    assert!(suspect(&script, "only-leader-appends").contains("leader of term 1"));
}

#[test]
fn a_wiped_voter_is_blamed_for_two_commands_at_one_index() {
    let mut script = Script::replicated();
    script.apply(1, 1, "1.1");
    wipe(&mut script, 2);
    script.elect(3, 2, (0, 0), &[2]);
    script.call(3, 2, append(2, (0, 0), &[2], 0), yes(2));
    script.apply(3, 1, "1.2");
    assert_eq!(suspect(&script, "log-survives-crash"), "n2 restarts without what it had saved");
}

#[test]
fn a_wiped_voter_is_blamed_for_a_second_leader_and_for_a_lost_commit() {
    for (term, cause) in [(1, "vote-survives-crash"), (2, "log-survives-crash")] {
        let mut script = Script::replicated();
        script.send(1, 2, append(1, (2, 1), &[], 2));
        wipe(&mut script, 2);
        script.call(3, 2, vote(term, (0, 0)), granted(term));
        script.send(3, 2, append(term, (0, 0), &[], 0));
        assert_eq!(suspect(&script, cause), "n2 restarts without what it had saved");
    }
}

#[test]
fn a_restart_is_blamed_if_a_server_leads_the_same_term_with_another_log() {
    let mut script = Script::replicated();
    script.restart(1);
    script.elect(1, 1, (0, 0), &[2]);
    let mut other = append(1, (0, 0), &[1], 0);
    other["entries"][0]["command"] = "other".into();
    script.send(1, 2, other);
    assert_eq!(suspect(&script, "term-survives-crash"), "n1 restarts");
}

#[test]
fn a_commit_on_exactly_half_is_blamed_on_the_majority() {
    let mut script = Script::of(4);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
    script.apply(1, 1, "1.1");
    assert_blames(&script, "majority");
}

#[test]
fn a_leader_that_has_not_stepped_down_is_shown_the_snapshot_that_it_answered() {
    let mut script = Script::replicated();
    script.elect(2, 2, (2, 1), &[3]);
    script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
    script.call(2, 1, snapshot(2, (3, 2)), json!({"term": 1}));
    script.send(1, 3, append(1, (3, 2), &[], 0));
    assert_eq!(suspect(&script, "newer-term-steps-down"), "n1 answers it, and is still in term 1");
    let evidence = assert_blames(&script, "newer-term-steps-down").evidence;
    assert_eq!(evidence[0].text, "a snapshot of term 2 reaches n1");
}
