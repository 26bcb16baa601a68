//! A reading is checked before a verdict rests on it.

use super::libraries::raft_rs;
use super::{renamed, report_with_spellings};
use crate::judge::mistakes::truncating;
use crate::judge::random::author;
use crate::judge::script::{Script, append, vote, yes};
use granary::judge::{Judge, TraceOutcome, judge};
use serde_json::json;

/// Each server leads a term, and commits four entries one by one.
fn busy() -> Script {
    let mut script = Script::of(3);
    let mut last = (0, 0);
    for leader in 1..=3 {
        let term = i64::from(leader);
        let others: Vec<u8> = (1..=3).filter(|other| *other != leader).collect();
        script.elect(leader, term, last, &others);
        for _ in 0..4 {
            for other in &others {
                script.call(
                    leader,
                    *other,
                    append(term, last, &[term], last.0.min(4 * term - 3)),
                    yes(term),
                );
            }
            last = (last.0 + 1, term);
        }
    }
    script
}

#[track_caller]
fn refusal(text: &str, fields: &[&str]) -> String {
    match report_with_spellings(text, fields).outcome {
        TraceOutcome::CannotJudge(doubt) => doubt.why,
        outcome => panic!("{fields:?}: {outcome:?}"),
    }
}

#[test]
fn a_wrong_field_is_refused_and_accuses_no_server() {
    // Entries that have their own indexes would give the first of these away sooner.
    let text = raft_rs(&busy()).replace("{\"index\":", "{\"n\":");
    assert_eq!(report_with_spellings(&text, &[]).outcome, TraceOutcome::NothingProved);
    for (fields, named) in [
        ("reject_hint=prev_index", "reject_hint is prev_index"),
        ("commit_term=prev_term index=prev_index", "commit_term is prev_term"),
        ("reject_hint=last_index", "reject_hint is last_index"),
        ("commit_term=last_term index=last_index", "commit_term is last_term"),
        ("reject_hint=match_index", "reject_hint is match_index"),
        ("reject=success", "reject is success"),
        ("type:MsgRequestVote=prevote", "MsgRequestVote is a pre-vote"),
    ] {
        let why = refusal(&text, &fields.split(' ').collect::<Vec<_>>());
        assert!(why.contains("misread") && why.contains(named), "{fields}: {why}");
    }
    let with_clock =
        busy().text().replace("\"leader_commit\"", "\"sent_at\":500,\"leader_commit\"");
    assert!(refusal(&with_clock, &["sent_at=commit"]).contains("the highest index"));
    assert!(refusal(&with_clock, &["sent_at=term"]).contains("sent_at is term"));
}

#[test]
fn a_field_that_first_occurs_late_in_merged_files_is_checked_too() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    // Each follower's file is longer than what is read ahead.
    for follower in [2, 3].repeat(600) {
        script.call(1, follower, append(1, (0, 0), &[], 0), yes(1));
    }
    for index in 0..4 {
        let reply = json!({"term": 1, "success": true, "hint": 0});
        script.call(1, 2, append(1, (index, index.min(1)), &[1], 0), reply);
    }
    let files = ["n1", "n2", "n3"].map(|name| {
        let own = script.lines.iter().filter(|line| author(line) == name);
        own.map(ToString::to_string).collect::<Vec<_>>().join("\n")
    });
    let spelling = "hint=match_index".parse().expect("it is an option");
    let outcome = judge(files.iter().map(String::as_bytes), &[spelling]).outcome;
    let TraceOutcome::CannotJudge(doubt) = outcome else { panic!("{outcome:?}") };
    assert!(doubt.why.contains("hint is match_index"), "{}", doubt.why);
}

#[test]
fn names_that_mislead_are_refused_too() {
    let swapped = [("prev_log_index", "OwnPrevTerm"), ("prev_log_term", "OwnPrevIndex")];
    assert!(refusal(&renamed(&swapped)(&busy()), &[]).contains("OwnPrevTerm is prev_term"));
}

#[test]
fn a_value_that_never_occurs_is_refused() {
    let code =
        [("\"success\":true", "\"Err\":\"OK\""), ("\"success\":false", "\"Err\":\"NoMatch\"")];
    for script in [truncating(), Script::healthy()] {
        let why = refusal(&renamed(&code)(&script), &["Err:VALUE=success"]);
        assert!(
            why.contains("never occurs") && why.contains("OK") && why.contains("NoMatch"),
            "{why}"
        );
    }
    // Not every run has a no.
    let text = renamed(&code)(&busy());
    assert_eq!(
        report_with_spellings(&text, &["Err:NoMatch=reject"]).outcome,
        TraceOutcome::NothingProved
    );
}

#[test]
fn line_by_line_a_verdict_waits_for_the_checks_and_no_longer() {
    let lines_until_end = |text: &str| {
        let mut judge = Judge::new(&[]);
        let idle = std::iter::repeat(r#"{"raft":"crash","node":"n3"}"#);
        let taken = text.lines().chain(idle).take(5000).position(|line| {
            judge.line(line.as_bytes());
            judge.has_ended()
        });
        assert!(matches!(judge.finish().outcome, TraceOutcome::Broken(_)));
        taken.expect("it ends") + 1
    };
    assert_eq!(lines_until_end(&truncating().text()), 19);
    assert!((2000..2020).contains(&lines_until_end(&raft_rs(&truncating()))));
}

#[test]
fn a_number_that_is_not_always_0_or_1_is_no_vote() {
    // `Vote` is the server that has the vote, so n2's no to n3 looks like a second yes.
    let mut script = Script::of(3);
    script.call(1, 2, vote(1, (0, 0)), json!({"term": 1, "Vote": 1}));
    script.call(3, 2, vote(1, (0, 0)), json!({"term": 1, "Vote": 1}));
    script.call(3, 2, vote(2, (0, 0)), json!({"term": 2, "Vote": 3}));
    assert!(refusal(&script.text(), &[]).contains("Vote is success"));
}
