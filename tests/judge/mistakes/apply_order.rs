//! "Apply out of order": each of its causes, with the lines about state machines and without them.

use super::super::command::judge_in;
use super::super::report_of;
use super::super::script::{Script, append, snapshot, yes};
use super::applying::{apply_all, committed};
use super::assert_blames;
use crate::support::cli::Folder;
use granary::judge::replay::TraceReplay;
use granary::judge::{Note, TraceOutcome};
use serde_json::json;

/// n1 and n2 have applied four entries, and n2 restarts with a state machine that expects this index.
fn restarted(next_apply: Option<i64>) -> Script {
    let mut script = committed();
    apply_all(&mut script, 1, &[1, 2, 3, 4]);
    apply_all(&mut script, 2, &[1, 2, 3, 4]);
    script.event("crash", 2, &json!({}));
    script.event("start", 2, &json!({"next_apply": next_apply}));
    script
}

#[track_caller]
fn proof_text(script: &Script) -> String {
    assert_blames(script, "state-machine-safety").proved
}

#[track_caller]
fn notes(script: &Script) -> Vec<Note> {
    let report = report_of(&script.text());
    assert_eq!(report.outcome, TraceOutcome::NothingProved);
    report.notes
}

/// n1 commits and applies so many more entries.
fn commit_more(script: &mut Script, count: usize) {
    script.call(1, 2, append(1, (4, 1), &vec![1; count], 4), yes(1));
    apply_all(script, 1, &(5..).take(count).collect::<Vec<_>>());
}

#[test]
fn a_restart_must_go_on_right_after_its_snapshot() {
    for (expected, first) in [(1, 3), (3, 4), (3, 2), (3, 1)] {
        let mut script = restarted(Some(expected));
        let mut right = script.clone();
        apply_all(&mut script, 2, &[first]);
        assert_eq!(
            proof_text(&script),
            format!(
                "n2 applies #{first} first after a restart, but its state machine expects #{expected}"
            )
        );
        apply_all(&mut right, 2, &[expected, expected + 1]);
        assert_eq!(notes(&right), []);
    }
}

#[test]
fn a_gap_that_an_untraced_snapshot_may_explain_gets_a_note_and_later_only_a_hint() {
    let mut script = restarted(None);
    apply_all(&mut script, 2, &[3]);
    let note = &notes(&script)[0];
    assert!(!note.is_hint && note.text.contains("no line shows a snapshot up to #2"), "{note:?}");
    commit_more(&mut script, 30);
    assert!(notes(&script)[0].is_hint);
}

#[test]
fn a_state_machine_on_disk_may_go_on_where_it_was_and_pass_over_an_empty_entry() {
    let mut script = restarted(None);
    script.call(1, 2, append(1, (4, 1), &[1, 1, 1], 4), yes(1));
    apply_all(&mut script, 1, &[5, 7]);
    apply_all(&mut script, 2, &[5, 7]);
    assert_eq!(notes(&script), []);
}

#[test]
fn a_snapshot_explains_only_the_gap_that_it_covers() {
    let mut script = committed();
    apply_all(&mut script, 1, &[1, 2, 3, 4]);
    script.call(1, 3, snapshot(1, (1, 1)), json!({"term": 1}));
    let mut covered = script.clone();
    apply_all(&mut covered, 3, &[2]);
    assert_eq!(notes(&covered), []);
    apply_all(&mut script, 3, &[4]);
    assert_eq!(proof_text(&script), "n3 skips #3, which n1 applies");
}

#[test]
fn a_first_apply_that_skips_a_command_is_accused_once_a_server_applies_that_command() {
    let mut script = committed();
    let mut after_empty_entry = script.clone();
    apply_all(&mut after_empty_entry, 1, &[2]);
    assert_eq!(notes(&after_empty_entry), []);
    apply_all(&mut script, 1, &[4]);
    // The entries may be such as no server applies.
    assert!(notes(&script)[0].text.contains("n1 applies #4 first, and no snapshot can cover #1"));
    assert_eq!(proof_text(&applying(script.clone(), &[1])), "n1 skips #1, which n2 applies");
    commit_more(&mut script, 1);
    assert_eq!(notes(&script).len(), 1);
}

#[test]
fn a_snapshot_that_is_off_by_one_is_named() {
    let applying = |index: i64, covers: Option<i64>| {
        let mut script = restarted(Some(1));
        script.call(1, 2, snapshot(1, (2, 1)), json!({"term": 1}));
        script.event("apply", 2, &json!({"index": index, "snapshot": true, "covers": covers}));
        script
    };
    let verdict = assert_blames(&applying(3, Some(2)), "snapshot-exact");
    assert_eq!(verdict.evidence[0].text, "a snapshot up to #2 reaches n2");
    assert!(notes(&applying(3, None))[0].text.contains("as #3, but the one that has just reached"));
    let [mut skipping, mut repeating, mut right] = [(); 3].map(|()| applying(2, None));
    apply_all(&mut skipping, 2, &[4]);
    assert!(
        proof_text(&skipping).contains("#4 after a snapshot, but its state machine expects #3")
    );
    apply_all(&mut repeating, 2, &[2]);
    assert!(notes(&repeating)[0].text.contains("a snapshot up to #2, and then applies #2"));
    apply_all(&mut right, 2, &[3]);
    assert_eq!(notes(&right), []);
    let replay = TraceReplay::of(vec![right.text().as_bytes()], &[]);
    let step = &replay.steps[replay.steps.len() - 2];
    assert_eq!(replay.sentence(step), "n2 applies a snapshot up to #2");
}

#[test]
fn a_snapshot_that_is_off_by_one_is_blamed_for_a_log_that_seems_longer() {
    let mut script = committed();
    script.call(1, 3, snapshot(1, (2, 1)), json!({"term": 1}));
    script.event("apply", 3, &json!({"index": 3, "snapshot": true}));
    script.call(1, 3, append(1, (3, 1), &[1], 4), yes(1));
    assert_blames(&script, "snapshot-exact");
}

#[test]
fn an_instance_that_applies_after_the_restart_gets_a_note_wherever_the_trace_ends() {
    let late = json!({"index": 4, "command": "4.1", "crashed": true});
    let mut script = restarted(Some(1));
    script.event("apply", 2, &late);
    let note = &notes(&script)[0];
    assert!(!note.is_hint && note.text.contains("#4 in the instance that has crashed"), "{note:?}");
    commit_more(&mut script, 1);
    apply_all(&mut script, 2, &[1, 2]);
    assert!(notes(&script)[0].text.contains("stop applying once the server is killed"));
    let mut still_down = committed();
    still_down.event("crash", 2, &json!({}));
    still_down.event("apply", 2, &late);
    assert_eq!(notes(&still_down), []);
}

#[test]
fn a_late_apply_of_a_crashed_instance_is_harmless_if_the_restarted_one_goes_on() {
    let late = |index: i64| json!({"index": index, "crashed": true});
    let mut script = restarted(Some(1));
    script.event("apply", 2, &late(3));
    apply_all(&mut script, 2, &[1]);
    assert!(!notes(&script)[0].is_hint);
    script.event("apply", 2, &late(4));
    assert_eq!(notes(&script).len(), 1);
}

/// n2 has restarted, and applied #1 and then a snapshot up to `index`.
fn after_snapshot(index: i64) -> Script {
    let mut script = restarted(Some(1));
    apply_all(&mut script, 2, &[1]);
    script.call(1, 2, snapshot(1, (index, 1)), json!({"term": 1}));
    script.event("apply", 2, &json!({"index": index, "snapshot": true}));
    script
}

fn applying(mut script: Script, indexes: &[i64]) -> Script {
    apply_all(&mut script, 2, indexes);
    script
}

#[test]
fn a_step_back_gets_its_own_cause_and_is_cited_where_it_first_happens() {
    let mut old_snapshot = applying(restarted(Some(1)), &[1, 2, 3]);
    old_snapshot.event("apply", 2, &json!({"index": 2, "snapshot": true}));
    for (script, cause) in [
        (applying(after_snapshot(3), &[2]), "collected before the snapshot"),
        (applying(after_snapshot(3), &[3]), "placeholder"),
        (applying(restarted(Some(1)), &[1, 2, 2]), "two threads"),
        (applying(old_snapshot, &[4]), "Ignore a snapshot"),
    ] {
        let first_line = script.lines.len();
        let note = &notes(&applying(script, &[1]))[0];
        assert!(note.text.contains("In your code") && note.text.contains(cause), "{note:?}");
        assert_eq!(note.line.number as usize, first_line);
    }
}

#[test]
fn an_earlier_repeat_does_not_hide_a_different_step_back() {
    let mut script = applying(restarted(Some(1)), &[1, 1, 1]);
    script.event("apply", 2, &json!({"index": 3, "snapshot": true}));
    let old_batch_line = script.lines.len() + 1;
    let found = notes(&applying(script, &[2, 4]));
    let [repeat, old_batch] = &found[..] else { panic!("{found:?}") };
    assert!(repeat.text.contains("two threads") && repeat.times == 2, "{repeat:?}");
    assert!(old_batch.text.contains("collected before the snapshot"), "{old_batch:?}");
    assert_eq!(old_batch.line.number as usize, old_batch_line);
}

#[test]
fn a_repeat_that_the_run_has_long_survived_is_not_cited_for_a_later_one() {
    let mut script = applying(restarted(Some(1)), &[1, 1]);
    commit_more(&mut script, 30);
    apply_all(&mut script, 2, &[2, 2]);
    assert_eq!(notes(&script)[0].line.number as usize, script.lines.len());
}

#[test]
fn a_placeholder_after_a_snapshot_is_a_wrong_index_and_no_conflict_of_commands() {
    let mut script = after_snapshot(2);
    script.event("apply", 2, &json!({"index": 2, "command": null}));
    let verdict = assert_blames(&script, "state-machine-safety");
    assert_eq!(verdict.proved, "n2 applies #2 after a snapshot, but its state machine expects #3");
    for text in ["n2 applies a snapshot up to #2", "n2 applies an empty command as #2"] {
        assert!(verdict.evidence.iter().any(|evidence| evidence.text == text), "{verdict:?}");
    }
}

#[test]
fn each_mistake_of_applying_has_its_own_advice_and_its_own_group() {
    let mut unapplied = restarted(Some(1));
    unapplied.call(1, 2, snapshot(1, (2, 1)), json!({"term": 1}));
    let ending_with = |line| {
        let mut script = applying(restarted(Some(1)), &[1]);
        script.event("apply", 2, &line);
        script
    };
    let mistakes = [
        ("lost", applying(restarted(Some(1)), &[3]), "saves none erases it"),
        ("restart", applying(restarted(Some(3)), &[1]), "At a restart, set lastApplied"),
        ("unapplied", applying(unapplied, &[3]), "Hand a snapshot from the leader"),
        ("after", applying(after_snapshot(2), &[4]), "After a snapshot, set lastApplied"),
        ("skip", applying(restarted(Some(1)), &[1, 3]), "one thread"),
        ("twice", ending_with(json!({"index": 2, "command": "1.1"})), "arrives again"),
    ];
    let texts = mistakes.each_ref().map(|(name, script, _)| (*name, script.text()));
    let folder = Folder::with(&texts.each_ref().map(|(name, text)| (*name, text.as_bytes())));
    let (_, out) = judge_in(&folder, &texts.each_ref().map(|(name, _)| *name));
    assert_eq!(out.matches("In your code").count(), mistakes.len(), "{out}");
    for (name, _, advice) in mistakes {
        let (_, out) = judge_in(&folder, &["--json", name]);
        let line: serde_json::Value = serde_json::from_str(&out).expect("it is JSON");
        assert!(line["advice"].to_string().contains(advice), "{out}");
    }
}
