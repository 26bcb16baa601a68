//! Mistakes that Granary's own servers cannot be made to make, and the lines that a verdict cites.

mod apply_order;
mod applying;
mod grants;
mod ranking;
mod wordings;

use super::script::{Script, append, granted, no, snapshot, vote, yes};
use super::{causes, report_of, verdict_of};
use granary::judge::TraceVerdict;
use serde_json::{Value, json};

/// The verdict, whose likeliest cause must be this one.
#[track_caller]
fn assert_blames(script: &Script, cause: &str) -> TraceVerdict {
    let report = report_of(&script.text());
    let verdict = verdict_of(report.clone()).unwrap_or_else(|| panic!("{:?}", report.outcome));
    assert_eq!(causes(&verdict)[0], cause, "{verdict:?}");
    verdict
}

/// n2 takes a late copy of the first entry, and then says that it lacks the second.
pub fn truncating() -> Script {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    let late = script.send(1, 2, append(1, (0, 0), &[1], 0));
    script.call(1, 2, append(1, (0, 0), &[1, 1], 0), yes(1));
    script.finish(late, yes(1));
    script.call(1, 2, append(1, (2, 1), &[], 2), no(1));
    script
}

#[test]
fn a_lost_entry_is_blamed_on_the_late_append() {
    let verdict = assert_blames(&truncating(), "truncate-only-on-conflict");
    let lines: Vec<_> = verdict.evidence.iter().map(|evidence| evidence.line.number).collect();
    assert_eq!(
        (lines, verdict.suspect_line().number, &*verdict.server),
        (vec![12, 15, 19], 15, "n2")
    );
}

#[test]
fn a_lost_entry_is_found_when_the_two_appends_overlap() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    let long = script.send(1, 2, append(1, (0, 0), &[1, 1], 0));
    script.arrive(long);
    script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
    script.reply(long, yes(1));
    script.send(2, 3, vote(2, (1, 1)));
    assert_blames(&script, "truncate-only-on-conflict");
}

#[test]
fn a_lost_entry_is_blamed_on_a_snapshot() {
    let mut script = Script::replicated();
    script.call(1, 2, snapshot(1, (1, 1)), json!({"term": 1}));
    script.call(1, 2, append(1, (2, 1), &[], 2), no(1));
    assert_blames(&script, "snapshot-keeps-matching-suffix");
}

#[test]
fn a_leader_that_goes_on_in_a_higher_term_has_not_stepped_down() {
    let mut script = Script::replicated();
    script.call(1, 3, append(1, (0, 0), &[], 0), no(2));
    script.send(1, 3, append(2, (0, 0), &[], 0));
    assert_eq!(
        assert_blames(&script, "newer-term-steps-down").suspect_line().number as usize,
        script.lines.len() - 1
    );
}

#[test]
fn a_vote_for_a_longer_log_of_a_lower_term_is_named() {
    let mut script = Script::replicated();
    script.elect(2, 2, (2, 1), &[3]);
    script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
    script.call(1, 3, vote(3, (9, 1)), granted(3));
    assert_blames(&script, "last-term-first");
}

#[test]
fn a_heartbeat_is_checked_at_a_server_that_has_never_asked_for_votes() {
    let mut script = Script::replicated();
    script.call(1, 3, append(1, (2, 1), &[], 2), yes(1));
    assert_blames(&script, "entries-follow-match");
}

#[test]
fn an_entry_from_an_old_term_is_not_committed_by_its_copies() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.call(1, 2, append(1, (0, 0), &[1], 0), Value::Null);
    script.elect(1, 2, (1, 1), &[2]);
    script.call(1, 2, append(2, (0, 0), &[1], 0), yes(2));
    let mut everywhere = script.clone();
    script.apply(1, 1, "1.1");
    assert_blames(&script, "commit-own-term-only");
    everywhere.call(1, 3, append(2, (0, 0), &[1], 0), yes(2));
    everywhere.apply(1, 1, "1.1");
    assert_eq!(verdict_of(report_of(&everywhere.text())), None);
}

#[test]
fn a_commit_beyond_the_replies_is_named() {
    let mut script = Script::replicated();
    script.send(1, 3, append(1, (2, 1), &[1], 3));
    assert!(assert_blames(&script, "commit-quorum").proved.contains("only 1 of 3 servers (n1)"));
}

#[test]
fn a_follower_applies_neither_too_early_nor_its_own_stale_entry() {
    let mut script = Script::replicated();
    let mut early = script.clone();
    early.apply(2, 3, "3.1");
    assert_blames(&early, "apply-only-committed");
    script.apply(1, 1, "1.1");
    script.call(1, 3, append(1, (2, 1), &[1], 2), Value::Null);
    script.apply(1, 2, "2.1");
    script.elect(2, 2, (2, 1), &[3]);
    script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
    script.call(2, 1, append(2, (2, 1), &[], 3), yes(2));
    script.apply(1, 3, "3.1");
    assert_blames(&script, "commit-within-match");
}

#[test]
fn a_leader_has_one_command_for_each_entry() {
    let mut script = Script::replicated();
    let mut changed = append(1, (0, 0), &[1], 0);
    changed["entries"][0]["command"] = "other".into();
    script.send(1, 3, changed);
    assert_blames(&script, "log-matching");
}

#[test]
fn a_snapshot_must_end_with_an_entry_of_the_leader() {
    let mut script = Script::healthy();
    script.send(2, 3, snapshot(2, (3, 1)));
    assert_blames(&script, "snapshot-exact");
}

#[test]
fn a_verdict_waits_for_the_line_that_shows_who_votes() {
    let mut script = Script::of(4);
    script.call(1, 2, vote(1, (0, 0)), granted(1));
    script.send(1, 2, append(1, (0, 0), &[], 0));
    let line = script.lines.len();
    assert!(super::doubt(&script.text()).contains("goes to n3 and n4"));
    script.send(1, 3, vote(1, (0, 0)));
    script.send(1, 4, vote(1, (0, 0)));
    assert_eq!(assert_blames(&script, "majority").line.number as usize, line);
}

#[test]
fn a_vote_without_a_committed_entry_is_named_although_threads_move_its_lines() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    let asking = script.send(3, 2, vote(2, (0, 0)));
    script.arrive(asking);
    script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
    script.send(1, 2, append(1, (1, 1), &[], 1));
    script.reply(asking, granted(2));
    script.reply_arrives(asking);
    script.send(3, 2, append(2, (0, 0), &[], 0));
    assert!(assert_blames(&script, "candidate-up-to-date").proved.contains("without #1 of term 1"));
}

#[test]
fn a_vote_for_a_shorter_log_after_a_restart_is_blamed_on_the_restart() {
    for voter in [1, 2] {
        let mut script = Script::replicated();
        script.send(1, 2, append(1, (2, 1), &[], 2));
        script.restart(voter);
        let restart = script.lines.len();
        script.elect(3, 2, (0, 0), &[voter]);
        script.send(3, voter, append(2, (0, 0), &[], 0));
        assert_eq!(
            assert_blames(&script, "log-survives-crash").suspect_line().number as usize,
            restart
        );
    }
}

#[test]
fn a_candidate_that_applies_may_have_taken_too_few_votes_for_a_majority() {
    let mut script = Script::replicated();
    script.elect(2, 2, (2, 1), &[]);
    script.apply(2, 3, "3.2");
    let verdict = verdict_of(report_of(&script.text())).expect("it applies too early");
    assert!(causes(&verdict).contains(&"majority"), "{verdict:?}");
}

#[test]
fn a_rejection_is_not_cited_as_a_confirmation() {
    let mut script = Script::replicated();
    let lost = script.send(1, 3, append(1, (0, 0), &[1], 0));
    script.arrive(lost);
    script.reply(lost, yes(1));
    script.call(1, 3, append(1, (2, 1), &[1], 2), json!({"term": 1, "success": false, "hint": 1}));
    script.apply(1, 3, "3.1");
    let evidence = assert_blames(&script, "commit-quorum").evidence;
    assert!(evidence.iter().any(|it| it.text.contains("gets a rejection from n3")), "{evidence:?}");
}

#[test]
fn a_candidate_that_restarts_and_votes_for_a_rival_must_not_lead() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    let mut has_led = script.clone();
    has_led.send(1, 2, append(1, (0, 0), &[], 0));
    for script in [&mut script, &mut has_led] {
        script.restart(1);
        script.elect(3, 1, (0, 0), &[1]);
    }
    assert_blames(&has_led, "vote-survives-crash");
    assert_eq!(verdict_of(report_of(&script.text())), None);
    script.send(1, 2, append(1, (0, 0), &[], 0));
    assert_blames(&script, "vote-survives-crash");
}

#[test]
fn a_yes_with_a_higher_term_is_blamed_once_the_server_shows_that_it_took_the_entries() {
    let mut script = Script::replicated();
    script.elect(3, 2, (0, 0), &[]);
    script.call(1, 3, append(1, (0, 0), &[1, 1], 0), yes(2));
    let reply = script.lines.len() - 1;
    assert_eq!(verdict_of(report_of(&script.text())), None);
    script.elect(3, 3, (2, 1), &[]);
    assert_eq!(assert_blames(&script, "stale-term-refused").suspect_line().number as usize, reply);
}

#[test]
fn a_leader_that_takes_a_later_snapshot_and_keeps_its_term_has_not_stepped_down() {
    let mut script = Script::replicated();
    script.elect(2, 2, (2, 1), &[3]);
    script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
    script.call(2, 1, snapshot(2, (3, 2)), json!({"term": 1}));
    script.send(1, 3, snapshot(1, (3, 2)));
    assert_blames(&script, "newer-term-steps-down");
}
