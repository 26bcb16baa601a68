//! Warnings about presets, and commands in presets.

use super::run_text;
use granary::play::print::play_text;
use granary::play::{BUDGET, NoObserver, Verdict, parse_play, run_play};
use granary::session::all_shipped;

fn warning(text: &str) -> Option<String> {
    parse_play(text).unwrap_or_else(|error| panic!("{text}: {error}")).preset_warning()
}

const ONE_TERM_EACH: &str = "cluster 3; preset s1 log=[1]; preset s2 log=[2]; preset s3 log=[3]";

#[test]
fn impossible_presets_get_a_warning() {
    let cases = [
        (ONE_TERM_EACH, "the leader of term 3 must have won with an empty log"),
        (
            "cluster 3; preset s1 log=[1x5000]; preset s2 log=[200x9]; preset s3 log=[300]",
            "the leader of term 300",
        ),
        (
            "cluster 3; preset s1 s2 term=2 log=[1 1]; preset s3 term=2 log=[2]",
            "in term 3 or later",
        ),
        ("preset s2 s3 s4 log=[1]; preset s5 log=[2]", "in term 3 or later"),
        ("cluster 3; preset all term=5 log=[4]; preset s3 term=9 log=[5]", "in term 6 or later"),
        ("cluster 11; preset s1 log=[2 2 4]; preset s2 log=[2 4]", "term 4 begins at #3"),
        (
            "cluster 3; preset all log=[1]; preset s1 vote=s1; preset s2 vote=s2; preset s3 vote=s3",
            "no server can have received 2 votes",
        ),
        (
            "cluster 3; preset all vote=s2 term=1; preset s1 log=[1]",
            "can have created all of that term's entries",
        ),
        ("cluster 3; preset s1 term=2 vote=s2; preset s2 term=1", "s2 has not reached that term"),
    ];
    for (text, expected) in cases {
        let warning = warning(text);
        assert!(warning.as_ref().is_some_and(|it| it.contains(expected)), "{text}: {warning:?}");
    }
}

#[test]
fn possible_presets_and_plays_with_a_rule_off_get_none() {
    let texts = [
        "preset s2 s3 s4 log=[1]; preset s5 log=[2] term=3",
        "cluster 3; preset all log=[1] vote=s1; preset s3 vote=s3",
        "cluster 3; preset all log=[1] term=2; preset s1 vote=s1; preset s2 vote=s2; preset s3 vote=s3",
        "cluster 3; preset all term=9223372036854775808 log=[9223372036854775808]",
        &format!("break majority; {ONE_TERM_EACH}"),
        &format!("{ONE_TERM_EACH}; tick; break majority"),
    ];
    for text in texts {
        assert_eq!(warning(text), None, "{text}");
    }
}

#[test]
fn no_built_in_play_gets_a_warning() {
    let mut warnings = Vec::new();
    for shipped in all_shipped() {
        let play = shipped.play().expect("it is a play").with_all_rules_on();
        warnings
            .extend(play.preset_warning().map(|warning| format!("{}: {warning}", shipped.name)));
    }
    assert!(warnings.is_empty(), "{}", warnings.join("\n"));
}

#[test]
fn a_command_in_a_preset_is_applied_and_printed() {
    let text = "cluster 3; preset all log=[1n 1 2]; preset s1 log=[1n 1:X=3 2:y=as] commit=3; expect s1 kv={X=3 y=as}";
    run_text(text);
    let play = parse_play(text).expect("it is a play");
    let printed = play_text(&play);
    assert!(printed.contains("preset s2 term=2 log=[1n 1:X=3 2:y=as]"), "{printed}");
    assert_eq!(parse_play(&printed).expect("it is a play").setup, play.setup);
}

#[test]
fn a_command_that_cannot_be_kept_is_refused() {
    let cases = [
        ("preset s1 log=[1:x=1]; preset s2 log=[1:x=2]", "two commands"),
        ("preset s1 log=[1x2:x=1]", "must follow a plain term"),
        ("preset s1 log=[1n:x=1]", "must follow a plain term"),
        ("preset s1 log=[1:\"\"=b]", "a key must be"),
        ("preset s1 log=[1:x]", "`=`"),
    ];
    for (text, expected) in cases {
        let error = parse_play(text).expect_err(text).to_string();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn a_preset_leader_leads_without_an_election_and_is_printed() {
    let text = "cluster 3; set pipeline off; preset all vote=s2 log=[1]; preset s2 log=[1 3] role=leader
        expect s2 role=leader term=3 next.s1=3 match.s1=0; tick 100; expect all term=3 log=[1 3] commit=2
        crash s2; restart s2; expect s2 role=follower";
    run_text(text);
    let play = parse_play(text).expect("it is a play");
    assert_eq!(parse_play(&play_text(&play)).expect("it is a play").setup, play.setup);
}

#[test]
fn preset_candidates_and_stale_leaders_act_and_are_printed() {
    for pipeline in ["on", "off"] {
        let text = format!(
            "cluster 4; set pipeline {pipeline}; preset all term=2 vote=s2 log=[1]
            preset s1 term=1 vote=s1 role=leader; preset s2 role=leader
            preset s4 term=3 vote=s4 role=candidate
            expect leaders = 2; tick 4; expect s4 role=leader term=3; expect leaders = 1"
        );
        run_text(&text);
        let play = parse_play(&text).expect("it is a play");
        assert_eq!(parse_play(&play_text(&play)).expect("it is a play").setup, play.setup);
    }
}

#[test]
fn a_server_with_a_high_number_can_begin_as_a_candidate() {
    let text = "cluster 40; preset s17 term=2 vote=s17 role=candidate; preset s40 term=2 vote=s40 role=candidate; \
                expect s17 role=candidate; expect s40 role=candidate; expect s39 role=follower";
    let play = parse_play(text).expect("it is a play");
    assert_eq!(run_play(&play, BUDGET, &mut NoObserver).1, Verdict::Held);
}

#[test]
fn a_preset_role_that_contradicts_the_other_values_is_refused() {
    let cases = [
        ("preset s2 term=2 role=candidate", "needs `vote=s2`"),
        ("preset s2 log=[2] vote=s2 role=candidate", "has an entry from that term"),
        ("cluster 1; preset s1 term=2 vote=s1 role=candidate", "its own vote is a majority"),
        ("preset s1 term=2 vote=s1 role=leader", "need `vote=s1`"),
        ("preset all term=2 vote=s2; preset s1 role=leader", "need `vote=s1`"),
        ("preset s1 role=leader", "need `vote=s1`"),
        ("preset all term=2 vote=s1; preset s1 s2 role=leader", "only one server"),
        ("preset all log=[2] vote=s1; preset s1 role=leader; preset s2 log=[2 2]", "lacks s2's #2"),
    ];
    for (text, expected) in cases {
        let error = parse_play(text).expect_err(text).to_string();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

/// The sentence of the first violation in a play.
fn alarm(text: &str) -> String {
    let play = parse_play(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let (run, _) = run_play(&play, BUDGET, &mut NoObserver);
    run.checker().violations().first().unwrap_or_else(|| panic!("no alarm: {text}")).sentence()
}

#[test]
fn an_alarm_judges_the_state_that_really_started() {
    let forgotten_votes = "cluster 3; set noop off; preset s1 log=[1]; preset s3 term=0
        elect s3; tick 3; submit s3 tea=green; tick 3";
    assert_eq!(warning(forgotten_votes), None);
    let sentence = alarm(forgotten_votes);
    assert!(
        sentence.ends_with("the starting state may be the cause, because it cannot occur in Raft")
    );
    assert!(!sentence.contains("all rules on"), "{sentence}");

    let too_large = "cluster 11; preset all log=[1]; break one-vote-per-term; elect s1 s2; tick 3";
    let sentence = alarm(too_large);
    assert!(
        sentence.contains(
            "while one-vote-per-term is off, and the starting state may be the cause, because it is not fully checked"
        )
    );

    let possible = too_large.replace("11", "5");
    assert!(alarm(&possible).ends_with("while one-vote-per-term is off"));
}
