//! The alarm of a stale read by lease names what broke that lease, and nothing else.

use crate::support::window::scenarios::after;
use granary::check::Invariant;
use granary::play::parse_play;
use granary::session::{BUDGET, NoObserver, run_play};

/// s1 leads with a fresh lease, and x is 1.
const LEASE: &str = "set lease on; elect s1; settle; submit s1 set x 1; settle";
const RENEW: &str = "heartbeat s1; flush";
const NEWER_WRITE: &str = "until leaders >= 2; submit set x 2 as two; until two = ok";
/// The same, without any time passing.
const NEWER_WRITE_AT_ONCE: &str = "flush; submit s2 set x 2; flush";

/// The cause that the alarm names, after `because the lease failed:`.
fn blame(servers: u64, statements: &[&str]) -> String {
    let text = format!("cluster {servers}\n{}", statements.join("\n").replace("; ", "\n"));
    let (run, verdict) =
        run_play(&parse_play(&text).expect("it is a play"), BUDGET, &mut NoObserver);
    let [violation] = run.checker().violations() else { panic!("{text}\n{verdict:?}") };
    assert_eq!(violation.invariant, Invariant::Linearizable);
    violation.circumstances().replace("because the lease failed: ", "")
}

#[test]
fn a_slow_clock_or_a_pause_of_the_leader_is_named() {
    let slow = [LEASE, RENEW, "clock s1 0.1; isolate s1", NEWER_WRITE, "read s1 x"];
    assert_eq!(blame(3, &slow), "s1's clock ran slow");
    let mended = [LEASE, RENEW, "clock s1 0; isolate s1", NEWER_WRITE, "clock s1 1; read s1 x"];
    assert_eq!(blame(5, &mended), "s1's clock ran slow");
    let paused = [LEASE, RENEW, "pause s1; isolate s1", NEWER_WRITE, "read s1 x; resume s1"];
    assert_eq!(blame(3, &paused), "s1's clock stopped during a pause");
}

#[test]
fn a_promise_that_was_cut_short_is_named() {
    let fast = [
        LEASE,
        RENEW,
        "isolate s1; clock s2 s3 5; timeout s2 10; timeout s3 900; tick 2",
        NEWER_WRITE_AT_ONCE,
        "read s1 x",
    ];
    assert_eq!(blame(3, &fast), "s2's clock ran fast and s3's clock ran fast");
    // s3 has missed the heartbeats, so it has made no promise.
    let missed = "timeout s3 900; isolate s3; tick 12; heal; cut s1->s3";
    for (early, cause) in [
        ("elect s2", "`elect` made s2 campaign during its promise"),
        ("set prevote on; elect s2", "`elect` made s2 campaign during its promise"),
        ("timeout s2 1; tick 1", "`timeout` made s2 campaign during its promise"),
        ("tick s2 19", "`tick s2` moved s2's clock ahead"),
    ] {
        let statements =
            [LEASE, missed, RENEW, "isolate s1", early, NEWER_WRITE_AT_ONCE, "read s1 x"];
        assert_eq!(blame(3, &statements), cause);
    }
}

#[test]
fn faults_before_the_lease_or_without_effect_on_it_are_not_named() {
    let earlier = "pause s1; tick 1; resume s1; clock s2 2; tick 2; clock s2 1; tick s3 1; tick 3";
    let harmless = "clock s3 0.9; pause s2; resume s2";
    let statements =
        [LEASE, earlier, RENEW, harmless, "clock s1 0.1; isolate s1", NEWER_WRITE, "read s1 x"];
    assert_eq!(blame(3, &statements), "s1's clock ran slow");
}

#[test]
fn a_stale_read_at_a_follower_names_the_clock_of_its_leader() {
    let split = "set followerreads on; clock s1 0.1; timeout s2 900; partition s1 s2 | s3 s4 s5";
    let statements = [LEASE, RENEW, split, NEWER_WRITE, "read s2 x; flush"];
    assert_eq!(blame(5, &statements), "s1's clock ran slow");
}

#[test]
fn a_search_refuses_leases_and_says_why() {
    let error =
        after(3, LEASE).app.simulation.find("leaders >= 2", 100).expect_err("it is refused");
    assert!(error.contains("a lease would never run out"), "{error}");
}

#[test]
fn faults_after_the_promises_have_ended_are_not_named() {
    for late in [
        "tick s2 1; tick s3 1",
        "clock s2 s3 2; tick 1",
        "elect s2; elect s3",
        "pause s1; resume s1",
    ] {
        let statements = [LEASE, RENEW, "clock s1 0.1; isolate s1", NEWER_WRITE, late, "read s1 x"];
        assert_eq!(blame(3, &statements), "s1's clock ran slow", "{late}");
    }
}

#[test]
fn a_slow_clock_is_not_named_before_the_lease_would_have_ended() {
    let missed = "timeout s3 900; isolate s3; tick 12; heal; cut s1->s3";
    let early = "isolate s1; clock s1 0.5; tick 2; elect s2";
    let statements = [LEASE, missed, RENEW, early, NEWER_WRITE_AT_ONCE, "read s1 x"];
    assert_eq!(blame(3, &statements), "`elect` made s2 campaign during its promise");
}
