//! Which kinds of verdict have a bare "Proved", and which line would clear the server in each of the others.

use super::super::script::{Script, append, granted, no, vote, yes};
use super::truncating;
use granary::judge::{TraceJudgement, TraceOutcome};
use serde_json::{Value, json};

/// Three servers after these steps. Before them n1 leads term 1, and n2 has confirmed its two entries.
fn after(steps: impl FnOnce(&mut Script)) -> Script {
    let mut script = Script::replicated();
    steps(&mut script);
    script
}

/// The judgement, whose verdict must have these words.
#[track_caller]
fn assert_proves(script: &Script, words: &str) -> TraceJudgement {
    let judgement = TraceJudgement::of([script.text().as_bytes()], &[]);
    let TraceOutcome::Broken(verdict) = &judgement.outcome else {
        panic!("{words}: {judgement:?}")
    };
    assert!(verdict.proved.contains(words), "{words}: {verdict:?}");
    judgement
}

#[track_caller]
fn assert_bare(words: &str, script: &Script) {
    let judgement = assert_proves(script, words);
    assert_eq!((judgement.wording(), judgement.missing_line), ("Proved", None));
}

#[track_caller]
fn assert_cleared_by(words: &str, event: &str, script: &Script) {
    let judgement = assert_proves(script, words);
    assert_eq!(judgement.wording(), "Proved, unless a line is missing");
    let sentence = judgement.missing_line.unwrap_or_default();
    assert!(sentence.ends_with(&format!("show that {event}")), "{sentence}");
}

#[test]
fn two_votes_and_two_leaders_are_proved() {
    assert_bare("votes for two candidates", &after(|it| it.elect(3, 1, (0, 0), &[2])));
    let mut running = Script::default();
    running.send(1, 3, append(7, (0, 0), &[], 0));
    running.send(2, 3, append(7, (0, 0), &[], 0));
    assert_bare("both lead term 7", &running);
}

#[test]
fn a_lower_term_that_is_obeyed_or_shown_is_proved() {
    let mut obeying = after(|it| it.elect(2, 3, (2, 1), &[]));
    let mut showing = obeying.clone();
    obeying.call(1, 2, append(1, (2, 1), &[], 0), yes(1));
    assert_bare("obeys a request of term 1", &obeying);
    showing.restart(2);
    showing.call(1, 2, append(1, (2, 1), &[], 0), no(2));
    assert_bare("is in a lower term after a restart", &showing);
}

#[test]
fn a_vote_that_is_granted_with_a_higher_term_is_still_proved_wrong() {
    let mut script = Script::of(3);
    script.elect(2, 2, (0, 0), &[]);
    script.call(1, 2, vote(1, (0, 0)), granted(2));
    assert_bare("obeys a request of term 1", &script);
}

#[test]
fn two_commands_for_one_entry_or_index_are_proved() {
    let mut changed = append(1, (0, 0), &[1], 0);
    changed["entries"][0]["command"] = "other".into();
    assert_bare("sends a different command", &after(|it| _ = it.send(1, 3, changed)));
    let applying = after(|it| {
        it.apply(1, 1, "1.1");
        it.apply(2, 1, "other");
    });
    assert_bare("as #1, but n1 applies", &applying);
}

#[test]
fn a_leader_with_a_strange_entry_or_without_a_committed_one_is_proved() {
    let from_later_term = after(|it| _ = it.send(1, 3, append(1, (2, 2), &[], 0)));
    assert_bare("with an entry from term 2", &from_later_term);
    let mut strange = Script::healthy();
    strange.send(2, 3, append(2, (3, 1), &[], 0));
    assert_bare("names an entry that it did not have", &strange);
    let lacking = after(|it| {
        it.send(1, 2, append(1, (2, 1), &[], 2));
        it.restart(1);
        it.elect(3, 2, (0, 0), &[1]);
        it.send(3, 1, append(2, (0, 0), &[], 0));
    });
    assert_bare("which is committed", &lacking);
}

#[test]
fn a_leader_without_votes_is_cleared_by_votes() {
    let mut leading = after(|it| it.elect(2, 2, (2, 1), &[]));
    leading.send(2, 3, append(2, (2, 1), &[], 0));
    assert_cleared_by("with the votes of only", "more votes of term 2 reach it", &leading);
    let unasked = after(|it| _ = it.send(2, 3, append(2, (2, 1), &[], 0)));
    assert_cleared_by("never asked", "it asks for votes in term 2 and gets a majority", &unasked);
}

#[test]
fn an_early_commit_is_cleared_by_replies() {
    let announcing = after(|it| _ = it.send(1, 3, append(1, (2, 1), &[1], 3)));
    assert_cleared_by("commits #3", "more replies reach it that confirm #3", &announcing);
    let applying = after(|it| it.apply(2, 3, "3.1"));
    assert_cleared_by(
        "applies #3 before",
        "more replies that confirm #3 reach a leader",
        &applying,
    );
}

#[test]
fn a_reply_that_would_make_up_the_majority_is_cited() {
    let with_lost_reply = |from: u8, request: Value, reply: Value, next: Value| {
        let mut script = Script::replicated();
        script.send(from, 3 - from, request.clone());
        let call = script.send(from, 3, request);
        script.arrive(call);
        script.reply(call, reply);
        script.send(from, 3, next);
        script
    };
    let electing = with_lost_reply(2, vote(2, (2, 1)), granted(2), append(2, (2, 1), &[], 0));
    let committing =
        with_lost_reply(1, append(1, (0, 0), &[1, 1, 1], 0), yes(1), append(1, (3, 1), &[], 3));
    for script in [electing, committing] {
        assert_cleared_by("only 1 of 3", "the reply from n3 reaches it", &script);
        let TraceOutcome::Broken(verdict) = assert_proves(&script, "").outcome else {
            unreachable!()
        };
        let cited = verdict.evidence.iter().find(|it| it.text.ends_with("has not arrived"));
        assert_eq!(cited.map(|it| it.line.number as usize), Some(script.lines.len() - 1));
    }
}

#[test]
fn a_log_outside_its_bounds_is_cleared_by_an_append_or_a_snapshot() {
    let brings = "an append or a snapshot brings it #2 of term 1";
    assert_cleared_by("never got", brings, &after(|it| it.elect(3, 2, (2, 1), &[])));
    let accepting = after(|it| _ = it.call(1, 3, append(1, (2, 1), &[], 0), yes(1)));
    assert_cleared_by("cannot have", brings, &accepting);
    let cuts = "an append or a snapshot reaches it from a later leader that lacks #2 of term 1";
    assert_cleared_by("rejects an append", cuts, &truncating());
    assert_cleared_by("lacks an entry", cuts, &after(|it| it.elect(2, 2, (1, 1), &[])));
    assert_cleared_by("less up to date", cuts, &after(|it| it.elect(3, 2, (0, 0), &[2])));
}

#[test]
fn a_second_vote_for_the_winner_is_cleared_by_its_append() {
    let mut script = Script::of(5);
    script.elect(5, 1, (0, 0), &[4]);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.call(1, 4, vote(1, (0, 0)), granted(1));
    assert_cleared_by("two candidates", "an append from n1 reaches it before that vote", &script);
}

#[test]
fn without_ids_a_stale_vote_may_answer_a_request_whose_arrival_is_missing() {
    let mut script = Script::of(3);
    script.elect(2, 2, (0, 0), &[]);
    for word in ["send", "recv"] {
        script
            .lines
            .push(json!({"raft": word, "src": "n1", "dest": "n2", "body": vote(1, (0, 0))}));
    }
    let reply = json!({"type": "request_vote_reply", "term": 3, "vote_granted": true});
    script.lines.push(json!({"raft": "send", "src": "n2", "dest": "n1", "body": reply}));
    assert_cleared_by("obeys", "another request reaches it, which this reply answers", &script);
}
