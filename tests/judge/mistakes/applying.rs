//! Mistakes in what servers apply: a skipped index, a command that is stored twice, and what only looks like them.

use super::super::script::{Script, append, snapshot, yes};
use super::super::{causes, report_of};
use super::assert_blames;
use granary::judge::TraceOutcome;
use serde_json::json;

/// n1 has committed four entries, which n2 has too.
pub fn committed() -> Script {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1, 1], 2), yes(1));
    script
}

pub fn apply_all(script: &mut Script, server: u8, indexes: &[i64]) {
    for &index in indexes {
        script.apply(server, index, &format!("{index}.1"));
    }
}

#[test]
fn a_skipped_index_is_found_whether_another_line_has_it_before_or_after() {
    let mut before = committed();
    apply_all(&mut before, 1, &[1, 2, 3]);
    apply_all(&mut before, 2, &[1, 3]);
    let mut after = committed();
    apply_all(&mut after, 2, &[1, 3]);
    let mut out_of_order = after.clone();
    apply_all(&mut after, 1, &[1, 2]);
    apply_all(&mut out_of_order, 2, &[2]);
    for (script, proved) in [
        (before, "n2 skips #2, which n1 applies"),
        (after, "n2 skips #2, which n1 applies"),
        (out_of_order, "n2 applies #3 before #2"),
    ] {
        let verdict = assert_blames(&script, "state-machine-safety");
        assert_eq!((&*verdict.proved, verdict.line.number as usize), (proved, script.lines.len()));
    }
}

#[test]
fn a_skip_is_found_after_a_restart_too() {
    let mut script = committed();
    apply_all(&mut script, 2, &[1, 2, 3, 4]);
    script.restart(2);
    apply_all(&mut script, 2, &[1, 3]);
    assert_blames(&script, "state-machine-safety");
}

#[test]
fn a_jump_that_has_an_explanation_is_no_skip() {
    let explanations: [fn(&mut Script); 4] = [
        |script| script.restart(2),
        |script| _ = script.send(1, 2, snapshot(1, (3, 1))),
        // A step back, and then on from the highest.
        |script| apply_all(script, 2, &[2, 3, 1]),
        // The old process writes one more line, and the new one has a snapshot.
        |script| {
            script.restart(2);
            apply_all(script, 2, &[2]);
        },
    ];
    for explain in explanations {
        let mut script = committed();
        apply_all(&mut script, 1, &[1, 2, 3, 4]);
        apply_all(&mut script, 2, &[1]);
        explain(&mut script);
        apply_all(&mut script, 2, &[4]);
        assert_eq!(report_of(&script.text()).outcome, TraceOutcome::NothingProved);
    }
}

#[test]
fn all_servers_may_leave_out_an_entry_without_a_command() {
    let mut script = committed();
    apply_all(&mut script, 1, &[2, 4]);
    apply_all(&mut script, 2, &[2, 4]);
    assert_eq!(report_of(&script.text()).outcome, TraceOutcome::NothingProved);
}

/// n2 gets its two entries again. Returns the number of the line in which it accepts them.
fn resend(script: &mut Script) -> usize {
    script.call(1, 2, append(1, (0, 0), &[1, 1], 0), yes(1));
    script.lines.len() - 1
}

#[test]
fn a_command_that_is_stored_twice_is_named_with_both_indexes_whoever_applies_first() {
    for order in [[1, 2], [2, 1]] {
        let mut script = Script::replicated();
        let resent = resend(&mut script);
        script.call(1, 2, append(1, (2, 1), &[1], 2), yes(1));
        for server in order {
            apply_all(&mut script, server, &[1, 2]);
            script.apply(server, 3, if server == 2 { "1.1" } else { "3.1" });
        }
        let verdict = assert_blames(&script, "state-machine-safety");
        assert_eq!(
            verdict.proved,
            "n2 applies `1.1`, which is the command of #1, as #3, but n1 applies `3.1` there"
        );
        assert_eq!(verdict.suspect_line().number as usize, resent);
        assert_eq!(
            causes(&verdict),
            ["state-machine-safety", "conflict-replaced", "snapshot-exact"]
        );
    }
}

#[test]
fn a_log_that_is_too_long_by_resent_appends_is_blamed_on_the_first() {
    let mut script = Script::replicated();
    let resent = resend(&mut script);
    resend(&mut script);
    script.elect(2, 2, (6, 1), &[]);
    assert_eq!(assert_blames(&script, "conflict-replaced").suspect_line().number as usize, resent);
}

#[test]
fn an_earlier_append_whose_entries_have_other_indexes_is_the_suspect() {
    let mut script = Script::replicated();
    let mut misplaced = append(1, (2, 1), &[], 0);
    misplaced["entries"] = json!([{"term": 1, "index": 2, "command": "2.1"}]);
    script.send(1, 3, misplaced);
    script.send(1, 2, append(1, (2, 1), &[1], 0));
    let verdict = assert_blames(&script, "log-matching");
    assert_eq!(verdict.suspect_line().number as usize, script.lines.len() - 1);
}

/// n2 has two entries, since it stores them by their own indexes. The second append has repeated the first entry.
fn overlapping() -> Script {
    let entry = |index: i64| json!({"term": 1, "index": index, "command": format!("{index}.1")});
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    for (prev, entries) in [((0, 0), json!([entry(1)])), ((1, 1), json!([entry(1), entry(2)]))] {
        let mut request = append(1, prev, &[], 0);
        request["entries"] = entries;
        script.call(1, 2, request, yes(1));
    }
    script
}

#[test]
fn entries_that_overlap_prove_only_that_they_do_not_follow_the_previous_index() {
    let mut script = overlapping();
    script.send(1, 2, append(1, (2, 1), &[1], 0));
    let verdict = assert_blames(&script, "log-matching");
    assert_eq!(verdict.proved, "n1 sends entries that do not follow prevLogIndex");
    assert_eq!(verdict.invariant, None);
    assert!(verdict.causes[0].brief().contains("keeps its index"));
}

#[test]
fn entries_that_overlap_do_not_prove_a_longer_log() {
    for (candidate, voter) in [(1, 2), (2, 1)] {
        let mut script = overlapping();
        script.elect(candidate, 2, (2, 1), &[voter]);
        assert_eq!(report_of(&script.text()).outcome, TraceOutcome::NothingProved);
    }
}
