//! Legal behaviour that looks odd, and lines that a trace may leave out. None of it is accused.

use super::script::{Script, append, granted, no, snapshot, vote, yes};
use super::{doubt, report_of};
use granary::judge::{TraceOutcome, TraceReport};
use serde_json::{Value, json};

#[track_caller]
fn passes(script: &Script) -> TraceReport {
    let report = report_of(&script.text());
    assert_eq!(report.outcome, TraceOutcome::NothingProved);
    report
}

/// Adds a number to these fields of every message.
fn shift(script: &mut Script, keys: &[&str], by: i64) {
    for body in script.lines.iter_mut().filter_map(|line| line.get_mut("body")) {
        for key in keys {
            if let Some(index) = body.get_mut(key) {
                *index = (index.as_i64().expect("an index is a number") + by).into();
            }
        }
    }
}

#[test]
fn an_empty_log_may_end_anywhere_and_votes_may_count_differently() {
    for (in_appends, in_votes, commit) in
        [(0, 0, 0), (-1, -1, -1), (1, 1, 1), (0, 1, 0), (-1, 0, -1), (-1, -1, 0)]
    {
        let mut script = Script::healthy();
        shift(&mut script, &["prev_log_index"], in_appends);
        shift(&mut script, &["last_log_index"], in_votes);
        shift(&mut script, &["leader_commit"], commit);
        let totals = passes(&script).totals;
        assert_eq!((totals.leaders, totals.committed), (2, 3));
    }
}

#[test]
fn an_empty_log_may_be_0_in_votes_although_the_first_entry_is_too() {
    let mut script = Script::healthy();
    shift(&mut script, &["prev_log_index", "last_log_index", "leader_commit"], -1);
    for line in script.lines.iter_mut().filter(|line| line["body"]["last_log_index"] == -1) {
        line["body"]["last_log_index"] = 0.into();
    }
    passes(&script);
}

#[test]
fn a_commit_index_may_name_the_next_entry_if_it_does_so_in_an_empty_log() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.call(1, 2, append(1, (0, 0), &[], 1), yes(1));
    script.call(1, 2, append(1, (0, 0), &[1], 1), yes(1));
    script.call(1, 2, append(1, (1, 1), &[], 2), yes(1));
    assert_eq!(passes(&script).totals.committed, 1);
}

#[test]
fn a_reply_may_confirm_more_than_its_request_if_that_is_true() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    let lost = script.send(1, 2, append(1, (0, 0), &[1, 1], 0));
    script.arrive(lost);
    script.reply(lost, yes(1));
    script.call(1, 2, append(1, (0, 0), &[], 0), json!({"term": 1, "success": true, "have": 2}));
    script.apply(1, 2, "2.1");
    passes(&script);
}

#[test]
fn a_leader_may_work_out_old_entries_from_the_hint_of_a_rejection() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    for follower in [2, 3] {
        let call = script.send(1, follower, append(1, (0, 0), &[1, 1, 1], 0));
        script.arrive(call);
        script.reply(call, yes(1));
    }
    script.elect(1, 2, (4, 1), &[2]);
    for follower in [2, 3] {
        script.call(
            1,
            follower,
            append(2, (4, 1), &[], 0),
            json!({"term": 2, "success": false, "conflict_term": 1}),
        );
    }
    for index in 1..=3 {
        script.apply(1, index, &format!("{index}.1"));
    }
    passes(&script);
}

#[test]
fn a_server_may_reject_what_a_snapshot_may_cover() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    script.call(1, 2, append(1, (1, 1), &[1], 2), json!({"term": 1, "success": false, "hint": 1}));
    script.call(1, 3, snapshot(1, (2, 1)), json!({"term": 1}));
    script.call(1, 3, append(1, (2, 1), &[], 2), yes(1));
    assert!(passes(&script).notes.is_empty());
}

#[test]
fn rejecting_a_committed_entry_after_a_restart_gets_a_note() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    script.restart(2);
    script.call(1, 2, append(1, (2, 1), &[], 2), no(1));
    let notes = passes(&script).notes;
    assert!(notes.iter().any(|note| !note.is_hint && note.text.contains("log-survives-crash")));
}

#[test]
fn rejecting_an_outdated_append_is_only_a_note() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (1, 1), &[], 0), no(1));
    assert!(passes(&script).notes[0].text.contains("although it has confirmed"));
}

#[test]
fn a_candidate_that_gives_up_is_only_a_note() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[]);
    script.elect(2, 1, (0, 0), &[1]);
    assert!(passes(&script).notes[0].text.contains("own-vote-is-a-vote"));
}

#[test]
fn a_vote_may_be_repeated_after_the_log_has_grown() {
    let mut script = Script::replicated();
    script.call(1, 2, vote(1, (0, 0)), granted(1));
    passes(&script);
}

#[test]
fn a_leader_may_lose_entries_that_it_sent_before_saving_them() {
    let mut script = Script::replicated();
    script.restart(1);
    script.send(1, 3, vote(2, (0, 0)));
    passes(&script);
}

#[test]
fn a_reply_after_the_crash_line_promises_nothing() {
    let mut script = Script::of(3);
    let first = script.send(1, 2, vote(1, (0, 0)));
    script.arrive(first);
    script.event("crash", 2, &json!({}));
    script.reply(first, granted(1));
    script.event("start", 2, &json!({}));
    script.elect(3, 1, (0, 0), &[2]);
    passes(&script);
}

#[test]
fn pre_votes_are_no_votes_whichever_way_they_are_marked() {
    let marked = |key: &str, value: Value| {
        let mut script = Script::of(3);
        for candidate in [1, 3] {
            let mut request = vote(1, (0, 0));
            request[key] = value.clone();
            script.call(candidate, 2, request, granted(0));
        }
        script.elect(1, 1, (0, 0), &[2]);
        script
    };
    passes(&marked("type", "PreVoteRequest".into()));
    passes(&marked("pre_vote", true.into()));
    assert!(doubt(&marked("dry_run", true.into()).text()).contains("--field dry_run:true=prevote"));
}

#[test]
fn a_trace_may_begin_with_a_leader_and_with_entries() {
    let mut running = Script::default();
    running.call(1, 2, append(7, (40, 6), &[7], 40), yes(7));
    running.apply(3, 39, "old");
    running.call(2, 3, vote(8, (41, 7)), granted(8));
    running.call(2, 3, append(8, (41, 7), &[8], 41), yes(8));
    passes(&running);
    let mut from_disk = Script::of(3);
    from_disk.apply(1, 5, "old");
    from_disk.elect(1, 4, (9, 3), &[2]);
    from_disk.call(1, 2, append(4, (9, 3), &[], 7), yes(4));
    passes(&from_disk);
}

#[test]
fn a_leader_whose_election_is_not_shown_may_send_entries_of_any_earlier_term() {
    let mut counted = append(7, (0, 0), &[], 0);
    counted["entries"] = 2.into();
    for request in [snapshot(7, (2, 1)), counted] {
        let mut script = Script::replicated();
        script.event("members", 1, &json!({"members": ["n1"]}));
        script.call(1, 3, request, yes(7));
        script.call(1, 3, append(7, (2, 1), &[], 2), yes(7));
        passes(&script);
    }
}

#[test]
fn lines_that_follow_a_crash_line_are_a_doubt_only_if_no_start_line_comes() {
    let mut script = Script::replicated();
    script.event("crash", 1, &json!({}));
    for _ in 0..300 {
        script.call(1, 2, append(1, (2, 1), &[], 0), Value::Null);
    }
    assert!(doubt(&script.text()).contains("write `start` for every restart"));
    script.event("start", 1, &json!({}));
    passes(&script);
}

#[test]
fn a_command_stays_the_same_however_it_is_encoded() {
    let mut script = Script::replicated();
    for (server, command) in
        [(1, json!({"k": 5, "v": [], "id": 1})), (2, json!({"id": "1", "v": null, "k": 5.0}))]
    {
        script.event("apply", server, &json!({"index": 1, "command": command}));
    }
    passes(&script);
}

#[test]
fn servers_that_do_not_vote_are_named_by_members_lines() {
    let mut script = Script::replicated();
    script.lines.insert(0, json!({"raft": "start", "node": "n4"}));
    assert!(doubt(&script.text()).contains("`members` lines"));
    script.lines.insert(1, json!({"raft": "members", "node": "n1", "members": ["n1", "n2", "n3"]}));
    passes(&script);
}

#[test]
fn lines_that_were_never_written_are_no_proof() {
    let without = |is_left_out: fn(&Value) -> bool| {
        let mut script = Script::healthy();
        script.lines.retain(|line| !is_left_out(line));
        doubt(&script.text())
    };
    assert!(
        without(|line| line["raft"] == "recv" && line["body"]["in_reply_to"].is_number())
            .contains("for every reply")
    );
    assert!(
        without(|line| line["raft"] == "recv" && line["body"]["msg_id"].is_number())
            .contains("whose arrival no line shows")
    );
    assert!(
        without(|line| line["raft"] == "send" && line["src"] == "n1")
            .contains("no line shows it being sent")
    );
}

#[test]
fn two_runs_in_one_file_are_not_taken_for_amnesia() {
    let mut second = Script::of(3);
    second.elect(3, 1, (0, 0), &[2]);
    assert!(doubt(&(Script::healthy().text() + &second.text())).contains("a second run begins"));
}

#[test]
fn an_id_that_is_used_again_accuses_nobody() {
    let mut script = Script::replicated();
    let first = script.send(1, 3, append(1, (0, 0), &[], 0));
    let mut second = script.lines[script.lines.len() - 1].clone();
    (second["body"]["prev_log_index"], second["body"]["prev_log_term"]) = (2.into(), 1.into());
    script.lines.push(second);
    script.finish(first, yes(1));
    assert!(doubt(&script.text()).contains("make ids unique"));
}

#[test]
fn a_second_run_is_noticed_although_a_server_starts_late() {
    let mut script = Script::healthy();
    for server in [3, 2] {
        script.event("start", server, &json!({}));
    }
    script.elect(3, 1, (0, 0), &[2]);
    let is_accused = |script: &Script| super::verdict_of(report_of(&script.text())).is_some();
    assert!(is_accused(&script));
    let mut led_first = script.clone();
    led_first.send(3, 2, append(1, (0, 0), &[], 0));
    for script in [&mut script, &mut led_first] {
        script.event("start", 1, &json!({}));
    }
    assert!(doubt(&script.text()).contains("a second run begins"));
    assert!(is_accused(&led_first));
}

#[test]
fn a_no_to_conflicting_entries_proves_nothing_but_one_to_the_next_entries_does() {
    let mut script = Script::replicated();
    script.call(1, 3, append(1, (0, 0), &[1, 1, 1], 0), yes(1));
    script.elect(2, 2, (2, 1), &[]);
    script.restart(1);
    script.call(2, 1, vote(2, (2, 1)), granted(2));
    let hinting = json!({"term": 2, "success": false, "conflict_index": 1});
    script.call(2, 3, append(2, (2, 1), &[2], 0), hinting.clone());
    script.call(2, 3, append(2, (2, 1), &[2], 0), yes(2));
    passes(&script);
    script.call(2, 3, append(2, (3, 2), &[2], 0), hinting);
    assert!(super::verdict_of(report_of(&script.text())).is_some());
}

#[test]
fn servers_may_say_no_to_every_heartbeat() {
    let with_first_reply = |reply: Value| {
        let mut script = Script::of(3);
        script.elect(1, 1, (0, 0), &[2]);
        script.call(1, 2, append(1, (0, 0), &[], 0), reply);
        script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
        for _ in 0..3 {
            script.call(1, 2, append(1, (1, 1), &[], 1), no(1));
        }
        script
    };
    assert!(passes(&with_first_reply(no(1))).notes.is_empty());
    assert!(super::verdict_of(report_of(&with_first_reply(yes(1)).text())).is_some());
}

#[test]
fn a_leader_may_count_a_yes_whose_sender_has_since_moved_to_a_higher_term() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1], 2), yes(2));
    for index in 1..=3 {
        script.apply(1, index, &format!("{index}.1"));
    }
    script.elect(2, 3, (3, 1), &[]);
    passes(&script);
}

#[test]
fn a_server_that_stops_answering_gets_a_note_that_counts_only_what_reached_it_alive() {
    let ask = |script: &mut Script, times: usize| {
        for _ in 0..times {
            script.call(1, 2, append(1, (2, 1), &[], 2), Value::Null);
            let call = script.send(1, 2, append(1, (2, 1), &[], 2));
            script.arrive(call);
        }
    };
    let mut script = Script::replicated();
    let first = script.lines.len() + 3;
    ask(&mut script, 9);
    assert!(passes(&script).notes.is_empty());
    ask(&mut script, 2);
    let mut answering = script.clone();
    answering.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    assert!(passes(&answering).notes.is_empty());
    script.event("crash", 2, &json!({}));
    ask(&mut script, 20);
    assert_eq!(
        passes(&script).notes[0].text,
        format!(
            "n2 has answered none of 11 requests since line {first}; if it has threads, look for a lock that is held"
        )
    );
    script.event("start", 2, &json!({}));
    assert!(passes(&script).notes.is_empty());
}

#[test]
fn a_stale_leader_may_send_what_a_later_leader_has_brought_it() {
    let mut script = Script::of(5);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.call(1, 5, append(1, (0, 0), &[1], 0), yes(1));
    script.elect(2, 2, (0, 0), &[3, 4]);
    let mut unreached = script.clone();
    script.call(2, 1, append(2, (0, 0), &[2], 0), yes(2));
    for script in [&mut script, &mut unreached] {
        script.call(1, 5, append(1, (0, 0), &[2], 0), yes(1));
        script.elect(5, 3, (1, 2), &[]);
    }
    assert!(passes(&script).notes[0].text.contains("newer-term-steps-down"));
    assert!(super::verdict_of(report_of(&unreached.text())).is_some());
}

#[test]
fn a_yes_may_name_the_commit_index_in_any_field_and_store_nothing() {
    let with_commit = |commit: i64| {
        let mut script = Script::replicated();
        script.call(1, 2, append(1, (2, 1), &[], commit), yes(1));
        script.call(
            1,
            2,
            append(1, (1, 1), &[1, 1], 0),
            json!({"term": 1, "success": true, "upto": 2}),
        );
        script.elect(2, 2, (2, 1), &[]);
        script
    };
    passes(&with_commit(2));
    assert!(super::verdict_of(report_of(&with_commit(0).text())).is_some());
}

#[test]
fn a_busy_server_is_cleared_when_it_accepts_what_needs_the_same_entry() {
    let mut busy = Script::replicated();
    busy.restart(2);
    busy.call(1, 2, append(1, (2, 1), &[1], 0), no(1));
    assert!(super::verdict_of(report_of(&busy.text())).is_some());
    let rejection = busy.lines.len() - 1;
    let mut resent = busy.clone();
    resent.call(1, 2, append(1, (1, 1), &[1], 2), yes(1));
    for script in [&mut busy, &mut resent] {
        script.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    }
    assert!(passes(&busy).notes[0].text.contains("shows here that it has that entry"));
    let verdict = super::verdict_of(report_of(&resent.text()));
    assert_eq!(verdict.map(|verdict| verdict.line.number as usize), Some(rejection));
}

#[test]
fn a_server_that_is_late_for_the_first_election_begins_no_second_run() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    for server in [1, 2, 3] {
        script.restart(server);
    }
    script.elect(3, 1, (0, 0), &[]);
    assert!(passes(&script).notes.is_empty());
}

#[test]
fn a_winning_vote_may_arrive_after_later_elections() {
    let report = super::report_of(include_str!("late-vote.jsonl"));
    assert_eq!(super::verdict_of(report), None);
}

#[test]
fn an_unknown_flag_excuses_a_second_vote_however_many_other_flags_there_are() {
    for other_flags in [0, 99, 100, 500, 10_001] {
        let mut script = Script::of(3);
        for (candidate, is_marked) in [(0, false), (2, true)] {
            let (mut request, mut reply) = (vote(1, (0, 0)), granted(1));
            for number in 0..other_flags {
                request[format!("f{number}")] = false.into();
                reply[format!("f{number}")] = false.into();
            }
            request["zebra"] = is_marked.into();
            script.call(candidate, 1, request, reply);
        }
        let doubt = super::doubt(&script.text());
        assert!(doubt.contains("unknown flag"), "{other_flags}: {doubt}");
    }
}
