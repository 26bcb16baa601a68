//! Executable specification: a second, small and slow implementation of Raft that checks every event of random runs and
//! of the repository's plays.
//!
//! It sees the servers' events, the messages in flight, and the observable state. It shares no logic with
//! `granary::node`: [`state`] is plain sets and maps, and each rule is one function that states its requirement in our
//! own words and cites the paper. An illegal event, an unmet obligation or a differing state is rejected with a message.
//!
//! A match that must name every event or reason denies `wildcard_enum_match_arm`, so Clippy reports a new variant.

/// Rejects the event with the given message unless the condition holds.
macro_rules! demand {
    ($holds:expr, $($why:tt)+) => {
        if !$holds {
            return Err(format!($($why)+));
        }
    };
}

mod broken;
mod claims;
mod clocks;
mod commit;
mod compare;
mod counters;
mod disk;
mod duties;
mod elections;
mod features;
mod follower_reads;
mod ids;
mod joint;
mod leases;
mod majority;
mod members;
mod network;
mod observe;
mod plays;
mod practice;
mod practice_shortcuts;
mod prevote;
mod reads;
mod replication;
mod schedule;
mod sending;
mod snapshots;
mod state;
mod switches;
mod traffic;
mod transfer;

use crate::support::effort::short_or_long;
use granary::cluster::Setup;
use granary::cluster::event::EVENTS;
use granary::node::{RULES, RuleName, Rules};
use granary::play::parse_play;
use plays::Stopped;
use schedule::Changes;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// The default number of random runs. `GRANARY_SPEC_RUNS=100000 cargo test spec::every_event_of_random_runs` runs more.
const RUNS: u64 = 300;
/// Random runs for each broken rule.
const RUNS_BROKEN: u64 = 50;
/// Fewer plays would mean that a folder was lost.
const PLAYS_MIN: usize = 150;
/// Events that never occur in random runs: they are outside Raft's model, or impossible with all rules on. The plays
/// cover most of them.
const NEVER: &[&str] =
    &["append-ignored", "implausible", "stranger-ignored", "damage", "rotted", "rule"];

#[test]
fn every_event_of_random_runs_is_accepted() {
    let kinds = accepted_runs(Rules::ALL, Changes::OneServer);
    assert_every_kind_but(&[NEVER, counters::EVENTS, features::EVENTS].concat(), kinds);
}

#[test]
fn every_event_of_random_runs_without_pipelining_is_accepted() {
    let kinds = accepted_runs(Setup::paper().rules, Changes::OneServer);
    assert_every_kind_but(
        &[NEVER, counters::EVENTS, features::EVENTS, &["window-full"]].concat(),
        kinds,
    );
}

#[test]
fn every_event_of_random_runs_with_joint_consensus_is_accepted() {
    assert_every_situation(joint::SITUATIONS, accepted_runs(Rules::ALL, Changes::Joint));
}

#[test]
fn every_event_of_random_runs_with_joint_consensus_and_without_pipelining_is_accepted() {
    assert_every_situation(joint::SITUATIONS, accepted_runs(Setup::paper().rules, Changes::Joint));
}

#[test]
fn every_event_of_random_runs_with_leases_follower_reads_and_switches_is_accepted() {
    for rules in [Rules::ALL, Setup::paper().rules] {
        let kinds = accepted_runs(rules, Changes::Features);
        assert_every_situation(&[features::EVENTS, features::SITUATIONS].concat(), kinds);
    }
}

fn assert_every_kind_but(never: &[&str], kinds: Option<BTreeSet<&str>>) {
    let Some(kinds) = kinds else { return };
    let words = EVENTS.iter().map(|row| row.word);
    let missing: BTreeSet<_> = words.filter(|word| !kinds.contains(word)).collect();
    assert_eq!(missing, never.iter().copied().collect(), "never seen");
}

fn assert_every_situation(situations: &[&str], kinds: Option<BTreeSet<&str>>) {
    let Some(kinds) = kinds else { return };
    let missing: Vec<_> = situations.iter().filter(|it| !kinds.contains(*it)).collect();
    assert!(missing.is_empty(), "never seen: {missing:?}");
}

/// Asserts that random runs are accepted. Returns their kinds of events, unless the runs are too few to have them all.
fn accepted_runs(rules: Rules, changes: Changes) -> Option<BTreeSet<&'static str>> {
    let runs = std::env::var("GRANARY_SPEC_RUNS");
    let runs = runs.map_or(short_or_long(30, RUNS), |runs| runs.parse().expect("a number of runs"));
    let (mut events, mut kinds) = (0, BTreeSet::new());
    for seed in 0..runs {
        let run = schedule::run(rules, changes, seed);
        run.verdict.expect("the specification accepts every run");
        events += run.events;
        kinds.extend(run.kinds);
    }
    println!("{events} events in {runs} runs were accepted");
    (runs >= RUNS).then_some(kinds)
}

#[test]
fn every_event_of_the_plays_is_accepted() {
    let (mut followed, mut rejected) = (0, String::new());
    for folder in ["tests/plays", "assets"] {
        for (path, play) in plays::plays_under(folder) {
            if plays::keeps_the_rules(&play) {
                followed += 1;
                if let Err(why) = plays::follow(&play) {
                    let _ = write!(rejected, "\n{}: {why:?}", path.display());
                }
            }
        }
    }
    println!("the events of {followed} plays were accepted");
    assert!(rejected.is_empty(), "{rejected}");
    assert!(followed >= PLAYS_MIN, "only {followed} plays were followed");
}

#[test]
fn runs_without_any_one_rule_are_rejected_where_they_first_go_wrong() {
    assert_broken_rules_are_rejected(
        Rules::ALL,
        RULES.iter().map(|row| row.name).step_by(short_or_long(4, 1)),
    );
}

#[test]
fn runs_without_pipelining_and_any_one_rule_are_rejected_where_they_first_go_wrong() {
    let names = RULES.iter().map(|row| row.name).step_by(short_or_long(10, 1));
    // The next test covers this rule.
    let names = names.filter(|name| *name != RuleName::CommitWithinMatch);
    assert_broken_rules_are_rejected(Setup::paper().rules, names);
}

/// The short form of the two tests above may skip these rules.
#[test]
fn runs_without_a_rule_of_joint_consensus_are_rejected_where_they_first_go_wrong() {
    let names = [RuleName::NoDirectSwitch, RuleName::BothMajorities, RuleName::JointCommitsFirst];
    assert_broken_rules_are_rejected(Rules::ALL, names.into_iter());
}

/// The short form of those tests may skip these too.
#[test]
fn runs_without_a_rule_of_leases_or_follower_reads_are_rejected_where_they_first_go_wrong() {
    assert_broken_rules_are_rejected(Rules::ALL, features::RULES.into_iter());
}

/// Without pipelining, an append that matches also replaces the conflicting entries, so random runs do not need this rule.
/// The empty append of a read round does.
#[test]
fn a_commit_beyond_the_match_is_rejected_without_pipelining() {
    let text = "cluster 3; set pipeline off; break commit-within-match
        preset s1 s2 log=[1 3]; preset s3 log=[1 2]
        isolate s3; elect s1; flush; heal; heartbeat s1; deliver s1->s3; deliver s3->s1
        read s1 Owner; deliver s1->s3 last";
    let play = parse_play(text).expect("a play");
    assert!(matches!(plays::follow(&play), Err(Stopped::Rejected(_))));
    plays::follow(&play.with_all_rules_on()).expect("it is accepted with the rule on");
}

fn assert_broken_rules_are_rejected(rules: Rules, names: impl Iterator<Item = RuleName>) {
    let runs = |changes| (0..RUNS_BROKEN).map(|seed| schedule::run(rules, changes, seed)).collect();
    let mut whole: BTreeMap<Changes, Vec<_>> = BTreeMap::new();
    let mut objections = Vec::new();
    for name in names {
        let changes = broken::changes_for(name);
        let whole = whole.entry(changes).or_insert_with(|| runs(changes));
        let tally = broken::tally(rules, name, whole);
        println!("{name}: {tally:?}");
        objections.extend(broken::objection(rules, name, &tally));
    }
    assert!(objections.is_empty(), "{objections:#?}");
}

/// The cluster runs with one setting changed, and the specification is not told. Each run is correct Raft, so only a
/// prediction can reject it.
#[test]
fn a_cluster_that_sends_other_messages_or_at_other_times_is_rejected() {
    let writes = "elect s1; flush; submit s1 set Owner Ada; submit s1 set Owner Grace; \
                  drop s1->s4 all; tick 9";
    let table = [
        ("set pipeline off", "set pipeline on", writes),
        ("set pipeline on", "set pipeline off", writes),
        ("set pipeline off", "set pipeline off; set batch 1", writes),
        ("set pipeline on", "set batch 1", writes),
        ("set pipeline off; set heartbeat 3", "set pipeline off; set heartbeat 2", writes),
        ("set heartbeat 3", "set heartbeat 2", writes),
        ("set pipeline off", "set pipeline on", "isolate s2; elect s2; tick 9"),
        ("set pipeline on", "set pipeline off", "isolate s2; elect s2; tick s2 9"),
    ];
    for (expected, actual, actions) in table {
        let play = |header| parse_play(&format!("cluster 4; {header}; {actions}")).expect("a play");
        plays::follow(&play(actual)).expect("it is accepted under its own settings");
        let verdict = plays::follow_as(&play(actual), &play(expected).setup);
        assert!(matches!(verdict, Err(Stopped::Rejected(_))), "{expected} / {actual}: {verdict:?}");
    }
}

#[test]
fn the_play_of_a_broken_rule_is_rejected_and_the_mended_one_accepted() {
    for (row, play) in crate::sim::rules::plays_with_either_setting() {
        let is_rejected = match plays::follow(&play) {
            Err(Stopped::Rejected(why)) => {
                println!("{}: {why}", row.word);
                true
            }
            Err(Stopped::Failed(why)) => {
                println!("{} is accepted to its end: {why}", row.word);
                false
            }
            Ok(()) => false,
        };
        let may_pass = broken::PLAY_ACCEPTED.iter().any(|(rule, _)| *rule == row.name);
        let name = format!("{}, pipelining {}", row.word, play.setup.rules.is_pipelining());
        assert_eq!(is_rejected, !may_pass, "{name}");
        let mended = plays::follow(&play.with_all_rules_on());
        assert!(mended.is_ok(), "{name}, mended: {mended:?}");
    }
}
