//! Counters, lost answers and retries, as plays have them.

use granary::check::{Checker, Invariant, Violation};
use granary::cluster::{EventBuffer, Fact};
use granary::play::{Instruction, Run, parse_play};
use granary::server::Outcome;

/// Runs a play in a cluster of three with a leader. Returns the first error.
fn try_run(text: &str) -> Result<Run, String> {
    let play =
        parse_play(&format!("cluster 3; elect s1; settle\n{text}")).map_err(|it| it.to_string())?;
    let mut run = Run::new(play.setup);
    for statement in &play.statements {
        match &statement.what {
            Instruction::Expect(condition) => {
                run.evaluate(condition).map_err(|it| it.to_string())?;
            }
            action => {
                run.execute(action, &mut EventBuffer::default()).map_err(|it| it.to_string())?;
            }
        }
    }
    Ok(run)
}

#[track_caller]
fn violations(text: &str) -> Vec<Invariant> {
    let run = try_run(text).unwrap_or_else(|why| panic!("{why}\n{text}"));
    run.checker().violations().iter().map(|it| it.invariant).collect()
}

#[track_caller]
fn assert_safe(text: &str) {
    assert_eq!(violations(text), []);
}

#[track_caller]
fn assert_fails(text: &str, words: &str) {
    let error = try_run(text).map(drop).expect_err(text);
    assert!(error.contains(words), "{error}");
}

#[test]
fn a_counter_begins_at_zero_and_answers_with_its_new_value() {
    assert_safe(
        r#"submit pots+=7 as a; submit pots -= 10 as b; submit incr pots 5 as c; submit decr pots as d
        submit incr pots "-2" as e; submit pots+=1 pans=4 pans+=1; settle
        expect a = "7" and b = "-3" and c = "2" and d = "1" and e = "-1" and all kv={pots=0 pans=5}"#,
    );
}

#[test]
fn a_value_that_is_no_integer_and_an_overflow_are_errors_that_change_nothing() {
    assert_safe(
        r#"submit a=many b="1.5" c="" d=9223372036854775807 e=9223372036854775808
        submit a+=1 as a1; submit b+=1 as b1; submit c+=1 as c1; submit d+=1 as d1; submit e-=1 as e1
        submit f-=9223372036854775808 as f1; submit f-=1 as f2; settle
        expect a1 = error and b1 = error and c1 = error and d1 = error and e1 = error and f2 = error
        expect f1 = "-9223372036854775808" and all kv.a=many kv.d=9223372036854775807"#,
    );
    for amount in ["ten", "1.5", "9223372036854775808"] {
        assert_fails(&format!("submit a+={amount}"), "a whole number that fits into 64 bits");
    }
}

#[test]
fn a_session_repeats_its_answer_after_a_snapshot_a_restart_and_an_election() {
    for (start, answer, end) in [("40", r#""42""#, "0"), ("word", "error", "0")] {
        assert_safe(&format!(
            "submit n={start}; submit n+=2 from c4 9 as w; settle; submit n=0; settle
            snapshot all; crash all; restart all; elect s3; settle
            retry w as again; settle; expect w = {answer} and again = {answer} and all kv.n={end}"
        ));
    }
}

#[test]
fn an_answer_can_be_dropped_until_the_next_tick_or_request() {
    assert_safe(
        "submit n+=1 as w; drop answer w; expect w = lost and w = pending; settle; expect w = lost and w != pending",
    );
    assert_safe(
        "submit n+=1 as w; settle; drop answer; expect w = lost and w != \"1\" and all kv.n=1",
    );
    assert_safe(
        "submit n=1 as w; submit n=2 as v; settle; drop answer w; expect w = lost and v = ok and v != lost",
    );
    for later in ["tick", "peek s2 n"] {
        assert_fails(
            &format!("submit n=1 as w; settle; {later}; drop answer w"),
            "already has its answer",
        );
    }
    assert_fails("submit n=1 as w; crash s1; drop answer w", "has no answer that could be lost");
    assert_fails("submit n=1; drop answer; drop answer", "already dropped");
    assert_fails("drop answer", "no client has sent a request yet");
    assert_fails("submit n=1; drop answer r2", "no such request");
}

#[test]
fn a_read_need_not_reflect_a_write_whose_answer_was_lost() {
    let play = |loss: &str| {
        format!(
            "break reads-are-current; isolate s1; elect s2; settle; submit s2 n=1 as w; settle; {loss}; read s1 n"
        )
    };
    assert_eq!(violations(&play("flush")), [Invariant::Linearizable]);
    assert_safe(&play("drop answer w"));
}

#[test]
fn a_violation_stays_when_its_answer_is_dropped() {
    let play = "break answer-when-committed; submit n=1 as w; drop answer w";
    assert_eq!(violations(play), [Invariant::AcknowledgedKept]);
}

#[test]
fn an_increment_without_a_number_counts_twice_and_the_alarm_says_why() {
    let run = try_run(
        "submit n+=5 as w; drop answer; settle; retry w as again; settle; expect again = \"10\"",
    );
    let sentences: Vec<_> =
        run.expect("it runs").checker().violations().iter().map(Violation::sentence).collect();
    let expected = "exactly-once was violated at tick 0: s1 applies n+=5 twice, as #2 and as #3, \
        because its retry has no client and number, and so looks like a new command";
    assert_eq!(sentences, [expected]);
}

#[test]
fn no_other_retry_raises_an_alarm() {
    for request in [
        "submit n=1",
        "submit del n",
        "submit get n",
        "read n",
        "peek s2 n",
        "submit n+=1 c1:1",
        "remove s3",
    ] {
        assert_safe(&format!("{request} as w; settle; submit n=7; retry w; retry; settle"));
    }
    assert_safe("submit n+=0; retry; settle; expect all kv.n=0");
    assert_safe("submit n+=1; submit n+=1; settle; expect all kv.n=2");
    assert_safe("submit n=x; submit n+=1 as w; submit n=1; retry w; settle; expect all kv.n=2");
    assert_safe(
        "isolate s1; submit s1 n+=1 as w; elect s2; settle; retry w; heal; settle; expect all kv.n=1",
    );
}

#[test]
fn a_named_request_can_be_sent_again_after_many_others() {
    let play = "submit n+=1 as w; load 1; tick 200; load off; retry w; settle; expect all kv.n=2";
    assert_eq!(violations(play), [Invariant::ExactlyOnce]);
}

#[test]
fn a_plain_retry_prefers_a_command_and_skips_the_load() {
    assert_safe(
        "submit n=1; settle; submit n=2; peek s2 n; retry as again; settle; expect again = ok",
    );
    assert_safe("peek s2 n; retry as again; expect again = none");
    assert_fails("submit n=1; load 1; tick 200; load off; retry", "come from `load`");
}

#[test]
fn the_advice_to_quote_an_amount_keeps_it_an_increment() {
    assert_fails("submit n+=+3", r#"n+="+3""#);
}

#[test]
fn a_negative_number_needs_no_quotes() {
    let play = r#"submit debt=-4; submit incr debt -3; submit debt+=-2; submit debt-=-1 as last; settle
        expect last = "-8" and all kv={debt=-8}"#;
    assert_eq!(try_run(play).err(), None);
    assert_eq!(try_run("mark -1").err(), None);
    assert_fails("tick -1", "found `-1`");
}

#[test]
fn the_checker_notices_a_wrong_sum() {
    for (error, expected) in [(0, None), (1, Some(Invariant::Linearizable))] {
        let play = parse_play("cluster 1; elect s1; submit n+=2; submit n+=3").expect("it parses");
        let mut run = Run::new(play.setup);
        let mut checker = Checker::new(run.view());
        for statement in &play.statements {
            let mut buffer = EventBuffer::default();
            run.execute(&statement.what, &mut buffer).expect("it runs");
            for event in &mut buffer.events {
                if let Fact::Answered { outcome: Outcome::Sum { sum: Ok(sum), .. }, .. } =
                    &mut event.fact
                {
                    *sum += error;
                }
            }
            checker.observe(&buffer.events, run.view());
        }
        assert_eq!(checker.violations().first().map(|it| it.invariant), expected);
    }
}
