//! A read, step by step, and how a stale answer looks.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

const STORED: &str = "elect s1; settle; submit set x 1; settle";

fn now(window: &mut TestWindow) -> String {
    window.summary()
}

/// The presenter view's screen, at a width at which no caption wraps.
fn projected(window: &mut TestWindow) -> String {
    let size = std::mem::replace(&mut window.size, (250, 40));
    let shown = window.keys("V").shown();
    window.keys("V").size = size;
    shown
}

#[track_caller]
fn assert_has(text: &str, words: &[&str]) {
    for words in words {
        assert!(text.contains(words), "`{words}` is missing from:\n{text}");
    }
}

fn why(window: &mut TestWindow) -> String {
    window.keys("w").answers()[0].lines().join(" ")
}

#[test]
fn n_stops_at_the_confirmations_of_a_read_and_at_its_answer() {
    let mut window = after(5, STORED);
    window.line("read x");
    assert_has(
        &now(&mut window),
        &[
            "A read waits: s1's store may be out of date. ✓ s1 commits an entry from its own term",
            "✓ s1 notes its commitIndex as readIndex: 2 ► 3 of 5 must confirm that s1 leads; so far 1",
            "· s1 applies up to readIndex, then answers",
            "[n] next",
        ],
    );
    assert_has(
        &projected(&mut window),
        &["starts a round of heartbeats", "a majority must first confirm"],
    );
    window.keys("n").sees("waits: confirmed by 1 of 5, needs 3");
    assert_has(
        &projected(&mut window),
        &["s2, s3, s4 and s5 send s1 a confirmation", "knew of no term after 1"],
    );
    window.keys("n").sees("value 1: as of #2").misses("stale").misses("A read waits");
    assert_has(
        &now(&mut window),
        &["s1 has answered the read, after s2 and s3 confirmed it as leader."],
    );
    assert_has(&projected(&mut window), &["answers the read of x with 1", "so it still led"]);
    window.keys("N N");
    assert_has(&projected(&mut window), &["starts a round of heartbeats"]);
}

#[test]
fn n_stops_when_the_round_of_a_read_leaves_after_the_first_commit() {
    let mut window = after(3, "elect s1; until leader; read x");
    assert_has(&now(&mut window), &["► s1 commits an entry from its own term · s1 notes"]);
    window.keys("n");
    assert_has(&projected(&mut window), &["starts a round of heartbeats"]);
    assert_has(&now(&mut window), &["► 2 of 3 must confirm"]);
}

#[test]
fn a_read_in_a_minority_is_confirmed_once_and_goes_on_waiting() {
    let mut window = after(
        5,
        &format!("{STORED}; set election off; partition s1 s2 | s3 s4 s5; hold s2->s1; read s1 x"),
    );
    assert_has(&projected(window.keys("n")), &["s2 sends s1 a confirmation"]);
    let tick = window.view().now();
    assert_eq!(window.keys("n").view().now(), tick, "a repeated reply is no milestone");
    window.line("release; tick 5");
    assert_has(
        &now(&mut window),
        &["s1 acts as leader of a minority", "► 3 of 5 must confirm that s1 leads; so far 2"],
    );
}

#[test]
fn a_peek_that_misses_an_acknowledged_write_is_stale_and_w_names_the_write() {
    for (write, key, status, name) in [
        ("set x 2", "x", "stale value 1", "x=2 (#3)"),
        ("del x", "x", "stale value 1", "the deletion of x (#3)"),
        ("set y 2", "y", "stale, no such key", "y=2 (#3)"),
    ] {
        let mut window =
            after(3, &format!("{STORED}; isolate s3; submit {write}; tick 2; peek s3 {key}"));
        window.sees(status).misses("VIOLATED");
        assert_has(&projected(&mut window), &[&format!("That answer is stale: {name}")]);
        let acknowledged = format!(
            "{name} was acknowledged at tick 2, before the read began, but s3 had not applied it"
        );
        assert_has(&why(&mut window), &[&acknowledged, "no alarm"]);
    }
}

#[test]
fn an_old_store_alone_does_not_make_an_answer_stale() {
    for line in [
        "submit set x 2; tick; peek s3 x",
        "submit set y 2; tick 2; peek s3 x",
        "submit set x 2; submit set x 1; tick 2; peek s3 x",
        "submit set x 2; tick 2; peek s1 x",
        "submit set x 2; tick 2; submit get x; tick 2",
        // The write is committed, but its client never hears of that.
        "submit set x 2; tick; crash s1; restart s1; elect s2; settle; peek s3 x",
    ] {
        let mut window = after(3, &format!("{STORED}; isolate s3; {line}")).sized(200, 50);
        window.sees("value").misses("stale value");
    }
}

#[test]
fn an_answer_is_stale_even_if_the_write_has_left_the_list_of_requests() {
    let mut window = after(
        3,
        &format!(
            "{STORED}; isolate s3; submit set x 2; load 1; tick 90; load off; tick 3; peek s3 x"
        ),
    );
    assert_has(&why(window.sees("stale value 1")), &["x=2 (#3) was done before the read began"]);
}

#[test]
fn an_answer_without_proof_is_stale_too() {
    for read in ["read s1 x", "submit s1 get x"] {
        let line = format!(
            "{STORED}; break reads-are-current; isolate s1; elect s2; settle; submit s2 set x 2; settle; {read}"
        );
        after(3, &line).keys("Esc").sees("stale value 1");
    }
}

#[test]
fn n_tells_a_read_at_a_follower_step_by_step() {
    let mut window = after(3, &format!("{STORED}; set followerreads on; read s3 x"));
    for (caption, situation) in [
        ("it must first ask its leader s1", "► s3's request for a readIndex reaches s1"),
        ("s1 starts a round of heartbeats", "► 2 of 3 must confirm that s1 leads"),
        ("s2 and s3 send s1 a confirmation", "► 2 of 3 must confirm that s1 leads"),
        ("s1 gives s3 the read index #2", "✓ s1 gives a readIndex ► the readIndex reaches s3"),
        (
            "s1 gave it the read index #2",
            "s3 has answered the read, having applied up to s1's readIndex 2.",
        ),
    ] {
        assert_has(&projected(&mut window), &[caption]);
        assert_has(&now(&mut window), &[situation]);
        window.keys("n");
    }
}

#[test]
fn w_follows_a_read_at_a_follower_to_where_it_waits() {
    let asked = format!("{STORED}; set followerreads on");
    for (line, server, reason) in [
        ("read s3 x", "3", "its request has yet to reach s1"),
        ("read s3 x; tick", "3", "until a majority confirms in round 1 that s1 still leads"),
        ("read s3 x; tick", "1", "until a majority confirms in round 1 that s1 still leads"),
        ("read s3 x; tick 3", "3", "s1's reply has yet to reach s3"),
        ("read s3 x; drop s3->s1", "3", "no reply will come"),
        (
            "hold s1->s3 append; submit set x 2; tick 2; read s3 x; tick 4",
            "3",
            "until it has applied s1's read index #3",
        ),
    ] {
        assert_has(&why(after(3, &format!("{asked}; {line}")).keys(server)), &[reason]);
    }
}

#[test]
fn a_read_by_lease_is_one_step_and_now_says_who_has_the_lease() {
    let mut window = after(3, &format!("{STORED}; set lease on; tick 6"));
    assert_has(&now(&mut window), &["s1 has a lease, so it answers reads at once."]);
    assert_has(
        &projected(window.line("read x")),
        &["answers the read of x with 1", "it holds a lease"],
    );
    assert_has(
        &now(&mut window),
        &[
            "s1 has answered the read by its lease. ✓ s2 and s3 replied",
            "of the lease's 8 ticks had passed",
        ],
    );
    window.line("isolate s1; tick 7; read s1 x").misses("has a lease");
    assert_has(&now(&mut window), &["✗ s1 has no lease"]);
    assert_has(
        &why(window.keys("1")),
        &["s1 holds no lease: no majority has answered a round from the last 8 ticks"],
    );
}

#[test]
fn a_stale_answer_by_lease_or_at_a_follower_looks_stale() {
    for line in [
        "set lease on; tick 6; clock s1 0; isolate s1; tick 60; submit set x 2; tick 3; read s1 x",
        "set followerreads on; break follower-applies-first; hold s1->s3 append; submit set x 2; tick 2; read s3 x; tick 4",
    ] {
        let mut window = after(3, &format!("{STORED}; {line}"));
        window.sees("VIOLATED").keys("Esc").sees("stale value 1");
        assert_has(&why(&mut window), &["x=2 (#", "before the read began"]);
    }
}

#[test]
fn a_refused_read_at_a_follower_names_the_setting() {
    let mut window = after(3, STORED).sized(200, 50);
    window.line("read s3 x").sees("only a leader answers reads while followerreads is off");
    window.line("submit s2 x=2").sees("only a leader takes commands");
}

#[test]
fn the_projector_has_the_checklist_too() {
    let mut window = after(5, &format!("{STORED}; read x"));
    assert_has(&projected(&mut window), &["► 3 of 5 must confirm that s1 leads; so far 1"]);
}

#[test]
fn a_short_window_keeps_the_awaited_step() {
    let mut window = after(9, &format!("{STORED}; read x")).sized(80, 22);
    assert_has(&now(&mut window), &["► 5 of 9 must confirm"]);
}

#[test]
fn a_row_says_that_its_clock_drifts() {
    let mut window = after(3, &format!("{STORED}; clock s1 0.5; clock s2 3")).sized(120, 30);
    window.sees_remark(1, "has a slow clock").sees_remark(2, "has a fast clock");
    window.line("isolate s1").sees_remark(1, "majority; has a slow clock");
    window.line("clock s2 0").sees_remark(2, "has a stopped clock");
    window.line("clock all 2").misses("has a fast clock");
    let mut window =
        after(3, &format!("{STORED}; submit colour=teal; set lease on; tick 6; clock s1 0.5"));
    window.keys("w").sees("slow clock");
}

#[test]
fn w_on_a_lease_gives_the_drift_that_it_tolerates() {
    let leased = format!("{STORED}; set lease on; tick 6");
    for (line, margin, drift) in [
        ("clock s2 1.2", "25% faster than s1's", None),
        ("clock s2 1.25", "25% faster than s1's", Some("at s2")),
        ("clock s1 0.8", "25% faster than s1's", Some("at s2 and s3")),
        (
            "set election 12..20; tick 6",
            "lasts 9 ticks, and its followers refuse votes for 12",
            None,
        ),
    ] {
        let answer = why(after(3, &format!("{leased}; {line}")).keys("1"));
        assert_has(&answer, &[margin]);
        let named = answer.split_once("at least that large ").map(|(_, rest)| rest);
        assert_eq!(named.is_some(), drift.is_some(), "{answer}");
        assert!(named.unwrap_or_default().starts_with(drift.unwrap_or_default()), "{answer}");
    }
}

#[test]
fn the_checklist_does_not_tick_off_a_commit_that_came_after_the_round_began() {
    let line =
        "break reads-after-own-commit; elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply
        read s1 x; deliver s1->s2 append; deliver s2->s1 append-reply; submit y=1";
    let mut window = after(3, &line.replace('\n', ";")).sized(120, 40);
    assert_has(&now(&mut window), &["✗ s1 did not wait for a commit from its term"]);
}

#[test]
fn a_lease_has_no_margin_without_its_rules() {
    let line = format!("{STORED}; set lease on; break lease-from-sending; tick 6");
    assert!(!why(after(3, &line).keys("1")).contains("margin"));
}

#[test]
fn now_returns_to_the_cluster_after_a_read_is_answered() {
    let line = format!("{STORED}; set followerreads on; read s3 x; settle; tick 9");
    assert_has(&now(&mut after(3, &line)), &["all servers agree"]);
}

#[test]
fn an_increment_that_is_answered_without_its_sum_makes_no_read_stale() {
    let line = format!("{STORED}; break answer-when-committed; submit x+=1");
    let mut window = after(3, &line).sized(120, 30);
    window.keys("Enter").line("peek s2 x").sees("value 1").misses("stale");
    let line = format!("{STORED}; isolate s2; submit x+=1; settle; peek s2 x");
    after(3, &line).sized(120, 30).sees("stale");
}
