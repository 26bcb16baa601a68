//! Names that people choose are read by their words, or refused. None is taken for something that it is not.

use super::{is_read, renamed, report_with_spellings};
use crate::judge::mistakes::truncating;
use crate::judge::script::{Script, append, vote, yes};
use crate::judge::{doubt, report_of};
use granary::judge::{TraceJudgement, TraceOutcome};
use serde_json::json;

#[test]
fn a_name_is_read_by_its_words() {
    for pair in [
        ("prev_log_", "LeaderPrevLog_"),
        ("prev_log_index", "PreviousEntryIndex"),
        ("prev_log_index", "indexBeforeNew"),
        ("prev_log_term", "PervLogTerm"),
        ("prev_log_term", "PrevLogIterm"),
        ("last_log_", "CandidateLastLog_"),
        ("last_log_", "LastSlot_"),
        ("last_log_", "prev_log_"),
        ("leader_commit", "LeaderCommitId"),
        ("leader_commit", "LeaderCommitedIdx"),
        ("\"entries\"", "\"Entires\""),
        ("\"term\"", "\"TermId\""),
        ("vote_granted", "VoteOrNot"),
        ("\"vote_granted\":true", "\"IsVote\":1"),
        ("prev_log_term", "PrevLogIndexTerm"),
        ("leader_commit", "commit_length"),
        ("success", "AppendOK"),
        ("append_entries", "Raft.AE"),
        ("append_entries", "log_replication"),
    ] {
        is_read(renamed(&[pair]), &[], 19);
    }
    let texts = [
        ("\"success\":true", "\"Info\":\"SUCCESS\""),
        ("\"success\":false", "\"Info\":\"LogConflict\""),
    ];
    is_read(renamed(&texts), &[], 19);
}

#[test]
fn a_name_that_may_mean_something_else_is_refused() {
    for (old, new, missing) in [
        ("prev_log_index", "NextIndex", "prev_index"),
        ("prev_log_index", "Index", "prev_index"),
        ("prev_log_index", "LastLogIndex", "prev_index"),
        ("\"prev_log_index\"", "\"PrevNewIndex\":0,\"PrevOwnIndex\"", "prev_index"),
        ("last_log_index", "LastCommitIndex", "last_index"),
        ("last_log_index", "LastAppliedIndex", "last_index"),
        ("last_log_index", "CandidateIndex", "last_index"),
        ("leader_commit", "CommitTerm", "commit"),
        ("vote_granted", "AlreadyVoted", "success"),
        ("vote_granted", "VoteNotGranted", "success"),
        ("\"vote_granted\":true", "\"VotedFor\":1", "success"),
        ("\"success\":true", "\"TermAndSuccess\":1", "success"),
        ("\"success\":true", "\"Status\":\"NoConflict\"", "success"),
        ("\"success\":true", "\"Status\":\"Success\",\"Fits\":true", "success"),
    ] {
        let why = doubt(&renamed(&[(old, new)])(&truncating()));
        assert!(why.contains(&format!("has no field for {missing};")), "{new}: {why}");
    }
}

#[test]
fn a_name_may_have_a_meaning_for_each_type() {
    let like_votes = [("prev_log_", "last_log_")];
    is_read(renamed(&like_votes), &["last_log_index=prev_index", "last_log_term=prev_term"], 19);
    let one_name = [("prev_log_index", "at"), ("last_log_index", "at")];
    is_read(renamed(&one_name), &["at=prev_index", "at=last_index"], 19);
}

#[test]
fn the_advice_has_the_whole_path_and_a_value() {
    let deep = [("\"prev_log_index\":0", "\"a\":{\"b c\":{\"$d\":0}}")];
    let why = doubt(&renamed(&deep)(&truncating()));
    assert!(
        why.ends_with("are a.b_c._d (0). Name the right one with --field NAME=prev_index"),
        "{why}"
    );
    is_read(renamed(&deep), &["a.b_c._d=prev_index"], 19);
}

#[test]
fn the_reading_comes_with_the_verdict() {
    let text = renamed(&[("prev_log_", "LeaderPrev_"), ("success", "fine")])(&truncating());
    let spelling = "fine=success".parse().expect("it is an option");
    assert_eq!(
        TraceJudgement::of([text.as_bytes()], &[spelling]).reading,
        [
            "in an append, LeaderPrev_index is prev_index and LeaderPrev_term is prev_term",
            "in a reply, fine is success"
        ]
    );
    assert!(TraceJudgement::of([truncating().text().as_bytes()], &[]).reading.is_empty());
}

#[test]
fn a_hint_is_not_taken_for_the_term_of_a_reply() {
    let mut script = Script::of(3);
    script.elect(1, 3, (0, 0), &[2]);
    script.restart(2);
    script.call(
        1,
        2,
        append(3, (0, 0), &[3], 0),
        json!({"success": true, "XTerm": 1, "LogTerm": 1}),
    );
    assert_eq!(report_of(&script.text()).outcome, TraceOutcome::NothingProved);
}

#[test]
fn a_reply_with_only_a_term_is_a_vote_only_if_no_reply_has_a_flag() {
    let two_requests = |first, second| {
        let mut script = Script::of(3);
        script.call(1, 2, vote(1, (0, 0)), first);
        script.call(3, 2, vote(1, (0, 0)), second);
        script.text()
    };
    let bare = json!({"type": "request_vote_res", "term": 1});
    let flagged = json!({"type": "request_vote_res", "term": 1, "vote_granted": true});
    let twice = report_of(&two_requests(bare.clone(), bare.clone()));
    assert!(matches!(twice.outcome, TraceOutcome::Broken(_)));
    assert!(
        doubt(&two_requests(flagged.clone(), bare.clone())).contains("even when it is 0 or false")
    );
    assert!(doubt(&two_requests(bare.clone(), flagged)).contains("even when it is 0 or false"));
    let denied = json!({"type": "vote_denied", "term": 1});
    assert!(doubt(&two_requests(bare, denied)).contains("no field for success"));
}

#[test]
fn a_vote_whose_flag_is_null_is_not_taken_for_a_yes() {
    let reply = json!({"type": "request_vote_res", "term": 1, "vote_granted": null});
    let mut script = Script::of(3);
    script.call(1, 2, vote(1, (0, 0)), reply.clone());
    script.call(3, 2, vote(1, (0, 0)), reply);
    assert!(doubt(&script.text()).contains("even when it is 0 or false"));
}

#[test]
fn null_is_the_empty_log_unless_the_first_index_is_in_doubt() {
    let null = [("\"prev_log_index\":0,\"prev_log_term\":0", "\"prev\":null")];
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1], 2), yes(1));
    let report = report_with_spellings(&renamed(&null)(&script), &[]);
    assert_eq!((report.outcome, report.totals.committed), (TraceOutcome::NothingProved, 3));
    assert!(report.notes.is_empty());
    let from_zero = [null[0], ("\"prev_log_index\":2", "\"prev_log_index\":1")];
    assert!(doubt(&renamed(&from_zero)(&script)).contains("instead of null"));
}
